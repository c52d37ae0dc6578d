//! A lock with a lease, and why the lock alone does not protect what it guards.
//!
//! Workers add one to a number in a storage: the worker that holds the lock reads the number and writes it back. The lock is a
//! lease, because a holder may crash. A worker that is paused for longer than its lease does not know, when it continues, that
//! another worker had the lock meanwhile, and overwrites that worker's number. No lock can prevent this: the storage has to
//! refuse. So each grant has a token, a number larger than all before, and the storage refuses requests with a smaller token
//! than it has seen.
//!
//! It is not enough to compare the tokens of writes: the worker with the newer token may have read already and not written yet.
//! So reads carry a token, too. `cargo test --example lock_service` tests both storages, and `cargo run --example lock_service`
//! shows how the trusting one fails. Let `Read` pass without a token and see.

use faultlab::check::{Findings, Kind, Monitor, Property};
use faultlab::explore::mix::Mix;
use faultlab::prelude::*;
use faultlab::scenario::{Class, NoSettings, Pattern};
use faultlab::sim::{Cluster, World, workload};
use faultlab::testing::Test;

const LEASE: Span = Span::from_millis(100);
const LOCK: NodeId = NodeId(0);
const STORAGE: NodeId = NodeId(1);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    /// A worker wants the lock, gets it, and gives it back.
    Acquire,
    Granted {
        token: u64,
    },
    Release {
        token: u64,
    },
    /// The holder asks the storage for the number, is told it, writes it, and hears that it is written.
    Read {
        token: u64,
    },
    Number {
        token: u64,
        number: u64,
    },
    Write {
        token: u64,
        number: u64,
    },
    Written {
        token: u64,
    },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    LeaseIsOver,
    TryAgain,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Disk {
    /// Of the lock: the last token that it granted.
    granted: u64,
    /// Of the storage: the smallest token that it still lets in.
    fence: u64,
    /// Of the storage: the number, and how often it was written.
    number: u64,
    writes: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Change {
    Grant,
    Fence(u64),
    Number { number: u64, fence: u64 },
}

impl Durable for Disk {
    type Write = Change;
    fn apply(&mut self, change: &Change) {
        match change {
            Change::Grant => self.granted += 1,
            Change::Fence(token) => self.fence = *token,
            Change::Number { number, fence } => {
                (self.number, self.writes, self.fence) = (*number, self.writes + 1, *fence);
            }
        }
    }
}

faultlab::protocol!(Msg { Timer = Timer, Disk = Disk });

/// Grants one lease at a time.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Lock {
    held: bool,
}

impl Actor<Msg> for Lock {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Acquire if !self.held => {
                self.held = true;
                ctx.write(Change::Grant);
                ctx.arm(Timer::LeaseIsOver, LEASE);
                let token = ctx.disk().granted;
                ctx.send(from, Msg::Granted { token });
            }
            Msg::Release { token } if token == ctx.disk().granted => self.held = false,
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, _: &mut Context<Msg>) {
        self.held = false;
    }
}

/// Keeps the number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Storage {
    fenced: bool,
}

impl Actor<Msg> for Storage {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let (Msg::Read { token } | Msg::Write { token, .. }) = message else { return };
        if self.fenced && token < ctx.disk().fence {
            return;
        }
        if let Msg::Write { number, .. } = message {
            // A token is good for one write: a late copy of it is refused as well. Number and fence are one change, or a crash could
            // keep the number and lose the fence.
            ctx.write(Change::Number { number, fence: token + 1 });
            ctx.send(from, Msg::Written { token });
        } else {
            ctx.write(Change::Fence(token));
            ctx.send(from, Msg::Number { token, number: ctx.disk().number });
        }
    }
}

/// Adds one, again and again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Worker {
    token: u64,
}

