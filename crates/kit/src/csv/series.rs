//! Rates over time. Such a table needs no header, so its cells tell where it begins and which column is which.

use super::dates::Timestamp;
use super::numbers::{self, Separator};
use super::records::{Record, Records, is_split_by_tabs};
use super::units::{self, SECOND};
use super::{Csv, CsvError, SAMPLE, delimiter, quoted, times};
use faultlab_core::engine::{Rate, Span};

const CURE: &str = "write a time and a rate in each line, such as `60,250` or `1m,250/s`";
const MAX_COLUMNS: usize = 100;

/// The rates of a table in the order of their times, without the rows that have none; and the column of the rates, in words.
#[doc(hidden)]
pub fn rates_over_time(text: &str) -> Result<(Vec<(Span, Rate)>, String), CsvError> {
    let mut csv = table(text)?;
    csv.join_date_and_clock();
    let (time, rate) = csv.time_and_rate()?;
    csv.refuse_units_apart([time, rate])?;
    csv.refuse_unit_above(text, rate)?;
    csv.refuse_several_series()?;
    let rows = csv.timeline(time)?.into_iter().zip(csv.rates(rate, time)?).zip(csv.lines());
    let mut points: Vec<_> = rows.filter_map(|((time, rate), line)| Some((time, line, rate?))).collect();
    points.sort_unstable();
    if let Some([(time, first, _), (_, second, _)]) = points.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        let cause = format!("there are two rates at {time}, here and in line {first}");
        return Err(CsvError::new(
            *second,
            cause,
            "keep one or add them up; if the clocks were put back, export in UTC",
        ));
    }
    Ok((points.into_iter().map(|(time, _, rate)| (time, rate)).collect(), csv.describe(rate)))
}

fn table(text: &str) -> Result<Csv<'_>, CsvError> {
    let delimiter = match delimiter(text) {
        '\t' if !text.split(['\r', '\n']).any(|line| is_split_by_tabs(line.trim())) => {
            delimiter(&text.replace('\t', ""))
        }
        delimiter => delimiter,
    };
    let mut records = Records::new(text, delimiter);
    let mut rows: Vec<_> = std::iter::from_fn(|| records.next_lenient(is_value)).collect();
    rows.retain(|row| !row.is_rule());
    let header = take_header(&mut rows).or_else(|| commented_header(text, delimiter));
    let first = rows.first().ok_or_else(|| CsvError::new(1, "the file has no line with a time and a rate", CURE))?;
    let mut header = header.unwrap_or(Record { line: first.line, cells: vec!["".into(); first.width().max(2)] });
    // Files that were joined repeat their header.
    rows.retain(|row| row.cells != header.cells);
    // psql ends with a line such as `(24 rows)`.
    rows.pop_if(|row| row.width() == 1 && row.cell(0).starts_with('(') && row.cell(0).ends_with(" rows)"));
    header.cells.truncate(rows.iter().map(Record::width).fold(2, usize::max));
    let width = header.cells.len().min(MAX_COLUMNS);
    if let Some(row) = rows.iter().find(|row| row.width() > width || row.cells.len() < 2) {
        let cause = match row.width() {
            1 => format!("{} has no rate beside it", quoted(row.cell(0))),
            columns => format!("this row has {columns} columns"),
        };
        return Err(CsvError::new(row.line, cause, CURE));
    }
    // Spreadsheets put quotes around a decimal comma too, so `"1,200"` needs other evidence.
    let has_commas =
        rows.iter().flat_map(|row| &row.cells).any(|cell| cell.contains(',') && numbers::unit(cell).is_some());
    Ok(Csv::new(header, rows, (delimiter == ',' && !has_commas).then_some(Separator::Point)))
}

