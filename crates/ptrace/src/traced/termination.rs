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

pub(super) fn is_shell(process: Pid) -> bool {
    let program = std::fs::read_link(format!("/proc/{process}/exe")).unwrap_or_default();
    ["sh", "dash", "bash", "zsh", "ksh", "busybox"].iter().any(|shell| program.ends_with(shell))
}

impl Tracer {
    /// Sends `SIGTERM` to the program.
    pub(super) fn terminate(&mut self) {
        self.terminated.clear();
        self.terminate_from(self.group.0);
    }

    /// Kills all processes. The kernel closes their sockets as `close` does, so each peer learns whether bytes were left unread.
    pub(super) fn kill(&mut self) -> std::io::Result<()> {
        self.group.kill();
        self.threads.clear();
        self.timers.clear();
        self.ending = None;
        self.network.may_have_closed = true;
        self.network.work(&self.private).map(drop)
    }

    /// Whether a process has got the signal, and so may pass it on to a shell of its own, as `npm` does.
    pub(super) fn is_terminated(&self, process: Pid) -> bool {
        self.terminated.iter().any(|(known, _)| *known == process)
    }

    /// Sends it to the processes below the shells that expect it. If none does, the topmost process gets it.
    pub(super) fn terminate_from(&mut self, top: Pid) {
        let mut left = vec![top];
        let mut receivers = Vec::new();
        while let Some(process) = left.pop() {
            let thread = self.threads.iter().find(|thread| thread.process == process);
            let [caught, blocked, ignored] =
                thread.map(|thread| thread.signal_sets(["SigCgt:", "SigBlk:", "SigIgn:"])).unwrap_or_default();
            // With a trap for `EXIT`, bash catches every fatal signal only to run that trap.
            let only_cleans_up = is_shell(process) && caught & bit(SIGXCPU) != 0;
            if (caught | blocked | ignored) & bit(SIGTERM) != 0 && !only_cleans_up {
                receivers.push(process);
            } else if is_shell(process) {
                left.extend(self.processes_where(|child| child.parent == Some(process)));
            }
        }
        if receivers.is_empty() {
            receivers.push(top);
        }
        for process in receivers {
            self.terminated.push((process, top));
            self.send_signal(process, Signal::SIGTERM);
        }
    }

    /// Some runtimes catch the signal only to die of it. A script that starts such programs in a loop must not go on.
    pub(super) fn end_shell_with(&mut self, process: Pid, stop: Stop) {
        let top = self.terminated.iter().find(|(known, _)| *known == process).map(|(_, top)| *top);
        let is_alive = |top: &Pid| *top != process && self.threads.iter().any(|thread| thread.process == *top);
        if let Some(top) = top.filter(is_alive).filter(|_| stop == Stop::Killed(SIGTERM)) {
            self.send_signal(top, Signal::SIGTERM);
        }
    }
}
