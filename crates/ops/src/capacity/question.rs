//! The questions that are answered by a search, each under several seeds.

use super::answer::{Answer, Search, Trial};
use super::search::{self, Edge, Side, Stop};
use super::setting::{self, Setting};
use crate::changes::Intervention;
use crate::what_if::{Normal, PILES_UP, Subject, backlog, counts, dead_letters, own_requests, percentile_99};
use crate::{Control, Error, Result};
use faultlab_check::{PROGRESS, SETTLING};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_core::sim::End;
use faultlab_experiment::Count;
use faultlab_scenario::{Limit, PropertyReport, RunOptions, RunReport, Status};

/// A search does not lower the rate to fewer requests than this in a run. So few could meet an objective by chance.
pub(super) const FEWEST: u64 = 100;

/// How often a search in which all values fail halves the gaps between them.
const HALVINGS: usize = 4;

/// The budget for rates above one that fails: the events of a run, and how many times higher they may be.
const MAX_EVENTS_ABOVE: u64 = 200_000;
const MAX_FACTOR_ABOVE: u64 = 1_000;

/// For the sake of redeliveries, a recovery is watched at most so many times as long.
const MOST_FOR_REDELIVERY: u64 = 10;

/// Another part of every objective: that queues give up no more of their messages than requests may fail.
pub const GIVES_UP: &str = "gives_up";

/// And the same for the requests of batch jobs. A job that sheds its load would otherwise fit at any rate.
pub const JOBS_FAIL: &str = "jobs_fail";

/// Whether the condition held in a run. If there was none, the error has the reason why the scenario refuses the value, if it does.
pub(super) type Attempt = std::result::Result<(bool, RunReport), Option<String>>;

/// How much a run finds out beside its result.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Detail {
    None,
    Graph,
    /// The graph, and the control runs that check its causes.
    Causes,
}

/// Runs a value with a seed.
type Try<'t> = &'t (dyn Fn(u64, u64, Detail) -> Attempt + Sync);

/// A condition, and where the search for its edge begins.
#[derive(Clone, Copy)]
pub(super) struct Question<'q> {
    pub(super) start: u64,
    /// A higher value near which the edge is expected.
    pub(super) guess: Option<u64>,
    /// The first step in percent.
    pub(super) step: u64,
    pub(super) side: Option<Side>,
    pub(super) attempt: Try<'q>,
}

pub(super) struct Searcher<'s, 'c> {
    pub(super) seeds: Vec<u64>,
    /// How many runs all searches have made so far.
    pub(super) runs: usize,
    pub(super) control: &'s mut Control<'c>,
}

impl Searcher<'_, '_> {
    /// The first seed doubles its way to the edge, or goes to the guess. The others begin there with small steps, which saves half of their runs.
    pub(super) fn answer(&mut self, questions: &[Question]) -> Result<Vec<Answer>> {
        let seeds = self.seeds.clone();
        let first = |number: usize| search(seeds[0], &questions[number]);
        let firsts = self.search_all(questions.len(), &first)?;
        let mut others = Vec::new();
        for (question, first) in firsts.iter().enumerate() {
            let Some((limit, side)) = first.edge.and_then(|edge| Some((edge.holds()?, edge.side()))) else { continue };
            others.extend(seeds[1..].iter().map(|seed| (question, *seed, limit, side)));
        }
        let other = |number: usize| {
            let (question, seed, limit, side) = others[number];
            search(seed, &Question { start: limit, guess: None, step: 2, side, attempt: questions[question].attempt })
        };
        let mut answers: Vec<Answer> = firsts.into_iter().map(|first| Answer(vec![first])).collect();
        for (search, (question, ..)) in self.search_all(others.len(), &other)?.into_iter().zip(&others) {
            answers[*question].0.push(search);
        }
        Ok(answers)
    }

    /// Makes the runs that an answer shows again, with their call graphs. Those take a fifth of the time of a run.
    pub(super) fn explain(&mut self, answer: &mut Answer, question: &Question) -> Result<()> {
        let shown = answer.failing().into_iter().chain(answer.best_failure());
        let shown: OrderedSet<(u64, u64)> = shown.map(|trial| (trial.value, trial.report.seed)).collect();
        for trial in answer.0.iter_mut().flat_map(|search| &mut search.trials) {
            if shown.contains(&(trial.value, trial.report.seed))
                && let Ok((_, report)) = (question.attempt)(trial.value, trial.report.seed, Detail::Causes)
            {
                trial.report = report;
            }
        }
        self.control.step(self.runs, None)
    }

