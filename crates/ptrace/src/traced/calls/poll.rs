//! Calls that wait for files, children or signals. Each is tried without waiting. If it finds nothing, the thread is parked.

use super::time::{timespec, timeval};
use super::{Answer, PASS, epoll, files, returns, system};
use crate::traced::clock::SECOND;
use crate::traced::thread::{Resume, State, Thread, Wait};
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc;
use nix::unistd::Pid;

const PARK: Answer = Ok(State::Parked(Wait::Files));

/// A thread that polls so often in a row without a timeout is waiting busily. Its polls then wait so many nanoseconds, or the step
/// would never end.
const BUSY_STREAK: u32 = 16;
const BUSY_TIMEOUT: u64 = 1_000_000;

/// The indexes of the arguments of a call that waits for a child.
struct WaitArguments {
    id: usize,
    options: usize,
    usage: usize,
}

const WAIT4: WaitArguments = WaitArguments { id: 0, options: 2, usage: 3 };
const WAITID: WaitArguments = WaitArguments { id: 1, options: 3, usage: 4 };

/// Sets the deadline of a call that is made for the first time. Returns whether the deadline has come.
pub(super) fn has_timed_out(tracer: &Tracer, thread: &mut Thread, timeout: Option<u64>) -> bool {
    let now = tracer.clock.now();
    thread.deadline = timeout.map(|timeout| thread.deadline.unwrap_or(now.saturating_add(timeout)));
    thread.deadline.is_some_and(|deadline| deadline <= now)
}

pub(super) fn poll(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = thread.arguments();
    let millis = |millis: u64| u64::try_from(millis as i32).ok().map(|millis| millis * 1_000_000);
    let mut swap = |place: usize, zero| std::mem::replace(&mut arguments[place], zero);
    let timeout = match thread.call() {
        libc::SYS_poll => millis(swap(2, 0)),
        libc::SYS_epoll_wait | libc::SYS_epoll_pwait => millis(swap(3, 0)),
        libc::SYS_ppoll => timespec(thread, swap(2, vdso::ZEROS))?,
        libc::SYS_epoll_pwait2 => timespec(thread, swap(3, vdso::ZEROS))?,
        libc::SYS_pselect6 => timespec(thread, swap(4, vdso::ZEROS))?,
        _ => timeval(thread, swap(4, vdso::ZEROS))?,
    };
    let timeout = match timeout {
        Some(0) if thread.streak < BUSY_STREAK => return PASS,
        Some(0) => Some(BUSY_TIMEOUT),
        other => other,
    };
    match epoll::has_events(tracer, thread) {
        Some(true) => return PASS,
        Some(false) if has_timed_out(tracer, thread, timeout) => return returns(0),
        Some(false) => return PARK,
        None => {}
    }
    // Without a timeout these would not look for the signals that their mask lets through.
    if let (libc::SYS_epoll_pwait | libc::SYS_epoll_pwait2, [.., mask @ (1..), _]) = (thread.call(), arguments)
        && is_pending(thread, !thread.read_words::<1>(mask)?[0])
    {
        return PASS;
    }
    let sets = descriptor_sets(thread)?;
    let result = thread.probe(thread.call(), arguments)?;
    if result == 0 && !has_timed_out(tracer, thread, timeout) {
        sets.iter().try_for_each(|(address, set)| thread.write(*address, set))?;
        return PARK;
    }
    // `select` says how much of its timeout is left.
    if let Some(deadline) = thread.deadline.filter(|_| is_select(thread)) {
        let left = deadline.saturating_sub(tracer.clock.now());
        let unit = if thread.call() == libc::SYS_select { 1_000 } else { 1 };
        let _ = thread.write_words(thread.arguments()[4], [left / SECOND, left % SECOND / unit]);
    }
    match result {
        // The kernel's internal codes for a call that a signal interrupted.
        -516..=-512 => Err(Errno::EINTR.into()),
        result => returns(result),
    }
}

/// `epoll_ctl`. Asio wakes another thread with it, and MongoDB then spins until that thread has run. So that thread goes first.
pub(super) fn control(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let is_waiting = |other: &&mut Thread| {
        let is_polling = matches!(other.state, State::Parked(Wait::Files) | State::Ready(Resume::Repeat))
            && other.call() == libc::SYS_epoll_wait;
        is_polling && other.process == thread.process && other.descriptor() == thread.descriptor()
    };
    let is_modified = thread.arguments()[1] as i32 == libc::EPOLL_CTL_MOD;
    let Some(other) = tracer.threads.iter_mut().find(is_waiting).filter(|_| is_modified) else {
        return files::change(tracer, thread);
    };
    other.state = State::Ready(Resume::Repeat);
    // Each change of the disk ends a turn.
    other.first_turns = 8;
    tracer.must_switch = true;
    tracer.files_changed = true;
    returns(thread.probe(thread.call(), thread.arguments())?)
}

