//! Whether the faults of a scenario had an effect.
//!
//! The targets of a fault are chosen when it begins. So a fault in a correct file may affect nothing: perhaps there is
//! no leader at that moment, or no message of that kind. A scenario whose fault never affects anything shows nothing
//! about that fault, and must not pass as if it had.

use crate::faults::table::FaultTable;
use crate::faults::times::begin_times;
use crate::file::Scenario;
use faultlab_check::{Judged, Kind, Property, PropertyStatus};
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::engine::{Span, Text};
use faultlab_core::sim::FaultEffect;
use faultlab_core::sim::fault::Targets;
use faultlab_core::text;

/// The property that every scenario with faults is checked for.
pub const EVERY_FAULT: Property = Property {
    name: "every-fault-strikes",
    claim: "Every fault affects a node, a link or a message at least once",
    why: "A test whose fault affects nothing passes for the wrong reason.",
    kind: Kind::Sometimes,
};

/// How many servers a hint names.
const MAX_NAMES: usize = 12;

/// A fault of the file, and how often it had an effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FaultReport {
    /// What it is: the key under which the file has it.
    pub name: &'static str,
    /// When it begins for the first time.
    pub at: Span,
    /// How often it began.
    pub begun: u64,
    /// How often it affected no node, no link and no message.
    pub struck_nobody: u64,
}

impl FaultReport {
    /// Whether it began and never affected anything.
    pub fn is_idle(&self) -> bool {
        self.begun > 0 && self.struck_nobody == self.begun
    }
}

/// A fault that the nemesis drew, as it was.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DrawnFault {
    /// What it is: the key under which a file has it.
    pub name: &'static str,
    pub at: Span,
    /// How long it lasted; `None` is to the end of the run.
    pub lasts: Option<Span>,
    /// The names of the nodes that it affected, in groups if it was a partition.
    pub struck: Vec<Vec<String>>,
}

/// The faults that a nemesis drew, which follow those of the file in the timetable; `targets` has the nodes that each
/// fault affected.
pub(crate) fn drawn(file: &Scenario, timetable: &[FaultTable], targets: &[Vec<Vec<String>>]) -> Vec<DrawnFault> {
    let own: usize = file.fault.iter().map(|fault| begin_times(fault, file.duration).count()).sum();
    let tables = timetable.iter().skip(file.fault.len());
    let fault = |(table, groups): (&FaultTable, &Vec<Vec<String>>)| {
        let name = table.kinds().next()?.name;
        Some(DrawnFault { name, at: table.at, lasts: table.lasts, struck: groups.clone() })
    };
    tables.zip(targets.iter().skip(own)).filter_map(fault).collect()
}

/// Sums up, for each fault of the file, what became of its repetitions.
pub(super) fn reports(file: &Scenario, mut effects: impl Iterator<Item = FaultEffect>) -> Vec<FaultReport> {
    let report = |fault: &FaultTable| {
        let (mut begun, mut struck_nobody) = (0, 0);
        for effect in effects.by_ref().take(begin_times(fault, file.duration).count()) {
            begun += u64::from(effect.begun);
            struck_nobody += u64::from(effect.begun && effect.met == 0);
        }
        Some(FaultReport { name: fault.kinds().next()?.name, at: fault.at, begun, struck_nobody })
    };
    file.fault.iter().filter_map(report).collect()
}

/// Says how else to select servers, if a fault has affected nothing and selects them by a role. Roles may depend on the settings.
pub(super) fn missing_role(file: &Scenario, faults: &[FaultReport], nodes: &[NodeInfo]) -> Option<Text> {
    let reported = file.fault.iter().filter(|fault| !fault.is_removed()).zip(faults);
    let idle = reported.filter(|(_, report)| report.is_idle()).map(|(fault, _)| fault);
    let mut selectors = idle.flat_map(|fault| fault.kinds().flat_map(move |kind| kind.whom.selectors(fault)));
    let role =
        selectors.find_map(|(_, who)| if let Targets::Role(role) = &who.0 { Some(role.clone()) } else { None })?;
    let mut names = Vec::from_iter(nodes.iter().filter(|node| !node.client).map(|node| node.name.as_str()));
    if names.len() > MAX_NAMES {
        names.splice(MAX_NAMES.., ["…"]);
    }
    Some(text!(
        "a fault affected no node, link or message. If no server had the role {role} then, select servers by name: {}",
        names.join(", ")
    ))
}

/// The property's status, if the scenario has faults. A fault without a target leaves open what it would have done.
pub(crate) fn judged(faults: &[FaultReport]) -> Option<Judged> {
    let standing = if faults.iter().any(FaultReport::is_idle) { PropertyStatus::Unknown } else { PropertyStatus::Held };
    (!faults.is_empty()).then_some(Judged { claim: EVERY_FAULT, standing })
}
