//! What the board shows on a page, and in all states of a task.
//!
//! A *board* is the diagram of a run together with its *overview*, which has the table of the nodes' state. A page has
//! one board, or two if the lesson compares its run with a *twin*, which is a second run of the same commands. The
//! [`ShownParts`] of a page say what its boards include, and compute the overviews: `parts.of` from a state alone, and
//! `parts.at` from a state and the history that led to it.

use super::subject::TaskPath;
use super::{Page, Runner};
use crate::diagram::board::BoardState;
use crate::diagram::board::ShownParts;
use crate::diagram::board::filter::{PictureFilter, PicturePart, RelevantMessages};
use crate::diagram::board::labels::CardLabel;
use crate::diagram::board::past::TrailSpan;
use crate::diagram::board::sizes::{BoardSizes, ReservedRows};
use crate::diagram::board::{COLUMNS_NOT_ON_CARDS, StateStyle};
use crate::diagram::{Animation, Diagram};
use crate::i18n::MessageCatalog;
use crate::model::Facts;
use crate::session::compare::text::differ_in_timer_bugs;
use crate::sim::history::MomentId;
use crate::teaching::lesson::article::Excerpt;
use crate::teaching::lesson::format::TaskKind;
use std::sync::Arc;

/// The diagram and the overview of one run.
#[derive(Clone, Debug)]
pub struct RunView {
    pub diagram: Diagram,
    pub board_state: BoardState,
}

/// The overviews of one run in all states of a task.
struct RunOverviews {
    has_table: bool,
    overviews: Vec<BoardState>,
}

impl Runner {
    /// The parts that the current page shows of the lesson's run, or of the learner's.
    pub(crate) fn shown_parts(&self) -> ShownParts {
        let mut parts = self.page_parts(self.task_parts(self.task_index), &self.main_path());
        let Some(turn) = self.displayed_turn() else { return parts };

        let history = turn.run.history();
        let recent_after_step = history.depth(self.moment_before_last_key().unwrap_or(history.cursor()));
        let is_untouched = turn.attempt.event_count() == 0;
        if !is_untouched {
            let draws_every_step = !self.lesson.is_mission(self.task_index);
            parts.trail_span = TrailSpan {
                after_step: self.initial_facts().step,
                recent_after_step,
                draws_every_step,
                ..parts.trail_span
            };
        }

        if self.page == Page::Exercise {
            // The learner must see every message that can be chosen.
            parts.filter.relevant_messages = None;
            parts.filter.hidden.retain(|part| {
                !matches!(
                    part,
                    PicturePart::InFlight | PicturePart::Heartbeats | PicturePart::MessagesOfKind(_)
                )
            });
        } else if let Some(own) = &mut parts.filter.relevant_messages {
            *own = RelevantMessages { sent_after_step: recent_after_step, used_by_task: Vec::new() };
        }
        parts
    }

    /// Narrows the parts of a task to its current page.
    fn page_parts(&self, mut parts: ShownParts, path: &TaskPath<'_>) -> ShownParts {
        let (trail_span, own_messages) = self.subject_in(path);
        parts.filter.relevant_messages = self.lesson.hides_unrelated_parts.then_some(own_messages);
        ShownParts { hides_verdicts: self.precedes_answer(), trail_span, ..parts }
    }

    /// Whether the page draws the nodes, or a chart or shards in their place.
    pub(crate) fn draws_nodes(&self) -> bool {
        if self.is_past_tasks() && self.lesson.hides_unrelated_parts {
            return false;
        }
        let is_needed = self.task().kind == TaskKind::Exercise || self.facts().shown_measurement.is_some();
        is_needed || !(self.hides(PicturePart::Cluster, self.task_index) || self.is_about_timeline())
    }

    pub(super) fn hides(&self, part: PicturePart, task: usize) -> bool {
        self.lesson.picture_specs(task).any(|spec| spec.hidden.contains(&part))
    }

    /// Whether the page shows what a secret bug has done, but not the moves that the learner is about to look for.
    pub(crate) fn hides_secret_moves(&self) -> bool {
        let has_no_trail =
            self.lesson.picture_specs(self.task_index).find_map(|spec| spec.earlier_trail_rows) == Some(0);
        let precedes_exercise =
            self.lesson.tasks.get(self.task_index + 1).is_some_and(|next| next.kind == TaskKind::Exercise);
        self.page == Page::Text && has_no_trail && precedes_exercise && self.facts().config.hides_bugs
    }

