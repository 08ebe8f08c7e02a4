//! Warns when a question may depend on something that is not on its screen.

use crate::model::{Facts, UiText};
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::format::{Lesson, TaskKind};
use crate::teaching::lesson::runner::Runner;

/// The default size of most terminals.
const USUAL_SCREEN: (u16, u16) = (80, 24);

/// The warnings about the task at whose first page the runner is.
pub(super) fn warnings(runner: &mut Runner) -> Vec<LessonProblem> {
    let lesson = runner.lesson().clone();
    let index = runner.position().task;
    let task = &lesson.tasks[index];
    if task.kind != TaskKind::Predict {
        return Vec::new();
    }

    let mut warnings = Vec::new();
    if runner.draws_nodes() && drops_labels(&lesson, index, &runner.facts()) {
        warnings.push(UiText::plain("unshown.labels"));
    }

    let own_language = runner.language;
    for &language in &lesson.languages {
        runner.language = language;
        if !runner.fits_on(USUAL_SCREEN) {
            warnings.push(UiText::plain("unshown.question").with("language", language.code().to_string()));
        }
    }
    runner.language = own_language;

    warnings.into_iter().map(|warning| lesson.file.error_at(&task.id.span(), warning)).collect()
}

/// Whether the task before this one has labels of its own, and this one shows the same state without any.
fn drops_labels(lesson: &Lesson, task: usize, facts: &Facts) -> bool {
    let has_labels = |task: usize| {
        lesson.tasks[task].picture.card_labels.iter().any(|label| label.text_in(facts).is_some())
    };
    task.checked_sub(1).is_some_and(has_labels)
        && !has_labels(task)
        && lesson.tasks[task].setup_commands.is_empty()
}
