//! Scheduled faults, and how their targets are chosen.
//!
//! The targets of a fault are chosen when it begins: "the leader" is the leader at that moment. The trace records the
//! nodes chosen.

use super::links;
pub use super::links::Links;
use super::names;
use super::node_fault::NodeFault;
use super::some_of::SomeOf;
use crate::engine::Text;
use crate::engine::digest::Digest;
use crate::engine::network::window::Change;
use crate::engine::ordered::OrderedMap;
use crate::engine::random::Stream;
use crate::engine::trace::NodeInfo;
use crate::engine::{Factor, NodeId, Span, Time};
use crate::text;
use std::fmt;
use std::hash::{Hash as _, Hasher as _};

/// Something that goes wrong at a given moment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault {
    /// When it begins.
    pub at: Time,
    /// How long it lasts; `None` is until the end of the run.
    pub lasts: Option<Span>,
    /// What it is.
    pub action: Action,
}

impl Fault {
    /// For each fault the key of its random numbers, which select its targets and messages. The key depends on when the
    /// fault begins, on its kind and on its selectors, and not on its place among the others, so that its choices stay
    /// the same when another fault is removed. Only faults that agree in all of this are distinguished by their order.
    pub(super) fn keys(faults: &[Self]) -> Vec<u64> {
        let mut alike = OrderedMap::<u64, u64>::new();
        let key = |fault: &Self| {
            let mut digest = Digest::default();
            digest.word(fault.at.as_nanos());
            fault.action.word().hash(&mut digest);
            fault.action.whom().hash(&mut digest);
            let ordinal = alike.entry(digest.finish()).or_default();
            *ordinal += 1;
            digest.word(*ordinal);
            digest.finish()
        };
        faults.iter().map(key).collect()
    }
}

impl Action {
    /// Its kind in a word: the key under which scenario files have it.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Surge(_) => "surge",
            Self::Partition(_) => "partition",
            Self::Crash(_) => "crash",
            Self::Pause(_) => "pause",
            Self::Node(_, node_fault) => node_fault.word(),
            Self::OneWay(_) => "one_way",
            Self::Bridge(_) => "bridge",
            Self::Ring(_) => "ring",
            Self::Window(_, change) => links::word(change),
        }
    }

    /// Its selectors.
    pub fn whom(&self) -> Vec<&Targets> {
        match self {
            Self::Surge(_) => Vec::new(),
            Self::Partition(groups) => groups.iter().collect(),
            Self::Crash(who) | Self::Pause(who) | Self::Node(who, _) | Self::Bridge(who) | Self::Ring(who) => vec![who],
            Self::OneWay(Links { from, to, .. }) | Self::Window(Links { from, to, .. }, _) => vec![from, to],
        }
    }
}

/// What can go wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Groups of nodes cannot reach each other. Nodes in no group can reach all nodes.
    Partition(Vec<Targets>),
    /// Nodes lose their memory and all writes that were not durable; they start again when the fault ends.
    Crash(Targets),
    /// Nodes handle nothing until the fault ends; their clocks go on.
    Pause(Targets),
    /// Something is wrong with single nodes: how they crash, their speed, their disk, their clock.
    Node(Targets, NodeFault),
    /// Messages no longer pass some links.
    OneWay(Links),
    /// The other servers fall into two halves that cannot reach each other; these nodes reach both, and so do clients.
    Bridge(Targets),
    /// Each of these nodes can reach only its two neighbours among them, in the order of the nodes, and all other nodes.
    Ring(Targets),
    /// What messages meet on some links is changed.
    Window(Links, Change),
    /// Clients are asked so many times as often: an open loop has a multiple of its rate, and in a closed loop clients think for a
    /// fraction of the time. Surges that overlap multiply.
    Surge(Factor),
}

/// Selects the targets of a fault. Selectors other than names choose among servers.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Targets {
    /// All nodes whose name matches one of these, where `*` and `?` stand for any text and any letter. A name without its number stands
    /// for all nodes that have it: `shop` for `shop-1` and `shop-2`, unless a node is called `shop`.
    Named(Vec<String>),
    /// All servers in this role at that moment; `leader in eu` means only those of a region.
    Role(String),
    /// One server of those in this role at that moment, drawn at random; `2 follower in eu` means so many of a region, and `*` any
    /// role.
    One(String),
    /// All nodes of this region.
    Region(String),
    /// So many servers that are up, drawn at random.
    Random(u32),
    /// The largest minority of the servers, drawn at random.
    Minority,
    /// The smallest majority of the servers, drawn at random.
    Majority,
    /// All servers.
    All,
    /// In a partition: all servers that no other group names. At one end of links: all that are not at the other.
    Rest,
}

