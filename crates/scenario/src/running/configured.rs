//! A pattern with its settings, behind a trait that names no type of the pattern.
//!
//! Most of what is done with a scenario concerns its network, disks and faults, not its pattern. That code works on
//! [`Scenario`](crate::file::Scenario), asks [`AnyConfigured`] for the rest, and is compiled once. What this file contains
//! is compiled again for each pattern, so it does no more than call the pattern and hand on what it gets.

use super::blueprint::Blueprint;
use super::simulation::{self, Keep, Onlookers, Ran};
use crate::file::write;
use crate::pattern::about::About;
use crate::pattern::added::Added;
use crate::pattern::class::Class;
use crate::pattern::gauge::Watch;
use crate::pattern::headline::gauges_at_end;
use crate::pattern::premises::Premises;
use crate::pattern::settings::{NoSettings, SettingProblem, Settings};
use crate::pattern::tradeoff::Tradeoff;
use crate::pattern::{Pattern, Tolerance};
use crate::reading::findings::Findings;
use crate::reading::reader;
use faultlab_check::exhaustive::subject::{Subject, Typed};
use faultlab_check::violation::{Scene, events_of};
use faultlab_check::{Monitor, Property, properties_of};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::{NodeInfo, RecordId};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::sim::workload::Load;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use std::any::Any;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use toml::Table;
use toml::de::{DeTable, DeValue};

/// Why a client cannot be asked for an operation.
pub(crate) enum Refusal {
    /// The text is not an operation; this was expected.
    Unread(String),
    /// The settings rule it out.
    Impossible(String),
}

pub(crate) trait AnyConfigured: Send + Sync {
    fn about(&self) -> About;
    /// What is wrong with the settings, on a network whose messages take at least so long. The other methods need settings without
    /// problems.
    fn problems(&self, latency: Span) -> Vec<SettingProblem>;
    /// The servers and clients, before they are placed in regions.
    fn nodes(&self) -> Vec<NodeInfo>;
    fn properties(&self) -> Vec<Property>;
    fn tolerance(&self) -> Tolerance;
    fn tradeoffs(&self) -> Vec<Tradeoff>;
    fn premises(&self, run: &mut Premises);
    /// Whether a client can be asked for the operation that a text describes.
    fn check_op(&self, text: &str) -> Result<(), Refusal>;
    /// `[config]` and `[workload]` as they would be written.
    fn tables(&self) -> [Table; 2];
    /// The same with all defaults.
    fn whole_tables(&self) -> [Table; 2];
    /// The same load under another `[config]`, if that can be read.
    fn with_config(&self, config: &Table) -> Option<Arc<dyn AnyConfigured>>;
    /// Other settings for a drawn plan. What the file `said` in `[config]` stays.
    fn vary(&self, class: Class, rng: &mut Stream, said: Option<&Table>) -> Arc<dyn AnyConfigured>;
    /// Another load for a drawn plan. What the file `said` in `[workload]` stays.
    fn vary_load(&self, class: Class, rng: &mut Stream, said: Option<&Table>) -> Arc<dyn AnyConfigured>;
    /// Runs the scenario, and perhaps measures its call graph.
    fn run(&self, run: &Blueprint, keep: Keep, graph: bool) -> Ran;
    /// The handled event that left each of these records.
    fn events_of(&self, run: &Blueprint, records: &BTreeSet<RecordId>) -> BTreeMap<RecordId, u64>;
    /// The states of the nodes around these events, in ascending order.
    fn scenes(&self, run: &Blueprint, events: &[u64]) -> Vec<Scene>;
    /// The states of the nodes within a window of time, no longer than up to a record.
    fn states(&self, run: &Blueprint, window: Interval, last: RecordId) -> States;
    /// The world and its monitors for a search, with so many operations and these highest values of gauges.
    fn subject<'a>(
        &'a self,
        run: &'a Blueprint,
        operations: u64,
        at_most: &BTreeMap<String, u64>,
    ) -> Box<dyn Subject + 'a>;
    /// Whether one of the nodes is an environment.
    fn has_environment(&self, run: &Blueprint) -> bool;
    /// The world at its beginning.
    fn any_world(&self, run: &Blueprint) -> Box<dyn Any>;
}

