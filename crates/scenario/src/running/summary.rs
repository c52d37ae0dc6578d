//! The summary of a run as data: what `summary.json` holds and what `--json` prints.
//!
//! Nothing in it depends on the machine or the clock on its wall, so the same run leaves the same bytes.

use super::effects::{DrawnFault, FaultReport};
use super::expectations::{Expectation, PropertyReport, Status};
use super::run::RunReport;
use crate::pattern::gauge::GaugeReport;
use crate::pattern::headline::{Headline, Reading};
use crate::pattern::purpose::Purpose;
use crate::tables::expect::Limit;
use faultlab_check::PropertyStatus;
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::{End, KindCounts};
use faultlab_report::failure::Failure;
use serde::Serialize;
use std::collections::BTreeMap;

/// A run in numbers. Lengths of time are nanoseconds.
#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct Summary {
    pub format_version: u32,
    pub version: &'static str,
    pub title: String,
    pub pattern: &'static str,
    pub seed: u64,
    /// `pass`, `fail` or `unknown`.
    pub verdict: &'static str,
    /// Why the run was over: `finished`, `event-limit` or `panicked`.
    pub end: &'static str,
    pub digest: String,
    /// How long the run was to last.
    pub duration_ns: u64,
    pub ended_ns: u64,
    /// When the warm-up ended, if there was one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub measure_from_ns: Option<u64>,
    pub events: u64,
    pub properties: Vec<PropertySummary>,
    pub expectations: Vec<ExpectationSummary>,
    pub operations: OperationSummary,
    /// What machines could not take, or lost.
    pub machines: MachineSummary,
    /// Every fault of the file, and how often it affected nothing.
    pub faults: Vec<FaultSummary>,
    /// The faults that the nemesis drew.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub nemesis: Vec<DrawnSummary>,
    pub messages: BTreeMap<&'static str, MessageSummary>,
    pub counters: BTreeMap<&'static str, u64>,
    /// The pattern's own measures, by their names in `[expect]`. The name of a length of time ends in `_ns`.
    pub measures: BTreeMap<String, u64>,
    /// What each gauge of each node came to, by gauge and node, if a trace was kept.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub gauges: BTreeMap<&'static str, BTreeMap<String, GaugeSummary>>,
}

/// What a gauge of a node came to.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct GaugeSummary {
    first: u64,
    last: u64,
    least: u64,
    most: u64,
    changes: u64,
}

fn measure((headline, reading): &(Headline, Reading)) -> (String, u64) {
    let unit = if matches!(reading.value, Limit::Time(_)) { "_ns" } else { "" };
    (headline.name() + unit, reading.value.number())
}

/// The reports by gauge and node.
fn gauges(reports: &[GaugeReport]) -> BTreeMap<&'static str, BTreeMap<String, GaugeSummary>> {
    let mut all = BTreeMap::<_, BTreeMap<_, _>>::new();
    for GaugeReport { gauge, node, first, last, least, most, changes } in reports.iter().cloned() {
        all.entry(gauge).or_default().insert(node, GaugeSummary { first, last, least, most, changes });
    }
    all
}

/// A property and where it stands.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct PropertySummary {
    name: &'static str,
    claim: &'static str,
    kind: &'static str,
    /// `guarantee`, `self-check` or `coverage`, if the pattern's self-checks are known.
    #[serde(skip_serializing_if = "Option::is_none")]
    purpose: Option<&'static str>,
    standing: &'static str,
    status: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    at_ns: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    record: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    seen: Option<String>,
    /// Why it holds without having been put to the test.
    #[serde(skip_serializing_if = "Option::is_none")]
    untested: Option<&'static str>,
    /// How it broke first, if a trace was kept.
    #[serde(skip_serializing_if = "Option::is_none")]
    failure: Option<Failure>,
}

/// A bound and the number that it was held against.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct ExpectationSummary {
    name: String,
    bound: String,
    actual: String,
    status: &'static str,
}

