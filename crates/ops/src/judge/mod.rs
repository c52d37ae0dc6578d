//! Whether a recorded history is linearizable or serializable, and why not.

mod jepsen;

pub use jepsen::JepsenFiles;
pub use jepsen::our_level;

use crate::{Control, Error, Result};
use faultlab_check::Verdict;
use faultlab_history::history::{Datum, Format, History, Recording};
use faultlab_history::judgement::{
    self, Assessment, Consistency, Criterion, Judged, Keys, MODELS, NotJudged, Request, Subject,
};

/// A history, and what is known about the test that recorded it.
#[non_exhaustive]
pub struct Input {
    /// The name of its file, for messages.
    pub name: String,
    /// They can name the model, its first value and the isolation levels.
    pub jepsen: JepsenFiles,
    content: Content,
}

enum Content {
    Text(String),
    Recording(Recording),
}

impl Input {
    /// The text of a history: Jepsen's EDN or log, or the same events as JSON.
    pub fn new(name: impl Into<String>, text: impl Into<String>) -> Self {
        Self { name: name.into(), jepsen: JepsenFiles::default(), content: Content::Text(text.into()) }
    }

    /// A history that has been read already.
    pub fn of_recording(name: impl Into<String>, recording: Recording) -> Self {
        Self { name: name.into(), jepsen: JepsenFiles::default(), content: Content::Recording(recording) }
    }
}

/// What a history is held against. Where an option is missing, the history or the files of its test decide.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Options {
    /// What it is a history of, such as `cas-register` or `list-append`.
    pub model: Option<String>,
    /// The notation of its text.
    pub format: Option<Format>,
    /// For objects. The default is linearizability.
    pub consistency: Option<Consistency>,
    /// For transactions: a level such as `read-committed`. The default is `strict-serializable`.
    pub isolation: Option<String>,
    /// The first value of the object, or of each of its keys.
    pub initial: Option<Datum>,
    /// How operations on several objects are told apart.
    pub keys: Keys,
    /// How many steps a search may take before the verdict is unknown.
    pub budget: Option<u64>,
    /// Whether the result must hold the history, as a page that shows it needs.
    pub keeps_history: bool,
}

/// The verdict on a history.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Ruling {
    /// The verdict with its reasons.
    pub assessment: Assessment,
    /// What was asked. The files of the test may have added to the options.
    pub request: Request,
}

impl Ruling {
    /// Whether the history keeps what was asked.
    pub fn verdict(&self) -> Verdict {
        self.assessment.judged.judgement.verdict
    }
}

/// Judges a history. If its test names several isolation levels, the worst verdict counts.
///
/// # Errors
/// If the history cannot be read, its model is not known, an option does not apply to the model, or the caller stops the operation.
pub fn judge(input: Input, options: &Options, control: &mut Control) -> Result<Ruling> {
    control.perform(|control| {
        let Input { name, jepsen, content } = input;
        let request = Request { cancellation: control.cancellation.clone(), ..request(options)? };
        let ruling = match content {
            Content::Text(text) => judge_text(&name, &text, &jepsen, request, options, control)?,
            Content::Recording(recording) => {
                control.step(0, Some(1))?;
                let assessment = judgement::assess_recording(recording, options.model.as_deref(), &request);
                Ruling { assessment: assessment.map_err(|reason| not_judged(&name, "", reason))?, request }
            }
        };
        check_options(&name, ruling.assessment.judged.model, options)?;
        Ok(ruling)
    })
}

fn request(options: &Options) -> Result<Request> {
    let mut request = Request::default().consistency(options.consistency.unwrap_or_default()).keys(options.keys);
    request.budget = options.budget;
    request.initial.clone_from(&options.initial);
    request.history = options.keeps_history;
    let Some(level) = &options.isolation else { return Ok(request) };
    let unknown =
        || Error::input(format!("there is no isolation level `{level}`"), format!("choose one of {}", level_names()));
    request.with_level(level).ok_or_else(unknown)
}

fn level_names() -> String {
    Request::levels().collect::<Vec<_>>().join(", ")
}

