//! Which deals people want.

use super::deal::Deal;
use super::setting::Business;
use faultlab_core::actor::Protocol;
use faultlab_core::engine::Share;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::workload::Workload;
use faultlab_scenario::SettingProblem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The relative frequency of each kind of transaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DealMix {
    /// Transfers.
    #[serde(default)]
    pub transfer: u32,
    /// Orders; they need a shop.
    #[serde(default)]
    pub order: u32,
    /// Read-only transactions over accounts of several banks.
    #[serde(default)]
    pub look: u32,
}

/// What people want: `deals = { transfer = 9, look = 1 }`, and how transfers are made.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Traffic {
    /// The relative frequency of each kind of transaction. A kind that is left out never occurs.
    pub mix: DealMix,
    /// How many banks a transaction involves.
    #[schemars(range(min = 1))]
    pub spread: u32,
    /// The largest amount that each receiver of a transfer gets; the smallest is 1.
    #[schemars(range(min = 1))]
    pub most: u32,
    /// The share of transfers that are paid from the first account, a1: a hot row.
    pub hot: Share,
    /// The share of transfers between two accounts of the same bank, for which no other bank is needed.
    pub local: Share,
    /// The share of transfers with a guarantor at another bank, which only reads its balance.
    pub surety: Share,
}

impl Default for DealMix {
    fn default() -> Self {
        Self { transfer: 1, order: 0, look: 0 }
    }
}

impl Default for Traffic {
    fn default() -> Self {
        Self {
            mix: DealMix::default(),
            spread: 2,
            most: 20,
            hot: Share::NEVER,
            local: Share::NEVER,
            surety: Share::NEVER,
        }
    }
}

/// So much times so many receivers as there can be is still an amount.
const MOST: u32 = 1_000_000;

impl DealMix {
    pub fn total(self) -> u64 {
        [self.transfer, self.order, self.look].into_iter().map(u64::from).sum()
    }
}

impl Traffic {
    /// The next deal of the workload. Settings without [problems](Self::problems) give only possible deals.
    pub fn draw(&self, business: &Business, rng: &mut Stream) -> Deal {
        let kind = rng.below(self.mix.total());
        let (transfer, order) = (u64::from(self.mix.transfer), u64::from(self.mix.order));
        if kind < transfer {
            return self.transfer(business, rng);
        }
        if kind < transfer + order {
            let below = |rng: &mut Stream, most: u32| 1 + rng.below(most.into()) as u32;
            let (product, hour) = (below(rng, business.products), below(rng, business.hours));
            return Deal::Order { product, by: below(rng, business.all_accounts()), hour };
        }
        let mut accounts = banks(business, self.spread, rng).map(|bank| account(business, bank, rng));
        accounts.sort_unstable();
        Deal::Look { accounts: accounts.into() }
    }

    fn transfer(&self, business: &Business, rng: &mut Stream) -> Deal {
        let amount = 1 + rng.below(self.most.into()) as u32;
        let hot = rng.happens(self.hot);
        let local = rng.happens(self.local) && business.accounts > 1;
        let surety = rng.happens(self.surety);
        let (spread, extra) = (if local { 1 } else { self.spread }, u32::from(surety));
        let first = hot.then_some(0);
        let banks = Banks::draw(business, spread + extra, first, rng);
        let from = if hot { 1 } else { account(business, banks.0[0], rng) };
        let to = if spread == 1 {
            let others = u64::from(business.accounts) - 1;
            let place = (from - 1) / business.banks;
            let step = 1 + rng.below(others) as u32;
            vec![(place + step) % business.accounts * business.banks + banks.0[0] + 1]
        } else {
            banks.0[1..spread as usize].iter().map(|bank| account(business, *bank, rng)).collect()
        };
        let surety = banks.0.get(spread as usize).map(|bank| account(business, *bank, rng));
        Deal::Transfer { amount, from, to: to.into(), surety }
    }

    /// What cannot be in this business.
    pub fn problems(&self, business: &Business) -> Vec<SettingProblem> {
        let problem =
            |wrong: bool, message: String, help: &str| wrong.then(|| SettingProblem::workload("deals", message, help));
        let surety = u32::from(self.surety != Share::NEVER);
        let banks = self.spread + surety;
        let alone = self.mix.transfer > 0 && (self.spread == 1 || self.local != Share::NEVER) && business.accounts < 2;
        let problems = [
            problem(
                self.mix.total() == 0,
                "all shares of `mix` are zero".into(),
                "give at least one kind of deal a share, as in mix = { transfer = 9, look = 1 }",
            ),
            problem(
                self.mix.order > 0 && business.products == 0,
                "orders are wanted, but the business has no products".into(),
                "write business = { products = 5 } in [config], or leave orders out",
            ),
            problem(self.spread == 0, "`spread` is 0".into(), "write at how many banks the accounts of a deal lie"),
            problem(
                (self.mix.transfer > 0 || self.mix.look > 0) && banks > business.banks,
                format!("the transactions need {banks} banks, including guarantors, but there are {}", business.banks),
                "lower `spread`, or give the business more banks",
            ),
            problem(
                alone,
                "transfers within one bank need two accounts there".into(),
                "give the business more accounts, or transfers a `spread` of 2 and no `local`",
            ),
            problem(self.most == 0, "`most` is 0".into(), "write the most that a receiver gets"),
            problem(
                self.most > MOST,
                format!("`most` is {}, but a receiver can get at most {MOST}", self.most),
                "write a smaller one",
            ),
        ];
        problems.into_iter().flatten().collect()
    }
}

/// The workload of every pattern of this business: one deal after the other.
pub(crate) struct Deals<A> {
    pub(crate) business: Business,
    pub(crate) traffic: Traffic,
    /// What an answer says about the effect.
    pub(crate) outcome: fn(&A) -> Outcome,
}

impl<P: Protocol<Op = Deal>> Workload<P> for Deals<P::Ret> {
    fn next(&mut self, _client: usize, _number: u64, rng: &mut Stream) -> Option<Deal> {
        Some(self.traffic.draw(&self.business, rng))
    }

    fn outcome(&self, answer: &P::Ret) -> Outcome {
        (self.outcome)(answer)
    }
}

/// Banks, each once, in the order in which they were drawn.
struct Banks(Vec<u32>);

impl Banks {
    fn draw(business: &Business, count: u32, first: Option<u32>, rng: &mut Stream) -> Self {
        let mut drawn = Vec::with_capacity(count as usize);
        drawn.extend(first);
        // The same in ascending order.
        let mut taken = Vec::with_capacity(count as usize);
        taken.extend(first);
        while drawn.len() < count as usize {
            // One of those that are left, counted past those that are taken.
            let mut bank = rng.below(u64::from(business.banks) - drawn.len() as u64) as u32;
            let mut place = 0;
            while taken.get(place).is_some_and(|other| bank >= *other) {
                bank += 1;
                place += 1;
            }
            taken.insert(place, bank);
            drawn.push(bank);
        }
        Self(drawn)
    }

    fn map<T>(&self, each: impl FnMut(u32) -> T) -> Vec<T> {
        self.0.iter().copied().map(each).collect()
    }
}

fn banks(business: &Business, count: u32, rng: &mut Stream) -> Banks {
    Banks::draw(business, count, None, rng)
}

fn account(business: &Business, bank: u32, rng: &mut Stream) -> u32 {
    rng.below(business.accounts.into()) as u32 * business.banks + bank + 1
}
