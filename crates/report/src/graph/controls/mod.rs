//! Control runs: the same run without some of its faults.
//!
//! Numbers only suggest a cause. A harmless trouble may coincide with the failures, and the fault that began them may hardly show. A
//! simulation can be repeated, so `experiment` finds the faults without which the harm goes away, and `describe` makes causes of them.

mod describe;
mod experiment;

use crate::words::short;
use faultlab_core::engine::Span;
use faultlab_core::engine::printable::{count, thousands};
use faultlab_experiment::{Count, Test};
use serde::Serialize;

/// Fewer bad requests than this are not worth a sentence.
const FEWEST: u64 = 10;

/// How many requests of users are bad with and without the faults of a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Controls {
    /// A request is bad if it fails. If hardly any fail, it is bad if it takes longer than this.
    pub late_after_ns: Option<u64>,
    /// In the run itself.
    pub bad: u64,
    pub without_faults: u64,
    /// By fault. Empty if the faults were only removed together.
    pub faults: Vec<FaultControl>,
    /// The bounds of `[expect]` that are missed without any fault.
    pub missed_anyway: Vec<String>,
}

/// How many requests are bad with and without one fault.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct FaultControl {
    /// What it did, as in [`CallGraph::faults`](super::CallGraph::faults). Faults with the same words count as one.
    pub fault: String,
    /// With all other faults.
    pub without: u64,
    /// With no other fault.
    pub alone: u64,
    /// The bounds of `[expect]` that are missed because of it: with it alone, or only together with it.
    pub breaks: Vec<String>,
    /// Those of them that are missed with it alone. The run itself may meet them, as when a crash fails the requests that were slow.
    pub breaks_alone: Vec<String>,
}

impl FaultControl {
    fn bounds(&self) -> String {
        let Self { fault, breaks, breaks_alone, .. } = self;
        let together = Vec::from_iter(breaks.iter().filter(|it| !breaks_alone.contains(it)).map(String::as_str));
        let (alone, together) = (breaks_alone.join(" and "), together.join(" and "));
        match (alone.is_empty(), together.is_empty()) {
            (true, true) => format!("`{fault}` breaks no bound by itself"),
            (false, true) => format!("`{fault}` breaks {alone} by itself"),
            (true, false) => format!("`{fault}` breaks {together} together with the rest"),
            (false, false) => format!("`{fault}` breaks {alone} by itself, and {together} together with the rest"),
        }
    }
}

impl Controls {
    /// The numbers in words.
    pub fn text(&self) -> String {
        let is_any_broken = self.faults.iter().any(|it| !it.breaks.is_empty());
        let counts = (self.bad >= FEWEST).then(|| self.counts());
        // The counts of an only fault say enough, if they show its harm.
        let is_plain = counts.is_some() && self.faults.len() == 1 && self.exceeds(self.without_faults);
        let bounds = (is_any_broken && !is_plain).then(|| self.bounds());
        Vec::from_iter(counts.into_iter().chain(bounds)).join(" ")
    }

    fn bounds(&self) -> String {
        let each = Vec::from_iter(self.faults.iter().map(FaultControl::bounds)).join("; ");
        let runs = match self.missed_anyway.as_slice() {
            [] => "Runs".to_owned(),
            bounds => format!("A run without faults misses {}. Apart from that, runs", bounds.join(" and ")),
        };
        format!("{runs} with and without each fault show that {each}.")
    }

    fn counts(&self) -> String {
        let what = match self.late_after_ns {
            None => "failed or hung".to_owned(),
            Some(time) => format!("took longer than {}", short(Span::from_nanos(time))),
        };
        let removed = match self.faults.as_slice() {
            [only] => format!("`{}`", only.fault),
            _ => "faults".to_owned(),
        };
        let usual = thousands(self.without_faults);
        let mut text = format!("{} {what}, and {usual} in a run without {removed}.", count(self.bad, "request"));
        for FaultControl { fault, without, alone, .. } in self.faults.iter().filter(|_| self.faults.len() > 1) {
            text += &format!(" With `{fault}` alone: {}", thousands(*alone));
            // Of two faults, the one alone is the run without the other.
            if self.faults.len() > 2 {
                text += &format!("; with all but it: {}", thousands(*without));
            }
            text.push('.');
        }
        let apart: u64 = self.faults.iter().map(|it| it.alone.saturating_sub(self.without_faults)).sum();
        if self.faults.len() > 1 && self.exceeds(self.without_faults + 2 * apart) {
            text += " The faults do most of their harm together.";
        }
        text
    }

    fn exceeds(&self, bad: u64) -> bool {
        Test::ANY.is_worse(Count::events(self.bad), Count::events(bad))
    }
}
