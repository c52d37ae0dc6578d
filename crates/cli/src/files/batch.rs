//! The one writer of the command's files. Those that belong together appear all at once or not at all, and never replace the user's.
//!
//! Each file is written under a temporary name beside its place. When all are complete, what an earlier batch left under their names goes
//! first, and then they are renamed. A process that is killed between two renames leaves some of the files, but never an old one beside
//! a new one. Its temporary files are removed by the next batch that writes the same names: a temporary file is locked while its process
//! lives, so one that can be locked is a leftover. A signal waits for renames and removes temporary files at once.

use super::record::{Record, State, digest, refusal};
use super::{lock, unwritable};
use crate::{Context, Result, Shared, output};
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// Ends the process without temporary files.
pub(crate) fn quit(cx: &Context, code: i32) -> ! {
    let mut pending = cx.pending.lock();
    remove(pending.drain(..));
    // The others cannot make new ones: they wait for the list, which is not released.
    std::process::exit(code)
}

/// Removes files, and folders as far as they are empty, the last first.
fn remove(paths: impl DoubleEndedIterator<Item = PathBuf>) {
    for path in paths.rev() {
        let _ = if path.is_dir() { fs::remove_dir(path) } else { fs::remove_file(path) };
    }
}

/// What a batch does about files that are in its way.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Place {
    /// A folder that Faultlab has named. An edited file is refused. One that is not in the record is set aside, because it may be
    /// the user's or that of a version which kept no record.
    Results,
    /// The user has named the place, so any file but an unchanged output is refused.
    Named,
    /// Files that go on changing, such as a new project or a journal. The caller has looked at what is there, and no record is kept.
    Working,
}

/// Files of one folder that appear together.
pub(crate) struct Batch {
    folder: PathBuf,
    kind: Place,
    force: bool,
    /// Each file under its temporary name, which is locked, and its name.
    written: Vec<(PathBuf, File, String)>,
    /// Names of files that an earlier batch may have left, and that this one may not write.
    owned: Vec<String>,
    /// Folders that were made for this batch, the outermost first.
    made: Vec<PathBuf>,
    pending: Shared<Vec<PathBuf>>,
}

impl Batch {
    /// A batch of [results](Place::Results).
    pub(crate) fn new(cx: &Context, folder: &Path) -> Result<Self> {
        Self::at(cx, folder, Place::Results)
    }

    /// A batch of files in `folder`, which is made if it is missing.
    pub(crate) fn at(cx: &Context, folder: &Path, kind: Place) -> Result<Self> {
        let mut batch = Self {
            folder: folder.into(),
            kind,
            force: cx.force,
            written: Vec::new(),
            owned: Vec::new(),
            made: Vec::new(),
            pending: cx.pending.clone(),
        };
        batch.make(folder)?;
        Ok(batch)
    }

    fn make(&mut self, folder: &Path) -> Result<()> {
        let missing: Vec<&Path> =
            folder.ancestors().filter(|path| !path.as_os_str().is_empty()).take_while(|path| !path.exists()).collect();
        let missing: Vec<PathBuf> = missing.iter().rev().map(|path| path.to_path_buf()).collect();
        self.pending.lock().extend(missing.iter().cloned());
        self.made.extend(missing);
        fs::create_dir_all(folder).map_err(|error| unwritable(folder, &error))
    }

    /// Writes one file of the batch. If it is a text, its control characters become [codes](output::escaped).
    pub(crate) fn put(&mut self, name: &str, content: impl AsRef<[u8]>) -> Result<()> {
        self.add(name, |file| match str::from_utf8(content.as_ref()) {
            Ok(text) => file.write_all(output::escaped(text).as_bytes()),
            Err(_) => file.write_all(content.as_ref()),
        })
    }

    /// Writes stored data, such as a trace, exactly as `write` gives it.
    pub(crate) fn add<T>(&mut self, name: &str, write: impl FnOnce(&mut File) -> io::Result<T>) -> Result<T> {
        let place = self.folder.join(name);
        self.make(place.parent().unwrap_or(Path::new("")))?;
        if place.is_dir() {
            return Err(unwritable(&place, &io::ErrorKind::IsADirectory.into()));
        }
        if is_stream(&place) {
            let written = File::options().append(true).open(&place).and_then(|mut stream| write(&mut stream));
            return written.map_err(|error| unwritable(&place, &error));
        }
        remove_leftovers(&place);
        let (temporary, mut file) = create(&place, &self.pending).map_err(|error| unwritable(&place, &error))?;
        let filled = write(&mut file);
        self.written.push((temporary, file, name.into()));
        filled.map_err(|error| unwritable(&place, &error))
    }

    /// Removes what an earlier batch may have left under this name, unless this one writes it.
    pub(crate) fn without(&mut self, name: &str) {
        self.owned.push(name.into());
    }

    /// Puts every file in its place.
    pub(crate) fn finish(mut self) -> Result<()> {
        // Two processes that write the same names do so one after the other, and a signal waits.
        let _folder = lock::wait(&self.folder);
        let mut pending = self.pending.lock();
        self.owned.retain(|name| !self.written.iter().any(|(.., written)| written == name));
        match self.kind {
            Place::Working => self.replace()?,
            _ => self.replace_own()?,
        }
        pending.retain(|path| !self.holds(path));
        self.written.clear();
        self.made.clear();
        Ok(())
    }

