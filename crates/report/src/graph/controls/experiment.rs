//! Which faults a run needed for each kind of harm that it shows.

use super::{Controls, FEWEST, FaultControl, describe};
use crate::graph::{CallGraph, CallNumbers, Effect, Kind, background, health};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::sim::Stats;
use faultlab_experiment::{Change, Count, Runner, Test, minimal};
use std::rc::Rc;

/// The budget. Each fault takes about two runs, so more faults or more events in all are only removed together.
const MAX_FAULTS: usize = 6;
const MAX_EVENTS: u64 = 30_000_000;

/// A kind of harm, and after which time an answer counts as slow for it.
type Measure = (Effect, Option<Span>);

/// Repeats a run without the faults that have these numbers. `None` if it does not come to its end.
type Repeat<'a> = &'a dyn Fn(&[usize]) -> Option<(Stats, CallGraph)>;

/// The names of the bounds that a run misses.
type Missed<'a> = &'a dyn Fn(&Stats) -> Vec<String>;

pub(super) struct Run {
    stats: Stats,
    pub(super) graph: CallGraph,
    missed: Vec<String>,
}

impl Run {
    fn count(&self, (effect, slow_after): Measure) -> Count {
        let Self { stats, graph, .. } = self;
        match effect {
            Effect::Failed => Count { all: stats.invoked, bad: stats.unsuccessful() },
            Effect::Slowed => {
                let late = stats.latency.buckets().filter(|(latency, _)| slow_after.is_some_and(|it| *latency > it));
                Count { all: stats.invoked, bad: late.map(|(_, count)| count).sum() }
            }
            Effect::Backlog => {
                let slices = graph.nodes.iter().filter(|node| node.kind == Kind::Queue).flat_map(|queue| &queue.slices);
                slices.map(|it| Count { all: it.requests, bad: it.requests * u64::from(health::has_backlog(it)) }).sum()
            }
            Effect::Background => {
                let is_unawaited =
                    |from: usize| graph.nodes[from].kind == Kind::Queue || background::is_job(graph, from);
                let calls = graph.calls.iter().filter(|call| is_unawaited(call.from));
                calls
                    .map(|call| CallNumbers::over(&call.slices))
                    .map(|it| Count { all: it.calls, bad: it.failed_calls })
                    .sum()
            }
            Effect::None => Count::default(),
        }
    }
}

/// A fault without which some harm goes away.
pub(super) struct Culprit<'g> {
    pub(super) fault: &'g str,
    /// The worst kind of that harm.
    pub(super) effect: Effect,
    pub(super) breaks_a_bound: bool,
    /// Whether chance may explain what its removal changes.
    pub(super) is_doubtful: bool,
}

/// A run and its repetitions. Faults go by their words.
pub(super) struct Experiment<'g> {
    graph: &'g CallGraph,
    repeat: Repeat<'g>,
    missed: Missed<'g>,
    /// By the numbers of the faults that each lacks.
    runner: Runner<Vec<usize>, Option<Rc<Run>>>,
    /// The faults that are tried one by one.
    faults: Vec<&'g str>,
    actual: Rc<Run>,
    pub(super) healthy: Rc<Run>,
    late_after: Option<Span>,
}

impl CallGraph {
    /// This graph of `run`, with causes that control runs have checked. `None` if there is nothing to check.
    pub fn checked(&self, run: &Stats, repeat: Repeat, missed: Missed) -> Option<Self> {
        let experiment = Experiment::new(self, run, repeat, missed)?;
        let culprits = experiment.culprits();
        let counted = experiment.counted();
        let is_counted = experiment.count(&experiment.actual, counted).bad >= FEWEST;
        if !is_counted && culprits.is_empty() {
            return None;
        }
        let mut graph = self.clone();
        if is_counted || culprits.iter().any(|culprit| culprit.breaks_a_bound) {
            graph.controls = Some(experiment.controls(&culprits)?);
        }
        if !experiment.faults.is_empty() {
            describe::causes(&mut graph, &experiment, &culprits)?;
        }
        Some(graph)
    }
}

