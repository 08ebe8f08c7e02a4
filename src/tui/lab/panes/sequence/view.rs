//! The sequence diagram in the lab: the newest rows of the run, and the pending events below them.
//!
//! ```text
//!    step  n1     n2     n3    message          result
//!  ∵    3  ●─────▶│      │     Prepare(1.n1)    n2 promises
//! ▸     4  │◀─────●      │     Promise(1.n1)    a majority promised: n1 proposes X
//!          ●·····▷│      │     Propose(1.n1, X) in flight to n2
//! ```
//! Each node has a vertical line, its *lane*, and a message is an arrow between two lanes.
//! The second column marks the causes (∵) and the effects (∴) of the selected or explained step.

use super::SequencePane;
use crate::diagram::sequence::lanes::{Lanes, Symbol};
use crate::diagram::sequence::{NodeEvent, Row, RowEvent};
use crate::model::UiText;
use crate::model::overview::Tone;
use crate::sim::history::MomentId;
use crate::sim::history::causality::{CausalOrder, causal_order};
use crate::sim::history::timeline::Timeline;
use crate::tui::lab::panes::drawing::{
    PaneContext, register_click, register_scrollable_pane, spans_with_styled_keys,
};
use crate::tui::lab::panes::{Pane, Target, events};
use crate::tui::widgets::frame::{SIDE_MARGINS, has_frames};
use crate::tui::widgets::paint::{Painter, below, wrap_to_max_lines};
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::ops::Range;

/// The columns for the selection mark and the cause mark, and those between two columns of the table.
const GUTTER: usize = 2;
const GAP: usize = 2;
/// The columns by which the name of the last node reaches beyond its lane.
const NAME_OVERHANG: usize = 1;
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
/// The columns at the end of the legend's row that are kept for the count of hidden rows.
const HIDDEN_COUNT_WIDTH: u16 = 6;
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
    /// Divides the width. The label and the result get fixed shares, and the lanes spread over the rest. The shares do
    /// not depend on the rows, so that the lanes stay in place during a run.
    fn fit(room: usize, nodes: usize, rows: &[Row]) -> Columns {
        let margins = GUTTER + NUMBER_WIDTH + GAP + NAME_OVERHANG + GAP;
        let label_width = (room / 5).clamp(MIN_LABEL_WIDTH, MAX_LABEL_WIDTH);
        let rest = room.saturating_sub(margins + label_width);

        // Without a column of results, the labels may grow to their greatest width.
        let narrowest_lanes = Lanes { count: nodes, columns_per_lane: Lanes::MIN_COLUMNS_PER_LANE };
        let has_results = rest >= narrowest_lanes.width() + GAP + MIN_RESULT_WIDTH;
        let after_label = if has_results {
            GAP + MIN_RESULT_WIDTH.max(room * 3 / 8)
        } else {
            MAX_LABEL_WIDTH - label_width
        };
        let lanes = spread_lanes(nodes, rest.saturating_sub(after_label));

        let number_width = rows.iter().map(|row| width(&row.step_label())).fold(NUMBER_WIDTH, usize::max);
        let first_lane = GUTTER + number_width + GAP;
        let label = first_lane + lanes.width() + NAME_OVERHANG + GAP;

        // A long label may take a little from the results.
        let longest_label = rows.iter().map(|row| width(&row.label)).max().unwrap_or(0);
        let label_width = longest_label.clamp(label_width, label_width + room / 20);
        let result = if has_results { Some(label + label_width + GAP) } else { None };
        Columns { lanes, first_lane, label, result }
    }
}

