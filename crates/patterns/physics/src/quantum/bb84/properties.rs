//! What BB84 promises. The monitor listens to the public channel, and sees the keys of both ends.

use super::{entropy, error_rate};
use crate::quantum::KEY_BITS;
use crate::quantum::message::Msg;
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::printable::count;
use faultlab_core::sim::World;
use faultlab_core::text;

const EQUAL: Property = Property::always(
    "keys-are-equal",
    "If both ends accept a key from a block, it is the same key",
    "Error correction can fail without notice. One wrong bit changes the whole key.",
);
const SECRET: Property = Property::always(
    "keys-are-secret",
    "A key from n bits with the error rate q has at most n(1 - h(q)) bits, less those disclosed for correction",
    "This is the asymptotic bound for single photons. An eavesdropper may know a part of any longer key.",
);

/// What is known about one block.
#[derive(Clone, Debug, Default, Hash)]
struct Block {
    errors: u64,
    sampled: u64,
    bits: u64,
    disclosed: u64,
    /// The hash of the key that was accepted first.
    accepted: Option<u64>,
}

/// Watches the blocks and their keys.
#[derive(Clone, Debug, Default, Hash)]
pub struct Keys(OrderedMap<u64, Block>);

impl Monitor<Msg> for Keys {
    fn claims(&self) -> Vec<Property> {
        vec![EQUAL, SECRET]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some((node, exchange)) = world.last_exchange() else { return };
        for (_, message) in exchange.sent() {
            match *message {
                Msg::Errors { block, errors, sampled } => {
                    self.0.insert(block, Block { errors, sampled, ..Block::default() });
                }
                Msg::Syndrome { block, ref parities, leak, .. } => {
                    let known = self.0.entry(block).or_default();
                    known.bits = parities.0.len() as u64;
                    known.disclosed += leak;
                }
                Msg::Key { block, length, hash } => {
                    let who = &world.info(node).name;
                    let known = self.0.entry(block).or_default();
                    let unknown_to_eve = known.bits as f64 * (1.0 - entropy(error_rate(known.errors, known.sampled)));
                    let bound = (unknown_to_eve as u64).saturating_sub(known.disclosed);
                    if length > bound {
                        let seen =
                            text!("{who} took {length} bits from block {block}, which has only {bound} secret bits");
                        findings.violated(&SECRET, seen);
                    }
                    if *known.accepted.get_or_insert(hash) != hash {
                        findings.violated(&EQUAL, text!("alice and bob accepted different keys from block {block}"));
                    }
                }
                _ => {}
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.0.is_empty() {
            return;
        }
        let errors = self.0.values().map(|block| block.errors).sum();
        let sampled = self.0.values().map(|block| block.sampled).sum();
        let percent = 100.0 * error_rate(errors, sampled);
        let rate = world.stats().note(KEY_BITS.name) as f64 * 1e9 / world.now().as_nanos() as f64;
        let blocks = count(self.0.len() as u64, "block");
        let text = format!("{rate:.0} bits a second; {percent:.2}% errors in the samples of {blocks}");
        findings.remark(Remark::new("Keys", text).with_counts([("errors", errors), ("sampled", sampled)]));
    }
}
