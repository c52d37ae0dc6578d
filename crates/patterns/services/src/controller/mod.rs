//! The controller of a service: it starts and stops instances, probes them, and tells callers which ones to use.
//!
//! Scaling and releasing come down to a number of instances that there should be and the version that they should run.
//! `reconcile` compares that with what the controller knows and takes the next steps; it can be called at any
//! time. What was sent and not confirmed is sent again, so a lost message delays a release and does not stop it. A controller is a node
//! like any other: it learns of things late, and while it is down nothing is started, stopped or taken from the list.
//!
//! | module | what it does |
//! |---|---|
//! | `scale` | looks at the load, and decides how many instances there should be |
//! | `replace` | starts and stops instances |
//! | `shift` | gives a new version a growing share of the requests |
//! | `health` | probes instances |
//! | `failover` | replaces the primary of a database |
//! | `spec` | keeps decisions on the disk |

mod failover;
mod heal;
mod health;
mod replace;
mod scale;
mod shift;
mod spec;

use super::bugs::Bug;
use super::calls::Calls;
use super::config::Rollout;
use super::events::NodeEvent;
use super::fixed::Fixed;
use super::healing::guard::{self, Guard};
use super::healing::{self, Talk};
use super::message::{Installed, List, Msg, Timer, Version};
use super::{ENDPOINT_CHANGES, PROMOTED};
use failover::Failover;
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};
use faultlab_policy::scaling::{Canary, Verdict};
use health::Health;
use scale::Look;
use shift::Shift;
use std::sync::Arc;

pub use health::Probing;
pub use scale::{Scaler, Scaling};

/// What a controller does, for the whole run.
#[derive(Clone, Debug)]
pub struct Plan {
    /// The number of its service.
    pub service: u32,
    /// The places for instances.
    pub to: Vec<NodeId>,
    /// The clients and instances that call the service.
    pub callers: Vec<NodeId>,
    /// How many instances there are at first.
    pub instances: u32,
    /// How long a change of the list of instances takes to reach callers.
    pub known_after: Span,
    pub scaling: Option<Scaling>,
    /// The node that holds requests while there is no instance.
    pub activator: Option<NodeId>,
    pub release: Option<ReleasePlan>,
    pub probing: Option<Probing>,
    /// What it may do for runbooks.
    pub healing: Option<guard::Plan>,
    /// The workers that write its lists into a directory. If there are none, it tells callers itself.
    pub workers: Vec<NodeId>,
    pub bug: Option<Bug>,
}

#[derive(Clone, Copy, Debug)]
pub struct ReleasePlan {
    pub at: Span,
    /// The share of requests that it fails, if that differs from the version before.
    pub errors: Option<Share>,
    /// How long an instance still serves after it was told to stop.
    pub drain: Span,
    /// How long the first new instance is watched, or how long it takes from check to check.
    pub canary: Option<Span>,
    /// The share of requests that it may fail.
    pub tolerates: Share,
    /// How many requests a check needs.
    pub requests: u32,
    /// The share of requests that the new version gets more after each check.
    pub step: Option<Share>,
    /// The greatest share before it gets all.
    pub most: Share,
    /// After how many failed checks it goes back.
    pub failures: u32,
    /// Whether each user stays with a version.
    pub sticky: bool,
    pub rollout: Rollout,
}

/// What a controller knows of a place for an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Known {
    /// Nothing runs there.
    Absent,
    /// It was told to start this version.
    Starting(u32),
    Ready(u32),
    Stopping,
    /// The controller has restarted and must ask.
    Unknown,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Stage {
    /// There is none, or it has not begun.
    Before,
    /// One instance runs the new version and is watched. So many of its requests have succeeded, and so many have failed.
    Canary {
        ok: u64,
        failed: u64,
        /// Whether it was watched long enough, and tells its last numbers.
        over: bool,
    },
    /// All instances of the new version start beside the old ones, and get a growing share of the requests.
    Shift,
    /// The others follow.
    Rolling,
    RolledBack,
}

/// How often a controller repeats what was not confirmed, and its list of instances.
const REPEAT: Span = Span::from_secs(5);

/// For how long after a list of instances further changes are gathered into one.
const BATCH: Span = Span::from_millis(10);

