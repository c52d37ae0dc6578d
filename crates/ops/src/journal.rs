//! Journals of sweeps: continuing one, and merging the parts of a sweep into one.
//!
//! The format is in `faultlab_search::explore::journal`. The caller opens the files, and passes their
//! names for messages.

use crate::api::json;
use crate::{Error, Result};
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use faultlab_scenario::AnyScenario;
use faultlab_search::explore::journal::{BadJournal, Header, Reader};
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::tally::Tally;
use serde::{Deserialize, Serialize};
use std::io::{self, BufRead, Write};
use std::ops::Range;

/// The first line of a journal. `set` has the values of `--set`, without which its seeds give other runs.
#[derive(Deserialize, Serialize)]
struct FirstLine {
    #[serde(flatten)]
    header: Header,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    set: Vec<String>,
}

pub fn first_line(header: &Header, changes: &[String]) -> String {
    json::line(&FirstLine { header: header.clone(), set: changes.to_vec() })
}

/// The values of `--set` with which a journal was written, as far as it tells.
pub fn stored_changes(journal: impl BufRead) -> Vec<String> {
    let first = serde_json::Deserializer::from_reader(journal).into_iter::<FirstLine>().next();
    first.and_then(|line| line.ok()).map(|line| line.set).unwrap_or_default()
}

/// The other version of Faultlab that wrote a journal, if one did. It may have generated other plans,
/// so its results cannot be continued.
pub fn other_version(journal: impl BufRead, header: &Header) -> Option<String> {
    let found = Reader::new(journal).header().ok()??;
    (found.version != header.version).then_some(found.version)
}

/// What a journal holds of the sweep that is to go on.
pub struct Resumed {
    /// Where its whole outcomes lie, in bytes.
    pub outcomes: Range<u64>,
    /// The seeds that it lacks.
    pub left: Range<u64>,
    /// Whether it is that of the same sweep with fewer seeds, and so needs the new first line.
    pub grows: bool,
}

/// Reads a journal for the sweep of `header`, and tells `hear` of each outcome. `None` if it is empty.
pub fn resume(
    name: &str,
    journal: impl BufRead,
    header: &Header,
    scenario: &dyn AnyScenario,
    hear: &mut dyn FnMut(Outcome),
) -> Result<Option<Resumed>> {
    const HELP: &str = "replace it with --fresh, or choose another folder with --out";
    let another = |difference| Error::input(format!("{name} is the journal of another sweep: {difference}"), HELP);
    let mut reader = Reader::new(journal);
    let Some(found) = reader.header().map_err(|error| bad(name, &error, HELP))? else { return Ok(None) };
    let (start, grows) = (reader.sound(), found.grows_into(header));
    let part = |header: &Header| format!("{}/{}", header.shard.0, header.shard.1);
    let other_part = (found.shard != header.shard)
        .then(|| format!("it is part {}, and this is part {}", part(&found), part(header)));
    if let Some(difference) = found.difference(header).or(other_part).filter(|_| !grows) {
        return Err(another(difference));
    }
    let mut last = None;
    let left = reader.outcomes(header.part(), &mut |outcome| {
        last = Some(outcome.clone());
        hear(outcome);
    });
    let left = left.map_err(|error| bad(name, &error, HELP))?;
    match last.and_then(|last| header.contradiction(&last, scenario)) {
        Some(difference) => Err(another(difference)),
        None => Ok(Some(Resumed { outcomes: start..reader.sound(), left, grows })),
    }
}

fn bad(name: &str, error: &BadJournal, help: &str) -> Error {
    Error::input(format!("{name}: {error}"), help)
}

/// The journal of a finished sweep or of a part of one, whose header was read.
pub struct Part<R> {
    pub name: String,
    pub header: Header,
    reader: Reader<R>,
}

impl<R: BufRead> Part<R> {
    pub fn read(name: String, journal: R) -> Result<Self> {
        let help = "name the sweep.jsonl of a sweep, or the folder that holds it";
        let mut reader = Reader::new(journal);
        match reader.header().map_err(|error| bad(&name, &error, help))? {
            Some(header) => Ok(Self { name, header, reader }),
            None => Err(Error::input(format!("{name} is empty"), help)),
        }
    }

    /// Refuses the part unless it has all its seeds.
    fn each_outcome(mut self, hear: &mut dyn FnMut(Outcome)) -> Result<()> {
        let help = "a journal is only written by `faultlab sweep`: run that part again with --fresh";
        let left = self.reader.outcomes(self.header.part(), hear).map_err(|error| bad(&self.name, &error, help))?;
        let seeds = match left.end.saturating_sub(left.start) {
            0 => return Ok(()),
            1 => format!("seed {}", left.start),
            _ => format!("the seeds from {} to {}", left.start, left.end - 1),
        };
        let (number, parts) = self.header.shard;
        let help = format!("its sweep was interrupted: run it again with --shard {number}/{parts} to continue");
        Err(Error::input(format!("{} lacks {seeds}", self.name), help))
    }
}

/// The parts from the first to the last, if they are all of one sweep and each is there once.
pub fn in_order<R>(mut parts: Vec<Part<R>>) -> Result<Vec<Part<R>>> {
    parts.order_by_key(|part| part.header.shard);
    let first = &parts[0];
    for other in &parts[1..] {
        let apart = (first.header.shard.1 != other.header.shard.1).then(|| {
            format!("one is cut into {} parts, the other into {}", first.header.shard.1, other.header.shard.1)
        });
        if let Some(difference) = first.header.difference(&other.header).or(apart) {
            let message = format!("{} and {} belong to different sweeps: {difference}", first.name, other.name);
            return Err(Error::input(message, "name the parts of one sweep"));
        }
    }
    let twice = parts.windows(2).find(|pair| pair[0].header.shard == pair[1].header.shard);
    if let Some([one, other]) = twice {
        let (part, parts) = one.header.shard;
        let message = format!("{} and {} are both part {part} of {parts}", one.name, other.name);
        return Err(Error::input(message, "name each part once"));
    }
    let there: OrderedSet<u64> = parts.iter().map(|part| part.header.shard.0).collect();
    let all = first.header.shard.1;
    if let Some(missing) = (1..=all).find(|number| !there.contains(number)) {
        let message = format!("part {missing} of {all} is missing");
        return Err(Error::input(message, format!("run it with --shard {missing}/{all}, and name it too")));
    }
    Ok(parts)
}

/// Writes the outcomes of parts that are [`in_order`], and counts them. The outer error is that of `out`.
pub fn merge(parts: Vec<Part<impl BufRead>>, out: &mut impl Write) -> io::Result<Result<Tally>> {
    let (mut tally, mut written) = (Tally::default(), Ok(()));
    let mut copy = |outcome| {
        tally.add(&outcome);
        if written.is_ok() {
            written = out.write_all(json::line(&outcome).as_bytes());
        }
    };
    let read = parts.into_iter().try_for_each(|part| part.each_outcome(&mut copy));
    written.and_then(|()| out.flush())?;
    Ok(read.map(|()| tally))
}
