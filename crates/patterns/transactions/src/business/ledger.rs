//! The books of one party.

use super::deal::{Amount, Change, DealId, Item, Line};
use super::lines::Lines;
use faultlab_core::engine::table::{Table, find_even};

/// What the books say about one item.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Balance {
    /// What is available to every deal.
    pub free: Amount,
    /// What has been taken out of `free` for deals that are not decided.
    pub held: Amount,
    /// What deals that are not decided will add.
    pub promised: Amount,
}

/// Why a line cannot be entered.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Refusal {
    /// What there is too little of.
    pub item: Item,
    pub needed: u32,
    pub free: Amount,
}

/// Sums over books, or what deals change in them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Totals {
    /// Money, the till included.
    pub money: Amount,
    /// Of that, what lies in the till.
    pub till: Amount,
    /// Pieces in the warehouse.
    pub pieces: Amount,
    /// Places of the courier.
    pub places: Amount,
}

/// The books of one party: plain data, changed by the records of its log.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ledger {
    /// In the order of the items.
    balances: Vec<(Item, Balance)>,
    held: Table<DealId, Lines>,
    /// What is free or held, over all items.
    totals: Totals,
    /// Of how many items less than nothing is free.
    overdrawn: u32,
}

impl Totals {
    /// The effect of these lines.
    pub fn of(lines: &[Line]) -> Self {
        let mut totals = Self::default();
        lines.iter().for_each(|line| totals.add(line.item, line.effect()));
        totals
    }

    fn add(&mut self, item: Item, amount: Amount) {
        match item {
            Item::Till => {
                self.till += amount;
                self.money += amount;
            }
            Item::Account(_) => self.money += amount,
            Item::Product(_) => self.pieces += amount,
            Item::Hour(_) => self.places += amount,
        }
    }
}

impl std::ops::AddAssign for Totals {
    fn add_assign(&mut self, other: Self) {
        self.money += other.money;
        self.till += other.till;
        self.pieces += other.pieces;
        self.places += other.places;
    }
}

impl std::ops::SubAssign for Totals {
    fn sub_assign(&mut self, other: Self) {
        self.money -= other.money;
        self.till -= other.till;
        self.pieces -= other.pieces;
        self.places -= other.places;
    }
}

impl Ledger {
    /// Books that show these amounts. Items that are not named do not exist.
    pub fn opening(items: impl IntoIterator<Item = (Item, Amount)>) -> Self {
        let mut ledger = Self::default();
        for (item, free) in items {
            ledger.balances.push((item, Balance { free, ..Balance::default() }));
            ledger.totals.add(item, free);
        }
        ledger.balances.sort_unstable();
        ledger
    }

    /// What the books say about an item; nothing at all about one that does not exist.
    pub fn balance(&self, item: Item) -> Balance {
        self.place(item).map(|place| self.balances[place].1).unwrap_or_default()
    }

    /// The item's place, or where it would be.
    fn place(&self, item: Item) -> Result<usize, usize> {
        find_even(&self.balances, item.number(), |(known, _)| known.number())
    }

    /// All items and what the books say about them.
    pub fn balances(&self) -> &[(Item, Balance)] {
        &self.balances
    }

    /// Why a deal with these lines is not covered by what is free; `None` if it is.
    pub fn refusal(&self, lines: &[Line]) -> Option<Refusal> {
        lines.iter().find_map(|line| {
            let (Change::Take(needed) | Change::Look { least: needed }) = line.change else { return None };
            let free = self.balance(line.item).free;
            (free < Amount::from(needed)).then_some(Refusal { item: line.item, needed, free })
        })
    }

    /// Holds what a deal takes and notes what it will add, until it is decided. Whether it is covered is asked before;
    /// a deal that is held already is left as it is.
    pub fn reserve(&mut self, deal: DealId, lines: &Lines) {
        let mut held = true;
        self.held.get_or_insert_with(deal, || {
            held = false;
            lines.clone()
        });
        if held {
            return;
        }
        for line in lines.iter() {
            match line.change {
                Change::Take(amount) => self.change(line.item, |balance| {
                    balance.free -= Amount::from(amount);
                    balance.held += Amount::from(amount);
                }),
                Change::Put(amount) => self.change(line.item, |balance| balance.promised += Amount::from(amount)),
                Change::Look { .. } => {}
            }
        }
    }

    /// Carries out a deal that is held. Tells whether it was held.
    pub fn commit(&mut self, deal: DealId) -> bool {
        let Some(lines) = self.held.remove(deal) else { return false };
        for line in lines.iter() {
            match line.change {
                Change::Take(amount) => self.change(line.item, |balance| balance.held -= Amount::from(amount)),
                Change::Put(amount) => self.change(line.item, |balance| {
                    balance.promised -= Amount::from(amount);
                    balance.free += Amount::from(amount);
                }),
                Change::Look { .. } => {}
            }
        }
        self.totals += Totals::of(&lines);
        true
    }

    /// Gives back what is held for a deal. Tells whether it was held.
    pub fn release(&mut self, deal: DealId) -> bool {
        let Some(lines) = self.held.remove(deal) else { return false };
        for line in lines.iter() {
            match line.change {
                Change::Take(amount) => self.change(line.item, |balance| {
                    balance.held -= Amount::from(amount);
                    balance.free += Amount::from(amount);
                }),
                Change::Put(amount) => self.change(line.item, |balance| balance.promised -= Amount::from(amount)),
                Change::Look { .. } => {}
            }
        }
        true
    }

    /// Carries lines out at once. Whether they are covered is asked before.
    pub fn apply(&mut self, lines: &[Line]) {
        for line in lines {
            self.change(line.item, |balance| balance.free += line.effect());
        }
        self.totals += Totals::of(lines);
    }

    /// The lines that are held for a deal.
    pub fn held(&self, deal: DealId) -> Option<&Lines> {
        self.held.get(deal)
    }

    /// All deals for which something is held, with their lines.
    pub fn holds(&self) -> impl Iterator<Item = (DealId, &Lines)> {
        self.held.iter()
    }

    /// What is free or held, over all items. What is held still belongs to the party.
    pub fn totals(&self) -> Totals {
        self.totals
    }

    /// An item of which less than nothing is free.
    pub fn overdrawn(&self) -> Option<(Item, Balance)> {
        if self.overdrawn == 0 {
            return None;
        }
        self.balances.iter().copied().find(|(_, balance)| balance.free < 0)
    }

    fn change(&mut self, item: Item, change: impl FnOnce(&mut Balance)) {
        let place = self.place(item).unwrap_or_else(|place| {
            self.balances.insert(place, (item, Balance::default()));
            place
        });
        let balance = &mut self.balances[place].1;
        let before = balance.free < 0;
        change(balance);
        let after = balance.free < 0;
        self.overdrawn = self.overdrawn + u32::from(after) - u32::from(before);
    }
}
