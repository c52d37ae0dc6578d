//! A lock as its clients see it, with or without leases and fencing tokens.
//!
//! `acquire {:owner 7, :lease_ms 2000}` is answered with a token, with nil if the lock has no tokens, or with false if it is
//! taken. `release 7` gives it back. The models `mutex` and `lock` cannot judge such a history: they must be told when a lease
//! runs out, and no client sees that.
//!
//! An owner *certainly holds* the lock from the answer to its `acquire` until it begins a `release`, or until its lease may have
//! run out. The lease counts from the request, because the server may have granted the lock at once. An `acquire` of unknown
//! outcome holds nothing for certain. A refusal is never wrong, since such an `acquire` may hold the lock all the same.

use super::findings::{Case, Class, Findings, by, counted};
use super::{each_key, milliseconds, misfit, misshapen};
use crate::history::{BadHistory, Datum, History, Moment};
use crate::judgement::Judgement;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Time};

/// The name of this judge.
pub const NAME: &str = "leased-lock";

struct Attempt<'a> {
    index: u32,
    owner: &'a Datum,
    asked: Moment,
    answered: Moment,
    is_granted: bool,
    token: Option<i64>,
    /// When its owner stops relying on the lease.
    expires: Option<Time>,
    /// When its owner began to release the lock.
    released: Option<Moment>,
}

impl Attempt<'_> {
    /// Whether neither a release nor the end of the lease can have freed the lock by then.
    fn lasts_until(&self, moment: Moment) -> bool {
        self.released.is_none_or(|released| moment.order < released.order)
            && self.expires.is_none_or(|expires| moment.time < expires)
    }
}

/// Judges whether one owner at a time held the lock, and whether its tokens grew.
pub fn judge(history: &History) -> Result<Judgement, BadHistory> {
    each_key(history, judge_one)
}

fn judge_one(history: &History) -> Result<Judgement, BadHistory> {
    let attempts = attempts(history)?;
    let grants: Vec<&Attempt> = attempts.iter().filter(|attempt| attempt.is_granted).collect();
    let doubt = if grants.is_empty() {
        Some("the lock was never granted")
    } else if !attempts.iter().any(|attempt| is_contended(attempt, &grants)) {
        Some("no client asked for the lock while another held it, so mutual exclusion was not tested")
    } else {
        None
    };
    let has_tokens = grants.iter().any(|grant| grant.token.is_some());
    let tokens = if has_tokens { "growing tokens" } else { "no tokens" };
    let pass = format!("one holder at a time, in {} with {tokens}", counted(grants.len(), "grant"));
    let classes = vec![overlaps(history, &grants), stale_tokens(history, &grants)];
    Ok(Findings { classes, doubt: doubt.map(str::to_owned), pass }.judgement(history))
}

/// The answered acquires, in the order of their answers.
fn attempts(history: &History) -> Result<Vec<Attempt<'_>>, BadHistory> {
    let mut attempts = Vec::new();
    let mut releases: OrderedMap<&Datum, Vec<_>> = OrderedMap::new();
    for (index, operation) in (0..).zip(&history.operations) {
        match history.function(operation) {
            "acquire" => {}
            "release" => {
                releases.entry(&operation.input).or_default().push(operation);
                continue;
            }
            _ => return Err(misfit(history, operation, NAME, "`acquire` and `release`")),
        }
        let no_owner = || misshapen(history, operation, "argument", "a map with an `owner`", &operation.input);
        let owner = operation.input.get("owner").ok_or_else(no_owner)?;
        let lease = milliseconds(history, operation, "lease_ms")?;
        let Some(end) = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok) else { continue };
        if !matches!(end.value, Datum::Nil | Datum::Int(_) | Datum::Bool(_)) {
            return Err(misshapen(history, operation, "answer", "a token, nil or false", &end.value));
        }
        // A server's clock may be coarse or a little fast, so an owner relies on nine tenths of its lease.
        let reliable = lease.map(|lease| Span::from_nanos(lease.as_nanos() / 10 * 9));
        attempts.push(Attempt {
            index,
            owner,
            asked: operation.invoked,
            answered: end.at,
            is_granted: end.value != Datum::Bool(false),
            token: end.value.int(),
            expires: reliable.map(|span| operation.invoked.time + span),
            released: None,
        });
    }
    for attempt in &mut attempts {
        // An earlier release of unknown outcome counts too: it may take effect at any later time.
        let mut own = releases.get(&attempt.owner).into_iter().flatten();
        let release = own.find(|release| release.ended().is_none_or(|end| end > attempt.asked));
        attempt.released = release.map(|release| release.invoked);
    }
    attempts.sort_unstable_by_key(|attempt| attempt.answered);
    Ok(attempts)
}

