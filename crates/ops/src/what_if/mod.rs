//! What `impact` and `capacity` share: they run a user's scenario many times, each time with other settings.

mod normal;
mod notes;
mod places;
mod results;
mod scaled;
mod settings;
mod warm_up;

pub(super) use normal::{Normal, chance, counts, percentile_99};
pub(super) use results::{backlog, dead_letters, failing_optional_calls, outcomes, own_requests, unfinished_release};
pub(super) use scaled::Scaled;
pub(super) use settings::all_named;
pub(super) use warm_up::{Course, WARM_UPS};

use crate::changes::{self, Intervention};
use crate::load::max_events;
use crate::{Cancellation, Error, Loaded, Result, load_table};
use faultlab_architecture::{Config, Load};
use faultlab_core::engine::Span;
use faultlab_core::engine::trace::NodeInfo;
use faultlab_scenario::{AnyPattern, AnyScenario, FaultTable, RunOptions, RunReport};
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;
use std::fmt;
use toml::{Table, Value};

/// The pattern that describes architectures.
pub(super) const SERVICES: &str = "services";

/// The tables of a file that disturb the system.
pub(super) const FAULTS: &[&str] = &["fault", "nemesis"];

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
    /// The same with all defaults, for what goes by the key of a setting.
    pub(super) complete: Table,
    pub(super) config: Config,
    pub(super) load: Load,
    pub(super) duration: Span,
    /// When the warm-up ends.
    pub(super) measure_from: Span,
    pub(super) faults: Vec<FaultTable>,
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
        Ok(Self::new(source.name.clone(), loaded.pattern(), loaded.scenario(), written, loaded.cancellation.clone()))
    }

    fn new(
        name: String,
        pattern: &'static dyn AnyPattern,
        scenario: &dyn AnyScenario,
        written: Table,
        cancellation: Option<Cancellation>,
    ) -> Self {
        let complete = scenario.document().0;
        let (config, load) = architecture(scenario.pattern(), &complete);
        let (duration, faults) = (read(complete.get("duration")), read(complete.get("fault")));
        let measure_from = read(complete.get("measure_from"));
        Self {
            name,
            pattern,
            written,
            complete,
            config,
            load,
            duration,
            measure_from,
            faults,
            nodes: scenario.placement(),
            cancellation,
        }
    }

    /// After how many events a run is stopped.
    pub(super) fn max_events(&self) -> u64 {
        max_events(&self.complete)
    }

    pub(super) fn without(&self, tables: &[&str]) -> Self {
        let mut subject = self.clone();
        subject.written.retain(|name, _| !tables.contains(&name));
        subject.faults.retain(|_| !tables.contains(&"fault"));
        subject
    }

    pub(super) fn has_faults(&self) -> bool {
        FAULTS.iter().any(|table| self.written.contains_key(*table))
    }

    pub(super) fn without_faults(&self) -> Self {
        self.without(FAULTS)
    }

    /// The same with these changes, which must leave a valid scenario.
    pub(super) fn with(&self, changes: &[Intervention]) -> Result<Self> {
        let scenario = self.read(changes)?;
        Ok(Self::new(self.name.clone(), self.pattern, &*scenario, self.table(changes)?, self.cancellation.clone()))
    }

    /// The file with these changes.
    pub(super) fn table(&self, changes: &[Intervention]) -> Result<Table> {
        changes::applied(self.written.clone(), changes)
    }

    pub(super) fn read(&self, changes: &[Intervention]) -> Result<Box<dyn AnyScenario>> {
        // Reading can take longer than the run, so a search that is cancelled must not go on with it.
        if self.cancellation.as_ref().is_some_and(Cancellation::is_cancelled) {
            return Err(Error::Cancelled);
        }
        let (scenario, _) = load_table(&[self.pattern], &self.name, &self.table(changes)?, changes)?;
        Ok(scenario.with_cancellation(self.cancellation.as_ref()))
    }

    pub(super) fn run(&self, changes: &[Intervention], seed: Option<u64>) -> Result<RunReport> {
        Ok(self.read(changes)?.run(&RunOptions { seed, trace: false }))
    }

    pub(super) fn run_with_graph(&self, changes: &[Intervention]) -> Result<RunReport> {
        Ok(self.read(changes)?.run_with_graph(&RunOptions::default()))
    }
}

/// Rounds a length of time up.
pub(super) fn whole_seconds(time: Span) -> Span {
    Span::from_secs(time.as_nanos().div_ceil(1_000_000_000))
}

fn read<T: DeserializeOwned + Default>(value: Option<&Value>) -> T {
    value.map(|value| T::deserialize(value.clone()).expect("a scenario reads what it writes")).unwrap_or_default()
}

/// The settings of a scenario of services. That of another pattern has no service.
fn architecture(pattern: &str, complete: &Table) -> (Config, Load) {
    match pattern {
        SERVICES => (read(complete.get("config")), read(complete.get("workload"))),
        _ => (Config { services: BTreeMap::new(), ..Config::default() }, Load::default()),
    }
}
