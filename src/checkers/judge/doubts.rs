//! What keeps a run from getting a verdict although its steps could be checked, and the user's answers.

use crate::model::{Diagnostic, NodeSet};
use std::collections::BTreeSet;
use strum::{IntoStaticStr, VariantArray};

/// Something that the files do not show, and that the verdict depends on.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Doubt {
    /// The files were checked as separate runs, because they do not pass as one. But a Raft that persists nothing
    /// writes the same files.
    SeparateRuns {
        /// The file that begins the second run.
        file: String,
    },
    /// A violation may be in the steps of these nodes.
    MissingNodes(NodeSet),
    /// No node leads or stores an entry.
    NoLeader,
    /// Only a change of members can explain the step with this number. The judge counts a fixed majority.
    Members { step: u64 },
}

impl Doubt {
    /// What the user accepts to remove it.
    pub fn resolving_assumption(&self) -> Assumption {
        match self {
            Doubt::SeparateRuns { .. } => Assumption::SeparateRuns,
            Doubt::MissingNodes(_) => Assumption::MissingNodes,
            Doubt::NoLeader => Assumption::NoLeader,
            Doubt::Members { .. } => Assumption::Members,
        }
    }

    /// The catalog key of the lab's notice about it.
    pub fn notice_key(&self) -> &'static str {
        match self {
            Doubt::SeparateRuns { .. } => "judge.lab-runs",
            Doubt::MissingNodes(_) => "judge.lab-nodes",
            Doubt::NoLeader => "judge.lab-no-leader",
            Doubt::Members { .. } => "judge.lab-members",
        }
    }
}

/// The user's answer to a [`Doubt`], as a value of `--accept`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "kebab-case")]
pub(crate) enum Assumption {
    #[strum(serialize = "runs")]
    SeparateRuns,
    /// The opposite of [`Assumption::SeparateRuns`].
    OneRun,
    MissingNodes,
    NoLeader,
    Members,
}

impl Assumption {
    /// Its name after `--accept`.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Reads the values of `--accept`.
    pub fn parse_all(names: &[String]) -> Result<BTreeSet<Assumption>, Diagnostic> {
        let mut accepted = BTreeSet::new();
        for name in names {
            let Some(&assumption) = Assumption::VARIANTS.iter().find(|known| known.name() == name) else {
                let known = Assumption::VARIANTS.iter().map(|known| known.name());
                return Err(Diagnostic::unknown_word("error.judge-accept", name, known));
            };
            accepted.insert(assumption);
        }

        if accepted.contains(&Assumption::SeparateRuns) && accepted.contains(&Assumption::OneRun) {
            return Err(Diagnostic::from_key("error.judge-accept-both"));
        }
        Ok(accepted)
    }
}
