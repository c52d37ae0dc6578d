//! Why a request gets no result.

use crate::Error;
use faultlab_scenario::{Excerpt, Problem, ScenarioError};
use faultlab_search::explore::shrink::ShrinkError;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

/// What is wrong with a request, and what to do.
#[derive(Serialize)]
pub(crate) struct Refusal {
    pub(crate) message: String,
    pub(crate) help: String,
    /// All mistakes of a scenario's text. The first one is also the message.
    pub(crate) mistakes: Vec<Mistake>,
    /// The scenario's pattern, if another simulator has it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) elsewhere: Option<String>,
}

/// A mistake at a place in a text. `from` and `to` count units of UTF-16, as editors do.
#[derive(Serialize, schemars::JsonSchema)]
pub struct Mistake {
    from: usize,
    to: usize,
    line: usize,
    column: usize,
    message: String,
    pub(crate) help: String,
}

pub(crate) type Result<T = Value> = std::result::Result<T, Refusal>;

impl Refusal {
    pub(crate) fn new(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self { message: message.into(), help: help.into(), mistakes: Vec::new(), elsewhere: None }
    }

    /// The mistakes that were found in this text.
    pub(crate) fn of(text: &str, error: &ScenarioError) -> Self {
        let units = |byte: usize| -> usize {
            text.char_indices().take_while(|(at, _)| *at < byte).map(|(_, letter)| letter.len_utf16()).sum()
        };
        let mistake = |(problem, excerpt): (&Problem, &Excerpt)| Mistake {
            from: units(problem.at.start),
            to: units(problem.at.end),
            line: excerpt.place.0,
            column: excerpt.place.1,
            message: problem.message.clone(),
            help: problem.help.clone().unwrap_or_default(),
        };
        let mistakes: Vec<Mistake> = error.mistakes().map(mistake).collect();
        let (message, help) =
            mistakes.first().map(|first| (first.message.clone(), first.help.clone())).unwrap_or_default();
        Self { message, help, mistakes, elsewhere: None }
    }
}

/// The words of the command, without its options: a request has fields.
impl From<Error> for Refusal {
    fn from(error: Error) -> Self {
        match &error {
            Error::BadChange(what) => Self::new(what, "write a change as config.pre_vote=true"),
            Error::Changed { changes, problem, .. } => {
                let message = format!("with {}: {}", changes.join(", "), problem.message);
                Self::new(message, problem.help.clone().unwrap_or_default())
            }
            Error::NoModel { message, models, .. } => {
                Self::new(message, format!("choose a model: {}", models.join(", ")))
            }
            Error::Shrink(ShrinkError::OtherBreaks { .. }) => {
                Self::new(error.message(), "name one of those as the property, or leave it out")
            }
            _ => Self::new(error.message(), error.help()),
        }
    }
}

/// Reads a request, and writes what `handle` makes of it.
pub(crate) fn answer<R: DeserializeOwned>(request: &str, handle: impl FnOnce(R) -> Result) -> String {
    let help = "send one JSON object, whose field `do` names the request";
    let request = serde_json::from_str(request)
        .map_err(|error| Refusal::new(format!("the request cannot be read: {error}"), help));
    let answer = request.and_then(handle).unwrap_or_else(|refusal| json!({ "error": refusal }));
    crate::api::json::line(&answer)
}
