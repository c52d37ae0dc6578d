//! The folder that a Jepsen run leaves: which of its files is the history, and which model its test was judged by.

use faultlab_history::history::Datum;
use faultlab_history::judgement::Subject;
use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

/// The files that hold a history, the best one first.
const HISTORIES: [&str; 5] = ["history.edn", "history.jsonl", "history.json", "history.txt", "jepsen.log"];

/// How much of a file is searched for the model.
const SEARCHED: u64 = 4 << 20;

/// Jepsen's and Maelstrom's names of what a test tests, with our models. Names that the catalogue knows need no entry.
const WORKLOADS: [(&str, &str); 11] = [
    ("append", "list-append"),
    ("wr", "rw-register"),
    ("linearizable-register", "cas-register"),
    ("lin-kv", "cas-register"),
    ("knossos.model.CASRegister", "cas-register"),
    ("knossos.model.Register", "register"),
    ("knossos.model.Mutex", "mutex"),
    ("knossos.model.FIFOQueue", "queue"),
    ("knossos.model.UnorderedQueue", "unordered-queue"),
    ("knossos.model.MultiRegister", "multi-register"),
    ("knossos.model.Set", "set"),
];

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

/// What the files beside a history tell about its test.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Told {
    /// The model.
    pub(super) model: Option<&'static str>,
    /// The first value.
    pub(super) initial: Option<Datum>,
}

/// What a run's files tell about its model.
pub(super) fn told(folder: &Path) -> Told {
    for name in ["test.edn", "results.edn", "jepsen.log"] {
        let mut bytes = Vec::new();
        let read = File::open(folder.join(name)).and_then(|file| file.take(SEARCHED).read_to_end(&mut bytes));
        if read.is_err() {
            continue;
        }
        // Only the map of the test tells the first value: in results the model has gone on.
        let Told { model, initial } = told_by(&String::from_utf8_lossy(&bytes));
        if model.is_some() {
            return Told { model, initial: initial.filter(|_| name == "test.edn") };
        }
    }
    Told::default()
}

/// What a text tells: `:workload :append`, or `:model #knossos.model.CASRegister{:value 0}`.
fn told_by(text: &str) -> Told {
    for begin in ["#knossos.model.", ":workload "] {
        for (at, _) in text.match_indices(begin) {
            let word = text[at..].trim_start_matches(":workload ").trim_start_matches(['#', ':', '"']);
            let ends = |letter: char| !letter.is_alphanumeric() && !"-.".contains(letter);
            let (name, after) = word.split_at(word.find(ends).unwrap_or(word.len()));
            let known = WORKLOADS.iter().find(|(workload, _)| *workload == name).map_or(name, |(_, model)| *model);
            if let Some(subject) = Subject::named(known) {
                let value = after.strip_prefix("{:value ").and_then(|value| value.split(['}', ',']).next());
                let initial = value.and_then(|value| value.parse().ok()).filter(|value| *value != Datum::Nil);
                return Told { model: Some(subject.name), initial };
            }
        }
    }
    Told::default()
}
