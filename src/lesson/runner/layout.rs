//! The layout of a task: where its diagram and its text go on the screen.
//!
//! The picture is above, and the text begins at the same place on all pages of a lesson. This file collects the
//! pictures, [`frame`] divides the screen so that they fit, and [`arrange`] places the parts of one picture.
//!
//! A *board* is the diagram of one run with its table. A task has a second board if it has a *twin*, which is another
//! run of the same commands. A *caption* is the sentence below an animation.

use super::board::RunView;
use super::guidance::Guidance;
use super::{Page, Runner};
use crate::diagram::areas::Area;
use crate::diagram::board::layout::{BoardLayout, Needs};
use crate::diagram::placement::Placement;
use crate::diagram::{Animation, Diagram, Show};
use crate::i18n::text_layout::wrap;
use crate::lesson::format::TaskKind;
use crate::lesson::markup;
use crate::lesson::sheet::pages::total_rows;
use crate::lesson::sheet::pages::unbroken_rows;
use crate::lesson::sheet::{Compactness, SheetItem, UNLIMITED_ROWS, lay_out};
use crate::model::Facts;
use arrange::Picture;
use frame::TextRows;
use frame::{Frame, text_columns};
use std::collections::BTreeMap;
use std::sync::Arc;

mod arrange;
pub(super) mod frame;

/// The maximum width of text in columns. Longer lines are hard to read.
pub const LONGEST: u16 = frame::MAX_TEXT_COLUMNS;
/// The minimum screen height that gets an empty row above the footer.
pub const ROOMY: u16 = frame::MIN_ROWS_FOR_FOOTER_GAP;

/// The rows that a picture gets for its tracker and a long trail before an empty row sets the text apart.
const ROWS_BEFORE_GAP: u16 = 4;

/// Where the diagram and the text of a task go on the screen.
#[derive(Clone, Debug)]
pub struct PageLayout {
    /// The diagram, or two of them for a comparison.
    pub stages: Vec<Placement>,
    /// The whole area of the diagrams.
    pub area: Area,
    /// The area of the tutorial excerpt. It has no rows if there is no room.
    pub code: Area,
    /// The area of the text.
    pub words: Area,
    /// The area of the animation's caption.
    pub film: Area,
    /// How compact the text is.
    pub air: Compactness,
    /// The number of rows by which the longest page overflows.
    pub surplus: usize,
}

impl PageLayout {
    /// Whether the text is beside the diagram rather than below it.
    pub fn is_side_by_side(&self) -> bool {
        let PageLayout { words: text_area, film: caption_area, .. } = self;
        text_area != caption_area
    }
}

/// The layout of a task, with that of each board.
#[derive(Clone, Debug)]
pub(crate) struct TaskLayout {
    pub page: PageLayout,
    /// The board of the lesson's run, and that of its twin.
    pub boards: Vec<BoardLayout>,
}

impl TaskLayout {
    fn new(area: Area, (code, boards): (Area, Vec<BoardLayout>), text_area: Area) -> TaskLayout {
        let page = PageLayout {
            stages: boards.iter().map(BoardLayout::placement).collect(),
            area,
            code,
            words: text_area,
            film: text_area,
            air: Compactness::NO_EMPTY_ROWS,
            surplus: 0,
        };
        TaskLayout { page, boards }
    }
}

/// The learner's state, which is put aside while the pages are measured.
struct SavedState {
    page: Page,
    chosen: Option<usize>,
    hints_seen: BTreeMap<String, usize>,
    guidance: Option<Guidance>,
}

impl Runner {
    /// The layout of the current task on a screen of this size. `page_items` returns the items of a page.
    pub fn layouts(
        &mut self,
        size: (u16, u16),
        page_items: &dyn Fn(&Runner) -> Vec<SheetItem>,
    ) -> PageLayout {
        let text = self.text_rows(&page_items(self), text_columns(size.0).into());
        PageLayout {
            surplus: self.overflow_rows(size, page_items),
            ..self.task_layout(size, text, &self.views()).page
        }
    }

    /// Measures the text of the current page, which has these items.
    pub(crate) fn text_rows(&self, items: &[SheetItem], columns: usize) -> TextRows {
        let unbroken = unbroken_rows(items, columns);
        // An answer shares the screen with its explanation if it can, and an exercise with its conditions.
        let belongs_together =
            matches!((self.page, self.task().kind), (Page::Answer, TaskKind::Predict) | (Page::Turn, _));
        TextRows {
            total: total_rows(items, columns),
            unbroken,
            instructions: 0,
            prefers_one_page: belongs_together || unbroken > 0,
        }
    }

