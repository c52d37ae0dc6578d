//! Health checks: which instances get requests, and which ones are restarted.
//!
//! A shallow probe asks whether the program answers at all. A deep one is a request like any other: it waits in the queue and makes all
//! calls. So it notices more, and it also fails when the instance is merely busy or when something behind it is slow.

use super::super::calls::Need;
use super::super::message::{Asked, Msg, Status, Timer};
use super::super::{PROBES_FAILED, RESTARTS};
use super::{Controller, Known};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, Span};
use faultlab_policy::serving::Probe;

#[derive(Clone, Copy, Debug)]
pub struct Probing {
    pub every: Span,
    /// How long a probe may take.
    pub timeout: Span,
    /// After how many failures in a row something is done.
    pub failures: u32,
    /// After how many successes in a row an instance counts as healthy again.
    pub successes: u32,
    /// Whether the instance is restarted then.
    pub restart: bool,
    /// Whether a probe is a request like any other.
    pub deep: bool,
}

/// What a controller knows of the health of its instances.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Health {
    /// The number of the last round of probes, and whether its answers are still awaited.
    round: u64,
    awaits: bool,
    /// For each place the last round that it answered, and what the rounds say so far.
    places: Vec<(u64, Probe)>,
    /// What nothing is known of yet.
    new: Probe,
}

impl Health {
    pub(super) fn new(places: usize, probing: Option<Probing>) -> Self {
        let new = probing.map_or_else(Probe::default, |probing| Probe::new(probing.successes, probing.failures));
        Self { round: 0, awaits: false, places: vec![(0, new); places], new }
    }

    /// Something new runs there.
    pub(super) fn begin(&mut self, place: usize) {
        self.places[place] = (self.round, self.new);
    }

    /// An instance has answered. It has failed the round if that took too long.
    pub(super) fn answered(&mut self, place: usize, round: u64) {
        let (answered, probe) = &mut self.places[place];
        if self.awaits && round == self.round && *answered != round {
            *answered = round;
            probe.record(true);
        }
    }

    /// Whether a round of probes is under way.
    pub(super) fn awaits(&self) -> bool {
        self.awaits
    }

    pub(super) fn is_ill(&self, place: usize) -> bool {
        !self.places[place].1.is_up()
    }
}

impl Controller {
    /// Begins a round of probes.
    pub(super) fn probe(&mut self, ctx: &mut Context<Msg>) {
        let Some(probing) = self.plan.probing else { return };
        // A probe may take until the next one, and then both timers fire at the same time.
        if self.health.awaits {
            self.judge_probes(ctx);
        }
        self.health.awaits = true;
        ctx.arm(Timer::Probe, probing.every);
        ctx.arm(Timer::Unanswered, probing.timeout);
        self.health.round += 1;
        let number = self.health.round;
        for place in 0..self.known.len() {
            if !matches!(self.known[place], Known::Ready(_)) {
                continue;
            }
            if probing.deep {
                // Each probe draws its own shares.
                let asked = Asked { visit: 0, endpoint: 0, key: 0 }.forked((number, place as u32));
                let need = Need { route: place as u32, asked, until: LocalTime::from_nanos(u64::MAX) };
                self.calls.begin(need, place as u32, ctx);
            } else {
                ctx.send(self.plan.to[place], Msg::Probe { number });
            }
        }
    }

    /// Deep probes are calls: takes in those that have ended.
    pub(super) fn end_probes(&mut self, ctx: &mut Context<Msg>) {
        while let Some((place, status)) = self.calls.next_ended() {
            match status {
                Status::Ok => self.health.answered(place as usize, self.health.round),
                Status::Refused | Status::Failed if self.health.awaits => self.probe_failed(place as usize, ctx),
                // The end of the round counts these.
                _ => continue,
            }
            self.publish(ctx);
        }
    }

    /// The probes of this round have taken too long.
    pub(super) fn judge_probes(&mut self, ctx: &mut Context<Msg>) {
        self.health.awaits = false;
        let round = self.health.round;
        for place in 0..self.known.len() {
            let is_silent = matches!(self.known[place], Known::Ready(_)) && self.health.places[place].0 != round;
            self.probe_failed(place, ctx);
            if is_silent && self.habits.rests_after_timeout {
                // The next round counts as judged already.
                self.health.places[place].0 = round + 1;
            }
        }
        self.publish(ctx);
    }

    /// Counts this round as failed for an instance, unless it has its result already. A refusal does not wait for the timeout.
    pub(super) fn probe_failed(&mut self, place: usize, ctx: &mut Context<Msg>) {
        let Some(probing) = self.plan.probing else { return };
        let (answered, probe) = &mut self.health.places[place];
        if !matches!(self.known[place], Known::Ready(_)) || *answered == self.health.round {
            return;
        }
        *answered = self.health.round;
        ctx.count(PROBES_FAILED, 1);
        if !probe.record(false) && probing.restart {
            *probe = self.health.new;
            ctx.count(RESTARTS, 1);
            self.restart(place, ctx);
        }
    }
}
