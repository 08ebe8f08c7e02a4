//! A [mission](crate::lesson::mission) in plain text. Script commands and a few words take the place of the lab's keys.

use super::{Flow, Hint, PlainLesson};
use crate::cli::report::Failure;
use crate::history::MomentId;
use crate::lesson::markup::plain;
use crate::model::UiText;
use crate::model::lookalike::fold;
use crate::session::{Session, Stop, describe};
use crate::sim::script::ScriptCommand;

impl PlainLesson {
    /// Lets the learner type commands until all goals are reached or the solution is shown.
    pub(super) fn play_mission(&mut self) -> Result<Flow, Failure> {
        self.print_message(&UiText::plain("mission.commands"));
        self.print_current_goal();

        let mut undo_stack = Vec::new();
        while self.is_task_open() {
            let Some(line) = self.read_input()? else { return Ok(Flow::Stop) };
            match fold(&line).trim() {
                "" => {}
                "?" | "help" => self.print_possible_commands(),
                "hint" => {
                    let hint = self.give_hint();
                    if hint == Hint::ShowsSolution {
                        break;
                    }
                }
                command => self.report_move(command, &mut undo_stack),
            }
        }
        Ok(Flow::NextPage)
    }

    /// Makes a move, and prints its effects, the goals that it has reached and the next one.
    fn report_move(&mut self, command: &str, undo_stack: &mut Vec<MomentId>) {
        let facts_before = self.runner.facts();
        let reached_before = self.goals_reached();

        match self.make_move(command, undo_stack) {
            Ok(()) => self.print_changes(&facts_before),
            Err(stop) => self.out.line(describe::stop(&stop, self.catalog)),
        }
        self.print_new_notes();
        if self.goals_reached() > reached_before {
            self.runner.record_goals(None);
            self.save_progress();
        }
        for index in reached_before..self.goals_reached() {
            self.print_message(&UiText::plain("mission.reached").with("number", index + 1));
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
            "undo" => {
                let moment = undo_stack.pop().ok_or_else(|| UiText::plain("mission.at-start"))?;
                let goto = ScriptCommand::Goto(moment as u64);
                return self.runner.change(|run| run.run(goto, &mut |_| {}).map(drop));
            }
            "phase" => self.runner.change(play_phase)?,
            line => self.runner.act(line, &mut |_| {})?,
        }

        if self.moment() != before {
            undo_stack.push(before);
        }
        Ok(())
    }

    fn moment(&self) -> MomentId {
        self.runner.turn().map_or(0, |turn| turn.run.history().cursor())
    }

    fn goals_reached(&self) -> usize {
        self.runner.mission_progress().map_or(0, |progress| progress.reached)
    }

    fn print_current_goal(&mut self) {
        let goals = self.runner.aims();
        let index = self.goals_reached();
        let Some((goal, _)) = goals.get(index) else {
            return self.print_message(&UiText::plain("mission.solved-plain"));
        };

        let line = UiText::plain("mission.goal").with("number", index + 1).with("count", goals.len());
        self.print_message(&line.with("text", plain(goal).join(" ")));
        if self.runner.is_goal_missed(&self.runner.facts()) {
            self.print_message(&UiText::plain("mission.missed-plain"));
        }
    }
}

fn play_phase(run: &mut Session) -> Result<(), Stop> {
    let plan = run.plan_phase(0);
    Ok(run.play(&plan)?)
}
