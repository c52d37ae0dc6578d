//! The names of files on a simulated disk, and the guard that keeps a program from changing anything outside its machine.
//!
//! A call that may change a file reaches the kernel only after the guard has seen that file. If the tracer does not find it, the call
//! fails here, because a path through `/proc/self` may lead the program elsewhere.

use super::disk::{self, Stored};
use super::{Answer, Failure, PASS, channels, observe, returns};
use crate::folder::lock;
use crate::traced::journal::Edit;
use crate::traced::thread::Thread;
use crate::traced::{Tracer, places};
use nix::errno::Errno;
use nix::libc::{self, AT_FDCWD};
use nix::unistd::{Pid, getpgid};
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::path::{Path, PathBuf};

/// What a program may write to outside its machine.
const DEVICES: [&str; 6] = ["/dev/null", "/dev/zero", "/dev/full", "/dev/random", "/dev/urandom", "/dev/ptmx"];

/// The files in `/proc` by which a process changes only itself.
const OWN_SETTINGS: [&str; 3] = ["comm", "coredump_filter", "oom_score_adj"];

/// Runtimes try these and do without them, so a refusal needs no warning.
const OPTIONAL: [&str; 5] = ["/dev/tty", "__pycache__", "hsperfdata_", ".pytest_cache", "pytest-cache-files-"];

/// How `/proc` marks a file without a name.
pub(super) const DELETED: &str = " (deleted)";

/// The most symbolic links in a row, as in Linux.
const MOST_LINKS: usize = 40;

/// `getcwd`. Servers tell their peers where their files are, and the real name of the folder is random.
pub(super) fn current_folder(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let current = std::fs::canonicalize(format!("/proc/{}/cwd", thread.id)).ok();
    let Some(path) = current.and_then(|path| tracer.places.shown(&path)) else { return PASS };
    let text = [path.as_os_str().as_bytes(), &[0]].concat();
    let [buffer, room, ..] = thread.arguments();
    if room < text.len() as u64 {
        return Err(Errno::ERANGE.into());
    }
    thread.write(buffer, &text)?;
    returns(text.len() as i64)
}

/// `readlink` and `readlinkat`, whose answer may be a real name too.
pub(super) fn read_link(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let index = usize::from(thread.call() == libc::SYS_readlinkat);
    let path = text(thread, index)?;
    let process = || tracer.shown_id(thread.process);
    let target = match path.to_str() {
        Some("/proc/self") => Some(process().to_string().into()),
        Some("/proc/thread-self") => Some(format!("{}/task/{}", process(), tracer.shown_id(thread.id)).into()),
        _ => {
            let target = in_proc(thread, base(thread, index, index == 1), &path).read_link();
            target.ok().and_then(|target| tracer.places.shown(&target))
        }
    };
    let Some(target) = target else { return PASS };
    let arguments = thread.arguments();
    let bytes = target.as_os_str().as_bytes();
    let length = bytes.len().min(arguments[index + 2] as usize);
    thread.write(arguments[index + 1], &bytes[..length])?;
    returns(length as i64)
}

/// A path by which the tracer finds what a path of the thread names.
fn in_proc(thread: &Thread, base: i32, path: &Path) -> PathBuf {
    let base = if base == AT_FDCWD { "cwd".into() } else { format!("fd/{base}") };
    let own = PathBuf::from(format!("/proc/{}", thread.id));
    for (prefix, within) in [("/proc/self", ""), ("/proc/thread-self", ""), ("/dev/fd", "fd")] {
        if let Ok(rest) = path.strip_prefix(prefix) {
            return own.join(within).join(rest);
        }
    }
    match ["/dev/stdin", "/dev/stdout", "/dev/stderr"].iter().position(|stream| path == Path::new(stream)) {
        Some(descriptor) => own.join(format!("fd/{descriptor}")),
        None => own.join(base).join(path),
    }
}

