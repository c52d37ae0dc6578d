//! Tables, and how a terminal aligns them.

use crate::text::{BOLD, DIM, Style, broken, columns, styled};
use std::fmt;

#[derive(Clone, Default)]
pub struct Cell {
    pub text: String,
    pub style: Option<Style>,
    /// The other fields show only on a page.
    pub link: Option<String>,
    pub badge: Option<&'static str>,
    /// The length of a bar behind the text in percent, and what a pointer on it reveals.
    pub bar: Option<(u32, String)>,
}

impl Cell {
    pub fn styled(style: Style, text: impl Into<String>) -> Self {
        Self { style: Some(style), ..Self::from(text) }
    }
}

impl<T: Into<String>> From<T> for Cell {
    fn from(text: T) -> Self {
        Self { text: text.into(), ..Self::default() }
    }
}

/// A row may have fewer cells than others. One that begins with a space belongs to the row above it.
#[derive(Default)]
pub struct Table {
    pub(super) head: Vec<Cell>,
    pub(super) groups: Vec<(&'static str, usize)>,
    pub(super) rows: Vec<Vec<Cell>>,
    pub(super) left_out: usize,
    left: &'static [usize],
    widths: Vec<usize>,
    gap: usize,
    indent: usize,
    wrap: Option<usize>,
}

impl Table {
    /// A table of names and numbers: all columns but the first are aligned right.
    pub fn new(head: impl IntoIterator<Item: Into<Cell>>) -> Self {
        Self { head: head.into_iter().map(Into::into).collect(), left: &[0], gap: 2, ..Self::default() }
    }

    /// A table of texts, without a head.
    pub fn list() -> Self {
        Self { left: &[0, 1, 2, 3, 4, 5], gap: 2, ..Self::default() }
    }

    pub fn rows(mut self, rows: impl IntoIterator<Item: IntoIterator<Item: Into<Cell>>>) -> Self {
        self.rows.extend(rows.into_iter().map(|row| row.into_iter().map(Into::into).collect()));
        self
    }

    /// A line above the head: labels, each with the number of its columns.
    pub fn groups(self, groups: &[(&'static str, usize)]) -> Self {
        Self { groups: groups.to_vec(), ..self }
    }

    /// Says that so many further rows are not shown.
    pub fn left_out(self, left_out: usize) -> Self {
        Self { left_out, ..self }
    }

    /// Only the columns with these indexes are aligned left.
    pub fn left(self, left: &'static [usize]) -> Self {
        Self { left, ..self }
    }

    /// The widths of the first columns. A column without one, or with 0, is as wide as its widest cell.
    pub fn widths(self, widths: &[usize]) -> Self {
        Self { widths: widths.to_vec(), ..self }
    }

    /// The spaces between two columns.
    pub fn gap(self, gap: usize) -> Self {
        Self { gap, ..self }
    }

    pub fn indent(self, indent: usize) -> Self {
        Self { indent, ..self }
    }

    /// Breaks the last cell of each row so that lines have at most this width.
    pub fn wrap(self, width: usize) -> Self {
        Self { wrap: Some(width), ..self }
    }

    /// The head, if there is one, and the rows, without spaces at their ends.
    pub fn lines(&self) -> Vec<String> {
        let widths = self.column_widths();
        let line = |cells: &Vec<Cell>| {
            let (mut line, mut margin) = (" ".repeat(self.indent), self.indent);
            for (index, (cell, width)) in cells.iter().zip(&widths).enumerate() {
                let padding = " ".repeat(width.saturating_sub(columns(&cell.text)));
                let wrap = self.wrap.filter(|_| index + 1 == cells.len());
                let text = wrap.map_or_else(|| cell.text.clone(), |wrap| broken(&cell.text, &" ".repeat(margin), wrap));
                let text = cell.style.map(|style| styled(style, &text)).unwrap_or(text);
                line += &if self.left.contains(&index) { text + &padding } else { padding + &text };
                line += &" ".repeat(self.gap);
                margin += width + self.gap;
            }
            line.trim_end().to_owned()
        };
        self.all_rows().map(line).collect()
    }

    pub(super) fn all_rows(&self) -> impl Iterator<Item = &Vec<Cell>> {
        [&self.head].into_iter().filter(|head| !head.is_empty()).chain(&self.rows)
    }

    fn column_widths(&self) -> Vec<usize> {
        let widest = |index| self.all_rows().filter_map(|row| row.get(index)).map(|it: &Cell| columns(&it.text)).max();
        let width =
            |(index, widest)| self.widths.get(index).copied().filter(|width: &usize| *width > 0).unwrap_or(widest);
        (0..).map_while(widest).enumerate().map(width).collect()
    }
}

impl fmt::Display for Table {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if !self.groups.is_empty() {
            let mut widths = self.column_widths().into_iter().map(|width| width + self.gap);
            let label = |&(label, count): &(&str, usize)| format!("{label:>0$}", widths.by_ref().take(count).sum());
            writeln!(f, "{}", styled(DIM, &self.groups.iter().map(label).collect::<String>()))?;
        }
        for (index, line) in self.lines().into_iter().enumerate() {
            writeln!(f, "{}", if index == 0 && !self.head.is_empty() { styled(BOLD, &line) } else { line })?;
        }
        if self.left_out > 0 {
            writeln!(f, "{}", styled(DIM, &format!("and {} more; --verbose shows all", self.left_out)))?;
        }
        Ok(())
    }
}
