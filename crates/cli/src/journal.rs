//! The journal of a sweep as a file: begun, gone on with, or read as a part.

use super::files::{Batch, Place, lock, said, unreadable, unwritable};
use super::output::{self, Failure};
use super::{Context, json, sweep_report};
use faultlab_ops::journal::{self, Resumed, first_line};
use faultlab_scenario::AnyScenario;
use faultlab_search::explore::journal::Header;
use faultlab_search::explore::outcome::Outcome;

use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::path::{Path, PathBuf};

/// Its name in the folder of a sweep.
pub(super) const NAME: &str = "sweep.jsonl";

/// A journal that is being written.
pub(super) struct Journal {
    path: PathBuf,
    /// Locked while this process lives, so that no other sweep writes here.
    file: File,
    /// The bytes of the lines written whole.
    sound: u64,
}

impl Journal {
    /// Begins the journal in `folder`, or goes on with the one that is there: `hear` is told of what it holds. Returns the
    /// seeds that are left.
    pub(super) fn open(
        cx: &Context,
        folder: &Path,
        header: &Header,
        scenario: &dyn AnyScenario,
        fresh: bool,
        hear: &mut dyn FnMut(Outcome),
    ) -> super::Result<(Self, Range<u64>)> {
        let path = folder.join(NAME);
        fs::create_dir_all(folder).map_err(|error| unwritable(folder, &error))?;
        let mut file = open(&path)?;
        if set_aside(cx, &path, header)? {
            file = open(&path)?;
        }
        crate::files::forget(folder, NAME);
        let name = path.display().to_string();
        let found = if fresh { None } else { journal::resume(&name, read(&path)?, header, scenario, hear)? };
        let (sound, left) = match found {
            Some(Resumed { outcomes, left, grows: true }) => {
                let length = relabel(cx, &path, header, outcomes)?;
                file = open(&path)?;
                (length, left)
            }
            Some(Resumed { outcomes, left, .. }) => (outcomes.end, left),
            None => (0, header.part()),
        };
        // What was torn goes, and what is written from here on follows what was whole.
        let placed = file.set_len(sound).and_then(|()| file.seek(SeekFrom::Start(sound)));
        placed.map_err(|error| unwritable(&path, &error))?;
        let mut journal = Self { path, file, sound };
        if sound == 0 {
            journal.write(&first_line(header, &cx.changes)).map_err(|error| unwritable(&journal.path, &error))?;
        }
        Ok((journal, left))
    }

    /// Writes down the outcome of one seed.
    pub(super) fn note(&mut self, outcome: &Outcome) -> io::Result<()> {
        // A file that was removed can still be written, but no longer be read.
        if !self.path.exists() {
            return Err(io::ErrorKind::NotFound.into());
        }
        self.write(&json::line(outcome))
    }

    /// Writes one line, whole or not at all.
    fn write(&mut self, line: &str) -> io::Result<()> {
        let written = self.file.write_all(line.as_bytes());
        match written {
            Ok(()) => self.sound += line.len() as u64,
            // If even that fails, the next one who reads the journal drops what is torn.
            Err(_) => drop(self.file.set_len(self.sound)),
        }
        written
    }

    /// What to say if a line could not be written.
    pub(super) fn broke_off(&self, error: &io::Error) -> Failure {
        if error.kind() == io::ErrorKind::NotFound {
            let message = format!("{} was removed during the sweep", self.path.display());
            return Failure::input(message, "run the same command again: it starts with the first seed");
        }
        Failure::input(
            format!("{} cannot be extended: {}", self.path.display(), said(error)),
            "no result is lost: free some space, and run the same command again to continue",
        )
    }
}

/// Opens a journal for writing, if no other sweep does so.
fn open(path: &Path) -> super::Result<File> {
    let file = OpenOptions::new().create(true).truncate(false).write(true).open(path);
    let file = file.map_err(|error| unwritable(path, &error))?;
    if matches!(lock(&file), Ok(false)) {
        let message = format!("another sweep is writing {}", path.display());
        return Err(Failure::input(message, "wait until it ends, or choose another folder with --out"));
    }
    Ok(file)
}

/// Renames a journal that another version of Faultlab wrote, and says so. Returns whether there was one.
///
/// Refusing would break a script at each upgrade.
fn set_aside(cx: &Context, path: &Path, header: &Header) -> super::Result<bool> {
    let Some(version) = journal::other_version(read(path)?, header) else { return Ok(false) };
    // The version is text from a file, and becomes a part of a name.
    let is_plain = |letter: &char| letter.is_ascii_alphanumeric() || ".+-".contains(*letter);
    let version: String = version.chars().filter(is_plain).take(40).collect();
    let name =
        |copy| if copy == 1 { format!("sweep-{version}.jsonl") } else { format!("sweep-{version}-{copy}.jsonl") };
    let aside = (1..).map(|copy: u64| path.with_file_name(name(copy))).find(|aside| !aside.exists());
    let aside = aside.expect("a name is free");
    // The summary and the charts are those of the old journal.
    sweep_report::forget(cx, path.parent().unwrap_or(Path::new("")))?;
    fs::rename(path, &aside).map_err(|error| unwritable(&aside, &error))?;
    output::note(&format!(
        "Faultlab {version} swept here before, so this sweep begins anew. The old journal is now {}; `faultlab merge` with --out reads it.",
        aside.display()
    ));
    Ok(true)
}

/// Opens a journal for reading.
pub(super) fn read(path: &Path) -> super::Result<BufReader<File>> {
    let mut journal = BufReader::new(File::open(path).map_err(|error| unreadable(path, &error))?);
    // A folder can be opened, but not read.
    journal.fill_buf().map_err(|error| unreadable(path, &error))?;
    Ok(journal)
}

/// Puts another header before the outcomes of a journal, which lie at these bytes; returns how long it is then.
fn relabel(cx: &Context, path: &Path, header: &Header, outcomes: Range<u64>) -> super::Result<u64> {
    let (line, length) = (first_line(header, &cx.changes), outcomes.end - outcomes.start);
    let mut batch = Batch::at(cx, path.parent().unwrap_or(Path::new("")), Place::Working)?;
    batch.add(NAME, |file| {
        let mut old = File::open(path)?;
        old.seek(SeekFrom::Start(outcomes.start))?;
        file.write_all(line.as_bytes())?;
        io::copy(&mut old.take(length), file).map(drop)
    })?;
    batch.finish()?;
    Ok(line.len() as u64 + length)
}
