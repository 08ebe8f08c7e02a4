//! Condenses the statements of a phase into its *net change*, which has each kind of thing that happened once.
//!
//! 1. What a later step has outdated is dropped, such as an earlier count of votes.
//! 2. A *series* becomes one statement: a node has followed one rule for several entries, slots or transactions.
//! 3. Nodes that did the same share a statement.
//! 4. If there are still too many for an explanation, [`summarize`] gives up the details in which they differ.

use crate::explain::step::order::Occurrence;
use crate::explain::step::statement::Detail;
use crate::explain::step::{
    Narrator, Rank, Sentence, SentenceLength, Statement, StepContext, StepDescription, Weight,
    acknowledges_heartbeat,
};
use crate::model::{Datum, Event, Rule};
use crate::protocol::classify::is_acknowledgment;
use crate::sim::Step;
use crate::sim::history::timeline::Timeline;
use crate::util::text::merge_by;
use std::collections::BTreeSet;

/// The net change of consecutive steps, the last of which has led to this context.
pub(super) fn net_change(descriptions: &[StepDescription], context: &StepContext<'_>) -> Vec<Statement> {
    let narrator = Narrator::of(context.cluster_after.profile());
    let relevant = without_lost_heartbeat_replies(descriptions, context);
    let mut statements = current_statements(&relevant, narrator);
    (narrator.revise_outdated)(&mut statements, context);

    let series = into_series(statements, descriptions);
    let mut statements = merge(series.into_iter().flat_map(|series| join_series(series, narrator)));
    (narrator.relate_statements)(&mut statements, context);
    statements
}

/// Beside an acknowledgment of entries, a lost one of a heartbeat would be taken for another of those.
fn without_lost_heartbeat_replies<'a>(
    descriptions: &'a [StepDescription],
    context: &StepContext<'_>,
) -> Vec<&'a StepDescription> {
    let timeline = Timeline::through(context.history, context.moment_before);
    let mut messages = descriptions.iter().filter_map(|description| description.step.message.as_deref());
    let acknowledges_entries =
        messages.any(|message| is_acknowledgment(message) && !acknowledges_heartbeat(message, &timeline));

    let mut kept = Vec::from_iter(descriptions);
    if acknowledges_entries {
        kept.retain(|description| !loses_heartbeat_reply(&description.step, &timeline));
    }
    kept
}

/// Whether the acknowledgment of a heartbeat is lost in a step.
fn loses_heartbeat_reply(step: &Step, timeline: &Timeline<'_>) -> bool {
    let Some(message) = step.message.as_deref() else { return false };
    step.drop_cause.is_some() && acknowledges_heartbeat(message, timeline)
}

/// The statements of the steps in order, without the counts that a later one has made outdated.
fn current_statements(descriptions: &[&StepDescription], narrator: &Narrator) -> Vec<Statement> {
    let mut statements: Vec<Statement> = Vec::new();
    let mut counts: Vec<Statement> = Vec::new();
    for statement in descriptions.iter().copied().flat_map(statements_of) {
        if statement.rule.is_some() && statement.weight >= Weight::Bookkeeping {
            counts.retain(|count| !is_outdated(count, &statement, narrator));
        }
        if is_count(&statement) { counts.push(statement) } else { statements.push(statement) }
    }

    statements.extend(counts);
    statements.sort_by_key(|statement| statement.occurrences[0]);
    statements
}

/// The statements of a step, each with its place in time.
fn statements_of(description: &StepDescription) -> Vec<Statement> {
    let chosen = description.newly_chosen.iter().map(|chosen| &chosen.statement);
    let mut statements = match crash_with_bug(description) {
        Some(crash) => vec![crash],
        None => description.statements().into_iter().chain(chosen).cloned().collect(),
    };
    for (index, statement) in statements.iter_mut().enumerate() {
        statement.occurrences = vec![Occurrence::in_description(description, index)];
    }
    statements
}

/// A crash in which a bug acts. What the bug loses takes the place of the usual cause.
fn crash_with_bug(description: &StepDescription) -> Option<Statement> {
    let Event::Crash(_) = description.step.event else { return None };
    let bug = description.actions.iter().find(|action| action.weight == Weight::Bug)?;

    let mut crash = description.event.clone();
    crash.cause = Detail::Other(bug.outcome(SentenceLength::Full));
    crash.consequence = bug.cause().map_or(Detail::Omitted, Detail::Other);
    Some(crash)
}

/// Whether a statement says how far one node has come. Bookkeeping that names a list of nodes says who took part, and
/// would be wrong without some of them.
fn is_count(statement: &Statement) -> bool {
    statement.weight == Weight::Bookkeeping && !statement.outcome(SentenceLength::Full).can_be_shared()
}

/// Whether a count has been overtaken by its node's next action on the same slot or transaction.
fn is_outdated(count: &Statement, later: &Statement, narrator: &Narrator) -> bool {
    let positions = narrator.log_position_of(count).zip(narrator.log_position_of(later));
    let is_about_other_position = positions.is_some_and(|(ours, theirs)| ours != theirs);
    if is_about_other_position || count.actors() != later.actors() {
        return false;
    }

    // Of all bookkeeping, only another count replaces it.
    later.weight != Weight::Bookkeeping || is_count(later)
}

