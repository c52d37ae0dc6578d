//! Properties that programs state themselves, by lines of their logs.
//!
//! ```text
//! faultlab: always NAME true|false DETAIL
//! faultlab: sometimes NAME [true|false]
//! {"antithesis_assert": {"assert_type": "always", "message": "NAME", "condition": false, ...}}
//! ```
//!
//! The last is what the SDKs of Antithesis write to the file in `ANTITHESIS_SDK_LOCAL_OUTPUT`, which is a part of the log.

use super::super::message::{Msg, excerpt};
use super::{seat, source_code};
use faultlab_check::{Findings, Kind, Monitor, Property, Remark, intern};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::digest::Digest;
use faultlab_core::sim::World;
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// Why each of these properties matters. It also tells them from the pattern's own.
pub(in super::super) const STATED: &str = "A program of the scenario has stated it.";

const ALWAYS: &str = "A program checks this, and never finds it false";
const SOMETIMES: &str = "It happens at least once";

/// Its case and the spaces behind it do not matter.
const MARK: &str = "faultlab:";
const ANTITHESIS: &str = "{\"antithesis_";

/// A program that puts an id into each name would state a new property with each line.
const MOST_NAMES: usize = 256;
const LONGEST_NAME: usize = 80;

pub(super) const READABLE: Property = Property::always(
    "statements-are-readable",
    "Every line that states a property can be read",
    "A check that is passed over would look like one that holds.",
);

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
pub(in super::super) fn is_statement(line: &str) -> bool {
    let is_quiet =
        |found| matches!(found, Ok(Statement { kind: Kind::Sometimes, .. } | Statement { holds: Some(true), .. }));
    line.starts_with(ANTITHESIS) || statements(line).next().is_some() && statements(line).all(is_quiet)
}

/// A line has several statements if one lacks its newline, or if threads write at the same time.
fn statements(line: &str) -> impl Iterator<Item = Result<Statement, ()>> {
    let is_from_sdk = line.starts_with(ANTITHESIS);
    let is_printed = move |start: &usize| !is_from_sdk && !source_code::precedes(&line[..*start]);
    let marked = marks(line).filter(is_printed).map(|start| {
        // A structured logger has put it in quotes, and its other fields follow.
        let is_end = |(index, _): &(usize, &str)| *index > start && !line[..*index].ends_with('\\');
        let end = line.match_indices('"').find(is_end).filter(|_| line[..start].ends_with('"'));
        &line[start..end.map_or(line.len(), |(index, _)| index)]
    });
    marked.chain(is_from_sdk.then_some(line)).filter_map(parse)
}

/// The first part of a line that would be a violation if it were not taken for source code.
fn quoted_violation(line: &str) -> Option<&str> {
    let mut quoted = marks(line).filter(|start| source_code::precedes(&line[..*start])).map(|start| &line[start..]);
    quoted.find(|text| matches!(parse(text), Some(Ok(Statement { kind: Kind::Always, holds: Some(false), .. }))))
}

/// Where the marks in a line begin.
fn marks(line: &str) -> impl Iterator<Item = usize> {
    let starts = line.match_indices(':').filter_map(|(colon, _)| (colon + 1).checked_sub(MARK.len()));
    starts.filter(|start| line.as_bytes()[*start..][..MARK.len()].eq_ignore_ascii_case(MARK.as_bytes()))
}

/// `None` if the line is no statement, and an error if it only looks like one.
fn parse(line: &str) -> Option<Result<Statement, ()>> {
    if line.starts_with("{\"antithesis_assert\"") {
        return Some(antithesis(line).ok_or(()));
    }
    let mut rest = &line[marks(line).next()? + MARK.len()..];
    let mut word = || {
        let (word, behind) = rest.trim_start().split_once(char::is_whitespace).unwrap_or((rest.trim_start(), ""));
        rest = behind;
        let word = word.strip_prefix("\x1b[").and_then(|colour| colour.split_once('m')).map_or(word, |(_, word)| word);
        // A logger may put quotes, braces or the code of a colour behind its message.
        word.split(['"', '\\', '\x1b']).next().unwrap_or_default().trim_end_matches('\'')
    };
    let kind = match word().to_lowercase().as_str() {
        "always" => Kind::Always,
        "sometimes" => Kind::Sometimes,
        _ => return None,
    };
    let name = word().to_owned();
    let holds = match word().to_lowercase().trim_end_matches([':', ',', '\'']) {
        "true" => true,
        "false" => false,
        _ if kind == Kind::Sometimes => true,
        _ => return Some(Err(())),
    };
    let claim = if kind == Kind::Always { ALWAYS } else { SOMETIMES };
    let is_name = (1..=LONGEST_NAME).contains(&name.len()) && !name.contains(char::is_control);
    let statement = Statement { name, claim: claim.into(), kind, holds: Some(holds), detail: rest.trim().into() };
    Some(is_name.then_some(statement).ok_or(()))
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
    /// The nodes that have checked something that must always hold.
    checkers: BTreeSet<NodeId>,
    /// The first line that would be a violation if it were not taken for source code.
    passed_over: Option<String>,
}

