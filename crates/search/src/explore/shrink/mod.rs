//! Shrinking: the smallest scenario that still breaks the same property.
//!
//! What is shrunk is the scenario itself: settings, faults and operations are cut out of it and numbers made rounder, and after each
//! change it runs again. A candidate counts only if the *same* property is the first to break; otherwise a search for one bug would slip
//! to another. A candidate that makes no sense any more (a fault that targets a node which is gone) is not run.
//!
//! | file | job |
//! |---|---|
//! | `draft` | a candidate as values |
//! | `trials` | runs candidates on several threads, each until its verdict is known |
//! | `search` | keeps the best candidate, and counts the cost |
//! | `passes` | the order of the cuts: what saves most comes first |
//! | `end`, `load`, `ddmin`, `settings`, `names`, `messages`, `numbers` | one kind of cut each; `ddmin` is delta debugging (Zeller and Hildebrandt 2002) |
//! | `seeds` | cuts together with other seeds |
//!
//! Randomness is addressed, not streamed, so much of what a cut leaves behaves as before. Where it does not, other seeds are tried,
//! unless each run starts programs.

mod ddmin;
mod draft;
mod end;
mod load;
mod messages;
mod names;
mod numbers;
mod passes;
mod search;
mod seeds;
mod settings;
mod trials;

use super::parallel::cores;
use draft::Draft;
use faultlab_check::{PropertyStatus, migrate};
use faultlab_core::engine::Time;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::ordered::Sorting;
use faultlab_scenario::{AnyPattern, AnyScenario, Document, RunOptions, RunReport};
use search::Search;
use toml::{Table, Value};
use trials::{Extent, Trial};

/// How much a search may cost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Budget<'a> {
    /// Candidates that are run.
    pub runs: u32,
    /// A token that stops the candidates' runs.
    pub cancellation: Option<&'a Cancellation>,
}

impl Default for Budget<'_> {
    fn default() -> Self {
        Self { runs: 20_000, cancellation: None }
    }
}

/// How far a search has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// What is being cut.
    pub pass: &'static str,
    /// Candidates run so far.
    pub runs: u32,
    /// Of those, the ones that still broke the property.
    pub accepted: u32,
    /// What is left.
    pub size: Size,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Size {
    pub faults: usize,
    /// Operations, if they are listed.
    pub operations: Option<usize>,
    /// Settings that differ from their defaults, and clocks that are wrong.
    pub settings: usize,
}

