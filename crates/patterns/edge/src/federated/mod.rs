#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], [`client`], [`server`], [`masks`].

mod bugs;
mod client;
mod config;
mod learning;
mod masks;
mod message;
mod narrator;
mod picture;
mod properties;
mod server;
mod studies;
pub mod testing;
mod tradeoffs;

pub use bugs::Bug;
pub use config::{Config, Load};

use faultlab_check::Monitor;
use faultlab_core::engine::network::pipe::Bandwidth;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::kit::remarked;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Headline, Measure, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use learning::{Data, Score, Softmax, Task};
use message::{Checkpoint, Msg, SERVER};

faultlab_scenario::counters! {
    /// New models
    MODELS = "models";
    /// Rounds without enough updates, rows or shares for a new model
    DISCARDED_ROUNDS = "discarded_rounds";
    /// Updates that went into a model
    USED_UPDATES = "used_updates";
    /// Updates that arrived too late, or again
    LATE_UPDATES = "late_updates";
    /// With a buffer: the sum of the staleness of all buffered updates
    STALENESS = "staleness";
}

const MILLISECOND: Span = Span::from_millis(1);

const MEASURES: &[Measure] = &[
    Measure::share("accuracy", "The share of the test rows that the last model gets right", |stats| {
        (remarked(stats, "Model", "right")? * 1_000_000).checked_div(remarked(stats, "Model", "tested")?)
    }),
    Measure::share("worst_recall", "The same for the rows of its worst class", |stats| {
        Some(remarked(stats, "Model", "worst_recall_percent")? * 10_000)
    }),
];

/// Clients times the weights of a model. A run holds about three copies for each client, which then take 700 MB.
const MAX_WEIGHTS_OF_ALL: usize = 25_000_000;

/// What all nodes of a run agree on beforehand. Each client uses only its own rows of the task.
struct Federation {
    config: Config,
    task: Box<dyn Task>,
}

impl Federation {
    fn of(config: &Config, load: &Load) -> Fixed<Self> {
        let data = Data::of(load).expect("the data is checked before a run is built");
        Fixed::new(Self { config: config.clone(), task: Box::new(Softmax::new(data, config.clients, load)) })
    }

    fn clients(&self) -> impl Iterator<Item = NodeId> {
        (1..=self.task.clients() as u32).map(NodeId)
    }

    fn per_round(&self) -> usize {
        self.config.per_round.map_or(self.task.clients(), |count| count as usize)
    }

    /// The size of a model or an update on the wire.
    fn bytes(&self) -> u32 {
        self.config.model_size.map_or(4 * self.task.weights() as u32, |size| size.count() as u32)
    }

    fn is_finished(&self, checkpoint: &Checkpoint) -> bool {
        checkpoint.version >= self.config.rounds
    }

    fn untrained(&self) -> Score {
        self.task.evaluate(&vec![0.0; self.task.weights()])
    }
}

fn cluster(federation: &Fixed<Federation>) -> Cluster<Msg> {
    let mut cluster = Cluster::new();
    match federation.config.buffer {
        None => cluster.server("server", server::Rounds::new(federation)),
        Some(_) => cluster.server("server", server::Buffered::new(federation)),
    };
    // To the simulator these clients are servers: faults target them, and no workload asks them.
    for number in 0..federation.task.clients() {
        cluster.server(format!("c{}", number + 1), client::Client::new(federation, number));
    }
    if let Some(rate) = federation.config.server_bandwidth {
        cluster.limit_bandwidth(SERVER, Bandwidth { rate, queue: None });
    }
    cluster.keep_last_exchange();
    cluster
}

