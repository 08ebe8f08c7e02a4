//! A [mission](crate::teaching::lesson::mission) in plain text. Script commands and a few words take the place of the
//! lab's keys.

use super::{Flow, Hint, PlainLesson};
use crate::cli::report::Failure;
use crate::model::UiText;
use crate::model::lookalike::fold_to_ascii;
use crate::session::{CommandError, Session, describe};
use crate::sim::history::MomentId;
use crate::sim::script::ScriptCommand;
use crate::sim::script::resolve::command_of;
use crate::teaching::lesson::Runner;
use crate::teaching::lesson::markup::{Block, plain_lines};
use crate::teaching::lesson::runner::Suggestion;
use crate::util::tasks::block_on;
use std::mem::take;

/// The words for keys that can be typed as they are. The others need a node, a message or a value.
const WHOLE_COMMANDS: [&str; 5] = ["phase", "undo", "back", "rewind", "hint"];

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
            match fold_to_ascii(&line).trim() {
                "" => {}
                "?" | "help" => self.print_possible_commands(),
                "hint" if self.runner.has_unshown_hint() => has_moved |= self.print_written_hint(),
                "hint" => {
                    let has_suggested = take(&mut has_moved) && self.suggest_move();
                    if has_suggested {
                        self.runner.record_hint_shown();
                    } else if self.give_hint() == Hint::ShowsSolution {
                        break;
                    }
                }
                command => {
                    let before = self.moment();
                    self.report_move(command, &mut undo_stack);
                    has_moved |= self.moment() != before;
                }
            }
            self.save_progress();
        }
        Ok(Flow::NextPage)
    }

    /// Prints the next written hint, up to the sentence that names a key which is no whole command. The next move takes
    /// the place of the rest. Returns whether that has held back a later hint, which another move should then replace.
    fn print_written_hint(&mut self) -> bool {
        self.runner.show_next_hint();
        let hint = self
            .runner
            .learner_run()
            .and_then(|turn| self.runner.current_written_hint(&turn.run))
            .unwrap_or_default();
        let Some(beginning) = before_partial_command(&hint) else {
            self.print_blocks(&hint);
            return false;
        };

        let has_later_hint = self.runner.has_unshown_hint();
        if !beginning.is_empty() {
            self.out.line(beginning);
        }
        if !self.suggest_move() {
            self.print_message(&UiText::plain("mission.commands"));
        }
        has_later_hint
    }

    /// Prints the next command of a way. Returns false if no way is known.
    fn suggest_move(&mut self) -> bool {
        let left_run = self
            .runner
            .learner_run()
            .map(|turn| &turn.run)
            .filter(|run| !self.runner.follows_winning_script(run));
        if let Some(search) = left_run.and_then(|run| self.runner.search_winning_script(run)) {
            self.runner.set_winning_script(block_on(search));
        }
        self.avoid_repeated_value();

        let Some(turn) = self.runner.learner_run() else { return false };
        let Some(suggestion) = self.runner.suggested_move(&turn.run) else { return false };
        let offer = |phrase: String, command: ScriptCommand| {
            UiText::plain("mission.move-plain").with("move", phrase).with("command", command.to_string())
        };
        let text = match &suggestion {
            Suggestion::Move(event) => {
                let cluster = turn.run.cluster();
                offer(self.runner.move_as_instruction(event, cluster), command_of(event, cluster))
            }
            Suggestion::DeliverAll(_) => {
                offer(self.catalog.get("mission.settle").into(), ScriptCommand::Settle)
            }
            Suggestion::GoBack(moment) => {
                let history = turn.run.history();
                let steps = history.depth(history.cursor()) - history.depth(*moment);
                UiText::plain("mission.back-plain").with("count", steps)
            }
        };
        self.runner.record_suggestion(&suggestion);
        self.out.line(self.runner.suggestion_text(&text));
        true
    }

    fn avoid_repeated_value(&mut self) {
        let Some(turn) = self.runner.learner_run() else { return };
        let new_value = self.runner.lesson().unsent_client_value(self.runner.position().task, &turn.facts());
        if let Some(way) =
            new_value.and_then(|value| self.runner.winning_script_with_value(&turn.run, &value))
        {
            self.runner.set_winning_script(Some(way));
        }
    }

    fn print_credit_notice(&mut self) {
        let open_turn = self.runner.learner_run().filter(|_| self.is_task_open());
        if let Some(notice) = open_turn.and_then(|turn| self.runner.no_credit_notice(&turn.run)) {
            self.print_message(&notice);
        }
    }

    fn rewind(&mut self) {
        let starts_afresh =
            self.runner.learner_run().is_some_and(|turn| self.runner.rewind_clears_autoplay(&turn.run));
        self.runner.rewind_mission(starts_afresh);
        if starts_afresh {
            self.print_message(&self.runner.fresh_start_notice());
        }
    }

    /// Says what has changed since the start, if the mission was resumed.
    fn print_restored_run(&mut self) {
        if let Some(last) =
            self.runner.conditions_with_status().iter().rposition(|(_, is_reached)| *is_reached)
        {
            self.print_message(&UiText::plain("mission.resumed").with("number", last + 1));
            let start = self.runner.played_state().facts.clone();
            self.print_changes(&start);
            self.print_credit_notice();
        }
    }

    /// Makes a move, and prints its effects, the goals that it has reached and the next one.
    fn report_move(&mut self, command: &str, undo_stack: &mut Vec<MomentId>) {
        let facts_before = self.runner.facts();
        let goals_before = self.runner.conditions_with_status();
        let credit_notice = |runner: &Runner| runner.no_credit_notice(&runner.learner_run()?.run);
        let notice_before = credit_notice(&self.runner);

        match self.make_move(command, undo_stack) {
            Ok(()) => self.print_changes(&facts_before),
            Err(stop) => self.out.line(describe::command_error(&stop, self.catalog)),
        }
        self.print_new_notes();
        for (index, ((_, is_reached), (_, was_reached))) in
            self.runner.conditions_with_status().into_iter().zip(goals_before).enumerate()
        {
            if is_reached && !was_reached {
                self.print_message(&UiText::plain("mission.reached").with("number", index + 1));
            }
        }
        if credit_notice(&self.runner) != notice_before {
            self.print_credit_notice();
        }
        self.print_current_goal();
    }

    /// `undo_stack` has the state before each earlier move.
    fn make_move(&mut self, command: &str, undo_stack: &mut Vec<MomentId>) -> Result<(), CommandError> {
        let before = self.moment();
        match command {
            "rewind" => {
                undo_stack.clear();
                self.rewind();
                return Ok(());
            }
            "undo" => return self.undo_move(undo_stack),
            "phase" => self.runner.change_learner_run(play_phase)?,
            line => self.runner.run_command(line, &mut |_| {})?,
        }

        if self.moment() != before {
            undo_stack.push(before);
        }
        Ok(())
    }

    /// Undoes the last move or, if the goal is missed, all steps since it was not. A restored run goes back by steps.
    fn undo_move(&mut self, undo_stack: &mut Vec<MomentId>) -> Result<(), CommandError> {
        let (Some(turn), Some(progress)) = (self.runner.learner_run(), self.runner.mission_progress()) else {
            return Ok(());
        };
        let history = turn.run.history();

        let command =
            if progress.met_losing_condition(&turn.facts()).is_some() && self.runner.undo_reopens_goals() {
                let moment = progress.last_winnable_moment(&turn.run);
                undo_stack.retain(|earlier| !history.is_ancestor(moment, *earlier));
                ScriptCommand::Goto(moment)
            } else if let Some(moment) = undo_stack.pop() {
                ScriptCommand::Goto(moment)
            } else if history.cursor() == progress.start {
                return Err(UiText::plain("mission.at-start").into());
            } else {
                ScriptCommand::Back(1)
            };
        self.runner.change_learner_run(|run| run.run(command, &mut |_| {}).map(drop))
    }

    fn moment(&self) -> MomentId {
        self.runner.learner_run().map_or(0, |turn| turn.run.history().cursor())
    }

    fn print_current_goal(&mut self) {
        let goals = self.runner.conditions_with_status();
        let index = self.runner.goal_index();
        let Some((goal, _)) = goals.get(index) else {
            let is_played = self.runner.has_autoplayed_ending();
            let key = if is_played { "mission.solved-played-plain" } else { "mission.solved-plain" };
            return self.print_message(&UiText::plain(key));
        };

        let line = UiText::plain("mission.goal").with("number", index + 1).with("count", goals.len());
        self.print_message(&line.with("text", plain_lines(goal).join(" ")));
        if let Some(why) = self.runner.why_mission_is_lost(&self.runner.facts()) {
            let key = if self.runner.undo_keeps_reached_goals() && index > 0 {
                "mission.missed-plain-kept"
            } else {
                "mission.missed-plain"
            };
            self.print_message(&UiText::plain(key).with("why", why));
        }
    }
}

/// The sentences of a text before the first one with a key that is no whole command. `None` if it has no such key.
fn before_partial_command(text: &[Block]) -> Option<String> {
    let mut spans = text.iter().flat_map(|block| &block.spans);
    let partial = spans.find(|span| {
        span.style.is_key_name
            && !span.style.is_placeholder_value
            && !WHOLE_COMMANDS.contains(&span.text.trim_matches('`'))
    })?;

    let whole = plain_lines(text).join("\n");
    let (before, _) = whole.split_once(&partial.text)?;
    let ends = [". ", "? ", "! ", "\n", "。", "？", "！"].map(|end| Some(before.rfind(end)? + end.len()));
    Some(before[..ends.into_iter().flatten().max().unwrap_or(0)].trim_end().into())
}

fn play_phase(run: &mut Session) -> Result<(), CommandError> {
    let plan = run.plan_phase(0);
    Ok(run.apply_plan(&plan)?)
}
