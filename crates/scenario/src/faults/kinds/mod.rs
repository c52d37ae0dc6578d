//! Kinds of faults. Each is one [`FaultKind`]: what it does, what can be wrong with it, and how sweeps draw it.
//!
//! A kind stands beside the table that a file writes for it. [`FaultTable`] lists all kinds, so that checks, runs, reports and sweeps
//! need no lists of their own. The doc comments of the tables are what an editor and `faultlab explain` show.

pub(crate) mod clocks;
pub(crate) mod cuts;
pub(crate) mod disks;
pub(crate) mod errors;
pub(crate) mod links;
pub(crate) mod load;
pub(crate) mod messages;
pub(crate) mod nodes;
pub(crate) mod phases;
pub(crate) mod processes;

use super::table::FaultTable;
use super::targets::Candidates;
use crate::tables::machines::{DiskTable, NodesTable};
use crate::tables::network::NetworkTable;
use crate::tables::select::Selector;
use faultlab_core::engine::Factor;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::sim::fault::{Action, Links};
use faultlab_core::sim::node_fault::NodeFault;

/// A kind of fault. Its functions take any `[[fault]]` and find nothing in one of another kind.
pub(crate) struct FaultKind {
    /// Its key in a `[[fault]]`: the [`word`](Action::word) of its action.
    pub(crate) name: &'static str,
    /// Where a file names its targets.
    pub(crate) whom: Whom,
    /// Whether the nodes that it targets cannot serve meanwhile. A nemesis that keeps a majority counts them.
    pub(crate) harms: bool,
    /// What it does in a run.
    pub(crate) action: fn(&FaultTable) -> Option<Action>,
    /// What is wrong with its settings, whatever the cluster.
    pub(crate) problems: fn(&FaultTable, &Tables<'_>) -> Vec<Wrong>,
    /// Why it cannot have an effect in a cluster of these nodes.
    pub(crate) misfit: fn(&FaultTable, &[NodeInfo]) -> Option<Wrong>,
    /// How sweeps draw it.
    pub(crate) drawn: Drawn,
}

/// A key of the `[[fault]]`, what is wrong, a way out.
pub(crate) type Wrong = (&'static str, String, &'static str);

/// What faults may depend on: settings of the scenario, and a property of its pattern.
pub(crate) struct Tables<'a> {
    pub(crate) nodes: &'a NodesTable,
    pub(crate) disk: &'a DiskTable,
    pub(crate) network: &'a NetworkTable,
    /// Whether nodes of this pattern work even if `[nodes] work` is zero.
    pub(crate) works: bool,
}

/// Where a file names the targets of a fault.
pub(crate) enum Whom {
    /// In the groups of a partition.
    Groups,
    /// In one selector of nodes: under this key of the fault's table, or in its place.
    Nodes {
        within: Option<&'static str>,
        get: fn(&FaultTable) -> Option<&Selector>,
        get_mut: fn(&mut FaultTable) -> Option<&mut Selector>,
    },
    /// In one selector too, but its targets are the links of these nodes.
    LinksOf(fn(&FaultTable) -> Option<&Selector>),
    /// In the selectors `from` and `to`.
    Links(fn(&FaultTable) -> Option<(&Selector, &Selector)>),
    /// Nowhere: it changes what all clients are asked.
    Load,
}

impl Whom {
    /// The selectors of a fault, each with its place under the fault's key.
    pub(crate) fn selectors<'f>(&self, fault: &'f FaultTable) -> Vec<(Option<String>, &'f Selector)> {
        match self {
            Self::Groups => {
                let groups = fault.partition.iter().flatten().enumerate();
                groups.map(|(index, group)| (Some(index.to_string()), group)).collect()
            }
            Self::Nodes { within, get, .. } => {
                get(fault).into_iter().map(|who| (within.map(str::to_owned), who)).collect()
            }
            Self::LinksOf(get) => get(fault).into_iter().map(|who| (None, who)).collect(),
            Self::Links(_) => {
                let both = |(from, to)| [(Some("from".to_owned()), from), (Some("to".to_owned()), to)];
                self.ends(fault).into_iter().flat_map(both).collect()
            }
            Self::Load => Vec::new(),
        }
    }

    /// The senders and the receivers, if a fault names both.
    pub(crate) fn ends<'f>(&self, fault: &'f FaultTable) -> Option<(&'f Selector, &'f Selector)> {
        match self {
            Self::Links(ends) => ends(fault),
            Self::Groups | Self::Nodes { .. } | Self::LinksOf(_) | Self::Load => None,
        }
    }
}

