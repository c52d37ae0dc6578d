//! The messages of a log, and the log of each key as far as clients have read it.

use super::acts::Act;
use crate::history::{Datum, History};
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::trace::Outcome;

/// What the history says about a message.
pub(super) struct Message<'a> {
    pub(super) key: usize,
    pub(super) value: &'a Datum,
    /// How many times it was sent, those apart that failed.
    pub(super) sent: usize,
    /// When its first sending began.
    pub(super) begun: u32,
    /// The first sending that was acknowledged.
    pub(super) acknowledged: Option<u32>,
    pub(super) failed: Option<u32>,
    /// When the first poll that has it ended, and which one that is.
    pub(super) polled: Option<(u32, u32)>,
    /// Its different offsets, each with an operation that says so.
    pub(super) offsets: Vec<(i64, u32)>,
}

/// That an offset holds a message, and an operation that says so.
pub(super) struct Entry {
    pub(super) offset: i64,
    pub(super) message: usize,
    pub(super) place: u32,
}

/// A key and its log.
#[derive(Default)]
pub(super) struct Key {
    pub(super) name: String,
    /// By offset, and each message of an offset once.
    pub(super) log: Vec<Entry>,
    /// The highest offset that was polled, and by which operation.
    highest: Option<(i64, u32)>,
    /// When the last poll began that may have returned messages of this key, and which one that is.
    last_poll: Option<(u32, u32)>,
}

pub(super) struct Messages<'a> {
    pub(super) keys: Vec<Key>,
    names: OrderedMap<String, usize>,
    places: OrderedMap<(usize, &'a Datum), usize>,
    messages: Vec<Message<'a>>,
    pub(super) polls: usize,
    /// Whether a transaction both sends and polls.
    pub(super) mixed: bool,
}

