//! One table, a row a record, as RFC 4180 has it (with line feeds alone, as most tools write and all read).
//!
//! | column | holds |
//! |---|---|
//! | `id`, `t_ns`, `cause`, `node`, `event` | the same as in `trace.jsonl` |
//! | `peer` | the receiver or the sender of a message |
//! | `name` | the message's kind, the timer, the role, the counter, the impairment or the property |
//! | `text` | what was sent, asked, answered, written or seen |
//! | `outcome` | what became of a message or an operation |
//! | `number` | `waited_ns`, `op`, `incarnation`, `writes`, `lost_writes`, `amount`, `fault` or `by_ns`, whichever the event has |

use super::{Part, name, told};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::{Delivery, DropReason, Outcome, Record, RecordKind, Trace};
use std::borrow::Cow;

/// The first line.
const HEAD: &str = "id,t_ns,cause,node,event,peer,name,text,outcome,number\n";

/// The part of the trace as a table.
pub fn csv(trace: &Trace, part: &Part) -> String {
    let mut out = HEAD.to_owned();
    for record in trace.records.iter().filter(|record| part.holds(record)) {
        let node = |node: Option<NodeId>| node.map_or_else(String::new, |node| harmless(name(trace, node)));
        let cells = Cells::of(record);
        let row = [
            record.id.0.to_string(),
            record.time.as_nanos().to_string(),
            record.cause.map_or_else(String::new, |cause| cause.0.to_string()),
            node(record.node),
            cells.event.into(),
            node(cells.peer),
            harmless(told(trace, cells.name)),
            harmless(told(trace, cells.text)),
            cells.outcome.into(),
            cells.number.map_or_else(String::new, |number| number.to_string()),
        ];
        let row: Vec<Cow<str>> = row.iter().map(|cell| quoted(cell)).collect();
        out.push_str(&row.join(","));
        out.push('\n');
    }
    out
}

/// A text that no spreadsheet takes for a formula: an apostrophe before it says that it is text. Numbers stay numbers.
fn harmless(text: String) -> String {
    let number = || text[1..].starts_with(|c: char| c.is_ascii_digit()) && text.parse::<f64>().is_ok();
    let formula = match text.chars().next() {
        Some('=' | '@' | '\t' | '\r') => true,
        Some('+' | '-') => !number(),
        _ => false,
    };
    if formula { format!("'{text}") } else { text }
}

/// A cell, in quotes if it needs them.
fn quoted(cell: &str) -> Cow<'_, str> {
    match cell.contains(['"', ',', '\n', '\r']) {
        true => format!("\"{}\"", cell.replace('"', "\"\"")).into(),
        false => cell.into(),
    }
}

/// What a kind of record has of the columns that not all have.
#[derive(Default)]
struct Cells<'t> {
    event: &'static str,
    peer: Option<NodeId>,
    name: &'t str,
    text: &'t str,
    outcome: &'static str,
    number: Option<i128>,
}

impl<'t> Cells<'t> {
    fn of(record: &'t Record) -> Self {
        let is = |event| Self { event, ..Self::default() };
        let counts = |event, number: u64| Self { number: Some(number.into()), ..is(event) };
        match &record.what {
            RecordKind::Start { incarnation } => counts("start", (*incarnation).into()),
            RecordKind::Send { to, kind, text, passage: delivery } => {
                Self { peer: Some(*to), name: kind, text, outcome: ending(*delivery), ..is("send") }
            }
            RecordKind::Deliver { from, kind, text, waited } => {
                Self { peer: Some(*from), name: kind, text, ..counts("deliver", waited.as_nanos()) }
            }
            RecordKind::Drop { from, kind, reason } => {
                let outcome = match reason {
                    DropReason::Down => "down",
                    DropReason::InboxFull => "inbox_full",
                };
                Self { peer: *from, name: kind, outcome, ..is("drop") }
            }
            RecordKind::Timer { name, waited } => Self { name, ..counts("timer", waited.as_nanos()) },
            RecordKind::Invoke { op, text } => Self { text, ..counts("invoke", *op) },
            RecordKind::Return { op, text, outcome } => {
                let outcome = match outcome {
                    Outcome::Ok => "ok",
                    Outcome::Failed => "failed",
                    Outcome::Unknown => "unknown",
                };
                Self { text, outcome, ..counts("return", *op) }
            }
            RecordKind::Write { text } => Self { text, ..is("write") },
            RecordKind::Sync { writes } => counts("sync", *writes),
            RecordKind::Role { role } => Self { name: role, ..is("role") },
            RecordKind::Note { name, amount } => Self { name, ..counts("note", *amount) },
            RecordKind::FaultBegin { fault, text, .. } => Self { text, ..counts("fault_begin", (*fault).into()) },
            RecordKind::FaultEnd { fault } => counts("fault_end", (*fault).into()),
            RecordKind::Settle { text, .. } => Self { text, ..is("settle") },
            RecordKind::Crash { lost_writes } => counts("crash", *lost_writes),
            RecordKind::Pause => is("pause"),
            RecordKind::Resume => is("resume"),
            RecordKind::Impaired { by } => Self { name: by.word(), ..is("impaired") },
            RecordKind::Mended { of } => Self { name: of.word(), ..is("mended") },
            RecordKind::TornWrite => is("torn_write"),
            RecordKind::DiskFailed { by } => Self { name: by.word(), ..is("disk_failed") },
            RecordKind::ClockStep { by } => Self { number: Some(by.as_nanos().into()), ..is("clock_step") },
            RecordKind::Panic { text } => Self { text, ..is("panic") },
            RecordKind::Violation { property, text } => Self { name: property, text, ..is("violation") },
        }
    }
}

fn ending(delivery: Delivery) -> &'static str {
    match delivery {
        Delivery::Arrives { .. } => "arrives",
        Delivery::Duplicated { .. } => "duplicated",
        Delivery::Lost => "lost",
        Delivery::Cut => "cut",
        Delivery::Capped => "capped",
        Delivery::Dropped => "dropped",
        Delivery::Corrupted => "corrupted",
        Delivery::Overflowed => "overflowed",
        Delivery::Clogged { .. } => "clogged",
        Delivery::Altered { .. } => "altered",
    }
}

#[cfg(test)]
mod tests {
    use super::harmless;

    #[test]
    fn a_spreadsheet_finds_no_formula_and_all_numbers() {
        for formula in ["=1+1", "@SUM(A1)", "+cmd|' /C calc'!A0", "-2+3", "-inf", "\t=1", "\r=1", "-", "+"] {
            assert_eq!(harmless(formula.into()), format!("'{formula}"));
        }
        for text in ["", "-5", "+1.5", "-1e3", "put k1=1", "a-b"] {
            assert_eq!(harmless(text.into()), text);
        }
    }
}
