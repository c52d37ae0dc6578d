//! `[config]` and `[workload]`.
#![allow(
    unreachable_pub,
    dead_code,
    reason = "`settings!` makes public methods, and sweeps vary none of these settings"
)]

use super::application::{Service, Test};
use super::client;
use super::machines::{self, Program};
use super::store::Stage;
use super::workload::{KeyDistribution, Kind, Topology};
use faultlab_core::engine::{Bytes, Share, Span, SpanRange};
use faultlab_core::sim::workload;
use faultlab_history::judgement::Request;
use faultlab_history::transactions::Level;
use faultlab_scenario::{MAX_CLIENTS, NemesisKind, Pace, SettingProblem, help_for};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Where a program's time comes from.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Timing {
    /// A tracer answers the program's system calls.
    Simulated,
    /// The program takes its time and its timers from its input.
    Told,
    /// The run follows the wall clock, and does not repeat.
    Real,
}

/// The rules for what a power failure may do to changes that were not synced.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub(crate) enum FileSystem {
    /// What ext4 does by default.
    Ext4,
    /// Only what POSIX promises.
    Posix,
}

impl From<FileSystem> for faultlab_ptrace::FileSystem {
    fn from(rules: FileSystem) -> Self {
        match rules {
            FileSystem::Ext4 => Self::Ext4,
            FileSystem::Posix => Self::Posix,
        }
    }
}

