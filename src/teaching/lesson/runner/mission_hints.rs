//! The hints of a mission. Each [written hint that fits](Runner::fitting_hints) is shown once, and on a screen the last
//! one again after a move. After those, and while the goal is missed, a hint names the next move of a [`WinningScript`], or
//! the earlier state in which that begins. Once a move was offered for a goal, its written hints may be outdated, and are
//! held back until the learner rewinds.
//!
//! The way is kept while the learner follows it. Each move shortens it, so the hints cannot lead in a circle.
//! The learner's run may be lent to the lab, so the methods take it as an argument.

use super::Runner;
use crate::model::{Event, Facts, NodeFacts, UiText};
use crate::session::Session;
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::format::MissionGoal;
use crate::teaching::lesson::markup::Block;
pub(crate) use crate::teaching::lesson::mission::solver::Suggestion;
use crate::teaching::lesson::mission::solver::{self, WinningScript};
use std::collections::{BTreeMap, BTreeSet};

#[derive(Debug, Default)]
pub(super) struct MissionHints {
    /// How many written hints were shown, by the index of their goal.
    shown: BTreeMap<usize, usize>,
    /// The step at which the last of them was shown.
    shown_at: Option<MomentId>,
    /// The indexes of the goals for which a move was offered.
    offered: BTreeSet<usize>,
    way: Option<WinningScript>,
    /// Whether the last search found no way, not even from the start. The written hints are then all that there is.
    has_search_failed: bool,
}

impl MissionHints {
    /// Drops the way, which a new run could not follow, and lets the written hints be shown again.
    pub fn forget_suggested_moves(&mut self) {
        self.way = None;
        self.offered.clear();
    }
}

impl Runner {
    fn hints_of(&self, goal: &MissionGoal) -> Vec<Vec<Block>> {
        let hints = goal.hints.get(self.language).into_iter().flatten();
        hints.map(|hint| self.fill_prose(hint, self.initial_facts())).collect()
    }

    /// The hints of all goals. `None` outside a mission.
    pub(super) fn mission_hints(&self) -> Option<Vec<Vec<Block>>> {
        Some(self.mission()?.goals.iter().flat_map(|goal| self.hints_of(goal)).collect())
    }

    fn shown_goal_hints(&self) -> usize {
        self.progress().mission_hints.shown.get(&self.goal_index()).copied().unwrap_or(0)
    }

    /// The written hints of the current goal, unless they would mislead in this state of the run.
    fn fitting_goal_hints(&self, run: &Session) -> Vec<Vec<Block>> {
        let (Some(goal), Some(progress)) = (self.current_goal(), self.mission_progress()) else {
            return Vec::new();
        };
        let hints = &self.progress().mission_hints;
        let facts = run.facts();

        let needs_way = progress.met_losing_condition(&facts).is_some() && !hints.has_search_failed;
        let had_offer = hints.offered.contains(&self.goal_index());
        if needs_way || had_offer || self.follows_winning_script(run) {
            return Vec::new();
        }

        let prefers_search = progress.has_moved_for_current_goal(facts.step) && !hints.has_search_failed;
        self.fitting_hints(self.hints_of(goal), prefers_search)
    }

    /// Whether the next hint is a written one.
    pub(crate) fn has_written_hint_left(&self, run: &Session) -> bool {
        self.can_repeat_goal_hint(run) || self.shown_goal_hints() < self.fitting_goal_hints(run).len()
    }

    fn can_repeat_goal_hint(&self, run: &Session) -> bool {
        let has_moved = self.progress().mission_hints.shown_at != Some(run.history().cursor());
        self.is_in_tui && has_moved && self.current_written_hint(run).is_some()
    }

    /// Repeats the last written hint for the current goal, or moves on to the next one. `lent_run` is the learner's
    /// run, if the lab has it.
    pub(crate) fn advance_written_hint(&mut self, lent_run: Option<&Session>) {
        let Some(run) = lent_run.or(self.learner_run().map(|turn| &turn.run)) else { return };
        let (is_repeated, step) = (self.can_repeat_goal_hint(run), run.history().cursor());
        self.progress_mut().mission_hints.shown_at = Some(step);

        if !is_repeated {
            let goal = self.goal_index();
            *self.progress_mut().mission_hints.shown.entry(goal).or_default() += 1;
            self.record_hint_shown();
        }
    }

