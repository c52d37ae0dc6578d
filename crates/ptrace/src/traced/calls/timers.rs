//! Timers of the kernel: `timerfd`, `alarm`, `setitimer` and POSIX timers.
//!
//! A `timerfd` is a Unix datagram socket that holds one byte while the timer has fired and was not read.

use super::time::{timespec, timeval};
use super::{Answer, PASS, addresses, files, poll, returns, transfer};
use crate::traced::clock::SECOND;
use crate::traced::descriptors::{self, Target};
use crate::traced::thread::{Resume, State, Thread, Wait};
use crate::traced::{Tracer, signals, vdso};
use nix::errno::Errno;
use nix::libc;
use nix::sys::signal::Signal;
use nix::unistd::Pid;

/// A POSIX timer that cannot send its signal now tries again after so many nanoseconds.
const RETRY: u64 = 1_000_000;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    /// A `timerfd` on this clock.
    File(i32),
    /// It sends this process `SIGALRM`.
    Alarm(Pid),
    Posix(Posix),
    /// It was deleted, or its process is gone.
    Deleted,
}

/// A timer of `timer_create`.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Posix {
    process: Pid,
    clock: i32,
    /// The signal that it sends, or 0, with this value and to this thread or else the process.
    signal: i32,
    value: u64,
    thread: Option<Pid>,
}

pub(in crate::traced) struct Timer {
    kind: Kind,
    deadline: Option<u64>,
    /// The time between two expirations; 0 if it fires once.
    interval: u64,
    /// The expirations that lay in the past when it was set, perhaps before the run began.
    missed: u64,
    /// Whether its file is readable. It then needs no step until it is read.
    has_fired: bool,
}

impl Timer {
    /// When it needs a step.
    pub(in crate::traced) fn due(&self) -> Option<u64> {
        self.deadline.map(|deadline| if self.missed > 0 { 0 } else { deadline }).filter(|_| !self.has_fired)
    }

    /// A process has ended.
    pub(in crate::traced) fn end_with(&mut self, process: Pid) {
        self.end_with_program(process);
        if self.kind == Kind::Alarm(process) {
            self.delete();
        }
    }

    /// A process executes another program, which keeps only its alarm.
    pub(in crate::traced) fn end_with_program(&mut self, process: Pid) {
        if matches!(self.kind, Kind::Posix(timer) if timer.process == process) {
            self.delete();
        }
    }

    fn delete(&mut self) {
        self.kind = Kind::Deleted;
        self.deadline = None;
    }

