//! Chooses the request that stands [above each card](crate::tui::widgets::clients).

use super::client_status_text;
use crate::model::{Activity, NodeId, Request, RequestStatus, UiText};
use crate::session::clients::attempts::AttemptRow;
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::lab::picture::tracker::RoundTracker;
use crate::tui::lab::run::LabRun;
use crate::tui::widgets::clients::{self, ShownClient};
use crate::tui::widgets::paint::{Painter, Wording};
use ratatui::layout::Rect;

pub(in crate::tui::lab) fn draw(
    painter: &mut Painter<'_>,
    row: Rect,
    cards: &[(NodeId, Rect)],
    cx: PaneContext<'_>,
) {
    let mut shown = Vec::new();
    for &(node, node_card_area) in cards {
        let Some(request) = request_at(node, RoundTracker::of(cx)) else { continue };
        let (outcome, outcome_style) = client_status_text(request, cx);
        let short_outcome = Wording::Short.format(&request.client_knowledge_text(cx.catalog), cx.catalog);

        let others = others_in_queue(request, cx.run);
        let with_count = |text: String, wording: Wording| match others {
            0 => text,
            _ => wording
                .format(&UiText::plain("clients.more").with("text", text).with("count", others), cx.catalog),
        };
        shown.push(ShownClient {
            node_card_area,
            command: request.request_label(cx.catalog),
            outcome: with_count(outcome, Wording::Full),
            short_outcome: with_count(short_outcome, Wording::Short),
            outcome_style,
        });
    }
    clients::draw(painter, row, &shown);
}

/// The request to show above a node. If the latest one is a write without news, it gives way to that of the tracker. Of
/// several writes without an answer, the oldest stays in view.
pub(crate) fn request_at(node: NodeId, tracker: RoundTracker<'_>) -> Option<&AttemptRow> {
    let run = tracker.run;
    let latest = latest_request(node, run)?;
    if latest.is_read() {
        return Some(latest);
    }
    let shown = if has_news(latest, run) { latest } else { tracked_request(node, tracker).unwrap_or(latest) };

    let queue = queue_at(node, run);
    if !queue.contains(&shown.number) {
        return Some(shown);
    }
    run.cache()
        .client_requests
        .iter()
        .find(|row| !row.is_retried && !row.is_read() && queue.contains(&row.number))
}

/// The numbers of the last requests to a node that wait together, or that have been left without a reply in one term.
fn queue_at(node: NodeId, run: &LabRun) -> Vec<u64> {
    let mut taken = run
        .facts()
        .clients
        .newest_first()
        .filter(|(_, request)| request.node == node && !matches!(request.status, RequestStatus::Refused(_)))
        .peekable();
    let Some(&(_, newest)) = taken.peek() else { return Vec::new() };

    let is_alike = |request: &Request| match (&request.status, &newest.status) {
        (RequestStatus::Pending, RequestStatus::Pending) => true,
        (RequestStatus::Unknown, RequestStatus::Unknown) => request.ticket.epoch == newest.ticket.epoch,
        _ => false,
    };
    taken.take_while(|(_, request)| is_alike(request)).map(|(index, _)| index + 1).collect()
}

/// The number of other requests that a shown one stands for.
fn others_in_queue(shown: &AttemptRow, run: &LabRun) -> usize {
    let queue = queue_at(shown.node(), run);
    if queue.contains(&shown.number) { queue.len() - 1 } else { 0 }
}

/// Whether a request has just been sent, or the last key has ended its wait.
fn has_news(row: &AttemptRow, run: &LabRun) -> bool {
    let earlier = run.cache().facts_before_key.as_ref().and_then(|facts| facts.clients.get(row.number - 1));
    let has_ended = !row.request.is_pending() && earlier.is_none_or(Request::is_pending);
    row.attempt.sent_at.step == run.facts().step || has_ended
}

/// The request that a node's round in the tracker serves.
fn tracked_request(node: NodeId, tracker: RoundTracker<'_>) -> Option<&AttemptRow> {
    let round =
        tracker.most_relevant_round().filter(|round| round.is_open() || round.has_just_passed_phase())?;
    let ticket = round.ticket.filter(|_| round.owner == Some(node))?;
    let mut taken =
        tracker.run.cache().client_requests.iter().filter(|row| !row.is_retried && !is_rejected(row));
    taken.rfind(|row| row.node() == node && row.request.ticket == ticket)
}

fn is_rejected(row: &AttemptRow) -> bool {
    row.attempt.is_refused() && (row.is_retried || !row.request.is_aborted)
}

/// The latest request to a node. A rejection is shown only in its own step, so that it hides no waiting client. A client
/// with an answer does not come back after that, and leaves a former leader when another node takes a request.
fn latest_request(node: NodeId, run: &LabRun) -> Option<&AttemptRow> {
    let facts = run.facts();
    let newest_first = || run.cache().client_requests.iter().rev();
    let is_current =
        |request: &AttemptRow| !is_rejected(request) || request.attempt.sent_at.step == facts.step;
    let request = newest_first().find(|request| request.node() == node && is_current(request))?;

    let last_sent = newest_first().find(|request| request.node() == node)?.attempt.sent_at;
    let is_present = match request.attempt.status {
        RequestStatus::Pending | RequestStatus::Unknown => !request.is_retried,
        RequestStatus::Refused(_) if is_rejected(request) => true,
        RequestStatus::Acknowledged(ref reply) if reply.received_at < last_sent => false,
        RequestStatus::Refused(_) | RequestStatus::Acknowledged(_) => {
            let last_taken = newest_first().find(|request| !is_rejected(request))?;
            last_taken.node() == node
                || !facts.holds_elections()
                || facts.node(node)?.activity() == Activity::Leading
        }
    };
    is_present.then_some(request)
}
