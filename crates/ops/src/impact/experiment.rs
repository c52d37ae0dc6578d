//! One failure in an otherwise healthy system, compared with a run without it.
//!
//! Both runs have the same seed, so the same requests arrive at the same moments.

use super::loss::{Loss, Standards};
use super::rounds::{is_settled, repeated};
use super::sample::{self, LONGEST, Sample, Sampling, USUAL};
use super::steady::{Steady, strained_queues};
use super::targets::{Fault, Target};
use super::{Options, guesses, objective};
use crate::changes::{Action, Intervention, Key, TimedFault, as_arguments};
use crate::what_if::{Course, Subject, WARM_UPS, backlog, chance, counts, dead_letters, outcomes};
use crate::{Error, Result};
use faultlab_check::outcomes::Outcomes;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_core::sim::End;
use faultlab_experiment::{Count, Runner};
use faultlab_report::graph::{Effect, Service};
use faultlab_scenario::{RunOptions, RunReport};
use std::sync::Arc;
use toml::{Table, Value};

/// For how many lengths of the fault a system is watched that does not recover at once.
const WATCHED: u64 = 6;

/// How long a run may become while a queue has a backlog, in lengths of the fault.
const DRAINING: u64 = 40;

/// How long a long peak or crash is: so many lengths of a fault, and at most so long.
const LONG: (u64, Span) = (30, Span::from_secs(300));

/// How long a run may be, in lengths of the fault. With the first six, a fault begins and ends where a slice of the run does.
const LENGTHS: [u64; 9] = [2, 4, 5, 8, 20, 40, 100, 400, 2_000];

#[derive(Debug)]
pub(super) struct Experiment {
    /// The file without faults and releases, and with a steady load.
    pub(super) subject: Subject,
    /// The rate at the peak of the file's curve, if it has one.
    pub(super) peak: Option<Rate>,
    /// How it differs from the file, where the reader would not expect that.
    pub(super) notes: Vec<String>,
    pub(super) lasts: Span,
    /// Under how many seeds each failure runs in one round.
    pub(super) seeds: u64,
    pub(super) options: Options,
    /// As long as two faults under each seed.
    pub(super) healthy: RunReport,
    pub(super) standards: Standards,
    /// The queues whose consumers have no time to spare even without a fault.
    pub(super) strained: Vec<String>,
    /// The file with its `[expect]`.
    pub(super) objective: Table,
    /// The healthy samples, by the index of their length and their round. There is none if a run reached its limit of events.
    baselines: Runner<(usize, u64), Option<Baseline>>,
    /// The runs with a failure, by its name with their changes, and their round.
    losses: Runner<(Vec<String>, u64), Loss>,
}

/// A run without a fault.
#[derive(Clone, Debug)]
struct Baseline {
    outcomes: Arc<Outcomes>,
    collapses: bool,
}

impl Experiment {
    pub(super) fn new(file: &Subject, options: &Options) -> Result<Self> {
        let mut experiment = Self::as_written(file, options)?;
        if file.chooses_its_start() {
            return Ok(experiment);
        }
        let mut attempts = 0..WARM_UPS;
        while let Some(length) = experiment.longer_warm_up()? {
            if attempts.next().is_none() {
                let message = format!("{}: after {WARM_UPS} warm-ups the system is still not steady", file.name);
                return Err(Error::undecided(message, format!("try a `measure_from` of {length} or more")));
            }
            experiment = Self::as_written(&file.with(&file.warming_up(length))?, options)?;
            experiment.notes.extend(experiment.subject.note_on_warm_up());
        }
        Ok(experiment)
    }

    /// A longer warm-up, if the system does worse at first than later on.
    fn longer_warm_up(&self) -> Result<Option<Span>> {
        let course = |system: &Self| {
            let sample = system.healthy_sample(self.watched_rung(), 0)?;
            Ok(sample.map(|sample| Course::of_outcomes(&sample.outcomes)))
        };
        let Some(run) = course(self)? else { return Ok(None) };
        self.subject.longer_warm_up(&run, self.healthy.seed, |seed| course(&self.with_seed(seed)?))
    }

