//! A repeater chain: what the nodes do with their qubits, beside the truth that only physics knows.

use crate::quantum::chain::physics::{Pair, Physics};
use crate::quantum::config::probability;
use crate::quantum::message::{Msg, Timer};
use crate::quantum::{Config, TIMEOUTS, werner};
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange, has_drifted};

const PAIR: &str = "The last pair that was delivered";

pub(in crate::quantum) struct Pairs {
    config: Config,
    timeouts: u64,
    /// The nodes that have waited in vain for a pair before.
    starved: OrderedSet<NodeId>,
}

impl Pairs {
    pub(in crate::quantum) fn new(config: &Config) -> Self {
        Self { config: config.clone(), timeouts: 0, starved: OrderedSet::new() }
    }

    fn spans_chain(&self, pair: &Pair) -> bool {
        pair.nodes == [0, self.config.links() as usize]
    }

    fn tell_delivery(&self, node: NodeId, pair: &Pair, physics: &Physics, world: &World<Msg>, step: &mut Step) {
        let now = world.local_clock(self.config.environment());
        let exact_age = now.since(pair.born);
        let age = Span::from_micros(exact_age.as_nanos().div_ceil(100_000) * 100);
        let fidelity = werner::fidelity(physics.werner(pair, now));
        let percent = (1_000.0 * fidelity).floor() / 10.0;
        let least = self.config.min_fidelity;
        let is_too_noisy = fidelity + 1e-9 < probability(least);
        let ink = if is_too_noisy { Ink::Wrong } else { Ink::Done };
        let cells = vec![Cell::new(text!("{percent:.1}%"), ink), Cell::new(text!("needed: {least}"), Ink::Quiet)];
        step.show(PAIR, "fidelity", cells);
        if is_too_noisy {
            step.harm(text!("{node} delivers a pair that is too noisy to use. It is {age} old, and its fidelity is {percent:.1}% where {least} is needed."));
        } else if exact_age > self.config.cutoff {
            step.harm(text!(
                "{node} delivers a pair that is {age} old, although the cut-off is {}.",
                self.config.cutoff
            ));
        } else {
            step.routine(text!("{node} delivers its half of an entangled pair, with a fidelity of {percent:.1}%."));
        }
    }

    fn tell_expiry(&mut self, node: NodeId, pair: Option<&Pair>, world: &World<Msg>, step: &mut Step) {
        let timeouts = std::mem::replace(&mut self.timeouts, world.stats().note(TIMEOUTS.name));
        // A failed swap leaves only noise.
        if pair.is_some_and(|pair| self.spans_chain(pair) && pair.state.0.get() > 0.0) {
            step.key(text!("{node} discards its qubit. The pair had reached from end to end, but {node} has not got all the reports that it needs to use it."));
        } else if timeouts == self.timeouts {
            step.routine(text!("{node} discards a qubit whose pair is older than the cut-off."));
        } else if self.starved.insert(node) {
            let timeout = self.config.timeout;
            step.key(match has_drifted(world, node) {
                false => text!("{node} hears of no entangled pair on a link for {timeout}, and starts again."),
                true => text!(
                    "{node} hears of no entangled pair on a link for {timeout} by its own clock, and starts again."
                ),
            });
        }
    }
}

impl Narrator<Msg> for Pairs {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let Some((node, exchange)) = finished_exchange(world) else { return };
        let Some(physics) = world.actor::<Physics>(self.config.environment()) else { return };
        if let Input::Timer(Timer::Expire(port)) = exchange.input {
            self.tell_expiry(node, physics.pair_in(port, 0), world, step);
        }
        // The hardware has not carried out these commands yet, so the memories still hold what they are about.
        for (_, message) in exchange.sent() {
            match *message {
                Msg::Swap { port } if physics.pair_in(port, 0).and(physics.pair_in(port + 1, 0)).is_none() => {
                    step.harm(text!("{node} swaps a qubit that it no longer holds."));
                }
                Msg::Swap { .. } => step
                    .routine(text!("{node} holds a pair on each side, and tries to swap them into one longer pair.")),
                Msg::Deliver { port, name, frame } => match physics.pair_in(port, 0) {
                    None => step.harm(text!("{node} delivers a qubit that it no longer holds.")),
                    Some(pair) if !self.spans_chain(pair) => {
                        step.harm(text!("{node} delivers a qubit that is not entangled with the other end."))
                    }
                    Some(pair) if (pair.name, pair.frame) != (name, frame) => step.harm(text!(
                        "{node} delivers a qubit with the wrong name or correction, so the two ends do not match."
                    )),
                    Some(pair) => self.tell_delivery(node, pair, physics, world, step),
                },
                _ => {}
            }
        }
    }
}
