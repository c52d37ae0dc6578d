//! From a tally to what a request does: its time, its errors, and its calls with their retries.

use super::fan_out::FanOut;
use super::peers::Answers;
use super::quantile;
use super::retries::{Habit, have_timeout};
use super::tally::{Kind, Tally, Turn};
use crate::graph::{ALWAYS, Call, Takes, Target, Way, Work};
use crate::numbers::{clamped, length};
use crate::policy::{Backoff, Brief, CallSettings};

/// Of fewer requests, the share that failed says nothing: often a trace was exported because it failed.
pub(super) const ENOUGH_TO_FAIL: u64 = 20;

/// So many visits that each made just one of several calls show a choice.
const ENOUGH_TO_CHOOSE: u64 = 10;

/// A shorter wait before a retry is the time that the code takes.
const SHORTEST_BACKOFF: u64 = 1_000_000;

pub(super) fn takes(lengths: &[u64]) -> Takes {
    Takes::LongTail { median: length(quantile(lengths, 50)), p99: length(quantile(lengths, 99)) }
}

/// The share of requests that fail.
pub(super) fn errors(failed: u64, all: u64) -> u64 {
    if all < ENOUGH_TO_FAIL { 0 } else { failed * ALWAYS / all }
}

/// What a database does, as its callers saw it. They also waited for the network.
pub(super) fn of_peer(peer: &Answers, hop: u64) -> Work {
    let lengths: Vec<u64> = peer.lengths.iter().map(|length| length.saturating_sub(2 * hop)).collect();
    Work { time: Some(takes(&lengths)), errors: errors(peer.failed, peer.calls), stages: Vec::new() }
}

/// What visits of one kind do. `unseen` are calls of them that left no span there, such as those that were refused.
pub(super) fn of_visits(tally: &Tally, unseen: Option<&Answers>, target: impl Fn(Kind) -> Target) -> Work {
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
            let calls = |turn: &Turn| {
                let call = call(turn);
                // There is one branch for each kind of request, and it keeps the wide requests together.
                let may_branch = |it: &FanOut| branch.is_empty() || call.is_in_branch && it.narrow == 0.0;
                let fan_out = FanOut::of(tally, turn).filter(may_branch);
                let (usual, wide) = fan_out.map_or((Some(call), None), |fan_out| fan_out.split(call));
                let is_usual = tally.turns[turn].is_made_by(tally.successes() * 9 / 10);
                usual.into_iter().flat_map(move |it| if is_usual { it.spread_evenly() } else { vec![it] }).chain(wide)
            };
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
    let errors = errors(tally.failed_alone() + unseen_failures, tally.admitted() + unseen_calls);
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
pub(super) fn policy(habit: &Habit) -> CallSettings {
    let mut policy = CallSettings::default();
    if habit.retries() {
        policy.retries = Some(clamped(habit.needed_retries()));
        let wait = quantile(&habit.waits, 50);
        // A scenario doubles its wait with each retry, unless that has a bound.
        let grows = quantile(&habit.later_waits, 50) > wait + wait / 2;
        let most = if grows || habit.later_waits.is_empty() { Backoff::default().most } else { length(wait) };
        policy.backoff =
            (wait >= SHORTEST_BACKOFF).then(|| Brief(Backoff { first: length(wait), most, ..Backoff::default() }));
    }
    if have_timeout(&habit.timeouts, &habit.successes) {
        policy.timeout = Some(length(quantile(&habit.timeouts, 50)));
    }
    policy
}
