//! Suggests likely questions for a state: why a vote was denied, why there is no leader, why a client is
//! waiting, why another value was proposed, and which nodes can win with their logs.
//!
//! The answers come from the protocol's questions. This module only selects and orders them.

use super::NonEvent;
use crate::history::History;
use crate::model::{Activity, Answer, AnyEnvelope, Datum, Event, Facts, NodeFacts, NodeId, Request, UiText};
use crate::sim::script::ScriptCommand;

#[cfg(feature = "screen")]
mod repairs;
mod subjects;

#[cfg(feature = "screen")]
pub(crate) use {
    repairs::repairs,
    subjects::{details, results, violations},
};

const MAX_REQUESTS: usize = 2; // how many waiting clients are asked about
const MAX_REFUSALS: usize = 2;

/// The suggested questions, most likely first, each with the `why-not` questions that answer it.
pub fn suggested_questions(facts: &Facts, history: &History) -> Vec<(UiText, Vec<NonEvent>)> {
    let open = NonEvent::open(facts, None);
    let alone = |question: NonEvent| (question.question_text(), vec![question]);
    let mut all: Vec<(UiText, Vec<NonEvent>)> = Vec::new();
    // Logs given as the initial state, as in an exam, usually come with this question.
    all.extend(winners(facts).filter(|_| history.last().is_none()));
    let mut refusals = refused(facts, history, &open).into_iter().map(alone);
    // Once there is a leader, a waiting client matters more than a refusal.
    if facts.newest_leader().is_none_or(|leader| !leader.up) {
        all.extend(refusals.by_ref());
    }
    all.extend(leaderless(facts));
    // A proposer may have been forced to propose a value other than its client's.
    let instead =
        |question: &&NonEvent| matches!(question, NonEvent::Known(known, _) if known.word == "propose");
    all.extend(open.iter().filter(instead).cloned().map(alone));
    let known = facts.clients.newest().map(|(_, request)| request);
    let waits = known.filter(|request| matches!(request.answer, Answer::Nothing) && request.mode.is_none());
    all.extend(waits.take(MAX_REQUESTS).filter_map(|request| waiting(request, facts, &open)));
    all.extend(refusals);
    all.extend(winners(facts).filter(|_| facts.newest_leader().is_none() || !facts.down().is_empty()));
    let mut seen = Vec::new();
    all.retain(|(text, _)| {
        let is_new = !seen.contains(text);
        seen.push(text.clone());
        is_new
    });
    all
}

/// The protocol's other questions about what has not happened, those about the selected node first.
pub(crate) fn other_non_events(facts: &Facts, node: NodeId) -> Vec<(UiText, Vec<NonEvent>)> {
    let ask = |question: NonEvent| match &question {
        NonEvent::Known(..) => Some((question.question_text(), vec![question])),
        NonEvent::Line(ScriptCommand::Event(Event::Request(..))) => {
            Some((UiText::plain("question.request").with("node", node), vec![question]))
        }
        // Nobody wonders why a running node cannot be restarted.
        NonEvent::Line(_) => None,
    };
    let mut all: Vec<_> = NonEvent::open(facts, Some(node)).into_iter().filter_map(ask).collect();
    all.sort_by_key(|(text, _)| {
        (text.values.first().is_none_or(|(_, it)| *it != node.into()), text.values.len() < 2)
    });
    all
}

/// Nodes that have just refused a request, or whose refusal is in flight.
fn refused(facts: &Facts, history: &History, open: &[NonEvent]) -> Vec<NonEvent> {
    let last = history.last().map(|step| step.letter.iter().chain(&step.sent).cloned().collect::<Vec<_>>());
    let flying = facts.messages.iter().rev().map(|in_flight| in_flight.letter.clone());
    let messages = last.into_iter().flatten().chain(flying).filter(|message| refuses(&**message));
    let question = |message: &dyn AnyEnvelope| {
        let ends: Vec<Datum> = vec![message.from().into(), message.to().into()];
        let word = message.kind().line.trim_end_matches("-reply");
        let known = facts.profile.why_not.iter().find(|known| known.word == word);
        let has_same_ends = |one: &&NonEvent| matches!(one, NonEvent::Known(_, values) if *values == ends);
        known
            .map(|known| NonEvent::Known(known, ends.clone()))
            .or_else(|| open.iter().find(has_same_ends).cloned())
    };
    messages.filter_map(|message| question(&*message)).take(MAX_REFUSALS).collect()
}

