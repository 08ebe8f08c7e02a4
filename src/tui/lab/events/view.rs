//! The lists of the lab: the messages in flight, and the history of the run.
//!
//! The first list has a row for each pending event, with a *remark* at its right:
//!
//! ```text
//! ▸n1 → n2  RequestVote                m12
//!  n1 → n3  RequestVote         n3 is down
//! ```
//!
//! This module also words the *preview*, which says what the selected event would do before it happens.

use crate::i18n::text_layout::{cut, width};
use crate::model::overview::{Tile, Tone};
use crate::model::text::grouped;
use crate::model::{AnyInFlight, Blockage, Datum, Event, MessageId, NodeId, NodeSet, UiText, labels};
use crate::session::describe;
use crate::tui::lab::Lab;
use crate::tui::lab::context::{Context, record_click, record_pane};
use crate::tui::lab::explanation::view::result;
use crate::tui::lab::pane::{Pane, Target};
use crate::tui::widgets::frame::has_frames;
use crate::tui::widgets::paint::{Painter, shortened};
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::collections::BTreeMap;

/// The columns that a row needs besides its text and its remark.
const REMARK_MARGIN: usize = 2;
/// The width from which a list has room to spare for the numbers of its messages.
const NUMBERS_WIDTH: u16 = 56;
/// The indentation of the second row of a long line in the history.
const CONTINUATION: &str = "  ";

/// The messages by due time. A timer is listed only while it is next or selected.
pub fn listed_events(lab: &Lab) -> Vec<Target> {
    let current = lab.current_event();
    let mut targets = lab.pending_events();
    targets.retain(|target| matches!(target, Target::Message(_)) || Some(*target) == current);
    targets
}

/// The length of [`listed_events`], which takes no sorting.
pub(crate) fn listed_count(lab: &Lab) -> usize {
    let has_timer = matches!(lab.current_event(), Some(Target::Timer(..)));
    lab.facts.messages.len() + usize::from(has_timer)
}

/// A row of the list of messages.
struct EventRow {
    text: String,
    style: Style,
    /// What is said at the right, if it fits.
    remark: String,
    remark_style: Style,
}

/// Draws the pending events, scrolled to the selected one.
pub fn draw_in_flight(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let lab = cx.lab;
    let title = cx.catalog.get("pane.next");
    let list = painter.pane(area, title, &[]);
    record_click(painter, area, Pane::Next, None);
    record_pane(painter, area, Pane::Next, 0);

    let room = usize::from(list.height);
    let groups = row_groups(cx, room);

    // The row after the selected one is visible too, if there is room.
    let current = lab.current_event();
    let is_current = |group: &Vec<Target>| group.iter().any(|target| Some(*target) == current);
    let selected = groups.iter().position(is_current).unwrap_or(0);
    let wanted_end = (selected + 2).min(groups.len());
    let first = wanted_end.saturating_sub(room).min(selected);

    let hidden: usize = groups[..first].iter().chain(groups.iter().skip(first + room)).map(Vec::len).sum();
    let keys = if lab.facts.messages.is_empty() {
        UiText::plain("lab.none-in-flight")
    } else if hidden > 0 {
        UiText::plain("lab.in-flight-more").with("count", hidden)
    } else {
        UiText::plain("lab.in-flight-keys")
    };
    painter.pane_keys(area, title, &cx.catalog.format(&keys));

    for (group, line) in groups[first..].iter().zip(list.rows()) {
        draw_row(painter, line, is_current(group), &event_row(cx, group, line.width));
        record_click(painter, line, Pane::Next, Some(group[0]));
    }

    // With nothing pending, show what `space` would do next.
    if groups.is_empty()
        && let Some(event) = lab.ready_event()
    {
        let is_selected = true;
        draw_row(painter, Rect { height: 1, ..list }, is_selected, &plain_row(cx, ready_text(cx, &event)));
    }
}

/// The events of each row. If the list is longer than `room`, messages that cannot arrive for the same reason share a
/// row. A typed command may need their numbers, so they do not while an overlay is open.
fn row_groups(cx: Context<'_>, room: usize) -> Vec<Vec<Target>> {
    let targets = listed_events(cx.lab);
    let may_share = targets.len() > room && !cx.lab.panes.is_covered();

    let flights = cx.lab.facts.messages.iter().filter(|flight| may_share && is_blocked(cx.lab, flight));
    let shared_rows: BTreeMap<MessageId, RowOwner> =
        flights.map(|flight| (flight.message().id(), RowOwner::of_blocked(cx.lab, flight))).collect();

    let by_owner = grouped(targets.into_iter().map(|target| {
        let shared_row = if let Target::Message(id) = target { shared_rows.get(&id).copied() } else { None };
        (shared_row.unwrap_or(RowOwner::Event(target)), target)
    }));
    by_owner.into_iter().map(|(_, targets)| targets).collect()
}

/// Whether a message cannot arrive, although it is not delayed.
fn is_blocked(lab: &Lab, flight: &AnyInFlight) -> bool {
    !flight.held && !lab.is_reachable(flight)
}

