//! A consumer reads the partitions that the group assigns to it.
//!
//! It commits offsets after it has processed the records: with each heartbeat, and when it gives a partition up. So its successor
//! repeats records only if it crashes or is expelled.

use super::protocol::disk::{Change, Disk};
use super::protocol::metadata::Routes;
use super::protocol::set::Set;
use super::protocol::{Delivery, Msg, Offset, Offsets, Partition, Ticket, Timer, records, words};
use super::{Bug, CONSUMED, Config, REVOKED, Rebalance};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Consumer {
    config: Arc<Config>,
    routes: Routes,
    stage: Stage,
    joins: u32,
    pub(super) generation: u32,
    /// The partitions that it reads.
    pub(super) owned: Set,
    /// Those that it has given up since its last assignment.
    revoked: Set,
    /// The next offset of each partition.
    positions: Vec<Offset>,
    /// What the application has processed last, and how many deliveries it has had.
    pub(super) processed: Option<Delivery>,
    pub(super) deliveries: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    Joining,
    Stable,
    /// The application releases partitions. Heartbeats go on meanwhile.
    Revoking,
}

impl Consumer {
    pub(super) fn new(config: &Arc<Config>) -> Self {
        Self {
            config: config.clone(),
            routes: Routes::new(config),
            stage: Stage::Joining,
            joins: 0,
            generation: 0,
            owned: Set::EMPTY,
            revoked: Set::EMPTY,
            positions: vec![0; config.partitions as usize],
            processed: None,
            deliveries: 0,
        }
    }

    fn ticket(&self, ctx: &Context<Msg>) -> Ticket {
        (ctx.disk().incarnation, self.joins)
    }

    pub(super) fn offsets(&self, partitions: Set) -> Offsets {
        partitions.iter().map(|partition| (partition, self.positions[partition as usize])).collect()
    }

    /// Sends a heartbeat, or the request to join while that is not answered.
    fn report(&self, ctx: &mut Context<Msg>) {
        let revoked = if self.config.has(Bug::RevokesWithoutCommit) { Set::EMPTY } else { self.revoked };
        let generation = self.generation;
        let offsets = self.offsets(self.owned | revoked);
        let message = match self.stage {
            Stage::Joining => Msg::Join { ticket: self.ticket(ctx), generation, offsets },
            Stage::Stable | Stage::Revoking => Msg::Commit { generation, offsets },
        };
        ctx.send(self.config.coordinator(), message);
    }

    fn join(&mut self, ctx: &mut Context<Msg>) {
        self.stage = Stage::Joining;
        self.joins += 1;
        self.report(ctx);
    }

    /// Stops reading some partitions, and joins when the application has released them.
    fn revoke(&mut self, partitions: Set, ctx: &mut Context<Msg>) {
        if partitions.is_empty() {
            return self.join(ctx);
        }
        ctx.count(REVOKED, partitions.len().into());
        self.owned = self.owned - partitions;
        self.revoked = partitions;
        self.stage = Stage::Revoking;
        ctx.arm(Timer::Revoked, self.config.revoke_time);
    }

    fn on_assign(&mut self, generation: u32, offsets: &Offsets, ctx: &mut Context<Msg>) {
        let assigned: Set = offsets.iter().map(|(partition, _)| *partition).collect();
        // If it has missed a generation, other consumers have read its partitions meanwhile.
        let kept = if generation == self.generation + 1 { self.owned } else { Set::EMPTY };
        self.generation = generation;
        self.owned = assigned;
        self.revoked = Set::EMPTY;
        self.stage = Stage::Stable;
        for &(partition, committed) in offsets.iter().filter(|(partition, _)| !kept.contains(*partition)) {
            self.positions[partition as usize] = committed;
            self.poll(partition, ctx);
        }
        // A partition that moves gets its new owner only after this consumer has released it and joined again.
        if !(kept - assigned).is_empty() {
            self.revoke(kept - assigned, ctx);
        }
    }

    fn poll(&self, partition: Partition, ctx: &mut Context<Msg>) {
        self.routes.send(partition, Msg::Poll { partition, from: self.positions[partition as usize] }, ctx);
    }

    fn on_records(&mut self, delivery: Delivery, ctx: &mut Context<Msg>) {
        let position = &mut self.positions[delivery.partition as usize];
        // Polls are repeated, so the same records can arrive twice.
        if self.owned.contains(delivery.partition) && *position == delivery.from {
            *position = delivery.next;
            ctx.count(CONSUMED, records::count(&delivery.entries) as u64);
            self.poll(delivery.partition, ctx);
            self.processed = Some(delivery);
            self.deliveries += 1;
        }
    }
}

impl Actor<Msg> for Consumer {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Change::Start(ctx.clock()));
        self.on_timer(Timer::Heartbeat, ctx);
        self.on_timer(Timer::Poll, ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match (message, self.stage) {
            (Msg::Records(delivery), _) => self.on_records(delivery, ctx),
            (Msg::Metadata(metadata), _) => {
                self.routes.learn(metadata);
            }
            (Msg::Assign { ticket, generation, offsets }, Stage::Joining) if ticket == self.ticket(ctx) => {
                self.on_assign(generation, &offsets, ctx)
            }
            (Msg::Rejoin { generation, expelled }, Stage::Stable) if generation == self.generation => {
                let all = expelled || self.config.rebalance == Rebalance::Eager;
                self.revoke(if all { self.owned } else { Set::EMPTY }, ctx);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Heartbeat => {
                self.report(ctx);
                ctx.arm(Timer::Heartbeat, self.config.group_heartbeat);
            }
            Timer::Poll => {
                self.routes.refresh(ctx);
                self.owned.iter().for_each(|partition| self.poll(partition, ctx));
                ctx.arm(Timer::Poll, self.config.fetch_wait);
            }
            Timer::Revoked => self.join(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        if self.stage == Stage::Stable { "consumer" } else { "rebalancing" }
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        vec![
            Line::new("generation", self.generation.to_string()),
            Line::new("reads", words::positions(&self.offsets(self.owned))),
        ]
    }
}
