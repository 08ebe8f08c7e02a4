//! Describes an exact outlook: one row for each entry or value, with its verdict and the reason.
//!
//! The *outlook* says what can still happen from the current state. Each of its *findings* is about a Raft entry, which
//! is safe, at risk or doomed, or about a Paxos value, which is chosen, possible or impossible.
//!
//! The start of a long log is settled: nothing can change there any more. Most of it is summarized in a single row.

use crate::i18n::MessageCatalog;
use crate::model::{Datum, UiText};
use crate::search::exact::logs::{self, EntryVerdict};
use crate::search::exact::{
    ExactOutlook, ItemVerdict, LogChange, NO_OP, Value, ValueVerdict, VerdictReason, acceptors,
};
use crate::util::text_layout::width;

/// How many settled indexes or slots keep their rows before the first one that is not settled.
const MAX_SETTLED: u64 = 20;
/// The width of the verdict and the gap after it.
const VERDICT_WIDTH: usize = 11;
/// The gap after a verdict that is too long for that width.
const MIN_GAP: usize = 2;

/// The index or slot that a finding is about; 0 in single-decree Paxos.
fn position(finding: &ItemVerdict) -> u64 {
    match finding {
        ItemVerdict::Entry(entry) => entry.index,
        ItemVerdict::Value(value) => value.slot.unwrap_or(0),
    }
}

/// The last index or slot that is summarized and has no row of its own, if any.
fn last_omitted(outlook: &ExactOutlook) -> Option<u64> {
    let findings = &outlook.verdicts;
    // A finding has an example run if something can still change there.
    let first_unsettled = match findings.iter().find(|finding| finding.has_witness_run()) {
        Some(unsettled) => position(unsettled),
        None => position(findings.last()?) + 1,
    };

    let first_listed = first_unsettled.checked_sub(MAX_SETTLED)?;
    let last = first_listed.checked_sub(1)?;
    // Summarizing a single row would save nothing.
    if last > 1 { Some(last) } else { None }
}

/// The findings that have a row of their own.
pub(crate) fn listed_verdicts(outlook: &ExactOutlook) -> &[ItemVerdict] {
    let findings = &outlook.verdicts;
    let Some(last) = last_omitted(outlook) else { return findings };
    let omitted_count = findings.partition_point(|finding| position(finding) <= last);
    &findings[omitted_count..]
}

/// The one row for the settled start of a long log.
pub(crate) fn omitted_prefix_row(outlook: &ExactOutlook) -> Option<UiText> {
    let key = match outlook.verdicts.first()? {
        ItemVerdict::Entry(_) => "outlook.first-entries",
        ItemVerdict::Value(_) => "outlook.first-slots",
    };
    Some(UiText::plain(key).with("last", last_omitted(outlook)?))
}

/// The parts of a row.
struct Row {
    subject: String,
    /// The catalog key of the verdict.
    verdict: &'static str,
    reason: String,
}

/// The start of a row, which ends with the verdict, and the reason. The start is padded if a reason follows.
pub(crate) fn row(finding: &ItemVerdict, catalog: &MessageCatalog) -> (String, String) {
    let Row { subject, verdict, reason } = match finding {
        ItemVerdict::Entry(entry) => entry_row(entry, catalog),
        ItemVerdict::Value(value) => value_row(value, catalog),
    };
    let start = catalog
        .fill("outlook.row", &[("subject", subject.into()), ("verdict", UiText::plain(verdict).into())]);

    let padding = VERDICT_WIDTH.saturating_sub(width(catalog.get(verdict)));
    let gap = if reason.is_empty() { 0 } else { padding.max(MIN_GAP) };
    (start + &" ".repeat(gap), reason)
}

/// What the verdicts mean, or why there are none.
pub(crate) fn footnote(outlook: &ExactOutlook) -> UiText {
    match outlook.verdicts.first() {
        Some(ItemVerdict::Entry(_)) => UiText::plain("outlook.about-entries"),
        Some(ItemVerdict::Value(_)) => UiText::plain("outlook.about-values"),
        None => UiText::plain(format!("outlook.empty-{}", outlook.cluster.profile().name)),
    }
}

