//! The items of the menus that `w` opens: questions about the run, which [`crate::why`] answers.

use super::{MenuItem, item};
use crate::model::UiText;
use crate::tui::action::{Action, MenuKind};
use crate::tui::lab::Lab;
use crate::why::question::{self, Focus, Question};

/// The few questions that matter most now, and the way to all others.
pub fn offered(lab: &Lab) -> Vec<MenuItem> {
    let history = lab.session.history();
    let mut questions = question::offered(history, &lab.facts, focus(lab));
    if let Some((opening, moments)) = &lab.opening_question
        && *moments == history.len()
    {
        questions.insert(0, opening.clone());
        questions.truncate(question::MAX_OFFERED);
    }
    let mut items: Vec<MenuItem> = questions.into_iter().map(question_item).collect();

    let search = item(UiText::plain("question.find"), Action::Menu(MenuKind::FindQuestion));
    items.push(MenuItem { key: "/", ..search });
    items
}

/// Every question that can be asked now.
pub fn all(lab: &Lab) -> Vec<MenuItem> {
    question::all(lab.session.history(), &lab.facts, focus(lab)).into_iter().map(question_item).collect()
}

/// What the user is looking at, which decides what the questions are about.
fn focus(lab: &Lab) -> Focus {
    let phase_start = lab.explained_phase().and_then(|phase| phase.steps.first());
    Focus {
        first_step: phase_start.map_or(lab.facts.step, |step| step.number),
        node: lab.selection.node,
        message: lab.selected_message().map(|in_flight| in_flight.message().id()),
    }
}

fn question_item(question: Question) -> MenuItem {
    item(question.text.clone(), Action::Ask(question))
}
