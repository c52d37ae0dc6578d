//! The standard input of a program.

use rustix::fs::{OFlags, fcntl_getfl};
use std::collections::VecDeque;
use std::io::{self, PipeReader, PipeWriter, Write};

pub(super) struct Input {
    writer: PipeWriter,
    /// The program's end of the pipe, whose flags it may change.
    reader: PipeReader,
    /// Input for which the pipe has had no room yet.
    queued: VecDeque<u8>,
}

impl Input {
    pub(super) fn new(reader: PipeReader, writer: PipeWriter) -> io::Result<Self> {
        rustix::io::ioctl_fionbio(&writer, true)?;
        Ok(Self { writer, reader, queued: VecDeque::new() })
    }

    pub(super) fn queue(&mut self, line: &str) {
        self.queued.extend(line.as_bytes());
        self.queued.push_back(b'\n');
    }

    /// Moves input into the pipe. Returns whether it moved any.
    pub(super) fn feed(&mut self) -> bool {
        if self.queued.is_empty() {
            return false;
        }
        let written = self.writer.write(self.queued.make_contiguous()).unwrap_or(0);
        self.queued.drain(..written);
        written > 0
    }

    pub(super) fn would_block(&self) -> bool {
        rustix::io::ioctl_fionread(&self.reader) == Ok(0)
            && fcntl_getfl(&self.reader).is_ok_and(|flags| !flags.contains(OFlags::NONBLOCK))
    }
}
