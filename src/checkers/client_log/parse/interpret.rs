//! Makes a history of the rows of a log, whatever its format.
//!
//! The kind of an operation comes first, because it decides what the other cells mean. Then its
//! [statuses](super::statuses) say how it ended, and its [arguments](super::arguments) are taken by name.

use super::call::{self, Kind};
use super::columns::Column;
use super::durations::{self, unit_of_duration};
use super::entry::{Entries, Entry, Evidence};
use super::events::OpenCalls;
use super::history::{ClientHistory, Doubt, WholeDurations};
use super::ignored::IgnoredColumns;
use super::input::{Parsed, Problem};
use super::layout::Layout;
use super::outcome::Outcome;
use super::overrides::{Override, Overrides};
use super::questions;
use super::record::{Cell, Record, Row};
use super::separators::Separators;
use super::stamps::Stamps;
use super::times::{Span, Stamp, Units, named_unit, read_span, unit_of_start};
use super::words::text_of;
use crate::util::text::join;

pub(super) struct Interpreter<'a, 'l> {
    layout: &'l Layout,
    overrides: &'l Overrides,
    pub entries: Entries,
    open_calls: OpenCalls<'a, 'l>,
    ignored: IgnoredColumns<'a>,
    /// Those of the first row that has a duration.
    units: Option<Units>,
    pub separators: Separators<'a>,
    stamps: Stamps<'a>,
    /// Whether some duration would be more than a day if it were in seconds.
    has_long_duration: bool,
}

impl<'a, 'l> Interpreter<'a, 'l> {
    pub(super) fn new(layout: &'l Layout, overrides: &'l Overrides) -> Self {
        Interpreter {
            layout,
            overrides,
            entries: Entries::default(),
            open_calls: OpenCalls::new(layout),
            ignored: IgnoredColumns::of(layout),
            units: None,
            separators: Separators::default(),
            stamps: Stamps::default(),
            has_long_duration: false,
        }
    }

    pub(super) fn add(&mut self, row: Row<'a, 'l>) -> Parsed<'a, ()> {
        let operation = if self.layout.has_events() { self.open_calls.add(row)? } else { Some(row) };
        operation.map_or(Ok(()), |row| self.add_operation(row))
    }

    fn add_operation(&mut self, row: Row<'a, 'l>) -> Parsed<'a, ()> {
        let Row { source, line, .. } = row;
        let record = Record::new(self.layout, self.overrides, row);
        self.units = self.units.or_else(|| units(&record));

        let entry = entry(&record, self.units.unwrap_or_default())?;
        self.ignored.add(&record, entry.is_outcome_known());
        self.note_separators(&record, source);
        if let Some(duration) = record.first(Column::Duration).map(|cell| cell.content.at) {
            self.entries.precision.add(entry.span.stamped_time(), duration, self.units.unwrap_or_default());
            self.has_long_duration |= durations::exceeds_a_day_in_seconds(duration);
        }
        if self.layout.is_start_assumed {
            self.stamps.add(record.require(Column::Client)?.at, entry.span);
        }
        self.entries.add(entry, source, line)
    }

    /// Notes how the times of a row are written, if it has a duration.
    fn note_separators(&mut self, record: &Record<'a, '_>, source: &str) {
        let Some(duration) = record.first(Column::Duration) else { return };
        let Some(stamp) = stamp_cell(record) else { return };

        let is_json = source.starts_with('{');
        if is_json {
            self.separators.assume_decimal_point();
        }

        let units = self.units.unwrap_or_default();
        let units = Units { duration: unit_of_duration(duration.content.at).or(units.duration), ..units };
        self.separators.add(stamp.content.at, duration.content.at, units);
    }

    /// Returns the history. `text` is where the rows were read.
    pub(super) fn finish(mut self, text: &'a str) -> Parsed<'a, ClientHistory> {
        let used_ids = self.open_calls.used_ids;
        for call in std::mem::take(&mut self.open_calls).unanswered() {
            self.add_operation(call)?;
        }

        self.separators.check()?;
        let without_start = self.entries.without_start.clone();
        let may_have_smaller_unit = self.entries.precision.may_have_smaller_unit();
        let misread_column = self.entries.values_among_statuses().into_iter().find_map(|status| {
            let heading = status.column.clone().filter(|heading| self.overrides.column(heading).is_none())?;
            Some(Doubt::ValuesAsStatuses { heading, value: status.word.clone() })
        });
        let mut history = self.entries.finish(text, self.layout)?;
        history.notes.doubt = misread_column.or(history.notes.doubt);
        if let Some(position) = used_ids {
            history.notes.columns[position].1 = Some(Column::Request);
        }
        self.ignored.report(&mut history.notes);
        questions::about_end(self.layout, &mut history);

        if let Some(heading) = self.layout.heading_of(Column::Start)
            && self.layout.is_start_assumed
        {
            history.notes.assumed_start = Some(heading.into());
            if self.stamps.may_be_ends() {
                history.notes.alternatives.push(Override::Column(heading.into(), Column::End));
            }
        }

        if let (Some(units), Some(heading)) = (self.units, self.layout.heading_of(Column::Duration))
            && self.overrides.column(heading).is_none()
        {
            if self.has_long_duration && units.duration.is_none() && history.notes.has_dates {
                history.notes.doubt.get_or_insert(Doubt::LongDuration(heading.into()));
            }
            if may_have_smaller_unit && units.duration.is_none() {
                let counts_from_end = self.layout.counts_from_end();
                history.notes.whole_durations =
                    Some(WholeDurations { heading: heading.into(), counts_from_end });
            }
            questions::about_duration(heading, units, &without_start, &mut history);
        }
        Ok(history)
    }
}

