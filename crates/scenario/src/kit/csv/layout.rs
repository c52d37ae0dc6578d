//! Where a table of rates over time begins. It needs no header, so its cells must tell.

use super::dates::Timestamp;
use super::numbers::{self, Separator};
use super::records::{Record, Records, is_split_by_tabs};
use super::{Csv, CsvError, delimiter, quoted, times, units};

pub(super) const CURE: &str = "write a time and a rate in each line, such as `60,250` or `1m,250/s`";
const MAX_COLUMNS: usize = 100;

pub(super) fn table(text: &str) -> Result<Csv<'_>, CsvError> {
    let delimiter = match delimiter(text) {
        '\t' if !text.split(['\r', '\n']).any(|line| is_split_by_tabs(line.trim())) => {
            delimiter(&text.replace('\t', ""))
        }
        delimiter => delimiter,
    };
    let mut records = Records::new(text, delimiter);
    let mut rows: Vec<_> = std::iter::from_fn(|| records.next_lenient(is_value)).collect();
    rows.retain(|row| !row.is_rule() && !has_types(row));
    let header = take_header(&mut rows).or_else(|| commented_header(text, delimiter));
    let first = rows.first().ok_or_else(|| CsvError::new(1, "the file has no line with a time and a rate", CURE))?;
    let mut header = header.unwrap_or(Record::in_line(first.line, vec!["".into(); first.width().max(2)]));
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
    Ok(Csv::new(header, rows, delimiter))
}

/// Whether a row has the types of the columns, as ClickHouse writes them below their names.
fn has_types(row: &Record) -> bool {
    let types = ["int", "uint", "integer", "long", "float", "double", "decimal", "string", "datetime", "nullable"];
    let is_type =
        |cell: &str| types.contains(&cell.to_lowercase().split(|it: char| !it.is_alphabetic()).next().unwrap_or(""));
    row.cells.iter().all(|cell| is_type(cell))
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
    (header.width() > 1 && header.cells.iter().any(|name| units::length_in_name(name).is_some())).then_some(header)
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

pub(super) fn is_time(cell: &str) -> bool {
    numbers::unit(cell).and_then(units::length).is_some() || Timestamp::in_any_order(cell).is_some()
}

pub(super) fn is_unix_time(cell: &str) -> bool {
    Separator::Point.quantity(cell).is_ok_and(|quantity| quantity.billionths >= Some(times::UNIX))
}

pub(super) fn is_value(cell: &str) -> bool {
    is_rate(cell) || is_time(cell)
}
