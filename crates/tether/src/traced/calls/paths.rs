//! The names of files on a simulated disk, and the guard that keeps a program from changing anything outside its folder.

use super::{Answer, Failure, PASS, disk, returns};
use crate::traced::journal::Undo;
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc::{self, AT_FDCWD};
use std::ffi::OsStr;
use std::os::fd::IntoRawFd;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// What a program may write to outside its folder.
const DEVICES: [&str; 8] =
    ["/dev/null", "/dev/zero", "/dev/random", "/dev/urandom", "/dev/stdout", "/dev/stderr", "/dev/fd", "/proc/self/fd"];

/// Runtimes try these and do without them, so a refusal needs no warning.
const OPTIONAL: [&str; 4] = ["/dev/tty", "__pycache__", "hsperfdata_", "coredump_filter"];

/// The most symbolic links in a row, as in Linux.
const MOST_LINKS: usize = 40;

/// The program has its folder open under this descriptor. So `/proc` has a name for the folder that is the same in every run.
const FOLDER: i32 = 999;

/// The launcher's part.
pub(in crate::traced) fn keep_folder_open() -> std::io::Result<()> {
    // With a low limit of descriptors, the program sees the real name.
    if let Ok(folder) = rustix::io::fcntl_dupfd_cloexec(std::fs::File::open(".")?, FOLDER) {
        rustix::io::fcntl_setfd(&folder, rustix::io::FdFlags::empty())?;
        let _ = folder.into_raw_fd();
    }
    Ok(())
}

/// `getcwd`. Servers tell their peers where their files are, and the real name of the folder is random.
pub(super) fn current_folder(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let link = |name: &str| std::fs::read_link(format!("/proc/{}/{name}", thread.id)).unwrap_or_default();
    let current = link("cwd");
    let has_name = tracer.machine.has_disk && link(&format!("fd/{FOLDER}")) == tracer.folder;
    let Some(rest) = current.strip_prefix(&tracer.folder).ok().filter(|_| has_name) else { return PASS };
    let mut path = PathBuf::from(format!("/proc/self/fd/{FOLDER}"));
    path.extend(rest);
    let text = [path.as_os_str().as_bytes(), &[0]].concat();
    let [buffer, room, ..] = thread.arguments();
    if room < text.len() as u64 {
        return Err(Errno::ERANGE.into());
    }
    thread.write(buffer, &text)?;
    returns(text.len() as i64)
}

/// Whether a path names a device, or a descriptor that is open already.
fn is_device(path: &Path) -> bool {
    DEVICES.iter().map(Path::new).any(|device| path == device || path.parent() == Some(device))
}

/// The real place of a path that is relative to a descriptor. Its last part need not exist.
pub(super) fn resolve(thread: &Thread, base: i32, path: &Path, follows: bool) -> nix::Result<PathBuf> {
    let base = if base == AT_FDCWD { "cwd".into() } else { format!("fd/{base}") };
    let own = PathBuf::from(format!("/proc/{}", thread.id));
    let mut path = path.strip_prefix("/proc/self").map_or_else(|_| own.join(base).join(path), |rest| own.join(rest));
    let real = |path: &Path| path.canonicalize().map_err(|error| Errno::from_raw(error.raw_os_error().unwrap_or(0)));
    for _ in 0..MOST_LINKS {
        let Some((folder, name)) = path.parent().zip(path.file_name()) else { return real(&path) };
        let folder = real(folder)?;
        let place = folder.join(name);
        // The base itself is a link in `/proc`.
        match place.read_link() {
            Ok(target) if follows || folder.starts_with(&own) => path = folder.join(target),
            _ => return Ok(place),
        }
    }
    Err(Errno::ELOOP)
}

/// The path in the argument at this place. The calls whose names end in `at` have its base in the argument before.
fn argument(thread: &Thread, place: usize, has_base: bool, follows: bool) -> nix::Result<PathBuf> {
    let arguments = thread.arguments();
    let base = if has_base { arguments[place - 1] as i32 } else { AT_FDCWD };
    resolve(thread, base, Path::new(OsStr::from_bytes(&thread.read_text(arguments[place])?)), follows)
}

fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

fn guard(tracer: &mut Tracer, path: &Path) -> Result<(), Failure> {
    if path.starts_with(&tracer.folder) {
        return Ok(());
    }
    let text = path.display().to_string();
    if !OPTIONAL.iter().any(|part| text.contains(part)) {
        tracer.warn(format!("could not change {text}, which is outside its folder; give it a relative path"));
    }
    Err(Errno::EROFS.into())
}

