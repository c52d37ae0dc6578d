//! The steps that a state allows.
//!
//! Two rules of partial-order reduction leave out steps that lead to nothing new:
//!
//! 1. A message that its receiver would ignore is not delivered. It stays in flight, which allows all that its loss would.
//! 2. Steps of two nodes that do not affect each other are taken in one order only, the lower node first (a sleep set of one step).
//!    A breadth-first search has found the state after the lower node's step earlier, and takes the other step from there.
//!
//! Neither applies to a search for cycles, which needs every step.

use super::bounds::{Bounds, CRASHES, DUPLICATES, LOSSES, OPERATIONS};
use super::observer::{Judged, Observer};
use super::state::{self, Block, Edge, Head};
use super::symmetry::{Part, Symmetry};
use super::tables::{Cache, Input, Moment, Packet, Transition};
use crate::check::NO_PANIC;

/// What is fixed for a whole search.
#[derive(Clone, Copy)]
pub(super) struct Rules<'a> {
    pub(super) bounds: &'a Bounds,
    pub(super) nodes: usize,
    /// How many memories of monitors a state has: one for each permutation, or none.
    pub(super) memories: usize,
    /// Whether some monitor sees the order of steps.
    pub(super) order_matters: bool,
    pub(super) skips_ignored: bool,
    pub(super) sleeps: bool,
}

/// A state that is continued.
#[derive(Clone, Copy)]
pub(super) struct Source<'b> {
    pub(super) number: u32,
    pub(super) head: &'b Head,
    pub(super) words: &'b [u32],
}

/// The states that steps led to, new or not.
#[derive(Default)]
pub(super) struct Successors {
    pub(super) states: Block,
    pub(super) fingerprints: Vec<u128>,
    /// The step after the last of them, if it broke a property.
    pub(super) broken: Option<(&'static str, Edge)>,
}

/// One thread of a search.
pub(super) struct Worker<'s, 'a> {
    pub(super) rules: Rules<'a>,
    pub(super) cache: Cache<'s, 'a>,
    pub(super) observer: Observer<'a>,
    pub(super) symmetry: Symmetry,
    /// The list of the state that is being made.
    pub(super) next: Vec<u32>,
    pub(super) scratch: Scratch,
}

/// Room for the images of a state.
#[derive(Default)]
pub(super) struct Scratch {
    rows: Vec<usize>,
    locals: Vec<u32>,
    packets: Vec<u32>,
}

impl Rules<'_> {
    /// Where the messages begin in the list of a state.
    #[inline]
    pub(super) fn packets(&self) -> usize {
        self.nodes + self.memories
    }

    /// Whether the other order of two steps is taken instead.
    #[inline]
    fn is_asleep(&self, last: &Transition, next: &Transition) -> bool {
        let talk = (last.receivers >> next.node | next.receivers >> last.node) & 1 == 1;
        let seen = self.order_matters && last.visible && next.visible;
        next.node < last.node && !talk && !seen && !last.global && !next.global
    }

    /// Puts the messages of a step in flight. False if a search for cycles has no room for one: to lose it would not be fair.
    #[inline]
    fn send(&self, step: &Transition, words: &mut Vec<u32>) -> bool {
        let (bounds, first) = (self.bounds, self.packets());
        let is_own = |packet: Packet| packet.from() == step.node && packet.to() == step.node;
        if step.crashes > 0 || step.flushes {
            let is_lost = |packet: Packet| {
                if packet.from() == packet.to() { step.crashes > 0 && is_own(packet) } else { step.flushes }
            };
            words.extract_if(first.., |word| is_lost(Packet(*word))).for_each(drop);
        }
        for (nth, packet) in step.sends.iter().enumerate() {
            let start = first + words[first..].partition_point(|word| Packet(*word).link() < packet.link());
            let end = start + words[start..].iter().take_while(|word| Packet(**word).link() == packet.link()).count();
            let is_set = bounds.duplicates.is_none() && !bounds.is_fifo(packet.from(), packet.to());
            if is_set && words[start..end].contains(&packet.0) || is_own(*packet) && nth < step.sent_before_crash {
                continue;
            }
            words.insert(end, packet.0);
            if !is_own(*packet) && bounds.messages.is_some_and(|most| end - start >= usize::from(most)) {
                if bounds.liveness {
                    return false;
                }
                words.remove(start);
            }
        }
        true
    }
}

