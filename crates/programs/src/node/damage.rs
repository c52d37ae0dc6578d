//! The fault `corrupt_file`.

use faultlab_core::engine::random::{Domain, Stream};
use faultlab_ptrace::Folder;
use std::fs::{self, OpenOptions};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::path::{Path, PathBuf};
use wildmatch::WildMatch;

/// How the note begins if nothing was damaged.
pub(super) const NO_FILE: &str = "has no file to damage";

/// Whether a path, or its last part, matches a glob.
pub(super) fn matches(glob: &str, path: &str) -> bool {
    let glob = WildMatch::new(glob.trim_start_matches("./"));
    glob.matches(path) || path.rsplit('/').next().is_some_and(|name| glob.matches(name))
}

/// Damages one of the files that match, and says how.
pub(super) fn damage(folder: Option<&Folder>, glob: &str, truncates: bool, random: u64) -> String {
    let root = folder.map(Folder::path);
    let mut files = Vec::new();
    root.into_iter().for_each(|root| list(root, Path::new(""), &mut files));
    files.retain(|(name, _)| matches(glob, &name.to_string_lossy()));
    files.sort();
    let Some(root) = root.filter(|_| !files.is_empty()) else {
        return format!("{NO_FILE}: none matches `{glob}` and has any bytes");
    };
    let mut rng = Stream::new(random, Domain::Fault, 0);
    let (name, size) = &files[rng.below(files.len() as u64) as usize];
    let offset = rng.below(*size);
    let bit = rng.below(8);
    let change = || -> io::Result<String> {
        let mut file = OpenOptions::new().read(true).write(true).open(root.join(name))?;
        if truncates {
            file.set_len(offset)?;
            return Ok(format!("has {} cut from {size} to {offset} bytes", name.display()));
        }
        let mut byte = [0];
        file.seek(SeekFrom::Start(offset))?;
        file.read_exact(&mut byte)?;
        file.seek(SeekFrom::Start(offset))?;
        file.write_all(&[byte[0] ^ 1 << bit])?;
        Ok(format!("has bit {bit} of byte {offset} flipped in {}", name.display()))
    };
    change().unwrap_or_else(|error| format!("{NO_FILE}: {} cannot be written ({})", name.display(), error.kind()))
}

/// Collects the files that are not empty, with their sizes. It follows no link, which could lead out of the machine.
fn list(root: &Path, within: &Path, files: &mut Vec<(PathBuf, u64)>) {
    for entry in fs::read_dir(root.join(within)).into_iter().flatten().flatten() {
        let name = within.join(entry.file_name());
        match entry.metadata() {
            Ok(metadata) if metadata.is_dir() => list(root, &name, files),
            Ok(metadata) if metadata.is_file() && metadata.len() > 0 => files.push((name, metadata.len())),
            _ => {}
        }
    }
}
