//! What the real machine may run out of. A program must not be blamed for that, so it never sees such an error: its run ends.

use super::Tracer;
use super::calls::LIMITS;
use super::group::Stop;
use super::thread::Thread;
use crate::Trouble;
use nix::libc::*;
use nix::unistd::Pid;
use rustix::process::{Resource, getrlimit};
use std::io;

pub(super) const FORKS: [i64; 4] = [SYS_clone, SYS_clone3, SYS_fork, SYS_vfork];

impl Tracer {
    /// Looks at the result of a call.
    pub(super) fn check_result(&self, thread: &Thread, result: i64) -> Result<(), Trouble> {
        let error = result.clamp(-4_096, 0).unsigned_abs() as i32;
        let is_real = match error {
            ENOSPC => !self.is_disk_full,
            EDQUOT | ENFILE => true,
            EMFILE => self.is_cut(thread.process, Resource::Nofile),
            EFBIG => !self.limits_own_files(thread),
            EAGAIN | ENOMEM => FORKS.contains(&thread.call()),
            _ => false,
        };
        if is_real { Err(Trouble::Shortage(io::Error::from_raw_os_error(error).to_string())) } else { Ok(()) }
    }

    /// Looks at the end of a thread. Memory is handed out without a stop, so only this can show that it has run out.
    pub(super) fn check_end(&mut self, id: Pid, stop: Stop) {
        let has_less_memory = [Resource::As, Resource::Data].iter().any(|it| self.is_cut(id, *it));
        let sign = match stop {
            Stop::Killed(SIGKILL) if !self.may_kill => "it was killed from outside, perhaps for lack of memory",
            Stop::Exited(1..) | Stop::Killed(_) if has_less_memory => "it failed while `ulimit` limits its memory",
            _ => return,
        };
        self.ending = Some((Trouble::Shortage(sign.into()), 0));
    }

    /// Whether the real limit is lower than the one that a process sees.
    fn is_cut(&self, process: Pid, resource: Resource) -> bool {
        let shown = self.processes.get(&process).map_or(0, |it| it.limits[resource as usize][0]);
        getrlimit(resource).maximum.is_some_and(|real| real < shown)
    }

    /// Whether the program has set its own limit on the size of files. The usual one only protects the real disk.
    pub(super) fn limits_own_files(&self, thread: &Thread) -> bool {
        let index = RLIMIT_FSIZE as usize;
        self.processes.get(&thread.process).is_some_and(|it| it.limits[index] != LIMITS[index])
    }
}