/// The real place of a path that is relative to a descriptor. Its last part need not exist.
pub(super) fn resolve(thread: &Thread, base: i32, path: &Path, follows: bool) -> nix::Result<PathBuf> {
    // The kernel follows a link before a last `/` or `/.`. An empty path means the base itself, which is a link in `/proc`.
    let last = path.as_os_str().as_bytes().rsplit(|byte| *byte == b'/').next();
    let follows = follows || matches!(last, Some(b"" | b"."));
    let mut path = in_proc(thread, base, path);
    let real = |path: &Path| path.canonicalize().map_err(|error| Errno::from_raw(error.raw_os_error().unwrap_or(0)));
    for _ in 0..MOST_LINKS {
        let Some((folder, name)) = path.parent().zip(path.file_name()) else { return real(&path) };
        let folder = real(folder)?;
        let place = folder.join(name);
        match place.read_link() {
            // The link of a pipe or a socket is no path.
            Ok(target) if target.is_relative() && folder.starts_with("/proc") => return Ok(place),
            Ok(target) if follows => path = in_proc(thread, AT_FDCWD, &folder.join(target)),
            _ => return Ok(place),
        }
    }
    Err(Errno::ELOOP)
}

/// The path in the argument with this index. A null pointer is an empty path.
fn text(thread: &Thread, index: usize) -> nix::Result<PathBuf> {
    let address = thread.arguments()[index];
    Ok(if address == 0 { PathBuf::new() } else { OsStr::from_bytes(&thread.read_text(address)?).into() })
}

/// The calls whose names end in `at` have the base of a path in the argument before it.
fn base(thread: &Thread, index: usize, has_base: bool) -> i32 {
    if has_base { thread.arguments()[index - 1] as i32 } else { AT_FDCWD }
}

fn argument(thread: &Thread, index: usize, has_base: bool, follows: bool) -> nix::Result<PathBuf> {
    let (base, path) = (base(thread, index, has_base), text(thread, index)?);
    if base != AT_FDCWD && path.is_relative() && crate::traced::descriptors::file(thread, base as u32).is_none() {
        return Err(Errno::EBADF);
    }
    resolve(thread, base, &path, follows)
}

fn exists(path: &Path) -> bool {
    path.symlink_metadata().is_ok()
}

fn guard(tracer: &mut Tracer, path: &Path) -> Result<(), Failure> {
    // These stand for files of the system. Their real names differ from run to run, and must not get into a warning.
    if tracer.private.contains(path) || path.starts_with("/proc") && !is_own_in_proc(tracer, path) {
        return Err(Errno::EACCES.into());
    }
    if tracer.places.shown(path).is_some() || is_own_in_proc(tracer, path) {
        return Ok(());
    }
    let text = path.display().to_string();
    if !OPTIONAL.iter().any(|part| text.contains(part)) {
        tracer.doubt(format!("could not change {text}, which is outside its folder; give it a relative path"));
    }
    Err(Errno::EROFS.into())
}

/// The same for a file that must exist. One that is open may have no name, and must be guarded all the same.
fn guard_existing(tracer: &mut Tracer, path: &Path) -> Result<(), Failure> {
    if exists(path) || path.to_string_lossy().ends_with(DELETED) {
        guard(tracer, path)
    } else {
        Err(Errno::ENOENT.into())
    }
}

/// Whether a real path is a setting, a pipe or a socket of one of the program's processes, or a file in their memory.
fn is_own_in_proc(tracer: &Tracer, path: &Path) -> bool {
    let text = path.to_string_lossy();
    let parts: Vec<&str> = text.split('/').collect();
    let is_own = |id: &str| id.parse().is_ok_and(|id| getpgid(Some(Pid::from_raw(id))) == Ok(tracer.group.0));
    match parts[..] {
        ["", "proc", id, "fd", _] => is_own(id),
        ["", "proc", id, .., name] => is_own(id) && OWN_SETTINGS.contains(&name),
        _ => text.starts_with("/memfd:") && text.ends_with(DELETED),
    }
}

