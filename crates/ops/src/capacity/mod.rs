//! The highest rate at which a scenario meets its objective.
//!
//! A `search` changes one `setting` until `[expect]` stops holding. Each `question` is such a search under several seeds: without faults,
//! with the faults of the file, and after an overload. Each has an `answer`, and a `relief` that confirms its bottleneck.
//! The `situation` is the file with what the question adds, and `sample` says how long its runs are.

mod answer;
mod question;
mod relief;
mod sample;
mod search;
mod setting;
mod situation;
mod warm_up;

pub use crate::what_if::PILES_UP;
pub use answer::{Answer, Search, Trial};
pub use question::{GIVES_UP, JOBS_FAIL, Overload};
pub use relief::Relief;
pub use search::{Edge, Side};
pub use setting::{Setting, Unit};

use crate::changes::{as_arguments, get};
use crate::what_if::{SERVICES, Subject};
use crate::{Control, Error, Loaded, Result};
use faultlab_check::Verdict;
use faultlab_core::engine::Rate;
use faultlab_core::sim::End;
use faultlab_scenario::RunReport;
use question::{Question, Searcher};
use sample::Sampling;
use situation::Situation;

/// What is searched.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// A setting to search in place of the rate, such as `config.services.shop.instances`, or `shop.instances` for short.
    pub vary: Option<String>,
    /// A steady rate in place of the file's load.
    pub rate: Option<Rate>,
    /// What is gone for good, in place of the file's faults: `zone`, `machine`, one of them as in `zone-2`, or an instance.
    pub lose: Option<String>,
    /// With how many seeds each search is made, from 1 to 1,000. The default is 3.
    pub seeds: u32,
}

impl Default for Options {
    fn default() -> Self {
        Self { vary: None, rate: None, lose: None, seeds: 3 }
    }
}

/// Up to which value of a setting the objective holds.
#[derive(Debug)]
#[non_exhaustive]
pub struct Capacity {
    /// The setting that was searched. All values are in its unit.
    pub setting: Setting,
    /// The run of the file as it is, but without faults.
    pub written: RunReport,
    /// The limit without faults.
    pub healthy: Answer,
    /// The limit with the faults of the file, if it has any.
    pub faulty: Option<Answer>,
    /// For the rate of `services`: an overload, and the rate to which the load must fall before the system recovers from it.
    pub recovery: Option<(Overload, Answer)>,
    /// The steady rate that was asked for.
    pub rate: Option<Rate>,
    /// What was lost in place of the file's faults.
    pub lost: Option<String>,
    /// What was assumed.
    pub notes: Vec<String>,
    situation: Situation,
    /// The scenario of the healthy search.
    without_faults: Subject,
}

impl Capacity {
    /// An objective that no value meets is violated. A pass says that some value meets it, and not that a limit was found.
    pub fn verdict(&self) -> Verdict {
        let answers = || self.faulty.iter().chain([&self.healthy]);
        let fails = |answer: &Answer| matches!(answer.edge(), Some(Edge::Never(_))) && !answer.is_unknown();
        match answers().any(fails) {
            true => Verdict::Fail,
            false if answers().any(Answer::is_unknown) => Verdict::Unknown,
            false => Verdict::Pass,
        }
    }

    /// Whether the values that the faults need are such that the system fails without them.
    pub fn has_conflict(&self) -> bool {
        let Some(((needed, search), (limit, _))) =
            self.faulty.as_ref().and_then(Answer::median).zip(self.healthy.median())
        else {
            return false;
        };
        let is_limit_enough = (limit > needed) == (search.edge.and_then(Edge::side) == Some(Side::Above));
        let fails = self.healthy.0[0].trial_at(needed).is_some_and(|trial| !trial.holds);
        // Near the limit, the first seed may fail where the others do not.
        let is_chance = self.healthy.interval().is_some_and(|(least, most)| (least..=most).contains(&needed));
        !self.setting.is_rate() && fails && !is_limit_enough && !is_chance
    }

    /// The changes and the seed that repeat the first run beyond the limit, with the faults of the file. If there is no limit, it is the
    /// run that came nearest.
    pub fn first_failure(&self) -> Option<(Vec<String>, u64)> {
        let answer = self.faulty.as_ref().unwrap_or(&self.healthy);
        let trial = answer.best_failure().or(answer.failing())?;
        let Situation { subject, changes, .. } = &self.situation;
        let changes = [changes.clone(), self.setting.settled(subject, trial.value)?].concat();
        Some((as_arguments(&changes), trial.report.seed))
    }

