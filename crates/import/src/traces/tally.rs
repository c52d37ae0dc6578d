//! Counts and measures what visits of one kind have in common.

use super::Name;
use super::operations::Operations;
use super::visits::{Made, To, Visit};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// A service, and one of its endpoints if it has any.
pub(super) type Kind = (Name, Option<usize>);

/// Calls count as made at once if they overlap by more than clocks of microseconds err.
const TOLERANCE: u64 = 2_000;

/// With how many later calls each call is compared, so that a fan-out to thousands takes no time.
const COMPARED: usize = 100;

/// What visits of one kind did.
#[derive(Debug, Default)]
pub(super) struct Tally {
    pub(super) visits: u64,
    /// How many failed by themselves.
    pub(super) failed: u64,
    /// How long each worked by itself.
    pub(super) alone: Vec<u64>,
    calls: OrderedMap<Kind, Calls>,
    /// In how many visits two kinds of calls were made, and in how many they overlapped.
    pairs: OrderedMap<(Kind, Kind), (u64, u64)>,
}

/// The calls of one kind that visits of one kind made.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Calls {
    pub(super) count: u64,
    /// How many visits made any.
    pub(super) visits: u64,
    /// How many visits had one that failed, and how many of these visits succeeded.
    pub(super) failed: u64,
    pub(super) survived: u64,
    /// How many visits made several at once.
    pub(super) at_once: u64,
    /// How long after the beginning of the visit the first one began, added up.
    offsets: u64,
}

impl Tally {
    fn add(&mut self, visit: &Visit, kind: impl Fn(&Made) -> Kind) {
        self.visits += 1;
        self.failed += u64::from(visit.failed);
        self.alone.push(visit.alone);
        let kinds: Vec<Kind> = visit.calls.iter().map(kind).collect();
        let mut at_once = OrderedSet::new();
        for (place, call) in visit.calls.iter().enumerate() {
            let later = visit.calls.iter().zip(&kinds).skip(place + 1).take(COMPARED);
            for (_, other) in later.take_while(|(later, _)| later.begin + TOLERANCE < call.end) {
                at_once.insert((kinds[place].min(*other), kinds[place].max(*other)));
            }
        }
        let mut made: OrderedMap<Kind, (u64, bool)> = OrderedMap::new();
        for (call, kind) in visit.calls.iter().zip(&kinds) {
            let (first, failed) = made.entry(*kind).or_insert((call.begin, false));
            *first = (*first).min(call.begin);
            *failed |= call.failed;
            self.calls.entry(*kind).or_default().count += 1;
        }
        for (place, (kind, (first, failed))) in made.iter().enumerate() {
            let calls = self.calls.entry(*kind).or_default();
            calls.visits += 1;
            calls.failed += u64::from(*failed);
            calls.survived += u64::from(*failed && !visit.failed_at_all);
            calls.at_once += u64::from(at_once.contains(&(*kind, *kind)));
            calls.offsets = calls.offsets.saturating_add(first.saturating_sub(visit.begin));
            for other in made.keys().skip(place + 1).take(COMPARED) {
                let (both, overlapped) = self.pairs.entry((*kind, *other)).or_default();
                *both += 1;
                *overlapped += u64::from(at_once.contains(&(*kind, *other)));
            }
        }
    }

    /// The kinds of calls in stages: those of a stage were made at once in most visits, and one stage followed the other.
    pub(super) fn stages(&self) -> Vec<Vec<(Kind, Calls)>> {
        let mut calls: Vec<(Kind, Calls)> = self.calls.iter().map(|(kind, calls)| (*kind, *calls)).collect();
        calls.order_by_key(|(kind, calls)| (calls.offsets / calls.visits.max(1), *kind));
        let at_once = |one: Kind, other: Kind| {
            let pair = self.pairs.get(&(one.min(other), one.max(other)));
            pair.is_some_and(|(both, overlapped)| overlapped * 2 > *both)
        };
        let mut stages: Vec<Vec<(Kind, Calls)>> = Vec::new();
        for call in calls {
            match stages.last_mut().filter(|stage| stage.iter().all(|(kind, _)| at_once(*kind, call.0))) {
                Some(stage) => stage.push(call),
                None => stages.push(vec![call]),
            }
        }
        stages
    }
}

/// What things without spans of their own did, such as databases: their callers know.
#[derive(Debug, Default)]
pub(super) struct Peer {
    pub(super) calls: u64,
    pub(super) failed: u64,
    pub(super) lengths: Vec<u64>,
}

/// Tallies of all visits by their kinds, and of the things without spans.
pub(super) fn tallies(visits: &[Visit], operations: &Operations) -> (OrderedMap<Kind, Tally>, OrderedMap<Name, Peer>) {
    let mut tallies: OrderedMap<Kind, Tally> = OrderedMap::new();
    let mut peers: OrderedMap<Name, Peer> = OrderedMap::new();
    for visit in visits {
        let kind = |call: &Made| match call.to {
            To::Visit(place) => (visits[place].service, operations.endpoint(&visits[place])),
            To::Peer(name) => (name, None),
        };
        tallies.entry((visit.service, operations.endpoint(visit))).or_default().add(visit, kind);
        for call in &visit.calls {
            if let To::Peer(name) = call.to {
                let peer = peers.entry(name).or_default();
                peer.calls += 1;
                peer.failed += u64::from(call.failed);
                peer.lengths.push(call.end - call.begin);
            }
        }
    }
    (tallies, peers)
}
