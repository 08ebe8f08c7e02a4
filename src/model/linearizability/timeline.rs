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
/// The spaces in a row: one after the client, and two after the label.
const SEPARATOR_WIDTH: usize = 3;
/// The columns that the bar of an unanswered operation takes from the last time on.
pub(crate) const OPEN_END_WIDTH: usize = 3;

/// Returns the time axis, followed by one line for each operation, in the order of `history`. The operations in
/// `order`, which is a valid order or empty, get a dot at a moment when they can take effect.
pub(crate) fn timeline(history: &[Operation], order: &[usize], width: usize) -> Vec<String> {
    let intervals: Vec<Interval> =
        history.iter().map(|operation| Interval { start: operation.start, end: operation.end }).collect();
    let scale = Scale::new(&intervals);
    let Some(last_time) = scale.times.last() else { return Vec::new() };
    let decimals = history[0].decimals;

    // The last number of the axis, or the end of an unanswered bar, extends past the last time.
    let overhang = Time { digits: *last_time, decimals }.to_string().len().max(OPEN_END_WIDTH);
    let client_names = history.iter().map(|operation| Word(Some(&operation.client)).to_string());
    let clients = TextColumn::new(client_names, MAX_CLIENT_WIDTH);
    let room = width.saturating_sub(clients.width + SEPARATOR_WIDTH + overhang);

    // The labels get up to half of the width, but if possible leave two columns for each time. The bars get the rest.
    let max_label_width = room.saturating_sub(2 * scale.times.len()).min(width / 2).max(MIN_LABEL_WIDTH);
    let labels = TextColumn::new(history.iter().map(Operation::label), max_label_width);
    let scale = scale.fit(room.saturating_sub(labels.width));

    let margin = " ".repeat(clients.width + labels.width + SEPARATOR_WIDTH);
    let mut lines = vec![margin + &scale.axis(decimals)];
    for (row, bar) in scale.bars(&intervals, order).iter().enumerate() {
        lines.push(format!("{} {}  {bar}", clients.cells[row], labels.cells[row]));
    }
    lines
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
pub(crate) struct Interval {
    pub start: u64,
    /// `None` if there was no reply.
    pub end: Option<u64>,
}

/// The columns in which an operation is drawn.
struct Bar {
    first: usize,
    last: usize,
    is_answered: bool,
}

/// Assigns columns to times.
pub(crate) struct Scale {
    /// Sorted and distinct.
    times: Vec<u64>,
    /// The columns between two consecutive times.
    step: usize,
}

impl Scale {
    pub(crate) fn new(intervals: &[Interval]) -> Scale {
        let mut times: Vec<u64> =
            intervals.iter().flat_map(|interval| [Some(interval.start), interval.end]).flatten().collect();
        times.sort_unstable();
        times.dedup();
        Scale { times, step: 1 }
    }

    /// Spreads the times so that, if possible, the last one is at most in this column.
    pub(crate) fn fit(self, last_column: usize) -> Scale {
        let gaps = self.times.len().saturating_sub(1).max(1);
        Scale { step: (last_column / gaps).clamp(1, MAX_STEP), ..self }
    }

    /// Draws a bar for each interval, with dots for those in `order`.
    pub(crate) fn bars(&self, intervals: &[Interval], order: &[usize]) -> Vec<String> {
        let bars: Vec<Bar> = intervals.iter().map(|interval| self.bar(interval)).collect();

        // If there is room, the dots are in different columns and inside their bars.
        let dots = place_dots(&bars, order, Spacing { gap: 1, inset: 1 })
            .or_else(|| place_dots(&bars, order, Spacing { gap: 1, inset: 0 }))
            .or_else(|| place_dots(&bars, order, Spacing { gap: 0, inset: 0 }))
            .unwrap_or_default();

        let mut lines = Vec::new();
        for (index, bar) in bars.iter().enumerate() {
            let position_in_order = order.iter().position(|operation| *operation == index);
            let dot = position_in_order.and_then(|position| dots.get(position).copied());
            lines.push((0..=bar.last).map(|column| bar.symbol(column, dot)).collect());
        }
        lines
    }

    fn bar(&self, interval: &Interval) -> Bar {
        let last = match interval.end {
            Some(end) => self.column_of(end),
            // The bar of an unanswered operation extends past the last time.
            None => self.step * self.times.len().saturating_sub(1) + OPEN_END_WIDTH - 1,
        };
        Bar { first: self.column_of(interval.start), last, is_answered: interval.end.is_some() }
    }

    fn column_of(&self, time: u64) -> usize {
        self.step * self.times.partition_point(|other| *other < time)
    }

    /// Writes each time at its column, omitting those that would touch the previous one.
    fn axis(&self, decimals: u32) -> String {
        let mut axis = String::new();
        for (index, time) in self.times.iter().enumerate() {
            let column = index * self.step;
            if index == 0 || axis.len() < column {
                let time = Time { digits: *time, decimals };
                axis = format!("{axis:column$}{time}");
            }
        }
        axis
    }
}

/// Texts that are padded to the same width.
struct TextColumn {
    cells: Vec<String>,
    width: usize,
}

impl TextColumn {
    /// Texts that are wider than `max_width` are abbreviated.
    fn new(texts: impl Iterator<Item = String>, max_width: usize) -> TextColumn {
        let texts: Vec<String> = texts.map(|text| abbreviate(&text, max_width)).collect();
        let width = texts.iter().map(|text| text.width()).max().unwrap_or(0);
        let cells = texts.iter().map(|text| format!("{text}{}", " ".repeat(width - text.width()))).collect();
        TextColumn { cells, width }
    }
}

/// Replaces the middle of a long text with an ellipsis. Appended values differ at the end, so that is kept.
pub(crate) fn abbreviate(text: &str, max_width: usize) -> String {
    if fitting_bytes(text.chars(), max_width) == text.len() {
        return text.into();
    }
    let head = fitting_bytes(text.chars(), max_width / 2);
    let tail = fitting_bytes(text.chars().rev(), max_width.saturating_sub(1) / 2);
    format!("{}…{}", &text[..head], &text[text.len() - tail..])
}

/// The length in bytes of the leading characters that fit into this many columns.
fn fitting_bytes(chars: impl Iterator<Item = char>, columns: usize) -> usize {
    let mut width = 0;
    let mut bytes = 0;
    for ch in chars {
        width += ch.width().unwrap_or(0).max(1);
        if width > columns {
            break;
        }
        bytes += ch.len_utf8();
    }
    bytes
}

impl Bar {
    /// The symbol in a column up to the last one, if the bar has its `dot` in that column.
    fn symbol(&self, column: usize, dot: Option<usize>) -> char {
        let (line, end) = if self.is_answered { ('─', '┤') } else { ('╌', '?') };
        if column < self.first {
            ' '
        } else if Some(column) == dot {
            '●'
        } else if self.first == self.last {
            '│'
        } else if column == self.first {
            '├'
        } else if column == self.last {
            end
        } else {
            line
        }
    }
}

/// The least distances of a dot, in columns.
struct Spacing {
    /// From the previous dot.
    gap: usize,
    /// From the ends of its bar.
    inset: usize,
}

/// Chooses a column for each operation of `order`. Returns `None` if the spacing does not allow that.
fn place_dots(bars: &[Bar], order: &[usize], Spacing { gap, inset }: Spacing) -> Option<Vec<usize>> {
    // Put each dot as far left as possible.
    let mut dots = Vec::new();
    let mut first_free = 0;
    for index in order {
        let earliest = first_free.max(bars[*index].first + inset);
        dots.push(earliest);
        first_free = earliest + gap;
    }

    // Then move it halfway to its rightmost column.
    let mut last_free = usize::MAX;
    for (dot, index) in dots.iter_mut().zip(order).rev() {
        let latest = last_free.min(bars[*index].last.checked_sub(inset)?);
        *dot += latest.checked_sub(*dot)? / 2;
        last_free = latest.saturating_sub(gap);
    }
    Some(dots)
}
