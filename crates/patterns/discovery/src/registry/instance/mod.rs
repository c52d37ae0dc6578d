//! An instance: starts up, registers, renews, serves, and one day says goodbye or just dies.
//!
//! It goes on asking the registry until it is told: at another server when one is silent, at the leader when it is pointed
//! there, and under the same serial number, so that a registration that was carried out twice counts once. A renewal that the
//! registry does not recognise makes it register again: that is how registries without a disk learn anew what they forgot.
//!
//! What it serves and what it says about itself are two threads in a real process, and here as well: an instance that
//! *hangs* answers neither calls nor probes, and goes on renewing its lease.
//!
//! [`checker`] asks instances how they are, and [`probe`] decides what their answers mean. Both follow Kubernetes' probes.

pub mod checker;
pub mod probe;

use super::bugs::Bug;
use super::config::{Config, Deep};
use super::disk::{Disk, Write};
use super::message::{Msg, Request, Timer, Told, first_nonce, serial};
use super::name::{Occupant, Service};
use crate::registry::counters::RESTARTS;
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::sync::Arc;

/// How often an instance tries to say goodbye before it leaves without.
const GOODBYES: u32 = 5;

/// Where an instance is in its life.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// It loads, and takes no calls.
    Starting,
    /// It asks to be listed, and takes calls.
    Registering,
    Listed,
    /// It asks to be listed no longer, and still takes calls.
    Leaving,
    /// It has said goodbye and takes the calls of those who have not heard.
    Draining,
    /// It is gone.
    Away,
}

impl Phase {
    fn allows(self, request: Request) -> bool {
        matches!(
            (self, request),
            (Self::Registering, Request::Register)
                | (Self::Listed, Request::Renew)
                | (Self::Leaving, Request::Deregister)
        )
    }
}

/// What a registry has promised: this server keeps it listed until then, by the instance's clock.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Promise {
    /// Who promised.
    pub by: NodeId,
    pub until: LocalTime,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Instance {
    config: Arc<Config>,
    registries: Arc<[NodeId]>,
    /// What it needs to work, if anything.
    dependency: Option<NodeId>,
    /// The services that live at this address one after the other.
    first: Service,
    registry: usize,
    /// Its own address, for the moment of a crash.
    address: NodeId,
    boot: u32,
    phase: Phase,
    hangs: bool,
    /// The message that has not been answered, and when it was sent.
    asked: Option<(u32, Request, LocalTime)>,
    /// When it first asked for what it asks for now.
    wanted: LocalTime,
    nonces: u32,
    /// The number of its latest change.
    changes: u32,
    goodbyes: u32,
    /// Whether it was pointed elsewhere since it last waited.
    redirected: bool,
    /// When its latest registration was confirmed first.
    listed_since: Option<LocalTime>,
    promise: Option<Promise>,
}

impl Instance {
    /// An instance of `service` that registers with one of `registries`, the `number`-th to begin with.
    pub fn new(
        service: Service,
        number: usize,
        registries: &Arc<[NodeId]>,
        dependency: Option<NodeId>,
        config: &Arc<Config>,
    ) -> Self {
        Self {
            config: Arc::clone(config),
            registries: Arc::clone(registries),
            dependency,
            first: service,
            registry: number % registries.len(),
            address: NodeId::default(),
            boot: 0,
            phase: Phase::Starting,
            hangs: false,
            asked: None,
            wanted: LocalTime::default(),
            nonces: 0,
            changes: 0,
            goodbyes: 0,
            redirected: false,
            listed_since: None,
            promise: None,
        }
    }

    /// Which service lives here now. Where addresses are reused, the next start is of the next service.
    pub fn service(&self) -> Service {
        match self.config.reuse {
            false => self.first,
            true => Service((self.first.0 + self.boot.saturating_sub(1)) % self.config.services),
        }
    }

    /// How many instances have started here.
    pub fn boot(&self) -> u32 {
        self.boot
    }

