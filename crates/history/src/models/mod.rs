//! What an object does when it is asked one thing after another.
//!
//! A [`Model`] is a sequential object: a first state, and a step from state to state by an operation with its answer. It
//! knows nothing of time or of other clients; the checkers bring those. Each model is a file of its own and one line in
//! [`MODELS`](super::judgement::MODELS).
//!
//! A model also reads: it turns a recorded operation, which is words and values, into an operation of its own, and refuses
//! what means nothing to it. Which key an operation concerns is read for all models alike, so every model may be had
//! once for each key.

pub(super) mod any;
pub mod cas_register;
pub mod collection;
pub mod counter;
pub mod etcd;
pub mod key_value;
pub mod list;
pub mod lock;
pub mod multi_register;
pub mod mutex;
pub mod queue;
pub mod reading;
pub mod register;
pub mod set;
pub mod starting;
#[cfg(test)]
mod tests;
pub mod unordered_queue;

use super::history::{Datum, History, Operation};
use collection::{Access, Collection};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use std::hash::Hash;

/// A sequential object.
pub trait Model {
    /// What it holds.
    type State: Clone + Eq + Hash;
    /// What it is asked. Two equal operations do the same.
    type Op: Clone + Eq;

    /// Its name on the command line.
    const NAME: &'static str;

    /// Its name; another than [`NAME`](Self::NAME) only if one type stands for several models.
    fn name(&self) -> &'static str {
        Self::NAME
    }

    /// What it holds at first.
    fn initial(&self) -> Self::State;

    /// What a look at the first state sees, if a state is simply a value.
    fn first_value(&self) -> Datum {
        Datum::Nil
    }

    /// Whether nil as the answer of a look can only mean that no answer was recorded, once the object began with another
    /// value: nothing writes nil. Jepsen's checkers read histories so.
    fn is_never_nil(&self) -> bool {
        false
    }

    /// Whether an answer tells anything about the object.
    fn tells(&self, op: &Self::Op, seen: &Datum) -> bool {
        let _ = (op, seen);
        true
    }

    /// The state that holds this value, so that a history can begin with it.
    ///
    /// # Errors
    /// If no state does, in a sentence.
    fn holding(&self, value: &Datum) -> Result<Self::State, String> {
        let _ = value;
        Err(format!("a {} has no initial value that can be chosen", self.name()))
    }

    /// The state after an operation that was answered with `seen`; `None` if this answer is not possible in this state.
    /// An operation of unknown outcome has no recorded answer, and any is accepted.
    fn step(&self, state: &Self::State, op: &Self::Op, seen: Option<&Datum>) -> Option<Self::State>;

    /// What a recorded operation asks.
    ///
    /// # Errors
    /// What it does not understand, in a sentence.
    fn read(&self, asked: &Asked<'_>) -> Result<Self::Op, String>;

    /// What a recorded operation of this process asks, for models that tell processes apart.
    ///
    /// # Errors
    /// What it does not understand, in a sentence.
    fn read_by(&self, process: &str, asked: &Asked<'_>) -> Result<Self::Op, String> {
        let _ = process;
        self.read(asked)
    }

    /// Whether the operation, answered like this, has changed nothing, whatever the state was: a read, or a
    /// compare-and-set that failed. If its answer is unknown, such an operation may be left out.
    fn only_looks(&self, op: &Self::Op, seen: Option<&Datum>) -> bool;

    /// The answer that the object would give in this state. Where several are right, the one that leaves most open.
    fn answer(&self, state: &Self::State, op: &Self::Op) -> Datum;

    /// The state in words, to follow "the object": `holds 5`.
    fn tell(&self, state: &Self::State) -> String;

    /// The value that a later look would see because of this operation, if it is that simple.
    fn writes<'a>(&self, op: &'a Self::Op) -> Option<&'a Datum> {
        let _ = op;
        None
    }

    /// The value that must have been there before the operation, by its answer, if it is that simple.
    fn sees(&self, op: &Self::Op, seen: &Datum) -> Option<Datum> {
        let _ = (op, seen);
        None
    }

    /// The value with which the operation, answered like this, compares the state, if [`forget`](Self::forget) needs to know.
    fn compares(&self, op: &Self::Op, seen: Option<&Datum>) -> Option<Datum> {
        let _ = (op, seen);
        None
    }

    /// One state for all those that no operation can tell apart any more. `compared` are all values with which the state is
    /// ever compared, in order.
    fn forget(&self, state: Self::State, compared: &[Datum]) -> Self::State {
        let _ = compared;
        state
    }

    /// The kind of collection that the object is, if it is one; then [`access`](Self::access) says what operations do to it.
    const COLLECTION: Option<Collection> = None;

    /// The kind of this object's collection; another than [`COLLECTION`](Self::COLLECTION) only if one type stands for several models.
    fn collection(&self) -> Option<Collection> {
        Self::COLLECTION
    }

    /// What an operation, answered like this, does to a collection; `None` if that cannot be said.
    fn access<'a>(&self, op: &'a Self::Op, seen: Option<&'a Datum>) -> Option<Access<'a>> {
        let _ = (op, seen);
        None
    }

    /// What a look saw, written so that two looks at equal states are equal: an answer may list a set in any order.
    fn observed(&self, op: &Self::Op, seen: &Datum) -> Datum {
        self.sees(op, seen).unwrap_or_else(|| seen.clone())
    }

    /// How many bytes a state takes beyond its own size, about.
    fn weight(&self, state: &Self::State) -> usize {
        let _ = state;
        0
    }

    /// An operation at random, as function and argument: from these the tests make histories.
    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum);
}

