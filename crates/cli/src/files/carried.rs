//! Scenarios that the program carries, so that `faultlab run raft/leader_isolated` works in an empty folder.
//!
//! A file on disk comes first, below `scenarios/` too. So who changes a scenario in a clone runs the changed one.
//!
//! The scenarios below `process/` start real servers, and need files such as drivers, which are carried beside them. They run only
//! as copies, so that the user can read what will run with their permissions.

use crate::Context;
use std::path::{Path, PathBuf};

/// The folder of scenarios in a clone, which may be left out of their names.
const FOLDER: &str = "scenarios";

/// The folder of the scenarios that start programs.
pub(crate) const PROGRAMS: &str = "process";

/// The names of what the program carries, as commands take them.
pub(super) fn names(cx: &Context) -> impl Iterator<Item = &str> {
    cx.scenarios().iter().filter_map(|(name, _)| name.strip_suffix(".toml"))
}

/// Where the file or folder is that a path means: `raft/leader_isolated` may be `scenarios/raft/leader_isolated.toml`.
pub(crate) fn on_disk(path: &Path) -> PathBuf {
    let ended = || {
        let mut name = path.as_os_str().to_owned();
        name.push(".toml");
        PathBuf::from(name)
    };
    let below = |path: &Path| Path::new(FOLDER).join(path);
    if path.exists() || path.is_absolute() || path.file_name().is_none() {
        return path.to_path_buf();
    }
    [ended(), below(path), below(&ended())].into_iter().find(|place| place.exists()).unwrap_or(path.to_path_buf())
}

/// The file on disk that a user means who types this path. There is none for a built-in name without its `.toml`: a local file may
/// take its place, but the user need not know that.
pub(crate) fn named_file(cx: &Context, path: &Path) -> Option<PathBuf> {
    let is_spelt_out = path.is_file() && path.extension().is_some();
    (is_spelt_out || text(cx, path).is_none()).then(|| on_disk(path))
}

/// What a path is called here, always with `/`.
fn name(path: &Path) -> Option<String> {
    let path = path.strip_prefix(FOLDER).unwrap_or(path);
    let parts: Option<Vec<&str>> = path.components().map(|part| part.as_os_str().to_str()).collect();
    Some(parts?.join("/"))
}

/// The text of a scenario that is not on disk.
pub(crate) fn text(cx: &Context, path: &Path) -> Option<&'static str> {
    let name = name(path)?;
    let wanted = name.strip_suffix(".toml").unwrap_or(&name);
    cx.scenarios().iter().find(|(known, _)| known.strip_suffix(".toml") == Some(wanted)).map(|(_, text)| *text)
}

/// The scenarios of a folder that is not on disk; none if the program carries none of it.
pub(crate) fn below(cx: &Context, folder: &Path) -> Vec<PathBuf> {
    let Some(name) = name(folder).filter(|_| !folder.exists()) else { return Vec::new() };
    // Whoever runs all scenarios means those that need nothing but this program.
    let inside = |known: &&str| match name.as_str() {
        "" => !Path::new(known).starts_with(PROGRAMS),
        folder => known.strip_prefix(folder).is_some_and(|rest| rest.starts_with('/')),
    };
    names(cx).filter(inside).map(PathBuf::from).collect()
}

/// Whether a path means a carried scenario that starts programs, and no file on disk.
pub(crate) fn starts_programs(cx: &Context, path: &Path) -> bool {
    let is_in_folder = name(path).is_some_and(|name| Path::new(&name).starts_with(PROGRAMS));
    is_in_folder && text(cx, path).is_some() && !on_disk(path).exists()
}

/// The names and texts of the files that such a scenario needs: those that it names, and the Python modules that these import.
pub(crate) fn needed_by<'c>(cx: &'c Context, scenario: &str) -> Vec<(&'c str, &'c str)> {
    let beside =
        cx.scenarios().iter().filter_map(|(name, text)| Some((name.strip_prefix(PROGRAMS)?.strip_prefix('/')?, *text)));
    let mut others: Vec<_> = beside.filter(|(name, _)| !name.ends_with(".toml")).collect();
    let words: Vec<&str> = scenario.split([' ', '\n', '"', '\'']).collect();
    let mut needed: Vec<_> = others.extract_if(.., |(name, _)| words.contains(name)).collect();
    let mut next = 0;
    while let Some(&(_, program)) = needed.get(next) {
        needed.extend(others.extract_if(.., |(name, _)| imports(program, name)));
        next += 1;
    }
    needed
}

fn imports(program: &str, file: &str) -> bool {
    let imported = |line: &str| {
        let rest = line.strip_prefix("from ").or_else(|| line.strip_prefix("import "))?;
        Some(format!("{}.py", rest.split(' ').next()?))
    };
    program.lines().filter_map(imported).any(|module| module == file)
}
