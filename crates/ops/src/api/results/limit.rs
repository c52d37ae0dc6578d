//! Why a capacity has its limit, in sentences. The command and the site say the same.

use crate::capacity::{Answer, Capacity, GIVES_UP, JOBS_FAIL, Overload, PILES_UP, Relief, Trial, Unit};
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{Share, Span, Text};
use faultlab_core::text;
use faultlab_experiment::Test;
use faultlab_report::graph::{Cause, Effect, Numbers};
use faultlab_report::words::short;

/// Says that a run at a value meets the objective with some changes.
pub type Checked = fn(&str, &[String]) -> Vec<Text>;

/// The [`Checked`] of a reader who has no command line.
pub fn as_sentence(value: &str, changes: &[String]) -> Vec<Text> {
    vec![text!("Checked: a run at {value} meets the objective with `{}`.", changes.join(", "))]
}

/// All that is said about an answer, below its limit.
pub fn details(findings: &Capacity, answer: &Answer, checked: Checked) -> Vec<Text> {
    let unit = findings.setting.unit;
    let mut lines = Vec::from_iter(spread(answer, unit));
    if let Some(best) = answer.best_failure() {
        let value = unit.show(best.value);
        lines.push(match best.report.stats.ok {
            0 => text!("At {value}, no request succeeds."),
            _ => text!("It comes nearest at {value}, where {}.", missed(best)),
        });
        lines.extend(causes(findings, answer));
        lines.extend(relief(best, unit, checked));
    } else if let Some(trial) = answer.failing() {
        lines.push(text!("At {}, {}.", unit.show(trial.value), missed(trial)));
        lines.extend(causes(findings, answer));
        if other_cause(findings, trial).is_none() {
            lines.extend(relief(trial, unit, checked));
        }
        lines.extend(caveats(findings, answer));
        lines.extend(answer.unseen());
        lines.extend(answer.fails_again_at().map(|value| text!("The objective also fails at {}.", unit.show(value))));
    }
    lines.extend(
        answer.refused().map(|(value, reason)| text!("The search ends before {}: {reason}.", unit.show(*value))),
    );
    lines.extend(cut_short(answer, unit));
    lines
}

/// What further runs have shown about the bottleneck.
fn relief(trial: &Trial, unit: Unit, checked: Checked) -> Vec<Text> {
    let Some(relief) = &trial.relief else { return Vec::new() };
    let value = unit.show(relief.value);
    if relief.changes.is_empty() {
        return vec![text!(
            "That cause is not confirmed: no setting was found that meets the objective at {value} if it is doubled."
        )];
    }
    checked(&value, &relief.changes)
}

/// What a run lacks of the objective.
fn missed(trial: &Trial) -> Text {
    let missed = |name: &str| match trial.report.expectations.iter().find(|bound| bound.name == name) {
        Some(bound) => match bound.actual.parse::<Span>() {
            Ok(time) if time > Span::ZERO => text!("{name} is {}", short(time)),
            _ => text!("{name} is {}", bound.actual),
        },
        None if name == PILES_UP => trial.backlog().unwrap_or_default().into(),
        None if name == GIVES_UP => {
            let (queue, share) = trial.given_up().unwrap_or_default();
            text!("{queue} gives up {share} of its messages as dead letters")
        }
        None if name == JOBS_FAIL => {
            let share = trial.failed_jobs().unwrap_or_default();
            text!("{share} of the requests of batch jobs fail (a bound on `own_failures` would allow that)")
        }
        None => text!("{name} is violated"),
    };
    let mut all: Vec<Text> = trial.unmet().map(missed).collect();
    let last = all.pop().unwrap_or_default();
    if all.is_empty() { last } else { text!("{} and {last}", Text::join(all, ", ")) }
}

/// All that is said about the recovery from an overload, below its limit.
pub fn after_overload(Overload { peak, lasts, watched, .. }: &Overload, answer: &Answer) -> Vec<Text> {
    let method = text!("Without faults, the load was {peak} for {lasts}, and the system had {watched} to recover.");
    let unit = Unit::Millihertz;
    [spread(answer, unit), cut_short(answer, unit), Some(method), lost_messages(answer)].into_iter().flatten().collect()
}

