//! How a server has used its disk, as far as that explains what a restart has lost.

use crate::node::LOST;
use faultlab_core::engine::Time;
use faultlab_ptrace::{DiskRequest, Event, Step};
use std::collections::{BTreeMap, BTreeSet};

/// Why a server may have forgotten something in a restart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cause {
    NothingWritten,
    /// It has lost only bytes that it never tried to sync.
    NoSync,
    /// It has lost the name of a file, and has never synced a folder.
    FolderNotSynced,
    /// It has lost the name of a file, although it syncs a folder at other times, or syncs nothing at all.
    NameNotSynced,
    /// An earlier power failure has cut a write short.
    TornRecord,
    /// The disk has kept what it was given.
    Unknown,
}

#[derive(Default)]
pub(super) struct Disk {
    files: BTreeSet<String>,
    has_synced: bool,
    has_synced_folder: bool,
    /// When each sync began that has not ended, and the latest that has.
    open_syncs: BTreeMap<u64, Time>,
    synced: Option<Time>,
    /// What its last restart has lost, and whether a sync was under way then.
    pub(super) loss: Option<String>,
    was_syncing: bool,
    had_earlier_loss: bool,
}

impl Disk {
    pub(super) fn follow(&mut self, events: &[Event], step: &Step, now: Time) {
        for event in events {
            if let Event::Synced(number) = event {
                self.synced = self.synced.max(self.open_syncs.remove(number));
            }
        }
        for request in &step.disk {
            match request {
                DiskRequest::Change(text) => {
                    let written = text.strip_prefix("write ").and_then(|rest| Some(rest.split_once(" of ")?.1));
                    self.files.extend(written.or(text.strip_prefix("create ")).map(String::from));
                }
                DiskRequest::SyncOf(number, text) => {
                    self.open_syncs.insert(*number, now);
                    self.has_synced = true;
                    self.has_synced_folder |= !self.files.contains(text.trim_start_matches("fsync "));
                }
                _ => {}
            }
        }
    }

    /// Takes the note with which its program starts again.
    pub(super) fn restart(&mut self, note: &str) {
        self.had_earlier_loss |= self.loss.is_some();
        self.loss = note.strip_prefix(LOST).map(|changes| changes.trim_start_matches(": ").to_owned());
        self.was_syncing = !std::mem::take(&mut self.open_syncs).is_empty();
    }

    /// Whether it waits for a sync, and nothing that it has written since this time can be durable yet.
    pub(super) fn is_behind(&self, time: Time) -> bool {
        !self.open_syncs.is_empty() && self.synced < Some(time)
    }

    pub(super) fn has_ever_lost(&self) -> bool {
        self.had_earlier_loss || self.loss.is_some()
    }

    pub(super) fn cause(&self) -> Cause {
        match &self.loss {
            _ if self.files.is_empty() => Cause::NothingWritten,
            Some(loss) if has_name(loss) && self.has_synced && !self.has_synced_folder => Cause::FolderNotSynced,
            // A right server loses the write whose sync it waits for.
            Some(loss) if !self.was_syncing && has_name(loss) => Cause::NameNotSynced,
            Some(_) if !self.was_syncing => Cause::NoSync,
            _ if self.had_earlier_loss => Cause::TornRecord,
            _ => Cause::Unknown,
        }
    }
}

/// Whether a name in a folder is among the lost changes.
fn has_name(loss: &str) -> bool {
    ["create ", "rename ", "mkdir "].iter().any(|verb| loss.contains(verb))
}
