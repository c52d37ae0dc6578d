//! Small clusters that keep the simulator busy and do nearly nothing themselves.

use faultlab::prelude::*;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::LinkSettings;
use faultlab_core::sim::{Cluster, Limits, Setup, World};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Msg {
    Ping(u64),
    Beat,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
    Election,
    Heartbeat,
    Done(u32),
}

protocol!(Msg { Timer = Alarm });

/// Sends back what it gets.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Player {
    opening: Option<NodeId>,
    rallies: u64,
}

impl Actor<Msg> for Player {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if let Some(peer) = self.opening {
            ctx.send(peer, Msg::Ping(0));
        }
    }

    fn on_message(&mut self, from: NodeId, _: Msg, ctx: &mut Context<Msg>) {
        self.rallies += 1;
        ctx.send(from, Msg::Ping(self.rallies));
    }
}

/// Starts some rumours and passes every rumour on to a random node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Gossiper {
    nodes: u64,
    rumours: u32,
    heard: u64,
}

impl Actor<Msg> for Gossiper {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        for _ in 0..self.rumours {
            let to = NodeId(ctx.choose(self.nodes) as u32);
            ctx.send(to, Msg::Ping(0));
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.heard += 1;
        // Never to itself: that would arrive at once and not through the network.
        let to = (u64::from(ctx.id().0) + 1 + ctx.choose(self.nodes - 1)) % self.nodes;
        ctx.send(NodeId(to as u32), message);
    }
}

/// One leader sends heartbeats; every other node resets an election timer at each of them.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Follower {
    nodes: u32,
    elections: u32,
}

const ELECTION: SpanRange = SpanRange::new(Span::from_millis(150), Span::from_millis(300));

impl Actor<Msg> for Follower {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        match ctx.id() {
            NodeId(0) => ctx.arm(Alarm::Heartbeat, Span::from_millis(50)),
            _ => ctx.arm(Alarm::Election, ELECTION),
        }
    }

    fn on_message(&mut self, _: NodeId, _: Msg, ctx: &mut Context<Msg>) {
        ctx.arm(Alarm::Election, ELECTION);
    }

    fn on_timer(&mut self, timer: Alarm, ctx: &mut Context<Msg>) {
        match timer {
            Alarm::Election | Alarm::Done(_) => self.elections += 1,
            Alarm::Heartbeat => {
                for node in 1..self.nodes {
                    ctx.send(NodeId(node), Msg::Beat);
                }
                ctx.arm(Alarm::Heartbeat, Span::from_millis(50));
            }
        }
    }
}

/// Many workers, each with a timer for what it does just now.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Service {
    workers: u32,
}

const WORK: SpanRange = SpanRange::new(Span::from_millis(5), Span::from_millis(50));

impl Actor<Msg> for Service {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        (0..self.workers).for_each(|worker| ctx.arm(Alarm::Done(worker), WORK));
    }

    fn on_message(&mut self, _: NodeId, _: Msg, _: &mut Context<Msg>) {}

    fn on_timer(&mut self, timer: Alarm, ctx: &mut Context<Msg>) {
        ctx.arm(timer, WORK);
    }
}

pub(crate) fn uniform(min: u64, max: u64) -> LinkSettings {
    let latency = Distribution::Uniform(SpanRange::new(Span::from_millis(min), Span::from_millis(max)));
    LinkSettings { latency, ..LinkSettings::default() }
}

pub(crate) fn world(cluster: Cluster<Msg>, network: LinkSettings, events: u64) -> World<Msg> {
    let mut setup = Setup::new(cluster, 7, Span::MAX);
    setup.network = network;
    setup.limits = Limits { events, ..Limits::default() };
    World::new(setup)
}

pub(crate) fn run(mut world: World<Msg>) -> u64 {
    while world.step().is_some() {}
    world.stats().events
}

pub(crate) fn ping_pong() -> Cluster<Msg> {
    let mut cluster = Cluster::new();
    cluster.server("a", Player { opening: Some(NodeId(1)), rallies: 0 });
    cluster.server("b", Player { opening: None, rallies: 0 });
    cluster
}

pub(crate) fn gossip(nodes: u32, rumours: u32) -> Cluster<Msg> {
    let mut cluster = Cluster::new();
    for node in 0..nodes {
        cluster.server(format!("n{node}"), Gossiper { nodes: u64::from(nodes), rumours, heard: 0 });
    }
    cluster
}

pub(crate) fn heartbeats(nodes: u32) -> Cluster<Msg> {
    let mut cluster = Cluster::new();
    for node in 0..nodes {
        cluster.server(format!("n{node}"), Follower { nodes, elections: 0 });
    }
    cluster
}

pub(crate) fn service(workers: u32) -> Cluster<Msg> {
    let mut cluster = Cluster::new();
    cluster.server("service", Service { workers });
    cluster
}
