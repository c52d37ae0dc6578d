//! Chrome's trace events, which Perfetto and its relatives show.
//!
//! Each node is a process. Its first track has what it handled, as events without length, because simulated handlers take no time; flows lead
//! from where a message was sent to where it was handled. The tracks below have what lasted: roles, operations, being down. What
//! overlaps lies on tracks of its own, since slices of one track may only nest.
//!
//! Times are microseconds with three decimals, so no nanosecond is lost.

use super::messages::{Ending, messages};
use super::{Part, cause, name, rows, tell, told, within};
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::trace::{Outcome, Record, RecordId, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Time};
use faultlab_report::timeline::{FaultSpan, Interval, Timeline};
use faultlab_report::words::words;
use serde::Serialize;
use serde_json::{Map, Value, json};

/// The process of what concerns the world. Nodes come after it.
const WORLD: u32 = 1;

/// An event, in the order in which the format's description has the fields.
#[derive(Serialize)]
struct Event {
    name: String,
    cat: &'static str,
    /// The phase: `X` for something with a length, `i` for a moment, `s` and `f` for the ends of a flow, `M` for names.
    ph: char,
    ts: f64,
    #[serde(skip_serializing_if = "Option::is_none")]
    dur: Option<f64>,
    pid: u32,
    tid: u32,
    #[serde(skip_serializing_if = "Option::is_none")]
    id: Option<u64>,
    /// A flow ends in the event around its end, not in the next one.
    #[serde(skip_serializing_if = "Option::is_none")]
    bp: Option<char>,
    /// How far a moment reaches: `g` for all tracks.
    #[serde(skip_serializing_if = "Option::is_none")]
    s: Option<char>,
    #[serde(skip_serializing_if = "Map::is_empty")]
    args: Map<String, Value>,
}

struct Slice {
    during: Interval,
    name: String,
    args: Value,
}

/// The part of the trace as a file for Perfetto.
pub fn perfetto(trace: &Trace, part: &Part) -> String {
    let mut file = File { trace, part, events: Vec::new(), tracks: WORLD + trace.header.nodes.len() as u32 };
    let timeline = Timeline::of(trace);
    file.name_process(WORLD, "faults");
    let faults = timeline.faults.iter().map(|fault| file.slice(fault.during, fault.text, fault_args(fault))).collect();
    file.lay(WORLD, "faults", "fault", faults);
    let mut inputs = OrderedMap::new();
    for node in (0..trace.header.nodes.len() as u32).map(NodeId).filter(|node| part.on(Some(*node))) {
        file.name_process(pid(node), &name(trace, node));
        inputs.insert(node, file.track(pid(node), "handled"));
        file.lasting(node, &timeline);
    }
    file.handled(&inputs);
    // By time, and otherwise as they are: a flow belongs to the event before it.
    file.events.sort_by(|one, other| one.ts.total_cmp(&other.ts));
    let events: Vec<String> = file.events.iter().map(line).collect();
    let about =
        json!({ "title": trace.header.title, "seed": trace.header.seed.to_string(), "faultlab": trace.header.version });
    format!("{{\"displayTimeUnit\":\"ns\",\"otherData\":{about},\"traceEvents\":[\n{}\n]}}\n", events.join(",\n"))
}

fn line(event: &Event) -> String {
    serde_json::to_string(event).expect("an event is plain data")
}

fn pid(node: NodeId) -> u32 {
    WORLD + 1 + node.0
}

fn micros(time: Time) -> f64 {
    time.as_nanos() as f64 / 1e3
}

fn fault_args(fault: &FaultSpan) -> Value {
    if fault.fault == FaultSpan::SETTLING { json!({}) } else { json!({ "fault": fault.fault }) }
}

struct File<'t> {
    trace: &'t Trace,
    part: &'t Part,
    events: Vec<Event>,
    /// The greatest number that a process or a track has: no two have the same.
    tracks: u32,
}

