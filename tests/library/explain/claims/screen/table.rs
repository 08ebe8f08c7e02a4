//! Checks what the node table offers to users of the library: the remark on each row, and the total of each column.

use super::raw::{common, field, is_cut, last_index, leads, nodes_in, peer_number, voter_sets};
use super::{Check, Claim, tracker};
use crate::common::options;
use crate::screen::picture::overview::argument;
use synod::model::overview::NodeTable;
use synod::model::{AnyInFlight, Datum, NodeFacts, NodeSet, UiText};
use synod::protocol::raft::raft_record;

/// The remarks and totals of a table, with the arguments `node` for a row, and `index` or `ballot` for a column.
pub fn texts(table: &NodeTable) -> Vec<UiText> {
    let mut texts = Vec::new();
    for row in &table.rows {
        texts.extend(row.remark_forms.first().map(|remark| remark.clone().with("node", row.id)));
    }
    for column in &table.grid.columns {
        let Some((total, _)) = column.footer.clone() else { continue };
        texts.push(
            total
                .with("index", argument(&column.heading, "index"))
                .with("ballot", argument(&column.heading, "ballot")),
        );
    }
    texts
}

pub fn check(key: &str) -> Option<Check> {
    match key.strip_prefix("pane.remark-") {
        Some(name) => comparison(name).or_else(|| message(name)),
        None => other_remark(key).or_else(|| total(key.strip_prefix("table.")?)),
    }
}

/// Applies a test to the row's node and the leader that the remark compares it with.
fn compare(claim: Claim<'_>, test: impl Fn(&NodeFacts, &NodeFacts) -> bool) -> bool {
    leads(claim.node("leader")) && test(claim.node("node"), claim.node("leader"))
}

fn comparison(name: &str) -> Option<Check> {
    Some(match name {
        "commit" => |claim| field(claim.node("node"), "commit_index") == claim.value("commit"),
        "rival" => |claim| compare(claim, |node, leader| leads(node) && node.epoch == leader.epoch),
        "old" => |claim| compare(claim, |node, leader| leads(node) && node.epoch < leader.epoch),
        "higher" => |claim| compare(claim, |node, leader| node.epoch > leader.epoch),
        "cut" => |claim| {
            compare(claim, |node, leader| {
                is_cut(node, leader, claim.now()) && is_cut(leader, node, claim.now())
            })
        },
        "cut-to" => |claim| compare(claim, |node, leader| is_cut(leader, node, claim.now())),
        "cut-from" => |claim| compare(claim, |node, leader| is_cut(node, leader, claim.now())),
        "lacks" => |claim| {
            compare(claim, |node, leader| last_index(node) + claim.number("count") == last_index(leader))
        },
        "differs" => |claim| {
            let entry = |node: &NodeFacts| node.log().unwrap().entry(claim.number("index")).cloned();
            compare(claim, |node, leader| {
                entry(node).zip(entry(leader)).is_some_and(|(own, other)| own != other)
            })
        },
        "unknown" => |claim| {
            let index = claim.number("index");
            compare(claim, |node, leader| {
                common(node, leader) >= index && peer_number(leader, "match_index", node.id) < index
            })
        },
        "behind" => |claim| {
            compare(claim, |node, leader| {
                leader.knows_committed(claim.number("index")) && !node.knows_committed(claim.number("index"))
            })
        },
        "no-member" => |claim| {
            compare(claim, |node, leader| {
                let is_learner = nodes_in(&field(leader, "learners")).contains(node.id);
                !is_learner && !voter_sets(leader, claim.now()).iter().any(|voters| voters.contains(node.id))
            })
        },
        _ => return None,
    })
}

/// Applies a test to the message that a remark names. It must be delayed exactly if the remark says so.
fn named_message(claim: Claim<'_>, test: impl Fn(&AnyInFlight) -> bool) -> bool {
    claim.now().messages.iter().any(|flight| {
        let is_named = flight.message.id().to_string() == claim.value("message").to_string();
        let is_of_row = [flight.message.from(), flight.message.to()].contains(&claim.node("node").id);
        is_named && is_of_row && flight.held == claim.text.key.contains("-held") && test(flight)
    })
}

fn message(name: &str) -> Option<Check> {
    Some(match name.trim_end_matches("-held") {
        "answer" => |claim| named_message(claim, |it| it.field("match_index") == Some(claim.value("index"))),
        "refusal" => |claim| named_message(claim, |it| it.field("success") == Some(Datum::Flag(false))),
        "entries" => |claim| {
            named_message(
                claim,
                |it| matches!(it.field("entries"), Some(Datum::Entries(sent)) if sent.last_index() == claim.number("index")),
            )
        },
        _ => return None,
    })
}

