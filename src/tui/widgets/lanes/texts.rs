//! Finds room for the texts in a row of the lanes.
//!
//! The ends of the arrows and the walls divide a row into *gaps*. A text stays within one gap, so it covers none of them,
//! and none of them divides it. A label stands only in a gap that adjoins its arrow. If it fits none, it takes a shorter
//! form, first by giving up its parenthesis.
//! Only the fields that a lesson explains cannot be given up, and may stand in the next gap instead.
//!
//! ```text
//! ●─ Propose x=1 (slot 2) ────────▶                 on its arrow
//! ●───────────────▶ Propose x=1 (slot 2)            beside a short arrow
//! ●─ Propose x=1 ─▶───────────────▶─────────────▶   between two heads
//! ```

use super::Lanes;
use crate::diagram::sequence::lanes::Symbol;
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::ops::Range;

/// The blank on each side of a text.
const PADDING: usize = 2;

/// A symbol in a column, such as the head or the tail of an arrow.
pub(super) type Point = (u16, Symbol);

/// The forms of a row's label, from the best to the shortest. There is at least one.
pub(super) struct Label {
    pub wordings: Vec<String>,
    /// The forms that may take two adjoining gaps, such as a text and the fields that a lesson needs with it.
    pub two_part_wordings: Vec<[String; 2]>,
}

/// The columns of the two ends of an arrow. They are the same for a message to its own sender.
#[derive(Clone, Copy)]
pub(super) struct ArrowSpan {
    pub tail: u16,
    pub head: u16,
}

impl ArrowSpan {
    pub fn points_left(self) -> bool {
        self.head < self.tail
    }

    pub fn columns(self) -> Range<u16> {
        self.tail.min(self.head)..self.tail.max(self.head) + 1
    }

    /// The column at this share of the way.
    pub fn column_at(self, share: f32) -> u16 {
        let length = f32::from(self.head) - f32::from(self.tail);
        (f32::from(self.tail) + length * share.clamp(0.0, 1.0)).round() as u16
    }
}

/// A text with its blanks, and the columns that it takes.
pub(super) struct PlacedText {
    pub text: String,
    pub columns: Range<u16>,
}

/// Where a gap is, from the best place for a label to the worst.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Site {
    OnArrow,
    Beside,
    /// Directly behind the wall at which the arrow ends.
    BeyondWall,
    /// Behind a wall that the arrow does not reach.
    Apart,
}

#[derive(Clone)]
struct Gap {
    columns: Range<u16>,
    site: Site,
}

/// The free parts of a row, from left to right.
pub(super) struct FreeColumns(Vec<Gap>);

impl Gap {
    fn fits(&self, text: &str, padding: usize) -> bool {
        width(text) + padding <= self.columns.len()
    }

    fn takes_label(&self, text: &str) -> bool {
        self.site != Site::Apart && self.fits(text, 0)
    }

    fn distance(&self, anchor: u16) -> u16 {
        self.columns.start.abs_diff(anchor).min(self.columns.end.abs_diff(anchor + 1))
    }

    /// Takes the room for a text that fits, at the end nearest to `anchor`. `offset` chooses how many of the spare
    /// columns come before it.
    fn take(&mut self, text: &str, anchor: u16, offset: impl Fn(u16) -> u16) -> PlacedText {
        let text = match self.columns.len() - width(text) {
            0 => text.into(),
            1 => format!(" {text}"),
            _ => format!(" {text} "),
        };
        let length = width(&text) as u16;
        let offset = if self.site == Site::OnArrow { offset(self.columns.len() as u16 - length) } else { 0 };

        let start;
        if self.columns.start > anchor {
            start = self.columns.start + offset;
            self.columns.start = start + length;
        } else {
            start = self.columns.end - offset - length;
            self.columns.end = start;
        }
        PlacedText { text, columns: start..start + length }
    }
}

impl FreeColumns {
    /// The index of the best gap that passes a test. Beside the arrows, the right side is better.
    fn best(&self, anchor: u16, test: impl Fn(&Gap) -> bool) -> Option<usize> {
        let candidates = self.0.iter().enumerate().rev().filter(|(_, gap)| test(gap));
        candidates
            .min_by_key(|(_, gap)| (gap.site, (gap.site != Site::Beside).then(|| gap.distance(anchor))))
            .map(|(index, _)| index)
    }

    /// Places the best form of a label that fits, near the column `anchor`. On a solid line, a piece of the line stays
    /// visible before it. With `progress`, it has covered that share of its gap.
    pub fn place_label(
        &mut self,
        label: &Label,
        anchor: u16,
        progress: Option<f32>,
        is_solid: bool,
    ) -> Option<Vec<PlacedText>> {
        let offset = |spare: u16| match progress {
            Some(share) => ArrowSpan { tail: 0, head: spare }.column_at(share),
            None => u16::from(is_solid && spare > 1),
        };

        let whole = label.wordings.iter().find_map(|form| {
            let index = self
                .best(anchor, |gap| gap.site <= Site::Beside && gap.fits(form, PADDING))
                .or_else(|| self.best(anchor, |gap| gap.takes_label(form)))?;
            Some(vec![self.0[index].take(form, anchor, offset)])
        });
        whole.or_else(|| {
            label.two_part_wordings.iter().find_map(|parts| self.place_in_two_gaps(parts, anchor))
        })
    }

