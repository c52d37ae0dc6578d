//! Client drift, the wait for stragglers and staleness, each beside its formula.

use super::config::Split;
use super::learning::{Data, Score, Softmax, Task};
use super::message::{Msg, SERVER};
use super::{Config, Federation, Load, STALENESS, cluster};
use crate::measured;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Latency;
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(super) const ALL: &[Model] = &[CENTRAL, DRIFT, STRAGGLERS, BUFFER];

const SECOND: Span = Span::from_secs(1);
/// Longer than any run.
const NEVER: Span = Span::from_secs(100_000_000);

/// A model of one weight. Each client's loss is a parabola with this curvature and this minimum.
struct Parabolas(Vec<(f64, f64)>);

impl Task for Parabolas {
    fn clients(&self) -> usize {
        self.0.len()
    }

    fn weights(&self) -> usize {
        1
    }

    fn rows(&self, _: usize) -> u32 {
        1
    }

    fn gradient(&self, client: usize, model: &[f64]) -> Vec<f64> {
        let (curvature, minimum) = self.0[client];
        vec![curvature * (model[0] - minimum)]
    }

    fn evaluate(&self, model: &[f64]) -> Score {
        let loss = |(curvature, minimum): &(f64, f64)| curvature * (model[0] - minimum) * (model[0] - minimum) / 2.0;
        Score { loss: self.0.iter().map(loss).sum::<f64>() / self.0.len() as f64, ..Score::default() }
    }
}

/// A world in which only training takes time.
fn world(config: Config, task: impl Task + 'static, seed: u64) -> World<Msg> {
    let config = Config { deadline: NEVER, retry: NEVER, ..config };
    let mut setup = Setup::new(cluster(&Fixed::new(Federation { config, task: Box::new(task) })), seed, NEVER / 2);
    setup.sync = Span::ZERO.into();
    setup.network.latency = Span::ZERO.into();
    World::new(setup)
}

fn train(world: &mut World<Msg>, models: u32) {
    world.run_until(|world| world.node(SERVER).disk().version >= models);
}

/// So many clients whose training takes an exponential time.
fn exponential(config: Config, clients: u32, seed: u64) -> World<Msg> {
    let config =
        Config { compute: Latency::exponential(SECOND), rounds: u32::MAX, local_steps: 1, min_updates: 1, ..config };
    world(config, Parabolas(vec![(0.0, 0.0); clients as usize]), seed)
}

const CENTRAL: Model = Model::new(
    "federated-central",
    "The test loss of FedAvg with one local step, beside gradient descent on all rows in one place",
    |values| {
        let central = softmax(1);
        let mut model = vec![0.0; central.weights()];
        for _ in 0..values.count("rounds") {
            let gradient = central.gradient(0, &model);
            for (weight, gradient) in model.iter_mut().zip(gradient) {
                *weight -= values.float("rate") * gradient;
            }
        }
        let case = format!("{} clients, split by label", values.count("clients"));
        vec![exactly(case, central.evaluate(&model).loss)]
    },
    |values, _, seed| {
        let (clients, rounds) = (values.count("clients"), values.count("rounds"));
        let config = Config { rounds, local_steps: 1, learning_rate: values.float("rate").into(), ..Config::default() };
        let mut world = world(config, softmax(clients), seed);
        train(&mut world, rounds);
        vec![measured(softmax(1).evaluate(&world.node(SERVER).disk().model).loss)]
    },
)
.with_source(
    "The mean of the clients' gradients, weighted by their rows, is the gradient of all rows. So the split makes no difference",
    "The drawn clusters; every client answers in every round",
)
.with_parameters(&[
    Parameter::count("clients", "How many clients there are", 10, 2, 200),
    Parameter::count("rounds", "How many rounds there are", 20, 1, 2_000),
    Parameter::number("rate", "The learning rate", 500, 1, 2_000),
]);

fn softmax(clients: u32) -> Softmax {
    let load = Load { split: Split::Label, ..Load::default() };
    Softmax::new(Data::of(&load).expect("clusters need no file"), clients, &load)
}

/// A number that involves no chance, and so must agree to its sixth decimal.
fn exactly(case: String, value: f64) -> Prediction {
    let rounded = libm::round(value * 1e6) / 1e6;
    let prediction = Prediction::new(case, Measurement::Count).mean(rounded, 1.5e-6 / value, By::Formula);
    prediction.with_remark(format!("They must agree on {value:.6}"))
}