/// Lets the call happen, and notes it if it succeeds.
fn carry_out(tracer: &mut Tracer, thread: &mut Thread, change: &str, path: &Path, undo: Undo) -> Answer {
    let result = thread.attempt(thread.call(), thread.arguments())?;
    tracer.record(change, path, undo);
    returns(result as i64)
}

pub(super) fn open(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = thread.arguments();
    let place = usize::from(thread.call() == libc::SYS_openat);
    let flags = match thread.call() {
        libc::SYS_creat => libc::O_WRONLY | libc::O_CREAT | libc::O_TRUNC,
        _ => arguments[place + 1] as i32,
    };
    let text = thread.read_text(arguments[place])?;
    if flags & (libc::O_ACCMODE | libc::O_CREAT | libc::O_TRUNC) == 0 {
        let Some(replacement) = tracer.private.replacement(&text) else { return PASS };
        thread.write(vdso::SCRATCH, (replacement + "\0").as_bytes())?;
        arguments[place] = vdso::SCRATCH;
        return returns(thread.probe(thread.call(), arguments)?);
    }
    if !tracer.machine.has_disk || is_device(Path::new(OsStr::from_bytes(&text))) {
        return PASS;
    }
    let path = argument(thread, place, place == 1, true)?;
    if !exists(&path) {
        return if flags & libc::O_CREAT == 0 { Err(Errno::ENOENT.into()) } else { create(tracer, thread, path) };
    }
    guard(tracer, &path)?;
    if flags & libc::O_TRUNC == 0 || !path.is_file() {
        return PASS;
    }
    returns(disk::resize_by(tracer, thread, &path, 0, thread.call(), arguments)? as i64)
}

/// A call that makes a new name.
pub(super) fn create(tracer: &mut Tracer, thread: &mut Thread, path: PathBuf) -> Answer {
    if exists(&path) {
        return PASS;
    }
    guard(tracer, &path)?;
    carry_out(tracer, thread, "create", &path, Undo::Created(path.clone()))
}

/// All other calls that change what a path names.
pub(super) fn change(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if !tracer.machine.has_disk {
        return PASS;
    }
    let name = |place, has_base| argument(thread, place, has_base, false);
    let created = match thread.call() {
        libc::SYS_mkdir | libc::SYS_mknod => name(0, false)?,
        libc::SYS_mkdirat | libc::SYS_mknodat => name(1, true)?,
        libc::SYS_symlink => name(1, false)?,
        libc::SYS_symlinkat => name(2, true)?,
        // A second name would let the program write to a file outside.
        libc::SYS_link => guard(tracer, &argument(thread, 0, false, true)?).and(Ok(name(1, false)?))?,
        libc::SYS_linkat => guard(tracer, &argument(thread, 1, true, true)?).and(Ok(name(3, true)?))?,
        libc::SYS_unlink | libc::SYS_rmdir => return remove(name(0, false)?, tracer, thread),
        libc::SYS_unlinkat => return remove(name(1, true)?, tracer, thread),
        libc::SYS_rename => return rename([name(0, false)?, name(1, false)?], tracer, thread),
        libc::SYS_renameat2 if thread.arguments()[4] as u32 & !libc::RENAME_NOREPLACE != 0 => {
            return Err(Errno::EINVAL.into());
        }
        libc::SYS_renameat | libc::SYS_renameat2 => return rename([name(1, true)?, name(3, true)?], tracer, thread),
        libc::SYS_truncate => {
            let path = argument(thread, 0, false, true)?;
            guard(tracer, &path)?;
            let arguments = thread.arguments();
            return returns(disk::resize_by(tracer, thread, &path, arguments[1], thread.call(), arguments)? as i64);
        }
        // Owners and permissions are durable at once.
        libc::SYS_fchmodat | libc::SYS_fchownat => return guard(tracer, &argument(thread, 1, true, true)?).and(PASS),
        _ => return guard(tracer, &argument(thread, 0, false, true)?).and(PASS),
    };
    create(tracer, thread, created)
}

fn remove(path: PathBuf, tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if !exists(&path) {
        return Err(Errno::ENOENT.into());
    }
    guard(tracer, &path)?;
    let undo = Undo::Removed { kept: crate::folder::lock(&tracer.journal).keep(&path)?, path: path.clone() };
    carry_out(tracer, thread, "remove", &path, undo)
}

fn rename([from, to]: [PathBuf; 2], tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    guard(tracer, &from)?;
    guard(tracer, &to)?;
    if from == to {
        return PASS;
    }
    let replaced = exists(&to).then(|| crate::folder::lock(&tracer.journal).keep(&to)).transpose()?;
    let change = format!("rename {} to", from.strip_prefix(&tracer.folder).unwrap_or(&from).display());
    carry_out(tracer, thread, &change, &to, Undo::Renamed { from, to: to.clone(), replaced })
}
