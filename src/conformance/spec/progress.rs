//! What a handler must do, because the cluster would make no progress without it.

use super::requirements::{
    ACKNOWLEDGE, CHECK, ELECTION, FOLLOW, GRANT, HEARTBEAT, MAJORITY, MATCH, NEW_LEADER, NEXT, REQUEST,
    Requirement,
};
use super::{Breach, Check, Deviation, Input, Step, Verdict, require};
use crate::model::{MessageKind, NodeId};
use crate::protocol::Message as _;
use crate::protocol::raft::Role;
use crate::protocol::raft::message::{self, Message};

pub(super) const DUTIES: [Check; 8] = [
    keeps_role,
    counts_votes,
    appends_command,
    tracks_followers,
    backs_up,
    follows_commit,
    sends_requests,
    replies,
];

fn undone(requirement: &'static Requirement, key: &'static str) -> Breach {
    Breach::new(requirement, key).stalling()
}

/// A node that steps down whenever it gets a vote, a command or a follower's reply never gets anything done.
fn keeps_role(step: &Step<'_>) -> Verdict {
    let (role, requirement) = match (step.input, step.message()) {
        (_, Some((_, Message::VoteReply(_, true)))) => (step.before.role, &MAJORITY),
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
    let Some(counted) = step.after.votes.filter(|_| step.after.role == Role::Candidate) else {
        return Ok(());
    };
    let mut received = step.votes();
    // A candidate that votes for itself by message counts that vote only when the reply arrives.
    if step.was(Role::Candidate) && !step.before.votes_granted.contains(step.before.id) {
        received.remove(step.before.id);
    }
    require(received.among(counted) == received, || {
        undone(&MAJORITY, "counts-votes").comparing(counted, received).with("term", step.after.term)
    })
}

/// A leader appends a client's command exactly once.
fn appends_command(step: &Step<'_>) -> Verdict {
    let (Input::Command(command), true) = (step.input, step.stays_leader()) else { return Ok(()) };
    let log = &step.after.log;
    let new = log.slice(step.before.last_index(), log.last_index()).to_vec();
    let count = new.iter().filter(|(_, entry)| entry.command.as_deref() == Some(command)).count();
    require(count == 1, || undone(&REQUEST, "try.step.command-count").with("count", count))
}

/// A leader has a nextIndex for each follower, and moves both indexes up to what the follower has acknowledged.
fn tracks_followers(step: &Step<'_>) -> Verdict {
    let ([Some(next), Some(matched)], Role::Leader) = (&step.after.known, step.after.role) else {
        return Ok(());
    };
    let (end, was_leader) = (step.after.log.last_index() + 1, step.was(Role::Leader));
    step.before.peers().try_for_each(|peer| {
        let breach = |requirement, key| undone(requirement, key).with("peer", peer);
        let (actual, acknowledged) = (matched.get(peer), step.acknowledged(peer));
        let has_risen = was_leader && actual > step.before.match_index.get(peer);
        require(actual == acknowledged || !has_risen && step.permits(Deviation::IgnoresReply), || {
            breach(&MATCH, "try.step.match-stays").comparing(actual, acknowledged)
        })?;
        require(next.has(peer), || breach(&NEW_LEADER, "try.step.next-missing").with("right", end))?;
        let (index, requirement) = (next.get(peer), if was_leader { &NEXT } else { &NEW_LEADER });
        require((1..=end).contains(&index), || breach(requirement, "next").comparing(index, end))?;
        require(!has_risen || index > actual, || {
            breach(&NEXT, "try.step.next-stays").comparing(index, actual)
        })
    })
}

/// After a rejection, the leader tries an earlier entry.
fn backs_up(step: &Step<'_>) -> Verdict {
    let Some((peer, Message::AppendReply(reply))) = step.message() else { return Ok(()) };
    let Some(next) = step.after.known[0].as_deref().filter(|_| step.stays_leader()) else { return Ok(()) };
    let old = step.before.next_index.get(peer);
    // A leader that pipelines counts entries as sent at once (dissertation §10.2.2), so look at the retry too.
    let retries_earlier = step.sent.iter().any(|(to, message)| {
        *to == peer && matches!(message, Message::Append(append) if append.prev_log_index() + 1 < old)
    });
    let must = !reply.success && old > step.acknowledged(peer) + 1 && !step.permits(Deviation::IgnoresReply);
    require(!must || next.get(peer) < old || retries_earlier, || {
        undone(&NEXT, "try.step.no-back-up").with("peer", peer)
    })
}

/// AppendEntries, step 5.
fn follows_commit(step: &Step<'_>) -> Verdict {
    let Some(append) = step.append().filter(|append| step.passes_check(append)) else { return Ok(()) };
    let (actual, expected) = (step.after.commit, append.leader_commit.min(append.entries.last_index()));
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
    let itself = step.after.vote.is_none().then_some(step.before.id);
    let itself = itself.filter(|_| step.after.role == Role::Candidate);
    step.before.peers().chain(itself).try_for_each(|to| sends(step, requirement, to, kind))
}

/// A request gets its reply, which acknowledges all entries of an accepted AppendEntries. Nothing else gets one.
fn replies(step: &Step<'_>) -> Verdict {
    if let (Input::Message(from, request), false) = (step.input, step.permits(Deviation::StaysSilent)) {
        match (request, step.append()) {
            (Message::Vote(_), _) => sends(step, &GRANT, from, &message::VOTE_REPLY)?,
            (_, Some(append)) => {
                let requirement = if step.passes_check(append) { &ACKNOWLEDGE } else { &CHECK };
                sends(step, requirement, from, &message::APPEND_REPLY)?;
            }
            _ => {}
        }
    }
    step.sent.iter().try_for_each(|(to, sent)| match (sent, step.append()) {
        (Message::VoteReply(..), _) if step.request_for(*to, sent).is_none() => {
            Err(addressed(undone(&GRANT, "try.step.message-unexpected"), *to, sent.kind()))
        }
        (Message::AppendReply(_), _) if step.request_for(*to, sent).is_none() => {
            Err(addressed(undone(&ACKNOWLEDGE, "try.step.message-unexpected"), *to, sent.kind()))
        }
        (Message::AppendReply(reply), Some(append)) if reply.success => {
            let (last, skips) = (append.entries.last_index(), step.permits(Deviation::SkipsCommitted));
            let min = if skips { last.min(step.before.commit_index) } else { last };
            require(reply.match_index >= min, || {
                undone(&ACKNOWLEDGE, "try.step.reply-match").comparing(reply.match_index, last)
            })
        }
        _ => Ok(()),
    })
}

fn sends(step: &Step<'_>, requirement: &'static Requirement, to: NodeId, kind: &MessageKind) -> Verdict {
    let is_sent = step.sent.iter().any(|(other, message)| *other == to && message.kind() == kind);
    require(is_sent, || addressed(undone(requirement, "try.step.message-missing"), to, kind))
}

fn addressed(breach: Breach, to: NodeId, kind: &MessageKind) -> Breach {
    breach.with("to", to).with("type", String::from(kind.trace))
}
