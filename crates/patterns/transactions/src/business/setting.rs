//! How large the business is.

use super::deal::{Amount, Item, Party};
use super::ledger::{Ledger, Totals};
use faultlab_scenario::SettingProblem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The business: `business = { banks = 3, accounts = 10, balance = 1000 }` in `[config]`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Business {
    /// How many banks there are.
    #[schemars(range(min = 1, max = 100))]
    pub banks: u32,
    /// How many accounts each bank keeps.
    #[schemars(range(min = 1, max = 10_000))]
    pub accounts: u32,
    /// The initial balance of each account.
    pub balance: u32,
    /// How many products the warehouse has; 0 for a business without warehouse and courier.
    #[schemars(range(max = 1_000))]
    pub products: u32,
    /// The initial stock of each product.
    pub stock: u32,
    /// The price of one item.
    pub price: u32,
    /// How many delivery hours the courier offers.
    #[schemars(range(min = 1, max = 1_000))]
    pub hours: u32,
    /// How many deliveries each hour can take.
    pub places: u32,
}

impl Default for Business {
    fn default() -> Self {
        Self { banks: 3, accounts: 10, balance: 1_000, products: 0, stock: 100, price: 25, hours: 8, places: 100 }
    }
}

impl Business {
    /// How many parties there are: the banks, and warehouse and courier if there are products.
    pub fn parties(&self) -> u32 {
        self.banks + if self.products > 0 { 2 } else { 0 }
    }

    pub fn all_accounts(&self) -> u32 {
        self.banks * self.accounts
    }

    /// The bank that keeps an account: a1 at the first, a2 at the second, and so on in turn.
    pub fn bank_of(&self, account: u32) -> Party {
        Party((account - 1) % self.banks)
    }

    pub fn warehouse(&self) -> Party {
        Party(self.banks)
    }

    pub fn courier(&self) -> Party {
        Party(self.banks + 1)
    }

    /// A party's name for traces and files: `bank1`, `warehouse`, `courier`.
    pub fn name(&self, party: Party) -> String {
        match party.0.checked_sub(self.banks) {
            None => format!("bank{}", party.0 + 1),
            Some(0) => "warehouse".into(),
            Some(_) => "courier".into(),
        }
    }

    /// A party's books at first.
    pub fn opening(&self, party: Party) -> Ledger {
        let (places, stock) = (Amount::from(self.places), Amount::from(self.stock));
        match party.0.checked_sub(self.banks) {
            None => {
                let account = |nth| (Item::Account(nth * self.banks + party.0 + 1), Amount::from(self.balance));
                Ledger::opening((0..self.accounts).map(account))
            }
            Some(0) => {
                let product = |number| (Item::Product(number), stock);
                Ledger::opening((1..=self.products).map(product).chain([(Item::Till, 0)]))
            }
            Some(_) => Ledger::opening((1..=self.hours).map(|number| (Item::Hour(number), places))),
        }
    }

    /// What lies in all books together at first.
    pub fn total(&self) -> Totals {
        let mut sum = Totals::default();
        (0..self.parties()).for_each(|party| sum += self.opening(Party(party)).totals());
        sum
    }

    /// What cannot be.
    pub fn problems(&self) -> Vec<SettingProblem> {
        let within = |name, value: u32, min: u32, max: u32| {
            let message = format!("`{name}` in `business` is {value}, but must be between {min} and {max}");
            let help = format!("choose a number from {min} to {max}");
            (!(min..=max).contains(&value)).then(|| SettingProblem::config("business", message, help))
        };
        let most = 1_000_000;
        let problems = [
            within("banks", self.banks, 1, 100),
            within("accounts", self.accounts, 1, 10_000),
            within("balance", self.balance, 0, most),
            within("products", self.products, 0, 1_000),
            within("stock", self.stock, 0, most),
            within("price", self.price, 1, most),
            within("hours", self.hours, 1, 1_000),
            within("places", self.places, 0, most),
        ];
        problems.into_iter().flatten().collect()
    }
}
