//! The broker: stores messages, lends each to one worker at a time, and deletes it when that worker has succeeded.

use super::message::{Disk, Entry, Job, MessageId, Msg, Timer, Write};
use super::{Bug, Config, DEAD_LETTERS, Order, REDELIVERED};
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::collections::VecDeque;

/// Why a message cannot be delivered just now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) enum Hidden {
    LentTo(NodeId),
    RetryDelay,
}

/// The broker's memory. A crash loses it, which makes all messages visible again.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Broker {
    config: Config,
    pub(super) hidden: OrderedMap<MessageId, Hidden>,
    /// The workers that have asked for a message, in the order of their requests.
    idle: VecDeque<NodeId>,
}

impl Broker {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), hidden: OrderedMap::new(), idle: VecDeque::new() }
    }

    /// A producer has one request open at a time, so its last number is enough to recognise a copy.
    fn store(producer: NodeId, request: u64, job: Job, ctx: &mut Context<Msg>) {
        match ctx.disk().last_request.get(&producer).copied() {
            Some((last, _)) if request < last => {}
            Some((last, id)) if request == last => ctx.send(producer, Msg::Stored { request, id }),
            _ => {
                let id = ctx.disk().last_id + 1;
                ctx.write(Write::Store { id, job, producer, request });
                ctx.send(producer, Msg::Stored { request, id });
            }
        }
    }

    fn mark_idle(&mut self, worker: NodeId) {
        // A request may have crossed a delivery on the way. A second message would only wait for its timeout.
        let is_busy = self.hidden.values().any(|hidden| *hidden == Hidden::LentTo(worker));
        if !is_busy && !self.idle.contains(&worker) {
            self.idle.push_back(worker);
        }
    }

    /// The oldest message that may be delivered.
    fn next_visible(&self, disk: &Disk) -> Option<(MessageId, Entry)> {
        let is_visible = |id: &MessageId| !self.hidden.contains_key(id);
        let oldest = match self.config.order {
            Order::None => disk.queue.keys().copied().find(is_visible),
            Order::PerKey if self.config.bug == Some(Bug::RetryFreesKey) => self.next_ignoring_retries(disk),
            // A message that is not the first of its key waits for those before it.
            Order::PerKey => disk.first_of_each_key.iter().copied().find(is_visible),
        };
        oldest.map(|id| (id, disk.queue[&id]))
    }

    /// The bug: a message that waits for its retry does not count as the first of its key.
    fn next_ignoring_retries(&self, disk: &Disk) -> Option<MessageId> {
        let counts = |id: &MessageId| self.hidden.get(id) != Some(&Hidden::RetryDelay);
        let firsts = disk.first_of_each_key.iter().filter_map(|id| disk.with_key(disk.queue[id].job.key).find(counts));
        firsts.filter(|id| !self.hidden.contains_key(id)).min()
    }

    fn dispatch(&mut self, ctx: &mut Context<Msg>) {
        while let Some(&worker) = self.idle.front() {
            let Some((id, Entry { job, deliveries })) = self.next_visible(ctx.disk()) else { return };
            if self.config.dead_letter_queue && deliveries >= self.config.max_deliveries {
                let drops = self.config.bug == Some(Bug::DropsDeadLetters);
                ctx.write(if drops { Write::Delete(id) } else { Write::DeadLetter(id) });
                ctx.count(DEAD_LETTERS, 1);
                continue;
            }
            if deliveries > 0 {
                ctx.count(REDELIVERED, 1);
            }
            self.idle.pop_front();
            self.hidden.insert(id, Hidden::LentTo(worker));
            ctx.arm(Timer::Visible(id), self.config.visibility_timeout);
            // Count deliveries and not failures: a message that kills its worker never reports one.
            ctx.write(Write::CountDelivery(id));
            ctx.send(worker, Msg::Deliver { id, job, delivery: deliveries + 1 });
        }
    }
}

impl Actor<Msg> for Broker {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Publish { request, job } => {
                Self::store(from, request, job, ctx);
                return self.dispatch(ctx);
            }
            Msg::Extend { id } => {
                // After its timeout the message may be another worker's, and the sender is busy either way.
                if self.hidden.get(&id) == Some(&Hidden::LentTo(from)) {
                    ctx.arm(Timer::Visible(id), self.config.visibility_timeout);
                }
                return;
            }
            // A late acknowledgement counts too, because the work is done.
            Msg::Ack { id } if ctx.disk().queue.contains_key(&id) => {
                self.hidden.remove(&id);
                ctx.disarm(Timer::Visible(id));
                ctx.write(Write::Delete(id));
            }
            // A late report of a failure must not take the message from the next worker.
            Msg::Nack { id } if self.hidden.get(&id) == Some(&Hidden::LentTo(from)) => {
                self.hidden.insert(id, Hidden::RetryDelay);
                ctx.arm(Timer::Visible(id), self.config.retry_delay);
            }
            _ => {}
        }
        self.mark_idle(from);
        self.dispatch(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Timer::Visible(id) = timer else { unreachable!("the broker sets no other timer") };
        self.hidden.remove(&id);
        self.dispatch(ctx);
    }

    fn role(&self) -> &'static str {
        "broker"
    }
}
