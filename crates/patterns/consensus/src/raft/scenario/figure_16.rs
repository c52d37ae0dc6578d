//! Figure 16 of the paper: how long a cluster is without a leader when its leader crashes, for several ranges of election
//! timeouts.
//!
//! The authors crashed the leader of five real servers a thousand times for each range, on purpose at a bad moment: all
//! followers had just heard a heartbeat, so that their timers began together, and their logs differed, so that some of them
//! could not win. A trial here is that moment. It begins when the last heartbeat arrives; the leader is down already, and
//! how long ago it crashed, or how soon it will, is drawn.
//!
//! **What had to be found out.** The paper tells that a broadcast and a disk write together took about 15 ms, and not how
//! these divide; but that decides how votes split. A voter's mind is made up when the request arrives, not when its answer
//! does, so every candidate within a request's way of the first one splits the vote, and the answer's way only delays the
//! end. A request's way of 2 ms and an answer's of 12 ms, of which the voter's disk is the larger part, give the published
//! numbers; with 1 ms the median of 150 to 155 ms would be half of what was published, with 3 ms it would be above. The 2 ms were
//! fitted to that one number, in whole milliseconds; that the others follow is the test.
//!
//! **What is built for it.** Nothing in the protocol. The servers find their logs on their disks when the run begins
//! ([`Setup::disks`]), n1 is down from the beginning, and a fault of links delays votes and nothing else.

use super::Raft;
use super::studies::elected;
use super::workload::Load;
use crate::raft::disk::{Content, Entries, Entry, Position, RaftWrite};
use crate::raft::{Config, Disk, Msg, Write};
use faultlab_core::actor::Durable as _;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::window::{Change, MessageFault, Selection, Which};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Links, Targets};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Figure, Measurement, Published, Statistic, Study};

/// How long there is no leader.
pub(super) const FIGURE_16: Study = Study {
    name: "raft-figure-16",
    about: "Time without a leader after the leader of five servers crashed, for ten ranges of election timeouts (the paper's \
            figure 16)",
    source: "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), section 9.3 and figure 16; also \
             Ongaro's dissertation, chapter 9. For each range the leader was crashed 1,000 times; heartbeats every half of the \
             least timeout; a broadcast and a disk write took some 15 ms. Published is what the text says: the curves of the \
             figure were not read off. Beside it the values of an independent event simulation of the same model",
    assumes: "A request takes 2 ms and is decided when it arrives; its answer takes 12 ms, the voter's disk included. The paper \
              gives only the sum. The 2 ms were fitted, in whole milliseconds, to the median of 150 to 155 ms, so that number \
              confirms nothing; the others are the test. A candidate's own write delays nothing. The last heartbeat reaches all four \
              followers at the same moment, and the leader crashes at any moment of a heartbeat's interval. The logs differ: \
              two followers lack the last entries and cannot win. Time ends when a candidate holds a majority; there \
              are no pre-votes. Delays are constant, while those of a real cluster vary, so with equal timeouts no leader is ever \
              elected here, where it took more than 10 s there. Agreement is 20 % of a published number, or that it lies in the interval. \
              The longest of 1,000 trials is a draw of chance itself: its interval is that in which 90 of 100 such experiments \
              would find theirs; to know it takes 20 times the paper's trials",
    measures: Measurement::Length,
    trials: 20_000,
    cases: || RANGES.iter().map(case).collect(),
    figures: &[
        Figure {
            name: "randomness",
            title: "Time without a leader, by the randomness of election timeouts",
            cases: &[0, 1, 2, 3, 4, 5],
        },
        Figure {
            name: "shorter",
            title: "Time without a leader, by the length of election timeouts",
            cases: &[6, 7, 8, 9, 5],
        },
    ],
    law: None,
    trial: |case, seed| leaderless(&Trial::of(&RANGES[case]), seed),
};

/// A range of election timeouts in milliseconds, and what is known about it: what was printed, and what an independent
/// simulation gave.
struct Range {
    least: u64,
    most: u64,
    printed: &'static [(Statistic, f64)],
    simulated: &'static [(Statistic, f64)],
}

const MEDIAN: Statistic = Statistic::Quantile(500);
const LONGEST: Statistic = Statistic::LongestOf(1_000);
const TEN_SECONDS: Statistic = Statistic::Longer(Span::from_secs(10));
/// How far a published number may be off. It comes from real machines, whose delays are not known well.
const WITHIN: f64 = 0.20;
/// How far the independent simulation's may be off: it is the same model.
const SAME_MODEL: f64 = 0.10;

const fn range(
    (least, most): (u64, u64),
    printed: &'static [(Statistic, f64)],
    simulated: &'static [(Statistic, f64)],
) -> Range {
    Range { least, most, printed, simulated }
}

