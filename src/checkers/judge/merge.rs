//! Merges the lines of a trace's files into one sequence, and parses them on several threads.
//!
//! The next line is the one with the earliest timestamp. But the clocks of the nodes may differ, so a line that
//! receives a message waits for the line that sends it. The later lines of its node wait with it, even in other files.
//! Where that leaves a choice, the [`LineOrder`] decides.
//!
//! Parsing JSON takes most of the time, so each thread parses its own chunk of lines. The [`TraceReader`] must get the
//! chunks in order. It is therefore handed from thread to thread like a baton, through a new channel for each chunk.

use super::clock_alignment::ClockShifts;
use super::file::{JsonLine, LineOrder, LineProblem, TraceFile};
use crate::conformance::{LinePreview, Location, TraceReader, WrappingClock, parse_line};
use crate::util::threads::{for_each_parallel, thread_count};
use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{Receiver, channel};
use std::sync::{Mutex, PoisonError};

/// The largest clock difference, in milliseconds. After this time, a missing message is assumed not to be in any file.
const MAX_CLOCK_SKEW_MS: f64 = 1000.0;
/// How much a thread parses at once, in bytes.
const CHUNK_BYTES: usize = 1 << 16;
/// More threads would only wait for the reader.
const MAX_THREADS: usize = 4;

/// Gives the remaining lines of all files to the reader. The times of each file are moved by its shifts.
pub(super) fn read_merged(
    files: &mut [TraceFile],
    shifts: &[ClockShifts],
    order: LineOrder,
    reader: &mut TraceReader,
) -> Result<(), LineProblem> {
    let (hand_over, next_baton) = channel();
    // Sending cannot fail, because the receiver is still here.
    let _ = hand_over.send(reader);
    let queue = Mutex::new(ChunkQueue { lines: MergedLines::new(files, shifts, order), next_baton });

    let threads = thread_count().min(MAX_THREADS);
    // The threads share the queue, and need no state of their own.
    let mut thread_states = vec![(); threads];
    for_each_parallel(&mut thread_states, 0..threads, |(), _| parse_chunks(&queue));

    let queue = queue.into_inner().unwrap_or_else(PoisonError::into_inner);
    queue.lines.error.map_or(Ok(()), Err)
}

/// What the parsing threads share.
struct ChunkQueue<'a> {
    lines: MergedLines<'a>,
    /// The channel on which the thread that takes the next chunk will receive the reader.
    next_baton: Receiver<&'a mut TraceReader>,
}

/// The work of one thread: parses chunks and gives them to the reader, until none is left.
fn parse_chunks(queue: &Mutex<ChunkQueue<'_>>) {
    while let Ok(mut queue) = queue.lock() {
        // 1. Take a chunk, and with it the next place in line for the reader.
        let chunk = queue.lines.next_chunk();
        let (hand_over, next_baton) = channel();
        let baton = std::mem::replace(&mut queue.next_baton, next_baton);
        drop(queue);

        // 2. Parse it, while other threads parse theirs.
        let rows: Vec<_> = chunk.iter().map(|(location, text)| (*location, parse_line(text))).collect();

        // 3. Wait for the reader, give it the rows, and pass it on.
        let Ok(reader) = baton.recv() else { return };
        for (location, row) in &rows {
            reader.add_row(*location, row);
        }
        let is_passed_on = hand_over.send(reader).is_ok();
        if !is_passed_on || rows.is_empty() {
            return;
        }
    }
}

/// The next line of one file, which waits for its turn.
struct Head {
    line: JsonLine,
    preview: LinePreview,
}

/// How far one file has been read.
#[derive(Clone, Default)]
struct Cursor {
    clock: WrappingClock,
    lines: usize,
    /// The highest term in those lines, since a line may omit it.
    term: u64,
}

/// The lines of all files in causal order.
struct MergedLines<'a> {
    files: &'a mut [TraceFile],
    /// The next line of each file, or `None` at its end.
    heads: Vec<Option<Head>>,
    cursors: Vec<Cursor>,
    shifts: &'a [ClockShifts],
    order: LineOrder,
    /// The types of message that the lines read so far have sent. The sending of other types may never be logged.
    sent_types: BTreeSet<String>,
    /// The keys of the messages that the merged lines have sent.
    sent: BTreeSet<u64>,
    /// The error that ended a file early.
    error: Option<LineProblem>,
}

