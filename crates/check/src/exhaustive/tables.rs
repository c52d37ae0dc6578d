//! The states of single nodes, the messages and the transitions, each under a number.
//!
//! Threads share one [`Store`] behind a lock, and each has a [`Cache`] of it. The numbers depend on which thread came first, so nothing
//! is ever ordered by them.
#![allow(clippy::disallowed_types, reason = "these hash tables have no random seed and are never iterated")]

use super::bounds::Bounds;
use super::subject::{Mark, Subject, Value};
use super::symmetry::Symmetry;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::steered::Prospects;
use std::collections::{HashMap, HashSet};
use std::hash::{BuildHasherDefault, Hasher};
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

pub(super) type Map<V> = HashMap<u128, V, BuildHasherDefault<Fold>>;
pub(super) type Set = HashSet<u128, BuildHasherDefault<Fold>>;

/// Hashes a key of 128 bits with one multiplication.
#[derive(Default)]
pub(super) struct Fold(u64);

impl Hasher for Fold {
    #[inline]
    fn write_u128(&mut self, key: u128) {
        self.0 = fold(key as u64 ^ 0x243f_6a88_85a3_08d3, (key >> 64) as u64 ^ 0x9e37_79b9_7f4a_7c15);
    }

    fn write(&mut self, _: &[u8]) {
        unreachable!("keys have 128 bits");
    }

    #[inline]
    fn finish(&self) -> u64 {
        self.0
    }
}

/// Both halves of a product in one word.
#[inline]
pub(super) fn fold(a: u64, b: u64) -> u64 {
    let product = u128::from(a) * u128::from(b);
    product as u64 ^ (product >> 64) as u64
}

/// A message in one word: its receiver, its sender, and the number of its content.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Packet(pub(super) u32);

impl Packet {
    const CONTENT_BITS: u32 = 22;

    pub(super) fn new(from: NodeId, to: NodeId, content: u32) -> Self {
        assert!(content >> Self::CONTENT_BITS == 0, "a search stops before it runs out of numbers");
        Self((to.0 << 5 | from.0) << Self::CONTENT_BITS | content)
    }

    /// Orders links by their receivers.
    #[inline]
    pub(super) fn link(self) -> u32 {
        self.0 >> Self::CONTENT_BITS
    }

    #[inline]
    pub(super) fn from(self) -> usize {
        self.link() as usize & 31
    }

    #[inline]
    pub(super) fn to(self) -> usize {
        self.link() as usize >> 5
    }

    pub(super) fn content(self) -> usize {
        self.0 as usize & ((1 << Self::CONTENT_BITS) - 1)
    }
}

/// What happens to a node.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Input {
    Start,
    Receive(Packet),
    Lose(Packet),
    /// The timer at this place.
    Timer(u32),
    Ask,
    Sync,
    Crash,
}

/// What a step depends on besides its node and its input.
#[derive(Clone, Copy, Default)]
pub(super) struct Moment {
    pub(super) now: Time,
    /// For a client: how many operations have begun. The next one gets the next number.
    pub(super) operations: u8,
}

impl Input {
    /// The key of this input to a state of a node at a moment.
    #[inline]
    pub(super) fn key(self, local: u32, moment: Moment) -> u128 {
        let (kind, detail) = match self {
            Self::Start => (0, 0),
            Self::Receive(packet) => (1, packet.0),
            Self::Lose(packet) => (2, packet.0),
            Self::Timer(place) => (3, place),
            Self::Ask => (4, 0),
            Self::Sync => (5, 0),
            Self::Crash => (6, 0),
        };
        // The receiver of a message is known from `local`, so its five bits are shifted out.
        let rest = u64::from(detail) << 37 | u64::from(moment.operations) << 29 | u64::from(local << 3 | kind);
        u128::from(moment.now.as_nanos()) << 64 | u128::from(rest)
    }
}

/// What the search knows of a state of one node.
pub(super) struct Local {
    pub(super) node: NodeId,
    pub(super) prospects: Prospects,
    /// The budget that each timer uses.
    pub(super) budgets: Vec<usize>,
}

/// One event within a transition.
pub(super) struct Event {
    pub(super) input: Input,
    pub(super) choices: Vec<u64>,
    /// The node before it, and as monitors see it afterwards.
    pub(super) before: u32,
    pub(super) after: u32,
}

