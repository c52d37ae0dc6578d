//! How far each participant has got with a transaction, and whether it was entitled to that.

use super::{Place, Promises, Seen, number};
use crate::business::{Party, Totals};
use crate::two_phase_commit::claims::{ATOMICITY, BINDS, EXCLUDE, FINAL, SURVIVAL};
use crate::two_phase_commit::config::Phases;
use crate::two_phase_commit::coordinator::Coordinator;
use crate::two_phase_commit::disk::{Disk, State, Write, conflict};
use crate::two_phase_commit::message::Msg;
use crate::two_phase_commit::participant::Participant;
use crate::two_phase_commit::txn::{Decision, Txn};
use faultlab_check::Findings;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::World;
use faultlab_core::text;

impl Promises {
    pub(super) fn participant(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let Some(participant) = world.actor::<Participant>(node) else { return };
        let disk = world.node(node).disk();
        let Some(books) = &disk.books else { return };
        self.audit.look(Party(node.0), &world.info(node).name, books, findings);
        if self.restarted(world, node) {
            self.take_back_locals(node, disk);
            let known = self.txns.iter().filter(|(_, seen)| seen.branches.iter().any(|place| place.party == node.0));
            let in_doubt = disk.branches.iter().filter(|(_, branch)| branch.state.in_doubt());
            let all: OrderedSet<Txn> = known.map(|(txn, _)| txn).chain(in_doubt.map(|(txn, _)| txn)).collect();
            all.into_iter().for_each(|txn| self.branch(world, node, participant, disk, txn, findings));
        }
        for txn in participant.touched() {
            self.branch(world, node, participant, disk, *txn, findings);
        }
    }

    /// A lost disk takes back what a participant has carried out alone. If the request is then repeated, it takes effect only once.
    fn take_back_locals(&mut self, node: NodeId, disk: &Disk) {
        self.locals.retain(|&(participant, client), serial| {
            let is_kept = participant != node || disk.locals.get(&client).is_some_and(|(last, _)| last >= serial);
            if !is_kept {
                self.receipts.take_back(Party(node.0), number(client, *serial));
            }
            is_kept
        });
    }

    /// A participant may have got further with a transaction.
    fn branch(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        participant: &Participant,
        disk: &Disk,
        txn: Txn,
        findings: &mut Findings,
    ) {
        let now = disk.branches.get(txn).map(|branch| branch.state);
        let over = || self.marks.get(txn.coordinator() as usize).is_some_and(|mark| txn < *mark);
        let fresh = || Seen { refused: over(), ..Seen::default() };
        let seen = self.txns.get_or_insert_with(txn, fresh);
        let place = seen.branches.iter().position(|place| place.party == node.0).unwrap_or_else(|| {
            seen.branches.push(Place { party: node.0, ..Place::default() });
            seen.branches.len() - 1
        });
        let known = &mut seen.branches[place];
        known.since = participant.knows(txn).then(|| known.since.unwrap_or(world.now()));
        let before = std::mem::replace(&mut known.state, now);
        if now == before {
            return;
        }
        if now == Some(State::Prepared) && !before.is_some_and(State::in_doubt) {
            known.deal = seen.deal;
        }
        let books = disk.ledger();
        let held = books.held(txn.deal());
        let effect = held.map_or(Totals::default(), |lines| Totals::of(lines));
        let old = std::mem::replace(&mut known.effect, effect);
        if seen.decided {
            self.audit.pending(|pending| {
                *pending -= old;
                *pending += effect;
            });
        }
        match now {
            Some(State::Prepared) => {
                let lines = held.cloned().unwrap_or_default();
                let clash = books.holds().find(|(deal, held)| *deal != txn.deal() && conflict(held, &lines));
                if let Some((other, _)) = clash {
                    let name = &world.info(node).name;
                    findings.violated(&EXCLUDE, text!("{} and {txn} both hold {lines:?} at {name}", Txn(other.0)));
                }
            }
            Some(State::Committed) => self.committed(world, node, txn, place, findings),
            Some(State::Aborted) => self.aborted(world, node, txn, place, before, findings),
            Some(State::PreCommitted) | None => {}
        }
        let acknowledged = |seen: &Seen| seen.acknowledged;
        if now.is_none() && before.is_some_and(State::in_doubt) && self.txns.get(txn).is_some_and(acknowledged) {
            let name = &world.info(node).name;
            findings.violated(&SURVIVAL, text!("{name} has lost {txn}, which was reported to its client as committed"));
        }
    }

