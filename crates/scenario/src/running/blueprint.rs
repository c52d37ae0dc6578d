//! What a run is, whatever its pattern: its nodes, links and faults, each with its settings and times.
//!
//! A [`Blueprint`] is made once for a run. The world is built from it, as often as the run is replayed, and so are the lists of faults
//! that reports and explicit files show.

use super::cutoff::Awaited;
use crate::faults::nemesis;
use crate::faults::table::FaultTable;
use crate::faults::times::{begin_times, latest_restart, longest_wait};
use crate::file::OperationTable;
use crate::file::Scenario;
use crate::pattern::about::About;
use crate::tables::expect::{Bound, Limit};
use crate::tables::network::{LinkTable, NetworkTable};
use crate::tables::order::OrderTable;
use crate::tables::select::Selector;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::network::LinkSettings;
use faultlab_core::engine::network::order::Order;
use faultlab_core::engine::network::pipe::Bandwidth;
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::moment::Moment;
use faultlab_core::sim::names;
use faultlab_core::sim::node_fault::NodeSettings;
use faultlab_core::sim::schedule::Schedule;
use faultlab_core::sim::{Limits, Settle};
use std::collections::BTreeMap;

/// What is special about some faults, by their numbers.
type Of<T> = Vec<(usize, T)>;

/// What a [removed](FaultTable::remove) fault does: it begins and ends, and strikes nobody.
const REMOVED: Action = Action::Pause(Targets::Named(Vec::new()));

/// Everything that decides a run, except for what its pattern does.
pub(crate) struct Blueprint {
    pub(crate) seed: u64,
    pub(crate) duration: Span,
    pub(super) measure_from: Time,
    /// The servers and clients, in their regions.
    pub(crate) nodes: Vec<NodeInfo>,
    pub(crate) machines: NodeSettings,
    pub(crate) sync: Distribution,
    pub(crate) network: LinkSettings,
    pub(crate) links: Vec<(NodeId, NodeId, LinkSettings)>,
    pub(crate) order: Option<Order>,
    /// The faults as a file has them: those of the scenario, then those that its nemesis draws.
    pub(crate) timetable: Vec<FaultTable>,
    /// The same faults, one for each time that they begin.
    pub(crate) faults: Vec<Fault>,
    /// What some of them wait for, and how late the copies are that others make, by their numbers.
    pub(crate) moments: Of<Moment>,
    pub(crate) late_copies: Of<SpanRange>,
    /// The second phase, in which a core of servers must converge.
    pub(crate) settle: Option<Settle>,
    /// When the last fault ends, and how soon an operation must succeed after it.
    pub(crate) progress: Option<(Time, Span)>,
    /// The limits of the bounds on percentiles of the latency.
    pub(super) latency_bounds: Vec<Span>,
    /// When clients are no longer asked.
    pub(super) load_until: Time,
    /// Single operations: when, which client, and what.
    pub(crate) operations: Vec<(Time, NodeId, String)>,
    pub(crate) limits: Limits,
    /// The violation that ends the run.
    pub(super) awaited: Awaited,
    /// Every event, if the file leaves nothing to chance.
    pub(super) schedule: Option<Schedule>,
}

impl Blueprint {
    /// The run of a valid scenario under `seed`. `nodes` are those of its pattern.
    pub(crate) fn of(file: &Scenario, about: &About, mut nodes: Vec<NodeInfo>, seed: u64) -> Self {
        place_in_regions(&mut nodes, &file.regions);
        let timetable = timetable(file, about, &nodes, seed);
        let (faults, moments, late_copies) = faults(&timetable, file.duration);
        let settle = file.expect.settle.as_ref();
        let client = |name: &String| nodes.iter().position(|info| info.name == *name).expect("operations were checked");
        let operation =
            |table: &OperationTable| (Time::ZERO + table.at, NodeId(client(&table.client) as u32), table.ask.clone());
        Self {
            seed,
            duration: file.duration,
            measure_from: Time::ZERO + file.measure_from,
            machines: machines(file, &nodes),
            sync: file.disk.sync.distribution().clone(),
            network: link_settings(&file.network),
            links: links(&file.network, &nodes),
            order: file.network.order.as_ref().map(OrderTable::order),
            faults,
            moments,
            late_copies,
            timetable,
            settle: settle.map(|settle| settle.begin(file.duration)),
            progress: file.expect.settles_within.map(|bound| (Time::ZERO + settled(file), bound)),
            latency_bounds: file.expect.bounds.iter().filter_map(latency_bound).collect(),
            load_until: Time::ZERO + settle.map_or(file.duration, |settle| settle.at(file.duration)),
            operations: file.operation.iter().map(operation).collect(),
            limits: Limits {
                events: file.limits.events,
                in_flight: file.network.max_in_flight,
                inbox: file.limits.inbox,
                cancellation: file.cancellation.clone(),
            },
            awaited: Awaited::Nothing,
            schedule: file.schedule.as_ref().map(|table| table.schedule(&nodes)),
            nodes,
        }
    }

    /// The same run without the faults that have these numbers.
    pub(super) fn without(mut self, faults: impl IntoIterator<Item = usize>) -> Self {
        faults.into_iter().for_each(|number| self.faults[number].action = REMOVED);
        self
    }
}

fn latency_bound((name, bound): &(String, Bound)) -> Option<Span> {
    match bound.limit {
        Limit::Time(limit) if name.starts_with("latency_p") => Some(limit),
        _ => None,
    }
}

