//! The heart of the operator: compares the actual with the desired state, and names the next change.
//!
//! It is a function of the present state alone. It knows no events, so it does not matter which of them came twice, in another order or never.
//! It names one change at a time, and looks again when that shows.
//!
//! **What cannot be undone is first written down.** Before a member or a volume is deleted, the status of the cluster says so: a smaller size,
//! or the member that is replaced. This write names the version of the cluster that the operator has seen. If a user or another operator has
//! changed the cluster since, the store refuses it, and nothing is deleted on the strength of an old copy.

use super::catalog::Catalog;
use super::message::Write;
use super::object::{Body, Key, Member, Object, Spec, Status, Uid};
use super::{Bug, Config};
use faultlab_core::engine::NodeId;

/// The next change for a cluster; `None` if there is nothing to do, or something else must happen first. `fresh` is a number that no member has.
pub fn next(catalog: &Catalog, cluster: u32, hosts: &[NodeId], fresh: u64, config: &Config) -> Option<Write> {
    let owner = catalog.get(Key::Cluster(cluster));
    let uid = owner.map_or(0, |owner| owner.uid);
    // Garbage collection: members of a cluster that is no longer there.
    if let Some(orphan) = catalog.members(cluster).find(|member| member.owner != uid && !member.deleting) {
        return Some(delete(orphan, config));
    }
    let object = owner?;
    let (spec, status) = object.cluster()?;
    if object.deleting {
        return clean_up(catalog, cluster, object, config);
    }
    let update = |status| Some(update(object, spec, status, config));

    // What lies beyond the size goes, a member before its volume.
    let beyond = |object: &&Object| object.key.slot() >= Some(status.size);
    if let Some(member) = catalog.members(cluster).rfind(beyond) {
        return (!member.deleting).then(|| delete(member, config));
    }
    if let Some(volume) = catalog.volumes(cluster).rfind(beyond) {
        return Some(delete(volume, config));
    }
    if spec.members > status.size {
        return update(Status { size: spec.members, ..status });
    }
    if let Some(write) = complete(catalog, object, status.size, spec.release, hosts, fresh, config) {
        return Some(write);
    }

    // From here on members are taken away: one at a time, and only if all others work.
    let works = |object: &Object| !object.deleting && object.member().is_some_and(|member| member.ready);
    if !catalog.members(cluster).all(works) {
        return None;
    }
    let is_old = |object: &&Object| object.member().is_some_and(|member| member.release != spec.release);
    if config.has(Bug::ReplaceUnmarked) {
        let old: Vec<_> = catalog.members(cluster).filter(is_old).collect();
        if !old.is_empty() {
            return Some(delete(old[fresh as usize % old.len()], config));
        }
    }
    // What was decided is carried out, whatever the desired state is now: that member may be gone already, and the copy does not show it yet.
    if let Some(member) = catalog.members(cluster).find(|member| member.uid == status.replacing) {
        return Some(delete(member, config));
    }
    if spec.members < status.size {
        return update(Status { size: status.size - 1, ..status });
    }
    match catalog.members(cluster).find(is_old) {
        Some(old) => update(Status { replacing: old.uid, ..status }),
        None if status.ready != (spec.members, spec.release) => {
            update(Status { ready: (spec.members, spec.release), replacing: 0, ..status })
        }
        None if config.has(Bug::StatusHeartbeat) => update(Status { beats: status.beats + 1, ..status }),
        None => None,
    }
}

/// The first volume or member that is missing.
fn complete(
    catalog: &Catalog,
    owner: &Object,
    size: u32,
    release: u32,
    hosts: &[NodeId],
    fresh: u64,
    config: &Config,
) -> Option<Write> {
    let cluster = owner.key.cluster()?;
    let has = |mut objects: Box<dyn Iterator<Item = &Object> + '_>, slot| {
        objects.any(|object| object.key.slot() == Some(slot))
    };
    (0..size).find_map(|slot| {
        if !has(Box::new(catalog.volumes(cluster)), slot) {
            return Some(Write::Create(Key::Volume(cluster, slot), owner.uid, Body::Volume));
        }
        let name = if config.has(Bug::GeneratedNames) { fresh } else { 0 };
        (!has(Box::new(catalog.members(cluster)), slot))
            .then(|| create_member(Key::Member(cluster, slot, name), owner.uid, release, catalog, hosts))
    })
}

/// A new member, on the host that has the fewest.
pub fn create_member(key: Key, owner: Uid, release: u32, catalog: &Catalog, hosts: &[NodeId]) -> Write {
    let load = |host: NodeId| {
        catalog.objects.values().filter(|object| object.member().is_some_and(|member| member.host == host)).count()
    };
    let from = catalog.revision as usize % hosts.len();
    let host = (0..hosts.len()).map(|place| hosts[(from + place) % hosts.len()]).min_by_key(|host| load(*host));
    Write::Create(key, owner, Body::Member(Member { host: host.unwrap_or_default(), release, ready: false }))
}

/// A cluster is being deleted: its members go, then its volumes, and then the finalizer that has kept the cluster so far.
fn clean_up(catalog: &Catalog, cluster: u32, object: &Object, config: &Config) -> Option<Write> {
    let (spec, status) = object.cluster()?;
    if let Some(member) = catalog.members(cluster).find(|member| !member.deleting) {
        return Some(delete(member, config));
    }
    let volume = catalog.volumes(cluster).next().filter(|_| !config.has(Bug::EarlyFinalizer));
    match (catalog.members(cluster).next(), volume) {
        (Some(_), _) => None,
        (None, Some(volume)) => Some(delete(volume, config)),
        (None, None) => Some(update(object, spec, Status { held: false, ..status }, config)),
    }
}

/// Deletes this object, and no later one with the same name.
pub fn delete(object: &Object, config: &Config) -> Write {
    let by_name = !config.preconditions || config.has(Bug::DeleteByName);
    Write::Delete(object.key, (!by_name).then_some(object.uid))
}

/// Writes a cluster anew, if it has not changed since.
pub fn update(object: &Object, spec: Spec, status: Status, config: &Config) -> Write {
    let blindly = !config.preconditions || config.has(Bug::BlindUpdate);
    Write::Update(object.key, (!blindly).then_some(object.version), Body::Cluster(spec, status))
}
