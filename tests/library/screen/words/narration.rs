//! Moments at which the usual sentence of a rule would mislead.

use crate::screen::driver::press;
use crate::screen::harness::{app, five_node_lab, home_lab, lab, record_deliveries, screen, session};
use synod::explain::why::CausalHistory;
use synod::explain::why::question::{self, ScreenContext};
use synod::i18n::Language;

/// The leader n1 is cut off with x=2 in slot 2, and n2 has just learned that x=3 is chosen there.
pub const OVERTAKEN: &str =
    "request n1 x=1; settle; isolate n1; request n1 x=2; step 4; request n2 x=3; step 10";

/// The explanation after a script and some keys.
fn explanation(protocol: &str, script: &str, keys: &str) -> String {
    let lines: Vec<&str> = script.split("; ").collect();
    let mut app = app(session(protocol, &[], &lines), Language::En);
    press(&mut app, keys);
    let texts = lab(&app).run.explanation_texts();
    texts.iter().map(|text| Language::En.catalog().format(text)).collect::<Vec<_>>().join(" / ")
}

#[test]
fn a_command_that_lost_its_slot_is_not_said_to_be_resent() {
    let text =
        explanation("multi-paxos", &format!("{OVERTAKEN}; heal; deliver n2>n1 decide; fire n1 retry"), "");
    assert!(text.starts_with("n1 proposes x=2 in slot 3") && text.contains("has taken the slot"), "{text}");
    assert!(!text.contains("resends"), "{text}");
}

#[test]
fn a_leader_that_steps_down_no_longer_counts_acceptances() {
    let text = explanation("multi-paxos", &format!("{OVERTAKEN}; step 2; heal; step 4"), "→");
    assert!(text.starts_with("n1 steps down") && !text.contains("needs 1 more"), "{text}");
}

#[test]
fn a_different_order_is_explained_by_the_other_command() {
    let script = "request n1 x=1; request n2 x=2; deliver n2>n1; deliver n1>n2";
    let text = explanation("active", script, "");
    assert!(
        text.contains("At that point in the order, n1 applied x=2 instead. / The run now violates"),
        "{text}"
    );
}

#[test]
fn a_reply_is_not_attached_to_the_earlier_slot_that_held_it_up() {
    let mut app = app(session("multi-paxos", &[], &[]), Language::En);
    press(&mut app, "→*6 c enter space k k 2 c enter →*5 1 r 1 c enter →*5");
    let proposals = "n1>n1, n1>n1, n1>n1, n1>n3, n1>n3 #2, n1>n2 #2, n1>n2 #2, n1>n2, n1>n3";
    let replies = "n1>n1, n1>n1 #2, n3>n1, n3>n1, n1>n1 accepted, n2>n1, n2>n1, n2>n1, n3>n1";
    let decisions = "n1>n3, n1>n3, n1>n2, n1>n2, n1>n3, n1>n2";
    record_deliveries(&mut app, &[proposals, replies, decisions].join(","));
    press(&mut app, "→*3");
    press(&mut app, "w [How did n1 learn the value of slot 2?]");
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("n1 learns that x=3 is chosen in slot 2."), "{seen}");
}

#[test]
fn a_bug_that_skips_the_disk_changes_the_line_that_persists() {
    let mut app =
        app(session("paxos", &["forget-promise"], &["request n1 X", "deliver n1>n2"]), Language::En);
    press(&mut app, "a");
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("promised ← ballot, in memory only"), "{seen}");
}

#[test]
fn a_check_that_a_bug_removes_is_not_said_to_pass() {
    let committed = "fire n1 election; settle; request n1 x=1; settle; fire n1 heartbeat; settle";
    let script: Vec<&str> = committed.split("; ").chain(["request n1 x=2", "deliver n1>n2"]).collect();
    let mut app = app(session("raft", &["append-at-end"], &script), Language::En);
    let seen = screen(&mut app, (250, 45));
    assert!(
        seen.contains("append-at-end changes the usual check") && !seen.contains("check passes"),
        "{seen}"
    );

    press(&mut app, "w [Why did n2 append entry 2?]");
    let seen = screen(&mut app, (250, 45));
    assert!(seen.contains("In step ") && !seen.contains("check passed"), "{seen}");
}