    fn search_all(&mut self, count: usize, search: &(dyn Fn(usize) -> Search + Sync)) -> Result<Vec<Search>> {
        let mut searches = Vec::new();
        self.control.each(count, search, &mut |control, search| {
            self.runs += search.trials.len();
            searches.push(search);
            control.step(self.runs, None)
        })?;
        Ok(searches)
    }
}

fn search(seed: u64, &Question { start, guess, step, side, attempt }: &Question) -> Search {
    let mut found = Search {
        seed,
        edge: None,
        trials: Vec::new(),
        cut_short_at: None,
        refused: None,
        drifts_to: None,
        lacks_requests: false,
    };
    let probe = &mut |value| found.probe(value, attempt);
    // The run halfway gives the chart its shape, and costs little.
    let guess =
        guess.filter(|guess| probe(start) == Ok(true) && probe(search::rounded(start.midpoint(*guess))) == Ok(true));
    found.edge =
        guess.and_then(|guess| search::edge(guess, 8, side, probe)).or_else(|| search::edge(start, step, side, probe));
    if side == Some(Side::Below) && matches!(found.edge, Some(Edge::Never(_))) {
        found.edge = found.look_above(start, attempt).or(found.edge);
    }
    if side.is_none() && matches!(found.edge, Some(Edge::Never(_))) {
        found.edge = found.look_between(start, attempt).or(found.edge);
        // The values that work have a second edge, which the reader needs as exactly.
        if let Some((holds, fails)) = found.edge.and_then(Edge::holds).zip(found.fails_again_at()) {
            search::bisect(holds, fails, &mut |value| found.probe(value, attempt));
        }
    }
    found
}

impl Search {
    /// Whether the condition holds at a value.
    pub(super) fn probe(&mut self, value: u64, attempt: Try) -> std::result::Result<bool, Stop> {
        if let Some(known) = self.trial_at(value) {
            return Ok(known.holds);
        }
        let (holds, report) = attempt(value, self.seed, Detail::None).map_err(|reason| {
            let stop = if reason.is_some() { Stop::Refused } else { Stop::Undecided };
            // There is no news in that a count cannot be 0.
            self.refused = reason.filter(|_| value > 0).map(|reason| (value, reason)).or(self.refused.take());
            stop
        })?;
        if report.end != End::Finished {
            self.cut_short_at.get_or_insert(value);
            return Err(Stop::Undecided);
        }
        self.trials.push(Trial { value, report, relief: None, holds });
        Ok(holds)
    }

    /// A load may also be too low, as for a cache whose answers expire unused. This doubles it until the system is overloaded.
    fn look_above(&mut self, start: u64, attempt: Try) -> Option<Edge> {
        let mut rate = start;
        loop {
            let run = &self.trial_at(rate)?.report;
            if backlog(run).is_some() || run.stats.events > MAX_EVENTS_ABOVE || rate / start.max(1) > MAX_FACTOR_ABOVE {
                return None;
            }
            rate = search::rounded(rate * 2).max(rate + 1);
            if self.probe(rate, attempt).ok()? {
                return search::edge(rate, 100, Some(Side::Below), &mut |rate| self.probe(rate, attempt));
            }
        }
    }

    /// Too few instances fail, and too many may exhaust a database. Doubling can jump over all values between, so this halves the gaps
    /// beside the one that came nearest.
    fn look_between(&mut self, start: u64, attempt: Try) -> Option<Edge> {
        for _ in 0..HALVINGS {
            let best = self.nearest_miss()?.value;
            let values = || self.trials.iter().map(|trial| trial.value);
            let neighbours = [values().filter(|it| *it < best).max(), values().filter(|it| *it > best).min()];
            for neighbour in neighbours.into_iter().flatten() {
                let middle = search::rounded(best.midpoint(neighbour));
                if self.probe(middle, attempt) == Ok(true) {
                    let fails = if start < middle { best.min(neighbour) } else { best.max(neighbour) };
                    return Some(search::bisect(middle, fails, &mut |value| self.probe(value, attempt)));
                }
            }
        }
        None
    }
}

