//! From what is there to what should be there, within the bounds of a release.

use super::super::bugs::Bug;
use super::super::message::{Msg, Timer};
use super::{Controller, Known, REPEAT, Stage};
use faultlab_core::actor::Context;
use faultlab_core::engine::{Share, Span};
use faultlab_policy::scaling::{Instance, Rollout, Step};

/// How long an instance that is not needed any more still serves, if neither a release nor a `shutdown` says otherwise.
const DRAIN: Span = Span::from_secs(5);

impl Controller {
    /// The rule by which instances are replaced.
    pub fn rollout(&self) -> Rollout {
        let rollout = Rollout::new(self.wanted as usize);
        match self.plan.release {
            Some(release) if release.step.is_some() => rollout.with_bounds(Share::ALWAYS, Share::NEVER),
            Some(release) => {
                let (surge, missing) = release.rollout.bounds(self.wanted);
                rollout.with_bounds(surge, missing)
            }
            None => rollout,
        }
    }

    /// The next step towards what should be there, if so many new instances wait for a place.
    fn next_step(&self, pending: usize) -> Step {
        let see = |known: &Known| match known {
            Known::Starting(_) if self.plan.bug == Some(Bug::StartsUncounted) => Instance::Gone,
            Known::Starting(version) => Instance::Starting { new: *version == self.version },
            Known::Ready(version) => Instance::Ready { new: *version == self.version },
            Known::Absent | Known::Stopping | Known::Unknown => Instance::Gone,
        };
        let pending = std::iter::repeat_n(Instance::Starting { new: true }, pending);
        let instances: Vec<Instance> = self.known.iter().map(see).chain(pending).collect();
        let is_new =
            |instance: &&Instance| matches!(instance, Instance::Ready { new: true } | Instance::Starting { new: true });
        let new = instances.iter().filter(is_new).count();
        if let Stage::Canary { .. } = self.stage {
            let there = instances.iter().filter(|instance| **instance != Instance::Gone).count();
            return match new > 0 {
                true => Step::Wait,
                false if there < self.rollout().most() => Step::Start,
                // The autoscaler has just asked for fewer: they go first.
                false => self.rollout().next(&instances),
            };
        }
        if self.stage == Stage::Shift {
            // The old instances stay until the new ones have passed. Only those go that the autoscaler no longer wants and that leave no room.
            return if new < self.wanted as usize { self.rollout().next(&instances) } else { Step::Wait };
        }
        if new == 0 && self.plan.release.is_some_and(|release| release.rollout.recreate && release.step.is_none()) {
            match instances.iter().position(|instance| *instance != Instance::Gone) {
                Some(old) => return Step::Stop(old),
                None if self.known.contains(&Known::Stopping) => return Step::Wait,
                None => {}
            }
        }
        match self.plan.bug {
            Some(Bug::StopsTooMany) => self.rollout().with_bounds(Share::NEVER, Share::ALWAYS).next(&instances),
            _ => self.rollout().next(&instances),
        }
    }

    /// Starts and stops what brings the service nearer to what it should be.
    pub(super) fn reconcile(&mut self, ctx: &mut Context<Msg>) {
        self.save(ctx);
        let mut pending = 0;
        // An instance that has not reported may still run, so no count can be trusted until all have.
        while !self.known.contains(&Known::Unknown) {
            let place = match self.next_step(pending) {
                Step::Start => {
                    let free = (0..self.known.len()).filter(|place| self.is_free(self.known[*place]));
                    let from_the_end = self.habits.takes_fresh_places && self.stage != Stage::Before;
                    let order = |place: &usize| if from_the_end { self.known.len() - place } else { *place };
                    let Some(place) = free.min_by_key(|place| (self.avoided.contains(place), order(place))) else {
                        // Instances that drain still have their places. That must not spare the old ones which may go.
                        pending += 1;
                        if self.stage == Stage::Rolling && pending <= self.wanted as usize {
                            continue;
                        }
                        break;
                    };
                    self.known[place] = Known::Starting(self.version);
                    place
                }
                Step::Stop(place) => {
                    self.known[place] = Known::Stopping;
                    place
                }
                Step::Wait | Step::Done => break,
            };
            self.command(place, ctx);
        }
        self.publish(ctx);
    }

    fn is_free(&self, known: Known) -> bool {
        known == Known::Absent || known == Known::Stopping && self.plan.bug == Some(Bug::RestartsWhileDraining)
    }

    /// Tells an instance what it should do, or asks it what it does.
    pub(super) fn command(&mut self, place: usize, ctx: &mut Context<Msg>) {
        let message = match self.known[place] {
            Known::Starting(version) => Msg::Start(self.installed(version)),
            Known::Stopping => {
                let drain = self.plan.release.map(|release| release.drain).or(self.habits.pre_stop);
                Msg::Stop { drain: drain.unwrap_or(DRAIN) }
            }
            Known::Unknown => Msg::Report,
            Known::Ready(_) | Known::Absent => return,
        };
        ctx.send(self.plan.to[place], message);
    }

    /// Repeats what was not confirmed, and the list of instances.
    pub(super) fn repeat(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Repeat, REPEAT);
        (0..self.known.len()).for_each(|place| self.command(place, ctx));
        if let Stage::Canary { over: true, .. } = self.stage {
            // The question to the canary or its answer may be lost.
            self.release(ctx);
        }
        if std::mem::take(&mut self.recovering) {
            // Instances that have not reported by now are left out.
            self.publish(ctx);
        }
        // The news of a failover could overtake this, and the new primary would take itself for a replica again.
        if !self.failover.as_ref().is_some_and(|failover| failover.is_pending()) {
            self.tell_primary(&self.plan.to, ctx);
        }
        if !self.telling {
            self.repeated = Some(ctx.steady());
            self.announce(ctx);
        }
    }

    /// Restarts an instance that looks ill.
    pub(super) fn restart(&mut self, place: usize, ctx: &mut Context<Msg>) {
        if let Known::Ready(version) = self.known[place] {
            self.known[place] = Known::Starting(version);
            ctx.send(self.plan.to[place], Msg::Restart(self.installed(version)));
        }
    }
}
