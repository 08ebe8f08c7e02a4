//! Where the change acts in a failing run, and how the run ends.
//!
//! An injected bug names itself in the steps that it affects. For an external server, each step is taken a second time
//! by the unchanged node, from the same state, and the [`actions`] of the two are compared.

use super::actions::{self, Action, Weight};
use super::finding::Finding;
use super::run::Family;
use crate::model::rule::{EXPECTED, RECORDED};
use crate::model::{Datum, Diagnostic, Event, NodeFacts, UiText};
use crate::protocol::paxos::Paxos;
use crate::protocol::raft::Raft;
use crate::sim::{Simulation, Step};

pub(crate) struct Story {
    /// One for each event.
    pub scenes: Vec<Scene>,
    /// The number of the first step in which the change acts.
    pub first_change: Option<u64>,
    /// The nodes after the last event.
    pub nodes: Vec<NodeFacts>,
}

pub(crate) struct Scene {
    pub step: Step,
    /// What a server did, if the rules of the unchanged node do not describe it.
    pub actions: Option<Vec<Action>>,
    pub difference: Difference,
}

/// How a server's step differs from the unchanged node's.
#[derive(Default)]
pub(crate) struct Difference {
    /// What only the server does.
    pub added: Vec<Action>,
    /// What only the unchanged node does.
    pub omitted: Vec<Action>,
}

impl Difference {
    pub fn is_empty(&self) -> bool {
        self.added.is_empty() && self.omitted.is_empty()
    }

    fn is_more_than_choice(&self) -> bool {
        self.added.iter().chain(&self.omitted).any(|action| action.weight > Weight::Choice)
    }

    fn ignore_choices(&mut self) {
        self.added.retain(|action| action.weight > Weight::Choice);
        self.omitted.retain(|action| action.weight > Weight::Choice);
    }
}

impl Story {
    pub fn of(finding: &Finding) -> Result<Story, Diagnostic> {
        let mut sim = finding.setup.start()?;
        let mut scenes = Vec::new();
        for event in &finding.events {
            scenes.push(Scene::play(&mut *sim, event, finding)?);
        }

        // Correct servers make choices of their own, so those count as the change only if nothing else differs.
        let has_clear_change =
            scenes.iter().any(|scene| scene.difference.is_more_than_choice() || scene.has_bug());
        for scene in &mut scenes {
            if scene.difference.is_more_than_choice() || has_clear_change && !scene.breaks_rule() {
                scene.difference.ignore_choices();
            }
        }

        let first = scenes.iter().find(|scene| scene.has_bug() || !scene.difference.is_empty());
        let first_change = first.map(|scene| scene.step.number);
        Ok(Story { scenes, first_change, nodes: sim.facts().nodes })
    }
}

impl Scene {
    fn play(sim: &mut dyn Simulation, event: &Event, finding: &Finding) -> Result<Scene, Diagnostic> {
        let mut unchanged = sim.fork();
        unchanged.set_program(None);
        let step = sim.apply(event, 0).map_err(Diagnostic::new)?;
        let mut scene = Scene { step, actions: None, difference: Difference::default() };

        let server = finding.setup.program.as_ref().zip(scene.step.node);
        if server.is_some_and(|(program, node)| program.runs(node)) && !scene.has_bug() {
            let unchanged_step = unchanged.apply(event, 0).map_err(Diagnostic::new)?;
            scene.compare(Family::of(sim.profile()), &unchanged_step);
        }
        Ok(scene)
    }

    fn compare(&mut self, family: Family, unchanged: &Step) {
        let mut actual = actions::of(family, &self.step);
        if matches!(self.step.event, Event::Crash(_)) {
            // Both nodes crash with the server's disk, but the unchanged one would have had everything on it.
            self.difference.added = actual.clone();
            self.difference.ignore_choices();
            self.actions = Some(actual);
            return;
        }

        let expected = actions::of(family, unchanged);
        self.difference.added = actual.iter().filter(|action| !expected.contains(action)).cloned().collect();
        self.difference.omitted =
            expected.iter().filter(|action| !actual.contains(action)).cloned().collect();
        if self.difference.is_empty()
            && let Some([own, other]) = actions::differing_field(&self.step, unchanged)
        {
            actual.push(own.clone());
            self.difference = Difference { added: vec![own], omitted: vec![other] };
        }

        let has_departed = self.step.reasons.iter().any(|reason| reason.says == EXPECTED);
        if has_departed || !self.difference.is_empty() || matches!(self.step.event, Event::Restart(_)) {
            self.actions = Some(actual);
        }
    }

    fn has_bug(&self) -> bool {
        self.step.reasons.iter().any(|reason| reason.broken.is_some_and(|bug| *bug != RECORDED))
    }

    /// Whether a server does something that the protocol does not allow.
    fn breaks_rule(&self) -> bool {
        // A write that is put off shows at the crash that loses it.
        self.step
            .reasons
            .iter()
            .any(|reason| reason.broken == Some(&RECORDED) && reason.says != "not-persisted")
    }
}

/// What a node stores: its log, its acceptor's state or its balance.
pub(crate) fn stored_state(node: &NodeFacts) -> UiText {
    let text = match Family::of(node.profile) {
        Family::Raft => {
            let raft: &Raft = node.of();
            let entries = Some(actions::entries(&raft.disk.log, 0)).filter(|entries| !entries.is_empty());
            UiText::plain("what-if.state-raft").with("entries", entries)
        }
        Family::Paxos => match node.of::<Paxos>().accepted() {
            Some(_) => UiText::plain("what-if.state-paxos"),
            None => UiText::plain("what-if.state-paxos-empty"),
        },
        Family::MultiPaxos => UiText::plain("what-if.state-multi-paxos"),
        Family::PrimaryBackup => UiText::plain("what-if.state-passive"),
        Family::Leaderless => UiText::plain("what-if.state-active").with("entries", node.log()),
        Family::TwoPhaseCommit if node.field("balance") == Some(Datum::Nothing) => {
            UiText::plain("what-if.state-coordinator")
        }
        Family::TwoPhaseCommit => UiText::plain("what-if.state-participant"),
    };
    node.fields().fold(text, |text, (name, value)| text.with(name, value))
}
