//! A program and its children, which end when the host ends, even if the host is killed.
//!
//! A small process, the keeper, reads a pipe from the host. The system closes the pipe when the host ends. Then the keeper kills
//! the process group, or on Windows the process tree.

use crate::Trouble;
use crate::launch::{KEEPER, host, outlast_host};
#[cfg(unix)]
use nix::{
    sys::signal::{Signal, kill, killpg},
    unistd::Pid,
};
use std::io::{self, Write};
#[cfg(unix)]
use std::os::unix::process::CommandExt;
use std::process::{self, Child, Command, Stdio};

pub(super) struct Group {
    pub(super) program: Child,
    keeper: Child,
}

impl Group {
    pub(super) fn spawn(command: &mut Command) -> Result<Self, Trouble> {
        let mut keeper = host(KEEPER)?;
        #[cfg(unix)]
        keeper.process_group(0);
        let keeper = keeper.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null()).spawn()?;
        #[cfg(unix)]
        command.process_group(keeper.id() as i32);
        let group = Self { program: command.spawn()?, keeper };
        write!(group.keeper.stdin.as_ref().expect("it is piped"), "{}", group.program.id())?;
        Ok(group)
    }

    /// A function that stops the group or lets it continue.
    #[cfg(unix)]
    pub(super) fn brake(&self) -> impl Fn(bool) + Send + use<> {
        let keeper = Pid::from_raw(self.keeper.id() as i32);
        move |stop| {
            let _ = killpg(keeper, if stop { Signal::SIGSTOP } else { Signal::SIGCONT });
            let _ = kill(keeper, Signal::SIGCONT);
        }
    }

    /// Windows cannot stop a process, so a pause holds back only its messages.
    #[cfg(not(unix))]
    pub(super) fn brake(&self) -> impl Fn(bool) + Send + use<> {
        |_| ()
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        // Waiting closes the keeper's pipe.
        let _ = self.keeper.wait();
        let _ = self.program.kill();
        let _ = self.program.wait();
    }
}

pub(crate) fn keep() -> ! {
    outlast_host();
    let program = io::read_to_string(io::stdin()).unwrap_or_default();
    #[cfg(unix)]
    let _ = killpg(Pid::this(), Signal::SIGKILL);
    if cfg!(windows) {
        let _ = Command::new("taskkill").args(["/T", "/F", "/PID", &program]).status();
    }
    process::exit(0)
}
