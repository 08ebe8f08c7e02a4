//! Tests whom `synod judge` blames, and when it leaves a step inconclusive.

use crate::common::tier::sample;
use crate::judge::{self, student};
use crate::judge_missing_lines::verdict_of;
use serde_json::{Value, json};

/// A trace under construction. Every line has the whole state of its node.
#[derive(Clone)]
pub struct Trace {
    pub lines: Vec<Value>,
    /// The nodes' states, by name.
    states: Value,
}

pub fn merged(mut object: Value, more: &Value) -> Value {
    more.as_object().unwrap().iter().for_each(|(name, value)| object[name] = value.clone());
    object
}

pub fn message(kind: &str, from: &str, to: &str, term: u64, more: &Value) -> Value {
    merged(json!({"type": kind, "from": from, "to": to, "term": term}), more)
}

pub fn request_vote(from: &str, to: &str, term: u64) -> Value {
    message("request_vote", from, to, term, &json!({"last_log_index": 0, "last_log_term": 0}))
}

pub fn vote(from: &str, to: &str, term: u64) -> Value {
    message("request_vote_response", from, to, term, &json!({"vote_granted": true}))
}

pub fn append(from: &str, to: &str, term: u64, entries: &Value) -> Value {
    let fields = json!({"prev_log_index": 0, "prev_log_term": 0, "entries": entries, "leader_commit": 0});
    message("append_entries", from, to, term, &fields)
}

pub fn follower(term: u64, vote: Option<&str>) -> Value {
    json!({"role": "follower", "current_term": term, "voted_for": vote})
}

impl Trace {
    pub fn new(nodes: &[&str]) -> Trace {
        let empty = merged(follower(0, None), &json!({"log": [], "commit_index": 0}));
        let states = nodes.iter().map(|node| (*node, empty.clone())).collect();
        Trace { lines: vec![json!({"schema": "consensus-trace/1", "nodes": nodes})], states }
    }

    pub fn line(&mut self, node: &str, line: Value, changes: &Value) -> &mut Trace {
        self.states[node] = merged(self.states[node].clone(), changes);
        self.lines.push(merged(line, &json!({"node": node, "states": {node: self.states[node]}})));
        self
    }

    pub fn deliver(&mut self, message: &Value, changes: &Value, sent: &[Value]) -> &mut Trace {
        let line = json!({"kind": "deliver", "message": message, "sent": sent});
        self.line(message["to"].as_str().unwrap(), line, changes)
    }

    /// Starts an election in which these nodes grant their votes. The replies are not delivered yet.
    pub fn campaign(&mut self, node: &str, term: u64, voters: &[&str]) -> &mut Trace {
        let candidate = json!({"role": "candidate", "current_term": term, "voted_for": node});
        self.line(node, json!({"kind": "timeout"}), &candidate);
        for voter in voters {
            self.deliver(
                &request_vote(node, voter, term),
                &follower(term, Some(node)),
                &[vote(voter, node, term)],
            );
        }
        self
    }

    pub fn lead(&mut self, vote: &Value) -> &mut Trace {
        self.deliver(vote, &json!({"role": "leader"}), &[])
    }

    pub fn numbered(&self, number: impl Fn(usize) -> usize) -> Trace {
        let mut trace = self.clone();
        (1..trace.lines.len()).for_each(|index| trace.lines[index]["step"] = number(index).into());
        trace
    }

    pub fn text(&self) -> Vec<String> {
        self.lines.iter().map(Value::to_string).collect()
    }

    #[track_caller]
    fn expect(&self, expected: &str, text: &str) {
        let (verdict, report) = verdict_of(&self.text());
        assert!(verdict == expected && report.contains(text), "{verdict}: {report}");
    }

    #[track_caller]
    fn expect_no_violation(&self) {
        let (verdict, report) = verdict_of(&self.text());
        assert!(["right", "partly"].contains(&verdict), "{verdict}: {report}");
    }
}

pub const THREE: &[&str] = &["a", "b", "c"];

