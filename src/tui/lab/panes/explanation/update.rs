//! The pane with the full explanation: asks questions, follows links to other events, and returns from them.
//!
//! The pane is `Pane::Explanation`. It works like a browser. Each explanation that is opened pushes the one before it
//! onto a stack, and `esc` returns to that one.

use super::command::ExplanationCommand;
use super::{ExplainedEvent, ExplanationPane};
use crate::explain::why::question::Question;
use crate::explain::why::{CausalHistory, StateLocation, Subject, WhyAnswer};
use crate::model::{NodeId, UiText};
use crate::sim::history::MomentId;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::panes::request::PaneRequest;
use crate::tui::lab::panes::scroll::Scroll;
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::lab::run::LabRun;
use crate::tui::widgets::hit_map::HitMap;

const FOCUS: PaneRequest = PaneRequest::Focus(Pane::Explanation);

impl ExplanationPane {
    pub(crate) fn perform(&mut self, command: ExplanationCommand, run: &LabRun) -> Vec<PaneRequest> {
        match command {
            ExplanationCommand::ExplainStep(step) => self.explain_step(step, run),
            ExplanationCommand::Ask(question) => self.ask(question, run),
            ExplanationCommand::ExplainRelatedEvent => {
                self.follow_link(run);
                Vec::new()
            }
        }
    }

    /// Opens the pane with the explanation of a step, which may be the one that it has already.
    fn explain_step(&mut self, step: MomentId, run: &LabRun) -> Vec<PaneRequest> {
        let mut past = CausalHistory::new(run.session().history());
        let is_other_step = |number: &u64| run.explained_step().is_none_or(|step| step.number != *number);
        let Some(number) = past.timeline.step_number_of(step).filter(is_other_step) else {
            return vec![FOCUS];
        };

        self.push(ExplainedEvent::of(number, &mut past), run);
        vec![FOCUS]
    }

    /// Answers a question in the explanation pane.
    fn ask(&mut self, question: Question, run: &LabRun) -> Vec<PaneRequest> {
        let answer = question.answer(&mut CausalHistory::new(run.session().history()), run.facts());
        self.show_answer(question.text, answer, run)
    }

    /// Explains how an entry came into a node's log.
    pub(crate) fn explain_entry(&mut self, node: NodeId, index: u64, run: &LabRun) -> Vec<PaneRequest> {
        let Some(log) = run.facts().profile.log_field else { return Vec::new() };
        let question = StateLocation::Field(node, log.index(index)).text(run.facts().node(node));
        let subject = Subject::Field(node, log.index(index));

        match subject.answer(&mut CausalHistory::new(run.session().history()), run.facts()) {
            Ok(answer) => self.show_answer(question, answer, run),
            Err(error) => vec![PaneRequest::Refuse(error.message)],
        }
    }

    /// Shows an answer. It starts a new stack, with only the current step below it.
    fn show_answer(&mut self, question: UiText, answer: WhyAnswer, run: &LabRun) -> Vec<PaneRequest> {
        let explained =
            ExplainedEvent::of_answer(question, answer, &mut CausalHistory::new(run.session().history()));
        self.reset(run);
        self.push(explained, run);
        vec![FOCUS]
    }

    /// Selects the next or previous link if it is visible, and otherwise scrolls.
    pub fn select_related_event(&mut self, by: isize, hit_map: &HitMap) {
        // Above the first link, nothing is selected.
        let next = match self.selected {
            None if by > 0 => Some(0),
            None => None,
            Some(0) if by <= 0 => None,
            Some(index) => Some(index.saturating_add_signed(by)),
        };

        if next.is_some_and(|index| is_link_visible(index, hit_map)) {
            self.selected = next;
        } else if by < 0 && self.scroll == Scroll::TOP {
            self.selected = None;
        } else {
            self.scroll.move_by(by, Pane::Explanation, hit_map);
        }
    }

    fn follow_link(&mut self, run: &LabRun) {
        let Some(link) = self.selected.and_then(|index| self.explained.related_events.get(index)) else {
            return;
        };
        let mut past = CausalHistory::new(run.session().history());
        self.push(ExplainedEvent::of(link.step_number, &mut past), run);
    }

    /// Shows another explanation; `esc` returns to the current one.
    fn push(&mut self, explained: ExplainedEvent, run: &LabRun) {
        self.add_related_events(run.session().history());
        let earlier = self.replace(explained);
        self.back_stack.push(earlier);
    }

    /// Shows an earlier explanation again. After a question, or one about a step that is selected in the sequence
    /// diagram, the focus goes back to where the question came from.
    pub(crate) fn return_to(
        &mut self,
        earlier: ExplainedEvent,
        selected_step: Option<MomentId>,
    ) -> Option<PaneRequest> {
        let closed = self.replace(earlier);
        let was_asked = closed.question.is_some() || selected_step.is_some();
        (was_asked && self.back_stack.is_empty()).then_some(PaneRequest::Focus(Pane::InFlight))
    }

    /// Shows an explanation from its top, and returns the one that was shown until now.
    fn replace(&mut self, explained: ExplainedEvent) -> ExplainedEvent {
        self.selected = None;
        self.scroll = Scroll::TOP;
        std::mem::replace(&mut self.explained, explained)
    }
}

/// A link is visible if the last frame has made it clickable.
fn is_link_visible(index: usize, hit_map: &HitMap) -> bool {
    hit_map.has_click_for(&UiCommand::LabCommand(LabCommand::Select(
        Pane::Explanation,
        Some(Target::RelatedEvent { index }),
    )))
}
