//! The requests that a diagram shows above its nodes.

use super::{Client, RECENT_REQUESTS};
use crate::diagram::show;
use crate::model::{Facts, NodeId, NodeNames, NodeSet, Request, RequestStatus};
use std::cmp::Reverse;

/// The number of nodes whose latest requests are shown in any case.
const RECENT_NODES: usize = 2;

/// The clients of the [`shown_requests`].
pub(super) fn shown(facts: &Facts) -> Vec<Client> {
    shown_requests(facts).into_iter().map(|request| client(request, &facts.names)).collect()
}

/// The latest request to each of the last nodes that received one, newest last. That of another node stays while it
/// waits, and with its answer until the next request.
pub(in crate::diagram) fn shown_requests(facts: &Facts) -> Vec<&Request> {
    let latest = latest_by_node(facts);
    let newest_sending = latest.first().map(|(_, request)| request.last_sent);

    let mut shown = Vec::new();
    for (age, (node, request)) in latest.into_iter().enumerate().rev() {
        let is_current =
            request.is_pending() || request.reply().map(|reply| reply.received_at) > newest_sending;
        // A client that has retried elsewhere leaves its place empty.
        if request.node == node && (age < RECENT_NODES || is_current) {
            shown.push(request);
        }
    }
    shown
}

/// Each node with the request that was last sent to it, newest first.
fn latest_by_node(facts: &Facts) -> Vec<(NodeId, &Request)> {
    let mut sendings = Vec::new();
    for (_, request) in facts.clients.newest_first().take(RECENT_REQUESTS) {
        sendings.push((request.last_sent, request.node, request));
        sendings
            .extend(request.earlier_attempts.iter().map(|attempt| (attempt.sent_at, attempt.node, request)));
    }
    sendings.sort_by_key(|(sent, ..)| Reverse(*sent));

    let mut seen = NodeSet::default();
    sendings.retain(|(_, node, _)| seen.insert(*node));
    sendings.into_iter().map(|(_, node, request)| (node, request)).collect()
}

fn client(request: &Request, names: &NodeNames) -> Client {
    let status_key = match request.status {
        RequestStatus::Pending => "diagram.client-waits",
        RequestStatus::Refused(_) => "diagram.client-refused",
        RequestStatus::Acknowledged(_) => "diagram.client-told",
        RequestStatus::Unknown => "diagram.client-unknown",
    };
    Client { node: request.node, command: show::describe_request(request, names), status_key }
}
