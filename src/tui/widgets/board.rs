//! Draws a [board](crate::diagram::board): the picture of the cluster in a lesson, in practice, on the home screen
//! and on an exported page.
//!
//! Its tracker, its ring or lanes and its table are those of the lab. A [`BoardLayout`] says where each part goes.

use super::frame::SIDE_MARGINS;
use super::lanes::{self, LaneScene};
use super::map::{self, MapScene};
use super::node_table::{TableAreas, TableView};
use super::paint::{Painter, to_rect};
use super::tracker;
use crate::diagram::Diagram;
use crate::diagram::areas::Area;
use crate::diagram::board::filter::PicturePart;
use crate::diagram::board::layout::{BoardLayout, NetworkStyle};
use crate::diagram::board::{BoardState, cards};
use crate::diagram::board::{COLUMNS_NOT_ON_CARDS, StateStyle};
use crate::diagram::contents::Card;
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::model::overview::StateColumn;
use crate::model::overview::{NodeRow, NodeTable, QuorumProgress, StateCell};
use crate::tui::action::UiCommand;
use crate::tui::widgets::node_table::bands;
use crate::util::text::join;
use crate::util::text_layout::width;
use std::borrow::Cow;

mod notes;
mod scene;
mod shards;
mod story;

pub(crate) use notes::draw_heading;
pub(crate) use scene::Scene;

/// An area without rows is not shown, so these methods tell which parts a layout has.
impl BoardLayout {
    fn has_table(&self) -> bool {
        self.table.rows > 0
    }

    fn has_legend(&self) -> bool {
        self.legend.rows > 0
    }

    /// Whether the state columns are a table of their own, above the logs.
    fn is_table_split(&self) -> bool {
        self.state_columns.rows > 0
    }

    /// The area of the cards and their lanes. Crowded lanes borrow the row below them while it has no alert.
    fn lanes_area(&self, messages: usize, state: &BoardState) -> Area {
        let network = self.network;
        let is_crowded = messages > network.rows.saturating_sub(self.card().rows).into();
        let can_borrow = self.alert.row == network.row + network.rows && !state.notes.has_bug_or_violation();
        if is_crowded && can_borrow {
            Area { rows: network.rows + self.alert.rows, ..network }
        } else {
            network
        }
    }

    /// The size that all cards have.
    fn card(&self) -> Area {
        self.card_areas.first().map_or_default(|(_, card_area)| *card_area)
    }
}

/// Draws the whole board.
pub(crate) fn draw(painter: &mut Painter<'_>, layout: &BoardLayout, scene: &Scene<'_>, state: &BoardState) {
    draw_state(painter, layout, scene, state);
    draw_network(painter, layout, scene, state);
}

/// Draws the parts that stay the same while messages move.
pub(crate) fn draw_state(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    scene: &Scene<'_>,
    state: &BoardState,
) {
    if let Some(picture) = &state.notes.shards {
        return shards::draw(painter, to_rect(layout.network), picture);
    }

    tracker::draw(painter, to_rect(layout.round_tracker).inner(SIDE_MARGINS), &state.rounds);
    if layout.has_ballot_bands {
        draw_bands(painter, layout, state);
    } else if layout.has_table() {
        draw_table(painter, layout, scene, state);
    }
    notes::draw_groups(painter, layout, &state.notes);
    if state.notes.story.is_none() || layout.has_table() {
        notes::draw_clients(painter, layout, scene.diagram, &state.notes);
    }
    notes::draw_alert(painter, to_rect(layout.alert), &state.notes);
}

/// Draws the nodes and the messages, in a ring or as lanes.
pub(crate) fn draw_network(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    scene: &Scene<'_>,
    state: &BoardState,
) {
    if layout.card_areas.is_empty() {
        return;
    }

    let cards = card_table(layout, state, scene.diagram, painter.catalog);
    let mut map_scene = MapScene {
        diagram: scene.diagram,
        table: &cards,
        messages: scene.in_flight(state),
        selected_node: scene.selected_node,
        selected_message: scene.selected_message,
        elapsed_ms: 0.0,
        has_captions: layout.cards_show_state,
        shows_message_contents: true,
        shows_all_self_messages: scene.selected_message.is_some(),
        uses_table_colors: layout.shows_logs_or_ballots,
    };

    let labels = match layout.style {
        NetworkStyle::Ring => {
            map_scene.messages.extend(scene.last_setbacks(state));
            map::draw(painter, layout.network, &layout.card_areas, &map_scene)
        }
        NetworkStyle::Lanes => {
            let lanes = LaneScene {
                trail: &state.trail,
                recent_after_step: state.recent_after_step,
                is_one_of_two: layout.is_one_of_two,
                shows_network_notes: !state.filter.hides(PicturePart::FaultyLinks),
                fields_in_labels: &state.filter.fields_in_labels,
                scrolls_to_newest: true,
                is_animated: scene.is_animated,
                story: state.notes.story.as_ref().map(|state| &*state.story),
                card_rows: layout.card().rows,
                ..LaneScene::new(&map_scene)
            };
            let drawn = lanes::draw(painter, layout.lanes_area(map_scene.messages.len(), state), &lanes);
            if !layout.has_table() {
                story::draw(painter, layout, scene.diagram, &state.notes);
            }
            drawn.labels
        }
    };

    // Messages can be selected only in an exercise, where one always is.
    if scene.selected_message.is_some() {
        for label in labels {
            painter.register_click(label.area, Some(UiCommand::SelectMessage { id: label.message }));
        }
    }
}

