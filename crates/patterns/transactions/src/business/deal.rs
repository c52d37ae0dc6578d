//! Deals: what people want, and what it means for each party.

use super::lines::Lines;
use super::setting::Business;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::table::Numbered;
use std::fmt;
use std::sync::Arc;

/// Money, pieces or places. Books may show less than nothing: that is a violation to be seen, not an overflow.
pub type Amount = i64;

/// The number of a deal, unique in a run. Patterns make it of whatever numbers their transactions.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DealId(pub u64);

/// A party of the business, counted from zero: first the banks, then the warehouse, then the courier. Parties are the first
/// servers of a cluster in this order, or whatever a pattern makes of them.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Party(pub u32);

impl Party {
    /// The party's place in tables of parties.
    pub const fn index(self) -> usize {
        self.0 as usize
    }
}

/// What a line of the books is about.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Item {
    /// The warehouse's takings, in money.
    Till,
    /// An account at a bank, in money; numbered over all banks from 1.
    Account(u32),
    /// A product in the warehouse, in pieces; numbered from 1.
    Product(u32),
    /// An hour of the courier, in places; numbered from 1.
    Hour(u32),
}

/// What happens to an item.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// So much is taken away, which must be there.
    Take(u32),
    /// So much is added.
    Put(u32),
    /// Nothing; so much must be there. A participant that only looks has nothing to undo.
    Look {
        /// The least that must be there.
        least: u32,
    },
}

/// One line of a deal in one party's books.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Line {
    pub item: Item,
    pub change: Change,
}

/// What one party has to do for a deal.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Part {
    pub party: Party,
    /// Its lines, in the order of their items.
    pub lines: Lines,
}

/// What people want.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Deal {
    /// Money goes from one account to others, in equal amounts.
    Transfer {
        /// How much each of the receivers gets.
        amount: u32,
        /// The account that pays all of them.
        from: u32,
        /// The accounts that receive, each once and none of them `from`.
        to: Arc<[u32]>,
        /// An account that must hold at least as much as is paid, and stays as it is.
        surety: Option<u32>,
    },
    /// A piece of a product is paid, taken from the warehouse and delivered.
    Order {
        product: u32,
        /// The account that pays its price.
        by: u32,
        /// The courier's hour.
        hour: u32,
    },
    /// A client reads accounts, all as of one moment if the pattern can promise that.
    Look {
        /// The accounts, in ascending order.
        accounts: Arc<[u32]>,
    },
}

impl DealId {
    /// The number of the `number`th deal that `client` began since its start number `boot`: unique, even though a client that
    /// crashed has forgotten how far it got.
    pub fn numbered(client: NodeId, boot: u16, number: u32) -> Self {
        Self(u64::from(client.0) << 48 | u64::from(boot) << 32 | u64::from(number))
    }
}

impl Numbered for DealId {
    fn number(self) -> u64 {
        self.0
    }

    fn numbered(number: u64) -> Self {
        Self(number)
    }
}

/// `d4.1.17`: the client's number, its start, and the deal since then.
impl fmt::Debug for DealId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "d{}.{}.{}", self.0 >> 48, self.0 >> 32 & 0xffff, self.0 & 0xffff_ffff)
    }
}

impl fmt::Display for DealId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(self, f)
    }
}

impl Item {
    /// Its number among all items, in their order.
    pub const fn number(self) -> u64 {
        match self {
            Self::Till => 0,
            Self::Account(number) => 1 << 32 | number as u64,
            Self::Product(number) => 2 << 32 | number as u64,
            Self::Hour(number) => 3 << 32 | number as u64,
        }
    }
}

impl Line {
    /// So much of `item` is taken away.
    pub const fn take(item: Item, amount: u32) -> Self {
        Self { item, change: Change::Take(amount) }
    }

    /// So much of `item` is added.
    pub const fn put(item: Item, amount: u32) -> Self {
        Self { item, change: Change::Put(amount) }
    }

    /// So much of `item` must be there.
    pub const fn look(item: Item, least: u32) -> Self {
        Self { item, change: Change::Look { least } }
    }

