//! Runs that advance together, so that an external server always has requests to work on.
//!
//! A task pauses before each step of a cluster, and polling it takes that step.

use crate::util::tasks::{Task, poll, yield_now};
use std::collections::VecDeque;

/// How many runs advance together. An external server has up to this many requests to work on.
const LANES: usize = 64;

/// Tasks that take turns, one step at a time. Each ends with a result of type `T`.
pub struct RoundRobin<T> {
    /// The unfinished tasks, starting with the one whose turn is next.
    tasks: VecDeque<Task<T>>,
    /// The number of steps that they have taken.
    pub steps: u64,
}

impl<T> RoundRobin<T> {
    pub fn new() -> RoundRobin<T> {
        RoundRobin { tasks: VecDeque::new(), steps: 0 }
    }

    pub fn has_room(&self) -> bool {
        self.tasks.len() < LANES
    }

    pub fn is_empty(&self) -> bool {
        self.tasks.is_empty()
    }

    /// Abandons all tasks.
    pub fn clear(&mut self) {
        self.tasks.clear();
    }

    /// Adds a task, which gets the next turn.
    pub fn add(&mut self, task: impl Future<Output = T> + Send + 'static) {
        self.tasks.push_front(Box::pin(task));
    }

    /// Lets the next task take a step. Returns its result if it has ended.
    pub async fn step(&mut self) -> Option<T> {
        // The task's own pause ends at the `poll` below, so the caller has to be paused here.
        yield_now().await;

        let mut task = self.tasks.pop_front()?;
        let result = poll(&mut task);
        if result.is_none() {
            self.steps += 1;
            self.tasks.push_back(task);
        }
        result
    }
}
