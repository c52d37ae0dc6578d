//! The results of `impact`.

use super::Head;
use crate::impact::{self, Fault, Scope};
use faultlab_core::engine::{Share, Span, Text};
use schemars::JsonSchema;
use serde::Serialize;
use std::collections::BTreeMap;
use std::path::Path;

/// Stands before a number that rests on a guess.
pub const GUESSED: &str = "~";

/// `0`, `0.4%`, `37%`.
pub fn percent(share: Share) -> String {
    match share.as_ppm().div_ceil(1_000) {
        0 => "0".to_owned(),
        small @ 1..100 => format!("{}.{}%", small / 10, small % 10),
        large => format!("{}%", (large + 5) / 10),
    }
}

/// What all requests or a part lost: `37%`, or `4.0–96%` if the seeds do not agree on a mean.
pub fn share_text(loss: &impact::Loss, part: Option<&str>) -> String {
    match loss.range_of(part) {
        Some([least, most]) => format!("{}–{}", percent(least).trim_end_matches('%'), percent(most)),
        None => percent(loss.share_of(part)),
    }
}

/// The same as every table shows it.
pub fn cell(loss: &impact::Loss, part: Option<&str>) -> String {
    let mark = if loss.guessed.is_empty() { "" } else { GUESSED };
    if loss.is_complete { format!("{mark}{}", share_text(loss, part)) } else { "?".to_owned() }
}

/// The faults that make a row a single point of failure; none if that goes without saying, as for an only instance or a crash.
pub fn unusual_faults(row: &impact::Row) -> Vec<Fault> {
    let is_plain = row.target.scope == Scope::Instance { of: 1 } || row.fatal_faults().any(|it| it == Fault::Crash);
    row.fatal_faults().filter(|_| !is_plain).collect()
}

/// The endpoints and queues that lose more than all requests together.
pub fn hardest_hit(loss: &impact::Loss) -> impl Iterator<Item = &impact::Part> + Clone {
    loss.parts.iter().filter(|part| part.stands_out && part.share > loss.of_all)
}

#[derive(Serialize, JsonSchema)]
pub struct SinglePoint<'a> {
    target: &'a str,
    unusual_faults: Vec<&'static str>,
    hardest_hit: Vec<Part<'a>>,
}

impl<'a> From<&'a impact::Row> for SinglePoint<'a> {
    fn from(row: &'a impact::Row) -> Self {
        Self {
            target: &row.target.name,
            unusual_faults: unusual_faults(row).into_iter().map(Fault::name).collect(),
            hardest_hit: hardest_hit(row.worst().1).map(Part::of).collect(),
        }
    }
}

#[derive(Serialize, JsonSchema)]
pub struct Ranking<'a> {
    #[serde(flatten)]
    head: Head,
    seed: u64,
    fault_ns: u64,
    watched_ns: u64,
    late_after_ns: u64,
    objective_missed: Option<&'a str>,
    resolution_ppm: u32,
    slow: u32,
    peak: u32,
    requests_during_fault: u64,
    single_points_of_failure: Vec<&'a str>,
    unconfirmed_single_points: Vec<&'a str>,
    rows: Vec<Row<'a>>,
    events: Vec<Row<'a>>,
    #[schemars(with = "Vec<String>")]
    notes: Vec<&'a Text>,
}

impl<'a> Ranking<'a> {
    /// If its scenarios lie in a folder, each row names its file there.
    pub fn of(ranking: &'a impact::Ranking, folder: Option<&Path>) -> Self {
        Self {
            head: Head::of(&ranking.title),
            seed: ranking.seed,
            fault_ns: ranking.lasts.as_nanos(),
            watched_ns: ranking.watched.as_nanos(),
            late_after_ns: ranking.late_after.as_nanos(),
            objective_missed: ranking.missed.as_deref(),
            resolution_ppm: ranking.resolution.as_ppm(),
            slow: ranking.slow,
            peak: ranking.peak_factor,
            requests_during_fault: ranking.requests,
            single_points_of_failure: ranking.single_points(),
            unconfirmed_single_points: ranking.unconfirmed_points(),
            rows: ranking.rows.iter().map(|row| Row::of(row, folder)).collect(),
            events: ranking.events.iter().map(|row| Row::of(row, folder)).collect(),
            notes: ranking.undecided.iter().chain(&ranking.notes).collect(),
        }
    }
}

