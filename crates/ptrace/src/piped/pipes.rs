//! The input and output of a program on Unix. Neither can block the host.

use super::CHUNK;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use std::collections::VecDeque;
use std::io::{self, Read, Write};
use std::os::fd::AsFd;
use std::process::{ChildStdin, ChildStdout};
use std::time::Duration;

pub(super) struct Pipes {
    input: ChildStdin,
    output: ChildStdout,
    /// Input for which the pipe has had no room yet.
    queued: VecDeque<u8>,
}

impl Pipes {
    pub(super) fn new(input: ChildStdin, output: ChildStdout) -> io::Result<Self> {
        rustix::io::ioctl_fionbio(&input, true)?;
        Ok(Self { input, output, queued: VecDeque::new() })
    }

    pub(super) fn send(&mut self, text: String) {
        self.queued.extend(text.as_bytes());
    }

    /// Waits for output no longer than this.
    pub(super) fn receive(&mut self, patience: Duration) -> Option<Vec<u8>> {
        if !self.queued.is_empty() {
            let written = self.input.write(self.queued.make_contiguous()).unwrap_or(0);
            self.queued.drain(..written);
        }
        let mut files =
            [PollFd::new(self.output.as_fd(), PollFlags::POLLIN), PollFd::new(self.input.as_fd(), PollFlags::POLLOUT)];
        poll(&mut files[..if self.queued.is_empty() { 1 } else { 2 }], PollTimeout::try_from(patience).ok()?).ok()?;
        if files[0].revents()?.is_empty() {
            return None;
        }
        let mut chunk = [0; CHUNK];
        self.output.read(&mut chunk).ok().filter(|length| *length > 0).map(|length| chunk[..length].to_vec())
    }
}
