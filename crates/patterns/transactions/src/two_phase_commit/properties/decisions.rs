//! When a transaction is decided, refused or over.

use super::{Place, Promises, Seen, number};
use crate::two_phase_commit::claims::{ATOMICITY, EVERY_VOTE};
use crate::two_phase_commit::config::Phases;
use crate::two_phase_commit::coordinator::Coordinator;
use crate::two_phase_commit::disk::State;
use crate::two_phase_commit::message::Msg;
use crate::two_phase_commit::txn::{Decision, Txn};
use faultlab_check::Findings;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;

impl Promises {
    /// From now on the transaction is committed, and what is still held for it is as good as done.
    pub(super) fn decide(&mut self, world: &World<Msg>, txn: Txn, findings: &mut Findings) {
        let Some(seen) = self.txns.get_mut(txn).filter(|seen| !seen.decided) else { return };
        seen.decided = true;
        if let Some(deal) = seen.deal {
            self.receipts.took_effect(deal, findings);
        }
        let effects = seen.branches.iter().map(|place| place.effect);
        self.audit.pending(|pending| effects.for_each(|effect| *pending += effect));
        let coordinator = NodeId(self.parties + txn.coordinator());
        let Some(logged) = world.node(coordinator).disk().log.get(txn) else { return };
        let mut without_vote = Vec::new();
        for participant in logged.participants.iter() {
            let place = seen.branches.iter().find(|place| place.party == participant.0);
            let state = place.and_then(|place| place.state);
            let has_withdrawn = place.is_some_and(|place| place.has_withdrawn);
            let name = &world.info(*participant).name;
            // Three phases let a participant abort after a timeout.
            if has_withdrawn && self.phases == Phases::Three {
                findings.violated(&ATOMICITY, text!("{txn} is aborted at {name} and committed by its coordinator"));
            } else if !state.is_some_and(|state| state.in_doubt() || state == State::Committed) {
                without_vote.push((has_withdrawn, name, *participant));
            }
        }
        // One that has withdrawn may only have learned that another never voted.
        let Some((has_withdrawn, name, participant)) = without_vote.into_iter().min() else { return };
        let text = match has_withdrawn {
            true => text!("{txn} is committed, but {name} has aborted it after voting yes"),
            false => text!("{txn} is committed, but {name} has not voted yes, or has lost its vote"),
        };
        findings.violated(&EVERY_VOTE, text);
        seen.without_vote = Some(participant);
    }

    pub(super) fn coordinator(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(coordinator) = world.actor::<Coordinator>(node) else { return };
        let place = node.0 - self.parties;
        let log = &world.node(node).disk().log;
        if self.restarted(world, node) {
            self.deciding.retain(|txn| txn.coordinator() != place);
            let own = self.txns.iter().map(|(txn, _)| txn).filter(|txn| txn.coordinator() == place);
            for txn in own.filter(|txn| !log.contains(*txn)).collect::<Vec<_>>() {
                if let Some(seen) = self.txns.get_mut(txn).filter(|seen| !seen.decided && !seen.refused) {
                    seen.refused = true;
                    seen.orphaned_in = Some(world.incarnation(node));
                }
            }
        }
        for txn in coordinator.touched() {
            if let Some((client, serial)) = coordinator.client_of(*txn) {
                self.txns.get_or_insert_with(*txn, Seen::default).deal = Some(number(client, serial));
            }
            let Some(seen) = self.txns.get_mut(*txn) else { continue };
            if log.get(*txn).is_some_and(|logged| logged.decided) {
                if !seen.decided && !self.deciding.contains(txn) {
                    self.deciding.push(*txn);
                }
            } else if !seen.decided && !coordinator.knows(*txn) {
                // One that was decided and ended at once has left the log, and is known as its client's last.
                seen.refused |= !world.node(node).disk().sessions.values().any(|(_, last)| last == txn);
            }
        }
        if !self.deciding.is_empty() {
            let synced = &world.confirmed(node).log;
            let mut deciding = std::mem::take(&mut self.deciding);
            deciding.retain(|txn| {
                let durable = synced.get(*txn).is_some_and(|logged| logged.decided);
                if durable {
                    self.decide(world, *txn, findings);
                }
                !durable
            });
            self.deciding = deciding;
        }
        if world.is_up(node) {
            self.forget(world, place, coordinator.mark());
        }
    }

    /// Transactions that are over are forgotten, unless a participant is still in doubt about them, would be after a crash, or
    /// holds locks for them.
    fn forget(&mut self, world: &World<Msg>, place: u32, mark: Txn) {
        let known = &mut self.marks[place as usize];
        if mark <= *known {
            return;
        }
        *known = mark;
        let open = |place: &Place| place.since.is_some() || place.state.is_some_and(State::in_doubt);
        let is_syncing = |place: &Place| {
            place.ever == Some(Decision::Commit) && !place.is_entered && world.unconfirmed(NodeId(place.party)) > 0
        };
        let durable =
            |txn, place: &Place| world.confirmed(NodeId(place.party)).branches.get(txn).map(|branch| branch.state);
        let again = |txn, place: &Place| durable(txn, place).is_some_and(State::in_doubt);
        // The answer to its client may still be on its way.
        let has_aborted = |place: &Place| place.has_withdrawn || place.ever == Some(Decision::Abort);
        let is_split =
            |seen: &Seen| seen.without_vote.is_some() || seen.decided && seen.branches.iter().any(has_aborted);
        let goes = |txn, seen: &Seen| {
            !is_split(seen) && !seen.branches.iter().any(|place| open(place) || is_syncing(place) || again(txn, place))
        };
        self.txns.remove_if(Txn::first(place, 0), mark, goes);
    }
}
