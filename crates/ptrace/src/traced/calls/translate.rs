//! A program knows paths and process ids of its own machine. Before a call is answered, they are replaced with the real ones.

use super::Failure;
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc::*;
use std::ffi::OsStr;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};

/// The calls that take paths, by the indexes of these arguments.
#[rustfmt::skip]
pub(super) const PATHS: &[(&[usize], &[i64])] = &[
    (&[0], &[
        SYS_open, SYS_creat, SYS_stat, SYS_lstat, SYS_access, SYS_execve, SYS_chdir, SYS_mkdir, SYS_rmdir, SYS_unlink,
        SYS_readlink, SYS_truncate, SYS_chmod, SYS_chown, SYS_lchown, SYS_utime, SYS_utimes, SYS_mknod, SYS_statfs,
        SYS_getxattr, SYS_lgetxattr, SYS_listxattr, SYS_llistxattr, SYS_setxattr, SYS_lsetxattr, SYS_removexattr,
        SYS_lremovexattr,
    ]),
    (&[1], &[
        SYS_openat, SYS_newfstatat, SYS_statx, SYS_faccessat, SYS_faccessat2, SYS_execveat, SYS_mkdirat, SYS_mknodat,
        SYS_unlinkat, SYS_readlinkat, SYS_fchmodat, SYS_fchownat, SYS_futimesat, SYS_utimensat, SYS_inotify_add_watch,
    ]),
    (&[0, 1], &[SYS_rename, SYS_link, SYS_symlink]),
    (&[0, 2], &[SYS_symlinkat]),
    (&[1, 3], &[SYS_renameat, SYS_renameat2, SYS_linkat]),
];

/// The same for the ids of processes and threads, where 0 means the caller. `processes` has the calls that take groups too.
#[rustfmt::skip]
pub(super) const IDS: &[(&[usize], &[i64])] = &[
    (&[0], &[
        SYS_pidfd_open, SYS_sched_getparam, SYS_sched_getscheduler, SYS_sched_getattr,
        SYS_sched_rr_get_interval, SYS_get_robust_list, SYS_sched_setaffinity, SYS_sched_setscheduler,
        SYS_sched_setparam, SYS_sched_setattr,
    ]),
    (&[1], &[SYS_ioprio_get]),
];

fn indexes(table: &[(&'static [usize], &[i64])], call: i64) -> &'static [usize] {
    table.iter().find(|(_, calls)| calls.contains(&call)).map_or(&[], |(indexes, _)| indexes)
}

/// Whether a relative path in the argument with this index begins at the current folder, and not at a descriptor or a link.
fn begins_at_current_folder(thread: &Thread, index: usize) -> bool {
    match thread.call() {
        SYS_symlink | SYS_symlinkat if index == 0 => false,
        SYS_rename | SYS_link | SYS_symlink | SYS_inotify_add_watch => true,
        _ => index == 0 || thread.arguments()[index - 1] as i32 == AT_FDCWD,
    }
}

impl Tracer {
    pub(super) fn translate(&mut self, thread: &mut Thread) -> Result<(), Failure> {
        let mut arguments = thread.arguments();
        for (&index, scratch) in indexes(PATHS, thread.call()).iter().zip(vdso::PATHS) {
            // The kernel reports a bad address.
            let Ok(text) = thread.read_text(arguments[index]) else { continue };
            if !text.starts_with(b"/") && (text.is_empty() || !begins_at_current_folder(thread, index)) {
                continue;
            }
            let Some(real) = self.real_path(thread, Path::new(OsStr::from_bytes(&text))) else { continue };
            let real = [real.as_os_str().as_bytes(), &[0]].concat();
            if real.len() > vdso::LONGEST_PATH {
                return Err(Errno::ENAMETOOLONG.into());
            }
            thread.write(scratch, &real)?;
            arguments[index] = scratch;
        }
        self.translate_address(thread, &mut arguments)?;
        for &index in indexes(IDS, thread.call()) {
            arguments[index] = self.own_id(thread, arguments[index])?;
        }
        thread.translated = (arguments != thread.arguments()).then_some(arguments);
        Ok(())
    }

    /// The real id for an id of the program, or 0 for 0.
    pub(super) fn own_id(&self, thread: &Thread, id: u64) -> nix::Result<u64> {
        match id as i32 {
            ..0 => Err(Errno::EINVAL),
            0 => Ok(0),
            _ => Ok(self.find(thread, id)?.0.as_raw() as u64),
        }
    }

    /// Where a path of the program leads, if that is not where the kernel would look.
    pub(super) fn real_path(&self, thread: &Thread, path: &Path) -> Option<PathBuf> {
        if path.is_relative() {
            // `mkdir -p /var/tmp/a` walks down by relative names.
            return self.places.real(&std::fs::read_link(format!("/proc/{}/cwd", thread.id)).ok()?.join(path));
        }
        self.places.real(path).or_else(|| self.fact_file(thread, path))
    }
}
