//! Pipes, Unix sockets and event counters. The kernel has their data, and the tracer only keeps it from blocking a thread.

use super::time::timeval;
use super::{Answer, files, returns, unix};
use crate::traced::descriptors::Channel;
use crate::traced::thread::{Resume, State, Thread, Wait};
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc::*;

/// `MSG_WAITALL` waits for at most so many bytes, because a Unix socket may not hold more.
const MOST_AWAITED: u64 = 64 << 10;

/// Where a `signalfd_siginfo` has its sender and the CPU times of a child.
const SENDER: u64 = 12;
const TIMES: u64 = 56;

/// Whether a call would block. One on the wrong end of a pipe fails at once.
fn may_block(tracer: &mut Tracer, thread: &Thread, wrong_mode: i32) -> bool {
    files::is_blocking(tracer, thread) && tracer.descriptors.flags(thread) & O_ACCMODE != wrong_mode
}

/// Lets the kernel write an option of a Unix socket to the scratch page.
fn ask_option(thread: &mut Thread, name: i32) -> nix::Result<u64> {
    let length = vdso::SCRATCH + 16;
    thread.write_words(length, [16])?;
    thread
        .attempt(SYS_getsockopt, [thread.descriptor().into(), SOL_SOCKET as u64, name as u64, vdso::SCRATCH, length, 0])
}

fn wait(tracer: &mut Tracer, thread: &mut Thread, timeout: i32, written: u64) -> Answer {
    let is_known = tracer.has_unix_timeouts && ask_option(thread, timeout).is_ok();
    let timeout = if is_known { timeval(thread, vdso::SCRATCH)? } else { None };
    files::wait(tracer, thread, timeout.filter(|timeout| *timeout > 0), written)
}

/// Reading and `accept`. `may_pass` says that the call was found not to block.
pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread, channel: Channel, may_pass: bool) -> Answer {
    if !may_pass && may_block(tracer, thread, O_WRONLY) {
        if !files::is_ready(thread, POLLIN)? || awaits_more(thread)? {
            return wait(tracer, thread, SO_RCVTIMEO, 0);
        }
        thread.may_pass = true;
        return Ok(State::Ready(Resume::Repeat));
    }
    let pass = files::change(tracer, thread);
    match channel {
        Channel::Unix => unix::call_with_names(tracer, thread),
        Channel::Signals if thread.call() == SYS_read => {
            let start = thread.arguments()[1];
            let length = thread.attempt(SYS_read, thread.arguments())?;
            for info in (start..start + length).step_by(size_of::<signalfd_siginfo>()) {
                tracer.show_id_at(thread, info + SENDER)?;
                thread.write_words(info + TIMES, [0, 0])?;
            }
            returns(length as i64)
        }
        _ => pass,
    }
}

/// Whether a call with `MSG_WAITALL` must wait for more bytes.
fn awaits_more(thread: &mut Thread) -> nix::Result<bool> {
    if files::message_flags(thread) & MSG_WAITALL == 0 || files::is_ready(thread, POLLRDHUP)? {
        return Ok(false);
    }
    thread.attempt(SYS_ioctl, [thread.descriptor().into(), FIONREAD, vdso::SCRATCH, 0, 0, 0])?;
    if thread.read_int(vdso::SCRATCH)? as u64 >= files::length(thread)?.min(MOST_AWAITED) {
        return Ok(false);
    }
    ask_option(thread, SO_TYPE)?;
    Ok(thread.read_int(vdso::SCRATCH)? == SOCK_STREAM)
}

