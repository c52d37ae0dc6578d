//! The points of a curve from a CSV file, as spreadsheets and monitoring systems save it.
//!
//! Each line has a time and a rate, separated by a comma, a semicolon or a tab. Titles may come first.
//! Files are often joined or extended by hand, so each line may have a delimiter of its own.

use faultlab_core::engine::{Rate, Span};
use faultlab_kit::csv;

const CURE: &str = "write a time and a rate in each line, such as `60,250` or `1m,250/s`";
/// Times from here on are Unix times in seconds, and from a thousand times as much in milliseconds.
const UNIX: u64 = 1_000_000_000;

/// A time in the first column.
#[derive(Clone, Copy)]
enum Moment {
    /// Counted from the beginning of the run.
    Relative(Span),
    /// A date or a time of day. The first of them is the beginning of the run.
    Absolute(Span),
}

/// The points, or the first line that is none.
pub(super) fn points(text: &str) -> Result<Vec<(Span, Rate)>, String> {
    let mut rows = Vec::new();
    let text = text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    for (line, number) in text.split(['\n', '\r']).zip(1..) {
        let cells = cells(line);
        let Some(time) = cells.first().filter(|time| !time.starts_with('#')) else { continue };
        let wrong = |what: String| format!("line {number} of the CSV {what}: {CURE}");
        let moment = match moment(time) {
            Some(moment) => moment,
            None if rows.is_empty() && cells.get(1).is_none_or(|cell| super::rate(cell).is_none()) => continue,
            None => return Err(wrong(format!("begins with `{time:.40}`, which is no time"))),
        };
        let rate = match &cells[1..] {
            [rate] => super::rate(rate).ok_or_else(|| wrong(format!("has `{rate:.40}`, which is no rate")))?,
            [] => return Err(wrong("has no rate".into())),
            more => return Err(wrong(format!("has {} columns", more.len() + 1))),
        };
        rows.push((moment, rate));
    }
    if rows.is_empty() {
        return Err(format!("no line of the CSV begins with a time: {CURE}"));
    }
    let absolute = |(moment, _): &(Moment, Rate)| match moment {
        Moment::Absolute(at) => Some(*at),
        Moment::Relative(_) => None,
    };
    let begin = rows.iter().filter_map(absolute).min().unwrap_or(Span::ZERO);
    let point = |(moment, rate)| match moment {
        Moment::Absolute(at) => (at - begin, rate),
        Moment::Relative(at) => (at, rate),
    };
    Ok(rows.into_iter().map(point).collect())
}

/// The cells of a line, without empty ones at the end. A comma within a cell is its decimal point.
fn cells(line: &str) -> Vec<String> {
    // A tab behind another delimiter only aligns the columns.
    let line = line.trim().replace(";\t", ";").replace(",\t", ",");
    let mut cells = split(&line).unwrap_or_default();
    // A quote may be unclosed, or enclose the whole line. But `"1,200"` is one number, and not a time with a rate.
    let is_number = |cell: &String| super::rate(cell).is_some();
    if cells.len() < 2 && !cells.iter().any(is_number) {
        cells = split(&line.replace('"', "")).unwrap_or_default();
    }
    while cells.last().is_some_and(String::is_empty) {
        cells.pop();
    }
    cells
}

/// `None` if the line is empty, or a comment, or its quotes do not match.
fn split(line: &str) -> Option<Vec<String>> {
    let record = csv::records(line).ok()?.pop()?;
    Some(record.cells.iter().map(|cell| cell.replace(',', ".")).collect())
}

/// Seconds, a length with a unit, a Unix time, a time of day, or a date with a time.
fn moment(text: &str) -> Option<Moment> {
    if let Ok(length) = text.parse() {
        return Some(Moment::Relative(length));
    }
    if text.contains(':') {
        return date_and_time(text).map(Moment::Absolute);
    }
    let whole: u64 = text.split('.').next()?.parse().ok()?;
    let unit = if whole >= UNIX * 1_000 { "ms" } else { "s" };
    let length = format!("{text}{unit}").parse().ok()?;
    Some(if whole >= UNIX { Moment::Absolute(length) } else { Moment::Relative(length) })
}

/// `12:30`, `12:30:15`, `2026-03-01 12:30:15` or `2026-03-01T12:30:15.5Z`. All lines are taken to have the same time zone.
fn date_and_time(text: &str) -> Option<Span> {
    let (days, time) = match text.split_once(['T', ' ']) {
        Some((date, time)) => (days(date)?, time),
        None => (0, text),
    };
    let mut parts = time.split(['Z', '+', '-']).next()?.split(':');
    let hours: u16 = parts.next()?.parse().ok()?;
    let minutes: u8 = parts.next()?.parse().ok()?;
    let seconds: Span = format!("{}s", parts.next().unwrap_or("0")).parse().ok()?;
    Some(Span::from_secs((days * 24 + u64::from(hours)) * 3_600 + u64::from(minutes) * 60) + seconds)
}

/// The days from the beginning of 1970 to a date such as `2026-03-01`.
fn days(date: &str) -> Option<u64> {
    const BEFORE_MONTH: [u64; 12] = [0, 31, 59, 90, 120, 151, 181, 212, 243, 273, 304, 334];
    let numbers: Option<Vec<u64>> = date.split('-').map(|number| number.parse().ok()).collect();
    let [year @ 1970..2100, month @ 1..=12, day @ 1..=31] = numbers?[..] else { return None };
    // Within these years every fourth is a leap year.
    let leap_days = (year - 1969 + u64::from(month > 2)) / 4;
    Some((year - 1970) * 365 + leap_days + BEFORE_MONTH[month as usize - 1] + day - 1)
}
