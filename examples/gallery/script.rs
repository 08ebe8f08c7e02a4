//! The script of the recording: Paxos decides a value phase by phase, and then Raft survives the loss of its leader.

use crossterm::event::KeyCode;

/// The screen size in columns and rows.
pub const SIZE: (u16, u16) = (120, 34);
/// The run before the recording starts.
pub const START: &str = "cluster paxos nodes=5 seed=4";
/// How long the first frame is shown, in seconds.
pub const FIRST: f64 = 3.0;

/// A key, its caption, how often it is pressed, and the seconds after each press.
pub type Move = (KeyCode, &'static str, usize, f64);

pub const MOVES: &[Move] = &[
    // The request, then Prepare, Promise, Propose and Decide.
    (KeyCode::Right, "→", 6, 2.5),
    // A new run with another protocol: Raft.
    (KeyCode::Char('N'), "N", 1, 1.5),
    (KeyCode::Char('3'), "3", 1, 1.0),
    (KeyCode::Char('2'), "2", 1, 1.5),
    // An election and a write.
    (KeyCode::Right, "→", 3, 1.75),
    (KeyCode::Char('c'), "c", 1, 1.0),
    (KeyCode::Enter, "enter", 1, 1.75),
    (KeyCode::Right, "→", 3, 1.75),
    // The leader is killed, and a follower times out and wins.
    (KeyCode::Char('k'), "k", 1, 2.0),
    (KeyCode::Right, "→", 2, 2.0),
    (KeyCode::Right, "→", 1, 4.0),
];
