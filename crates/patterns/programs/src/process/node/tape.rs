//! What the programs of a run read and wrote, step by step. As a file it has one JSON object for each step.

use super::super::message::{Directory, excerpt};
use super::stop::Stop;
use faultlab_core::engine::{NodeId, Span, Time};
use serde::{Deserialize, Serialize};
use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use tether::{Clocks, Event, Step};

/// How many lines of a node's log explain a stop.
const LAST_LINES: usize = 32;

#[derive(Deserialize, Serialize)]
pub(super) struct Entry {
    pub(super) node: u32,
    pub(super) clocks: Clocks,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) input: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) events: Vec<Event>,
    pub(super) step: Arc<Step>,
}

#[derive(Default)]
#[doc(hidden)]
pub struct Tape {
    is_claimed: AtomicBool,
    entries: Mutex<Vec<Entry>>,
    /// When each step took place. The clocks of a node may show other times.
    pub(super) times: Mutex<Vec<Time>>,
    pub(super) directory: OnceLock<Directory>,
    pub(super) stop: OnceLock<Stop>,
    /// How far the run has come: in events, and in words.
    pub(in super::super) progress: Mutex<(u64, String)>,
}

pub(super) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Tape {
    /// Whether the caller is the first, and has to record.
    pub(super) fn claim(&self) -> bool {
        !self.is_claimed.swap(true, Ordering::Relaxed)
    }

    pub(super) fn record(&self, entry: Entry) {
        lock(&self.entries).push(entry);
    }

    /// The step at this place, if it was recorded for the same input.
    pub(super) fn replay(
        &self,
        place: usize,
        node: NodeId,
        clocks: Clocks,
        input: Option<&str>,
        events: &[Event],
    ) -> Option<Arc<Step>> {
        let is_same = |entry: &&Entry| {
            (entry.node, entry.clocks, entry.input.as_deref(), &entry.events[..]) == (node.0, clocks, input, events)
        };
        lock(&self.entries).get(place).filter(is_same).map(|entry| entry.step.clone())
    }

    /// Why the programs were stopped, if they were.
    #[doc(hidden)]
    pub fn stop(&self) -> Option<&Stop> {
        self.stop.get()
    }

    pub(super) fn last_lines(&self, node: NodeId) -> Vec<String> {
        let entries = lock(&self.entries);
        let log = entries.iter().filter(|entry| entry.node == node.0).flat_map(|entry| &entry.step.log);
        let mut last: Vec<String> = log.rev().take(LAST_LINES).map(|line| excerpt(line)).collect();
        last.reverse();
        last
    }

    /// How far the run has come, in words.
    #[doc(hidden)]
    pub fn progress(&self) -> String {
        lock(&self.progress).1.clone()
    }

    /// The first node that logged such a line, and up to `most` lines of its log from there on.
    pub(in super::super) fn log_from(
        &self,
        is_first: &dyn Fn(&str) -> bool,
        most: usize,
    ) -> Option<(NodeId, Vec<String>)> {
        let entries = lock(&self.entries);
        let node = entries.iter().find(|entry| entry.step.log.iter().any(|line| is_first(line)))?.node;
        let log = entries.iter().filter(|entry| entry.node == node).flat_map(|entry| &entry.step.log);
        Some((NodeId(node), log.skip_while(|line| !is_first(line)).take(most).map(|line| excerpt(line)).collect()))
    }

    /// Each warning once, with the first node that caused it and the last line that this node had logged by then.
    pub(in super::super) fn warnings(&self) -> Vec<String> {
        let entries = lock(&self.entries);
        let mut known = Vec::new();
        let mut found = Vec::new();
        for (place, entry) in entries.iter().enumerate() {
            for warning in &entry.step.warnings {
                if known.contains(&warning) {
                    continue;
                }
                known.push(warning);
                let mut own = entries[..=place].iter().rev().filter(|earlier| earlier.node == entry.node);
                let last = own.find_map(|earlier| earlier.step.log.iter().rfind(|line| !line.is_empty()));
                let log = last.map(|line| format!(" (its log: {})", excerpt(line))).unwrap_or_default();
                found.push(format!("{} {warning}{log}", self.name(NodeId(entry.node))));
            }
        }
        found
    }

    /// Takes the steps of a file in place of a recording.
    #[doc(hidden)]
    pub fn read(&self, file: &mut dyn io::Read) -> serde_json::Result<()> {
        *lock(&self.entries) = serde_json::Deserializer::from_reader(file).into_iter().collect::<Result<_, _>>()?;
        self.claim();
        Ok(())
    }

    #[doc(hidden)]
    pub fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        lock(&self.entries).iter().try_for_each(|entry| writeln!(out, "{}", serde_json::to_string(entry)?))?;
        out.flush()
    }

    /// Writes the logs of all nodes in the order of the run, each line with its node and that node's clock.
    #[doc(hidden)]
    pub fn write_logs(&self, out: &mut dyn Write) -> io::Result<()> {
        for Entry { node, clocks, step, .. } in lock(&self.entries).iter() {
            for line in &step.log {
                writeln!(out, "{} {} {line}", self.name(NodeId(*node)), Span::from_nanos(clocks.wall))?;
            }
        }
        out.flush()
    }

    /// The lines of all logs in the order of the run, each with its time and its node. Long lines are cut short.
    #[doc(hidden)]
    pub fn logs(&self) -> Vec<(Time, String, String)> {
        let mut lines = Vec::new();
        let times = lock(&self.times).clone();
        for (entry, time) in lock(&self.entries).iter().zip(times) {
            lines.extend(entry.step.log.iter().map(|line| (time, self.name(NodeId(entry.node)), excerpt(line))));
        }
        lines
    }

    pub(super) fn name(&self, node: NodeId) -> String {
        self.directory.get().map_or_else(|| format!("n{}", node.0), |directory| directory.name(node))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A step as tapes store it. `Zm9vYmFy` is `foobar` in the test vectors of RFC 4648.
    const STORED: &str = concat!(
        r#"{"node":1,"clocks":{"steady":5,"wall":7},"input":"ping","events":[{"synced":3}],"step":{"output":["pong"],"#,
        r#""packets":[{"from":"10.0.0.2:80","to":"10.0.0.1:32768","content":{"data":"Zm9vYmFy"}}],"wake":9}}"#,
        "\n",
    );

    #[test]
    fn a_stored_step_is_replayed_only_for_its_own_input_and_is_written_as_it_was() {
        let tape = Tape::default();
        tape.read(&mut STORED.as_bytes()).unwrap();
        assert!(!tape.claim(), "a tape that was read records nothing");
        let clocks = Clocks { steady: 5, wall: 7 };
        let events = [Event::Synced(3)];
        let step = tape.replay(0, NodeId(1), clocks, Some("ping"), &events).unwrap();
        assert_eq!(step.packets[0].content, tether::Content::Data(b"foobar"[..].into()));
        assert_eq!(tape.replay(1, NodeId(1), clocks, Some("ping"), &events), None);
        assert_eq!(tape.replay(0, NodeId(0), clocks, Some("ping"), &events), None);
        assert_eq!(tape.replay(0, NodeId(1), Clocks::default(), Some("ping"), &events), None);
        assert_eq!(tape.replay(0, NodeId(1), clocks, None, &events), None);
        assert_eq!(tape.replay(0, NodeId(1), clocks, Some("ping"), &[]), None);
        let mut written = Vec::new();
        tape.write(&mut written).unwrap();
        assert_eq!(String::from_utf8(written).unwrap(), STORED);
        assert!(tape.read(&mut &STORED.as_bytes()[..60]).is_err(), "a tape that is cut off is refused");
    }
}
