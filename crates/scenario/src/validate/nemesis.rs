//! A nemesis that contradicts itself, or can never inject a fault.

use super::Collector;
use super::faults::victim;
use crate::faults::nemesis::{Kind, NemesisTable, Run};
use crate::faults::times::MOST_FAULTS;
use crate::file::Scenario;
use crate::pattern::about::About;
use faultlab_core::engine::Span;
use faultlab_core::engine::trace::NodeInfo;

/// Fewer gaps than this make more faults than a run takes.
const SHORTEST_GAP: Span = Span::from_millis(1);

/// A fault is drawn after each gap, even if there is no room for it. More gaps than this would take minutes.
const MOST_GAPS: u64 = 100_000_000;

/// What is wrong with the nemesis in this cluster.
pub(super) fn problems(file: &Scenario, about: &About, infos: &[NodeInfo], found: &mut Collector<'_>) {
    let Some(nemesis) = &file.nemesis else { return };
    let before = found.problems.len();
    times(nemesis, file.duration, found);
    kinds(nemesis, found);
    without_effect(nemesis, file, infos, found);
    let mut all = nemesis.kinds.iter().chain(nemesis.phase.iter().flat_map(|phase| &phase.kinds));
    if !about.runs_programs && all.any(|kind| kind.needs_programs()) {
        let message = format!("faults of processes need real programs, and the nodes of {} are models", about.name);
        found.add(&["nemesis", "kinds"], message, "use \"crash\" or \"restart\"");
    }
    for (index, target) in nemesis.targets.iter().enumerate() {
        victim(&["nemesis", "targets", &index.to_string()], target, about, infos, found);
    }
    if nemesis.at_once == 0 {
        found.add(&["nemesis", "at_once"], "`at_once` is 0, so no fault begins", "choose at least 1");
    }
    if found.problems.len() > before {
        return;
    }
    let servers = infos.iter().filter(|info| !info.client).count() as u32;
    let drawn = |seed| {
        // The file's own faults may leave no room under this seed; what counts is whether it could ever inject one.
        nemesis
            .draw(&Run {
                seed,
                duration: file.duration,
                servers,
                roles: about.roles,
                messages: &about.kinds,
                others: &[],
            })
            .len()
    };
    if (0..8).all(|seed| drawn(seed) == 0) {
        let help = match nemesis.keep_majority {
            true => {
                "a minority of the servers must be left for its targets: give smaller `targets`, more servers, or keep_majority = false"
            }
            false => "make `every` shorter, or the run longer",
        };
        found.add(&["nemesis"], "this nemesis causes no fault", help);
    }
    if drawn(file.seed) > MOST_FAULTS {
        let message = format!("the nemesis causes more than {} faults, the most for a run", MOST_FAULTS);
        found.add(&["nemesis", "every"], message, "leave more time between them, or run shorter");
    }
}

fn times(nemesis: &NemesisTable, duration: Span, found: &mut Collector<'_>) {
    if nemesis.every.min < SHORTEST_GAP {
        let message = format!("expected at least 1ms between faults, found {}", nemesis.every.min);
        found.add(&["nemesis", "every"], message, "leave at least \"1ms\" between them");
    }
    if nemesis.lasts.min.is_zero() {
        found.add(&["nemesis", "for"], "a fault of no length does nothing", "write such as for = \"10ms..2s\"");
    }
    let end = nemesis.end(duration);
    if nemesis.every.min >= SHORTEST_GAP && end > nemesis.from + nemesis.every.max.times(MOST_GAPS) {
        let message = "the nemesis would try to begin a fault more than 100 million times";
        found.add(&["nemesis", "every"], message, "leave more time between faults, or run shorter");
    }
    if nemesis.from >= end {
        let message = format!("the first fault may begin at {}, but all are over at {end}", nemesis.from);
        found.add(&["nemesis", "from"], message, "begin earlier, or set `until` later");
    }
    for (index, _) in nemesis.phase.iter().enumerate().filter(|(_, phase)| phase.lasts.is_zero()) {
        let place = ["nemesis", "phase", &index.to_string(), "for"];
        found.add(&place, "the phase lasts 0s", "write such as for = \"5s\"");
    }
}

fn kinds(nemesis: &NemesisTable, found: &mut Collector<'_>) {
    let all = || nemesis.kinds.iter().chain(nemesis.phase.iter().flat_map(|phase| &phase.kinds));
    if all().count() == 0 {
        let help = "write such as kinds = [\"crash\", \"partition\", \"pause\"]";
        found.add(&["nemesis", "kinds"], "the nemesis has no kinds of faults", help);
    }
    for (harmful, name) in [(Kind::Blackout, "blackout"), (Kind::Ring, "ring")] {
        if nemesis.keep_majority && all().any(|kind| *kind == harmful) {
            let message = format!("a {name} harms all servers, but `keep_majority` protects a majority");
            found.add(&["nemesis", "kinds"], message, format!("set keep_majority = false, or leave the {name} out"));
        }
    }
}

/// Kinds that can do nothing in this cluster.
fn without_effect(nemesis: &NemesisTable, file: &Scenario, infos: &[NodeInfo], found: &mut Collector<'_>) {
    let all = || nemesis.kinds.iter().chain(nemesis.phase.iter().flat_map(|phase| &phase.kinds));
    let servers = infos.iter().filter(|info| !info.client).count();
    if servers < 4 && all().any(|kind| *kind == Kind::Ring) {
        found.add(&["nemesis", "kinds"], "a ring of fewer than four servers cuts no link", "use \"partition\"");
    }
    if servers < 2 && all().any(|kind| *kind == Kind::Partition) {
        let help = "\"isolate\" cuts a server off from its clients too";
        found.add(&["nemesis", "kinds"], "a partition needs two servers, and there is one", help);
    }
    let disks = [Kind::SlowDisk, Kind::Stall];
    if file.disk.sync.distribution().is_zero() && all().any(|kind| disks.contains(kind)) {
        let help = "give syncs a length, such as [disk] sync = \"1ms\", or leave these kinds out";
        found.add(&["nemesis", "kinds"], "syncs take no time, so a slow or stalled disk changes nothing", help);
    }
}
