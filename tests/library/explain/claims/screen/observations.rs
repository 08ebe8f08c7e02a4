//! Checks what stands beside the entries and on the bands of ballots.

use super::raw::{accepted, carries, field, is_majority, last_index, part};
use super::{Check, Claim};
use crate::explain::claims::committed::has_reached_majority;
use crate::screen::course::true_labels::fate_of_promise;
use synod::model::overview::{Grid, Observation};
use synod::model::{AnyEnvelope, Datum, Log, NodeFacts, NodeNames, NodeSet, Request, UiText, labels};

/// The observations, and the texts of the bands. They get their nodes as `names`, and their column as `index` or
/// `ballot`.
pub fn texts(grid: &Grid) -> Vec<UiText> {
    let in_context = |observation: &Observation| {
        let column = grid.columns.iter().find(|column| Some(column.position) == observation.position);
        let text = observation.text.clone().with("names", observation.nodes);
        match column.and_then(|column| column.ballot_summary.as_ref()) {
            Some(band) => text.with("ballot", band.ballot),
            None => text.with("index", observation.position),
        }
    };

    let mut texts: Vec<UiText> = grid.observations.iter().map(in_context).collect();
    // Where such a reason does not fit, the general one takes its place.
    let reasons =
        texts.iter().filter(|text| ["observed.denies-term", "observed.denies-length"].contains(&&*text.key));
    let general: Vec<UiText> = reasons.map(|text| text.clone().reworded("observed.denies")).collect();
    texts.extend(general);

    for column in &grid.columns {
        let Some(band) = &column.ballot_summary else { continue };
        texts.extend(band.outcome.iter().map(in_context));
        texts.extend(band.value.clone().map(|aim| aim.with("ballot", band.ballot)));
        for (number, tile) in (1..).zip(&column.tiles) {
            let node = synod::model::NodeId::new(number);
            texts.extend(
                tile.iter().map(|tile| tile.text.clone().with("node", node).with("ballot", band.ballot)),
            );
        }
    }
    texts
}

pub fn check(key: &str) -> Option<Check> {
    match key.strip_prefix("observed.") {
        Some(name) => entry(name).or_else(|| choice(name)).or_else(|| loss(name)),
        None => band(key),
    }
}

fn is_committed(claim: Claim<'_>) -> bool {
    claim.each(|node| claim.raw.is_committed(node, claim.number("index")))
}

fn is_unknown(claim: Claim<'_>) -> bool {
    claim.raw.those(|node| node.up && node.knows_committed(claim.number("index"))).is_empty()
}

fn is_marked(claim: Claim<'_>) -> bool {
    claim.each(|node| node.up && node.knows_committed(claim.number("index")))
}

fn entry(name: &str) -> Option<Check> {
    Some(match name {
        "committed" => |claim| is_committed(claim) && is_unknown(claim),
        "uncommitted" => |claim| {
            let has_entry = |node: &NodeFacts| claim.names().contains(node.id);
            !is_committed(claim)
                && claim.now().nodes.iter().any(|node| is_majority(node, claim.now(), has_entry))
        },
        "marked-early" => |claim| {
            let is_replicated = |node: &NodeFacts| {
                has_reached_majority(
                    &node.log().unwrap(),
                    claim.number("index"),
                    claim.raw.node_states(),
                    claim.now(),
                )
            };
            is_marked(claim) && claim.each(|node| !is_replicated(node))
        },
        "marked-rival" => |claim| {
            let index = claim.number("index");
            let is_rival = |log: &Log| claim.each(|node| node.log().unwrap().common_prefix_len(log) < index);
            let mut earlier = claim.raw.node_states().filter(|node| last_index(node) >= index);
            is_marked(claim)
                && earlier.any(|node| is_rival(&node.log().unwrap()) && claim.raw.is_committed(node, index))
        },
        // The tests of fates find a run that commits it.
        "may-commit" => |claim| !is_committed(claim) && is_unknown(claim),
        "doomed" => |claim| claim.each(|node| claim.raw.is_doomed(node, last_index(node))),
        "denies" => |claim| have_denied(claim, |own, candidate| candidate.index > 0 && own > candidate),
        "denies-term" => {
            |claim| have_denied(claim, |own, candidate| candidate.index > 0 && own.term > candidate.term)
        }
        "denies-length" => |claim| {
            have_denied(claim, |own, candidate| own.term == candidate.term && own.index > candidate.index)
        },
        "denies-empty" => |claim| have_denied(claim, |own, candidate| own.index > 0 && candidate.index == 0),
        _ => return None,
    })
}

