//! What two-phase commit costs, by formula and here: messages, forced writes, locks, and the danger of being blocked.

use super::config::{Config, Load, Phases};
use super::locks::Waiting;
use super::message::{Answer, Msg};
use super::participant::Participant;
use super::pattern::TwoPhaseCommit;
use crate::business::{Business, Deal};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::workload::{self, Asking, Pace, Workload};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Figure, Law as Shares, Line, Measurement, Published, Statistic, Study};

pub(super) const ALL: &[Study] = &[MESSAGES, FORCED_WRITES, BLOCKING, BLOCKED_TIME, HOT_ROW];

const SOURCE: &str = "Gray, Notes on Data Base Operating Systems (1978); Mohan, Lindsay and Obermarck (1986), tables of messages and \
                      log writes for presumed abort";

/// A transaction whose costs are counted: a name, how many banks, what is wanted, with how many phases, and what the formulas say
/// about messages and forced writes.
type Priced = (&'static str, u32, &'static str, Phases, u64, u64);

const PRICES: [Priced; 8] = [
    ("2 participants commit", 2, "transfer 5 a1 -> a2", Phases::Two, 8, 5),
    ("5 participants commit", 5, "transfer 5 a1 -> a2 a3 a4 a5", Phases::Two, 20, 11),
    ("10 participants commit", 10, "transfer 5 a1 -> a2 a3 a4 a5 a6 a7 a8 a9 a10", Phases::Two, 40, 21),
    ("5 participants, of whom one says no", 5, "transfer 500 a1 -> a2 a3 a4 a5", Phases::Two, 14, 4),
    ("3 participants, of whom one only looks", 3, "transfer 5 a1 -> a2, surety a3", Phases::Two, 10, 5),
    ("5 participants, who all only look", 5, "look a1 a2 a3 a4 a5", Phases::Two, 10, 0),
    ("2 participants commit in three phases", 2, "transfer 5 a1 -> a2", Phases::Three, 12, 8),
    ("5 participants commit in three phases", 5, "transfer 5 a1 -> a2 a3 a4 a5", Phases::Three, 30, 17),
];

const MESSAGES: Study = Study {
    name: "2pc-messages",
    about: "Messages to commit a transaction with n participants, from the request to prepare to the last acknowledgement",
    source: SOURCE,
    assumes: "4n to commit; to abort 3n less one, because the participant that voted no needs no message; 2 for a \
              participant that only looks; 6n in three phases. The messages by which locks are taken belong to the transaction and \
              are not counted",
    measures: Measurement::Count,
    trials: 100,
    cases: || PRICES.iter().map(|price| counted(price, price.4)).collect(),
    figures: &[],
    law: None,
    trial: messages,
};

const FORCED_WRITES: Study = Study {
    name: "2pc-forced-writes",
    about: "Forced log writes until a transaction with n participants is finished",
    source: SOURCE,
    assumes: "2n + 1 to commit: every participant's promise and commit, and the decision; to abort the promises of those who voted yes; none \
              for who only looks; in three phases 3n + 2",
    measures: Measurement::Count,
    trials: 100,
    cases: || PRICES.iter().map(|price| counted(price, price.5)).collect(),
    figures: &[],
    law: None,
    trial: forced_writes,
};

fn counted(price: &Priced, count: u64) -> Case {
    let published = Published { statistic: Statistic::Mean, value: count as f64, within: 0.0, by: By::Formula };
    Case { name: price.0.to_owned(), published: vec![published], remark: "" }
}

fn messages(case: usize, seed: u64) -> Option<Span> {
    const KINDS: [&str; 8] = ["prepare", "vote", "pre-commit", "ready", "commit", "abort", "ack", "inquire"];
    let world = priced(case, seed);
    let kinds = world.stats().kinds();
    let sent = KINDS.iter().filter_map(|kind| kinds.get(kind)).map(|counts| counts.sent).sum();
    Some(Span::from_millis(sent))
}

fn forced_writes(case: usize, seed: u64) -> Option<Span> {
    Some(Span::from_millis(priced(case, seed).stats().note(super::FORCED_WRITES.name)))
}

/// One transaction without faults. Messages overtake each other, but an abort never overtakes the request to prepare: a participant that
/// received the abort first would not promise anything.
fn priced(case: usize, seed: u64) -> World<Msg> {
    let (_, banks, deal, phases, ..) = PRICES[case];
    let business = Business { banks, accounts: 1, ..Business::default() };
    let config = Config { business, phases, ..Config::default() };
    let latency = Distribution::Uniform(SpanRange::new(Span::from_millis(5), Span::from_millis(10)));
    let mut world = World::new(asked(&config, deal, latency, Span::from_millis(1), seed, Span::from_secs(3)));
    while world.step().is_some() {}
    world
}

