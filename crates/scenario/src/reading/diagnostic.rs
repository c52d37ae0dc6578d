//! Mistakes in a scenario file, each with its place, what was expected and what to do.

use super::excerpt::Excerpt;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::printable::{floor_boundary, printable};
use miette::{Diagnostic, LabeledSpan, SourceCode};
use std::fmt;
use std::ops::Range;

/// How many mistakes of one file are reported. The others are counted.
pub const MOST_PROBLEMS: usize = 20;

/// How many bytes of a message are shown: it may quote a long text of the file.
const LONGEST_MESSAGE: usize = 600;

/// How many names help lists where none is similar to the one written.
const MOST_NAMES: usize = 60;

/// One mistake.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    /// The bytes of the file that are meant.
    pub at: Range<usize>,
    /// What is wrong, in a sentence.
    pub message: String,
    /// What to do.
    pub help: Option<String>,
}

impl Problem {
    /// A mistake at `at`.
    pub fn new(at: Range<usize>, message: impl Into<String>, help: impl Into<Option<String>>) -> Self {
        Self { at, message: message.into(), help: help.into() }
    }
}

/// The first 20 mistakes found in one file, in the order of the file, and the number of the others.
#[derive(Clone, Debug)]
pub struct ScenarioError {
    name: String,
    located: Vec<Located>,
    more: usize,
}

/// A mistake with the lines around it.
#[derive(Clone, Debug)]
struct Located {
    problem: Problem,
    excerpt: Excerpt,
}

impl ScenarioError {
    /// The mistakes of the file `name`, which reads `text`.
    pub fn new(name: &str, text: &str, mut problems: Vec<Problem>) -> Self {
        problems.order_by_key(|problem| (problem.at.start, problem.at.end));
        problems.dedup();
        let more = problems.len().saturating_sub(MOST_PROBLEMS);
        problems.truncate(MOST_PROBLEMS);
        let (mut line, mut counted) = (1, 0);
        let locate = |problem: Problem| {
            let start = problem.at.start.clamp(counted, text.len());
            line += text.as_bytes()[counted..start].iter().filter(|byte| **byte == b'\n').count();
            counted = start;
            let excerpt = Excerpt::new(name, text, &problem.at, line);
            let problem =
                Problem { message: shown(&problem.message), help: problem.help.as_deref().map(shown), ..problem };
            Located { problem, excerpt }
        };
        Self { name: printable(name).into_owned(), located: problems.into_iter().map(locate).collect(), more }
    }

    /// The file's name.
    pub fn name(&self) -> &str {
        &self.name
    }

    /// The mistakes that are reported.
    pub fn problems(&self) -> impl Iterator<Item = &Problem> {
        self.located.iter().map(|located| &located.problem)
    }

    /// How many mistakes were found beyond those.
    pub fn more(&self) -> usize {
        self.more
    }

    /// Each mistake with the lines around it.
    pub fn mistakes(&self) -> impl Iterator<Item = (&Problem, &Excerpt)> {
        self.located.iter().map(|located| (&located.problem, &located.excerpt))
    }
}

/// A message as it is printed: without control characters, and not longer than a paragraph.
fn shown(message: &str) -> String {
    let start = &message[..floor_boundary(message, LONGEST_MESSAGE)];
    let more = if start.len() < message.len() { "…" } else { "" };
    format!("{}{more}", printable(start))
}

/// A line a mistake: `file:line:column: message (help)`.
impl fmt::Display for ScenarioError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (index, Located { problem, excerpt }) in self.located.iter().enumerate() {
            let (line, column) = excerpt.place;
            let separator = if index == 0 { "" } else { "\n" };
            write!(f, "{separator}{}:{line}:{column}: {}", self.name, problem.message)?;
            if let Some(help) = &problem.help {
                write!(f, " ({help})")?;
            }
        }
        match self.more {
            0 => Ok(()),
            more => write!(f, "\n{}: and {more} more", self.name),
        }
    }
}

impl std::error::Error for ScenarioError {}

impl fmt::Display for Located {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.problem.message)
    }
}

impl std::error::Error for Located {}

impl Diagnostic for Located {
    fn help<'a>(&'a self) -> Option<Box<dyn fmt::Display + 'a>> {
        self.problem.help.as_ref().map(|help| Box::new(help) as Box<dyn fmt::Display>)
    }

    fn source_code(&self) -> Option<&dyn SourceCode> {
        Some(&self.excerpt)
    }

    fn labels(&self) -> Option<Box<dyn Iterator<Item = LabeledSpan> + '_>> {
        let label = LabeledSpan::new_with_span(None, self.excerpt.marked.clone());
        Some(Box::new(std::iter::once(label)))
    }
}

/// The known name nearest to what was written, if it is near enough to have been meant: most letters agree, or at most
/// half of them would have to be changed.
pub fn nearest<'a>(written: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    nearest_of(written, &mut known.into_iter())
}

/// The same, compiled once for all callers.
fn nearest_of<'a>(written: &str, known: &mut dyn Iterator<Item = &'a str>) -> Option<&'a str> {
    let written = written.to_lowercase();
    let length = written.chars().count();
    let score = |name: &'a str| {
        let lower = name.to_lowercase();
        let alike = strsim::jaro_winkler(&written, &lower);
        let letters = length.min(lower.chars().count());
        let near = alike > 0.75 || strsim::damerau_levenshtein(&written, &lower) * 2 <= letters;
        (name, alike, near)
    };
    // A name three times as long is another one, and long texts take long to compare.
    let comparable = |name: &&str| length <= 3 * name.len() + 3;
    let near = known.filter(comparable).map(score).filter(|(.., near)| *near);
    near.max_by(|a, b| a.1.total_cmp(&b.1)).map(|(name, ..)| name)
}

/// Help for a name that is not known: what was probably meant, or all there is.
pub fn help_for<'a>(what: &str, written: &str, known: impl IntoIterator<Item = &'a str> + Clone) -> String {
    help_among(what, written, &mut known.into_iter())
}

fn help_among(what: &str, written: &str, known: &mut dyn Iterator<Item = &str>) -> String {
    let known: Vec<&str> = known.collect();
    if let Some(name) = nearest(written, known.iter().copied()) {
        return format!("did you mean `{name}`?");
    }
    let (first, more) = known.split_at(known.len().min(MOST_NAMES));
    let more = if more.is_empty() { String::new() } else { format!(" and {} more", more.len()) };
    format!("the {what} are: {}{more}", first.join(", "))
}
