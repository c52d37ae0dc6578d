//! Spike counts and rates, against NEST and against theory. Each trial runs the whole machine, with a barrier.

use super::message::{Fired, Step};
use super::properties::TRANSIENT;
use super::reference::cores;
use super::{Config, Spiking};
use faultlab_core::engine::Span;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::kit::Real;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};
use faultlab_scenario::{NoSettings, Pattern};

pub(super) const MODELS: &[Model] = &[ONE_NEURON, SMALL_NETWORK, BRUNEL];

const NEST: By = By::Print("NEST 3.10");
const SECOND: Span = Span::from_secs(1);

/// The spikes of each core in each step of this much biological time.
fn run(config: &Config, time: Span) -> Vec<Vec<Fired>> {
    let mut setup = Setup::new(Spiking::cluster(config, &NoSettings {}), 1, Span::from_secs(1_000_000));
    setup.network.latency = Distribution::Constant(Span::from_micros(1));
    let mut world = World::new(setup);
    let steps = config.steps(time);
    while cores(&world).any(|(_, core)| core.step() < steps) && world.step().is_some() {}
    cores(&world).map(|(_, core)| core.log()[..steps as usize].to_vec()).collect()
}

const ONE_NEURON: Model = Model::new(
    "one-neuron",
    "How often a neuron fires in a second under a constant input",
    |values| biases(values).into_iter().map(spike_count).collect(),
    |values, case, _| {
        let bias = Real::new(biases(values)[case]);
        let config = Config { neurons: 5, inputs: 0, drive: Real::ZERO, bias, ..Config::default() };
        let spikes = run(&config, SECOND)[0].iter().filter(|fired| fired.0.contains(&0)).count();
        vec![ratio(spikes as u64, 1)]
    },
)
.with_source(
    "From the voltage V, an input I reaches the threshold of 20 mV after 20 ms × ln((I - V) / (I - 20)). NEST's iaf_psc_delta gives the same counts",
    "The neuron starts at 0 mV. Each time is rounded up to a step of 0.1 ms",
)
.with_parameters(&[Parameter::number("bias", "The input of the first case, in mV", 21_000, 20_100, 500_000)]);

fn biases(values: &Values) -> [f64; 3] {
    [values.float("bias"), 25.0, 40.0]
}

fn spike_count(bias: f64) -> Prediction {
    let steps_from = |voltage: f64| (200.0 * libm::log((bias - voltage) / (bias - 20.0))).ceil();
    let count = 1.0 + ((10_000.0 - steps_from(0.0)) / (20.0 + steps_from(10.0))).floor();
    let case = Prediction::new(format!("{bias} mV"), Measurement::Count).mean(count, 0.0, By::Formula);
    match [(21.0, 19.0), (25.0, 41.0), (40.0, 97.0)].into_iter().find(|(input, _)| *input == bias) {
        Some((_, nest)) => case.mean(nest, 0.0, NEST),
        None => case,
    }
}

/// The settings of the network that a reader can choose.
const fn parameters(neurons: u32, inputs: u32, microvolts: u64) -> [Parameter; 5] {
    [
        Parameter::count("neurons", "Neurons", neurons, 500, 25_000),
        Parameter::count("inputs", "Excitatory inputs of a neuron", inputs, 40, 2_000),
        Parameter::number("weight", "The effect of an excitatory spike, in mV", microvolts, 50, 500),
        Parameter::number("inhibition", "How many times as strong inhibition is", 5_000, 4_500, 8_000),
        Parameter::number(
            "drive",
            "The Poisson input, as a multiple of what reaches the threshold",
            2_000,
            1_200,
            4_000,
        ),
    ]
}

fn network(values: &Values) -> Config {
    let [weight, inhibition, drive] = ["weight", "inhibition", "drive"].map(|name| Real::new(values.float(name)));
    let (neurons, inputs) = (values.count("neurons"), values.count("inputs"));
    Config { neurons, inputs, weight, inhibition, drive, core_shares: vec![1; 4], ..Config::default() }
}

fn problem(values: &Values) -> Option<(String, String)> {
    let config = network(values);
    if config.inputs > config.neurons / 10 {
        let cause = "the theory assumes that neurons share few of their inputs";
        return Some((cause.into(), "choose at least ten times as many `neurons` as `inputs`".into()));
    }
    config.contradictions().into_iter().next().map(|problem| (problem.message, problem.help))
}

fn is_default(values: &Values, parameters: &'static [Parameter]) -> bool {
    network(values) == network(&Values::of(parameters))
}

const THEORY: &str = "Mean-field theory takes a neuron's input for white noise. Its rate must equal the rate of its inputs (Brunel, 2000)";

/// How far the theory may be off. At `inhibition=8` and `drive=1.2` it gives 14.8 Hz for the small network, and NEST 13.7 Hz.
/// Different wirings add several percent to that.
const ROUGH: f64 = 0.15;

