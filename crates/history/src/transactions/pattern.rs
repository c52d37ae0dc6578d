//! What a cycle must look like to be an anomaly of a certain name.
//!
//! "No two rw next to each other" or "at least one realtime" is a property of the way and not of where it leads. So a search
//! remembers a few bits of each way, and a [`Pattern`] says how they change from edge to edge.

use super::anomaly::{Clock, Dependency, Shape};
use super::inference::Edge;

/// What a cycle must look like.
#[derive(Clone, Copy)]
pub(super) struct Pattern {
    pub(super) clock: Clock,
    pub(super) shape: Shape,
    pub(super) extent: Extent,
}

/// Which cycles count.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extent {
    /// Those of exactly this clock and shape.
    Exact,
    /// Any with an edge of the clock.
    Timed,
    /// Any that a level without this anomaly excludes, so the worse shapes as well.
    AtMost,
}

impl Pattern {
    fn is_clock(self, why: Dependency) -> bool {
        match why {
            Dependency::Process => match self.extent {
                Extent::AtMost => self.clock >= Clock::Process,
                _ => self.clock == Clock::Process,
            },
            Dependency::Realtime => self.clock == Clock::Realtime,
            _ => false,
        }
    }

    /// Whether the edge may be part of such a cycle.
    pub(super) fn allows(self, why: Dependency) -> bool {
        match why {
            Dependency::Ww => true,
            Dependency::Wr => self.shape > Shape::G0,
            Dependency::Rw => self.shape > Shape::G1c,
            Dependency::Process | Dependency::Realtime => self.is_clock(why),
        }
    }

    /// Whether the edge is one of those of which every such cycle has at least one.
    pub(super) fn starts_at(self, edge: &Edge) -> bool {
        let why = edge.why;
        match self.shape {
            // Clients and clocks alone never form a cycle.
            _ if self.extent == Extent::AtMost => !matches!(why, Dependency::Process | Dependency::Realtime),
            _ if self.extent == Extent::Timed => self.is_clock(why),
            Shape::G0 if self.clock != Clock::Data => self.is_clock(why),
            Shape::G0 => why == Dependency::Ww,
            Shape::G1c => why == Dependency::Wr,
            Shape::GSingle | Shape::GNonadjacent | Shape::G2Item => why == Dependency::Rw,
        }
    }

    /// What is remembered of a way that begins with `why`.
    pub(super) fn begin(self, why: Dependency) -> u8 {
        match (self.extent, self.shape, why) {
            (Extent::AtMost, Shape::GSingle, Dependency::Rw) => MORE_RW,
            (_, Shape::GNonadjacent, Dependency::Rw) => LAST_RW,
            _ => 0,
        }
    }

    /// What is remembered at the beginning of a way that an rw will close.
    pub(super) fn closed_by_rw(self) -> u8 {
        self.begin(Dependency::Rw)
    }

    /// Whether the last edge of a way was an rw, as far as that matters.
    pub(super) fn ends_with_rw(self, state: u8) -> bool {
        state & LAST_RW != 0
    }

    /// What is remembered of a way that has `state` and goes on over `why`; `None` if it may not.
    pub(super) fn step(self, state: u8, why: Dependency) -> Option<u8> {
        let mut next = state & !LAST_RW;
        if self.clock != Clock::Data && self.extent == Extent::Exact && self.is_clock(why) {
            next |= CLOCK;
        }
        match (self.shape, why) {
            (Shape::GSingle, Dependency::Rw) if self.extent != Extent::AtMost || state & MORE_RW != 0 => return None,
            (Shape::GSingle, Dependency::Rw) => next |= MORE_RW,
            (Shape::GNonadjacent, Dependency::Rw) if state & LAST_RW != 0 => return None,
            (Shape::GNonadjacent, Dependency::Rw) if self.extent == Extent::AtMost => next |= LAST_RW,
            (Shape::GNonadjacent, Dependency::Rw) => next |= LAST_RW | MORE_RW,
            _ => {}
        }
        Some(next)
    }

    /// Whether a way that began with `first`, has `state` and comes home over `why` closes such a cycle.
    pub(super) fn closes(self, first: Dependency, state: u8, why: Dependency) -> bool {
        match self.extent {
            Extent::Timed => true,
            Extent::AtMost => first != Dependency::Rw || state & LAST_RW == 0,
            Extent::Exact => {
                let begins_timed = self.clock != Clock::Data && self.shape == Shape::G0;
                let timed = self.clock == Clock::Data || begins_timed || state & CLOCK != 0;
                timed
                    && match self.shape {
                        Shape::G0 | Shape::G1c | Shape::GSingle => true,
                        Shape::GNonadjacent => state & MORE_RW != 0 && state & LAST_RW == 0,
                        Shape::G2Item => why == Dependency::Rw,
                    }
            }
        }
    }

    /// Whether a way that passes a transaction twice counts as well.
    pub(super) fn may_cross_itself(self) -> bool {
        self.shape == Shape::GNonadjacent || self.extent == Extent::AtMost
    }
}

const CLOCK: u8 = 1;
const MORE_RW: u8 = 2;
const LAST_RW: u8 = 4;
/// How many different things may be remembered.
pub(super) const STATES: usize = 8;
