//! What each hint and each notice of an idle cluster asserts, and what it offers.

use super::offers::Offer::{self, Advance, Back, DropLeft, Heal, Kill, Request, Restart, Resume, Switch};
use super::raw::{
    after, are_connected, common, has_cuts, has_majority, is_majority, last_index, leads, repairs_needed,
};
use super::{Check, Claim};
use synod::model::{Event, RequestStatus};

/// A hint's premise and its offers, in the order of its text.
type Row = (Check, &'static [Offer]);

/// The premise of a hint that only lists keys.
const NO_PREMISE: Check = |_| true;

pub fn check(key: &str) -> Option<Check> {
    row(key).map(|(premise, _)| premise).or_else(|| phrase(key))
}

pub fn offers(key: &str) -> &'static [Offer] {
    match key {
        "round.heal" => &[Heal],
        "round.wait-or-heal" => &[Advance, Heal],
        "round.propose-to-learn" | "round.select-propose-to-learn" => &[Request],
        _ => row(key).map_or(&[], |(_, offers)| offers),
    }
}

fn row(key: &str) -> Option<Row> {
    match key.replace("select-", "").split_once('.')? {
        ("hint", name) => experiment(name).or_else(|| partition(name)).or_else(|| history(name)),
        ("phase", name) => idle(name),
        _ => None,
    }
}

fn experiment(name: &str) -> Option<Row> {
    Some(match name {
        "partition" | "situations" | "situations-or-partition" => (NO_PREMISE, &[]),
        "break" => (|claim| claim.now().profile.bugs().next().is_some(), &[]),
        "timer" => (|claim| claim.now().nodes.iter().any(|node| node.up && !node.timers.is_empty()), &[]),
        "ballot" => (
            |claim| {
                claim.raw.sent().any(|it| {
                    it.field("ballot")
                        .is_some_and(|ballot| ballot.to_string() == claim.value("ballot").to_string())
                })
            },
            &[],
        ),
        "write" | "propose" => (NO_PREMISE, &[Request]),
        "kill" => (|claim| leads(claim.node("node")), &[Kill]),
        "restart" | "playing-restart" => (|claim| !claim.node("node").up, &[Restart]),
        "restart-first" => (
            |claim| !claim.node("node").up && !claim.node("node").field("decided").unwrap().is_truthy(),
            &[Restart],
        ),
        "restart-proposer" => (|claim| claim.node("node").field("decided").unwrap().is_truthy(), &[Kill]),
        "playing" | "kill-node" | "kill-acceptor" => (|claim| claim.node("node").up, &[Kill]),
        "compete" => (
            |claim| claim.now().clients.newest_first().all(|(_, it)| it.node != claim.node("node").id),
            &[Request],
        ),
        "successor" => (
            |claim| {
                claim.now().clients.newest_first().next().is_some_and(|(_, it)| !claim.raw.node(it.node).up)
            },
            &[Request],
        ),
        "election" => (|claim| claim.now().leaders().count() == 0 && has_majority(claim.now()), &[]),
        "election-message" => (|claim| !claim.now().messages.is_empty(), &[]),
        "left" => (has_left_messages, &[DropLeft]),
        "late-promise" => (has_late_promise, &[Back]),
        "surplus" => (has_surplus, &[Request]),
        _ => return None,
    })
}

fn partition(name: &str) -> Option<Row> {
    Some(match name {
        "no-majority" => {
            (|claim| leads_to_majority(claim, &Event::Restart(claim.node("node").id)), &[Restart])
        }
        "resume" => (|claim| leads_to_majority(claim, &Event::Resume(claim.node("node").id)), &[Resume]),
        "no-proposer" => (|claim| brings_proposer(claim, &Event::Restart(claim.node("node").id)), &[Restart]),
        "resume-proposer" => {
            (|claim| brings_proposer(claim, &Event::Resume(claim.node("node").id)), &[Resume])
        }
        "heal" => (|claim| leads_to_majority(claim, &Event::Heal(None)), &[Heal]),
        "cut" => (|claim| has_cuts(claim.now()), &[Heal]),
        "slow" => (|claim| !claim.now().slow_links.is_empty(), &[Advance, Heal]),
        "minority" => (|claim| leads(claim.node("node")) && !reaches_majority(claim), &[Request, Heal]),
        "majority" => (|claim| leads(claim.node("node")) && reaches_majority(claim), &[Request, Heal]),
        "minority-alone" => (|claim| has_waiting_client(claim) && has_majority(claim.now()), &[]),
        "minority-waits" => (has_waiting_client, &[Heal]),
        "majority-waits" => (has_waiting_client, &[]),
        _ => return None,
    })
}

fn brings_proposer(claim: Claim<'_>, repair: &Event) -> bool {
    let acceptors = crate::common::options::acceptors(claim.now());
    let running = claim.raw.those(|node| node.up && !node.paused && !acceptors.contains(node.id));
    running.is_empty() && !acceptors.contains(claim.node("node").id) && leads_to_majority(claim, repair)
}

fn history(name: &str) -> Option<Row> {
    Some(match name {
        "branch" => (|claim| claim.value("name").to_string() == claim.raw.branch, &[Switch]),
        "replay" | "stepped-back" | "playing-recorded" | "watch-on" => {
            (|claim| !claim.raw.ahead.is_empty(), &[])
        }
        "replay-next" | "replay-or-skip" => {
            (|claim| next_action(claim) == claim.raw.ahead.first() && phrase_holds(claim), &[Advance])
        }
        "replay-later" | "stepped-back-later" => (phrase_holds, &[Advance]),
        "script-end" | "claim-end" => (NO_PREMISE, &[]),
        "watch-failure" | "injected" | "remove-bug" | "correct" | "correct-or-return"
        | "correct-or-leave" => (|claim| !claim.now().injected_bugs.is_empty(), &[]),
        "bug-acts" => (has_bug_acted_here, &[]),
        "watched" | "watched-return" | "watched-leave" => (NO_PREMISE, &[]),
        _ => return None,
    })
}

