//! How a signal reaches a thread.
//!
//! The kernel keeps the pending signals and runs the handlers. But it does not know that a parked thread waits. So the tracer wakes
//! the thread that Linux would choose, and makes its call look interrupted.

use super::Tracer;
use super::group::Stop;
use super::thread::{Resume, State, Thread, Wait};
use super::{calls, vdso};
use nix::errno::Errno;
use nix::libc::{self, user_regs_struct as Registers};
use nix::sys::ptrace;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// The kernel's results for an interrupted call: one that `SA_RESTART` repeats, and one that fails after any handler.
const ERESTARTSYS: i64 = -512;
const ERESTARTNOHAND: i64 = -514;

/// `nix` cannot pass a real-time signal on. This one, which Linux never sends, gets its handler and goes in its place.
const CARRIER: Signal = Signal::SIGSTKFLT;

/// Where a `siginfo_t` has its code, its sender and the CPU times of a child, and where a `ucontext_t` has the signal mask.
const CODE: u64 = 8;
const SENDER: u64 = 16;
const TIMES: u64 = 32;
const MASK: u64 = 296;

/// A signal whose handler a thread is about to enter.
#[derive(Clone, Copy)]
pub(super) struct Delivery {
    signal: i32,
    /// If the carrier goes in its place: the mask that the thread had.
    mask: Option<u64>,
}

pub(super) fn bit(signal: i32) -> u64 {
    1 << (signal - 1)
}

impl Tracer {
    /// Sends a signal from outside to a process.
    pub(super) fn send_signal(&mut self, process: Pid, signal: Signal) {
        let _ = kill(process, signal);
        self.signalled.push(process);
    }

    /// Wakes the threads that have a signal to handle.
    pub(super) fn wake_signalled(&mut self) {
        for process in std::mem::take(&mut self.signalled) {
            // `signalfd`, `sigwait` and `ppoll` wait for signals that are blocked.
            self.files_changed = true;
            let mut threads: Vec<&mut Thread> = self.threads.iter_mut().filter(|it| it.process == process).collect();
            // Linux prefers the first thread, and Python relies on that.
            threads.sort_by_key(|thread| thread.id != process);
            let mut taken = 0;
            for thread in threads {
                thread.may_have_signal = true;
                let [own, shared, blocked] = thread.signal_sets(["SigPnd:", "ShdPnd:", "SigBlk:"]);
                let pending = (own | shared & !taken) & !blocked;
                match thread.state {
                    _ if pending == 0 => continue,
                    State::Parked(Wait::Sync { .. } | Wait::Vfork(_) | Wait::Kernel | Wait::Processor(_)) => continue,
                    State::Parked(_) | State::Ready(Resume::Answer) => thread.state = State::Ready(Resume::Repeat),
                    State::Ready(_) => {}
                }
                // Whichever thread of the process runs next takes the signal.
                thread.first_turns = 1;
                taken |= pending;
            }
        }
    }

    /// Lets a thread have the signal before which it stands.
    pub(super) fn deliver(&mut self, thread: &mut Thread, signal: i32) -> nix::Result<State> {
        let [caught, ignored] = thread.signal_sets(["SigCgt:", "SigIgn:"]).map(|set| set & bit(signal) != 0);
        // A terminal's signals do not stop a process that has no terminal.
        if ignored || !caught && [libc::SIGTSTP, libc::SIGTTIN, libc::SIGTTOU].contains(&signal) {
            return Ok(State::Ready(Resume::Signal(None)));
        }
        if caught {
            self.interrupt_call(thread, signal)?;
            thread.delivery = Some(Delivery { signal, mask: None });
        }
        if let Ok(named) = Signal::try_from(signal) {
            return Ok(State::Ready(Resume::Signal(Some(named))));
        }
        let mask = Some(load_carrier(thread, signal)?);
        thread.delivery = Some(Delivery { signal, mask });
        Ok(State::Ready(Resume::Signal(Some(CARRIER))))
    }

