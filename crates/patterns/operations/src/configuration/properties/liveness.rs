//! What must have happened when nothing goes wrong for a while.

use super::account::Stand;
use super::{ARRIVE, MOVING, ROLLED_BACK, Watchman, at_most, name};
use crate::configuration::TIMEOUTS;
use crate::configuration::config::Follow;
use crate::configuration::instance::Instance;
use crate::configuration::message::{FIRST, Msg};
use faultlab_check::Findings;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// How many delays of messages and disks lie between a decision and the last instance, at most.
pub(super) const STEPS: u64 = 12;

/// Whether the copy of an old question may come at any time, and take the place of the present one. The instance then waits for its timeout.
fn is_repeated(world: &World<Msg>) -> bool {
    world.stats().kinds().get("await").is_some_and(|counts| counts.duplicated > 0)
}

impl Watchman {
    /// Looks for instances that have missed a change, and for a rollout that stands still.
    pub(super) fn look_for_progress(&self, world: &World<Msg>, findings: &mut Findings) {
        let Some(healed) = world.fault_free_since().filter(|_| self.can_spread(world)) else { return };
        let delays = world.slowest().times(STEPS);
        let in_touch =
            (healed + world.on_slowest_clock(self.config.in_touch_within()) + delays).max(self.in_touch(healed, world));
        // An instance whose questions time out goes from server to server, also to those that are down.
        let wanders = is_repeated(world) || world.stats().note(TIMEOUTS.name) > 0 && !self.answers_in_time(world);
        let cycle = world.on_slowest_clock(self.config.cycle());
        let detour = if wanders { in_touch.since(healed) + cycle } else { Span::ZERO };
        let arrives = world.on_slowest_clock(self.config.known_within()) + detour + delays;
        if world.now() < in_touch + arrives {
            return;
        }
        // Every change until this moment has had enough time.
        let settled = Time::from_nanos(world.now().as_nanos() - arrives.as_nanos());
        let Some(stand) = self.account.stand(settled) else { return };
        for node in self.config.all_instances().filter(|node| world.is_up(*node)) {
            self.look_for_change(node, stand, settled, world, findings);
        }
        self.look_for_stage(healed, delays, world, findings);
    }

    /// Applies the tight bounds. They hold only while clocks keep time and no node has a backlog.
    pub(super) fn look_closely(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(healed) = world.fault_free_since().filter(|_| self.can_spread(world)) else { return };
        if !self.clocks_keep_time(healed, world) || world.ids().any(|node| world.waiting(node) > 0) {
            return;
        }
        self.look_for_verdict(healed, world, findings);
        if world.stats().kinds().values().all(|counts| counts.duplicated == 0) {
            self.count_messages(healed, world, findings);
        }
        let recently = self.config.cycle().times(2) + self.config.known_within();
        let (_, hard) = self.account.changes_after(world.now(), recently, self.config.retention);
        let poll = match self.config.follow {
            Follow::Poll => self.config.poll_every,
            // Questions that overtake each other can break a watch until the next ping.
            Follow::Watch if hard > 0 => self.config.ping_every,
            _ => Span::ZERO,
        };
        let (arrives, in_touch) = (at_most(poll, world) + world.slowest().times(STEPS), self.in_touch(healed, world));
        let copied =
            self.copied_since(healed, world, findings).filter(|_| !is_repeated(world) && self.answers_in_time(world));
        let due = copied
            .filter(|copied| world.now() > in_touch.max(*copied) + arrives)
            .and_then(|copied| self.account.stand(copied));
        for (node, seen) in self.config.all_instances().zip(&self.seen).filter(|(node, _)| world.is_up(*node)) {
            self.look_for_effect(node, seen, healed, world, findings);
            if let Some(stand) = due {
                self.look_for_change(node, stand, stand.since, world, findings);
            }
        }
    }

    /// Whether the last look was in this fault-free period, and no clock has been wrong by more than a sixteenth since.
    fn clocks_keep_time(&mut self, healed: Time, world: &World<Msg>) -> bool {
        let (looked, clocks) = &mut self.clocks;
        let span = world.now().since(*looked);
        let mut right = std::mem::replace(looked, world.now()) > healed;
        clocks.resize(world.len(), Default::default());
        for (node, clock) in world.ids().zip(clocks) {
            let now = world.steady_clock(node);
            right &= (span - span / 16..=span + span / 16).contains(&now.since(std::mem::replace(clock, now)));
        }
        right
    }

    /// When every instance is in touch with a server. It may wait in vain for a lost answer, and for each server that is down.
    pub(super) fn in_touch(&self, healed: Time, world: &World<Msg>) -> Time {
        let config = &self.config;
        let down = (0..config.servers).filter(|server| !world.is_up(NodeId(*server))).count() as u64;
        let attempt = config.cycle() + config.request_timeout + config.reconnect.max;
        let copies = config.known_within() + world.slowest().times(2 * u64::from(config.servers));
        let within = attempt.max(config.startup.max).max(copies + config.reconnect.max) + attempt.times(down);
        healed + at_most(within, world) + world.slowest().times(6)
    }

    /// Whether `request_timeout` leaves room for the delays, and for clocks that differ while a server holds a question.
    pub(super) fn answers_in_time(&self, world: &World<Msg>) -> bool {
        let config = &self.config;
        let delays = world.slowest().times(8);
        match config.follow {
            Follow::Poll => delays < config.request_timeout,
            Follow::Watch => delays < config.request_timeout.min(config.ping_every),
            Follow::LongPoll | Follow::Blocking => delays + config.wait / 7 < config.request_timeout,
        }
    }

    /// Whether changes can reach all instances. Instances that lose their server find another one, unless there is a chain.
    fn can_spread(&self, world: &World<Msg>) -> bool {
        world.is_up(FIRST)
            && (!self.config.chained || (0..self.config.servers).all(|server| world.is_up(NodeId(server))))
    }

    fn look_for_change(&self, node: NodeId, stand: &Stand, settled: Time, world: &World<Msg>, findings: &mut Findings) {
        let Some(instance) = world.actor::<Instance>(node) else { return };
        let meant = stand.meant(node, &self.config);
        // It keeps what it has, whatever that is. It may have skipped a good revision on its way to one that cannot be read.
        if !self.account.is_readable(meant.max(instance.newest())) || !self.account.is_readable(meant) {
            return;
        }
        let running = instance.running().map(|running| running.version).unwrap_or_default();
        let withdrawn = self.account.find(running).and_then(|entry| entry.withdrawn);
        if let Some(since) = withdrawn.filter(|since| *since <= settled) {
            let text = text!("{} runs {running}, which was withdrawn at {since}", name(world, node));
            findings.violated(&ROLLED_BACK, text);
        }
        if running < meant {
            let since = stand.since;
            let text = text!("{} runs {running}, and should run {meant} since {since}", name(world, node));
            findings.violated(&ARRIVE, text);
        }
    }

    fn look_for_stage(&self, healed: Time, delays: Span, world: &World<Msg>, findings: &mut Findings) {
        let Some(stand) = self.account.stand(world.now()).filter(|it| it.stage < self.config.last_stage()) else {
            return;
        };
        if world.now() > healed.max(stand.since) + world.on_slowest_clock(self.config.stage_within()) + delays {
            let text = text!("stage {} has lasted since {}, and nothing goes wrong", stand.stage + 1, stand.since);
            findings.violated(&MOVING, text);
        }
    }
}
