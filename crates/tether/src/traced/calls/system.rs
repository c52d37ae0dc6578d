//! What a program learns about its machine from system calls, its random bytes, and the end of a thread.

use super::{Answer, PASS, returns};
use crate::traced::Tracer;
use crate::traced::thread::{State, Thread, Wait};
use nix::errno::Errno;
use rand_chacha::rand_core::Rng;

/// The most random bytes of one call, as in Linux.
const MOST_RANDOM: u64 = (32 << 20) - 1;

/// The CPU time and the memory that a program has used read as zero.
pub(super) const NO_USAGE: [u64; 18] = [0; 18];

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
pub(super) fn cores(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [id, (8..), address, ..] = thread.arguments() else { return Err(Errno::EINVAL.into()) };
    tracer.find(thread, id)?;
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

/// `uname`, with the name of the simulated machine.
pub(super) fn host_name(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    const FIELD: usize = 65;
    thread.attempt(thread.call(), thread.arguments())?;
    let mut name = tracer.machine.name.clone().into_bytes();
    name.resize(FIELD, 0);
    thread.write(thread.arguments()[0] + FIELD as u64, &name)?;
    returns(0)
}

/// `getrusage`.
pub(super) fn usage(_: &mut Tracer, thread: &mut Thread) -> Answer {
    thread.write_words(thread.arguments()[1], NO_USAGE)?;
    returns(0)
}

/// Linux reports the end of a process's first thread only after all others, so that thread waits for them here.
pub(super) fn exit(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if tracer.threads.iter().any(|other| other.process == thread.id) { Ok(State::Parked(Wait::Files)) } else { PASS }
}
