//! Which changes of a machine's files are durable. Files are real and change at once, and the journal knows how to take each change
//! back.
//!
//! As `fsync(2)` has it, durability belongs to the data of a file and to the entries of a folder, and a sync covers only one of them.
//! `survival` decides what a power failure spares of the rest, and `restore` makes the files look that way.

mod mapping;
mod restore;
mod survival;
#[cfg(test)]
mod tests;

use crate::PowerFailure;
use mapping::Mapping;
use rustix::fs::{SeekFrom, seek};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::ops::Range;
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

/// Linux writes a change back after so many nanoseconds (`dirty_expire_centisecs`).
const WRITEBACK: u64 = 30_000_000_000;

/// A file or a folder, whatever its names. Unlike the number of an inode it is never used again.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct FileId(u64);

/// What a change did, with all that is needed to take it back.
#[derive(Debug)]
pub(super) enum Edit {
    /// `length` bytes were written at `offset`. Before that the file had this `size`, and the bytes `old` at that offset.
    Write { file: FileId, offset: u64, length: u64, size: u64, old: Vec<u8> },
    /// The file had this `size`, and the bytes `old` behind its new end.
    Resize { file: FileId, size: u64, new_size: u64, old: Vec<u8> },
    /// Entries of folders changed together. A file that lost its name lives on as `kept`.
    Names { entries: Vec<Entry>, kept: Option<PathBuf> },
}

/// A name in a folder, and what it meant before and after a change.
#[derive(Debug)]
pub(super) struct Entry {
    folder: FileId,
    name: OsString,
    old: Option<FileId>,
    new: Option<FileId>,
}

impl Edit {
    /// The file whose data it changed.
    fn file(&self) -> Option<FileId> {
        match self {
            Self::Write { file, .. } | Self::Resize { file, .. } => Some(*file),
            Self::Names { .. } => None,
        }
    }

    fn entries(&self) -> &[Entry] {
        if let Self::Names { entries, .. } = self { entries } else { &[] }
    }

    /// The files and folders whose sync makes it durable.
    fn owners(&self) -> impl Iterator<Item = FileId> {
        self.file().into_iter().chain(self.entries().iter().map(|entry| entry.folder))
    }
}

#[derive(Debug)]
struct Change {
    number: u64,
    time: u64,
    text: String,
    edit: Edit,
    is_durable: bool,
    /// ext4 writes its data with the first commit after this number.
    flushed_at: Option<u64>,
}

/// What a sync makes durable.
pub(super) enum Scope {
    Everything,
    File(FileId),
    /// These bytes of a file, and its size.
    Bytes(FileId, Range<u64>),
}

#[derive(Debug)]
struct Sync {
    file: Option<FileId>,
    /// The changes that it makes durable, and the first change that came after it.
    covers: Vec<u64>,
    next: u64,
}

/// The changes of a machine's files that a power failure may concern.
#[derive(Debug, Default)]
pub(crate) struct Journal {
    /// The folder of the machine, and the time by its steady clock.
    root: PathBuf,
    now: u64,
    ids: BTreeMap<u64, FileId>,
    next_id: u64,
    /// The oldest change that is not durable, and all later ones.
    changes: VecDeque<Change>,
    next_change: u64,
    /// The changes that are not durable, for each of their owners.
    dirty: BTreeMap<FileId, BTreeSet<u64>>,
    /// ext4 has committed its own journal up to this change.
    committed: u64,
    syncs: BTreeMap<u64, Sync>,
    last_sync: u64,
    /// Syncs that the disk has confirmed and not carried out.
    faked: Vec<Sync>,
    mappings: BTreeMap<FileId, Mapping>,
    /// The files that were cut to nothing, and have not been written and closed since.
    emptied: BTreeSet<FileId>,
}

impl Journal {
    pub(crate) fn new(root: &Path) -> Self {
        Self { root: root.into(), ..Self::default() }
    }

    /// The id of what has this inode.
    pub(super) fn id(&mut self, inode: u64) -> FileId {
        self.ids.get(&inode).copied().unwrap_or_else(|| self.new_id(inode))
    }

    /// The same for a new file, which may have the inode of a removed one.
    pub(super) fn new_id(&mut self, inode: u64) -> FileId {
        self.next_id += 1;
        self.ids.insert(inode, FileId(self.next_id));
        FileId(self.next_id)
    }

    /// What a path names now.
    pub(super) fn id_at(&mut self, path: &Path) -> Option<FileId> {
        Some(self.id(path.symlink_metadata().ok()?.ino()))
    }

    /// The entry of a path that has just changed, and named `old` before.
    pub(super) fn entry(&mut self, path: &Path, old: Option<FileId>) -> io::Result<Entry> {
        let (folder, name) = path.parent().zip(path.file_name()).ok_or(io::ErrorKind::InvalidInput)?;
        Ok(Entry { folder: self.id(folder.metadata()?.ino()), name: name.into(), old, new: self.id_at(path) })
    }