fn idle(name: &str) -> Option<Row> {
    Some(match name {
        "idle" => (phrase_holds, &[Request]),
        "idle-restart" => (phrase_holds, &[Restart]),
        "idle-injected" => (|claim| phrase_holds(claim) && !claim.now().injected_bugs.is_empty(), &[]),
        "over" => (phrase_holds, &[]),
        "violated" => (|claim| !claim.now().safety.violations.is_empty(), &[]),
        "idle-surplus" => (has_surplus, &[Request]),
        "idle-earlier-term" => (|claim| is_old_entry_committed(claim) == Some(false), &[Request]),
        "idle-unknown-commit" => (
            |claim| {
                is_old_entry_committed(claim) == Some(true)
                    && !claim.node("node").knows_committed(claim.number("index"))
            },
            &[Request],
        ),
        _ => return None,
    })
}

/// The phrases that other texts embed as their argument `kind`.
fn phrase(key: &str) -> Option<Check> {
    Some(match key {
        "phase.nothing-more" => is_still,
        "phase.no-change" | "phase.only-heartbeats" => stays_the_same,
        "hint.replays-crash" => |claim| next_action(claim) == Some(&Event::Crash(claim.node("node").id)),
        "hint.replays-restart" => |claim| next_action(claim) == Some(&Event::Restart(claim.node("node").id)),
        "hint.replays-request" => |claim| {
            matches!(next_action(claim), Some(Event::Request(..) | Event::Read(..) | Event::Retry(..)))
        },
        "hint.replays-cut" => |claim| matches!(next_action(claim), Some(Event::Cut(_) | Event::Partition(_))),
        "hint.replays-heal" => |claim| matches!(next_action(claim), Some(Event::Heal(_))),
        "hint.replays-other" => |claim| next_action(claim).is_some(),
        _ => return None,
    })
}

fn phrase_holds(claim: Claim<'_>) -> bool {
    let text = &claim.text.clone().reworded(claim.value("kind").to_string());
    Claim { text, ..claim }.holds() == Some(true)
}

/// Whether no message or timer is due.
fn is_still(claim: Claim<'_>) -> bool {
    claim.raw.cluster.next_event().is_none()
}

/// Whether waiting for a while changes no node's role, term or log, and answers no client.
fn stays_the_same(claim: Claim<'_>) -> bool {
    const STEPS: usize = 40;

    let mut cluster = claim.raw.cluster.fork();
    (0..STEPS).all(|_| {
        let Some((event, time)) = cluster.next_event() else { return true };
        let step = cluster.apply(&event, time).unwrap();
        step.acknowledged.is_empty()
            && step
                .before_and_after
                .is_none_or(|(old, new)| old.status == new.status && old.log() == new.log())
    })
}

/// Whether no majority is connected, and a repair is the first of the fewest that connect one.
fn leads_to_majority(claim: Claim<'_>, repair: &Event) -> bool {
    let remaining = repairs_needed(&*after(&*claim.raw.cluster, repair));
    remaining.is_some_and(|remaining| repairs_needed(&*claim.raw.cluster) == Some(remaining + 1))
}

fn reaches_majority(claim: Claim<'_>) -> bool {
    let leader = claim.node("node");
    is_majority(leader, claim.now(), |voter| are_connected(leader, voter, claim.now()))
}

fn has_waiting_client(claim: Claim<'_>) -> bool {
    let mut requests = claim.now().clients.newest_first();
    requests.any(|(_, it)| it.node == claim.node("node").id && matches!(it.status, RequestStatus::Pending))
}

fn has_left_messages(claim: Claim<'_>) -> bool {
    let node = claim.node("node");
    let left =
        claim.now().messages.iter().filter(|it| it.message.from() == node.id && it.message.to() != node.id);
    !node.up && claim.is("count", left.count())
}

fn has_late_promise(claim: Claim<'_>) -> bool {
    let Some(promise) = claim.raw.steps.last().and_then(|step| step.message.as_ref()) else { return false };
    let has_proposed = claim
        .raw
        .sent()
        .any(|it| it.kind().script_name == "propose" && it.field("ballot") == promise.field("ballot"));
    promise.kind().script_name == "promise" && promise.from() == claim.node("node").id && has_proposed
}

fn has_surplus(claim: Claim<'_>) -> bool {
    let Some(leader) = claim.now().newest_leader() else { return false };
    claim.each_of("other", |follower| common(leader, follower) < last_index(follower))
}

/// The first recorded event that the cluster does not cause by itself.
fn next_action(claim: Claim<'_>) -> Option<&Event> {
    claim
        .raw
        .ahead
        .iter()
        .find(|event| !matches!(event, Event::Deliver(_) | Event::Drop(_) | Event::Timeout(..)))
}

fn has_bug_acted(claim: Claim<'_>) -> bool {
    let step = &claim.raw.steps[claim.number("step") as usize - 1];
    step.reasons.iter().any(|reason| reason.bug.is_some())
}

fn has_bug_acted_here(claim: Claim<'_>) -> bool {
    claim.is("step", claim.raw.steps.len()) && has_bug_acted(claim)
}

/// Whether the leader's entry is committed; `None` unless it is from an earlier term.
fn is_old_entry_committed(claim: Claim<'_>) -> Option<bool> {
    let leader = claim.now().newest_leader()?;
    let index = claim.number("index");
    (leader.log()?.term_at(index)? < leader.epoch).then(|| claim.raw.is_committed(leader, index))
}
