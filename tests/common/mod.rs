//! What several tests need.

pub(crate) mod walk;

use std::path::Path;

/// Every scenario that Faultlab ships: its path below `scenarios/`, with slashes, and its text.
pub(crate) fn scenarios() -> Vec<(String, String)> {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("scenarios");
    let read = |path: std::path::PathBuf| {
        let name = path.strip_prefix(&root).unwrap().display().to_string().replace('\\', "/");
        (name, std::fs::read_to_string(&path).unwrap())
    };
    walk::files(&root, "toml").into_iter().map(read).collect()
}