/// What differs between the products that a controller stands for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Habits {
    /// Whether the list that callers get is empty while no instance is ready.
    pub(crate) may_list_none: bool,
    /// How long an instance still serves after it was told to stop, if its service says so.
    pub(crate) pre_stop: Option<Span>,
    /// Whether an instance is left out of the next round of probes if its probe has timed out.
    pub(crate) rests_after_timeout: bool,
    /// Whether it learns at once that processes have ended, so that its list may change several times in a moment.
    pub(crate) supervises: bool,
    /// Whether a release takes the last free places, which no old instance has had.
    pub(crate) takes_fresh_places: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Controller {
    pub plan: Fixed<Plan>,
    /// What it knows of each place.
    pub known: Vec<Known>,
    /// How many instances there should be.
    pub wanted: u32,
    /// The version that they should run.
    pub version: u32,
    pub stage: Stage,
    scaler: Option<Scaler>,
    /// The queues whose backlog it scales by, and how many messages each instance should have.
    backlog: Option<(Vec<NodeId>, u32)>,
    look: Look,
    shift: Shift,
    health: Health,
    /// What it does for runbooks.
    pub guard: Guard,
    /// The instances that callers should use.
    usable: Arc<[u32]>,
    habits: Habits,
    failover: Option<Failover>,
    /// The empty places whose machines have crashed. As a scheduler does, it starts instances elsewhere.
    avoided: Vec<usize>,
    /// Whether a change of the list is on its way.
    telling: bool,
    /// When it last repeated its list.
    repeated: Option<LocalTime>,
    /// Whether it has restarted and waits for the reports of instances. Callers keep their lists meanwhile: a part of the list would
    /// overload the first instances that report.
    recovering: bool,
    /// Its probes, which are calls if they are deep.
    pub calls: Calls<u32>,
}

impl Controller {
    /// A controller at the beginning of a run.
    pub fn new(plan: Plan, scaler: Option<Scaler>, calls: Calls<u32>) -> Self {
        let known = |place| if place < plan.instances as usize { Known::Ready(1) } else { Known::Absent };
        let guard = Guard::new(plan.healing.clone());
        Self {
            known: (0..plan.to.len()).map(known).collect(),
            wanted: plan.instances,
            version: 1,
            stage: Stage::Before,
            scaler,
            backlog: None,
            look: Look::default(),
            shift: Shift::new(plan.release),
            health: Health::new(plan.to.len(), plan.probing),
            usable: guard.choose((0..plan.instances).collect()).into(),
            guard,
            habits: Habits::default(),
            failover: None,
            avoided: Vec::new(),
            telling: false,
            repeated: None,
            recovering: false,
            calls,
            plan: Fixed::new(plan),
        }
    }

    /// The same controller, which keeps one instance for `each` so many messages in these queues.
    pub(crate) fn following(mut self, queues: Vec<NodeId>, each: u32) -> Self {
        self.backlog = Some((queues, each));
        self
    }

    /// The same controller with these habits, and with the time to a failover if its service is a database.
    pub(crate) fn with(mut self, habits: Habits, failover: Option<Span>) -> Self {
        self.habits = habits;
        self.failover = failover.map(|after| Failover::new(after, self.plan.instances));
        if self.failover.is_some() {
            self.usable = [0].into();
        }
        self
    }

    fn has(&self, bug: Bug) -> bool {
        self.plan.bug == Some(bug)
    }

    fn place_of(&self, node: NodeId) -> Option<usize> {
        self.plan.to.iter().position(|other| *other == node)
    }

    /// What runs on instances of a version.
    fn installed(&self, number: u32) -> Version {
        let errors = self.plan.release.filter(|_| number > 1).and_then(|release| release.errors);
        Version { number, errors }
    }

