//! What became of the requests to each endpoint, and of the messages in each queue. It decides nothing, but `[expect]` can bound it.

use crate::instance::{Backlog, Fate, Instance};
use crate::message::Msg;
use crate::topology::Topology;
use crate::{CONSUMED, REDELIVERED};
use faultlab_check::outcomes::Outcomes;
use faultlab_check::{Findings, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::metrics::{Bin, Series};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::printable::{count, thousands};
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Share, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_report::words::short;
use faultlab_scenario::Measure;
use faultlab_scenario::kit::remarked;

const ENDPOINTS: &str = "Endpoints";
const QUEUES: &str = "Queues";

/// As many slices as the series of all operations has.
const SLICES: u64 = 200;

pub(crate) const MEASURES: &[Measure] = &[
    Measure::share("endpoint_success_rate", "The lowest success rate among the endpoints that clients ask", |stats| {
        let of_all = stats.success_rate().map(|share| u64::from(share.as_ppm()));
        remarked(stats, ENDPOINTS, "lowest_success_ppm").into_iter().chain(of_all).min()
    }),
    Measure::count("backlog", "The most messages that one queue held", |stats| remarked(stats, QUEUES, "most")),
    Measure::count("backlog_at_end", "The messages in all queues at the end", |stats| {
        remarked(stats, QUEUES, "at_end")
    }),
    Measure::time("backlog_age", "The longest that a message was in a queue", |stats| {
        remarked(stats, QUEUES, "age_ns")
    }),
    Measure::count("lost_in_queues", "Messages that queues had accepted and lost in a crash", |stats| {
        remarked(stats, QUEUES, "lost")
    }),
];

/// Counts as a run goes on.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) endpoints: Vec<String>,
    queues: Vec<(String, NodeId)>,
    /// Its series need the length of the run, so the first event makes them.
    outcomes: Option<Outcomes>,
    /// The endpoint of each operation, by its number.
    asked: Vec<u32>,
    most_messages: u64,
    /// The longest wait for a delivery. It also covers messages that a crash loses, and dead letters.
    longest_wait: Span,
}

impl Tally {
    pub(super) fn new(topology: &Topology) -> Self {
        Self {
            endpoints: topology.asked().into_iter().map(|(place, _)| topology.name(place)).collect(),
            queues: topology.queues().map(|(name, node)| (name.to_owned(), node)).collect(),
            ..Self::default()
        }
    }

    #[inline]
    fn outcomes(&mut self, world: &World<Msg>) -> &mut Outcomes {
        match self.outcomes {
            Some(ref mut outcomes) => outcomes,
            None => self.begin(world),
        }
    }

    #[cold]
    fn begin(&mut self, world: &World<Msg>) -> &mut Outcomes {
        let empty =
            |name: &String| (name.clone(), Series::new(world.until().since(world.stats().measured_from()), SLICES));
        self.outcomes.insert(Outcomes {
            endpoints: self.endpoints.iter().map(empty).collect(),
            queues: self.queues.iter().map(|(name, _)| empty(name)).collect(),
            ..Outcomes::default()
        })
    }

    /// Takes in what a client saw.
    pub(super) fn saw(&mut self, event: &HistoryEvent<Msg>, world: &World<Msg>) {
        match *event {
            HistoryEvent::Invoke { id, op, time, .. } => {
                self.asked.resize(self.asked.len().max(id.0 as usize + 1), 0);
                self.asked[id.0 as usize] = op.ask;
                if let Some(bin) = slice(&mut self.outcomes(world).endpoints, op.ask as usize, time, world) {
                    bin.unknown += 1;
                }
            }
            HistoryEvent::Return { id, outcome, invoked, time, .. } => {
                let Some(ask) = self.asked.get(id.0 as usize).copied() else { return };
                if let Some(bin) = slice(&mut self.outcomes(world).endpoints, ask as usize, invoked, world) {
                    end(bin, (outcome == Outcome::Ok).then(|| time.since(invoked)));
                }
            }
        }
    }

    /// Which endpoint an operation that it has seen asks.
    pub(super) fn endpoint(&self, event: &HistoryEvent<Msg>) -> usize {
        let (HistoryEvent::Invoke { id, .. } | HistoryEvent::Return { id, .. }) = event;
        self.asked.get(id.0 as usize).map_or(0, |ask| *ask as usize)
    }

    /// The broker of a queue has taken a step.
    pub(super) fn step(&mut self, world: &World<Msg>, node: NodeId, backlog: &Backlog) {
        let Some(queue) = self.queues.iter().position(|(_, broker)| *broker == node) else { return };
        if world.now() < world.stats().measured_from() {
            return;
        }
        self.most_messages = self.most_messages.max(backlog.messages() as u64);
        self.longest_wait = self.longest_wait.max(backlog.age_of_next(world.steady_clock(node)));
        let queues = &mut self.outcomes(world).queues;
        for (stored, fate) in &backlog.fates {
            let Some(bin) = slice(queues, queue, Time::from_nanos(stored.as_nanos()), world) else { continue };
            match fate {
                Fate::Stored => bin.unknown += 1,
                Fate::Consumed => end(bin, Some(world.steady_clock(node).since(*stored))),
                Fate::DeadLetter => end(bin, None),
            }
        }
    }

