//! What the board shows on a page, and in all states of a task.
//!
//! A *board* is the diagram of a run together with its *overview*, which has the table of the nodes' state. A page has
//! one board, or two if the lesson compares its run with a *twin*, which is a second run of the same commands. The
//! [`Parts`] of a page say what its boards include, and compute the overviews: `parts.of` from a state alone, and
//! `parts.at` from a state and the history that led to it.

use super::{Page, Runner};
use crate::diagram::board::BoardState;
use crate::diagram::board::Parts;
use crate::diagram::board::sizes::{BoardSizes, Reserve};
use crate::diagram::trail::shown::TrailRow;
use crate::diagram::{Animation, Diagram};
use crate::history::MomentId;
use crate::i18n::MessageCatalog;
use crate::lesson::format::TaskKind;
use crate::model::Facts;
use std::sync::Arc;

/// The number of events of a long beat that are replayed for the few messages that stay in view.
const MAX_PAST_EVENTS: usize = 32;

/// The diagram and the overview of one run.
#[derive(Clone, Debug)]
pub(crate) struct RunView {
    pub diagram: Diagram,
    pub overview: BoardState,
}

/// The overviews of one run in all states of a task.
struct RunOverviews {
    has_table: bool,
    overviews: Vec<BoardState>,
}

impl Runner {
    /// The parts that the current page shows.
    pub(crate) fn parts(&self) -> Parts {
        Parts { hides_verdicts: self.precedes_answer(), ..self.task_parts() }
    }

    /// Whether the task only shows a history of clients, for which the nodes do not matter.
    pub(crate) fn is_about_timeline(&self) -> bool {
        let task = self.task();
        let has_timeline = task.text.all().any(|(_, prose)| prose.text.has_timeline());
        has_timeline && task.beats.is_empty() && task.kind != TaskKind::Act && !self.is_exam_page()
    }

    /// The parts that the pages of the current task can show.
    fn task_parts(&self) -> Parts {
        let extras = self.lesson.extras(self.task_index);
        let shards = extras.and_then(|extras| extras.shards.as_ref());
        Parts {
            groups: extras.map_or(Vec::new(), |extras| extras.groups.clone()),
            shards: shards
                .map(|shards| if self.page == Page::Text { shards.before() } else { shards.clone() }),
            story: self.lesson.story().cloned(),
            timeouts: self.lesson.shows_timeouts(self.task_index),
            ..Parts::new(self.lesson.show(self.task_index).clone())
        }
    }

    /// Whether a question about the displayed state is open or still to come, which a verdict would give away.
    fn precedes_answer(&self) -> bool {
        match self.task().kind {
            TaskKind::Predict => self.page == Page::Text,
            TaskKind::Act => false,
            TaskKind::Read => {
                // The introduction to a single beat is treated like the beat itself.
                let introduces_single_beat =
                    self.page == Page::Text && self.played().after_beats().len() == 1;
                let checkpoint = if introduces_single_beat { self.played().end() } else { self.checkpoint() };
                self.is_asked_about_next(checkpoint.moment)
            }
        }
    }

    /// Whether a question follows the current task before the run leaves this moment.
    fn is_asked_about_next(&self, moment: MomentId) -> bool {
        let later_tasks =
            self.lesson.tasks.iter().zip(self.playthrough.played_tasks()).skip(self.task_index + 1);
        let mut in_same_state = later_tasks.take_while(|(_, played)| played.begin.moment == moment);
        in_same_state.any(|(task, _)| task.kind == TaskKind::Predict)
    }

    /// The displayed state of the lesson's run and, if there is one, of its twin.
    pub(crate) fn views(&self) -> Vec<RunView> {
        let facts = self.facts();
        let parts = self.parts();
        let (history, moment) = match self.displayed_turn() {
            Some(turn) => (turn.run.history(), turn.run.history().cursor()),
            None => (self.playthrough.run.history(), self.checkpoint().moment),
        };

        // The twin's past is unknown, and both runs must be shown alike.
        let mut overview =
            if facts.twin.is_some() { parts.of(&facts) } else { parts.at(history, moment, &facts) };

        // Highlight what the learner's last move has changed.
        if self.page == Page::Turn
            && let Some(start) = self.moment_before_last_key()
        {
            let (before, _) = history.replay(start);
            let overview_before = parts.at(history, start, &before.facts());
            overview.table.mark_changes(&overview_before.table);
        }

        overview.trail = self.still_trail(&parts);
        let mut views = vec![RunView { diagram: Diagram::of(&facts, &parts.show), overview }];
        if let Some(twin) = &facts.twin {
            let twin_parts = parts_for_twin(&parts, &facts, twin);
            views.push(RunView {
                diagram: Diagram::of(twin, &twin_parts.show),
                overview: twin_parts.of(twin),
            });
        }
        views
    }

    /// The animation of the page, with an overview for its start and for each of its steps.
    pub(crate) fn animation(&self) -> Option<(Animation, Vec<BoardState>)> {
        let range = self.animated_part()?;
        let parts = self.parts();
        let caption = self.caption();
        let revealed = |facts: Facts| self.revealed_chars_of(&caption, &Arc::new(facts));
        let (animation, mut overviews) = parts.animate(range.history, (range.from, range.to), &revealed);

        // Time can pass after the last event, or without any, and the timers show it.
        if parts.timeouts
            && let Some(last) = overviews.last_mut()
        {
            let trail = std::mem::take(&mut last.trail);
            *last = BoardState { trail, ..parts.at(range.history, range.to, &self.checkpoint().facts) };
        }
        Some((animation, overviews))
    }

