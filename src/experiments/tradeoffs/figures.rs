//! The figures of a run, computed from its requests. Conclusions and claims refer to them by their field names.
//!
//! A *gap* is the time between two replies. If there is a reader, gaps and unanswered requests are those of the reader.

use super::{DURATION_MS, END_MS, Fault, FinishedRun, INTERVAL_MS, Kind, Request, TIMEOUT_MS, seconds};
use crate::i18n::MessageCatalog;
use crate::model::{ABSENT_TEXT, UiText};
use serde::{Deserialize, Serialize};
use std::ops::Range;

/// A shorter gap needs no outage: a redirect or a rise in latency is enough.
const NOTABLE_GAP_MS: u64 = 3 * INTERVAL_MS;

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Figures {
    /// The median latency of the writes that were answered.
    #[serde(rename = "write")]
    pub median_write_ms: Option<u64>,
    /// The same for reads.
    #[serde(rename = "read")]
    pub median_read_ms: Option<u64>,
    /// The longest gap, or `None` if the run ended in a gap.
    #[serde(rename = "gap")]
    pub longest_gap_ms: Option<u64>,
    /// The gaps that are long, or that contain a whole outage.
    pub gaps: Vec<TimeSpan>,
    /// The requests without a reply at the end. Without this figure, a dead cluster would look fast.
    pub unanswered: usize,
    /// The confirmed writes that no node has after the cluster was repaired and left to settle.
    #[serde(rename = "lost")]
    pub lost_writes: usize,
    /// The reads that missed a write that was confirmed before they began.
    #[serde(rename = "stale")]
    pub stale_reads: usize,
    /// The messages between nodes for each write before the first fault, including heartbeats.
    #[serde(rename = "messages")]
    pub messages_per_write: Option<u64>,
    /// The period before the first fault.
    #[serde(rename = "before")]
    pub before_faults: Period,
    /// The period after each fault. Faults at the same time share one.
    #[serde(rename = "after")]
    pub after_each_fault: Vec<Period>,
}

/// The figures from a fault until the next one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Period {
    pub from: u64,
    pub until: u64,
    #[serde(rename = "write")]
    pub median_write_ms: Option<u64>,
    #[serde(rename = "stale")]
    pub stale_reads: usize,
    /// A gap that lasts through several periods counts in each of them, with its whole length.
    #[serde(rename = "gap")]
    pub longest_gap_ms: Option<u64>,
}

impl Figures {
    pub(super) fn of(
        record: &FinishedRun,
        subject: Kind,
        faults: &[Fault],
        healthy_messages: u64,
    ) -> Figures {
        let of_kind = |kind| record.requests.iter().filter(move |request| request.kind == kind);
        let writes_in = |period: Range<u64>| {
            of_kind(Kind::Write).filter(move |write| period.contains(&write.first_arrival_ms()))
        };
        let gaps = gaps(of_kind(subject));
        let stale_reads = || of_kind(Kind::Read).filter(|read| read.is_lost_or_stale);

        let mut bounds: Vec<u64> = faults.iter().map(|fault| fault.at).chain([DURATION_MS]).collect();
        bounds.dedup();
        let period = |from: u64, until: u64| Period {
            from,
            until,
            median_write_ms: median_latency(writes_in(from..until)),
            stale_reads: stale_reads()
                .filter(|read| (from..until).contains(&read.first_arrival_ms()))
                .count(),
            longest_gap_ms: longest(gaps.iter().filter(|gap| gap.counts_in(from..until))),
        };

        let is_notable = |gap: &TimeSpan| {
            gap.length() > NOTABLE_GAP_MS || record.outages.iter().any(|(_, outage)| gap.contains(*outage))
        };
        let healthy_writes = writes_in(0..bounds[0]).count() as u64;
        Figures {
            median_write_ms: median_latency(of_kind(Kind::Write)),
            median_read_ms: median_latency(of_kind(Kind::Read)),
            longest_gap_ms: longest(gaps.iter()),
            gaps: gaps.iter().copied().filter(is_notable).collect(),
            unanswered: of_kind(subject).filter(|request| request.reply.is_none()).count(),
            lost_writes: of_kind(Kind::Write).filter(|write| write.is_lost_or_stale).count(),
            stale_reads: stale_reads().count(),
            messages_per_write: (healthy_messages + healthy_writes / 2).checked_div(healthy_writes),
            before_faults: period(0, bounds[0]),
            after_each_fault: bounds.array_windows().map(|&[start, end]| period(start, end)).collect(),
        }
    }
}

fn median_latency<'a>(requests: impl Iterator<Item = &'a Request>) -> Option<u64> {
    let mut latencies: Vec<u64> = requests.filter_map(Request::latency).collect();
    latencies.sort_unstable();
    latencies.get(latencies.len() / 2).copied()
}

/// The time that a gap or an outage takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
pub struct TimeSpan {
    pub start: u64,
    /// `None` if the run ended first, which says nothing about what would have happened next.
    pub end: Option<u64>,
}

impl TimeSpan {
    /// Its length within the run.
    pub fn length(self) -> u64 {
        self.end.unwrap_or(END_MS) - self.start
    }

    fn contains(self, other: TimeSpan) -> bool {
        self.start <= other.start && other.end.unwrap_or(END_MS) <= self.end.unwrap_or(END_MS)
    }

    pub(super) fn overlaps(self, times: &Range<u64>) -> bool {
        self.start < times.end && self.end.is_none_or(|end| end > times.start)
    }

