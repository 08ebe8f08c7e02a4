//! The items of each menu.

use super::{MenuItem, item};
use crate::catalog::{PROTOCOLS, ProtocolEntry, Setup};
use crate::model::{Event, UiText};
use crate::session::show::{PrintedView, VIEWS};
use crate::session::situations::Situation;
use crate::session::{Comparison, OtherRun, situations};
use crate::sim::script::{ClusterCommand, ScriptCommand};
use crate::tui::state::action::{Action, MenuKind, UiCommand};
use crate::tui::state::keys::{self, KeyAction};
use crate::tui::state::lab::Lab;
use crate::tui::state::pane::Pane;

/// A label that is the same in every language.
pub fn literal(text: impl Into<String>) -> UiText {
    UiText::plain("menu.name").with("name", text.into())
}

/// The item for a row of the table of actions. It is disabled if the action is impossible now.
pub fn row_item(lab: &Lab, row: &KeyAction) -> MenuItem {
    let command = row.command(lab);
    MenuItem {
        key: "",
        checked: false,
        disabled: command.is_err(),
        label: keys::action_label(lab, row.name),
        description: vec![UiText::plain(format!("help.{}", row.name))],
        command: command.unwrap_or_else(|why| UiCommand::Action(Action::Refuse(why))),
    }
}

pub fn views(lab: &Lab) -> Vec<MenuItem> {
    const PANES: [Pane; 6] =
        [Pane::Outlook, Pane::Verdicts, Pane::Clients, Pane::Guarantees, Pane::Beside, Pane::Map];

    let mut items = Vec::new();
    items.extend(by_name(lab, "sequence").map(|item| MenuItem { checked: lab.panes.sequence, ..item }));
    items.push(pane_item(lab, Pane::Algorithm));
    items.extend(by_name(lab, "time-line").map(|item| MenuItem { checked: lab.panes.timeline, ..item }));
    items.extend(PANES.map(|pane| pane_item(lab, pane)));
    items.extend(VIEWS.iter().filter(|view| view.in_lab).map(|view| printed_item(lab, view)));
    items
}

fn pane_item(lab: &Lab, pane: Pane) -> MenuItem {
    let action =
        if pane == Pane::Beside { Action::Menu(MenuKind::Compare) } else { Action::TogglePane(pane) };
    MenuItem {
        checked: lab.panes.side == Some(pane),
        description: vec![UiText::plain(pane.title().replace("pane.", "help."))],
        ..item(UiText::plain(pane.title()), action)
    }
}

fn printed_item(lab: &Lab, view: &PrintedView) -> MenuItem {
    MenuItem {
        checked: lab.panes.side == Some(Pane::Printed) && lab.panes.printed == view.name,
        description: vec![UiText::plain(format!("complete.show-{}", view.name))],
        ..item(UiText::plain(format!("pane.{}", view.name)), Action::TogglePrintedView(view.name))
    }
}

/// The same cluster again, other clusters, and the prepared situations. The first eight items have the same digits in
/// every lab, so one that is not possible here stays in its place.
pub fn new_runs(lab: &Lab) -> Vec<MenuItem> {
    let nodes = lab.facts.config.nodes;
    let other_size = if nodes == 5 { "three" } else { "five" };
    let mut items: Vec<MenuItem> =
        ["start-over", other_size].iter().filter_map(|name| by_name(lab, name)).collect();

    let switch = UiText::plain("menu.switch").with("kind", format!("protocol.{}", other_protocol(lab)));
    items.extend(by_name(lab, "protocol").map(|item| MenuItem { label: switch, ..item }));
    items.extend(by_name(lab, "logs"));
    items.extend(situations::offered(lab.facts.profile.name).map(|situation| situation_item(lab, situation)));
    if nodes != 3 && nodes != 5 {
        items.extend(by_name(lab, "three"));
    }
    items
}

/// The protocol that the menu for a new run names, and that the list of protocols opens at.
pub fn other_protocol(lab: &Lab) -> &'static str {
    let mut names = PROTOCOLS.iter().map(|entry| entry.profile.name);
    names.find(|name| *name != lab.facts.profile.name).unwrap_or(lab.facts.profile.name)
}

