//! The programs of one world. The first world of a run starts them and records the tape. Every later world replays it.

use super::super::consent;
use super::super::disk::Disk;
use super::super::message::Directory;
use super::super::settings::Config;
use super::stop::Stop;
use super::tape::{Entry, Tape, lock};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Time};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, OnceLock};
use tether::{Clocks, Event, Folder, Program, Step, Trouble};

type Started = Result<Box<dyn Program>, Trouble>;

pub(in super::super) struct Session {
    pub(in super::super) config: Config,
    pub(in super::super) tape: Arc<Tape>,
    /// The name under which the scenario was loaded.
    origin: String,
    directory: Directory,
    /// Whether a power failure leaves half of a write.
    tears_writes: bool,
    is_recording: bool,
    steps: AtomicUsize,
    /// The folder of each node, and the seed of the program that worked in it last.
    folders: Mutex<OrderedMap<NodeId, (Folder, u64)>>,
    stopped: OnceLock<Stop>,
}

impl Session {
    pub(in super::super) fn new(
        origin: String,
        config: Config,
        directory: Directory,
        tears_writes: bool,
        tape: Arc<Tape>,
    ) -> Self {
        tape.directory.get_or_init(|| directory);
        Self {
            directory,
            tears_writes,
            config,
            origin,
            is_recording: tape.claim(),
            tape,
            steps: Default::default(),
            folders: Default::default(),
            stopped: Default::default(),
        }
    }

    /// How many steps the programs have made.
    pub(super) fn steps(&self) -> usize {
        self.steps.load(Ordering::Relaxed)
    }

    /// Notes the time of the steps that were made since the last call.
    pub(in super::super) fn stamp(&self, now: Time) {
        let mut times = lock(&self.tape.times);
        let known = times.len();
        times.resize(self.steps().max(known), now);
    }

    /// Stops all programs because of one. They run the same code, so each would take as long to fail in the same way.
    pub(in super::super) fn stop(&self, node: NodeId, stop: Stop) {
        let stop = self.stopped.get_or_init(|| stop.at(node, &self.tape.name(node), &self.tape));
        self.tape.stop.get_or_init(|| stop.clone());
    }

    pub(in super::super) fn stopped(&self) -> Option<&Stop> {
        self.stopped.get()
    }

    fn start(&self, node: NodeId, seed: u64, disk: &Disk) -> Started {
        let start = self.config.start_of(node, self.directory);
        let mut folders = lock(&self.folders);
        let folder = match folders.remove(&node).filter(|_| disk.has_folder) {
            Some((folder, boot)) => {
                let _ = disk.has(boot, 0);
                folder.lose_power(&tether::PowerFailure::new(
                    tether::FileSystem::Ext4,
                    &|count| vec![false; count],
                    self.tears_writes,
                ))?;
                folder
            }
            None => {
                let folder = Folder::new()?;
                start.files.iter().try_for_each(|(name, text)| std::fs::write(folder.path().join(name), text))?;
                folder
            }
        };
        let (folder, _) = folders.entry(node).or_insert((folder, seed));
        consent::start(&self.origin, &self.config, &start, folder, seed)
    }
}

/// An actor's handle to its program. It is not part of the actor's state: all seats are equal.
#[derive(Clone, Default)]
pub(in super::super) struct Seat {
    /// The actor's pristine copy has none, so a crash drops the program, which kills it.
    program: Option<Arc<Mutex<Started>>>,
    /// Shared by all servers of a world.
    session: Arc<OnceLock<Session>>,
}

impl Seat {
    pub(in super::super) fn attach(&self, session: Session) {
        self.session.get_or_init(|| session);
    }

    pub(in super::super) fn session(&self) -> &Session {
        self.session.get().expect("a scenario attaches a session to each of its worlds")
    }

    pub(super) fn start(&mut self, node: NodeId, seed: u64, disk: &Disk) {
        let session = self.session();
        if session.is_recording && session.stopped().is_none() {
            self.program = Some(Arc::new(Mutex::new(session.start(node, seed, disk))));
        }
    }

    /// What the program does with this input; `None` if the programs are stopped.
    pub(super) fn step(
        &self,
        node: NodeId,
        clocks: Clocks,
        input: Option<String>,
        events: Vec<Event>,
    ) -> Option<Arc<Step>> {
        let session = Some(self.session()).filter(|session| session.stopped().is_none())?;
        let place = session.steps.fetch_add(1, Ordering::Relaxed);
        let Some(program) = &self.program else {
            let step = session.tape.replay(place, node, clocks, input.as_deref(), &events);
            if step.is_none() {
                session.stop(node, Stop::diverged(place, input.as_deref()));
            }
            return step;
        };
        let step = Arc::new(match &mut *lock(program) {
            Ok(program) => {
                events.iter().for_each(|event| program.notify(event));
                program.step(clocks, input.as_deref())
            }
            Err(trouble) => trouble.clone().into(),
        });
        session.tape.record(Entry { node: node.0, clocks, input, events, step: step.clone() });
        Some(step)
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
