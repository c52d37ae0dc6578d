//! The services of a run as a table, and the causes of what went wrong.

use crate::layout::{self, FACT, Table, broken, columns, fact, one_line, wrapped};
use crate::numbers::{count, short, thousands};
use crate::output::{BOLD, DIM, styled};
use faultlab_core::engine::printable::printable;
use faultlab_core::engine::{Share, Span};
use faultlab_report::graph::{CallGraph, Service};
use std::fmt::Write as _;

/// One screen has room for so many services, and so many causes.
const ROWS: usize = 6;
const CAUSES: usize = 3;
/// Longer names lose their middle.
const NAME: usize = 24;
/// Errors by kind get a line of their own if less room than this is left for them.
const ERRORS: usize = 16;

/// The services and the causes that matter most.
pub(super) fn brief(graph: &CallGraph) -> String {
    let mut out = table(graph, ROWS);
    let hidden = [
        (graph.services().len().saturating_sub(ROWS), "more service"),
        (graph.causes.len().saturating_sub(CAUSES), "more cause"),
    ];
    let hidden: Vec<String> = hidden
        .iter()
        .filter(|(number, _)| *number > 0)
        .map(|(number, what)| count(*number as u64, what).into())
        .collect();
    if !hidden.is_empty() {
        let _ = writeln!(out, "{}", styled(DIM, &format!("{}: --verbose and --json show all", hidden.join(" and "))));
    }
    out + &causes(graph, CAUSES)
}

/// All services and causes.
pub(super) fn full(graph: &CallGraph) -> String {
    table(graph, usize::MAX) + &causes(graph, usize::MAX)
}

fn causes(graph: &CallGraph, most: usize) -> String {
    let line = |label: &str, text: &str| fact(label, &wrapped(&printable(&one_line(text)), FACT));
    let causes = graph.causes.iter().take(most).enumerate();
    let causes = causes.map(|(place, cause)| line(if place == 0 { "Cause" } else { "Also" }, &cause.text));
    causes.chain(graph.controls.iter().map(|controls| line("Checked", &controls.text()))).collect()
}

fn table(graph: &CallGraph, most: usize) -> String {
    let head = ["Service", "requests", "p50", "p99", "busy", "peak", "queue", "retries"];
    let services: Vec<&Service> = graph.ranking().into_iter().take(most).map(|place| &graph.nodes[place]).collect();
    let mut lines = Table::new(head).rows(services.iter().map(|service| cells(service))).lines();
    let head = lines.remove(0);
    let used = columns(&head) + 2;
    let has_room = used + ERRORS <= layout::width();
    let has_errors = services.iter().any(|service| service.total.errors.sum() > 0);
    let last = if has_errors && has_room { "  errors" } else { "" };
    let mut out = styled(BOLD, &(head + last)) + "\n";
    for (service, line) in services.iter().zip(lines) {
        let errors = match errors(service) {
            errors if errors.is_empty() => errors,
            errors if has_room => format!("  {}", broken(&errors, &" ".repeat(used), layout::width())),
            errors => format!("\n  errors: {}", wrapped(&errors, "          ")),
        };
        let _ = writeln!(out, "{line}{}", errors.replace('_', " "));
    }
    out
}

fn cells(service: &Service) -> [String; 8] {
    let total = &service.total;
    let latency = |span: Option<Span>| span.map_or("-".into(), short);
    let percent = |share: Share| format!("{}%", (share.as_ppm() + 5_000) / 10_000);
    [
        name(&service.name),
        thousands(total.requests),
        latency(total.p50),
        latency(total.p99),
        percent(total.busy),
        percent(service.peak_busy()),
        thousands(total.queue),
        thousands(total.retries),
    ]
}

/// Long names often differ only at one end, so both ends stay.
fn name(name: &str) -> String {
    let letters: Vec<char> = printable(&one_line(name)).chars().collect();
    if letters.len() <= NAME {
        return letters.into_iter().collect();
    }
    letters[..NAME / 2].iter().chain(&['…']).chain(&letters[letters.len() + 1 - NAME / 2..]).collect()
}

/// The errors by kind. An underscore keeps each count on the line of its kind.
fn errors(service: &Service) -> String {
    let kinds = service.total.errors.kinds().into_iter().filter(|(_, number)| *number > 0);
    kinds.map(|(kind, number)| format!("{}_{kind}", thousands(number))).collect::<Vec<_>>().join(", ")
}
