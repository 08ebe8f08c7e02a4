//! `→` and `space` show what they do, and the run does not depend on that.

use crate::common::random::Rng;
use crate::common::tier::{Thin, by_tier};
use crate::screen::driver::key;
use crate::screen::harness::{App, NARROW, WIDE, home_lab, lab, render, rows};
use std::time::Duration;
use synod::catalog::PROTOCOLS;

/// Presses a key. Returns the frames until nothing moves, and the time that they take.
fn frames_after(app: &mut App, name: &str) -> (Vec<Vec<String>>, Duration) {
    app.key(key(name).unwrap());
    let mut frames = vec![rows(&render(app))];
    let mut time = Duration::ZERO;
    while let Some(interval) = app.time_to_next_tick() {
        assert!(interval <= Duration::from_secs(1) / 30);
        time += interval;
        assert!(app.tick(interval));
        frames.push(rows(&render(app)));
    }
    (frames, time)
}

fn changes<T: PartialEq>(values: impl Iterator<Item = T>) -> usize {
    let mut values: Vec<T> = values.collect();
    values.dedup();
    values.len() - 1
}

#[test]
fn votes_travel_and_are_counted_one_by_one() {
    for size in [NARROW, WIDE].thin(2) {
        let mut app = home_lab("raft", "→ →");
        app.size = size;
        let (frames, time) = frames_after(&mut app, "→");
        assert!((650..=750).contains(&time.as_millis()), "{time:?}");

        let before_first_vote = frames.iter().take_while(|frame| frame[0] == frames[0][0]);
        assert!(changes(before_first_vote) >= 5, "the messages stand still");

        let trackers = frames.iter().map(|frame| frame.iter().find(|row| row.contains("Votes")));
        assert!(changes(trackers) >= 2, "{frames:#?}");
        assert!(!app.tick(Duration::from_secs(1)), "an idle lab draws nothing");
    }
}

#[test]
fn a_step_moves_in_every_protocol_unless_motion_is_off() {
    for entry in PROTOCOLS.thin(4) {
        let mut app = home_lab(entry.profile.name, "→");
        app.size = NARROW;
        let (frames, time) = frames_after(&mut app, "space");
        assert!((250..=350).contains(&time.as_millis()), "{}: {time:?}", entry.profile.name);

        let mut still = home_lab(entry.profile.name, "→");
        still.size = NARROW;
        still.reduced_motion = true;
        assert_eq!(frames_after(&mut still, "space").0, frames[frames.len() - 1..]);
    }
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_same_keys_give_the_same_run_and_last_frame_at_any_speed() {
    const KEYS: [&str; 24] = [
        "→",
        "→",
        "→",
        "→",
        "→",
        "→",
        "space",
        "space",
        "enter",
        "↓",
        "←",
        "shift-←",
        "u",
        "k",
        "r",
        "t",
        "d",
        "2",
        "i",
        "tab",
        "B",
        "c enter",
        "x enter",
        "w enter ↓ esc",
    ];
    for (seed, entry) in (0..by_tier(6, 120)).zip(PROTOCOLS.iter().cycle()) {
        let mut random = Rng(seed);
        let size = random.one_of(&[NARROW, NARROW, WIDE, (200, 55), (40, 12)]);
        let keys: Vec<&str> = (0..by_tier(14, 40)).flat_map(|_| random.one_of(&KEYS).split(' ')).collect();

        let mut outcome = |is_motion_off: bool, pauses_ms: &[u64]| {
            let mut app = home_lab(entry.profile.name, "");
            app.size = size;
            app.reduced_motion = is_motion_off;
            for name in &keys {
                // With nothing open, `esc` would leave the lab.
                if *name == "esc" && !lab(&app).is_anything_open() && app.screens.overlay().is_none() {
                    continue;
                }
                app.key(key(name).unwrap());
                for _ in 0..2 {
                    if app.tick(Duration::from_millis(random.one_of(pauses_ms))) {
                        render(&mut app);
                    }
                }
            }
            app.tick(Duration::from_secs(1));
            (lab(&app).run.session().script(), render(&mut app))
        };

        let expected = outcome(true, &[0]);
        assert_eq!(outcome(false, &[0]), expected, "seed {seed}: {keys:?}");
        assert_eq!(outcome(false, &[0, 20, 150, 290, 400, 900]), expected, "seed {seed}: {keys:?}");
    }
}

#[test]
fn arrows_keep_their_rows_while_others_arrive() {
    let (mut frames, _) = frames_after(&mut home_lab("raft", "→"), "→");
    frames.pop();

    let heads = |frame: &Vec<String>| -> Vec<_> {
        frame.iter().map(|row| row.chars().position(|ch| ch == '▷')).collect()
    };
    assert_eq!(heads(&frames[0]).iter().flatten().count(), 4);
    assert_eq!(changes(frames.iter().map(heads)), 0, "{frames:#?}");
}

#[test]
fn the_divider_stays_in_place_while_messages_travel() {
    let mut app = home_lab("raft", "→ →");
    app.size = (160, 45);
    let (mut frames, _) = frames_after(&mut app, "→");
    frames.pop();
    let divider_rows =
        frames.iter().map(|frame| frame.iter().position(|row| row.contains("in flight ╌")).unwrap());
    assert_eq!(changes(divider_rows), 0);
}