    /// The layout of the current page, which has this text and these [views](Runner::views).
    pub(crate) fn task_layout(&mut self, size: (u16, u16), text: TextRows, views: &[RunView]) -> TaskLayout {
        let frame = self.frame(size);
        let diagrams = self.still_diagrams();
        let picture = self.page_picture(&diagrams, views);
        let needs = picture.needs(size.0);

        // An exercise is played on its arrows.
        let least_rows = if self.page == Page::Turn { needs.messages } else { needs.state };
        let mut rows = frame.picture_rows(needs, text, least_rows);
        if picture.boards.is_empty() {
            rows = rows.min(needs.whole + 1);
        }

        let gap = u16::from(rows > needs.parts.min(needs.messages + ROWS_BEFORE_GAP));
        let columns = picture.columns(size.0);
        let area = Area { column: (size.0 - columns) / 2, row: frame.body.row, columns, rows: rows - gap };
        TaskLayout::new(area, picture.place(area), frame.text_area(rows))
    }

    /// The layout of the current task in an area without any text, which a touch screen shows elsewhere.
    pub(crate) fn diagram_layout(&self, area: Area, views: &[RunView]) -> TaskLayout {
        let diagrams = self.still_diagrams();
        let picture = self.page_picture(&diagrams, views);
        TaskLayout::new(area, picture.place(area), Area::default())
    }

    /// How the lesson divides a screen of this size.
    fn frame(&mut self, size: (u16, u16)) -> Frame {
        if let Some((known_size, language, frame)) = self.frame
            && (known_size, language) == (size, self.language)
        {
            return frame;
        }

        let needs = self.largest_needs(size.0);
        let frame = Frame::new(size, needs, self.lesson.story().is_some());
        self.frame = Some((size, self.language, frame));
        frame
    }

    /// The rows that the pictures of all tasks need at most.
    fn largest_needs(&mut self, columns: u16) -> Needs {
        let current_task = self.task_index;
        let mut largest = Needs::default();
        for task in 0..self.playthrough.played_tasks().len() {
            self.task_index = task;
            if self.hides_cluster() {
                continue;
            }

            largest = largest.combine(self.picture(&self.still_diagrams()).needs(columns), u16::max);
        }
        self.task_index = current_task;
        largest
    }

