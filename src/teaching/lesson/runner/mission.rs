//! The learner's turn in a [mission](crate::teaching::lesson::mission): its goals, its misses, and the way back to its
//! start.

use super::{Page, Runner};
use crate::model::{Facts, UiText};
use crate::session::Session;
use crate::sim::history::MomentId;
use crate::teaching::lesson::format::{Mission, MissionGoal};
use crate::teaching::lesson::markup::{Block, Span, Style, plain_lines};
use crate::teaching::lesson::mission::MissionProgress;
use crate::util::text_layout::split_at_keys;

impl Runner {
    pub(super) fn mission(&self) -> Option<&Mission> {
        self.lesson.mission(self.task_index)
    }

    /// Whether the page is the learner's turn in a mission.
    pub fn is_mission(&self) -> bool {
        self.page == Page::Exercise && self.mission().is_some()
    }

    pub(crate) fn mission_progress(&self) -> Option<&MissionProgress> {
        self.learner_run()?.attempt.mission.as_ref()
    }

    fn mission_progress_mut(&mut self) -> Option<&mut MissionProgress> {
        self.progress_mut().turn.as_mut()?.attempt.mission.as_mut()
    }

    /// The index of the goal that the learner is working on, or the number of goals once all are reached.
    pub(crate) fn goal_index(&self) -> usize {
        self.mission_progress().map_or(0, MissionProgress::current_goal)
    }

    pub(super) fn current_goal(&self) -> Option<&MissionGoal> {
        self.mission()?.goals.get(self.mission_progress()?.current_goal())
    }

    /// The title of the mission with this index.
    pub(crate) fn mission_title(&self, task: usize) -> Option<String> {
        let facts = &self.playthrough.played_tasks.get(task)?.start_state.facts;
        Some(plain_lines(&self.fill(&self.lesson.mission(task)?.title, facts)).join(" "))
    }

    /// The line that introduces a mission by its title.
    pub(crate) fn mission_heading(&self) -> Option<String> {
        let title = self.mission_title(self.task_index)?;
        Some(self.language.catalog().fill("mission.heading", &[("title", title.into())]))
    }

    /// The text of each goal, and whether it has been reached. `None` outside a mission.
    pub(super) fn mission_goals(&self) -> Option<Vec<(Vec<Block>, bool)>> {
        let is_reached = |goal| self.mission_progress().is_some_and(|progress| progress.is_reached(goal));
        let goals = self.mission()?.goals.iter().enumerate();
        Some(
            goals
                .map(|(index, goal)| (self.fill(&goal.text, self.initial_facts()), is_reached(index)))
                .collect(),
        )
    }

    /// Whether the goals of the mission reopen when the learner goes back.
    pub(crate) fn undo_reopens_goals(&self) -> bool {
        self.mission().is_some_and(|mission| mission.undo_reopens_goals)
    }

    /// Whether going back leaves all goals reached that are reached now.
    pub(crate) fn undo_keeps_reached_goals(&self) -> bool {
        self.current_goal().is_some_and(|goal| goal.keeps_earlier_goals)
    }

    /// Why the learner should go back from this state of their run in a mission, if they should.
    pub fn why_mission_is_lost(&self, facts: &Facts) -> Option<String> {
        let progress = self.mission_progress()?;
        let miss = progress.met_losing_condition(facts)?;
        if progress.is_past_ending() {
            let key = if progress.has_autoplayed_ending {
                "mission.one-ending-played"
            } else {
                "mission.one-ending"
            };
            return Some(self.language.catalog().get(key).into());
        }
        if miss.why.is_empty() {
            return Some(self.language.catalog().get("mission.passed").into());
        }
        Some(plain_lines(&self.fill(&miss.why, self.initial_facts())).join(" "))
    }

    /// Notes the first step of a move that synod has played for the learner.
    pub(crate) fn record_autoplayed_move(&mut self, moment: MomentId) {
        if let Some(progress) = self.mission_progress_mut() {
            progress.autoplayed_moves.push(moment);
        }
    }

    /// Whether such a move has led to an ending, so that the win earns no credit.
    pub(crate) fn has_autoplayed_ending(&self) -> bool {
        self.mission_progress().is_some_and(|progress| progress.has_autoplayed_ending)
    }

    /// Whether the page is a mission that is won, but earns no credit.
    pub(crate) fn is_won_without_credit(&self) -> bool {
        self.is_mission() && self.is_solved() && self.has_autoplayed_ending()
    }

    /// Says so on the mission's page, where every goal is ticked off.
    pub(super) fn played_win_notice(&self) -> Vec<Block> {
        let parts = split_at_keys(self.language.catalog().get("mission.solved-played"));
        let spans = parts.map(|(words, is_key_name)| Span {
            text: words.into(),
            style: Style { is_key_name, ..Style::default() },
        });
        vec![Block::of_spans(spans.collect())]
    }

    /// Whether a win from this run would earn no credit.
    pub(crate) fn would_win_without_credit(&self, run: &Session) -> bool {
        self.has_autoplayed_ending()
            || self.mission_progress().is_some_and(|progress| progress.has_autoplayed_move(run))
    }

    /// If a win from this run would earn no credit, says why, and how to get the credit back.
    pub(crate) fn no_credit_notice(&self, run: &Session) -> Option<UiText> {
        let [on_screen, in_plain_text] = if self.rewind_clears_autoplay(run) {
            ["mission.played-ending-at-start", "mission.played-ending-at-start-plain"]
        } else if self.has_autoplayed_ending() {
            ["mission.played-ending", "mission.played-ending-plain"]
        } else {
            ["mission.played-move", "mission.played-move-plain"]
        };
        let key = if self.is_in_tui { on_screen } else { in_plain_text };
        self.would_win_without_credit(run).then(|| key.into())
    }

    /// Says what is left after starting afresh.
    pub(crate) fn fresh_start_notice(&self) -> UiText {
        UiText::plain(if self.goals_reached() > 0 { "mission.afresh-kept" } else { "mission.afresh" })
    }

    /// Whether rewinding this run gives up the autoplayed endings. It keeps them in the middle of a run, where the
    /// learner rewinds for the other ending.
    pub(crate) fn rewind_clears_autoplay(&self, run: &Session) -> bool {
        let Some(progress) = self.mission_progress() else { return false };
        progress.has_autoplayed_ending && (progress.is_solved() || run.history().cursor() == progress.start)
    }

    /// Gives the learner a new run from the start of the mission.
    pub(crate) fn rewind_mission(&mut self, starts_afresh: bool) {
        self.progress_mut().mission_hints.forget_suggested_moves();
        if starts_afresh {
            return self.start_mission_afresh();
        }

        let Some(progress) = self.mission_progress_mut() else { return };
        progress.rewind();
        self.take_back_run(self.playthrough.run.copy_until(self.played().start_state.moment));
    }
}