    /// The written hint that was asked for last.
    pub(crate) fn current_written_hint(&self, run: &Session) -> Option<Vec<Block>> {
        self.fitting_goal_hints(run).into_iter().nth(self.shown_goal_hints().checked_sub(1)?)
    }

    /// Lets the written hints of the current goal be shown again.
    pub(crate) fn restart_written_hints(&mut self) {
        let goal = self.goal_index();
        self.progress_mut().mission_hints.shown.remove(&goal);
    }

    fn next_move_of_way(&self, run: &Session) -> Option<Suggestion> {
        self.progress().mission_hints.way.as_ref()?.next_move(run.history(), self.mission_progress()?)
    }

    /// Whether the run is on the kept way, so that a hint needs no search.
    pub(crate) fn follows_winning_script(&self, run: &Session) -> bool {
        self.next_move_of_way(run).is_some()
    }

    /// The search for a way, whose result is for [`Runner::set_winning_script`]. `None` outside a mission.
    pub(crate) fn search_winning_script(
        &self,
        run: &Session,
    ) -> Option<impl Future<Output = Option<WinningScript>> + use<>> {
        let progress = self.mission_progress()?;
        let new_run = self.playthrough.run.copy_until(self.played().start_state.moment);
        Some(solver::find_winning_script(self.task(), new_run, run, progress))
    }

    pub(crate) fn set_winning_script(&mut self, way: Option<WinningScript>) {
        let hints = &mut self.progress_mut().mission_hints;
        if way.is_none() {
            hints.forget_suggested_moves();
        }
        hints.has_search_failed = way.is_none();
        hints.way = way;
    }

    /// Continues the way with these arrivals in place of its own, if it still wins then. Returns whether it does. Unless
    /// they leave no message that can arrive, they must win by themselves.
    pub(crate) fn adopt_delivery_order(&mut self, run: &Session, arrivals: &[Event], are_all: bool) -> bool {
        let (Some(way), Some(progress)) = (&self.progress().mission_hints.way, self.mission_progress())
        else {
            return false;
        };
        let deliveries = ScriptCommand::AtEachNode(arrivals.to_vec());
        let Some(way) = way.with_next_command(deliveries, are_all, run, progress) else { return false };
        self.set_winning_script(Some(way));
        true
    }

    /// A variant of the kept way whose next request has this value, if a log already holds its own. A second entry with
    /// the same value would look like the first. `None` if there is no need, or if the variant does not win.
    pub(crate) fn winning_script_with_value(&self, run: &Session, new_value: &str) -> Option<WinningScript> {
        let Suggestion::Move(Event::Request(node, value)) = self.next_move_of_way(run)? else { return None };
        if !is_in_any_log(value.as_str(), &run.facts()) {
            return None;
        }

        let way = self.progress().mission_hints.way.as_ref()?;
        let request = Event::Request(node, new_value.into());
        let keeps_rest = true;
        way.with_next_command(request.into(), keeps_rest, run, self.mission_progress()?)
    }

    /// What to do next, on a way that the run follows or that has just been found for it.
    pub(crate) fn suggested_move(&self, run: &Session) -> Option<Suggestion> {
        let way = self.progress().mission_hints.way.as_ref()?;
        Some(self.next_move_of_way(run).unwrap_or(Suggestion::GoBack(way.from)))
    }

    /// The text of an offer, with a preface if it does not serve the goal on the screen.
    pub(crate) fn suggestion_text(&self, offer: &UiText) -> String {
        let catalog = self.language.catalog();
        match (&self.progress().mission_hints.way, self.mission_progress()) {
            (Some(way), Some(progress)) if way.is_for_other_ending(progress) => {
                catalog.fill("mission.for-other-ending", &[("text", offer.clone().into())])
            }
            _ => catalog.format(offer),
        }
    }

    /// Holds back the written hints of a goal once a move is offered for it.
    pub(crate) fn record_suggestion(&mut self, suggestion: &Suggestion) {
        if !matches!(suggestion, Suggestion::GoBack(_)) {
            let goal = self.goal_index();
            self.progress_mut().mission_hints.offered.insert(goal);
        }
    }
}

fn is_in_any_log(value: &str, facts: &Facts) -> bool {
    let mut entries = facts.nodes.iter().filter_map(NodeFacts::log).flat_map(|log| log.entries());
    entries.any(|(_, entry)| entry.command_text() == Some(value))
}
