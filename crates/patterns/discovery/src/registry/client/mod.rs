//! A client: finds the instances of its service, and calls one of them.
//!
//! [`discovery`] requests the list of instances and runs beside the calls; [`cache`] keeps the list. A call goes to any instance on
//! the list. If there is no answer, or the instance at that address does not offer the service, the client tries the next one.

pub mod cache;
pub mod discovery;

use super::bugs::Bug;
use super::config::{Config, Discovery};
use super::disk::Disk;
use super::message::{Answer, Call, Msg, Timer};
use super::name::{Occupant, Service};
use super::words::{listed, place};
use crate::registry::counters::{EJECTIONS, FAILED_CALLS, MISDIRECTED, NOBODY_KNOWN, STALE_PICKS};
use cache::Cache;
use discovery::Asking;
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::collections::VecDeque;
use std::sync::Arc;

/// Whom a client picked last, for properties and not for decisions.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Picked {
    /// How often it has picked an instance.
    pub count: u64,
    /// The instance, and whether its list was marked as possibly out of date.
    pub last: Option<(Occupant, bool)>,
}

/// The call that is under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Open {
    op: OpId,
    serial: u32,
    /// Whom it called last.
    to: Option<Occupant>,
    stale: bool,
    attempts: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Client {
    config: Arc<Config>,
    service: Service,
    asking: Asking,
    cache: Cache,
    picked: Picked,
    open: Option<Open>,
    waiting: VecDeque<OpId>,
    serials: u32,
}

impl Client {
    /// A client of `service` that asks `sources`: registries, or a zone. The `number`-th of them first.
    pub fn new(service: Service, number: usize, sources: &Arc<[NodeId]>, config: &Arc<Config>) -> Self {
        Self {
            config: Arc::clone(config),
            service,
            asking: Asking::new(Arc::clone(sources), number),
            cache: Cache::default(),
            picked: Picked::default(),
            open: None,
            waiting: VecDeque::new(),
            serials: 0,
        }
    }

    pub fn service(&self) -> Service {
        self.service
    }

    /// Its list.
    pub fn cache(&self) -> &Cache {
        &self.cache
    }

    /// Whom it picked last.
    pub fn picked(&self) -> Picked {
        self.picked
    }

    /// Whom it would call now.
    pub fn choices(&self, now: LocalTime) -> Vec<Occupant> {
        self.cache.choices(now, self.config.fail_open)
    }

    /// Whether it waits long enough for answers if each message may take so long. A registry may have to ask others first.
    pub(crate) fn can_wait_for(&self, delay: Span) -> bool {
        delay.times(3) < self.config.call_timeout && delay.times(6) < self.config.request_timeout
    }

    /// Whether its list is older than it says it may be.
    fn is_stale(&self, now: LocalTime) -> bool {
        self.cache.is_stale(now, self.config.stale_after()) && self.config.bug != Some(Bug::NeverStale)
    }

    /// Begins the next call if none is under way.
    fn begin(&mut self, ctx: &mut Context<Msg>) {
        if self.open.is_some() {
            return;
        }
        let Some(op) = self.waiting.pop_front() else { return };
        self.open = Some(Open { op, serial: 0, to: None, stale: false, attempts: 0 });
        match self.config.discovery {
            Discovery::PerCall => self.ask_list(ctx),
            _ => self.attempt(ctx),
        }
    }

    /// Calls an instance from the list.
    fn attempt(&mut self, ctx: &mut Context<Msg>) {
        let Some(mut open) = self.open else { return };
        assert!(open.attempts < self.config.attempts, "a call has used all its attempts");
        let now = ctx.clock();
        let stale = self.is_stale(now);
        if stale && !self.config.keep_last_good {
            self.cache.forget();
        }
        let mut choices = self.choices(now);
        // An instance that has just failed is tried again only if there is no other.
        if choices.len() > 1 {
            choices.retain(|choice| Some(*choice) != open.to);
        }
        if choices.is_empty() && self.waits_for_the_first(&open) {
            return ctx.arm(Timer::Call, self.config.patience);
        }
        if choices.is_empty() {
            ctx.count(NOBODY_KNOWN, 1);
            return self.end(Answer::NobodyKnown, ctx);
        }
        let choice = choices[ctx.choose(choices.len() as u64) as usize];
        self.serials += 1;
        self.picked = Picked { count: self.picked.count + 1, last: Some((choice, stale)) };
        open = Open { serial: self.serials, to: Some(choice), stale, attempts: open.attempts + 1, ..open };
        self.open = Some(open);
        ctx.count(STALE_PICKS, u64::from(stale));
        ctx.send(choice.address, Msg::Call { serial: self.serials, service: self.service });
        ctx.arm(Timer::Call, self.config.call_timeout);
    }

