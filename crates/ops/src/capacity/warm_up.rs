//! Repeats a search with a longer warm-up, as long as the start of its runs is what limits them.

use super::Capacity;
use super::answer::{Answer, Trial};
use super::search::PRECISION;
use super::situation::Situation;
use crate::Result;
use crate::what_if::{Course, WARM_UPS};
use faultlab_core::engine::Span;
use faultlab_core::sim::End;
use faultlab_scenario::RunReport;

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
        // A release or a batch job within the warm-up would not count.
        let Some(length) = needed.filter(|length| situation.subject.first_event().is_none_or(|at| *length <= at))
        else {
            break;
        };
        situation.warm_up(length)?;
        let warmer = search(situation.clone(), situation.without_faults().run_with_graph(&[])?)?;
        // Beyond its limit a system may swing, and so look unsteady at any time.
        if have_one_limit(&found.healthy, &warmer.healthy) {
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
             releases and batch jobs after it."
        ));
        return Ok(found);
    }
    found.notes.extend(subject.note_on_warm_up());
    let length = subject.measure_from;
    let first_fault = subject.faults.iter().map(|fault| fault.at).chain(subject.nemesis_from()).min();
    if let Some(at) = first_fault.filter(|at| *at < length && found.lost.is_none()) {
        found.faulty.iter_mut().for_each(Answer::withdraw);
        found.notes.push(format!("A fault begins at {at}, before the system is steady. One at {length} would decide."));
    }
    Ok(found)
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

/// What the run that sets the limit without faults calls for. If the start sets that limit, the run may hardly show it. So the one with
/// the worst start is asked too, of those that miss the objective and yet end well.
fn longer_warm_up(found: &Capacity) -> Result<Option<Span>> {
    let healthy = &found.healthy;
    let trials = &healthy.0[0].trials;
    let Some(limiting) = healthy.failing().or(healthy.best_failure()).or(trials.last()) else { return Ok(None) };
    let failing = trials.iter().filter(|trial| !trial.holds);
    let starts = failing.filter_map(|trial| Some((Course::of_run(&trial.report).bad_before_good_end()?, trial)));
    let worst = starts.max_by_key(|(bad, _)| *bad).map(|(_, trial)| trial).filter(|it| it.value != limiting.value);
    [limiting].into_iter().chain(worst).find_map(|trial| of_trial(found, trial).transpose()).transpose()
}

fn of_trial(Capacity { situation, setting, .. }: &Capacity, trial: &Trial) -> Result<Option<Span>> {
    let subject = situation.without_faults();
    let value = setting.settled(&subject, trial.value).filter(|_| !setting.is_of_faults()).unwrap_or_default();
    // An early release or batch job is no trouble of the start.
    let changes = [value, subject.without_releases(), subject.without_batch_jobs()].concat();
    let run = |seed| {
        let run = subject.run(&changes, Some(seed))?;
        Ok((run.end == End::Finished).then(|| Course::of_run(&run)))
    };
    let seed = trial.report.seed;
    let course = if subject.first_event().is_some() { run(seed)? } else { Some(Course::of_run(&trial.report)) };
    subject.longer_warm_up(&course.unwrap_or_default(), seed, run)
}
