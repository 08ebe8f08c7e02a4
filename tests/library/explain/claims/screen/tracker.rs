//! Checks the round tracker: its slots, its counts, its check marks, and its verdicts that a round cannot succeed.

use super::super::obstacles::transaction_state;
use super::exchange::{Exchange, Purpose, ballot_of};
use super::raw::{accepted, are_connected, field, is_cut, is_running, leads, part, peer_number};
use super::{Check, Claim};
use crate::common::options;
use synod::model::overview::{ReplyBoxesState, RoundState, TrackedRound};
use synod::model::{AnyEnvelope, Datum, Event, NodeFacts, NodeSet, UiText};

/// Stands for the check mark after a completed round.
pub const DONE: &str = "tracker.✓";

/// What the tracker says about a round.
pub fn texts(round: &TrackedRound) -> Vec<UiText> {
    let mut texts = Vec::new();
    if let Some(count) = &round.quorum_progress {
        texts.push(count.text());
        if let [quorum] = count.quorums[..]
            && quorum.in_flight > 0
        {
            texts.push(UiText::plain("tracker.coming").with("kind", "…").with("coming", quorum.in_flight));
        }
    }

    if let Some(reply_boxes) = &round.reply_boxes {
        let key = if reply_boxes.state == ReplyBoxesState::PhaseEnded {
            "tracker.full-slots"
        } else {
            "tracker.slots"
        };
        texts.push(UiText::plain(key).with("slots", format!("{reply_boxes:?}")));
    }

    match &round.state {
        RoundState::Done => texts.push(round.title.clone().reworded(DONE)),
        RoundState::Stuck(reason) => texts.push(reason.clone()),
        _ => {}
    }
    texts
}

pub fn check(key: &str) -> Option<Check> {
    if key == "fate.never-commits" || key == "table.doomed" {
        return dead_end("doomed");
    }

    Some(match key.strip_prefix("tracker.")? {
        "slots" | "full-slots" => are_slots_true,
        "✓" => is_done,
        "count" | "joint" | "count-votes" | "count-pre-votes" | "count-copies" | "count-promises"
        | "count-yes" | "count-acks" => is_known_count,
        "count-accepted" => is_count_of_acceptors,
        "count-bug" => |claim| {
            let is_paxos = claim.now().profile.name.ends_with("paxos");
            !claim.now().injected_bugs.is_empty()
                && (is_known_count(claim) || is_paxos && is_count_of_acceptors(claim))
        },
        "count-know" => |claim| {
            claim.is("have", claim.raw.those(|node| is_learner(claim, node) && knows(claim, node)).len())
        },
        "count-nodes" => |claim| claim.is("have", claim.raw.those(|node| has_applied(claim, node)).len()),
        "count-backups" => |claim| claim.is("have", claim.raw.those(|node| has_write(claim, node)).len() - 1),
        "count-finished" => |claim| claim.is("missing", unfinished_participants(claim).len()),
        "count-beaten" => return dead_end("has-too-few"),
        "down" => |claim| !claim.node("node").up,
        "chosen" => has_majority_accepted,
        "chosen-unknown" => |claim| has_majority_accepted(claim) && !knows(claim, claim.node("node")),
        "coming" => is_count_in_flight,
        name => return dead_end(name),
    })
}

