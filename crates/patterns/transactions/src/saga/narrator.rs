//! A run in plain words: the steps of each saga, and their compensations.

use super::config::Config;
use super::disk::Write;
use super::message::{Answer, Msg};
use super::{CALLS_AGAIN, EMPTY_COMPENSATIONS, HANGING_STEPS, STEPS_UNKNOWN};
use crate::barrier::Phase;
use crate::business::Ledger;
use crate::business::narrator::{ACCOUNTS, Board, Booking, Stage, Transaction, balance_cells};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{NodeId, Share};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const SAGAS: &str = "Sagas and their steps";

/// What has become of one step of a saga.
#[derive(Clone, Copy, Default, PartialEq)]
enum Progress {
    #[default]
    NotTaken,
    /// It is taken under a semantic lock, and is not final yet.
    Pending,
    Done,
    Failed,
    Compensated,
    /// It is compensated more often than it was taken.
    Overcompensated,
    /// Its compensation came first.
    Barred,
    /// It is taken, although its saga has ended without it.
    Stranded,
}

impl Progress {
    fn is_taken(self) -> bool {
        matches!(self, Self::Pending | Self::Done | Self::Stranded)
    }
}

impl Stage for Progress {
    fn cell(self, node: NodeId, position: usize) -> Cell {
        let (text, ink) = match self {
            Self::NotTaken => (text!("{position}. {node}: not taken"), Ink::Quiet),
            Self::Pending => (text!("{position}. {node}: taken, pending"), Ink::Pending),
            Self::Done => (text!("{position}. {node}: done"), Ink::Done),
            Self::Failed => (text!("{position}. {node}: failed"), Ink::Plain),
            Self::Compensated => (text!("{position}. {node}: compensated"), Ink::Plain),
            Self::Overcompensated => (text!("{position}. {node}: wrongly compensated"), Ink::Wrong),
            Self::Barred => (text!("{position}. {node}: nothing to undo"), Ink::Plain),
            Self::Stranded => (text!("{position}. {node}: not compensated"), Ink::Wrong),
        };
        Cell::new(text, ink)
    }

    fn booking(self) -> Booking {
        if self == Self::Done { Booking::Booked } else { Booking::NotBooked }
    }

    fn has_taken_effect(self) -> bool {
        self.is_taken()
    }
}

pub(super) struct Sagas {
    board: Board<Progress>,
    orchestrator: Option<NodeId>,
    /// Whether steps also fail by chance, so that the reason of a failure is not known.
    fails_by_chance: bool,
}

