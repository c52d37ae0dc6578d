//! Repeats a search with a longer warm-up, as long as the start of its runs is what limits them.

use super::Capacity;
use super::answer::Answer;
use super::question::unmet;
use super::search::{Edge, PRECISION, Side};
use super::situation::Situation;
use crate::what_if::{Course, Subject, WARM_UPS, whole_seconds};
use crate::{Error, Result};
use faultlab_core::engine::Span;
use faultlab_core::sim::End;
use faultlab_experiment::{Change, Count, Paired, Test};
use faultlab_scenario::RunReport;

/// The budget: how many values beyond a limit are tried with a warm-up.
const STEPS: usize = 6;

/// `search` gets a situation and its run without faults.
pub(super) fn search(
    mut situation: Situation,
    written: RunReport,
    search: &mut dyn FnMut(Situation, RunReport) -> Result<Capacity>,
) -> Result<Capacity> {
    let mut found = search(situation.clone(), written)?;
    if asks_about_start(&found) {
        return Ok(found);
    }
    let mut needed = longer_warm_up(&found)?;
    for _ in 0..WARM_UPS {
        // An event such as a release within the warm-up would not count.
        let Some(length) = needed.filter(|length| situation.subject.events().all(|at| *length <= at)) else {
            break;
        };
        situation.warm_up(length)?;
        let warmer = search(situation.clone(), situation.without_faults().run_with_graph(&[])?)?;
        // Beyond its limit a system may swing, and so look unsteady at any time.
        if !moves_a_limit(&found, &warmer) {
            needed = None;
            break;
        }
        needed = longer_warm_up(&warmer)?;
        found = warmer;
    }
    let subject = &found.situation.subject;
    if let Some(length) = needed {
        found.faulty.iter_mut().chain([&mut found.healthy]).for_each(Answer::withdraw);
        found.recovery = None;
        found.notes.push(format!(
            "The system is not steady until {length} or later. A `measure_from` beyond that would decide, with all \
             releases, batch jobs and other planned events after it."
        ));
        return Ok(found);
    }
    found.notes.extend(subject.note_on_warm_up());
    if let Some(at) = early_fault(&found) {
        let length = subject.measure_from;
        found.faulty.iter_mut().for_each(Answer::withdraw);
        found.notes.push(format!("A fault begins at {at}, before the system is steady. One at {length} would decide."));
    }
    Ok(found)
}

/// When the first fault begins, if that is within the warm-up. A loss is meant to lie in the past.
fn early_fault(found: &Capacity) -> Option<Span> {
    let subject = &found.situation.subject;
    subject.fault_times().min().filter(|at| *at < subject.measure_from && found.lost.is_none())
}

/// A warm-up that hides a fault moves the limit with faults for that reason alone.
fn moves_a_limit(found: &Capacity, warmer: &Capacity) -> bool {
    let faulty = found.faulty.iter().zip(&warmer.faulty).filter(|_| early_fault(warmer).is_none());
    faulty.chain([(&found.healthy, &warmer.healthy)]).any(|(one, other)| !have_one_limit(one, other))
}

/// As far as two searches can tell.
fn have_one_limit(one: &Answer, other: &Answer) -> bool {
    one.median().zip(other.median()).is_some_and(|((one, _), (other, _))| one.abs_diff(other) <= 2 * one / PRECISION)
}

/// Whether the question is about the start itself: how the system follows a load that changes from the first moment, or with how many
/// instances an autoscaler must begin.
fn asks_about_start(Capacity { situation, setting, .. }: &Capacity) -> bool {
    let subject = &situation.subject;
    let autoscaled = subject.services_with(|service| service.scale.is_some());
    subject.chooses_its_start()
        || !subject.curve().is_empty()
        || subject.written.contains_key("operation")
        || autoscaled.iter().any(|name| setting.is(name, &["instances"]))
}

/// A longer warm-up, if the start of its runs is a cause of the limit without faults.
fn longer_warm_up(found: &Capacity) -> Result<Option<Span>> {
    let shown = shown_by_course(found)?;
    if shown.is_some() { Ok(shown) } else { shown_by_cure(found) }
}

