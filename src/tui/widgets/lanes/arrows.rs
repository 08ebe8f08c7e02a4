//! Draws the messages of one row, past or in flight.
//!
//! ```text
//! ◷─ RequestVote ─▶───────────────▶✗      a broadcast, which n3 has refused
//! ◀─ success ─────●───────────────●       the replies to one
//! ●─ Append x=1 ──▶──────╳┃       │       one message was lost at a partition
//! ● heartbeat ···················▷│       in flight
//! ●────── heartbeat ·············▷│       in motion
//! ● heartbeat ──▶─▷──────▶········▷       a broadcast in motion
//! ```

use super::Lanes;
use super::rows::{Arrow, ArrowFate, MessageGroup};
use super::texts::{ArrowSpan, FreeColumns, Label, Point};
use crate::diagram::contents::group_of;
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::trail::MessageOutcome;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::ops::Range;

/// The styles of a row.
#[derive(Clone, Copy)]
pub(super) struct RowStyles {
    pub line: Style,
    pub label: Style,
    /// The style of a refusal, a loss or a crash.
    pub failure: Style,
}

impl Lanes<'_, '_> {
    /// Draws messages with their label, or writes them out if the label has no room. `marks` replace a tail. Returns
    /// the room that is left beside the arrows.
    pub(super) fn draw_group(
        &mut self,
        line: Rect,
        group: &MessageGroup<'_>,
        marks: &[Point],
        label: &Label,
        look: RowStyles,
    ) -> FreeColumns {
        let spans = self.spans(group);
        let points = self.points(group, &spans, marks);
        if self.scene.facts.is_none() {
            self.painter.hit_map.drawn_symbols.extend(points.iter().map(|(_, symbol)| *symbol));
        }
        let mut gaps = self.gaps(&points, &spans);

        // The label of a single message travels with it.
        let first = group.first();
        let progress = first.progress.filter(|_| group.arrows.len() == 1);
        let anchor = self.lane(group.common_node());
        // A label that fills the gap between two senders would leave the outer one without an arrow.
        let needs_line = !group.has_one_sender() && !first.fate.is_past();
        let with_line = if needs_line { gaps.place_keeping_arrow_visible(label, anchor) } else { None };
        let texts = with_line.or_else(|| gaps.place_label(label, anchor, progress, first.fate.is_past()));
        let Some(texts) = texts else {
            return self.draw_as_text(line, group, label, look.label);
        };

        let stroke = if first.fate.is_past() { Symbol::ArrowLine } else { Symbol::InFlight };
        for columns in covered_columns(&spans) {
            self.fill(line, columns, stroke, look.line);
        }
        if let Some(progress) = progress {
            let label_start = texts[0].columns.start;
            let reached = if spans[0].columns().contains(&label_start) {
                label_start
            } else {
                spans[0].column_at(progress)
            };
            self.fill(line, ArrowSpan { head: reached, ..spans[0] }.columns(), Symbol::ArrowLine, look.line);
        } else {
            self.draw_motion(line, group, &spans, look);
        }

        self.draw_points(line, &points, look);
        for text in &texts {
            self.write(text.columns.start, line, &text.text, look.label);
        }
        if let Some(x) = self.selection_column(group) {
            let theme = self.painter.theme;
            let around = Rect { x: x.saturating_sub(1), width: 3, ..line }.intersection(line);
            self.painter.buffer.set_style(around, theme.strong.patch(theme.selected));
        }
        gaps
    }

    pub(super) fn draw_points(&mut self, line: Rect, points: &[Point], look: RowStyles) {
        for &(x, symbol) in points {
            let style = match symbol {
                Symbol::Dropped | Symbol::Refused | Symbol::Crash => look.failure,
                Symbol::PartitionWall => look.failure.not_bold(),
                _ => look.line,
            };
            self.put_symbol(x, line, symbol, style);
        }
    }

