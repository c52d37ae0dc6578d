//! The contents of files on a simulated disk. Each change goes into the journal, and a sync waits for the host.

use super::{Answer, Failure, PASS, files, observe, paths, returns};
use crate::folder::lock;
use crate::traced::journal::{Edit, Scope};
use crate::traced::thread::{State, Thread, Wait};
use crate::traced::vdso::PAGE;
use crate::traced::{Tracer, descriptors, places};
use crate::{DiskRequest, Trouble};
use nix::errno::Errno;
use nix::libc;
use std::fs::{File, Metadata};
use std::os::fd::AsRawFd;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// A change takes so many nanoseconds.
const CHANGE: u64 = 10_000;

impl Tracer {
    /// Notes a change of the disk. It ends the step, so that a fault can come between any two changes.
    pub(super) fn record(&mut self, text: String, edit: Edit, changed: &[&Path]) -> std::io::Result<()> {
        let now = self.clock.read(libc::CLOCK_REALTIME);
        changed.iter().for_each(|path| places::set_times(path, now));
        self.output.step.disk.push(DiskRequest::Change(text.clone()));
        self.clock.pass(CHANGE);
        self.must_yield = true;
        lock(&self.journal).record(text, edit)
    }

    /// Refuses a change that needs room while the disk is full.
    pub(super) fn take_room(&mut self, name: &str) -> Result<(), Failure> {
        if !self.is_disk_full {
            return Ok(());
        }
        self.output.step.disk.push(DiskRequest::Refused(format!("gets ENOSPC for {name}")));
        Err(Errno::ENOSPC.into())
    }
}

/// A file or a folder on the simulated disk.
pub(super) struct Stored {
    /// Where the tracer can open it.
    path: PathBuf,
    /// What the program calls it.
    name: String,
    metadata: Metadata,
}

impl Stored {
    /// The file at a real path, if it lies on the simulated disk.
    pub(super) fn at(tracer: &Tracer, path: &Path) -> Option<Self> {
        let name = tracer.places.stored_name(path)?;
        Some(Self { path: path.into(), name, metadata: path.metadata().ok().filter(Metadata::is_file)? })
    }

    /// The same for a file or folder that is open, and may have no name any more.
    fn open(tracer: &Tracer, thread: &Thread, descriptor: u32) -> Option<Self> {
        let path = PathBuf::from(tracer.machine.has_disk.then(|| format!("/proc/{}/fd/{descriptor}", thread.id))?);
        let name = tracer.places.stored_name(&path.read_link().ok()?)?;
        // The kernel names a file of `O_TMPFILE` after its inode, which differs from run to run.
        let name = if name.ends_with(paths::DELETED) { "a file without a name".into() } else { name };
        Some(Self { metadata: path.metadata().ok()?, name, path })
    }

    fn file(tracer: &Tracer, thread: &Thread, descriptor: u32) -> Option<Self> {
        Self::open(tracer, thread, descriptor).filter(|file| file.metadata.is_file())
    }
}

pub(super) fn write(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(Stored { path, name, metadata }) = Stored::file(tracer, thread, thread.descriptor()) else {
        // The error of `/dev/full` is the program's.
        let is_file = descriptors::file(thread, thread.descriptor()).is_some_and(|it| it.st_rdev == 0);
        return if is_file { returns(write_really(tracer, thread)? as i64) } else { PASS };
    };
    let [position, flags] = thread.position_and_flags().ok_or(Errno::EBADF)?;
    let [_, _, _, given, _, options] = thread.arguments();
    let has = |option: i32| thread.call() == libc::SYS_pwritev2 && options as i32 & option != 0;
    let syncs = flags as i32 & libc::O_DSYNC != 0 || has(libc::RWF_DSYNC | libc::RWF_SYNC);
    let offset = match thread.call() {
        _ if flags as i32 & libc::O_APPEND != 0 && !has(libc::RWF_NOAPPEND) || has(libc::RWF_APPEND) => metadata.size(),
        libc::SYS_pwrite64 | libc::SYS_pwritev => given,
        libc::SYS_pwritev2 if given as i64 != -1 => given,
        _ => position,
    };
    let length = files::length(thread)?;
    if length == 0 {
        return PASS;
    }
    if offset.saturating_add(length) > metadata.size() {
        tracer.take_room(&name)?;
    }
    let mut edit = lock(&tracer.journal).before_write(&path, offset, length)?;
    let written = write_really(tracer, thread)?;
    if written == 0 {
        return returns(0);
    }
    if let Edit::Write { length, .. } = &mut edit {
        *length = written;
    }
    tracer.record(format!("write {written} bytes at {offset} of {name}"), edit, &[&path])?;
    if !syncs {
        return returns(written as i64);
    }
    let file = lock(&tracer.journal).id(metadata.ino());
    begin_sync(tracer, Scope::Bytes(file, offset..offset + written), &name, written as i64)
}

/// Makes the call. At the end of the real disk, or at the largest size of a file, it takes a part of the bytes and has no error.
fn write_really(tracer: &Tracer, thread: &mut Thread) -> Result<u64, Failure> {
    let written = thread.attempt(thread.call(), thread.arguments())?;
    if written < files::length(thread)? && thread.call() != libc::SYS_sendfile && !tracer.limits_own_files(thread) {
        return Err(Failure::Program(Trouble::Shortage("a file has no room for a whole write".into())));
    }
    Ok(written)
}

