//! System V shared memory. A real segment would outlive its machine, and other programs could find it by its key. So it has no key,
//! and goes with the last process that has attached it.

use super::{Answer, returns};
use crate::traced::thread::Thread;
use crate::traced::{Tracer, vdso};
use nix::errno::Errno;
use nix::libc::*;

/// The program knows a segment by its index.
pub(in crate::traced) struct Segment {
    key: i32,
    real_id: u64,
}

/// `shmget`.
pub(super) fn get(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [key, size, flags, ..] = thread.arguments();
    let key = key as i32;
    let known = tracer.segments.iter().rposition(|segment| key != IPC_PRIVATE && segment.key == key);
    let status = |index: usize| [tracer.segments[index].real_id, IPC_STAT as u64, vdso::SCRATCH, 0, 0, 0];
    match known.filter(|index| thread.attempt(SYS_shmctl, status(*index)).is_ok()) {
        Some(_) if flags as i32 & IPC_EXCL != 0 => return Err(Errno::EEXIST.into()),
        Some(index) => return returns(index as i64),
        None if key != IPC_PRIVATE && flags as i32 & IPC_CREAT == 0 => return Err(Errno::ENOENT.into()),
        None => {}
    }
    let real_id = thread.attempt(SYS_shmget, [IPC_PRIVATE as u64, size, flags, 0, 0, 0])?;
    // This keeps the segment while its creator lives.
    thread.probe(SYS_shmat, [real_id, 0, SHM_RDONLY as u64, 0, 0, 0])?;
    thread.probe(SYS_shmctl, [real_id, IPC_RMID as u64, 0, 0, 0, 0])?;
    tracer.segments.push(Segment { key, real_id });
    returns(tracer.segments.len() as i64 - 1)
}

/// `shmat` and `shmctl`.
pub(super) fn access(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let mut arguments = thread.arguments();
    let segment = tracer.segments.get_mut(arguments[0] as u32 as usize).ok_or(Errno::EINVAL)?;
    arguments[0] = segment.real_id;
    match (thread.call(), arguments[1] as i32) {
        (SYS_shmctl, IPC_RMID) => segment.key = IPC_PRIVATE,
        (SYS_shmat, _) | (_, IPC_STAT | IPC_SET) => {}
        _ => return Err(Errno::EINVAL.into()),
    }
    returns(thread.probe(thread.call(), arguments)?)
}
