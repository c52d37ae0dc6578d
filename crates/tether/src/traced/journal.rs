//! The undo log of a folder. Files are real and change at once. A power failure takes back the changes that were not durable.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use tempfile::TempDir;

/// How to take one change back. Changes are undone in reverse order, so each path means what it meant at the time.
#[derive(Debug)]
pub(super) enum Undo {
    /// `length` bytes were written at `offset`, or none if only the size changed. The file had this size, and `old` at that offset.
    Bytes {
        path: PathBuf,
        offset: u64,
        length: u64,
        size: u64,
        old: Vec<u8>,
    },
    Created(PathBuf),
    /// A file or an empty folder was removed. It lives on under the name `kept`.
    Removed {
        path: PathBuf,
        kept: PathBuf,
    },
    Renamed {
        from: PathBuf,
        to: PathBuf,
        replaced: Option<PathBuf>,
    },
}

impl Undo {
    /// Reads what a write is about to overwrite.
    pub(super) fn of_write(path: PathBuf, size: u64, offset: u64, length: u64) -> io::Result<Self> {
        let old = read(&path, offset, size.saturating_sub(offset).min(length))?;
        Ok(Self::Bytes { path, offset, length, size, old })
    }

    /// Reads what a new size is about to cut off.
    pub(super) fn of_resize(path: PathBuf, size: u64, new_size: u64) -> io::Result<Self> {
        // Logs are often allocated in advance. Their holes need no copy, because a file grows with zeros.
        let mut end = new_size;
        let file = File::open(&path)?;
        while let Ok(data) = rustix::fs::seek(&file, rustix::fs::SeekFrom::Data(end)) {
            end = rustix::fs::seek(&file, rustix::fs::SeekFrom::Hole(data))?;
        }
        let old = read(&path, new_size, end - new_size)?;
        Ok(Self::Bytes { path, offset: new_size, length: 0, size, old })
    }

    fn apply(self) -> io::Result<()> {
        match self {
            Self::Bytes { path, offset, size, old, .. } => {
                let file = OpenOptions::new().write(true).open(path)?;
                file.set_len(size)?;
                file.write_all_at(&old, offset)
            }
            Self::Created(path) if path.symlink_metadata()?.is_dir() => fs::remove_dir_all(path),
            Self::Created(path) => fs::remove_file(path),
            Self::Removed { path, kept } => fs::rename(kept, path),
            Self::Renamed { from, to, replaced } => {
                fs::rename(&to, from)?;
                replaced.map_or(Ok(()), |kept| fs::rename(kept, to))
            }
        }
    }
}

fn read(path: &Path, offset: u64, length: u64) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; length as usize];
    if length > 0 {
        File::open(path)?.read_exact_at(&mut bytes, offset)?;
    }
    Ok(bytes)
}

/// The changes of a folder since its program started.
#[derive(Debug, Default)]
pub(crate) struct Journal {
    pub(super) changes: Vec<Undo>,
    /// Has the files that were removed.
    trash: Option<TempDir>,
}

impl Journal {
    /// Gives a file that is about to be removed or replaced a second name. Only an empty folder can go, so a new one stands for it.
    pub(super) fn keep(&mut self, path: &Path) -> io::Result<PathBuf> {
        let trash = match self.trash.take() {
            Some(trash) => trash,
            None => TempDir::with_prefix_in("trash-", crate::folder::parent())?,
        };
        let kept = self.trash.insert(trash).path().join(self.changes.len().to_string());
        // The last call may have failed, and left its file under this number.
        let _ = fs::remove_file(&kept).or_else(|_| fs::remove_dir(&kept));
        match path.symlink_metadata()?.is_dir() {
            true => fs::create_dir(&kept)?,
            false => fs::hard_link(path, &kept)?,
        }
        Ok(kept)
    }

