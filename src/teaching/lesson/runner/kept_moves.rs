//! Takes the learner's moves out of an exercise, and plays them again when its lesson is reopened or a rewind is
//! undone.

use super::Runner;
use crate::model::Event;
use crate::teaching::lesson::format::TaskKind;
use std::ops::Range;

/// The learner's moves in an exercise.
#[derive(Debug)]
pub(crate) struct SavedExerciseMoves {
    events: Vec<Event>,
    /// Those that one key has made together, by their indexes.
    phases: Vec<Range<u64>>,
}

impl Runner {
    /// The moves in the current task, if it is an exercise.
    pub(crate) fn exercise_moves(&self) -> Option<SavedExerciseMoves> {
        let turn = self.learner_run().filter(|_| !self.lesson.is_mission(self.task_index))?;
        let events = turn.moves().into_iter().map(|moment| moment.event.clone()).collect();
        Some(SavedExerciseMoves { events, phases: self.progress().phases.clone() })
    }

    /// Whether the learner has rewound the exercise, and has undone every move since.
    #[cfg(feature = "screen")]
    pub(crate) fn can_undo_rewind(&self) -> bool {
        self.move_count() == 0 && !self.progress().rewound.is_empty()
    }

    /// Returns to where the exercise was last rewound. Returns false if it was not.
    pub(super) fn undo_rewind(&mut self) -> bool {
        let Some(moves) = self.progress_mut().rewound.pop() else { return false };
        self.resume_exercise(self.task_index, &moves);
        true
    }

    /// Makes these moves in the exercise with this index. If its file has changed so that they fail, it starts over.
    pub(crate) fn resume_exercise(&mut self, index: usize, moves: &SavedExerciseMoves) {
        let task = &self.lesson.tasks[index];
        if task.kind != TaskKind::Exercise || self.lesson.is_mission(index) {
            return;
        }

        let mut turn = self.new_turn(index);
        for event in &moves.events {
            if turn.run.apply(event, &mut |_| {}).is_err() {
                return;
            }
        }
        turn.attempt.check_new_states(&turn.run, task);
        self.progress[index].turn = Some(turn);
        self.progress[index].phases = moves.phases.clone();
    }
}
