//! Where results, notes and errors go.
//!
//! Titles, names and file names come from users, and a terminal obeys control characters. So everything passes through [`shown`], which
//! writes such characters as their codes. Our own styles are marked by characters that mean nothing in any text, and become
//! escape codes only there.

use super::{Exit, mistakes};
use anstyle::{AnsiColor, Style};
use faultlab_core::engine::printable::printable;
use faultlab_scenario::{Excerpt, Problem};
use std::borrow::Cow;
use std::io::{self, IsTerminal, Write};

pub(super) const BOLD: Style = Style::new().bold();
pub(super) const DIM: Style = Style::new().dimmed();
pub(super) const GOOD: Style = AnsiColor::Green.on_default().bold();
pub(super) const BAD: Style = AnsiColor::Red.on_default().bold();
pub(super) const DOUBTFUL: Style = AnsiColor::Yellow.on_default().bold();

const STYLES: [Style; 5] = [BOLD, DIM, GOOD, BAD, DOUBTFUL];

/// Characters that Unicode keeps free for use within a program: one for the beginning of each style, and one for all ends.
const BEGINS: [char; 5] = ['\u{fdd0}', '\u{fdd1}', '\u{fdd2}', '\u{fdd3}', '\u{fdd4}'];
const ENDS: char = '\u{fdd5}';

/// A text in a style, which is taken away again where there is no terminal.
pub(super) fn styled(style: Style, text: &str) -> String {
    let place = STYLES.iter().position(|known| *known == style).expect("styles are declared here");
    format!("{}{text}{ENDS}", BEGINS[place])
}

/// The text as a terminal may have it: control characters as codes, marks as styles.
fn shown(text: &str) -> String {
    let mut out = String::with_capacity(text.len() + 64);
    for letter in without_commands(&printable(text)).chars() {
        match BEGINS.iter().position(|mark| *mark == letter) {
            Some(place) => out.push_str(&STYLES[place].render().to_string()),
            None if letter == ENDS => out.push_str(&anstyle::Reset.render().to_string()),
            None => out.push(letter),
        }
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

/// Whether a character begins or ends a style.
pub(super) fn is_mark(letter: char) -> bool {
    BEGINS.contains(&letter) || letter == ENDS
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
    fn report(self) -> Exit {
        note(&self.text());
        Exit::BadInput
    }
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
        match self {
            Self::Scenario(error) => mistakes::render(error),
            _ => format!("{}: {}\n  {}: {}", styled(BAD, "error"), self.message(), styled(BOLD, "help"), self.help()),
        }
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
