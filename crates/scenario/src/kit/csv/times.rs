//! A column of times. What one cell leaves open, the others may decide.

use super::dates::{Order, Timestamp, offset};
use super::numbers::{self, Quantity, Separator};
use super::units::{self, DAY, HOUR, MINUTE, SECOND};
use super::{Csv, CsvError, is_missing};
use faultlab_core::engine::Span;

pub(super) const CURE: &str = "write it as `90s`, `12:30:15` or `2026-03-01 12:30:15`";
/// Unix times begin here, in 2001. No run is that long.
pub(super) const UNIX: i128 = 1_000_000_000 * SECOND;

const YEAR_2040: i128 = 70 * 365 * DAY;
const YEAR_2100: i128 = 130 * 365 * DAY;

/// Nanoseconds for each row that has a time.
type Times = Vec<Option<i128>>;

impl Csv<'_> {
    /// Whether a column begins with a date or a time of day.
    pub fn has_timestamps(&self, column: usize) -> bool {
        self.values(column).next().and_then(Timestamp::in_any_order).is_some()
    }

    /// The cells of a column as times. Dates, times of day and Unix times count from the earliest of them.
    pub fn times(&self, column: usize) -> Result<Vec<Option<Span>>, CsvError> {
        let times = match (self.times_in(column, Order::DayFirst), self.times_in(column, Order::MonthFirst)) {
            (Ok(one), Ok(other)) => {
                if let Some(row) = one.iter().zip(&other).position(|(one, other)| one != other) {
                    let cause = "can mean day/month/year or month/day/year";
                    return Err(self.error(row, column, cause, "write the year first, as in 2026-03-01"));
                }
                one
            }
            (Ok(times), Err(_)) | (Err(_), Ok(times)) => times,
            // The order that fits more rows has found the real mistake.
            (Err(one), Err(other)) => return Err(if one.line > other.line { one } else { other }),
        };
        let span = |row, time| {
            u64::try_from(time).map(Span::from_nanos).map_err(|_| self.error(row, column, "is beyond 584 years", CURE))
        };
        times.into_iter().enumerate().map(|(row, time)| time.map(|time| span(row, time)).transpose()).collect()
    }

    fn times_in(&self, column: usize, order: Order) -> Result<Times, CsvError> {
        let separator = self.separator(column);
        let unit = units::length_in_name(self.header.cell(column));
        let mut times = vec![None; self.rows.len()];
        let mut stamps = Vec::new();
        for (row, cell) in self.cells(column).enumerate().filter(|(_, cell)| !is_missing(cell)) {
            let wrong = || self.error(row, column, "is not a time", CURE);
            if let Some(stamp) = Timestamp::parse(cell, order) {
                stamps.push((row, stamp));
                continue;
            }
            numbers::unit(cell).ok_or_else(wrong)?;
            // `1.500s` means what it does in a scenario.
            let separator =
                if cell.parse::<Span>().is_ok() && !cell.contains(' ') { Separator::Point } else { separator };
            let quantity = separator.quantity(cell).map_err(|(cause, cure)| self.error(row, column, &cause, cure))?;
            match nanoseconds(&quantity, unit).ok_or_else(wrong)? {
                // The ticks of Windows and .NET have such sizes.
                YEAR_2100.. => return Err(wrong()),
                time @ UNIX.. => stamps.push((row, Timestamp { date: Some(time), clock: None, zone: "utc".into() })),
                time => times[row] = Some(time),
            }
        }
        self.refuse_minutes_as_hours(column, &stamps)?;
        let instants = self.instants(column, &stamps)?;
        let earliest = match times.iter().position(Option::is_some) {
            None => instants.iter().min().unwrap_or(&0),
            // Beside `12h`, `2 days` is a length of time too.
            Some(_) if stamps.iter().all(|(row, _)| self.rows[*row].cell(column).contains(" day")) => &0,
            Some(row) => {
                let cause = "is a length of time, and other rows have dates or times of day";
                return Err(self.error(row, column, cause, "write all times in one form"));
            }
        };
        // POSIX lets two digits stand for 1969 to 2068, which tears dates of birth apart.
        let is_torn = |((row, _), instant): &(&(usize, Timestamp), &i128)| {
            **instant > YEAR_2040 && *instant - earliest > YEAR_2040 / 2 && !has_century(self.rows[*row].cell(column))
        };
        if let Some(((row, _), _)) = stamps.iter().zip(&instants).find(is_torn) {
            return Err(self.error(
                *row,
                column,
                "can be in the 20th or in the 21st century",
                "write years with four digits",
            ));
        }
        for ((row, _), instant) in stamps.iter().zip(&instants) {
            times[*row] = Some(instant - earliest);
        }
        Ok(times)
    }

    /// A stopwatch leaves out the hours of `55:45`, and writes those of `1:14:05`.
    fn refuse_minutes_as_hours(&self, column: usize, stamps: &[(usize, Timestamp)]) -> Result<(), CsvError> {
        let longest = |colons: usize| {
            let own = stamps.iter().filter(|(row, _)| self.rows[*row].cell(column).matches(':').count() == colons);
            own.filter(|(_, stamp)| stamp.date.is_none()).filter_map(|(row, stamp)| Some((stamp.clock?, *row))).max()
        };
        let Some((short, row)) = longest(1) else { return Ok(()) };
        let name = self.header.cell(column).to_lowercase();
        let names_minutes = ["m:s", "min:s", "(min", "[min", "minutes", "seconds", "(s)", "elapsed"]
            .iter()
            .any(|unit| name.contains(unit));
        if names_minutes && !name.contains("h:m") || longest(2).is_some_and(|(full, _)| short > full + 2 * HOUR) {
            let cause = "can mean hours and minutes, or minutes and seconds";
            return Err(self.error(row, column, cause, "write all three, as in 00:01:30"));
        }
        Ok(())
    }

    /// The timestamps of these rows on one clock.
    fn instants(&self, column: usize, stamps: &[(usize, Timestamp)]) -> Result<Vec<i128>, CsvError> {
        // Only differences count, so a single zone need not be known.
        let mut zones = stamps.iter().map(|(_, stamp)| &stamp.zone).filter(|zone| !zone.is_empty());
        let zones_differ = zones.next().is_some_and(|first| zones.any(|zone| zone != first)) && !are_slots(stamps);
        let has_dates = stamps.iter().any(|(_, stamp)| stamp.date.is_some());
        let instant = |(row, stamp): &(usize, Timestamp)| {
            if has_dates && stamp.date.is_none() {
                return Err(self.error(*row, column, "has no date, but other rows have one", "add the date"));
            }
            let cause = "has no known time zone, and the rows differ in theirs";
            let unknown = || self.error(*row, column, cause, "write an offset such as +01:00");
            let ahead = if zones_differ { offset(&stamp.zone).ok_or_else(unknown)? } else { 0 };
            Ok(stamp.date.unwrap_or(0) + stamp.clock.unwrap_or(0) - ahead)
        };
        stamps.iter().map(instant).collect()
    }
}

