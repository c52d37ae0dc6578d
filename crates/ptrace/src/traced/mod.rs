//! Simulated time for a program that knows nothing of it.
//!
//! The tracer lets one thread run at a time. A seccomp filter stops that thread at each system call that is not known to be
//! harmless. The tracer answers the call, or parks the thread and runs another. A step is over when all threads
//! are parked. The next step is due at the earliest of their deadlines.
//!
//! | file | job |
//! |---|---|
//! | this one | the scheduler |
//! | `start` | from the launcher to the program's first instruction |
//! | `turn` | one thread's turn: its stops, children, signals and end |
//! | `group`, `process`, `signals` | the real processes, what the program sees of them, and how signals reach them |
//! | `termination` | which of them get `SIGTERM` |
//! | `suspension` | how its threads go on after they have all stood still |
//! | `calls/` | the answers to system calls |
//! | `thread` | a thread's state, registers and memory |
//! | `descriptors`, `input` | what its descriptors point to, and its standard input |
//! | `network/` | its sockets |
//! | `places`, `journal/` | the folders of its machine, and which changes in them are durable |
//! | `private`, `facts` | the tracer's own files and sockets, and what `/proc` and `/sys` say |
//! | `clock`, `vdso` | the clock, which the program reads without a system call |
//! | `pipelines`, `diverted` | the failures and lines that its pipes and files hide |
//! | `shortage` | tells what the real machine lacks from what the program does wrong |
//! | `watchdog` | interrupts a thread that does not stop by itself |
//! | `affinity` | keeps tracer and program on one core |
#![allow(non_upper_case_globals, reason = "the C library names the system calls")]

mod affinity;
mod calls;
mod clock;
mod descriptors;
mod diverted;
mod facts;
mod group;
mod input;
mod journal;
mod needs;
mod network;
mod pipelines;
mod places;
mod private;
mod process;
mod shortage;
mod signals;
mod sources;
mod start;
mod suspension;
mod termination;
mod thread;
mod turn;
mod vdso;
mod watchdog;

pub(crate) use affinity::{Pinned, pin};
pub(crate) use journal::Journal;
pub use start::simulated_on;
pub(crate) use start::submit;

use crate::folder::lock;
use crate::output::Output;
use crate::{Clocks, Event, Machine, Notice, Program, Step, Trouble};
use clock::Clock;
use group::Group;
use nix::errno::Errno;
use nix::unistd::Pid;
use rand_chacha::ChaCha8Rng;
use rand_chacha::rand_core::Rng;
use std::collections::{BTreeMap, BTreeSet};
use std::mem::discriminant;
use std::process::Child;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use thread::{Resume, State, Thread, Wait};

/// Whether this system has simulated time.
pub const CAN_SIMULATE: bool = true;

/// Waits that end within so many nanoseconds belong to the same step. Runtimes sleep that briefly when they hand over work.
const SLACK: u64 = 100_000;

/// The processes that outlive the first one get at most so many turns.
const LAST_TURNS: u32 = 16;

/// A program that tries one address or path after the other would get a notice for each.
const MOST_NOTICES: usize = 16;

