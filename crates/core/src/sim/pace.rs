//! How fast the clients of a run are asked just now.

use crate::engine::{Span, Time};

/// The surges under way. Those that overlap multiply.
#[derive(Debug, Default)]
pub(super) struct Haste {
    surges: Vec<(usize, u32)>,
    /// How many times as often as the pace says clients were asked before the last surge began or ended.
    before: u64,
}

impl Haste {
    fn times(&self) -> u64 {
        self.surges.iter().fold(1, |all, (_, times)| all.saturating_mul(u64::from(*times)))
    }

    /// A surge of `times` begins, or ends if there is no number.
    pub(super) fn change(&mut self, fault: usize, times: Option<u32>) {
        self.before = self.times();
        match times {
            Some(times) => self.surges.push((fault, times)),
            None => self.surges.retain(|(other, _)| *other != fault),
        }
    }

    /// What is left of a time between two operations. Only a gap of no length can become one.
    #[inline]
    pub(super) fn shorten(&self, gap: Span) -> Span {
        match self.surges.is_empty() {
            true => gap,
            false => Span::from_nanos((gap.as_nanos() / self.times()).max(gap.as_nanos().min(1))),
        }
    }

    /// When something happens that was to happen at `due` before the last surge began or ended at `now`.
    pub(super) fn move_on(&self, now: Time, due: Time) -> Time {
        let rest = u128::from(due.since(now).as_nanos()) * u128::from(self.before) / u128::from(self.times());
        now + Span::from_nanos(u64::try_from(rest).unwrap_or(u64::MAX))
    }
}
