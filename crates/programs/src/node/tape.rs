//! What the programs of a run read and wrote, step by step. As a file it has one JSON object for each step.
//!
//! The first step has the version of the format. Version 1 has none. `migrate` has the rules of each.

use super::damage;
use super::finding::is_fatal;
use super::life::{NO_CONNECTION, NO_PROCESS};
use super::migrate::{Rules, VERSION};
use super::session::{Plan, STARTS_AGAIN};
use super::stop::Stop;
use crate::message::excerpt;
use crate::wire;
use faultlab_core::actor::Cue;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_ptrace::{Clocks, Content, DiskRequest, Event, Notice, Packet, Step};
use serde::de::Error as _;
use serde::{Deserialize, Serialize};
use std::io::{self, Write};
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

/// How many lines of a node's log explain a stop.
const LAST_LINES: usize = 32;

#[derive(Deserialize, Serialize)]
pub(crate) struct Entry {
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u32>,
    pub(crate) node: u32,
    pub(super) clocks: Clocks,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) input: Option<String>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) events: Vec<Event>,
    pub(crate) step: Arc<Step>,
}

impl Entry {
    /// One whose step has yet to be made.
    pub(super) fn new(node: NodeId, clocks: Clocks, input: Option<String>, events: Vec<Event>) -> Self {
        Self { version: None, node: node.0, clocks, input, events, step: Arc::default() }
    }

    /// For how long the program has set its next timer.
    pub(crate) fn wait(&self) -> Option<Span> {
        self.step.wake?.checked_sub(self.clocks.steady).map(Span::from_nanos)
    }

    /// Whether the program did in this step what a fault waits for.
    pub(super) fn gives(&self, cue: &Cue) -> bool {
        match cue {
            Cue::Log(text) => self.step.log.iter().any(|line| line.contains(text)),
            Cue::Bytes(text) => {
                let arrived = self
                    .events
                    .iter()
                    .filter_map(|it| if let Event::Packet(packet) = it { Some(packet) } else { None });
                arrived.chain(&self.step.packets).any(|Packet { content, .. }| {
                    matches!(content, Content::Data(bytes) | Content::Datagram(bytes) if wire::find(bytes, text.as_bytes()).is_some())
                })
            }
            Cue::Disk { call, file } => self.step.disk.iter().any(|request| {
                let (DiskRequest::Change(text) | DiskRequest::SyncOf(_, text)) = request else { return false };
                let (verb, files) = call_and_files(text);
                call.as_ref().is_none_or(|calls| calls.split('|').any(|call| call == verb))
                    && file.as_ref().is_none_or(|glob| files.iter().any(|name| damage::matches(glob, name)))
            }),
        }
    }
}

/// Reads a request to a disk, such as `write 5 bytes at 0 of FILE`, `rename FILE to FILE` or `truncate FILE to 5 bytes`.
pub(crate) fn call_and_files(text: &str) -> (&str, Vec<&str>) {
    let (call, rest) = text.split_once(' ').unwrap_or_default();
    let files = if call == "write" { rest.split_once(" of ").unwrap_or_default().1 } else { rest };
    (call, files.split(" to ").take(if call == "rename" { 2 } else { 1 }).collect())
}

#[derive(Default)]
pub struct Tape {
    is_claimed: AtomicBool,
    /// The version of its file, if it was read from one.
    version: OnceLock<u32>,
    entries: Mutex<Vec<Arc<Entry>>>,
    /// When each step took place. The clocks of a node may show other times.
    pub(super) times: Mutex<Vec<Time>>,
    /// The faults of the run in words, if a trace was kept.
    faults: OnceLock<Vec<(Time, String)>>,
    pub(super) plan: OnceLock<Arc<Plan>>,
    pub(super) stop: OnceLock<Stop>,
    /// How far the run has come: in events, and in words.
    pub(crate) progress: Mutex<(u64, String)>,
}

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// The last lines of a log.
pub(crate) fn last_of<'a>(log: impl DoubleEndedIterator<Item = &'a String>) -> Vec<String> {
    let mut log = log.rev();
    let mut last: Vec<String> = log.by_ref().take(LAST_LINES).map(|line| excerpt(line)).collect();
    // Go may print the stacks of many goroutines behind its message.
    if last.iter().any(|line| line.starts_with("goroutine ")) && !last.iter().any(|line| is_fatal(line)) {
        last.extend(log.find(|line| is_fatal(line)).map(|line| excerpt(line)));
    }
    last.reverse();
    last
}

impl Tape {
    /// Whether the caller is the first, and has to record.
    pub(super) fn claim(&self) -> bool {
        !self.is_claimed.swap(true, Ordering::Relaxed)
    }

    /// Takes the steps of a whole run of the same scenario, unless it has its own.
    pub(crate) fn adopt(&self, other: &Self) {
        let mut entries = lock(&self.entries);
        if self.claim() {
            entries.clone_from(&lock(&other.entries));
        }
    }

    /// Whether it was read from a file.
    pub fn is_read(&self) -> bool {
        self.version.get().is_some()
    }