/// How sweeps draw faults of a kind.
pub(crate) enum Drawn {
    /// Not at all, because no protocol here promises to tolerate them.
    Never,
    /// Only in the plans of real programs. No other node can have them.
    ForPrograms,
    /// Only as a part of what `plans` draws together, such as stale leaders or wrong clocks.
    Together,
    /// By themselves, in these ways.
    Alone(&'static [&'static Draw]),
}

impl Drawn {
    /// The ways to draw faults of this kind by themselves.
    pub(crate) fn alone(&self) -> &'static [&'static Draw] {
        match self {
            Self::Never | Self::ForPrograms | Self::Together => &[],
            Self::Alone(draws) => draws,
        }
    }
}

/// A way to draw a fault by itself.
pub(crate) struct Draw {
    /// Its place among all of them when a swarm chooses its kinds. It is part of what a seed means: give a new one the next number, and
    /// never reuse one.
    pub(crate) place: u8,
    /// How many servers it takes to have an effect.
    pub(crate) servers: usize,
    /// Writes it into a fault that has only its times.
    pub(crate) fill: fn(&mut FaultTable, &Candidates, &mut Stream),
}

/// A selector of nodes in a field of [`FaultTable`], or in a field of the table that stands there.
macro_rules! nodes_in {
    ($fault:ident) => {
        Whom::Nodes { within: None, get: |fault| fault.$fault.as_ref(), get_mut: |fault| fault.$fault.as_mut() }
    };
    ($fault:ident.$who:ident) => {
        Whom::Nodes {
            within: Some(stringify!($who)),
            get: |fault| fault.$fault.as_ref().map(|table| &table.$who),
            get_mut: |fault| fault.$fault.as_mut().map(|table| &mut table.$who),
        }
    };
}

/// The ends of links in the table of a field of [`FaultTable`].
macro_rules! links_in {
    ($fault:ident) => {
        Whom::Links(|fault| fault.$fault.as_deref().map(|table| (&table.from, &table.to)))
    };
}

use {links_in, nodes_in};

/// The largest factor of `slow` and `surge`.
const MAX_FACTOR: Factor = Factor::whole(1_000);

/// For kinds that have nothing to contradict.
fn no_problems(_: &FaultTable, _: &Tables<'_>) -> Vec<Wrong> {
    Vec::new()
}

/// For kinds that can have an effect in every cluster.
fn fits(_: &FaultTable, _: &[NodeInfo]) -> Option<Wrong> {
    None
}

fn at_nodes(who: &Selector, node_fault: NodeFault) -> Action {
    Action::Node(who.0.clone(), node_fault)
}

fn links_between(from: &Selector, to: &Selector, both_ways: bool) -> Links {
    Links { from: from.0.clone(), to: to.0.clone(), both_ways }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::Span;
    use faultlab_core::engine::ordered::OrderedSet;
    use faultlab_core::engine::random::Domain;

    #[test]
    fn a_drawn_fault_is_of_the_kind_that_draws_it() {
        let node = |index: usize| NodeInfo { name: format!("n{index}"), client: false, region: None };
        let targets = Candidates::of(&(0..5).map(node).collect::<Vec<_>>(), &["leader"]);
        let mut places = OrderedSet::new();
        for kind in FaultTable::all_kinds() {
            for draw in kind.drawn.alone() {
                assert!(places.insert(draw.place), "{}: place {} is taken", kind.name, draw.place);
                let mut fault = FaultTable::at(Span::ZERO, Span::from_secs(1));
                (draw.fill)(&mut fault, &targets, &mut Stream::new(1, Domain::Plan, 0));
                assert!(fault.kinds().map(|kind| kind.name).eq([kind.name]), "{fault:?}");
                assert_eq!((kind.action)(&fault).map(|action| action.word()), Some(kind.name));
            }
        }
        assert!(places.iter().copied().eq(1..=places.len() as u8), "{places:?}");
    }
}
