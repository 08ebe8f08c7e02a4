//! What the key says about a case is true of that case: its right answer, its explanation and its takeaway.

use super::PracticeCase;
use crate::i18n::Language;
use crate::model::Datum;
use crate::protocol::{paxos, raft, two_phase_commit};
use crate::teaching::practice::questions::{CLUSTER_KINDS, Condition};
use crate::teaching::practice::random_runs::visit_candidate_cases;
use crate::teaching::practice::view::{NodeView, record_field};
use std::collections::{BTreeMap, BTreeSet};

/// Words that say something about the message or the node, and the condition under which they are true.
const CLAIMS: &[(&[&str], Condition)] = &[
    (&["stale", "delayed", "outdated", "a late "], is_from_earlier_epoch),
    (&["term is lower", "reply is from an earlier term", "vote from an earlier term"], is_from_earlier_epoch),
    (&["leader of an earlier term", "promised a higher ballot", "after promising"], is_from_earlier_epoch),
    (&["sees a higher term", "is a higher term", "the higher term"], |view| epoch(view) > view.node.epoch),
    (&["its own or a later term"], |view| epoch(view) >= view.node.epoch),
    (&["leader of its own term"], |view| epoch(view) == view.node.epoch),
    (&["a candidate has", "a candidate does", "a candidate steps"], |view| view.has_role("candidate")),
    (&["a leader that", "a leader needs", "already the leader"], |view| view.has_role("leader")),
    (&["duplicate", "repeated", "your vote again", "already counted"], is_repeated),
    (&["already committed does not"], |view| {
        view.message_number("match_index") <= view.own_number(&raft::fields::COMMIT)
    }),
    (&["another proposer"], |view| {
        view.own_ballot(&paxos::fields::PROMISED).map(|ballot| ballot.proposer) != view.sender()
    }),
    (&["its own ballot", "moved on to ballot"], |view| {
        record_field(&view.own_field(&paxos::fields::PROPOSER), "ballot") != view.message_field("ballot")
    }),
    (&["no longer pending"], |view| transaction_record(view).is_none_or(|state| state != "open")),
    (&["counts as aborted"], |view| transaction_record(view).is_none_or(|state| state == "abort")),
];

/// Phrases with such words that are about something else than the case.
const GENERAL_PHRASES: [&str; 1] = ["balance may be stale"];

/// The takeaways that state a rule with several outcomes, and so explain more than one answer.
const OF_SEVERAL_ANSWERS: [&str; 5] =
    ["needs-phase-1", "one-has-accepted", "reported-slot", "two-values", "yes-after-the-end"];

/// The term or ballot of the message.
fn epoch(view: &NodeView<'_>) -> u64 {
    view.message.map_or(view.node.epoch, |message| message.epoch())
}

fn is_from_earlier_epoch(view: &NodeView<'_>) -> bool {
    match view.message_ballot("ballot") {
        Some(ballot) => Some(ballot) < view.own_ballot(&paxos::fields::PROMISED),
        None => epoch(view) < view.node.epoch,
    }
}

/// Whether the node's state shows that it has handled such a message before.
fn is_repeated(view: &NodeView<'_>) -> bool {
    let Some(sender) = view.sender() else { return false };
    match view.message_kind() {
        "vote" => {
            epoch(view) == view.node.epoch && view.own_field(&raft::fields::VOTE) == Datum::Node(sender)
        }
        "vote-reply" => view.own_nodes(&raft::fields::VOTES).contains(sender),
        "commit" => transaction_record(view).is_some_and(|state| state == "commit"),
        "prepare" => transaction_record(view).is_some(),
        "accepted" => view.node.field("decided") == Some(Datum::Nothing) && has_counted_acceptor(view),
        _ => false,
    }
}

fn has_counted_acceptor(view: &NodeView<'_>) -> bool {
    let ballot = view.message_ballot("ballot").unwrap();
    let mut flags =
        paxos::fields::ACCEPTANCES.nodes_in_epoch(view.sender().into_iter().collect(), ballot.to_key());
    flags.any(|flag| view.node.read(flag) == Datum::Flag(true))
}

/// What the node has recorded about the message's transaction, such as `commit`.
fn transaction_record(view: &NodeView<'_>) -> Option<String> {
    let prefix = format!("{}:", view.message_number("transaction"));
    let records = view.own_field(&two_phase_commit::fields::TRANSACTIONS).items()?;
    records.into_iter().find_map(|record| record.to_string().strip_prefix(&prefix).map(String::from))
}

/// The claims in the key of a case that are false, each with the text that makes it.
fn false_claims(case: &PracticeCase) -> Vec<(&'static str, String)> {
    let catalog = Language::En.catalog();
    let answer = catalog.format(&case.answers().nth(case.correct_index()).unwrap());
    let key = format!("{answer} {} {}", case.explanation(catalog), catalog.format(&case.takeaway()));
    let about_case = GENERAL_PHRASES.iter().fold(key.to_lowercase(), |text, phrase| text.replace(phrase, ""));

    let mut found = Vec::new();
    for (phrases, holds) in CLAIMS {
        if let Some(phrase) = phrases.iter().find(|phrase| about_case.contains(**phrase))
            && !holds(&case.view())
        {
            found.push((*phrase, key.clone()));
        }
    }
    found
}

/// Checks every case in this many runs of each kind of cluster.
fn check_keys(runs: u64) {
    let mut faults = BTreeMap::new();
    let mut answers_by_takeaway: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
    for kind in CLUSTER_KINDS {
        for seed in 0..runs {
            visit_candidate_cases(kind, seed, &mut |candidate| {
                let (trap, right) = (candidate.trap, candidate.right_answer());
                answers_by_takeaway.entry(trap.name).or_default().insert(right.name);

                for (phrase, key) in false_claims(&PracticeCase::new(candidate).unwrap()) {
                    faults.entry((trap.name, phrase)).or_insert(format!("seed {seed}: {key}"));
                }
            })
            .unwrap();
        }
    }

    assert!(answers_by_takeaway.len() >= 40, "too few kinds of cases: {answers_by_takeaway:?}");
    answers_by_takeaway.retain(|name, answers| answers.len() > 1 && !OF_SEVERAL_ANSWERS.contains(name));
    assert!(
        faults.is_empty() && answers_by_takeaway.is_empty(),
        "false claims: {faults:#?}\ntakeaways for contrary answers: {answers_by_takeaway:?}"
    );
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn the_key_of_a_case_is_true_of_it() {
    check_keys(150);
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_the_key_of_a_case_is_true_of_it_in_many_runs() {
    check_keys(1_000);
}
