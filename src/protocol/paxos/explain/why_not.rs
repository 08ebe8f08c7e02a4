//! The questions for `why-not` in Paxos: a promise, an acceptance, a chosen value, a known decision.

use super::fields::{DECIDED, HEARD, PROPOSAL};
use super::grants::{ACCEPTS, PROMISES, open};
use crate::model::why_not::{refused, route};
use crate::model::{
    AnyEnvelope, Ballot, Command, Datum, Earlier, Facts, FieldPart, Grant, NodeFacts, NodeId, NodeSet,
    Obstacle, QuestionArgument, SafetyHistory, Selector, UiText, WhyNot,
};
use crate::protocol::paxos::{Ballots, Paxos, Phase, Proposer, ballots, message};
use std::collections::BTreeSet;
use std::iter::once;

/// The questions that `why-not` can answer.
pub static ALL: &[&WhyNot] = &[
    &CHOSEN,
    &WhyNot::new("propose", &[QuestionArgument::Node, QuestionArgument::Value], adopted, proposes),
    &WhyNot::new(
        "promise",
        QuestionArgument::GRANT,
        |facts| open(&PROMISES, facts),
        |_, it| refused(&PROMISES, it),
    ),
    &WhyNot::new(
        "accept",
        QuestionArgument::GRANT,
        |facts| open(&ACCEPTS, facts),
        |_, it| refused(&ACCEPTS, it),
    ),
    &WhyNot::new("decide", &[QuestionArgument::Node], undecided, decides),
];

static CHOSEN: WhyNot = WhyNot::new("choose", &[QuestionArgument::Value], unchosen, chosen);

fn paxos(node: &NodeFacts) -> &Paxos {
    node.of()
}

/// The active proposers, with their nodes.
fn proposers(facts: &Facts) -> impl Iterator<Item = (&NodeFacts, &Proposer)> {
    facts.nodes.iter().filter_map(|node| Some((node, paxos(node).proposer.as_ref()?)))
}

/// The values of active proposers.
fn unchosen(facts: &Facts) -> Vec<Vec<Datum>> {
    let chosen = &ballots(&facts.ledger).chosen;
    let active = proposers(facts).filter(|(node, proposer)| node.up && proposer.phase != Phase::Done);
    let values = active.flat_map(|(_, proposer)| [&proposer.wish, &proposer.value]);
    let open: BTreeSet<&Command> = values.filter(|value| !chosen.contains(*value)).collect();
    open.into_iter().map(|value| vec![value.into()]).collect()
}

/// Proposers with another value than their client's, each with both. The question names the proposed one.
fn adopted(facts: &Facts) -> Vec<Vec<Datum>> {
    let fixed = proposers(facts).filter(|(node, proposer)| {
        node.up && proposer.phase != Phase::Prepare && proposer.wish != proposer.value
    });
    fixed
        .map(|(node, proposer)| vec![node.id.into(), (&proposer.wish).into(), (&proposer.value).into()])
        .collect()
}

/// Why a node proposes another value: it had to adopt it.
fn proposes(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Text(value), ..] = arguments else { return Vec::new() };
    let fixed =
        proposers(facts).find(|(other, proposer)| other.id == *node && proposer.phase != Phase::Prepare);
    let key = match fixed {
        Some((_, proposer)) if proposer.value == *value => "why-not.did-propose",
        Some((_, proposer)) if proposer.wish == *value => "why-not.must-propose",
        _ => {
            let text = UiText::plain("why-not.no-proposal").with("node", *node).with("value", value);
            return vec![Obstacle::Says(text), Obstacle::Because(&CHOSEN, vec![value.into()])];
        }
    };
    let proposer = fixed.map(|(_, proposer)| proposer);
    let text = UiText::plain(key).with("node", *node).with("value", value);
    let text = text
        .with("ballot", proposer.map(|proposer| proposer.ballot))
        .with("other", proposer.map(|proposer| &proposer.value));
    vec![Obstacle::At(text, Earlier::Wrote(*node, PROPOSAL.whole()))]
}

/// The event that chose a value, or else announced it.
pub(super) fn settled(value: &Command) -> Earlier {
    let value = value.clone();
    Earlier::since(move |history| ballots(history).is_settled(&value))
}

fn chosen_at(value: &Command) -> Earlier {
    let value = value.clone();
    Earlier::since(move |history| ballots(history).chosen.contains(&value))
}