/// A recorded operation as a model reads it.
#[derive(Clone, Copy, Debug)]
pub struct Asked<'a> {
    /// What was asked.
    pub function: &'a str,
    /// With what argument.
    pub input: &'a Datum,
    /// What was answered, if it took effect.
    pub answer: Option<&'a Datum>,
}

impl<'a> Asked<'a> {
    /// What `operation` of `history` asks.
    pub fn of(history: &'a History, operation: &'a Operation) -> Self {
        let completion = operation.completion.as_ref();
        let answer = completion.filter(|end| end.outcome == Outcome::Ok).map(|end| &end.value);
        Self { function: history.function(operation), input: &operation.input, answer }
    }

    /// The complaint about a function that a model does not have.
    pub fn no_function(&self, model: &str, functions: &str) -> String {
        format!("a {model} has no operation `{}`; it has {functions}", self.function)
    }

    /// The argument, if it is a whole number.
    pub fn number(&self) -> Result<i64, String> {
        self.input.int().ok_or_else(|| self.wrong("a whole number", self.input))
    }

    /// The argument, if it is a list of two: what is expected, and what to set.
    pub fn pair(&self) -> Result<(Datum, Datum), String> {
        match self.input.items() {
            Some([expected, value]) => Ok((expected.clone(), value.clone())),
            _ => Err(self.wrong("a list of two values, [expected new]", self.input)),
        }
    }

    /// The argument, if it is not nil.
    pub fn value(&self) -> Result<Datum, String> {
        match self.input {
            Datum::Nil => Err(self.wrong("a value", self.input)),
            value => Ok(value.clone()),
        }
    }

    /// Demands that the answer, if there is one, is what `fits` accepts.
    pub fn answered(&self, what: &str, fits: impl Fn(&Datum) -> bool) -> Result<(), String> {
        match self.answer {
            Some(answer) if !fits(answer) => {
                Err(format!("the answer of `{}` should be {what}, and is `{answer}`", self.function))
            }
            _ => Ok(()),
        }
    }

    fn wrong(&self, wanted: &str, got: &Datum) -> String {
        format!("the argument of `{}` should be {wanted}, and is `{got}`", self.function)
    }
}

/// Whether an answer is right; an unknown one always is.
fn agrees(seen: Option<&Datum>, right: &Datum) -> bool {
    seen.is_none_or(|seen| seen == right)
}

/// Whether the answer is a truth value.
fn is_bool(answer: &Datum) -> bool {
    matches!(answer, Datum::Bool(_))
}

/// A small number at random: few values make many conflicts.
fn small(rng: &mut Stream) -> Datum {
    Datum::Int(rng.below(4) as i64)
}
