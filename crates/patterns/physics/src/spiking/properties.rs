//! What the machine promises. The monitor looks at each step that a core computes, also when it computes it again after a crash.

use super::message::{Msg, Step};
use super::processor::Core;
use super::reference::{Reference, cores, lacking};
use super::{Config, DROPPED, EARLY, LATE, Synchronisation};
use faultlab_check::{Findings, Monitor, Property, Remark, Task};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::{KindCounts, Stats, World};
use faultlab_core::text;

const ON_TIME: Property = Property::always(
    "spikes-apply-once",
    "A core applies a spike at most once, and exactly one synaptic delay after it was fired",
    "A machine may drop a late spike. It may never move one to another step, or count it twice.",
);
const EQUAL: Property = Property::always(
    "spikes-equal-one-core",
    "Every core fires exactly the spikes that the network fires on a single core",
    "A recurrent network amplifies one wrong spike. A result that depends on layout or timing cannot be reproduced.",
);
const REFRACTORY: Property = Property::always(
    "refractory-times-hold",
    "No neuron fires again within its refractory time",
    "This holds even on a machine that drops spikes.",
);
const FIRES: Property =
    Property::sometimes("neurons-fire", "A neuron fires", "A silent network equals its reference on any machine.");

/// The network starts at rest, and its first spikes come in bursts. Rates leave this time out.
pub(super) const TRANSIENT: Span = Span::from_millis(200);

/// What was seen of one core.
#[derive(Clone, Default)]
struct Seen {
    incarnation: u32,
    /// The steps of this incarnation, and the most that any has reached.
    steps: Step,
    furthest: Step,
    /// When it last computed a step.
    stepped_at: Time,
}

/// Compares the cores with the reference.
pub struct Spikes {
    config: Config,
    reference: Reference,
    cores: Vec<Seen>,
    /// By neuron.
    last_spikes: Vec<Option<Step>>,
    /// The spikes of all cores, by step.
    counts: Vec<u64>,
    /// Spikes that only the machine fires, or only the reference.
    wrong: u64,
    has_applied: bool,
}

impl Spikes {
    /// Before the first step.
    pub fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            reference: Reference::new(config),
            cores: vec![Seen::default(); config.cores()],
            last_spikes: vec![None; config.neurons as usize],
            counts: Vec::new(),
            wrong: 0,
            has_applied: false,
        }
    }

    fn check_input(&self, name: &str, core: &Core, step: Step, findings: &mut Findings) {
        let delay = self.config.steps(self.config.delay);
        if let Some((fired_at, _)) = core.input().iter().find(|(fired_at, _)| fired_at + delay != step) {
            let seen = text!("{name} applied spikes of step {fired_at} in step {step}, and the delay is {delay} steps");
            return findings.violated(&ON_TIME, seen);
        }
        let mut sources: Vec<u32> = core.input().iter().flat_map(|(_, fired)| fired.0.iter().copied()).collect();
        sources.sort_unstable();
        if let Some(twice) = sources.windows(2).find(|pair| pair[0] == pair[1]) {
            findings.violated(&ON_TIME, text!("{name} applied a spike of neuron {} twice in step {step}", twice[0]));
        }
    }

    /// Returns how many spikes differ from the reference.
    fn check_output(&mut self, name: &str, core: &Core, step: Step, findings: &mut Findings) -> u64 {
        let fired = &core.log()[step as usize].0[..];
        for neuron in fired {
            let last = self.last_spikes[*neuron as usize].replace(step);
            if let Some(last) = last.filter(|last| step - last <= self.config.steps(self.config.refractory)) {
                findings.violated(&REFRACTORY, text!("neuron {neuron} of {name} fired in the steps {last} and {step}"));
            }
        }
        let expected = self.reference.fired(step, core.range());
        if fired == expected {
            return 0;
        }
        let extra = lacking(fired, expected).map(|neuron| (neuron, "fires", "does not"));
        let missing = lacking(expected, fired).map(|neuron| (neuron, "does not fire", "does"));
        let differences: Vec<_> = extra.chain(missing).collect();
        if let Some((neuron, here, there)) = differences.first().filter(|_| self.wrong == 0) {
            let time = self.config.step.times(step + 1);
            let seen = text!("neuron {neuron} of {name} {here} in step {step} ({time}), but on one core it {there}");
            findings.violated(&EQUAL, seen);
        }
        differences.len() as u64
    }
}

