//! The rows of text at the bottom of a board, and the one above it.
//!
//! ```text
//! n1 needs   n1  n2 [n3]
//! n5 needs          [n3] n4  n5   in both: n3
//! ✗ violated: Election Safety
//! ```

use crate::diagram::Diagram;
use crate::diagram::board::layout::BoardLayout;
use crate::diagram::board::notes::BoardNotes;
use crate::diagram::contents::Client;
use crate::model::{Request, RequestStatus};
use crate::tui::widgets::clients::{self, ShownClient};
use crate::tui::widgets::frame::SIDE_MARGINS;
use crate::tui::widgets::lanes::list_links;
use crate::tui::widgets::paint::{Painter, to_rect, widest};
use crate::util::text_layout::{cut, pad, width};
use ratatui::layout::Rect;
use ratatui::style::Style;

/// The blanks between two notes in one row.
const GAP: &str = "   ";
/// The mark before a violation, with its blank.
const MARK_COLUMNS: usize = 2;

/// Draws the row above a board. It has the `name` of one of two runs, and what the board itself has no row for: a
/// violation, and the cut links of such a run. Returns the number of the row, if there was anything to say.
pub(crate) fn draw_heading(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    name: Option<&String>,
    diagram: &Diagram,
    notes: &BoardNotes,
) -> Option<u16> {
    let Painter { theme, catalog, .. } = *painter;
    let y = layout.area.row.checked_sub(1)?;
    let row = Rect { y, height: 1, ..to_rect(layout.area) };
    let room = usize::from(row.inner(SIDE_MARGINS).width);
    let mut spans = Vec::from_iter(name.map(|name| (name.clone(), theme.strong)));

    if let Some(violations) = notes
        .describe_violation(room.saturating_sub(MARK_COLUMNS), catalog)
        .filter(|_| layout.alert.rows == 0)
    {
        let text = format!("{} {violations}", theme.glyphs.no);
        spans.retain(|(name, _)| width(name) + GAP.len() + width(&text) <= room);
        let gap = if spans.is_empty() { "" } else { GAP };
        spans.push((format!("{gap}{text}"), theme.bad));
        painter.clear(row, theme.background);
    }

    if notes.is_timer_bug_masked {
        spans.push((format!("{GAP}{}", catalog.get("versus.timeouts-copied-short")), theme.warn));
    }

    // Messages in flight get the first row below the cards.
    let has_note_row = layout.network.rows > layout.card().rows + u16::from(!diagram.messages.is_empty());
    if name.is_some() && !has_note_row && !diagram.cut_links.is_empty() {
        let cuts = catalog
            .fill("lanes.cut", &[("links", list_links(&diagram.cut_links, theme, catalog.names()).into())]);
        spans.push((format!("{GAP}{cuts}"), theme.warn));
    }
    draw_line(painter, row, &spans);
    (!spans.is_empty()).then_some(y)
}

/// Draws a row for each group, with the nodes in columns. Those in both of two groups stand out.
pub(super) fn draw_groups(painter: &mut Painter<'_>, layout: &BoardLayout, notes: &BoardNotes) {
    let Painter { theme, catalog, .. } = *painter;
    let area = to_rect(layout.node_groups);
    let nodes_width: usize = layout.nodes.iter().map(|node| width(&format!("[{node}]"))).sum();
    let room = usize::from(area.inner(SIDE_MARGINS).width).saturating_sub(nodes_width + 1);
    let name_width = widest(notes.groups.iter().map(|group| group.name.get(catalog))).min(room);
    let overlap = notes.describe_group_overlap(catalog).filter(|text| name_width + 2 + width(text) <= room);

    for (group, row) in notes.groups.iter().zip(area.rows()) {
        let mut spans = vec![(pad(group.name.get(catalog), name_width, theme.glyphs.more) + " ", theme.text)];
        for node in layout.nodes.iter() {
            let name = format!(" {node} ");
            spans.push(if notes.group_overlap().contains(node) {
                (format!("[{node}]"), theme.highlight)
            } else if group.nodes.contains(node) {
                (name, theme.text_on(theme.colors.card))
            } else {
                (" ".repeat(width(&name)), theme.text)
            });
        }
        if row.bottom() == area.bottom() {
            spans.extend(overlap.iter().map(|text| (format!("  {text}"), theme.strong)));
        }
        draw_line(painter, row, &spans);
    }
}

