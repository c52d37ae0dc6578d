//! What the narrators of all four patterns share: a table of transactions, and a table of the accounts that these use.
//!
//! A busy run has thousands of transactions, which no reader can follow and no narration can hold. So only a sample of them is told
//! step by step. Damage is always told.

mod accounts;
mod transaction;

pub(crate) use accounts::balance_cells;
pub(crate) use transaction::{Booking, Stage, Transaction};

use super::{Amount, Balance, Business, DealId, Item, Ledger, Part};
use accounts::Accounts;
use faultlab_core::actor::Protocol;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

pub(crate) const ACCOUNTS: &str = "Accounts";

/// So many transactions are all followed. After them, one in each `SAMPLE_INTERVAL` is, and one more that gets into trouble.
const FIRST_FOLLOWED: usize = 30;
const SAMPLE_INTERVAL: Span = Span::from_millis(500);
/// How often the tables are brought up to date while only transactions outside the sample change.
const REFRESH_INTERVAL: Span = Span::from_millis(100);
const MAX_TRANSACTION_ROWS: usize = 3;

/// All transactions of a run, each with the stage `S` that it has reached at each participant.
pub(crate) struct Board<S> {
    title: &'static str,
    row_name: fn(usize) -> Text,
    /// By number, which counts from 1 in the order of their beginning.
    transactions: OrderedMap<usize, Transaction<S>>,
    numbers: OrderedMap<DealId, usize>,
    /// The transaction that was handed out last, and may have changed since.
    borrowed: Option<usize>,
    open: OrderedSet<usize>,
    damaged: OrderedSet<usize>,
    followed: Vec<usize>,
    last_troubled: Option<usize>,
    last_damaged: Option<usize>,
    shown: Vec<usize>,
    in_transit: Amount,
    accounts: Accounts,
    down: OrderedSet<NodeId>,
    /// How often each node had lost confirmed writes at its last crash.
    rollbacks: OrderedMap<NodeId, u32>,
    now: Time,
    next_sample: Time,
    next_trouble: Time,
    next_refresh: Time,
    /// A crash may bring all work to a halt, so the last steps after it are all shown.
    exact_until: Time,
}

impl<S: Stage> Board<S> {
    pub(crate) fn new(business: &Business, title: &'static str, row_name: fn(usize) -> Text) -> Self {
        Self {
            title,
            row_name,
            transactions: OrderedMap::new(),
            numbers: OrderedMap::new(),
            borrowed: None,
            open: OrderedSet::new(),
            damaged: OrderedSet::new(),
            followed: Vec::new(),
            last_troubled: None,
            last_damaged: None,
            shown: Vec::new(),
            in_transit: 0,
            accounts: Accounts::new(business),
            down: OrderedSet::new(),
            rollbacks: OrderedMap::new(),
            now: Time::ZERO,
            next_sample: Time::ZERO,
            next_trouble: Time::ZERO,
            next_refresh: Time::ZERO,
            exact_until: Time::ZERO,
        }
    }

    /// Begins a step of the run, and returns the nodes that have crashed in it.
    pub(crate) fn advance<P: Protocol>(&mut self, world: &World<P>, step: &mut Step) -> Vec<NodeId> {
        self.now = world.now();
        let mut crashed = Vec::new();
        for &node in world.changed() {
            if world.is_up(node) {
                self.down.remove(&node);
            } else if self.down.insert(node) {
                crashed.push(node);
                self.exact_until = self.now + REFRESH_INTERVAL;
                if self.rollbacks.insert(node, world.rollbacks(node)).unwrap_or(0) < world.rollbacks(node) {
                    step.key(text!("In the crash, {node} loses writes that its disk had already confirmed."));
                    let taken = self.transactions.values_mut().filter(|it| it.stage(node).has_taken_effect());
                    taken.for_each(|transaction| transaction.rolled_back = Some(node));
                }
            }
        }
        crashed
    }

    /// Adds a transaction, unless this is a repeated request for it.
    pub(crate) fn begin(&mut self, deal: DealId, client: NodeId, parts: &[Part], step: &mut Step) {
        if self.numbers.contains_key(&deal) {
            return;
        }
        let number = self.transactions.len() + 1;
        let mut transaction = Transaction::new(deal, number, client, parts);
        if number <= FIRST_FOLLOWED || self.now >= self.next_sample {
            self.next_sample = self.now + SAMPLE_INTERVAL;
            self.next_refresh = self.now;
            self.followed.push(number);
            transaction.follow(step);
        }
        self.numbers.insert(deal, number);
        self.transactions.insert(number, transaction);
    }

    /// Lets a new transaction use the identifier of an old one.
    pub(crate) fn reuse(&mut self, deal: DealId) {
        if let Some(number) = self.numbers.remove(&deal) {
            self.open.remove(&number);
        }
    }