impl<'g> Experiment<'g> {
    fn new(graph: &'g CallGraph, stats: &Stats, repeat: Repeat<'g>, missed: Missed<'g>) -> Option<Self> {
        let all = Vec::from_iter(graph.targets.iter().map(|target| target.fault));
        let run = |(stats, graph)| Rc::new(Run { missed: missed(&stats), stats, graph });
        let runner = Runner::with_budget(MAX_EVENTS);
        let healthy = (!all.is_empty()).then(|| runner.run(all.clone(), || repeat(&all).map(run)))??;
        let actual = runner.run(Vec::new(), || Some(run((stats.clone(), graph.clone()))))?;
        let mut faults = Vec::from_iter(graph.faults.iter().map(|(words, _)| words.as_str()));
        faults.sort_unstable();
        faults.dedup();
        if faults.len() > MAX_FAULTS || faults.len() > 2 && 2 * faults.len() as u64 > runner.affords(stats.events) {
            faults.clear();
        }
        let late_after = late_after(stats, &healthy.stats);
        Some(Self { graph, repeat, missed, runner, faults, actual, healthy, late_after })
    }

    /// The run that has only these faults.
    pub(super) fn with(&self, kept: &[&str]) -> Option<Rc<Run>> {
        let faults = self.graph.faults.iter().zip(&self.graph.targets);
        let removed = faults.filter(|((words, _), _)| !kept.contains(&words.as_str())).map(|(_, it)| it.fault);
        let removed = Vec::from_iter(removed);
        self.runner.run(removed.clone(), || {
            let (stats, graph) = (self.repeat)(&removed)?;
            Some(Rc::new(Run { missed: (self.missed)(&stats), stats, graph }))
        })
    }

    fn without(&self, fault: &str) -> Option<Rc<Run>> {
        self.with(&Vec::from_iter(self.faults.iter().copied().filter(|other| *other != fault)))
    }

    /// How much of one kind of harm a run has.
    pub(super) fn count(&self, run: &Run, effect: Effect) -> Count {
        run.count((effect, self.late_after))
    }

    /// How a run differs from the actual one in one kind of harm.
    fn change(&self, run: Option<Rc<Run>>, measure: Measure) -> Change {
        run.map_or(Change::Unknown, |run| Test::ANY.compare(run.count(measure), self.actual.count(measure)))
    }

    /// How much of one kind of harm a fault explains: by itself, or together with the others.
    pub(super) fn harm(&self, fault: &str, effect: Effect) -> u64 {
        let bad = |run: Option<Rc<Run>>| run.map_or(0, |run| self.count(&run, effect).bad);
        let added = self.count(&self.actual, effect).bad.saturating_sub(bad(self.without(fault)));
        added.max(bad(self.with(&[fault])).saturating_sub(self.count(&self.healthy, effect).bad))
    }

    /// The bounds that only the faults break.
    fn broken<'r>(&'r self, run: &'r Run) -> impl Iterator<Item = &'r String> {
        run.missed.iter().filter(|bound| !self.healthy.missed.contains(bound))
    }

    /// Whether failed requests matter most in this run, or slow ones.
    pub(super) fn counted(&self) -> Effect {
        let Count { all, bad } = self.count(&self.actual, Effect::Failed);
        let adds_failures = self.change(self.with(&[]), (Effect::Failed, None)) == Change::Better;
        // Failures that the system has anyway matter more than the delay that a fault adds, unless that breaks a bound.
        let fails_anyway = bad >= FEWEST.max(all / 100) && self.broken(&self.actual).next().is_none();
        if self.late_after.is_none() || adds_failures || fails_anyway { Effect::Failed } else { Effect::Slowed }
    }