    /// Tells callers which instances to use, if that has changed.
    fn publish(&mut self, ctx: &mut Context<Msg>) {
        self.recovering &= self.known.contains(&Known::Unknown);
        if self.recovering {
            return;
        }
        let ready = |place: &u32| match self.known[*place as usize] {
            Known::Ready(version) => !self.health.is_ill(*place as usize) && !self.is_apart(version),
            _ => false,
        };
        let mut usable = self.guard.choose((0..self.known.len() as u32).filter(ready).collect());
        if usable.is_empty() && self.plan.activator.is_some() {
            usable.push(self.known.len() as u32);
        }
        let replicas_changed = self.keep_primary(&mut usable, ctx);
        if (replicas_changed || *usable != *self.usable) && self.may_list(&usable) {
            self.usable = usable.into();
            ctx.count(ENDPOINT_CHANGES, 1);
            // Checks and repetitions both fall on whole seconds. The new list could overtake the old one, which callers would then keep.
            let is_crowded = self.repeated.is_some_and(|repeated| ctx.steady().since(repeated) < BATCH);
            let delay = if is_crowded { self.plan.known_after.max(BATCH) } else { self.plan.known_after };
            if delay.is_zero() && !self.telling {
                self.announce(ctx);
                // A second list could overtake this one, and callers would keep the older.
                if self.habits.supervises {
                    self.telling = true;
                    ctx.arm(Timer::Tell, BATCH);
                }
            } else if !std::mem::replace(&mut self.telling, true) {
                ctx.arm(Timer::Tell, delay);
            }
        }
    }

    /// Most balancers take no list without instances: the last one may still be right.
    fn may_list(&self, usable: &[u32]) -> bool {
        !usable.is_empty() || self.habits.may_list_none || self.has(Bug::EmptiesTheList)
    }

    fn announce(&mut self, ctx: &mut Context<Msg>) {
        if !self.may_list(&self.usable) {
            // It has just started, and does not know yet who holds the requests.
            return;
        }
        for worker in &self.plan.workers {
            let plan = healing::Plan { number: ctx.steady().as_nanos(), usable: Arc::clone(&self.usable) };
            ctx.send(*worker, Msg::Heal(Talk::Plan(plan)));
        }
        for caller in &self.plan.callers {
            ctx.send(
                *caller,
                Msg::Endpoints { list: List::Service(self.plan.service), usable: Arc::clone(&self.usable) },
            );
        }
        self.tell_shares(ctx);
        self.tell_replicas(ctx);
    }

    /// Whether as many instances as needed run this version, and nothing else runs.
    pub fn is_done(&self, version: u32) -> bool {
        let runs = self.known.iter().filter(|known| **known == Known::Ready(version)).count();
        runs == self.wanted as usize
            && self.known.iter().all(|known| matches!(known, Known::Absent | Known::Ready(_)))
            && !self.known.iter().any(|known| matches!(known, Known::Ready(other) if *other != version))
    }

    /// The new version begins, or its canary was watched long enough.
    fn release(&mut self, ctx: &mut Context<Msg>) {
        if self.plan.release.is_none() {
            return;
        }
        match &mut self.stage {
            Stage::Before => {
                self.version += 1;
                self.stage = self.first_stage();
                self.reconcile(ctx);
            }
            Stage::Canary { over, .. } => {
                *over = true;
                match self.known.iter().position(|known| *known == Known::Ready(self.version)) {
                    Some(place) => ctx.send(self.plan.to[place], Msg::Measure),
                    None => ctx.arm(Timer::Release, REPEAT),
                }
            }
            Stage::Shift => self.ask_new_ones(ctx),
            Stage::Rolling | Stage::RolledBack => {}
        }
    }

    /// How a release begins.
    fn first_stage(&self) -> Stage {
        match self.plan.release {
            Some(ReleasePlan { step: Some(_), .. }) => Stage::Shift,
            Some(ReleasePlan { canary: Some(_), .. }) => Stage::Canary { ok: 0, failed: 0, over: false },
            _ => Stage::Rolling,
        }
    }

    /// The canary has told what it did: the others follow, or it goes back.
    fn judge(&mut self, ok: u64, failed: u64, ctx: &mut Context<Msg>) {
        let Some(release) = self.plan.release else { return };
        let requests = ok + failed;
        if requests < u64::from(release.requests.max(1)) && !self.has(Bug::SilenceIsHealth) {
            // Too little was asked of it, so too little is known.
            self.stage = Stage::Canary { ok, failed, over: false };
            return ctx.arm(Timer::Release, release.canary.unwrap_or(REPEAT));
        }
        if Canary::new(release.tolerates, 1).check(requests, failed) == Verdict::RollBack {
            self.roll_back(ctx);
        } else {
            ctx.count(PROMOTED, 1);
            self.calls.deeds.push(NodeEvent::Promoted { requests });
            self.stage = Stage::Rolling;
        }
        self.reconcile(ctx);
    }

