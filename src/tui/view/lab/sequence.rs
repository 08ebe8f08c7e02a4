//! The sequence diagram in the lab: the newest rows of the run, and the pending events below them.
//!
//! ```text
//!    step  n1     n2     n3    message          result
//!  ∵    3  ●─────▶│      │     Prepare(1.n1)    n2 promises
//! ▸     4  │◀─────●      │     Promise(1.n1)    a majority promised: n1 proposes X
//!          ●·····▷│      │     Propose(1.n1, X) in flight to n2
//! ```
//! The second column marks the causes (∵) and the effects (∴) of the selected or explained step.

use super::{events, explanation, record_click, record_pane, with_keys};
use crate::diagram::sequence::lanes::{Lanes, Symbol};
use crate::diagram::sequence::{Mark, NodeEvent, Row};
use crate::history::causality::{CausalOrder, causal_order};
use crate::history::timeline::Timeline;
use crate::model::UiText;
use crate::model::overview::Tone;
use crate::tui::state::pane::{Pane, Target};
use crate::tui::view::frame::{SIDES, has_frames};
use crate::tui::view::{Context, Painter, below, cut, shortened, width};
use ratatui::layout::Rect;

/// The columns for the selection mark and the cause mark, and those between two columns of the table.
const GUTTER: usize = 2;
const GAP: usize = 2;
/// The usual width of the step numbers. Wider ones take their room from the results.
const NUMBER_WIDTH: usize = 4;
const MIN_LABEL_WIDTH: usize = 22;
const MAX_LABEL_WIDTH: usize = 34;
/// With less room than this, the results are left out.
const MIN_RESULT_WIDTH: usize = 30;
/// The greatest distance between two lanes.
const MAX_PITCH: usize = 24;
/// The least height that has room for the legend.
const LEGEND_HEIGHT: u16 = 9;
/// The greatest distance in steps over which causes and effects are marked.
const MAX_CAUSAL_STEPS: u64 = 4_096;

/// The columns of the table, as offsets from its left edge.
#[derive(Clone, Copy, Debug)]
struct Columns {
    lanes: Lanes,
    first_lane: usize,
    label: usize,
    result: Option<usize>,
}

impl Columns {
    /// The texts get fixed shares of the width, and the lanes spread over the rest. They do not depend on the rows, so
    /// they stay in place during a run.
    fn fit(room: usize, nodes: usize, rows: &[Row]) -> Columns {
        // The last lane is followed by the rest of its name.
        let margins = GUTTER + NUMBER_WIDTH + GAP + 1 + GAP;
        let label_width = (room / 5).clamp(MIN_LABEL_WIDTH, MAX_LABEL_WIDTH);
        let mut for_lanes = room.saturating_sub(margins + label_width);

        let narrowest = Lanes { count: nodes, pitch: Lanes::MIN_PITCH };
        let has_results = for_lanes >= narrowest.width() + GAP + MIN_RESULT_WIDTH;
        let kept = if has_results {
            GAP + MIN_RESULT_WIDTH.max(room * 3 / 8)
        } else {
            MAX_LABEL_WIDTH - label_width
        };
        for_lanes = for_lanes.saturating_sub(kept);
        let pitch = for_lanes.saturating_sub(1) / nodes.saturating_sub(1).max(1);
        let lanes = Lanes { count: nodes, pitch: pitch.clamp(Lanes::MIN_PITCH, MAX_PITCH) };

        let number_width = rows.iter().map(|row| width(&row.number())).fold(NUMBER_WIDTH, usize::max);
        let first_lane = GUTTER + number_width + GAP;
        let label = first_lane + lanes.width() + 1 + GAP;
        // A long label may take a little from the results.
        let longest_label = rows.iter().map(|row| width(&row.label)).max().unwrap_or(0);
        let label_width = longest_label.clamp(label_width, label_width + room / 20);
        let result = if has_results { Some(label + label_width + GAP) } else { None };
        Columns { lanes, first_lane, label, result }
    }
}

/// The rows that are visible.
struct Window {
    rows: Vec<Row>,
    /// What a click on each row selects.
    targets: Vec<Option<Target>>,
    selected: Option<Target>,
    hidden_above: usize,
    hidden_below: usize,
}

