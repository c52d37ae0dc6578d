//! Why a file cannot be imported.

/// Something in a file that cannot be read, with its place and its cure.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{file}{}: {message}", place(*line))]
pub struct Refusal {
    pub file: String,
    /// The line, from 1; 0 if it concerns the whole.
    pub line: usize,
    pub message: String,
    pub help: String,
}

impl Refusal {
    /// A mistake in one line. The importer knows the file.
    pub(super) fn at(line: usize, message: impl Into<String>, help: impl Into<String>) -> Self {
        Self { file: String::new(), line, message: message.into(), help: help.into() }
    }

    /// A mistake that concerns the whole file.
    pub(super) fn whole(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self::at(0, message, help)
    }

    /// The same mistake, in this file.
    pub(super) fn of(self, file: &str) -> Self {
        Self { file: file.to_owned(), ..self }
    }
}

fn place(line: usize) -> String {
    if line == 0 { String::new() } else { format!(":{line}") }
}