    /// What the line adds to its item.
    pub const fn effect(self) -> Amount {
        match self.change {
            Change::Take(amount) => -(amount as Amount),
            Change::Put(amount) => amount as Amount,
            Change::Look { .. } => 0,
        }
    }

    /// Whether the line changes nothing.
    pub const fn only_looks(self) -> bool {
        matches!(self.change, Change::Look { .. })
    }

    /// The line that takes this one back.
    #[must_use]
    pub const fn undo(self) -> Self {
        let change = match self.change {
            Change::Take(amount) => Change::Put(amount),
            Change::Put(amount) => Change::Take(amount),
            look @ Change::Look { .. } => look,
        };
        Self { item: self.item, change }
    }
}

impl Deal {
    /// Whether nothing is changed anywhere.
    pub fn only_looks(&self) -> bool {
        matches!(self, Self::Look { .. })
    }

    /// What the deal means for each party, in the order of the parties.
    pub fn parts(&self, business: &Business) -> Vec<Part> {
        let mut lines: Vec<(Party, Line)> = Vec::with_capacity(8);
        let account = |number: &u32| (business.bank_of(*number), Item::Account(*number));
        match self {
            Self::Transfer { amount, from, to, surety } => {
                let (bank, item) = account(from);
                lines.push((bank, Line::take(item, amount * to.len() as u32)));
                lines.extend(to.iter().map(account).map(|(bank, item)| (bank, Line::put(item, *amount))));
                let sum = amount * to.len() as u32;
                lines.extend(surety.iter().map(account).map(|(bank, item)| (bank, Line::look(item, sum))));
            }
            Self::Order { product, by, hour } => {
                let (bank, item) = account(by);
                lines.push((bank, Line::take(item, business.price)));
                lines.push((business.warehouse(), Line::take(Item::Product(*product), 1)));
                lines.push((business.warehouse(), Line::put(Item::Till, business.price)));
                lines.push((business.courier(), Line::take(Item::Hour(*hour), 1)));
            }
            Self::Look { accounts } => {
                lines.extend(accounts.iter().map(account).map(|(bank, item)| (bank, Line::look(item, 0))));
            }
        }
        lines.order_by_key(|(party, line)| (*party, line.item));
        let own =
            |lines: &[(Party, Line)]| Part { party: lines[0].0, lines: lines.iter().map(|(_, line)| *line).collect() };
        let mut parts = Vec::with_capacity(lines.len());
        parts.extend(lines.chunk_by(|one, other| one.0 == other.0).map(own));
        parts
    }

    /// What cannot be where every deal must change something.
    pub fn check_change(&self, business: &Business) -> Result<(), String> {
        match self.only_looks() {
            true => Err("who only looks changes nothing, and this pattern is about changes".into()),
            false => self.check(business),
        }
    }

    /// What cannot be: accounts, products or hours that do not exist, or one account on both sides.
    pub fn check(&self, business: &Business) -> Result<(), String> {
        let known = |what: char, number: u32, all: u32| match (1..=all).contains(&number) {
            true => Ok(()),
            false if all == 0 => Err(format!("there is no {what}{number}: the business has no shop (`products` is 0)")),
            false => Err(format!("there is no {what}{number}: they are numbered from {what}1 to {what}{all}")),
        };
        match self {
            Self::Transfer { amount, from, to, surety } => {
                let named = || to.iter().chain(surety).chain([from]);
                named().try_for_each(|account| known('a', *account, business.all_accounts()))?;
                let again = |(place, account)| named().skip(place + 1).any(|other| other == account);
                if to.is_empty() || named().enumerate().any(again) {
                    return Err("a transfer needs a receiver, and no account twice".into());
                }
                let sum = amount.checked_mul(to.len() as u32);
                sum.map(|_| ()).ok_or_else(|| format!("{amount} for each receiver is more than there is"))
            }
            Self::Order { product, by, hour } => {
                known('p', *product, business.products)?;
                known('a', *by, business.all_accounts())?;
                known('h', *hour, business.hours)
            }
            Self::Look { accounts } => {
                accounts.iter().try_for_each(|account| known('a', *account, business.all_accounts()))
            }
        }
    }
}
