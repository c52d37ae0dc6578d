//! From text to cells: RFC 4180 with any delimiter and any line ending.
//!
//! General CSV libraries read an unclosed quote as one long cell. Here it is an error in the line of the quote.

use super::{CsvError, DELIMITERS};
use std::borrow::Cow;

/// A row of the file, with the spaces around its cells removed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Record<'t> {
    /// The line in which it begins, from 1.
    pub line: usize,
    /// Its cells, without quotes.
    pub cells: Vec<Cow<'t, str>>,
    /// A later line if a quoted cell goes on.
    pub(super) last_line: usize,
}

impl<'t> Record<'t> {
    pub(super) fn in_line(line: usize, cells: Vec<Cow<'t, str>>) -> Self {
        Self { line, cells, last_line: line }
    }

    /// The cell at this place; empty if there is none.
    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", |cell| cell)
    }

    /// How many cells there are, without empty ones at the end.
    pub(super) fn width(&self) -> usize {
        self.cells.iter().rposition(|cell| !cell.is_empty()).map_or(0, |last| last + 1)
    }

    /// `#` before other cells is the name of a column, and the others are errors of a spreadsheet.
    pub(super) fn is_comment(&self) -> bool {
        let is_cell = matches!(self.cell(0), "#" | "#N/A" | "#NV" | "#N/D")
            || self.cell(0).ends_with(['!', '?']) && !self.cell(0).contains(' ');
        self.cell(0).starts_with('#') && !(is_cell && self.filled() > 1)
    }

    /// Whether it is a line of dashes below a header, as in Markdown.
    pub(super) fn is_rule(&self) -> bool {
        let is_dashes = |cell: &str| cell.contains("--") && cell.chars().all(|character| "-+:| ".contains(character));
        self.filled() > 0 && self.cells.iter().all(|cell| cell.is_empty() || is_dashes(cell))
    }

    /// How many cells are not empty.
    pub(super) fn filled(&self) -> usize {
        self.cells.iter().filter(|cell| !cell.is_empty()).count()
    }
}

/// The records of a text, without empty ones and comments.
pub(super) struct Records<'t> {
    rest: &'t str,
    line: usize,
    delimiter: char,
}

impl<'t> Records<'t> {
    pub(super) fn new(text: &'t str, delimiter: char) -> Self {
        // The end-of-file mark of DOS may come last.
        let rest = text.trim_end_matches('\u{1a}');
        Self { rest, line: 1, delimiter }
    }

