//! What a proof-of-work chain promises for certain, and the one thing that it makes only probable.

use super::attacker::Attacker;
use super::ledger::Ledger;
use super::merchant::Merchant;
use super::message::{Block, BlockId, Msg, Payee, Record, Transaction, Work};
use super::network::{Topology, honest_node};
use super::tree::Tree;
use super::{ACCEPTED, ATTACKS, Config, REVERSED};
use faultlab_check::{Findings, Interest, Monitor, Property, Remark};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const MOST_WORK: Property = Property::always(
    "most-work-wins",
    "Each honest node's tip has the most work among the valid chains that the node knows",
    "Nodes agree only because all of them choose by the same rule.",
);
const SPENT_ONCE: Property = Property::always(
    "no-coin-is-spent-twice",
    "No honest node follows a chain that spends a coin twice",
    "Such a chain makes money from nothing.",
);
const INCLUDED: Property = Property::always(
    "payments-are-included",
    "An honest miner's new chain has every payment that the miner has received or mined before, or a rival of it",
    "A payment must not be lost because its block was abandoned.",
);
const WALLET: Property = Property::always(
    "the-wallet-matches-the-chain",
    "The merchant's wallet lists exactly the payments of its chain, each with its block",
    "A wallet that misses a reorganisation counts confirmations of a payment that is gone.",
);
const FINAL: Property = Property::always(
    "accepted-payments-stay",
    "The merchant's chain never gives the coins of an accepted payment to another",
    "Proof of work makes this only probable. An attacker breaks it with a probability that falls with each confirmation.",
);
const CONVERGES: Property = Property::always(
    "nodes-converge",
    "While nothing goes wrong, every honest node reaches the work of the best one within a bound",
    "After a partition, the side with less work must give up its chain.",
);
const PAID: Property = Property::sometimes(
    "a-payment-is-accepted",
    "The merchant accepts a payment",
    "A chain without blocks would satisfy all other properties.",
);

/// What a node has stored since it last started.
#[derive(Clone, Default)]
struct Known {
    incarnation: u32,
    records: usize,
    tip: BlockId,
    /// The valid block with the most work.
    best: (Work, BlockId),
    /// A miner: the transactions that it must include. The merchant: the payments that it has accepted.
    transactions: OrderedSet<Transaction>,
}

/// Compares the chain of each honest node with what the node has stored.
pub(super) struct Chains {
    merchant: NodeId,
    ledger: Ledger,
    known: Vec<Known>,
    deepest_reorg: usize,
    /// Whether an honest miner has mined while it knew a payment.
    had_payment_to_mine: bool,
    /// Whether the merchant's chain or its wallet has had a payment.
    had_payment_to_list: bool,
    /// Whether a transaction of the attacker has reached the merchant.
    was_attacked: bool,
}

impl Chains {
    pub(super) fn new(config: &Config) -> Self {
        let known = vec![Known::default(); config.miners as usize + 1];
        Self {
            merchant: config.merchant(),
            ledger: Ledger::default(),
            known,
            deepest_reorg: 0,
            had_payment_to_mine: false,
            had_payment_to_list: false,
            was_attacked: false,
        }
    }

    /// Reads the node's new records. Tells whether it has just mined a block.
    fn read(&mut self, node: NodeId, records: &[Record]) -> bool {
        let known = &mut self.known[node.index()];
        let mut has_mined = false;
        for record in &records[known.records..] {
            match record {
                Record::Block(block) => {
                    let is_new = self.ledger.add(block);
                    if self.ledger.spent_twice(block.id).is_none() {
                        known.best = known.best.max((block.chain_work, block.id));
                    }
                    if block.miner == node {
                        known.transactions.extend(block.transactions.iter().copied());
                        has_mined |= is_new;
                    }
                }
                Record::Transaction(transaction) if node != self.merchant => known.transactions.extend([*transaction]),
                Record::Transaction(transaction) => self.was_attacked |= transaction.is_by_attacker(),
                Record::Accepted(payment) => known.transactions.extend([*payment]),
                _ => {}
            }
        }
        known.records = records.len();
        has_mined
    }

    /// The transaction of the active chain that spends the coins of this one, and its block.
    fn settled(&self, transaction: &Transaction, tree: &Tree) -> Option<(BlockId, Transaction)> {
        self.ledger.spenders(transaction.inputs[0]).iter().find(|(id, _)| tree.is_active(*id)).copied()
    }

