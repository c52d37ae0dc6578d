//! The leader of a partition appends batches, moves the high watermark and answers the requests that wait for it.

use super::Replica;
use super::isr::Isr;
use super::producers::Producers;
use crate::log::protocol::records::{Batch, BatchId, Entry};
use crate::log::protocol::{Delivery, Error, Msg, Offset};
use crate::log::{Acks, Bug, DEDUPLICATED, Isolation};
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;

/// What a broker knows for one epoch in which it leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Leader {
    pub(super) isr: Isr,
    producers: Producers,
    /// The batches that are acknowledged once they are committed, by offset.
    uncommitted: OrderedMap<Offset, (NodeId, BatchId)>,
    /// The consumers that wait for records.
    polls: OrderedMap<NodeId, Offset>,
}

impl Leader {
    pub(super) fn new(replica: &Replica, ctx: &mut Context<Msg>) -> Self {
        let producers = Producers::recover(&replica.config, &replica.log(ctx).entries);
        Self { isr: Isr::new(replica, ctx), producers, uncommitted: OrderedMap::new(), polls: OrderedMap::new() }
    }

    /// The next leader may or may not have the uncommitted batches, so their senders must repeat them.
    pub(super) fn resign(self, replica: &Replica, ctx: &mut Context<Msg>) {
        for (sender, batch) in self.uncommitted.into_values() {
            ctx.send(sender, Msg::Produced { partition: replica.partition, batch, result: Err(Error::NotLeader) });
        }
    }

    pub(super) fn on_produce(
        &mut self,
        replica: &mut Replica,
        sender: NodeId,
        batch: Batch,
        oldest: bool,
        ctx: &mut Context<Msg>,
    ) -> Result<(), Error> {
        let config = &replica.config;
        let id = batch.id;
        if config.acks == Acks::All && !replica.has_enough_in_sync() {
            return Err(Error::NotEnoughReplicas);
        }
        let known = if config.is_idempotent() { self.producers.check(config, id, oldest)? } else { None };
        let offset = known.unwrap_or(replica.log(ctx).end().offset);
        if known.is_some() {
            ctx.count(DEDUPLICATED, 1);
        } else {
            let entry = Entry { offset, epoch: replica.state.epoch, batch };
            self.producers.track(config, &entry);
            replica.append(entry, ctx);
        }
        if config.acks == Acks::Leader || (config.has(Bug::AcksDuplicateEarly) && known.is_some()) {
            ctx.send(sender, Msg::Produced { partition: replica.partition, batch: id, result: Ok(offset) });
        } else if config.acks == Acks::All {
            // A duplicate waits too, because its first copy may not be committed yet.
            self.uncommitted.insert(offset, (sender, id));
        }
        self.advance(replica, ctx);
        Ok(())
    }

    pub(super) fn on_poll(&mut self, replica: &Replica, consumer: NodeId, from: Offset, ctx: &mut Context<Msg>) {
        if !deliver(replica, &self.producers, consumer, from, ctx) {
            self.polls.insert(consumer, from);
        }
    }

    /// Does all that a change of the log, of a follower or of the ISR has made possible.
    pub(super) fn advance(&mut self, replica: &mut Replica, ctx: &mut Context<Msg>) {
        self.isr.shrink(replica, ctx);
        // With too few replicas in sync, a committed record would have fewer copies than promised.
        if replica.has_enough_in_sync() {
            replica.watermark = replica.watermark.max(self.isr.replicated(replica, ctx));
        }
        while let Some((offset, (sender, batch))) = self.uncommitted.pop_first_if(|offset| *offset < replica.watermark)
        {
            ctx.send(sender, Msg::Produced { partition: replica.partition, batch, result: Ok(offset) });
        }
        self.isr.feed(replica, ctx);
        self.polls.retain(|consumer, from| !deliver(replica, &self.producers, *consumer, *from, ctx));
    }
}

/// Sends a consumer what it may read from an offset on. Returns whether there was anything.
fn deliver(replica: &Replica, producers: &Producers, consumer: NodeId, from: Offset, ctx: &mut Context<Msg>) -> bool {
    let config = &replica.config;
    let isolated = config.isolation == Isolation::ReadCommitted;
    // The last stable offset: all transactions before it have ended.
    let open = producers.first_open().filter(|_| isolated && !config.has(Bug::ReadsOpenTransactions));
    let limit = open.map_or(replica.watermark, |open| open.min(replica.watermark));
    let entries = replica.log(ctx).since(from).iter().take(config.fetch_size as usize);
    let entries = entries.take_while(|entry| entry.offset < limit);
    let Some(next) = entries.clone().last().map(Entry::end) else { return false };
    let hidden = |batch: &Batch| batch.records().is_empty() || (isolated && producers.is_aborted(batch.id));
    let entries = entries.filter(|entry| !hidden(&entry.batch)).cloned().collect();
    ctx.send(consumer, Msg::Records(Delivery { partition: replica.partition, from, next, entries }));
    true
}
