//! Reading, writing and closing. What happens depends on what the descriptor points to.

use super::{Answer, Failure, PASS, channels, disk, interfaces, locks, poll, returns, system, timers, transfer};
use crate::Trouble;
use crate::folder::lock;
use crate::output::Output;
use crate::traced::descriptors::{self, Channel, Target};
use crate::traced::thread::{State, Thread, Wait};
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc;
use nix::unistd::Pid;

/// How many bytes are copied from a program at once.
const CHUNK: u64 = 1 << 16;

/// The most buffers of one call, as in Linux.
const MOST_BUFFERS: u64 = 1_024;

const F_GETOWN_EX: i32 = 16;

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
    !is_empty
        && message_flags(thread) & libc::MSG_DONTWAIT == 0
        && tracer.descriptors.flags(thread) & libc::O_NONBLOCK == 0
}

/// Parks a thread whose file is not ready, unless it does not block or its timeout has passed. It has `written` so many bytes.
pub(super) fn wait(tracer: &mut Tracer, thread: &mut Thread, timeout: Option<u64>, written: u64) -> Answer {
    if is_blocking(tracer, thread) && !poll::has_timed_out(tracer, thread, timeout) {
        thread.written = written;
        return Ok(State::Parked(Wait::Files));
    }
    if written > 0 { returns(written as i64) } else { Err(Errno::EAGAIN.into()) }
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
        libc::SYS_readv | libc::SYS_writev | libc::SYS_pwritev | libc::SYS_pwritev2 => [address, count],
        libc::SYS_recvmsg | libc::SYS_sendmsg => thread.read_words(address + 16)?,
        _ => return Ok(vec![[address, count]]),
    };
    if count > MOST_BUFFERS {
        return Err(Errno::EINVAL);
    }
    (0..count).map(|place| thread.read_words(list + 16 * place)).collect()
}

/// The same without their first bytes.
pub(super) fn buffers_behind(thread: &Thread, mut skipped: u64) -> nix::Result<Vec<[u64; 2]>> {
    let rest = buffers(thread)?.into_iter().map(|[address, length]| {
        let here = skipped.min(length);
        skipped -= here;
        [address + here, length - here]
    });
    Ok(rest.filter(|[_, length]| *length > 0).collect())
}

/// How many bytes a call asks for.
pub(super) fn length(thread: &Thread) -> nix::Result<u64> {
    if thread.call() == libc::SYS_sendfile {
        return Ok(thread.arguments()[3]);
    }
    Ok(buffers(thread)?.iter().fold(0, |sum: u64, [_, length]| sum.saturating_add(*length)))
}

/// The arguments of a call that sends or receives, with `MSG_DONTWAIT`.
pub(super) fn without_waiting(thread: &Thread) -> [u64; 6] {
    let mut arguments = thread.arguments();
    match thread.call() {
        libc::SYS_recvfrom | libc::SYS_sendto => arguments[3] |= libc::MSG_DONTWAIT as u64,
        libc::SYS_recvmsg | libc::SYS_sendmsg => arguments[2] |= libc::MSG_DONTWAIT as u64,
        _ => {}
    }
    arguments
}

pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let may_pass = std::mem::take(&mut thread.may_pass);
    match tracer.descriptors.target(thread) {
        Target::Input if tracer.input.would_block() => Ok(State::Parked(Wait::Input)),
        Target::Socket(socket) if tracer.network.sockets[socket].read_from > tracer.clock.now() => {
            Ok(State::Parked(Wait::Processor(tracer.network.sockets[socket].read_from)))
        }
        Target::Random => {
            let buffer = buffers(thread)?.into_iter().find(|[_, length]| *length > 0);
            system::fill(tracer, thread, buffer.unwrap_or_default())
        }
        Target::Socket(socket) => transfer::receive(tracer, thread, socket),
        Target::Timer(timer) => timers::read(tracer, thread, timer),
        Target::Channel(channel) => channels::read(tracer, thread, channel, may_pass),
        _ => PASS,
    }
}

