//! The walk's rules for the hint, and for the advice that ends a notice.

use super::frame::{Frame, has_key};
use super::rule::{MULTI_PAXOS, PAXOS, RAFT, Rule, Verdict, rule};
use crate::screen::harness::is_cut;
use synod::tui::lab::Notice;

pub const RULES: &[Rule] = &[
    rule(
        "Hint: in a whole network, it asks for a new ballot without saying how",
        &[PAXOS],
        new_ballot_is_possible,
    ),
    rule(
        "Hint: it denies a majority that is up and connected",
        &[RAFT, PAXOS, MULTI_PAXOS],
        majority_is_lost,
    ),
];

fn new_ballot_is_possible(frame: &Frame<'_>) -> Verdict {
    let Some(Notice::Stall(texts)) = &frame.lab.notice else { return None };
    let position = texts.iter().position(|text| has_key(text, "round.not-resent"))?;
    Some(is_cut(frame.app) || position + 1 < texts.len())
}

/// Replies in flight may still complete a round, so the hint speaks only of new ones.
fn majority_is_lost(frame: &Frame<'_>) -> Verdict {
    let facts = &frame.lab.facts;
    frame
        .lab
        .cache
        .hint
        .as_ref()
        .filter(|hint| has_key(hint, "hint.no-majority") || has_key(hint, "hint.heal"))?;
    let voters = frame.voters_of(facts.nodes[0].id);
    let has_majority = |node| 2 * facts.connected_to(node).among(voters).len() > voters.len();
    let all_vote = facts.config.all().all(|node| frame.voters_of(node).len() == facts.nodes.len());
    all_vote.then(|| !facts.config.all().any(has_majority))
}
