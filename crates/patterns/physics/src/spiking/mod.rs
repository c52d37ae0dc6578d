#![doc = include_str!("README.md")]
//!
//! Reading order: [`neurons`], [`message`], [`processor`], [`router`], [`reference`](mod@reference), [`properties`].

mod config;
mod layout;
mod message;
mod narrator;
mod neurons;
mod picture;
mod processor;
mod properties;
mod reference;
mod router;
mod studies;
pub mod testing;
mod tradeoffs;

pub use config::{Config, Synchronisation};

use faultlab_check::{Backlog, Monitor};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Headline, Latency, Narrator, NoSettings, Observer, Pattern, SettingProblem, Tolerance, Tradeoff,
};
use layout::Layout;
use message::Msg;

faultlab_scenario::planted_bugs! {
    "spiking";
    BarrierOvertakes = "barrier-overtakes", caught by "spikes-equal-one-core" in "barrier_overtakes":
        "A core continues when its sources have finished an interval, without counting their spikes. Needs a packet that is overtaken or lost.";
        "NEST issue 1394 has this symptom: repeated runs of one script on many processes lost spikes at random.";
    NoiseByCore = "noise-by-core", caught by "spikes-equal-one-core" in "noise_by_core":
        "A neuron's Poisson input is addressed by its place on its core. All cores get the same noise, and the result depends on the layout.";
        "NEST issue 2119 has this symptom: four processes gave other spikes than four threads, with the same seed.";
    DelayTooShort = "delay-too-short", caught by "spikes-apply-once" in "delay_too_short":
        "A core applies each spike one step early.";
        "sPyNNaker issue 37: with a delay of 1 ms and steps of 0.1 ms, the input arrived after 0.9 ms.";
    FloatRefractory = "float-refractory", caught by "spikes-equal-one-core" in "float_refractory":
        "The time since a spike is compared with the refractory time in floating point. Rounding decides whether it ends one step early.";
        "Brian 2 issue 949: a refractory time of ten steps lasted eleven in a tenth of the cases.";
    RepeatCountsTwice = "repeat-counts-twice", caught by "spikes-apply-once" in "repeat_counts_twice":
        "A core adds the spikes of a packet that it already has. Needs a duplicate, or a replay after a loss.";
        "Adding an input is not idempotent. Every protocol that sends lost packets again must recognise those that had arrived.";
}

faultlab_scenario::counters! {
    /// Spikes that a router dropped because its queue was full
    DROPPED = "dropped_spikes";
    /// Spikes that a free-running core dropped because their step had passed
    LATE = "late_spikes";
    /// Spikes that a free-running core dropped because it was too far behind to store them
    EARLY = "early_spikes";
    /// Requests for missing spikes
    RETRIES = "retries";
}

/// The pattern.
pub struct Spiking;

impl Pattern for Spiking {
    type Protocol = Msg;
    type Config = Config;
    type Load = NoSettings;

    const NAME: &'static str = "spiking";
    const SUMMARY: &'static str = "a spiking neural network on many cores, compared spike by spike with one core";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str =
        "In messages, cores count from 0. An interval is as many steps as the synaptic delay has.";
    const ROLES: &'static [&'static str] = &["core", "router"];
    const WORKS: bool = true;
    const SELF_CHECKS: &'static [&'static str] = &["refractory-times-hold"];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("wrong spikes", "Network", "wrong"),
        Headline::remark("steps", "Network", "steps"),
        Headline::counter("dropped", "dropped_spikes"),
        Headline::counter("late", "late_spikes"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["retry"];

    /// One hop between chips on a board.
    fn latency() -> Latency {
        SpanRange::new(Span::from_micros(1), Span::from_micros(3)).into()
    }

    fn problems(config: &Config, _: &NoSettings) -> Vec<SettingProblem> {
        let out_of_range = config.problems();
        if out_of_range.is_empty() { config.contradictions() } else { out_of_range }
    }

    fn cluster(config: &Config, _: &NoSettings) -> Cluster<Msg> {
        let layout = Layout::new(config);
        let mut cluster = Cluster::new();
        for core in 0..config.cores() {
            cluster.server(format!("core-{}", core + 1), processor::Core::new(config, &layout, core));
        }
        for chip in 0..layout.routers() {
            let routes = (0..config.cores()).map(|source| layout.route(chip, source)).collect();
            cluster.server(format!("router-{}", chip + 1), router::Router::new(config, routes));
        }
        cluster
    }

    fn load(_: &Config, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(workload::Nothing), workload::Pace::Closed { think: Span::from_secs(1).into() })
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.retry, drift: Share::from_ppm(300_000), any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        // No step has more work than one core with all neurons, of which all have fired.
        let work = config.neuron_time.times(config.neurons.into()) + config.synapse_time.times(config.synapses());
        vec![
            Box::new(properties::Spikes::new(config)),
            Box::new(Backlog::new(config.tick() + work + config.retry, properties::slowest)),
        ]
    }

    fn drawing(config: &Config, _: &NoSettings, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Story::new(config).beside(picture::Raster::new(config)))
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        studies::MODELS
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
