//! The lists are true: without faults, registries and clients know who runs, and forget who is gone.
//!
//! Every list may be wrong for a while. So the monitor looks now and then at what is wrong, and counts for how long the same has
//! been wrong without a break.

use super::history::FOLLOW;
use super::liveness::FaultFree;
use crate::registry::client::Client;
use crate::registry::config::{Config, Discovery, Kind as Registry};
use crate::registry::instance::{Instance, Phase};
use crate::registry::layout::Layout;
use crate::registry::message::Msg;
use crate::registry::name::{Occupant, Service};
use crate::registry::server::Server;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const VISIBLE: &str = "the-new-become-visible";

pub(super) const CLAIMS: &[Property] = &[Property {
    name: VISIBLE,
    claim: "Without faults, every registry lists each running instance, and every client of its service knows it, within the time that \
            their ways to learn of it need. It assumes that answers arrive within `request_timeout`",
    why: "New capacity is useless until clients call it.",
    kind: Kind::Always,
}];

/// How many rounds of its way of discovery a client may need: everyday losses cost one or two.
const ROUNDS: u64 = 4;

/// How often the lists are looked at.
const PAUSE: Span = Span::from_millis(250);

/// What is wrong: whose list, about whom, and whether it has an instance too many.
type Wrong = (NodeId, Occupant, bool);

/// What has been wrong since when.
#[derive(Debug)]
pub struct Arrivals {
    layout: Layout,
    registry: Registry,
    request_timeout: Span,
    renew_every: Span,
    /// How long a registry may take; `None` if leases are too short to be renewed in time.
    registries: Option<Span>,
    /// How long a client may take; `None` if it keeps no list of the registry's.
    clients: Option<Span>,
    wrong: OrderedMap<Wrong, Time>,
    next: Time,
    /// Whether the lists were ever found right, or watched for as long as they may take.
    has_judged: bool,
    /// Whether the present fault-free period has lasted as long as they may take.
    is_due: bool,
}

impl Arrivals {
    pub(super) fn new(layout: Layout, config: &Config) -> Self {
        let a_sixteenth_more = |span: Span| span + Span::from_nanos(span.as_nanos() / 16);
        let way = match config.discovery {
            Discovery::PerCall => None,
            Discovery::Poll => Some(config.poll_every),
            Discovery::LongPoll | Discovery::Blocking => Some(a_sixteenth_more(config.wait)),
            Discovery::Watch => Some(config.ping_every),
        };
        // A copy between peers that was lost is made good by the next renewal.
        let copies = if config.registry == Registry::Peers { config.renew_every() } else { Span::ZERO };
        let election = if config.registry == Registry::Raft { config.election_timeout.max } else { Span::ZERO };
        // An instance, a client or both may have to ask all registries before one answers.
        let slack = config.slack() + config.request_timeout.times(config.registries.into()) + election;
        let in_time = config.lease >= config.renew_every() + config.request_timeout.times(2);
        Self {
            layout,
            registry: config.registry,
            request_timeout: config.request_timeout,
            renew_every: config.renew_every(),
            registries: in_time.then(|| copies.times(ROUNDS) + slack),
            clients: way
                .filter(|_| in_time && config.automation.is_none())
                .map(|way| (way + config.response_cache + copies).times(ROUNDS) + slack),
            wrong: OrderedMap::new(),
            next: Time::ZERO,
            has_judged: false,
            is_due: false,
        }
    }

