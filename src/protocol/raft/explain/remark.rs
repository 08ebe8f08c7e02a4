//! A short remark on the log of each server: why it differs from the leader's, if that is certain.
//!
//! A remark is a list of texts that say the same, from the longest to the shortest. A view shows the first that fits.

use crate::model::{AnyInFlight, Datum, Facts, MessageId, UiText};
use crate::protocol::raft::{Raft, Role};

/// The remark on each node, in its forms from the longest to the shortest. It is empty if the log is as it should be.
pub fn remarks(facts: &Facts) -> Vec<Vec<UiText>> {
    let Some(leader) = facts.newest_leader() else { return Vec::new() };
    facts.nodes.iter().map(|node| remark(node.state_as(), leader.state_as(), facts)).collect()
}

/// A sentence that may mention the leader.
fn sentence(key: &'static str, leader: &Raft) -> UiText {
    UiText::plain(key).with("leader", leader.id)
}

/// The first of these that applies: the server's role or term, a conflicting entry, a cut link, or replication.
fn remark(server: &Raft, leader: &Raft, facts: &Facts) -> Vec<UiText> {
    role_remark(server, leader)
        .or_else(|| conflict_remark(server, leader))
        .or_else(|| link_remark(server, leader, facts))
        .unwrap_or_else(|| replication_remark(server, leader, facts))
}

/// The remark on a server that is no follower of this leader: the leader itself, a non-member, another leader, or a
/// server in a higher term.
fn role_remark(server: &Raft, leader: &Raft) -> Option<Vec<UiText>> {
    if server.id == leader.id {
        let commit = server.commit_index;
        let text = sentence("pane.remark-commit", leader).with("commit", commit).with("applied", commit);
        return Some(text.and_short_form());
    }
    if !leader.peers().any(|peer| peer == server.id) {
        return Some(vec![sentence("pane.remark-no-member", leader)]);
    }

    let term = server.term();
    if server.role == Role::Leader {
        let key = if term < leader.term() { "pane.remark-old" } else { "pane.remark-rival" };
        return Some(vec![sentence(key, leader).with("term", term)]);
    }
    if term > leader.term() {
        return Some(sentence("pane.remark-higher", leader).with("term", term).and_short_form());
    }
    None
}

/// The remark on a follower that has another entry than the leader at some index.
fn conflict_remark(follower: &Raft, leader: &Raft) -> Option<Vec<UiText>> {
    let index = follower.disk.log.common_prefix_len(&leader.disk.log) + 1;
    if index > follower.last_index().min(leader.last_index()) {
        return None;
    }

    // The long form names the index of a conflict, but entries conflict only if their terms differ (§5.3). If a broken
    // rule has produced two different entries of the same term, only the short form is used.
    let mut forms = sentence("pane.remark-differs", leader).with("index", index).and_short_form();
    if follower.disk.log.term_at(index) == leader.disk.log.term_at(index) {
        forms.remove(0);
    }
    Some(forms)
}

/// The remark on a follower whose link to the leader is cut in one direction or both.
fn link_remark(follower: &Raft, leader: &Raft, facts: &Facts) -> Option<Vec<UiText>> {
    let cannot_receive = facts.is_cut(leader.id, follower.id);
    let cannot_reply = facts.is_cut(follower.id, leader.id);

    let key = if cannot_receive && cannot_reply {
        "pane.remark-cut"
    } else if cannot_receive {
        "pane.remark-cut-to"
    } else if cannot_reply {
        "pane.remark-cut-from"
    } else {
        return None;
    };
    Some(vec![sentence(key, leader)])
}

