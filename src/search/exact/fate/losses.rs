//! The requests that have ended badly: lost writes and stale reads.

use super::entries::node_has_request;
use super::{WriteFate, WriteFates};
use crate::model::overview::{LostEntry, Observation, Tile, Tone};
use crate::model::{Command, Datum, Family, NodeNames, NodeSet, Request, UiText};

/// The number of requests for which a stale read or the loss of an unconfirmed write is still news.
const RECENT_REQUESTS: usize = 8;

impl WriteFates<'_> {
    /// The confirmed writes that are lost, however old they are, and then the recent requests that have failed.
    pub(super) fn losses(&self) -> Vec<Observation> {
        let requests = || self.facts.clients.newest_first().map(|(_, request)| request);

        let mut losses = Vec::new();
        if !self.is_predictable {
            losses.extend(requests().filter_map(|request| self.broken_confirmation(request)));
        }
        losses.extend(requests().take(RECENT_REQUESTS).filter_map(stale_read));
        losses.extend(requests().take(RECENT_REQUESTS).filter_map(|request| self.vanished_write(request)));
        losses
    }

    fn broken_confirmation(&self, request: &Request) -> Option<Observation> {
        // In Paxos, a client may be told another value than its own.
        let confirmed = &request.reply()?.result.command;
        let text = match self.of(request, &request.last_attempt(), false)? {
            WriteFate::ConfirmedButLost => {
                return Some(lost_write("observed.lost".into(), request, &self.facts.names));
            }
            WriteFate::ConfirmedButMissingAt(node) => UiText::plain("observed.missing").with("node", node),
            WriteFate::OtherValueChosen(other) => UiText::plain("observed.contradicted")
                .with("other", Tile::named_label(other.as_ref().map(Command::as_str), &self.facts.names)),
            _ => return None,
        };
        Some(Observation { nodes: self.holders(request), ..loss(text, confirmed, &self.facts.names) })
    }

    /// A write without a reply that can no longer succeed, and has no doomed entry to show it.
    fn vanished_write(&self, request: &Request) -> Option<Observation> {
        let has_log = matches!(self.facts.profile.family, Family::Raft | Family::MultiPaxos);
        // An earlier attempt may have succeeded.
        if !has_log || !request.earlier_attempts.is_empty() {
            return None;
        }

        let fate = self.of(request, &request.last_attempt(), false)?;
        let has_vanished = fate == WriteFate::NeverCommits && self.holders(request).is_empty();
        has_vanished.then(|| {
            lost_write(
                UiText::plain("observed.vanished").with("node", request.node),
                request,
                &self.facts.names,
            )
        })
    }

    /// The nodes whose log has the entry of a request.
    fn holders(&self, request: &Request) -> NodeSet {
        if !matches!(self.facts.profile.family, Family::Raft | Family::PrimaryBackup) {
            return NodeSet::default();
        }
        let holders = self.facts.nodes.iter().filter(|node| node_has_request(node, request, request.ticket));
        holders.map(|node| node.id).collect()
    }
}

fn stale_read(request: &Request) -> Option<Observation> {
    let value = request.reply().filter(|_| request.is_stale_read)?.result.value.clone();
    let key = if value == Datum::Nothing { "observed.empty-read" } else { "observed.stale-read" };
    Some(loss(
        UiText::plain(key).with("node", request.node).with("value", value),
        &request.command,
        NodeNames::STANDARD,
    ))
}

fn lost_write(text: UiText, request: &Request, names: &NodeNames) -> Observation {
    let command = request.reply().map_or(&request.command, |reply| &reply.result.command);
    let entry = LostEntry {
        index: request.ticket.index,
        text: Tile::entry_text(Some(command.as_str()), names),
        was_confirmed: request.reply().is_some(),
    };
    Observation { lost_entry: Some(entry), ..loss(text, command, names) }
}

fn loss(text: UiText, command: &Command, names: &NodeNames) -> Observation {
    let text = text.with("name", Tile::named_label(Some(command.as_str()), names));
    Observation { text, tone: Tone::Bad, ..Observation::default() }
}