/// The rows and the timers that the cards are drawn from.
fn card_table(
    layout: &BoardLayout,
    state: &BoardState,
    diagram: &Diagram,
    catalog: &MessageCatalog,
) -> NodeTable {
    let table = &state.table;
    let mut rows: Vec<NodeRow> =
        diagram.cards.iter().map(|card| card_row(layout, state, card, catalog)).collect();
    // A side of a partition is counted among all nodes.
    if layout.shows_logs_or_ballots {
        rows.extend(table.rows.iter().filter(|row| diagram.card(row.id).is_none()).cloned());
    }

    // A card counts only the votes that the tracker does not.
    let tracked = tracker::most_relevant(&state.rounds, layout.round_tracker.rows.into());
    for row in &mut rows {
        if tracked.iter().any(|round| round.owner == Some(row.id)) {
            row.vote_progress = None;
        }
    }
    NodeTable { rows, columns: Vec::from_iter(table.timer_column().cloned()), ..NodeTable::default() }
}

/// The texts of a card, which shows only what the page has introduced.
fn card_row(layout: &BoardLayout, state: &BoardState, card: &Card, catalog: &MessageCatalog) -> NodeRow {
    let in_lab =
        state.table.rows.get(card.id.index()).cloned().unwrap_or_else(|| NodeRow::name_only(card.id));
    let mut body = Vec::new();
    if layout.cards_show_state {
        body = [in_lab.card_lines.clone(), card_lines(layout, state, card, catalog)].concat();
    }
    if layout.shows_logs_or_ballots || in_lab.activity.is_some() {
        return NodeRow { card_lines: body, ..in_lab };
    }

    // Only the lab's name for a role has a short form.
    let role = card.role_text(catalog);
    let is_too_long = state.state_style != StateStyle::Table
        && width(&format!("{} {role}", card.id)) > layout.card().columns.into();
    // A card of one row that has no role to show has room for its number.
    let summary = card.main_number().filter(|_| role.is_empty() && layout.card().rows == 1);
    // The tiles of a story take the row of the meter.
    let has_tiles = state.notes.story.as_ref().is_some_and(|state| state.last_commands_by_node.is_some())
        && story::fills(card);

    NodeRow {
        up: card.up,
        role: if is_too_long { in_lab.role } else { literal(role) },
        one_line_summary: summary.map(|number| literal(number.into())),
        card_lines: body,
        vote_progress: cards::unfinished_tally(card)
            .filter(|_| !has_tiles)
            .map(|tally| QuorumProgress::new(tally.label_key, tally.agreed, tally.quorum_size)),
        voter_sets: in_lab.voter_sets,
        ..NodeRow::name_only(card.id)
    }
}

/// The fields and the labels inside a card.
fn card_lines(
    layout: &BoardLayout,
    state: &BoardState,
    card: &Card,
    catalog: &MessageCatalog,
) -> Vec<StateCell> {
    let Area { columns, rows, .. } = layout.card();
    let labels = cards::node_label_lines(&state.notes, card.id, columns, catalog);
    let mut lines = match state.notes.story.as_ref().filter(|_| story::fills(card)) {
        // Empty lines leave room for the value and the tiles.
        Some(story) => vec![String::new(); story::own_rows(rows, labels.len(), story).into()],
        None => cards::body_lines(card, &state.table, columns, catalog),
    };
    lines.extend(labels);
    lines.into_iter().map(|line| StateCell::of_text(literal(line)).with_hue(card.hue)).collect()
}

