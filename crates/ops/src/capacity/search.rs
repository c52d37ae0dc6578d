//! Finds the value at which a condition stops holding: first in growing steps, then by bisection.

/// Which values a condition holds for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Side {
    /// Those up to a limit, as with a rate.
    Below,
    /// Those from a limit on, as with a number of instances.
    Above,
}

/// What a search found.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Edge {
    /// The condition holds at one value, and fails at the next one that was tried.
    Between {
        /// The limit.
        holds: u64,
        /// The nearest value beyond it.
        fails: u64,
    },
    /// It holds at all values that were tried, and this was the last.
    Always(u64),
    /// It holds at none.
    Never(u64),
}

impl Edge {
    /// The limit, if there is one.
    pub fn holds(self) -> Option<u64> {
        match self {
            Self::Between { holds, .. } => Some(holds),
            Self::Always(_) | Self::Never(_) => None,
        }
    }

    /// On which side of the limit the condition holds.
    pub fn side(self) -> Option<Side> {
        match self {
            Self::Between { holds, fails } => Some(if holds < fails { Side::Below } else { Side::Above }),
            Self::Always(_) | Self::Never(_) => None,
        }
    }
}

/// Why a value has no answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stop {
    /// The setting does not allow it. That takes no run to find out.
    Refused,
    /// Its run could not be judged.
    Undecided,
}

/// Tries a value, and tells whether the condition holds.
pub(super) type Probe<'p> = &'p mut dyn FnMut(u64) -> Result<bool, Stop>;

/// A search ends when it has the edge to one part in so many.
pub(super) const PRECISION: u64 = 100;

/// How many steps a search takes. With the value doubled in each, that is a millionfold in one direction, or a thousandfold in both.
const STEPS: usize = 20;

/// Searches from `start`, with a first step of so many percent. If the side is not known, it looks in both directions by turns.
pub(super) fn edge(start: u64, step: u64, side: Option<Side>, probe: Probe) -> Option<Edge> {
    let at_start = probe(start).ok()?;
    // Each walk is a direction, upwards or not, and the last value that gave the same answer as the start.
    let mut walks = match side {
        Some(side) => vec![((side == Side::Below) == at_start, start)],
        None => vec![(false, start), (true, start)],
    };
    let mut last = start;
    for taken in 0..STEPS / walks.len() {
        let percent = (step << taken).min(100);
        let mut going_on = Vec::new();
        for (is_up, from) in walks {
            let Some((next, answer)) = toward(from, next(from, percent, is_up), probe) else { continue };
            match answer {
                _ if answer == at_start => going_on.push((is_up, next)),
                true => return Some(bisect(next, from, probe)),
                false => return Some(bisect(from, next, probe)),
            }
        }
        last = going_on.last().map_or(last, |(_, value)| *value);
        walks = going_on;
    }
    Some(if at_start { Edge::Always(last) } else { Edge::Never(last) })
}

/// Tries a value, or a nearer one if that is refused. So a search comes up to a bound, such as the maximum of an autoscaler.
fn toward(from: u64, mut to: u64, probe: Probe) -> Option<(u64, bool)> {
    while to != from {
        match probe(to) {
            Ok(answer) => return Some((to, answer)),
            Err(Stop::Refused) if from.abs_diff(to) > (from / PRECISION).max(1) => to = from.midpoint(to),
            Err(_) => break,
        }
    }
    None
}

fn next(from: u64, percent: u64, is_up: bool) -> u64 {
    match is_up {
        true => rounded(from.saturating_mul(100 + percent) / 100).max(from.saturating_add(1)),
        false => rounded(from.saturating_mul(100) / (100 + percent)).min(from.saturating_sub(1)),
    }
}

pub(super) fn bisect(mut holds: u64, mut fails: u64, probe: Probe) -> Edge {
    while holds.abs_diff(fails) > holds / PRECISION {
        let middle = rounded(holds.midpoint(fails));
        let is_new = middle > holds.min(fails) && middle < holds.max(fails);
        match is_new.then(|| probe(middle).ok()).flatten() {
            Some(true) => holds = middle,
            Some(false) => fails = middle,
            None => break,
        }
    }
    Edge::Between { holds, fails }
}

/// The value with three significant digits, which is as exact as the search is.
pub(super) fn rounded(value: u64) -> u64 {
    let unit = 10_u64.pow(value.checked_ilog10().unwrap_or(0).saturating_sub(2));
    value.saturating_add(unit / 2) / unit * unit
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The law of a search: the true limit lies between its two values, and these are close together.
    #[test]
    fn the_edge_encloses_the_true_limit_from_any_start() {
        for limit in [1, 7, 99, 100, 1_234, 56_789] {
            for start in [limit / 50 + 1, limit, limit * 50] {
                for side in [None, Some(Side::Below)] {
                    let found = edge(start, 100, side, &mut |value| Ok(value <= limit));
                    let Some(Edge::Between { holds, fails }) = found else { panic!("{limit} from {start}: {found:?}") };
                    assert!(holds <= limit && limit < fails, "{limit} from {start}: {found:?}");
                    assert!(fails - holds <= (holds / PRECISION).max(1), "{limit} from {start}: {found:?}");
                }
            }
        }
        assert_eq!(edge(2, 100, None, &mut |value| Ok(value >= 5)), Some(Edge::Between { holds: 5, fails: 4 }));
    }

    #[test]
    fn a_search_that_meets_no_edge_claims_no_limit() {
        let up_to_41 = |stop| edge(8, 100, Some(Side::Below), &mut |value| (value <= 41).then_some(true).ok_or(stop));
        assert_eq!(up_to_41(Stop::Undecided), Some(Edge::Always(32)));
        assert_eq!(up_to_41(Stop::Refused), Some(Edge::Always(41)));
        assert_eq!(edge(8, 100, Some(Side::Below), &mut |_| Ok(false)), Some(Edge::Never(0)));
        assert_eq!(edge(8, 100, None, &mut |_| Err(Stop::Refused)), None);
    }
}
