//! The result column of a sequence diagram: the description of a step in one line, with a clause for each action.
//!
//! A [`StepDescription`] lists what a node did in one step, as *statements* such as "n2 grants its vote". This module
//! joins them, and adds whether the step has chosen a value or violated a guarantee.

use super::outline::StepRange;
use crate::explain::step::{Sentence, SentenceLength, StepDescription, Weight};
use crate::i18n::MessageCatalog;
use crate::model::overview::Tone;
use crate::model::{AnyInFlight, Datum, Event, Facts, NodeSet, UiText};
use crate::sim::DropCause;
use crate::sim::history::timeline::Timeline;

/// How many clauses are kept at the start and at the end of a long result. Those in the middle are left out.
const LEADING_CLAUSES: usize = 3;
const TRAILING_CLAUSES: usize = 2;

/// The result of a step in a cluster with this many voters.
pub(crate) fn step_result_text(
    description: &StepDescription,
    voters: u8,
    form: SentenceLength,
    catalog: &MessageCatalog,
) -> String {
    let mut text =
        describe_event(description, catalog).unwrap_or_else(|| describe_actions(description, form, catalog));

    if let Some(count) = description.acceptor_count {
        let counted = UiText::plain("sequence.counted").with("text", text).with("count", count);
        text = catalog.format(&counted.with("all", usize::from(voters)));
    }
    if let Some(chosen) = &description.newly_chosen {
        let key = if chosen.is_learned { "result.chosen" } else { "result.chosen-unknown" };
        let news = chosen.statement.outcome(form).text.reworded(key);
        text = catalog.format(&news.with("text", text));
    }

    // Violations come first, because a narrow column loses the end of the text.
    let names = description.violated_names();
    if !names.is_empty() {
        let names = Datum::List(names.into_iter().map(Datum::from).collect());
        let violated = UiText::plain("sequence.violated").with("names", names);
        text = catalog.format(&violated.with("text", text));
    }
    text
}

/// Whether a step is good or bad news.
pub(super) fn tone(description: &StepDescription) -> Tone {
    if !description.violated_names().is_empty() || description.main_statement().weight == Weight::Bug {
        Tone::Bad
    } else if description.newly_chosen.is_some() || !description.step.acknowledged.is_empty() {
        Tone::Good
    } else {
        Tone::Neutral
    }
}

/// What happened to the row's message or request, if no node acted. The message column already names it.
fn describe_event(description: &StepDescription, catalog: &MessageCatalog) -> Option<String> {
    if description.main_actions().next().is_some() {
        return None;
    }

    let step = &description.step;
    let key = match step.event {
        Event::Drop(_) => match step.drop_cause {
            Some(DropCause::ReceiverDown) => "sequence.dropped-down",
            Some(DropCause::LossyNetwork) => "sequence.dropped-at-random",
            Some(DropCause::LinkDown) => "sequence.dropped-cut",
            None => "sequence.dropped",
        },
        Event::Hold(_) => "sequence.delayed",
        Event::Release(_) => "sequence.released",
        Event::Duplicate(_) => "sequence.duplicated",
        Event::Deliver(_) => "sequence.receives",
        Event::Request(..) | Event::Read(..) => "sequence.receives-request",
        _ => return None,
    };
    let node = step.message.as_deref().map(|message| message.to()).or(step.node);
    Some(catalog.format(&UiText::plain(key).with("node", node)))
}

/// What the node did, in order.
fn describe_actions(description: &StepDescription, form: SentenceLength, catalog: &MessageCatalog) -> String {
    let mut clauses: Vec<Sentence> =
        description.statements().iter().map(|statement| statement.outcome(form)).collect();
    clauses.dedup_by(|next, previous| next.says_the_same(previous));
    if !description.acknowledged_commands.is_empty() {
        let replies = UiText::plain("sequence.replies").with("node", description.step.node);
        clauses.push(Sentence::clause_of(replies, Weight::Success));
    }

    // A description has at least one statement.
    let mut line = Line::new(&clauses[0], catalog);
    if clauses.len() <= LEADING_CLAUSES + TRAILING_CLAUSES {
        line.push_all(&clauses[1..]);
    } else {
        line.push_all(&clauses[1..LEADING_CLAUSES]);
        line.push_ellipsis();
        line.push_all(&clauses[clauses.len() - TRAILING_CLAUSES..]);
    }
    line.text
}

/// Joins clauses so that consecutive ones about the acting node name it only once.
struct Line<'a> {
    text: String,
    /// Whether the subject of the last clause is the acting node.
    is_about_node: bool,
    catalog: &'a MessageCatalog,
}

impl<'a> Line<'a> {
    fn new(first: &Sentence, catalog: &'a MessageCatalog) -> Line<'a> {
        Line { text: first.clause(catalog), is_about_node: first.without_subject(catalog).is_some(), catalog }
    }

    fn push_all(&mut self, clauses: &[Sentence]) {
        for clause in clauses {
            let predicate = clause.without_subject(self.catalog);
            let is_about_node = predicate.is_some();
            match predicate {
                Some(predicate) if self.is_about_node => self.append("sequence.and", predicate),
                _ => self.append("sequence.then", clause.clause(self.catalog)),
            }
            self.is_about_node = is_about_node;
        }
    }

    fn push_ellipsis(&mut self) {
        self.append("sequence.then", "…".into());
        self.is_about_node = false;
    }

    /// Appends a text with the conjunction that has this catalog key.
    fn append(&mut self, key: &str, next: String) {
        let text = std::mem::take(&mut self.text);
        self.text = self.catalog.fill(key, &[("text", text.into()), ("next", next.into())]);
    }
}

/// Says that a folded row changes nothing, and which nodes its messages did not reach.
pub(super) fn of_fold(span: StepRange, timeline: &Timeline<'_>, catalog: &MessageCatalog) -> String {
    let mut unreached = NodeSet::default();
    for moment in (span.first..=span.last).filter_map(|step| timeline.moment(step)) {
        if let (Event::Drop(_), Some(route)) = (&moment.event, moment.summary.route) {
            unreached.insert(route.to);
        }
    }
    let key = if unreached.is_empty() { "sequence.idle" } else { "sequence.idle-dropped" };
    catalog.format(&UiText::plain(key).with("names", unreached))
}

/// Where a message in flight is going, and why it cannot arrive.
pub(super) fn in_flight(flight: &AnyInFlight, facts: &Facts, catalog: &MessageCatalog) -> String {
    let from = flight.message.from();
    let to = flight.message.to();
    let key = if flight.held {
        "sequence.in-flight-delayed"
    } else if facts.down().contains(to) {
        "sequence.in-flight-down"
    } else if facts.is_cut(from, to) {
        "sequence.in-flight-cut"
    } else if facts.paused().contains(to) {
        "sequence.in-flight-paused"
    } else {
        "sequence.in-flight"
    };
    catalog.format(&UiText::plain(key).with("node", to))
}
