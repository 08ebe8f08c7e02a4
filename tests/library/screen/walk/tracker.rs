//! The walk's rules for the tracker of any protocol. They follow the messages of each round through the raw steps.

use super::frame::{Frame, argument, has_key, is_refusal, is_reply, named};
use super::rule::{
    ACTIVE, EVERYWHERE, MULTI_PAXOS, PASSIVE, PAXOS, RAFT, Rule, TWO_PHASE_COMMIT, Verdict, each, rule,
    untidy,
};
use synod::model::overview::{ReplyBoxesState, RoundState, TrackedRound};
use synod::model::{Activity, AnyEnvelope, Datum, NodeId, NodeSet, Request, RequestStatus, UiText};

/// The protocols in which a voter is asked once, and may refuse.
const WITH_REFUSALS: &[&str] = &[RAFT, PAXOS, MULTI_PAXOS, TWO_PHASE_COMMIT];

/// How many requests the lab keeps in view.
const RECENT_REQUESTS: usize = 8;

pub const RULES: &[Rule] = &[
    rule("Tracker: it shows another round than the words", EVERYWHERE, follows_words),
    untidy(
        "Tracker: a finished round hides a newer open one",
        &[PAXOS, TWO_PHASE_COMMIT, ACTIVE],
        hides_no_open_round,
    ),
    rule("Tracker: it goes back within one attempt", EVERYWHERE, never_goes_back),
    rule("Tracker: a round that has had a reply is still at its request", WITH_REFUSALS, replies_move_it_on),
    rule(
        "Tracker: it awaits a reply that is refused or lost, or gives up too early",
        WITH_REFUSALS,
        refusals_decide,
    ),
    rule("Tracker: Decide has a check mark while it is in flight", &[PAXOS, MULTI_PAXOS], decide_has_arrived),
    untidy("Tracker: a repair names only some of the nodes that reject", &[RAFT], repair_names_all),
    untidy(
        "Tracker: with two leaders, it does not say whose round it shows",
        &[RAFT, MULTI_PAXOS, PASSIVE],
        names_owner,
    ),
    untidy(
        "Client: a newer request without news hides the one in the tracker",
        &[RAFT, MULTI_PAXOS, TWO_PHASE_COMMIT, PASSIVE, ACTIVE],
        client_follows_tracker,
    ),
];

/// Each phase that counts replies, with the type of its request.
const REQUESTS: [(&str, &str); 6] = [
    ("tracker.pre-vote", "prevote"),
    ("tracker.votes", "vote"),
    ("tracker.promise", "prepare"),
    ("tracker.propose", "propose"),
    ("tracker.propose-value", "propose"),
    ("tracker.vote", "prepare"),
];

pub fn tracked<'a>(frame: &Frame<'a>) -> impl Iterator<Item = &'a TrackedRound> + use<'a> {
    frame
        .lab
        .tracker()
        .rounds(frame.layout.round_tracker.height)
        .into_iter()
        .filter(|round| round.owner.is_some())
}

fn all_rounds<'a>(frame: &Frame<'a>) -> impl Iterator<Item = &'a TrackedRound> + use<'a> {
    frame
        .lab
        .run
        .cache()
        .overview
        .rounds
        .iter()
        .map(TrackedRound::round_to_show)
        .filter(|round| round.owner.is_some())
}

fn is_open(round: &TrackedRound) -> bool {
    matches!(round.state, RoundState::Running | RoundState::Stuck(_))
}

fn has_just_passed(round: &TrackedRound) -> bool {
    round.reply_boxes.as_ref().is_some_and(|slots| slots.state == ReplyBoxesState::PhaseEnded)
}

fn is_repair(round: &TrackedRound) -> bool {
    has_key(&round.title, "tracker.repair")
}

fn cause_of<'a>(reply: &dyn AnyEnvelope, frame: &Frame<'a>) -> Option<&'a dyn AnyEnvelope> {
    frame.step(reply.sent_in_step()).delivered()
}

