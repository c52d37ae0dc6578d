//! Alice and Bob: sifting, the estimate of errors, correction, confirmation and privacy amplification.

use super::{ALICE, BOB, entropy, error_rate};
use crate::quantum::message::{Bits, Msg, Timer};
use crate::quantum::{ABORTED, Bug, Config, KEY_BITS, SIFTED, TIMEOUTS, UNCONFIRMED};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::digest::Digest;

/// How far an end has got with a block.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
enum Stage {
    #[default]
    Idle,
    Raw {
        bits: Bits,
        bases: Bits,
    },
    Sifted(Bits),
    /// Only Alice: she waits for Bob's confirmation.
    Offered {
        length: u64,
        hash: u64,
    },
}

/// Keeps the bits for which both ends chose the same basis. Returns every fourth as the sample, and the rest.
fn sift(bits: &Bits, own: &Bits, theirs: &Bits) -> (Bits, Bits) {
    let sifted: Vec<u8> = (0..bits.0.len()).filter(|at| own.0[*at] == theirs.0[*at]).map(|at| bits.0[at]).collect();
    let sample = sifted.chunks(4).map(|four| four[0]).collect();
    let rest = sifted.chunks(4).flat_map(|four| &four[1..]).copied().collect();
    (sample, rest)
}

fn differences(a: &Bits, b: &Bits) -> u64 {
    a.0.iter().zip(b.0.iter()).filter(|(a, b)| a != b).count() as u64
}

/// Stands for the key that privacy amplification makes of these bits.
fn hash_of(bits: &Bits, length: u64) -> u64 {
    Digest::of(&(bits, length)) as u64
}

/// The sender. She leads each block, and starts the next when it has ended.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Alice {
    config: Config,
    block: u64,
    stage: Stage,
}

impl Alice {
    /// Before the first block.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), block: 0, stage: Stage::Idle }
    }

    fn next_block(&mut self, ctx: &mut Context<Msg>) {
        self.stage = Stage::Idle;
        ctx.disarm(Timer::Abandon);
        ctx.send(self.config.environment(), Msg::Transmit);
    }

    /// Every error may be the trace of an eavesdropper, and every parity bit is public. The key is shorter by both.
    fn offer(&mut self, bits: Bits, rate: f64, ctx: &mut Context<Msg>) {
        let count = bits.0.len() as f64;
        let leak = (self.config.inefficiency.get() * count * entropy(rate)).ceil() as u64;
        let unknown_to_eve = (count * (1.0 - entropy(rate))) as u64;
        let length =
            if self.config.has(Bug::LeakIgnored) { unknown_to_eve } else { unknown_to_eve.saturating_sub(leak) };
        if length == 0 {
            ctx.count(ABORTED, 1);
            return self.next_block(ctx);
        }
        let hash = hash_of(&bits, length);
        self.stage = Stage::Offered { length, hash };
        ctx.send(BOB, Msg::Syndrome { block: self.block, parities: bits, leak, length, hash });
    }
}

impl Actor<Msg> for Alice {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.next_block(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match (message, self.stage.clone()) {
            (Msg::Pulses { block, bits, bases }, _) => {
                self.block = block;
                self.stage = Stage::Raw { bits, bases };
                ctx.arm(Timer::Abandon, self.config.timeout);
            }
            (Msg::Bases { block, bases: theirs }, Stage::Raw { bits, bases }) if block == self.block => {
                let (sample, rest) = sift(&bits, &bases, &theirs);
                ctx.count(SIFTED, (sample.0.len() + rest.0.len()) as u64);
                self.stage = Stage::Sifted(rest);
                ctx.send(BOB, Msg::Sample { block, bases, sample });
            }
            (Msg::Errors { block, errors, sampled }, Stage::Sifted(bits)) if block == self.block => {
                self.offer(bits, error_rate(errors, sampled), ctx);
            }
            (Msg::Confirm { block, equal }, Stage::Offered { length, hash }) if block == self.block => {
                if equal {
                    ctx.count(KEY_BITS, length);
                    ctx.send(self.config.environment(), Msg::Key { block, length, hash });
                } else {
                    ctx.count(UNCONFIRMED, 1);
                }
                self.next_block(ctx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        ctx.count(TIMEOUTS, 1);
        self.next_block(ctx);
    }

    fn role(&self) -> &'static str {
        "end"
    }

    fn show(&self, (): &()) -> Vec<Line> {
        vec![Line::new("block", format!("{}: {:?}", self.block, self.stage))]
    }
}

/// The receiver.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bob {
    config: Config,
    block: u64,
    stage: Stage,
}

impl Bob {
    /// Before the first block.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), block: 0, stage: Stage::Idle }
    }
}

/// An ideal decoder. It finds Alice's bits if the parity bits reach the Shannon limit for the true errors. A sample can understate these.
fn decode(own: Bits, alices: Bits, leak: u64) -> Bits {
    let count = own.0.len() as u64;
    let needed = count as f64 * entropy(error_rate(differences(&own, &alices), count));
    if leak as f64 >= needed { alices } else { own }
}

impl Actor<Msg> for Bob {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match (message, self.stage.clone()) {
            (Msg::Pulses { block, bits, bases }, _) => {
                self.block = block;
                self.stage = Stage::Raw { bits, bases: bases.clone() };
                ctx.send(ALICE, Msg::Bases { block, bases });
            }
            (Msg::Sample { block, bases: theirs, sample }, Stage::Raw { bits, bases }) if block == self.block => {
                let (own, rest) = sift(&bits, &bases, &theirs);
                self.stage = Stage::Sifted(rest);
                ctx.send(ALICE, Msg::Errors { block, errors: differences(&own, &sample), sampled: own.0.len() as u64 });
            }
            (Msg::Syndrome { block, parities, leak, length, hash }, Stage::Sifted(bits)) if block == self.block => {
                self.stage = Stage::Idle;
                let own = hash_of(&decode(bits, parities, leak), length);
                let equal = own == hash || self.config.has(Bug::NoConfirmation);
                if equal {
                    ctx.send(self.config.environment(), Msg::Key { block, length, hash: own });
                }
                ctx.send(ALICE, Msg::Confirm { block, equal });
            }
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "end"
    }

    fn show(&self, (): &()) -> Vec<Line> {
        vec![Line::new("block", format!("{}: {:?}", self.block, self.stage))]
    }
}