    /// Whether this call should wait until the client has received its first instances: it has only just begun to follow.
    fn waits_for_the_first(&self, open: &Open) -> bool {
        open.to.is_none() && !self.cache.knew() && self.config.discovery != Discovery::PerCall
    }

    /// There is a list. A call that has waited for one goes on.
    fn list_came(&mut self, ctx: &mut Context<Msg>) {
        let waits = self.config.discovery != Discovery::PerCall && self.open.is_some_and(|open| open.to.is_none());
        if waits && self.cache.knew() {
            self.attempt(ctx);
        }
    }

    /// The call was not answered, or has waited in vain for a list.
    fn on_call_timeout(&mut self, ctx: &mut Context<Msg>) {
        match self.open.is_some_and(|open| open.to.is_some()) {
            true => self.failed(ctx),
            false => {
                ctx.count(NOBODY_KNOWN, 1);
                self.end(Answer::NobodyKnown, ctx);
            }
        }
    }

    /// Whether a call waits for the answer of a registry.
    fn call_waits(&self) -> bool {
        self.config.discovery == Discovery::PerCall && self.open.is_some_and(|open| open.attempts == 0)
    }

    /// The call came to nothing so far.
    fn failed(&mut self, ctx: &mut Context<Msg>) {
        let Some(Open { to, attempts, .. }) = self.open else { return };
        if let Some(Occupant { address, .. }) = to {
            let config = &self.config;
            let avoids = self.cache.failed(address, ctx.clock(), config.eject_after, config.eject_for);
            ctx.count(EJECTIONS, u64::from(avoids));
        }
        ctx.count(FAILED_CALLS, 1);
        match attempts < self.config.attempts {
            true => self.attempt(ctx),
            false => self.end(Answer::Failed, ctx),
        }
    }

    fn end(&mut self, answer: Answer, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.take() else { return };
        ctx.disarm(Timer::Call);
        ctx.reply(open.op, answer);
        self.begin(ctx);
    }

    fn on_called(&mut self, call: u32, by: Occupant, served: Option<Service>, ctx: &mut Context<Msg>) {
        let Some(open) = self.open.filter(|open| open.serial == call) else { return };
        match served {
            Some(service) => {
                self.cache.succeeded(by.address);
                self.end(Answer::Served { by, service, stale: open.stale }, ctx);
            }
            None => {
                ctx.count(MISDIRECTED, 1);
                ctx.disarm(Timer::Call);
                self.failed(ctx);
            }
        }
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.start_discovery(ctx);
    }

    fn on_op(&mut self, id: OpId, Call: Call, ctx: &mut Context<Msg>) {
        self.waiting.push_back(id);
        self.begin(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Called { serial, occupant, served } => self.on_called(serial, occupant, served, ctx),
            message => self.on_news(from, message, ctx),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Call => self.on_call_timeout(ctx),
            Timer::Refresh => self.refresh(ctx),
            Timer::Ping => self.ping(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        "client"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let known: Vec<(Occupant, bool)> = self.cache.list().collect();
        let call = match self.open {
            None => "none".into(),
            Some(Open { to: Some(occupant), .. }) => format!("{occupant:?}"),
            Some(Open { to: None, .. }) => "none, waits for a list".into(),
        };
        vec![
            Line::new(format!("offer {:?}", self.service), listed(&known)),
            Line::new("as of", self.cache.mark().map_or_else(|| "never".into(), place)),
            Line::new("calls", call),
        ]
    }
}