    /// With the warm-up that the file has.
    fn as_written(file: &Subject, options: &Options) -> Result<Self> {
        let mut sampling = Sampling { lasts: options.lasts.unwrap_or(USUAL), seeds: 1 };
        check(sampling.lasts, options)?;
        let Steady { subject, peak, notes } = Steady::of(file, sampling.lasts)?;
        let run = |sampling: Sampling| subject.run_with_graph(&[subject.measuring(sampling.healthy())]);
        let mut healthy = run(sampling)?;
        // Each longer run may show slower answers, or the first requests at all.
        for _ in 0..5 {
            let standards = Standards::of(&file.written, outcomes(&healthy));
            let Some(refined) = sampling.refined(&healthy, &standards, options.lasts.is_some()) else { break };
            (sampling, healthy) = (refined, run(refined)?);
        }
        if healthy.end == End::EventLimit {
            let message = format!("{}: even a run without faults reaches its limit of events", subject.name);
            return Err(Error::undecided(
                message,
                "lower the rate or --for, or raise the limit: --set limits.events=100000000",
            ));
        }
        let has_queues = !outcomes(&healthy).queues.is_empty();
        let strained = if has_queues { strained_queues(&subject, healthy.measured().times(4))? } else { Vec::new() };
        Ok(Self { peak, notes, strained, ..Self::of_run(subject, healthy, sampling.seeds, &file.written, options) })
    }

    /// The same for the system with a cure. An answer is late no later than here.
    pub(super) fn with(&self, changes: &[Intervention]) -> Result<Self> {
        let subject = self.subject.with(changes)?;
        let healthy = subject.run(&[Intervention::duration(self.healthy.duration)], None)?;
        let mut changed =
            Self { peak: self.peak, ..Self::of_run(subject, healthy, self.seeds, &self.objective, &self.options) };
        changed.standards.tighten(&self.standards, &str::to_owned);
        Ok(changed)
    }

    /// The same system under a further seed.
    pub(super) fn with_seed(&self, seed: u64) -> Result<Self> {
        self.with(&[Intervention::seed(seed)])
    }

    fn of_run(subject: Subject, healthy: RunReport, seeds: u64, objective: &Table, options: &Options) -> Self {
        let measure_from = subject.measure_from;
        Self {
            subject,
            peak: None,
            notes: Vec::new(),
            strained: Vec::new(),
            lasts: (healthy.duration - measure_from) / (2 * seeds),
            seeds,
            options: options.clone(),
            standards: Standards::of(objective, outcomes(&healthy)),
            healthy,
            objective: objective.clone(),
            baselines: Runner::default(),
            losses: Runner::default(),
        }
    }

    /// The healthy run that is as long as a failure is watched.
    fn watched_baseline(&self) -> Result<Option<Arc<Outcomes>>> {
        self.baseline(self.watched_rung(), 0)
    }

    fn watched_rung(&self) -> usize {
        self.rung(self.begins() + self.lasts + self.watched())
    }

    /// A run that is also long enough for the objective, which may hang on one request in a thousand. If that does not come to its
    /// end, it is a shorter one.
    pub(super) fn long_run(&self) -> Arc<Outcomes> {
        let times = objective::requests_needed(&self.objective) / self.healthy.stats.invoked.max(sample::REQUESTS);
        let length = self.lasts.times(2 * times).max(self.begins() + self.lasts + self.watched());
        let longest = self.baseline(self.rung(length), 0).ok().flatten();
        longest.or_else(|| self.watched_baseline().ok()?).unwrap_or_else(|| outcomes(&self.healthy).clone().into())
    }

    /// After which time an answer is late by the file's own objective.
    pub(super) fn late_after(&self) -> Option<Span> {
        objective::late_after(&self.objective, false)
    }

    /// How the healthy run misses the file's objective, if it does.
    pub(super) fn missed(&self) -> Option<String> {
        objective::judge(&self.objective, &self.long_run())
            .into_iter()
            .filter(|bound| bound.is_clear)
            .find_map(|bound| bound.missed)
    }

