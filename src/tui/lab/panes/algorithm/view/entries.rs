//! The rows of the algorithm pane as text, for both the terminal and the touch screen.
//!
//! The pane shows the pseudocode of the protocol, divided into a *handler* for each kind of event. A [`CodeListing`]
//! says which lines are visible, and its *trace* has an [`ExecutedLine`] for each line that the explained step ran. A
//! bug that the user has injected appears as a diff: the line of the paper is removed, or another one is added after
//! it, or both.

use crate::explain::pseudocode::{BugChange, ExecutedLine, Line, LineId};
use crate::model::{Datum, Event, labels};
use crate::tui::lab::panes::algorithm::CodeListing;
use crate::tui::lab::panes::algorithm::row::CodeRow;
use crate::tui::lab::panes::drawing::PaneContext;

/// What a row is in the diff between the paper and the injected bugs.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Diff {
    #[default]
    Same,
    Removed,
    Added,
}

/// What a row did in the explained step.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum RowActivity {
    #[default]
    NotRun,
    Ran,
    /// It belongs to a bug that made the step differ from the paper.
    BugActed,
}

/// One row of text. A line with injected bugs has several.
#[derive(Clone, Debug, Default)]
pub struct Entry {
    pub text: String,
    /// A text at the right: a citation, what the line did, or the name of a bug.
    pub right_text: String,
    /// The level of indentation; 0 for a handler.
    pub indent_level: u16,
    pub diff: Diff,
    pub activity: RowActivity,
    pub has_injectable_bug: bool,
}

/// The entries that show a row of the listing.
pub fn of(row: CodeRow, listing: &CodeListing<'_>, cx: PaneContext<'_>) -> Vec<Entry> {
    match row {
        CodeRow::Handler { index } => vec![handler(index, listing, cx)],
        CodeRow::Line(id) => line(id, listing, cx),
        CodeRow::ExtensionsToggle => {
            let shows_all = listing.pane.shows_all;
            let key = if shows_all { "algorithm.hide-extensions" } else { "algorithm.show-extensions" };
            vec![Entry {
                text: format!("{} {}", cx.theme.glyphs.more, cx.catalog.get(key)),
                ..Entry::default()
            }]
        }
    }
}

/// The heading of a handler. If it has just handled a message, it also names the sender.
fn handler(index: usize, listing: &CodeListing<'_>, cx: PaneContext<'_>) -> Entry {
    let handler = &listing.code.handlers[index];
    let catalog = cx.catalog;
    let mut text = catalog.get(&listing.code.handler_key(handler)).to_string();
    if listing.trace.handler_index == Some(index)
        && let Some(step) = cx.run.explained_step()
        && let (Event::Deliver(_), Some(message)) = (&step.event, step.message.as_deref())
    {
        text = catalog.fill("algorithm.from", &[("handler", text.into()), ("from", message.from().into())]);
    }

    let right_text = option_hint(&handler.option, cx).unwrap_or_else(|| handler.cite.clone());
    let has_injectable_bug = !listing.is_unfolded(index) && listing.has_injectable_bug(index);
    Entry { text, right_text, has_injectable_bug, ..Entry::default() }
}

/// The option that a row needs, if it is off.
fn option_hint(option: &str, cx: PaneContext<'_>) -> Option<String> {
    let facts = cx.run.facts();
    if crate::explain::pseudocode::is_option_set(option, facts.profile, &facts.config) {
        return None;
    }
    Some(cx.catalog.fill("algorithm.option", &[("name", String::from(option).into())]))
}

/// A line of the paper, followed by the lines that injected bugs put in its place or after it.
fn line(id: LineId, listing: &CodeListing<'_>, cx: PaneContext<'_>) -> Vec<Entry> {
    let line = listing.line(id);
    let changes: Vec<&BugChange> =
        listing.injected_bugs_of(id).filter_map(|bug| line.change_by_bug(bug.name)).collect();
    let removal = changes.iter().copied().find(|change| change.removes_line);

    let mut entries = vec![paper_line(id, removal, listing, cx)];
    for change in changes.iter().filter(|change| change.adds_line) {
        entries.push(added_line(id, change, listing, cx));
    }
    entries
}

/// A line as the paper has it. `removal` is the change of an injected bug that removes or replaces it.
fn paper_line(
    id: LineId,
    removal: Option<&BugChange>,
    listing: &CodeListing<'_>,
    cx: PaneContext<'_>,
) -> Entry {
    let line = listing.line(id);
    let text = cx.catalog.get(&listing.code.line_key(line)).into();
    let plain = Entry { text, indent_level: depth(line), ..Entry::default() };
    let missing_option = option_hint(&line.option, cx);

    match removal {
        None => Entry {
            right_text: missing_option.unwrap_or_else(|| note(id, listing, cx)),
            activity: if has_run(id, listing) { RowActivity::Ran } else { RowActivity::NotRun },
            has_injectable_bug: !line.bug_changes.is_empty(),
            ..plain
        },
        // The replacement below this line names the bug, and shows whether it acted.
        Some(change) if change.adds_line => {
            Entry { diff: Diff::Removed, right_text: missing_option.unwrap_or_default(), ..plain }
        }
        Some(change) => Entry {
            diff: Diff::Removed,
            right_text: change.bug.clone(),
            activity: if has_acted(change, id, listing) {
                RowActivity::BugActed
            } else {
                RowActivity::NotRun
            },
            ..plain
        },
    }
}

