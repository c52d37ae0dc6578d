//! Calls that read the clock or sleep.

use super::{Answer, returns};
use crate::traced::Tracer;
use crate::traced::clock::SECOND;
use crate::traced::thread::{State, Thread, Wait};
use nix::errno::Errno;
use nix::libc;

/// The monitor thread of Go sleeps for 20 µs hundreds of times after each message. A sleep may always last longer than was asked, so
/// the second such nap in a row lasts 10 ms, which is that thread's own longest sleep. A long first nap would save a tenth of
/// etcd's stops, but that thread also frees the processor of a goroutine that waits for the disk.
const NAP: u64 = 20_000;
const REPEATED_NAP: u64 = 10_000_000;

/// The nanoseconds in the `timespec` at an address; `None` for a null pointer.
pub(super) fn timespec(thread: &Thread, address: u64) -> nix::Result<Option<u64>> {
    seconds_and_parts(thread, address, 1)
}

/// The same for a `timeval`.
pub(super) fn timeval(thread: &Thread, address: u64) -> nix::Result<Option<u64>> {
    seconds_and_parts(thread, address, 1_000)
}

fn seconds_and_parts(thread: &Thread, address: u64, unit: u64) -> nix::Result<Option<u64>> {
    let words = (address != 0).then(|| thread.read_words(address)).transpose()?;
    if words.is_some_and(|[seconds, parts]| (seconds as i64) < 0 || unit == 1 && parts >= SECOND) {
        return Err(Errno::EINVAL);
    }
    Ok(words.map(|[seconds, parts]| seconds.saturating_mul(SECOND).saturating_add(parts.saturating_mul(unit))))
}

pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [first, second, ..] = thread.arguments();
    let time =
        tracer.clock.read(if thread.call() == libc::SYS_clock_gettime { first as i32 } else { libc::CLOCK_REALTIME });
    let (seconds, nanos) = (time / SECOND, time % SECOND);
    match thread.call() {
        libc::SYS_clock_gettime => thread.write_words(second, [seconds, nanos])?,
        libc::SYS_gettimeofday => thread.write_words(first, [seconds, nanos / 1_000])?,
        _ => {
            thread.write_words(first, [seconds])?;
            return returns(seconds as i64);
        }
    }
    returns(0)
}

pub(super) fn sleep(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [clock, flags, address] = match (thread.call(), thread.arguments()) {
        (libc::SYS_nanosleep, [address, ..]) => [0, 0, address],
        (_, [clock, flags, address, ..]) => [clock, flags, address],
    };
    let time = timespec(thread, address)?.unwrap_or(0);
    thread.deadline = Some(match time {
        _ if flags as i32 & libc::TIMER_ABSTIME != 0 => tracer.clock.when(clock as i32, time),
        // A signal without a handler has woken it.
        _ if thread.deadline.is_some() => return Ok(State::Parked(Wait::Time)),
        NAP if thread.streak > 0 => tracer.clock.after(REPEATED_NAP),
        _ => tracer.clock.after(time),
    });
    Ok(State::Parked(Wait::Time))
}

/// Tells a sleep that a signal has interrupted how many nanoseconds were left.
pub(in crate::traced) fn write_time_left(thread: &Thread, left: u64) {
    let address = match (thread.call(), thread.arguments()) {
        (libc::SYS_nanosleep, [_, address, ..]) => address,
        (libc::SYS_clock_nanosleep, [_, flags, _, address, ..]) if flags as i32 & libc::TIMER_ABSTIME == 0 => address,
        _ => return,
    };
    let _ = thread.write_words(address, [left / SECOND, left % SECOND]);
}

/// Yielding takes a microsecond, so a thread that yields until a sleeping one has run gets there.
pub(super) fn yield_now(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    tracer.clock.pass(1_000);
    thread.deadline = Some(0);
    Ok(State::Parked(Wait::Time))
}