/// What a selector may look at.
#[derive(Clone, Copy)]
pub(super) struct Candidate<'a> {
    pub(super) info: &'a NodeInfo,
    pub(super) role: &'a str,
    pub(super) up: bool,
    /// Whether it takes part.
    pub(super) present: bool,
}

impl Targets {
    /// The nodes chosen just now, ascending.
    pub(super) fn choose(&self, candidates: &[Candidate<'_>], rng: &mut Stream) -> Vec<NodeId> {
        let all = || candidates.iter().enumerate().map(|(index, candidate)| (NodeId(index as u32), candidate));
        let servers = || all().filter(|(_, candidate)| !candidate.info.client);
        // Only a name, a role, a region and "rest" can mean a server that takes no part.
        let present = || servers().filter(|(_, candidate)| candidate.present);
        let count = present().count();
        match self {
            Self::Named(names) => {
                let meant = names::meant(names, candidates.iter().map(|candidate| candidate.info.name.as_str()));
                all().filter(|(id, _)| meant[id.index()]).map(|(id, _)| id).collect()
            }
            Self::Role(text) => {
                let some = SomeOf::read(text);
                servers().filter(|(_, c)| c.up && some.has(c)).map(|(id, _)| id).collect()
            }
            Self::One(text) => {
                let some = SomeOf::read(text);
                let pool = servers().filter(|(_, c)| c.up && some.has(c)).map(|(id, _)| id).collect();
                draw(pool, some.count.unwrap_or(1) as usize, rng)
            }
            Self::Region(region) => all().filter(|(_, c)| c.info.lies_in(region)).map(|(id, _)| id).collect(),
            Self::Random(wanted) => {
                draw(present().filter(|(_, c)| c.up).map(|(id, _)| id).collect(), *wanted as usize, rng)
            }
            Self::Minority => draw(present().map(|(id, _)| id).collect(), count.saturating_sub(1) / 2, rng),
            Self::Majority => draw(present().map(|(id, _)| id).collect(), count / 2 + 1, rng),
            Self::All => present().map(|(id, _)| id).collect(),
            Self::Rest => servers().map(|(id, _)| id).collect(),
        }
    }

    /// The nodes chosen just now beside others that are `taken`: those drawn one by one are drawn among the rest.
    pub(super) fn choose_beside<'a>(
        &self,
        taken: &[bool],
        candidates: &[Candidate<'a>],
        rng: &mut Stream,
    ) -> Vec<NodeId> {
        let free = |(candidate, taken): (&Candidate<'a>, &bool)| Candidate { up: candidate.up && !taken, ..*candidate };
        let is_drawn = match self {
            Self::Random(_) => true,
            Self::One(text) => !SomeOf::read(text).is_plain(),
            _ => false,
        };
        match is_drawn {
            true => self.choose(&candidates.iter().zip(taken).map(free).collect::<Vec<_>>(), rng),
            false => self.choose(candidates, rng),
        }
    }

    /// Whether this selector can match one of these nodes at all; roles, random choices and counts always can.
    pub fn can_match<'a>(&self, mut nodes: impl Iterator<Item = &'a NodeInfo>) -> bool {
        match self {
            Self::Named(names) => nodes.any(|info| names.iter().any(|name| names::may_mean(name, &info.name))),
            Self::Region(region) => nodes.any(|info| info.lies_in(region)),
            Self::Role(text) | Self::One(text) => {
                let region = SomeOf::read(text).region;
                region.is_none_or(|region| nodes.any(|info| !info.client && info.lies_in(&region)))
            }
            _ => true,
        }
    }
}

/// Chooses the groups of a partition: first those that say whom they want, then the rest. A node named twice belongs
/// to the first group that names it.
pub(super) fn choose_groups(groups: &[Targets], candidates: &[Candidate<'_>], rng: &mut Stream) -> Vec<Vec<NodeId>> {
    let mut chosen = vec![Vec::new(); groups.len()];
    let mut taken = vec![false; candidates.len()];
    for rest in [false, true] {
        for (group, who) in groups.iter().enumerate().filter(|(_, who)| (**who == Targets::Rest) == rest) {
            let mut nodes = who.choose_beside(&taken, candidates, rng);
            nodes.retain(|node| !std::mem::replace(&mut taken[node.index()], true));
            chosen[group] = nodes;
        }
    }
    chosen
}

/// Draws `wanted` of `pool` without putting back.
fn draw(mut pool: Vec<NodeId>, wanted: usize, rng: &mut Stream) -> Vec<NodeId> {
    let wanted = wanted.min(pool.len());
    for place in 0..wanted {
        let other = place + rng.below((pool.len() - place) as u64) as usize;
        pool.swap(place, other);
    }
    pool.truncate(wanted);
    pool.sort_unstable();
    pool
}

impl Targets {
    /// As a person would say it: `n1, n2`, `the leader`, `2 random servers`.
    pub(super) fn text(&self) -> Text {
        match self {
            Self::Named(patterns) => patterns.join(", ").into(),
            Self::Role(role) => text!("the {role}"),
            Self::One(text) => SomeOf::read(text).text(),
            Self::Region(region) => text!("region {region}"),
            Self::Random(1) => text!("a random server"),
            Self::Random(count) => text!("{count} random servers"),
            Self::Minority => text!("a minority"),
            Self::Majority => text!("a majority"),
            Self::All => text!("all servers"),
            Self::Rest => text!("the rest"),
        }
    }
}

impl fmt::Display for Targets {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::random::Domain;

    fn infos() -> Vec<NodeInfo> {
        let info = |name: &str, client| NodeInfo { name: name.into(), client, region: None };
        vec![info("n1", false), info("n2", false), info("n3", false), info("c1", true)]
    }

    fn groups(who: &[Targets]) -> Vec<Vec<u32>> {
        let infos = infos();
        let candidate = |info| Candidate {
            info,
            role: if info == &infos[1] { "leader" } else { "follower" },
            up: true,
            present: true,
        };
        let candidates: Vec<_> = infos.iter().map(candidate).collect();
        let chosen = choose_groups(who, &candidates, &mut Stream::new(1, Domain::Fault, 0));
        chosen.into_iter().map(|group| group.into_iter().map(|node| node.0).collect()).collect()
    }

    #[test]
    fn the_rest_is_all_servers_that_are_not_named() {
        assert_eq!(groups(&[Targets::Rest, Targets::Role("leader".into())]), [vec![0, 2], vec![1]]);
        assert_eq!(groups(&[Targets::Named(vec!["c?".into(), "n1".into()]), Targets::Rest]), [vec![0, 3], vec![1, 2]]);
    }

    #[test]
    fn a_random_server_is_not_one_that_another_group_has() {
        assert_eq!(groups(&[Targets::Role("leader".into()), Targets::Random(2)]), [vec![1], vec![0, 2]]);
    }

    #[test]
    fn a_role_may_have_a_number_and_a_region() {
        let one = |text: &str| Targets::One(text.into());
        assert_eq!(groups(&[one("5 follower")]), [vec![0, 2]]);
        assert_eq!(groups(&[Targets::Named(vec!["n1".into()]), one("1 follower")]), [vec![0], vec![2]]);
        assert_eq!(groups(&[Targets::Role("follower in eu".into())]), [Vec::<u32>::new()]);
        assert_eq!(one("2 follower in eu").to_string(), "2 servers in the role follower in region eu");
    }

    #[test]
    fn servers_that_take_no_part_are_passed_over_and_not_counted() {
        let info = |number: u32| NodeInfo { name: format!("shop-{number}"), client: false, region: None };
        let infos: Vec<_> = (1..=9).map(info).collect();
        let present = |index| index % 3 == 0;
        let candidate = |(index, info)| {
            let role = if present(index) { "ready" } else { "absent" };
            Candidate { info, role, up: true, present: present(index) }
        };
        let candidates: Vec<_> = infos.iter().enumerate().map(candidate).collect();
        let chosen = |who: Targets| who.choose(&candidates, &mut Stream::new(1, Domain::Fault, 0));
        for (who, size) in [
            (Targets::Random(9), 3),
            (Targets::Minority, 1),
            (Targets::Majority, 2),
            (Targets::All, 3),
            (Targets::One("9 *".into()), 3),
        ] {
            let nodes = chosen(who.clone());
            assert!(nodes.len() == size && nodes.iter().all(|node| present(node.index())), "{who}: {nodes:?}");
        }
        for (who, size) in
            [(Targets::Role("absent".into()), 6), (Targets::Named(vec!["shop".into()]), 9), (Targets::Rest, 9)]
        {
            assert_eq!(chosen(who.clone()).len(), size, "{who}");
        }
    }

    #[test]
    fn a_minority_leaves_a_majority() {
        for (who, size) in [(Targets::Minority, 1), (Targets::Majority, 2), (Targets::Random(9), 3), (Targets::All, 3)]
        {
            assert_eq!(groups(std::slice::from_ref(&who))[0].len(), size, "{who}");
        }
    }
}
