//! The pane with the full explanation: asks questions, follows links to other events, and returns from them.
//!
//! The pane is `Pane::Explanation`. It works like a browser. Each explanation that is opened pushes the one before it
//! onto a stack, and `esc` returns to that one.

use super::{Explained, Explanation};
use crate::explain::why::question::Question;
use crate::explain::why::{CausalHistory, StateLocation, Subject, WhyAnswer};
use crate::model::{NodeId, UiText};
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::Lab;
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::widgets::hit_map::HitMap;

impl Lab {
    /// Explains the selected step of the sequence diagram, or else the one that the words are about.
    pub fn explain(&mut self) {
        let mut past = CausalHistory::new(self.run.session().history());
        let timeline = &past.timeline;
        let selected = self.selected_step().and_then(|step| timeline.step_number_of(step));
        if let Some(number) = selected
            && self.run.explained_step().is_none_or(|step| step.number != number)
        {
            let explained = Explained::of(number, &mut past);
            self.push_explanation(explained);
        }
        self.focus(Pane::Explanation);
    }

    /// Answers a question in the explanation pane.
    pub fn ask(&mut self, question: Question) {
        let answer = question.answer(&mut CausalHistory::new(self.run.session().history()), self.run.facts());
        self.show_answer(question.text, answer);
    }

    /// Explains how an entry came into a node's log.
    pub(crate) fn explain_entry(&mut self, node: NodeId, index: u64) {
        let Some(log) = self.run.facts().profile.log_field else { return };
        let question = StateLocation::Field(node, log.index(index)).text(self.run.facts().node(node));
        let subject = Subject::Part(node, log.index(index));

        match subject.answer(&mut CausalHistory::new(self.run.session().history()), self.run.facts()) {
            Ok(answer) => self.show_answer(question, answer),
            Err(error) => self.refuse(error.message),
        }
    }

    /// Shows an answer. It starts a new stack, with only the current step below it.
    fn show_answer(&mut self, question: UiText, answer: WhyAnswer) {
        let explained =
            Explained::answered(question, answer, &mut CausalHistory::new(self.run.session().history()));
        self.reset_explanation();
        self.push_explanation(explained);
        self.focus(Pane::Explanation);
    }

    /// Selects the next or previous link if it is visible, and otherwise scrolls.
    pub fn select_link(&mut self, by: isize, hit_map: &HitMap) {
        // Above the first link, nothing is selected.
        let next = match self.explanation.selected {
            None if by > 0 => Some(0),
            None => None,
            Some(0) if by <= 0 => None,
            Some(index) => Some(index.saturating_add_signed(by)),
        };

        if next.is_some_and(|index| is_link_visible(index, hit_map)) {
            self.explanation.selected = next;
        } else if by < 0 && self.panes.scroll(Pane::Explanation) == 0 {
            self.explanation.selected = None;
        } else {
            self.scroll(Pane::Explanation, by, hit_map);
        }
    }

    /// Explains the event at the end of the selected link.
    pub fn follow_link(&mut self) {
        let Explanation { explained, selected, .. } = &self.explanation;
        if let Some(link) = selected.and_then(|index| explained.links.get(index)) {
            self.push_explanation(Explained::of(
                link.number,
                &mut CausalHistory::new(self.run.session().history()),
            ));
        }
    }

    /// Shows another explanation; `esc` returns to the current one.
    fn push_explanation(&mut self, explained: Explained) {
        self.explanation.add_links(self.run.session().history());
        let earlier = self.replace_explanation(explained);
        self.explanation.back_stack.push(earlier);
    }

    /// Shows an earlier explanation again. After a question, the focus goes back to where the question came from.
    pub(crate) fn return_to_explanation(&mut self, earlier: Explained) {
        let closed = self.replace_explanation(earlier);
        let was_asked = closed.question.is_some() || self.selected_step().is_some();
        if was_asked && self.explanation.back_stack.is_empty() {
            self.focus(Pane::InFlight);
        }
    }

    /// Shows an explanation from its top, and returns the one that was shown until now.
    fn replace_explanation(&mut self, explained: Explained) -> Explained {
        self.panes.reset_scroll(Pane::Explanation);
        self.explanation.selected = None;
        std::mem::replace(&mut self.explanation.explained, explained)
    }
}

/// A link is visible if the last frame has made it clickable.
fn is_link_visible(index: usize, hit_map: &HitMap) -> bool {
    hit_map
        .offers(&UiCommand::LabCommand(LabCommand::Select(Pane::Explanation, Some(Target::Related(index)))))
}