impl Statements {
    /// Whether a program has checked something that must always hold.
    pub(super) fn has_checked(&self) -> bool {
        !self.checkers.is_empty()
    }

    pub(super) fn has_checked_on(&self, node: NodeId) -> bool {
        self.checkers.contains(&node)
    }

    fn take(&mut self, node: &str, statement: Statement, findings: &mut Findings) {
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
            let node = &world.info(NodeId(entry.node)).name;
            for line in &entry.step.log {
                if let Some(text) = quoted_violation(line) {
                    self.passed_over.get_or_insert_with(|| format!("{node} printed `{}`", excerpt(text)));
                }
                for found in statements(line) {
                    match found {
                        Ok(statement) => {
                            if statement.kind == Kind::Always && statement.holds.is_some() {
                                self.checkers.insert(NodeId(entry.node));
                            }
                            self.take(node, statement, findings);
                        }
                        Err(()) => {
                            let form = "write `faultlab: always NAME true|false DETAIL`, with a name of one word";
                            unreadable(format!("{node} printed `{}`; {form}", excerpt(line)), findings);
                        }
                    }
                }
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let session = seat(world).session();
        let is_new = |name: &&String| !self.known.contains_key(*name) && !super::is_built_in(name);
        for name in session.plan.violates.iter().filter(is_new).map(|name| intern(name)) {
            findings.declare(Property::always(name, ALWAYS, STATED));
            findings.unknown(name, format!("no program has stated `{name}`"));
        }
        if let Some(line) = &self.passed_over {
            findings.remark(Remark::warning(&[format!("{line}, which was taken for source code and states nothing")]));
        }
        let always = self.known.values().filter(|(property, _)| property.kind == Kind::Always);
        for (property, is_checked) in always {
            if let Some(stop) = session.stopped() {
                findings.unknown(property.name, &stop.message);
            } else if !is_checked {
                findings.remark(Remark::warning(&[format!("the check `{}` was never reached", property.name)]));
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
            parse(line).map(|it| it.map(|it| format!("{} {} {:?} {}", it.kind.word(), it.name, it.holds, it.detail)))
        };
        for (line, expected) in [
            ("faultlab: always paid False order 7", "always paid Some(false) order 7"),
            ("2025/01/01 00:00:01 faultlab: always paid true", "always paid Some(true) "),
            (r#"{"level":"info","msg":"faultlab: sometimes retried"}"#, "sometimes retried Some(true) "),
            ("event='faultlab: always paid true' level='info'", "always paid Some(true) level='info'"),
            ("\x1b[31mfaultlab: always paid false\x1b[0m", "always paid Some(false) "),
            ("faultlab: always paid \x1b[33mtrue\x1b[39m", "always paid Some(true) "),
            ("Faultlab:ALWAYS\tpaid\tfalse", "always paid Some(false) "),
            ("faultlab: sometimes retried false", "sometimes retried Some(false) "),
            (
                r#"{"antithesis_assert":{"hit":true,"must_hit":false,"assert_type":"reachability","display_type":"Unreachable","message":"No refund","condition":false,"id":"x","location":{"file":"a/main.go","begin_line":9},"details":{"order":7}}}"#,
                r#"always no-refund Some(false) {"order":7} (at main.go:9)"#,
            ),
        ] {
            assert_eq!(read(line), Some(Ok(expected.into())));
        }
        assert_eq!(read("faultlab: always paid once false"), Some(Err(())));
        assert_eq!(read("faultlab: is a simulator"), None);
    }
}
