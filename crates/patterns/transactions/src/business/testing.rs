//! What a test sees of the books, in each pattern of transactions.

use super::{Item, Ledger};

/// What the books of one party say about one item.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Balance<'w> {
    /// The node that keeps them: `bank1`, `warehouse` or `courier`.
    pub party: &'w str,
    /// An account, a product, an hour of the courier, or the till of the warehouse.
    pub item: Item,
    /// What any transaction may take. It is below 0 if the item is overdrawn.
    pub free: i64,
    /// What is set aside for transactions that are not decided. It still belongs to the party.
    pub held: i64,
}

impl Balance<'_> {
    /// The money in it. Products and hours are none.
    pub fn money(&self) -> i64 {
        if matches!(self.item, Item::Account(_) | Item::Till) { self.free + self.held } else { 0 }
    }
}

pub(crate) fn balances<'w>(party: &'w str, ledger: &'w Ledger) -> impl Iterator<Item = Balance<'w>> {
    ledger.balances().iter().map(move |&(item, balance)| Balance {
        party,
        item,
        free: balance.free,
        held: balance.held,
    })
}