    /// The requests that are lost without any fault.
    pub(super) fn usual_loss(&self) -> Count {
        self.standards.total(outcomes(&self.healthy))
    }

    /// The same for each endpoint, and for the messages that each queue gives up.
    pub(super) fn usual_losses(&self) -> impl Iterator<Item = (&str, Count)> {
        self.standards.by_endpoint(outcomes(&self.healthy)).chain(dead_letters(&self.healthy))
    }

    /// The smallest loss that a run of this length can tell from the failures of the healthy one.
    pub(super) fn resolution(&self, length: Span) -> Option<Share> {
        let rung = self.rung(length);
        let total = self.standards.total(&*self.baseline(rung, 0).ok()??);
        Some(Count { all: total.good() / LENGTHS[rung], bad: chance(total.bad.div_ceil(LENGTHS[rung])) }.share())
    }

    /// The endpoints that get fewer requests than these in the time of a fault.
    pub(super) fn rarely_asked(&self, requests: u64) -> impl Iterator<Item = &str> {
        let endpoints = outcomes(&self.healthy).endpoints.iter();
        let rare = endpoints.filter(move |(_, it)| counts(it, Span::MAX).iter().sum::<Count>().all < 2 * requests);
        rare.map(|(name, _)| name.as_str())
    }

    /// The services for which a target waits, directly or through others.
    pub(super) fn behind(&self, target: &Target) -> Vec<&str> {
        let Some(graph) = self.healthy.graph() else { return Vec::new() };
        target.services.iter().flat_map(|service| graph.awaited_by(&service.name)).map(|it| it.name.as_str()).collect()
    }

    /// The services and queues for which the consumers of queues wait.
    pub(super) fn behind_queues(&self) -> impl Iterator<Item = &Service> {
        self.subject.consumers().filter_map(|(_, consumer)| Some(self.healthy.graph()?.awaited_by(consumer))).flatten()
    }

    /// Refuses a system that fails by itself: no failure could be told from that.
    pub(super) fn check_health(&self) -> Result<()> {
        self.check_names()?;
        let (file, stats) = (&self.subject.name, &self.healthy.stats);
        let total = self.standards.total(outcomes(&self.healthy));
        if total.all == 0 && stats.invoked > 0 {
            let message = format!("{file}: its requests take longer than a fault of {}", self.lasts);
            return Err(Error::input(message, "choose a longer --for, or leave it out"));
        }
        let message = match backlog(&self.healthy) {
            _ if total.bad * 2 >= total.all => format!("only {} of {} requests succeed", stats.ok, stats.invoked),
            _ if self.standards.collapses(outcomes(&self.healthy)) => "soon most requests fail or are late".to_owned(),
            // A short run cannot tell a backlog from a burst.
            Some(backlog) if self.has_backlog_for_long()? => backlog.to_owned(),
            // It may break down later, while a failure is watched.
            _ => return self.watched_baseline().map(drop),
        };
        Err(self.unhealthy(&message))
    }

    /// Refuses a service that has the name of another's instance: a fault that is aimed at one would strike the other.
    fn check_names(&self) -> Result<()> {
        for (name, _) in self.subject.services() {
            let Some((other, Ok(number))) = name.rsplit_once('-').map(|(other, end)| (other, end.parse())) else {
                continue;
            };
            if self.subject.instances(other).is_some_and(|count| count > 1 && (1..=count).contains(&number)) {
                let message =
                    format!("{}: `{name}` is a service, and also an instance of `{other}`", self.subject.name);
                return Err(Error::input(message, "give the service another name"));
            }
        }
        Ok(())
    }

    /// Whether it breaks down by itself in a run of up to this length, or of the longest that a backlog is watched. A system at its
    /// limit may come back, so the longest run does not stand for the shorter ones.
    pub(super) fn collapses_within(&self, length: Span) -> bool {
        (0..=self.rung(length.min(self.lasts.times(DRAINING)))).any(|rung| self.baseline(rung, 0).is_err())
    }

