//! Whether a learner can still solve an exercise, and how.
//!
//! A *way* is a list of events that leads from the learner's state to the task's conditions. [`assess`] looks for one
//! with the [`moves`] that the task offers, and then with the learner's other keys. If the [`finder`] has none, the
//! exercise is lost, and [`find_losing_move`] goes back through the learner's moves to the last state in which the
//! task's own moves had a way. A way counts only after it has been played, and the task's own moves count as
//! insufficient only with a proof. Anything else is reported as a search that found nothing.

use super::format::{Lesson, Task};
use crate::model::Event;
use crate::sim::Simulation;
use crate::sim::history::Moment;
use finder::{Finding, SolutionFinder};
use std::sync::Arc;

mod finder;
mod goal;
pub(crate) mod moves;

/// An exercise, with what is known about it before the learner moves.
#[derive(Debug)]
pub(crate) struct Exercise {
    pub lesson: Arc<Lesson>,
    /// The index of the task.
    pub task_index: usize,
    /// The cluster before the learner's first move.
    pub start: Box<dyn Simulation>,
    /// The events of the author's solution.
    pub solution: Vec<Event>,
}

impl Exercise {
    fn task(&self) -> &Task {
        &self.lesson.tasks[self.task_index]
    }
}

/// What became of a learner's attempt.
#[derive(Clone, Debug)]
pub(crate) enum Assessment {
    Winnable(WinningRun),
    Lost(Loss),
}

#[derive(Clone, Debug)]
pub(crate) struct WinningRun {
    /// The learner's moves, followed by those that lead to the goal.
    pub run: Vec<Event>,
    /// Whether the task offers all of the latter.
    pub uses_only_offered_moves: bool,
    /// Whether the author's solution, which the written hints describe, would win from here too.
    pub author_solution_still_wins: bool,
}

/// The point after which an attempt has no known way.
#[derive(Clone, Debug)]
pub(crate) struct Loss {
    /// The learner's moves, up to and including the one that lost the task.
    pub moves: Vec<Event>,
    /// Whether it is established that the task's moves have no way. Otherwise a bounded search found none.
    pub is_proved: bool,
    /// Whether that is established at least after the learner's last move.
    pub is_proved_after_last_move: bool,
    /// Whether a way with other keys than the task's clears a move of blame.
    pub counts_all_keys: bool,
    /// A run that begins with those moves, and has no way from there to its end. It is empty until the earlier moves
    /// have been examined, any of which may have lost the task.
    examined: Vec<Event>,
}

impl Loss {
    pub fn is_losing_move_known(&self) -> bool {
        !self.examined.is_empty()
    }
}

/// Assesses the learner's moves, which are given as `path`. `known_solution` is any run that solves the exercise, and
/// `earlier_loss` is the loss of a prefix of these moves, if one is known.
pub(crate) async fn assess(
    exercise: Arc<Exercise>,
    path: Vec<Moment>,
    known_solution: Vec<Event>,
    earlier_loss: Option<Loss>,
) -> Assessment {
    let finder = SolutionFinder::new(&exercise, &known_solution);
    let is_impossible = match finder.find(&path).await {
        Finding::Way(way) => {
            return Assessment::Winnable(WinningRun {
                uses_only_offered_moves: finder.uses_only_offered_moves(&way),
                author_solution_still_wins: finder.author_solution_still_wins(&path).await,
                run: [events_of(&path), way].concat(),
            });
        }
        Finding::Impossible => true,
        Finding::Inconclusive => false,
    };
    let Some(loss) = earlier_loss else {
        return Assessment::Lost(Loss {
            moves: events_of(&path),
            is_proved: is_impossible,
            is_proved_after_last_move: is_impossible,
            counts_all_keys: false,
            examined: Vec::new(),
        });
    };

    // Moves that were not assessed one by one may have made up for the earlier loss, and then lost again.
    let loss =
        Loss { is_proved: loss.is_proved && is_impossible, is_proved_after_last_move: is_impossible, ..loss };
    find_losing_move(exercise.clone(), path, known_solution.clone(), loss).await
}

/// Goes back to the last state that has a way with offered moves, and blames the move that followed it. No state can be
/// skipped, because another key may have made up for a mistake.
///
/// There is no way at the end of `path`, and `loss` is what is known about it. `known_solution` is the latest run that
/// won with offered moves.
pub(crate) async fn find_losing_move(
    exercise: Arc<Exercise>,
    path: Vec<Moment>,
    known_solution: Vec<Event>,
    loss: Loss,
) -> Assessment {
    let finder = SolutionFinder::new(&exercise, &known_solution);
    let examined = events_of(&path);
    let shared_with =
        |run: &[Event]| examined.iter().zip(run).take_while(|(own, other)| own == other).count();

    // There is a way after `open_moves` moves, and none after `lost_moves` or more.
    let shared_moves = shared_with(&known_solution);
    let is_known_open =
        loss.counts_all_keys || finder.uses_only_offered_moves(&known_solution[shared_moves..]);
    let open_moves = if is_known_open { shared_moves } else { 0 };
    let mut lost_moves = path.len();
    let mut is_proved = loss.is_proved;

    while lost_moves > open_moves + 1 {
        if loss.is_losing_move_known() && lost_moves <= shared_with(&loss.examined) + 1 {
            lost_moves = loss.moves.len();
            break;
        }

        let earlier = &path[..lost_moves - 1];
        let finding = if loss.counts_all_keys {
            finder.find(earlier).await
        } else {
            finder.find_with_offered_moves(earlier).await
        };
        match finding {
            Finding::Way(_) => break,
            Finding::Impossible => {}
            Finding::Inconclusive => is_proved = false,
        }
        lost_moves -= 1;
    }
    Assessment::Lost(Loss { moves: examined[..lost_moves].to_vec(), is_proved, examined, ..loss })
}

fn events_of(path: &[Moment]) -> Vec<Event> {
    path.iter().map(|moment| moment.event.clone()).collect()
}
