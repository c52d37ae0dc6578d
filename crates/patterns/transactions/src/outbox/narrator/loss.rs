//! What is lost: commits and events in a crash, and events in the network.

use super::leg::Leg;
use super::{Transfers, check_payment, payer, receiver};
use crate::outbox::bank::origin;
use crate::outbox::message::Msg;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;

/// After so many delays of messages and disks, an event that is on no disk is no longer in the network either.
const DELAYS_UNTIL_LOST: u64 = 8;

impl Transfers {
    pub(super) fn crashes(&mut self, world: &World<Msg>, node: NodeId, step: &mut Step) {
        for deal in self.board.open() {
            let Some(transfer) = self.board.get_mut(deal) else { continue };
            let Some((bank, paid)) = payer(transfer) else { continue };
            let number = transfer.number;
            if node == bank && paid == Leg::Committing {
                transfer.set(bank, Leg::Undone);
                transfer.key(
                    step,
                    text!("{bank} crashes before transfer {number} is on its disk, which undoes the debit."),
                );
                transfer.decide(false, step);
                check_payment(transfer, step);
            }
            let is_debit_lost =
                node == bank && paid == Leg::Debited && !world.confirmed(bank).bank.answered.contains(deal);
            if is_debit_lost {
                transfer.set(bank, Leg::Undone);
                transfer.harm(
                    step,
                    text!("{bank} loses its commit of transfer {number} in the crash, which undoes the debit."),
                );
                transfer.decide(false, step);
                check_payment(transfer, step);
            }
            let receivers: Vec<_> = transfer.stages().skip(1).collect();
            for (place, (receiver, leg)) in (0..).zip(receivers) {
                let id = (deal, place);
                let is_in_outbox = world.confirmed(bank).bank.outbox.contains_key(&id);
                let is_at_broker = world.confirmed(self.broker).queue.open.keys().any(|other| origin(*other) == id);
                match leg {
                    Leg::Unsent | Leg::InOutbox if is_debit_lost => transfer.set(receiver, Leg::Untouched),
                    Leg::Unsent if node == bank => {
                        transfer.set(receiver, Leg::Lost);
                        transfer.harm(step, text!(
                            "{bank} crashes after it has committed transfer {number}, but before it has published the event. The event is lost, so {receiver} never credits the money."
                        ));
                    }
                    // A disk that is wiped, or has lied, loses what was stored on it.
                    Leg::AtBroker if !is_at_broker && is_in_outbox => transfer.set(receiver, Leg::InOutbox),
                    Leg::AtBroker | Leg::InOutbox if !is_at_broker && !is_in_outbox => {
                        transfer.set(receiver, Leg::Erased);
                        transfer.key_always(step, text!(
                            "{node} had the only stored copy of the event of transfer {number}. The event is lost, unless a copy is still in the network."
                        ));
                        self.at_risk.push_back((id, world.now()));
                    }
                    _ => {}
                }
            }
        }
    }

    /// No node notices a lost message, so an event counts as lost when it is on no disk and must have arrived by now.
    pub(super) fn find_lost(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some(end) = world.fault_free_since().filter(|_| world.has_fault_changed()) {
            self.arrivals_end = end;
        }
        while let Some(&(id, since)) = self.at_risk.front() {
            let since = since.max(world.last_fault_change().unwrap_or(Time::ZERO)).max(self.arrivals_end);
            let delays = world.slowest_ever().max(world.slowest()).times(DELAYS_UNTIL_LOST);
            if world.now().since(since) <= world.on_slowest_clock(self.publish_delay) + delays || may_hold_up(world) {
                return;
            }
            self.at_risk.pop_front();
            let Some(transfer) = self.board.get_mut(id.0) else { continue };
            if let Some((receiver, leg @ (Leg::Unsent | Leg::Unstored | Leg::Erased))) = receiver(transfer, id) {
                let number = transfer.number;
                transfer.set(receiver, Leg::Lost);
                transfer.harm(step, match leg {
                    Leg::Erased => text!(
                        "No copy of the event of transfer {number} has arrived since the crash, so {receiver} never credits the money."
                    ),
                    _ => text!(
                        "The event of transfer {number} is lost on its way, and no node has a copy to send again. {receiver} never credits the money."
                    ),
                });
            }
        }
    }
}

/// Whether a fault may be holding an event back for any length of time: a clogged link, a late copy, a pause, or a stalled disk.
fn may_hold_up(world: &World<Msg>) -> bool {
    let is_late = || world.stats().kinds().values().any(|kind| kind.clogged > 0 || kind.duplicated > 0);
    let is_stalled = |node| world.is_paused(node) || world.unconfirmed(node) > 0;
    world.fault_free_since().is_none() && (is_late() || world.ids().any(is_stalled))
}