    /// Makes the call that a thread was about to repeat look as if a signal had come in the middle of it.
    fn interrupt_call(&self, thread: &mut Thread, number: i32) -> nix::Result<()> {
        use libc::*;
        let was_ready = std::mem::take(&mut thread.may_pass);
        let written = std::mem::take(&mut thread.written);
        let deadline = thread.deadline.take();
        thread.opened = None;
        if !std::mem::take(&mut thread.is_repeating) || was_ready {
            return Ok(());
        }
        let result = match thread.call() {
            _ if written > 0 => written as i64,
            // Linux looks for a child before it looks for a signal.
            SYS_wait4 | SYS_waitid if number == SIGCHLD => return Ok(()),
            SYS_exit | SYS_sched_yield => return Ok(()),
            SYS_poll | SYS_ppoll | SYS_select | SYS_pselect6 | SYS_epoll_wait | SYS_epoll_pwait | SYS_epoll_pwait2
            | SYS_pause | SYS_rt_sigsuspend | SYS_rt_sigtimedwait => ERESTARTNOHAND,
            _ if deadline.is_some() => ERESTARTNOHAND,
            _ => ERESTARTSYS,
        };
        calls::write_time_left(thread, deadline.unwrap_or(0).saturating_sub(self.clock.now()));
        ptrace::setregs(thread.id, Registers { rax: result as u64, ..thread.registers })
    }

    /// Corrects the arguments of a handler, before its first instruction.
    pub(super) fn enter_handler(&self, thread: &Thread, delivery: Delivery) -> nix::Result<State> {
        let registers = ptrace::getregs(thread.id)?;
        if let Some(mask) = delivery.mask {
            thread.write(registers.rsi, &delivery.signal.to_le_bytes())?;
            thread.write_words(registers.rdx + MASK, [mask])?;
            ptrace::setregs(thread.id, Registers { rdi: delivery.signal as u64, ..registers })?;
        }
        self.show_sender(thread, registers.rsi)?;
        Ok(State::Ready(Resume::Continue))
    }

    /// Takes what differs from run to run out of a `siginfo_t`.
    pub(super) fn show_sender(&self, thread: &Thread, info: u64) -> nix::Result<()> {
        match thread.read_int(info + CODE)? {
            libc::SI_USER | libc::SI_TKILL => {}
            _ if thread.read_int(info)? == libc::SIGCHLD => thread.write_words(info + TIMES, [0, 0])?,
            _ => return Ok(()),
        }
        self.show_id_at(thread, info + SENDER)
    }
}

/// Lets a thread that stands before a real-time signal stand before the carrier. Blocks all others, and returns its old mask.
fn load_carrier(thread: &mut Thread, signal: i32) -> nix::Result<u64> {
    let mut info = ptrace::getsiginfo(thread.id)?;
    let registers = ptrace::getregs(thread.id)?;
    thread.write_words(vdso::SCRATCH, [!bit(CARRIER as i32)])?;
    thread.call_aside(libc::SYS_rt_sigprocmask, [libc::SIG_SETMASK as u64, vdso::SCRATCH, vdso::SCRATCH, 8, 0, 0])?;
    let [mask] = thread.read_words(vdso::SCRATCH)?;
    thread.call_aside(libc::SYS_rt_sigaction, [signal as u64, 0, vdso::SCRATCH, 8, 0, 0])?;
    thread.call_aside(libc::SYS_rt_sigaction, [CARRIER as u64, vdso::SCRATCH, 0, 8, 0, 0])?;
    ptrace::setregs(thread.id, registers)?;
    ptrace::cont(thread.id, CARRIER)?;
    if thread.next_stop()? != Stop::Signal(CARRIER as i32) {
        return Err(Errno::EPROTO);
    }
    info.si_signo = CARRIER as i32;
    ptrace::setsiginfo(thread.id, &info)?;
    Ok(mask)
}
