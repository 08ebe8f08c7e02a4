//! The side panes that are only text: the guarantees, each with its violation if there is one, the table of the
//! [clients](super::clients), and the views that `show` prints.

use super::drawing::PaneContext;
use crate::session::describe;
use crate::sim::script::LocatedText;
use crate::tui::widgets::paint::TextRows;
use ratatui::text::Line;

/// The output of `show`, with violations and refusals in red.
pub(crate) fn add_printed(cx: PaneContext<'_>, name: &str, rows: &mut TextRows) {
    // The column is only for error messages about typed commands.
    let view = LocatedText { text: name.into(), column: 1 };
    let output = cx.run.session().show(Some(&view), cx.catalog);
    let text = output.unwrap_or_else(|error| cx.catalog.diagnostic(&error));

    for line in text.lines() {
        rows.paragraph(line, if line.contains('✗') { cx.theme.bad } else { cx.theme.text });
    }
}

/// The guarantees, violated ones first with their witness.
pub(crate) fn add_guarantees(cx: PaneContext<'_>, rows: &mut TextRows) {
    let PaneContext { theme, catalog, run, .. } = cx;
    let violations = &run.facts().safety.violations;

    let mut guarantees = Vec::new();
    for guarantee in run.facts().profile.guarantees {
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
            catalog.get(&describe::guarantee_key(run.facts().profile, id, "statement")),
            theme.dim,
        );
    }
}