#[derive(Serialize, JsonSchema)]
struct Target<'a> {
    target: &'a str,
    kind: &'static str,
    instances: Option<usize>,
    role: Option<&'static str>,
    assumed: Option<&'a str>,
}

impl<'a> From<&'a impact::Target> for Target<'a> {
    fn from(target: &'a impact::Target) -> Self {
        let impact::Target { name, scope, assumed, .. } = target;
        Self {
            target: name,
            kind: scope.name(),
            instances: scope.instances(),
            role: target.role(),
            assumed: assumed.as_deref(),
        }
    }
}

#[derive(Serialize, JsonSchema)]
struct Row<'a> {
    #[serde(flatten)]
    target: Target<'a>,
    scenario: Option<String>,
    worst: &'static str,
    faults: BTreeMap<&'static str, Loss<'a>>,
    cures: Vec<Tried<'a>>,
}

impl<'a> Row<'a> {
    fn of(row: &'a impact::Row, folder: Option<&Path>) -> Self {
        Self {
            target: Target::from(&row.target),
            scenario: folder.map(|folder| folder.join(&row.target.file).display().to_string()),
            worst: row.worst().0.name(),
            faults: row.faults().map(|(fault, loss)| (fault.name(), loss.into())).collect(),
            cures: row.cures.iter().map(Tried::from).collect(),
        }
    }
}

/// One failure, before the ranking is complete.
#[derive(Serialize, JsonSchema)]
pub struct Measured<'a> {
    #[serde(flatten)]
    target: Target<'a>,
    #[serde(flatten)]
    cost: FaultCost<'a>,
}

impl<'a> Measured<'a> {
    pub fn of(target: &'a impact::Target, fault: Fault, loss: &'a impact::Loss) -> Self {
        Self { target: target.into(), cost: FaultCost::of(fault, loss) }
    }
}

#[derive(Serialize, JsonSchema)]
struct FaultCost<'a> {
    fault: &'static str,
    result: Loss<'a>,
}

impl<'a> FaultCost<'a> {
    fn of(fault: Fault, loss: &'a impact::Loss) -> Self {
        Self { fault: fault.name(), result: loss.into() }
    }
}

#[derive(Serialize, JsonSchema)]
struct Tried<'a> {
    cure: &'static str,
    helps: bool,
    changes: Vec<String>,
    result: Loss<'a>,
    remains: Option<FaultCost<'a>>,
    harm: Option<Harm<'a>>,
    caveat: Option<&'a str>,
    manifests: &'a [String],
}

#[derive(Serialize, JsonSchema)]
struct Harm<'a> {
    #[serde(flatten)]
    target: Target<'a>,
    /// Whether the outage is longer, so that only the numbers of lost requests show the harm.
    longer: bool,
    before: Loss<'a>,
    #[serde(flatten)]
    after: FaultCost<'a>,
}

impl<'a> From<&'a impact::Tried> for Tried<'a> {
    fn from(impact::Tried { cure, loss, helps, remains, harm, .. }: &'a impact::Tried) -> Self {
        Self {
            cure: cure.name,
            helps: *helps,
            changes: cure.changes(),
            result: loss.into(),
            remains: remains.as_ref().map(|(fault, loss)| FaultCost::of(*fault, loss)),
            harm: harm.as_ref().map(|impact::Harm { target, fault, before, after, .. }| Harm {
                target: target.into(),
                longer: after.is_longer_outage_than(before),
                before: before.into(),
                after: FaultCost::of(*fault, after),
            }),
            caveat: cure.caveat.as_deref(),
            manifests: &cure.manifests,
        }
    }
}

#[derive(Serialize, JsonSchema)]
struct Loss<'a> {
    lost: u64,
    late: u64,
    share_ppm: u32,
    share_of_all_ppm: u32,
    shares_ppm: BTreeMap<&'a str, u32>,
    /// If the seeds do not agree on `share_ppm`: the least and the most that one of them lost.
    range_ppm: Option<[u32; 2]>,
    /// These three are the shares as a table shows them.
    share_text: String,
    share_of_all_text: String,
    shares_text: BTreeMap<&'a str, String>,
    parts: Vec<Part<'a>>,
    /// The endpoint or queue whose share is judged, unless that of all requests is.
    leading_part: Option<Part<'a>>,
    /// Null if the run reached its limit of events.
    recovers: Option<bool>,
    recovery_ns: Option<u64>,
    latency_p99_ns: Option<u64>,
    guessed: &'a [&'static str],
}

