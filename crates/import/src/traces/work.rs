//! From a tally to what a request does: its time, its errors, and its calls with their retries.

use super::retries::Habit;
use super::tally::{Kind, Peer, Tally, Turn};
use super::{Name, Names, quantile};
use crate::graph::{ALWAYS, Call, MOST_TURNS, Takes, Target, Way, Work, note_of_lost_calls};
use crate::numbers::{count, length};
use crate::policy::{Backoff, Policy};
use crate::sizing;
use faultlab_core::engine::ordered::OrderedMap;

/// Of fewer requests, the share that failed says nothing: often a trace was exported because it failed.
pub(super) const ENOUGH_TO_FAIL: u64 = 20;

/// So many visits that each made just one of several calls show a choice.
const ENOUGH_TO_CHOOSE: u64 = 10;

/// A shorter wait before a retry is the time that the code takes.
const SHORTEST_BACKOFF: u64 = 1_000_000;

fn takes(lengths: &[u64]) -> Takes {
    Takes::LongTail { median: length(quantile(lengths, 50)), p99: length(quantile(lengths, 99)) }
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
    let errors = errors(failed, tally.visits);
    (have_calls && errors > ALWAYS / 100 * 3).then(|| note_of_lost_calls(errors))
}

/// The share of requests that fail.
fn errors(failed: u64, all: u64) -> u64 {
    if all < ENOUGH_TO_FAIL { 0 } else { failed * ALWAYS / all }
}

/// What a database does, as its callers saw it. They also waited for the network.
pub(super) fn of_peer(peer: &Peer, hop: u64) -> Work {
    let lengths: Vec<u64> = peer.lengths.iter().map(|length| length.saturating_sub(2 * hop)).collect();
    Work { time: Some(takes(&lengths)), errors: errors(peer.failed, peer.calls), stages: Vec::new() }
}

/// What visits of one kind do. `unseen` are calls of them that left no span there, such as those that were refused.
pub(super) fn of_visits(tally: &Tally, unseen: Option<&Peer>, target: impl Fn(Kind) -> Target) -> Work {
    let branch = branch(tally);
    let call = |turn: &Turn| {
        let calls = &tally.turns[turn];
        // Successes alone would have too few of a call that often fails its request.
        let group = if branch.contains(turn) { &branch[..] } else { std::slice::from_ref(turn) };
        let lost = tally.failures.iter().filter(|failed| failed.iter().any(|turn| group.contains(turn))).count() as u64;
        let (made, requests) = match calls.in_successes {
            0 => (calls.count, tally.visits),
            made => (made + calls.made_by(lost), tally.successes() + lost),
        };
        let way = if turn.is_queued { Way::Queued } else { Way::Waited };
        let policy = tally.habits.get(&turn.to.0).filter(|_| !turn.is_queued).map(policy).unwrap_or_default();
        Call {
            optional: calls.is_optional(),
            way,
            is_in_branch: branch.contains(turn),
            policy,
            ..Call::counted(target(turn.to), made, requests)
        }
    };
    let mut turns = tally.stages();
    let mut stages = Vec::new();
    while !turns.is_empty() {
        let choice = choice(tally, &turns);
        // A choice must not tear a call from its branch.
        if choice.is_empty() || choice.iter().any(|turn| branch.contains(turn)) {
            let is_usual = |turn: &Turn| tally.turns[turn].is_made_by(tally.successes() * 9 / 10);
            let calls = |turn| if is_usual(turn) { call(turn).spread_evenly() } else { vec![call(turn)] };
            stages.push(turns.remove(0).iter().flat_map(calls).collect());
            continue;
        }
        let all: u64 = choice.iter().map(|turn| tally.turns[turn].count).sum();
        let chosen =
            |turn: &Turn| Call { way: Way::OneOf, share: tally.turns[turn].count * ALWAYS / all, ..call(turn) };
        stages.push(choice.iter().map(chosen).collect());
        turns.retain(|stage| !choice.contains(&stage[0]));
    }
    let (unseen_calls, unseen_failures) = unseen.map_or((0, 0), |peer| (peer.calls, peer.failed));
    let errors = errors(tally.failed_alone() + unseen_failures, tally.visits + unseen_calls);
    Work { time: Some(takes(tally.times())), errors, stages }
}

/// The first stage and later ones, if each visit made exactly one of these calls. Otherwise nothing.
fn choice(tally: &Tally, stages: &[Vec<Turn>]) -> Vec<Turn> {
    let successes = tally.successes();
    let is_candidate = |stage: &Vec<Turn>| {
        let made = tally.turns[&stage[0]].in_successes;
        stage.len() == 1 && stage[0].number == 1 && made > 0 && made < successes
    };
    if successes < ENOUGH_TO_CHOOSE || !is_candidate(&stages[0]) {
        return Vec::new();
    }
    let mut chosen: Vec<Turn> = Vec::new();
    for turn in stages.iter().filter(|stage| is_candidate(stage)).map(|stage| stage[0]) {
        if chosen.iter().all(|other| tally.turns[other].together_with(&tally.turns[&turn]) == 0) {
            chosen.push(turn);
        }
    }
    // A few visits may lack the span of their call.
    let made: u64 = chosen.iter().map(|turn| tally.turns[turn].in_successes).sum();
    let is_whole = made <= successes && made * 100 >= successes * 98;
    if chosen.len() > 1 && is_whole { chosen } else { Vec::new() }
}

