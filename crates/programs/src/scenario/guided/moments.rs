//! The moments of a run at which a fault could wait, and the timeouts that its programs have set.

use super::super::Scenario;
use crate::node::call_and_files;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_ptrace::{Content, DiskRequest, Step};
use faultlab_scenario::{AnyScenario, RunReport};
use std::collections::{BTreeMap, BTreeSet};
use toml::Table;

/// A cue has at most so many characters.
const LONGEST_CUE: usize = 60;
/// A program that logs random words has no end of cues.
const MOST_CUES: usize = 2_000;
/// The first and the second time that a node does something count as moments of their own, and all later times as one.
const LATER: u64 = 3;
/// Shorter timers are rather ticks than timeouts.
const SHORTEST_TIMEOUT: Span = Span::from_millis(100);

/// The entity of the draws here, among those of [`Domain::Plan`].
const ENTITY: u64 = 3;

/// What a moment is about. Each topic gets the same share of the faults, however many moments it has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Topic {
    /// A line of a log that gives a server its role, or states a `sometimes`.
    Milestone,
    Log,
    Connection,
    Request,
    Disk,
}

/// What a program does, as the keys and values of `upon` that wait for it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Cue {
    pub(super) topic: Topic,
    keys: Vec<(&'static str, String)>,
}

impl Cue {
    fn new(topic: Topic, key: &'static str, text: &str) -> Self {
        Self { topic, keys: vec![(key, text.to_owned())] }
    }

    pub(super) fn upon(&self) -> Table {
        self.keys.iter().map(|(key, text)| ((*key).to_owned(), text.as_str().into())).collect()
    }
}

pub(super) struct Moment {
    pub(super) cue: Cue,
    /// How often the node has given this cue now, up to [`LATER`].
    pub(super) ordinal: u64,
    pub(super) node: String,
    pub(super) is_server: bool,
    pub(super) time: Span,
    /// When the node gave the same cue before. A fault that waits from then on comes at this moment.
    pub(super) previous: Option<Span>,
}

/// What later plans need to know of a run.
#[derive(Default)]
pub(in super::super) struct Observation {
    pub(super) moments: Vec<Moment>,
    pub(super) timeouts: BTreeSet<Span>,
}

impl Observation {
    pub(super) fn of(scenario: &Scenario, report: &RunReport) -> Self {
        // The variations of a failure would only find it again.
        if report.violations().any(|(_, seen)| seen != "it never happened") {
            return Self::default();
        }
        let file = &scenario.file;
        let rng = &mut Stream::new(scenario.seed(), Domain::Plan, ENTITY);
        let roles: Vec<&str> = file.config.roles.values().map(String::as_str).collect();
        let mut counts: BTreeMap<(u32, Cue), (u64, Span)> = BTreeMap::new();
        let mut moments = BTreeMap::new();
        let mut deadlines = BTreeMap::new();
        let mut timeouts = BTreeSet::new();
        for (time, entry) in scenario.tape.timed() {
            let time = time.since(Time::ZERO);
            if time >= file.until() {
                break;
            }
            if deadlines.insert(entry.node, entry.step.wake) != Some(entry.step.wake) {
                timeouts
                    .extend(entry.wait().filter(|wait| (SHORTEST_TIMEOUT..file.until()).contains(wait)).map(rounded));
            }
            for cue in cues(&entry.step, &roles) {
                let key = (entry.node, cue.clone());
                let before = counts.get(&key).copied();
                if before.is_none() && counts.len() == MOST_CUES {
                    continue;
                }
                let count = before.map_or(1, |(count, _)| count + 1);
                counts.insert(key.clone(), (count, time));
                let ordinal = count.min(LATER);
                // Each of the later times is equally likely to be the one that stays.
                if rng.below(count - ordinal + 1) == 0 && time >= file.faults_from().unwrap_or_default() {
                    let node = scenario.tape.name(NodeId(entry.node));
                    let is_server = entry.node < file.config.servers();
                    let previous = before.map(|(_, time)| time);
                    moments.insert((key, ordinal), Moment { cue, ordinal, node, is_server, time, previous });
                }
            }
        }
        Self { moments: moments.into_values().collect(), timeouts }
    }
}