    /// What each board of the current task needs, given the task's [diagrams](Runner::diagrams).
    pub(super) fn board_sizes<'a>(&self, diagrams: &'a [Vec<Diagram>]) -> Vec<BoardSizes<'a>> {
        let catalog = self.language.catalog();
        // The learner's moves are not known in advance, and cause at least a broadcast and a reply.
        let is_exercise = self.task().kind == TaskKind::Act
            && self.lesson.extras(self.task_index).is_none_or(|extras| extras.mission.is_none());
        let least_lanes =
            if is_exercise { self.lesson.show(self.task_index).nodes.len() as u16 + 1 } else { 0 };

        let mut sizes = Vec::new();
        for (run_diagrams, run) in diagrams.iter().zip(self.overviews_by_run()) {
            sizes.push(
                BoardSizes::new(run.has_table, run_diagrams.iter().collect(), &run.overviews, catalog)
                    .reserving(self.reserve())
                    .for_lesson(least_lanes),
            );
        }
        sizes
    }

    /// The room that the boards of all tasks keep.
    pub(crate) fn reserve(&self) -> Reserve {
        *self.reserve.get_or_init(|| {
            let mut reserve = Reserve::NONE;
            for (index, played) in self.playthrough.played_tasks().iter().enumerate() {
                let parts = Parts::new(self.lesson.show(index).clone());
                // A task usually begins with the picture that the one before it ended with.
                let repeats_picture = index > 0 && self.lesson.tasks[index].show.is_none();
                for checkpoint in played.checkpoints().skip(repeats_picture.into()) {
                    reserve.include(&parts, &checkpoint.facts, self.language.catalog());
                }
            }
            reserve
        })
    }

    /// The messages that have led to a still picture: those of the learner's last move, or on a page with a conclusion
    /// those of the last beat. Two runs that are compared show none, because the twin's past is unknown.
    fn still_trail(&self, parts: &Parts) -> Vec<Arc<TrailRow>> {
        if self.page_event_count() == 0 || self.animated_part().is_some() || self.facts().twin.is_some() {
            return Vec::new();
        }

        if let Some(turn) = self.displayed_turn() {
            let history = turn.run.history();
            let before = self.moment_before_last_key().unwrap_or(history.cursor());
            parts.trail(history, (before, history.cursor()))
        } else {
            let history = self.playthrough.run.history();
            let start = self.played().before(self.task().beats.len() - 1).moment;
            let end = self.checkpoint().moment;

            let (_, events) = history.route(start, end);
            let recent_start = events.iter().rev().nth(MAX_PAST_EVENTS).copied().unwrap_or(start);
            parts.trail(history, (recent_start, end))
        }
    }

    /// The headings of all columns that the tables of the current task have.
    pub(crate) fn headings(&self, catalog: &MessageCatalog) -> Vec<String> {
        let mut headings = Vec::new();
        for run in self.overviews_by_run().into_iter().filter(|run| run.has_table) {
            for BoardState { table, .. } in run.overviews {
                headings.extend(table.columns.iter().map(|column| catalog.format(&column.heading)));
                headings.extend(table.grid.columns.iter().map(|column| catalog.format(&column.heading)));
            }
        }
        headings
    }

    /// For the lesson's run and its twin: whether it has a table, and its overviews in the current task.
    pub(crate) fn task_overviews(&self) -> Vec<(bool, Vec<BoardState>)> {
        self.overviews_by_run().into_iter().map(|run| (run.has_table, run.overviews)).collect()
    }

    /// The overviews of the lesson's run, followed by those of its twin if it has one.
    fn overviews_by_run(&self) -> Vec<RunOverviews> {
        let parts = self.task_parts();
        let history = self.playthrough.run.history();

        let mut main_overviews = Vec::new();
        let mut twin_overviews = Vec::new();
        let mut twin_has_table = None;
        for checkpoint in self.played().checkpoints() {
            main_overviews.push(parts.at(history, checkpoint.moment, &checkpoint.facts));
            if let Some(twin) = &checkpoint.facts.twin {
                let twin_parts = parts_for_twin(&parts, &checkpoint.facts, twin);
                // The first state decides for the whole task.
                twin_has_table.get_or_insert(twin_parts.has_table());
                twin_overviews.push(twin_parts.of(twin));
            }
        }

        main_overviews.extend(self.turn().map(|turn| parts.of(&turn.facts())));

        let mut runs = vec![RunOverviews { has_table: parts.has_table(), overviews: main_overviews }];
        if let Some(has_table) = twin_has_table {
            runs.push(RunOverviews { has_table, overviews: twin_overviews });
        }
        runs
    }
}

/// The parts to show of the twin, which correspond to those of the main run.
fn parts_for_twin(main_parts: &Parts, main: &Facts, twin: &Facts) -> Parts {
    Parts { show: main_parts.show.beside(main, twin), ..main_parts.clone() }
}
