//! The Raft questions about elections. Each table is followed by the conditions that it introduces.
//!
//! [`PracticeQuestion`] explains how to read these tables about votes and terms.

use super::conditions::{
    candidate_last_index, candidate_last_term, is_newer_term, is_same_term, is_stale_term, own_last_index,
    own_last_term, own_term,
};
use crate::model::{Activity, Datum, NodeFacts, NodeId};
use crate::protocol::raft::{fields, rules};
use crate::sim::Step;
use crate::teaching::practice::questions::AnswerEffect::{
    self, IgnoresEvent, LosesData, NotPersisted, OnlyDescribed, WithBugs,
};
use crate::teaching::practice::questions::{
    ExtraFact, MessagePurpose, PossibleAnswer, PracticeQuestion, Trap, always,
};
use crate::teaching::practice::rng::is_running_leader;
use crate::teaching::practice::view::{NodeView, number_or_zero};

/// Whether a node grants its vote (§5.2, §5.4.1).
pub(super) static VOTE: PracticeQuestion = PracticeQuestion {
    name: "vote",
    event_kind: "vote",
    applies_when: always,
    extra_facts: &[],
    purpose: LEADER,
    answers: &[
        // "Grant. I vote for the sender."
        PossibleAnswer::right_if("yes", grants_vote)
            .by_rules(&[&rules::GRANT_VOTE, &rules::VOTE_AGAIN])
            .if_wrong(WithBugs(&[&rules::VOTE_FOR_ALL])),
        // "Deny. I voted for another candidate in this term."
        PossibleAnswer::right_if("voted", has_voted_for_other)
            .by_rules(&[&rules::ONE_VOTE])
            .if_wrong(WithBugs(&[&rules::REFUSE_ALL])),
        // "Deny. My log is more up-to-date."
        PossibleAnswer::right_if("newer", own_log_is_newer)
            .by_rules(&[&rules::UP_TO_DATE])
            .if_wrong(WithBugs(&[&rules::REFUSE_ALL])),
        // "Deny. Its term is lower than mine."
        PossibleAnswer::right_if("old", is_stale_term)
            .by_rules(&[&rules::STALE_VOTE])
            .if_wrong(WithBugs(&[&rules::REFUSE_ALL])),
    ],
    traps: &[
        Trap::new("terms", "old-candidate", is_stale_term),
        Trap::new("votes", "asks-again", is_repeated_request),
        Trap::new("votes", "older-vote", grants_despite_older_vote),
        Trap::new("votes", "own-vote", |view| has_voted_for_other(view) && has_voted_for_itself(view)),
        Trap::new("votes", "other-vote", |view| has_voted_for_other(view) && !has_voted_for_itself(view)),
        Trap::new("up-to-date", "longer-log", refuses_longer_log),
        Trap::new("up-to-date", "shorter-log", refuses_by_length),
        Trap::new("up-to-date", "newer-entry", grants_to_shorter_log),
        Trap::new("up-to-date", "equal-logs", grants_to_equal_log),
    ],
};

fn grants_vote(view: &NodeView<'_>) -> bool {
    !is_stale_term(view) && !has_voted_for_other(view) && !own_log_is_newer(view)
}

fn voted_for(view: &NodeView<'_>) -> Option<NodeId> {
    if let Datum::Node(node) = view.own_field(&fields::VOTE) { Some(node) } else { None }
}

/// Whether the node has voted for another candidate in this term.
fn has_voted_for_other(view: &NodeView<'_>) -> bool {
    is_same_term(view) && voted_for(view).is_some() && voted_for(view) != view.sender()
}

/// Whether the node has already voted for this candidate in this term.
fn is_repeated_request(view: &NodeView<'_>) -> bool {
    is_same_term(view) && voted_for(view) == view.sender()
}

/// Whether the node's log is more up-to-date than the candidate's (§5.4.1).
fn own_log_is_newer(view: &NodeView<'_>) -> bool {
    (own_last_term(view), own_last_index(view)) > (candidate_last_term(view), candidate_last_index(view))
}

