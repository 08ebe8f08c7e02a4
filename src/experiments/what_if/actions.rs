//! What a node did in a step, read from its state and messages.
//!
//! The simulator explains a step by the rules that its built-in node followed. An external server reports no rules. So
//! its step is described as a list of actions, which [`annotated_run`](super::annotated_run) compares with those of the
//! built-in node.
//!
//! The text of an action is a verb phrase. Its argument `form` is 1 for "votes for n2" and 2 for "vote for n2".

use crate::conformance::external_server;
use crate::model::{AnyEnvelope, Event, Family, NodeSet, UiText};
use crate::protocol::Protocol;
use crate::protocol::paxos::Paxos;
use crate::protocol::raft::Raft;
use crate::protocol::two_phase_commit::TwoPhaseCommit;
use crate::sim::Step;
use serde_json::Value;

mod paxos;
mod raft;
mod two_phase_commit;

pub use raft::format_entries;

/// One thing that a node did, such as granting a vote.
///
/// Two nodes are compared by the actions of their steps, and the [`Weight`] of an action says whether a difference in
/// it is worth reporting.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Action {
    pub text: UiText,
    pub weight: Weight,
}

/// How much an action matters, from the least to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Weight {
    /// A choice that the protocol leaves open, so correct servers differ in it too.
    ImplementationChoice,
    /// It is worth mentioning only if the unchanged node does otherwise.
    Detail,
    /// It is always mentioned.
    Main,
}

/// Collects the actions of a step, without duplicates.
#[derive(Default)]
struct Actions {
    list: Vec<Action>,
}

impl Actions {
    fn add(&mut self, weight: Weight, text: UiText) {
        let action = Action { text, weight };
        if !self.list.contains(&action) {
            self.list.push(action);
        }
    }

    fn add_main(&mut self, text: UiText) {
        self.add(Weight::Main, text);
    }

    fn add_detail(&mut self, text: UiText) {
        self.add(Weight::Detail, text);
    }

    fn add_choice(&mut self, text: UiText) {
        self.add(Weight::ImplementationChoice, text);
    }
}

/// The actions of a step. For a crash, they say which state the node loses.
pub fn of_step(family: Family, step: &Step) -> Vec<Action> {
    let Some((before, after)) = &step.before_and_after else { return Vec::new() };
    let is_crash = matches!(step.event, Event::Crash(_));
    let mut actions = Actions::default();

    match family {
        Family::Raft if is_crash => raft::describe_crash(before.state_as(), after.state_as(), &mut actions),
        Family::Raft => raft::describe_step(before.state_as(), after.state_as(), step, &mut actions),
        Family::Paxos if is_crash => paxos::describe_crash(before, after, &mut actions),
        Family::Paxos => paxos::describe_step(before, after, step, &mut actions),
        Family::TwoPhaseCommit if is_crash => {
            two_phase_commit::describe_crash(before.state_as(), after.state_as(), &mut actions)
        }
        Family::TwoPhaseCommit => {
            two_phase_commit::describe_step(before.state_as(), after.state_as(), step, &mut actions)
        }
        // The other protocols have no external servers.
        Family::MultiPaxos | Family::PrimaryBackup | Family::Leaderless => {}
    }
    actions.list
}

/// Two actions that give the same field of a message or of a state different values.
pub struct FieldDifference {
    pub actual: Action,
    pub expected: Action,
}

/// Finds the first field in which a message of the actual step differs from its counterpart in the expected step.
pub fn first_differing_field(actual: &Step, expected: &Step) -> Option<FieldDifference> {
    for message in &actual.sent {
        let counterpart =
            expected.sent.iter().find(|other| other.to() == message.to() && other.kind() == message.kind());
        let Some(counterpart) = counterpart else { continue };

        for (name, value) in message.fields() {
            if counterpart.field(name) != Some(value) {
                return Some(FieldDifference {
                    actual: sends_field(&**message, name),
                    expected: sends_field(&**counterpart, name),
                });
            }
        }
    }
    None
}

/// Finds the first field of a server's state that the two steps leave with different values.
pub fn first_differing_state(family: Family, actual: &Step, expected: &Step) -> Option<FieldDifference> {
    let state_after = match family {
        Family::Raft => server_state_after::<Raft>,
        Family::Paxos => server_state_after::<Paxos>,
        Family::TwoPhaseCommit => server_state_after::<TwoPhaseCommit>,
        Family::MultiPaxos | Family::PrimaryBackup | Family::Leaderless => return None,
    };
    let actual = state_after(actual)?;
    let expected = state_after(expected)?;

    let (name, value) = actual.as_object()?.iter().find(|(name, value)| expected[*name] != **value)?;
    Some(FieldDifference {
        actual: ends_with_field(name, value),
        expected: ends_with_field(name, &expected[name]),
    })
}

/// The state of a step's node, as its server sees it.
fn server_state_after<P: Protocol>(step: &Step) -> Option<Value> {
    let (_, after) = step.before_and_after.as_ref()?;
    Some(external_server::<P>()?.state_of(after.state_as()))
}

fn ends_with_field(name: &str, value: &Value) -> Action {
    let text = UiText::plain("what-if.ends-with-field").with("name", String::from(name));
    Action { text: text.with("json", value.to_string()), weight: Weight::Detail }
}

fn sends_field(message: &dyn AnyEnvelope, name: &str) -> Action {
    let text = UiText::plain("what-if.sends-field")
        .with("to", message.to())
        .with("name", String::from(name))
        .with("value", message.field(name));
    Action { text, weight: Weight::ImplementationChoice }
}

/// The nodes to which a step sends a message with the same content as this one.
fn receivers(step: &Step, message: &dyn AnyEnvelope) -> NodeSet {
    let copies =
        step.sent.iter().filter(|other| other.kind() == message.kind() && other.fields() == message.fields());
    copies.map(|copy| copy.to()).collect()
}

/// Says that a step sends a type of message, which the paper calls `name`.
fn sends(name: &str, step: &Step, message: &dyn AnyEnvelope) -> UiText {
    let same_kind = step.sent.iter().filter(|other| other.kind() == message.kind());
    let nodes: NodeSet = same_kind.map(|other| other.to()).collect();
    UiText::plain("what-if.sends").with("name", String::from(name)).with("nodes", nodes)
}
