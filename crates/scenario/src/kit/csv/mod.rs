//! Tables in CSV files, as people and spreadsheets save them.
//!
//! The reader finds the delimiter and the decimal separator by itself. It skips title lines, comments and empty
//! rows. What it cannot read without guessing is an error with a line, a cause and a cure.
//!
//! ```
//! use faultlab::kit::csv::Csv;
//!
//! let csv = Csv::parse("Measured in May\n\nroom;temperature\nhall;19,5\nattic;\n").unwrap();
//! let temperature = csv.column("Temperature").unwrap();
//! assert_eq!(csv.numbers(temperature).unwrap(), [Some(19.5), None]);
//! ```

mod dates;
mod layout;
mod memo;
mod numbers;
mod records;
mod series;
#[cfg(test)]
mod tests;
mod times;
mod units;

pub use memo::remembered;
pub use numbers::is_amount;
use numbers::{CellError, Separator};
pub use records::Record;
use records::Records;
pub use series::{Series, rates_over_time};
use std::fmt;

/// In a tie the first one wins: a file with semicolons often has a comma in each number.
const DELIMITERS: [char; 4] = ['\t', ';', '|', ','];

/// How many records decide on the delimiter and the header.
const SAMPLE: usize = 100;

/// What people and programs write for a value that they do not have.
const MISSING: [&str; 13] =
    ["", "na", "nat", "n/a", "#n/a", "nan", "null", "none", "undefined", "<na>", "?", "-", "\\n"];

/// A table with named columns.
#[derive(Clone, Debug)]
pub struct Csv<'t> {
    header: Record<'t>,
    rows: Vec<Record<'t>>,
    /// What the numbers of all columns prove.
    proved: Option<Separator>,
    /// Whether commas divide the columns. Such files have decimal points.
    has_commas_between: bool,
}

/// Why a file cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct CsvError {
    /// The line of the file, from 1.
    pub line: usize,
    /// What is wrong there.
    pub cause: String,
    /// What to do.
    pub cure: String,
}

impl CsvError {
    /// An error in this line.
    pub fn new(line: usize, cause: impl Into<String>, cure: impl Into<String>) -> Self {
        Self { line, cause: cause.into(), cure: cure.into() }
    }
}

impl fmt::Display for CsvError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "line {}: {}; {}", self.line, self.cause, self.cure)
    }
}

impl std::error::Error for CsvError {}

impl<'t> Csv<'t> {
    /// Reads a table with a header and at least two columns.
    ///
    /// # Errors
    /// If the text has no such table, a quote is not closed, or a row has another number of cells than the header.
    pub fn parse(text: &'t str) -> Result<Self, CsvError> {
        let delimiter = delimiter(text);
        let mut records = Records::new(text, delimiter).collect::<Result<Vec<_>, _>>()?;
        records.retain(|record| !record.is_rule());
        let place = header(&records)?;
        let mut rows = records.split_off(place + 1);
        let mut header = records.swap_remove(place);
        // A delimiter at the end of each line makes a column without a name and without values.
        header.cells.truncate(rows.iter().map(Record::width).fold(header.width(), usize::max));
        // Files that were joined repeat their header.
        rows.retain(|row| !row.cells.starts_with(&header.cells));
        // If most rows begin with `#`, it is a part of their values, as in `#123`.
        if 2 * rows.iter().filter(|row| row.is_comment()).count() < rows.len() {
            rows.retain(|row| !row.is_comment());
        }
        for row in &rows {
            check_row(row, &header, delimiter)?;
        }
        if rows.is_empty() {
            return Err(CsvError::new(header.line, "no row follows the header", "add the data below it"));
        }
        Ok(Self::new(header, rows, delimiter))
    }

    fn new(header: Record<'t>, rows: Vec<Record<'t>>, delimiter: char) -> Self {
        let proved = Separator::proved_by(rows.iter().flat_map(|row| &row.cells).map(|cell| &**cell));
        Self { header, rows, proved, has_commas_between: delimiter == ',' }
    }

    /// The names of the columns. A name may be empty, as that of the index that pandas writes.
    pub fn names(&self) -> impl ExactSizeIterator<Item = &str> {
        self.header.cells.iter().map(|name| &**name)
    }

    /// Whether commas divide the columns, so that `"1,3"` may be a list as well as a number.
    pub fn has_commas_between(&self) -> bool {
        self.has_commas_between
    }

    /// The line of the header.
    pub fn header_line(&self) -> usize {
        self.header.line
    }

