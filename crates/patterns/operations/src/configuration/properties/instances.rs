//! What must hold of an instance after every event.

use super::account::Origin;
use super::{EFFECT, FILES, FORWARD, IN_TURN, KEPT, WHOLE, Watchman, at_least, at_most, name};
use crate::configuration::disk::Write;
use crate::configuration::instance::Instance;
use crate::configuration::message::{Msg, Timer};
use crate::configuration::release::{Quality, Version};
use faultlab_check::Findings;
use faultlab_core::engine::{LocalTime, NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// An instance, as it was after the last event that changed it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Seen {
    incarnation: u32,
    /// The revision that it ran; `None` if it had no settings.
    pub(super) running: Option<Version>,
    /// Whether it worked with the newest revision that it had.
    pub(super) well: bool,
    /// The last time at which it did, and with which revision.
    last_well: (Version, Time),
    /// The newest revision that it had received, and when that or its health last changed.
    pub(super) newest: Version,
    pub(super) changed: Time,
    /// When it took its settings over, also by its own clock.
    applied: (Time, LocalTime),
    /// The revision in its file.
    pub(super) file: Option<Version>,
    /// When its question times out, while it has a file and no settings.
    timeout: Option<Time>,
    /// Whether it ever went from one revision to another without a restart.
    pub(super) has_followed: bool,
    /// Whether it ever took over a revision older than one with which it had worked.
    pub(super) has_gone_back: bool,
    /// Since when it is out of service. The wait for its first settings does not count.
    pub(super) out_since: Option<Time>,
}

impl Seen {
    /// When it last worked with this revision.
    pub(super) fn well_with(&self, version: Version, now: Time) -> Option<Time> {
        match self.well {
            true if self.running == Some(version) => Some(now),
            _ => (self.last_well.0 == version).then_some(self.last_well.1),
        }
    }
}

impl Watchman {
    pub(super) fn look(&mut self, node: NodeId, place: usize, world: &World<Msg>, findings: &mut Findings) {
        self.look_at_file(node, world, findings);
        let (now, before) = (world.now(), self.seen[place]);
        let mut seen = before;
        if let (true, Some(running)) = (before.well, before.running) {
            // After a restart it may run an older revision.
            seen.last_well = seen.last_well.max((running, now));
        }
        let instance = world.actor::<Instance>(node).filter(|_| world.is_up(node));
        if instance.is_some_and(Instance::serves) {
            self.downtime += seen.out_since.take().map_or(0, |since| now.since(since).as_nanos().into());
        } else if instance.is_none_or(|instance| instance.running().is_some() || instance.is_blank()) {
            seen.out_since.get_or_insert(now);
        }
        let Some(instance) = instance else {
            seen.well = false;
            seen.running = None;
            self.seen[place] = seen;
            return;
        };
        seen.incarnation = world.incarnation(node);
        seen.newest = instance.newest();
        seen.running = instance.running().map(|running| running.version);
        seen.well = instance.serves() && seen.running == Some(seen.newest);
        seen.file = world.node(node).disk().file.as_ref().map(|file| file.version);
        if seen.running != before.running {
            seen.applied = (now, world.steady_clock(node));
            self.applied.extend(seen.running);
            seen.has_followed |= before.running.is_some() && before.incarnation == seen.incarnation;
            seen.has_gone_back |= seen.running.is_some_and(|running| running < seen.last_well.0);
        }
        if (seen.well, seen.newest) != (before.well, before.newest) {
            seen.changed = now;
        }
        if let Some(file) = seen.file.filter(|_| seen.newest == Version::default()) {
            let armed = world.timers(node).find(|(timer, _)| *timer == Timer::Timeout);
            seen.timeout = armed.and_then(|(_, due)| due);
            if before.timeout == Some(now) && armed.is_none() && before.incarnation == seen.incarnation {
                findings.violated(
                    &EFFECT,
                    text!("{} got no answer, and does not start with {file} from its file", name(world, node)),
                );
            }
        }
        self.seen[place] = seen;
        let saves = seen.file != before.file && seen.incarnation == before.incarnation && seen.file == seen.running;
        if (saves || seen.changed == now)
            && let Some(text) = self.wrong_effect(instance, &seen, saves, world.steady_clock(node), now)
        {
            findings.violated(&EFFECT, text!("{} {text}", name(world, node)));
        }
        let earlier = before.running.filter(|_| before.incarnation == seen.incarnation);
        let name = || name(world, node);
        match (earlier, instance.running()) {
            (Some(earlier), None) => {
                findings.violated(&KEPT, text!("{} ran {earlier}, and now has no settings", name()));
            }
            (Some(earlier), Some(running)) if running.version < earlier => {
                findings.violated(&FORWARD, text!("{} ran {earlier}, and now runs {}", name(), running.version));
            }
            _ => {}
        }
        let Some(running) = instance.running() else { return };
        match self.account.find(running.version) {
            Some(entry) if entry.release.values != running.values => {
                let text = text!("{} runs {running:?}, and the centre released {:?}", name(), entry.release);
                findings.violated(&WHOLE, text);
            }
            Some(entry) if earlier != seen.running && entry.origin == Origin::Published => {
                self.in_turn(node, running.version, world, findings);
            }
            _ => {}
        }
    }