const SMALL: &[Parameter] = &parameters(1_250, 100, 500);
const SMALL_NETWORK: Model = Model::new(
    "small-network",
    "The firing rate of the default network",
    |values| {
        let case = Prediction::new("rate in Hz", Measurement::Count);
        let case = if is_default(values, SMALL) { case.mean(61.0, 0.08, NEST) } else { case };
        vec![case.mean(mean_field(&network(values)), ROUGH, By::Formula)]
    },
    |values, _, seed| vec![rate(&spike_trains(values, seed))],
)
.with_source(
    THEORY,
    "One second after the first 200 ms. The theory is rough for large weights and few neurons, so it may be off by 15%",
)
.with_parameters(SMALL)
.with_problem(problem)
.with_trials(4);

const LARGE: &[Parameter] = &parameters(12_500, 1_000, 100);
const BRUNEL: Model = Model::new(
    "brunel-network",
    "The rate and irregularity of Brunel's network of 12,500 neurons",
    |values| {
        let rate = Prediction::new("rate in Hz", Measurement::Count);
        let theory = mean_field(&network(values));
        if !is_default(values, LARGE) {
            return vec![rate.mean(theory, ROUGH, By::Formula)];
        }
        let variation = Prediction::new("variation of intervals (CV)", Measurement::Count).mean(0.40, 0.1, NEST);
        vec![rate.mean(37.4, 0.03, NEST).mean(theory, 0.03, By::Formula), variation]
    },
    |values, case, seed| {
        let trains = spike_trains(values, seed);
        vec![if case == 0 { rate(&trains) } else { variation(&trains) }]
    },
)
.with_source(THEORY, "One second after the first 200 ms. Away from the defaults the theory may be off by 15%")
.with_parameters(LARGE)
.with_problem(problem);

/// The steps in which each neuron fires, during one second after the transient.
fn spike_trains(values: &Values, seed: u64) -> Vec<Vec<Step>> {
    let config = Config { layout_seed: seed, ..network(values) };
    let mut trains = vec![Vec::new(); config.neurons as usize];
    for log in run(&config, TRANSIENT + SECOND) {
        for (step, fired) in (0..).zip(&log).skip(config.steps(TRANSIENT) as usize) {
            fired.0.iter().for_each(|neuron| trains[*neuron as usize].push(step));
        }
    }
    trains
}

fn rate(trains: &[Vec<Step>]) -> Span {
    ratio(trains.iter().map(|train| train.len() as u64).sum(), trains.len() as u64)
}

/// The standard deviation of a neuron's intervals divided by their mean, averaged over the neurons.
fn variation(trains: &[Vec<Step>]) -> Span {
    let of_one = |train: &Vec<Step>| {
        let intervals = || train.windows(2).map(|pair| (pair[1] - pair[0]) as f64);
        let count = intervals().len() as f64;
        let mean = intervals().sum::<f64>() / count;
        libm::sqrt(intervals().map(|interval| (interval - mean) * (interval - mean)).sum::<f64>() / count) / mean
    };
    let all: Vec<f64> = trains.iter().filter(|train| train.len() > 2).map(of_one).collect();
    ratio((all.iter().sum::<f64>() * 1e6) as u64, all.len() as u64 * 1_000_000)
}

/// The rate in Hz at which a neuron fires as often as its inputs, by bisection.
fn mean_field(config: &Config) -> f64 {
    let mut range = 0.0..500.0;
    for _ in 0..40 {
        let middle = (range.start + range.end) / 2.0;
        if response(config, middle) > middle { range.start = middle } else { range.end = middle }
    }
    range.start
}

/// Siegert's formula: the rate of a neuron whose inputs fire at this rate.
fn response(config: &Config, rate: f64) -> f64 {
    const PARTS: u32 = 2_000;
    let [membrane, refractory] = [config.membrane, config.refractory].map(|time| time.as_nanos() as f64 / 1e9);
    let (weight, g) = (config.weight.get(), config.inhibition.get());
    let external = config.drive.get() * config.threshold.get();
    let recurrent = weight * f64::from(config.inputs) * rate * membrane;
    let mean = external + recurrent * (1.0 - g / 4.0);
    let deviation = libm::sqrt(weight * (external + recurrent * (1.0 + g * g / 4.0)));
    let [from, to] = [config.reset, config.threshold].map(|voltage| (voltage.get() - mean) / deviation);
    let root_pi = libm::sqrt(std::f64::consts::PI);
    // Far below zero the two factors overflow and underflow, and their product has this limit.
    let integrand = |u: f64| if u < -20.0 { -1.0 / (u * root_pi) } else { libm::exp(u * u) * libm::erfc(-u) };
    let width = (to - from) / f64::from(PARTS);
    let integral: f64 = (0..PARTS).map(|part| width * integrand(from + (f64::from(part) + 0.5) * width)).sum();
    1.0 / (refractory + membrane * root_pi * integral)
}
