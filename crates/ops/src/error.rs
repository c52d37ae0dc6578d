//! Why an operation has no result.

use faultlab_history::history::BadHistory;
use faultlab_scenario::{Problem, ScenarioError};
use faultlab_search::explore::shrink::ShrinkError;
use std::fmt;
use std::ops::Range;

/// The result of an operation.
pub type Result<T> = std::result::Result<T, Error>;

/// Why an operation has no result. Each error has a [`message`](Self::message) with the cause, and a [`help`](Self::help) with the cure.
///
/// Both name options as the command does, such as `--set`. A cause has its own variant if other callers need other words for it.
#[derive(Debug)]
#[non_exhaustive]
pub enum Error {
    /// The text of a scenario has mistakes.
    Scenario(Box<ScenarioError>),
    /// A change cannot be made. The text has the change and the reason.
    BadChange(String),
    /// The changes can be made, but the scenario then has a mistake.
    #[non_exhaustive]
    Changed {
        /// The name of the scenario.
        name: String,
        /// All changes.
        changes: Vec<String>,
        /// The first mistake. Its place is in a text that the user has never seen.
        problem: Problem,
    },
    /// The scenario's text has more bytes than this limit.
    TooLarge(usize),
    /// The scenario starts programs, which the limits forbid. These bytes of its text say so, unless a change does.
    StartsPrograms(Option<Range<usize>>),
    /// The run that was to be shrunk does not break the property.
    Shrink(ShrinkError),
    /// The history with this name cannot be read.
    History(String, BadHistory),
    /// The model of a history is missing or unknown.
    #[non_exhaustive]
    NoModel {
        /// Which of the two.
        message: String,
        /// The models to choose from.
        models: Vec<&'static str>,
        /// What the command advises.
        help: String,
    },
    /// Anything else that the user can mend.
    #[non_exhaustive]
    Input {
        /// What is wrong.
        message: String,
        /// What to do.
        help: String,
    },
    /// The input is sound, but the budget has run out before there was any result. The command calls that *unknown*.
    #[non_exhaustive]
    Undecided {
        /// What was tried.
        message: String,
        /// What would decide.
        help: String,
    },
    /// The caller has stopped the operation.
    Cancelled,
}

impl Error {
    /// An error with this cause and cure.
    pub fn input(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self::Input { message: message.into(), help: help.into() }
    }

    pub(crate) fn undecided(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self::Undecided { message: message.into(), help: help.into() }
    }

    /// The same error with one more way out.
    #[must_use]
    pub fn or(self, way: &str) -> Self {
        match self {
            Self::Scenario(_) => self,
            _ => Self::input(self.message(), format!("{}, or {way}", self.help())),
        }
    }

    /// What is wrong. Of several mistakes in a scenario, this is the first.
    pub fn message(&self) -> String {
        match self {
            Self::Scenario(error) => error.problems().next().map(|first| first.message.clone()).unwrap_or_default(),
            Self::BadChange(what) => format!("--set {what}"),
            Self::Changed { name, changes, problem } => {
                format!("{name} with --set {}: {}", changes.join(" --set "), problem.message)
            }
            Self::TooLarge(most) if *most < 1 << 10 => format!("the scenario is larger than {most} bytes"),
            Self::TooLarge(most) => format!("the scenario is larger than {} KiB", most >> 10),
            Self::StartsPrograms(_) => "the pattern `process` starts programs, so it cannot run here".into(),
            Self::Shrink(error) => error.to_string(),
            Self::History(name, BadHistory { line: 0, message, .. }) => format!("{name}: {message}"),
            Self::History(name, BadHistory { line, message, .. }) => format!("{name}:{line}: {message}"),
            Self::NoModel { message, .. } | Self::Input { message, .. } | Self::Undecided { message, .. } => {
                message.clone()
            }
            Self::Cancelled => "the operation was cancelled".into(),
        }
    }

    /// What to do.
    pub fn help(&self) -> &str {
        const SETTINGS: &str = "`faultlab explain scenario` lists the settings";
        match self {
            Self::Scenario(error) => {
                error.problems().next().and_then(|first| first.help.as_deref()).unwrap_or(SETTINGS)
            }
            Self::BadChange(_) => "write it as --set config.pre_vote=true",
            Self::Changed { problem, .. } => problem.help.as_deref().unwrap_or(SETTINGS),
            Self::TooLarge(_) => "run it with `faultlab run`",
            Self::StartsPrograms(_) => "read its commands, and run it with `faultlab run` if you trust them",
            Self::Shrink(ShrinkError::NothingBreaks) => "a sweep can find seeds that fail",
            Self::Shrink(ShrinkError::OtherBreaks { .. }) => "ask for one of those properties, or for none",
            Self::History(_, BadHistory { help, .. })
            | Self::NoModel { help, .. }
            | Self::Input { help, .. }
            | Self::Undecided { help, .. } => help,
            Self::Cancelled => "start it again to get a result",
        }
    }
}

impl From<ScenarioError> for Error {
    fn from(error: ScenarioError) -> Self {
        Self::Scenario(Box::new(error))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Scenario(error) => error.fmt(f),
            _ => write!(f, "{} ({})", self.message(), self.help()),
        }
    }
}

impl std::error::Error for Error {}