    fn unhealthy(&self, what: &str) -> Error {
        let help = "fix that first: `faultlab run` names the service that fails, and `faultlab capacity` the load that it takes";
        let help = self.notes.iter().fold(help.to_owned(), |help, note| format!("{help}\n{note}"));
        Error::input(format!("{}: {what} without any fault", self.subject.name), help)
    }

    fn has_backlog_for_long(&self) -> Result<bool> {
        let run =
            self.subject.run(&[self.subject.measuring((self.healthy.measured() / 2).max(USUAL).times(8))], None)?;
        Ok(backlog(&run).is_some())
    }

    /// How long after the warm-up a fault begins. All times and lengths of runs count from there.
    pub(super) fn begins(&self) -> Span {
        self.lasts.times(2) / 5
    }

    /// How long a fault lasts, and so the stretch of time that its shares are of.
    pub(super) fn length_of(&self, fault: Fault) -> Span {
        let (times, longest) = LONG;
        match fault {
            Fault::LongPeak | Fault::LongCrash => self.lasts.times(times).min(longest).max(self.lasts),
            _ => self.lasts,
        }
    }

    /// For how long after the fault a system is watched at least, unless it recovers.
    pub(super) fn watched(&self) -> Span {
        self.lasts.times(WATCHED)
    }

    /// The changes that make the file the run in which a failure has this loss.
    pub(super) fn changes(&self, target: &Target, fault: Fault, loss: &Loss) -> Vec<Intervention> {
        let mut changes = self.changes_for(target, fault, self.length_of(fault), loss.duration);
        changes
            .extend((loss.worst_run > 0).then(|| Intervention::seed(sample::seed(self.healthy.seed, loss.worst_run))));
        changes
    }

    /// The changes for a run of this `length` with a fault that `lasts` so long.
    fn changes_for(&self, target: &Target, fault: Fault, lasts: Span, length: Span) -> Vec<Intervention> {
        let who = Value::from(target.nodes.clone());
        let at = self.subject.measure_from + self.begins();
        let entry = |lasts, action| TimedFault { at, lasts: Some(lasts), action };
        let timed = |action| Intervention::faults([entry(lasts, action)]);
        let outlasting = |action| Intervention::faults([entry(self.failover(target) + lasts, action)]);
        // A crashed instance is away until it has started again. That time is part of the fault, so that the four can be compared.
        let crash = |(startup, nodes): (Span, Vec<String>)| {
            let lasts = Span::from_nanos(lasts.as_nanos().saturating_sub(startup.as_nanos()));
            entry(lasts.max(Span::from_millis(1)), Action::Crash(nodes.into()))
        };
        let failure = match fault {
            Fault::Slow => timed(Action::Slow { who, work: self.options.slow }),
            Fault::Errors => timed(Action::Errors { who }),
            Fault::Crash | Fault::LongCrash => Intervention::faults(target.by_startup().into_iter().map(crash)),
            // "rest" would leave clients connected.
            Fault::CutOff => timed(Action::Partition([who, "*".into()])),
            Fault::Failover => outlasting(Action::Crash(who)),
            Fault::SilentFailover => outlasting(Action::Partition([who, "*".into()])),
            Fault::Peak | Fault::Growth | Fault::LongPeak => timed(Action::Surge(self.options.peak)),
            Fault::Rollout => Key::service(&target.name, &["release", "at"]).set(at),
        };
        [&target.setup[..], &[self.subject.measuring(length), failure]].concat()
    }

    fn failover(&self, primary: &Target) -> Span {
        self.subject.failover(&primary.services[0].name).unwrap_or_default()
    }

    /// Whether a pool may keep an idle connection to a former primary. All looks well until a burst of requests reaches that one.
    fn may_relapse(&self, target: &Target) -> bool {
        let keeps = |name| self.subject.pools(name).any(|(_, pool)| !pool.close_on_error);
        let mut names = target.services.iter().map(|service| &service.name);
        names.any(|name| self.subject.failover(name).is_some() && keeps(name))
    }

    /// Runs a failure until its seeds agree.
    pub(super) fn run(&self, target: &Target, fault: Fault) -> Result<Loss> {
        self.run_until(target, fault, &is_settled)
    }