/// Reads the settings of a pattern from a file; `None` if there are mistakes, which are then in the findings.
pub(crate) type ReadSettings<'r> =
    &'r dyn for<'t> Fn(&'t DeTable<'_>, &Findings<'t>, usize) -> Option<Arc<dyn AnyConfigured>>;

/// The pattern `P` with settings of its types.
struct Configured<P: Pattern> {
    config: P::Config,
    load: P::Load,
    /// What a test adds.
    added: Added,
}

/// [`ReadSettings`] for one pattern.
pub(crate) fn read<'t, P: Pattern>(
    file: &'t DeTable<'_>,
    findings: &Findings<'t>,
    most: usize,
    added: &Added,
) -> Option<Arc<dyn AnyConfigured>> {
    let config = section(file, "config", findings, most);
    let load = section(file, "workload", findings, most);
    Some(Arc::new(Configured::<P> { config: config?, load: load?, added: added.clone() }))
}

/// The same for a pattern that has its settings already: the file has none.
pub(crate) fn read_value<'t, P: Pattern>(
    config: P::Config,
    file: &'t DeTable<'_>,
    findings: &Findings<'t>,
    most: usize,
    added: &Added,
) -> Option<Arc<dyn AnyConfigured>> {
    let none = section::<NoSettings>(file, "config", findings, most);
    let load = section(file, "workload", findings, most);
    none.and(load).map(|load| Arc::new(Configured::<P> { config, load, added: added.clone() }) as _)
}

/// One table of settings. That something else stands there is for the reader of the whole file to say.
fn section<'t, S: Settings>(
    file: &'t DeTable<'_>,
    name: &'static str,
    findings: &Findings<'t>,
    most: usize,
) -> Option<S> {
    let Some(value) = file.get(name) else { return Some(S::default()) };
    let DeValue::Table(table) = value.get_ref() else { return None };
    findings.within(name, || findings.read(table, value.span(), most))
}

impl<P: Pattern> Configured<P> {
    /// The world of the run, with what a test does in it.
    fn world(&self, run: &Blueprint) -> World<P::Protocol> {
        self.added.prepare(&|| self.bare_world(run))
    }

    fn bare_world(&self, run: &Blueprint) -> World<P::Protocol> {
        let (workload, pace) = P::load(&self.config, &self.load);
        let until = P::load_until(&self.load).map_or(run.load_until, |until| run.load_until.min(Time::ZERO + until));
        let load = Load { workload, pace, from: Time::ZERO, until };
        simulation::world(run, P::cluster(&self.config, &self.load), load, P::read_op)
    }

    /// The pattern's properties and those that the scenario adds.
    fn monitors(&self, run: &Blueprint) -> Vec<Box<dyn Monitor<P::Protocol>>> {
        let mut monitors = P::monitors(&self.config, &self.load);
        self.added.add_monitors(&mut monitors);
        simulation::add_monitors(run, &mut monitors, P::unsettled_texts);
        monitors
    }
}

impl<P: Pattern> AnyConfigured for Configured<P> {
    fn about(&self) -> About {
        About::of::<P>()
    }

    fn problems(&self, latency: Span) -> Vec<SettingProblem> {
        P::problems_under(&self.config, &self.load, latency)
    }

    fn nodes(&self) -> Vec<NodeInfo> {
        let mut nodes = Vec::new();
        for info in P::cluster(&self.config, &self.load).infos() {
            nodes.push(info.clone());
        }
        nodes
    }

    fn properties(&self) -> Vec<Property> {
        let mut monitors = P::monitors(&self.config, &self.load);
        self.added.add_monitors(&mut monitors);
        properties_of(&monitors)
    }

    fn tolerance(&self) -> Tolerance {
        P::tolerance(&self.config)
    }

    fn tradeoffs(&self) -> Vec<Tradeoff> {
        P::tradeoffs_under(&self.config, &self.load)
    }

    fn premises(&self, run: &mut Premises) {
        P::premises(&self.config, run);
    }

    fn check_op(&self, text: &str) -> Result<(), Refusal> {
        let op = P::read_op(text).map_err(Refusal::Unread)?;
        P::check_op(&self.config, &op).map_err(Refusal::Impossible)
    }

    fn tables(&self) -> [Table; 2] {
        [short(&self.config), short(&self.load)]
    }

    fn whole_tables(&self) -> [Table; 2] {
        [write::as_table(&self.config), write::as_table(&self.load)]
    }

