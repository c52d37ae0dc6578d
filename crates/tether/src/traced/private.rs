//! The tracer's own folder for one program: the Unix sockets that stand in for others, and files that describe the machine.

use crate::Machine;
use std::fs::{self, File, Permissions};
use std::io;
use std::os::fd::AsRawFd;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixDatagram;
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// The files that a program gets in place of the system's.
const HOSTS: &str = "/etc/hosts";
const RESOLVER: &str = "/etc/resolv.conf";
const NAME_SERVICES: &str = "/etc/nsswitch.conf";
const STATISTICS: &str = "/proc/self/stat";

/// The path of a socket may have 107 bytes, and its name within the folder needs some of them.
const LONGEST_PATH: usize = 88;

pub(super) struct Private {
    path: String,
    _handle: File,
    bell: UnixDatagram,
    replaced: Vec<&'static str>,
    _folder: TempDir,
}

impl Private {
    pub(super) fn new(machine: &Machine) -> io::Result<Self> {
        let folder = TempDir::with_prefix_in("tracer-", crate::folder::parent())?;
        let hosts: String = machine.hosts.iter().map(|(name, address)| format!("{address} {name}\n")).collect();
        let mut files = vec![
            (HOSTS, format!("127.0.0.1 localhost\n{hosts}")),
            (RESOLVER, String::new()),
            (NAME_SERVICES, "passwd: files\ngroup: files\nhosts: files\n".into()),
        ];
        // Servers report their memory and processor time to their peers.
        files.push((STATISTICS, format!("1 (program) R{}\n", " 0".repeat(49))));
        for (number, (_, text)) in files.iter().enumerate() {
            fs::write(folder.path().join(format!("file-{number}")), text)?;
        }
        let bell = UnixDatagram::unbound()?;
        bell.set_nonblocking(true)?;
        let replaced = files.into_iter().map(|(path, _)| path).collect();
        let handle = File::open(folder.path())?;
        // A path through a descriptor is short wherever the folder lies. Only the tracer's own user can follow it.
        let path = folder.path().to_str().filter(|path| path.len() <= LONGEST_PATH).map(String::from);
        let path = path.unwrap_or_else(|| format!("/proc/{}/fd/{}", std::process::id(), handle.as_raw_fd()));
        let private = Self { path, _handle: handle, bell, replaced, _folder: folder };
        private.share("")?;
        (0..private.replaced.len()).try_for_each(|number| private.share(&format!("file-{number}")))?;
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

    /// The file that takes the place of one of the system's.
    pub(super) fn replacement(&self, path: &Path) -> Option<PathBuf> {
        let number = self.replaced.iter().position(|known| Path::new(known) == path)?;
        Some(self.path(&format!("file-{number}")).into())
    }

    /// Makes a datagram socket of the program readable. Returns whether it still exists.
    pub(super) fn ring(&self, name: &str) -> bool {
        self.bell.send_to(&[0], self.path(name)).is_ok()
    }
}
