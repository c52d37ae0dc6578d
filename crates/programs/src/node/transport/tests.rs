//! Two machines, and a network between them that the test controls.

use super::*;
use crate::settings::{Config, Load};
use faultlab_core::actor::{Actor, Effect, Input, Node};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{LocalTime, NodeId};

/// The program on n0 sends these packets at its start. That on n1 only accepts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Machine {
    transport: Transport,
    sends: Vec<Content>,
    received: Vec<Content>,
}

impl Machine {
    fn say(&mut self, content: Content, ctx: &mut Context<Msg>) {
        let [from, to] =
            [ctx.id().0, 1 - ctx.id().0].map(|node| SocketAddrV4::new(Directory::address(NodeId(node)), 80));
        self.transport.send(&Packet::new(from, to, content), ctx);
    }

    fn hear(&mut self, packets: Vec<Packet>, ctx: &mut Context<Msg>) {
        for Packet { content, .. } in packets {
            match content {
                Content::Open => self.say(Content::Accept, ctx),
                Content::Accept => std::mem::take(&mut self.sends).into_iter().for_each(|next| self.say(next, ctx)),
                _ => {}
            }
            self.received.push(content);
        }
        self.transport.arm(ctx);
    }
}

impl Actor<Msg> for Machine {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.say(Content::Open, ctx);
        self.transport.arm(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Some(Signal::Segment(segment)) = message.signal.as_deref() else { panic!("{message:?} is no segment") };
        let packets = self.transport.receive(segment, ctx);
        self.hear(packets, ctx);
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        let packets = self.transport.on_timer(ctx);
        self.hear(packets, ctx);
    }
}

/// Runs until nothing is due. The network gives each segment the delays of its copies, in milliseconds. Returns what both programs got.
fn run(sends: &[Content], mut network: impl FnMut(Span) -> Vec<u64>) -> [Vec<Content>; 2] {
    let transport = Transport::new(Directory::of(&Config::default(), &Load::default()));
    let machine = Machine { transport, sends: sends.to_vec(), received: Vec::new() };
    let mut nodes = [0, 1].map(|node| Node::new(NodeId(node), machine.clone()));
    let mut choices = Stream::new(0, Domain::Node, 0);
    let mut due = vec![(Span::ZERO, NodeId(0), Input::Start)];
    while let Some(next) = (0..due.len()).min_by_key(|index| due[*index].0) {
        let (now, node, input) = due.remove(next);
        let mut effects = Vec::new();
        nodes[node.index()].handle(LocalTime::default() + now, input, &mut choices, &mut effects);
        for effect in effects {
            if let Effect::Arm { .. } | Effect::Disarm(_) = effect {
                due.retain(|(_, other, input)| *other != node || !matches!(input, Input::Timer(_)));
            }
            match effect {
                Effect::Arm { timer, after } => due.push((now + after.min, node, Input::Timer(timer))),
                Effect::Send { to, message } => {
                    let copy = || Input::Message { from: node, message: message.clone() };
                    due.extend(network(now).into_iter().map(|delay| (now + Span::from_millis(delay), to, copy())));
                }
                _ => {}
            }
        }
    }
    nodes.map(|node| node.actor_as::<Machine>().unwrap().received.clone())
}

#[test]
fn packets_arrive_once_and_in_order_although_segments_are_lost_copied_and_overtaken() {
    let mut sends: Vec<_> = (0..20).map(|byte| Content::Data([byte].into())).collect();
    sends.push(Content::Close);
    for seed in 0..100 {
        let mut random = Stream::new(seed, Domain::Link, 0);
        let network = |_| (0..random.one_of(&[0, 1, 1, 1, 1, 2])).map(|_| random.below(500)).collect();
        let [client, server] = run(&sends, network);
        assert_eq!(client, [Content::Accept], "seed {seed}");
        assert_eq!(server, [&[Content::Open], &sends[..]].concat(), "seed {seed}");
    }
}

/// tcp(7): `tcp_syn_retries` is 6 by default, which makes about 127 seconds.
#[test]
fn an_attempt_to_connect_is_repeated_as_in_linux() {
    let mut sent = Vec::new();
    let [client, _] = run(&[], |now| {
        sent.push(now);
        Vec::new()
    });
    assert_eq!(sent, [0, 1, 3, 7, 15, 31, 63].map(Span::from_secs));
    assert_eq!(client, [Content::Timeout]);
}
