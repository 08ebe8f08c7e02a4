//! Prepares a failing run for a report: in which step the change under test acts, and how the run ends.
//!
//! The change is either an injected bug, which names itself in the steps that it affects, or an *external server*: a
//! learner's own program. Each step of such a server is taken a second time by the *unchanged* built-in node, from
//! the same state. Both steps are described as [`actions`], such as "votes for n2", and the two lists are compared.
//!
//! Some actions are mere *choices*, in which correct servers differ too, such as how many entries to send at once.

use super::actions::{self, Action, FieldDifference, Weight};
use super::failing_run::FailingRun;
use crate::model::rule::{EXPECTED_RULE_TEXT, RECORDED_VIOLATION};
use crate::model::{Datum, Diagnostic, Event, Family, NodeFacts, UiText};
use crate::protocol::paxos::Paxos;
use crate::protocol::paxos::roles::Role;
use crate::protocol::raft::Raft;
use crate::sim::{Simulation, Step};

/// A failing run, prepared for a report.
pub(crate) struct AnnotatedRun {
    /// One for each event.
    pub steps: Vec<AnnotatedStep>,
    /// The number of the first step in which the change acts.
    pub first_deviating_step: Option<u64>,
    /// The nodes after the last event.
    pub final_nodes: Vec<NodeFacts>,
}

/// One step of an [`AnnotatedRun`].
pub(crate) struct AnnotatedStep {
    pub step: Step,
    /// What a server did, if the rules of the unchanged node do not describe it.
    pub actions: Option<Vec<Action>>,
    pub difference: Difference,
    /// How the node's own records differ, in a step in which it acts like the unchanged node.
    unseen: Option<FieldDifference>,
}

/// How a server's step differs from the unchanged node's.
#[derive(Default)]
pub(crate) struct Difference {
    /// What only the server does.
    pub extra_actions: Vec<Action>,
    /// What only the unchanged node does.
    pub omitted_actions: Vec<Action>,
}

impl Difference {
    pub fn is_empty(&self) -> bool {
        self.extra_actions.is_empty() && self.omitted_actions.is_empty()
    }

    /// Whether the steps differ in more than the choices that the protocol leaves open.
    fn is_more_than_choice(&self) -> bool {
        self.extra_actions
            .iter()
            .chain(&self.omitted_actions)
            .any(|action| action.weight > Weight::ImplementationChoice)
    }

    fn ignore_choices(&mut self) {
        self.extra_actions.retain(|action| action.weight > Weight::ImplementationChoice);
        self.omitted_actions.retain(|action| action.weight > Weight::ImplementationChoice);
    }
}

impl AnnotatedRun {
    /// Replays a finding.
    pub fn of(finding: &FailingRun) -> Result<AnnotatedRun, Diagnostic> {
        let mut sim = finding.setup.start()?;
        let mut steps = Vec::new();
        for event in &finding.events {
            steps.push(AnnotatedStep::play(&mut *sim, event, finding)?);
        }
        drop_harmless_choices(&mut steps);

        // Correct servers keep different records too, so these are shown only if nothing else explains the run.
        if !finding.fails_without_change && !steps.iter().any(AnnotatedStep::shows_change) {
            let family = sim.profile().family;
            steps.iter_mut().for_each(|annotated| annotated.reveal_records(family));
        }

        let first_changed = steps.iter().find(|annotated| annotated.shows_change());
        let first_deviating_step = first_changed.map(|annotated| annotated.step.number);
        Ok(AnnotatedRun { steps, first_deviating_step, final_nodes: sim.facts().nodes })
    }
}

/// Removes the differences that are mere choices, which correct servers make too. They stay only if they may be the
/// change: nothing else differs in their step, and either that step breaks a rule or no step has a clearer difference.
fn drop_harmless_choices(steps: &mut [AnnotatedStep]) {
    let has_clear_change =
        steps.iter().any(|annotated| annotated.difference.is_more_than_choice() || annotated.has_bug());

    for annotated in steps {
        let may_be_change =
            !annotated.difference.is_more_than_choice() && (annotated.breaks_rule() || !has_clear_change);
        if !may_be_change {
            annotated.difference.ignore_choices();
        }
    }
}

