//! How a program ends that is more than one process.
//!
//! A command often runs in a shell, as `check && report | tee log` does. `SIGTERM` would end that shell at once, and with it the
//! program that was meant. So the program gets the signal, and the shell goes on as it does after any other end of its child.

use super::Tracer;
use super::group::Stop;
use super::signals::bit;
use nix::libc::{SIGTERM, SIGXCPU};
use nix::sys::signal::Signal;
use nix::unistd::Pid;

const SHELLS: [&str; 6] = ["sh", "dash", "bash", "zsh", "ksh", "busybox"];

impl Tracer {
    /// Sends `SIGTERM` to the processes below the shells that expect it. If none does, the first process gets it.
    pub(super) fn terminate(&mut self) {
        let mut left = vec![self.group.0];
        self.terminated.clear();
        while let Some(process) = left.pop() {
            let program = std::fs::read_link(format!("/proc/{process}/exe")).unwrap_or_default();
            let is_shell = SHELLS.iter().any(|shell| program.ends_with(shell));
            let thread = self.threads.iter().find(|thread| thread.process == process);
            let [caught, blocked, ignored] =
                thread.map(|thread| thread.signal_sets(["SigCgt:", "SigBlk:", "SigIgn:"])).unwrap_or_default();
            // With a trap for `EXIT`, bash catches every fatal signal only to run that trap.
            let only_cleans_up = is_shell && caught & bit(SIGXCPU) != 0;
            if (caught | blocked | ignored) & bit(SIGTERM) != 0 && !only_cleans_up {
                self.terminated.push(process);
            } else if is_shell {
                left.extend(self.processes_where(|child| child.parent == Some(process)));
            }
        }
        let receivers = if self.terminated.is_empty() { vec![self.group.0] } else { self.terminated.clone() };
        receivers.into_iter().for_each(|process| self.send_signal(process, Signal::SIGTERM));
    }

    /// Some runtimes catch the signal only to die of it. A script that starts such programs in a loop must not go on.
    pub(super) fn end_shell_with(&mut self, process: Pid, stop: Stop) {
        if stop == Stop::Killed(SIGTERM) && process != self.group.0 && self.terminated.contains(&process) {
            self.send_signal(self.group.0, Signal::SIGTERM);
        }
    }
}
