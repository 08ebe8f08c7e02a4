//! Looks for evidence against reading a column that is only called `time` as the ends of the calls.
//!
//! Beside a duration, such a column is read as the start. But a logger stamps its line when the call has ended.
//!
//! The stamps count only as starts if, as ends, they make a client overlap its own next call; if the rows are sorted by
//! stamp plus duration and not by stamp; or if only as ends, a read would return a value before any write of it began.

use super::times::OperationTimes;

/// Times are compared with this many decimal places.
const DECIMALS: u32 = 12;

/// The times of one row.
struct Call<'a> {
    client: &'a str,
    stamp: i128,
    duration: i128,
}

/// The rows of a log in their order, with their stamps read as starts.
#[derive(Default)]
pub(super) struct Stamps<'a> {
    rows: Vec<(&'a str, OperationTimes)>,
}

impl<'a> Stamps<'a> {
    pub(super) fn add(&mut self, client: &'a str, span: OperationTimes) {
        self.rows.push((client, span));
    }

    /// Whether the log leaves it open that its stamps are ends.
    pub(super) fn may_be_ends(mut self) -> bool {
        let calls = self.calls();
        if calls.is_empty() {
            return false;
        }

        // Two rounded stamps and a rounded duration can make calls overlap that did not.
        let rounding = resolution(calls.iter().map(|call| call.stamp))
            + resolution(calls.iter().map(|call| call.duration)) / 2;
        let Overlaps { as_starts, as_ends } = longest_overlaps(&calls, rounding);
        if as_ends >= rounding {
            return false;
        }
        let only_starts_overlap = as_starts >= rounding || (as_starts > 0 && as_ends == 0);

        // A program that logs the start of a call usually writes the row when the call has ended.
        let is_sorted_as_starts =
            is_sorted_only_by_end(&calls, 0) || is_sorted_only_by_end(&calls, rounding - 1);
        only_starts_overlap || !is_sorted_as_starts
    }

    /// The rows that have a duration.
    fn calls(&mut self) -> Vec<Call<'a>> {
        if self.rows.iter().any(|(_, span)| span.lacks_hours()) {
            self.rows.iter_mut().for_each(|(_, span)| span.reread_as_minutes());
        }

        let calls = self.rows.iter().filter_map(|(client, span)| {
            let stamp = span.start.digits(DECIMALS) as i128;
            Some(Call { client, stamp, duration: span.end?.digits(DECIMALS) as i128 - stamp })
        });
        calls.collect()
    }
}

/// Whether the rows are in the order of stamp plus duration, but not of their stamps. Both orders get the same tolerance,
/// because a logger may also swap two lines that end at nearly the same time.
fn is_sorted_only_by_end(calls: &[Call<'_>], tolerance: i128) -> bool {
    let is_sorted_by = |time: fn(&Call<'_>) -> i128| {
        calls.is_sorted_by(|above, below| time(above) <= time(below) + tolerance)
    };
    is_sorted_by(|call| call.stamp + call.duration) && !is_sorted_by(|call| call.stamp)
}

/// The largest of a whole unit, a thousandth and so on, of which all these times are multiples.
fn resolution(times: impl Iterator<Item = i128>) -> i128 {
    let mut step = 10_i128.pow(DECIMALS);
    for time in times {
        while time % step != 0 {
            step /= 1000;
        }
    }
    step
}

/// By how much a client overlaps its own next call at most, under each reading of the stamps.
#[derive(Default)]
struct Overlaps {
    as_starts: i128,
    as_ends: i128,
}

/// Two calls that overlap under both readings, by more than `rounding` explains, are evidence for neither.
fn longest_overlaps(calls: &[Call<'_>], rounding: i128) -> Overlaps {
    let mut by_client: Vec<&Call<'_>> = calls.iter().collect();
    by_client.sort_by_key(|call| (call.client, call.stamp));

    let mut longest = Overlaps::default();
    for pair in by_client.windows(2).filter(|pair| pair[0].client == pair[1].client) {
        let distance = pair[1].stamp - pair[0].stamp;
        let as_starts = pair[0].duration - distance;
        let as_ends = pair[1].duration - distance;
        if as_starts.min(as_ends) < rounding {
            longest.as_starts = longest.as_starts.max(as_starts);
            longest.as_ends = longest.as_ends.max(as_ends);
        }
    }
    longest
}
