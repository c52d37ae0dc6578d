//! What can be counted exactly, and what must always come out.

use super::message::{Msg, Op, STORE};
use super::properties::unfinished;
use super::{Config, ControlPlane, FAILURES, Load, RECONCILES, Trigger, WRITES};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::window::{Change, MessageFault, Selection, Which};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Links, Targets};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Study, Values, ratio};

pub(super) const STUDIES: &[Study] = &[];
pub(super) const MODELS: &[Model] = &[WRITES_PER_CHANGE, RETRIES, CONVERGES];

/// How many writes a change takes.
const WRITES_PER_CHANGE: Model =
    Model::new("operator-writes", "How many writes an operator makes for one change of a user", changes, count_writes)
        .with_source(
            "Each volume and each member is created and deleted by a write of its own. Whatever takes a member away is first written into the \
             status, and so is the success in the end",
            "Nothing goes wrong; messages take 1 ms",
        )
        .with_parameters(&[Parameter::count("members", "How many members the cluster has", 3, 1, 50)]);

/// How often a write that gets no answer is tried.
const RETRIES: Model =
    Model::new("operator-retries", "How often an operator tries in vain to change a cluster during an outage", tries, count_tries)
        .with_source(
            "client-go doubles the pause after each failure, beginning with b. So k tries that wait t for an answer end after k t + (2^k - 1) b",
            "t is 1 s; the operator needs no time to look at a cluster; only its writes are lost",
        )
        .with_parameters(&[
            Parameter::length("outage", "How long the outage lasts", Span::from_secs(60), Span::from_secs(1), Span::from_secs(1_000)),
            Parameter::length("backoff", "The first pause", Span::from_millis(5), Span::from_millis(1), Span::from_secs(1)),
        ]);

/// Whether the clusters reach their desired state.
const CONVERGES: Model =
    Model::new("operator-converges", "Whether all clusters are in their desired state in the end", disturbances, converged)
        .with_source(
            "An operator that acts upon the state reaches the same end whichever events were lost, repeated or late, in finitely many looks. \
             One that acts upon events does not, and how often it fails depends on the run",
            "Two users make ten changes each within 40 s. Events are disturbed for 60 s, and late ones come up to 5 s later. The clusters are \
             judged 120 s after that",
        )
        .with_parameters(&[Parameter::percent("disturbed", "How many events are lost, come twice or are late", 30, 1, 90)])
        .with_trials(100);

