//! A run in plain words: how each participant has voted, what the coordinator has decided, and which accounts stay locked meanwhile.

mod branch;
mod participant;

use super::config::Config;
use super::coordinator::{Coordinator, Stage};
use super::disk::Write;
use super::message::{Answer, Msg};
use super::participant::Participant;
use super::txn::{Decision, Serial, Txn};
use crate::business::narrator::{ACCOUNTS, Board, Transaction, balance_cells};
use crate::business::{Balance, Item, Part, Party};
use branch::Branch;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};
use std::collections::VecDeque;

const TRANSACTIONS: &str = "Transactions and their votes";

pub(super) struct Votes {
    config: Config,
    board: Board<Branch>,
    /// The request of each client for which a transaction was begun last.
    serials: OrderedMap<NodeId, Serial>,
    /// Participants that hold or await locks for a transaction that is over.
    late_work: OrderedSet<(NodeId, Txn)>,
    /// The transactions that their only participant has written and not synced, the oldest first.
    unsynced: OrderedMap<NodeId, VecDeque<Txn>>,
    has_ended: bool,
}

impl Votes {
    pub(super) fn new(config: &Config) -> Self {
        let board = Board::new(&config.business, TRANSACTIONS, |number| text!("transaction {number}"));
        Self {
            config: config.clone(),
            board,
            serials: OrderedMap::new(),
            late_work: OrderedSet::new(),
            unsynced: OrderedMap::new(),
            has_ended: false,
        }
    }

    fn coordinator_of(&self, txn: Txn) -> NodeId {
        NodeId(self.config.business.parties() + txn.coordinator())
    }

    /// Says why, if a coordinator that has lost its disk begins a transaction under an id about which a participant is still in doubt.
    fn clash_of_ids(&self, world: &World<Msg>) -> Option<Text> {
        let (node, exchange) = finished_exchange(world)?;
        let coordinator = world.actor::<Coordinator>(node).filter(|_| world.rollbacks(node) > 0)?;
        if !matches!(exchange.input, Input::Message { message: Msg::Begin { .. }, .. }) {
            return None;
        }
        let begun = coordinator.touched().iter().filter(|txn| coordinator.active.contains(**txn));
        begun.filter_map(|txn| self.board.get(txn.deal())).find_map(|earlier| {
            let (number, participant) = (earlier.number, earlier.find(Branch::is_in_doubt)?);
            Some(text!(
                "{node} gives a new transaction the id of transaction {number}, about which {participant} is still in doubt. Messages no longer tell the two apart, so the tables end here."
            ))
        })
    }

    fn coordinator_acts(&mut self, node: NodeId, coordinator: &Coordinator, exchange: &Exchange<Msg>, step: &mut Step) {
        if let Input::Message { from, message: Msg::LocalEnd { txn, refused, .. } } = &exchange.input
            && let Some(transaction) = self.board.get_mut(txn.deal())
        {
            return end_alone(transaction, *from, refused.is_none(), step);
        }
        let is_abort = exchange.sent().any(|(_, message)| {
            matches!(
                message,
                Msg::Decide { decision: Decision::Abort, .. } | Msg::End { answer: Answer::Aborted(_), .. }
            )
        });
        for &txn in coordinator.touched() {
            let active = coordinator.active.get(txn);
            if let (Some(active), &Input::Message { from: client, message: Msg::Begin { serial, .. } }) =
                (active, &exchange.input)
            {
                let parts = active.parts.iter().map(|it| Part { party: Party(it.node.0), lines: it.lines.clone() });
                // A coordinator that has lost its disk counts from the beginning again.
                self.board.reuse(txn.deal());
                self.board.begin(txn.deal(), client, &parts.collect::<Vec<_>>(), step);
                if self.serials.insert(client, serial) == Some(serial)
                    && let Some(transaction) = self.board.get_mut(txn.deal())
                {
                    let number = transaction.number;
                    transaction.tell(
                        step,
                        text!("This is a retry of its last request, which {node} begins anew as transaction {number}."),
                    );
                }
            }
            let Some(transaction) = self.board.get_mut(txn.deal()) else { continue };
            // After a restart, a decision comes from the log.
            let is_logged = exchange.input == Input::Start || transaction.status == Some(commit_cell(node));
            match active.map(|active| active.stage) {
                Some(Stage::Local) => {
                    if let Some(only) = transaction.find(|branch| branch == Branch::Unreached) {
                        transaction.set(only, Branch::Alone);
                    }
                }
                None if is_abort => abort(transaction, node, matches!(exchange.input, Input::Timer(_)), step),
                Some(Stage::Committing) if !is_logged => transaction.status = Some(unlogged_cell(node)),
                None | Some(Stage::Committing) => transaction.status = Some(commit_cell(node)),
                Some(_) => transaction.status = Some(Cell::new(text!("{node}: no decision yet"), Ink::Pending)),
            }
        }
    }