    /// The next record of a file that may have been joined or extended by hand: each line has its own delimiter, and a
    /// quote may be unclosed or enclose the whole line.
    pub(super) fn next_lenient(&mut self, is_value: fn(&str) -> bool) -> Option<Record<'t>> {
        while !self.rest.is_empty() {
            let line = self.rest.split(['\r', '\n']).next().unwrap_or_default();
            let record = self.split_anyhow(line, is_value).unwrap_or_else(|| {
                let bare = line.replace('"', "");
                // `"1,200"` is one number, and not two cells.
                let split = Records::new(&bare, self.delimiter).split_anyhow(&bare, is_value);
                let cells = match split.filter(|_| !is_value(trim(&bare))) {
                    Some(record) => record.cells.into_iter().map(|cell| cell.into_owned().into()).collect(),
                    None => vec![trim(&bare).to_owned().into()],
                };
                let record = Record::in_line(self.line, cells);
                self.rest = &self.rest[line.len()..];
                self.end_line();
                record
            });
            if record.filled() > 0 && !record.is_comment() {
                return Some(record);
            }
        }
        None
    }

    /// Reads several cells, with the first delimiter that sets a value apart, or else with that of the file.
    fn split_anyhow(&mut self, line: &str, is_value: fn(&str) -> bool) -> Option<Record<'t>> {
        // Where tabs are the delimiter, one at the end of a line stands for a gap.
        let is_aligned = !is_split_by_tabs(if self.delimiter == '\t' { line } else { line.trim() });
        let split = |delimiter| {
            let mut after = Self { delimiter, ..*self };
            Some((after.record().ok().filter(|record| record.cells.len() > 1)?, after))
        };
        let splits =
            || DELIMITERS.into_iter().filter(|it| line.contains(*it) && !(is_aligned && *it == '\t')).filter_map(split);
        // Where semicolons are the delimiter, a name may well have a comma before a number.
        let is_settled = self.delimiter == ';' && line.contains(';');
        let with_value = splits().find(|(record, _)| !is_settled && record.cells.iter().any(|cell| is_value(cell)));
        let (record, after) = with_value.or_else(|| split(self.delimiter)).or_else(|| splits().next())?;
        *self = Self { delimiter: self.delimiter, ..after };
        Some(record)
    }

    fn record(&mut self) -> Result<Record<'t>, CsvError> {
        let mut record = Record::in_line(self.line, vec![self.cell()?]);
        while let Some(rest) = self.rest.strip_prefix(self.delimiter) {
            self.rest = rest;
            record.cells.push(self.cell()?);
        }
        record.last_line = self.line;
        self.end_line();
        Ok(record)
    }

    fn end_line(&mut self) {
        self.rest = self.rest.strip_prefix('\r').unwrap_or(self.rest);
        self.rest = self.rest.strip_prefix('\n').unwrap_or(self.rest);
        self.line += 1;
    }

    fn cell(&mut self) -> Result<Cow<'t, str>, CsvError> {
        let is_padding = |character| matches!(character, ' ' | '\t') && character != self.delimiter;
        let Some(inside) = self.rest.trim_start_matches(is_padding).strip_prefix('"') else {
            return Ok(Cow::Borrowed(self.up_to_the_delimiter()));
        };
        let line = self.line;
        let unclosed = || CsvError::new(line, "a quote is not closed", "close it; within quotes, write \" as \"\"");
        let mut end = inside.find('"').ok_or_else(unclosed)?;
        while inside[end + 1..].starts_with('"') {
            end += 2 + inside[end + 2..].find('"').ok_or_else(unclosed)?;
        }
        self.rest = &inside[end + 1..];
        self.line += inside[..end].matches('\n').count();
        if !self.up_to_the_delimiter().is_empty() {
            return Err(unclosed());
        }
        Ok(Cow::Owned(trim(&inside[..end]).replace("\"\"", "\"")))
    }

    fn up_to_the_delimiter(&mut self) -> &'t str {
        let end = self.rest.find([self.delimiter, '\r', '\n']).unwrap_or(self.rest.len());
        let (text, rest) = self.rest.split_at(end);
        self.rest = rest;
        trim(text)
    }
}

impl<'t> Iterator for Records<'t> {
    type Item = Result<Record<'t>, CsvError>;

    fn next(&mut self) -> Option<Self::Item> {
        while !self.rest.is_empty() {
            // `#` alone is the name of a column, and `#N/A` is a value.
            let is_comment = self.rest.starts_with("# ");
            if is_comment {
                self.rest = self.rest.trim_start_matches(|letter| letter != '\r' && letter != '\n');
            }
            match self.record() {
                Ok(record) if record.filled() == 0 => {}
                Ok(record) => return Some(Ok(record)),
                Err(error) => {
                    self.rest = "";
                    return Some(Err(error));
                }
            }
        }
        None
    }
}

/// A tab beside another delimiter only aligns the columns.
pub(super) fn is_split_by_tabs(line: &str) -> bool {
    line.contains('\t') && ![";\t", ",\t", "\t;", "\t,"].iter().any(|pair| line.contains(pair))
}

/// Removes spaces, and the invisible marks that copying leaves behind.
fn trim(text: &str) -> &str {
    text.trim_matches(|letter: char| letter.is_whitespace() || matches!(letter, '\u{feff}' | '\u{200b}'))
}
