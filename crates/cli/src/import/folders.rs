//! Which files a folder stands for.

use super::HELP;
use super::package::{self, CHART};
use crate::judge::bytes;
use crate::output::Failure;
use crate::{Result, files};
use faultlab_core::engine::ordered::Sorting;
use std::path::{Path, PathBuf};
use std::{fs, io};

/// The ends of the names of files that are read from a folder.
const DATA: [&str; 7] = [".yaml", ".yml", ".json", ".jsonl", ".prom", ".gz", ".zst"];
const SETTINGS: [&str; 4] = [".conf", ".cfg", ".conf.template", ".properties"];

/// Folders with the files of other projects, of builds and of tests.
const FOREIGN: [&str; 4] = ["node_modules", "vendor", "target", "src/test"];

/// The files below a folder. What is passed over is added to `skipped`.
pub(super) fn files_below(folder: &Path, skipped: &mut Vec<PathBuf>) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    collect(folder, &mut found, skipped).map_err(|error| files::unreadable(folder, &error))?;
    if found.is_empty() {
        let help = format!("the names of files that are read end in {}, {}", DATA.join(", "), SETTINGS.join(", "));
        return Err(Failure::input(format!("there is no file to import in the folder {}", folder.display()), help));
    }
    Ok(found)
}

/// Links to folders are not followed, and hidden folders are not looked into.
fn collect(folder: &Path, found: &mut Vec<PathBuf>, skipped: &mut Vec<PathBuf>) -> io::Result<()> {
    // Those files of a chart that happen to be plain YAML would be only a part of the system.
    if folder.join(CHART).is_file() {
        found.push(folder.join(CHART));
        return Ok(());
    }
    let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
    // A later file changes an earlier one, so `compose.yml` must come before `compose.override.yml`.
    entries.order_by_key(|entry| (entry.path().file_stem().map(ToOwned::to_owned), entry.file_name()));
    for entry in entries.iter().filter(|entry| !entry.file_name().as_encoded_bytes().starts_with(b".")) {
        let path = entry.path();
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.file_type()?.is_dir() {
            match FOREIGN.iter().any(|foreign| path.ends_with(foreign)) {
                true => skipped.push(path),
                false => collect(&path, found, skipped)?,
            }
        } else if path.is_file()
            && (SETTINGS.iter().any(|end| name.ends_with(end)) || folder.ends_with("sites-enabled"))
        {
            if !is_other_properties(&path, &name) {
                found.push(path);
            }
        } else if path.is_file() && (DATA.iter().any(|end| name.ends_with(end)) || package::is_package(&path)) {
            found.push(path);
        }
    }
    Ok(())
}

/// Most such files hold the messages or the build of a program. Those of a config server are named after services.
fn is_other_properties(path: &Path, name: &str) -> bool {
    let is_of_spring = name.starts_with("application") || name.starts_with("bootstrap");
    let is_unknown = |text: String| faultlab_import::recognised(&text).is_none();
    name.ends_with(".properties") && !is_of_spring && bytes::text(path, HELP).is_ok_and(is_unknown)
}
