#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], [`server`] (the lock service and the storage), [`client`], [`properties`].

mod client;
mod lookahead;
pub mod message;
mod narrator;
mod properties;
mod server;
mod study;
pub mod testing;
mod tradeoffs;

use faultlab_check::{Backlog, Deadline, GoodPath, Monitor, Service};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{LocalTime, Share, Span, SpanRange};
use faultlab_core::sim::{Cluster, Stats, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::{Model, Study};
use faultlab_scenario::{
    Class, Counter, Headline, MAX_CLIENTS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem, Tolerance,
    Tradeoff, read_debug,
};
use message::{Add, Answer, Msg};

/// How long clients of a sweep work: less than the shortest lease, or more, so that they have to renew it.
const SHORT_WORK: SpanRange = SpanRange { min: Span::from_millis(5), max: Span::from_millis(50) };
const LONG_WORK: SpanRange = SpanRange { min: Span::from_millis(100), max: Span::from_millis(300) };

faultlab_scenario::settings! {
    /// `[config]` of a lock scenario.
    #[derive(Hash)]
    pub struct Config in "config" {
        /// How long a grant lasts unless the client renews it. A client renews it after a third of this time.
        lease: Span = Span::from_secs(2), from Span::from_millis(10), sweep [Span::from_millis(100), Span::from_millis(500), Span::from_secs(2)];
        /// Whether the storage rejects requests with a smaller token than it has seen.
        fencing: bool = true;
        /// How long a client works between reading the number and writing it. The fault `pause` prolongs that, and `slow` does not.
        work: SpanRange = SpanRange::new(Span::from_millis(5), Span::from_millis(50)), sweep [SHORT_WORK, SHORT_WORK, LONG_WORK];
        /// How long it takes from checking the lease to sending the write. A client does not notice a pause in this time.
        gap: Span = Span::from_millis(1), sweep [1, 1, 40].map(Span::from_millis);
        /// How long a client waits before it repeats a request. The lock service does not queue requests, so this is also how often
        /// a client tries to get the lock.
        retry: Span = Span::from_millis(50), from Span::from_millis(1), sweep [10, 10, 50, 50, 200].map(Span::from_millis);
        /// How long the lock stays closed after a lease that was not released: Consul's lock delay.
        lock_delay: Span = Span::ZERO, sweep [0, 0, 0, 100].map(Span::from_millis);
        /// How long a client tries before it gives up.
        give_up: Span = Span::from_secs(30), from Span::from_millis(10), sweep [30, 30, 2].map(Span::from_secs);
        /// A bug to plant: `faultlab explain lock` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a lock scenario.
    pub struct Load in "workload" {
        /// How many clients add to the number.
        clients: u32 = 3, from 1, to MAX_CLIENTS, sweep [2, 3, 6];
        /// When they do: { think = "20ms..80ms" } after each addition, or at a fixed { rate = "20/s" }.
        pace: Pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(80));
    }
}

faultlab_scenario::planted_bugs! {
    "lock";
    ReadsUnchecked = "reads-unchecked", caught by "no-addition-is-lost" in "reads_unchecked":
        "The storage checks the tokens of writes, but not of reads. The client with the newer token has read already when a late write with the older one is accepted. Needs a write that is delayed for longer than a lease.";
        "Descriptions of fencing usually show writes only. A guarded section that reads first needs the check for both.";
    TokenInMemory = "token-in-memory", caught by "tokens-ascend" in "token_in_memory":
        "The lock service counts its grants in memory only, and begins with 1 again after a restart.";
        "A counter in Redis without persistence does this. Kleppmann, How to do distributed locking (2016), names it as a reason to use a consensus system.";
    ReleaseAny = "release-any", caught by "one-lease-at-a-time" in "release_any":
        "The lock service accepts a release with any token. A release that arrives after the lease has ended frees the lock of the next client. Needs a late or repeated message.";
        "A plain DEL in Redis. Its documentation asks to delete the key only if it still has the client's own value.";
    LeaseFromAnswer = "lease-from-answer", caught by "one-lease-at-a-time" in "lease_from_answer":
        "A client counts its lease from the answer, not from its request, and trusts it for too long. Needs slow answers.";
        "Redlock subtracts the time that the requests took for this reason.";
    WallClock = "wall-clock", caught by "one-lease-at-a-time" in "wall_clock":
        "A client compares its lease with its clock alone. A clock that is set back makes the lease longer. Needs a clock step.";
        "Redis measured expiry with gettimeofday, and Redlock relied on it: Kleppmann (2016) shows two holders after a clock jump.";
    GrantAfterRestart = "grant-after-restart", caught by "one-lease-at-a-time" in "grant_after_restart":
        "The lock service grants the lock right after its restart, although a client may still hold a lease.";
        "Redlock's description asks for delayed restarts: a server that has crashed stays away for as long as a lease lasts.";
}

faultlab_scenario::counters! {
    /// Times the lock was granted, renewals not counted
    GRANTS = "grants";
    /// Requests that a client repeated, attempts to get the lock included
    RETRIES = "retries";
    /// Additions that were abandoned after a grant: the lease ended, the token was rejected, or the client gave up
    LOST = "leases_lost";
    /// Requests that the storage rejected because of their token
    REJECTIONS = "rejections";
}

impl Config {
    pub(self) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// The clock on which a client measures its lease.
    fn clock(&self, wall: LocalTime, steady: LocalTime) -> LocalTime {
        if self.has(Bug::WallClock) { wall } else { steady }
    }

    /// How long a client trusts its lease: a tenth less, so that clocks may differ.
    pub fn trusted(&self) -> Span {
        Span::from_nanos(self.lease.as_nanos() / 10 * 9)
    }

    /// How soon a client writes if the last holder of the lock is gone, besides the delays of messages and disks.
    fn free_within(&self) -> Span {
        self.lease + self.lock_delay + self.work.max + self.gap + self.retry.times(4)
    }

    /// Without faults, clients repeat only their attempts to get the lock, and lose no lease before they give up.
    fn good_path(&self) -> GoodPath {
        let repeated = |stats: &Stats| stats.note(RETRIES.name) + stats.ok > GoodPath::sent(stats, "acquire");
        GoodPath::default()
            .never("a client repeated a request to the storage", repeated, self.retry, 1)
            .zero(LOST, self.renew_every(), 1)
            .never("an addition ended with an unknown outcome", |stats| stats.unknown > 0, self.renew_every(), 1)
            .during(self.give_up)
    }

    fn renew_every(&self) -> Span {
        Span::from_nanos(self.lease.as_nanos() / 3)
    }
}

/// How many delays of messages and disks an addition takes: to get the lock, to read and to write, each there and back.
const STEPS: u64 = 10;

/// One addition after the other.
struct Additions;

impl workload::Workload<Msg> for Additions {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<Add> {
        Some(Add)
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Added => Outcome::Ok,
            Answer::NotAdded => Outcome::Failed,
            Answer::Unknown => Outcome::Unknown,
        }
    }
}

