//! Places the files of a trace on one clock, if their times start over at midnight or on the hour.
//!
//! Each file's [`WrappingClock`] counts from that file's first line. What remains open is by how many whole *periods*,
//! days or hours, the files lie apart. That is decided in two steps:
//!
//! 1. A [`ClockAlignment`] says where the files begin.
//! 2. A line that would then receive a message before its sender has reached the message's term moves to a later
//!    period, with the rest of its file. Its node was silent for longer than its own lines show.

use crate::conformance::{LinePreview, WrappingClock};
use std::collections::BTreeMap;

/// Clocks are assumed to differ by less than this share of a period: a minute in an hour.
const MAX_SKEW: f64 = 1.0 / 60.0;

/// With [`ClockAlignment::NearPrevious`], a file may begin this share of a period before the first file's day or hour.
const MAX_LEAD: f64 = 1.0 / 24.0;

/// A plausible way to put the files on one clock.
#[derive(Clone, Copy)]
pub(crate) enum ClockAlignment {
    /// The files begin where the whole run is shortest, whatever their order.
    ShortestRun,
    /// Each file begins as near as possible to the one before it in the list, but not on the day before the first.
    NearPrevious,
}

/// A node's name with a term.
type NodeTerm = (String, u64);

/// A line of a file.
#[derive(Clone, Copy)]
struct Mark {
    /// How many lines were read before it.
    position: usize,
    /// By the file's own clock, in milliseconds.
    time: f64,
}

/// What the lines of one file say about its place on the clock.
#[derive(Default)]
pub(super) struct FileTimes {
    clock: WrappingClock,
    lines: usize,
    /// The times of the first and the last line.
    extent: Option<(f64, f64)>,
    /// The longest period of any of its times. It is infinite for a time that never starts over.
    period: f64,
    /// The last line that shows a node in a term.
    last_in_term: BTreeMap<NodeTerm, Mark>,
    /// The first line that receives a message which a node has sent in a term.
    first_receipts: BTreeMap<NodeTerm, Mark>,
}

impl FileTimes {
    /// Reads the next line.
    pub fn add_line(&mut self, line: &str) {
        let preview = LinePreview::of(line, &mut self.clock);
        let position = self.lines;
        self.lines += 1;
        let Some(time) = preview.time_ms else { return };

        self.extent = Some((self.extent.map_or(time, |(start, _)| start), time));
        self.period = self.period.max(preview.clock_wrap_ms.unwrap_or(f64::INFINITY));

        let mark = Mark { position, time };
        self.last_in_term.extend(preview.node_term.map(|node_term| (node_term, mark)));
        if let Some(sender_term) = preview.sender_term {
            self.first_receipts.entry(sender_term).or_insert(mark);
        }
    }

    /// Whether further lines can change the file's place.
    pub fn needs_more_lines(&self) -> bool {
        self.period.is_finite()
    }

    /// The least number of whole periods, in milliseconds, that brings a time of this file to `earliest` or later.
    fn shift_to(&self, time: f64, earliest: f64) -> f64 {
        if self.needs_more_lines() { ((earliest - time) / self.period).ceil() * self.period } else { 0.0 }
    }

    /// The last line that shows a node in an earlier term than this one.
    fn last_before(&self, (node, term): &NodeTerm) -> Option<Mark> {
        let earlier_terms = self.last_in_term.range((node.clone(), 0)..(node.clone(), *term));
        earlier_terms.map(|(_, mark)| *mark).next_back()
    }
}

/// How far the lines of one file are moved, in milliseconds.
#[derive(Clone, Default, PartialEq)]
pub(super) struct ClockShifts {
    of_start: f64,
    /// Larger shifts, each with the position of the line from which on it applies.
    later: Vec<(usize, f64)>,
}

impl ClockShifts {
    pub fn ms_at_line(&self, position: usize) -> f64 {
        let applicable = self.later.iter().filter(|(from, _)| *from <= position);
        applicable.map(|(_, shift)| *shift).fold(self.of_start, f64::max)
    }

    fn time_of(&self, mark: Mark) -> f64 {
        mark.time + self.ms_at_line(mark.position)
    }
}

/// The shifts of each file.
pub(super) fn place(files: &[FileTimes], placement: ClockAlignment) -> Vec<ClockShifts> {
    let mut shifts = vec![ClockShifts::default(); files.len()];
    match placement {
        ClockAlignment::ShortestRun => begin_shortest_run(files, &mut shifts),
        ClockAlignment::NearPrevious => begin_near_previous(files, &mut shifts),
    }

    delay_early_receipts(files, &mut shifts);
    shifts
}

fn begin_shortest_run(files: &[FileTimes], shifts: &mut [ClockShifts]) {
    let Some(origin) = origin_of_shortest_run(files) else { return };
    for (file, shifts) in files.iter().zip(shifts) {
        shifts.of_start = file.extent.map_or(0.0, |(start, _)| file.shift_to(start, origin));
    }
}

fn begin_near_previous(files: &[FileTimes], shifts: &mut [ClockShifts]) {
    let mut previous_start: Option<f64> = None;
    for (file, shifts) in files.iter().zip(shifts) {
        let Some((start, _)) = file.extent else { continue };
        if let Some(previous_start) = previous_start {
            let earliest = (previous_start - file.period / 2.0).max(-MAX_LEAD * file.period);
            shifts.of_start = file.shift_to(start, earliest);
        }
        previous_start = Some(start + shifts.of_start);
    }
}

/// A time just before the file that begins the run. Each of the others begins within one period after it.
fn origin_of_shortest_run(files: &[FileTimes]) -> Option<f64> {
    let timed = || files.iter().filter_map(|file| Some((file, file.extent?)));

    // The clock that shows the most stays as it is.
    let (_, (anchor, _)) = timed().max_by(|(left, _), (right, _)| left.period.total_cmp(&right.period))?;
    let origins = timed().map(|(file, (start, _))| {
        let periods_back = file.shift_to(anchor, start);
        // The margin absorbs rounding errors.
        start - periods_back - 1.0
    });

    let length_from = |origin: f64| {
        let ends = timed().map(|(file, (start, end))| end + file.shift_to(start, origin));
        ends.fold(origin, f64::max) - origin
    };
    origins.min_by(|left, right| length_from(*left).total_cmp(&length_from(*right)))
}

/// Moves the lines that receive a message of a term behind the sender's lines of earlier terms.
fn delay_early_receipts(files: &[FileTimes], shifts: &mut [ClockShifts]) {
    let mut receipts = Vec::new();
    for (index, file) in files.iter().enumerate().filter(|(_, file)| file.needs_more_lines()) {
        receipts.extend(file.first_receipts.iter().map(|(sender_term, mark)| (sender_term, index, *mark)));
    }
    // A line of one term cannot depend on a message of a later one, so the earlier terms are settled first.
    receipts.sort_by_key(|((_, term), ..)| *term);

    for (sender_term, index, receipt) in receipts {
        let before_sending = files
            .iter()
            .zip(&*shifts)
            .filter_map(|(sender, shifts)| sender.last_before(sender_term).map(|mark| shifts.time_of(mark)));
        let Some(sent_after) = before_sending.reduce(f64::max) else { continue };

        let file = &files[index];
        let shift = file.shift_to(receipt.time, sent_after - MAX_SKEW * file.period);
        if shift > shifts[index].ms_at_line(receipt.position) {
            shifts[index].later.push((receipt.position, shift));
        }
    }
}