    /// The rules under which it was recorded.
    pub(crate) fn rules(&self) -> Rules {
        Rules::of(self.version())
    }

    fn version(&self) -> u32 {
        self.version.get().copied().unwrap_or(VERSION)
    }

    pub(super) fn record(&self, mut entry: Entry) -> Arc<Entry> {
        let mut entries = lock(&self.entries);
        entry.version = entries.is_empty().then_some(VERSION);
        let entry = Arc::new(entry);
        entries.push(entry.clone());
        entry
    }

    /// The step with this index, if it was recorded for the same input.
    pub(super) fn replay(&self, index: usize, wanted: &Entry) -> Option<Arc<Entry>> {
        let is_same = |entry: &&Arc<Entry>| {
            (entry.node, entry.clocks) == (wanted.node, wanted.clocks)
                && entry.input == wanted.input
                && entry.events == wanted.events
        };
        lock(&self.entries).get(index).filter(is_same).cloned()
    }

    pub(crate) fn entries(&self, indexes: Range<usize>) -> Vec<Arc<Entry>> {
        lock(&self.entries).iter().skip(indexes.start).take(indexes.len()).cloned().collect()
    }

    /// The steps that a run has made, each with its time.
    pub(crate) fn timed(&self) -> Vec<(Time, Arc<Entry>)> {
        let times = lock(&self.times).clone();
        times.into_iter().zip(lock(&self.entries).iter().cloned()).collect()
    }

    pub(crate) fn plan(&self) -> Option<&Plan> {
        self.plan.get().map(|plan| &**plan)
    }

    pub(crate) fn set_faults(&self, faults: Vec<(Time, String)>) {
        self.faults.get_or_init(|| faults);
    }

    pub(crate) fn faults(&self) -> Vec<(Time, String)> {
        self.faults.get().cloned().unwrap_or_default()
    }

    /// Why the programs were stopped, if they were.
    pub fn stop(&self) -> Option<&Stop> {
        self.stop.get()
    }

    /// Those of a node among so many steps of the run.
    pub(crate) fn entries_of(&self, node: NodeId, steps: usize) -> Vec<Arc<Entry>> {
        lock(&self.entries).iter().take(steps).filter(|entry| entry.node == node.0).cloned().collect()
    }

    /// Gives `read` the lines of a node's log after so many steps of the run. The last may lack its end.
    pub(crate) fn read_log<T>(&self, node: NodeId, steps: usize, read: impl FnOnce(&[&str]) -> T) -> T {
        let own = self.entries_of(node, steps);
        let last_whole = own.iter().rposition(|entry| !entry.step.log.is_empty()).unwrap_or(0);
        let unfinished: String = own[last_whole..].iter().map(|entry| entry.step.unfinished_log.as_str()).collect();
        let lines = own.iter().flat_map(|entry| &entry.step.log).chain(Some(&unfinished).filter(|it| !it.is_empty()));
        read(&lines.map(String::as_str).collect::<Vec<_>>())
    }

    /// The last whole lines of that log.
    pub(crate) fn last_lines(&self, node: NodeId, steps: usize) -> Vec<String> {
        last_of(self.entries_of(node, steps).iter().flat_map(|entry| &entry.step.log))
    }

    /// The same for the last of its programs that has ended. Those before and after it had other things to say.
    pub(crate) fn last_words(&self, node: NodeId, steps: usize) -> Vec<String> {
        let entries = self.entries_of(node, steps);
        let own: Vec<&Step> = entries.iter().map(|entry| &*entry.step).collect();
        let Some(end) = own.iter().rposition(|step| step.trouble.is_some()) else { return Vec::new() };
        let parts = |step: &&Step| step.trouble.is_some() || step.notes.iter().any(|it| it.starts_with(STARTS_AGAIN));
        let start = own[..end].iter().rposition(parts).map_or(0, |before| before + 1);
        last_of(own[start..=end].iter().flat_map(|step| &step.log))
    }

    /// How far the run has come, in words.
    pub fn progress(&self) -> String {
        lock(&self.progress).1.clone()
    }

    /// The first node that logged such a line, and up to `most` lines of its log from there on.
    pub(crate) fn log_from(&self, is_first: &dyn Fn(&str) -> bool, most: usize) -> Option<(NodeId, Vec<String>)> {
        let entries = lock(&self.entries);
        let node = entries.iter().find(|entry| entry.step.log.iter().any(|line| is_first(line)))?.node;
        let log = entries.iter().filter(|entry| entry.node == node).flat_map(|entry| &entry.step.log);
        Some((NodeId(node), log.skip_while(|line| !is_first(line)).take(most).map(|line| excerpt(line)).collect()))
    }

    /// Whether a program has opened this file of `[config.files]`.
    pub(crate) fn has_opened(&self, name: &String) -> bool {
        lock(&self.entries).iter().any(|entry| entry.step.opened.contains(name))
    }

    /// Where the simulation differed from Linux in a way that may hide or cause a finding, within so many steps.
    pub(crate) fn doubts(&self, steps: usize) -> Vec<String> {
        self.notices(steps, |step| step.notices.iter().filter_map(Notice::doubt).collect())
    }

