//! The diagram of a cluster state, as plain values that can be compared.

use super::hue;
use super::show::{self, Show};
use crate::i18n::MessageCatalog;
use crate::model::{
    Activity, Answer, AnyEnvelope, AnyInFlight, Datum, Distribution, Facts, Field, NodeFacts, NodeId,
    NodeSet, PictureSlot, PollAnswer, Status, UiText,
};

mod joint;
mod table;

/// Everything that is drawn for one cluster state.
#[derive(Clone, Debug, PartialEq)]
pub struct Diagram {
    /// One card for each node shown.
    pub cards: Vec<Card>,
    /// The columns of the table, for which each card has a row; empty without a table.
    pub columns: Vec<TableColumn>,
    /// Progress bars for votes and replication.
    pub bars: Vec<Bar>,
    /// The partitions: groups of nodes that can communicate.
    pub rooms: Vec<NodeSet>,
    /// The cut links within a partition, one entry for each direction.
    pub cuts: Vec<(NodeId, NodeId)>,
    /// The slow links, one entry for each direction.
    pub slow: Vec<(NodeId, NodeId)>,
    /// The messages in flight, in the order sent.
    pub notes: Vec<ShownMessage>,
    /// The latest client request to each of the last two nodes that received one, newest last.
    pub clients: Vec<Client>,
    /// The distributions of a measurement over many runs. If present, only they are shown.
    pub spreads: Vec<Distribution>,
}

/// What a diagram shows of one node.
#[derive(Clone, Debug, PartialEq)]
pub struct Card {
    /// The node.
    pub id: NodeId,
    /// Whether the node is up.
    pub up: bool,
    /// Whether the node is paused.
    pub paused: bool,
    /// The node's role, if roles are shown.
    pub status: Option<Status>,
    /// The fields shown on the card.
    pub lines: Vec<CardLine>,
    /// The node's table row: one cell for each column, up to the last one that it fills.
    pub row: Vec<Cell>,
    /// The [hue] of the term, ballot or leader that the node follows.
    pub hue: u64,
    /// The votes or acknowledgments that the node is counting.
    pub tally: Option<Tally>,
}

/// A node's progress toward a quorum.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tally {
    /// The catalog key for what is counted.
    pub word: &'static str,
    /// The number of nodes that have agreed.
    pub yes: usize,
    /// The number of nodes asked, including the node itself.
    pub of: usize,
    /// The quorum size.
    pub needed: usize,
}

/// One field on a card.
#[derive(Clone, Debug, PartialEq)]
pub struct CardLine {
    /// The catalog key of the field's name, which precedes the value unless `bare` is set.
    pub word: &'static str,
    /// Whether the value is shown without its name.
    pub bare: bool,
    /// The formatted value. Empty if the node is down and the field is volatile.
    pub value: String,
}

/// A column of the table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TableColumn {
    /// The catalog key of the column's name.
    pub word: &'static str,
    /// The 1-based index, if the column is one element of a list such as the log.
    pub index: Option<usize>,
}

/// A cell of the table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Cell {
    /// The formatted value.
    pub text: String,
    /// Whether the entry is known to be committed.
    pub done: bool,
    /// The [hue] of the term or ballot that wrote the entry.
    pub hue: u64,
}

/// A progress bar for the votes or acknowledgments of a candidate or leader.
#[derive(Clone, Debug, PartialEq)]
pub struct Bar {
    /// The catalog key for what is counted.
    pub word: &'static str,
    /// The node that is counting.
    pub node: NodeId,
    /// The number of nodes that have agreed.
    pub count: usize,
    /// The number of nodes that count.
    pub of: usize,
    /// Whether the node knows that it has a majority.
    pub enough: bool,
    /// For each node shown, whether it has agreed; `None` if it is not asked. Empty if only the number
    /// matters.
    pub who: Vec<(NodeId, Option<bool>)>,
}

/// A message as a diagram shows it.
#[derive(Clone, Debug, PartialEq)]
pub struct ShownMessage {
    /// The message number, by which commands can refer to it.
    pub id: u64,
    /// The sender.
    pub from: NodeId,
    /// The receiver.
    pub to: NodeId,
    /// The label.
    pub word: UiText,
    /// The name and value of its term, if the diagram shows terms.
    pub from_term: Option<(&'static str, String)>,
    /// Whether the message would arrive if it were delivered now.
    pub arrives: bool,
    /// The [hue] of the term, ballot or leader that sent the message.
    pub hue: u64,
}

/// A client and its latest request.
#[derive(Clone, Debug, PartialEq)]
pub struct Client {
    /// The node that received the request.
    pub node: NodeId,
    /// The request, described for the learner.
    pub command: UiText,
    /// The catalog key for the status of the reply.
    pub answer: &'static str,
}

impl Diagram {
    /// Builds the diagram of a cluster state.
    pub fn of(facts: &Facts, show: &Show) -> Diagram {
        Diagram::with_log_ends(facts, show, usize::MAX)
    }

