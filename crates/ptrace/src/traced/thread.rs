//! A traced thread: what it waits for, its registers and its memory.

use super::group::{self, Stop};
use super::signals::Delivery;
use super::vdso;
use nix::errno::Errno;
use nix::libc::{
    SYS_epoll_pwait, SYS_epoll_pwait2, SYS_epoll_wait, SYS_poll, SYS_ppoll, SYS_tkill, user_regs_struct as Registers,
};
use nix::sys::ptrace;
use nix::sys::signal::Signal;
use nix::sys::uio::{RemoteIoVec, process_vm_readv, process_vm_writev};
use nix::unistd::Pid;
use std::io::{IoSlice, IoSliceMut};

/// The instruction `syscall`.
pub(super) const SYSCALL: [u8; 2] = [0x0f, 0x05];

/// The number of no system call: the kernel skips it.
const SKIP: u64 = u64::MAX;

const POLLS: [i64; 5] = [SYS_poll, SYS_ppoll, SYS_epoll_wait, SYS_epoll_pwait, SYS_epoll_pwait2];

/// The longest path in Linux.
const LONGEST_TEXT: usize = 4_096;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    Ready(Resume),
    Parked(Wait),
}

/// How a stopped thread goes on.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Resume {
    /// From where it is. If that is a system call, the kernel carries it out.
    Continue,
    /// It stands before a signal, and gets this one.
    Signal(Option<Signal>),
    /// Its system call has this result.
    Return(i64),
    /// It makes its system call again.
    Repeat,
    /// It stands before a system call that the tracer has yet to answer.
    Answer,
}

impl Resume {
    pub(super) const fn error(error: Errno) -> Self {
        Self::Return(-(error as i64))
    }
}

/// What a parked thread waits for, besides its deadline.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Wait {
    /// Nothing else.
    Time,
    Input,
    /// A file, a child or a signal. It repeats its call whenever one of these may have changed.
    Files,
    /// A wake-up at an address that held this value.
    Futex {
        address: u64,
        value: u32,
        mask: u32,
        is_shared: bool,
    },
    /// This child, which borrows its memory until it executes a program or ends.
    Vfork(Pid),
    /// The end of this sync, after which its call has this result.
    Sync {
        number: u64,
        result: i64,
    },
    /// Something in a system call that the tracer does not know.
    Kernel,
    /// A processor, which it gets at this time. Only then does it begin its call.
    Processor(u64),
}

/// A byte of a mapped file.
#[derive(PartialEq, Eq)]
pub(super) struct SharedPlace {
    device: String,
    pub(super) inode: u64,
    pub(super) offset: u64,
}

pub(super) struct Thread {
    pub(super) id: Pid,
    pub(super) process: Pid,
    pub(super) state: State,
    /// When its present call times out. Repeating the call does not move it.
    pub(super) deadline: Option<u64>,
    /// Its registers at the beginning of that call.
    pub(super) registers: Registers,
    /// The arguments of that call with real paths and ids, if they differ from the program's.
    pub(super) translated: Option<[u64; 6]>,
    /// How many calls of the same kind came right before that call.
    pub(super) streak: u32,
    /// Whether the call that it repeats is known not to block.
    pub(super) may_pass: bool,
    /// How many bytes the call that it repeats has written so far, to a file or to its buffers.
    pub(super) written: u64,
    /// The descriptor that the `open` which it repeats has got already.
    pub(super) opened: Option<u64>,
    /// Whether it is on its way to repeat its call.
    pub(super) is_repeating: bool,
    /// In how many turns it is to run before all others, unless it waits for more than a lock before.
    pub(super) first_turns: u32,
    /// The signal whose handler it is about to enter.
    pub(super) delivery: Option<Delivery>,
    /// Whether a signal may have come since the tracer last found none pending.
    pub(super) may_have_signal: bool,
    /// The id of its new child, which its call must return in place of the real one.
    pub(super) child: Option<i64>,
    /// Whether it stands before a call that makes a process or a thread.
    pub(super) is_before_fork: bool,
    /// Whether a probe has used up the system call before which it stood.
    has_probed: bool,
    /// Signals that arrived between two probes.
    pub(super) postponed: Vec<i32>,
}

impl Thread {
    pub(super) fn new(id: Pid, process: Pid) -> nix::Result<Self> {
        let (state, registers) = (State::Ready(Resume::Continue), ptrace::getregs(id)?);
        Ok(Self {
            id,
            process,
            state,
            deadline: None,
            registers,
            translated: None,
            streak: 0,
            may_pass: false,
            written: 0,
            opened: None,
            is_repeating: false,
            first_turns: 0,
            delivery: None,
            may_have_signal: true,
            child: None,
            is_before_fork: false,
            has_probed: false,
            postponed: Vec::new(),
        })
    }

    /// The number of its system call.
    pub(super) fn call(&self) -> i64 {
        self.registers.orig_rax as i64
    }

