//! Looks at a run while it goes on, and writes down what each event made of the nodes.

use super::{Change, Moment, Slot, States};
use crate::texts::Texts;
use crate::timeline::Interval;
use faultlab_core::actor::line::State;
use faultlab_core::actor::state_lines::{News, StateLines};
use faultlab_core::actor::{Node, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::{Step, World};
use std::fmt::Debug;
use std::mem;

/// How much of what `Debug` shows of a memory or a disk is looked at, in bytes.
const LONGEST: usize = 4_000;

/// How many lines are looked at before the watcher gives up.
const BUDGET: u64 = 20_000_000;

/// Labels of lines with their values, in the numbers of [`States`].
type Values = Vec<(u32, u64)>;

/// Records the states of a run's nodes.
pub(super) struct Watcher {
    book: Book,
    seen: Vec<Seen>,
    /// The last record that is looked at.
    last: RecordId,
    looked: u64,
}

/// What was seen of a node when it was last looked at.
#[derive(Default)]
struct Seen {
    now: Face,
    /// As a crash would leave it, if that differs.
    durable: Face,
    unsynced: bool,
    /// What is known of it by now: its lines, those of them that a crash would change, and its numbers.
    known: [Values; 3],
}

/// A node's lines.
#[derive(Default)]
struct Face {
    state_lines: StateLines,
    /// What they follow from if the program does not say that itself: its memory, and what its disk has been through.
    source: Option<(u128, [u64; 4])>,
}

impl Watcher {
    /// Watches within a window of time, no longer than up to the record `last`.
    pub(super) fn new(window: Interval, last: RecordId) -> Self {
        Self { book: Book::new(window), seen: Vec::new(), last, looked: 0 }
    }

    /// Looks at what a step changed, at everything the first time. Whether there will be more to see.
    pub(super) fn step<P: Protocol>(&mut self, world: &World<P>, step: Step) -> bool {
        let States { window, complete, .. } = &self.book.states;
        if step.time > window.to || !complete {
            return false;
        }
        if step.time < window.from {
            return true;
        }
        self.look(world, step.record);
        let enough = self.looked > BUDGET || step.record > self.last;
        if enough {
            (self.book.states.window.to, self.book.states.complete) = (step.time, false);
        }
        !enough
    }

    /// What was seen.
    pub(super) fn states(self) -> States {
        self.book.states
    }

    fn look<P: Protocol>(&mut self, world: &World<P>, record: RecordId) {
        if self.seen.is_empty() {
            self.seen.resize_with(world.len(), Seen::default);
            return world.ids().for_each(|id| self.look_at(world, id, record));
        }
        for (place, id) in world.changed().iter().enumerate() {
            if !world.changed()[..place].contains(id) {
                self.look_at(world, *id, record);
            }
        }
    }

    fn look_at<P: Protocol>(&mut self, world: &World<P>, id: NodeId, record: RecordId) {
        let Self { book, seen, looked, .. } = self;
        let (seen, before) = (&mut seen[id.index()], book.states.changes.len());
        *looked += 1;
        if seen.look(world, id) {
            *looked += (seen.now.state_lines.lines().len() + seen.known[1].len()) as u64;
            book.note_lines(seen);
        }
        for (timer, at) in world.timers(id) {
            let label = book.timer_label(Digest::of(&timer), &timer);
            book.now.push((label, at.unwrap_or(world.now()).as_nanos()));
        }
        book.note_numbers(&mut seen.known[2], world.waiting(id) as u64, world.unsynced(id));
        let changes = (book.states.changes.len() - before) as u32;
        if changes > 0 {
            book.states.moments.push(Moment { record, node: id, changes });
        }
    }
}

impl Seen {
    /// Whether any line of the node may have changed.
    fn look<P: Protocol>(&mut self, world: &World<P>, id: NodeId) -> bool {
        let (node, standing) = (world.node(id), world.disk_standing(id));
        let unsynced = world.unsynced(id) > 0;
        let turned = mem::replace(&mut self.unsynced, unsynced) != unsynced;
        let new = self.now.look(node, node.disk(), standing);
        let durable = unsynced && self.durable.look(node, world.synced(id), standing);
        new || durable || turned
    }
}

impl Face {
    /// Whether any line is new or gone.
    fn look<P: Protocol>(&mut self, node: &Node<P>, disk: &P::Disk, standing: [u64; 4]) -> bool {
        self.state_lines.begin();
        node.actor().describe(disk, &mut self.state_lines);
        if self.state_lines.is_told() {
            return self.state_lines.end();
        }
        // Half of all events leave a node as it was, and to put a state into words takes longer than anything else here.
        let source = Some((node.actor().fingerprint(), standing));
        if self.source == source {
            return false;
        }
        self.source = source;
        State::within(node.actor(), disk, LONGEST).lines.into_iter().for_each(|line| self.state_lines.ready(line));
        self.state_lines.end()
    }
}

/// The states in the making, with the numbers of their labels.
struct Book {
    states: States,
    /// Labels behind their slots' numbers.
    labels: Texts,
    /// The label of each timer, by the timer's digest.
    timers: OrderedMap<u128, u32>,
    /// A text and a list in the making, kept for their memory.
    label: String,
    now: Values,
}

impl Book {
    fn new(window: Interval) -> Self {
        let (labels, label) = (Texts::default(), String::new());
        Self { states: States::none(window), labels, timers: OrderedMap::new(), label, now: Vec::new() }
    }

    fn note_lines(&mut self, seen: &mut Seen) {
        let [state, durable, _] = &mut seen.known;
        for (place, told) in seen.now.state_lines.lines().iter().enumerate() {
            let entry = match told.news {
                News::Nothing => state[place],
                News::Value => (state[place].0, self.text(&told.line.value)),
                News::Line => (self.label(Slot::State, &told.line.label), self.text(&told.line.value)),
            };
            self.now.push(entry);
        }
        self.note(state);
        if seen.unsynced {
            self.gather_durable(&seen.now.state_lines, &seen.durable.state_lines);
        }
        self.note(durable);
    }

    /// Gathers the lines of a durable state that are not as in the state that the node sees; empty ones for lines that it lacks.
    fn gather_durable(&mut self, now: &StateLines, durable: &StateLines) {
        let (now, durable) = (now.lines(), durable.lines());
        for (place, told) in durable.iter().enumerate() {
            if !holds(now, place, |other| other.line == told.line) {
                let entry = (self.label(Slot::Durable, &told.line.label), self.text(&told.line.value));
                self.now.push(entry);
            }
        }
        for (place, told) in now.iter().enumerate() {
            if !holds(durable, place, |other| other.line.label == told.line.label) {
                let entry = (self.label(Slot::Durable, &told.line.label), self.text(""));
                self.now.push(entry);
            }
        }
    }

    /// Notes the timers that were gathered, and these two counts.
    fn note_numbers(&mut self, known: &mut Values, waiting: u64, unsynced: u64) {
        for (slot, count) in [(Slot::Inbox, waiting), (Slot::Unsynced, unsynced)] {
            if count > 0 {
                let entry = (self.label(slot, ""), count);
                self.now.push(entry);
            }
        }
        self.now.sort_unstable();
        self.note(known);
    }

    /// Notes how what was gathered differs from what is known, and takes its place.
    fn note(&mut self, known: &mut Values) {
        let (now, changes) = (&mut self.now, &mut self.states.changes);
        if now != known {
            let new = now.iter().enumerate().filter(|(place, entry)| !holds(known, *place, |known| known == *entry));
            changes.extend(new.map(|(_, (label, value))| Change { label: *label, value: Some(*value) }));
            let stays = |(place, (label, _)): &(usize, &(u32, u64))| holds(now, *place, |(other, _)| other == label);
            let gone = known.iter().enumerate().filter(|entry| !stays(entry));
            changes.extend(gone.map(|(_, (label, _))| Change { label: *label, value: None }));
            mem::swap(now, known);
        }
        now.clear();
    }

    /// The label of a timer, which is put into words only the first time.
    fn timer_label(&mut self, digest: u128, timer: &dyn Debug) -> u32 {
        if let Some(label) = self.timers.get(&digest) {
            return *label;
        }
        let label = self.label(Slot::Alarm, &format!("{timer:?}"));
        self.timers.insert(digest, label);
        label
    }

    fn text(&mut self, text: &str) -> u64 {
        self.states.texts.number(text).into()
    }

    fn label(&mut self, slot: Slot, label: &str) -> u32 {
        self.label.clear();
        self.label.push(char::from(slot as u8));
        self.label.push_str(label);
        let number = self.labels.number(&self.label);
        if number as usize == self.states.labels.len() {
            self.states.labels.push((slot, label.into()));
        }
        number
    }
}

/// Whether a list holds something, most likely at this place.
fn holds<T>(list: &[T], place: usize, is_it: impl Fn(&T) -> bool) -> bool {
    list.get(place).is_some_and(&is_it) || list.iter().any(is_it)
}