    /// Moves the deadline behind `now`, and returns how often the timer has expired.
    fn take_expirations(&mut self, now: u64) -> u64 {
        let earlier = std::mem::take(&mut self.missed);
        let Some(deadline) = self.deadline.take_if(|deadline| *deadline <= now) else { return earlier };
        let Some(missed) = (now - deadline).checked_div(self.interval) else { return 1 };
        self.deadline = Some(deadline.saturating_add((missed + 1).saturating_mul(self.interval)));
        earlier + missed + 1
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
            let kind = timer.kind;
            if let Kind::File(_) = kind {
                timer.has_fired = true;
                self.private.ring(&name(number));
                continue;
            }
            timer.take_expirations(now);
            match kind {
                Kind::Alarm(process) => self.send_signal(process, Signal::SIGALRM),
                Kind::Posix(timer) if timer.signal != 0 && self.queue_signal(number, timer).is_err() => {
                    self.timers[number].deadline = Some(now + RETRY);
                }
                _ => {}
            }
        }
    }

    /// Only a thread of the program can send a signal that looks like that of a timer. One that stands before a call does it.
    fn queue_signal(&mut self, number: usize, timer: Posix) -> nix::Result<()> {
        let can_probe = |thread: &&mut Thread| match thread.state {
            State::Parked(wait) => !matches!(wait, Wait::Vfork(_) | Wait::Kernel),
            State::Ready(resume) => matches!(resume, Resume::Return(_) | Resume::Repeat),
        };
        let mut threads = self.threads.iter_mut().filter(|thread| thread.process == timer.process);
        let thread = threads.find(can_probe).ok_or(Errno::EAGAIN)?;
        let [process, signal] = [timer.process.as_raw(), timer.signal].map(|number| number as u64);
        // A timer has at most one signal pending.
        if poll::is_pending(thread, signals::bit(timer.signal)) {
            return Ok(());
        }
        thread.write_words(vdso::SCRATCH, [signal, libc::SI_TIMER as u32 as u64, number as u64, timer.value, 0, 0])?;
        self.signalled.push(timer.process);
        match timer.thread {
            Some(id) => {
                thread.probe(libc::SYS_rt_tgsigqueueinfo, [process, id.as_raw() as u64, signal, vdso::SCRATCH, 0, 0])
            }
            None => thread.probe(libc::SYS_rt_sigqueueinfo, [process, signal, vdso::SCRATCH, 0, 0, 0]),
        }
        .map(drop)
    }

    fn add_timer(&mut self, kind: Kind) -> usize {
        self.timers.push(Timer { kind, deadline: None, interval: 0, missed: 0, has_fired: false });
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

/// `timer_create`.
pub(super) fn create_posix(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [clock, event, place, ..] = thread.arguments();
    let number = tracer.timers.len();
    let mut timer = Posix {
        process: thread.process,
        clock: clock as i32,
        signal: libc::SIGALRM,
        value: number as u64,
        thread: None,
    };
    if event != 0 {
        let [value, signal_and_kind, receiver] = thread.read_words(event)?;
        timer.value = value;
        timer.signal = signal_and_kind as i32;
        match (signal_and_kind >> 32) as i32 {
            libc::SIGEV_NONE => timer.signal = 0,
            _ if !(1..=64).contains(&timer.signal) => return Err(Errno::EINVAL.into()),
            libc::SIGEV_THREAD_ID => timer.thread = Some(tracer.find(thread, receiver)?.0),
            _ => {}
        }
    }
    thread.write(place, &(number as i32).to_le_bytes())?;
    tracer.add_timer(Kind::Posix(timer));
    returns(0)
}

/// The other calls about a POSIX timer or a `timerfd`, but for reading.
pub(super) fn set(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let timer = if [libc::SYS_timerfd_settime, libc::SYS_timerfd_gettime].contains(&thread.call()) {
        let Target::Timer(timer) = tracer.descriptors.target(thread) else { return PASS };
        &mut tracer.timers[timer]
    } else {
        let is_own = |timer: &&mut Timer| matches!(timer.kind, Kind::Posix(timer) if timer.process == thread.process);
        tracer.timers.get_mut(thread.arguments()[0] as u32 as usize).filter(is_own).ok_or(Errno::EINVAL)?
    };
    let old = timer.setting(tracer.clock.now(), 1);
    let [_, flags, new, old_place, ..] = thread.arguments();
    if ![libc::SYS_timerfd_settime, libc::SYS_timer_settime].contains(&thread.call()) {
        match thread.call() {
            libc::SYS_timer_delete => timer.delete(),
            libc::SYS_timer_getoverrun => {}
            _ => thread.write_words(thread.arguments()[1], old)?,
        }
        return returns(0);
    }
    timer.interval = timespec(thread, new)?.ok_or(Errno::EFAULT)?;
    timer.missed = 0;
    timer.deadline = timespec(thread, new + 16)?.filter(|time| *time > 0).map(|time| match timer.kind {
        Kind::File(clock) | Kind::Posix(Posix { clock, .. }) if flags as i32 & libc::TIMER_ABSTIME != 0 => {
            let late = tracer.clock.read(clock).checked_sub(time);
            timer.missed = late.and_then(|late| late.checked_div(timer.interval)).map_or(0, |missed| missed + 1);
            tracer.clock.when(clock, time.saturating_add(timer.missed * timer.interval))
        }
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

/// `alarm`, `setitimer` and `getitimer`.
pub(super) fn alarm(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let [first, new, old_place, ..] = thread.arguments();
    let is_alarm = thread.call() == libc::SYS_alarm;
    let (interval, time) = match first as i32 {
        _ if is_alarm => (0, u64::from(first as u32) * SECOND),
        libc::ITIMER_REAL if new == 0 || thread.call() == libc::SYS_getitimer => (0, 0),
        libc::ITIMER_REAL => (timeval(thread, new)?.unwrap_or(0), timeval(thread, new + 16)?.unwrap_or(0)),
        _ => return unsimulated(tracer, thread),
    };
    let kind = Kind::Alarm(thread.process);
    let timer = tracer.timers.iter().position(|timer| timer.kind == kind).unwrap_or_else(|| tracer.add_timer(kind));
    let timer = &mut tracer.timers[timer];
    let old @ [_, _, seconds, micros] = timer.setting(tracer.clock.now(), 1_000);
    if thread.call() == libc::SYS_getitimer {
        thread.write_words(new, old)?;
        return returns(0);
    }
    timer.interval = interval;
    timer.deadline = (time > 0).then(|| tracer.clock.after(time));
    if is_alarm {
        return returns((seconds + u64::from(micros > 0)) as i64);
    }
    thread.write_words(old_place, old)?;
    returns(0)
}

/// The timers that count CPU time.
fn unsimulated(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    if thread.call() == libc::SYS_setitimer && thread.read_words(thread.arguments()[1])? != [0; 4] {
        tracer.escaped("set a timer for profiling, which follows real time and fires too late");
    }
    PASS
}