/// The upper plot's ranges, then those of the lower plot that are not among them.
const RANGES: [Range; 10] = [
    range((150, 150), &[(TEN_SECONDS, 1.0)], &[(TEN_SECONDS, 1.0)]),
    range((150, 151), &[], &[(MEDIAN, 2_202.0)]),
    range((150, 155), &[(MEDIAN, 287.0)], &[(MEDIAN, 257.0), (Statistic::Mean, 285.0)]),
    range((150, 175), &[], &[(MEDIAN, 142.0)]),
    range((150, 200), &[(LONGEST, 513.0)], &[(MEDIAN, 149.0), (LONGEST, 509.0)]),
    range((150, 300), &[], &[(MEDIAN, 175.0), (LONGEST, 442.0)]),
    range((12, 24), &[(Statistic::Mean, 35.0), (LONGEST, 152.0)], &[(Statistic::Mean, 39.0), (LONGEST, 128.0)]),
    range((25, 50), &[], &[(Statistic::Mean, 49.0)]),
    range((50, 100), &[], &[(Statistic::Mean, 75.0)]),
    range((100, 200), &[], &[(Statistic::Mean, 129.0)]),
];

fn case(range: &Range) -> Case {
    let known = |by, within| {
        move |(statistic, value): &(Statistic, f64)| Published { statistic: *statistic, value: *value, within, by }
    };
    let printed = range.printed.iter().map(known(By::Print("paper"), WITHIN));
    let simulated = range.simulated.iter().map(known(By::Simulation, SAME_MODEL));
    let name = format!("{}–{} ms", range.least, range.most);
    let remark = if range.printed.is_empty() { "The paper's text has no number for this range." } else { "" };
    Case { name, published: printed.chain(simulated).collect(), remark }
}

/// What decides a trial, besides its seed.
struct Trial {
    timeouts: SpanRange,
    /// The way between a candidate and a voter.
    request: Span,
    /// How much longer an answer takes: the voter's disk, most of all.
    disk: Span,
    /// How many entries the followers' logs have.
    logs: [usize; 4],
}

impl Trial {
    fn of(range: &Range) -> Self {
        let millis = Span::from_millis;
        Self {
            timeouts: SpanRange::new(millis(range.least), millis(range.most)),
            request: millis(2),
            disk: millis(10),
            logs: [3, 3, 2, 1],
        }
    }
}

impl Trial {
    /// How long a trial may last; a longer one has no end. Where timeouts do not differ, votes split for ever, and all that is
    /// asked is whether it takes 10 s.
    fn patience(&self) -> Span {
        Span::from_secs(if self.timeouts.is_fixed() { 11 } else { 100 })
    }
}

/// From the leader's crash to the moment when a candidate holds a majority.
fn leaderless(trial: &Trial, seed: u64) -> Option<Span> {
    let heartbeat = Span::from_nanos(trial.timeouts.min.as_nanos() / 2);
    let mut world = World::new(orphaned(trial, heartbeat, seed));
    let (at, _) = elected(&mut world)?;
    // The last heartbeat was sent a request's way before it arrived, at time zero; the crash came at any moment after.
    let crash = Stream::new(seed, Domain::Plan, 0).span(SpanRange::new(Span::ZERO, heartbeat));
    Some((at + trial.request).since(Time::ZERO + crash))
}

/// Five servers at the moment when their leader's last heartbeat arrives: n1 led term 1, and is down.
fn orphaned(trial: &Trial, heartbeat: Span, seed: u64) -> Setup<Msg> {
    let election_timeout = trial.timeouts;
    let config = Config { election_timeout, heartbeat, pre_vote: false, check_quorum: false, ..Config::default() };
    let cluster = Raft::cluster(&config, &Load { clients: 0, ..Load::default() });
    let mut setup = Setup::new(cluster, seed, trial.patience());
    setup.disks = (1..).map(NodeId).zip(trial.logs.map(disk)).collect();
    setup.sync = Distribution::Constant(Span::ZERO);
    setup.network.latency = Distribution::Constant(trial.request);
    let votes = Selection { kind: Some("vote".into()), which: Which::All };
    let late = MessageFault::Delay(SpanRange::exactly(trial.disk));
    let everywhere = Links { from: Targets::All, to: Targets::All, both_ways: false };
    setup.faults =
        [Action::Crash(Targets::Named(vec!["n1".into()])), Action::Window(everywhere, Change::Select(votes, late))]
            .into_iter()
            .map(|action| Fault { at: Time::ZERO, lasts: None, action })
            .collect();
    setup
}

/// A follower's disk in term 1, whose log has so many entries.
fn disk(entries: usize) -> Disk {
    let mut disk = Disk::default();
    let entry = Entry { term: 1, content: Content::Empty };
    let log = RaftWrite::Append { after: Position::default(), entries: Entries::from(&vec![entry; entries][..]) };
    for write in [RaftWrite::Term { term: 1, vote: Some(NodeId(0)) }, log] {
        disk.apply(&Write::Raft(write));
    }
    disk
}