    /// The line in which each row begins.
    pub fn lines(&self) -> impl ExactSizeIterator<Item = usize> {
        self.rows.iter().map(|row| row.line)
    }

    /// Remarks such as `; rows skipped as comments: 2`, on the caller's counts and on the lines of its text that are no rows.
    pub fn repairs(&self, text: &str, counts: &[(usize, &str)]) -> String {
        let is_in_row = |line: usize| {
            self.rows.get(self.rows.partition_point(|row| row.last_line < line)).is_some_and(|row| row.line <= line)
        };
        let below = text.lines().zip(1..).skip(self.header.line);
        let comments = below
            .filter(|(text, line)| text.trim_start_matches([' ', '"']).starts_with('#') && !is_in_row(*line))
            .count();
        // A stray quote makes one cell of many rows.
        let continued = self.rows.iter().map(|row| row.last_line - row.line).sum();
        let own = [(comments, "rows skipped as comments"), (continued, "lines that continue a quoted cell")];
        let counts = counts.iter().chain(&own).filter(|(count, _)| *count > 0);
        counts.map(|(count, what)| format!("; {what}: {count}")).collect()
    }

    /// The place of the column with this name, in any case.
    ///
    /// # Errors
    /// If no column has this name, or several have.
    pub fn column(&self, name: &str) -> Result<usize, CsvError> {
        let wanted = name.trim().to_lowercase();
        let mut places = self.names().enumerate().filter(|(_, name)| name.to_lowercase() == wanted);
        let error = |cause, cure| Err(CsvError::new(self.header.line, cause, cure));
        match (places.next(), places.next()) {
            (Some((place, _)), None) => Ok(place),
            (Some(_), Some(_)) => error(format!("several columns are called `{name}`"), "rename all but one".into()),
            (None, _) => {
                let mut names: Vec<_> = self.names().map(quoted).collect();
                if names.len() > 12 {
                    names.splice(8..names.len() - 3, ["…".to_owned()]);
                }
                error(format!("there is no column `{name}`"), format!("choose one of {}", names.join(", ")))
            }
        }
    }

    /// The cells of a column; `None` for an empty one.
    pub fn texts(&self, column: usize) -> impl ExactSizeIterator<Item = Option<&str>> {
        self.cells(column).map(|cell| Some(cell).filter(|cell| !cell.is_empty()))
    }

    /// Whether any cell of a column is a number.
    pub fn has_numbers(&self, column: usize) -> bool {
        self.texts(column).flatten().any(numbers::is_number)
    }

    /// The cells of a column as finite numbers; `None` for a missing value, such as an empty cell or `NA`.
    ///
    /// # Errors
    /// If a cell is no number, or can be read as two different ones.
    pub fn numbers(&self, column: usize) -> Result<Vec<Option<f64>>, CsvError> {
        let separator = self.separator(column);
        self.read(column, |cell| separator.read(cell))
    }

    /// As [`Self::numbers`], but the cells may have a unit if all have the same.
    pub fn quantities(&self, column: usize) -> Result<Vec<Option<f64>>, CsvError> {
        let separator = self.separator(column);
        let first = self.values(column).next().unwrap_or_default();
        let (_, _, unit) = numbers::split_unit(first);
        self.read(column, |cell| match separator.quantity(cell)? {
            quantity if quantity.unit == unit => Ok(quantity.number),
            _ => Err((format!("has another unit than {}", quoted(first)), "use one unit in the whole column")),
        })
    }

    fn cells(&self, column: usize) -> impl ExactSizeIterator<Item = &str> {
        self.rows.iter().map(move |row| row.cell(column))
    }

    /// The cells of a column that are not missing.
    fn values(&self, column: usize) -> impl Iterator<Item = &str> {
        self.cells(column).filter(|cell| !is_missing(cell))
    }

    /// What `1,200` means in a column. Its own numbers come first, then those of the file.
    fn separator(&self, column: usize) -> Separator {
        let numbers: Vec<_> = self.values(column).map(|cell| numbers::split_unit(cell).0).collect();
        if let Some(proved) = Separator::proved_by(numbers.iter().copied()) {
            return proved;
        }
        let is_usual = self.has_commas_between && numbers.iter().all(|number| number.contains('.'));
        match self.proved {
            // Another column may hold lists such as `1,2` or versions such as `1.5`, so it cannot overrule this one.
            Some(proved) if !proved.shrinks(&numbers) => proved,
            None if is_usual => Separator::Point,
            _ => Separator::Unknown,
        }
    }

