//! The replicated growable array (RGA): a text that several replicas edit at once.
//!
//! Positions shift when other replicas insert, so an insertion names the letter that it follows. Of letters that follow the same one, the
//! newest comes first. An erased letter stays as a tombstone, because a concurrent insertion may name it.

use super::Identity;
use crate::crdt::Bug;
use faultlab_core::engine::ordered::OrderedMap;

/// A Lamport timestamp: larger than that of every letter that the author had seen.
pub(super) type Id = (u32, Identity);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Letter {
    id: Id,
    /// `None` is the beginning of the text.
    follows: Option<Id>,
    /// `None` is a tombstone.
    symbol: Option<char>,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Text {
    letters: OrderedMap<Id, Letter>,
    /// The same letters in reading order. The order of a delta means nothing, because a delta lacks the letters in between.
    order: Vec<Letter>,
}

impl Text {
    pub(super) fn len(&self) -> usize {
        self.order.len()
    }

    pub(super) fn value(&self) -> String {
        self.order.iter().filter_map(|letter| letter.symbol).collect()
    }

    fn visible(&self) -> impl Iterator<Item = &Letter> {
        self.order.iter().filter(|letter| letter.symbol.is_some())
    }

    /// The letter that an insertion at this position makes.
    pub(super) fn insertion(&self, id: Id, symbol: char, at: u32) -> Letter {
        Letter { id, follows: self.visible().take(at as usize).last().map(|letter| letter.id), symbol: Some(symbol) }
    }

    /// The tombstone for the letter at this position.
    pub(super) fn tombstone(&self, at: u32) -> Option<Letter> {
        self.visible().nth(at as usize).map(|letter| Letter { symbol: None, ..*letter })
    }

    /// Takes a new letter, or the tombstone of a known one.
    pub(super) fn integrate(&mut self, letter: Letter, bug: Option<Bug>) {
        match (self.letters.get(&letter.id).map(|known| known.symbol), letter.symbol) {
            (None, _) => self.order.insert(self.place_for(letter, bug), letter),
            (Some(Some(_)), None) => {
                self.order.iter_mut().filter(|own| own.id == letter.id).for_each(|own| own.symbol = None);
            }
            _ => return,
        }
        self.letters.insert(letter.id, letter);
    }

    /// Behind the letter that it follows, and behind all newer letters there.
    fn place_for(&self, letter: Letter, bug: Option<Bug>) -> usize {
        let start = self.order.iter().position(|own| Some(own.id) == letter.follows).map_or(0, |place| place + 1);
        if bug == Some(Bug::ArrivalOrder) {
            return start;
        }
        start + self.order[start..].iter().take_while(|own| own.id > letter.id).count()
    }

    /// In the order of their timestamps, each letter comes after the one that it follows.
    pub(super) fn merge(&mut self, other: &Self, bug: Option<Bug>) {
        other.letters.values().for_each(|letter| self.integrate(*letter, bug));
    }
}
