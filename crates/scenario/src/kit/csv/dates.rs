//! A date, a time of day, or both, with a time zone. Times are in nanoseconds.

use super::numbers::billionths;
use super::units::{DAY, HOUR, MINUTE, SECOND, tokens};

const MONTHS: &str = "january february march april may june july august september october november december";
const WEEKDAYS: &str = "monday tuesday wednesday thursday friday saturday sunday";

/// How `03/04/2025` is read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Order {
    DayFirst,
    MonthFirst,
}

pub(super) struct Timestamp {
    /// From the beginning of 1970 to that of the day.
    pub(super) date: Option<i128>,
    /// From the beginning of the day.
    pub(super) clock: Option<i128>,
    /// As it is written, in lower case. Empty if there is none.
    pub(super) zone: String,
}

impl Timestamp {
    pub(super) fn in_any_order(cell: &str) -> Option<Self> {
        Self::parse(cell, Order::DayFirst).or_else(|| Self::parse(cell, Order::MonthFirst))
    }

    pub(super) fn parse(cell: &str, order: Order) -> Option<Self> {
        let text = with_separators(cell.to_lowercase());
        let Some(colon) = text.find(':') else {
            return Some(Self { date: Some(date(&text, order)?), clock: None, zone: String::new() });
        };
        let before = text[..colon].trim_end_matches(|character: char| character.is_ascii_digit());
        let after = text[colon..].trim_start_matches(|character| matches!(character, '0'..='9' | ':' | '.' | ','));
        let mut clock = clock(&text[before.len()..text.len() - after.len()])?;
        let mut day = before.to_owned();
        let mut zone = String::new();
        for word in after.replace('.', "").split_whitespace() {
            match word {
                // In `11:30-12:00 PM` it is about the end.
                "am" | "pm" if !zone.is_empty() => return None,
                "am" => clock %= 12 * HOUR,
                "pm" => clock = clock % (12 * HOUR) + 12 * HOUR,
                // The command `date` writes the year last.
                _ if word.bytes().all(|byte| byte.is_ascii_digit()) => day.push_str(word),
                _ if offset(word).is_some() => zone = word.into(),
                _ if !zone.is_empty() => {}
                _ if word.len() > 2 && word.starts_with(char::is_lowercase) => zone = word.into(),
                _ => return None,
            }
        }
        let date = if day.is_empty() { None } else { Some(date(&day, order)?) };
        Some(Self { date, clock: Some(clock), zone })
    }
}

/// How far a zone is ahead of UTC. Names such as CST and IST stand for several zones, so they have no offset.
pub(super) fn offset(zone: &str) -> Option<i128> {
    let hours = match zone {
        "z" | "utc" | "gmt" => 0,
        "cet" => 1,
        "cest" => 2,
        "edt" => -4,
        "est" => -5,
        "pdt" => -7,
        "pst" => -8,
        _ => {
            // Java adds the name: `+01:00[Europe/Paris]`.
            let signed = zone.trim_start_matches("utc").trim_start_matches("gmt").split('[').next()?;
            let digits = signed.strip_prefix(['+', '-'])?.replace(':', "");
            let number = i128::from(digits.parse::<u16>().ok()?);
            let size = if digits.len() > 2 { number / 100 * HOUR + number % 100 * MINUTE } else { number * HOUR };
            return Some(if signed.starts_with('-') { -size } else { size });
        }
    };
    Some(hours * HOUR)
}

/// Spells out `20260301`, `2026030112` and `20260301t123000z`. Unix times of this age have other lengths.
fn with_separators(text: String) -> String {
    // Web servers log `01/mar/2026:12:30:00`.
    if matches!(text.as_bytes().get(6..12), Some([b'/', b'2', b'0', b'0'..=b'9', _, b':'])) {
        return text.replacen(':', " ", 1);
    }
    // pandas adds `.0` in a column with a gap.
    let mut compact = text.strip_suffix(".0").unwrap_or(&text).replacen('t', "", 1);
    if compact.len() == 10 && compact.bytes().all(|byte| byte.is_ascii_digit()) {
        compact.push_str("00");
    }
    let digits = compact.bytes().take_while(u8::is_ascii_digit).count();
    if !text.starts_with("20") || ![8, 12, 14].contains(&digits) {
        return text;
    }
    for (index, separator) in [(12, ':'), (10, ':'), (8, ' '), (6, '-'), (4, '-')] {
        if index < digits {
            compact.insert(index, separator);
        }
    }
    compact
}

/// `12:30` or `12:30:15.5`. A stopwatch may show more than 24 hours.
fn clock(text: &str) -> Option<i128> {
    let mut parts = text.splitn(3, ':');
    let hours: u16 = parts.next()?.parse().ok()?;
    let minutes: u8 = parts.next()?.parse().ok()?;
    let seconds = billionths(&parts.next().unwrap_or("0").replace(',', "."))?;
    (minutes <= 60 && seconds < 61 * SECOND).then(|| i128::from(hours) * HOUR + i128::from(minutes) * MINUTE + seconds)
}

fn date(text: &str, order: Order) -> Option<i128> {
    let find = |names: &str, word: &str| names.split(' ').position(|name| word.len() > 2 && name.starts_with(word));
    // Python and pandas write a length of time as `2 days 12:30:15`.
    if let Some((days, "" | "s")) = text.trim_end_matches([' ', ',']).split_once("day")
        && let Ok(days) = days.trim().parse::<u32>()
    {
        return Some(i128::from(days) * DAY);
    }
    let mut numbers = Vec::new();
    let mut month = None;
    for token in tokens(text) {
        match token {
            "t" | "at" | "st" | "nd" | "rd" | "th" | "年" | "月" | "日" => {}
            // Three digits are a group of thousands.
            _ if token.starts_with(char::is_numeric) && token.len() != 3 => {
                numbers.push(token.parse::<u16>().ok()?.into())
            }
            _ if find(WEEKDAYS, token).is_some() => {}
            _ => month = Some(find(MONTHS, token)? as i128 + 1),
        }
    }
    match (month, &numbers[..]) {
        (Some(month), &[year @ (100..), day] | &[day, year]) => midnight(year, month, day),
        // `1,10,20` is a row with another delimiter.
        _ if text.trim_end().trim_end_matches(',').contains([',', ';', '|', '\t']) => None,
        (None, &[year @ (100..), month, day]) => midnight(year, month, day),
        // `26-03-01` may begin or end with its year.
        (None, &[_, _, 0..100]) if text.contains(['-', '年']) => None,
        (None, &[day, month, year]) if order == Order::DayFirst || text.contains('.') => midnight(year, month, day),
        (None, &[month, day, year]) => midnight(year, month, day),
        _ => None,
    }
}

/// When a day begins, if the calendar has it.
fn midnight(year: i128, month: i128, day: i128) -> Option<i128> {
    let year = match year {
        0..69 => year + 2000,
        69..100 => year + 1900,
        1901..2100 => year,
        _ => return None,
    };
    // Within these years every fourth is a leap year.
    let months = [31, 28 + i128::from(year % 4 == 0), 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];
    let (length, earlier) = months.get(..month as usize)?.split_last()?;
    let days = (year - 1970) * 365 + (year - 1969).div_euclid(4) + earlier.iter().sum::<i128>() + day - 1;
    (1..=*length).contains(&day).then_some(days * DAY)
}
