//! The usual first attempt: an operator that reacts to events.
//!
//! For each change it does what this change calls for: two members more, two members to create. That is right as long as each event arrives
//! once, in order, while the operator leads, and each write succeeds. What is missed once stays wrong for ever.

use super::Config;
use super::catalog::Catalog;
use super::informer::Changed;
use super::message::Write;
use super::object::{Body, Key, Object, Status};
use super::reconcile::{create_member, delete, update};
use faultlab_core::engine::NodeId;

/// What a change calls for.
pub fn react((before, after): &Changed, catalog: &Catalog, hosts: &[NodeId], config: &Config) -> Vec<Write> {
    let Some(key) = after.or(*before).map(|object| object.key) else { return Vec::new() };
    let Some(owner) = key.cluster().and_then(|cluster| catalog.get(Key::Cluster(cluster))) else { return Vec::new() };
    match key {
        Key::Cluster(_) => cluster_changed(before.as_ref(), owner, catalog, hosts, config),
        Key::Member(..) => member_changed(before.as_ref(), after.as_ref(), owner, catalog, hosts, config),
        // The last volume is gone, and the cluster may go.
        Key::Volume(cluster, _) if after.is_none() && owner.deleting && catalog.volumes(cluster).next().is_none() => {
            let release = |(spec, status)| update(owner, spec, Status { held: false, ..status }, config);
            owner.cluster().map(release).into_iter().collect()
        }
        _ => Vec::new(),
    }
}

fn cluster_changed(
    before: Option<&Object>,
    owner: &Object,
    catalog: &Catalog,
    hosts: &[NodeId],
    config: &Config,
) -> Vec<Write> {
    let Some(cluster) = owner.key.cluster() else { return Vec::new() };
    let Some((spec, status)) = owner.cluster() else { return Vec::new() };
    let old = before.and_then(Object::cluster);
    let size = old.map_or(0, |(_, status)| status.size);
    if owner.deleting {
        return catalog
            .members(cluster)
            .filter(|_| before.is_none_or(|old| !old.deleting))
            .map(|m| delete(m, config))
            .collect();
    }
    let mut writes = Vec::new();
    if old.is_none_or(|(old, _)| old.members != spec.members) {
        writes.push(update(owner, spec, Status { size: spec.members, ..status }, config));
    }
    for slot in size..status.size {
        writes.push(Write::Create(Key::Volume(cluster, slot), owner.uid, Body::Volume));
        writes.push(create_member(Key::Member(cluster, slot, 0), owner.uid, spec.release, catalog, hosts));
    }
    let goes = |member: &&Object| (status.size..size).any(|slot| member.key.slot() == Some(slot));
    writes.extend(catalog.members(cluster).filter(goes).map(|member| delete(member, config)));
    if old.is_some_and(|(old, _)| old.release != spec.release) {
        writes.extend(catalog.members(cluster).next().map(|member| delete(member, config)));
    }
    writes
}

fn member_changed(
    before: Option<&Object>,
    after: Option<&Object>,
    owner: &Object,
    catalog: &Catalog,
    hosts: &[NodeId],
    config: &Config,
) -> Vec<Write> {
    let Some(cluster) = owner.key.cluster() else { return Vec::new() };
    let Some((spec, status)) = owner.cluster() else { return Vec::new() };
    let ready = |object: Option<&Object>| object.and_then(Object::member).is_some_and(|member| member.ready);
    match (before, after) {
        // It is gone: its volume goes too, or another member takes its place.
        (Some(gone), None) if owner.deleting || gone.key.slot() >= Some(status.size) => catalog
            .volumes(cluster)
            .filter(|volume| volume.key.slot() == gone.key.slot())
            .map(|v| delete(v, config))
            .collect(),
        (Some(gone), None) => vec![create_member(gone.key, owner.uid, spec.release, catalog, hosts)],
        // It works: the next one that runs an old release is replaced.
        (_, Some(member)) if ready(after) && !ready(before) => {
            let is_next = |other: &&Object| {
                other.key > member.key && other.member().is_some_and(|other| other.release != spec.release)
            };
            catalog.members(cluster).find(is_next).map(|member| delete(member, config)).into_iter().collect()
        }
        _ => Vec::new(),
    }
}
