//! Where results, notes and errors go.
//!
//! Titles, names and file names come from users, and a terminal obeys control characters. So everything passes through [`shown`], which
//! writes such characters as their codes. Only there do our own styles become escape codes.

use super::{Exit, mistakes};
use anstyle::AnsiColor;
use faultlab_core::engine::printable::printable;
use faultlab_render::text::{END, Style, is_mark};
use faultlab_scenario::{Excerpt, Problem};
use std::borrow::Cow;
use std::io::{self, IsTerminal, Write};
use std::path::Path;

pub(super) use faultlab_render::text::{BAD, BOLD, DIM, DOUBTFUL, GOOD, styled};

/// The text as a terminal may have it: control characters as codes, marks as styles.
fn shown(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 64);
    for letter in without_commands(&printable(text)).chars() {
        let style = match Style(letter) {
            BOLD => anstyle::Style::new().bold(),
            DIM => anstyle::Style::new().dimmed(),
            GOOD => AnsiColor::Green.on_default().bold(),
            BAD => AnsiColor::Red.on_default().bold(),
            DOUBTFUL => AnsiColor::Yellow.on_default().bold(),
            END => {
                out += &anstyle::Reset.to_string();
                continue;
            }
            _ => {
                out.push(letter);
                continue;
            }
        };
        out += &style.to_string();
    }
    out
}

/// The text without styles, and with control characters as codes.
pub(super) fn plain(text: &str) -> String {
    printable(text).replace(is_mark, "")
}

/// The text as a file may have it: control characters as codes, so that `cat` and the log of a CI job only show them.
///
/// JSON and TOML keep their meaning. Their strings cannot have a character below the space, and the others get the code that these
/// formats read, such as `\u009b`.
pub(super) fn escaped(text: &str) -> Cow<'_, str> {
    if let Cow::Borrowed(_) = printable(text) {
        return text.into();
    }
    let mut safe = String::with_capacity(text.len());
    for (at, letter) in text.char_indices() {
        match printable(&text[at..at + letter.len_utf8()]) {
            Cow::Owned(_) if letter > ' ' => safe += &format!("\\u{:04x}", u32::from(letter)),
            Cow::Owned(code) if !text[at..].starts_with("\r\n") => safe += &code,
            _ => safe.push(letter),
        }
    }
    // A literal string of TOML has no codes, and a scenario must run as it was written.
    let is_changed = text.parse::<toml::Table>().is_ok_and(|table| safe.parse().ok() != Some(table));
    if is_changed { text.into() } else { safe.into() }
}

/// GitHub Actions obeys a line that begins with `::`, and `##[` anywhere. One character of each is written as its code.
fn without_commands(text: &str) -> String {
    let is_unseen = |letter: char| letter.is_whitespace() || is_mark(letter);
    let line = |line: &str| match line.trim_start_matches(is_unseen).starts_with("::") {
        true => line.replacen(':', "\\u{3a}", 1),
        false => line.to_owned(),
    };
    text.split_inclusive('\n').map(line).collect::<String>().replace("##[", "##\\u{5b}")
}

/// Why a command could not do what was asked.
pub(super) type Failure = faultlab_ops::Error;

/// How a failure is shown.
pub(super) trait Report: Sized {
    /// Each mistake with its line, where there is one.
    fn lines(&self) -> Vec<(usize, String)>;

    /// What the user is told.
    fn text(&self) -> String;

    /// Tells the user.
    fn report(self) -> Exit;
}

impl Report for Failure {
    fn lines(&self) -> Vec<(usize, String)> {
        let Self::Scenario(error) = self else { return vec![(1, self.to_string())] };
        let line = |(problem, excerpt): (&Problem, &Excerpt)| {
            let help = problem.help.as_ref().map(|help| format!(" ({help})")).unwrap_or_default();
            (excerpt.place.0, format!("{}{help}", problem.message))
        };
        error.mistakes().map(line).collect()
    }

    fn text(&self) -> String {
        let kind = match self {
            Self::Scenario(error) => return mistakes::render(error),
            Self::Undecided { .. } => styled(DOUBTFUL, "unknown"),
            _ => styled(BAD, "error"),
        };
        format!("{kind}: {}\n  {}: {}", self.message(), styled(BOLD, "help"), self.help())
    }

    fn report(self) -> Exit {
        note(&self.text());
        if matches!(self, Self::Undecided { .. }) { Exit::Unknown } else { Exit::BadInput }
    }
}

/// Prints a result that a person reads.
pub(super) fn result(text: &str) -> super::Result<()> {
    print(&shown(text))
}

/// Prints a result that a program reads, such as JSON.
pub(super) fn data(text: &str) -> super::Result<()> {
    if io::stdout().is_terminal() { print(&printable(text)) } else { print(&escaped(text)) }
}

/// A reader that has seen enough and closed the pipe, such as `head`, changes nothing: the command goes on, and its exit code tells what
/// it found.
fn print(text: &str) -> super::Result<()> {
    let mut out = anstream::stdout().lock();
    match out.write_all(text.as_bytes()).and_then(|()| out.flush()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(Failure::input(format!("standard output cannot be written: {error}"), "check where it leads"))
        }
        _ => Ok(()),
    }
}

/// Prints one of our own commands to GitHub Actions.
pub(super) fn workflow_command(line: &str) {
    let _ = writeln!(anstream::stderr().lock(), "{}", printable(line));
}

/// Prints a note or an error. A closed standard error is ignored.
pub(super) fn note(text: &str) {
    let _ = writeln!(anstream::stderr().lock(), "{}", shown(text));
}

pub(super) fn wrote(place: &Path) {
    note(&format!("Wrote {}", styled(BOLD, &place.display().to_string())));
}
