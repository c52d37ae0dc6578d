#![doc = include_str!("README.md")]
//!
//! # The code
//!
//! | module | what it contains |
//! |---|---|
//! | [`config`] | what a scenario file says, and what products do by default |
//! | [`topology`] | from names to nodes |
//! | [`message`] | what nodes send each other |
//! | [`context`] | what messages say about their trace |
//! | [`calls`] | the outbound side of a node; clients and instances hold the same |
//! | [`client`], [`instance`], [`controller`], [`activator`] | the kinds of nodes |
//! | [`healing`] | automation that repairs, and what it breaks |
//! | [`mesh`] | proxies that make the calls of services |
//! | [`properties`] | what must hold in every run |
//! | `observer` | numbers by service and by call, for the summary and the page |
//! | [`events`] | what nodes decide, for the properties |
//!
//! The policies themselves are in [`policy`](faultlab_policy).

mod activator;
pub mod calls;
mod client;
pub mod config;
pub mod context;
mod controller;
mod events;
pub mod testing;
/// What is settled before a run and never changes.
pub mod fixed {
    pub use faultlab_scenario::kit::Fixed;
}
mod gauges;
pub mod healing;
mod instance;
mod limiter;
pub mod mesh;
pub mod message;
mod observer;
mod properties;
mod show;
pub mod slab;
mod studies;
mod topology;
mod tradeoffs;
mod visits;

pub use topology::expanded;

use config::{Config, Load, bugs};
use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span, SpanRange};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_report::graph::CallGraph;
use faultlab_scenario::{
    AnyPattern, Class, Counter, Gauge, Group, Headline, Latency, Measure, Observer, Pattern, Premises, SettingProblem,
    Tolerance, Tradeoff, read_debug,
};
use message::{Msg, Visit};
use properties::{Nodes, OnCall, Traces};
use topology::Topology;

faultlab_scenario::counters! {
    /// Calls that clients and services made, retries not counted
    CALLS = "calls";
    /// Requests that were sent after a failed attempt
    RETRIES = "retries";
    /// Second attempts beside a slow first one
    HEDGES = "hedges";
    /// Attempts that a caller did not make: a breaker was open, a limit reached, or no instance known
    HELD_BACK = "held_back";
    /// Requests that an instance refused because it was full
    REFUSED = "refused";
    /// Requests that an instance refused because of a limit on their rate
    LIMITED = "limited";
    /// Requests that an instance refused early, because it was about to be overloaded
    SHED = "shed";
    /// Requests that an instance refused because their caller got no connection
    NO_CONNECTION = "no_connection";
    /// Requests that waited at an activator, because no instance was ready
    HELD = "held";
    /// Requests that had waited longer than their callers
    DROPPED_LATE = "dropped_late";
    /// Requests to instances that had stopped or not yet started
    OUT_OF_SERVICE = "out_of_service";
    /// Requests that ended because the instance stopped
    CUT_OFF = "cut_off";
    /// Requests that ended because the caller needed no answer any more
    CANCELLED = "cancelled";
    /// Requests that an instance answered from its cache
    CACHE_HITS = "cache_hits";
    /// Requests whose answer was not in the cache
    CACHE_MISSES = "cache_misses";
    /// Lists of instances that a controller published
    ENDPOINT_CHANGES = "endpoint_changes";
    /// Health checks without an answer in time
    PROBES_FAILED = "probes_failed";
    /// Instances that a controller restarted because they looked ill
    RESTARTS = "restarts";
    /// Actions of runbooks
    ACTIONS = "actions";
    /// Actions that a runbook wanted, and a limit, an owner or a dry run prevented
    ACTIONS_HELD_BACK = "actions_held_back";
    /// Requests that proxies of a mesh received
    PROXIED = "proxied";
    /// Requests that the old version failed because the new one had changed the data
    UNREADABLE = "unreadable";
    /// Releases whose canary did well
    PROMOTED = "promoted";
    /// Releases that a canary turned back
    ROLLED_BACK = "rolled_back";
    /// Messages that queues stored
    ENQUEUED = "enqueued";
    /// Messages that consumers finished
    CONSUMED = "consumed";
    /// Messages that a queue offered again after a failed delivery
    REDELIVERED = "redelivered";
    /// Messages that a queue gave up after too many failed deliveries
    DEAD_LETTERS = "dead_letters";
    /// Calls that failed because no connection of their pool became free in time
    POOL_TIMEOUTS = "pool_timeouts";
    /// Requests that were reset because the service had closed their idle connection
    CLOSED_IDLE = "closed_idle";
    /// Replicas of databases that took the place of a primary
    FAILOVERS = "failovers";
    /// Requests that a replica failed because only the primary may answer them
    READ_ONLY = "read_only";
    /// Instances that were killed because they exceeded their memory
    OOM_KILLS = "oom_kills";
    /// Periods of 100ms in which an instance used up its `cpu_limit`
    THROTTLED = "throttled";
    /// Requests that instances began by themselves
    OWN_REQUESTS = "own_requests";
    /// Those of them that failed
    OWN_FAILURES = "own_failures";
}

pub static GROUP: Group = Group::new("services", "services that call each other", &PATTERNS);
static PATTERNS: [&dyn AnyPattern; 1] = [&Services];

/// The pattern.
pub struct Services;