    /// Reads what a write is about to overwrite.
    pub(super) fn before_write(&mut self, path: &Path, offset: u64, length: u64) -> io::Result<Edit> {
        let (file, size) = self.look_at(path)?;
        let old = read(path, offset, size.saturating_sub(offset).min(length))?;
        Ok(Edit::Write { file, offset, length, size, old })
    }

    /// Reads what a new size is about to cut off.
    pub(super) fn before_resize(&mut self, path: &Path, new_size: u64) -> io::Result<Edit> {
        let (file, size) = self.look_at(path)?;
        // Logs are often allocated in advance. Their holes need no copy, because a file grows with zeros.
        let end = extents(&open(path)?, new_size)?.last().map_or(new_size, |data| data.end);
        Ok(Edit::Resize { file, size, new_size, old: read(path, new_size, end - new_size)? })
    }

    /// The id and the size of a file that is about to change. What went through a mapping came earlier.
    fn look_at(&mut self, path: &Path) -> io::Result<(FileId, u64)> {
        let metadata = path.metadata()?;
        let file = self.id(metadata.ino());
        self.notice_mapped_writes(Some(file))?;
        Ok((file, metadata.size()))
    }

    /// Gives a file that is about to lose its name a second one. Only an empty folder can go, so a new one stands for it.
    pub(super) fn keep(&mut self, path: &Path) -> io::Result<PathBuf> {
        let kept = self.root.join(crate::folder::TRASH).join(self.next_change.to_string());
        // The last call may have failed, and left its file under this number.
        discard(&kept);
        let metadata = path.symlink_metadata()?;
        if !metadata.is_dir() {
            return fs::hard_link(path, &kept).map(|()| kept);
        }
        fs::create_dir(&kept)?;
        fs::set_permissions(&kept, metadata.permissions())?;
        std::os::unix::fs::chown(&kept, Some(metadata.uid()), Some(metadata.gid()))?;
        let id = self.id(metadata.ino());
        self.ids.insert(kept.metadata()?.ino(), id);
        Ok(kept)
    }

    /// Notes a change that the program has made.
    pub(super) fn record(&mut self, text: String, edit: Edit) -> io::Result<()> {
        if let Some(mapping) = edit.file().and_then(|file| self.mappings.get_mut(&file)) {
            mapping.refresh()?;
        }
        if let Edit::Resize { file, new_size: 0, .. } = edit {
            self.emptied.insert(file);
        }
        self.push(text, edit);
        Ok(())
    }

    /// Whether [`Self::close`] may change anything.
    pub(super) fn awaits_close(&self) -> bool {
        !self.emptied.is_empty()
    }

    /// `auto_da_alloc`: ext4 writes a file out when it is closed, if that has been emptied and written anew.
    pub(super) fn close(&mut self, inode: u64) {
        let Some(file) = self.ids.get(&inode).copied().filter(|file| self.emptied.contains(file)) else { return };
        let is_write = |change: &&mut Change| matches!(change.edit, Edit::Write { file: own, .. } if own == file);
        for change in self.changes.iter_mut().filter(is_write).filter(|change| change.flushed_at.is_none()) {
            change.flushed_at = Some(self.next_change);
            self.emptied.remove(&file);
        }
        // This tells the syncs that begin from now on from the earlier ones.
        self.next_change += 1;
    }

    fn push(&mut self, text: String, edit: Edit) {
        let number = self.next_change;
        self.next_change += 1;
        for owner in edit.owners() {
            self.dirty.entry(owner).or_default().insert(number);
        }
        self.changes.push_back(Change { number, time: self.now, text, edit, is_durable: false, flushed_at: None });
    }

    fn index_of(&self, number: u64) -> Option<usize> {
        self.changes.binary_search_by_key(&number, |change| change.number).ok()
    }

    fn make_durable(&mut self, number: u64) {
        let Some(index) = self.index_of(number) else { return };
        self.changes[index].is_durable = true;
        for owner in self.changes[index].edit.owners() {
            self.dirty.entry(owner).or_default().remove(&number);
        }
    }

    /// Lets time pass. The kernel writes old changes back, and the journal forgets what no power failure can concern.
    pub(crate) fn advance_to(&mut self, now: u64) -> io::Result<()> {
        // A write through a mapping is dated when it is noticed, which must not be much later.
        const INTERVAL: u64 = WRITEBACK / 10;
        if now / INTERVAL > self.now / INTERVAL {
            self.notice_mapped_writes(None)?;
        }
        self.now = now;
        while let Some(oldest) = self.changes.front().filter(|it| it.is_durable || it.time + WRITEBACK <= now) {
            self.make_durable(oldest.number);
            if let Some(Change { edit: Edit::Names { kept: Some(kept), .. }, .. }) = self.changes.pop_front() {
                discard(&kept);
            }
        }
        Ok(())
    }

