//! A till, its customers, and the network between them.
//!
//! A customer hands over a coin and waits for a receipt that says the how-manieth coin it was. Either message may be lost, doubled or
//! late, and the till may crash. What the two do about it is the lesson's part, [`Delivery`].

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

pub use faultlab_core::engine::NodeId;

use crate::bridge::{FromJson, Mismatch, Shape, Struct, ToJson, member};
use crate::prelude::*;
use cases::cases;
use serde_json::{Value, json};
use std::collections::BTreeMap;

exercise! {
    /// What the till remembers: the receipt of each request, by client and request number.
    pub type Memory = BTreeMap<(NodeId, u64), u64>;

    /// A request: a coin on its way to the till.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Request {
        /// The client numbers its requests: 1, 2, 3, .. It has one open request at a time.
        pub number: u64,
        /// The coin. All coins are different.
        pub coin: u64,
    }

    /// What the till does with a request.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Decision {
        /// Take the coin and send a receipt.
        Take,
        /// Take nothing, and send this receipt again.
        Repeat(u64),
        /// Take nothing and send nothing.
        Ignore,
    }

    /// The missing part.
    pub trait Delivery: Sync {
        /// No receipt has arrived. Returns what the client sends now, if anything. Called every 20 ms until a receipt arrives.
        fn on_silence(&self, request: Request) -> Option<Request>;

        /// A request has arrived at the till.
        fn on_request(&self, memory: &Memory, client: NodeId, request: Request) -> Decision;

        /// The till has taken a coin. `memory` is stored on its disk together with the coin, and survives a crash.
        fn on_taken(&self, memory: &mut Memory, client: NodeId, request: Request, receipt: u64);
    }
}

/// An entry of the memory, as other languages have it: they have no map with such keys.
const RECEIPT: Struct = Struct {
    name: "Receipt",
    doc: "An entry of the till's memory, which is a list here. It has at most one entry for each client and number.",
    fields: &[
        field!(client, NodeId, "The client."),
        field!(number, u64, "The number of its request."),
        field!(receipt, u64, "The receipt."),
    ],
};

impl ToJson for Memory {
    const SHAPE: Shape = Shape::List(&Shape::Struct(&RECEIPT), None);

    fn to_json(&self) -> Value {
        let entries = self.iter();
        entries
            .map(|((client, number), receipt)| json!({"client": client.0, "number": number, "receipt": receipt}))
            .collect()
    }
}

impl FromJson for Memory {
    fn from_json(value: &Value) -> Result<Self, Mismatch> {
        let entry = |entry| {
            let key = (member::<Self, _>(entry, "client")?, member::<Self, _>(entry, "number")?);
            Ok((key, member::<Self, _>(entry, "receipt")?))
        };
        value.as_array().ok_or_else(|| Mismatch::of::<Self>(value))?.iter().map(entry).collect()
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("ping", &Simulated::<world::Till>::PATTERN, &PART);
