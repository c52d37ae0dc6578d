//! Manifests for several environments, as in `prod/` and `staging/`. They are applied to different clusters, so an autoscaler or a
//! rule of one must not reach the workloads of another.

use super::Object;
use crate::names::{PRODUCTION, folder_of, without_environment};
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// Where two environments have the same object or the same file, takes out all of that which is further from production.
/// Returns a note if there is one.
pub(super) fn keep_one(objects: &mut Vec<Object>) -> Option<String> {
    let files: OrderedSet<String> = objects.iter().map(|object| object.file.clone()).collect();
    // A folder around all files says nothing, even if it is `/home/dev`.
    let mut around = folder_of(files.first()?);
    while !files.iter().all(|file| file.starts_with(around)) {
        around = folder_of(&around[..around.len() - 1]);
    }
    let paths: OrderedMap<&String, _> =
        files.iter().map(|file| (file, without_environment(&file[around.len()..], true))).collect();
    let mut ranks: OrderedMap<(&str, Vec<&str>), OrderedSet<usize>> = OrderedMap::new();
    for object in &*objects {
        let (path, rank) = &paths[&object.file];
        for key in [path.clone(), vec![&object.kind, &object.name]] {
            ranks.entry((&object.namespace, key)).or_default().extend(*rank);
        }
        // A file without an environment may be for all. It is that for production if `orders-dev.yaml` repeats its object.
        let key = [&path[..], &[&object.kind, &object.name]].concat();
        ranks.entry((&object.namespace, key)).or_default().insert(rank.unwrap_or(PRODUCTION));
    }
    let others = ranks
        .iter()
        .flat_map(|((namespace, _), ranks)| ranks.iter().skip(1).map(|rank| ((*namespace).to_owned(), *rank)));
    let others: OrderedSet<(String, usize)> = others.collect();
    let is_other =
        |it: &mut Object| paths[&it.file].1.is_some_and(|rank| others.contains(&(it.namespace.clone(), rank)));
    let unused = objects.extract_if(.., is_other).inspect(|object| object.node.dismiss()).map(|object| object.file);
    let note = listing("Not read, because they seem to be for a second environment", OrderedSet::from_iter(unused))?;
    Some(note + " To have that, name only its files.")
}