    /// Where it is in its life.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    pub fn hangs(&self) -> bool {
        self.hangs
    }

    /// Whether it carries out calls.
    pub fn serves(&self) -> bool {
        !self.hangs && !matches!(self.phase, Phase::Starting | Phase::Away)
    }

    /// What a registry has promised it last.
    pub fn promise(&self) -> Option<Promise> {
        self.promise
    }

    fn occupant(&self, ctx: &Context<Msg>) -> Occupant {
        Occupant { address: ctx.id(), boot: self.boot }
    }

    /// A new instance starts at this address.
    fn begin(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
        self.address = ctx.id();
        self.boot = ctx.disk().boots;
        self.phase = Phase::Starting;
        self.hangs = false;
        self.asked = None;
        self.listed_since = None;
        self.promise = None;
        self.changes = 0;
        self.goodbyes = 0;
        self.nonces = first_nonce(self.boot);
        ctx.disarm(Timer::Retry);
        ctx.disarm(Timer::Renew);
        ctx.arm(Timer::Ready, self.config.startup);
        match self.config.hang {
            Some(after) => ctx.arm(Timer::Hang, after),
            None => ctx.disarm(Timer::Hang),
        }
        match self.config.lifetime {
            Some(lifetime) => ctx.arm(Timer::Life, lifetime),
            None => ctx.disarm(Timer::Life),
        }
    }

    /// Asks for a change that it has not asked for before.
    fn want(&mut self, request: Request, ctx: &mut Context<Msg>) {
        // A renewal does not pass through the log, so it needs no serial number.
        self.changes += u32::from(request != Request::Renew);
        self.redirected = false;
        self.wanted = ctx.clock();
        self.ask(request, ctx);
    }

    fn ask(&mut self, request: Request, ctx: &mut Context<Msg>) {
        assert!(self.phase.allows(request), "an instance asks to {request:?} in the phase {:?}", self.phase);
        self.nonces += 1;
        self.asked = Some((self.nonces, request, ctx.clock()));
        let nonce = self.nonces;
        let serial = serial(self.boot, self.changes);
        let occupant = self.occupant(ctx);
        let service = self.service();
        ctx.send(self.registries[self.registry], Msg::Ask { nonce, serial, occupant, service, wish: request });
        ctx.arm(Timer::Retry, self.config.request_timeout);
    }

    fn next_registry(&mut self) {
        self.registry = (self.registry + 1) % self.registries.len();
        self.redirected = false;
    }

    fn on_told(&mut self, from: NodeId, nonce: u32, answer: Told, ctx: &mut Context<Msg>) {
        // An answer to an earlier attempt says nothing about when this one arrived.
        let Some((_, request, sent)) = self.asked.filter(|(asked, ..)| *asked == nonce) else { return };
        if let Told::Elsewhere(leader) = answer {
            return self.on_elsewhere(leader, request, ctx);
        }
        self.asked = None;
        ctx.disarm(Timer::Retry);
        match (request, answer) {
            (Request::Register | Request::Renew, Told::Done) => {
                self.phase = Phase::Listed;
                self.listed_since = self.listed_since.or(Some(ctx.clock()));
                // A registry with a log answers a repeated registration without asking the other servers, so the lease counts
                // from when the first attempt was sent.
                let since = if request == Request::Register { self.wanted } else { sent };
                self.promise = Some(Promise { by: from, until: since + self.config.lease });
                ctx.arm(Timer::Renew, self.config.renew_every());
            }
            (Request::Renew, Told::Unknown) if !self.config.register_again => {
                self.promise = None;
                ctx.arm(Timer::Renew, self.config.renew_every());
            }
            (Request::Register | Request::Renew, Told::Unknown) => {
                self.phase = Phase::Registering;
                self.listed_since = None;
                self.promise = None;
                self.want(Request::Register, ctx);
            }
            // Only who comes next can be listed at this address.
            (Request::Register | Request::Renew, _) => self.begin(ctx),
            (Request::Deregister, _) => self.drain(ctx),
            (Request::Check(_), _) => {}
        }
    }

    /// Another registry must answer. Asks it at once if it is known, and otherwise after a while.
    fn on_elsewhere(&mut self, leader: Option<NodeId>, request: Request, ctx: &mut Context<Msg>) {
        let place = leader.and_then(|leader| self.registries.iter().position(|registry| *registry == leader));
        match place {
            // Only the first redirect is followed at once, because two registries may name each other.
            Some(place) if !self.redirected => {
                self.registry = place;
                self.redirected = true;
                self.ask(request, ctx);
            }
            _ => self.redirected = true,
        }
    }

    fn drain(&mut self, ctx: &mut Context<Msg>) {
        self.phase = Phase::Draining;
        self.asked = None;
        ctx.disarm(Timer::Retry);
        ctx.arm(Timer::Life, self.config.drain);
    }

    /// What its registry sees when the process ends and the connection closes. It counts as a deregistration, which is never repeated.
    fn closed_connection(&self) -> Option<(NodeId, Msg)> {
        let is_connected = self.listed_since.is_some() && self.phase != Phase::Away;
        let closed = Msg::Ask {
            nonce: self.nonces + 1,
            serial: serial(self.boot, self.changes + 1),
            occupant: Occupant { address: self.address, boot: self.boot },
            service: self.service(),
            wish: Request::Deregister,
        };
        (self.config.notices_exits() && is_connected).then_some((self.registries[self.registry], closed))
    }

    /// Its life is over, or one of the things that come after.
    fn on_life(&mut self, ctx: &mut Context<Msg>) {
        match self.phase {
            Phase::Away => self.begin(ctx),
            Phase::Draining => {
                if let Some((registry, closed)) = self.closed_connection().filter(|_| !self.config.say_goodbye) {
                    ctx.send(registry, closed);
                }
                self.phase = Phase::Away;
                ctx.disarm(Timer::Hang);
                ctx.arm(Timer::Life, self.config.downtime);
            }
            _ => {
                self.phase = Phase::Leaving;
                self.promise = None;
                ctx.disarm(Timer::Renew);
                ctx.disarm(Timer::Ready);
                ctx.disarm(Timer::Retry);
                match self.config.say_goodbye {
                    true => self.want(Request::Deregister, ctx),
                    false => self.drain(ctx),
                }
            }
        }
    }

    fn on_retry(&mut self, ctx: &mut Context<Msg>) {
        let Some((_, request, _)) = self.asked else { return };
        self.next_registry();
        if request == Request::Deregister {
            self.goodbyes += 1;
            // Its lease ends anyway, so it need not wait for a registry for ever.
            if self.goodbyes >= GOODBYES {
                return self.drain(ctx);
            }
        }
        self.ask(request, ctx);
    }

    /// A client calls. Who is called by a name that is not its own says so: the client's list is out of date.
    fn on_call(&mut self, from: NodeId, call: u32, wanted: Service, ctx: &mut Context<Msg>) {
        if self.hangs || self.phase == Phase::Away {
            return;
        }
        let own = self.service();
        let checks_name = self.config.verify && self.config.bug != Some(Bug::ServesAnybody);
        let refuses = !self.serves() || (checks_name && wanted != own);
        ctx.send(from, Msg::Called { serial: call, occupant: self.occupant(ctx), served: (!refuses).then_some(own) });
    }

    /// A checker asks how it is. A deep check asks the same of what this instance depends on, and leaves the checker waiting
    /// until that answers.
    fn on_probe(&mut self, from: NodeId, nonce: u32, readiness: bool, ctx: &mut Context<Msg>) {
        if self.hangs || self.phase == Phase::Away {
            return;
        }
        let deep = match self.config.checks.map_or(Deep::Never, |checks| checks.deep) {
            Deep::Never => false,
            Deep::Readiness => readiness,
            Deep::Both => true,
        };
        match self.dependency.filter(|_| deep) {
            Some(dependency) => {
                // The checker's address travels along in the number, so that nothing need be remembered.
                assert!(nonce < 1 << 16, "checkers count their probes in 16 bits");
                ctx.send(dependency, Msg::Depend { nonce: from.0 << 17 | nonce << 1 | u32::from(readiness) });
            }
            None => self.probed(from, nonce, readiness, ctx),
        }
    }

    fn probed(&mut self, to: NodeId, nonce: u32, readiness: bool, ctx: &mut Context<Msg>) {
        let ready = !readiness || self.phase != Phase::Starting;
        ctx.send(to, Msg::Probed { nonce, occupant: self.occupant(ctx), service: self.service(), ready });
    }
}

