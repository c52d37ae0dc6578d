#![doc = include_str!("README.md")]
//!
//! ```text
//! World ─▶ Remote (actor) ─▶ Session ─┬─▶ ptrace: the program   (the first world of a run)
//!                                     └─▶ Tape: what it wrote   (every later one)
//! ```
//!
//! Reading order: `application` and `machines` (what each node runs), `message`, `node/` (programs, their connections and their tape),
//! `workload/` (clients), `services` (those of Maelstrom), `wire/` (HTTP, RESP and PostgreSQL), `client/` (built-in drivers),
//! `properties/`, `store/` (the built-in test of a replicated store), `story/` (the explanation), `scenario/`.

mod application;
mod client;
mod command;
mod consent;
mod disk;
mod machines;
mod message;
mod node;
mod properties;
mod scenario;
mod segment;
mod services;
mod settings;
mod store;
mod story;
mod wire;
mod workload;

pub use consent::require_consent;
pub use faultlab_ptrace::init;
pub use node::{Cause, Stop};
pub use scenario::Process;
pub use scenario::{Scenario, commands};
pub use workload::Kind;

use faultlab_check::Monitor;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::workload::{Pace, Workload};
use faultlab_core::sim::{Cluster, World};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::{AnyPattern, Group};
use faultlab_scenario::{Counter, Headline, Measure, Narrator, Observer, Pattern, SettingProblem, Tolerance};
use machines::Machines;
use message::{Directory, Msg};
use settings::{Config, Load};
use workload::{Client, Generator, Op};

/// The group, for a catalogue that may start programs. It is not among `faultlab::patterns::ALL`.
pub static GROUP: Group = Group::new("programs", "your own code, in any language", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 1] = [&Process];

faultlab_scenario::counters! {
    /// Messages between servers, and to and from services
    SERVER_MESSAGES = "server_messages";
    /// Requests that a client gave up
    TIMEOUTS = "timeouts";
    /// Answers to a request that was answered already, or never made
    STRAY_ANSWERS = "stray_answers";
}

/// The part of [`Process`] that is a pattern like any other. Its nodes do nothing until a [`Scenario`] gives them a session.
struct Nodes;

impl Pattern for Nodes {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "process";
    const SUMMARY: &'static str = "your own programs and real servers, in simulated time";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = machines::ROLES;
    const AIMS: &'static [&'static str] = &[];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("messages", SERVER_MESSAGES.name),
        Headline::remark("spread", "Cost", "spread_max_ns").in_units_of(Span::from_nanos(1)),
    ];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        [settings::problems(config, load), application::mistakes(config, load), client::mistakes(config, load)].concat()
    }

    /// What a real program must survive is up to the file system, so no kind of power failure excuses it.
    fn tolerance(_: &Config) -> Tolerance {
        Tolerance { patience: Span::from_millis(100), drift: Share::from_ppm(500_000), any_write_lost: true }
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let directory = Directory::of(config, load);
        let machines = Machines::of(config, directory);
        let seat = node::Seat::default();
        let remote = |node| node::Remote::new(node, machines.get(node).job, config, load, seat.clone());
        let mut cluster = Cluster::new();
        for server in directory.servers() {
            cluster.server(&machines.get(server).name, remote(server));
        }
        for (name, service) in services::NAMES.into_iter().zip(services::all()).filter(|_| !config.is_application()) {
            cluster.bystander(name, service);
        }
        let mut drivers = directory.drivers();
        for (client, server) in directory.clients().zip(directory.servers().cycle()) {
            cluster.client(directory.name(client), Client::new(server, drivers.next(), load, seat.clone()));
        }
        for driver in directory.drivers() {
            cluster.bystander(&machines.get(driver).name, remote(driver));
        }
        cluster
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn Workload<Msg>>, Pace) {
        (Box::new(Generator::new(load)), load.closed_pace(config))
    }

    fn load_until(load: &Load) -> Option<Span> {
        load.until
    }

    fn read_op(text: &str) -> Result<Op, String> {
        text.parse()
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        properties::monitors(config, load)
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        store::Story::new(config.store()?).map(Narrator::alone)
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }

    fn measures() -> &'static [Measure] {
        properties::MEASURES
    }
}
