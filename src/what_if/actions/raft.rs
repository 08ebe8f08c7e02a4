//! The actions of a Raft node.

use super::{Actions, Weight, sends};
use crate::model::text::join;
use crate::model::{AnyEnvelope, Datum, Log, UiText};
use crate::protocol::raft::{Raft, Role};
use crate::sim::Step;

pub fn actions(before: &Raft, after: &Raft, step: &Step, actions: &mut Actions) {
    election(before, after, actions);
    log(&before.disk.log, &after.disk.log, actions);
    progress(before, after, actions);

    if after.commit_index != before.commit_index {
        let has_risen = after.commit_index > before.commit_index;
        let key = if has_risen { "what-if.commits-up-to" } else { "what-if.lowers-commit" };
        actions.main(UiText::plain(key).with("index", after.commit_index));
    }

    for message in &step.sent {
        send(&**message, step, actions);
    }
}

fn election(before: &Raft, after: &Raft, actions: &mut Actions) {
    let term = after.term();
    let is_new_term = term != before.term();
    let is_new_role = is_new_term || after.role != before.role;

    match after.role {
        Role::Leader if is_new_role => {
            actions.main(UiText::plain("what-if.becomes-leader").with("term", term))
        }
        Role::Candidate if is_new_role => actions.main(UiText::plain("what-if.campaigns").with("term", term)),
        Role::Candidate => {
            for voter in after.votes_granted.iter().filter(|voter| !before.votes_granted.contains(*voter)) {
                actions.main(UiText::plain("what-if.counts-vote").with("node", voter));
            }
        }
        Role::Follower if is_new_term => {
            actions.main(UiText::plain("what-if.moves-to-term").with("term", term))
        }
        Role::Follower | Role::Leader => {}
    }
    if after.role == Role::Follower && before.role != Role::Follower {
        actions.main(UiText::plain("what-if.becomes-follower"));
    }

    let is_new_vote = after.disk.voted_for != before.disk.voted_for;
    match after.disk.voted_for {
        Some(vote) if is_new_vote || is_new_term => {
            actions.detail(UiText::plain("what-if.records-vote").with("node", vote).with("term", term));
        }
        None if is_new_vote && !is_new_term => actions.main(UiText::plain("what-if.clears-vote")),
        _ => {}
    }
}

fn log(before: &Log, after: &Log, actions: &mut Actions) {
    let kept = before.common(after);
    if before.last_index() > kept {
        actions.main(about_entries("what-if.deletes", before, kept));
    }
    if after.last_index() > kept {
        actions.main(about_entries("what-if.appends", after, kept));
    }
}

/// A text about the entries of a log after an index.
fn about_entries(key: &'static str, log: &Log, after: u64) -> UiText {
    let range = Datum::range(after + 1, log.last_index());
    let text = UiText::plain(key).with("range", range).with("count", log.last_index() - after);
    text.with("entries", entries(log, after))
}

/// The entries of a log after an index, as in `t1 x=1, t2 x=2`.
pub fn entries(log: &Log, after: u64) -> String {
    let entries = log.slice(after, log.last_index()).to_vec();
    let cells = entries
        .iter()
        .map(|(_, entry)| format!("t{} {}", entry.term, entry.command.as_deref().unwrap_or("no-op")));
    join(cells, ", ")
}

/// What a leader knows about its followers.
fn progress(before: &Raft, after: &Raft, actions: &mut Actions) {
    if after.role != Role::Leader {
        return;
    }

    for peer in after.peers() {
        let matched = after.match_index.get(peer);
        if matched != before.match_index.get(peer) {
            actions.main(UiText::plain("what-if.sets-match").with("node", peer).with("index", matched));
        }

        let next = after.next_index.get(peer);
        if next != before.next_index.get(peer) {
            actions.add(
                Weight::Choice,
                UiText::plain("what-if.sets-next").with("node", peer).with("index", next),
            );
        }
    }
}

fn send(message: &dyn AnyEnvelope, step: &Step, actions: &mut Actions) {
    let is_set = |name| message.field(name) == Some(true.into());
    let reply = match message.kind().trace {
        "request_vote" => return actions.add(Weight::Choice, sends("RequestVote", step, message)),
        "append_entries" => return actions.add(Weight::Choice, sends("AppendEntries", step, message)),
        "request_vote_response" if is_set("vote_granted") => UiText::plain("what-if.grants-vote"),
        "request_vote_response" => UiText::plain("what-if.refuses-vote"),
        _ if is_set("success") => {
            UiText::plain("what-if.acknowledges").with("index", message.field("match_index"))
        }
        _ => UiText::plain("what-if.rejects-entries"),
    };
    actions.main(reply.with("node", message.to()));
}

/// The persistent state that a crash loses.
pub fn losses(before: &Raft, after: &Raft, actions: &mut Actions) {
    if after.term() != before.term() {
        actions
            .main(UiText::plain("what-if.loses-term").with("old", before.term()).with("term", after.term()));
    }
    if before.disk.voted_for.is_some() && after.disk.voted_for != before.disk.voted_for {
        let text = UiText::plain("what-if.loses-vote").with("node", before.disk.voted_for);
        actions.main(text.with("term", before.term()));
    }

    let kept = before.disk.log.common(&after.disk.log);
    if before.last_index() > kept {
        actions.main(about_entries("what-if.loses-entries", &before.disk.log, kept));
    }
}