/// The end of a log, in the order in which Raft compares logs.
#[derive(PartialEq, PartialOrd)]
struct LastEntry {
    term: u64,
    index: u64,
}

impl LastEntry {
    fn of(node: &NodeFacts) -> LastEntry {
        LastEntry { term: node.log().unwrap().last_term(), index: last_index(node) }
    }
}

/// Whether each voter has a committed entry that the candidate lacks, and denied its vote when its own last entry and
/// the candidate's passed a test.
fn have_denied(claim: Claim<'_>, test: fn(LastEntry, LastEntry) -> bool) -> bool {
    let candidate = claim.node("node");
    let has_denied = |voter: &NodeFacts| {
        let replies = claim.raw.sent().filter(|it| it.from() == voter.id && it.to() == candidate.id);
        let mut denials = replies
            .filter(|it| it.epoch() == candidate.epoch && it.field("vote_granted") == Some(false.into()));
        denials.any(|denial| {
            let (before, _) =
                claim.raw.steps[denial.sent_in_step() as usize - 1].before_and_after.as_ref().unwrap();
            test(LastEntry::of(before), LastEntry::of(candidate))
        })
    };
    let has_more = |voter: &NodeFacts| super::raw::common(voter, candidate) < claim.number("index");
    is_committed(claim) && claim.each(|voter| has_denied(voter) && has_more(voter))
}

/// Each ballot in which a majority has accepted a value in the claim's slot, with that value and that majority.
fn majorities(claim: Claim<'_>) -> Vec<(Datum, String, NodeSet)> {
    let slot = claim.value("index");
    let mut ballots: Vec<Datum> = Vec::new();
    for (ballot, _) in claim.raw.node_states().filter_map(|node| accepted(node, &slot)) {
        if ballot != Datum::Nothing && !ballots.contains(&ballot) {
            ballots.push(ballot);
        }
    }

    let mut found = Vec::new();
    for ballot in ballots {
        let by_value = claim.raw.acceptors(&ballot, &slot).into_iter();
        found.extend(by_value.map(|(value, nodes)| (ballot.clone(), value, nodes)));
    }
    found.retain(|(.., nodes)| nodes.len() >= claim.now().config.quorum());
    found
}

fn sent_in<'a>(claim: Claim<'a>, kind: &'a str, ballot: Datum) -> impl Iterator<Item = &'a dyn AnyEnvelope> {
    claim
        .raw
        .sent()
        .filter(move |it| it.kind().script_name == kind && it.field("ballot").as_ref() == Some(&ballot))
}

fn is_above(ballot: &Datum, other: &Datum) -> bool {
    matches!((ballot, other), (Datum::Ballot(ballot), Datum::Ballot(other)) if ballot > other)
}

/// Whether the nodes are in a majority that accepted a value, and in the first majority of promises that the proposer of
/// a later ballot has received.
fn are_in_both(claim: Claim<'_>) -> bool {
    let promised =
        claim.raw.sent().filter(|it| it.kind().script_name == "promise").filter_map(|it| it.field("ballot"));
    let choices = majorities(claim);
    promised.filter(|later| [&Datum::Nothing, later].contains(&&claim.value("ballot"))).any(|later| {
        let promisers = counted_promises(claim, &later);
        let overlaps = |(ballot, _, acceptors): &(Datum, String, NodeSet)| {
            let is_named = [&Datum::Nothing, ballot].contains(&&claim.value("earlier"));
            is_named
                && is_above(&later, ballot)
                && claim.each(|node| promisers.intersection(*acceptors).contains(node.id))
        };
        promisers.len() >= claim.now().config.quorum() && choices.iter().any(overlaps)
    })
}

