//! Several registers that are read and written together: `txn`, with a list of `[:read key value]` and `[:write key value]`.
//!
//! All steps of a transaction take effect at one moment, in their order, so a read sees what its own transaction wrote
//! before. A read whose answer is nil was not recorded and fits everything, as in Knossos. Unlike a [register](super::register)
//! with keys, the registers must be judged together: each may have a legal order and all of them none in common.

use super::{Asked, Datum, Model, small};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::random::Stream;

/// Several registers.
#[derive(Clone, Copy, Debug, Default)]
pub struct MultiRegister;

/// One step of a transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// What does this register hold?
    Read(Datum),
    /// This register is to hold this.
    Write(Datum, Datum),
}

/// What the registers hold.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    /// What every register holds that is not in `written`.
    first: Datum,
    written: OrderedMap<Datum, Datum>,
}

impl State {
    fn get(&self, key: &Datum) -> &Datum {
        self.written.get(key).unwrap_or(&self.first)
    }
}

const STEP: &str = "[:read key value] or [:write key value]";

/// A step, and what was read if it is a read with an answer.
fn step(item: &Datum) -> Result<(Step, Option<&Datum>), String> {
    let parts = item.items().unwrap_or_default();
    match (parts.first().and_then(Datum::word), parts) {
        (Some("read" | "r"), [_, key]) => Ok((Step::Read(key.clone()), None)),
        (Some("read" | "r"), [_, key, seen]) => {
            Ok((Step::Read(key.clone()), Some(seen).filter(|seen| **seen != Datum::Nil)))
        }
        (Some("write" | "w"), [_, key, value]) => Ok((Step::Write(key.clone(), value.clone()), None)),
        _ => Err(format!("a step of a transaction should be {STEP}, and is `{item}`")),
    }
}

fn steps(value: &Datum) -> Result<Vec<Step>, String> {
    let items = value.items().ok_or_else(|| format!("a transaction should be a list of {STEP}, and is `{value}`"))?;
    items.iter().map(|item| step(item).map(|(step, _)| step)).collect()
}

impl Model for MultiRegister {
    type State = State;
    type Op = Vec<Step>;

    const NAME: &'static str = "multi-register";

    fn initial(&self) -> State {
        State::default()
    }

    /// One value for every register, or a map from registers to values.
    fn holding(&self, value: &Datum) -> Result<State, String> {
        Ok(match value {
            Datum::Map(pairs) => State { first: Datum::Nil, written: pairs.iter().cloned().collect() },
            value => State { first: value.clone(), written: OrderedMap::new() },
        })
    }

    fn step(&self, state: &State, op: &Vec<Step>, seen: Option<&Datum>) -> Option<State> {
        let answers = seen.and_then(Datum::items).unwrap_or_default();
        let mut next = state.clone();
        for (place, asked) in op.iter().enumerate() {
            match asked {
                Step::Write(key, value) => {
                    next.written.insert(key.clone(), value.clone());
                }
                Step::Read(key) => {
                    let seen = answers.get(place).and_then(|item| step(item).ok()).and_then(|(_, seen)| seen);
                    if seen.is_some_and(|seen| seen != next.get(key)) {
                        return None;
                    }
                }
            }
        }
        Some(next)
    }

    fn read(&self, asked: &Asked<'_>) -> Result<Vec<Step>, String> {
        if !matches!(asked.function, "txn" | "read" | "write") {
            return Err(asked.no_function(Self::NAME, "`txn`, with a list of reads and writes"));
        }
        let op = steps(asked.input)?;
        match asked.answer {
            Some(answer) if *answer != Datum::Nil && steps(answer)? != op => {
                Err(format!("the answer `{answer}` has other steps than the transaction `{}`", asked.input))
            }
            _ => Ok(op),
        }
    }

    /// The value that all registers showed, if it is one.
    fn sees(&self, _: &Vec<Step>, seen: &Datum) -> Option<Datum> {
        let mut shown = seen.items()?.iter().filter_map(|item| step(item).ok()?.1);
        let first = shown.next()?;
        shown.all(|other| other == first).then(|| first.clone())
    }

    fn only_looks(&self, op: &Vec<Step>, _: Option<&Datum>) -> bool {
        op.iter().all(|step| matches!(step, Step::Read(_)))
    }

    fn answer(&self, state: &State, op: &Vec<Step>) -> Datum {
        let mut next = state.clone();
        let word = |word: &str| Datum::Word(word.into());
        Datum::list(op.iter().map(|step| match step {
            Step::Read(key) => Datum::list([word("read"), key.clone(), next.get(key).clone()]),
            Step::Write(key, value) => {
                next.written.insert(key.clone(), value.clone());
                Datum::list([word("write"), key.clone(), value.clone()])
            }
        }))
    }

    fn tell(&self, state: &State) -> String {
        let mut all: Vec<String> = state.written.iter().map(|(key, value)| format!("{value} in {key}")).collect();
        if all.is_empty() || state.first != Datum::Nil {
            all.push(format!("{} in every {}register", state.first, if all.is_empty() { "" } else { "other " }));
        }
        format!("holds {}", all.join(", "))
    }

    fn weight(&self, state: &State) -> usize {
        state.written.len() * 64
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        let step = |rng: &mut Stream| {
            let key = Datum::Word(["x", "y"][rng.below(2) as usize].into());
            match rng.below(2) {
                0 => Datum::list([Datum::Word("read".into()), key, Datum::Nil]),
                _ => Datum::list([Datum::Word("write".into()), key, small(rng)]),
            }
        };
        let count = 1 + rng.below(2);
        ("txn", Datum::list((0..count).map(|_| step(rng)).collect::<Vec<_>>()))
    }
}
