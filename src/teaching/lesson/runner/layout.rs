//! The layout of a task: where its diagram and its text go on the screen.
//!
//! The picture is above, and the text begins at the same place on all pages of a lesson. This file collects the
//! pictures, [`frame`] divides the screen so that they fit, and [`arrange`] places the parts of one picture.
//!
//! A *board* is the diagram of one run with its table. A task has a second board if it has a *twin*, which is another
//! run of the same commands. A *caption* is the sentence below an animation.

use super::board::RunView;
use super::{Page, Runner};
use crate::diagram::areas::Area;
use crate::diagram::board::filter::PicturePart;
use crate::diagram::board::layout::{BoardLayout, NeededRows};
use crate::diagram::placement::Placement;
use crate::diagram::{Animation, Diagram, Visibility};
use crate::model::Facts;
use crate::teaching::lesson::format::TaskKind;
use crate::teaching::lesson::sheet::SheetItem;
use crate::teaching::lesson::sheet::pages::largest_unbreakable_block;
use crate::teaching::lesson::sheet::pages::total_rows;
use arrange::{ExcerptUse, Picture};
use frame::TextRows;
use frame::{ScreenDivision, text_columns};
use std::sync::Arc;

mod arrange;
pub(super) mod frame;
pub(super) mod overflow;

/// The rows that a picture gets for its tracker and a long trail before an empty row sets the text apart.
const ROWS_BEFORE_GAP: u16 = 4;

/// Where the diagram and the text of a task go on the screen.
#[derive(Clone, Debug)]
pub struct PageLayout {
    /// The diagram, or two of them for a comparison.
    pub diagrams: Vec<Placement>,
    /// The whole area of the diagrams.
    pub diagram_area: Area,
    /// The area of the tutorial excerpt. It has no rows if there is no room.
    pub excerpt_area: Area,
    /// The area of the text.
    pub text_area: Area,
}

/// The layout of a task, with that of each board.
#[derive(Clone, Debug)]
pub(crate) struct TaskLayout {
    pub page: PageLayout,
    /// The board of the lesson's run, and that of its twin.
    pub boards: Vec<BoardLayout>,
}

impl TaskLayout {
    fn new(
        diagram_area: Area,
        (excerpt_area, boards): (Area, Vec<BoardLayout>),
        text_area: Area,
    ) -> TaskLayout {
        let page = PageLayout {
            diagrams: boards.iter().map(BoardLayout::placement).collect(),
            diagram_area,
            excerpt_area,
            text_area,
        };
        TaskLayout { page, boards }
    }
}

impl Runner {
    /// The layout of the current task on a screen of this size. `page_items` returns the items of a page.
    pub fn page_layout(
        &mut self,
        size: (u16, u16),
        page_items: &dyn Fn(&Runner) -> Vec<SheetItem>,
    ) -> PageLayout {
        let text = self.text_rows(&page_items(self), text_columns(size.0).into());
        self.task_layout(size, text, &self.run_views()).page
    }

    /// Whether a screen of this size shows the page's whole text at once, and the essential rows of its excerpt.
    pub(in crate::teaching::lesson) fn fits_on(&mut self, size: (u16, u16)) -> bool {
        let text = self.text_rows(&self.page_items(), text_columns(size.0).into());
        let PageLayout { excerpt_area, text_area, .. } = self.task_layout(size, text, &self.run_views()).page;
        let code_rows = self
            .excerpt()
            .map_or(0, |excerpt| excerpt.rows_without_comments(self.language, excerpt_area.columns).len());
        text.total <= text_area.rows.into() && code_rows <= excerpt_area.rows.into()
    }

    /// Measures the text of the current page, which has these items.
    pub(crate) fn text_rows(&self, items: &[SheetItem], columns: usize) -> TextRows {
        let unbroken = largest_unbreakable_block(items, columns);
        // An answer shares the screen with its explanation if it can, and an exercise with its conditions.
        let belongs_together =
            matches!((self.page, self.task().kind), (Page::Answer, TaskKind::Predict) | (Page::Exercise, _));
        TextRows {
            total: total_rows(items, columns),
            largest_unbreakable_block: unbroken,
            exercise_instructions: 0,
            prefers_one_page: belongs_together || unbroken > 0,
        }
    }

    /// The layout of the current page, which has this text and these [views](Runner::run_views).
    pub(crate) fn task_layout(&mut self, size: (u16, u16), text: TextRows, views: &[RunView]) -> TaskLayout {
        let frame = self.frame(size);
        let diagrams = self.still_diagrams(self.task_index);
        let picture = self.page_picture(&diagrams, views);
        let needs = picture.needed_rows(size.0);

        // An exercise is played on its arrows.
        let least_rows = if self.page == Page::Exercise { needs.for_one_message } else { needs.for_state };
        let mut rows = frame.picture_rows(needs, text, least_rows);
        if picture.boards.is_empty() {
            rows = rows.min(needs.for_everything + 1);
        }

        let gap = u16::from(rows > needs.for_all_parts.min(needs.for_one_message + ROWS_BEFORE_GAP));
        let columns = picture.columns(size.0);
        let area = Area { column: (size.0 - columns) / 2, row: frame.body.row, columns, rows: rows - gap };
        TaskLayout::new(area, picture.place(area), frame.text_area(rows))
    }

