//! A [mission](crate::lesson::mission) in plain text. Script commands and a few words take the place of the lab's keys.

use super::{Flow, Hint, PlainLesson};
use crate::cli::report::Failure;
use crate::history::MomentId;
use crate::lesson::markup::plain;
use crate::lesson::runner::Suggestion;
use crate::model::UiText;
use crate::model::lookalike::fold;
use crate::session::{Session, Stop, describe};
use crate::sim::script::ScriptCommand;
use crate::sim::tasks::finish;
use std::mem::take;

impl PlainLesson {
    /// Lets the learner type commands until all goals are reached or the solution is shown.
    pub(super) fn play_mission(&mut self) -> Result<Flow, Failure> {
        self.print_message(&UiText::plain("mission.commands"));
        self.print_restored_run();
        self.print_current_goal();

        let mut undo_stack = Vec::new();
        // As in an exercise, a hint names a move only once after each of the learner's own.
        let mut has_moved = self.runner.goals_reached() > 0;
        while self.is_task_open() {
            let Some(line) = self.read_input()? else { return Ok(Flow::Stop) };
            match fold(&line).trim() {
                "" => {}
                "?" | "help" => self.print_possible_commands(),
                "hint" => {
                    let has_suggested =
                        !self.runner.has_hint() && take(&mut has_moved) && self.suggest_move();
                    if !has_suggested && self.give_hint() == Hint::ShowsSolution {
                        break;
                    }
                }
                command => {
                    let before = self.moment();
                    self.report_move(command, &mut undo_stack);
                    has_moved |= self.moment() != before;
                }
            }
        }
        Ok(Flow::NextPage)
    }

    /// Prints the next command of a way. Returns false if no way is known.
    fn suggest_move(&mut self) -> bool {
        let left_run = self.runner.turn().map(|turn| &turn.run).filter(|run| !self.runner.follows_way(run));
        if let Some(search) = left_run.and_then(|run| self.runner.search_for_way(run)) {
            self.runner.keep_way(finish(search));
        }

        let Some(turn) = self.runner.turn() else { return false };
        let text = match self.runner.suggestion(&turn.run) {
            Some(Suggestion::Move(command, phrase)) => {
                UiText::plain("mission.move-plain").with("move", phrase).with("command", command.to_string())
            }
            Some(Suggestion::GoBack(moment)) => {
                let history = turn.run.history();
                let steps = history.depth(history.cursor()) - history.depth(moment);
                UiText::plain("mission.back-plain").with("count", steps)
            }
            None => return false,
        };
        self.runner.count_hint();
        self.print_message(&text);
        true
    }

    /// Says what has changed since the start, if the mission was resumed.
    fn print_restored_run(&mut self) {
        if let Some(last) = self.runner.aims().iter().rposition(|(_, is_reached)| *is_reached) {
            self.print_message(&UiText::plain("mission.resumed").with("number", last + 1));
            let start = self.runner.checkpoint().facts.clone();
            self.print_changes(&start);
        }
    }

    /// Makes a move, and prints its effects, the goals that it has reached and the next one.
    fn report_move(&mut self, command: &str, undo_stack: &mut Vec<MomentId>) {
        let facts_before = self.runner.facts();
        let goals_before = self.runner.aims();

        match self.make_move(command, undo_stack) {
            Ok(()) => self.print_changes(&facts_before),
            Err(stop) => self.out.line(describe::stop(&stop, self.catalog)),
        }
        self.print_new_notes();
        for (index, ((_, is_reached), (_, was_reached))) in
            self.runner.aims().into_iter().zip(goals_before).enumerate()
        {
            if is_reached && !was_reached {
                self.save_progress();
                self.print_message(&UiText::plain("mission.reached").with("number", index + 1));
            }
        }
        self.print_current_goal();
    }

    /// `undo_stack` has the state before each earlier move.
    fn make_move(&mut self, command: &str, undo_stack: &mut Vec<MomentId>) -> Result<(), Stop> {
        let before = self.moment();
        match command {
            "rewind" => {
                undo_stack.clear();
                self.runner.rewind_mission();
                return Ok(());
            }
            "undo" => return self.undo_move(undo_stack),
            "phase" => self.runner.change(play_phase)?,
            line => self.runner.act(line, &mut |_| {})?,
        }

        if self.moment() != before {
            undo_stack.push(before);
        }
        Ok(())
    }

    /// Undoes the last move or, if the goal is missed, all steps since it was not. A restored run goes back by steps.
    fn undo_move(&mut self, undo_stack: &mut Vec<MomentId>) -> Result<(), Stop> {
        let (Some(turn), Some(progress)) = (self.runner.turn(), self.runner.mission_progress()) else {
            return Ok(());
        };
        let history = turn.run.history();

        let command = if progress.miss(&turn.facts()).is_some() && self.runner.is_chained() {
            let moment = progress.last_chance(&turn.run);
            undo_stack.retain(|earlier| !history.leads_to(moment, *earlier));
            ScriptCommand::Goto(moment as u64)
        } else if let Some(moment) = undo_stack.pop() {
            ScriptCommand::Goto(moment as u64)
        } else if history.cursor() == progress.start {
            return Err(UiText::plain("mission.at-start").into());
        } else {
            ScriptCommand::Back(1)
        };
        self.runner.change(|run| run.run(command, &mut |_| {}).map(drop))
    }

    fn moment(&self) -> MomentId {
        self.runner.turn().map_or(0, |turn| turn.run.history().cursor())
    }

    fn print_current_goal(&mut self) {
        let goals = self.runner.aims();
        let index = self.runner.goal_index();
        let Some((goal, _)) = goals.get(index) else {
            let is_played = self.runner.has_played_ending();
            let key = if is_played { "mission.solved-played-plain" } else { "mission.solved-plain" };
            return self.print_message(&UiText::plain(key));
        };

        let line = UiText::plain("mission.goal").with("number", index + 1).with("count", goals.len());
        self.print_message(&line.with("text", plain(goal).join(" ")));
        if let Some(why) = self.runner.why_missed(&self.runner.facts()) {
            let key = if self.runner.keeps_goals() && index > 0 {
                "mission.missed-plain-kept"
            } else {
                "mission.missed-plain"
            };
            self.print_message(&UiText::plain(key).with("why", why));
        }
    }
}

fn play_phase(run: &mut Session) -> Result<(), Stop> {
    let plan = run.plan_phase(0);
    Ok(run.play(&plan)?)
}