/// Whether only the logs decide about the vote.
fn log_decides(view: &NodeView<'_>) -> bool {
    !is_stale_term(view) && !has_voted_for_other(view) && !is_repeated_request(view)
}

fn has_voted_for_itself(view: &NodeView<'_>) -> bool {
    voted_for(view) == Some(view.node.id)
}

/// Whether the node grants its vote although it voted for another candidate in an earlier term.
fn grants_despite_older_vote(view: &NodeView<'_>) -> bool {
    let voted_for_other = voted_for(view).is_some() && voted_for(view) != view.sender();
    grants_vote(view) && is_newer_term(view) && voted_for_other
}

/// Whether the candidate's log is longer, but ends in an older term.
fn refuses_longer_log(view: &NodeView<'_>) -> bool {
    log_decides(view) && own_log_is_newer(view) && own_last_index(view) < candidate_last_index(view)
}

/// Whether both logs end in the same term, and the candidate's is shorter.
fn refuses_by_length(view: &NodeView<'_>) -> bool {
    log_decides(view) && own_log_is_newer(view) && candidate_last_term(view) == own_last_term(view)
}

/// Whether the candidate's log is shorter, but ends in a newer term.
fn grants_to_shorter_log(view: &NodeView<'_>) -> bool {
    log_decides(view) && !own_log_is_newer(view) && own_last_index(view) > candidate_last_index(view)
}

/// Whether both logs have entries, and end with the same one.
fn grants_to_equal_log(view: &NodeView<'_>) -> bool {
    let has_same_end = candidate_last_term(view) == own_last_term(view)
        && candidate_last_index(view) == own_last_index(view);
    log_decides(view) && own_last_index(view) > 0 && has_same_end
}

/// What must be on disk before the answer to a candidate.
pub(super) static PERSIST: PracticeQuestion = PracticeQuestion {
    name: "kept",
    event_kind: "vote",
    // For a repeated request, writing the same vote again and writing nothing would both be right.
    applies_when: |view| grants_new_vote(view) || is_newer_term(view) || refuses_without_change(view),
    extra_facts: &[],
    purpose: LEADER,
    answers: &[
        // "The sender's term and my vote for the sender."
        PossibleAnswer::right_if("vote", grants_vote)
            .by_rules(&[&rules::GRANT_VOTE])
            .if_wrong(WithBugs(&[&rules::VOTE_FOR_ALL]))
            .recognized_by(persists_new_vote),
        // "The sender's term, with no vote."
        PossibleAnswer::right_if("term", refuses_in_newer_term)
            .by_rules(&[&rules::NEWER_TERM, &rules::STEP_DOWN, &rules::UP_TO_DATE])
            .if_wrong(LosesData(&[&rules::FORGET_VOTE]))
            .recognized_by(persists_only_term),
        // "Nothing. My term and vote are unchanged."
        PossibleAnswer::right_if("same", refuses_without_change)
            .by_rules(&[&rules::STALE_VOTE, &rules::ONE_VOTE])
            .if_wrong(NotPersisted)
            .recognized_by(keeps_term_and_vote),
    ],
    traps: &[
        Trap::new("terms", "refused-raises-term", refuses_in_newer_term),
        Trap::new("votes", "vote-on-disk", grants_vote),
        Trap::new("votes", "refused-changes-nothing", refuses_without_change),
    ],
};

fn grants_new_vote(view: &NodeView<'_>) -> bool {
    grants_vote(view) && !is_repeated_request(view)
}

fn refuses_in_newer_term(view: &NodeView<'_>) -> bool {
    is_newer_term(view) && own_log_is_newer(view)
}

fn refuses_without_change(view: &NodeView<'_>) -> bool {
    is_stale_term(view) || has_voted_for_other(view)
}

fn persists_new_vote(view: &NodeView<'_>, step: &Step) -> bool {
    term_and_vote_after(view, step) == (view.message_number("term"), view.sender())
}