    fn read<T>(&self, column: usize, parse: impl Fn(&str) -> Result<T, CellError>) -> Result<Vec<Option<T>>, CsvError> {
        let value = |(row, cell)| match is_missing(cell) {
            true => Ok(None),
            false => parse(cell).map(Some).map_err(|(cause, cure)| self.error(row, column, &cause, cure)),
        };
        self.cells(column).enumerate().map(value).collect()
    }

    fn error(&self, row: usize, column: usize, cause: &str, cure: &str) -> CsvError {
        let row = &self.rows[row];
        CsvError::new(row.line, format!("{} in {} {cause}", quoted(row.cell(column)), self.describe(column)), cure)
    }

    fn describe(&self, column: usize) -> String {
        match self.header.cell(column) {
            "" => format!("column {}", column + 1),
            name => format!("the column {}", quoted(name)),
        }
    }
}

fn is_missing(cell: &str) -> bool {
    MISSING.iter().any(|word| cell.eq_ignore_ascii_case(word))
}

/// A cell for a message: short, and without control characters.
fn quoted(cell: &str) -> String {
    let shown: String = cell.chars().take(40).map(|letter| if letter.is_control() { ' ' } else { letter }).collect();
    let more = if cell.chars().nth(40).is_some() { "…" } else { "" };
    format!("`{shown}{more}`")
}

/// The most common number of cells above one, and how many records have it.
fn usual_width(records: &[Record]) -> (usize, usize) {
    let widths = || records.iter().map(|record| record.cells.len()).filter(|width| *width > 1);
    let counted = widths().map(|width| (widths().filter(|other| *other == width).count(), width));
    counted.max().map_or((0, 0), |(count, width)| (width, count))
}

/// The delimiter that splits the most records into equally many cells.
fn delimiter(text: &str) -> char {
    let score = |delimiter: &char| {
        let sample: Vec<_> = Records::new(text, *delimiter).map_while(Result::ok).take(SAMPLE).collect();
        usual_width(&sample).1
    };
    // Of equal ones, `max_by_key` takes the last.
    DELIMITERS.into_iter().rev().max_by_key(score).unwrap_or(',')
}

/// The place of the header: the first record that fills most columns. Titles above it fill few.
fn header(records: &[Record]) -> Result<usize, CsvError> {
    let sample = &records[..records.len().min(SAMPLE)];
    let (width, _) = usual_width(sample);
    let used = (0..width).filter(|column| sample.iter().any(|record| !record.cell(*column).is_empty())).count();
    let is_header = |record: &Record| {
        // The name of an index is missing. It is the first, or the second after pandas' `groupby`.
        let has_index = record.cell(0).is_empty() || record.cell(1).is_empty() && record.filled() > 2;
        let named = record.filled() + usize::from(has_index);
        record.filled() > 1 && 4 * named > 3 * used
    };
    let Some(place) = sample.iter().position(is_header) else {
        let line = records.first().map_or(1, |record| record.line);
        let cure = "save it as CSV, with commas, semicolons or tabs between the columns";
        return Err(CsvError::new(line, "the file has no table with two columns or more", cure));
    };
    let header = &sample[place];
    let numbers: Vec<_> = header.cells.iter().filter(|cell| numbers::is_number(cell)).collect();
    // Columns may be numbered, or named after years.
    let whole = |cell: &str| cell.parse::<u32>().ok().map(u64::from);
    let counts_up = numbers.windows(2).all(|pair| whole(pair[0]).is_some_and(|n| whole(pair[1]) == Some(n + 1)));
    if 2 * numbers.len() >= header.filled() && !(numbers.len() > 1 && counts_up) {
        let cause = "the table begins with numbers, and not with the names of its columns";
        return Err(CsvError::new(header.line, cause, "add a line with a name for each column"));
    }
    Ok(place)
}

fn check_row(row: &Record, header: &Record, delimiter: char) -> Result<(), CsvError> {
    let (cells, columns) = (row.cells.len(), header.cells.len());
    let counts = || format!("the header in line {} has {columns} cells, and this row has {cells}", header.line);
    if cells < columns {
        return Err(CsvError::new(row.line, counts(), "complete the row, or remove it if it is a note"));
    }
    if row.cells[columns..].iter().any(|cell| !cell.is_empty()) {
        return Err(CsvError::new(row.line, counts(), format!("put quotes around cells that contain {delimiter:?}")));
    }
    Ok(())
}
