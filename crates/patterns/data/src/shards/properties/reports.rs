//! Follows one suspicion at a time, from the server that has it to all others.

use crate::replication::properties::{Promises, STEPS};
use crate::shards::Config;
use crate::shards::message::Msg;
use crate::shards::server::Server;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const REPORTED: Property = Property::always(
    "suspicions-are-reported",
    "In a fault-free period, a new PFAIL mark reaches all running servers without waiting for the next round of pings",
    "A failover needs the reports of a majority. Waiting for the next round adds up to half a node timeout to each outage.",
);

struct Report {
    at: Time,
    from: NodeId,
    about: NodeId,
    /// The servers that have not had it yet. An older ping may overtake it afterwards.
    missing: Vec<NodeId>,
}

pub(super) struct Reports {
    promises: Promises,
    /// For each server whether it suspected each other one after its last step.
    suspects: Vec<Vec<bool>>,
    spreading: Option<Report>,
}

impl Reports {
    pub(super) fn new(config: &Config, promises: &Promises) -> Self {
        let servers = config.servers() as usize;
        Self { promises: promises.clone(), suspects: vec![vec![false; servers]; servers], spreading: None }
    }

    fn acted(&mut self, world: &World<Msg>, node: NodeId, server: &Server) {
        let servers = (0..self.suspects.len() as u32).map(NodeId);
        for (about, before) in servers.clone().zip(&mut self.suspects[node.index()]) {
            if !std::mem::replace(before, server.suspects(about)) && *before && self.spreading.is_none() {
                let missing = servers.clone().filter(|other| *other != node && world.is_up(*other)).collect();
                self.spreading = Some(Report { at: world.now(), from: node, about, missing });
            }
        }
        if let Some(report) = self.spreading.as_mut().filter(|report| server.has_report(report.from, report.about)) {
            report.missing.retain(|other| *other != node);
        }
    }
}

impl Monitor<Msg> for Reports {
    fn claims(&self) -> Vec<Property> {
        vec![REPORTED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let due = self.spreading.take_if(|report| world.now().since(report.at) > world.slowest().times(STEPS / 2));
        if let Some(Report { at, from, about, missing }) = due
            && let Some(&node) = missing.first()
            && self.promises.healthy_for(world, at) > Span::ZERO
        {
            let ([name, from, about], age) =
                ([node, from, about].map(|id| &world.info(id).name), world.now().since(at));
            findings.violated(&REPORTED, text!("{name} has not heard after {age} that {from} suspects {about}"));
        }
        for &node in world.acted() {
            if let Some(server) = world.actor(node) {
                self.acted(world, node, server);
            }
        }
    }
}
