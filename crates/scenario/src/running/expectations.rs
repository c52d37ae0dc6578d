//! Holds a run against what its scenario expects, and gives the verdict.

use crate::file::Scenario;
use crate::pattern::about::About;
use crate::tables::expect::Bound;
use crate::tables::measure::Unit;
use faultlab_check::{Judged, Observations, Property, PropertyStatus, Verdict, intern};
use faultlab_core::engine::{Share, Span};
use faultlab_core::sim::{End, Stats};

/// A property and how it fared against what the scenario expects of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyReport {
    /// The property and where it stands.
    pub judged: Judged,
    /// What the scenario makes of it.
    pub status: Status,
}

/// What a scenario makes of where a property stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// It stands as expected: it holds, or it broke in a scenario that demonstrates just that.
    Met,
    /// It does not stand as expected.
    Unmet,
    /// Undecided, because the run was stopped early.
    Unknown,
    /// The scenario asks not to judge it.
    Ignored,
}

/// A bound of the scenario and the number that it was held against.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expectation {
    /// What is bounded.
    pub name: String,
    /// The bound.
    pub bound: Bound,
    /// The number, for people; `none` if there was nothing to measure.
    pub actual: String,
    /// Whether it is within the bound.
    pub status: Status,
}

/// A regression expects a violation of a property that may exist only in its test. Without the test that stays unknown.
pub(super) fn leave_out_checks_of_test(file: &Scenario, judged: &mut Vec<Judged>, observations: &mut Observations) {
    const WHY: &str = "only the test in Rust has this check, so it is left out here, and so is whatever that test does to the run; `cargo test` replays the file with both";
    for name in &file.expect.violates {
        if judged.iter().all(|known| known.claim.name != name) {
            let claim = Property::always(intern(name), "A property of the test that has kept this file", "");
            observations.unknown.push((claim.name, WHY.into()));
            judged.push(Judged { claim, standing: PropertyStatus::Unknown });
        }
    }
}

/// Holds a property against what the scenario expects of it.
pub(super) fn weigh(judged: Judged, file: &Scenario) -> PropertyReport {
    let name = judged.claim.name;
    let named = |list: &[String]| list.iter().any(|listed| listed == name);
    let to_break = named(&file.expect.violates);
    let status = match &judged.standing {
        _ if named(&file.expect.ignores) => Status::Ignored,
        PropertyStatus::Unknown => Status::Unknown,
        PropertyStatus::Held | PropertyStatus::Happened(_) if !to_break => Status::Met,
        PropertyStatus::Broken(_) | PropertyStatus::NeverHappened if to_break => Status::Met,
        _ => Status::Unmet,
    };
    PropertyReport { judged, status }
}

pub(super) fn bounds(file: &Scenario, about: &About, stats: &Stats, end: End) -> Vec<Expectation> {
    let weigh = |(name, bound): &(String, Bound)| {
        let (actual, unit) = match about.quantity(name) {
            Some(quantity) => (quantity.read(stats), quantity.unit()),
            None => (Some(stats.note(name)), Unit::Count),
        };
        let status = match actual {
            _ if end != End::Finished => Status::Unknown,
            Some(number) if bound.allows(number) => Status::Met,
            _ => Status::Unmet,
        };
        let actual = actual.map_or("none".into(), |number| match unit {
            Unit::Count => number.to_string(),
            Unit::Time => Span::from_nanos(number).to_string(),
            Unit::Share => Share::from_ppm(number as u32).to_string(),
        });
        Expectation { name: name.clone(), bound: bound.clone(), actual, status }
    };
    file.expect.bounds.iter().map(weigh).collect()
}

/// A failure is a failure even if the run was stopped early; a pass needs the whole run.
pub(super) fn verdict(properties: &[PropertyReport], expectations: &[Expectation], end: End) -> Verdict {
    let statuses = || properties.iter().map(|p| p.status).chain(expectations.iter().map(|e| e.status));
    if end == End::EventLimit {
        let broken = properties
            .iter()
            .any(|p| p.status == Status::Unmet && matches!(p.judged.standing, PropertyStatus::Broken(_)));
        return if broken { Verdict::Fail } else { Verdict::Unknown };
    }
    if statuses().any(|status| status == Status::Unmet) {
        Verdict::Fail
    } else if statuses().any(|status| status == Status::Unknown) {
        Verdict::Unknown
    } else {
        Verdict::Pass
    }
}
