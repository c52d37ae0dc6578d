//! A node's timers: found by their names, quickly, whether there are two or a thousand.
//!
//! Most nodes have a handful of timers, and looking through a short list is quicker than anything else. A service with a thousand
//! workers has a thousand timers, so where there are more than two dozen an index tells where in the list each stands. The index is a table of hashes
//! that is at most half full; a search begins at the place that the hash names and goes on to the next one.
//!
//! The list has the same order with and without an index, because events that are moved together keep that order.

use crate::actor::Protocol;
use crate::engine::digest::Digest;
use crate::engine::distribution::Distribution;
use crate::engine::queue::EventId;
use crate::engine::random::{Domain, Draws};
use crate::engine::trace::RecordId;
use crate::engine::{NodeId, Span, SpanRange};
use std::hash::{Hash, Hasher};

/// Up to so many timers are searched one by one.
const FEW: usize = 24;

/// A node's timers.
pub(super) struct Timers<P: Protocol> {
    key: u64,
    armed: u64,
    list: Vec<Armed<P>>,
    index: Index,
}

/// A timer that is set, or that fired and waits in the inbox (`event` is `None` then).
pub(super) struct Armed<P: Protocol> {
    pub(super) timer: P::Timer,
    pub(super) event: Option<EventId>,
    pub(super) cause: RecordId,
    /// Which setting of this node's timers it is.
    pub(super) serial: u64,
}

impl<P: Protocol> Timers<P> {
    pub(super) fn new(seed: u64, node: NodeId) -> Self {
        let key = Draws::key(seed, Domain::Timer, u64::from(node.0));
        Self { key, armed: 0, list: Vec::new(), index: Index::default() }
    }

    /// The number of the setting drawn last.
    pub(super) fn serial(&self) -> u64 {
        self.armed
    }

    /// How long the next timer takes: the n-th of this node, whatever other nodes do.
    #[inline]
    pub(super) fn draw(&mut self, range: SpanRange) -> Span {
        self.armed += 1;
        match range.is_fixed() {
            true => range.min,
            false => Distribution::Uniform(range).draw(Draws::of(self.key, self.armed).bits(0)),
        }
    }

    #[inline]
    fn place(&self, timer: P::Timer) -> Option<usize> {
        match self.index.is_off() {
            true => self.list.iter().position(|armed| armed.timer == timer),
            false => self.look_up(timer),
        }
    }

    // What the index needs is kept out of the way of those that have none: inlined, it costs them a fifth of their time.
    #[inline(never)]
    fn look_up(&self, timer: P::Timer) -> Option<usize> {
        self.index.find(hash(&timer), &|place| self.list[place].timer == timer)
    }

    #[inline(always)]
    pub(super) fn find(&mut self, timer: P::Timer) -> Option<&mut Armed<P>> {
        self.place(timer).map(|place| &mut self.list[place])
    }

    /// Adds a timer that is not in the list.
    #[inline]
    pub(super) fn add(&mut self, armed: Armed<P>) {
        self.list.push(armed);
        if !self.index.is_off() || self.list.len() > FEW {
            self.enlist();
        }
    }

    /// Takes the last timer into the index, or all if there is no room.
    #[inline(never)]
    fn enlist(&mut self) {
        let mut from = self.list.len() - 1;
        if !self.index.has_room_for(self.list.len()) {
            self.index = Index::with_room_for(2 * self.list.len());
            from = 0;
        }
        for (place, armed) in self.list.iter().enumerate().skip(from) {
            self.index.insert(hash(&armed.timer), place);
        }
    }

    #[inline]
    pub(super) fn remove(&mut self, timer: P::Timer) -> Option<Armed<P>> {
        self.place(timer).map(|place| self.take(place))
    }

    /// Takes the timer off if it has fired and was neither stopped nor set anew while it waited.
    pub(super) fn take_fired(&mut self, timer: P::Timer, serial: u64) -> Option<Armed<P>> {
        let fired = |place: &usize| self.list[*place].event.is_none() && self.list[*place].serial == serial;
        self.place(timer).filter(fired).map(|place| self.take(place))
    }

    /// Takes off the timer at this place; the last one moves there.
    #[inline]
    fn take(&mut self, place: usize) -> Armed<P> {
        let taken = self.list.swap_remove(place);
        if !self.index.is_off() {
            self.unindex(taken.timer, place);
        }
        taken
    }

    /// Takes a timer that is no longer in the list out of the index.
    #[inline(never)]
    fn unindex(&mut self, timer: P::Timer, place: usize) {
        self.index.remove(hash(&timer), place);
        if let Some(moved) = self.list.get(place) {
            self.index.relocate(hash(&moved.timer), self.list.len(), place);
        }
        if self.list.len() <= FEW / 2 {
            self.index = Index::default();
        }
    }

