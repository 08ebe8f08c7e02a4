//! The run that leads to a given state: `show given` opens its script in a pane, and `open given` opens the run itself.

use super::drawing::PaneContext;
use super::{Pane, Panes};
use crate::tui::widgets::paint::TextRows;

/// The name of the run in both commands.
pub(crate) const GIVEN_RUN_NAME: &str = "given";

/// Whether the pane with the script is open.
pub(crate) fn is_open(panes: &Panes) -> bool {
    panes.side_pane() == Some(Pane::Printed) && panes.printed_view == GIVEN_RUN_NAME
}

/// The comments of the script, which explain it, and then the whole script.
pub(crate) fn add_script(cx: PaneContext<'_>, rows: &mut TextRows) {
    let script = cx.run.session().show_given(cx.catalog);
    if cx.run.session().script_to_given().is_some() {
        for comment in script.lines().filter_map(|line| line.strip_prefix("# ")) {
            rows.paragraph(comment, cx.theme.text);
        }
        rows.paragraph(cx.catalog.get("given.watch"), cx.theme.strong);
    }

    for line in script.lines() {
        rows.paragraph(line, if line.starts_with('#') { cx.theme.dim } else { cx.theme.text });
    }
}
