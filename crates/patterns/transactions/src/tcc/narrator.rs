//! A run in plain words: what each participant has reserved, and what becomes of calls that are late, lost or repeated.

use super::config::{Config, OnExpiry};
use super::disk::{Status, Write};
use super::message::{Answer, Msg, Timer};
use super::{CALLS_AGAIN, EMPTY_CANCELS, HANGING_TRIES, TIMEOUTS, TRIES_TIMED_OUT};
use crate::barrier::Phase;
use crate::business::DealId;
use crate::business::narrator::{ACCOUNTS, Board, Booking, Stage, Transaction, balance_cells};
use faultlab_core::actor::Input;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange, has_wrong_clock};

const TRANSACTIONS: &str = "Transactions and their reservations";

/// A transaction at one participant.
#[derive(Clone, Copy, Default, PartialEq)]
enum Branch {
    #[default]
    Untried,
    Refused,
    Reserved,
    Confirmed,
    Cancelled,
    CancelledEarly,
    LateTryRefused,
    /// It is reserved for a transaction that has ended.
    Hanging,
    /// A disk that was wiped, or has lied, has lost the reservation.
    Forgotten,
    /// It is released, although the transaction is confirmed.
    Lost,
}

impl Stage for Branch {
    fn cell(self, node: NodeId, _: usize) -> Cell {
        let (text, ink) = match self {
            Self::Untried => (text!("{node}: no try yet"), Ink::Quiet),
            Self::Refused => (text!("{node}: try refused"), Ink::Plain),
            Self::Reserved => (text!("{node}: reserved"), Ink::Pending),
            Self::Confirmed => (text!("{node}: confirmed"), Ink::Done),
            Self::Cancelled => (text!("{node}: released"), Ink::Plain),
            Self::CancelledEarly => (text!("{node}: cancelled before its try"), Ink::Plain),
            Self::LateTryRefused => (text!("{node}: late try refused"), Ink::Done),
            Self::Hanging => (text!("{node}: still reserved"), Ink::Wrong),
            Self::Forgotten => (text!("{node}: reservation lost"), Ink::Wrong),
            Self::Lost => (text!("{node}: released, not confirmed"), Ink::Wrong),
        };
        Cell::new(text, ink)
    }

    fn booking(self) -> Booking {
        match self {
            Self::Confirmed => Booking::Booked,
            Self::Lost => Booking::Lost,
            _ => Booking::NotBooked,
        }
    }
}

pub(super) struct Reservations {
    board: Board<Branch>,
    manager: NodeId,
    releases_on_expiry: bool,
    /// The cancels that came before their tries, while their participants remember them.
    early_cancels: Vec<(NodeId, DealId)>,
}

