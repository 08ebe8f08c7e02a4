//! Measures what the states on a board need at most, so that they can share one [layout](super::layout).

use super::StateStyle;
use super::filter::PicturePart;
use super::shards::Resharding;
use super::{BoardState, ShownParts, cards};
use crate::diagram::Diagram;
use crate::diagram::areas::Area;
use crate::diagram::contents::Card;
use crate::diagram::contents::grouping;
use crate::diagram::links;
use crate::diagram::map;
use crate::i18n::MessageCatalog;
use crate::model::overview::{CardKind, GridColumn, NodeTable, RoundState, StateColumn};
use crate::model::{Facts, NodeId, NodeSet};
use crate::util::text_layout::width;
use std::collections::BTreeSet;

const MAX_TRACKER_ROWS: u16 = 2;
/// More messages than this share rows, or scroll.
pub(super) const MAX_LANE_ROWS: u16 = 10;
/// The most rows of a trail that come before the frames of the cards.
const URGENT_TRAIL_ROWS: u16 = 2;
/// The number of ballots that a layout tries to make room for.
const MAX_BANDS: u16 = 4;
/// The lines of a Paxos node inside its card. A third one stands in the lower edge.
const BALLOT_LINES: usize = 2;
/// The number of log entries or ballots that a layout tries to make room for.
const MAX_GRID_COLUMNS: usize = 6;
/// The state columns that a symbol or a mark can stand for.
const REPLACEABLE_COLUMNS: [&str; 2] = ["role", "commit"];
/// The least width of a board without a table that shares the screen with another.
const MIN_SHARED_COLUMNS: u16 = 35;

/// The room that all tasks of a lesson keep if they can, so that the cards stay in place from one to the next.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ReservedRows {
    pub tracker_rows: u16,
    /// The lines inside a card that holds its node's state.
    pub card_lines: u16,
}

impl ReservedRows {
    pub const NONE: ReservedRows = ReservedRows { tracker_rows: 0, card_lines: 0 };

    /// Grows until it has room for this state.
    pub fn grow_to_fit(&mut self, parts: &ShownParts, facts: &Facts, catalog: &MessageCatalog) {
        if !parts.has_table() {
            let cards = Diagram::of(facts, &parts.visibility).cards;
            let lines = largest(&cards, |card| card.field_lines(catalog).len() + meter_lines(card));
            self.card_lines = self.card_lines.max(lines);
        }
        if self.tracker_rows < MAX_TRACKER_ROWS {
            let state = parts.board_state(facts);
            let rounds = begun_rounds(&state) as u16;
            self.tracker_rows = rounds.min(max_tracker_rows(&state)).max(self.tracker_rows);
        }
    }
}

/// The rows that one state asks for below its cards.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct LaneRows {
    /// For the messages in flight, the faults of the network, and the newest rows of the trail.
    pub minimum: u16,
    /// With all rows that the page is about.
    pub with_recent_trail: u16,
    /// With a divider, and a row for each message in flight.
    pub with_row_per_message: u16,
    /// With the whole trail.
    pub with_whole_trail: u16,
}

impl LaneRows {
    /// For states that are not known yet: two broadcasts and their replies, and more if there is room.
    const USUAL: LaneRows =
        LaneRows { minimum: 2, with_recent_trail: 4, with_row_per_message: 4, with_whole_trail: 7 };

    fn of(diagram: &Diagram, state: &BoardState) -> LaneRows {
        let messages: Vec<_> = state.in_flight(diagram).map(|message| (message, ())).collect();
        let shared: BTreeSet<usize> =
            grouping::of_messages(&messages).iter().map(|found| found.row_class).collect();

        let has_faulty_links = !diagram.cut_links.is_empty() || !diagram.slow_links.is_empty();
        let notes = usize::from(diagram.partition_groups.len() > 1)
            + links::faulty_link_rows(diagram).len().max(has_faulty_links.into());
        let notes = if state.filter.hides(PicturePart::FaultyLinks) { 0 } else { notes };

        let older = state.trail.iter().take_while(|row| !row.has_step_after(state.recent_after_step)).count();
        let recent = state.trail.len() - older;
        let divider = usize::from(!shared.is_empty() && !state.trail.is_empty());
        let separate = notes + recent + divider + messages.len();

        let limited = |rows: usize| rows.min(MAX_LANE_ROWS.into()) as u16;
        LaneRows {
            minimum: limited(notes + shared.len() + recent.min(URGENT_TRAIL_ROWS.into())),
            with_recent_trail: limited(notes + shared.len() + recent),
            with_row_per_message: limited(separate),
            with_whole_trail: limited(separate + older),
        }
    }

