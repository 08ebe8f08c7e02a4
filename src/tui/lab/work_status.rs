//! The state of the lab's background work, such as a long command or a search, after it has had a turn.

/// What a turn of background work has led to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum WorkStatus {
    /// There was no work of this kind.
    Idle,
    /// The work needs further turns.
    Running,
    /// The work has a result, which should be drawn at once.
    Finished,
}

impl WorkStatus {
    /// The state of work that was in progress and may now have finished.
    pub(crate) fn after_turn(has_finished: bool) -> WorkStatus {
        if has_finished { WorkStatus::Finished } else { WorkStatus::Running }
    }
}
