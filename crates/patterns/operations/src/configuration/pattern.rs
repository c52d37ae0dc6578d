//! The pattern as scenario files use it: who is there, what operators do, what is watched.

use super::config::{Config, Follow};
use super::instance::Instance;
use super::message::{Answer, Change, Msg};
use super::narrator::Revisions;
use super::operator::Operator;
use super::properties::Watchman;
use super::release::Quality;
use super::server::Server;
use super::{Bug, COUNTERS, studies, vary};
use faultlab_check::{Deadline, Monitor, Service};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Share, Span, Text};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_core::text;
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::Model;
use faultlab_scenario::{
    Class, Counter, Gauge, Headline, MAX_CLIENTS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem,
    Tolerance, read_debug,
};
use std::sync::Arc;

faultlab_scenario::settings! {
    /// `[workload]` of a configuration scenario.
    pub struct Load in "workload" {
        /// How many operators change settings.
        clients: u32 = 1, to MAX_CLIENTS;
        /// When each of them does: { think = "10s..30s" } after each change.
        pace: Pace = Pace::closed(Span::from_secs(10)..=Span::from_secs(30));
        /// The share of changes whose values stop the instances that use them.
        harmful: Share = Share::NEVER;
        /// The share of changes whose values cannot be read.
        malformed: Share = Share::NEVER;
        /// The share of changes that are rollbacks.
        rollbacks: Share = Share::NEVER;
        /// The share of changes that restore the centre from a backup.
        restores: Share = Share::NEVER;
    }
}

/// What operators do, drawn by these shares.
struct Changes(Load);

impl workload::Workload<Msg> for Changes {
    fn next(&mut self, _: usize, _: u64, rng: &mut Stream) -> Option<Change> {
        let Load { harmful, malformed, rollbacks, restores, .. } = self.0;
        let changes = [
            (restores, Change::Restore),
            (rollbacks, Change::Rollback),
            (harmful, Change::Publish(Quality::Harmful)),
            (malformed, Change::Publish(Quality::Malformed)),
        ];
        let drawn = changes.into_iter().find(|(share, _)| rng.happens(*share));
        Some(drawn.map_or(Change::Publish(Quality::Good), |(_, change)| change))
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        answer.outcome()
    }
}

/// A configuration centre and the instances that it configures.
#[derive(Clone, Copy, Debug)]
pub struct Configuration;

const GAUGES: &[Gauge<Msg>] = &[
    Gauge {
        name: "revision",
        about: "the number of the revision that a node has or runs",
        read: |world, node| {
            let server = world.actor::<Server>(node).and_then(|server| server.book(world.node(node).disk()));
            let running = || world.actor::<Instance>(node).and_then(Instance::running).map(|running| running.version);
            Some(server.map(|book| book.latest().version).or_else(running)?.revision)
        },
    },
    Gauge {
        name: "out of service",
        about: "instances that their settings have stopped, or that have none",
        read: |world, node| world.actor::<Instance>(node).map(|instance| u64::from(!instance.serves())),
    },
];

/// The nodes of these settings: `s1`, `s2`, ... are servers, `app-1`, `app-2`, ... instances, and `c1`, `c2`, ... operators.
pub(crate) fn cluster(config: &Config, clients: u32) -> Cluster<Msg> {
    let config = Arc::new(config.clone());
    let mut cluster = Cluster::new();
    for number in 0..config.servers {
        cluster.server(format!("s{}", number + 1), Server::new(number, &config));
    }
    let asked = if config.chained { config.servers - 1 } else { 0 };
    let servers: Arc<[NodeId]> = (asked..config.servers).map(NodeId).collect();
    for number in 0..config.instances {
        cluster.server(format!("app-{}", number + 1), Instance::new(number, &servers, &config));
    }
    for number in 1..=clients {
        cluster.client(format!("c{number}"), Operator::new(&config));
    }
    cluster
}

