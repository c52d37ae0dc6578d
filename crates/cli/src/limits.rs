//! `faultlab explain limits`: the largest of everything, and what happens beyond it.
//!
//! This is the only list of limits. Each entry takes its number from the constant that the check itself uses.

use super::judge::inputs as judge;
use super::layout::Table;
use super::numbers::thousands;
use super::output::{BOLD, styled};
use faultlab_core::engine::Span;
use faultlab_scenario::{
    LimitsTable, MAX_CLIENTS, MAX_SERVERS, MOST_BYTES, MOST_FAULTS, MOST_LEVELS, MOST_PROBLEMS, NetworkTable,
};
use serde::Serialize;

/// Something that has a limit.
#[derive(Serialize)]
struct Limit {
    what: &'static str,
    most: String,
    beyond: &'static str,
}

/// The limits by what they are about.
fn limits() -> [(&'static str, Vec<Limit>); 4] {
    let limit = |what, most: String, beyond| Limit { what, most, beyond };
    let count = |number: u64| thousands(number);
    let mebibytes = |bytes: u64| format!("{} MiB", thousands(bytes >> 20));
    let defaults = LimitsTable::default();
    let network = NetworkTable::default();
    let file = vec![
        limit("size", mebibytes(MOST_BYTES as u64), "refused"),
        limit("tables and lists within each other", count(MOST_LEVELS as u64), "refused"),
        limit("whole numbers, seeds too", count(i64::MAX as u64), "refused"),
        limit("lengths of time", format!("{} years", Span::MAX.as_nanos() / 31_556_952_000_000_000), "refused"),
        limit("faults, each repetition counted", count(MOST_FAULTS as u64), "refused"),
        limit("mistakes reported at once", count(MOST_PROBLEMS as u64), "the others are counted"),
    ];
    let cluster = vec![
        limit("servers", count(MAX_SERVERS.into()), "refused; some patterns allow fewer"),
        limit("clients", count(MAX_CLIENTS.into()), "refused"),
    ];
    let run = vec![
        limit("[limits] events", count(defaults.events), "the run stops; its verdict is unknown"),
        limit("[limits] inbox", count(defaults.inbox.into()), "inputs of the node are dropped and counted"),
        limit("[limits] trace", count(defaults.trace as u64), "later records are left out; the run goes on"),
        limit(
            "[network] max_in_flight",
            count(network.max_in_flight.into()),
            "messages of the sender are dropped and counted",
        ),
    ];
    let history = vec![limit("size", mebibytes(judge::MOST_BYTES), "refused")];
    [
        ("A scenario file", file),
        ("A cluster", cluster),
        ("A run, unless the scenario says otherwise", run),
        ("A history for `faultlab judge`", history),
    ]
}

/// The limits as a table for people.
pub(super) fn text() -> String {
    let section = |(section, limits): (&str, Vec<Limit>)| {
        let rows = limits.into_iter().map(|Limit { what, most, beyond }| [what.into(), most, beyond.into()]);
        format!("{}\n{}", styled(BOLD, section), Table::list().left(&[0, 2]).widths(&[34, 25]).indent(2).rows(rows))
    };
    limits().map(section).join("\n")
}

/// The limits as JSON.
pub(super) fn json() -> String {
    #[derive(Serialize)]
    struct Json {
        of: &'static str,
        #[serde(flatten)]
        limit: Limit,
    }
    let all = limits().into_iter().flat_map(|(of, limits)| limits.into_iter().map(move |limit| Json { of, limit }));
    crate::json::pretty(&Vec::from_iter(all))
}
