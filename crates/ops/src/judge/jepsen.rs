//! What the files of a Jepsen test tell about how its history is to be judged.

use faultlab_history::history::Datum;
use faultlab_history::judgement::Subject;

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

/// Elle's other names of levels, with ours.
const LEVELS: [(&str, &str); 10] = [
    ("PL-1", "read-uncommitted"),
    ("PL-2", "read-committed"),
    ("PL-CS", "cursor-stability"),
    ("PL-2+", "consistent-view"),
    ("PL-2.99", "repeatable-read"),
    ("PL-SI", "snapshot-isolation"),
    ("PL-3", "serializable"),
    ("conflict-serializable", "serializable"),
    ("PL-SS", "strict-serializable"),
    ("strong-serializable", "strict-serializable"),
];

/// The texts of the files that Jepsen writes beside a history. Each may be empty, or only the beginning of its file.
#[derive(Clone, Debug, Default)]
pub struct JepsenFiles {
    /// `test.edn`.
    pub test: String,
    /// `results.edn`.
    pub results: String,
    /// `jepsen.log`.
    pub log: String,
}

impl JepsenFiles {
    /// The model, and its first value.
    pub(super) fn model(&self) -> Option<(&'static str, Option<Datum>)> {
        // Only the map of the test tells the first value: in results the model has gone on.
        let later = || model_in(&self.results).or_else(|| model_in(&self.log)).map(|(model, _)| (model, None));
        model_in(&self.test).or_else(later)
    }

    /// Whether the test's own checker found it valid.
    pub(super) fn has_passed(&self) -> bool {
        let results = self.results.trim().parse::<Datum>();
        results.is_ok_and(|results| results.get("valid?") == Some(&Datum::Bool(true)))
    }

    /// The isolation levels that the test was checked for, by our names where we have one.
    pub(super) fn levels(&self) -> Vec<String> {
        let levels = levels_in(&self.test);
        if levels.is_empty() { levels_in(&self.log) } else { levels }
    }
}

/// The levels in the map of a test, `:consistency-models [:serializable]`, or else on its command line.
fn levels_in(text: &str) -> Vec<String> {
    let options =
        [":expected-consistency-model", ":consistency-models", "--expected-consistency-model", "--consistency-models"];
    let after = |option: &str| {
        let ends_a_word = |rest: &&str| rest.starts_with(|next: char| next.is_whitespace() || next == '=');
        let rest = text.split(option).skip(1).find(ends_a_word)?.trim_start_matches('=').trim_start();
        let is_list = rest.starts_with(['[', '(', '#']);
        let end = if is_list { rest.find([']', ')', '}']) } else { rest.find(char::is_whitespace) };
        let words = rest[..end.unwrap_or(rest.len())]
            .split(|letter: char| !letter.is_alphanumeric() && !"-+.".contains(letter));
        let levels: Vec<String> = words.filter(|word| !["", "nil"].contains(word)).map(our_level).collect();
        (!levels.is_empty()).then_some(levels)
    };
    options.into_iter().find_map(after).unwrap_or_default()
}

/// Our name of a level that Elle names like this.
pub fn our_level(name: &str) -> String {
    LEVELS.iter().find(|(elle, _)| *elle == name).map_or(name, |(_, ours)| ours).to_owned()
}

/// The model and its first value in a text: `:workload :append`, or `:model #knossos.model.CASRegister{:value 0}`.
fn model_in(text: &str) -> Option<(&'static str, Option<Datum>)> {
    for begin in ["#knossos.model.", ":workload "] {
        for (at, _) in text.match_indices(begin) {
            let word = text[at..].trim_start_matches(":workload ").trim_start_matches(['#', ':', '"']);
            let ends = |letter: char| !letter.is_alphanumeric() && !"-.".contains(letter);
            let (name, after) = word.split_at(word.find(ends).unwrap_or(word.len()));
            let known = WORKLOADS.iter().find(|(workload, _)| *workload == name).map_or(name, |(_, model)| *model);
            if let Some(subject) = Subject::named(known) {
                let value = after.strip_prefix("{:value ").and_then(|value| value.split(['}', ',']).next());
                let initial = value.and_then(|value| value.parse().ok()).filter(|value| *value != Datum::Nil);
                return Some((subject.name, initial));
            }
        }
    }
    None
}
