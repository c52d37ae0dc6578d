//! Ctrl-C, SIGTERM and SIGHUP, which all mean the same.
//!
//! A long search stops and reports what it has found. Everything else ends at once, without child processes or temporary files.

use super::{Context, Shared, files, junit};
use faultlab_ops::Cancellation;
use std::io;
use std::process::{Command, Output};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

/// `timeout` and a closing terminal send their signal twice. Signals within this time count as one.
const REPEAT: Duration = Duration::from_secs(1);

/// What the command and the thread that receives its signals tell each other.
#[derive(Default)]
pub(crate) struct Interrupt {
    /// The first signal cancels it.
    pub(crate) token: Cancellation,
    /// Whether a first signal is a request.
    is_gentle: AtomicBool,
    first: OnceLock<Instant>,
    /// The process for which the command waits.
    child: Shared<Option<u32>>,
}

impl Interrupt {
    /// From now on a signal asks to stop; a second one ends the process.
    pub(crate) fn listen(&self) {
        self.is_gentle.store(true, Ordering::SeqCst);
    }

    /// Whether a signal has asked to stop.
    pub(crate) fn asked(&self) -> bool {
        self.token.is_cancelled()
    }

    /// Runs a tool, such as a compiler, to its end. A signal for the command stops it too.
    pub(crate) fn run(&self, command: &mut Command) -> io::Result<Output> {
        let mut running = self.child.lock();
        let started = command.stdin(std::process::Stdio::null()).spawn()?;
        *running = Some(started.id());
        drop(running);
        let output = started.wait_with_output();
        *self.child.lock() = None;
        output
    }
}

fn on_signal(cx: &Context, number: i32) {
    let Interrupt { token, is_gentle, first, child } = &*cx.interrupt;
    token.cancel();
    if is_gentle.load(Ordering::SeqCst) && first.get_or_init(Instant::now).elapsed() < REPEAT {
        return;
    }
    // The lock is not released, so the command cannot take the end of its child for a failure.
    let child = child.lock();
    #[cfg(unix)]
    child.iter().copied().for_each(stop);
    let _ = junit::write(cx);
    files::quit(cx, 128 + number)
}

/// Where signals cannot be caught, they end the process at once.
#[cfg(unix)]
pub(super) fn catch_signals(cx: Context) {
    use signal_hook::consts::{SIGHUP, SIGINT, SIGTERM};
    let hangup = (!is_under_nohup()).then_some(SIGHUP);
    if let Ok(mut signals) = signal_hook::iterator::Signals::new([SIGINT, SIGTERM].into_iter().chain(hangup)) {
        let _ = std::thread::Builder::new().spawn(move || signals.forever().for_each(|number| on_signal(&cx, number)));
    }
}

#[cfg(not(unix))]
pub(super) fn catch_signals(cx: Context) {
    const SIGINT: i32 = 2;
    let _ = ctrlc::set_handler(move || on_signal(&cx, SIGINT));
}

/// Whether SIGHUP is ignored, which is the lowest bit of Linux's mask. Elsewhere the sign is that `nohup` redirects the output.
#[cfg(unix)]
fn is_under_nohup() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let mask = status.lines().find_map(|line| u64::from_str_radix(line.strip_prefix("SigIgn:")?.trim(), 16).ok());
    mask.map_or(!io::IsTerminal::is_terminal(&io::stdout()), |mask| mask & 1 == 1)
}

/// Gives a process and its descendants Ctrl-C and a second to clean up, and then kills them.
///
/// They have no process group of their own, in which they could not ask for a password on the terminal. Only Linux lists descendants.
#[cfg(unix)]
fn stop(process: u32) {
    use nix::sys::signal::{Signal, kill};
    let mut family = vec![process as i32];
    let mut next = 0;
    while let Some(parent) = family.get(next) {
        for thread in std::fs::read_dir(format!("/proc/{parent}/task")).into_iter().flatten().flatten() {
            let children = std::fs::read_to_string(thread.path().join("children")).unwrap_or_default();
            family.extend(children.split_whitespace().flat_map(str::parse::<i32>));
        }
        next += 1;
    }
    let send = |signal| family.iter().for_each(|id| _ = kill(nix::unistd::Pid::from_raw(*id), signal));
    send(Signal::SIGINT);
    std::thread::sleep(Duration::from_secs(1));
    send(Signal::SIGKILL);
}
