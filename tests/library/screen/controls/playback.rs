//! Playing a run: its speed, its automatic writes, and faults while it plays.

use crate::common::tier::Thin;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, home_lab, lab, pass_quarters, screen};
use synod::catalog::PROTOCOLS;
use synod::model::RequestStatus;

#[test]
fn plus_and_minus_change_the_speed_of_play() {
    let steps = |keys: &str| {
        let mut app = home_lab("raft", &format!("{keys} p"));
        for _ in 0..40 {
            app.tick(std::time::Duration::from_millis(100));
        }
        lab(&app).run.facts().step - 1
    };
    assert_eq!(
        ["", "+", "+ +", "-", "+ -", "-*9", "-*9 +", "+ N [Start over]"].map(steps),
        [8, 16, 32, 4, 8, 2, 4, 16]
    );
}

fn confirmed(app: &App) -> usize {
    lab(app)
        .run
        .facts()
        .clients
        .newest_first()
        .filter(|(_, request)| matches!(request.status, RequestStatus::Acknowledged(_)))
        .count()
}

#[test]
fn writes_keep_arriving_while_the_run_plays() {
    for entry in PROTOCOLS.thin(4) {
        let mut app = home_lab(entry.profile.name, "p");
        pass_quarters(&mut app, 130);
        let takes_one = entry.profile.liveness.is_single_decree;
        assert_eq!(lab(&app).playback.playing, !takes_one, "{}", entry.profile.name);
        assert!(
            if takes_one { confirmed(&app) == 1 } else { confirmed(&app) >= 3 },
            "{}",
            entry.profile.name
        );
        assert!(screen(&mut app, NARROW).contains(if takes_one { "paused" } else { "playing" }));
    }
}

#[test]
fn the_logs_move_while_nodes_are_killed_restarted_and_cut_off() {
    for protocol in ["raft", "multi-paxos"].thin(2) {
        let mut app = home_lab(protocol, "p");
        for keys in ["", "k", "1 r", "x [in the majority]", "x [Heal]"] {
            let before = confirmed(&app);
            press(&mut app, keys);
            pass_quarters(&mut app, 70);
            assert!(confirmed(&app) > before, "{protocol} after {keys:?}");
        }
        assert!(lab(&app).run.facts().safety.violations.is_empty());
    }
}

#[test]
fn automatic_writes_can_be_turned_off_and_never_enter_a_replay() {
    let mut app = home_lab("raft", "<elect-leader>");
    app.perform("writes");
    press(&mut app, "p");
    pass_quarters(&mut app, 30);
    assert!(lab(&app).run.facts().clients.is_empty());

    app.perform("writes");
    press(&mut app, "`:back 20` enter");
    assert!(!lab(&app).playback.playing, "going back pauses");
    press(&mut app, "p");
    pass_quarters(&mut app, 30);
    assert!(
        !lab(&app).run.facts().clients.is_empty() && lab(&app).run.session().history().branches().len() == 1
    );
}
