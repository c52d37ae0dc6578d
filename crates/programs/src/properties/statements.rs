//! Properties that programs state themselves, by lines of their logs.
//!
//! ```text
//! faultlab: always NAME true|false DETAIL
//! faultlab: sometimes NAME [true|false]
//! {"antithesis_assert": {"assert_type": "always", "message": "NAME", "condition": false, ...}}
//! ```
//!
//! The last is what the SDKs of Antithesis write to the file in `ANTITHESIS_SDK_LOCAL_OUTPUT`, which is a part of the log.

use super::unprinted::Unprinted;
use super::{seat, source_code};
use crate::message::{Msg, excerpt};
use crate::node::STARTS_AGAIN;
use anstream::adapter::strip_str;
use faultlab_check::{Doubt, Findings, Kind, Monitor, Property, intern};
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_ptrace::{Notice, Step};
use faultlab_scenario::nearest;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;

/// Why each of these properties matters. It also tells them from the pattern's own.
pub(crate) const STATED: &str = "A program of the scenario has stated it.";

const ALWAYS: &str = "A program checks this, and never finds it false";
const SOMETIMES: &str = "It happens at least once";

/// Its case does not matter, nor do the spaces and the kind of colon behind it.
const MARK: &str = "faultlab";
const KINDS: [&str; 2] = ["always", "sometimes"];
pub(crate) const FALSE_STATEMENT: [&str; 3] = [MARK, "always", "false"];
const ANTITHESIS: &str = "{\"antithesis_";

/// A program that puts an id into each name would state a new property with each line.
const MOST_NAMES: usize = 256;
const LONGEST_NAME: usize = 80;

pub(super) const READABLE: Property = Property::always(
    "statements-are-readable",
    "Every line that states a property can be read",
    "A check that is passed over would look like one that holds.",
);

/// What to do about a line that looks like a statement and cannot be taken as one.
type Unreadable = &'static str;

const MALFORMED: Unreadable = "write `faultlab: always NAME true|false DETAIL`, with a name of one word";
const QUOTED: Unreadable = "that may be a violation, or source code which a traceback quotes; print a statement on a line of its own, and build it from a variable";

const DIVERTED: Unreadable =
    "that never reached its log, and may be a violation; print it to standard output, without a filter";

/// What a line says about a property.
#[derive(Debug, PartialEq, Eq)]
struct Statement {
    name: String,
    claim: String,
    kind: Kind,
    /// `None` if the line only says that the program has this check.
    holds: Option<bool>,
    detail: String,
}

/// Whether a line of a log is for this monitor, and says nothing that a reader of the story needs.
pub(crate) fn is_statement(line: &str) -> bool {
    let is_quiet =
        |found| matches!(found, Ok(Statement { kind: Kind::Sometimes, .. } | Statement { holds: Some(true), .. }));
    let found = statements(line);
    line.starts_with(ANTITHESIS) || !found.is_empty() && found.into_iter().all(is_quiet)
}

impl Statement {
    fn is_check(&self) -> bool {
        self.kind == Kind::Always && self.holds.is_some()
    }

    fn is_violation(&self) -> bool {
        self.kind == Kind::Always && self.holds == Some(false)
    }
}

/// A line has several statements if one lacks its newline, or if threads write at the same time.
fn statements(line: &str) -> Vec<Result<Statement, Unreadable>> {
    if line.starts_with("{\"antithesis_assert\"") {
        return vec![antithesis(line).ok_or(MALFORMED)];
    }
    // Most lines have no colours, and need no copy.
    let plain = line.contains('\x1b').then(|| line.split('\t').map(|it| strip_str(it).to_string()).collect::<Vec<_>>());
    let plain = plain.map(|parts| parts.join("\t"));
    let line = plain.as_deref().unwrap_or(line);
    let read = |start: usize| {
        let (before, rest) = (&line[..start], &line[start + MARK.len()..]);
        // A structured logger has put it in quotes, and its other fields follow.
        let is_end = |(index, _): &(usize, &str)| !rest[..*index].ends_with('\\');
        let end = rest.match_indices('"').find(is_end).filter(|_| before.ends_with('"'));
        match parse(&rest[..end.map_or(rest.len(), |(index, _)| index)])? {
            found if !source_code::precedes(before) => Some(found),
            Ok(statement) if statement.is_violation() => Some(Err(QUOTED)),
            _ => None,
        }
    };
    let windows = line.as_bytes().windows(MARK.len()).enumerate();
    let marks = windows.filter(|(_, bytes)| bytes.eq_ignore_ascii_case(MARK.as_bytes()));
    marks.map(|(start, _)| start).filter_map(read).collect()
}