fn counted_promises(claim: Claim<'_>, ballot: &Datum) -> NodeSet {
    let Datum::Ballot(own) = ballot else { return NodeSet::default() };
    let mut received: Vec<_> = claim.raw.remembered_by(own.proposer).collect();
    received.retain(|it| it.kind().script_name == "promise" && it.field("ballot").as_ref() == Some(ballot));

    let mut counted = NodeSet::default();
    while counted.len() < claim.now().config.quorum()
        && let Some(oldest) = received.pop()
    {
        counted.insert(oldest.from());
    }
    counted
}

fn choice(name: &str) -> Option<Check> {
    Some(match name {
        "chosen" => |claim| !majorities(claim).is_empty() && is_unknown(claim),
        "ballot-chosen" => {
            |claim| majorities(claim).iter().any(|(ballot, ..)| *ballot == claim.value("ballot"))
        }
        "value-chosen" => |claim| {
            majorities(claim).contains(&(
                claim.value("ballot"),
                claim.value("value").to_string(),
                claim.names(),
            ))
        },
        "in-both" | "in-both-ballots" => are_in_both,
        "preempted" => |claim| {
            let ballot = claim.value("ballot");
            let best_case = claim.raw.favoring(|it| it.field("ballot").as_ref() == Some(&ballot));
            claim.each(|node| is_above(&field(node, "promised"), &ballot))
                && best_case.acceptances(&ballot, &Datum::Nothing) < claim.now().config.quorum()
        },
        "behind-gap" => |claim| {
            claim.each(|node| {
                let is_behind = field(node, "last_applied") == (claim.number("gap") - 1).into();
                is_behind && node.knows_committed(claim.number("index"))
            })
        },
        _ => return None,
    })
}

fn is_named(claim: Claim<'_>, command: &str) -> bool {
    labels::short_command(command, NodeNames::STANDARD)
        .starts_with(claim.value("name").to_string().trim_end_matches('…'))
}

/// Whether a request with the claim's command has had a reply, and passes a test.
fn was_confirmed(claim: Claim<'_>, test: impl Fn(&Request) -> bool) -> bool {
    let mut requests = claim.now().clients.newest_first();
    requests.any(|(_, it)| {
        it.reply().is_some_and(|reply| is_named(claim, reply.result.command.as_str())) && test(it)
    })
}

fn has_write(node: &NodeFacts, request: &Request) -> bool {
    match node.log().or_else(|| field(node, "writes").log().cloned()) {
        Some(log) => request.matches_entry(log.entry(request.ticket.index)),
        None => field(node, "transactions")
            .items()
            .unwrap()
            .contains(&Datum::Transaction { number: request.ticket.index, state: "commit" }),
    }
}

fn loss(name: &str) -> Option<Check> {
    Some(match name {
        "lost" => |claim| was_confirmed(claim, |it| claim.raw.those(|node| has_write(node, it)).is_empty()),
        "missing" => |claim| was_confirmed(claim, |it| !has_write(claim.node("node"), it)),
        "contradicted" => |claim| was_confirmed(claim, |_| !claim.now().safety.violations.is_empty()),
        // The tests of fates check that no run commits it.
        "vanished" => |claim| {
            let mut requests =
                claim.now().clients.newest_first().filter(|(_, it)| it.node == claim.node("node").id);
            requests.any(|(_, it)| is_named(claim, it.command.as_str()) && it.reply().is_none())
        },
        "stale-read" | "empty-read" => |claim| {
            let mut stale = claim
                .now()
                .clients
                .newest_first()
                .filter(|(_, it)| it.is_stale_read && it.node == claim.node("node").id);
            stale.any(|(_, it)| it.reply().unwrap().result.value == claim.value("value"))
        },
        _ => return None,
    })
}