    pub(super) fn take_all(&mut self) -> Vec<Armed<P>> {
        self.index = Index::default();
        std::mem::take(&mut self.list)
    }

    /// The timers, in no order that means anything.
    pub(super) fn armed(&self) -> &[Armed<P>] {
        &self.list
    }
}

fn hash(timer: &impl Hash) -> u32 {
    let mut digest = Digest::default();
    timer.hash(&mut digest);
    digest.finish() as u32
}

/// Where in a list the items with a given hash stand. One without slots is off.
#[derive(Default)]
struct Index {
    /// A power of two of them, at most half of them taken: the hash of an item, and its place.
    slots: Vec<Option<(u32, u32)>>,
}

impl Index {
    fn with_room_for(items: usize) -> Self {
        Self { slots: vec![None; (2 * items).next_power_of_two()] }
    }

    fn is_off(&self) -> bool {
        self.slots.is_empty()
    }

    fn has_room_for(&self, items: usize) -> bool {
        2 * items <= self.slots.len()
    }

    /// The slots at which a search for this hash looks, up to the first that is free.
    fn probe(&self, hash: u32) -> impl Iterator<Item = (usize, (u32, usize))> {
        let mask = self.slots.len() - 1;
        let slots = (0..).map(move |step| (hash as usize + step) & mask);
        slots.map_while(|slot| self.slots[slot].map(|(hash, place)| (slot, (hash, place as usize))))
    }

    fn find(&self, hash: u32, is_it: &dyn Fn(usize) -> bool) -> Option<usize> {
        self.probe(hash).find(|(_, (other, place))| *other == hash && is_it(*place)).map(|(_, (_, place))| place)
    }

    /// The slot of the item at this place.
    fn slot(&self, hash: u32, place: usize) -> usize {
        let found = self.probe(hash).find(|(_, (_, other))| *other == place);
        found.expect("every item of the list is in the index").0
    }

    fn insert(&mut self, hash: u32, place: usize) {
        let mask = self.slots.len() - 1;
        let mut slot = hash as usize & mask;
        while self.slots[slot].is_some() {
            slot = (slot + 1) & mask;
        }
        self.slots[slot] = Some((hash, place as u32));
    }

    fn relocate(&mut self, hash: u32, from: usize, to: usize) {
        let slot = self.slot(hash, from);
        self.slots[slot] = Some((hash, to as u32));
    }

    /// Frees a slot, and moves back those behind it that a search would no longer reach.
    fn remove(&mut self, hash: u32, place: usize) {
        let mask = self.slots.len() - 1;
        let mut free = self.slot(hash, place);
        let mut next = free;
        loop {
            next = (next + 1) & mask;
            let Some((hash, _)) = self.slots[next] else { break };
            let home = hash as usize & mask;
            if (next.wrapping_sub(home) & mask) >= (next.wrapping_sub(free) & mask) {
                self.slots[free] = self.slots[next];
                free = next;
            }
        }
        self.slots[free] = None;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::random::Stream;

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Silent;

    crate::protocol!(Silent { Timer = u64 });

    /// A plain list of names that does the same.
    #[derive(Default)]
    struct Plain(Vec<(u64, u64)>);

    impl Plain {
        fn remove(&mut self, timer: u64) -> Option<u64> {
            let place = self.0.iter().position(|(other, _)| *other == timer)?;
            Some(self.0.swap_remove(place).1)
        }
    }

    #[test]
    fn many_timers_are_found_as_few_are_and_keep_their_order() {
        let mut rng = Stream::new(3, Domain::Client, 0);
        let mut timers = Timers::<Silent>::new(1, NodeId(0));
        let mut plain = Plain::default();
        for round in 0..20_000_u64 {
            // The number of timers rises to hundreds and falls to none, again and again.
            let (timer, rises) = (rng.below(400), round / 2_000 % 2 == 0);
            if rng.below(4) < if rises { 3 } else { 1 } {
                match timers.find(timer) {
                    Some(armed) => armed.serial = round,
                    None => timers.add(Armed { timer, event: None, cause: RecordId(0), serial: round }),
                }
                match plain.0.iter_mut().find(|(other, _)| *other == timer) {
                    Some((_, serial)) => *serial = round,
                    None => plain.0.push((timer, round)),
                }
            } else {
                assert_eq!(timers.remove(timer).map(|armed| armed.serial), plain.remove(timer));
            }
            assert!(timers.armed().iter().map(|armed| (armed.timer, armed.serial)).eq(plain.0.iter().copied()));
        }
        assert_eq!(timers.take_all().len(), plain.0.len());
        assert!(timers.find(1).is_none());
    }
}