impl Sagas {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            board: Board::new(&config.business, SAGAS, |number| text!("saga {number}")),
            orchestrator: (!config.choreographed()).then(|| NodeId(config.business.parties())),
            fails_by_chance: config.refuse != Share::NEVER,
        }
    }

    /// Tells of calls that a timeout has caused.
    fn sends(&mut self, node: NodeId, to: NodeId, message: &Msg, exchange: &Exchange<Msg>, step: &mut Step) {
        let (deal, phase) = match *message {
            Msg::Start { deal, ref slip } => return self.board.begin(deal, node, &slip.steps, step),
            Msg::Call { deal, phase, .. } | Msg::Pass { deal, phase, .. } => (deal, phase),
            _ => return,
        };
        let Input::Timer(_) = exchange.input else { return };
        let Some(saga) = self.board.get_mut(deal) else { return };
        let number = saga.number;
        if phase == Phase::Back && saga.outcome.is_none() && exchange.has_counted(STEPS_UNKNOWN) {
            saga.key(
                step,
                text!("The orchestrator gives up on a step of saga {number}, without knowing whether it was taken."),
            );
        } else if exchange.has_counted(CALLS_AGAIN) {
            saga.key(step, text!("{node} still waits for {to} in saga {number}, and repeats its call."));
        }
    }

    /// Tells of calls that change no balance.
    fn receives(&mut self, node: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        let Input::Message { message, .. } = &exchange.input else { return };
        let (Msg::Call { deal, phase, place, .. } | Msg::Pass { deal, phase, place, .. }) = *message else { return };
        let Some(saga) = self.board.get_mut(deal) else { return };
        let (number, position) = (saga.number, usize::from(place) + 1);
        let is_retriable = matches!(message, Msg::Call { retriable: true, .. });
        // A participant of a choreography says nothing when its compensation fails.
        let has_failed = exchange.sent().all(|(_, reply)| matches!(reply, Msg::Called { done: false, .. }));
        let sentence = match (phase, saga.stage(node)) {
            (_, before) if exchange.has_counted(EMPTY_COMPENSATIONS) => {
                if before == Progress::NotTaken {
                    saga.set(node, Progress::Barred);
                }
                text!(
                    "{node} is asked to compensate step {position} of saga {number}, which it has not taken. It has nothing to undo."
                )
            }
            _ if exchange.has_counted(HANGING_STEPS) => {
                text!("Step {position} of saga {number} reaches {node} after its compensation, so {node} rejects it.")
            }
            (Phase::Back, _) if has_failed => {
                text!("{node} fails to compensate step {position} of saga {number} this time.")
            }
            (Phase::Forward, Progress::NotTaken) if has_failed && is_retriable => {
                text!(
                    "Step {position} of saga {number} fails at {node}. It comes after the pivot, so it must be retried."
                )
            }
            _ => return,
        };
        saga.key(step, sentence);
    }

    /// Tells of the sagas that a crash has taken from the orchestrator's log.
    fn orchestrator_crashes(&mut self, world: &World<Msg>, node: NodeId, step: &mut Step) {
        let log = &world.confirmed(node).log;
        for deal in self.board.open() {
            let is_lost = !log.open.contains(deal) && log.done(deal).is_none();
            if let Some(saga) = self.board.get_mut(deal).filter(|it| is_lost && it.status.is_some() && !it.has_ended) {
                let number = saga.number;
                saga.status = Some(Cell::new("lost by the orchestrator", Ink::Wrong));
                saga.harm(step, text!("The orchestrator has lost its record of saga {number} in the crash."));
            }
        }
    }

    /// A write is on the disk, where no crash undoes it.
    fn writes(&mut self, node: NodeId, write: &Write, world: &World<Msg>, step: &mut Step) {
        let deal = match *write {
            Write::Start { deal, .. }
            | Write::Begin { deal, .. }
            | Write::End { deal, .. }
            | Write::Back { deal, .. } => deal,
            Write::Call { deal, runs: true, .. }
            | Write::Fail { deal }
            | Write::Turn { deal, phase: Phase::Back, .. } => deal,
            Write::Hop { deal, ref hop } if hop.phase == Phase::Back => deal,
            _ => return,
        };
        let Some(saga) = self.board.get_mut(deal) else { return };
        let number = saga.number;
        let position = saga.stages().take_while(|(other, _)| *other != node).count() + 1;
        let ledger = &world.confirmed(node).books.ledger;
        match *write {
            Write::Call { phase: Phase::Forward, locks, .. } => {
                take(saga, node, position, locks, step);
                let log = self.orchestrator.map(|orchestrator| &world.confirmed(orchestrator).log);
                if !saga.has_ended && log.is_some_and(|log| !log.open.contains(deal) && log.done(deal).is_none()) {
                    saga.harm(step, text!("Saga {number} takes a step, although it is not in the orchestrator's log."));
                }
            }
            Write::Call { phase: Phase::Back, .. } => compensate(saga, node, position, ledger, step),
            Write::Call { .. } if saga.stage(node) == Progress::Pending => saga.set(node, Progress::Done),
            // Without a barrier, a copy of a step that is already taken can fail too.
            Write::Fail { .. } if saga.stage(node) == Progress::NotTaken => {
                saga.set(node, Progress::Failed);
                saga.key(
                    step,
                    match self.fails_by_chance {
                        true => text!("Step {position} of saga {number} fails at {node}."),
                        false => {
                            text!("Step {position} of saga {number} fails at {node}, because too little is available.")
                        }
                    },
                );
            }
            Write::Turn { .. } | Write::Hop { .. } if !saga.has_ended => {
                saga.status = Some(Cell::new("turning back", Ink::Pending));
                saga.tell(step, text!("Saga {number} turns back, to undo the steps that it has taken."));
                saga.decide(false, step);
            }
            Write::End { done, .. } | Write::Back { done, .. } => end(saga, done, step),
            Write::Start { .. } | Write::Begin { .. } => saga.status = Some(Cell::new("running", Ink::Pending)),
            _ => {}
        }
    }
}

