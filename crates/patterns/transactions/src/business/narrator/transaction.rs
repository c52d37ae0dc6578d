//! One transaction as a reader sees it: what it is for, how far each participant has got, and what has been told of it.

use crate::business::{Amount, Change, DealId, Item, Line, Part, Totals};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

/// How far one participant has got with a transaction, in the words of a pattern.
pub(crate) trait Stage: Copy + Default + PartialEq {
    /// The cell of the participant `node`, whose part comes at `position`, counted from 1. An amber cell keeps its transaction open.
    fn cell(self, node: NodeId, position: usize) -> Cell;

    fn booking(self) -> Booking;

    /// Whether it has changed the participant's durable balances, finally or not.
    fn has_taken_effect(self) -> bool {
        self.booking() == Booking::Booked
    }

    /// Whether the money that it waits for is probably gone, although that is not certain yet.
    fn may_be_lost(self) -> bool {
        false
    }

    /// Whether it keeps its transaction open although its cell is red.
    fn is_stuck(self) -> bool {
        false
    }
}

/// Whether a participant's part is in its durable balances.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Booking {
    NotBooked,
    Booked,
    /// It should be, but never will.
    Lost,
}

pub(crate) struct Transaction<S> {
    pub(crate) deal: DealId,
    pub(crate) number: usize,
    client: NodeId,
    parts: Vec<(Part, S)>,
    /// What the node that drives it says about it.
    pub(crate) status: Option<Cell>,
    /// Whether it is to take effect, once that is decided.
    pub(crate) outcome: Option<bool>,
    /// Whether its client was told that it takes effect.
    answer: Option<bool>,
    /// Whether the node that drives it has finished with it.
    pub(crate) has_ended: bool,
    is_followed: bool,
    is_troubled: bool,
    pub(super) is_damaged: bool,
    /// Whether one of its steps has taken effect twice. The total of the money may hide that.
    pub(crate) is_repeated: bool,
    /// A participant that had booked its part, and has then lost confirmed writes.
    pub(super) rolled_back: Option<NodeId>,
    pub(super) has_new_trouble: bool,
    /// Whether its trouble is told even if it is not followed.
    pub(super) may_interrupt: bool,
    /// Retries would repeat these.
    sentences: Vec<Text>,
}

impl<S: Stage> Transaction<S> {
    pub(super) fn new(deal: DealId, number: usize, client: NodeId, parts: &[Part]) -> Self {
        Self {
            deal,
            number,
            client,
            parts: parts.iter().map(|part| (part.clone(), S::default())).collect(),
            status: None,
            outcome: None,
            answer: None,
            has_ended: false,
            is_followed: false,
            is_troubled: false,
            is_damaged: false,
            is_repeated: false,
            rolled_back: None,
            has_new_trouble: false,
            may_interrupt: false,
            sentences: Vec::new(),
        }
    }

    /// Its participants in their order.
    pub(crate) fn stages(&self) -> impl Iterator<Item = (NodeId, S)> {
        self.parts.iter().map(|(part, stage)| (NodeId(part.party.0), *stage))
    }

    /// The first participant whose stage passes a test.
    pub(crate) fn find(&self, test: impl Fn(S) -> bool) -> Option<NodeId> {
        self.stages().find(|(_, stage)| test(*stage)).map(|(node, _)| node)
    }

    pub(crate) fn stage(&self, node: NodeId) -> S {
        self.stages().find(|(other, _)| *other == node).map(|(_, stage)| stage).unwrap_or_default()
    }

    pub(crate) fn set(&mut self, node: NodeId, stage: S) {
        if let Some((_, known)) = self.parts.iter_mut().find(|(part, _)| part.party.0 == node.0) {
            *known = stage;
        }
    }

    pub(crate) fn lines(&self, node: NodeId) -> &[Line] {
        self.parts.iter().find(|(part, _)| part.party.0 == node.0).map_or(&[], |(part, _)| &part.lines)
    }

    pub(super) fn items(&self) -> impl Iterator<Item = (NodeId, Item)> {
        self.parts.iter().flat_map(|(part, _)| part.lines.iter().map(|line| (NodeId(part.party.0), line.item)))
    }

    /// Tells an ordinary step. After trouble it is a part of the recovery.
    pub(crate) fn tell(&mut self, step: &mut Step, sentence: Text) {
        if self.is_troubled {
            self.key(step, sentence);
        } else if self.is_followed && self.is_new(&sentence) {
            step.routine(sentence);
        }
    }

    /// Tells an ordinary step, even of a transaction outside the sample.
    pub(crate) fn tell_always(&mut self, step: &mut Step, sentence: Text) {
        match self.is_troubled {
            true => step.key(sentence),
            false => step.routine(sentence),
        }
    }

    /// Tells of trouble.
    pub(crate) fn key(&mut self, step: &mut Step, sentence: Text) {
        if (self.is_told() || self.may_interrupt) && self.is_new(&sentence) {
            self.is_troubled = true;
            self.has_new_trouble = true;
            step.key(sentence);
        }
    }

