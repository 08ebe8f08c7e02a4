//! The items of each menu.

use super::{DIGITS, MenuItem, item, network};
use crate::catalog::{PROTOCOLS, ProtocolEntry, Setup};
use crate::model::{Event, InjectedBug, UiText};
use crate::session::complete::{self, Suggestion};
use crate::session::show::{PrintedView, VIEWS};
use crate::session::situations::Situation;
use crate::session::{Comparison, OtherRun, situations};
use crate::sim::parse;
use crate::sim::script::{ClusterCommand, ScriptCommand};
use crate::tui::state::action::{Action, MenuKind, UiCommand};
use crate::tui::state::keys::{self, KeyAction, ROWS};
use crate::tui::state::lab::Lab;
use crate::tui::state::pane::{Pane, Target};
use crate::tui::terminal::IN_BROWSER;
use crate::why::{NonEvent, Past, Subject, suggestions};

/// In runs longer than this, the menu does not filter out questions about events that did happen.
const MAX_CHECKED_STEPS: usize = 2_000;

pub fn items(kind: MenuKind, lab: &Lab) -> Vec<MenuItem> {
    match kind {
        MenuKind::Palette => palette_items(lab),
        MenuKind::View => views(lab),
        MenuKind::NewRun => new_runs(lab),
        MenuKind::Network => network::items(lab),
        MenuKind::FindBug => lab.facts.profile.bugs().map(|bug| bug_item(bug, lab)).collect(),
        MenuKind::LineBugs => {
            lab.listing().bugs_of_selected_line().into_iter().map(|bug| bug_item(bug, lab)).collect()
        }
        MenuKind::Leader => leaders(lab),
        MenuKind::Compare => comparisons(lab),
        MenuKind::Why => questions(lab),
        MenuKind::Protocol => protocols(),
    }
}

/// A label that is the same in every language.
fn literal(text: impl Into<String>) -> UiText {
    UiText::plain("menu.name").with("name", text.into())
}