/// Why a value is not chosen: no node proposes it, or too few have accepted it at one ballot.
fn chosen(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Text(value)] = arguments else { return Vec::new() };
    let ballots = ballots(&facts.ledger);
    if ballots.chosen.contains(value) {
        return vec![Obstacle::At(
            UiText::plain("why-not.did-choose").with("value", value),
            chosen_at(value),
        )];
    }
    let mut obstacles = match ballots.best(Some(value)) {
        Some((ballot, ..)) => too_few_acceptances(ballots, value, ballot, None, facts),
        None => accepted_by_none(value, facts),
    };
    if let Some(other) = ballots.chosen.first() {
        let text = UiText::plain("why-not.other-chosen").with("value", value).with("other", other);
        // This obstacle is final, so it comes first.
        obstacles.insert(0, Obstacle::Says(text));
        obstacles.push(Obstacle::Shows(chosen_at(other)));
    } else if let Some((node, _)) = proposers(facts).find(|(_, it)| it.wish == *value || it.value == *value) {
        let value = value.clone();
        let goal = move |_: &NodeFacts, history: &SafetyHistory| {
            let first = self::ballots(history).chosen.first()?;
            let key = if *first == value { "why-not.then-chosen" } else { "why-not.then-other-chosen" };
            Some(UiText::plain(key).with("value", &value).with("other", first))
        };
        obstacles.push(Obstacle::Trial(node.id, Box::new(goal)));
    }
    obstacles
}

/// Too few nodes have promised a ballot: which have not, and why.
pub(crate) fn too_few_promises(
    value: &Command,
    ballot: Ballot,
    promises: NodeSet,
    facts: &Facts,
) -> Vec<Obstacle> {
    let text = UiText::plain("why-not.few-promises").with("value", value).with("ballot", ballot);
    let text = text.with("node", ballot.proposer).with("promises", promises).with("count", promises.len());
    let sentence = once(text.with("quorum", facts.config.quorum())).chain(facts.lost_majority());
    sentence.map(Obstacle::Says).chain(missing(&PROMISES, promises, ballot, None, facts)).collect()
}

/// Too few nodes have accepted a value with one ballot: which have not and why, and which did with another ballot.
pub(crate) fn too_few_acceptances<V: PartialEq + Clone + Into<Datum>>(
    ballots: &Ballots<V>,
    value: &V,
    ballot: Ballot,
    slot: Option<u64>,
    facts: &Facts,
) -> Vec<Obstacle> {
    let text = |key: &'static str, ballot: Ballot, voters: NodeSet| {
        let mut text =
            UiText::plain(key).with("value", value.clone()).with("ballot", ballot).with("voters", voters);
        text.values.extend(slot.map(|slot| ("slot", slot.into())));
        text
    };
    let mut accepted = Vec::new();
    ballots.accepted.each(|key, values| {
        let voters = values.iter().find(|(known, _)| known == value).map(|(_, voters)| *voters);
        accepted.extend(Ballot::of_key(key).zip(voters));
    });
    let voters =
        accepted.iter().find(|(known, _)| *known == ballot).map_or(NodeSet::default(), |(_, it)| *it);
    let first = if voters.is_empty() {
        text("why-not.none-accepted", ballot, voters).with("node", ballot.proposer)
    } else {
        text("why-not.few-accepted", ballot, voters)
            .with("count", voters.len())
            .with("quorum", facts.config.quorum())
    };
    let others = accepted.into_iter().filter_map(|(other, nodes)| {
        let nodes: NodeSet = nodes.iter().filter(|node| !voters.contains(*node)).collect();
        (!nodes.is_empty()).then(|| text("why-not.other-ballot", other, nodes))
    });
    let sentence = once(first).chain(others).chain(facts.lost_majority());
    let forgetful = facts
        .nodes
        .iter()
        .filter(|node| voters.contains(node.id) && accepted_ballot(node, slot) < Some(ballot));
    let losses = forgetful.map(|node| Obstacle::LostDisk(node.id));
    sentence.map(Obstacle::Says).chain(losses).chain(missing(&ACCEPTS, voters, ballot, slot, facts)).collect()
}

/// The ballot of the proposal that an acceptor has stored, for one slot of a log.
fn accepted_ballot(node: &NodeFacts, slot: Option<u64>) -> Option<Ballot> {
    let ballot = |value: &Datum| if let Datum::Ballot(ballot) = value { Some(*ballot) } else { None };
    let Some(slot) = slot else { return ballot(&node.field("accepted_ballot")?) };
    let Datum::Slots(slots) = node.field("accepted")? else { return None };
    let (_, Datum::Record(parts)) = slots.iter().find(|(own, _)| *own == slot)? else { return None };
    parts.iter().find_map(|(_, part)| ballot(part))
}

/// For each acceptor that has not agreed: what became of the requests with this ballot and slot, and of a lost promise.
fn missing(
    grant: &'static Grant,
    agreed: NodeSet,
    ballot: Ballot,
    slot: Option<u64>,
    facts: &Facts,
) -> Vec<Obstacle> {
    type Matcher = Box<dyn Fn(&dyn AnyEnvelope) -> bool>;
    let about = move |kind, from, to| -> Matcher {
        let is_route = route(kind, from, to);
        Box::new(move |it| {
            is_route(it)
                && it.field("ballot") == Some(ballot.into())
                && it.field("slot") == slot.map(Datum::from)
        })
    };
    let (proposer, acceptors) = (ballot.proposer, facts.config.all().filter(|node| !agreed.contains(*node)));
    let obstacles = |acceptor| {
        let requests = Obstacle::Requests(grant, acceptor, proposer, about(grant.asks, proposer, acceptor));
        [requests, Obstacle::Missing(about(grant.grants, acceptor, proposer))]
    };
    acceptors.flat_map(obstacles).collect()
}