struct Tracer {
    group: Group,
    /// All threads but the running one, in the order in which they were parked.
    threads: Vec<Thread>,
    /// The processes that have got `SIGTERM` from outside, each with the process for which it was meant.
    terminated: Vec<(Pid, Pid)>,
    /// How the first process has ended, and how many turns the others have had since.
    ending: Option<(Trouble, u32)>,
    /// The stored files that it has mapped only to read them, by their inodes, each with its name.
    mapped_to_read: BTreeMap<u64, (std::fs::File, String)>,
    /// New threads whose first stop was reported before their parent's.
    newborn: Vec<Pid>,
    /// All threads that the program ever had, in the order of their creation.
    ids: Vec<Pid>,
    processes: BTreeMap<Pid, process::Process>,
    /// The processes that may have got a signal since the scheduler last looked, and those that `SIGSTOP` holds.
    signalled: Vec<Pid>,
    stopped: Vec<Pid>,
    /// Whether the launcher has become the program.
    is_launched: bool,
    /// Whether a file may have become ready since the threads that wait for files last looked.
    files_changed: bool,
    clock: Clock,
    /// The program's random bytes.
    entropy: ChaCha8Rng,
    /// Chooses among the threads that can run.
    schedule: ChaCha8Rng,
    machine: Machine,
    descriptors: descriptors::Descriptors,
    input: input::Input,
    network: network::Network,
    /// The abstract names that the program has used for Unix sockets.
    abstract_names: Vec<Vec<u8>>,
    /// Whether it has given one of them a timeout.
    has_unix_timeouts: bool,
    /// Whether it has asked for `SIGIO`, which the kernel sends without the tracer's knowledge.
    has_file_owners: bool,
    /// Whether it has sent `SIGKILL`, or has asked the kernel to.
    may_kill: bool,
    /// What it was refused last, if it has not [done without](needs::does_without) since.
    unmet_need: Option<&'static str>,
    /// The shared memory that it has made.
    segments: Vec<calls::Segment>,
    timers: Vec<calls::Timer>,
    places: places::Places,
    journal: Arc<Mutex<Journal>>,
    is_disk_full: bool,
    suspended_since: Option<u64>,
    /// What the next step begins with.
    events: Vec<Event>,
    /// Whether the step must end although a thread can run, and the real time of the steps in a row that ended so.
    must_yield: bool,
    busy_for: Duration,
    /// Whether the turn of the running thread must end.
    must_switch: bool,
    private: private::Private,
    output: Output,
    pipelines: pipelines::Pipelines,
    /// The last line that each process has begun on a pipe or a file, by its descriptor.
    unfinished_lines: BTreeMap<(Pid, u32), Vec<u8>>,
    /// The devices and inodes of the files that the scanner has seen.
    scanned: BTreeSet<(u64, u64)>,
    reported: Vec<Notice>,
    step_begun: Instant,
    watch: Arc<watchdog::Watch>,
    /// Keeps the pipes of output and log open. Nothing passes through them: the tracer copies from the program's memory.
    _child: Child,
    _core: Option<Arc<Pinned>>,
}

impl Program for Tracer {
    fn step(&mut self, clocks: Clocks, line: Option<&str>) -> Step {
        self.step_begun = Instant::now();
        self.clock.set(clocks);
        if let Some(line) = line {
            self.input.queue(line);
        }
        let horizon = clocks.steady.saturating_add(SLACK);
        let wake = self.handle_events(clocks.steady).map_err(Trouble::from).and_then(|()| self.run(horizon));
        let has_yielded = std::mem::take(&mut self.must_yield);
        self.busy_for = if has_yielded { self.busy_for + self.step_begun.elapsed() } else { Duration::ZERO };
        self.output.step.packets = std::mem::take(&mut self.network.sent);
        self.output.finish(wake)
    }

    fn notify(&mut self, event: &Event) {
        self.events.push(event.clone());
    }
}

impl Tracer {
    fn handle_events(&mut self, now: u64) -> std::io::Result<()> {
        lock(&self.journal).advance_to(now)?;
        for event in std::mem::take(&mut self.events) {
            match event {
                Event::Packet(packet) => self.network.incoming.push_back(packet),
                Event::Synced(number) => {
                    let is_durable = lock(&self.journal).end_sync(number);
                    self.end_sync(number, is_durable);
                }
                Event::SyncFaked(number) => {
                    lock(&self.journal).fake_sync(number);
                    self.end_sync(number, true);
                }
                Event::SyncFailed(number) => {
                    lock(&self.journal).fail_sync(number)?;
                    self.end_sync(number, false);
                }
                Event::DiskFull(is_full) => self.is_disk_full = is_full,
                Event::Terminate => self.terminate(),
                Event::Kill => self.kill()?,
                Event::Suspend => self.suspend(now),
                Event::Resume => self.resume(now),
            }
        }
        Ok(())
    }

