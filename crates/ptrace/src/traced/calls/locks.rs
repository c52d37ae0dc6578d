//! Locks on files. The kernel keeps them, and a thread that must wait for one is parked.

use super::{Answer, files, returns};
use crate::traced::Tracer;
use crate::traced::thread::{State, Thread, Wait};
use nix::libc::*;

/// Where a `struct flock` has the id of the owner.
const OWNER: u64 = 24;

/// `flock`, and the commands of `fcntl` that are about locks.
pub(super) fn lock(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = thread.arguments();
    let command = arguments[1] as i32;
    let without_waiting = match command {
        _ if thread.call() == SYS_flock => command | LOCK_NB,
        F_SETLKW => F_SETLK,
        F_OFD_SETLKW => F_OFD_SETLK,
        _ => command,
    };
    arguments[1] = without_waiting as u64;
    let result = thread.probe(thread.call(), arguments)?;
    if result == -i64::from(EAGAIN) && without_waiting != command {
        return Ok(State::Parked(Wait::Files));
    }
    if result == 0 && thread.call() == SYS_fcntl && [F_GETLK, F_OFD_GETLK].contains(&command) {
        tracer.show_id_at(thread, arguments[2] + OWNER)?;
    }
    // It may have released a lock.
    files::change(tracer, thread)?;
    returns(result)
}
