//! What the searches for one limit found.

use super::question::{failed_jobs, given_up, messages_left, unmet};
use super::situation::FAILURES;
use super::{Edge, Relief, Side};
use crate::what_if::{PILES_UP, backlog, failing_optional_calls, outcomes, unfinished_release};
use faultlab_check::Remark;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Share, Span, Text};
use faultlab_core::text;
use faultlab_report::graph::{CallGraph, Cause, Effect, Health, Service};
use faultlab_scenario::RunReport;
use std::cmp::Reverse;

/// A run of a search.
#[derive(Debug)]
#[non_exhaustive]
pub struct Trial {
    /// The value of the setting.
    pub value: u64,
    /// What came of it.
    pub report: RunReport,
    /// What lets the system go beyond its limit, if this is the run that an [`Answer`] explains.
    pub relief: Option<Relief>,
    pub(super) holds: bool,
}

impl Trial {
    /// The names of the bounds and properties in `[expect]` that it does not meet, then [`PILES_UP`],
    /// [`GIVES_UP`](super::GIVES_UP) and [`JOBS_FAIL`](super::JOBS_FAIL) if they apply.
    pub fn unmet(&self) -> impl Iterator<Item = &str> {
        unmet(&self.report)
    }

    /// What piles up at its end, in words.
    pub fn backlog(&self) -> Option<&str> {
        backlog(&self.report)
    }

    /// The queue that gives up too many of its messages, and their share.
    pub fn given_up(&self) -> Option<(&str, Share)> {
        given_up(&self.report)
    }

    /// The share of the requests of batch jobs that failed, if that is too high.
    pub fn failed_jobs(&self) -> Option<Share> {
        failed_jobs(&self.report)
    }

    /// The service that limits the run, if the scenario is one of services. Only the runs that an [`Answer`] names as
    /// [`failing`](Answer::failing) or as its [`best_failure`](Answer::best_failure) know it.
    ///
    /// It need not be full itself: several callers may fill up together because they wait for it.
    pub fn bottleneck(&self) -> Option<&Service> {
        let awaited = self.relief.as_ref().and_then(|relief| self.report.graph()?.service(relief.awaited.as_ref()?));
        awaited.or_else(|| self.saturated())
    }

    /// The service that reaches its limit first.
    pub(crate) fn saturated(&self) -> Option<&Service> {
        let suspect = self.suspect()?;
        let relieved = self.relief.as_ref().map_or(&[][..], |relief| &relief.services);
        let graph = self.report.graph()?;
        let mut services = relieved.iter().filter_map(|name| graph.service(name));
        let named = match relieved.contains(&suspect.name) {
            // A caller and what it mainly waits for fill up together. If both need relief, the busier one is the limit.
            true if graph.limited().is_none() => {
                let is_coupled = |it: &&Service| {
                    it.name == suspect.name
                        || mainly_waits_for(graph, suspect, it)
                        || mainly_waits_for(graph, it, suspect)
                };
                services.filter(is_coupled).max_by_key(|service| service.total.busy)
            }
            true => None,
            false => services.next(),
        };
        named.or(Some(suspect))
    }

    /// The first cause of its run that fits what it lacks. Users may feel another, which breaks no bound.
    pub fn cause(&self) -> Option<&Cause> {
        let causes = &self.report.graph()?.causes;
        let is_unfelt = |cause: &&Cause| matches!(cause.effect, Effect::Background | Effect::Backlog);
        causes.iter().find(is_unfelt).filter(|_| !self.unmet().any(is_felt_by_users)).or(causes.first())
    }

    /// The same, if requests fail by errors or by a timeout, however much room the services have.
    pub fn cause_other_than_load(&self) -> Option<&Cause> {
        let cause = self.cause().filter(|cause| matches!(cause.effect, Effect::Failed | Effect::Background))?;
        let is_other =
            |health| matches!(health, Health::Failing | Health::TimingOut | Health::Network | Health::ClosedIdle);
        let is_judged = self.unmet().any(|name| !name.starts_with("latency") && !is_of_backlogs(name));
        (is_judged && cause.phases.iter().all(|phase| is_other(phase.health))).then_some(cause)
    }

    /// The same, if it is an instance that is silent. Its callers wait and retry, however much room the others have.
    pub fn silent_cause(&self) -> Option<&Cause> {
        self.cause().filter(|cause| {
            cause.phases.iter().any(|it| matches!(it.health, Health::Paused | Health::CutOff | Health::Stalled))
        })
    }

    /// Whether a rate limit turns its requests down. The burst of that limit adds to what a short run gets through.
    fn is_turned_down(&self) -> bool {
        self.cause()
            .is_some_and(|it| it.phases.iter().any(|it| matches!(it.health, Health::Rejecting | Health::HeldBack)))
    }

