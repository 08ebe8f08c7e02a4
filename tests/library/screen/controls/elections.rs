//! The lab of Multi-Paxos with `elections=on`.

use crate::screen::driver::press;
use crate::screen::harness::{App, assert_shows, home_lab, lab, narrow_screen};

fn open(keys: &str) -> App {
    home_lab("multi-paxos", &format!("N [Options] [elections=on] {keys}"))
}

#[test]
fn a_dead_leader_is_replaced_and_catches_up_without_a_request() {
    let mut app = open("→*4 c enter →*3 k w enter");
    assert_shows(&mut app, "n4's election timer expires in");
    press(&mut app, "esc →*4");
    assert_shows(&mut app, "n2, n3 and n5 now follow n4.");

    press(&mut app, "r →*3");
    assert_shows(&mut app, "CatchUp");
    assert_eq!(narrow_screen(&mut app).matches("applied 1").count(), 5);
}

#[test]
fn idle_heartbeats_need_no_key_and_leave_no_row() {
    let mut app = open("→*4");
    let step = lab(&app).run.facts().step;
    press(&mut app, "→");
    assert_shows(&mut app, "Only heartbeats remain.");
    assert_eq!(lab(&app).run.facts().step, step);

    press(&mut app, "space*10 c enter");
    assert!(!narrow_screen(&mut app).contains("─ heartbeat"));
}

#[test]
fn the_inspector_names_the_leader_that_a_node_follows() {
    assert_shows(&mut open("→*4 2 i"), "known leader n1");
}

#[test]
fn the_search_for_a_failing_run_says_that_it_needs_the_option_off() {
    assert_shows(
        &mut open("→*4 `:break own-value` enter g"),
        "does not support Multi-Paxos with elections=on",
    );
}

#[test]
fn a_leader_that_has_ignored_a_report_shows_the_bug_at_its_first_proposal() {
    let mut app = open("→*4 `:break own-value` enter c enter → k 2 t →*3 2 c enter");
    assert_shows(&mut app, "It should propose x=1");
}

#[test]
fn a_leader_that_lacks_a_decision_does_not_claim_to_help() {
    let mut app =
        open("`:cluster nodes=3 seed=1` enter →*4 c enter →*3 c enter `:drop n3>n1,n2` enter c enter →*4");
    assert_shows(&mut app, "n3 does not know the decision for slot 2 either");
    assert!(!narrow_screen(&mut app).contains("catch up"));
}
