//! Rates over time: which columns of a table have them, and in which units.

use super::dates::Timestamp;
use super::layout::{CURE, is_time, is_unix_time, is_value, table};
use super::numbers;
use super::units::{self, SECOND};
use super::{Csv, CsvError, DELIMITERS, SAMPLE, quoted, times};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{Rate, Span};

/// The rates of a table, and how they were found.
#[derive(Debug)]
#[non_exhaustive]
pub struct Series {
    /// In the order of their times, without the rows that have no rate.
    pub points: Vec<(Span, Rate)>,
    /// The column of the rates, in words.
    pub column: String,
    /// What was skipped or moved. Each remark begins with a semicolon.
    pub repairs: String,
}

/// Reads a table of times and rates.
pub fn rates_over_time(text: &str) -> Result<Series, CsvError> {
    let mut csv = table(text)?;
    csv.join_date_and_clock();
    let (time, rate) = csv.time_and_rate()?;
    csv.refuse_units_apart([time, rate])?;
    csv.refuse_factor_above(text, rate)?;
    csv.refuse_unit_of_time_above(text, time)?;
    let times = csv.timeline(time)?;
    csv.refuse_several_series(&times)?;
    let period = csv.period(text, rate, time);
    let rates = csv.rates(rate, period)?;
    csv.refuse_doubtful_rows()?;
    let rows = times.into_iter().zip(rates).zip(csv.lines());
    let mut points: Vec<_> = rows.filter_map(|((time, rate), line)| Some((time, line, rate?))).collect();
    let counts = [
        (csv.rows.len() - points.len(), "rows without a rate"),
        (points.windows(2).filter(|pair| pair[0].0 > pair[1].0).count(), "rows earlier than the one above"),
    ];
    points.sort_unstable();
    if let Some([(time, first, _), (_, second, _)]) = points.windows(2).find(|pair| pair[0].0 == pair[1].0) {
        let cause = format!("there are two rates at {time}, here and in line {first}");
        return Err(CsvError::new(
            *second,
            cause,
            "keep one or add them up; if the clocks were put back, export in UTC",
        ));
    }
    let points = points.into_iter().map(|(time, _, rate)| (time, rate)).collect();
    let repairs = csv.repairs(text, &counts) + &csv.ignored(text, [time, rate]);
    Ok(Series { points, column: csv.describe(rate), repairs })
}

