//! The programs of one world. The first world of a run starts them and records the tape. Every later world replays it.

use super::finding::finding;
use super::setup;
use super::stop::{Cause, Stop};
use super::tape::{Entry, Tape, lock};
use crate::machines::{Job, Machines};
use crate::settings::{Config, FileSystem, Load};
use crate::{client, consent, store};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::survival::OnCrash;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_ptrace::{Clocks, Event, Folder, PowerFailure, Program, Step};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicU64, AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

/// A program, or the step that says why there is none.
type Started = Result<Box<dyn Program>, Box<Step>>;

/// How the note of a restart begins, and how it does if a power failure took something back.
pub(crate) const STARTS_AGAIN: &str = "starts again";
pub(crate) const LOST: &str = "starts again, and has lost in the power failure";

/// How the note begins that lets a run go on beyond its `duration`.
const GOES_ON: &str = "keeps the run going, since it ";

/// So many of the lost changes are named.
const NAMED: usize = 6;

/// What the programs of a run need to know of its scenario.
pub(crate) struct Plan {
    /// The name under which the scenario was loaded.
    pub(crate) origin: String,
    pub(crate) config: Config,
    pub(crate) load: Load,
    pub(crate) machines: Machines,
    pub(crate) file_system: FileSystem,
    pub(crate) on_crash: OnCrash,
    pub(crate) duration: Span,
    /// When random faults end, when all faults have ended, and when the final check begins, if there is one.
    pub(crate) until: Span,
    pub(crate) calm_at: Span,
    pub(crate) finally_at: Option<Span>,
    pub(crate) has_endless_fault: bool,
    /// Whether the file lists its operations, so that no others may be drawn.
    pub(crate) has_operations: bool,
    /// Whether a fault waits for a line of a log.
    pub(crate) awaits_logs: bool,
    /// The properties that the file expects to break.
    pub(crate) violates: Vec<String>,
    /// Whether the file says that what the simulation refuses does not matter.
    pub(crate) accepts_refusals: bool,
}

/// How runtimes word the errors of calls that are refused without a doubt, because most programs only try them and then do without.
const UNSUPPORTED: [&str; 5] = [
    "address family not supported",
    "eafnosupport",
    "protocol family unavailable",
    "function not implemented",
    "enosys",
];

/// What came before a start of a program.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Boot {
    New,
    AfterPowerFailure,
    /// Its last process has ended.
    Again,
}

pub(crate) struct Session {
    pub(crate) plan: Arc<Plan>,
    pub(crate) tape: Arc<Tape>,
    is_recording: bool,
    steps: AtomicUsize,
    folders: Mutex<OrderedMap<NodeId, Folder>>,
    stopped: OnceLock<Stop>,
    /// When TCP will have resent all that the faults have held up, in nanoseconds.
    resent_at: AtomicU64,
    /// See [`setup::longest`].
    setups_took: OnceLock<u64>,
}

impl Session {
    pub(crate) fn new(plan: Arc<Plan>, tape: Arc<Tape>) -> Self {
        tape.plan.get_or_init(|| plan.clone());
        Self {
            plan,
            is_recording: tape.claim(),
            tape,
            steps: Default::default(),
            folders: Default::default(),
            stopped: Default::default(),
            resent_at: Default::default(),
            setups_took: Default::default(),
        }
    }

    /// How many steps the programs have made.
    pub(crate) fn steps(&self) -> usize {
        self.steps.load(Ordering::Relaxed)
    }

    /// Notes the time of the steps that were made since the last call.
    pub(crate) fn stamp(&self, now: Time) {
        let mut times = lock(&self.tape.times);
        let known = times.len();
        times.resize(self.steps().max(known), now);
    }

    /// How long a server has to get ready.
    pub(crate) fn ready_within(&self) -> Span {
        self.plan.config.ready_within.unwrap_or(self.tape.rules().ready_within)
    }

    /// A connection has repeated a segment in vain, and will try again at `next`. After the faults, that attempt gets through.
    pub(super) fn note_backoff(&self, now: u64, next: u64) {
        if now <= self.plan.calm_at.as_nanos()
            && next > self.plan.calm_at.as_nanos()
            && !self.tape.rules().ignores_backoff
        {
            self.resent_at.fetch_max(next, Ordering::Relaxed);
        }
    }

