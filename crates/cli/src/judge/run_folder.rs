//! The folder that a Jepsen run leaves: which of its files is the history, and how its test was judged.

use crate::Result;
use faultlab_ops::judge::JepsenFiles;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// The files that hold a history, the best one first.
const HISTORIES: [&str; 5] = ["history.edn", "history.jsonl", "history.json", "history.txt", "jepsen.log"];

/// How much of a file is searched for the model.
const SEARCHED: u64 = 4 << 20;

/// The history in a folder, packed or not.
pub(super) fn history(folder: &Path) -> Option<PathBuf> {
    let packed = |name: &&str| ["", ".gz", ".zst"].map(|end| folder.join(format!("{name}{end}")));
    HISTORIES.iter().flat_map(packed).find(|path| path.is_file())
}

/// The history beside a file that is none itself.
pub(super) fn beside(path: &Path) -> Option<PathBuf> {
    let found = history(path.parent()?)?;
    let name = path.file_name()?.to_string_lossy();
    (!HISTORIES.iter().any(|history| name.starts_with(history))).then_some(found)
}

/// The beginnings of the files that tell how the test was judged.
pub(super) fn jepsen_files(folder: &Path) -> Result<JepsenFiles> {
    Ok(JepsenFiles {
        test: beginning(&folder.join("test.edn"))?,
        results: beginning(&folder.join("results.edn"))?,
        log: beginning(&folder.join("jepsen.log"))?,
    })
}

/// Empty if there is no such file.
fn beginning(file: &Path) -> Result<String> {
    let mut bytes = Vec::new();
    if file.is_file() && crate::files::permit(file).is_ok() {
        let read = File::open(file).and_then(|file| file.take(SEARCHED).read_to_end(&mut bytes));
        read.map_err(|error| crate::files::unreadable(file, &error))?;
    }
    // A log has whatever its nodes have printed, and the options that are looked for are ASCII.
    Ok(String::from_utf8_lossy(&bytes).into())
}