fn persists_only_term(view: &NodeView<'_>, step: &Step) -> bool {
    term_and_vote_after(view, step) == (view.message_number("term"), None)
}

fn keeps_term_and_vote(view: &NodeView<'_>, step: &Step) -> bool {
    term_and_vote_after(view, step) == (own_term(view), voted_for(view))
}

/// The term and the vote after the step.
fn term_and_vote_after(view: &NodeView<'_>, step: &Step) -> (u64, Option<NodeId>) {
    let after = step.before_and_after.as_ref().map_or(view.node, |(_, after)| after);
    let vote = if let Some(Datum::Node(node)) = after.field(fields::VOTE.name) { Some(node) } else { None };
    (number_or_zero(after.field(fields::TERM.name)), vote)
}

/// The effect of counting a vote from an earlier term.
static COUNTS_OLD_VOTE: AnswerEffect = WithBugs(&[&rules::LATE_VOTE]);

/// What a candidate does with the response to its RequestVote.
pub(super) static VOTE_REPLY: PracticeQuestion = PracticeQuestion {
    name: "voted",
    event_kind: "vote-reply",
    // Other nodes have several reasons to do nothing.
    applies_when: |view| view.has_role("candidate") || (is_same_term(view) && view.has_role("leader")),
    extra_facts: &[ExtraFact::new("heard-votes", always)],
    purpose: LEADER,
    answers: &[
        // "I count the vote and become the leader."
        PossibleAnswer::right_if("lead", wins_election)
            .by_rules(&[&rules::MAJORITY_OF_VOTES])
            .if_wrong(WithBugs(&[&rules::LEAD_AT_ONCE]))
            .if_wrong_when(|view| is_stale_term(view) && has_enough_votes(view), COUNTS_OLD_VOTE),
        // "I count the vote and remain a candidate."
        PossibleAnswer::right_if("wait", needs_more_votes)
            .by_rules(&[&rules::VOTES_MISSING])
            .if_wrong(IgnoresEvent)
            .if_wrong_when(|view| is_stale_term(view) && !has_enough_votes(view), COUNTS_OLD_VOTE),
        // "Nothing. I have already counted its vote."
        PossibleAnswer::right_if("same", |view| !is_newer_term(view) && is_counted(view))
            .by_rules(&[&rules::SAME_VOTE])
            .if_wrong(IgnoresEvent),
        // "Nothing. I am already the leader."
        PossibleAnswer::right_if("over", |view| view.has_role("leader"))
            .by_rules(&[&rules::NOT_CANDIDATE])
            .if_wrong(IgnoresEvent),
        // "Nothing. This reply is from an earlier term."
        PossibleAnswer::right_if("old", is_stale_term)
            .by_rules(&[&rules::STALE_REPLY])
            .if_wrong(IgnoresEvent),
        // "I become a follower. There is a higher term."
        PossibleAnswer::right_if("follow", is_newer_term)
            .by_rules(&[&rules::STEP_DOWN, &rules::NEWER_TERM])
            .if_wrong(WithBugs(&[&rules::GIVE_UP])),
    ],
    traps: &[
        Trap::new("votes", "won-already", |view| view.has_role("leader")),
        Trap::new("terms", "late-yes", is_vote_for_earlier_election),
        Trap::new("terms", "newer-no", is_newer_term),
        // Among three nodes, the first vote from another node always wins, so there is nothing to count.
        Trap::new("votes", "enough-votes", |view| view.node_count == 5 && wins_election(view)),
        Trap::new("votes", "one-vote-short", |view| view.node_count == 5 && is_one_vote_short(view))
            .only_for_answer("wait"),
        Trap::new("votes", "same-vote", |view| is_current_election(view) && is_counted(view)),
    ],
};

/// Whether a vote belongs to the current election.
fn is_current_election(view: &NodeView<'_>) -> bool {
    is_same_term(view) && view.has_role("candidate")
}

