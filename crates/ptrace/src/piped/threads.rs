//! The input and output of a program where pipes cannot be polled. Each has a thread, so neither can block the host.

use super::CHUNK;
use std::io::{self, Read, Write};
use std::process::{ChildStdin, ChildStdout};
use std::sync::mpsc::{self, Receiver, Sender};
use std::thread;
use std::time::Duration;

pub(super) struct Pipes {
    texts: Sender<String>,
    chunks: Receiver<Vec<u8>>,
}

impl Pipes {
    pub(super) fn new(mut input: ChildStdin, mut output: ChildStdout) -> io::Result<Self> {
        let (texts, queued) = mpsc::channel::<String>();
        thread::Builder::new().spawn(move || queued.iter().try_for_each(|text| input.write_all(text.as_bytes())))?;
        let (sender, chunks) = mpsc::sync_channel(256);
        thread::Builder::new().spawn(move || {
            let mut chunk = [0; CHUNK];
            while let Ok(length @ 1..) = output.read(&mut chunk)
                && sender.send(chunk[..length].to_vec()).is_ok()
            {}
        })?;
        Ok(Self { texts, chunks })
    }

    pub(super) fn send(&mut self, text: String) {
        // This fails if the program has ended, which its status shows.
        let _ = self.texts.send(text);
    }

    /// Waits for output no longer than this.
    pub(super) fn receive(&mut self, patience: Duration) -> Option<Vec<u8>> {
        self.chunks.recv_timeout(patience).ok()
    }
}