    /// An instance serves a version.
    fn ready(&mut self, place: usize, version: u32, ctx: &mut Context<Msg>) {
        // A report may be a copy, or older than the order to stop.
        let begins = !matches!(self.known[place], Known::Ready(_) | Known::Stopping);
        if begins {
            self.known[place] = Known::Ready(version);
            self.health.begin(place);
        }
        if begins && version == self.version && matches!(self.stage, Stage::Canary { .. }) {
            ctx.arm(Timer::Release, self.plan.release.and_then(|release| release.canary).unwrap_or(REPEAT));
        }
        self.begin_shift(ctx);
        self.tell_primary(&[self.plan.to[place]], ctx);
    }

    /// An instance tells what it has done since the last question.
    fn measured(&mut self, place: usize, busy: Share, counts: (u64, u64), ctx: &mut Context<Msg>) {
        if matches!(self.scaler, Some(Scaler::Hpa(_))) && self.backlog.is_none() {
            self.look.told.push(busy.as_ppm().into());
        }
        if self.stage == Stage::Shift && self.known[place] == Known::Ready(self.version) {
            self.check(counts, ctx);
        }
        if let Stage::Canary { ok, failed, over } = &mut self.stage
            && self.known[place] == Known::Ready(self.version)
        {
            *ok += counts.0;
            *failed += counts.1;
            let ok = *ok;
            let failed = *failed;
            if *over {
                self.judge(ok, failed, ctx);
            }
        }
    }

    fn receive(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Heal(Talk::Order(order)) = message {
            return self.heal(order, ctx);
        }
        if let (Msg::Counted { requests }, true) = (&message, self.plan.activator == Some(from)) {
            return self.held(*requests, ctx);
        }
        // Instances tell this, or the queues that they consume.
        if let Msg::Counted { requests } = message {
            return self.look.told.push(requests);
        }
        let Some(place) = self.place_of(from) else { return };
        match message {
            Msg::Ready { version } => self.ready(place, version, ctx),
            Msg::Gone => self.known[place] = Known::Absent,
            Msg::Report => match self.known[place] {
                // Its machine starts it again.
                Known::Ready(version) => self.known[place] = Known::Starting(version),
                Known::Absent if !self.avoided.contains(&place) => self.avoided.push(place),
                _ => {}
            },
            Msg::Join => return self.tell_primary(&[from], ctx),
            Msg::Measured { busy, ok, failed } => return self.measured(place, busy, (ok, failed), ctx),
            Msg::Alive { number } => self.health.answered(place, number),
            Msg::Disconnect if self.health.awaits() => self.probe_failed(place, ctx),
            Msg::Reply { attempt, status, spent } => self.calls.replied(attempt, status, spent, ctx),
            _ => return,
        }
        self.end_probes(ctx);
        self.reconcile(ctx);
    }
}

impl Actor<Msg> for Controller {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.calls.start(ctx);
        self.restore(ctx);
        if let (Some(release), Stage::Before) = (self.plan.release, self.stage) {
            ctx.arm(Timer::Release, (LocalTime::default() + release.at).since(ctx.clock()));
        }
        if let Some(probing) = self.plan.probing {
            ctx.arm(Timer::Probe, probing.every);
        }
        ctx.arm(Timer::Repeat, REPEAT);
        if let Some(Scaler::Hpa(hpa)) = &mut self.scaler {
            hpa.take_over(ctx.steady(), self.wanted);
        }
        self.look_at_load(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.calls.begin_step(Some(&message));
        self.receive(from, message, ctx);
        self.assert_saved(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.calls.begin_step(None);
        match timer {
            Timer::Look => self.look_at_load(ctx),
            Timer::Release => self.release(ctx),
            Timer::Probe => self.probe(ctx),
            Timer::Unanswered => self.judge_probes(ctx),
            Timer::Repeat => self.repeat(ctx),
            Timer::Heal => self.come_back(ctx),
            Timer::Failover => self.publish(ctx),
            Timer::Tell => {
                self.telling = false;
                self.announce(ctx);
            }
            calls => self.calls.fire(calls, ctx),
        }
        self.end_probes(ctx);
        self.assert_saved(ctx);
    }

    fn role(&self) -> &'static str {
        "controller"
    }

    fn describe(&self, _: &Installed, lines: &mut StateLines) {
        self.describe(lines);
    }
}
