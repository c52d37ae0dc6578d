//! What users want, what the operators make of it in the store, and what really runs on the hosts.

use super::{CLUSTERS, DAMAGE};
use crate::operator::Config;
use crate::operator::catalog::{Catalog, Event};
use crate::operator::host::Host;
use crate::operator::message::{Change, Msg, STORE, Timer};
use crate::operator::object::{Key, Object};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

/// Clusters with a higher number are shown only while they are not as desired.
const ALWAYS_SHOWN: u32 = 3;

const FORGOTTEN: &str = "forgotten by the store";

#[derive(Default)]
struct Cluster {
    /// The host and the slot of each process.
    processes: Vec<(NodeId, u32)>,
    /// The slot of the member that an operator took away last, until that is back or its volume is gone.
    taken: Option<u32>,
    damage: OrderedSet<&'static str>,
}

#[derive(Default)]
pub(super) struct Clusters {
    /// The store before the change that is being told.
    catalog: Catalog,
    clusters: OrderedMap<u32, Cluster>,
    /// The clusters that are not as desired, and when each changed last.
    unfinished: OrderedMap<u32, Time>,
    /// The cluster and the slot of the processes of each host.
    hosts: OrderedMap<NodeId, Vec<(u32, u32)>>,
    /// The hosts that have asked for a list more than once, and still wait.
    waiting: OrderedSet<NodeId>,
}

impl Clusters {
    pub(super) fn follow_store(&mut self, world: &World<Msg>, config: &Config, step: &mut Step) {
        for change in world.became_confirmed(STORE) {
            let Change::Commit(event, _) = change else { continue };
            match event.object.key {
                Key::Cluster(number) => self.tell_cluster(number, event, step),
                Key::Member(number, slot, _) => self.tell_member(number, slot, event, step),
                Key::Volume(number, slot) => self.tell_volume(number, slot, event, step),
                Key::Lease => {}
            }
            self.catalog.apply(event, 0);
            if let Some(number) = event.object.key.cluster() {
                self.show(number, world, step);
            }
        }
        // A crash can take changes back, or keep some that were never confirmed.
        let confirmed = &world.confirmed(STORE).catalog;
        if confirmed.revision != self.catalog.revision {
            self.tell_loss(confirmed, step);
            self.catalog.clone_from(confirmed);
            for number in self.clusters.keys().copied().collect::<Vec<_>>() {
                self.show(number, world, step);
            }
        }
        let wait = config.lease;
        self.unfinished.retain(|number, since| {
            let is_stuck = world.now().since(*since) > wait;
            if is_stuck {
                step.key(text!(
                    "Cluster {number} is not in its desired state, and has not changed for more than {wait}."
                ));
            }
            !is_stuck
        });
    }

    fn tell_loss(&mut self, kept: &Catalog, step: &mut Step) {
        if kept.revision > self.catalog.revision {
            return;
        }
        step.harm(match kept.revision == Catalog::default().revision {
            true => "The store has lost everything in its crash. It knows of no cluster, member or volume.",
            false => "In its crash, the store has lost changes that it had already confirmed.",
        });
        for number in Vec::from_iter(self.clusters.keys().copied()) {
            if self.catalog.get(Key::Cluster(number)).is_some() && kept.get(Key::Cluster(number)).is_none() {
                self.show_damage(number, FORGOTTEN, step);
            }
        }
    }

    fn harm(&mut self, number: u32, damage: &'static str, sentence: Text, step: &mut Step) {
        step.harm(sentence);
        self.show_damage(number, damage, step);
    }

    fn show_damage(&mut self, number: u32, damage: &'static str, step: &mut Step) {
        let all = &mut self.clusters.entry(number).or_default().damage;
        all.insert(damage);
        step.show(DAMAGE, text!("cluster {number}"), all.iter().map(|text| Cell::new(*text, Ink::Wrong)).collect());
    }

