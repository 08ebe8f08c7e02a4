//! The items of the smaller menus: views, new runs, protocols and leaders.
//!
//! Each public function returns the items of one menu. Labels and descriptions are keys of the message catalog. Some
//! items reuse a row of the table of [`keys`]. A *situation* is a prepared run, such as a split vote.

use super::{DIGITS, MenuItem, item, options};
use crate::catalog::{PROTOCOLS, ProtocolEntry, Setup};
use crate::model::config::ACCEPTOR_COUNT;
use crate::model::{Event, MAX_NODES, NodeId, UiText};
use crate::session::show::{PrintedView, history_views};
use crate::session::situations::{self, Situation};
use crate::sim::script::{ClusterCommand, ScriptCommand};
use crate::tui::action::LabCommand;
use crate::tui::lab::Lab;
use crate::tui::lab::keys::{self, ActionRow, LabAction};
use crate::tui::lab::panes::{Pane, Panes, pages};
use crate::tui::lab::run::LabRun;

/// The column of an argument in a command that was never typed. Only error messages use it.
const NO_COLUMN: usize = 1;
/// The index of the digit of the first situation in the menu for a new run.
const FIRST_SITUATION: usize = 4;

/// A label that is the same in every language.
pub fn untranslated_label(text: impl Into<String>) -> UiText {
    UiText::plain("menu.name").with("name", text.into())
}

/// The item for a row of the table of actions. It is disabled if the action is impossible now.
pub fn item_for_action_row(lab: &Lab, row: &ActionRow) -> MenuItem {
    let command = row.command(lab);
    let disabled = command.is_err();
    let command = command.unwrap_or_else(|why| LabCommand::Refuse(why).into());
    let about = UiText::plain(row.action.help_key());
    MenuItem { disabled, ..item(keys::action_label(lab, row.action), command).described(about) }
}

/// The panes and diagrams that can be opened. Those that are open are checked.
pub fn views(lab: &Lab) -> Vec<MenuItem> {
    let panes = &lab.panes;
    let about_timeline = match history_views(lab.run.facts().profile).count() {
        0 => "menu.timeline-alone",
        1 => "menu.timeline-with-leaders",
        _ => "menu.timeline-about",
    };
    let timeline =
        item(UiText::plain(Pane::Timeline.title_key()), LabCommand::ToggleHistory).described(about_timeline);

    // Whichever page is open, the item closes it.
    let open_page = panes.side_pane().filter(|side| pages::GUARANTEE_PAGES.contains(side));
    let guarantees =
        pane_item(panes, open_page.unwrap_or(Pane::Guarantees)).described("menu.guarantees-about");

    let mut items = Vec::new();
    items.extend(
        action_item(lab, LabAction::Sequence).map(|item| MenuItem { checked: panes.has_sequence, ..item }),
    );
    items.push(pane_item(panes, Pane::Algorithm));
    items.push(MenuItem { checked: panes.has_timeline, ..timeline });
    items.push(MenuItem { label: UiText::plain(Pane::Guarantees.title_key()), ..guarantees });
    items.push(pane_item(panes, Pane::Clients));
    items.extend(action_item(lab, LabAction::Compare).map(|item| MenuItem {
        checked: lab.run.session().twin().is_some(),
        label: "pane.beside".into(),
        ..item
    }));
    items.extend(action_item(lab, LabAction::Map).map(|item| MenuItem {
        checked: panes.has_map,
        label: "pane.map".into(),
        ..item
    }));
    items
}

fn pane_item(panes: &Panes, pane: Pane) -> MenuItem {
    MenuItem {
        checked: panes.side_pane() == Some(pane),
        description: vec![UiText::plain(format!("help.{}", pane.name()))],
        ..item(UiText::plain(pane.title_key()), LabCommand::TogglePane(pane))
    }
}

pub fn printed_view_item(panes: &Panes, view: &PrintedView) -> MenuItem {
    MenuItem {
        checked: panes.side_pane() == Some(Pane::Printed) && panes.printed_view == view.name,
        description: vec![UiText::plain(format!("complete.show-{}", view.name))],
        ..item(UiText::plain(format!("pane.{}", view.name)), LabCommand::TogglePrintedView(view.name))
    }
}

/// The same cluster again, other clusters, and the prepared situations. A digit means the same in every lab.
pub fn new_runs(lab: &Lab) -> Vec<MenuItem> {
    let mut items: Vec<MenuItem> = [LabAction::StartOver, LabAction::Size]
        .into_iter()
        .filter_map(|action| action_item(lab, action))
        .collect();

    let switch = UiText::plain("menu.switch")
        .with("kind", UiText::plain(format!("protocol.{}", other_protocol(&lab.run))));
    items.extend(action_item(lab, LabAction::Protocol).map(|item| MenuItem { label: switch, ..item }));
    items.extend(action_item(lab, LabAction::EditLogs));
    for (situation, &key) in
        situations::offered_in(lab.run.facts().profile.name).zip(&DIGITS[FIRST_SITUATION..])
    {
        items.push(MenuItem { key, ..situation_item(&lab.run, situation) });
    }
    items.extend(action_item(lab, LabAction::BothProtocols).map(|item| MenuItem { key: "v", ..item }));
    items.extend(action_item(lab, LabAction::ChooseOptions).map(|item| MenuItem { key: "0", ..item }));
    items
}