    /// Tells of trouble, even of a transaction outside the sample.
    pub(crate) fn key_always(&mut self, step: &mut Step, sentence: Text) {
        self.may_interrupt = true;
        self.key(step, sentence);
    }

    pub(crate) fn harm(&mut self, step: &mut Step, sentence: Text) {
        if self.is_new(&sentence) {
            self.is_troubled = true;
            self.is_damaged = true;
            step.harm(sentence);
        }
    }

    /// Tells of a step that takes effect a second time.
    pub(crate) fn repeat(&mut self, step: &mut Step, sentence: Text) {
        self.is_repeated = true;
        self.harm(step, sentence);
    }

    fn is_new(&mut self, sentence: &str) -> bool {
        let is_new = self.sentences.iter().all(|told| told != sentence);
        if is_new {
            self.sentences.push(sentence.into());
        }
        is_new
    }

    pub(super) fn is_told(&self) -> bool {
        self.is_followed || self.is_troubled
    }

    pub(crate) fn decide(&mut self, takes_effect: bool, step: &mut Step) {
        self.outcome = Some(takes_effect);
        self.check_answer(step);
    }

    pub(crate) fn answer(&mut self, takes_effect: bool, step: &mut Step) {
        self.answer = Some(takes_effect);
        self.check_answer(step);
    }

    fn check_answer(&mut self, step: &mut Step) {
        let client = self.client;
        let sentence = match (self.answer, self.outcome) {
            (Some(true), Some(false)) => {
                text!("{client} believes that its request has succeeded, but it has failed.")
            }
            (Some(false), Some(true)) => text!("{client} believes that its request has failed, but it takes effect."),
            _ => return,
        };
        self.harm(step, sentence);
    }

    /// The money that it has taken from accounts and is still expected to pay into others; below zero if it has paid first.
    pub(super) fn in_transit(&self) -> Amount {
        if self.has_ended || self.find(|stage| stage.booking() == Booking::Booked).is_none() {
            return 0;
        }
        let settled = self.parts.iter().filter(|(_, stage)| stage.booking() != Booking::NotBooked);
        -settled.map(|(part, _)| Totals::of(&part.lines).money).sum::<Amount>()
    }

    pub(super) fn is_open(&self) -> bool {
        let mut cells = self.status.iter().cloned().chain(self.stage_cells());
        cells.any(|cell| cell.ink == Ink::Pending) || self.find(S::is_stuck).is_some()
    }

    fn stage_cells(&self) -> impl Iterator<Item = Cell> {
        self.stages().zip(1..).map(|((node, stage), position)| stage.cell(node, position))
    }

    pub(super) fn cells(&self) -> Vec<Cell> {
        let purpose = match self.purpose() {
            Purpose::Transfer { amount, from, to } => text!("${amount} from {from} to {to}"),
            Purpose::Order { product, by } => text!("{by} buys {product}"),
            Purpose::Read => text!("reads balances"),
        };
        let mut cells = vec![Cell::new(purpose, Ink::Plain)];
        cells.extend(self.stage_cells());
        cells.extend(self.status.clone());
        cells.extend(self.is_repeated.then(repeated_cell));
        cells.extend(self.rolled_back.map(|node| Cell::new(text!("{node} may have lost it in a crash"), Ink::Pending)));
        // Some damage belongs to no participant, such as a false answer to the client.
        if self.is_damaged && cells.iter().all(|cell| cell.ink != Ink::Wrong) {
            cells.push(Cell::new("went wrong", Ink::Wrong));
        }
        cells
    }

    /// From now on each of its steps is told.
    pub(super) fn follow(&mut self, step: &mut Step) {
        self.is_followed = true;
        let client = self.client;
        step.routine(match self.purpose() {
            Purpose::Transfer { amount, from, to } => {
                text!("{client} asks to transfer ${amount} from account {from} to {to}.")
            }
            Purpose::Order { product, by } => {
                text!("{client} orders product {product}, to be paid from account {by}.")
            }
            Purpose::Read => text!("{client} asks to read the balances of some accounts."),
        });
    }

    fn purpose(&self) -> Purpose {
        let lines = || self.parts.iter().flat_map(|(part, _)| part.lines.iter());
        let debit = lines().find(|line| matches!((line.item, line.change), (Item::Account(_), Change::Take(_))));
        let Some(debit) = debit else { return Purpose::Read };
        if let Some(line) = lines().find(|line| matches!(line.item, Item::Product(_))) {
            return Purpose::Order { product: line.item, by: debit.item };
        }
        let receivers: Vec<_> = lines().filter(|line| line.effect() > 0).map(|line| line.item.to_string()).collect();
        Purpose::Transfer { amount: -debit.effect(), from: debit.item, to: receivers.join(", ").into() }
    }
}

pub(super) fn repeated_cell() -> Cell {
    Cell::new("a step took effect twice", Ink::Wrong)
}

enum Purpose {
    Transfer { amount: Amount, from: Item, to: Text },
    Order { product: Item, by: Item },
    Read,
}
