//! A checker: probes instances, tells the registry who takes calls, and has those restarted that no longer live.
//!
//! *Ready* and *alive* are two questions. An instance that starts up, or whose database is away, is alive and not ready:
//! it should get no calls, and a restart would only make it start up again. One that hangs is not alive: it will never be
//! ready again by itself. Its lease says nothing about either, for the thread that renews it may be well.

use super::probe::Check;
use crate::registry::config::{Checks, Config};
use crate::registry::counters::HEALTH_CHANGES;
use crate::registry::disk::{Disk, Write};
use crate::registry::message::{Msg, Timer, Told, Wish, first_nonce, serial};
use crate::registry::name::{Occupant, Service};
use crate::registry::transcript::{Transcript, received};
use faultlab_core::actor::{Actor, Context, Input, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, SpanRange};
use std::sync::Arc;

/// What a checker knows about an address.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Patient {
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
    /// Of whom.
    pub occupant: Occupant,
    /// The result.
    pub good: bool,
    /// What the instance counts as since.
    pub healthy: bool,
}

/// A checker's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Checker {
    config: Arc<Config>,
    checks: Checks,
    registries: Arc<[NodeId]>,
    registry: usize,
    patients: OrderedMap<NodeId, Patient>,
    probes: u32,
    boot: u32,
    nonces: u32,
    changes: u32,
    /// What the registry has not confirmed, by the number of the message.
    reports: OrderedMap<NodeId, (u32, u64, Occupant, Service, bool)>,
    finding: Option<Finding>,
    pub(in super::super) transcript: Transcript,
}

impl Patient {
    /// An instance reports that it runs at this address. If it is a new one, the results for the previous instance are void.
    fn meet(&mut self, occupant: Occupant, service: Service) {
        if self.seen.is_none_or(|(seen, _)| seen != occupant) {
            (self.ready, self.alive) = (Check::new(true), Check::new(true));
            self.seen = Some((occupant, service));
        }
    }
}

impl Checker {
    /// A checker of these instances that reports to `registries`.
    pub fn new(instances: impl IntoIterator<Item = NodeId>, registries: &Arc<[NodeId]>, config: &Arc<Config>) -> Self {
        let unknown = || Patient { seen: None, ready: Check::new(true), alive: Check::new(true), probe: None };
        Self {
            config: Arc::clone(config),
            transcript: Transcript::default(),
            checks: config.checks.unwrap_or_default(),
            registries: Arc::clone(registries),
            registry: 0,
            patients: instances.into_iter().map(|address| (address, unknown())).collect(),
            probes: 0,
            boot: 0,
            nonces: 0,
            changes: 0,
            reports: OrderedMap::new(),
            finding: None,
        }
    }

    /// The latest result.
    pub fn finding(&self) -> Option<Finding> {
        self.finding
    }

    /// Whether checks say that this occupant takes calls; `None` if it was never seen.
    pub fn says(&self, occupant: Occupant) -> Option<bool> {
        let patient = self.patients.get(&occupant.address)?;
        patient.seen.filter(|(seen, _)| *seen == occupant).map(|_| patient.ready.healthy)
    }

    /// Probes of life have even numbers, those of readiness the odd ones after them.
    fn probe(&mut self, address: NodeId, ctx: &mut Context<Msg>) {
        self.probes = (self.probes + 2) % (1 << 16);
        let Some(patient) = self.patients.get_mut(&address) else { return };
        patient.probe = Some((self.probes, false, false));
        self.transcript.send(address, Msg::Probe { nonce: self.probes, readiness: false }, ctx);
        self.transcript.send(address, Msg::Probe { nonce: self.probes + 1, readiness: true }, ctx);
        ctx.arm(Timer::Unanswered(address), self.checks.timeout);
        ctx.arm(Timer::Probe(address), self.checks.every);
    }

    fn on_probed(&mut self, nonce: u32, occupant: Occupant, service: Service, is_ready: bool, ctx: &mut Context<Msg>) {
        let Some(patient) = self.patients.get_mut(&occupant.address) else { return };
        let Some((probe, mut lives, mut ready)) = patient.probe.filter(|(probe, ..)| *probe == nonce & !1) else {
            return;
        };
        if patient.seen.is_some_and(|(seen, _)| seen.boot > occupant.boot) {
            return;
        }
        patient.meet(occupant, service);
        lives |= nonce == probe;
        ready |= nonce != probe && is_ready;
        patient.probe = Some((probe, lives, ready));
        if lives && ready {
            self.conclude(occupant.address, ctx);
        }
    }

    /// An instance was restarted. The probe that is under way was meant for the one before.
    fn on_restarted(&mut self, occupant: Occupant, service: Service) {
        if let Some(patient) = self.patients.get_mut(&occupant.address)
            && patient.seen.is_none_or(|(seen, _)| seen.boot < occupant.boot)
        {
            patient.probe = None;
            patient.meet(occupant, service);
        }
    }

    /// Both answers came, or the time is up.
    fn conclude(&mut self, address: NodeId, ctx: &mut Context<Msg>) {
        ctx.disarm(Timer::Unanswered(address));
        let Checks { rise, fall, restart_after, .. } = self.checks;
        let bug = self.config.bug;
        let Some(patient) = self.patients.get_mut(&address) else { return };
        let (Some((_, lives, ready)), Some((occupant, service))) = (patient.probe.take(), patient.seen) else { return };
        let changed = patient.ready.observe(ready, rise, fall, bug);
        let healthy = patient.ready.healthy;
        let count = self.finding.map_or(0, |finding| finding.count) + 1;
        self.finding = Some(Finding { count, occupant, good: ready, healthy });
        let dead = restart_after > 0 && patient.alive.observe(lives, 1, restart_after, None) == Some(false);
        if dead {
            patient.alive = Check::new(true);
            self.transcript.send(address, Msg::Restart { occupant }, ctx);
        }
        // The registry lists every new registration as ready, so a failed check is reported again and again.
        if changed.is_some() || !healthy {
            if changed.is_some() {
                ctx.count(HEALTH_CHANGES, 1);
            }
            self.report(occupant, service, healthy, ctx);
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
        let wish = Wish::Check(healthy);
        self.transcript.send(self.registries[self.registry], Msg::Ask { nonce, serial, occupant, service, wish }, ctx);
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
        self.transcript.note(Some(Input::Start));
        ctx.write(Write::Boot);
        self.boot = ctx.disk().boots;
        self.nonces = first_nonce(self.boot);
        for address in self.patients.keys() {
            ctx.arm(Timer::Probe(*address), SpanRange::new(Span::ZERO, self.checks.every));
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.transcript.note(received(from, &message));
        match message {
            Msg::Probed { nonce, occupant, service, ready } => self.on_probed(nonce, occupant, service, ready, ctx),
            Msg::Restarted { occupant, service } => self.on_restarted(occupant, service),
            Msg::Told { nonce, answer } => self.on_told(nonce, answer, ctx),
            // Meant for others: a stray.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.transcript.note(Some(Input::Timer(timer)));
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
        let one = |patient: &Patient| {
            let (occupant, _) = patient.seen?;
            let said = if patient.ready.healthy { "ready" } else { "not ready" };
            let against = match patient.ready.against {
                0 => String::new(),
                row => format!(", {row} results in a row say otherwise"),
            };
            Some(Line::new(format!("{occupant:?}"), format!("{said}{against}")))
        };
        self.patients.values().filter_map(one).collect()
    }
}
