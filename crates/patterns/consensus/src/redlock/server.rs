//! A Redis server with one key: independent of the others, or one of a primary and its replica.

use super::message::{Disk, Key, Msg, Round, Timer, Value};
use super::{Bug, Config, Mode};
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Server {
    config: Config,
    id: NodeId,
    /// It stays here after it has expired, until a command replaces it.
    pub(super) key: Option<Key>,
    /// The number of failovers. The two servers take turns as the primary.
    pub(super) epoch: u64,
    /// It has restarted, and serves no client yet.
    pub(super) is_waiting: bool,
}

impl Server {
    pub(super) fn new(id: NodeId, config: &Config) -> Self {
        Self { config: config.clone(), id, key: None, epoch: 0, is_waiting: false }
    }

    /// The key, unless it has expired at this time of day.
    pub(super) fn live_key(&self, clock: LocalTime) -> Option<Key> {
        self.key.filter(|key| clock < key.expires)
    }

    fn is_replica(&self) -> bool {
        self.config.mode == Mode::Failover && self.epoch % 2 != u64::from(self.id.0)
    }

    /// Saves what has changed. Messages that follow wait for the disk.
    fn save(&self, ctx: &mut Context<Msg>) {
        let disk = Disk { epoch: self.epoch, key: self.key.filter(|_| self.config.fsync) };
        if disk != *ctx.disk() {
            ctx.write(disk);
        }
    }

    /// A primary sends its key, and waits for no acknowledgement. A replica begins to wait for the next message.
    fn replicate(&self, ctx: &mut Context<Msg>) {
        if self.is_replica() {
            ctx.arm(Timer::Replication, self.config.down_after);
        } else if self.config.mode == Mode::Failover {
            ctx.send(NodeId(1 - self.id.0), Msg::Replicate(self.epoch, self.key));
            ctx.arm(Timer::Replication, self.config.down_after / 4);
        }
    }

    fn store(&mut self, key: Option<Key>, ctx: &mut Context<Msg>) {
        self.key = key;
        self.save(ctx);
        self.replicate(ctx);
    }

    fn grant(&mut self, value: Value, round: Round, ctx: &mut Context<Msg>) {
        self.store(Some(Key { value, expires: ctx.clock() + self.config.ttl }), ctx);
        ctx.send(value.client, Msg::Ok(value, round));
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        let disk = *ctx.disk();
        self.key = disk.key;
        self.epoch = disk.epoch;
        if self.is_waiting {
            ctx.arm(Timer::Rejoin, self.config.restart_delay);
        }
        self.replicate(ctx);
    }

    fn note_crash(&mut self) {
        self.is_waiting = !self.config.restart_delay.is_zero();
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let current = self.live_key(ctx.clock()).map(|key| key.value);
        match message {
            // A former primary learns of the failover here, and gives up its own data.
            Msg::Replicate(epoch, key) if epoch >= self.epoch => {
                self.epoch = epoch;
                self.store(key, ctx);
            }
            _ if self.is_waiting || self.is_replica() => {}
            Msg::Set(value) if current.is_none() => self.grant(value, 0, ctx),
            Msg::Set(value) => ctx.send(from, Msg::Nil(value, 0)),
            Msg::Extend(value, round) if current == Some(value) => self.grant(value, round, ctx),
            Msg::Extend(value, round) if current.is_none() && self.config.extend_or_set => {
                self.grant(value, round, ctx)
            }
            Msg::Extend(value, round) => ctx.send(from, Msg::Nil(value, round)),
            Msg::Delete(value) if current == Some(value) => self.store(None, ctx),
            Msg::Delete(_) if self.config.bug == Some(Bug::PlainDel) => self.store(None, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Rejoin {
            self.is_waiting = false;
            return;
        }
        if self.is_replica() {
            self.epoch += 1;
            self.save(ctx);
        }
        self.replicate(ctx);
    }

    fn role(&self) -> &'static str {
        if self.is_replica() { "replica" } else { "primary" }
    }
}