/// For a follower without conflicts: a message in flight that brings news, or else what it or the leader still lacks.
fn replication_remark(follower: &Raft, leader: &Raft, facts: &Facts) -> Vec<UiText> {
    let last_shared = follower.disk.log.common_prefix_len(&leader.disk.log);
    let matched = leader.match_index.get(follower.id);
    let is_up = !facts.down().contains(follower.id);

    let traffic = Traffic::between(follower, leader, facts);
    if let Some(reply) = traffic.acknowledgment
        && reply.index > matched
    {
        return reply.describe("pane.remark-answer", "pane.remark-answer-held");
    }
    if let Some(reply) = traffic.rejection {
        return reply.describe("pane.remark-refusal", "pane.remark-refusal-held");
    }
    if let Some(request) = traffic.entries
        && is_up
        && request.index > last_shared
    {
        return request.describe("pane.remark-entries", "pane.remark-entries-held");
    }

    if last_shared < leader.last_index() {
        vec![sentence("pane.remark-lacks", leader).with("count", leader.last_index() - last_shared)]
    } else if matched < last_shared {
        sentence("pane.remark-unknown", leader).with("index", last_shared).and_short_form()
    } else if is_up && follower.commit_index < leader.commit_index {
        // A crashed node has no commitIndex, and may well have heard of the commit.
        sentence("pane.remark-behind", leader).with("index", leader.commit_index).and_short_form()
    } else {
        Vec::new()
    }
}

/// A message in flight, with the last log index that it carries or confirms. A rejection has the index 0.
#[derive(Clone, Copy, Debug)]
struct MessageNote {
    message: MessageId,
    /// Whether the message is held back in the network.
    held: bool,
    index: u64,
}

impl MessageNote {
    /// A higher index matters more. Among equals, a message in motion matters more than one that is held.
    fn importance(self) -> impl Ord {
        (self.index, !self.held)
    }

    fn describe(self, key: &'static str, key_if_held: &'static str) -> Vec<UiText> {
        let sentence = UiText::plain(if self.held { key_if_held } else { key });
        sentence.with("index", self.index).with("message", self.message.to_string()).and_short_form()
    }
}

/// The most important message of each kind in flight between a follower and its leader, in the leader's term.
#[derive(Default)]
struct Traffic {
    acknowledgment: Option<MessageNote>,
    rejection: Option<MessageNote>,
    entries: Option<MessageNote>,
}

/// The value of a message's field with this name.
fn field<'a>(fields: &'a [(&str, Datum)], name: &str) -> Option<&'a Datum> {
    fields.iter().find(|(field, _)| *field == name).map(|(_, value)| value)
}

/// Replaces a note with a new one that matters more. Among equals, the first one stays.
fn keep_more_important(kept: &mut Option<MessageNote>, note: MessageNote) {
    if kept.is_none_or(|kept| note.importance() > kept.importance()) {
        *kept = Some(note);
    }
}

impl Traffic {
    fn between(follower: &Raft, leader: &Raft, facts: &Facts) -> Traffic {
        let mut traffic = Traffic::default();
        for flight in &facts.messages {
            let message = &*flight.message;
            let is_to_leader = message.from() == follower.id && message.to() == leader.id;
            let is_to_follower = message.from() == leader.id && message.to() == follower.id;
            if is_to_leader || is_to_follower {
                traffic.add(flight, leader);
            }
        }
        traffic
    }

    /// Notes a message between the two, if it is of the leader's term and carries entries or answers them.
    fn add(&mut self, flight: &AnyInFlight, leader: &Raft) {
        let message = &*flight.message;
        let fields = message.fields();
        if field(&fields, "term") != Some(&leader.term().into()) {
            return;
        }

        let note = MessageNote { message: message.id(), held: flight.held, index: 0 };
        let success = field(&fields, "success");
        if success == Some(&Datum::Flag(true))
            && let Some(&Datum::Number(index)) = field(&fields, "match_index")
        {
            keep_more_important(&mut self.acknowledgment, MessageNote { index, ..note });
        } else if success == Some(&Datum::Flag(false)) && message.to() == leader.id {
            keep_more_important(&mut self.rejection, note);
        } else if let Some(Datum::Entries(entries)) = field(&fields, "entries")
            && !entries.is_empty()
        {
            keep_more_important(&mut self.entries, MessageNote { index: entries.last_index(), ..note });
        }
    }
}
