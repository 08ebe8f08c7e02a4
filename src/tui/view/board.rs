//! Draws the board of a lesson with the lab's widgets: the round tracker, the map and the node table.

use super::cluster_diagram::{self, Scene};
use super::frame::SIDES;
use super::map::{self, Flight, MapScene};
use super::node_table::{TableAreas, TableView};
use super::{Painter, cut, to_rect, tracker, width};
use crate::diagram::Diagram;
use crate::diagram::board::layout::BoardLayout;
use crate::diagram::contents::ShownMessage;
use crate::i18n::MessageCatalog;
use crate::model::overview::{Count, NodeTable, Overview};
use crate::model::text::join;
use crate::model::{Activity, UiText};
use crate::tui::state::UiCommand;
use ratatui::layout::Rect;
use ratatui::style::Style;

pub(crate) fn draw(painter: &mut Painter<'_>, layout: &BoardLayout, scene: Scene<'_>, overview: &Overview) {
    draw_state(painter, layout, &scene, overview);
    draw_network(painter, layout, scene, overview);
}

/// Draws the parts that stay the same while messages move.
pub(crate) fn draw_state(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    scene: &Scene<'_>,
    overview: &Overview,
) {
    tracker::draw(painter, to_rect(layout.tracker).inner(SIDES), &overview.rounds);
    if layout.table.rows > 0 {
        draw_table(painter, layout, scene, overview);
    }
    draw_line(painter, to_rect(layout.clients), &clients(painter, scene.diagram));
}

/// Draws the cards or the map with the messages, after [`draw_state`].
pub(crate) fn draw_network(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    scene: Scene<'_>,
    overview: &Overview,
) {
    if layout.has_small_cards {
        let table = with_card_texts(&overview.table, scene.diagram, painter.catalog);
        draw_map(painter, layout, &scene, &table);
    } else if layout.table.rows == 0 {
        cluster_diagram::draw(painter, &layout.placement, &scene);
    } else if layout.placement.seats.is_empty() {
        draw_line(painter, to_rect(layout.network), &network(painter, &scene));
    } else {
        draw_map(painter, layout, &scene, &overview.table);
    }
}

fn draw_map(painter: &mut Painter<'_>, layout: &BoardLayout, scene: &Scene<'_>, table: &NodeTable) {
    let map_scene = MapScene {
        diagram: scene.diagram,
        table,
        messages: flights(scene),
        selected_node: scene.node,
        selected_message: scene.message,
        elapsed_ms: 0.0,
        has_captions: layout.has_small_cards,
        has_contents: true,
        has_table_colors: !layout.has_small_cards,
    };
    map::draw(painter, layout.placement.area, &layout.placement.seats, &map_scene);
}

/// A table whose rows say what the large cards would, for a map that stands in for them.
fn with_card_texts(table: &NodeTable, diagram: &Diagram, catalog: &MessageCatalog) -> NodeTable {
    let literal = |text: String| UiText::plain("table.value").with("value", text);
    let mut table = table.clone();
    for row in &mut table.rows {
        let Some(card) = diagram.card(row.id) else { continue };
        row.role = literal(card.role_text(catalog));
        row.caption = Some(literal(card.facts(catalog).join(" ")));
        row.meter = card.tally.map(|tally| Count::new(tally.word, tally.yes, tally.needed));
    }
    table
}

/// The messages that move, those that wait, and those that stay visible after an animation.
fn flights<'a>(scene: &Scene<'a>) -> Vec<Flight<'a>> {
    let mut flights = Vec::new();
    for (moved, progress) in &scene.flying {
        flights.push(Flight { message: &moved.note, progress: Some(*progress), is_lost: moved.lost });
    }
    for message in scene.diagram.notes.iter().filter(|message| !scene.is_flying(message)) {
        flights.push(Flight::at_rest(message));
    }
    for moved in &scene.past_messages {
        flights.push(Flight { is_lost: moved.lost, ..Flight::at_rest(&moved.note) });
    }
    flights
}

/// Draws the name of one of two runs in the row above its board.
pub(crate) fn draw_title(painter: &mut Painter<'_>, layout: &BoardLayout, name: &str) {
    let (area, theme) = (to_rect(layout.area), painter.theme);
    let name = cut(name, area.width.saturating_sub(2).into(), theme.glyphs.more);
    let (x, y) = match layout.table.rows {
        0 => (area.x + area.width.saturating_sub(width(&name) as u16) / 2, area.y),
        _ => (layout.tracker.column + 1, layout.tracker.row),
    };
    painter.put(Rect { y: y - 1, height: 1, ..area }, (x, y - 1), &name, theme.accent.bold());
}

