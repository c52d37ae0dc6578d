//! Mosquitto's queue, the age of information and the twin's error, each beside a measurement or a formula.

use super::config::{Noise, Persistence};
use super::message::{BROKER, GATEWAY, Msg, Op, SHADOW, node_of};
use super::properties::Accuracy;
use super::{ACKNOWLEDGED, Config, DELIVERED, Load, READINGS, Twin};
use crate::measured;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::LinkSettings;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Share, Span, SpanRange};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::kit::Real;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};
use faultlab_scenario::{Latency, Pattern};

pub(super) const MODELS: &[Model] = &[BROKER_QUEUE, AGE_WITH_LOSS, AGE_IN_A_QUEUE, KALMAN, DEAD_BAND];

const SECOND: Span = Span::from_secs(1);
/// Longer than any run.
const NEVER: Span = Span::from_secs(100_000_000);

/// One device that measures a random walk. Nothing is polled or repeated.
fn quiet(period: Span) -> Config {
    Config {
        devices: 1,
        period: SpanRange::exactly(period).into(),
        inertia: Real::ONE,
        gain: Real::ZERO,
        qos: 0,
        keep_alive: NEVER,
        retransmit: NEVER,
        poll: NEVER,
        ..Config::default()
    }
}

/// Only the `link`, if there is one, takes time or loses messages.
fn world(
    config: &Config,
    link: Option<(NodeId, NodeId, Distribution, Share)>,
    seed: u64,
    duration: Span,
) -> World<Msg> {
    let mut setup = Setup::new(Twin::cluster(config, &Load::default()), seed, duration);
    setup.sync = Span::ZERO.into();
    setup.network.latency = Span::ZERO.into();
    setup.links.extend(
        link.map(|(from, to, latency, loss)| (from, to, LinkSettings { latency, loss, ..LinkSettings::default() })),
    );
    World::new(setup)
}

fn accuracy(config: &Config, world: &mut World<Msg>) -> Accuracy {
    let mut accuracy = Accuracy::new(config);
    while world.step().is_some() {
        accuracy.observe(world);
    }
    accuracy.age(world.now());
    accuracy
}

const BROKER_QUEUE: Model = Model::new(
    "twin-broker-queue",
    "How many acknowledged messages a broker delivers to a subscriber that was away",
    |values| {
        let (sent, queue, before) = (values.float("sent"), values.float("queue"), values.float("before_stop"));
        let is_measured = (sent, queue, before) == (1_500.0, 1_000.0, 500.0);
        let by = if is_measured { By::Print("Mosquitto 2.0.11") } else { By::Formula };
        let case = |name: String, count| Prediction::new(name, Measurement::Count).mean(count, 0.0, by);
        vec![
            case(format!("acknowledged of {sent}"), sent),
            case(format!("delivered of {sent}"), sent.min(queue)),
            case(format!("delivered of {before} after a kill"), 0.0),
            case(format!("delivered of {before} after a proper stop"), before.min(queue)),
        ]
    },
    broker_queue,
)
.with_source(
    "Mosquitto 2.0.11 acknowledged 1,500 messages of QoS 1 and delivered the first 1,000. With persistence, it delivered none of \
     500 after a kill, and all after a proper stop",
    "The subscriber has a persistent session. The broker stops before its first periodic save",
)
.with_parameters(&[
    Parameter::count("sent", "How many messages are published", 1_500, 1, 50_000),
    Parameter::count("queue", "How many the broker queues", 1_000, 1, 50_000),
    Parameter::count("before_stop", "How many are published before the broker stops", 500, 1, 50_000),
]);

fn broker_queue(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let period = Span::from_millis(10);
    let sent = values.count(if case < 2 { "sent" } else { "before_stop" });
    let config = Config { qos: 1, queue: values.count("queue"), persistence: Persistence::Periodic, ..quiet(period) };
    let mut world = world(&config, None, seed, NEVER);
    world.crash(SHADOW);
    world.run_until(|world| world.stats().note(ACKNOWLEDGED.name) >= sent.into());
    world.crash(node_of(1));
    if case == 3 {
        world.request(NodeId(config.plant().0 - 1), Op::Save);
    }
    world.run_for(SECOND);
    if case >= 2 {
        world.crash(BROKER);
        world.run_for(SECOND);
        world.restart(BROKER);
    }
    world.restart(SHADOW);
    world.run_for(SECOND.times(5));
    vec![ratio(world.stats().note(if case == 0 { ACKNOWLEDGED.name } else { DELIVERED.name }), 1)]
}

const AGE_WITH_LOSS: Model = Model::new(
    "twin-age-with-loss",
    "The mean age of the twin's newest reading, if periodic readings can be lost",
    |values| {
        let loss = values.float("loss");
        let age = values.float("delay") + values.float("period") * (1.0 + loss) / (2.0 * (1.0 - loss));
        let case = format!("a reading every {}, {} lost", values.length("period"), values.share("loss"));
        vec![Prediction::new(case, Measurement::Length).mean(age, 0.02, By::Formula)]
    },
    |values, _, seed| {
        let period = values.length("period");
        let config = quiet(period);
        let radio = (node_of(1), GATEWAY, values.length("delay").into(), values.share("loss"));
        vec![accuracy(&config, &mut world(&config, Some(radio), seed, period.times(5_000))).mean_age()]
    },
)
.with_source(
    "With period P, loss l and delay d, the gaps between arrivals are geometric. The mean age is d + P (1 + l) / (2 (1 - l))",
    "Readings are lost independently on the radio, and are not repeated",
)
.with_parameters(&[
    Parameter::length("period", "The time between two readings", SECOND.times(10), Span::from_millis(100), SECOND.times(600)),
    Parameter::percent("loss", "The share of readings that are lost", 20, 0, 90),
    Parameter::length("delay", "How long a reading travels", Span::from_millis(100), Span::ZERO, SECOND.times(10)),
])
.with_trials(10);

