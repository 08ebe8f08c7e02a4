//! The lab on a touch screen. The picture has the status, the tracker, the map and the node table. The explanation, the
//! messages in flight and the panes with choices are text and buttons.

use super::{
    MIN_SIZE, SCREEN_READER_SIZE, SIDES, algorithm, events, explanation, sequence, side_panes, status,
    verdicts,
};
use crate::i18n::MessageCatalog;
use crate::sim::script::ScriptCommand;
use crate::tui::state::bindings::screen_binding;
use crate::tui::state::keys;
use crate::tui::state::lab::{Notice, SearchTask};
use crate::tui::state::pane::{Pane, Target};
use crate::tui::state::touch::{Item, Look, Panel, Picture, ScreenKind, capitalized};
use crate::tui::state::{Action, HitMap, Lab, State, UiCommand};
use crate::tui::view::node_table::TableView;
use crate::tui::view::touch::text::{self, button_label, with_buttons};
use crate::tui::view::{Context, Painter, TextRow, tracker};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

/// The actions that are listed under More.
const OTHER_ACTIONS: [&str; 11] = [
    "break",
    "view",
    "algorithm",
    "change",
    "faster",
    "slower",
    "writes",
    "search",
    "line",
    "copy",
    "palette",
];
/// The sequence diagram replaces the table unless the picture has this many rows more than twice the table's.
const SEQUENCE_ROWS: u16 = 9;
const TIMELINE_ROWS: u16 = 3;

/// The pane that covers the picture, if one is open.
fn open_pane(lab: &Lab) -> Option<Pane> {
    match lab.panes.side {
        None if lab.panes.focus == Pane::Now => Some(Pane::Now),
        side => side,
    }
}

pub fn draw(painter: &mut Painter<'_>, cx: Context<'_>) {
    let lab = cx.lab;
    let area = painter.buffer.area;
    if area.width < MIN_SIZE.0 {
        return painter.paragraph(area, cx.catalog.get("lab.too-small"), cx.theme.text);
    }
    if open_pane(lab).is_some() {
        return super::draw_panel(painter, area, cx);
    }
    // Rows are handed out in the order of their importance, and the map gets the rest.
    let mut free = area.height;
    let table = lab.facts.nodes.len() as u16 + 3;
    let table = if lab.panes.sequence && area.height < 2 * table + SEQUENCE_ROWS { 0 } else { table };
    let wanted = [1, table, 2, 1, u16::from(lab.panes.timeline) * TIMELINE_ROWS];
    let [status, table, rounds, clients, timeline] = wanted.map(|rows| {
        let rows = rows.min(free);
        free -= rows;
        rows
    });
    let regions: [(u16, super::DrawRegion); 6] = [
        (status, |painter, area, cx| status::draw(painter, area.inner(SIDES), cx)),
        (rounds, |painter, area, cx| tracker::draw(painter, area.inner(SIDES), &cx.lab.overview.rounds)),
        (free, |painter, area, cx| match cx.lab.panes.sequence {
            true => sequence::draw(painter, area.inner(SIDES), cx),
            false => super::draw_map(painter, area.inner(SIDES), cx),
        }),
        (clients, super::clients::draw),
        (table, super::draw_table),
        (timeline, super::draw_timeline),
    ];
    let mut y = area.y;
    for (height, draw_region) in regions.into_iter().filter(|(height, _)| *height > 0) {
        draw_region(painter, Rect { y, height, ..area }, cx);
        y += height;
    }
}

/// Adds the progress or result of a search.
fn add_search(panel: &mut Panel, task: &SearchTask, cx: Context<'_>) {
    let catalog = cx.catalog;
    panel.add([Item::text(
        Look::Heading,
        catalog.fill("finder.title", &[("what", task.text.clone().into())]),
    )]);
    let mut lines = side_panes::search_lines(cx, task, SCREEN_READER_SIZE.0.into());
    lines.pop(); // the keys
    let in_vain = catalog.get("finder.in-vain");
    let lines = lines.iter().map(|line| line.to_string().replace(in_vain, catalog.get("browser.in-vain")));
    panel.add(lines.map(|line| Item::text(Look::Plain, line)));
}

