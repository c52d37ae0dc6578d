//! A router of the mesh. It copies each packet to the next hops of its source, and drops what its queue cannot hold.

use super::message::{Msg, Timer};
use super::{Config, DROPPED};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Span};
use std::collections::VecDeque;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Router {
    /// The next hops, by the core that a packet comes from.
    routes: Vec<Vec<NodeId>>,
    route_time: Span,
    capacity: u64,
    queue: VecDeque<Msg>,
    /// The room that the queue takes.
    held: u64,
}

/// The room that a packet takes. The end of an interval counts as one spike.
fn room(packet: &Msg) -> u64 {
    packet.spikes().max(1)
}

impl Router {
    pub(super) fn new(config: &Config, routes: Vec<Vec<NodeId>>) -> Self {
        Self {
            routes,
            route_time: config.route_time,
            capacity: config.router_queue.into(),
            queue: VecDeque::new(),
            held: 0,
        }
    }
}

impl Actor<Msg> for Router {
    fn on_message(&mut self, _: NodeId, packet: Msg, ctx: &mut Context<Msg>) {
        if self.queue.is_empty() {
            ctx.arm(Timer::Forward, self.route_time.times(room(&packet)));
        } else if self.held + room(&packet) > self.capacity {
            return ctx.count(DROPPED, packet.spikes());
        }
        self.held += room(&packet);
        self.queue.push_back(packet);
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        let Some(packet) = self.queue.pop_front() else { return };
        self.held -= room(&packet);
        if let Msg::Spikes { core, .. } | Msg::Done { core, .. } = packet {
            for hop in &self.routes[core] {
                ctx.send(*hop, packet.clone());
            }
        }
        if let Some(next) = self.queue.front() {
            ctx.arm(Timer::Forward, self.route_time.times(room(next)));
        }
    }

    fn role(&self) -> &'static str {
        "router"
    }

    fn show(&self, (): &()) -> Vec<Line> {
        vec![Line::new("queued spikes", self.held.to_string())]
    }
}