    /// In a shared row, draws each moving message as a solid arrow that grows from its sender.
    fn draw_motion(&mut self, line: Rect, group: &MessageGroup<'_>, spans: &[ArrowSpan], look: RowStyles) {
        let ways = group.arrows.iter().zip(spans);
        let covered = ways
            .filter_map(|(arrow, span)| Some(ArrowSpan { head: span.column_at(arrow.progress?), ..*span }));
        for way in covered.clone() {
            self.fill(line, way.columns(), Symbol::ArrowLine, look.line);
        }
        for way in covered {
            let head = if way.points_left() { Symbol::ArrowheadLeft } else { Symbol::ArrowheadRight };
            self.put_symbol(way.head, line, head, look.line);
        }
    }

    /// Where the selected message differs from the others in its row. `None` unless it shares this row.
    pub(super) fn selection_column(&self, group: &MessageGroup<'_>) -> Option<u16> {
        let selected = group.selected().filter(|_| group.arrows.len() > 1)?;
        if is_to_self(selected) {
            let mut points = self.points(group, &self.spans(group), &[]).into_iter();
            return points.find(|(_, symbol)| *symbol == Symbol::ToSelf).map(|(x, _)| x);
        }
        let span = self.span(selected, group);
        Some(if group.has_one_sender() { span.head } else { span.tail })
    }

    pub(super) fn spans(&self, group: &MessageGroup<'_>) -> Vec<ArrowSpan> {
        group.arrows.iter().map(|arrow| self.span(arrow, group)).collect()
    }

    /// An arrow ends at a wall, or at its receiver's lane. It stops short of the lane if it has not arrived, or if it
    /// would meet another head there.
    fn span(&self, arrow: &Arrow<'_>, group: &MessageGroup<'_>) -> ArrowSpan {
        let tail = self.lane(arrow.message.from);
        let lane = self.lane(arrow.message.to);
        let short_of = |end: u16| if end > tail { end - 1 } else { (end + 1).min(tail) };
        if let Some(wall) = self.wall_at_end(arrow, group) {
            return ArrowSpan { tail, head: short_of(wall) };
        }

        let ends_on_lane = if group.has_one_sender() {
            arrow.fate.is_past() || group.arrows.len() > 1
        } else {
            let is_opposite = |other: &Arrow<'_>| self.lane(other.message.from).cmp(&lane) == lane.cmp(&tail);
            arrow.fate.is_past() && !group.arrows.iter().any(is_opposite)
        };
        ArrowSpan { tail, head: if ends_on_lane { lane } else { short_of(lane) } }
    }