/// A synchronous write that fails leaves the offset of its file where it was.
pub(in crate::traced) fn take_back_offset(thread: &mut Thread, written: i64) {
    let [descriptor, _, _, given, ..] = thread.arguments();
    let call = thread.call();
    if [libc::SYS_write, libc::SYS_writev].contains(&call) || call == libc::SYS_pwritev2 && given as i64 == -1 {
        let _ = thread.probe(libc::SYS_lseek, [descriptor, -written as u64, libc::SEEK_CUR as u64, 0, 0, 0]);
    }
}

/// `pwritev2`. For anything but a stored file the C library makes an older call instead.
pub(super) fn write_with_flags(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    Stored::file(tracer, thread, thread.descriptor()).ok_or(Errno::ENOSYS)?;
    write(tracer, thread)
}

/// `ftruncate` and `fallocate`. Allocating only sets the size, so that a log takes no real space in advance.
pub(super) fn resize(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Some(file) = Stored::file(tracer, thread, thread.descriptor()) else { return observe(thread) };
    let [descriptor, second, offset, length, ..] = thread.arguments();
    let size = file.metadata.size();
    let new_size = match second as i32 {
        _ if thread.call() == libc::SYS_ftruncate => second,
        _ if (offset as i64) < 0 || length as i64 <= 0 => return Err(Errno::EINVAL.into()),
        0 => size.max(offset.saturating_add(length)),
        libc::FALLOC_FL_KEEP_SIZE => size,
        _ => return Err(Errno::EOPNOTSUPP.into()),
    };
    if thread.call() == libc::SYS_fallocate && new_size > size {
        tracer.take_room(&file.name)?;
    }
    resize_by(tracer, thread, &file, new_size, libc::SYS_ftruncate, [descriptor, new_size, 0, 0, 0, 0])
}

/// Makes a call that gives a file a new size.
pub(super) fn resize_by(
    tracer: &mut Tracer,
    thread: &mut Thread,
    file: &Stored,
    new_size: u64,
    call: i64,
    arguments: [u64; 6],
) -> Answer {
    let changes = file.metadata.size() != new_size;
    let edit = changes.then(|| lock(&tracer.journal).before_resize(&file.path, new_size)).transpose()?;
    let result = thread.attempt(call, arguments)?;
    if let Some(edit) = edit {
        tracer.record(format!("truncate {} to {new_size} bytes", file.name), edit, &[&file.path])?;
    }
    returns(result as i64)
}

fn begin_sync(tracer: &mut Tracer, scope: Scope, name: &str, result: i64) -> Answer {
    let number = lock(&tracer.journal).begin_sync(scope)?;
    tracer.output.step.disk.push(DiskRequest::SyncOf(number, format!("fsync {name}")));
    Ok(State::Parked(Wait::Sync { number, result }))
}

/// The real call is skipped.
pub(super) fn sync(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    match thread.call() {
        // The real disks are not the program's business.
        libc::SYS_sync | libc::SYS_syncfs if !tracer.machine.has_disk => returns(0),
        libc::SYS_sync | libc::SYS_syncfs => begin_sync(tracer, Scope::Everything, "all files", 0),
        call => match Stored::open(tracer, thread, thread.descriptor()) {
            None => PASS,
            Some(_) if thread.position_and_flags().is_some_and(|[_, flags]| flags as i32 & libc::O_PATH != 0) => {
                Err(Errno::EBADF.into())
            }
            // It promises nothing.
            Some(_) if call == libc::SYS_sync_file_range => returns(0),
            Some(Stored { name, metadata, .. }) => {
                let file = lock(&tracer.journal).id(metadata.ino());
                begin_sync(tracer, Scope::File(file), &name, 0)
            }
        },
    }
}

/// A shared mapping. Watching is slow, and databases map large files only to read them, so that waits for `mprotect`.
pub(super) fn map(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [_, _, protection, _, descriptor, _] = thread.arguments();
    let Some(Stored { path, name, metadata }) = Stored::file(tracer, thread, descriptor as u32) else { return PASS };
    if protection as i32 != libc::PROT_READ {
        return watch(tracer, &path, name);
    }
    // Those that were removed would fill the tracer's table of open files.
    tracer.mapped_to_read.retain(|_, (file, _)| file.metadata().is_ok_and(|it| it.nlink() > 0));
    tracer.mapped_to_read.extend(File::open(path).ok().map(|file| (metadata.ino(), (file, name))));
    PASS
}

/// An `mprotect` that allows writing.
pub(super) fn protect(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let place = if tracer.mapped_to_read.is_empty() { None } else { thread.shared_at(thread.arguments()[0]) };
    let Some((file, name)) = place.and_then(|place| tracer.mapped_to_read.remove(&place.inode)) else { return PASS };
    watch(tracer, Path::new(&format!("/proc/self/fd/{}", file.as_raw_fd())), name)
}

fn watch(tracer: &mut Tracer, path: &Path, name: String) -> Answer {
    lock(&tracer.journal).watch(path, name)?;
    PASS
}

/// `msync`.
pub(super) fn sync_mapping(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [address, length, flags, ..] = thread.arguments();
    let mapped = thread.shared_at(address).filter(|_| flags as i32 & libc::MS_SYNC != 0 && address % PAGE == 0);
    let watched = mapped.and_then(|place| Some((lock(&tracer.journal).watched(place.inode)?, place.offset)));
    let Some(((file, name), offset)) = watched else { return PASS };
    // The kernel writes whole pages.
    let end = offset.saturating_add(length).checked_next_multiple_of(PAGE).unwrap_or(u64::MAX);
    begin_sync(tracer, Scope::Bytes(file, offset..end), &name, 0)
}