/// Whether a message rejects a request.
pub(crate) fn refuses(message: &dyn AnyEnvelope) -> bool {
    let is_false = |name: &str| message.field(name) == Some(Datum::Flag(false));
    message.kind().line == "refuse" || is_false("vote_granted") || is_false("success")
}

/// Who can win an election, if logs differ.
fn winners(facts: &Facts) -> Option<(UiText, Vec<NonEvent>)> {
    let win = facts.profile.why_not.iter().find(|known| known.word == "win")?;
    let end = |node: &NodeFacts| node.log().map(|log| (log.last_term(), log.last_index()));
    let differ = facts.nodes.windows(2).any(|pair| end(&pair[0]) != end(&pair[1]));
    let each = facts.nodes.iter().map(|node| NonEvent::Known(win, vec![node.id.into()]));
    differ.then(|| (UiText::plain("why.who-can-win"), each.collect()))
}

/// Why there is no leader. Explained for the last one if it is gone, and for each candidate; without
/// candidates, for the node whose timer runs out first.
fn leaderless(facts: &Facts) -> Option<(UiText, Vec<NonEvent>)> {
    let lead = facts.profile.why_not.iter().find(|known| known.word == "lead")?;
    if facts.newest_leader().is_some_and(|leader| leader.up) {
        return None;
    }
    let up = || facts.nodes.iter().filter(|node| node.up && !node.paused);
    let asks: Vec<&NodeFacts> = up().filter(|node| node.status.doing == Activity::Asks).collect();
    let next = up().min_by_key(|node| node.timers.iter().map(|(_, due)| *due).min().unwrap_or(u64::MAX));
    let who = if asks.is_empty() { next.into_iter().collect() } else { asks };
    let last = facts.clients.service.leaderships().last().and_then(|lead| facts.node(lead.node));
    let is_removed =
        |node: &NodeFacts| matches!(node.field("members"), Some(Datum::Nodes(all)) if !all.contains(node.id));
    let gone = last.filter(|node| !node.up || is_removed(node));
    let by = gone.into_iter().chain(who).map(|node| NonEvent::Known(lead, vec![node.id.into()])).collect();
    Some((UiText::plain("why.nobody-leads"), by))
}

/// Why a client has no answer: its entry is not committed, or its value not chosen or decided.
pub(super) fn waiting(
    request: &Request,
    facts: &Facts,
    open: &[NonEvent],
) -> Option<(UiText, Vec<NonEvent>)> {
    let (entry, value) =
        (vec![request.node.into(), request.ticket.index.into()], vec![(&request.command).into()]);
    let known = |word: &str| facts.profile.why_not.iter().find(|known| known.word == word);
    let is_about =
        |one: &&NonEvent| matches!(one, NonEvent::Known(_, values) if *values == entry || *values == value);
    let committed = known("commit").filter(|_| request.ticket.index > 0);
    let found = committed.map(|known| NonEvent::Known(known, entry.clone()));
    // A value may be chosen before the node that has to answer knows it.
    let is_undecided = |one: &&NonEvent| match one {
        NonEvent::Known(known, values) => known.word == "decide" && *values == entry[..1],
        NonEvent::Line(_) => false,
    };
    let found = found.or_else(|| open.iter().find(is_about).or(open.iter().find(is_undecided)).cloned())?;
    let text = UiText::plain("why.client-waits").with("node", request.node).with("command", &request.command);
    Some((text, vec![found]))
}

old_names!(why::suggestions);
