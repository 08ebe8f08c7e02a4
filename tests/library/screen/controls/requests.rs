//! Where a request goes, and what its client is told.

use crate::common::tier::Thin;
use crate::screen::app::touch::{open, tap};
use crate::screen::driver::press;
use crate::screen::harness::{
    NARROW, WIDE, five_node_lab, home_lab, last_event, narrow_screen, node, screen, screen_prose,
};
use std::assert_matches;
use synod::i18n::Language;
use synod::model::Event;

#[test]
fn a_request_goes_to_the_leader_unless_the_user_insists() {
    for (protocol, keys) in [("raft", "<elect-leader>"), ("passive", ""), ("two-phase-commit", "")].thin(3) {
        let mut app = home_lab(protocol, &format!("{keys} 3 c"));
        assert!(screen(&mut app, NARROW).contains("n3 would reject a request now, so this one goes to n1."));
        press(&mut app, "enter");
        assert_matches!(last_event(&app), Event::Request(to, _) if to == node(1), "{protocol}");
        assert!(screen(&mut app, NARROW).contains("The request went to n1, because n3"), "{protocol}");
        press(&mut app, "c tab enter");
        assert_matches!(last_event(&app), Event::Request(to, _) if to == node(3), "{protocol}");

        press(&mut app, "k c");
        assert!(screen(&mut app, NARROW).contains("n3 is down, so this request goes to n1."));
        press(&mut app, "tab enter");
        assert_matches!(last_event(&app), Event::Request(to, _) if to == node(1), "{protocol}");
    }
    assert!(
        screen_prose(&mut home_lab("raft", "<elect-leader> k c"), NARROW)
            .contains("no other node would take a request")
    );

    let mut state = open("lab=cluster raft nodes=3\nfire n1 election\nsettle", Language::En);
    tap(&mut state, &["node-2", "request", "other-node", "next"]);
    assert!(state.screens.lab().unwrap().run.session().script().ends_with("request n2 x=1\n"));
}

#[test]
fn a_decision_is_a_reply_to_a_client_that_asked_for_another_value() {
    // The client of X gives up when n1 crashes. The client of Y is then told X.
    let script = "`:request n1 X` enter `:deliver n1>n2` enter `:deliver n1>n3` enter `:deliver n1>n4` enter `:deliver n2>n1` enter `:deliver n3>n1` enter `:deliver n4>n1` enter `:crash n1` enter `:settle` enter `:restart n1` enter `:request n1 Y` enter `:settle` enter";
    let shown = screen_prose(&mut five_node_lab("paxos", script), WIDE);
    assert!(shown.contains("Y told that X is chosen"), "{shown}");
}

#[test]
fn a_reply_to_a_client_that_has_given_up_is_not_reported() {
    // n1 sends x=1 to itself, crashes, and applies it after its restart.
    let mut app = home_lab("active", "→ 1 k k 1 r `:deliver n1>n1` enter");
    let shown = screen_prose(&mut app, WIDE);
    assert!(shown.contains("n1 applies x=1") && shown.contains("no reply"), "{shown}");
    assert!(!shown.contains("replies"), "{shown}");

    // The history is rebuilt after going back.
    press(&mut app, "2 k ←");
    assert!(!screen_prose(&mut app, WIDE).contains("replies"));
    assert!(
        screen_prose(&mut home_lab("active", "→ `:deliver n1>n1` enter"), WIDE)
            .contains("n1 applies x=1 and replies")
    );
}

#[test]
fn a_restarted_primary_does_not_mark_a_write_that_was_never_confirmed() {
    let shown = screen_prose(&mut home_lab("passive", "→ 1 k k 1 r"), WIDE);
    assert!(shown.contains("v1 x=1") && !shown.contains("x=1 ✓"), "{shown}");
    let shown = screen_prose(&mut home_lab("passive", "→*3 1 k 1 r"), WIDE);
    assert!(shown.contains("x=1 ✓"), "{shown}");
}

#[test]
fn a_request_is_edited_above_its_node_and_a_second_arrow_sends_the_suggestion() {
    let mut app = home_lab("raft", "<elect-leader> c →");
    let client_row = |app: &mut _| narrow_screen(app).lines().nth(3).unwrap().to_string();
    assert_eq!(client_row(&mut app), " ▾ client:  x=1");
    press(&mut app, "→");
    assert_eq!(client_row(&mut app), " ▾ client: x=1 waiting");

    press(&mut app, "c → 0 →*2");
    assert_eq!(client_row(&mut app), " ▾ client:  x=20");
}