/// What of `[expect]` a run does not meet.
pub(super) fn unmet(run: &RunReport) -> impl Iterator<Item = &str> {
    let bounds = run.expectations.iter().filter(|bound| bound.status == Status::Unmet).map(|bound| &*bound.name);
    let properties = expected_properties(run).filter(|property| property.status == Status::Unmet);
    let always = [
        (PILES_UP, backlog(run).is_some()),
        (GIVES_UP, given_up(run).is_some()),
        (JOBS_FAIL, failed_jobs(run).is_some()),
    ];
    let always = always.into_iter().filter(|(_, is_unmet)| *is_unmet).map(|(name, _)| name);
    bounds.chain(properties.map(|property| property.judged.claim.name)).chain(always)
}

/// A queue that gives up too many messages as dead letters, with their share.
pub(super) fn given_up(run: &RunReport) -> Option<(&str, Share)> {
    dead_letters(run).find_map(|(name, count)| Some((name, excess(run, "dead_letters", count)?)))
}

/// The share of the requests of batch jobs that failed, if that is too high. Jobs make few, so one or two failures say nothing.
pub(super) fn failed_jobs(run: &RunReport) -> Option<Share> {
    let count = own_requests(run);
    excess(run, "own_failures", count).filter(|_| count.bad > 2)
}

/// The bad share of a count, if it is more than requests may fail. A file that bounds the counter itself has its own measure.
fn excess(run: &RunReport, counter: &str, Count { all, bad }: Count) -> Option<Share> {
    let bound = |name: &str| run.expectations.iter().find(|bound| bound.name == name).map(|bound| bound.bound.limit);
    let allowed = match bound("success_rate") {
        _ if bound(counter).is_some() => return None,
        Some(Limit::Share(least)) => 1_000_000 - least.as_ppm(),
        _ => 10_000,
    };
    let share = (bad.min(all) * 1_000_000).checked_div(all)? as u32;
    (share > allowed).then_some(Share::from_ppm(share))
}

/// The properties that `[expect]` has asked for, by `settles_within` or `settle`.
pub(super) fn expected_properties(run: &RunReport) -> impl Iterator<Item = &PropertyReport> {
    run.properties.iter().filter(|property| [PROGRESS.name, SETTLING.name].contains(&property.judged.claim.name))
}

/// Whether `[expect]` holds with this value of the setting.
pub(super) fn objective(subject: &Subject, setting: &Setting, value: u64, seed: u64, detail: Detail) -> Attempt {
    if let Some(kept) = setting.unused_maximum(subject, value) {
        return Err(Some(format!("the autoscaler keeps only {} at that load", count(kept, "instance"))));
    }
    if setting.moves_into_warm_up(subject, value) {
        return Err(Some(format!("it would begin within the warm-up of {}", subject.measure_from)));
    }
    let changes = setting.settled(subject, value).ok_or_else(|| "a share is at most 100%".to_owned())?;
    let scenario = subject.read(&changes).map_err(|error| match error {
        Error::Changed { problem, .. } => Some(problem.message),
        _ => None,
    })?;
    let options = RunOptions { seed: Some(seed), trace: false };
    let mut run = if detail == Detail::None { scenario.run(&options) } else { scenario.run_with_graph(&options) };
    if detail == Detail::Causes {
        scenario.check_causes(&mut run);
    }
    let holds = unmet(&run).next().is_none();
    let is_too_quiet = setting.is_rate() && value < setting.first() && run.stats.invoked < FEWEST;
    (run.end != End::Finished || !is_too_quiet).then_some((holds, run)).ok_or(None)
}

/// The utilisation law: at which rate the fullest service would be nine tenths full, if that is far above the rate of this run.
pub(super) fn nearly_full(rate: u64, run: &RunReport) -> Option<u64> {
    let fullest = run.graph()?.services().iter().map(|service| service.total.occupied.as_ppm()).max()?;
    let guess = rate.saturating_mul(900_000).checked_div(fullest.into())?;
    // An idle system says little, and a run at a rate that is far too high takes long.
    (rate * 2..=rate * 32).contains(&guess).then(|| search::rounded(guess))
}