    fn committed(&mut self, world: &World<Msg>, node: NodeId, txn: Txn, place: usize, findings: &mut Findings) {
        let name = &world.info(node).name;
        let Some(seen) = self.txns.get_mut(txn) else { return };
        if seen.branches[place].ever.replace(Decision::Commit) == Some(Decision::Abort) {
            findings.violated(&FINAL, text!("{name} had aborted {txn} and now commits it"));
        }
        if let Some(other) = seen.branches.iter().find(|other| other.ever == Some(Decision::Abort)) {
            let other = &world.info(NodeId(other.party)).name;
            findings.violated(&ATOMICITY, text!("{txn} is committed at {name} and aborted at {other}"));
        } else if seen.refused && !seen.decided {
            findings
                .violated(&ATOMICITY, text!("{txn} is committed at {name}, but its coordinator has logged no commit"));
        }
        self.decide(world, txn, findings);
    }

    fn aborted(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        txn: Txn,
        place: usize,
        before: Option<State>,
        findings: &mut Findings,
    ) {
        let name = &world.info(node).name;
        let Some(seen) = self.txns.get_mut(txn) else { return };
        if seen.branches[place].ever.replace(Decision::Abort) == Some(Decision::Commit) {
            findings.violated(&FINAL, text!("{name} had committed {txn} and now aborts it"));
        }
        seen.branches[place].has_withdrawn |= before.is_some_and(State::in_doubt);
        let committed = seen.branches.iter().find(|other| other.ever == Some(Decision::Commit));
        if seen.acknowledged {
            findings.violated(&SURVIVAL, text!("{name} aborts {txn}, which was reported to its client as committed"));
        }
        if seen.decided {
            let at = |other: &Place| text!("at {}", world.info(NodeId(other.party)).name);
            let by = committed.map_or_else(|| "by its coordinator".into(), at);
            findings.violated(&ATOMICITY, text!("{txn} is aborted at {name} and committed {by}"));
        }
        let others = seen.branches.iter().any(|other| other.party != node.0 && other.ever == Some(Decision::Abort));
        // A crash amounts to an abort, but no participant can know that before the coordinator is back.
        let coordinator = NodeId(self.parties + txn.coordinator());
        let is_secret = !world.is_up(coordinator) && seen.orphaned_in == Some(world.incarnation(coordinator));
        let entitled = (seen.refused && !is_secret) || others || self.phases == Phases::Three;
        if before.is_some_and(State::in_doubt) && !entitled && !gave_up(world, self.parties, txn) {
            findings.violated(&BINDS, text!("{name} voted yes for {txn} and aborts it without a decision"));
        }
    }

    /// What a participant has entered in its books for good.
    pub(super) fn entered(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        let party = Party(node.0);
        for write in world.became_confirmed(node) {
            match write {
                Write::Committed(txn) => {
                    let Some(seen) = self.txns.get_mut(*txn) else { continue };
                    seen.branches.iter_mut().for_each(|place| place.is_entered |= place.party == party.0);
                    let own = seen.branches.iter().find(|place| place.party == party.0).and_then(|place| place.deal);
                    own.or(seen.deal).into_iter().for_each(|deal| self.receipts.entered(party, deal, false));
                }
                Write::Local { client, serial, .. } => {
                    self.locals.insert((node, *client), *serial);
                    let deal = number(*client, *serial);
                    self.receipts.took_effect(deal, findings);
                    self.receipts.entered(party, deal, false);
                }
                _ => {}
            }
        }
        if let Some(books) = &world.confirmed(node).books {
            self.receipts.compare(&world.info(node).name, books, findings);
        }
    }
}

/// Whether the transaction's coordinator is up and knows nothing of it.
fn gave_up(world: &World<Msg>, parties: u32, txn: Txn) -> bool {
    let node = NodeId(parties + txn.coordinator());
    let unknown = world.actor::<Coordinator>(node).is_some_and(|coordinator| !coordinator.knows(txn));
    world.is_up(node) && unknown && !world.node(node).disk().log.contains(txn)
}