/// Reads what follows a mark. `None` if it is not meant as a statement, as the name of a logger is not.
fn parse(text: &str) -> Option<Result<Statement, Unreadable>> {
    let mut rest = text.strip_prefix([':', '：', ' '])?.trim_start_matches([':', '：', ' ']);
    let mut word = || {
        let (word, behind) = rest.trim_start().split_once(char::is_whitespace).unwrap_or((rest.trim_start(), ""));
        rest = behind;
        // A logger may put quotes or braces behind its message.
        word.split(['"', '\\']).next().unwrap_or_default().trim_end_matches('\'')
    };
    let (verb, name, value) = (word().to_lowercase(), word().to_owned(), word().to_lowercase());
    let (kind, holds) = match (verb.as_str(), value.trim_end_matches(|it: char| !it.is_alphanumeric())) {
        ("always", "true") => (Kind::Always, true),
        ("always", "false") => (Kind::Always, false),
        ("sometimes", value) => (Kind::Sometimes, value != "false"),
        (_, value) => {
            let has_value = [value, &name.to_lowercase()].iter().any(|word| ["true", "false"].contains(word));
            // Without a colon, the mark may be the name of a user or the end of a path.
            let is_meant = !text.starts_with(' ') && (has_value || nearest(&verb, KINDS).is_some());
            return (is_meant || verb == "always").then_some(Err(MALFORMED));
        }
    };
    let claim = if kind == Kind::Always { ALWAYS } else { SOMETIMES };
    let is_name = (1..=LONGEST_NAME).contains(&name.len()) && !name.contains(char::is_control);
    let statement = Statement { name, claim: claim.into(), kind, holds: Some(holds), detail: rest.trim().into() };
    Some(is_name.then_some(statement).ok_or(MALFORMED))
}

fn antithesis(line: &str) -> Option<Statement> {
    #[derive(Deserialize)]
    struct Assertion {
        assert_type: String,
        message: String,
        condition: bool,
        hit: bool,
        must_hit: bool,
        #[serde(default)]
        details: Value,
        #[serde(default)]
        location: Value,
    }
    let assertion = serde_json::from_str::<BTreeMap<String, Assertion>>(line).ok()?.into_values().next()?;
    let Assertion { assert_type, message, condition, hit, must_hit, details, location } = assertion;
    let (kind, holds) = match assert_type.as_str() {
        "always" => (Kind::Always, condition),
        "sometimes" => (Kind::Sometimes, condition),
        "reachability" if must_hit => (Kind::Sometimes, true),
        "reachability" => (Kind::Always, false),
        _ => return None,
    };
    let signs = [("<", " lt "), (">", " gt "), ("!", " not "), ("==", " eq "), ("=", " eq ")];
    let spelt = signs.into_iter().fold(message.to_lowercase(), |text, (sign, word)| text.replace(sign, word));
    let words: Vec<&str> = spelt.split(|it: char| !it.is_alphanumeric()).filter(|it| !it.is_empty()).collect();
    let name: String = words.join("-").chars().take(LONGEST_NAME).collect();
    let mut detail = if details.is_null() { message.clone() } else { details.to_string() };
    if let Some(file) = location["file"].as_str().and_then(|file| file.rsplit('/').next()) {
        detail += &format!(" (at {file}:{})", location["begin_line"]);
    }
    // What need not be reached holds until it is.
    let holds = if hit { Some(holds) } else { (!must_hit).then_some(true) };
    Some(Statement { name, claim: excerpt(&message), kind, holds, detail })
}

