//! The folders that belong to a machine: what its program calls them, and where they really are.

use super::clock::{EPOCH, SECOND};
use crate::Folder;
use crate::folder::{HOME, RUN, SHARED_MEMORY, STORED, TEMPORARY, USER, VAR_TEMPORARY};
use crate::launch::USER_HOME;
use nix::unistd::{User, geteuid};
use rustix::fs::{AtFlags, CWD, Timespec, Timestamps, utimensat};
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The name of each folder for the program, and within the real folder of the machine.
const FOLDERS: [(&str, &str); 7] = [
    ("/var/lib/faultlab", HOME),
    ("/dev/shm", SHARED_MEMORY),
    ("/run", RUN),
    ("/var/run", RUN),
    ("/tmp", TEMPORARY),
    ("/var/tmp", VAR_TEMPORARY),
    (USER_HOME, USER),
];

pub(super) struct Places {
    root: PathBuf,
    has_disk: bool,
    /// The real home folder of the program's user, which may have its libraries.
    pub(super) real_home: Option<PathBuf>,
}

impl Places {
    pub(super) fn new(folder: &Folder, has_disk: bool) -> Self {
        let user = User::from_uid(folder.owner.map_or_else(geteuid, |(user, _)| user.into())).ok().flatten();
        // The shell's variable is only for a user without an entry, as in some containers.
        Self { root: folder.root().into(), has_disk, real_home: user.map(|it| it.dir).or_else(std::env::home_dir) }
    }

    /// Where a path of the program really leads, if that is not where the kernel would look.
    pub(super) fn real(&self, path: &Path) -> Option<PathBuf> {
        let (name, folder, rest) =
            FOLDERS.iter().find_map(|(name, folder)| Some((name, *folder, path.strip_prefix(name).ok()?)))?;
        let first = Path::new(rest.components().next().map_or("".as_ref(), |part| part.as_os_str()));
        let mut inside = self.root.join(folder);
        match folder {
            TEMPORARY | VAR_TEMPORARY if !inside.join(first).exists() && is_installed(name, first) => return None,
            // What the machine lacks is read from the real home.
            USER => {
                let lacking = rest.ancestors().take_while(|part| !inside.join(part).exists()).last();
                let real = self.real_home.clone().filter(|real| lacking.is_some_and(|part| real.join(part).exists()));
                inside = real.unwrap_or(inside);
            }
            SHARED_MEMORY if first != Path::new("") && Path::new("/dev/shm").join(first).is_dir() => return None,
            RUN if is_mounted(rest) => return None,
            // Packages make a folder for their sockets, as PostgreSQL does.
            RUN if Path::new("/run").join(first).is_dir() && fs::create_dir(inside.join(first)).is_ok() => {
                let _ = fs::set_permissions(inside.join(first), Permissions::from_mode(0o777));
            }
            _ => {}
        }
        // A slash at the end demands a folder.
        let slash = path.as_os_str().as_encoded_bytes().ends_with(b"/").then_some("");
        Some(rest.iter().chain(slash.map(AsRef::as_ref)).fold(inside, |path, part| path.join(part)))
    }

    /// The other way round.
    pub(super) fn shown(&self, real: &Path) -> Option<PathBuf> {
        let within = real.strip_prefix(&self.root).ok()?;
        let (name, rest) = FOLDERS.iter().find_map(|(name, folder)| Some((name, within.strip_prefix(folder).ok()?)))?;
        Some(rest.iter().fold(PathBuf::from(name), |path, part| path.join(part)))
    }

    /// Dates the files that have a real time of change, because the host made or restored them, at the beginning of the run.
    pub(super) fn backdate(&self) {
        let Ok(created) = self.root.metadata().and_then(|root| root.modified()) else { return };
        let mut open: Vec<PathBuf> = STORED.iter().chain(&[RUN, SHARED_MEMORY]).map(|it| self.root.join(it)).collect();
        while let Some(path) = open.pop() {
            let Ok(file) = path.symlink_metadata() else { continue };
            if file.is_dir() {
                open.extend(fs::read_dir(&path).into_iter().flatten().flatten().map(|entry| entry.path()));
            }
            // The root is a little younger than the first folders in it.
            if file.modified().is_ok_and(|time| time + Duration::from_secs(60) >= created) {
                set_times(&path, EPOCH);
            }
        }
    }

    /// The name of a real path in traces, if it lies on the simulated disk.
    pub(super) fn stored_name(&self, real: &Path) -> Option<String> {
        let within = real.strip_prefix(&self.root).ok().filter(|_| self.has_disk)?;
        let name = match within.strip_prefix(HOME) {
            Ok(rest) if rest.as_os_str().is_empty() => ".".into(),
            Ok(rest) => rest.into(),
            Err(_) => self.shown(real).filter(|_| STORED.iter().any(|folder| within.starts_with(folder)))?,
        };
        Some(name.display().to_string())
    }
}

/// Gives a file these nanoseconds since 1970 as its time of change. Web servers send that time to their clients.
pub(super) fn set_times(path: &Path, time: u64) {
    let time = Timespec { tv_sec: (time / SECOND) as i64, tv_nsec: (time % SECOND) as i64 };
    // A descriptor in `/proc` is a link to the file that is meant.
    let flags = if path.starts_with("/proc") { AtFlags::empty() } else { AtFlags::SYMLINK_NOFOLLOW };
    let _ = utimensat(CWD, path, &Timestamps { last_access: time, last_modification: time }, flags);
}

/// Whether a name in a real temporary folder may be a program or its files. The sockets and lock files of real servers are not.
fn is_installed(folder: &str, name: &Path) -> bool {
    let is_hidden = name.as_os_str().as_encoded_bytes().starts_with(b".");
    Path::new(folder).join(name).metadata().is_ok_and(|file| file.is_dir() || file.is_file() && !is_hidden)
}

/// The same for a path within `/run`, where NixOS links to its programs and desktops mount their disks.
fn is_mounted(path: &Path) -> bool {
    let [first, second] = [1, 2].map(|depth| Path::new("/run").join(path.iter().take(depth).collect::<PathBuf>()));
    first.is_symlink() || first != second && second.is_dir()
}
