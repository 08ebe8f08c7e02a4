//! Warns when a text names a part of the screen that its page does not show: a column, a timer, a timeline, the
//! map of the nodes and their links, or the lab.
//!
//! The names of each part are in the catalog, so texts in a language without a catalog are not
//! examined. The search is by word and can be wrong, which is why its findings are never errors.

use crate::diagram::areas::Area;
use crate::diagram::board::layout::Fit;
use crate::i18n::MessageCatalog;
use crate::model::Diagnostic;
use crate::teaching::lesson::file::LessonProblem;
use crate::teaching::lesson::format::{Lesson, Prose, Task, TaskKind, Translated};
use crate::teaching::lesson::markup::Text;
use crate::teaching::lesson::playthrough::Playthrough;
use crate::teaching::lesson::runner::Runner;
use std::sync::Arc;
use strum::VariantArray;

/// The picture of a lesson on a phone of 360 by 640 pixels.
const PHONE_PICTURE: Area = Area { column: 0, row: 0, columns: 46, rows: 16 };

/// A part of the screen that a text can name.
#[derive(Clone, Copy, VariantArray)]
enum Part {
    Column,
    Timer,
    Timeline,
    Map,
    Lab,
}

impl Part {
    /// The catalog key of the words by which a text names the part.
    fn names_key(self) -> &'static str {
        match self {
            Part::Column => "unshown.column-names",
            Part::Timer => "unshown.timer-names",
            Part::Timeline => "unshown.timeline-names",
            Part::Map => "unshown.map-names",
            Part::Lab => "unshown.lab-names",
        }
    }

    fn warning(self) -> Diagnostic {
        Diagnostic::from_key(match self {
            Part::Column => "unshown.column",
            Part::Timer => "unshown.timer",
            Part::Timeline => "unshown.timeline",
            Part::Map => "unshown.map",
            Part::Lab => "unshown.lab",
        })
    }
}

/// The warnings about a lesson, in file order. A lesson that cannot be played has none.
pub fn warnings(lesson: &Arc<Lesson>) -> Vec<LessonProblem> {
    let Ok((playthrough, None)) = Playthrough::play(lesson) else { return Vec::new() };
    let mut warnings = super::isolate::warnings(lesson, &playthrough);
    warnings.extend(lesson.format_warning());

    let mut runner = Runner::from_playthrough(lesson.clone(), lesson.languages[0], playthrough);
    for (index, task) in lesson.tasks.iter().enumerate() {
        runner.go_to(index);
        warnings.extend(super::questions::warnings(&mut runner));

        let texts = texts(task).flat_map(Translated::all).filter(|(language, _)| language.has_catalog());
        for (language, prose) in texts {
            for &part in Part::VARIANTS {
                if let Some(byte) = first_unshown_mention(&runner, prose, part, language.catalog()) {
                    warnings.push(lesson.file.problem_in_string(&prose.source, byte, part.warning()));
                }
            }
        }
    }
    warnings.sort_by_key(LessonProblem::position);
    warnings
}

/// The texts of a task, except for its hints and the descriptions of its conditions.
fn texts(task: &Task) -> impl Iterator<Item = &Translated<Prose>> {
    let options = task.options.iter().flat_map(|option| [&option.text, &option.why_wrong]);
    [&task.text, &task.conclusion]
        .into_iter()
        .chain(task.beats.iter().map(|beat| &beat.explanation))
        .chain(options)
}

/// The first position at which a text names a part that the current task does not show.
fn first_unshown_mention(
    runner: &Runner,
    prose: &Prose,
    part: Part,
    catalog: &MessageCatalog,
) -> Option<usize> {
    let source = prose.text.source();

    let mut mentions = Vec::new();
    for word in catalog.get(part.names_key()).split_whitespace() {
        for byte in occurrences(source, word) {
            let is_in_placeholder =
                prose.text.placeholders.iter().any(|placeholder| placeholder.byte_range.contains(&byte));
            let quoted_name = quoted_beside(source, byte, word);
            if !is_in_placeholder && !shows(runner, part, quoted_name, catalog) {
                mentions.push(byte);
            }
        }
    }
    mentions.into_iter().min()
}

/// Whether the current task shows a part. `name` is the quoted name that the text gives it, if any.
fn shows(runner: &Runner, part: Part, name: Option<&str>, catalog: &MessageCatalog) -> bool {
    let mut task_texts = texts(runner.task()).flat_map(Translated::all).map(|(_, prose)| &prose.text);
    match part {
        Part::Column => {
            let has_markdown_table =
                task_texts.any(|text| text.source().lines().any(|line| line.starts_with('|')));
            let prefix = name.unwrap_or_default();
            has_markdown_table
                || runner.table_headings(catalog).iter().any(|heading| heading.starts_with(prefix))
        }
        Part::Timer => runner.lesson().tasks[runner.position().task].shows_timeouts,
        Part::Timeline => task_texts.any(Text::has_timeline),
        // The word “line” names a link of the map, but beside a tutorial excerpt it means a line of code.
        Part::Map => runner.lesson().excerpt_of_task(runner.position().task).is_some() || has_map(runner),
        // An exercise can be solved in the lab.
        Part::Lab => runner.task().kind == TaskKind::Exercise,
    }
}

/// Whether the nodes are drawn with their links, even on a phone.
fn has_map(runner: &Runner) -> bool {
    let boards = runner.diagram_layout(PHONE_PICTURE, &[]).boards;
    boards.iter().all(|board| board.fit >= Fit::OneMessageRow)
}

/// The positions of a word, in any case, except inside a longer word. Chinese has no spaces between words.
fn occurrences(text: &str, word: &str) -> Vec<usize> {
    let mut positions = Vec::new();
    for (start, _) in text.to_ascii_lowercase().match_indices(word) {
        let follows_letter = text[..start].ends_with(|ch: char| ch.is_ascii_alphanumeric());
        let precedes_letter = text[start + word.len()..].starts_with(|ch: char| ch.is_ascii_alphanumeric());
        let is_inside_word = word.is_ascii() && (follows_letter || precedes_letter);
        if !is_inside_word {
            positions.push(start);
        }
    }
    positions
}

/// The quotation directly before or after the word at this position.
fn quoted_beside<'t>(text: &'t str, byte: usize, word: &str) -> Option<&'t str> {
    let after = text[byte + word.len()..].trim_start();
    if let Some(quoted) = after.strip_prefix('“')
        && let Some((name, _)) = quoted.split_once('”')
    {
        return Some(name);
    }

    let before = text[..byte].trim_end().strip_suffix('”')?;
    before.rsplit_once('“').map(|(_, name)| name)
}
