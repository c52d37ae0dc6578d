//! What a chain promises. The monitor compares what a node does with the true pair in its memory.

use super::physics::Physics;
use crate::quantum::config::probability;
use crate::quantum::message::{Frame, Msg, PairId, Port};
use crate::quantum::{Config, werner};
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const AGREE: Property = Property::always(
    "ends-agree",
    "A delivered qubit is entangled with the other end, and its node names the true pair and Pauli frame",
    "With a wrong name or frame, the ends use qubits that do not match. No measurement of a single pair reveals that.",
);
const FIDELITY: Property = Property::always(
    "fidelity-is-reached",
    "Every delivered pair has at least `min_fidelity`",
    "Noise in a pair becomes errors in a key or in a teleported qubit.",
);
const FRESH: Property = Property::always(
    "pairs-are-fresh",
    "No link of a delivered pair is older than the cut-off",
    "A node cannot measure the fidelity of a pair. Its age is the only bound that it has.",
);
const ONCE: Property = Property::always(
    "qubits-are-used-once",
    "A node swaps, purifies and delivers only qubits that it still holds",
    "A measurement destroys a qubit. A second one returns a random outcome and no error.",
);
const FREED: Property = Property::always(
    "memories-become-free",
    "While nothing goes wrong, a node uses or erases each qubit within its timeout and a few cut-offs",
    "A link with a blocked memory makes no more pairs, and the whole chain stops.",
);

/// How many delays of messages it may take until a node has acted on a timer.
const STEPS: u64 = 10;

/// The least difference of fidelities that is not a rounding error.
const ROUNDING: f64 = 1e-9;

/// Watches what nodes do with their qubits.
#[derive(Clone, Debug, Hash)]
pub struct Qubits(pub(crate) Config);

impl Qubits {
    fn check_memories(&self, world: &World<Msg>, findings: &mut Findings) {
        let config = &self.0;
        let Some(physics) = world.actor::<Physics>(config.environment()) else { return };
        let Some(fault_free) = world.fault_free_since() else { return };
        let bound = world.on_slowest_clock(config.longest_wait()) + world.slowest().times(STEPS);
        let now = world.local_clock(config.environment());
        for port in 0..2 * config.links() as usize {
            let Some(pair) = physics.pair_in(port, 0) else { continue };
            let node = NodeId(port.div_ceil(2) as u32);
            let held = now.since(pair.state.1).min(world.now().since(fault_free));
            if held > bound && world.is_up(node) {
                let who = &world.info(node).name;
                let seen = text!("{who} has kept a qubit of p{} for {held} without any fault", pair.name[port % 2]);
                return findings.violated(&FREED, seen);
            }
        }
    }

    fn check_delivery(
        &self,
        world: &World<Msg>,
        who: &str,
        port: Port,
        claim: ([PairId; 2], Frame),
        findings: &mut Findings,
    ) {
        let config = &self.0;
        let Some(physics) = world.actor::<Physics>(config.environment()) else { return };
        let Some(pair) = physics.pair_in(port, 0) else { return };
        if pair.nodes != [0, config.links() as usize] || claim != (pair.name, pair.frame) {
            let words = |([first, last], frame): ([PairId; 2], Frame)| text!("p{first}/p{last} with frame {frame:?}");
            let [left, right] = pair.nodes.map(|place| &world.info(NodeId(place as u32)).name);
            let (claimed, truth) = (words(claim), words((pair.name, pair.frame)));
            let seen = text!("{who} delivered {claimed}, but its qubit belongs to {truth}, between {left} and {right}");
            findings.violated(&AGREE, seen);
        }
        let now = world.local_clock(config.environment());
        let age = now.since(pair.born);
        if age > config.cutoff {
            findings
                .violated(&FRESH, text!("{who} delivered a pair of age {age}, and the cut-off is {}", config.cutoff));
        }
        let fidelity = werner::fidelity(physics.werner(pair, now));
        let least = probability(config.min_fidelity);
        if fidelity + ROUNDING < least {
            findings.violated(
                &FIDELITY,
                text!("{who} delivered a pair of age {age} with fidelity {fidelity:.4}, below {least}"),
            );
        }
    }
}

impl Monitor<Msg> for Qubits {
    fn claims(&self) -> Vec<Property> {
        vec![ONCE, AGREE, FRESH, FIDELITY, FREED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some((node, exchange)) = world.last_exchange() else { return };
        let Some(physics) = world.actor::<Physics>(self.0.environment()) else { return };
        if node == self.0.environment() {
            return self.check_memories(world, findings);
        }
        let who = &world.info(node).name;
        for (_, message) in exchange.sent() {
            let (verb, used) = match *message {
                Msg::Swap { port } => ("swapped", [(port, 0), (port + 1, 0)]),
                Msg::Purify { port } => ("purified", [(port, 0), (port, 1)]),
                Msg::Deliver { port, name, frame } => {
                    self.check_delivery(world, who, port, (name, frame), findings);
                    ("delivered", [(port, 0); 2])
                }
                _ => continue,
            };
            if used.iter().any(|(port, memory)| physics.pair_in(*port, *memory).is_none()) {
                findings.violated(&ONCE, text!("{who} {verb} a qubit that was already measured or erased"));
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // A chain that is blocked has no more events.
        self.check_memories(world, findings);
        let config = &self.0;
        let Some(physics) = world.actor::<Physics>(config.environment()) else { return };
        let now = world.local_clock(config.environment());
        let wait = config.longest_wait();
        if physics.pairs().any(|pair| now.since(pair.state.1) > wait) {
            findings.untested(FREED.name, "a qubit is overdue at the end, but faults may excuse that");
        } else if world.longest_fault_free() <= wait && wait < world.now().since(Time::ZERO) {
            findings.untested(FREED.name, "no healthy period was long enough for its bound");
        }
        let (pairs, sum) = physics.delivered();
        let link =
            format!("a link succeeds in {:.3}% of its slots of {}", 100.0 * config.attempt_success(), config.slot());
        if pairs == 0 {
            return findings.remark(Remark::new("Pairs", format!("none was delivered; {link}")));
        }
        let mean = sum / pairs as f64;
        let rate = pairs as f64 * 1e9 / world.now().as_nanos() as f64;
        let worst = config.worst_fidelity();
        let text = format!("{rate:.2} a second, mean fidelity {mean:.4} (the cut-off allows {worst:.4}); {link}");
        findings
            .remark(Remark::new("Pairs", text).with_counts([("fidelity_per_mille", libm::round(mean * 1e3) as u64)]));
    }
}
