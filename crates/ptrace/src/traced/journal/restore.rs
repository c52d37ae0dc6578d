//! Makes the real files look as if only some of their changes had happened.

use super::survival::Fate;
use super::{Edit, FileId};
use crate::folder::{STORED, TRASH};
use rustix::fs::{AtFlags, CWD, linkat, renameat};
use rustix::io::Errno;
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs::{self, File, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

/// Changes in their order, each with its fate.
type Edits<'a> = [(&'a Edit, Fate)];

/// A path for each file and folder that has an id, and a name on the disk or in its trash.
pub(super) fn locate(root: &Path, ids: &BTreeMap<u64, FileId>) -> io::Result<BTreeMap<FileId, PathBuf>> {
    let mut paths = BTreeMap::new();
    // The trash comes last. It may have a stand-in for a folder whose removal has failed.
    let mut open: Vec<PathBuf> = [TRASH].iter().chain(&STORED).map(|name| root.join(name)).collect();
    while let Some(path) = open.pop() {
        let metadata = path.symlink_metadata()?;
        if metadata.is_dir() {
            open.extend(fs::read_dir(&path).into_iter().flatten().flatten().map(|entry| entry.path()));
        }
        if let Some(id) = ids.get(&metadata.ino()) {
            paths.entry(*id).or_insert(path);
        }
    }
    Ok(paths)
}

pub(super) fn all(root: &Path, ids: &BTreeMap<u64, FileId>, edits: &Edits) -> io::Result<()> {
    let paths = locate(root, ids)?;
    let mut by_file: BTreeMap<FileId, Vec<(&Edit, Fate)>> = BTreeMap::new();
    for &(edit, fate) in edits {
        edit.file().into_iter().for_each(|file| by_file.entry(file).or_default().push((edit, fate)));
    }
    for (file, edits) in by_file {
        // A temporary file that never got a name is gone.
        paths.get(&file).map_or(Ok(()), |path| data(path, &edits))?;
    }
    names(&root.join(TRASH), &paths, edits)
}

/// Takes the changes of one file back, up to the first that is lost, and repeats those that survive.
pub(super) fn data(path: &Path, edits: &Edits) -> io::Result<()> {
    let Some(first_lost) = edits.iter().position(|(_, fate)| *fate != Fate::Kept) else { return Ok(()) };
    // The program may have made the file read-only since.
    let permissions = path.metadata()?.permissions();
    fs::set_permissions(path, Permissions::from_mode(0o600))?;
    let file = OpenOptions::new().read(true).write(true).open(path)?;
    fs::set_permissions(path, permissions)?;

    let mut survivors = Vec::new();
    for &(edit, fate) in edits[first_lost..].iter().rev() {
        let (size, offset, old) = match edit {
            Edit::Write { offset, size, old, .. } => (*size, *offset, old),
            Edit::Resize { size, new_size, old, .. } => (*size, *new_size, old),
            Edit::Names { .. } => continue,
        };
        let length = match (edit, fate) {
            (Edit::Write { length, .. }, Fate::Kept) => *length,
            (_, Fate::Torn(left)) => left,
            _ => 0,
        };
        // All later changes are undone, so the file has the bytes of this write, unless a fault has cut it short.
        let mut bytes = vec![0; length.min(file.metadata()?.size().saturating_sub(offset)) as usize];
        file.read_exact_at(&mut bytes, offset)?;
        survivors.extend((fate != Fate::Lost).then_some((edit, offset, bytes)));
        file.set_len(size)?;
        file.write_all_at(old, offset)?;
    }
    survivors.into_iter().rev().try_for_each(|(edit, offset, bytes)| match edit {
        Edit::Resize { new_size, .. } => file.set_len(*new_size),
        _ => file.write_all_at(&bytes, offset),
    })
}

/// What a name in a folder means now, and what it must mean.
struct Slot {
    actual: Option<FileId>,
    wanted: Option<FileId>,
}

/// Gives each name the meaning that its last surviving change gave it.
fn names(trash: &Path, paths: &BTreeMap<FileId, PathBuf>, edits: &Edits) -> io::Result<()> {
    let mut slots: BTreeMap<(FileId, &OsStr), Slot> = BTreeMap::new();
    for (edit, fate) in edits {
        for entry in edit.entries() {
            let slot = slots.entry((entry.folder, &entry.name)).or_insert(Slot { actual: None, wanted: entry.old });
            slot.actual = entry.new;
            if *fate == Fate::Kept {
                slot.wanted = entry.new;
            }
        }
    }
    slots.retain(|(folder, _), slot| slot.actual != slot.wanted && paths.contains_key(folder));

    // Paths change as folders move. So folders are opened, and all that is wanted gets a fixed name, before anything moves.
    let staged = |FileId(id)| trash.join(format!("staged-{id}"));
    let mut folders = BTreeMap::new();
    for (&(folder, _), slot) in &slots {
        folders.insert(folder, File::open(&paths[&folder])?);
        let Some((id, path)) = slot.wanted.and_then(|id| Some((id, paths.get(&id)?))) else { continue };
        if !is_folder(path) && staged(id).symlink_metadata().is_err() {
            fs::hard_link(path, staged(id))?;
        }
    }
    for id in slots.values().filter_map(|slot| slot.wanted) {
        if let Some(path) = paths.get(&id).filter(|path| path.starts_with(trash) && is_folder(path)) {
            fs::rename(path, staged(id))?;
        }
    }
    for (&(folder, name), slot) in &slots {
        // If both are names of one file the rename does nothing, and the name must be removed.
        if let Some(id) = slot.actual {
            renameat(&folders[&folder], name, CWD, staged(id))?;
            let _ = rustix::fs::unlinkat(&folders[&folder], name, AtFlags::empty());
        }
    }
    for (&(folder, name), slot) in &slots {
        let Some(source) = slot.wanted.map(staged) else { continue };
        // A folder cannot have two names, nor lie within itself. A file system check would drop such an entry too.
        let named = match is_folder(&source) {
            true => renameat(CWD, &source, &folders[&folder], name),
            false => linkat(CWD, &source, &folders[&folder], name, AtFlags::empty()),
        };
        if let Err(Errno::NOSPC | Errno::DQUOT) = named {
            named?;
        }
    }
    Ok(())
}

fn is_folder(path: &Path) -> bool {
    path.symlink_metadata().is_ok_and(|metadata| metadata.is_dir())
}
