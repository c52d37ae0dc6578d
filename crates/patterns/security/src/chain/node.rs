//! A full node: it fetches blocks, checks them, follows the chain with the most work, and keeps a pool of transactions.

use super::message::{Block, BlockId, Msg, Record, Timer, Transaction};
use super::tree::Tree;
use super::{Bug, Config};
use faultlab_core::actor::{Context, Line};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId, Share};
use std::sync::Arc;

/// The bytes of a compact block, which names transactions that the receiver has in its pool already.
const COMPACT_BLOCK: u64 = 18_000;
/// The most transactions that an old version can handle: see [`Bug::RefusesLargeBlocks`].
const OLD_LIMIT: usize = 3;

/// The part that miners, the merchant and the attacker have in common.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct FullNode {
    pub(super) config: Config,
    pub(super) peers: Vec<NodeId>,
    /// Whether it passes on what others have made.
    pub(super) relays: bool,
    pub(super) is_old_version: bool,
    pub(super) has_started: bool,
    pub(super) tree: Tree,
    /// The transactions that are not in the active chain, in the order of their arrival.
    pool: Vec<Transaction>,
    seen: OrderedSet<Transaction>,
    /// The blocks that it has asked for, and when.
    requested: OrderedMap<BlockId, LocalTime>,
}

impl FullNode {
    pub(super) fn new(config: &Config, peers: Vec<NodeId>) -> Self {
        Self {
            config: config.clone(),
            peers,
            relays: true,
            is_old_version: false,
            has_started: false,
            tree: Tree::new(),
            pool: Vec::new(),
            seen: OrderedSet::new(),
            requested: OrderedMap::new(),
        }
    }

    /// Rebuilds tree and pool from the disk.
    pub(super) fn start(&mut self, ctx: &mut Context<Msg>) {
        self.has_started = true;
        for record in ctx.disk().records.clone() {
            match record {
                Record::Block(block) => self.add_block(block, ctx),
                Record::Transaction(transaction) => self.add_transaction(transaction),
                _ => {}
            }
        }
        ctx.arm(Timer::Repeat, self.config.interval);
    }