faultlab_scenario::settings! {
    /// `[config]` of a process scenario.
    pub(super) struct Config in "config" {
        /// The services of an application, each in a table such as [config.services.db].
        services: BTreeMap<String, Service> = BTreeMap::new();
        /// The test of that application.
        #[serde(skip_serializing_if = "Option::is_none")]
        test: Option<Test> = None;
        /// In place of services, the program of equal servers: ["./node"] or ["python3", "node.py"]. Files are relative to the scenario. There is no shell.
        command: Vec<String> = Vec::new();
        /// Environment variables besides PATH, HOME, LANG and TZ=UTC.
        env: BTreeMap<String, String> = BTreeMap::new();
        /// How many servers run the program: n0, n1 and so on.
        nodes: u32 = 3, from 1, to 100;
        /// For servers with sockets: the program that turns a client's requests into theirs. It runs on d1, d2 and so on. Commands, `env` and `files` may then use {name}, {number}, {address}, {server} and {n0}.
        driver: Vec<String> = Vec::new();
        /// A built-in client in place of a driver: { protocol = "resp" }. It starts no program.
        #[serde(skip_serializing_if = "Option::is_none")]
        client: Option<client::Settings> = None;
        /// With a driver or a client: the port on which each server must listen before its clients begin; 0 is any.
        ready: u16 = 0;
        /// How long a server has for that after each start. If left out, 60 s.
        #[serde(skip_serializing_if = "Option::is_none")]
        ready_within: Option<Span> = None;
        /// Other commands for some servers: [{ nodes = ["n1"], command = ["./replica"], ready = 6379 }].
        program: Vec<Program> = Vec::new();
        /// The files with which each folder begins: { "redis.conf" = "port 6379" }.
        files: BTreeMap<String, String> = BTreeMap::new();
        /// The user that servers and services run as if Faultlab runs as root, unless a service names its own.
        #[serde(skip_serializing_if = "Option::is_none")]
        user: Option<String> = None;
        /// The text in a server's log that gives it a role: { leader = "became leader", follower = "became follower" }.
        roles: BTreeMap<String, String> = BTreeMap::new();
        /// Whether `fsync` takes time and a crash loses what was not synced, also without a driver.
        simulate_disk: bool = false;
        /// The rules for what a power failure does to files: "ext4", or "posix", which promises less. Default: "ext4" under the seeds 1, 5, 9 and so on, and "posix" under the others.
        #[serde(skip_serializing_if = "Option::is_none")]
        file_system: Option<FileSystem> = None;
        /// The share of packets whose bytes reach their reader in two pieces, such as "10%". Default: none, and "10%" in a quarter of an application's plans.
        #[serde(skip_serializing_if = "Option::is_none")]
        split_writes: Option<Share> = None;
        /// Whether the seeds of plans are the numbers of crash points, as `sweep --crash-points` sets it.
        crash_points: bool = false;
        /// Whether the plans of later seeds follow from what earlier runs did, as `sweep --guided` sets it.
        guided: bool = false;
        /// "simulated" (any program, on Linux x86-64), "told" (the program uses a small library) or "real" (runs do not repeat).
        time: Timing = Timing::Simulated;
        /// The neighbours that `broadcast` suggests: "grid", "line", "tree2", "tree3", "tree4" or "total".
        topology: Topology = Topology::Grid;
        /// The kinds of faults that a sweep draws if the file has no [nemesis]. Default: ["partition", "pause", "slow-links"], and for an application ["kill", "terminate", "reset", "pause", "partition"].
        #[serde(skip_serializing_if = "Option::is_none")]
        tolerates: Option<Vec<NemesisKind>> = None;
        /// How much real time a program may take for one input.
        max_time: Span = Span::from_secs(10), from Span::from_millis(10);
        /// How long a line of output may be.
        max_line: Bytes = Bytes::new(1 << 20);
        /// How many lines a program may write for one input.
        max_lines: u32 = 100_000, from 2;
        /// How many messages the servers and services together may send in one simulated second.
        max_messages: u32 = 100_000, from 1;
        /// How much a program may write to its log.
        max_log: Bytes = Bytes::new(64 << 20);
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a process scenario.
    pub(super) struct Load in "workload" {
        /// "echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "lin-kv", "txn-list-append", "txn-rw-register", "kafka", "lock" or "job-queue".
        kind: Kind = Kind::Echo;
        /// How many clients there are; 0 is one for each server. c1 asks n0, c2 asks n1, and so on.
        clients: u32 = 0, to MAX_CLIENTS;
        /// When they ask: { think = "5ms..50ms" } or { rate = "10/s" }. A client waits for each answer, so slow answers lower the rate.
        pace: Pace = Pace::closed(Span::ZERO..=Span::from_secs(1));
        /// When they stop. Default: so that `finish` ends a second before the run.
        #[serde(skip_serializing_if = "Option::is_none")]
        until: Option<Span> = None;
        /// For sets, counters, logs and job queues: the time from `until` to the last reads, in which the servers must converge and put abandoned jobs back.
        finish: Span = Span::from_secs(10);
        /// When a client gives a request up. Default: "5s", and "1s" for lin-kv.
        #[serde(skip_serializing_if = "Option::is_none")]
        timeout: Option<Span> = None;
        /// For transactions: the isolation levels that must hold.
        isolation: Vec<String> = vec![Level::default().name().into()];
        /// For transactions and logs: how many keys are in use at a time.
        keys: u32 = 4, from 1, to 1_000;
        /// How these keys are chosen: "uniform", or "exponential", where each is used twice as often as the one before.
        key_distribution: KeyDistribution = KeyDistribution::Uniform;
        /// For transactions: the share of reads that choose among all keys so far. They show writes that replicate slowly.
        old_reads: Share = Share::from_ppm(0);
        /// The most reads and writes in a transaction.
        max_txn_length: u32 = 4, from 1, to 1_000;
        /// For transactions and logs: after so many writes a new key takes the place of a key.
        max_writes_per_key: u32 = 16, from 1;
        /// For logs: whether a client begins to poll a key at its committed offset, and not at 0.
        resume: bool = false;
        /// For locks: the lease that each `acquire` asks for. Default: a lock is held until it is released.
        #[serde(skip_serializing_if = "Option::is_none")]
        lease: Option<Span> = None;
    }
}

impl Config {
    pub(super) fn is_application(&self) -> bool {
        !self.services.is_empty() || self.test.is_some()
    }

    /// The stage, if the test is the built-in one of a store.
    pub(super) fn store(&self) -> Option<Stage> {
        self.test.as_ref()?.store
    }

    /// Whether a program or a built-in client speaks for each client.
    pub(super) fn has_driver(&self) -> bool {
        !self.driver.is_empty() || self.client.is_some()
    }

    /// Whether its servers are asked over sockets.
    pub(super) fn has_sockets(&self) -> bool {
        self.has_driver() || self.is_application()
    }

    pub(super) fn has_disk(&self) -> bool {
        self.simulate_disk || self.has_sockets()
    }

    /// The role that a line of its log gives a server.
    pub(super) fn role_in(&self, line: &str) -> Option<&'static str> {
        machines::ROLES.iter().copied().find(|role| self.roles.get(*role).is_some_and(|text| line.contains(text)))
    }

    pub(super) fn servers(&self) -> u32 {
        if self.is_application() { self.services.values().map(|service| service.instances).sum() } else { self.nodes }
    }

    pub(super) fn tolerated(&self) -> Vec<NemesisKind> {
        use NemesisKind::*;
        let usual = || {
            if self.is_application() {
                vec![Kill, Terminate, Reset, Pause, Partition]
            } else {
                vec![Partition, Pause, SlowLinks]
            }
        };
        self.tolerates.clone().unwrap_or_else(usual)
    }

    /// The words of all its commands.
    pub(super) fn commands(&self) -> Vec<Vec<String>> {
        let of_services = self.services.values().flat_map(|service| service.setup.iter().chain([&service.command]));
        let of_test = self.test.iter().flat_map(|test| test.command.iter().chain(&test.finally));
        let others = self.program.iter().map(|program| &program.command);
        let short = [&self.command].into_iter().chain(others).chain([&self.driver]).filter(|words| !words.is_empty());
        short.cloned().chain(of_services.chain(of_test).map(|command| command.words())).collect()
    }
}