    /// If the service that limits a run has an autoscaler: how many instances it had at most, and how many it may have.
    pub fn autoscaler(&self, trial: &Trial) -> Option<(u64, u64)> {
        let service = trial.saturated()?;
        let scale = self.situation.subject.service(&service.name)?.scale?.0;
        let is_varied = self.setting.is(&service.name, &["scale", "max"]);
        let most = if is_varied { trial.value } else { scale.max.into() };
        Some((service.slices.iter().map(|slice| u64::from(slice.instances + slice.down)).max()?.min(most), most))
    }

    /// Whether the runs began with the instances that the autoscaler of this service keeps at their load.
    pub fn has_settled(&self, service: &str) -> bool {
        self.setting.settling(&self.situation.subject).contains(&service)
    }

    /// The properties that belong to the objective, beside the bounds in the `expectations` of [`written`](Self::written).
    pub fn expected_properties(&self) -> impl Iterator<Item = &'static str> {
        question::expected_properties(&self.written).map(|property| property.judged.claim.name)
    }
}

/// Searches the rate of requests, or another setting, for the value at which the scenario stops meeting its `[expect]`.
///
/// # Errors
/// If the scenario has no objective, the setting is no number, an option is out of range, even the file's own run reaches its limit of
/// events, or the caller stops the operation.
pub fn capacity(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<Capacity> {
    control.perform_on(loaded, |loaded, control| {
        if !(1..=1_000).contains(&options.seeds) {
            let message = format!("a search cannot have {} seeds", options.seeds);
            return Err(Error::input(message, "choose --seeds from 1 to 1000"));
        }
        control.step(0, None)?;
        let mut situation = Situation::of(Subject::of(loaded)?, loaded.scenario().pattern(), options)?;
        let (written, rate) = situation.lengthen(options)?;
        check_objective(&situation.subject.name, &written)?;
        warm_up::search(situation, written, &mut |situation, written| {
            search(situation, written, rate.clone(), options, control)
        })
    })
}

/// Answers all questions about a situation. `written` is its run without faults.
fn search(
    mut situation: Situation,
    written: RunReport,
    rate: Setting,
    options: &Options,
    control: &mut Control,
) -> Result<Capacity> {
    let guess = question::nearly_full(rate.first(), &written).filter(|_| options.vary.is_none());
    let bound = if written.pattern == SERVICES { situation.bound_failures(&rate, options)? } else { None };
    let healthy = &situation.without_faults().with(bound.as_slice())?;
    let written = if bound.is_some() { healthy.run(&[], None)? } else { written };
    let setting = match &options.vary {
        Some(key) => situation.setting(key)?,
        None => rate,
    };
    situation.note_autoscalers(&setting);
    check_setting(&situation.subject, &setting, written.pattern)?;

    let seeds = (0..u64::from(options.seeds)).map(|number| written.seed.wrapping_add(number)).collect();
    let mut searcher = Searcher { seeds, runs: 0, control };
    let is_of_faults = setting.is_of_faults();
    let attempt = |setting: &Setting, value, seed, detail| match is_of_faults {
        // Without faults no value makes a difference, and only the first seed is asked for.
        true => Ok((question::unmet(&written).next().is_none(), written.clone())),
        false => question::objective(healthy, setting, value, seed, detail),
    };
    let side = setting.is_rate().then_some(Side::Below);
    let rough_setting = setting.clone();
    let rough_attempt = |value, seed, detail| attempt(&rough_setting, value, seed, detail);
    let rough = Question { start: setting.first(), guess, step: 100, side, attempt: &rough_attempt };
    let mut first = searcher.answer(&[rough])?.remove(0);
    let refined = setting.sampling.refined(healthy, &first).filter(|_| setting.is_rate());
    let setting = Setting { sampling: refined.unwrap_or(setting.sampling), ..setting };
    let without_faults = Question { attempt: &|value, seed, detail| attempt(&setting, value, seed, detail), ..rough };
    if let Some((start, _)) = first.median().filter(|_| refined.is_some()) {
        let exact = searcher.answer(&[Question { start, guess: None, step: 4, ..without_faults }])?.remove(0);
        first = exact.with_lower_trials_of(first);
    }
    let mut faulty = limits(&mut first, without_faults, &setting, &mut situation, &mut searcher)?;
    situation.sampling = setting.sampling;
    if setting.is_rate() {
        judge_samples(&mut first, faulty.as_mut(), &mut situation);
    }
    if !is_of_faults {
        relief::add(&mut first, healthy, &setting);
    }
    searcher.control.step(searcher.runs, None)?;
    let is_load = setting.is_rate() && written.pattern == SERVICES;
    let recovery = if is_load { recovery(healthy, &first, situation.sampling, &mut searcher)? } else { None };
    if let Some((overload, _)) = &recovery {
        situation.note_short_overload(overload.lasts);
    }
    let (rate, lost, notes) = (options.rate, options.lose.clone(), std::mem::take(&mut situation.notes));
    let without_faults = healthy.clone();
    Ok(Capacity { setting, written, healthy: first, faulty, recovery, rate, lost, notes, situation, without_faults })
}

/// Completes the limit without faults, and finds that with them if there are any. Of several places, the situation loses the one that costs most.
fn limits(
    first: &mut Answer,
    without_faults: Question,
    setting: &Setting,
    situation: &mut Situation,
    searcher: &mut Searcher,
) -> Result<Option<Answer>> {
    let subjects = situation.with_faults()?;
    let attempt = |subject| move |value, seed, detail| question::objective(subject, setting, value, seed, detail);
    let attempts: Vec<_> = subjects.iter().map(attempt).collect();
    let questions = Vec::from_iter(attempts.iter().map(|attempt| Question { guess: None, attempt, ..without_faults }));
    let answers = searcher.answer(&questions)?.into_iter();
    searcher.explain(first, &without_faults)?;
    follow_autoscaler(first, &without_faults, &situation.without_faults(), setting);
    // A reader who learns how many instances are too many still needs to know how many are too few.
    let fewest = setting.key().filter(|key| key.ends_with(".instances")).map(|_| 1);
    find_other_edge(first, &without_faults, fewest);
    let Some((place, mut worst)) = answers.enumerate().min_by_key(|(_, answer)| answer.generosity()) else {
        return Ok(None);
    };
    searcher.explain(&mut worst, &questions[place])?;
    follow_autoscaler(&mut worst, &questions[place], &subjects[place], setting);
    // "At least" without faults and "up to" with them would read as a range in which all is well.
    let is_opposite = first.edge().and_then(Edge::side) != worst.edge().and_then(Edge::side);
    let opposite = first.median().map(|(limit, _)| limit).filter(|_| is_opposite);
    // At that edge another place may cost most.
    let in_all_places = |value, seed, detail| {
        let first = attempts[0](value, seed, detail)?;
        attempts[1..].iter().try_fold(first, |run, attempt| if run.0 { attempt(value, seed, detail) } else { Ok(run) })
    };
    find_other_edge(&mut worst, &Question { attempt: &in_all_places, ..without_faults }, opposite.or(fewest));
    // The instances that a loss needs may be too many for a database on any other day.
    if let Some((limit, _)) = worst.median().filter(|_| !setting.is_rate() && first.median().is_some()) {
        let _ = first.0[0].probe(limit, without_faults.attempt);
    }
    relief::add(&mut worst, &subjects[place], setting);
    if subjects.len() > 1 {
        situation.lose(place)?;
    }
    Ok(Some(worst))
}

/// A run whose length is fixed has too few requests below some rate. If the system is overloaded even there, its limit is unknown.
fn judge_samples(healthy: &mut Answer, faulty: Option<&mut Answer>, situation: &mut Situation) {
    let limit = healthy.median().map(|(limit, _)| limit);
    let lengthened = limit.and_then(|limit| situation.sampling.duration(&situation.without_faults(), limit));
    situation
        .notes
        .extend(lengthened.map(|time| format!("A run at the limit lasts {time}, so that it has enough requests.")));
    let is_saturated = healthy.best_failure().and_then(|trial| trial.report.graph()?.saturated()).is_some();
    for answer in [healthy].into_iter().chain(faulty) {
        let Some(shown) = answer.failing().or(answer.best_failure()) else { continue };
        // If all rates fail, the one with most requests shows that best.
        let busiest = answer.0[0].trials.iter().max_by_key(|trial| trial.report.stats.invoked);
        let shown = busiest.filter(|_| matches!(answer.edge(), Some(Edge::Never(_)))).unwrap_or(shown);
        let (duration, requests) = (shown.report.duration, shown.report.stats.invoked);
        // A queue takes a while to fill, so short runs bear more load than the longer ones without faults have shown.
        let is_short = lengthened.is_some_and(|time| duration < time / 2);
        let is_too_high = is_short && answer.median().zip(limit).is_some_and(|(own, limit)| own.0 > limit + limit / 10);
        if requests < question::FEWEST || is_too_high {
            answer.withdraw();
            situation.notes.push(format!(
                "Near the limit a run of {duration} has too few requests to be judged. A longer duration would decide."
            ));
        }
        if let Some(Edge::Never(lowest)) = answer.edge()
            && limit.map_or(is_saturated, |limit| limit < lowest)
        {
            answer.0[0].lacks_requests = true;
            let lowest = Unit::Millihertz.show(lowest);
            situation.notes.push(format!(
                "Below {lowest} a run has too few requests to be judged. A longer duration would decide."
            ));
        }
    }
}

/// A number of instances is only where an autoscaler begins. This also tries the number at which it ends, which a run may not reach.
fn follow_autoscaler(answer: &mut Answer, question: &Question, subject: &Subject, setting: &Setting) {
    let Some(kept) = answer.median().and_then(|(limit, _)| setting.final_instances(subject, limit)) else { return };
    let search = &mut answer.0[0];
    search.drifts_to = (search.probe(kept, question.attempt) == Ok(false)).then_some(kept);
}

/// The values that meet an objective may have a second edge. If this value lies beyond it, the search finds that one too.
fn find_other_edge(answer: &mut Answer, question: &Question, value: Option<u64>) {
    let search = &mut answer.0[0];
    let Some((Edge::Between { holds, fails }, value)) = search.edge.zip(value) else { return };
    if (value > holds) != (fails > holds) && search.probe(value, question.attempt) == Ok(false) {
        search::bisect(holds, value, &mut |value| search.probe(value, question.attempt));
    }
}

/// Refuses a file that gives a search nothing to go by.
fn check_objective(file: &str, written: &RunReport) -> Result<()> {
    if written.expectations.is_empty() && question::expected_properties(written).next().is_none() {
        let help = "add [expect] with success_rate = \">= 99.9%\" and latency_p99 = \"<= 300ms\", or give a bound with \
                    --set 'expect.success_rate=>= 99.9%'";
        return Err(Error::input(format!("{file} has no objective, so it has no capacity"), help));
    }
    if written.end == End::EventLimit {
        let help = "shorten its duration, ask for a steady --rate in place of a long curve, or raise the limit: --set limits.events=100000000";
        return Err(Error::undecided(format!("{file}: the run reaches its limit of events"), help));
    }
    Ok(())
}

/// A search takes a file that is refused for the end of the setting's range. So a setting that is always refused is reported here.
fn check_setting(subject: &Subject, setting: &Setting, pattern: &str) -> Result<()> {
    match subject.read(&setting.changes(subject, setting.start).unwrap_or_default()) {
        Err(Error::Changed { .. }) if setting.is_rate() && get(&subject.complete, &["workload", "pace"]).is_none() => {
            let message = format!("{}: the pattern `{pattern}` has no rate of requests", subject.name);
            Err(Error::input(message, "name the setting to search with --vary"))
        }
        read => read.map(drop),
    }
}

/// The rate to which the load must fall. Above the capacity the question has no meaning, so the search ends there.
fn recovery(
    healthy: &Subject,
    answer: &Answer,
    sampling: Sampling,
    searcher: &mut Searcher,
) -> Result<Option<(Overload, Answer)>> {
    let Some((capacity, search)) = answer.median() else { return Ok(None) };
    // Whether a system comes back shows in far fewer requests than a percentile does.
    let duration = sampling.with_requests(400).duration(healthy, capacity);
    let duration = duration.unwrap_or(healthy.duration);
    let overload =
        search.trial_at(capacity).and_then(|trial| Overload::new(healthy, capacity, &trial.report, duration));
    let Some(overload) = overload else { return Ok(None) };
    // A short run has few requests at any rate, and the search must still come well below the capacity.
    let is_judged = |rate| rate <= capacity && (rate >= capacity / 8 || overload.has_enough_requests(rate));
    let recovers = |rate, seed, _| if is_judged(rate) { overload.recovers(rate, seed) } else { Err(None) };
    let answer = searcher
        .answer(&[Question { start: capacity, guess: None, step: 100, side: Some(Side::Below), attempt: &recovers }])?
        .pop();
    Ok(answer.map(|answer| (overload, answer)))
}
