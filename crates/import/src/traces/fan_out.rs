//! Calls at once, of which some requests make far more than others. With the mean for all, each request would reach every instance.

use super::tally::{Tally, Turn};
use crate::graph::{ALWAYS, Call, MOST_TURNS};

/// The requests in two parts.
pub(super) struct FanOut {
    /// The part that is wide.
    part: f64,
    /// How many calls the requests of each part make on average.
    pub(super) narrow: f64,
    wide: f64,
}

impl FanOut {
    /// The division with the greatest variance between its parts, if these are far apart.
    pub(super) fn of(tally: &Tally, turn: &Turn) -> Option<Self> {
        let widths = &tally.turns[turn].widths;
        let requests = tally.successes();
        let calls: u64 = widths.iter().map(|(width, count)| width * count).sum();
        let mean = |calls: u64, requests: u64| calls as f64 / requests as f64;
        let mut wide = 0;
        let mut wide_calls = 0;
        let divisions = widths.iter().rev().filter_map(|(width, count)| {
            wide += count;
            wide_calls += width * count;
            (wide > 0 && wide < requests).then(|| Self {
                part: mean(wide, requests),
                narrow: mean(calls - wide_calls, requests - wide),
                wide: mean(wide_calls, wide),
            })
        });
        let best = divisions.max_by(|one, other| one.variance().total_cmp(&other.variance()));
        // The last turn has the rest of a loop, which was not made at once.
        let is_at_once = !turn.is_queued && turn.number < MOST_TURNS;
        best.filter(|best| is_at_once && best.wide >= 2.0 * best.narrow + 2.0)
    }

    fn variance(&self) -> f64 {
        self.part * (1.0 - self.part) * (self.wide - self.narrow) * (self.wide - self.narrow)
    }

    /// What all requests make of a call, and what the wide ones make beyond that. The mean stays.
    pub(super) fn split(&self, call: Call) -> (Option<Call>, Option<Call>) {
        let more = self.wide - self.narrow;
        let times = more.round() as u64;
        let share = ((self.part * more / times as f64 * ALWAYS as f64).round() as u64).clamp(1, ALWAYS);
        let rest = Call::counted(call.to, (call.share * call.times).saturating_sub(share * times), ALWAYS);
        let usual = Call { share: rest.share, times: rest.times, ..call };
        let wide = Call { share, times, is_in_branch: true, ..call };
        ((self.narrow > 0.0 && usual.share > 0).then_some(usual), Some(wide))
    }
}
