//! Which changes survive a power failure. Chance proposes, and the rules of the file system correct it.
//!
//! The rules of ext4 are those of its default mount options, as `ext4(5)` and the paper on ALICE (Pillai and others, OSDI 2014)
//! describe them.

use super::{Change, Edit, FileId};
use crate::{FileSystem, PowerFailure};
use std::collections::BTreeSet;

/// A disk writes so many bytes whole or not at all. POSIX does not promise that.
const SECTOR: u64 = 512;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Fate {
    Kept,
    Lost,
    /// Only so many bytes of a write are left.
    Torn(u64),
}

impl From<bool> for Fate {
    fn from(is_kept: bool) -> Self {
        if is_kept { Self::Kept } else { Self::Lost }
    }
}

impl Fate {
    /// What is lost of the change with this text.
    pub(super) fn describe(self, text: &str) -> Option<String> {
        match self {
            Self::Kept => None,
            Self::Lost => Some(text.into()),
            Self::Torn(left) => Some(format!("all but {left} bytes of: {text}")),
        }
    }
}

/// The fate of each change. ext4 has `committed` the names and sizes that changed before this number.
pub(super) fn fates(changes: &[Change], committed: u64, failure: &PowerFailure) -> Vec<Fate> {
    let is_ext4 = failure.file_system == FileSystem::Ext4;
    let is_safe = |change: &Change| {
        let journaled = if is_metadata(&change.edit) { Some(change.number) } else { change.flushed_at };
        change.is_durable || is_ext4 && journaled.is_some_and(|number| number < committed)
    };
    let open: Vec<usize> = (0..changes.len()).filter(|index| !is_safe(&changes[*index])).collect();
    let mut fates = vec![Fate::Kept; changes.len()];
    for (index, is_kept) in open.iter().zip((failure.survivors)(open.len())) {
        fates[*index] = is_kept.into();
    }
    if let Some(first) = fates.iter().position(|fate| *fate == Fate::Lost).filter(|_| failure.tears) {
        fates[first] = tear(&changes[first].edit, failure.file_system);
    }
    if is_ext4 {
        keep_order(changes, &mut fates);
        flush_replacements(changes, &mut fates);
    }
    fates
}

fn is_metadata(edit: &Edit) -> bool {
    !matches!(edit, Edit::Write { .. })
}

fn tear(edit: &Edit, file_system: FileSystem) -> Fate {
    let Edit::Write { offset, length, size, .. } = *edit else { return Fate::Lost };
    let middle = offset + length / 2;
    // ext4 cuts a write only between sectors. After other data an append would lie at another place of its sector, so it is cut anywhere.
    let has_fixed_place = offset < size || offset == 0;
    let end = if file_system == FileSystem::Ext4 && has_fixed_place { middle.next_multiple_of(SECTOR) } else { middle };
    if offset < end && end < offset + length { Fate::Torn(end - offset) } else { Fate::Lost }
}

/// ext4 commits names and sizes in order, and lets a file grow only over data that it has written.
fn keep_order(changes: &[Change], fates: &mut [Fate]) {
    let mut is_metadata_cut = false;
    let mut cut_files = BTreeSet::new();
    for (change, fate) in changes.iter().zip(fates).filter(|(change, _)| !change.is_durable) {
        let grows = matches!(change.edit, Edit::Write { offset, length, size, .. } if offset + length > size);
        let is_file_cut = change.edit.file().is_some_and(|file| cut_files.contains(&file));
        if is_metadata(&change.edit) && is_metadata_cut || grows && is_file_cut {
            *fate = Fate::Lost;
        }
        if *fate != Fate::Kept && (grows || is_metadata(&change.edit)) {
            is_metadata_cut |= is_metadata(&change.edit);
            cut_files.extend(change.edit.file());
        }
    }
}

/// `auto_da_alloc`: ext4 writes a file out before a rename lets it replace another.
fn flush_replacements(changes: &[Change], fates: &mut [Fate]) {
    let mut flushed: BTreeSet<FileId> = BTreeSet::new();
    for (change, fate) in changes.iter().zip(fates).rev() {
        if change.edit.file().is_some_and(|file| flushed.contains(&file)) {
            *fate = Fate::Kept;
        }
        if *fate == Fate::Kept {
            flushed.extend(change.edit.entries().iter().filter_map(|entry| entry.old.and(entry.new)));
        }
    }
}
