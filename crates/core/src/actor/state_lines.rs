//! The lines of a node that is looked at again and again.
//!
//! To put a state into words takes far longer than the event that changed it, and hardly ever more than one of its lines is new. A
//! sheet therefore remembers what each line was made from. A program that tells its lines ([`Actor::tell`](super::Actor::tell))
//! names that along with each, and only what was made from something else than the last time is put into words again.

use super::line::{Line, Words};
use crate::engine::digest::Digest;
use std::hash::Hash;
use std::mem;

/// The lines of a node as they were told last.
#[derive(Clone, Debug, Default)]
pub struct StateLines {
    lines: Vec<Told>,
    /// How many have been told since it was begun.
    told: usize,
    /// How many there were before.
    before: usize,
    /// The type of the actor whose default method is calling its other name.
    forwarding: &'static str,
}

/// A line of a sheet.
#[derive(Clone, Debug)]
pub struct Told {
    /// The line.
    pub line: Line,
    /// What is new about it since the last time.
    pub news: News,
    source: Option<Digest>,
}

/// What is new about the line at one place of a sheet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum News {
    /// Nothing.
    Nothing,
    /// Its value.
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
        let mut sheet = Self::default();
        describe(&mut sheet);
        sheet.lines.into_iter().map(|told| told.line).collect()
    }

    /// Calls a method of the actor `A` under its other name, unless that name has led here: then the actor defines neither.
    pub(super) fn forward<A: ?Sized>(&mut self, call: impl FnOnce(&mut Self)) {
        let actor = std::any::type_name::<A>();
        let outer = std::mem::replace(&mut self.forwarding, actor);
        if outer != actor {
            call(self);
        }
        self.forwarding = outer;
    }

    /// Tells a line whose value is put into words only if its `source` is not what it was the last time. Whatever the words depend on must
    /// be part of that.
    pub fn line(&mut self, label: &'static str, source: impl Hash, words: impl FnOnce(Words) -> Words) {
        let mut digest = Digest::default();
        source.hash(&mut digest);
        let (source, (told, known)) = (Some(digest), self.next());
        told.news = News::of(known && told.line.label == label, told.source == source);
        if told.news == News::Nothing {
            return;
        }
        told.source = source;
        told.line.label = label.into();
        told.line.value = words(Words::in_place_of(mem::take(&mut told.line.value))).into();
    }

    /// Tells a number.
    pub fn number(&mut self, label: &'static str, number: u64) {
        self.line(label, number, |words| words.number(number));
    }

    /// Tells a line that is in words already.
    pub fn ready(&mut self, line: Line) {
        let (told, known) = self.next();
        told.news = News::of(known && told.line.label == line.label, told.line.value == line.value);
        (told.line, told.source) = (line, None);
    }

    /// Begins to tell all lines once more.
    pub fn begin(&mut self) {
        (self.before, self.told) = (self.lines.len(), 0);
    }

    /// Whether any line has been told since.
    pub fn is_told(&self) -> bool {
        self.told > 0
    }

    /// All lines are told. Whether any is new or gone.
    pub fn end(&mut self) -> bool {
        self.lines.truncate(self.told);
        self.told != self.before || self.lines.iter().any(|told| told.news != News::Nothing)
    }

    /// The lines.
    pub fn lines(&self) -> &[Told] {
        &self.lines
    }

    /// The next place, and whether a line stood there before.
    fn next(&mut self) -> (&mut Told, bool) {
        let known = self.told < self.before;
        if self.told == self.lines.len() {
            self.lines.push(Told { line: Line::new("", ""), news: News::Line, source: None });
        }
        self.told += 1;
        (&mut self.lines[self.told - 1], known)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn news(sheet: &mut StateLines, tell: impl FnOnce(&mut StateLines)) -> (bool, Vec<News>) {
        sheet.begin();
        tell(sheet);
        (sheet.end(), sheet.lines().iter().map(|told| told.news).collect())
    }

    #[test]
    fn only_what_was_made_from_something_else_is_put_into_words() {
        let mut sheet = StateLines::default();
        let mut worded = 0;
        let mut tell = |sheet: &mut StateLines, log: &[u64]| {
            sheet.number("term", 1);
            sheet.line("log", log, |words| {
                worded += 1;
                words.shown(&log)
            });
        };
        assert_eq!(news(&mut sheet, |sheet| tell(sheet, &[1])), (true, vec![News::Line, News::Line]));
        assert_eq!(news(&mut sheet, |sheet| tell(sheet, &[1])), (false, vec![News::Nothing, News::Nothing]));
        assert_eq!(news(&mut sheet, |sheet| tell(sheet, &[1, 2])), (true, vec![News::Nothing, News::Value]));
        assert_eq!((sheet.lines()[1].line.value.as_str(), worded), ("[1, 2]", 2));
    }

    #[test]
    fn lines_that_come_and_go_are_new() {
        let mut sheet = StateLines::default();
        let of = |labels: &'static [&'static str]| {
            move |sheet: &mut StateLines| labels.iter().for_each(|label| sheet.ready(Line::new(*label, "")))
        };
        assert_eq!(news(&mut sheet, of(&["a", "b"])), (true, vec![News::Line, News::Line]));
        assert_eq!(news(&mut sheet, of(&["b"])), (true, vec![News::Line]));
        assert_eq!(news(&mut sheet, of(&["b"])), (false, vec![News::Nothing]));
        assert_eq!(news(&mut sheet, of(&["b", "a"])), (true, vec![News::Nothing, News::Line]));
        assert_eq!(news(&mut sheet, of(&["b", "a", ""])), (true, vec![News::Nothing, News::Nothing, News::Line]));
    }
}
