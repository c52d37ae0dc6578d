//! The life of an object: when it may be made, changed and removed.

use super::super::catalog::{Catalog, Event};
use super::super::object::{Body, Key, Object};
use super::super::{Config, Trigger};
use faultlab_check::{Findings, Property};
use faultlab_core::text;

pub(super) const JUSTIFIED: Property = Property::always(
    "changes-have-a-reason",
    "Objects are made only for a slot of a cluster, and go only if the desired state calls for it",
    "An operator that replaces good members reaches the desired state too, and disrupts the service on its way.",
);

/// Judges a change that the store makes to this catalog.
pub(super) fn judge(event: &Event, store: &Catalog, config: &Config, findings: &mut Findings) {
    if let Some(flaw) = flaw(event, store, config) {
        findings.violated(&JUSTIFIED, text!("the store made {event:?}, and {flaw}"));
    }
}

fn flaw(event: &Event, store: &Catalog, config: &Config) -> Option<&'static str> {
    let object = &event.object;
    let Some(before) = store.get(object.key) else {
        if object.uid != event.revision {
            return Some("the object has no number of its own");
        }
        let (slot, owner) = (object.key.slot()?, store.get(Key::Cluster(object.key.cluster()?)));
        let owner = owner.filter(|owner| owner.uid == object.owner && !owner.deleting).and_then(Object::cluster);
        return owner.is_none_or(|(_, status)| slot >= status.size).then_some("no cluster needs the object");
    };
    match (before.body, object.body) {
        (Body::Lease(_), Body::Lease(new)) => (new.holder != event.by.node).then_some("the lease has a wrong holder"),
        (Body::Member(_), _) => (event.gone && !before.deleting).then_some("the member was not deleted before"),
        (Body::Cluster(desired, old), Body::Cluster(spec, new))
            if config.trigger == Trigger::Level && config.preconditions && desired == spec =>
        {
            let mut members = store.members(object.key.cluster()?);
            let is_new = |member: &Object| {
                member.uid == new.replacing && member.member().is_some_and(|member| member.release == spec.release)
            };
            if new.size < old.size.min(spec.members) {
                return Some("the cluster needs that slot");
            }
            (new.replacing != old.replacing && members.any(is_new)).then_some("that member has the right release")
        }
        _ => None,
    }
}