impl File<'_> {
    fn put(
        &mut self,
        name: impl Into<String>,
        cat: &'static str,
        ph: char,
        ts: f64,
        (pid, tid): (u32, u32),
    ) -> &mut Event {
        let name = name.into();
        let args = Map::new();
        self.events.push(Event { name, cat, ph, ts, dur: None, pid, tid, id: None, bp: None, s: None, args });
        self.events.last_mut().expect("it was just put there")
    }

    fn name_process(&mut self, pid: u32, name: &str) {
        self.put("process_name", "__metadata", 'M', 0.0, (pid, pid)).args = args(json!({ "name": name }));
        self.put("process_sort_index", "__metadata", 'M', 0.0, (pid, pid)).args = args(json!({ "sort_index": pid }));
    }

    /// A new track of a process.
    fn track(&mut self, pid: u32, name: &str) -> u32 {
        self.tracks += 1;
        let tid = self.tracks;
        self.put("thread_name", "__metadata", 'M', 0.0, (pid, tid)).args = args(json!({ "name": name }));
        tid
    }

    fn slice(&self, during: Interval, name: &str, args: Value) -> Slice {
        Slice { during, name: told(self.trace, name), args }
    }

    /// Puts slices on as many tracks as it takes for none to overlap another. They come by their beginnings.
    fn lay(&mut self, pid: u32, track: &str, cat: &'static str, slices: Vec<Slice>) {
        let window = self.part.time(self.trace);
        let seen =
            slices.into_iter().filter_map(|slice| Some(Slice { during: within(slice.during, window)?, ..slice }));
        let seen: Vec<Slice> = seen.collect();
        let rows = rows(seen.iter().map(|slice| slice.during));
        let tracks: Vec<u32> =
            (0..rows.iter().max().map_or(0, |most| most + 1)).map(|_| self.track(pid, track)).collect();
        for (Slice { during, name, args: about }, row) in seen.into_iter().zip(rows) {
            let event = self.put(name, cat, 'X', micros(during.from), (pid, tracks[row]));
            event.dur = Some(during.to.since(during.from).as_nanos() as f64 / 1e3);
            event.args = args(about);
        }
    }

    /// What a node was and went through.
    fn lasting(&mut self, node: NodeId, timeline: &Timeline) {
        let line = &timeline.lines[node.index()];
        let (down, paused) =
            (line.down.iter().map(|down| (*down, "down")), line.paused.iter().map(|off| (*off, "paused")));
        let impaired = line.impaired.iter().map(|span| (span.during, span.by.word()));
        let mut troubles: Vec<(Interval, &str)> = down.chain(paused).chain(impaired).collect();
        troubles.order_by_key(|(during, _)| during.from);
        if !line.client {
            let roles = line.roles.iter().map(|span| self.slice(span.during, span.role, json!({}))).collect();
            self.lay(pid(node), "role", "role", roles);
        }
        let troubles = troubles.into_iter().map(|(during, what)| self.slice(during, what, json!({}))).collect();
        self.lay(pid(node), "trouble", "trouble", troubles);
        let operations = timeline.operations.iter().filter(|operation| operation.client == node).map(|operation| {
            let end = operation.ended.map_or(timeline.horizon(), |(time, _)| time);
            let outcome = match operation.ended {
                Some((_, Outcome::Ok)) => "ok",
                Some((_, Outcome::Failed)) => "failed",
                Some((_, Outcome::Unknown)) => "unknown",
                None => "still open",
            };
            let during = Interval { from: operation.invoked, to: end };
            self.slice(during, operation.text, json!({ "op": operation.op, "outcome": outcome }))
        });
        let operations = operations.collect();
        self.lay(pid(node), "operations", "operation", operations);
    }

    /// What nodes handled, with the flows between them, and violations.
    fn handled(&mut self, inputs: &OrderedMap<NodeId, u32>) {
        let (trace, part) = (self.trace, self.part);
        let messages = messages(trace, part);
        // A flow has two ends or none.
        let flows = messages.iter().zip(1..).filter_map(|(message, id)| match message.ending {
            Ending::Ended(_, record) if part.at(record.time) && part.at(message.send.time) => {
                Some((message, record, id))
            }
            _ => None,
        });
        let mut leaving: OrderedMap<RecordId, Vec<(u64, &str)>> = OrderedMap::new();
        let mut coming: OrderedMap<RecordId, (u64, &str)> = OrderedMap::new();
        for (message, record, id) in flows {
            leaving.entry(message.send.id).or_default().push((id, message.kind));
            coming.insert(record.id, (id, message.kind));
        }
        for record in trace.records.iter().filter(|record| part.holds(record)) {
            if let RecordKind::Violation { .. } | RecordKind::Panic { .. } = record.what {
                self.violation(record);
                continue;
            }
            let Some((node, tid)) = record.node.and_then(|node| Some((node, *inputs.get(&node)?))) else { continue };
            let (place, ts) = ((pid(node), tid), micros(record.time));
            let text = tell(trace, record);
            let event = self.put(title(&record.what), "event", 'X', ts, place);
            event.dur = Some(0.0);
            event.args = args(json!({ "what": text, "record": record.id.0 }));
            if let Some((id, kind)) = coming.get(&record.id) {
                let flow = self.put(*kind, "message", 'f', ts, place);
                (flow.id, flow.bp) = (Some(*id), Some('e'));
            }
            for (id, kind) in leaving.get(&record.id).into_iter().flatten() {
                self.put(*kind, "message", 's', ts, place).id = Some(*id);
            }
        }
    }

    /// A line down all tracks.
    fn violation(&mut self, record: &Record) {
        let text = tell(self.trace, record);
        let node = record.node.or_else(|| self.trace.records[cause(self.trace, record)?].node);
        let pid = node.filter(|node| self.part.on(Some(*node))).map_or(WORLD, pid);
        let event = self.put(text, "violation", 'i', micros(record.time), (pid, pid));
        event.s = Some('g');
    }
}

fn args(value: Value) -> Map<String, Value> {
    match value {
        Value::Object(map) => map,
        _ => Map::new(),
    }
}

/// The short name of an event.
fn title(what: &RecordKind) -> String {
    match what {
        RecordKind::Send { kind, .. } => format!("send {kind}"),
        RecordKind::Deliver { kind, .. } => (*kind).into(),
        RecordKind::Drop { kind, .. } => format!("drop {kind}"),
        RecordKind::Timer { name, .. } => format!("timer {name}"),
        RecordKind::Note { name, .. } => (*name).into(),
        RecordKind::Write { .. } => "write".into(),
        RecordKind::Sync { .. } => "sync".into(),
        RecordKind::Invoke { .. } => "asked".into(),
        RecordKind::Return { .. } => "answers".into(),
        other => words(other, |node| node.to_string()),
    }
}
