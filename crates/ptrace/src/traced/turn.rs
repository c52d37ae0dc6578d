//! The turn of one thread: it runs from stop to stop until it waits or ends.

use super::group::Stop;
use super::thread::{Resume, State, Thread, Wait};
use super::{Tracer, calls, watchdog};
use crate::Trouble;
use nix::libc;
use nix::sys::ptrace;
use nix::sys::signal::Signal;
use nix::unistd::Pid;

/// After so many stops other threads get a turn.
const LONGEST_TURN: u32 = 5_000;

const MOST_THREADS: usize = 4_096;
const MOST_PROCESSES: usize = 64;

impl Tracer {
    pub(super) fn turn(&mut self, mut thread: Thread) -> Result<(), Trouble> {
        for _ in 0..LONGEST_TURN {
            if self.busy_for + self.step_begun.elapsed() > self.output.limits.time {
                return Err(Trouble::Slow);
            }
            if thread.state == State::Ready(Resume::Answer) {
                // On loopback a packet has arrived when the call that sent it returns.
                self.files_changed |= self.network.work(&self.private)?;
                thread.state = self.answer(&mut thread)?;
            }
            let State::Ready(resume) = thread.state else { break };
            if std::mem::take(&mut self.must_switch) || self.must_yield || self.signalled.contains(&thread.process) {
                break;
            }
            if resume == Resume::Repeat && calls::can_answer_again(self, &mut thread) {
                thread.streak = thread.streak.saturating_add(1);
                thread.state = State::Ready(Resume::Answer);
                continue;
            }
            // This fails if the thread was killed, which the next event reports.
            let _ = thread.resume(resume);
            self.clock.forget();
            thread.state = match self.next_event(&thread)? {
                Stop::Event(event) => self.on_event(&mut thread, event)?,
                Stop::Signal(signal) => self.on_signal(&mut thread, signal)?,
                stop => return self.on_end(&thread, stop),
            };
        }
        let is_busy = matches!(thread.state, State::Ready(_) | State::Parked(Wait::Futex { .. }));
        thread.first_turns = if is_busy { thread.first_turns.saturating_sub(1) } else { 0 };
        self.threads.push(thread);
        Ok(())
    }

    /// Waits until the running thread stops or ends.
    fn next_event(&mut self, thread: &Thread) -> Result<Stop, Trouble> {
        loop {
            let (id, stop) = self.watch.during(thread.id, || self.group.wait())?;
            // Other machines do not stop here, so this stop must take no time and end no turn.
            if stop == Stop::Event(libc::PTRACE_EVENT_SECCOMP)
                && calls::lacks_descriptors()
                && calls::makes_descriptor(&ptrace::getregs(id)?)
            {
                ptrace::syscall(id, None)?;
                continue;
            }
            // That has asked for the result of a call, as `resume` does for a fork.
            if stop == Stop::Call {
                self.check_result(thread, ptrace::getregs(id)?.rax as i64)?;
                ptrace::cont(id, None)?;
                continue;
            }
            // A thread that executes a program takes the id of its process.
            if id == thread.id || stop == Stop::Event(libc::PTRACE_EVENT_EXEC) {
                return Ok(stop);
            }
            self.note((id, stop));
        }
    }

    /// Notes that a thread has begun or ended.
    fn note(&mut self, (id, stop): (Pid, Stop)) {
        let how = match stop {
            Stop::Exited(code) => format!("exit status: {code}"),
            Stop::Killed(signal) => format!("signal: {}", Signal::try_from(signal).map_or("real-time", Signal::as_str)),
            _ => return self.newborn.push(id),
        };
        self.check_end(id, stop);
        self.threads.retain(|thread| thread.id != id);
        self.end_shell_with(id, stop);
        self.end_process(id);
        self.release(id);
        self.pipelines.end(id, &how);
        if id == self.group.0 {
            if let Some(need) =
                self.unmet_need.filter(|_| matches!(stop, Stop::Exited(1..) | Stop::Killed(libc::SIGABRT)))
            {
                self.doubt(format!("failed after it was refused {need}, which is not simulated"));
            }
            let how = (stop == Stop::Exited(0)).then(|| self.hidden_failure()).flatten().unwrap_or(how);
            self.ending.get_or_insert((Trouble::Ended(how), 0));
        }
    }

