//! Draws a history as text: one row for each operation, with a bar from its start to its end.
//!
//! ```text
//!               0     2     4     6     7     9
//! A write x 1   ├─────●─────┤
//! B read x → 1        ├─────●─────┤
//! C write x 3               ├╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌?
//! ```
//!
//! Only the order of the times matters, so they are evenly spaced. Two bars share a column exactly if their operations
//! are concurrent. To keep that true, a timeline with very many different times is wider than requested.

use super::operation::{Operation, Time, Word};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// The most columns between two consecutive times.
const MAX_STEP: usize = 6;
const MAX_CLIENT_WIDTH: usize = 10;
/// The least width to which a label is cut.
const MIN_LABEL_WIDTH: usize = 16;

/// Returns the time axis, followed by one line for each operation, in the order of `history`. The operations in
/// `order`, which is a valid order or empty, get a dot at a moment when they can take effect.
pub(crate) fn timeline(history: &[Operation], order: &[usize], width: usize) -> Vec<String> {
    let intervals: Vec<Interval> = history.iter().map(|operation| (operation.start, operation.end)).collect();
    let scale = Scale::new(&intervals);
    let Some(last_time) = scale.times.last() else { return Vec::new() };
    let decimals = history[0].decimals[0];
    // The last number of the axis, or the end of an unanswered bar, extends past the last time.
    let overhang = Time { digits: *last_time, decimals }.to_string().len().max(3);
    let clients =
        column(history.iter().map(|operation| Word(Some(&operation.client)).to_string()), MAX_CLIENT_WIDTH);
    let room = width.saturating_sub(clients[0].width() + 3 + overhang);
    let label_width = room.saturating_sub(2 * scale.times.len()).min(width / 2).max(MIN_LABEL_WIDTH);
    let labels = column(history.iter().map(Operation::label), label_width);
    let scale = scale.fit(room.saturating_sub(labels[0].width()));
    let margin = " ".repeat(clients[0].width() + labels[0].width() + 3);
    let rows = clients.iter().zip(&labels).zip(scale.bars(&intervals, order));
    let rows = rows.map(|((client, label), bar)| format!("{client} {label}  {bar}"));
    std::iter::once(margin + &scale.axis(decimals)).chain(rows).collect()
}

/// Replaces a symbol of a timeline with an ASCII character of the same width.
pub(crate) fn ascii_symbol(symbol: char) -> char {
    match symbol {
        '├' | '┤' | '│' => '|',
        '─' => '-',
        '╌' | '…' => '~',
        '·' => '.',
        '●' => '*',
        '→' => '=',
        '◄' => '<',
        other => other,
    }
}

/// The start and end times of an operation.
pub(super) type Interval = (u64, Option<u64>);

/// Assigns columns to times.
pub(super) struct Scale {
    /// Sorted and distinct.
    times: Vec<u64>,
    /// The columns between two consecutive times.
    step: usize,
}

impl Scale {
    pub(super) fn new(intervals: &[Interval]) -> Scale {
        let mut times: Vec<u64> =
            intervals.iter().flat_map(|(start, end)| [Some(*start), *end]).flatten().collect();
        times.sort_unstable();
        times.dedup();
        Scale { times, step: 1 }
    }

    /// Spreads the times so that, if possible, the last one is at most in this column.
    pub(super) fn fit(self, last_column: usize) -> Scale {
        Scale { step: (last_column / self.times.len().saturating_sub(1).max(1)).clamp(1, MAX_STEP), ..self }
    }

    /// Draws a bar for each interval, with dots for those in `order`.
    pub(super) fn bars(&self, intervals: &[Interval], order: &[usize]) -> Vec<String> {
        let column = |time: u64| self.step * self.times.partition_point(|other| *other < time);
        let open_end = self.step * self.times.len().saturating_sub(1) + 2;
        let spans: Vec<(usize, usize)> =
            intervals.iter().map(|(start, end)| (column(*start), end.map_or(open_end, column))).collect();
        let points =
            [(1, 1), (1, 0), (0, 0)].into_iter().find_map(|(gap, inset)| points(&spans, order, gap, inset));
        let point = |index: usize| Some(points.as_ref()?[order.iter().position(|other| *other == index)?]);
        (0..spans.len()).map(|index| bar(spans[index], intervals[index].1.is_some(), point(index))).collect()
    }

    /// Writes each time at its column, omitting those that would touch the previous one.
    fn axis(&self, decimals: u32) -> String {
        let mut axis = String::new();
        for (index, time) in self.times.iter().enumerate() {
            if index == 0 || axis.len() < index * self.step {
                let time = Time { digits: *time, decimals };
                axis = format!("{axis:width$}{time}", width = index * self.step);
            }
        }
        axis
    }
}

/// Cuts texts to at most `max_width` columns, and pads them to the same width.
fn column(texts: impl Iterator<Item = String>, max_width: usize) -> Vec<String> {
    let texts: Vec<String> = texts.map(|text| abbreviate(&text, max_width)).collect();
    let width = texts.iter().map(|text| text.width()).max().unwrap_or(0);
    texts.iter().map(|text| format!("{text}{}", " ".repeat(width - text.width()))).collect()
}

/// Replaces the middle of a long text with an ellipsis. Appended values differ at the end, so that is kept.
pub(crate) fn abbreviate(text: &str, max_width: usize) -> String {
    fn take(chars: impl Iterator<Item = char>, mut room: usize) -> usize {
        let fitting = chars.map_while(|ch| {
            room = room.checked_sub(ch.width().unwrap_or(0).max(1))?;
            Some(ch.len_utf8())
        });
        fitting.sum()
    }
    if take(text.chars(), max_width) == text.len() {
        return text.into();
    }
    let (head, tail) =
        (take(text.chars(), max_width / 2), take(text.chars().rev(), max_width.saturating_sub(1) / 2));
    format!("{}…{}", &text[..head], &text[text.len() - tail..])
}

fn bar((start, end): (usize, usize), is_answered: bool, point: Option<usize>) -> String {
    let symbol = |column: usize| match column {
        _ if column < start => ' ',
        _ if Some(column) == point => '●',
        _ if start == end => '│',
        _ if column == start => '├',
        _ if column == end && is_answered => '┤',
        _ if column == end => '?',
        _ if is_answered => '─',
        _ => '╌',
    };
    (0..=end).map(symbol).collect()
}

/// Chooses a column for each operation of `order`, at least `gap` after the previous one and `inset` inside its bar.
fn points(spans: &[(usize, usize)], order: &[usize], gap: usize, inset: usize) -> Option<Vec<usize>> {
    let (mut points, mut free) = (Vec::new(), 0);
    for index in order {
        let earliest = free.max(spans[*index].0 + inset);
        points.push(earliest);
        free = earliest + gap;
    }
    let mut limit = usize::MAX;
    for (point, index) in points.iter_mut().zip(order).rev() {
        let latest = limit.min(spans[*index].1.checked_sub(inset)?);
        *point += latest.checked_sub(*point)? / 2;
        limit = latest.saturating_sub(gap);
    }
    Some(points)
}