impl Pattern for Services {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "services";
    const SUMMARY: &'static str = "your own architecture: services that call each other, under load and faults";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = &["ready"];
    const WORKS: bool = true;
    /// These were rules of single steps. Assertions and conversations check them now.
    const FORMER_PROPERTIES: &'static [(&'static str, &'static str)] = &[
        ("a-refusal-has-a-cause", "no-panic"),
        ("answers-are-true", "no-panic"),
        ("no-request-is-stuck", "no-panic"),
        ("a-cache-saves-calls", "no-panic"),
        ("instances-follow-orders", "no-panic"),
        ("instances-report-truly", "no-panic"),
        ("attempts-are-bounded", "no-panic"),
        ("a-call-runs-its-course", "no-panic"),
        ("cancelled-work-stops", "no-panic"),
        ("requests-follow-the-list", "no-panic"),
        ("failures-are-avoided", "no-panic"),
        ("decisions-survive-a-restart", "no-panic"),
        ("a-controller-converges", "no-panic"),
        ("scaling-follows-the-load", "no-panic"),
        ("healthy-instances-are-listed", "no-panic"),
        ("probes-decide-on-restarts", "no-panic"),
        ("a-release-follows-its-checks", "no-panic"),
    ];
    const SELF_CHECKS: &'static [&'static str] = &[
        "requests-add-up",
        "littles-law",
        "a-limit-holds",
        "a-deadline-is-kept",
        "retries-stay-within-the-budget",
        "an-open-breaker-lets-one-request-try",
        "open-counts-are-true",
        "enough-instances-stay",
        "not-too-many-instances",
        "replaced-when-gone",
        "a-canary-served-requests",
        "a-rollback-takes-the-traffic",
        "users-keep-their-version",
        "instances-within-bounds",
        "a-window-is-kept",
        "held-requests-are-answered",
        "actions-are-recorded",
        "actions-stay-within-the-limit",
        "no-action-is-undone-at-once",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("search time", "On call", "seconds").in_units_of(Span::from_secs(1)),
        Headline::remark("failures traced", "Traces", "failed_kept").out_of("failed"),
        Headline::remark("traces kept", "Traces", "kept"),
        Headline::counter("retries", "retries"),
        Headline::counter("hedges", "hedges"),
        Headline::counter("restarts", "restarts"),
        Headline::counter("rollbacks", "rolled_back"),
        Headline::counter("actions", "actions"),
        Headline::counter("cache misses", "cache_misses"),
        Headline::counter("refused", "refused"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["timeout", "total_timeout", "hedge", "every"];

    fn problems_under(config: &Config, load: &Load, latency: Span) -> Vec<SettingProblem> {
        let of_load = load.problems().into_iter().chain(load.pace_problem());
        of_load.chain(config::problems::mistakes(config, load, latency)).collect()
    }

    fn latency() -> Latency {
        SpanRange::new(Span::from_micros(200), Span::from_millis(1)).into()
    }

    /// A request is a message, and a paused instance may be sent thousands a second.
    const MAX_IN_FLIGHT: u32 = 1_000_000;
    const INBOX: u32 = 1_000_000;
    /// One request of a user leaves dozens of long records. The call graph and the charts cover the whole run without them.
    const TRACE: usize = 150_000;

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        Topology::new(&expanded(config), load).cluster()
    }

    fn load(config: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        let asked = Topology::new(&expanded(config), load).asked();
        let weights = asked.iter().map(|(_, weight)| *weight);
        (Box::new(visits::Visits::new(load, weights)), load.peak_pace().build())
    }

    fn read_op(text: &str) -> Result<Visit, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config::vary::vary(config, class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
        if class >= Class::Swarm {
            // With few keys, requests meet in caches.
            load.keys = rng.one_of(&[3, 20, 1_000]);
            load.pace.rate = Some(Rate::per_second(rng.one_of(&[20, 40, 100])));
        }
    }

    fn tolerance(config: &Config) -> Tolerance {
        let patience = config.calls.attempt_timeout().min(Span::from_secs(10));
        Tolerance { patience, drift: Share::from_ppm(500_000), any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config, &Load::default())
    }

    fn tradeoffs_under(config: &Config, load: &Load) -> Vec<Tradeoff> {
        tradeoffs::of(config, load)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let graph = expanded(config);
        let topology = Topology::new(&graph, load);
        let mut monitors: Vec<Box<dyn Monitor<Msg>>> = vec![Box::new(Nodes::new(&topology, load))];
        if let Some(tracing) = &config.tracing {
            monitors.push(Box::new(Traces::new(tracing)));
        }
        if let Some(on_call) = &config.on_call {
            monitors.push(Box::new(OnCall::new(on_call, &topology.services())));
        }
        monitors
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_success(&["an-answer-belongs-to-its-request"]);
        let has_bad = run.has_remarked("Traces", "failed") || run.has_remarked("Traces", "slow");
        run.need(&["bad-requests-leave-traces"], has_bad, "no request that ended had failed or was slow");
        let mut releases = config.services.values().filter_map(|service| service.release.as_ref());
        let fails_later = releases.any(|it| it.0.errors > Share::NEVER && it.0.at + it.0.errors_after >= run.length);
        let is_judged = !fails_later || run.has_counted("rolled_back");
        run.need(&["it-recovers"], is_judged, "the run ends before the new version begins to fail");
        run.need(&["some-instance-is-asked"], run.has_counted("calls"), "no call was made");
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        config::products::all()
    }

    fn graph_observer(config: &Config, load: &Load, world: &World<Msg>) -> Option<Box<dyn Observer<Msg, CallGraph>>> {
        let graph = expanded(config);
        Some(Box::new(observer::Observer::new(&graph, &Topology::new(&graph, load), world)))
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        gauges::GAUGES
    }

    /// Gauges that count things are summed over the instances of a service.
    fn is_summed(gauge: &str) -> bool {
        !matches!(gauge, "cpu" | "backlog_age")
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        bugs::Bug::TABLE
    }

    fn models() -> &'static [faultlab_scenario::study::Model] {
        studies::ALL
    }

    fn measures() -> &'static [Measure] {
        properties::MEASURES
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
