//! What a node did in a step, as a question and its answer: "Why did n2 refuse to vote for n1?"
//!
//! A rule is worth a question if the catalog has one for it in `rule.asked.<protocol>`. The answer, in
//! `rule.because.<protocol>`, is in the past tense and uses only the values that the node compared, so it stays true
//! however the run continues. A step in which an injected bug acted is explained by that bug alone.
//!
//! Such a pair is a [`Deed`]. It is made from a [`Reason`], which is the record of one rule that a node followed,
//! with the named values that it compared. `reason.broken` names the bug, if the node violated the rule.

use super::{Findings, Past};
use crate::i18n::Language;
use crate::model::rule::{RECORDED, SUSPECTED};
use crate::model::{Ballot, Datum, InjectedBug, Reason, UiText};
use crate::protocol::news;
use crate::pseudocode::ChangedCheck;

/// The names of the rules that a learner is least likely to expect.
const SURPRISES: [&str; 27] = [
    // Raft
    "one-vote",
    "stale-vote",
    "up-to-date",
    "lease-holds",
    "leads-itself",
    "hears-leader",
    "would-refuse",
    "step-down",
    "quorum-silent",
    "stale-append",
    "entry-missing",
    "entry-differs",
    "delete-conflict",
    "back-up",
    // Paxos and Multi-Paxos
    "promise-reports",
    "refuse-prepare",
    "refuse-propose",
    "adopt-highest",
    "fill-hole",
    "lead-ends",
    // Primary-backup replication
    "take-over",
    "deposed",
    "old-view",
    // Two-phase commit
    "locked",
    "too-little",
    "abort",
    "presume-abort",
];

/// One thing that a node did.
#[derive(Clone, Debug)]
pub(crate) struct Deed {
    /// The step number.
    pub(crate) step: u64,
    /// The rule that the node followed or broke, with the values that it compared.
    pub(crate) reason: Reason,
    pub(crate) question: UiText,
    pub(crate) answer: Vec<UiText>,
}

impl Deed {
    /// The deed of following a rule, if the catalog has a question for that rule.
    fn of_rule(step: u64, reason: &Reason, protocol: &str) -> Option<Deed> {
        let catalog = Language::default().catalog();
        let rule = reason.rule.name;
        if !catalog.has(&format!("rule.asked.{protocol}.{rule}")) {
            return None;
        }

        // A special case may have its own wording. Without one, the catalog falls back to that of the rule.
        let case = special_case(reason);
        let question_key = format!("rule.asked.{protocol}.{rule}{case}");
        let answer_key = format!("rule.because.{protocol}.{rule}{case}");

        let question = UiText { key: question_key.into(), values: reason.values.clone() };
        let answer = UiText { key: answer_key.into(), values: reason.values.clone() }.with("moment", step);
        Some(Deed { step, reason: reason.clone(), question, answer: vec![answer] })
    }

    /// Keeps the answer from citing a check that the node has not made.
    fn mention(&mut self, check: ChangedCheck) {
        let remark = |key| UiText::plain(key).with("name", check.bug_name()).with("moment", self.step);
        match check {
            ChangedCheck::Skipped(_) => self.answer.insert(0, remark("why.check-skipped")),
            ChangedCheck::Miscounted(_, sender) => {
                let text = remark("why.miscounted").with("node", self.reason.value("node"));
                self.answer = vec![text.with("sender", sender)];
            }
        }
    }

    /// Whether a learner is unlikely to have expected the deed.
    pub(crate) fn is_surprise(&self) -> bool {
        self.reason.broken.is_some() || SURPRISES.contains(&self.reason.rule.name)
    }

    /// Whether the node became leader or primary.
    pub(crate) fn becomes_leader(&self) -> bool {
        ["majority-of-votes", "lead", "take-over"].contains(&self.reason.rule.name)
    }

    /// The answer as a part of another one, with its step as evidence. It begins with the injected bug, if one acted.
    pub(crate) fn findings(self) -> Findings {
        let mut says = self.answer;
        if let Some(bug) = injected_bug(&self.reason) {
            let text = UiText::plain("why.bug-acted").with("name", String::from(bug.name));
            says.insert(0, text.with("moment", self.step));
        }
        Findings { says, moments: vec![self.step] }
    }
}