/// The run that sets the limit may begin worse than it goes on.
fn shown_by_course(found: &Capacity) -> Result<Option<Span>> {
    let (healthy, subject) = (&found.healthy, &found.without_faults);
    let Some(trial) = healthy.failing().or(healthy.best_failure()).or(healthy.0[0].trials.last()) else {
        return Ok(None);
    };
    let course = |seed| Ok(undisturbed_run(found, subject, trial.value, seed)?.as_ref().map(Course::of_run));
    let seed = trial.report.seed;
    let first = if subject.events().next().is_some() { course(seed)? } else { Some(Course::of_run(&trial.report)) };
    subject.longer_warm_up(&first.unwrap_or_default(), seed, course)
}

/// At a low rate, a start has too few requests to show that. But then a warm-up lets a value well beyond the limit meet the objective.
fn shown_by_cure(found: &Capacity) -> Result<Option<Span>> {
    let subject = &found.without_faults;
    let shortest = subject.measure_from.times(2).max(Span::from_secs(1));
    let longest = whole_seconds((subject.duration - subject.measure_from) / 2).max(shortest);
    for value in beyond_limit(&found.healthy) {
        match try_warm_up(found, value, longest)? {
            Effect::NotNeeded => {}
            Effect::NotEnough => break,
            Effect::Cures => {
                let mut length = shortest;
                while length < longest && try_warm_up(found, value, length)? != Effect::Cures {
                    length = length.times(2);
                }
                return Ok(Some(length.min(longest)));
            }
        }
    }
    Ok(None)
}

/// Values beyond the limit of every seed, each a quarter further than the last. If all values fail, it is the best one.
fn beyond_limit(answer: &Answer) -> Vec<u64> {
    let Some(((least, most), side)) = answer.interval().zip(answer.edge().and_then(Edge::side)) else {
        return Vec::from_iter(answer.best_failure().map(|trial| trial.value));
    };
    let further = |value: &u64| match side {
        Side::Below => value.checked_add(value.div_ceil(4)),
        Side::Above => Some(value - value.div_ceil(5)),
    };
    let limit = if side == Side::Below { most } else { least };
    std::iter::successors(further(&limit), further).take(STEPS).collect()
}

/// What a warm-up does for a value.
#[derive(PartialEq)]
enum Effect {
    /// Runs miss the objective clearly less often with it.
    Cures,
    /// All runs with it meet the objective, but so do too many without it.
    NotNeeded,
    NotEnough,
}

fn try_warm_up(found: &Capacity, value: u64, length: Span) -> Result<Effect> {
    let cold = &found.without_faults;
    let warm = cold.with(&cold.warming_up(length))?;
    let holds = |run: &RunReport| unmet(run).next().is_none();
    let misses = |holds: bool| Count { all: 1, bad: (!holds).into() };
    let mut paired = [Paired::new(Test::ANY, Change::Better)];
    let mut always_holds = true;
    Paired::decide(&mut paired, found.written.seed, |seed, _| {
        let new = undisturbed_run(found, &warm, value, seed)?.filter(holds);
        // Most often that run fails, and then the other is not needed.
        let old = if new.is_some() { undisturbed_run(found, cold, value, seed)? } else { None };
        // Clients that have done their operations in the warm-up leave nothing to measure.
        let new_holds = new.zip(old.as_ref()).is_some_and(|(new, old)| new.stats.invoked * 2 >= old.stats.invoked);
        always_holds &= new_holds;
        Ok::<_, Error>(vec![Some((misses(new_holds), misses(old.as_ref().is_some_and(holds))))])
    })?;
    Ok(match paired[0].answer() {
        Change::Better => Effect::Cures,
        _ if always_holds => Effect::NotNeeded,
        _ => Effect::NotEnough,
    })
}

/// A run without events such as releases, which are no trouble of the start. There is none if the value is refused or the run is stopped.
fn undisturbed_run(found: &Capacity, subject: &Subject, value: u64, seed: u64) -> Result<Option<RunReport>> {
    let setting = &found.setting;
    let value = if setting.is_of_faults() { Some(Vec::new()) } else { setting.settled(subject, value) };
    let Some(value) = value else { return Ok(None) };
    match subject.run(&[value, subject.without_events()].concat(), Some(seed)) {
        Err(Error::Changed { .. }) => Ok(None),
        run => Ok(Some(run?).filter(|run| run.end == End::Finished)),
    }
}