    pub(crate) fn get(&self, deal: DealId) -> Option<&Transaction<S>> {
        self.transactions.get(self.numbers.get(&deal)?)
    }

    pub(crate) fn get_mut(&mut self, deal: DealId) -> Option<&mut Transaction<S>> {
        self.note_changes();
        let number = *self.numbers.get(&deal)?;
        self.borrowed = Some(number);
        let transaction = self.transactions.get_mut(&number)?;
        self.in_transit -= transaction.in_transit();
        transaction.may_interrupt = self.now >= self.next_trouble;
        Some(transaction)
    }

    /// The transactions that still wait for something.
    pub(crate) fn open(&mut self) -> Vec<DealId> {
        self.note_changes();
        self.open.iter().filter_map(|number| Some(self.transactions.get(number)?.deal)).collect()
    }

    /// Brings the sums and lists up to date with the transaction that was handed out last.
    fn note_changes(&mut self) {
        let Some(number) = self.borrowed.take() else { return };
        let Some(transaction) = self.transactions.get_mut(&number) else { return };
        self.in_transit += transaction.in_transit();
        match transaction.is_open() {
            true => self.open.insert(number),
            false => self.open.remove(&number),
        };
        if std::mem::take(&mut transaction.has_new_trouble) {
            self.last_troubled = Some(number);
            self.next_trouble = self.now + SAMPLE_INTERVAL;
        }
        self.accounts.has_repeats |= transaction.is_repeated;
        if transaction.is_damaged && self.damaged.insert(number) {
            self.last_damaged = Some(number);
        }
        if transaction.is_told() {
            self.next_refresh = self.now;
        }
    }

    /// Ends a step of the run, and returns whether it has refreshed the tables. `ledger` gives a participant's durable books, if it has
    /// opened them, and `item_cells` the row of an account.
    pub(crate) fn show<'w, P: Protocol>(
        &mut self,
        world: &'w World<P>,
        ledger: impl Fn(&'w P::Disk) -> Option<&'w Ledger>,
        item_cells: impl Fn(&Self, NodeId, Item, Balance) -> Vec<Cell>,
        step: &mut Step,
    ) -> bool {
        self.note_changes();
        let ledger = |node| ledger(world.confirmed(node));
        let changed = world.changed().iter().map(|&node| (node, ledger(node)));
        let is_harmed = self.accounts.audit(changed, self.in_transit, step);
        let is_sampling = self.transactions.len() > FIRST_FOLLOWED;
        if is_sampling && !is_harmed && (self.exact_until..self.next_refresh).contains(&self.now) {
            return false;
        }
        self.next_refresh = self.now + REFRESH_INTERVAL;
        self.show_transactions(step);
        let shown = self.shown.iter().filter_map(|number| self.transactions.get(number));
        self.accounts.is_at_risk = shown.clone().any(|transaction| transaction.find(S::may_be_lost).is_some());
        let used = shown.flat_map(Transaction::items);
        for (node, item) in self.accounts.choose_rows(used, self.in_transit, step) {
            let balance = ledger(node).map(|ledger| ledger.balance(item));
            let cells = balance.map_or_else(Vec::new, |balance| item_cells(self, node, item, balance));
            step.show(ACCOUNTS, accounts::row_name(item), cells);
        }
        true
    }

    /// Empties the tables, since they would be wrong from now on.
    pub(crate) fn end(&mut self, step: &mut Step) {
        step.show(self.title, "in all", vec![Cell::new("not followed any further", Ink::Pending)]);
        for number in &self.shown {
            step.show(self.title, (self.row_name)(*number), Vec::new());
        }
        self.accounts.hide(step);
    }

    fn show_transactions(&mut self, step: &mut Step) {
        let mut summary = vec![Cell::new(text!("{} in progress", self.open.len()), Ink::Plain)];
        if !self.damaged.is_empty() {
            summary.push(Cell::new(text!("{} went wrong", self.damaged.len()), Ink::Wrong));
        }
        step.show(self.title, "in all", summary);

        // The oldest open transaction is the one that is stuck, if any is.
        let important = [self.last_damaged, self.last_troubled, self.open.first().copied()];
        let before = std::mem::take(&mut self.shown);
        for number in important.into_iter().flatten().chain(self.followed.iter().rev().copied()) {
            if self.shown.len() == MAX_TRANSACTION_ROWS {
                break;
            }
            if !self.shown.contains(&number) {
                self.shown.push(number);
            }
        }
        for number in before.into_iter().filter(|number| !self.shown.contains(number)) {
            step.show(self.title, (self.row_name)(number), Vec::new());
        }
        for transaction in self.shown.iter().filter_map(|number| self.transactions.get(number)) {
            step.show(self.title, (self.row_name)(transaction.number), transaction.cells());
        }
    }
}