    /// The fewest faults that are enough for something. One fault may keep the requests away from another, which would do the same
    /// harm without it. So those whose removal changes least go first.
    fn needed(&self, measure: Measure, is_enough: impl Fn(Option<Rc<Run>>) -> bool) -> Vec<&'g str> {
        let actual = self.actual.count(measure).bad;
        let mut faults = self.faults.clone();
        faults.order_by_key(|fault| self.without(fault).map(|run| run.count(measure).bad.abs_diff(actual)));
        minimal(faults, |kept| is_enough(self.with(kept)))
    }

    fn culprits(&self) -> Vec<Culprit<'g>> {
        let mut culprits: Vec<Culprit> = Vec::new();
        // One fault may hold a few requests up for very long, and another many for a shorter time.
        let twice_usual = self.late_after.and(self.healthy.stats.latency.quantile(990)).map(|usual| usual.times(2));
        let measures = [
            (Effect::Failed, None),
            (Effect::Slowed, self.late_after),
            (Effect::Slowed, twice_usual),
            (Effect::Backlog, None),
            (Effect::Background, None),
        ];
        for measure @ (effect, _) in measures {
            let removal = self.change(self.with(&[]), measure);
            // If nothing fails without faults, even one failure is their work.
            let is_only = effect == Effect::Failed && self.count(&self.healthy, effect).bad == 0;
            if removal != Change::Better && !(is_only && removal == Change::Unknown) {
                continue;
            }
            let needed = self.needed(measure, |run| matches!(self.change(run, measure), Change::Same | Change::Worse));
            for fault in needed.iter().copied() {
                let others = Vec::from_iter(needed.iter().copied().filter(|other| *other != fault));
                let is_doubtful = self.change(self.with(&others), measure) == Change::Unknown;
                if culprits.iter().all(|known| known.fault != fault) {
                    culprits.push(Culprit { fault, effect, breaks_a_bound: false, is_doubtful });
                }
            }
        }
        for bound in self.broken(&self.actual) {
            let needed =
                self.needed((self.counted(), self.late_after), |run| run.is_some_and(|run| run.missed.contains(bound)));
            // Near a bound, any fault may tip the balance by chance. One without a measured harm counts only if no other has any.
            if culprits.iter().all(|it| !needed.contains(&it.fault)) {
                let culprit = |fault| Culprit { fault, effect: Effect::None, breaks_a_bound: true, is_doubtful: false };
                culprits.extend(needed.iter().copied().map(culprit));
            }
            let is_enough = |fault| self.with(&[fault]).is_some_and(|alone| alone.missed.contains(bound));
            culprits.iter_mut().for_each(|it| it.breaks_a_bound |= needed.contains(&it.fault) || is_enough(it.fault));
        }
        culprits
    }

    fn controls(&self, culprits: &[Culprit]) -> Option<Controls> {
        let counted = self.counted();
        let bad = |run: &Run| self.count(run, counted).bad;
        let control = |fault: &&str| {
            let (alone, without) = (self.with(&[fault])?, self.without(fault)?);
            let breaks_alone = Vec::from_iter(self.broken(&alone).cloned());
            let is_culprit = culprits.iter().any(|it| it.fault == *fault && it.breaks_a_bound);
            let is_joint =
                |bound: &&String| is_culprit && !breaks_alone.contains(bound) && !without.missed.contains(bound);
            let breaks = breaks_alone.iter().chain(self.broken(&self.actual).filter(is_joint)).cloned().collect();
            Some(FaultControl {
                fault: fault.to_string(),
                without: bad(&without),
                alone: bad(&alone),
                breaks,
                breaks_alone,
            })
        };
        Some(Controls {
            late_after_ns: self.late_after.filter(|_| counted == Effect::Slowed).map(Span::as_nanos),
            bad: bad(&self.actual),
            without_faults: bad(&self.healthy),
            faults: self.faults.iter().map(control).collect::<Option<_>>()?,
            missed_anyway: self.healthy.missed.clone(),
        })
    }
}

/// The middle between the 99th percentiles of two runs, if the faults raise it by a quarter.
fn late_after(run: &Stats, healthy: &Stats) -> Option<Span> {
    let (own, usual) = (run.latency.quantile(990)?, healthy.latency.quantile(990)?);
    (own > usual + usual / 4).then(|| (own + usual) / 2)
}
