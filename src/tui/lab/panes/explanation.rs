//! The pane with the full explanation of an event or the answer to a question, and its links to other events.

use super::scroll::Scroll;
use crate::explain::step::StepDescription;
use crate::explain::why::{CausalHistory, WhyAnswer};
use crate::model::UiText;
use crate::sim::Step;
use crate::sim::history::timeline::Timeline;
use crate::sim::history::{History, MomentId};
use crate::tui::lab::run::LabRun;
use std::sync::Arc;

pub mod command;
pub(crate) mod keys;
pub(crate) mod update;
pub(crate) mod view;

/// The relation of another event to the explained one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Relation {
    Cause,
    /// The other event supports the answer to a question.
    Evidence,
    Effect,
}

/// A link from an explanation to another event.
#[derive(Clone, Debug)]
pub struct RelatedEvent {
    pub relation: Relation,
    /// The number of that event on the path.
    pub step_number: u64,
    pub moment: MomentId,
    /// What connects the two events.
    pub description: Vec<UiText>,
    /// The description of that event, if it is evidence.
    pub(crate) step_description: Option<StepDescription>,
}

/// An explained event with its causes and effects, or an answer without an event.
#[derive(Clone, Debug, Default)]
pub struct ExplainedEvent {
    pub question: Option<UiText>,
    pub answer: Vec<UiText>,
    pub moment: Option<MomentId>,
    /// The explained step, or `None` at the start of the run.
    pub step: Option<Arc<Step>>,
    /// The description of that step, once its links are known.
    pub(crate) step_description: Option<StepDescription>,
    pub related_events: Vec<RelatedEvent>,
}

impl ExplainedEvent {
    /// Explains an event. All links to the same event are joined.
    pub fn of(number: u64, past: &mut CausalHistory<'_>) -> ExplainedEvent {
        let causes = past.causes(number);
        let effects = past.effects(number);

        let mut explained = ExplainedEvent {
            moment: Some(past.moment_of_step(number)),
            step: past.step(number),
            ..ExplainedEvent::default()
        };
        explained.step_description = past.description(number);
        for link in causes {
            explained.add_link(Relation::Cause, link.cause_step, link.description, past);
        }
        for link in effects {
            explained.add_link(Relation::Effect, link.effect_step, link.description, past);
        }
        explained
    }

    /// Adds a link to the event with this number, or adds the text to such a link if there is one.
    fn add_link(&mut self, relation: Relation, step_number: u64, text: UiText, past: &CausalHistory<'_>) {
        match self
            .related_events
            .iter_mut()
            .find(|link| link.relation == relation && link.step_number == step_number)
        {
            Some(link) => link.description.push(text),
            None => {
                let moment = past.moment_of_step(step_number);
                self.related_events.push(RelatedEvent {
                    relation,
                    step_number,
                    moment,
                    description: vec![text],
                    step_description: None,
                });
            }
        }
    }

    /// An answer, with links to its evidence. An answer without sentences is shown as the explanation of its most
    /// important step.
    pub fn of_answer(question: UiText, answer: WhyAnswer, past: &mut CausalHistory<'_>) -> ExplainedEvent {
        let WhyAnswer { sentences, evidence_steps: steps, .. } = answer;
        let (main_step, evidence) = match steps.split_first() {
            Some((&first, others)) if sentences.is_empty() => (ExplainedEvent::of(first, past), others),
            _ => (ExplainedEvent::default(), steps.as_slice()),
        };

        let mut related_events = evidence_links(evidence, past);
        related_events.extend(main_step.related_events);
        ExplainedEvent { question: Some(question), answer: sentences, related_events, ..main_step }
    }
}

/// Links to the steps with these numbers, the oldest first.
fn evidence_links(steps: &[u64], past: &mut CausalHistory<'_>) -> Vec<RelatedEvent> {
    // The start of the run has the number 0, and is not an event.
    let mut numbers: Vec<u64> = steps.iter().copied().filter(|number| *number > 0).collect();
    numbers.sort_unstable();

    let mut links = Vec::new();
    for number in numbers {
        let moment = past.moment_of_step(number);
        let description = past.description(number);
        links.push(RelatedEvent {
            relation: Relation::Evidence,
            step_number: number,
            moment,
            description: Vec::new(),
            step_description: description,
        });
    }
    links
}

/// The contents of the explanation pane, and the explanations visited before.
#[derive(Debug, Default)]
pub struct ExplanationPane {
    explained: ExplainedEvent,
    /// The index of the selected link.
    selected: Option<usize>,
    /// Earlier explanations, the oldest first.
    back_stack: Vec<ExplainedEvent>,
    pub(crate) scroll: Scroll,
}

impl ExplanationPane {
    /// Adds the causes and effects of the explained step. Finding them takes replays, so it waits until the pane opens.
    pub fn add_related_events(&mut self, history: &History) {
        if self.back_stack.is_empty()
            && let Some(step) = &self.explained.step
        {
            self.explained = ExplainedEvent::of(step.number, &mut CausalHistory::new(history));
        }
    }

    pub(crate) fn select(&mut self, link: usize) {
        self.selected = Some(link);
    }

    /// Removes the explanation that was shown before this one from the stack.
    pub(crate) fn pop_previous(&mut self) -> Option<ExplainedEvent> {
        self.back_stack.pop()
    }

    /// Returns the pane to the step that the words are about, still without links.
    pub(crate) fn reset(&mut self, run: &LabRun) {
        let step = run.explained_step().cloned().map(Arc::new);
        let moment =
            step.as_ref().and_then(|step| Timeline::of(run.session().history()).moment_id(step.number));
        let explained = ExplainedEvent { moment, step, ..ExplainedEvent::default() };
        *self = ExplanationPane { explained, ..ExplanationPane::default() };
    }

    /// What the pane shows.
    pub fn explained(&self) -> &ExplainedEvent {
        &self.explained
    }
}