/// A run in which one client asks for one deal, a second after its beginning.
fn asked(config: &Config, deal: &str, latency: Distribution, sync: Span, seed: u64, duration: Span) -> Setup<Msg> {
    let load = Load { clients: 1, ..Load::default() };
    let mut setup = Setup::new(TwoPhaseCommit::cluster(config, &load), seed, duration);
    setup.network.latency = latency;
    setup.sync = Distribution::Constant(sync);
    let (workload, pace) = <TwoPhaseCommit as Pattern>::load(config, &load);
    setup.load = Some(workload::Load { workload, pace, from: Time::ZERO, until: Time::MAX });
    let client = NodeId(config.business.parties() + config.coordinators);
    let op = deal.parse().expect("the deals of the studies are well written");
    setup.operations = vec![Asking { at: Time::ZERO + ASKED, client, op }];
    setup
}

/// When the deal is asked for.
const ASKED: Span = Span::from_secs(1);

/// Latency, length of a sync, and mean time between failures of the coordinator, in milliseconds.
const WINDOWS: [(u64, u64, u64); 7] =
    [(10, 2, 1_000), (10, 2, 100), (50, 10, 1_000), (1, 10, 1_000), (10, 2, 48), (10, 2, 24), (50, 10, 80)];

const BLOCKING: Study = Study {
    name: "2pc-blocking",
    about: "Probability that a transaction blocks because its coordinator fails between the request to prepare and the decision",
    source: "The window in which participants are or will be in doubt is w = one round trip and two forced writes; with failures at rate \
             r the share is 1 - exp(-r w)",
    assumes: "A coordinator whose time to failure is exponential and counts from the request to prepare; constant latency; all \
              participants are in doubt alike, so asking one another does not help",
    measures: Measurement::Happens,
    trials: 20_000,
    cases: || WINDOWS.iter().map(|window| blocking(*window)).collect(),
    figures: &[],
    law: Some(Shares {
        title: "Probability that a transaction is blocked by its coordinator",
        across: "time from the request to prepare to the decision, as a share of the coordinator's mean time to failure",
        upto: 2.0,
        lines: &[Line {
            name: "1 - exp(-r w)",
            formula: |window| 1.0 - libm::exp(-window),
            cases: &[(0, 0.024), (1, 0.24), (2, 0.12), (3, 0.022), (4, 0.5), (5, 1.0), (6, 1.5)],
        }],
    }),
    trial: blocked,
};

fn blocking((latency, sync, between): (u64, u64, u64)) -> Case {
    let window = (2 * latency + 2 * sync) as f64;
    let value = 1.0 - libm::exp(-window / between as f64);
    let name = format!("{latency} ms each way, {sync} ms a forced write, a failure every {between} ms");
    Case {
        name,
        published: vec![Published { statistic: Statistic::Share, value, within: 0.0, by: By::Formula }],
        remark: "",
    }
}

/// When the coordinator asks for votes: the client's request, the work and the answer have travelled.
fn asks_for_votes(latency: u64) -> Time {
    Time::ZERO + ASKED + Span::from_millis(3 * latency)
}

fn blocked(case: usize, seed: u64) -> Option<Span> {
    let (latency, sync, between) = WINDOWS[case];
    let config = Config { business: Business { banks: 2, accounts: 1, ..Business::default() }, ..Config::default() };
    let delay = Distribution::Constant(Span::from_millis(latency));
    let mut setup = asked(&config, "transfer 5 a1 -> a2", delay, Span::from_millis(sync), seed, Span::from_secs(3));
    let at = asks_for_votes(latency) + exponential(Span::from_millis(between), case, seed);
    setup.faults = vec![Fault { at, lasts: None, action: Action::Crash(Targets::Named(vec!["coordinator".into()])) }];
    let mut world = World::new(setup);
    while world.step().is_some() {}
    let in_doubt = |node| world.actor::<Participant>(NodeId(node)).is_some_and(|bank| !bank.doubts.is_empty());
    Some(Span::from_nanos(u64::from((0..2).any(in_doubt))))
}

/// A length with this mean, for a trial of a case.
fn exponential(mean: Span, case: usize, seed: u64) -> Span {
    let share = Stream::new(seed, Domain::Fault, u64::MAX - case as u64).below(1 << 53) as f64 / (1_u64 << 53) as f64;
    Span::from_nanos((-libm::log(1.0 - share) * mean.as_nanos() as f64) as u64)
}

const BLOCKED_TIME: Study = Study {
    name: "2pc-blocked-time",
    about: "How long participants are blocked when their coordinator fails between votes and decision",
    source: "Until the coordinator is back: with repair times exponential of mean m the median is m ln 2, the 99th percentile m ln 100",
    assumes: "Participants ask every 50 ms, so the answer comes up to 70 ms after the coordinator is back",
    measures: Measurement::Length,
    trials: 10_000,
    cases: || REPAIRS.iter().map(|repair| repaired(*repair)).collect(),
    figures: &[Figure {
        name: "",
        title: "How long banks are blocked by a coordinator that fails between votes and decision",
        cases: &[],
    }],
    law: None,
    trial: blocked_time,
};

/// Mean times to repair, in milliseconds.
const REPAIRS: [u64; 2] = [5_000, 20_000];

