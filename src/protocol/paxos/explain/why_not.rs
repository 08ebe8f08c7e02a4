//! The questions for `why-not` in Paxos: why an acceptor has not promised or accepted, why a value is not proposed or
//! chosen, and why a node does not know the decision.
//!
//! Each question has two functions. One lists the arguments for which a node is waiting for it now, and the other,
//! named `why_not_*`, returns the obstacles for given arguments.
//!
//! An answer lists each [`Obstacle`] that may hold up a ballot.

use super::fields::{ACCEPTANCES, DECIDED, PROPOSAL};
use super::grants::{ACCEPT_GRANT, PROMISE_GRANT, ungranted};
use super::status;
use crate::model::QuestionArgument::{Node, Value};
use crate::model::overview::AwaitedNodes;
use crate::model::why_not::{TrialGoal, why_not_granted};
use crate::model::{
    AnyEnvelope, Ballot, Command, Datum, EarlierEvent, Facts, FieldPart, GrantKind, NodeFacts, NodeId,
    NodeSet, Obstacle, QuestionArgument, SafetyHistory, Selector, UiText, WhyNot,
};
use crate::protocol::paxos::{Paxos, Phase, Proposer, message, paxos_record};
use shortfall::acceptances_by_ballot;
use std::collections::BTreeSet;

mod shortfall;

pub(crate) use shortfall::BallotObstacles;

/// The questions that `why-not` can answer.
pub static ALL: &[&WhyNot] = &[
    &CHOSEN,
    &WhyNot::new("propose", &[Node, Value], values_passed_over, why_not_propose),
    &WhyNot::new(
        "promise",
        QuestionArgument::OF_GRANT,
        |facts| ungranted(&PROMISE_GRANT, facts),
        |facts, arguments| why_not_grant(&PROMISE_GRANT, facts, arguments),
    ),
    &WhyNot::new(
        "accept",
        QuestionArgument::OF_GRANT,
        |facts| ungranted(&ACCEPT_GRANT, facts),
        |facts, arguments| why_not_grant(&ACCEPT_GRANT, facts, arguments),
    ),
    &WhyNot::new("decide", &[Node], undecided_nodes, why_not_decide),
];

/// Other answers refer to this question, so it needs a name.
static CHOSEN: WhyNot = WhyNot::new("choose", &[Value], unchosen_values, why_not_choose);

/// Why a node has not promised or accepted.
fn why_not_grant(grant: &'static GrantKind, facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let acceptors = facts.config.acceptors();
    match arguments {
        [Datum::Node(node), ..] if !acceptors.contains(*node) => {
            vec![Obstacle::Text(
                UiText::plain("given.not-acceptor").with("node", *node).with("names", acceptors),
            )]
        }
        _ => why_not_granted(grant, arguments),
    }
}

/// The nodes that have begun a ballot, each with its proposer.
fn proposers(facts: &Facts) -> impl Iterator<Item = (&Paxos, &Proposer)> {
    let nodes = facts.nodes.iter().map(NodeFacts::state_as::<Paxos>);
    nodes.filter_map(|node| Some((node, node.proposer.as_ref()?)))
}

/// Whether a proposer has sent its value. One that learns the decision in phase 1 is done without having done so.
fn has_proposed(proposer: &Proposer, facts: &Facts) -> bool {
    let issued = paxos_record(&facts.safety).proposed.get(proposer.ballot.to_key());
    proposer.phase != Phase::Prepare && issued.is_some_and(|values| values.contains(&proposer.value))
}

/// A sentence about what a proposer did with a value.
fn about_proposal(key: &'static str, proposer: &Proposer, value: &Command) -> UiText {
    let text = UiText::plain(key).with("node", proposer.ballot.proposer).with("value", value);
    text.with("ballot", proposer.ballot).with("other", &proposer.value)
}

/// The event in which a proposer picked its value.
fn picked_at(proposer: &Proposer) -> EarlierEvent {
    EarlierEvent::LastWrite(proposer.ballot.proposer, PROPOSAL.whole())
}