    /// What is wrong with the way in which an instance treats its settings. It `saves` them if it has just written its file.
    fn wrong_effect(&self, instance: &Instance, seen: &Seen, saves: bool, clock: LocalTime, now: Time) -> Option<Text> {
        let (config, newest) = (&self.config, seen.newest);
        let running = instance.running()?;
        // Settings that no revision has are the matter of another property.
        let quality = self.account.find(running.version).filter(|entry| *entry.release == *running)?.release.quality();
        let ran = now.since(seen.applied.0).max(clock.since(seen.applied.1));
        let wrong = match (quality, instance.serves()) {
            (Quality::Good, false) => "has stopped",
            (Quality::Harmful, false) if ran < config.shows_after / 2 => "has stopped before `shows_after`",
            (Quality::Malformed, true) => "works",
            (Quality::Malformed, _) if config.keep_last_good => "has not kept its last good settings",
            _ if running.version < newest && !config.keep_last_good => "ignores a newer revision",
            (_, false) if saves => "saves them although they have stopped it",
            _ if saves && !config.file => "saves them although `file` is off",
            _ => return None,
        };
        Some(text!("has run the settings {running:?} for {ran}, and {wrong}"))
    }

    /// In a fault-free period, harmful settings show their harm and good ones go into the file.
    pub(super) fn look_for_effect(
        &self,
        node: NodeId,
        seen: &Seen,
        healed: Time,
        world: &World<Msg>,
        findings: &mut Findings,
    ) {
        let Some(instance) = world.actor::<Instance>(node).filter(|instance| instance.serves()) else { return };
        let Some(running) = instance.running() else { return };
        let ran = world.now().since(seen.applied.0);
        let is_over = |span: Span| healed <= seen.applied.0 && ran > at_most(span, world) + world.slowest().times(4);
        let wrong = match running.quality() {
            Quality::Harmful if is_over(self.config.shows_after) => "still works",
            _ if self.config.file && seen.file < seen.running && is_over(self.config.trial) => "has not saved them",
            _ => return,
        };
        findings
            .violated(&EFFECT, text!("{} has run the settings {running:?} for {ran}, and {wrong}", name(world, node)));
    }

    /// An instance has taken new values over.
    fn in_turn(&self, node: NodeId, version: Version, world: &World<Msg>, findings: &mut Findings) {
        let stages = self.config.stage_of(node);
        let least = at_least(self.config.stage_time.times(stages.into()), world);
        let Some(begun) = self.account.released_at(version) else { return };
        if world.now() < begun + least {
            let after = world.now().since(begun);
            let text = text!(
                "{} runs {version} {after} after its release, and belongs to stage {}, and each stage lasts {}",
                name(world, node),
                stages + 1,
                self.config.stage_time
            );
            findings.violated(&IN_TURN, text);
        }
    }

    fn look_at_file(&self, node: NodeId, world: &World<Msg>, findings: &mut Findings) {
        for write in world.became_confirmed(node) {
            let Write::File(file) = write else { continue };
            if file.quality() == Quality::Malformed {
                findings.violated(&FILES, text!("the file of {} has {file:?}", name(world, node)));
            }
        }
    }
}