    /// Lets the thread go on that waits for a sync.
    fn end_sync(&mut self, ended: u64, succeeds: bool) {
        for thread in &mut self.threads {
            if let State::Parked(Wait::Sync { number, result }) = thread.state
                && number == ended
            {
                if !succeeds {
                    calls::take_back_offset(thread, result);
                }
                thread.state = State::Ready(if succeeds { Resume::Return(result) } else { Resume::error(Errno::EIO) });
            }
        }
    }

    /// Runs threads until none can run before `horizon`. Returns the earliest deadline.
    fn run(&mut self, horizon: u64) -> Result<Option<u64>, Trouble> {
        loop {
            let now = self.clock.now();
            if self.must_yield {
                return Ok(Some(now + 1));
            }
            self.fire_timers(now);
            self.wake_signalled();
            self.files_changed |= self.network.work(&self.private)?;
            if self.suspended_since.is_some() {
                return Ok(None);
            }
            if self.input.feed() && self.wake(usize::MAX, Resume::Answer, |_, wait| wait == Wait::Input) == 0 {
                self.files_changed = true;
            }
            if std::mem::take(&mut self.files_changed) {
                self.wake(usize::MAX, Resume::Repeat, |_, wait| wait == Wait::Files);
                self.wake(usize::MAX, Resume::Continue, |_, wait| wait == Wait::Kernel);
            }
            self.threads.iter_mut().for_each(|thread| thread.expire(now));
            let next = self.choose();
            // A `tee` may have yet to pass on the last lines of a program that has ended.
            if let Some((ending, turns)) = &mut self.ending {
                *turns += 1;
                if next.is_none() || *turns > LAST_TURNS {
                    let ending = ending.clone();
                    self.kill()?;
                    return Err(ending);
                }
            }
            if let Some(thread) = next {
                self.turn(thread)?;
                continue;
            }
            if self.network.release() {
                continue;
            }
            let timers = self.timers.iter().filter_map(calls::Timer::due);
            match self.threads.iter().filter_map(Thread::due).chain(timers).min() {
                Some(deadline) if deadline <= horizon => self.clock.advance_to(deadline),
                later => return Ok(later),
            }
        }
    }

    /// Takes one of the threads that can run.
    fn choose(&mut self) -> Option<Thread> {
        let can_run =
            |thread: &Thread| matches!(thread.state, State::Ready(_)) && !self.stopped.contains(&thread.process);
        if let Some(index) = self.threads.iter().position(|thread| thread.first_turns > 0 && can_run(thread)) {
            return Some(self.threads.remove(index));
        }
        let mut ready = (0..self.threads.len()).filter(|place| can_run(&self.threads[*place]));
        let count = ready.clone().count();
        let place = ready.nth(if count > 1 { self.schedule.next_u32() as usize % count } else { 0 })?;
        Some(self.threads.remove(place))
    }

    /// Wakes up to `most` of the parked threads that match, and returns their number.
    fn wake(&mut self, most: usize, resume: Resume, matches: impl Fn(&Thread, Wait) -> bool) -> usize {
        let is_meant = |thread: &&mut Thread| matches!(thread.state, State::Parked(wait) if matches(thread, wait));
        let mut woken = 0;
        for thread in self.threads.iter_mut().filter(is_meant).take(most) {
            thread.state = State::Ready(resume);
            woken += 1;
        }
        woken
    }

    /// Each kind has its own limit, so that remarks cannot crowd out a doubt.
    fn report(&mut self, notice: Notice) {
        let alike = self.reported.iter().filter(|known| discriminant(*known) == discriminant(&notice));
        if alike.count() < MOST_NOTICES && !self.reported.contains(&notice) {
            self.reported.push(notice.clone());
            self.output.step.notices.push(notice);
        }
    }

    fn doubt(&mut self, text: String) {
        self.report(Notice::Doubt(text));
    }

    /// The program did something that the tracer does not control. The run is still one that Linux allows.
    fn escaped(&mut self, deed: &str) {
        self.report(Notice::Remark(format!("{deed}, so this run may not repeat; check it with --verify")));
    }
}

impl From<Errno> for Trouble {
    fn from(error: Errno) -> Self {
        Self::NotTraced(error.desc().into())
    }
}
