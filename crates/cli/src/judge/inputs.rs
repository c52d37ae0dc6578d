//! What is judged: a file as it is, or the history in the folder of a run.

use super::{bytes, run_folder};
use crate::Result;
use crate::output::Failure;
use faultlab_history::history::{BadHistory, History};
use faultlab_history::judgement::{self, MODELS, NotJudged};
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

/// The text of a history.
pub(super) fn read(path: &Path) -> Result<String> {
    bytes::read(path).map_err(|failure| or_beside(path, failure))
}

/// A failure, with the history beside a file that is none.
fn or_beside(path: &Path, failure: Failure) -> Failure {
    match run_folder::beside(path) {
        Some(history) => failure.or(&format!("judge {}, which is beside it", history.display())),
        None => failure,
    }
}

/// Why a history got no judgement, and what to do.
pub(super) fn failure(path: &Path, text: &str, reason: NotJudged) -> Failure {
    let known = || MODELS.iter().map(|subject| subject.name).collect::<Vec<_>>().join(", ");
    let shown = path.display();
    match reason {
        NotJudged::Bad(BadHistory { line, message, help }) => {
            let place = if line == 0 { String::new() } else { format!(":{line}") };
            or_beside(path, Failure::input(format!("{shown}{place}: {message}"), help))
        }
        NotJudged::NoModel => {
            let fitting = History::read(text, None).map_or_else(|_| Vec::new(), |history| judgement::fitting(&history));
            let help = match fitting.as_slice() {
                [] => format!("name it with --model; the models are {}", known()),
                _ => format!("name it with --model; its operations fit {}", fitting.join(", ")),
            };
            Failure::input(format!("{shown}: the file does not say what it is a history of"), help)
        }
        NotJudged::UnknownModel(name) => {
            let help = format!("choose one with --model; the models are {}", known());
            Failure::input(format!("{shown}: there is no model `{name}`"), help)
        }
    }
}