    /// The picture of the task, with room for what its current page shows.
    fn page_picture<'a>(&self, diagrams: &'a [Vec<Diagram>], views: &[RunView]) -> Picture<'a> {
        let mut boards = if self.has_cluster() { self.board_sizes(diagrams) } else { Vec::new() };
        for (board, view) in boards.iter_mut().zip(views) {
            board.fit_to(&view.diagram, &view.overview);
        }
        Picture { language: self.language, boards, excerpt: self.excerpt() }
    }

    fn picture<'a>(&self, diagrams: &'a [Vec<Diagram>]) -> Picture<'a> {
        Picture {
            language: self.language,
            boards: self.board_sizes(diagrams),
            excerpt: self.lesson.quote(self.task_index).map(|quote| quote.excerpt),
        }
    }

    /// By how many rows the longest text of the current task exceeds a screen that shows only the nodes besides.
    pub(crate) fn overflow_rows(
        &mut self,
        size: (u16, u16),
        page_items: &dyn Fn(&Runner) -> Vec<SheetItem>,
    ) -> usize {
        let columns = usize::from(text_columns(size.0));
        let mut longest = 0;
        self.visit_every_page(&mut |runner| {
            let caption = markup::plain(&runner.caption()).join("\n");
            let rows = if caption.is_empty() {
                lay_out(&page_items(runner), columns, Compactness::Bare, UNLIMITED_ROWS).len()
            } else {
                wrap(&caption, columns).len()
            };
            longest = longest.max(rows);
        });

        let node_rows = if self.has_cluster() { min_node_rows(&self.still_diagrams()[0]) } else { 0 };
        (longest + node_rows).saturating_sub(frame::body(size).rows.into())
    }

    /// Calls `visit` for each page that shares the current layout, with each answer and each hint. The runner really
    /// turns to those pages, and then returns to where the learner is.
    fn visit_every_page(&mut self, visit: &mut dyn FnMut(&Runner)) {
        let saved = self.begin_measuring();
        for page in self.pages_of_layout() {
            self.page = page;
            // A variant is one of the texts that a page can have, depending on the learner's answer or hints.
            for variant in 0..self.variant_count() {
                self.select_variant(variant);
                visit(self);
            }
        }
        self.end_measuring(saved);
    }

    fn begin_measuring(&mut self) -> SavedState {
        self.is_measuring_layout = true;
        SavedState {
            page: self.page,
            chosen: self.chosen(),
            hints_seen: self.record.hints.clone(),
            // The guidance is removed, because the layout must not depend on the learner's moves.
            guidance: self.progress_mut().guidance.take(),
        }
    }

    fn end_measuring(&mut self, saved: SavedState) {
        self.is_measuring_layout = false;
        self.page = saved.page;
        self.progress_mut().chosen = saved.chosen;
        self.record.hints = saved.hints_seen;
        self.progress_mut().guidance = saved.guidance;
    }

    /// The pages that share the current layout.
    fn pages_of_layout(&self) -> Vec<Page> {
        if self.is_exam_page() {
            return vec![self.page];
        }

        let first_page = if self.task().kind == TaskKind::Act { Page::Turn } else { Page::Text };
        let mut pages = vec![first_page];
        pages.extend((0..self.task().beats.len()).map(Page::Film));
        pages.push(Page::Answer);
        if self.is_last_task() && self.lesson.exam().is_none() {
            pages.push(Page::End);
        }
        pages
    }

    /// How many different texts the current page can have: one for each answer, or for each number of hints seen.
    fn variant_count(&self) -> usize {
        match self.page {
            Page::Answer => self.task().options.len().max(1),
            Page::Turn => self.every_hint().len() + 1,
            _ => 1,
        }
    }

    /// Pretends that the learner has chosen the option with this index, and has seen this many hints.
    fn select_variant(&mut self, variant: usize) {
        let has_options = !self.task().options.is_empty();
        self.progress_mut().chosen = if has_options { Some(variant) } else { None };
        self.set_hints_seen(variant);
    }

    /// All diagrams of the current task: one list for the main run, and a second if there is a twin.
    pub fn diagrams(&self) -> Vec<Vec<Diagram>> {
        let mut diagrams = self.still_diagrams();
        // Runs that are compared are not animated.
        if let [only_run] = &mut diagrams[..] {
            only_run.splice(1..1, self.animated_diagrams());
        }
        diagrams
    }

    /// Like [`Runner::diagrams`], without the steps of the animations. A layout does not wait for their replay: a tally
    /// that appears only on the way fits into the lower edge of its card.
    fn still_diagrams(&self) -> Vec<Vec<Diagram>> {
        let show = self.lesson.show(self.task_index);
        let states = self.task_states();

        let main_diagrams = states.iter().map(|facts| Diagram::of(facts, show)).collect();
        let twin_diagrams = twin_diagrams(&states, show);
        if twin_diagrams.is_empty() { vec![main_diagrams] } else { vec![main_diagrams, twin_diagrams] }
    }

    /// The state at the start of the task, the state after each beat, and that of the learner's run, if any.
    fn task_states(&self) -> Vec<Arc<Facts>> {
        let mut states: Vec<Arc<Facts>> =
            self.played().checkpoints().map(|checkpoint| checkpoint.facts.clone()).collect();
        if let Some(turn) = self.turn() {
            states.push(turn.facts());
        }
        states
    }

    /// The diagram of each step in the animations of the task's beats.
    fn animated_diagrams(&self) -> Vec<Diagram> {
        let show = self.lesson.show(self.task_index);
        let history = self.playthrough.run.history();
        let played = self.played();

        let mut diagrams = Vec::new();
        for (beat, end) in played.after_beats().iter().enumerate() {
            let animation = Animation::between(history, played.before(beat).moment, end.moment, show);
            for round in animation.rounds {
                diagrams.extend(round.steps.into_iter().map(|step| step.picture));
            }
        }
        diagrams
    }
}

/// The diagram of the twin in each of these states that has one.
fn twin_diagrams(states: &[Arc<Facts>], show: &Show) -> Vec<Diagram> {
    let mut diagrams = Vec::new();
    for facts in states {
        if let Some(twin) = &facts.twin {
            diagrams.push(Diagram::of(twin, &show.beside(facts, twin)));
        }
    }
    diagrams
}

/// The rows that the nodes of a run need: one each if a log ever has entries, and otherwise one for all of them.
fn min_node_rows(diagrams: &[Diagram]) -> usize {
    let mut cards = diagrams.iter().flat_map(|diagram| &diagram.cards);
    let has_entries = cards.any(|card| !card.row.is_empty());
    match diagrams.first() {
        Some(initial) if has_entries => initial.cards.len(),
        _ => 1,
    }
}

old_names!(lesson::runner::layout);
