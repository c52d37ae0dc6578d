//! Your own state machine, replicated by Faultlab's Raft.
//!
//! Three offices sell tickets, and no number may be sold twice. The offices agree by Raft: [`Core`] is one server's part in the consensus, without
//! anything around it. A host embeds it in three steps:
//!
//! 1. `Tickets` is the state machine: what is replicated, and what a command does to it.
//! 2. `Embeds` says how the core's messages, timers and disk writes fit into those of the host.
//! 3. `Office` hands its inputs to the core by `Context::embed`, and gets the core's answers back.
//!
//! `cargo test --example embedded_raft --features patterns` runs the tests.

use faultlab::actor::Embeds;
use faultlab::patterns::raft::disk::{RaftDisk, RaftWrite};
use faultlab::patterns::raft::message::{CoreOp, CoreRet, CoreTimer, Message};
use faultlab::patterns::raft::{Bug, Core, Settings, StateMachine};
use faultlab::prelude::*;
use std::collections::BTreeMap;

#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Tickets {
    sold: u64,
}

impl StateMachine for Tickets {
    /// The only command: sell one.
    type Command = ();
    type Query = ();
    type Output = u64;

    fn apply(&mut self, (): &()) -> u64 {
        self.sold += 1;
        self.sold
    }

    fn query(&self, (): &()) -> u64 {
        self.sold
    }

    fn size(&self) -> u32 {
        8
    }
}

/// All messages are Raft's. A host with clients has more.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Msg(Message<Tickets>);

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Timer {
    Raft(CoreTimer),
    Sell,
}

protocol!(Msg { Timer = Timer, Disk = RaftDisk<Tickets> });

impl Embeds<Message<Tickets>> for Msg {
    fn message(inner: Message<Tickets>) -> Self {
        Self(inner)
    }

    fn timer(inner: CoreTimer) -> Timer {
        Timer::Raft(inner)
    }

    fn disk(disk: &mut RaftDisk<Tickets>) -> &mut RaftDisk<Tickets> {
        disk
    }

    fn write(inner: RaftWrite<Tickets>) -> RaftWrite<Tickets> {
        inner
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Office {
    core: Core<Tickets>,
    /// The last ticket that it sold.
    ticket: Option<u64>,
}

impl Office {
    /// Lets the core handle something, and takes its answers.
    fn embed(
        &mut self,
        ctx: &mut Context<Msg>,
        handle: impl FnOnce(&mut Core<Tickets>, &mut Context<Message<Tickets>>),
    ) {
        let ((), answers) = ctx.embed(|inner| handle(&mut self.core, inner));
        for (_, answer) in answers {
            // Other answers say that this office does not lead. Then it tries again later.
            if let CoreRet::Done { output, .. } = answer {
                self.ticket = Some(output);
            }
        }
    }
}

impl Actor<Msg> for Office {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.embed(ctx, |core, inner| core.on_start(inner));
        ctx.arm(Timer::Sell, Span::from_millis(50));
    }

    fn on_message(&mut self, from: NodeId, Msg(message): Msg, ctx: &mut Context<Msg>) {
        self.embed(ctx, |core, inner| core.on_message(from, message, inner));
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Raft(own) => self.embed(ctx, |core, inner| core.on_timer(own, inner)),
            Timer::Sell => {
                // Raft carries out a command once, however often it is proposed under the same number.
                let sequence = ctx.clock().as_nanos();
                let sell = CoreOp::Propose { client: ctx.id(), sequence, command: () };
                self.embed(ctx, |core, inner| core.on_op(OpId(sequence), sell, inner));
                ctx.arm(Timer::Sell, Span::from_millis(50));
            }
        }
    }
}

struct Offices {
    bug: Option<Bug>,
}

impl System for Offices {
    type Protocol = Msg;

    const NAME: &'static str = "tickets";

    fn cluster(&self) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        for number in 1..=3 {
            let settings = Settings { bug: self.bug, ..Settings::default() };
            let core = Core::new((0..3).map(NodeId), Tickets::default(), settings);
            cluster.server(format!("office{number}"), Office { core, ticket: None });
        }
        cluster
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Msg>>> {
        let mut sold = BTreeMap::new();
        let once = move |world: &World<Msg>| {
            for office in world.changed() {
                let Some(ticket) = world.actor::<Office>(*office).and_then(|office| office.ticket) else { continue };
                let seller = *sold.entry(ticket).or_insert(*office);
                if seller != *office {
                    let [first, second] = [seller, *office].map(|office| &world.info(office).name);
                    return Err(format!("{first} and {second} have both sold ticket {ticket}"));
                }
            }
            Ok(())
        };
        vec![Box::new(always("sold-once", "No ticket is sold twice", once))]
    }
}

fn main() {
    let broken =
        Test::system(Offices { bug: Some(Bug::QuorumOffByOne) }).scenario("duration = '5s'").must_break("sold-once");
    println!("{broken}");
}

#[test]
fn no_ticket_is_sold_twice() {
    Test::system(Offices { bug: None }).scenario("duration = '5s'").seeds(300).check();
}

#[test]
fn half_of_the_offices_are_no_majority() {
    Test::system(Offices { bug: Some(Bug::QuorumOffByOne) }).scenario("duration = '5s'").must_break("sold-once");
}
