//! A run as a file whose faults leave nothing to chance: each has its time and the names of its targets.
//!
//! Faults keep their order, so the run that the new file describes is the same, event by event. Selectors of link faults are
//! left as they were written, and so is a selector that matched nothing.

use crate::faults::kinds::Whom;
use crate::faults::table::FaultTable;
use crate::faults::times::{MOST_FAULTS, begin_times};
use crate::file::Scenario;
use crate::running::blueprint::Blueprint;
use crate::running::configured::AnyConfigured;
use crate::running::effects::EVERY_FAULT;
use crate::tables::select::Selector;
use faultlab_core::sim::fault::Targets;

/// The scenario with the faults of its run, `targets` saying which nodes each of them affected.
pub(crate) fn explicit(file: &Scenario, settings: &dyn AnyConfigured, targets: &[Vec<Vec<String>>]) -> Scenario {
    let run = Blueprint::of(file, &settings.about(), settings.nodes(), file.seed);
    let mut single: Vec<FaultTable> = run.timetable.iter().flat_map(|table| singles(table, file)).collect();
    for (fault, groups) in single.iter_mut().zip(targets) {
        name(fault, groups);
    }
    let mut whole = file.clone();
    (whole.fault, whole.nemesis) = (single, None);
    // A nemesis may miss; a file that says the same fault must admit that it does.
    if targets.iter().any(|groups| groups.iter().all(Vec::is_empty)) {
        allow_misses(&mut whole);
    }
    whole
}

/// Allows faults to affect nothing.
pub(super) fn allow_misses(file: &mut Scenario) {
    let name = EVERY_FAULT.name.to_owned();
    if !file.expect.ignores.contains(&name) && !file.expect.violates.contains(&name) {
        file.expect.ignores.push(name);
    }
}

/// A fault for each time that it begins.
fn singles(table: &FaultTable, file: &Scenario) -> Vec<FaultTable> {
    let moments = begin_times(table, file.duration).take(MOST_FAULTS);
    moments.map(|at| FaultTable { at, every: None, until: None, ..table.clone() }).collect()
}

/// Writes the names of the fault's targets.
fn name(fault: &mut FaultTable, groups: &[Vec<String>]) {
    if groups.is_empty() || groups.iter().any(Vec::is_empty) {
        return;
    }
    let named = |group: &Vec<String>| Selector(Targets::Named(group.clone()));
    for kind in fault.kinds() {
        match kind.whom {
            Whom::Groups => {
                let selectors = fault.partition.iter_mut().flatten();
                selectors.zip(groups).for_each(|(who, group)| *who = named(group));
            }
            Whom::Nodes { get_mut, .. } => {
                if let Some(who) = get_mut(fault) {
                    *who = named(&groups[0]);
                }
            }
            Whom::LinksOf(_) | Whom::Links(_) | Whom::Load => {}
        }
    }
}