    /// See [`Folder::lose_power`](crate::Folder::lose_power).
    pub(crate) fn roll_back(self, survives: &dyn Fn(u64) -> bool, is_torn: bool) -> io::Result<()> {
        let Some(first_lost) = (0..self.changes.len()).find(|number| !survives(*number as u64)) else { return Ok(()) };
        let mut redone = Vec::new();
        for (number, undo) in self.changes.into_iter().enumerate().skip(first_lost).rev() {
            if let Undo::Bytes { path, offset, length, .. } = &undo {
                let length = match survives(number as u64) {
                    true => *length,
                    false if is_torn && number == first_lost => length / 2,
                    false => 0,
                };
                // All later changes are undone, so the file has the bytes of this write.
                if length > 0 {
                    redone.push((path.clone(), path.metadata()?.ino(), *offset, read(path, *offset, length)?));
                }
            }
            undo.apply()?;
        }
        for (path, inode, offset, bytes) in redone.into_iter().rev() {
            // A write is lost with its file.
            if path.metadata().is_ok_and(|file| file.ino() == inode) {
                OpenOptions::new().write(true).open(path)?.write_all_at(&bytes, offset)?;
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeMap;

    /// All that a folder contains, with the bytes of the files.
    fn contents(folder: &Path) -> BTreeMap<PathBuf, Option<Vec<u8>>> {
        let mut found = BTreeMap::new();
        for path in fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()) {
            if path.is_dir() {
                found.extend(contents(&path));
            }
            found.insert(path.clone(), fs::read(path).ok());
        }
        found
    }

    /// Makes a change such as `write log 2 xy` in the real file system, and notes it as the tracer does.
    fn change(journal: &mut Journal, folder: &Path, command: &str) -> io::Result<()> {
        let words: Vec<&str> = command.split(' ').collect();
        let path = folder.join(words[1]);
        let open = || OpenOptions::new().write(true).open(&path);
        let (undo, result) = match words[..] {
            ["create", _] => (Undo::Created(path.clone()), fs::write(&path, "")),
            ["mkdir", _] => (Undo::Created(path.clone()), fs::create_dir(&path)),
            ["write", _, offset, text] => {
                let offset = offset.parse().unwrap();
                let undo = Undo::of_write(path.clone(), path.metadata()?.len(), offset, text.len() as u64)?;
                (undo, open()?.write_all_at(text.as_bytes(), offset))
            }
            ["resize", _, size] => {
                let size = size.parse().unwrap();
                (Undo::of_resize(path.clone(), path.metadata()?.len(), size)?, open()?.set_len(size))
            }
            ["rename", _, to] => {
                let to = folder.join(to);
                let replaced = to.exists().then(|| journal.keep(&to)).transpose()?;
                (Undo::Renamed { from: path.clone(), to: to.clone(), replaced }, fs::rename(&path, to))
            }
            ["remove", _] => {
                let undo = Undo::Removed { kept: journal.keep(&path)?, path: path.clone() };
                (undo, fs::remove_file(&path).or_else(|_| fs::remove_dir(&path)))
            }
            _ => panic!("`{command}` is no change"),
        };
        journal.changes.push(undo);
        result
    }

    #[test]
    fn a_power_failure_leaves_the_folder_as_it_was_before_the_first_lost_change() {
        let script = "create log, write log 0 abcdef, write log 4 WXYZ, write log 9000 far, resize log 20000, resize log 3, \
                      create new, write new 0 v2, rename new log, write log 1 !, mkdir a, rename log a/log, mkdir b, \
                      rename a b, remove b/log, remove b, create b";
        for first_lost in 0..script.split(", ").count() {
            let folder = TempDir::new().unwrap();
            let mut journal = Journal::default();
            let mut states = Vec::new();
            for command in script.split(", ") {
                states.push(contents(folder.path()));
                change(&mut journal, folder.path(), command).unwrap();
            }
            journal.roll_back(&|number| number < first_lost as u64, false).unwrap();
            assert_eq!(contents(folder.path()), states[first_lost], "change {first_lost} is lost");
        }
    }

    #[test]
    fn a_write_may_be_torn_or_outlive_an_earlier_one_but_not_its_file() {
        for (lost, is_torn, left) in [
            (1, false, Some(&b"\0\0\0\0ef"[..])),
            (1, true, Some(b"ab\0\0ef")),
            (2, true, Some(b"abcde")),
            (0, true, None),
        ] {
            let folder = TempDir::new().unwrap();
            let mut journal = Journal::default();
            for command in ["create log", "write log 0 abcd", "write log 4 ef"] {
                change(&mut journal, folder.path(), command).unwrap();
            }
            journal.roll_back(&|number| number != lost, is_torn).unwrap();
            assert_eq!(fs::read(folder.path().join("log")).ok().as_deref(), left, "change {lost} is lost");
        }
    }
}
