//! The folder that a Jepsen run leaves: which of its files is the history, and how its test was judged.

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
pub(super) fn jepsen_files(folder: &Path) -> JepsenFiles {
    let mut files = JepsenFiles::default();
    files.test = beginning(&folder.join("test.edn")).unwrap_or_default();
    files.results = beginning(&folder.join("results.edn")).unwrap_or_default();
    files.log = beginning(&folder.join("jepsen.log")).unwrap_or_default();
    files
}

fn beginning(file: &Path) -> Option<String> {
    crate::files::permit(file).ok()?;
    let mut bytes = Vec::new();
    File::open(file).and_then(|file| file.take(SEARCHED).read_to_end(&mut bytes)).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}
