//! What the search asks: a sequential object whose operations are numbered.
//!
//! Any [`Model`] with its calls is one. Others are made from the calls of a history, with smaller states and fewer ways to
//! go; whatever order they allow, the model allows as well, and the other way round.

use super::search::{Call, NEVER};
use crate::history::Datum;
use crate::models::Model;
use std::hash::Hash;

/// A sequential object with the operations that it is asked, by their places.
pub(super) trait Object {
    /// What it holds.
    type State: Clone + Eq + Hash;

    fn initial(&self) -> Self::State;

    /// How many operations there are. They are numbered by their beginnings.
    fn len(&self) -> u32;

    /// The places of an operation's beginning and end among all events; the end is [`NEVER`] if it may still take effect.
    fn span(&self, place: u32) -> (u32, u32);

    /// The state after an operation, answered as recorded; `None` if it is not answered so in this state.
    fn step(&self, state: &Self::State, place: u32) -> Option<Self::State>;

    /// Whether the operation, answered as recorded, has changed nothing, whatever the state was.
    fn only_looks(&self, place: u32) -> bool;

    /// Whether two operations ask the same and were answered the same.
    fn alike(&self, one: u32, other: u32) -> bool;

    /// How many bytes a state takes beyond its own size, about.
    fn weight(&self, state: &Self::State) -> usize;
}

/// A model and calls as they were recorded.
pub(super) struct Recorded<'a, M: Model> {
    model: &'a M,
    calls: &'a [Call<'a, M::Op>],
    /// The values with which the state is compared, in order.
    compared: Vec<Datum>,
}

impl<'a, M: Model> Recorded<'a, M> {
    pub(super) fn new(model: &'a M, calls: &'a [Call<'a, M::Op>]) -> Self {
        let mut compared: Vec<Datum> = calls.iter().filter_map(|call| model.compares(&call.op, call.seen)).collect();
        compared.sort_unstable();
        compared.dedup();
        Self { model, calls, compared }
    }
}

impl<M: Model> Object for Recorded<'_, M> {
    type State = M::State;

    fn initial(&self) -> M::State {
        self.model.initial()
    }

    fn len(&self) -> u32 {
        self.calls.len() as u32
    }

    #[inline]
    fn span(&self, place: u32) -> (u32, u32) {
        let call = &self.calls[place as usize];
        (call.begin, call.end)
    }

    #[inline]
    fn step(&self, state: &M::State, place: u32) -> Option<M::State> {
        let call = &self.calls[place as usize];
        self.model.step(state, &call.op, call.seen).map(|next| self.model.forget(next, &self.compared))
    }

    fn only_looks(&self, place: u32) -> bool {
        let call = &self.calls[place as usize];
        self.model.only_looks(&call.op, call.seen)
    }

    fn alike(&self, one: u32, other: u32) -> bool {
        let (one, other) = (&self.calls[one as usize], &self.calls[other as usize]);
        // What was not answered may still have been different.
        one.op == other.op && one.seen == other.seen && (one.end == NEVER) == (other.end == NEVER)
    }

    fn weight(&self, state: &M::State) -> usize {
        self.model.weight(state)
    }
}
