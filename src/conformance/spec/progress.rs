//! What a handler must do, because the cluster would make no progress without it.
//!
//! A duty is written like a rule of the [specification](crate::conformance::spec). In
//! `undone(&MAJORITY, "counts-votes")`, the constant is the requirement of the paper that is not met, and the string
//! names the sentence that describes what the node did.

use super::requirements::{
    ACKNOWLEDGE, CHECK, ELECTION, FOLLOW, GRANT, HEARTBEAT, MAJORITY, MATCH, NEW_LEADER, NEXT, REQUEST,
    Requirement,
};
use super::{Breach, Check, Deviation, Input, Step, Verdict, require};
use crate::model::{MessageKind, NodeId, PerNode};
use crate::protocol::Message as _;
use crate::protocol::raft::Role;
use crate::protocol::raft::message::{self, Message};

/// The duties, in the order in which they are checked.
pub(super) const DUTIES: [Check; 9] = [
    keeps_role,
    counts_votes,
    appends_command,
    tracks_followers,
    backs_up,
    follows_commit,
    sends_requests,
    answers_request,
    replies_fit_request,
];

/// A breach that consists in leaving work undone.
fn undone(requirement: &'static Requirement, key: &'static str) -> Breach {
    Breach::new(requirement, key).marked_as_undone_work()
}

/// A node that steps down whenever it gets a vote, a command or a follower's reply never gets anything done.
fn keeps_role(step: &Step<'_>) -> Verdict {
    // The role in which a node has to handle this input, and the requirement that says so.
    let (role, requirement) = match (step.input, step.message()) {
        (_, Some((_, Message::VoteReply { vote_granted: true, .. }))) => (step.before.role, &MAJORITY),
        (_, Some((_, Message::AppendReply(_)))) => (Role::Leader, &MATCH),
        (Input::Command(_), _) => (Role::Leader, &REQUEST),
        (Input::Timeout, _) => (Role::Leader, &HEARTBEAT),
        _ => return Ok(()),
    };
    let steps_down = role != Role::Follower && step.was(role) && step.after.role == Role::Follower;
    require(!steps_down, || undone(requirement, "role").comparing(step.after.role.name(), role.name()))
}

/// A candidate remembers each vote.
fn counts_votes(step: &Step<'_>) -> Verdict {
    if step.after.role != Role::Candidate {
        return Ok(());
    }
    let Some(counted) = step.after.votes else { return Ok(()) };

    let mut received = step.votes();
    // A candidate that votes for itself by message counts that vote only when the reply arrives.
    if step.was(Role::Candidate) && !step.before.votes_granted.contains(step.before.id) {
        received.remove(step.before.id);
    }
    let counts_all_received = received.intersection(counted) == received;
    require(counts_all_received, || {
        undone(&MAJORITY, "counts-votes").comparing(counted, received).with("term", step.after.term)
    })
}

/// A leader appends a client's command exactly once.
fn appends_command(step: &Step<'_>) -> Verdict {
    let Input::Command(command) = step.input else { return Ok(()) };
    if !step.stays_leader() {
        return Ok(());
    }

    let log = &step.after.log;
    let new_entries = log.slice(step.before.last_index(), log.last_index()).to_vec();
    let count = new_entries.iter().filter(|(_, entry)| entry.command_text() == Some(command)).count();
    require(count == 1, || undone(&REQUEST, "try.step.command-count").with("count", count))
}

/// A leader has a nextIndex for each follower, and moves both indexes up to what the follower has acknowledged.
fn tracks_followers(step: &Step<'_>) -> Verdict {
    if step.after.role != Role::Leader {
        return Ok(());
    }
    let Some(next_index) = &step.after.next_index else { return Ok(()) };
    let Some(match_index) = &step.after.match_index else { return Ok(()) };

    for peer in step.before.peers() {
        tracks_follower(step, peer, next_index, match_index)?;
    }
    Ok(())
}

/// The part of [`tracks_followers`] that is about one peer.
fn tracks_follower(step: &Step<'_>, peer: NodeId, next_index: &PerNode, match_index: &PerNode) -> Verdict {
    let was_leader = step.was(Role::Leader);

    // matchIndex is what the follower has acknowledged.
    let matched = match_index.get(peer);
    let acknowledged = step.acknowledged(peer);
    let has_risen = was_leader && matched > step.before.match_index.get(peer);
    let may_ignore_reply = !has_risen && step.permits(Deviation::IgnoresReply);
    if matched != acknowledged && !may_ignore_reply {
        return Err(undone(&MATCH, "try.step.match-stays")
            .with("peer", peer)
            .comparing(matched, acknowledged));
    }

    // nextIndex exists, and is at most one past the end of the log.
    let end = step.after.log.last_index() + 1;
    if !next_index.has(peer) {
        return Err(undone(&NEW_LEADER, "try.step.next-missing").with("peer", peer).with("right", end));
    }
    let next = next_index.get(peer);
    if !(1..=end).contains(&next) {
        let requirement = if was_leader { &NEXT } else { &NEW_LEADER };
        return Err(undone(requirement, "next").with("peer", peer).comparing(next, end));
    }

    // nextIndex moves past the entries that were just acknowledged.
    if has_risen && next <= matched {
        return Err(undone(&NEXT, "try.step.next-stays").with("peer", peer).comparing(next, matched));
    }
    Ok(())
}