const DRIFT: Model = Model::new(
    "federated-drift",
    "Where FedAvg ends if two clients disagree and take several local steps",
    |values| {
        let case = |steps: u32| {
            // In a round, each client covers this part of the way to its own minimum.
            let pull = |curvature: f64| 1.0 - libm::pow(1.0 - values.float("rate") * curvature, steps.into());
            let second = pull(values.float("curvature"));
            exactly(format!("local steps: {steps}"), second / (pull(1.0) + second))
        };
        local_steps(values).map(case).into()
    },
    |values, case, seed| {
        let rate = values.float("rate");
        // The distance to the end shrinks by at least half the rate in each round.
        let rounds = (40.0 / rate) as u32;
        let config = Config { rounds, local_steps: local_steps(values)[case], learning_rate: rate.into(), ..Config::default() };
        let mut world = world(config, Parabolas(vec![(1.0, 0.0), (values.float("curvature"), 1.0)]), seed);
        train(&mut world, rounds);
        vec![measured(world.node(SERVER).disk().model[0])]
    },
)
.with_source(
    "The losses are w²/2 and c (w - 1)²/2, and their sum is least at c / (1 + c). With K steps at rate r, FedAvg ends at \
     b / (a + b), where a = 1 - (1 - r)^K and b = 1 - (1 - rc)^K",
    "Both clients answer in every round, and have equal weights",
)
.with_parameters(&[
    Parameter::count("steps", "The local steps of the second case; the third has four times as many", 5, 1, 250),
    Parameter::number("rate", "The learning rate", 100, 1, 1_000),
    Parameter::number("curvature", "The curvature c of the second loss", 4_000, 100, 100_000),
])
.with_problem(|values| {
    (values.float("rate") * values.float("curvature") >= 1.9)
        .then(|| ("the second client's steps overshoot its minimum".into(), "keep rate × curvature below 1.9".into()))
});

fn local_steps(values: &Values) -> [u32; 3] {
    [1, values.count("steps"), 4 * values.count("steps")]
}

const STRAGGLERS: Model = Model::new(
    "federated-stragglers",
    "How long a round takes, without and with over-selection",
    |values| {
        let goal = values.count("goal");
        let harmonic = |n: u32| (1..=n).map(|k| 1.0 / f64::from(k)).sum::<f64>();
        let case = |selected: u32| {
            let millis = 1e3 * (harmonic(selected) - harmonic(selected - goal));
            Prediction::new(format!("{goal} of {selected} clients"), Measurement::Length).mean(
                millis,
                0.02,
                By::Formula,
            )
        };
        vec![case(goal), case(goal + values.count("spare"))]
    },
    |values, case, seed| {
        const ROUNDS: u32 = 500;
        let goal = values.count("goal");
        let selected = goal + [0, values.count("spare")][case];
        let mut world = exponential(Config { goal: Some(goal), ..Config::default() }, selected, seed);
        train(&mut world, ROUNDS);
        vec![world.now().since(Time::ZERO) / ROUNDS.into()]
    },
)
.with_source(
    "The k-th fastest of n exponential times has the mean H(n) - H(n - k), where H(n) = 1 + 1/2 + ... + 1/n",
    "Training takes 1 s on average, and messages take no time",
)
.with_parameters(&[
    Parameter::count("goal", "How many updates a round needs", 10, 1, 200),
    Parameter::count("spare", "How many more clients are selected", 3, 1, 200),
])
.with_trials(10);

const BUFFER: Model = Model::new(
    "federated-staleness",
    "How many models old an update is in asynchronous training",
    |values| {
        let (busy, buffer) = (values.float("busy"), values.float("buffer"));
        let case = format!("{busy} busy clients, buffer {buffer}");
        vec![Prediction::new(case, Measurement::Count).mean((busy - 1.0) / buffer, 0.02, By::Formula)]
    },
    |values, _, seed| {
        let (busy, buffer) = (values.count("busy"), values.count("buffer"));
        let mut world = exponential(Config { buffer: Some(buffer), max_staleness: u32::MAX, ..Config::default() }, busy, seed);
        // The first updates are fresher than later ones, so they are left out.
        let models = (20 * busy).div_ceil(buffer);
        train(&mut world, models);
        let before = world.stats().note(STALENESS.name);
        train(&mut world, 6 * models);
        vec![ratio(world.stats().note(STALENESS.name) - before, u64::from(5 * models * buffer))]
    },
)
.with_source(
    "While one of C clients trains, the others deliver C - 1 updates on average. With a buffer of K these make (C - 1) / K models",
    "Training takes an exponential time, and no update is discarded",
)
.with_parameters(&[
    Parameter::count("busy", "How many clients train at a time", 20, 2, 300),
    Parameter::count("buffer", "How many updates make a model", 5, 1, 100),
])
.with_trials(5);