#[test]
fn a_split_vote_names_every_candidate() {
    let text = explanation("raft", "fire n1 election; fire n2 election; fire n3 election", "→ →");
    assert!(text.starts_with("n1, n2 and n3 cannot win term 1"), "{text}");
}

#[test]
fn a_transaction_with_two_outcomes_is_not_done() {
    let voted =
        ["request n1 n2-=30 n3+=30", "deliver n1>n2", "deliver n1>n3", "deliver n2>n1", "deliver n3>n1"];
    let cases = [
        ("tell-before-write", ["deliver n1>n2", "crash n1", "restart n1"], "n2 committed it"),
        ("forget-yes", ["crash n2", "restart n2", "settle"], "n2 cannot commit it"),
    ];
    for (bug, ending, expected) in cases {
        let mut app = app(session("two-phase-commit", &[bug], &[&voted[..], &ending].concat()), Language::En);
        let seen = screen(&mut app, (250, 45));
        assert!(seen.contains(expected), "{seen}");
    }
}

/// The answers to all questions after a script, with three nodes.
fn answers(protocol: &str, bugs: &[&str], script: &str) -> String {
    let session = session(protocol, bugs, &script.split("; ").collect::<Vec<_>>());
    let facts = session.cluster().facts();
    let focus = ScreenContext {
        first_explained_step: facts.step,
        selected_node: facts.nodes[0].id,
        selected_message: None,
    };

    let mut lines = Vec::new();
    for question in question::all(session.history(), &facts, focus) {
        let answer = question.answer(&mut CausalHistory::new(session.history()), &facts);
        let texts = [&question.text].into_iter().chain(&answer.sentences);
        lines.push(texts.map(|text| Language::En.catalog().format(text)).collect::<Vec<_>>().join(" "));
    }
    lines.join("\n")
}

#[test]
fn a_bug_is_not_blamed_for_what_a_wiped_disk_did() {
    let text = answers("paxos", &["quorum-half"], "request n1 X; settle; crash n1; wipe n1");
    assert!(text.contains("“Monotonic promises” violated? n1's disk was wiped"), "{text}");
}

#[test]
fn the_disk_of_a_bystander_is_not_blamed_for_different_orders() {
    let text = answers(
        "active",
        &[],
        "crash n3; wipe n3; request n1 x=1; request n2 x=2; deliver n2>n1; deliver n1>n2",
    );
    assert!(text.contains("violated? Command 1 was"), "{text}");
}

#[test]
fn an_election_without_a_late_vote_is_not_called_miscounted() {
    let text = answers("raft", &["late-vote"], "fire n1 election; settle");
    assert!(text.contains("A majority voted for n1") && !text.contains("late-vote"), "{text}");
}

#[test]
fn a_miscounted_promise_is_named() {
    let script =
        "request n1 X; deliver n1>n2; drop n1>n3; fire n1 retry; deliver n2>n1; deliver n1>n3; deliver n3>n1";
    let text = answers("paxos", &["count-old-promise"], script);
    assert!(text.contains("n1's count includes an outdated reply from n2"), "{text}");
}

#[test]
fn an_entry_that_was_acknowledged_and_forgotten_is_not_said_to_be_there() {
    let script =
        "fire n1 election; settle; request n1 x=1; deliver n1>n2; crash n2; restart n2; deliver n2>n1";
    let text = answers("raft", &["forget-suffix"], script);
    assert!(text.contains("as a majority, but n2 does not have the entry"), "{text}");
    let lag = text.lines().find(|line| line.contains("missing entries")).unwrap();
    assert!(lag.contains("n2 has lost its last entry"), "{text}");
}

