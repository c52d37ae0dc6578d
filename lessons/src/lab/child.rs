//! A child process that never outlives the lab, not even after SIGKILL.

use std::io::{self, Read, Write};
use std::path::Path;
use std::process::{self, Command, ExitStatus, Stdio};

/// A killed lab cannot clean up, so a shell does it. The shell reads the child's process group from
/// a pipe, and then waits for the end of that pipe, which comes however the lab ends.
const GUARD: &str = r#"read group; read end; kill -s KILL -- "-$group"; rm -rf "$0""#;

/// Dropping it kills the process, and on Unix all that the process has started.
pub(super) struct Child {
    pub(super) process: process::Child,
    guard: Option<process::Child>,
}

impl Child {
    /// The folder `temporary` is removed when the child has ended.
    pub(super) fn spawn(command: &mut Command, temporary: Option<&Path>) -> io::Result<Self> {
        if !cfg!(unix) {
            return Ok(Self { process: command.spawn()?, guard: None });
        }
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", GUARD]).arg(temporary.unwrap_or(Path::new("")));
        shell.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
        // In a group of its own, the guard survives a signal to the lab's whole group.
        let guard = spawn_in_new_group(&mut shell)?;
        let process = spawn_in_new_group(command)?;
        writeln!(guard.stdin.as_ref().expect("it is piped"), "{}", process.id())?;
        Ok(Self { process, guard: Some(guard) })
    }

    /// Kills the process if it still runs. Returns how it ended.
    pub(super) fn stop(&mut self) -> io::Result<ExitStatus> {
        // Waiting for the guard closes its pipe.
        let _ = self.guard.take().map(|mut guard| guard.wait());
        let _ = self.process.kill();
        self.process.wait()
    }
}

impl Drop for Child {
    fn drop(&mut self) {
        let _ = self.stop();
    }
}

/// Runs a compiler. Returns whether it has succeeded, and all that it has printed.
pub(super) fn run(mut command: Command, temporary: Option<&Path>) -> io::Result<(bool, String)> {
    let (mut reader, writer) = io::pipe()?;
    command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
    let mut child = Child::spawn(&mut command, temporary)?;
    // The command holds the pipe open too.
    drop(command);
    let mut printed = Vec::new();
    reader.read_to_end(&mut printed)?;
    Ok((child.process.wait()?.success(), String::from_utf8_lossy(&printed).into_owned()))
}

fn spawn_in_new_group(command: &mut Command) -> io::Result<process::Child> {
    #[cfg(unix)]
    std::os::unix::process::CommandExt::process_group(command, 0);
    command.spawn()
}