    fn coordinator_crashes(&mut self, world: &World<Msg>, node: NodeId, step: &mut Step) {
        for deal in self.board.open() {
            let is_own = self.coordinator_of(Txn(deal.0)) == node;
            let Some(transaction) = self.board.get_mut(deal) else { continue };
            let status = Some(crashed_cell(node));
            if is_own && transaction.outcome.is_none() && transaction.status != status {
                transaction.status = status;
                let number = transaction.number;
                transaction.key(step, text!("{node} crashes before it has logged a decision on transaction {number}."));
            } else if is_own
                && transaction.outcome == Some(true)
                && (transaction.status == Some(unlogged_cell(node))
                    || world.rollbacks(node) > 0 && transaction.find(Branch::is_in_doubt).is_some())
            {
                transaction.status = Some(Cell::new(text!("{node}: commit, which it may have lost"), Ink::Plain));
            }
        }
    }

    /// A record of the log is on the disk, where no crash undoes it.
    fn logs(&mut self, node: NodeId, write: &Write, step: &mut Step) {
        if let Write::Local { .. } = write
            && let Some(txn) = self.unsynced.get_mut(&node).and_then(VecDeque::pop_front)
            && let Some(transaction) = self.board.get_mut(txn.deal())
        {
            return end_alone(transaction, node, true, step);
        }
        let (Write::Decided { txn, .. } | Write::Committed(txn)) = *write else { return };
        let coordinator = self.coordinator_of(txn);
        let Some(transaction) = self.board.get_mut(txn.deal()) else { return };
        if node == coordinator {
            transaction.outcome = Some(true);
            transaction.status = Some(commit_cell(node));
            let number = transaction.number;
            transaction.tell(step, text!("{node} decides to commit transaction {number}, and logs the decision."));
        } else {
            transaction.set(node, Branch::Committed);
        }
        branch::check_atomicity(transaction, coordinator, step);
    }
}

fn end_alone(transaction: &mut Transaction<Branch>, node: NodeId, is_committed: bool, step: &mut Step) {
    let number = transaction.number;
    if transaction.stage(node) != Branch::Alone {
        return;
    }
    transaction.set(node, if is_committed { Branch::Committed } else { Branch::Aborted });
    transaction.tell(
        step,
        match is_committed {
            true => {
                text!("{node} is the only participant of transaction {number}, and has committed it without a vote.")
            }
            false => {
                text!("{node} is the only participant of transaction {number}, and has aborted it without a vote.")
            }
        },
    );
}

fn commit_cell(coordinator: NodeId) -> Cell {
    Cell::new(text!("{coordinator}: commit"), Ink::Done)
}

fn unlogged_cell(coordinator: NodeId) -> Cell {
    Cell::new(text!("{coordinator}: decision not on disk yet"), Ink::Pending)
}

fn crashed_cell(coordinator: NodeId) -> Cell {
    Cell::new(text!("{coordinator}: crashed, no decision"), Ink::Plain)
}

fn abort_cell(coordinator: NodeId) -> Cell {
    Cell::new(text!("{coordinator}: abort"), Ink::Plain)
}

