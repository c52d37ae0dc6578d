//! A hidden folder for intermediate results, which goes with its process.

use super::lock;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// How the names of such folders begin and end; the number of the process stands between.
const NAME: (&str, &str) = (".scratch.", ".tmp");

/// A file in the folder that is locked while the process lives.
const LOCK: &str = "lock";

pub(crate) struct Scratch {
    path: PathBuf,
    _lock: File,
}

impl Scratch {
    /// Makes a folder below `parent`.
    pub(crate) fn new(parent: &Path) -> io::Result<Self> {
        let path = parent.join(format!("{}{}{}", NAME.0, std::process::id(), NAME.1));
        fs::create_dir_all(&path)?;
        let file = File::create(path.join(LOCK))?;
        let _ = lock::take(&file);
        Ok(Self { path, _lock: file })
    }

    pub(crate) fn path(&self) -> &Path {
        &self.path
    }

    /// Removes the folders of processes that were killed.
    pub(crate) fn remove_leftovers(parent: &Path) {
        for entry in fs::read_dir(parent).into_iter().flatten().flatten() {
            let name = entry.file_name();
            let name = name.to_string_lossy();
            let ours = name.starts_with(NAME.0) && name.ends_with(NAME.1);
            let free = || File::open(entry.path().join(LOCK)).is_ok_and(|file| matches!(lock::take(&file), Ok(true)));
            if ours && free() {
                let _ = fs::remove_dir_all(entry.path());
            }
        }
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.path);
    }
}
