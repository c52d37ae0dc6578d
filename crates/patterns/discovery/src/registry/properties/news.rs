//! News: a registry that promises to say when a list changes does so at once.
//!
//! A client that watches also asks now and then whether its watch is alive, and one that polls for long asks again when the time is up. So
//! a registry that never says anything looks only slow. This property looks at each change while nothing goes wrong.

use crate::registry::client::Client;
use crate::registry::config::{Config, Discovery, Kind as Registry};
use crate::registry::layout::Layout;
use crate::registry::message::Msg;
use crate::registry::name::Service;
use crate::registry::revision::Mark;
use crate::registry::server::Server;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use std::collections::VecDeque;

const AT_ONCE: &str = "news-come-at-once";

pub(super) const CLAIMS: &[Property] = &[Property {
    name: AT_ONCE,
    claim: "While nothing goes wrong, clients that watch or wait for changes know each change a few messages after their registry made it",
    why: "This is what a watch is for. Until then, clients call instances that are gone.",
    kind: Kind::Always,
}];

/// How many delays the news may take: two or three messages, twice if one overtakes another.
const STEPS: u64 = 8;

/// Changes of lists that clients may not know yet.
#[derive(Debug)]
pub(super) struct News {
    layout: Layout,
    services: u32,
    /// How long the fault-free period must have lasted, so that all clients wait for news; `None` if none do.
    settled: Option<Span>,
    /// How long a registry may repeat its last answer.
    cached: Span,
    /// How far each registry had come.
    seen: OrderedMap<NodeId, Mark>,
    /// The latest watch of each client, by incarnation and number, and when it began.
    watched: OrderedMap<NodeId, ((u32, u32), Time)>,
    open: VecDeque<(Service, Mark, Time)>,
}

impl News {
    pub(super) fn new(layout: Layout, config: &Config) -> Self {
        let told = matches!(config.discovery, Discovery::Watch | Discovery::Blocking | Discovery::LongPoll);
        // Replicas of a log learn of a change with their leader's next message.
        let told = told && config.registry != Registry::Raft && config.automation.is_none();
        Self {
            layout,
            services: config.services,
            settled: told.then(|| config.stale_after() + config.request_timeout.times(2)),
            cached: config.response_cache,
            seen: OrderedMap::new(),
            watched: OrderedMap::new(),
            open: VecDeque::new(),
        }
    }

    /// A registry may have changed its lists.
    pub(super) fn look_at_server(&mut self, world: &World<Msg>, node: NodeId, server: &Server) {
        let mark = server.mark();
        if self.settled.is_none() || self.seen.get(&node) == Some(&mark) {
            return;
        }
        let before = self.seen.insert(node, mark).filter(|before| before.origin == mark.origin);
        let Some(before) = before else { return };
        for service in (0..self.services).map(Service) {
            let revision = server.catalog().touched(service);
            if revision > before.revision {
                self.open.push_back((service, Mark { revision, ..mark }, world.now()));
            }
        }
    }

    pub(super) fn look_at_client(&mut self, world: &World<Msg>, node: NodeId, client: &Client) {
        let Some((number, _)) = client.current_watch() else { return };
        let watch = (world.incarnation(node), number);
        if self.watched.get(&node).is_none_or(|(latest, _)| *latest != watch) {
            self.watched.insert(node, (watch, world.now()));
        }
    }

    pub(super) fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(settled) = self.settled else { return };
        while let Some((service, mark, at)) = self.open.front().copied() {
            if world.now() <= at + world.slowest().times(STEPS) + world.on_slowest_clock(self.cached) {
                return;
            }
            self.open.pop_front();
            if world.fault_free_since().is_none_or(|since| since + world.on_slowest_clock(settled) > at) {
                continue;
            }
            for node in self.layout.clients().filter(|node| world.is_up(*node)) {
                let Some(client) = world.actor::<Client>(node).filter(|client| client.service() == service) else {
                    continue;
                };
                let own = client.cache().mark().filter(|own| own.origin == mark.origin);
                // A ping that overtakes its watch makes the client begin again, and that can happen any number of times.
                let begins_again = self.watched.get(&node).is_some_and(|(_, began)| *began > at);
                if !begins_again && own.is_some_and(|own| own.revision < mark.revision) {
                    let (name, late) = (&world.info(node).name, world.now().since(at));
                    let text = text!("{name} does not know a change of {service:?} that was made {late} ago");
                    return findings.broken(AT_ONCE, text);
                }
            }
        }
    }
}
