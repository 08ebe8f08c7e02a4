//! `synod linearizable` on one history and its stale twin, written with every combination of clock, duration, format
//! and time of day.
//!
//! Each log must get its verdict, unless it has one of the [`Excuse`]s that the reference names.

use crate::common::tier::{Thin, by_size, in_parallel};
use crate::history_notations::{check, report};
use serde_json::{Value, json};

/// In milliseconds, like all times here.
const SECOND: u64 = 1000;
const MINUTE: u64 = 60 * SECOND;
const HOUR: u64 = 60 * MINUTE;
const DAY: u64 = 24 * HOUR;
/// The Unix time of the midnight before the logs.
const FIRST_DAY: u64 = 1_772_582_400 * SECOND;

/// How a time ends.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Precision {
    Minutes,
    Seconds,
    /// With this decimal separator.
    Fraction(char),
}

#[derive(Clone, Copy, Debug, PartialEq)]
enum Date {
    Absent,
    BeforeSpace,
    /// With `T` and a zone.
    Iso,
}

#[derive(Clone, Copy, Debug)]
enum Clock {
    Wall { date: Date, hours: u64, is_padded: bool, precision: Precision },
    Stopwatch(char),
    Seconds { is_unix: bool, separator: char },
    Whole { is_unix: bool, unit: &'static str, per_millisecond: u64 },
}

impl Clock {
    fn all() -> Vec<Clock> {
        let mut clocks = Vec::new();
        for precision in
            [Precision::Minutes, Precision::Seconds, Precision::Fraction('.'), Precision::Fraction(',')]
        {
            clocks.push(Clock::Wall { date: Date::Iso, hours: 24, is_padded: true, precision });
            for date in [Date::Absent, Date::BeforeSpace] {
                for (hours, is_padded) in [(24, true), (24, false), (12, true), (12, false)] {
                    clocks.push(Clock::Wall { date, hours, is_padded, precision });
                }
            }
        }
        clocks.extend(['.', ','].map(Clock::Stopwatch));
        for is_unix in [false, true] {
            clocks.extend(['.', ','].map(|separator| Clock::Seconds { is_unix, separator }));
            for (unit, per_millisecond) in [("ms", 1), ("ns", 1_000_000)] {
                clocks.push(Clock::Whole { is_unix, unit, per_millisecond });
            }
        }
        clocks
    }

    fn is_number(self) -> bool {
        matches!(self, Clock::Seconds { .. } | Clock::Whole { .. })
    }

    fn separator(self) -> Option<char> {
        match self {
            Clock::Wall { precision: Precision::Fraction(separator), .. }
            | Clock::Stopwatch(separator)
            | Clock::Seconds { separator, .. } => Some(separator),
            Clock::Wall { .. } | Clock::Whole { .. } => None,
        }
    }

    /// The least difference between two starts in a log.
    fn resolution(self) -> u64 {
        match self {
            Clock::Wall { precision: Precision::Minutes, .. } => MINUTE,
            Clock::Wall { precision: Precision::Seconds, .. } => SECOND,
            _ => 100,
        }
    }

    /// What follows `start` and `end` in the headings. A Unix time shows its unit by its size.
    fn suffix(self) -> String {
        match self {
            Clock::Seconds { is_unix: false, .. } => "_s".into(),
            Clock::Whole { is_unix: false, unit, .. } => format!("_{unit}"),
            _ => String::new(),
        }
    }

    /// Writes a time since the first midnight. An uptime counts from `boot`.
    fn write(self, time: u64, boot: u64) -> String {
        let count = |is_unix| if is_unix { FIRST_DAY + time } else { time - boot };
        let (minute, second, millis) = (time / MINUTE % 60, time / SECOND % 60, time % SECOND);
        match self {
            Clock::Seconds { is_unix, separator } => {
                format!("{}{separator}{millis:03}", count(is_unix) / SECOND)
            }
            Clock::Whole { is_unix, per_millisecond, .. } => (count(is_unix) * per_millisecond).to_string(),
            Clock::Stopwatch(separator) => format!("{minute:02}:{second:02}{separator}{millis:03}"),
            Clock::Wall { date, hours, is_padded, precision } => {
                let hour = if hours == 12 { (time / HOUR + 11) % 12 + 1 } else { time / HOUR % 24 };
                let rest = match precision {
                    Precision::Minutes => String::new(),
                    Precision::Seconds => format!(":{second:02}"),
                    Precision::Fraction(separator) => format!(":{second:02}{separator}{millis:03}"),
                };
                let clock =
                    format!("{hour:0width$}:{minute:02}{rest}", width = if is_padded { 2 } else { 1 });
                let day = format!("2026-03-{:02}", 4 + time / DAY);
                match date {
                    Date::Absent => clock,
                    Date::BeforeSpace => format!("{day} {clock}"),
                    Date::Iso => format!("{day}T{clock}+01:00"),
                }
            }
        }
    }
}

/// What the separator in a column of durations may be taken for.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Separator {
    Clear,
    /// It begins three decimal places in every row.
    Decimal(char),
    Thousands(char),
}

