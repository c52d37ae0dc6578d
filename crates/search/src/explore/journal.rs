//! The journal of a sweep: a header, then a line for each seed, in order.
//!
//! A line is written whole before the next seed is counted, so a sweep that is killed leaves a journal of exactly the seeds that were
//! run; at most its last line is torn or garbled, and dropped. Reading is strict about everything else, because a journal with a gap, a
//! repetition, or of another sweep would make a summary that looks right and is not.

use super::mix::Mix;
use super::outcome::Outcome;
use faultlab_check::migrate;
use faultlab_core::engine::digest::Digest;
use faultlab_scenario::{AnyScenario, Orders, decode};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::io::{self, BufRead};
use std::ops::Range;

pub const FORMAT: u32 = 2;

/// What people change most between two sweeps.
const TEXT: &str = "text of the scenario";

/// The seed by which changed code is told.
const PROBED: u64 = 0;

/// So many events of each class are probed. Whole runs would cost a short sweep many times its own work.
const PROBED_EVENTS: u64 = 500;

/// The probe of a sweep that has none.
const UNPROBED: &str = "none";

/// How two sweeps differ if only their results show it.
const CODE: &str = "the code differs: the same plans run differently now";

/// The first line of a journal: which sweep it is the journal of.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Header {
    pub format_version: u32,
    /// The version of Faultlab: another one may draw other plans.
    pub version: String,
    /// How one seed of each class begins, as `DIGEST/EVENTS`: changed code shows here even under the same version.
    /// A sweep of programs that is not one of several parts has `none`. A part of one also has a line
    /// `NAME DIGEST` for each file of its programs.
    pub probe: String,
    /// The scenario's file, as it was named; another name is no other sweep.
    pub file: String,
    pub pattern: String,
    pub title: String,
    /// The digest of the text of the scenario's file.
    pub file_digest: String,
    /// The mix, as it is written in `--mix`.
    pub mix: String,
    /// The orders of messages, as they are written in `--order`.
    pub order: String,
    /// The first seed of the whole sweep.
    pub from: u64,
    /// How many seeds the whole sweep has.
    pub seeds: u64,
    /// The part of the sweep that this journal is of, counted from one, and how many parts there are.
    pub shard: (u64, u64),
}

impl Header {
    /// The header of a sweep of the scenario in a file with this name and text.
    pub fn new(
        scenario: &dyn AnyScenario,
        file: &str,
        text: &str,
        (mix, orders): (Mix, Orders),
        seeds: Range<u64>,
        shard: (u64, u64),
    ) -> Self {
        let probe = probe(scenario, mix, orders);
        Self { probe, ..Self::unprobed(scenario, file, text, (mix, orders), seeds, shard) }
    }

    /// The same for a sweep that is neither continued nor combined with others. It takes no run.
    pub fn unprobed(
        scenario: &dyn AnyScenario,
        file: &str,
        text: &str,
        (mix, orders): (Mix, Orders),
        seeds: Range<u64>,
        shard: (u64, u64),
    ) -> Self {
        Self {
            format_version: FORMAT,
            version: env!("CARGO_PKG_VERSION").into(),
            probe: UNPROBED.into(),
            file: file.into(),
            pattern: scenario.pattern().into(),
            title: scenario.title().into(),
            file_digest: format!("{:032x}", Digest::of(&text)),
            mix: mix.to_string(),
            order: orders.to_string(),
            from: seeds.start,
            seeds: seeds.end - seeds.start,
            shard,
        }
    }

    /// The same with the names and digests of the files that its programs consist of.
    pub fn with_programs(mut self, files: impl Iterator<Item = (String, String)>) -> Self {
        self.probe.extend(files.map(|(name, digest)| format!("\n{} {digest}", name.escape_debug())));
        self
    }

    /// The name of a file of the programs that only one of the two has with these bytes.
    fn other_program<'h>(&'h self, other: &'h Self) -> Option<&'h str> {
        let [own, others] = [self, other].map(|header| BTreeSet::from_iter(header.probe.lines().skip(1)));
        own.symmetric_difference(&others).find_map(|&line| Some(line.rsplit_once(' ')?.0))
    }

    /// Whether it tells how runs begin, and which programs they had.
    pub fn is_probed(&self) -> bool {
        self.probe != UNPROBED
    }

    /// Runs a seed of this journal again, and says if it ends differently now. That shows changes which come too late for the probe.
    pub fn contradiction(&self, stored: &Outcome, scenario: &dyn AnyScenario) -> Option<String> {
        let now = Outcome::guarded(scenario, stored.class, self.order.parse().ok()?, stored.seed);
        (now.digest != stored.digest || now.verdict != stored.verdict).then(|| CODE.into())
    }

    /// The seeds of this part. Parts are contiguous, and differ in size by one at most.
    pub fn part(&self) -> Range<u64> {
        let (part, parts) = (u128::from(self.shard.0), u128::from(self.shard.1.max(1)));
        let edge = |number: u128| self.from + (u128::from(self.seeds) * number / parts) as u64;
        edge(part.saturating_sub(1))..edge(part)
    }

    /// How this sweep differs from another, parts aside; nothing if it does not.
    pub fn difference(&self, other: &Self) -> Option<String> {
        let pairs = [
            ("version of faultlab", &self.version, &other.version),
            ("pattern", &self.pattern, &other.pattern),
            (TEXT, &self.file_digest, &other.file_digest),
            ("mix", &self.mix, &other.mix),
            ("order of messages", &self.order, &other.order),
        ];
        match pairs.into_iter().find(|(_, one, another)| one != another) {
            // Digests tell a reader nothing.
            Some((TEXT, ..)) => return Some(format!("the {TEXT} differs")),
            Some((what, one, another)) => return Some(format!("the {what} differs: {one} and {another}")),
            None => {}
        }
        if let Some(name) = self.other_program(other) {
            return Some(format!("the programs differ: {name} is not the same file"));
        }
        if self.probe != other.probe {
            return Some(CODE.into());
        }
        let range = |header: &Self| format!("{} from {}", header.seeds, header.from);
        ((self.from, self.seeds) != (other.from, other.seeds))
            .then(|| format!("the seeds differ: {} and {}", range(self), range(other)))
    }