/// The title of a request's round has this argument, unless its sender is no longer waiting for that round.
fn open_subject(request: &dyn AnyEnvelope, frame: &Frame<'_>) -> Option<(&'static str, Datum)> {
    let facts = frame.lab.run.facts();
    let owner = &facts.nodes[request.from().index()];
    let is_current = |activity| owner.status.activity == activity && owner.status.epoch == request.epoch();
    let has_client = |index: &Datum| {
        let mut waiting =
            facts.clients.newest_first().filter(|(_, it)| matches!(it.status, RequestStatus::Pending));
        waiting.any(|(_, it)| it.node == owner.id && it.ticket.index > 0 && *index == it.ticket.index.into())
    };

    let (name, value) = match (facts.profile.name, request.kind().script_name) {
        (RAFT, "vote") if is_current(Activity::Campaigning) => ("term", request.epoch().into()),
        (RAFT, "append") if is_current(Activity::Leading) => {
            ("index", Some(request.field("entries")?.last_index().into()).filter(has_client)?)
        }
        (PASSIVE, "update") if is_current(Activity::Leading) => {
            ("index", request.field("number").filter(has_client)?)
        }
        (PAXOS | MULTI_PAXOS, "prepare") if is_current(Activity::Campaigning) => {
            ("ballot", request.field("ballot")?)
        }
        (PAXOS, "propose") if is_current(Activity::Leading) => ("ballot", request.field("ballot")?),
        (MULTI_PAXOS, "propose") if is_current(Activity::Leading) => {
            let is_undecided =
                |slot: &Datum| matches!(slot, Datum::Number(slot) if !owner.knows_committed(*slot));
            ("index", request.field("slot").filter(is_undecided)?)
        }
        (TWO_PHASE_COMMIT, _) => {
            ("index", request.field("transaction").filter(|it| is_undecided(it, frame))?)
        }
        (ACTIVE, _) => {
            let text = request.field("text");
            let arrivals =
                frame.steps.iter().filter_map(|raw| raw.delivered()).filter(|it| it.field("text") == text);
            ("value", text.clone().filter(|_| arrivals.count() + 1 < facts.nodes.len())?)
        }
        _ => return None,
    };
    Some((name, value))
}

/// Whether the table has a node that still waits for the outcome of a transaction.
fn is_undecided(number: &Datum, frame: &Frame<'_>) -> bool {
    let columns = frame.lab.run.cache().overview.table.grid.columns.iter();
    let mut tiles =
        columns.filter(|it| *number == it.position.into()).flat_map(|it| it.tiles.iter().flatten());
    tiles.any(|tile| has_key(&tile.text, "table.open") || has_key(&tile.text, "table.voted-yes"))
}

/// A round whose last slot has just filled is seen first, and a follower's repair stands for the entries that it lacks.
fn follows_words(frame: &Frame<'_>) -> Verdict {
    if frame.lab.selection.has_just_selected_node(&frame.lab.run) || frame.keeps_words() {
        return None;
    }
    let step = frame.explained();
    let message = step.message().or(step.step.sent.first().map(|message| &**message))?;
    let request = if is_reply(message) { cause_of(message, frame)? } else { message };
    let (name, value) = open_subject(request, frame)?;
    // A rejection of entries belongs to a repair, and a dead follower has none.
    if message.kind().script_name == "append-reply"
        && is_refusal(message)
        && frame.lab.run.facts().down().contains(message.from())
    {
        return None;
    }

    let owner = if frame.lab.run.facts().profile.name == TWO_PHASE_COMMIT {
        frame.lab.run.facts().nodes[0].id
    } else {
        request.from()
    };
    Some(tracked(frame).filter(|round| round.owner == Some(owner)).any(|round| {
        argument(&round.title, name).to_string() == value.to_string()
            || has_just_passed(round)
            || named(&round.title, "follower").contains(request.to())
    }))
}

fn hides_no_open_round(frame: &Frame<'_>) -> Verdict {
    let rounds: Vec<&TrackedRound> = all_rounds(frame).filter(|round| !is_repair(round)).collect();
    let overtaken = rounds.iter().enumerate().filter(|(index, round)| {
        let has_newer = rounds[index + 1..].iter().any(|newer| newer.owner == round.owner && is_open(newer));
        round.state == RoundState::Done && !has_just_passed(round) && has_newer
    });
    each(overtaken, |(_, finished)| tracked(frame).all(|round| !std::ptr::eq(round, *finished)))
}

