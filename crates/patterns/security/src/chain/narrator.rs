//! A run in plain words: rival blocks, what the attacker does, and what the merchant loses.

use super::attacker::Attacker;
use super::merchant::Merchant;
use super::message::{BlockId, Msg, Record, Timer, Transaction};
use super::network::honest_node;
use super::node::FullNode;
use super::{Attack, Config, REVERSED};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const SALES: &str = "The sales of the merchant";

#[derive(Default)]
pub(super) struct Story {
    attack: Option<Attack>,
    /// The honest miner that first found a block of each height.
    finders: OrderedMap<u32, NodeId>,
    /// The nodes that have refused a block, and those that have followed one with a coin that is spent twice.
    refusing: OrderedSet<NodeId>,
    deceived: OrderedSet<NodeId>,
    had_secret: bool,
    merchant_tip: BlockId,
    reversed: u64,
    /// The payments for which the merchant has shipped, also those that it has forgotten.
    shipped: OrderedSet<Transaction>,
    sales_to_attacker: usize,
    repeated_shipments: usize,
}

impl Story {
    pub(super) fn new(config: &Config) -> Self {
        Self { attack: config.attack, ..Self::default() }
    }

    fn follow_honest(&mut self, id: NodeId, node: &FullNode, exchange: &Exchange<Msg>, step: &mut Step) {
        let tree = &node.tree;
        if exchange.fired(Timer::Found) {
            let height = tree.tip().id.height;
            match *self.finders.entry(height).or_insert(id) {
                first if first == id => step.routine(text!("{id} finds block {height}.")),
                first => step.key(text!("{id} finds a block {height}, but {first} has found one already. At most one of them can stay in the chain.")),
            }
        }
        let Input::Message { message: Msg::Blocks(blocks, _), .. } = &exchange.input else { return };
        for block in blocks.iter().filter(|block| tree.get(block.id).is_some()) {
            let (height, miner) = (block.id.height, block.miner);
            let spends_twice = block.transactions.iter().any(|it| it.inputs[0] == it.inputs[1]);
            if !tree.is_valid(block.id) && self.refusing.insert(id) {
                step.key(text!("{id} takes block {height} of {miner} for invalid, and refuses it."));
            } else if spends_twice && tree.is_active(block.id) && self.deceived.insert(id) {
                step.harm(text!("{id} accepts block {height} of {miner}, which spends the same coin twice."));
            }
        }
    }

    fn tell_loss(&mut self, world: &World<Msg>, step: &mut Step) {
        let records = world.ids().flat_map(|id| &world.node(id).disk().records);
        let heights = records.filter_map(|record| match record {
            Record::Block(block) => Some(block.id.height),
            _ => None,
        });
        let first = heights.max().unwrap_or(0) + 1;
        if self.finders.contains_key(&first) {
            step.harm(text!("The chain is lost from block {first} on: the crash has destroyed the last copies."));
            self.finders.retain(|height, _| *height < first);
        }
    }

    fn follow_attacker(&mut self, id: NodeId, attacker: &Attacker, exchange: &Exchange<Msg>, step: &mut Step) {
        let Some(attack) = self.attack else { return };
        let has_secret = !attacker.secret.is_empty();
        let had_secret = std::mem::replace(&mut self.had_secret, has_secret);
        let has_found = exchange.fired(Timer::Found);
        let announced = exchange.sent().filter_map(|(_, sent)| match sent {
            Msg::Announce(block) if !exchange.fired(Timer::Repeat) => Some(block.height),
            _ => None,
        });
        match (attack, announced.max()) {
            (Attack::DoubleSpend, Some(height)) => step.key(text!("The attacker's secret chain is ahead of all public blocks that it has received. It publishes that chain, up to block {height}.")),
            (Attack::Selfish, Some(height)) if !has_found => step.key(text!("The attacker answers an honest block with its secret ones, up to block {height}, so that the honest work may be wasted.")),
            (Attack::Inflate, Some(height)) => step.key(text!("The attacker publishes block {height}, which spends the same coin twice.")),
            (_, Some(height)) => step.routine(text!("The attacker finds block {height}, and publishes it at once.")),
            _ if has_found && has_secret => step.routine(text!("The attacker finds block {}, and keeps it secret.", attacker.head.id.height)),
            _ if had_secret && exchange.input == Input::Start => step.key("The attacker restarts without its secret blocks."),
            _ if had_secret && !has_secret => step.key("The attacker's secret chain has fallen behind, so it gives that chain up."),
            _ => {}
        }
        if exchange.sent().any(|(_, sent)| matches!(sent, Msg::Transaction(_))) {
            step.key(match attack {
                Attack::Race => "The attacker pays the merchant, and sends some miners a rival transaction in which it keeps the same coins.",
                _ => "The attacker pays the merchant, and mines a secret chain in which it keeps the same coins.",
            });
        }
        let trouble = match attack {
            Attack::DoubleSpend | Attack::Race => "spends its coins twice",
            Attack::Selfish => "withholds its blocks",
            Attack::Inflate => "mines invalid blocks",
        };
        step.trouble(id, Some(trouble));
    }

