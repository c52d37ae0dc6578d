//! What the reader should know about one service: where its scenario differs from its traces, and what is guessed.

use super::fan_out::FanOut;
use super::retries::Habit;
use super::tally::{Tally, Turn};
use super::work::{errors, policy, takes};
use super::{Name, Names, quantile};
use crate::graph::{ALWAYS, Call, MOST_TURNS, Way, Work, note_of_lost_calls};
use crate::numbers::{count, length};
use crate::sizing;
use faultlab_core::engine::ordered::OrderedMap;

/// The notes on the requests of a tally.
pub(super) fn of_tally(tally: &Tally, names: &Names) -> Vec<String> {
    let mut notes =
        Vec::from_iter(tally.habits.iter().flat_map(|(service, habit)| of_habit(names.get(*service), habit)));
    notes.extend(of_order(tally, names));
    notes.extend(optional_calls(tally, names));
    notes.extend(sizing::note_of_other_mean(tally.mean_time(), takes(tally.times()), 0.0));
    notes.extend(lost_calls(tally));
    notes
}

/// What the traces leave open about the retries and the timeout of the calls of a service.
fn of_habit(service: &str, habit: &Habit) -> Vec<String> {
    let mut notes = Vec::new();
    if habit.retries() && !habit.was_exhausted {
        let attempts = count(habit.longest, "attempt");
        notes.push(format!(
            "Each call of {service} succeeded within {attempts}, so the limit on its retries is a guess."
        ));
    }
    if habit.timeouts.len() >= 3 && policy(habit).timeout.is_none() {
        let time = length(quantile(&habit.timeouts, 50));
        notes.push(format!(
            "It gave up on some calls of {service}, usually after {time}. If that is a `timeout`, set it."
        ));
    }
    notes
}

/// Calls that are made at other moments than in the traces.
fn of_order(tally: &Tally, names: &Names) -> Vec<String> {
    let mut notes = Vec::new();
    for (turn, calls) in &tally.turns {
        let name = names.get(turn.to.0);
        if turn.number == MOST_TURNS {
            notes.push(format!("After {MOST_TURNS} calls of {name} in a row, the rest are made at once."));
        }
        if calls.is_detached() {
            let is_awaited_too = tally.turns.keys().any(|other| other.to.0 == turn.to.0 && !other.is_queued);
            let others =
                " It waits for other calls of it: if it gives up after some time, set `timeout` and `optional`.";
            let others = if is_awaited_too { others } else { "" };
            notes.push(format!(
                "Its requests do not wait for some calls of {name}, so those go through a made-up queue, and cannot fail a request.{others}"
            ));
        }
        if calls.late * 100 > calls.count && !calls.is_optional() {
            notes.push(format!(
                "Some calls of {name} end a little after its requests. If it does not need them, set `optional`."
            ));
        }
    }
    notes.extend(tally.put_in_a_row().map(|(one, other)| {
        let [one, other] = [one, other].map(|turn| names.get(turn.to.0));
        format!("Its calls of {one} and {other} overlap in the traces, and follow each other here. So it takes longer.")
    }));
    notes
}

fn optional_calls(tally: &Tally, names: &Names) -> Vec<String> {
    let mut failures: OrderedMap<&str, (u64, u64)> = OrderedMap::new();
    for (turn, calls) in tally.turns.iter().filter(|(turn, calls)| calls.is_optional() && !turn.is_queued) {
        let (survived, all) = failures.entry(names.get(turn.to.0)).or_default();
        *survived += calls.survived;
        *all += calls.failed;
    }
    let note = |(service, (survived, all)): (&str, (u64, u64))| {
        let others = if survived < all {
            format!(" {} failed with it, and may need it.", all - survived)
        } else {
            String::new()
        };
        let failures = count(survived, "failure");
        format!("Its call of {service} is guessed to be optional, as requests went on after {failures}.{others}")
    };
    failures.into_iter().map(note).collect()
}

/// A note if a few requests are so slow that a median and a p99 give quite another amount of work.
pub(super) fn other_mean(lengths: &[u64]) -> Option<String> {
    let recorded = lengths.iter().map(|length| *length as f64).sum::<f64>() / lengths.len() as f64;
    sizing::note_of_other_mean(recorded, takes(lengths), 0.0)
}

/// A note if many requests failed by themselves after their calls. In a scenario those make none.
fn lost_calls(tally: &Tally) -> Option<String> {
    let failed = tally.failed_alone();
    let have_calls =
        tally.turns.values().any(|calls| (calls.count - calls.in_successes) * 2 > tally.failures.len() as u64);
    let errors = errors(failed, tally.admitted());
    (have_calls && errors > ALWAYS / 100 * 3).then(|| note_of_lost_calls(errors))
}

/// Notes on the fan-outs that have their mean width in all requests.
pub(super) fn even_fan_outs(tally: &Tally, work: &Work, names: &Names, place: impl Fn(Name) -> usize) -> Vec<String> {
    let is_split = |turn: &Turn| {
        let mut calls = work.stages.iter().flatten();
        calls.any(|call| call.to.service == place(turn.to.0) && call.is_in_branch && call.times > 1)
    };
    let even = tally.turns.keys().filter(|turn| FanOut::of(tally, turn).is_some() && !is_split(turn));
    let note = |turn: &Turn| {
        let name = names.get(turn.to.0);
        format!("Some requests call {name} far more often at once than others. Here all make the mean number of calls.")
    };
    even.map(note).collect()
}

/// Notes on the services that more requests reach than in the traces, because a scenario draws each call by itself. `place` is that
/// of a service in the graph.
pub(super) fn reached_too_often(
    tally: &Tally,
    work: &Work,
    names: &Names,
    place: impl Fn(Name) -> usize,
) -> Vec<String> {
    let note = |(service, habit): (&Name, &Habit)| {
        let own =
            work.stages.iter().flatten().filter(|call| call.to.service == place(*service) && call.way == Way::Waited);
        let (in_branch, alone): (Vec<&Call>, Vec<&Call>) = own.partition(|call| call.is_in_branch);
        let missed = alone.into_iter().map(|call| libm::pow(1.0 - sizing::part(call), call.times as f64));
        let simulated =
            1.0 - missed.product::<f64>() * (1.0 - in_branch.into_iter().map(sizing::part).fold(0.0, f64::max));
        let recorded = habit.visits as f64 / tally.visits as f64;
        let [here, there] = [simulated, recorded].map(|share| (share * 100.0).round());
        // Requests that failed early may have made no call.
        (here > there + 10.0 && habit.visits + (tally.failures.len() as u64) < tally.visits * 9 / 10).then(|| {
            let name = names.get(*service);
            format!(
                "Each call is drawn by itself, so {here}% of its requests need {name} here, and {there}% in the traces."
            )
        })
    };
    tally.habits.iter().filter_map(note).collect()
}
