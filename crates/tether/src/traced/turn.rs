//! The turn of one thread: it runs from stop to stop until it waits or ends.

use super::thread::{Resume, State, Thread, Wait};
use super::{Tracer, watchdog};
use crate::Trouble;
use nix::errno::Errno;
use nix::libc;
use nix::sys::ptrace;
use nix::sys::signal::Signal;
use nix::sys::wait::WaitStatus;
use nix::unistd::Pid;

/// After so many stops other threads get a turn.
const LONGEST_TURN: u32 = 10_000;

const MOST_THREADS: usize = 4_096;
const MOST_PROCESSES: usize = 64;

impl Tracer {
    pub(super) fn turn(&mut self, mut thread: Thread) -> Result<(), Trouble> {
        for _ in 0..LONGEST_TURN {
            if self.busy_for + self.step_begun.elapsed() > self.output.limits.time {
                return Err(Trouble::Slow);
            }
            let State::Ready(resume) = thread.state else { break };
            if self.must_yield {
                break;
            }
            if resume == Resume::Answer {
                thread.state = self.answer(&mut thread)?;
                continue;
            }
            // This fails if the thread was killed, which the next event reports.
            let _ = thread.resume(resume);
            thread.state = match self.next_event(&thread)? {
                WaitStatus::PtraceEvent(_, _, event) => self.on_event(&mut thread, event)?,
                WaitStatus::Stopped(_, signal) => self.on_signal(&mut thread, signal)?,
                status => return self.on_end(&thread, status),
            };
        }
        self.threads.push(thread);
        Ok(())
    }

    /// Waits until the running thread stops or ends.
    fn next_event(&mut self, thread: &Thread) -> Result<WaitStatus, Trouble> {
        loop {
            let status = self.watch.during(thread.id, || self.group.wait()).map_err(|error| match error {
                Errno::EINVAL => Trouble::NotTraced("it uses real-time signals".into()),
                other => other.into(),
            })?;
            // A thread that executes a program takes the id of its process.
            if status.pid() == Some(thread.id)
                || matches!(status, WaitStatus::PtraceEvent(_, _, libc::PTRACE_EVENT_EXEC))
            {
                return Ok(status);
            }
            self.note(status)?;
        }
    }

    /// Notes that a thread has begun or ended.
    fn note(&mut self, status: WaitStatus) -> Result<(), Trouble> {
        let (id, how) = match status {
            WaitStatus::Exited(id, code) => (id, format!("exit status: {code}")),
            WaitStatus::Signaled(id, signal, _) => (id, format!("signal: {signal}")),
            other => {
                self.newborn.extend(other.pid());
                return Ok(());
            }
        };
        self.threads.retain(|thread| thread.id != id);
        self.release(id);
        if id == self.group.0 { Err(Trouble::Ended(how)) } else { Ok(()) }
    }

    /// A process has given up its memory and closed files.
    fn release(&mut self, process: Pid) {
        self.wake(1, Resume::Continue, |_, wait| wait == Wait::Vfork(process));
        self.descriptors.forget(process, None);
        self.network.may_have_closed = true;
        self.files_changed = true;
    }

    fn on_end(&mut self, thread: &Thread, status: WaitStatus) -> Result<(), Trouble> {
        self.note(status)?;
        let ends_process = thread.call() != libc::SYS_exit;
        while ends_process && self.threads.iter().any(|other| other.process == thread.process) {
            self.note(self.group.wait()?)?;
        }
        // The kernel has cleared the word on which other threads wait to join this one.
        self.wake(usize::MAX, Resume::Return(0), |other, wait| {
            matches!(wait, Wait::Futex { address, value, is_shared: true, .. } if other.holds(address, value) == Ok(false))
        });
        Ok(())
    }

    fn on_event(&mut self, thread: &mut Thread, event: i32) -> Result<State, Trouble> {
        match event {
            libc::PTRACE_EVENT_SECCOMP => {
                let previous = thread.call();
                thread.registers = ptrace::getregs(thread.id)?;
                thread.streak = if thread.call() == previous { thread.streak.saturating_add(1) } else { 0 };
                Ok(State::Ready(Resume::Answer))
            }
            libc::PTRACE_EVENT_EXEC => {
                self.threads.retain(|other| other.process != thread.process);
                *thread = Thread::new(thread.process, thread.process)?;
                self.release(thread.id);
                self.equip(thread)
            }
            _ => self.on_child(thread, event),
        }
    }

    fn on_child(&mut self, parent: &mut Thread, event: i32) -> Result<State, Trouble> {
        let id = Pid::from_raw(ptrace::getevent(parent.id)? as i32);
        while !self.newborn.contains(&id) {
            self.note(self.group.wait()?)?;
        }
        self.newborn.clear();
        self.ids.push(id);
        if event != libc::PTRACE_EVENT_CLONE {
            parent.child = Some(self.shown_id(id));
        }
        self.threads.push(Thread::new(id, if event == libc::PTRACE_EVENT_CLONE { parent.process } else { id })?);
        let processes = self.threads.iter().filter(|thread| thread.id == thread.process).count();
        match event {
            _ if self.threads.len() > MOST_THREADS || processes > MOST_PROCESSES => Err(Trouble::Forks),
            libc::PTRACE_EVENT_VFORK => Ok(State::Parked(Wait::Vfork(id))),
            _ => Ok(State::Ready(Resume::Continue)),
        }
    }

    fn on_signal(&mut self, thread: &mut Thread, signal: Signal) -> Result<State, Trouble> {
        Ok(match signal {
            Signal::SIGSEGV if self.read_counter(thread) == Ok(true) => State::Ready(Resume::Continue),
            Signal::SIGSTOP => self.on_interrupt(thread)?,
            other => State::Ready(Resume::Signal(other)),
        })
    }

    /// The watchdog has stopped the thread.
    fn on_interrupt(&mut self, thread: &mut Thread) -> nix::Result<State> {
        thread.registers = ptrace::getregs(thread.id)?;
        if self.watch.was_asleep() {
            self.escaped(&format!("waited in system call {}, which is not simulated", thread.call()));
            return Ok(State::Parked(Wait::Kernel));
        }
        if self.threads.is_empty() {
            return Ok(State::Ready(Resume::Continue));
        }
        // It may be spinning until another thread has done something, and that one may be asleep.
        self.escaped("computed for half a second while other threads waited");
        self.clock.pass(watchdog::LONGEST_COMPUTATION);
        self.files_changed = true;
        Ok(State::Parked(Wait::Kernel))
    }

    /// Carries out `rdtsc` or `rdtscp`, which read the processor's clock and were made to fault. Returns whether it was one of them.
    fn read_counter(&mut self, thread: &Thread) -> nix::Result<bool> {
        let mut registers = ptrace::getregs(thread.id)?;
        match thread.read(registers.rip, 3)?[..] {
            [0x0f, 0x31, _] => registers.rip += 2,
            [0x0f, 0x01, 0xf9] => (registers.rip, registers.rcx) = (registers.rip + 3, 0),
            _ => return Ok(false),
        }
        let ticks = self.clock.read(libc::CLOCK_MONOTONIC);
        (registers.rdx, registers.rax) = (ticks >> 32, ticks & 0xffff_ffff);
        ptrace::setregs(thread.id, registers).map(|()| true)
    }
}
