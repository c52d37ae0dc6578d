//! When writes become durable.
//!
//! A node writes as often as it likes; what it wrote is durable once a sync that began afterwards has ended. One sync runs
//! at a time and includes all writes made before it began (group commit). A write may be *lazy*: nothing waits for it and
//! it begins no sync, but the next sync includes it. This module only counts writes; the layers above keep their content.

use super::distribution::Distribution;
use super::random::{Domain, Draws};
use super::time::Span;

/// The count of a disk's writes, from the first of the run to the last.
#[derive(Clone, Debug)]
#[repr(C)]
pub struct SyncQueue {
    written: u64,
    durable: u64,
    /// The last write that is not lazy.
    forced: u64,
    distribution: Distribution,
    key: u64,
    syncs: u64,
    /// The sync under way makes the writes up to this one durable.
    syncing: Option<u64>,
}

impl SyncQueue {
    /// The disk of node `node`, whose syncs take as long as `distribution` says.
    pub fn new(seed: u64, node: u32, distribution: Distribution) -> Self {
        let key = Draws::key(seed, Domain::Disk, u64::from(node));
        Self { distribution, key, syncs: 0, written: 0, durable: 0, forced: 0, syncing: None }
    }

    /// Whether a write is durable the moment it is made.
    pub fn is_instant(&self) -> bool {
        self.distribution.is_zero()
    }

    /// The number of the last write; they count from one.
    pub fn written(&self) -> u64 {
        self.written
    }

    /// The number of the last write that was not lazy.
    pub fn forced(&self) -> u64 {
        self.forced
    }

    /// Writes up to this number are durable.
    pub fn durable(&self) -> u64 {
        self.durable
    }

    /// Counts one write that is not lazy.
    pub fn write(&mut self) {
        self.write_lazily();
        self.forced = self.written;
    }

    /// Counts one lazy write.
    pub fn write_lazily(&mut self) {
        self.written += 1;
        if self.is_instant() {
            self.durable = self.written;
        }
    }

    /// Whether a write that is not lazy is still to become durable.
    #[inline]
    pub fn is_behind(&self) -> bool {
        self.durable < self.forced
    }

    /// Begins a sync if one is needed and none is under way; returns how long it will take.
    #[inline]
    pub fn begin(&mut self) -> Option<Span> {
        if self.syncing.is_some() || !self.is_behind() {
            return None;
        }
        self.syncing = Some(self.written);
        let span = self.distribution.draw(Draws::of(self.key, self.syncs).bits(0));
        self.syncs += 1;
        Some(span)
    }

    /// The sync under way has ended; tells how many writes became durable.
    pub fn end(&mut self) -> u64 {
        let upto = self.syncing.take().expect("only a sync that has begun can end");
        upto - std::mem::replace(&mut self.durable, upto)
    }

    /// The node crashed: writes that are not durable never happened. Tells how many.
    pub fn crash(&mut self) -> u64 {
        self.syncing = None;
        self.forced = self.forced.min(self.durable);
        std::mem::replace(&mut self.written, self.durable) - self.durable
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sync_takes_along_what_was_written_before_it_began_and_no_more() {
        let mut disk = SyncQueue::new(1, 0, Distribution::Constant(Span::from_millis(2)));
        assert_eq!(disk.begin(), None);
        disk.write();
        assert_eq!(disk.begin(), Some(Span::from_millis(2)));
        disk.write();
        assert_eq!(disk.begin(), None, "one sync at a time");
        assert_eq!((disk.end(), disk.durable()), (1, 1));
        disk.begin();
        assert_eq!((disk.crash(), disk.written()), (1, 1));
    }

    #[test]
    fn a_lazy_write_waits_for_the_sync_of_another_write() {
        let mut disk = SyncQueue::new(1, 0, Distribution::Constant(Span::from_millis(2)));
        disk.write_lazily();
        assert_eq!((disk.begin(), disk.is_behind()), (None, false));
        disk.write();
        disk.begin();
        assert_eq!((disk.end(), disk.is_behind()), (2, false));
        disk.write_lazily();
        assert_eq!((disk.crash(), disk.is_behind(), disk.begin()), (1, false, None));
    }
}
