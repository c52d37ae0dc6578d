#![doc = include_str!("README.md")]
//!
//! Reading order: [`object`], [`reconcile`] and [`edge`] (what an operator decides), [`message`], [`store`], [`api`], [`informer`] (list and
//! watch), [`queue`], [`elector`], [`controller`], [`host`], [`user`], [`properties`].

mod api;
mod catalog;
mod controller;
mod edge;
mod elector;
mod feed;
mod host;
mod informer;
mod message;
mod narrator;
mod object;
mod products;
mod properties;
mod queue;
mod reconcile;
mod store;
mod study;
pub mod testing;
mod tradeoffs;
mod user;
mod words;
mod workload;

use faultlab_check::{Deadline, Monitor, Service};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{NodeId, Share, Span, SpanRange, Text};
use faultlab_core::sim::{Cluster, World, workload as load};
use faultlab_scenario::Gauge;
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::study::{Model, Study};
use faultlab_scenario::{
    Class, Counter, Headline, MAX_CLIENTS, MAX_SERVERS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem,
    Tolerance, Tradeoff, read_debug,
};
use message::{Msg, Op};

/// What an operator acts upon.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Trigger {
    /// The state: it compares the actual with the desired state.
    Level,
    /// The events: for each change it does what the change calls for.
    Edge,
}

