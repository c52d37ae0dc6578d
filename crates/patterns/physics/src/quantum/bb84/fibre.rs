//! The environment of BB84: pulses, loss, noise and an eavesdropper. A whole block is one event.

use super::{ALICE, BOB};
use crate::quantum::chance::{attempts, happens};
use crate::quantum::config::probability;
use crate::quantum::message::{Bits, Msg, Timer};
use crate::quantum::{Config, PULSES};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Span};

/// A photon's polarisation: a bit in one of two bases.
#[derive(Clone, Copy)]
struct Photon {
    bit: u8,
    basis: u8,
}

impl Photon {
    fn random(ctx: &mut Context<Msg>) -> Self {
        let draw = ctx.choose(4) as u8;
        Self { bit: draw & 1, basis: draw >> 1 }
    }

    /// A measurement in a random basis. In the wrong one, the bit is random and the original is lost.
    fn measured(self, ctx: &mut Context<Msg>) -> Self {
        let guess = Self::random(ctx);
        if guess.basis == self.basis { self } else { guess }
    }
}

/// The fibre between Alice and Bob.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Fibre {
    config: Config,
    block: u64,
    /// How many pulses the present block takes.
    pulses: u64,
}

impl Fibre {
    /// A dark fibre.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), block: 0, pulses: 0 }
    }

    /// The probabilities that a pulse causes a click by a photon, and any click.
    fn clicks(&self) -> (f64, f64) {
        let arriving = self.config.photons.get() * self.config.transmission(f64::from(self.config.distance));
        let signal = -libm::expm1(-arriving);
        (signal, signal + (1.0 - signal) * self.config.dark_counts.get())
    }

    /// What Bob measures if a photon of this pulse reaches him.
    fn transmit(&self, mut photon: Photon, ctx: &mut Context<Msg>) -> Photon {
        if happens(probability(self.config.intercepted), ctx) {
            photon = photon.measured(ctx);
        }
        photon.bit ^= u8::from(happens(probability(self.config.optical_errors), ctx));
        photon.measured(ctx)
    }
}

impl Actor<Msg> for Fibre {
    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if message == Msg::Transmit {
            let (_, click) = self.clicks();
            self.block += 1;
            self.pulses = (0..self.config.block).map(|_| attempts(click, ctx)).fold(0, u64::saturating_add);
            let nanos = u128::from(self.pulses) * 1_000_000_000 / u128::from(self.config.pulse_rate);
            ctx.arm(Timer::Detected, Span::from_nanos(nanos.min(1 << 62) as u64));
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        let (signal, click) = self.clicks();
        let mut sent = Vec::new();
        let mut measured = Vec::new();
        for _ in 0..self.config.block {
            let photon = Photon::random(ctx);
            let is_dark_count = !happens(signal / click, ctx);
            sent.push(photon);
            measured.push(if is_dark_count { Photon::random(ctx) } else { self.transmit(photon, ctx) });
        }
        ctx.count(PULSES, self.pulses);
        for (end, photons) in [(ALICE, sent), (BOB, measured)] {
            let bits: Bits = photons.iter().map(|photon| photon.bit).collect();
            let bases = photons.iter().map(|photon| photon.basis).collect();
            ctx.send(end, Msg::Pulses { block: self.block, bits, bases });
        }
    }

    fn show(&self, (): &()) -> Vec<Line> {
        vec![Line::new("block", format!("{} of {} pulses", self.block, self.pulses))]
    }
}
