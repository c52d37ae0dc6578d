//! Which files configure the same proxy.

use super::File;
use crate::Kind;
use crate::declared::Inventory;
use crate::names::file_name;
use faultlab_core::engine::ordered::OrderedMap;

/// What the files of one proxy have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Home<'f> {
    /// The container that runs them.
    pub(super) runner: Option<usize>,
    /// Without one, the container that is built from their folder. It may or may not run them.
    pub(super) builder: Option<usize>,
    /// Without either, the folder of their main file, if that is one of nginx.
    folder: &'f str,
}

pub(super) fn by_proxy<'f>(files: &'f [File], inventory: &Inventory) -> OrderedMap<Home<'f>, Vec<&'f File>> {
    let own_home = |file: &'f File| {
        let runner = file.runner.or_else(|| inventory.runner_of_file(&file.name));
        let builder = inventory.runner_built_from(&file.name).filter(|_| runner.is_none());
        let has_own_folder = runner.or(builder).is_none() && file.kind == Kind::Nginx && file.is_main();
        Home { runner, builder, folder: if has_own_folder { folder(file) } else { "" } }
    };
    let homes = Vec::from_iter(files.iter().filter(|file| file.is_of_proxy()).map(|file| (file, own_home(file))));
    let includers =
        Vec::from_iter(homes.iter().filter(|(file, _)| file.kind == Kind::Nginx && file.text.contains("include")));
    let first_main =
        homes.iter().find(|(file, home)| file.kind == Kind::Nginx && file.is_main() && home.runner.is_none());
    let mut groups: OrderedMap<Home, Vec<&File>> = OrderedMap::new();
    for &(file, mut home) in &homes {
        if file.kind == Kind::Nginx && !file.is_main() && home.runner.is_none() {
            let outer = includers.iter().copied().filter(|(outer, _)| includes(outer, file));
            let outer =
                outer.max_by_key(|(outer, home)| (home.runner.is_some() || outer.is_main(), folder(outer).len()));
            home = outer.or(first_main.filter(|_| home.builder.is_none())).map_or(home, |(_, home)| *home);
        }
        groups.entry(home).or_default().push(file);
    }
    groups
}

/// With its last separator.
fn folder(file: &File) -> &str {
    let path = file.name.trim_start_matches("./");
    &path[..path.len() - file_name(path).len()]
}

/// Whether a fragment lies in or below the folder of another file, whose `include` names the fragment or its folder.
fn includes(outer: &File, fragment: &File) -> bool {
    let Some(way) = folder(fragment).strip_prefix(folder(outer)) else { return false };
    let inner = file_name(way.trim_end_matches(['/', '\\']));
    let mut patterns = outer.text.split("include ").skip(1).filter_map(|rest| rest.split(';').next());
    patterns.any(|pattern| {
        file_name(pattern) == file_name(&fragment.name)
            || pattern.rsplit('/').nth(1) == Some(inner) && !inner.is_empty()
    })
}
