//! A file of configuration as a tree, in which each value knows its line and whether a reader has used it.
//!
//! Readers keep no list of what they know. Taking a value marks it, and `ledger` reports all that has no mark in the end. So a field that no
//! reader has heard of cannot be dropped in silence. A reader that takes a value and then does not use it must [`Node::ignore`] it.

mod ledger;
pub(super) mod yaml;

pub use ledger::Ignored;
pub(super) use ledger::{Harmless, Ledger};

use faultlab_core::engine::Span;
use std::cell::{Cell, RefCell};
use std::rc::Rc;

/// Why a route or a rule is ignored that no request can reach.
pub(super) const SHADOWED: &str = "an earlier route takes all its requests";

/// A key of a map with its value.
pub(super) type Field = (Box<str>, Rc<Node>);

/// A value and where it stands.
#[derive(Debug)]
pub(super) struct Node {
    pub(super) line: usize,
    value: Value,
    mark: Cell<Mark>,
    /// Why it is ignored, if there is more to say than that it is not simulated.
    reasons: RefCell<Vec<&'static str>>,
    /// Whether it has the tag `!reset` or `!override`, with which a compose file replaces what earlier ones say.
    pub(super) replaces: bool,
}

#[derive(Clone, Debug)]
enum Value {
    Nothing,
    Text(Rc<str>),
    List(Rc<[Rc<Node>]>),
    Map(Rc<[Field]>),
}

/// What readers have done with a value. A later mark replaces an earlier one of this list, and never the other way round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Mark {
    Unseen,
    /// A reader has looked into this list or map. Its values have their own marks.
    Entered,
    Read,
    Ignored,
    /// None of it matters.
    Dismissed,
}

impl Node {
    fn new(line: usize, value: Value) -> Rc<Self> {
        Rc::new(Self { line, value, mark: Cell::new(Mark::Unseen), reasons: RefCell::default(), replaces: false })
    }

    pub(super) fn of_text(line: usize, text: &str) -> Rc<Self> {
        Self::new(line, Value::Text(text.into()))
    }

    pub(super) fn of_items(line: usize, items: Vec<Rc<Self>>) -> Rc<Self> {
        Self::new(line, Value::List(items.into()))
    }

    /// A key may come several times.
    pub(super) fn of_entries(line: usize, entries: Vec<Field>) -> Rc<Self> {
        Self::new(line, Value::Map(entries.into()))
    }

    fn raise(&self, mark: Mark) {
        self.mark.set(self.mark.get().max(mark));
    }

    /// Reports this value with a reason, such as "it has no effect without `retry_on`", even if it was taken.
    pub(super) fn ignore(&self, reason: &'static str) {
        self.skip();
        let mut reasons = self.reasons.borrow_mut();
        if !reasons.contains(&reason) {
            reasons.push(reason);
        }
    }

    /// Reports it as not read, whatever was taken of it and however harmless its parts are.
    pub(super) fn skip(&self) {
        self.raise(Mark::Ignored);
    }

    pub(super) fn ignore_at(&self, path: &str, reason: &'static str) {
        self.at(path).inspect(|node| node.ignore(reason));
    }

    /// Reports nothing of this value or of those in it: only its presence counts, or a note speaks of it.
    pub(super) fn dismiss(&self) {
        self.raise(Mark::Dismissed);
    }

    pub(super) fn dismiss_at(&self, path: &str) {
        self.at(path).inspect(|node| node.dismiss());
    }

    /// Takes back the reports of these variables anywhere in it: `NAME: value`, `NAME=value`, or a map with such a `name`.
    pub(super) fn dismiss_variables(&self, is_meant: &dyn Fn(&str) -> bool) {
        let items = if let Value::List(items) = &self.value { &**items } else { &[] };
        let keyed = self.fields().iter().map(|(key, value)| (Some(&**key), value));
        for (key, node) in keyed.chain(items.iter().map(|item| (None, item))) {
            let of_map = || node.fields().iter().find(|(key, _)| &**key == "name")?.1.peek();
            match node.mark.get() {
                Mark::Entered => node.dismiss_variables(is_meant),
                Mark::Ignored
                    if key.or_else(|| node.peek()?.split('=').next()).or_else(of_map).is_some_and(is_meant) =>
                {
                    node.dismiss()
                }
                _ => {}
            }
        }
    }

    /// The text or number that it is, which does not count as read.
    pub(super) fn peek(&self) -> Option<&str> {
        if let Value::Text(text) = &self.value { Some(text) } else { None }
    }

