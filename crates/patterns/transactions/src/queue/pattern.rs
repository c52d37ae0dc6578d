//! The pattern as scenario files see it.

use super::broker::Broker;
use super::message::{Job, Kind, MessageId, Msg};
use super::narrator::Deliveries;
use super::properties::{IN_ORDER, MOVES, NO_LOSS, Progress, Promises};
use super::waits::Waits;
use super::worker::Worker;
use super::{Bug, COUNTERS, Config, Load, Order};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::workload::{Pace, Workload};
use faultlab_core::sim::{Cluster, World};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::kit::client::{Client, Policy};
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, Narrator, Observer, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
    read_debug,
};

struct Jobs(Load);

impl Workload<Msg> for Jobs {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Job> {
        let key = 1 + rng.below(u64::from(self.0.keys)) as u32;
        let kind = match (rng.happens(self.0.poison), rng.happens(self.0.flaky)) {
            (true, _) => Kind::Poison,
            (false, true) => Kind::Flaky,
            (false, false) => Kind::Good,
        };
        Some(Job { key, kind })
    }

    fn outcome(&self, stored: &Option<MessageId>) -> Outcome {
        if stored.is_some() { Outcome::Ok } else { Outcome::Unknown }
    }
}

/// The pattern.
#[derive(Clone, Copy, Debug)]
pub struct Queue;

impl Pattern for Queue {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "queue";
    const SUMMARY: &'static str = "a work queue: acknowledgements, retries, order within a key, and dead letters";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`m7` is the seventh message that the broker has stored.";
    const ROLES: &'static [&'static str] = &["broker", "worker"];
    const CLIENTS_FAIL: bool = true;
    const WORKS: bool = true;
    const HEADLINES: &'static [Headline] = &[
        Headline::gauge("backlog at end", "backlog"),
        Headline::remark("backlog age", "Jobs", "age_ns").in_units_of(Span::from_nanos(1)),
        Headline::remark("duplicates", "Jobs", "duplicates"),
        Headline::counter("dead letters", "dead_letters"),
        Headline::counter("processed", "processed"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["visibility_timeout", "extend_every", "request_timeout"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let broker = cluster.server("broker", Broker::new(config));
        for number in 1..=config.workers {
            cluster.server(format!("w{number}"), Worker::new(config));
        }
        for number in 1..=load.clients {
            let policy = Policy::every(config.request_timeout).queue(usize::MAX);
            cluster.client(format!("c{number}"), Client::new([broker], policy));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn Workload<Msg>>, Pace) {
        (Box::new(Jobs(load.clone())), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Job, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        let patience = config.visibility_timeout.min(config.request_timeout);
        Tolerance { patience, drift: Share::from_ppm(500_000), any_write_lost: false }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        vec![
            Tradeoff::when(config.order == Order::None, &["order"])
                .gives_up(&[IN_ORDER.name], "later messages overtake one that is slow or waits for its retry")
                .cure("order = \"per-key\""),
            Tradeoff::when(!config.dead_letter_queue, &["dead_letter_queue"])
                .gives_up(&[MOVES.name], "a message that always fails is retried for ever")
                .cure("dead_letter_queue = true"),
        ]
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(Promises::default()), Box::new(Progress::new(config)), Box::new(Waits::default())]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.clients_are_serial();
        run.need_operations_except(&[]);
        run.need(&[NO_LOSS.name, MOVES.name], run.has_delivered("deliver"), "no message was delivered");
        run.need(&[IN_ORDER.name], run.stats.note("processed") > 1, "fewer than two messages were processed");
        run.need_all_servers(&[MOVES.name]);
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        &[Gauge {
            name: "backlog",
            about: "messages in the queue, those in flight included",
            read: |world, node| world.actor::<Broker>(node).map(|_| world.confirmed(node).queue.len() as u64),
        }]
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Deliveries::default().alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