fn draw_bands(painter: &mut Painter<'_>, layout: &BoardLayout, state: &BoardState) {
    let cells = layout.card_areas.iter().map(|(node, card_area)| (*node, to_rect(*card_area))).collect();
    let places = bands::ReplyColumns { cells, is_below_cards: true, prefers_spacing_to_old_ballots: false };
    let view =
        TableView { underlines_changes: !painter.theme.has_backgrounds(), ..TableView::new(&state.table) };
    bands::draw(&view, painter, to_rect(layout.table), &places);
}

/// The table of a state. It has a column for the labels, if the cards have no room for them.
fn table_with_labels<'a>(
    layout: &BoardLayout,
    state: &'a BoardState,
    catalog: &MessageCatalog,
) -> Cow<'a, NodeTable> {
    let mut table = Cow::Borrowed(&state.table);
    if layout.cards_show_state || state.notes.card_labels.is_empty() {
        return table;
    }

    let cells = state.table.rows.iter().map(|row| {
        let labels = state.notes.labels_of(row.id).map(|label| label.get(catalog));
        StateCell::of_text(literal(join(labels, &catalog.comma())))
    });
    let blank = literal(String::new());
    table.to_mut().columns.push(StateColumn {
        id: "label",
        heading: blank.clone(),
        description: blank,
        priority: 0,
        min_width: 0,
        cells: cells.collect(),
    });
    table
}

/// Wraps a text that is already translated.
fn literal(text: String) -> UiText {
    UiText::plain("table.value").with("value", text)
}

/// Draws the legend and the node table, and makes its rows select their nodes.
fn draw_table(painter: &mut Painter<'_>, layout: &BoardLayout, scene: &Scene<'_>, state: &BoardState) {
    let table = table_with_labels(layout, state, painter.catalog);
    let mut columns: Vec<&str> = table.columns.iter().map(|column| column.id).collect();
    if layout.cards_show_state {
        columns.retain(|id| COLUMNS_NOT_ON_CARDS.contains(id));
    } else if layout.table_omits_roles {
        columns.retain(|id| *id != "role");
    }

    let is_like_lab = state.state_style != StateStyle::Table;
    let whole_view = TableView {
        columns: Some(&columns),
        has_legend_in_headings: is_like_lab,
        shrinks_entries: layout.cards_show_state && layout.is_one_of_two,
        underlines_changes: !is_like_lab || !painter.theme.has_backgrounds(),
        nodes: Some(layout.table_nodes),
        selected: scene.selected_node.filter(|_| !layout.cards_show_state),
        shows_headings: layout.has_headings,
        min_grid_width: Some(layout.min_grid_width),
        ..TableView::new(&table)
    };
    if layout.has_legend() {
        whole_view.draw_legend(painter, to_rect(layout.legend).inner(SIDE_MARGINS));
    }

    let parts = draw_table_parts(painter, layout, whole_view);
    for (node, row) in parts.iter().flat_map(|part| &part.rows) {
        painter.register_click(*row, Some(UiCommand::SelectNode(*node)));
    }

    let shows_roles = parts.iter().any(|part| has_role_column(&state.table, part));
    if !shows_roles && !layout.cards_show_state {
        for part in &parts {
            draw_role_symbols(painter, part, scene);
        }
    }
}

/// Draws the table in one piece, or on a narrow board the state columns above the logs. Returns where the two parts
/// were drawn. The first one is empty unless the table is split.
fn draw_table_parts(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    whole_view: TableView<'_>,
) -> [TableAreas; 2] {
    if !layout.is_table_split() {
        return [TableAreas::default(), whole_view.draw(painter, to_rect(layout.table))];
    }

    let state_view = TableView { shows_grid: false, ..whole_view };
    let log_view = TableView { columns: Some(&[]), ..whole_view };
    [state_view.draw(painter, to_rect(layout.state_columns)), log_view.draw(painter, to_rect(layout.table))]
}

/// Whether the column of roles was drawn in these areas.
fn has_role_column(table: &NodeTable, areas: &TableAreas) -> bool {
    let role_column = table.columns.iter().position(|column| column.id == "role");
    areas.headings.iter().any(|(index, _)| Some(*index) == role_column)
}

/// Draws a symbol before each node's name, in place of the column of roles.
fn draw_role_symbols(painter: &mut Painter<'_>, areas: &TableAreas, scene: &Scene<'_>) {
    let theme = painter.theme;
    for &(node, row) in &areas.rows {
        // The selected row has its own mark where the symbol would be.
        if scene.selected_node == Some(node) {
            continue;
        }
        let Some(card) = scene.diagram.card(node) else { continue };

        let symbol = theme.glyphs.role_symbol(card.up, card.paused, card.activity()).unwrap_or_default();
        let style = if card.up { theme.term_text(card.hue) } else { theme.bad };
        painter.put(row, row.as_position(), symbol, style);
    }
}
