//! The folders in which programs work. They go when the host ends, even if the host is killed.
//!
//! A small process, the janitor, makes one temporary folder for all of them. It then reads a pipe from the host, and removes that
//! folder when the system closes the pipe.

use crate::Trouble;
use crate::launch::{JANITOR, host, outlast_host};
use crate::traced::Journal;
use owners::{set_mode, set_owner, symlink, user_named};
use std::io::{self, BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{self, Child, Stdio};
use std::sync::{Arc, LazyLock, Mutex, MutexGuard, PoisonError};
use std::time::Duration;
use std::{env, fs, thread};
use tempfile::TempDir;

/// The janitor and its folder.
static PARENT: LazyLock<Option<(Child, PathBuf)>> = LazyLock::new(|| {
    let mut command = host(JANITOR).ok()?;
    // Ctrl-C reaches the whole process group of the host.
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(&mut command, 0);
    let mut janitor = command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null()).spawn().ok()?;
    let name = BufReader::new(janitor.stdout.take()?).lines().next()?.ok()?;
    Some((janitor, env::temp_dir().join(name)))
});

/// Where temporary files belong.
pub(crate) fn parent() -> PathBuf {
    PARENT.as_ref().map_or_else(env::temp_dir, |(_, folder)| folder.clone())
}

/// Fails if no temporary file can be written. This finds a full disk where the error of a program's call cannot be seen.
pub(crate) fn check_room() -> io::Result<()> {
    tempfile::tempfile_in(parent())?.write_all(&[1; 64 << 10])
}

/// The folders within that of a machine. The program works in the first.
pub(crate) const HOME: &str = "home";
pub(crate) const TEMPORARY: &str = "tmp";
pub(crate) const VAR_TEMPORARY: &str = "var-tmp";
/// The home folder of its user.
pub(crate) const USER: &str = "user";
pub(crate) const RUN: &str = "run";
pub(crate) const SHARED_MEMORY: &str = "shm";
/// Has removed files for as long as a power failure may bring them back.
pub(crate) const TRASH: &str = "trash";

/// Those that lie on the disk, and those that a power failure empties.
pub(crate) const STORED: [&str; 4] = [HOME, TEMPORARY, USER, VAR_TEMPORARY];
const IN_MEMORY: [&str; 3] = [RUN, SHARED_MEMORY, TRASH];

/// All programs share these folders in a user's home. A machine has its own, so that its programs can add to them.
const SHARED_IN_USER: [&str; 5] = [".cache", ".config", ".local", ".local/share", ".local/state"];

/// The rules for what a power failure may do to changes that were not synced.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum FileSystem {
    /// Only what POSIX promises.
    Posix,
    /// What ext4 does by default.
    Ext4,
}

/// What a power failure does to the changes that are not durable.
pub struct PowerFailure<'a> {
    /// The rules that it keeps.
    pub file_system: FileSystem,
    /// For a number of such changes, which of them have reached the disk by chance.
    pub survivors: &'a dyn Fn(usize) -> Vec<bool>,
    /// Whether the first one that has not leaves its first half, if it is a write.
    pub tears: bool,
}

impl<'a> PowerFailure<'a> {
    pub fn new(file_system: FileSystem, survivors: &'a dyn Fn(usize) -> Vec<bool>, tears: bool) -> Self {
        Self { file_system, survivors, tears }
    }
}

/// The files of a machine, which outlive its programs. Dropping it deletes them.
#[derive(Debug)]
pub struct Folder {
    home: PathBuf,
    /// The user and the group of its programs, if they are not the host's.
    pub(crate) owner: Option<(u32, u32)>,
    pub(crate) journal: Arc<Mutex<Journal>>,
}

impl Folder {
    /// Makes an empty one among the system's temporary files.
    pub fn new() -> Result<Self, Trouble> {
        let temporary = TempDir::with_prefix_in("node-", parent())?.keep();
        // The tracer compares it with paths that the kernel has resolved.
        let root = if cfg!(unix) { temporary.canonicalize()? } else { temporary };
        set_mode(&root, 0o755)?;
        STORED.iter().chain(&IN_MEMORY).try_for_each(|name| make_folder(&root.join(name)))?;
        SHARED_IN_USER.iter().try_for_each(|name| make_folder(&root.join(USER).join(name)))?;
        set_mode(&root.join(HOME), 0o755)?;
        let journal = Arc::new(Mutex::new(Journal::new(&root)));
        Ok(Self { home: root.join(HOME), owner: None, journal })
    }

    /// The same for programs that run as this user in simulated time. Only root can change the user, so for others it has no effect.
    pub fn of_user(name: &str) -> Result<Self, Trouble> {
        let mut folder = Self::new()?;
        folder.owner = user_named(name)?;
        folder.own(&folder.home)?;
        Ok(folder)
    }

    /// Where its programs work.
    pub fn path(&self) -> &Path {
        &self.home
    }

    pub(crate) fn root(&self) -> &Path {
        self.home.parent().expect("it lies in the folder of the machine")
    }

    /// Adds a file before any program has started. It is durable.
    pub fn add(&self, name: &str, text: &str) -> Result<(), Trouble> {
        let path = self.home.join(name);
        fs::write(&path, text)?;
        set_mode(&path, 0o644)?;
        Ok(self.own(&path)?)
    }

