//! The stores that are compared, and the scenario of each.

use super::experiment::{Experiment, Request};
use super::outcomes::{self, Mark, OpOutcome};
use faultlab_core::engine::Span;
use faultlab_scenario::{AnyScenario, Catalogue, RunOptions, RunReport, ScenarioError};

/// A pattern with settings.
pub struct Store {
    /// Its name in the table, and that of its files.
    pub name: &'static str,
    pub title: &'static str,
    /// The products that work like this.
    pub like: &'static str,
    /// How it works. What follows from that is measured.
    pub about: &'static str,
    pub pattern: &'static str,
    /// The lines of `[config]`.
    config: fn(&Experiment) -> String,
    /// More lines of `[workload]`.
    workload: fn(&Experiment) -> String,
    /// Another node at this site, besides its first server and its clients.
    neighbour: fn(&Experiment, u32) -> Option<String>,
}

/// How long a message takes within a site.
pub const LOCAL: Span = Span::from_micros(250);

pub const RAFT: Store = Store {
    name: "raft",
    title: "Raft",
    like: "etcd and Consul",
    about: "One leader orders all operations, and answers when a majority has confirmed. The majority elects a new leader if it loses the old one.",
    pattern: "raft",
    config: |it| {
        let election = format!("election_timeout = \"{}..{}\"\n", it.detection, it.detection * 3 / 2);
        let times =
            times(&[("heartbeat", it.detection / 10), ("request_timeout", retry(it)), ("op_timeout", give_up(it))]);
        format!("nodes = {}\n{election}{times}", it.sites)
    },
    workload: |it| format!("transfer = [{{ at = \"{}\", to = \"n1\" }}]\n", it.detection * 7 / 2),
    neighbour: |_, _| None,
};

const QUORUM: Store = Store {
    name: "quorum",
    title: "Majority quorums",
    like: "Cassandra with QUORUM",
    about: "Every site has a copy, and there is no leader. Each read and each write waits for a majority of the copies.",
    pattern: "quorum",
    config: |it| quorum(it, it.sites / 2 + 1),
    workload: |_| String::new(),
    neighbour: |_, _| None,
};

const QUORUM_ONE: Store = Store {
    name: "quorum-one",
    title: "Quorums of one",
    like: "Cassandra with ONE",
    about: "The same store waits for one copy only. Hints and anti-entropy update the others, and the later timestamp wins.",
    config: |it| quorum(it, 1),
    ..QUORUM
};

pub const CRDT: Store = Store {
    name: "crdt",
    title: "CRDT",
    like: "registers in a Riak map",
    about: "Each site answers from its own copy and sends its changes to the others. Of two concurrent writes of a key, all copies keep the same one.",
    pattern: "crdt",
    config: |it| {
        format!("nodes = {}\ndata = \"map\"\n{}", it.sites, with_client(it, &[("anti_entropy", anti_entropy(it))]))
    },
    ..QUORUM
};

const SHARDS: Store = Store {
    name: "shards",
    title: "Shards",
    like: "Redis Cluster",
    about: "Each site is the primary for a part of the keys, and copies it asynchronously to another site. A primary stops when it misses the majority.",
    pattern: "shards",
    config: |it| format!("shards = {}\nreplicas = 1\n{}", it.sites, with_client(it, &[("node_timeout", it.detection)])),
    // Each primary that is cut off has its replica on the other side.
    neighbour: |it, site| Some(format!("n{}", it.sites + (site + it.sites - it.cut()) % it.sites + 1)),
    ..QUORUM
};

const FAILOVER: Store = Store {
    name: "failover",
    title: "Primary with failover",
    like: "Redis with Sentinel",
    about: "One primary answers at once and replicates asynchronously. A majority of monitors promotes a replica, and nothing stops the old primary.",
    pattern: "failover",
    config: |it| {
        let (sites, times) = (it.sites, with_client(it, &[("down_after", it.detection)]));
        format!("servers = {sites}\nmonitors = {sites}\nwait = 0\nfencing = false\n{times}")
    },
    neighbour: |_, site| Some(format!("s{}", site + 1)),
    ..QUORUM
};

pub const STORES: &[Store] = &[RAFT, QUORUM, QUORUM_ONE, CRDT, SHARDS, FAILOVER];

fn quorum(it: &Experiment, copies: u32) -> String {
    let repair = anti_entropy(it);
    let times = [
        ("timeout", it.farthest() * 4),
        ("suspect_after", it.detection),
        ("handoff_every", repair),
        ("anti_entropy", repair),
    ];
    format!(
        "nodes = {0}\nn = {0}\nr = {copies}\nw = {copies}\nsloppy = false\nsticky = true\n{1}",
        it.sites,
        with_client(it, &times)
    )
}

/// How often stores without a leader compare their copies.
pub fn anti_entropy(it: &Experiment) -> Span {
    it.detection
}

/// How long a client waits for one server: two round trips, and some more.
fn retry(it: &Experiment) -> Span {
    it.farthest() * 5
}

