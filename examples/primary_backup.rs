//! A store with a primary that answers and a backup that remembers, and the bug that most people write first.
//!
//! The primary keeps everything in memory. It sends each write to the backup as well, whose disk survives a crash. A primary
//! that restarts fetches the data of the backup before it serves any client. `EARLY` says when a write is acknowledged: as
//! soon as the primary has it (fast, but a crash loses acknowledged writes), or when the backup has it.
//!
//! `cargo test --example primary_backup` tests both under crashes, partitions, pauses and lost messages, and `cargo run
//! --example primary_backup` tells how the early one fails. Change something and see whether it is noticed: take any answer to
//! `Fetch`, whatever its epoch; count a write twice; serve before the backup has answered.

use faultlab::check::{self, Monitor};
use faultlab::explore::mix::Mix;
use faultlab::prelude::*;
use faultlab::scenario::{Class, NoSettings, Pattern, read_debug};
use faultlab::sim::{Cluster, workload};
use faultlab::testing::Test;
use faultlab::testing::service::{Client, Service};
use faultlab::testing::store::{self, Op, Ret};
use std::collections::BTreeMap;

type Store = BTreeMap<u8, u64>;

/// The latest write of each client. The network may deliver a copy of an earlier one much later.
type Latest = BTreeMap<NodeId, OpId>;

/// A write, and who asked for it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Put {
    key: u8,
    value: u64,
    client: NodeId,
    id: OpId,
}

/// What nodes say. `epoch` counts the starts of the primary: what an earlier one sent and is late must not count.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    /// A client asks.
    Ask(OpId, Op),
    /// The primary answers.
    Answer(OpId, Ret),
    /// The primary has started for the `epoch`th time and wants what there is.
    Fetch { epoch: u64 },
    /// The backup has begun this epoch and sends everything.
    All { epoch: u64, store: Store, latest: Latest },
    /// Write number `number` of an epoch.
    Copy { epoch: u64, number: u64, put: Put },
    /// The backup has all writes up to this number on disk.
    Copied { epoch: u64, number: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    Resend,
    GiveUp,
}

/// What survives a crash: of the primary how often it has started, of the backup everything.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Disk {
    epoch: u64,
    number: u64,
    store: Store,
    latest: Latest,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Write {
    Epoch(u64),
    Put(Put),
}

impl Durable for Disk {
    type Write = Write;
    fn apply(&mut self, write: &Write) {
        match write {
            Write::Epoch(epoch) => (self.epoch, self.number) = (*epoch, 0),
            Write::Put(put) => {
                self.number += 1;
                self.store.insert(put.key, put.value);
                self.latest.insert(put.client, put.id);
            }
        }
    }
}

faultlab::protocol!(Msg { Timer = Timer, Op = Op, Ret = Ret, Disk = Disk });

impl Service for Msg {
    const PATIENCE: Timer = Timer::GiveUp;
    const NO_ANSWER: Ret = Ret::NoAnswer;

    fn ask(id: OpId, op: Op) -> Self {
        Self::Ask(id, op)
    }

    fn answer(self) -> Option<(OpId, Ret)> {
        if let Self::Answer(id, ret) = self { Some((id, ret)) } else { None }
    }
}

/// Answers from memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Primary {
    early: bool,
    backup: NodeId,
    /// Whether the backup has sent what it has.
    ready: bool,
    store: Store,
    latest: Latest,
    /// Writes of this epoch that the backup has not confirmed, by their numbers.
    open: BTreeMap<u64, Put>,
    last: u64,
}

impl Primary {
    fn ask(&mut self, from: NodeId, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        match op {
            // Requests that arrive before the backup has answered get no answer.
            _ if !self.ready => {}
            Op::Get(key) => ctx.send(from, Msg::Answer(id, Ret::Value(self.store.get(&key).copied()))),
            // The numbers of operations ascend. A late copy must not undo what came after it.
            Op::Put(..) if self.latest.get(&from).is_some_and(|latest| *latest >= id) => {}
            Op::Put(key, value) => {
                let put = Put { key, value, client: from, id };
                self.last += 1;
                self.latest.insert(from, id);
                self.open.insert(self.last, put);
                let epoch = ctx.disk().epoch;
                ctx.send(self.backup, Msg::Copy { epoch, number: self.last, put });
                if self.early {
                    self.acknowledge(put, ctx);
                }
            }
        }
    }

    /// Reads see a write only from now on: no client may see a value and then see it vanish.
    fn acknowledge(&mut self, put: Put, ctx: &mut Context<Msg>) {
        self.store.insert(put.key, put.value);
        ctx.send(put.client, Msg::Answer(put.id, Ret::Kept));
    }

    fn copied(&mut self, number: u64, ctx: &mut Context<Msg>) {
        let still_open = self.open.split_off(&(number + 1));
        for put in std::mem::replace(&mut self.open, still_open).into_values() {
            if !self.early {
                self.acknowledge(put, ctx);
            }
        }
    }
}

