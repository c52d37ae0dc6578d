//! How an instance starts and stops.

use super::super::CUT_OFF;
use super::super::message::{Installed, Msg, Status, Timer, Version};
use super::super::slab::SlabKey;
use super::{Instance, Job};
use faultlab_core::actor::Context;
use faultlab_core::engine::{NodeId, Span};

/// How often an instance that starts asks for what it needs.
const ASK_AGAIN: Span = Span::from_millis(200);

/// What an instance is just now.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Phase {
    /// Nothing runs there.
    Absent,
    Starting,
    Ready,
    /// It was told to stop, and serves until it does.
    Draining,
    /// It finishes the requests that it has, and refuses others.
    Finishing,
}

impl Phase {
    /// Whether it takes requests.
    pub fn serves(self) -> bool {
        matches!(self, Self::Ready | Self::Draining)
    }

    /// The phase as a word, which is the node's role.
    pub fn word(self) -> &'static str {
        match self {
            Self::Absent => "absent",
            Self::Starting => "starting",
            Self::Ready => "ready",
            Self::Draining => "draining",
            Self::Finishing => "finishing",
        }
    }
}

impl Instance {
    /// What it is just now.
    pub fn phase(&self) -> Phase {
        self.phase
    }

    /// The machine boots, for the first time or after a crash.
    pub(super) fn boot(&mut self, ctx: &mut Context<Msg>) {
        match *ctx.disk() {
            Installed::AsGiven if self.plan.there => {
                ctx.write(Installed::Version(Version { number: self.version, errors: None }));
                self.start_up(Span::ZERO, ctx);
                self.wear_out(ctx);
            }
            Installed::AsGiven | Installed::Nothing | Installed::Spec { .. } => self.phase = Phase::Absent,
            Installed::Version(version) => self.begin(version, ctx),
        }
    }

    pub(super) fn begin(&mut self, version: Version, ctx: &mut Context<Msg>) {
        self.version = version.number;
        self.errors = version.errors;
        self.phase = Phase::Starting;
        ctx.arm(Timer::Phase, self.plan.startup);
        self.began_cold = true;
        self.start_up(self.options.startup_work, ctx);
        self.recover(ctx);
        self.connected = false;
        // A replica may have taken its place meanwhile.
        self.is_primary = false;
        if let Some(sidecar) = self.plan.sidecar {
            ctx.send(sidecar, Msg::Restart(Version { errors: None, ..version }));
        }
    }

    /// Keeps the cores busy for this time from now.
    fn start_up(&mut self, lasts: Span, ctx: &mut Context<Msg>) {
        if let Some(processor) = &mut self.processor {
            processor.start_up(ctx.steady(), lasts);
            self.watch_processor(ctx);
        }
    }

    /// What runs from now on will fail after a while.
    fn wear_out(&mut self, ctx: &mut Context<Msg>) {
        let plan = self.plan.clone();
        if let Some((after, _)) = plan.breaks.as_ref().filter(|_| !self.broken) {
            let after = after.draw(ctx.choose(u64::MAX));
            ctx.arm(Timer::Break, after);
        }
    }

    /// It starts anew, which may repair it.
    fn recover(&mut self, ctx: &mut Context<Msg>) {
        if let Some((_, helps)) = self.plan.breaks.as_ref() {
            self.broken = self.broken && ctx.choose(1_000_000) >= u64::from(helps.as_ppm());
            ctx.disarm(Timer::Break);
        }
    }

    /// Whether it has the proxy or the control plane that it needs, or knows the primary of its database. If not, it asks, and looks again soon.
    fn is_connected(&mut self, ctx: &mut Context<Msg>) -> bool {
        let of_database = self.plan.controller.filter(|_| self.options.reads.is_some());
        let question = match (self.plan.sidecar, self.plan.control_plane.or(of_database)) {
            (Some(sidecar), _) => (sidecar, Msg::Start(Version { number: self.version, errors: None })),
            (None, Some(node)) => (node, Msg::Join),
            (None, None) => return true,
        };
        if !self.connected {
            ctx.send(question.0, question.1);
            ctx.arm(Timer::Phase, ASK_AGAIN);
        }
        self.connected
    }

    /// It has started, or has served long enough after it was told to stop.
    pub(super) fn change_phase(&mut self, ctx: &mut Context<Msg>) {
        if self.phase == Phase::Starting && !self.is_connected(ctx) {
            return;
        }
        match self.phase {
            Phase::Starting => {
                self.phase = Phase::Ready;
                self.since = ctx.steady();
                // Kubernetes ignores what it has measured before a pod was ready.
                if let Some(processor) = &mut self.processor {
                    processor.measure(ctx.steady());
                }
                self.wear_out(ctx);
                self.announce(Msg::Ready { version: self.version }, ctx);
            }
            Phase::Draining => self.finish(ctx),
            Phase::Finishing => self.exit(ctx),
            Phase::Absent | Phase::Ready => {}
        }
    }