/// The options of the protocol. The other form of Paxos comes first, in words.
pub fn options(run: &LabRun) -> Vec<MenuItem> {
    let same_form = options::label(&ACCEPTOR_COUNT, ACCEPTOR_COUNT.default_value);
    let others = options::items(run).into_iter().filter(|item| item.label != same_form);
    other_roles_item(run).into_iter().chain(others).collect()
}

/// One item for each number of nodes, so that the number is its key. Each starts a new run.
pub fn cluster_sizes(run: &LabRun) -> Vec<MenuItem> {
    (1..=usize::from(MAX_NODES)).map(|nodes| size_item(run, nodes)).collect()
}

/// With separate roles, the number of proposers stays the same as long as that leaves an acceptor.
fn size_item(run: &LabRun, nodes: usize) -> MenuItem {
    let config = &run.facts().config;
    let label = UiText::plain("menu.size").with("count", nodes);
    if !config.has_separate_roles() {
        return item(label, new_cluster(None, nodes, None));
    }
    if nodes == 1 {
        return item(label, new_cluster(None, nodes, Some(ACCEPTOR_COUNT.default_value)));
    }

    let acceptors = nodes.saturating_sub(config.proposers().len()).max(1);
    let label = UiText::plain("menu.size-with-acceptors").with("count", nodes).with("acceptors", acceptors);
    item(label, new_cluster(None, nodes, Some(&acceptors.to_string())))
}

/// In Paxos, the item that separates proposers from acceptors, or combines them again.
fn other_roles_item(run: &LabRun) -> Option<MenuItem> {
    if !run.facts().config.has_separate_roles() {
        let action = separate_roles(run.session().setup().clone(), None)?;
        return Some(
            item(UiText::plain("menu.separate-roles"), action).described("menu.separate-roles-about"),
        );
    }
    let action = new_cluster(None, run.facts().nodes.len(), Some(ACCEPTOR_COUNT.default_value));
    Some(item(UiText::plain("menu.combined-roles"), action).described("menu.combined-roles-about"))
}

/// Starts a textbook's cluster, if the setup's protocol has one.
fn separate_roles(mut setup: Setup, protocol: Option<&str>) -> Option<LabCommand> {
    if !setup.separate_roles() {
        return None;
    }
    Some(new_cluster(protocol, setup.config.nodes.into(), Some(&ACCEPTOR_COUNT.get(&setup.config))))
}

/// Runs a `cluster` command. Without a protocol, it keeps the other settings.
fn new_cluster(protocol: Option<&str>, nodes: usize, acceptors: Option<&str>) -> LabCommand {
    let mut settings = vec![("nodes".into(), nodes.to_string(), NO_COLUMN)];
    settings.extend(
        acceptors.map(|value| ("option".into(), format!("{}={value}", ACCEPTOR_COUNT.name), NO_COLUMN)),
    );
    let protocol = protocol.map(|name| (name.into(), NO_COLUMN));
    LabCommand::Run(ScriptCommand::Cluster(ClusterCommand { protocol, settings }))
}

/// The protocol that the menu for a new run names, and that the list of protocols opens at.
pub fn other_protocol(run: &LabRun) -> &'static str {
    let mut names = PROTOCOLS.iter().map(|entry| entry.profile.name);
    names.find(|name| *name != run.facts().profile.name).unwrap_or(run.facts().profile.name)
}

/// The item that opens a prepared situation. A classic one of another protocol says that it switches the protocol.
pub fn situation_item(run: &LabRun, situation: &'static Situation) -> MenuItem {
    let protocol_key = match situation.protocol() {
        other if other != run.facts().profile.name && situation.is_offered_in_all_labs => {
            format!("menu.switches-to-{other}")
        }
        protocol => format!("protocol.{protocol}"),
    };
    let label =
        UiText::plain(format!("situation.{}", situation.name)).with("kind", UiText::plain(protocol_key));
    let description = vec![UiText::plain(format!("situation.{}-about", situation.name))];
    MenuItem {
        description,
        ..item(label, LabCommand::OpenSituation(situation.for_cluster(&run.facts().config)))
    }
}

/// The item for an action, if the protocol has it.
pub fn action_item(lab: &Lab, action: LabAction) -> Option<MenuItem> {
    let row = action.row();
    row.exists_in_protocol(lab.run.facts().profile).then(|| item_for_action_row(lab, row))
}

/// One item per protocol. Each starts a new run, and Paxos has the same form as on the home screen.
pub fn protocols() -> Vec<MenuItem> {
    PROTOCOLS.iter().map(protocol_item).collect()
}

fn protocol_item(entry: &'static ProtocolEntry) -> MenuItem {
    let name = entry.profile.name;
    let command = ClusterCommand { protocol: Some((name.into(), NO_COLUMN)), settings: Vec::new() };
    let action = separate_roles(Setup::new(entry), Some(name))
        .unwrap_or(LabCommand::Run(ScriptCommand::Cluster(command)));
    item(UiText::plain(format!("protocol.{name}")), action)
        .described(UiText::plain(format!("home.about-{name}")))
}

/// The nodes that the selected node may name as leader when its timer fires. Only an injected bug offers this
/// choice.
pub fn leader_choices(run: &LabRun, selected: NodeId) -> Vec<MenuItem> {
    let node = run.facts().node(selected);
    let Some((timer, _)) = node.and_then(|node| node.timers.first()) else { return Vec::new() };

    let mut items = Vec::new();
    for leader in run.session().cluster().timeout_choices(timer).iter() {
        let command = ScriptCommand::Event(Event::Timeout(selected, timer, Some(leader)));
        items.push(item(untranslated_label(command.to_string()), LabCommand::Run(command)));
    }
    items
}
