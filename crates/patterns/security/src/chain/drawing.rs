//! The picture: the block tree around its most interesting fork, below all blocks of the run.

use super::Config;
use super::attacker::Attacker;
use super::message::{Block, BlockId, Msg, Payee, Record, Transaction};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Shape, seconds};
use std::sync::Arc;

/// How many heights of the tree fit.
const HEIGHTS: u32 = 22;

/// Notes each block when it is found.
pub(super) struct Painter {
    merchant: NodeId,
    blocks: OrderedMap<BlockId, (Arc<Block>, Time)>,
    published: OrderedSet<BlockId>,
    accepted: OrderedSet<Transaction>,
    /// How many records of each node it has read.
    read: Vec<usize>,
}

impl Painter {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            merchant: config.merchant(),
            blocks: OrderedMap::new(),
            published: OrderedSet::new(),
            accepted: OrderedSet::new(),
            read: vec![0; config.miners as usize + 2],
        }
    }

    fn all(&self) -> impl Iterator<Item = &Block> {
        self.blocks.values().map(|(block, _)| &**block)
    }

    /// The chain of the honest node that has the most work.
    fn best_chain(&self, world: &World<Msg>) -> OrderedSet<BlockId> {
        let nodes = world.ids().filter_map(|id| super::network::honest_node(world, id));
        let best = nodes.map(|node| &node.tree).max_by_key(|tree| tree.tip().chain_work);
        best.iter().flat_map(|tree| tree.active()).map(|block| block.id).collect()
    }

    /// The first height that is shown: before the first reversed payment, or else before the longest abandoned branch.
    fn first_height(&self, best: &OrderedSet<BlockId>) -> u32 {
        let reverses =
            |it: &Transaction| it.payee == Payee::Attacker && self.accepted.contains(&it.to(Payee::Merchant));
        let reversal = self.all().find(|block| best.contains(&block.id) && block.transactions.iter().any(reverses));
        let mut lengths = OrderedMap::new();
        let mut longest = (0, 1);
        for block in self.all().filter(|block| !best.contains(&block.id)) {
            let length = lengths.get(&block.parent).map_or(1, |length| length + 1);
            lengths.insert(block.id, length);
            if length > longest.0 {
                longest = (length, block.id.height + 1 - length);
            }
        }
        reversal.map_or(longest.1, |block| block.id.height).saturating_sub(3).max(1)
    }

    fn ink(&self, block: &Block) -> Ink {
        if block.miner > self.merchant { Ink::Wrong } else { Ink::Series(block.miner.index()) }
    }

    fn tree(&self, best: &OrderedSet<BlockId>) -> Panel {
        let first = self.first_height(best);
        let shown: Vec<_> =
            self.blocks.values().filter(|(block, _)| (first..first + HEIGHTS).contains(&block.id.height)).collect();
        // The best chain has lane 0. Another block continues its parent's lane, or takes the first one that is free.
        let mut lanes = OrderedMap::new();
        let mut ends = vec![u32::MAX];
        for (block, _) in &shown {
            let height = block.id.height;
            let continued = lanes.get(&block.parent).copied().filter(|lane: &usize| ends[*lane] < height);
            let has_stale_child = |lane: usize| {
                shown.iter().any(|(child, _)| child.id.height == height && lanes.get(&child.parent) == Some(&lane))
            };
            let free = (1..ends.len()).find(|lane| ends[*lane] < height && !has_stale_child(*lane));
            let lane = if best.contains(&block.id) { 0 } else { continued.or(free).unwrap_or(ends.len()) };
            ends.resize(ends.len().max(lane + 1), 0);
            ends[lane] = ends[lane].max(height);
            lanes.insert(block.id, lane);
        }
        let point = |id: BlockId| Some((f64::from(id.height) - f64::from(first), *lanes.get(&id)? as f64));
        let heights = (first..first + HEIGHTS).map(|height| height.to_string()).collect();
        // A player shows these names long before the race is decided.
        let name = |lane| if lane == 0 { "wins in the end" } else { "loses in the end" };
        let names = (0..ends.len().max(2)).map(|lane| name(lane).to_owned());
        let mut panel =
            Panel::new(Axis::Names(heights), Axis::Names(names.collect())).height(60 * ends.len().clamp(2, 8) as u32);
        for (block, time) in &shown {
            if let (Some(from), Some(to)) = (point(block.parent), point(block.id)) {
                panel.add(Shape::Link { from, to }, Ink::Plain).since(*time);
            }
        }
        let contested: OrderedSet<_> = self
            .all()
            .flat_map(|block| &block.transactions)
            .filter(|it| it.payee == Payee::Attacker)
            .map(|it| it.inputs)
            .collect();
        for (block, time) in &shown {
            let Some((x, y)) = point(block.id) else { continue };
            let miner = if block.miner > self.merchant { "A".to_owned() } else { format!("m{}", block.miner.0 + 1) };
            let ink = if self.published.contains(&block.id) { self.ink(block) } else { Ink::Quiet };
            panel.add(Shape::Box((x, y)), ink).text(miner).since(*time);
            if let Some(transaction) = block.transactions.iter().find(|it| contested.contains(&it.inputs)) {
                let word = if transaction.payee == Payee::Merchant { "paid" } else { "rival" };
                panel.add(Shape::Label((x, y + if y == 0.0 { -0.3 } else { 0.3 })), Ink::Plain).text(word).since(*time);
            }
        }
        panel
    }

    /// The height of each block against the time at which it was found.
    fn growth(&self, best: &OrderedSet<BlockId>) -> Panel {
        let points = |is_best: bool| {
            let blocks = self.blocks.iter().filter(|(id, _)| best.contains(*id) == is_best);
            blocks.map(|(id, (_, time))| (seconds(*time), f64::from(id.height))).collect()
        };
        let mut panel = Panel::new(Axis::Time, Axis::Numbers("height over time".into())).height(160);
        panel.add(Shape::Steps(points(true)), Ink::Plain);
        panel.add(Shape::Dots(points(false)), Ink::Series(1));
        panel
    }
}

impl Observer<Msg, Drawing> for Painter {
    fn step(&mut self, world: &World<Msg>) {
        for node in world.acted() {
            let records = &world.node(*node).disk().records;
            let read = std::mem::replace(&mut self.read[node.index()], records.len());
            for record in records.iter().skip(read) {
                match record {
                    Record::Block(block) if self.published.insert(block.id) => {
                        self.blocks.entry(block.id).or_insert((block.clone(), world.now()));
                    }
                    Record::Accepted(payment) => self.accepted.extend([*payment]),
                    _ => {}
                }
            }
            if let Some(block) = world.actor::<Attacker>(*node).and_then(|attacker| attacker.secret.last()) {
                self.blocks.entry(block.id).or_insert((block.clone(), world.now()));
            }
        }
    }

    fn finish(self: Box<Self>, world: &World<Msg>) -> Drawing {
        let best = self.best_chain(world);
        let mut drawing =
            Drawing::new("blocks", "the chain over time, and a part of the block tree by height, coloured by miner");
        if world.len() > self.merchant.index() + 1 {
            let block = Shape::Box((0.0, 0.0));
            drawing = drawing.key_for(&block, Ink::Wrong, "the attacker's block").key_for(
                &block,
                Ink::Quiet,
                "never published",
            );
        }
        drawing
            .panel(self.growth(&best))
            .panel(self.tree(&best))
            .key_for(&Shape::Steps(Vec::new()), Ink::Plain, "best chain")
            .key_for(&Shape::Dots(Vec::new()), Ink::Series(1), "abandoned block")
    }
}
