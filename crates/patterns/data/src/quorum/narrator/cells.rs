//! The row of one key.

use crate::keyspace::Key;
use crate::keyspace::narrator::listed;
use crate::quorum::Config;
use crate::quorum::message::Msg;
use crate::quorum::object::Object;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink};

/// A cell for each replica, and one for each server that keeps a value as a hint.
pub(super) fn of_key(
    config: &Config,
    world: &World<Msg>,
    key: Key,
    replicas: &[(NodeId, Option<&Object>)],
) -> Vec<Cell> {
    // A replica is behind if merging the others into it would change its values.
    let stored = replicas.iter().filter_map(|(_, object)| *object);
    let merged = words(Some(&stored.fold(Object::default(), |all, object| all.merged(object, config))));
    let mut cells = Vec::new();
    for &(replica, object) in replicas {
        let values = words(object);
        let ink = if values == merged { Ink::Plain } else { Ink::Pending };
        cells.push(match (values, object) {
            (Some(values), _) => Cell::new(text!("{replica}: {values}"), ink),
            (None, Some(_)) => Cell::new(text!("{replica}: tombstone"), ink),
            (None, None) => Cell::new(text!("{replica}: nothing"), ink),
        });
    }
    for server in config.servers() {
        let hints = &world.node(server).disk().hints;
        let hint = replicas.iter().find_map(|(home, _)| words(hints.get(&(*home, key))));
        cells.extend(hint.map(|values| Cell::new(text!("hint on {server}: {values}"), Ink::Quiet)));
    }
    cells
}

/// The values of an object; `None` if it has only tombstones, or is missing.
pub(super) fn words(object: Option<&Object>) -> Option<Text> {
    listed(object?.versions.iter().map(|version| version.value))
}