/// An overload for the first quarter of a run after its warm-up, and a lower rate after it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Overload {
    subject: Subject,
    normal: Normal,
    /// A request that takes longer is slow.
    slow: Span,
    /// How many messages are in queues at the end of a run without an overload.
    messages: u64,
    /// The rate of the overload.
    pub peak: Rate,
    /// How long it lasts.
    pub lasts: Span,
    /// How long the system then has to recover.
    pub watched: Span,
}

impl Overload {
    /// Finds a rate that really overloads the system. A strict objective can fail long before anything saturates.
    pub(super) fn new(subject: &Subject, capacity: u64, at_capacity: &RunReport, duration: Span) -> Option<Self> {
        let subject = subject.with(&subject.at_rate(setting::rate(capacity))).ok()?;
        let scaled = subject.scaled(None).into_iter().flat_map(|service| service.changes);
        let subject = subject.with(&scaled.collect::<Vec<_>>()).ok()?;
        let measured = duration - subject.measure_from;
        let lasts = measured / 4;
        let series = &at_capacity.stats.series;
        let slow = percentile_99(series.bins()).times(2);
        let first = subject.measure_from.as_nanos() / series.width().as_nanos();
        let normal = Normal::of(&counts(series, slow)[first as usize..], series.width());
        let is_normal = |run: &RunReport, peak| {
            let series = &run.stats.series;
            normal.at(peak).holds_at_end(&counts(series, slow), series.width()) && backlog(run).is_none()
        };
        let peak = [2, 4, 8, 16].map(|factor| setting::rate(capacity * factor)).into_iter().find(|peak| {
            let changes = [Intervention::rate(*peak), subject.measuring(lasts)];
            let run = subject.without(&["expect"]).run(&changes, None);
            run.is_ok_and(|run| run.end == End::Finished && !is_normal(&run, *peak))
        })?;
        // The instances that an overload calls for may do harm of their own, as when they exhaust a database.
        let watched = measured - lasts + subject.time_to_scale();
        // A message that failed during the overload is still in its queue until it is delivered again.
        let pause = subject.config.queues.values().map(|queue| queue.redeliver_after).max().unwrap_or_default();
        let watched = watched.max(pause.times(2).min(watched.times(MOST_FOR_REDELIVERY)));
        Some(Self {
            subject: subject.with(&[subject.measuring(lasts + watched)]).ok()?,
            normal,
            slow,
            messages: messages_left(at_capacity),
            peak,
            lasts,
            watched,
        })
    }

    /// Whether this rate would show that a system stays broken. Among very few requests, none may meet what is broken.
    pub(super) fn has_enough_requests(&self, millihertz: u64) -> bool {
        setting::rate(millihertz).interval().times(FEWEST) <= self.watched
    }

    /// Whether the system recovers if the load falls to this rate.
    pub(super) fn recovers(&self, millihertz: u64, seed: u64) -> Attempt {
        let rate = setting::rate(millihertz);
        let (begins, step) = (self.subject.measure_from, Span::from_millis(1));
        let ends = begins + self.lasts;
        let warm_up = [(begins, rate), (begins + step, self.peak)].into_iter().filter(|_| !begins.is_zero());
        let points = Vec::from_iter(warm_up.chain([(ends, self.peak), (ends + step, rate)]));
        let run = self.subject.run(&[Intervention::curve(&points)], Some(seed)).map_err(|_| None)?;
        let recovers =
            |normal: Normal, slices: &[Count]| normal.recovery(slices, run.stats.series.width(), ends).is_some();
        // Clients do not notice the backlog of a queue. It is gone if about as few messages are left as usual.
        let is_drained = messages_left(&run) <= self.messages * 2 + millihertz / 1_000 + 5;
        Ok((recovers(self.normal.at(rate), &counts(&run.stats.series, self.slow)) && is_drained, run))
    }
}

pub(super) fn messages_left(run: &RunReport) -> u64 {
    run.stats.remarks().iter().find_map(|remark| remark.counts.get("at_end").copied()).unwrap_or(0)
}