/// Removes what stands above the data, and returns the names of the columns if they are part of it.
fn take_header<'t>(records: &mut Vec<Record<'t>>) -> Option<Record<'t>> {
    let values = |record: &Record| record.cells.iter().filter(|cell| is_value(cell)).count();
    // Names can be numbers: pandas writes `,0,1` if it has none, and Grafana `Time,200,503` for status codes.
    let top = records.iter().find(|record| record.width() > 1)?;
    let is_numbered = top.cell(0).is_empty() && top.cell(1) == "0" && !records.last()?.cell(0).is_empty();
    let is_header = |record: &Record| {
        let has_names = values(record) == 0 || units::is_name_of_time(record.cell(0));
        // A time in an unknown form is not a name.
        let has_clock = record.cells.iter().any(|cell| cell.starts_with(char::is_numeric) && cell.contains(':'));
        record.width() > 1 && has_names && !has_clock || is_numbered && record.line == top.line
    };
    let complete = records.iter().position(|record| values(record) > 1 && !is_header(record)).unwrap_or(records.len());
    let header = records[..complete].iter().rposition(is_header);
    // The first rows may have a gap or a mistake. That does not make them titles.
    let is_row =
        |record: &Record| is_value(record.cell(0)) || is_rate(record.cell(1)) || header.is_some() && values(record) > 0;
    let first = (header.map_or(0, |index| index + 1)..complete).find(|index| is_row(&records[*index]));
    let above: Vec<Record> = records.drain(..first.unwrap_or(complete)).collect();
    Some(joined_header(&above, header?))
}

/// NumPy writes the names as a comment. It counts if the times would lose their unit without it.
fn commented_header(text: &str, delimiter: char) -> Option<Record<'_>> {
    let header = Records::new(text.strip_prefix("# ")?, delimiter).next()?.ok()?;
    (header.width() > 1 && units::length_in_name(header.cell(0)).is_some()).then_some(header)
}

/// pandas spreads names over several lines, and people write units below them.
fn joined_header<'t>(above: &[Record<'t>], index: usize) -> Record<'t> {
    let mut header = above[index].clone();
    let is_part = |record: &&Record| record.cells.len() == above[index].cells.len();
    let earlier = above[..index].last().filter(is_part).filter(|record| record.width() > 1);
    for (column, name) in header.cells.iter_mut().enumerate() {
        let first = if name.is_empty() { earlier.map_or("", |record| record.cell(column)) } else { &**name };
        let below = above[index + 1..].iter().filter(is_part).map(|record| record.cell(column));
        *name = [first].into_iter().chain(below).collect::<Vec<_>>().join(" ").trim().to_owned().into();
    }
    header
}

fn is_rate(cell: &str) -> bool {
    numbers::unit(cell).is_some_and(|unit| unit.is_empty() || units::period(unit).is_some())
}

fn is_time(cell: &str) -> bool {
    numbers::unit(cell).and_then(units::length).is_some() || Timestamp::in_any_order(cell).is_some()
}

fn is_unix_time(cell: &str) -> bool {
    Separator::Point.quantity(cell).is_ok_and(|quantity| quantity.billionths >= Some(times::UNIX))
}

fn is_value(cell: &str) -> bool {
    is_rate(cell) || is_time(cell)
}