impl<'a> MergedLines<'a> {
    fn new(files: &'a mut [TraceFile], shifts: &'a [ClockShifts], order: LineOrder) -> MergedLines<'a> {
        let heads = files.iter().map(|_| None).collect();
        let cursors = vec![Cursor::default(); files.len()];
        let mut lines = MergedLines {
            files,
            heads,
            cursors,
            shifts,
            order,
            sent_types: BTreeSet::new(),
            sent: BTreeSet::new(),
            error: None,
        };
        for file in 0..lines.files.len() {
            lines.read_head(file);
        }
        lines
    }

    /// Reads the next line of the file with this index.
    fn read_head(&mut self, file: usize) {
        match self.files[file].next_line() {
            Ok(Some(line)) => {
                // A preview parses the line, and a single file does not need one.
                let preview =
                    if self.files.len() > 1 { self.preview(file, &line) } else { LinePreview::default() };
                self.sent_types.extend(preview.sent.iter().map(|message| message.kind.clone()));
                self.heads[file] = Some(Head { line, preview });
            }
            Ok(None) => {}
            Err(note) => self.error = Some(note),
        }
    }

    /// The preview of the next line of a file, with its time on the common clock.
    fn preview(&mut self, file: usize, line: &JsonLine) -> LinePreview {
        let cursor = &mut self.cursors[file];
        let preview = LinePreview::of(&line.text, &mut cursor.clock);
        let shift = self.shifts[file].ms_at_line(cursor.lines);

        cursor.lines += 1;
        cursor.term = cursor.term.max(preview.highest_known_term());
        LinePreview { time_ms: preview.time_ms.map(|time| time + shift), ..preview }
    }

    /// The next lines, each with its location. There are none at the end, or after an error.
    fn next_chunk(&mut self) -> Vec<(Location, String)> {
        let mut chunk = Vec::new();
        let mut bytes = 0;
        while bytes < CHUNK_BYTES
            && self.error.is_none()
            && let Some(file) = self.earliest_file()
            && let Some(Head { line, preview }) = self.heads[file].take()
        {
            self.sent.extend(preview.sent.iter().map(|message| message.matching_hash));
            bytes += line.text.len();
            chunk.push((Location { file_index: file as u16, line: line.number as u32 }, line.text));
            self.read_head(file);
        }
        chunk
    }

    /// The index of the file whose line comes next.
    fn earliest_file(&self) -> Option<usize> {
        let waiting_since = self.waiting_since();
        let overtakes = |LinePreview { node, time_ms: time, .. }: &LinePreview| {
            let since = node.as_deref().and_then(|node| waiting_since.get(node));
            since.zip(*time).is_some_and(|(since, time)| time > *since)
        };

        let ready = self.candidates().filter(|(_, head)| !overtakes(&head.preview));
        let turns = ready.map(|(file, head)| (file, self.turn_of(file, head)));
        let (file, _) = turns.min_by(|(_, left), (_, right)| left.compare(right))?;
        Some(file)
    }

    /// The next line of each file with the file's index, unless an earlier file holds it back.
    fn candidates(&self) -> impl Iterator<Item = (usize, &Head)> {
        let mut nodes_of_earlier_files = BTreeSet::new();
        self.heads.iter().enumerate().filter_map(move |(file, head)| {
            let head = head.as_ref()?;
            let is_held =
                head.preview.node.as_ref().is_some_and(|node| nodes_of_earlier_files.contains(node));
            nodes_of_earlier_files.extend(&self.files[file].nodes_blocking_later_files);
            (!is_held).then_some((file, head))
        })
    }

    /// For each node, the time of its earliest line that waits for a message.
    fn waiting_since(&self) -> BTreeMap<&str, f64> {
        let mut times = BTreeMap::new();
        for (_, head) in self.candidates().filter(|(_, head)| self.waits_for_send(head)) {
            if let Some((node, time)) = head.preview.node.as_deref().zip(head.preview.time_ms) {
                times.entry(node).and_modify(|since| *since = time.min(*since)).or_insert(time);
            }
        }
        times
    }

    /// Whether a line receives a message that no line has sent yet, although the sending of its type is logged.
    fn waits_for_send(&self, head: &Head) -> bool {
        let Some(message) = &head.preview.received else { return false };
        self.sent_types.contains(&message.kind) && !self.sent.contains(&message.matching_hash)
    }

    /// When a line may be read. One whose message has not been sent yet is put off.
    fn turn_of(&self, file: usize, head: &Head) -> Turn {
        let time = head.preview.time_ms;
        let waits_for_send = self.waits_for_send(head);
        let delay = if waits_for_send { MAX_CLOCK_SKEW_MS } else { 0.0 };
        Turn {
            is_blocked: waits_for_send && time.is_none(),
            time: time.map_or(f64::MIN, |time| time + delay),
            term: if self.order == LineOrder::AsWritten { 0 } else { self.cursors[file].term },
        }
    }
}

/// When a line may be read, compared with the next lines of the other files.
struct Turn {
    /// Whether the line has no time and waits for a message, so that it comes after all others.
    is_blocked: bool,
    /// A line without a time follows the one above it at once.
    time: f64,
    /// No line can depend on one of a later term.
    term: u64,
}

impl Turn {
    fn compare(&self, other: &Turn) -> Ordering {
        let by_time = self.time.total_cmp(&other.time);
        self.is_blocked.cmp(&other.is_blocked).then(by_time).then(self.term.cmp(&other.term))
    }
}