    fn max(self, other: LaneRows) -> LaneRows {
        LaneRows {
            minimum: self.minimum.max(other.minimum),
            with_recent_trail: self.with_recent_trail.max(other.with_recent_trail),
            with_row_per_message: self.with_row_per_message.max(other.with_row_per_message),
            with_whole_trail: self.with_whole_trail.max(other.with_whole_trail),
        }
    }
}

/// What the states of a task need at most.
#[derive(Clone, Debug)]
pub(crate) struct BoardSizes<'a> {
    diagrams: Vec<&'a Diagram>,
    /// The table of the first state, which has the timers that the cards show.
    table: NodeTable,
    catalog: &'a MessageCatalog,
    pub has_table: bool,
    pub(super) nodes: NodeSet,
    pub(super) tracker_rows: u16,
    /// Whether the state that is shown has a round. Otherwise the tracker only keeps its place.
    pub(super) has_rounds: bool,
    pub(super) has_observations: bool,
    pub(super) has_alert: bool,
    pub(super) has_lesson_story: bool,
    pub(super) has_story_width: bool,
    pub(super) has_clients: bool,
    pub(super) look: StateStyle,
    pub(super) lanes: LaneRows,
    /// How many of the least rows of the lanes are given up before the cards are.
    pub(super) spare_lane_rows: u16,
    pub(super) bands: u16,
    pub(super) has_overlap: bool,
    /// What each card has besides its fields, in each state.
    added_lines: Vec<AddedLines>,
    /// The other run of a comparison, which must be drawn alike.
    pub(super) twin: Option<Box<BoardSizes<'a>>>,
    /// The nodes that have a row in the table.
    pub(super) table_nodes: NodeSet,
    pub(super) group_rows: u16,
    pub(super) shard_rows: u16,
    /// The width of the names and the state columns.
    pub(super) state_width: u16,
    /// The same without the columns that a symbol or a mark can stand for.
    essential_width: u16,
    /// The width of the log entries or ballots.
    pub(super) grid_width: u16,
    /// The least width of a card that holds its node's state.
    pub(super) card_columns: u16,
    pub(super) reserve: ReservedRows,
}

impl<'a> BoardSizes<'a> {
    /// Measures all states of a task.
    pub fn new(
        has_table: bool,
        diagrams: Vec<&'a Diagram>,
        states: &[BoardState],
        catalog: &'a MessageCatalog,
    ) -> BoardSizes<'a> {
        let cards = distinct_cards(&diagrams);
        let nodes: NodeSet = cards.iter().map(|card| card.id).collect();
        // A name has the selection mark before it, and a gap after it.
        let name_width = largest(&cards, |card| width(&card.id.to_string())) + 3;

        // An election may begin and end within one animation, so the diagrams count as well.
        let elections = largest(&diagrams, |diagram| count_elections(&diagram.cards));
        let rounds = largest(states, begun_rounds).max(elections);

        let all_columns = largest(states, |state| state_width(&state.table, &[], catalog));
        let essential_columns =
            largest(states, |state| state_width(&state.table, &REPLACEABLE_COLUMNS, catalog));

        let look = states.first().map_or_default(|state| state.state_style);