impl Reservations {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            board: Board::new(&config.business, TRANSACTIONS, |number| text!("transaction {number}")),
            manager: NodeId(config.business.parties()),
            releases_on_expiry: config.expiry.is_some() && config.on_expiry == OnExpiry::Release,
            early_cancels: Vec::new(),
        }
    }

    /// Tells what leaves no trace on a disk: timeouts, and calls that change no balance.
    fn sends(&mut self, world: &World<Msg>, to: NodeId, message: &Msg, step: &mut Step) {
        let Some((node, exchange)) = finished_exchange(world) else { return };
        let deal = match *message {
            Msg::Begin { deal, ref parts } => return self.board.begin(deal, node, parts, step),
            Msg::Tried { deal, .. } | Msg::Done { deal, .. } | Msg::Overdue { deal } => deal,
            Msg::Submit { deal } | Msg::Abort { deal } | Msg::Confirm { deal, .. } | Msg::Cancel { deal, .. } => deal,
            Msg::Begun { .. } | Msg::Try { .. } | Msg::Decided { .. } => return,
        };
        let Some(transaction) = self.board.get_mut(deal) else { return };
        let (number, before) = (transaction.number, transaction.stage(node));
        let is_scan = exchange.input == Input::Timer(Timer::Scan);
        let is_decided = transaction.outcome.is_some();
        let is_clock_wrong = has_wrong_clock(world, node);
        let sentence = match (message, before) {
            (Msg::Tried { .. }, Branch::CancelledEarly) if exchange.has_counted(HANGING_TRIES) => {
                transaction.set(node, Branch::LateTryRefused);
                text!(
                    "The try of transaction {number} reaches {node} after its cancel. {node} remembers the cancel, and reserves nothing."
                )
            }
            // After a decision, the reason may also be a cancel that is not on the disk yet.
            (Msg::Tried { reserved: false, .. }, Branch::Untried) if !is_decided => {
                transaction.set(node, Branch::Refused);
                text!("{node} refuses the try of transaction {number}, because too little is available.")
            }
            (Msg::Done { .. }, Branch::Untried) if exchange.has_counted(EMPTY_CANCELS) => {
                transaction.set(node, Branch::CancelledEarly);
                self.early_cancels.push((node, deal));
                text!("The cancel of transaction {number} reaches {node}, which has reserved nothing for it.")
            }
            (Msg::Abort { .. }, _) if exchange.has_counted(TRIES_TIMED_OUT) => {
                text!("A try of transaction {number} is not answered in time, so {node} asks the manager to cancel.")
            }
            (Msg::Submit { .. }, _) if exchange.has_counted(TRIES_TIMED_OUT) => {
                text!("A try of transaction {number} is not answered in time, but {node} asks the manager to confirm.")
            }
            (Msg::Cancel { .. }, _) if !is_decided && exchange.has_counted(TIMEOUTS) && is_clock_wrong => {
                text!(
                    "By its own clock, the manager has waited too long for a request to confirm or cancel transaction {number}."
                )
            }
            (Msg::Cancel { .. }, _) if !is_decided && exchange.has_counted(TIMEOUTS) => {
                text!("The manager has waited too long for a request to confirm or cancel transaction {number}.")
            }
            (Msg::Confirm { .. } | Msg::Cancel { .. }, _) if is_scan && exchange.has_counted(CALLS_AGAIN) => {
                text!("The manager has no answer from {to} about transaction {number}, and calls it again.")
            }
            (Msg::Overdue { .. }, _) if is_clock_wrong => {
                text!(
                    "By its own clock, {node} finds that the reservation of transaction {number} has expired. It asks the manager what to do."
                )
            }
            (Msg::Overdue { .. }, _) => {
                text!("The reservation of transaction {number} has expired, so {node} asks the manager what to do.")
            }
            _ => return,
        };
        transaction.key(step, sentence);
    }

    /// Tells of cancels whose rows a participant has deleted from its barrier, while their tries may still come.
    fn forgets(&mut self, world: &World<Msg>, node: NodeId, step: &mut Step) {
        let barrier = &world.node(node).disk().books.barrier;
        let is_forgotten =
            |(other, deal): &mut (NodeId, DealId)| *other == node && !barrier.rows(*deal).has(Phase::Back);
        for (_, deal) in self.early_cancels.extract_if(.., is_forgotten) {
            if let Some(transaction) = self.board.get_mut(deal).filter(|it| it.stage(node) == Branch::CancelledEarly) {
                let number = transaction.number;
                transaction.key(
                    step,
                    text!("{node} no longer remembers the cancel of transaction {number}, whose try has not arrived."),
                );
            }
        }
    }

    /// Tells of the reservations that a crash has taken from a participant's disk.
    fn crashes(&mut self, world: &World<Msg>, node: NodeId, step: &mut Step) {
        let ledger = &world.confirmed(node).books.ledger;
        for deal in self.board.open() {
            let Some(transaction) = self.board.get_mut(deal) else { continue };
            let mut balances = transaction.lines(node).iter().map(|line| ledger.balance(line.item));
            if transaction.stage(node) == Branch::Reserved && balances.all(|it| it.held == 0 && it.promised == 0) {
                let number = transaction.number;
                transaction.set(node, Branch::Forgotten);
                transaction.key(step, text!("{node} has lost its reservation for transaction {number} in the crash."));
            }
        }
    }

    /// Tells of the transactions and decisions that a crash has taken from the manager's log.
    fn manager_crashes(&mut self, world: &World<Msg>, step: &mut Step) {
        let log = &world.confirmed(self.manager).log;
        for deal in self.board.open() {
            let Some(transaction) = self.board.get_mut(deal) else { continue };
            let number = transaction.number;
            match log.open.get(deal) {
                _ if transaction.status.is_none() || transaction.has_ended => {}
                None if log.ended.get(deal).is_none() && transaction.find(|it| it != Branch::Confirmed).is_none() => {
                    transaction.status = Some(Cell::new("lost by the manager", Ink::Plain));
                    transaction.key(step, text!("The manager has lost its record of transaction {number}, which all participants have already confirmed."));
                }
                None if log.ended.get(deal).is_none() => {
                    transaction.status = Some(lost_cell());
                    transaction
                        .harm(step, text!("The manager has lost its record of transaction {number} in the crash."));
                }
                Some(global) if global.status == Status::Trying && transaction.outcome.is_some() => {
                    transaction.status = Some(Cell::new("decision lost", Ink::Wrong));
                    transaction
                        .harm(step, text!("The manager has lost its decision on transaction {number} in the crash."));
                }
                _ => {}
            }
        }
    }

    /// A write is on the disk, where no crash undoes it.
    fn writes(&mut self, world: &World<Msg>, node: NodeId, write: &Write, step: &mut Step) {
        let (Write::Call { deal, runs: true, .. }
        | Write::Begin { deal, .. }
        | Write::Decide { deal, .. }
        | Write::End { deal, .. }) = *write
        else {
            return;
        };
        let Some(transaction) = self.board.get_mut(deal) else { return };
        match *write {
            Write::Call { phase, .. } => carry_out(transaction, world, node, phase, self.releases_on_expiry, step),
            Write::Decide { confirm, .. } => decide(transaction, confirm, step),
            Write::End { .. } => end(transaction, step),
            _ => transaction.status = Some(Cell::new("no decision yet", Ink::Pending)),
        }
        let number = transaction.number;
        if transaction.outcome == Some(true) || transaction.find(|branch| branch == Branch::Confirmed).is_some() {
            while let Some(node) = transaction.find(|branch| branch == Branch::Cancelled) {
                transaction.set(node, Branch::Lost);
                transaction.harm(step, text!("Transaction {number} is confirmed, but {node} has released its reservation and does not carry out its part."));
            }
        }
    }
}