fn draw_table(painter: &mut Painter<'_>, layout: &BoardLayout, scene: &Scene<'_>, overview: &Overview) {
    let mut view = TableView {
        nodes: Some(layout.nodes),
        selected: scene.node,
        headings: layout.has_headings,
        grid_width: Some(layout.grid_width),
        ..TableView::new(&overview.table)
    };
    // Without a row of its own, the legend would be drawn over the table.
    if layout.legend.rows > 0 {
        view.draw_legend(painter, to_rect(layout.legend).inner(SIDES), false);
    }
    let mut states = TableAreas::default();
    if layout.states.rows > 0 {
        states = TableView { grid: false, ..view }.draw(painter, to_rect(layout.states));
        view.columns = Some(&[]);
    }
    let view = TableView { row_height: layout.row_height, tile_width: layout.tile_width, ..view };
    let areas = view.draw(painter, to_rect(layout.table));
    let role = overview.table.columns.iter().position(|column| column.id == "role");
    let has_roles = states.headings.iter().chain(&areas.headings).any(|(index, _)| Some(*index) == role);
    for (node, row) in states.rows.into_iter().chain(areas.rows) {
        painter.click(row, Some(UiCommand::SelectNode(node)));
        // Without the column of roles, a symbol before the name stands for it.
        if let Some(card) = scene.diagram.card(node).filter(|_| !has_roles && scene.node != Some(node)) {
            let (theme, activity) =
                (painter.theme, card.status.map_or(Activity::Rests, |status| status.doing));
            let symbol = theme.glyphs.role(card.up, card.paused, activity).unwrap_or_default();
            painter.put(
                row,
                (row.x, row.y),
                symbol,
                if card.up { theme.term_text(card.hue) } else { theme.bad },
            );
        }
    }
}

fn draw_line(painter: &mut Painter<'_>, area: Rect, spans: &[(String, Style)]) {
    let area = area.inner(SIDES);
    let mut x = area.x;
    for (text, style) in spans {
        let text = cut(text, area.right().saturating_sub(x).into(), painter.theme.glyphs.more);
        x = painter.put(area, (x, area.y), &text, *style);
    }
}

/// The latest client requests and their replies.
fn clients(painter: &Painter<'_>, diagram: &Diagram) -> Vec<(String, Style)> {
    let (theme, catalog) = (painter.theme, painter.catalog);
    let title = diagram.clients.first().map(|_| (catalog.get("diagram.client").into(), theme.dim));
    let requests = diagram.clients.iter().flat_map(|client| {
        [
            (format!("  {}", catalog.format(&client.command)), theme.strong),
            (format!(" {}", client.status(catalog)), theme.text),
        ]
    });
    title.into_iter().chain(requests).collect()
}

/// What the map would show: partitions, cut links, and the messages in flight unless the page lists them.
fn network(painter: &Painter<'_>, scene: &Scene<'_>) -> Vec<(String, Style)> {
    let (theme, catalog, diagram) = (painter.theme, painter.catalog, scene.diagram);
    let route = |from, to| format!("{from} {} {to}", theme.glyphs.arrow);
    let groups = (diagram.rooms.len() > 1).then(|| join(diagram.rooms.iter(), " | "));
    let cuts: Vec<String> =
        groups.into_iter().chain(diagram.cuts.iter().map(|(from, to)| route(*from, *to))).collect();
    let mut spans = Vec::new();
    if !cuts.is_empty() {
        let text = format!("{} {} {}   ", theme.glyphs.down, catalog.get("diagram.cut"), cuts.join(", "));
        spans.push((text, theme.bad.not_bold()));
    }
    let messages: Vec<&ShownMessage> = match scene.flying.is_empty() {
        true => diagram.notes.iter().filter(|_| scene.message.is_none()).collect(),
        false => scene.flying.iter().map(|(moved, _)| &moved.note).collect(),
    };
    if let Some(first) = messages.first() {
        let label = catalog.format(&first.word);
        spans.push((format!("{}  ", catalog.get("pane.next")), theme.dim));
        spans.push((format!("{}  {label}", route(first.from, first.to)), theme.term_text(first.hue)));
    }
    if messages.len() > 1 {
        let more = catalog.fill("diagram.more-messages", &[("count", (messages.len() - 1).into())]);
        spans.push((format!("  {more}"), theme.dim));
    }
    spans
}