    pub(super) fn arguments(&self) -> [u64; 6] {
        let Registers { rdi, rsi, rdx, r10, r8, r9, .. } = self.registers;
        self.translated.unwrap_or([rdi, rsi, rdx, r10, r8, r9])
    }

    /// The first argument of a call that is about a file.
    pub(super) fn descriptor(&self) -> u32 {
        self.registers.rdi as u32
    }

    /// Whether it still stands where its call has stopped it, with no signal that a probe has held back.
    pub(super) fn is_before_call(&self) -> bool {
        !self.has_probed && self.postponed.is_empty()
    }

    /// Its registers with other arguments.
    pub(super) fn with(&self, [rdi, rsi, rdx, r10, r8, r9]: [u64; 6]) -> Registers {
        Registers { rdi, rsi, rdx, r10, r8, r9, ..self.registers }
    }

    /// When its wait ends by itself.
    pub(super) fn due(&self) -> Option<u64> {
        match self.state {
            State::Ready(_) => None,
            State::Parked(Wait::Processor(time)) => Some(time),
            State::Parked(_) => self.deadline,
        }
    }

    /// Ends its wait if that time has come.
    pub(super) fn expire(&mut self, now: u64) {
        if let State::Parked(wait) = self.state
            && self.due().is_some_and(|due| due <= now)
        {
            self.state = State::Ready(match wait {
                Wait::Processor(_) => Resume::Answer,
                Wait::Futex { .. } => Resume::error(Errno::ETIMEDOUT),
                // Other calls do more at a timeout than to return 0.
                Wait::Files if !POLLS.contains(&self.call()) => Resume::Repeat,
                _ => Resume::Return(0),
            });
        }
    }

    pub(super) fn resume(&mut self, resume: Resume) -> nix::Result<()> {
        let Registers { rip, orig_rax: call, .. } = self.registers;
        let skipped = Registers { orig_rax: SKIP, ..self.registers };
        // A probe has used the call up.
        let resume = if resume == Resume::Continue && self.has_probed { Resume::Repeat } else { resume };
        if self.has_probed
            && let Some(signal) = self.postponed.pop()
        {
            self.probe(SYS_tkill, [self.id.as_raw() as u64, signal as u64, 0, 0, 0, 0])?;
        }
        match resume {
            // A single step stops at the first instruction of the handler.
            Resume::Signal(signal) if self.delivery.is_some() => return ptrace::step(self.id, signal),
            Resume::Signal(signal) => return ptrace::cont(self.id, signal),
            Resume::Repeat => {
                ptrace::setregs(self.id, Registers { rax: call, rip: rip - SYSCALL.len() as u64, ..skipped })?
            }
            Resume::Return(result) => ptrace::setregs(self.id, Registers { rax: result as u64, ..skipped })?,
            Resume::Continue | Resume::Answer => {}
        }
        // The tracer must see whether the real machine has room for another process or thread.
        let is_fork = std::mem::take(&mut self.is_before_fork);
        if let Some(child) = self.child.take() {
            ptrace::syscall(self.id, None)?;
            ptrace::setregs(self.id, Registers { rax: child as u64, ..self.stopped()? })?;
        }
        self.is_repeating = resume == Resume::Repeat;
        self.deadline = self.deadline.filter(|_| self.is_repeating);
        self.has_probed = false;
        if is_fork { ptrace::syscall(self.id, None) } else { ptrace::cont(self.id, None) }
    }

    /// Makes a call that cannot block in place of its own, and returns the result. `Return` or `Repeat` must follow.
    pub(super) fn probe(&mut self, call: i64, arguments: [u64; 6]) -> nix::Result<i64> {
        let registers = self.with(arguments);
        if std::mem::replace(&mut self.has_probed, true) {
            return self.call_at(registers.rip - SYSCALL.len() as u64, call, registers);
        }
        ptrace::setregs(self.id, Registers { orig_rax: call as u64, ..registers })?;
        self.finish_call(1)
    }

    /// The same for a thread that stands before no call. Its registers must be set afterwards.
    pub(super) fn call_aside(&mut self, call: i64, arguments: [u64; 6]) -> nix::Result<i64> {
        self.call_at(vdso::SYSTEM_CALL, call, self.with(arguments))
    }

    fn call_at(&mut self, rip: u64, call: i64, registers: Registers) -> nix::Result<i64> {
        ptrace::setregs(self.id, Registers { rax: call as u64, orig_rax: SKIP, rip, ..registers })?;
        self.finish_call(2)
    }

    /// Tracing system calls stops a thread before and after each.
    fn finish_call(&mut self, mut stops: u32) -> nix::Result<i64> {
        while stops > 0 {
            ptrace::syscall(self.id, None)?;
            match self.next_stop()? {
                Stop::Call => stops -= 1,
                Stop::Signal(signal) => self.postponed.push(signal),
                _ => {}
            }
        }
        Ok(ptrace::getregs(self.id)?.rax as i64)
    }

    /// A probe, with a failure of the call as the error.
    pub(super) fn attempt(&mut self, call: i64, arguments: [u64; 6]) -> nix::Result<u64> {
        let result = self.probe(call, arguments)?;
        u64::try_from(result).map_err(|_| Errno::from_raw(-result as i32))
    }