/// Reads one operation.
pub(super) fn entry<'a>(record: &Record<'a, '_>, units: Units) -> Parsed<'a, Entry> {
    // An incomplete row is reported before a malformed time.
    record.require(Column::Client)?;
    record.require(Column::Operation)?;
    let span = span(record, units)?;
    let entry = entry_with_span(record, span)?;

    // Without its duration, a confirmed write has still taken effect by its end.
    let kind = Kind::of(&entry.operation.action);
    if span.lacks_start() && kind != Kind::Read && is_confirmed(record, kind) {
        let answered = Span { end: Some(span.start), ..span };
        // A row that lacks the rest of an answer stays unanswered.
        return Ok(entry_with_span(record, answered).unwrap_or(entry));
    }
    Ok(entry)
}

/// Whether a row without a duration shows that its operation got a reply.
fn is_confirmed(record: &Record<'_, '_>, kind: Kind) -> bool {
    let duration = record.first(Column::Duration);
    let lacks_reply = duration.is_some_and(|cell| durations::means_no_reply(cell.content.at));
    !lacks_reply && record.has_word_of_success(kind)
}

fn entry_with_span<'a>(record: &Record<'a, '_>, span: Span) -> Parsed<'a, Entry> {
    let client = record.require(Column::Client)?;
    let operation = record.require(Column::Operation)?.at.trim_start_matches(':');
    if client.word.is_empty() {
        return Err(Problem { key: "linearizable.incomplete", at: client.at });
    }

    let bare_name = Kind::named(operation);
    let kind = bare_name.map_or_else(|| call::kind_of(operation), Ok)?;
    let mut evidence = Evidence { statuses: record.statuses(kind)?, ..Evidence::default() };
    let mut call = if record.is_positional || bare_name.is_none() {
        record.call_by_position(kind, operation, &span, &mut evidence)?
    } else {
        record.call_by_name(kind, &span, &mut evidence)?
    };
    if span.end.is_some() && evidence.outcome().is_none_or(Outcome::is_answer) {
        evidence.unused = record.unused_cells(&call, &evidence);
    }

    if let parts @ [_, _, ..] = record.all(Column::Key) {
        // The escapes keep `a/b` and `c` apart from `a` and `b/c`.
        call.key = join(parts.iter().map(|part| part.text().replace('%', "%25").replace('/', "%2F")), "/");
    }
    Ok(Entry::new(&text_of(&client.word), span, call, evidence))
}

fn span<'a>(record: &Record<'a, '_>, units: Units) -> Parsed<'a, Span> {
    if record.layout.counts_from_end() {
        let duration = record.first(Column::Duration).map_or(record.end, |cell| cell.content.at);
        return durations::read_span(record.require(Column::End)?.at, Stamp::End, duration, units);
    }

    let start = record.require(Column::Start)?.at;
    match record.first(Column::Duration) {
        Some(duration) => durations::read_span(start, Stamp::Start, duration.content.at, units),
        None => match record.require(Column::End)?.at {
            // No start is negative, so this can only stand for no reply.
            "-1" => read_span(start, ""),
            end => read_span(start, end),
        },
    }
}

/// The time that a row has beside its duration.
fn stamp_cell<'r, 'a, 'l>(record: &'r Record<'a, 'l>) -> Option<&'r Cell<'a, 'l>> {
    record.first(if record.layout.counts_from_end() { Column::End } else { Column::Start })
}

fn units(record: &Record<'_, '_>) -> Option<Units> {
    let duration = record.filled(Column::Duration).next()?;
    let stamp = stamp_cell(record)?;
    let duration = named_unit(duration.heading).or_else(|| unit_of_duration(duration.content.at));
    Some(Units { start: unit_of_start(stamp.content.at, stamp.heading, duration), duration })
}
