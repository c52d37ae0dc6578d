//! All blocks that a node knows, its active chain among them, and the coins that this chain spends.

use super::message::{Block, BlockId, Coin, Locator};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::sync::Arc;

/// The block tree of one node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Tree {
    blocks: OrderedMap<BlockId, Arc<Block>>,
    invalid: OrderedSet<BlockId>,
    /// The active chain, by height.
    active: Vec<Arc<Block>>,
    /// The height at which the active chain spends each coin.
    spent: OrderedMap<Coin, u32>,
}

impl Tree {
    pub(super) fn new() -> Self {
        let genesis = Block::genesis();
        let blocks = [(genesis.id, genesis.clone())].into();
        Self { blocks, invalid: OrderedSet::new(), active: vec![genesis], spent: OrderedMap::new() }
    }

    pub(super) fn get(&self, id: BlockId) -> Option<&Arc<Block>> {
        self.blocks.get(&id)
    }

    pub(super) fn active(&self) -> &[Arc<Block>] {
        &self.active
    }

    pub(super) fn tip(&self) -> &Arc<Block> {
        &self.active[self.active.len() - 1]
    }

    pub(super) fn is_active(&self, id: BlockId) -> bool {
        self.active.get(id.height as usize).is_some_and(|block| block.id == id)
    }

    pub(super) fn is_valid(&self, id: BlockId) -> bool {
        self.blocks.contains_key(&id) && !self.invalid.contains(&id)
    }

    /// How many blocks of the active chain confirm the spending of this coin, counting its own; 0 if it is unspent.
    pub(super) fn confirmations(&self, coin: Coin) -> u32 {
        self.spent.get(&coin).map_or(0, |height| self.tip().id.height - height + 1)
    }

    /// The chain that ends in this block, oldest first, after the last block that `is_known`.
    pub(super) fn chain_after(&self, end: BlockId, is_known: impl Fn(BlockId) -> bool) -> Vec<Arc<Block>> {
        let ancestors = std::iter::successors(self.get(end), |block| self.get(block.parent));
        let mut chain: Vec<_> =
            ancestors.take_while(|block| block.id.height > 0 && !is_known(block.id)).cloned().collect();
        chain.reverse();
        chain
    }

    /// The part of a block's chain that is not active.
    pub(super) fn branch(&self, end: BlockId) -> Vec<Arc<Block>> {
        self.chain_after(end, |id| self.is_active(id))
    }

    /// Whether the block extends a valid chain, and none of its coins is spent there.
    pub(super) fn can_extend(&self, block: &Block) -> bool {
        let branch = if block.transactions.is_empty() { Vec::new() } else { self.branch(block.parent) };
        let fork = block.parent.height - branch.len() as u32;
        let is_spent = |coin| {
            self.spent.get(&coin).is_some_and(|height| *height <= fork)
                || branch.iter().any(|earlier| earlier.inputs().any(|other| other == coin))
        };
        self.is_valid(block.parent) && !block.inputs().any(is_spent)
    }

    pub(super) fn insert(&mut self, block: Arc<Block>, is_valid: bool) {
        if !is_valid {
            self.invalid.insert(block.id);
        }
        self.blocks.insert(block.id, block);
    }

    /// Makes this block the tip. Returns the blocks that leave the active chain, and those that join it.
    pub(super) fn activate(&mut self, tip: BlockId) -> (Vec<Arc<Block>>, Vec<Arc<Block>>) {
        let joining = self.branch(tip);
        let leaving = self.active.split_off(tip.height as usize + 1 - joining.len());
        for coin in leaving.iter().flat_map(|block| block.inputs()) {
            self.spent.remove(&coin);
        }
        for block in &joining {
            self.spent.extend(block.inputs().map(|coin| (coin, block.id.height)));
            self.active.push(block.clone());
        }
        (leaving, joining)
    }

    /// Lets a peer find where its chain leaves this tree, in a number of names that grows with the logarithm of the height.
    pub(super) fn locator(&self) -> Locator {
        let newest = self.blocks.keys().rev().take(4).copied();
        let depths =
            std::iter::successors(Some(1), |depth| Some(depth * 2)).take_while(|depth| *depth < self.active.len());
        Locator(newest.chain(depths.map(|depth| self.active[self.active.len() - depth].id)).collect())
    }
}
