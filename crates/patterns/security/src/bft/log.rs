//! The signed statements that a node, or an observer, has seen.

use super::message::{Block, Height, Round, Slot, Statement, Step};
use super::validator_set::ValidatorSet;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_scenario::kit::identity::Signed;

/// Statements by slot, and within a slot by signer. Both statements of a validator that signs twice are kept.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Log {
    slots: OrderedMap<Slot, Vec<Signed<Statement>>>,
}

impl Log {
    pub(super) fn contains(&self, signed: &Signed<Statement>) -> bool {
        self.at(signed.slot()).contains(signed)
    }

    pub(super) fn insert(&mut self, signed: Signed<Statement>) {
        let slot = self.slots.entry(signed.slot()).or_default();
        let place = slot.partition_point(|other| other.signer() <= signed.signer());
        slot.insert(place, signed);
    }

    pub(super) fn forget_below(&mut self, height: Height) {
        self.slots.retain(|slot, _| slot.0 >= height);
    }

    pub(super) fn at(&self, slot: Slot) -> &[Signed<Statement>] {
        self.slots.get(&slot).map_or(&[], Vec::as_slice)
    }

    /// The slots of a height that have statements, from a round on.
    pub(super) fn slots(&self, height: Height, from: Round) -> impl Iterator<Item = (&Slot, &Vec<Signed<Statement>>)> {
        self.slots.range((height, from, Step::Propose)..(height + 1, 0, Step::Propose))
    }

    /// All statements of a height, round by round.
    pub(super) fn of_height(&self, height: Height) -> impl Iterator<Item = &Signed<Statement>> {
        self.slots(height, 0).flat_map(|(_, statements)| statements)
    }

    /// The votes of a slot for a block, or for nil.
    pub(super) fn votes(&self, slot: Slot, block: Option<Block>) -> impl Iterator<Item = &Signed<Statement>> {
        self.at(slot).iter().filter(move |vote| vote.block == block)
    }

    /// Whether a quorum has voted for this block, or for nil.
    pub(super) fn has_quorum(&self, set: &ValidatorSet, slot: Slot, block: Option<Block>) -> bool {
        set.is_quorum(self.votes(slot, block))
    }
}