pub(super) fn write(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let is_plain = matches!(thread.call(), libc::SYS_write | libc::SYS_writev);
    let written = std::mem::take(&mut thread.written);
    let target = tracer.descriptors.target(thread);
    if is_plain && written == 0 && matches!(target, Target::File | Target::Channel(Channel::Pipe | Channel::Unix)) {
        // The call itself reports a bad buffer.
        let _ = copy(thread, |bytes| {
            tracer.watch_lines(thread, bytes);
            Ok(())
        });
    }
    let take = match target {
        Target::Socket(socket) => return transfer::send(tracer, thread, socket, written),
        Target::Channel(channel) => return channels::write(tracer, thread, channel, written),
        Target::Output if is_plain => Output::print,
        Target::Log if is_plain => Output::log,
        // The bytes of `sendfile` would bypass the tracer. Programs then copy them themselves.
        Target::Output | Target::Log => return Err(Errno::EINVAL.into()),
        _ => return disk::write(tracer, thread),
    };
    let written = copy(thread, |bytes| take(&mut tracer.output, bytes))?;
    tracer.must_yield |= tracer.machine.yields_after_logs && !tracer.output.step.log.is_empty();
    returns(written)
}

/// Hands over the bytes of a write in pieces, and returns their number.
fn copy(thread: &Thread, mut take: impl FnMut(&[u8]) -> Result<(), Trouble>) -> Result<i64, Failure> {
    let mut copied = 0;
    for [address, length] in buffers(thread)? {
        for done in (0..length).step_by(CHUNK as usize) {
            take(&thread.read(address + done, CHUNK.min(length - done) as usize)?).map_err(Failure::Program)?;
        }
        copied += length as i64;
    }
    Ok(copied)
}

pub(super) fn close(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let closed = match (thread.call(), thread.arguments()) {
        (libc::SYS_close_range, _) => None,
        (libc::SYS_close, [descriptor, ..]) | (_, [_, descriptor, ..]) => Some(descriptor as u32),
    };
    if let (libc::SYS_dup2 | libc::SYS_dup3, Some(to)) = (thread.call(), closed) {
        tracer.note_redirection(thread, thread.descriptor(), to);
    }
    // A Unix socket may have descriptors in its queue.
    tracer.network.may_have_closed |= thread.call() != libc::SYS_close
        || matches!(tracer.descriptors.target(thread), Target::Socket(_) | Target::Channel(Channel::Unix));
    if lock(&tracer.journal).awaits_close()
        && let Some(file) = closed.and_then(|closed| descriptors::file(thread, closed))
    {
        lock(&tracer.journal).close(file.st_ino);
    }
    tracer.descriptors.forget(thread.process, closed);
    change(tracer, thread)
}

/// The commands that the filter does not let pass.
pub(super) fn fcntl(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [file, command, owner, ..] = thread.arguments();
    match command as i32 {
        libc::F_SETFL => tracer.descriptors.forget_flags(),
        libc::F_GETLK | libc::F_SETLK | libc::F_SETLKW | libc::F_OFD_GETLK | libc::F_OFD_SETLK | libc::F_OFD_SETLKW => {
            return locks::lock(tracer, thread);
        }
        libc::F_SETOWN => {
            tracer.has_file_owners = true;
            return returns(thread.probe(thread.call(), [file, command, tracer.own_id(thread, owner)?, 0, 0, 0])?);
        }
        libc::F_GETOWN => {
            let owner = thread.attempt(thread.call(), thread.arguments())?;
            return returns(tracer.shown_id(Pid::from_raw(owner as i32)));
        }
        // The C library makes `F_GETOWN` from it. The id lies behind the kind of the owner.
        F_GETOWN_EX => {
            thread.attempt(thread.call(), thread.arguments())?;
            tracer.show_id_at(thread, owner + 4)?;
            return returns(0);
        }
        _ => return Err(Errno::EINVAL.into()),
    }
    PASS
}

/// The same for `ioctl`. Other requests could steer a real device, and fail as they do on a file that does not have them.
pub(super) fn ioctl(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [_, request, place, ..] = thread.arguments();
    let count = |count: usize| {
        thread.write(place, &(count as u32).to_le_bytes())?;
        returns(0)
    };
    match (request as u32 as libc::Ioctl, tracer.descriptors.target(thread)) {
        (libc::FIONBIO, _) => tracer.descriptors.forget_flags(),
        (libc::FIONREAD, Target::Socket(socket)) if tracer.network.sockets[socket].is_udp => {
            return count(tracer.network.sockets[socket].datagrams.front().map_or(0, |(_, bytes)| bytes.len()));
        }
        (libc::TIOCOUTQ, Target::Socket(_)) => return count(0),
        (libc::FIONREAD | libc::FIOASYNC | libc::TIOCOUTQ, _) => {}
        (_, Target::Socket(_) | Target::Channel(Channel::Unix)) => return interfaces::ioctl(tracer, thread),
        _ if descriptors::file(thread, thread.descriptor()).is_none() => return Err(Errno::EBADF.into()),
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