/// A queue that runs out of memory is rid of its backlog, which looks like a quick recovery.
fn lost_messages(answer: &Answer) -> Option<Text> {
    let remarks = answer.searches()[0].trials.first()?.report.stats.remarks();
    let lost = remarks.iter().find_map(|remark| remark.counts.get("lost")).filter(|lost| **lost > 0)?;
    Some(text!("The overload made queues lose {}.", count(*lost, "message")))
}

/// How far the seeds agree.
fn spread(answer: &Answer, unit: Unit) -> Option<Text> {
    let (least, most) = answer.interval().filter(|_| answer.searches().len() > 1)?;
    let found = answer.limits().len();
    let seeds = if found == answer.searches().len() {
        count(found as u64, "seed")
    } else {
        text!("{found} of {} seeds", answer.searches().len())
    };
    Some(match least == most {
        _ if answer.median().is_none() => text!("Only {seeds} found a limit."),
        true => text!("{seeds} agree on it."),
        false => text!("That is the median of {seeds}, which found {} to {}.", unit.show(least), unit.show(most)),
    })
}

fn cut_short(answer: &Answer, unit: Unit) -> Option<Text> {
    let value = unit.show(answer.cut_short_at()?);
    Some(text!(
        "The search is incomplete: at {value} a run was stopped before its end. Shorten the duration, or raise limits.events."
    ))
}

/// Why the first run beyond the limit misses the objective, or the best run if all do.
pub fn causes(findings: &Capacity, answer: &Answer) -> Vec<Text> {
    if let Some(best) = answer.best_failure() {
        return reason(findings, best).into_iter().chain(imbalance(best)).collect();
    }
    let Some(trial) = answer.failing() else { return Vec::new() };
    match other_cause(findings, trial) {
        Some(cause) => vec![cause.text.clone()],
        None => bottleneck(findings, trial).into_iter().chain(imbalance(trial)).collect(),
    }
}

/// The cause of a failing run, if a setting was varied and the load is not to blame.
fn other_cause<'t>(findings: &Capacity, trial: &'t Trial) -> Option<&'t Cause> {
    trial.cause_other_than_load().filter(|_| !findings.setting.is_rate())
}

/// Why the limit may be less certain than its number looks.
pub fn caveats(findings: &Capacity, answer: &Answer) -> Vec<Text> {
    let Some(trial) = answer.failing().filter(|_| answer.best_failure().is_none()) else { return Vec::new() };
    let few = few_requests(trial).filter(|_| other_cause(findings, trial).is_none());
    let burst = text!("One burst is enough to exceed a memory limit, so a longer run may find a stricter answer.");
    let burst = trial.saturated().filter(|service| service.total.oom_kills > 0).map(|_| burst);
    [few, storm(trial), burst].into_iter().flatten().collect()
}

/// Why even the best run misses the objective.
fn reason(findings: &Capacity, best: &Trial) -> Option<Text> {
    let graph = best.report.graph()?;
    let cause = match best.cause() {
        Some(first) if graph.saturated() == Some(&graph.nodes[first.service]) => return bottleneck(findings, best),
        Some(cause) => cause.text.clone(),
        None => text!(
            "No service is overloaded, so the objective asks for more than the times and error rates in the file allow."
        ),
    };
    Some(cause)
}

