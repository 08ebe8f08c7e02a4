//! Warns when a text names a part of the screen that its page does not show: a column, a timer, a timeline, the
//! map or the lab.
//!
//! The names of each part are in the catalog, so texts in a language without a catalog are not
//! examined. The search is by word and can be wrong, which is why its findings are never errors.

use crate::diagram::areas::Area;
use crate::diagram::placement::Form;
use crate::i18n::MessageCatalog;
use crate::lesson::file::Fault;
use crate::lesson::format::{Lesson, Prose, Task, TaskKind, Translated};
use crate::lesson::markup::Text;
use crate::lesson::playthrough::Playthrough;
use crate::lesson::runner::Runner;
use crate::model::Diagnostic;
use std::sync::Arc;

/// The picture of a lesson on a phone of 360 by 640 pixels.
const PHONE_PICTURE: Area = Area { column: 0, row: 0, columns: 46, rows: 16 };

/// A part of the screen that a text can name.
#[derive(Clone, Copy)]
enum Part {
    Column,
    Timer,
    Timeline,
    Map,
    Lab,
}

/// Each part with the catalog keys of its names and of its warning.
const PARTS: [(Part, &str, &str); 5] = [
    (Part::Column, "unshown.column-names", "unshown.column"),
    (Part::Timer, "unshown.timer-names", "unshown.timer"),
    (Part::Timeline, "unshown.timeline-names", "unshown.timeline"),
    (Part::Map, "unshown.map-names", "unshown.map"),
    (Part::Lab, "unshown.lab-names", "unshown.lab"),
];

/// The warnings about a lesson, in file order. A lesson that cannot be played has none.
pub fn warnings(lesson: &Arc<Lesson>) -> Vec<Fault> {
    let Ok((play, None)) = Playthrough::play(lesson) else { return Vec::new() };
    let mut runner = Runner::with(lesson.clone(), lesson.languages[0], play);
    let mut warnings = Vec::from_iter(lesson.format_warning());
    for (index, task) in lesson.tasks.iter().enumerate() {
        runner.go_to(index);
        let texts = texts(task).flat_map(Translated::all).filter(|(language, _)| language.has_catalog());
        for (language, prose) in texts {
            for (byte, what) in unshown(&runner, prose, language.catalog()) {
                warnings.push(lesson.file.fault_inside(&prose.written, byte, what));
            }
        }
    }
    warnings.sort_by_key(Fault::position);
    warnings
}

fn texts(task: &Task) -> impl Iterator<Item = &Translated<Prose>> {
    let options = task.options.iter().flat_map(|option| [&option.text, &option.why]);
    [&task.text, &task.so].into_iter().chain(task.beats.iter().map(|beat| &beat.say)).chain(options)
}

/// The first mention of each part that the current task does not show, with its position in the text.
fn unshown(runner: &Runner, prose: &Prose, catalog: &MessageCatalog) -> Vec<(usize, Diagnostic)> {
    let source = prose.text.source();
    let is_prose = |byte: usize| !prose.text.gaps.iter().any(|gap| gap.at.contains(&byte));
    let first = |(part, names, warning): (Part, &str, &'static str)| {
        let names = catalog.get(names).split_whitespace();
        let found =
            names.flat_map(|word| occurrences(source, word).into_iter().map(move |byte| (byte, word)));
        let mut found: Vec<(usize, &str)> = found.filter(|(byte, _)| is_prose(*byte)).collect();
        found.retain(|(byte, word)| !shows(runner, part, quoted_beside(source, *byte, word), catalog));
        found.iter().min().map(|(byte, _)| (*byte, Diagnostic::plain(warning)))
    };
    PARTS.into_iter().filter_map(first).collect()
}

/// Whether the current task shows a part. `name` is the quoted name that the text gives it, if any.
fn shows(runner: &Runner, part: Part, name: Option<&str>, catalog: &MessageCatalog) -> bool {
    let mut all = texts(runner.task()).flat_map(Translated::all).map(|(_, prose)| &prose.text);
    match part {
        Part::Column => {
            let has_own = all.any(|text| text.source().lines().any(|line| line.starts_with('|')));
            let is_meant = |heading: &String| name.is_none_or(|name| heading.starts_with(name));
            has_own || runner.headings(catalog).iter().any(is_meant)
        }
        Part::Timer => runner.lesson().shows_timeouts(runner.position().task),
        Part::Timeline => all.any(Text::has_timeline),
        // In a tutorial excerpt, lines are lines of code.
        Part::Map => runner.lesson().quote(runner.position().task).is_some() || has_map(runner),
        // An exercise can be solved in the lab.
        Part::Lab => runner.task().kind == TaskKind::Act,
    }
}

/// Whether the nodes are drawn with their links, even on a phone.
fn has_map(runner: &Runner) -> bool {
    let boards = runner.diagram_layout(PHONE_PICTURE).boards;
    boards.iter().all(|board| board.placement.form == Form::Ring)
}

/// The positions of a word, in any case, except inside a longer word. Chinese has no spaces between words.
fn occurrences(text: &str, word: &str) -> Vec<usize> {
    let joins = |ch: Option<char>| word.is_ascii() && ch.is_some_and(|ch| ch.is_ascii_alphanumeric());
    let is_whole = |byte: &usize| {
        !joins(text[..*byte].chars().next_back()) && !joins(text[byte + word.len()..].chars().next())
    };
    text.to_ascii_lowercase().match_indices(word).map(|(byte, _)| byte).filter(is_whole).collect()
}

/// The quotation directly before or after the word at this position.
fn quoted_beside<'t>(text: &'t str, byte: usize, word: &str) -> Option<&'t str> {
    let after =
        text[byte + word.len()..].trim_start().strip_prefix('“').and_then(|rest| rest.split_once('”'));
    let before = || text[..byte].trim_end().strip_suffix('”')?.rsplit_once('“').map(|(_, name)| name);
    after.map(|(name, _)| name).or_else(before)
}
