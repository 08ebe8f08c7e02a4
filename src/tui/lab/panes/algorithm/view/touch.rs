//! The algorithm pane on a touch screen. A tap opens a handler, lists the changes of a line, or undoes its bug.

use super::entries::{self, Diff, Entry, RowActivity};
use super::legend_items;
use crate::tui::action::{LabCommand, UiCommand};
use crate::tui::lab::panes::algorithm::row::CodeRow;
use crate::tui::lab::panes::algorithm::{AlgorithmPane, CodeListing};
use crate::tui::lab::panes::drawing::PaneContext;
use crate::tui::lab::panes::verdicts::{self, VerdictsPane};
use crate::tui::lab::panes::{Pane, Target};
use crate::tui::widgets::touch::{Item, Look, Panel};

/// Adds the title, the verdicts, the pseudocode and its legend.
pub fn add_to(panel: &mut Panel, pane: &AlgorithmPane, verdicts: &VerdictsPane, cx: PaneContext<'_>) {
    let listing = pane.listing(cx.run);
    let aside = entries::step_label(&listing, cx).unwrap_or_default();
    panel.add([Item { aside, ..Item::text(Look::Heading, entries::title(&listing, cx)) }]);

    add_verdicts(panel, verdicts, cx);
    panel.add(entries::bug_caveats(cx).into_iter().map(|text| Item::text(Look::Warning, text)));

    for row in listing.rows() {
        add_row(panel, row, &listing, cx);
    }
    panel.add([Item::text(Look::Dim, legend_items(&listing, cx).join("  "))]);
}

/// Adds the entries of a row. A tap on any of them selects the row and runs its action.
fn add_row(panel: &mut Panel, row: CodeRow, listing: &CodeListing<'_>, cx: PaneContext<'_>) {
    let handlers = &listing.code.handlers;
    let row_name = match row {
        CodeRow::Handler { index } => format!("handler-{}", handlers[index].id),
        CodeRow::Line(id @ (handler, _)) => format!("line-{}-{}", handlers[handler].id, listing.line(id).id),
        CodeRow::ExtensionsToggle => "extensions".into(),
    };
    let select = LabCommand::Select(Pane::Algorithm, Some(Target::CodeRow(row)));
    let commands =
        listing.enter_action(row).ok().map(|(_, action)| [select, action].map(UiCommand::LabCommand));
    let selected = listing.selected() == Some(row);

    for (index, entry) in entries::of(row, listing, cx).iter().enumerate() {
        let name = if index == 0 { row_name.clone() } else { format!("{row_name}-{index}") };
        panel.add([Item { selected, ..item(name, entry, commands.clone()) }]);
    }
}

/// The verdicts, if the open pane shows them, and a button that plays the failing run.
pub fn add_verdicts(panel: &mut Panel, verdicts: &VerdictsPane, cx: PaneContext<'_>) {
    for row in verdicts::view::rows(verdicts, cx) {
        let look = if row.has_failed { Look::Wrong } else { Look::Plain };
        let text = match row.label {
            Some(label) => {
                let values = [("label", String::from(label).into()), ("verdict", row.text.into())];
                cx.catalog.fill("algorithm.labeled", &values)
            }
            None => row.text,
        };
        panel.add([Item::text(look, text)]);
    }

    let commands = [UiCommand::LabCommand(LabCommand::AdvanceBugDemo)];
    panel.add(
        verdicts::view::play_failing_run_label(verdicts, cx)
            .map(|label| Item::button("watch", &label, commands)),
    );
}

/// A button if a tap does something, and otherwise a text.
fn item(name: String, entry: &Entry, commands: Option<[UiCommand; 2]>) -> Item {
    let text = match entry.diff {
        Diff::Same => entry.text.clone(),
        Diff::Removed => format!("− {}", entry.text),
        Diff::Added => format!("+ {}", entry.text),
    };
    let mark = match entry.activity {
        RowActivity::NotRun => "",
        RowActivity::Ran => "✓",
        RowActivity::BugActed => "✗",
    };
    let aside =
        if entry.has_injectable_bug { format!("{} ±", entry.right_text) } else { entry.right_text.clone() };

    let item = match commands {
        Some(commands) => Item::choice(name, &text, commands),
        None => Item::text(if entry.activity == RowActivity::Ran { Look::Strong } else { Look::Plain }, text),
    };
    Item { mark, aside, indent: entry.indent_level, ..item }
}
