//! How often a pause lasts longer than the lease, against the formula.

use super::message::{Add, Msg};
use super::{Config, GRANTS, Load, Lock};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Measurement, Model, Parameter, Prediction, Published, Statistic, Study};

/// What a pause of the holder does without fencing tokens.
pub(super) const WITHOUT_FENCING: Study = Study {
    name: "lock-without-fencing",
    about: "How often another client gets the lock while its holder is paused",
    source: "The holder renews its lease T after every third of it, and is paused at a random moment for an exponential time with mean m. \
             The lease ends during the pause with a probability of 3 (m/T) (exp(-2T/3m) - exp(-T/m)). Without fencing tokens a write \
             after the pause can then do harm",
    assumes: "T = 900 ms; messages take 0.1 ms; another client asks for the lock every 5 ms",
    measures: Measurement::Happens,
    trials: 4_000,
    cases,
    figures: &[],
    law: None,
    trial,
};

/// The same for any lease and any mean pause.
pub(super) const ANY_PAUSE: Model = Model::new(
    WITHOUT_FENCING.name,
    WITHOUT_FENCING.about,
    |values| {
        let longer = values.float("pause") / values.float("lease");
        // The lease ends during the pause if this lasts longer than what is left, which is between two thirds of the lease and all.
        let share = 3.0 * longer * (libm::exp(-2.0 / (3.0 * longer)) - libm::exp(-1.0 / longer));
        let (pause, lease) = (values.length("pause"), values.length("lease"));
        vec![
            Prediction::new(format!("pauses of {pause} on average, lease {lease}"), Measurement::Happens)
                .share(share, By::Formula),
        ]
    },
    |values, _, seed| vec![given_to_another(values.length("lease"), values.length("pause"), seed)],
)
.with_source(WITHOUT_FENCING.source, "Messages take 0.1 ms; another client asks for the lock every 5 ms")
.with_parameters(&[
    Parameter::length("lease", "How long the lock is granted", LEASE, Span::from_millis(300), Span::from_secs(10)),
    Parameter::length("pause", "How long a pause lasts on average", LEASE, Span::from_millis(10), Span::from_secs(10)),
])
.with_trials(WITHOUT_FENCING.trials);

const LEASE: Span = Span::from_millis(900);

/// The mean pause, and the probability that follows from it.
const CASES: [(&str, Span, f64); 3] = [
    ("pauses of half a lease on average", Span::from_millis(450), 0.192_393),
    ("pauses of a lease on average", Span::from_millis(900), 0.436_613),
    ("pauses of two leases on average", Span::from_millis(1_800), 0.660_004),
];

fn cases() -> Vec<Case> {
    let case = |(name, _, share): &(&str, Span, f64)| {
        let published = Published { statistic: Statistic::Share, value: *share, within: 0.0, by: By::Formula };
        Case { name: (*name).to_owned(), published: vec![published], remark: "" }
    };
    CASES.iter().map(case).collect()
}

fn trial(case: usize, seed: u64) -> Option<Span> {
    Some(given_to_another(LEASE, CASES[case].1, seed))
}

/// Whether another client gets the lock during one pause of its holder.
fn given_to_another(lease: Span, mean_pause: Span, seed: u64) -> Span {
    let mut rng = Stream::new(seed, Domain::Fault, u64::MAX);
    let pause = Distribution::exponential(mean_pause).draw(rng.bits()).max(Span::from_nanos(1));
    let third = Span::from_nanos(lease.as_nanos() / 3);
    let begin = Time::ZERO + Span::from_secs(2) + rng.span(SpanRange::new(Span::ZERO, third));
    let mut world = World::new(setup(
        seed,
        lease,
        Fault { at: begin, lasts: Some(pause), action: Action::Pause(Targets::Named(vec!["c1".into()])) },
    ));
    while world.step().is_some_and(|step| step.time < begin + pause) && world.stats().note(GRANTS.name) < 2 {}
    let happened = world.stats().note(GRANTS.name) > 1 && world.now() < begin + pause;
    Span::from_nanos(u64::from(happened))
}

/// The first client holds the lock for the whole run, and the second one wants it.
fn setup(seed: u64, lease: Span, fault: Fault) -> Setup<Msg> {
    let work = SpanRange::exactly(Span::from_secs(3_600));
    let retry = Span::from_millis(5);
    let config = Config { lease, fencing: false, work, retry, give_up: work.max, ..Config::default() };
    let load = Load { clients: 2, ..Load::default() };
    let mut setup = Setup::new(Lock::cluster(&config, &load), seed, Span::from_secs(60));
    setup.network.latency = Distribution::Constant(Span::from_micros(100));
    setup.sync = Distribution::Constant(Span::ZERO);
    let (workload, pace) = <Lock as Pattern>::load(&config, &load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    let ask = |client, millis| Asking { at: Time::ZERO + Span::from_millis(millis), client: NodeId(client), op: Add };
    setup.operations = vec![ask(2, 1_000), ask(3, 1_500)];
    setup.faults = vec![fault];
    setup
}
