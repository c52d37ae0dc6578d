//! A server handles each write request at most once.
//!
//! Real stores get this from TCP: a connection delivers nothing twice, and ends with a crash. The simulated network may deliver a
//! copy at any later time, so a server keeps the numbers of the requests on its disk.

use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// How many requests of a client may overtake another one. After that it counts as lost.
const WINDOW: usize = 256;

/// The latest write requests of each client.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Received(OrderedMap<NodeId, OrderedSet<u64>>);

impl Received {
    pub(crate) fn contains(&self, client: NodeId, number: u64) -> bool {
        let Some(numbers) = self.0.get(&client) else { return false };
        numbers.contains(&number) || numbers.len() == WINDOW && Some(&number) < numbers.first()
    }

    pub(crate) fn knows(&self, client: NodeId) -> bool {
        self.0.contains_key(&client)
    }

    pub(crate) fn insert(&mut self, client: NodeId, number: u64) {
        let numbers = self.0.entry(client).or_default();
        numbers.insert(number);
        if numbers.len() > WINDOW {
            numbers.pop_first();
        }
    }
}
