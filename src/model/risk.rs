//! What is at stake when a recorded node or an external program breaks a rule.

/// What a step that breaks a rule puts at risk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Risk {
    /// A term may get two leaders.
    Elections,
    /// Logs may diverge, or lose a committed entry.
    Logs,
    /// The cluster may stop making progress.
    Progress,
    /// The step only departs from the paper.
    Nothing,
}

impl Risk {
    /// The catalog key of the sentence that explains it.
    pub(crate) fn key(self) -> &'static str {
        match self {
            Risk::Elections => "spec.risk-elections",
            Risk::Logs => "spec.risk-logs",
            Risk::Progress => "spec.risk-progress",
            Risk::Nothing => "spec.risk-none",
        }
    }

    /// Whether a guarantee is at risk.
    pub(crate) fn is_unsafe(self) -> bool {
        matches!(self, Risk::Elections | Risk::Logs)
    }
}