impl Past<'_> {
    /// What a node did in a step, in order.
    pub(crate) fn deeds(&mut self, step_number: u64) -> Vec<Deed> {
        let Some(step) = self.step(step_number) else { return Vec::new() };
        let protocol = self.present().profile().name;

        // Next to a broken rule, the usual reasons for the other rules may not hold.
        if step.is_irregular() {
            return step.reasons.iter().filter_map(|reason| self.bug_deed(step_number, reason)).collect();
        }

        let mut deeds = Vec::new();
        for reason in &step.reasons {
            let Some(mut deed) = Deed::of_rule(step_number, reason, protocol) else { continue };
            if let Some(check) = self.changed_check(reason, step_number) {
                deed.mention(check);
            }
            deeds.push(deed);
        }
        deeds
    }

    /// The check behind a reason that an injected bug has changed. Only a run that has had a bug needs a replay for that.
    fn changed_check(&self, reason: &Reason, step_number: u64) -> Option<ChangedCheck> {
        if !self.has_had_bug() {
            return None;
        }
        ChangedCheck::behind(reason.rule, self.history, self.id(step_number), || {
            self.cluster_after(step_number).facts()
        })
    }

    /// Why a step went as it did: the answer for its last surprise, or else for its last deed.
    pub(crate) fn explain_step(&mut self, step_number: u64) -> Option<Findings> {
        // `max_by_key` returns the last among equals.
        self.deeds(step_number).into_iter().max_by_key(Deed::is_surprise).map(Deed::findings)
    }

    /// The deed of following an injected bug, if the reason names one.
    pub(super) fn bug_deed(&self, step: u64, reason: &Reason) -> Option<Deed> {
        let name = String::from(injected_bug(reason)?.name);
        let question = UiText::plain("question.bug").with("name", name).with("node", reason.value("node"));
        Some(Deed { step, reason: reason.clone(), question, answer: self.bug_sentences(step, reason) })
    }

    /// What a node did because of an injected bug, without the remark that a bug is injected.
    fn bug_sentences(&self, step: u64, reason: &Reason) -> Vec<UiText> {
        let catalog = Language::default().catalog();
        let wording = reason.text(self.present().profile().name);
        let mut outcome_key = format!("{}.outcome", wording.key);
        if !catalog.has(&outcome_key) {
            return vec![wording];
        }
        if self.is_ballot_reused(step, reason) == Some(true) {
            outcome_key = "rule.paxos.new-ballot.reused".into();
        }

        let cause = UiText { key: format!("{}.cause", wording.key).into(), values: wording.values.clone() };
        let outcome = UiText { key: "why.bug-deed".into(), ..wording }.with("kind", outcome_key);
        if catalog.has(&cause.key) { vec![outcome, cause] } else { vec![outcome] }
    }

    /// Whether an earlier step has sent the ballot that a proposer starts without persisting it. `None` for any other
    /// reason.
    pub(super) fn is_ballot_reused(&self, step: u64, reason: &Reason) -> Option<bool> {
        let ballot = news::unpersisted_ballot(reason)?;
        let mut sent =
            (1..step).filter_map(|number| self.timeline().mark(number)).flat_map(|mark| &mark.sent);
        Some(sent.any(|message| message.field("ballot").as_ref() == Some(&ballot)))
    }
}

/// The bug that a node followed. A recorded node that breaks a rule has no injected bug.
pub(super) fn injected_bug(reason: &Reason) -> Option<&'static InjectedBug> {
    reason.broken.filter(|bug| ![&RECORDED, &SUSPECTED].contains(bug))
}

/// The suffix of the catalog key for a special case of a rule, or an empty one for the usual case. The cases are told
/// apart by the values that the node recorded with the rule.
fn special_case(reason: &Reason) -> &'static str {
    match reason.rule.name {
        // The voter has voted for itself.
        "one-vote" if are_equal(reason, "vote", "node") => "-own",
        // The candidate's log is empty, or ends in the same term as the voter's.
        "up-to-date" if reason.value("last_index") == Datum::Number(0) => "-empty",
        "up-to-date" if are_equal(reason, "own_term", "last_term") => "-longer",
        // The ballot is of the first round.
        "new-ballot" if matches!(reason.value("ballot"), Datum::Ballot(Ballot { round: 1, .. })) => "-first",
        // In single-decree Paxos, the reported value happens to be that of the proposer's client.
        "adopt-highest" if are_equal(reason, "value", "wish") && reason.value("slot") == Datum::Nothing => {
            "-own"
        }
        // A message has started the election, which was the deciding pre-vote.
        "election-timeout" if reason.value("from") != Datum::Nothing => "-prevote",
        // No participant has voted no, so the votes have come too late.
        "abort" if reason.value("voter") == Datum::Nothing => "-late",
        // The primary has waited for every backup, or for none.
        "tell" if reason.value("count").is_truthy() && are_equal(reason, "count", "backups") => "-all",
        "tell" if reason.value("count") == Datum::Number(0) => "-alone",
        _ => "",
    }
}

/// Whether two of the values that a node compared are equal.
fn are_equal(reason: &Reason, first: &str, second: &str) -> bool {
    reason.value(first) == reason.value(second)
}