pub fn panel(state: &State, cx: Context<'_>) -> Panel {
    let Context { lab, catalog, .. } = cx;
    let protocol = catalog.get(&format!("protocol.{}", lab.facts.profile.name)).to_string();
    let mut panel = Panel {
        screen: ScreenKind::Lab,
        page: format!("lab/{}/{:?}", lab.moment, open_pane(lab)),
        title: catalog.fill("home.lab", &[("protocol", protocol.into())]),
        position: catalog.fill("status.step", &[("step", lab.facts.step.into())]),
        leave: Some(Item::bound("leave", screen_binding(state, keys::key("esc").0), "keys.close", catalog)),
        notice: notice(cx),
        node_colors: text::node_colors(&lab.diagram, cx.theme),
        ..Panel::default()
    };
    let close = Item::button("close", catalog.get("keys.close"), [UiCommand::Close]);
    // In a pane, `enter` follows a link, plays a run or injects a bug.
    let enter = keys::resolve(lab, keys::key("enter").0).filter(|(name, _)| *name != "enter");
    let enter = enter.and_then(|(name, action)| {
        let label = catalog.format(&keys::action_label(lab, name));
        Some(Item::button(name, &label, [action.ok()?]))
    });
    if let Some(Notice::Text(text)) = &lab.notice {
        panel.add([Item::text(Look::Preformatted, text)]);
        panel.leave = None;
        panel.controls = vec![vec![close]];
    } else if let Some(task) = &lab.search_task {
        add_search(&mut panel, task, cx);
        panel.controls = vec![[close].into_iter().chain(enter).collect()];
    } else if lab.panes.side == Some(Pane::Algorithm) {
        algorithm::touch::add_to(&mut panel, cx);
        let find = button(lab, "find-bug", catalog.get("keys.find-bug"));
        panel.controls = vec![vec![close, find], run_controls(lab, catalog)];
    } else if lab.panes.side == Some(Pane::Verdicts) {
        panel.add([Item::text(Look::Heading, catalog.get("pane.verdicts"))]);
        algorithm::touch::add_verdicts(&mut panel, cx);
        panel.add(verdicts::notes(cx).into_iter().map(|text| Item::text(Look::Dim, text)));
        panel.controls = vec![vec![close]];
    } else if let Some(pane) = open_pane(lab) {
        let mut row = vec![close];
        if matches!(pane, Pane::Now | Pane::Outlook) {
            add_pane(&mut panel, pane, cx);
        } else {
            panel.picture = Picture::Full;
            row.extend(
                [("up", "browser.up"), ("down", "browser.down")]
                    .map(|(name, label)| button(lab, name, catalog.get(label))),
            );
        }
        panel.controls = vec![row.into_iter().chain(enter).collect(), run_controls(lab, catalog)];
    } else {
        panel.picture = Picture::Tall;
        add_sequence(&mut panel, enter, cx);
        add_step(&mut panel, cx);
        panel.controls = vec![node_buttons(lab), node_actions(lab, catalog), run_controls(lab, catalog)];
    }
    panel
}

pub fn notice(cx: Context<'_>) -> Option<Item> {
    Some(match cx.lab.notice.as_ref()? {
        Notice::Info(text) => Item::text(Look::Warning, text::reworded(text, cx.catalog)),
        Notice::Success(text) => Item::text(Look::Right, text::reworded(text, cx.catalog)),
        _ => Item::text(Look::Warning, status::notice(cx)?.0),
    })
}

pub fn other_actions(lab: &Lab, catalog: &MessageCatalog) -> Vec<Item> {
    let item = |name: &'static str| Item {
        note: catalog.get(&format!("help.{name}")).replace('`', ""),
        ..Item::choice(
            name,
            &capitalized(&catalog.format(&keys::action_label(lab, name))),
            command(lab, name),
        )
    };
    OTHER_ACTIONS.map(item).into()
}