/// The values that an active proposer wants or has adopted, and that are not chosen.
fn unchosen_values(facts: &Facts) -> Vec<Vec<Datum>> {
    let chosen = &paxos_record(&facts.safety).chosen;
    let active = proposers(facts).filter(|(_, proposer)| proposer.phase != Phase::Done);
    let values = active.flat_map(|(_, proposer)| [&proposer.client_value, &proposer.value]);
    let open: BTreeSet<&Command> = values.filter(|value| !chosen.contains(*value)).collect();
    open.into_iter().map(|value| vec![value.into()]).collect()
}

/// The acceptors that accepted a value in a ballot below this one.
fn earlier_acceptors(value: &Command, ballot: Ballot, facts: &Facts) -> NodeSet {
    let acceptances = acceptances_by_ballot(paxos_record(&facts.safety), value);
    let earlier = acceptances.into_iter().filter(|(other, _)| *other < ballot);
    earlier.flat_map(|(_, voters)| voters.iter()).collect()
}

/// Lists each proposer that had another value to choose from: its client's, or one that was accepted in a lower ballot.
/// The arguments are the node, that value, and the value that it proposed instead.
fn values_passed_over(facts: &Facts) -> Vec<Vec<Datum>> {
    let mut open = Vec::new();
    for (_, proposer) in proposers(facts).filter(|(_, proposer)| has_proposed(proposer, facts)) {
        for value in facts.safety.requested() {
            let is_client_value = value == proposer.client_value;
            let was_an_option =
                is_client_value || !earlier_acceptors(&value, proposer.ballot, facts).is_empty();
            if was_an_option && value != proposer.value {
                open.push(vec![proposer.ballot.proposer.into(), value.into(), (&proposer.value).into()]);
            }
        }
    }
    open
}

/// Why a node has proposed another value, or none.
fn why_not_propose(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node), Datum::Command(value), ..] = arguments else { return Vec::new() };
    if let Err(refusal) = facts.config.check_proposer(*node) {
        return vec![Obstacle::Text(refusal)];
    }

    let node_proposer = proposers(facts).find(|(_, proposer)| proposer.ballot.proposer == *node);
    let Some((paxos, proposer)) = node_proposer.filter(|(_, proposer)| has_proposed(proposer, facts)) else {
        let text = UiText::plain("why-not.no-proposal").with("node", *node).with("value", value);
        return vec![Obstacle::Text(text), Obstacle::OtherQuestion(&CHOSEN, vec![value.into()])];
    };
    if proposer.value == *value {
        let text = about_proposal("why-not.did-propose", proposer, value);
        return vec![Obstacle::TextAtEvent(text, picked_at(proposer))];
    }

    // Give the proposer's own reason for its choice, or else just say what it has proposed.
    let mut obstacles = vec![Obstacle::FirstOf(vec![
        vec![Obstacle::EarlierAction(picked_at(proposer))],
        vec![Obstacle::TextAtEvent(
            about_proposal("why-not.other-proposed", proposer, value),
            picked_at(proposer),
        )],
    ])];

    if proposer.value != proposer.client_value
        && let Some((reported, _)) = paxos.highest_reported
    {
        obstacles.push(Obstacle::EventOnly(accepted_in(reported, paxos.promises)));
    }

    // Some acceptors could have reported the value, but the proposer had no promise from them.
    let holders = earlier_acceptors(value, proposer.ballot, facts);
    let unheard: NodeSet = holders.iter().filter(|acceptor| !paxos.promises.contains(*acceptor)).collect();
    // If another acceptor did report it, the missing promises are not the reason.
    if !unheard.is_empty() && unheard == holders {
        let text = about_proposal("why-not.unreported", proposer, value).with("names", unheard);
        obstacles.push(Obstacle::Text(text));
    }
    obstacles
}

/// The event in which the first of the `promisers` accepted a ballot's proposal.
fn accepted_in(ballot: Ballot, promisers: NodeSet) -> EarlierEvent {
    EarlierEvent::first_satisfying(move |history| {
        !paxos_record(history).acceptors_of(ballot).intersection(promisers).is_empty()
    })
}

/// The event that chose a value, or else announced it.
pub(super) fn settled(value: &Command) -> EarlierEvent {
    let value = value.clone();
    EarlierEvent::first_satisfying(move |history| paxos_record(history).is_chosen_or_decided(value.as_str()))
}

/// The event that chose a value.
fn chosen_at(value: &Command) -> EarlierEvent {
    let value = value.clone();
    EarlierEvent::first_satisfying(move |history| paxos_record(history).chosen.contains(&value))
}

