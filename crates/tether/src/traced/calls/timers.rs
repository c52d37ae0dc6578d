//! Timers of the kernel: `timerfd`, `alarm` and `setitimer`.
//!
//! A `timerfd` is a Unix datagram socket that holds one byte while the timer has fired and was not read.

use super::time::{timespec, timeval};
use super::{Answer, PASS, addresses, files, returns, transfer};
use crate::traced::Tracer;
use crate::traced::clock::SECOND;
use crate::traced::descriptors::{self, Target};
use crate::traced::thread::{State, Thread, Wait};
use nix::errno::Errno;
use nix::libc;
use nix::sys::signal::Signal;
use nix::unistd::Pid;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// A `timerfd` on this clock.
    File(i32),
    /// It sends this process `SIGALRM`.
    Alarm(Pid),
}

pub(in crate::traced) struct Timer {
    kind: Kind,
    deadline: Option<u64>,
    /// The time between two expirations; 0 if it fires once.
    interval: u64,
    /// Whether its file is readable. It then needs no step until it is read.
    has_fired: bool,
}

impl Timer {
    /// When it needs a step.
    pub(in crate::traced) fn due(&self) -> Option<u64> {
        self.deadline.filter(|_| !self.has_fired)
    }

    /// Moves the deadline behind `now`, and returns how often the timer has expired.
    fn take_expirations(&mut self, now: u64) -> u64 {
        let Some(deadline) = self.deadline.take_if(|deadline| *deadline <= now) else { return 0 };
        let Some(missed) = (now - deadline).checked_div(self.interval) else { return 1 };
        self.deadline = Some(deadline.saturating_add((missed + 1).saturating_mul(self.interval)));
        missed + 1
    }

    /// Its interval and the time that is left, each in seconds and parts of this length.
    fn setting(&self, now: u64, unit: u64) -> [u64; 4] {
        let left = match self.deadline {
            Some(deadline) if deadline > now => deadline - now,
            Some(deadline) if self.interval > 0 => self.interval - (now - deadline) % self.interval,
            _ => 0,
        };
        [self.interval / SECOND, self.interval % SECOND / unit, left / SECOND, left % SECOND / unit]
    }
}

fn name(timer: usize) -> String {
    format!("timer-{timer}")
}

impl Tracer {
    /// Fires the timers whose time has come.
    pub(in crate::traced) fn fire_timers(&mut self, now: u64) {
        for number in 0..self.timers.len() {
            let timer = &mut self.timers[number];
            if timer.due().is_none_or(|due| due > now) {
                continue;
            }
            self.files_changed = true;
            let Kind::Alarm(process) = timer.kind else {
                timer.has_fired = true;
                self.private.ring(&name(number));
                continue;
            };
            timer.take_expirations(now);
            if self.threads.iter().any(|thread| thread.process == process) {
                self.send_signal(process, Signal::SIGALRM);
            } else {
                timer.deadline = None;
            }
        }
    }

    fn add_timer(&mut self, kind: Kind) -> usize {
        self.timers.push(Timer { kind, deadline: None, interval: 0, has_fired: false });
        self.timers.len() - 1
    }
}

pub(super) fn create(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    // The flags have the same values as those of a socket.
    let [clock, flags, ..] = thread.arguments();
    let file = thread.attempt(libc::SYS_socket, [libc::AF_UNIX as u64, libc::SOCK_DGRAM as u64 | flags, 0, 0, 0, 0])?;
    let timer = tracer.add_timer(Kind::File(clock as i32));
    addresses::call_private(tracer, thread, libc::SYS_bind, file, &name(timer))?;
    tracer.descriptors.add(&descriptors::file(thread, file as u32).ok_or(Errno::EBADF)?, Target::Timer(timer));
    returns(file as i64)
}

/// `timerfd_settime` and `timerfd_gettime`.
pub(super) fn set(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let Target::Timer(timer) = tracer.descriptors.target(thread) else { return PASS };
    let timer = &mut tracer.timers[timer];
    let old = timer.setting(tracer.clock.now(), 1);
    let [_, flags, new, old_place, ..] = thread.arguments();
    if thread.call() == libc::SYS_timerfd_gettime {
        thread.write_words(thread.arguments()[1], old)?;
        return returns(0);
    }
    timer.interval = timespec(thread, new)?.ok_or(Errno::EFAULT)?;
    timer.deadline = timespec(thread, new + 16)?.filter(|time| *time > 0).map(|time| match timer.kind {
        Kind::File(clock) if flags as i32 & libc::TFD_TIMER_ABSTIME != 0 => tracer.clock.when(clock, time),
        _ => tracer.clock.after(time),
    });
    if std::mem::take(&mut timer.has_fired) {
        transfer::silence(thread)?;
    }
    thread.write_words(old_place, old)?;
    returns(0)
}

pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread, timer: usize) -> Answer {
    let [[address, (8..)], ..] = files::buffers(thread)?[..] else { return Err(Errno::EINVAL.into()) };
    let timer = &mut tracer.timers[timer];
    if std::mem::take(&mut timer.has_fired) {
        transfer::silence(thread)?;
    }
    match timer.take_expirations(tracer.clock.now()) {
        0 if files::is_blocking(tracer, thread) => Ok(State::Parked(Wait::Files)),
        0 => Err(Errno::EAGAIN.into()),
        expirations => {
            thread.write_words(address, [expirations])?;
            returns(8)
        }
    }
}

/// `alarm` and `setitimer`.
pub(super) fn alarm(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [first, new, old_place, ..] = thread.arguments();
    let is_alarm = thread.call() == libc::SYS_alarm;
    let (interval, time) = match first as i32 {
        _ if is_alarm => (0, u64::from(first as u32) * SECOND),
        libc::ITIMER_REAL if new == 0 => (0, 0),
        libc::ITIMER_REAL => (timeval(thread, new)?.unwrap_or(0), timeval(thread, new + 16)?.unwrap_or(0)),
        _ => return unsimulated(tracer, thread),
    };
    let kind = Kind::Alarm(thread.process);
    let timer = tracer.timers.iter().position(|timer| timer.kind == kind).unwrap_or_else(|| tracer.add_timer(kind));
    let timer = &mut tracer.timers[timer];
    let old @ [_, _, seconds, micros] = timer.setting(tracer.clock.now(), 1_000);
    timer.interval = interval;
    timer.deadline = (time > 0).then(|| tracer.clock.after(time));
    if is_alarm {
        return returns((seconds + u64::from(micros > 0)) as i64);
    }
    thread.write_words(old_place, old)?;
    returns(0)
}

/// POSIX timers, and those that count processor time.
pub(super) fn unsimulated(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let ((libc::SYS_setitimer, [_, setting, ..]) | (_, [_, _, setting, ..])) = (thread.call(), thread.arguments());
    if thread.read_words(setting)? != [0; 4] {
        tracer.escaped("set a POSIX timer or one for profiling, which follows real time and fires too late");
    }
    PASS
}