    pub(super) fn handle(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Announce(id) => self.fetch(id, from, ctx),
            Msg::Get(id, locator) => {
                let blocks = self.tree.chain_after(id, |id| locator.0.contains(&id));
                let each = self.config.block_size.count();
                let each = if self.config.compact_blocks { each.min(COMPACT_BLOCK) } else { each };
                let bytes = u32::try_from(each * blocks.len() as u64).unwrap_or(u32::MAX);
                ctx.send(from, Msg::Blocks(blocks, bytes));
            }
            Msg::Blocks(blocks, _) => self.receive(from, blocks, ctx),
            Msg::Transaction(transaction) if self.seen.contains(&transaction) => {}
            Msg::Transaction(transaction) => {
                ctx.write_lazily(Record::Transaction(transaction));
                self.add_transaction(transaction);
                if self.relays {
                    self.tell_peers(&Msg::Transaction(transaction), Some(from), ctx);
                }
            }
        }
    }

    fn receive(&mut self, from: NodeId, blocks: Vec<Arc<Block>>, ctx: &mut Context<Msg>) {
        let before = self.tree.tip().id;
        let newest = blocks.last().filter(|block| self.tree.get(block.id).is_none()).cloned();
        blocks.into_iter().for_each(|block| self.store(block, ctx));
        let tip = self.tree.tip();
        // Nodes can choose at random in a tie only if both blocks reach them.
        let is_tied = |block: &Arc<Block>| block.chain_work == tip.chain_work && self.tree.is_valid(block.id);
        let rival = newest.filter(is_tied).filter(|_| self.config.switch_in_ties > Share::NEVER);
        let news = if tip.id == before { rival.map(|block| block.id) } else { Some(tip.id) };
        if let Some(id) = news.filter(|_| self.relays) {
            self.announce(id, Some(from), ctx);
        }
    }

    /// Asks only the first peer that announces a block, unless that request seems lost.
    fn fetch(&mut self, id: BlockId, from: NodeId, ctx: &mut Context<Msg>) {
        let is_awaited = self.requested.get(&id).is_some_and(|since| ctx.steady().since(*since) < self.config.interval);
        if self.tree.get(id).is_none() && !is_awaited {
            self.requested.insert(id, ctx.steady());
            ctx.send(from, Msg::Get(id, self.tree.locator()));
        }
    }

    /// Makes a block of its own known.
    pub(super) fn publish(&mut self, block: Arc<Block>, ctx: &mut Context<Msg>) {
        let id = block.id;
        self.store(block, ctx);
        self.announce(id, None, ctx);
    }

    /// Announces the tip again. Real nodes compare their chains when they reconnect.
    pub(super) fn repeat(&mut self, ctx: &mut Context<Msg>) {
        let tip = self.tree.tip();
        match self.relays || tip.miner == ctx.id() {
            true => self.announce(tip.id, None, ctx),
            false => ctx.arm(Timer::Repeat, self.config.interval),
        }
    }

    fn announce(&self, id: BlockId, except: Option<NodeId>, ctx: &mut Context<Msg>) {
        self.tell_peers(&Msg::Announce(id), except, ctx);
        ctx.arm(Timer::Repeat, self.config.interval);
    }

    pub(super) fn tell_peers(&self, message: &Msg, except: Option<NodeId>, ctx: &mut Context<Msg>) {
        for peer in self.peers.iter().filter(|peer| Some(**peer) != except) {
            ctx.send(*peer, message.clone());
        }
    }

    fn store(&mut self, block: Arc<Block>, ctx: &mut Context<Msg>) {
        self.requested.remove(&block.id);
        if self.tree.get(block.id).is_none() && self.tree.get(block.parent).is_some() {
            ctx.write(Record::Block(block.clone()));
            self.add_block(block, ctx);
        }
    }

    /// Follows the block if it is valid and ends the best chain. That can be a reorganisation.
    fn add_block(&mut self, block: Arc<Block>, ctx: &mut Context<Msg>) {
        let is_valid = self.is_valid(&block);
        self.tree.insert(block.clone(), is_valid);
        if !is_valid || !self.is_better(&block, ctx) {
            return;
        }
        let (leaving, joining) = self.tree.activate(block.id);
        if !self.config.has(Bug::ReorgDropsPayments) {
            self.pool.splice(0..0, leaving.iter().flat_map(|block| block.transactions.iter().copied()));
        }
        for block in joining {
            self.pool.retain(|transaction| !block.transactions.contains(transaction));
            self.seen.extend(block.transactions.iter().copied());
        }
    }

    fn is_valid(&self, block: &Block) -> bool {
        let inputs: OrderedSet<_> = block.inputs().collect();
        let has_duplicates = inputs.len() < block.inputs().count() && !self.config.has(Bug::DuplicateInputs);
        let is_too_large = self.is_old_version && block.transactions.len() > OLD_LIMIT;
        !has_duplicates && !is_too_large && self.tree.can_extend(block)
    }

    /// The fork choice rule.
    fn is_better(&self, block: &Block, ctx: &mut Context<Msg>) -> bool {
        let weight = |block: &Block| match self.config.has(Bug::LongestChain) {
            true => block.id.height.into(),
            false => block.chain_work,
        };
        let (new, old) = (weight(block), weight(self.tree.tip()));
        new > old || new == old && ctx.choose(1_000_000) < self.config.switch_in_ties.as_ppm().into()
    }

    fn add_transaction(&mut self, transaction: Transaction) {
        if self.seen.insert(transaction) {
            self.pool.push(transaction);
        }
    }

    /// The transactions of the pool that can go into the next block. Of two that spend one coin, the first wins.
    pub(super) fn pending(&self) -> Vec<Transaction> {
        let mut taken = OrderedSet::new();
        let mut is_free = |coin| self.tree.confirmations(coin) == 0 && taken.insert(coin);
        self.pool.iter().copied().filter(|transaction| transaction.inputs.into_iter().all(&mut is_free)).collect()
    }

    pub(super) fn lines(&self) -> Vec<Line> {
        let tip = self.tree.tip();
        vec![
            Line::new("tip", format!("{:?}", tip.id)),
            Line::new("work", tip.chain_work.to_string()),
            Line::new("pool", self.pool.len().to_string()),
        ]
    }
}
