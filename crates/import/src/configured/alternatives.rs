//! Files of which only one is in use, such as `nginx.conf` and `nginx.dev.conf`, or `prod/orders.yml` and `staging/orders.yml`.
//! A Dockerfile or a command chooses among them, so the choice here is a guess.

use super::File;
use crate::Kind;
use crate::names::without_environment;
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

impl File {
    /// Whether no other file of its kind can be part of the same proxy.
    fn is_whole(&self) -> bool {
        self.is_main() && (self.kind != Kind::Haproxy || self.text.lines().any(|line| line.trim() == "global"))
    }
}

/// Keeps one of the files that differ only in their environment, and all that containers mount. Returns a note on the others.
pub(super) fn choose_environment(files: &mut Vec<File>) -> Option<String> {
    let mut alike: OrderedMap<Vec<&str>, Vec<(Option<usize>, &File)>> = OrderedMap::new();
    // go-zero's reader knows its services by their names.
    for file in files.iter().filter(|file| file.kind != Kind::GoZero) {
        // In the name of a file of Spring it is a profile, and that has its own rules.
        let (path, rank) = without_environment(&file.name, file.is_of_proxy());
        alike.entry(path).or_default().push((rank, file));
    }
    let mut unused = OrderedMap::new();
    for all in alike.values() {
        let Some((rank, chosen)) = all.iter().min_by_key(|(rank, file)| (file.runner.is_none(), *rank)) else {
            continue;
        };
        let others = all.iter().filter(|(other, file)| file.runner.is_none() && other != rank);
        unused.extend(others.map(|(_, file)| (file.name.clone(), chosen.name.clone())));
    }
    files.retain(|file| file.runner.is_some() || !unused.contains_key(&file.name));
    note(unused)
}

/// Keeps one of the whole configurations that a container is only guessed to run. Returns a note on the others.
pub(super) fn choose_main(files: &mut Vec<&File>) -> Option<String> {
    let whole = Vec::from_iter(files.iter().copied().filter(|file| file.runner.is_none() && file.is_whole()));
    let chosen = whole.iter().min_by_key(|file| !file.has_usual_name())?;
    let unused: OrderedSet<&String> =
        whole.iter().map(|file| &file.name).filter(|name| **name != chosen.name).collect();
    files.retain(|file| !unused.contains(&file.name));
    note(unused.into_iter().map(|name| (name.clone(), chosen.name.clone())))
}

fn note(unused: impl IntoIterator<Item = (String, String)>) -> Option<String> {
    let pairs = unused.into_iter().map(|(name, chosen)| format!("{name} beside {chosen}"));
    let note = listing("Not read, because they seem to be alternatives", pairs)?;
    Some(note + " If one of them is in use, name only that.")
}
