//! What clients asked for and were told, compared with the books.
//!
//! The other judges follow the transactions of a pattern. This one follows its clients. It works out by itself what each deal must
//! change, and shares no code with the books that it reads. So it notices mistakes on which protocol and books agree: a deal that is
//! carried out twice as a whole, a refused deal that takes effect later, an amount on the wrong account.
//!
//! A monitor lets it [follow](Receipts::follow) the clients, and reports when a deal is decided for good ([`Receipts::took_effect`]) and
//! when a party has entered its part in the books ([`Receipts::entered`]).

use super::audit::{MONEY, ORDERS};
use super::deal::{Amount, Deal, DealId, Item, Party};
use super::ledger::Ledger;
use super::setting::Business;
use faultlab_check::{Findings, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::table::Table;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

/// No deal takes effect twice.
pub const TWICE: Property = Property::always(
    "each-deal-takes-effect-once",
    "A deal that a client has asked for once takes effect at most once",
    "Clients repeat requests that are not answered. A transfer that is carried out twice keeps the sum of all accounts and is wrong.",
);

/// Which operation a client has begun last, and under which number.
type Latest<P> = fn(&World<P>, NodeId) -> Option<(OpId, DealId)>;

/// What became of a deal.
#[derive(Clone, Debug, Hash)]
struct Receipt {
    deal: Deal,
    /// Whether its client was told that it is done; `None` without an answer, or if the answer leaves the outcome open.
    told: Option<bool>,
    done: bool,
}

/// A client that reads accounts, and what they held at each moment since it asked.
#[derive(Clone, Debug, Hash)]
struct Look {
    op: OpId,
    accounts: Vec<Item>,
    moments: Vec<Vec<Amount>>,
}

/// Follows the deals of all clients.
#[derive(Clone, Debug, Hash)]
pub struct Receipts {
    business: Business,
    /// The pattern's claims that what clients are told is true, and that what they were promised takes effect.
    told: &'static Property,
    promised: &'static Property,
    /// Operations to which no client has given a number.
    wanted: OrderedMap<OpId, Deal>,
    /// Those that have one and wait for their answer.
    open: OrderedMap<OpId, DealId>,
    deals: Table<DealId, Receipt>,
    /// What was added to each item in the books.
    shown: OrderedMap<Item, Amount>,
    /// Items that were changed since the books were last compared.
    touched: Vec<Item>,
    /// What each account holds with all that is decided, for those who look.
    decided: OrderedMap<Item, Amount>,
    looks: Vec<Look>,
}

/// What a deal must change, in the words of its client.
fn changes(deal: &Deal, price: u32, mut change: impl FnMut(Item, Amount)) {
    match deal {
        Deal::Transfer { amount, from, to, .. } => {
            let each = Amount::from(*amount);
            change(Item::Account(*from), -each * to.len() as Amount);
            to.iter().for_each(|account| change(Item::Account(*account), each));
        }
        Deal::Order { product, by, hour } => {
            change(Item::Account(*by), -Amount::from(price));
            change(Item::Till, price.into());
            change(Item::Product(*product), -1);
            change(Item::Hour(*hour), -1);
        }
        Deal::Look { .. } => {}
    }
}

impl Receipts {
    /// Nothing was asked for yet. A refused deal that takes effect breaks the claim `told`, and one that was reported as done and never
    /// takes effect breaks `promised`.
    pub fn new(business: &Business, told: &'static Property, promised: &'static Property) -> Self {
        Self {
            business: business.clone(),
            told,
            promised,
            wanted: OrderedMap::new(),
            open: OrderedMap::new(),
            deals: Table::default(),
            shown: OrderedMap::new(),
            touched: Vec::new(),
            decided: OrderedMap::new(),
            looks: Vec::new(),
        }
    }

    /// Looks at what clients did in the last step. `latest` tells which operation a client has begun last, and under which number;
    /// `outcome` what an answer means. Nodes from `first` on are clients.
    pub fn follow<P: Protocol<Op = Deal>>(
        &mut self,
        world: &World<P>,
        first: u32,
        latest: Latest<P>,
        outcome: fn(&P::Ret) -> Outcome,
        findings: &mut Findings,
    ) {
        for event in world.history() {
            if let HistoryEvent::Invoke { id, op, .. } = event {
                self.asked(*id, op);
            }
        }
        for client in world.changed().iter().filter(|node| node.0 >= first) {
            if let Some((op, number)) = latest(world, *client) {
                self.begins(op, number);
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { id, ret, .. } = event {
                let told = match ret.as_ref().map(outcome) {
                    Some(Outcome::Ok) => Some(true),
                    Some(Outcome::Failed) => Some(false),
                    _ => None,
                };
                self.hear(*id, told, findings);
            }
        }
    }

    /// A client was asked for a deal.
    pub fn asked(&mut self, op: OpId, deal: &Deal) {
        if let Deal::Look { accounts } = deal {
            let accounts: Vec<Item> = accounts.iter().map(|account| Item::Account(*account)).collect();
            let moments = vec![self.moment(&accounts)];
            return self.looks.push(Look { op, accounts, moments });
        }
        self.wanted.insert(op, deal.clone());
    }

    /// A client carries out an operation under this number.
    pub fn begins(&mut self, op: OpId, number: DealId) {
        if let Some(deal) = self.wanted.remove(&op) {
            self.open.insert(op, number);
            self.deals.insert(number, Receipt { deal, told: None, done: false });
        } else if self.looks.iter().any(|look| look.op == op) {
            // A client that crashes before its start is durable has sent nothing, and uses its numbers again.
            self.deals.remove(number);
        }
    }

    /// A deal is decided for good, and will be entered in all books.
    pub fn took_effect(&mut self, number: DealId, findings: &mut Findings) {
        let Some(receipt) = self.deals.get_mut(number) else { return };
        if std::mem::replace(&mut receipt.done, true) {
            findings.violated(&TWICE, text!("{:?} takes effect a second time", receipt.deal));
        } else if receipt.told == Some(false) {
            let text = text!("{:?} takes effect, but its client was told that it does not", receipt.deal);
            findings.violated(self.told, text);
        }
        let decided = &mut self.decided;
        changes(&receipt.deal, self.business.price, |item, amount| *decided.entry(item).or_default() += amount);
        for place in 0..self.looks.len() {
            let moment = self.moment(&self.looks[place].accounts);
            let moments = &mut self.looks[place].moments;
            if moments.last() != Some(&moment) {
                moments.push(moment);
            }
        }
    }

    /// The only party of a deal has lost it. That is no harm yet, unless its client was told of it.
    pub(crate) fn take_back(&mut self, party: Party, number: DealId) {
        let Some(receipt) = self.deals.get_mut(number).filter(|receipt| receipt.told.is_none()) else { return };
        receipt.done = false;
        let decided = &mut self.decided;
        changes(&receipt.deal, self.business.price, |item, amount| *decided.entry(item).or_default() -= amount);
        self.entered(party, number, true);
    }

    /// A client was answered: that its deal is done, that it is not, or neither.
    pub fn hear(&mut self, op: OpId, told: Option<bool>, findings: &mut Findings) {
        self.wanted.remove(&op);
        self.looks.retain(|look| look.op != op);
        let receipt = self.open.remove(&op).and_then(|number| self.deals.get_mut(number));
        let Some(receipt) = receipt else { return };
        receipt.told = told;
        if told == Some(false) && receipt.done {
            let text = text!("the client was told that {:?} does not take effect, but it did", receipt.deal);
            findings.violated(self.told, text);
        }
    }

    /// What is wrong with what a client `saw` of the accounts that it read: they must have held this at one moment since it asked.
    pub fn saw(&self, op: OpId, saw: Option<&[Amount]>) -> Option<Text> {
        let look = self.looks.iter().find(|look| look.op == op)?;
        let Some(saw) = saw else { return Some(text!("a client read {:?} and saw nothing", look.accounts)) };
        (!look.moments.iter().any(|moment| moment == saw))
            .then(|| text!("a client read {saw:?} from {:?}, which held that at no moment", look.accounts))
    }

    fn moment(&self, accounts: &[Item]) -> Vec<Amount> {
        let now = |item: &Item| self.opening(*item) + self.decided.get(item).copied().unwrap_or_default();
        accounts.iter().map(now).collect()
    }

    /// A party has entered its part of a deal in its books, or has taken it out again.
    pub fn entered(&mut self, party: Party, number: DealId, back: bool) {
        let Some(receipt) = self.deals.get(number) else { return };
        let (business, shown, touched) = (&self.business, &mut self.shown, &mut self.touched);
        changes(&receipt.deal, business.price, |item, amount| {
            if keeper(business, item) == party {
                *shown.entry(item).or_default() += if back { -amount } else { amount };
                touched.push(item);
            }
        });
    }

    /// Compares the items that were changed with the books of their party.
    pub fn compare(&mut self, name: &str, ledger: &Ledger, findings: &mut Findings) {
        for item in std::mem::take(&mut self.touched) {
            let balance = ledger.balance(item);
            self.check(name, item, balance.free + balance.held, findings);
        }
    }

    fn check(&self, name: &str, item: Item, shown: Amount, findings: &mut Findings) {
        let right = self.opening(item) + self.shown.get(&item).copied().unwrap_or_default();
        if shown != right {
            let claim = if matches!(item, Item::Account(_)) { MONEY } else { ORDERS };
            findings.broken(claim, text!("{name} shows {shown} for {item}, but its deals leave {right}"));
        }
    }

    /// The run is over: all books of a party must show its deals, and hold what they hold for a deal that is there.
    pub fn close(&self, name: &str, ledger: &Ledger, findings: &mut Findings) {
        for (item, balance) in ledger.balances() {
            self.check(name, *item, balance.free + balance.held, findings);
            let lines = ledger.holds().flat_map(|(_, lines)| lines.iter()).filter(|line| line.item == *item);
            let (mut held, mut promised) = (0, 0);
            lines.for_each(|line| {
                held -= line.effect().min(0);
                promised += line.effect().max(0);
            });
            if (held, promised) != (balance.held, balance.promised) {
                let claim = if matches!(item, Item::Account(_)) { MONEY } else { ORDERS };
                let text =
                    text!("{name} shows {balance:?} for {item}, but open deals hold {held} and promise {promised}");
                findings.broken(claim, text);
            }
        }
    }

    /// The run is over: what was promised to clients is decided.
    pub fn end(&self, findings: &mut Findings) {
        let mut receipts = self.deals.iter().map(|(_, receipt)| receipt);
        if let Some(receipt) = receipts.find(|receipt| receipt.told == Some(true) && !receipt.done) {
            let text = text!("the client was told that {:?} is done, but it never took effect", receipt.deal);
            findings.violated(self.promised, text);
        }
        if !self.deals.iter().any(|(_, receipt)| receipt.done) {
            findings.untested(TWICE.name, "no deal took effect");
        }
    }

    /// What an item shows at first.
    fn opening(&self, item: Item) -> Amount {
        match item {
            Item::Till => 0,
            Item::Account(_) => self.business.balance.into(),
            Item::Product(_) => self.business.stock.into(),
            Item::Hour(_) => self.business.places.into(),
        }
    }
}

/// Who keeps the books of an item.
fn keeper(business: &Business, item: Item) -> Party {
    Party(match item {
        Item::Account(number) => (number - 1) % business.banks,
        Item::Till | Item::Product(_) => business.banks,
        Item::Hour(_) => business.banks + 1,
    })
}
