//! A store as its clients see it, for tests of key-value stores: their requests, the answers, and the requirement that
//! clients cannot distinguish the store from a map that handles one operation at a time.
//!
//! The example `primary_backup` tests a store in this way.

use super::service::{Asking, Service};
use faultlab_check::{Calls, Linearizable, Words};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::random::Stream;
use faultlab_core::sim::workload::Workload;
use faultlab_history::history::Datum;
use faultlab_history::models::key_value::KeyValue;
use serde::Deserialize;

/// What a client asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub enum Op {
    /// What is under this key?
    Get(u8),
    /// Keep this under this key.
    Put(u8, u64),
}

/// What it is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Ret {
    /// What is there, if anything is.
    Value(Option<u64>),
    /// It is kept.
    Kept,
    /// Nothing: perhaps it was kept, perhaps not.
    NoAnswer,
}

/// Reads and writes of `keys` keys, in equal parts; every write writes another value, so that each value read tells who wrote it.
pub fn requests<P: Service<Op = Op, Ret = Ret>>(keys: u8) -> Box<dyn Workload<P>> {
    Box::new(Asking(move |client, number, rng: &mut Stream| {
        let key = rng.below(keys.max(1).into()) as u8;
        if rng.below(2) == 0 { Op::Get(key) } else { Op::Put(key, number * 100 + client as u64) }
    }))
}

/// Demands that the store is linearizable.
pub fn linearizable<P: Protocol<Op = Op, Ret = Ret>>() -> Linearizable<P, KeyValue> {
    Linearizable::new(KeyValue, Calls { asked, answered })
}

fn asked(op: &Op) -> Words {
    let (function, key, input) = match *op {
        Op::Get(key) => ("get", key, Datum::Nil),
        Op::Put(key, value) => ("put", key, Datum::Int(value as i64)),
    };
    Words { function, key: Some(Datum::Int(key.into())), input }
}

fn answered(ret: &Ret) -> Datum {
    match ret {
        Ret::Value(Some(value)) => Datum::Int(*value as i64),
        _ => Datum::Nil,
    }
}