fn entry_row(entry: &EntryVerdict, catalog: &MessageCatalog) -> Row {
    let subject =
        catalog.fill("outlook.entry", &[("index", entry.index.into()), ("term", entry.term.into())]);
    let (verdict, reason) = match entry.status {
        logs::EntryStatus::Safe => ("outlook.safe", String::new()),
        logs::EntryStatus::AtRisk => ("outlook.at-risk", threat(entry, catalog)),
        logs::EntryStatus::Doomed => ("outlook.doomed", catalog.get("outlook.no-winner").into()),
    };
    Row { subject, verdict, reason }
}

/// Who can overwrite an entry, and what must happen first.
fn threat(entry: &EntryVerdict, catalog: &MessageCatalog) -> String {
    let Some((node, voters)) = entry.overwritten_by() else { return String::new() };

    let moves = describe_moves(entry, catalog);
    let key = if moves.is_some() {
        "outlook.wins-later"
    } else if entry.is_missing_on_leader() {
        "outlook.leader-lacks"
    } else {
        "outlook.wins"
    };
    catalog.fill(key, &[("node", node.into()), ("voters", voters.into()), ("moves", moves.into())])
}

/// The moves that must happen before an entry can be overwritten, joined with "then". `None` if there are none.
fn describe_moves(entry: &EntryVerdict, catalog: &MessageCatalog) -> Option<String> {
    let moves = entry.log_changes_to_lose();
    let phrases = moves.iter().map(|step| catalog.format(&move_text(step)));
    phrases.reduce(|before, after| {
        catalog.fill("outlook.then", &[("before", before.into()), ("after", after.into())])
    })
}

/// Describes one change to a log: an old message arrives, a node is elected first, or a leader appends or copies
/// entries.
fn move_text(step: &LogChange) -> UiText {
    let key = if step.message.is_some() {
        "outlook.move-message"
    } else if step.term.is_none() {
        "outlook.move-elected"
    } else if step.leader == step.changed_node {
        "outlook.move-appends"
    } else {
        "outlook.move-copies"
    };

    UiText::plain(key)
        .with("from", step.leader)
        .with("to", step.changed_node)
        .with("index", step.new_last_index)
        .with("term", step.term)
}

fn command_or_no_op(value: &Value) -> Datum {
    value.clone().unwrap_or_else(|| NO_OP.into()).into()
}

fn value_row(finding: &ValueVerdict, catalog: &MessageCatalog) -> Row {
    let key = match (finding.slot, &finding.value) {
        (None, Some(_)) => "outlook.value",
        (None, None) => "outlook.new-value",
        (Some(_), Some(_)) => "outlook.slot-value",
        (Some(_), None) => "outlook.slot-new-value",
    };
    let subject = UiText::plain(key)
        .with("slot", finding.slot)
        .with("value", finding.value.as_ref().map(command_or_no_op));

    let verdict = match finding.status {
        acceptors::ValueStatus::Chosen => "outlook.chosen",
        acceptors::ValueStatus::Possible => "outlook.possible",
        acceptors::ValueStatus::Impossible => "outlook.impossible",
    };

    Row { subject: catalog.format(&subject), verdict, reason: catalog.format(&value_reason(finding)) }
}

/// Why a value is chosen, possible or impossible.
fn value_reason(finding: &ValueVerdict) -> UiText {
    match &finding.reason {
        VerdictReason::Accepted(ballot, nodes) => {
            UiText::plain("outlook.accepted").with("nodes", *nodes).with("ballot", *ballot)
        }
        VerdictReason::HighestInMajority(ballot, nodes) => {
            UiText::plain("outlook.adopted").with("nodes", *nodes).with("ballot", *ballot)
        }
        VerdictReason::EmptyMajority(nodes) if finding.slot.is_some() => {
            UiText::plain("outlook.open-slot").with("nodes", *nodes)
        }
        VerdictReason::EmptyMajority(nodes) => UiText::plain("outlook.open").with("nodes", *nodes),
        VerdictReason::MarkedChosenAtStart => UiText::plain("given.marked"),
        VerdictReason::BallotInProgress => UiText::plain("outlook.in-progress"),
        VerdictReason::OtherChosen(value) => {
            UiText::plain("outlook.other-chosen").with("value", value.clone())
        }
        VerdictReason::EveryMajorityForcesOther if finding.slot.is_some() => {
            UiText::plain("outlook.outvoted-slot")
        }
        VerdictReason::EveryMajorityForcesOther => UiText::plain("outlook.outvoted"),
    }
}