    fn check_tip(&self, name: &str, tip: &Block, known: &Known, findings: &mut Findings) {
        if let Some(coin) = self.ledger.spent_twice(tip.id) {
            findings.violated(&SPENT_ONCE, text!("{name} follows {}, whose chain spends coin {coin} twice", tip.id));
        }
        let (work, best) = known.best;
        if tip.chain_work < work {
            let text = text!("{name} follows {} with work {}, and knows {best} with {work}", tip.id, tip.chain_work);
            findings.violated(&MOST_WORK, text);
        }
    }

    fn check_merchant(&self, merchant: &Merchant, findings: &mut Findings) {
        let tree = &merchant.node.tree;
        if let Some((payment, block)) = merchant.confirmed.iter().find(|(_, block)| !tree.is_active(**block)) {
            findings.violated(
                &WALLET,
                text!("the wallet has {} in {block}, which its chain has abandoned", payment.words()),
            );
        }
        let is_missing =
            |it: &&Transaction| it.payee == Payee::Merchant && merchant.confirmed.get(*it) != Some(&tree.tip().id);
        if let Some(payment) = tree.tip().transactions.iter().find(is_missing) {
            findings.violated(&WALLET, text!("the wallet lacks {} from {}", payment.words(), tree.tip().id));
        }
        for payment in self.known[self.merchant.index()].transactions.iter() {
            if let Some((block, _)) = self.settled(payment, tree).filter(|(_, other)| other != payment) {
                let text = text!(
                    "the merchant has shipped for {}, and {block} gives these coins to the attacker",
                    payment.words()
                );
                return findings.violated(&FINAL, text);
            }
        }
    }
}