    /// Whether another sweep begins with all of this one, and has more seeds.
    pub fn grows_into(&self, other: &Self) -> bool {
        let whole = self.shard == (1, 1) && other.shard == (1, 1);
        whole && self.seeds < other.seeds && Self { seeds: other.seeds, ..self.clone() }.difference(other).is_none()
    }
}

/// Runs the plan of one fixed seed in each class of the mix, for its first events, and digests what came of them.
fn probe(scenario: &dyn AnyScenario, mix: Mix, orders: Orders) -> String {
    let probed = |(class, _)| Outcome::of_start(scenario, class, orders, PROBED, PROBED_EVENTS).line();
    let lines: String = mix.classes().map(probed).collect();
    format!("{:032x}/{PROBED_EVENTS}", Digest::of(&lines))
}

impl Outcome {
    /// As a line of the journal.
    pub fn line(&self) -> String {
        serde_json::to_string(self).expect("an outcome is plain data") + "\n"
    }
}

/// Why a journal cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BadJournal {
    /// It cannot be read.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// It was written in a format of which this version knows nothing.
    #[error("it is a journal of format {0}, and this version of faultlab reads format {FORMAT}")]
    Format(u64),
    /// The first line is no header.
    #[error("its first line is not the header of a sweep: {0}")]
    Header(String),
    /// A line is no outcome.
    #[error("line {line} is not the outcome of a seed: {reason}")]
    Outcome {
        /// Which line, counted from one.
        line: u64,
        reason: String,
    },
    /// A line is of another seed than the one that should follow.
    #[error("line {line} is of seed {found}, where seed {expected} should follow")]
    Order {
        /// Which line, counted from one.
        line: u64,
        /// Which seed it is of.
        found: u64,
        /// Which seed it should be of.
        expected: u64,
    },
}

/// A journal that is being read.
pub struct Reader<R> {
    lines: R,
    line: u64,
    buffer: Vec<u8>,
    /// The bytes of the lines that were whole.
    sound: u64,
}

impl<R: BufRead> Reader<R> {
    pub fn new(lines: R) -> Self {
        Self { lines, line: 0, buffer: Vec::new(), sound: 0 }
    }

    /// How many bytes the whole lines read so far take: what follows them was torn.
    pub fn sound(&self) -> u64 {
        self.sound
    }

    /// The next whole line that is not blank.
    fn next(&mut self) -> io::Result<Option<&[u8]>> {
        loop {
            self.buffer.clear();
            self.lines.read_until(b'\n', &mut self.buffer)?;
            if self.buffer.last() != Some(&b'\n') {
                return Ok(None);
            }
            self.line += 1;
            self.sound += self.buffer.len() as u64;
            if !self.buffer.trim_ascii().is_empty() {
                return Ok(Some(&self.buffer));
            }
        }
    }

    /// The header; none if not even that was written whole.
    pub fn header(&mut self) -> Result<Option<Header>, BadJournal> {
        let Some(line) = self.next()? else { return Ok(None) };
        let line = decode("sweep.jsonl", line).map_err(|error| BadJournal::Header(error.message))?;
        let value: serde_json::Value =
            serde_json::from_str(&line).map_err(|error| BadJournal::Header(error.to_string()))?;
        match value.get("format_version").and_then(serde_json::Value::as_u64) {
            Some(format) if format != u64::from(FORMAT) => return Err(BadJournal::Format(format)),
            _ => {}
        }
        let header: Header = serde_json::from_value(value).map_err(|error| BadJournal::Header(error.to_string()))?;
        let (part, parts) = header.shard;
        if header.from.checked_add(header.seeds).is_none() || part == 0 || part > parts {
            return Err(BadJournal::Header("its seeds or its part make no sense".into()));
        }
        Ok(Some(header))
    }

    /// Hands over the outcomes, which must be of these seeds in order, and returns the seeds that are missing at the end.
    pub fn outcomes(&mut self, seeds: Range<u64>, hear: &mut dyn FnMut(Outcome)) -> Result<Range<u64>, BadJournal> {
        let mut expected = seeds.start;
        while let Some(line) = self.next()? {
            let (outcome, length) = (serde_json::from_slice::<Outcome>(line), line.len() as u64);
            let line = self.line;
            let mut outcome = match outcome {
                Ok(outcome) => outcome,
                // What a machine that lost power left at the end is as good as nothing.
                Err(_) if self.lines.fill_buf()?.is_empty() => {
                    self.sound -= length;
                    break;
                }
                Err(error) => return Err(BadJournal::Outcome { line, reason: error.to_string() }),
            };
            if expected >= seeds.end {
                let reason = "the part that this journal is of has no more seeds".into();
                return Err(BadJournal::Outcome { line, reason });
            }
            if outcome.seed != expected {
                return Err(BadJournal::Order { line, found: outcome.seed, expected });
            }
            expected += 1;
            let first = outcome.first.iter_mut().map(|first| &mut first.property);
            first.chain(&mut outcome.others).chain(&mut outcome.unknown).for_each(migrate::rename);
            hear(outcome);
        }
        Ok(expected..seeds.end)
    }
}
