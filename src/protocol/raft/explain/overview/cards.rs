//! What the card of a Raft server says: its role, its term and its vote.

use crate::model::Activity;
use crate::model::overview::{Candidacy, NodeRow, StateCell};
use crate::model::{Facts, NodeFacts, UiText};
use crate::protocol::raft::explain::status::voters;
use crate::protocol::raft::{INITIAL_MEMBERS, Raft, Role};

pub(super) fn row(node: &NodeFacts, facts: &Facts) -> NodeRow {
    let raft = node.state_as::<Raft>();
    let mut row = NodeRow::new(node);
    row.mark_if_superseded(node, facts, "map.stale-leader");
    row.voter_sets = raft.extensions.members.voter_sets().collect();

    let term_key = if row.superseded_role.is_some() { "map.stale-term" } else { "map.term" };
    let term = UiText::plain(term_key).with("term", node.epoch);
    let vote = match raft.disk.voted_for {
        Some(candidate) => UiText::plain("map.voted").with("node", candidate),
        None => UiText::plain("map.no-vote"),
    };
    let candidacy = raft.disk.voted_for.map(|candidate| Candidacy { term: node.epoch, node: candidate });
    let mut lines = vec![StateCell::of_text(term), StateCell { vote: candidacy, ..StateCell::of_text(vote) }];

    // That a removed server campaigns or still leads matters as much as its removal.
    if let Some(standing) = standing_outside(node, facts) {
        if node.up && !node.paused && raft.role == Role::Follower {
            row.role = standing;
        } else {
            lines.push(StateCell::of_text(standing));
        }
    }
    row.with_card_lines(lines.into_iter().map(|line| line.with_hue(node.epoch)).collect())
}

/// What a server is, if it does not vote in the configuration of its leader or else of the most up-to-date log. A removed
/// server may never hear of its removal.
fn standing_outside(node: &NodeFacts, facts: &Facts) -> Option<UiText> {
    let first_members = facts.config.option_number(&INITIAL_MEMBERS)?;
    let servers = facts.nodes.iter().map(NodeFacts::state_as::<Raft>);
    let most_up_to_date = servers.max_by_key(|raft| (raft.disk.log.last_term(), raft.last_index()))?;
    // After a forced change of the members, two clusters may each have a leader.
    let own_leader = facts.nodes.iter().find(|other| {
        other.id != node.id && other.epoch == node.epoch && other.activity() == Activity::Leading
    });
    let authority = own_leader.or(facts.newest_leader()).map_or(most_up_to_date, NodeFacts::state_as::<Raft>);
    if voters(authority).all().contains(node.id) {
        return None;
    }

    let was_member =
        u64::from(node.id.number()) <= first_members || voters(node.state_as()).all().contains(node.id);
    let key = if authority.extensions.members.learners.contains(node.id) {
        "map.learner"
    } else if was_member {
        "map.removed"
    } else {
        "map.non-member"
    };
    Some(key.into())
}