    /// Replaces files if nothing of the user's is lost, and records the new ones.
    fn replace_own(&self) -> Result<()> {
        let mut new = Vec::new();
        for (temporary, _, name) in &self.written {
            new.push((name.clone(), digest(temporary).map_err(|error| unwritable(temporary, &error))?));
        }
        let names: Vec<&String> = new.iter().map(|(name, _)| name).chain(&self.owned).collect();
        let mut record = Record::of(&self.folder, self.force);
        let mut unknown = Vec::new();
        for &name in &names {
            let place = self.folder.join(name);
            let stays_the_same = || digest(&place).is_ok_and(|old| new.contains(&(name.clone(), old)));
            match record.state(name) {
                State::Replaceable => {}
                _ if stays_the_same() => {}
                State::Unknown if self.kind == Place::Results => unknown.push(name),
                state => return Err(refusal(&place, state)),
            }
        }
        self.set_aside(&unknown)?;
        if new.is_empty() {
            return self.replace();
        }
        // Wherever the process is killed, no file seems edited.
        record.entries.extend(new.iter().cloned());
        record.save();
        self.replace()?;
        record.entries.retain(|entry| new.contains(entry) || !names.contains(&&entry.0));
        record.save();
        Ok(())
    }

    /// Moves files into a new folder. It is hidden, so that `faultlab run FOLDER` does not find old scenarios there.
    fn set_aside(&self, names: &[&String]) -> Result<()> {
        if names.is_empty() {
            return Ok(());
        }
        let mut folders = (1_u32..).map(|number| self.folder.join(format!(".earlier-{number}")));
        let aside = folders.find(|folder| folder.symlink_metadata().is_err()).expect("a name is free");
        for name in names {
            let place = aside.join(name);
            let made = fs::create_dir_all(place.parent().unwrap_or(&aside));
            made.and_then(|()| fs::rename(self.folder.join(name), &place))
                .map_err(|error| unwritable(&place, &error))?;
        }
        output::note(&format!("Files that were in the way are now in {}", aside.display()));
        Ok(())
    }

    fn replace(&self) -> Result<()> {
        // One file can be replaced at a stroke, so it is never missing.
        for name in self.owned.iter().chain(self.written.iter().skip(1).map(|(.., name)| name)) {
            let place = self.folder.join(name);
            match fs::remove_file(&place) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(unwritable(&place, &error)),
                _ => {}
            }
        }
        self.owned.iter().for_each(|name| remove_leftovers(&self.folder.join(name)));
        for (temporary, _, name) in &self.written {
            let place = self.folder.join(name);
            fs::rename(temporary, &place).map_err(|error| unwritable(&place, &error))?;
        }
        Ok(())
    }

    fn holds(&self, path: &PathBuf) -> bool {
        self.made.contains(path) || self.written.iter().any(|(temporary, ..)| temporary == path)
    }
}

/// What was not finished leaves nothing behind, not even the folders made for it.
impl Drop for Batch {
    fn drop(&mut self) {
        let mut pending = self.pending.lock();
        pending.retain(|path| !self.holds(path));
        let files = self.written.iter().map(|(temporary, ..)| temporary);
        remove(self.made.iter().chain(files).cloned());
    }
}

/// Whether a place is a device or a pipe. A rename would put a file in its stead, so it is written at once. `/dev/stdout` is one even if
/// it leads to a file.
pub(super) fn is_stream(place: &Path) -> bool {
    place.exists() && !place.is_file() || place.is_symlink() && ["/dev", "/proc"].iter().any(|it| place.starts_with(it))
}

/// Makes a temporary file for a place, and locks it.
fn create(place: &Path, pending: &Shared<Vec<PathBuf>>) -> io::Result<(PathBuf, File)> {
    let name = place.file_name().unwrap_or_default().to_string_lossy();
    let process = std::process::id();
    for number in 0_u32.. {
        let number = if number == 0 { String::new() } else { format!("-{number}") };
        let temporary = place.with_file_name(format!(".{name}.{process}{number}.tmp"));
        let mut pending = pending.lock();
        let file = match File::create_new(&temporary) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => continue,
            file => file?,
        };
        pending.push(temporary.clone());
        // Another process may have taken it for a leftover before it was locked.
        if !matches!(lock::take(&file), Ok(false)) && temporary.exists() {
            return Ok((temporary, file));
        }
    }
    unreachable!("there is no end of numbers")
}

/// Removes the temporary files for a place whose processes were killed.
fn remove_leftovers(place: &Path) {
    let folder = place.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let name = place.file_name().unwrap_or_default();
    for entry in fs::read_dir(folder).into_iter().flatten().flatten() {
        if !is_temporary(&entry.file_name(), name) {
            continue;
        }
        let path = entry.path();
        if File::open(&path).is_ok_and(|file| matches!(lock::take(&file), Ok(true))) {
            let _ = fs::remove_file(path);
        }
    }
}

/// Whether a name is one that [`create`] gives: `.trace.jsonl.4711.tmp`.
fn is_temporary(found: &OsStr, name: &OsStr) -> bool {
    let (found, name) = (found.to_string_lossy(), name.to_string_lossy());
    let process = found.strip_prefix('.').and_then(|rest| rest.strip_prefix(&*name)?.strip_prefix('.'));
    let process = process.and_then(|rest| rest.strip_suffix(".tmp"));
    process.is_some_and(|process| {
        process.starts_with(|c: char| c.is_ascii_digit()) && process.chars().all(|c| c.is_ascii_digit() || c == '-')
    })
}