    fn tell_cluster(&mut self, number: u32, event: &Event, step: &mut Step) {
        let Some((spec, status)) = event.object.cluster() else { return };
        let (node, members, release) = (event.by.node, spec.members, spec.release);
        let before = self.catalog.get(event.object.key).copied();
        let Some((old, old_status)) = before.as_ref().and_then(Object::cluster) else {
            return step.key(text!("{node} creates cluster {number}, with a desired size of {members}."));
        };
        if event.object.deleting {
            self.clusters.entry(number).or_default().taken = None;
        }
        if event.gone && self.catalog.volumes(number).any(|volume| volume.owner == event.object.uid) {
            let sentence =
                text!("{node} lets cluster {number} go before its volumes are deleted, so they are left behind.");
            self.harm(number, "volumes left behind", sentence, step);
        } else if event.gone {
            step.routine(text!("Cluster {number} is gone, with all its volumes."));
        } else if event.object.deleting && before.is_some_and(|before| !before.deleting) {
            step.key(text!("{node} asks to delete cluster {number}."));
        } else if event.by.op == 0 && (old.members, old.release) != (members, release) {
            let sentence =
                text!("{node} writes cluster {number} back as it read it earlier, which undoes the change by a user.");
            self.harm(number, "a user's change was lost", sentence, step);
        } else if old.release != release && old.by == spec.by {
            let sentence =
                text!("One upgrade by {node} is carried out twice, and takes cluster {number} to release {release}.");
            self.harm(number, "upgraded twice", sentence, step);
        } else if old.release != release {
            step.key(text!("{node} asks to upgrade cluster {number} to release {release}."));
        } else if old.members != members {
            step.key(text!("{node} changes the desired size of cluster {number} from {} to {members}.", old.members));
        } else if old_status.ready != status.ready && status.ready == (members, release) {
            step.routine(text!("{node} reports that cluster {number} is in its desired state."));
        }
    }

    /// The cluster that an object belongs to, unless that is gone or is being deleted.
    fn owner(&self, number: u32, object: &Object) -> Option<&Object> {
        self.catalog.get(Key::Cluster(number)).filter(|owner| owner.uid == object.owner && !owner.deleting)
    }

    fn tell_member(&mut self, number: u32, slot: u32, event: &Event, step: &mut Step) {
        let (node, object) = (event.by.node, &event.object);
        let Some(member) = object.member() else { return };
        let is_owned = self.owner(number, object).is_some();
        let taken = &mut self.clusters.entry(number).or_default().taken;
        match (self.catalog.get(object.key).map(|before| before.deleting), object.deleting) {
            (None, _) => step.routine(text!("{node} creates member {slot} of cluster {number}, on {}.", member.host)),
            (Some(false), true) if event.by.op > 0 => {
                step.key(text!("{node} evicts member {slot} of cluster {number} from {}.", member.host));
            }
            (Some(false), true) if is_owned => match taken.replace(slot).filter(|last| *last != slot) {
                Some(last) => {
                    let sentence = text!(
                        "{node} takes member {slot} of cluster {number} away, although member {last} is not back yet."
                    );
                    self.harm(number, "two members away at once", sentence, step);
                }
                None => step.routine(text!("{node} takes member {slot} of cluster {number} away.")),
            },
            (_, false) if member.ready && *taken == Some(slot) => *taken = None,
            _ => {}
        }
    }

    fn tell_volume(&mut self, number: u32, slot: u32, event: &Event, step: &mut Step) {
        let node = event.by.node;
        if !event.gone {
            return step.routine(text!("{node} creates an empty volume for member {slot} of cluster {number}."));
        }
        self.clusters.entry(number).or_default().taken.take_if(|taken| *taken == slot);
        let owner = self.owner(number, &event.object).and_then(Object::cluster);
        if owner.is_some_and(|(spec, status)| slot < spec.members.min(status.size)) {
            let sentence =
                text!("{node} deletes the volume of member {slot}, which cluster {number} needs. Its data is lost.");
            self.harm(number, "a volume in use was deleted", sentence, step);
        } else {
            step.key(text!("{node} deletes the volume of member {slot}, which cluster {number} has given up."));
        }
    }

