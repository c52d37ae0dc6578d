//! What is judged: a file as it is, or the history in the folder of a run.

use super::{bytes, etcd, run_folder};
use crate::Result;
use crate::output::Failure;
use faultlab_ops::judge::Input;
use std::path::{Path, PathBuf};

/// The largest history, unpacked. An operation takes some 200 bytes of text, and as much again while it is judged.
pub(crate) const MOST_BYTES: u64 = 256 << 20;

/// The history that a path means: a file as it is, a folder with the history in it.
pub(super) fn find(path: &Path) -> Result<PathBuf> {
    if !path.is_dir() {
        return Ok(path.to_owned());
    }
    run_folder::history(path).ok_or_else(|| {
        let latest = path.join("latest");
        let help = match latest.is_dir() {
            true => format!("name the folder of one run, such as {}", latest.display()),
            false => "the folder of a run holds history.edn, history.txt or jepsen.log".to_owned(),
        };
        Failure::input(format!("there is no history in the folder {}", path.display()), help)
    })
}

/// The history in a file or a folder, with what the files beside it say about its test.
pub(crate) fn read(path: &Path) -> Result<Input> {
    if let Some(recording) = etcd::read(path)? {
        return Ok(Input::of_recording(path.display().to_string(), recording));
    }
    let file = find(path)?;
    let text = bytes::read(&file).map_err(|failure| or_beside(&file, failure))?;
    let mut input = Input::new(file.display().to_string(), text);
    input.jepsen = run_folder::jepsen_files(file.parent().unwrap_or(Path::new("")))?;
    Ok(input)
}

/// If a history cannot be read, the user may have named the wrong file of a run.
pub(crate) fn with_advice(failure: Failure) -> Failure {
    match &failure {
        Failure::History(file, _) => or_beside(&PathBuf::from(file), failure),
        _ => failure,
    }
}

/// A failure, with the history beside a file that is none.
fn or_beside(path: &Path, failure: Failure) -> Failure {
    match run_folder::beside(path) {
        Some(history) => failure.or(&format!("judge {}, which is beside it", history.display())),
        None => failure,
    }
}