    /// How much longer a check at rest must wait, if the servers get `settle` from the moment when TCP has caught up.
    pub(crate) fn wait_for_tcp(&self, now: u64, settle: Span) -> Option<Span> {
        let resent_at = Some(self.resent_at.load(Ordering::Relaxed)).filter(|at| *at > 0)?;
        (resent_at + settle.as_nanos()).checked_sub(now).filter(|wait| *wait > 0).map(Span::from_nanos)
    }

    /// What an `awaited` node lacks, if the run goes on for one. That depends on the tape so far, and a replay has more of it than the
    /// recording had. So the answer is put on the tape too.
    pub(crate) fn goes_on(&self, now: Time, awaited: &dyn Fn() -> Option<(NodeId, &'static str)>) -> Option<String> {
        if self.is_recording {
            let (node, lack) = awaited()?;
            let clocks = Clocks { steady: now.as_nanos(), wall: now.as_nanos() };
            let mut entry = Entry::new(node, clocks, None, Vec::new());
            Arc::make_mut(&mut entry.step).notes.push(format!("{GOES_ON}{lack}"));
            self.tape.record(entry);
        }
        let next = self.tape.entries(self.steps()..self.steps() + 1);
        let lack = next.first()?.step.notes.first()?.strip_prefix(GOES_ON)?;
        self.steps.fetch_add(1, Ordering::Relaxed);
        self.stamp(now);
        Some(lack.into())
    }

    /// A machine has lost its power. Until now its kernel could write changes back.
    pub(crate) fn power_off(&self, node: NodeId, now: Time) {
        if let Some(folder) = lock(&self.folders).get(&node) {
            // If the files cannot be read, the next start reports that.
            let _ = folder.advance_to(now.as_nanos());
        }
    }

    /// Stops all programs because of one. They run the same code, so each would take as long to fail in the same way.
    pub(crate) fn stop(&self, node: NodeId, stop: Stop) {
        let (tape, steps) = (&self.tape, self.steps());
        let explained = || {
            let mut stop = stop.at(tape.name(node), tape.last_lines(node, steps), &tape.last_words(node, steps));
            if let Some(excuse) = self.excuse(node).filter(|_| stop.cause == Cause::Down) {
                stop.cause = Cause::Limit;
                stop.message += &format!("; {excuse}");
            }
            stop
        };
        let stop = self.stopped.get_or_init(explained);
        self.tape.stop.get_or_init(|| stop.clone());
    }

    /// Why the failure of a node's program may be due to the simulation.
    pub(crate) fn excuse(&self, node: NodeId) -> Option<String> {
        let last_words = finding(&self.tape.last_words(node, self.steps())).unwrap_or_default().to_lowercase();
        let is_unsupported = UNSUPPORTED.iter().any(|error| last_words.contains(error));
        let need = is_unsupported.then(|| "it needs something that is not simulated, such as IPv6 or io_uring".into());
        let cause = need.or_else(|| self.tape.doubts(self.steps()).into_iter().next());
        cause.filter(|_| !self.plan.accepts_refusals).map(|cause| format!("that may be because {cause}"))
    }

    pub(crate) fn stopped(&self) -> Option<&Stop> {
        self.stopped.get()
    }

    /// Starts the program of a node. `lost` hears of the changes that a power failure has taken back.
    fn start(&self, node: NodeId, clocks: Clocks, seed: u64, boot: Boot, lost: &mut Vec<String>) -> Started {
        let plan = &self.plan;
        if let Some(settings) = plan.config.client.as_ref().filter(|_| plan.machines.get(node).job == Job::Driver) {
            return Ok(client::start(settings, plan, node, seed));
        }
        if let Some(stage) = plan.config.store().filter(|_| plan.machines.get(node).job == Job::Test) {
            return Ok(store::client::start(stage, plan, node, seed));
        }
        let mut start = plan.machines.start_of(node, &plan.config);
        start.machine.yields_after_logs = plan.awaits_logs;
        if boot == Boot::Again {
            // A kernel that has stayed up gives the new process another id, and lock files rely on that.
            start.machine.used_ids = clocks.steady / Span::from_millis(1).as_nanos();
        }
        let mut folders = lock(&self.folders);
        let folder = match folders.remove(&node).filter(|_| boot != Boot::New) {
            Some(folder) => folder,
            None => setup::new_folder(plan, node, &start)?,
        };
        let folder = folders.entry(node).or_insert(folder);
        if boot == Boot::AfterPowerFailure {
            let survivors = |count| plan.on_crash.survivors(seed, node.0, 0, count).kept;
            let failure = PowerFailure::new(plan.file_system.into(), &survivors, plan.on_crash == OnCrash::Torn);
            *lost = folder.lose_power(&failure).map_err(setup::fail)?;
        }
        consent::start(plan, &start.launch, &start.machine, folder, seed).map_err(setup::fail)
    }

    /// The next step of the run: what `work` does while the tape is recorded, and otherwise what the tape has. `None` if the programs
    /// are stopped.
    fn next(&self, mut entry: Entry, work: impl FnOnce(&Entry) -> Step) -> Option<Arc<Entry>> {
        if self.stopped().is_some() {
            return None;
        }
        let index = self.steps.fetch_add(1, Ordering::Relaxed);
        if self.is_recording {
            entry.step = Arc::new(work(&entry));
            return Some(self.tape.record(entry));
        }
        let recorded = self.tape.replay(index, &entry);
        if recorded.is_none() {
            self.stop(NodeId(entry.node), Stop::diverged(index, entry.input.as_deref()));
        }
        recorded
    }
}

/// An actor's handle to its program. It is not part of the actor's state: all seats are equal.
#[derive(Clone, Default)]
pub(crate) struct Seat {
    /// The actor's pristine copy has none, so a crash drops the program, which kills it.
    program: Option<Arc<Mutex<Started>>>,
    /// Its steps since the actor's last input began.
    last_steps: Vec<Arc<Entry>>,
    /// Shared by all servers of a world.
    session: Arc<OnceLock<Session>>,
}

impl Seat {
    pub(crate) fn attach(&self, session: Session) {
        self.session.get_or_init(|| session);
    }

