//! What a test sees of entangled pairs and keys.

use super::chain::physics::Physics;
use super::werner::fidelity;
use faultlab_core::sim::World;

pub use super::Quantum;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// An entangled pair in the memories of two nodes of a chain.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Pair {
    /// The places of these nodes in the chain, from 0.
    pub ends: [usize; 2],
    /// How close it is to a perfect pair now, from 0.25 to 1. Above 0.5 it is entangled.
    pub fidelity: f64,
}

/// A key that one end of a fibre has accepted.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Key<'w> {
    /// `alice` or `bob`.
    pub end: &'w str,
    /// The number of the block of pulses that it was made from.
    pub block: u64,
    /// Its length.
    pub bits: u64,
    /// Equal keys have equal hashes.
    pub hash: u64,
}

/// The methods that a `World<Msg>` has in a test of `quantum`.
pub trait View: AsRef<World<Msg>> {
    /// With `mode = "chain"`, the pairs that exist. No node knows their fidelity.
    fn pairs(&self) -> Vec<Pair> {
        let world = self.as_ref();
        let pairs = world.actors::<Physics>().flat_map(|(id, physics)| {
            physics.pairs().map(move |pair| Pair {
                ends: pair.nodes,
                fidelity: fidelity(physics.werner(pair, world.local_clock(id))),
            })
        });
        pairs.collect()
    }

    /// With `mode = "bb84"`, the key that an end has accepted in the last event.
    fn new_key(&self) -> Option<Key<'_>> {
        let world = self.as_ref();
        let (id, exchange) = world.last_exchange()?;
        exchange.sent().find_map(|(_, message)| match *message {
            Msg::Key { block, length, hash } => Some(Key { end: world.name(id), block, bits: length, hash }),
            _ => None,
        })
    }
}

impl View for World<Msg> {}
