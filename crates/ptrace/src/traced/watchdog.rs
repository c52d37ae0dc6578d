//! Interrupts a traced thread that computes or sleeps without reaching a stop.
//!
//! The tracer waits without a timeout, because that is fastest. One thread watches all tracers. It counts processor time and not real
//! time, so a busy machine does not change a run.

use crate::folder::lock;
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use std::sync::{Arc, Mutex, Once, Weak};
use std::time::Duration;

/// Nanoseconds of processor time between two stops.
pub(super) const LONGEST_COMPUTATION: u64 = 500_000_000;

const INTERVAL: Duration = Duration::from_millis(20);

/// A thread that is asleep so many times in a row is blocked.
const MOST_SLEEPS: u32 = 3;

/// The unit of processor time in `/proc`, in nanoseconds.
const TICK: u64 = 10_000_000;

static WATCHES: Mutex<Vec<Weak<Watch>>> = Mutex::new(Vec::new());

/// What the watchdog knows of one tracer.
#[derive(Default)]
pub(super) struct Watch(Mutex<Running>);

#[derive(Default)]
struct Running {
    thread: Option<Pid>,
    /// Its processor time when the watchdog first saw it.
    used: Option<u64>,
    sleeps: u32,
}

impl Watch {
    pub(super) fn new() -> Arc<Self> {
        static WATCHDOG: Once = Once::new();
        WATCHDOG.call_once(|| drop(std::thread::spawn(patrol)));
        let watch = Arc::default();
        lock(&WATCHES).push(Arc::downgrade(&watch));
        watch
    }

    /// Watches a thread while the tracer waits for it.
    pub(super) fn during<T>(&self, thread: Pid, wait: impl FnOnce() -> T) -> T {
        *lock(&self.0) = Running { thread: Some(thread), ..Running::default() };
        let result = wait();
        lock(&self.0).thread = None;
        result
    }

    /// Whether the thread was interrupted for sleeping, and not for computing.
    pub(super) fn was_asleep(&self) -> bool {
        lock(&self.0).sleeps >= MOST_SLEEPS
    }

    fn check(&self) {
        let mut running = lock(&self.0);
        let Some((thread, (is_asleep, used))) = running.thread.zip(running.thread.and_then(status)) else { return };
        running.sleeps = if is_asleep { running.sleeps + 1 } else { 0 };
        if running.sleeps >= MOST_SLEEPS || used >= *running.used.get_or_insert(used) + LONGEST_COMPUTATION {
            // The other threads of its process are stopped, so this one takes the signal.
            let _ = kill(thread, Signal::SIGSTOP);
            running.thread = None;
        }
    }
}

fn patrol() {
    loop {
        std::thread::sleep(INTERVAL);
        lock(&WATCHES).retain(|watch| watch.upgrade().inspect(|watch| watch.check()).is_some());
    }
}

/// Whether a thread sleeps, and the processor time that it has used.
fn status(thread: Pid) -> Option<(bool, u64)> {
    let text = std::fs::read_to_string(format!("/proc/{thread}/task/{thread}/stat")).ok()?;
    let mut fields = text.rsplit_once(") ")?.1.split(' ');
    let is_asleep = fields.next()? == "S";
    let ticks: u64 = fields.skip(10).take(2).filter_map(|ticks| ticks.parse::<u64>().ok()).sum();
    Some((is_asleep, ticks * TICK))
}