    /// How many lines of its file come before its text. One of several lines begins below its key.
    pub(super) fn lines_before_text(&self) -> usize {
        self.line.saturating_sub(usize::from(self.peek().is_none_or(|text| !text.contains('\n'))))
    }

    /// The text or number that it is.
    pub(super) fn text(&self) -> Option<&str> {
        self.peek().inspect(|_| self.raise(Mark::Read))
    }

    /// What its text means. If it means nothing, it is reported.
    pub(super) fn parsed<'n, T>(&'n self, parse: impl FnOnce(&'n str) -> Option<T>) -> Option<T> {
        let text = self.text()?;
        let parsed = parse(text);
        if parsed.is_none() {
            self.ignore(match text.contains(['$', '{']) {
                true => "its variable was not substituted, so the default applies",
                false => "its value is not understood or not simulated, so the default applies",
            });
        }
        parsed
    }

    /// Its text, which must be one of these words.
    pub(super) fn one_of(&self, words: &[&str]) -> Option<&str> {
        self.parsed(|text| words.contains(&text).then_some(text))
    }

    /// Whether there is nothing but comments.
    pub(super) fn is_nothing(&self) -> bool {
        matches!(self.value, Value::Nothing)
    }

    /// The values of a list; none of anything else.
    pub(super) fn items(&self) -> &[Rc<Node>] {
        self.raise(Mark::Entered);
        if let Value::List(items) = &self.value { items } else { &[] }
    }

    /// The entries of a map; none of anything else.
    pub(super) fn entries(&self) -> &[Field] {
        self.raise(Mark::Entered);
        self.fields()
    }

    fn fields(&self) -> &[Field] {
        if let Value::Map(entries) = &self.value { entries } else { &[] }
    }

    /// An entry of a map. Of two with one key the last counts.
    pub(super) fn get(&self, key: &str) -> Option<&Rc<Node>> {
        self.entries().iter().rfind(|(name, _)| &**name == key).map(|(_, value)| value)
    }

    /// The same for products that take `maxConns`, `MaxConns`, `max_conns` and `max-conns` for one key.
    fn get_loosely(&self, key: &str) -> Option<&Rc<Node>> {
        self.entries().iter().rfind(|(name, _)| loosely(name).eq(loosely(key))).map(|(_, value)| value)
    }

    /// What lies at a path of keys, such as `spec.replicas`, unless that is null. A path that begins with `~` matches its keys loosely: in any
    /// case, and with any `-` or `_`.
    pub(super) fn at(&self, path: &str) -> Option<&Self> {
        let get = if path.starts_with('~') { Self::get_loosely } else { Self::get };
        let mut keys = path.trim_start_matches('~').split('.');
        keys.try_fold(self, |node, key| get(node, key).map(|inner| &**inner)).filter(|node| !node.is_nothing())
    }

    pub(super) fn text_at(&self, path: &str) -> Option<&str> {
        self.at(path)?.text()
    }

    pub(super) fn number(&self) -> Option<u64> {
        self.parsed(|text| text.strip_suffix(".0").unwrap_or(text).parse().ok())
    }

    pub(super) fn number_at(&self, path: &str) -> Option<u64> {
        self.at(path)?.number()
    }

    pub(super) fn flag_at(&self, path: &str) -> Option<bool> {
        self.at(path)?.parsed(|text| match &*text.to_lowercase() {
            "true" | "yes" | "on" => Some(true),
            "false" | "no" | "off" => Some(false),
            _ => None,
        })
    }

    /// A length of time such as `1.5s`, or `{ seconds: 1, nanos: 500000000 }`.
    pub(super) fn length_at(&self, path: &str) -> Option<Span> {
        let node = self.at(path)?;
        let part = |key: &str, unit: u64| node.number_at(key).map(|number| number.saturating_mul(unit));
        let parts = [part("seconds", 1_000_000_000), part("nanos", 1)];
        let sum = parts.into_iter().flatten().reduce(u64::saturating_add).map(Span::from_nanos);
        sum.or_else(|| node.parsed(super::numbers::duration))
    }

    pub(super) fn items_at(&self, path: &str) -> &[Rc<Node>] {
        self.at(path).map_or(&[], Self::items)
    }

    /// The entries of a map that are texts.
    pub(super) fn pairs_at(&self, path: &str) -> Vec<(String, String)> {
        let entries = self.at(path).map_or(&[][..], Self::entries).iter();
        entries.filter_map(|(key, value)| Some((key.to_string(), value.text()?.to_owned()))).collect()
    }
}

fn loosely(key: &str) -> impl Iterator<Item = char> {
    key.chars().filter(|character| !matches!(character, '-' | '_')).map(|character| character.to_ascii_lowercase())
}
