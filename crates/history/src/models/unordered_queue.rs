//! A queue without order: `enqueue` a value, `dequeue` any that is there, or nil if there is none.
//!
//! Each enqueue is worth one dequeue: a value that comes out twice must have gone in twice.
//!
//! Unless a dequeue found the queue empty, no search is needed: see [`queues`](crate::workloads::queues).

use super::{Asked, Datum, Model, small};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::random::Stream;

/// A queue without order.
#[derive(Clone, Copy, Debug, Default)]
pub struct UnorderedQueue;

/// What such a queue is asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Op {
    /// Take this.
    Enqueue(Datum),
    /// Give one of those that you have.
    Dequeue,
}

impl Model for UnorderedQueue {
    /// How many there are of each value.
    type State = OrderedMap<Datum, u32>;
    type Op = Op;

    const NAME: &'static str = "unordered-queue";

    fn initial(&self) -> Self::State {
        OrderedMap::new()
    }

    fn step(&self, state: &Self::State, op: &Op, seen: Option<&Datum>) -> Option<Self::State> {
        let mut next = state.clone();
        let taken = match (op, seen) {
            (Op::Enqueue(value), _) => {
                *next.entry(value.clone()).or_insert(0) += 1;
                return Some(next);
            }
            (Op::Dequeue, Some(Datum::Nil)) => return state.is_empty().then_some(next),
            (Op::Dequeue, Some(value)) => value,
            // What it took is unknown. Only a dequeue that finds the queue empty needs it, and then all values must be gone,
            // so it does not matter which one goes first.
            (Op::Dequeue, None) => match state.keys().next() {
                None => return Some(next),
                Some(value) => value,
            },
        };
        let count = next.get_mut(taken)?;
        *count -= 1;
        if *count == 0 {
            next.remove(taken);
        }
        Some(next)
    }

    fn read(&self, asked: &Asked<'_>) -> Result<Op, String> {
        match asked.function {
            "enqueue" | "enq" | "offer" | "push" => asked.value().map(Op::Enqueue),
            "dequeue" | "deq" | "poll" | "pop" => Ok(Op::Dequeue),
            _ => Err(asked.no_function(Self::NAME, "`enqueue` and `dequeue`")),
        }
    }

    fn only_looks(&self, op: &Op, seen: Option<&Datum>) -> bool {
        *op == Op::Dequeue && seen == Some(&Datum::Nil)
    }

    fn answer(&self, state: &Self::State, op: &Op) -> Datum {
        match op {
            Op::Enqueue(_) => Datum::Nil,
            Op::Dequeue => state.keys().next().cloned().unwrap_or_default(),
        }
    }

    fn tell(&self, state: &Self::State) -> String {
        let count: u32 = state.values().sum();
        if count == 0 { "is empty".to_owned() } else { format!("holds {count} values") }
    }

    fn weight(&self, state: &Self::State) -> usize {
        state.len() * 48
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        match rng.below(2) {
            0 => ("dequeue", Datum::Nil),
            _ => ("enqueue", small(rng)),
        }
    }
}