/// Whether what looks like a zone is the end of a slot, as in `09:00-09:15`.
fn are_slots(stamps: &[(usize, Timestamp)]) -> bool {
    let slot = |stamp: &Timestamp| Some((stamp.clock?, -offset(&stamp.zone).filter(|_| stamp.zone.starts_with('-'))?));
    let Some(slots) = stamps.iter().map(|(_, stamp)| slot(stamp)).collect::<Option<Vec<_>>>() else { return false };
    let length = |(begin, end): (i128, i128)| (end - begin).rem_euclid(DAY);
    // A slot may end a minute early, at 23:59.
    let are_equally_long = slots.iter().all(|slot| (length(*slot) - length(slots[0])).abs() <= MINUTE);
    let are_in_a_row = slots.windows(2).all(|pair| length((pair[0].1, pair[1].0)) <= MINUTE);
    // Summer time moves a zone by an hour, and none is more than twelve hours behind.
    let ends_vary = slots.iter().any(|(_, end)| (end - slots[0].1).abs() > HOUR);
    are_equally_long
        || are_in_a_row
        || ends_vary && slots.iter().all(|slot| length(*slot) <= 12 * HOUR)
        || slots.iter().any(|(_, end)| *end > 12 * HOUR)
}

/// Whether a number, under this name in lower case, may be a time such as `0930`, `09.30` or `2603010930`, or a month.
pub(super) fn may_be_clock(cell: &str, name: &str) -> bool {
    let is_padded = matches!(cell.as_bytes(), [b'0', b'1'..=b'9', b'0'..=b'5', _] | [b'0', _, b'.', b'0'..=b'5', _]);
    let names = "uhrzeit,clock,hh,hhmm,time of day,time_of_day,date,datum,fecha,日期,weekday,dayofweek,dayofyear,month,monat,year,jahr";
    // As a Unix time it would be after 2036.
    let has_short_year = matches!(cell.as_bytes(), [b'2', b'1'..=b'9', b'0' | b'1', _, b'0'..=b'3', _, _, _, _, _]);
    has_short_year
        || is_padded && units::length_in_name(name).is_none()
        || cell.len() <= 6 && names.split(',').any(|it| it == name)
}

