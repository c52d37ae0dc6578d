//! Whether the locks that are held at the end of a run should have been released.

use super::Promises;
use crate::two_phase_commit::claims::BLOCKED;
use crate::two_phase_commit::message::Msg;
use crate::two_phase_commit::participant::Participant;
use crate::two_phase_commit::{CONCLUDED, Phases};
use faultlab_check::Findings;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// How many delays of messages and disks a transaction holds its locks for.
const STEPS: u64 = 24;

impl Promises {
    pub(super) fn judge_locks(&self, world: &World<Msg>, findings: &mut Findings) {
        let mut is_blocked = false;
        let too_long = world.on_slowest_clock(self.patience) + world.slowest_ever().times(STEPS);
        // A fault that has ended only just now excuses the locks that it has held up.
        let has_settled = world.last_fault_change().is_none_or(|changed| world.now().since(changed) > too_long);
        let can_be_late = has_settled && world.now().since(Time::ZERO) > too_long;
        let is_running = |node: &NodeId| world.is_up(*node) && !world.is_paused(*node);
        if !(0..self.parties).map(NodeId).any(|node| is_running(&node)) {
            findings.untested(BLOCKED.name, "all participants were down or paused at the end");
        }
        for node in (0..self.parties).map(NodeId).filter(is_running) {
            let Some(participant) = world.actor::<Participant>(node) else { continue };
            let name = &world.info(node).name;
            for (item, txn) in participant.locks().held() {
                let places = self.txns.get(txn).map(|seen| &seen.branches);
                let place = places.and_then(|places| places.iter().find(|place| place.party == node.0));
                match place.and_then(|place| place.since).map(|since| world.now().since(since)) {
                    _ if !participant.knows(txn) => {
                        findings.violated(&BLOCKED, text!("{name} has forgotten {txn}, but still locks {item} for it"));
                    }
                    Some(age) if age > too_long && has_settled => {
                        is_blocked = true;
                        findings.violated(&BLOCKED, text!("{name} has locked {item} for {txn} for {age}"));
                    }
                    Some(age) if !can_be_late && age > world.slowest_ever().times(STEPS) => {
                        findings.untested(
                            BLOCKED.name,
                            "a participant still held locks, and the run ended before it had to release them",
                        );
                    }
                    _ => {}
                }
            }
        }
        if self.phases == Phases::Three && world.stats().note(CONCLUDED.name) == 0 && !is_blocked {
            findings.observations().harmless_settings.push("phases");
        }
    }
}