/// How the durations of the short reads and of the long write are written.
#[derive(Clone, Copy, Debug)]
struct Durations {
    heading: &'static str,
    read: &'static str,
    write: &'static str,
    write_ms: u64,
    separator: Separator,
}

const fn durations(
    [heading, read, write]: [&'static str; 3],
    write_ms: u64,
    separator: Separator,
) -> Durations {
    Durations { heading, read, write, write_ms, separator }
}

/// `None` stands for a column of ends.
const DURATIONS: [Option<Durations>; 10] = [
    None,
    Some(durations(["duration_s", "0.012", "3.250"], 3250, Separator::Clear)),
    Some(durations(["elapsed_us", "12000", "3250000"], 3250, Separator::Clear)),
    Some(durations(["took", "12ms", "3.250s"], 3250, Separator::Decimal('.'))),
    Some(durations(["took", "850ns", "950.125ms"], 950, Separator::Decimal('.'))),
    Some(durations(["latency_ms", "12.345", "950.125"], 950, Separator::Decimal('.'))),
    Some(durations(["latency_ms", "12,345", "950,125"], 950, Separator::Decimal(','))),
    Some(durations(["duration_ns", "1,2e7", "3,25e9"], 3250, Separator::Clear)),
    Some(durations(["duration_ms", "12", "3,250"], 3250, Separator::Thousands(','))),
    Some(durations(["took", "12ms", "3.250ms"], 3250, Separator::Thousands('.'))),
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Format {
    Table(char),
    Pairs,
    Json,
}

impl Format {
    fn write(self, headings: &[String; 5], rows: &[[String; 5]]) -> String {
        let quoted = |cell: &String, signs: &[char]| {
            if cell.contains(signs) { format!("\"{cell}\"") } else { cell.clone() }
        };
        let line = |row: &[String; 5]| {
            let named = headings.iter().zip(row);
            match self {
                Format::Table(sign) => {
                    row.each_ref().map(|cell| quoted(cell, &[sign])).join(&sign.to_string())
                }
                Format::Pairs => {
                    named.map(|(name, cell)| format!("{name}={} ", quoted(cell, &[' ']))).collect()
                }
                Format::Json => Value::Object(
                    named
                        .map(|(name, cell)| (name.clone(), json!((cell != "nil").then_some(cell))))
                        .collect(),
                )
                .to_string(),
            }
        };
        let header = matches!(self, Format::Table(_)).then_some(headings);
        header.into_iter().chain(rows).map(|row| line(row) + "\n").collect()
    }
}

/// A time of day that a log crosses, during its write or after it.
#[derive(Clone, Copy, Debug, PartialEq)]
struct Moment {
    time: u64,
    is_during_write: bool,
}

const MOMENTS: [Moment; 6] = [
    Moment { time: 9 * HOUR + 30 * MINUTE, is_during_write: true },
    Moment { time: 12 * HOUR, is_during_write: true },
    Moment { time: 13 * HOUR, is_during_write: true },
    Moment { time: 13 * HOUR, is_during_write: false },
    Moment { time: DAY, is_during_write: true },
    Moment { time: DAY, is_during_write: false },
];

/// Why a log need not get a plain verdict.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Excuse {
    Midnight,
    FullHour,
    EndBeforeStart,
    Thousands,
    TwelveHours,
    /// A whole number may be a Unix time, or an uptime in the smaller unit of the durations.
    UnknownUnit,
}

impl Excuse {
    const REFUSALS: [Excuse; 5] =
        [Excuse::Midnight, Excuse::FullHour, Excuse::EndBeforeStart, Excuse::Thousands, Excuse::UnknownUnit];

    /// What the program and the reference both say.
    fn words(self) -> &'static str {
        match self {
            Excuse::Midnight => "may cross midnight",
            Excuse::FullHour => "the hour may have changed",
            Excuse::EndBeforeStart => "before the start",
            Excuse::Thousands => "thousands separator",
            Excuse::TwelveHours => "12-hour clock",
            Excuse::UnknownUnit => "`start_",
        }
    }
}