/// Whether another owner certainly held the lock while this request was in flight.
fn is_contended(attempt: &Attempt, grants: &[&Attempt]) -> bool {
    let earlier = &grants[..grants.partition_point(|grant| grant.answered < attempt.answered)];
    earlier.last().is_some_and(|last| last.owner != attempt.owner && last.lasts_until(attempt.asked.max(last.answered)))
}

/// The grants that were made while another owner held the lock.
fn overlaps(history: &History, grants: &[&Attempt]) -> Class {
    let mut class = Class::wrong("held twice");
    let mut holder: Option<&Attempt> = None;
    for grant in grants {
        let Some(first) = holder.filter(|first| first.lasts_until(grant.answered)) else {
            holder = Some(grant);
            continue;
        };
        // A slow answer may tell of a lease that was over before the other one began.
        if first.owner == grant.owner || !grant.lasts_until(first.answered) {
            continue;
        }
        class.add(grant.owner, || {
            let lease = if first.expires.is_some() { ", and its lease had not run out" } else { "" };
            let conflict = format!(
                "owner {} got the lock ({}) while owner {} held it ({}), which had not released it{lease}",
                grant.owner,
                by(history, grant.index),
                first.owner,
                by(history, first.index),
            );
            let against = [first.index].into_iter().chain(foreign_release(history, first, grant)).collect();
            Case { conflict, culprit: grant.index, against }
        });
    }
    class
}

/// A release that succeeded between two grants. It is the likely cause: the lock did not check who releases it.
fn foreign_release(history: &History, first: &Attempt, second: &Attempt) -> Option<u32> {
    let found = history.operations.iter().position(|operation| {
        let is_between = first.answered < operation.invoked && operation.invoked < second.answered;
        let end = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok);
        history.function(operation) == "release" && is_between && end.is_some_and(|end| end.value != Datum::Bool(false))
    });
    found.map(|index| index as u32)
}

/// The grants whose token was given before, or is below one that was known when they were asked for.
fn stale_tokens(history: &History, grants: &[&Attempt]) -> Class {
    let mut class = Class::wrong("stale token");
    let mut given: OrderedMap<i64, &Attempt> = OrderedMap::new();
    // Each grant that raised the highest token, with that token.
    let mut records: Vec<(i64, &Attempt)> = Vec::new();
    for grant in grants {
        let Some(token) = grant.token else { continue };
        // Requests that overlap may be answered in any order.
        let known = &records[..records.partition_point(|(_, record)| record.answered < grant.asked)];
        let higher = known.last().copied().filter(|(highest, _)| *highest > token);
        let same = given.insert(token, grant).filter(|other| other.owner != grant.owner);
        if let Some((earlier_token, earlier)) = higher.or(same.map(|other| (token, other))) {
            class.add(&Datum::Int(token), || Case {
                conflict: format!(
                    "the token {token} was given ({}) after the token {earlier_token} ({})",
                    by(history, grant.index),
                    by(history, earlier.index),
                ),
                culprit: grant.index,
                against: vec![earlier.index],
            });
        }
        if records.last().is_none_or(|(highest, _)| token > *highest) {
            records.push((token, grant));
        }
    }
    class
}