    /// Like [`Diagram::of`], with table columns only for the last `max_entries` entries of each node's log.
    pub(crate) fn with_log_ends(facts: &Facts, show: &Show, max_entries: usize) -> Diagram {
        let drawn = || facts.nodes.iter().filter(|node| show.nodes.contains(node.id));
        let mut cards: Vec<Card> = drawn().map(|node| card(node, facts, show)).collect();
        let columns = table::fill(&mut cards, &drawn().collect::<Vec<_>>(), facts, show, max_entries);
        let is_linked = |from, to| !facts.is_cut(from, to);
        let rooms = rooms(show.nodes, &|one, other| is_linked(one, other) || is_linked(other, one));
        let together = |from, to| rooms.iter().any(|group| group.contains(from) && group.contains(to));
        let pairs = show.nodes.iter().flat_map(|from| show.nodes.iter().map(move |to| (from, to)));
        let cuts = pairs.filter(|(from, to)| !is_linked(*from, *to) && together(*from, *to)).collect();
        let slow = facts.slow.iter().map(|(link, _)| *link);
        let slow = slow.filter(|(from, to)| is_linked(*from, *to) && together(*from, *to)).collect();
        let flights = facts.messages.iter().filter(|in_flight| {
            show.nodes.contains(in_flight.letter.from()) && show.nodes.contains(in_flight.letter.to())
        });
        let messages = flights.map(|in_flight| ShownMessage {
            arrives: !in_flight.held && facts.arrives(in_flight.letter.from(), in_flight.letter.to()),
            ..ShownMessage::of(&*in_flight.letter, facts, show)
        });
        Diagram {
            bars: bars(facts, show),
            cuts,
            slow,
            notes: messages.collect(),
            clients: if show.clients { clients(facts) } else { Vec::new() },
            spreads: facts.chart.as_ref().map_or(Vec::new(), |chart| chart.spreads.clone()),
            cards,
            columns,
            rooms,
        }
    }

    /// Whether two diagrams are equal except for messages in flight.
    pub fn same_state_as(&self, other: &Diagram) -> bool {
        (&self.cards, &self.columns, &self.bars) == (&other.cards, &other.columns, &other.bars)
            && (&self.rooms, &self.clients) == (&other.rooms, &other.clients)
            && (&self.cuts, &self.slow) == (&other.cuts, &other.slow)
    }

    /// Explains the new elements of the diagram.
    #[deprecated = "it is explained as the diagram shows it, by `key`"]
    pub fn legend(&self, new: impl Iterator<Item = &'static str>, catalog: &MessageCatalog) -> Vec<String> {
        self.key(new, catalog)
    }

    /// The nodes that a partition separates from the largest group.
    pub(crate) fn cut_off(&self) -> NodeSet {
        let largest = self.rooms.iter().max_by_key(|group| group.len());
        self.rooms.iter().filter(|group| Some(*group) != largest).flat_map(|group| group.iter()).collect()
    }

    /// The card of a node, if the node is shown.
    pub fn card(&self, id: NodeId) -> Option<&Card> {
        self.cards.iter().find(|card| card.id == id)
    }
}

impl Card {
    /// Whether the diagram shows it as a leader.
    pub fn is_leader(&self) -> bool {
        self.up && self.status.is_some_and(|status| status.doing == Activity::Leads)
    }

    /// The catalog key for its role; empty if the role is not shown.
    pub fn role_key(&self) -> &'static str {
        match &self.status {
            _ if !self.up => "role.down",
            _ if self.paused => "picture.paused",
            Some(status) => status.word,
            None => "",
        }
    }
}

impl Client {
    /// Whether and how the request was answered.
    pub(crate) fn status(&self, catalog: &MessageCatalog) -> String {
        let key = format!("diagram.client-{}", self.answer.trim_start_matches("picture."));
        catalog.fill(&key, &[("node", self.node.into())])
    }
}