    /// The bottleneck by the numbers of this run alone.
    pub(super) fn suspect(&self) -> Option<&Service> {
        let graph = self.report.graph()?;
        // Another service may be busier, and do the objective no harm.
        match self.limiting_queue() {
            Some(queue) => graph.bottleneck_of_queue(queue),
            None if self.unmet().any(is_felt_by_users) => graph.bottleneck_for_users(),
            None => graph.bottleneck(),
        }
    }

    /// The queue in which messages pile up, if the run lacks nothing but bounds on backlogs.
    pub fn limiting_queue(&self) -> Option<&str> {
        outcomes(&self.report).piling_queue.as_deref().filter(|_| self.unmet().all(is_of_backlogs))
    }
}

fn mainly_waits_for(graph: &CallGraph, caller: &Service, service: &Service) -> bool {
    let calls = graph.calls.iter().filter(|call| graph.nodes[call.from].name == caller.name);
    let waited = calls.fold(Span::ZERO, |sum, call| sum + graph.nodes[call.to].total.waited);
    let is_awaited = graph.awaited_by(&caller.name).iter().any(|other| other.name == service.name);
    is_awaited && service.total.waited.times(2) >= waited
}

fn is_of_backlogs(bound: &str) -> bool {
    bound == PILES_UP || bound.starts_with("backlog")
}

fn is_felt_by_users(bound: &str) -> bool {
    bound.starts_with("latency") || FAILURES.contains(&bound)
}

/// The search of one seed.
#[derive(Debug)]
#[non_exhaustive]
pub struct Search {
    /// The seed of all its runs.
    pub seed: u64,
    /// `None` if not even the first run could be judged.
    pub edge: Option<Edge>,
    /// Its runs, in the order in which they were made.
    pub trials: Vec<Trial>,
    /// A value whose run was stopped before its end, as by the limit of events. It is no trial, and the search did not go beyond it.
    pub cut_short_at: Option<u64>,
    /// A value that the scenario does not allow, with the reason. The search did not go beyond it.
    pub refused: Option<(u64, String)>,
    /// The number of instances to which an autoscaler goes from the limit, if the objective fails there.
    pub(super) drifts_to: Option<u64>,
    /// Whether the system was still overloaded at the lowest rate that gives a run enough requests.
    pub(super) lacks_requests: bool,
}

impl Search {
    pub(super) fn trial_at(&self, value: u64) -> Option<&Trial> {
        self.trials.iter().find(|trial| trial.value == value)
    }

    pub(super) fn fails_again_at(&self) -> Option<u64> {
        let Edge::Between { holds, fails } = self.edge? else { return None };
        let failed = self.trials.iter().filter(|trial| !trial.holds).map(|trial| trial.value);
        failed.filter(|value| (*value > holds) != (fails > holds)).min_by_key(|value| value.abs_diff(holds))
    }

    /// Of runs that all miss the objective, the one that comes nearest to it.
    pub(super) fn nearest_miss(&self) -> Option<&Trial> {
        self.trials.iter().min_by_key(|trial| {
            let stats = &trial.report.stats;
            // Less than a percent is chance.
            let success = stats.success_rate().map(|share| share.as_ppm() / 10_000);
            let left = messages_left(&trial.report).checked_ilog2().filter(|_| trial.limiting_queue().is_some());
            (Reverse(success), trial.unmet().count(), left, stats.latency.quantile(990))
        })
    }
}

/// The searches for one limit.
#[derive(Debug)]
pub struct Answer(pub(super) Vec<Search>);

impl Answer {
    /// Takes over the runs of a rougher answer that lie well below its own. They give the chart its shape.
    pub(super) fn with_lower_trials_of(mut self, mut rough: Self) -> Self {
        let lowest = self.0[0].trials.iter().map(|trial| trial.value).min().unwrap_or(0);
        let lower =
            rough.0.remove(0).trials.into_iter().filter(|trial| trial.holds && trial.value < lowest - lowest / 10);
        self.0[0].trials.extend(lower);
        self
    }

    /// One search for each seed. If the first finds no limit, it is the only one.
    pub fn searches(&self) -> &[Search] {
        &self.0
    }

    /// What the first search found.
    pub fn edge(&self) -> Option<Edge> {
        self.0[0].edge
    }

    /// A value at which a search could not go on: see [`Search::cut_short_at`].
    pub fn cut_short_at(&self) -> Option<u64> {
        self.0.iter().find_map(|search| search.cut_short_at)
    }

    /// If the search found no limit before it came to a value that the scenario does not allow: that value, and the reason.
    pub fn refused(&self) -> Option<&(u64, String)> {
        self.0[0].refused.as_ref().filter(|_| self.median().is_none())
    }

