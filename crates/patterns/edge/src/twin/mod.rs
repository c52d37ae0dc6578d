#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], [`site`], [`gateway`], [`mqtt`], [`broker`], [`shadow`], [`kalman`].

mod broker;
mod bugs;
mod config;
mod gateway;
mod kalman;
mod message;
mod mqtt;
mod narrator;
mod picture;
mod properties;
mod shadow;
mod site;
mod studies;
pub mod testing;
mod tradeoffs;

pub use bugs::Bug;
pub use config::{Config, Load};

use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
    read_debug,
};
use message::{Answer, GATEWAY, Msg, Op};

faultlab_scenario::counters! {
    /// Readings that reached the gateway
    READINGS = "readings";
    /// Readings that the broker acknowledged
    ACKNOWLEDGED = "acknowledged";
    /// Readings that reached the twin, repeats included
    DELIVERED = "delivered";
    /// Readings that the gateway dropped: its buffer was full, or with QoS 0 it was offline
    DROPPED_AT_GATEWAY = "dropped_at_gateway";
    /// Readings that the broker dropped: its queue was full, or with QoS 0 the twin was offline
    DROPPED_AT_BROKER = "dropped_at_broker";
    /// Times that a client lost its connection to the broker
    DISCONNECTS = "disconnects";
    /// Desired values that a change by hand cancelled
    CONFLICTS = "conflicts";
    /// Desired values that the twin refused after trying them on its model
    UNSAFE_COMMANDS = "unsafe_commands";
}

const MILLISECOND: Span = Span::from_millis(1);

const GAUGES: &[Gauge<Msg>] = &[Gauge {
    name: "waiting",
    about: "readings that are queued or in flight",
    read: |world, node| match node {
        GATEWAY => Some(world.node(node).disk().store.waiting()),
        _ => world.actor::<broker::Broker>(node).map(|broker| broker.store().waiting()),
    },
}];

/// The user chooses setpoints from 16 to 24 degrees.
struct Changes {
    devices: u32,
    load: Load,
}

impl workload::Workload<Msg> for Changes {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Op> {
        let device = 1 + rng.below(self.devices.into()) as u32;
        let setpoint = 16 + rng.below(9) as i32;
        Some(match (rng.happens(self.load.deletes), rng.happens(self.load.by_hand)) {
            (true, _) => Op::Delete(device),
            (false, true) => Op::Turn(device, setpoint),
            (false, false) => Op::Desire(device, setpoint),
        })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Done => Outcome::Ok,
            Answer::Unsafe => Outcome::Failed,
            Answer::Unknown => Outcome::Unknown,
        }
    }
}

/// The pattern.
pub struct Twin;

impl Pattern for Twin {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "twin";
    const SUMMARY: &'static str = "a digital twin: device shadows, MQTT, an edge buffer and a Kalman filter";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "A reading is named (device, step). Desire(1, 22) asks for 22 degrees at d1 in the app, \
        and Turn(1, 22) sets them by hand.";
    const ROLES: &'static [&'static str] = &["shadow", "broker", "gateway", "device", "offline"];
    const AIMS: &'static [&'static str] = &["shadow", "broker", "gateway"];
    const CLOCKS_STEP: bool = true;
    const SELF_CHECKS: &'static [&'static str] = &["buffers-drain-when-healthy"];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("overridden", "Setpoints", "overridden"),
        Headline::remark("lost readings", "Readings", "lost").out_of("all"),
        Headline::remark("mean age", "Twin", "mean_age_ms").in_units_of(MILLISECOND),
        Headline::remark("RMS error", "Twin", "error_thousandths").in_thousandths(),
        Headline::remark("max age", "Twin", "max_age_ms").in_units_of(MILLISECOND),
    ];
    const TIMEOUTS: &'static [&'static str] = &["keep_alive", "retransmit", "reconnect", "poll", "timeout"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(config.too_short()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, _: &Load) -> Cluster<Msg> {
        let config = Fixed::new(config.clone());
        let mut cluster = Cluster::new();
        cluster.server("shadow", shadow::Shadow::new(&config));
        cluster.server("broker", broker::Broker::new(&config));
        cluster.server("gateway", gateway::Gateway::new(&config));
        for device in 1..=config.devices {
            cluster.server(format!("d{device}"), site::Device::new(&config, device));
        }
        cluster.client("app", site::App::new(&config));
        cluster.environment("plant", site::Plant::new(&config));
        cluster
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Changes { devices: config.devices, load: load.clone() }), load.pace.build())
    }

    fn load_until(load: &Load) -> Option<Span> {
        load.until
    }

    fn read_op(text: &str) -> Result<Op, String> {
        read_debug(text)
    }

    fn check_op(config: &Config, op: &Op) -> Result<(), String> {
        match *op {
            Op::Desire(device, _) | Op::Turn(device, _) | Op::Delete(device)
                if !(1..=config.devices).contains(&device) =>
            {
                Err(format!("there is no d{device}"))
            }
            Op::Save if config.persistence != config::Persistence::Periodic => {
                Err("only a broker with persistence = \"periodic\" saves on request".into())
            }
            _ => Ok(()),
        }
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.retransmit, drift: Share::from_ppm(100_000), any_write_lost: false }
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![
            Box::new(properties::Readings::new(config.qos)),
            Box::new(properties::Setpoints::new(config.conditional)),
            Box::new(properties::Convergence::new(config)),
            Box::new(properties::Accuracy::new(config)),
        ]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(&["qos-2-delivers-at-most-once"], config.qos == 2, "`qos` is not 2");
        run.need(&["qos-2-delivers-at-most-once"], run.has_counted("delivered"), "no reading reached the twin");
        run.need_all_servers(&["devices-converge-when-healthy"]);
        run.need(
            &["acknowledged-readings-arrive"],
            config.qos > 0 && run.has_counted("acknowledged"),
            "no reading was acknowledged",
        );
        run.need_sound_disks_except(&[]);
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Story::new(config).beside(picture::Painter::new(config)))
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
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
