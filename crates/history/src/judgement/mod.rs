//! Judging a history by the name of a model: what `faultlab judge` does, without its files and its printing.
//!
//! [`assess`] leads from a file's text to an [`Assessment`]. On the way stand
//!
//! 1. the [`Request`]: everything that may be asked of a history. It is a type that grows; a new option of the command is a
//!    field and a setter there;
//! 2. the [catalogue](MODELS): an entry for each model, with its description, an example operation and what it is held
//!    against. An entry is a function from a [`History`] and a [`Request`] to a [`Judgement`], so a model need not be a
//!    sequential object: `sequential::<M>(..)` makes the entry of one that is, and a `Subject { .. }` is any other;
//! 3. the [`Judgement`]: verdict, texts, data and picture, which every model returns.
//!
//! What holds for all models is done once, for all of them: a history without a successful operation does not pass, and the
//! initial value is read by [`Model::holding`](super::models::Model::holding).

mod catalogue;
mod jepsen;
mod object;
mod request;
mod shapes;
#[cfg(test)]
mod tests;

pub use catalogue::{Criterion, MODELS, Subject};
use faultlab_core::engine::Text;
pub use object::linearizable;
pub use request::{Keys, Request};

use super::Verdict;
use super::history::{self, BadHistory, Format, History, Incident, Recording, keys};
use super::story::Picture;
use super::transactions::{self, Workload};
use serde_json::Value;

/// What a history is held against.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Consistency {
    /// One object, one thing at a time, in real time.
    #[default]
    Linearizable,
    /// The same without real time: only each client's own order counts.
    Sequential,
    /// Read your writes, monotonic reads, monotonic writes, writes follow reads.
    Session,
    /// Once there are no more writes, all clients read the same.
    Convergence,
}

impl Consistency {
    /// Every one, by name.
    pub const ALL: [(&'static str, Self); 4] = [
        ("linearizable", Self::Linearizable),
        ("sequential", Self::Sequential),
        ("session", Self::Session),
        ("convergence", Self::Convergence),
    ];

    /// The name.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(_, other)| *other == self).map_or("", |(name, _)| name)
    }
}

/// The judgement of a history.
#[derive(Clone, Debug, PartialEq)]
pub struct Judgement {
    /// The verdict.
    pub verdict: Verdict,
    /// What was found, in a line.
    pub headline: Text,
    /// What there is to say about it, in lines; empty if there is nothing.
    pub text: String,
    /// The same for programs.
    pub detail: Value,
    /// The same as a picture.
    pub picture: Option<Picture>,
}

impl Judgement {
    /// Nothing wrong was found.
    pub fn pass(headline: impl Into<Text>) -> Self {
        Self {
            verdict: Verdict::Pass,
            headline: headline.into(),
            text: String::new(),
            detail: Value::Null,
            picture: None,
        }
    }

    /// The verdict is unknown.
    pub fn unknown(headline: impl Into<Text>) -> Self {
        Self { verdict: Verdict::Unknown, ..Self::pass(headline) }
    }

    /// The same, unless it passes although no operation succeeded: such a history shows nothing.
    pub(super) fn of_successes(self, count: impl FnOnce() -> usize) -> Self {
        if self.verdict == Verdict::Pass && count() == 0 {
            return Self::unknown("no operation succeeded, so there is nothing to judge");
        }
        self
    }
}

/// Why a file got no judgement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum NotJudged {
    Bad(BadHistory),
    /// It does not say what it is a history of.
    NoModel,
    /// It says that it is a history of something that is not in the table.
    UnknownModel(String),
}

impl From<BadHistory> for NotJudged {
    fn from(bad: BadHistory) -> Self {
        Self::Bad(bad)
    }
}

/// A file's judgement.
#[derive(Clone, Debug, PartialEq)]
pub struct Judged {
    /// What it was judged by.
    pub model: &'static str,
    /// How many operations it has, or transactions.
    pub operations: usize,
    /// The judgement.
    pub judgement: Judgement,
}

/// A file's judgement, and what else is known about the file.
#[derive(Clone, Debug, PartialEq)]
pub struct Assessment {
    /// The model and the judgement.
    pub judged: Judged,
    /// How many objects were judged, each by itself; `None` for transactions, which are judged together.
    pub keys: Option<usize>,
    /// The history as it was judged: independent objects are told apart by key. `None` for transactions in EDN, which are
    /// judged without this detour.
    pub history: Option<History>,
    /// The faults that the history records.
    pub nemesis: Vec<Incident>,
}

