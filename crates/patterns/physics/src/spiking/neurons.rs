//! Leaky integrate-and-fire neurons with their incoming synapses.
//!
//! Voltages are integers, so a sum of inputs does not depend on the order in which they arrive. Wiring and noise are addressed by
//! neuron, so they do not depend on the core that holds it.

use super::message::{Fired, Step};
use super::{Bug, Config};
use faultlab_core::engine::random::{Domain, Draws, scale};
use std::fmt;
use std::ops::Range;

/// A voltage in units of 2⁻¹⁶ mV.
type Voltage = i64;

/// Voltages stay above this, about -16 V, so that their product with the decay fits 64 bits.
const FLOOR: Voltage = -(1 << 30);

fn voltage(millivolts: f64) -> Voltage {
    libm::round(millivolts * 65_536.0) as Voltage
}

/// The neurons that give a neuron input: four excitatory ones for each inhibitory one. A source may be drawn twice, as in NEST.
fn sources(config: &Config, neuron: u32) -> impl Iterator<Item = u32> {
    let draws = Draws::of(Draws::key(config.layout_seed, Domain::Link, 0), neuron.into());
    // Neurons come in groups of five, of which the last is inhibitory.
    let groups = config.neurons / 5;
    let radius = config.reach.map_or(groups, |reach| reach / 5).min(groups);
    let choices = (2 * radius + 1).min(groups);
    let first = neuron / 5 + groups - radius;
    let excitatory = config.inputs;
    (0..excitatory + excitatory / 4).map(move |input| {
        let bits = draws.bits(input.into());
        let group = (first + scale(bits, choices.into()) as u32) % groups;
        5 * group + if input < excitatory { bits as u32 % 4 } else { 4 }
    })
}

/// The cumulative Poisson distribution as fractions of 2⁶⁴. The number of entries below a random word is a Poisson number.
fn poisson_table(mean: f64) -> Vec<u64> {
    let mut table = Vec::new();
    let mut term = libm::exp(-mean);
    let mut sum = term;
    while sum < 1.0 - 1e-10 {
        table.push((sum * u64::MAX as f64) as u64);
        term *= mean / table.len() as f64;
        sum += term;
    }
    table
}

#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Neuron {
    voltage: Voltage,
    /// The sum of the spikes that arrive in the coming step.
    input: Voltage,
    /// The first step after its refractory time.
    active_from: Step,
}

/// Neurons with consecutive numbers.
#[derive(Clone, PartialEq, Eq, Hash)]
pub struct Population {
    config: Config,
    first: u32,
    neurons: Vec<Neuron>,
    /// For each neuron of the whole network, the places of its targets in `neurons`.
    targets: Vec<Vec<u32>>,
    poisson: Vec<u64>,
    /// What remains of a voltage after a step, as a fraction of 2³².
    decay: i64,
    /// What the constant input adds in a step.
    bias: Voltage,
}

impl Population {
    /// These neurons of the network, at rest.
    pub fn new(config: &Config, range: Range<u32>) -> Self {
        let mut targets = vec![Vec::new(); config.neurons as usize];
        for neuron in range.clone() {
            for source in sources(config, neuron) {
                targets[source as usize].push(neuron - range.start);
            }
        }
        let decay = libm::exp(-(config.step.as_nanos() as f64) / config.membrane.as_nanos() as f64);
        Self {
            config: config.clone(),
            first: range.start,
            neurons: vec![Neuron::default(); range.len()],
            targets,
            poisson: poisson_table(config.external_spikes()),
            decay: libm::round(decay * (1u64 << 32) as f64) as i64,
            bias: voltage(config.bias.get() * (1.0 - decay)),
        }
    }

    /// Adds spikes to the input of the coming step. Returns how many synapses they reached.
    pub fn receive(&mut self, fired: &Fired) -> u64 {
        let excitation = voltage(self.config.weight.get());
        let inhibition = -voltage(self.config.weight.get() * self.config.inhibition.get());
        let mut events = 0;
        for source in fired.0.iter() {
            let weight = if source % 5 == 4 { inhibition } else { excitation };
            let targets = &self.targets[*source as usize];
            for target in targets {
                self.neurons[*target as usize].input += weight;
            }
            events += targets.len() as u64;
        }
        events
    }

    /// One step: each neuron decays, adds its input, and fires if it has reached the threshold.
    pub fn advance(&mut self, step: Step) -> Fired {
        let config = &self.config;
        let [weight, threshold, reset] = [config.weight, config.threshold, config.reset].map(|it| voltage(it.get()));
        let noise = Draws::of(Draws::key(config.layout_seed, Domain::Node, 0), step);
        let first_address = if config.has(Bug::NoiseByCore) { 0 } else { u64::from(self.first) };
        let active_from = self.end_of_refractory_time(step);
        let mut fired = Vec::new();
        for (place, neuron) in self.neurons.iter_mut().enumerate() {
            let input = std::mem::take(&mut neuron.input);
            if step < neuron.active_from {
                continue;
            }
            let word = noise.bits(first_address + place as u64);
            let external = self.poisson.partition_point(|bound| *bound < word) as i64;
            // Adding a half rounds to the nearest unit. Rounding down would be an extra leak.
            let decayed = (neuron.voltage * self.decay + (1 << 31)) >> 32;
            neuron.voltage = (decayed + self.bias + input + external * weight).max(FLOOR);
            if neuron.voltage >= threshold {
                neuron.voltage = reset;
                neuron.active_from = active_from;
                fired.push(self.first + place as u32);
            }
        }
        Fired(fired.into())
    }

    /// The first step at which more than the refractory time has passed since a spike.
    fn end_of_refractory_time(&self, spike: Step) -> Step {
        let config = &self.config;
        let last = spike + config.steps(config.refractory);
        if config.has(Bug::FloatRefractory) {
            let [step, refractory] = [config.step, config.refractory].map(|time| time.as_nanos() as f64 / 1e9);
            if last as f64 * step - spike as f64 * step > refractory {
                return last;
            }
        }
        last + 1
    }
}

impl fmt::Debug for Population {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{} neurons from {}]", self.neurons.len(), self.first)
    }
}