const AGE_IN_A_QUEUE: Model = Model::new(
    "twin-age-in-a-queue",
    "The mean age behind an uplink that sends one reading after the other",
    |values| {
        let busy = values.float("busy");
        let age = values.float("service") * (1.0 + 1.0 / busy + busy * busy / (1.0 - busy));
        let case = format!("the uplink is {} busy", values.share("busy"));
        let remark =
            "The age is least at 53.1%, with 3.484 service times. Both rarer and more frequent readings are older";
        vec![Prediction::new(case, Measurement::Length).mean(age, 0.02, By::Formula).with_remark(remark)]
    },
    |values, _, seed| {
        let service = values.length("service");
        let period = service.times(1_000_000) / values.parts("busy");
        let period_of_samples = Latency::exponential(period);
        let config = Config { period: period_of_samples, qos: 1, in_flight: 1, buffer: 1_000_000, ..quiet(period) };
        let uplink = (GATEWAY, BROKER, Distribution::memoryless(service), Share::NEVER);
        vec![accuracy(&config, &mut world(&config, Some(uplink), seed, period.times(10_000))).mean_age()]
    },
)
.with_source(
    "Behind an M/M/1 queue with utilisation r, the mean age is 1 + 1/r + r²/(1 - r) service times",
    "Poisson readings; QoS 1 with one message in flight, whose way to the broker takes an exponential time",
)
.with_parameters(&[
    Parameter::percent("busy", "The share of the time in which the uplink is busy", 53, 5, 90)
        .because("the queue needs too long to reach its mean"),
    Parameter::length(
        "service",
        "How long an upload takes on average",
        SECOND,
        Span::from_millis(10),
        SECOND.times(60),
    ),
])
.with_trials(10);

const KALMAN: Model = Model::new(
    "twin-kalman",
    "The mean squared error of a Kalman filter that follows a random walk",
    |values| {
        let (q, r) = (values.float("process"), values.float("sensor"));
        let steady = (libm::sqrt(q * q + 4.0 * q * r) - q) / 2.0;
        let lossy = mean_variance(q, r, values.share("loss"));
        vec![
            Prediction::new("no reading is lost", Measurement::Count).mean(steady, 0.02, By::Formula),
            Prediction::new(format!("{} are lost", values.share("loss")), Measurement::Count).mean(lossy, 0.02, By::Simulation),
        ]
    },
    |values, case, seed| {
        let (process_noise, sensor_noise) = (values.float("process").into(), values.float("sensor").into());
        let config = Config { process_noise, sensor_noise, ..quiet(SECOND) };
        let radio = (node_of(1), GATEWAY, Span::ZERO.into(), [Share::NEVER, values.share("loss")][case]);
        let mut world = world(&config, Some(radio), seed, SECOND.times(10_000));
        vec![measured(accuracy(&config, &mut world).mean_squared_error())]
    },
)
.with_source(
    "With process variance q and sensor variance r, the Riccati equation has the fixed point (sqrt(q² + 4qr) - q) / 2. With losses it is \
     iterated, and a lost reading skips the correction",
    "The error is the distance to the simulated plant, and not the variance that the filter claims",
)
.with_parameters(&[
    Parameter::number("process", "The variance of a step", 1_000, 10, 100_000),
    Parameter::number("sensor", "The variance of the sensor's error", 1_000, 10, 100_000),
    Parameter::percent("loss", "The share of readings that are lost", 30, 0, 90),
])
.with_trials(10);

/// The mean of the Riccati recursion with random losses.
fn mean_variance(q: f64, r: f64, loss: Share) -> f64 {
    const STEPS: u32 = 200_000;
    let mut rng = Stream::new(0, Domain::Plan, 0);
    let mut variance = r;
    let mut sum = 0.0;
    for _ in 0..STEPS {
        variance += q;
        if !rng.happens(loss) {
            variance = variance * r / (variance + r);
        }
        sum += variance;
    }
    sum / f64::from(STEPS)
}

const DEAD_BAND: Model = Model::new(
    "twin-dead-band",
    "Reporting by dead band, beside periodic reporting at the same rate",
    |values| {
        let steps = values.float("band") * values.float("band");
        let case = |name: &str, value| Prediction::new(name, Measurement::Count).mean(value, 0.03, By::Formula);
        vec![
            case("dead band: steps between readings", steps),
            case("dead band: squared error", (steps - 1.0) / 6.0),
            case("periodic: squared error", (steps - 1.0) / 2.0),
        ]
    },
    |values, case, seed| {
        let band = values.count("band");
        let steps = u64::from(band * band) * 500;
        let mut config = Config { noise: Noise::Steps, process_noise: Real::ONE, sensor_noise: Real::ZERO, ..quiet(SECOND) };
        match case {
            2 => config.report_every = band * band,
            _ => config.dead_band = f64::from(band).into(),
        }
        let mut world = world(&config, None, seed, SECOND.times(steps));
        let error = accuracy(&config, &mut world).mean_squared_error();
        vec![if case == 0 { ratio(steps, world.stats().note(READINGS.name)) } else { measured(error) }]
    },
)
.with_source(
    "A walk of ±1 leaves a band of ±D after D² steps on average, and its mean squared distance until then is (D² - 1) / 6. \
     With a reading every N steps it is (N - 1) / 2",
    "The sensor is exact, and no reading is lost",
)
.with_parameters(&[Parameter::count("band", "The dead band, in steps of the walk", 10, 2, 30)])
.with_trials(12);
