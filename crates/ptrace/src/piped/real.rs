//! Real time: each step waits for the wall clock, and collects what the program wrote meanwhile.

use super::Piped;
use crate::{Clocks, Folder, Launch, Program, Step, Trouble};
use std::sync::mpsc::{self, RecvTimeoutError, Sender};
use std::thread;
use std::time::{Duration, Instant};

/// The time between two steps in nanoseconds. It doubles from the first to the second while the program is silent.
const TICKS: (u64, u64) = (500_000, 8_000_000);

/// A program that gets no step for this long is paused, and is stopped until its next step.
const PAUSED: Duration = Duration::from_millis(50);

struct Real {
    heartbeat: Sender<()>,
    piped: Piped,
    /// The first step, by the wall clock and by the program's.
    origin: Option<(Instant, u64)>,
    tick: u64,
}

/// Starts a program in real time.
pub fn real(launch: &Launch, folder: &Folder) -> Result<Box<dyn Program>, Trouble> {
    let piped = Piped::start(launch, folder)?;
    let (brake, (heartbeat, beats)) = (piped.group.brake(), mpsc::channel());
    thread::Builder::new().spawn(move || {
        loop {
            match beats.recv_timeout(PAUSED) {
                Ok(()) => continue,
                Err(RecvTimeoutError::Timeout) => brake(true),
                Err(RecvTimeoutError::Disconnected) => return,
            }
            if beats.recv().is_ok() {
                brake(false);
            }
        }
    })?;
    Ok(Box::new(Real { heartbeat, piped, origin: None, tick: TICKS.0 }))
}

impl Real {
    fn advance(&mut self, now: u64, line: Option<&str>) -> Result<Option<u64>, Trouble> {
        let (begun, first) = *self.origin.get_or_insert_with(|| (Instant::now(), now));
        thread::sleep(Duration::from_nanos(now - first).saturating_sub(begun.elapsed()));
        let _ = self.heartbeat.send(());
        self.tick = TICKS.1.min(self.tick * 2);
        if let Some(line) = line {
            self.piped.pipes.send(format!("{line}\n"));
            self.tick = TICKS.0;
        }
        while self.piped.receive(Duration::ZERO)? {
            self.tick = TICKS.0;
        }
        Ok(Some(now + self.tick))
    }
}

impl Program for Real {
    fn step(&mut self, clocks: Clocks, line: Option<&str>) -> Step {
        let wake = self.advance(clocks.steady, line);
        self.piped.output.finish(wake)
    }
}