impl Worker<'_, '_> {
    /// Takes all steps from a state, node by node. Tells whether anything but a fault could happen if there were no bounds.
    pub(super) fn expand(&mut self, source: Source, out: &mut Successors) -> bool {
        let Rules { bounds, nodes, .. } = self.rules;
        if (source.head.steps as usize) < nodes {
            return self.take(source, source.head.steps as usize, Input::Start, None, None, out);
        }
        let (mut place, mut busy) = (self.rules.packets(), false);
        for node in 0..nodes {
            while source.words.get(place).is_some_and(|word| Packet(*word).to() == node) {
                busy |= self.deliver(source, place, out);
                place += 1;
            }
            let local = &self.cache.locals[source.words[node] as usize];
            let (timers, syncs, asks) =
                (local.budgets.len(), local.prospects.awaits_sync, local.prospects.operation.is_some());
            busy |= timers > 0 || syncs || asks;
            for timer in 0..timers {
                let budget = self.cache.locals[source.words[node] as usize].budgets[timer];
                self.take(source, node, Input::Timer(timer as u32), Some(budget), None, out);
            }
            let crashes = source.head.used[CRASHES] < bounds.crashes && bounds.may_crash[node];
            for (possible, input) in [(syncs, Input::Sync), (asks, Input::Ask), (crashes, Input::Crash)] {
                if possible {
                    self.take(source, node, input, None, None, out);
                }
            }
        }
        busy
    }

    /// The message at a place arrives, arrives and stays in flight, or is lost.
    #[inline]
    fn deliver(&mut self, source: Source, place: usize, out: &mut Successors) -> bool {
        let (bounds, packet) = (self.rules.bounds, Packet(source.words[place]));
        let (to, fifo) = (packet.to(), bounds.is_fifo(packet.from(), packet.to()));
        let before = source.words[self.rules.packets()..place].iter().rev().map(|word| Packet(*word));
        if before.take_while(|older| older.link() == packet.link()).any(|older| fifo || older == packet) {
            return false;
        }
        let mut busy = false;
        if fifo || bounds.duplicates.is_some() {
            busy |= self.take(source, to, Input::Receive(packet), None, Some(place), out);
        }
        if packet.from() != to && bounds.duplicates != Some(0) {
            busy |= self.take(source, to, Input::Receive(packet), Some(DUPLICATES), None, out);
        }
        if packet.from() != to && (fifo || bounds.liveness) {
            self.take(source, to, Input::Lose(packet), Some(LOSSES), Some(place), out);
        }
        busy
    }

    /// Takes the transitions of an input, which may use a budget and take the message at a place out of flight. Tells whether one
    /// of them has an effect.
    #[inline]
    fn take(
        &mut self,
        source: Source,
        node: usize,
        input: Input,
        budget: Option<usize>,
        consumed: Option<usize>,
        out: &mut Successors,
    ) -> bool {
        let (rules, mut used, mut busy) = (self.rules, source.head.used, false);
        if budget.is_some_and(|budget| !rules.bounds.spend(&mut used, budget)) {
            return false;
        }
        // An ignored message must leave a link on which it is in the way of others.
        let in_the_way = consumed.is_some_and(|place| {
            rules.bounds.messages > Some(1) || rules.bounds.is_fifo(Packet(source.words[place]).from(), node)
        });
        let sleeps = rules.sleeps && source.head.steps as usize > rules.nodes;
        let moment = Moment {
            now: source.head.now,
            operations: if rules.bounds.is_client[node] { used[OPERATIONS] } else { 0 },
        };
        for number in self.cache.outcomes(source.words[node], input, moment) {
            let step = &self.cache.transitions[number as usize];
            let ignored = !step.visible && step.sends.is_empty() && !in_the_way;
            busy |= !ignored;
            if ignored && rules.skips_ignored
                || step.exceeds
                || step.crashes > rules.bounds.crashes - used[CRASHES]
                || sleeps && rules.is_asleep(&self.cache.transitions[source.head.edge.transition()], step)
                || out.broken.is_some()
            {
                continue;
            }
            let edge = Edge::new(source.number, number, budget == Some(DUPLICATES));
            let head = Head { used, edge, steps: source.head.steps + 1, ..*source.head };
            out.broken = self.apply(source, head, consumed, out).err().map(|property| (property, edge));
        }
        busy
    }