    pub(super) fn follow_host(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        let Some(host) = world.actor::<Host>(node) else { return };
        self.follow_list(node, host, world, step);
        let new: Vec<(u32, u32)> = host.running().collect();
        let old = self.hosts.insert(node, new.clone()).unwrap_or_default();
        if old == new {
            return;
        }
        let numbers: OrderedSet<u32> = old.iter().chain(&new).map(|(number, _)| *number).collect();
        for number in numbers.iter() {
            self.clusters.entry(*number).or_default().processes.retain(|(host, _)| *host != node);
        }
        let count = |all: &[(u32, u32)], process| all.iter().filter(|other| **other == process).count();
        for (number, slot) in new.iter().copied() {
            let processes = &mut self.clusters.entry(number).or_default().processes;
            let rival = processes.iter().find(|(_, other)| *other == slot).copied();
            processes.push((node, slot));
            if count(&new, (number, slot)) > count(&old, (number, slot)) {
                self.tell_start(node, number, slot, rival.map(|(host, _)| host), step);
            }
        }
        for number in numbers.iter() {
            self.show(*number, world, step);
        }
    }

    fn tell_start(&mut self, node: NodeId, number: u32, slot: u32, rival: Option<NodeId>, step: &mut Step) {
        let is_here = |it: &Object| it.key.slot() == Some(slot) && it.member().is_some_and(|it| it.host == node);
        if !self.catalog.members(number).any(is_here) {
            step.key(text!("{node} acts on an old list, which still places member {slot} of cluster {number} there."));
        }
        if let Some(rival) = rival {
            let sentence = text!(
                "{node} starts member {slot} of cluster {number}, which already runs on {rival}. Two processes write to one volume."
            );
            self.harm(number, "two processes on one volume", sentence, step);
        }
    }

    fn follow_list(&mut self, node: NodeId, host: &Host, world: &World<Msg>, step: &mut Step) {
        let has_timed_out =
            finished_exchange(world).is_some_and(|(it, exchange)| it == node && exchange.fired(Timer::Silence));
        let has_changed = match host.informer().listing() {
            Some(_) => has_timed_out && self.waiting.insert(node),
            None => self.waiting.remove(&node),
        };
        if !has_changed {
            return;
        }
        if has_timed_out && self.waiting.len() == 1 {
            step.key(text!("{node} gets no list of its members in time, and asks again."));
        }
        let text = text!("asking for a list again: {}", self.waiting.len());
        step.show(CLUSTERS, "hosts", Vec::from_iter((!self.waiting.is_empty()).then(|| Cell::new(text, Ink::Pending))));
    }

    fn show(&mut self, number: u32, world: &World<Msg>, step: &mut Step) {
        let object = self.catalog.get(Key::Cluster(number));
        let spec = object.filter(|object| !object.deleting).and_then(Object::cluster).map(|(spec, _)| spec);
        let mut desired = match spec {
            Some(spec) => vec![
                Cell::new(text!("members: {}", spec.members), Ink::Plain),
                Cell::new(text!("release {}", spec.release), Ink::Plain),
            ],
            None if object.is_some() => vec![Cell::new("to be deleted", Ink::Plain)],
            None => vec![Cell::new("no such cluster", Ink::Quiet)],
        };
        let size = spec.map_or(0, |spec| spec.members as usize);
        let cluster = self.clusters.entry(number).or_default();
        let running = cluster.processes.len();
        let volumes = self.catalog.volumes(number).count();
        let has_orphans = running > volumes && cluster.damage.contains(FORGOTTEN);
        let ink = |count| match count == size {
            true => Ink::Done,
            false if has_orphans => Ink::Wrong,
            false => Ink::Pending,
        };
        let mut actual = vec![
            Cell::new(text!("members running: {running}"), ink(running)),
            Cell::new(text!("volumes: {volumes}"), ink(volumes)),
        ];
        let members = self.catalog.members(number).filter_map(Object::member);
        let old = members.filter(|member| spec.is_some_and(|spec| spec.release != member.release)).count();
        if old > 0 {
            actual.push(Cell::new(text!("on another release: {old}"), Ink::Pending));
        }
        if actual.iter().any(|cell| cell.ink != Ink::Done) {
            self.unfinished.insert(number, world.now());
        } else {
            self.unfinished.remove(&number);
            if object.is_none() || number > ALWAYS_SHOWN {
                desired.clear();
                actual.clear();
            }
        }
        step.show(CLUSTERS, text!("cluster {number}, desired"), desired);
        step.show(CLUSTERS, text!("cluster {number}, actual"), actual);
    }
}