fn bottleneck(findings: &Capacity, trial: &Trial) -> Option<Text> {
    let service = trial.saturated()?;
    if let Some(Relief { services, awaited: Some(awaited), .. }) = &trial.relief
        && *awaited != service.name
    {
        return Some(waiting_for(awaited, services));
    }
    let busy = service.peak_busy().as_ppm() / 10_000;
    let graph = trial.report.graph()?;
    let is_down = |cause: &&Cause| {
        graph.nodes[cause.service].slices.last().is_some_and(|last| last.instances == 0)
            && cause.effect == Effect::Failed
    };
    // Retries to a service that is gone may saturate its callers.
    let gone = graph.causes.iter().find(is_down);
    let limited = graph.limited().filter(|cause| graph.nodes[cause.service].name == service.name);
    match gone.or(limited).or(trial.silent_cause().filter(|_| !service.is_full())) {
        _ if gone.is_none() && graph.saturated().is_some_and(|saturated| saturated.name == service.name) => {}
        Some(cause) => return Some(cause.text.clone()),
        None if service.is_full() => {}
        None if service.total.errors.overloaded > 0 => {
            return Some(text!("{} turns down {}.", service.name, count(service.total.errors.overloaded, "request")));
        }
        None if busy < 90 && service.total.pool_waits * 20 > service.total.requests => {
            return Some(text!("The callers of {} wait for the connections of their pools.", service.name));
        }
        None if busy < 90 => {
            let name = &service.name;
            return Some(match trial.limiting_queue() {
                Some(queue) => {
                    let occupied = service.total.occupied.as_ppm() / 10_000;
                    text!("{name} does not keep up with {queue}, with {occupied}% of its workers in use.")
                }
                None if service.total.mostly_waits() => {
                    text!("No service saturates yet. The workers of {name} mostly wait for calls.")
                }
                None => text!("No service saturates yet. {name} is up to {busy}% busy."),
            });
        }
        None => {}
    }
    let has_settled = findings.has_settled(&service.name);
    let autoscaler = match findings.autoscaler(trial) {
        Some((had, most)) if had >= most => {
            text!("Its autoscaler reached its maximum of {}.", count(most, "instance"))
        }
        Some((had, most)) if has_settled => {
            text!("Its autoscaler keeps only {had} of its {most} instances at that load. Check its `target` and `min`.")
        }
        Some((had, most)) => text!("Its autoscaler came to {had} of its {most} instances."),
        None if service.total.mostly_waits() && busy < 90 => {
            return Some(text!(
                "{} saturates first: it runs out of workers, which mostly wait for calls.",
                service.name
            ));
        }
        None => return Some(text!("{} saturates first.", service.name)),
    };
    let is_short = service.slices.last().is_some_and(|last| last.down > 0);
    let lost = is_short.then(|| text!("Lost instances count among those as idle, and are not replaced."));
    let start = (!has_settled).then(|| {
        text!("The run begins with `instances`, so the time until more have started counts against the objective.")
    });
    Some(Text::join([text!("{} saturates first.", service.name), autoscaler].into_iter().chain(lost).chain(start), " "))
}

/// Why these services need relief. The one for which they wait may be among them.
fn waiting_for(awaited: &str, services: &[String]) -> Text {
    match &Vec::from_iter(services.iter().map(String::as_str).filter(|name| *name != awaited))[..] {
        [caller] => {
            text!("{caller} fills up because it waits for {awaited}. If that took no time, it would have enough room.")
        }
        callers => text!(
            "Several services fill up because they wait for {awaited}: {}. If it took no time, they would have enough room.",
            callers.join(", ")
        ),
    }
}

/// More instances do not help a service whose load goes to few of them.
fn imbalance(trial: &Trial) -> Option<Text> {
    let service = trial.saturated()?;
    let sum = |share: fn(&Numbers) -> Share| service.slices.iter().map(|it| u64::from(share(it).as_ppm())).sum::<u64>();
    let [fullest, mean] =
        [sum(|it| it.fullest), sum(|it| it.occupied)].map(|sum| sum / service.slices.len().max(1) as u64 / 10_000);
    (fullest >= 70 && fullest * 10 >= mean * 19).then(|| {
        text!("Its fullest instance is {fullest}% in use, and the average one {mean}%. Check how requests are spread.")
    })
}

/// A note if the bottleneck had so few requests that chance may move its load by a fifth.
fn few_requests(trial: &Trial) -> Option<Text> {
    let service = trial.saturated()?;
    let requests = service.total.requests;
    let percent = (Test::ANY.scatter(requests) * 100).checked_div(requests).filter(|percent| *percent >= 20)?;
    Some(text!(
        "{} got only {} in that run, so the limit may be off by {}%. A longer duration narrows that.",
        service.name,
        count(requests, "request"),
        percent
    ))
}

/// A note if a run ends in a storm of retries. Whether one begins is a matter of chance, and so of time.
fn storm(trial: &Trial) -> Option<Text> {
    let is_storm = |last: &Numbers| last.retries * 2 > last.requests && last.errors.timeout * 2 > last.ended();
    let service = trial.report.graph()?.services().iter().find(|it| it.slices.last().is_some_and(is_storm))?;
    Some(text!(
        "That run ends in a storm of retries to {}. One burst can start it, so leave a wide margin or add a retry `budget`.",
        service.name
    ))
}