/// A blocking write goes in pieces for which there is room, and the thread is parked while there is none.
pub(super) fn write(tracer: &mut Tracer, thread: &mut Thread, channel: Channel, mut written: u64) -> Answer {
    unix::guard(tracer, thread)?;
    let is_stream = matches!(channel, Channel::Pipe | Channel::Unix) && thread.call() != SYS_sendfile;
    if !is_stream || !may_block(tracer, thread, O_RDONLY) {
        return files::change(tracer, thread);
    }
    let length = files::length(thread)?;
    loop {
        let piece = if channel == Channel::Pipe { write_pipe(thread, written) } else { write_socket(thread, written) };
        match piece {
            Ok(piece) => written += piece,
            Err(Errno::EAGAIN) => return wait(tracer, thread, SO_SNDTIMEO, written),
            Err(error) if written == 0 => return Err(error.into()),
            Err(_) => return returns(written as i64),
        }
        files::change(tracer, thread)?;
        if written >= length {
            return returns(written as i64);
        }
    }
}

fn write_pipe(thread: &mut Thread, written: u64) -> nix::Result<u64> {
    if !files::is_ready(thread, POLLOUT)? {
        return Err(Errno::EAGAIN);
    }
    // So much fits a pipe that is ready.
    if files::length(thread)? <= PIPE_BUF as u64 {
        return thread.attempt(thread.call(), thread.arguments());
    }
    let [address, length] = files::buffers_behind(thread, written)?[0];
    thread.attempt(SYS_write, [thread.descriptor().into(), address, length.min(PIPE_BUF as u64), 0, 0, 0])
}

fn write_socket(thread: &mut Thread, written: u64) -> nix::Result<u64> {
    let [file, buffer, count, ..] = thread.arguments();
    let flags = (files::message_flags(thread) | MSG_DONTWAIT) as u64;
    match thread.call() {
        _ if written > 0 => {
            let [address, length] = files::buffers_behind(thread, written)?[0];
            thread.attempt(SYS_sendto, [file, address, length, flags, 0, 0])
        }
        SYS_write => thread.attempt(SYS_sendto, [file, buffer, count, flags, 0, 0]),
        SYS_writev => {
            thread.write_words(vdso::SCRATCH, [0, 0, buffer, count, 0, 0, 0])?;
            thread.attempt(SYS_sendmsg, [file, vdso::SCRATCH, flags, 0, 0, 0])
        }
        call => thread.attempt(call, files::without_waiting(thread)),
    }
}

/// Opening a FIFO waits for its other end. The flags are the argument with this index.
pub(super) fn open_fifo(tracer: &mut Tracer, thread: &mut Thread, index: usize) -> Answer {
    let mut arguments = thread.arguments();
    let flags = arguments[index];
    let mode = flags as i32 & O_ACCMODE;
    if flags as i32 & (O_NONBLOCK | O_PATH) != 0 || mode == O_RDWR {
        return files::change(tracer, thread);
    }
    arguments[index] |= O_NONBLOCK as u64;
    let is_repeated = thread.opened.is_some();
    let opened = thread.opened.take().map_or_else(|| thread.attempt(thread.call(), arguments), Ok);
    let file = match opened {
        Err(Errno::ENXIO) => None,
        opened => Some(opened?),
    };
    let Some(file) = file.filter(|file| mode == O_WRONLY || has_writer(thread, *file) == Ok(true)) else {
        // Two threads that wait for different FIFOs must not wake each other for ever.
        tracer.files_changed |= file.is_some() && !is_repeated;
        thread.opened = file;
        return Ok(State::Parked(Wait::Files));
    };
    thread.attempt(SYS_fcntl, [file, F_SETFL as u64, flags, 0, 0, 0])?;
    tracer.files_changed = true;
    returns(file as i64)
}

/// Whether the other end of a FIFO is open, or was.
fn has_writer(thread: &mut Thread, file: u64) -> nix::Result<bool> {
    thread.write_words(vdso::SCRATCH, [file | (POLLIN as u64) << 32])?;
    // Without data, a read finds the end of the file only if there is no writer.
    Ok(thread.probe(SYS_poll, [vdso::SCRATCH, 1, 0, 0, 0, 0])? > 0
        || thread.probe(SYS_read, [file, vdso::SCRATCH, 1, 0, 0, 0])? != 0)
}
