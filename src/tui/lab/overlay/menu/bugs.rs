//! The menus that inject a bug: the featured ones, those of one line, and all of them.

use super::{DIGITS, MenuItem, item};
use crate::explain::pseudocode::{Line, Pseudocode};
use crate::model::{InjectedBug, UiText};
use crate::tui::action::{LabCommand, MenuKind};
use crate::tui::lab::demo::featured;
use crate::tui::lab::panes::algorithm::AlgorithmPane;
use crate::tui::lab::panes::algorithm::command::AlgorithmCommand;
use crate::tui::lab::panes::algorithm::row::CodeRow;
use crate::tui::lab::run::LabRun;

/// The featured bugs by their titles, and two items that lead to the others: by line, and by name.
pub fn featured(run: &LabRun) -> Vec<MenuItem> {
    let mut items = Vec::new();
    let mut last_heading = None;
    for featured in featured::of(run.facts().profile) {
        let bug = featured.bug;
        // The bug of a demo is not in the user's own run, where `enter` leads.
        let checked = run.facts().injected_bugs.contains(&bug) && !run.can_undo_out_of_bug_demo();
        items.push(MenuItem {
            heading: Some(featured.heading_key).filter(|heading| last_heading != Some(*heading)),
            checked,
            description: std::iter::once(featured.consequence()).chain(bug.seen_in()).collect(),
            ..item(bug.title(), LabCommand::SetBug { bug, is_injected: !checked })
        });
        last_heading = Some(featured.heading_key);
    }

    let by_line =
        item("algorithm.other-line".into(), LabCommand::Algorithm(AlgorithmCommand::NextLineWithBug));
    let key = DIGITS.get(items.len()).copied().unwrap_or("0");
    let heading = Some("failure.others");
    items.push(MenuItem { key, heading, ..by_line.described("algorithm.other-line-about") });
    let by_name = item("algorithm.other-name".into(), LabCommand::Menu(MenuKind::FindBug));
    items.push(MenuItem { key: "/", ..by_name.described("help.find-bug") });
    items
}

/// The index of the featured bug after that of the demo, or else of the one that the user has left.
pub fn next_featured_index(run: &LabRun, last_left: Option<&InjectedBug>) -> Option<usize> {
    let bugs = || featured::of(run.facts().profile).map(|featured| featured.bug);
    if !run.is_in_bug_demo() {
        return bugs().position(|bug| Some(bug) == last_left);
    }
    Some((current_featured_index(run)? + 1) % bugs().count())
}

/// The index of the featured bug that the run is about.
pub fn current_featured_index(run: &LabRun) -> Option<usize> {
    let bugs = run.bug_demo().map_or(&run.facts().injected_bugs, |demo| &demo.subject.bugs);
    featured::of(run.facts().profile).position(|featured| bugs.contains(&featured.bug))
}

/// Every bug of the protocol.
pub fn all(run: &LabRun) -> Vec<MenuItem> {
    run.facts().profile.bugs().map(|bug| bug_item(bug, run)).collect()
}

/// The bugs of the selected line. The menu covers that line, so each item quotes it.
pub fn of_selected_line(pane: &AlgorithmPane, run: &LabRun) -> Vec<MenuItem> {
    let listing = pane.listing(run);
    let Some(CodeRow::Line(id)) = listing.selected() else { return Vec::new() };

    let mut items = Vec::new();
    for bug in listing.bugs_of_selected_line() {
        let item = bug_item(bug, run);
        let mut description = describe_change(listing.code, listing.line(id), bug);
        description.extend(item.description);
        items.push(MenuItem { description, ..item });
    }
    items
}

/// The line as it is, and the line that the bug puts in its place or after it.
fn describe_change(code: &Pseudocode, line: &Line, bug: &InjectedBug) -> Vec<UiText> {
    let Some(change) = line.change_by_bug(bug.name) else { return Vec::new() };
    let key = if !change.removes_line {
        "algorithm.adds-after"
    } else if change.adds_line {
        "algorithm.replaces"
    } else {
        "algorithm.removes"
    };

    let mut texts = vec![UiText::plain(key).with("kind", UiText::plain(code.line_key(line)))];
    if change.adds_line {
        texts.push(
            UiText::plain("algorithm.new-line").with("kind", UiText::plain(code.change_key(line, change))),
        );
    }
    texts
}

/// An item that injects or undoes a bug.
fn bug_item(bug: &'static InjectedBug, run: &LabRun) -> MenuItem {
    let mut description = vec![UiText::plain(format!("bug.{}.about", bug.name))];
    description.extend(bug.seen_in());

    let label = UiText::plain("algorithm.bug").with("kind", bug.title());
    let label = label.with("name", String::from(bug.name));
    MenuItem {
        checked: run.facts().injected_bugs.contains(&bug),
        description,
        ..item(label, LabCommand::ToggleBug(bug))
    }
}