/// How many clients there are, or what is wrong with the data.
fn count_clients(config: &Config, load: &Load) -> Result<u32, SettingProblem> {
    let default = Load::default();
    let Some(text) = &load.data else {
        let columns = [
            ("label", load.label != default.label),
            ("client", load.client.is_some()),
            ("ignore", !load.ignore.is_empty()),
            ("scale", load.scale != default.scale),
        ];
        return match columns.into_iter().find(|(_, is_set)| *is_set) {
            Some((key, _)) => {
                Err(SettingProblem::workload(key, format!("`{key}` is about a CSV file"), "name one in `data`"))
            }
            None => Ok(config.clients),
        };
    };
    // The loader has put the text of a file in place of its name.
    if !text.contains(['\n', '\r']) {
        let help = "save the table as CSV, under a name that ends in .csv";
        return Err(SettingProblem::workload("data", "`data` is not the name of a CSV file", help));
    }
    let data = Data::of(load).map_err(|error| {
        SettingProblem::workload("data", format!("line {} of the CSV: {}", error.line, error.cause), error.cure)
    })?;
    let clients = data.clients().unwrap_or(config.clients as usize);
    let weights = data.weights();
    if clients * weights > MAX_WEIGHTS_OF_ALL {
        let cause = format!("{clients} clients with a model of {weights} weights each need too much memory");
        let cure = format!("have at most {} clients, or fewer columns", MAX_WEIGHTS_OF_ALL / weights);
        return Err(SettingProblem::workload("data", cause, cure));
    }
    Ok(clients as u32)
}

/// The pattern.
pub struct Federated;

impl Pattern for Federated {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "federated";
    const SUMMARY: &'static str = "federated learning with slow, vanishing and lying clients";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str =
        "r7 is the job of round 7. r7.31 is the 31st job of an asynchronous server, with the model of round 7.";
    const ROLES: &'static [&'static str] = &["server", "training", "idle"];
    const AIMS: &'static [&'static str] = &["server", "training"];
    const WORKS: bool = true;
    const CLOCKS_STEP: bool = true;
    const STAY_DOWN: &'static [&'static str] = &["training"];
    const SELF_CHECKS: &'static [&'static str] = &["late-clients-catch-up"];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("time to target", "Target", "ms").in_units_of(MILLISECOND),
        Headline::remark("right", "Model", "right").out_of("tested"),
        Headline::counter("models", "models"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["deadline", "retry"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let ranges: Vec<_> = config.problems().into_iter().chain(load.problems()).collect();
        if !ranges.is_empty() {
            return ranges;
        }
        if load.data.is_none() && load.test_every > load.rows {
            return vec![SettingProblem::workload(
                "test_every",
                "no row is left for the test",
                "choose at most `rows`",
            )];
        }
        count_clients(config, load).map_or_else(|problem| vec![problem], |clients| config.conflicts(clients))
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        cluster(&Federation::of(config, load))
    }

    fn load(_: &Config, _: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(workload::Nothing), workload::Pace::Closed { think: Span::from_secs(1).into() })
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
        if class < Class::Swarm {
            return;
        }
        // A draw that contradicts itself would be dropped whole.
        if config.secure != config::Secure::Off {
            config.rule = config::Rule::Mean;
            config.buffer = None;
        }
        config.goal = config
            .goal
            .filter(|goal| config.buffer.is_none() && config.per_round.is_none_or(|selected| *goal <= selected));
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.retry.min(config.deadline), drift: Share::from_ppm(500_000), any_write_lost: true }
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let federation = Federation::of(config, load);
        vec![
            Box::new(properties::Aggregation::new(&federation)),
            Box::new(properties::Learning::new(&federation)),
            Box::new(properties::Privacy::new(config.min_updates)),
            Box::new(properties::Progress::new(&federation)),
        ]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(&["no-client-is-unmasked"], config.secure == config::Secure::Shares, "`secure` is not \"shares\"");
        run.need(&["no-client-is-unmasked"], run.has_delivered("reveal"), "no share reached the server");
        let has_ended = run.has_counted("models") || run.has_counted("discarded_rounds");
        run.need(&["rounds-end-when-healthy"], has_ended, "no round ended");
        run.need(&["liars-are-outvoted"], config.liars > 0, "there are no liars");
        run.need(
            &["model-is-the-aggregate", "liars-are-outvoted", "model-does-not-diverge"],
            run.has_counted("models"),
            "no model was trained",
        );
        run.need_sound_disks_except(&[]);
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config, &Load::default(), config.clients)
    }

    fn tradeoffs_under(config: &Config, load: &Load) -> Vec<Tradeoff> {
        // Counting reads the whole table, and the number matters only against liars.
        let clients = if config.liars > 0 { count_clients(config, load).ok() } else { None };
        tradeoffs::of(config, load, clients.unwrap_or(config.clients))
    }

    fn drawing(config: &Config, load: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        let federation = Federation::of(config, load);
        Some(narrator::Story::new(&federation).beside(picture::Painter::new(&federation)))
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        studies::ALL
    }

    fn measures() -> &'static [Measure] {
        MEASURES
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
