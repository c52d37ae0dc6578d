//! The picture of a run: a spike raster above the population rate, both beside those of one core, and the machine's progress.

use super::Config;
use super::message::{Fired, Msg, Step};
use super::processor::Core;
use super::reference::{Reference, lacking};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Point, Shape, seconds};

/// About so many neurons are shown, evenly from all cores.
const ROWS: u32 = 300;
/// So many steps are shown.
const WINDOW: Step = 1_500;
/// The steps in a bin of the population rate.
const BIN: Step = 10;
/// Of more spikes of one colour, an even sample is shown.
const MOST_DOTS: usize = 20_000;

const ONE_CORE: Ink = Ink::Series(0);
const PROGRESS: Ink = Ink::Series(2);

pub(super) struct Raster {
    config: Config,
    /// The spikes of each core, from when it first computed each step.
    cores: Vec<Vec<Fired>>,
    /// The steps that all cores have computed.
    steps: Step,
    /// When all cores had computed 0 steps, 1 step, and so on.
    reached: Vec<Time>,
}

impl Raster {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), cores: vec![Vec::new(); config.cores()], steps: 0, reached: vec![Time::ZERO] }
    }

    fn milliseconds(&self, step: Step) -> f64 {
        self.config.step.times(step).as_nanos() as f64 / Span::from_millis(1).as_nanos() as f64
    }

    /// The spikes of the whole machine in a step.
    fn fired(&self, step: Step) -> Vec<u32> {
        self.cores.iter().flat_map(|log| log[step as usize].0.iter().copied()).collect()
    }

    /// Adds spikes bin by bin, so that a player shows each bin once it has been computed.
    fn add_spikes(&self, panel: &mut Panel, spikes: &[(Step, u32)], ink: Ink, opacity: u8) {
        let sample = Vec::from_iter(spikes.iter().step_by(spikes.len().div_ceil(MOST_DOTS).max(1)));
        panel.left_out += spikes.len() - sample.len();
        for bin in sample.chunk_by(|one, next| one.0 / BIN == next.0 / BIN) {
            let dots = bin.iter().map(|(step, neuron)| (self.milliseconds(step + 1), f64::from(*neuron)));
            let (last, _) = bin[bin.len() - 1];
            panel.add(Shape::Dots(dots.collect()), ink).fade(opacity).since(self.reached[*last as usize + 1]);
        }
    }

    /// Adds a line through the rates at the ends of the bins, likewise piece by piece.
    fn add_rates(&self, panel: &mut Panel, rates: &[(Step, f64)], ink: Ink) {
        for piece in rates.windows(2) {
            let points = piece.iter().map(|(step, hertz)| (self.milliseconds(*step), *hertz));
            panel.add(Shape::Line(points.collect()), ink).since(self.reached[piece[1].0 as usize]);
        }
    }
}

impl Observer<Msg, Drawing> for Raster {
    fn step(&mut self, world: &World<Msg>) {
        for id in world.changed() {
            let Some(core) = world.actor::<Core>(*id) else { continue };
            let log = &mut self.cores[id.index()];
            let Some(fired) = core.log().get(log.len()) else { continue };
            log.push(fired.clone());
            if self.cores.iter().all(|log| log.len() as Step > self.steps) {
                self.steps += 1;
                self.reached.push(world.now());
            }
        }
    }

    fn finish(self: Box<Self>, world: &World<Msg>) -> Drawing {
        let neurons = self.config.neurons;
        let mut reference = Reference::new(&self.config);
        // The window begins shortly before the first deviation.
        let deviates = (0..self.steps).find(|step| self.fired(*step) != reference.fired(*step, 0..neurons));
        let from = deviates.unwrap_or(0).saturating_sub(WINDOW / 3).min(self.steps.saturating_sub(WINDOW));
        let bins = (self.steps - from).min(WINDOW) / BIN;
        // A stride that 5 divides would show only excitatory neurons.
        let stride = (neurons.div_ceil(ROWS)..).find(|stride| !stride.is_multiple_of(5)).unwrap_or(1);

        let [mut right, mut extra, mut missing] = [const { Vec::new() }; 3];
        let [mut rate, mut reference_rate] = [const { Vec::new() }; 2];
        for first in (0..bins).map(|bin| from + bin * BIN) {
            let mut counts = [0; 2];
            for step in first..first + BIN {
                let fired = self.fired(step);
                let expected = reference.fired(step, 0..neurons);
                let dot = |neuron: u32| neuron.is_multiple_of(stride).then_some((step, neuron));
                right.extend(fired.iter().copied().filter(|neuron| expected.contains(neuron)).filter_map(dot));
                extra.extend(lacking(&fired, expected).filter_map(dot));
                missing.extend(lacking(expected, &fired).filter_map(dot));
                counts[0] += fired.len();
                counts[1] += expected.len();
            }
            let hertz = |count: usize| count as f64 * 1e3 / self.milliseconds(BIN) / f64::from(neurons);
            rate.push((first + BIN, hertz(counts[0])));
            reference_rate.push((first + BIN, hertz(counts[1])));
        }

        let time = || Axis::Numbers("biological time, ms".into());
        let mut raster = Panel::new(time(), Axis::Numbers("neuron".into())).height(260);
        let mut rates = Panel::new(time(), Axis::Numbers("rate, Hz".into())).height(110);
        // Both panels get the same range of time from a baseline.
        let baseline = vec![(self.milliseconds(from), 0.0), (self.milliseconds(from + bins * BIN), 0.0)];
        raster.add(Shape::Line(baseline.clone()), Ink::Quiet);
        rates.add(Shape::Line(baseline), Ink::Quiet);
        self.add_spikes(&mut raster, &right, Ink::Plain, 100);
        if deviates.is_some() {
            self.add_spikes(&mut raster, &missing, ONE_CORE, 50);
            self.add_spikes(&mut raster, &extra, Ink::Wrong, 100);
            self.add_rates(&mut rates, &reference_rate, ONE_CORE);
        }
        self.add_rates(&mut rates, &rate, Ink::Plain);

        let sample = (0..).zip(&self.reached).step_by(self.reached.len().div_ceil(500));
        let mut points: Vec<Point> = sample.map(|(step, time)| (seconds(*time), self.milliseconds(step))).collect();
        points.push((seconds(world.now()), self.milliseconds(self.steps)));
        let mut progress = Panel::new(Axis::Time, Axis::Numbers("computed, ms".into())).height(80);
        progress.add(Shape::Steps(points), PROGRESS);
        Drawing::new("raster", "how far all cores have computed, the spikes of some neurons, and the population rate")
            .panel(progress)
            .panel(raster)
            .panel(rates)
            .key(Ink::Plain, "spike")
            .key(Ink::Wrong, "only on this machine")
            .key(ONE_CORE, "only on one core")
            .key(PROGRESS, "biological time of the slowest core")
    }
}