    /// Begins a sync, and returns its number.
    pub(super) fn begin_sync(&mut self, scope: Scope) -> io::Result<u64> {
        let (file, bytes) = match scope {
            Scope::Everything => (None, 0..u64::MAX),
            Scope::File(file) => (Some(file), 0..u64::MAX),
            Scope::Bytes(file, bytes) => (Some(file), bytes),
        };
        self.notice_mapped_writes(file)?;
        let is_covered = |number: &u64| match self.index_of(*number).map(|index| &self.changes[index].edit) {
            Some(Edit::Write { offset, length, .. }) => *offset < bytes.end && bytes.start < offset + length,
            _ => true,
        };
        let owners = file.map_or(FileId(0)..=FileId(u64::MAX), |file| file..=file);
        let covers = self.dirty.range(owners).flat_map(|(_, numbers)| numbers).copied().filter(is_covered).collect();
        self.last_sync += 1;
        self.syncs.insert(self.last_sync, Sync { file, covers, next: self.next_change });
        Ok(self.last_sync)
    }

    /// A sync has ended. Returns whether its data is durable, which it is not if another sync has failed with it meanwhile.
    pub(super) fn end_sync(&mut self, number: u64) -> bool {
        let Some(sync) = self.syncs.remove(&number) else { return false };
        // The disk now writes what it had only claimed to have written.
        for sync in std::mem::take(&mut self.faked).into_iter().chain([sync]) {
            sync.covers.iter().for_each(|number| self.make_durable(*number));
            self.committed = self.committed.max(sync.next);
        }
        true
    }

    /// The disk has confirmed a sync without carrying it out.
    pub(super) fn fake_sync(&mut self, number: u64) {
        self.faked.extend(self.syncs.remove(&number));
    }

    /// A sync has failed. Linux does not try again, so the data of its file that was not durable is gone.
    pub(super) fn fail_sync(&mut self, number: u64) -> io::Result<()> {
        let Some(Sync { file: Some(file), .. }) = self.syncs.remove(&number) else { return Ok(()) };
        self.notice_mapped_writes(Some(file))?;
        let is_lost = |change: &Change| change.edit.file() == Some(file) && !change.is_durable;
        if !self.changes.iter().any(is_lost) {
            return Ok(());
        }
        let own = self.changes.iter().filter(|change| change.edit.file() == Some(file));
        let fates: Vec<_> = own.map(|change| (&change.edit, change.is_durable.into())).collect();
        if let Some(path) = restore::locate(&self.root, &self.ids)?.get(&file) {
            restore::data(path, &fates)?;
        }
        self.changes.retain(|change| change.edit.file() != Some(file));
        self.dirty.remove(&file);
        self.syncs.retain(|_, other| other.file != Some(file));
        self.mappings.get_mut(&file).map_or(Ok(()), Mapping::refresh)
    }

    /// See [`Folder::lose_power`](crate::Folder::lose_power).
    pub(crate) fn lose_power(&mut self, failure: &PowerFailure) -> io::Result<Vec<String>> {
        self.notice_mapped_writes(None)?;
        let changes = self.changes.make_contiguous();
        let fates = survival::fates(changes, self.committed, failure);
        let lost = changes.iter().zip(&fates).filter_map(|(change, fate)| fate.describe(&change.text));
        let lost: Vec<String> = lost.collect();
        if !lost.is_empty() {
            let edits: Vec<_> = changes.iter().map(|change| &change.edit).zip(fates).collect();
            restore::all(&self.root, &self.ids, &edits)?;
        }
        // A sync of the last start may still be reported, and must not be taken for a new one.
        *self = Self { last_sync: self.last_sync, ..Self::new(&self.root) };
        Ok(lost)
    }
}

/// Opens a file for reading, also if its mode forbids that.
fn open(path: &Path) -> io::Result<File> {
    File::open(path).or_else(|_| {
        let permissions = path.metadata()?.permissions();
        fs::set_permissions(path, fs::Permissions::from_mode(0o400))?;
        let file = File::open(path);
        fs::set_permissions(path, permissions).and(file)
    })
}

/// The parts of a file behind an offset that are not holes.
fn extents(file: &File, mut offset: u64) -> io::Result<Vec<Range<u64>>> {
    let mut found = Vec::new();
    while let Ok(data) = seek(file, SeekFrom::Data(offset)) {
        offset = seek(file, SeekFrom::Hole(data))?;
        found.push(data..offset);
    }
    Ok(found)
}

fn read(path: &Path, offset: u64, length: u64) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; length as usize];
    if length > 0 {
        open(path)?.read_exact_at(&mut bytes, offset)?;
    }
    Ok(bytes)
}

/// Removes a file or an empty folder from the trash, if it is there.
fn discard(kept: &Path) {
    let _ = fs::remove_file(kept).or_else(|_| fs::remove_dir(kept));
}
