//! Which instances run which revision. There can be hundreds, so sentences tell only of the first and of the last.

use super::centre::Centre;
use super::{DAMAGE, INSTANCES, name};
use crate::configuration::FROM_FILE;
use crate::configuration::disk::Write;
use crate::configuration::instance::Instance;
use crate::configuration::message::{FIRST, Msg};
use crate::configuration::release::{Quality, Release, Version};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

/// Of a larger group, the table shows only the size.
const MOST_NAMES: usize = 2;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Health {
    Works,
    /// It works with its last good settings, because it cannot read newer ones.
    KeepsOld,
    /// The centre has lost its revision in a crash, and may give the number to another one.
    Orphaned,
    /// Its settings are those of no revision.
    Mixed,
    /// It would work, but for a pause.
    Paused,
    Stopped,
    /// It has tried to get settings, and has none.
    Blank,
    Starting,
    Down,
}

/// The revision that an instance runs, and how it fares.
type State = (Option<Version>, Health);

#[derive(Default)]
pub(super) struct Instances {
    states: OrderedMap<NodeId, State>,
    groups: OrderedMap<State, OrderedSet<NodeId>>,
    ever_stopped: OrderedSet<NodeId>,
    ever_blank: OrderedSet<NodeId>,
    /// The last unreadable revision that went into a file.
    bad_file: Option<Version>,
}

fn is_lost(release: &Release, world: &World<Msg>) -> bool {
    let latest = world.node(FIRST).disk().book.as_ref().map(|book| book.latest());
    let version = latest.map_or(Version::FIRST, |latest| latest.version);
    let differs = latest.is_some_and(|latest| latest.values != release.values);
    world.rollbacks(FIRST) > 0 && (release.version > version || release.version == version && differs)
}

fn state_of(node: NodeId, instance: &Instance, old: State, world: &World<Msg>, centre: &Centre) -> State {
    let health = match instance.running() {
        _ if !world.is_up(node) => return (None, Health::Down),
        None if instance.is_blank() => Health::Blank,
        None => Health::Starting,
        Some(_) if !instance.serves() => Health::Stopped,
        Some(running) if !centre.has_released(running) => Health::Mixed,
        Some(running) if old == (Some(running.version), Health::Orphaned) || is_lost(running, world) => {
            Health::Orphaned
        }
        Some(_) if !instance.is_well() => Health::KeepsOld,
        Some(_) if world.is_paused(node) => Health::Paused,
        Some(_) => Health::Works,
    };
    (instance.running().map(|running| running.version), health)
}

impl Instances {
    pub(super) fn follow(&mut self, node: NodeId, world: &World<Msg>, centre: &Centre, step: &mut Step) {
        if world.actor::<Instance>(node).is_some() {
            self.tell_file(node, world, step);
            self.follow_state(node, world, centre, step);
        }
    }

    pub(super) fn follow_all(&mut self, world: &World<Msg>, centre: &Centre, step: &mut Step) {
        for node in Vec::from_iter(self.states.keys().copied()) {
            self.follow_state(node, world, centre, step);
        }
    }

    fn follow_state(&mut self, node: NodeId, world: &World<Msg>, centre: &Centre, step: &mut Step) {
        let Some(instance) = world.actor::<Instance>(node) else { return };
        let old = self.states.get(&node).copied().unwrap_or((None, Health::Down));
        let new = state_of(node, instance, old, world, centre);
        self.states.insert(node, new);
        self.groups.entry(old).or_default().remove(&node);
        self.groups.entry(new).or_default().insert(node);
        if old == new {
            return;
        }
        self.tell_change(node, instance, old, new, step);
        self.show_revision(old.0, step);
        self.show_revision(new.0, step);
        self.show_outage(node, new.1, step);
    }

    pub(super) fn tell_reused_number(&self, latest: Option<Version>, step: &mut Step) {
        let orphan = self.groups.get(&(latest, Health::Orphaned)).and_then(|group| group.iter().next());
        if let Some((node, Version { revision, .. })) = orphan.zip(latest) {
            step.harm(text!("{node} still runs the revision {revision} that the centre has lost. The new one has the same number, so {node} does not take it."));
        }
    }

    fn tell_file(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        if finished_exchange(world).is_some_and(|(actor, exchange)| actor == node && exchange.has_counted(FROM_FILE)) {
            step.key(text!("{node} gets no settings from the centre, and falls back on those in its file."));
        }
        for write in world.became_confirmed(node) {
            if let Write::File(file) = write
                && file.quality() == Quality::Malformed
                && self.bad_file.replace(file.version) != Some(file.version)
            {
                step.harm(text!("{node} overwrites its file with settings that cannot be read."));
            }
        }
    }

