//! Draws the operations of a workload.

use super::{Answer, Function, Kind, Op};
use crate::message::Msg;
use crate::settings::Load;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::workload::Workload;
use faultlab_history::history::Datum;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cell::Cell;

/// `lin-kv` takes a new key after so many operations. Each one of unknown outcome multiplies the orders that the judge must try, so
/// it counts as several.
const OPERATIONS_PER_KEY: i64 = 200;
const WEIGHT_OF_UNKNOWN: i64 = 10;

/// How often each key in use is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum KeyDistribution {
    Uniform,
    Exponential,
}

pub(crate) struct Generator {
    load: Load,
    /// The next element or message.
    fresh: i64,
    /// The keys in use, and how often each was written.
    keys: Vec<(i64, i64)>,
    next_key: i64,
    unknown: Cell<i64>,
    /// For each client of a lock, the owner that it releases next.
    owners: OrderedMap<usize, i64>,
}

impl Generator {
    pub(crate) fn new(load: &Load) -> Self {
        let next_key = load.keys.into();
        let keys = (0..next_key).map(|key| (key, 0)).collect();
        Self { load: load.clone(), fresh: 0, keys, next_key, unknown: Cell::new(0), owners: OrderedMap::new() }
    }

    fn fresh(&mut self) -> i64 {
        self.fresh += 1;
        self.fresh - 1
    }

    /// The place of a key in use.
    fn place(&self, rng: &mut Stream) -> usize {
        match self.load.key_distribution {
            KeyDistribution::Uniform => rng.below(self.keys.len() as u64) as usize,
            KeyDistribution::Exponential => {
                // Half of all numbers have the highest bit set, a quarter have the next one as their highest, and so on.
                let bits = self.keys.len().min(62);
                (1 + rng.below((1 << bits) - 1)).ilog2() as usize
            }
        }
    }

    /// The key that a transaction reads.
    fn read(&self, rng: &mut Stream) -> i64 {
        let old = u64::from(self.load.old_reads.as_ppm());
        if old > 0 && rng.below(1_000_000) < old {
            return rng.below(self.next_key as u64) as i64;
        }
        self.keys[self.place(rng)].0
    }

    /// A key in use, and a value that was never written to it.
    fn write(&mut self, rng: &mut Stream) -> (i64, i64) {
        let place = self.place(rng);
        let slot = &mut self.keys[place];
        if slot.1 == i64::from(self.load.max_writes_per_key) {
            *slot = (self.next_key, 0);
            self.next_key += 1;
        }
        slot.1 += 1;
        *slot
    }

    fn register(&mut self, rng: &mut Stream) -> Op {
        let key = (self.fresh() + WEIGHT_OF_UNKNOWN * self.unknown.get()) / OPERATIONS_PER_KEY;
        let (function, values) = match rng.below(6) {
            0..3 => (Function::Read, 0),
            3 => (Function::Write, 1),
            _ => (Function::Cas, 2),
        };
        Op::new(function, [key].into_iter().chain((0..values).map(|_| rng.below(5) as i64)).map(Datum::Int))
    }

    fn transaction(&mut self, write: &str, rng: &mut Stream) -> Op {
        let steps = (0..=rng.below(self.load.max_txn_length.into())).map(|_| {
            if rng.below(2) == 0 {
                return Datum::list([Datum::text("r"), self.read(rng).into(), Datum::Nil]);
            }
            let (key, value) = self.write(rng);
            Datum::list([Datum::text(write), key.into(), value.into()])
        });
        Op::new(Function::Txn, steps)
    }

    fn log(&mut self, is_first: bool, rng: &mut Stream) -> Op {
        let name = |key: i64| Datum::text(&key.to_string());
        match if is_first { 0 } else { rng.below(100) } {
            0..8 => {
                let certain = rng.one_of(&self.keys);
                let keys = self.keys.iter().filter(|key| **key == certain || rng.below(2) == 0);
                Op::new(Function::Assign, keys.map(|(key, _)| name(*key)))
            }
            8 => Op::new(Function::Crash, []),
            9..55 => Op::new(Function::Send, [name(self.write(rng).0), self.fresh().into()]),
            _ => Op::new(Function::Poll, []),
        }
    }

    /// A client acquires and releases in turn, whatever the answers are. So owners that were refused try to release too.
    fn lock(&mut self, client: usize) -> Op {
        if let Some(owner) = self.owners.remove(&client) {
            return Op::new(Function::Release, [owner.into()]);
        }
        // With one owner for each client, a delayed release could free the lock that the client has acquired since.
        let owner = self.fresh() + 1;
        self.owners.insert(client, owner);
        Op::new(Function::Acquire, [owner.into()])
    }

    /// Workers take more than is enqueued, so that the last reads have little to drain.
    fn job(&mut self, rng: &mut Stream) -> Op {
        match rng.below(10) {
            // Jobs begin at 1, because Go's `omitempty` would leave a 0 out of an answer.
            0..4 => Op::new(Function::Enqueue, [(self.fresh() + 1).into()]),
            4 => Op::new(Function::Abandon, []),
            _ => Op::new(Function::Take, []),
        }
    }
}

impl Workload<Msg> for Generator {
    fn next(&mut self, client: usize, number: u64, rng: &mut Stream) -> Option<Op> {
        let of = |function, number| Op::new(function, [Datum::Int(number)]);
        Some(match self.load.kind {
            Kind::Echo => Op::new(Function::Echo, [Datum::text(&format!("Please echo {}", self.fresh()))]),
            Kind::UniqueIds => Op::new(Function::Generate, []),
            Kind::LinKv => self.register(rng),
            Kind::TxnListAppend => self.transaction("append", rng),
            Kind::TxnRwRegister => self.transaction("w", rng),
            Kind::Kafka => self.log(number == 0, rng),
            Kind::Lock => self.lock(client),
            Kind::JobQueue => self.job(rng),
            _ if rng.below(2) == 0 => Op::new(Function::Read, []),
            Kind::Broadcast => of(Function::Broadcast, self.fresh()),
            Kind::GSet => of(Function::Add, self.fresh()),
            Kind::GCounter => of(Function::Add, rng.below(5) as i64),
            Kind::PnCounter => of(Function::Add, rng.below(10) as i64 - 5),
        })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        self.unknown.set(self.unknown.get() + i64::from(answer.outcome() == Outcome::Unknown));
        answer.outcome()
    }
}
