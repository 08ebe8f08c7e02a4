//! The lanes as a look back at a whole run. The trail gets all rows, and the messages in flight are only counted.
//!
//! A trail that is too long keeps its marked row and its end, and counts the steps that it leaves out.

use super::{Lanes, split_off_top};
use crate::diagram::sequence::lanes::Symbol;
use crate::diagram::trail::shown::TrailRow;
use crate::i18n::MessageCatalog;
use crate::tui::theme::Theme;
use crate::util::text_layout::width;
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::ops::Range;

#[derive(Clone, Copy, Debug, Default)]
pub struct WholeRunView {
    /// The step whose row has a tag. Without one, every step of a bug has.
    pub tagged_step: Option<(u64, RowTag)>,
}

/// Why a row stands out.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RowTag {
    /// An injected bug acts.
    BugActs,
    /// The correct rule prevents that bug's harm.
    RulePreventsHarm,
}

impl RowTag {
    pub fn word(self, catalog: &MessageCatalog) -> &str {
        catalog.get(match self {
            RowTag::BugActs => "trail.bug",
            RowTag::RulePreventsHarm => "trail.rule",
        })
    }

    pub fn style(self, theme: Theme) -> Style {
        match self {
            RowTag::BugActs => theme.warn.bold(),
            RowTag::RulePreventsHarm => theme.good().bold(),
        }
    }
}

/// A line of the picture, by the indexes of the trail's rows.
enum Line {
    Row { index: usize },
    Omitted(Range<usize>),
}

/// Chooses at most `room` lines for `count` rows.
fn abridge(count: usize, marked: Option<usize>, room: usize) -> Vec<Line> {
    let with_tail_from = |tail: usize| {
        let mut lines = Vec::new();
        let mut next = 0;
        for index in marked.filter(|marked| *marked < tail).into_iter().chain(tail..count) {
            lines.extend((next < index).then_some(Line::Omitted(next..index)));
            lines.push(Line::Row { index });
            next = index + 1;
        }
        lines
    };
    let fitting = (count.saturating_sub(room)..count).map(with_tail_from).find(|lines| lines.len() <= room);

    // On a very low screen, the counts give way.
    fitting.unwrap_or_else(|| {
        let shortest = with_tail_from(count.saturating_sub(1));
        shortest.into_iter().filter(|line| matches!(line, Line::Row { .. })).take(room).collect()
    })
}

impl Lanes<'_, '_> {
    pub(super) fn tag_of(&self, row: &TrailRow) -> Option<RowTag> {
        match self.scene.whole_run.and_then(|whole_run| whole_run.tagged_step) {
            Some((step, tag)) => row.steps.contains(&step).then_some(tag),
            None => row.has_bug.then_some(RowTag::BugActs),
        }
    }

    /// Draws the cards, and the trail into the area below them.
    pub(super) fn draw_whole_run(&mut self, mut area: Rect) {
        let scene = self.scene;
        let marked = scene.trail.iter().rposition(|row| self.tag_of(row).is_some());
        for line in abridge(scene.trail.len(), marked, area.height.into()) {
            let place = split_off_top(&mut area, 1);
            match line {
                Line::Row { index } => self.draw_past_row(place, &scene.trail[index]),
                Line::Omitted(rows) => {
                    self.draw_omission(place, scene.trail[rows].iter().map(|row| row.steps.len()).sum())
                }
            }
        }

        self.set_groups(&scene.map.diagram.partition_groups);
        self.draw_cards();
        let in_flight = scene.map.messages.len();
        let lane_rows = usize::from(area.height).saturating_sub(in_flight.min(1));
        self.draw_lanes(split_off_top(&mut area, lane_rows as u16), scene.down());
        if !area.is_empty() {
            let theme = self.painter.theme;
            let (_, down) = theme.glyphs.scroll;
            let count = self.painter.catalog.fill("trail.in-flight", &[("count", in_flight.into())]);
            let text = format!("{down} {count} ");
            self.write(area.x + area.width.saturating_sub(width(&text) as u16), area, &text, theme.dim);
        }
    }

    fn draw_omission(&mut self, line: Rect, steps: usize) {
        let text = self.painter.catalog.fill("trail.omitted", &[("count", steps.into())]);
        self.draw_across(line, Symbol::Delayed, &text, self.painter.theme.dim);
    }
}