    fn size(&self, state: State) -> usize {
        self.groups.get(&state).map_or(0, OrderedSet::len)
    }

    fn tell_change(&self, node: NodeId, instance: &Instance, old: State, new: State, step: &mut Step) {
        let [from, to] = [old, new].map(|(version, _)| version.unwrap_or_default().revision);
        let newest = instance.newest().revision;
        let (size, all) = (self.size(new), self.states.len());
        if new.0.is_some() && new.0 < old.0 {
            step.harm(text!("{node} goes back from revision {from} to the older revision {to}."));
        }
        match new.1 {
            Health::Stopped if size == 1 => step.harm(text!("The bad value in revision {to} stops {node}.")),
            Health::Stopped if size == all => step.harm(text!("Revision {to} has stopped all {all} instances.")),
            Health::Blank if old.0.is_some() => step.harm(text!("{node} drops its settings, and is out of service.")),
            Health::Blank if size == 1 && newest > 0 => {
                step.harm(text!("{node} cannot read revision {newest} and has no other, so it is out of service."));
            }
            Health::Blank if size == 1 => {
                step.harm(text!("{node} gets no settings from the centre and has no file, so it is out of service."));
            }
            Health::Blank if size == all => step.harm(text!("All {all} instances are without settings.")),
            Health::Mixed if size == 1 => {
                step.harm(text!("{node} runs a mix of old and new values, which was never released."))
            }
            Health::KeepsOld if size == 1 => {
                step.key(text!("{node} cannot read revision {newest}, and keeps revision {to}."))
            }
            Health::Works if matches!(old.1, Health::Stopped | Health::Blank) && self.size(old) == 0 => {
                step.key(
                    match self.groups.iter().all(|((_, health), group)| *health <= Health::Mixed || group.is_empty()) {
                        true => text!("{node} gets revision {to}, and now all instances work."),
                        false => text!("{node} gets revision {to}, and works."),
                    },
                );
            }
            Health::Works if size == all && old != (new.0, Health::Paused) => {
                step.routine(text!("All instances run revision {to}."))
            }
            _ => {}
        }
    }

    fn show_revision(&self, version: Option<Version>, step: &mut Step) {
        let mut cells = Vec::new();
        let mut down = Vec::new();
        let groups = self.groups.range((version, Health::Works)..=(version, Health::Down));
        for ((_, health), group) in groups.filter(|(_, group)| !group.is_empty()) {
            let who = match group.len() {
                ..=MOST_NAMES => group.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", "),
                size => size.to_string(),
            };
            let cell = match health {
                Health::Works => Cell::new(text!("working: {who}"), Ink::Done),
                Health::KeepsOld => Cell::new(text!("cannot read the next one: {who}"), Ink::Pending),
                Health::Orphaned => Cell::new(text!("running a revision that the centre has lost: {who}"), Ink::Wrong),
                Health::Mixed => Cell::new(text!("mixed with old values: {who}"), Ink::Wrong),
                Health::Paused => Cell::new(text!("paused: {who}"), Ink::Pending),
                Health::Stopped => Cell::new(text!("stopped by a bad value: {who}"), Ink::Wrong),
                Health::Blank => Cell::new(text!("out of service: {who}"), Ink::Wrong),
                Health::Starting => Cell::new(text!("starting: {who}"), Ink::Quiet),
                Health::Down => Cell::new(text!("down: {who}"), Ink::Quiet),
            };
            if *health == Health::Down { down.push(cell) } else { cells.push(cell) }
        }
        step.show(INSTANCES, version.map_or_else(|| text!("no settings"), name), cells);
        if version.is_none() {
            step.show(INSTANCES, "not running", down);
        }
    }

    fn show_outage(&mut self, node: NodeId, health: Health, step: &mut Step) {
        let (trouble, hit) = match health {
            Health::Stopped => ("stopped by a bad value", &mut self.ever_stopped),
            Health::Blank => ("without settings", &mut self.ever_blank),
            _ => return step.trouble(node, None::<&str>),
        };
        step.trouble(node, Some(trouble));
        hit.insert(node);
        let share = text!("{} of {} instances", hit.len(), self.states.len());
        step.show(DAMAGE, trouble, vec![Cell::new(share, Ink::Wrong)]);
    }
}
