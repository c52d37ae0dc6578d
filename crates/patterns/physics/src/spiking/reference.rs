//! The network on one core, without messages or clocks. Its spikes are the right answer.

use super::Config;
use super::message::{Fired, Msg, Step};
use super::neurons::Population;
use super::processor::Core;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use std::ops::Range;

/// The whole network, computed as far as anything has asked.
pub struct Reference {
    config: Config,
    neurons: Option<Population>,
    log: Vec<Fired>,
}

impl Reference {
    /// The network of these settings, as it is specified.
    pub fn new(config: &Config) -> Self {
        Self { config: Config { bug: None, ..config.clone() }, neurons: None, log: Vec::new() }
    }

    /// The neurons of a range that fire in a step.
    pub fn fired(&mut self, step: Step, range: Range<u32>) -> &[u32] {
        let config = &self.config;
        let neurons = self.neurons.get_or_insert_with(|| Population::new(config, 0..config.neurons));
        for next in self.log.len() as Step..=step {
            if let Some(fired_at) = next.checked_sub(config.steps(config.delay)) {
                neurons.receive(&self.log[fired_at as usize]);
            }
            self.log.push(neurons.advance(next));
        }
        let all = &self.log[step as usize].0;
        &all[all.partition_point(|neuron| *neuron < range.start)..all.partition_point(|neuron| *neuron < range.end)]
    }
}

/// The cores of a world.
pub(super) fn cores(world: &World<Msg>) -> impl Iterator<Item = (NodeId, &Core)> {
    world.ids().map_while(|id| Some((id, world.actor::<Core>(id)?)))
}

/// The neurons of one ascending list that another lacks.
pub(super) fn lacking<'l>(all: &'l [u32], other: &'l [u32]) -> impl Iterator<Item = u32> + 'l {
    all.iter().copied().filter(|neuron| other.binary_search(neuron).is_err())
}
