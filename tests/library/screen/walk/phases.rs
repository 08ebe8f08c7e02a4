//! Phases with several requests or refusals, and what the words, the results and the notice say about them.

use crate::common::sessions::session;
use crate::screen::driver::press;
use crate::screen::harness::{App, NARROW, app, home_lab, lab, record_deliveries, screen_prose};
use synod::i18n::Language;

const WRITE: &str = "→*4 c enter";
const WITH_RESULTS: (u16, u16) = (120, 30);

fn lab_of(protocol: &str, settings: &[(&str, &str)], keys: &str) -> App {
    let mut app = app(session(protocol, settings), Language::En);
    press(&mut app, keys);
    app
}

#[track_caller]
fn assert_says(app: &mut App, size: (u16, u16), right: &[&str], wrong: &[&str]) {
    let seen = screen_prose(app, size);
    assert!(right.iter().all(|text| seen.contains(text)), "{right:?} in {seen}");
    assert!(!wrong.iter().any(|text| seen.contains(text)), "{wrong:?} in {seen}");
}

fn ticked_lines(app: &App) -> Vec<String> {
    let listing = lab(app).algorithm.listing(&lab(app).run);
    let ticked = listing
        .code
        .lines()
        .filter(|(id, _)| listing.trace.executed_lines.iter().any(|mark| mark.line == *id));
    ticked.map(|(_, line)| line.id.clone()).collect()
}

#[test]
fn two_quick_writes_reach_all_four_followers() {
    let mut app = home_lab("raft", &format!("{WRITE} c enter"));
    record_deliveries(&mut app, "n1>n2, n1>n2, n1>n5, n1>n4 #2, n1>n5, n1>n3 #2, n1>n3, n1>n4");
    press(&mut app, "→");
    assert_says(&mut app, NARROW, &["n2, n3, n4 and n5 append entries 1–2."], &[]);
    assert_says(&mut app, WITH_RESULTS, &["n3 and n4 receive n1's message late"], &["append nothing"]);
}

#[test]
fn three_slots_are_told_together() {
    let mut app = lab_of("multi-paxos", &[], "→ c enter c enter →*3");
    let right =
        ["n1, n2 and n3 accept the proposals for slots 1–3.", "The values for slots 1–3 are now chosen."];
    assert_says(&mut app, NARROW, &right, &[]);
}

#[test]
fn a_no_vote_comes_first() {
    let mut app = lab_of("two-phase-commit", &[], "→ x 2 → x 0 c enter →");
    let text = "n2 votes No on transaction 2. Its account is locked by transaction 1. n3 votes Yes on transaction 2.";
    assert_says(&mut app, NARROW, &[text], &[]);
}

#[test]
fn replicas_apply_several_commands_in_one_sentence() {
    let mut app = lab_of("active", &[], "1 c enter c enter →");
    assert_says(&mut app, NARROW, &["commands 1–2, ending with"], &[]);
}

#[test]
fn a_split_vote_has_no_count_in_its_results() {
    let mut app = home_lab("raft", "k 2 t 4 t → →");
    assert_says(&mut app, WITH_RESULTS, &["split vote"], &["needs 1 more"]);
}

#[test]
fn a_split_vote_names_every_voter_that_refuses() {
    let mut app = home_lab("raft", "N 5 →");
    assert_says(
        &mut app,
        NARROW,
        &["n3 votes for n1. n4 votes for n2. n1, n2, n3 and n4 each refuse a vote."],
        &[],
    );
}

#[test]
fn a_node_that_catches_up_learns_all_slots_in_one_sentence() {
    let writes = "c enter →*3 ".repeat(3);
    let mut app = lab_of("multi-paxos", &[], &format!("→*6 3 k 1 {writes} 3 r 1 c enter →*5"));
    assert_says(&mut app, NARROW, &["n3 learns what is chosen in slots"], &["cannot apply"]);
}

#[test]
fn a_stalled_election_is_told_once() {
    let mut app = home_lab("raft", "k 2 t 4 t → →");
    assert_says(&mut app, NARROW, &["cannot win term"], &["cannot win this election"]);
}

#[test]
fn a_denied_pre_vote_is_named_and_not_counted() {
    let mut app = lab_of("raft", &[("option", "prevote=on")], "→*6 1 t → →");
    assert_says(&mut app, NARROW, &["n1 gets no pre-vote from n2 and n3."], &["needs 1 more"]);
    assert_eq!(ticked_lines(&app), ["prevote-denied"]);
}

#[test]
fn a_leader_that_tries_twice_to_commit_shows_the_try_that_succeeded() {
    let keys = format!("{WRITE} `:promote n5` enter → →");
    let ticked = ticked_lines(&lab_of("raft", &[("nodes", "5"), ("option", "members=3")], &keys));
    assert!(ticked.contains(&"commit".into()) && !ticked.contains(&"nothing-to-commit".into()), "{ticked:?}");
}

#[test]
fn the_first_heartbeat_is_drawn_while_the_words_are_about_it() {
    let mut app = home_lab("raft", "→*4");
    assert_says(&mut app, NARROW, &["now follow n1", "─ heartbeat ─"], &[]);
}

#[test]
fn check_quorum_makes_no_news_of_the_replies_to_a_heartbeat() {
    let mut app = lab_of("raft", &[("nodes", "5"), ("option", "check_quorum=on")], "→*4");
    assert_says(&mut app, NARROW, &["now follow"], &["acknowledge"]);
}

#[test]
fn without_a_proposer_the_hint_does_not_blame_the_majority() {
    let shown = screen_prose(&mut home_lab("paxos", "4 k 5 k"), NARROW);
    assert!(shown.contains("No proposer is running. Press r to restart n5."), "{shown}");
}

#[test]
fn a_crash_of_the_coordinator_does_not_advance_its_transaction() {
    for (keys, phase) in [("→ k", "tracker.prepare"), ("→ k space", "tracker.vote")] {
        let app = lab_of("two-phase-commit", &[], keys);
        let round = lab(&app).tracker().most_relevant_round().unwrap();
        assert_eq!(round.phases[round.current_phase].key, phase);
    }
}

#[test]
fn a_request_to_catch_up_that_its_decisions_have_overtaken_is_called_outdated() {
    let mut app = lab_of("multi-paxos", &[], "→ c enter →*4");
    record_deliveries(&mut app, "n1>n3 #2, n1>n2 #2, n1>n2, n1>n3");
    press(&mut app, "→ →");
    assert_says(&mut app, NARROW, &["outdated"], &["helps", "to help"]);
}