#[derive(Default)]
pub(super) struct Statements {
    /// How many steps of the tape it has read.
    read: usize,
    /// Each property, and whether a line has checked it.
    known: BTreeMap<String, (Property, bool)>,
    /// When a program last checked something that must always hold.
    pub(super) checked_at: Option<Time>,
    /// The line that each node has begun and not ended.
    unfinished: BTreeMap<u32, String>,
    unprinted: Unprinted,
}

impl Statements {
    fn read_line(&mut self, id: NodeId, line: &str, world: &World<Msg>, findings: &mut Findings) {
        for found in statements(line) {
            match found {
                Ok(statement) => {
                    self.checked_at = self.checked_at.max(statement.is_check().then_some(world.now()));
                    self.take(id, statement, world, findings);
                }
                Err(cure) => unreadable(format!("{} printed `{}`; {cure}", world.name(id), excerpt(line)), findings),
            }
        }
    }

    fn take(&mut self, id: NodeId, statement: Statement, world: &World<Msg>, findings: &mut Findings) {
        let node = world.name(id);
        let Statement { mut name, claim, kind, holds, detail } = statement;
        // The messages of two assertions may differ only in what a name leaves out.
        let is_message = ![ALWAYS, SOMETIMES].contains(&claim.as_str());
        if is_message && (name.is_empty() || self.known.get(&name).is_some_and(|(other, _)| other.claim != claim)) {
            name += &format!("-{:04x}", Digest::of(&claim) as u16);
        }
        if !self.known.contains_key(&name) && self.known.len() == MOST_NAMES {
            let why = format!(
                "{node} stated more than {MOST_NAMES} properties, such as `{name}`; put ids behind true or false"
            );
            return unreadable(why, findings);
        }
        let (property, is_checked) = self.known.entry(name).or_insert_with_key(|name| {
            let property = Property { name: intern(name), claim: intern(&claim), why: STATED, kind };
            findings.declare(property.clone());
            (property, false)
        });
        *is_checked |= holds.is_some();
        if property.claim == ALWAYS {
            self.unprinted.print(id, property.name);
        }
        match (kind, holds) {
            _ if kind != property.kind => {
                let why =
                    format!("{node} stated `{}` both as always and as sometimes; give them two names", property.name);
                unreadable(why, findings);
            }
            (Kind::Always, Some(false)) if detail.is_empty() => {
                findings.violated(property, format!("{node} says that it is false"))
            }
            (Kind::Always, Some(false)) => findings.violated(property, format!("{node}: {}", excerpt(&detail))),
            (Kind::Sometimes, Some(true)) => findings.reached(property),
            _ => {}
        }
    }
}

/// Leaves a stated property unknown, unless a log says that it is false.
fn undecided(name: &str, why: String, findings: &mut Findings) {
    findings.declare(Property::always(intern(name), ALWAYS, STATED));
    findings.unknown(intern(name), why);
}

fn unreadable(why: String, findings: &mut Findings) {
    findings.declare(READABLE);
    findings.unknown(READABLE.name, why);
}

