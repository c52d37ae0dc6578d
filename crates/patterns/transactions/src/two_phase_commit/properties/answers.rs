//! What clients are told, compared with what participants have done.

use super::{Place, Promises, number};
use crate::two_phase_commit::claims::{ATOMICITY, DONE, LOOKS, SURVIVAL, TOLD};
use crate::two_phase_commit::client::Client;
use crate::two_phase_commit::disk::State;
use crate::two_phase_commit::message::{Answer, Msg};
use crate::two_phase_commit::txn::{Decision, Why};
use faultlab_check::Findings;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;

impl Promises {
    /// A participant that had not voted could still get the transaction, so only the end of the run shows that it is lost there.
    pub(super) fn missing_parts(&self, world: &World<Msg>, findings: &mut Findings) {
        for (txn, seen) in self.txns.iter() {
            let commits =
                |place: &&Place| place.ever == Some(Decision::Commit) || place.state.is_some_and(State::in_doubt);
            let mut parties = seen.branches.iter().filter(commits).map(|place| NodeId(place.party));
            let Some(node) = seen.without_vote.filter(|node| parties.all(|party| party != *node)) else { continue };
            let text = text!("{txn} is committed, but not at {}", world.name(node));
            if seen.acknowledged {
                findings.violated(&SURVIVAL, text!("{text}, although its client was told so"));
            }
            if seen.branches.iter().any(|place| place.ever == Some(Decision::Commit)) {
                findings.violated(&ATOMICITY, text);
            }
        }
    }

    pub(super) fn clients(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            let HistoryEvent::Return { id, ret: Some(answer), .. } = event else { continue };
            match answer {
                Answer::Committed { txn, seen: looked } => {
                    findings.reached(&DONE);
                    if let Some(text) = self.receipts.saw(*id, looked.as_deref()) {
                        findings.violated(&LOOKS, text!("{txn}: {text}"));
                    }
                    if let Some(seen) = self.txns.get_mut(*txn) {
                        seen.acknowledged = true;
                        if let Some(place) = seen.branches.iter().find(|place| place.ever == Some(Decision::Abort)) {
                            let name = world.name(NodeId(place.party));
                            findings.violated(
                                &SURVIVAL,
                                text!("{name} has lost {txn}, which was reported to its client as committed"),
                            );
                        }
                    }
                }
                Answer::Aborted(Why::Refused(refusal)) if refusal.free >= refusal.needed.into() => {
                    findings.violated(&TOLD, text!("a deal was refused, and it was covered: {refusal}"));
                }
                Answer::Aborted(_) | Answer::Unknown => {}
            }
        }
        let latest = |world: &World<Msg>, client| {
            let (op, serial) = world.actor::<Client>(client)?.latest()?;
            Some((op, number(client, serial)))
        };
        self.receipts.follow(world, self.servers, latest, Answer::outcome, findings);
    }
}
