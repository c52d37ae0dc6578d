//! Waits on an `epoll` set that the tracer answers without running the thread.
//!
//! A thread that waits for files looks again whenever one of them may have changed, and mostly finds nothing. Each look would take two
//! stops. But a set is itself a file, which is readable when it has events, so the tracer can look at a copy of its descriptor.
//!
//! Where that is not possible the thread looks itself. The run is the same either way, since the thread gets the same turns.

use super::poll::is_pending;
use crate::traced::Tracer;
use crate::traced::thread::Thread;
use nix::libc;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use std::os::fd::{AsFd, OwnedFd};

/// The set on which a thread waits, if the tracer sees in it what the thread would see.
fn set<'a>(tracer: &'a mut Tracer, thread: &mut Thread) -> Option<&'a OwnedFd> {
    let [_, _, room, _, mask, _] = thread.arguments();
    let is_plain = match thread.call() {
        libc::SYS_epoll_wait => true,
        libc::SYS_epoll_pwait | libc::SYS_epoll_pwait2 => mask == 0,
        _ => false,
    };
    if !is_plain || room as i32 <= 0 || tracer.has_file_owners || tracer.signalled.contains(&thread.process) {
        return None;
    }
    // A `signalfd` tells each reader of its own signals. If the tracer found it empty, the set would forget its event.
    thread.may_have_signal = thread.may_have_signal && is_pending(thread, u64::MAX);
    if thread.may_have_signal || !thread.is_before_call() {
        return None;
    }
    tracer.descriptors.epoll_set(thread)
}

/// Whether the call of a thread would find events, if the tracer can tell.
pub(super) fn has_events(tracer: &mut Tracer, thread: &mut Thread) -> Option<bool> {
    let mut files = [PollFd::new(set(tracer, thread)?.as_fd(), PollFlags::POLLIN)];
    poll(&mut files, PollTimeout::ZERO).ok().map(|ready| ready > 0)
}

/// Whether the tracer can answer a call anew, without letting the thread repeat it.
pub(in crate::traced) fn can_answer_again(tracer: &mut Tracer, thread: &mut Thread) -> bool {
    set(tracer, thread).is_some()
}