fn abort(transaction: &mut Transaction<Branch>, node: NodeId, is_timeout: bool, step: &mut Step) {
    let number = transaction.number;
    transaction.outcome = Some(false);
    transaction.status = Some(abort_cell(node));
    match transaction.find(|branch| matches!(branch, Branch::Waiting | Branch::Ignored)) {
        _ if !is_timeout => transaction.tell(step, text!("{node} aborts transaction {number}.")),
        Some(participant) if transaction.stage(participant) == Branch::Ignored => transaction.key(
            step,
            text!("{participant} takes the id of transaction {number} for an old one and does not answer, so {node} times out and aborts it."),
        ),
        Some(participant) => transaction.key(
            step,
            text!("Transaction {number} still waits for a lock at {participant}, so {node} times out and aborts it."),
        ),
        None => transaction
            .key(step, text!("Not all participants answer in time, so {node} aborts transaction {number}.")),
    }
}

/// The balance of an account, who locks it, and who waits for it.
fn account_cells(board: &Board<Branch>, world: &World<Msg>, node: NodeId, item: Item, balance: Balance) -> Vec<Cell> {
    // An abort is not synced, so the confirmed books may still have a reservation that is released.
    let books = world.node(node).disk().books.as_ref();
    let is_overdrawn = balance.free < 0 && books.is_some_and(|books| books.balance(item).free < 0);
    // A lock protects the amount, which stays in the account until the commit.
    let free = if is_overdrawn { balance.free } else { balance.free + balance.held };
    let mut cells = balance_cells(item, Balance { free, ..Balance::default() });
    let Some(participant) = world.actor::<Participant>(node).filter(|_| world.is_up(node)) else { return cells };
    let claimant = |(other, txn): (Item, Txn)| board.get(txn.deal()).filter(|_| other == item);
    if let Some(holder) = participant.locks().held().find_map(claimant) {
        let is_stuck = matches!(holder.stage(node), Branch::Blocked | Branch::LeftLocks);
        let ink = if is_stuck { Ink::Wrong } else { Ink::Pending };
        cells.push(Cell::new(text!("locked by transaction {}", holder.number), ink));
    }
    match participant.locks().waiting().filter_map(claimant).collect::<Vec<_>>()[..] {
        [] => {}
        [waiter] => cells.push(Cell::new(text!("transaction {} waits", waiter.number), Ink::Pending)),
        ref waiters => cells.push(Cell::new(text!("{} transactions wait", waiters.len()), Ink::Pending)),
    }
    cells
}

impl Narrator<Msg> for Votes {
    const TABLES: &[&str] = &[TRANSACTIONS, ACCOUNTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if self.has_ended {
            return;
        }
        if let Some(sentence) = self.clash_of_ids(world) {
            self.has_ended = true;
            step.key(sentence);
            return self.board.end(step);
        }
        let crashed = self.board.advance(world, step);
        if let Some((node, exchange)) = finished_exchange(world) {
            match world.actor::<Coordinator>(node) {
                Some(coordinator) => self.coordinator_acts(node, coordinator, exchange, step),
                None => self.participant_acts(world, node, exchange, step),
            }
        }
        for &node in world.changed() {
            world.became_confirmed(node).iter().for_each(|write| self.logs(node, write, step));
        }
        for node in crashed {
            match world.actor::<Coordinator>(node) {
                Some(_) => self.coordinator_crashes(world, node, step),
                None => self.participant_crashes(world, node, step),
            }
        }
        for event in world.history() {
            let HistoryEvent::Return { ret: Some(Answer::Committed { txn, .. }), .. } = event else { continue };
            let coordinator = self.coordinator_of(*txn);
            // A commit that a client has heard of is binding, whether or not a log has it.
            if let Some(transaction) = self.board.get_mut(txn.deal()).filter(|it| it.status.is_some()) {
                transaction.outcome = Some(true);
                branch::check_atomicity(transaction, coordinator, step);
            }
        }
        let cells = |board: &_, node, item, balance| account_cells(board, world, node, item, balance);
        self.board.show(world, |disk| disk.books.as_ref(), cells, step);
    }
}
