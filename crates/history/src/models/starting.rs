//! A model that begins with a given value instead of its own first one.

use super::collection::{Access, Collection};
use super::{Asked, Datum, Model};
use faultlab_core::engine::random::Stream;

/// The model `M` with a first state of its own.
#[derive(Clone, Debug)]
pub struct Starting<M: Model> {
    model: M,
    state: M::State,
    value: Datum,
}

impl<M: Model> Starting<M> {
    /// The model as it is.
    pub fn as_usual(model: M) -> Self {
        let (state, value) = (model.initial(), model.first_value());
        Self { model, state, value }
    }

    /// The model, which holds `value` at first.
    ///
    /// # Errors
    /// If the model cannot hold it, in a sentence.
    pub fn with(model: M, value: &Datum) -> Result<Self, String> {
        let state = model.holding(value)?;
        Ok(Self { model, state, value: value.clone() })
    }
}

impl<M: Model> Model for Starting<M> {
    type State = M::State;
    type Op = M::Op;

    const NAME: &'static str = M::NAME;
    const COLLECTION: Option<Collection> = M::COLLECTION;

    fn name(&self) -> &'static str {
        self.model.name()
    }

    fn collection(&self) -> Option<Collection> {
        self.model.collection()
    }

    fn initial(&self) -> M::State {
        self.state.clone()
    }

    fn first_value(&self) -> Datum {
        self.value.clone()
    }

    fn is_never_nil(&self) -> bool {
        self.model.is_never_nil()
    }

    fn tells(&self, op: &M::Op, seen: &Datum) -> bool {
        let unrecorded = *seen == Datum::Nil && self.value != Datum::Nil && self.model.is_never_nil();
        !(unrecorded && self.model.only_looks(op, None)) && self.model.tells(op, seen)
    }

    fn holding(&self, value: &Datum) -> Result<M::State, String> {
        self.model.holding(value)
    }

    fn step(&self, state: &M::State, op: &M::Op, seen: Option<&Datum>) -> Option<M::State> {
        self.model.step(state, op, seen)
    }

    fn read(&self, asked: &Asked<'_>) -> Result<M::Op, String> {
        self.model.read(asked)
    }

    fn read_by(&self, process: &str, asked: &Asked<'_>) -> Result<M::Op, String> {
        self.model.read_by(process, asked)
    }

    fn only_looks(&self, op: &M::Op, seen: Option<&Datum>) -> bool {
        self.model.only_looks(op, seen)
    }

    fn answer(&self, state: &M::State, op: &M::Op) -> Datum {
        self.model.answer(state, op)
    }

    fn tell(&self, state: &M::State) -> String {
        self.model.tell(state)
    }

    fn writes<'a>(&self, op: &'a M::Op) -> Option<&'a Datum> {
        self.model.writes(op)
    }

    fn sees(&self, op: &M::Op, seen: &Datum) -> Option<Datum> {
        self.model.sees(op, seen)
    }

    fn compares(&self, op: &M::Op, seen: Option<&Datum>) -> Option<Datum> {
        self.model.compares(op, seen)
    }

    fn forget(&self, state: M::State, compared: &[Datum]) -> M::State {
        self.model.forget(state, compared)
    }

    fn access<'a>(&self, op: &'a M::Op, seen: Option<&'a Datum>) -> Option<Access<'a>> {
        self.model.access(op, seen)
    }

    fn observed(&self, op: &M::Op, seen: &Datum) -> Datum {
        self.model.observed(op, seen)
    }

    fn weight(&self, state: &M::State) -> usize {
        self.model.weight(state)
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        self.model.draw(rng)
    }
}
