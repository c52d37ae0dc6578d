//! Control runs: the same run without some of its faults.
//!
//! Numbers only suggest a cause. A harmless trouble may coincide with the failures, and the fault that began them may hardly show. A
//! simulation can be repeated, so this measures the harm of each fault, and `confirm` corrects the causes by it.

use super::confirm::{self, Evidence, Suspect};
use super::{CallGraph, Effect, signs};
use crate::words::short;
use faultlab_core::engine::Span;
use faultlab_core::engine::printable::{count, thousands};
use faultlab_core::sim::Stats;
use serde::Serialize;
use std::collections::BTreeMap;

/// Fewer requests than this prove nothing.
const FEWEST: u64 = 10;
/// Each fault takes up to two runs. More faults than this, or more events in all, are only removed together.
const MOST_FAULTS: usize = 6;
const MOST_EVENTS: u64 = 30_000_000;
/// A fault is minor if it explains less than one of so many bad requests.
const MINOR: u64 = 5;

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
    /// What it did, as in [`CallGraph::faults`]. Faults with the same words count as one.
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
        let is_plain = counts.is_some() && self.faults.len() == 1 && excess(self.bad, self.without_faults) > 0;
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
        if self.faults.len() > 1 && excess(self.bad, self.without_faults + 2 * apart) > 0 {
            text += " The faults do most of their harm together.";
        }
        text
    }

    /// How many bad requests a fault explains: by itself, or together with the others.
    fn harm(&self, fault: &FaultControl) -> u64 {
        excess(self.bad, fault.without).max(excess(fault.alone, self.without_faults))
    }

    /// Whether a fault that does much harm alone does hardly any in this run, whose harm the others explain. So it is when an earlier
    /// fault has made the callers leave its instance.
    fn is_averted(&self, fault: &FaultControl) -> bool {
        let added = |fault: &FaultControl| self.bad.saturating_sub(fault.without);
        let alone = excess(fault.alone, self.without_faults);
        let explained: u64 = self.faults.iter().filter(|other| *other != fault).map(added).sum();
        let unexplained = self.bad.saturating_sub(self.without_faults + explained);
        alone * MINOR >= self.bad && added(fault) * MINOR < alone.min(self.bad) && unexplained * MINOR < self.bad
    }
}

/// By how much one count exceeds another; zero if that is within three standard deviations.
fn excess(more: u64, fewer: u64) -> u64 {
    let excess = more.saturating_sub(fewer);
    if excess > (9 * (more + fewer)).isqrt() { excess } else { 0 }
}

fn bad_requests(run: &Stats, late_after: Option<Span>) -> u64 {
    match late_after {
        None => run.unsuccessful(),
        Some(time) => run.latency.buckets().filter(|(latency, _)| *latency > time).map(|(_, count)| count).sum(),
    }
}

/// The middle between the 99th percentiles of two runs, if the faults raise it by a quarter.
fn late_after(run: &Stats, healthy: &Stats) -> Option<Span> {
    let (own, usual) = (run.latency.quantile(990)?, healthy.latency.quantile(990)?);
    (own > usual + usual / 4).then(|| (own + usual) / 2)
}

/// Repeats a run without the faults that have these numbers. `None` if it does not come to its end.
type Repeat<'a> = &'a dyn Fn(&[usize]) -> Option<(Stats, CallGraph)>;

/// The names of the bounds that a run misses.
type Missed<'a> = &'a dyn Fn(&Stats) -> Vec<String>;

/// The runs so far, by the faults that each lacks.
struct Runs<'a> {
    graph: &'a CallGraph,
    repeat: Repeat<'a>,
    done: BTreeMap<Vec<usize>, Option<(Stats, CallGraph)>>,
}

impl Runs<'_> {
    /// The run that keeps these faults.
    fn with(&mut self, is_kept: impl Fn(&str) -> bool) -> Option<(Stats, CallGraph)> {
        let removed = self.graph.faults.iter().zip(&self.graph.targets).filter(|((words, _), _)| !is_kept(words));
        let removed = removed.map(|(_, target)| target.fault).collect();
        self.done.entry(removed).or_insert_with_key(|removed| (self.repeat)(removed)).clone()
    }
}

