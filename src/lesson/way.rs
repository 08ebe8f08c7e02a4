//! Whether a learner can still solve an exercise, and how.
//!
//! A *way* is a list of events that leads from the learner's state to the task's conditions. [`assess`] looks for one
//! with the [`moves`] that the task offers, and then with the learner's other keys. If the [`finder`] has none, the
//! exercise is lost, and [`find_losing_move`] goes back through the learner's moves to the last state in which the
//! task's own moves had a way. A way counts only after it has been played, and the task's own moves count as
//! insufficient only with a proof. Anything else is reported as a search that found nothing.

use super::format::{Lesson, Task};
use crate::history::Moment;
use crate::model::Event;
use crate::sim::Simulation;
use finder::{Finder, Finding};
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
    Open(Way),
    Lost(Loss),
}

#[derive(Clone, Debug)]
pub(crate) struct Way {
    /// The learner's moves, followed by those that lead to the goal.
    pub run: Vec<Event>,
    /// Whether the task offers all of the latter.
    pub is_offered: bool,
    /// Whether the author's solution, which the written hints describe, would win from here too.
    pub can_follow_author: bool,
}

/// The point after which an attempt has no known way.
#[derive(Clone, Debug)]
pub(crate) struct Loss {
    /// The learner's moves, up to and including the one that lost the task.
    pub moves: Vec<Event>,
    /// Whether it is established that the task's moves have no way. Otherwise a bounded search found none.
    pub is_proved: bool,
    /// Whether the earlier moves have been examined. Until then, any of them may have lost the task.
    pub is_located: bool,
}

/// Assesses the learner's moves, which are given as `path`. `known_solution` is any run that solves the exercise, and
/// `earlier_loss` is the loss of a prefix of these moves, if one is known.
pub(crate) async fn assess(
    exercise: Arc<Exercise>,
    path: Vec<Moment>,
    known_solution: Vec<Event>,
    earlier_loss: Option<Loss>,
) -> Assessment {
    let finder = Finder::new(&exercise, &known_solution);
    let is_impossible = match finder.find(&path).await {
        Finding::Way(way) => {
            return Assessment::Open(Way {
                is_offered: finder.offers(&way),
                can_follow_author: finder.can_follow_author(&path).await,
                run: [events_of(&path), way].concat(),
            });
        }
        Finding::Impossible => true,
        Finding::Inconclusive => false,
    };
    if let Some(loss) = earlier_loss {
        return Assessment::Lost(Loss { is_proved: loss.is_proved && is_impossible, ..loss });
    }

    Assessment::Lost(Loss { moves: events_of(&path), is_proved: is_impossible, is_located: false })
}

/// Finds by bisection the first of the learner's moves after which there is no way. There is none after all of them,
/// and `is_impossible` says whether that is proved. `known_solution` is the latest run that won with offered moves.
pub(crate) async fn find_losing_move(
    exercise: Arc<Exercise>,
    path: Vec<Moment>,
    known_solution: Vec<Event>,
    is_impossible: bool,
) -> Assessment {
    let finder = Finder::new(&exercise, &known_solution);

    // There is a way after `open_moves` moves, and none after `lost_moves`. At first the former are the moves that the
    // known solution also makes.
    let mut open_moves =
        path.iter().zip(&known_solution).take_while(|(made, known)| made.event == **known).count();
    let mut lost_moves = path.len();
    let mut is_proved = is_impossible;

    while open_moves + 1 < lost_moves {
        let middle = open_moves.midpoint(lost_moves);
        let finding = finder.find_with_offered_moves(&path[..middle]).await;
        if matches!(finding, Finding::Way(_)) {
            open_moves = middle;
        } else {
            lost_moves = middle;
            is_proved = is_impossible && finding == Finding::Impossible;
        }
    }
    Assessment::Lost(Loss { moves: events_of(&path[..lost_moves]), is_proved, is_located: true })
}

fn events_of(path: &[Moment]) -> Vec<Event> {
    path.iter().map(|moment| moment.event.clone()).collect()
}