impl ShownMessage {
    /// How a message is displayed in the given state.
    pub fn of(message: &dyn AnyEnvelope, facts: &Facts, show: &Show) -> ShownMessage {
        // A rejection may reach a deposed leader that sent the entries in an older term.
        let is_old =
            |node: &NodeFacts| node.status.doing != Activity::Leads && message.field("success").is_some();
        let is_later =
            facts.node(message.to()).is_some_and(|node| message.epoch() > node.epoch || is_old(node));
        let word = show.short_label(message, facts.profile, is_later);
        let shown = |name: &str| show.at(PictureSlot::Card).find(|field| field.word == name);
        let mut fields = message.fields().into_iter();
        let from_term = fields.find_map(|(name, value)| Some((shown(name)?.word, show.brief(&value))));
        let (from, to, hue) = (message.from(), message.to(), hue::of_message(message, facts, show));
        ShownMessage { id: message.id().0, from, to, word, from_term, arrives: true, hue }
    }

    /// Whether the message is a rejection.
    pub fn is_rejection(&self) -> bool {
        [".no", "reply-no", "reply-no-later", "refuse"].iter().any(|end| self.word.key.ends_with(end))
    }

    /// Describes the message and its receiver.
    pub fn description(&self, catalog: &MessageCatalog) -> String {
        let message = catalog.format(&self.word).into();
        let values = [("message", message), ("from", self.from.into()), ("node", self.to.into())];
        catalog.fill(self.key("story.at", "story.to"), &values)
    }

    /// Returns `own` for a message that a node sends to itself, and `between` otherwise.
    pub fn key(&self, own: &'static str, between: &'static str) -> &'static str {
        if self.from == self.to { own } else { between }
    }
}

const MAX_CLIENTS: usize = 2; // nodes whose requests are shown at once

fn clients(facts: &Facts) -> Vec<Client> {
    // Without a limit, a long run with one client would be searched to its start for every diagram.
    const RECENT_REQUESTS: usize = 100;
    let mut seen_nodes = NodeSet::default();
    let recent = facts.clients.newest().take(RECENT_REQUESTS);
    let newest = recent.filter(|(_, request)| seen_nodes.insert(request.node)).take(MAX_CLIENTS);
    let mut found: Vec<Client> = newest
        .map(|(_, request)| Client {
            node: request.node,
            command: show::request(request),
            answer: match request.answer {
                Answer::Nothing => "picture.waits",
                Answer::Refused(_) => "picture.refused",
                Answer::Told(_) => "picture.told",
                Answer::Unknown => "picture.unknown",
            },
        })
        .collect();
    found.reverse();
    found
}

fn card(node: &NodeFacts, facts: &Facts, show: &Show) -> Card {
    let is_on_card = |field: &&'static Field| {
        show.fields.iter().any(|shown| match shown.spot {
            PictureSlot::Card | PictureSlot::Bare | PictureSlot::Members(..) => shown == field,
            PictureSlot::Votes(votes) => votes == *field,
            _ => false,
        })
    };
    let lines = node.profile.fields.iter().copied().filter(is_on_card).map(|field| CardLine {
        word: field.word,
        bare: field.spot == PictureSlot::Bare,
        value: match node.up || field.is_on_disk() {
            true => match node.joint().filter(|_| matches!(field.spot, PictureSlot::Members(..))) {
                Some(joint) => joint.label(),
                None => show.brief(&node.read(field.whole())),
            },
            false => String::new(),
        },
    });
    let status = show.at(PictureSlot::Status).next().map(|_| node.status);
    let tally = tally(node, facts, show);
    // One bar cannot show two majorities.
    let joint = tally.and_then(|_| joint::counts(node, facts));
    Card {
        id: node.id,
        up: node.up,
        paused: node.paused,
        status,
        tally: tally.filter(|_| joint.is_none()),
        lines: lines.chain(joint.into_iter().flatten()).collect(),
        row: Vec::new(),
        hue: hue::of_node(node, show),
    }
}

/// The catalog keys of all tallies other than replication.
const TALLY_KEYS: [&str; 5] =
    ["tally.votes", "tally.prevotes", "tally.promises", "tally.accepted", "tally.transaction"];
const REPLICATED_KEY: &str = "tally.written";

