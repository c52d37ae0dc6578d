//! A checker: probes instances, tells the registry who takes calls, and has those restarted that no longer live.
//!
//! *Ready* and *alive* are two questions. An instance that starts up, or whose database is away, is alive and not ready:
//! it should get no calls, and a restart would only make it start up again. One that hangs is not alive: it will never be
//! ready again by itself. Its lease says nothing about either, for the thread that renews it may be well.

use super::probe::Check;
use crate::registry::config::{Checks, Config};
use crate::registry::counters::HEALTH_CHANGES;
use crate::registry::disk::{Disk, Write};
use crate::registry::message::{Msg, Request, Timer, Told, first_nonce, serial};
use crate::registry::name::{Occupant, Service};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span, SpanRange};
use std::sync::Arc;

/// What a checker knows about an address.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Target {
    /// Who answered last.
    seen: Option<(Occupant, Service)>,
    ready: Check,
    alive: Check,
    /// The probe that is under way, and what was answered so far: that it lives, that it is ready.
    probe: Option<(u32, bool, bool)>,
}

/// The latest result of a probe of readiness, for properties and not for decisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Finding {
    /// How many there have been since the checker started.
    pub count: u64,
    pub occupant: Occupant,
    /// The result.
    pub good: bool,
    /// What the instance counts as since.
    pub healthy: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Checker {
    config: Arc<Config>,
    checks: Checks,
    registries: Arc<[NodeId]>,
    registry: usize,
    targets: OrderedMap<NodeId, Target>,
    probes: u32,
    boot: u32,
    nonces: u32,
    changes: u32,
    /// What the registry has not confirmed, by the number of the message.
    reports: OrderedMap<NodeId, (u32, u64, Occupant, Service, bool)>,
    finding: Option<Finding>,
    /// How often it has asked a registry who is listed, and when it may do so again.
    lookups: usize,
    next_lookup: LocalTime,
}

impl Target {
    /// An instance reports that it runs at this address. If it is a new one, the results for the previous instance are void.
    fn meet(&mut self, occupant: Occupant, service: Service) {
        if self.seen.is_none_or(|(seen, _)| seen != occupant) {
            self.ready = Check::new(true);
            self.alive = Check::new(true);
            self.seen = Some((occupant, service));
        }
    }
}

impl Checker {
    /// A checker of these instances that reports to `registries`.
    pub fn new(instances: impl IntoIterator<Item = NodeId>, registries: &Arc<[NodeId]>, config: &Arc<Config>) -> Self {
        let unknown = || Target { seen: None, ready: Check::new(true), alive: Check::new(true), probe: None };
        Self {
            config: Arc::clone(config),
            checks: config.checks.unwrap_or_default(),
            registries: Arc::clone(registries),
            registry: 0,
            targets: instances.into_iter().map(|address| (address, unknown())).collect(),
            probes: 0,
            boot: 0,
            nonces: 0,
            changes: 0,
            reports: OrderedMap::new(),
            finding: None,
            lookups: 0,
            next_lookup: LocalTime::default(),
        }
    }

    /// The latest result.
    pub fn finding(&self) -> Option<Finding> {
        self.finding
    }

    /// Whether checks say that this occupant takes calls; `None` if it was never seen.
    pub fn says(&self, occupant: Occupant) -> Option<bool> {
        let target = self.targets.get(&occupant.address)?;
        target.seen.filter(|(seen, _)| *seen == occupant).map(|_| target.ready.healthy)
    }

    /// Probes of life have even numbers, those of readiness the odd ones after them.
    fn probe(&mut self, address: NodeId, ctx: &mut Context<Msg>) {
        self.probes = (self.probes + 2) % (1 << 16);
        let Some(target) = self.targets.get_mut(&address) else { return };
        target.probe = Some((self.probes, false, false));
        ctx.send(address, Msg::Probe { nonce: self.probes, readiness: false });
        ctx.send(address, Msg::Probe { nonce: self.probes + 1, readiness: true });
        ctx.arm(Timer::Unanswered(address), self.checks.timeout);
        ctx.arm(Timer::Probe(address), self.checks.every);
    }

    fn on_probed(&mut self, nonce: u32, occupant: Occupant, service: Service, is_ready: bool, ctx: &mut Context<Msg>) {
        let Some(target) = self.targets.get_mut(&occupant.address) else { return };
        let Some((probe, mut lives, mut ready)) = target.probe.filter(|(probe, ..)| *probe == nonce & !1) else {
            return;
        };
        // A late answer of the previous instance says nothing about this one.
        if target.seen.is_some_and(|(seen, _)| seen.boot > occupant.boot) {
            return;
        }
        target.meet(occupant, service);
        lives |= nonce == probe;
        ready |= nonce != probe && is_ready;
        target.probe = Some((probe, lives, ready));
        if lives && ready {
            self.conclude(occupant.address, ctx);
        }
    }

    /// An instance was restarted, or is listed. If it is a new one, the probe that is under way was meant for the one before.
    fn hear_of(&mut self, occupant: Occupant, service: Service) {
        if let Some(target) = self.targets.get_mut(&occupant.address)
            && target.seen.is_none_or(|(seen, _)| seen.boot < occupant.boot)
        {
            target.probe = None;
            target.meet(occupant, service);
        }
    }