impl Window {
    fn of(cx: Context<'_>, room: usize) -> Window {
        let lab = cx.lab;
        let current = lab.current_event();
        let pending = events::listed_events(lab);
        // With nothing pending, show what `space` would do next.
        let ready = if pending.is_empty() { lab.ready_event() } else { None };
        let past = lab.row_count();
        let coming = pending.len() + usize::from(ready.is_some());

        let chosen_row = lab.marked_step().and_then(|step| lab.row_of(step));
        let chosen_event = pending.iter().position(|target| Some(*target) == lab.selected_event);
        // The end of the run is visible, with up to a third of the room for pending events, unless the selection is
        // elsewhere.
        let mut first = (past + coming.min(room.div_ceil(3))).saturating_sub(room);
        if let Some(row) = chosen_row {
            first = first.min(row.saturating_sub(room / 2));
        } else if let Some(index) = chosen_event {
            first = first.max((past + index + 1).saturating_sub(room));
        }

        let timeline = Timeline::of(lab.session.history());
        let mut rows = lab.rows(first..first + room, cx.catalog);
        let mut targets: Vec<_> =
            rows.iter().map(|row| timeline.id(row.steps?.last).map(Target::Moment)).collect();
        for target in pending.iter().skip(first.saturating_sub(past)).take(room - rows.len()) {
            rows.push(pending_row(cx, *target));
            targets.push(Some(*target));
        }
        if let Some(event) = ready
            && rows.len() < room
        {
            let mark = Mark::Node(event.node().unwrap_or_default(), NodeEvent::of(&event));
            rows.push(Row::pending(mark, events::ready_text(cx, &event), &lab.facts));
            targets.push(None);
        }

        let selected = match chosen_row {
            Some(row) => lab.step_of_row(row).map(Target::Moment),
            None => current,
        };
        let hidden_below = past + coming - first - rows.len();
        Window { rows, targets, selected, hidden_above: first, hidden_below }
    }
}

fn pending_row(cx: Context<'_>, target: Target) -> Row {
    let flight = if let Target::Message(id) = target { cx.lab.in_flight(id) } else { None };
    if let Some(flight) = flight {
        return Row::in_flight(flight, &cx.lab.facts, cx.catalog);
    }
    let node = if let Target::Timer(node, _) = target { node } else { cx.lab.node };
    Row::pending(Mark::Node(node, NodeEvent::Timer), events::timer_text(cx, target), &cx.lab.facts)
}

pub fn draw(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let mut area = area;
    if has_frames(painter.buffer.area) {
        area = painter.pane(area, cx.catalog.get("map.sequence-title"), &[]);
    } else {
        area = area.inner(SIDES);
    }
    let has_legend = area.height >= LEGEND_HEIGHT;
    let body = Rect { height: area.height.saturating_sub(1 + u16::from(has_legend)), ..below(area, 1) };
    let window = Window::of(cx, body.height.into());
    let columns = Columns::fit(area.width.into(), cx.lab.facts.nodes.len(), &window.rows);
    record_click(painter, area, Pane::Next, None);
    record_pane(painter, area, Pane::Next, 0);
    draw_headings(painter, area, columns, cx);
    let causes = cause_marks(cx, &window.rows);
    for (((row, target), cause), line) in
        window.rows.iter().zip(&window.targets).zip(&causes).zip(body.rows())
    {
        if *target == window.selected {
            painter.clear(line, cx.theme.background.patch(cx.theme.selected));
            painter.put(line, (line.x, line.y), cx.theme.glyphs.selected, cx.theme.text);
        }
        painter.put(line, (line.x + 1, line.y), cause, cx.theme.accent);
        draw_row(painter, line, columns, row);
        record_click(painter, line, Pane::Next, *target);
    }
    let (up, down) = cx.theme.glyphs.scroll;
    for (count, arrow, y) in
        [(window.hidden_above, up, area.y), (window.hidden_below, down, area.bottom() - 1)]
    {
        let text = format!(" {arrow}{count}");
        if count > 0 && usize::from(area.width) >= columns.label + width(&text) {
            painter.write((area.right() - width(&text) as u16, y), &text, area.width, cx.theme.dim);
        }
    }
    if has_legend {
        // The count of hidden rows takes the end of the line.
        let line = Rect { width: area.width.saturating_sub(6), ..below(area, area.height - 1) };
        draw_legend(painter, line, columns, &window.rows, causes.iter().any(|mark| !mark.is_empty()));
    }
}

fn draw_headings(painter: &mut Painter<'_>, area: Rect, columns: Columns, cx: Context<'_>) {
    let (theme, catalog) = (cx.theme, cx.catalog);
    let mut put =
        |column: usize, text: &str, style| painter.put(area, (area.x + column as u16, area.y), text, style);
    let step = catalog.get("sequence.step");
    put((columns.first_lane - GAP).saturating_sub(width(step)), step, theme.dim);
    put(columns.label, catalog.get("sequence.message"), theme.dim);
    if let Some(result) = columns.result {
        put(result, catalog.get("sequence.result"), theme.dim);
    }
    for node in &cx.lab.facts.nodes {
        let is_last = node.id.index() + 1 == columns.lanes.count;
        let name = cut(&node.id.to_string(), if is_last { 1 + GAP } else { columns.lanes.pitch - 1 }, "");
        let style = if node.id == cx.lab.node { theme.accent } else { theme.strong };
        put(columns.first_lane + node.id.index() * columns.lanes.pitch, &name, style);
    }
}

