//! A pattern with its settings, behind a trait that names no type of the pattern.
//!
//! Most of what is done with a scenario concerns its network, disks and faults, not its pattern. That code works on
//! [`Common`](crate::file::own::Common), asks [`AnyConfigured`] for the rest, and is compiled once. What this file contains
//! is compiled again for each pattern, like the simulator itself, so it does no more than call the pattern and hand on what it gets.

use super::blueprint::Blueprint;
use crate::file::write;
use crate::pattern::about::About;
use crate::pattern::added::Added;
use crate::pattern::class::Class;
use crate::pattern::gauge::Watch;
use crate::pattern::settings::{Mistake, NoSettings, SettingProblem, Settings};
use crate::pattern::tradeoff::Tradeoff;
use crate::pattern::{Pattern, Tolerance};
use crate::reading::findings::Findings;
use crate::reading::reader;
use faultlab_check::exhaustive::replay::Replay;
use faultlab_check::exhaustive::subject::{Subject, Typed};
use faultlab_check::violation::{Scene, events_of};
use faultlab_check::{Judge, Judged, Monitor, Progress, Property, Settling, properties_of};
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::{NodeInfo, Record, RecordId, RecordKind, Recorder, Sink, Track};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::workload::{Asking, Load};
use faultlab_core::sim::{End, FaultEffect, Setup, Stats, World};
use faultlab_history::history::History;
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

/// What a run leaves before its scenario judges it.
pub(crate) struct Ran {
    pub(crate) end: End,
    pub(super) ended: Time,
    pub(crate) judged: Vec<Judged>,
    pub(crate) stats: Stats,
    pub(super) digest: Digest,
    pub(crate) fault_effects: Vec<FaultEffect>,
    pub(super) last_record: RecordId,
    /// What only a run with records has.
    pub(crate) kept: Option<Kept>,
}

/// What a run leaves if its records are kept.
pub(crate) struct Kept {
    pub(super) recorder: Recorder,
    /// The targets of each fault, in groups.
    pub(crate) targets: Vec<Vec<Vec<NodeId>>>,
    pub(crate) gauges: Vec<Track>,
    pub(crate) history: Option<History>,
}

/// A pattern with its settings.
pub(crate) trait AnyConfigured: Send + Sync {
    fn about(&self) -> About;
    /// What is wrong with the settings. The other methods need settings without problems.
    fn problems(&self) -> Vec<SettingProblem>;
    /// The same where it concerns names that the file chooses, or a network whose messages take at least so long.
    fn mistakes(&self, latency: Span) -> Vec<Mistake>;
    /// The servers and clients, before they are placed in regions.
    fn nodes(&self) -> Vec<NodeInfo>;
    /// The pattern's own properties.
    fn properties(&self) -> Vec<Property>;
    fn tolerance(&self) -> Tolerance;
    fn tradeoffs(&self) -> Vec<Tradeoff>;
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
    /// Runs the scenario, keeps up to so many records, and perhaps measures its call graph.
    fn run(&self, run: &Blueprint, records: Option<usize>, graph: bool) -> Ran;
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
        let mut cluster = P::cluster(&self.config, &self.load);
        for (info, placed) in cluster.infos_mut().zip(&run.nodes) {
            info.region.clone_from(&placed.region);
        }
        let (workload, pace) = P::load(&self.config, &self.load);
        let until = P::load_until(&self.load).map_or(run.load_until, |until| run.load_until.min(Time::ZERO + until));
        let mut operations = Vec::new();
        for (at, client, ask) in &run.operations {
            operations.push(Asking { at: *at, client: *client, op: P::read_op(ask).expect("operations were checked") });
        }
        let mut world = World::new(Setup {
            cluster,
            seed: run.seed,
            duration: run.duration,
            network: run.network.clone(),
            links: run.links.clone(),
            order: run.order.clone(),
            sync: run.sync.clone(),
            disks: Vec::new(),
            nodes: run.machines.clone(),
            faults: run.faults.clone(),
            settle: run.settle.clone(),
            load: Some(Load { workload, pace, from: Time::ZERO, until }),
            operations,
            limits: run.limits,
        });
        for (fault, moment) in &run.moments {
            world.begin_upon(*fault, moment.clone());
        }
        for (fault, by) in &run.late_copies {
            world.delay_copies(*fault, *by);
        }
        if let Some(schedule) = &run.schedule {
            world.follow(schedule);
        }
        world
    }

    /// The pattern's properties and those that the scenario adds.
    fn monitors(&self, run: &Blueprint) -> Vec<Box<dyn Monitor<P::Protocol>>> {
        let mut monitors = P::monitors(&self.config, &self.load);
        self.added.add_monitors(&mut monitors);
        if let Some(schedule) = &run.schedule {
            monitors.push(Box::new(Replay::new(schedule.repeats_after, P::unsettled)));
        }
        if run.settle.is_some() {
            monitors.push(Box::new(Settling::new(P::unsettled)));
        }
        if let Some((settled, bound)) = run.progress {
            monitors.push(Box::new(Progress::new(settled, bound)));
        }
        monitors
    }
}

