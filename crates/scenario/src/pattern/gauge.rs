//! Gauges: numbers of nodes that are worth watching over a run, such as a term or the length of a queue.
//!
//! A counter says how often something happened in the whole run; a gauge says how things stood at each moment. A pattern
//! names its gauges and how each is read off a world. Only a run that keeps a trace reads them, after each event, on the nodes
//! that the event changed, and records new values. Beyond the limit of the trace it takes samples. Other runs have no cost, and reading changes nothing.
//!
//! A service may have a hundred instances, and what counts is how many requests wait at all of them. So the values of a gauge can be
//! added up over the nodes that have the same name and another number: see `Pattern::is_summed`.

use faultlab_core::actor::Protocol;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::trace::Track;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::{World, names};

/// A number of a node over time.
#[derive(Clone, Copy, Debug)]
pub struct Gauge<P: Protocol> {
    /// Its name in charts and in the summary: `term`.
    pub name: &'static str,
    /// What it shows, in a few words.
    pub about: &'static str,
    /// Reads it off a node; `None` if this node has no such number, as a client has no term.
    pub read: fn(&World<P>, NodeId) -> Option<u64>,
}

/// A run whose trace is cut at its very beginning has so many samples.
const SAMPLES: u64 = 1_000;

/// What a gauge showed on each node or group, and since when. A group goes by its first node.
type Points = OrderedMap<NodeId, Vec<(Time, u64)>>;

/// Watches the gauges of a run.
pub(crate) struct Watch<P: Protocol> {
    gauges: &'static [Gauge<P>],
    readings: Readings,
    next_sample: Time,
}

/// What the gauges showed. It names no protocol, so it is compiled once.
struct Readings {
    gauges: Vec<Watched>,
    /// The first node of each node's group: of all nodes with its name and another number.
    firsts: Vec<NodeId>,
}

/// A gauge, and what it showed.
struct Watched {
    name: &'static str,
    about: &'static str,
    points: Points,
    /// The last value of each node, if those of a group are added up.
    values: Option<Vec<u64>>,
}

impl<P: Protocol> Watch<P> {
    /// Watches these gauges; `is_summed` tells whether the values of one are added up over a group.
    pub(crate) fn new(gauges: &'static [Gauge<P>], is_summed: fn(&str) -> bool, world: &World<P>) -> Self {
        let mut readings = Readings::new(world.len(), &|node| &world.info(node).name);
        for gauge in gauges {
            readings.add_gauge(gauge.name, gauge.about, is_summed(gauge.name));
        }
        Self { gauges, readings, next_sample: Time::ZERO }
    }

    /// Notes what the last event changed.
    pub(crate) fn step(&mut self, world: &World<P>) {
        for node in world.changed() {
            self.read(world, *node);
        }
    }

    /// Reads all nodes if a sample is due. So gauges cover a run of any length in bounded memory.
    pub(crate) fn sample(&mut self, world: &World<P>) {
        if world.now() >= self.next_sample {
            self.next_sample = world.now() + Span::from_nanos(world.until().as_nanos().div_ceil(SAMPLES));
            for node in world.ids() {
                self.read(world, node);
            }
        }
    }

    fn read(&mut self, world: &World<P>, node: NodeId) {
        for index in 0..self.gauges.len() {
            if let Some(value) = (self.gauges[index].read)(world, node) {
                self.readings.note(index, node, world.now(), value);
            }
        }
    }

    /// What was seen.
    pub(crate) fn tracks(self) -> Vec<Track> {
        self.readings.tracks()
    }
}