/// Draws the latest requests above their nodes.
pub(super) fn draw_clients(
    painter: &mut Painter<'_>,
    layout: &BoardLayout,
    diagram: &Diagram,
    notes: &BoardNotes,
) {
    let row = to_rect(layout.clients);
    if diagram.clients.iter().any(|client| diagram.card(client.node).is_none()) {
        return list_clients(painter, row, diagram, notes);
    }

    let mut shown = Vec::new();
    for &(node, card_area) in &layout.card_areas {
        let Some(client) = diagram.clients.iter().find(|client| client.node == node) else { continue };
        let Reply { text, style, is_success } = reply(painter, client, notes);
        let mark = painter.theme.glyphs.yes;
        let (outcome, short_outcome) =
            if is_success { (format!("{mark} {text}"), mark.into()) } else { (text.clone(), text) };

        let command = painter.catalog.format(&client.command);
        shown.push(ShownClient {
            node_card_area: to_rect(card_area),
            command,
            outcome,
            short_outcome,
            outcome_style: style,
        });
    }
    clients::draw(painter, row, &shown);
}

/// Lists the latest requests with the names of their nodes, newest first, for a page that leaves one of those nodes out.
fn list_clients(painter: &mut Painter<'_>, row: Rect, diagram: &Diagram, notes: &BoardNotes) {
    let Painter { theme, catalog, .. } = *painter;
    let mut spans = Vec::new();
    for client in diagram.clients.iter().rev() {
        let gap = if spans.is_empty() { "" } else { GAP };
        let name = catalog.fill("board.client-of", &[("node", client.node.into())]);
        let Reply { text, style, .. } = reply(painter, client, notes);

        spans.push((format!("{gap}{name} "), theme.dim));
        spans.push((catalog.format(&client.command), theme.text));
        spans.push((format!(" {text}"), style));
    }
    draw_line(painter, row, &spans);
}

/// What a client has been told, or that it was stale.
pub(super) struct Reply {
    pub text: String,
    pub style: Style,
    /// Whether the client has got what it asked for.
    pub is_success: bool,
}

pub(super) fn reply(painter: &Painter<'_>, client: &Client, notes: &BoardNotes) -> Reply {
    let Painter { theme, catalog, .. } = *painter;
    let request = notes.request_at(client.node);
    if request.is_some_and(|request| notes.is_stale_read(request)) {
        return Reply { text: catalog.get("board.stale-read").into(), style: theme.bad, is_success: false };
    }
    if let Some(chosen) = request.and_then(Request::other_chosen_value) {
        let text = catalog.fill("fate.got-other-short", &[("value", chosen.clone().into())]);
        return Reply { text, style: theme.warn, is_success: false };
    }

    let (style, is_success) = match request.map(|request| &request.status) {
        Some(RequestStatus::Acknowledged(_)) => (theme.good(), true),
        Some(RequestStatus::Refused(_)) => (theme.bad.not_bold(), false),
        Some(RequestStatus::Pending | RequestStatus::Unknown) | None => (theme.dim, false),
    };
    Reply { text: catalog.format_as(&client.status(), true), style, is_success }
}

/// Describes the newest violation, and then names the injected bugs as far as there is room.
pub(super) fn draw_alert(painter: &mut Painter<'_>, area: Rect, notes: &BoardNotes) {
    let Painter { theme, catalog, .. } = *painter;
    let mut spans = Vec::new();
    let mut room = usize::from(area.inner(SIDE_MARGINS).width);
    let mut gap = "";

    if let Some(violations) = notes.describe_violation(room.saturating_sub(MARK_COLUMNS), catalog) {
        let text = format!("{} {violations}", theme.glyphs.no);
        gap = GAP;
        room = room.saturating_sub(width(&text) + gap.len());
        spans.push((text, theme.bad));
    }
    if let Some(bugs) = notes.bugs_text(catalog).map(|bugs| catalog.format(&bugs))
        && (spans.is_empty() || width(&bugs) <= room)
    {
        spans.push((format!("{gap}{bugs}"), theme.warn));
    }
    draw_line(painter, area, &spans);
}

/// Writes spans one after another, and cuts them off at the right edge.
fn draw_line(painter: &mut Painter<'_>, area: Rect, spans: &[(String, Style)]) {
    let area = area.inner(SIDE_MARGINS);
    let mut x = area.x;
    for (text, style) in spans {
        let text = cut(text, area.right().saturating_sub(x).into(), painter.theme.glyphs.more);
        x = painter.put(area, (x, area.y), &text, *style);
    }
}
