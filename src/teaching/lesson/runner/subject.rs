//! Which events and messages a page is about.
//!
//! Its trail has the events of its task, and those of the page itself are bright. If the task has a `start`, the trail
//! begins with the last timeout, request or crash among those commands. The earlier ones only set the scene.

use super::{Page, Runner};
use crate::diagram::animation::{first_shown_moment, start_of_last_activity};
use crate::diagram::board::filter::RelevantMessages;
use crate::diagram::board::past::TrailSpan;
use crate::model::{Event, MessageId};
use crate::sim::history::{History, MomentId};

/// The way of the lesson's run, or of its twin, through the current task.
pub(super) struct TaskPath<'a> {
    pub history: &'a History,
    /// The moment before the task's `start` commands.
    pub before_setup: MomentId,
    /// The moment of the first page, and the one after each beat.
    pub page_moments: Vec<MomentId>,
}

impl TaskPath<'_> {
    /// Whether a command has fired a timer by the end of so many beats. During `run`, a twin follows its own timers.
    pub fn has_forced_timeout(&self, beats: usize) -> bool {
        let path = self.history.path(self.page_moments[beats]);
        let mut moments = path.into_iter().filter_map(|id| self.history.moment(id));
        moments.any(|moment| matches!(moment.event, Event::Timeout(..)) && !moment.is_scheduled)
    }
}

/// The messages that are delivered or dropped on the way through these moments. After a jump back, their numbers would
/// mean other messages.
fn messages_along(history: &History, stops: &[MomentId]) -> Vec<MessageId> {
    let mut messages = Vec::new();
    for &[from, to] in stops.array_windows().take_while(|&&[from, to]| history.is_ancestor(from, to)) {
        let (_, moments) = history.path_between(from, to);
        messages.extend(moments.into_iter().filter_map(|moment| history.moment(moment)?.event.message()));
    }
    messages.sort_unstable();
    messages
}

impl Runner {
    pub(super) fn main_path(&self) -> TaskPath<'_> {
        let playthrough = &self.playthrough;
        let before_setup = match self.task_index.checked_sub(1) {
            Some(previous) => playthrough.played_tasks[previous].end_state().moment,
            None => playthrough.start_state.as_ref().map_or(0, |begin| begin.moment),
        };
        let page_moments = self.played().played_states().map(|played_state| played_state.moment).collect();
        TaskPath { history: playthrough.run.history(), before_setup, page_moments }
    }

    pub(super) fn twin_path(&self) -> Option<TaskPath<'_>> {
        let (history, played) = self.playthrough.twin_in(self.task_index)?;
        Some(TaskPath {
            history,
            before_setup: played.before_setup,
            page_moments: played.page_moments.clone(),
        })
    }

    /// The number of beats that have led to the current page.
    pub(super) fn beats_done(&self) -> usize {
        match self.page {
            Page::Text | Page::Exercise => 0,
            Page::Animation { beat } => (beat + 1).min(self.played().after_beats.len()),
            Page::Answer | Page::Exam | Page::End => self.played().after_beats.len(),
        }
    }

    /// The trail and the messages in flight of a page that shows the lesson's own run or its twin.
    pub(super) fn subject_in(&self, path: &TaskPath<'_>) -> (TrailSpan, RelevantMessages) {
        let history = path.history;
        let beats_done = self.beats_done();
        let begin = path.page_moments[0];
        let earlier_rows =
            self.lesson.picture_specs(self.task_index).find_map(|spec| spec.earlier_trail_rows);

        let shows_start =
            earlier_rows.is_none() && !self.lesson.tasks[self.task_index].setup_commands.is_empty();
        let mut origin =
            if shows_start { start_of_last_activity(history, path.before_setup, begin) } else { begin };
        let mut before_beats = begin;
        let mut before_last_beat = begin;
        for &[from, to] in path.page_moments[..=beats_done].array_windows() {
            before_last_beat = first_shown_moment(history, from, to);
            let has_gone_back = before_last_beat != from;
            if has_gone_back {
                origin = before_last_beat;
                before_beats = before_last_beat;
            }
        }

        let recent_after = match self.page {
            _ if earlier_rows.is_some_and(|rows| rows > 0) => 0,
            Page::Text => origin,
            Page::Animation { .. } => before_last_beat,
            Page::Exercise | Page::Answer | Page::Exam | Page::End => before_beats,
        };
        let span = TrailSpan {
            after_step: history.depth(origin),
            earlier_rows: earlier_rows.unwrap_or(0),
            recent_after_step: history.depth(recent_after),
            draws_every_step: false,
        };

        // Without beats, only the `start` can tell which messages the text is about.
        let sent_after = if self.task().beats.is_empty() { origin } else { before_last_beat };
        let used_by_task =
            messages_along(history, &[&[before_last_beat], &path.page_moments[beats_done..]].concat());
        (span, RelevantMessages { sent_after_step: history.depth(sent_after), used_by_task })
    }
}