        BoardSizes {
            table: states.first().map_or_default(|state| state.table.clone()),
            tracker_rows: rounds.min(states.first().map_or(0, max_tracker_rows)),
            has_observations: states.iter().any(|state| !state.table.grid.observations.is_empty()),
            has_alert: states.iter().any(|state| state.notes.has_bug_or_violation()),
            has_lesson_story: states.iter().any(|state| state.notes.story.is_some()),
            has_story_width: states.iter().any(|state| state.notes.keeps_story_card_width),
            has_clients: diagrams.iter().any(|diagram| !diagram.clients.is_empty()),
            look,
            lanes: LaneRows::USUAL,
            spare_lane_rows: 0,
            bands: largest(states, |state| state.table.grid.len as usize).clamp(1, MAX_BANDS),
            has_overlap: states
                .iter()
                .flat_map(|state| &state.table.grid.observations)
                .any(|observation| observation.is_quorum_overlap),
            added_lines: states
                .iter()
                .flat_map(|state| nodes.iter().map(|node| AddedLines::of(state, node, catalog)))
                .collect(),
            twin: None,
            has_rounds: true,
            table_nodes: nodes
                .iter()
                .filter(|node| !states.first().is_some_and(|state| has_empty_row(&state.table, *node)))
                .collect(),
            group_rows: largest(states, |state| state.notes.groups.len()),
            shard_rows: largest(states, |state| state.notes.shards.as_ref().map_or(0, Resharding::rows)),
            state_width: name_width + all_columns,
            essential_width: name_width + essential_columns,
            grid_width: largest(states, |state| grid_width(&state.table, catalog)),
            card_columns: largest(&cards, |card| cards::min_columns(card, catalog)),
            reserve: ReservedRows::NONE,
            nodes,
            has_table,
            diagrams,
            catalog,
        }
    }

    /// Keeps room for the other tasks of the lesson.
    #[must_use]
    pub fn with_reserved_rows(self, reserve: ReservedRows) -> BoardSizes<'a> {
        BoardSizes { reserve, ..self }
    }

    /// Makes room for the messages of the state that is shown, and none for the verdicts that it hides.
    pub fn fit_to(&mut self, diagram: &Diagram, state: &BoardState) {
        if state.notes.hides_verdicts {
            self.has_alert = state.notes.has_bug_or_violation();
            self.has_observations = false;
            self.has_overlap = false;
        }
        self.has_rounds = !state.rounds.is_empty();
        self.lanes = LaneRows::of(diagram, state);
    }

    /// In an exercise, only the messages that can arrive are worth the room of the cards. The trail can go, and blocked
    /// messages need only one row, which counts them.
    pub fn fit_deliverable_messages_only(&mut self, diagram: &Diagram, state: &BoardState) {
        let blocked: Vec<u64> = state
            .in_flight(diagram)
            .filter(|message| !message.can_arrive)
            .map(|message| message.id)
            .collect();
        let count_rows = u16::from(!blocked.is_empty());

        let bare =
            BoardState { hidden_messages: blocked, filter: state.filter.clone(), ..BoardState::default() };
        let essential = LaneRows::of(diagram, &bare).minimum + count_rows;
        self.spare_lane_rows = self.lanes.minimum.saturating_sub(essential.max(1));
    }

    /// Makes room for all that another board needs, so that two runs look alike.
    pub fn grow_to_match(&mut self, other: &BoardSizes<'a>) {
        self.twin = Some(Box::new(BoardSizes { twin: None, ..other.clone() }));
        self.tracker_rows = self.tracker_rows.max(other.tracker_rows);
        self.reserve = ReservedRows::NONE;
        self.lanes = self.lanes.max(other.lanes);
        self.bands = self.bands.max(other.bands);
        self.has_rounds |= other.has_rounds;
        self.has_alert |= other.has_alert;
        self.has_clients |= other.has_clients;
        self.has_overlap |= other.has_overlap;
        self.has_observations |= other.has_observations;
    }

    /// Whether a table could show what the cards have no room for.
    pub(super) fn has_state_columns(&self) -> bool {
        !self.table.columns.is_empty()
    }

    /// The width of the whole table.
    pub fn table_width(&self) -> u16 {
        self.state_width + self.grid_width
    }

    /// Whether a board of this width would lose some of the nodes' state.
    pub fn cuts_state_at_width(&self, columns: u16) -> bool {
        if self.has_table && self.look != StateStyle::Table {
            !self.has_wide_cards(columns)
        } else if self.has_table {
            self.essential_width + self.grid_width > columns
        } else {
            columns < MIN_SHARED_COLUMNS
        }
    }

    /// The rows that the nodes need, with a table's headings.
    pub fn min_rows(&self) -> u16 {
        self.table_rows() + u16::from(self.has_table)
    }

    pub(super) fn table_rows(&self) -> u16 {
        self.table_nodes.len() as u16
    }

    pub fn node_count(&self) -> u16 {
        self.nodes.len() as u16
    }

    /// The cards on a board of this width.
    pub(super) fn seats(&self, columns: u16) -> Vec<Area> {
        map::row_card_areas(Area { columns, ..Area::default() }, self.nodes.len(), 0)
    }

    pub(super) fn card_width(&self, columns: u16) -> u16 {
        self.seats(columns).first().map_or(0, |card_area| card_area.columns)
    }

    /// Whether the cards on a board of this width can hold their nodes' state.
    pub(super) fn has_wide_cards(&self, columns: u16) -> bool {
        let least = if self.has_table { map::MIN_FRAMED_CARD } else { 0 };
        self.card_width(columns) >= self.card_columns.max(least)
    }

    /// The rows of a ballot on a board of this width: one if its title has room beside the acceptors, and otherwise two.
    pub(super) fn rows_per_band(&self, columns: u16) -> u16 {
        let is_proposer = |node: NodeId| self.table.rows[node.index()].kind == CardKind::OnlyProposer;
        let acceptors = self.nodes.iter().zip(self.seats(columns)).filter(|(node, _)| !is_proposer(*node));
        let end = acceptors.last().map_or(columns, |(_, card_area)| card_area.column + card_area.columns);
        if end + map::BAND_TITLE_COLUMNS <= columns { 1 } else { 2 }
    }

    /// The number of bars of the largest chart, which takes the place of the board.
    pub(super) fn chart_bars(&self) -> u16 {
        largest(&self.diagrams, |diagram| diagram.distributions.len())
    }

    /// The most lines inside a card of this width, including its tally.
    pub(super) fn card_lines(&self, columns: u16) -> u16 {
        largest(&distinct_cards(&self.diagrams), |card| {
            let added = self
                .added_lines
                .iter()
                .filter(|added| added.node == card.id)
                .map(|added| added.count(columns))
                .max()
                .unwrap_or(0);
            let meter = if self.has_table { 0 } else { meter_lines(card) };
            cards::body_lines(card, &self.table, columns, self.catalog).len() + added + meter
        })
    }
}