/// The pattern.
pub struct Lock;

impl Pattern for Lock {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "lock";
    const SUMMARY: &'static str = "a lock with leases, and the fencing tokens that protect what it guards";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = &["lock", "storage"];
    const CLIENTS_FAIL: bool = true;
    const CLOCKS_STEP: bool = true;
    const SELF_CHECKS: &'static [&'static str] = &[
        "no-retry-without-a-fault",
        "clients-give-up-in-time",
        "clients-keep-to-their-leases",
        "servers-answer-as-configured",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::remark("lost additions", "Lock", "lost").out_of("written"),
        Headline::counter("fenced off", "rejections"),
        Headline::counter("lost leases", "leases_lost"),
        Headline::remark("max holders", "Lock", "max_holders"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["lease", "retry", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        config.problems().into_iter().chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.server("lock", server::LockService::new(config));
        cluster.server("storage", server::Storage::new(config));
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), client::Client::new(config));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Additions), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Add, String> {
        read_debug(text)
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    /// A tenth of the lease covers clocks that differ by 5 %, either way.
    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.retry, drift: Share::from_ppm(50_000), any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![
            Box::new(properties::Exclusion::new(load.clients)),
            Box::new(properties::Answers::default()),
            Box::new(
                Service::new(config.free_within().times(2), STEPS)
                    .giving_up_after(config.give_up)
                    .taking(config.work.max + config.gap)
                    .under(properties::standstill),
            ),
            Box::new(Backlog::new(config.retry, properties::kept)),
            Box::new(config.good_path()),
            Box::new(Deadline::new(config.give_up)),
            Box::new(lookahead::monitor(config)),
        ]
    }

    fn premises(_: &Config, run: &mut Premises) {
        run.need_operations_except(&[]);
        run.need(
            &["no-addition-is-lost", "one-lease-at-a-time", "tokens-ascend"],
            run.stats.note(GRANTS.name) > 1,
            "the lock was not granted twice",
        );
        run.need_sound_disks_except(&["one-lease-at-a-time"]);
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Holders::default().alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn studies() -> &'static [Study] {
        &[study::WITHOUT_FENCING]
    }

    fn models() -> &'static [Model] {
        &[study::ANY_PAUSE]
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
