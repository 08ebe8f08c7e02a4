//! A rule of the walk: one way in which two parts of the screen, or the screen and the run, must agree.
//!
//! A rule says whether it *applied* to a screen, and free play fails if one never did. So a rule cannot go silent
//! when the screen changes. It takes its wording from the catalog, with [`Frame::shows`] or [`super::frame::has_key`].

use super::frame::Frame;
use super::{
    accounting, algorithm, ballots, endings, hints, omissions, rounds, status, steadiness, tracker, trail,
    words,
};
use crate::common::seeds::Kind;

pub const RAFT: &str = "raft";
pub const PAXOS: &str = "paxos";
pub const MULTI_PAXOS: &str = "multi-paxos";
pub const TWO_PHASE_COMMIT: &str = "two-phase-commit";
pub const PASSIVE: &str = "passive";
pub const ACTIVE: &str = "active";
pub const EVERYWHERE: &[&str] = &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT, PASSIVE, ACTIVE];
pub const WITH_MAJORITIES: &[&str] = &[RAFT, PAXOS, MULTI_PAXOS];

/// Whether a screen passes, or `None` if it shows nothing that the rule is about.
pub type Verdict = Option<bool>;

pub struct Rule {
    /// What is wrong with a screen that fails.
    pub fault: &'static str,
    pub kind: Kind,
    /// The protocols in which it must apply at least once. It is checked in all.
    pub applies_in: &'static [&'static str],
    pub check: fn(&Frame<'_>) -> Verdict,
}

/// A rule against a screen that states something false. If in doubt, use this one.
pub const fn rule(
    fault: &'static str,
    applies_in: &'static [&'static str],
    check: fn(&Frame<'_>) -> Verdict,
) -> Rule {
    Rule { fault, kind: Kind::False, applies_in, check }
}

/// A rule against a screen that is true, but incomplete or untidy.
pub const fn untidy(
    fault: &'static str,
    applies_in: &'static [&'static str],
    check: fn(&Frame<'_>) -> Verdict,
) -> Rule {
    Rule { fault, kind: Kind::Untidy, applies_in, check }
}

/// Whether all cases pass, if there are any.
pub fn each<T>(cases: impl IntoIterator<Item = T>, mut passes: impl FnMut(T) -> bool) -> Verdict {
    cases.into_iter().map(&mut passes).reduce(|all, one| all && one)
}

/// The rules to check. `SYNOD_WALK_RULE=Tracker` leaves only those whose fault contains that text.
pub fn chosen() -> impl Iterator<Item = &'static Rule> {
    let wanted = std::env::var("SYNOD_WALK_RULE").unwrap_or_default();
    let all = [
        words::RULES,
        omissions::RULES,
        accounting::RULES,
        algorithm::RULES,
        trail::RULES,
        endings::RULES,
        tracker::RULES,
        rounds::RULES,
        ballots::RULES,
        status::RULES,
        hints::RULES,
        steadiness::RULES,
    ]
    .into_iter()
    .flatten();
    all.filter(move |rule| rule.fault.contains(&wanted))
}
