//! What `impact` and `capacity` share: they run a user's scenario many times, each time with other settings.
//!
//! A change is written as for `--set`. So the user can repeat every run, and paste every change into the file.

mod normal;
mod notes;
mod places;
mod results;
mod scaled;

pub(super) use normal::{Normal, chance, counts, percentile_99};
pub(super) use results::{backlog, dead_letters, failing_optional_calls, outcomes, own_requests, unfinished_release};
pub(super) use scaled::Scaled;

use crate::changes::{self, get};
use crate::{Cancellation, Error, Loaded, Result, load_table};
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::engine::{Rate, Span};
use faultlab_scenario::{AnyPattern, AnyScenario, Document, RunOptions, RunReport};
use std::collections::BTreeMap;
use std::fmt;
use toml::{Table, Value};

/// The pattern that describes architectures.
pub(super) const SERVICES: &str = "services";

/// Over how many zones or machines a system is spread whose file does not say it.
pub(super) const USUAL_PLACES: usize = 3;

/// What counts as a part of every objective: that nothing piles up. Otherwise the answer would depend on the length of the run.
pub const PILES_UP: &str = "piles_up";

/// A scenario that is run with changes.
#[derive(Clone)]
pub(super) struct Subject {
    pub(super) name: String,
    pattern: &'static dyn AnyPattern,
    /// The file in the user's own words, without its variants.
    pub(super) written: Table,
    /// The same as Faultlab writes it: with the defaults of each service, and with the points of a curve in place of its file.
    pub(super) complete: Table,
    /// Its nodes, each in its zone and on its machine.
    pub(super) nodes: Vec<NodeInfo>,
    cancellation: Option<Cancellation>,
}

impl fmt::Debug for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Subject {
    pub(super) fn of(loaded: &Loaded) -> Result<Self> {
        let source = loaded.source();
        let mut written =
            changes::table_of(&loaded.text(), &Vec::from_iter(source.seed.map(|seed| format!("seed={seed}"))))?;
        written.remove("variants");
        let complete = complete(loaded.scenario());
        let nodes = loaded.scenario().placement();
        let cancellation = loaded.cancellation.clone();
        Ok(Self { name: source.name.clone(), pattern: loaded.pattern(), written, complete, nodes, cancellation })
    }

    pub(super) fn without(&self, tables: &[&str]) -> Self {
        let mut subject = self.clone();
        subject.written.retain(|name, _| !tables.contains(&name));
        subject
    }

    /// The same with these changes, which must leave a valid scenario.
    pub(super) fn with(&self, changes: &[String]) -> Result<Self> {
        let scenario = self.read(changes)?;
        let (complete, nodes) = (complete(&*scenario), scenario.placement());
        Ok(Self { written: self.table(changes)?, complete, nodes, ..self.clone() })
    }

    /// The file with these changes.
    pub(super) fn table(&self, changes: &[String]) -> Result<Table> {
        changes::applied(self.written.clone(), changes).map_err(Error::BadChange)
    }

    pub(super) fn read(&self, changes: &[String]) -> Result<Box<dyn AnyScenario>> {
        // Reading can take longer than the run, so a search that is cancelled must not go on with it.
        if self.cancellation.as_ref().is_some_and(Cancellation::is_cancelled) {
            return Err(Error::Cancelled);
        }
        let (scenario, _) = load_table(&[self.pattern], &self.name, &self.table(changes)?, changes)?;
        Ok(scenario.with_cancellation(self.cancellation.as_ref()))
    }

    pub(super) fn run(&self, changes: &[String], seed: Option<u64>) -> Result<RunReport> {
        Ok(self.read(changes)?.run(&RunOptions { seed, trace: false }))
    }

    pub(super) fn run_with_graph(&self, changes: &[String]) -> Result<RunReport> {
        Ok(self.read(changes)?.run_with_graph(&RunOptions::default()))
    }

    /// The services that the file lists, each with all its settings.
    pub(super) fn services(&self) -> impl Iterator<Item = (&str, &Table)> {
        let services = changes::entries(get(&self.complete, &["config", "services"]));
        services.filter_map(|(name, settings)| Some((name.as_str(), settings.as_table()?)))
    }

    /// The queues, each with the service that consumes its messages.
    pub(super) fn consumers(&self) -> impl Iterator<Item = (&str, &str)> {
        let queues = changes::entries(get(&self.complete, &["config", "queues"]));
        queues.filter_map(|(name, queue)| Some((name.as_str(), queue.get("consumer")?.as_str()?.split('/').next()?)))
    }

