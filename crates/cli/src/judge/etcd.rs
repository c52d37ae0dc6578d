//! The folder that one of etcd's robustness tests leaves: a folder `client-N` for each client, which are judged together.

use super::bytes;
use crate::Result;
use crate::output::Failure;
use faultlab_history::history::{BadHistory, Recording, etcd::Reports};
use std::path::{Path, PathBuf};

/// The files with the operations of the clients; none if this is no such folder.
pub(super) fn clients(folder: &Path) -> Vec<PathBuf> {
    let entries = crate::files::permit(folder).ok().and_then(|()| std::fs::read_dir(folder).ok());
    let entries = entries.into_iter().flatten().flatten();
    let clients = entries.filter(|entry| entry.file_name().as_encoded_bytes().starts_with(b"client-"));
    let mut files: Vec<PathBuf> =
        clients.map(|client| client.path().join("operations.json")).filter(|file| file.is_file()).collect();
    files.sort();
    files
}

/// The history of all clients, if the path is the folder of such a test.
pub(super) fn read(path: &Path) -> Result<Option<Recording>> {
    refuse_one_client(path)?;
    let files = clients(path);
    if files.is_empty() {
        return Ok(None);
    }
    let failure = |path: &Path, bad: BadHistory| Failure::History(path.display().to_string(), bad);
    let mut reports = Reports::default();
    for file in &files {
        reports.add(&bytes::read(file)?).map_err(|bad| failure(file, bad))?;
    }
    reports.finish().map(Some).map_err(|bad| failure(path, bad))
}

/// By itself, a client reads what it never wrote. That would look like a violation.
fn refuse_one_client(path: &Path) -> Result<()> {
    let file = if path.is_dir() { path.join("operations.json") } else { path.to_owned() };
    let Ok(file) = std::path::absolute(file) else { return Ok(()) };
    let Some(test) = file.ancestors().nth(2) else { return Ok(()) };
    let all = clients(test);
    if all.len() > 1 && all.contains(&file) {
        let message = format!("{} has only one of {} clients", path.display(), all.len());
        return Err(Failure::input(message, format!("name the folder of the test: {}", test.display())));
    }
    Ok(())
}