impl CallGraph {
    /// This graph of `run`, with causes that control runs have checked. `None` if there is nothing to check.
    pub fn checked(&self, run: &Stats, repeat: Repeat, missed: Missed) -> Option<Self> {
        if self.targets.is_empty() {
            return None;
        }
        let mut runs =
            Runs { graph: self, repeat, done: BTreeMap::from([(Vec::new(), Some((run.clone(), self.clone())))]) };
        let (healthy, healthy_graph) = runs.with(|_| false)?;
        let adds_failures = excess(bad_requests(run, None), bad_requests(&healthy, None)) > 0;
        let missed_anyway = missed(&healthy);
        let mut broken = missed(run);
        broken.retain(|bound| !missed_anyway.contains(bound));
        // Failures that the system has anyway matter more than the delay that a fault adds, unless that breaks a bound.
        let fails_anyway = bad_requests(run, None) >= FEWEST.max(run.invoked / 100) && broken.is_empty();
        let late_after = late_after(run, &healthy).filter(|_| !adds_failures && !fails_anyway);
        let bad = |run: &Stats| bad_requests(run, late_after);
        let is_counted = bad(run) >= FEWEST;
        if !is_counted && (broken.is_empty() || self.faults_to_try(run.events).is_empty()) {
            return None;
        }
        let mut controls = Controls {
            late_after_ns: late_after.map(Span::as_nanos),
            bad: bad(run),
            without_faults: bad(&healthy),
            faults: Vec::new(),
            missed_anyway,
        };
        let mut suspects = Vec::new();
        for words in self.faults_to_try(run.events) {
            let (alone, alone_graph) = runs.with(|other| other == words)?;
            let (without, _) = runs.with(|other| other != words)?;
            let [mut breaks_alone, missed_without] = [&alone, &without].map(missed);
            breaks_alone.retain(|bound| !controls.missed_anyway.contains(bound));
            let together = broken.iter().filter(|it| !breaks_alone.contains(it) && !missed_without.contains(it));
            // Near the bound, chance alone decides on which side of it a run fails.
            let is_needed = excess(controls.bad, bad(&without)) > 0;
            let is_chance = is_counted && late_after.is_none() && !is_needed;
            let together = together.filter(|bound| !(is_chance && *bound == "success_rate"));
            let breaks: Vec<String> = breaks_alone.iter().chain(together).cloned().collect();
            let breaks_a_bound = breaks.iter().any(|bound| broken.contains(bound));
            let fault = words.to_owned();
            let control = FaultControl { fault, without: bad(&without), alone: bad(&alone), breaks, breaks_alone };
            let harm = controls.harm(&control);
            let alone = alone_graph.causes;
            let is_major = is_counted && harm * MINOR >= controls.bad;
            suspects.push(Suspect { words, harm, is_major, is_needed, breaks_a_bound, alone });
            controls.faults.push(control);
        }
        for (suspect, control) in suspects.iter_mut().zip(&controls.faults) {
            if is_counted && controls.is_averted(control) {
                *suspect = Suspect { harm: 0, is_major: false, breaks_a_bound: false, alone: Vec::new(), ..*suspect };
            }
        }
        // Bounds that only several faults break, any of which can be spared, leave nothing to say.
        if !is_counted && !suspects.iter().any(|it| it.breaks_a_bound) {
            return None;
        }
        let (major, major_graph) = runs.with(|words| suspects.iter().all(|it| it.words != words || it.is_major))?;
        // Several minor faults may do much harm together.
        let major = if is_counted && bad(&major) * 3 >= controls.bad * 2 { &major_graph } else { self };
        // They may also do the same harm sooner, in the place of the major ones.
        let major = if major.causes.first().is_some_and(|cause| signs::is_unmet(self, cause)) { self } else { major };
        let evidence = Evidence {
            effect: if late_after.is_some() { Effect::Slowed } else { Effect::Failed },
            healthy: &healthy_graph,
            usual: controls.without_faults,
            major,
            suspects,
        };
        let mut graph = Self { controls: Some(controls), ..self.clone() };
        if !evidence.suspects.is_empty() {
            confirm::correct(&mut graph, &evidence);
        }
        Some(graph)
    }

    /// The words of the faults, each once. None if it would take too long to try them one by one.
    fn faults_to_try(&self, events: u64) -> Vec<&str> {
        let mut all: Vec<&str> = self.faults.iter().map(|(words, _)| words.as_str()).collect();
        all.sort_unstable();
        all.dedup();
        let is_quick = all.len() <= MOST_FAULTS && events * 2 * all.len() as u64 <= MOST_EVENTS;
        if all.len() <= 2 || is_quick { all } else { Vec::new() }
    }
}
