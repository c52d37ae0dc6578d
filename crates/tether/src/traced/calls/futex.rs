//! Futexes, on which all locks and condition variables are built. The kernel never sees them.

use super::time::timespec;
use super::{Answer, returns};
use crate::traced::Tracer;
use crate::traced::thread::{Resume, State, Thread, Wait};
use nix::errno::Errno;
use nix::libc;

pub(super) fn futex(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [address, flags, value, timeout, _, last] = thread.arguments();
    let (flags, value, last) = (flags as i32, value as u32, last as u32);
    let (operation, is_shared) = (flags & libc::FUTEX_CMD_MASK, flags & libc::FUTEX_PRIVATE_FLAG == 0);
    let mask = if matches!(operation, libc::FUTEX_WAIT_BITSET | libc::FUTEX_WAKE_BITSET) { last } else { u32::MAX };
    let most = match operation {
        libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET if !thread.holds(address, value)? => {
            return Err(Errno::EAGAIN.into());
        }
        libc::FUTEX_WAIT | libc::FUTEX_WAIT_BITSET => {
            thread.deadline = timespec(thread, timeout)?.map(|time| match operation {
                libc::FUTEX_WAIT => tracer.clock.after(time),
                _ if flags & libc::FUTEX_CLOCK_REALTIME != 0 => tracer.clock.when(libc::CLOCK_REALTIME, time),
                _ => tracer.clock.when(libc::CLOCK_MONOTONIC, time),
            });
            return Ok(State::Parked(Wait::Futex { address, value, mask, is_shared }));
        }
        libc::FUTEX_WAKE | libc::FUTEX_WAKE_BITSET => value as usize,
        // Waiters must expect spurious wake-ups, so waking them serves as well as moving them to another futex.
        libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => usize::MAX,
        _ => {
            tracer.warn(format!("was refused futex operation {operation}, which is not simulated"));
            return Err(Errno::ENOSYS.into());
        }
    };
    let woken = tracer.wake(most, Resume::Return(0), |other, wait| {
        let is_here = matches!(wait, Wait::Futex { address: at, mask: bits, .. } if at == address && bits & mask != 0);
        is_here && (is_shared || other.process == thread.process)
    });
    returns(woken as i64)
}
