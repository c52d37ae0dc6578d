//! What must hold of each change that the store has made.

use super::super::catalog::{Catalog, Event};
use super::super::message::{Change, Msg, STORE};
use super::super::object::{Key, Object};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;

const USED: Property = Property::always(
    "no-used-volume-is-deleted",
    "A volume is deleted only if its cluster has given up its slot, or is being deleted",
    "The data on it cannot be brought back.",
);
const KEPT: Property = Property::always(
    "no-wish-is-lost",
    "Only users change the desired state, and each only what the operation is about",
    "Who writes an object back as it was earlier undoes what others have changed since.",
);
const ONE: Property = Property::always(
    "one-member-at-a-time",
    "The operator takes a member away only if the last one that it took away is back, or is gone with its volume",
    "The members may be replicas that need a majority.",
);
const LEFT: Property = Property::always(
    "nothing-is-left-behind",
    "A cluster is gone only after all of its volumes",
    "No controller looks for them afterwards, and they still cost money.",
);
const REST: Property = Property::always(
    "the-operator-comes-to-rest",
    "The operator does not go on writing if nothing else changes",
    "Its own writes wake it up, so it can keep itself and the control plane busy for ever.",
);

/// Follows the store.
#[derive(Default)]
pub struct Records {
    catalog: Catalog,
    /// The slot of the member that the operator took away last, for each cluster that still waits for it.
    taken: OrderedMap<u32, u32>,
    /// How many writes of operators came in a row.
    writes: usize,
    /// What the run has exercised.
    has_deleted_volume: bool,
    has_taken_member: bool,
    has_removed_cluster: bool,
}

impl Records {
    /// Judges a change, before it is made here too.
    fn judge(&mut self, event: &Event, findings: &mut Findings) {
        let before = self.catalog.get(event.object.key).copied();
        match event.object.key {
            Key::Cluster(cluster) => self.cluster(cluster, before.as_ref(), event, findings),
            Key::Member(cluster, slot, _) => self.member(cluster, slot, before.as_ref(), event, findings),
            Key::Volume(cluster, slot) if event.gone => {
                self.has_deleted_volume = true;
                self.taken
                    .remove(&cluster)
                    .filter(|taken| *taken != slot)
                    .inspect(|other| _ = self.taken.insert(cluster, *other));
                let owner = self
                    .catalog
                    .get(Key::Cluster(cluster))
                    .filter(|owner| owner.uid == event.object.owner && !owner.deleting);
                if let Some((spec, status)) = owner.and_then(Object::cluster)
                    && slot < spec.members.min(status.size)
                {
                    let text = text!(
                        "the volume of slot {slot} of cluster {cluster} was deleted, which has {} slots for {} desired members",
                        status.size,
                        spec.members
                    );
                    findings.violated(&USED, text);
                }
            }
            Key::Volume(..) | Key::Lease => {}
        }
        self.busy(event, findings);
    }

    fn cluster(&mut self, cluster: u32, before: Option<&Object>, event: &Event, findings: &mut Findings) {
        self.has_removed_cluster |= event.gone;
        if event.gone || event.object.deleting {
            self.taken.remove(&cluster);
        }
        let left =
            self.catalog.volumes(cluster).filter(|volume| event.gone && volume.owner == event.object.uid).count();
        if left > 0 {
            findings.violated(&LEFT, text!("cluster {cluster} is gone, and {left} of its volumes are still there"));
        }
        let (Some((old, _)), Some((new, _))) = (before.and_then(Object::cluster), event.object.cluster()) else {
            return;
        };
        let (resized, upgraded) = (old.members != new.members, old.release != new.release);
        let by_user = event.by.op > 0;
        if (resized || upgraded) && !by_user
            || resized && upgraded
            || new.release > old.release + 1
            || new.release < old.release
        {
            let who = if by_user { "a user" } else { "an operator" };
            let text = text!(
                "{who} changed the desired state of cluster {cluster} from {} members of release {} to {} of release {}",
                old.members,
                old.release,
                new.members,
                new.release
            );
            findings.violated(&KEPT, text);
        }
    }

    fn member(&mut self, cluster: u32, slot: u32, before: Option<&Object>, event: &Event, findings: &mut Findings) {
        let object = &event.object;
        let is_ready = object.member().is_some_and(|member| member.ready) && !object.deleting;
        if is_ready && self.taken.get(&cluster) == Some(&slot) {
            self.taken.remove(&cluster);
        }
        let owned =
            self.catalog.get(Key::Cluster(cluster)).is_some_and(|owner| owner.uid == object.owner && !owner.deleting);
        let taken = object.deleting && before.is_some_and(|before| !before.deleting) && event.by.op == 0;
        if taken && owned {
            self.has_taken_member = true;
            let last = self.taken.insert(cluster, slot);
            if let Some(last) = last.filter(|last| *last != slot) {
                let text = text!(
                    "the operator took away member {slot} of cluster {cluster}, and member {last} was not back yet"
                );
                findings.violated(&ONE, text);
            }
        }
    }

    /// Counts writes of operators in a row. They need at most four for each member, and some for each cluster.
    fn busy(&mut self, event: &Event, findings: &mut Findings) {
        if event.object.key == Key::Lease {
            return;
        }
        let by_operator = event.by.op == 0 && !is_report(event, self.catalog.get(event.object.key));
        self.writes = if by_operator { self.writes + 1 } else { 0 };
        let desired: u32 =
            self.catalog.objects.values().filter_map(Object::cluster).map(|(spec, _)| spec.members).sum();
        let most = 10 + 4 * (self.catalog.objects.len() + desired as usize);
        if self.writes > most {
            findings.violated(&REST, text!("{} writes in a row came from operators", self.writes));
        }
    }
}

/// Whether it is a host that reports: a member runs, or has stopped.
fn is_report(event: &Event, before: Option<&Object>) -> bool {
    let ready = |object: &Object| object.member().is_some_and(|member| member.ready);
    event.object.member().is_some() && (event.gone || ready(&event.object) && !before.is_some_and(ready))
}

impl Monitor<Msg> for Records {
    fn claims(&self) -> Vec<Property> {
        vec![USED, KEPT, ONE, LEFT, REST]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for change in world.became_confirmed(STORE) {
            if let Change::Commit(event, _) = change {
                self.judge(event, findings);
                self.catalog.apply(event, 0);
            }
        }
        // A disk that is wiped, or has lied, takes changes back. What is written next follows from what is left.
        let confirmed = &world.confirmed(STORE).catalog;
        if confirmed.revision < self.catalog.revision {
            self.catalog.clone_from(confirmed);
            self.taken.clear();
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        if !self.has_deleted_volume {
            findings.untested(USED.name, "no volume was deleted");
        }
        if !self.has_taken_member {
            findings.untested(ONE.name, "the operator took no member away from a cluster that stays");
        }
        if !self.has_removed_cluster {
            findings.untested(LEFT.name, "no cluster was removed");
        }
    }
}