    /// Leaves the numbers and their remarks. Most may pile up at one node.
    pub(super) fn finish(&mut self, world: &World<Msg>, piling: Option<NodeId>, findings: &mut Findings) {
        let mut outcomes = std::mem::take(self.outcomes(world));
        outcomes.piling_queue =
            self.queues.iter().find(|(_, node)| Some(*node) == piling).map(|(name, _)| name.clone());
        let age = |node| backlog(world, node).map_or(Span::ZERO, |backlog| backlog.age(world.steady_clock(node)));
        outcomes.oldest = self.queues.iter().map(|(_, node)| age(*node)).collect();
        if let Some(remark) = remark_on_endpoints(&outcomes) {
            findings.remark(remark);
        }
        if !self.queues.is_empty() {
            findings.remark(self.remark_on_queues(&outcomes, world));
        }
        let [redelivered, consumed] = [REDELIVERED, CONSUMED].map(|counter| world.stats().note(counter.name));
        if redelivered > 2 * consumed {
            let note =
                "most deliveries failed: the consumer refused or failed them, or exceeded the queue's `timeout`.";
            findings.remark(Remark::note(note));
        }
        findings.observations().outcomes = outcomes;
    }

    fn remark_on_queues(&self, outcomes: &Outcomes, world: &World<Msg>) -> Remark {
        let bins = || outcomes.queues.iter().flat_map(|(_, series)| series.bins());
        let ages = bins().filter_map(|bin| bin.latency.max()).chain(outcomes.oldest.iter().copied());
        let age = ages.fold(self.longest_wait, Span::max);
        let at_end =
            self.queues.iter().filter_map(|(_, node)| backlog(world, *node)).map(|it| it.messages() as u64).sum();
        let lost = bins().map(|bin| bin.unknown).sum::<u64>().saturating_sub(at_end);
        let most = count(self.most_messages, "message");
        let mut text = text!("up to {most}, the oldest for {}; {} at the end", short(age), thousands(at_end));
        if lost > 0 {
            text +=
                text!("; {} lost in a crash, although their senders were told that they are stored", thousands(lost));
        }
        let dead: u64 = bins().map(|bin| bin.failed).sum();
        if dead > 0 {
            text += text!("; {} given up as dead letters", thousands(dead));
        }
        let counts = [("most", self.most_messages), ("at_end", at_end), ("age_ns", age.as_nanos()), ("lost", lost)];
        Remark::new(QUEUES, text).with_counts(counts)
    }
}

/// The slice of an endpoint or a queue for what began at this moment, unless that was in the warm-up.
fn slice<'s>(parts: &'s mut [(String, Series)], part: usize, began: Time, world: &World<Msg>) -> Option<&'s mut Bin> {
    let since = began.as_nanos().checked_sub(world.stats().measured_from().as_nanos())?;
    Some(parts.get_mut(part)?.1.at(Time::from_nanos(since)))
}

/// The messages of a broker, unless it is down.
fn backlog(world: &World<Msg>, node: NodeId) -> Option<&Backlog> {
    world.actor::<Instance>(node).filter(|_| world.is_up(node))?.backlog()
}

/// A request or a message has succeeded after some time, or has failed.
fn end(bin: &mut Bin, took: Option<Span>) {
    bin.unknown = bin.unknown.saturating_sub(1);
    match took {
        Some(took) => bin.latency.record(took),
        None => bin.failed += 1,
    }
}

/// The success rates of the worst endpoints, if there are several and any request was lost.
fn remark_on_endpoints(outcomes: &Outcomes) -> Option<Remark> {
    const SHOWN: usize = 3;
    let rate = |(name, series): &(String, Series)| {
        let bins = series.bins();
        // As for all operations: one that is open has failed once it has waited for a second, and longer than any success took.
        let in_bins = |span: Span| span.as_nanos().div_ceil(series.width().as_nanos()) as usize;
        let stuck_by_successes_since = |first: usize| -> u64 {
            let took = bins.iter().enumerate().filter_map(|(began, bin)| Some((began, in_bins(bin.latency.max()?))));
            let recent = took.filter(|(began, took)| began + took >= first).map(|(_, took)| took);
            let patience = recent.fold(in_bins(Span::from_secs(1)), usize::max);
            bins[..bins.len().saturating_sub(patience)].iter().map(|bin| bin.unknown).sum()
        };
        // If more than a few hang, the slow successes of a trouble that is long over do not excuse them.
        let stuck = Some(stuck_by_successes_since(bins.len() * 9 / 10)).filter(|stuck| *stuck > 10);
        let stuck = stuck.unwrap_or_else(|| stuck_by_successes_since(0));
        let ok: u64 = bins.iter().map(|bin| bin.latency.count()).sum();
        let all = ok + stuck + bins.iter().map(|bin| bin.failed).sum::<u64>();
        Some(((ok * 1_000_000).checked_div(all)?, all, name.clone()))
    };
    let mut rates: Vec<_> = outcomes.endpoints.iter().filter_map(rate).collect();
    rates.order_by_key(|(rate, ..)| *rate);
    let lowest = rates.first().map(|(rate, ..)| *rate).filter(|rate| *rate < 1_000_000 && rates.len() > 1)?;
    let words = |(rate, all, name): &(u64, u64, String)| {
        format!("{name} {} of {}", Share::from_ppm(*rate as u32 / 1_000 * 1_000), thousands(*all))
    };
    let shown: Vec<_> = rates.iter().take(SHOWN).map(words).collect();
    let which = if rates.len() > SHOWN { "the lowest success rates" } else { "success rates" };
    Some(
        Remark::new(ENDPOINTS, format!("{which}: {}", Text::join(shown, ", ")))
            .with_counts([("lowest_success_ppm", lowest)]),
    )
}
