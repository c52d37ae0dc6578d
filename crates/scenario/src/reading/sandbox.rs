//! The folder to which a process is confined that runs scenarios from a source which it does not trust.
//!
//! A process that sets none reads any file.

use std::path::{Path, PathBuf};
use std::sync::OnceLock;

static FOLDER: OnceLock<PathBuf> = OnceLock::new();

/// From now on, only files below this folder are read. Its path must be canonical.
pub fn confine(folder: PathBuf) {
    FOLDER.get_or_init(|| folder);
}

/// Why a path may not be read, and what to do; `None` if it may.
pub fn refusal(path: &Path) -> Option<(&'static str, &'static str)> {
    let folder = FOLDER.get()?;
    // A missing file is judged by the nearest folder that exists. So the answer does not tell what exists outside.
    let path = Path::new(".").join(path);
    let real = path.ancestors().find_map(|part| part.canonicalize().ok());
    match real.filter(|real| real.starts_with(folder)) {
        None => Some(("it is outside the server's folder", "name a file in that folder, or pass its text")),
        // A pipe or a device might never end.
        Some(real) if !real.is_file() && !real.is_dir() => Some(("it is no regular file", "name a regular file")),
        Some(_) => None,
    }
}
