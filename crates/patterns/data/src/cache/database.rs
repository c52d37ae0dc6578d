//! The database: rows with versions, and a log of the keys that were written.

use super::message::{Change, Disk, Key, Msg, Timer};
use super::{Config, DATABASE_READS};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Database {
    pub(super) rows: u32,
    replica_lag: Span,
    /// The writes that the replica does not have yet. It is no node of its own, so no fault strikes it.
    unreplicated: OrderedMap<OpId, Key>,
}

impl Database {
    pub(super) fn new(config: &Config) -> Self {
        Self { rows: config.rows, replica_lag: config.replica_lag, unreplicated: OrderedMap::new() }
    }
}

impl Actor<Msg> for Database {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Select { op, key } => {
                ctx.count(DATABASE_READS, 1);
                let missing = self.unreplicated.values().filter(|written| **written == key).count() as u64;
                ctx.send(from, Msg::Row { op, version: ctx.disk().version(key, self.rows) - missing });
            }
            // A real connection delivers a statement once, so a copy that the network has made is ignored.
            Msg::Update { op, key } if !ctx.disk().executed.contains(&op) => {
                ctx.write(Change::Commit { op, key });
                if !self.replica_lag.is_zero() {
                    self.unreplicated.insert(op, key);
                    ctx.arm(Timer::Replicated(op), self.replica_lag);
                }
                ctx.send(from, Msg::Row { op, version: ctx.disk().version(key, self.rows) });
            }
            Msg::Poll { offset } if offset < ctx.disk().log.len() => {
                let log = &ctx.disk().log;
                let mut keys = log[offset..].to_vec();
                keys.sort_unstable();
                keys.dedup();
                ctx.send(from, Msg::Changes { end: log.len(), keys });
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, _: &mut Context<Msg>) {
        if let Timer::Replicated(op) = timer {
            self.unreplicated.remove(&op);
        }
    }

    fn role(&self) -> &'static str {
        "database"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        vec![Line::new("log ends at", disk.log.len().to_string())]
    }
}
