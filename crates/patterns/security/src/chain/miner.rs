//! Mining, and the honest miner.

use super::Config;
use super::message::{Block, BlockId, Disk, FIRST_WORK, Msg, Timer, Transaction, Work};
use super::node::FullNode;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::{NodeId, Span};
use faultlab_scenario::kit::{Real, real};
use std::sync::Arc;

/// A share of all hash power. Each hash is a new attempt, so the time to the next block is exponential and has no memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Rig {
    share: Real,
    /// The difficulty for which the timer is set.
    work: Option<Work>,
}

impl Rig {
    pub(super) fn new(share: f64) -> Self {
        Self { share: Real::new(share), work: None }
    }

    /// Mines on this block. The timer runs on, unless the difficulty has changed.
    pub(super) fn mine_on(&mut self, parent: &Block, config: &Config, ctx: &mut Context<Msg>) {
        if self.work.replace(parent.next_work) != Some(parent.next_work) && self.share > Real::ZERO {
            let mean = parent.next_work as f64 / FIRST_WORK as f64 / self.share.get();
            let wait = random_wait(config.interval, mean, ctx);
            ctx.arm(Timer::Found, wait);
        }
    }

    /// The block that it has just found.
    pub(super) fn block(
        &mut self,
        parent: &Block,
        transactions: Vec<Transaction>,
        config: &Config,
        ctx: &mut Context<Msg>,
    ) -> Arc<Block> {
        self.work = None;
        let height = parent.id.height + 1;
        let hash = Digest::of(&(parent.id, ctx.id().0, ctx.choose(1 << 32))) as u32;
        let mut block = Block {
            id: BlockId { height, hash },
            parent: parent.id,
            miner: ctx.id(),
            time: ctx.clock().max(parent.time),
            chain_work: parent.chain_work + parent.next_work,
            next_work: parent.next_work,
            retargeted: parent.retargeted,
            transactions,
        };
        if height.is_multiple_of(config.retarget) {
            block.next_work = retarget(block.next_work, block.time.since(block.retargeted), config);
            block.retargeted = block.time;
        }
        Arc::new(block)
    }
}

/// An exponential time whose mean is `factor` times `unit`.
pub(super) fn random_wait(unit: Span, factor: f64, ctx: &mut Context<Msg>) -> Span {
    const CENTURY: f64 = 3e18;
    Span::from_nanos((unit.as_nanos() as f64 * factor * real::exponential(ctx)).clamp(1.0, CENTURY) as u64)
}

/// The difficulty at which the last period would have taken as long as it should. It changes by a factor of 4 at most.
fn retarget(work: Work, took: Span, config: &Config) -> Work {
    let target = u128::from(config.interval.as_nanos()) * u128::from(config.retarget);
    let took = u128::from(took.as_nanos()).clamp(target / 4, target * 4);
    ((u128::from(work) * target / took) as Work).clamp(FIRST_WORK / 1_000, FIRST_WORK * 1_000)
}

/// Mines on the best chain that it knows, and publishes each block at once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Miner {
    pub(super) node: FullNode,
    pub(super) rig: Rig,
}

impl Miner {
    fn mine(&mut self, ctx: &mut Context<Msg>) {
        self.rig.mine_on(self.node.tree.tip(), &self.node.config, ctx);
    }
}

impl Actor<Msg> for Miner {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.node.start(ctx);
        self.mine(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.node.handle(from, message, ctx);
        self.mine(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Repeat {
            return self.node.repeat(ctx);
        }
        let block = self.rig.block(self.node.tree.tip(), self.node.pending(), &self.node.config, ctx);
        self.node.publish(block, ctx);
        self.mine(ctx);
    }

    fn role(&self) -> &'static str {
        "miner"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        self.node.lines()
    }
}
