//! The table of lab actions: each action's name, its key, and what it currently does. The footer, the help,
//! the palette and key handling all read it.

use super::action::{Action, CodeChoice, MenuKind};
use super::lab::Lab;
use super::pane::{Pane, Target};
use crate::lesson::markup::KEYS;
use crate::model::{AdminCommand, Event, NodeId, UiText};
use crate::search::outlook::ProspectStatus;
use crate::sim::script::resolve::on_message;
use crate::sim::script::{ClusterCommand, MemberChange, ScriptCommand, Verb};
use crate::tui::terminal::{KeyCode, KeyEvent, KeyModifiers};
use std::sync::OnceLock;

mod footer;

pub use footer::{footer_keys, optional_keys, required_keys};

/// A key and its label.
pub type Key = (KeyEvent, &'static str);

/// Finds a key by its label. `1-9` and the arrows are one key each.
pub fn key(label: &'static str) -> Key {
    let code = match label {
        "space" => KeyCode::Char(' '),
        "enter" => KeyCode::Enter,
        "tab" => KeyCode::Tab,
        "esc" => KeyCode::Esc,
        "pgup" => KeyCode::PageUp,
        "pgdn" => KeyCode::PageDown,
        "←" => KeyCode::Left,
        "→" => KeyCode::Right,
        "↑" => KeyCode::Up,
        "↓" | "↑↓" | "←↑↓→" => KeyCode::Down,
        "shift-←" => return (KeyEvent::new(KeyCode::Left, KeyModifiers::SHIFT), label),
        "ctrl-p" => return (KeyEvent::new(KeyCode::Char('p'), KeyModifiers::CONTROL), label),
        text => KeyCode::Char(text.chars().next().unwrap_or(' ')),
    };
    (code.into(), label)
}

/// A lab action. Its label is the catalog entry `keys.<name>` and its description is `help.<name>`.
#[derive(Debug)]
pub struct KeyAction {
    /// The name of its key in [`KEYS`]. An action without a key appears only in the palette.
    pub name: &'static str,
    pub verb: &'static str, // its script verb, if lessons offer it too
    pub action: fn(&Lab) -> Result<Action, UiText>,
}

const fn row(name: &'static str, action: fn(&Lab) -> Result<Action, UiText>) -> KeyAction {
    KeyAction { name, verb: "", action }
}

const fn lesson_row(
    name: &'static str,
    verb: &'static str,
    action: fn(&Lab) -> Result<Action, UiText>,
) -> KeyAction {
    KeyAction { name, verb, action }
}

impl KeyAction {
    pub fn label(&self) -> Option<&'static str> {
        // What `enter` does depends on the focus.
        let name = if ENTER.contains(&self.name) { "enter" } else { self.name };
        let known = KEYS.iter().chain(LAB_KEYS).find(|(known, _)| *known == name);
        known.map(|(_, label)| label.strip_prefix("tab ").unwrap_or(label))
    }
}

/// The keys that lessons never name.
const LAB_KEYS: &[(&str, &str)] = &[
    ("phase", "→"),
    ("phase-back", "shift-←"),
    ("new-run", "N"),
    ("faster", "+"),
    ("slower", "-"),
    ("sequence", "s"),
    ("algorithm", "a"),
    ("watch", "g"),
    ("find-bug", "/"),
];

/// The actions of `enter` in panes other than the message list.
const ENTER: [&str; 4] = ["play-found", "change-line", "walk", "go-there"];

pub fn lesson_actions() -> impl Iterator<Item = &'static KeyAction> {
    ROWS.iter().filter(|row| !row.verb.is_empty())
}

