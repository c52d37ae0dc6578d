//! What `faultlab check --json` prints.

use super::report::Checked;
use faultlab_check::Verdict;
use faultlab_check::exhaustive::Ending;
use faultlab_scenario::{CheckReport, Counterexample};
use serde::Serialize;

#[derive(Serialize)]
struct Json<'a> {
    file: String,
    pattern: &'a str,
    verdict: Verdict,
    bounds: &'a [String],
    operations: &'a [String],
    operations_seed: Option<u64>,
    searches: Vec<Search<'a>>,
    complete: bool,
    stopped_by: Option<&'a str>,
    states: u64,
    not_continued: Option<u64>,
    transitions: Option<u64>,
    depth: u32,
    whole_to_depth: Option<u32>,
    properties: Vec<Property>,
    timers: Vec<Timer<'a>>,
    violation: Option<Violation<'a>>,
}

#[derive(Serialize)]
struct Search<'a> {
    bounds: &'a str,
    states: u64,
    complete: bool,
}

#[derive(Serialize)]
struct Property {
    name: &'static str,
    coverage: &'static str,
}

#[derive(Serialize)]
struct Timer<'a> {
    name: &'a str,
    fired: bool,
}

#[derive(Serialize)]
struct Violation<'a> {
    #[serde(flatten)]
    found: &'a Counterexample,
    wrote: Option<String>,
}

impl Checked<'_> {
    pub(super) fn json(&self) -> String {
        let CheckReport { verdict, explored, bounds, operations, operations_seed, stages, counterexample, .. } =
            self.report;
        let searches = stages.iter().map(|stage| Search {
            bounds: &stage.bounds,
            states: stage.states,
            complete: stage.ending == Ending::Complete,
        });
        let properties =
            explored.properties.iter().map(|(claim, how)| Property { name: claim.name, coverage: how.word() });
        let wrote = self.files.map(|(path, _)| path.display().to_string());
        // A violation ends the search in the middle of a round, where these two counts mean nothing.
        let whole_rounds = counterexample.is_none().then_some(explored.progress);
        crate::json::line(&Json {
            file: self.path.display().to_string(),
            pattern: self.scenario.pattern(),
            verdict: *verdict,
            bounds,
            operations,
            operations_seed: *operations_seed,
            searches: searches.collect(),
            complete: explored.ending == Ending::Complete,
            stopped_by: self.stopped_by(),
            states: explored.progress.states,
            not_continued: whole_rounds.map(|progress| progress.open),
            transitions: whole_rounds.map(|progress| progress.transitions),
            depth: explored.progress.depth,
            whole_to_depth: explored.whole_to_depth,
            properties: properties.collect(),
            timers: explored.timers.iter().map(|(name, fired)| Timer { name, fired: *fired }).collect(),
            violation: counterexample.as_ref().map(|found| Violation { found, wrote }),
        })
    }
}
