//! A run in plain words: where the event of each transfer is, and which events are lost or applied twice.

mod leg;
mod loss;

use super::DUPLICATES_IGNORED;
use super::bank::origin;
use super::config::{Config, Publishing};
use super::disk::Write;
use super::message::{Answer, EventId, Msg, Timer};
use crate::business::narrator::{ACCOUNTS, Board, Booking, Stage, Transaction, balance_cells};
use crate::business::{DealId, Lines, Part, Party};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};
use leg::Leg;
use std::collections::VecDeque;

const TRANSFERS: &str = "Transfers and their events";
const STORED: &str = "Events that wait on a disk";
const MAX_OUTBOX_CELLS: usize = 4;

pub(super) struct Transfers {
    board: Board<Leg>,
    broker: NodeId,
    publishing: Publishing,
    publish_delay: Span,
    /// Events of which no disk had a copy, and since when.
    at_risk: VecDeque<(EventId, Time)>,
    /// When the messages and their late copies will have arrived that were under way at the end of the last fault.
    arrivals_end: Time,
}

/// The payer's bank has the first part of a transfer.
fn payer(transfer: &Transaction<Leg>) -> Option<(NodeId, Leg)> {
    transfer.stages().next()
}

/// The receivers' banks follow in the order of their events.
fn receiver(transfer: &Transaction<Leg>, id: EventId) -> Option<(NodeId, Leg)> {
    transfer.stages().nth(usize::from(origin(id).1) + 1)
}

impl Transfers {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            board: Board::new(&config.business, TRANSFERS, |number| text!("transfer {number}")),
            broker: NodeId(config.business.parties()),
            publishing: config.publishing,
            publish_delay: config.publish_delay,
            at_risk: VecDeque::new(),
            arrivals_end: Time::ZERO,
        }
    }

    fn sends(&mut self, node: NodeId, to: NodeId, message: &Msg, exchange: &Exchange<Msg>, step: &mut Step) {
        let id = match message {
            Msg::Pay { deal, lines, events } => {
                let part = |bank: NodeId, lines: &Lines| Part { party: Party(bank.0), lines: lines.clone() };
                let mut parts = vec![part(to, lines)];
                parts.extend(events.iter().map(|event| part(event.to, &event.lines)));
                return self.board.begin(*deal, node, &parts, step);
            }
            Msg::Paid { deal, committed: true } => {
                if let Some(transfer) =
                    self.board.get_mut(*deal).filter(|it| !matches!(it.stage(node), Leg::Debited | Leg::Unpaid))
                {
                    transfer.set(node, Leg::Committing);
                    transfer.outcome = None;
                }
                return;
            }
            Msg::Publish { event } | Msg::Deliver { event } => event.id(),
            Msg::Delivered { id } => *id,
            _ => return,
        };
        let Some(transfer) = self.board.get_mut(id.0) else { return };
        let Some((receiver, leg)) = receiver(transfer, id) else { return };
        let number = transfer.number;
        let is_retry = exchange.input == Input::Timer(Timer::Scan);
        match message {
            Msg::Publish { .. } if leg == Leg::Unsent => transfer.set(receiver, Leg::Unstored),
            Msg::Publish { .. } if is_retry => transfer
                .key(step, text!("{node} finds the event of transfer {number} still in its outbox, and publishes it.")),
            Msg::Deliver { .. } if is_retry => transfer.key(
                step,
                text!(
                    "The broker has no acknowledgement from {to}, and delivers the event of transfer {number} again."
                ),
            ),
            Msg::Delivered { .. } if exchange.has_counted(DUPLICATES_IGNORED) => transfer.key(
                step,
                text!("{node} finds the event of transfer {number} in its inbox, and does not credit it again."),
            ),
            _ => {}
        }
    }

    /// A write is on the disk, where no crash undoes it.
    fn writes(&mut self, node: NodeId, write: &Write, now: Time, step: &mut Step) {
        let id = match write {
            Write::Commit { deal, .. } => return self.commit(node, *deal, now, step),
            Write::Refuse { deal } => return self.refuse(node, *deal, step),
            Write::Accept { event, .. } | Write::Consume { event } => event.id(),
            Write::Mark { id } | Write::Delivered { id } => *id,
            _ => return,
        };
        let Some(transfer) = self.board.get_mut(id.0) else { return };
        let Some((receiver, leg)) = receiver(transfer, id) else { return };
        let number = transfer.number;
        match (write, leg.booking() == Booking::Booked) {
            (Write::Accept { .. }, false) => {
                transfer.set(receiver, Leg::AtBroker);
                match payer(transfer) {
                    Some((bank, Leg::Untouched | Leg::Committing)) => transfer.harm(step, text!(
                        "The broker stores the event of transfer {number} for {receiver}, although {bank} has not committed the transfer yet."
                    )),
                    _ => transfer.tell(step, text!("The broker stores the event of transfer {number} for {receiver}.")),
                }
            }
            (Write::Consume { .. }, false) => {
                transfer.set(receiver, Leg::Credited);
                transfer.tell(step, text!("{node} receives the event of transfer {number}, and credits the money."));
                check_payment(transfer, step);
            }
            (Write::Consume { .. }, true) => {
                transfer.set(receiver, Leg::CreditedAgain);
                transfer.repeat(
                    step,
                    text!("{node} receives the event of transfer {number} again, and credits the money again."),
                );
            }
            _ => {}
        }
        if matches!((write, leg), (Write::Mark { .. }, Leg::InOutbox) | (Write::Delivered { .. }, Leg::AtBroker)) {
            transfer.set(receiver, Leg::Unstored);
            transfer.tell(
                step,
                text!("{node} deletes the event of transfer {number}, although no other node has it on disk."),
            );
            self.at_risk.push_back((id, now));
        }
    }

    fn commit(&mut self, bank: NodeId, deal: DealId, now: Time, step: &mut Step) {
        let Some(transfer) = self.board.get_mut(deal) else { return };
        let number = transfer.number;
        transfer.set(bank, Leg::Debited);
        transfer.decide(true, step);
        let receivers: Vec<_> = transfer.stages().skip(1).collect();
        transfer.tell(
            step,
            match self.publishing {
                _ if receivers.is_empty() => text!("{bank} commits transfer {number}, which needs no other bank."),
                Publishing::Outbox => text!(
                    "{bank} commits transfer {number}, and writes its event to the outbox in the same transaction."
                ),
                _ => text!("{bank} commits transfer {number}, but does not store its event."),
            },
        );
        let first_leg = match self.publishing {
            Publishing::Outbox => Leg::InOutbox,
            Publishing::CommitThenPublish => Leg::Unsent,
            Publishing::PublishThenCommit => Leg::Unstored,
        };
        for (place, (receiver, _)) in (0..).zip(receivers).filter(|(_, (_, leg))| *leg == Leg::Untouched) {
            transfer.set(receiver, first_leg);
            if first_leg != Leg::InOutbox {
                self.at_risk.push_back(((deal, place), now));
            }
        }
    }

    fn refuse(&mut self, bank: NodeId, deal: DealId, step: &mut Step) {
        let Some(transfer) = self.board.get_mut(deal) else { return };
        let number = transfer.number;
        transfer.set(bank, Leg::Refused);
        transfer.tell(step, text!("{bank} refuses transfer {number}, because the account has too little money."));
        check_payment(transfer, step);
    }

    fn show_stored(&self, world: &World<Msg>, step: &mut Step) {
        let mut outboxes: Vec<_> = (0..self.broker.0)
            .map(|bank| (NodeId(bank), world.confirmed(NodeId(bank)).bank.outbox.len()))
            .filter(|(_, count)| *count > 0)
            .take(MAX_OUTBOX_CELLS)
            .map(|(bank, count)| Cell::new(text!("{count} at {bank}"), Ink::Pending))
            .collect();
        if outboxes.is_empty() {
            let text = if self.publishing == Publishing::Outbox { "empty" } else { "not used" };
            outboxes.push(Cell::new(text, Ink::Quiet));
        }
        step.show(STORED, "outboxes", outboxes);
        let queue = match world.confirmed(self.broker).queue.open.len() {
            0 => Cell::new("empty", Ink::Quiet),
            count => Cell::new(text!("{count} to deliver"), Ink::Pending),
        };
        step.show(STORED, "broker's queue", vec![queue]);
    }
}