impl<P: Pattern> AnyConfigured for Configured<P> {
    fn about(&self) -> About {
        About::of::<P>()
    }

    fn problems(&self) -> Vec<SettingProblem> {
        P::problems(&self.config, &self.load)
    }

    fn mistakes(&self, latency: Span) -> Vec<Mistake> {
        P::mistakes(&self.config, &self.load, latency)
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
        P::tradeoffs(&self.config)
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

    fn run(&self, run: &Blueprint, records: Option<usize>, graph: bool) -> Ran {
        let mut world = self.world(run);
        if let Some(most) = records {
            world.record_into(Box::new(Recorder::new(most)));
        }
        let mut judge = Judge::new(self.monitors(run));
        let mut watch =
            (records.is_some() && !P::gauges().is_empty()).then(|| Watch::new(P::gauges(), P::is_summed, &world));
        let mut observer = if graph { P::graph_observer(&self.config, &self.load, &world) } else { None };
        let mut painter = records.and_then(|_| P::drawing(&self.config, &self.load, &world));
        let mut cutoff = Time::MAX;
        let cancellation = Cancellation::current();
        while let Some(step) = world.step()
            && step.time <= cutoff
            && !cancellation.is_cancelled()
        {
            if let Some(painter) = &mut painter {
                painter.step(&world);
            }
            if let Some(observer) = &mut observer {
                observer.step(&world);
            }
            if let Some(watch) = &mut watch {
                if world.sink_mut::<Recorder>().is_some_and(|recorder| recorder.left_out() == 0) {
                    watch.step(&world);
                } else {
                    watch.sample(&world);
                }
            }
            for (property, text) in judge.step(&world, step.record) {
                if run.awaited.is(property) {
                    cutoff = step.time;
                }
                let what = RecordKind::Violation { property: property.into(), text };
                let cause = Some(step.record);
                if let Some(recorder) = world.sink_mut::<Recorder>() {
                    recorder.record(Record { id: step.remark, time: step.time, cause, node: None, what });
                }
            }
        }
        let history = records.and_then(|_| judge.history().cloned());
        let (judged, remarks) = judge.conclude(&world);
        let recorder = world.sink_mut::<Recorder>().map(|recorder| std::mem::replace(recorder, Recorder::new(0)));
        let kept = recorder.map(|recorder| Kept {
            recorder,
            targets: targets(run, &|fault| world.fault_targets(fault)),
            gauges: watch.map(Watch::tracks).unwrap_or_default(),
            history,
        });
        let graph = observer.map(|observer| observer.finish(&world));
        let drawing = painter.map(|painter| painter.finish(&world).until(world.until()));
        let mut ran = Ran {
            // Only a cutoff or a cancellation leaves a world that has not ended.
            end: world.end().unwrap_or(End::EventLimit),
            ended: world.now(),
            judged,
            digest: world.digest(),
            fault_effects: world.fault_effects().collect(),
            last_record: world.last_record(),
            kept,
            stats: world.into_stats().with_remarks(remarks),
        };
        if let Some(graph) = graph {
            ran.stats.attach(graph);
        }
        if let Some(drawing) = drawing {
            ran.stats.attach(drawing);
        }
        ran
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
        Box::new(Typed { world, monitors, ceilings, unsettled: P::unsettled })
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

/// The targets of each fault of a run, in groups.
fn targets<'w>(run: &Blueprint, of_fault: &dyn Fn(usize) -> &'w [Vec<NodeId>]) -> Vec<Vec<Vec<NodeId>>> {
    (0..run.faults.len()).map(|fault| of_fault(fault).to_vec()).collect()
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
    reader::made(&mixed(write::as_table(file), write::as_table(&varied), said)).unwrap_or(varied)
}

fn mixed(file: Table, mut varied: Table, said: &Table) -> Table {
    varied.retain(|key, _| !said.contains_key(key));
    varied.extend(file.into_iter().filter(|(key, _)| said.contains_key(key)));
    varied
}