/// The quorum that a node is collecting. A leader counts the replicas of its entries. Its votes are shown
/// until the last one arrives, although it stops counting at a majority.
fn tally(node: &NodeFacts, facts: &Facts, show: &Show) -> Option<Tally> {
    let is_active = matches!(node.status.doing, Activity::Asks | Activity::Leads | Activity::Knows);
    if !node.up || show.fields.iter().all(|field| field.spot == PictureSlot::Bare) {
        return None;
    }
    if let Some(poll) = (node.profile.poll)(node, facts) {
        let count = |predicate: &dyn Fn(&PollAnswer) -> bool| {
            poll.stances.iter().filter(|one| predicate(one)).count()
        };
        let matches_poll =
            |word: &&str| word.strip_prefix("tally") == poll.question.key.strip_prefix("meter");
        let word = TALLY_KEYS.into_iter().find(matches_poll).unwrap_or(REPLICATED_KEY);
        let (yes, of) = (count(&|one| *one == PollAnswer::Yes), count(&|one| *one != PollAnswer::Outside));
        // Only the participants of a transaction vote on it, and all of them must.
        let of = if word == "tally.transaction" { poll.needed } else { of };
        return Some(Tally { word, yes, of, needed: poll.needed });
    }
    let counted = |field: &'static Field| match node.read(field.whole()) {
        Datum::Nodes(nodes) if !nodes.is_empty() => Some(nodes),
        _ => None,
    };
    let (members, votes, holders) = node.profile.fields.iter().find_map(|field| match field.spot {
        PictureSlot::Members(votes, holders) => Some((*field, votes, holders)),
        _ => None,
    })?;
    let of = counted(members).map_or(facts.nodes.len(), NodeSet::len);
    let needed = |yes| node.joint().map_or(of / 2 + 1, |joint| joint.needed(yes));
    let tally = |word, yes: NodeSet| Tally { word, yes: yes.len(), of, needed: needed(yes) };
    let is_own = |message: &dyn AnyEnvelope| (message.to(), message.epoch()) == (node.id, node.epoch);
    let is_vote =
        |in_flight: &AnyInFlight| is_own(&*in_flight.letter) && in_flight.field("vote_granted").is_some();
    let won = counted(votes).filter(|_| facts.messages.iter().any(is_vote));
    let written = counted(holders).map(|yes| tally(REPLICATED_KEY, yes));
    written.or_else(|| won.map(|yes| tally("tally.won", yes))).filter(|_| is_active)
}

/// Bars with the votes of each candidate and leader, or with the members that have agreed.
fn bars(facts: &Facts, show: &Show) -> Vec<Bar> {
    let mut bars = Vec::new();
    for field in &show.fields {
        let is_active = |node: &&NodeFacts| matches!(node.status.doing, Activity::Asks | Activity::Leads);
        let active_nodes =
            || facts.nodes.iter().filter(is_active).filter(|node| show.nodes.contains(node.id));
        if let PictureSlot::Members(votes, copies) = field.spot {
            bars.extend(active_nodes().filter_map(|node| members(node, field, [copies, votes], show)));
        }
        let PictureSlot::Votes(votes) = field.spot else { continue };
        for node in active_nodes() {
            let epoch = |node: &NodeFacts| (votes.epoch)(&*node.kept);
            let voted_for_node = |voter: &&NodeFacts| {
                voter.read(votes.whole()) == Datum::Node(node.id) && epoch(voter) == epoch(node)
            };
            let (of, enough) = (facts.nodes.len(), node.status.doing == Activity::Leads);
            // A leader has stopped counting, so all its votes count.
            let count = match node.read(field.whole()) {
                Datum::Nodes(voters) if !enough => voters.len(),
                _ => facts.nodes.iter().filter(voted_for_node).count(),
            };
            bars.push(Bar { word: field.word, node: node.id, count, of, enough, who: Vec::new() });
        }
    }
    bars
}

/// The members that have a leader's entries or, until there are any, the members that voted for it.
fn members(node: &NodeFacts, field: &'static Field, with: [&'static Field; 2], show: &Show) -> Option<Bar> {
    let Datum::Nodes(all) = node.read(field.whole()) else { return None };
    let (word, yes) = with.iter().find_map(|with| match node.read(with.whole()) {
        // A field without a name of its own is about the log.
        Datum::Nodes(yes) if with.word.is_empty() => Some((node.profile.log?.word, yes.among(all))),
        Datum::Nodes(yes) => Some((with.word, yes.among(all))),
        _ => None,
    })?;
    let who = show.nodes.iter().map(|other| (other, all.contains(other).then_some(yes.contains(other))));
    let (count, of) = (yes.len(), all.len());
    let enough = node.joint().map_or(2 * count > of, |joint| joint.is_quorum(yes));
    Some(Bar { word, node: node.id, count, of, enough, who: who.collect() })
}

/// Groups of nodes that are connected, directly or through others.
fn rooms(nodes: NodeSet, linked: &dyn Fn(NodeId, NodeId) -> bool) -> Vec<NodeSet> {
    let mut groups: Vec<NodeSet> = Vec::new();
    for node in nodes.iter() {
        let joined = |group: &NodeSet| group.iter().any(|other| linked(node, other));
        let (near, mut apart): (Vec<NodeSet>, Vec<NodeSet>) = groups.into_iter().partition(joined);
        apart.push(near.iter().flat_map(|group| group.iter()).chain([node]).collect());
        groups = apart;
    }
    groups.sort_by_key(|group| group.iter().next());
    groups
}

old_names!(diagram::contents);
