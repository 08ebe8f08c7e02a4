//! The script of the recording: Raft replaces a killed leader, Paxos decides a value, and a broken rule
//! gives two leaders.

use crossterm::event::KeyCode;

/// The screen size in columns and rows.
pub const SIZE: (u16, u16) = (80, 24);
/// The longest that a visitor should have to watch, in seconds.
pub const MAX_SECONDS: f64 = 25.0;

/// A prepared run, and the keys that are pressed in it.
pub struct Scene {
    /// The script that runs before the scene's first frame.
    pub start: &'static str,
    /// How long the first frame is shown.
    pub seconds: f64,
    pub presses: &'static [Press],
}

pub struct Press {
    pub key: KeyCode,
    pub caption: &'static str,
    /// The time until the next key.
    pub seconds: f64,
}

const NEXT_PHASE: Press = Press { key: KeyCode::Right, caption: "→", seconds: 1.25 };

/// An election and a committed write. They fill the first frame, which a preview shows as a still.
const RAFT: &str = "cluster raft nodes=5 seed=4\ntimeout n1\nsettle\nwrite n1 x=1\nsettle";

pub const SCENES: &[Scene] = &[
    Scene {
        start: RAFT,
        seconds: 2.0,
        presses: &[
            // The leader is killed, and a follower times out and wins.
            Press { key: KeyCode::Char('k'), caption: "k", seconds: 1.25 },
            NEXT_PHASE,
            NEXT_PHASE,
            NEXT_PHASE,
        ],
    },
    Scene {
        start: "cluster paxos nodes=5 seed=4 option=acceptors=3\npropose n4 X",
        seconds: 1.5,
        // Prepare, Promise, Propose, Accepted and Decide.
        presses: &[NEXT_PHASE; 5],
    },
    Scene {
        start: RAFT,
        seconds: 0.0,
        presses: &[
            // The first bug in the menu grants every vote.
            Press { key: KeyCode::Char('b'), caption: "b", seconds: 3.0 },
            // The failing run stops where the bug acts, and again at the second leader.
            Press { key: KeyCode::Char('g'), caption: "g", seconds: 3.0 },
            Press { key: KeyCode::Char('g'), caption: "g", seconds: 4.0 },
        ],
    },
];
