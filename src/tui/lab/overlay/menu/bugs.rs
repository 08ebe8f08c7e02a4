//! The menus that inject a bug: the most instructive ones, those of one line, and all of them.

use super::{MenuItem, item};
use crate::model::{InjectedBug, UiText};
use crate::pseudocode::{Line, Pseudocode};
use crate::tui::action::{Action, CodeChoice, MenuKind};
use crate::tui::lab::Lab;
use crate::tui::lab::pane::CodeRow;

/// The bugs to try first. Each breaks a rule of the basic algorithm, and a random search soon finds the harm. A protocol
/// offers those that it has.
const INSTRUCTIVE: &[&str] = &[
    // Raft
    "vote-for-all",
    "forget-vote",
    "late-vote",
    "no-up-to-date",
    "length-only",
    "commit-at-once",
    "append-at-end",
    "forget-suffix",
    // Paxos and Multi-Paxos
    "own-value",
    "adopt-lowest",
    "no-promise",
    "forget-promise",
    "accept-keeps-promise",
    "reuse-number",
    "count-old-promise",
    "quorum-half",
    // Two-phase commit
    "commit-early",
    "abort-alone",
    "forget-yes",
    "tell-before-write",
];

/// The instructive bugs by their titles, and two items that lead to the others: by line, and by name.
pub fn instructive(lab: &Lab) -> Vec<MenuItem> {
    let bugs = INSTRUCTIVE.iter().filter_map(|name| lab.facts.profile.bug(name));
    let mut items: Vec<MenuItem> =
        bugs.map(|bug| MenuItem { label: title(bug), ..bug_item(bug, lab) }).collect();

    let by_line = item("algorithm.other-line".into(), Action::Code(CodeChoice::NextChangeable));
    items.push(by_line.described("algorithm.other-line-about"));
    let by_name = item("algorithm.other-name".into(), Action::Menu(MenuKind::FindBug));
    items.push(MenuItem { key: "/", ..by_name.described("help.find-bug") });
    items
}

/// Every bug of the protocol.
pub fn all(lab: &Lab) -> Vec<MenuItem> {
    lab.facts.profile.bugs().map(|bug| bug_item(bug, lab)).collect()
}

/// The bugs of the selected line. The menu covers that line, so each item quotes it.
pub fn of_selected_line(lab: &Lab) -> Vec<MenuItem> {
    let listing = lab.listing();
    let Some(CodeRow::Line(id)) = listing.selected() else { return Vec::new() };

    let mut items = Vec::new();
    for bug in listing.bugs_of_selected_line() {
        let item = bug_item(bug, lab);
        let mut description = describe_change(listing.code, listing.line(id), bug);
        description.extend(item.description);
        items.push(MenuItem { description, ..item });
    }
    items
}

/// The line as it is, and the line that the bug puts in its place or after it.
fn describe_change(code: &Pseudocode, line: &Line, bug: &InjectedBug) -> Vec<UiText> {
    let Some(change) = line.change(bug.name) else { return Vec::new() };
    let key = if !change.removes {
        "algorithm.adds-after"
    } else if change.adds {
        "algorithm.replaces"
    } else {
        "algorithm.removes"
    };

    let mut texts = vec![UiText::plain(key).with("kind", code.line_key(line))];
    if change.adds {
        texts.push(UiText::plain("algorithm.new-line").with("kind", code.change_key(line, change)));
    }
    texts
}

fn title(bug: &InjectedBug) -> UiText {
    UiText::plain(format!("bug.{}.title", bug.name))
}

/// An item that injects or undoes a bug, and lists the real systems that had it.
fn bug_item(bug: &'static InjectedBug, lab: &Lab) -> MenuItem {
    let mut description = vec![UiText::plain(format!("bug.{}.about", bug.name))];
    if !bug.sources.is_empty() {
        description.push(UiText::plain("menu.seen-in").with("sources", bug.sources.join("; ")));
    }

    let label = UiText::plain("algorithm.bug").with("kind", title(bug).key.into_owned());
    let label = label.with("name", String::from(bug.name));
    MenuItem { checked: lab.facts.broken.contains(&bug), description, ..item(label, Action::ToggleBug(bug)) }
}