impl<'a> Messages<'a> {
    pub(super) fn of(history: &History, acts: &[(u32, Act<'a>)]) -> Self {
        let mut all = Self {
            keys: Vec::new(),
            names: OrderedMap::new(),
            places: OrderedMap::new(),
            messages: Vec::new(),
            polls: 0,
            mixed: false,
        };
        let mut sender = None;
        let mut poller = None;
        for (place, act) in acts {
            match act {
                Act::Send { key, message, offset, outcome } => {
                    all.send(history, *place, (key, message), *offset, *outcome);
                    sender = Some(*place).filter(|_| *outcome == Outcome::Ok);
                }
                Act::Poll { key, batch } => {
                    for (offset, value) in batch {
                        all.poll(history, *place, (key, value), *offset);
                    }
                }
                Act::Polled => {
                    all.polls += 1;
                    poller = Some(*place);
                }
                Act::Take { .. } | Act::Restart => {}
            }
            all.mixed |= sender.is_some() && sender == poller;
        }
        for key in &mut all.keys {
            key.log.order_by_key(|entry| (entry.offset, entry.message));
            key.log.dedup_by_key(|entry| (entry.offset, entry.message));
            for entry in &key.log {
                all.messages[entry.message].offsets.push((entry.offset, entry.place));
            }
        }
        all.cover(history, acts);
        all
    }

    fn key(&mut self, name: &str) -> usize {
        if let Some(key) = self.names.get(name) {
            return *key;
        }
        let key = self.keys.len();
        self.names.insert(name.to_owned(), key);
        self.keys.push(Key { name: name.to_owned(), ..Key::default() });
        key
    }

    fn message(&mut self, key: &str, value: &'a Datum) -> usize {
        let key = self.key(key);
        let next = self.messages.len();
        let place = *self.places.entry((key, value)).or_insert(next);
        if place == next {
            self.messages.push(Message {
                key,
                value,
                sent: 0,
                begun: u32::MAX,
                acknowledged: None,
                failed: None,
                polled: None,
                offsets: Vec::new(),
            });
        }
        place
    }

    fn send(&mut self, history: &History, place: u32, what: (&str, &'a Datum), offset: Option<i64>, outcome: Outcome) {
        let at = self.message(what.0, what.1);
        let message = &mut self.messages[at];
        if outcome == Outcome::Failed {
            message.failed = message.failed.or(Some(place));
            return;
        }
        message.sent += 1;
        message.begun = message.begun.min(history.operations[place as usize].invoked.order);
        if outcome == Outcome::Ok {
            message.acknowledged = message.acknowledged.or(Some(place));
        }
        if let Some(offset) = offset {
            let key = message.key;
            self.keys[key].log.push(Entry { offset, message: at, place });
        }
    }

    fn poll(&mut self, history: &History, place: u32, what: (&str, &'a Datum), offset: i64) {
        let at = self.message(what.0, what.1);
        let message = &mut self.messages[at];
        let ended = history.operations[place as usize].ended().map_or(u32::MAX, |end| end.order);
        message.polled = message.polled.into_iter().chain([(ended, place)]).min();
        let key = &mut self.keys[message.key];
        key.log.push(Entry { offset, message: at, place });
        key.highest = key.highest.max(Some((offset, place)));
    }

    /// Notes for each key when it was polled last. A client without an `assign` may poll any key.
    fn cover(&mut self, history: &History, acts: &[(u32, Act<'_>)]) {
        let mut taken: Vec<Option<Vec<usize>>> = vec![None; history.processes.len()];
        let mut of_all = None;
        for (place, act) in acts {
            let operation = &history.operations[*place as usize];
            let mine = &mut taken[operation.process as usize];
            match act {
                Act::Take { keys, .. } => {
                    *mine = Some(keys.iter().filter_map(|key| self.names.get(key).copied()).collect());
                }
                Act::Restart => *mine = None,
                Act::Polled => {
                    let poll = Some((operation.invoked.order, *place));
                    match mine {
                        None => of_all = of_all.max(poll),
                        Some(keys) => {
                            for key in keys {
                                self.keys[*key].last_poll = self.keys[*key].last_poll.max(poll);
                            }
                        }
                    }
                }
                Act::Send { .. } | Act::Poll { .. } => {}
            }
        }
        for key in &mut self.keys {
            key.last_poll = key.last_poll.max(of_all);
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        !self.messages.iter().any(|message| message.acknowledged.is_some() || message.polled.is_some())
    }

    /// Every message that was sent or polled, apart from those whose sending failed and that were never polled.
    pub(super) fn all(&self) -> impl Iterator<Item = &Message<'a>> {
        self.messages.iter().filter(|message| message.sent > 0 || message.polled.is_some())
    }

    pub(super) fn get(&self, place: usize) -> &Message<'a> {
        &self.messages[place]
    }

    pub(super) fn find(&self, key: &str, value: &Datum) -> Option<&Message<'a>> {
        let key = self.names.get(key)?;
        self.places.get(&(*key, value)).map(|place| &self.messages[*place])
    }

    pub(super) fn key_named(&self, name: &str) -> Option<&Key> {
        self.names.get(name).map(|key| &self.keys[*key])
    }

    /// The operation that polled a higher offset than the message has.
    pub(super) fn reader_after(&self, message: &Message<'_>) -> Option<u32> {
        let (highest, place) = self.keys[message.key].highest?;
        message.offsets.first().filter(|(offset, _)| *offset <= highest).map(|_| place)
    }

    /// The last poll of the message's key, if it began after the message was acknowledged.
    pub(super) fn poll_after(&self, history: &History, message: &Message<'_>, sender: u32) -> Option<u32> {
        let ended = history.operations[sender as usize].ended()?.order;
        self.keys[message.key].last_poll.filter(|(begun, _)| *begun > ended).map(|(_, place)| place)
    }
}

impl Key {
    /// The first message that exists strictly between two offsets.
    pub(super) fn between(&self, low: i64, high: i64) -> Option<&Entry> {
        let after = self.log.partition_point(|entry| entry.offset <= low);
        self.log.get(after).filter(|entry| entry.offset < high)
    }
}