/// Groups the statements that belong to one series. A step that violates a guarantee keeps its own, with their causes.
fn into_series(statements: Vec<Statement>, descriptions: &[StepDescription]) -> Vec<Vec<Statement>> {
    let violating = descriptions.iter().filter(|description| !description.step.violations.is_empty());
    let violating: Vec<u64> = violating.map(|description| description.step.number).collect();

    let mut all: Vec<Vec<Statement>> = Vec::new();
    for statement in statements {
        let can_join = !violating.contains(&statement.occurrences[0].step);
        match all.iter_mut().find(|series| can_join && statement.continues(&series[0])) {
            Some(series) => series.push(statement),
            None => all.push(vec![statement]),
        }
    }
    all
}

/// One statement for a series, unless that is about a single position.
fn join_series(series: Vec<Statement>, narrator: &Narrator) -> Vec<Statement> {
    if series.len() == 1 {
        return series;
    }

    // The last step that has had an effect gives the values. `max_by_key` returns the last among equals.
    let Some(latest) = series.iter().max_by_key(|statement| statement.rank()) else { return series };
    let mut joined = latest.for_series(&series);

    // A wording such as "appends up to index 3" needs no list, and the cause of the last step still fits it.
    if !joined.outcome(SentenceLength::Full).prints_argument("span") {
        let others = series.iter().filter(|statement| !std::ptr::eq(*statement, latest));
        joined.occurrences.extend(others.flat_map(|statement| &statement.occurrences));
        return vec![joined];
    }

    let positions: BTreeSet<u64> =
        series.iter().flat_map(|statement| narrator.log_positions_of(statement)).collect();
    if positions.len() < 2 {
        return series;
    }

    joined.set("span", ranges(&positions)).omit_details();
    joined.occurrences = series.into_iter().flat_map(|statement| statement.occurrences).collect();
    vec![joined]
}

/// Numbers as a list of ranges, such as `1–3, 5`.
fn ranges(numbers: &BTreeSet<u64>) -> Vec<Datum> {
    let numbers = Vec::from_iter(numbers);
    let runs = numbers.chunk_by(|one, next| **one + 1 == **next);
    runs.map(|run| Datum::Range(*run[0], *run[run.len() - 1])).collect()
}

/// Drops repeated statements, and lets nodes that did the same share one.
fn merge(statements: impl Iterator<Item = Statement>) -> Vec<Statement> {
    let mut said = BTreeSet::new();
    let distinct =
        statements.filter(|statement| said.insert(statement.outcome(SentenceLength::Brief).meaning()));
    merge_by(distinct, Statement::merged_with)
}

/// Merges statements that only their causes keep apart. An explanation has at most one cause, and a small screen omits
/// that too, so they would read as the same sentence twice.
pub(super) fn merge_lookalikes(statements: Vec<Statement>) -> Vec<Statement> {
    merge_by(statements, merged_without_cause)
}

/// Merges the statement about the first step that violates a guarantee with its lookalikes, so that the outcome names all
/// nodes that did the same.
///
/// Its cause stays if the catalog has a form that names the node, under the cause's key with `-named`. Without one, a
/// last step keeps its own statement, because it is then the subject of the explanation.
pub(super) fn join_violator(statements: Vec<Statement>, descriptions: &[StepDescription]) -> Vec<Statement> {
    let Some(position) = descriptions.iter().position(|description| !description.step.violations.is_empty())
    else {
        return statements;
    };
    let step = descriptions[position].step.number;
    let is_last = position + 1 == descriptions.len();

    let mut of_step = statements.iter().filter(|statement| statement.is_about_step(step));
    let named_cause = of_step.find_map(NamedCause::of);

    merge_by(statements, |earlier, later| {
        let (violator, other) = if earlier.is_about_step(step) { (earlier, later) } else { (later, earlier) };
        if !violator.is_about_step(step) {
            return None;
        }

        let cause = match &named_cause {
            Some(cause) if violator.rule == Some(cause.rule) => Detail::Other(cause.sentence.clone()),
            _ if is_last => return None,
            _ => Detail::Omitted,
        };

        let mut merged = merged_without_cause(violator, other)?;
        merged.cause = cause;
        Some(merged)
    })
}

/// A cause that [names its node](Sentence::naming_its_node), with the rule that it explains.
struct NamedCause {
    rule: &'static Rule,
    sentence: Sentence,
}

impl NamedCause {
    fn of(statement: &Statement) -> Option<NamedCause> {
        let rule = statement.rule?;
        let sentence = statement.cause()?.naming_its_node()?;
        Some(NamedCause { rule, sentence })
    }
}

/// One statement for two that read the same apart from their nodes and causes.
fn merged_without_cause(one: &Statement, other: &Statement) -> Option<Statement> {
    one.outcome(SentenceLength::Brief).shared_subject(&other.outcome(SentenceLength::Brief))?;

    let mut without_cause = one.clone();
    without_cause.cause = Detail::Omitted;
    without_cause.merged_with(other)
}

/// Merges statements of a rank with others that say the same, without their causes and with this part of their
/// wording as the outcome.
pub(super) fn summarize(statements: Vec<Statement>, part: Option<&str>, rank: Rank) -> Vec<Statement> {
    merge_by(statements, |one, other| {
        if !can_be_summarized(one, part, rank) && !can_be_summarized(other, part, rank) {
            return None;
        }
        one.in_general(part).merged_with(&other.in_general(part))
    })
}

/// Whether a statement has this rank and this part. Without a part, it needs a cause to give up.
fn can_be_summarized(statement: &Statement, part: Option<&str>, rank: Rank) -> bool {
    if statement.rank() != rank {
        return false;
    }

    match part {
        Some(part) => statement.part(part).is_some(),
        None => statement.cause().is_some(),
    }
}
