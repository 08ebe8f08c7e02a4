//! Draws the rows of the [trail](crate::diagram::trail), each with its result. Recent rows are bright, and older ones pale.

use super::Lanes;
use super::arrows::Look;
use super::rows::{Arrow, Fan, Fate};
use super::texts::{Gaps, Point};
use crate::diagram::sequence::NodeEvent;
use crate::diagram::sequence::lanes::{Symbol, node_symbol};
use crate::diagram::trail::shown::{TrailMark, TrailRow};
use crate::i18n::text_layout::{cut, width};
use crate::model::UiText;
use crate::model::overview::Tone;
use crate::model::text::join;
use crate::tui::widgets::paint::Wording;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::sync::Arc;

impl<'a> Lanes<'a, '_> {
    /// Draws a row into each line of an area, and the heading of the results above it.
    pub(super) fn draw_trail(&mut self, area: Rect, rows: &'a [Arc<TrailRow>]) {
        if let Some(cell) = self.result_cell(Rect { y: area.y - 1, ..area }) {
            self.write(cell.x, cell, self.painter.catalog.get("trail.result"), self.painter.theme.strong);
        }

        for (row, line) in rows.iter().zip(area.rows()) {
            self.set_groups(&row.groups);
            self.draw_lanes(line, row.down);

            let (gaps, node) = if let Some(arrow) = row.arrows.first() {
                (self.draw_messages(line, row), arrow.message.from)
            } else if let Some(mark) = row.marks.last() {
                (self.draw_marks(line, row, mark), mark.node)
            } else {
                self.draw_cluster_event(line, row);
                continue;
            };
            self.draw_remarks(line, row, gaps, self.lane(node));
            self.draw_result(line, row);
        }
    }

    fn is_recent(&self, row: &TrailRow) -> bool {
        row.is_after(self.scene.recent_after)
    }

    fn look_of(&self, row: &TrailRow, color: Style) -> Look {
        let theme = self.painter.theme;
        if self.is_recent(row) {
            return Look { line: color, label: color.bold(), setback: theme.bad };
        }
        let pale = theme.faded(color);
        Look { line: pale, label: pale, setback: theme.bad.not_bold() }
    }

    fn draw_messages(&mut self, line: Rect, row: &TrailRow) -> Gaps {
        let arrows = row.arrows.iter().map(|arrow| Arrow {
            message: &arrow.message,
            progress: None,
            fate: Fate::Past(arrow.end),
            is_sent_earlier: arrow.is_sent_earlier,
            is_selected: false,
        });
        let fan = Fan { arrows: arrows.collect() };

        let label = self.label(&fan, row.qualifiers);
        let look = self.look_of(row, self.color_of(fan.first()));
        self.draw_fan(line, &fan, &self.mark_points(row), &label, look)
    }

    /// The symbols of a row's marks. The last one is on the node's lane.
    fn mark_points(&self, row: &TrailRow) -> Vec<Point> {
        let from_last = row.marks.iter().rev().zip(0..);
        from_last
            .map(|(mark, back)| (self.lane(mark.node).saturating_sub(back), node_symbol(mark.event)))
            .collect()
    }

    fn draw_marks(&mut self, line: Rect, row: &TrailRow, last: &TrailMark) -> Gaps {
        let theme = self.painter.theme;
        let catalog = self.painter.catalog;
        let look =
            self.look_of(row, if last.event == NodeEvent::Crash { theme.bad.not_bold() } else { theme.text });
        let text = join(row.marks.iter().map(|mark| catalog.format(&mark.label)), &catalog.comma());

        let points = self.mark_points(row);
        let mut gaps = self.gaps(&points, &[]);
        let Some(label) = gaps.place_beside(&text, self.lane(last.node)) else {
            return self.draw_text(line, &format!("{} {text}", last.node), look.label);
        };
        self.draw_points(line, &points, look);
        self.write(label.columns.start, line, &label.text, look.label);
        gaps
    }

    /// Draws a line across all lanes, with the sentence about the event in its middle.
    fn draw_cluster_event(&mut self, line: Rect, row: &TrailRow) {
        let Some(sentence) = &row.result else { return };
        let theme = self.painter.theme;
        let look = self.look_of(row, theme.warn);
        let room = usize::from(line.width).saturating_sub(2);
        let text =
            format!(" {} ", cut(&sentence.fitted(room, self.painter.catalog), room, theme.glyphs.more));

        let nodes = &self.scene.nodes;
        self.fill(
            line,
            self.lane(nodes[0])..self.lane(nodes[nodes.len() - 1]) + 1,
            Symbol::Cluster,
            theme.border,
        );
        self.write(line.x + line.width.saturating_sub(width(&text) as u16) / 2, line, &text, look.label);
    }

    /// Tags the step of a bug unless its result does, and counts the timeouts that are left out.
    fn draw_remarks(&mut self, line: Rect, row: &TrailRow, mut gaps: Gaps, anchor: u16) {
        let theme = self.painter.theme;
        let catalog = self.painter.catalog;
        if row.has_bug
            && self.results.is_none()
            && let Some(tag) = gaps.place_beside(catalog.get("trail.bug"), anchor)
        {
            self.write(tag.columns.start, line, &tag.text, theme.warn.reversed().bold());
        }

        if row.earlier_timeouts > 0 {
            let count = UiText::plain("trail.earlier-timeouts").with("count", row.earlier_timeouts);
            let mut texts = Wording::LONGEST_FIRST.into_iter().map(|wording| wording.format(&count, catalog));
            if let Some(count) = texts.find_map(|text| gaps.place_beside(&text, anchor)) {
                self.write(count.columns.start, line, &count.text, theme.dim);
            }
        }
    }

    fn draw_result(&mut self, line: Rect, row: &TrailRow) {
        let (Some(cell), Some(sentence)) = (self.result_cell(line), &row.result) else { return };
        let theme = self.painter.theme;
        let catalog = self.painter.catalog;

        let mut x = cell.x;
        if row.has_bug {
            x = self.write(x, cell, &format!(" {} ", catalog.get("trail.bug")), theme.warn.reversed().bold())
                + 1;
        }

        let style = match sentence.tone() {
            _ if row.has_violation => theme.bad,
            _ if row.has_bug => theme.warn.bold(),
            Tone::Neutral if self.is_recent(row) => theme.strong,
            tone if self.is_recent(row) => theme.tone(tone).bold(),
            tone => theme.tone(tone),
        };
        let room = usize::from(cell.right() - x);
        self.write(x, cell, &cut(&sentence.fitted(room, catalog), room, theme.glyphs.more), style);
    }
}