    fn follow_merchant(&mut self, merchant: &Merchant, world: &World<Msg>, step: &mut Step) {
        let tree = &merchant.node.tree;
        let old_tip = std::mem::replace(&mut self.merchant_tip, tree.tip().id);
        if let Some(first) = tree.branch(old_tip).first() {
            step.key(text!(
                "The merchant switches to another chain, and abandons its old one from block {} on.",
                first.id.height
            ));
            if merchant
                .confirmed
                .values()
                .any(|block| (first.id.height..=old_tip.height).contains(&block.height) && !tree.is_active(*block))
            {
                step.harm("The merchant's wallet still counts a payment in a block that it has abandoned.");
            }
        }
        let before = std::mem::replace(&mut self.reversed, world.stats().note(REVERSED.name));
        match self.reversed.saturating_sub(before) {
            0 => {}
            1 => step.harm("The merchant has shipped the goods, but its chain now gives the coins of that payment back to the attacker."),
            payments => step.harm(text!("The merchant has shipped the goods for {payments} payments, but its chain now gives their coins back to the attacker.")),
        }
        if self.reversed > before {
            self.show_sales(step);
        }
    }

    fn follow_shipments(&mut self, merchant: &Merchant, records: &[Record], step: &mut Step) {
        let mut repeats = 0;
        for record in records {
            let Record::Accepted(payment) = record else { continue };
            if self.shipped.insert(*payment) {
                self.sales_to_attacker += usize::from(payment.is_by_attacker());
                tell_shipment(merchant, payment, step);
            } else {
                repeats += 1;
            }
        }
        self.repeated_shipments += repeats;
        match repeats {
            0 => {}
            1 => step.harm("The merchant has lost its records, and ships the goods for an old payment again."),
            _ => step.harm(text!(
                "The merchant has lost its records, and ships the goods for {repeats} old payments again."
            )),
        }
        if !records.is_empty() {
            self.show_sales(step);
        }
    }

    fn show_sales(&self, step: &mut Step) {
        let shipped = |count: usize| (count > 0).then(|| Cell::new(text!("goods shipped: {count}"), Ink::Plain));
        let gone = (self.reversed > 0).then(|| Cell::new(text!("payments gone: {}", self.reversed), Ink::Wrong));
        let repeats = self.repeated_shipments;
        let repeated = (repeats > 0).then(|| Cell::new(text!("shipped again: {repeats}"), Ink::Wrong));
        step.show(SALES, "to customers", Vec::from_iter(shipped(self.shipped.len() - self.sales_to_attacker)));
        step.show(SALES, "to the attacker", shipped(self.sales_to_attacker).into_iter().chain(gone).collect());
        step.show(SALES, "after a crash", Vec::from_iter(repeated));
    }
}

fn tell_shipment(merchant: &Merchant, payment: &Transaction, step: &mut Step) {
    if !payment.is_by_attacker() {
        return step.routine("The merchant accepts a customer's payment, and ships the goods.");
    }
    let tree = &merchant.node.tree;
    let block = merchant.confirmed.get(payment).filter(|block| tree.is_active(**block));
    match block.map_or(0, |block| tree.tip().id.height - block.height + 1) {
        0 => step.key("The merchant ships the goods, although no block confirms the attacker's payment."),
        1 => step.key("One block confirms the attacker's payment, and the merchant ships the goods."),
        blocks => step.key(text!("{blocks} blocks confirm the attacker's payment, and the merchant ships the goods.")),
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some((id, exchange)) = finished_exchange(world) {
            if let Some(node) = honest_node(world, id) {
                self.follow_honest(id, node, exchange, step);
            }
            if let Some(merchant) = world.actor::<Merchant>(id) {
                self.follow_merchant(merchant, world, step);
            } else if let Some(attacker) = world.actor::<Attacker>(id) {
                self.follow_attacker(id, attacker, exchange, step);
            }
        }
        if world.changed().iter().any(|id| !world.is_up(*id) && world.rollbacks(*id) > 0) {
            self.tell_loss(world, step);
        }
        for id in world.changed() {
            let Some(merchant) = world.actor::<Merchant>(*id) else { continue };
            self.follow_shipments(merchant, world.became_confirmed(*id), step);
        }
    }
}