    /// Places the best form of a label that leaves a piece of the line in its gap, or else stands beside the arrows.
    pub fn place_keeping_arrow_visible(&mut self, label: &Label, anchor: u16) -> Option<Vec<PlacedText>> {
        label.wordings.iter().find_map(|form| {
            let index = self.best(anchor, |gap| match gap.site {
                Site::OnArrow => gap.fits(form, PADDING + 1),
                _ => gap.takes_label(form),
            })?;
            Some(vec![self.0[index].take(form, anchor, |_| 0)])
        })
    }

    fn place_in_two_gaps(&mut self, [text, fields]: &[String; 2], anchor: u16) -> Option<Vec<PlacedText>> {
        let pairs = (1..self.0.len())
            .filter(|right| self.0[right - 1].takes_label(text) && self.0[*right].takes_label(fields));
        let right = pairs.min_by_key(|right| {
            (self.0[right - 1].site.max(self.0[*right].site), self.0[*right].distance(anchor))
        })?;

        let between = self.0[right - 1].columns.end;
        Some(vec![self.0[right - 1].take(text, between, |_| 0), self.0[right].take(fields, between, |_| 0)])
    }

    /// Places a text as near to the column `anchor` as possible, even on an arrow.
    pub fn place_near(&mut self, text: &str, anchor: u16) -> Option<PlacedText> {
        let fitting = self.0.iter_mut().filter(|gap| gap.fits(text, PADDING));
        let nearest = fitting.min_by_key(|gap| (gap.distance(anchor), gap.site == Site::OnArrow))?;
        Some(nearest.take(text, anchor, |spare| spare.min(1)))
    }

    /// Whether a text fits beside the symbols of the row, on their side of every wall.
    pub fn has_room_beside_symbols(&self, text: &str) -> bool {
        self.0.iter().any(|gap| gap.site == Site::Beside && gap.fits(text, PADDING))
    }

    /// Places a text near the column `anchor`: beside the arrows if possible, and otherwise on them.
    pub fn place_beside_arrows(&mut self, text: &str, anchor: u16) -> Option<PlacedText> {
        let beside = self.best(anchor, |gap| gap.site != Site::OnArrow && gap.fits(text, PADDING));
        let index = beside.or_else(|| self.best(anchor, |gap| gap.fits(text, PADDING)))?;
        Some(self.0[index].take(text, anchor, |spare| spare / 2))
    }
}

impl Lanes<'_, '_> {
    /// The gaps of a row with these symbols and arrows.
    pub(super) fn gaps(&self, points: &[Point], spans: &[ArrowSpan]) -> FreeColumns {
        if let Some(column) = self.label_column.filter(|_| !spans.is_empty()) {
            let start = points.iter().map(|(x, _)| x + 1).fold(column - 1, u16::max);
            return FreeColumns(vec![Gap { columns: start..self.area.right(), site: Site::Beside }]);
        }

        // The lane that an arrow points at stays visible.
        let lanes = self.scene.nodes.iter().map(|node| self.lane(*node));
        let targets = lanes.filter(|lane| spans.iter().any(|span| span.head.abs_diff(*lane) == 1));
        let ends: Vec<u16> = points
            .iter()
            .filter(|(_, symbol)| *symbol != Symbol::PartitionWall)
            .map(|(x, _)| *x)
            .chain(targets)
            .collect();

        let is_on_arrow = |x: &u16| spans.iter().any(|span| span.columns().contains(x));
        let walls = self
            .walls
            .iter()
            .filter(|wall| !is_on_arrow(wall) || points.contains(&(**wall, Symbol::PartitionWall)));
        let mut limits: Vec<u16> = ends.iter().chain(walls).map(|x| (*x).min(self.area.right())).collect();
        limits.push(self.area.right());
        limits.sort_unstable();

        let mut gaps = Vec::new();
        let mut start = self.area.x;
        for limit in limits {
            let adjoins = |x: &u16| *x == limit || x + 1 == start;
            let site = if is_on_arrow(&start) {
                Site::OnArrow
            } else if ends.iter().any(adjoins) {
                Site::Beside
            } else if points.iter().map(|(x, _)| x).any(adjoins) {
                Site::BeyondWall
            } else {
                Site::Apart
            };
            if start < limit {
                gaps.push(Gap { columns: start..limit, site });
            }
            start = start.max(limit + 1);
        }
        FreeColumns(gaps)
    }

    /// Replaces the lanes in a row by a text. Returns the room after it.
    pub(super) fn draw_text(&mut self, line: Rect, text: &str, style: Style) -> FreeColumns {
        let theme = self.painter.theme;
        self.painter.clear(line, theme.background);
        let text = cut(text, line.width.saturating_sub(1).into(), theme.glyphs.more);
        let end = self.write(line.x + 1, line, &text, style);
        FreeColumns(vec![Gap { columns: end..line.right(), site: Site::Beside }])
    }
}