/// How long a client tries.
pub fn give_up(it: &Experiment) -> Span {
    it.slot() - Span::from_millis(10)
}

fn times(settings: &[(&str, Span)]) -> String {
    settings.iter().map(|(name, time)| format!("{name} = \"{time}\"\n")).collect()
}

fn with_client(it: &Experiment, settings: &[(&str, Span)]) -> String {
    times(settings) + &times(&[("retry", retry(it)), ("give_up", give_up(it))])
}

/// Only a run with a trace keeps its history.
pub const TRACED: RunOptions = RunOptions { seed: None, trace: true };

/// The run of one store.
pub struct Run {
    pub store: &'static Store,
    pub text: String,
    pub scenario: Box<dyn AnyScenario>,
    pub report: RunReport,
    /// The operations, without the final reads.
    pub marks: Vec<Mark>,
}

impl Run {
    pub fn count(&self, outcome: OpOutcome) -> usize {
        self.marks.iter().filter(|mark| mark.outcome == outcome).count()
    }
}

impl Store {
    pub fn run(
        &'static self,
        patterns: &Catalogue,
        experiment: &Experiment,
        requests: &[Request],
    ) -> Result<Run, ScenarioError> {
        self.run_with(patterns, experiment, requests, |scenario| scenario.run(&TRACED))
    }

    /// The same with another way to run the scenario, which must keep its history.
    pub(crate) fn run_with(
        &'static self,
        patterns: &Catalogue,
        experiment: &Experiment,
        requests: &[Request],
        run: fn(&dyn AnyScenario) -> RunReport,
    ) -> Result<Run, ScenarioError> {
        let text = self.scenario(experiment, requests);
        let scenario = faultlab_scenario::load(patterns, &format!("{}.toml", self.name), &text)?;
        let report = run(&*scenario);
        let marks =
            report.history.as_ref().map(|history| outcomes::judge(history, experiment.end())).unwrap_or_default();
        Ok(Run { store: self, text, scenario, report, marks })
    }

    fn scenario(&self, it: &Experiment, requests: &[Request]) -> String {
        let Self { title, about, pattern, .. } = self;
        let duration = requests.iter().map(|request| request.at).fold(it.end(), Span::max) + it.slot();
        let keys = requests.iter().map(|request| request.key + 1).max().unwrap_or(1);
        let regions: String =
            (0..it.sites).map(|site| format!("site{} = {:?}\n", site + 1, self.nodes(it, site))).collect();
        let [minority, majority] = [0..it.cut(), it.cut()..it.sites]
            .map(|side| side.flat_map(|site| self.nodes(it, site)).collect::<Vec<_>>());
        let mut tables = vec![
            format!("# Written by: {}\n", it.command()),
            format!("title = \"{title} in a partition of {}\"\nabout = \"{about}\"\n", it.partition)
                + &format!("pattern = \"{pattern}\"\nseed = {}\nduration = \"{duration}\"\n", it.seed),
            format!("[config]\n{}", (self.config)(it)),
            format!("[workload]\nclients = {}\nkeys = {keys}\n{}", it.clients(), (self.workload)(it)),
            format!("[regions]\n{regions}"),
            format!("[network]\nlatency = \"{LOCAL}\"\nlink = [\n{}]\n", links(it)),
            "# Disks take no time, so all latency comes from the network.\n[disk]\nsync = \"0s\"\n".into(),
            format!(
                "[[fault]]\n{}partition = [{minority:?}, {majority:?}]\n",
                times(&[("at", it.outage().start), ("for", it.partition)])
            ),
        ];
        tables.extend(requests.iter().map(|Request { at, client, key, value }| {
            let ask = value.map_or(format!("get k{key}"), |value| format!("put k{key}={value}"));
            format!("[[operation]]\nat = \"{at}\"\nclient = \"c{}\"\nask = \"{ask}\"\n", client + 1)
        }));
        tables.join("\n")
    }

    /// The names of all nodes at a site.
    fn nodes(&self, it: &Experiment, site: u32) -> Vec<String> {
        let clients =
            (0..it.clients()).filter(|client| it.site(*client) == site).map(|client| format!("c{}", client + 1));
        std::iter::once(format!("n{}", site + 1)).chain((self.neighbour)(it, site)).chain(clients).collect()
    }
}

/// The latency between two sites follows their distance, give or take 5 %.
fn links(it: &Experiment) -> String {
    let link = |(from, to): (u32, u32)| {
        let mean = it.latency * u64::from(to - from);
        let ends = format!("from = {{ region = \"site{from}\" }}, to = {{ region = \"site{to}\" }}");
        format!("    {{ {ends}, both_ways = true, latency = \"{}..{}\" }},\n", mean - mean / 20, mean + mean / 20)
    };
    (1..it.sites).flat_map(|from| (from + 1..=it.sites).map(move |to| (from, to))).map(link).collect()
}