    pub(super) fn step(&mut self, world: &World<Msg>, fault_free: &FaultFree, findings: &mut Findings) {
        let now = world.now();
        let Some(most) = self.registries.filter(|_| now >= self.next) else { return };
        self.next = now + PAUSE;
        // With a log, a request also travels to a majority and back.
        let hops = if self.registry == Registry::Raft { 4 } else { 2 };
        let too_slow = world.slowest().times(hops) > world.on_fastest_clock(self.request_timeout);
        let is_healthy = !too_slow && fault_free.known() > fault_free.since();
        let Some(wrong) = is_healthy.then(|| self.look(world)).flatten() else {
            self.wrong.clear();
            self.is_due = false;
            return;
        };
        // A single registry starts empty, and hears of each instance only at its next renewal.
        let has_forgotten =
            self.registry == Registry::Single && self.layout.registries().any(|node| world.incarnation(node) > 0);
        let relearning = if has_forgotten { self.renew_every } else { Span::ZERO };
        let relearned = fault_free.since() + world.on_slowest_clock(relearning);
        self.is_due = fault_free.known() > relearned + world.on_slowest_clock(self.clients.unwrap_or(most));
        self.has_judged |= wrong.is_empty() || self.is_due;
        self.wrong.retain(|what, _| wrong.contains(what));
        for what in wrong {
            let since = *self.wrong.entry(what).or_insert(now);
            let (observer, occupant, too_many) = what;
            let is_registry = world.actor::<Server>(observer).is_some();
            let most = if is_registry { most } else { self.clients.unwrap_or(most) };
            if fault_free.known() <= since.max(relearned) + world.on_slowest_clock(most) {
                continue;
            }
            let (name, wrong_for) = (&world.info(observer).name, now.since(since));
            match too_many {
                true => {
                    let text =
                        text!("{name} still knows {occupant:?}, although no registry has listed it for {wrong_for}");
                    findings.broken(FOLLOW, text);
                }
                false => {
                    let verb = if is_registry { "list" } else { "know" };
                    let text =
                        text!("{name} does not {verb} {occupant:?}, which has been running for more than {wrong_for}");
                    findings.broken(VISIBLE, text);
                }
            }
        }
    }

    pub(super) fn end(&self, world: &World<Msg>, findings: &mut Findings) {
        let is_complete = |wrong: OrderedSet<Wrong>| wrong.iter().all(|(_, _, too_many)| *too_many);
        if self.registries.is_none() {
            findings.untested(VISIBLE, "`lease` is too short to repeat a renewal in time");
        } else if !self.has_judged {
            findings.untested(VISIBLE, "no healthy period was long enough, with delays that suit `request_timeout`");
        } else if !self.is_due && !self.look(world).is_some_and(is_complete) {
            findings.untested(VISIBLE, "the run ended while the registry was down or a list lacked a running instance");
        }
    }

    /// What is wrong now; `None` if too few registries are up.
    fn look(&self, world: &World<Msg>) -> Option<OrderedSet<Wrong>> {
        let mut wrong = OrderedSet::new();
        let servers = self.layout.registries().filter(|node| world.is_up(*node));
        let servers: Vec<(NodeId, &Server)> =
            servers.filter_map(|node| Some((node, world.actor::<Server>(node)?))).collect();
        let needed = if self.registry == Registry::Raft { self.layout.registries().count() / 2 + 1 } else { 1 };
        if servers.len() < needed {
            return None;
        }
        let mut listed: OrderedSet<(Service, Occupant)> = OrderedSet::new();
        let running = self.layout.instances().filter(|node| world.is_up(*node));
        let running: Vec<(Occupant, &Instance)> = running
            .filter_map(|node| {
                let instance = world.actor::<Instance>(node)?;
                let wants = matches!(instance.phase(), Phase::Registering | Phase::Listed);
                wants.then_some((Occupant { address: node, boot: instance.boot() }, instance))
            })
            .collect();
        for (node, server) in servers {
            let own: OrderedSet<_> =
                server.catalog().records().map(|(service, occupant, _)| (service, occupant)).collect();
            let missing = running.iter().filter(|(occupant, instance)| !own.contains(&(instance.service(), *occupant)));
            wrong.extend(missing.map(|(occupant, _)| (node, *occupant, false)));
            listed.extend(own);
        }
        if self.clients.is_none() {
            return Some(wrong);
        }
        for node in self.layout.clients().filter(|node| world.is_up(*node)) {
            let Some(client) = world.actor::<Client>(node) else { continue };
            let missing = running.iter().filter(|(occupant, instance)| {
                let counts = instance.phase() == Phase::Listed && instance.service() == client.service();
                counts && !client.cache().names(*occupant)
            });
            wrong.extend(missing.map(|(occupant, _)| (node, *occupant, false)));
            let gone = client.cache().list().filter(|(occupant, _)| !listed.contains(&(client.service(), *occupant)));
            wrong.extend(gone.map(|(occupant, _)| (node, occupant, true)));
        }
        Some(wrong)
    }
}
