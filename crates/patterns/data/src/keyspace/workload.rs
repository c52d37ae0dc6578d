//! The table `[workload]`, and the operations that it generates.

use super::{Answer, Guarantee, Key, Op, Value};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::Span;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::workload::{self, Workload};
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The relative frequency of each kind of operation.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Mix {
    /// Reads.
    pub read: u32,
    /// Writes of a value never written before.
    pub write: u32,
    /// Deletions.
    pub delete: u32,
    /// Writes of a new key. Nothing overwrites them, so each one that is lost is counted.
    pub insert: u32,
}

impl Mix {
    const USUAL: Self = Self { read: 6, write: 4, delete: 0, insert: 0 };
    const ALL_KINDS: Self = Self { read: 4, write: 3, delete: 1, insert: 2 };

    fn total(self) -> u64 {
        [self.read, self.write, self.delete, self.insert].into_iter().map(u64::from).sum()
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a key-value store.
    pub struct Load in "workload" {
        /// How many clients there are.
        clients: u32 = 3, to MAX_CLIENTS, sweep [2, 3, 5];
        /// The relative frequency of each kind of operation. A kind that is left out never occurs.
        mix: Mix = Mix::USUAL, sweep [Mix::USUAL, Mix::ALL_KINDS];
        /// How many keys there are before any insert, all used equally often. Fewer keys cause more conflicts.
        keys: u32 = 8, from 1, to 1_000_000, sweep [2, 8, 30];
        /// When clients send operations: { think = "20ms..80ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(180));
        /// Properties that the clients rely on, as in ["no-write-is-lost"]. They are checked even if the settings of the store do not
        /// promise them.
        relies_on: Vec<Guarantee> = Vec::new();
    }
}

impl Load {
    /// The settings that are out of range, and what is wrong with the mix and the pace.
    pub fn all_problems(&self) -> Vec<SettingProblem> {
        let nothing = (self.mix.total() == 0).then(|| {
            let help = "give at least one kind of operation a share, as in { read = 7, write = 3 }";
            SettingProblem::workload("mix", "all shares of `mix` are zero", help)
        });
        self.problems().into_iter().chain(nothing).chain(self.pace.problem()).collect()
    }

    /// The generator of its operations.
    pub fn operations(&self) -> Operations {
        Operations { mix: self.mix, keys: self.keys, inserted: 0, values: 0 }
    }

    /// What [`Pattern::load`](faultlab_scenario::Pattern::load) returns.
    pub fn build<P: Protocol<Op = Op, Ret = Answer>>(&self) -> (Box<dyn Workload<P>>, workload::Pace) {
        (Box::new(self.operations()), self.pace.build())
    }
}

/// Generates operations. No value is written twice, so a read shows which write it has seen.
#[derive(Clone, Debug)]
pub struct Operations {
    mix: Mix,
    keys: u32,
    inserted: u32,
    values: u32,
}

impl Operations {
    /// The next operation.
    pub fn draw(&mut self, rng: &mut Stream) -> Op {
        let key = Key(rng.below(self.keys.into()) as u32);
        let [read, write, delete] = [self.mix.read, self.mix.write, self.mix.delete].map(u64::from);
        match rng.below(self.mix.total()) {
            kind if kind < read => Op::Get(self.inserted_key(rng).unwrap_or(key)),
            kind if kind < read + write => Op::Put(key, self.fresh()),
            kind if kind < read + write + delete => Op::Delete(key),
            _ => {
                self.inserted += 1;
                Op::Put(Key(self.keys + self.inserted - 1), self.fresh())
            }
        }
    }

    /// Inserted keys get the same share of the reads as of the writes.
    fn inserted_key(&self, rng: &mut Stream) -> Option<Key> {
        let writes = self.mix.total() - u64::from(self.mix.read);
        let chosen = self.inserted > 0 && rng.below(writes) < self.mix.insert.into();
        chosen.then(|| Key(self.keys + rng.below(self.inserted.into()) as u32))
    }

    fn fresh(&mut self) -> Value {
        self.values += 1;
        Value(self.values)
    }
}

impl<P: Protocol<Op = Op, Ret = Answer>> Workload<P> for Operations {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Op> {
        Some(self.draw(rng))
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        answer.outcome()
    }
}
