//! A crate that exists, tested as it is.
//!
//! [foca](https://docs.rs/foca) tells the members of a cluster who is there. It is an implementation of SWIM without I/O: its owner hands it the
//! datagrams that arrive and the timers that fire, and it says what to send and when to wake it. An actor does the same, so wrapping the crate takes
//! a hundred lines, and nothing in the crate is changed:
//!
//! | foca | actor |
//! |---|---|
//! | `handle_data` | `on_message` |
//! | `handle_timer` | `on_timer` |
//! | `Runtime::send_to` | `Context::send` |
//! | `Runtime::submit_after` | `Context::arm`, with a number for each timer |
//! | a random number generator | seeded from `Context::choose`, or runs could not be repeated |
//! | the time | not needed here; `Context::clock` has it |
//!
//! What is tested is not only the crate, but also how it is used. Here a member joins by announcing itself to the first one. The announcement is one
//! datagram, and the network may lose it. A member that announces itself only once is then alone for ever, which tests on a quiet machine never show.
//!
//! `cargo test --example wrapped_crate` tests both versions, and `cargo run --example wrapped_crate` shows how the wrong one fails.

use bytes::{Buf, BufMut};
use faultlab::explore::mix::Mix;
use faultlab::prelude::*;
use faultlab::scenario::Class;
use faultlab::testing::Foreign;
use foca::{AccumulatingRuntime, Codec, Config, Foca, Header, Identity, Member, NoCustomBroadcast};
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::SeedableRng;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::num::NonZeroUsize;

/// Who a member is. After a restart it is another one at the same address, or the others would take it for the one that went down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Id {
    node: u32,
    start: u64,
}

impl Identity for Id {
    type Addr = u32;

    fn renew(&self) -> Option<Self> {
        Some(Self { start: self.start + 1, ..*self })
    }

    fn addr(&self) -> u32 {
        self.node
    }

    fn win_addr_conflict(&self, other: &Self) -> bool {
        self.start > other.start
    }
}

/// How the crate writes its datagrams: as JSON, which a story can show.
struct Json;

fn put(value: &impl Serialize, mut buffer: impl BufMut) -> io::Result<()> {
    let text = serde_json::to_vec(value)?;
    if buffer.remaining_mut() < text.len() + 2 {
        return Err(io::ErrorKind::StorageFull.into());
    }
    buffer.put_u16(text.len() as u16);
    buffer.put_slice(&text);
    Ok(())
}

fn take<T: DeserializeOwned>(mut buffer: impl Buf) -> io::Result<T> {
    if buffer.remaining() < 2 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    let length = usize::from(buffer.get_u16());
    if buffer.remaining() < length {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(serde_json::from_slice(&buffer.copy_to_bytes(length))?)
}

impl Codec<Id> for Json {
    type Error = io::Error;

    fn encode_header(&mut self, header: &Header<Id>, buffer: impl BufMut) -> io::Result<()> {
        put(header, buffer)
    }

    fn decode_header(&mut self, buffer: impl Buf) -> io::Result<Header<Id>> {
        take(buffer)
    }

    fn encode_member(&mut self, member: &Member<Id>, buffer: impl BufMut) -> io::Result<()> {
        put(member, buffer)
    }

    fn decode_member(&mut self, buffer: impl Buf) -> io::Result<Member<Id>> {
        take(buffer)
    }
}

/// A datagram.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Datagram(Vec<u8>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    /// Of the crate. A timer here is plain data, and the crate's timers are not, so each has a number.
    Foca(u32),
    /// Of the program around it: announce this member once more.
    Announce,
}

/// How often the node has started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Starts(u64);

impl Durable for Starts {
    type Write = ();

    fn apply(&mut self, (): &()) {
        self.0 += 1;
    }
}

protocol!(Datagram { Timer = Timer, Disk = Starts });

const FIRST: NodeId = NodeId(0);
const MEMBERS: u32 = 4;

/// The state machine of the crate, and its timers that have not fired.
struct Machine {
    foca: Foca<Id, Json, ChaCha8Rng, NoCustomBroadcast>,
    runtime: AccumulatingRuntime<Id>,
    timers: BTreeMap<u32, foca::Timer<Id>>,
}

/// A program that uses the crate.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Program {
    announces_again: bool,
    /// Whom it takes for a member: plain data, for properties and reports.
    sees: BTreeSet<NodeId>,
    timers: u32,
    machine: Foreign<Machine>,
}

impl Program {
    fn new(announces_again: bool) -> Self {
        Self { announces_again, sees: BTreeSet::new(), timers: 0, machine: Foreign::new() }
    }

