//! What clients ask.

use super::timetable::{Handover, Reconfigure};
use crate::raft::{Answer, Command, Key, Msg, Op, Value};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::workload::Workload;
use faultlab_scenario::Pace;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The relative frequency of each kind of operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Mix {
    /// Reads.
    #[serde(default)]
    pub read: u32,
    /// Writes of a value never written before.
    #[serde(default)]
    pub write: u32,
    /// Compare-and-sets. They expect the value of the last requested write.
    #[serde(default)]
    pub compare_and_set: u32,
    /// Deletions.
    #[serde(default)]
    pub delete: u32,
}

/// What clients ask, and how often.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Load {
    /// How many clients there are.
    #[schemars(range(max = 1000))]
    pub clients: u32,
    /// The relative frequency of each kind of operation. A kind that is left out never occurs.
    pub mix: Mix,
    /// How many keys there are, all used equally often. Fewer keys cause more conflicts.
    #[schemars(range(min = 1))]
    pub keys: u32,
    /// When clients send operations: { think = "20ms..80ms" } after each answer, or at a fixed { rate = "200/s" }.
    pub pace: Pace,
    /// Membership changes by an operator, as in [{ at = "5s", add = "n4" }, { at = "9s", remove = "n1" }].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub reconfigure: Vec<Reconfigure>,
    /// Leadership transfers by an operator, as in [{ at = "5s", to = "n2" }].
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub transfer: Vec<Handover>,
}

impl Default for Load {
    fn default() -> Self {
        let think = SpanRange::new(Span::ZERO, Span::from_millis(20));
        Self {
            clients: 3,
            mix: Mix::default(),
            keys: 3,
            pace: Pace::closed(think),
            reconfigure: Vec::new(),
            transfer: Vec::new(),
        }
    }
}

impl Default for Mix {
    fn default() -> Self {
        Self { read: 6, write: 3, compare_and_set: 1, delete: 0 }
    }
}

impl Mix {
    pub fn total(self) -> u64 {
        [self.read, self.write, self.compare_and_set, self.delete].into_iter().map(u64::from).sum()
    }
}

#[derive(Clone, Debug)]
pub struct Questions {
    mix: Mix,
    keys: u32,
    /// The value last asked to be written, by key.
    written: OrderedMap<Key, Value>,
    /// How many values have been made up.
    values: u32,
}

impl Questions {
    /// Operations mixed as `mix` says, on `keys` keys.
    ///
    /// # Panics
    /// If there are no keys or all shares of the mix are zero.
    pub fn new(mix: Mix, keys: u32) -> Self {
        assert!(keys > 0, "there must be a key to ask for");
        assert!(mix.total() > 0, "there must be something to ask");
        Self { mix, keys, written: OrderedMap::new(), values: 0 }
    }

    /// A value that was never written before.
    fn fresh(&mut self, key: Key) -> Value {
        self.values += 1;
        let value = Value(self.values);
        self.written.insert(key, value);
        value
    }
}

impl Workload<Msg> for Questions {
    fn next(&mut self, _client: usize, _number: u64, rng: &mut Stream) -> Option<Op> {
        let key = Key(rng.below(u64::from(self.keys)) as u32);
        let mut left = rng.below(self.mix.total());
        let mut falls = |share: u32| {
            let hit = left < u64::from(share);
            left = left.saturating_sub(u64::from(share));
            hit
        };
        if falls(self.mix.read) {
            return Some(Op::Get { key });
        }
        let change = if falls(self.mix.write) {
            Command::Put { key, value: self.fresh(key) }
        } else if falls(self.mix.compare_and_set) {
            let expected = self.written.get(&key).copied();
            Command::CompareAndSet { key, expected, value: self.fresh(key) }
        } else {
            Command::Delete { key }
        };
        Some(Op::Change(change))
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        answer.outcome()
    }
}
