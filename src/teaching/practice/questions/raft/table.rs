//! How a Raft question is displayed: the table with the learner's node and what the message reveals about its sender,
//! and the values that its sentences can mention.
//!
//! A message reveals only a part of its sender's log. An AppendEntries with `prev_log_index` 2, `prev_log_term` 1 and
//! one new entry shows the log as `? | t1 ? | t2 +30`: an unknown entry, the *named entry*, and the new one.

use super::conditions::{
    candidate_last_index, candidate_last_term, holders, last_sent_index, own_last_index, own_term,
    prev_log_index, sender_progress,
};
use crate::model::overview::{StateCell, Tile, TrackedRound};
use crate::model::{Datum, Entry, NodeId, NodeSet, UiText};
use crate::protocol::raft::fields;
use crate::teaching::practice::given_state::{
    GivenState, NO_HUE, entry_tile, round_in_phase, uncommitted_tile,
};
use crate::teaching::practice::view::NodeView;
use crate::util::text::join;

const ELECTION_PHASES: [&str; 4] =
    ["tracker.timeout", "tracker.request-vote", "tracker.votes", "tracker.leader"];
const REPLICATION_PHASES: [&str; 3] = ["tracker.append", "tracker.replicate", "tracker.commit"];

/// An unknown entry in another node's log.
const UNKNOWN: &str = "?";

/// An entry in the sender's log of which the message gives only the index and the term.
struct NamedEntry {
    index: u64,
    term: u64,
}

/// The candidate's last entry in a RequestVote, or the entry before the new ones in an AppendEntries.
fn named_entry(view: &NodeView<'_>) -> NamedEntry {
    match view.message_kind() {
        "vote" => NamedEntry { index: candidate_last_index(view), term: candidate_last_term(view) },
        // A reply has neither of these fields, so it names index 0, which is no entry.
        _ => NamedEntry { index: prev_log_index(view), term: view.message_number("prev_log_term") },
    }
}

/// The entries that a successful response confirms, with their indexes. The leader has them itself.
fn confirmed_entries(view: &NodeView<'_>) -> Vec<(u64, Entry)> {
    let last_confirmed = view.message_number("match_index").min(own_last_index(view));
    view.log().slice(0, last_confirmed).to_vec()
}

/// Shows the node's state and log, and the sender's as far as the message reveals them.
pub fn fill_given_state(view: &NodeView<'_>, given_state: &mut GivenState) {
    fill_own_row(view, given_state);
    if let Some(sender) = view.sender() {
        fill_sender_row(view, sender, given_state);
    }

    if !given_state.table.grid.columns.is_empty() {
        given_state.legend.insert(0, "practice.table.entries".into());
    }
    given_state.round = round(view);
}

fn fill_own_row(view: &NodeView<'_>, given_state: &mut GivenState) {
    let me = view.node.id;
    given_state.set_cell("role", me, StateCell::new(view.own_field(&fields::ROLE)));
    given_state.set_cell("term", me, StateCell::new(own_term(view)).with_hue(own_term(view)));
    given_state.set_cell("vote", me, StateCell::new(view.own_field(&fields::VOTE)));

    let is_election = matches!(view.message_kind(), "vote" | "vote-reply");
    if !is_election {
        given_state.set_cell("commit", me, StateCell::new(view.own_field(&fields::COMMIT)));
    }

    if own_last_index(view) == 0 {
        given_state.set_cell("log", me, StateCell::of_text("practice.table.empty".into()));
    }
    for (index, entry) in view.log().slice(0, own_last_index(view)).to_vec() {
        given_state.set_entry(index, me, entry_tile(&entry));
    }
}

fn fill_sender_row(view: &NodeView<'_>, sender: NodeId, given_state: &mut GivenState) {
    let term = view.message_number("term");
    given_state.set_cell("term", sender, StateCell::new(term).with_hue(term));

    for (index, entry) in confirmed_entries(view).into_iter().chain(view.message_entries().to_vec()) {
        given_state.set_entry(index, sender, entry_tile(&entry));
    }

    // Of the named entry only the term is known, and of those before it only that they exist.
    let named = named_entry(view);
    for index in 1..named.index {
        given_state.set_entry(index, sender, uncommitted_tile(String::new(), Some(UNKNOWN), NO_HUE));
    }
    if named.index > 0 {
        let tile = uncommitted_tile(format!("t{}", named.term), Some(UNKNOWN), named.term);
        given_state.set_entry(named.index, sender, tile);
    }
}

/// The election or replication that the message belongs to, at the phase of the message.
fn round(view: &NodeView<'_>) -> Option<TrackedRound> {
    match view.message_kind() {
        "vote" => {
            let title = UiText::plain("tracker.election-of").with("node", view.sender());
            let title = title.with("term", view.message_number("term"));
            Some(round_in_phase(title, &ELECTION_PHASES, "tracker.request-vote"))
        }
        "vote-reply" => Some(round_in_phase("tracker.election".into(), &ELECTION_PHASES, "tracker.votes")),
        "append" | "append-reply" => Some(round_in_phase(
            "practice.table.replication".into(),
            &REPLICATION_PHASES,
            "tracker.replicate",
        )),
        _ => None,
    }
}

/// The values that the sentences of Raft questions can mention, each under the name of its placeholder.
pub fn text_arguments(view: &NodeView<'_>) -> Vec<(&'static str, Datum)> {
    let sent_entries =
        join(view.message_entries().to_vec().iter().map(|(_, entry)| entry_label(entry)), ", ");
    vec![
        // The message or request.
        ("new", sent_entries.into()),
        ("last", last_sent_index(view).into()),
        ("asked", nodes_in_request(view).into()),
        // The node and its cluster.
        ("members", view.own_field(&fields::MEMBERS)),
        ("copies", describe_match_indexes(view)),
        ("commit", view.own_field(&fields::COMMIT)),
        ("votes", view.own_field(&fields::VOTES)),
        ("servers", (view.node_count as u64).into()),
        // This flag selects another wording for a message about index 0.
        ("first", is_about_index_zero(view).into()),
        // What a leader knows when a follower replies.
        ("holders", holders(view).into()),
        ("count", (holders(view).len() as u64).into()),
        ("own_term", own_term(view).into()),
        ("next", sender_progress(view, &fields::NEXT).into()),
        ("matched", sender_progress(view, &fields::MATCH).into()),
    ]
}

fn entry_label(entry: &Entry) -> String {
    format!("t{} {}", entry.term, Tile::label(entry.command_text()))
}

/// The nodes that a request for a membership change names.
fn nodes_in_request(view: &NodeView<'_>) -> NodeSet {
    view.command().and_then(|command| command.members()).map_or_default(|members| members.new.voters)
}

/// How many entries the others have confirmed to the leader, such as `n2=3, n4=0`. They may have more.
fn describe_match_indexes(view: &NodeView<'_>) -> Datum {
    let Datum::PerNode(match_indexes) = view.own_field(&fields::MATCH) else { return Datum::Nothing };
    let followers = match_indexes.iter().filter(|(node, _)| *node != view.node.id);
    join(followers.map(|(node, index)| format!("{node}={index}")), ", ").into()
}

/// Whether a message is about an empty log, or about the index before the first entry.
fn is_about_index_zero(view: &NodeView<'_>) -> bool {
    let zero = Datum::Number(0);
    let confirms_nothing = view.message_flag("success") && view.message_field("match_index") == zero;
    confirms_nothing
        || view.message_field("last_log_index") == zero
        || view.message_field("prev_log_index") == zero
}