impl Monitor<Msg> for Statements {
    fn claims(&self) -> Vec<Property> {
        Vec::new()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let session = seat(world).session();
        for entry in session.tape.entries(std::mem::replace(&mut self.read, session.steps())..session.steps()) {
            let id = NodeId(entry.node);
            let node = world.name(id);
            let Step { log, notes, notices, unfinished_log, .. } = &*entry.step;
            for notice in notices {
                if let Notice::Source { file, found } = notice {
                    self.unprinted.load(id, file, found);
                }
                let Notice::Diverted(line) = notice else { continue };
                for statement in statements(line).into_iter().flatten().filter(Statement::is_violation) {
                    let why = format!("{node} wrote `{}` to a pipe or a file; {DIVERTED}", excerpt(line));
                    undecided(&statement.name, why, findings);
                }
            }
            // A line that its program never ended counts as far as it has come.
            let has_restarted = notes.iter().any(|note| note.starts_with(STARTS_AGAIN));
            if has_restarted || !log.is_empty() {
                let cut = self.unfinished.remove(&entry.node).filter(|_| has_restarted);
                cut.iter().chain(log).for_each(|line| self.read_line(id, line, world, findings));
            }
            if !unfinished_log.is_empty() {
                self.unfinished.entry(entry.node).or_default().push_str(unfinished_log);
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let session = seat(world).session();
        for (node, line) in std::mem::take(&mut self.unfinished) {
            self.read_line(NodeId(node), &line, world, findings);
        }
        super::untested(Doubt::WorkloadUntested, self.unprinted.gaps(), world, findings);
        let is_new = |name: &&String| !self.known.contains_key(*name) && !super::is_built_in(name);
        for name in session.plan.violates.iter().filter(is_new) {
            undecided(name, format!("no program has stated `{name}`"), findings);
        }
        let always = self.known.values().filter(|(property, _)| property.kind == Kind::Always);
        for (property, is_checked) in always {
            if let Some(stop) = session.stopped() {
                findings.unknown(property.name, &stop.message);
            } else if !is_checked {
                super::untested(
                    Doubt::WorkloadUntested,
                    [format!("the check `{}` was never reached", property.name)],
                    world,
                    findings,
                );
                findings.untested(property.name, "no program has reached this check");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_statement_is_found_within_what_loggers_add() {
        let read = |line| {
            statements(line)
                .pop()
                .map(|it| it.map(|it| format!("{} {} {:?} {}", it.kind.word(), it.name, it.holds, it.detail)))
        };
        for (line, expected) in [
            ("faultlab: always paid False order 7", "always paid Some(false) order 7"),
            ("2025/01/01 00:00:01 faultlab: always paid true", "always paid Some(true) "),
            (r#"{"level":"info","msg":"faultlab: sometimes retried"}"#, "sometimes retried Some(true) "),
            ("event='faultlab: always paid true' level='info'", "always paid Some(true) level='info'"),
            ("\x1b[31mfaultlab: always paid false\x1b[0m", "always paid Some(false) "),
            ("faultlab: always paid \x1b[33mtrue\x1b[39m", "always paid Some(true) "),
            ("\x1b[1mfaultlab:\x1b[0m always paid false", "always paid Some(false) "),
            ("GET /faultlab: always paid false", "always paid Some(false) "),
            ("faultlab：always paid false", "always paid Some(false) "),
            ("faultlab always paid false", "always paid Some(false) "),
            ("Faultlab:ALWAYS\tpaid\tfalse", "always paid Some(false) "),
            ("faultlab: sometimes retried false", "sometimes retried Some(false) "),
            (
                r#"{"antithesis_assert":{"hit":true,"must_hit":false,"assert_type":"reachability","display_type":"Unreachable","message":"No refund","condition":false,"id":"x","location":{"file":"a/main.go","begin_line":9},"details":{"order":7}}}"#,
                r#"always no-refund Some(false) {"order":7} (at main.go:9)"#,
            ),
        ] {
            assert_eq!(read(line), Some(Ok(expected.into())));
        }
        for wrong in ["always paid once false", "allways paid 0", "never lost true", "paid false", "always: paid"] {
            assert_eq!(statements(&format!("faultlab: {wrong}")), [Err(MALFORMED)], "{wrong}");
        }
        assert_eq!(read("Event(text='faultlab: always paid false')"), Some(Err(QUOTED)));
        for other in [
            "faultlab: is a simulator",
            "INFO:faultlab:started",
            "in /var/lib/faultlab debug false",
            "user faultlab admin false",
        ] {
            assert_eq!(read(other), None);
        }
    }
}