#[derive(Clone, Debug, PartialEq, Serialize)]
pub struct OperationSummary {
    invoked: u64,
    ok: u64,
    failed: u64,
    unknown: u64,
    open: u64,
    /// Those of the open ones that have waited too long to count as being under way.
    stuck: u64,
    /// The share of operations that succeeded, of those that ended or are stuck, in parts per million.
    success_rate_ppm: Option<u32>,
    /// Operations that succeeded, in 1,000 seconds of simulated time.
    per_kilosecond: u64,
    latency_p50_ns: Option<u64>,
    latency_p99_ns: Option<u64>,
    latency_max_ns: Option<u64>,
    /// The share of half-second windows in which an operation succeeded, in parts per million.
    availability_ppm: Option<u32>,
    /// What properties have measured besides: counts by what they are about.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    remarks: BTreeMap<&'static str, BTreeMap<&'static str, u64>>,
}

/// What machines could not take, or lost.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MachineSummary {
    inbox_overflows: u64,
    writes_lost: u64,
    writes_torn: u64,
    disk_failures: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FaultSummary {
    fault: &'static str,
    at_ns: u64,
    begun: u64,
    struck_nobody: u64,
}

/// What became of the messages of one kind.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct MessageSummary {
    sent: u64,
    bytes: u64,
    lost: u64,
    duplicated: u64,
    cut: u64,
    capped: u64,
    dropped: u64,
    picked: u64,
    corrupted: u64,
    altered: u64,
    overflowed: u64,
    clogged: u64,
}

impl From<KindCounts> for MessageSummary {
    fn from(counts: KindCounts) -> Self {
        let KindCounts { sent, bytes, lost, duplicated, cut, capped, dropped, picked, .. } = counts;
        let KindCounts { corrupted, altered, overflowed, clogged, .. } = counts;
        Self { sent, bytes, lost, duplicated, cut, capped, dropped, picked, corrupted, altered, overflowed, clogged }
    }
}

/// A fault that the nemesis drew.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct DrawnSummary {
    fault: &'static str,
    at_ns: u64,
    /// `null` is to the end of the run.
    for_ns: Option<u64>,
    /// The names of its targets, in groups if it was a partition.
    struck: Vec<Vec<String>>,
}

impl From<&DrawnFault> for DrawnSummary {
    fn from(drawn: &DrawnFault) -> Self {
        let DrawnFault { name, at, lasts, struck } = drawn;
        Self { fault: name, at_ns: at.as_nanos(), for_ns: lasts.map(Span::as_nanos), struck: struck.clone() }
    }
}

impl From<&FaultReport> for FaultSummary {
    fn from(report: &FaultReport) -> Self {
        let FaultReport { name, at, begun, struck_nobody } = *report;
        Self { fault: name, at_ns: at.as_nanos(), begun, struck_nobody }
    }
}

impl Status {
    /// The status as a word.
    pub fn word(self) -> &'static str {
        match self {
            Self::Met => "met",
            Self::Unmet => "unmet",
            Self::Unknown => "unknown",
            Self::Ignored => "ignored",
        }
    }
}

impl From<&PropertyReport> for PropertySummary {
    fn from(report: &PropertyReport) -> Self {
        let claim = &report.judged.claim;
        let (standing, at, record, seen) = match &report.judged.standing {
            PropertyStatus::Held => ("held", None, None, None),
            PropertyStatus::Happened(time) => ("happened", Some(*time), None, None),
            PropertyStatus::Broken(violation) => {
                ("broken", Some(violation.time), Some(violation.record.0), Some(violation.text.to_string()))
            }
            PropertyStatus::NeverHappened => ("never happened", None, None, None),
            PropertyStatus::Unknown => ("unknown", None, None, None),
        };
        let at_ns = at.map(faultlab_core::engine::Time::as_nanos);
        let (name, kind, status) = (claim.name, claim.kind.word(), report.status.word());
        Self {
            name,
            claim: claim.claim,
            kind,
            purpose: None,
            standing,
            status,
            at_ns,
            record,
            seen,
            untested: None,
            failure: None,
        }
    }
}

