//! The processes of a program as it sees them: their ids, groups and limits.
//!
//! Servers put their process ids into random seeds, file names and messages. So threads are numbered in the order of their
//! creation. The numbers lie above all real ids, which the C library still uses for its threads.

use super::Tracer;
use super::calls::{LIMITS, Limits};
use super::thread::Thread;
use crate::Machine;
use nix::errno::Errno;
use nix::unistd::{Pid, getpgid};

pub(super) const FIRST_ID: i64 = 5_000_000;

/// What the tracer keeps for a process, because the real values must not change or differ from run to run.
#[derive(Clone)]
pub(super) struct Process {
    /// `None` for the first process and for orphans.
    pub(super) parent: Option<Pid>,
    pub(super) group: i64,
    pub(super) session: i64,
    pub(super) nice: i32,
    pub(super) limits: Limits,
    /// Whether it only waits for its parent to ask how it ended.
    pub(super) has_ended: bool,
}

impl Process {
    pub(super) fn first(machine: &Machine) -> Self {
        let id = first_id(machine);
        Self { parent: None, group: id, session: id, nice: 0, limits: LIMITS, has_ended: false }
    }
}

fn first_id(machine: &Machine) -> i64 {
    // An id must fit into 31 bits.
    FIRST_ID + (machine.used_ids % (1 << 30)) as i64
}

impl Tracer {
    /// The id that the program knows for a real one. Processes outside it have 0, as those outside a container do.
    pub(super) fn shown_id(&self, id: Pid) -> i64 {
        self.ids.iter().rposition(|known| *known == id).map_or(0, |index| first_id(&self.machine) + index as i64)
    }

    /// Replaces the real id at an address of a thread with the one that the program knows.
    pub(super) fn show_id_at(&self, thread: &Thread, address: u64) -> nix::Result<()> {
        let id = thread.read_int(address)?;
        if !(1..FIRST_ID).contains(&id.into()) {
            return Ok(());
        }
        thread.write(address, &(self.shown_id(Pid::from_raw(id)) as i32).to_le_bytes())
    }

    /// The real id for one that the program knows. It may have been given to a stranger since.
    pub(super) fn real_id(&self, id: u64) -> Pid {
        let index = usize::try_from(i64::from(id as i32) - first_id(&self.machine)).ok();
        index.and_then(|index| self.ids.get(index).copied()).unwrap_or(Pid::from_raw(id as i32))
    }

    /// The real id of the thread that the caller names, and that of its process. 0 is the caller. Strangers do not exist for it.
    pub(super) fn find(&self, caller: &Thread, id: u64) -> nix::Result<(Pid, Pid)> {
        let real = if id as i32 == 0 { caller.id } else { self.real_id(id) };
        if i64::from(id as i32) >= FIRST_ID && self.shown_id(real) != i64::from(id as i32) {
            return Err(Errno::ESRCH);
        }
        match self.threads.iter().chain([caller]).find(|thread| thread.id == real) {
            Some(thread) => Ok((real, thread.process)),
            None if self.processes.contains_key(&real) && getpgid(Some(real)) == Ok(self.group.0) => Ok((real, real)),
            None => Err(Errno::ESRCH),
        }
    }

    /// The process that `find` finds.
    pub(super) fn process(&mut self, caller: &Thread, id: u64) -> nix::Result<&mut Process> {
        let (_, process) = self.find(caller, id)?;
        self.processes.get_mut(&process).ok_or(Errno::ESRCH)
    }

    /// The processes that match, the oldest first. The order of their real ids may differ from run to run.
    pub(super) fn processes_where(&self, matches: impl Fn(&Process) -> bool) -> Vec<Pid> {
        let found = self.processes.iter().filter(|(_, process)| matches(process));
        let mut found: Vec<Pid> = found.map(|(id, _)| *id).collect();
        found.retain(|id| getpgid(Some(*id)) == Ok(self.group.0));
        found.sort_by_cached_key(|id| self.shown_id(*id));
        found
    }

    pub(super) fn add_process(&mut self, parent: Pid, child: Pid) {
        self.processes.retain(|id, process| !process.has_ended || getpgid(Some(*id)) == Ok(self.group.0));
        self.processes.insert(child, Process { parent: Some(parent), ..self.processes[&parent].clone() });
    }

    pub(super) fn end_process(&mut self, id: Pid) {
        let Some(process) = self.processes.get_mut(&id) else { return };
        process.has_ended = true;
        // The parent gets `SIGCHLD`, and a child may have asked for a signal too.
        self.signalled.extend(process.parent);
        for (child, process) in self.processes.iter_mut().filter(|(_, process)| process.parent == Some(id)) {
            process.parent = None;
            self.signalled.push(*child);
        }
        // The real machine clears orphans away when it likes.
        self.processes.retain(|_, process| !process.has_ended || process.parent.is_some());
        self.stopped.retain(|other| *other != id);
        self.timers.iter_mut().for_each(|timer| timer.end_with(id));
    }
}
