//! What is asked about a history.

use super::Consistency;
use crate::history::Datum;
use crate::linearizability::Limits;
use crate::transactions::{Level, Visibility};
use faultlab_core::engine::cancel::Cancellation;

/// How operations on several objects are told apart.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub enum Keys {
    /// Values `[key value]` are taken apart if all operations of the history have that shape and no other reading fits.
    #[default]
    Auto,
    /// Every value is `[key value]`, as Jepsen's `independent` writes them.
    Independent,
    /// Every value is a value of the one object.
    Whole,
}

impl Keys {
    /// Every way, by name.
    pub const ALL: [(&'static str, Self); 3] =
        [("auto", Self::Auto), ("independent", Self::Independent), ("whole", Self::Whole)];
}

/// How to judge a history. Begin with the default and set what differs:
///
/// ```
/// use faultlab_history::history::Datum;
/// use faultlab_history::judgement::{Consistency, Request};
///
/// let request = Request::default().consistency(Consistency::Sequential).initial(Datum::Int(0));
/// assert_eq!(request.initial, Some(Datum::Int(0)));
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Request {
    /// The consistency that a sequential object must keep.
    pub consistency: Consistency,
    /// The isolation level that transactions must keep.
    pub isolation: Level,
    /// A level of atomic visibility that transactions must keep. It takes the place of `isolation`.
    pub visibility: Option<Visibility>,
    /// The most steps of a search; `None` for the search's own limit.
    pub budget: Option<u64>,
    /// The first value of the object, or of each of its keys; `None` for the model's own.
    pub initial: Option<Datum>,
    /// How keys are recognised.
    pub keys: Keys,
    /// Whether the assessment must hold the history, even where it is judged without one.
    pub history: bool,
    /// A token by which another thread can stop the search.
    pub cancellation: Option<Cancellation>,
}

impl Request {
    #[must_use]
    pub fn consistency(self, consistency: Consistency) -> Self {
        Self { consistency, ..self }
    }

    /// The same with this isolation level.
    #[must_use]
    pub fn isolation(self, isolation: Level) -> Self {
        Self { isolation, visibility: None, ..self }
    }

    /// The same with this level of atomic visibility.
    #[must_use]
    pub fn visibility(self, visibility: Visibility) -> Self {
        Self { visibility: Some(visibility), ..self }
    }

    /// The names of all levels that transactions can be held against.
    pub fn levels() -> impl Iterator<Item = &'static str> + Clone {
        let isolation = Level::ALL.iter().map(|level| level.name());
        isolation.chain(Visibility::ALL.iter().map(|level| level.name()))
    }

    /// The same with the level of this name, if it is one of the [`levels`](Self::levels).
    pub fn with_level(self, name: &str) -> Option<Self> {
        match Level::named(name) {
            Some(level) => Some(self.isolation(level)),
            None => Visibility::named(name).map(|level| self.visibility(level)),
        }
    }

    /// The name of the level that transactions must keep.
    pub fn level(&self) -> &'static str {
        self.visibility.map_or(self.isolation.name(), Visibility::name)
    }

    #[must_use]
    pub fn budget(self, steps: u64) -> Self {
        Self { budget: Some(steps), ..self }
    }

    /// The same with this first value.
    #[must_use]
    pub fn initial(self, value: Datum) -> Self {
        Self { initial: Some(value), ..self }
    }

    /// The same with keys recognised like this.
    #[must_use]
    pub fn keys(self, keys: Keys) -> Self {
        Self { keys, ..self }
    }

    /// The limits of a search for a legal order.
    pub(crate) fn limits(&self) -> Limits<'_> {
        let defaults = Limits::default();
        Limits { steps: self.budget.unwrap_or(defaults.steps), cancellation: self.cancellation.as_ref(), ..defaults }
    }
}