impl Csv<'_> {
    /// The lines of its text above the header.
    fn titles<'t>(&self, text: &'t str) -> impl Iterator<Item = &'t str> {
        text.lines().take(self.header.line - 1)
    }

    /// A remark that names the first few titles and unused columns.
    fn ignored(&self, text: &str, used: [usize; 2]) -> String {
        const NAMED: usize = 4;
        let titles = self.titles(text).filter(|line| line.contains(char::is_alphabetic));
        let others = (0..self.names().len()).filter(|column| !used.contains(column));
        let named = others.filter(|column| !self.header.cell(*column).is_empty());
        let titles = titles.map(|line| format!("the line {}", quoted(line)));
        let parts: Vec<String> = titles.chain(named.map(|column| self.describe(column))).collect();
        match parts.len() {
            0 => String::new(),
            1..=NAMED => format!("; ignored: {}", parts.join(", ")),
            _ => format!("; ignored: {} and more", parts[..NAMED].join(", ")),
        }
    }

    /// Refuses a row that may be a header, or several rows.
    fn refuse_doubtful_rows(&self) -> Result<(), CsvError> {
        if self.header.filled() == 0 && self.rows[0].cells == ["0", "1"] {
            let cause = "`0,1` can be a time and a rate, or the names that pandas gives to columns";
            return Err(CsvError::new(self.rows[0].line, cause, "begin the file with the header `time,rps`"));
        }
        let Some(row) = self.rows.iter().find(|row| row.last_line > row.line) else { return Ok(()) };
        let cause = format!("the lines up to {} can be one quoted cell, or rows between stray quotes", row.last_line);
        Err(CsvError::new(row.line, cause, "write each row in one line"))
    }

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
        self.header.cells[date] = "".into();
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
            let first_named = usize::from(name(0).is_empty());
            columns.retain(|column| {
                any(*column, is_numeric) || *column == first_named && units::is_name_of_time(name(first_named))
            });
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
        // Beside the times alone, the row numbers of pandas are no rates either.
        let is_numbering = |column: usize| name(column).is_empty() && self.header.filled() > 0 && time > Some(column);
        while columns.len() > 2 && is_index(columns[0]) || columns.len() == 2 && is_numbering(columns[0]) {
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
    fn refuse_several_series(&self, times: &[Span]) -> Result<(), CsvError> {
        let labels = ["host", "instance", "pod", "server", "service", "series", "metric", "path", "region"];
        let restarts: Vec<usize> = times::falls(times).collect();
        let is_label = |column: &usize| {
            let changes_at = |row: &usize| {
                let [above, own] = [row - 1, *row].map(|row| self.rows[row].cell(*column));
                above != own && !is_value(own) && self.rows.get(row + 1).is_some_and(|next| next.cell(*column) == own)
            };
            let follow_each_other = !restarts.is_empty() && restarts.iter().all(changes_at);
            let words: Vec<&str> = self.values(*column).take(SAMPLE).filter(|cell| !is_value(cell)).collect();
            let changes = words.windows(2).filter(|pair| pair[0] != pair[1]).count();
            let different = OrderedSet::from_iter(&words).len();
            let take_turns = 2 * changes > words.len() && 3 * different <= words.len();
            take_turns || follow_each_other || labels.contains(&&*self.header.cell(*column).to_lowercase())
        };
        for column in (0..self.names().len()).filter(is_label) {
            let first = self.values(column).next().unwrap_or_default();
            if let Some(row) = self.texts(column).position(|cell| cell.is_some_and(|it| it != first && !is_value(it))) {
                let cure = "keep one series, or their sum; remove the column if it only has notes";
                return Err(self.error(row, column, "begins a second series", cure));
            }
        }
        Ok(())
    }

    /// A title such as `In thousands` may be about the rates, or about something else.
    fn refuse_factor_above(&self, text: &str, rate: usize) -> Result<(), CsvError> {
        let index = self.titles(text).position(|line| units::thousandths(line) != 1_000);
        let Some(index) = index.filter(|_| self.has_numbers(rate)) else { return Ok(()) };
        let cause = format!("{} can count single requests, or have the unit of this line", self.describe(rate));
        Err(CsvError::new(index + 1, cause, "write whole numbers, and remove this line"))
    }

    /// The same for a title such as `Time in minutes`.
    fn refuse_unit_of_time_above(&self, text: &str, time: usize) -> Result<(), CsvError> {
        let is_bare = |cell: &str| numbers::is_number(cell) && !is_unix_time(cell);
        if units::length_in_name(self.header.cell(time)).is_some() || !self.values(time).all(is_bare) {
            return Ok(());
        }
        let has_unit = |line: &str| {
            // A header may go on in a second line, as `Hour` does in `(UTC)`.
            let of_name = line.split(DELIMITERS).nth(time).and_then(|name| units::length(&name.trim().to_lowercase()));
            let of_title = units::length_in_name(line).filter(|_| line.contains(" in "));
            of_name.or(of_title).is_some_and(|it| it != SECOND)
        };
        let Some(index) = self.titles(text).position(has_unit) else { return Ok(()) };
        let cause = format!("the times in {} can be seconds, or have the unit of this line", self.describe(time));
        Err(CsvError::new(index + 1, cause, "write the unit into the column's name, as in `time (min)`"))
    }

    /// The time of each row.
    fn timeline(&self, column: usize) -> Result<Vec<Span>, CsvError> {
        let name = self.header.cell(column).to_lowercase();
        let is_clock = |cell: &str| times::may_be_clock(cell, &name);
        if self.cells(column).all(numbers::is_number)
            && let Some(row) =
                self.cells(column).position(is_clock).or_else(|| times::jump_of_clock(self.cells(column)))
        {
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
        if ["duration", "hold", "dauer"].iter().any(|it| name.starts_with(it)) && !times[0].is_zero() {
            let cause = "can be the length of a stage, or the time since the start";
            return Err(self.error(0, column, cause, "write the times since the start, under the name `time`"));
        }
        let has_clocks =
            self.cells(column).all(|cell| Timestamp::in_any_order(cell).is_some_and(|stamp| stamp.date.is_none()));
        if has_clocks {
            let cause = "can be on the same day as the row above, or beyond midnight";
            let unclear = |row| self.error(row, column, cause, "add dates, or sort the rows by time");
            let first_fall = times::falls(&times).next();
            times::pass_midnight(&mut times).map_err(unclear)?;
            // Sorted as text, `3:00` follows `21:00` on the same day.
            let is_sorted_as_text = self.cells(column).is_sorted() || self.cells(column).is_sorted_by(|a, b| a >= b);
            let exceeds_day = times.iter().any(|time| *time >= Span::from_secs(86_400));
            if let Some(row) = first_fall.filter(|_| is_sorted_as_text && exceeds_day) {
                return Err(unclear(row));
            }
        }
        if let Some(row) = times::wrap(&times).filter(|_| has_clocks || units::length_in_name(&name).is_some()) {
            let cause = "can be before the rows above, or after a clock has begun anew";
            return Err(self.error(row, column, cause, "count on, as in 13:00 or 25, or sort the rows"));
        }
        if let Some(row) = times::leap_of_a_year(&times)
            && self.has_timestamps(column)
            && !times::has_century(self.rows[row].cell(column))
        {
            return Err(self.error(row, column, "can begin or end with its year", "write years with four digits"));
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
        // The hours and the fractions of a day end by 24.
        if has_no_unit && times.len() >= 6 && times.iter().all(|time| *time <= Span::from_secs(24)) {
            let cause = format!("{} can count seconds, or hours or days", self.describe(column));
            return Err(CsvError::new(self.header.line, cause, "name it as in `time (s)` or `time (h)`"));
        }
        Ok(times)
    }

    /// The time in which the plain numbers of a column count, if the file states it.
    fn period(&self, text: &str, column: usize, time: usize) -> Option<i128> {
        let name = self.header.cell(column);
        // Kibana writes `@timestamp per 30 seconds` beside `Count`.
        let of_times = units::period(self.header.cell(time)).filter(|_| name.split(' ').next() == Some("Count"));
        // Faultlab's own notation has the header `time,rate`, or none and lengths of time. An export has dates or titles.
        let is_bare = self.header.filled() == 0 && !self.has_timestamps(time) && !self.values(time).any(is_unix_time);
        let is_own = (is_bare || name.eq_ignore_ascii_case("rate"))
            && !self.titles(text).any(|line| line.contains(char::is_alphabetic))
            && self.values(column).filter_map(numbers::unit).filter_map(units::period).all(|it| it == SECOND);
        units::period(name).or(of_times).or((is_own || units::is_query_of_rate(name)).then_some(SECOND))
    }

    fn rates(&self, column: usize, period: Option<i128>) -> Result<Vec<Option<Rate>>, CsvError> {
        let separator = self.separator(column);
        let name = self.header.cell(column);
        if units::has_unknown_scale(name) && self.has_numbers(column) {
            let cause = format!("{} can count single requests or multiples", self.describe(column));
            return Err(CsvError::new(self.header.line, cause, "write whole numbers under a name such as `rps`"));
        }
        if let Some(row) = self.cells(column).position(|cell| cell == "-") {
            return Err(self.error(row, column, "can mean zero or a gap", "write 0, or leave the cell empty"));
        }
        let has_factor = |unit: &str| units::has_unknown_prefix(unit) || units::has_unknown_scale(unit);
        if let Some(row) = self.cells(column).position(|cell| numbers::unit(cell).is_some_and(has_factor)) {
            return Err(self.error(row, column, "can count single requests or multiples", "write the whole number"));
        }
        let of_column = units::thousandths(name);
        let rate = |quantity: numbers::Quantity| {
            let period =
                if quantity.unit.is_empty() { period.unwrap_or(SECOND) } else { units::period(quantity.unit)? };
            let factor = if quantity.unit.is_empty() { of_column } else { units::thousandths(quantity.unit) };
            // Grafana's units of traffic count no requests.
            let is_traffic = quantity.unit.to_lowercase().ends_with("b/s");
            let thousandths = quantity.billionths.filter(|_| !is_traffic)?.checked_mul(factor)? / 1_000_000_000;
            match thousandths.checked_mul(SECOND)? / period {
                0 => Some(Rate::per_second(0)),
                millihertz => format!("{}.{:03}/s", millihertz / 1_000, millihertz % 1_000).parse().ok(),
            }
        };
        self.read(column, |cell| match separator.quantity(cell)? {
            // Zero is the same in all units.
            quantity if quantity.unit.is_empty() && period.is_none() && quantity.billionths != Some(0) => Err((
                "can be the requests of one second, or a count over a longer time, such as a running total".into(),
                "name the column as in `requests per second` or `requests per 5 minutes`; of a running total, \
                 export the rate",
            )),
            quantity => rate(quantity).ok_or_else(|| ("is not a rate of requests".into(), CURE)),
        })
    }
}
