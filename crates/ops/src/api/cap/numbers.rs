//! The run of a store in numbers.

use super::experiment::Experiment;
use super::outcomes::{Mark, OpOutcome};
use super::stores::Run;
use faultlab_core::engine::Span;
use serde::Serialize;
use std::collections::BTreeMap;

/// How many of some operations were answered, rightly or not.
#[derive(Clone, Copy, Serialize)]
pub struct Availability {
    pub answered: u64,
    pub asked: u64,
}

impl Availability {
    pub fn of(run: &Run, counts: &dyn Fn(&Mark) -> bool) -> Self {
        let asked = run.marks.iter().filter(|mark| counts(mark));
        Self {
            answered: asked.clone().filter(|mark| mark.outcome != OpOutcome::Refused).count() as u64,
            asked: asked.count() as u64,
        }
    }

    /// That of the minority and that of the majority, during the partition.
    pub fn of_sides(it: &Experiment, run: &Run) -> [Self; 2] {
        [true, false]
            .map(|side| Self::of(run, &|mark| it.is_partitioned(mark.at) && it.is_cut_off(mark.client) == side))
    }

    /// Rounded down, so that 100% means all.
    pub fn percent(self) -> String {
        format!("{}%", self.answered * 100 / self.asked.max(1))
    }
}

/// The mean latency of reads and that of writes, before the partition.
pub fn latencies(it: &Experiment, run: &Run) -> [Option<Span>; 2] {
    [false, true].map(|is_write| {
        let before = run.marks.iter().filter(|mark| mark.at < it.outage().start && mark.is_write == is_write);
        let nanos = before.filter_map(|mark| mark.latency).map(Span::as_nanos);
        nanos.clone().sum::<u64>().checked_div(nanos.count() as u64).map(Span::from_nanos)
    })
}

/// The run of a store for scripts.
#[derive(Serialize)]
pub struct Numbers {
    store: &'static str,
    title: &'static str,
    like: &'static str,
    pattern: &'static str,
    verdict: &'static str,
    digest: String,
    operations: BTreeMap<&'static str, usize>,
    minority: Availability,
    majority: Availability,
    read_mean_ns: Option<u64>,
    write_mean_ns: Option<u64>,
    timeline: Timeline,
}

/// What a picture needs.
#[derive(Serialize)]
struct Timeline {
    slot_ns: u64,
    partition_ns: [u64; 2],
    cut_off: usize,
    /// Each client has a text with a letter for each slot. The clients that are cut off come first.
    clients: Vec<String>,
}

impl Run {
    pub fn numbers(&self, it: &Experiment) -> Numbers {
        let [minority, majority] = Availability::of_sides(it, self);
        let [read, write] = latencies(it, self).map(|latency| latency.map(Span::as_nanos));
        let outcomes = OpOutcome::ALL.map(|outcome| (outcome.word(), self.count(outcome)));
        Numbers {
            store: self.store.name,
            title: self.store.title,
            like: self.store.like,
            pattern: self.store.pattern,
            verdict: self.report.verdict.word(),
            digest: self.report.digest.to_string(),
            operations: outcomes.into(),
            minority,
            majority,
            read_mean_ns: read,
            write_mean_ns: write,
            timeline: self.timeline(it),
        }
    }

    fn timeline(&self, it: &Experiment) -> Timeline {
        let mut clients: Vec<u32> = (0..it.clients()).collect();
        clients.sort_unstable_by_key(|client| (it.site(*client), *client));
        let letters = |client: &u32| {
            let mut letters = vec![' '; it.slots() as usize];
            for mark in self.marks.iter().filter(|mark| mark.client == *client) {
                let slot = (mark.at - it.start()).as_nanos() / it.slot().as_nanos();
                letters[slot as usize] = mark.outcome.letter();
            }
            String::from_iter(letters)
        };
        Timeline {
            slot_ns: it.slot().as_nanos(),
            partition_ns: [(it.outage().start - it.start()).as_nanos(), (it.outage().end - it.start()).as_nanos()],
            cut_off: clients.iter().filter(|client| it.is_cut_off(**client)).count(),
            clients: clients.iter().map(letters).collect(),
        }
    }
}