/// What a row of the list is about.
#[derive(Clone, Copy, PartialEq)]
enum RowOwner {
    Event(Target),
    /// The messages to this node, which is down.
    DownNode(NodeId),
    /// The other messages that cannot arrive.
    CutLinks,
}

impl RowOwner {
    fn of_blocked(lab: &Lab, flight: &AnyInFlight) -> RowOwner {
        let receiver = flight.message().to();
        if lab.facts.down().contains(receiver) { RowOwner::DownNode(receiver) } else { RowOwner::CutLinks }
    }
}

fn flight_of(lab: &Lab, target: Target) -> Option<&AnyInFlight> {
    if let Target::Message(id) = target { lab.in_flight(id) } else { None }
}

fn plain_row(cx: Context<'_>, text: String) -> EventRow {
    EventRow { text, style: cx.theme.text, remark: String::new(), remark_style: cx.theme.dim }
}

/// The row of a timer, a message or a group of blocked ones. The remark on a message is its number, or why it cannot
/// arrive.
fn event_row(cx: Context<'_>, group: &[Target], columns: u16) -> EventRow {
    let Some(flight) = flight_of(cx.lab, group[0]) else { return plain_row(cx, timer_text(cx, group[0])) };

    let text = if group.len() > 1 { group_text(cx, group) } else { message_text(cx, flight) };
    if let Some(problem) = problem(cx, flight) {
        return blocked_row(cx, &text, &problem, columns);
    }

    // Only typed commands need the numbers, so a narrow list shows them only while an overlay is open.
    let mut row = plain_row(cx, text);
    if columns >= NUMBERS_WIDTH || cx.lab.panes.is_covered() {
        row.remark = flight.message().id().to_string();
    }
    row
}

/// The number of some messages, and their receivers.
fn group_text(cx: Context<'_>, group: &[Target]) -> String {
    let flights = group.iter().filter_map(|target| flight_of(cx.lab, *target));
    let receivers: NodeSet = flights.map(|flight| flight.message().to()).collect();
    cx.catalog.fill("lab.blocked-messages", &[("count", group.len().into()), ("names", receivers.into())])
}

/// The row of a message that cannot arrive. The reason matters more than the end of the message's contents.
fn blocked_row(cx: Context<'_>, text: &str, problem: &UiText, columns: u16) -> EventRow {
    let room = usize::from(columns).saturating_sub(REMARK_MARGIN);
    let needs_short_form = width(text) + width(&cx.catalog.format(problem)) > room;
    let remark = cx.catalog.format_as(problem, needs_short_form);

    let text = cut(text, room.saturating_sub(width(&remark)), cx.theme.glyphs.more);
    EventRow { text, style: cx.theme.dim, remark, remark_style: cx.theme.bad.not_bold() }
}

/// Draws the text of a row, and its remark if that fits.
fn draw_row(painter: &mut Painter<'_>, line: Rect, is_selected: bool, row: &EventRow) {
    let theme = painter.theme;
    let columns = usize::from(line.width);
    if is_selected {
        painter.clear(line, theme.background.patch(theme.selected).not_bold());
        painter.put(line, (line.x, line.y), theme.glyphs.selected, theme.text);
    }
    painter.put(line, (line.x + 1, line.y), &cut(&row.text, columns - 1, theme.glyphs.more), row.style);

    let needed = width(&row.text) + width(&row.remark) + REMARK_MARGIN;
    if needed <= columns {
        let margin = u16::from(needed < columns);
        let x = line.right() - margin - width(&row.remark) as u16;
        painter.put(line, (x, line.y), &row.remark, row.remark_style);
    }
}

/// The route and the label of a message.
pub fn message_text(cx: Context<'_>, flight: &AnyInFlight) -> String {
    let message = flight.message();
    format!("{} {} {}  {}", message.from(), cx.theme.glyphs.arrow, message.to(), message_label(cx, flight))
}

/// The label of a message with all its entries, and with a plain explanation unless the detailed level is on.
fn message_label(cx: Context<'_>, flight: &AnyInFlight) -> String {
    let catalog = cx.catalog;
    let message = flight.message();
    let MessageId(number) = message.id();
    let shown = cx.lab.cache.diagram.messages().iter().find(|shown| shown.id == number);
    // A protocol of another crate may have no labels.
    let Some(label) = shown.map(|shown| shown.label()).filter(|label| catalog.has(&label.key)) else {
        let name_in_paper = message.kind().paper;
        return format!("{name_in_paper} {}", describe::contents(message));
    };

    // The variant `-whole` of a label lists all entries, where the map shows only some.
    let mut whole = UiText { key: format!("{}-whole", label.key).into(), values: label.values.clone() };
    if let Some(Datum::Entries(entries)) = message.field("entries") {
        whole = whole.with("all", labels::list_entries(&entries, &ToString::to_string));
    }
    let text = catalog.format(&whole).replace(['“', '”'], "");

    let detail_key = format!("{}-detail", label.key);
    if !catalog.has(&detail_key) || catalog.language.is_detailed() {
        return text;
    }
    let detail = catalog.fill(&detail_key, &label.values);
    catalog.fill("lab.label-detail", &[("label", text.into()), ("detail", detail.into())])
}