fn draw_row(painter: &mut Painter<'_>, line: Rect, columns: Columns, row: &Row) {
    let (theme, is_pending) = (painter.theme, row.steps.is_none());
    let ink = if is_pending { theme.dim } else { theme.term_text(row.hue) };
    let mut put = |column: usize, end: usize, text: &str, style| {
        let room = end.min(line.width.into()).saturating_sub(column);
        if room > 0 {
            painter.write(
                (line.x + column as u16, line.y),
                &cut(text, room, theme.glyphs.more),
                room as u16,
                style,
            );
        }
    };
    let number = row.number();
    put(columns.first_lane - GAP - width(&number), columns.first_lane, &number, theme.dim);
    for (column, symbol) in (columns.first_lane..).zip(columns.lanes.draw(row)) {
        let style = match symbol {
            Symbol::Blank => continue,
            Symbol::Lane | Symbol::Down => theme.faint,
            Symbol::Dropped | Symbol::Crash => theme.bad,
            Symbol::Heartbeats => theme.dim,
            _ => ink,
        };
        put(column, column + 1, symbol.character(!theme.glyphs.is_unicode).encode_utf8(&mut [0; 4]), style);
    }
    let style = match row.tone {
        _ if is_pending || row.mark == Mark::Heartbeats => theme.dim,
        Tone::Neutral => theme.text,
        tone => theme.tone(tone),
    };
    let room = usize::from(line.width).saturating_sub(columns.result.unwrap_or(columns.label));
    let text = row.short_result.as_ref().filter(|_| width(&row.result) > room).unwrap_or(&row.result);
    match columns.result {
        Some(result) => {
            put(columns.label, result - 1, &row.label, ink);
            put(result, usize::MAX, text, style);
        }
        // Without the column, a crash would have no text, and a violation would pass unseen.
        None if row.label.is_empty() || row.tone == Tone::Bad => put(columns.label, usize::MAX, text, style),
        None => put(columns.label, usize::MAX, &row.label, ink),
    }
}

/// For each row, the mark of a cause or an effect of the chosen step, or nothing.
fn cause_marks(cx: Context<'_>, rows: &[Row]) -> Vec<&'static str> {
    let timeline = Timeline::of(cx.lab.session.history());
    let Some(chosen) = cx.lab.marked_step().and_then(|step| timeline.number(step)) else {
        return vec![""; rows.len()];
    };
    let steps = || rows.iter().filter_map(|row| row.steps).map(|span| span.last).chain([chosen]);
    let first = steps().min().unwrap_or(chosen).max(chosen.saturating_sub(MAX_CAUSAL_STEPS));
    let last = steps().max().unwrap_or(chosen).min(chosen + MAX_CAUSAL_STEPS);
    let order = causal_order(&timeline, chosen, first, last);
    let mark = |row: &Row| {
        let span = row.steps.filter(|_| row.mark != Mark::Heartbeats)?;
        match order.get(span.last.checked_sub(first)? as usize)? {
            CausalOrder::Before => Some(cx.theme.glyphs.cause.0),
            CausalOrder::After => Some(cx.theme.glyphs.cause.1),
            CausalOrder::Chosen | CausalOrder::Apart => None,
        }
    };
    rows.iter().map(|row| mark(row).unwrap_or("")).collect()
}

/// Explains the visible symbols, as far as whole entries fit.
fn draw_legend(painter: &mut Painter<'_>, line: Rect, columns: Columns, rows: &[Row], has_causes: bool) {
    let (theme, catalog) = (painter.theme, painter.catalog);
    let (cause, effect) = theme.glyphs.cause;
    let causes = [(cause, "sequence.legend-cause"), (effect, "sequence.legend-effect")];
    let causes =
        causes.iter().filter(|_| has_causes).map(|(mark, key)| format!("{mark} {}", catalog.get(key)));
    let symbols = columns.lanes.legend(rows, !theme.glyphs.is_unicode, catalog);
    let mut x = line.x + columns.first_lane as u16;
    for entry in causes.chain(symbols) {
        if usize::from(x) + width(&entry) <= usize::from(line.right()) {
            x = painter.put(line, (x, line.y), &entry, theme.dim) + 3;
        }
    }
}

/// The selected row in full, or `None` if no row is selected.
pub fn selected_text(cx: Context<'_>) -> Option<String> {
    let index = cx.lab.row_of(cx.lab.selected_step()?)?;
    let row = cx.lab.rows(index..index + 1, cx.catalog).pop()?;
    let key = if row.label.is_empty() { "sequence.selected-event" } else { "sequence.selected" };
    let text = UiText::plain(key).with("step", row.number());
    Some(cx.catalog.format(&text.with("label", row.label).with("text", row.result)))
}

/// Draws the selected row's text, and its keys if a line is left. Without a selection, explains the last step.
pub fn draw_explanation(painter: &mut Painter<'_>, area: Rect, cx: Context<'_>) {
    let Some(text) = selected_text(cx) else { return explanation::draw(painter, area, cx) };
    let theme = painter.theme;
    let lines = shortened(&text, area.width.into(), area.height.into(), theme.glyphs.more);
    for (line, row) in lines.iter().zip(area.rows()) {
        painter.write((row.x, row.y), line, row.width, theme.strong);
    }
    if let Some(row) = area.rows().nth(lines.len()).filter(|_| cx.lab.panes.focus == Pane::Next) {
        let keys = with_keys(painter.catalog.get("sequence.selected-keys"), theme.dim, theme);
        keys.iter().fold(row.x, |x, (text, style)| painter.put(row, (x, row.y), text, *style));
    }
}