/// Each rejection begins a new attempt at a repair, and a pre-vote is an attempt of its own.
fn never_goes_back(frame: &Frame<'_>) -> Verdict {
    let attempt = |round: &TrackedRound| {
        let is_command = has_key(&round.title, "tracker.command");
        let names = ["term", "ballot", "index", "follower", if is_command { "value" } else { "" }];
        (
            round.owner,
            names.map(|name| argument(&round.title, name)),
            has_key(&round.phases[1], "tracker.pre-vote"),
        )
    };
    let has_rejection = frame.new_steps().iter().any(|raw| raw.sends_refusal);
    let filled = |round: &TrackedRound| {
        let slots = round.reply_boxes.as_ref().filter(|slots| slots.state != ReplyBoxesState::PhaseEnded)?;
        let voters = slots.groups[0]
            .voters_in_reply_order
            .iter()
            .filter(|node| frame.voters_of(round.owner.unwrap()).contains(**node));
        Some((slots.phase, voters.count()))
    };

    let earlier = frame.before.overview.rounds.iter().map(TrackedRound::round_to_show);
    let pairs =
        earlier.filter_map(|old| Some((old, all_rounds(frame).find(|new| attempt(new) == attempt(old))?)));
    each(pairs.filter(|(old, _)| !(is_repair(old) && has_rejection)), |(old, new)| {
        let is_asked_anew = has_key(&new.phases[1], "tracker.pre-vote");
        let has_lost_reply = filled(old).zip(filled(new)).is_some_and(|(old, new)| new < old);
        new.current_phase >= old.current_phase && (is_asked_anew || !has_lost_reply)
    })
}

/// The latest requests of a round that has empty slots, and the replies that they have had.
struct Poll<'a> {
    round: &'a TrackedRound,
    requests: Vec<&'a dyn AnyEnvelope>,
    replies: Vec<&'a dyn AnyEnvelope>,
    /// The acceptors that have accepted the proposal, possibly before it was resent.
    accepted: NodeSet,
}

fn polls<'a>(frame: &'a Frame<'a>) -> impl Iterator<Item = Poll<'a>> {
    all_rounds(frame).filter_map(|round| {
        let slots = round.reply_boxes.as_ref().filter(|slots| slots.state != ReplyBoxesState::PhaseEnded)?;
        let (_, kind) = REQUESTS.iter().find(|(phase, _)| has_key(&round.phases[slots.phase], phase))?;
        let is_request = |message: &&dyn AnyEnvelope| {
            let agrees = |(field, name)| {
                let wanted = argument(&round.title, name);
                wanted == Datum::Nothing || message.field(field).is_none_or(|value| value == wanted)
            };
            let fields = [("ballot", "ballot"), ("slot", "index"), ("transaction", "index")];
            Some(message.from()) == round.owner
                && message.kind().script_name == *kind
                && fields.into_iter().all(agrees)
        };

        let last_step = frame.sent().filter(is_request).last()?.sent_in_step();
        let requests: Vec<_> =
            frame.sent().filter(is_request).filter(|it| it.sent_in_step() == last_step).collect();
        let is_answer = |reply: &&dyn AnyEnvelope| {
            Some(reply.to()) == round.owner && requests.iter().any(|it| Some(it.id()) == reply.reply_to())
        };
        let replies = frame.sent().filter(is_answer).collect();

        let is_same_proposal = |request: &dyn AnyEnvelope| {
            ["ballot", "slot"].iter().all(|it| request.field(it) == requests[0].field(it))
        };
        let acceptances = frame.sent().filter(|it| *kind == "propose" && it.kind().script_name == "accepted");
        let acceptances = acceptances.filter(|it| cause_of(*it, frame).is_some_and(is_same_proposal));
        let accepted = acceptances.map(|it| it.from()).collect();
        Some(Poll { round, requests, replies, accepted })
    })
}

fn replies_move_it_on(frame: &Frame<'_>) -> Verdict {
    let answered = polls(frame).filter(|poll| !poll.replies.is_empty());
    each(answered, |Poll { round, .. }| round.current_phase >= round.reply_boxes.as_ref().unwrap().phase)
}

/// A round that asks only once also fails by lost messages, and an election has a rule of its own for that. Refusing a
/// resent proposal does not undo its acceptance.
pub fn refusals_decide(frame: &Frame<'_>) -> Verdict {
    let verdicts = polls(frame).filter_map(|Poll { round, requests, replies, accepted }| {
        let reply_boxes = round.reply_boxes.as_ref()?;
        let refused: NodeSet = replies.iter().filter(|it| is_refusal(**it)).map(|it| it.from()).collect();
        let asked: NodeSet = requests.iter().map(|it| it.to()).collect();
        let is_beaten = reply_boxes.state == ReplyBoxesState::Unfillable;

        let counted: NodeSet = reply_boxes.groups[0].voters_in_reply_order.iter().copied().collect();
        let willing =
            asked.intersection(frame.voters_of(round.owner?)).iter().filter(|node| !refused.contains(*node));
        let possible: NodeSet = willing.chain(counted.iter()).chain(accepted.iter()).collect();
        let is_election = has_key(&round.phases[reply_boxes.phase], "tracker.votes");
        let is_of_round =
            |it: &&dyn AnyEnvelope| requests.iter().chain(&replies).any(|own| own.id() == it.id());
        let voter_of = |it: &dyn AnyEnvelope| if is_reply(it) { it.from() } else { it.to() };
        let busy: NodeSet = frame.in_flight().filter(is_of_round).map(voter_of).collect();
        let is_left = |voter: &NodeId| [busy, counted, accepted].iter().any(|nodes| nodes.contains(*voter));
        let has_lost_too_many = possible.iter().filter(is_left).count() < reply_boxes.groups[0].needed;
        let has_too_few = possible.len() < reply_boxes.groups[0].needed;

        let asks_once = match requests[0].kind().script_name {
            "prevote" => true,
            "prepare" => frame.lab.run.facts().profile.name != TWO_PHASE_COMMIT,
            "propose" => frame.lab.run.facts().profile.name == PAXOS,
            _ => false,
        };
        let is_lost = asks_once && has_lost_too_many;
        (is_beaten || is_lost || !refused.is_empty())
            .then_some(is_beaten == (has_too_few || is_lost) || is_beaten && is_election)
    });
    each(verdicts, |passes| passes)
}