#[test]
fn a_client_is_abandoned_because_its_leader_steps_down() {
    let text =
        answers("raft", &[], "fire n1 election; settle; request n1 x=1; fire n2 election; deliver n2>n1");
    assert!(text.contains("so n1 stepped down. n1 stopped tracking the request"), "{text}");
}

#[test]
fn equal_logs_get_the_same_votes_whatever_their_terms() {
    let text = answers("raft", &[], "fire n3 election");
    assert!(text.contains("n1, n2 and n3 can each win with the votes of n1, n2 and n3"), "{text}");
}

#[test]
fn a_violation_of_atomicity_says_what_the_other_participant_did() {
    let early = "request n1 n2-=300 n3+=300; deliver n1>n3; deliver n3>n1";
    for (script, expected) in [
        (format!("{early}; deliver n1>n3"), "but n2 has no record of it"),
        (format!("{early}; deliver n1>n2 prepare; deliver n1>n3"), "but n2 voted No"),
    ] {
        let text = answers("two-phase-commit", &["commit-early"], &script);
        assert!(text.contains(expected), "{text}");
    }
}

#[test]
fn a_yes_vote_despite_a_lock_is_not_explained_by_the_balance() {
    let script = "request n1 n2-=1 n3+=1; deliver n1>n2; request n1 n2-=2 n3+=2; deliver n1>n2";
    let text = answers("two-phase-commit", &["yes-always"], script);
    assert!(text.contains("although transaction 1 has locked its account"), "{text}");
}

#[test]
fn a_node_is_not_named_as_if_it_were_another() {
    let text = explanation("paxos", "request n1 X; deliver n1>n1; fire n1 retry; deliver n1>n1 promise", "");
    assert!(text.starts_with("n1 ignores the promise for ballot 1.n1 from itself"), "{text}");
}

/// Commands that let a transaction commit, and then kill its coordinator with both Commit messages.
const UNHEARD_COMMIT: &str = "request n1 n2-=30 n3+=30; deliver n1>n2; deliver n1>n3; deliver n2>n1; deliver n3>n1; \
                              drop n1>n2; drop n1>n3; crash n1";

#[test]
fn a_commit_that_the_coordinator_has_forgotten_still_counts_for_atomicity() {
    for (bugs, loss) in [(&["tell-before-write"][..], ""), (&[], "; wipe n1")] {
        let text = answers("two-phase-commit", bugs, &format!("{UNHEARD_COMMIT}{loss}; restart n1; run 1s"));
        assert!(text.contains("n1 committed transaction 1, but n") && text.contains("aborted it"), "{text}");
    }
    let text = answers("two-phase-commit", &[], &format!("{UNHEARD_COMMIT}; restart n1; run 1s"));
    assert!(!text.contains("violated"), "{text}");
}

#[test]
fn a_restart_names_the_commit_that_was_not_persisted() {
    let text = explanation(
        "two-phase-commit",
        &format!("break tell-before-write; {UNHEARD_COMMIT}; restart n1"),
        "",
    );
    assert!(text.contains("It had not persisted its commit of transaction 1"), "{text}");
}

#[test]
fn a_transaction_keeps_its_round_when_the_coordinator_loses_its_disk() {
    let script = format!("{UNHEARD_COMMIT}; wipe n1");
    let mut app =
        app(session("two-phase-commit", &[], &script.split("; ").collect::<Vec<_>>()), Language::En);
    let shown = screen(&mut app, (120, 36));
    assert!(shown.contains("Transaction 1 ") && !shown.contains("Next transaction"), "{shown}");
}

#[test]
fn an_acceptance_against_a_lost_promise_says_so() {
    let promised = "request n1 X; deliver n1>n1; deliver n1>n3; deliver n1>n1; deliver n3>n1; request n3 Y; deliver n3>n2";
    for protocol in ["paxos", "multi-paxos"] {
        let script = format!("{promised}; crash n2; wipe n2; restart n2; deliver n1>n2 propose");
        let text = explanation(protocol, &script, "");
        assert!(
            text.contains("had promised the higher ballot 2.n3, but lost that promise with its disk"),
            "{text}"
        );
    }
}