/// Why a value is not chosen: another one is, no node proposes it, or too few have accepted it in one ballot.
fn why_not_choose(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Command(value)] = arguments else { return Vec::new() };
    let chosen = &paxos_record(&facts.safety).chosen;
    if chosen.contains(value) {
        return vec![Obstacle::TextAtEvent(
            UiText::plain("why-not.did-choose").with("value", value),
            chosen_at(value),
        )];
    }

    let shortfall = shortfall(value, facts);
    if let Some(other) = chosen.first() {
        let verdict =
            Obstacle::Text(UiText::plain("why-not.other-chosen").with("value", value).with("other", other));

        // While the rules hold, this obstacle is final, so the fate of messages no longer matters.
        let mut obstacles: Vec<Obstacle> = if facts.assumptions_hold() {
            [verdict].into_iter().chain(shortfall.progress).collect()
        } else {
            shortfall.into_obstacles().chain([verdict]).collect()
        };
        obstacles.push(Obstacle::EventOnly(chosen_at(other)));
        return obstacles;
    }

    let mut obstacles: Vec<Obstacle> = shortfall.into_obstacles().collect();
    obstacles.extend(trial_of_choice(value, facts));
    obstacles
}

/// How far a value has come: in the ballot with the most acceptors, and in each higher ballot of a proposer that supports
/// it. Each of these attempts is counted, but only the last one is explained in detail.
fn shortfall(value: &Command, facts: &Facts) -> BallotObstacles {
    let ballots = paxos_record(&facts.safety);
    let best_ballot = ballots.leading_proposal(Some(value)).map(|(ballot, ..)| ballot);
    let later_proposers: Vec<(&Paxos, &Proposer)> = proposers(facts)
        .filter(|(_, proposer)| Some(proposer.ballot) > best_ballot && supports(proposer, value))
        .collect();

    // The answer for a ballot that has proposed the value already mentions the acceptances of earlier ballots.
    if let [(paxos, proposer)] = later_proposers[..]
        && proposer.value == *value
        && has_proposed(proposer, facts)
    {
        return shortfall_of_proposer(paxos, proposer, value, facts);
    }

    let mut attempts = Vec::new();
    if let Some(ballot) = best_ballot {
        attempts.push(BallotObstacles::of_acceptances(ballots, value, ballot, None, facts));
    }
    for (paxos, proposer) in later_proposers {
        attempts.push(shortfall_of_proposer(paxos, proposer, value, facts));
    }

    let Some(last) = attempts.pop() else { return shortfall_without_proposer(value, facts) };
    // The earlier attempts contribute only their counts.
    let earlier_counts = attempts.into_iter().flat_map(|attempt| attempt.progress);
    BallotObstacles { progress: earlier_counts.chain(last.progress).collect(), ..last }
}

/// How far a proposer's current ballot has brought a value.
fn shortfall_of_proposer(
    paxos: &Paxos,
    proposer: &Proposer,
    value: &Command,
    facts: &Facts,
) -> BallotObstacles {
    if proposer.phase == Phase::Prepare {
        return BallotObstacles::of_promises(value, proposer.ballot, paxos.promises, facts);
    }
    if !has_proposed(proposer, facts) {
        let text = about_proposal("why-not.never-proposed", proposer, value);
        return BallotObstacles { progress: vec![Obstacle::Text(text)], ..BallotObstacles::default() };
    }
    if proposer.value != *value {
        let adoption = about_proposal("why-not.must-propose", proposer, value);
        return BallotObstacles {
            progress: vec![Obstacle::TextAtEvent(adoption, picked_at(proposer))],
            ..BallotObstacles::default()
        };
    }
    BallotObstacles::of_acceptances(paxos_record(&facts.safety), value, proposer.ballot, None, facts)
}

/// Says that no proposer supports a value, and when its client was left without a reply, as happens in a crash.
fn shortfall_without_proposer(value: &Command, facts: &Facts) -> BallotObstacles {
    let mut count = vec![Obstacle::Text(UiText::plain("why-not.nobody-proposes").with("value", value))];
    if let Some((index, request)) =
        facts.clients.newest_first().find(|(_, request)| request.command == *value)
    {
        count.push(Obstacle::AbandonedRequest { node: request.node, request: index });
    }
    BallotObstacles { progress: count, ..BallotObstacles::default() }
}

