//! Blocks and transactions, how nodes exchange them, and what a node stores.

use faultlab_core::actor::{Durable, Protocol};
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{LocalTime, NodeId};
use std::fmt;
use std::sync::Arc;

/// An unspent output, by its number.
pub type Coin = u32;
/// An amount of hashing. A block at the first difficulty is worth [`FIRST_WORK`].
pub type Work = u64;
/// The work of a block before the first retargeting.
pub const FIRST_WORK: Work = 1_000_000;

/// Who gets the coins of a transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Payee {
    /// The merchant: this is a payment.
    Merchant,
    /// The attacker, who takes its coins back.
    Attacker,
}

/// Spends two coins.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Transaction {
    pub inputs: [Coin; 2],
    pub payee: Payee,
}

impl Transaction {
    /// The payment with this number. Customers and the attacker own different coins.
    pub(super) fn payment(number: u32, by_attacker: bool) -> Self {
        let coin = 4 * number + 2 * u32::from(by_attacker);
        Self { inputs: [coin, coin + 1], payee: Payee::Merchant }
    }

    /// Whether it spends coins of the attacker.
    pub(super) fn is_by_attacker(&self) -> bool {
        self.inputs[0] % 4 == 2
    }

    /// For sentences.
    pub(super) fn words(&self) -> String {
        let payee = if self.payee == Payee::Merchant { "merchant" } else { "attacker" };
        format!("the payment of coins {} and {} to the {payee}", self.inputs[0], self.inputs[1])
    }

    /// The same coins, for another payee. A chain can have only one of the two transactions.
    pub(super) fn to(self, payee: Payee) -> Self {
        Self { payee, ..self }
    }
}

impl fmt::Debug for Transaction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "coins {}+{} to {:?}", self.inputs[0], self.inputs[1], self.payee)
    }
}

/// The name of a block. The default is that of the first block, which all nodes know.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct BlockId {
    /// How many blocks come before it.
    pub height: u32,
    /// Its hash.
    pub hash: u32,
}

impl fmt::Debug for BlockId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl fmt::Display for BlockId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "block {} (hash {:04x})", self.height, self.hash >> 16)
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Block {
    pub id: BlockId,
    pub parent: BlockId,
    pub miner: NodeId,
    /// When, by the miner's clock.
    pub time: LocalTime,
    /// The work of the chain that it ends.
    pub chain_work: Work,
    /// The difficulty of the next block.
    pub next_work: Work,
    /// When the difficulty was last set.
    pub retargeted: LocalTime,
    pub transactions: Vec<Transaction>,
}

impl Block {
    /// The first block.
    pub(super) fn genesis() -> Arc<Self> {
        Arc::new(Self {
            id: BlockId::default(),
            parent: BlockId::default(),
            miner: NodeId(0),
            time: LocalTime::default(),
            chain_work: 0,
            next_work: FIRST_WORK,
            retargeted: LocalTime::default(),
            transactions: Vec::new(),
        })
    }

    /// The coins that it spends.
    pub(super) fn inputs(&self) -> impl Iterator<Item = Coin> {
        self.transactions.iter().flat_map(|transaction| transaction.inputs)
    }
}

impl fmt::Debug for Block {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let transactions = count(self.transactions.len() as u64, "transaction");
        write!(f, "{} on {} with {transactions}", self.id, self.parent)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// The sender has this block.
    Announce(BlockId),
    /// Send the chain that ends in this block, after any of those others, which the sender has.
    Get(BlockId, Locator),
    /// The blocks, oldest first, and their size on the wire.
    Blocks(Vec<Arc<Block>>, u32),
    Transaction(Transaction),
}

/// Some blocks that a node has: its newest ones, and ever fewer towards the first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Locator(pub(super) Vec<BlockId>);

impl fmt::Debug for Locator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "has {:?}", self.0.first().copied().unwrap_or_default())
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Found,
    /// The tip has not changed for a block interval. A peer may have missed it.
    Repeat,
    Pay,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
    /// A block whose parent it has, valid or not.
    Block(Arc<Block>),
    Transaction(Transaction),
    /// It has used the coins of one more payment.
    Paid,
    /// The merchant has accepted this payment, and shipped the goods.
    Accepted(Transaction),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    pub records: Vec<Record>,
    /// How many payments the node has made.
    pub payments: u32,
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match record {
            Record::Paid => self.payments += 1,
            _ => self.records.push(record.clone()),
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = ();
    type Ret = ();
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Announce(_) => "announce",
            Self::Get(..) => "get",
            Self::Blocks(..) => "block",
            Self::Transaction(_) => "transaction",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["announce", "get", "block", "transaction"]
    }

    fn size(&self) -> u32 {
        match self {
            Self::Announce(_) | Self::Get(..) => 64,
            Self::Blocks(_, bytes) => *bytes,
            Self::Transaction(_) => 400,
        }
    }
}
