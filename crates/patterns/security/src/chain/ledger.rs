//! All blocks of a run as an observer knows them, with its own judgement of their validity.

use super::message::{Block, BlockId, Coin, Transaction};
use faultlab_core::engine::ordered::OrderedMap;
use std::sync::Arc;

/// The blocks that any honest node has stored.
#[derive(Default)]
pub(super) struct Ledger {
    /// Each block, and a coin that its chain spends twice.
    blocks: OrderedMap<BlockId, (Arc<Block>, Option<Coin>)>,
    spenders: OrderedMap<Coin, Vec<(BlockId, Transaction)>>,
}

impl Ledger {
    /// Adds a block after its parent, and tells whether it is new.
    pub(super) fn add(&mut self, block: &Arc<Block>) -> bool {
        if self.blocks.contains_key(&block.id) {
            return false;
        }
        let mut twice = self.spent_twice(block.parent);
        for transaction in &block.transactions {
            for coin in transaction.inputs {
                if self.spenders(coin).iter().any(|(id, _)| *id == block.id || self.is_in_chain(*id, block.parent)) {
                    twice = Some(coin);
                }
                self.spenders.entry(coin).or_default().push((block.id, *transaction));
            }
        }
        self.blocks.insert(block.id, (block.clone(), twice));
        true
    }

    /// A coin that the chain which ends in this block spends twice.
    pub(super) fn spent_twice(&self, tip: BlockId) -> Option<Coin> {
        self.blocks.get(&tip)?.1
    }

    /// The blocks, on any branch, that spend this coin.
    pub(super) fn spenders(&self, coin: Coin) -> &[(BlockId, Transaction)] {
        self.spenders.get(&coin).map_or(&[], Vec::as_slice)
    }

    pub(super) fn has_transactions(&self) -> bool {
        !self.spenders.is_empty()
    }

    pub(super) fn ids(&self) -> impl Iterator<Item = BlockId> {
        self.blocks.keys().copied()
    }

    fn is_in_chain(&self, id: BlockId, mut tip: BlockId) -> bool {
        while tip.height > id.height {
            tip = self.blocks[&tip].0.parent;
        }
        tip == id
    }
}
