//! The lists of the lab: the messages in flight, and the history of the run.

use super::explanation::result;
use super::{record_click, record_pane};
use crate::diagram::contents::ShownMessage;
use crate::model::overview::{Tile, Tone};
use crate::model::{AnyInFlight, Datum, Event, UiText, labels};
use crate::session::describe;
use crate::tui::state::pane::{Pane, Target};
use crate::tui::view::{Context, Painter, cut, width};
use crate::why::health;
use ratatui::layout::Rect;

/// The columns that a row needs besides its text and its remark.
const REMARK_MARGIN: usize = 2;

/// Draws the messages by due time. A timer is listed only while it is next or selected.
pub fn draw_in_flight(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let (theme, catalog, lab) = (cx.theme, cx.catalog, cx.lab);
    let current = lab.current_event();
    let mut targets = lab.pending_events();
    targets.retain(|target| matches!(target, Target::Message(_)) || Some(*target) == current);
    let title = catalog.get("pane.next");
    let list = painter.pane(area, title, &[]);
    let room = usize::from(list.height);
    let selected = targets.iter().position(|target| Some(*target) == current);
    let first = selected.map_or(0, |index| (index + 2).min(targets.len()).saturating_sub(room).min(index));
    let note = match targets.len().saturating_sub(room) {
        _ if lab.facts.messages.is_empty() => UiText::plain("lab.none-in-flight"),
        0 => UiText::plain("lab.in-flight-keys"),
        hidden => UiText::plain("lab.in-flight-more").with("count", hidden),
    };
    painter.pane_keys(area, title, &catalog.format(&note));
    record_click(painter, area, Pane::Next, None);
    record_pane(painter, area, Pane::Next, 0);
    for (target, row) in targets.iter().skip(first).zip(list.rows()) {
        let flight = if let Target::Message(id) = target { lab.in_flight(*id) } else { None };
        let text = flight.map_or_else(|| timer_text(cx, *target), |flight| message_text(cx, flight));
        let problem = flight.and_then(|flight| problem(cx, flight));
        let style = if problem.is_some() { theme.dim } else { theme.text };
        let remark = match (problem, flight) {
            (Some(problem), _) => {
                let room = usize::from(row.width).saturating_sub(width(&text) + REMARK_MARGIN);
                let is_long = width(&catalog.format(&problem)) > room;
                Some((catalog.format_as(&problem, is_long), theme.bad.not_bold()))
            }
            (None, Some(flight)) => Some((flight.letter.id().to_string(), theme.dim)),
            (None, None) => None,
        };
        draw_row(painter, row, Some(*target) == current, (&text, style), remark);
        record_click(painter, row, Pane::Next, Some(*target));
    }
    if let Some(event) = lab.ready_event().filter(|_| targets.is_empty()) {
        draw_row(painter, Rect { height: 1, ..list }, true, (&ready_text(cx, &event), theme.text), None);
    }
}

/// Draws a row of the list, with a remark at the right if it fits.
fn draw_row(
    painter: &mut Painter<'_>,
    row: Rect,
    is_selected: bool,
    (text, style): (&str, ratatui::style::Style),
    remark: Option<(String, ratatui::style::Style)>,
) {
    let (theme, room) = (painter.theme, usize::from(row.width) - 1);
    if is_selected {
        painter.clear(row, theme.background.patch(theme.selected));
        painter.put(row, (row.x, row.y), theme.glyphs.selected, theme.text);
    }
    painter.put(row, (row.x + 1, row.y), &cut(text, room, theme.glyphs.more), style);
    if let Some((remark, style)) =
        remark.filter(|(remark, _)| width(text) + width(remark) + REMARK_MARGIN <= room + 1)
    {
        let margin = u16::from(width(text) + width(&remark) + REMARK_MARGIN <= room);
        painter.put(row, (row.right() - margin - width(&remark) as u16, row.y), &remark, style);
    }
}

