//! Jepsen's notation for histories of transactions.
//!
//! A history is a sequence of maps, one for each event, in the order in which the events happened; or one vector or list
//! of such maps. Line breaks mean nothing.
//!
//! ```text
//! {:type :invoke, :f :txn, :process 3, :time 10, :index 0, :value [[:append 5 1] [:r 5 nil]]}
//! {:type :ok,     :f :txn, :process 3, :time 19, :index 1, :value [[:append 5 1] [:r 5 [1]]]}
//! ```
//!
//! `:type` (`:invoke`, `:ok`, `:fail` or `:info`) and `:value` are needed. `:process` is an integer; events without one are
//! those of a single unnamed client. `:index` must go up if it is there. `:time` is kept for people: the order of the lines
//! is the order of the events. `:f` and other entries mean nothing here, because every operation is a transaction.
//! Operations are `[:append key integer]` and `[:w key integer]`, and `[:r key result]`, where only a committed transaction
//! has a result. `nil` is the initial state: an empty list, or a register never written. A key may be any value. Events whose
//! process is `:nemesis` report faults and are skipped.

use super::builder::{Builder, Event, NO_PROCESS, Phase};
use super::history::{History, Workload};
use super::operations::{self, Value};
use crate::edn::{Form, Kind, Mistake, Reader};
use crate::history::BadHistory;

fn bad(line: u32, problem: impl Into<String>) -> BadHistory {
    BadHistory::at(line, problem, <Form as Value>::EXAMPLE)
}

fn unreadable(Mistake { line, problem }: Mistake) -> BadHistory {
    bad(line, problem)
}

/// Reads a history. Without a `workload`, the first operation that tells decides which it is.
///
/// # Errors
///
/// If the text is no such history: with the line and what was expected there.
pub fn read(text: &str, workload: Option<Workload>) -> Result<History, BadHistory> {
    let mut reader = Reader::new(text);
    let mut builder = Builder::new(workload);
    let outer = reader.open_sequence();
    while let Some(form) = reader.next_in(outer).map_err(unreadable)? {
        if let Some(event) = event(&form, &mut builder)? {
            builder.event(event)?;
        }
    }
    if outer.is_some()
        && let Some(form) = reader.next_in(None).map_err(unreadable)?
    {
        return Err(bad(form.line, format!("expected the end of the file, found {}", form.kind.what())));
    }
    builder.finish()
}

/// The entries of an event's map.
#[derive(Default)]
struct Entries<'a, 'b> {
    phase: Option<&'b Form<'a>>,
    process: Option<&'b Form<'a>>,
    time: Option<&'b Form<'a>>,
    index: Option<&'b Form<'a>>,
    value: Option<&'b Form<'a>>,
}

fn entries<'a, 'b>(form: &'b Form<'a>) -> Result<Entries<'a, 'b>, BadHistory> {
    let Kind::Map(map) = &form.kind else {
        return Err(expected("an event, which is a map such as {:type :ok, :f :txn, ...}", form));
    };
    let mut entries = Entries::default();
    for (name, value) in map {
        let Kind::Keyword(word) = name.kind else { continue };
        let entry = match word {
            "type" => &mut entries.phase,
            "process" => &mut entries.process,
            "time" => &mut entries.time,
            "index" => &mut entries.index,
            "value" => &mut entries.value,
            _ => continue,
        };
        if entry.replace(value).is_some() {
            return Err(bad(name.line, format!("the entry :{word} is there twice")));
        }
    }
    Ok(entries)
}

/// The event that a map stands for; `None` if it tells of a fault.
fn event(form: &Form, builder: &mut Builder) -> Result<Option<Event>, BadHistory> {
    let entries = entries(form)?;
    let process = match entries.process {
        None | Some(Form { kind: Kind::Nil, .. }) => NO_PROCESS,
        Some(Form { kind: Kind::Int(process), .. }) => *process,
        Some(Form { kind: Kind::Keyword("nemesis"), .. }) => return Ok(None),
        Some(other) => return Err(expected("an integer as :process", other)),
    };
    let phase = match entries.phase {
        None => return Err(bad(form.line, "this event has no :type")),
        Some(phase) => match phase.kind {
            Kind::Keyword("invoke") => Phase::Invoke,
            Kind::Keyword("ok") => Phase::Ok,
            Kind::Keyword("fail") => Phase::Fail,
            Kind::Keyword("info") => Phase::Info,
            _ => return Err(expected(":invoke, :ok, :fail or :info as :type", phase)),
        },
    };
    let integer = |entry: Option<&Form>, name: &str| match entry {
        None => Ok(None),
        Some(Form { kind: Kind::Nil, .. }) => Ok(None),
        Some(Form { kind: Kind::Int(number), .. }) => Ok(Some(*number)),
        Some(other) => Err(expected(&format!("an integer as :{name}"), other)),
    };
    let (time, index) = (integer(entries.time, "time")?, integer(entries.index, "index")?);
    let ops = operations::read(entries.value, form.line, phase, builder)?;
    Ok(Some(Event { line: form.line, phase, process, index, time, ops }))
}

fn expected(what: &str, found: &Form) -> BadHistory {
    bad(found.line, format!("expected {what}, found {}", found.kind.what()))
}
