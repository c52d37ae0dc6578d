//! Which files of a folder Faultlab wrote, so that it can tell them from those that the user wrote or edited.
//!
//! A hidden file in the folder lists their names and digests. So the knowledge moves with the folder, as into the cache of a CI job.

use super::{lock, unwritable};
use crate::output::Failure;
use crate::{Context, Result};
use clap::{Arg, ArgAction, ArgMatches, Command};
use faultlab_core::engine::digest::Digest;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::hash::Hasher;
use std::io::{self, Read};
use std::path::{Path, PathBuf};

const NAME: &str = ".faultlab-written";

/// Adds `--force` to a subcommand that writes results.
pub(crate) fn with_force(command: Command) -> Command {
    let has_out = command.get_arguments().any(|argument| argument.get_id() == "out");
    if !has_out && !["judge", "store"].contains(&command.get_name()) {
        return command;
    }
    let help = "Replace files even if you wrote or edited them";
    command.arg(Arg::new("force").long("force").global(true).action(ArgAction::SetTrue).help(help))
}

pub(crate) fn is_forced(matches: &ArgMatches) -> bool {
    let given = matches.subcommand().map(|(_, given)| given.try_get_one("force"));
    matches!(given, Some(Ok(Some(true))))
}

/// What would be lost with a file.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum State {
    /// Nothing: it is missing, empty or as Faultlab wrote it, or the user has said `--force`.
    Replaceable,
    Edited,
    /// The record does not have it.
    Unknown,
}

pub(super) struct Record {
    folder: PathBuf,
    force: bool,
    /// Names and digests. While a file is being replaced, it has the old digest and the new one.
    pub(super) entries: BTreeSet<(String, String)>,
}

impl Record {
    /// A record that is missing or damaged is empty, so all files are kept.
    pub(super) fn of(folder: &Path, force: bool) -> Self {
        let entries = fs::read(folder.join(NAME)).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
        Self { folder: folder.into(), force, entries: entries.unwrap_or_default() }
    }

    pub(super) fn state(&self, name: &str) -> State {
        let place = self.folder.join(name);
        let has_content = place.symlink_metadata().is_ok_and(|file| file.len() > 0);
        if !has_content || super::batch::is_stream(&place) || self.force {
            State::Replaceable
        } else if !self.entries.iter().any(|(known, _)| known == name) {
            State::Unknown
        } else if digest(&place).is_ok_and(|digest| self.entries.contains(&(name.into(), digest))) {
            State::Replaceable
        } else {
            State::Edited
        }
    }

    /// Errors are ignored: without a record a later command keeps more files, and loses none.
    pub(super) fn save(&self) {
        let (place, draft) = (self.folder.join(NAME), self.folder.join(format!("{NAME}.{}", std::process::id())));
        let write = |mut file: File| serde_json::to_writer(&mut file, &self.entries).map_err(io::Error::from);
        let saved = File::create_new(&draft).and_then(write).and_then(|()| fs::rename(&draft, place));
        if saved.is_err() {
            let _ = fs::remove_file(draft);
        }
    }
}

/// Takes a file out of the record because it will go on changing. It would look edited.
pub(crate) fn forget(folder: &Path, name: &str) {
    let _folder = lock::wait(folder);
    let mut record = Record::of(folder, false);
    if record.entries.iter().any(|(known, _)| known == name) {
        record.entries.retain(|(known, _)| known != name);
        record.save();
    }
}

/// Reads a file in parts, since a journal may be larger than the memory.
pub(super) fn digest(path: &Path) -> io::Result<String> {
    let (mut file, mut digest, mut part) = (File::open(path)?, Digest::default(), Vec::new());
    while (&mut file).take(1 << 20).read_to_end(&mut part)? > 0 {
        digest.write_usize(part.len());
        digest.write(&part);
        part.clear();
    }
    Ok(digest.to_string())
}

pub(super) fn refusal(place: &Path, state: State) -> Failure {
    let why = if state == State::Edited { "has changed since Faultlab wrote it" } else { "exists, and may be yours" };
    let help = "move it away, choose another place for the result, or replace it with --force";
    Failure::input(format!("{} {why}", place.display()), help)
}

/// Refuses, before long work, a file that the user has named for its result and that would not be replaced.
pub(crate) fn check_file(cx: &Context, place: &Path) -> Result<()> {
    let (folder, name) = super::split(place)?;
    if place.is_dir() {
        return Err(unwritable(place, &io::ErrorKind::IsADirectory.into()));
    }
    let _folder = lock::wait(folder);
    match Record::of(folder, cx.force).state(&name) {
        State::Replaceable => Ok(()),
        state => Err(refusal(place, state)),
    }
}

/// The same for those files of a [folder of results](super::Batch::new) that the work will replace.
pub(crate) fn check_results(cx: &Context, folder: &Path, is_replaced: impl Fn(&str) -> bool) -> Result<()> {
    // Another process may be replacing them.
    let _folder = lock::wait(folder);
    let record = Record::of(folder, cx.force);
    match record.entries.iter().find(|(name, _)| is_replaced(name) && record.state(name) == State::Edited) {
        Some((name, _)) => Err(refusal(&folder.join(name), State::Edited)),
        None => Ok(()),
    }
}
