//! The pane that looks inside the selected message or node.
//!
//! ```text
//! AppendEntries from n2 to n4 ───────────────── ↑↓ message  1-5 node  esc close ─
//! In the message    On n4
//! term          2   currentTerm: 2      ✓ the same term
//! prevLogTerm   2   term at index 2: 1  ✗ the terms differ
//! If it arrives now: n4 rejects n2's entries.
//! ```
//!
//! Where rows are short, it leaves out details, and then scrolls. With the focus, it leaves out nothing.

use super::Inspector;
use crate::explain::inspect::{Inspection, ValueWriter};
use crate::i18n::MessageCatalog;
use crate::model::UiText;
use crate::tui::lab::panes::Pane;
use crate::tui::lab::panes::drawing::{PaneContext, draw_scrolled, register_scrollable_pane};
use crate::tui::widgets::frame::{SIDE_MARGINS, has_frames};
use crate::tui::widgets::paint::{Painter, TextRows};
use crate::util::text_layout::width;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

mod message;
mod node;
pub(crate) mod text;

/// The blanks between two columns.
const GAP: usize = 2;

/// How much of a report is written.
#[derive(Clone, Copy)]
struct Length {
    /// The items of each list.
    items: usize,
    /// The sentences after the headline of a prediction.
    details: usize,
}

impl Length {
    const FULL: Length = Length { items: ValueWriter::DEFAULT_MAX_ITEMS, details: usize::MAX };
    const USUAL: Length = Length { items: 4, details: usize::MAX };
    const SHORTER: [Length; 5] = [
        Length::USUAL,
        Length { items: 4, details: 1 },
        Length { items: 2, details: 1 },
        Length { items: 2, details: 0 },
        Length { items: 1, details: 0 },
    ];
}

/// The rows that a pane of this width wants on this screen, with its title or frame.
pub(crate) fn height(inspector: &Inspector, cx: PaneContext<'_>, columns: u16, screen: Rect) -> u16 {
    let edge = if has_frames(screen) { 2 } else { 1 };
    let columns = columns.saturating_sub(2 * edge);
    let lines = lines(&inspector.inspection(cx.run, cx.selection), columns.into(), Length::USUAL, cx);
    lines.into_iter().filter(has_text).count() as u16 + edge
}

/// The empty line between two parts is shown only if a row is left over.
fn has_text(line: &Line<'_>) -> bool {
    !line.spans.is_empty()
}

pub(crate) fn draw(painter: &mut Painter<'_>, area: Rect, inspector: &Inspector, cx: PaneContext<'_>) {
    let panes = cx.panes;
    let inspection = inspector.inspection(cx.run, cx.selection);
    let title = title(&inspection, cx.catalog);

    // On a large screen, the pane is also there without having been opened.
    let inner = if panes.has_inspector {
        painter.accented_pane(area, &title)
    } else {
        painter.pane(area, &title, &[]).inner(SIDE_MARGINS)
    };

    let mut shown = lines(&inspection, inner.width.into(), Length::FULL, cx);
    if shown.len() > inner.height.into() {
        shown.retain(has_text);
    }

    let is_abridged = shown.len() > inner.height.into() && panes.focus() != Pane::Inspector;
    if is_abridged {
        for length in Length::SHORTER {
            shown = lines(&inspection, inner.width.into(), length, cx);
            shown.retain(has_text);
            if shown.len() <= inner.height.into() {
                break;
            }
        }
    }

    let rows = shown.into_iter().map(|line| (None, line)).collect();
    let max_scroll = draw_scrolled(painter, inner, Pane::Inspector, inspector.scroll, cx, rows);
    register_scrollable_pane(painter, area, Pane::Inspector, max_scroll);

    // Without a frame, the keys share the row of the title.
    let keys = keys(is_abridged, cx);
    let full_width = cx.theme.hint_width(&cx.catalog.format(&keys));
    let taken = if has_frames(painter.buffer.area) { 0 } else { width(&title) + GAP };
    let is_short = taken + full_width > inner.width.into();
    painter.pane_key_hints(area, &title, &cx.catalog.format_as(&keys, is_short));
}

fn title(inspection: &Inspection, catalog: &MessageCatalog) -> String {
    match inspection {
        Inspection::Message(report) => report.title(catalog),
        Inspection::Node(report) => {
            let key = if report.is_up { "inspect.node-title" } else { "inspect.down-title" };
            catalog.fill(key, &[("node", report.node.into())])
        }
    }
}

fn keys(is_abridged: bool, cx: PaneContext<'_>) -> UiText {
    let panes = cx.panes;
    let key = if panes.focus() == Pane::Inspector {
        "inspect.keys-focused"
    } else if !panes.has_inspector {
        "inspect.keys"
    } else if is_abridged {
        "inspect.keys-abridged"
    } else {
        "inspect.keys-open"
    };
    UiText::plain(key).with("count", cx.run.facts().nodes.len())
}

fn lines(inspection: &Inspection, columns: usize, length: Length, cx: PaneContext<'_>) -> Vec<Line<'static>> {
    let writer = ValueWriter { catalog: cx.catalog, max_items: length.items };
    match inspection {
        Inspection::Message(report) => message::lines(report, columns, length.details, writer, cx.theme),
        Inspection::Node(report) => node::lines(report, columns, writer, cx.theme),
    }
}

/// A text with blanks up to the next column, which is this far away. A longer text keeps a gap after it.
fn cell(text: &str, columns: usize) -> String {
    let blanks = columns.saturating_sub(width(text)).max(GAP);
    format!("{text}{}", " ".repeat(blanks))
}

/// A name, and beside it a text that wraps within its own column.
fn hanging(name: Span<'static>, text: &[(String, Style)], columns: usize) -> Vec<Line<'static>> {
    let indent = name.width();
    let mut rows = TextRows::new(columns.saturating_sub(indent).max(1));
    rows.spans(text);

    let mut lines = rows.into_lines();
    let mut name = Some(name);
    for line in &mut lines {
        let head = name.take().unwrap_or_else(|| Span::raw(" ".repeat(indent)));
        line.spans.insert(0, head);
    }
    lines
}
