//! Checks the status line and the cards.

use super::raw::{accepted, carries, field, is_majority, leads, part, voter_sets};
use super::{Check, Claim};
use synod::model::overview::Overview;
use synod::model::{Datum, NodeFacts, NodeNames, UiText, labels};

/// The facts of the status line, and the role and the lines of each card with its node as the argument `card`.
pub fn texts(overview: &Overview) -> Vec<UiText> {
    let mut texts: Vec<_> = overview.summary.iter().map(|fact| fact.text.clone()).collect();
    for row in &overview.table.rows {
        let lines = row.card_lines.iter().map(|line| line.text.clone());
        texts.extend(lines.chain([row.role.clone()]).map(|text| text.with("card", row.id)));
    }
    texts
}

pub fn check(key: &str) -> Option<Check> {
    match key.split_once('.')? {
        ("status", name) => status(name),
        ("map", name) => line(name),
        _ => role(key),
    }
}

fn status(name: &str) -> Option<Check> {
    Some(match name {
        "term" => |claim| claim.number("term") == highest_term(claim),
        "view" => |claim| {
            let primaries = claim.now().nodes.iter().filter(|node| leads(node));
            claim.number("view") == primaries.map(|node| node.epoch).max().unwrap_or(highest_term(claim))
        },
        "leader" => |claim| {
            let leader = claim.node("node");
            leads(leader)
                && claim
                    .raw
                    .those(|node| leads(node) && node.epoch > leader.epoch && !has_ballots(claim))
                    .is_empty()
        },
        "leaders" => |claim| claim.each(|node| leads(node) && node.epoch == highest_term(claim)),
        "old-leader" => |claim| {
            leads(claim.node("node"))
                && claim.node("node").epoch == claim.number("term")
                && claim.number("term") < highest_term(claim)
        },
        "preempted-leader" => |claim| is_stale(claim, claim.node("node")),
        "no-leader" | "no-primary" => |claim| claim.raw.those(leads).is_empty(),
        "primary" => |claim| claim.names() == claim.raw.those(leads),
        "coordinator" => |claim| leads(claim.node("node")),
        "coordinator-down" => |claim| !claim.node("node").up,
        "in-doubt" => |claim| claim.each(is_in_doubt),
        "chosen" => super::tracker::is_chosen,
        "none-chosen" => |claim| !super::tracker::is_chosen(claim),
        "none-decided" => |claim| claim.raw.those(|node| field(node, "decided") != Datum::Nothing).is_empty(),
        "replicas-equal" => are_stores_equal,
        "replicas-differ" => |claim| !are_stores_equal(claim),
        _ => return None,
    })
}

fn line(name: &str) -> Option<Check> {
    Some(match name {
        "term" => |claim| card(claim).epoch == claim.number("term") && !is_stale(claim, card(claim)),
        "view" => |claim| card(claim).epoch == claim.number("view") && !is_stale(claim, card(claim)),
        "stale-term" | "stale-view" | "stale-ballot" => |claim| is_stale(claim, card(claim)),
        "voted" | "no-vote" => |claim| field(card(claim), "voted_for") == claim.value("node"),
        "promised" | "no-promise" => |claim| field(card(claim), "promised") == claim.value("ballot"),
        "accepted" => |claim| {
            accepted(card(claim), &Datum::Nothing)
                == Some((claim.value("ballot"), claim.value("value").to_string()))
        },
        "no-value" => |claim| field(card(claim), "accepted_ballot") == Datum::Nothing,
        "ballot" | "no-ballot" => |claim| own_ballot(card(claim)) == claim.value("ballot"),
        "wants" => |claim| {
            let mut requests = claim.now().clients.newest_first().filter(|(_, it)| it.node == card(claim).id);
            requests.any(|(_, it)| it.command.as_str() == claim.value("value").to_string())
        },
        "proposes" => |claim| {
            claim.raw.sent().any(|it| {
                it.kind().script_name == "propose"
                    && it.field("ballot") == Some(own_ballot(card(claim)))
                    && carries(it, "value", &claim.value("value"))
            })
        },
        "decided" => |claim| shows(claim, "decided"),
        "applied" => |claim| field(card(claim), "last_applied") == claim.value("index"),
        "no-data" => |claim| field(card(claim), "store").to_string() == "–",
        "balance" => |claim| shows(claim, "balance"),
        "locked" => |claim| is_in_doubt(card(claim)),
        "no-lock" => |claim| !is_in_doubt(card(claim)),
        "removed" | "non-member" | "learner" => is_outside,
        _ => return None,
    })
}

