//! Building the world of a scenario, and running it. This is compiled once for each protocol, and the lessons share one.

use super::blueprint::Blueprint;
use crate::pattern::gauge::Watch;
use crate::pattern::observer::Observer;
use faultlab_check::exhaustive::replay::Replay;
use faultlab_check::{Judge, Judged, Monitor, Observations, Progress, Settling};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::trace::{Record, RecordId, RecordKind, Recorder, Sink, Track};
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::workload::{Asking, Load};
use faultlab_core::sim::{Cluster, End, FaultEffect, Remark, Setup, Stats, World};
use faultlab_history::history::History;
use faultlab_report::drawing::Drawing;
use faultlab_report::graph::CallGraph;

/// What a run keeps beside its counts and verdicts.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Keep {
    Nothing,
    /// The records that charts over time need, the history, and perhaps the gauges.
    Outline {
        gauges: bool,
    },
    /// Up to so many records of all kinds, the history, the gauges and the pattern's picture.
    Trace {
        records: usize,
    },
}

/// An outline ends after so many records, which bounds its memory.
const OUTLINE_RECORDS: usize = 1_000_000;

/// What a run leaves before its scenario judges it.
pub(crate) struct Ran {
    pub(crate) end: End,
    pub(super) ended: Time,
    pub(crate) judged: Vec<Judged>,
    pub(crate) stats: Stats,
    pub(super) observations: Observations,
    pub(super) graph: Option<CallGraph>,
    pub(super) drawing: Option<Drawing>,
    pub(super) digest: Digest,
    pub(crate) fault_effects: Vec<FaultEffect>,
    pub(super) last_record: RecordId,
    pub(super) longest_fault_free: Span,
    /// When the last fault began or ended; `None` if one still lasts.
    pub(super) healed: Option<Time>,
    /// Whether all servers run at the end.
    pub(super) are_all_up: bool,
    pub(super) are_clients_up: bool,
    /// The first node that has lost writes which syncs had confirmed.
    pub(super) rolled_back: Option<String>,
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

/// All that looks at each step of a run.
pub(super) struct Onlookers<P: Protocol> {
    pub(super) monitors: Vec<Box<dyn Monitor<P>>>,
    pub(super) watch: Option<Watch<P>>,
    pub(super) observer: Option<Box<dyn Observer<P, CallGraph>>>,
    pub(super) painter: Option<Box<dyn Observer<P, Drawing>>>,
    pub(super) gauges_at_end: fn(&World<P>) -> Option<Remark>,
}

/// [`Pattern::unsettled`](crate::Pattern::unsettled).
type Unsettled<P> = fn(&World<P>, &[NodeId]) -> Vec<(NodeId, Text)>;

/// The world at its beginning.
pub(super) fn world<P: Protocol>(
    run: &Blueprint,
    mut cluster: Cluster<P>,
    load: Load<P>,
    read_op: fn(&str) -> Result<P::Op, String>,
) -> World<P> {
    for (info, placed) in cluster.infos_mut().zip(&run.nodes) {
        info.region.clone_from(&placed.region);
    }
    let mut operations = Vec::new();
    for (at, client, ask) in &run.operations {
        operations.push(Asking { at: *at, client: *client, op: read_op(ask).expect("operations were checked") });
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
        load: Some(load),
        operations,
        limits: run.limits.clone(),
    });
    for (fault, moment) in &run.moments {
        world.begin_upon(*fault, moment.clone());
    }
    for (fault, by) in &run.late_copies {
        world.delay_copies(*fault, *by);
    }
    world.measure_from(run.measure_from);
    run.latency_bounds.iter().for_each(|bound| world.mark_latency(*bound));
    if let Some(schedule) = &run.schedule {
        world.follow(schedule);
    }
    world
}

/// Adds the properties that the scenario asks for.
pub(super) fn add_monitors<P: Protocol>(
    run: &Blueprint,
    monitors: &mut Vec<Box<dyn Monitor<P>>>,
    unsettled: Unsettled<P>,
) {
    if let Some(schedule) = &run.schedule {
        monitors.push(Box::new(Replay::new(schedule.repeats_after, unsettled)));
    }
    if run.settle.is_some() {
        monitors.push(Box::new(Settling::new(unsettled)));
    }
    if let Some((settled, bound)) = run.progress {
        monitors.push(Box::new(Progress::new(settled, bound)));
    }
}

/// Runs a world to its end.
pub(super) fn run<P: Protocol>(run: &Blueprint, mut world: World<P>, onlookers: Onlookers<P>, keep: Keep) -> Ran {
    let Onlookers { monitors, mut watch, mut observer, mut painter, gauges_at_end } = onlookers;
    if painter.is_some() {
        world.keep_last_exchange();
    }
    match keep {
        Keep::Nothing => {}
        Keep::Outline { .. } => world.outline_into(Box::new(Recorder::new(OUTLINE_RECORDS))),
        Keep::Trace { records } => world.record_into(Box::new(Recorder::new(records))),
    }
    let mut judge = Judge::new(monitors);
    let mut broken = Vec::new();
    let mut cutoff = Time::MAX;
    while let Some(step) = world.step()
        && step.time <= cutoff
        && !world.cancellation().is_some_and(Cancellation::is_cancelled)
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
        judge.step_into(&world, step.record, &mut broken);
        if broken.is_empty() {
            continue;
        }
        for (property, text) in broken.drain(..) {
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
    let history = if keep == Keep::Nothing { None } else { judge.history().cloned() };
    let (judged, mut remarks, observations) = judge.conclude(&world);
    if world.end() == Some(End::Finished) {
        remarks.extend(gauges_at_end(&world));
    }
    let recorder = world.sink_mut::<Recorder>().map(|recorder| std::mem::replace(recorder, Recorder::new(0)));
    let kept = recorder.map(|recorder| Kept {
        recorder,
        targets: targets(run, &|fault| world.fault_targets(fault)),
        gauges: watch.map(Watch::tracks).unwrap_or_default(),
        history,
    });
    Ran {
        graph: observer.map(|observer| observer.finish(&world)),
        drawing: painter.map(|painter| painter.finish(&world).until(world.until())),
        // Only a cutoff or a cancellation leaves a world that has not ended.
        end: world.end().unwrap_or(End::EventLimit),
        ended: world.now(),
        judged,
        digest: world.digest(),
        fault_effects: world.fault_effects().collect(),
        last_record: world.last_record(),
        longest_fault_free: world.longest_fault_free(),
        healed: world.fault_free_since().map(|_| world.last_fault_change().unwrap_or(Time::ZERO)),
        are_all_up: world.ids().all(|id| world.info(id).client || world.is_up(id)),
        are_clients_up: world.ids().all(|id| !world.info(id).client || world.is_up(id)),
        rolled_back: world.ids().find(|id| world.rollbacks(*id) > 0).map(|id| world.info(id).name.clone()),
        kept,
        stats: world.into_stats().with_remarks(remarks).with_max_uptime(observations.max_uptime),
        observations,
    }
}

/// The targets of each fault of a run, in groups.
fn targets<'w>(run: &Blueprint, of_fault: &dyn Fn(usize) -> &'w [Vec<NodeId>]) -> Vec<Vec<Vec<NodeId>>> {
    (0..run.faults.len()).map(|fault| of_fault(fault).to_vec()).collect()
}