/// The item for a row of the table of actions. It is disabled if the action is impossible now.
fn row_item(lab: &Lab, row: &KeyAction) -> MenuItem {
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

/// Every lab action and script command, including those that are currently disabled.
fn palette_items(lab: &Lab) -> Vec<MenuItem> {
    let mut items: Vec<MenuItem> = Vec::new();
    for row in ROWS.iter().filter(|row| !["palette", "node", "close"].contains(&row.name)) {
        // Of the rows that share a key, only the one that the key stands for now is listed.
        let meant = row.label().and_then(|label| keys::resolve(lab, keys::key(label).0));
        if meant.is_none_or(|(name, _)| name == row.name) {
            items.push(MenuItem { key: row.label().unwrap_or_default(), ..row_item(lab, row) });
        }
    }
    for (node, key) in lab.facts.nodes.iter().zip(DIGITS) {
        let point = Action::Select(lab.panes.focus, Some(Target::Node(node.id)));
        let label = UiText::plain("palette.node").with("node", node.id);
        items.push(MenuItem { key, description: vec!["help.node".into()], ..item(label, point) });
    }
    items.retain(|item| !(IN_BROWSER && item.command == UiCommand::Quit));

    let lines = complete::lines(&lab.session).into_iter().filter(|choice| is_allowed(lab, choice));
    items.extend(lines.map(command_item));
    items
}

/// Whether the open lesson allows a command.
fn is_allowed(lab: &Lab, choice: &Suggestion) -> bool {
    // Complete an unfinished command with a number so that it parses.
    let whole = format!("{}{}", choice.text, if choice.more { " 1" } else { "" });
    let line = parse::parse(&whole, &lab.session.grammar()).ok().flatten();
    line.is_none_or(|line| lab.forbidden(&line).is_none())
}

fn command_item(choice: Suggestion) -> MenuItem {
    let (more, action) = match choice.more {
        true => (" …", Action::Prompt(":".into(), format!("{} ", choice.text))),
        false => ("", Action::RunText(choice.text.clone())),
    };
    MenuItem {
        key: ":",
        description: vec![choice.about],
        ..item(literal(format!("{}{more}", choice.text)), action)
    }
}

fn views(lab: &Lab) -> Vec<MenuItem> {
    let entry_item = |pane: Pane| {
        let on = lab.panes.side == Some(pane);
        let about = vec![UiText::plain(pane.title().replace("pane.", "help."))];
        let action =
            if pane == Pane::Beside { Action::Menu(MenuKind::Compare) } else { Action::TogglePane(pane) };
        MenuItem { checked: on, description: about, ..item(UiText::plain(pane.title()), action) }
    };
    let printed = |view: &PrintedView| {
        let on = lab.panes.side == Some(Pane::Printed) && lab.panes.printed == view.name;
        let about = vec![UiText::plain(format!("complete.show-{}", view.name))];
        MenuItem {
            checked: on,
            description: about,
            ..item(UiText::plain(format!("pane.{}", view.name)), Action::TogglePrintedView(view.name))
        }
    };
    let first = [Pane::Algorithm];
    let timeline = by_name(lab, "time-line").map(|item| MenuItem { checked: lab.panes.timeline, ..item });
    let mut others: Vec<Pane> =
        Pane::ALL.into_iter().filter(|it| it.is_side_pane() && !first.contains(it)).collect();
    others.sort_by_key(|pane| (*pane != Pane::Outlook, *pane == Pane::Map));
    let printed = VIEWS.iter().filter(|view| view.in_lab).map(printed);
    let sequence = by_name(lab, "sequence").map(|item| MenuItem { checked: lab.panes.sequence, ..item });
    let first = sequence.into_iter().chain(first.map(entry_item)).chain(timeline);
    first.chain(others.into_iter().map(entry_item)).chain(printed).collect()
}

/// The same cluster again, other clusters, and the prepared situations. The first eight items have the same digits in
/// every lab, so one that is not possible here stays in its place.
fn new_runs(lab: &Lab) -> Vec<MenuItem> {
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

fn situation_item(lab: &Lab, situation: &'static Situation) -> MenuItem {
    let place = match situation.protocol() {
        own if own == lab.facts.profile.name => format!("protocol.{own}"),
        other => format!("menu.switches-to-{other}"),
    };
    let label = UiText::plain(format!("situation.{}", situation.name)).with("kind", place);
    let description = vec![UiText::plain(format!("situation.{}-about", situation.name))];
    MenuItem { description, ..item(label, Action::Situation(situation)) }
}

fn by_name(lab: &Lab, name: &str) -> Option<MenuItem> {
    keys::by_name(name).map(|row| row_item(lab, row))
}

/// One item per protocol. Each starts a new run.
fn protocols() -> Vec<MenuItem> {
    let entry_item = |entry: &ProtocolEntry| {
        let label = UiText::plain(format!("protocol.{}", entry.profile.name));
        let about = UiText::plain(format!("home.about-{}", entry.profile.name));
        let line = ClusterCommand { protocol: Some((entry.profile.name.into(), 1)), pairs: Vec::new() };
        MenuItem { description: vec![about], ..item(label, Action::Run(ScriptCommand::Cluster(line))) }
    };
    PROTOCOLS.iter().map(entry_item).collect()
}

/// An item that toggles an injected bug and lists the real systems that had it.
fn bug_item(bug: &'static InjectedBug, lab: &Lab) -> MenuItem {
    let on = lab.facts.broken.contains(&bug);
    let event = if on { Event::Mend(bug) } else { Event::Break(bug) };
    let mut about = vec![UiText::plain(format!("bug.{}.about", bug.name))];
    let seen = || UiText::plain("menu.seen-in").with("sources", bug.sources.join("; "));
    about.extend((!bug.sources.is_empty()).then(seen));
    let title = format!("bug.{}.title", bug.name);
    let label = UiText::plain("algorithm.bug").with("kind", title).with("name", String::from(bug.name));
    MenuItem { checked: on, description: about, ..item(label, Action::Run(event.into())) }
}

/// The nodes that the selected node may name as leader when its timer fires. Only an injected bug offers this
/// choice.
fn leaders(lab: &Lab) -> Vec<MenuItem> {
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
fn comparisons(lab: &Lab) -> Vec<MenuItem> {
    let (broken, profile, history) = (&lab.facts.broken, lab.facts.profile, lab.session.history());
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
        (setup.config.nodes, setup.config.seed) = (lab.facts.config.nodes, lab.facts.config.seed);
        let label = UiText::plain(format!("protocol.{}", entry.profile.name));
        put(OtherRun::Cluster(Box::new(setup)), label, UiText::plain("menu.protocol-about"));
    }
    let [alone, about] = ["menu.alone", "menu.alone-about"].map(UiText::plain);
    found.extend(beside.map(|_| MenuItem { description: vec![about], ..item(alone, Action::Compare(None)) }));
    found
}

/// The questions, the most relevant first: violations, a recent log repair, what is stuck, what was achieved, and
/// then the details.
fn questions(lab: &Lab) -> Vec<MenuItem> {
    let (facts, history) = (&lab.facts, lab.session.history());
    let mut stuck = suggestions::suggested_questions(facts, history);
    let mut others = suggestions::other_non_events(facts, lab.node);
    others.retain(|(text, _)| stuck.iter().all(|(suggested, _)| suggested != text));
    // Questions about something that did happen are left out. In a long run, the check would take too long.
    let mut past = Past::new(history);
    let mut has_happened = |question: &NonEvent| {
        let answer = question.answer(&mut past, facts);
        answer.says.first().is_some_and(|text| text.key.contains(".did-"))
    };
    for questions in [&mut stuck, &mut others].into_iter().filter(|_| history.len() < MAX_CHECKED_STEPS) {
        questions.retain(|(_, parts)| !parts.iter().any(&mut has_happened));
    }
    let why = |(subject, text): (Subject, UiText)| item(text.clone(), Action::Why(subject, text));
    let why_not =
        |(text, parts): (UiText, Vec<NonEvent>)| item(text.clone(), Action::SuggestedQuestion(text, parts));
    let message = lab.selected_message().map(|flight| &*flight.letter);
    let mut items: Vec<MenuItem> = suggestions::violations(facts).into_iter().map(why).collect();
    let (new_repairs, old_repairs) = suggestions::repairs(&mut past, facts);
    items.extend(new_repairs.into_iter().map(why));
    items.extend(stuck.into_iter().map(why_not));
    items.extend(suggestions::results(facts, history).into_iter().chain(old_repairs).map(why));
    items.extend(others.into_iter().map(why_not));
    for detail in suggestions::details(facts, lab.node, message).into_iter().map(why) {
        if items.iter().all(|item| item.label != detail.label) {
            items.push(detail);
        }
    }
    items
}