impl Monitor<Msg> for Spikes {
    fn claims(&self) -> Vec<Property> {
        vec![ON_TIME, EQUAL, REFRACTORY, FIRES]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for id in world.changed() {
            let Some(core) = world.actor::<Core>(*id) else { continue };
            let seen = &mut self.cores[id.index()];
            if seen.incarnation != world.incarnation(*id) {
                *seen = Seen { incarnation: world.incarnation(*id), steps: 0, ..*seen };
                core.range().for_each(|neuron| self.last_spikes[neuron as usize] = None);
            }
            if core.step() <= seen.steps {
                continue;
            }
            let step = core.step() - 1;
            let is_new = step >= seen.furthest;
            seen.steps = core.step();
            seen.stepped_at = world.now();
            seen.furthest = seen.furthest.max(core.step());
            let name = &world.info(*id).name;
            self.has_applied |= !core.input().is_empty();
            self.check_input(name, core, step, findings);
            let wrong = self.check_output(name, core, step, findings);
            if is_new {
                self.wrong += wrong;
                self.counts.resize(self.counts.len().max(step as usize + 1), 0);
                self.counts[step as usize] += core.log()[step as usize].0.len() as u64;
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let config = &self.config;
        let steps = self.cores.iter().map(|seen| seen.furthest).min().unwrap_or(0);
        let spikes: u64 = self.counts.iter().sum();
        let length = world.now().since(Time::ZERO);
        if spikes > 0 {
            findings.reached(&FIRES);
        }
        if !self.has_applied {
            findings.untested(ON_TIME.name, "no core applied a spike");
        }
        if self.wrong == 0 && spikes == 0 {
            findings.untested(EQUAL.name, "no neuron fired");
        } else if self.wrong == 0 && self.cores.len() == 1 {
            findings.untested(EQUAL.name, "the machine has only one core");
        } else if self.cores.iter().any(|seen| world.now().since(seen.stepped_at) > length / 4) {
            findings.untested(EQUAL.name, "a core computed nothing in the last quarter of the run");
        } else if !world.ids().all(|node| world.is_up(node)) {
            findings.untested(EQUAL.name, "a node was down at the end");
        } else if config.sync == Synchronisation::Free && has_lost_spikes(world.stats()) {
            findings.untested(EQUAL.name, "spikes were lost, and the run ended before that changed any others");
        }
        if steps == 0 {
            return;
        }
        let reached = config.step.times(steps);
        let skipped = if reached >= TRANSIENT.times(2) { TRANSIENT } else { Span::ZERO };
        let counted: u64 = self.counts[config.steps(skipped) as usize..steps as usize].iter().sum();
        let rate = counted as f64 * 1e9 / (reached - skipped).as_nanos() as f64 / f64::from(config.neurons);
        let slowdown = world.now().as_nanos() as f64 / reached.as_nanos() as f64;
        let after = if skipped.is_zero() { String::new() } else { format!(" after the first {skipped}") };
        // A core that has stopped holds the biological time back, while the others may go on.
        let beyond: u64 = self.counts[steps as usize..].iter().sum();
        let later =
            if beyond * 10 > spikes { format!(" ({beyond} of them later, on faster cores)") } else { String::new() };
        let text = format!(
            "{reached} of biological time, at a slowdown of {slowdown:.2}; {spikes} spikes{later}, {rate:.1} Hz{after}; {} differ from one core",
            self.wrong
        );
        let counts = [("steps", steps), ("spikes", spikes), ("wrong", self.wrong)];
        findings.remark(Remark::new("Network", text).with_counts(counts));
    }
}

/// Whether the network, a router or a core has dropped a spike.
fn has_lost_spikes(stats: &Stats) -> bool {
    let KindCounts { lost, cut, capped, dropped, picked, corrupted, overflowed, .. } =
        stats.kinds().get("spikes").copied().unwrap_or_default();
    lost + cut + capped + dropped + picked + corrupted + overflowed > 0
        || [DROPPED, LATE, EARLY].iter().any(|counter| stats.note(counter.name) > 0)
}

/// The core that is furthest behind. All that it needs has been computed, so it must advance.
pub(super) fn slowest(world: &World<Msg>) -> Vec<Task> {
    let last = cores(world).min_by_key(|(_, core)| core.step());
    last.map(|(id, core)| Task::new(id, text!("is at step {}", core.step()))).into_iter().collect()
}
