//! The texts of the panes that open over the lab's right column.
//!
//! - The guarantees are the protocol's safety properties, each with its violation if there is one.
//! - The comparison of two runs is a picture, and has a text only for screen readers.
//!
//! Each pane adds its text to a [`TextRows`], which wraps it and remembers what a click on each row selects.

use super::outlook::view::add_outlook;
use super::{Pane, clients, verdicts};
use crate::session::describe;
use crate::sim::script::LocatedText;
use crate::tui::lab::context::Context;
use crate::tui::widgets::paint::{TextRow, TextRows};
use ratatui::text::Line;

/// The text of a side pane.
pub fn rows(columns: u16, pane: Pane, cx: Context<'_>) -> Vec<TextRow> {
    let mut rows = TextRows::new(columns.into());
    match pane {
        Pane::Outlook => add_outlook(&cx.lab.outlook, cx.for_pane(), &mut rows),
        Pane::Verdicts => verdicts::view::add_in_full(&cx.lab.verdicts, cx.for_pane(), &mut rows),
        Pane::Clients => clients::table(cx, &mut rows),
        Pane::Guarantees => add_guarantees(cx, &mut rows),
        Pane::Printed if cx.lab.shows_run_to_given() => super::given_run::add_script(cx, &mut rows),
        Pane::Printed => add_printed(cx, cx.lab.panes.printed(), &mut rows),
        // The lab draws the other panes itself.
        _ => {}
    }
    rows.all
}

/// The output of `show`, with violations and refusals in red.
fn add_printed(cx: Context<'_>, name: &str, rows: &mut TextRows) {
    // The column is only for error messages about typed commands.
    let view = LocatedText { text: name.into(), column: 1 };
    let output = cx.lab.run.session().show(Some(&view), cx.catalog);
    let text = output.unwrap_or_else(|error| describe::diagnostic(&error, cx.catalog));

    for line in text.lines() {
        rows.paragraph(line, if line.contains('✗') { cx.theme.bad } else { cx.theme.text });
    }
}

/// The guarantees, violated ones first with their witness.
fn add_guarantees(cx: Context<'_>, rows: &mut TextRows) {
    let Context { theme, catalog, lab } = cx;
    let violations = &lab.run.facts().safety.violations;

    let mut guarantees = Vec::new();
    for guarantee in lab.run.facts().profile.guarantees {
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
        rows.paragraph(
            catalog.get(&describe::guarantee_key(lab.run.facts().profile, id, "statement")),
            theme.dim,
        );
    }
}