impl Pattern for Configuration {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "configuration";
    const SUMMARY: &'static str =
        "settings for all instances of a service: revisions, notifications, rollouts in stages";
    const ESSAY: &'static str = include_str!("README.md");
    const NOTATION: &'static str = "`r7` is revision 7, and `h2.r7` the one of the second history, which begins when the centre is restored \
                                    from a backup. The settings of a revision are listed by the revisions that set them: `!` marks a value \
                                    that does harm, `?` one that cannot be read.";
    const ROLES: &'static [&'static str] = &["first", "copy", "instance"];
    const CLIENTS_FAIL: bool = true;
    const STAY_DOWN: &'static [&'static str] = &["copy", "instance"];
    const SELF_CHECKS: &'static [&'static str] = &[
        "withdrawals-have-a-cause",
        "settings-have-their-effect",
        "no-needless-messages",
        "prompt-when-healthy",
        "clients-give-up-in-time",
        "answers-belong-to-questions",
        "servers-answer-what-they-know",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("outages", "failures"),
        Headline::counter("blank starts", "starts_without_settings"),
        Headline::counter("polls", "questions"),
    ];
    const TIMEOUTS: &'static [&'static str] = &[
        "request_timeout",
        "copy_every",
        "poll_every",
        "wait",
        "ping_every",
        "pull_every",
        "stage_time",
        "check_every",
        "stalls_after",
    ];
    const DEPLOYMENT: &'static [&'static str] = &["servers", "instances"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        cluster(config, load.clients)
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Changes(load.clone())), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Change, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        vary::settings(config, class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, _: Class, rng: &mut Stream) {
        vary::load(load, rng);
    }

    /// A tenth more or less on every length of time covers clocks that differ by 5 %.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.request_timeout, drift: Share::from_ppm(50_000), any_write_lost: true }
    }

    /// Instances that do not run the revision that is meant for all.
    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let Some(book) = &world.node(super::message::FIRST).disk().book else { return Vec::new() };
        let newest = book.latest();
        let waits = |node: &NodeId| {
            let instance = world.actor::<Instance>(*node)?;
            let lags = instance.newest() < newest.version && newest.quality() != Quality::Malformed;
            lags.then(|| (*node, text!("waits for {}", newest.version)))
        };
        core.iter().filter_map(waits).collect()
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let answered = config.request_timeout.times(4);
        vec![
            Box::new(Watchman::new(config, load.clients)),
            Box::new(
                Service::new(answered, 10)
                    .answered_by(|answer| *answer != Answer::Unknown)
                    .promptly(config.request_timeout, 10),
            ),
            Box::new(Deadline::new(config.request_timeout.times(10))),
            Box::new(super::properties::lookahead(config)),
        ]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need(&["files-are-good"], config.file, "instances keep no file");
        run.need(
            &["stages-take-their-time", "rollouts-go-on", "stages-end-in-health"],
            !config.stages.is_empty(),
            "there are no `stages`",
        );
        let has_later_stage = config.all_instances().any(|instance| config.stage_of(instance) > 0);
        run.need(&["stages-take-their-time"], has_later_stage, "the first stage has all instances");
        run.need(&["stages-end-in-health"], config.check, "`check` is off");
        run.need_operations_except(&[
            "revisions-never-go-back",
            "revisions-are-whole",
            "settings-are-kept",
            "files-are-good",
            "changes-arrive",
        ]);
        let of_instances = ["revisions-never-go-back", "revisions-are-whole", "settings-are-kept", "files-are-good"];
        run.need(&of_instances, run.has_counted("applied"), "no instance got any settings");
        let has_ended = run.has_counted("stages") || run.has_counted("withdrawn");
        run.need(&["rollouts-go-on", "stages-end-in-health"], has_ended, "no stage passed or failed");
        run.need(&["answers-are-true"], run.stats.ok + run.stats.failed > 0, "no operator got an answer");
        run.need_healthy_period(&["changes-arrive", "rollbacks-hold", "rollouts-go-on"]);
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        GAUGES
    }

    fn is_summed(gauge: &str) -> bool {
        gauge == "out of service"
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        super::products::all()
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(Revisions::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn models() -> &'static [Model] {
        studies::ALL
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}

impl Follow {
    pub(crate) const ALL: [Self; 4] = [Self::Poll, Self::LongPoll, Self::Blocking, Self::Watch];
}
