//! Reading and writing.
//!
//! A descriptor counts by what it points to and not by its number, because a wrapper script gives its children other streams.

use super::{Answer, Failure, PASS, returns, system};
use crate::output::Output;
use crate::traced::thread::{Resume, State, Thread, Wait};
use crate::traced::{Tracer, vdso};
use nix::libc;
use nix::unistd::Pid;
use rustix::fs::{FileType, OFlags, Stat, fcntl_getfl, fstat, major, minor, stat};
use std::collections::VecDeque;
use std::io::{self, PipeReader, PipeWriter, Write};
use std::process::Child;

/// How many bytes are copied from a program at once.
const CHUNK: u64 = 1 << 16;

/// What a descriptor points to.
#[derive(Clone, Copy)]
enum Target {
    Input,
    Output,
    Log,
    /// `/dev/random` or `/dev/urandom`.
    Random,
    /// A pipe, socket or event counter, on which a thread may wait for another.
    Channel,
    /// Anything that never blocks.
    File,
}

/// The standard streams of a program.
pub(in crate::traced) struct Streams {
    input: PipeWriter,
    /// The program's end of that pipe, whose flags it may change.
    reader: PipeReader,
    /// The descriptors of processes that are known to be standard streams.
    known: Vec<((Pid, u32), Target)>,
    /// Input for which the pipe has had no room yet.
    queued: VecDeque<u8>,
    pipes: [(Stat, Target); 3],
    /// Keeps the other two pipes open. Nothing passes through them: the tracer copies from the program's memory.
    _child: Child,
}

impl Streams {
    pub(in crate::traced) fn of(child: Child, reader: PipeReader, input: PipeWriter) -> io::Result<Self> {
        let (output, log) = child.stdout.as_ref().zip(child.stderr.as_ref()).expect("they are piped");
        rustix::io::ioctl_fionbio(&input, true)?;
        let pipes = [(fstat(&input)?, Target::Input), (fstat(output)?, Target::Output), (fstat(log)?, Target::Log)];
        Ok(Self { input, reader, known: Vec::new(), queued: VecDeque::new(), pipes, _child: child })
    }

    pub(in crate::traced) fn queue(&mut self, line: &str) {
        self.queued.extend(line.as_bytes());
        self.queued.push_back(b'\n');
    }

    /// Moves input into the pipe. Returns whether it moved any.
    pub(in crate::traced) fn feed(&mut self) -> bool {
        if self.queued.is_empty() {
            return false;
        }
        let written = self.input.write(self.queued.make_contiguous()).unwrap_or(0);
        self.queued.drain(..written);
        written > 0
    }

    /// The descriptors of a process may have other meanings from now on.
    pub(in crate::traced) fn forget(&mut self, process: Pid) {
        self.known.retain(|((owner, _), _)| *owner != process);
    }

    fn would_block(&self) -> bool {
        rustix::io::ioctl_fionread(&self.reader) == Ok(0)
            && fcntl_getfl(&self.reader).is_ok_and(|flags| !flags.contains(OFlags::NONBLOCK))
    }

    /// What the first argument of a thread's call points to.
    fn target(&mut self, thread: &Thread) -> Target {
        let key = (thread.process, descriptor(thread));
        if let Some((_, target)) = self.known.iter().find(|(known, _)| *known == key) {
            return *target;
        }
        let Ok(file) = stat(format!("/proc/{}/fd/{}", thread.id, descriptor(thread))) else { return Target::File };
        let own = self.pipes.iter().find(|(pipe, _)| (pipe.st_dev, pipe.st_ino) == (file.st_dev, file.st_ino));
        match (own, FileType::from_raw_mode(file.st_mode)) {
            (Some((_, target)), _) => {
                self.known.push((key, *target));
                *target
            }
            (_, FileType::CharacterDevice) if matches!((major(file.st_rdev), minor(file.st_rdev)), (1, 8 | 9)) => {
                Target::Random
            }
            (_, FileType::Fifo | FileType::Socket | FileType::Unknown) => Target::Channel,
            _ => Target::File,
        }
    }
}

fn descriptor(thread: &Thread) -> u32 {
    thread.arguments()[0] as u32
}

/// Whether a thread's read would wait if there were nothing to read.
fn is_blocking(thread: &Thread) -> bool {
    match (thread.call(), thread.arguments()) {
        (libc::SYS_read, [_, _, 0, ..]) => false,
        (libc::SYS_recvfrom, [_, _, _, flags, ..]) | (libc::SYS_recvmsg, [_, _, flags, ..])
            if flags & libc::MSG_DONTWAIT as u64 != 0 =>
        {
            false
        }
        _ => {
            let flags = thread.fact(&format!("fdinfo/{}", descriptor(thread)), "flags:", 8);
            flags.is_some_and(|flags| flags & libc::O_NONBLOCK as u64 == 0)
        }
    }
}

/// The address and the length of each buffer of a call.
fn buffers(thread: &Thread) -> nix::Result<Vec<[u64; 2]>> {
    let [_, address, count, ..] = thread.arguments();
    match thread.call() {
        libc::SYS_readv | libc::SYS_writev => (0..count).map(|place| thread.read_words(address + 16 * place)).collect(),
        _ => Ok(vec![[address, count]]),
    }
}

pub(super) fn read(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let may_pass = std::mem::take(&mut thread.may_pass);
    match tracer.streams.target(thread) {
        Target::Input if tracer.streams.would_block() => Ok(State::Parked(Wait::Input)),
        Target::Random => {
            let buffer = buffers(thread)?.into_iter().find(|[_, length]| *length > 0);
            system::fill(tracer, thread, buffer.unwrap_or_default())
        }
        Target::Channel if !may_pass && is_blocking(thread) => {
            thread.write_words(vdso::SCRATCH, [u64::from(descriptor(thread)) | (libc::POLLIN as u64) << 32])?;
            let found = thread.probe(libc::SYS_poll, [vdso::SCRATCH, 1, 0, 0, 0, 0])?;
            thread.may_pass = found > 0;
            Ok(if found == 0 { State::Parked(Wait::Files) } else { State::Ready(Resume::Repeat) })
        }
        Target::Channel => change(tracer, thread),
        _ => PASS,
    }
}

pub(super) fn write(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    let take = match tracer.streams.target(thread) {
        Target::Output => Output::print,
        Target::Log => Output::log,
        Target::Channel => return change(tracer, thread),
        _ => return PASS,
    };
    let mut written = 0;
    for [address, length] in buffers(thread)? {
        for done in (0..length).step_by(CHUNK as usize) {
            let bytes = thread.read(address + done, CHUNK.min(length - done) as usize)?;
            take(&mut tracer.output, &bytes).map_err(Failure::Program)?;
        }
        written += length as i64;
    }
    returns(written)
}

pub(super) fn close(tracer: &mut Tracer, thread: &mut Thread) -> Answer {
    tracer.streams.forget(thread.process);
    change(tracer, thread)
}

/// A call that may end the wait of another thread.
pub(super) fn change(tracer: &mut Tracer, _: &mut Thread) -> Answer {
    tracer.files_changed |=
        tracer.threads.iter().any(|other| matches!(other.state, State::Parked(Wait::Files | Wait::Kernel)));
    PASS
}