fn explained(report: &RunReport, property: &PropertyReport) -> PropertySummary {
    let failure = report.failures.iter().find(|failure| failure.property == property.judged.claim.name).cloned();
    let untested = report.why_untested(property.judged.claim.name);
    let mut summary = PropertySummary { untested, failure, ..PropertySummary::from(property) };
    if property.judged.standing == PropertyStatus::Unknown {
        summary.seen = report.why_unknown(summary.name).map(str::to_owned);
    }
    summary
}

impl From<&Expectation> for ExpectationSummary {
    fn from(expectation: &Expectation) -> Self {
        let Expectation { name, bound, actual, status } = expectation;
        Self { name: name.clone(), bound: bound.to_string(), actual: actual.clone(), status: status.word() }
    }
}

impl Summary {
    /// The summary of a run, with the [`Purpose`] of each property in a pattern that has these self-checks.
    pub fn with_purposes(report: &RunReport, self_checks: &[&str]) -> Self {
        let mut summary = Self::from(report);
        for (summary, property) in summary.properties.iter_mut().zip(&report.properties) {
            summary.purpose = Some(Purpose::of(&property.judged.claim, self_checks).word());
        }
        summary
    }
}

impl From<&RunReport> for Summary {
    fn from(report: &RunReport) -> Self {
        let stats = &report.stats;
        let nanos = |span: Option<Span>| span.map(Span::as_nanos);
        let kilosecond = |count: u64| {
            (u128::from(count) * 1_000_000_000_000 / u128::from(report.measured().as_nanos().max(1))) as u64
        };
        let messages = stats.kinds().into_iter().map(|(kind, counts)| (kind, MessageSummary::from(counts)));
        Self {
            format_version: 1,
            version: env!("CARGO_PKG_VERSION"),
            title: report.title.clone(),
            pattern: report.pattern,
            seed: report.seed,
            verdict: report.verdict.word(),
            end: match report.end {
                End::Finished => "finished",
                End::EventLimit => "event-limit",
                End::Panicked => "panicked",
            },
            digest: report.digest.to_string(),
            duration_ns: report.duration.as_nanos(),
            ended_ns: report.ended.as_nanos(),
            measure_from_ns: Some(stats.measured_from().as_nanos()).filter(|nanos| *nanos > 0),
            events: stats.events,
            properties: report.properties.iter().map(|property| explained(report, property)).collect(),
            expectations: report.expectations.iter().map(ExpectationSummary::from).collect(),
            operations: OperationSummary {
                invoked: stats.invoked,
                ok: stats.ok,
                failed: stats.failed,
                unknown: stats.unknown,
                open: stats.open(),
                stuck: stats.stuck(),
                success_rate_ppm: stats.success_rate().map(Share::as_ppm),
                per_kilosecond: kilosecond(stats.ok),
                latency_p50_ns: nanos(stats.latency.quantile(500)),
                latency_p99_ns: nanos(stats.latency.quantile(990)),
                latency_max_ns: nanos(stats.longest_wait().filter(|_| stats.ok > 0)),
                availability_ppm: report.availability().map(Share::as_ppm),
                remarks: stats.remarks().iter().map(|remark| (remark.about, remark.counts.clone())).collect(),
            },
            machines: MachineSummary {
                inbox_overflows: stats.inbox_overflows,
                writes_lost: stats.writes_lost,
                writes_torn: stats.writes_torn,
                disk_failures: stats.disk_failures,
            },
            faults: report.faults.iter().map(FaultSummary::from).collect(),
            nemesis: report.nemesis.iter().map(DrawnSummary::from).collect(),
            messages: messages.collect(),
            counters: report.counters.clone(),
            measures: report.measures.iter().map(measure).collect(),
            gauges: gauges(&report.gauges),
        }
    }
}
