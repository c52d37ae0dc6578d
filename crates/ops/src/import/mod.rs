//! A scenario from traces, metrics, manifests and other files that describe a system.

mod corrections;
mod verify;

pub use corrections::{Corrected, correct};
pub use verify::{Comparison, Effect, Measure, Seen, Trials, Verification, verify};

use crate::{Control, Error, Result};
use faultlab_import::{Imported, Importer, Kind, Refusal};
use std::cell::OnceCell;

/// A file that describes a system.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct File {
    /// Its path, for messages.
    pub name: String,
    /// What it says.
    pub text: String,
    /// The folder that the user named, if the file was only found there. Such a file is skipped if it is of no known kind.
    pub found_in: Option<String>,
}

impl File {
    /// A file that the user named.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self { name: name.into(), text: text.into(), found_in: None }
    }
}

/// Reads a file that a compose file needs, such as `.env`. It gets the name of the compose file, and the path from its folder.
/// For a path that ends in `/`, it may return the names of the files in that folder, one in each line.
/// `None` says that there is no such file. An error ends the import.
pub type Beside<'a> = &'a dyn Fn(&str, &str) -> Option<Result<String>>;

/// How files are read.
#[derive(Clone, Copy, Default)]
#[non_exhaustive]
pub struct Options<'a> {
    /// What the files are, if their content is not to decide.
    pub kind: Option<Kind>,
    /// Without it, the files that a compose file names count as missing.
    pub beside: Option<Beside<'a>>,
}

/// A scenario, and what was left out of it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Import {
    /// The scenario, with its notes and guesses.
    pub imported: Imported,
    /// Why some files in folders were skipped.
    pub skipped: Vec<Refusal>,
}

/// Makes one scenario of the pattern `services` from all files. [`verify()`] then tells how far it can be trusted.
///
/// The files are taken one at a time, so only one text need be in memory. An error among them ends the import.
///
/// # Errors
/// If a file cannot be read, the files have no service, or the caller stops the operation.
pub fn import(
    files: impl IntoIterator<Item = Result<File>>,
    options: &Options,
    control: &mut Control,
) -> Result<Import> {
    control.perform(|control| import_all(&mut files.into_iter(), options, control))
}

fn import_all(
    files: &mut dyn Iterator<Item = Result<File>>,
    options: &Options,
    control: &mut Control,
) -> Result<Import> {
    let mut importer = Importer::new(options.kind);
    let mut skipped = Vec::new();
    let mut useful_folders = Vec::new();
    for (done, file) in files.enumerate() {
        control.step(done, None)?;
        let File { name, text, found_in } = file?;
        match (importer.add(&name, &text), found_in) {
            (Ok(()), folder) => useful_folders.extend(folder),
            // A file that is known and broken may have been read in part, so it cannot be skipped.
            (Err(refusal), Some(folder)) if faultlab_import::recognised(&text).is_none() => {
                skipped.push((folder, refusal))
            }
            (Err(refusal), _) => return Err(error(&refusal)),
        }
        useful_folders.dedup();
    }
    if let Some((_, refusal)) = skipped.iter().find(|(folder, _)| !useful_folders.contains(folder)) {
        return Err(error(refusal));
    }
    let compose = importer.first_compose_file().map(str::to_owned);
    let unreadable = OnceCell::new();
    let beside = |path: &str| options.beside?(compose.as_deref()?, path)?.map_err(|error| unreadable.set(error)).ok();
    let imported = importer.import(&beside);
    unreadable.into_inner().map_or(Ok(()), Err)?;
    let skipped = skipped.into_iter().map(|(_, refusal)| refusal).collect();
    Ok(Import { imported: imported.map_err(|refusal| error(&refusal))?, skipped })
}

fn error(refusal: &Refusal) -> Error {
    let message = if refusal.file.is_empty() { refusal.message.clone() } else { refusal.to_string() };
    Error::input(message, &refusal.help)
}