pub(super) fn open(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let index = usize::from(thread.call() == libc::SYS_openat);
    let flags = match thread.call() {
        libc::SYS_creat => libc::O_WRONLY | libc::O_CREAT | libc::O_TRUNC,
        _ => thread.arguments()[index + 1] as i32,
    };
    if !tracer.machine.watched_files.is_empty() {
        let path = text(thread, index)?;
        tracer.output.step.opened.extend(tracer.machine.watched_files.extract_if(.., |name| path.ends_with(name)));
    }
    if flags & (libc::O_ACCMODE | libc::O_CREAT | libc::O_TRUNC) == 0 {
        let path = in_proc(thread, base(thread, index, index == 1), &text(thread, index)?);
        match path.metadata() {
            Ok(file) if file.file_type().is_fifo() => return channels::open_fifo(tracer, thread, index + 1),
            Ok(file) if file.is_file() => tracer.scan_source(&path, &file),
            _ => {}
        }
        return observe(thread);
    }
    let must_be_new = flags & libc::O_CREAT != 0 && flags & libc::O_EXCL != 0;
    let path = argument(thread, index, index == 1, flags & libc::O_NOFOLLOW == 0 && !must_be_new)?;
    if DEVICES.iter().any(|device| path == Path::new(device)) {
        return PASS;
    }
    if must_be_new || !exists(&path) && flags & libc::O_CREAT != 0 {
        return create(tracer, thread, &path, "create");
    }
    guard_existing(tracer, &path)?;
    if path.metadata().is_ok_and(|file| file.file_type().is_fifo()) && thread.call() != libc::SYS_creat {
        return channels::open_fifo(tracer, thread, index + 1);
    }
    if flags & libc::O_TMPFILE == libc::O_TMPFILE {
        let descriptor = thread.attempt(thread.call(), thread.arguments())?;
        let file = crate::traced::descriptors::file(thread, descriptor as u32).ok_or(Errno::EBADF)?;
        lock(&tracer.journal).new_id(file.st_ino);
        return returns(descriptor as i64);
    }
    match Stored::at(tracer, &path).filter(|_| flags & libc::O_TRUNC != 0) {
        Some(file) => disk::resize_by(tracer, thread, &file, 0, thread.call(), thread.arguments()),
        None => observe(thread),
    }
}

/// A call that makes a new name. With the verb `link` its file is not new.
pub(super) fn create(tracer: &mut Tracer, thread: &mut Thread, path: &Path, verb: &str) -> Answer {
    if exists(path) {
        return Err(Errno::EEXIST.into());
    }
    guard(tracer, path)?;
    let Some(name) = tracer.places.stored_name(path) else { return observe(thread) };
    tracer.take_room(&name)?;
    let result = thread.attempt(thread.call(), thread.arguments())?;
    let mut journal = lock(&tracer.journal);
    if verb != "link" {
        journal.new_id(path.symlink_metadata()?.ino());
    }
    let entries = vec![journal.entry(path, None)?];
    drop(journal);
    // A hard link is an older file, which may lie outside.
    let is_new = verb != "link" || path.is_symlink();
    let changed: Vec<&Path> = path.ancestors().take(2).skip(usize::from(!is_new)).collect();
    tracer.record(format!("{verb} {name}"), Edit::Names { entries, kept: None }, &changed)?;
    returns(result as i64)
}

