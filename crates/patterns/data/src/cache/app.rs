//! An instance of the application. It talks to both the cache and the database: cache-aside.

use super::message::{ABSENT, Answer, CACHE, DATABASE, Key, Lease, Msg, Op, Timer, Version};
use super::{Config, OnWrite};
use faultlab_core::actor::{Actor, Context, OpId};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;

/// How often a reader waits for the holder of a lease. That one may have crashed, so the reader then asks the database itself.
pub(super) const MAX_WAITS: u64 = 3;

/// Which answer an operation waits for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Stage {
    LookingUp { waits: u64 },
    Loading { lease: Option<Lease> },
    Deleting,
    Writing,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct App {
    config: Config,
    open: OrderedMap<OpId, (Key, Stage)>,
}

impl App {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), open: OrderedMap::new() }
    }

    fn enter(&mut self, op: OpId, key: Key, stage: Stage, ctx: &mut Context<Msg>) {
        self.open.insert(op, (key, stage));
        match stage {
            Stage::LookingUp { .. } => {
                ctx.send(CACHE, Msg::Get { op, key });
                if let Some(patience) = self.config.fall_back_after {
                    ctx.arm(Timer::FallBack(op), patience);
                }
            }
            Stage::Loading { .. } => ctx.send(DATABASE, Msg::Select { op, key }),
            Stage::Deleting => ctx.send(CACHE, Msg::Delete { op, key }),
            Stage::Writing => ctx.send(DATABASE, Msg::Update { op, key }),
        }
    }

    /// The write is committed, so it succeeds whatever becomes of these messages. Nothing repeats them.
    fn after_write(&self, op: OpId, key: Key, version: Version, ctx: &mut Context<Msg>) {
        match self.config.on_write {
            OnWrite::Update => ctx.send(CACHE, Msg::Set { key, version }),
            OnWrite::WriteThenDelete => ctx.send(CACHE, Msg::Delete { op, key }),
            OnWrite::DeleteThenWrite | OnWrite::Nothing => {}
        }
        if let Some(delay) = self.config.second_delete {
            ctx.arm(Timer::DeleteAgain(op, key), delay);
        }
    }

    fn finish(&mut self, op: OpId, answer: Answer, ctx: &mut Context<Msg>) {
        self.open.remove(&op);
        ctx.disarm(Timer::Timeout(op));
        ctx.reply(op, answer);
    }
}

impl Actor<Msg> for App {
    fn on_op(&mut self, op: OpId, wanted: Op, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Timeout(op), self.config.timeout);
        match (wanted, self.config.on_write) {
            (Op::Read(key), _) => self.enter(op, key, Stage::LookingUp { waits: 0 }, ctx),
            (Op::Write(key), OnWrite::DeleteThenWrite) => self.enter(op, key, Stage::Deleting, ctx),
            (Op::Write(key), _) => self.enter(op, key, Stage::Writing, ctx),
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let (Msg::Hit { op, .. } | Msg::Miss { op, .. } | Msg::Wait { op } | Msg::Deleted { op } | Msg::Row { op, .. }) =
            message
        else {
            return;
        };
        let Some(&(key, stage)) = self.open.get(&op) else { return };
        // A cache that says "wait" has answered too.
        if self.config.fall_back_after.is_some() && matches!(stage, Stage::LookingUp { .. }) {
            ctx.disarm(Timer::FallBack(op));
        }
        match (message, stage) {
            (Msg::Hit { version, .. }, Stage::LookingUp { .. }) => self.finish(op, Answer::Read { key, version }, ctx),
            (Msg::Miss { lease, .. }, Stage::LookingUp { .. }) => self.enter(op, key, Stage::Loading { lease }, ctx),
            (Msg::Wait { .. }, Stage::LookingUp { waits: MAX_WAITS }) => {
                self.enter(op, key, Stage::Loading { lease: None }, ctx);
            }
            (Msg::Wait { .. }, Stage::LookingUp { .. }) => ctx.arm(Timer::Retry(op), self.config.retry),
            (Msg::Row { version, .. }, Stage::Loading { lease }) => {
                if lease.is_some() || !self.config.leases && (version != ABSENT || self.config.cache_absence) {
                    ctx.send(CACHE, Msg::Fill { key, version, lease });
                }
                self.finish(op, Answer::Read { key, version }, ctx);
            }
            (Msg::Deleted { .. }, Stage::Deleting) => self.enter(op, key, Stage::Writing, ctx),
            (Msg::Row { version, .. }, Stage::Writing) => {
                self.after_write(op, key, version, ctx);
                self.finish(op, Answer::Written { key, version }, ctx);
            }
            // A second copy of an answer.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Retry(op) => {
                if let Some(&(key, Stage::LookingUp { waits })) = self.open.get(&op) {
                    self.enter(op, key, Stage::LookingUp { waits: waits + 1 }, ctx);
                }
            }
            Timer::FallBack(op) => {
                if let Some(&(key, Stage::LookingUp { .. })) = self.open.get(&op) {
                    self.enter(op, key, Stage::Loading { lease: None }, ctx);
                }
            }
            Timer::Timeout(op) => self.finish(op, Answer::TimedOut, ctx),
            Timer::DeleteAgain(op, key) => ctx.send(CACHE, Msg::Delete { op, key }),
            Timer::Expire(_) | Timer::Poll | Timer::Replicated(_) => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }
}