/// Why a message cannot arrive.
pub fn problem(cx: Context<'_>, flight: &AnyInFlight) -> Option<UiText> {
    let from = flight.message().from();
    let to = flight.message().to();
    let key = match cx.lab.facts.blockage(from, to) {
        _ if flight.held => "lab.delayed",
        Some(Blockage::Down) => "lab.receiver-down",
        Some(Blockage::Cut) => "lab.link-down",
        Some(Blockage::Paused) => "lab.receiver-paused",
        None => return None,
    };
    Some(UiText::plain(key).with("node", to))
}

/// Says which timer fires next, and when.
pub(crate) fn timer_text(cx: Context<'_>, target: Target) -> String {
    describe_timer(cx.lab, target).map_or(String::new(), |text| cx.catalog.format(&text))
}

pub(crate) fn describe_timer(lab: &Lab, target: Target) -> Option<UiText> {
    let Target::Timer(node, index) = target else { return None };
    let (timer, due) = lab.facts.node(node)?.timers.get(index)?;
    let time = due.saturating_sub(lab.facts.time);
    let key = if timer.beats { "lab.heartbeat" } else { "lab.timer" };
    Some(UiText::plain(key).with("node", node).with("timer", timer.name).with("time", time))
}

/// What `space` does in an idle cluster. The text names the key unless `→` does the same.
pub(crate) fn ready_text(cx: Context<'_>, event: &Event) -> String {
    cx.catalog.format(&describe_ready(cx.lab, event))
}

pub(crate) fn describe_ready(lab: &Lab, event: &Event) -> UiText {
    let text = match event {
        Event::Request(_, command) => {
            let key = if lab.opening_request().is_some() { "lab.next-request" } else { "lab.idle-request" };
            UiText::plain(key).with("value", Tile::label(Some(command)))
        }
        Event::Restart(_) => UiText::plain("lab.next-restart"),
        _ => UiText::plain("lab.next-resume"),
    };
    text.with("node", event.node())
}

/// The effect of the event that the user has selected, or of crashing the node just selected.
pub fn preview(cx: Context<'_>) -> Option<String> {
    let lab = cx.lab;
    if lab.selection.previews_node && lab.facts.node(lab.selection.node)?.up {
        return crash_preview(cx);
    }

    let event = lab.event(lab.selection.event?)?;
    if lab.is_inspecting() && event.message().is_some() {
        // The inspector says the same.
        return None;
    }
    let (step, after) = lab.preview(&event)?;
    Some(cx.catalog.fill("lab.preview", &[("effect", result(&step, &*after, cx).into())]))
}

/// Whether a majority would remain after a crash of the selected node, if the protocol needs one.
fn crash_preview(cx: Context<'_>) -> Option<String> {
    let node = cx.lab.selection.node;
    let (_, after) = cx.lab.preview(&Event::Crash(node)).filter(|_| cx.lab.facts.decides_by_majority())?;
    let after = after.facts();

    // Separate acceptors are a majority even while no proposer is up.
    let acceptors = after.config.acceptors();
    let has_acceptors = after.config.has_separate_roles()
        && acceptors.iter().any(|node| after.connected_to(node).is_majority_of(acceptors));
    let key =
        if has_acceptors || after.recovery().is_none() { "lab.preview-crash" } else { "lab.preview-outage" };
    Some(cx.catalog.fill(key, &[("node", node.into())]))
}

/// Draws the newest lines of the history, the newest one last.
pub fn draw_history(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let theme = cx.theme;
    let list = painter.pane(area, cx.catalog.get("lab.history"), &[]);
    let indent = u16::from(has_frames(painter.buffer.area));
    let room = usize::from(list.width - 2 * indent);

    // The rows are collected from the newest to the oldest.
    let mut rows = Vec::new();
    for line in cx.lab.cache.recap.lines().rev() {
        let style = match line.tone() {
            Tone::Neutral if rows.is_empty() => theme.text,
            tone => theme.tone(tone),
        };
        let texts = history_rows(&line.text(cx.catalog), room, list.height.into(), theme.glyphs.more);
        if rows.len() + texts.len() > list.height.into() {
            break;
        }
        rows.extend(texts.into_iter().rev().map(|text| (text, style)));
    }

    for ((text, style), row) in rows.iter().rev().zip(list.rows()) {
        painter.put(row, (row.x + indent, row.y), text, *style);
    }
}

/// A line of the history in at most `max_rows` rows. The rows after the first are indented.
fn history_rows(text: &str, columns: usize, max_rows: usize, ellipsis: &str) -> Vec<String> {
    if width(text) <= columns || max_rows <= 1 {
        return vec![cut(text, columns, ellipsis)];
    }

    let mut rows = shortened(text, columns - CONTINUATION.len(), max_rows, ellipsis);
    for row in &mut rows[1..] {
        row.insert_str(0, CONTINUATION);
    }
    rows
}
