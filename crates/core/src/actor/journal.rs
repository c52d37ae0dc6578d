//! What a disk tells observers about its changes.
//!
//! A state alone does not say how it came about: that a row was written twice, or in which order two were. So a disk may keep a journal
//! of what was done to it. Observers look after every event; what they have had a chance to read goes
//! ([`Durable::observed`](super::Durable::observed)), so that long runs cost no more memory than short ones. Actors must not read it:
//! a real disk has none.

/// Entries in the order of their writing. Only the latest are there, but all are counted.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Journal<T> {
    gone: usize,
    entries: Vec<T>,
}

impl<T> Default for Journal<T> {
    fn default() -> Self {
        Self { gone: 0, entries: Vec::new() }
    }
}

impl<T> Journal<T> {
    pub fn push(&mut self, entry: T) {
        self.entries.push(entry);
    }

    /// How many entries there ever were.
    pub fn count(&self) -> usize {
        self.gone + self.entries.len()
    }

    /// What was written since there were `count` entries: for an observer that notes the count whenever it looks. Nothing if there are fewer,
    /// because the disk was wiped.
    pub fn since(&self, count: usize) -> &[T] {
        self.entries.get(count.saturating_sub(self.gone)..).unwrap_or_default()
    }

    /// Lets go what observers have seen.
    pub fn observed(&mut self) {
        self.gone += self.entries.len();
        self.entries.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::Journal;

    #[test]
    fn an_observer_reads_every_entry_once() {
        let (mut journal, mut read) = (Journal::default(), 0);
        for round in 1..4 {
            (0..round).for_each(|entry| journal.push(entry));
            assert_eq!(journal.since(read).len(), round);
            read = journal.count();
            assert!(journal.since(read).is_empty());
            journal.observed();
            assert!(journal.since(read).is_empty());
        }
        assert_eq!(journal.count(), 6);
        assert!(Journal::<u8>::default().since(read).is_empty(), "a wiped disk shows less than before");
    }
}
