//! The attacker: a miner that is connected to all nodes, relays nothing, and may keep its blocks secret.

use super::message::{Block, Disk, Msg, Payee, Record, Timer, Transaction};
use super::miner::{Rig, random_wait};
use super::node::FullNode;
use super::{ATTACKS, Attack, GIVEN_UP};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Span};
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Attacker {
    /// Its view of the public blocks.
    node: FullNode,
    rig: Rig,
    attack: Attack,
    payment_every: Span,
    /// The block on which it mines.
    pub(super) head: Arc<Block>,
    /// Its blocks that no other node knows, oldest first.
    pub(super) secret: Vec<Arc<Block>>,
    /// The payment that its secret chain is meant to undo.
    payment: Option<Transaction>,
}

impl Attacker {
    pub(super) fn new(node: FullNode, rig: Rig, attack: Attack, payment_every: Span) -> Self {
        Self { node, rig, attack, payment_every, head: Block::genesis(), secret: Vec::new(), payment: None }
    }

    fn follow_public_chain(&mut self) {
        self.head = self.node.tree.tip().clone();
        self.secret.clear();
    }

    fn publish_up_to(&mut self, height: u32, ctx: &mut Context<Msg>) {
        let count = self.secret.partition_point(|block| block.id.height <= height);
        for block in self.secret.drain(..count) {
            self.node.publish(block, ctx);
        }
    }

    fn next_payment(ctx: &Context<Msg>) -> Transaction {
        Transaction::payment(ctx.disk().payments, true)
    }

    fn pay(&self, ctx: &mut Context<Msg>) -> Transaction {
        let payment = Self::next_payment(ctx);
        ctx.write(Record::Paid);
        ctx.count(ATTACKS, 1);
        ctx.send(self.node.config.merchant(), Msg::Transaction(payment));
        payment
    }

    /// Publishes the secret chain once the merchant has shipped and that chain is the better one.
    fn double_spend(&mut self, ctx: &mut Context<Msg>) {
        if let Some(payment) = self.payment {
            let (config, tree) = (&self.node.config, &self.node.tree);
            let has_shipped = tree.confirmations(payment.inputs[0]) >= config.confirmations;
            if has_shipped && self.head.chain_work > tree.tip().chain_work {
                self.publish_up_to(u32::MAX, ctx);
            } else if tree.tip().id.height >= self.head.id.height + config.give_up_behind {
                ctx.count(GIVEN_UP, 1);
            } else {
                return;
            }
        }
        self.follow_public_chain();
        self.payment = (!self.node.config.premine).then(|| self.pay(ctx));
    }

    /// Eyal and Sirer's answer to a block of the others: waste as much of their work as possible.
    fn mine_selfishly(&mut self, ctx: &mut Context<Msg>) {
        let public = self.node.tree.tip().clone();
        if self.head.chain_work < public.chain_work {
            self.follow_public_chain();
        } else if self.head.id.height <= public.id.height + 1 {
            // Without a lead this starts a race. With a lead of one it wins.
            self.publish_up_to(u32::MAX, ctx);
        } else {
            self.publish_up_to(public.id.height, ctx);
        }
    }

    /// The public chain has a new tip.
    fn react(&mut self, ctx: &mut Context<Msg>) {
        match self.attack {
            Attack::DoubleSpend => self.double_spend(ctx),
            Attack::Selfish => self.mine_selfishly(ctx),
            Attack::Race | Attack::Inflate => self.follow_public_chain(),
        }
        self.rig.mine_on(&self.head, &self.node.config, ctx);
    }

    fn found_block(&mut self, ctx: &mut Context<Msg>) {
        let is_in_race = self.secret.is_empty() && self.head.id != self.node.tree.tip().id;
        let rival = self.payment.unwrap_or(Self::next_payment(ctx)).to(Payee::Attacker);
        let transactions = match self.attack {
            Attack::DoubleSpend if self.secret.is_empty() => vec![rival],
            Attack::Inflate => {
                ctx.write(Record::Paid);
                vec![Transaction { inputs: [rival.inputs[0]; 2], ..rival }]
            }
            _ => Vec::new(),
        };
        self.head = self.rig.block(&self.head, transactions, &self.node.config, ctx);
        self.secret.push(self.head.clone());
        match self.attack {
            Attack::DoubleSpend => {
                self.payment = self.payment.or_else(|| Some(self.pay(ctx)));
                self.double_spend(ctx);
            }
            Attack::Selfish if !is_in_race => {}
            _ => {
                self.publish_up_to(u32::MAX, ctx);
                self.follow_public_chain();
            }
        }
        self.rig.mine_on(&self.head, &self.node.config, ctx);
    }

    /// Pays the merchant, and at the same moment sends the rival to the last half of the miners.
    fn race(&self, ctx: &mut Context<Msg>) {
        let rival = self.pay(ctx).to(Payee::Attacker);
        let miners = self.node.config.miners;
        (miners / 2..miners).for_each(|miner| ctx.send(NodeId(miner), Msg::Transaction(rival)));
        self.await_race(ctx);
    }

    fn await_race(&self, ctx: &mut Context<Msg>) {
        let wait = random_wait(self.payment_every, 1.0, ctx);
        ctx.arm(Timer::Pay, wait);
    }
}

impl Actor<Msg> for Attacker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.node.start(ctx);
        self.follow_public_chain();
        self.react(ctx);
        if self.attack == Attack::Race {
            self.await_race(ctx);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let before = self.node.tree.tip().id;
        self.node.handle(from, message, ctx);
        if self.node.tree.tip().id != before {
            self.react(ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Found => self.found_block(ctx),
            Timer::Repeat => self.node.repeat(ctx),
            Timer::Pay => self.race(ctx),
        }
    }

    fn role(&self) -> &'static str {
        if self.secret.is_empty() { "attacker" } else { "withholding" }
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let mut lines = self.node.lines();
        lines.push(Line::new("mines on", format!("{:?}", self.head.id)));
        lines.push(Line::new("secret blocks", self.secret.len().to_string()));
        lines
    }
}
