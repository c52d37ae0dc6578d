//! Programs that are not traced, on any system.
//!
//! The log goes to a file. So all that a program logged before a line of output is there when that line arrives.

pub(crate) mod group;
#[cfg_attr(not(unix), path = "threads.rs")]
mod pipes;
mod real;
mod told;

pub use real::real;
pub use told::told;

use crate::launch::PIPED;
use crate::output::Output;
use crate::{Folder, Launch, Trouble};
use group::Group;
use pipes::Pipes;
use std::fs::File;
use std::io::Read;
use std::time::Duration;

/// How many bytes are read at once.
const CHUNK: usize = 16 << 10;

struct Piped {
    group: Group,
    pipes: Pipes,
    log: File,
    output: Output,
}

impl Piped {
    fn start(launch: &Launch, folder: &Folder) -> Result<Self, Trouble> {
        let file = tempfile::NamedTempFile::new_in(crate::folder::parent())?;
        let log = file.reopen()?;
        let mut group = Group::spawn(launch.prepare(PIPED, folder)?.stderr(file.into_file()))?;
        let (stdin, stdout) = group.program.stdin.take().zip(group.program.stdout.take()).expect("they are piped");
        Ok(Self { group, pipes: Pipes::new(stdin, stdout)?, log, output: Output::new(launch.limits) })
    }

    /// Waits for output no longer than this. Returns whether there was any.
    fn receive(&mut self, patience: Duration) -> Result<bool, Trouble> {
        let received = self.pipes.receive(patience);
        let ended = if received.is_none() { self.group.program.try_wait()? } else { None };
        let mut chunk = [0; CHUNK];
        while let length @ 1.. = self.log.read(&mut chunk)? {
            self.output.log(&chunk[..length])?;
        }
        match (received, ended) {
            (Some(bytes), _) => self.output.print(&bytes).map(|()| true),
            (_, Some(status)) => Err(Trouble::Ended(status.to_string())),
            _ => Ok(false),
        }
    }
}