impl Actor<Msg> for Instance {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.begin(ctx);
    }

    fn on_crash(&self) -> Vec<(NodeId, Msg)> {
        self.closed_connection().into_iter().collect()
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Told { nonce, answer } => self.on_told(from, nonce, answer, ctx),
            Msg::Call { serial, service } => self.on_call(from, serial, service, ctx),
            Msg::Probe { nonce, readiness } => self.on_probe(from, nonce, readiness, ctx),
            Msg::Dependable { nonce } => {
                let checker = NodeId(nonce >> 17);
                let probe = nonce >> 1 & 0xffff;
                self.probed(checker, probe, nonce & 1 == 1, ctx);
            }
            Msg::Restart { occupant } if self.phase != Phase::Away => {
                if occupant == self.occupant(ctx) {
                    ctx.count(RESTARTS, 1);
                    self.begin(ctx);
                }
                ctx.send(from, Msg::Restarted { occupant: self.occupant(ctx), service: self.service() });
            }
            // Meant for others: a stray.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Ready => {
                self.phase = Phase::Registering;
                self.want(Request::Register, ctx);
            }
            Timer::Renew => self.want(Request::Renew, ctx),
            Timer::Retry => self.on_retry(ctx),
            Timer::Life => self.on_life(ctx),
            Timer::Hang => self.hangs = true,
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        match self.phase {
            Phase::Starting | Phase::Registering | Phase::Leaving | Phase::Draining => "unlisted",
            Phase::Listed => "listed",
            Phase::Away => "away",
        }
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let word = |value: &dyn std::fmt::Debug| format!("{value:?}").to_lowercase();
        let promised = |promise: Promise| format!("{} until {} on its own clock", promise.by, promise.until);
        vec![
            Line::new("service", format!("{:?}", self.service())),
            Line::new("phase", word(&self.phase) + if self.hangs { ", hangs" } else { "" }),
            Line::new(
                "waits for the answer to",
                self.asked.map_or_else(|| "nothing".into(), |(_, request, _)| word(&request)),
            ),
            Line::new("listed by", self.promise.map_or_else(|| "none".into(), promised)),
        ]
    }
}

/// A service on which instances depend: it answers every request, so that instances see whether it is up.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Dependency;

impl Actor<Msg> for Dependency {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Depend { nonce } = message {
            ctx.send(from, Msg::Dependable { nonce });
        }
    }

    fn role(&self) -> &'static str {
        "helper"
    }
}

/// The shortest time in which a lease is renewed often enough to survive two lost messages.
pub(super) fn third_of(lease: Span) -> Span {
    Span::from_nanos((lease.as_nanos() / 3).max(1))
}