/// The reasons why a round is stuck, which the tracker and the stall notice share.
pub fn dead_end(name: &str) -> Option<Check> {
    Some(match name {
        "has-too-few" | "has-too-few-pre-votes" => |claim| is_known_count(claim) && !can_win(claim),
        "lost" => has_lost_election,
        "preempted" => is_preempted,
        "abandoned" => |claim| {
            let proposer = field(claim.node("node"), "proposer");
            let has_moved_on = part(&proposer, "ballot") != claim.value("ballot")
                || part(&proposer, "phase").to_string() == "done";
            let mut in_flight =
                claim.now().messages.iter().filter(|it| it.field("ballot") == Some(claim.value("ballot")));
            let can_go_on =
                in_flight.any(|it| ["propose", "accepted"].contains(&it.message.kind().script_name));
            has_moved_on && !(can_go_on && can_choose(claim))
        },
        "doomed" => |claim| claim.raw.is_doomed(claim.node("node"), claim.number("index")),
        "no-contact" => {
            |claim| claim.each_of("follower", |node| !are_connected(claim.node("node"), node, claim.now()))
        }
        "committed-anyway" => |claim| {
            claim.each(|node| state(claim, node) == "commit") && state(claim, claim.owner()) != "commit"
        },
        "not-committed" => |claim| {
            let best = claim.raw.favoring(|_| true);
            let has_decided = claim.raw.sent().any(|it| {
                it.kind().script_name == "commit" && it.field("transaction") == Some(claim.value("index"))
            });
            has_decided && claim.each(|node| state(Claim { raw: &best, ..claim }, node) != "commit")
        },
        "blocked" => is_blocked,
        _ => return None,
    })
}

/// Whether there is a slot for each reply needed, and the names in them are those of the replies that have arrived.
fn are_slots_true(claim: Claim<'_>) -> bool {
    let slots = claim.round.unwrap().reply_boxes.as_ref().unwrap();
    let Some(exchange) = Exchange::of_phase(claim, slots.phase) else { return false };
    let agreed = if slots.state == ReplyBoxesState::PhaseEnded {
        let grants = claim.raw.remembered_by(exchange.owner.id).filter(|it| exchange.is_grant(*it));
        let own_vote = (claim.now().profile.name == "raft").then_some(exchange.owner.id);
        grants.map(|it| it.from()).chain(own_vote).collect()
    } else {
        exchange.counted()
    };

    let voter_sets = exchange.voters();
    let are_groups_true = slots.groups.iter().zip(&voter_sets).all(|(group, voters)| {
        let named: NodeSet = group.voters_in_reply_order.iter().copied().collect();
        let agreed = agreed.intersection(*voters);
        group.needed == exchange.needed(*voters)
            && named.intersection(agreed).len() == group.voters_in_reply_order.len()
            && named.len() == agreed.len().min(group.needed)
    });
    slots.groups.len() == voter_sets.len()
        && are_groups_true
        && (slots.state != ReplyBoxesState::Unfillable || !can_win(claim))
}

/// Whether a count is that of the round's owner. Below the table, it is that of the leader for a column's entry.
pub fn is_known_count(claim: Claim<'_>) -> bool {
    let exchange = match claim.round {
        Some(_) => Exchange::of(claim),
        None => claim
            .now()
            .newest_leader()
            .map(|leader| Exchange::of_entry(leader, claim.number("index"), claim.raw)),
    };
    exchange.is_some_and(|exchange| exchange.is_counted_by(claim))
}

/// Below the table, a slot's count is that of the highest ballot in which anything was accepted.
fn is_count_of_acceptors(claim: Claim<'_>) -> bool {
    let slot = claim.value("index");
    let ballot = match claim.round {
        Some(_) => ballot_of(claim),
        None => accepted_ballots(claim).pop().unwrap_or(Datum::Nothing),
    };
    claim.is("have", claim.raw.acceptances(&ballot, &slot))
        && claim.is("needed", options::acceptors(claim.now()).len() / 2 + 1)
}

fn has_majority_accepted(claim: Claim<'_>) -> bool {
    2 * claim.raw.acceptances(&claim.value("ballot"), &Datum::Nothing) > options::acceptors(claim.now()).len()
}

/// The ballots in which a value was ever accepted for the claim's slot, from the lowest.
fn accepted_ballots(claim: Claim<'_>) -> Vec<Datum> {
    let mut ballots = std::collections::BTreeSet::new();
    for node in claim.raw.node_states() {
        if let Some((Datum::Ballot(ballot), _)) = accepted(node, &claim.value("index")) {
            ballots.insert(ballot);
        }
    }
    ballots.into_iter().map(Datum::from).collect()
}