impl Readings {
    /// For so many nodes with these names. A node that is alone is a group of its own.
    fn new<'w>(nodes: usize, name: &dyn Fn(NodeId) -> &'w str) -> Self {
        let mut firsts = OrderedMap::<&str, NodeId>::new();
        let first = |node| *firsts.entry(names::family(name(node)).unwrap_or(name(node))).or_insert(node);
        Self { gauges: Vec::new(), firsts: (0..nodes as u32).map(NodeId).map(first).collect() }
    }

    fn add_gauge(&mut self, name: &'static str, about: &'static str, is_summed: bool) {
        let values = is_summed.then(|| vec![0; self.firsts.len()]);
        self.gauges.push(Watched { name, about, points: Points::new(), values });
    }

    /// The gauge at this index shows a value on a node.
    fn note(&mut self, gauge: usize, node: NodeId, now: Time, value: u64) {
        let Watched { points, values, .. } = &mut self.gauges[gauge];
        let Some(values) = values else {
            let points = points.entry(node).or_default();
            if points.last().is_none_or(|(_, before)| *before != value) {
                points.push((now, value));
            }
            return;
        };
        let before = std::mem::replace(&mut values[node.index()], value);
        let points = points.entry(self.firsts[node.index()]).or_default();
        let sum = points.last().map_or(0, |(_, sum)| *sum).saturating_sub(before).saturating_add(value);
        match points.last_mut() {
            Some((_, last)) if *last == sum => {}
            // At one moment all instances may start.
            Some((time, last)) if *time == now => *last = sum,
            _ => points.push((now, sum)),
        }
    }

    fn tracks(self) -> Vec<Track> {
        let mut tracks = Vec::new();
        for Watched { name, about, mut points, values } in self.gauges {
            if values.is_none() {
                // A node without a value has an empty track if others of its group have values: see `report::groups`.
                let first = |node: &NodeId| self.firsts[node.index()];
                let seen: OrderedSet<_> = points.keys().map(first).collect();
                let nodes = (0..self.firsts.len() as u32).map(NodeId);
                nodes.filter(|node| seen.contains(&first(node))).for_each(|node| _ = points.entry(node).or_default());
            }
            tracks.extend(points.into_iter().map(|(node, points)| Track { gauge: name, about, node, points }));
        }
        tracks
    }
}

/// What a gauge of a node came to in the end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GaugeReport {
    pub gauge: &'static str,
    /// The name of the node, or of the group whose values are added up.
    pub node: String,
    pub first: u64,
    pub last: u64,
    pub least: u64,
    pub most: u64,
    pub changes: u64,
}

impl GaugeReport {
    /// A track in short; `None` for one without a value.
    pub(crate) fn of(track: &Track, node: String) -> Option<Self> {
        let values = || track.points.iter().map(|(_, value)| *value);
        Some(Self {
            gauge: track.gauge,
            node,
            first: values().next()?,
            last: values().next_back()?,
            least: values().min()?,
            most: values().max()?,
            changes: track.points.len() as u64 - 1,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::actor::{Actor, Context};
    use faultlab_core::sim::{Cluster, Setup};

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Silent;

    faultlab_core::protocol!(Silent {});

    /// Has so many requests, and is done with one each millisecond.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Instance(u64);

    impl Actor<Silent> for Instance {
        fn on_start(&mut self, ctx: &mut Context<Silent>) {
            ctx.arm((), Span::from_millis(1));
        }

        fn on_message(&mut self, _: NodeId, _: Silent, _: &mut Context<Silent>) {}

        fn on_timer(&mut self, (): (), ctx: &mut Context<Silent>) {
            self.0 = self.0.saturating_sub(1);
            ctx.arm((), Span::from_millis(1));
        }
    }

    const GAUGES: &[Gauge<Silent>] = &[Gauge {
        name: "waiting",
        about: "requests",
        read: |world, node| world.actor::<Instance>(node).map(|instance| instance.0),
    }];

    /// The node of each track, and its values.
    fn seen(is_summed: fn(&str) -> bool) -> Vec<(u32, Vec<u64>)> {
        let mut cluster = Cluster::new();
        for (name, requests) in [("shop-1", 2), ("db", 1), ("shop-2", 3)] {
            cluster.server(name, Instance(requests));
        }
        let mut world = World::new(Setup::new(cluster, 1, Span::from_millis(5)));
        let mut watch = Watch::new(GAUGES, is_summed, &world);
        while world.step().is_some() {
            watch.step(&world);
        }
        let values = |track: Track| (track.node.0, track.points.into_iter().map(|(_, value)| value).collect());
        watch.tracks().into_iter().map(values).collect()
    }

    #[test]
    fn a_gauge_is_of_each_node_or_of_a_whole_service() {
        assert_eq!(seen(|_| false), [(0, vec![2, 1, 0]), (1, vec![1, 0]), (2, vec![3, 2, 1, 0])]);
        assert_eq!(seen(|_| true), [(0, vec![5, 3, 1, 0]), (1, vec![1, 0])]);
    }
}
