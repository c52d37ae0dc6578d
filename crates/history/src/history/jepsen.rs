//! Jepsen's lines of text: `history.txt`, and `jepsen.log` of any year.
//!
//! ```text
//! 4    :invoke    :write    1
//! INFO  jepsen.util - 4 :invoke :write 1
//! INFO [2017-03-30 15:28:17,423] jepsen worker 2 - jepsen.util 4 :invoke :write 1
//! 2024-05-06 10:00:00,001{GMT}    INFO    [jepsen worker 0] jepsen.util: 4    :fail    :write    1    :no-leader
//! ```
//!
//! An operation is a process, a type, a function and a value, apart by blanks; the reason of a failure may follow. What they
//! mean stands in `described`. Entries of other loggers are passed over, with the lines that follow
//! them: stack traces, and maps that are printed for people.

use super::described::Described;
use super::{BadHistory, Datum, Recorder};
use crate::edn::Reader;

const HELP: &str = "expected such as `INFO  jepsen.util - 4 :invoke :write 1`";

/// The loggers that write operations down.
const LOGGERS: [&str; 3] = ["jepsen.util", "jepsen.print", "jepsen.core"];

const TYPES: [&str; 5] = [":invoke", ":ok", ":fail", ":info", ":timed-out"];

/// Takes all lines of a text.
pub(super) fn take_all(recorder: &mut Recorder, text: &str) -> Result<(), BadHistory> {
    // Whether lines that belong to the entry before may follow.
    let mut goes_on = false;
    let (mut line, mut rest) = (0, text);
    while !rest.is_empty() {
        line += 1;
        let from = rest;
        let (text, after) = rest.split_once('\n').unwrap_or((rest, ""));
        rest = after;
        if text.trim().is_empty() {
            continue;
        }
        if let Some(operation) = operation(text) {
            goes_on = take(recorder, line, operation, from)?;
        } else if begins_entry(text) {
            goes_on = true;
        } else if !goes_on {
            let message = format!("`{}` is no line of a Jepsen log", shorten(text));
            return Err(BadHistory::at(line, message, HELP));
        }
    }
    Ok(())
}

/// Whether a line is an operation in one of the layouts, or another entry of a log.
pub(super) fn shows(line: &str) -> bool {
    operation(line).is_some() || begins_entry(line)
}

/// The part of a line that describes an operation, if it does.
fn operation(line: &str) -> Option<&str> {
    let mut words = line.split_whitespace();
    let (first, second) = (words.next()?, words.next().unwrap_or_default());
    if is_process(first) && (TYPES.contains(&second) || second.starts_with(':')) {
        return Some(line.trim_start());
    }
    let (at, logger) = LOGGERS.iter().find_map(|logger| Some((line.find(logger)?, logger)))?;
    let message = line[at + logger.len()..].strip_prefix(':').unwrap_or(&line[at + logger.len()..]).trim_start();
    let message = message.strip_prefix("- ").unwrap_or(message).trim_start();
    let mut words = message.split_whitespace();
    let (process, kind) = (words.next()?, words.next());
    let is_operation = match kind {
        None => *logger == "jepsen.util" && is_process(process),
        Some(kind) => TYPES.contains(&kind) || is_process(process) && kind.starts_with(':'),
    };
    is_operation.then_some(message)
}

fn is_process(word: &str) -> bool {
    word.bytes().all(|byte| byte.is_ascii_digit()) || word == ":nemesis"
}

/// Whether a line has a level, as every entry of a log.
fn begins_entry(line: &str) -> bool {
    let is_level = |word: &str| matches!(word, "TRACE" | "DEBUG" | "INFO" | "WARN" | "ERROR" | "FATAL");
    line.split_whitespace().take(4).any(is_level)
}

/// Takes an operation; `from` is the text from its line on. Returns whether a reason follows, which may have several lines.
fn take(recorder: &mut Recorder, line: u32, operation: &str, from: &str) -> Result<bool, BadHistory> {
    let bad = |message: String| BadHistory::at(line, message, HELP);
    let mut rest = operation.trim_end();
    let mut next = |what: &str| {
        let end = rest.find(char::is_whitespace).unwrap_or(rest.len());
        let (word, after) = rest.split_at(end);
        rest = after.trim_start();
        if word.is_empty() { Err(bad(format!("the line ends before the {what}"))) } else { Ok(word) }
    };
    let process = next("process")?;
    if !is_process(process) {
        return Err(bad(format!("`{process}` is no number of a process")));
    }
    let (kind, function) = (next("type")?, next("function")?);
    let Some(function) = function.strip_prefix(':').or_else(|| function.strip_prefix('"')?.strip_suffix('"')) else {
        return Err(bad(format!("`{function}` is no function such as `:read`")));
    };
    if rest.is_empty() {
        return Err(bad("the line ends before the value".into()));
    }
    let (value, more) = match Reader::first(rest, line) {
        // A reason stands in a column of its own, unless the line was copied from a terminal.
        Ok((_, more)) if matches!(kind, ":invoke" | ":ok") && more.starts_with(' ') => {
            return Err(bad(format!("expected the end of the line after the value, found `{}`", shorten(more.trim()))));
        }
        Ok((form, more)) => (Datum::from(&form), !more.trim().is_empty()),
        // Of these the value tells nothing, and it may be an object that only people can read.
        Err(_) if process == ":nemesis" => (Datum::text(rest), true),
        Err(_) if matches!(kind, ":info" | ":fail") => (Datum::Nil, true),
        Err(mistake) => {
            let whole = &from[from.lines().next().map_or(0, |line| line.trim_end().len() - rest.len())..entry(from)];
            let value = Reader::first(whole, line);
            let (form, _) = value.map_err(|_| bad(format!("the value cannot be read: {}", mistake.problem)))?;
            (Datum::from(&form), true)
        }
    };
    let process = process.parse().map_or_else(|_| Datum::text(process), Datum::Int);
    let event =
        Described { line, process, kind: kind.into(), function: Some(function.into()), value, ..Described::default() };
    event.record(recorder, HELP)?;
    Ok(more)
}

/// Where the entry ends that a text begins with: before the next line that is an entry of its own.
fn entry(text: &str) -> usize {
    let mut end = text.find('\n').map_or(text.len(), |end| end + 1);
    while let Some(line) = text[end..].split_inclusive('\n').next() {
        if operation(line).is_some() || begins_entry(line) {
            break;
        }
        end += line.len();
    }
    end
}

/// The beginning of a text, for messages.
pub(super) fn shorten(text: &str) -> String {
    let short: String = text.chars().take(40).collect();
    if short.len() < text.len() { format!("{short}…") } else { short }
}
