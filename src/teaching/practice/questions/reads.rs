//! Raft: questions about reads and membership changes. The tables come first, and then the conditions that they use.
//!
//! [`PracticeQuestion`] explains how to read these tables about reads and members.

use super::AnswerEffect::{IgnoresEvent, WithBugs};
use super::raft::{self, HARM};
use super::{
    ClusterKind, ExtraFact, MessagePurpose, NO_OPTION, PossibleAnswer, PracticeQuestion, Trap, UNSIMULATED,
    always, is_last_request_answered,
};
use crate::model::members::MemberList;
use crate::model::{Command, Datum, Entry, Event, NodeFacts, NodeId, NodeSet, ReadMode};
use crate::protocol::raft::{fields, rules};
use crate::sim::Simulation;
use crate::teaching::practice::rng::{Rng, random_leader};
use crate::teaching::practice::view::NodeView;

/// Three nodes whose clients read with ReadIndex.
pub(super) static READS: ClusterKind = ClusterKind {
    protocol: "raft",
    rules: &["reads"],
    cluster_sizes: &[3],
    options: &[NO_OPTION],
    initial_disks: |_, _| Vec::new(),
    random_request: random_read_or_deposit,
    questions: &[&READ],
    text_arguments: raft::text_arguments,
    fill_given_state: raft::fill_given_state,
    rules_unknowable_to_learner: &[],
    harm_condition: HARM,
    immediate_harm_condition: Some("clients|length > 0 and (clients|last).stale"),
};

/// Five nodes, three of which are members at first.
pub(super) static MEMBERS: ClusterKind = ClusterKind {
    protocol: "raft",
    rules: &["members"],
    cluster_sizes: &[5],
    options: &["members=3"],
    initial_disks: |_, _| Vec::new(),
    random_request: random_change_or_deposit,
    questions: &[&CHANGE_MEMBERS],
    text_arguments: raft::text_arguments,
    fill_given_state: raft::fill_given_state,
    rules_unknowable_to_learner: &[],
    harm_condition: HARM,
    immediate_harm_condition: None,
};

/// What a node does with a client's read (§8).
static READ: PracticeQuestion = PracticeQuestion {
    name: "read",
    event_kind: "read",
    applies_when: always,
    extra_facts: &[ExtraFact::new("heard-read", always)],
    purpose: ACKNOWLEDGED,
    answers: &[
        // "I record my commitIndex now, then confirm my leadership with a majority."
        PossibleAnswer::right_if("ask", is_established_leader)
            .by_rules(&[&rules::READ_ASKS])
            .if_wrong(UNSIMULATED),
        // "I first wait until an entry from my term is committed."
        PossibleAnswer::right_if("wait", is_new_leader).by_rules(&[&rules::READ_WAITS]).if_wrong(UNSIMULATED),
        // "I reject the read. I am not the leader."
        PossibleAnswer::right_if("name", |view| !view.has_role("leader"))
            .by_rules(&[&rules::NOT_LEADER, &rules::NO_LEADER])
            .if_wrong(IgnoresEvent),
        // "I reply at once with the balance from my local state."
        PossibleAnswer::never_right("answer").if_wrong(WithBugs(&[&rules::LEADER_LOCAL_READ])),
    ],
    traps: &[
        Trap::new("reads", "still-leads", is_established_leader),
        Trap::new("reads", "new-leader", is_new_leader),
        Trap::new("reads", "asks-a-follower", |view| !view.has_role("leader")),
    ],
};