/// a becomes the leader of five nodes with one vote besides its own. c has also voted for it.
fn early_leader() -> Trace {
    let mut trace = Trace::new(&["a", "b", "c", "d", "e"]);
    trace.line("d", json!({"kind": "restart"}), &json!({})).line("e", json!({"kind": "restart"}), &json!({}));
    trace.campaign("a", 1, &["b", "c"]).lead(&vote("b", "a", 1)).clone()
}

#[test]
fn a_vote_that_arrives_later_or_is_dropped_was_not_in_a_missing_line() {
    let wrong = "run:7: Raft does not allow the result of this step.";
    early_leader().lead(&vote("c", "a", 1)).expect("wrong", wrong);
    let mut dropped = early_leader();
    dropped.lines.push(json!({"kind": "drop", "message": vote("c", "a", 1)}));
    dropped.expect("wrong", wrong);
    let mut without_sends = early_leader().lead(&vote("c", "a", 1)).clone();
    without_sends.lines.iter_mut().for_each(|line| drop(line.as_object_mut().unwrap().remove("sent")));
    without_sends.expect("wrong", wrong);
}

#[test]
fn a_vote_may_have_been_in_a_missing_line_if_a_copy_is_unaccounted_for() {
    let mut copied = early_leader();
    copied.lines.insert(6, json!({"kind": "duplicate", "message": vote("c", "a", 1)}));
    copied.lead(&vote("c", "a", 1)).expect("incomplete", "receiving votes from a majority");
    // b's vote arrives twice, so this network duplicates messages without a line for it.
    early_leader().lead(&vote("c", "a", 1)).lead(&vote("b", "a", 1)).expect("incomplete", "run:7:");
}

#[test]
fn an_inconclusive_trace_says_so_first_and_fails_only_if_strict() {
    let files = [("run", early_leader().text().join("\n"))];
    let done = judge::judge(&files, &[]);
    assert!(
        done.code == Some(3) && done.out.starts_with("Inconclusive: 1 of 6 steps is wrong"),
        "{}",
        done.out
    );
    assert_eq!(judge::judge(&files, &["--strict"]).code, Some(1));
    let twice = judge::judge(&[("run", [&*files[0].1; 2].join("\n"))], &[]);
    assert!(twice.out.starts_with("Inconclusive: checked 2 runs"), "{}", twice.out);
}

#[test]
fn consecutive_step_numbers_rule_out_a_missing_line() {
    let mut counts_old_vote = Trace::new(THREE);
    counts_old_vote.campaign("a", 1, &["b"]).campaign("a", 2, &["c"]).lead(&vote("b", "a", 1));
    counts_old_vote.expect("incomplete", "run:6:");
    counts_old_vote
        .numbered(|index| index)
        .expect("wrong", "run:6: Raft does not allow the result of this step.");
    counts_old_vote.numbered(|index| index + index / 5).expect("incomplete", "run:6:");
}

#[test]
fn a_later_step_without_a_message_needs_a_majority_to_lead() {
    let mut trace = Trace::new(&["a", "b", "c", "d", "e"]);
    trace.campaign("a", 1, &["b", "c"]).deliver(&vote("b", "a", 1), &json!({}), &[]);
    let leader = json!({"role": "leader"});
    trace.clone().line("a", json!({}), &leader).numbered(|index| index).expect("wrong", "expected candidate");
    trace.deliver(&vote("c", "a", 1), &json!({}), &[]).line("a", json!({}), &leader).expect_no_violation();
}

/// a leads term 1 and appends an entry. Then c leads term 2, and a steps down.
fn deposed_leader() -> Trace {
    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b", "c"]).lead(&vote("b", "a", 1));
    trace.line("a", json!({"kind": "client_request"}), &json!({"log": [{"term": 1, "command": "x"}]}));
    trace.campaign("c", 2, &["b"]).lead(&vote("b", "c", 2));
    trace.deliver(&append("c", "a", 2, &json!([])), &follower(2, None), &[]).clone()
}

