//! The items of the menus that `w` opens: questions about the run, which [`crate::explain::why`] answers.

use super::{MenuItem, item};
use crate::explain::why::question::{self, Question, QuestionCollector, ScreenContext};
use crate::model::UiText;
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::Lab;
use crate::tui::lab::panes::explanation::command::ExplanationCommand;

/// The few questions that matter most now, and the way to all others.
pub fn offered(lab: &Lab) -> Vec<MenuItem> {
    let history = lab.run.session().history();
    let mut questions = survey(lab).offered();
    if let Some((opening, moments)) = &lab.run.question_about_opened_run
        && *moments == history.len()
    {
        questions.insert(0, opening.clone());
        questions.truncate(question::MAX_OFFERED);
    }
    let mut items: Vec<MenuItem> = questions.into_iter().map(question_item).collect();

    let search = item(UiText::plain("question.find"), LabCommand::Menu(MenuKind::FindQuestion));
    items.push(MenuItem { key: "/", ..search });
    items
}

/// Every question that can be asked now.
pub fn all(lab: &Lab) -> Vec<MenuItem> {
    survey(lab).all().into_iter().map(question_item).collect()
}

fn survey(lab: &Lab) -> QuestionCollector<'_> {
    QuestionCollector::new(
        lab.run.session().history(),
        lab.run.facts(),
        focus(lab),
        lab.run.cache().narration.description(),
    )
}

/// What the user is looking at, which decides what the questions are about.
fn focus(lab: &Lab) -> ScreenContext {
    ScreenContext {
        first_explained_step: lab
            .run
            .shown_explanation()
            .map_or(lab.run.facts().step, |explanation| explanation.first_step),
        selected_node: lab.selection.node,
        selected_message: lab.selection.message(&lab.run).map(|in_flight| in_flight.message.id()),
    }
}

fn question_item(question: Question) -> MenuItem {
    item(question.text.clone(), LabCommand::Explanation(ExplanationCommand::Ask(question)))
}