#[derive(Clone, Copy, Debug)]
struct Case {
    clock: Clock,
    durations: Option<Durations>,
    format: Format,
    moment: Moment,
    is_stale: bool,
}

impl Case {
    fn all() -> Vec<Case> {
        let mut cases = Vec::new();
        for clock in Clock::all() {
            for durations in DURATIONS {
                for format in [Format::Table(','), Format::Table(';'), Format::Pairs, Format::Json] {
                    for moment in MOMENTS {
                        cases.extend([false, true].map(|is_stale| Case {
                            clock,
                            durations,
                            format,
                            moment,
                            is_stale,
                        }));
                    }
                }
            }
        }
        cases.retain(Case::is_worth_checking);
        cases
    }

    fn is_worth_checking(&self) -> bool {
        // No notation has one sign for both fractions and thousands.
        if let Some(Durations { separator: Separator::Thousands(sign), .. }) = self.durations {
            let in_starts = self.clock.separator().filter(|_| self.clock.is_number());
            if in_starts == Some(sign) || (self.format == Format::Json && sign == '.') {
                return false;
            }
        }
        // Numbers have no time of day, and all formats share the code that follows it.
        self.moment == MOMENTS[0] || (!self.clock.is_number() && matches!(self.format, Format::Table(_)))
    }

    /// A read of nil overlaps the write only just, so a duration that is read too short makes it stale. The last read
    /// follows the write, unless that is read too long.
    fn log(&self) -> String {
        let resolution = self.clock.resolution();
        let tick = resolution.max(SECOND);
        let write_ms = self.durations.map_or(3250, |durations| durations.write_ms);
        let write = self.moment.time - if self.moment.is_during_write { resolution } else { 5 * tick };
        let operations = [
            ("A", write - 2 * tick, "get", "nil"),
            ("B", write, "put", "1"),
            ("C", write + write_ms - write_ms % resolution, "get", "nil"),
            ("D", write + 6 * tick, "get", if self.is_stale { "nil" } else { "1" }),
        ];

        let time = |time| self.clock.write(time, self.moment.time - 10 * SECOND);
        let rows = operations.map(|(client, start, operation, value)| {
            let is_write = operation == "put";
            let second = match self.durations {
                Some(durations) => if is_write { durations.write } else { durations.read }.into(),
                None => time(start + if is_write { write_ms } else { 12 }),
            };
            [client.into(), time(start), second, operation.into(), value.into()]
        });

        let suffix = self.clock.suffix();
        let second = self.durations.map_or(format!("end{suffix}"), |durations| durations.heading.into());
        self.format
            .write(&["client".into(), format!("start{suffix}"), second, "op".into(), "value".into()], &rows)
    }

    fn has(&self, excuse: Excuse) -> bool {
        let Moment { time, is_during_write } = self.moment;
        match (excuse, self.clock) {
            (Excuse::Midnight, Clock::Wall { date: Date::Absent, hours: 24, .. }) => time == DAY,
            (Excuse::FullHour, Clock::Stopwatch(_)) => time % HOUR == 0,
            (Excuse::TwelveHours, Clock::Wall { date, hours: 12, .. }) => {
                time == 13 * HOUR || (time == DAY && date != Date::Absent)
            }
            (Excuse::UnknownUnit, Clock::Whole { is_unix: true, unit: "ms", .. }) => {
                self.durations.is_some_and(|it| {
                    it.heading.ends_with("_us") || it.heading.ends_with("_ns") || it.read.ends_with("ns")
                })
            }
            (Excuse::EndBeforeStart, _) => {
                let starts_over =
                    [Excuse::Midnight, Excuse::FullHour, Excuse::TwelveHours].map(|it| self.has(it));
                starts_over.contains(&true) && is_during_write && self.durations.is_none()
            }
            (Excuse::Thousands, clock) => match self.durations.map(|durations| durations.separator) {
                Some(Separator::Thousands(_)) => true,
                Some(Separator::Decimal(',')) => clock.separator() != Some(','),
                Some(Separator::Decimal(_)) => {
                    clock.separator() == Some(',') && (clock.is_number() || self.format == Format::Table(';'))
                }
                Some(Separator::Clear) | None => false,
            },
            _ => false,
        }
    }

