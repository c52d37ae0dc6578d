//! The properties that hold only because a run had nothing for them to judge.

use super::configured::AnyConfigured;
use super::simulation::Ran;
use crate::file::Scenario;
use crate::pattern::premises::{Premises, UNSOUND_DISK};
use faultlab_check::{Kind, NO_PANIC, PropertyStatus};
use faultlab_core::engine::Time;
use faultlab_core::sim::{Remark, Stats};

/// Adds the properties whose premises the run lacks to those that monitors have found untested.
pub(super) fn note_untested(file: &Scenario, settings: &dyn AnyConfigured, ran: &mut Ran) {
    let judged = ran.judged.iter().map(|judged| &judged.claim);
    let promises = judged.filter(|claim| matches!(claim.kind, Kind::Always | Kind::AtEnd) && **claim != NO_PANIC);
    let properties: Vec<_> = promises.map(|claim| claim.name).collect();
    let when_healthy: Vec<_> = properties.iter().copied().filter(|name| name.ends_with("-when-healthy")).collect();
    let length = ran.ended.since(Time::ZERO);
    // Each bound includes several timeouts. A run that is shorter than its timeouts can still show that work gets done.
    let needed = settings.tolerance().patience.times(3).min(length / 4);
    let untested = std::mem::take(&mut ran.observations.untested);
    let had_healthy_period = ran.longest_fault_free >= needed;
    let holding = ran.judged.iter().filter(|judged| judged.standing == PropertyStatus::Held);
    let holding = holding.map(|judged| judged.claim.name).filter(|name| properties.contains(name));
    // Without a barrier, nodes act on their writes before a sync confirms them.
    let has_lost_early = !file.disk.barrier && ran.stats.writes_lost > 0;
    let on_unsound_disks = holding.filter(|_| ran.rolled_back.is_some() || has_lost_early).collect();
    let are_all_up = ran.are_all_up;
    let mut premises = Premises {
        stats: &ran.stats,
        length,
        properties,
        on_unsound_disks,
        had_healthy_period,
        are_all_up,
        has_serial_clients: false,
        untested,
    };
    settings.premises(&mut premises);
    premises.need_healthy_period(&when_healthy);
    // A healthy beginning does not show that the system works again after its last fault.
    let has_healthy_end = ran.healed.is_some_and(|healed| ran.ended.since(healed) >= needed);
    premises.need(&when_healthy, has_healthy_end, "the run ended during a fault, or too soon after one");
    premises.need(&["served-when-healthy"], ran.stats.stuck() == 0, "operations were stuck at the end");
    premises.need_all_servers(&["work-ends-when-healthy"]);
    let Premises { untested, has_serial_clients, .. } = premises;
    if has_serial_clients && has_healthy_end && are_all_up {
        warn_of_waiting_operations(settings, &mut ran.stats);
    }
    if untested.iter().any(|(_, why)| *why == UNSOUND_DISK) {
        let loss = match &ran.rolled_back {
            Some(node) => format!("{node} lost confirmed writes in a crash"),
            None => "a crash took back writes on which a node had acted".into(),
        };
        let note = format!("{loss}, and not every check can see what that costs.");
        ran.stats.add_remark(Remark::note(note));
    }
    ran.observations.untested = untested;
}

/// Too few clients for a `rate` look like servers that are overloaded.
fn warn_of_waiting_operations(settings: &dyn AnyConfigured, stats: &mut Stats) {
    let clients = || settings.nodes().iter().filter(|node| node.client).count() as u64;
    if stats.open() > 10 && stats.open() > 4 * clients() {
        let note = "operations piled up in the clients, which send one at a time. So the numbers may show their limit and not that of the servers: raise `clients` in [workload].";
        stats.add_remark(Remark::note(note));
    }
}