    /// Whether it is unknown if any value meets the condition.
    pub fn is_unknown(&self) -> bool {
        match self.edge() {
            Some(Edge::Never(_)) => self.cut_short_at().is_some() || self.0[0].lacks_requests,
            Some(Edge::Always(_)) => false,
            _ => self.median().is_none(),
        }
    }

    /// The last value at which the condition held, for each seed that has one, in ascending order.
    pub fn limits(&self) -> Vec<(u64, &Search)> {
        let mut limits: Vec<_> = self.0.iter().filter_map(|search| Some((search.edge?.holds()?, search))).collect();
        limits.order_by_key(|(limit, _)| *limit);
        limits
    }

    /// The median of the [`limits`](Self::limits), which is the answer in one number. Of two in the middle it is the safer one. A seed
    /// under which every value has failed counts as the least favourable.
    pub fn median(&self) -> Option<(u64, &Search)> {
        let mut limits = self.limits();
        if self.edge().and_then(Edge::side) == Some(Side::Above) {
            limits.reverse();
        }
        let failed = self.0.iter().filter(|search| matches!(search.edge, Some(Edge::Never(_)))).count();
        limits.get(((failed + limits.len()).saturating_sub(1) / 2).checked_sub(failed)?).copied()
    }

    /// Takes back what too short runs have found.
    pub(super) fn withdraw(&mut self) {
        self.0.iter_mut().for_each(|search| search.edge = None);
    }

    /// Of several answers to one question, the one that allows least has the lowest.
    pub(super) fn generosity(&self) -> (u8, i128) {
        match (self.median(), self.edge()) {
            (Some((limit, _)), Some(edge)) if edge.side() == Some(Side::Above) => (2, -i128::from(limit)),
            (Some((limit, _)), _) => (2, limit.into()),
            (None, Some(Edge::Always(_))) => (3, 0),
            (None, _) => (self.is_unknown().into(), 0),
        }
    }

    /// The lowest and the highest of the [`limits`](Self::limits).
    pub fn interval(&self) -> Option<(u64, u64)> {
        let limits = self.limits();
        Some((limits.first()?.0, limits.last()?.0))
    }

    /// If no value meets the objective, the run that came nearest to it.
    pub fn best_failure(&self) -> Option<&Trial> {
        self.0[0].nearest_miss().filter(|_| matches!(self.edge(), Some(Edge::Never(_))))
    }

    /// The nearest value that was seen to fail on the good side of the limit, as too many instances may.
    pub fn fails_again_at(&self) -> Option<u64> {
        self.0[0].fails_again_at()
    }

    /// What fails at the limit, or may fail, although the objective does not see it, in sentences.
    pub fn unseen(&self) -> Vec<Text> {
        let Some(held) = self.median().and_then(|(limit, search)| search.trial_at(limit)) else { return Vec::new() };
        let stats = &held.report.stats;
        let of_all = stats.success_rate().map_or(0, |share| u64::from(share.as_ppm()));
        let is_starved =
            |remark: &&Remark| remark.counts.get("lowest_success_ppm").is_some_and(|it| it * 20 < of_all * 19);
        let endpoints = stats.remarks().iter().find(is_starved).map(|remark| {
            text!("At the limit, endpoints fare unequally ({}). `endpoint_success_rate` bounds that.", remark.text)
        });
        let optional = self.failing().map_or(Vec::new(), |trial| failing_optional_calls(&trial.report));
        let optional = (!optional.is_empty())
            .then(|| text!("Just beyond the limit, optional calls fail, and do not count: {}.", optional.join(", ")));
        let release = unfinished_release(&held.report)
            .map(|text| text!("The limit may be too generous: {text}. Try a longer duration."));
        let drift = self.0[0].drifts_to.map(|kept| {
            text!("The limit does not last: at this load the autoscaler goes to {kept}, and there the objective fails.")
        });
        let is_saturation = self.failing().is_some_and(|trial| trial.unmet().eq([PILES_UP]) || trial.is_turned_down());
        let is_of_rate = self.edge().and_then(Edge::side) == Some(Side::Below);
        let saturation = (is_saturation && is_of_rate).then(|| {
            text!("Nothing is to spare at this limit, and a run can overrate it by a few percent. Leave a margin.")
        });
        [drift, endpoints, optional, release, saturation].into_iter().flatten().collect()
    }

    /// The first run beyond the limit, or the file's own if no value meets the objective.
    pub fn failing(&self) -> Option<&Trial> {
        let search = self.median().map_or(&self.0[0], |(_, search)| search);
        match search.edge? {
            Edge::Between { fails, .. } => search.trial_at(fails),
            Edge::Never(_) => search.trials.first(),
            Edge::Always(_) => None,
        }
    }
}