impl Actor<Msg> for Worker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.on_timer(Timer::TryAgain, ctx);
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        ctx.send(LOCK, Msg::Acquire);
        ctx.arm(Timer::TryAgain, Span::from_millis(20)..=Span::from_millis(60));
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Granted { token } if token > self.token => {
                self.token = token;
                ctx.send(STORAGE, Msg::Read { token });
            }
            // To look at the clock here would help a worker that was paused, but not a message that is held up on its way.
            Msg::Number { token, number } if token == self.token => {
                ctx.send(STORAGE, Msg::Write { token, number: number + 1 });
            }
            Msg::Written { token } => ctx.send(LOCK, Msg::Release { token }),
            _ => {}
        }
    }
}

const NOTHING_LOST: &str = "no-addition-is-lost";
const PROGRESS: &str = "something-is-added";

/// Compares the number with how often one was added.
struct Sum;

impl Monitor<Msg> for Sum {
    fn claims(&self) -> Vec<Property> {
        let why = "A lock promises exclusive access to what it guards.";
        vec![
            Property { name: NOTHING_LOST, claim: "Every write adds one to what is there", why, kind: Kind::Always },
            Property {
                name: PROGRESS,
                claim: "Something is added",
                why: "A storage that refuses all is safe.",
                kind: Kind::Sometimes,
            },
        ]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if !world.changed().contains(&STORAGE) {
            return;
        }
        let Disk { number, writes, .. } = world.node(STORAGE).disk();
        if number != writes {
            findings.broken(NOTHING_LOST, format!("one was added {writes} times, and the number is {number}"));
        } else if *writes > 0 {
            findings.happened(PROGRESS);
        }
    }
}

struct LockService<const FENCED: bool>;

impl<const FENCED: bool> Pattern for LockService<FENCED> {
    type Protocol = Msg;
    type Config = NoSettings;
    type Load = NoSettings;

    const NAME: &'static str = "lock-service";

    fn cluster(_: &NoSettings, _: &NoSettings) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        cluster.server("lock", Lock::default());
        cluster.server("storage", Storage { fenced: FENCED });
        for number in 1..=3 {
            cluster.server(format!("w{number}"), Worker::default());
        }
        cluster
    }

    fn load(_: &NoSettings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(workload::Nothing), workload::Pace::Closed { think: Span::ZERO.into() })
    }

    fn monitors(_: &NoSettings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(Sum)]
    }
}

/// Nothing goes wrong but that a worker sleeps now and then, for longer than its lease.
const PAUSES: &str = "
    duration = '5s'
    [[fault]]
    at    = '500ms'
    for   = '150ms'
    every = '400ms'
    pause = 'w1'
";

fn trusting(scenario: &str) -> Test {
    Test::of(&LockService::<false>).scenario(scenario).mix(Mix::only(Class::Written))
}

fn main() {
    println!("{}", trusting(PAUSES).must_break(NOTHING_LOST));
}

/// Leases end by themselves, which would hide a release that does not work.
#[test]
fn the_lock_passes_on_when_its_holder_is_done() {
    let in_turn = |world: &mut World<Msg>| {
        world.run_for(LEASE.times(30));
        let (grants, writes) = (world.node(LOCK).disk().granted, world.node(STORAGE).disk().writes);
        assert!(writes > 35, "the workers wrote only {writes} times in the time of 30 leases");
        assert!(grants <= writes + 1, "only {writes} of {grants} holders could write");
    };
    let copies = "network = { latency = '1ms..15ms', duplicate = '50%' }";
    Test::of(&LockService::<true>).scenario(copies).drive(in_turn).seeds(20).check();
}

#[test]
fn a_fence_protects_whatever_happens() {
    Test::of(&LockService::<true>).scenario(PAUSES).check();
}

#[test]
fn a_lease_protects_while_no_worker_pauses() {
    trusting("duration = '5s'").seeds(200).check();
}

#[test]
fn a_lease_does_not_protect_from_a_paused_worker() {
    trusting(PAUSES).must_break(NOTHING_LOST);
}