pub fn situation_item(lab: &Lab, situation: &'static Situation) -> MenuItem {
    let place = match situation.protocol() {
        other if other != lab.facts.profile.name && situation.is_classic => {
            format!("menu.switches-to-{other}")
        }
        protocol => format!("protocol.{protocol}"),
    };
    let label = UiText::plain(format!("situation.{}", situation.name)).with("kind", place);
    let description = vec![UiText::plain(format!("situation.{}-about", situation.name))];
    MenuItem { description, ..item(label, Action::Situation(situation)) }
}

fn by_name(lab: &Lab, name: &str) -> Option<MenuItem> {
    keys::by_name(name).map(|row| row_item(lab, row))
}

/// One item per protocol. Each starts a new run.
pub fn protocols() -> Vec<MenuItem> {
    let entry_item = |entry: &ProtocolEntry| {
        let label = UiText::plain(format!("protocol.{}", entry.profile.name));
        let about = UiText::plain(format!("home.about-{}", entry.profile.name));
        let line = ClusterCommand { protocol: Some((entry.profile.name.into(), 1)), pairs: Vec::new() };
        MenuItem { description: vec![about], ..item(label, Action::Run(ScriptCommand::Cluster(line))) }
    };
    PROTOCOLS.iter().map(entry_item).collect()
}

/// The nodes that the selected node may name as leader when its timer fires. Only an injected bug offers this
/// choice.
pub fn leaders(lab: &Lab) -> Vec<MenuItem> {
    let node = lab.facts.node(lab.node);
    let Some((timer, _)) = node.and_then(|node| node.timers.first()) else { return Vec::new() };
    let fire = |named| {
        let line = ScriptCommand::Event(Event::Fire(lab.node, timer, Some(named)));
        item(literal(line.to_string()), Action::Run(line))
    };
    lab.session.present().choices(timer).iter().map(fire).collect()
}

/// Runs to compare with this one: its other branches, and the same commands with no bug, another bug or
/// another protocol.
pub fn comparisons(lab: &Lab) -> Vec<MenuItem> {
    let broken = &lab.facts.broken;
    let profile = lab.facts.profile;
    let history = lab.session.history();
    let beside = lab.session.twin().map(Comparison::other);
    let mut found = Vec::new();
    let mut put = |other: OtherRun, label: UiText, about: UiText| {
        let on = beside == Some(&other);
        found.push(MenuItem {
            checked: on,
            description: vec![about],
            ..item(label, Action::Compare(Some(other)))
        });
    };
    let here = history.branch_index();
    for (index, branch) in history.branches().iter().enumerate().filter(|(index, _)| *index != here) {
        let fork = history.fork(here, index);
        let label = UiText::plain("menu.branch").with("name", branch.name.clone());
        let about = UiText::plain("menu.branch-about").with("fork", fork).with("tip", branch.tip);
        let count = history.depth(branch.tip) - history.depth(fork);
        put(OtherRun::Branch(index), label, about.with("count", count));
    }
    if !(broken.is_empty() && lab.session.setup().broken.is_empty()) {
        let [right, about] = ["compare.rules-right", "menu.right-about"].map(UiText::plain);
        put(OtherRun::exactly(&[], profile), right, about);
    }
    for bug in profile.bugs().filter(|bug| broken != &[*bug]) {
        let label = UiText::plain("compare.value").with("value", String::from(bug.name));
        let about = UiText::plain(format!("bug.{}.about", bug.name));
        put(OtherRun::exactly(&[bug], profile), label, about);
    }
    for entry in PROTOCOLS.iter().filter(|entry| entry.profile.name != profile.name) {
        let mut setup = Setup::new(entry);
        setup.config.nodes = lab.facts.config.nodes;
        setup.config.seed = lab.facts.config.seed;
        let label = UiText::plain(format!("protocol.{}", entry.profile.name));
        put(OtherRun::Cluster(Box::new(setup)), label, UiText::plain("menu.protocol-about"));
    }
    let [alone, about] = ["menu.alone", "menu.alone-about"].map(UiText::plain);
    found.extend(beside.map(|_| MenuItem { description: vec![about], ..item(alone, Action::Compare(None)) }));
    found
}
