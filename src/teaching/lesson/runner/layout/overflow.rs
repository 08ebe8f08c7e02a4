//! Finds texts that are too long for a screen, whatever the learner answers and however many hints they ask for.

use super::frame::{body, text_columns};
use crate::diagram::Diagram;
use crate::i18n::Language;
use crate::teaching::lesson::format::{Lesson, TaskKind};
use crate::teaching::lesson::markup;
use crate::teaching::lesson::playthrough::Playthrough;
use crate::teaching::lesson::runner::{Page, Runner};
use crate::teaching::lesson::sheet::{Compactness, lay_out};
use crate::util::text_layout::wrap;
use std::sync::Arc;

/// Turns to every page and tries every answer, in a runner that belongs to no learner.
#[derive(Debug)]
pub(crate) struct TextMeasurer {
    runner: Runner,
}

impl TextMeasurer {
    pub fn new(lesson: Arc<Lesson>, playthrough: Playthrough) -> TextMeasurer {
        let mut runner = Runner::from_playthrough(lesson, Language::default(), playthrough);
        runner.is_measuring_layout = true;
        TextMeasurer { runner }
    }

    /// By how many rows the longest text that shares the layout of a page exceeds a screen that shows only the nodes
    /// besides.
    pub fn overflow_rows(
        &mut self,
        (task, page): (usize, Page),
        language: Language,
        size: (u16, u16),
    ) -> usize {
        let runner = &mut self.runner;
        runner.language = language;
        runner.go_to(task);
        runner.page = page;
        let node_rows = if runner.draws_nodes() { min_node_rows(&runner.still_diagrams(task)[0]) } else { 0 };

        let columns = usize::from(text_columns(size.0));
        let mut longest = 0;
        for page in pages_of_layout(runner) {
            runner.page = page;
            for variant in 0..variant_count(runner) {
                select_variant(runner, variant);
                let caption = markup::plain_lines(&runner.caption()).join("\n");
                let rows = if caption.is_empty() {
                    lay_out(&runner.page_items(), columns, Compactness::NoOtherOptions).len()
                } else {
                    wrap(&caption, columns).len()
                };
                longest = longest.max(rows);
            }
        }
        (longest + node_rows).saturating_sub(body(size).rows.into())
    }
}

/// The pages that share the current layout.
fn pages_of_layout(runner: &Runner) -> Vec<Page> {
    if runner.is_exam_page() {
        return vec![runner.page];
    }

    let first_page = if runner.task().kind == TaskKind::Exercise { Page::Exercise } else { Page::Text };
    let mut pages = vec![first_page];
    pages.extend((0..runner.task().beats.len()).map(|beat| Page::Animation { beat }));
    pages.push(Page::Answer);
    if runner.is_last_task() && runner.lesson.exam.is_none() {
        pages.push(Page::End);
    }
    pages
}

/// How many different texts the current page can have: one for each answer, or for each number of hints seen.
fn variant_count(runner: &Runner) -> usize {
    match runner.page {
        Page::Answer => runner.task().options.len().max(1),
        Page::Exercise => runner.every_hint().len() + 1,
        _ => 1,
    }
}

/// Chooses the option with this index, and shows this many hints.
fn select_variant(runner: &mut Runner, variant: usize) {
    let has_options = !runner.task().options.is_empty();
    runner.progress_mut().chosen = if has_options { Some(variant) } else { None };
    runner.progress_mut().shown_hints = variant;
}

/// The rows that the nodes of a run need: one each if a log ever has entries, and otherwise one for all of them.
fn min_node_rows(diagrams: &[Diagram]) -> usize {
    let mut cards = diagrams.iter().flat_map(|diagram| &diagram.cards);
    let has_entries = cards.any(|card| !card.table_row.is_empty());
    match diagrams.first() {
        Some(initial) if has_entries => initial.cards.len(),
        _ => 1,
    }
}
