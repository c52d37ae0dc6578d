//! A counter: `add` a whole number, which may be negative, and `read` the sum. It begins at 0.

use super::{Asked, Datum, Model, agrees};
use faultlab_core::engine::random::Stream;

/// A counter.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counter;

/// What a counter is asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// What is the sum?
    Read,
    /// Make it larger by this.
    Add(i64),
}

/// By how much to count: by one, if nothing is said.
fn step(asked: &Asked<'_>) -> Result<i64, String> {
    if *asked.input == Datum::Nil { Ok(1) } else { asked.number() }
}

impl Model for Counter {
    type State = i64;
    type Op = Op;

    const NAME: &'static str = "counter";

    fn initial(&self) -> i64 {
        0
    }

    fn holding(&self, value: &Datum) -> Result<i64, String> {
        value.int().ok_or_else(|| format!("a counter holds a whole number, not `{value}`"))
    }

    fn step(&self, state: &i64, op: &Op, seen: Option<&Datum>) -> Option<i64> {
        match op {
            Op::Read => agrees(seen, &Datum::Int(*state)).then_some(*state),
            Op::Add(amount) => state.checked_add(*amount),
        }
    }

    fn read(&self, asked: &Asked<'_>) -> Result<Op, String> {
        match asked.function {
            "read" | "get" => asked.answered("a whole number", |answer| answer.int().is_some()).map(|()| Op::Read),
            "add" => asked.number().map(Op::Add),
            "inc" | "increment" => step(asked).map(Op::Add),
            "dec" | "decrement" => {
                let fewer = step(asked)?.checked_neg();
                fewer.map(Op::Add).ok_or_else(|| format!("the argument of `{}` is too small", asked.function))
            }
            _ => Err(asked.no_function(Self::NAME, "`read` and `add`")),
        }
    }

    fn only_looks(&self, op: &Op, _: Option<&Datum>) -> bool {
        *op == Op::Read
    }

    fn answer(&self, state: &i64, op: &Op) -> Datum {
        match op {
            Op::Read => Datum::Int(*state),
            Op::Add(_) => Datum::Nil,
        }
    }

    fn tell(&self, state: &i64) -> String {
        format!("stands at {state}")
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        match rng.below(2) {
            0 => ("read", Datum::Nil),
            _ => ("add", Datum::Int(rng.below(5) as i64 - 1)),
        }
    }
}
