//! Situations in which a client could be hidden, or a cause or a remedy could be named without being true.

use crate::common::tier::Thin;
use crate::screen::driver::{labels, press};
use crate::screen::harness::{App, NARROW, assert_shows, holds, home_lab, lab, screen_prose, session};
use crate::screen::picture::whole::played;
use synod::i18n::Language;
use synod::model::NodeId;
use synod::session::describe;
use synod::sim::script::LocatedText;

const ELECTED: &str = "cluster raft nodes=5; timeout n1; settle";
const PROPOSED: &str = "cluster paxos nodes=5 option=acceptors=3; propose n4 X";

#[track_caller]
fn assert_says(app: &mut App, right: &[&str], wrong: &str) {
    let seen = screen_prose(app, NARROW);
    // The footer offers keys, and gives no advice.
    let seen = seen.rsplit_once("→ phase").map_or(&*seen, |(above_footer, _)| above_footer);
    assert!(right.iter().all(|text| seen.contains(text)) && !seen.contains(wrong), "{seen}");
}

/// What `synod play` says about the last command of a script.
fn narrated(protocol: &str, script: &[&str]) -> String {
    let (last, earlier) = script.split_last().unwrap();
    let mut session = session(protocol, &[], earlier);
    let start = session.history().cursor();
    session.read(last, &mut |_| {}).unwrap();

    let history = session.history();
    let mut cluster = history.initial_cluster();
    let mut lines = String::new();
    for id in history.path(history.cursor()) {
        let moment = history.moment(id).unwrap();
        let step = cluster.apply(&moment.event, moment.time).unwrap();
        if id > start {
            lines += &describe::line(id, &step, cluster.profile(), Language::En.catalog());
        }
    }
    lines
}

#[test]
fn knowledge_that_a_crash_has_erased_was_still_gained() {
    let mut raft = played(&format!("{ELECTED}; write n1 x=1; settle; kill n1"), "");
    assert_says(&mut raft, &["x=1 ✓ confirmed", "committed, but no node knows it"], "yet");

    let mut paxos = played(&format!("{PROPOSED}; run until n4.decided == 'X'; kill n4"), "");
    assert_says(&mut paxos, &["X ✓ confirmed"], "no node has decided");
    assert!(screen_prose(&mut paxos, (120, 36)).contains("X is chosen · no node knows it"));
}

#[test]
fn a_rejection_lasts_for_one_key() {
    let mut app = played(&format!("{PROPOSED}; propose n4 Y"), "");
    assert_shows(&mut app, "Y rejected");
    press(&mut app, "space");
    assert_says(&mut app, &["X waiting"], "Y rejected");
    press(&mut app, "`:settle` enter");
    assert_shows(&mut app, "X ✓ confirmed");
}

#[test]
fn the_client_of_an_aborted_transaction_stays() {
    let app = played("cluster two-phase-commit; kill n2; request n1 n2-=30 n3+=30; run 1s", "");
    let (_, text) = lab(&app).client_status_at(NodeId::FIRST, app.catalog()).unwrap();
    assert!(text.key.starts_with("clients.refused"), "{text:?}");
}

#[test]
fn a_rejected_write_does_not_count_for_the_tour() {
    let app = played("cluster raft nodes=5; write n1 x=1; timeout n1; settle", "");
    assert_eq!(lab(&app).hint.as_ref().unwrap().key, "hint.write");
}

#[test]
fn healing_is_advised_only_if_it_gives_a_majority() {
    assert_says(&mut played(&format!("{PROPOSED}; kill n1,n2; isolate n3"), "→"), &["restart n1"], "heal");
    assert_says(&mut played(&format!("{PROPOSED}; kill n1; isolate n3"), "→*2"), &["heal"], "restart");
}

#[test]
fn a_follower_does_not_time_out_because_its_own_replies_are_slow() {
    let script = "cluster raft nodes=5; timeout n2; settle; slow n4>n2 400ms; run 200ms; cut n2>n4";
    assert_says(&mut played(script, "→"), &["n4 starts an election"], "ran out first");
}

#[test]
fn an_entry_that_a_later_leader_has_committed_is_not_dated_earlier() {
    let script = format!(
        "{ELECTED}; write n1 x=1; drop n1>n3,n4,n5; kill n1; settle; timeout n2{}; deliver n2>n3,n4; deliver n4>n2; \
         hold n3>n2; isolate n2; settle; timeout n3; settle; write n3 y=2; settle; heal; release n3>n2",
        "; deliver n2>n3,n4; deliver n3,n4>n2".repeat(2)
    );
    assert_says(&mut played(&script, "space"), &["is already committed"], "earlier term");
}

#[test]
fn a_leader_that_removes_itself_has_counted_its_copies() {
    let text = narrated("raft", &["timeout n1", "settle", "write n1 x=1", "settle", "remove n1", "settle"]);
    assert!(text.contains("counts 1 copy") && text.matches("n1 counts").count() == 1, "{text}");
}

#[test]
fn the_proposals_for_two_gaps_name_their_slots() {
    let given = "given n1 -,-,1.3:tea; n2 -,-,1.3:tea";
    let text = narrated(
        "multi-paxos",
        &[given, "write n1 milk", "deliver n1>n1,n2 prepare", "deliver n1,n2>n1 promise"],
    );
    for slot in ["1, no-op", "2, no-op", "3, tea", "4, milk"] {
        assert!(text.contains(&format!("Propose(2.n1, slot {slot})")), "{text}");
    }
}

#[test]
fn a_no_op_in_a_gap_is_called_a_choice() {
    let session = session("multi-paxos", &[], &["given n1 -,1.3:tea; n2 -,1.3:tea"]);
    let text = session
        .show(Some(&LocatedText { text: "outcomes".into(), column: 1 }), Language::En.catalog())
        .unwrap();
    assert!(text.contains("the no-op is synod's choice"), "{text}");
}

#[test]
fn a_read_shows_its_value_however_it_is_asked_for() {
    for keys in ["c `read y` enter", "f `read` enter enter"].thin(2) {
        let app = played(&format!("{ELECTED}; write n1 y=7; settle"), &format!("{keys} `:settle` enter"));
        let (_, text) = lab(&app).client_status_at(NodeId::FIRST, app.catalog()).unwrap();
        assert!(text.key == "clients.got" && app.catalog().format(&text).contains('7'), "{keys}: {text:?}");
    }
}

#[test]
fn the_search_offers_the_harmless_action_first_and_names_a_message_by_its_route() {
    for query in ["member", "members", "membership", "成员"].thin(3) {
        let found = labels(&played(ELECTED, &format!("f `{query}`")));
        assert!(!found[0].starts_with("remove"), "{query}: {found:?}");
    }

    let found = labels(&played("cluster raft; timeout n1", "f `drop`"));
    assert!(found[0].starts_with("drop n1 → n"), "{found:?}");
    assert!(found.iter().all(|label| !label.contains(" m1") && !label.contains(" m2")), "{found:?}");
}

#[test]
fn pasted_rows_fill_one_log_each() {
    for text in ["1 1 2\n1\n1\n", "1 1 2\r1\r1\r", "1\t1\t2\r\n1\r\n1"] {
        let mut app = home_lab("raft", "N [given logs]");
        app.paste(text);
        press(&mut app, "enter");
        assert!(holds(&app, "n1.term == 2 and n1.log|length == 3 and n3.log|length == 1"), "{text:?}");
    }
}

#[test]
fn the_timer_that_a_hint_explains_can_be_seen() {
    assert_says(&mut played(PROPOSED, "→"), &["The bar under a card", "╰━"], "▀");
}