/// The command of the action with this name, if it is possible now.
fn command(lab: &Lab, name: &str) -> Option<UiCommand> {
    keys::by_name(name)?.command(lab).ok()
}

fn button(lab: &Lab, name: &str, label: &str) -> Item {
    Item::button(name, label, command(lab, name))
}

fn node_buttons(lab: &Lab) -> Vec<Item> {
    let nodes = lab.facts.nodes.iter().map(|node| {
        let select = UiCommand::Action(Action::Select(Pane::Next, Some(Target::Node(node.id))));
        let item = Item::choice(format!("node-{}", node.id.number()), &node.id.to_string(), [select]);
        Item { selected: node.id == lab.node, mark: if node.up { "" } else { "✗" }, ..item }
    });
    nodes.collect()
}

/// What can happen to the selected node.
fn node_actions(lab: &Lab, catalog: &MessageCatalog) -> Vec<Item> {
    let is_up = lab.facts.node(lab.node).is_some_and(|node| node.up);
    let actions =
        [("request", "c"), if is_up { ("crash", "k") } else { ("restart", "r") }, ("time-out", "t")];
    let mut row: Vec<Item> =
        actions.map(|(name, key)| button(lab, name, &button_label(key, true, catalog))).into();
    row.push(button(lab, "links", catalog.get("keys.links")));
    row.push(button(lab, "new-run", catalog.get("footer.new-run")));
    row
}

fn run_controls(lab: &Lab, catalog: &MessageCatalog) -> Vec<Item> {
    let step = Item::main(catalog.get("keys.step"), command(lab, "step"));
    let has_phases = lab.task.is_none();
    let mut row = vec![
        Item::button("back", catalog.get("keys.back"), command(lab, "undo")),
        button(lab, "why", catalog.get("keys.why")),
        button(lab, "play", catalog.get(if lab.clock.playing { "footer.pause" } else { "keys.play" })),
        Item { look: if has_phases { Look::Button } else { Look::Main }, ..step },
    ];
    if has_phases {
        row.push(Item {
            name: "phase".into(),
            ..Item::main(catalog.get("keys.phase"), command(lab, "phase"))
        });
    }
    row
}

/// The button that switches between the map and the sequence diagram. With the diagram, also those that move through
/// its rows, and the selected row.
fn add_sequence(panel: &mut Panel, enter: Option<Item>, cx: Context<'_>) {
    let Context { lab, catalog, .. } = cx;
    let label = if lab.panes.sequence { "pane.map" } else { "sequence.title" };
    let mut row = vec![button(lab, "sequence", catalog.get(label))];
    if lab.panes.sequence {
        row.extend(
            [("up", "browser.up"), ("down", "browser.down")]
                .map(|(name, key)| button(lab, name, catalog.get(key))),
        );
        row.extend(enter);
    }
    panel.body.push(row);
    panel.add(sequence::selected_text(cx).map(|text| Item::text(Look::Heading, text)));
}

