//! The table of accounts: a few balances, and whether the money of all accounts adds up.

use super::ACCOUNTS;
use super::transaction::repeated_cell;
use crate::business::{Amount, Balance, Business, Item, Ledger, Party};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

const MAX_ROWS: usize = 4;

pub(super) struct Accounts {
    /// By participant: the money in its books at first, and now.
    money: Vec<(Amount, Amount)>,
    opening: Amount,
    total: Amount,
    /// The money that open transactions do not explain; below zero if some is missing.
    surplus: Amount,
    /// Whether a step has taken effect twice, so that balances may be wrong although their total is right.
    pub(super) has_repeats: bool,
    /// Whether some of the money in transit is probably gone.
    pub(super) is_at_risk: bool,
    ever_overdrawn: OrderedSet<Item>,
    last_overdrawn: Option<(NodeId, Item)>,
    shown: Vec<(NodeId, Item)>,
}

impl Accounts {
    pub(super) fn new(business: &Business) -> Self {
        let openings = (0..business.parties()).map(|party| business.opening(Party(party)).totals().money);
        let money: Vec<_> = openings.map(|opening| (opening, opening)).collect();
        let opening = money.iter().map(|(opening, _)| opening).sum();
        Self {
            money,
            opening,
            total: opening,
            surplus: 0,
            has_repeats: false,
            is_at_risk: false,
            ever_overdrawn: OrderedSet::new(),
            last_overdrawn: None,
            shown: Vec::new(),
        }
    }

    /// Adds up the books after some have changed, and returns whether it has found new damage.
    pub(super) fn audit<'w>(
        &mut self,
        changed: impl Iterator<Item = (NodeId, Option<&'w Ledger>)>,
        in_transit: Amount,
        step: &mut Step,
    ) -> bool {
        let mut is_overdrawn = false;
        for (node, ledger) in changed {
            let Some((opening, known)) = self.money.get_mut(node.index()) else { continue };
            // A participant with an empty disk starts from its opening balances.
            let money = ledger.map_or(*opening, |ledger| ledger.totals().money);
            self.total += money - std::mem::replace(known, money);
            if let Some((item, balance)) = ledger.and_then(Ledger::overdrawn)
                && self.ever_overdrawn.insert(item)
            {
                is_overdrawn = true;
                self.last_overdrawn = Some((node, item));
                step.harm(match item {
                    Item::Account(_) => text!("Account {item} is overdrawn by ${}.", -balance.free),
                    Item::Till => text!("The shop's account is overdrawn by ${}.", -balance.free),
                    Item::Product(_) | Item::Hour(_) => text!("{node} has sold more of {item} than it has."),
                });
            }
        }
        let surplus = self.total + in_transit - self.opening;
        let before = std::mem::replace(&mut self.surplus, surplus);
        match (before, surplus) {
            (0, ..=-1) => step.harm(text!("The money no longer adds up: ${} is missing.", -surplus)),
            (0, 1..) => step.harm(text!("The money no longer adds up: ${surplus} has appeared from nowhere.")),
            _ => {}
        }
        is_overdrawn || before != surplus
    }

    /// Shows the total, chooses the first few of the `used` items for the other rows, and hides the rest.
    pub(super) fn choose_rows(
        &mut self,
        used: impl Iterator<Item = (NodeId, Item)>,
        in_transit: Amount,
        step: &mut Step,
    ) -> Vec<(NodeId, Item)> {
        step.show(ACCOUNTS, "all accounts", self.total_cells(in_transit));
        let mut chosen = Vec::new();
        for row in self.last_overdrawn.into_iter().chain(used) {
            if chosen.len() < MAX_ROWS && !chosen.contains(&row) {
                chosen.push(row);
            }
        }
        for (_, item) in self.shown.iter().filter(|row| !chosen.contains(row)) {
            step.show(ACCOUNTS, row_name(*item), Vec::new());
        }
        self.shown.clone_from(&chosen);
        chosen
    }

    pub(super) fn hide(&self, step: &mut Step) {
        step.show(ACCOUNTS, "all accounts", Vec::new());
        for (_, item) in &self.shown {
            step.show(ACCOUNTS, row_name(*item), Vec::new());
        }
    }

    fn total_cells(&self, in_transit: Amount) -> Vec<Cell> {
        let mut cells = vec![Cell::new(dollars(self.total), Ink::Plain)];
        match in_transit {
            0 => {}
            1.. => cells.push(Cell::new(text!("${in_transit} in transit"), Ink::Pending)),
            ..0 => cells.push(Cell::new(text!("${} credited in advance", -in_transit), Ink::Pending)),
        }
        cells.push(match self.surplus {
            0 if self.has_repeats => repeated_cell(),
            0 if self.is_at_risk && in_transit > 0 => Cell::new("money may be lost", Ink::Pending),
            0 => Cell::new("adds up", Ink::Done),
            1.. => Cell::new(text!("${} too much", self.surplus), Ink::Wrong),
            ..0 => Cell::new(text!("${} missing", -self.surplus), Ink::Wrong),
        });
        cells
    }
}

fn is_money(item: Item) -> bool {
    matches!(item, Item::Account(_) | Item::Till)
}

fn dollars(amount: Amount) -> Text {
    if amount < 0 { text!("-${}", -amount) } else { text!("${amount}") }
}

pub(super) fn row_name(item: Item) -> Text {
    match item {
        Item::Account(_) => text!("account {item}"),
        Item::Till => text!("shop's account"),
        Item::Product(_) => text!("product {item}"),
        Item::Hour(_) => text!("delivery slot {item}"),
    }
}

/// What is available of an item, and what open transactions will take from it or add to it.
pub(crate) fn balance_cells(item: Item, Balance { free, held, promised }: Balance) -> Vec<Cell> {
    let amount = |amount: Amount| if is_money(item) { dollars(amount) } else { amount.to_string().into() };
    let mut cells = vec![match free {
        ..0 => Cell::new(text!("{}, overdrawn", amount(free)), Ink::Wrong),
        _ if held != 0 => Cell::new(text!("{} available", amount(free)), Ink::Plain),
        _ if is_money(item) => Cell::new(dollars(free), Ink::Plain),
        _ => Cell::new(text!("{free} left"), Ink::Plain),
    }];
    if held != 0 {
        cells.push(Cell::new(text!("{} reserved", amount(held)), Ink::Pending));
    }
    if promised != 0 {
        cells.push(Cell::new(text!("{} incoming", amount(promised)), Ink::Pending));
    }
    cells
}
