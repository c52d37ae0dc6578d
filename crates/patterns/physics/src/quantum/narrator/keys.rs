//! BB84: what the eavesdropper does, how the ends notice it, and what becomes of each block.

use crate::quantum::Config;
use crate::quantum::bb84::{ALICE, entropy, error_rate};
use crate::quantum::message::{Msg, Timer};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Share};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::{Narrator, finished_exchange};

pub(in crate::quantum) struct Keys {
    intercepted: Share,
    blocks: OrderedMap<u64, Block>,
    has_eavesdropped: bool,
    /// Whether the last block that Alice judged had too many errors.
    is_aborting: bool,
}

#[derive(Default)]
struct Block {
    error_rate: f64,
    /// How many bits neither an eavesdropper nor the error correction can have disclosed.
    secret_bits: u64,
    /// The hash of the key that was taken first.
    hash: Option<u64>,
}

impl Keys {
    pub(in crate::quantum) fn new(config: &Config) -> Self {
        Self { intercepted: config.intercepted, blocks: OrderedMap::new(), has_eavesdropped: false, is_aborting: false }
    }

    fn tell_eavesdropping(&mut self, fibre: NodeId, block: u64, step: &mut Step) {
        let share = self.intercepted;
        step.trouble(fibre, Some("tapped by Eve"));
        if std::mem::replace(&mut self.has_eavesdropped, true) {
            step.routine(text!(
                "The eavesdropper Eve measures {share} of the photons of block {block}, and sends them on."
            ));
        } else {
            step.key(text!("The eavesdropper Eve measures {share} of the photons in the fibre, and sends them on. She must guess how to measure each, and a wrong guess can flip its bit."));
        }
    }

    fn tell_verdict(&mut self, block: u64, rate: f64, exchange: &Exchange<Msg>, step: &mut Step) {
        // Alice ignores a sample that is late or repeated.
        let Some((_, answer)) = exchange.sent().next() else { return };
        let percent = 100.0 * rate;
        let was_aborting = std::mem::replace(&mut self.is_aborting, *answer == Msg::Transmit);
        if self.is_aborting {
            let sentence = text!(
                "Alice and Bob compare a sample of block {block}, and {percent:.1}% of the bits differ. With so many errors no bit is safe from an eavesdropper, so they make no key."
            );
            if was_aborting { step.routine(sentence) } else { step.key(sentence) }
        } else {
            step.routine(text!("Alice and Bob compare a sample of block {block}, and {percent:.1}% of the bits differ. They go on to correct the errors."));
        }
    }

    fn tell_key(&mut self, node: NodeId, block: u64, length: u64, hash: u64, step: &mut Step) {
        let known = self.blocks.entry(block).or_default();
        match known.hash.replace(hash) {
            Some(first) if first != hash => step.harm(text!("Alice and Bob take different keys from block {block}, and neither knows it.")),
            None if length > known.secret_bits => step.harm(text!("{node} takes a key of length {length} from block {block}. Only a length of {} is safe from an eavesdropper.", known.secret_bits)),
            None => step.routine(text!("{node} takes a secret key of length {length} from block {block}.")),
            Some(_) => {}
        }
    }
}

impl Narrator<Msg> for Keys {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let Some((node, exchange)) = finished_exchange(world) else { return };
        match exchange.input {
            Input::Message { message: Msg::Errors { block, errors, sampled }, .. } => {
                let rate = error_rate(errors, sampled);
                self.blocks.entry(block).or_default().error_rate = rate;
                self.tell_verdict(block, rate, exchange, step);
            }
            Input::Timer(Timer::Abandon) => step.key("Alice has no answer from Bob in time, and abandons the block."),
            _ => {}
        }
        for (to, message) in exchange.sent() {
            match *message {
                Msg::Pulses { block, .. } if to == ALICE && self.intercepted > Share::NEVER => {
                    self.tell_eavesdropping(node, block, step)
                }
                Msg::Syndrome { block, ref parities, leak, .. } => {
                    let known = self.blocks.entry(block).or_default();
                    let unknown_to_eve = parities.0.len() as f64 * (1.0 - entropy(known.error_rate));
                    known.secret_bits = (unknown_to_eve as u64).saturating_sub(leak);
                }
                Msg::Confirm { block, equal: false } => {
                    step.routine(text!("Bob cannot correct all errors of block {block}, and takes no key from it."))
                }
                Msg::Key { block, length, hash } => self.tell_key(node, block, length, hash, step),
                _ => {}
            }
        }
    }
}
