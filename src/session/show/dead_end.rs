//! The view `show dead-end`: whether the cluster can still make progress and, if not, what is left waiting.
//!
//! A bounded search decides whether the state is a dead end. If it is, a *trial run* lets a copy of the cluster run for
//! a second of virtual time, to tell the requests that are stuck from those that are only in progress.

use super::{STATES_PER_PAUSE, ViewPrinter, ViewSearch, lines};
use crate::i18n::MessageCatalog;
use crate::model::{Datum, Facts, NodeSet, Request, RequestStatus, UiText, labels};
use crate::search::{self, Bounds, Search, SearchEnd, SearchReport};
use crate::session::{Session, clients};
use crate::sim::Simulation;
use crate::util::tasks::yield_now;
use std::sync::Arc;

/// The maximum number of states that the search explores.
const MAX_STATES: u64 = 200_000;
/// How long the trial run lasts, in virtual milliseconds.
const TRIAL_MS: u64 = 1000;
/// The maximum number of events in the trial run.
const MAX_TRIAL_EVENTS: usize = 2000;

impl Session {
    /// Finds out whether anything can still be chosen or committed.
    pub(super) fn search_dead_end(&self) -> ViewSearch {
        let (from, now) = (self.cluster().fork(), self.facts());
        Box::pin(async move {
            yield_now().await;
            let bounds = Bounds { states: Some(MAX_STATES), ..search::dead_end_bounds_from(&*from) };
            let threads = 1;
            let mut search = Search::for_dead_end_trying_recovery(&*from, &bounds, threads)?;
            while search.advance(STATES_PER_PAUSE)?.end.is_none() {
                yield_now().await;
            }

            // Some nodes and requests may finish even in a dead end. A trial run shows which.
            let report = search.report();
            let can_progress = report.progress.end == Some(SearchEnd::Found);
            let later = (!can_progress).then(|| after_trial(&*from, now.time));
            let print: ViewPrinter =
                Arc::new(move |catalog| describe(&report, &now, later.as_ref(), catalog));
            Ok(print)
        })
    }
}

/// Gives an example run that makes progress. If there is none, `later` is the state after the trial run, and this gives
/// the extent of the search and the pending requests.
fn describe(report: &SearchReport, now: &Facts, later: Option<&Facts>, catalog: &MessageCatalog) -> String {
    let mut output = vec![report.result_sentence(catalog)];
    output.extend(report.found_run.iter().map(|line| format!("  {}", catalog.names().show(line))));
    let Some(later) = later else { return lines(output) };

    output.extend(lasting_doubt(now, later).iter().map(|text| catalog.format(text)));
    output.push(report.describe_coverage(catalog));

    for (number, request) in now.clients.newest_first().rev() {
        if is_unfulfilled(request, now) && !ends_in_trial(request, later.clients.get(number)) {
            output.push(request_line(request, now, catalog));
        }
    }
    lines(output)
}

/// Whether a request has neither got a reply nor taken effect.
fn is_unfulfilled(request: &Request, facts: &Facts) -> bool {
    request.reply().is_none() && !facts.profile.was_executed(request, &facts.safety)
}

/// Whether a request is pending now, but no longer after the trial run.
fn ends_in_trial(now: &Request, after_trial: Option<&Request>) -> bool {
    now.is_pending() && after_trial.is_some_and(|request| !request.is_pending())
}

/// Describes a request and its answer, with the reason if it was rejected.
fn request_line(request: &Request, facts: &Facts, catalog: &MessageCatalog) -> String {
    let mark = match &request.status {
        RequestStatus::Pending => "…",
        RequestStatus::Unknown => "?",
        RequestStatus::Refused(_) => "✗",
        RequestStatus::Acknowledged(_) => "✓",
    };
    let (key, argument_name) = if request.is_read() {
        ("clients.line-read", "key")
    } else if labels::describe_configuration(request.command.as_str()).is_some() {
        ("clients.line-members", "command")
    } else {
        ("clients.line", "command")
    };

    let sent = &request.made_at;
    let values = [
        ("node", Datum::from(request.node)),
        (argument_name, (&request.command).into()),
        ("time", sent.time.into()),
        ("step", sent.step.into()),
        ("answer", clients::status_text(request, facts).into()),
    ];
    let mut line = format!("{mark} {}", catalog.fill(key, &values));

    if let Some(reply) = request.reply() {
        let values = [("time", reply.received_at.time.into()), ("step", reply.received_at.step.into())];
        line += &catalog.fill("clients.line-when", &values);
    }
    if let Some(reason) = clients::refusal(request, facts.profile.name) {
        line += &format!(" {}", catalog.format(&reason));
    }
    line
}

/// The state after a copy of the cluster has run on its schedule for a while.
fn after_trial(from: &dyn Simulation, now: u64) -> Facts {
    let mut copy = from.fork();
    for _ in 0..MAX_TRIAL_EVENTS {
        let Some((event, time)) = copy.next_event() else { break };
        if time > now + TRIAL_MS {
            break;
        }
        let Ok(_step) = copy.apply(&event, time.max(now)) else { break };
    }
    copy.facts()
}

/// In two-phase commit: which participants stay in doubt in the trial run, and which nodes finish.
fn lasting_doubt(now: &Facts, later: &Facts) -> Vec<UiText> {
    let locked = later.nodes.iter().filter(|node| node.field("locked") == Some(Datum::Flag(true)));
    let in_doubt: NodeSet = locked.map(|node| node.id).collect();
    if in_doubt.is_empty() {
        return Vec::new();
    }

    let is_waiting = now.profile.liveness.is_waiting;
    let mut finished = NodeSet::default();
    for (node_now, node_later) in now.nodes.iter().zip(&later.nodes) {
        if is_waiting(node_now, now) && !is_waiting(node_later, later) {
            finished.insert(node_now.id);
        }
    }

    let mut sentences = vec![UiText::plain("show.stays-in-doubt").with("names", in_doubt)];
    if !finished.is_empty() {
        sentences.push(UiText::plain("show.others-finish").with("names", finished));
    }
    sentences
}
