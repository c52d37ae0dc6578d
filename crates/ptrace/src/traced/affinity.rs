//! Keeps a thread and the programs that it steps on one core.
//!
//! They never run at the same time. Waking another core for each stop costs more than the stop itself.

use nix::sched::{CpuSet, sched_getaffinity, sched_getcpu, sched_setaffinity};
use nix::unistd::{Pid, gettid};
use std::sync::{Arc, Mutex, Weak};

static PINNED: Mutex<Vec<Weak<Pinned>>> = Mutex::new(Vec::new());

/// A thread stays on its core as long as this exists. The processes that it starts inherit the core.
pub(crate) struct Pinned {
    thread: Pid,
    core: usize,
    allowed: CpuSet,
}

/// Pins this thread to a core with the fewest pinned threads, if the system allows it.
pub(crate) fn pin() -> Option<Arc<Pinned>> {
    let mut known = PINNED.lock().ok()?;
    known.retain(|pinned| pinned.strong_count() > 0);
    let (thread, all) = (gettid(), known.iter().filter_map(Weak::upgrade).collect::<Vec<_>>());
    if let Some(own) = all.iter().find(|pinned| pinned.thread == thread) {
        return Some(own.clone());
    }
    let (allowed, current) = (sched_getaffinity(thread).ok()?, sched_getcpu().ok()?);
    let cores = (0..CpuSet::count()).filter(|core| allowed.is_set(*core) == Ok(true));
    let core = cores.min_by_key(|core| (all.iter().filter(|other| other.core == *core).count(), *core != current))?;
    let mut only = CpuSet::new();
    only.set(core).and_then(|()| sched_setaffinity(thread, &only)).ok()?;
    let pinned = Arc::new(Pinned { thread, core, allowed });
    known.push(Arc::downgrade(&pinned));
    Some(pinned)
}

impl Drop for Pinned {
    fn drop(&mut self) {
        let _ = sched_setaffinity(self.thread, &self.allowed);
    }
}