/// What a search leaves.
#[derive(Clone, Debug)]
pub struct Shrunk {
    /// The smallest scenario found; it names what it breaks in `[expect] violates`.
    pub document: Document,
    /// The property that it breaks first.
    pub property: &'static str,
    /// What was seen when it broke.
    pub text: String,
    /// When it broke.
    pub time: Time,
    /// The events that the run took before, and those that it takes now.
    pub events: (u64, u64),
    /// How large it was, and is.
    pub sizes: (Size, Size),
    /// Candidates run.
    pub runs: u32,
    /// Whether the search came to its end, or was stopped by its budget or from outside.
    pub finished: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ShrinkError {
    #[error("nothing is violated in this run, so there is nothing to shrink")]
    NothingBreaks,
    #[error("`{wanted}` is not violated in this run, which violates {}", .broken.join(", "))]
    OtherBreaks { wanted: String, broken: Vec<&'static str> },
}

/// What a search took. It is the same on every machine and for every number of threads.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cost {
    /// Candidates that were run.
    pub runs: u32,
    pub events: u64,
}

/// Searches on all cores, as [`shrink_on`] does.
pub fn shrink(
    pattern: &dyn AnyPattern,
    scenario: &dyn AnyScenario,
    property: Option<&str>,
    budget: Budget,
    watch: &mut dyn FnMut(&Progress) -> bool,
) -> Result<Shrunk, ShrinkError> {
    shrink_on(cores(), pattern, scenario, property, budget, watch).map(|(shrunk, _)| shrunk)
}

/// Searches for the smallest scenario that breaks what `scenario` breaks: `property`, or whatever breaks first. `watch`
/// hears of every step and says whether to go on; what was found until then counts. The result does not depend on the number of `jobs`.
pub fn shrink_on(
    jobs: usize,
    pattern: &dyn AnyPattern,
    scenario: &dyn AnyScenario,
    property: Option<&str>,
    budget: Budget,
    watch: &mut dyn FnMut(&Progress) -> bool,
) -> Result<(Shrunk, Cost), ShrinkError> {
    shrink_to(jobs, pattern, scenario, (property, ""), budget, watch)
}

/// The same where only a violation counts whose text has this ending.
pub(crate) fn shrink_to(
    jobs: usize,
    pattern: &dyn AnyPattern,
    scenario: &dyn AnyScenario,
    (property, ending): (Option<&str>, &str),
    budget: Budget,
    watch: &mut dyn FnMut(&Progress) -> bool,
) -> Result<(Shrunk, Cost), ShrinkError> {
    let report = scenario.run(&RunOptions::default());
    let broken = broken(&report);
    let table = pattern.former_properties();
    let first = match property {
        None => broken.first().ok_or(ShrinkError::NothingBreaks)?,
        Some(_) if broken.is_empty() => return Err(ShrinkError::NothingBreaks),
        Some(wanted) => {
            broken.iter().find(|broken| migrate::means(table, wanted, broken.property)).ok_or_else(|| {
                let broken = broken.iter().map(|broken| broken.property).collect();
                ShrinkError::OtherBreaks { wanted: wanted.to_owned(), broken }
            })?
        }
    };
    // Asked for a property that is not the first, the search can only ask that it is among those that break.
    let leads = broken.first().is_some_and(|leader| leader.property == first.property);
    let mut document = scenario.document();
    passes::forget_expectations(&mut document);
    let most_events = report.stats.events.saturating_mul(2).max(10_000);
    let trial = Trial {
        pattern,
        property: first.property,
        leads,
        ending,
        original: &first.text,
        most_events,
        extent: Extent::of(scenario),
        cancellation: budget.cancellation,
    };
    let mut size_before = size(&document);
    if document.0.contains_key("nemesis") {
        size_before.faults = size(&scenario.explicit(&[])).faults;
    }
    let mut search =
        Search::new(trial, (Draft::new(document), Found::new(pattern, first.clone(), &report)), jobs, budget, watch);
    passes::run(&mut search);

    // Candidates stop at the violation. The file runs to its end, and must say all that happens until then.
    let mut document = search.best.document();
    let size_after = size(&document);
    let last = search.whole_run(false);
    let violation = search.found.broken;
    if let Some(last) = &last {
        let violated: Vec<_> = self::broken(last).into_iter().map(|broken| broken.property).collect();
        passes::say(&mut document, &violation, &violated, &missed(last));
    }
    let shrunk = Shrunk {
        document,
        property: violation.property,
        text: violation.text,
        time: violation.time,
        events: (report.stats.events, last.as_ref().unwrap_or(&report).stats.events),
        sizes: (size_before, size_after),
        runs: search.cost.runs,
        finished: !search.stopped,
    };
    Ok((shrunk, search.cost))
}

#[derive(Clone, Debug)]
struct Broken {
    property: &'static str,
    time: Time,
    text: String,
}

/// What broke in a run, in the order in which it did.
fn broken(report: &RunReport) -> Vec<Broken> {
    let broken = report.properties.iter().filter_map(|property| match &property.judged.standing {
        PropertyStatus::Broken(violation) => {
            let text = violation.text.clone();
            Some(Broken { property: property.judged.claim.name, time: violation.time, text: text.into() })
        }
        _ => None,
    });
    let mut broken: Vec<_> = broken.collect();
    broken.order_by_key(|broken| broken.time);
    broken
}

/// What cannot be expected of so short a run: that something happens at least once, or that every fault has an effect.
fn missed(report: &RunReport) -> Vec<&'static str> {
    let open = |standing: &PropertyStatus| matches!(standing, PropertyStatus::NeverHappened | PropertyStatus::Unknown);
    let missed = report.properties.iter().filter(|property| open(&property.judged.standing));
    missed.map(|property| property.judged.claim.name).collect()
}

/// What the run of an accepted candidate showed.
#[derive(Clone)]
struct Found {
    broken: Broken,
    /// When the violation had become certain, if it was judged later.
    witnessed: Option<Time>,
    /// For each fault, whether it had no effect.
    idle: Vec<bool>,
}

impl Found {
    fn new(pattern: &dyn AnyPattern, broken: Broken, report: &RunReport) -> Self {
        let witnessed = pattern.dear_runs().and_then(|dear| dear.witnessed(report, broken.property));
        Self {
            broken,
            witnessed,
            idle: report.faults.iter().map(|fault| fault.begun == 0 || fault.is_idle()).collect(),
        }
    }
}

/// How large a document is.
pub fn size(document: &Document) -> Size {
    let count = |name: &str| document.0.get(name).and_then(Value::as_array).map(Vec::len);
    Size { faults: count("fault").unwrap_or(0), operations: count("operation"), settings: count_settings(&document.0) }
}

/// How many settings and wrong clocks these sections have.
fn count_settings(sections: &Table) -> usize {
    let tables = ["config", "workload", "network", "disk", "nodes"].map(|name| sections.get(name)?.as_table());
    let clocks = sections.get("clock").and_then(Value::as_array).map_or(0, Vec::len);
    tables.into_iter().flatten().map(Table::len).sum::<usize>() + clocks
}