#[derive(Serialize, JsonSchema)]
struct Part<'a> {
    name: &'a str,
    queue: bool,
    share_ppm: u32,
}

impl<'a> Part<'a> {
    fn of(part: &'a impact::Part) -> Self {
        Self { name: &part.name, queue: part.is_queue, share_ppm: part.share.as_ppm() }
    }
}

impl<'a> From<&'a impact::Loss> for Loss<'a> {
    fn from(loss: &'a impact::Loss) -> Self {
        let judged = loss.leading_part().map(|part| &*part.name);
        Self {
            lost: loss.lost,
            late: loss.late,
            share_ppm: loss.share().as_ppm(),
            share_of_all_ppm: loss.of_all.as_ppm(),
            shares_ppm: loss.parts.iter().map(|part| (&*part.name, part.share.as_ppm())).collect(),
            range_ppm: loss.range_of(judged).map(|range| range.map(Share::as_ppm)),
            share_text: cell(loss, judged),
            share_of_all_text: cell(loss, None),
            shares_text: loss.parts.iter().map(|part| (&*part.name, cell(loss, Some(&part.name)))).collect(),
            parts: loss.parts.iter().filter(|part| part.stands_out).map(Part::of).collect(),
            leading_part: loss.leading_part().map(Part::of),
            recovers: loss.is_complete.then_some(loss.recovery.is_some()),
            recovery_ns: loss.recovery.filter(|_| loss.is_complete).map(Span::as_nanos),
            latency_p99_ns: loss.p99.map(Span::as_nanos),
            guessed: &loss.guessed,
        }
    }
}

/// The ranking of the new version, with the differences under `against`.
#[derive(Serialize)]
pub struct Comparison<'a> {
    #[serde(flatten)]
    ranking: Option<Ranking<'a>>,
    #[serde(flatten)]
    unranked: Option<Head>,
    against: Against<'a>,
}

#[derive(Serialize)]
struct Against<'a> {
    without_faults: Option<&'a str>,
    mended: Option<&'a str>,
    renamed: Vec<Change<&'a str>>,
    notes: &'a [String],
    undecided: &'a [String],
    worse: Vec<Difference<'a>>,
    better: Vec<Difference<'a>>,
}

#[derive(Serialize)]
struct Change<T> {
    old: T,
    new: T,
}

#[derive(Serialize)]
struct Difference<'a> {
    target: &'a str,
    kind: &'static str,
    worst_of_its_kind: bool,
    fault: &'static str,
    part: Option<&'a str>,
    destroyed_only: bool,
    old: Option<Side>,
    new: Side,
    recovery_ns: Option<Change<u64>>,
    cause: Option<&'a str>,
}

#[derive(Serialize)]
struct Side {
    share_ppm: u32,
    recovers: bool,
}

impl<'a> Comparison<'a> {
    pub fn of(comparison: &'a impact::Comparison, folder: Option<&Path>) -> Self {
        let side = |(share, recovers): (Share, bool)| Side { share_ppm: share.as_ppm(), recovers };
        let difference = |it: &'a impact::Difference| Difference {
            target: &it.target.name,
            kind: it.target.scope.name(),
            worst_of_its_kind: it.is_worst_place,
            fault: it.fault.name(),
            part: it.part.as_deref(),
            destroyed_only: it.is_of_destroyed,
            old: it.old.map(side),
            new: side(it.new),
            recovery_ns: it.recovery.map(|[old, new]| Change { old: old.as_nanos(), new: new.as_nanos() }),
            cause: it.cause.as_deref(),
        };
        Self {
            ranking: comparison.ranking.as_ref().map(|ranking| Ranking::of(ranking, folder)),
            unranked: comparison.ranking.is_none().then(|| Head::of(&comparison.title)),
            against: Against {
                without_faults: comparison.without_faults.as_deref(),
                mended: comparison.mended.as_deref(),
                renamed: comparison.renamed.iter().map(|(old, new)| Change { old: &**old, new }).collect(),
                notes: &comparison.notes,
                undecided: &comparison.undecided,
                worse: comparison.worse.iter().map(difference).collect(),
                better: comparison.better.iter().map(difference).collect(),
            },
        }
    }
}
