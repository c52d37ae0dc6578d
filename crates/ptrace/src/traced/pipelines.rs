//! The failures that the pipelines of a shell hide.
//!
//! The status of `audit | tee log` is that of `tee`. `set -o pipefail` would not reach the user's own scripts, Debian's `sh` lacks it,
//! and it fails a script for a `grep` that finds nothing. So the tracer follows the pipes that any shell connects.

use super::Tracer;
use super::termination::is_shell;
use super::thread::Thread;
use nix::unistd::Pid;
use std::collections::BTreeMap;

/// A part of a pipeline: a program, or a copy of the shell.
#[derive(Default)]
struct Command {
    program: Option<String>,
    /// The inodes of the pipes from which it reads, and to which it writes.
    input: Option<u64>,
    output: Option<u64>,
    failure: Option<String>,
}

#[derive(Default)]
pub(super) struct Pipelines {
    running: BTreeMap<Pid, Command>,
    ended: Vec<Command>,
    /// Whether a program has run outside a pipeline.
    has_other_command: bool,
}

impl Pipelines {
    /// A process has ended. One that dies of `SIGPIPE` has only lost its reader, and `SIGTERM` has told it to stop.
    pub(super) fn end(&mut self, id: Pid, how: &str) {
        let has_failed = !["exit status: 0", "signal: SIGPIPE", "signal: SIGTERM"].contains(&how);
        let failure = has_failed.then(|| how.into());
        self.ended.extend(self.running.remove(&id).map(|command| Command { failure, ..command }));
    }

    /// The first command that has failed although the last one of its pipeline has not.
    fn hidden(&self) -> Option<&Command> {
        let next = |pipe: Option<u64>| self.ended.iter().find(|other| pipe.is_some() && other.input == pipe);
        let is_hidden = |command: &&Command| {
            let behind = std::iter::successors(next(command.output), |other| next(other.output)).take(self.ended.len());
            behind.last().is_some_and(|last| last.failure.is_none())
        };
        self.ended.iter().filter(|command| command.failure.is_some()).find(is_hidden)
    }
}

impl Tracer {
    /// A thread is about to give a descriptor another number. A shell connects a pipeline in this way.
    pub(super) fn note_redirection(&mut self, thread: &Thread, from: u32, to: u32) {
        if self.machine.fails_with_pipelines
            && to <= 1
            && is_shell(thread.process)
            && let Some(pipe) = self.descriptors.own_pipe(thread, from)
        {
            let command = self.pipelines.running.entry(thread.process).or_default();
            if to == 0 { &mut command.input } else { &mut command.output }.get_or_insert(pipe);
        }
    }

    /// A process has executed a program.
    pub(super) fn note_program(&mut self, process: Pid) {
        match self.pipelines.running.get_mut(&process) {
            Some(command) => command.program = std::fs::read_to_string(format!("/proc/{process}/comm")).ok(),
            None if self.machine.fails_with_pipelines => self.pipelines.has_other_command |= !is_shell(process),
            None => {}
        }
    }

    /// How a program has ended that claims to have succeeded. If it is nothing but one pipeline, the first command is the check.
    /// A longer script may have expected a failure, so there one is only a doubt.
    pub(super) fn hidden_failure(&mut self) -> Option<String> {
        let Command { program, input, failure, .. } = self.pipelines.hidden()?;
        let first_commands = self.pipelines.ended.iter().filter(|command| command.input.is_none()).count();
        if input.is_none() && first_commands == 1 && !self.pipelines.has_other_command {
            return failure.clone();
        }
        let (program, how) = (program.as_deref().unwrap_or("sh").trim(), failure.as_ref()?);
        let cure = format!("remove the pipe, or write `{{ {program} .. || true; }} |` if that is expected");
        self.doubt(format!(
            "succeeded, but `{program}` failed ({how}) before a pipe, which may have hidden that; {cure}"
        ));
        None
    }
}
