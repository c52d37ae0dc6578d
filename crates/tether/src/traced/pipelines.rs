//! The failures that the pipelines of a shell hide.
//!
//! The status of `audit | tee log` is that of `tee`. `set -o pipefail` would help only in our own scripts, and Debian's `sh` lacks it.
//! So the tracer follows the pipes between the children of any shell.

use super::Tracer;
use super::termination::is_shell;
use super::thread::Thread;
use nix::unistd::Pid;
use std::collections::BTreeMap;

/// The inode of a pipe.
type Pipe = u64;

/// A program that a shell has started.
struct Command {
    name: String,
    input: Option<Pipe>,
    output: Option<Pipe>,
    /// How it has failed, if it has.
    failure: Option<String>,
}

#[derive(Default)]
pub(super) struct Pipelines {
    running: BTreeMap<Pid, Command>,
    /// The last command that has ended for each pipe to which it wrote.
    writers: BTreeMap<Pipe, Command>,
    /// For each command that has succeeded and wrote to no pipe: the pipe that it read.
    ends: Vec<Option<Pipe>>,
}

impl Pipelines {
    /// A command has ended. One that dies of `SIGPIPE` has only lost its reader, and `SIGTERM` has told it to stop.
    pub(super) fn end(&mut self, id: Pid, how: &str) {
        let Some(mut command) = self.running.remove(&id) else { return };
        let has_failed = !["exit status: 0", "signal: SIGPIPE", "signal: SIGTERM"].contains(&how);
        command.failure = has_failed.then(|| how.into());
        match command.output {
            Some(pipe) => drop(self.writers.insert(pipe, command)),
            None => self.ends.push(command.input.filter(|_| !has_failed)),
        }
    }

    /// Takes the commands that lead into a pipe, and returns the first of them that has failed.
    fn failure_before(&mut self, mut pipe: Option<Pipe>) -> Option<(String, String)> {
        let mut first = None;
        while let Some(Command { name, input, failure, .. }) = pipe.and_then(|pipe| self.writers.remove(&pipe)) {
            first = failure.map(|how| (name, how)).or(first);
            pipe = input;
        }
        first
    }
}

impl Tracer {
    /// A process has executed a program. Its streams are read now, since many programs close them before they end.
    pub(super) fn note_command(&mut self, thread: &Thread) {
        let parent = self.processes.get(&thread.process).and_then(|process| process.parent);
        if self.machine.fails_with_pipelines && parent.is_some_and(is_shell) {
            let [input, output] = [0, 1].map(|descriptor| self.descriptors.own_pipe(thread, descriptor));
            let name = std::fs::read_to_string(format!("/proc/{}/comm", thread.process)).unwrap_or_default();
            let command = Command { name: name.trim().into(), input, output, failure: None };
            self.pipelines.running.insert(thread.process, command);
        }
    }

    /// How a program has ended that claims to have succeeded. The failure of its last pipeline is its own. It may have expected
    /// that of an earlier one.
    pub(super) fn hidden_failure(&mut self) -> Option<String> {
        let mut ends = std::mem::take(&mut self.pipelines.ends).into_iter().rev();
        if let Some((_, how)) = self.pipelines.failure_before(ends.next()?) {
            return Some(how);
        }
        let (name, how) = ends.find_map(|pipe| self.pipelines.failure_before(pipe))?;
        self.doubt(format!("ran `{name}`, which failed ({how}), and a pipe hid that; remove the pipe, or let that command succeed if its failure is expected"));
        None
    }
}