fn role(key: &str) -> Option<Check> {
    Some(match key {
        "role.down" => |claim| !card(claim).up,
        "table.paused" => |claim| card(claim).paused,
        "table.proposer" => |claim| {
            is_proposing(card(claim)) || !voter_sets(card(claim), claim.now())[0].contains(card(claim).id)
        },
        "table.acceptor" => |claim| card(claim).up && !is_proposing(card(claim)),
        "table.value" => |claim| {
            field(card(claim), "store")
                .to_string()
                .starts_with(claim.value("value").to_string().trim_end_matches('…'))
        },
        "table.ballot" => |claim| {
            !claim.raw.those(|node| leads(node) && own_ballot(node) == claim.value("ballot")).is_empty()
        },
        _ if key.starts_with("word.") || key.starts_with("role.") => {
            |claim| card(claim).up && card(claim).status.role_key == claim.text.key
        }
        _ => return None,
    })
}

fn card(claim: Claim<'_>) -> &NodeFacts {
    claim.node("card")
}

fn shows(claim: Claim<'_>, name: &str) -> bool {
    labels::short_command(&field(card(claim), name).to_string(), NodeNames::STANDARD)
        == claim.value("value").to_string()
}

fn highest_term(claim: Claim<'_>) -> u64 {
    claim.now().nodes.iter().map(|node| node.epoch).max().unwrap()
}

fn has_ballots(claim: Claim<'_>) -> bool {
    claim.now().profile.name.ends_with("paxos")
}

fn own_ballot(node: &NodeFacts) -> Datum {
    part(&field(node, "proposer"), "ballot")
}

fn is_proposing(node: &NodeFacts) -> bool {
    own_ballot(node) != Datum::Nothing && part(&field(node, "proposer"), "phase").to_string() != "done"
}

fn is_in_doubt(node: &NodeFacts) -> bool {
    field(node, "transactions").to_string().contains(":yes")
}

fn are_stores_equal(claim: Claim<'_>) -> bool {
    claim.now().nodes.windows(2).all(|pair| field(&pair[0], "store") == field(&pair[1], "store"))
}

/// Whether a node leads although so many have moved on that it has no majority. One is enough to replace a primary.
fn is_stale(claim: Claim<'_>, leader: &NodeFacts) -> bool {
    let is_ahead = |node: &NodeFacts| match (field(node, "promised"), own_ballot(leader)) {
        (Datum::Ballot(promised), Datum::Ballot(own)) => promised > own,
        _ => !has_ballots(claim) && node.epoch > leader.epoch,
    };
    let is_primary = claim.now().profile.name == "passive";
    leads(leader)
        && !claim.raw.those(is_ahead).is_empty()
        && (is_primary || !is_majority(leader, claim.now(), |node| !is_ahead(node)))
}

/// Whether the leader's configuration, or without a leader that of some node, gives the card's node no vote.
fn is_outside(claim: Claim<'_>) -> bool {
    let excludes = |node: &NodeFacts| {
        voter_sets(node, claim.now()).iter().all(|voters| !voters.contains(card(claim).id))
    };
    claim.now().newest_leader().map_or_else(|| !claim.raw.those(excludes).is_empty(), excludes)
}