impl Actor<Msg> for Primary {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Epoch(ctx.disk().epoch + 1));
        self.on_timer(Timer::Resend, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Ask(id, op) => self.ask(from, id, op, ctx),
            // What was meant for an earlier life of this primary is the past.
            Msg::All { epoch, store, latest } if epoch == ctx.disk().epoch && !self.ready => {
                (self.ready, self.store, self.latest) = (true, store, latest);
            }
            Msg::Copied { epoch, number } if epoch == ctx.disk().epoch => self.copied(number, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        let epoch = ctx.disk().epoch;
        if !self.ready {
            ctx.send(self.backup, Msg::Fetch { epoch });
        }
        for (number, put) in &self.open {
            ctx.send(self.backup, Msg::Copy { epoch, number: *number, put: *put });
        }
        ctx.arm(Timer::Resend, Span::from_millis(30));
    }
}

/// Remembers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Backup;

impl Actor<Msg> for Backup {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            // The same may be asked twice; an epoch begins once.
            Msg::Fetch { epoch } if epoch >= ctx.disk().epoch => {
                if epoch > ctx.disk().epoch {
                    ctx.write(Write::Epoch(epoch));
                }
                let (store, latest) = (ctx.disk().store.clone(), ctx.disk().latest.clone());
                ctx.send(from, Msg::All { epoch, store, latest });
            }
            Msg::Copy { epoch, number, put } if epoch == ctx.disk().epoch => {
                // In order and once; what comes before its time comes again.
                if number == ctx.disk().number + 1 {
                    ctx.write(Write::Put(put));
                }
                let number = ctx.disk().number;
                ctx.send(from, Msg::Copied { epoch, number });
            }
            _ => {}
        }
    }
}

struct PrimaryBackup<const EARLY: bool>;

impl<const EARLY: bool> Pattern for PrimaryBackup<EARLY> {
    type Protocol = Msg;
    type Config = NoSettings;
    type Load = NoSettings;

    const NAME: &'static str = "primary-backup";

    fn cluster(_: &NoSettings, _: &NoSettings) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let (primary, backup) = (NodeId(0), NodeId(1));
        let (store, latest, open) = (Store::new(), Latest::new(), BTreeMap::new());
        cluster.server("primary", Primary { early: EARLY, backup, ready: false, store, latest, open, last: 0 });
        cluster.server("backup", Backup);
        for number in 1..=3 {
            cluster.client(format!("c{number}"), Client::of(primary));
        }
        cluster
    }

    fn load(_: &NoSettings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (store::requests(3), workload::Pace::Closed { think: SpanRange::new(Span::ZERO, Span::from_millis(20)) })
    }

    fn read_op(text: &str) -> Result<Op, String> {
        read_debug(text)
    }

    fn monitors(_: &NoSettings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        // A store that never answers is linearizable too.
        vec![Box::new(store::linearizable()), Box::new(check::Service::new(Span::from_secs(1), 50))]
    }
}

/// Swarms break it with two operations. Under heavier plans the backup is far behind, and the story is long.
fn early() -> Test {
    Test::of(&PrimaryBackup::<true>).scenario("duration = '5s'").mix(Mix::only(Class::Swarm))
}

fn main() {
    println!("{}", early().must_break("linearizable"));
}

#[test]
fn nothing_acknowledged_is_lost() {
    Test::of(&PrimaryBackup::<false>).scenario("duration = '3s'").seeds(100).check();
}

/// Random plans seldom bring a late copy and a quick restart together.
#[test]
fn late_copies_do_no_harm_after_a_restart() {
    let scenario = "
        duration = '2s'
        network  = { duplicate = '50%', reorder = '30%', reorder_delay = '10ms..200ms' }
        fault    = [{ at = '100ms', for = '1ms', every = '150ms', crash = 'primary' }]
    ";
    Test::of(&PrimaryBackup::<false>).scenario(scenario).mix(Mix::only(Class::Written)).seeds(100).check();
}

#[test]
fn the_backup_catches_up_after_a_partition() {
    let cut = |world: &mut World<Msg>| {
        world.run_for(Span::from_millis(100));
        world.partition(&[&[NodeId(0)], &[NodeId(1)]]);
        world.run_for(Span::from_millis(300));
        world.heal();
        let confirmed = |world: &World<Msg>| world.actor::<Primary>(NodeId(0)).is_some_and(|it| it.open.is_empty());
        assert!(world.run_until(confirmed), "the backup has not confirmed all writes");
    };
    Test::of(&PrimaryBackup::<false>).scenario("duration = '2s'").drive(cut).seeds(5).check();
}

/// Resending would hide a message that is missing.
#[test]
fn without_faults_no_write_waits_for_a_resend() {
    let quick = |world: &mut World<Msg>| {
        world.run_for(Span::from_secs(1));
        let slow = world.stats().latency.quantile(900);
        assert!(slow < Some(Span::from_millis(15)), "a tenth of the operations took {slow:?} or longer");
    };
    Test::of(&PrimaryBackup::<false>).scenario("network.latency = '1ms'").drive(quick).seeds(3).check();
}

#[test]
fn acknowledging_early_loses_writes() {
    let broken = early().must_break("linearizable");
    // Of hundreds of operations a handful is left.
    let scenario: toml::Table = broken.scenario.parse().unwrap();
    assert!(scenario["operation"].as_array().unwrap().len() <= 10, "{broken}");
}
