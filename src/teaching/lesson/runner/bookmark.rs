//! The learner's exact place in a lesson. Its record has less: the furthest task, and a mission's last goal.

use super::exam::ExamPlace;
use super::{Page, Runner, TaskProgress};
use crate::session::{CommandError, Session};
use crate::sim::history::MomentId;
use crate::sim::history::commands::ScheduledEventStyle;
use crate::sim::script::ScriptCommand;
use crate::teaching::lesson::mission::saved::SavedMission;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;

/// A page of a lesson, and what the learner has done in each task.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Bookmark {
    /// The id of the current task.
    task: String,
    /// The index of the page among those of the task; `None` at the end of the lesson.
    page: Option<usize>,
    has_opened_exam: bool,
    /// By the id of the task.
    work: BTreeMap<String, TaskWork>,
}

/// The parts of a [`TaskProgress`] that the learner has caused.
#[derive(Debug, Serialize, Deserialize)]
struct TaskWork {
    chosen: Option<usize>,
    shown_hints: usize,
    /// Whether the last of those is on the page.
    #[serde(default)]
    shows_hint: bool,
    shows_solution: bool,
    mission_play: u32,
    /// The stored one may be that of another tab, which must not take this one's credit away.
    #[serde(default)]
    saved_mission: SavedMission,
    phases: Vec<Range<u64>>,
    moves: Option<Moves>,
}

/// The path of the learner's run.
#[derive(Debug, Serialize, Deserialize)]
struct Moves {
    /// The commands of each step since the start of the task.
    steps: Vec<Vec<String>>,
    /// How many of those come before the first move that synod played, if it played any.
    played_after: Option<usize>,
}

impl Runner {
    /// The current place. The learner's run in the current task may be lent to the lab.
    pub(crate) fn bookmark(&self, lent_run: Option<&Session>) -> Bookmark {
        let mut work = BTreeMap::new();
        for (index, (task, progress)) in self.lesson.tasks.iter().zip(&self.progress).enumerate() {
            let task_work = TaskWork {
                chosen: progress.chosen,
                shown_hints: progress.shown_hints,
                shows_hint: index == self.task_index && progress.hint_asked_at == self.learner_step(),
                shows_solution: progress.shows_solution,
                mission_play: progress.saved_mission.play,
                saved_mission: progress.saved_mission.clone(),
                phases: progress.phases.clone(),
                moves: self.moves_in(index, lent_run.filter(|_| index == self.task_index)),
            };
            work.insert(task.id.get_ref().clone(), task_work);
        }

        Bookmark {
            task: self.task().id.get_ref().clone(),
            page: self.pages().iter().position(|page| *page == self.page),
            has_opened_exam: self.exam_place == ExamPlace::Opened,
            work,
        }
    }

    /// `None` unless the learner has had a turn in the task with this index.
    fn moves_in(&self, task: usize, lent_run: Option<&Session>) -> Option<Moves> {
        let turn = self.progress[task].turn.as_ref()?;
        let run = lent_run.unwrap_or(&turn.run);
        let path = self.own_path(task, run);

        let commands = |moment: &MomentId| {
            let commands = run.history().commands_for(&[*moment], ScheduledEventStyle::StepCount);
            commands.iter().map(ToString::to_string).collect()
        };
        let played_moves = turn.attempt.mission.as_ref().map_or(&[][..], |mission| &mission.autoplayed_moves);
        Some(Moves {
            steps: path.iter().map(commands).collect(),
            played_after: path.iter().position(|moment| played_moves.contains(moment)),
        })
    }

    /// The steps of a run since the start of the task with this index.
    fn own_path(&self, task: usize, run: &Session) -> Vec<MomentId> {
        let start = self.playthrough.played_tasks[task].start_state.moment;
        let lesson_steps = self.playthrough.run.history().depth(start);
        let (_, path) = run.history().path_between(0, run.history().cursor());
        path.into_iter().skip(lesson_steps as usize).collect()
    }

