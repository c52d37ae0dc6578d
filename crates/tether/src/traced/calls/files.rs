//! Reading, writing and closing. What happens depends on what the descriptor points to.

use super::{Answer, Failure, PASS, disk, returns, system, timers, transfer};
use crate::output::Output;
use crate::traced::descriptors::{self, Target};
use crate::traced::thread::{Resume, State, Thread, Wait};
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc;
use nix::unistd::Pid;
use rustix::fs::FileType;

/// How many bytes are copied from a program at once.
const CHUNK: u64 = 1 << 16;

/// The most buffers of one call, as in Linux.
const MOST_BUFFERS: u64 = 1_024;

/// The flags of a call that sends or receives.
pub(super) fn message_flags(thread: &Thread) -> i32 {
    match (thread.call(), thread.arguments()) {
        (libc::SYS_recvfrom | libc::SYS_sendto, [_, _, _, flags, ..]) => flags as i32,
        (libc::SYS_recvmsg | libc::SYS_sendmsg, [_, _, flags, ..]) => flags as i32,
        _ => 0,
    }
}

/// Whether a thread's call would wait if its file were not ready.
pub(super) fn is_blocking(tracer: &mut Tracer, thread: &Thread) -> bool {
    let is_empty = thread.call() == libc::SYS_read && thread.arguments()[2] == 0;
    !is_empty && message_flags(thread) & libc::MSG_DONTWAIT == 0 && tracer.descriptors.is_blocking(thread)
}

/// Whether the file of a thread's call is ready for `POLLIN` or `POLLOUT`.
pub(super) fn is_ready(thread: &mut Thread, event: i16) -> nix::Result<bool> {
    thread.write_words(vdso::SCRATCH, [u64::from(thread.descriptor()) | (event as u64) << 32])?;
    Ok(thread.probe(libc::SYS_poll, [vdso::SCRATCH, 1, 0, 0, 0, 0])? > 0)
}

/// The address and the length of each buffer of a call.
pub(super) fn buffers(thread: &Thread) -> nix::Result<Vec<[u64; 2]>> {
    let [_, address, count, ..] = thread.arguments();
    let [list, count] = match thread.call() {
        libc::SYS_readv | libc::SYS_writev | libc::SYS_pwritev => [address, count],
        libc::SYS_recvmsg | libc::SYS_sendmsg => thread.read_words(address + 16)?,
        _ => return Ok(vec![[address, count]]),
    };
    if count > MOST_BUFFERS {
        return Err(Errno::EINVAL);
    }
    (0..count).map(|place| thread.read_words(list + 16 * place)).collect()
}

pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let may_pass = std::mem::take(&mut thread.may_pass);
    match tracer.descriptors.target(thread) {
        Target::Input if tracer.input.would_block() => Ok(State::Parked(Wait::Input)),
        Target::Random => {
            let buffer = buffers(thread)?.into_iter().find(|[_, length]| *length > 0);
            system::fill(tracer, thread, buffer.unwrap_or_default())
        }
        Target::Socket(socket) => transfer::receive(tracer, thread, socket),
        Target::Timer(timer) => timers::read(tracer, thread, timer),
        Target::Channel if !may_pass && is_blocking(tracer, thread) => {
            thread.may_pass = is_ready(thread, libc::POLLIN)?;
            Ok(if thread.may_pass { State::Ready(Resume::Repeat) } else { State::Parked(Wait::Files) })
        }
        Target::Channel => change(tracer, thread),
        _ => PASS,
    }
}

pub(super) fn write(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let is_plain = matches!(thread.call(), libc::SYS_write | libc::SYS_writev);
    let take = match tracer.descriptors.target(thread) {
        Target::Socket(socket) => return transfer::send(tracer, thread, socket),
        Target::Channel if thread.call() == libc::SYS_write && is_blocking(tracer, thread) => {
            return write_pipe(tracer, thread);
        }
        Target::Channel => return transfer::send_locally(tracer, thread),
        Target::Output if is_plain => Output::print,
        Target::Log if is_plain => Output::log,
        // The bytes of `sendfile` would bypass the tracer. Programs then copy them themselves.
        Target::Output | Target::Log => return Err(Errno::EINVAL.into()),
        _ => return disk::write(tracer, thread),
    };
    let mut written = 0;
    for [address, length] in buffers(thread)? {
        for done in (0..length).step_by(CHUNK as usize) {
            let bytes = thread.read(address + done, CHUNK.min(length - done) as usize)?;
            take(&mut tracer.output, &bytes).map_err(Failure::Program)?;
        }
        written += length as i64;
    }
    tracer.must_yield |= tracer.machine.yields_after_logs && !tracer.output.step.log.is_empty();
    returns(written)
}

/// A blocking write to a pipe. It goes in pieces for which there is room, and the thread is parked while there is none.
fn write_pipe(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [file, address, length, ..] = thread.arguments();
    if descriptors::file(thread, file as u32).is_none_or(|file| FileType::from_raw_mode(file.st_mode) != FileType::Fifo)
    {
        return change(tracer, thread);
    }
    let mut written = std::mem::take(&mut thread.written);
    while written < length {
        if !is_ready(thread, libc::POLLOUT)? {
            thread.written = written;
            return Ok(State::Parked(Wait::Files));
        }
        let piece = (length - written).min(libc::PIPE_BUF as u64);
        written += thread.attempt(libc::SYS_write, [file, address + written, piece, 0, 0, 0])?;
        change(tracer, thread)?;
    }
    returns(written as i64)
}

pub(super) fn close(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let closed = match (thread.call(), thread.arguments()) {
        (libc::SYS_close_range, _) => None,
        (libc::SYS_close, [descriptor, ..]) | (_, [_, descriptor, ..]) => Some(descriptor as u32),
    };
    tracer.descriptors.forget(thread.process, closed);
    tracer.network.may_have_closed = true;
    change(tracer, thread)
}

/// The commands that the filter does not let pass.
pub(super) fn fcntl(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [file, command, owner, ..] = thread.arguments();
    match command as i32 {
        libc::F_SETFL => tracer.descriptors.forget_flags(),
        libc::F_SETOWN => {
            return returns(thread.probe(thread.call(), [file, command, tracer.own_id(owner)?, 0, 0, 0])?);
        }
        libc::F_GETOWN => {
            let owner = thread.attempt(thread.call(), thread.arguments())?;
            return returns(tracer.shown_id(Pid::from_raw(owner as i32)));
        }
        _ => return Err(Errno::EINVAL.into()),
    }
    PASS
}

/// The same for `ioctl`. Other requests could steer a real device, and fail as they do on a file that does not have them.
pub(super) fn ioctl(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    match thread.arguments()[1] as u32 as libc::Ioctl {
        libc::FIONBIO => tracer.descriptors.forget_flags(),
        libc::FIONREAD | libc::FIOASYNC | libc::TIOCOUTQ => {}
        _ => return Err(Errno::ENOTTY.into()),
    }
    PASS
}

/// A call that may end the wait of another thread.
pub(super) fn change(tracer: &mut Tracer, _: &mut Thread) -> Answer {
    tracer.files_changed |=
        tracer.threads.iter().any(|other| matches!(other.state, State::Parked(Wait::Files | Wait::Kernel)));
    PASS
}