#[test]
fn a_ballot_that_is_used_for_the_first_time_is_not_blamed() {
    let first =
        "request n1 X; deliver n1>n2; deliver n1>n3; deliver n2>n1; deliver n3>n1; crash n1; restart n1";
    let second = "request n1 Y; deliver n1>n2 prepare; deliver n1>n3 prepare; request n2 Z; deliver n2>n1 promise; \
                  deliver n3>n1 promise";
    let text = answers("paxos", &["reuse-number"], &format!("{first}; {second}"));
    assert!(text.contains("in step 8: n1 starts ballot 1.n1, which it has used before."), "{text}");
}

#[test]
fn a_few_lost_messages_are_not_mentioned_beside_what_the_nodes_did() {
    let text = explanation("paxos", "crash n3; request n1 X", "→");
    assert!(text.starts_with("n1 and n2 promise") && !text.contains("lost"), "{text}");
}

#[test]
fn steps_that_only_empty_the_network_are_explained_too() {
    let mut app = five_node_lab("paxos", "<send-proposal> 2 c enter →*7");
    let shown = screen(&mut app, (120, 36));
    assert!(shown.contains("n2 no longer needs the acceptances"), "{shown}");
}

#[test]
fn an_answer_names_every_missing_voter() {
    let waits = answers("raft", &[], "fire n1 election; settle; crash n3; request n1 x=1; deliver n1>n2");
    let waits = waits.lines().find(|line| line.starts_with("Why is n1's client")).unwrap();
    assert!(waits.contains("still on the way") && waits.contains("n3 has been down"), "{waits}");

    let stuck = answers("paxos", &[], "isolate n1; request n1 X");
    let stuck = stuck.lines().find(|line| line.starts_with("Why is n1's client")).unwrap();
    assert!(
        stuck.contains("a cut in the network") && stuck.contains("to itself is still in flight"),
        "{stuck}"
    );
}

#[test]
fn nodes_that_have_each_forgotten_the_value_share_one_answer() {
    let text = answers("paxos", &[], "request n1 X; settle; crash n2; crash n3; restart n2; restart n3");
    let answer = text.lines().find(|line| line.contains("not learned the chosen value?")).unwrap();
    assert!(answer.contains("n2 knew the value") && answer.contains("n3 knew the value"), "{answer}");
    assert!(!answer.contains("simulation"), "{answer}");
}

#[test]
fn a_sole_voter_in_an_earlier_term_can_win() {
    let script = "fire n1 election; settle; request n1 members=n1,n2; settle; request n1 members=n1; settle; \
                  isolate n3; fire n3 election; fire n3 election; crash n1";
    let text = answers("raft", &[], script);
    assert!(text.contains("n1 can win with the vote of n1"), "{text}");
}

#[test]
fn a_replaced_leader_is_not_said_to_need_no_prepare() {
    let text = explanation("multi-paxos", &format!("{OVERTAKEN}; request n1 x=4"), "");
    assert!(text.contains("although n2 and n3 have promised a higher one"), "{text}");
}

#[test]
fn abandoned_ballots_do_not_hide_a_running_one() {
    let script = "isolate n1; request n1 X; fire n1 retry; fire n1 retry; request n2 Y";
    let mut app = app(session("paxos", &[], &script.split("; ").collect::<Vec<_>>()), Language::En);
    let shown = screen(&mut app, (120, 36));
    assert!(shown.contains("\n 1.n2 ") && !shown.contains("abandoned"), "{shown}");
}

#[test]
fn a_stalled_round_is_described_in_the_new_language() {
    let shown = screen(&mut home_lab("active", "→ → 2 k c enter → L"), (120, 36));
    assert!(shown.contains("不会重发命令") && !shown.contains("from n1"), "{shown}");
}