    /// What is wrong with the program's answer, if anything.
    fn fault(self) -> Option<String> {
        let output = check(self.log().as_bytes(), &[]);
        let text = (output.out + &output.err).replace('\n', " ");
        let names = |excuse: Excuse| text.contains(excuse.words());

        let is_right = match output.code {
            Some(2) => Excuse::REFUSALS.into_iter().any(|excuse| self.has(excuse) && names(excuse)),
            Some(3) if self.has(Excuse::UnknownUnit) => names(Excuse::UnknownUnit),
            Some(3) if self.has(Excuse::TwelveHours) => names(Excuse::TwelveHours),
            code => {
                let is_sure = !self.has(Excuse::TwelveHours) && !names(Excuse::TwelveHours);
                is_sure && code == Some(self.is_stale.into())
            }
        };
        (!is_right).then(|| format!("{self:?}\n{}status {:?}: {text:.300}", self.log(), output.code))
    }
}

fn assert_judged_rightly(step: usize) {
    let faults = in_parallel(Case::all().into_iter().step_by(step), Case::fault);
    let faults: Vec<String> = faults.into_iter().flatten().collect();
    assert!(faults.is_empty(), "{} faults:\n\n{}", faults.len(), faults[..faults.len().min(20)].join("\n\n"));
}

#[test]
fn a_sample_of_the_spellings_of_times_is_judged_rightly() {
    assert_judged_rightly(by_size(751, 251));
}

#[test]
#[cfg_attr(not(full_tests), ignore = "cargo test-full")]
fn heavy_every_spelling_of_times_is_judged_rightly() {
    assert_judged_rightly(1);
}

#[test]
fn a_unix_time_beside_a_smaller_unit_gets_no_wrong_verdict() {
    let cases =
        Case::all().into_iter().filter(|case| case.has(Excuse::UnknownUnit) && case.format == Format::Pairs);
    assert_eq!(cases.map(Case::fault).collect::<Vec<_>>(), vec![None; 6]);
}

#[test]
fn the_reference_names_every_excuse() {
    let reference = include_str!("../../docs/reference/histories.md");
    for excuse in Excuse::REFUSALS.into_iter().chain([Excuse::TwelveHours]) {
        assert!(reference.contains(excuse.words()), "{excuse:?}");
    }
}

#[test]
fn only_a_log_that_fits_a_twelve_hour_clock_is_in_doubt() {
    for (starts, is_in_doubt) in [
        (&["11:59:00", "2:00:00"][..], true),
        (&["12:59", "1:00"], true),
        (&["11:59:00Z", "2:00:00Z"], false),
        (&["T12:59", "T01:00"], false),
        (&["12:59", "1:00", "13:00"], false),
        (&["12:59", "1:00.5"], false),
        // Rows may be in any order.
        (&["11:00", "6:00"], false),
        (&["11:00", "2:00", "7:00"], false),
        (&["2026-03-05 12:59", "2026-03-04 01:00"], true),
    ]
    .thin(3)
    {
        let operations = ["write x 1", "read x 1", "read y nil"];
        let rows = starts
            .iter()
            .zip(operations)
            .map(|(start, operation)| format!("A {start} {start} {operation}\n"));
        let report = report(&rows.collect::<String>(), &["--initial", "nil"]);

        let (verdict, ambiguity) = if is_in_doubt {
            ("undecided", json!({"lines": [1, 2]}))
        } else {
            ("not-linearizable", Value::Null)
        };
        assert_eq!((&report["verdict"], &report["ambiguity"]), (&json!(verdict), &ambiguity), "{starts:?}");
        assert_eq!(report["twelve_hour_clock"], is_in_doubt);
    }
}
