//! Finds the rules whose usual cause cites a check that an injected bug has removed or changed.
//!
//! A node records that a bug has acted only if it then does something else than a correct node. In the other steps it
//! records the correct rule, although it has not made that rule's checks: with `append-at-end`, no consistency check
//! "passes". The pseudocode says which checks a bug changes, and the tables here say which checks a cause cites.

use super::Pseudocode;
use crate::model::{Facts, InjectedBug, NodeId, Rule};
use crate::protocol::multi_paxos::rules as multi;
use crate::protocol::paxos::message::PREPARE;
use crate::protocol::paxos::rules as paxos;
use crate::protocol::raft::message::VOTE;
use crate::protocol::raft::rules as raft;
use crate::protocol::two_phase_commit::rules as commit;
use crate::sim::Step;
use crate::sim::history::{History, MomentId};

/// Rules, each with the rules of the checks that its cause cites.
type Citations = [(&'static Rule, &'static [&'static Rule])];

/// Checks that a node makes in the step itself.
static CHECKS: &Citations = &[
    (&raft::GRANT_VOTE, &[&raft::ONE_VOTE, &raft::UP_TO_DATE]),
    (&raft::MAJORITY_OF_VOTES, &[&raft::MAJORITY_OF_VOTES]),
    (&raft::APPEND_ENTRIES, &[&raft::ENTRY_MISSING]),
    (&raft::NOTHING_NEW, &[&raft::ENTRY_MISSING]),
    (&raft::COMMIT_BY_MAJORITY, &[&raft::COMMIT_OWN_TERM]),
    (&paxos::PROMISE, &[&paxos::REFUSE_PREPARE]),
    (&paxos::ADOPT_HIGHEST, &[&paxos::ADOPT_HIGHEST]),
    (&paxos::ACCEPT, &[&paxos::REFUSE_PROPOSE]),
    (&paxos::ACCEPT_RAISES, &[&paxos::REFUSE_PROPOSE]),
    (&paxos::CHOSEN, &[&paxos::CHOSEN]),
    (&multi::ADOPT_HIGHEST, &[&multi::ADOPT_HIGHEST]),
    (&multi::CHOSEN, &[&multi::CHOSEN]),
    (&commit::YES, &[&commit::TOO_LITTLE]),
    (&commit::COMMIT, &[&commit::YES_MISSING]),
];

/// Checks that kept old replies out of a count in earlier steps.
static COUNTS: &Citations = &[
    (&raft::MAJORITY_OF_VOTES, &[&raft::STALE_REPLY]),
    (&paxos::PROMISES_MISSING, &[&paxos::STALE_PROMISE]),
    (&paxos::FREE_CHOICE, &[&paxos::STALE_PROMISE]),
    (&multi::LEAD, &[&paxos::STALE_PROMISE]),
];

/// How an injected bug bears on a step in which it has not acted.
#[derive(Clone, Copy, Debug)]
pub(crate) enum CheckChangedByBug {
    /// The node has not made the usual check, which would have led to the same result.
    Skipped(&'static InjectedBug),
    /// The node relies on a count that includes this node's reply to an earlier term or ballot.
    CountsStaleReply(&'static InjectedBug, NodeId),
}

impl CheckChangedByBug {
    /// The changed check behind a rule of a step that follows `previous`. `facts` gives the state after the step, and is
    /// called only if it matters.
    pub fn of_rule_in_step(
        rule: &Rule,
        step: &Step,
        history: &History,
        previous: MomentId,
        facts: impl FnOnce() -> Facts,
    ) -> Option<CheckChangedByBug> {
        let checks = cited_by(rule, CHECKS);
        let counts = cited_by(rule, COUNTS);
        if checks.is_empty() && counts.is_empty() {
            return None;
        }

        let facts = facts();
        if let Some(bug) = changing_bug(rule, counts, &facts)
            && let Some(reply) = step.message.as_deref()
            && let Some(sender) = miscounted_sender(bug, reply.to(), history, previous)
        {
            return Some(CheckChangedByBug::CountsStaleReply(bug, sender));
        }
        changing_bug(rule, checks, &facts).map(CheckChangedByBug::Skipped)
    }

    /// Whether an injected bug has removed or replaced the check of this rule. A secret one may have changed any.
    pub fn affects_rule(check: &Rule, facts: &Facts) -> bool {
        facts.config.hides_bugs || changing_bug(check, &[check], facts).is_some()
    }

    /// The name of the bug.
    pub fn bug_name(self) -> String {
        let (CheckChangedByBug::Skipped(bug) | CheckChangedByBug::CountsStaleReply(bug, _)) = self;
        bug.name.into()
    }
}

/// The sender of the last reply that a bug has made a node count up to a moment, since it began its election or ballot.
fn miscounted_sender(
    bug: &InjectedBug,
    counting_node: NodeId,
    history: &History,
    mut moment: MomentId,
) -> Option<NodeId> {
    loop {
        let step = history.step_to(moment)?;
        moment = history.moment(moment)?.parent;
        if step.node != Some(counting_node) {
            continue;
        }

        if step.sent.iter().any(|message| [&VOTE, &PREPARE].contains(&message.kind())) {
            return None;
        }
        if step.reasons.iter().any(|reason| reason.bug == Some(bug)) {
            return Some(step.message.as_deref()?.from());
        }
    }
}

fn cited_by(rule: &Rule, citations: &Citations) -> &'static [&'static Rule] {
    let found = citations.iter().find(|(listed, _)| std::ptr::eq(*listed, rule));
    found.map_or(&[], |(_, checks)| checks)
}

/// An injected bug that removes or replaces the line of one of these checks, in a handler that applies the rule.
fn changing_bug(rule: &Rule, checks: &[&Rule], facts: &Facts) -> Option<&'static InjectedBug> {
    if facts.injected_bugs.is_empty() {
        return None;
    }

    let handlers = Pseudocode::of(facts.profile).handlers.iter();
    let handlers = handlers.filter(|handler| handler.lines.iter().any(|line| line.has_rule(rule.name)));
    for line in handlers.flat_map(|handler| &handler.lines) {
        if !checks.iter().any(|check| line.has_rule(check.name)) {
            continue;
        }
        // A timer bug replaces a line, but keeps its check.
        for bug in facts.injected_bugs.iter().filter(|bug| !bug.is_timer_bug()) {
            if line.change_by_bug(bug.name).is_some_and(|change| change.removes_line) {
                return Some(bug);
            }
        }
    }
    None
}