fn carry_out(
    transaction: &mut Transaction<Branch>,
    world: &World<Msg>,
    node: NodeId,
    phase: Phase,
    may_expire: bool,
    step: &mut Step,
) {
    let number = transaction.number;
    match (phase, transaction.stage(node)) {
        (Phase::Forward, Branch::Confirmed) if transaction.has_ended => {
            transaction.set(node, Branch::Hanging);
            transaction.repeat(step, text!("A late copy of a try reaches {node} after transaction {number} has ended. {node} reserves its part a second time."));
        }
        (Phase::Forward, _) if transaction.has_ended => {
            transaction.set(node, Branch::Hanging);
            transaction.harm(step, text!("A late try reaches {node} after transaction {number} has ended. {node} reserves anyway, and the reservation is left hanging."));
        }
        (Phase::Forward, Branch::Confirmed) => {}
        (Phase::Forward, _) => {
            transaction.set(node, Branch::Reserved);
            transaction.tell(step, text!("{node} accepts the try of transaction {number}, and reserves its part."));
        }
        (Phase::Onward, before)
            if before == Branch::Confirmed || before == Branch::Hanging && transaction.is_repeated =>
        {
            transaction.set(node, Branch::Confirmed);
            transaction.repeat(step, text!("{node} confirms transaction {number} again, and books its part twice."));
        }
        (Phase::Onward, Branch::Reserved | Branch::Hanging) => {
            transaction.set(node, Branch::Confirmed);
            transaction.tell(step, text!("{node} confirms transaction {number}, which makes its reservation final."));
        }
        (Phase::Onward, _) => {
            transaction.set(node, Branch::Confirmed);
            transaction.harm(step, text!("{node} confirms transaction {number}, although it holds no reservation."));
        }
        (Phase::Back, Branch::Reserved) if may_expire && transaction.outcome != Some(false) => {
            transaction.set(node, Branch::Cancelled);
            let sentence = match has_wrong_clock(world, node) {
                true => text!(
                    "By its own clock, {node} finds that the reservation of transaction {number} has expired. It releases it on its own."
                ),
                false => {
                    text!("The reservation of transaction {number} has expired, so {node} releases it on its own.")
                }
            };
            transaction.key(step, sentence);
        }
        (Phase::Back, Branch::Reserved | Branch::Hanging) => {
            transaction.set(node, Branch::Cancelled);
            transaction.tell(step, text!("{node} releases its reservation for transaction {number}."));
        }
        (Phase::Back, _) => {
            transaction
                .harm(step, text!("{node} cancels transaction {number}, and gives back what it has not reserved."));
        }
    }
}

