//! Text in lines that fit the terminal.

use super::output::{BOLD, is_mark, styled};
use faultlab_render::text::Dictionary;
pub(super) use faultlab_render::text::{broken, one_line};

use unicode_width::UnicodeWidthStr;

/// No line is made longer than this, however wide the terminal is: longer ones are hard to read.
const WIDEST: usize = 110;

/// Where the text of a fact begins.
pub(super) const FACT: &str = "            ";

/// How long lines may be: as wide as the terminal, within reason. `COLUMNS` comes first, as in `--help`.
pub(super) fn width() -> usize {
    #[allow(clippy::disallowed_methods, reason = "the command may read the environment")]
    let named = std::env::var("COLUMNS").ok().and_then(|columns| columns.parse::<usize>().ok());
    let terminal = || terminal_size::terminal_size_of(std::io::stdout()).map(|(width, _)| usize::from(width.0));
    named.or_else(terminal).map_or(WIDEST, |width| width.clamp(60, WIDEST))
}

/// A text in lines of at most [`width`] letters, broken between words. The first is thought to begin after `indent`, the others do.
pub(super) fn wrapped(text: &str, indent: &str) -> String {
    broken(text, indent, width())
}

/// How many columns of a terminal a text takes. Its styles take none.
pub(super) fn columns(text: &str) -> usize {
    text.split(is_mark).map(UnicodeWidthStr::width).sum()
}

/// A line, or several, that begin with what they are about; nothing if there is nothing to say.
pub(super) fn fact(name: &str, text: &str) -> String {
    if text.is_empty() {
        return String::new();
    }
    let gap = " ".repeat(FACT.len().saturating_sub(columns(name)));
    format!("{}{gap}{text}\n", styled(BOLD, name))
}

/// So many of these translated hints, each with its number.
pub(super) fn first_hints(hints: &[String], number: usize, words: &Dictionary) -> String {
    let name = |index: usize| words.fill("Hint {1} of {2}", &[&(index + 1).to_string(), &hints.len().to_string()]);
    hints.iter().take(number).enumerate().map(|(index, hint)| fact(&name(index), &wrapped(hint, FACT))).collect()
}

/// The columns of a table.
pub(super) struct Columns {
    widths: Vec<usize>,
    /// The spaces between two columns.
    gap: usize,
    /// The indexes of those that are aligned left. The others hold numbers.
    left: &'static [usize],
}

impl Columns {
    /// Columns of these widths.
    pub(super) fn new(widths: Vec<usize>, gap: usize, left: &'static [usize]) -> Self {
        Self { widths, gap, left }
    }

    /// Columns that are as wide as their widest cell. A row may have fewer cells than others.
    pub(super) fn fit<R: AsRef<[String]>>(rows: &[R], gap: usize, left: &'static [usize]) -> Self {
        let count = rows.iter().map(|row| row.as_ref().len()).max().unwrap_or(0);
        let width =
            |index| rows.iter().filter_map(|row| row.as_ref().get(index)).map(|cell: &String| columns(cell)).max();
        Self::new((0..count).filter_map(width).collect(), gap, left)
    }

    /// The same, with the first columns no narrower than this.
    pub(super) fn at_least(mut self, widths: &[usize]) -> Self {
        self.widths.iter_mut().zip(widths).for_each(|(width, least)| *width = (*width).max(*least));
        self
    }

    /// A row, without spaces at its end.
    pub(super) fn line(&self, cells: &[impl AsRef<str>]) -> String {
        let padded = |(index, (cell, width)): (usize, (&str, &usize))| {
            let padding = " ".repeat(width.saturating_sub(columns(cell)));
            if self.left.contains(&index) { format!("{cell}{padding}") } else { format!("{padding}{cell}") }
        };
        let cells: Vec<String> = cells.iter().map(AsRef::as_ref).zip(&self.widths).enumerate().map(padded).collect();
        cells.join(&" ".repeat(self.gap)).trim_end().to_owned()
    }

    /// All rows, of which the first is the head.
    pub(super) fn with_head<R: AsRef<[String]>>(&self, rows: &[R]) -> String {
        let mut lines = rows.iter().map(|row| self.line(row.as_ref()));
        let head = lines.next().map(|head| styled(BOLD, &head));
        head.into_iter().chain(lines).map(|line| line + "\n").collect()
    }
}