/// Tells of a credit whose debit has failed, or is not on the disk yet.
fn check_payment(transfer: &mut Transaction<Leg>, step: &mut Step) {
    let number = transfer.number;
    if let Some((bank, Leg::Untouched | Leg::Committing | Leg::Undone | Leg::Refused)) = payer(transfer)
        && let Some(receiver) = transfer.find(|leg| leg.booking() == Booking::Booked)
    {
        transfer.set(bank, Leg::Unpaid);
        transfer.harm(
            step,
            text!("{receiver} has credited transfer {number}, which {bank} has announced but not committed."),
        );
    }
}

impl Narrator<Msg> for Transfers {
    const TABLES: &[&str] = &[TRANSFERS, STORED, ACCOUNTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let crashed = self.board.advance(world, step);
        if let Some((node, exchange)) = finished_exchange(world) {
            exchange.sent().for_each(|(to, message)| self.sends(node, to, message, exchange, step));
        }
        for &node in world.changed() {
            world.became_confirmed(node).iter().for_each(|write| self.writes(node, write, world.now(), step));
        }
        crashed.into_iter().for_each(|node| self.crashes(world, node, step));
        self.find_lost(world, step);
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(Answer::Committed(deal)), .. } = event
                && let Some(transfer) = self.board.get_mut(*deal)
            {
                transfer.answer(true, step);
            }
        }
        let cells = |_: &_, _, item, balance| balance_cells(item, balance);
        if self.board.show(world, |disk| disk.bank.opened.then_some(&disk.bank.ledger), cells, step) {
            self.show_stored(world, step);
        }
    }
}