/// Whether the message grants a vote that the node has already counted.
fn is_counted(view: &NodeView<'_>) -> bool {
    let counted = view.own_nodes(&fields::VOTES);
    view.message_flag("vote_granted") && view.sender().is_some_and(|from| counted.contains(from))
}

/// The number of votes, including this one.
fn vote_count(view: &NodeView<'_>) -> usize {
    let mut voters = view.own_nodes(&fields::VOTES);
    if view.message_flag("vote_granted")
        && let Some(sender) = view.sender()
    {
        voters.insert(sender);
    }
    voters.len()
}

fn has_enough_votes(view: &NodeView<'_>) -> bool {
    vote_count(view) >= view.majority()
}

fn wins_election(view: &NodeView<'_>) -> bool {
    is_current_election(view) && has_enough_votes(view)
}

/// Whether the message grants a new vote, which does not make a majority yet.
fn needs_more_votes(view: &NodeView<'_>) -> bool {
    let is_new_vote = view.message_flag("vote_granted") && !is_counted(view);
    is_current_election(view) && is_new_vote && !has_enough_votes(view)
}

fn is_one_vote_short(view: &NodeView<'_>) -> bool {
    is_current_election(view) && view.message_flag("vote_granted") && vote_count(view) + 1 == view.majority()
}

fn is_vote_for_earlier_election(view: &NodeView<'_>) -> bool {
    is_stale_term(view) && view.has_role("candidate") && view.message_flag("vote_granted")
}

/// How a candidate reacts to a leader.
pub(super) static YIELD: PracticeQuestion = PracticeQuestion {
    name: "yield",
    event_kind: "append",
    applies_when: |view| view.has_role("candidate"),
    extra_facts: &[],
    purpose: FOLLOWS,
    answers: &[
        // "I become a follower of the sender."
        PossibleAnswer::right_if("follow", |view| !is_stale_term(view))
            .by_rules(&[&rules::CANDIDATE_YIELDS, &rules::NEWER_TERM, &rules::STEP_DOWN])
            .if_wrong(OnlyDescribed("practice.described.follows-old-leader"))
            .recognized_by(|_, step| is_follower(step)),
        // "I remain a candidate. Its term is lower than mine."
        PossibleAnswer::right_if("old", is_stale_term)
            .by_rules(&[&rules::STALE_APPEND])
            .if_wrong(IgnoresEvent),
        // The leader has won this term, so it is no rival.
        // "I remain a candidate. Candidates ignore leaders."
        PossibleAnswer::never_right("rival").if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("terms", "yields", |view| !is_stale_term(view)),
        Trap::new("terms", "old-rival", is_stale_term),
    ],
};

/// Whether the node is a follower after the step.
fn is_follower(step: &Step) -> bool {
    let after = step.before_and_after.as_ref().and_then(|(_, after)| after.field(fields::ROLE.name));
    after == Some(Datum::Keyword("follower"))
}

/// There is a leader in the term of the message, or in a later one.
const LEADER: MessagePurpose = MessagePurpose {
    is_achieved: |sim, _, message| {
        let term = message.map_or(0, |message| message.epoch());
        let mut nodes = sim.config().node_ids().map(|node| sim.node(node));
        nodes.any(|node| is_running_leader(&node) && node.epoch >= term)
    },
    delay_text_key: "practice.slower.leader",
};

/// The node follows the leader of the newest term.
const FOLLOWS: MessagePurpose = MessagePurpose {
    is_achieved: |sim, me, _| {
        let mut nodes: Vec<NodeFacts> = sim.config().node_ids().map(|node| sim.node(node)).collect();
        let newest_term = nodes.iter().map(|node| node.epoch).max();
        nodes.retain(|node| Some(node.epoch) == newest_term);

        let has_stopped_campaigning =
            nodes.iter().any(|node| node.id == me && node.status.activity != Activity::Campaigning);
        has_stopped_campaigning && nodes.iter().any(is_running_leader)
    },
    delay_text_key: "practice.slower.follows",
};