fn has_replied(claim: Claim<'_>, kind: &str, test: impl Fn(&dyn AnyEnvelope) -> bool) -> bool {
    sent_in(claim, kind, claim.value("ballot")).any(|it| it.from() == claim.node("node").id && test(it))
}

fn has_reported(claim: Claim<'_>) -> bool {
    has_replied(claim, "promise", |it| carries(it, "accepted_value", &claim.value("value")))
}

fn has_fate(claim: Claim<'_>, fate: &str) -> bool {
    let Datum::Ballot(ballot) = claim.value("ballot") else { return false };
    fate_of_promise(ballot, claim.node("node").id, &claim.raw.steps, claim.now()) == Some(fate)
}

fn is_outranked(claim: Claim<'_>) -> bool {
    let reported = |promise: &dyn AnyEnvelope| promise.field("accepted_ballot").unwrap();
    sent_in(claim, "promise", claim.value("ballot"))
        .any(|other| has_replied(claim, "promise", |own| is_above(&reported(other), &reported(own))))
}

fn is_wanted(claim: Claim<'_>) -> bool {
    let Datum::Ballot(ballot) = claim.value("ballot") else { return false };
    let is_current = part(&field(claim.raw.node(ballot.proposer), "proposer"), "ballot") == ballot.into();
    is_current
        && claim
            .now()
            .clients
            .newest_first()
            .any(|(_, it)| it.command.as_str() == claim.value("wish").to_string())
}

/// Whether each value was sent in a Propose, or was accepted in the initial state.
fn is_proposed(claim: Claim<'_>) -> bool {
    let ballot = claim.value("ballot");
    claim.value("values").items().unwrap().iter().all(|value| {
        sent_in(claim, "propose", ballot.clone()).any(|it| carries(it, "value", value))
            || claim
                .raw
                .acceptors(&ballot, &Datum::Nothing)
                .iter()
                .any(|(held, _)| *held == value.to_string())
    })
}

fn band(key: &str) -> Option<Check> {
    Some(match key {
        "band.wants" => is_wanted,
        "band.proposes" => is_proposed,
        "band.adopts" => |claim| is_wanted(claim) && is_proposed(claim),
        "table.rejected" => |claim| has_replied(claim, "refuse", |_| true),
        "table.rejected-value" => |claim| {
            has_replied(claim, "refuse", |reply| {
                let request = claim.raw.steps[reply.sent_in_step() as usize - 1].message.as_ref();
                request.is_some_and(|it| carries(&**it, "value", &claim.value("value")))
            })
        },
        "table.promise-lost" | "table.report-lost" => |claim| has_fate(claim, "-lost"),
        "table.promise-late" => |claim| has_fate(claim, "-late"),
        "table.promise-in-flight" => |claim| has_fate(claim, "-in-flight"),
        "table.report-late" => |claim| has_reported(claim) && has_fate(claim, "-late"),
        "table.report-in-flight" => |claim| has_reported(claim) && has_fate(claim, "-in-flight"),
        "table.older-report" => |claim| has_reported(claim) && has_fate(claim, "") && is_outranked(claim),
        "table.promised" | "table.answered" => |claim| {
            field(claim.node("node"), "promised") == claim.value("ballot")
                || has_replied(claim, "promise", |_| true)
        },
        "table.reported" => |claim| has_reported(claim) && has_fate(claim, ""),
        "table.accepted-value" => |claim| {
            let by_value = claim.raw.acceptors(&claim.value("ballot"), &Datum::Nothing);
            by_value.iter().any(|(value, nodes)| {
                *value == claim.value("value").to_string() && nodes.contains(claim.node("node").id)
            })
        },
        _ => return None,
    })
}