/// All actions, the most common first. If several share a key, the first enabled one wins.
pub static ROWS: &[KeyAction] = &[
    row("play-found", |lab| match &lab.search_task {
        Some(task) => allowed(task.has_found(), Action::PlayFound, "notice.no-prospect"),
        None if lab.panes.focus == Pane::Verdicts => watch(lab),
        None => {
            require_focus(lab, Pane::Outlook)?;
            let status = lab.prospect().zip(lab.outlook()).map(|(index, known)| known.standings[index]);
            allowed(
                matches!(status, Some(ProspectStatus::Can(_)))
                    || lab.selected_finding().is_some_and(|(_, it)| it.has_run()),
                Action::PlayProspect,
                "notice.no-prospect",
            )
        }
    }),
    row("change-line", |lab| {
        require_focus(lab, Pane::Algorithm)?;
        lab.listing().selected_action().map(|(_, action)| action)
    }),
    row("walk", |lab| {
        require_focus(lab, Pane::Now)?;
        allowed(lab.explanation.selected.is_some(), Action::FollowLink, "notice.here")
    }),
    row("go-there", |lab| {
        let present = lab.session.history().cursor();
        let there = match lab.panes.focus {
            Pane::Next => lab.selected_step().ok_or_else(|| UiText::plain("notice.no-message"))?,
            Pane::Now => lab.explanation.explained.moment.unwrap_or(present),
            _ => return Err(UiText::plain("notice.no-message")),
        };
        allowed(there != present, Action::Run(ScriptCommand::Goto(there as u64)), "notice.here")
    }),
    row("enter", deliver),
    row("step", |lab| {
        if let Some(selected) = lab.selected_event {
            return trigger(lab, selected);
        }
        let known = lab.session.history().has_future();
        let line = if known { ScriptCommand::Forward(1) } else { ScriptCommand::Step(1) };
        let due = known || lab.session.present().next().is_some();
        // Only delayed messages may be left.
        let delayed = lab
            .facts
            .messages
            .iter()
            .find(|flight| flight.held && lab.facts.arrives(flight.letter.from(), flight.letter.to()));
        match (delayed, lab.ready_event()) {
            _ if due => run(lab, line),
            (Some(flight), _) => trigger(lab, Target::Message(flight.letter.id())),
            (None, Some(event)) => run(lab, event),
            (None, None) => Err(UiText::plain("refusal.nothing-due")),
        }
    }),
    row("phase", |lab| if_scheduled(lab, Action::NextPhase)),
    row("change", |lab| if_scheduled(lab, Action::RunToChange)),
    row("why", |lab| {
        Ok(if lab.selected_step().is_some() { Action::Explain } else { Action::Menu(MenuKind::Why) })
    }),
    row("view", |_| Ok(Action::Menu(MenuKind::View))),
    row("new-run", |lab| run(lab, ScriptCommand::Reset).map(|_| Action::Menu(MenuKind::NewRun))),
    row("start-over", |lab| run(lab, ScriptCommand::Reset)),
    row("three", |lab| resize_cluster(lab, "3")),
    row("five", |lab| resize_cluster(lab, "5")),
    row("protocol", |lab| resize_cluster(lab, "3").map(|_| Action::Menu(MenuKind::Protocol))),
    row("logs", |lab| {
        // Logs can only be given in protocols with one log per node.
        let has_log = lab.facts.profile.node_facts().any(|field| field.name == "log");
        run(lab, ScriptCommand::Reset)?;
        allowed(has_log, Action::Logs, "notice.no-logs")
    }),
    row("add", |lab| {
        lab.session.members()?;
        let next = NodeId::new(lab.facts.config.nodes + 1).ok_or_else(|| UiText::plain("refusal.no-more"))?;
        run(lab, ScriptCommand::Add(next))
    }),
    row("promote", |lab| change_members(lab, false, MemberChange::Promote(lab.node))),
    row("remove", |lab| change_members(lab, true, MemberChange::Remove(lab.node))),
    row("time-line", |_| Ok(Action::ToggleTimeline)),
    lesson_row("drop", "drop", |lab| on_selected_message(lab, Verb::Drop)),
    lesson_row("crash", "crash", |lab| run_if_up(lab, Event::Crash(lab.node))),
    lesson_row("restart", "restart", |lab| match lab.facts.node(lab.node) {
        Some(node) if node.up && !node.paused => Err(UiText::plain("refusal.up").with("node", node.id)),
        _ => run(lab, Event::Restart(lab.node)),
    }),
    lesson_row("request", "request", |lab| {
        run_if_up(lab, Event::Request(lab.node, lab.next_value().as_str().into()))?;
        Ok(Action::Prompt(format!("request {} ", lab.node), lab.next_value()))
    }),
    lesson_row("time-out", "fire", time_out),
    row("back", |lab| if_past(lab, Action::Run(ScriptCommand::Back(1)))),
    row("phase-back", |lab| if_past(lab, Action::PreviousPhase)),
    row("undo", |lab| if_past(lab, Action::Undo)),
    row("down", |_| Ok(Action::MoveSelection(1))),
    row("up", |_| Ok(Action::MoveSelection(-1))),
    lesson_row("links", "cut", |_| Ok(Action::Menu(MenuKind::Network))),
    row("algorithm", |_| Ok(Action::TogglePane(Pane::Algorithm))),
    row("break", |_| Ok(Action::Code(CodeChoice::NextChangeable))),
    row("watch", watch),
    row("find-bug", |lab| {
        require_focus(lab, Pane::Algorithm)?;
        let has_bugs = lab.facts.profile.bugs().next().is_some();
        allowed(has_bugs, Action::Menu(MenuKind::FindBug), "algorithm.no-bugs")
    }),
    row("search", |_| Ok(Action::Prompt("/".into(), String::new()))),
    row("line", |_| Ok(Action::Prompt(":".into(), String::new()))),
    row("play", |lab| if_scheduled(lab, Action::Play)),
    row("faster", |lab| if_scheduled(lab, Action::Speed(1))),
    row("slower", |lab| if_scheduled(lab, Action::Speed(-1))),
    row("next-pane", |_| Ok(Action::NextPane)),
    row("palette", |_| Ok(Action::Menu(MenuKind::Palette))),
    row("hold", |lab| {
        let held = lab.selected_message().is_some_and(|flight| flight.held);
        on_selected_message(lab, if held { Verb::Release } else { Verb::Hold })
    }),
    row("duplicate", |lab| on_selected_message(lab, Verb::Duplicate)),
    row("compact", |lab| run_admin_command(lab, lab.node, AdminCommand::Compact)),
    row("transfer", |lab| {
        let leader = lab.facts.newest_leader().map_or(lab.node, |leader| leader.id);
        run_admin_command(lab, leader, AdminCommand::Transfer(lab.node))
    }),
    row("map", |_| Ok(Action::TogglePane(Pane::Map))),
    row("sequence", |_| Ok(Action::ToggleSequence)),
    row("outlook", |_| Ok(Action::TogglePane(Pane::Outlook))),
    row("verdicts", |lab| lab.check_verdicts_apply().map(|()| Action::TogglePane(Pane::Verdicts))),
    row("clients", |_| Ok(Action::TogglePane(Pane::Clients))),
    row("guarantees", |_| Ok(Action::TogglePane(Pane::Guarantees))),
    row("beside", |_| Ok(Action::Menu(MenuKind::Compare))),
    row("zoom", |lab| allowed(lab.panes.side.is_some(), Action::Zoom, "notice.close-first")),
    row("first", |_| Ok(Action::Run(ScriptCommand::Goto(0)))),
    row("newest", |lab| Ok(Action::Run(ScriptCommand::Switch(lab.branch())))),
    row("copy", |_| Ok(Action::Copy)),
];