/// To two digits, so that one timeout counts once.
fn rounded(span: Span) -> Span {
    let unit = 10_u64.pow(span.as_nanos().ilog10() - 1);
    Span::from_nanos(span.as_nanos().div_ceil(unit) * unit)
}

fn cues(step: &Step, roles: &[&str]) -> BTreeSet<Cue> {
    let logged = step.log.iter().filter_map(|line| {
        let is_milestone = line.contains("faultlab: sometimes") || roles.iter().any(|role| line.contains(role));
        Some(Cue::new(if is_milestone { Topic::Milestone } else { Topic::Log }, "log", constant_part(line)?))
    });
    let sent = step.packets.iter().filter_map(|packet| match &packet.content {
        Content::Open => Some(Cue::new(Topic::Connection, "sent", "tcp_open")),
        Content::Accept => Some(Cue::new(Topic::Connection, "sent", "tcp_accept")),
        Content::Data(bytes) => Some(match first_word(bytes) {
            Some(word) => Cue::new(Topic::Request, "bytes", word),
            None => Cue::new(Topic::Request, "sent", "tcp_data"),
        }),
        _ => None,
    });
    let stored = step.disk.iter().filter_map(|request| {
        let (DiskRequest::Change(text) | DiskRequest::SyncOf(_, text)) = request else { return None };
        let (call, files) = call_and_files(text);
        Some(Cue { topic: Topic::Disk, keys: vec![("call", call.to_owned()), ("file", glob_of(files.first()?))] })
    });
    logged.chain(sent).chain(stored).collect()
}

/// What makes a line's kind: its longest part without a number, a time or an id, which are taken to be the words with a digit.
fn constant_part(line: &str) -> Option<&str> {
    let mut parts = Vec::new();
    let (mut start, mut end) = (0, 0);
    for word in line.split_inclusive(|character: char| !character.is_alphanumeric()) {
        if word.contains(|character: char| character.is_ascii_digit() || character.is_control()) {
            parts.push(&line[start..end]);
            start = end + word.len();
        }
        end += word.len();
    }
    parts.push(&line[start..]);
    let parts = parts.into_iter().map(|part| part.trim_matches(|character: char| !character.is_alphabetic()));
    let part = parts.max_by_key(|part| part.len()).filter(|part| !part.is_empty())?;
    Some(part.char_indices().nth(LONGEST_CUE).map_or(part, |(end, _)| &part[..end]))
}

/// The command or the method with which a packet of a text protocol begins.
fn first_word(bytes: &[u8]) -> Option<&str> {
    let text = bytes.iter().take(LONGEST_CUE).take_while(|byte| byte.is_ascii_graphic() || byte.is_ascii_whitespace());
    let text = std::str::from_utf8(&bytes[..text.count()]).ok()?;
    text.split(|character: char| !character.is_ascii_alphabetic()).find(|word| word.len() >= 3)
}

/// Matches the files that are named like this one, apart from their numbers.
fn glob_of(file: &str) -> String {
    let name = file.rsplit('/').next().unwrap_or(file);
    let is_constant = |word: &&str| !word.contains(|character: char| character.is_ascii_digit());
    let words = name.split(|character: char| !character.is_alphanumeric()).filter(|word| !word.is_empty());
    words.filter(is_constant).fold("*".to_owned(), |glob, word| glob + word + "*")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_of_one_kind_have_the_same_constant_part() {
        assert_eq!(constant_part("12:00:01 INFO: a8f3c became leader at term 4"), Some("became leader at term"));
        assert_eq!(constant_part("12:00:09 INFO: 07bfe became leader at term 15"), Some("became leader at term"));
        assert_eq!(constant_part("连接 10.0.0.1 已经断开"), Some("已经断开"));
        assert_eq!(constant_part("17 a4 ..."), None);
    }

    #[test]
    fn requests_and_files_are_known_without_their_numbers() {
        assert_eq!(first_word(b"*2\r\n$4\r\nINCR\r\n$5\r\ncount\r\n"), Some("INCR"));
        assert_eq!(first_word(b"\x17\x03\x03random"), None);
        assert_eq!(glob_of("data/MANIFEST-000004"), "*MANIFEST*");
        assert_eq!(glob_of("00a7-0000.wal"), "*wal*");
    }
}