fn judge_text(
    name: &str,
    text: &str,
    jepsen: &JepsenFiles,
    mut request: Request,
    options: &Options,
    control: &mut Control,
) -> Result<Ruling> {
    let mut model = options.model.as_deref();
    if let Some((told, initial)) = model.is_none().then(|| jepsen.model()).flatten() {
        model = Some(told);
        request.initial = request.initial.or(initial);
    }
    let assess = |request: Request| match judgement::assess(text, options.format, model, &request) {
        Ok(assessment) => Ok(Ruling { assessment, request }),
        Err(reason) => Err(not_judged(name, text, reason)),
    };
    let levels = if options.isolation.is_none() { jepsen.levels() } else { Vec::new() };
    let at_level = |level: &String| request.clone().with_level(level);
    let mut requests = levels.iter().filter_map(at_level);
    control.step(0, Some(1))?;
    let mut worst = assess(requests.next().unwrap_or_else(|| request.clone()))?;
    let criterion = criterion(worst.assessment.judged.model);
    if criterion == Some(Criterion::Isolation) {
        if let Some(unknown) = levels.iter().find(|level| at_level(level).is_none()) {
            let message = format!("{name}: the run names the level `{unknown}`, which Faultlab does not check");
            return Err(Error::input(message, format!("choose one with --isolation: {}", level_names())));
        }
        for (done, request) in (1..).zip(requests) {
            control.step(done, Some(levels.len()))?;
            let next = assess(request)?;
            if severity(&next.assessment.judged) > severity(&worst.assessment.judged) {
                worst = next;
            }
        }
    }
    let Ruling { assessment, request } = &mut worst;
    if assessment.judged.judgement.verdict == Verdict::Fail && jepsen.has_passed() {
        let guessed = match criterion {
            Some(Criterion::Isolation) if levels.is_empty() => Some((request.level(), "--isolation")),
            Some(Criterion::Consistency) => Some((request.consistency.name(), "--consistency")),
            _ => None,
        };
        add_disagreement(&mut assessment.judged, guessed);
    }
    Ok(worst)
}

fn criterion(model: &str) -> Option<Criterion> {
    Subject::named(model).map(|subject| subject.criterion)
}

/// How bad a verdict is.
pub fn severity(judged: &Judged) -> u8 {
    match judged.judgement.verdict {
        Verdict::Pass => 0,
        Verdict::Unknown => 1,
        Verdict::Fail => 2,
    }
}

/// Refuses an option that means nothing for the model, which is often known only after the history has been read.
fn check_options(name: &str, model: &str, options: &Options) -> Result<()> {
    let (message, help) = match criterion(model) {
        Some(Criterion::Isolation) if options.consistency.is_some() => {
            ("transactions have no --consistency".to_owned(), "say with --isolation what they are held against")
        }
        Some(Criterion::Consistency) if options.isolation.is_some() => (
            format!("`{model}` is no model of transactions, so it has no --isolation"),
            "say with --consistency what it is held against",
        ),
        Some(Criterion::Fixed) if options.consistency.is_some() || options.isolation.is_some() => (
            format!("`{model}` has one criterion, so neither --consistency nor --isolation applies to it"),
            "leave the option out",
        ),
        _ => return Ok(()),
    };
    Err(Error::input(format!("{name}: {message}"), help))
}

fn not_judged(name: &str, text: &str, reason: NotJudged) -> Error {
    let all: Vec<&str> = MODELS.iter().map(|subject| subject.name).collect();
    match reason {
        NotJudged::Bad(bad) => Error::History(name.to_owned(), bad),
        NotJudged::NoModel => {
            let fitting = History::read(text, None).map_or_else(|_| Vec::new(), |history| judgement::fitting(&history));
            let (which, models) =
                if fitting.is_empty() { ("the models are", all) } else { ("its operations fit", fitting) };
            let help = format!("name it with --model; {which} {}", models.join(", "));
            Error::NoModel { message: format!("{name}: the file does not say what it is a history of"), models, help }
        }
        NotJudged::UnknownModel(model) => {
            let help = format!("choose one with --model; the models are {}", all.join(", "));
            Error::NoModel { message: format!("{name}: there is no model `{model}`"), models: all, help }
        }
    }
}

/// Says that the run's own checker passed this violation, unless the judgement explains that already. `criterion` is what the
/// history was held against and its option, if the run did not name it.
fn add_disagreement(judged: &mut Judged, criterion: Option<(&str, &str)>) {
    let Judged { model, judgement, .. } = judged;
    if !judgement.detail["jepsen"].is_null() {
        return;
    }
    let (level, option) =
        criterion.map_or_else(Default::default, |(name, option)| (format!(" at `{name}`"), format!(" or {option}")));
    let why = format!(
        "results.edn says that Jepsen passed this run. Faultlab judged it as `{model}`{level}. If the test promised something else, \
         say so with --model{option}."
    );
    judgement.text = format!("{}\n\n{why}\n", judgement.text.trim_end());
    judgement.detail["jepsen"] = why.into();
}
