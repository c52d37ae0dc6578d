//! The settings, and what sweeps draw of them.

use super::Bug;
use faultlab_core::engine::{NodeId, Share, Span, SpanRange};
use faultlab_scenario::kit::Real;
use faultlab_scenario::{Latency, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const fn millis(min: u64, max: u64) -> SpanRange {
    SpanRange { min: Span::from_millis(min), max: Span::from_millis(max) }
}

const MILLISECOND: Span = Span::from_millis(1);
const MILLION: Real = Real::new(1e6);

faultlab_scenario::settings! {
    /// `[config]` of a twin scenario.
    pub struct Config in "config" {
        /// How many devices there are. Each measures and controls one temperature.
        devices: u32 = 2, from 1, to 200, sweep [1, 2, 3];
        /// The time between two steps of the plant. Devices sample it at every step. { mean = "1s" } gives Poisson samples.
        period: Latency = millis(200, 200).into();
        /// A device sends a reading after at least so many samples.
        report_every: u32 = 1, from 1, sweep [1, 3, 10];
        /// A device sends a reading only if it differs by at least this from the last one that it sent.
        dead_band: Real = Real::ZERO, from Real::ZERO, to MILLION;
        /// The `a` of the plant x' = a x + b setpoint + noise: how much of the temperature remains after a step.
        inertia: Real = Real::new(0.95), from Real::ZERO, to Real::ONE;
        /// The `b` of the plant. If a + b = 1, the temperature settles at the setpoint.
        gain: Real = Real::new(0.05), from Real::ZERO, to MILLION;
        /// The variance of the noise in a step of the plant.
        process_noise: Real = Real::new(0.02), from Real::ZERO, to MILLION;
        /// The distribution of the plant's noise: "normal", or "steps" of one size, up or down.
        noise: Noise = Noise::Normal;
        /// The variance of a sensor's error.
        sensor_noise: Real = Real::new(0.04), from Real::ZERO, to MILLION;
        /// The twin tries each command on its model, and refuses it if the temperature may exceed this.
        limit: Real = Real::new(30.0), from Real::new(-1e6), to MILLION;
        /// How many steps of the plant the twin looks ahead when it tries a command.
        horizon: u32 = 50, from 1;
        /// The quality of service of readings: 0 is at most once, 1 at least once, and 2 exactly once. Readings of QoS 0 are never queued.
        qos: u32 = 1, from 0, to 2, sweep [0, 1, 2, 2];
        /// How many readings may wait for their acknowledgement on a connection: Mosquitto's `max_inflight_messages`.
        in_flight: u32 = 20, from 1, to 500, sweep [1, 3, 20];
        /// How many readings the gateway keeps on its disk, besides those in flight.
        buffer: u32 = 1_000, from 1, to 1_000_000, sweep [2, 20, 1_000];
        /// Which buffered reading the gateway sends first: the "oldest" or the "newest".
        send: End = End::Oldest, sweep [End::Oldest, End::Newest];
        /// Which reading the gateway drops when its buffer is full: the "oldest" or the "newest".
        drop: End = End::Newest, sweep [End::Oldest, End::Newest];
        /// How many readings the broker queues for the twin: Mosquitto's `max_queued_messages`. It acknowledges and drops the rest.
        queue: u32 = 1_000, from 1, to 1_000_000, sweep [2, 20, 1_000];
        /// When the broker saves its sessions: "before-ack", "periodic" or "off". Mosquitto's default is "off".
        persistence: Persistence = Persistence::BeforeAck;
        /// How often a broker with periodic persistence saves: Mosquitto's `autosave_interval`.
        autosave: Span = Span::from_secs(1_800), from MILLISECOND;
        /// A connection is closed after one and a half times this without a message.
        keep_alive: Span = Span::from_secs(2), from Span::from_millis(20), sweep [200, 200, 200, 500].map(Span::from_millis);
        /// How long a connection waits for an acknowledgement before it sends again. This doubles up to four times as long.
        retransmit: Span = Span::from_millis(200), from Span::from_millis(4), sweep [20, 40].map(Span::from_millis);
        /// How long a client of the broker waits before each attempt to connect.
        reconnect: SpanRange = millis(500, 1_000), sweep [millis(20, 50), millis(200, 400)];
        /// How often the gateway polls the setpoints of its devices, and repeats unanswered requests to the shadow.
        poll: Span = Span::from_millis(250), from MILLISECOND, sweep [50, 50, 50, 100].map(Span::from_millis);
        /// How long the shadow service takes for a request of a device. Requests overtake each other within this range.
        processing: SpanRange = millis(1, 50), sweep [millis(1, 10), millis(1, 10), millis(1, 10), millis(1, 300)];
        /// Whether a desired value applies only if the setpoint was not changed by hand since the last report.
        conditional: bool = true;
        /// How long the app waits for an answer.
        timeout: Span = Span::from_secs(1), from MILLISECOND;
        /// A bug to plant: `faultlab explain twin` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a twin scenario.
    pub struct Load in "workload" {
        /// When the user changes a setpoint: { think = "1s..2s" } after the last change, or at a fixed { rate = "2/s" }.
        pace: Pace = Pace::closed(millis(500, 1_500)), sweep [millis(20, 200), millis(200, 600), millis(500, 1_500)].map(Pace::closed);
        /// The share of changes that are made by hand at the device, and not in the app.
        by_hand: Share = Share::from_ppm(200_000), sweep [0, 200_000, 500_000].map(Share::from_ppm);
        /// The share of operations that delete a shadow.
        deletes: Share = Share::NEVER, sweep [0, 200_000].map(Share::from_ppm);
        /// When the user stops. If left out, at the end of the run.
        #[serde(skip_serializing_if = "Option::is_none")]
        until: Option<Span> = None;
    }
}

/// The distribution of the plant's noise.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Noise {
    /// Gaussian.
    Normal,
    /// One standard deviation up or down.
    Steps,
}

/// An end of the gateway's buffer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum End {
    /// The reading that came first.
    Oldest,
    /// The reading that came last.
    Newest,
}

/// When the broker saves its sessions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Persistence {
    /// Never.
    Off,
    /// At every `autosave`, and on the operation `Save`.
    Periodic,
    /// Before it acknowledges a reading.
    BeforeAck,
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// The node of the plant. It follows the three servers, the devices and the app.
    pub fn plant(&self) -> NodeId {
        NodeId(self.devices + 4)
    }

    /// How often a connection checks its timeouts.
    pub(super) fn tick(&self) -> Span {
        (self.retransmit / 2).min(self.keep_alive / 8)
    }

    /// Lengths that would let a run stand still in time.
    pub(super) fn too_short(&self) -> impl Iterator<Item = SettingProblem> {
        let median_period = self.period.distribution().draw(u64::MAX / 2);
        let lengths = [("period", median_period), ("reconnect", self.reconnect.max)];
        lengths.into_iter().filter(|(_, length)| *length < MILLISECOND).map(|(name, length)| {
            SettingProblem::config(name, format!("`{name}` is {length}, which is less than 1ms"), "choose at least 1ms")
        })
    }
}