    /// Returns to a place in a lesson that has just been opened, wherever its record has led.
    pub(crate) fn return_to(&mut self, bookmark: &Bookmark) {
        let Some(current) = self.lesson.task_index(&bookmark.task) else { return };
        let shown_turn = self.lesson.replayed_mission(current).unwrap_or(current);

        let lesson = self.lesson.clone();
        for (index, task) in lesson.tasks.iter().enumerate() {
            let Some(work) = bookmark.work.get(task.id.get_ref()) else { continue };
            // A mission that was completed since then starts over, unless the page is about it.
            if work.mission_play == self.progress[index].saved_mission.play || index == shown_turn {
                self.restore_work(index, work);
            }
        }

        self.enter(current);
        self.progress_mut().shows_solution =
            bookmark.work.get(&bookmark.task).is_some_and(|work| work.shows_solution);
        if bookmark.has_opened_exam {
            self.exam_place = ExamPlace::Opened;
        }
        self.page = match bookmark.page {
            Some(index) => self.pages().get(index).copied().unwrap_or(self.page),
            None if self.is_last_task() => Page::End,
            None => self.page,
        };
        self.record.finished |= self.is_past_tasks();

        // Returning earns nothing, and must not store a place whose results are gone.
        self.take_changes();
    }

    fn restore_work(&mut self, task: usize, work: &TaskWork) {
        let saved = SavedMission { play: work.mission_play, ..work.saved_mission.clone() };
        if saved != self.progress[task].saved_mission {
            self.progress[task] = TaskProgress::default();
            let result = self.record.missions.get(self.lesson.tasks[task].id.get_ref()).cloned();
            self.resume_mission(task, saved, &result.unwrap_or_default());
        }
        if let Some(moves) = &work.moves {
            self.enter(task);
            self.retake(moves);
        }

        let option_count = self.lesson.tasks[task].options.len();
        let step = self.learner_step();
        let progress = &mut self.progress[task];
        progress.hint_asked_at = step.filter(|_| work.shows_hint);
        progress.chosen = work.chosen.filter(|option| *option < option_count);
        progress.shown_hints = work.shown_hints;
        progress.shows_solution = work.shows_solution;
        progress.phases = work.phases.clone();
    }

    /// Returns to the step that the current task had at a bookmark.
    pub(crate) fn return_to_bookmarked_step(&mut self, bookmark: &Bookmark) {
        let work = bookmark.work.get(self.task().id.get_ref());
        if let Some(moves) = work.and_then(|work| work.moves.as_ref()) {
            self.retake(moves);
        }
    }

    /// Takes the learner's run in the current task to the end of these moves, as they could, so that the goals follow.
    fn retake(&mut self, moves: &Moves) {
        let Some(taken) = self.moves_in(self.task_index, None) else { return };
        let Some(mut run) = self.lend_run_to_lab() else { return };

        // If the lesson has changed so that a step fails, the run ends before it.
        let _ = replace_steps(&mut run, &taken.steps, &moves.steps);
        let path = self.own_path(self.task_index, &run);
        if let Some(moment) = moves.played_after.and_then(|steps| path.get(steps)) {
            self.record_autoplayed_move(*moment);
        }
        self.take_back_run(run);
    }
}

/// Goes back through the last steps of a run to where the wanted ones differ, and takes the rest of those.
fn replace_steps(
    run: &mut Session,
    taken: &[Vec<String>],
    wanted: &[Vec<String>],
) -> Result<(), CommandError> {
    let common = taken.iter().zip(wanted).take_while(|(taken, wanted)| taken == wanted).count();
    if common < taken.len() {
        run.run(ScriptCommand::Back((taken.len() - common) as u64), &mut |_| {})?;
    }
    // Otherwise the steps that were left would be replayed.
    if run.history().has_future() {
        run.run(ScriptCommand::Branch(run.history().default_branch_name()), &mut |_| {})?;
    }

    for line in wanted[common..].iter().flatten() {
        run.read(line, &mut |_| {})?;
    }
    Ok(())
}
