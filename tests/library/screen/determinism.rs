//! Under the harness, searches and long commands advance by a fixed amount with each tick.

use crate::common::tier::Thin;
use crate::screen::harness::{WIDE, home_lab, lab, screen};
use std::time::Duration;

#[test]
fn unfinished_work_shows_the_same_progress_every_time() {
    for keys in [
        "`/violated|length > 0 --crashes 2` enter",
        "`:break vote-once` enter v [Guarantees] tab",
        "`:step 5000` enter",
    ]
    .thin(3)
    {
        let [first, second] = [(); 2].map(|()| {
            let mut app = home_lab("raft", keys);
            let mut frames = Vec::new();
            for _ in 0..2 {
                app.tick(Duration::ZERO);
                frames.push(screen(&mut app, WIDE));
            }
            assert!(lab(&app).is_searching() || lab(&app).is_command_running(), "{keys}");
            frames
        });
        assert_ne!(first[0], first[1], "{keys}");
        assert_eq!(first, second, "{keys}");
    }
}