fn take(saga: &mut Transaction<Progress>, node: NodeId, position: usize, locks: bool, step: &mut Step) {
    let number = saga.number;
    if locks && saga.stage(node) == Progress::Pending {
        // A saga has only one reservation at a participant, so the balances do not change again.
        saga.harm(step, text!("{node} takes step {position} of saga {number} a second time."));
    } else if saga.stage(node).is_taken() {
        saga.repeat(step, text!("{node} takes step {position} of saga {number} a second time."));
    } else if saga.has_ended {
        saga.set(node, Progress::Stranded);
        saga.harm(
            step,
            text!("{node} takes step {position} after saga {number} has ended, so nothing compensates it."),
        );
    } else {
        saga.set(node, if locks { Progress::Pending } else { Progress::Done });
        saga.tell(step, text!("{node} takes step {position} of saga {number}."));
    }
}

fn compensate(saga: &mut Transaction<Progress>, node: NodeId, position: usize, ledger: &Ledger, step: &mut Step) {
    let (number, before) = (saga.number, saga.stage(node));
    let is_spent = saga.lines(node).iter().any(|line| line.effect() > 0 && ledger.balance(line.item).free < 0);
    saga.set(node, if before.is_taken() { Progress::Compensated } else { Progress::Overcompensated });
    match before {
        Progress::Done if is_spent => saga.harm(
            step,
            text!(
                "{node} compensates step {position} of saga {number}, and takes back money that has already been spent."
            ),
        ),
        Progress::Pending | Progress::Done | Progress::Stranded => {
            saga.tell(step, text!("{node} compensates step {position} of saga {number}."));
        }
        // A wrong compensation is told once.
        Progress::Overcompensated => {}
        Progress::Compensated => {
            saga.repeat(step, text!("{node} compensates step {position} of saga {number} a second time."))
        }
        Progress::NotTaken | Progress::Failed | Progress::Barred => {
            saga.harm(step, text!("{node} compensates step {position} of saga {number}, which it has never taken."));
        }
    }
}

fn end(saga: &mut Transaction<Progress>, is_done: bool, step: &mut Step) {
    let number = saga.number;
    saga.has_ended = true;
    if is_done {
        saga.status = Some(Cell::new("completed", Ink::Done));
        saga.tell(step, text!("Saga {number} is completed."));
    } else {
        saga.status = Some(Cell::new("ended as failed", Ink::Plain));
        saga.tell(step, text!("Saga {number} ends as failed."));
        while let Some(node) = saga.find(|progress| matches!(progress, Progress::Pending | Progress::Done)) {
            saga.set(node, Progress::Stranded);
            saga.harm(step, text!("Saga {number} has ended, but its step at {node} is not compensated."));
        }
    }
    saga.decide(is_done, step);
}

impl Narrator<Msg> for Sagas {
    const TABLES: &[&str] = &[SAGAS, ACCOUNTS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let crashed = self.board.advance(world, step);
        if let Some((node, exchange)) = finished_exchange(world) {
            self.receives(node, exchange, step);
            exchange.sent().for_each(|(to, message)| self.sends(node, to, message, exchange, step));
        }
        for &node in world.changed() {
            world.became_confirmed(node).iter().for_each(|write| self.writes(node, write, world, step));
        }
        if let Some(node) = self.orchestrator.filter(|node| crashed.contains(node) && world.rollbacks(*node) > 0) {
            self.orchestrator_crashes(world, node, step);
        }
        if let Some(orchestrator) = self.orchestrator.filter(|node| !world.confirmed(*node).log.open.is_empty()) {
            if crashed.contains(&orchestrator) {
                step.key("The orchestrator crashes. The unfinished sagas in its log wait for its return.");
            } else if finished_exchange(world)
                .is_some_and(|(node, it)| node == orchestrator && it.input == Input::Start)
            {
                step.key("The orchestrator restarts. Its log says where each unfinished saga must continue.");
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(answer @ (Answer::Done(deal) | Answer::Compensated(deal))), .. } =
                event
                && let Some(saga) = self.board.get_mut(*deal)
            {
                saga.answer(matches!(answer, Answer::Done(_)), step);
            }
        }
        let cells = |_: &_, _, item, balance| balance_cells(item, balance);
        self.board.show(world, |disk| disk.books.opened.then_some(&disk.books.ledger), cells, step);
    }
}
