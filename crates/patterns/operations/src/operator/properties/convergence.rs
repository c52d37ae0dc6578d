//! In the end the clusters reach their desired state.

use super::super::catalog::{Catalog, Event};
use super::super::message::Msg;
use super::super::object::{Key, Object};
use super::super::{Config, Load};
use faultlab_check::{Findings, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const CONVERGES: Property = Property::always(
    "clusters-become-as-wished",
    "Each cluster reaches its latest desired state, within a bound in which nothing goes wrong",
    "This is the purpose of an operator. It must not depend on which events it has seen.",
);
pub(super) const READY: Property = Property::sometimes(
    "a-cluster-is-complete",
    "A cluster is in its desired state",
    "Otherwise the operator does nothing.",
);

/// The first cluster that is not in its desired state, and what is wrong with it.
pub fn unfinished(catalog: &Catalog) -> Option<(u32, Text)> {
    let clusters = catalog.objects.keys().filter_map(|key| key.cluster());
    let mut last = None;
    clusters.filter(|cluster| last.replace(*cluster) != Some(*cluster)).find_map(|cluster| {
        let missing = missing(catalog, cluster)?;
        Some((cluster, text!("cluster {cluster} {missing}")))
    })
}

/// What is wrong with a cluster.
pub(super) fn missing(catalog: &Catalog, cluster: u32) -> Option<Text> {
    let (members, volumes) = (catalog.members(cluster), catalog.volumes(cluster));
    let Some((object, (spec, _))) =
        catalog.get(Key::Cluster(cluster)).and_then(|object| Some((object, object.cluster()?)))
    else {
        let left = members.count() + volumes.count();
        return (left > 0).then(|| text!("is gone, and {left} of its members and volumes are still there"));
    };
    if object.deleting {
        return Some(text!("is to be deleted, and is still there"));
    }
    let works = |object: &&Object| {
        !object.deleting && object.member().is_some_and(|member| member.ready && member.release == spec.release)
    };
    let slots = |objects: &mut dyn Iterator<Item = &Object>| {
        objects.map(|object| object.key.slot()).eq((0..spec.members).map(Some))
    };
    let work = members.clone().filter(works).count();
    if work != spec.members as usize || !slots(&mut members.clone()) {
        let (there, desired, release) = (members.count(), spec.members, spec.release);
        return Some(text!("has {there} of {desired} desired members, {work} of them ready with release {release}"));
    }
    let there = volumes.clone().count();
    (!slots(&mut volumes.clone())).then(|| text!("has {there} volumes, and should have {}", spec.members))
}

/// Waits until clusters are in their desired state.
pub(super) struct Convergence {
    /// When a user last changed each cluster that is not in its desired state.
    since: OrderedMap<u32, Time>,
    /// When each of them was last in its desired state.
    left: OrderedMap<u32, Time>,
    within: Span,
    steps: u64,
    look_at: Time,
    done: bool,
}

impl Convergence {
    /// How long it may take follows from the settings.
    pub(super) fn new(config: &Config, load: &Load) -> Self {
        // A member is replaced, or deleted, after the other. Each of these steps takes the operator some writes.
        let steps = u64::from(load.members * load.clusters) * 2 + 2;
        let each = config.start.max + config.stop.max + config.work.times(4);
        // Before that a lease may have to end, broken watches be noticed one after the other, and pauses be over.
        let once =
            config.lease.times(2) + config.silence.times(2) + config.longest_backoff.times(2) + config.timeout.times(4);
        let within = once + each.times(steps);
        Self {
            since: OrderedMap::new(),
            left: OrderedMap::new(),
            within,
            steps: 20 * steps,
            look_at: Time::ZERO,
            done: false,
        }
    }

    /// The store has changed a cluster. Returns whether that is in its desired state now.
    pub(super) fn follow(
        &mut self,
        cluster: u32,
        event: &Event,
        store: &Catalog,
        now: Time,
        findings: &mut Findings,
    ) -> bool {
        let is_finished = missing(store, cluster).is_none();
        if is_finished {
            self.since.remove(&cluster);
            self.left.remove(&cluster);
            findings.reached(&READY);
        } else if event.by.op > 0 || !self.since.contains_key(&cluster) {
            self.since.insert(cluster, now);
            self.left.entry(cluster).or_insert(now);
        }
        is_finished
    }

    /// Whether a cluster has not been in its desired state for so long, whatever users have changed meanwhile.
    pub(super) fn has_waited(&self, span: Span, now: Time) -> bool {
        self.left.values().any(|left| now.since(*left) > span)
    }

    /// Looks now and then for a cluster that has had enough time.
    pub(super) fn look(&mut self, store: &Catalog, config: &Config, world: &World<Msg>, findings: &mut Findings) {
        let now = world.now();
        if self.done || now < self.look_at {
            return;
        }
        self.look_at = now + self.within / 8;
        let all_up = world.ids().all(|id| world.info(id).client || world.is_up(id));
        let Some(healed) = world.fault_free_since().filter(|_| all_up && config.allows(world.slowest())) else {
            return;
        };
        let bound = self.within + world.slowest().times(self.steps);
        let late = self.since.iter().find(|(_, since)| now.since(healed.max(**since)) > bound);
        if let Some((cluster, _)) = late {
            self.done = true;
            let missing = missing(store, *cluster).unwrap_or_default();
            findings.violated(&CONVERGES, text!("nothing has gone wrong for {bound}, and cluster {cluster} {missing}"));
        }
    }
}
