//! Describes a step of a Raft node as actions, by comparing its state before and after.
//!
//! An [`Action`] is a phrase such as "becomes leader of term 2".
//!
//! [`Action`]: crate::experiments::what_if::actions::Action

use super::{Actions, sends};
use crate::model::{AnyEnvelope, Datum, Entry, Log, UiText};
use crate::protocol::raft::{Raft, Role};
use crate::sim::Step;
use crate::util::text::join;

/// Adds the changes to the node's state, and the messages that it sent.
pub fn describe_step(before: &Raft, after: &Raft, step: &Step, actions: &mut Actions) {
    describe_role(before, after, actions);
    describe_vote(before, after, actions);
    describe_log(&before.disk.log, &after.disk.log, actions);
    if after.role == Role::Leader {
        describe_follower_progress(before, after, actions);
    }

    if after.commit_index != before.commit_index {
        let has_risen = after.commit_index > before.commit_index;
        let key = if has_risen { "what-if.commits-up-to" } else { "what-if.lowers-commit" };
        actions.add_main(UiText::plain(key).with("index", after.commit_index));
    }

    for message in &step.sent {
        describe_message(&**message, step, actions);
    }
}

/// Adds a change of term or role, and the votes that a candidate has counted.
fn describe_role(before: &Raft, after: &Raft, actions: &mut Actions) {
    let term = after.term();
    let is_new_term = term != before.term();
    let is_new_role = after.role != before.role;

    match after.role {
        Role::Leader => {
            if is_new_term || is_new_role {
                actions.add_main(UiText::plain("what-if.becomes-leader").with("term", term));
            }
        }
        Role::Candidate if is_new_term || is_new_role => {
            actions.add_main(UiText::plain("what-if.campaigns").with("term", term));
        }
        Role::Candidate => {
            for voter in after.votes_granted.iter().filter(|voter| !before.votes_granted.contains(*voter)) {
                actions.add_main(UiText::plain("what-if.counts-vote").with("node", voter));
            }
        }
        Role::Follower => {
            if is_new_term {
                actions.add_main(UiText::plain("what-if.moves-to-term").with("term", term));
            }
            if is_new_role {
                actions.add_main(UiText::plain("what-if.becomes-follower"));
            }
        }
    }
}

fn describe_vote(before: &Raft, after: &Raft, actions: &mut Actions) {
    let is_new_term = after.term() != before.term();
    let is_new_vote = after.disk.voted_for != before.disk.voted_for;

    match after.disk.voted_for {
        Some(candidate) if is_new_vote || is_new_term => {
            let text = UiText::plain("what-if.records-vote").with("node", candidate);
            actions.add_detail(text.with("term", after.term()));
        }
        // Every new term clears the vote, so that is only remarkable within a term.
        None if is_new_vote && !is_new_term => actions.add_main(UiText::plain("what-if.clears-vote")),
        Some(_) | None => {}
    }
}

fn describe_log(before: &Log, after: &Log, actions: &mut Actions) {
    let last_kept = before.common_prefix_len(after);
    if before.last_index() > last_kept {
        actions.add_main(about_entries("what-if.deletes", before, last_kept));
    }
    if after.last_index() > last_kept {
        actions.add_main(about_entries("what-if.appends", after, last_kept));
    }
}

/// Adds the changes to a leader's matchIndex and nextIndex.
fn describe_follower_progress(before: &Raft, after: &Raft, actions: &mut Actions) {
    for peer in after.peers() {
        let match_index = after.match_index.get(peer);
        if match_index != before.match_index.get(peer) {
            let text = UiText::plain("what-if.sets-match").with("node", peer).with("index", match_index);
            actions.add_main(text);
        }

        let next_index = after.next_index.get(peer);
        if next_index != before.next_index.get(peer) {
            let text = UiText::plain("what-if.sets-next").with("node", peer).with("index", next_index);
            actions.add_choice(text);
        }
    }
}

fn describe_message(message: &dyn AnyEnvelope, step: &Step, actions: &mut Actions) {
    match message.kind().trace_name {
        "request_vote" => actions.add_choice(sends("RequestVote", step, message)),
        "append_entries" => actions.add_choice(sends("AppendEntries", step, message)),
        // Without extensions, the only other messages are the replies to these two.
        _ => actions.add_main(reply_text(message).with("node", message.to())),
    }
}

/// Describes the response to a RequestVote or an AppendEntries.
fn reply_text(reply: &dyn AnyEnvelope) -> UiText {
    if reply.kind().trace_name == "request_vote_response" {
        let is_granted = reply.field("vote_granted") == Some(Datum::Flag(true));
        UiText::plain(if is_granted { "what-if.grants-vote" } else { "what-if.refuses-vote" })
    } else if reply.field("success") == Some(Datum::Flag(true)) {
        UiText::plain("what-if.acknowledges").with("index", reply.field("match_index"))
    } else {
        UiText::plain("what-if.rejects-entries")
    }
}

/// Adds the persistent state that a crash loses.
pub fn describe_crash(before: &Raft, after: &Raft, actions: &mut Actions) {
    if after.term() != before.term() {
        let text = UiText::plain("what-if.loses-term").with("old", before.term());
        actions.add_main(text.with("term", after.term()));
    }

    if before.disk.voted_for.is_some() && after.disk.voted_for != before.disk.voted_for {
        let text = UiText::plain("what-if.loses-vote").with("node", before.disk.voted_for);
        actions.add_main(text.with("term", before.term()));
    }

    let last_kept = before.disk.log.common_prefix_len(&after.disk.log);
    if before.last_index() > last_kept {
        actions.add_main(about_entries("what-if.loses-entries", &before.disk.log, last_kept));
    }
}

/// A text about the entries of a log after an index.
fn about_entries(key: &'static str, log: &Log, after_index: u64) -> UiText {
    UiText::plain(key)
        .with("range", Datum::Range(after_index + 1, log.last_index()))
        .with("count", log.last_index() - after_index)
        .with("entries", format_entries(log, after_index))
}

/// The entries of a log after an index, as in `t1 x=1, t2 x=2`.
pub fn format_entries(log: &Log, after_index: u64) -> String {
    let entries = log.slice(after_index, log.last_index()).to_vec();
    join(entries.iter().map(|(_, entry)| format_entry(entry)), ", ")
}

fn format_entry(entry: &Entry) -> String {
    let command = entry.command_text().unwrap_or("no-op");
    format!("t{} {command}", entry.term)
}
