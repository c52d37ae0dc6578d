//! Requests about scenarios and studies.

mod challenge;
mod figure;
mod request;
mod run;
mod search;
mod source;
mod studies;

use crate::api::refusal::{self, Refusal, Result};
use crate::{Control, capacity, shrink};
use faultlab_core::engine::text::{Text, templates};
use faultlab_scenario::{AnyPattern, Catalogue, LimitsTable, help_for};
use faultlab_search::explore::parallel::stop_if;
use request::{Action, Request};
use serde_json::json;

/// Receives a line of JSON before each step of a long request, and says whether to go on. A sweep or shrinking then answers with what it
/// has found, and `impact` and `capacity` with an error.
pub type Progress<'a> = &'a mut dyn FnMut(&str) -> bool;

/// The most that one request may ask for.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Limits {
    /// Bytes of a scenario. A longer one is refused.
    pub bytes: usize,
    /// Events of a run, whatever its file says. Then it stops, and its verdict is unknown.
    pub events: u64,
    /// Runs of a sweep, of shrinking, or of one case of a study. More are refused.
    pub runs: u32,
}

impl Default for Limits {
    fn default() -> Self {
        Self { bytes: 1 << 20, events: LimitsTable::default().events, runs: 1_000_000 }
    }
}

impl Limits {
    /// The same for an operation. It starts no thread and no program.
    pub fn of_operations(&self) -> crate::Limits {
        crate::Limits {
            threads: 1,
            bytes: self.bytes,
            events: self.events,
            allows_programs: false,
            ..Default::default()
        }
    }
}

/// Answers requests with some patterns, on the calling thread.
///
/// | `do` | other fields | the answer |
/// |---|---|---|
/// | `load` | `source` | `title`, `about`, `pattern`, `seed`, `duration_ns`, `variants`, `nodes`, and the `text` of the source as one file |
/// | `run` | `source`, `card`, `block`, `trace` | `summary`; if asked for, the failure card, the explorer's block, and the trace without messages |
/// | `figure` | `source`, `charts`, `gauges` | `summary` without causes; for charts, a `trace` of faults and roles, and `samples` of operations and counters |
/// | `sweep` | `source`, `from`, `seeds`, `fail_fast` | `summary`, and the first `failure` |
/// | `shrink` | `source`, `property`, `runs` | `summary`, and the `text` of the smallest scenario |
/// | `impact` | `source`, `for`, `cures`, `measured` | `summary`, `single_points`, `complete`; in `scenarios`, a text for each of its `rows` and `events`, with a variant for each fault and cure |
/// | `measure` | `source`, `for`, and `part` such as `[0, 4]` | `measured`: a share of the runs of `impact`, which skips them if it gets them with the same `source` and `for` |
/// | `capacity` | `source`, `vary`, `seeds` | `summary`, and the `details` of its three limits in sentences |
/// | `schema` | `pattern` | its JSON Schema |
/// | `study` | `name`, `set`, `trials` | what was expected and measured |
/// | `cap` | `store`, `set` | one store of the CAP laboratory |
/// | `challenge` | the text of a `challenge`, and of an `answer` | the grade; without an answer, the scenario to edit and the terms |
///
/// A `source` has the `text` of a scenario, and may have a `variant`, a list `set` of changes, a `seed` and a `class`.
#[derive(Clone, Copy)]
pub struct Simulator<'a> {
    patterns: &'a Catalogue,
    limits: Limits,
}

impl<'a> Simulator<'a> {
    /// A simulator with the default limits.
    pub fn new(patterns: &'a Catalogue) -> Self {
        Self { patterns, limits: Limits::default() }
    }

    /// The answer to a request, as a line of JSON.
    pub fn answer(&self, request: &str, progress: Progress<'_>) -> String {
        refusal::answer(request, |request| self.handle(request, progress))
    }

    fn handle(&self, Request { action, patterns }: Request, progress: Progress<'_>) -> Result {
        let load = |source| self.load(source, &patterns);
        let silent = || Control::default().with_limits(self.limits.of_operations());
        match &action {
            Action::Load { source } => Ok(source::describe(&load(source)?, source)),
            Action::Run { source, wanted } => run::run(&load(source)?, wanted, &mut silent()),
            Action::Figure { source, charts, gauges } => {
                figure::figure(&load(source)?, *charts, *gauges, &mut silent())
            }
            Action::Sweep { source, from, seeds, fail_fast } => {
                let seeds = u64::from(self.runs("seeds", *seeds, 1_000)?);
                let seeds = *from..from.saturating_add(seeds);
                search::sweep(&load(source)?, seeds, *fail_fast, &mut self.control(progress))
            }
            Action::Shrink { source, property, runs } => {
                let runs = self.runs("runs", *runs, shrink::Options::default().runs)?;
                search::shrink(&load(source)?, property.clone(), runs, &mut self.control(progress))
            }
            Action::Impact { source, lasts, cures, measured } => {
                search::impact(&load(source)?, lasts.as_deref(), *cures, measured, &mut self.control(progress))
            }
            Action::Measure { source, lasts, part } => {
                search::measure(&load(source)?, lasts.as_deref(), *part, &mut self.control(progress))
            }
            Action::Capacity { source, vary, seeds } => {
                let seeds = self.runs("seeds", *seeds, capacity::Options::default().seeds)?;
                search::capacity(&load(source)?, vary.clone(), seeds, &mut self.control(progress))
            }
            Action::Schema { pattern } => Ok(self.pattern(pattern)?.schema().to_value()),
            Action::Study { name, set, trials } => self.study(name, set, *trials),
            Action::Cap { store, set } => self.cap(store, set),
            Action::Challenge { challenge, answer } => self.challenge(challenge, answer.as_deref(), progress),
        }
    }

    /// Sends the progress of an operation to the caller as JSON.
    fn control<'p>(&self, progress: Progress<'p>) -> Control<'p> {
        Control::default().with_limits(self.limits.of_operations()).with_progress(move |now| {
            let goes_on = search::progress(now).is_none_or(|now| progress(&now.to_string()));
            stop_if(!goes_on)
        })
    }

    fn pattern(&self, name: &str) -> Result<&'static dyn AnyPattern> {
        let found = self.patterns.iter().copied().find(|pattern| pattern.name() == name);
        let names = self.patterns.iter().map(|pattern| pattern.name());
        found.ok_or_else(|| Refusal::new(format!("there is no pattern `{name}`"), help_for("patterns", name, names)))
    }

    /// The number of runs that was asked for, or else the usual one as far as the limit allows.
    fn runs(&self, what: &str, asked: Option<u32>, usual: u32) -> Result<u32> {
        let most = self.limits.runs;
        match asked {
            None => Ok(usual.min(most)),
            Some(asked) if (1..=most).contains(&asked) => Ok(asked),
            Some(asked) => {
                Err(Refusal::new(format!("{asked} {what} are not possible here"), format!("ask for 1 to {most}")))
            }
        }
    }
}

/// A result with the templates of its texts, by which a page translates them.
fn with_templates<'t>(result: impl serde::Serialize, texts: impl IntoIterator<Item = &'t Text>) -> serde_json::Value {
    let mut answer = json!(result);
    answer["templates"] = json!(templates(texts));
    answer
}
