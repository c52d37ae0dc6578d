//! What consensus promises. The monitor counts the votes on the acceptors' disks, whether a proposer hears of them or not.

use super::message::{Ballot, Msg, Proposal, Propose, Record, Slot};
use faultlab_check::{Findings, Memory, Monitor, Property, Remark};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::World;
use faultlab_core::text;
use std::hash::{Hash, Hasher};

const AGREEMENT: Property = Property::always(
    "only-one-value-is-chosen",
    "All proposals that a majority has accepted for a slot have the same value",
    "This is agreement. Without it two nodes act on different decisions.",
);
const LEARNED: Property = Property::always(
    "answers-were-proposed-and-chosen",
    "A proposer reports only a value that was proposed for the slot, and that a majority has accepted",
    "A value that fewer have accepted can still be replaced, and one that nobody proposed decides nothing.",
);
const PROGRESS: Property = Property::sometimes(
    "a-value-is-chosen",
    "A value is chosen",
    "Acceptors that never accept would satisfy all other properties.",
);

/// Who has ever accepted each proposal. A later vote of an acceptor does not undo a choice.
#[derive(Clone, Hash)]
pub(super) struct Tally {
    acceptors: usize,
    votes: OrderedMap<(Slot, Proposal), OrderedSet<NodeId>>,
    /// The chosen values of each slot, in the order in which they were chosen.
    pub(super) chosen: OrderedMap<Slot, Vec<char>>,
}

impl Tally {
    pub(super) fn new(acceptors: u32) -> Self {
        Self { acceptors: acceptors as usize, votes: OrderedMap::new(), chosen: OrderedMap::new() }
    }

    /// Counts the votes of the last step. Returns the proposals that have chosen a new value for their slots.
    pub(super) fn count(&mut self, world: &World<Msg>) -> Vec<(Slot, Proposal)> {
        let mut new = Vec::new();
        for node in world.changed() {
            for change in world.became_confirmed(*node) {
                let (slot, Record { accepted: Some(proposal), .. }) = *change else { continue };
                let voters = self.votes.entry((slot, proposal)).or_default();
                voters.insert(*node);
                if voters.len() * 2 > self.acceptors && !self.is_chosen(slot, proposal.value) {
                    self.chosen.entry(slot).or_default().push(proposal.value);
                    new.push((slot, proposal));
                }
            }
        }
        new
    }

    fn is_chosen(&self, slot: Slot, value: char) -> bool {
        self.chosen.get(&slot).is_some_and(|values| values.contains(&value))
    }
}

#[derive(Clone)]
pub(super) struct Consensus {
    tally: Tally,
    proposed: OrderedMap<Slot, OrderedSet<char>>,
    open: OrderedMap<OpId, Slot>,
    /// The event that chose the first value of each slot, and its ballot. They only explain a violation.
    first: OrderedMap<Slot, (RecordId, Ballot)>,
}

impl Hash for Consensus {
    fn hash<H: Hasher>(&self, state: &mut H) {
        (&self.tally, &self.proposed, &self.open).hash(state);
    }
}

impl Consensus {
    pub(super) fn new(acceptors: u32) -> Self {
        Self {
            tally: Tally::new(acceptors),
            proposed: OrderedMap::new(),
            open: OrderedMap::new(),
            first: OrderedMap::new(),
        }
    }
}

impl Monitor<Msg> for Consensus {
    fn claims(&self) -> Vec<Property> {
        vec![AGREEMENT, LEARNED, PROGRESS]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (slot, Proposal { ballot, value }) in self.tally.count(world) {
            findings.reached(&PROGRESS);
            let (record, earlier) = *self.first.entry(slot).or_insert((world.last_record(), ballot));
            if let Some([first, _, ..]) = self.tally.chosen.get(&slot).map(Vec::as_slice) {
                let text =
                    text!("ballot {ballot} chooses {value} for slot {slot}, for which ballot {earlier} chose {first}");
                findings.broken_against(AGREEMENT.name, record, text);
            }
        }
        for event in world.history() {
            match *event {
                HistoryEvent::Invoke { id, op: Propose { slot, value }, .. } => {
                    self.open.insert(id, slot);
                    self.proposed.entry(slot).or_default().insert(value);
                }
                HistoryEvent::Return { id, client, ret, .. } => {
                    let Some((slot, value)) = self.open.remove(&id).zip(ret.flatten()) else { continue };
                    let was_proposed = self.proposed.get(&slot).is_some_and(|values| values.contains(&value));
                    if !was_proposed || !self.tally.is_chosen(slot, value) {
                        let name = world.name(client);
                        let text = match was_proposed {
                            true => text!(
                                "{name} reports {value} for slot {slot}, but no majority has synced a vote for it"
                            ),
                            false => text!("{name} reports {value} for slot {slot}, which no proposer has proposed"),
                        };
                        findings.violated(&LEARNED, text);
                    }
                }
            }
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        let chosen = self.tally.chosen.len() as u64;
        let conflicts = self.tally.chosen.values().filter(|values| values.len() > 1).count() as u64;
        findings.remark(Remark::new("Slots", "").with_counts([("chosen", chosen), ("conflicts", conflicts)]));
        let is_contested = |slot| self.proposed.get(slot).is_some_and(|values| values.len() > 1);
        if !self.tally.chosen.keys().any(is_contested) {
            findings.untested(AGREEMENT.name, "no value was chosen for a slot with two proposed values");
        }
    }
}
