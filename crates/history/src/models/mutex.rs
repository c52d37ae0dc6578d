//! Mutexes without tokens: `acquire` and `release`, with no argument.
//!
//! | model | who may release | who may acquire |
//! |---|---|---|
//! | [`Mutex`] | any process, while it is held | any process, while it is free |
//! | [`OwnerMutex`] | the process that holds it | any process, while it is free |
//! | [`ReentrantMutex`] | the process that holds it, once for each acquire | also the process that holds it |
//! | [`TwiceMutex`] | the same | the same, up to twice in a row |
//!
//! An operation that succeeded took effect. One that failed did not, for whatever reason: a refused `acquire` does not prove that
//! the mutex was held. One of unknown outcome may have taken effect or not. So after an `acquire` that timed out, the
//! mutex may be held by a process that does not know it, and no process acquires it again: that is legal.
//!
//! The owner is the process. Jepsen gives a client a new process number after an unknown outcome, and a new connection.

use super::{Asked, Datum, Model};
use faultlab_core::engine::random::Stream;
use std::sync::Arc;

/// What a mutex is asked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Op {
    /// Hold it.
    Acquire,
    /// Give it back.
    Release,
}

const FUNCTIONS: &str = "`acquire` and `release`";

fn read(model: &str, asked: &Asked<'_>) -> Result<Op, String> {
    let op = match asked.function {
        "acquire" | "lock" => Op::Acquire,
        "release" | "unlock" => Op::Release,
        _ => return Err(asked.no_function(model, FUNCTIONS)),
    };
    match asked.answer {
        Some(Datum::Bool(false)) => {
            Err(format!("`{}` succeeded with the answer `false`; a refusal is recorded as `fail`", asked.function))
        }
        _ => Ok(op),
    }
}

fn draw(rng: &mut Stream) -> (&'static str, Datum) {
    (["acquire", "release"][rng.below(2) as usize], Datum::Nil)
}

/// A mutex that does not know who holds it.
#[derive(Clone, Copy, Debug, Default)]
pub struct Mutex;

impl Model for Mutex {
    type State = bool;
    type Op = Op;

    const NAME: &'static str = "mutex";

    fn initial(&self) -> bool {
        false
    }

    fn step(&self, held: &bool, op: &Op, _: Option<&Datum>) -> Option<bool> {
        match (op, held) {
            (Op::Acquire, false) => Some(true),
            (Op::Release, true) => Some(false),
            _ => None,
        }
    }

    fn read(&self, asked: &Asked<'_>) -> Result<Op, String> {
        read(Self::NAME, asked)
    }

    fn only_looks(&self, _: &Op, _: Option<&Datum>) -> bool {
        false
    }

    fn answer(&self, _: &bool, _: &Op) -> Datum {
        Datum::Nil
    }

    fn tell(&self, held: &bool) -> String {
        if *held { "is held".to_owned() } else { "is free".to_owned() }
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        draw(rng)
    }
}

/// A mutex that knows its owner, who may hold it `MOST` times at once.
#[derive(Clone, Copy, Debug, Default)]
pub struct Owned<const MOST: u32>;

/// A mutex that only its owner may release.
pub type OwnerMutex = Owned<1>;
/// A mutex that its owner may acquire again.
pub type ReentrantMutex = Owned<{ u32::MAX }>;
/// A mutex that its owner may acquire once more, as Hazelcast's tests configure it.
pub type TwiceMutex = Owned<2>;

/// What a process asks of a mutex with owners.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct By {
    process: Arc<str>,
    op: Op,
}

/// Who holds a mutex, and how many times.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Owner {
    process: Arc<str>,
    times: u32,
}

impl<const MOST: u32> Model for Owned<MOST> {
    type State = Option<Owner>;
    type Op = By;

    const NAME: &'static str = match MOST {
        1 => "owner-mutex",
        2 => "reentrant-mutex-2",
        _ => "reentrant-mutex",
    };

    fn initial(&self) -> Option<Owner> {
        None
    }

    fn step(&self, state: &Option<Owner>, By { process, op }: &By, _: Option<&Datum>) -> Option<Option<Owner>> {
        let held = |times| Some(Owner { process: process.clone(), times });
        match (op, state) {
            (Op::Acquire, None) => Some(held(1)),
            (_, Some(owner)) if owner.process != *process => None,
            (Op::Acquire, Some(owner)) => (owner.times < MOST).then(|| held(owner.times + 1)),
            (Op::Release, Some(owner)) => Some(if owner.times > 1 { held(owner.times - 1) } else { None }),
            (Op::Release, None) => None,
        }
    }

    fn read(&self, asked: &Asked<'_>) -> Result<By, String> {
        self.read_by("", asked)
    }

    fn read_by(&self, process: &str, asked: &Asked<'_>) -> Result<By, String> {
        Ok(By { process: process.into(), op: read(Self::NAME, asked)? })
    }

    fn only_looks(&self, _: &By, _: Option<&Datum>) -> bool {
        false
    }

    fn answer(&self, _: &Option<Owner>, _: &By) -> Datum {
        Datum::Nil
    }

    fn tell(&self, state: &Option<Owner>) -> String {
        let Some(Owner { process, times }) = state else { return "is free".to_owned() };
        let number = if process.bytes().all(|b| b.is_ascii_digit()) { "process " } else { "" };
        let times = if *times > 1 { format!(", {times} times") } else { String::new() };
        format!("is held by {number}{process}{times}")
    }

    fn weight(&self, state: &Option<Owner>) -> usize {
        if state.is_some() { 16 } else { 0 }
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        draw(rng)
    }
}