/// Spreads a lane for each node evenly over this width.
fn spread_lanes(nodes: usize, columns: usize) -> Lanes {
    let gaps = nodes.saturating_sub(1).max(1);
    let pitch = columns.saturating_sub(1) / gaps;
    Lanes { count: nodes, columns_per_lane: pitch.clamp(Lanes::MIN_COLUMNS_PER_LANE, MAX_PITCH) }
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

/// What decides how far the diagram is scrolled.
struct Scroll {
    /// The numbers of rows for steps that have happened, and for pending events.
    past: usize,
    pending: usize,
    /// The index of the selection among the past rows, or among the pending events.
    chosen_row: Option<usize>,
    chosen_event: Option<usize>,
}

impl Scroll {
    /// Shows the end of the run, with up to a third of the room for pending events, unless the selection is elsewhere.
    fn first_visible(&self, room: usize) -> usize {
        let at_end = (self.past + self.pending.min(room.div_ceil(3))).saturating_sub(room);
        if let Some(row) = self.chosen_row {
            at_end.min(row.saturating_sub(room / 2))
        } else if let Some(index) = self.chosen_event {
            at_end.max((self.past + index + 1).saturating_sub(room))
        } else {
            at_end
        }
    }
}

impl Window {
    /// Scrolls to the selection or to the end of the run, and collects up to `room` rows.
    fn of(pane: &SequencePane, marked: Option<MomentId>, cx: PaneContext<'_>, room: usize) -> Window {
        let PaneContext { run, selection, .. } = cx;
        let current = selection.selected_or_next_event(run);
        let pending = events::view::listed_events(run, selection);
        // With nothing pending, show what `space` would do next.
        let idle_event = if pending.is_empty() { run.event_for_idle_cluster(selection.node) } else { None };
        let past = pane.row_count();
        let pending_rows = pending.len() + usize::from(idle_event.is_some());

        let chosen_row = marked.and_then(|step| pane.row_of(step, run));
        let chosen_event = pending.iter().position(|target| Some(*target) == selection.event);
        let first = Scroll { past, pending: pending_rows, chosen_row, chosen_event }.first_visible(room);

        // The steps that have happened come first, and the pending events fill the rest.
        let timeline = Timeline::of(run.session().history());
        let mut rows = pane.rows(first..first + room, cx.catalog, run);
        let mut targets: Vec<_> =
            rows.iter().map(|row| timeline.moment_id(row.steps?.last).map(Target::Moment)).collect();

        let scrolled_out = first.saturating_sub(past);
        for target in pending.iter().skip(scrolled_out).take(room - rows.len()) {
            rows.push(pending_row(cx, *target));
            targets.push(Some(*target));
        }
        if let Some(event) = idle_event
            && rows.len() < room
        {
            let mark = RowEvent::Node(event.node().unwrap_or_default(), NodeEvent::of(&event));
            rows.push(Row::pending(mark, events::view::idle_action_text(cx, &event), run.facts()));
            targets.push(None);
        }

        let selected = match chosen_row {
            Some(row) => pane.step_of_row(row, run).map(Target::Moment),
            None => current,
        };
        let hidden_below = past + pending_rows - first - rows.len();
        Window { rows, targets, selected, hidden_above: first, hidden_below }
    }
}

/// The row of a message in flight or of a timer.
fn pending_row(cx: PaneContext<'_>, target: Target) -> Row {
    let flight = if let Target::Message(id) = target { cx.run.in_flight(id) } else { None };
    if let Some(flight) = flight {
        return Row::in_flight(flight, cx.run.facts(), cx.catalog);
    }
    let node = if let Target::Timer { node, .. } = target { node } else { cx.selection.node };
    let text = events::view::describe_timer(cx.run, target).map_or_default(|text| cx.catalog.format(&text));
    Row::pending(RowEvent::Node(node, NodeEvent::Timer), text, cx.run.facts())
}

/// Draws the headings, the visible rows, and the legend if there is room. The causes and effects of the `marked` step
/// get a sign.
pub fn draw(
    painter: &mut Painter<'_>,
    area: Rect,
    pane: &SequencePane,
    marked: Option<MomentId>,
    cx: PaneContext<'_>,
) {
    let theme = cx.theme;
    let area = if has_frames(painter.buffer.area) {
        painter.pane(area, cx.catalog.get("map.sequence-title"), &[])
    } else {
        area.inner(SIDE_MARGINS)
    };
    register_click(painter, area, Pane::InFlight, None);
    register_scrollable_pane(painter, area, Pane::InFlight, 0);

    let (up, down) = theme.glyphs.scroll;
    let has_legend = area.height >= LEGEND_HEIGHT;
    let body = Rect { height: area.height.saturating_sub(1 + u16::from(has_legend)), ..below(area, 1) };
    let window = Window::of(pane, marked, cx, body.height.into());
    let columns = Columns::fit(area.width.into(), cx.run.facts().nodes.len(), &window.rows);
    let heading_row =
        draw_hidden_count(painter, Rect { height: 1, ..area }, columns, up, window.hidden_above);
    draw_headings(painter, heading_row, columns, cx);

    let marks = cause_marks(marked, cx, &window.rows);
    for (index, (row, line)) in window.rows.iter().zip(body.rows()).enumerate() {
        let target = window.targets[index];
        if target == window.selected {
            painter.clear(line, theme.background.patch(theme.selected));
            painter.put(line, (line.x, line.y), theme.glyphs.selected, theme.text);
        }
        painter.put(line, (line.x + 1, line.y), marks[index], theme.accent);
        // Without a legend, the last row shares its line with the count of those below it.
        let hidden = if line.bottom() == area.bottom() { window.hidden_below } else { 0 };
        let rest = draw_hidden_count(painter, line, columns, down, hidden);
        draw_row(painter, rest, columns, row);
        register_click(painter, line, Pane::InFlight, target);
    }

    if has_legend {
        let line =
            draw_hidden_count(painter, below(area, area.height - 1), columns, down, window.hidden_below);
        let line = Rect { width: line.width.min(area.width.saturating_sub(HIDDEN_COUNT_WIDTH)), ..line };
        let has_causes = marks.iter().any(|mark| !mark.is_empty());
        draw_legend(painter, line, columns, &window.rows, has_causes);
    }
}

/// Says at the right of a line how many rows are out of view in the direction of an arrow. Returns the rest of the line.
fn draw_hidden_count(
    painter: &mut Painter<'_>,
    line: Rect,
    columns: Columns,
    arrow: &str,
    count: usize,
) -> Rect {
    let text = format!(" {arrow}{count}");
    if count == 0 || usize::from(line.width) < columns.label + width(&text) {
        return line;
    }
    let rest = Rect { width: line.width - width(&text) as u16, ..line };
    painter.write((rest.right(), line.y), &text, line.width, painter.theme.dim);
    rest
}

/// Draws the headings of the columns, and the name of each node above its lane.
fn draw_headings(painter: &mut Painter<'_>, area: Rect, columns: Columns, cx: PaneContext<'_>) {
    let PaneContext { theme, catalog, .. } = cx;

    let step = catalog.get("sequence.step");
    put_heading(painter, area, (columns.first_lane - GAP).saturating_sub(width(step)), step, theme.dim);
    put_heading(painter, area, columns.label, catalog.get("sequence.message"), theme.dim);
    if let Some(result) = columns.result {
        put_heading(painter, area, result, catalog.get("sequence.result"), theme.dim);
    }

    for node in &cx.run.facts().nodes {
        let is_last = node.id.index() + 1 == columns.lanes.count;
        let room = if is_last { NAME_OVERHANG + GAP } else { columns.lanes.columns_per_lane - 1 };
        let name = cut(node.name(), room, "");
        let style = if node.id == cx.selection.node { theme.accent } else { theme.strong };
        let lane = columns.first_lane + node.id.index() * columns.lanes.columns_per_lane;
        put_heading(painter, area, lane, &name, style);
    }
}

fn put_heading(painter: &mut Painter<'_>, area: Rect, column: usize, text: &str, style: Style) {
    painter.put(area, (area.x + column as u16, area.y), text, style);
}

/// Draws the number of a step, its arrow or mark in the lanes, and its texts.
fn draw_row(painter: &mut Painter<'_>, line: Rect, columns: Columns, row: &Row) {
    let theme = painter.theme;
    let is_pending = row.steps.is_none();
    let style = if is_pending { theme.dim } else { theme.term_text(row.hue) };

    let number = row.step_label();
    let number_start = columns.first_lane - GAP - width(&number);
    put_cell(painter, line, number_start..columns.first_lane, &number, theme.dim);
    draw_lanes(painter, line, columns, row, style);
    draw_texts(painter, line, columns, row, style);
}

fn draw_lanes(painter: &mut Painter<'_>, line: Rect, columns: Columns, row: &Row, arrow_style: Style) {
    let theme = painter.theme;
    for (column, symbol) in (columns.first_lane..).zip(columns.lanes.draw(row)) {
        let style = match symbol {
            Symbol::Blank => continue,
            Symbol::Lane | Symbol::Down => theme.faint,
            Symbol::Dropped | Symbol::Crash => theme.bad,
            Symbol::Heartbeats => theme.dim,
            _ => arrow_style,
        };
        let character = symbol.character(!theme.glyphs.is_unicode);
        put_cell(painter, line, column..column + 1, character.encode_utf8(&mut [0; 4]), style);
    }
}

/// Draws the label and the result of a row. Without a column for results, the more important of the two is shown.
fn draw_texts(painter: &mut Painter<'_>, line: Rect, columns: Columns, row: &Row, label_style: Style) {
    let theme = painter.theme;
    let is_pending = row.steps.is_none();
    let end = usize::from(line.width);

    let result_style = if is_pending || row.event == RowEvent::IdleHeartbeats {
        theme.dim
    } else if row.tone == Tone::Neutral {
        theme.text
    } else {
        theme.tone(row.tone)
    };
    let room = end.saturating_sub(columns.result.unwrap_or(columns.label));
    let result = match &row.short_result {
        Some(short) if width(&row.result) > room => short,
        _ => &row.result,
    };

    if let Some(result_start) = columns.result {
        put_cell(painter, line, columns.label..result_start - 1, &row.label, label_style);
        put_cell(painter, line, result_start..end, result, result_style);
    } else if row.label.is_empty() || row.tone == Tone::Bad {
        // Without the column, a crash would have no text, and a violation would pass unseen.
        put_cell(painter, line, columns.label..end, result, result_style);
    } else {
        put_cell(painter, line, columns.label..end, &row.label, label_style);
    }
}

/// Writes a text into these columns of a line, and cuts it if it is too long.
fn put_cell(painter: &mut Painter<'_>, line: Rect, columns: Range<usize>, text: &str, style: Style) {
    let room = columns.end.min(line.width.into()).saturating_sub(columns.start);
    if room > 0 {
        let text = cut(text, room, painter.theme.glyphs.more);
        painter.write((line.x + columns.start as u16, line.y), &text, room as u16, style);
    }
}

/// For each row, the mark of a cause or an effect of the chosen step, or nothing.
fn cause_marks(marked: Option<MomentId>, cx: PaneContext<'_>, rows: &[Row]) -> Vec<&'static str> {
    let timeline = Timeline::of(cx.run.session().history());
    let Some(chosen) = marked.and_then(|step| timeline.step_number_of(step)) else {
        return vec![""; rows.len()];
    };

    // The causal order is computed from the first visible step to the last one, and includes the chosen step.
    let visible_steps = rows.iter().filter_map(|row| row.steps).map(|span| span.last);
    let first = visible_steps.clone().fold(chosen, u64::min).max(chosen.saturating_sub(MAX_CAUSAL_STEPS));
    let last = visible_steps.fold(chosen, u64::max).min(chosen + MAX_CAUSAL_STEPS);
    let order = causal_order(&timeline, chosen, first, last);

    let (cause, effect) = cx.theme.glyphs.cause;
    let mut marks = Vec::with_capacity(rows.len());
    for row in rows {
        let offset = row.steps.and_then(|span| span.last.checked_sub(first));
        let is_heartbeats = row.event == RowEvent::IdleHeartbeats;
        marks.push(match offset.and_then(|offset| order.get(offset as usize)) {
            Some(CausalOrder::Before) if !is_heartbeats => cause,
            Some(CausalOrder::After) if !is_heartbeats => effect,
            _ => "",
        });
    }
    marks
}

/// Explains the visible symbols, as far as whole entries fit.
fn draw_legend(painter: &mut Painter<'_>, line: Rect, columns: Columns, rows: &[Row], has_causes: bool) {
    let Painter { theme, catalog, .. } = *painter;
    let mut entries = Vec::new();
    if has_causes {
        let (cause, effect) = theme.glyphs.cause;
        entries.push(format!("{cause} {}", catalog.get("sequence.legend-cause")));
        entries.push(format!("{effect} {}", catalog.get("sequence.legend-effect")));
    }
    entries.extend(columns.lanes.legend(rows, !theme.glyphs.is_unicode, catalog));

    let mut x = line.x + columns.first_lane as u16;
    for entry in entries {
        if usize::from(x) + width(&entry) <= usize::from(line.right()) {
            x = painter.put(line, (x, line.y), &entry, theme.dim) + 3;
        }
    }
}

/// The selected row in full, or `None` if no row is selected.
pub fn selected_text(pane: &SequencePane, cx: PaneContext<'_>) -> Option<String> {
    let index = pane.row_of(pane.selected_step(cx.run, cx.selection, cx.panes)?, cx.run)?;
    let row = pane.rows(index..index + 1, cx.catalog, cx.run).pop()?;
    let key = if row.label.is_empty() { "sequence.selected-event" } else { "sequence.selected" };
    let text = UiText::plain(key).with("step", row.step_label());
    Some(cx.catalog.format(&text.with("label", row.label).with("text", row.result)))
}

/// Draws the selected row's text, and its keys if a line is left.
pub fn draw_selected(painter: &mut Painter<'_>, area: Rect, text: &str, cx: PaneContext<'_>) {
    let theme = painter.theme;
    let lines = wrap_to_max_lines(text, area.width.into(), area.height.into(), theme.glyphs.more);
    for (line, row) in lines.iter().zip(area.rows()) {
        painter.write((row.x, row.y), line, row.width, theme.strong);
    }

    if cx.panes.focus() == Pane::InFlight
        && let Some(row) = area.rows().nth(lines.len())
    {
        let mut x = row.x;
        for (text, style) in
            spans_with_styled_keys(painter.catalog.get("sequence.selected-keys"), theme.dim, theme)
        {
            x = painter.put(row, (x, row.y), &text, style);
        }
    }
}
