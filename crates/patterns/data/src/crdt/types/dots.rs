//! The names of updates, and sets of them.

use faultlab_core::debug_as_display;
use std::fmt;
use std::ops::RangeInclusive;

/// The name under which a replica makes updates: `n2`, or `n2.3` in its third life.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Identity {
    node: u32,
    life: u32,
}

impl Identity {
    /// The replica with this index, from 0, in this life, from 1. A life ends when the replica loses its data.
    pub fn new(node: u32, life: u32) -> Self {
        Self { node, life }
    }
}

/// The name of an update: `n2:5` is the fifth of `n2`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Dot {
    pub(crate) author: Identity,
    pub(crate) number: u32,
}

/// Consecutive updates of one author.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Run {
    author: Identity,
    first: u32,
    last: u32,
}

/// A set of dots, as sorted runs that do not touch. A replica has one run for each author, which makes it a version vector. The dots of a
/// delta have gaps.
#[derive(Clone, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Dots(Vec<Run>);

impl Dots {
    pub(crate) fn len(&self) -> u32 {
        self.0.iter().map(|run| run.last - run.first + 1).sum()
    }

    pub(crate) fn contains(&self, Dot { author, number }: Dot) -> bool {
        self.has(Run { author, first: number, last: number })
    }

    /// Whether every dot of the other set is in this one.
    pub(crate) fn covers(&self, other: &Self) -> bool {
        other.0.iter().all(|run| self.has(*run))
    }

    /// The dots that the other set lacks.
    pub(crate) fn without(&self, other: &Self) -> impl Iterator<Item = Dot> {
        // New dots are mostly at the end of a run, so the search stops where the rest is known.
        let prefixes = |&run: &Run| (run.first..=run.last).rev().map(move |last| Run { last, ..run });
        let unknown = self.0.iter().flat_map(move |run| prefixes(run).take_while(|prefix| !other.has(*prefix)));
        unknown.map(|run| Dot { author: run.author, number: run.last }).filter(|dot| !other.contains(*dot))
    }

    fn has(&self, run: Run) -> bool {
        let place = self.0.partition_point(|own| (own.author, own.last) < (run.author, run.last));
        self.0.get(place).is_some_and(|own| (own.author, own.first) <= (run.author, run.first))
    }

    /// The name of the next update of this author.
    pub(crate) fn next(&self, author: Identity) -> Dot {
        let last = self.0.iter().rfind(|run| run.author == author).map_or(0, |run| run.last);
        Dot { author, number: last + 1 }
    }

    pub(crate) fn insert(&mut self, Dot { author, number }: Dot) {
        self.add(Run { author, first: number, last: number });
    }

    pub(crate) fn merge(&mut self, other: &Self) {
        other.0.iter().for_each(|run| self.add(*run));
    }

    /// Adds a run, and joins it with those that it touches.
    fn add(&mut self, mut run: Run) {
        let from = self.0.partition_point(|own| (own.author, own.last + 1) < (run.author, run.first));
        let to = self.0.partition_point(|own| (own.author, own.first) <= (run.author, run.last + 1));
        for own in self.0.drain(from..to) {
            run.first = run.first.min(own.first);
            run.last = run.last.max(own.last);
        }
        self.0.insert(from, run);
    }

    pub(crate) fn runs(&self) -> impl ExactSizeIterator<Item = RangeInclusive<Dot>> {
        self.0.iter().map(|&Run { author, first, last }| Dot { author, number: first }..=Dot { author, number: last })
    }
}

impl fmt::Display for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.life {
            1 => write!(f, "n{}", self.node + 1),
            life => write!(f, "n{}.{life}", self.node + 1),
        }
    }
}

impl fmt::Display for Dot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.author, self.number)
    }
}

impl fmt::Display for Dots {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let words = |Run { author, first, last }: &Run| match first == last {
            true => format!("{author}:{first}"),
            false => format!("{author}:{first}-{last}"),
        };
        write!(f, "[{}]", self.0.iter().map(words).collect::<Vec<_>>().join(" "))
    }
}

debug_as_display!(Identity, Dot, Dots);