    /// The same, if the first round shows something to report.
    pub(super) fn run_if(&self, target: &Target, fault: Fault, is_news: &dyn Fn(&Loss) -> bool) -> Result<Loss> {
        let first = self.run_once(target, fault)?;
        if is_news(&first) { self.run(target, fault) } else { Ok(first) }
    }

    /// Only the first round, for a caller that has seeds of its own.
    pub(super) fn run_once(&self, target: &Target, fault: Fault) -> Result<Loss> {
        Ok(Loss { guessed: guesses::of(self, target, fault), ..self.run_round(target, fault, 0)? })
    }

    /// Runs it until the rounds are enough, or the budget is spent.
    pub(super) fn run_until(
        &self,
        target: &Target,
        fault: Fault,
        are_enough: &dyn Fn(&[Loss]) -> bool,
    ) -> Result<Loss> {
        let first = self.run_round(target, fault, 0)?;
        let loss = repeated(first, |round| self.run_round(target, fault, round), are_enough);
        Ok(Loss { guessed: guesses::of(self, target, fault), ..loss })
    }

    /// Most systems recover at once, so only the others are watched for long.
    fn run_round(&self, target: &Target, fault: Fault, round: u64) -> Result<Loss> {
        let away = match fault {
            Fault::Crash => target.services.iter().map(|service| service.startup).fold(self.lasts, Span::max),
            Fault::Rollout => target.rollout,
            _ if fault.is_failover() => self.failover(target) + self.lasts,
            _ => self.length_of(fault),
        };
        let until_recovery = match fault {
            Fault::Rollout => away,
            _ if fault.is_failover() => self.failover(target),
            _ => self.length_of(fault),
        };
        let ended = self.begins() + until_recovery;
        let shortest = self.begins() + away + self.standards.slowest().max((self.lasts + self.standards.slowest()) / 2);
        let longest = self.begins() + away + self.watched().max(self.standards.slowest().times(2));
        let drained = self.lasts.times(DRAINING).max(self.length_of(fault).times(3));
        let first = if self.may_relapse(target) { longest } else { shortest };
        let mut loss = self.run_for(target, fault, ended, self.rung(first), round)?;
        loop {
            let is_watched = loss.duration >= longest;
            let until = if is_watched && loss.has_backlog { drained } else { longest };
            let rung = self.rung(loss.duration.times(2).min(until));
            if !loss.is_lasting() && !loss.is_open || self.lasts.times(LENGTHS[rung]) <= loss.duration {
                return Ok(loss);
            }
            let longer = self.run_for(target, fault, ended, rung, round);
            if is_watched && !longer.as_ref().is_ok_and(|longer| longer.is_complete) {
                return Ok(loss);
            }
            loss = longer?;
        }
    }

    /// The runs of a failure that has ended at this moment.
    fn run_for(&self, target: &Target, fault: Fault, ended: Span, rung: usize, round: u64) -> Result<Loss> {
        let length = self.lasts.times(LENGTHS[rung]);
        let changes = self.changes_for(target, fault, self.length_of(fault), length);
        let variant = [vec![fault.name().to_owned()], as_arguments(&changes)].concat();
        self.losses.try_run((variant, round), || self.loss(&self.sample(&changes, round)?, fault, ended, rung, round))
    }

    /// The same for at least this length, where the failure does not end. The run is the worst of the sample.
    pub(super) fn run_to_the_end(&self, target: &Target, fault: Fault, length: Span) -> Result<(RunReport, Loss)> {
        let rung = self.rung(length);
        let length = self.lasts.times(LENGTHS[rung]);
        let sample = self.sample(&self.changes_for(target, fault, length, length), 0)?;
        // Only its shares have a meaning, and it has nothing to recover from.
        let loss =
            Loss { recovery: Some(Span::ZERO), ..self.loss(&sample, fault, self.begins() + self.lasts, rung, 0)? };
        Ok((sample.worst.0, loss))
    }

    fn sample(&self, changes: &[Intervention], round: u64) -> Result<Sample> {
        Ok(Sample::of(&*self.subject.read(changes)?, round * self.seeds..(round + 1) * self.seeds, &self.standards))
    }

