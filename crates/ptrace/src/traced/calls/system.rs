//! What a program learns about its machine from system calls, its random bytes, and the end of a thread.

use super::{Answer, PASS, returns};
use crate::traced::Tracer;
use crate::traced::clock::SECOND;
use crate::traced::descriptors::Target;
use crate::traced::facts::MEMORY;
use crate::traced::thread::{State, Thread, Wait};
use nix::errno::Errno;
use nix::libc;
use rand_chacha::rand_core::Rng;

/// The most random bytes of one call, as in Linux.
const MOST_RANDOM: u64 = (32 << 20) - 1;

/// The CPU time and the memory that a program has used read as zero.
pub(super) const NO_USAGE: [u64; 18] = [0; 18];

/// The bytes of each file system.
const DISK: u64 = 64 << 30;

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

/// `getrusage`, `times` and `sysinfo`.
pub(super) fn usage(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [first, second, ..] = thread.arguments();
    let uptime = tracer.clock.read(libc::CLOCK_MONOTONIC);
    match thread.call() {
        libc::SYS_getrusage => thread.write_words(second, NO_USAGE)?,
        // Behind the uptime come the load, the memory, the swap, the number of processes and the unit of the sizes.
        libc::SYS_sysinfo => {
            thread.write_words(first, [uptime / SECOND, 0, 0, 0, MEMORY, MEMORY / 2, 0, 0, 0, 0, 1, 0, 0, 1])?
        }
        _ => {
            thread.write_words(first, [0; 4])?;
            return returns((uptime / (SECOND / 100)) as i64);
        }
    }
    returns(0)
}

/// `statfs` and `fstatfs`. The free room of the real disk changes all the time.
pub(super) fn file_system(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    thread.attempt(thread.call(), thread.arguments())?;
    let address = thread.arguments()[1];
    let [kind, block_size] = thread.read_words(address)?;
    let blocks = DISK / block_size.max(1);
    let free = if tracer.is_disk_full { 0 } else { blocks / 2 };
    // Behind the blocks come the inodes and the id.
    thread.write_words(address, [kind, block_size, blocks, free, free, blocks, blocks / 2, 0])?;
    returns(0)
}

/// `fstat` calls the log a terminal, so that the C library writes each line at once. A statement that waited in its buffer would be lost.
/// Standard error has no buffer, and `isatty` still says no, so programs print no colours.
pub(super) fn file_status(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    /// The places of `st_mode` and `st_rdev`, and the device `/dev/pts/0`.
    const MODE: u64 = 24;
    const DEVICE: u64 = 40;
    const TERMINAL: u64 = libc::makedev(136, 0);
    let address = match (thread.call(), thread.arguments()) {
        (libc::SYS_fstat, [_, address, ..]) => address,
        (_, [_, path, address, ..]) if thread.read(path, 1).is_ok_and(|first| first == [0]) => address,
        _ => return PASS,
    };
    if thread.descriptor() == 2 || !matches!(tracer.descriptors.target(thread), Target::Log) {
        return PASS;
    }
    thread.attempt(thread.call(), thread.arguments())?;
    thread.write(address + MODE, &(libc::S_IFCHR | 0o666).to_le_bytes())?;
    thread.write_words(address + DEVICE, [TERMINAL])?;
    returns(0)
}

/// Linux reports the end of a process's first thread only after all others, so that thread waits for them here.
pub(super) fn exit(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if tracer.threads.iter().any(|other| other.process == thread.id) { Ok(State::Parked(Wait::Files)) } else { PASS }
}
