//! The tracer's own folder for one program: the Unix sockets that stand in for others, and files that describe the machine.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixDatagram;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The path of a socket may have 107 bytes, and its name within the folder needs some of them.
const LONGEST_PATH: usize = 88;

pub(super) struct Private {
    path: String,
    _handle: File,
    bell: UnixDatagram,
    /// What its files say. Some servers read their own status many times a second.
    texts: RefCell<BTreeMap<String, String>>,
    /// Why one of them could not be written.
    pub(super) failure: Cell<Option<io::Error>>,
    folder: TempDir,
}

impl Private {
    pub(super) fn new() -> io::Result<Self> {
        let folder = tempfile::Builder::new().prefix("tracer-").rand_bytes(10).tempdir_in(crate::folder::parent())?;
        let bell = UnixDatagram::unbound()?;
        bell.set_nonblocking(true)?;
        let handle = File::open(folder.path())?;
        // A path through a descriptor is short wherever the folder lies. Only the tracer's own user can follow it.
        let path = folder.path().to_str().filter(|path| path.len() <= LONGEST_PATH).map(String::from);
        let path = path.unwrap_or_else(|| format!("/proc/{}/fd/{}", std::process::id(), handle.as_raw_fd()));
        let private = Self { path, _handle: handle, bell, texts: RefCell::default(), failure: Cell::new(None), folder };
        private.share("")?;
        Ok(private)
    }

    /// Lets the program use something in this folder under any user. Other users cannot find the folder, whose parent is unreadable.
    pub(super) fn share(&self, name: &str) -> io::Result<()> {
        fs::set_permissions(self.path(name), Permissions::from_mode(0o777))
    }

    /// Where the tracer and the program find something in this folder.
    pub(super) fn path(&self, name: &str) -> String {
        format!("{}/{name}", self.path)
    }

    /// The file that takes the place of one of the system's. Without a text it does not exist.
    pub(super) fn file(&self, path: &Path, text: Option<String>) -> PathBuf {
        let Some(text) = text else { return self.path("absent/file").into() };
        let name = path.to_string_lossy().replace('/', "-");
        if self.texts.borrow().get(&name) != Some(&text) {
            // Whoever has the old file open goes on reading that.
            let _ = fs::remove_file(self.path(&name));
            self.failure.set(fs::write(self.path(&name), &text).err());
            let _ = fs::set_permissions(self.path(&name), Permissions::from_mode(0o444));
            self.texts.borrow_mut().insert(name.clone(), text);
        }
        self.path(&name).into()
    }

    /// The folder that takes the place of one which lists processes or threads.
    pub(super) fn folder_of_links(
        &self,
        path: &Path,
        links: impl Iterator<Item = (String, PathBuf)>,
    ) -> io::Result<PathBuf> {
        let name = path.to_string_lossy().replace('/', "-");
        let folder = PathBuf::from(self.path(&name));
        let _ = fs::remove_dir_all(&folder);
        fs::create_dir(&folder)?;
        for (id, target) in links {
            std::os::unix::fs::symlink(target, folder.join(id))?;
        }
        self.share(&name).map(|()| folder)
    }

    /// Whether a real path lies in this folder.
    pub(super) fn contains(&self, path: &Path) -> bool {
        path.iter().any(|part| part == self.unique_name())
    }

    /// A name that no other program on the real machine uses.
    pub(super) fn unique_name(&self) -> &std::ffi::OsStr {
        self.folder.path().file_name().unwrap_or_default()
    }

    /// Makes a datagram socket of the program readable. Returns whether it still exists.
    pub(super) fn ring(&self, name: &str) -> bool {
        match self.bell.send_to(&[0], self.path(name)) {
            // The bytes that nobody has read count against their sender.
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {
                let bell = UnixDatagram::unbound().and_then(|bell| bell.set_nonblocking(true).map(|()| bell));
                bell.and_then(|bell| bell.send_to(&[0], self.path(name))).is_ok()
            }
            sent => sent.is_ok(),
        }
    }
}