    fn announce(&mut self, ctx: &mut Context<Datagram>) {
        if ctx.id() == FIRST || !self.sees.is_empty() {
            return;
        }
        let Machine { foca, runtime, .. } = &mut *self.machine;
        // A real program would log errors of the crate, here and below.
        let _ = foca.announce(Id { node: FIRST.0, start: 0 }, runtime);
        if self.announces_again {
            ctx.arm(Timer::Announce, Span::from_millis(500));
        }
    }

    /// Carries out what the crate wants done.
    fn carry_out(&mut self, ctx: &mut Context<Datagram>) {
        let Machine { foca, runtime, timers } = &mut *self.machine;
        while let Some((to, data)) = runtime.to_send() {
            ctx.send(NodeId(to.node), Datagram(data.to_vec()));
        }
        while let Some((after, timer)) = runtime.to_schedule() {
            self.timers += 1;
            timers.insert(self.timers, timer);
            ctx.arm(Timer::Foca(self.timers), Span::from_nanos(after.as_nanos() as u64));
        }
        while runtime.to_notify().is_some() {}
        self.sees = foca.iter_members().map(|member| NodeId(member.id().node)).collect();
    }
}

impl Actor<Datagram> for Program {
    fn on_start(&mut self, ctx: &mut Context<Datagram>) {
        let id = Id { node: ctx.id().0, start: ctx.disk().0 };
        ctx.write(());
        let config = Config { max_packet_size: NonZeroUsize::new(8_000).expect("it is not 0"), ..Config::simple() };
        let rng = ChaCha8Rng::seed_from_u64(ctx.choose(u64::MAX));
        let foca = Foca::new(id, config, rng, Json);
        self.machine.start(Machine { foca, runtime: AccumulatingRuntime::new(), timers: BTreeMap::new() });
        self.announce(ctx);
        self.carry_out(ctx);
    }

    fn on_message(&mut self, _: NodeId, Datagram(data): Datagram, ctx: &mut Context<Datagram>) {
        let Machine { foca, runtime, .. } = &mut *self.machine;
        let _ = foca.handle_data(&data, runtime);
        self.carry_out(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Datagram>) {
        match timer {
            Timer::Announce => self.announce(ctx),
            Timer::Foca(number) => {
                let Machine { foca, runtime, timers } = &mut *self.machine;
                if let Some(timer) = timers.remove(&number) {
                    let _ = foca.handle_timer(timer, runtime);
                }
            }
        }
        self.carry_out(ctx);
    }
}

struct Membership {
    announces_again: bool,
}

impl System for Membership {
    type Protocol = Datagram;

    const NAME: &'static str = "membership";

    fn cluster(&self) -> Cluster<Datagram> {
        let mut cluster = Cluster::new();
        for number in 1..=MEMBERS {
            cluster.server(format!("m{number}"), Program::new(self.announces_again));
        }
        cluster
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Datagram>>> {
        Vec::new()
    }

    /// In the end every member sees all others.
    fn unsettled(world: &World<Datagram>, core: &[NodeId]) -> Vec<(NodeId, String)> {
        let missing = |node: &NodeId| {
            let sees = &world.actor::<Program>(*node)?.sees;
            let missing = core.iter().find(|other| *other != node && !sees.contains(other))?;
            Some((*node, format!("does not see {}", world.info(*missing).name)))
        };
        core.iter().filter_map(missing).collect()
    }
}

/// A bad network, and then a good one for twenty seconds.
const LOSSES: &str = "
    duration = '30s'
    [[fault]]
    at      = '0s'
    for     = '5s'
    degrade = { loss = '30%' }
    [expect]
    settle = { within = '20s', core = 'all' }
";

fn members(announces_again: bool) -> Test {
    Test::system(Membership { announces_again }).scenario(LOSSES).mix(Mix::only(Class::Written)).seeds(200)
}

fn main() {
    println!("{}", members(false).must_break("core-settles"));
}

#[test]
fn all_members_see_each_other_in_the_end() {
    members(true).check();
}

#[test]
fn a_crashed_member_is_dropped_and_joins_again() {
    const SECOND: NodeId = NodeId(1);
    fn seen(world: &World<Datagram>) -> bool {
        world.actor::<Program>(FIRST).is_some_and(|first| first.sees.contains(&SECOND))
    }
    let crash = |world: &mut World<Datagram>| {
        world.run_for(Span::from_millis(100));
        assert!(seen(world), "m2 has not joined at once");
        world.crash(SECOND);
        assert!(world.run_until(|world| !seen(world)), "m1 still sees m2 after its crash");
        world.restart(SECOND);
        world.run_for(Span::from_secs(1));
        assert!(seen(world), "m1 does not see m2 a second after its restart");
    };
    Test::system(Membership { announces_again: true }).scenario("duration = '30s'").drive(crash).seeds(10).check();
}

#[test]
fn a_member_that_announces_itself_only_once_may_stay_alone() {
    members(false).must_break("core-settles");
}
