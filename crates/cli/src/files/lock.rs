//! Locks on files, which the system releases when their process ends, however it ends.

use std::fs::File;
use std::io;

/// Locks a file for as long as it is open; `false` if another process has it. An error means that the file system has no locks.
#[cfg(unix)]
pub(crate) fn take(file: &File) -> io::Result<bool> {
    use rustix::fs::{FlockOperation, flock};
    match flock(file, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => Ok(true),
        Err(rustix::io::Errno::WOULDBLOCK) => Ok(false),
        Err(error) => Err(error.into()),
    }
}

/// Waits until a folder is free, and locks it for as long as the result exists. Another program may hold the lock for its own reasons,
/// so the command waits for a few seconds at most.
#[cfg(unix)]
pub(super) fn wait(folder: &std::path::Path) -> Option<File> {
    let folder = if folder.as_os_str().is_empty() { std::path::Path::new(".") } else { folder };
    let file = File::open(folder).ok()?;
    for _ in 0..100 {
        match take(&file) {
            Ok(false) => std::thread::sleep(std::time::Duration::from_millis(50)),
            _ => break,
        }
    }
    Some(file)
}

#[cfg(not(unix))]
pub(crate) fn take(_: &File) -> io::Result<bool> {
    Err(io::ErrorKind::Unsupported.into())
}

#[cfg(not(unix))]
pub(super) fn wait(_: &std::path::Path) -> Option<File> {
    None
}
