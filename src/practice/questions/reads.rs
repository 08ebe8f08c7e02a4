//! Raft: questions about reads and membership changes.

use super::AnswerEffect::{Nothing, WithBugs};
use super::raft::{self, HARM, LIST};
use super::{Objective, PossibleAnswer, PracticeQuestion, Setting, Trap, UNSIMULATED, always};
use crate::model::{Datum, Entry, Event, NodeFacts, NodeId, NodeSet};
use crate::practice::rng::leader;
use crate::practice::view::NodeView;

pub(super) static READS: Setting = Setting {
    protocol: "raft",
    rules: &["reads"],
    nodes: &[3],
    options: &[""],
    plants: |_, _| Vec::new(),
    random_request: |rng, sim| {
        let up: Vec<NodeFacts> =
            sim.config().all().map(|node| sim.node(node)).filter(|node| node.up).collect();
        let any_node = rng.pick(&up).map(|node| node.id);
        match rng.below(4) {
            0 | 1 => Some(Event::Read(leader(rng, sim)?, "balance".into(), "index")),
            2 => Some(Event::Read(any_node?, "balance".into(), "index")),
            _ => (raft::SETTING.random_request)(rng, sim),
        }
    },
    questions: &[PracticeQuestion {
        name: "read",
        about: "read",
        when: |_| true,
        heard: &[("heard-read", always)],
        objective: ACKNOWLEDGED,
        answers: &[
            PossibleAnswer::new(
                "ask",
                |view| view.is("leader") && has_committed(view),
                &["read-asks"],
                UNSIMULATED,
            ),
            PossibleAnswer::new(
                "wait",
                |view| view.is("leader") && !has_committed(view),
                &["read-waits"],
                UNSIMULATED,
            ),
            PossibleAnswer::new("name", |view| !view.is("leader"), &["not-leader", "no-leader"], Nothing),
            // Never the right answer for this kind of read.
            PossibleAnswer::new("answer", |_| false, &[], WithBugs(&["leader-local-read"])),
        ],
        traps: &[
            Trap::new("reads", "still-leads", |view| view.is("leader") && has_committed(view)),
            Trap::new("reads", "new-leader", |view| view.is("leader") && !has_committed(view)),
            Trap::new("reads", "asks-a-follower", |view| !view.is("leader")),
        ],
    }],
    names: raft::names,
    sender_log: raft::sender_log,
    givens: raft::givens,
    hidden_rules: &[],
    harm: HARM,
    immediate_harm: "clients|length > 0 and (clients|last).stale",
};

pub(super) static MEMBERS: Setting = Setting {
    protocol: "raft",
    rules: &["members"],
    nodes: &[5],
    options: &["members=3"],
    plants: |_, _| Vec::new(),
    random_request: |rng, sim| {
        let leader = leader(rng, sim)?;
        if rng.below(3) == 0 {
            return (raft::SETTING.random_request)(rng, sim);
        }
        let node = sim.node(leader);
        let mut list = members(&node);
        for _ in 0..=rng.below(2) {
            let other = NodeId::all(sim.config().nodes).nth(rng.below(usize::from(sim.config().nodes)))?;
            if !list.remove(other) {
                list.insert(other);
            }
        }
        let names: Vec<&str> = list.iter().map(NodeId::name).collect();
        (!names.is_empty()).then(|| Event::Request(leader, format!("{LIST}{}", names.join(",")).into()))
    },
    questions: &[PracticeQuestion {
        name: "members",
        about: "request",
        // An older uncommitted change also delays the new one, and no injected bug exists for that rule.
        when: |view| {
            requested_members(view).is_some()
                && changed_members(view) > 0
                && view.is("leader")
                && last_config_index(view) <= view.own_number("commit_index")
        },
        heard: &[("heard-members", always)],
        objective: ACKNOWLEDGED,
        answers: &[
            PossibleAnswer::new(
                "write",
                |view| has_committed(view) && changed_members(view) <= 1,
                &["change-members"],
                WithBugs(&["direct-reconfig", "reconfig-no-barrier"]),
            ),
            PossibleAnswer::new("one", |view| changed_members(view) > 1, &["one-at-a-time"], Nothing),
            PossibleAnswer::new("wait", |view| !has_committed(view), &["change-waits"], Nothing),
            // A change needs a majority in any case, so no node has to be asked before.
            PossibleAnswer::new("ask", |_| false, &[], Nothing),
        ],
        traps: &[
            Trap::new("members", "one-server", |view| has_committed(view) && changed_members(view) == 1),
            Trap::new("members", "two-servers", |view| has_committed(view) && changed_members(view) > 1),
            Trap::new("members", "new-leader-changes", |view| !has_committed(view)),
        ],
    }],
    names: raft::names,
    sender_log: raft::sender_log,
    givens: raft::givens,
    hidden_rules: &[],
    harm: HARM,
    immediate_harm: "",
};

/// The client of the last request has its answer.
const ACKNOWLEDGED: Objective = Objective {
    reached: |run, _, _| run.clients().newest().next().is_some_and(|(_, request)| request.reply().is_some()),
    text_key: "practice.slower.told",
};

/// Whether an entry of the leader's own term is committed.
fn has_committed(view: &NodeView<'_>) -> bool {
    view.log().term_at(view.own_number("commit_index")) == Some(view.own_number("current_term"))
}

fn members(node: &NodeFacts) -> NodeSet {
    let Some(Datum::Nodes(members)) = node.field("members") else { return NodeSet::default() };
    members
}

/// The requested configuration.
fn requested_members(view: &NodeView<'_>) -> Option<NodeSet> {
    view.command()?.strip_prefix(LIST)?.split(',').map(|name| name.parse().ok()).collect()
}

/// How many nodes differ between the requested configuration and the current one.
fn changed_members(view: &NodeView<'_>) -> usize {
    let (old, new) = (members(view.me), requested_members(view).unwrap_or_default());
    old.iter().filter(|node| !new.contains(*node)).count()
        + new.iter().filter(|node| !old.contains(*node)).count()
}

/// The index of the newest configuration entry in the log.
fn last_config_index(view: &NodeView<'_>) -> u64 {
    view.log().last(|entry: &Entry| entry.command.as_ref().is_some_and(|command| command.starts_with(LIST)))
}