fn is_count_in_flight(claim: Claim<'_>) -> bool {
    let Some(exchange) = Exchange::of(claim) else { return false };
    let coming = claim.raw.those(|voter| {
        let mut flights = claim.now().messages.iter().filter(|it| !it.held && it.message.from() == voter.id);
        flights.any(|it| exchange.is_grant(&*it.message)) && !is_cut(voter, exchange.owner, claim.now())
    });
    claim.is("coming", coming.intersection(exchange.missing()).len())
}

/// Whether a majority has accepted one value in one ballot, for the claim's slot if it has one.
pub fn is_chosen(claim: Claim<'_>) -> bool {
    let slot = claim.value("index");
    accepted_ballots(claim)
        .iter()
        .any(|ballot| 2 * claim.raw.acceptances(ballot, &slot) > options::acceptors(claim.now()).len())
}

/// Whether a round should inform a node: it is an acceptor, or the ballot's proposer and has not lost its request.
pub fn is_learner(claim: Claim<'_>, node: &NodeFacts) -> bool {
    let is_owner = matches!(claim.value("ballot"), Datum::Ballot(ballot) if ballot.proposer == node.id);
    options::acceptors(claim.now()).contains(node.id)
        || is_owner && ["proposer", "decided"].iter().any(|name| field(node, name).is_truthy())
}

/// Whether a node knows the decision of a round of Paxos or Multi-Paxos.
pub fn knows(claim: Claim<'_>, node: &NodeFacts) -> bool {
    if let Datum::Number(slot) = claim.value("index") {
        return node.knows_committed(slot);
    }
    let decided = field(node, "decided").to_string();
    claim.raw.acceptors(&claim.value("ballot"), &Datum::Nothing).iter().any(|(value, _)| *value == decided)
}

/// Whether a replica has applied a command as often as it was requested.
pub fn has_applied(claim: Claim<'_>, node: &NodeFacts) -> bool {
    has_applied_command(&claim.value("value").to_string(), claim, node)
}

pub fn lacks_other_command(claim: Claim<'_>, node: &NodeFacts) -> bool {
    let writes = claim.now().clients.newest_first().filter(|(_, request)| request.read_mode.is_none());
    let mut commands = writes.map(|(_, request)| request.command.to_string());
    commands.any(|it| it != claim.value("value").to_string() && !has_applied_command(&it, claim, node))
}

fn has_applied_command(command: &str, claim: Claim<'_>, node: &NodeFacts) -> bool {
    let requests =
        claim.now().clients.newest_first().filter(|(_, request)| request.command.as_str() == command).count();
    let entries = node.log().unwrap().entries();
    entries.iter().filter(|(_, entry)| entry.to_string() == command).count() >= requests
}

/// Whether a node's state includes the primary's write.
pub fn has_write(claim: Claim<'_>, node: &NodeFacts) -> bool {
    let write = |node| field(node, "writes").log().and_then(|log| log.entry(claim.number("index")).cloned());
    write(node) == write(claim.owner())
}

/// A node's record of the claim's transaction.
pub fn state(claim: Claim<'_>, node: &NodeFacts) -> String {
    transaction_state(claim.now(), node.id, claim.number("index"))
}

/// The participants that are in doubt, or whose Prepare is still in flight.
fn unfinished_participants(claim: Claim<'_>) -> NodeSet {
    claim.raw.those(|node| {
        let mut prepares =
            claim.now().messages.iter().filter(|it| it.message.kind().script_name == "prepare");
        let is_asked = prepares
            .any(|it| it.message.to() == node.id && it.field("transaction") == Some(claim.value("index")));
        state(claim, node) == "yes" || state(claim, node).is_empty() && is_asked
    })
}

