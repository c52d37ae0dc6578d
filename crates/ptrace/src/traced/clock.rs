//! The simulated clock: a file of one page that every process of the program maps, and that the [vDSO](super::vdso) reads.
//!
//! It has the time, and then for each of Linux's clocks what it adds to the time.

use super::private::Private;
use super::vdso::{CLOCKS, PAGE, READING};
use crate::Clocks;
use nix::libc::{CLOCK_REALTIME, CLOCK_REALTIME_ALARM, CLOCK_REALTIME_COARSE, CLOCK_TAI};
use std::cell::Cell;
use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;

/// Its name in the tracer's folder.
pub(super) const FILE: &str = "clock";

pub(super) const SECOND: u64 = 1_000_000_000;

/// Every run begins on 1 January 2025.
pub(super) const EPOCH: u64 = 1_735_689_600 * SECOND;

/// How long the machine has been up by then.
const UPTIME: u64 = 1_000 * SECOND;

/// Clocks are ahead by up to so many nanoseconds. Otherwise programs that take their seed from the time would all have the same.
const MOST_SKEW: u64 = 100_000;

pub(super) struct Clock {
    file: File,
    /// The time in the file, unless the program has run since it was read.
    known: Cell<Option<u64>>,
    skew: u64,
    offsets: [u64; CLOCKS],
}

impl Clock {
    pub(super) fn new(private: &Private, random: u64) -> io::Result<Self> {
        let file = File::create_new(private.path(FILE))?;
        // A hole might find no room on the real disk later.
        file.write_all_at(&[0; PAGE as usize], 0)?;
        private.share(FILE)?;
        Ok(Self { file, known: Cell::new(None), skew: random % MOST_SKEW, offsets: [0; CLOCKS] })
    }

    pub(super) fn set(&mut self, Clocks { steady, wall }: Clocks) {
        let offsets = std::array::from_fn(|id| match id as i32 {
            CLOCK_REALTIME | CLOCK_REALTIME_COARSE | CLOCK_REALTIME_ALARM | CLOCK_TAI => {
                (EPOCH + self.skew).wrapping_add(wall).wrapping_sub(steady)
            }
            _ => UPTIME + self.skew,
        });
        if std::mem::replace(&mut self.offsets, offsets) != offsets {
            self.store(8, offsets.map(u64::to_le_bytes).as_flattened());
        }
        self.advance_to(steady);
    }

    /// The time of the last step, plus what the program has used since.
    pub(super) fn now(&self) -> u64 {
        let now = self.known.get().unwrap_or_else(|| {
            let mut bytes = [0; 8];
            self.file.read_exact_at(&mut bytes, 0).expect("the page is in memory");
            u64::from_le_bytes(bytes)
        });
        self.known.set(Some(now));
        now
    }

    /// The program has run, and each of its readings has moved the time.
    pub(super) fn forget(&self) {
        self.known.set(None);
    }

    pub(super) fn after(&self, span: u64) -> u64 {
        self.now().saturating_add(span)
    }

    pub(super) fn advance_to(&self, time: u64) {
        if time > self.now() {
            self.store(0, &time.to_le_bytes());
            self.known.set(Some(time));
        }
    }

    pub(super) fn pass(&self, span: u64) {
        self.advance_to(self.after(span));
    }

    /// Reads one of Linux's clocks, as the vDSO does.
    pub(super) fn read(&self, id: i32) -> u64 {
        self.pass(READING.into());
        self.now().wrapping_add(self.offsets[id as usize % CLOCKS])
    }

    /// The time at which one of Linux's clocks has this reading.
    pub(super) fn when(&self, id: i32, reading: u64) -> u64 {
        reading.saturating_sub(self.offsets[id as usize % CLOCKS])
    }

    fn store(&self, place: u64, bytes: &[u8]) {
        self.file.write_all_at(bytes, place).expect("the page is in memory");
    }
}
