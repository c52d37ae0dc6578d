//! Random bytes, cores, sockets, signals and the end of a thread.

use super::{Answer, PASS, files, returns};
use crate::traced::Tracer;
use crate::traced::thread::{Resume, State, Thread, Wait};
use nix::errno::Errno;
use nix::libc;
use rand_chacha::rand_core::Rng;

/// The most random bytes of one call, as in Linux.
const MOST_RANDOM: u64 = (32 << 20) - 1;

pub(super) fn random(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [address, length, ..] = thread.arguments();
    fill(tracer, thread, [address, length])
}

/// Fills a buffer with random bytes from the seed.
pub(super) fn fill(tracer: &mut Tracer, thread: &Thread, [address, length]: [u64; 2]) -> Answer {
    let mut bytes = vec![0; length.min(MOST_RANDOM) as usize];
    tracer.entropy.fill_bytes(&mut bytes);
    thread.write(address, &bytes)?;
    returns(bytes.len() as i64)
}

/// A program sees two cores. With one, Go would start a new goroutine only when its monitor thread looks, milliseconds later.
pub(super) fn cores(_: &mut Tracer, thread: &mut Thread) -> Answer {
    let [_, (8..), address, ..] = thread.arguments() else { return Err(Errno::EINVAL.into()) };
    thread.write_words(address, [0b11])?;
    returns(8)
}

/// Every thread runs on the first of them.
pub(super) fn core(_: &mut Tracer, thread: &mut Thread) -> Answer {
    for address in thread.arguments().into_iter().take(2).filter(|address| *address != 0) {
        thread.write(address, &[0; 4])?;
    }
    returns(0)
}

pub(super) fn socket(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if matches!(thread.arguments()[0] as i32, libc::AF_UNIX | libc::AF_NETLINK) {
        return PASS;
    }
    tracer.warn("was refused a network socket; nodes talk through standard input and output only".into());
    Err(Errno::EACCES.into())
}

/// Wakes the thread that a signal is sent to, so that it can handle the signal.
pub(super) fn signal(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let ((libc::SYS_tgkill, [_, target, signal, ..]) | (_, [target, signal, ..])) = (thread.call(), thread.arguments());
    // Go preempts goroutines with SIGURG. A parked thread runs none.
    if matches!(signal as i32, 0 | libc::SIGURG) {
        return PASS;
    }
    let is_target = |other: &Thread| other.id.as_raw() == target as i32;
    tracer.wake(1, Resume::Repeat, |other, wait| is_target(other) && wait == Wait::Input);
    tracer.wake(1, Resume::error(Errno::EINTR), |other, wait| {
        is_target(other) && matches!(wait, Wait::Time | Wait::Futex { .. })
    });
    files::change(tracer, thread)
}

/// Linux reports the end of a process's first thread only after all others, so that thread waits for them here.
pub(super) fn exit(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if tracer.threads.iter().any(|other| other.process == thread.id) { Ok(State::Parked(Wait::Files)) } else { PASS }
}
