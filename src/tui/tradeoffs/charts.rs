//! The two charts, on one scale and one time axis.
//!
//! ```text
//!                 ▼ n1 cut off    ▼ healed       the faults
//! ▸ Name of the design
//!  300 ms│        █    ┊                         the slowest request of each slot, and the cursor
//!       0│▁▁▁▁▁▁▁▁█▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁▁
//!                 ✗✗✗✗✗✗✗✗ confirmed, then lost  the requests that went wrong, and the outages
//!                 gap 299 ms                     the gaps, except for healthy ones
//!         0 s     2 s             4 s
//! ```

use super::command::Command;
use super::{SLOT_MS, SLOTS, Tradeoffs};
use crate::experiments::tradeoffs::{DURATION_MS, FinishedRun, Kind, Request, seconds};
use crate::tui::action::UiCommand;
use crate::tui::theme::Theme;
use crate::tui::widgets::paint::Painter;
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::symbols::bar;
use ratatui::widgets::{Sparkline, Widget};
use std::ops::Range;

mod labels;

/// The columns of the vertical axis with its labels.
const AXIS_COLUMNS: u16 = 8;
/// The height from which the faults have two rows, and the gaps are shown.
const ROOMY_ROWS: u16 = 13;
const MAX_BAR_ROWS: u16 = 14;
/// The top of the scale is a multiple of this.
const SCALE_STEP_MS: u64 = 50;

const ASCII_BARS: bar::Set<'static> = bar::Set {
    full: "#",
    seven_eighths: "#",
    three_quarters: "#",
    five_eighths: "=",
    half: "=",
    three_eighths: "=",
    one_quarter: "_",
    one_eighth: "_",
    empty: " ",
};

pub(super) fn design_style(theme: Theme, design: usize) -> Style {
    theme.term_text(design as u64 + 1)
}

fn unanswered_shade(theme: Theme) -> &'static str {
    if theme.glyphs.is_unicode { "░" } else { "/" }
}

pub(super) struct Charts<'a> {
    screen: &'a Tradeoffs,
    area: Rect,
    /// The columns of the bars.
    columns: u16,
    bar_rows: u16,
    /// The rows of the faults, and also those below each chart.
    label_rows: u16,
}