    fn announce(&mut self, message: Msg, ctx: &mut Context<Msg>) {
        if let Some(controller) = self.plan.controller {
            ctx.send(controller, message);
        }
    }

    /// What tells its controller that the process or its empty machine has ended, where something watches it.
    pub(super) fn news_of_exit(&self) -> Option<(NodeId, Msg)> {
        let is_watched = self.options.is_supervised && (self.phase.serves() || self.phase == Phase::Absent);
        self.plan.controller.filter(|_| is_watched).map(|controller| (controller, Msg::Report))
    }

    /// The program ends. Its connections are reset, which is an answer too.
    pub(super) fn stop(&mut self, ctx: &mut Context<Msg>) {
        let jobs: Vec<SlabKey> = self.jobs.iter().map(|(id, _)| id).collect();
        ctx.count(CUT_OFF, self.here() as u64);
        // One request may end others that wait for its answer, so all are marked first.
        for id in &jobs {
            self.jobs.get_mut(*id).expect("it was just listed").connected = false;
        }
        for id in jobs {
            self.interrupt(id, ctx);
            self.leave(id, Status::Failed, ctx);
        }
        while let Some(job) = self.queue.remove(|_| true).or_else(|| self.delayed.pop_front().map(|(_, job)| job)) {
            self.dismiss(&Job { connected: false, ..job }, Status::Failed, ctx);
        }
        self.start_up(Span::ZERO, ctx);
        self.calls.close_connections();
        self.answers = self.answers.take().map(super::Answers::emptied);
        self.plan.connected.iter().for_each(|node| ctx.send(*node, Msg::Disconnect));
    }

    /// It takes no more requests, and stops when it has answered those that it has.
    fn finish(&mut self, ctx: &mut Context<Msg>) {
        if self.plan.finish.is_zero() || self.phase == Phase::Starting {
            return self.exit(ctx);
        }
        self.phase = Phase::Finishing;
        ctx.arm(Timer::Phase, self.plan.finish);
    }

    /// Stops if it was only finishing its requests, and has none.
    pub(super) fn perhaps_exit(&mut self, ctx: &mut Context<Msg>) {
        if self.phase == Phase::Finishing && self.here() == 0 {
            self.exit(ctx);
        }
    }

    fn exit(&mut self, ctx: &mut Context<Msg>) {
        self.stop(ctx);
        self.phase = Phase::Absent;
        ctx.disarm(Timer::Phase);
        ctx.write(Installed::Nothing);
        self.announce(Msg::Gone, ctx);
    }

    /// A message from its controller.
    pub(super) fn operate(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            // Orders are repeated until they are confirmed, so a copy must not begin anything anew.
            Msg::Start(version) if self.version == version.number && self.phase != Phase::Absent => self.report(ctx),
            Msg::Start(version) | Msg::Restart(version) => {
                self.stop(ctx);
                // After a crash the machine must start this version, and not the one before.
                ctx.write(Installed::Version(version));
                self.begin(version, ctx);
            }
            Msg::Stop { .. } if self.phase == Phase::Absent => self.announce(Msg::Gone, ctx),
            Msg::Stop { .. } if matches!(self.phase, Phase::Draining | Phase::Finishing) => {}
            Msg::Stop { drain } if drain.is_zero() || !self.phase.serves() => self.finish(ctx),
            // Callers learn late that it stops, so it serves them meanwhile.
            Msg::Stop { drain } => {
                self.phase = Phase::Draining;
                ctx.arm(Timer::Phase, drain);
            }
            Msg::Report => self.report(ctx),
            Msg::Joined | Msg::Ready { .. } => self.connected = true,
            Msg::Measure => {
                let busy = match self.processor.as_mut().filter(|_| self.options.scales_on_cpu) {
                    Some(processor) => processor.measure(ctx.steady()),
                    None => self.usage.take(ctx.steady(), self.plan.workers as usize),
                };
                let (ok, failed) = self.books.news();
                ctx.send(from, Msg::Measured { busy, ok, failed });
            }
            Msg::Count => {
                let requests = self.backlog().map_or(self.here(), super::Backlog::messages) as u64;
                ctx.send(from, Msg::Counted { requests });
            }
            Msg::Probe { number } if self.phase.serves() => ctx.send(from, Msg::Alive { number }),
            Msg::Probe { .. } => ctx.send(from, Msg::Disconnect),
            _ => {}
        }
    }

    fn report(&mut self, ctx: &mut Context<Msg>) {
        match self.phase {
            Phase::Absent => self.announce(Msg::Gone, ctx),
            Phase::Ready => self.announce(Msg::Ready { version: self.version }, ctx),
            Phase::Starting | Phase::Draining | Phase::Finishing => {}
        }
    }
}
