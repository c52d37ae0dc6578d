//! `compare --same-faults`: the faults of one scenario in another, such as those of a model in real servers.

use crate::layout::{self, wrapped};
use crate::output::Failure;
use crate::{Context, files, text};
use faultlab_check::Verdict;
use faultlab_core::engine::trace::{Outcome, RecordKind};
use faultlab_core::engine::{Span, Time};
use faultlab_report::words;
use faultlab_scenario::{AnyScenario, RunReport};
use std::path::Path;
use toml::{Table, Value};

/// What the second scenario takes from the first.
const SHARED: [&str; 7] = ["duration", "measure_from", "fault", "nemesis", "network", "disk", "clock"];

/// The roles of a server that takes writes.
const LEADING: [&str; 2] = ["leader", "primary"];

/// Gives the second scenario the faults, the network and the disks of the first. Servers are matched in their order.
pub(super) fn transfer(
    cx: &Context,
    from: &dyn AnyScenario,
    to: &dyn AnyScenario,
    path: &Path,
) -> crate::Result<Box<dyn AnyScenario>> {
    let servers = |scenario: &dyn AnyScenario| -> Vec<String> {
        scenario.nodes().into_iter().filter(|(_, is_client)| !is_client).map(|(name, _)| name).collect()
    };
    let (old, new) = (servers(from), servers(to));
    if old.len() != new.len() {
        let message =
            format!("A has {} servers and B has {}, so they cannot have the same faults", old.len(), new.len());
        return Err(Failure::input(message, "give both the same number of servers"));
    }
    let mut source = from.document().0;
    let mut document = to.document();
    for key in SHARED {
        document.0.remove(key);
        if let Some(mut value) = source.remove(key) {
            rename(&mut value, &old, &new);
            document.0.insert(key.into(), value);
        }
    }
    // These were written for its own faults and duration.
    document.0.remove("expect");
    document.0.get_mut("workload").and_then(Value::as_table_mut).map(|workload| workload.remove("until"));
    let name = files::file_of(path).display().to_string();
    faultlab_scenario::load(&cx.patterns, &name, &document.text(&[])).map_err(|error| {
        let first = error.problems().next();
        let message = format!("{name} cannot have the faults of A: {}", first.map_or("", |problem| &problem.message));
        Failure::input(message, first.and_then(|problem| problem.help.as_deref()).unwrap_or("change the faults of A"))
    })
}

fn rename(value: &mut Value, old: &[String], new: &[String]) {
    match value {
        Value::String(name) => {
            if let Some(place) = old.iter().position(|known| known == name) {
                name.clone_from(&new[place]);
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| rename(item, old, new)),
        Value::Table(table) => Table::iter_mut(table).for_each(|(_, item)| rename(item, old, new)),
        _ => {}
    }
}

/// What one run measured. The times count from its first fault.
pub(super) struct Figures {
    has_passed: bool,
    /// Its seed and the reason, if its verdict is unknown.
    doubt: Option<(u64, String)>,
    latency: Option<Span>,
    failover: Option<Span>,
    outage: Option<Span>,
}

impl Figures {
    pub(super) fn of(report: &RunReport) -> Self {
        let records = report.trace.iter().flat_map(|trace| &trace.records);
        let later = records.skip_while(|record| !matches!(record.what, RecordKind::FaultBegin { .. }));
        let fault = later.clone().next().map(|record| record.time);
        let leads = |what: &RecordKind| matches!(what, RecordKind::Role { role } if LEADING.contains(role));
        let elected = later.clone().find(|record| leads(&record.what)).map(|record| record.time);
        let successes =
            later.clone().filter(|record| matches!(record.what, RecordKind::Return { outcome: Outcome::Ok, .. }));
        let last_answer = later.filter(|record| matches!(record.what, RecordKind::Return { .. })).last();
        // Clients that still wait have had no success until the end.
        let end = if report.stats.open() > 0 { fault.and(Some(report.ended)) } else { last_answer.map(|it| it.time) };
        let times: Vec<Time> = fault.into_iter().chain(successes.map(|record| record.time)).chain(end).collect();
        let is_whole = report.trace.as_ref().is_some_and(|trace| trace.left_out == 0);
        Self {
            has_passed: report.verdict == Verdict::Pass,
            doubt: text::doubt(report).map(|reason| (report.seed, reason)),
            latency: report.stats.latency.quantile(500),
            failover: elected.zip(fault).map(|(elected, fault)| elected.since(fault)),
            outage: times.windows(2).map(|pair| pair[1].since(pair[0])).max().filter(|_| is_whole),
        }
    }
}

/// The figures of both sides over all seeds.
pub(super) fn table(sides: &[Vec<Figures>; 2]) -> String {
    let row = |name: &str, [one, other]: [String; 2]| [name.to_owned(), one, other];
    let times =
        |name, figure: fn(&Figures) -> Option<Span>| row(name, sides.each_ref().map(|runs| spread(runs, figure)));
    let passed =
        |runs: &Vec<Figures>| format!("{} of {}", runs.iter().filter(|run| run.has_passed).count(), runs.len());
    let rows = [
        row("Mean (least to most)", ["A".into(), "B".into()]),
        row("runs that passed", sides.each_ref().map(passed)),
        times("median latency", |run| run.latency),
        times("first fault to next leader", |run| run.failover),
        times("longest time without a success", |run| run.outage),
    ];
    let table = layout::Table::list().widths(&[32, 32]).gap(0).rows(rows);
    format!("{table}{}{}", doubts("A", &sides[0]), doubts("B", &sides[1]))
}

/// Why later seeds were not judged. The verdict of the first stands above the table.
fn doubts(side: &str, runs: &[Figures]) -> String {
    let mut doubts = runs.iter().skip(1).filter_map(|run| run.doubt.as_ref());
    let Some((seed, reason)) = doubts.next() else { return String::new() };
    let others = match doubts.count() {
        0 => String::new(),
        count => format!(" and {count} more"),
    };
    wrapped(&format!("{side} is unknown with seed {seed}{others}: {reason}"), "  ") + "\n"
}

fn spread(runs: &[Figures], figure: fn(&Figures) -> Option<Span>) -> String {
    let nanos: Vec<u64> = runs.iter().filter_map(figure).map(Span::as_nanos).collect();
    let short = |nanos: u64| words::short(Span::from_nanos(nanos));
    let Some((least, most)) = nanos.iter().min().zip(nanos.iter().max()) else { return "none".into() };
    let mut text = short(nanos.iter().sum::<u64>() / nanos.len() as u64);
    if nanos.len() > 1 {
        text += &format!(" ({} to {})", short(*least), short(*most));
    }
    if nanos.len() < runs.len() {
        text += &format!(" in {}", nanos.len());
    }
    text
}
