//! Finds the datagram that has arrived among those that were sent. Any of them may be lost or overtaken, so only its bytes tell.

use std::collections::BTreeMap;
use std::sync::Arc;

/// The datagrams from one socket to another that have not arrived. `T` stands for each.
pub(super) struct Datagrams<T>(BTreeMap<Arc<[u8]>, Copies<T>>);

/// Those with the same bytes.
struct Copies<T> {
    unread: Vec<T>,
    /// Whether one has arrived while several were under way, so that it is not known which.
    are_confused: bool,
}

impl<T> Default for Datagrams<T> {
    fn default() -> Self {
        Self(BTreeMap::new())
    }
}

impl<T> Datagrams<T> {
    pub(super) fn send(&mut self, bytes: Arc<[u8]>, datagram: T) {
        self.0.entry(bytes).or_insert(Copies { unread: Vec::new(), are_confused: false }).unread.push(datagram);
    }

    /// The last that was sent with these bytes, and whether it is certainly the one that has arrived.
    pub(super) fn receive(&mut self, bytes: &[u8]) -> Option<(T, bool)> {
        let copies = self.0.get_mut(bytes)?;
        copies.are_confused |= copies.unread.len() > 1;
        let received = (copies.unread.pop()?, !copies.are_confused);
        if copies.unread.is_empty() {
            self.0.remove(bytes);
        }
        Some(received)
    }

    /// Those that have certainly not arrived.
    pub(super) fn unread(&self) -> impl Iterator<Item = &T> {
        self.0.values().filter(|copies| !copies.are_confused).flat_map(|copies| &copies.unread)
    }
}
