//! Replays the moves that won a mission without its injected bugs, up to the step in which a bug first acted.
//!
//! Until that step both runs are the same, so every move is possible. The replay becomes a branch of the lesson's run,
//! and takes the place of the only beat of the next task. If there is nothing to replay, the author's beat stays.

use super::Runner;
use crate::explain::step::StepDescriber;
use crate::model::{Event, Facts, Rule};
use crate::session::{CommandError, Session};
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::history::{HistoryReader, MomentId};
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::markup::{Block, paragraph};
use crate::teaching::lesson::playthrough::{PlayedState, PlayedTask};
use std::sync::Arc;

/// Of a longer run, only this many of the last events are animated.
const MAX_ANIMATED_EVENTS: usize = 48;

/// The commands that repeat one event at its time.
type Move = Vec<ScriptCommand>;

impl Runner {
    /// Gives the current task the learner's moves, if it follows a mission that asks for a replay.
    pub(super) fn prepare_replay(&mut self) {
        let Some(mission) = self.lesson.replayed_mission(self.task_index) else { return };
        let Some(moves) = self.moves_until_bug(mission) else { return };

        let start = self.playthrough.played_tasks[mission].start_state.moment;
        let Ok(played) = replay_without_bugs(&mut self.playthrough.run, start, &moves) else { return };

        let last_step =
            StepDescriber::new(self.playthrough.run.history()).describe(played.end_state().moment);
        self.progress_mut().replay_end = last_step;
        self.playthrough.played_tasks[self.task_index] = played;
    }

    /// The moves of the winning run, including the first in which a bug acted. `None` if there is no such move,
    /// or if the moves are not all the learner's own.
    fn moves_until_bug(&self, mission: usize) -> Option<Vec<Move>> {
        let turn = self.progress[mission].turn.as_ref()?;
        let progress = turn.attempt.mission.as_ref().filter(|progress| !progress.has_autoplayed_ending)?;
        let history = turn.run.history();
        let (_, path) = history.path_between(progress.start, progress.solved_at()?);

        let mut reader = HistoryReader::new(history, progress.start);
        let mut moves = Vec::new();
        for moment in path {
            moves.push(history.commands_for(&[moment], ScheduledEventStyle::StepCount));
            let step = reader.move_to(history, moment)?;
            if step.reasons.iter().any(|reason| reason.bug.is_some()) {
                return Some(moves);
            }
        }
        None
    }

    /// Says whose moves these are, and what the correct rule does in the last of them. `None` without a replay.
    pub(super) fn replay_caption(&self) -> Option<Vec<Block>> {
        let last_step = self.progress().replay_end.as_ref()?;
        let catalog = self.language.catalog();

        // The step may do more than apply the rule, such as depose a leader.
        let mission = self.lesson.replayed_mission(self.task_index)?;
        let with_bugs = &self.playthrough.played_tasks[mission].start_state.facts;
        let was_broken = |rule: &Rule| rule.injected_bug(with_bugs).is_some();
        let by_rule = last_step.actions.iter().find(|action| action.rule.is_some_and(was_broken));

        let mut sentences = vec![String::from(catalog.get("mission.replay"))];
        sentences.extend(by_rule.unwrap_or(last_step.main_statement()).sentences(catalog));
        Some(paragraph(catalog.join_sentences(sentences.into_iter())))
    }

    /// How many characters of that caption to reveal in a state: only its first sentence before the last step.
    pub(super) fn revealed_chars_of_replay(&self, facts: &Facts) -> Option<usize> {
        let last_step = self.progress().replay_end.as_ref()?;
        let introduction = self.language.catalog().get("mission.replay");
        Some(if facts.step < last_step.step.number { introduction.chars().count() } else { usize::MAX })
    }
}

fn replay_without_bugs(
    run: &mut Session,
    start: MomentId,
    moves: &[Move],
) -> Result<PlayedTask, CommandError> {
    run.run(ScriptCommand::Goto(start), &mut |_| {})?;
    for bug in run.facts().injected_bugs {
        run.apply(&Event::FixBug(bug), &mut |_| {})?;
    }

    let (skipped, animated) = moves.split_at(moves.len().saturating_sub(MAX_ANIMATED_EVENTS));
    let start_state = repeat(run, skipped)?;
    let end = repeat(run, animated)?;
    Ok(PlayedTask { start_state, after_beats: vec![end] })
}

fn repeat(run: &mut Session, moves: &[Move]) -> Result<PlayedState, CommandError> {
    for command in moves.concat() {
        run.run(command, &mut |_| {})?;
    }
    Ok(PlayedState { moment: run.history().cursor(), facts: Arc::new(run.facts()) })
}
