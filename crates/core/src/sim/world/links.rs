//! What becomes of messages that faults of links hold up or change.

use super::{Event, World};
use crate::actor::Protocol;
use crate::engine::ordered::Sorting;
use crate::engine::random::{Domain, Stream};
use crate::engine::trace::{Delivery, RecordId, RecordKind};
use crate::engine::{NodeId, Time};

/// A message on its way.
pub(super) struct Parted<P> {
    pub(super) from: NodeId,
    pub(super) to: NodeId,
    /// The record of its sending.
    pub(super) cause: RecordId,
    pub(super) message: P,
}

/// A message that a fault holds up.
pub(super) struct Clogged<P> {
    by: u32,
    /// Where it comes among those that are let go with it.
    place: u64,
    parted: Parted<P>,
}

impl<P: Protocol> World<P> {
    /// The fault has ended. What it had held up goes on, unless another fault holds it up now.
    pub(super) fn let_go_after(&mut self, fault: usize) {
        for Clogged { place, parted, .. } in self.unclog(&|clogged| clogged.by == fault as u32) {
            match self.network.clogs(parted.from, parted.to) {
                Some(by) => self.clogged.push(Clogged { by, place, parted }),
                None => self.go_on(self.now, parted),
            }
        }
    }

    /// What was held up between these nodes goes on.
    pub(super) fn let_go_within(&mut self, nodes: &[NodeId]) {
        let within = |clogged: &Clogged<P>| nodes.contains(&clogged.parted.from) && nodes.contains(&clogged.parted.to);
        for clogged in self.unclog(&within) {
            self.go_on(self.now, clogged.parted);
        }
    }

    /// Takes these messages out of those that are held up, in the order in which they go on.
    fn unclog(&mut self, is_free: &dyn Fn(&Clogged<P>) -> bool) -> Vec<Clogged<P>> {
        let mut free = Vec::new();
        for clogged in std::mem::take(&mut self.clogged) {
            let list = if is_free(&clogged) { &mut free } else { &mut self.clogged };
            list.push(clogged);
        }
        free.order_by_key(|clogged| clogged.place);
        free
    }

    #[cold]
    pub(super) fn hold_up(&mut self, by: u32, place: u64, parted: Parted<P>) {
        self.clogged.push(Clogged { by, place, parted });
    }

    /// Sends a message that is changed on its way, if there is anything in it to change. The trace has it as it was sent.
    #[cold]
    pub(super) fn send_altered(&mut self, at: Time, by: u64, parted: Parted<P>) {
        let Parted { from, to, cause, mut message } = parted;
        let (kind, size, text) = (message.kind(), message.size(), format!("{message:?}"));
        let altered = message.corrupt(&mut Stream::new(self.seed, Domain::Corruption, by));
        let passage = if altered { Delivery::Altered { at, by } } else { Delivery::Arrives { at } };
        self.stats.count_send(kind, size, &passage);
        let cause = self.trace(Some(cause), Some(from), || RecordKind::Send { to, kind, text, passage });
        self.go_on(at, Parted { from, to, cause, message });
    }

    fn go_on(&mut self, at: Time, Parted { from, to, cause, message }: Parted<P>) {
        self.queue.push(at, Event::Arrive { to, from, cause, message });
    }
}