fn decide(transaction: &mut Transaction<Branch>, confirms: bool, step: &mut Step) {
    let number = transaction.number;
    let (status, sentence) = match confirms {
        true => ("being confirmed", text!("The manager decides to confirm transaction {number}.")),
        false => ("being cancelled", text!("The manager decides to cancel transaction {number}.")),
    };
    transaction.status = Some(Cell::new(status, Ink::Pending));
    transaction.tell(step, sentence);
    transaction.decide(confirms, step);
}

fn end(transaction: &mut Transaction<Branch>, step: &mut Step) {
    let number = transaction.number;
    transaction.has_ended = true;
    transaction.status = Some(match transaction.outcome {
        Some(true) => Cell::new("ended as confirmed", Ink::Plain),
        _ => Cell::new("ended as cancelled", Ink::Plain),
    });
    while let Some(node) = transaction.find(|branch| branch == Branch::Reserved) {
        transaction.set(node, Branch::Hanging);
        transaction
            .harm(step, text!("The manager ends transaction {number}, although {node} still holds its reservation."));
    }
}

fn lost_cell() -> Cell {
    Cell::new("lost by the manager", Ink::Wrong)
}

/// The manager presumes that a transaction it does not know is cancelled, but cannot know whom to call.
fn abandon(transaction: &mut Transaction<Branch>, step: &mut Step) {
    let number = transaction.number;
    while let Some(node) = transaction.find(|branch| branch == Branch::Reserved) {
        transaction.set(node, Branch::Hanging);
        transaction.harm(
            step,
            text!("The client is told that transaction {number} is cancelled, but {node} still holds its reservation."),
        );
    }
}

impl Narrator<Msg> for Reservations {
    const TABLES: &[&str] = &[TRANSACTIONS, ACCOUNTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let crashed = self.board.advance(world, step);
        if let Some((_, exchange)) = finished_exchange(world) {
            exchange.sent().for_each(|(to, message)| self.sends(world, to, message, step));
        }
        for &node in world.changed() {
            world.became_confirmed(node).iter().for_each(|write| self.writes(world, node, write, step));
            if world.became_confirmed(node).iter().any(|write| matches!(write, Write::Forget { .. })) {
                self.forgets(world, node, step);
            }
        }
        for &node in crashed.iter().filter(|node| world.rollbacks(**node) > 0) {
            if node == self.manager { self.manager_crashes(world, step) } else { self.crashes(world, node, step) }
        }
        if crashed.contains(&self.manager) && !world.confirmed(self.manager).log.open.is_empty() {
            step.key("The manager crashes. The unfinished transactions in its log wait for its return.");
        }
        for event in world.history() {
            if let HistoryEvent::Return {
                ret: Some(answer @ (Answer::Confirmed(deal) | Answer::Cancelled(deal))), ..
            } = event
                && let Some(transaction) = self.board.get_mut(*deal)
            {
                transaction.answer(matches!(answer, Answer::Confirmed(_)), step);
                if matches!(answer, Answer::Cancelled(_)) && transaction.status == Some(lost_cell()) {
                    abandon(transaction, step);
                }
            }
        }
        let cells = |_: &_, _, item, balance| balance_cells(item, balance);
        self.board.show(world, |disk| disk.books.opened.then_some(&disk.books.ledger), cells, step);
    }
}
