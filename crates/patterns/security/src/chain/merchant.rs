//! The merchant: a full node with a wallet. It ships the goods when a payment has enough confirmations.

use super::message::{BlockId, Disk, Msg, Payee, Record, Timer, Transaction};
use super::miner::random_wait;
use super::node::FullNode;
use super::{ACCEPTED, Bug, REVERSED};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Merchant {
    pub(super) node: FullNode,
    /// The mean time between two honest payments.
    payment_every: Span,
    /// The wallet: the block of each payment.
    pub(super) confirmed: OrderedMap<Transaction, BlockId>,
    /// The tip that the wallet has seen last.
    scanned: BlockId,
    /// The payments for which it has shipped, and those of them that it has lost.
    accepted: OrderedSet<Transaction>,
    reversed: OrderedSet<Transaction>,
}

impl Merchant {
    pub(super) fn new(node: FullNode, payment_every: Span) -> Self {
        Self {
            node,
            payment_every,
            confirmed: OrderedMap::new(),
            scanned: BlockId::default(),
            accepted: OrderedSet::new(),
            reversed: OrderedSet::new(),
        }
    }

    /// Brings the wallet to the tip: it undoes abandoned blocks, and reads the new ones. Returns how many payments that reverses.
    fn scan(&mut self) -> u64 {
        let tree = &self.node.tree;
        let abandoned = tree.branch(self.scanned);
        if !self.node.config.has(Bug::WalletIgnoresReorgs) {
            for transaction in abandoned.iter().flat_map(|block| &block.transactions) {
                self.confirmed.remove(transaction);
            }
        }
        let lost_before = self.reversed.len();
        for block in &tree.active()[self.scanned.height as usize + 1 - abandoned.len()..] {
            for transaction in &block.transactions {
                let payment = transaction.to(Payee::Merchant);
                if *transaction == payment {
                    self.confirmed.insert(payment, block.id);
                } else if self.accepted.contains(&payment) {
                    self.reversed.insert(payment);
                }
            }
        }
        self.scanned = tree.tip().id;
        (self.reversed.len() - lost_before) as u64
    }

    /// Whether recent blocks came so slowly that most of the hash power may be on the other side of a partition.
    fn is_suspicious(&self) -> bool {
        let config = &self.node.config;
        let Some(factor) = config.pause_if_slower else { return false };
        let chain = self.node.tree.active();
        let blocks = (config.confirmations.max(1) as usize).min(chain.len() - 1);
        let took = self.node.tree.tip().time.since(chain[chain.len() - 1 - blocks].time);
        took > config.interval.times(u64::from(factor) * blocks as u64)
    }

    fn accept_payments(&mut self, ctx: &mut Context<Msg>) {
        if self.is_suspicious() {
            return;
        }
        let needed = self.node.config.confirmations;
        let height = self.node.tree.tip().id.height;
        let deep = self.confirmed.iter().filter(|(_, block)| height + 1 >= block.height + needed);
        let unconfirmed = if needed == 0 { self.node.pending() } else { Vec::new() };
        for payment in deep.map(|(payment, _)| *payment).chain(unconfirmed) {
            if payment.payee == Payee::Merchant && self.accepted.insert(payment) {
                ctx.write(Record::Accepted(payment));
                ctx.count(ACCEPTED, 1);
            }
        }
    }

    fn handle(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let has_news = matches!(message, Msg::Blocks(..) | Msg::Transaction(_));
        self.node.handle(from, message, ctx);
        if has_news {
            let reversed = self.scan();
            if reversed > 0 {
                ctx.count(REVERSED, reversed);
            }
            self.accept_payments(ctx);
        }
    }

    fn await_customer(&self, ctx: &mut Context<Msg>) {
        let wait = random_wait(self.payment_every, 1.0, ctx);
        ctx.arm(Timer::Pay, wait);
    }
}

impl Actor<Msg> for Merchant {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.node.start(ctx);
        for record in &ctx.disk().records {
            if let Record::Accepted(payment) = record {
                self.accepted.insert(*payment);
            }
        }
        self.scan();
        self.await_customer(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.handle(from, message, ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Pay {
            // A customer hands over a signed payment, and the merchant broadcasts it.
            let payment = Transaction::payment(ctx.disk().payments, false);
            ctx.write(Record::Paid);
            self.handle(ctx.id(), Msg::Transaction(payment), ctx);
            return self.await_customer(ctx);
        }
        self.node.repeat(ctx);
        for payment in self.node.pending().into_iter().filter(|it| it.payee == Payee::Merchant) {
            self.node.tell_peers(&Msg::Transaction(payment), None, ctx);
        }
    }

    fn role(&self) -> &'static str {
        "merchant"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let mut lines = self.node.lines();
        let counts =
            [("confirmed", self.confirmed.len()), ("accepted", self.accepted.len()), ("reversed", self.reversed.len())];
        lines.extend(counts.map(|(label, count)| Line::new(label, count.to_string())));
        lines
    }
}