/// One step of one node: an input, and the syncs, crashes and restarts that follow at once.
#[derive(Default)]
pub(super) struct Transition {
    pub(super) node: usize,
    pub(super) target: u32,
    pub(super) now: Time,
    pub(super) events: Vec<Event>,
    pub(super) sends: Vec<Packet>,
    /// How many of the messages it sent before its last crash.
    pub(super) sent_before_crash: usize,
    pub(super) receivers: u32,
    pub(super) marks: Vec<Mark>,
    pub(super) crashes: u8,
    pub(super) operations: u8,
    pub(super) panics: bool,
    /// Whether it takes a gauge beyond its bound.
    pub(super) exceeds: bool,
    /// Whether it changes anything but the messages in flight.
    pub(super) visible: bool,
    /// Whether the messages between nodes are lost before it.
    pub(super) flushes: bool,
    /// Whether it changes what all nodes share: the time, all messages, or the history of the clients.
    pub(super) global: bool,
}

/// Values under numbers, each once.
#[derive(Default)]
pub(super) struct Interned {
    numbers: Map<u32>,
    pub(super) values: Vec<Value>,
}

impl Interned {
    pub(super) fn number(&mut self, fingerprint: u128, value: impl FnOnce() -> Value) -> u32 {
        *self.numbers.entry(fingerprint).or_insert_with(|| {
            self.values.push(value());
            self.values.len() as u32 - 1
        })
    }
}

/// All that has a number. The first snapshots are those of the nodes before their start.
pub(super) struct Store<'a> {
    pub(super) bounds: &'a Bounds,
    /// The world in which handlers run.
    pub(super) subject: Box<dyn Subject + 'a>,
    pub(super) snapshots: Interned,
    pub(super) messages: Interned,
    pub(super) memories: Interned,
    /// One for each snapshot.
    pub(super) locals: Vec<Arc<Local>>,
    pub(super) transitions: Vec<Arc<Transition>>,
    /// The transitions for each [key](Input::key).
    pub(super) known: Map<Range<u32>>,
    pub(super) symmetry: Symmetry,
    pub(super) choices_left_out: bool,
    /// The most transitions that one input has.
    pub(super) widest: usize,
}

impl<'a> Store<'a> {
    pub(super) fn new(bounds: &'a Bounds, subject: Box<dyn Subject + 'a>, symmetry: Symmetry) -> Self {
        let (snapshots, messages, memories, locals, transitions, known, choices_left_out) = Default::default();
        let mut store = Self {
            bounds,
            subject,
            snapshots,
            messages,
            memories,
            locals,
            transitions,
            known,
            symmetry,
            choices_left_out,
            widest: 1,
        };
        for node in 0..bounds.names.len() as u32 {
            store.save(NodeId(node));
        }
        store
    }

    /// The number of the state in which a node of the world is now.
    pub(super) fn save(&mut self, node: NodeId) -> u32 {
        self.snapshots.number(self.subject.fingerprint(node), || {
            let prospects = self.subject.prospects(node);
            let budgets = prospects.timers.iter().map(|(name, _)| self.bounds.budget_of(node, name)).collect();
            self.locals.push(Arc::new(Local { node, prospects, budgets }));
            self.subject.snapshot(node)
        })
    }

    /// Whether half of the numbers for messages or snapshots are taken.
    pub(super) fn is_full(&self) -> bool {
        self.messages.values.len() >> (Packet::CONTENT_BITS - 1) > 0 || self.locals.len() >> 25 > 0
    }
}

/// What one thread has seen of the store.
pub(super) struct Cache<'s, 'a> {
    store: &'s Mutex<Store<'a>>,
    pub(super) locals: Vec<Arc<Local>>,
    pub(super) transitions: Vec<Arc<Transition>>,
    known: Map<Range<u32>>,
}

impl<'s, 'a> Cache<'s, 'a> {
    pub(super) fn new(store: &'s Mutex<Store<'a>>) -> Self {
        Self { store, locals: Vec::new(), transitions: Vec::new(), known: Map::default() }
    }

    pub(super) fn store(&self) -> MutexGuard<'s, Store<'a>> {
        // The panic of the other thread ends the search, and is the one to report.
        self.store.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Learns what other threads have added.
    pub(super) fn refresh(&mut self) {
        let store = self.store();
        self.locals.extend_from_slice(&store.locals[self.locals.len()..]);
        self.transitions.extend_from_slice(&store.transitions[self.transitions.len()..]);
    }

    /// The numbers of the transitions that an input can cause.
    #[inline]
    pub(super) fn outcomes(&mut self, local: u32, input: Input, moment: Moment) -> Range<u32> {
        let key = input.key(local, moment);
        if let Some(known) = self.known.get(&key) {
            return known.clone();
        }
        let outcomes = self.store().outcomes_with_images(local, input, moment);
        self.known.insert(key, outcomes.clone());
        self.refresh();
        outcomes
    }
}
