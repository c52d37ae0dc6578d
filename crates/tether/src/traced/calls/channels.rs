//! Pipes, Unix sockets and event counters. The kernel has their data, and the tracer only keeps it from blocking a thread.

use super::{Answer, files, returns, unix};
use crate::traced::Tracer;
use crate::traced::descriptors::Channel;
use crate::traced::thread::{Resume, State, Thread};
use nix::errno::Errno;
use nix::libc::*;

/// Where a `signalfd_siginfo` has its sender and the CPU times of a child.
const SENDER: u64 = 12;
const TIMES: u64 = 56;

/// Whether a call would block. One on the wrong end of a pipe fails at once.
fn may_block(tracer: &mut Tracer, thread: &Thread, wrong_mode: i32) -> bool {
    files::is_blocking(tracer, thread) && tracer.descriptors.flags(thread) & O_ACCMODE != wrong_mode
}

/// Reading and `accept`. `may_pass` says that the call was found not to block.
pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread, channel: Channel, may_pass: bool) -> Answer {
    if !may_pass && may_block(tracer, thread, O_WRONLY) {
        if !files::is_ready(thread, POLLIN)? {
            return files::wait(tracer, thread, None, 0);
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

/// A blocking write goes in pieces for which there is room, and the thread is parked while there is none.
pub(super) fn write(tracer: &mut Tracer, thread: &mut Thread, channel: Channel, mut written: u64) -> Answer {
    unix::guard(tracer, thread)?;
    let is_stream = channel == Channel::Pipe && thread.call() != SYS_sendfile;
    if !is_stream || !may_block(tracer, thread, O_RDONLY) {
        return files::change(tracer, thread);
    }
    let length = files::length(thread)?;
    loop {
        match write_pipe(thread, written) {
            Ok(piece) => written += piece,
            Err(Errno::EAGAIN) => return files::wait(tracer, thread, None, written),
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
