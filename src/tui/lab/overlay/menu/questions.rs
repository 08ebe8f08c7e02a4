//! The items of the menus that `w` opens: questions about the run, which [`crate::explain::why`] answers.

use super::{MenuItem, item};
use crate::explain::why::question::{self, Question, QuestionCollector, ScreenContext};
use crate::model::UiText;
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::panes::explanation::command::ExplanationCommand;
use crate::tui::lab::run::LabRun;
use crate::tui::lab::selection::Selection;

/// The few questions that matter most now, and the way to all others.
pub fn offered(run: &LabRun, selection: &Selection) -> Vec<MenuItem> {
    let mut questions = survey(run, selection).offered();
    if let Some(opening) = run.offered_question() {
        questions.insert(0, opening.clone());
        questions.truncate(question::MAX_OFFERED);
    }
    let mut items: Vec<MenuItem> = questions.into_iter().map(question_item).collect();

    let search = item(UiText::plain("question.find"), LabCommand::Menu(MenuKind::FindQuestion));
    items.push(MenuItem { key: "/", ..search });
    items
}

/// Every question that can be asked now.
pub fn all(run: &LabRun, selection: &Selection) -> Vec<MenuItem> {
    survey(run, selection).all().into_iter().map(question_item).collect()
}

fn survey<'a>(run: &'a LabRun, selection: &Selection) -> QuestionCollector<'a> {
    QuestionCollector::new(
        run.session().history(),
        run.facts(),
        screen_context(run, selection),
        run.cache().narration.description(),
    )
}

/// What the user is looking at, which decides what the questions are about.
fn screen_context(run: &LabRun, selection: &Selection) -> ScreenContext {
    ScreenContext {
        first_explained_step: run
            .shown_explanation()
            .map_or(run.facts().step, |explanation| explanation.first_step),
        selected_node: selection.node,
        selected_message: selection.message(run).map(|in_flight| in_flight.message.id()),
    }
}

fn question_item(question: Question) -> MenuItem {
    item(question.text.clone(), LabCommand::Explanation(ExplanationCommand::Ask(question)))
}