#[test]
fn a_leader_may_have_committed_in_a_missing_line_before_it_steps_down() {
    let entries = json!([{"term": 1, "command": "x"}]);
    let reply = message("append_entries_response", "b", "a", 1, &json!({"success": true, "match_index": 1}));
    let steps_down = |is_replicated: bool| {
        let mut trace = Trace::new(THREE);
        trace.campaign("a", 1, &["b"]).lead(&vote("b", "a", 1));
        trace.line("a", json!({"kind": "client_request"}), &json!({"log": entries}));
        if is_replicated {
            trace.deliver(
                &append("a", "b", 1, &entries),
                &json!({"log": entries}),
                std::slice::from_ref(&reply),
            );
        }
        let state = merged(follower(2, None), &json!({"commit_index": 1}));
        trace
            .campaign("c", 1, &[])
            .campaign("c", 2, &[])
            .deliver(&request_vote("c", "a", 2), &state, &[])
            .clone()
    };
    steps_down(true).expect("incomplete", "receiving a follower's reply");
    steps_down(false).expect("wrong", "commitIndex: expected 0, got 1");
}

#[test]
fn a_node_that_sends_as_the_leader_without_being_it_is_blamed() {
    let entries = json!([{"term": 1, "command": "x"}]);
    let mut trace = deposed_leader();
    trace.deliver(&append("a", "b", 2, &entries), &json!({"log": entries}), &[]);
    trace.expect("wrong", "run:11: Raft does not allow a to send this message.");
    let done = judge::judge(&[("run", trace.text().join("\n"))], &["--json"]);
    let json: Value = serde_json::from_str(&done.out).unwrap();
    assert_eq!((done.code, &json["wrong"]["node"]), (Some(1), &json!("a")));
    // A message that a sent while it was the leader may still arrive.
    deposed_leader().deliver(&append("a", "b", 1, &entries), &json!({}), &[]).expect_no_violation();

    let mut candidate = Trace::new(THREE);
    candidate.campaign("a", 1, &[]).deliver(&append("a", "b", 1, &json!([])), &follower(1, None), &[]);
    candidate.line("a", json!({}), &json!({})).expect("wrong", "it had not won that term's election");
}

#[test]
fn the_sender_of_other_impossible_messages_is_blamed() {
    let other_entries = json!([{"term": 2, "command": "y"}]);
    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b"]).lead(&vote("b", "a", 1));
    trace.line("a", json!({"kind": "client_request"}), &json!({"log": [{"term": 1, "command": "x"}]}));
    trace.deliver(&append("a", "b", 1, &other_entries), &json!({"log": other_entries}), &[]);
    trace.expect("wrong", "a told b that its entry at index 1 is from term 2");

    deposed_leader()
        .deliver(&request_vote("a", "b", 2), &json!({}), &[])
        .expect("wrong", "a requested a vote in term 2");

    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b"]).campaign("c", 1, &[]).lead(&vote("b", "c", 1));
    trace.expect("wrong", "b grants c its vote, but its votedFor is a");

    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &[]).deliver(
        &request_vote("a", "b", 1),
        &follower(1, Some("a")),
        &[vote("b", "a", 0)],
    );
    trace
        .lead(&vote("b", "a", 0))
        .expect("wrong", "b accepted a request from term 1 but put term 0 in its reply");
}

#[test]
fn prevote_and_leadership_transfer_start_elections() {
    let mut trace = Trace::new(THREE);
    trace.line("a", json!({"kind": "timeout"}), &json!({"role": "precandidate"}));
    let granted = message("pre_vote_response", "b", "a", 1, &json!({"vote_granted": true}));
    let candidate = json!({"role": "candidate", "current_term": 1, "voted_for": "a"});
    trace.deliver(&granted, &candidate, &[request_vote("a", "b", 1)]);
    trace
        .deliver(&request_vote("a", "b", 1), &follower(1, Some("a")), &[vote("b", "a", 1)])
        .lead(&vote("b", "a", 1));
    let candidate = json!({"role": "candidate", "current_term": 2, "voted_for": "b"});
    trace.deliver(&message("timeout_now", "a", "b", 1, &json!({})), &candidate, &[request_vote("b", "a", 2)]);
    trace
        .deliver(&request_vote("b", "a", 2), &follower(2, Some("b")), &[vote("a", "b", 2)])
        .lead(&vote("a", "b", 2));
    trace.expect_no_violation();
}