    /// The wall at which an arrow ends. If another message of the row passes that wall, their shared line cannot end
    /// there.
    fn wall_at_end(&self, arrow: &Arrow<'_>, group: &MessageGroup<'_>) -> Option<u16> {
        let wall = self.wall_before(arrow)?;
        let passes = |other: &Arrow<'_>| {
            self.wall_before(other).is_none() && self.way(other).columns().contains(&wall)
        };
        (!group.arrows.iter().any(passes)).then_some(wall)
    }

    /// From the sender's lane to the receiver's.
    fn way(&self, arrow: &Arrow<'_>) -> ArrowSpan {
        ArrowSpan { tail: self.lane(arrow.message.from), head: self.lane(arrow.message.to) }
    }

    /// The column of the wall that stops a message. Within its own group, a message passes over any walls.
    pub(super) fn wall_before(&self, arrow: &Arrow<'_>) -> Option<u16> {
        let message = arrow.message;
        if !arrow.fate.is_loss() || group_of(self.groups, message.from) == group_of(self.groups, message.to) {
            return None;
        }

        let way = self.way(arrow);
        let crossed = self.walls.iter().copied().filter(|wall| way.columns().contains(wall));
        crossed.min_by_key(|wall| wall.abs_diff(way.tail))
    }

    /// The tails and heads of a row. Of two in one column, the later one is seen.
    pub(super) fn points(
        &self,
        group: &MessageGroup<'_>,
        spans: &[ArrowSpan],
        marks: &[Point],
    ) -> Vec<Point> {
        let hub = self.lane(group.common_node());
        let mut points = Vec::new();
        for (arrow, span) in group.arrows.iter().zip(spans) {
            points.push((
                span.tail,
                if arrow.is_sent_earlier { Symbol::TailSentEarlier } else { Symbol::ArrowTail },
            ));
        }

        for (arrow, span) in group.arrows.iter().zip(spans).filter(|(arrow, _)| !is_to_self(arrow)) {
            points.push((span.head, head_symbol(arrow.fate, *span)));
            points.extend(self.wall_at_end(arrow, group).map(|wall| (wall, Symbol::PartitionWall)));
            if arrow.fate == ArrowFate::Past(MessageOutcome::Refused) {
                let beyond = if span.points_left() { span.head.saturating_sub(1) } else { span.head + 1 };
                points.push((beyond, Symbol::Refused));
            }
        }
        points.extend(marks);

        // A message to oneself stands beside the hub, if possible on a side without arrows.
        if let Some(own) = group.arrows.iter().find(|arrow| is_to_self(arrow)) {
            let is_left_free = points.iter().all(|(x, _)| *x >= hub) && hub >= self.area.x + 2;
            let direction = if is_left_free && group.arrows.len() > 1 { -1 } else { 1 };
            let mut x = hub;
            for symbol in [Symbol::ToSelf].into_iter().chain(own.fate.symbol()) {
                while points.iter().any(|(taken, _)| *taken == x) {
                    x = x.saturating_add_signed(direction);
                }
                points.push((x, symbol));
            }
        }
        points
    }

    /// Replaces the lanes in a row by the routes and the label of its messages.
    pub(super) fn draw_as_text(
        &mut self,
        line: Rect,
        group: &MessageGroup<'_>,
        label: &Label,
        style: Style,
    ) -> FreeColumns {
        let text = self.written_out(group, label, line.width.saturating_sub(1).into());
        let theme = self.painter.theme;
        self.draw_text(
            line,
            &text,
            if group.selected().is_some() { theme.strong.patch(theme.selected) } else { style },
        )
    }

    /// The hue of a message that is nothing but a command of the story.
    pub(super) fn tile_hue(&self, arrow: &Arrow<'_>) -> Option<u64> {
        self.scene.story?.client_hue(&self.painter.catalog.format(&arrow.message.label))
    }

    /// The color of a refusal, or else of the message's candidate, term or ballot.
    pub(super) fn color_of(&self, arrow: &Arrow<'_>) -> Style {
        let theme = self.painter.theme;
        if arrow.message.class.is_rejection {
            return theme.bad.not_bold();
        }
        theme.candidate_text(self.tile_hue(arrow).unwrap_or(arrow.message.hue), arrow.rival_candidate)
    }
}

/// The columns that arrows cover, each only once.
fn covered_columns(spans: &[ArrowSpan]) -> Vec<Range<u16>> {
    let mut ranges: Vec<Range<u16>> = spans.iter().map(|span| span.columns()).collect();
    ranges.sort_by_key(|range| range.start);

    let mut covered_until = 0;
    for range in &mut ranges {
        range.start = range.start.max(covered_until);
        covered_until = covered_until.max(range.end);
    }
    ranges
}

fn is_to_self(arrow: &Arrow<'_>) -> bool {
    arrow.message.from == arrow.message.to
}

fn head_symbol(fate: ArrowFate, span: ArrowSpan) -> Symbol {
    match fate {
        ArrowFate::Blocked | ArrowFate::Past(MessageOutcome::Lost) => Symbol::Dropped,
        ArrowFate::Waits => Symbol::Waiting,
        ArrowFate::Arrives if span.points_left() => Symbol::InFlightLeft,
        ArrowFate::Arrives => Symbol::InFlightRight,
        ArrowFate::Past(_) if span.points_left() => Symbol::ArrowheadLeft,
        ArrowFate::Past(_) => Symbol::ArrowheadRight,
    }
}
