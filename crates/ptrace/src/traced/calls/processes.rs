//! Calls about the ids, groups and priorities of processes, and those that send signals.

use super::{Answer, Failure, PASS, returns};
use crate::traced::Tracer;
use crate::traced::termination::is_shell;
use crate::traced::thread::Thread;
use nix::errno::Errno;
use nix::libc::*;
use nix::sys::ptrace;
use nix::unistd::Pid;

/// The parent of the first process and of orphans.
const INIT: i32 = 1;

/// The new thread or process is traced in its turn.
pub(super) fn fork(_: &mut Tracer, thread: &mut Thread) -> Answer {
    thread.is_before_fork = true;
    PASS
}

/// `getpid`, `gettid` and `getppid`.
pub(super) fn id(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    match thread.call() {
        SYS_getpid => returns(tracer.shown_id(thread.process)),
        SYS_gettid => returns(tracer.shown_id(thread.id)),
        _ => {
            let parent = Pid::from_raw(thread.probe(thread.call(), thread.arguments())? as i32);
            returns(tracer.shown_id(parent).max(INIT.into()))
        }
    }
}

/// `getpgid`, `getpgrp` and `getsid`.
pub(super) fn group(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let id = if thread.call() == SYS_getpgrp { 0 } else { thread.arguments()[0] };
    let process = tracer.process(thread, id)?;
    returns(if thread.call() == SYS_getsid { process.session } else { process.group })
}

/// `setsid`. The first process may call it although it leads a group, as one that a script has started could.
pub(super) fn new_session(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let id = tracer.shown_id(thread.process);
    if thread.process != tracer.group.0 && !tracer.processes_where(|process| process.group == id).is_empty() {
        return Err(Errno::EPERM.into());
    }
    let process = tracer.process(thread, 0)?;
    process.group = id;
    process.session = id;
    returns(id)
}

/// `setpgid`.
pub(super) fn join_group(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [id, group, ..] = thread.arguments();
    let (_, real) = tracer.find(thread, id)?;
    let own = tracer.shown_id(real);
    let group = match group as i32 {
        ..0 => return Err(Errno::EINVAL.into()),
        0 => own,
        group => group.into(),
    };
    let session = tracer.process(thread, 0)?.session;
    let members = tracer.processes_where(|process| process.group == group && process.session == session);
    let process = tracer.process(thread, id)?;
    if real != thread.process && process.parent != Some(thread.process) {
        return Err(Errno::ESRCH.into());
    }
    if process.session != session || group != own && (members.is_empty() || session == own) {
        return Err(Errno::EPERM.into());
    }
    process.group = group;
    returns(0)
}

/// `getpriority` and `setpriority`. The real priority stays as it is.
pub(super) fn priority(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [kind, id, nice, ..] = thread.arguments();
    // A group or a user stands for the caller.
    let process = tracer.process(thread, if kind == 0 { id } else { 0 })?;
    if thread.call() == SYS_getpriority {
        return returns((20 - process.nice).into());
    }
    process.nice = (nice as i32).clamp(-20, 19);
    returns(0)
}

/// The calls that send a signal. They reach only the program's own threads.
pub(super) fn signal(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = thread.arguments();
    let index = usize::from([SYS_tgkill, SYS_rt_tgsigqueueinfo].contains(&thread.call()));
    let signal = arguments[index + 1] as i32;
    tracer.may_kill |= signal == SIGKILL;
    let mut targets = match arguments[index] as i32 {
        _ if !(0..=64).contains(&signal) => return Err(Errno::EINVAL.into()),
        INIT => return returns(0),
        2.. => vec![tracer.find(thread, arguments[index])?],
        _ if thread.call() != SYS_kill => return Err(Errno::EINVAL.into()),
        -1 => {
            tracer.processes_where(|_| true).into_iter().filter(|id| *id != thread.process).map(|id| (id, id)).collect()
        }
        id => {
            let group = if id == 0 { tracer.process(thread, 0)?.group } else { -i64::from(id) };
            tracer.processes_where(|process| process.group == group).into_iter().map(|id| (id, id)).collect()
        }
    };
    // The signal may end the caller, so it comes last.
    targets.sort_by_key(|(_, process)| *process == thread.process);
    let mut result = -i64::from(ESRCH);
    arguments[0] = tracer.real_id(arguments[0]).as_raw() as u64;
    for (id, process) in targets {
        arguments[index] = id.as_raw() as u64;
        // A probe must not end its own thread.
        if signal == SIGKILL && process == thread.process {
            ptrace::setregs(thread.id, thread.with(arguments))?;
            return PASS;
        }
        result = result.max(send(tracer, thread, process, signal, arguments)?);
    }
    returns(result)
}

/// Makes the call of a thread for one process, and returns its result.
fn send(tracer: &mut Tracer, thread: &mut Thread, to: Pid, signal: i32, arguments: [u64; 6]) -> Result<i64, Failure> {
    if signal == SIGTERM && to != thread.process && tracer.is_terminated(thread.process) && is_shell(to) {
        tracer.terminate_from(to);
        return Ok(0);
    }
    // The watchdog needs the real `SIGSTOP`.
    let result = if signal == SIGSTOP { 0 } else { thread.probe(thread.call(), arguments)? };
    match signal {
        _ if result != 0 || signal == 0 => return Ok(result),
        // Go preempts goroutines with it. A parked thread runs none, so the signal waits until that thread goes on.
        SIGURG if thread.call() == SYS_tgkill => {
            tracer.threads.iter_mut().for_each(|other| other.may_have_signal |= other.process == to);
            return Ok(0);
        }
        SIGKILL => tracer.await_end(to).map_err(Failure::Program)?,
        SIGSTOP => tracer.stopped.push(to),
        SIGCONT => tracer.stopped.retain(|other| *other != to),
        _ => {}
    }
    tracer.signalled.push(to);
    Ok(0)
}

/// The options of `prctl` that the filter does not let pass.
pub(super) fn control(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    match thread.arguments()[0] as i32 {
        // The first would lock the tracer out, and the second let strangers in.
        PR_SET_DUMPABLE | PR_SET_PTRACER => returns(0),
        PR_SET_PDEATHSIG => {
            tracer.may_kill |= thread.arguments()[1] as i32 == SIGKILL;
            PASS
        }
        _ => Err(Errno::EINVAL.into()),
    }
}