impl Csv<'_> {
    /// Makes one column of a column of dates and a column of times of day.
    fn join_date_and_clock(&mut self) {
        let find = |wanted: fn(Timestamp) -> bool| {
            let first = |column: &usize| Timestamp::in_any_order(self.values(*column).next()?);
            (0..self.names().len()).find(|column| first(column).is_some_and(wanted))
        };
        let Some(date) = find(|stamp| stamp.clock.is_none()) else { return };
        let Some(clock) = find(|stamp| stamp.date.is_none()) else { return };
        for row in self.rows.iter_mut().filter(|row| row.cells.len() > date.max(clock)) {
            let day = std::mem::take(&mut row.cells[date]);
            row.cells[clock] = format!("{day} {}", row.cell(clock)).trim().to_owned().into();
        }
    }

    /// The column of the times, and that of the rates. An index and columns of words are neither.
    fn time_and_rate(&self) -> Result<(usize, usize), CsvError> {
        let name = |column: usize| self.header.cell(column);
        let any = |column: usize, test: fn(&str) -> bool| self.values(column).take(SAMPLE).any(test);
        let mut columns: Vec<usize> = (0..self.names().len()).filter(|column| any(*column, |_| true)).collect();
        if columns.len() > 2 {
            let is_numeric = |cell: &str| {
                cell.trim_start_matches(['~', '≈', '<', '>']).starts_with(char::is_numeric) || is_value(cell)
            };
            columns.retain(|column| any(*column, is_numeric) || *column == 0 && units::is_name_of_time(name(0)));
        }
        // From the strongest evidence to the weakest.
        let find = |test: &dyn Fn(usize) -> bool| columns.iter().copied().find(|column| test(*column));
        let time = find(&|column| self.has_timestamps(column))
            .or_else(|| find(&|column| units::is_name_of_time(name(column))))
            .or_else(|| find(&|column| any(column, is_unix_time)))
            .or_else(|| find(&|column| self.values(column).all(is_time)));
        // Unless another column has the times, a first column without a name may have them.
        let is_index = |column: usize| {
            let is_named_so = ["", "#", "id", "index", "row", "unnamed: 0"].contains(&&*name(column).to_lowercase());
            let counts_rows = || self.cells(column).enumerate().all(|(row, cell)| cell.parse() == Ok(row));
            is_named_so && time.map_or_else(|| self.header.filled() > 0 && counts_rows(), |time| column < time)
        };
        while columns.len() > 2 && is_index(columns[0]) {
            columns.remove(0);
        }
        let time = match (time, &columns[..]) {
            (None, &[first, second, ..]) => Some(self.unnamed_time(first, second)?),
            _ => time,
        };
        columns.retain(|column| Some(*column) != time);
        match (time, &columns[..]) {
            (Some(time), &[rate]) => Ok((time, rate)),
            (Some(_), &[one, other, ..]) => {
                let cause = format!("the rate can be in {} or in {}", self.describe(one), self.describe(other));
                Err(CsvError::new(self.header.line, cause, "keep the times and one column of rates, or their sum"))
            }
            _ => Err(CsvError::new(self.header.line, "the table lacks a column of times or of rates", CURE)),
        }
    }

    /// Which of two columns of plain numbers has the times. It is the first, unless its name or its order raises doubt.
    fn unnamed_time(&self, first: usize, second: usize) -> Result<usize, CsvError> {
        let is_ordered = |column| {
            self.times(column).is_ok_and(|times| times.is_sorted_by(|a, b| a < b) || times.is_sorted_by(|a, b| a > b))
        };
        let is_named_rate = |column| units::period(self.header.cell(column)).is_some();
        // A load may only rise, as times do.
        let begins_at_zero = |column| self.values(column).next() == Some("0");
        let looks_swapped = self.header.filled() > 0
            && self.has_numbers(first)
            && !is_named_rate(second)
            && (!is_ordered(first) || begins_at_zero(second) && !begins_at_zero(first))
            && is_ordered(second);
        match (is_named_rate(first), looks_swapped) {
            (false, false) => Ok(first),
            (true, true) => Ok(second),
            _ => {
                let cause = format!("the time can be in {} or in {}", self.describe(first), self.describe(second));
                Err(CsvError::new(self.header.line, cause, "call the columns `time` and `rate`"))
            }
        }
    }

    /// Other columns of words are ignored, so none may change what the times or the rates mean.
    fn refuse_units_apart(&self, used: [usize; 2]) -> Result<(), CsvError> {
        let matters = |cell: &str| {
            matches!(cell, "PM" | "CEST" | "EDT" | "PDT")
                || !cell.starts_with('/') && units::period(cell).is_some_and(|it| it != SECOND)
        };
        let mut others = (0..self.names().len()).filter(|column| !used.contains(column));
        match others.find_map(|column| Some((self.cells(column).take(SAMPLE).position(matters)?, column))) {
            Some((row, column)) => {
                Err(self.error(row, column, "belongs to another column", "write it behind its number or its time"))
            }
            None => Ok(()),
        }
    }

    /// The rows of two hosts would make one curve that jumps between them.
    fn refuse_several_series(&self) -> Result<(), CsvError> {
        let labels = ["host", "instance", "pod", "server", "service", "series", "metric", "path", "region"];
        for column in labels.into_iter().filter_map(|name| self.column(name).ok()) {
            let first = self.values(column).next().unwrap_or_default();
            if let Some(row) = self.texts(column).position(|cell| cell.is_some_and(|it| it != first && !is_value(it))) {
                return Err(self.error(row, column, "begins a second series", "keep one series, or their sum"));
            }
        }
        Ok(())
    }

    /// A title such as `Requests per minute` may be about the rates, or about something else.
    fn refuse_unit_above(&self, text: &str, rate: usize) -> Result<(), CsvError> {
        if units::period(self.header.cell(rate)).is_some() || !self.has_numbers(rate) {
            return Ok(());
        }
        let has_unit =
            |line: &str| units::period(line).is_some_and(|it| it != SECOND) || units::thousandths(line) != 1_000;
        let Some(index) = text.lines().take(self.header.line - 1).position(has_unit) else { return Ok(()) };
        let cause = format!("the rates in {} can be per second, or have the unit of this line", self.describe(rate));
        Err(CsvError::new(index + 1, cause, "write the unit into the column's name, as in `requests per minute`"))
    }

    /// The time of each row.
    fn timeline(&self, column: usize) -> Result<Vec<Span>, CsvError> {
        let name = self.header.cell(column).to_lowercase();
        let is_clock = |cell: &str| times::may_be_clock(cell, &name);
        if self.cells(column).all(|cell| numbers::is_number(cell)) && self.cells(column).any(is_clock) {
            let row = self.cells(column).position(is_clock).unwrap_or(0);
            return Err(self.error(row, column, "can mean seconds, or a time of day or of the year", times::CURE));
        }
        if units::has_unknown_length(&name)
            && self.cells(column).all(|cell| numbers::is_number(cell) && !is_unix_time(cell))
        {
            let cause = format!("{} can count seconds or another unit", self.describe(column));
            return Err(CsvError::new(self.header.line, cause, "name it as in `time (h)` or `time (ms)`"));
        }
        let required = |(row, time): (usize, Option<Span>)| {
            time.ok_or_else(|| self.error(row, column, "is not a time", times::CURE))
        };
        let mut times = self.times(column)?.into_iter().enumerate().map(required).collect::<Result<Vec<_>, _>>()?;
        let has_clocks =
            self.cells(column).all(|cell| Timestamp::in_any_order(cell).is_some_and(|stamp| stamp.date.is_none()));
        if has_clocks {
            let cause = "can be on the same day as the row above, or beyond midnight";
            times::pass_midnight(&mut times)
                .map_err(|row| self.error(row, column, cause, "add dates, or sort the rows"))?;
        }
        if let Some(row) = times::wrap(&times).filter(|_| has_clocks || units::length_in_name(&name).is_some()) {
            let cause = "can be before the rows above, or after a clock has begun anew";
            return Err(self.error(row, column, cause, "count on, as in 13:00 or 25, or sort the rows"));
        }
        // A spreadsheet saves a date without a format as the days since 1900. These are the years 2009 to 2036.
        let serial_dates = Span::from_secs(40_000)..Span::from_secs(50_000);
        let has_no_unit = units::length_in_name(self.header.cell(column)).is_none() && self.has_numbers(column);
        // Rows that are many whole days apart are more likely seconds.
        let has_steps_of_days =
            times.windows(2).all(|pair| pair[0].as_nanos().abs_diff(pair[1].as_nanos()) <= SECOND as u64)
                || times.iter().any(|time| time.as_nanos() % SECOND as u64 > 0);
        if has_no_unit && has_steps_of_days && times.iter().all(|time| serial_dates.contains(time)) {
            return Err(self.error(0, column, "can mean seconds or a spreadsheet's date", times::CURE));
        }
        Ok(times)
    }

    fn rates(&self, column: usize, time: usize) -> Result<Vec<Option<Rate>>, CsvError> {
        let separator = self.separator(column);
        let name = self.header.cell(column);
        if units::is_name_of_counts(name) && self.has_numbers(column) {
            let cause = format!("{} can count each second or a longer time", self.describe(column));
            return Err(CsvError::new(self.header.line, cause, "name it as in `requests per minute`"));
        }
        if units::has_unknown_scale(name) && self.has_numbers(column) {
            let cause = format!("{} can count single requests or multiples", self.describe(column));
            return Err(CsvError::new(self.header.line, cause, "write whole numbers under a name such as `requests`"));
        }
        // Kibana writes `@timestamp per 30 seconds` beside `Count`.
        let of_times = units::period(self.header.cell(time)).filter(|_| name.split(' ').next() == Some("Count"));
        let period = units::period(name).or(of_times).unwrap_or(SECOND);
        let of_column = units::thousandths(name);
        let rate = |quantity: numbers::Quantity| {
            let period = if quantity.unit.is_empty() { period } else { units::period(quantity.unit)? };
            let factor = if quantity.unit.is_empty() { of_column } else { units::thousandths(quantity.unit) };
            // Grafana's units of traffic count no requests.
            let is_traffic = quantity.unit.to_lowercase().ends_with("b/s");
            let thousandths = quantity.billionths.filter(|_| !is_traffic)?.checked_mul(factor)? / 1_000_000_000;
            match thousandths.checked_mul(SECOND)? / period {
                0 => Some(Rate::per_second(0)),
                millihertz => format!("{}.{:03}/s", millihertz / 1_000, millihertz % 1_000).parse().ok(),
            }
        };
        self.read(column, |cell| {
            rate(separator.quantity(cell)?).ok_or_else(|| ("is not a rate of requests".into(), CURE))
        })
    }
}
