//! Collections: objects of which whole histories are easier to judge than one operation after the other.
//!
//! A model that is a queue, a list or a set says so with [`Model::COLLECTION`](super::Model::COLLECTION), and what its
//! operations do with [`Model::access`](super::Model::access). Without these it is judged by its steps alone, with the same
//! verdict, if there is one in time.

use crate::history::Datum;

/// A kind of collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Collection {
    /// Values come out in the order in which they went in.
    Queue,
    /// Values stay, in the order in which they went in.
    List,
    /// Each value is in it or not.
    Set,
}

/// What an operation, answered as it was, does to a collection.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Access<'a> {
    /// Puts a value in.
    Put(&'a Datum),
    /// Takes out the value that is next; `None` if no answer shows which.
    Take(Option<&'a Datum>),
    /// Finds that there is nothing to take.
    FindEmpty,
    /// Takes this value out, if it is there.
    Remove(&'a Datum),
    /// Finds this value there, or not.
    Contains(&'a Datum, bool),
    /// Sees all values.
    Read(&'a [Datum]),
}
