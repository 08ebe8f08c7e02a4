//! Killing and restarting nodes, and what becomes of their messages.

use crate::common::tier::Thin;
use crate::screen::app::touch::{open, tap};
use crate::screen::controls::footer::footer_cells;
use crate::screen::driver::press;
use crate::screen::harness::{WIDE, home_lab, lab, last_event, narrow_screen, node, screen, screen_prose};
use synod::catalog::PROTOCOLS;
use synod::i18n::Language;
use synod::model::Event;

#[test]
fn r_restarts_the_node_that_is_down() {
    for entry in PROTOCOLS.thin(5) {
        let mut app = home_lab(entry.profile.name, "2 k 4 k r 3");
        assert_eq!(lab(&app).run.facts().down().to_string(), "n2", "the selected node comes first");
        assert!(footer_cells(&app, (120, 30)).concat().contains("r restart"));

        press(&mut app, "r");
        assert!(lab(&app).run.facts().down().is_empty());
        press(&mut app, "r");
        assert!(narrow_screen(&mut app).contains("No node is down"));

        tap(&mut app, &["back", "restart-other"]);
        assert!(lab(&app).run.facts().down().is_empty());
    }
}

#[test]
fn a_second_k_leaves_a_proposal_with_one_acceptor() {
    let mut app = home_lab("paxos", "<send-proposal> space k k → →");
    assert!(lab(&app).run.facts().messages.is_empty());
    press(&mut app, "`:expect nodes|rejectattr('accepted_value', 'none')|list|length == 1` enter");
    assert!(screen(&mut app, WIDE).contains("True:"));

    let mut state = open("lab=cluster raft nodes=5\nfire n1 election", Language::En);
    tap(&mut state, &["crash", "drop-sent"]);
    assert!(state.screens.lab().unwrap().run.facts().messages.is_empty());
}

#[test]
fn a_message_that_cannot_arrive_is_not_selected_while_another_can() {
    for victim in ["2", "3", "4", "5"].thin(4) {
        let mut app = home_lab("raft", &format!("→ {victim} k"));
        for _ in 0..6 {
            let selected = lab(&app).selection.message(&lab(&app).run).unwrap().clone();
            assert!(lab(&app).run.will_arrive(&selected));
            press(&mut app, "space");
            assert_eq!(last_event(&app), Event::Deliver(selected.message.id()));
        }
    }
}

#[test]
fn r_restarts_the_killed_leader_after_the_selection_has_moved_on() {
    let app = home_lab("raft", "<elect-leader> k k `:run until leaders|length == 1` enter r");
    assert_eq!(last_event(&app), Event::Restart(node(1)));
}

#[test]
fn messages_that_cannot_arrive_share_a_row_in_full_lanes() {
    let shown =
        screen_prose(&mut home_lab("raft", "<elect-leader> x [in the minority] c enter c enter"), WIDE);
    assert_eq!(shown.matches("╳┃").count(), 3, "{shown}");
}

#[test]
fn the_trail_has_the_messages_that_a_second_k_drops() {
    let shown = screen_prose(&mut home_lab("raft", "<elect-leader> c enter k k"), WIDE);
    assert_eq!(shown.matches('╳').count(), 8, "{shown}");
}

#[test]
fn in_paxos_k_kills_the_last_proposer_unless_the_user_has_selected_another() {
    assert_eq!(last_event(&home_lab("paxos", "k r → → k")), Event::Crash(node(4)));
    assert_eq!(last_event(&home_lab("paxos", "k → r → → k")), Event::Crash(node(5)));
    assert_eq!(last_event(&home_lab("paxos", "k → 4 r → → k")), Event::Crash(node(4)));
}

#[test]
fn in_raft_k_kills_the_new_leader_and_not_the_restarted_one() {
    let mut app = home_lab("raft", "<elect-leader> k <elect-leader> r");
    let leader = lab(&app).run.facts().newest_leader().unwrap().id;
    press(&mut app, "k");
    assert_ne!(leader, node(1));
    assert_eq!(last_event(&app), Event::Crash(leader));
}