    /// Both answers came, or the time is up.
    fn conclude(&mut self, address: NodeId, ctx: &mut Context<Msg>) {
        ctx.disarm(Timer::Unanswered(address));
        let Checks { rise, fall, restart_after, .. } = self.checks;
        let bug = self.config.bug;
        let Some(target) = self.targets.get_mut(&address) else { return };
        let Some((_, lives, ready)) = target.probe.take() else { return };
        let Some((occupant, service)) = target.seen else { return self.look_up_instances(ctx) };
        let changed = target.ready.observe(ready, rise, fall, bug);
        let healthy = target.ready.healthy;
        let count = self.finding.map_or(0, |finding| finding.count) + 1;
        self.finding = Some(Finding { count, occupant, good: ready, healthy });
        let dead = restart_after > 0 && target.alive.observe(lives, 1, restart_after, None) == Some(false);
        if dead {
            target.alive = Check::new(true);
            ctx.send(address, Msg::Restart { occupant });
        }
        // The registry lists every new registration as ready, so a failed check is reported again and again.
        if changed.is_some() || !healthy {
            if changed.is_some() {
                ctx.count(HEALTH_CHANGES, 1);
            }
            self.report(occupant, service, healthy, ctx);
        }
        if !healthy && !lives {
            self.look_up_instances(ctx);
        }
    }

    /// A report names an instance. One that has never answered in time is known only to the registry, so the checker asks there who lives
    /// at a silent address: at most once in an interval, and each registry in turn.
    fn look_up_instances(&mut self, ctx: &mut Context<Msg>) {
        if ctx.steady() < self.next_lookup {
            return;
        }
        self.next_lookup = ctx.steady() + self.checks.every;
        self.lookups += 1;
        let registry = self.registries[self.lookups % self.registries.len()];
        for service in 0..self.config.services {
            ctx.send(registry, Msg::List { query: service, service: Service(service) });
        }
    }

    fn report(&mut self, occupant: Occupant, service: Service, healthy: bool, ctx: &mut Context<Msg>) {
        self.changes += 1;
        let serial = serial(self.boot, self.changes);
        // A registry that has left earlier reports unanswered gets no new time for this one: a checker that reports more often
        // than it waits would stay with a dead registry for ever.
        let waits = !self.reports.is_empty();
        self.reports.insert(occupant.address, (0, serial, occupant, service, healthy));
        self.send_report(occupant.address, ctx);
        if !waits {
            ctx.arm(Timer::Retry, self.config.request_timeout);
        }
    }

    fn send_report(&mut self, address: NodeId, ctx: &mut Context<Msg>) {
        self.nonces += 1;
        let Some(report) = self.reports.get_mut(&address) else { return };
        report.0 = self.nonces;
        let (nonce, serial, occupant, service, healthy) = *report;
        let request = Request::Check(healthy);
        ctx.send(self.registries[self.registry], Msg::Ask { nonce, serial, occupant, service, wish: request });
    }

    /// Reports were not confirmed. A log takes a sender's changes in their order only, so they go one by one, each under a
    /// number of its own.
    fn on_retry(&mut self, ctx: &mut Context<Msg>) {
        if self.reports.is_empty() {
            return;
        }
        self.registry = (self.registry + 1) % self.registries.len();
        self.send_all(ctx);
    }

    fn send_all(&mut self, ctx: &mut Context<Msg>) {
        let addresses: Vec<NodeId> = self.reports.keys().copied().collect();
        for address in addresses {
            self.changes += 1;
            if let Some(report) = self.reports.get_mut(&address) {
                report.1 = serial(self.boot, self.changes);
            }
            self.send_report(address, ctx);
        }
        ctx.arm(Timer::Retry, self.config.request_timeout);
    }

    fn on_told(&mut self, nonce: u32, answer: Told, ctx: &mut Context<Msg>) {
        let Some(address) = self.reports.iter().find(|(_, report)| report.0 == nonce).map(|(address, _)| *address)
        else {
            return;
        };
        match answer {
            Told::Elsewhere(Some(leader)) => {
                let place = self.registries.iter().position(|registry| *registry == leader);
                if let Some(place) = place.filter(|place| *place != self.registry) {
                    self.registry = place;
                    self.send_all(ctx);
                }
            }
            Told::Elsewhere(None) => {}
            Told::Done | Told::Unknown | Told::Departed => {
                self.reports.remove(&address);
            }
        }
    }
}

impl Actor<Msg> for Checker {
    /// Addresses are probed one after the other, spread over the interval.
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
        self.boot = ctx.disk().boots;
        self.nonces = first_nonce(self.boot);
        for address in self.targets.keys() {
            ctx.arm(Timer::Probe(*address), SpanRange::new(Span::ZERO, self.checks.every));
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Probed { nonce, occupant, service, ready } => self.on_probed(nonce, occupant, service, ready, ctx),
            Msg::Restarted { occupant, service } => self.hear_of(occupant, service),
            Msg::Listed { query, list, .. } => {
                list.iter().for_each(|(occupant, _)| self.hear_of(*occupant, Service(query)));
            }
            Msg::Told { nonce, answer } => self.on_told(nonce, answer, ctx),
            // Meant for others: a stray.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Probe(address) => self.probe(address, ctx),
            Timer::Unanswered(address) => self.conclude(address, ctx),
            Timer::Retry => self.on_retry(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "helper"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let one = |target: &Target| {
            let (occupant, _) = target.seen?;
            let said = if target.ready.healthy { "ready" } else { "not ready" };
            let against = match target.ready.against {
                0 => String::new(),
                row => format!(", {row} results in a row say otherwise"),
            };
            Some(Line::new(format!("{occupant:?}"), format!("{said}{against}")))
        };
        self.targets.values().filter_map(one).collect()
    }
}
