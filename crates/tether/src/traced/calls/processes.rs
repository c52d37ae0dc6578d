//! Process ids and signals.
//!
//! Servers put their process ids into random seeds, file names and messages. So threads are
//! numbered in the order of their creation. The numbers lie above all real ids, which the C library still uses for its threads.

use super::{Answer, PASS, files, returns};
use crate::traced::Tracer;
use crate::traced::thread::{Resume, Thread, Wait};
use nix::errno::Errno;
use nix::libc;
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

const FIRST_ID: i64 = 5_000_000;

impl Tracer {
    /// The id that the program knows for one of its threads.
    pub(in crate::traced) fn shown_id(&self, id: Pid) -> i64 {
        let place = self.ids.iter().rposition(|known| *known == id);
        place.map_or(id.as_raw().into(), |place| FIRST_ID + place as i64)
    }

    /// The other way round.
    pub(super) fn real_id(&self, id: u64) -> Pid {
        let place = usize::try_from(i64::from(id as i32) - FIRST_ID).ok();
        place.and_then(|place| self.ids.get(place).copied()).unwrap_or(Pid::from_raw(id as i32))
    }

    /// Sends a signal from outside to a process.
    pub(in crate::traced) fn send_signal(&mut self, process: Pid, signal: Signal) {
        let _ = kill(process, signal);
        self.interrupt(process);
        self.files_changed = true;
    }

    /// Wakes a thread that was sent a signal, so that it can handle the signal.
    pub(super) fn interrupt(&mut self, id: Pid) {
        self.wake(1, Resume::Repeat, |other, wait| other.id == id && wait == Wait::Input);
        self.wake(1, Resume::error(Errno::EINTR), |other, wait| {
            other.id == id && matches!(wait, Wait::Time | Wait::Futex { .. })
        });
    }
}

/// `getpid`, `gettid` and `getppid`.
pub(super) fn id(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    match thread.call() {
        libc::SYS_getpid => returns(tracer.shown_id(thread.process)),
        libc::SYS_gettid => returns(tracer.shown_id(thread.id)),
        _ => {
            let parent = Pid::from_raw(thread.probe(thread.call(), thread.arguments())? as i32);
            returns(if tracer.ids.contains(&parent) { tracer.shown_id(parent) } else { 1 })
        }
    }
}

/// `getpgid`, `getpgrp` and `getsid`. All processes are in the group and the session of the first.
pub(super) fn group(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if thread.call() != libc::SYS_getpgrp {
        tracer.own_id(thread.arguments()[0])?;
    }
    returns(FIRST_ID)
}

/// `kill`, `tkill` and `tgkill`. They reach only the program's own threads.
pub(super) fn signal(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = thread.arguments();
    let ids = if thread.call() == libc::SYS_tgkill { 2 } else { 1 };
    for id in &mut arguments[..ids] {
        *id = tracer.real_id(*id).as_raw() as u64;
    }
    let target = Pid::from_raw(arguments[ids - 1] as i32);
    let is_group = target.as_raw() == 0 || target.as_raw() == -tracer.group.0.as_raw();
    if !is_group && !tracer.ids.contains(&target) {
        return Err(Errno::ESRCH.into());
    }
    let signal = arguments[ids] as i32;
    // Go preempts goroutines with SIGURG. A parked thread runs none.
    let is_preemption = signal == libc::SIGURG && thread.call() == libc::SYS_tgkill;
    if signal != 0 && !is_preemption {
        tracer.interrupt(target);
        files::change(tracer, thread)?;
    }
    // A probe must not end its own thread.
    if signal == libc::SIGKILL || arguments == thread.arguments() {
        ptrace::setregs(thread.id, thread.with(arguments))?;
        return PASS;
    }
    returns(thread.probe(thread.call(), arguments)?)
}

/// The processor time and the memory that the program has used read as zero.
pub(super) fn usage(_: &mut Tracer, thread: &mut Thread) -> Answer {
    thread.write(thread.arguments()[1], &[0; size_of::<libc::rusage>()])?;
    returns(0)
}

/// System V shared memory would outlive its machine, and other programs could find it by its key. So a segment has no key, and goes
/// with the last process that has attached it.
pub(super) fn shared_memory(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [id, size, flags, ..] = thread.arguments();
    match thread.call() {
        libc::SYS_shmget if id as i32 != libc::IPC_PRIVATE && flags as i32 & libc::IPC_CREAT == 0 => {
            Err(Errno::ENOENT.into())
        }
        libc::SYS_shmget => {
            let id = thread.attempt(libc::SYS_shmget, [libc::IPC_PRIVATE as u64, size, flags, 0, 0, 0])?;
            tracer.segments.push(id as i32);
            returns(id as i64)
        }
        _ if !tracer.segments.contains(&(id as i32)) => Err(Errno::EINVAL.into()),
        libc::SYS_shmctl => PASS,
        _ => {
            let address = thread.attempt(libc::SYS_shmat, thread.arguments())?;
            thread.probe(libc::SYS_shmctl, [id, libc::IPC_RMID as u64, 0, 0, 0, 0])?;
            returns(address as i64)
        }
    }
}