    /// "300 ms", or "300+ ms" if the run ended first.
    pub(crate) fn label(self) -> String {
        format!("{}{} ms", self.length(), if self.end.is_some() { "" } else { "+" })
    }

    /// When it was, as part of a sentence.
    pub(crate) fn describe(self, catalog: &MessageCatalog) -> String {
        let key = if self.end.is_some() { "tradeoffs.span" } else { "tradeoffs.span-open" };
        catalog.format(&UiText::plain(key).with("start", seconds(self.start)).with("time", self.length()))
    }

    /// The last confirmation before an outage precedes its fault, so a gap that begins just before the end of a period
    /// is left to the next one.
    fn counts_in(self, period: Range<u64>) -> bool {
        let end = self.end.unwrap_or(u64::MAX);
        let is_left_to_next =
            end > period.end && self.start + 2 * INTERVAL_MS > period.end && period.end < DURATION_MS;
        end > period.start && !is_left_to_next
    }
}

fn gaps<'a>(requests: impl Iterator<Item = &'a Request> + Clone) -> Vec<TimeSpan> {
    let Some(mut start) = requests.clone().next().map(Request::first_arrival_ms) else { return Vec::new() };
    let mut replies: Vec<u64> =
        requests.clone().filter_map(|request| Some(request.reply?.received_ms)).collect();
    replies.sort_unstable();

    let mut gaps = Vec::new();
    for &end in &replies {
        gaps.push(TimeSpan { start, end: Some(end) });
        start = end;
    }

    // The run ends in a gap if requests are still waiting, and none was answered for a whole timeout.
    if replies.len() < requests.count() && start + TIMEOUT_MS <= END_MS {
        gaps.push(TimeSpan { start, end: None });
    }
    gaps
}

/// `None` if the run ended in one of the gaps.
fn longest<'a>(mut gaps: impl Iterator<Item = &'a TimeSpan>) -> Option<u64> {
    gaps.try_fold(0, |longest, gap| Some(longest.max(gap.end? - gap.start)))
}

/// A figure that a question shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Figure {
    #[serde(rename = "write")]
    WriteLatency,
    /// The median latency of writes before the first fault.
    WriteBeforeFault,
    /// The median latency of writes from the first fault until the second.
    WriteAfterFault,
    #[serde(rename = "read")]
    ReadLatency,
    #[serde(rename = "gap")]
    LongestGap,
    Unanswered,
    Lost,
    Stale,
    #[serde(rename = "messages")]
    MessagesPerWrite,
}

impl Figure {
    /// The part of the run that it covers, unless that is the whole.
    fn period(self, figures: &Figures) -> Option<&Period> {
        match self {
            Figure::WriteBeforeFault => Some(&figures.before_faults),
            Figure::WriteAfterFault => figures.after_each_fault.first(),
            _ => None,
        }
    }

    pub fn label(self, figures: &Figures, catalog: &MessageCatalog) -> String {
        let text = match self {
            Figure::WriteLatency | Figure::WriteBeforeFault | Figure::WriteAfterFault => {
                match self.period(figures) {
                    Some(period) => UiText::plain("tradeoffs.write-between")
                        .with("start", seconds(period.from))
                        .with("end", seconds(period.until)),
                    None => UiText::plain("tradeoffs.write"),
                }
            }
            Figure::ReadLatency => UiText::plain("tradeoffs.read"),
            Figure::LongestGap => UiText::plain("tradeoffs.gap"),
            Figure::Unanswered => UiText::plain("tradeoffs.unanswered"),
            Figure::Lost => UiText::plain("tradeoffs.lost"),
            Figure::Stale => UiText::plain("tradeoffs.stale"),
            Figure::MessagesPerWrite => UiText::plain("tradeoffs.messages"),
        };
        catalog.format(&text)
    }

    pub fn value(self, figures: &Figures) -> String {
        let time = |time: Option<u64>| time.map_or(ABSENT_TEXT.into(), |time| format!("{time} ms"));
        match self {
            Figure::WriteLatency | Figure::WriteBeforeFault | Figure::WriteAfterFault => {
                time(self.period(figures).map_or(figures.median_write_ms, |period| period.median_write_ms))
            }
            Figure::ReadLatency => time(figures.median_read_ms),
            Figure::LongestGap => match figures.gaps.iter().map(|gap| gap.length()).max() {
                Some(longest) if figures.longest_gap_ms.is_none() => format!("{longest}+ ms"),
                _ => time(figures.longest_gap_ms),
            },
            Figure::Unanswered => figures.unanswered.to_string(),
            Figure::Lost => figures.lost_writes.to_string(),
            Figure::Stale => figures.stale_reads.to_string(),
            Figure::MessagesPerWrite => {
                figures.messages_per_write.map_or(ABSENT_TEXT.into(), |count| count.to_string())
            }
        }
    }

    /// Whether the figure shows a failure, as opposed to a cost.
    pub fn is_failure(self, figures: &Figures) -> bool {
        match self {
            Figure::LongestGap => figures.longest_gap_ms.is_none(),
            Figure::Unanswered => figures.unanswered > 0,
            Figure::Lost => figures.lost_writes > 0,
            Figure::Stale => figures.stale_reads > 0,
            Figure::WriteLatency
            | Figure::WriteBeforeFault
            | Figure::WriteAfterFault
            | Figure::ReadLatency
            | Figure::MessagesPerWrite => false,
        }
    }
}