impl Load {
    pub(super) fn clients(&self, config: &Config) -> u32 {
        if self.clients == 0 { config.nodes } else { self.clients }
    }

    pub(super) fn timeout(&self) -> Span {
        self.timeout.unwrap_or(Span::from_secs(if self.kind == Kind::LinKv { 1 } else { 5 }))
    }

    /// The time that the workload needs after `until`.
    pub(super) fn quiet(&self) -> Span {
        if self.kind.has_last_reads() { self.finish } else { Span::ZERO }
    }

    /// When clients stop in a run of this length.
    pub(super) fn end(&self, duration: Span) -> Span {
        let rest = duration.as_nanos().saturating_sub(self.quiet().as_nanos());
        self.until.unwrap_or(Span::from_nanos(rest - Span::from_secs(1).as_nanos().min(rest / 2)))
    }

    /// A client has one request open, so a rate becomes the time to think that gives this rate if answers are quick.
    pub(super) fn closed_pace(&self, config: &Config) -> workload::Pace {
        let clients = self.clients(config).into();
        let think = match self.pace.build() {
            workload::Pace::Closed { think } => think,
            workload::Pace::Constant { rate } => rate.interval().times(clients).into(),
            workload::Pace::Poisson { rate } => SpanRange::new(Span::ZERO, rate.interval().times(2 * clients)),
        };
        workload::Pace::Closed { think }
    }
}

pub(super) fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let mut problems: Vec<_> =
        config.problems().into_iter().chain(load.problems()).chain(load.pace.problem()).collect();
    if config.crash_points && !config.has_disk() {
        let help = "add simulate_disk = true to [config]";
        problems.push(SettingProblem::config("crash_points", "crash points need a simulated disk", help));
    }
    if config.guided && (config.time != Timing::Simulated || config.crash_points) {
        let help = "leave out `time` and `crash_points` in [config]";
        problems.push(SettingProblem::config("guided", "a guided sweep needs simulated time and its own seeds", help));
    }
    if config.command.first().is_none_or(String::is_empty) && !config.is_application() {
        let help = "write such as command = [\"python3\", \"node.py\"] in [config]";
        problems.push(SettingProblem::config("command", "the scenario names no program", help));
    }
    problems.extend(machines::problems(config));
    if load.timeout().is_zero() {
        problems.push(SettingProblem::workload(
            "timeout",
            "no answer comes within 0s",
            "write such as timeout = \"1s\"",
        ));
    }
    // Servers count whole milliseconds, and the judge allows them an error of a tenth of the lease.
    if load.lease.is_some_and(|lease| lease < Span::from_millis(10) || lease > Span::from_secs(86_400)) {
        let help = "write such as lease = \"2s\"";
        problems.push(SettingProblem::workload("lease", "a lease must last from 10ms to a day", help));
    }
    if load.isolation.is_empty() {
        let help = "write such as isolation = [\"read-committed\"]";
        problems.push(SettingProblem::workload("isolation", "the list of isolation levels is empty", help));
    }
    for name in load.isolation.iter().filter(|name| !Request::levels().any(|level| level == *name)) {
        let help = help_for("levels", name, Request::levels());
        problems.push(SettingProblem::workload("isolation", format!("there is no isolation level `{name}`"), help));
    }
    problems
}
