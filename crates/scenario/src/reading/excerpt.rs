//! The lines of a file around a mistake, as a diagnostic quotes them.
//!
//! A quoted line comes from a user's file: control characters are written as their codes, and of a very long line only the part
//! around the mistake is shown. An excerpt is short whatever the file's size.

use faultlab_core::engine::printable::{ceil_boundary, floor_boundary, printable};
use miette::{MietteError, MietteSpanContents, SourceCode, SourceSpan, SpanContents};
use std::ops::Range;

/// How many bytes of a line are quoted before a mistake, and how many from its beginning on.
const BEFORE: usize = 80;
const AFTER: usize = 120;

/// The line of a mistake, with the lines before and after it.
#[derive(Clone, Debug)]
pub struct Excerpt {
    pub name: String,
    text: String,
    /// How many lines of the file come before the excerpt.
    skipped: usize,
    /// Where the mistake stands: line and column, counted from one.
    pub place: (usize, usize),
    /// The mistake within the excerpt.
    pub(super) marked: Range<usize>,
}

impl Excerpt {
    /// The surroundings of `at` in the file `name`. The mistake stands in the line with this number, counted from one.
    pub(crate) fn new(name: &str, text: &str, at: &Range<usize>, line: usize) -> Self {
        let from = floor_boundary(text, at.start);
        let begin = text[..from].rfind('\n').map_or(0, |end| end + 1);
        let end = text[from..].find('\n').map_or(text.len(), |length| from + length);
        let to = floor_boundary(text, at.end).clamp(from, end);
        let column = text[begin..from].chars().count() + 1;

        let mut quoted = String::new();
        if begin > 0 {
            let above = text[..begin - 1].rfind('\n').map_or(0, |end| end + 1);
            quoted.push_str(&beginning(&text[above..begin - 1]));
            quoted.push('\n');
        }
        let start = ceil_boundary(text, from.saturating_sub(BEFORE).max(begin));
        quoted.push_str(if start > begin { "…" } else { "" });
        quoted.push_str(&printable(&text[start..from]));
        let marked = quoted.len();
        quoted.push_str(&beginning(&text[from..to]));
        let marked = marked..quoted.len();
        quoted.push_str(&beginning(text[to..end].trim_end_matches('\r')));
        if end < text.len() {
            let below = text[end + 1..].find('\n').map_or(text.len(), |length| end + 1 + length);
            quoted.push('\n');
            quoted.push_str(&beginning(&text[end + 1..below]));
            quoted.push_str(if below < text.len() { "\n" } else { "" });
        }
        let skipped = if begin > 0 { line - 2 } else { line - 1 };
        Self { name: printable(name).into_owned(), text: quoted, skipped, place: (line, column), marked }
    }
}

impl Excerpt {
    /// The lines, each with its number in the file.
    pub fn lines(&self) -> impl Iterator<Item = (usize, &str)> {
        (self.skipped + 1..).zip(self.text.lines())
    }

    /// The line of the mistake up to it, and the mistake.
    pub fn mark(&self) -> (&str, &str) {
        let begin = self.text[..self.marked.start].rfind('\n').map_or(0, |end| end + 1);
        (&self.text[begin..self.marked.start], &self.text[self.marked.clone()])
    }
}

/// The first part of a line, safe to print.
fn beginning(line: &str) -> String {
    let line = line.trim_end_matches('\r');
    let shown = &line[..floor_boundary(line, AFTER)];
    let more = if shown.len() < line.len() { "…" } else { "" };
    format!("{}{more}", printable(shown))
}

impl SourceCode for Excerpt {
    fn read_span<'a>(
        &'a self,
        span: &SourceSpan,
        before: usize,
        after: usize,
    ) -> Result<Box<dyn SpanContents<'a> + 'a>, MietteError> {
        let read = self.text.as_str().read_span(span, before, after)?;
        let span = *read.span();
        let column = if before == 0 { self.place.1 - 1 } else { read.column() };
        let line = self.skipped + read.line();
        let data = &self.text.as_bytes()[span.offset()..span.offset() + span.len()];
        let contents = MietteSpanContents::new_named(self.name.clone(), data, span, line, column, read.line_count());
        Ok(Box::new(contents))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_mistake_is_marked_between_its_neighbours() {
        let text = "a = 1\r\nbb = 22\r\nccc = 3\r\nd = 4\r\n";
        let at = text.find("22").unwrap();
        let excerpt = Excerpt::new("x.toml", text, &(at..at + 2), 2);
        assert_eq!((excerpt.text.as_str(), excerpt.place), ("a = 1\nbb = 22\nccc = 3\n", (2, 6)));
        assert_eq!(&excerpt.text[excerpt.marked], "22");
    }

    #[test]
    fn long_and_hostile_lines_are_shortened_and_made_safe() {
        let text = format!("{}\u{1b}[2J{}", "ü".repeat(100_000), "x".repeat(100_000));
        let at = text.find('\u{1b}').unwrap();
        let excerpt = Excerpt::new("x.toml", &text, &(at..text.len()), 1);
        assert!(excerpt.text.len() < 300 && !excerpt.text.contains('\u{1b}'), "{}", excerpt.text);
        assert!(excerpt.text[excerpt.marked].starts_with(r"\u{1b}[2Jxxx"));
        assert_eq!(excerpt.place.1, 100_001);
    }
}
