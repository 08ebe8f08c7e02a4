//! The marks and words around the bars: the faults above them, and what went wrong below them.

use super::{Charts, is_free};
use crate::experiments::tradeoffs::{FinishedRun, Kind, Outage, Request, TimeSpan};
use crate::tui::widgets::paint::Painter;
use crate::util::text_layout::{cut, width};
use ratatui::layout::Rect;
use ratatui::style::Style;
use std::cmp::Reverse;
use std::ops::Range;

impl Charts<'_> {
    /// The faults of a column share a marker and a label. A label that would run into the next one moves up a row, or to
    /// the left of its marker, or else is cut.
    pub(super) fn draw_faults(&self, painter: &mut Painter<'_>) {
        let theme = painter.theme;
        let marker = if theme.glyphs.is_unicode { "▼" } else { "v" };
        let lowest = self.area.y + self.label_rows - 1;
        let groups =
            self.screen.experiment.faults.chunk_by(|one, next| self.x_of(one.at) == self.x_of(next.at));
        let mut groups = groups.rev().peekable();

        // The rows are filled from the right, the lowest first.
        let mut ends = vec![self.area.right() + 1; self.label_rows.into()];
        while let Some(faults) = groups.next() {
            let x = self.x_of(faults[0].at);
            let name = self.screen.fault_label(faults, painter.catalog);
            let label = format!("{marker} {name}");
            let columns = width(&label) as u16;
            let room = |row: usize| ends[row].saturating_sub(x + 1).min(columns);
            let row = (0..ends.len()).rev().max_by_key(|row| room(*row)).unwrap_or(0);

            let free_from = groups.peek().map_or(self.area.x, |earlier| self.x_of(earlier[0].at) + 2);
            let (start, text) = if room(row) < columns && free_from + columns <= x + 1 {
                (x + 1 - columns, format!("{name} {marker}"))
            } else if room(row) > 3 {
                (x, cut(&label, room(row).into(), theme.glyphs.more))
            } else {
                (x, marker.into())
            };
            painter.put(self.area, (start, lowest - row as u16), &text, theme.warn);
            ends[row] = start;
        }
    }

    /// Marks the outages and the lost or stale requests, and then names them and the gaps as far as there is room.
    pub(super) fn draw_labels(
        &self,
        painter: &mut Painter<'_>,
        design: usize,
        record: &FinishedRun,
        columns: &[Vec<&Request>],
    ) {
        let Painter { theme, catalog, .. } = *painter;
        let bars = self.bars_area(design);
        let y = bars.bottom();
        let has = |column: u16, test: fn(&&Request) -> bool| columns[usize::from(column)].iter().any(test);
        let is_wrong = |column| has(column, |request| request.is_lost_or_stale);
        let grown = 0..columns.len() as u16;

        // A column shows the longest of its outages.
        let outages = self.stretches(grown.clone().map(|column| {
            let moment = self.screen.moment(record, self.slots(column));
            moment.outages().max_by_key(|(_, span)| span.length()).filter(|_| !is_wrong(column))
        }));
        let wrong = self.stretches(grown.clone().map(|column| is_wrong(column).then_some(())));
        for x in outages.iter().flat_map(|(_, stretch)| stretch.clone()) {
            painter.put(self.area, (x, y), theme.glyphs.line, theme.warn);
        }
        for x in wrong.iter().flat_map(|((), stretch)| stretch.clone()) {
            painter.put(self.area, (x, y), theme.glyphs.no, theme.alert_tag());
        }

        let wrong_name = catalog.get(match self.screen.experiment.measured_request_kind() {
            Kind::Write => "tradeoffs.mark-lost",
            Kind::Read => "tradeoffs.stale",
        });
        for ((), stretch) in &wrong {
            if self.put_name(painter, stretch, y, wrong_name, theme.bad.not_bold()) {
                break;
            }
        }
        self.name_outages(painter, y, &outages);

        let shaded =
            self.stretches(grown.map(|column| has(column, |request| request.reply.is_none()).then_some(())));
        if let Some(((), stretch)) = shaded.first() {
            let middle = bars.y + (bars.height - 1) / 2;
            self.put_inside(painter, stretch, middle, catalog.get("tradeoffs.unanswered"), theme.bad);
        }
        if self.screen.results().is_some() && self.label_rows > 1 {
            let has_marks = !outages.is_empty() || !wrong.is_empty();
            self.draw_gaps(painter, y + u16::from(has_marks), record);
        }
    }

    /// Without room for its name and its length, an outage gets the name, or the length if another one has that name.
    fn name_outages(&self, painter: &mut Painter<'_>, y: u16, outages: &[((Outage, TimeSpan), Range<u16>)]) {
        let Painter { theme, catalog, .. } = *painter;
        let mut named = Vec::new();
        let mut cramped = Vec::new();
        for ((outage, span), stretch) in outages {
            let name = catalog.get(outage.name_key());
            // The length of an outage that outlasts the run is unknown.
            let text = if span.end.is_some() { format!("{name} {}", span.label()) } else { name.into() };
            if self.put_name(painter, stretch, y, &text, theme.warn) {
                named.push(name);
            } else {
                cramped.push((name, span, stretch));
            }
        }

        for (name, span, stretch) in cramped {
            let text = if named.contains(&name) { span.label() } else { name.into() };
            if !self.put_inside(painter, stretch, y, &text, theme.warn) {
                self.put_name(painter, stretch, y, &text, theme.warn);
            }
        }
    }

    /// Joins neighboring columns that have the same value. Returns their places on the screen, the widest first.
    fn stretches<T: PartialEq>(&self, values: impl Iterator<Item = Option<T>>) -> Vec<(T, Range<u16>)> {
        let mut stretches: Vec<(T, Range<u16>)> = Vec::new();
        for (x, value) in (self.bars_area(0).x..).zip(values) {
            let Some(value) = value else { continue };
            match stretches.last_mut() {
                Some((last, stretch)) if *last == value && stretch.end == x => stretch.end += 1,
                _ => stretches.push((value, x..x + 1)),
            }
        }
        stretches.sort_by_key(|(_, stretch)| Reverse(stretch.len()));
        stretches
    }

    /// Names a stretch of marks after it, inside it or before it. Returns whether there was room.
    fn put_name(
        &self,
        painter: &mut Painter<'_>,
        stretch: &Range<u16>,
        y: u16,
        name: &str,
        style: Style,
    ) -> bool {
        let after = (stretch.end + 1, y);
        let before = stretch.start.checked_sub(width(name) as u16 + 1);
        // Past the end of the bars, a name could be taken for a figure, so that place comes last.
        let reaches_end = stretch.end == self.bars_area(0).right();
        (!reaches_end && self.put_if_free(painter, after, name, style))
            || self.put_inside(painter, stretch, y, name, style)
            || before.is_some_and(|x| self.put_if_free(painter, (x, y), name, style))
            || self.put_if_free(painter, after, name, style)
    }

    fn put_inside(
        &self,
        painter: &mut Painter<'_>,
        stretch: &Range<u16>,
        y: u16,
        name: &str,
        style: Style,
    ) -> bool {
        let text = format!(" {name} ");
        // A mark stays visible on each side.
        let Some(spare) = stretch.len().checked_sub(width(&text) + 2) else { return false };
        let place = Rect::new(stretch.start + 1 + spare as u16 / 2, y, width(&text) as u16, 1);
        painter.clear(place.intersection(self.area), painter.theme.background);
        painter.put(self.area, place.as_position(), &text, style);
        true
    }

    fn put_if_free(&self, painter: &mut Painter<'_>, place: (u16, u16), text: &str, style: Style) -> bool {
        let has_room = is_free(painter, self.area, place, text);
        if has_room {
            painter.put(self.area, place, text, style);
        }
        has_room
    }

    /// Writes each gap below its first request. Where two would overlap, the longer one is shown.
    fn draw_gaps(&self, painter: &mut Painter<'_>, y: u16, record: &FinishedRun) {
        let Painter { theme, catalog, .. } = *painter;
        let mut gaps = record.figures.gaps.clone();
        gaps.sort_by_key(|gap| Reverse(gap.length()));

        for gap in gaps {
            let (label, style) = match gap.end {
                Some(_) => (format!("{} {}", catalog.get("tradeoffs.mark-gap"), gap.label()), theme.strong),
                None => (catalog.get("tradeoffs.mark-open-gap").into(), theme.bad),
            };
            let first = record.requests.iter().map(Request::first_arrival_ms).find(|time| *time >= gap.start);
            let last_x = self.area.right().saturating_sub(width(&label) as u16);
            self.put_if_free(painter, (self.x_of(first.unwrap_or(gap.start)).min(last_x), y), &label, style);
        }
    }

    /// Says what a gap is, in one of the rows that everything else has left free.
    pub fn explain_gaps(&self, painter: &mut Painter<'_>) {
        let Painter { theme, catalog, .. } = *painter;
        if self.label_rows == 1
            || self.screen.results().into_iter().flatten().all(|record| record.figures.gaps.is_empty())
        {
            return;
        }

        let text = catalog.get(match self.screen.experiment.measured_request_kind() {
            Kind::Write => "tradeoffs.about-write-gap",
            Kind::Read => "tradeoffs.about-read-gap",
        });
        let left = self.bars_area(0).x;
        let right = self.area.right().saturating_sub(width(text) as u16);
        let lowest = self.axis_y() - 1;
        for place in
            [(left, lowest), (right, self.area.y), (right, lowest), (left, self.bars_area(0).bottom() + 1)]
        {
            if self.put_if_free(painter, place, text, theme.dim) {
                return;
            }
        }
    }
}