    /// A new machine with the same files, all of them durable.
    pub fn copy(&self) -> Result<Self, Trouble> {
        let mut copy = Self::new()?;
        copy.owner = self.owner;
        let mut open: Vec<PathBuf> = STORED.map(PathBuf::from).into();
        let mut folders = Vec::new();
        while let Some(name) = open.pop() {
            let (from, to) = (self.root().join(&name), copy.root().join(&name));
            let metadata = from.symlink_metadata()?;
            if metadata.is_dir() {
                fs::create_dir_all(&to)?;
                open.extend(fs::read_dir(&from)?.flatten().map(|entry| name.join(entry.file_name())));
                folders.push((to.clone(), metadata.permissions()));
            } else if metadata.is_file() {
                fs::copy(&from, &to)?;
            } else if let Ok(target) = from.read_link() {
                let target = target.strip_prefix(self.root()).map_or(target.clone(), |rest| copy.root().join(rest));
                symlink(&target, &to)?;
            } else {
                continue;
            }
            copy.own(&to)?;
        }
        // A folder may be read-only.
        folders.into_iter().rev().try_for_each(|(path, permissions)| fs::set_permissions(path, permissions))?;
        Ok(copy)
    }

    /// Lets the time pass until the steady clock shows `now`. The kernel writes old changes back, also while no program runs.
    pub fn advance_to(&self, now: u64) -> Result<(), Trouble> {
        Ok(lock(&self.journal).advance_to(now)?)
    }

    /// Takes back the [changes](crate::DiskRequest::Change) that do not survive a power failure, and returns their texts. Its program
    /// must have ended.
    pub fn lose_power(&self, failure: &PowerFailure) -> Result<Vec<String>, Trouble> {
        let lost = lock(&self.journal).lose_power(failure)?;
        for path in IN_MEMORY.map(|name| self.root().join(name)) {
            remove(&path)?;
            make_folder(&path)?;
        }
        Ok(lost)
    }

    fn own(&self, path: &Path) -> io::Result<()> {
        self.owner.map_or(Ok(()), |owner| set_owner(path, owner))
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        let _ = remove(self.root());
    }
}

/// Removes a folder with all that it has, also if a program has made parts of it read-only.
fn remove(folder: &Path) -> io::Result<()> {
    fs::remove_dir_all(folder).or_else(|_| {
        set_mode(folder, 0o700)?;
        // A link is not a folder here, so nothing outside is changed.
        let mut inner = fs::read_dir(folder)?.flatten().filter(|entry| entry.file_type().is_ok_and(|it| it.is_dir()));
        inner.try_for_each(|entry| remove(&entry.path()))?;
        fs::remove_dir_all(folder)
    })
}

/// Makes a folder in which every user may write.
fn make_folder(path: &Path) -> io::Result<()> {
    fs::create_dir(path)?;
    set_mode(path, 0o1777)
}

#[cfg(unix)]
mod owners {
    use super::*;
    use nix::unistd::{User, geteuid};
    use std::os::unix::fs::{PermissionsExt, lchown};

    pub(super) use std::os::unix::fs::symlink;

    pub(super) fn set_mode(path: &Path, mode: u32) -> io::Result<()> {
        fs::set_permissions(path, fs::Permissions::from_mode(mode))
    }

    pub(super) fn set_owner(path: &Path, (user, group): (u32, u32)) -> io::Result<()> {
        lchown(path, Some(user), Some(group))
    }

    pub(super) fn user_named(name: &str) -> Result<Option<(u32, u32)>, Trouble> {
        if !geteuid().is_root() {
            return Ok(None);
        }
        let user = User::from_name(name).ok().flatten().ok_or_else(|| Trouble::NoUser(name.into()))?;
        Ok(Some((user.uid.as_raw(), user.gid.as_raw())))
    }
}

/// Other systems have no simulated time, and so no machines with users.
#[cfg(not(unix))]
mod owners {
    use super::*;

    pub(super) fn symlink(_target: &Path, _link: &Path) -> io::Result<()> {
        Ok(())
    }

    pub(super) fn set_mode(_: &Path, _mode: u32) -> io::Result<()> {
        Ok(())
    }

    pub(super) fn set_owner(_: &Path, _owner: (u32, u32)) -> io::Result<()> {
        Ok(())
    }

    pub(super) fn user_named(_: &str) -> Result<Option<(u32, u32)>, Trouble> {
        Ok(None)
    }
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The janitor's `main`.
pub(crate) fn clean_up() -> ! {
    outlast_host();
    if let Ok(folder) = TempDir::with_prefix("faultlab-") {
        // Programs may run as other users. These can pass through it, but not see the names in it.
        let _ = set_mode(folder.path(), 0o711);
        println!("{}", folder.path().file_name().unwrap_or_default().display());
        let _ = io::read_to_string(io::stdin());
        // A program that is being killed may still write.
        if remove(folder.path()).is_err() {
            thread::sleep(Duration::from_secs(1));
            let _ = remove(folder.path());
        }
    }
    process::exit(0)
}
