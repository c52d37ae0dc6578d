//! What a test comes to.

use faultlab_scenario::Class;
use std::fmt;
use std::io;
use std::ops::Range;
use std::path::PathBuf;

/// Nothing broke.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Passed {
    /// The seeds that were run.
    pub seeds: Range<u64>,
    /// The events of all runs together.
    pub events: u64,
}

impl fmt::Display for Passed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Range { start, end } = self.seeds;
        write!(f, "nothing breaks under {} seeds from {start} on ({} events)", end - start, self.events)
    }
}

/// A test did not pass.
#[derive(Debug, thiserror::Error)]
pub enum TestFailure {
    /// A property broke.
    #[error("{0}")]
    Broken(Box<Broken>),
    /// Some run could not be judged to its end, so the result is unknown.
    #[error(
        "seed {seed} of class `{class}` could not be judged{}: raise `[limits]`, shorten the run, or leave those properties out",
        of(.properties)
    )]
    Unknown {
        /// The seed.
        seed: u64,
        /// The class of its plan.
        class: Class,
        /// The properties that could not be judged; none if the run itself was stopped.
        properties: Vec<String>,
    },
    /// Something that should happen now and then never did, so the other properties had nothing to look at.
    #[error("`{claim}` never happened under any of {seeds} seeds: the other properties had nothing to look at")]
    Vacuous {
        /// The *sometimes* property.
        claim: String,
        /// How many seeds were run.
        seeds: u64,
    },
    /// The scenario, or a variable of the environment, has a mistake.
    #[error("{0}")]
    Scenario(String),
    /// A kept failure cannot be read.
    #[error("{}: {}", .0.0.display(), .0.1)]
    File((PathBuf, io::Error)),
    /// Faultlab itself broke.
    #[error("seed {seed} of class `{class}` broke Faultlab itself, which is no fault of what is tested: {said}")]
    Ours {
        /// The seed.
        seed: u64,
        /// The class of its plan.
        class: Class,
        /// What the panic said.
        said: String,
    },
}

fn of(properties: &[String]) -> String {
    if properties.is_empty() { String::new() } else { format!(" for {}", properties.join(", ")) }
}

/// How a failure came to light.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Found {
    /// It was found by an earlier run of the test, and is still there.
    Before,
    /// It was found now.
    Now {
        /// The seed.
        seed: u64,
        /// The class of its plan.
        class: Class,
    },
}

/// A property that broke.
#[derive(Debug)]
pub struct Broken {
    /// How it was found.
    pub found: Found,
    /// The property.
    pub property: String,
    /// The failure card: the property, what was seen, and what led to it.
    pub card: String,
    /// The scenario that shows it, as small as it became.
    pub scenario: String,
    /// Where that is kept, or why it could not be kept; `None` if it was not to be.
    pub file: Option<Result<PathBuf, (PathBuf, io::Error)>>,
}

impl fmt::Display for Broken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.found {
            Found::Before => writeln!(f, "a failure that was found before is still there")?,
            Found::Now { seed, class } => writeln!(f, "seed {seed} of class `{class}` fails")?,
        }
        writeln!(f, "\n{}", self.card.trim_end())?;
        match &self.file {
            None => write!(f, "\nThe scenario that shows it:\n\n{}", self.scenario),
            Some(Ok(file)) => write!(f, "\nThe smallest scenario that shows it: {}", file.display()),
            Some(Err((file, error))) => write!(f, "\nIt could not be kept in {}: {error}", file.display()),
        }
    }
}