    /// The remarks, which cannot change what the verdict means.
    pub(crate) fn remarks(&self) -> Vec<String> {
        self.notices(usize::MAX, |step| step.notices.iter().filter_map(Notice::remark).collect())
    }

    /// The faults of processes that have found nothing to strike.
    pub(crate) fn missed_faults(&self) -> Vec<String> {
        self.notices(usize::MAX, |step| {
            let is_miss = |note: &&str| note.starts_with(damage::NO_FILE) || [NO_CONNECTION, NO_PROCESS].contains(note);
            step.notes.iter().map(String::as_str).filter(is_miss).collect()
        })
    }

    /// Each text once, whatever its path, with the first node that caused it and the last line that this node had logged by then.
    fn notices(&self, steps: usize, texts: fn(&Step) -> Vec<&str>) -> Vec<String> {
        let entries = lock(&self.entries);
        let mut known = Vec::new();
        let mut found = Vec::new();
        for (place, entry) in entries.iter().take(steps).enumerate() {
            for text in texts(&entry.step) {
                // A compiler may try to write to hundreds of files.
                let kind: Vec<&str> = text.split(' ').filter(|word| !word.starts_with('/')).collect();
                if known.contains(&kind) {
                    continue;
                }
                known.push(kind);
                let mut own = entries[..=place].iter().rev().filter(|earlier| earlier.node == entry.node);
                let last = own.find_map(|earlier| earlier.step.log.iter().rfind(|line| !line.is_empty()));
                let log = last.map(|line| format!(" (its log: {})", excerpt(line))).unwrap_or_default();
                found.push(format!("{} {text}{log}", self.name(NodeId(entry.node))));
            }
        }
        found
    }

    /// Takes the steps of a file in place of a recording.
    pub(crate) fn read(&self, file: &mut dyn io::Read) -> serde_json::Result<()> {
        let entries: Vec<Arc<Entry>> =
            serde_json::Deserializer::from_reader(file).into_iter().collect::<Result<_, _>>()?;
        let version = entries.first().and_then(|first| first.version).unwrap_or(1);
        if version > VERSION {
            return Err(serde_json::Error::custom(format!("it has version {version}, which needs a newer Faultlab")));
        }
        self.version.get_or_init(|| version);
        *lock(&self.entries) = entries;
        self.claim();
        Ok(())
    }

    pub fn write(&self, out: &mut dyn Write) -> io::Result<()> {
        lock(&self.entries).iter().try_for_each(|entry| writeln!(out, "{}", serde_json::to_string(entry)?))?;
        out.flush()
    }

    /// Writes the logs of all nodes in the order of the run, each line with its node and that node's clock.
    pub fn write_logs(&self, out: &mut dyn Write) -> io::Result<()> {
        for entry in lock(&self.entries).iter() {
            let notes = entry.step.notes.iter().map(|note| format!("({note})"));
            for line in notes.chain(entry.step.log.iter().cloned()) {
                writeln!(out, "{} {} {line}", self.name(NodeId(entry.node)), Span::from_nanos(entry.clocks.wall))?;
            }
        }
        out.flush()
    }

    pub(crate) fn name(&self, node: NodeId) -> String {
        let machine = self.plan().and_then(|plan| plan.machines.iter().find(|(other, _)| *other == node));
        machine.map_or_else(|| format!("n{}", node.0), |(_, machine)| machine.name.clone())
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
        assert!(tape.rules().is_version_1);
        let replay = |index, node, clocks, input: Option<&str>, events: &[Event]| {
            tape.replay(index, &Entry::new(NodeId(node), clocks, input.map(String::from), events.into()))
        };
        let entry = replay(0, 1, clocks, Some("ping"), &events).unwrap();
        assert_eq!(entry.step.packets[0].content, Content::Data(b"foobar"[..].into()));
        assert!(replay(1, 1, clocks, Some("ping"), &events).is_none());
        assert!(replay(0, 0, clocks, Some("ping"), &events).is_none());
        assert!(replay(0, 1, Clocks::default(), Some("ping"), &events).is_none());
        assert!(replay(0, 1, clocks, None, &events).is_none());
        assert!(replay(0, 1, clocks, Some("ping"), &[]).is_none());
        let mut written = Vec::new();
        tape.write(&mut written).unwrap();
        assert_eq!(String::from_utf8(written).unwrap(), STORED);
        assert!(tape.read(&mut &STORED.as_bytes()[..60]).is_err(), "a tape that is cut off is refused");
    }

    #[test]
    fn a_stored_warning_without_a_kind_is_a_remark() {
        let tape = Tape::default();
        let stored = STORED.replace(r#""wake":9"#, r#""warnings":["slept",{"doubt":"was refused"}]"#);
        tape.read(&mut stored.as_bytes()).unwrap();
        assert_eq!(tape.remarks(), ["n1 slept"]);
        assert_eq!(tape.doubts(1), ["n1 was refused"]);
    }
}