    /// The layout of the current task in an area without any text, which a touch screen shows elsewhere.
    pub(crate) fn diagram_layout(&self, area: Area, views: &[RunView]) -> TaskLayout {
        let diagrams = self.still_diagrams(self.task_index);
        let picture = self.page_picture(&diagrams, views);
        TaskLayout::new(area, picture.place(area), Area::default())
    }

    /// How the lesson divides a screen of this size.
    fn frame(&mut self, size: (u16, u16)) -> ScreenDivision {
        if let Some((known_size, language, frame)) = self.frame
            && (known_size, language) == (size, self.language)
        {
            return frame;
        }

        let needs = self.largest_needs(size.0);
        let frame = ScreenDivision::new(size, needs, self.lesson.story.is_some());
        self.frame = Some((size, self.language, frame));
        frame
    }

    /// The rows that the pictures of all tasks need at most.
    fn largest_needs(&self, columns: u16) -> NeededRows {
        let mut largest = NeededRows::default();
        for task in
            (0..self.playthrough.played_tasks.len()).filter(|task| !self.hides(PicturePart::Cluster, *task))
        {
            let diagrams = self.still_diagrams(task);
            let picture = Picture {
                language: self.language,
                boards: self.board_sizes(task, &diagrams),
                excerpt: self.lesson.excerpt_of_task(task).map(|quote| quote.excerpt),
                excerpt_use: ExcerptUse::Followed,
            };
            largest = largest.combine(picture.needed_rows(columns), u16::max);
        }
        largest
    }

    /// The picture of the task, with room for what its current page shows.
    fn page_picture<'a>(&self, diagrams: &'a [Vec<Diagram>], views: &[RunView]) -> Picture<'a> {
        let mut boards =
            if self.draws_nodes() { self.board_sizes(self.task_index, diagrams) } else { Vec::new() };
        for (board, view) in boards.iter_mut().zip(views) {
            board.fit_to(&view.diagram, &view.board_state);
            if self.page == Page::Exercise {
                board.fit_deliverable_messages_only(&view.diagram, &view.board_state);
            }
        }

        let excerpt_use = match (self.page, self.task().kind) {
            (Page::Text, TaskKind::Predict) => ExcerptUse::AskedAbout,
            (Page::Exercise, _) => ExcerptUse::Background,
            _ => ExcerptUse::Followed,
        };
        Picture { language: self.language, boards, excerpt: self.excerpt(), excerpt_use }
    }

    /// All diagrams of the current task: one list for the main run, and a second if there is a twin.
    pub fn diagrams(&self) -> Vec<Vec<Diagram>> {
        let mut diagrams = self.still_diagrams(self.task_index);
        // Runs that are compared are not animated.
        if let [only_run] = &mut diagrams[..] {
            only_run.splice(1..1, self.animated_diagrams());
        }
        diagrams
    }

    /// Like [`Runner::diagrams`], without the steps of the animations. A layout does not wait for their replay: a tally
    /// that appears only on the way fits into the lower edge of its card.
    fn still_diagrams(&self, task: usize) -> Vec<Vec<Diagram>> {
        let show = self.lesson.visibility(task);
        let states = self.task_states(task);

        let main_diagrams = states.iter().map(|facts| Diagram::of(facts, show)).collect();
        let twin_diagrams = twin_diagrams(&states, show);
        if twin_diagrams.is_empty() { vec![main_diagrams] } else { vec![main_diagrams, twin_diagrams] }
    }

    /// The state at the start of the task, the state after each beat, and that of the learner's run, if any.
    fn task_states(&self, task: usize) -> Vec<Arc<Facts>> {
        let mut states: Vec<Arc<Facts>> = self.playthrough.played_tasks[task]
            .played_states()
            .map(|played_state| played_state.facts.clone())
            .collect();
        if let Some(turn) = &self.progress[task].turn {
            states.push(turn.facts());
        }
        states
    }

    /// The diagram of each step in the animations of the task's beats.
    fn animated_diagrams(&self) -> Vec<Diagram> {
        let show = self.lesson.visibility(self.task_index);
        let history = self.playthrough.run.history();
        let played = self.played();

        let mut diagrams = Vec::new();
        for (beat, end) in played.after_beats.iter().enumerate() {
            let animation =
                Animation::between(history, played.state_before_beat(beat).moment, end.moment, show);
            for round in animation.waves {
                diagrams.extend(round.steps.into_iter().map(|step| step.diagram));
            }
        }
        diagrams
    }
}

/// The diagram of the twin in each of these states that has one.
fn twin_diagrams(states: &[Arc<Facts>], show: &Visibility) -> Vec<Diagram> {
    let mut diagrams = Vec::new();
    for facts in states {
        if let Some(twin) = &facts.twin {
            diagrams.push(Diagram::of(twin, &show.for_twin(facts, twin)));
        }
    }
    diagrams
}
