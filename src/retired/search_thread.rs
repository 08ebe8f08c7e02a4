//! Runs a lesson's search on its own thread.

use crate::lesson::explore::{SearchNumbers, in_steps};
use crate::lesson::format::Lesson;
use crate::sim::Simulation;
use std::sync::Arc;
use std::thread::JoinHandle;

/// Runs the lesson's search with this index to completion on a new thread.
pub fn in_background(
    lesson: &Arc<Lesson>,
    index: usize,
    from: Box<dyn Simulation>,
) -> (SearchNumbers, JoinHandle<()>) {
    let (numbers, mut advance) = in_steps(lesson, index, &*from);
    let thread = std::thread::spawn(move || while advance() {});
    (numbers, thread)
}