fn decide_has_arrived(frame: &Frame<'_>) -> Verdict {
    let is_decide =
        |phase: &UiText| has_key(phase, "tracker.decide") || has_key(phase, "tracker.decide-value");
    let finished = all_rounds(frame)
        .filter(|it| it.state == RoundState::Done && is_decide(&it.phases[it.current_phase]));
    each(finished, |round| {
        let mut decides = frame
            .in_flight()
            .filter(|it| it.kind().script_name == "decide" && Some(it.from()) == round.owner);
        !decides.any(|decide| {
            decide.field("ballot") == Some(argument(&round.title, "ballot"))
                || decide.field("slot") == Some(argument(&round.title, "index"))
        })
    })
}

fn repair_names_all(frame: &Frame<'_>) -> Verdict {
    let repair = tracked(frame).find(|round| is_repair(round) && round.current_phase == 0)?;
    let leader = repair.owner?;
    let index = argument(&repair.phases[0], "index");

    let rejections =
        frame.in_flight().filter(|it| it.kind().script_name == "append-reply" && is_refusal(*it));
    let at_index = rejections.filter(|reply| {
        let request = cause_of(*reply, frame).unwrap();
        let is_new = reply.sent_in_step() > frame.before.facts.step && reply.epoch() == request.epoch();
        is_new && reply.to() == leader && request.field("prev_log_index") == Some(index.clone())
    });
    let is_running = repair.state == RoundState::Running;
    each(at_index.filter(|_| is_running), |reply| named(&repair.title, "follower").contains(reply.from()))
}

/// A request that has only just been sent or answered is news, and may stand there instead. So may an older one that
/// has no answer either.
fn client_follows_tracker(frame: &Frame<'_>) -> Verdict {
    let facts = frame.lab.run.facts();
    let round = frame.lab.tracker().most_relevant_round().filter(|round| is_open(round))?;
    let node = round.owner?;
    let is_waiting = |request: &Request| matches!(request.status, RequestStatus::Pending);
    let is_tracked = |request: &Request| {
        if facts.profile.name == TWO_PHASE_COMMIT {
            argument(&round.title, "index") == request.ticket.index.into()
        } else {
            argument(&round.title, "value").to_string() == request.command.as_str()
        }
    };

    let mut at_node =
        facts.clients.newest_first().take(RECENT_REQUESTS).filter(|(_, request)| request.node == node);
    let is_unchanged = |(number, request): &(u64, &Request)| {
        frame.before.facts.clients.get(*number).is_some_and(|old| is_waiting(old) == is_waiting(request))
    };
    at_node.next().filter(is_unchanged)?;
    let (number, _) = at_node.find(|(_, request)| request.ticket.index > 0 && is_tracked(request))?;
    let (shown, _) = frame.lab.client_status_at(node, frame.app.catalog())?;
    let has_no_answer =
        |request: &Request| matches!(request.status, RequestStatus::Pending | RequestStatus::Unknown);
    let is_ahead_in_queue = shown <= number && facts.clients.get(shown - 1).is_some_and(has_no_answer);
    Some(shown == number + 1 || is_ahead_in_queue)
}

fn names_owner(frame: &Frame<'_>) -> Verdict {
    let has_rivals = frame.lab.run.facts().leaders().count() > 1;
    let of_entries = tracked(frame)
        .filter(|round| has_rivals && !is_repair(round) && argument(&round.title, "index").is_truthy());
    each(of_entries, |round| {
        frame.forms(&round.title).iter().all(|form| form.contains(&round.owner.unwrap().to_string()))
    })
}