/// Notes in each node the first region that names it. Regions of the file replace the zones and machines of the pattern.
pub(crate) fn place_in_regions(nodes: &mut [NodeInfo], regions: &BTreeMap<String, Vec<String>>) {
    if !regions.is_empty() {
        nodes.iter_mut().for_each(|info| info.region = None);
    }
    for (region, names) in regions {
        let meant = names::meant(names, nodes.iter().map(|info| info.name.as_str()));
        for (info, _) in nodes.iter_mut().zip(meant).filter(|(info, meant)| *meant && info.region.is_none()) {
            info.region = Some(region.clone());
        }
    }
}

fn link_settings(network: &NetworkTable) -> LinkSettings {
    LinkSettings {
        latency: network.latency.distribution().clone(),
        loss: network.loss,
        duplicate: network.duplicate,
        reorder: network.reorder,
        reorder_delay: network.reorder_delay,
        fifo: network.fifo,
        bandwidth: network.bandwidth.map(|rate| Bandwidth { rate, queue: network.queue }),
    }
}

fn links(network: &NetworkTable, infos: &[NodeInfo]) -> Vec<(NodeId, NodeId, LinkSettings)> {
    let mut links = BTreeMap::new();
    for table in &network.link {
        let ends = |selector: &Selector| selector.fixed_nodes(infos).unwrap_or_default();
        for from in ends(&table.from) {
            for to in ends(&table.to) {
                for (from, to) in [(from, to)].into_iter().chain(table.both_ways.then_some((to, from))) {
                    let settings = links.entry((from, to)).or_insert_with(|| link_settings(network));
                    override_link(settings, table);
                }
            }
        }
    }
    let id = |index: usize| NodeId(index as u32);
    links.into_iter().map(|((from, to), settings)| (id(from), id(to), settings)).collect()
}

fn override_link(settings: &mut LinkSettings, table: &LinkTable) {
    let LinkTable { latency, loss, duplicate, reorder, reorder_delay, fifo, bandwidth, queue, .. } = table;
    if let Some(latency) = latency {
        settings.latency = latency.distribution().clone();
    }
    settings.loss = loss.unwrap_or(settings.loss);
    settings.duplicate = duplicate.unwrap_or(settings.duplicate);
    settings.reorder = reorder.unwrap_or(settings.reorder);
    settings.reorder_delay = reorder_delay.unwrap_or(settings.reorder_delay);
    settings.fifo = fifo.unwrap_or(settings.fifo);
    if let Some(rate) = bandwidth.or(settings.bandwidth.map(|limit| limit.rate)) {
        let queue = queue.or(settings.bandwidth.and_then(|limit| limit.queue));
        settings.bandwidth = Some(Bandwidth { rate, queue });
    }
}

/// The faults, with what some of them wait for and how late the copies are that others make.
fn faults(tables: &[FaultTable], duration: Span) -> (Vec<Fault>, Of<Moment>, Of<SpanRange>) {
    let (mut faults, mut moments, mut late_copies) = (Vec::new(), Vec::new(), Vec::new());
    for table in tables {
        let action = table.kinds().find_map(|kind| (kind.action)(table)).unwrap_or(REMOVED);
        let late = table.late_copy.as_ref().map(|copy| copy.by);
        for at in begin_times(table, duration) {
            moments.extend(table.upon.as_ref().map(|upon| (faults.len(), upon.moment())));
            late_copies.extend(late.map(|by| (faults.len(), by)));
            faults.push(Fault { at: Time::ZERO + at, lasts: table.length(), action: action.clone() });
        }
    }
    (faults, moments, late_copies)
}

/// All faults of a run: those that the file says, then those that its nemesis draws.
fn timetable(file: &Scenario, about: &About, nodes: &[NodeInfo], seed: u64) -> Vec<FaultTable> {
    let servers = nodes.iter().filter(|info| !info.client).count() as u32;
    let run = nemesis::Run {
        seed,
        duration: file.duration,
        servers,
        roles: about.roles,
        messages: &about.kinds,
        others: &file.fault,
    };
    let drawn = file.nemesis.as_ref().map(|nemesis| nemesis.draw(&run)).unwrap_or_default();
    file.fault.iter().cloned().chain(drawn).collect()
}

/// When the last fault ends; one that never ends counts from its beginning.
pub(crate) fn settled(file: &Scenario) -> Span {
    let ends = file.fault.iter().map(|fault| {
        let last = begin_times(fault, file.duration).last().unwrap_or(fault.at);
        last + longest_wait(fault, file.duration) + fault.lasts.unwrap_or(Span::ZERO) + latest_restart(fault)
    });
    let nemesis = file.nemesis.as_ref().map(|nemesis| nemesis.end(file.duration));
    ends.chain(nemesis).max().unwrap_or(Span::ZERO)
}

/// What the file says of single nodes for the whole run.
fn machines(file: &Scenario, infos: &[NodeInfo]) -> NodeSettings {
    let ids = |selector: &Selector| selector.fixed_nodes(infos).unwrap_or_default().into_iter();
    let id = |index: usize| NodeId(index as u32);
    let clocks = file.clock.iter().flat_map(|clock| ids(&clock.node).map(|at| (id(at), clock.offset, clock.drift)));
    NodeSettings {
        work: file.nodes.work,
        on_crash: file.disk.on_crash.into(),
        barrier: file.disk.barrier,
        lying: file.disk.lying_sync.iter().flat_map(ids).map(id).collect(),
        clocks: clocks.collect(),
    }
}