    /// Whether the user has written this setting of a service.
    pub(super) fn says(&self, service: &str, setting: &str) -> bool {
        get(&self.written, &["config", "services", service, setting]).is_some()
    }

    /// How many instances of a service run at first.
    pub(super) fn instances(&self, service: &str) -> Option<usize> {
        get(&self.complete, &["config", "services", service, "instances"])?.as_integer()?.try_into().ok()
    }

    /// Whether an import has guessed this, such as `timeout`.
    pub(super) fn has_guessed(&self, what: &str) -> bool {
        let guessed = get(&self.complete, &["config", "guessed"]).and_then(Value::as_array);
        guessed.is_some_and(|guessed| guessed.contains(&what.into()))
    }

    /// Whether an import has made up this service or queue, or has only weak evidence that requests reach it.
    pub(super) fn is_unconfirmed(&self, name: &str) -> bool {
        let unconfirmed = get(&self.complete, &["config", "unconfirmed"]).and_then(Value::as_array);
        unconfirmed.is_some_and(|names| names.contains(&name.into()))
    }

    /// How long the failover of a service takes until its callers know, if it is a database that has one.
    pub(super) fn failover(&self, service: &str) -> Option<Span> {
        let settings = get(&self.complete, &["config", "services", service])?.as_table()?;
        let failover: Span = changes::parsed(settings, &["database", "failover"])?;
        Some(failover + changes::parsed(settings, &["known_after"]).unwrap_or_default())
    }

    /// The pools of the calls to a service, each with the key of its call.
    pub(super) fn pools(&self, service: &str) -> Vec<(String, &Value)> {
        let common = get(&self.written, &["config", "calls", "pool"]);
        let calls = changes::keyed_calls(&self.written, service).into_iter();
        calls.filter_map(|(key, call)| Some((key, call.get("pool").or(common)?))).collect()
    }

    /// A count in `[config]`, such as `zones`.
    pub(super) fn count(&self, name: &str) -> Option<usize> {
        get(&self.complete, &["config", name])?.as_integer()?.try_into().ok()
    }

    /// Whether the user has written that all runs in one zone. A file that says nothing may have any number.
    pub(super) fn has_one_zone(&self) -> bool {
        get(&self.written, &["config", "zones"]).and_then(Value::as_integer) == Some(1)
    }

    /// The points of the load's curve in their order; none if the load is steady.
    pub(super) fn curve(&self) -> Vec<(Span, Rate)> {
        let points = get(&self.complete, &["workload", "curve"]).and_then(Value::as_table);
        let point = |(time, rate): (&String, &Value)| Some((time.parse().ok()?, rate.as_str()?.parse().ok()?));
        points.into_iter().flatten().filter_map(point).collect::<BTreeMap<_, _>>().into_iter().collect()
    }

    /// The changes with which caches begin as after a long time in service.
    pub(super) fn aged_caches(&self) -> Vec<String> {
        let cached = self.services().filter(|(name, it)| it.contains_key("cache") && !self.says(name, "aged_cache"));
        cached.map(|(name, _)| format!("{}=true", key_of(name, "aged_cache"))).collect()
    }

    /// The changes that make clients ask at a steady rate.
    pub(super) fn at_rate(&self, rate: Rate) -> Vec<String> {
        let said = |keys: &[&str]| get(&self.written, keys).is_some();
        let mut changes = vec![format!("workload.pace.rate={rate}")];
        changes.extend(said(&["workload", "pace", "think"]).then(|| "workload.pace.think=".to_owned()));
        changes.extend(said(&["workload", "curve"]).then(|| "workload.curve=".to_owned()));
        changes
    }
}

/// All settings of a scenario. Those of services that have a short form are tables.
fn complete(scenario: &dyn AnyScenario) -> Table {
    const SHORT: [(&str, &str); 4] = [("cache", "ttl"), ("probe", "every"), ("scale", "max"), ("shutdown", "pre_stop")];
    let mut file = scenario.document().0;
    let services = file.get_mut("config").and_then(|config| config.get_mut("services")?.as_table_mut());
    for (_, service) in services.into_iter().flatten() {
        for (setting, main) in SHORT {
            if let Some(value) = service.get_mut(setting).filter(|value| !value.is_table()) {
                *value = Table::from_iter([(main.to_owned(), value.clone())]).into();
            }
        }
    }
    file
}

/// The key of a service's setting, as a change names it.
pub(super) fn key_of(service: &str, setting: &str) -> String {
    format!("config.services.{}.{setting}", Document::key(service))
}
