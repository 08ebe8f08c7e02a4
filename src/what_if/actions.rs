//! What a node did in a step, read from its state and messages.
//!
//! The simulator explains a step by the rules that its own node followed. That says nothing about an external server
//! that does something else, so such a step is told as a list of actions, and compared with the unchanged node's.
//!
//! The text of an action is a verb phrase. Its argument `form` is 1 for "votes for n2" and 2 for "vote for n2".

use super::run::Family;
use crate::model::{AnyEnvelope, Event, NodeSet, UiText};
use crate::sim::Step;

mod paxos;
mod raft;
mod two_phase_commit;

pub use raft::entries;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Action {
    pub text: UiText,
    pub weight: Weight,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Weight {
    /// A choice that the protocol leaves open, so correct servers differ in it too.
    Choice,
    /// Worth telling only if the unchanged node does otherwise.
    Detail,
    Main,
}

#[derive(Default)]
struct Actions(Vec<Action>);

impl Actions {
    fn add(&mut self, weight: Weight, text: UiText) {
        let action = Action { text, weight };
        if !self.0.contains(&action) {
            self.0.push(action);
        }
    }

    fn main(&mut self, text: UiText) {
        self.add(Weight::Main, text);
    }

    fn detail(&mut self, text: UiText) {
        self.add(Weight::Detail, text);
    }
}

/// The actions of a step. Those of a crash are its losses.
pub fn of(family: Family, step: &Step) -> Vec<Action> {
    let Some((before, after)) = &step.change else { return Vec::new() };
    let is_crash = matches!(step.event, Event::Crash(_));
    let mut actions = Actions::default();

    match family {
        Family::Raft if is_crash => raft::losses(before.of(), after.of(), &mut actions),
        Family::Raft => raft::actions(before.of(), after.of(), step, &mut actions),
        Family::Paxos if is_crash => paxos::losses(before, after, &mut actions),
        Family::Paxos => paxos::actions(before, after, step, &mut actions),
        Family::TwoPhaseCommit if is_crash => two_phase_commit::losses(before.of(), after.of(), &mut actions),
        Family::TwoPhaseCommit => two_phase_commit::actions(before.of(), after.of(), step, &mut actions),
        // The other protocols have no external servers.
        Family::MultiPaxos | Family::PrimaryBackup | Family::Leaderless => {}
    }
    actions.0
}

/// The first field in which a message of one step differs from its counterpart in the other, as an action of each.
pub fn differing_field(one: &Step, other: &Step) -> Option<[Action; 2]> {
    one.sent.iter().find_map(|message| {
        let counterpart =
            other.sent.iter().find(|it| it.to() == message.to() && it.kind() == message.kind())?;
        let fields = message.fields();
        let (name, _) =
            fields.iter().find(|(name, value)| counterpart.field(name).as_ref() != Some(value))?;

        Some([message, counterpart].map(|message| {
            let text = UiText::plain("what-if.sends-field").with("to", message.to());
            let text = text.with("name", String::from(*name)).with("value", message.field(name));
            Action { text, weight: Weight::Choice }
        }))
    })
}

/// The nodes to which a step sends the same as this message.
fn receivers(step: &Step, message: &dyn AnyEnvelope) -> NodeSet {
    let copies = step.sent.iter().filter(|it| it.kind() == message.kind() && it.fields() == message.fields());
    copies.map(|copy| copy.to()).collect()
}

/// Says that a step sends a type of message, which the paper calls `name`.
fn sends(name: &str, step: &Step, message: &dyn AnyEnvelope) -> UiText {
    let same_kind = step.sent.iter().filter(|other| other.kind() == message.kind());
    let nodes: NodeSet = same_kind.map(|other| other.to()).collect();
    UiText::plain("what-if.sends").with("name", String::from(name)).with("nodes", nodes)
}