/// The most calls that visits make only together with one of them; nothing if there are not two such calls.
fn branch(tally: &Tally) -> Vec<Turn> {
    // Calls that most visits make come together by chance, and rare ones tell too little.
    let is_occasional = |turn: &&Turn| {
        let made = tally.turns[*turn].in_successes;
        !turn.is_queued && made >= ENOUGH_TO_CHOOSE && made * 4 <= tally.successes() * 3
    };
    let occasional: Vec<Turn> = tally.turns.keys().filter(is_occasional).copied().collect();
    let with = |first: &Turn| -> Vec<Turn> {
        let may_belong = |turn: &Turn| occasional.contains(turn) || turn.to == first.to && !turn.is_queued;
        tally
            .turns
            .keys()
            .copied()
            .filter(|turn| may_belong(turn) && tally.turns[turn].needs(&tally.turns[first]))
            .collect()
    };
    // A loop may be long in only some of the requests that have it.
    let begins = |turn: &&Turn| !occasional.contains(&Turn { number: turn.number - 1, ..**turn });
    let groups = occasional.iter().filter(begins).map(with);
    groups.filter(|group| group.len() > 1).max_by_key(Vec::len).unwrap_or_default()
}

/// The retries and the timeout that were seen.
fn policy(habit: &Habit) -> Policy {
    let mut policy = Policy::default();
    if habit.retries() {
        policy.retries = Some(habit.needed_retries());
        let wait = quantile(&habit.waits, 50);
        // A scenario doubles its wait with each retry, unless that has a bound.
        let grows = quantile(&habit.later_waits, 50) > wait + wait / 2;
        let most = (!grows && !habit.later_waits.is_empty()).then(|| length(wait));
        policy.backoff = (wait >= SHORTEST_BACKOFF).then(|| Backoff { first: length(wait), most, jitter: false });
    }
    // Attempts that are given up after the same time have a timeout, and a busy program notices some late. If successes take
    // longer, they were cancelled.
    let shortest = quantile(&habit.timeouts, 10);
    let longest = quantile(&habit.timeouts, 55).max(quantile(&habit.successes, 99));
    if habit.timeouts.len() >= 3 && longest <= shortest + shortest / 10 {
        policy.timeout = Some(length(quantile(&habit.timeouts, 50)));
    }
    policy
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
        let drawn = alone.into_iter().chain(in_branch.into_iter().max_by_key(|call| call.share));
        let simulated = 1.0 - drawn.map(|call| libm::pow(1.0 - sizing::part(call), call.times as f64)).product::<f64>();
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

/// What the reader should know about the calls of a tally.
pub(super) fn notes(tally: &Tally, names: &Names) -> Vec<String> {
    let unbounded = tally.habits.iter().filter(|(_, habit)| habit.retries() && !habit.was_exhausted);
    let retries = unbounded.map(|(service, habit)| {
        let attempts = count(habit.longest, "attempt");
        let service = names.get(*service);
        format!("Each call of {service} succeeded within {attempts}, so the limit on its retries is a guess.")
    });
    let long = tally.turns.keys().filter(|turn| turn.number == MOST_TURNS);
    let rows = long.map(|turn| {
        format!("After {MOST_TURNS} calls of {} in a row, the rest are made at once.", names.get(turn.to.0))
    });
    let mut failures: OrderedMap<&str, (u64, u64)> = OrderedMap::new();
    for (turn, calls) in tally.turns.iter().filter(|(turn, calls)| calls.is_optional() && !turn.is_queued) {
        let (survived, all) = failures.entry(names.get(turn.to.0)).or_default();
        *survived += calls.survived;
        *all += calls.failed;
    }
    let optional = failures.into_iter().map(|(service, (survived, all))| {
        let others = if survived < all {
            format!(" {} failed with it, and may need it.", all - survived)
        } else {
            String::new()
        };
        format!(
            "Its call of {service} is guessed to be optional, as requests went on after {}.{others}",
            count(survived, "failure")
        )
    });
    let in_a_row = tally.put_in_a_row().map(|(one, other)| {
        let [one, other] = [one, other].map(|turn| names.get(turn.to.0));
        format!("Its calls of {one} and {other} overlap in the traces, and follow each other here. So it takes longer.")
    });
    let detached = tally.turns.iter().filter(|(_, calls)| calls.is_detached()).map(|(turn, _)| {
        let name = names.get(turn.to.0);
        let is_awaited_too = tally.turns.keys().any(|other| other.to.0 == turn.to.0 && !other.is_queued);
        let others = " It waits for other calls of it: if it gives up after some time, set `timeout` and `optional`.";
        let others = if is_awaited_too { others } else { "" };
        format!(
            "Calls of {name} end after its requests, so they go through a queue that may fail without harm.{others}"
        )
    });
    let late = tally.turns.iter().filter(|(_, calls)| calls.late * 100 > calls.count && !calls.is_optional());
    let late = late.map(|(turn, _)| {
        let name = names.get(turn.to.0);
        format!("Some calls of {name} end a little after its requests. If it does not need them, set `optional`.")
    });
    let given_up =
        tally.habits.iter().filter(|(_, habit)| habit.timeouts.len() >= 3 && policy(habit).timeout.is_none());
    let given_up = given_up.map(|(service, habit)| {
        let time = length(quantile(&habit.timeouts, 50));
        format!(
            "It gave up on some calls of {}, usually after {time}. If that is a `timeout`, set it.",
            names.get(*service)
        )
    });
    retries
        .chain(given_up)
        .chain(late)
        .chain(rows)
        .chain(in_a_row)
        .chain(detached)
        .chain(optional)
        .chain(sizing::note_of_other_mean(tally.mean_time(), takes(tally.times()), 0.0))
        .chain(lost_calls(tally))
        .collect()
}
