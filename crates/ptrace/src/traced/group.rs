//! The real process group of a program, and the stops of its threads. No traced process can leave the group.

use nix::errno::Errno;
use nix::libc;
use nix::sys::prctl;
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;
use rustix::process::{self, WaitOptions, WaitStatus};
use std::collections::BTreeSet;

/// Threads count too.
const ALL: WaitOptions = WaitOptions::from_bits_retain(libc::__WALL as u32);

/// Why a thread does not run. Signals are numbers, because `nix` has no names for the real-time signals.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stop {
    /// One of the `PTRACE_EVENT`s.
    Event(i32),
    /// Before or after a system call.
    Call,
    /// It is about to get this signal.
    Signal(i32),
    Exited(i32),
    Killed(i32),
}

/// The group is named by its first process. It remembers the threads whose end it has reported, and whether it was killed.
pub(super) struct Group(pub(super) Pid, BTreeSet<Pid>, bool);

impl Group {
    /// From now on this process adopts orphans. The first process of a container often clears none away, and a sweep leaves thousands.
    pub(super) fn new(first: Pid) -> Self {
        let _ = prctl::set_child_subreaper(true);
        Self(first, BTreeSet::new(), false)
    }

    /// Waits until one of its threads stops or ends.
    pub(super) fn wait(&mut self) -> nix::Result<(Pid, Stop)> {
        let group = process::Pid::from_raw(self.0.as_raw()).ok_or(Errno::ESRCH)?;
        loop {
            let (id, stop) = wait_by(|| process::waitpgid(group, ALL))?;
            if !matches!(stop, Stop::Exited(_) | Stop::Killed(_)) {
                // Its id may have been that of an earlier thread.
                self.1.remove(&id);
                return Ok((id, stop));
            }
            // A process that has ended before its parent is reported again when it is adopted.
            if self.1.insert(id) {
                return Ok((id, stop));
            }
        }
    }

    /// Kills all its processes, and waits for their end.
    pub(super) fn kill(&mut self) {
        // Once they are gone, a stranger may get the id of the group.
        if !std::mem::replace(&mut self.2, true) {
            let _ = killpg(self.0, Signal::SIGKILL);
            while self.wait() != Err(Errno::ECHILD) {}
        }
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        self.kill();
    }
}

/// Waits until this thread stops or ends.
pub(super) fn wait_for(thread: Pid) -> nix::Result<Stop> {
    wait_by(|| process::waitpid(process::Pid::from_raw(thread.as_raw()), ALL)).map(|(_, stop)| stop)
}

fn wait_by(call: impl Fn() -> rustix::io::Result<Option<(process::Pid, WaitStatus)>>) -> nix::Result<(Pid, Stop)> {
    let found = rustix::io::retry_on_intr(call).map_err(|error| Errno::from_raw(error.raw_os_error()))?;
    let (id, status) = found.ok_or(Errno::ECHILD)?;
    let status = status.as_raw();
    let stop = match libc::WSTOPSIG(status) {
        _ if libc::WIFEXITED(status) => Stop::Exited(libc::WEXITSTATUS(status)),
        _ if libc::WIFSIGNALED(status) => Stop::Killed(libc::WTERMSIG(status)),
        _ if status >> 16 != 0 => Stop::Event(status >> 16),
        signal if signal == libc::SIGTRAP | 0x80 => Stop::Call,
        signal => Stop::Signal(signal),
    };
    Ok((Pid::from_raw(id.as_raw_pid()), stop))
}
