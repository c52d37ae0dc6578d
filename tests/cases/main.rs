//! Runs the cases in the folders beside this file, each as a test of its own. README.md has their format.

mod binary;
mod case;
mod fact;
mod guards;
mod operations;
mod path;
mod renaming;

use case::Case;
use libtest_mimic::{Arguments, Trial};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

/// Why a case fails, or cannot be run.
type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

fn main() -> ExitCode {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/cases");
    let mut folders = subfolders(&root);
    if !cfg!(all(target_os = "linux", target_arch = "x86_64")) {
        folders.retain(|folder| !folder.ends_with("applications"));
    }
    let mut trials = guards::trials();
    trials.extend(renaming::trials(&root));
    while let Some(folder) = folders.pop() {
        let inner = subfolders(&folder);
        // A folder with neither a case nor other folders fails as a case, so a misnamed file is noticed.
        if folder.join(case::FILE).exists() || inner.is_empty() {
            trials.push(trial(&root, &folder));
        } else {
            folders.extend(inner);
        }
    }
    trials.sort_by(|one, other| one.name().cmp(other.name()));
    libtest_mimic::run(&Arguments::from_args(), trials).exit_code()
}

fn trial(root: &Path, folder: &Path) -> Trial {
    let name = case::relative_name(root, folder);
    let case = Case::read(folder).map_err(|error| format!("{name}/{}: {error}", case::FILE));
    let is_ignored = case.as_ref().is_ok_and(|case| case.ignore.is_some());
    let folder = folder.to_owned();
    Trial::test(name, move || Ok(case?.check(&case::inputs(&folder)?)?)).with_ignored_flag(is_ignored)
}

fn subfolders(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.filter(|path| path.is_dir()).collect()
}
