#![doc = include_str!("README.md")]

mod client;
mod message;
mod narrator;
mod properties;
mod server;
pub mod testing;
mod tradeoffs;

use faultlab_check::Monitor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Share, Span, SpanRange};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::{
    Class, Counter, Headline, MAX_CLIENTS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff, read_debug,
};
use message::{Answer, Job, Msg};

/// How long clients of a sweep work: less than the shortest TTL, or more.
const SHORT_WORK: SpanRange = SpanRange::new(Span::from_millis(5), Span::from_millis(50));
const LONG_WORK: SpanRange = SpanRange::new(Span::from_millis(50), Span::from_millis(300));

/// Where the lock is kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Mode {
    /// On a majority of independent servers.
    Redlock,
    /// On one primary, r1. Its asynchronous replica, r2, takes over when it is silent.
    Failover,
}

faultlab_scenario::settings! {
    /// `[config]` of a redlock scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// Where the lock is kept.
        mode: Mode = Mode::Redlock;
        /// With `redlock`: how many independent servers there are.
        servers: u32 = 5, from 1, to 99, sweep [1, 3, 4, 5];
        /// With `failover`: how long the primary may be silent before its replica takes over, as Sentinel's `down-after-milliseconds`.
        down_after: Span = Span::from_secs(5), from Span::from_millis(10), sweep [100, 300].map(Span::from_millis);
        /// How long the key lives. A client trusts it for 1 % less, which allows for the drift of clocks.
        ttl: Span = Span::from_secs(1), from Span::from_millis(10), sweep [100, 100, 300, 1000].map(Span::from_millis);
        /// Whether a server syncs the key to its disk before it answers, as with `appendfsync always`. If not, it has no persistence.
        fsync: bool = true, sweep [true, false];
        /// How long a server serves no client after a restart.
        restart_delay: Span = Span::ZERO, sweep [0, 0, 100, 300].map(Span::from_millis);
        /// Whether a client extends its lock after each third of the TTL.
        watchdog: bool = true, sweep [true, false];
        /// How long a client works before it checks that its lock is still valid.
        work: SpanRange = SHORT_WORK, sweep [SHORT_WORK, LONG_WORK];
        /// How long it takes from the last check of a lock until the write takes effect. No real client achieves 0.
        gap: Span = Span::ZERO;
        /// How long a client waits for the servers to grant the lock.
        timeout: Span = Span::from_millis(50), from Span::from_millis(1), sweep [50, 200].map(Span::from_millis);
        /// How long it waits before it tries again. A range keeps clients from splitting the servers among them again and again.
        retry: SpanRange = SpanRange::new(Span::from_millis(20), Span::from_millis(100)), from SpanRange::exactly(Span::from_millis(1));
        /// Whether an extension sets the key again on a server that has none, such as one that has restarted without persistence.
        extend_or_set: bool = false, sweep [false, true];
        /// A bug to plant: `faultlab explain redlock` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a redlock scenario.
    pub struct Load in "workload" {
        /// How many clients compete for the lock.
        clients: u32 = 3, from 1, to MAX_CLIENTS, sweep [2, 3, 5];
        /// When they begin a job: { think = "20ms..80ms" } after the last one, or at a fixed { rate = "20/s" }.
        pace: Pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(80));
    }
}

faultlab_scenario::planted_bugs! {
    "redlock";
    PlainDel = "plain-del", caught by "one-holder-at-a-time" in "plain_del":
        "The key is deleted whatever its value is. A client that fails to get the lock cleans up on all servers, and so deletes the holder's keys.";
        "Redis's documentation warns of a plain DEL, and gives a script that compares the value first.";
    IgnoresElapsed = "ignores-elapsed", caught by "one-holder-at-a-time" in "ignores_elapsed":
        "A client counts the TTL from the answers, not from its request, and trusts keys that have expired. Needs slow answers or a pause.";
        "Steps 3 and 4 of Redlock's description subtract the elapsed time for this reason.";
}

faultlab_scenario::counters! {
    /// Repeated attempts to get the lock
    RETRIES = "retries";
}

impl Config {
    fn server_count(&self) -> u32 {
        if self.mode == Mode::Failover { 2 } else { self.servers }
    }

    /// How many servers must grant the lock.
    fn quorum(&self) -> usize {
        if self.mode == Mode::Failover { 1 } else { self.servers as usize / 2 + 1 }
    }

    /// Refuses a setting of the other mode, which would do nothing.
    fn unused_setting(&self) -> Option<SettingProblem> {
        let default = Self::default();
        let (name, mode) = match self.mode {
            Mode::Failover if self.servers != default.servers => ("servers", "redlock"),
            Mode::Redlock if self.down_after != default.down_after => ("down_after", "failover"),
            _ => return None,
        };
        let help = format!("remove it, or write mode = \"{mode}\"");
        Some(SettingProblem::config(name, format!("`{name}` does nothing in this mode"), help))
    }
}

struct Jobs;

impl workload::Workload<Msg> for Jobs {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<Job> {
        Some(Job)
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        if *answer == Answer::Written { Outcome::Ok } else { Outcome::Failed }
    }
}

/// The pattern.
pub struct Redlock;

impl Pattern for Redlock {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "redlock";
    const SUMMARY: &'static str = "a lock in Redis: on a primary with a replica, or on a majority of servers";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = &["primary", "replica"];
    const AIMS: &'static [&'static str] = &["primary"];
    const CLIENTS_FAIL: bool = true;
    const WORKS: bool = true;
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("max holders", "Lock", "max_holders"),
        Headline::remark("stale writes", "Lock", "stale_writes"),
        Headline::counter("retries", "retries"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["ttl", "restart_delay", "timeout"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let others = config.unused_setting().into_iter().chain(load.pace.problem());
        config.problems().into_iter().chain(load.problems()).chain(others).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for index in 0..config.server_count() {
            cluster.server(format!("r{}", index + 1), server::Server::new(NodeId(index), config));
        }
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), client::Client { config: config.clone(), attempt: None });
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Jobs), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Job, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        let before = config.clone();
        config.vary(class, rng);
        // Each mode refuses the setting of the other.
        match config.mode {
            Mode::Redlock => config.down_after = before.down_after,
            Mode::Failover => config.servers = before.servers,
        }
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    /// The allowance of 1 % covers clocks that are off by half of that, either way.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout, drift: Share::from_ppm(5_000), any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(_: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(properties::Exclusion::default())]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need_success(&[properties::NO_STALE_WRITE.name]);
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Keys::default().alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