/// The cards of the diagrams, without those that are the same as in the diagram before. Most steps change one card.
fn distinct_cards<'a>(diagrams: &[&'a Diagram]) -> Vec<&'a Card> {
    let mut cards = Vec::new();
    let mut previous: &[Card] = &[];
    for diagram in diagrams {
        cards.extend(diagram.cards.iter().filter(|card| !previous.contains(card)));
        previous = &diagram.cards;
    }
    cards
}

/// Bands say what has become of each ballot, so above them the tracker has only the phases of one.
fn max_tracker_rows(state: &BoardState) -> u16 {
    if state.filter.hides(PicturePart::RoundTracker) {
        0
    } else if state.state_style == StateStyle::CardsAndBallotBands {
        1
    } else {
        MAX_TRACKER_ROWS
    }
}

/// The lines that a card has from the lab's card and from the lesson's labels.
#[derive(Clone, Debug)]
struct AddedLines {
    node: NodeId,
    from_lab: usize,
    labels: Vec<String>,
}

impl AddedLines {
    fn of(state: &BoardState, node: NodeId, catalog: &MessageCatalog) -> AddedLines {
        let from_lab = state.table.rows.get(node.index()).map_or(0, |row| row.card_lines.len());
        let labels = state.notes.labels_of(node).map(|label| label.get(catalog).into()).collect();
        AddedLines { node, from_lab: from_lab.min(BALLOT_LINES), labels }
    }

    fn count(&self, card_columns: u16) -> usize {
        self.from_lab
            + self.labels.iter().map(|label| cards::label_lines(label, card_columns).len()).sum::<usize>()
    }
}

/// A proposer that is no acceptor promises and accepts nothing.
fn has_empty_row(table: &NodeTable, node: NodeId) -> bool {
    let is_about_acceptors = table.columns.iter().all(|column| ["promise", "accepted"].contains(&column.id));
    is_about_acceptors && table.rows.iter().any(|row| row.id == node && row.kind == CardKind::OnlyProposer)
}

/// The largest size of any item; 0 if there is none.
fn largest<T>(items: &[T], size: impl Fn(&T) -> usize) -> u16 {
    items.iter().map(size).max().unwrap_or(0) as u16
}

/// The number of rounds that a node has begun.
fn begun_rounds(state: &BoardState) -> usize {
    state.rounds.iter().filter(|round| round.owner.is_some() && round.state != RoundState::NotStarted).count()
}

/// The number of these nodes that are collecting votes.
fn count_elections(cards: &[Card]) -> usize {
    let tallies = cards.iter().filter_map(|card| card.quorum_tally);
    tallies.filter(|tally| tally.is_election).count()
}

/// The lines that a card needs for its tally. The tracker has the votes of an election.
fn meter_lines(card: &Card) -> usize {
    usize::from(cards::unfinished_tally(card).is_some() && count_elections(std::slice::from_ref(card)) == 0)
}

/// The width of the state columns, except those with these ids.
fn state_width(table: &NodeTable, except: &[&str], catalog: &MessageCatalog) -> usize {
    let columns = table.columns.iter().filter(|column| !except.contains(&column.id));
    columns.map(|column| column_width(column, catalog)).sum()
}

fn grid_width(table: &NodeTable, catalog: &MessageCatalog) -> usize {
    last_columns(table).map(|column| grid_column_width(column, catalog)).sum()
}

/// The columns of the grid that a layout makes room for.
fn last_columns(table: &NodeTable) -> impl Iterator<Item = &GridColumn> {
    table.grid.columns.iter().rev().take(MAX_GRID_COLUMNS)
}

/// The width of a state column, with the gap after it.
fn column_width(column: &StateColumn, catalog: &MessageCatalog) -> usize {
    let texts = column.cells.iter().map(|cell| &cell.text).chain([&column.heading]);
    texts.map(|text| width(&catalog.format(text))).fold(column.min_width, usize::max) + 2
}

/// The width of a column of tiles in their short form, with the gap after it.
fn grid_column_width(column: &GridColumn, catalog: &MessageCatalog) -> usize {
    let tiles = column.tiles.iter().flatten().map(|tile| {
        // A log entry also has its term and room for the commit mark.
        let extra = if tile.epoch_label.is_empty() { 0 } else { width(&tile.epoch_label) + 3 };
        width(&catalog.format_as(&tile.text, true)) + extra
    });
    tiles.fold(width(&catalog.format(&column.heading)), usize::max) + 3
}
