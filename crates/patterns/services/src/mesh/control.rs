//! The control plane: it tells proxies which instances there are.

use crate::fixed::Fixed;
use crate::message::{Installed, List, Msg, Timer};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::sync::Arc;

/// The control plane. Controllers tell it what has changed, and repeat it every few seconds, so it needs no disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ControlPlane {
    proxies: Fixed<Vec<NodeId>>,
    /// The instances of each service that has changed.
    lists: OrderedMap<List, Arc<[u32]>>,
}

impl ControlPlane {
    /// A control plane for these proxies.
    pub fn new(proxies: Vec<NodeId>) -> Self {
        Self { proxies: Fixed::new(proxies), lists: OrderedMap::new() }
    }
}

impl Actor<Msg> for ControlPlane {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Endpoints { list, usable } => {
                for proxy in self.proxies.iter() {
                    ctx.send(*proxy, Msg::Endpoints { list, usable: Arc::clone(&usable) });
                }
                self.lists.insert(list, usable);
            }
            Msg::Join => {
                for (list, usable) in self.lists.iter() {
                    ctx.send(from, Msg::Endpoints { list: *list, usable: Arc::clone(usable) });
                }
                ctx.send(from, Msg::Joined);
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, _: &mut Context<Msg>) {}

    fn role(&self) -> &'static str {
        "control plane"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        lines.number("proxies", self.proxies.len() as u64);
    }
}