/// After a rejection, the leader tries an earlier entry.
fn backs_up(step: &Step<'_>) -> Verdict {
    let Some((peer, Message::AppendReply(reply))) = step.message() else { return Ok(()) };
    let Some(next) = &step.after.next_index else { return Ok(()) };
    if !step.stays_leader() {
        return Ok(());
    }

    let old_next = step.before.next_index.get(peer);
    let can_back_up = old_next > step.acknowledged(peer) + 1;
    if reply.success || !can_back_up || step.permits(Deviation::IgnoresReply) {
        return Ok(());
    }

    // A leader that pipelines counts entries as sent at once (dissertation §10.2.2), so look at the retry too.
    let retries_earlier = step.sent.iter().any(|(to, message)| {
        *to == peer
            && matches!(message, Message::AppendEntries(append) if append.prev_log_index() + 1 < old_next)
    });
    require(next.get(peer) < old_next || retries_earlier, || {
        undone(&NEXT, "try.step.no-back-up").with("peer", peer)
    })
}

/// A follower raises its commitIndex to the leader's (AppendEntries, step 5).
fn follows_commit(step: &Step<'_>) -> Verdict {
    let Some(append) = step.append().filter(|append| step.passes_check(append)) else { return Ok(()) };
    let actual = step.after.commit;
    let expected = append.leader_commit.min(append.entries.last_index());
    let may_wait = step.permits(Deviation::CommitsLater) || step.permits(Deviation::SkipsCommitted);
    require(actual >= expected || may_wait, || undone(&FOLLOW, "commit").comparing(actual, expected))
}

/// A candidate asks every node whose vote it lacks, and a leader's heartbeat goes to every follower.
fn sends_requests(step: &Step<'_>) -> Verdict {
    let (requirement, kind) = match step.input {
        Input::ElectionTimeout => (&ELECTION, &message::VOTE),
        Input::Timeout if step.stays_leader() => (&HEARTBEAT, &message::APPEND),
        _ => return Ok(()),
    };

    for peer in step.before.peers() {
        require_sent(step, requirement, peer, kind)?;
    }

    // A candidate that has not voted for itself must do so by message.
    if step.after.role == Role::Candidate && step.after.vote.is_none() {
        require_sent(step, requirement, step.before.id, kind)?;
    }
    Ok(())
}

/// Every request gets its reply.
fn answers_request(step: &Step<'_>) -> Verdict {
    let Input::Message(from, request) = step.input else { return Ok(()) };
    if step.permits(Deviation::StaysSilent) {
        return Ok(());
    }

    if matches!(request, Message::RequestVote(_)) {
        return require_sent(step, &GRANT, from, &message::VOTE_REPLY);
    }
    let Some(append) = step.append() else { return Ok(()) };
    let requirement = if step.passes_check(append) { &ACKNOWLEDGE } else { &CHECK };
    require_sent(step, requirement, from, &message::APPEND_REPLY)
}

/// Every reply answers the request of this step, and answers all of it.
fn replies_fit_request(step: &Step<'_>) -> Verdict {
    for (to, sent) in step.sent {
        let requirement = match sent {
            Message::VoteReply { .. } => &GRANT,
            Message::AppendReply(_) => &ACKNOWLEDGE,
            _ => continue,
        };
        if step.request_for(*to, sent).is_none() {
            return Err(addressed(undone(requirement, "try.step.message-unexpected"), *to, sent.kind()));
        }
        if let Message::AppendReply(reply) = sent
            && reply.success
        {
            acknowledges_all(step, reply.match_index)?;
        }
    }
    Ok(())
}

/// The reply to an accepted AppendEntries acknowledges all of its entries.
fn acknowledges_all(step: &Step<'_>, match_index: u64) -> Verdict {
    let Some(append) = step.append() else { return Ok(()) };
    let last = append.entries.last_index();
    let lowest =
        if step.permits(Deviation::SkipsCommitted) { last.min(step.before.commit_index) } else { last };
    require(match_index >= lowest, || {
        undone(&ACKNOWLEDGE, "try.step.reply-match").comparing(match_index, last)
    })
}

/// The step sends this node a message of this kind.
fn require_sent(
    step: &Step<'_>,
    requirement: &'static Requirement,
    to: NodeId,
    kind: &MessageKind,
) -> Verdict {
    let is_sent = step.sent.iter().any(|(other, message)| *other == to && message.kind() == kind);
    require(is_sent, || addressed(undone(requirement, "try.step.message-missing"), to, kind))
}

/// Adds the receiver and the type of a message to a breach.
fn addressed(breach: Breach, to: NodeId, kind: &MessageKind) -> Breach {
    breach.with("to", to).with("type", String::from(kind.trace_name))
}
