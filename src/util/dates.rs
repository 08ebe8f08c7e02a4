//! Dates and times of day, in the forms of ISO 8601, for client logs and traces.

use jiff::civil::Date;
use jiff::fmt::temporal::Pieces;

pub(crate) const EPOCH: Date = Date::constant(1970, 1, 1);
/// A time without a date gets one that no zone can move before 1970.
const DEFAULT_DAY: Date = Date::constant(1970, 1, 3);
/// Calendar, week and ordinal dates with their lengths, in the extended and the basic form.
const DATES: [(&str, usize); 7] = [
    ("%F", 10),
    ("%Y/%m/%d", 10),
    ("%Y%m%d", 8),
    ("%G-W%V-%u", 10),
    ("%GW%V%u", 8),
    ("%Y-%j", 8),
    ("%Y%j", 7),
];

/// How a time is written. Times of different kinds cannot be compared.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum TimeFormat {
    Number,
    Wall { has_date: bool, has_zone: bool },
}

pub(crate) struct WallTime {
    /// Since 1970. A leap second repeats the second before it.
    pub nanoseconds: i64,
    /// The value of the last digit that is written, in nanoseconds.
    pub precision_ns: u64,
    pub is_leap_second: bool,
    /// Whether a 12-hour clock could show it: its hour is from 1 to 12, and it has neither a `T` nor a zone.
    pub fits_twelve_hours: bool,
    pub format: TimeFormat,
}

impl WallTime {
    /// Since 1970, or since midnight if there is no date.
    pub(crate) fn milliseconds(&self) -> f64 {
        let has_date = matches!(self.format, TimeFormat::Wall { has_date: true, .. });
        let origin = if has_date { 0 } else { DEFAULT_DAY.duration_since(EPOCH).as_secs() };
        let seconds = self.nanoseconds / 1_000_000_000 + i64::from(self.is_leap_second) - origin;
        seconds as f64 * 1e3 + (self.nanoseconds % 1_000_000_000) as f64 / 1e6
    }
}

/// Reads a time of day, which may have a date and a zone. The zone may follow a space, as in Go's `+0100 CET`.
pub(crate) fn parse(word: &str) -> Option<WallTime> {
    let (date, rest) = word.split_once(['T', 't', ' ']).unwrap_or(("", word));
    let (time, zone) = rest.split_at(rest.find(['Z', 'z', '+', '-', ' ', '[']).unwrap_or(rest.len()));
    let decimals = time.split_once(['.', ',']).map_or(0, |(_, fraction)| fraction.len());
    let (time, fraction) = time.split_once(['.', ',']).unwrap_or((time, "0"));
    if fraction.is_empty()
        || !fraction.bytes().all(|byte| byte.is_ascii_digit())
        || fraction.trim_end_matches('0').len() > 9
        || !word.contains([':', 'T', 't', ' '])
    {
        return None;
    }

    // ISO 8601 does not allow an hour of one digit, as in `9:07`.
    let has_short_hour = matches!(time.as_bytes(), [_, b':', _, _, ..]);
    let time = if has_short_hour { &format!("0{time}") } else { time };

    // A fraction belongs to the last unit that is written.
    let digits = time.replace(':', "");
    let unit_seconds: i64 = match digits.len() {
        2 => 3600,
        4 => 60,
        _ => 1,
    };
    let fraction = unit_seconds * format!("{fraction:0<9.9}").parse::<i64>().ok()?;

    let is_end_of_day = digits.trim_end_matches('0') == "24";
    let text = format!("1970-01-01T{}", if is_end_of_day { "00" } else { time });
    let pieces = Pieces::parse(&text).ok()?;
    let offset = if zone.trim().is_empty() { None } else { Some(seconds_ahead_of_utc(zone)?) };

    let day = if date.is_empty() { DEFAULT_DAY } else { read_date(date)? };
    let day = if is_end_of_day { day.tomorrow().ok()? } else { day };
    let local = day.to_datetime(pieces.time()?).duration_since(EPOCH.into()).as_secs();
    let seconds = local - offset.unwrap_or(0);
    Some(WallTime {
        nanoseconds: seconds.checked_mul(1_000_000_000)?.checked_add(fraction)?,
        precision_ns: unit_seconds.unsigned_abs() * 10_u64.pow(9 - decimals.min(9) as u32),
        is_leap_second: digits.get(4..) == Some("60"),
        fits_twelve_hours: (1..=12).contains(&pieces.time()?.hour())
            && offset.is_none()
            && !word.contains(['T', 't']),
        format: TimeFormat::Wall { has_date: !date.is_empty(), has_zone: offset.is_some() },
    })
}

/// Reads a zone such as `Z`, `+1`, `+0100 CET` or `UTC +01:00`. A name alone, such as `[Europe/Paris]`, gives no offset.
pub(crate) fn seconds_ahead_of_utc(zone: &str) -> Option<i64> {
    let zone = zone.trim();
    let after_utc = ["UTC", "GMT", "[UTC]", "Z", "z"].iter().find_map(|name| zone.strip_prefix(name));
    let offset = after_utc.unwrap_or(zone).trim_start();
    if !offset.starts_with(['+', '-']) {
        return after_utc.filter(|rest| rest.is_empty() || rest.starts_with([' ', '['])).map(|_| 0);
    }

    let (sign, digits) = offset.split_whitespace().next()?.split_at(1);
    let padding = if digits.split(':').next()?.len() == 1 { "0" } else { "" };

    // jiff reads an offset only as a part of a timestamp.
    let timestamp = format!("1970-01-01T00:00{sign}{padding}{digits}");
    Some(Pieces::parse(&timestamp).ok()?.to_numeric_offset()?.seconds().into())
}

fn read_date(text: &str) -> Option<Date> {
    let mut forms = DATES.iter().filter(|(_, length)| *length == text.len());
    forms.find_map(|(form, _)| Date::strptime(form, text).ok())
}
