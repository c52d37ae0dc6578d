//! Links that are slow, lossy, narrow or held up.

use super::{Draw, Drawn, FaultKind, Tables, Whom, Wrong, fits, links_between, links_in, no_problems};
use crate::faults::table::FaultTable;
use crate::faults::targets::some_share;
use crate::tables::latency::Latency;
use crate::tables::select::{Selector, every_node};
use faultlab_core::engine::network::pipe::Bandwidth;
use faultlab_core::engine::network::window::{Change, Degraded, Release};
use faultlab_core::engine::{ByteRate, Bytes, Share, Span, SpanRange};
use faultlab_core::sim::fault::Action;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Links with other settings for a while. What is left out stays as it is.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct DegradeTable {
    /// The senders. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub from: Selector,
    /// The receivers. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub to: Selector,
    /// Whether this holds in the other direction too. Default false.
    #[serde(default)]
    pub both_ways: bool,
    /// How long a message travels: "80ms", "50ms..200ms", or { median = "20ms", p99 = "400ms" }.
    pub latency: Option<Latency>,
    /// The ratio of messages that are lost, from 0 to 100%.
    pub loss: Option<Share>,
    /// The ratio of messages that arrive twice, from 0 to 100%.
    pub duplicate: Option<Share>,
    /// The ratio of messages that are delayed, so that later ones overtake them, from 0 to 100%.
    pub reorder: Option<Share>,
    /// How long such a message is delayed. Default: as in `[network]`.
    pub reorder_delay: Option<SpanRange>,
}

impl DegradeTable {
    /// All links to and from these nodes, with nothing changed yet.
    pub(crate) fn of(who: Selector) -> Self {
        let (latency, loss, duplicate, reorder, reorder_delay) = (None, None, None, None, None);
        Self { from: who, to: every_node(), both_ways: true, latency, loss, duplicate, reorder, reorder_delay }
    }
}

pub(crate) static DEGRADE: FaultKind = FaultKind {
    name: "degrade",
    whom: links_in!(degrade),
    harms: false,
    action: |fault| {
        let table = fault.degrade.as_deref()?;
        let links = links_between(&table.from, &table.to, table.both_ways);
        Some(Action::Window(links, Change::Degrade(table.into())))
    },
    problems: degrade_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 11,
        servers: 1,
        fill: |fault, targets, rng| {
            let (loss, latency) = (Some(some_share(rng)), Some(LATE.into()));
            fault.degrade = Some(Box::new(DegradeTable { loss, latency, ..DegradeTable::of(targets.some(rng)) }));
        },
    }]),
};

/// How long messages take on a bad link of a drawn fault.
const LATE: SpanRange = SpanRange { min: Span::from_millis(10), max: Span::from_millis(200) };

impl From<&DegradeTable> for Degraded {
    fn from(table: &DegradeTable) -> Self {
        let DegradeTable { latency, loss, duplicate, reorder, reorder_delay, .. } = table;
        Self {
            latency: latency.as_ref().map(|latency| latency.distribution().clone()),
            loss: *loss,
            duplicate: *duplicate,
            reorder: *reorder,
            reorder_delay: *reorder_delay,
        }
    }
}

fn degrade_problems(fault: &FaultTable, tables: &Tables<'_>) -> Vec<Wrong> {
    let Some(table) = fault.degrade.as_deref() else { return Vec::new() };
    let network = tables.network;
    let mut problems = Vec::new();
    let DegradeTable { latency, loss, duplicate, reorder, reorder_delay, .. } = table;
    let given = [loss, duplicate, reorder].into_iter().any(Option::is_some);
    if latency.is_none() && !given && reorder_delay.is_none() {
        let help = "add one of latency, loss, duplicate, reorder, reorder_delay";
        problems.push(("degrade", "this leaves the links as they are".into(), help));
    }
    let never_held_up = reorder.unwrap_or(network.reorder) == Share::NEVER
        && network.link.iter().all(|link| link.reorder.is_none_or(|share| share == Share::NEVER));
    if reorder_delay.is_some() && never_held_up {
        let message = "`reorder_delay` is for messages that are held up, and `reorder` is 0%".into();
        problems.push(("degrade", message, "say how many are, such as reorder = \"10%\""));
    }
    problems
}

/// Links that hold their messages until the fault ends.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ClogTable {
    /// The senders. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub from: Selector,
    /// The receivers. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub to: Selector,
    /// Whether this holds in the other direction too. Default false.
    #[serde(default)]
    pub both_ways: bool,
    /// In which order the messages are delivered, all at the end of the fault: "in-order" or "random". Default
    /// "in-order".
    #[serde(default)]
    pub release: ReleaseSetting,
}

/// In which order a clogged link delivers its messages.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum ReleaseSetting {
    /// In the order in which they were sent.
    #[default]
    InOrder,
    /// In a random order.
    Random,
}

pub(crate) static CLOG: FaultKind = FaultKind {
    name: "clog",
    whom: links_in!(clog),
    harms: false,
    action: |fault| {
        let ClogTable { from, to, both_ways, release } = fault.clog.as_deref()?;
        Some(Action::Window(links_between(from, to, *both_ways), Change::Clog((*release).into())))
    },
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&DRAW_CLOG]),
};

pub(crate) static DRAW_CLOG: Draw = Draw {
    place: 8,
    servers: 1,
    fill: |fault, targets, rng| {
        let to_all = rng.below(2) == 0;
        let (from, release) = (targets.some(rng), ReleaseSetting::Random);
        let to = if to_all { every_node() } else { targets.others(rng) };
        fault.clog = Some(Box::new(ClogTable { from, to, both_ways: true, release }));
    },
};

impl From<ReleaseSetting> for Release {
    fn from(setting: ReleaseSetting) -> Self {
        match setting {
            ReleaseSetting::InOrder => Self::InOrder,
            ReleaseSetting::Random => Self::Shuffled,
        }
    }
}

/// Links with a limited bandwidth.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BandwidthTable {
    /// The senders. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub from: Selector,
    /// The receivers. Default: every node, clients too.
    #[serde(default = "every_node")]
    pub to: Selector,
    /// Whether this holds in the other direction too. Each link has its own bandwidth and its own queue. Default
    /// false.
    #[serde(default)]
    pub both_ways: bool,
    /// The bandwidth, from "1B/s" to "1TB/s": "1MB/s" is a million bytes a second, "1MiB/s" 1,048,576. Sending a
    /// message takes its size divided by the bandwidth, and the next message waits.
    pub rate: ByteRate,
    /// How many bytes may wait, from "1B" to "1TB". Messages that do not fit are dropped. Default: unlimited.
    pub queue: Option<Bytes>,
}

pub(crate) static BANDWIDTH: FaultKind = FaultKind {
    name: "bandwidth",
    whom: links_in!(bandwidth),
    harms: false,
    action: |fault| {
        let BandwidthTable { from, to, both_ways, rate, queue } = fault.bandwidth.as_deref()?;
        let bandwidth = Bandwidth { rate: *rate, queue: *queue };
        Some(Action::Window(links_between(from, to, *both_ways), Change::Narrow(bandwidth)))
    },
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&Draw {
        place: 12,
        servers: 1,
        fill: |fault, targets, rng| {
            // From one message in two milliseconds to one in a quarter of a second.
            let (from, rate) = (targets.some(rng), ByteRate::per_second(256 << rng.below(8)));
            let table = BandwidthTable { from, to: every_node(), both_ways: true, rate, queue: None };
            fault.bandwidth = Some(Box::new(table));
        },
    }]),
};
