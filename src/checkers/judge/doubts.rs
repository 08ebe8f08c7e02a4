//! What keeps a run from getting a verdict although its steps could be checked, and the options that settle it.

use super::verdict::{Judgement, VerdictKind};
use crate::model::{Datum, Diagnostic, NodeSet, UiText};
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
    pub fn assumption(&self) -> Assumption {
        match self {
            Doubt::SeparateRuns { .. } => Assumption::SeparateRuns,
            Doubt::MissingNodes(_) => Assumption::MissingNodes,
            Doubt::NoLeader => Assumption::NoLeader,
            Doubt::Members { .. } => Assumption::Members,
        }
    }

    /// The catalog key of the lab's notice about it.
    pub fn notice(&self) -> &'static str {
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

/// The options that give a verdict to all runs of an inconclusive trace.
#[derive(Clone, Debug)]
pub(crate) struct Settlement {
    /// The verdict with these options.
    pub verdict: VerdictKind,
    pub assumptions: BTreeSet<Assumption>,
    /// Whether `--strict` is one of them.
    pub needs_strict: bool,
}

impl Settlement {
    /// Returns `None` if the runs have a verdict, or if no option can give them one.
    pub fn of(runs: &[Judgement]) -> Option<Settlement> {
        if runs.iter().map(Judgement::outcome).max()? != VerdictKind::Incomplete {
            return None;
        }

        let needs_strict = runs.iter().any(Judgement::may_lack_line);
        let plain_verdict = runs.iter().map(Judgement::plain_outcome).max()?;
        let verdict = if needs_strict { VerdictKind::Wrong } else { plain_verdict };
        let doubts = runs.iter().flat_map(|run| &run.doubts);
        let assumptions = doubts.map(Doubt::assumption).collect();

        (verdict != VerdictKind::Incomplete).then_some(Settlement { verdict, assumptions, needs_strict })
    }

    /// The options of both, for a command that judges both traces.
    pub fn and(mut self, other: Settlement) -> Settlement {
        self.verdict = self.verdict.max(other.verdict);
        self.assumptions.extend(other.assumptions);
        self.needs_strict |= other.needs_strict;
        self
    }
}

/// The likely result of runs that would get this verdict, as a clause.
pub(crate) fn likely_result(verdict: VerdictKind) -> UiText {
    UiText::plain(match verdict {
        VerdictKind::Correct | VerdictKind::PartlyChecked => "judge.likely-right",
        VerdictKind::Stuck => "judge.likely-stuck",
        VerdictKind::Incomplete | VerdictKind::Unchecked | VerdictKind::Wrong => "judge.likely-wrong",
    })
}

/// One text for each kind of doubt in these runs, about the first run that has it. A missing line is one kind.
pub(crate) fn describe_doubts(runs: &[Judgement]) -> Vec<UiText> {
    let mut kinds = BTreeSet::new();
    let mut texts = Vec::new();
    for run in runs {
        let new_doubts = run.doubts.iter().filter(|doubt| kinds.insert(doubt.assumption()));
        texts.extend(new_doubts.map(|doubt| run.describe_doubt(doubt)));
    }

    if !texts.is_empty()
        && let Some(run) = runs.iter().find(|run| run.may_lack_line())
        && let Some(step) = run.inconclusive.first()
    {
        texts.push(UiText::plain("judge.doubt-line").with("place", run.location_of(step.number)));
    }
    texts
}

impl Judgement {
    fn describe_doubt(&self, doubt: &Doubt) -> UiText {
        match doubt {
            Doubt::SeparateRuns { file } => UiText::plain("judge.doubt-runs").with("file", file.clone()),
            Doubt::MissingNodes(nodes) => {
                let names = nodes.iter().map(|node| Datum::from(self.recording.names[node.index()].clone()));
                let text = UiText::plain("judge.doubt-nodes").with("names", Vec::from_iter(names));
                text.with("place", self.start_location())
            }
            Doubt::NoLeader => UiText::plain("judge.doubt-no-leader").with("place", self.start_location()),
            Doubt::Members { step } => {
                UiText::plain("judge.doubt-members").with("place", self.location_of(*step))
            }
        }
    }
}