    fn loss(&self, sample: &Sample, fault: Fault, ended: Span, rung: usize, round: u64) -> Result<Loss> {
        let healthy = self.baseline(rung, round)?.filter(|_| sample.is_complete());
        let clients = self.subject.nodes.iter().filter(|node| node.client).count() as u64 * self.seeds;
        let compare = |healthy: &Outcomes| {
            self.standards.compare(&sample.outcomes, healthy, clients, self.length_of(fault), ended)
        };
        let loss = healthy.as_deref().map(compare).unwrap_or_default();
        Ok(Loss {
            lost: loss.lost.div_ceil(self.seeds),
            late: loss.late / self.seeds,
            lost_of_sample: loss.lost,
            p99: sample.latency.quantile(990),
            is_complete: healthy.is_some(),
            rounds: 1,
            outages: if healthy.is_some() && loss.recovery.is_none() { Share::ALWAYS } else { Share::NEVER },
            retries: sample.retries,
            duration: self.lasts.times(LENGTHS[rung]),
            worst_run: sample.worst.1,
            ..loss
        })
    }

    /// What a run with this failure names as its cause.
    pub(super) fn cause(&self, target: &Target, fault: Fault, loss: &Loss) -> Result<Option<String>> {
        let scenario = self.subject.read(&self.changes(target, fault, loss))?;
        let mut run = scenario.run_with_graph(&RunOptions::default());
        scenario.check_causes(&mut run);
        let causes =
            run.graph().into_iter().flat_map(|graph| &graph.causes).filter(|cause| cause.effect != Effect::None);
        // In a zone or on a machine several services fail, and the worst need not be the one that has changed.
        let shown = if target.scope.is_place() { 3 } else { 1 };
        let dead = dead_letters(&run).filter(|(_, count)| count.bad > 0);
        let dead = dead.map(|(queue, count)| format!("{queue} gave up {} of its messages as dead letters.", count.bad));
        Ok(causes
            .take(shown)
            .map(|cause| cause.text.to_string())
            .chain(dead)
            .reduce(|all, text| format!("{all} {text}")))
    }

    /// The index of the first length that is at least this one.
    fn rung(&self, length: Span) -> usize {
        LENGTHS.iter().position(|times| self.lasts.times(*times) >= length).unwrap_or(LENGTHS.len() - 1)
    }

    fn baseline(&self, rung: usize, round: u64) -> Result<Option<Arc<Outcomes>>> {
        match self.healthy_sample(rung, round)? {
            Some(Baseline { collapses: true, .. }) => {
                let length = self.lasts.times(LENGTHS[rung]);
                Err(self.unhealthy(&format!("within {length} most requests fail or are late")))
            }
            sample => Ok(sample.map(|sample| sample.outcomes)),
        }
    }

    fn healthy_sample(&self, rung: usize, round: u64) -> Result<Option<Baseline>> {
        let length = self.lasts.times(LENGTHS[rung]);
        self.baselines.try_run((rung, round), || {
            if (rung, round, self.seeds) == (0, 0, 1) {
                return Ok(Some(Baseline { outcomes: outcomes(&self.healthy).clone().into(), collapses: false }));
            }
            let sample = self.sample(&[self.subject.measuring(length)], round)?;
            let collapses = self.standards.collapses(&sample.outcomes);
            Ok(sample.is_complete().then(|| Baseline { outcomes: sample.outcomes.into(), collapses }))
        })
    }
}

fn check(lasts: Span, options: &Options) -> Result<()> {
    if !(Span::from_millis(100)..=LONGEST).contains(&lasts) {
        return Err(Error::input(format!("a fault cannot last {lasts}"), "choose --for from 100ms to 24h"));
    }
    if !(2..=1_000).contains(&options.slow) {
        let message = format!("an instance cannot be {} times slower", options.slow);
        return Err(Error::input(message, "choose --slow from 2 to 1000"));
    }
    if !(2..=100).contains(&options.peak) {
        let message = format!("a peak cannot have {} times the load", options.peak);
        return Err(Error::input(message, "choose --peak from 2 to 100"));
    }
    Ok(())
}