/// Whether a leader starts a membership change.
static CHANGE_MEMBERS: PracticeQuestion = PracticeQuestion {
    name: "members",
    event_kind: "request",
    // An older uncommitted change also delays the new one, and no injected bug exists for that rule.
    applies_when: |view| view.has_role("leader") && asks_for_change(view) && !has_uncommitted_change(view),
    extra_facts: &[ExtraFact::new("heard-members", always)],
    purpose: ACKNOWLEDGED,
    answers: &[
        // "I append the new configuration and use it immediately."
        PossibleAnswer::right_if("write", |view| has_own_commit(view) && changed_members(view) <= 1)
            .by_rules(&[&rules::CHANGE_MEMBERS])
            .if_wrong(WithBugs(&[&rules::DIRECT_RECONFIG, &rules::RECONFIG_NO_BARRIER])),
        // "I reject it. Only one node may change at a time."
        PossibleAnswer::right_if("one", |view| changed_members(view) > 1)
            .by_rules(&[&rules::ONE_AT_A_TIME])
            .if_wrong(IgnoresEvent),
        // "I wait until an entry from my term is committed."
        PossibleAnswer::right_if("wait", |view| !has_own_commit(view))
            .by_rules(&[&rules::CHANGE_WAITS])
            .if_wrong(IgnoresEvent),
        // A change needs a majority in any case, so no node has to be asked before.
        // "I first ask every node in the new configuration."
        PossibleAnswer::never_right("ask").if_wrong(IgnoresEvent),
    ],
    traps: &[
        Trap::new("members", "one-server", |view| has_own_commit(view) && changed_members(view) == 1),
        Trap::new("members", "two-servers", |view| has_own_commit(view) && changed_members(view) > 1),
        Trap::new("members", "new-leader-changes", |view| !has_own_commit(view)),
    ],
};

/// The client of the last request has its answer.
const ACKNOWLEDGED: MessagePurpose = MessagePurpose {
    is_achieved: |sim, _, _| is_last_request_answered(sim),
    delay_text_key: "practice.slower.told",
};

/// Half of the requests are reads at a leader, a quarter are reads at any node, and the rest are deposits.
fn random_read_or_deposit(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let up: Vec<NodeId> = sim.config().node_ids().filter(|node| sim.node(*node).up).collect();
    let any_node = rng.pick(&up).copied();

    let node = match rng.below(4) {
        0 | 1 => random_leader(rng, sim)?,
        2 => any_node?,
        _ => return raft::random_deposit(rng, sim),
    };
    Some(Event::Read(node, "balance".into(), ReadMode::Index))
}

/// One request in three is a deposit. The others ask a leader to add or remove one or two nodes.
fn random_change_or_deposit(rng: &mut Rng, sim: &dyn Simulation) -> Option<Event> {
    let leader = random_leader(rng, sim)?;
    if rng.below(3) == 0 {
        return raft::random_deposit(rng, sim);
    }

    let node_count = sim.config().nodes;
    let mut new_members = members(&sim.node(leader));
    let changes = 1 + rng.below(2);
    for _ in 0..changes {
        let node = NodeId::all(node_count).nth(rng.below(usize::from(node_count)))?;
        let was_member = new_members.remove(node);
        if !was_member {
            new_members.insert(node);
        }
    }
    if new_members.is_empty() {
        return None;
    }

    Some(Event::Request(
        leader,
        MemberList { voters: new_members, learners: NodeSet::default() }.to_command(),
    ))
}

fn is_established_leader(view: &NodeView<'_>) -> bool {
    view.has_role("leader") && has_own_commit(view)
}

fn is_new_leader(view: &NodeView<'_>) -> bool {
    view.has_role("leader") && !has_own_commit(view)
}

/// Whether an entry of the leader's own term is committed.
fn has_own_commit(view: &NodeView<'_>) -> bool {
    view.log().term_at(view.own_number(&fields::COMMIT)) == Some(view.own_number(&fields::TERM))
}

fn members(node: &NodeFacts) -> NodeSet {
    let Some(Datum::Nodes(members)) = node.field(fields::MEMBERS.name) else { return NodeSet::default() };
    members
}

/// The requested configuration.
fn requested_members(view: &NodeView<'_>) -> Option<NodeSet> {
    Some(view.command()?.members()?.new.voters)
}

/// How many nodes differ between the requested configuration and the current one.
fn changed_members(view: &NodeView<'_>) -> usize {
    let old = members(view.node);
    let new = requested_members(view).unwrap_or_default();
    old.without(new).len() + new.without(old).len()
}

fn asks_for_change(view: &NodeView<'_>) -> bool {
    requested_members(view).is_some() && changed_members(view) > 0
}

fn has_uncommitted_change(view: &NodeView<'_>) -> bool {
    view.log().last_index_where(is_config_entry) > view.own_number(&fields::COMMIT)
}

fn is_config_entry(entry: &Entry) -> bool {
    entry.command.as_ref().is_some_and(Command::is_change_of_members)
}
