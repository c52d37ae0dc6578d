//! A set: `add` and `remove` a value, ask whether it `contains` one, or `read` them all in any order.

use super::collection::{Access, Collection};
use super::{Asked, Datum, Model, agrees, is_bool, small};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::random::Stream;

/// A set.
#[derive(Clone, Copy, Debug, Default)]
pub struct Set;

/// What a set is asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// What do you hold?
    Read,
    /// Do you hold this?
    Contains(Datum),
    /// Hold this.
    Add(Datum),
    /// Do not hold this any more.
    Remove(Datum),
}

fn are_distinct(items: &[Datum]) -> bool {
    items.iter().collect::<OrderedSet<_>>().len() == items.len()
}

impl Model for Set {
    type State = OrderedSet<Datum>;
    type Op = Op;

    const NAME: &'static str = "set";
    const COLLECTION: Option<Collection> = Some(Collection::Set);

    fn initial(&self) -> Self::State {
        OrderedSet::new()
    }

    fn holding(&self, value: &Datum) -> Result<Self::State, String> {
        let items = value.items().ok_or_else(|| format!("a set begins with a list of values, not `{value}`"))?;
        Ok(items.iter().cloned().collect())
    }

    fn step(&self, state: &Self::State, op: &Op, seen: Option<&Datum>) -> Option<Self::State> {
        match op {
            Op::Read => {
                let holds = |seen: &Datum| {
                    let items = seen.items().unwrap_or_default();
                    items.len() == state.len() && items.iter().all(|item| state.contains(item)) && are_distinct(items)
                };
                seen.is_none_or(holds).then(|| state.clone())
            }
            Op::Contains(value) => agrees(seen, &Datum::Bool(state.contains(value))).then(|| state.clone()),
            Op::Add(value) => {
                let mut next = state.clone();
                next.insert(value.clone());
                Some(next)
            }
            Op::Remove(value) => {
                let mut next = state.clone();
                next.remove(value);
                Some(next)
            }
        }
    }

    fn read(&self, asked: &Asked<'_>) -> Result<Op, String> {
        match asked.function {
            "read" => asked.answered("a list of values", |answer| answer.items().is_some()).map(|()| Op::Read),
            "contains" => asked.answered("true or false", is_bool).and_then(|()| asked.value()).map(Op::Contains),
            "add" | "insert" => asked.value().map(Op::Add),
            "remove" | "delete" => asked.value().map(Op::Remove),
            _ => Err(asked.no_function(Self::NAME, "`read`, `contains`, `add` and `remove`")),
        }
    }

    fn only_looks(&self, op: &Op, _: Option<&Datum>) -> bool {
        matches!(op, Op::Read | Op::Contains(_))
    }

    fn answer(&self, state: &Self::State, op: &Op) -> Datum {
        match op {
            Op::Read => Datum::list(state.iter().cloned()),
            Op::Contains(value) => Datum::Bool(state.contains(value)),
            Op::Add(_) | Op::Remove(_) => Datum::Nil,
        }
    }

    fn tell(&self, state: &Self::State) -> String {
        format!("holds {}", Datum::list(state.iter().cloned()))
    }

    fn access<'a>(&self, op: &'a Op, seen: Option<&'a Datum>) -> Option<Access<'a>> {
        match op {
            Op::Add(value) => Some(Access::Put(value)),
            Op::Remove(value) => Some(Access::Remove(value)),
            Op::Contains(value) => match seen? {
                Datum::Bool(holds) => Some(Access::Contains(value, *holds)),
                _ => None,
            },
            // No set answers with a value twice. The general search says so.
            Op::Read => seen?.items().filter(|items| are_distinct(items)).map(Access::Read),
        }
    }

    fn observed(&self, _: &Op, seen: &Datum) -> Datum {
        let Some(items) = seen.items() else { return seen.clone() };
        let mut items = items.to_vec();
        items.sort();
        Datum::list(items)
    }

    fn weight(&self, state: &Self::State) -> usize {
        state.len() * 40
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        match rng.below(5) {
            0 => ("read", Datum::Nil),
            1 => ("contains", small(rng)),
            2 => ("remove", small(rng)),
            _ => ("add", small(rng)),
        }
    }
}
