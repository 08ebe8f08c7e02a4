//! The position in an animation that a lesson, practice or the home screen plays.

use crate::diagram::animation::AnimationFrame;
use crate::diagram::{Animation, Diagram};
use std::time::Duration;

/// An animation, and how long it has been playing.
#[derive(Clone, Debug)]
pub struct Playback {
    pub animation: Animation,
    pub time: Duration,
}

impl Playback {
    /// What the animation shows now.
    pub fn frame(&self) -> AnimationFrame<'_> {
        self.animation.frame_at(self.time.as_millis() as u64)
    }

    /// Goes to the end of the animation.
    pub(crate) fn finish(&mut self) {
        self.time = Duration::from_millis(self.animation.duration_ms());
    }

    /// The diagram at the start of the animation, and the one after each of its waves.
    pub(crate) fn diagrams(&self) -> Vec<&Diagram> {
        let mut diagrams = vec![&self.animation.first_diagram];
        diagrams.extend(self.animation.waves.iter().map(|wave| &wave.diagram));
        diagrams
    }

    /// The number of steps of the run that the animation has shown.
    pub(crate) fn steps_done(&self) -> usize {
        self.animation.steps_done(self.time.as_millis() as u64)
    }

    pub fn is_over(&self) -> bool {
        self.time.as_millis() as u64 >= self.animation.duration_ms()
    }
}
