//! What observers have measured besides the counts of every run.

use std::collections::BTreeMap;

const NOTE: &str = "Note";

/// What a property has measured, for the summary of a run. It decides nothing.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Remark {
    /// What it is about, in at most eleven letters: `Traces`.
    pub about: &'static str,
    /// What was measured, for people.
    pub text: String,
    /// The same for programs.
    pub counts: BTreeMap<&'static str, u64>,
    /// Whether it says how a file of the user was read.
    pub is_of_file: bool,
}

impl Remark {
    /// A remark without numbers for programs.
    pub fn new(about: &'static str, text: impl Into<String>) -> Self {
        Self { about, text: text.into(), counts: BTreeMap::new(), is_of_file: false }
    }

    /// One that says how a file of the user was read. It is shown even where the others are not.
    pub fn of_file(about: &'static str, text: impl Into<String>) -> Self {
        Self { is_of_file: true, ..Self::new(about, text) }
    }

    /// A sentence that helps to read a run, and cannot change what its verdict means. Sweeps and JSON report these too.
    pub fn note(text: impl Into<String>) -> Self {
        Self::new(NOTE, text)
    }

    pub(super) fn as_note(&self) -> Option<&str> {
        (self.about == NOTE).then_some(&self.text)
    }

    /// The same with these numbers.
    pub fn with_counts(self, counts: impl IntoIterator<Item = (&'static str, u64)>) -> Self {
        self.with_list(counts.into_iter().collect())
    }

    /// Building a map takes much code, which each caller of the generic function would get a copy of.
    fn with_list(self, counts: Vec<(&'static str, u64)>) -> Self {
        Self { counts: counts.into_iter().collect(), ..self }
    }
}
