//! The mistakes that are found while a file is read, and what is left out because of them.

use faultlab_core::engine::ordered::OrderedSet;
use serde::de::{self, Expected, Unexpected};
use std::cell::RefCell;
use std::fmt;
use std::ops::Range;

/// What serde finds wrong with a value.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Wrong {
    /// A key that its table does not have, and those that it has.
    Key(String, &'static [&'static str]),
    /// A value that is none of these.
    Value(String, &'static [&'static str]),
    /// A table lacks this key.
    Missing(String),
    /// What was found, and what was expected.
    Type { found: String, expected: String },
    /// Anything else, in a sentence.
    Other(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Mistake {
    pub(crate) at: Range<usize>,
    /// The keys that lead to the table around it.
    pub(crate) table: Vec<String>,
    pub(crate) wrong: Wrong,
}

/// The mistakes found so far, and the entries that are left out because of them.
#[derive(Default)]
pub(crate) struct Findings<'t> {
    mistakes: RefCell<Vec<Mistake>>,
    /// Where they begin: no two entries begin at the same place.
    left_out: RefCell<OrderedSet<usize>>,
    /// The keys that lead to the value that is read just now.
    path: RefCell<Vec<&'t str>>,
}

impl<'t> Findings<'t> {
    /// Leaves an entry out that was read otherwise.
    pub(crate) fn leave_out(&self, at: &Range<usize>) {
        self.left_out.borrow_mut().insert(at.start);
    }

    /// Reads what follows as part of the table `key`.
    pub(crate) fn within<R>(&self, key: &'t str, read: impl FnOnce() -> R) -> R {
        self.enter(key);
        let value = read();
        self.leave();
        value
    }

    /// What is read until [`leave`](Self::leave) is part of the table `key`.
    pub(super) fn enter(&self, key: &'t str) {
        self.path.borrow_mut().push(key);
    }

    pub(super) fn leave(&self) {
        self.path.borrow_mut().pop();
    }

    pub(crate) fn into_mistakes(self) -> Vec<Mistake> {
        self.mistakes.into_inner()
    }

    /// How many mistakes were found, and how many entries were left out.
    pub(crate) fn count(&self) -> (usize, usize) {
        (self.mistakes.borrow().len(), self.left_out.borrow().len())
    }

    /// Whether the entry that begins there is left out.
    pub(super) fn is_left_out(&self, entry: usize) -> bool {
        self.left_out.borrow().contains(&entry)
    }

    /// Notes an error, unless it has been noted or only follows from others.
    pub(crate) fn note(&self, error: &Unread, at: Range<usize>) {
        if error.0.state == State::New {
            let table = self.path.borrow().iter().map(|key| (*key).to_owned()).collect();
            self.mistakes.borrow_mut().push(Mistake { at, table, wrong: error.0.wrong.clone() });
        }
    }

    /// Notes an error of the entry that begins at `entry` and leaves the entry out.
    pub(crate) fn settle(&self, error: &mut Unread, at: Range<usize>, entry: usize) {
        if error.0.state != State::Noted {
            self.note(error, at);
            self.left_out.borrow_mut().insert(entry);
        }
        error.0.state = State::Noted;
    }
}

/// Why a value could not be read. It is boxed, since the code for each field of each table of settings passes it on.
#[derive(Debug)]
pub(crate) struct Unread(Box<Cause>);

#[derive(Debug)]
struct Cause {
    wrong: Wrong,
    state: State,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    New,
    /// An entry was left out, and the value is only incomplete without it.
    Consequence,
    Noted,
}

impl Unread {
    /// If there are `gaps`, the error only follows from entries that were left out.
    pub(super) fn excuse(&mut self, gaps: bool) {
        if gaps && self.0.state == State::New {
            self.0.state = State::Consequence;
        }
    }
}

impl From<Wrong> for Unread {
    fn from(wrong: Wrong) -> Self {
        Self(Box::new(Cause { wrong, state: State::New }))
    }
}

impl fmt::Display for Unread {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}", self.0.wrong)
    }
}

impl std::error::Error for Unread {}

impl de::Error for Unread {
    fn custom<T: fmt::Display>(message: T) -> Self {
        Wrong::Other(message.to_string()).into()
    }

    fn invalid_type(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Wrong::Type { found: named(&found), expected: expected.to_string() }.into()
    }

    fn invalid_value(found: Unexpected<'_>, expected: &dyn Expected) -> Self {
        Self::invalid_type(found, expected)
    }

    fn unknown_variant(value: &str, known: &'static [&'static str]) -> Self {
        Wrong::Value(value.to_owned(), known).into()
    }

    fn unknown_field(key: &str, known: &'static [&'static str]) -> Self {
        Wrong::Key(key.to_owned(), known).into()
    }

    fn missing_field(key: &'static str) -> Self {
        Wrong::Missing(key.to_owned()).into()
    }
}

/// A value in the words of the file.
fn named(found: &Unexpected<'_>) -> String {
    match found {
        Unexpected::Map => "a table".into(),
        Unexpected::Seq => "a list".into(),
        Unexpected::Str(text) => format!("the text {text:?}"),
        Unexpected::Bool(value) => format!("`{value}`"),
        Unexpected::Signed(number) => format!("`{number}`"),
        Unexpected::Unsigned(number) => format!("`{number}`"),
        Unexpected::Float(number) => format!("`{number}`"),
        other => other.to_string(),
    }
}