impl Monitor<Msg> for Chains {
    fn claims(&self) -> Vec<Property> {
        vec![MOST_WORK, SPENT_ONCE, INCLUDED, WALLET, FINAL, PAID]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for id in world.acted() {
            let Some(node) = honest_node(world, *id) else { continue };
            let records = &world.node(*id).disk().records;
            let known = &mut self.known[id.index()];
            if known.incarnation != world.incarnation(*id) {
                *known = Known { incarnation: world.incarnation(*id), ..Known::default() };
            }
            let old_tip = std::mem::replace(&mut known.tip, node.tree.tip().id);
            if known.records == records.len() && known.tip == old_tip {
                continue;
            }
            let has_mined = self.read(*id, records);
            let (name, known) = (&world.info(*id).name, &self.known[id.index()]);
            self.check_tip(name, node.tree.tip(), known, findings);
            self.had_payment_to_mine |= has_mined && !known.transactions.is_empty();
            if has_mined && let Some(lost) = known.transactions.iter().find(|it| self.settled(it, &node.tree).is_none())
            {
                findings.violated(
                    &INCLUDED,
                    text!("{name} knows {}, and mines {} on a chain without it", lost.words(), known.tip),
                );
            }
            if let Some(merchant) = world.actor::<Merchant>(*id) {
                self.check_merchant(merchant, findings);
                let is_paid = node.tree.tip().transactions.iter().any(|it| it.payee == Payee::Merchant);
                self.had_payment_to_list |= is_paid || !merchant.confirmed.is_empty();
                self.deepest_reorg = self.deepest_reorg.max(node.tree.branch(old_tip).len());
                if world.stats().note(ACCEPTED.name) > 0 {
                    findings.reached(&PAID);
                }
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.ledger.ids().next().is_none() {
            for property in [MOST_WORK, SPENT_ONCE, INCLUDED, WALLET, CONVERGES] {
                findings.untested(property.name, "no honest node mined or received a block");
            }
        }
        if !self.ledger.has_transactions() {
            findings.untested(SPENT_ONCE.name, "no published block had a transaction");
        }
        if !self.had_payment_to_mine {
            findings.untested(INCLUDED.name, "no honest miner found a block while it knew a payment");
        }
        if !self.had_payment_to_list {
            findings.untested(WALLET.name, "no payment reached the merchant's chain");
        }
        if honest_node(world, self.merchant).is_none() {
            findings.untested(FINAL.name, "the merchant was down at the end");
        }
        let running = world.ids().filter_map(|id| honest_node(world, id));
        let Some(tree) = running.map(|node| &node.tree).max_by_key(|tree| tree.tip().chain_work) else { return };
        if honest_node(world, self.merchant).is_some_and(|merchant| !tree.is_active(merchant.tree.tip().id)) {
            findings.untested(FINAL.name, "the run ended while the merchant had not seen the chain with the most work");
        }
        let attacker = world.ids().find_map(|id| world.actor::<Attacker>(id));
        let is_ahead = attacker.is_some_and(|attacker| attacker.head.chain_work > tree.tip().chain_work);
        if is_ahead && world.stats().note(ATTACKS.name) > 0 && world.stats().note(REVERSED.name) == 0 {
            findings.untested(FINAL.name, "the run ended while the attacker's chain was ahead");
        }
        if !self.was_attacked && world.stats().note(ATTACKS.name) > 0 {
            findings.untested(FINAL.name, "no payment of the attacker reached the merchant");
        }
        let blocks = u64::from(tree.tip().id.height);
        let stale = self.ledger.ids().filter(|id| !tree.is_active(*id)).count() as u64;
        let reorg = self.deepest_reorg as u64;
        let percent = |part: u64, whole: u64| 100.0 * part as f64 / whole.max(1) as f64;
        let share = percent(stale, blocks + stale);
        let text = format!(
            "height {blocks}; {} ({share:.1}%); the merchant's deepest reorganisation undid {}",
            count(stale, "stale block"),
            count(reorg, "block")
        );
        let counts = [("blocks", blocks), ("stale", stale), ("published", blocks + stale), ("deepest_reorg", reorg)];
        findings.remark(Remark::new("Chain", text).with_counts(counts));
        if world.len() > self.known.len() {
            let own = tree.active().iter().filter(|block| block.miner > self.merchant).count() as u64;
            let text = format!("mined {own} of the chain's {blocks} blocks ({:.1}%)", percent(own, blocks));
            findings.remark(Remark::new("Attacker", text).with_counts([("blocks", own), ("of", blocks)]));
        }
    }
}

/// Demands that the best chain reaches all honest nodes.
pub(super) struct Convergence {
    interval: Span,
    honest: u32,
    /// The most hops between two honest nodes.
    diameter: u32,
    look_at: Time,
    /// A moment of the fault-free period, and the most work that a node had then.
    goal: Option<(Time, Work)>,
    /// Whether all nodes have had a block in a fault-free period, or the bound for one has passed.
    has_judged: bool,
}

impl Convergence {
    pub(super) fn new(config: &Config) -> Self {
        let diameter = Topology::new(config).distances().max().unwrap_or(1);
        Self {
            interval: config.interval,
            honest: config.miners + 1,
            diameter,
            look_at: Time::ZERO,
            goal: None,
            has_judged: false,
        }
    }

    fn look(&mut self, world: &World<Msg>, findings: &mut Findings) -> Option<(Time, Work)> {
        let since = world.fault_free_since().filter(|since| *since <= world.now())?;
        let work = |id| Some((honest_node(world, NodeId(id))?.tree.tip().chain_work, NodeId(id)));
        let works: Vec<_> = (0..self.honest).map(work).collect::<Option<_>>()?;
        let ((least, last), (most, _)) = (*works.iter().min()?, *works.iter().max()?);
        self.has_judged |= least > 0;
        let Some((from, goal)) = self.goal.filter(|(from, goal)| *from >= since && least < *goal) else {
            return Some((world.now(), most));
        };
        // On each hop a lost request must time out, the tip must be announced again, and the blocks must be fetched and stored.
        let hop = world.on_slowest_clock(self.interval.times(2)) + world.slowest().times(10);
        let waited = world.now().since(from);
        if waited > hop.times(self.diameter.into()) {
            self.has_judged = true;
            let name = &world.info(last).name;
            findings.violated(
                &CONVERGES,
                text!("{name} has work {least}, and another node had {goal} already {waited} ago"),
            );
        }
        self.goal
    }
}

impl Monitor<Msg> for Convergence {
    fn claims(&self) -> Vec<Property> {
        vec![CONVERGES]
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.now() >= self.look_at {
            self.look_at = world.now() + self.interval;
            self.goal = self.look(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let trees = || world.ids().filter_map(|id| honest_node(world, id)).map(|node| &node.tree);
        let best = trees().map(Tree::tip).max_by_key(|tip| tip.chain_work);
        // The newest block may still be on its way.
        let is_split = best.is_some_and(|best| trees().any(|tree| tree.get(best.parent).is_none()));
        if !self.has_judged {
            findings.untested(CONVERGES.name, "no healthy period with all honest nodes up was long enough");
        } else if is_split {
            findings.untested(CONVERGES.name, "the run ended while a node lacked several blocks of the best chain");
        }
    }
}
