//! Moves through a run phase by phase, and opens prepared situations.
//!
//! A *phase* is a group of steps that belong together, such as all votes of an election. A *situation* is a prepared
//! run, such as a split vote. A *moment* is the id of a step in the history.

use super::captions::Captions;
use super::playback::motion::Motion;
use super::{Lab, Notice};
use crate::account::Explanation;
use crate::history::MomentId;
use crate::model::{Event, UiText};
use crate::session::Stop;
use crate::session::phase::Plan;
use crate::session::situations::Situation;
use crate::sim::Step;
use crate::sim::script::ScriptCommand;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A phase that `→` has played.
#[derive(Debug)]
pub struct PlayedPhase {
    /// The step at which the key was pressed. Heartbeats may lie between that step and the phase.
    pub from: MomentId,
    /// The steps of the phase.
    pub steps: Vec<Step>,
    pub(crate) explanation: Option<Explanation>,
}

/// The prepared situation that this run shows.
#[derive(Clone, Copy, Debug)]
pub struct OpenSituation {
    pub name: &'static str,
    /// The step at which the learner joins the run.
    pub start: MomentId,
    /// The last step of the situation's script.
    pub end: MomentId,
}

/// How the user has moved through the run, so that going back can retrace it.
#[derive(Debug, Default)]
pub struct Phases {
    /// The phases that were played, by the moment at which each ends.
    pub played: BTreeMap<MomentId, PlayedPhase>,
    /// Whether the user came here by phase, so that the explanation covers the whole phase.
    pub is_stepping: bool,
    pub situation: Option<OpenSituation>,
    pub(crate) captions: Option<Arc<Captions>>,
}

impl Lab {
    /// The phase that the explanation is about, unless it is about the last step alone.
    pub fn explained_phase(&self) -> Option<&PlayedPhase> {
        if !self.phases.is_stepping {
            return None;
        }
        self.phases.played.get(&self.cache.moment).filter(|phase| phase.steps.len() > 1)
    }

    /// The introduction to a prepared situation, at its start.
    pub fn introduction(&self) -> Option<UiText> {
        let situation =
            self.phases.situation.as_ref().filter(|situation| situation.start == self.cache.moment)?;
        Some(UiText::plain(format!("situation.{}-start", situation.name)))
    }

    /// The conclusion of a prepared situation, at its end.
    pub(super) fn conclusion(&self) -> Option<UiText> {
        let situation =
            self.phases.situation.as_ref().filter(|situation| situation.end == self.cache.moment)?;
        Some(UiText::plain(format!("situation.{}-end", situation.name)))
    }

    /// Plays the next phase that a learner would notice. If there is none, says why.
    pub fn play_phase(&mut self) {
        if let Some(advice) = self.violation_advice() {
            self.notice = Some(Notice::Info(advice));
            return;
        }
        if !self.is_replaying() {
            self.follow_script_after(self.cache.moment);
        }

        // A refresh replaces these, so they are saved first.
        let from = self.cache.moment;
        let was_stepping = self.phases.is_stepping;

        let mut plan = self.session.plan_phase(self.steps_in_caption());
        let result = self.apply_plan(&plan);
        self.clock.playing = false;
        self.clock.motion = Motion::default();
        self.selection.event = None;
        let table_before = self.cache.overview.table.clone();
        self.refresh();
        if !plan.steps.is_empty() {
            Arc::make_mut(&mut self.cache.overview).table.mark_changes(&table_before);
        }
        if let Err(stop) = result {
            return self.refuse(stop);
        }

        // The plan may begin with heartbeats, which are not part of the phase.
        let phase_start = plan.phase;
        let steps = match phase_start {
            Some(index) => plan.steps.split_off(index),
            // The cluster has just come to rest, and a notice would cover the hint.
            None if !plan.steps.is_empty() && self.tour_hint().is_some() => Vec::new(),
            None if !plan.steps.is_empty() && self.caption().is_some() => Vec::new(),
            None => self.continue_idle_cluster(),
        };

        if steps.is_empty() && !plan.steps.is_empty() {
            self.explain_last_arrivals(plan.steps.len());
        }
        if self.caption().is_some() && self.cache.moment != from {
            // Advice would cover the caption, and would lead away from the script.
            self.notice = None;
        } else if self.notice.is_none() {
            self.notice = self.stall_after(&steps).or_else(|| self.overtaken_by(&steps).map(Notice::Info));
        }

        if self.cache.moment == from {
            self.phases.is_stepping = was_stepping;
        } else {
            self.remember_phase(from, steps);
        }
    }

    /// The deliveries of the selected message's phase.
    pub(super) fn phase_deliveries(&self) -> Vec<Event> {
        self.session.phase_deliveries(self.selected_message().map(|flight| flight.message().id()))
    }