    /// The tutorial excerpt on the page.
    pub(crate) fn excerpt(&self) -> Option<&'static Excerpt> {
        let is_over = self.is_past_tasks() && self.lesson.hides_unrelated_parts;
        self.lesson
            .excerpt_of_task(self.task_index)
            .filter(|_| !is_over && !self.is_about_timeline())
            .map(|quote| quote.excerpt)
    }

    /// Whether the task only shows a history of clients, for which the nodes do not matter.
    fn is_about_timeline(&self) -> bool {
        let task = self.task();
        let has_timeline = task.text.all().any(|(_, prose)| prose.text.has_timeline());
        has_timeline && task.beats.is_empty() && task.kind != TaskKind::Exercise && !self.is_exam_page()
    }

    /// The parts that the pages of a task can show.
    fn task_parts(&self, task: usize) -> ShownParts {
        let shards = self.lesson.tasks[task].shards.as_ref();

        let mut filter = PictureFilter::default();
        for spec in self.lesson.picture_specs(task) {
            filter.hidden.extend(&spec.hidden);
            filter.always_shown_in_flight.extend(&spec.always_shown_in_flight);
            filter.fields_in_labels.extend(&spec.fields_in_labels);
        }

        ShownParts {
            groups: self.lesson.tasks[task].node_groups.clone(),
            shards: shards
                .map(|shards| if self.page == Page::Text { shards.before_change() } else { shards.clone() }),
            story: self.lesson.story.clone(),
            shows_timers: self.lesson.tasks[task].shows_timeouts,
            allows_lab_style: self.lesson.hides_unrelated_parts,
            filter,
            card_labels: self.labels(task).filter(|label| !label.is_for_twin).collect(),
            ..ShownParts::new(self.lesson.visibility(task).clone())
        }
    }

    /// The parts to show of the twin, which correspond to those of the main run.
    fn twin_parts(&self, task: usize, main: &Facts, twin: &Facts) -> ShownParts {
        let parts = self.task_parts(task);
        let card_labels = self.labels(task).filter(|label| label.is_for_twin).collect();
        ShownParts { visibility: parts.visibility.for_twin(main, twin), card_labels, ..parts }
    }

    fn labels(&self, task: usize) -> impl Iterator<Item = Arc<CardLabel>> {
        self.lesson.picture_specs(task).flat_map(|spec| spec.card_labels.iter().cloned())
    }

    /// Whether a question about the displayed state is open or still to come, which a verdict would give away.
    fn precedes_answer(&self) -> bool {
        match self.task().kind {
            TaskKind::Predict => self.page == Page::Text,
            TaskKind::Exercise => false,
            TaskKind::Read => {
                // The introduction to a single beat is treated like the beat itself.
                let introduces_single_beat = self.page == Page::Text && self.played().after_beats.len() == 1;
                let played_state =
                    if introduces_single_beat { self.played().end_state() } else { self.played_state() };
                self.is_asked_about_next(played_state.moment)
            }
        }
    }

    /// Whether a question follows the current task before the run leaves this moment.
    fn is_asked_about_next(&self, moment: MomentId) -> bool {
        let later_tasks =
            self.lesson.tasks.iter().zip(&self.playthrough.played_tasks).skip(self.task_index + 1);
        let mut in_same_state = later_tasks.take_while(|(_, played)| played.start_state.moment == moment);
        in_same_state.any(|(task, _)| task.kind == TaskKind::Predict)
    }

    /// The displayed state of the lesson's run and, if there is one, of its twin.
    pub(crate) fn run_views(&self) -> Vec<RunView> {
        let facts = self.facts();
        let parts = self.shown_parts();
        let (history, moment) = match self.displayed_turn() {
            Some(turn) => (turn.run.history(), turn.run.history().cursor()),
            None => (self.playthrough.run.history(), self.played_state().moment),
        };

        let mut overview = parts.board_state_with_trail(history, moment, &facts);

        if let Some(start) = self.start_of_last_change().filter(|start| history.is_ancestor(*start, moment)) {
            let (before, _) = history.replay(start);
            let overview_before = parts.board_state_at(history, start, &before.facts());
            overview.table.mark_changes(&overview_before.table);
        }

        self.run_views_with(overview)
    }

    /// The [views](Runner::run_views), given the overview of the lesson's run.
    pub(crate) fn run_views_with(&self, overview: BoardState) -> Vec<RunView> {
        let facts = self.facts();
        let diagram = Diagram::of(&facts, self.lesson.visibility(self.task_index));
        let mut views = vec![RunView { diagram, board_state: overview }];
        if let (Some(twin), Some(path)) = (&facts.twin, self.twin_path()) {
            let parts = self.page_parts(self.twin_parts(self.task_index, &facts, twin), &path);
            let mut overview =
                parts.board_state_with_trail(path.history, path.page_moments[self.beats_done()], twin);
            overview.notes.is_timer_bug_masked =
                differ_in_timer_bugs(&facts, twin) && path.has_forced_timeout(self.beats_done());
            overview.table.share_timer_scale(&mut views[0].board_state.table);
            views.push(RunView { diagram: Diagram::of(twin, &parts.visibility), board_state: overview });
        }
        views
    }

    /// The moment before the learner's last move or, on a page with a conclusion, before the last beat.
    fn start_of_last_change(&self) -> Option<MomentId> {
        match self.page {
            Page::Exercise => self.moment_before_last_key(),
            Page::Answer if self.displayed_turn().is_none() && self.facts().twin.is_none() => {
                Some(self.played().state_before_beat(self.beats_done().checked_sub(1)?).moment)
            }
            Page::Text | Page::Animation { .. } | Page::Answer | Page::Exam | Page::End => None,
        }
    }

    /// The animation of the page, with an overview for its start and for each of its steps.
    pub(crate) fn animation(&self) -> Option<(Animation, Vec<BoardState>)> {
        let range = self.animation_range().filter(|_| self.draws_nodes())?;
        let parts = self.shown_parts();
        let caption = self.caption();
        let revealed = |facts: Facts| self.revealed_chars_of(&caption, &facts);
        let (animation, mut overviews) = parts.animate(range.history, (range.from, range.to), &revealed);

        // Time can pass after the last event, or without any, and the timers show it.
        if parts.shows_timers
            && let Some(last) = overviews.last_mut()
        {
            let trail = std::mem::take(&mut last.trail);
            *last = BoardState {
                trail,
                ..parts.board_state_at(range.history, range.to, &self.played_state().facts)
            };
        }
        Some((animation, overviews))
    }

    /// What each board of a task needs, given the task's [diagrams](Runner::diagrams).
    pub(super) fn board_sizes<'a>(&self, task: usize, diagrams: &'a [Vec<Diagram>]) -> Vec<BoardSizes<'a>> {
        let catalog = self.language.catalog();
        let mut sizes = Vec::new();
        for (run_diagrams, run) in diagrams.iter().zip(self.overviews_by_run(task)) {
            sizes.push(
                BoardSizes::new(run.has_table, run_diagrams.iter().collect(), &run.overviews, catalog)
                    .with_reserved_rows(self.reserved_rows()),
            );
        }
        sizes
    }

    /// The room that the boards of all tasks keep.
    pub(crate) fn reserved_rows(&self) -> ReservedRows {
        *self.reserve.get_or_init(|| {
            let mut reserve = ReservedRows::NONE;
            for (index, played) in self.playthrough.played_tasks.iter().enumerate() {
                let parts = self.task_parts(index);
                // A task usually begins with the picture that the one before it ended with.
                let repeats_picture = index > 0 && self.lesson.tasks[index].visibility.is_none();
                for played_state in played.played_states().skip(repeats_picture.into()) {
                    reserve.grow_to_fit(&parts, &played_state.facts, self.language.catalog());
                }
            }
            reserve
        })
    }

    /// The headings of all columns that the tables of the current task have.
    pub(crate) fn table_headings(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut headings = Vec::new();
        for run in self.overviews_by_run(self.task_index).into_iter().filter(|run| run.has_table) {
            for BoardState { table, state_style, .. } in
                run.overviews.into_iter().filter(|state| state.state_style != StateStyle::CardsAndBallotBands)
            {
                let columns = table.columns.iter().filter(|column| {
                    state_style == StateStyle::Table || COLUMNS_NOT_ON_CARDS.contains(&column.id)
                });
                headings.extend(columns.map(|column| catalog.format(&column.heading)));
                headings.extend(table.grid.columns.iter().map(|column| catalog.format(&column.heading)));
            }
        }
        headings
    }

    /// For the lesson's run and its twin: whether it has a table, and its overviews in the current task.
    pub(crate) fn task_board_states(&self) -> Vec<(bool, Vec<BoardState>)> {
        self.overviews_by_run(self.task_index).into_iter().map(|run| (run.has_table, run.overviews)).collect()
    }

    /// The overviews of the lesson's run, followed by those of its twin if it has one.
    fn overviews_by_run(&self, task: usize) -> Vec<RunOverviews> {
        let parts = self.task_parts(task);
        let history = self.playthrough.run.history();

        let mut main_overviews = Vec::new();
        let mut twin_overviews = Vec::new();
        let mut twin_has_table = None;
        for played_state in self.playthrough.played_tasks[task].played_states() {
            main_overviews.push(parts.board_state_at(history, played_state.moment, &played_state.facts));
            if let Some(twin) = &played_state.facts.twin {
                let twin_parts = self.twin_parts(task, &played_state.facts, twin);
                // The first state decides for the whole task.
                twin_has_table.get_or_insert(twin_parts.has_table());
                twin_overviews.push(twin_parts.board_state(twin));
            }
        }

        main_overviews.extend(self.progress[task].turn.as_ref().map(|turn| parts.board_state(&turn.facts())));

        let mut runs = vec![RunOverviews { has_table: parts.has_table(), overviews: main_overviews }];
        if let Some(has_table) = twin_has_table {
            runs.push(RunOverviews { has_table, overviews: twin_overviews });
        }
        runs
    }
}