/// Whether every phase of a round has happened.
pub fn is_done(claim: Claim<'_>) -> bool {
    let owner = claim.owner();
    let mut nodes = claim.now().nodes.iter();

    match claim.round.unwrap().title.key.trim_start_matches("tracker.") {
        "election-of" => leads(owner) && owner.epoch == claim.number("term"),
        "entry" | "entry-at" => owner.knows_committed(claim.number("index")),
        "repair" => claim.each_of("follower", |node| peer_number(owner, "match_index", node.id) > 0),
        "ballot" if claim.now().profile.name == "multi-paxos" => leads(owner),
        "ballot" | "ballot-wants" | "slot" => {
            // A node that forgets a single decision in a crash does not reopen its ballot.
            let has_known = |node: &NodeFacts| {
                claim.raw.node_states().any(|earlier| earlier.id == node.id && knows(claim, earlier))
            };
            let is_single = claim.now().profile.name == "paxos";
            nodes.all(|node| !is_learner(claim, node) || knows(claim, node) || (is_single && has_known(node)))
        }
        "write" => claim.raw.node_states().any(|node| node.id != owner.id && has_write(claim, node)),
        "command" => nodes.all(|node| has_applied(claim, node)),
        "transaction" => unfinished_participants(claim).is_empty() && state(claim, owner) != "open",
        _ => false,
    }
}

fn has_lost_election(claim: Claim<'_>) -> bool {
    let winner = claim.node("node");
    leads(winner) && winner.epoch == claim.number("term") && !can_win(claim)
}

/// Whether enough voters agree if the round's requests and agreements arrive, and nothing else does.
fn can_win(claim: Claim<'_>) -> bool {
    let exchange = Exchange::of(claim).unwrap();
    if !matches!(exchange.purpose, Purpose::Votes) {
        let best = claim.raw.favoring(|it| exchange.is_request(it));
        // A value is chosen even if the replies are lost, but a promise or a pre-vote has to arrive.
        let must_arrive = matches!(exchange.purpose, Purpose::Promises(_) | Purpose::PreVotes(_));
        let is_in_flight =
            |it: &dyn AnyEnvelope| best.now.messages.iter().any(|flight| flight.message.id() == it.id());
        let agreed: NodeSet = best
            .sent()
            .filter(|it| exchange.is_grant(*it) && (!must_arrive || is_in_flight(*it)))
            .map(|it| it.from())
            .chain(exchange.counted().iter())
            .collect();
        return exchange
            .voters()
            .iter()
            .all(|voters| agreed.intersection(*voters).len() >= exchange.needed(*voters));
    }

    let candidate = claim.owner();
    let best = claim.raw.favoring(|it| {
        let is_request = it.kind().script_name == "vote" && it.from() == candidate.id;
        let is_vote = it.field("vote_granted") == Some(Datum::Flag(true)) && it.to() == candidate.id;
        is_request || is_vote
    });

    leads(best.node(candidate.id))
}

fn is_preempted(claim: Claim<'_>) -> bool {
    let Datum::Ballot(ballot) = ballot_of(claim) else { return false };
    let outbid = claim.raw.those(|node| matches!(field(node, "promised"), Datum::Ballot(it) if it > ballot));
    !outbid.is_empty() && claim.names().intersection(outbid) == claim.names() && !can_choose(claim)
}

/// Whether a majority accepts the round's ballot if only its own messages arrive, without the rejections.
fn can_choose(claim: Claim<'_>) -> bool {
    let ballot = ballot_of(claim);
    let best = claim
        .raw
        .favoring(|it| it.field("ballot").as_ref() == Some(&ballot) && it.kind().script_name != "refuse");

    let slot = claim.value("index");
    let acceptances = best.sent().filter(|it| {
        let is_of_slot = slot == Datum::Nothing || it.field("slot").as_ref() == Some(&slot);
        it.kind().script_name == "accepted" && it.field("ballot").as_ref() == Some(&ballot) && is_of_slot
    });
    let acceptors: NodeSet = acceptances.map(|it| it.from()).collect();
    2 * acceptors.len() > options::acceptors(claim.now()).len()
}

/// Whether the participants stay in doubt while the network is whole and only the coordinator is down.
fn is_blocked(claim: Claim<'_>) -> bool {
    const STEPS: usize = 30;

    let mut cluster = super::raw::after(&*claim.raw.cluster, &Event::Heal(None));
    for _ in 0..STEPS {
        let Some((event, time)) = cluster.next_event() else { break };
        cluster.apply(&event, time).unwrap();
    }

    let later = cluster.facts();
    !is_running(claim.owner())
        && claim.each(|node| transaction_state(&later, node.id, claim.number("index")) == "yes")
}
