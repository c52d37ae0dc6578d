//! Two workers add orders to a file. Each takes the lock, reads the file, works, writes it back, and releases the lock.

use super::{Fence, Lock, PART};
use crate::prelude::*;

const LOCKS: NodeId = NodeId(0);
const STORAGE: NodeId = NodeId(1);

counters! {
    /// Orders that were written to the file
    SAVED = "saved";
    /// Orders that a later write overwrote
    LOST = "lost";
    /// Reads and writes that the storage refused
    FENCED = "fenced";
}

/// The file is only its number of orders.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Acquire,
    Granted { token: i64 },
    Read { token: i64 },
    File { token: i64, orders: u64 },
    Write { token: i64, orders: u64 },
    Written { token: i64 },
    Release { token: i64 },
}

impl Protocol for Msg {
    type Timer = ();
    type Op = ();
    type Ret = ();
    type Disk = ();

    fn kind(&self) -> &'static str {
        if let Self::File { .. } = self { "file" } else { "message" }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Service(Version, Lock);

impl Actor<Msg> for Service {
    fn on_message(&mut self, worker: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Self(version, lock) = self;
        if let Msg::Release { token } = message {
            PART.get(*version).release(lock, token);
        } else if let Some(token) = PART.get(*version).acquire(lock, clock(ctx.clock())) {
            ctx.send(worker, Msg::Granted { token });
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Storage {
    version: Version,
    fence: Fence,
    orders: u64,
    writes: u64,
}

impl Actor<Msg> for Storage {
    fn on_message(&mut self, worker: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let (Msg::Read { token } | Msg::Write { token, .. }) = message else { return };
        if !PART.get(self.version).allows(&mut self.fence, token) {
            return ctx.count(FENCED, 1);
        }
        let Msg::Write { orders, .. } = message else {
            return ctx.send(worker, Msg::File { token, orders: self.orders });
        };
        ctx.count(SAVED, 1);
        ctx.count(LOST, (self.orders + 1).saturating_sub(orders));
        self.orders = orders;
        self.writes += 1;
        ctx.send(worker, Msg::Written { token });
    }
}

/// A worker, with the write that it is preparing.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Worker(Option<Msg>);

impl Actor<Msg> for Worker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_millis(80)..=Span::from_millis(160));
    }

    /// The work is done, or it is time to ask for the lock again.
    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        match self.0.take() {
            Some(write) => ctx.send(STORAGE, write),
            None => ctx.send(LOCKS, Msg::Acquire),
        }
        self.on_start(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Granted { token } => ctx.send(STORAGE, Msg::Read { token }),
            Msg::File { token, orders } => self.0 = Some(Msg::Write { token, orders: orders + 1 }),
            Msg::Written { token } => ctx.send(LOCKS, Msg::Release { token }),
            _ => {}
        }
    }
}

pub(super) struct Office;

impl Small for Office {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "locks";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        cluster.server("locks", Service(version, Lock::default()));
        cluster.server("storage", Storage { version, fence: Fence::default(), orders: 0, writes: 0 });
        cluster.server("worker1", Worker(None));
        cluster.server("worker2", Worker(None));
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        let claim = "The file has every order that was written to it";
        vec![invariant("no-order-is-lost", claim, |world: &World<Msg>| match world.actor(STORAGE) {
            Some(Storage { orders, writes, .. }) if orders != writes => {
                Err(format!("{writes} orders were written, and the file has {orders}"))
            }
            _ => Ok(()),
        })]
    }
}
