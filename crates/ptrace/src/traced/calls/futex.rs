//! Futexes, on which all locks and condition variables are built. The kernel never sees them.

use super::time::timespec;
use super::{Answer, returns};
use crate::traced::Tracer;
use crate::traced::thread::{Resume, State, Thread, Wait};
use crate::traced::vdso::PAGE;
use nix::errno::Errno;
use nix::libc;
use std::cell::LazyCell;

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
                libc::FUTEX_WAIT => thread.deadline.unwrap_or_else(|| tracer.clock.after(time)),
                _ if flags & libc::FUTEX_CLOCK_REALTIME != 0 => tracer.clock.when(libc::CLOCK_REALTIME, time),
                _ => tracer.clock.when(libc::CLOCK_MONOTONIC, time),
            });
            return Ok(State::Parked(Wait::Futex { address, value, mask, is_shared }));
        }
        libc::FUTEX_WAKE | libc::FUTEX_WAKE_BITSET => value as usize,
        // Waiters must expect spurious wake-ups, so waking them serves as well as moving them to another futex.
        libc::FUTEX_REQUEUE | libc::FUTEX_CMP_REQUEUE => usize::MAX,
        _ => {
            tracer.doubt(format!("was refused futex operation {operation}, which is not simulated"));
            return Err(Errno::ENOSYS.into());
        }
    };
    // Processes may have the same memory at different addresses. Finding that out is slow, and most waiters need not be asked.
    let place = LazyCell::new(|| thread.shared_at(address));
    let woken = tracer.wake(most, Resume::Return(0), |other, wait| match wait {
        Wait::Futex { mask: bits, .. } if bits & mask == 0 => false,
        Wait::Futex { address: at, .. } if at == address && other.process == thread.process => true,
        Wait::Futex { address: at, is_shared: true, .. } if is_shared && at % PAGE == address % PAGE => {
            place.is_some() && other.shared_at(at) == *place
        }
        _ => false,
    });
    tracer.must_switch =
        woken > 0 && tracer.threads.iter().any(|other| other.first_turns > 0 && matches!(other.state, State::Ready(_)));
    returns(woken as i64)
}
