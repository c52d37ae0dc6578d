//! `guided`: the plans of later seeds follow from what the runs of earlier ones did.
//!
//! Drawn faults seldom hit a program in the middle of its recovery from another fault. A run repeats, so a plan can take the faults and
//! the seed of an earlier one, wait for a moment that this run has had, and add a fault there.
//!
//! Seeds form families. The first generation of a family is drawn as in any sweep, and each later plan varies one of the generations
//! before its own. So a plan depends on its number alone, and not on the jobs or the parts of a sweep. Small families bound the runs that
//! the replay of one seed needs. A few seeds are set aside for [`singles`].

mod moments;
mod singles;
mod variations;

use super::file::File;
use super::{Scenario, plans};
use crate::node::lock;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_scenario::{AnyScenario, Class, Orders, RunReport};
use moments::Observation;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Mutex, OnceLock};
use toml::{Table, Value};

const FAMILY: u64 = 64;
const FIRST_GENERATION: u64 = 16;
/// The plans of one generation can run at the same time.
const GENERATION: u64 = 8;
/// Observations are large, so those of seeds that lie this far back are dropped. They are made again if they are needed.
const REMEMBERED: u64 = 4 * FAMILY;

/// The entity of the draws here, among those of [`Domain::Plan`].
const ENTITY: u64 = 2;

pub(super) type Observed = Arc<OnceLock<Observation>>;

/// What is known of the seeds of one scenario, by their numbers.
#[derive(Default)]
pub(super) struct Search {
    plans: Mutex<BTreeMap<u64, Plan>>,
    observations: Mutex<BTreeMap<u64, Observed>>,
}

#[derive(Clone)]
struct Plan {
    /// The scenario with its drawn settings and its own faults.
    file: Arc<File>,
    /// The seed that orders its messages and its threads.
    seed: u64,
    faults: Vec<Table>,
}

impl Plan {
    /// The plan that any sweep has for this seed and class, with its faults written out.
    fn drawn(file: &File, class: Class, seed: u64) -> Self {
        let mut file = file.clone();
        file.set("guided", false.into());
        let own = file.document.0.remove("fault");
        let bare = Scenario::new(file, None).expect("the file was read before");
        let drawn = plans::draw(&bare, class, Orders::default(), seed);
        let faults = drawn.explicit(&[]).0.remove("fault").and_then(|faults| faults.try_into().ok());
        let mut file = drawn.file;
        file.document.0.remove("nemesis");
        file.document.0.extend(own.map(|own| ("fault".to_owned(), own)));
        Self { file: Arc::new(file), seed, faults: faults.unwrap_or_default() }
    }

    /// `None` if its faults do not fit together.
    fn scenario(&self) -> Option<Scenario> {
        let mut file = File::clone(&self.file);
        let faults = file.list("fault").iter().cloned().chain(self.faults.iter().cloned().map(Value::from));
        let faults: Vec<Value> = faults.collect();
        file.document.0.insert("fault".into(), faults.into());
        Scenario::new(file, Some(self.seed)).ok()
    }
}

/// The seeds from whose runs the plan of this one follows.
fn earlier(number: u64) -> Range<u64> {
    let first = number - number % FAMILY;
    if number - first < FIRST_GENERATION { first..first } else { first..number - number % GENERATION }
}

/// The plan with this number. It runs those earlier ones that have not run yet.
pub(super) fn draw(scenario: &Scenario, number: u64) -> Scenario {
    let mut plan = plan(scenario, number);
    // The plan may have been derived during another operation.
    Arc::make_mut(&mut plan.file).cancellation.clone_from(&scenario.file.cancellation);
    // Like any drawn plan, it has no faults if they do not fit.
    let made = plan.scenario().or_else(|| Plan { faults: Vec::new(), ..plan }.scenario());
    let observed = Some(observed(scenario, number));
    Scenario { point: Some(number), observed, ..made.expect("the file was read before") }
}

fn plan(scenario: &Scenario, number: u64) -> Plan {
    if let Some(plan) = lock(&scenario.search.plans).get(&number) {
        return plan.clone();
    }
    let plan = singles::plan(scenario, number).unwrap_or_else(|| drawn_or_varied(scenario, number));
    lock(&scenario.search.plans).insert(number, plan.clone());
    plan
}

fn drawn_or_varied(scenario: &Scenario, number: u64) -> Plan {
    let rng = &mut Stream::new(number, Domain::Plan, ENTITY);
    // A healthy run shows which moments are usual.
    let class = match number % FAMILY {
        0 => Class::Calm,
        _ => rng.one_of(&[Class::Storm, Class::Storm, Class::Swarm, Class::Swarm, Class::Zombies]),
    };
    let drawn = Plan::drawn(&scenario.file, class, number);
    let runs: Vec<_> = earlier(number).map(|earlier| (plan(scenario, earlier), observe(scenario, earlier))).collect();
    let runs: Vec<_> = runs.iter().map(|(plan, seen)| (plan, seen.get().expect("its run is over"))).collect();
    variations::of(&runs, &drawn, rng).filter(|plan| plan.scenario().is_some()).unwrap_or(drawn)
}

fn observed(scenario: &Scenario, number: u64) -> Observed {
    let mut all = lock(&scenario.search.observations);
    all.retain(|other, _| other.abs_diff(number) < REMEMBERED);
    all.entry(number).or_default().clone()
}

/// Runs a plan, unless that has happened. If another thread is running it, this one waits.
fn observe(scenario: &Scenario, number: u64) -> Observed {
    let observed = observed(scenario, number);
    observed.get_or_init(|| {
        let plan = draw(scenario, number);
        Observation::of(&plan, &plan.inner.run(&Default::default()))
    });
    observed
}

/// Makes the first run of a scenario. If that is a guided plan, later ones learn from the run.
pub(super) fn observing(scenario: &Scenario, run: impl Fn() -> RunReport) -> RunReport {
    let mut report = None;
    if let Some(observed) = &scenario.observed {
        observed.get_or_init(|| Observation::of(scenario, report.insert(run())));
    }
    report.unwrap_or_else(run)
}

impl Scenario {
    pub fn is_guided(&self) -> bool {
        self.file.config.guided
    }

    /// The seeds that must run before the plan of this one is known.
    pub fn earlier_seeds(&self, seed: u64) -> Range<u64> {
        if self.is_guided() && singles::plan(self, seed).is_none() { earlier(seed) } else { 0..0 }
    }
}
