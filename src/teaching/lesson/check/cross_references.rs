//! Checks between lessons: ids are unique, required lessons exist, and there are no cycles.

use crate::model::Diagnostic;
use crate::teaching::lesson::{Lesson, file::LessonProblem};
use std::collections::BTreeSet;

/// The maximum number of errors reported for one lesson's prerequisites.
const MAX_REQUIRED: usize = 100;

/// A lesson file to check against the others.
#[derive(Debug)]
pub struct LessonToCheck<'a> {
    /// The file name, for error messages.
    pub name: &'a str,
    /// The lesson's id; for an invalid file, the text where the id should be.
    pub id: &'a str,
    /// The parsed lesson, or `None` if the file is invalid.
    pub lesson: Option<&'a Lesson>,
}

/// The cross-reference errors of each file in `checked`. `others` holds the ids of the remaining known lessons.
pub fn check(checked: &[LessonToCheck<'_>], others: &[&str]) -> Vec<Vec<LessonProblem>> {
    (0..checked.len()).map(|index| problems_of(index, checked, others)).collect()
}

/// The errors of one file. An id that several files have is an error in all but the first.
fn problems_of(index: usize, checked: &[LessonToCheck<'_>], others: &[&str]) -> Vec<LessonProblem> {
    let file = &checked[index];
    let Some(lesson) = file.lesson else { return Vec::new() };
    let mut problems = Vec::new();

    let owner = match checked[..index].iter().find(|earlier| earlier.id == file.id) {
        Some(earlier) => Some(earlier.name),
        None if others.contains(&file.id) => Some("synod"),
        None => None,
    };
    if let Some(owner) = owner {
        let error = Diagnostic::about_word("check.taken", file.id).with("file", String::from(owner));
        problems.push(lesson.file.problem_in_string(&lesson.id, 0, error));
    }

    let prerequisite_problems = lesson.requires.iter().filter_map(|required| {
        let error = prerequisite_error(required.get_ref(), file.id, checked, others)?;
        Some(lesson.file.problem_in_string(required, 0, error))
    });
    problems.extend(prerequisite_problems.take(MAX_REQUIRED));
    problems
}

/// The error in a prerequisite, if it is unknown or forms a cycle.
fn prerequisite_error(
    required: &str,
    lesson_id: &str,
    checked: &[LessonToCheck<'_>],
    others: &[&str],
) -> Option<Diagnostic> {
    let known_ids = checked.iter().map(|file| file.id).chain(others.iter().copied());
    if !known_ids.clone().any(|id| id == required) {
        let candidates = known_ids.filter(|id| *id != lesson_id);
        return Some(
            Diagnostic::about_word("check.requires", required).suggest_nearest(required, candidates),
        );
    }

    let chain_back = prerequisite_chain(required, lesson_id, checked, &mut BTreeSet::new())?;
    let cycle = format!("{lesson_id} → {chain_back}");
    Some(Diagnostic::about_word("check.requires-circle", required).with("right", cycle))
}

/// The chain of prerequisites that leads from one lesson to another.
fn prerequisite_chain<'a>(
    from: &'a str,
    to: &str,
    checked: &[LessonToCheck<'a>],
    seen: &mut BTreeSet<&'a str>,
) -> Option<String> {
    if from == to {
        return Some(from.into());
    }
    if !seen.insert(from) {
        return None;
    }

    let lesson = checked.iter().find(|file| file.id == from)?.lesson?;
    let rest =
        lesson.requires.iter().find_map(|next| prerequisite_chain(next.get_ref(), to, checked, seen))?;
    Some(format!("{from} → {rest}"))
}

/// The probable id of an invalid file.
pub fn guess_id_of_invalid_file(text: &str) -> Option<&str> {
    let lines = text.lines().take_while(|line| !line.starts_with('['));
    let mut values = lines.filter_map(|line| line.strip_prefix("id")?.trim_start().strip_prefix('='));
    values.next()?.split(['"', '\'']).nth(1)
}