impl AnnotatedStep {
    /// Applies an event. If an external server handles it, compares its step with the unchanged node's.
    fn play(
        sim: &mut dyn Simulation,
        event: &Event,
        finding: &FailingRun,
    ) -> Result<AnnotatedStep, Diagnostic> {
        let mut unchanged = sim.fork();
        unchanged.set_program(None);

        let step = sim.apply(event, 0).map_err(Diagnostic::new)?;
        let mut annotated =
            AnnotatedStep { step, actions: None, difference: Difference::default(), unseen: None };

        if let Some(server) = &finding.setup.program
            && let Some(node) = annotated.step.node
            && server.runs_node(node)
            && !annotated.has_bug()
        {
            let unchanged_step = unchanged.apply(event, 0).map_err(Diagnostic::new)?;
            let family = sim.profile().family;
            match event {
                Event::Crash(_) => annotated.record_losses(family),
                _ => annotated.compare(family, &unchanged_step),
            }
        }
        Ok(annotated)
    }

    /// Records whatever a server loses in a crash as the difference.
    ///
    /// A comparison would show nothing, because the unchanged node starts this step with the server's disk and so loses
    /// the same. Had it run all along, it would have persisted that state.
    fn record_losses(&mut self, family: Family) {
        let losses = actions::of_step(family, &self.step);
        self.difference.extra_actions = losses.clone();
        self.difference.ignore_choices();
        self.actions = Some(losses);
    }

    /// Records how the server's step differs from that of the unchanged node.
    fn compare(&mut self, family: Family, unchanged: &Step) {
        let mut actual = actions::of_step(family, &self.step);
        let expected = actions::of_step(family, unchanged);
        self.difference = Difference {
            extra_actions: without(&actual, &expected),
            omitted_actions: without(&expected, &actual),
        };

        // Actions do not mention every field of a message.
        if self.difference.is_empty()
            && let Some(field) = actions::first_differing_field(&self.step, unchanged)
        {
            actual.push(field.actual.clone());
            self.difference =
                Difference { extra_actions: vec![field.actual], omitted_actions: vec![field.expected] };
        }

        if self.difference.is_empty() {
            self.unseen = actions::first_differing_state(family, &self.step, unchanged);
        }

        // The step's own reasons describe it, unless they only say what a correct node would have done.
        let has_departed = self.step.reasons.iter().any(|reason| reason.text_name == EXPECTED_RULE_TEXT);
        let is_restart = matches!(self.step.event, Event::Restart(_));
        if has_departed || is_restart || !self.difference.is_empty() {
            self.actions = Some(actual);
        }
    }

    /// Makes a difference in the node's own records the difference of this step.
    fn reveal_records(&mut self, family: Family) {
        let Some(field) = self.unseen.take() else { return };
        let mut actual = actions::of_step(family, &self.step);
        actual.push(field.actual.clone());

        self.actions = Some(actual);
        self.difference =
            Difference { extra_actions: vec![field.actual], omitted_actions: vec![field.expected] };
    }

    fn shows_change(&self) -> bool {
        self.has_bug() || !self.difference.is_empty()
    }

    /// Whether an injected bug acts in this step.
    fn has_bug(&self) -> bool {
        // `RECORDED_VIOLATION` is no injected bug. It marks a rule that an external server has broken.
        self.step.reasons.iter().filter_map(|reason| reason.bug).any(|bug| *bug != RECORDED_VIOLATION)
    }

    /// Whether a server does something that the protocol does not allow.
    fn breaks_rule(&self) -> bool {
        // A missing write to disk does not count here, because it shows at the crash that loses the state.
        let mut reasons = self.step.reasons.iter();
        reasons.any(|reason| reason.is_recorded_violation() && reason.text_name != "not-persisted")
    }
}

/// The actions that are not among the `excluded` ones.
fn without(actions: &[Action], excluded: &[Action]) -> Vec<Action> {
    actions.iter().filter(|action| !excluded.contains(action)).cloned().collect()
}

/// Describes what a node stores: its log, its acceptor's state or its balance.
pub(crate) fn describe_stored_state(node: &NodeFacts) -> UiText {
    let mut text = match node.profile.family {
        Family::Raft => {
            let entries = actions::format_entries(&node.state_as::<Raft>().disk.log, 0);
            let entries = if entries.is_empty() { None } else { Some(entries) };
            UiText::plain("what-if.state-raft").with("entries", entries)
        }
        Family::Paxos if Role::of(node) == Role::Proposer => UiText::plain("what-if.state-proposer"),
        Family::Paxos => match node.state_as::<Paxos>().accepted() {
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

    // The sentence may mention any field of the node.
    for (name, value) in node.fields() {
        text = text.with(name, value);
    }
    text
}