    fn with_config(&self, config: &Table) -> Option<Arc<dyn AnyConfigured>> {
        Some(Arc::new(Self { config: reader::made(config)?, load: self.load.clone(), added: self.added.clone() }))
    }

    fn vary(&self, class: Class, rng: &mut Stream, said: Option<&Table>) -> Arc<dyn AnyConfigured> {
        let mut config = self.config.clone();
        P::vary(&mut config, class, rng);
        Arc::new(Self { config: keep(&self.config, config, said), load: self.load.clone(), added: self.added.clone() })
    }

    fn vary_load(&self, class: Class, rng: &mut Stream, said: Option<&Table>) -> Arc<dyn AnyConfigured> {
        let mut load = self.load.clone();
        P::vary_load(&self.config, &mut load, class, rng);
        Arc::new(Self { config: self.config.clone(), load: keep(&self.load, load, said), added: self.added.clone() })
    }

    fn run(&self, run: &Blueprint, keep: Keep, graph: bool) -> Ran {
        let world = self.world(run);
        let is_traced = matches!(keep, Keep::Trace { .. });
        let is_watched = (is_traced || keep == Keep::Outline { gauges: true }) && !P::gauges().is_empty();
        let onlookers = Onlookers {
            monitors: self.monitors(run),
            watch: if is_watched { Some(Watch::new(P::gauges(), P::is_summed, &world)) } else { None },
            observer: if graph { P::graph_observer(&self.config, &self.load, &world) } else { None },
            painter: if is_traced { P::drawing(&self.config, &self.load, &world) } else { None },
            gauges_at_end: gauges_at_end::<P>,
        };
        simulation::run(run, world, onlookers, keep)
    }

    fn events_of(&self, run: &Blueprint, records: &BTreeSet<RecordId>) -> BTreeMap<RecordId, u64> {
        events_of(self.world(run), records)
    }

    fn scenes(&self, run: &Blueprint, events: &[u64]) -> Vec<Scene> {
        Scene::replay(self.world(run), events)
    }

    fn subject<'a>(
        &'a self,
        run: &'a Blueprint,
        operations: u64,
        at_most: &BTreeMap<String, u64>,
    ) -> Box<dyn Subject + 'a> {
        let mut world = self.bare_world(run);
        world.take_control(operations);
        let mut ceilings = Vec::new();
        for gauge in P::gauges() {
            if let Some(most) = at_most.get(gauge.name) {
                ceilings.push((gauge.read, *most));
            }
        }
        let monitors = Box::new(|| self.monitors(run));
        Box::new(Typed { world, monitors, ceilings, unsettled: P::unsettled_texts })
    }

    fn has_environment(&self, run: &Blueprint) -> bool {
        let world = self.bare_world(run);
        world.ids().any(|id| world.is_environment(id))
    }

    fn any_world(&self, run: &Blueprint) -> Box<dyn Any> {
        Box::new(self.bare_world(run))
    }

    fn states(&self, run: &Blueprint, window: Interval, last: RecordId) -> States {
        States::replay(self.world(run), window, last)
    }
}

/// The settings without those that have their defaults, unless what is left means something else: where one setting changes the
/// defaults of others (a profile), all are written.
fn short<S: Settings>(settings: &S) -> Table {
    let (whole, usual) = (write::as_table(settings), write::as_table(&S::default()));
    let short = write::without(&whole, &usual);
    let understood = reader::made::<S>(&short).is_some_and(|understood| write::as_table(&understood) == whole);
    if understood { short } else { whole }
}

/// The varied settings, except for those that the file says.
fn keep<S: Settings>(file: &S, varied: S, said: Option<&Table>) -> S {
    let Some(said) = said else { return varied };
    mixed(write::as_table(file), write::as_table(&varied), said)
        .and_then(|table| reader::made(&table))
        .unwrap_or(varied)
}

/// `None` if nothing that the file says was varied.
fn mixed(file: Table, mut varied: Table, said: &Table) -> Option<Table> {
    if said.keys().all(|key| file.get(key) == varied.get(key)) {
        return None;
    }
    varied.retain(|key, _| !said.contains_key(key));
    varied.extend(file.into_iter().filter(|(key, _)| said.contains_key(key)));
    Some(varied)
}