/// A run over a quiet network, with the lease of a leader that stays.
fn setup(config: &Config, load: &Load, seed: u64, duration: Span) -> Setup<Msg> {
    let mut setup = Setup::new(ControlPlane::cluster(config, load), seed, duration);
    setup.network.latency = Distribution::Constant(Span::from_millis(1));
    let (workload, pace) = <ControlPlane as Pattern>::load(config, load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    setup
}

/// A healthy control plane whose only user does this.
fn told(config: &Config, asked: &[(u64, Op)], seed: u64, duration: Span) -> Setup<Msg> {
    let load = Load { users: 1, ..Load::default() };
    let mut setup = setup(config, &load, seed, duration);
    let user = NodeId(1 + config.api_servers + config.operators + config.hosts);
    let ask = |(at, op): &(u64, Op)| Asking { at: Time::ZERO + Span::from_secs(*at), client: user, op: *op };
    setup.operations = asked.iter().map(ask).collect();
    setup
}

/// The changes that are counted: their name, the operation, and the writes for so many members.
type Counted = (&'static str, fn(u32) -> Op, fn(u32) -> u32);

const CLUSTER: u32 = 1;
const COUNTED: [Counted; 5] = [
    ("one member more", |members| Op::Scale { cluster: CLUSTER, members: members + 1 }, |_| 4),
    ("one member less", |members| Op::Scale { cluster: CLUSTER, members: members - 1 }, |_| 4),
    ("another release", |_| Op::Upgrade { cluster: CLUSTER }, |members| 3 * members + 1),
    ("a member is evicted", |_| Op::Evict { cluster: CLUSTER, slot: 0 }, |_| 1),
    ("the cluster is deleted", |_| Op::Delete { cluster: CLUSTER }, |members| 2 * members + 1),
];

fn changes(values: &Values) -> Vec<Prediction> {
    let members = values.count("members");
    let create = Prediction::new(format!("a cluster of {members}"), Measurement::Count).mean(
        f64::from(2 * members + 2),
        0.0,
        By::Formula,
    );
    let case = |(name, _, writes): &Counted| {
        Prediction::new(*name, Measurement::Count).mean(f64::from(writes(members)), 0.0, By::Formula)
    };
    std::iter::once(create).chain(COUNTED.iter().map(case)).collect()
}

fn count_writes(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let members = values.count("members");
    let config = Config::default();
    // Ready after some seconds each at worst.
    let change = 30 + 3 * u64::from(members);
    let mut asked = vec![(10, Op::Scale { cluster: CLUSTER, members })];
    asked.extend(case.checked_sub(1).map(|place| (change, COUNTED[place].1(members))));
    let mut world = World::new(told(&config, &asked, seed, Span::from_secs(2 * change)));
    let mut before = 0;
    while let Some(step) = world.step() {
        if case > 0 && step.time < Time::ZERO + Span::from_secs(change) {
            before = world.stats().note(WRITES.name);
        }
    }
    vec![ratio(world.stats().note(WRITES.name) - before, 1)]
}

/// How long an operator waits for an answer.
const TIMEOUT: Span = Span::from_secs(1);

fn tries(values: &Values) -> Vec<Prediction> {
    let (outage, backoff) = (values.length("outage"), values.length("backoff"));
    let over = |tries: u32| TIMEOUT.times(tries.into()) + backoff.times((1 << tries.min(40)) - 1);
    // The last one ends with its own answer that does not come, and not with the pause after it.
    let count = (1..).take_while(|tries| over(tries - 1) + TIMEOUT <= outage).count();
    vec![Prediction::new(format!("{outage} without an answer"), Measurement::Count).mean(
        count as f64,
        0.0,
        By::Formula,
    )]
}

fn count_tries(values: &Values, _: usize, seed: u64) -> Vec<Span> {
    let begin = Span::from_secs(10);
    let outage = values.length("outage");
    let config = Config {
        operators: 1,
        lease: Span::from_secs(30_000),
        work: Span::ZERO,
        timeout: TIMEOUT,
        backoff: values.length("backoff"),
        longest_backoff: Span::from_secs(1_000),
        ..Config::default()
    };
    // By then the operator leads, and with this lease it has nothing to renew during the outage.
    let leads = Span::from_secs(5);
    let asked = [(10, Op::Scale { cluster: CLUSTER, members: 1 })];
    let mut setup = told(&config, &asked, seed, leads + begin + outage + Span::from_secs(2));
    let links = Links { from: Targets::Named(vec!["operator1".into()]), to: Targets::All, both_ways: false };
    let lost = Change::Select(Selection { kind: Some("write".into()), which: Which::All }, MessageFault::Drop);
    setup.faults = vec![Fault { at: Time::ZERO + leads, lasts: None, action: Action::Window(links, lost) }];
    let mut world = World::new(setup);
    // The first try leaves as soon as the operator sees the desired state.
    let mut first = None;
    while let Some(step) = world.step() {
        if first.is_none() && world.stats().note(RECONCILES.name) > 0 {
            first = Some(step.time);
        }
        if first.is_some_and(|first| step.time > first + outage) {
            break;
        }
    }
    vec![ratio(world.stats().note(FAILURES.name), 1)]
}

/// Whether the operator acts upon events or upon the state, what happens to some events, and how that is said.
const DISTURBED: [(Trigger, Option<MessageFault>, &str); 5] = [
    (Trigger::Level, None, "upon the state: all events arrive"),
    (Trigger::Level, Some(MessageFault::Drop), "upon the state: some events are lost"),
    (Trigger::Level, Some(MessageFault::Duplicate), "upon the state: some events come twice"),
    (Trigger::Level, Some(MessageFault::Delay(LATE)), "upon the state: some events are late"),
    (Trigger::Edge, Some(MessageFault::Drop), "upon events: some are lost"),
];
const LATE: SpanRange = SpanRange::new(Span::ZERO, Span::from_secs(5));

fn disturbances(_: &Values) -> Vec<Prediction> {
    let case = |(trigger, _, name): &(Trigger, _, &str)| {
        let prediction = Prediction::new(*name, Measurement::Happens);
        if *trigger == Trigger::Level { prediction.share(1.0, By::Formula) } else { prediction }
    };
    DISTURBED.iter().map(case).collect()
}

fn converged(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (trigger, treatment, _) = DISTURBED[case];
    let config = Config { trigger, ..Config::default() };
    let mut setup = setup(&config, &Load::default(), seed, Span::from_secs(180));
    let links = Links { from: Targets::All, to: Targets::All, both_ways: false };
    let disturb = |treatment| Fault {
        at: Time::ZERO,
        lasts: Some(Span::from_secs(60)),
        action: Action::Window(
            links,
            Change::Select(
                Selection { kind: Some("events".into()), which: Which::Share(values.share("disturbed")) },
                treatment,
            ),
        ),
    };
    setup.faults = treatment.map(disturb).into_iter().collect();
    let mut world = World::new(setup);
    while world.step().is_some() {}
    vec![ratio(u64::from(unfinished(&world.confirmed(STORE).catalog).is_none()), 1)]
}