fn repaired(repair: u64) -> Case {
    let by = By::Formula;
    let number = |statistic, factor: f64, within| Published { statistic, value: repair as f64 * factor, within, by };
    Case {
        name: format!("repaired in {} s on average", repair / 1_000),
        published: vec![
            number(Statistic::Mean, 1.0, 0.04),
            number(Statistic::Quantile(500), libm::log(2.0), 0.06),
            number(Statistic::Quantile(990), libm::log(100.0), 0.10),
        ],
        remark: "",
    }
}

fn blocked_time(case: usize, seed: u64) -> Option<Span> {
    let business = Business { banks: 2, accounts: 1, ..Business::default() };
    let config = Config { business, inquire: Span::from_millis(50), ..Config::default() };
    let delay = Distribution::Constant(Span::from_millis(10));
    let mut setup = asked(&config, "transfer 5 a1 -> a2", delay, Span::from_millis(2), seed, Span::from_secs(3_600));
    // In the middle of the window: the votes are on their way.
    let at = asks_for_votes(10) + Span::from_millis(15);
    let lasts = Some(exponential(Span::from_millis(REPAIRS[case]), case, seed));
    setup.faults = vec![Fault { at, lasts, action: Action::Crash(Targets::Named(vec!["coordinator".into()])) }];
    let mut world = World::new(setup);
    while let Some(step) = world.step() {
        let free = |node| world.actor::<Participant>(NodeId(node)).is_some_and(|bank| bank.doubts.is_empty());
        if step.time > at + Span::from_millis(20) && (0..2).all(free) {
            return Some(step.time.since(at));
        }
    }
    None
}

/// Clients, coordinators, latency and length of a sync in milliseconds.
const HOT: [(u32, u32, u64, u64); 5] = [(10, 1, 5, 1), (40, 1, 5, 1), (40, 4, 5, 1), (10, 1, 1, 5), (10, 1, 25, 1)];

const HOT_ROW: Study = Study {
    name: "2pc-hot-row",
    about: "Time between two transactions that change the same account, with any number of clients",
    source: "A lock held for h admits 1/h transactions a second; h is two round trips (locks, votes) and two forced writes (promise, \
             decision). A disk makes one write at a time: if one takes longer than a round trip, the next promise waits for the rest of \
             the last commit",
    assumes: "All clients pay from one account into accounts of their own at another bank; constant latency, a queue for the lock, and \
              coordinators and banks whose disks do nothing else",
    measures: Measurement::Length,
    trials: 20,
    cases: || HOT.iter().map(|hot| hot_row(*hot)).collect(),
    figures: &[],
    law: None,
    trial: between_two,
};

fn hot_row((clients, coordinators, latency, sync): (u32, u32, u64, u64)) -> Case {
    let value = (4 * latency + 2 * sync + sync.saturating_sub(2 * latency)) as f64;
    let several = if coordinators == 1 { "" } else { "s" };
    let name = format!(
        "{clients} clients, {coordinators} coordinator{several}, {latency} ms each way, {sync} ms a forced write: {:.1} a second",
        1_000.0 / value
    );
    Case {
        name,
        published: vec![Published { statistic: Statistic::Mean, value, within: 0.01, by: By::Formula }],
        remark: "",
    }
}

/// All clients pay from the first account into one of their own.
struct OneAccount;

impl Workload<Msg> for OneAccount {
    fn next(&mut self, client: usize, _: u64, _: &mut Stream) -> Option<Deal> {
        Some(Deal::Transfer { amount: 1, from: 1, to: [2 * client as u32 + 2].into(), surety: None })
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        answer.outcome()
    }
}

fn between_two(case: usize, seed: u64) -> Option<Span> {
    let (clients, coordinators, latency, sync) = HOT[case];
    let business = Business { banks: 2, accounts: clients, balance: 1_000_000, ..Business::default() };
    let patient = Span::from_secs(60);
    let config = Config {
        business,
        coordinators,
        locks: Waiting::Queue,
        vote_timeout: patient,
        idle_timeout: patient,
        retry: patient,
        give_up: patient,
        ..Config::default()
    };
    let load = Load { clients, ..Load::default() };
    let mut setup = Setup::new(TwoPhaseCommit::cluster(&config, &load), seed, Span::from_secs(30));
    setup.network.latency = Distribution::Constant(Span::from_millis(latency));
    setup.sync = Distribution::Constant(Span::from_millis(sync));
    let think = SpanRange::new(Span::ZERO, Span::from_millis(1));
    let (workload, pace) = (Box::new(OneAccount), Pace::Closed { think });
    setup.load = Some(workload::Load { workload, pace, from: Time::ZERO, until: Time::MAX });
    let mut world = World::new(setup);
    // The first few seconds fill the queue.
    let (mut first, mut count) = (None, 0);
    while let Some(step) = world.step() {
        for event in world.history() {
            if let (HistoryEvent::Return { outcome: Outcome::Ok, time, .. }, true) = (event, step.time >= FULL) {
                match first {
                    None => first = Some(*time),
                    Some(first) => {
                        count += 1;
                        if count == 200 {
                            return Some(Span::from_nanos(time.since(first).as_nanos() / count));
                        }
                    }
                }
            }
        }
    }
    None
}

/// From when on transactions are counted.
const FULL: Time = Time::from_nanos(3_000_000_000);
