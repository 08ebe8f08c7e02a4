//! Groups the wrong steps of a run by the rule that they break, and ranks all problems by how serious they are.
//!
//! A *rule* says what one node may do, and a *guarantee*, such as Election Safety, must hold for the whole cluster.
//! Each broken rule has a `Risk`: the kind of guarantee that it endangers. A violation often shows long after the step
//! that caused it, so it is charged to the latest group of steps whose risk fits. A *finding* is a problem that no
//! single step shows, such as a stuck node.

use crate::conformance::{Finding, IrregularStep, is_about_elections};
use crate::model::{Profile, Risk, Violation};
use std::cmp::Reverse;

/// From the least serious to the most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Severity {
    /// A step departs from the paper in a way that endangers no guarantee.
    HarmlessDeviation,
    /// A node makes no progress.
    Stuck,
    /// A step breaks a rule that a guarantee depends on, but the trace shows no violation.
    BreaksSafetyRule,
    /// The trace shows that a guarantee is violated.
    ViolatesGuarantee,
}

impl Severity {
    /// Its name in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Severity::HarmlessDeviation => "departs",
            Severity::Stuck => "no-progress",
            Severity::BreaksSafetyRule => "unsafe",
            Severity::ViolatesGuarantee => "violates",
        }
    }
}

/// The steps that break one rule with the same risk.
#[derive(Debug)]
pub(super) struct WrongSteps {
    pub first: IrregularStep,
    pub count: u64,
    /// The number of the latest one.
    latest: u64,
    /// The guarantees that were violated at one of these steps, or with no other such step in between.
    pub violations: Vec<Violation>,
}

/// What the steps of one group have in common.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Mistake {
    /// The name of the broken rule.
    rule: &'static str,
    risk: Risk,
}

impl IrregularStep {
    pub(super) fn risk(&self) -> Risk {
        self.broken_rule().map_or(Risk::Nothing, |reason| reason.risk)
    }

    /// Returns `None` if the step breaks no rule, and only violates a guarantee.
    fn mistake(&self) -> Option<Mistake> {
        Some(Mistake { rule: self.broken_rule()?.rule.name, risk: self.risk() })
    }
}

impl WrongSteps {
    /// Two leaders in a term endanger the logs too, but wrong logs cannot lead to two leaders.
    fn may_cause(&self, violation: &Violation) -> bool {
        let Some(mistake) = self.first.mistake() else { return true };
        match mistake.risk {
            Risk::TwoLeaders => true,
            Risk::DivergingLogs => !is_about_elections(violation.guarantee),
            Risk::NoProgress | Risk::Nothing => false,
        }
    }
}

/// All wrong steps of a run.
#[derive(Debug, Default)]
pub(super) struct WrongStepGroups {
    groups: Vec<WrongSteps>,
}

impl WrongStepGroups {
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    pub fn has_unsafe(&self) -> bool {
        self.groups.iter().any(|group| Problem::Steps(group).severity() >= Severity::BreaksSafetyRule)
    }

    pub fn add(&mut self, mut step: IrregularStep) {
        let mut own_violations = self.charge_violations_to_causes(&mut step);

        let mistake = step.mistake();
        let latest = step.number;
        if mistake.is_some()
            && let Some(group) = self.groups.iter_mut().find(|group| group.first.mistake() == mistake)
        {
            group.count += 1;
            group.latest = latest;
            group.violations.append(&mut own_violations);
        } else if mistake.is_some() || !own_violations.is_empty() {
            self.groups.push(WrongSteps { first: step, count: 1, latest, violations: own_violations });
        }
    }

    /// Takes the violations out of a step. Unless the step itself is unsafe, they are probably the late effects of
    /// earlier steps, and are added to their groups. Returns the violations that have no earlier cause.
    fn charge_violations_to_causes(&mut self, step: &mut IrregularStep) -> Vec<Violation> {
        let mut own_violations = Vec::new();
        for violation in std::mem::take(&mut step.violations) {
            let cause = if step.risk().is_unsafe() { None } else { self.latest_endangering(&violation) };
            match cause {
                Some(group) => group.violations.push(violation),
                None => own_violations.push(violation),
            }
        }
        own_violations
    }

    /// The latest steps that could have caused a violation.
    fn latest_endangering(&mut self, violation: &Violation) -> Option<&mut WrongSteps> {
        let causes = self.groups.iter_mut().filter(|group| group.may_cause(violation));
        causes.max_by_key(|group| group.latest)
    }

    /// These steps and the other findings, with the worst first.
    pub fn problems_worst_first<'a>(&'a self, findings: &'a [Finding]) -> Vec<Problem<'a>> {
        let mut problems: Vec<_> = self.groups.iter().map(Problem::Steps).collect();
        problems.extend(findings.iter().map(Problem::Finding));
        problems.sort_by_key(|problem| (Reverse(problem.severity()), problem.step()));
        problems
    }
}

/// One item of a report.
#[derive(Clone, Copy)]
pub(super) enum Problem<'a> {
    Steps(&'a WrongSteps),
    Finding(&'a Finding),
}

impl Problem<'_> {
    pub fn severity(self) -> Severity {
        match self {
            Problem::Steps(group) if !group.violations.is_empty() => Severity::ViolatesGuarantee,
            Problem::Steps(group) if group.first.risk().is_unsafe() => Severity::BreaksSafetyRule,
            Problem::Finding(finding) if finding.is_stuck() => Severity::Stuck,
            Problem::Finding(finding) if finding.is_stale_read() => Severity::ViolatesGuarantee,
            Problem::Steps(_) | Problem::Finding(_) => Severity::HarmlessDeviation,
        }
    }

    /// The number of the step at which it first shows.
    pub fn step(self) -> u64 {
        match self {
            Problem::Steps(group) => group.first.number,
            Problem::Finding(finding) => finding.step,
        }
    }

    /// The name of the broken rule, if there is one.
    pub fn rule(self) -> Option<&'static str> {
        match self {
            Problem::Steps(group) => group.first.mistake().map(|mistake| mistake.rule),
            Problem::Finding(finding) => Some(finding.rule.name),
        }
    }

    /// The id of a violated guarantee: one of Figure 3 if possible, which the protocol lists first.
    pub fn guarantee(self, profile: &Profile) -> Option<&'static str> {
        match self {
            Problem::Steps(group) => {
                let mut ids = profile.guarantees.iter().map(|guarantee| guarantee.id);
                ids.find(|id| group.violations.iter().any(|violation| violation.guarantee == *id))
            }
            Problem::Finding(_) => None,
        }
    }
}