/// Resolves a key to an action name and either the action or the reason why it is disabled.
pub fn resolve(lab: &Lab, key: KeyEvent) -> Option<(&'static str, Result<Action, UiText>)> {
    if let KeyCode::Char(digit @ '1'..='9') = key.code {
        return Some(("node", select_node(lab, digit as u8 - b'0')));
    }
    let own = bound_rows().iter().filter(|((known, _), _)| *known == key);
    let mut candidates = own.map(|(_, row)| (row.name, (row.action)(lab))).peekable();
    // If none is possible, the last one gives the reason.
    while let Some(candidate) = candidates.next() {
        if candidate.1.is_ok() || candidates.peek().is_none() {
            return Some(candidate);
        }
    }
    None
}

/// All keys of the table, each once. Rows with the same key are next to each other.
pub fn all() -> Vec<Key> {
    let mut keys: Vec<Key> = bound_rows().iter().map(|(key, _)| *key).collect();
    keys.dedup_by_key(|(_, label)| *label);
    keys
}

/// The rows that have a key, cached because the footer needs them for every frame.
fn bound_rows() -> &'static [(Key, &'static KeyAction)] {
    static KEYED: OnceLock<Vec<(Key, &'static KeyAction)>> = OnceLock::new();
    KEYED.get_or_init(|| ROWS.iter().filter_map(|row| Some((key(row.label()?), row))).collect())
}

/// Every key once, by purpose: the title of each group, and each key with its description. The lab's help,
/// `synod help keys` and the manual all print this table.
pub const GROUPS: [(&str, &[(&str, &str)]); 6] = [
    (
        "lab.keys-run",
        &[
            ("space", "help.step"),
            ("→", "help.phase"),
            ("←", "help.back"),
            ("shift-←", "help.phase-back"),
            ("n", "help.change"),
            ("p", "help.play"),
            ("+ -", "lab.keys-speed"),
            ("N", "help.new-run"),
            ("esc", "lab.keys-close"),
        ],
    ),
    (
        "lab.keys-understand",
        &[("w", "help.why"), ("s", "help.sequence"), ("a", "help.algorithm"), ("v", "help.view")],
    ),
    (
        "lab.keys-nodes",
        &[
            ("1-9", "help.node"),
            ("k", "help.crash"),
            ("r", "help.restart"),
            ("c", "help.request"),
            ("t", "help.time-out"),
        ],
    ),
    (
        "lab.keys-network",
        &[("↑↓", "lab.keys-select"), ("enter", "lab.keys-enter"), ("d", "help.drop"), ("x", "help.links")],
    ),
    (
        "lab.keys-explore",
        &[("b", "help.break"), ("g", "help.watch"), ("/", "help.search"), ("tab", "help.next-pane")],
    ),
    (
        "lab.keys-program",
        &[
            (":", "help.line"),
            ("ctrl-p", "help.palette"),
            ("L", "help.language"),
            ("F", "help.words"),
            ("?", "help.help"),
            ("q", "help.quit"),
        ],
    ),
];

pub fn action_label(lab: &Lab, name: &'static str) -> UiText {
    let key = match name {
        "drop" => "keys.drop-this".into(),
        "change-line" => {
            lab.listing().selected_action().map_or("keys.change-line", |(label, _)| label).into()
        }
        "time-out" => "keys.time-out-of".into(),
        "up" | "down" => "keys.choose".into(),
        "node" => "footer.select".into(),
        _ => format!("keys.{name}"),
    };
    let message = lab.selected_message().map(|flight| flight.letter.id().to_string());
    UiText::plain(key).with("node", lab.node).with("message", message)
}

fn allowed(possible: bool, action: Action, otherwise: &'static str) -> Result<Action, UiText> {
    if possible { Ok(action) } else { Err(UiText::plain(otherwise)) }
}

fn require_focus(lab: &Lab, pane: Pane) -> Result<(), UiText> {
    if lab.panes.focus == pane { Ok(()) } else { Err(UiText::plain("notice.no-message")) }
}

/// Runs a command, unless the lesson forbids it.
fn run(lab: &Lab, line: impl Into<ScriptCommand>) -> Result<Action, UiText> {
    let line = line.into();
    let forbidden = lab.forbidden(&line);
    forbidden.map_or(Ok(Action::Run(line)), Err)
}

/// Starts a new run with this many nodes.
fn resize_cluster(lab: &Lab, count: &str) -> Result<Action, UiText> {
    run(
        lab,
        ScriptCommand::Cluster(ClusterCommand {
            protocol: None,
            pairs: vec![("nodes".into(), count.into(), 1)],
        }),
    )
}

/// A membership change, if it is possible for the selected node.
fn change_members(lab: &Lab, is_member: bool, change: MemberChange) -> Result<Action, UiText> {
    let members = lab.session.members()?;
    let key = if is_member { "refusal.no-member" } else { "refusal.member" };
    let refusal = || UiText::plain(key).with("node", lab.node).with("members", members);
    let leads = lab.facts.newest_leader().is_some_and(|leader| leader.up);
    let fits = (members.contains(lab.node) == is_member).then_some(()).ok_or_else(refusal);
    fits.and(leads.then_some(()).ok_or_else(|| UiText::plain("refusal.nobody-leads")))?;
    run(lab, ScriptCommand::Members(change))
}

/// Runs an event that requires the selected node to be up.
fn run_if_up(lab: &Lab, event: Event) -> Result<Action, UiText> {
    let is_up = lab.facts.node(lab.node).is_some_and(|node| node.up);
    if is_up { run(lab, event) } else { Err(UiText::plain("refusal.down").with("node", lab.node)) }
}

fn run_admin_command(lab: &Lab, node: NodeId, order: AdminCommand) -> Result<Action, UiText> {
    lab.session.present().check(&Event::Order(node, order))?;
    run(lab, Event::Order(node, order))
}

/// Plays the failing run behind the verdicts that are shown.
fn watch(lab: &Lab) -> Result<Action, UiText> {
    allowed(lab.failing_run().is_some(), Action::Watch, "algorithm.nothing-to-watch")
}

fn if_past(lab: &Lab, action: Action) -> Result<Action, UiText> {
    allowed(lab.session.history().cursor() > 0, action, "notice.first")
}

/// An action driven by the scheduler, which is disabled during the learner's turn.
fn if_scheduled(lab: &Lab, action: Action) -> Result<Action, UiText> {
    if lab.task.is_some() {
        return Err(UiText::plain("lesson.your-turn"));
    }
    Ok(action)
}

/// Delivers the selected message, unless `enter` does something else in the focused pane.
fn deliver(lab: &Lab) -> Result<Action, UiText> {
    match lab.panes.focus {
        Pane::Algorithm => return Err(UiText::plain("algorithm.fixed-line")),
        Pane::Verdicts => return Err(UiText::plain("algorithm.nothing-to-watch")),
        Pane::Now => return Err(UiText::plain("notice.here")),
        _ if lab.selected_step().is_some() => return Err(UiText::plain("notice.here")),
        Pane::Outlook => return Err(UiText::plain("notice.no-prospect")),
        _ => {}
    }
    if let Some(timer @ Target::Timer(..)) = lab.selected_event {
        return trigger(lab, timer);
    }
    let selected = lab.selected_message().ok_or_else(|| UiText::plain("notice.no-message"))?;
    // A message that cannot arrive is skipped; a held one can be released.
    let can = lab.facts.arrives(selected.letter.from(), selected.letter.to());
    let other = || lab.facts.messages.iter().find(|flight| lab.arrives(flight));
    let flight = Some(selected).filter(|_| can).or_else(other);
    trigger(lab, Target::Message(flight.ok_or_else(|| UiText::plain("notice.unreachable"))?.letter.id()))
}

/// Delivers the selected message or fires the selected timer.
fn trigger(lab: &Lab, target: Target) -> Result<Action, UiText> {
    match target {
        Target::Message(id) => drop(run(lab, on_message(Verb::Deliver, id, &lab.facts.messages))?),
        target => drop(run(lab, lab.event(target).ok_or_else(|| UiText::plain("refusal.nothing-due"))?)?),
    }
    Ok(Action::Trigger(target))
}

fn on_selected_message(lab: &Lab, verb: Verb) -> Result<Action, UiText> {
    if lab.selected_step().is_some() {
        return Err(UiText::plain("sequence.select-message"));
    }
    let flight = lab.selected_message().ok_or_else(|| UiText::plain("notice.no-message"))?;
    run(lab, on_message(verb, flight.letter.id(), &lab.facts.messages))
}

/// Fires the timer of the selected node. If an injected bug lets it name a leader, the user chooses first.
fn time_out(lab: &Lab) -> Result<Action, UiText> {
    let node = lab.facts.node(lab.node).filter(|node| node.up);
    let node = node.ok_or_else(|| UiText::plain("refusal.down").with("node", lab.node))?;
    let (timer, _) =
        node.timers.first().ok_or_else(|| UiText::plain("notice.no-timer").with("node", node.id))?;
    if lab.session.present().choices(timer).is_empty() {
        return run(lab, Event::Fire(node.id, timer, None));
    }
    Ok(Action::Menu(MenuKind::Leader))
}

fn select_node(lab: &Lab, number: u8) -> Result<Action, UiText> {
    let node = NodeId::new(number).filter(|node| lab.facts.node(*node).is_some());
    let last = lab.facts.nodes.last().map(|node| node.id);
    let can_be_added = NodeId::new(number).is_some() && lab.session.members().is_ok() && lab.task.is_none();
    let key = if can_be_added { "notice.no-node" } else { "error.node" };
    let wrong = || {
        let next = NodeId::new(lab.facts.config.nodes + 1);
        UiText::plain(key).with("word", format!("n{number}")).with("last", last).with("node", next)
    };
    node.map(|node| Action::Select(lab.panes.focus, Some(Target::Node(node)))).ok_or_else(wrong)
}