/// The route and the label of a message.
pub fn message_text(cx: Context<'_>, flight: &AnyInFlight) -> String {
    let (catalog, message) = (cx.catalog, &*flight.letter);
    let route = format!("{} {} {}", message.from(), cx.theme.glyphs.arrow, message.to());
    let is_same = |shown: &&ShownMessage| shown.id == message.id().0;
    let label = cx.lab.diagram.notes.iter().find(is_same).map(|shown| &shown.word);
    // A protocol of another crate may have no labels.
    let Some(label) = label.filter(|label| catalog.get(&label.key) != label.key) else {
        return format!("{route}  {} {}", message.kind().paper, describe::contents(message));
    };
    let mut whole = UiText { key: format!("{}-whole", label.key).into(), values: label.values.clone() };
    if let Some(Datum::Entries(entries)) = message.field("entries") {
        whole = whole.with("all", labels::list_entries(&entries, &ToString::to_string));
    }
    let text = catalog.format(&whole).replace(['“', '”'], "");
    let detail = format!("{}-detail", label.key);
    match catalog.has(&detail) && !catalog.language.is_detailed() {
        true => {
            let values = [("label", text.into()), ("detail", catalog.fill(&detail, &label.values).into())];
            format!("{route}  {}", catalog.fill("lab.label-detail", &values))
        }
        false => format!("{route}  {text}"),
    }
}

/// Why a message cannot arrive.
pub fn problem(cx: Context<'_>, flight: &AnyInFlight) -> Option<UiText> {
    let (from, to) = (flight.letter.from(), flight.letter.to());
    let receiver = cx.lab.facts.node(to)?;
    let key = match () {
        () if flight.held => "lab.delayed",
        () if !receiver.up => "lab.receiver-down",
        () if cx.lab.facts.is_cut(from, to) => "lab.link-down",
        () if receiver.paused => "lab.receiver-paused",
        () => return None,
    };
    Some(UiText::plain(key).with("node", to))
}

pub(super) fn timer_text(cx: Context<'_>, target: Target) -> String {
    let Target::Timer(node, index) = target else { return String::new() };
    let Some((timer, due)) = cx.lab.facts.node(node).and_then(|node| node.timers.get(index)) else {
        return String::new();
    };
    let time = due.saturating_sub(cx.lab.facts.time);
    let key = if timer.beats { "lab.heartbeat" } else { "lab.timer" };
    cx.catalog.fill(key, &[("node", node.into()), ("timer", timer.name.into()), ("time", time.into())])
}

/// What `space` does in an idle cluster. The text names the key unless `→` does the same.
pub(super) fn ready_text(cx: Context<'_>, event: &Event) -> String {
    let text = match event {
        Event::Request(_, command) => {
            let key =
                if cx.lab.opening_request().is_some() { "lab.next-request" } else { "lab.idle-request" };
            UiText::plain(key).with("value", Tile::label(Some(command)))
        }
        Event::Restart(_) => UiText::plain("lab.next-restart"),
        _ => UiText::plain("lab.next-resume"),
    };
    cx.catalog.format(&text.with("node", event.node()))
}

/// The effect of the event that the user has selected, or of crashing the node just selected.
pub fn preview(cx: Context<'_>) -> Option<String> {
    let (lab, catalog) = (cx.lab, cx.catalog);
    if lab.previews_node && lab.facts.node(lab.node)?.up {
        let (_, after) = lab.preview(&Event::Crash(lab.node))?;
        let state = health::sentence(&*after, catalog).replace('·', cx.theme.glyphs.dot);
        let text =
            catalog.fill("lab.preview-crash", &[("node", lab.node.into()), ("state", state.clone().into())]);
        return (!state.is_empty()).then_some(text);
    }
    let (step, _) = lab.preview(&lab.event(lab.selected_event?)?)?;
    Some(catalog.fill("lab.preview", &[("effect", result(&step, cx).into())]))
}

/// Draws the newest lines of the history, the newest one last.
pub fn draw_history(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let (theme, lines) = (cx.theme, cx.lab.recap.lines());
    let list = painter.pane(area, cx.catalog.get("lab.history"), &[]);
    let (count, room) = (lines.len(), usize::from(list.width) - 1);
    for ((index, line), row) in
        lines.enumerate().skip(count.saturating_sub(list.height.into())).zip(list.rows())
    {
        let style = match line.tone() {
            Tone::Neutral if index + 1 == count => theme.text,
            tone => theme.tone(tone),
        };
        painter.put(row, (row.x + 1, row.y), &cut(&line.text(cx.catalog), room, theme.glyphs.more), style);
    }
}