/// Judges a text as the request says, in the format given or in the one that it shows, by the model given or by the one that
/// it names.
///
/// # Errors
/// If it cannot be read, or if there is no such model.
pub fn assess(
    text: &str,
    format: Option<Format>,
    model: Option<&str>,
    request: &Request,
) -> Result<Assessment, NotJudged> {
    let format = format.map_or_else(|| Format::detect(text), Ok)?;
    // Transactions in EDN, of which there may be many, are read without a detour.
    let workload = [Workload::ListAppend, Workload::Register].into_iter().find(|known| model == Some(known.word()));
    if let (Some(workload), Format::Edn) = (workload, format) {
        of_transactions(workload.word(), request)?;
        let judged = transactions::judge_edn(text, workload, request);
        let (operations, judgement) = judged.map_err(|bad| history::explain_mixture(text, format, bad))?;
        let judged = Judged { model: workload.word(), operations, judgement };
        let recording = if request.history { Recording::read(text, Some(format)).ok() } else { None };
        let (history, nemesis) = recording.map(|recording| (recording.history, recording.nemesis)).unzip();
        return Ok(Assessment { judged, keys: None, history, nemesis: nemesis.unwrap_or_default() });
    }
    let recording = Recording::read(text, Some(format))?;
    if model.is_some() || recording.history.model.is_some() {
        return assess_recording(recording, model, request);
    }
    // Where only one model knows the operations, there is nothing to choose.
    match fitting(&recording.history).as_slice() {
        [only] => assess(text, Some(format), Some(only), request),
        _ => Err(NotJudged::NoModel),
    }
}

/// Judges what was read already, by the model given or by the one that it names.
///
/// # Errors
/// If there is no such model, or an operation means nothing to it.
pub fn assess_recording(recording: Recording, model: Option<&str>, request: &Request) -> Result<Assessment, NotJudged> {
    let Recording { mut history, nemesis } = recording;
    let name = model.or(history.model.as_deref()).ok_or(NotJudged::NoModel)?;
    let subject = Subject::named(name).ok_or_else(|| NotJudged::UnknownModel(name.into()))?;
    if subject.criterion == Criterion::Isolation {
        of_transactions(subject.name, request)?;
    }
    let apart = match request.keys {
        _ if history.operations.first().is_none_or(|operation| operation.key.is_some()) => false,
        Keys::Auto => subject.criterion != Criterion::Isolation && keys::are_pairs(&history),
        Keys::Independent => true,
        Keys::Whole => false,
    };
    if apart {
        keys::separate(&mut history)?;
    }
    let judgement = if history.operations.is_empty() {
        Judgement::unknown("no client asked anything, so there is nothing to judge")
    } else {
        // A model's own complaint says more, such as that it has no such operation.
        let judgement = subject.judge(&history, request)?;
        shapes::check(subject.name, &history, request)?;
        jepsen::of_elements(subject.name, &history, judgement)
    };
    let keys = (subject.criterion == Criterion::Consistency).then(|| history.keys());
    let judged = Judged { model: subject.name, operations: history.operations.len(), judgement };
    Ok(Assessment { judged, keys, history: Some(history), nemesis })
}

/// Transactions name their keys themselves: a request that says otherwise is refused.
fn of_transactions(model: &str, request: &Request) -> Result<(), BadHistory> {
    if request.keys == Keys::Independent {
        let message = format!("the operations of a {model} name their keys themselves");
        return Err(BadHistory::whole(message, "leave out --keys independent"));
    }
    Ok(())
}

/// The models that understand the operations of a history, for one who does not know which to name.
pub fn fitting(history: &History) -> Vec<&'static str> {
    const ENOUGH: usize = 64;
    let operations = history.operations.iter().take(ENOUGH).cloned().collect();
    let mut beginning = History { operations, functions: history.functions.clone(), ..History::default() };
    beginning.processes.clone_from(&history.processes);
    if keys::are_pairs(&beginning) && keys::separate(&mut beginning).is_err() {
        return Vec::new();
    }
    let request = Request::default().budget(0);
    let fits = |subject: &&Subject| subject.judge(&beginning, &request).is_ok();
    MODELS.iter().filter(fits).map(|subject| subject.name).collect()
}