    /// Waits for a stop that is certain to come at once.
    pub(super) fn next_stop(&self) -> nix::Result<Stop> {
        match group::wait_for(self.id)? {
            Stop::Exited(_) | Stop::Killed(_) => Err(Errno::ESRCH),
            stop => Ok(stop),
        }
    }

    /// Its registers at that stop.
    pub(super) fn stopped(&self) -> nix::Result<Registers> {
        self.next_stop().and_then(|_| ptrace::getregs(self.id))
    }

    pub(super) fn read(&self, address: u64, length: usize) -> nix::Result<Vec<u8>> {
        let mut bytes = vec![0; length];
        let remote = [RemoteIoVec { base: address as usize, len: length }];
        let read = process_vm_readv(self.id, &mut [IoSliceMut::new(&mut bytes)], &remote)?;
        if read == length { Ok(bytes) } else { Err(Errno::EFAULT) }
    }

    /// Reads up to a zero byte. It reads aligned pieces, because the next page may not exist.
    pub(super) fn read_text(&self, address: u64) -> nix::Result<Vec<u8>> {
        let mut text = Vec::new();
        while text.len() < LONGEST_TEXT {
            let place = address.wrapping_add(text.len() as u64);
            let piece = self.read(place, 256 - place as usize % 256)?;
            text.extend(piece.iter().take_while(|byte| **byte != 0));
            if piece.contains(&0) {
                return Ok(text);
            }
        }
        Err(Errno::ENAMETOOLONG)
    }

    pub(super) fn write(&self, address: u64, bytes: &[u8]) -> nix::Result<()> {
        let remote = [RemoteIoVec { base: address as usize, len: bytes.len() }];
        let written = process_vm_writev(self.id, &[IoSlice::new(bytes)], &remote)?;
        if written == bytes.len() { Ok(()) } else { Err(Errno::EFAULT) }
    }

    pub(super) fn read_int(&self, address: u64) -> nix::Result<i32> {
        Ok(i32::from_le_bytes(self.read(address, 4)?.as_chunks().0[0]))
    }

    pub(super) fn read_words<const N: usize>(&self, address: u64) -> nix::Result<[u64; N]> {
        let bytes = self.read(address, 8 * N)?;
        Ok(std::array::from_fn(|place| u64::from_le_bytes(bytes.as_chunks().0[place])))
    }

    /// Writes a result, unless the program has passed a null pointer for it.
    pub(super) fn write_words<const N: usize>(&self, address: u64, words: [u64; N]) -> nix::Result<()> {
        if address == 0 { Ok(()) } else { self.write(address, words.map(u64::to_le_bytes).as_flattened()) }
    }

    /// Whether the 32 bits at an address have this value.
    pub(super) fn holds(&self, address: u64, value: u32) -> nix::Result<bool> {
        Ok(self.read(address, 4)? == value.to_le_bytes())
    }

    /// The number behind a label in one of its files in `/proc`.
    pub(super) fn fact(&self, file: &str, label: &str, radix: u32) -> Option<u64> {
        number(&std::fs::read_to_string(format!("/proc/{}/{file}", self.id)).ok()?, label, radix)
    }

    /// The sets of signals behind these labels in its status.
    pub(super) fn signal_sets<const N: usize>(&self, labels: [&str; N]) -> [u64; N] {
        let text = std::fs::read_to_string(format!("/proc/{0}/task/{0}/status", self.id)).unwrap_or_default();
        labels.map(|label| number(&text, label, 16).unwrap_or(0))
    }

    /// What an address stands for, if it lies in shared memory.
    pub(super) fn shared_at(&self, address: u64) -> Option<SharedPlace> {
        let hex = |text| u64::from_str_radix(text, 16).ok();
        let maps = std::fs::read_to_string(format!("/proc/{}/maps", self.id)).ok()?;
        maps.lines().find_map(|line| {
            let [range, access, offset, device, inode] = line.split(' ').take(5).collect::<Vec<_>>()[..] else {
                return None;
            };
            let (start, end) = range.split_once('-').filter(|_| access.ends_with('s'))?;
            let within = address.checked_sub(hex(start)?).filter(|_| Some(address) < hex(end))?;
            Some(SharedPlace { device: device.into(), inode: inode.parse().ok()?, offset: hex(offset)? + within })
        })
    }

    /// The offset and the flags of the file that its call is about.
    pub(super) fn position_and_flags(&self) -> Option<[u64; 2]> {
        let text = std::fs::read_to_string(format!("/proc/{}/fdinfo/{}", self.id, self.descriptor())).ok()?;
        Some([number(&text, "pos:", 10)?, number(&text, "flags:", 8)?])
    }
}

fn number(text: &str, label: &str, radix: u32) -> Option<u64> {
    u64::from_str_radix(text.lines().find_map(|line| line.strip_prefix(label))?.trim(), radix).ok()
}