/// The last step, what to try next, and the messages in flight.
fn add_step(panel: &mut Panel, cx: Context<'_>) {
    let Context { lab, catalog, .. } = cx;
    let spans = explanation::sentences(cx).concat();
    let parts = spans.iter().map(|(words, style)| (words.as_str(), *style == cx.theme.key));
    let mut explanation = with_buttons(Look::Plain, parts, catalog);
    for (span, (_, style)) in explanation.blocks.iter_mut().flat_map(|block| &mut block.spans).zip(&spans) {
        span.style.strong = [cx.theme.strong, cx.theme.bad].contains(style);
    }
    panel.add([explanation]);
    let suggestion = || Some((text::reworded(lab.hint.as_ref()?, catalog), cx.theme.dim));
    panel.add(status::remark(cx, false).or_else(suggestion).map(|(text, style)| {
        let look = if style == cx.theme.bad { Look::Wrong } else { Look::Hint };
        with_buttons(look, text.split('`').zip([false, true].into_iter().cycle()), catalog)
    }));
    add_offers(panel, cx);

    if !lab.facts.messages.is_empty() {
        panel.add([Item::text(Look::Heading, catalog.get("pane.next"))]);
    }
    let current = lab.current_event();
    for target in lab.pending_events() {
        let Target::Message(id) = target else { continue };
        let Some(flight) = lab.in_flight(id) else { continue };
        let select = UiCommand::Action(Action::Select(Pane::Next, Some(target)));
        panel.add([Item {
            aside: events::problem(cx, flight).map(|text| cx.catalog.format(&text)).unwrap_or_default(),
            selected: current == Some(target),
            ..Item::choice(format!("message-{}", id.0), &events::message_text(cx, flight), [select])
        }]);
        if lab.selected_event == Some(target) {
            let hold = if flight.held { "browser.release" } else { "browser.delay" };
            let actions = [
                ("enter", "browser.deliver"),
                ("drop", "keys.drop"),
                ("hold", hold),
                ("duplicate", "browser.duplicate"),
            ];
            panel.body.push(actions.map(|(name, label)| button(lab, name, catalog.get(label))).into());
        }
    }
    let legend = TableView::new(&lab.overview.table).legend(false, cx.theme, catalog);
    if !legend.is_empty() {
        panel.add([Item::text(Look::Dim, legend)]);
    }
}

/// The buttons for what a hint offers by a key or a command that has no button of its own.
fn add_offers(panel: &mut Panel, cx: Context<'_>) {
    let Context { lab, catalog, .. } = cx;
    if let Some(drop) = command(lab, "drop-sent") {
        panel.add([Item::button("drop-sent", catalog.get("keys.drop-sent"), [drop])]);
    }
    if lab.can_skip_recorded_action() && lab.selected_event.is_none() {
        panel.add([Item::button("skip", catalog.get("browser.go-on-without"), command(lab, "enter"))]);
    }

    let earlier_branch =
        lab.earlier_branch().map(|index| lab.session.history().branches()[index].name.clone());
    let earlier_run = lab.watched_run().and_then(|watched| watched.earlier_run.clone());
    if let Some(name) = earlier_run.or(earlier_branch) {
        let label = catalog.fill("browser.switch-to", &[("name", name.clone().into())]);
        let switch = UiCommand::Action(Action::Run(ScriptCommand::Switch(name)));
        panel.add([Item::button("switch", &label, [switch])]);
    }
}

/// The rows of a pane as text. Those that can be selected become buttons.
fn add_pane(panel: &mut Panel, pane: Pane, cx: Context<'_>) {
    let area = Rect::new(0, 0, SCREEN_READER_SIZE.0, SCREEN_READER_SIZE.1);
    let (title, rows): (String, Vec<TextRow>) = if pane == Pane::Now {
        (explanation::title(cx), explanation::full(cx, usize::MAX))
    } else {
        let buffer = &mut Buffer::empty(area);
        let hit_map = HitMap::default();
        let mut painter = Painter { buffer, theme: cx.theme, catalog: cx.catalog, hit_map };
        (cx.catalog.get(&pane.title()).into(), side_panes::rows(&mut painter, area, pane, cx))
    };
    panel.add([Item::text(Look::Heading, title)]);
    for (index, rows) in rows.chunk_by(|one, other| one.0.is_some() && one.0 == other.0).enumerate() {
        let text =
            rows.iter().map(|(_, line)| line.to_string().trim().to_string()).collect::<Vec<_>>().join(" ");
        let selected = rows.iter().any(|(_, line)| line.style == cx.theme.highlight);
        let select = rows[0].0.map(|target| UiCommand::Action(Action::Select(pane, Some(target))));
        if text.is_empty() {
            continue;
        }
        panel.add([match select {
            Some(select) => Item { selected, ..Item::choice(format!("option-{index}"), &text, [select]) },
            None => Item::text(Look::Plain, text.as_str()),
        }]);
    }
}