/// The other calls that change what a path names.
pub(super) fn change(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let name = |index, has_base| argument(thread, index, has_base, false);
    let arguments = thread.arguments();
    let is_device = |mode: u64| matches!(mode as u32 & libc::S_IFMT, libc::S_IFCHR | libc::S_IFBLK);
    let (verb, created) = match thread.call() {
        libc::SYS_mkdir => ("mkdir", name(0, false)?),
        libc::SYS_mkdirat => ("mkdir", name(1, true)?),
        libc::SYS_mknod if !is_device(arguments[1]) => ("create", name(0, false)?),
        libc::SYS_mknodat if !is_device(arguments[2]) => ("create", name(1, true)?),
        libc::SYS_symlink => ("create", name(1, false)?),
        libc::SYS_symlinkat => ("create", name(2, true)?),
        // A second name would let the program write to a file outside.
        libc::SYS_link => ("link", guard_existing(tracer, &name(0, false)?).and(Ok(name(1, false)?))?),
        libc::SYS_linkat => {
            let follows = arguments[4] as i32 & libc::AT_SYMLINK_FOLLOW != 0;
            ("link", guard_existing(tracer, &argument(thread, 1, true, follows)?).and(Ok(name(3, true)?))?)
        }
        libc::SYS_unlink | libc::SYS_rmdir => return remove(&name(0, false)?, tracer, thread),
        libc::SYS_unlinkat => return remove(&name(1, true)?, tracer, thread),
        libc::SYS_rename => return rename([name(0, false)?, name(1, false)?], tracer, thread),
        libc::SYS_renameat | libc::SYS_renameat2 => return rename([name(1, true)?, name(3, true)?], tracer, thread),
        libc::SYS_truncate => {
            let path = argument(thread, 0, false, true)?;
            guard_existing(tracer, &path)?;
            let Some(file) = Stored::at(tracer, &path) else { return observe(thread) };
            return disk::resize_by(tracer, thread, &file, arguments[1], thread.call(), arguments);
        }
        // A device would be a way to the real machine.
        _ => return Err(Errno::EPERM.into()),
    };
    create(tracer, thread, &created, verb)
}

/// Owners, permissions, times and extended attributes. They are durable at once.
pub(super) fn set_attributes(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let follows = |index: usize| thread.arguments()[index] as i32 & libc::AT_SYMLINK_NOFOLLOW == 0;
    let path = match thread.call() {
        libc::SYS_fchmod | libc::SYS_fchown | libc::SYS_fsetxattr | libc::SYS_fremovexattr => {
            resolve(thread, thread.descriptor() as i32, Path::new(""), true)?
        }
        libc::SYS_fchmodat | libc::SYS_futimesat => argument(thread, 1, true, true)?,
        libc::SYS_utimensat => argument(thread, 1, true, follows(3))?,
        libc::SYS_fchownat => argument(thread, 1, true, follows(4))?,
        libc::SYS_lchown | libc::SYS_lsetxattr | libc::SYS_lremovexattr => argument(thread, 0, false, false)?,
        _ => argument(thread, 0, false, true)?,
    };
    guard_existing(tracer, &path)?;
    // Without times, `utimensat` would take the real clock.
    if thread.call() == libc::SYS_utimensat && thread.arguments()[2] == 0 && !path.is_symlink() {
        thread.attempt(thread.call(), thread.arguments())?;
        places::set_times(&path, tracer.clock.read(libc::CLOCK_REALTIME));
        return returns(0);
    }
    PASS
}

fn remove(path: &Path, tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    guard_existing(tracer, path)?;
    let Some(name) = tracer.places.stored_name(path) else { return PASS };
    let mut journal = lock(&tracer.journal);
    let old = journal.id_at(path);
    let kept = Some(journal.keep(path)?);
    thread.attempt(thread.call(), thread.arguments())?;
    let entries = vec![journal.entry(path, old)?];
    drop(journal);
    tracer.record(format!("unlink {name}"), Edit::Names { entries, kept }, path.parent().as_slice())?;
    returns(0)
}

fn rename([from, to]: [PathBuf; 2], tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    guard_existing(tracer, &from)?;
    guard(tracer, &to)?;
    let (old_name, new_name) = match [&from, &to].map(|path| tracer.places.stored_name(path)) {
        [Some(old), Some(new)] => (old, new),
        [None, None] => return observe(thread),
        // The other one is in memory.
        _ => return Err(Errno::EXDEV.into()),
    };
    let mut journal = lock(&tracer.journal);
    let moved = journal.id_at(&from);
    let replaced = journal.id_at(&to);
    if moved == replaced {
        return PASS;
    }
    let kept = replaced.map(|_| journal.keep(&to)).transpose()?;
    thread.attempt(thread.call(), thread.arguments())?;
    let entries = vec![journal.entry(&from, moved)?, journal.entry(&to, replaced)?];
    drop(journal);
    let folders: Vec<&Path> = from.parent().into_iter().chain(to.parent()).collect();
    tracer.record(format!("rename {old_name} to {new_name}"), Edit::Names { entries, kept }, &folders)?;
    returns(0)
}