/// Whether a proposer's client wants a value, or the proposer has adopted it.
fn supports(proposer: &Proposer, value: &Command) -> bool {
    let client_value = &proposer.client_value;
    client_value == value || proposer.value == *value
}

/// Runs a copy of the cluster to see whether this value or another one is chosen first. There is nothing to try unless a
/// proposer supports the value or an acceptor has accepted it.
fn trial_of_choice(value: &Command, facts: &Facts) -> Option<Obstacle> {
    let contact = match proposers(facts).find(|(_, proposer)| supports(proposer, value)) {
        Some((_, proposer)) => proposer.ballot.proposer,
        None => {
            let (_, _, voters) = paxos_record(&facts.safety).leading_proposal(Some(value))?;
            voters.iter().next()?
        }
    };

    let goal = choice_goal("why-not.then-chosen", value.clone(), |chosen, wanted| chosen == wanted);
    let loss = choice_goal("why-not.then-other-chosen", value.clone(), |chosen, wanted| chosen != wanted);
    Some(Obstacle::LosableTrialRun { contact, goal, loss })
}

/// A goal that is reached once a value is chosen for which `is_reached(chosen, wanted)` holds.
fn choice_goal(key: &'static str, wanted: Command, is_reached: fn(&Command, &Command) -> bool) -> TrialGoal {
    Box::new(move |_, history| {
        let chosen = paxos_record(history).chosen.first().filter(|chosen| is_reached(chosen, &wanted))?;
        Some(UiText::plain(key).with("value", &wanted).with("other", chosen))
    })
}

/// The running nodes that do not know of a chosen value.
fn undecided_nodes(facts: &Facts) -> Vec<Vec<Datum>> {
    if paxos_record(&facts.safety).chosen.is_empty() {
        return Vec::new();
    }
    let open = facts.nodes.iter().filter(|node| node.up && node.state_as::<Paxos>().decided.is_none());
    open.map(|node| vec![node.id.into()]).collect()
}

/// Why a node does not know the decision: it is down, nothing is chosen, or the news has not reached it.
fn why_not_decide(facts: &Facts, arguments: &[Datum]) -> Vec<Obstacle> {
    let [Datum::Node(node)] = *arguments else { return Vec::new() };
    let Some(paxos) = facts.node(node).map(NodeFacts::state_as::<Paxos>) else { return Vec::new() };
    let last_change = EarlierEvent::LastWrite(node, DECIDED.whole());
    if let Some(decided) = &paxos.decided {
        return vec![Obstacle::TextAtEvent(
            UiText::plain("why-not.did-decide").with("node", node).with("value", decided),
            last_change,
        )];
    }
    if facts.down().contains(node) {
        return vec![
            Obstacle::Text(UiText::plain("why-not.decide-down").with("node", node)),
            Obstacle::DownOrPaused(node),
        ];
    }

    let Some(value) = paxos_record(&facts.safety).chosen.first() else {
        let mut obstacles = vec![Obstacle::Text(UiText::plain("why-not.nothing-chosen").with("node", node))];
        if let Some(value) = most_promising_value(facts) {
            obstacles.extend([Obstacle::OtherQuestion(&CHOSEN, vec![value.into()]), trial_of_decision(node)]);
        }
        return obstacles;
    };

    // Either the node knew the decision and has forgotten it in a crash, or it was never told.
    let forgot =
        Obstacle::TextIfEvent(UiText::plain("why-not.decide-forgot").with("node", node), last_change);
    let unaware = UiText::plain("why-not.not-told").with("node", node).with("value", value);
    let mut obstacles = vec![
        Obstacle::TextNamingStep(unaware, chosen_at(value)),
        Obstacle::FirstOf(vec![vec![forgot], why_not_informed(node, value, facts)]),
        Obstacle::EventOnly(chosen_at(value)),
        trial_of_decision(node),
    ];

    // A node with a ballot of its own is waiting for that ballot, so that comes first.
    if let Some(tally) = status::current_tally(paxos, facts) {
        obstacles.splice(
            ..0,
            [Obstacle::Text(tally.sentence()), Obstacle::AwaitedVoters(tally.uncounted_voters())],
        );
    }
    obstacles
}

