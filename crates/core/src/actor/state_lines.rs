//! The lines of a node that is looked at again and again.
//!
//! To put a state into words takes far longer than the event that changed it, and hardly ever more than one of its lines is new. So
//! [`StateLines`] remembers the source of each line. [`Actor::describe`](super::Actor::describe) names the source along with the line, and
//! a line is formatted again only if its source has changed.

use super::line::{Line, Words};
use crate::engine::digest::Digest;
use std::hash::Hash;
use std::mem;

/// The lines of a node as it last described them.
#[derive(Clone, Debug, Default)]
pub struct StateLines {
    lines: Vec<Told>,
    /// How many have been added since [`begin`](Self::begin).
    added: usize,
    before: usize,
}

/// A line, and what changed in it.
#[derive(Clone, Debug)]
pub struct Told {
    pub line: Line,
    /// What is new about it since the last time.
    pub news: News,
    source: Option<Digest>,
}

/// What is new about the line at one position.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum News {
    Nothing,
    Value,
    /// All of it: another line stood here, or none.
    Line,
}

impl News {
    fn of(same_label: bool, same_value: bool) -> Self {
        match (same_label, same_value) {
            (true, true) => Self::Nothing,
            (true, false) => Self::Value,
            (false, _) => Self::Line,
        }
    }
}

impl StateLines {
    /// The lines that `describe` adds.
    pub fn of(describe: impl FnOnce(&mut Self)) -> Vec<Line> {
        let mut state = Self::default();
        describe(&mut state);
        state.lines.into_iter().map(|entry| entry.line).collect()
    }

    /// Adds a line whose value is put into words only if its `source` is not what it was the last time. Whatever the words depend on must
    /// be part of that.
    pub fn line(&mut self, label: &'static str, source: impl Hash, words: impl FnOnce(Words) -> Words) {
        let mut digest = Digest::default();
        source.hash(&mut digest);
        let (source, (entry, known)) = (Some(digest), self.next());
        entry.news = News::of(known && entry.line.label == label, entry.source == source);
        if entry.news == News::Nothing {
            return;
        }
        entry.source = source;
        entry.line.label = label.into();
        entry.line.value = words(Words::in_place_of(mem::take(&mut entry.line.value))).into();
    }

    pub fn number(&mut self, label: &'static str, number: u64) {
        self.line(label, number, |words| words.number(number));
    }

    /// Adds a line that is in words already.
    pub fn ready(&mut self, line: Line) {
        let (entry, known) = self.next();
        entry.news = News::of(known && entry.line.label == line.label, entry.line.value == line.value);
        entry.line = line;
        entry.source = None;
    }

    /// Begins a new description, which is compared with the last one.
    pub fn begin(&mut self) {
        self.before = self.lines.len();
        self.added = 0;
    }

    /// Whether any line has been added since [`begin`](Self::begin).
    pub fn is_told(&self) -> bool {
        self.added > 0
    }

    /// Ends the description. Returns whether any is new or gone.
    pub fn end(&mut self) -> bool {
        self.lines.truncate(self.added);
        self.added != self.before || self.lines.iter().any(|entry| entry.news != News::Nothing)
    }

    pub fn lines(&self) -> &[Told] {
        &self.lines
    }

    /// The next place, and whether a line stood there before.
    fn next(&mut self) -> (&mut Told, bool) {
        let known = self.added < self.before;
        if self.added == self.lines.len() {
            self.lines.push(Told { line: Line::new("", ""), news: News::Line, source: None });
        }
        self.added += 1;
        (&mut self.lines[self.added - 1], known)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn news(state: &mut StateLines, describe: impl FnOnce(&mut StateLines)) -> (bool, Vec<News>) {
        state.begin();
        describe(state);
        (state.end(), state.lines().iter().map(|entry| entry.news).collect())
    }

    #[test]
    fn only_what_was_made_from_something_else_is_put_into_words() {
        let mut state = StateLines::default();
        let mut worded = 0;
        let mut describe = |state: &mut StateLines, log: &[u64]| {
            state.number("term", 1);
            state.line("log", log, |words| {
                worded += 1;
                words.shown(&log)
            });
        };
        assert_eq!(news(&mut state, |state| describe(state, &[1])), (true, vec![News::Line, News::Line]));
        assert_eq!(news(&mut state, |state| describe(state, &[1])), (false, vec![News::Nothing, News::Nothing]));
        assert_eq!(news(&mut state, |state| describe(state, &[1, 2])), (true, vec![News::Nothing, News::Value]));
        assert_eq!((state.lines()[1].line.value.as_str(), worded), ("[1, 2]", 2));
    }

    #[test]
    fn lines_that_come_and_go_are_new() {
        let mut state = StateLines::default();
        let of = |labels: &'static [&'static str]| {
            move |state: &mut StateLines| labels.iter().for_each(|label| state.ready(Line::new(*label, "")))
        };
        assert_eq!(news(&mut state, of(&["a", "b"])), (true, vec![News::Line, News::Line]));
        assert_eq!(news(&mut state, of(&["b"])), (true, vec![News::Line]));
        assert_eq!(news(&mut state, of(&["b"])), (false, vec![News::Nothing]));
        assert_eq!(news(&mut state, of(&["b", "a"])), (true, vec![News::Nothing, News::Line]));
        assert_eq!(news(&mut state, of(&["b", "a", ""])), (true, vec![News::Nothing, News::Nothing, News::Line]));
    }
}