/// No node has accepted it: none proposes it, or its proposer is still in phase 1, or has to propose another value.
fn accepted_by_none(value: &Command, facts: &Facts) -> Vec<Obstacle> {
    let candidates =
        proposers(facts).filter(|(_, proposer)| proposer.wish == *value || proposer.value == *value);
    let obstacles_for = |(node, proposer): (&NodeFacts, &Proposer)| {
        if proposer.phase == Phase::Prepare {
            return too_few_promises(value, proposer.ballot, paxos(node).promises, facts);
        }
        if proposer.value == *value {
            return too_few_acceptances(ballots(&facts.ledger), value, proposer.ballot, None, facts);
        }
        let text = UiText::plain("why-not.must-propose").with("value", value).with("node", node.id);
        let text = text.with("ballot", proposer.ballot).with("other", &proposer.value);
        vec![Obstacle::At(text, Earlier::Wrote(node.id, PROPOSAL.whole()))]
    };
    let obstacles: Vec<Obstacle> = candidates.flat_map(obstacles_for).collect();
    let nobody = Obstacle::Says(UiText::plain("why-not.nobody-proposes").with("value", value));
    if obstacles.is_empty() { vec![nobody] } else { obstacles }
}

fn undecided(facts: &Facts) -> Vec<Vec<Datum>> {
    let knows = |paxos: &Paxos| paxos.proposer.is_some() || paxos.decided.is_some();
    let begun = facts.nodes.iter().map(paxos).any(knows) || !ballots(&facts.ledger).chosen.is_empty();
    let open = facts.nodes.iter().filter(|node| begun && node.up && paxos(node).decided.is_none());
    open.map(|node| vec![node.id.into()]).collect()
}

fn decides(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *arguments else { return Vec::new() };
    let Some(paxos) = facts.node(node).map(paxos) else { return Vec::new() };
    let text = |key: &'static str| UiText::plain(key).with("node", node);
    if let Some(decided) = &paxos.decided {
        let text = text("why-not.did-decide").with("value", decided);
        return vec![Obstacle::At(text, Earlier::Wrote(node, DECIDED.whole()))];
    }
    if facts.down().contains(node) {
        return vec![Obstacle::Says(text("why-not.decide-down")), Obstacle::Stopped(node)];
    }
    let trial = || {
        let knows = move |after: &NodeFacts| after.id == node && after.of::<Paxos>().decided.is_some();
        let result = text("why-not.then-decides");
        Obstacle::Trial(node, Box::new(move |after, _| knows(after).then(|| result.clone())))
    };
    let Some(value) = ballots(&facts.ledger).chosen.first() else {
        // The value with the most acceptors at one ballot is the nearest to being chosen, or else a requested one.
        let best = ballots(&facts.ledger).best(None).map(|(_, value, _)| value);
        let nearest = best.or_else(|| proposers(facts).next().map(|(_, proposer)| proposer.wish.clone()));
        let nearest = nearest.map(|value| Obstacle::Because(&CHOSEN, vec![value.into()]));
        let trial = nearest.is_some().then(trial);
        return once(Obstacle::Says(text("why-not.nothing-chosen"))).chain(nearest).chain(trial).collect();
    };
    let not_told = Obstacle::Names(text("why-not.not-told").with("value", value), chosen_at(value));
    let forgot = Obstacle::If(text("why-not.decide-forgot"), Earlier::Wrote(node, DECIDED.whole()));
    let why = Obstacle::First(vec![vec![forgot], known_votes(node, value, facts).collect()]);
    vec![not_told, why, Obstacle::Shows(chosen_at(value)), trial()]
}

/// What a node has heard of a chosen value: the acceptances that it counted, and the newest message about it.
fn known_votes(node: NodeId, value: &Command, facts: &Facts) -> impl Iterator<Item = Obstacle> {
    let counted = ballots(&facts.ledger).best(Some(value)).map(|(ballot, _, voters)| {
        let counts = |voter: &NodeId| {
            let vote = FieldPart { field: &HEARD, of: Selector::NodeIn(*voter, ballot.key()) };
            facts.node(node).is_some_and(|node| node.read(vote) == Datum::Flag(true))
        };
        let known: NodeSet = voters.iter().filter(counts).collect();
        let text = UiText::plain("why-not.heard").with("node", node).with("ballot", ballot);
        let text = text.with("voters", known).with("count", known.len());
        Obstacle::Says(text.with("quorum", facts.config.quorum()))
    });
    let told = Datum::from(value);
    let tells = move |envelope: &dyn AnyEnvelope| {
        let kinds = [message::DECIDE.line, message::ACCEPTED.line];
        envelope.to() == node
            && kinds.contains(&envelope.kind().line)
            && envelope.field("value").as_ref() == Some(&told)
    };
    let ways = [
        Obstacle::Message(Box::new(tells)),
        Obstacle::Says(UiText::plain("why-not.nobody-tells").with("node", node).with("value", value)),
    ];
    counted.into_iter().chain([Obstacle::First(ways.map(|obstacle| vec![obstacle]).into())])
}