    pub(crate) fn session(&self) -> &Session {
        self.session.get().expect("a scenario attaches a session to each of its worlds")
    }

    pub(super) fn start(&mut self, node: NodeId, clocks: Clocks, seed: u64, boot: Boot) {
        let session = self.session();
        let mut lost = Vec::new();
        if session.is_recording && session.stopped().is_none() {
            self.program = Some(Arc::new(Mutex::new(session.start(node, clocks, seed, boot, &mut lost))));
        }
        let describe = |_: Option<&Folder>| match &lost[lost.len().saturating_sub(NAMED)..] {
            [] => STARTS_AGAIN.into(),
            last if last.len() == lost.len() => format!("{LOST}: {}", last.join("; ")),
            last => format!("{LOST}: {} earlier changes; {}", lost.len() - last.len(), last.join("; ")),
        };
        if boot != Boot::New && self.session().plan.config.has_disk() {
            self.note(node, clocks, &describe);
        }
    }

    /// Kills the program, and all that it has started.
    pub(super) fn end(&mut self) {
        self.program = None;
    }

    /// What the program does with this input; `None` if the programs are stopped.
    pub(super) fn step(
        &mut self,
        node: NodeId,
        clocks: Clocks,
        input: Option<String>,
        events: Vec<Event>,
    ) -> Option<Arc<Step>> {
        let work = |entry: &Entry| match &mut *lock(self.program.as_ref().expect("the recording world has started it"))
        {
            Ok(program) => {
                entry.events.iter().for_each(|event| program.notify(event));
                let Session { plan, setups_took, .. } = self.session();
                let wall = clocks.wall.wrapping_add(*setups_took.get_or_init(|| setup::longest(plan)));
                program.step(Clocks { wall, ..clocks }, entry.input.as_deref())
            }
            Err(failure) => (**failure).clone(),
        };
        let entry = self.session().next(Entry::new(node, clocks, input, events), work)?;
        self.last_steps.push(entry.clone());
        Some(entry.step.clone())
    }

    /// Puts on the tape what the machine does besides. `deed` does it, with the real folder if there is one, and returns its words.
    pub(super) fn note(&self, node: NodeId, clocks: Clocks, deed: &dyn Fn(Option<&Folder>) -> String) {
        let session = self.session();
        if session.tape.rules().is_version_1 {
            return;
        }
        session.next(Entry::new(node, clocks, None, Vec::new()), |_| {
            let mut step = Step::default();
            step.notes.push(deed(lock(&session.folders).get(&node)));
            step
        });
    }

    pub(super) fn last_steps(&self) -> &[Arc<Entry>] {
        &self.last_steps
    }

    pub(super) fn forget_steps(&mut self) {
        self.last_steps.clear();
    }
}

impl PartialEq for Seat {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Seat {}

impl Hash for Seat {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl fmt::Debug for Seat {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Seat")
    }
}
