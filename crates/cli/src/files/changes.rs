//! `--set KEY=VALUE`: settings that the command line changes, as if the file said so.
//!
//! The changes hold for every scenario that the command reads, and for all its variants. Commands that repeat a run repeat them too.

use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, OnceLock, PoisonError};

// The arguments of a command, and `--set`. A doc comment here would replace the help of the command.
#[derive(clap::Args)]
pub(crate) struct WithChanges<A: clap::Args> {
    #[command(flatten)]
    arguments: A,

    /// Change a setting of the file, such as network.loss=1%, config.pre_vote=true or fault.0.at=2s. An empty value, as in config.bug=,
    /// removes the setting. The option may be repeated
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

static CHANGES: OnceLock<Vec<String>> = OnceLock::new();

/// The files that were read with the changes. Those that the command writes have the changes in their text.
static CHANGED: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

impl<A: clap::Args> WithChanges<A> {
    /// Puts the changes into effect, and returns the command's own arguments.
    pub(crate) fn in_effect(self) -> A {
        self.in_effect_with(|_| None)
    }

    /// The same with one more change, for which one of the command's own options stands.
    pub(crate) fn in_effect_with(mut self, implied: impl FnOnce(&A) -> Option<&'static str>) -> A {
        self.set.extend(implied(&self.arguments).map(String::from));
        let _ = CHANGES.set(self.set);
        self.arguments
    }

    /// The command's own arguments, and the changes, which are not in effect.
    pub(crate) fn apart(self) -> (A, Vec<String>) {
        (self.arguments, self.set)
    }
}

/// Puts the changes into effect with which an earlier command read this file.
pub(crate) fn adopt(changes: Vec<String>, file: &Path) {
    let _ = CHANGES.set(changes);
    note(super::file_of(file));
}

/// The changes of this command, as they were typed.
pub(crate) fn all() -> &'static [String] {
    CHANGES.get().map_or(&[], Vec::as_slice)
}

fn changed() -> MutexGuard<'static, Vec<PathBuf>> {
    CHANGED.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Notes that a file is read with the changes.
pub(super) fn note(file: &Path) {
    let mut changed = changed();
    if !changed.iter().any(|known| known == file) {
        changed.push(file.to_path_buf());
    }
}

/// The changes that a file was read with.
pub(crate) fn of(file: &Path) -> &'static [String] {
    if changed().iter().any(|known| known == file) { all() } else { &[] }
}