impl<'a> Charts<'a> {
    /// Lays out the charts in an area, and keeps `side_columns` at the right of the bars free.
    pub fn new(screen: &'a Tradeoffs, area: Rect, side_columns: u16) -> Charts<'a> {
        let label_rows = if area.height >= ROOMY_ROWS { 2 } else { 1 };
        // Two names and the time axis take a row each.
        let bar_rows = (area.height.saturating_sub(3 * label_rows + 3) / 2).clamp(1, MAX_BAR_ROWS);
        let columns = area.width.saturating_sub(AXIS_COLUMNS + side_columns).max(1);
        Charts { screen, area, columns, bar_rows, label_rows }
    }

    /// The bars of a design. Its name is in the row above them.
    pub fn bars_area(&self, design: usize) -> Rect {
        let y = self.area.y + self.label_rows + design as u16 * (1 + self.bar_rows + self.label_rows) + 1;
        Rect::new(self.area.x + AXIS_COLUMNS, y, self.columns, self.bar_rows)
    }

    /// The last row.
    pub fn axis_y(&self) -> u16 {
        self.bars_area(1).bottom() + self.label_rows
    }

    /// The slots that a column of the bars shows. A narrow chart has several in a column, and a wide one repeats them.
    fn slots(&self, column: u16) -> Range<u64> {
        let first_of = |column: u16| u64::from(column) * SLOTS / u64::from(self.columns);
        first_of(column)..first_of(column + 1).max(first_of(column) + 1)
    }

    fn x_of(&self, time_ms: u64) -> u16 {
        let column = (0..self.columns).find(|column| self.slots(*column).contains(&(time_ms / SLOT_MS)));
        self.bars_area(0).x + column.unwrap_or(self.columns)
    }

    /// The requests in each column, as far as the chart has grown.
    fn requests(&self, record: &'a FinishedRun) -> Vec<Vec<&'a Request>> {
        let all = (0..self.columns).map(|column| self.slots(column));
        let grown = all.take_while(|slots| slots.end <= self.screen.grown_slots());
        grown.map(|slots| self.screen.moment(record, slots).requests().collect()).collect()
    }

    /// The latency at the top of both charts.
    fn scale_ms(&self) -> u64 {
        let moments = self.screen.records.iter().flatten().map(|record| self.screen.moment(record, 0..SLOTS));
        let slowest = moments.filter_map(|moment| moment.requests().filter_map(Request::latency).max()).max();
        slowest.unwrap_or(1).next_multiple_of(SCALE_STEP_MS)
    }

    pub fn draw(&self, painter: &mut Painter<'_>) {
        let screen = self.screen;
        self.draw_faults(painter);
        for (design, name) in
            screen.question.design_names(&screen.experiment, painter.catalog).iter().enumerate()
        {
            self.draw_frame(painter, design, name);
            if let Some(records) = &screen.records {
                let requests = self.requests(&records[design]);
                self.draw_bars(painter, design, &requests);
                self.draw_cursor(painter, design);
                self.draw_labels(painter, design, &records[design], &requests);
            }
        }
        self.draw_time_axis(painter);
    }

    /// Draws the name and the vertical axis, and makes each column clickable.
    fn draw_frame(&self, painter: &mut Painter<'_>, design: usize, name: &str) {
        let theme = painter.theme;
        let bars = self.bars_area(design);
        let mark = if design == self.screen.design { theme.glyphs.selected } else { " " };
        let name = cut(&format!("{mark} {name}"), self.area.width.into(), theme.glyphs.more);
        painter.put(self.area, (self.area.x, bars.y - 1), &name, design_style(theme, design).bold());

        let subject_key = match self.screen.experiment.measured_request_kind() {
            Kind::Write => "tradeoffs.axis-write",
            Kind::Read => "tradeoffs.axis-read",
        };
        for row in 0..bars.height {
            let label = match row {
                0 if self.screen.records.is_some() => format!("{} ms", self.scale_ms()),
                _ if row + 1 == bars.height => String::from("0"),
                1 => painter.catalog.get(subject_key).into(),
                2 => painter.catalog.get("tradeoffs.latency").into(),
                _ => String::new(),
            };
            let x = (bars.x - 1).saturating_sub(width(&label) as u16);
            painter.put(self.area, (x, bars.y + row), &label, theme.dim);
            painter.put(self.area, (bars.x - 1, bars.y + row), theme.glyphs.pass, theme.faint);
        }

        let point = |time_slot| Some(UiCommand::Tradeoff(Command::MoveCursor { design, time_slot }));
        let whole = Rect { y: bars.y - 1, height: 1 + bars.height + self.label_rows, ..self.area }
            .intersection(self.area);
        painter.register_click(whole, point(self.screen.cursor));
        for column in 0..self.columns {
            painter.register_click(
                Rect { x: bars.x + column, width: 1, ..whole },
                point(self.slots(column).start),
            );
        }
    }

    fn draw_bars(&self, painter: &mut Painter<'_>, design: usize, columns: &[Vec<&Request>]) {
        let theme = painter.theme;
        let eighths = u64::from(self.bar_rows) * 8;
        let scale_ms = self.scale_ms();
        // A request without a reply has no latency, and shades its whole column.
        let heights = columns.iter().map(|requests| {
            let slowest =
                requests.iter().try_fold(0, |slowest, request| Some(request.latency()?.max(slowest)));
            slowest.map(|latency| (latency * eighths).div_ceil(scale_ms))
        });

        let bar_set = if theme.glyphs.is_unicode { bar::NINE_LEVELS } else { ASCII_BARS };
        Sparkline::default()
            .data(heights)
            .max(eighths)
            .bar_set(bar_set)
            .style(if self.screen.are_records_current { design_style(theme, design) } else { theme.dim })
            .absent_value_symbol(unanswered_shade(theme))
            .absent_value_style(theme.dim)
            .render(self.bars_area(design).intersection(self.area), painter.buffer);
    }

    fn draw_cursor(&self, painter: &mut Painter<'_>, design: usize) {
        let theme = painter.theme;
        let is_selected = design == self.screen.design;
        let line = if theme.glyphs.is_unicode { "┊" } else { ":" };
        let column = Rect { x: self.x_of(self.screen.cursor_ms()), width: 1, ..self.bars_area(design) };

        for position in column.intersection(self.area).positions() {
            let cell = &mut painter.buffer[position];
            if [" ", unanswered_shade(theme)].contains(&cell.symbol()) {
                cell.set_symbol(line).set_style(theme.dim);
            }
            if is_selected {
                cell.set_style(theme.strong.not_dim());
            }
        }
    }

    fn draw_time_axis(&self, painter: &mut Painter<'_>) {
        let theme = painter.theme;
        let ticks = (0..=DURATION_MS).step_by(1000).map(|time| (time, theme.dim));
        for (time, style) in [(self.screen.cursor_ms(), theme.highlight)].into_iter().chain(ticks) {
            let label = format!("{} s", seconds(time));
            let columns = width(&label) as u16;
            let x = (self.x_of(time) - columns / 2).min(self.area.right().saturating_sub(columns));
            if is_free(painter, self.area, (x, self.axis_y()), &label) {
                painter.put(self.area, (x, self.axis_y()), &label, style);
            }
        }
    }
}

/// Whether a text fits into an area at this place, with a blank on each side.
pub(super) fn is_free(painter: &Painter<'_>, area: Rect, (x, y): (u16, u16), text: &str) -> bool {
    let place = Rect::new(x, y, width(text) as u16, 1);
    let surroundings = Rect { x: x.saturating_sub(1), width: place.width + 2, ..place }.intersection(area);
    area.union(place) == area
        && surroundings.positions().all(|position| painter.buffer[position].symbol() == " ")
}