    /// Plays a phase of an exercise as the learner's own moves, up to the one that solves it.
    pub(super) fn deliver_phase(&mut self) {
        let from = self.cache.moment;
        let mut steps = Vec::new();
        for delivery in self.phase_deliveries() {
            self.run(delivery.into());
            steps.extend(self.session.history().last().map(|step| Step::clone(step)));

            let open_task = self.mode.task().filter(|_| !self.is_task_solved());
            if open_task.is_some_and(|task| task.lesson.tasks[task.index].is_solved_in(&self.facts)) {
                break;
            }
        }
        self.remember_phase(from, steps);
    }

    /// Explains the steps that have just been played as one phase. Going back by phase returns to `from`.
    pub(super) fn remember_phase(&mut self, from: MomentId, steps: Vec<Step>) {
        let steps = [self.interrupted_part(from, &steps), &steps[..]].concat();
        let explanation = Explanation::of_last_steps(self.session.history(), steps.len());
        if !steps.is_empty() {
            self.show_explanation(explanation.clone());
        }
        self.phases.played.insert(self.cache.moment, PlayedPhase { from, steps, explanation });
        self.phases.is_stepping = true;
    }

    /// If these steps only finish a phase that a violation has stopped at `from`, the earlier steps of that phase.
    /// Without them, a side issue would lead the explanation.
    fn interrupted_part(&self, from: MomentId, rest: &[Step]) -> &[Step] {
        // The passages of a script are explained one by one.
        let Some(earlier) = self.phases.played.get(&from).filter(|_| self.phases.captions.is_none()) else {
            return &[];
        };
        let (Some(last), Some(next)) = (earlier.steps.last(), rest.first()) else { return &[] };

        let follows_violation = !last.is_correct() && next.number == last.number + 1;
        let is_rest = follows_violation && self.session.steps_in_phase() > rest.len() as u64;
        if is_rest && rest.iter().all(Step::is_correct) { &earlier.steps } else { &[] }
    }

    /// Takes and journals the steps of a plan. If they are recorded already, it only moves forward.
    pub(super) fn apply_plan(&mut self, plan: &Plan) -> Result<(), Stop> {
        if self.is_replaying() {
            return self.run_silently(ScriptCommand::Forward(plan.steps.len() as u64)).map(drop);
        }

        let mut saved = self.session.saved_position();
        let played = self.session.play(plan);
        self.record_events(&mut saved);
        Ok(played?)
    }

    /// Answers `→` when waiting would change nothing. It sends the request that opens the run and returns that step, or
    /// else it says what the user can do and returns no steps.
    fn continue_idle_cluster(&mut self) -> Vec<Step> {
        if let Some(stall) = self.idle_stall() {
            self.notice = Some(stall);
            return Vec::new();
        }
        let Some(request) = self.opening_request() else {
            self.notice = Some(Notice::Info(self.idle_advice()));
            return Vec::new();
        };

        self.run(request.into());
        match self.session.history().last() {
            Some(step) => vec![Step::clone(step)],
            None => Vec::new(),
        }
    }

    /// Goes back to where `→` was pressed, or else to the start of the phase.
    pub fn back_one_phase(&mut self) {
        match self.phases.played.get(&self.cache.moment) {
            Some(phase) => self.back_to(phase.from),
            None => self.run(ScriptCommand::Back(self.session.steps_in_phase())),
        }
        self.phases.is_stepping = true;
    }

    /// Goes back to an earlier step on the current path.
    fn back_to(&mut self, moment: MomentId) {
        let history = self.session.history();
        self.run(ScriptCommand::Back(history.depth(self.cache.moment) - history.depth(moment)));
    }

    /// Begins a run with the situation's script, and goes back to where the learner joins it.
    pub fn open_situation(&mut self, situation: &'static Situation) {
        let opened = self.record_situation(situation);
        self.refresh();
        match opened {
            Ok(opened) => {
                self.phases.situation = Some(opened);
                self.cache.hint = self.suggestion();
            }
            Err(stop) => self.refuse(stop),
        }
    }

    /// Runs the whole script of a situation, and goes back to the end of its preparation.
    fn record_situation(&mut self, situation: &'static Situation) -> Result<OpenSituation, Stop> {
        let [preparation, story] = situation.parts();
        let start = self.run_lines(preparation)?;
        let end = self.run_lines(story)?;

        self.run_silently(ScriptCommand::Goto(start as u64))?;
        Ok(OpenSituation { name: situation.name, start, end })
    }

    /// Runs the lines of a script, and returns the step at which they end.
    fn run_lines<'a>(&mut self, lines: impl IntoIterator<Item = &'a str>) -> Result<MomentId, Stop> {
        for line in lines {
            if let Some(command) = self.session.parse(line)? {
                self.run_silently(command)?;
            }
        }
        Ok(self.session.history().cursor())
    }
}