#[test]
fn only_a_node_that_knows_a_leader_may_disregard_a_vote_request() {
    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b", "c"]).lead(&vote("b", "a", 1)).campaign("c", 2, &[]);
    let request = request_vote("c", "b", 2);
    trace
        .clone()
        .deliver(&request, &json!({}), &[])
        .numbered(|index| index)
        .expect("wrong", "expected 2, got 1");
    trace.deliver(&append("a", "b", 1, &json!([])), &json!({}), &[]);
    trace.clone().deliver(&request, &json!({}), &[vote("b", "c", 1)]).expect("wrong", "expected 2, got 1");
    trace.deliver(&request, &json!({}), &[]).deliver(&request_vote("c", "a", 2), &json!({}), &[]);
    trace.expect_no_violation();
}

#[test]
fn an_outdated_leader_may_get_an_acknowledgment_of_nothing() {
    let entries = json!([{"term": 1, "command": "x"}]);
    let with_reply = |index: u64| {
        let reply =
            message("append_entries_response", "b", "a", 2, &json!({"success": true, "match_index": index}));
        deposed_leader().deliver(&append("a", "b", 1, &entries), &json!({}), &[reply]).clone()
    };
    with_reply(0).expect_no_violation();
    with_reply(1).expect("wrong", "b accepts a request that a sent as the leader of an earlier term");
}

#[test]
fn the_commit_index_may_lag_behind_an_installed_snapshot() {
    let fields = json!({"last_included_index": 4, "last_included_term": 1});
    let mut trace = Trace::new(THREE);
    trace.deliver(&append("a", "b", 1, &json!([])), &follower(1, None), &[]);
    trace.deliver(
        &message("install_snapshot", "a", "b", 1, &fields),
        &json!({"snapshot": {"index": 4, "term": 1}}),
        &[],
    );
    // A request that starts inside the snapshot may be rejected.
    let rejection = message("append_entries_response", "b", "a", 1, &json!({"success": false}));
    trace.deliver(&append("a", "b", 1, &json!([])), &json!({}), &[rejection]).expect_no_violation();
}

#[test]
fn a_peer_that_a_leader_no_longer_lists_has_no_index_of_zero() {
    let mut trace = Trace::new(THREE);
    trace.campaign("a", 1, &["b"]).lead(&vote("b", "a", 1));
    trace.line("a", json!({}), &json!({"next_index": {"b": 1}})).expect_no_violation();
}

/// The judge and the lab replay a trace in different ways.
#[test]
fn the_judge_and_the_lab_find_the_same_first_wrong_step() {
    let mut found = 0;
    for ((mistake, _), seed) in sample(student::MISTAKES.into_iter().cycle().zip(1..=60), 12) {
        let mut run = student::Run::new(mistake, seed);
        (0..300).for_each(|_| run.step());
        let (verdict, report) = verdict_of(&run.lines);
        if let Some((line, ..)) = judge::wrong(&judge::read(&run.lines.join("\n"))) {
            assert!(
                verdict == "wrong" && report.starts_with(&format!("run:{line}: ")),
                "{mistake}: {report}"
            );
            found += 1;
        }
    }
    assert!(found > 0);
}

#[test]
fn a_wrong_role_is_translated_like_the_right_one() {
    let mut skips_candidacy = Trace::new(THREE);
    skips_candidacy.line("a", json!({"kind": "timeout"}), &follower(1, Some("a")));

    let mut leads_unelected = Trace::new(THREE);
    let leader = json!({"role": "leader", "current_term": 1, "voted_for": "b"});
    leads_unelected.deliver(&request_vote("b", "a", 1), &leader, &[]);

    for (trace, roles) in [
        (skips_candidacy, "应为 Candidate，实际为 Follower"),
        (leads_unelected, "应为 Follower，实际为 Leader"),
    ] {
        let done = judge::judge(&[("run", trace.text().join("\n"))], &["--lang", "zh"]);
        assert!(done.out.contains(roles), "{}", done.out);
    }
}
