//! Draws the board of a lesson with the lab's widgets: the round tracker, the map and the node table.

use super::cluster_diagram::{self, Scene};
use super::node_table::{TableAreas, TableView};
use super::{Painter, cut, to_rect, tracker, width};
use crate::diagram::Diagram;
use crate::diagram::board::layout::BoardLayout;
use crate::diagram::contents::ShownMessage;
use crate::model::Activity;
use crate::model::overview::Overview;
use crate::model::text::join;
use crate::tui::state::UiCommand;
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;

const SIDES: Margin = Margin::new(1, 0);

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
        draw_line(painter, to_rect(layout.clients), &clients(painter, scene.diagram));
    }
}

/// Draws the cards or the map with the messages, after [`draw_state`].
pub(crate) fn draw_network(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    scene: Scene<'_>,
    overview: &Overview,
) {
    if layout.table.rows == 0 {
        cluster_diagram::draw(painter, &layout.placement, &scene);
        return;
    }
    draw_line(painter, to_rect(layout.network), &network(painter, &scene));
    if !layout.placement.seats.is_empty() {
        let captions =
            cluster_diagram::captions(painter, &layout.placement, scene.diagram, &overview.table.rows);
        cluster_diagram::draw(
            painter,
            &layout.placement,
            &Scene { captions: &captions, labels_on_links: true, ..scene },
        );
    }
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
    view.draw_legend(painter, to_rect(layout.legend).inner(SIDES), false);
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