faultlab_scenario::settings! {
    /// `[config]` of an operator scenario.
    #[derive(Hash)]
    pub struct Config in "config" {
        /// How many operators there are. One of them leads.
        operators: u32 = 2, from 1, to 9, sweep [1, 2, 3];
        /// How many API servers there are.
        api_servers: u32 = 2, from 1, to 9, sweep [1, 2, 3];
        /// How many hosts run members.
        hosts: u32 = 3, from 1, to MAX_SERVERS, sweep [1, 3, 5];
        /// What an operator acts upon: "level" (the state) or "edge" (the events).
        trigger: Trigger = Trigger::Level;
        /// Whether an operator says with each write which version or which object it means, so that the store refuses the write if that is
        /// outdated.
        preconditions: bool = true;
        /// Whether operators and hosts get their first list after a start from the store. Otherwise an API server lists its copy, which may be
        /// old.
        latest_lists: bool = true;
        /// How long the lease of the leader lasts. It stops after two thirds of it without a renewal, and renews it after 2/15: with 15 s
        /// these are the 10 s and 2 s of client-go.
        lease: Span = Span::from_secs(15), from Span::from_millis(500), sweep [Span::from_secs(3), Span::from_secs(15)];
        /// How long it takes an operator from looking at its copy to sending a write. It does not notice a pause in this time.
        work: Span = Span::from_millis(10), sweep [Span::from_millis(1), Span::from_millis(10), Span::from_millis(100)];
        /// How long a host needs to start a member.
        start: SpanRange = SpanRange::new(Span::from_millis(200), Span::from_secs(1));
        /// How long a host needs to stop a member.
        stop: SpanRange = SpanRange::new(Span::from_millis(100), Span::from_millis(500));
        /// How long a node waits for an answer before it asks the next API server.
        timeout: Span = Span::from_secs(1), from Span::from_millis(10), sweep [Span::from_millis(300), Span::from_secs(1)];
        /// How long a watch may be silent before the node opens it anew elsewhere. Must be longer than `bookmarks`.
        silence: Span = Span::from_secs(5), from Span::from_millis(20);
        /// How often those who watch are told that nothing has changed.
        bookmarks: Span = Span::from_secs(1), from Span::from_millis(10);
        /// How many changes the store and the API servers remember. A node that has missed more must list everything again.
        history: u32 = 200, from 1, to 100_000, sweep [5, 50, 200];
        /// How long the store or an API server is busy with a list.
        list_cost: Span = Span::ZERO;
        /// Whether a node waits twice as long for a list each time that none has come.
        list_backoff: bool = true;
        /// How often an operator looks at all clusters again, at those in its own copy: "0s" for never.
        resync: Span = Span::ZERO;
        /// How long a cluster rests after its first failure. Each further one doubles it.
        backoff: Span = Span::from_millis(5), from Span::from_millis(1);
        /// The longest that a cluster rests. client-go waits up to 1,000 s.
        longest_backoff: Span = Span::from_secs(5), from Span::from_millis(1);
        /// How long a user tries before giving up.
        give_up: Span = Span::from_secs(30), from Span::from_millis(10);
        /// A bug to plant: `faultlab explain operator` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of an operator scenario.
    pub struct Load in "workload" {
        /// How many users change the clusters.
        users: u32 = 2, from 1, to MAX_CLIENTS, sweep [1, 2, 4];
        /// How many clusters there are at most.
        clusters: u32 = 2, from 1, to 100, sweep [1, 2, 3];
        /// How many members a cluster has at most.
        members: u32 = 4, from 1, to MAX_MEMBERS, sweep [2, 4];
        /// How many changes each user makes. After that the operator can finish its work.
        changes: u32 = 10, sweep [5, 10, 20];
        /// Whether users only change the number of members. Otherwise they also upgrade, evict and delete.
        resize_only: bool = false;
        /// When they do.
        pace: Pace = Pace::closed(Span::from_millis(500)..=Span::from_secs(4));
    }
}

faultlab_scenario::planted_bugs! {
    "operator";
    DeleteByName = "delete-by-name", caught by "no-used-volume-is-deleted" in "delete_by_name":
        "The operator deletes objects by their names. After a restart it sees an old list, and deletes the volume that now has the name of one that was to go. Needs an API server that lags behind, and a restart.";
        "Operators for Cassandra and ZooKeeper deleted volumes in use: instaclustr/cassandra-operator #402 and #407, pravega/zookeeper-operator #312, found by Sieve (OSDI 2022).";
    GeneratedNames = "generated-names", caught by "one-process-per-member" in "generated_names":
        "The store makes up the names of members, and the operator does not wait until its copy shows what it has created. It creates a second member for the same volume.";
        "KubeRay started more pods than desired, because its copy was old: ray-project/kuberay #704 and #715.";
    KeepsLeading = "keeps-leading", caught by "one-leader-at-a-time" in "keeps_leading":
        "A leader whose renewals fail goes on until it reads that another replica has the lease.";
        "client-go's election did so at first: kubernetes/kubernetes #23731. Cilium's operator went on while it shut down: cilium/cilium #42920.";
    ReplaceUnmarked = "replace-unmarked", caught by "one-member-at-a-time" in "replace_unmarked":
        "The operator decides by its copy alone that all members work, and takes away the next one. Its last deletion is not in there yet.";
        "The OpenSearch operator took two members of a quorum away at once: opensearch-project/opensearch-k8s-operator #1471.";
    BlindUpdate = "blind-update", caught by "no-wish-is-lost" in "blind_update":
        "The operator writes its status without naming the version that it has read. This also writes the old desired state back, if a user has changed it meanwhile.";
        "Kubernetes has resourceVersion, and later a separate subresource for the status, because updates overwrote each other.";
    EarlyFinalizer = "early-finalizer", caught by "nothing-is-left-behind" in "early_finalizer":
        "The operator removes the finalizer before the volumes are deleted. No controller looks for them afterwards.";
        "Altinity/clickhouse-operator #2056: the finalizer is removed whether or not the volumes could be deleted.";
    ConflictMeansNo = "conflict-means-no", caught by "answers-are-true" in "conflict_means_no":
        "A user repeats a write without an answer, is refused, and concludes that nothing was written. But the first copy was, and is the reason. The change is made twice.";
        "grpc/test-infra #105: a controller took the refusal of a repeated creation for a failure, although its first attempt had succeeded.";
    RetryWithoutRead = "retry-without-read", caught by "served-when-healthy" in "retry_without_read":
        "A user whose write is refused because of its version sends the same write again, without reading the object again. It is refused for ever.";
        "A frequent mistake with client-go's RetryOnConflict: the object must be read inside of the repeated function.";
    StatusHeartbeat = "status-heartbeat", caught by "the-operator-comes-to-rest" in "status_heartbeat":
        "The operator notes each look at a cluster in its status. That is a change, so it looks again.";
        "pravega/zookeeper-operator #385 and noobaa/noobaa-operator #378 ended such loops.";
    SwallowedError = "swallowed-error", caught by "clusters-become-as-wished" in "swallowed_error":
        "The operator logs a write that failed, and does not look at the cluster again. The change is missing until something else happens there.";
        "multigres/multigres-operator #301: errors were logged and not returned, so a deletion that failed was never repeated.";
}

faultlab_scenario::counters! {
    /// Times an operator looked at a cluster
    RECONCILES = "reconciles";
    /// Writes that operators sent, renewals of the lease not counted
    WRITES = "operator_writes";
    /// Writes of operators that were refused or not answered
    FAILURES = "failed_writes";
    /// Lists that API servers, operators and hosts asked for
    LISTS = "lists";
    /// Requests that users repeated
    RETRIES = "retries";
}

impl Config {
    pub(self) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    /// Makes everything faster, so that short runs see leaders change and clusters settle.
    fn hurry(&mut self) {
        let millis = Span::from_millis;
        self.lease = millis(750);
        self.timeout = millis(100);
        self.longest_backoff = millis(200);
        self.silence = millis(300);
        self.bookmarks = millis(100);
        self.work = self.work.min(millis(20));
        self.start = SpanRange::new(millis(5), millis(50));
        self.stop = SpanRange::new(millis(5), millis(20));
    }

    /// How often the leader renews its lease, and others look at it.
    fn renew_every(&self) -> Span {
        self.lease.times(2) / 15
    }

    /// Whether the timeouts leave room for messages and syncs that take so long. A request takes four messages and a sync. An operator must
    /// read and write the lease between two renewals.
    fn allows(&self, delay: Span) -> bool {
        delay.times(5) < self.timeout && delay.times(9) < self.renew_every()
    }

    /// How long a leader acts after it has asked for its last renewal.
    fn deadline(&self) -> Span {
        Span::from_nanos(self.lease.as_nanos() / 3 * 2)
    }

    /// The API servers, the operators and the hosts: each group comes after the other, and the store before all.
    fn nodes(&self) -> [Vec<NodeId>; 3] {
        let mut next = 1;
        [self.api_servers, self.operators, self.hosts].map(|count| {
            next += count;
            (next - count..next).map(NodeId).collect()
        })
    }
}

/// How many members a cluster has at most.
const MAX_MEMBERS: u32 = 100;

/// How many delays of messages and disks a change of a user takes: to read and to write, by way of an API server. The operator may change the
/// cluster meanwhile, so that it must be read again several times.
const STEPS: u64 = 100;

/// Users need the store, an API server, and answers that come before the timeout. The bound for an answer has room to try two API servers
/// that are down.
fn can_serve(world: &World<Msg>) -> Option<u64> {
    let apis = || world.ids().skip(1).take_while(|node| world.actor::<api::ApiServer>(*node).is_some());
    let down = apis().filter(|node| !world.is_up(*node)).count();
    let store = world.actor::<store::Store>(message::STORE).filter(|_| world.is_up(message::STORE))?;
    (store.config.allows(world.slowest()) && down < apis().count().min(3)).then_some(0)
}

/// The pattern.
pub struct ControlPlane;

impl Pattern for ControlPlane {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "operator";
    const SUMMARY: &'static str = "an operator that reconciles clusters with their desired state, as in Kubernetes";
    const ESSAY: &'static str = include_str!("README.md");
    const WRITES_NODE_IDS: bool = true;
    const ROLES: &'static [&'static str] = &["store", "api", "leader", "standby", "host"];
    const STAY_DOWN: &'static [&'static str] = &["leader", "api", "standby"];
    const SELF_CHECKS: &'static [&'static str] = &[
        "copies-are-true",
        "no-needless-work",
        "operators-work-as-configured",
        "watches-are-maintained",
        "requests-are-followed-up",
        "clients-give-up-in-time",
    ];
    const HEADLINES: &'static [Headline] = &[
        Headline::counter("writes", "operator_writes"),
        Headline::counter("lists", "lists"),
        Headline::counter("failed writes", "failed_writes"),
    ];
    const TIMEOUTS: &'static [&'static str] = &["lease", "timeout", "silence", "bookmarks", "give_up"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let silence = (config.silence <= config.bookmarks).then(|| {
            let message = format!(
                "`silence` is {}, and bookmarks come every {}: each watch would be opened anew all the time",
                config.silence, config.bookmarks
            );
            SettingProblem::config("silence", message, format!("choose more than {}", config.bookmarks))
        });
        config.problems().into_iter().chain(silence).chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let [apis, operators, hosts] = config.nodes();
        let mut cluster = Cluster::new();
        cluster.server("store", store::Store::new(config));
        for number in 1..=apis.len() {
            cluster.server(format!("api{number}"), api::ApiServer::new(config));
        }
        for number in 1..=operators.len() {
            cluster.server(format!("operator{number}"), controller::Operator::new(config, apis.clone(), hosts.clone()));
        }
        for (place, id) in hosts.iter().enumerate() {
            cluster.server(format!("host{}", place + 1), host::Host::new(config, *id, apis.clone()));
        }
        for number in 1..=load.users {
            cluster.client(format!("u{number}"), user::User::new(config, apis.clone()));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn load::Workload<Msg>>, load::Pace) {
        (Box::new(workload::Changes::new(load)), load.pace.build())
    }

    fn read_op(text: &str) -> Result<Op, String> {
        read_debug(text)
    }

    fn check_op(_: &Config, op: &Op) -> Result<(), String> {
        match op {
            Op::Scale { members, .. } if *members > MAX_MEMBERS => {
                Err(format!("a cluster has at most {MAX_MEMBERS} members"))
            }
            _ => Ok(()),
        }
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        config.vary(class, rng);
        if class >= Class::Swarm && rng.below(3) > 0 {
            config.hurry();
            config.resync = Span::from_millis(rng.one_of(&[0, 0, 0, 500]));
            config.give_up = Span::from_secs(rng.one_of(&[2, 30]));
        }
    }

    fn vary_load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
        if config.lease < Span::from_secs(1) {
            load.pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(rng.one_of(&[300, 300, 1_500])));
            // One small cluster that grows and shrinks all the time reuses its names soon, so that late writes meet newer objects.
            if rng.below(2) == 0 {
                load.users = 1;
                load.clusters = 1;
                load.members = 2;
                load.changes = 60;
                load.resize_only = rng.below(4) > 0;
                load.pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(200));
            }
        }
    }

    /// A leader stops a third of the lease early, so clocks may differ by a fifth, either way.
    fn tolerance(config: &Config) -> Tolerance {
        let patience = config.timeout.min(config.renew_every());
        Tolerance { patience, drift: Share::from_ppm(150_000), any_write_lost: false }
    }

    fn unsettled_texts(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
        let missing = properties::unfinished(&world.confirmed(message::STORE).catalog);
        missing.filter(|_| core.contains(&message::STORE)).map(|(_, text)| (message::STORE, text)).into_iter().collect()
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![
            Box::new(properties::Records::default()),
            Box::new(properties::Answers::new(config)),
            Box::new(properties::Nodes::new(config)),
            Box::new(properties::Liveness::new(config, load)),
            Box::new(properties::lookahead(config)),
            Box::new(Deadline::new(config.give_up)),
            Box::new(
                Service::new(config.timeout.times(4), STEPS)
                    .under(can_serve)
                    .answered_by(|answer| *answer != message::Answer::Unknown),
            ),
        ]
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.need_operations_except(&[
            "one-leader-at-a-time",
            "an-operator-leads",
            "copies-catch-up",
            "the-operator-comes-to-rest",
        ]);
        run.need(&["one-leader-at-a-time"], config.operators > 1, "there is only one operator");
        run.need(
            &["the-operator-comes-to-rest", "changes-have-a-reason", "one-process-per-member"],
            run.has_counted("operator_writes"),
            "no operator changed a cluster",
        );
        run.need(&["answers-are-true"], run.stats.ok + run.stats.failed > 0, "no user got an answer");
        run.need_success(&[
            "copies-catch-up",
            "clusters-become-as-wished",
            "no-wish-is-lost",
            "one-process-per-member",
        ]);
        run.need_healthy_period(&["clusters-become-as-wished"]);
        run.need_sound_disks_except(&[]);
    }

    fn gauges() -> &'static [Gauge<Msg>] {
        properties::GAUGES
    }

    fn profiles() -> Vec<faultlab_scenario::ProfileInfo> {
        products::all()
    }

    fn drawing(config: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Reconciliation::new(config).alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn studies() -> &'static [Study] {
        study::STUDIES
    }

    fn models() -> &'static [Model] {
        study::MODELS
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
