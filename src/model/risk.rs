//! What is at stake when a recorded node or an external program breaks a rule.

/// What a step that breaks a rule puts at risk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Risk {
    /// A term may get two leaders.
    TwoLeaders,
    /// Logs may diverge, or lose a committed entry.
    DivergingLogs,
    /// The cluster may stop making progress.
    NoProgress,
    /// The step only departs from the paper.
    Nothing,
}

impl Risk {
    /// The catalog key of the sentence that explains it.
    pub(crate) fn key(self) -> &'static str {
        match self {
            Risk::TwoLeaders => "spec.risk-elections",
            Risk::DivergingLogs => "spec.risk-logs",
            Risk::NoProgress => "spec.risk-progress",
            Risk::Nothing => "spec.risk-none",
        }
    }

    /// Whether a guarantee is at risk.
    pub(crate) fn is_unsafe(self) -> bool {
        matches!(self, Risk::TwoLeaders | Risk::DivergingLogs)
    }
}
