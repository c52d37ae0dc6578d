//! The settings: first the network, then the machine that runs it.

use super::Bug;
use super::message::Step;
use faultlab_core::engine::Span;
use faultlab_scenario::SettingProblem;
use faultlab_scenario::kit::Real;

/// The most cores of a machine. Each may send to all others.
const MOST_CORES: usize = 256;
/// The most synapses of a network. The machine and the reference each hold four bytes for one.
const MOST_SYNAPSES: u64 = 100_000_000;

/// How cores keep in step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Synchronisation {
    /// After each synaptic delay, every core waits for all others.
    Barrier,
    /// It waits only for the cores whose neurons can reach its own.
    Sources,
    /// Each core follows its own clock, and drops late spikes.
    Free,
}

faultlab_scenario::settings! {
    /// `[config]` of a spiking scenario. The neurons have the parameters of Brunel's network.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// How many neurons there are. Every fifth is inhibitory.
        neurons: u32 = 1_250, from 5, to 1_000_000, sweep [200, 300, 500];
        /// The excitatory inputs of a neuron. It has a quarter as many inhibitory ones.
        inputs: u32 = 100, to 100_000;
        /// Inputs come from at most so many neurons away, on a ring. Default: from anywhere.
        #[serde(skip_serializing_if = "Option::is_none")]
        reach: Option<u32> = None, sweep [None, None, Some(40)];
        /// The jump in voltage that an excitatory spike causes, in mV.
        weight: Real = Real::new(0.5), from Real::new(0.001), to Real::new(100.0);
        /// How many times as strong an inhibitory spike is: Brunel's g.
        inhibition: Real = Real::new(5.0), from Real::ZERO, to Real::new(100.0);
        /// The rate of Poisson input, as a multiple of the rate whose mean just reaches the threshold.
        drive: Real = Real::new(2.0), from Real::ZERO, to Real::new(100.0);
        /// A constant input, as the voltage in mV to which it would charge a neuron.
        bias: Real = Real::ZERO, from Real::new(-1_000.0), to Real::new(1_000.0);
        /// The voltage in mV at which a neuron fires. It rests at 0.
        threshold: Real = Real::new(20.0), above Real::ZERO, to Real::new(1_000.0);
        /// The voltage in mV after a spike.
        reset: Real = Real::new(10.0), from Real::new(-1_000.0);
        /// The time constant of the membrane.
        membrane: Span = Span::from_millis(20), above Span::ZERO;
        /// How long a neuron discards its input after a spike.
        refractory: Span = Span::from_millis(2), to Span::from_secs(1);
        /// The delay of every synapse. Cores can compute this long without hearing from each other.
        delay: Span = Span::from_micros(1_500), above Span::ZERO, to Span::from_secs(1);
        /// The biological time of one step.
        step: Span = Span::from_micros(100), from Span::from_micros(1);
        /// Decides the wiring and the Poisson input. The scenario's `seed` changes only the machine's timing.
        layout_seed: u64 = 1, sweep [1, 2, 3, 4];
        /// How cores keep in step.
        sync: Synchronisation = Synchronisation::Barrier, sweep [Synchronisation::Barrier, Synchronisation::Sources];
        /// How many times slower than biological time the cores' clocks tick: SpiNNaker's time scale factor. Cores that wait may be slower still.
        slowdown: Real = Real::new(100.0), from Real::new(0.001), to Real::new(1e6);
        /// How many neurons a core holds.
        neurons_per_core: u32 = 256, from 1, sweep [64, 100, 128];
        /// In place of `neurons_per_core`: one number for each core, in proportion to which the neurons are divided.
        #[serde(skip_serializing_if = "Vec::is_empty")]
        core_shares: Vec<u32> = Vec::new();
        /// How many cores share a router. The routers form a mesh.
        cores_per_router: u32 = 4, from 1, sweep [1, 2, 4];
        /// A core's work for one neuron in one step.
        neuron_time: Span = Span::from_nanos(100), above Span::ZERO, to Span::from_millis(1);
        /// A core's work for one spike at one synapse.
        synapse_time: Span = Span::from_nanos(50), to Span::from_millis(1);
        /// A router's work for one spike.
        route_time: Span = Span::from_nanos(200), to Span::from_secs(1);
        /// How many spikes a router can hold. It drops a packet that does not fit, unless it is idle.
        router_queue: u32 = 1_024, from 1, sweep [16, 1_024, 1_024];
        /// How long a core waits for missing spikes before it asks their source again.
        retry: Span = Span::from_millis(20), from Span::from_micros(10);
        /// A bug to plant: `faultlab explain spiking` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// How many steps a biological time has.
    pub fn steps(&self, time: Span) -> Step {
        time.as_nanos() / self.step.as_nanos()
    }

    /// The machine time between two ticks of a core's clock.
    pub(super) fn tick(&self) -> Span {
        Span::from_nanos((self.step.as_nanos() as f64 * self.slowdown.get()) as u64)
    }

    /// How many Poisson spikes a neuron receives in a step, on average.
    pub(super) fn external_spikes(&self) -> f64 {
        let leak = self.step.as_nanos() as f64 / self.membrane.as_nanos() as f64;
        self.drive.get() * self.threshold.get() / self.weight.get() * leak
    }

    /// The synapses of all neurons.
    pub(super) fn synapses(&self) -> u64 {
        u64::from(self.neurons) * u64::from(self.inputs + self.inputs / 4)
    }

    /// How many cores the machine has.
    pub fn cores(&self) -> usize {
        match self.core_shares.len() {
            0 => self.neurons.div_ceil(self.neurons_per_core) as usize,
            listed => listed,
        }
    }

    /// What is wrong with settings of which each lies in its range.
    pub(super) fn contradictions(&self) -> Vec<SettingProblem> {
        let mut problems = Vec::new();
        let mut refuse = |name, message: String, help: &str| problems.push(SettingProblem::config(name, message, help));
        if !self.neurons.is_multiple_of(5) {
            refuse(
                "neurons",
                format!("`neurons` is {}, but every fifth is inhibitory", self.neurons),
                "choose a multiple of 5",
            );
        }
        if !self.inputs.is_multiple_of(4) {
            let message = format!("`inputs` is {}, but a neuron has a quarter as many inhibitory inputs", self.inputs);
            refuse("inputs", message, "choose a multiple of 4");
        }
        for (name, time) in [("delay", self.delay), ("refractory", self.refractory)] {
            if !time.as_nanos().is_multiple_of(self.step.as_nanos()) {
                let message = format!("`{name}` is {time}, which is no whole number of steps of {}", self.step);
                refuse(name, message, "choose a multiple of `step`");
            }
        }
        if self.reset >= self.threshold {
            refuse(
                "reset",
                format!("`reset` is {} mV, so a neuron would never stop firing", self.reset),
                "choose less than `threshold`",
            );
        }
        if self.external_spikes() > 500.0 {
            let message = format!(
                "a neuron would get {:.0} Poisson spikes in a step, and 500 are the most",
                self.external_spikes()
            );
            refuse("drive", message, "choose a greater `weight`, a shorter `step`, or `bias` in place of `drive`");
        }
        if self.synapses() > MOST_SYNAPSES {
            let message = format!("the network has {} synapses, and {MOST_SYNAPSES} are the most", self.synapses());
            refuse("neurons", message, "choose fewer `neurons` or `inputs`");
        }
        if self.cores() > MOST_CORES {
            let message = format!("the machine has {} cores, and {MOST_CORES} are the most", self.cores());
            refuse("neurons_per_core", message, "put more neurons on each core");
        }
        if self.core_shares.contains(&0) {
            refuse("core_shares", "a core has a share of 0".into(), "leave that core out");
        }
        problems
    }
}
