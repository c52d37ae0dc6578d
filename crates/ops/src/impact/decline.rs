//! Whether a changed system is worse even without a fault. That refuses a cure, and fails a comparison of two versions.

use super::experiment::Experiment;
use super::objective::{self, percent};
use crate::Result;
use crate::what_if::own_requests;
use faultlab_core::engine::Span;
use faultlab_core::sim::End;
use faultlab_experiment::{Change, Count, Paired, Test};

pub(super) enum Decline {
    /// How it is worse.
    Confirmed(String),
    /// How it seems to be, and what was tried to decide that.
    Undecided(String),
}

/// One respect in which two systems may differ.
struct Measure {
    new: Count,
    old: Count,
    test: Test,
    /// How the new one is worse in words, unless that would not matter.
    words: Option<String>,
}

/// The old version has its own names for endpoints and queues.
pub(super) fn decline(
    new: &Experiment,
    old: &Experiment,
    old_name: &dyn Fn(&str) -> String,
) -> Result<Option<Decline>> {
    let (mut suspects, mut seeds) = (Vec::new(), Vec::new());
    for (index, Measure { new, old, test, words }) in measures(new, old, old_name).into_iter().enumerate() {
        // The file's own seed only chooses what is worth further runs.
        if let Some(words) = words.filter(|_| test.is_worse(new, old.as_exact()) && new.bad > 2) {
            suspects.push((index, words));
            seeds.push(Paired::new(test, Change::Worse).after(new, old));
        }
    }
    Paired::decide(&mut seeds, new.healthy.seed, |seed, open| -> Result<_> {
        let versions = [new.with_seed(seed)?, old.with_seed(seed)?];
        let has_ended = versions.iter().all(|version| version.healthy.end == End::Finished);
        let measured = has_ended.then(|| measures(&versions[0], &versions[1], old_name));
        let pair = |suspect: &usize| measured.as_ref().map(|all| &all[suspects[*suspect].0]).map(|it| (it.new, it.old));
        Ok(open.iter().map(pair).collect())
    })?;
    let first = |answer| suspects.iter().zip(&seeds).find(|(_, paired)| paired.answer() == answer);
    Ok(match (first(Change::Worse), first(Change::Unknown)) {
        (Some(((_, words), _)), _) => Some(Decline::Confirmed(words.clone())),
        (_, Some(((_, words), paired))) => {
            Some(Decline::Undecided(format!("Without a fault, {words}. {}", tried(paired))))
        }
        _ => None,
    })
}

/// What the seeds have shown of a difference that they could not decide.
pub(super) fn tried(paired: &Paired) -> String {
    if let stopped @ 1.. = paired.times_stopped() {
        return format!(
            "Under {stopped} of the further seeds a run was stopped or broke down. Raise `events` in [limits], or lower the rate."
        );
    }
    format!(
        "It was worse at first and under {} of {} further seeds, which chance may explain. A longer --for gives each run more requests.",
        paired.times_worse(),
        Paired::MAX_SEEDS
    )
}

/// Under every seed they come in the same order.
fn measures(new: &Experiment, old: &Experiment, old_name: &dyn Fn(&str) -> String) -> Vec<Measure> {
    let measure = |test, [new, old]: [Count; 2], now: String| Measure {
        new,
        old,
        test,
        words: Some(format!("{now}, and before it was {}", percent(old))),
    };
    let lost = [new, old].map(Experiment::usual_loss);
    let mut all = vec![measure(Test::ANY, lost, format!("{} of the requests fail or are late", percent(lost[0])))];
    for (name, now) in new.usual_losses() {
        let is_queue = new.standards.0[name].is_queue;
        let before = old.usual_losses().find(|(own, _)| *own == old_name(name)).map(|(_, before)| before);
        // A new endpoint may fail as often as the others did.
        let before = before.unwrap_or(if is_queue { Count { bad: 0, ..now } } else { lost[1] });
        let words = match is_queue {
            true => format!("{name} gives up {} of its messages", percent(now)),
            false => format!("{} of the requests to {name} fail or are late", percent(now)),
        };
        all.push(measure(Test::ANY, [now, before], words));
    }
    let jobs = [new, old].map(|version| own_requests(&version.healthy));
    all.push(measure(Test::NOTABLE, jobs, format!("{} of the requests of batch jobs fail", percent(jobs[0]))));

    // What is rare shows only in a longer run.
    let runs = [new, old].map(Experiment::long_run);
    for file in [&new.objective, &old.objective] {
        let [now, before] = runs.each_ref().map(|run| objective::judge(file, run));
        let bounds = now.into_iter().zip(before);
        all.extend(bounds.map(|(now, before)| Measure {
            new: now.count,
            old: before.count,
            test: Test::ANY,
            words: now.missed,
        }));
    }
    let [now, before] = runs.map(|run| objective::total(&run.endpoints, Span::MAX));
    let words = format!("{} of {} requests fail, and before it was {} of {}", now.bad, now.all, before.bad, before.all);
    all.push(Measure { new: now, old: before, test: Test::ANY, words: Some(words) });
    all
}