/// Runs a copy of the cluster to see whether a node learns the decision.
fn trial_of_decision(node: NodeId) -> Obstacle {
    let goal = move |after: &NodeFacts, _: &SafetyHistory| {
        let has_learned = after.id == node && after.state_as::<Paxos>().decided.is_some();
        if has_learned { Some(UiText::plain("why-not.then-decides").with("node", node)) } else { None }
    };
    Obstacle::TrialRun(node, Box::new(goal))
}

/// The value with the most acceptors in one ballot, or else one that a proposer wants.
fn most_promising_value(facts: &Facts) -> Option<Command> {
    match paxos_record(&facts.safety).leading_proposal(None) {
        Some((_, value, _)) => Some(value),
        None => proposers(facts).next().map(|(_, proposer)| proposer.client_value.clone()),
    }
}

/// Why news of a chosen value has not reached a node. Its proposer counts acceptances, and tells the others.
fn why_not_informed(node: NodeId, value: &Command, facts: &Facts) -> Vec<Obstacle> {
    let Some((ballot, _, voters)) = paxos_record(&facts.safety).leading_proposal(Some(value)) else {
        return Vec::new();
    };
    if node == ballot.proposer {
        return uncounted_acceptances(ballot, voters, facts);
    }

    if !facts.config.acceptors().contains(node) {
        let unaddressed = Obstacle::Text(UiText::plain("why-not.proposer-not-told").with("node", node));
        return [unaddressed].into_iter().chain(later_ballot(node, ballot, facts)).collect();
    }

    let announced = Some(Datum::from(value));
    let is_announcement = move |message: &dyn AnyEnvelope| {
        *message.kind() == message::DECIDE && message.to() == node && message.field("value") == announced
    };
    let unannounced = UiText::plain("why-not.nobody-tells").with("node", node).with("value", value);
    let mut silence = vec![Obstacle::Text(unannounced), Obstacle::Disconnected(node, ballot.proposer)];

    // Without a majority, the node cannot find out with a ballot of its own either.
    if !facts.is_majority_up() {
        silence.extend(
            facts.down().iter().filter(|other| *other != ballot.proposer).map(Obstacle::DownOrPaused),
        );
    }
    let mut obstacles =
        vec![Obstacle::FirstOf(vec![vec![Obstacle::MessageFate(Box::new(is_announcement))], silence])];
    obstacles.extend(later_ballot(node, ballot, facts));
    obstacles
}

/// Says that a node has started a higher ballot, if it has.
fn later_ballot(node: NodeId, ballot: Ballot, facts: &Facts) -> Option<Obstacle> {
    let proposer =
        facts.node(node)?.state_as::<Paxos>().proposer.as_ref().filter(|own| own.ballot > ballot)?;
    Some(Obstacle::Text(UiText::plain("why-not.moved-on").with("node", node).with("ballot", proposer.ballot)))
}

/// The acceptances of its ballot that a proposer has counted, and what became of the others. The status of a
/// ballot that it is still working on says all that.
fn uncounted_acceptances(ballot: Ballot, voters: NodeSet, facts: &Facts) -> Vec<Obstacle> {
    let Some(proposer) = facts.node(ballot.proposer) else { return Vec::new() };
    if proposer.state_as::<Paxos>().proposer.as_ref().is_some_and(|own| own.ballot == ballot) {
        return Vec::new();
    }

    let mut counted = NodeSet::default();
    for voter in voters.iter() {
        let vote = FieldPart { field: &ACCEPTANCES, selector: Selector::NodeInEpoch(voter, ballot.to_key()) };
        if proposer.read(vote) == Datum::Flag(true) {
            counted.insert(voter);
        }
    }

    let count = UiText::plain("why-not.heard").with("node", proposer.id).with("ballot", ballot);
    let count =
        count.with("voters", counted).with("count", counted.len()).with("quorum", facts.config.quorum());
    let mut obstacles = vec![Obstacle::Text(count)];
    obstacles.extend(later_ballot(proposer.id, ballot, facts));
    let missing =
        AwaitedNodes { nodes: voters.without(counted), messages: status::phase_2_messages(ballot, None) };
    obstacles.push(Obstacle::AwaitedVoters(missing));
    obstacles
}