fn is_select(thread: &Thread) -> bool {
    matches!(thread.call(), libc::SYS_select | libc::SYS_pselect6)
}

/// The arguments that `select` overwrites with its result.
fn descriptor_sets(thread: &Thread) -> nix::Result<Vec<(u64, Vec<u8>)>> {
    let [count, read, write, except, ..] = thread.arguments();
    let sets = [read, write, except].into_iter().filter(|address| is_select(thread) && *address != 0);
    sets.map(|address| Ok((address, thread.read(address, usize::from(count as u16).div_ceil(8))?))).collect()
}

/// `wait4` and `waitid`.
pub(super) fn child(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    /// Where a `siginfo_t` has the id of the child.
    const CHILD: u64 = 16;
    // Redis asks ten times a second.
    if tracer.processes.len() == 1 {
        return Err(Errno::ECHILD.into());
    }
    let mut arguments = thread.arguments();
    let is_waitid = thread.call() == libc::SYS_waitid;
    let layout = if is_waitid { WAITID } else { WAIT4 };
    let may_wait = arguments[layout.options] & libc::WNOHANG as u64 == 0;
    arguments[layout.options] |= libc::WNOHANG as u64;
    let usage = std::mem::take(&mut arguments[layout.usage]);
    let id = arguments[layout.id] as i32;
    let is_group = if is_waitid { arguments[0] as u32 == libc::P_PGID } else { id == 0 || id < -1 };
    let real =
        if is_group { child_in_group(tracer, thread, id.unsigned_abs().into())? } else { tracer.real_id(id as u64) };
    arguments[layout.id] = real.as_raw() as u64;
    if is_waitid && is_group {
        arguments[0] = libc::P_PID.into();
    }
    if is_waitid && arguments[2] == 0 {
        arguments[2] = vdso::SCRATCH;
    }
    let result = thread.attempt(thread.call(), arguments)?;
    // `waitid` returns 0 whether it has found a child or not.
    let found = if is_waitid { thread.read_int(arguments[2] + CHILD)? } else { result as i32 };
    thread.write_words(usage, system::NO_USAGE)?;
    match found {
        0 if may_wait => PARK,
        _ if is_waitid => {
            tracer.show_id_at(thread, arguments[2] + CHILD)?;
            returns(0)
        }
        _ => returns(tracer.shown_id(Pid::from_raw(found))),
    }
}

/// A child in a group, if possible one that has ended. The kernel does not know the program's groups. 0 is the caller's.
fn child_in_group(tracer: &mut Tracer, thread: &Thread, group: i64) -> nix::Result<Pid> {
    let group = if group == 0 { tracer.process(thread, 0)?.group } else { group };
    let children = tracer.processes_where(|child| child.parent == Some(thread.process) && child.group == group);
    children.into_iter().min_by_key(|child| !tracer.processes[child].has_ended).ok_or(Errno::ECHILD)
}

/// Whether one of these signals waits for a thread.
pub(super) fn is_pending(thread: &Thread, signals: u64) -> bool {
    thread.signal_sets(["SigPnd:", "ShdPnd:"]).iter().any(|pending| pending & signals != 0)
}

pub(super) fn signal(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [set, info, timeout, ..] = thread.arguments();
    let (awaited, timeout) = match thread.call() {
        libc::SYS_rt_sigtimedwait => (thread.read_words::<1>(set)?[0], timespec(thread, timeout)?),
        libc::SYS_rt_sigsuspend => (!thread.read_words::<1>(set)?[0], None),
        _ => return Ok(State::Parked(Wait::Time)),
    };
    if !is_pending(thread, awaited) {
        return if has_timed_out(tracer, thread, timeout) { Err(Errno::EAGAIN.into()) } else { PARK };
    }
    if thread.call() == libc::SYS_rt_sigsuspend || info == 0 {
        return PASS;
    }
    let signal = thread.attempt(thread.call(), thread.arguments())?;
    tracer.show_sender(thread, info)?;
    returns(signal as i64)
}
