//! The texts of the panes that open over the lab's right column.
//!
//! - The guarantees are the protocol's safety properties, each with its violation if there is one.
//! - The comparison shows another run, the *twin*, beside this one.
//!
//! Each pane adds its text to a [`TextRows`], which wraps it and remembers what a click on each row selects.

use super::cache::map_diagram;
use super::context::Context;
use super::outlook::view::add_outlook;
use super::pane::Pane;
use super::{clients, map};
use crate::diagram::overview;
use crate::session::describe;
use crate::sim::script::Placed;
use crate::tui::lab;
use crate::tui::widgets::paint::{Painter, TextRow, TextRows};
use ratatui::layout::Rect;
use ratatui::text::Line;

/// The minimum height at which there is room for a map of the other run.
const MIN_MAP_ROWS: u16 = 16;

/// The text of a side pane. The comparison of two runs also draws a map, and leaves empty rows for it.
pub fn rows(painter: &mut Painter<'_>, area: Rect, pane: Pane, cx: Context<'_>) -> Vec<TextRow> {
    let mut rows = TextRows::new(area.width.into());
    match pane {
        Pane::Outlook => add_outlook(cx, &mut rows),
        Pane::Verdicts => lab::verdicts::view::pane(cx, &mut rows),
        Pane::Clients => clients::table(cx, &mut rows),
        Pane::Guarantees => add_guarantees(cx, &mut rows),
        Pane::Printed => add_printed(cx, cx.lab.panes.printed(), &mut rows),
        // Only `Beside` is left: the lab draws the other panes itself.
        _ => add_comparison(painter, area, cx, &mut rows),
    }
    rows.all
}

/// The output of `show`, with violations and refusals in red.
fn add_printed(cx: Context<'_>, name: &str, rows: &mut TextRows) {
    // The column is only for error messages about typed commands.
    let view = Placed { text: name.into(), column: 1 };
    let output = cx.lab.session.show(Some(&view), cx.catalog);
    let text = output.unwrap_or_else(|error| describe::diagnostic(&error, cx.catalog));

    for line in text.lines() {
        rows.paragraph(line, if line.contains('✗') { cx.theme.bad } else { cx.theme.text });
    }
}

/// The guarantees, violated ones first with their witness.
fn add_guarantees(cx: Context<'_>, rows: &mut TextRows) {
    let Context { theme, catalog, lab } = cx;
    let violations = &lab.facts.safety().violations;

    let mut guarantees = Vec::new();
    for guarantee in lab.facts.profile.guarantees {
        let violation = violations.iter().find(|violation| violation.guarantee == guarantee.id);
        guarantees.push((guarantee.id, violation));
    }
    // The earliest violation comes first, and the guarantees that hold come last.
    guarantees.sort_by_key(|(_, violation)| violation.map_or(u64::MAX, |violation| violation.step));

    for (id, violation) in guarantees {
        let name_key = format!("guarantee.{id}.name");
        let name = catalog.get(&name_key);
        if let Some(violation) = violation {
            let when = catalog.fill("pane.broken-at", &[("step", violation.step.into())]);
            rows.push(Line::styled(format!("{} {name}  {when}", theme.glyphs.no), theme.bad));
            rows.paragraph(&catalog.format(&violation.text()), theme.text);
        } else {
            rows.push(Line::styled(format!("{} {name}", theme.glyphs.yes), theme.strong));
        }
        rows.paragraph(catalog.get(&format!("guarantee.{id}.statement")), theme.dim);
    }
}

/// The other run on a map if there is room, and the differences below it.
fn add_comparison(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>, rows: &mut TextRows) {
    let Some(other) = cx.lab.session.twin() else {
        return rows.paragraph(cx.catalog.get("pane.beside-about"), cx.theme.text);
    };
    add_printed(cx, "twin", rows);
    if area.height < MIN_MAP_ROWS {
        return;
    }

    let map_rows = area.height.saturating_sub(rows.all.len() as u16).max(area.height / 2);
    let facts = other.facts();
    let map_area = Rect { height: map_rows - 1, ..area };
    map::draw_other_run(painter, map_area, &map_diagram(&facts), &overview::of(&facts).table);

    // Empty rows push the text below the map.
    let empty_rows = std::iter::repeat_n((None, Line::default()), map_rows.into());
    rows.all.splice(0..0, empty_rows);
}