    /// Waits until all threads of a dying process have ended. Otherwise real time would decide when others notice it.
    pub(super) fn await_end(&mut self, process: Pid) -> Result<(), Trouble> {
        while self.threads.iter().any(|other| other.process == process) {
            let news = self.group.wait()?;
            self.note(news);
        }
        Ok(())
    }

    /// A process has given up its memory and closed files.
    fn release(&mut self, process: Pid) {
        self.wake(1, Resume::Continue, |_, wait| wait == Wait::Vfork(process));
        self.descriptors.forget(process, None);
        self.network.may_have_closed = true;
        self.files_changed = true;
    }

    fn on_end(&mut self, thread: &Thread, stop: Stop) -> Result<(), Trouble> {
        self.note((thread.id, stop));
        if thread.call() != libc::SYS_exit {
            self.await_end(thread.process)?;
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
                thread.is_repeating = false;
                thread.registers = ptrace::getregs(thread.id)?;
                thread.streak = if thread.call() == previous { thread.streak.saturating_add(1) } else { 0 };
                Ok(State::Ready(Resume::Answer))
            }
            libc::PTRACE_EVENT_EXEC => {
                self.threads.retain(|other| other.process != thread.process);
                *thread = Thread::new(thread.process, thread.process)?;
                self.release(thread.id);
                self.timers.iter_mut().for_each(|timer| timer.end_with_program(thread.id));
                self.note_program(thread.process);
                self.scan_executable(thread.process);
                self.unmet_need = None;
                self.equip(thread)
            }
            _ => self.on_child(thread, event),
        }
    }

    fn on_child(&mut self, parent: &mut Thread, event: i32) -> Result<State, Trouble> {
        let id = Pid::from_raw(ptrace::getevent(parent.id)? as i32);
        while !self.newborn.contains(&id) {
            let news = self.group.wait()?;
            self.note(news);
        }
        self.newborn.clear();
        self.ids.push(id);
        if event != libc::PTRACE_EVENT_CLONE {
            parent.child = Some(self.shown_id(id));
            self.add_process(parent.process, id);
        }
        self.threads.push(Thread::new(id, if event == libc::PTRACE_EVENT_CLONE { parent.process } else { id })?);
        let processes = self.threads.iter().filter(|thread| thread.id == thread.process).count();
        match event {
            _ if self.threads.len() > MOST_THREADS || processes > MOST_PROCESSES => Err(Trouble::Forks),
            libc::PTRACE_EVENT_VFORK => Ok(State::Parked(Wait::Vfork(id))),
            _ => Ok(State::Ready(Resume::Continue)),
        }
    }

    fn on_signal(&mut self, thread: &mut Thread, signal: i32) -> Result<State, Trouble> {
        // A write through a mapping gets this signal if the real disk is full.
        if signal == libc::SIGBUS {
            crate::folder::check_room()?;
        }
        Ok(match (signal, thread.delivery.take()) {
            (libc::SIGTRAP, Some(delivery)) => self.enter_handler(thread, delivery)?,
            (libc::SIGSEGV, _) if self.read_counter(thread) == Ok(true) => State::Ready(Resume::Continue),
            (libc::SIGSTOP, _) => self.on_interrupt(thread)?,
            _ => self.deliver(thread, signal)?,
        })
    }

    /// The watchdog has stopped the thread.
    fn on_interrupt(&mut self, thread: &mut Thread) -> nix::Result<State> {
        thread.registers = ptrace::getregs(thread.id)?;
        thread.is_repeating = false;
        if self.watch.was_asleep() {
            self.doubt(format!("waited in system call {}, which is not simulated", thread.call()));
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