fn other_remark(key: &str) -> Option<Check> {
    Some(match key {
        "role.down" => |claim| !claim.node("node").up,
        "table.paused" => |claim| claim.node("node").paused,
        "map.stale-leader" => |claim| {
            let leader = claim.node("node");
            let own = (leader.status.epoch, leader.id);
            let has_moved_on = |node: &NodeFacts| matches!(field(node, "promised"), Datum::Ballot(it) if (it.round, it.proposer) > own);
            leads(leader) && !super::raw::is_majority(leader, claim.now(), |node| !has_moved_on(node))
        },
        "table.reply-in-flight" | "table.earlier-reply" => |claim| {
            claim.now().messages.iter().filter(|it| it.message.from() == claim.node("node").id).any(|it| {
                let is_of_ballot =
                    [Some(Datum::Nothing), it.field("ballot")].contains(&Some(claim.value("ballot")));
                ["promise", "accepted", "refuse"].contains(&it.message.kind().script_name) && is_of_ballot
            })
        },
        "table.not-counted" => |claim| {
            let Datum::Ballot(ballot) = field(claim.node("node"), "promised") else { return false };
            !nodes_in(&field(claim.raw.node(ballot.proposer), "promises")).contains(claim.node("node").id)
        },
        _ => return None,
    })
}

fn total(name: &str) -> Option<Check> {
    Some(match name {
        "copies" | "confirmed-copies" | "known-copies" => tracker::is_known_count,
        "stored" => is_count_of_copies,
        "committed" => |claim| {
            let index = claim.number("index");
            claim
                .now()
                .nodes
                .iter()
                .any(|node| node.knows_committed(index) || claim.raw.is_committed(node, index))
        },
        "committed-earlier" => |claim| is_old_entry_committed(claim) == Some(true),
        "old-term" => |claim| is_old_entry_committed(claim) == Some(false),
        "chosen" => tracker::is_chosen,
        "not-proposed" => |claim| {
            !claim.raw.sent().any(|it| {
                it.kind().script_name == "propose" && it.field("ballot") == Some(claim.value("ballot"))
            })
        },
        "value-on" => |claim| claim.is("have", acceptors(claim).len()),
        "value-chosen" => |claim| {
            claim.is("have", acceptors(claim).len())
                && 2 * acceptors(claim).len() > options::acceptors(claim.now()).len()
        },
        "complete" => is_write_confirmed,
        "unconfirmed" => |claim| !is_write_confirmed(claim),
        _ => return None,
    })
}

/// Whether some node's entry is on this many of that node's voters.
fn is_count_of_copies(claim: Claim<'_>) -> bool {
    let entry = |node: &NodeFacts| node.log().unwrap().entry(claim.number("index")).cloned();
    claim.now().nodes.iter().filter(|holder| entry(holder).is_some()).any(|holder| {
        let voters: NodeSet = voter_sets(holder, claim.now()).into_iter().flat_map(NodeSet::iter).collect();
        let copies = claim.raw.those(|node| entry(node) == entry(holder));
        claim.is("have", copies.intersection(voters).len()) && claim.is("all", voters.len())
    })
}

/// Whether the leader's entry is committed; `None` unless it is from an earlier term.
pub fn is_old_entry_committed(claim: Claim<'_>) -> Option<bool> {
    let leader = claim.now().newest_leader()?;
    let index = claim.number("index");
    (leader.log()?.term_at(index)? < leader.epoch).then(|| claim.raw.is_committed(leader, index))
}

/// The nodes that have ever accepted the column's value in its ballot.
fn acceptors(claim: Claim<'_>) -> NodeSet {
    let by_value = claim.raw.acceptors(&claim.value("ballot"), &Datum::Nothing);
    let found = by_value.into_iter().find(|(value, _)| *value == claim.value("value").to_string());
    found.map(|(_, nodes)| nodes).unwrap_or_default()
}

fn is_write_confirmed(claim: Claim<'_>) -> bool {
    let index = claim.number("index");
    let writes = field(claim.now().newest_leader().unwrap(), "writes");
    let write = writes.log().unwrap().entry(index);
    let mut requests = claim.now().clients.newest_first();
    raft_record(&claim.now().safety).longest_applied.entry(index) == write
        || requests.any(|(_, it)| it.reply().is_some() && it.ticket.index == index && it.matches_entry(write))
}
