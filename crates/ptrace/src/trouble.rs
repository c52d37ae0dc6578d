//! Why a program cannot continue, and what else its user should know.

use serde::{Deserialize, Serialize};
use std::{fmt, io};

/// Something that a program met, and its user should know.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Notice {
    /// The simulation differed from Linux in a way that may hide or cause a finding.
    Doubt(String),
    /// This [watched line](crate::Machine::watched_words) went to a pipe or a file.
    Diverted(String),
    /// The program has loaded this file, in which the [scanner](crate::Machine::scanner) has found something.
    Source { file: String, found: Vec<String> },
    /// This cannot change what the verdict means.
    #[serde(untagged)]
    Remark(String),
}

impl Notice {
    /// Its sentence without a subject, if it is a doubt.
    pub fn doubt(&self) -> Option<&str> {
        if let Self::Doubt(text) = self { Some(text) } else { None }
    }

    /// The same if it is a remark.
    pub fn remark(&self) -> Option<&str> {
        if let Self::Remark(text) = self { Some(text) } else { None }
    }
}

/// Why a program cannot continue. It is displayed as a sentence without its subject.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Trouble {
    /// The system cannot run it, for this reason.
    NotRun(String),
    /// It cannot be traced, for this reason.
    NotTraced(String),
    /// It ended by itself, in this way.
    Ended(String),
    /// A step took too much real time.
    Slow,
    LongLine,
    /// A step had too much output.
    Flood,
    LongLog,
    /// It has too many threads or child processes.
    Forks,
    /// The user did not agree that it runs.
    NotAllowed,
    /// It is to run as this user, who does not exist.
    NoUser(String),
    /// The real machine has run out of something, with this error.
    Shortage(String),
}

impl fmt::Display for Trouble {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::NotRun(why) => write!(f, "cannot be run: {why}"),
            Self::NotTraced(why) => write!(f, "cannot be traced: {why}"),
            Self::Ended(how) => write!(f, "ended by itself ({how})"),
            Self::Slow => f.write_str("did not finish an input in time"),
            Self::LongLine => f.write_str("wrote a line that is too long"),
            Self::Flood => f.write_str("wrote too much for one input"),
            Self::LongLog => f.write_str("wrote too much to its log"),
            Self::Forks => f.write_str("started too many threads or processes"),
            Self::NotAllowed => f.write_str("was not allowed to start"),
            Self::NoUser(name) => write!(f, "cannot be run as `{name}`: this machine has no such user"),
            Self::Shortage(error) => write!(f, "met a limit of the real machine: {error}"),
        }
    }
}

impl std::error::Error for Trouble {}

impl From<io::Error> for Trouble {
    fn from(error: io::Error) -> Self {
        use io::ErrorKind::*;
        // `ENFILE` and `EMFILE` have no kind.
        let lacks_descriptors = cfg!(unix) && matches!(error.raw_os_error(), Some(23 | 24));
        let lacks = matches!(error.kind(), StorageFull | QuotaExceeded | OutOfMemory | WouldBlock);
        if lacks || lacks_descriptors { Self::Shortage(error.to_string()) } else { Self::NotRun(error.to_string()) }
    }
}