/// The row at which numbers jump as `9.45, 10.00`, `945, 1000` or `94500, 100000` do, if their steps are even only as times of day.
pub(super) fn jump_of_clock<'c>(cells: impl Iterator<Item = &'c str>) -> Option<usize> {
    let cells = Vec::from_iter(cells);
    // Rows such as `0, 30, 100, 130` are more likely seconds, unless they go on like that.
    let lowest =
        if cells.len() > 6 && cells.iter().any(|cell| cell.parse().is_ok_and(|it: u32| it >= 200)) { 0 } else { 500 };
    let digits = |cell: &str| match cell.split_once(['.', ',']) {
        Some((hours, minutes)) => format!("{hours}{minutes}").parse().ok().filter(|_| minutes.len() == 2),
        None => cell.parse().ok().filter(|number| *number >= lowest),
    };
    let is_clock = |number: &i32| (0..=240_000).contains(number) && number % 100 < 60 && number / 100 % 100 < 60;
    let numbers: Vec<i32> = cells.iter().map(|cell| digits(cell).filter(is_clock)).collect::<Option<_>>()?;
    let elapsed = |number: i32| number / 10_000 * 3_600 + number / 100 % 100 * 60 + number % 100;
    let step = |pair: &[i32]| elapsed(pair[1]) - elapsed(pair[0]);
    let is_even = numbers.len() > 3 && numbers.windows(2).all(|pair| step(pair) == step(&numbers));
    numbers.windows(2).position(|pair| is_even && pair[1] - pair[0] != numbers[1] - numbers[0]).map(|row| row + 1)
}

pub(super) fn has_century(date: &str) -> bool {
    units::tokens(date).any(|token| token.len() >= 4 && token.starts_with(char::is_numeric))
}

/// The first row that is about a year after the one above, as `26/03/31` is after `26/03/30` if the year comes last.
pub(super) fn leap_of_a_year(times: &[Span]) -> Option<usize> {
    let days = |row: usize| i128::from(times[row].as_nanos().abs_diff(times[row - 1].as_nanos())) / DAY;
    (1..times.len()).find(|row| (364..=366).contains(&days(*row)))
}

/// The rows that are earlier than the one above.
pub(super) fn falls(times: &[Span]) -> impl Iterator<Item = usize> {
    (1..times.len()).filter(|row| times[*row] < times[row - 1])
}

/// The row at which times that rise begin anew below the first, as the hours `11, 12, 1` do.
pub(super) fn wrap(times: &[Span]) -> Option<usize> {
    let mut falls = falls(times);
    falls.next().filter(|_| falls.next().is_none() && times.len() > 2 && times.last() < times.first())
}

fn nanoseconds(quantity: &Quantity, unit_of_column: Option<i128>) -> Option<i128> {
    let billionths = quantity.billionths?;
    // The size of a Unix time tells whether it counts seconds, milliseconds, microseconds or nanoseconds.
    let by_size = || [1, 1_000, 1_000_000].into_iter().find(|unit| billionths / SECOND * unit >= UNIX);
    let unit = match quantity.unit {
        // A column `minute` may hold the Unix time of each minute.
        "" => unit_of_column.filter(|unit| *unit < SECOND || billionths < UNIX).or_else(by_size).unwrap_or(SECOND),
        unit => units::length(&unit.to_lowercase())?,
    };
    Some(billionths.checked_mul(unit)? / SECOND)
}

/// Lets times of day go on past midnight. The error is a row that may be on the next day, or just out of order.
pub(super) fn pass_midnight(times: &mut [Span]) -> Result<(), usize> {
    let step = |pair: &[Span]| i128::from(pair[1].as_nanos()) - i128::from(pair[0].as_nanos());
    let mut steps: Vec<i128> = times.windows(2).map(step).collect();
    let back = steps.iter().filter(|step| (-DAY / 2..0).contains(*step) || **step > DAY - HOUR).count();
    let direction = if back > 1 && 2 * back > steps.len() { -1 } else { 1 };
    // Rows without an order say nothing about days.
    if steps.iter().any(|step| (-DAY / 2..0).contains(&(step * direction)) || step.abs() >= DAY) {
        return Ok(());
    }
    let longest = steps.iter().map(|step| step * direction).fold(HOUR, i128::max);
    for (index, step) in steps.iter_mut().enumerate().filter(|(_, step)| **step * direction < 0) {
        *step += direction * DAY;
        if step.abs() > longest {
            return Err(index + 1);
        }
    }
    let mut elapsed = (-steps.iter().sum::<i128>()).max(0);
    for (row, step) in [0].iter().chain(&steps).enumerate() {
        elapsed += step;
        times[row] = Span::from_nanos(u64::try_from(elapsed).map_err(|_| row)?);
    }
    Ok(())
}