    /// Makes the state after a step.
    fn apply(&mut self, source: Source, mut head: Head, consumed: Option<usize>, out: &mut Successors) -> Judged {
        let (Rules { bounds, nodes, memories, .. }, number) = (self.rules, head.edge.transition());
        let (step, next) = (&self.cache.transitions[number], &mut self.next);
        if step.panics {
            return Err(NO_PANIC.name);
        }
        head.now = step.now;
        head.used[CRASHES] += step.crashes;
        head.used[OPERATIONS] += step.operations;
        step.marks.iter().for_each(|mark| head.history.add(*mark));
        source.words.clone_into(next);
        next[step.node] = step.target;
        if let Some(place) = consumed {
            next.remove(place);
        }
        if !self.rules.send(step, next) {
            return Ok(());
        }
        if memories > 0 && step.visible {
            next[nodes] = self.observer.step(&self.cache, &source.words[..nodes], next[nodes], number as u32)?;
        }
        let view = state::view(&next[..nodes], if memories > 0 { next[nodes] } else { 0 });
        let mut fingerprint = state::fingerprint(bounds, &head, view, &next[nodes + memories..]);
        if self.symmetry.permutations.len() > 1 {
            fingerprint = fingerprint.wrapping_add(self.images(source, &head).unwrap_or_default());
        }
        out.states.push(head, &self.next);
        out.fingerprints.push(fingerprint);
        Ok(())
    }

    /// The sum of the fingerprints of the new state's other images. Monitors follow each image, so that their memory is renamed too.
    fn images(&mut self, source: Source, head: &Head) -> Option<u128> {
        let (Rules { bounds, nodes, memories, .. }, cache) = (self.rules, &self.cache);
        let Scratch { rows, locals, packets } = &mut self.scratch;
        rows.clear();
        for (part, words) in [(Part::Local, &source.words[..nodes]), (Part::Packet, &self.next[nodes + memories..])] {
            for word in words {
                rows.push(self.symmetry.fetch(cache, part, *word)?);
            }
        }
        let steps = self.symmetry.fetch(cache, Part::Transition, head.edge.transition() as u32)?;
        let ((before, in_flight), images, mut sum) = (rows.split_at(nodes), &self.symmetry.images, 0_u128);
        locals.resize(nodes, 0);
        for (nth, to) in self.symmetry.permutations.iter().enumerate().skip(1) {
            before.iter().zip(to).for_each(|(row, to)| locals[*to] = images[row + nth]);
            let step = &cache.transitions[images[steps + nth] as usize];
            if memories > 0 && step.visible {
                let memory = &mut self.next[nodes + nth];
                // The step itself broke nothing, so a property tells the servers apart.
                let judged = self.observer.step(cache, locals, *memory, images[steps + nth]);
                *memory = judged.inspect_err(|_| cache.store().symmetry.broken_by = Some(usize::MAX)).ok()?;
            }
            locals[step.node] = step.target;
            packets.clear();
            packets.extend(in_flight.iter().map(|row| images[row + nth]));
            let view = state::view(locals, if memories > 0 { self.next[nodes + nth] } else { 0 });
            sum = sum.wrapping_add(state::fingerprint(bounds, head, view, packets));
        }
        Some(sum)
    }
}