/// The line that a bug puts in the place of a line of the paper, or after it.
fn added_line(id: LineId, change: &BugChange, listing: &CodeListing<'_>, cx: PaneContext<'_>) -> Entry {
    let line = listing.line(id);
    let activity = if has_acted(change, id, listing) {
        RowActivity::BugActed
    } else if change.removes_line && has_run(id, listing) {
        // The replacement ran in place of the paper's line.
        RowActivity::Ran
    } else {
        RowActivity::NotRun
    };

    Entry {
        text: cx.catalog.get(&listing.code.change_key(line, change)).into(),
        right_text: change.bug.clone(),
        indent_level: depth(line),
        diff: Diff::Added,
        activity,
        has_injectable_bug: false,
    }
}

fn depth(line: &Line) -> u16 {
    if line.indented { 2 } else { 1 }
}

/// Whether the explained step ran a line.
fn has_run(id: LineId, listing: &CodeListing<'_>) -> bool {
    listing.trace.executed_lines.iter().any(|mark| mark.line == id)
}

/// Whether a bug changed the explained step, in the handler of this line.
fn has_acted(change: &BugChange, (handler, _): LineId, listing: &CodeListing<'_>) -> bool {
    listing.trace.bugs_by_handler.contains(&(handler, change.bug.as_str()))
}

/// What a line did in the explained step, in a few words. If it ran several times, the first and the last.
fn note(id: LineId, listing: &CodeListing<'_>, cx: PaneContext<'_>) -> String {
    let key = listing.code.note_key(listing.line(id));
    if !cx.catalog.has(&key) {
        return String::new();
    }

    let marks = listing.trace.executed_lines.iter().filter(|mark| mark.line == id);
    let mut runs: Vec<_> = marks.map(|mark| with_commands(mark, cx)).collect();
    runs.retain(|values| fills_every_placeholder(cx.catalog.get(&key), values));
    let (Some(first), Some(last)) = (runs.first(), runs.last()) else { return String::new() };

    let first = cx.catalog.fill(&key, first);
    let last = cx.catalog.fill(&key, last);
    if first == last { first } else { format!("{first} {} {last}", cx.theme.glyphs.more) }
}

/// Whether there is a value for each `{{ name }}` in a catalog entry.
fn fills_every_placeholder(template: &str, values: &[(&str, Datum)]) -> bool {
    let mut placeholders = template.split("{{ ").skip(1).filter_map(|rest| rest.split(' ').next());
    placeholders.all(|placeholder| values.iter().any(|(name, _)| *name == placeholder))
}

/// The values of a mark. If it is about a range of the node's log, also the commands that are there now.
fn with_commands(mark: &ExecutedLine, cx: PaneContext<'_>) -> Vec<(&'static str, Datum)> {
    let commands = commands_in_range(mark, cx).map(|commands| ("commands", commands));
    mark.values.iter().cloned().chain(commands).collect()
}

/// The commands in a mark's range, such as `3` or `3–5`, in the log of the node that took the explained step.
fn commands_in_range(mark: &ExecutedLine, cx: PaneContext<'_>) -> Option<Datum> {
    let &(_, Datum::Range(first, last)) = mark.values.iter().find(|(name, _)| *name == "range")? else {
        return None;
    };

    let (_, node) = cx.run.explained_step()?.before_and_after.as_ref()?;
    let entries = node.log()?.slice(first.checked_sub(1)?, last);
    Some(labels::list_entries(&entries, &|entry| labels::short_value(entry, &node.names)).into())
}

/// Warnings about injected bugs that do more in this run than the diff shows.
pub fn bug_caveats(cx: PaneContext<'_>) -> Vec<String> {
    let format = cx.run.facts().config.format;
    let mut caveats = Vec::new();
    for bug in &cx.run.facts().injected_bugs {
        if format.widens_bug(bug.name) {
            let values = [("format", format.number().into()), ("name", String::from(bug.name).into())];
            caveats.push(cx.catalog.fill("algorithm.old-format", &values));
        }
    }
    caveats
}

/// The node and the number of the explained step, if it ran any of the pseudocode.
pub fn step_label(listing: &CodeListing<'_>, cx: PaneContext<'_>) -> Option<String> {
    let step = cx.run.explained_step()?;
    let is_shown = (0..listing.code.handlers.len()).any(|index| listing.trace.ran_handler(index));
    if !is_shown {
        return None;
    }
    let values = [("node", step.node?.into()), ("step", step.number.into())];
    Some(cx.catalog.fill("algorithm.step", &values))
}

/// The name of the protocol and of its paper.
pub fn title(listing: &CodeListing<'_>, cx: PaneContext<'_>) -> String {
    let key = listing.code.title_key();
    cx.catalog.get(if listing.code.handlers.is_empty() { "algorithm.no-pseudocode" } else { &key }).into()
}
