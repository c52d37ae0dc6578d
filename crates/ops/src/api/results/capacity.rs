//! The result of `capacity`.

use super::{Head, limit};
use crate::capacity::{self, Answer, Edge, Side, Trial, Unit};
use faultlab_core::engine::Text;
use schemars::JsonSchema;
use serde::Serialize;

/// The limits, in the unit of the setting.
#[derive(Serialize, JsonSchema)]
pub struct Capacity<'a> {
    #[serde(flatten)]
    head: Head,
    setting: String,
    unit: &'static str,
    without_faults: Objective<'a>,
    with_faults: Option<Objective<'a>>,
    recovery: Option<Recovery<'a>>,
    notes: &'a [String],
}

#[derive(Serialize, JsonSchema)]
struct Objective<'a> {
    #[serde(flatten)]
    limit: Limit<'a>,
    fails_first: Option<Vec<&'a str>>,
    relief: Option<Relief<'a>>,
    #[schemars(with = "Vec<String>")]
    causes: Vec<Text>,
    #[schemars(with = "Vec<String>")]
    caveats: Vec<Text>,
    #[schemars(with = "Vec<String>")]
    warnings: Vec<Text>,
    saturates: Option<&'a str>,
}

#[derive(Serialize, JsonSchema)]
struct Relief<'a> {
    at: u64,
    changes: &'a [String],
}

#[derive(Serialize, JsonSchema)]
struct Recovery<'a> {
    #[serde(flatten)]
    limit: Limit<'a>,
    overload: u64,
    overload_ns: u64,
}

#[derive(Serialize, JsonSchema)]
struct Limit<'a> {
    result: Found,
    holds: Option<&'static str>,
    limit: Option<u64>,
    limit_text: Option<String>,
    interval: Option<[u64; 2]>,
    cut_short_at: Option<u64>,
    refused: Option<Refused<'a>>,
    seeds: Vec<SeedLimit>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum Found {
    Limit,
    Always,
    Never,
    Unknown,
}

#[derive(Serialize, JsonSchema)]
struct Refused<'a> {
    value: u64,
    reason: &'a str,
}

#[derive(Serialize, JsonSchema)]
struct SeedLimit {
    seed: u64,
    limit: Option<u64>,
}

impl<'a> Limit<'a> {
    fn of(answer: &'a Answer, unit: Unit) -> Self {
        let (result, side) = match answer.edge() {
            _ if answer.is_unknown() => (Found::Unknown, None),
            Some(edge @ Edge::Between { .. }) => (Found::Limit, edge.side()),
            Some(Edge::Always(_)) => (Found::Always, None),
            _ => (Found::Never, None),
        };
        let limit = answer.median().map(|(limit, _)| limit);
        let seeds =
            answer.searches().iter().map(|it| SeedLimit { seed: it.seed, limit: it.edge.and_then(Edge::holds) });
        Self {
            result,
            holds: side.map(|side| if side == Side::Below { "below" } else { "above" }),
            limit,
            limit_text: limit.map(|limit| unit.write(limit)),
            interval: answer.interval().map(Into::into),
            cut_short_at: answer.cut_short_at(),
            refused: answer.refused().map(|(value, reason)| Refused { value: *value, reason }),
            seeds: seeds.collect(),
        }
    }
}

impl<'a> Capacity<'a> {
    pub fn of(findings: &'a capacity::Capacity) -> Self {
        let unit = findings.setting.unit;
        let objective = |found: &'a Answer| {
            let relief = found.best_failure().or(found.failing()).and_then(|trial| trial.relief.as_ref());
            Objective {
                limit: Limit::of(found, unit),
                fails_first: found.failing().map(|trial| trial.unmet().collect()),
                relief: relief.map(|relief| Relief { at: relief.value, changes: &relief.changes }),
                causes: limit::causes(findings, found),
                caveats: limit::caveats(findings, found),
                warnings: found.unseen(),
                saturates: found.failing().and_then(Trial::saturated).map(|service| &*service.name),
            }
        };
        Self {
            head: Head::of(&findings.written.title),
            setting: findings.setting.key().unwrap_or("rate".into()),
            unit: unit.name(),
            without_faults: objective(&findings.healthy),
            with_faults: findings.faulty.as_ref().map(objective),
            recovery: findings.recovery.as_ref().map(|(overload, found)| Recovery {
                limit: Limit::of(found, unit),
                overload: overload.peak.as_millihertz(),
                overload_ns: overload.lasts.as_nanos(),
            }),
            notes: &findings.notes,
        }
    }
}
