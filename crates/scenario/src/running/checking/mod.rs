//! Checking a scenario in every order: from `[check]` to a search, and from its witness to a scenario that shows the violation.

mod bounds;
mod counterexample;
mod raising;

pub use counterexample::Counterexample;
pub use raising::CheckStage;

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use crate::file::Scenario;
use crate::reading::diagnostic::help_for;
use crate::tables::check::CheckTable;
use crate::tables::expect::Expect;
use faultlab_check::exhaustive::bounds::MOST_NODES;
use faultlab_check::exhaustive::replay::LIVE;
use faultlab_check::exhaustive::search::{Refusal, search};
use faultlab_check::exhaustive::{Coverage, Ending, Explored, Options, Progress, Strategy};
use faultlab_check::migrate;
use faultlab_check::{NO_PANIC, Verdict};

/// After a depth-first search has found a violation, a breadth-first one may visit so many states more to find a shorter one.
const STATES_TO_SHORTEN: u64 = 2_000_000;

/// What a check of a scenario found.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct CheckReport {
    /// A pass needs all states within the bounds, every *sometimes* property in one of them, and every property that was
    /// asked for by name to be checked.
    pub verdict: Verdict,
    /// What was covered.
    pub explored: Explored,
    /// The bounds, in words.
    pub bounds: Vec<String>,
    /// The operations of the clients, such as `c1 add k1`. The check says nothing about others.
    pub operations: Vec<String>,
    /// The seed that drew these operations, unless the file lists them.
    pub operations_seed: Option<u64>,
    /// The properties that were asked for by name, and that the search could not check.
    pub not_checked: Vec<&'static str>,
    /// All searches, if the bounds were [raised](Options::raise_bounds). The rest of the report is about one of them.
    pub stages: Vec<CheckStage>,
    /// The run that breaks a property.
    pub counterexample: Option<Counterexample>,
}

/// Why a scenario cannot be checked.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{message}: {help}")]
pub struct CheckError {
    pub message: String,
    pub help: String,
}

impl CheckError {
    pub(crate) fn new(message: impl Into<String>, help: impl Into<String>) -> Self {
        Self { message: message.into(), help: help.into() }
    }

    fn refused(refusal: Refusal) -> Self {
        match refusal {
            Refusal::NotAlike(node) => {
                let who = node.unwrap_or_else(|| "a property".into());
                let message =
                    format!("the servers in `alike` are not alike: {who} acts differently when they change places");
                Self::new(message, "name fewer servers in [check] alike, or leave it out")
            }
            Refusal::NoTimer(key, timers) => {
                let help = match timers.is_empty() {
                    true => "leave it out: no node sets a timer".to_owned(),
                    false => format!("the timers are: {}", timers.join(", ")),
                };
                Self::new(format!("`{key}` in [check] timer matches no timer that is set within the bounds"), help)
            }
        }
    }
}

/// Checks a valid scenario.
pub(crate) fn check(
    written: &Scenario,
    settings: &dyn AnyConfigured,
    options: &Options,
    watch: &mut dyn FnMut(&Progress) -> bool,
) -> Result<CheckReport, CheckError> {
    let mut search = |table: &CheckTable| check_within(table, written, settings, options, watch);
    match &written.check {
        Some(table) => search(table),
        None if options.raise_bounds => {
            raising::check(written.operation.len().try_into().unwrap_or(u8::MAX), &mut search)
        }
        None => search(&CheckTable::default()),
    }
}

/// One search, within these bounds.
fn check_within(
    table: &CheckTable,
    written: &Scenario,
    settings: &dyn AnyConfigured,
    options: &Options,
    watch: &mut dyn FnMut(&Progress) -> bool,
) -> Result<CheckReport, CheckError> {
    let mut file = written.clone();
    // The search makes its own faults.
    (file.fault, file.nemesis, file.check, file.schedule) = (Vec::new(), None, None, None);
    file.expect = Expect::default();
    let run = Blueprint::of(&file, &settings.about(), settings.nodes(), file.seed);
    if run.nodes.len() > MOST_NODES {
        let message = format!("the scenario has {} nodes, and a check takes at most {MOST_NODES}", run.nodes.len());
        return Err(CheckError::new(message, "most bugs need no more than 3 servers and 2 clients"));
    }
    // The search would delay and lose its messages, and so report failures that cannot happen.
    if settings.has_environment(&run) {
        let message = format!("`{}` has an environment, which a check cannot keep free of faults", file.pattern);
        return Err(CheckError::new(message, "use `faultlab sweep` instead"));
    }
    let bounds = bounds::of(table, &run, ignored(written, settings, &options.only)?);
    let operations = table.operations.map_or(file.operation.len().clamp(1, u8::MAX.into()) as u64, u64::from);
    let subject = || settings.subject(&run, operations, &table.at_most);
    let (explored, mut witness) = search(&subject, &bounds, options, watch).map_err(CheckError::refused)?;
    let mut shortest = options.strategy == Strategy::BreadthFirst;
    if let Some(long) = witness.as_mut().filter(|_| !shortest) {
        let mut options = options.clone();
        options.strategy = Strategy::BreadthFirst;
        let most = explored.progress.states + STATES_TO_SHORTEN;
        let mut watch = |progress: &Progress| progress.states.max(progress.open) <= most && watch(progress);
        if let Ok((again, Some(short))) = search(&subject, &bounds, &options, &mut watch)
            && again.progress.states <= most
        {
            (*long, shortest) = (short, true);
        }
    }
    let counterexample = witness.map(|witness| Counterexample::of(witness, shortest, file, settings)).transpose()?;
    let open = |(_, coverage): &(_, Coverage)| matches!(coverage, Coverage::NeverReached | Coverage::Undecided);
    // If properties are named, all others are left out.
    let missed = explored.properties.iter().filter(|(_, how)| *how == Coverage::NotChecked && !options.only.is_empty());
    let not_checked: Vec<_> = missed.map(|(property, _)| property.name).collect();
    let verdict = match explored.ending {
        Ending::Violation => Verdict::Fail,
        Ending::Complete if not_checked.is_empty() && !explored.properties.iter().any(open) => Verdict::Pass,
        _ => Verdict::Unknown,
    };
    let operations = subject().steered_operations();
    let operations_seed = (operations.len() > written.operation.len()).then_some(written.seed);
    let bounds = bounds::words(table, &bounds, operations.len(), explored.choices_left_out);
    let stages = Vec::new();
    Ok(CheckReport { verdict, explored, bounds, operations, operations_seed, not_checked, stages, counterexample })
}

/// The properties that do not count: all but those that are named, or else those that the file ignores.
fn ignored(file: &Scenario, settings: &dyn AnyConfigured, only: &[String]) -> Result<Vec<String>, CheckError> {
    if only.is_empty() {
        return Ok(file.expect.ignores.clone());
    }
    let live = file.check.as_ref().filter(|check| check.liveness).map(|_| LIVE);
    let mut all: Vec<String> = settings.properties().into_iter().chain(live).map(|claim| claim.name.into()).collect();
    let table = settings.about().former_properties;
    let means = |name: &str, property: &str| migrate::means(table, name, property);
    let exists = |name: &str| means(name, NO_PANIC.name) || all.iter().any(|property| means(name, property));
    if let Some(name) = only.iter().find(|name| !exists(name)) {
        let help = help_for("properties", name, all.iter().map(String::as_str));
        return Err(CheckError::new(format!("there is no property `{name}`"), help));
    }
    all.retain(|property| !only.iter().any(|name| means(name, property)));
    Ok(all)
}
