//! One failure in an otherwise healthy system, compared with a run without it.
//!
//! Both runs have the same seed, so the same requests arrive at the same moments.

use super::Options;
use super::targets::{Fault, Target};
use crate::changes::get;
use crate::what_if::{Normal, Subject};
use crate::{Error, Result};
use faultlab_core::engine::{Rate, Share, Span, SpanRange};
use faultlab_core::sim::{End, Stats};
use faultlab_scenario::{RunOptions, RunReport};
use std::sync::OnceLock;

/// The tables of a file that would disturb the experiment, or judge it by the wrong measure.
const LEFT_OUT: &[&str] = &["about", "fault", "nemesis", "expect", "check", "schedule", "operation"];

/// How long a fault lasts, unless fewer requests than [`FEWEST`] would arrive meanwhile.
const USUAL: Span = Span::from_secs(10);
const FEWEST: u64 = 200;

/// The longest fault. Faults and their aftermath must fit into one run.
const LONGEST: Span = Span::from_secs(24 * 3_600);

/// For how many lengths of the fault a system is watched that does not recover at once.
const WATCHED: u64 = 6;

#[derive(Debug)]
pub(super) struct Experiment {
    /// The file without faults, and with a steady load.
    pub(super) subject: Subject,
    /// The rate at the peak of the file's curve, if it has one.
    pub(super) peak: Option<Rate>,
    pub(super) lasts: Span,
    pub(super) slow: u32,
    pub(super) healthy: RunReport,
    /// The same for as long as a system is watched.
    healthy_for_long: OnceLock<Stats>,
    normal: Normal,
}

/// What a failure cost.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Loss {
    /// Requests that would have succeeded without it.
    pub lost: u64,
    /// How many requests succeed in the time of the fault if the system is healthy.
    of: u64,
    /// How long after the fault clients saw a healthy system again; `None` if they did not.
    pub recovery: Option<Span>,
    /// The 99th percentile of the latency of the requests that succeeded.
    pub p99: Option<Span>,
    pub(super) retries: u64,
    /// How long the run was.
    pub(super) duration: Span,
    /// False if the run was stopped at its limit of events.
    pub is_complete: bool,
}

impl Loss {
    /// The lost requests, in thousandths of those during the fault. It is above the whole if the outage outlasts the fault.
    pub fn per_mille(&self) -> u64 {
        (self.lost * 1_000).div_ceil(self.of.max(1))
    }

    pub(super) fn exceeds(&self, share: Share) -> bool {
        self.lost * 1_000_000 > self.of * u64::from(share.as_ppm())
    }

    /// Whether the system had not recovered when the run ended.
    pub fn is_lasting(&self) -> bool {
        self.is_complete && self.recovery.is_none()
    }

    pub(super) fn is_harmful(&self) -> bool {
        self.is_complete && (self.lost > 0 || self.is_lasting())
    }

    pub(super) fn severity(&self) -> (bool, u64) {
        (self.is_lasting(), self.lost)
    }

    /// Whether it ends an outage that lasts in the other, or saves at least a fifth of its lost requests.
    pub fn is_better_than(&self, other: &Self) -> bool {
        let saves = self.is_lasting() == other.is_lasting() && self.lost * 5 <= other.lost * 4 && other.lost > 0;
        self.is_complete && (saves || other.is_lasting() && !self.is_lasting())
    }
}

impl Experiment {
    pub(super) fn new(subject: &Subject, options: &Options) -> Result<Self> {
        let peak = subject.curve().into_iter().map(|(_, rate)| rate).max();
        let subject = subject.without(LEFT_OUT).with(&peak.map_or(Vec::new(), |peak| subject.at_rate(peak)))?;
        let mut lasts = options.lasts.unwrap_or(USUAL);
        if !(Span::from_millis(100)..=LONGEST).contains(&lasts) {
            return Err(Error::input(format!("a fault cannot last {lasts}"), "choose --for from 100ms to 24h"));
        }
        if !(2..=1_000).contains(&options.slow) {
            let message = format!("an instance cannot be {} times slower", options.slow);
            return Err(Error::input(message, "choose --slow from 2 to 1000"));
        }
        let run = |lasts: Span| {
            let scenario = subject.read(&[duration(lasts.times(2))]);
            scenario.map(|scenario| scenario.run_with_graph(&RunOptions::default()))
        };
        let mut healthy = run(lasts)?;
        let arrive = healthy.stats.invoked / 2;
        if options.lasts.is_none() && arrive < FEWEST {
            lasts = lasts.times(FEWEST.div_ceil(arrive.max(1)));
            healthy = run(lasts)?;
        }
        let file = &subject.name;
        if healthy.end == End::EventLimit {
            let help = "lower the rate or --for, or raise the limit: --set limits.events=100000000";
            return Err(Error::input(format!("{file}: even a run without faults reaches its limit of events"), help));
        }
        if healthy.stats.ok * 2 <= healthy.stats.invoked {
            let Stats { ok, invoked, .. } = healthy.stats;
            let message = format!("{file}: only {ok} of {invoked} requests succeed without any fault");
            return Err(Error::input(message, "mend that first: `faultlab run` names the service that fails"));
        }
        let normal = Normal::of(&healthy);
        Ok(Self { subject, peak, lasts, slow: options.slow, healthy, healthy_for_long: OnceLock::new(), normal })
    }

    /// When the fault begins.
    pub(super) fn begins(&self) -> Span {
        self.lasts / 2
    }

    /// For how long after the fault a system is watched at most.
    pub(super) fn watched(&self) -> Span {
        self.lasts.times(WATCHED)
    }

    /// How many requests succeed in the time of the fault if the system is healthy.
    pub(super) fn requests(&self) -> u64 {
        self.healthy.stats.ok / 2
    }

    /// The changes that make the file a run with this failure.
    pub(super) fn changes(&self, target: &Target, fault: Fault, length: Span) -> Vec<String> {
        let setting = fault.setting(&target.nodes, self.slow);
        // A crashed instance is away until it has started again. That time is part of the fault, so that the four can be compared.
        let starting = if fault == Fault::Crash { self.startup(target) } else { Span::ZERO };
        let lasts = self.lasts.as_nanos().saturating_sub(starting.as_nanos());
        let lasts = Span::from_nanos(lasts).max(Span::from_millis(1));
        vec![duration(length), format!("fault=[{{ at = \"{}\", for = \"{lasts}\", {setting} }}]", self.begins())]
    }

    /// How long the fastest service of a target takes to start.
    fn startup(&self, target: &Target) -> Span {
        let startup = |(name, _): &(String, usize)| {
            let written = get(&self.subject.complete, &["config", "services", name, "startup"])?;
            written.as_str()?.parse::<SpanRange>().ok()
        };
        target.services.iter().filter_map(startup).map(|startup| startup.max).min().unwrap_or(Span::ZERO)
    }

    /// Runs a failure in the system with a cure. Most systems recover at once, so only the others are watched for long.
    pub(super) fn run(&self, target: &Target, fault: Fault, cure: &[String]) -> Result<Loss> {
        let run = |length| self.subject.run(&[cure, &self.changes(target, fault, length)].concat(), None);
        let short = self.compare(&run(self.healthy.duration)?, &self.healthy.stats);
        if !short.is_lasting() {
            return Ok(short);
        }
        let length = self.begins() + self.lasts + self.watched();
        if self.healthy_for_long.get().is_none() {
            let _ = self.healthy_for_long.set(self.subject.run(&[duration(length)], None)?.stats);
        }
        Ok(self.compare(&run(length)?, self.healthy_for_long.get().expect("it was just set")))
    }

    fn compare(&self, run: &RunReport, healthy: &Stats) -> Loss {
        let failures = |stats: &Stats| stats.failed + stats.unknown + stats.stuck();
        // Clients that wait for each answer ask less often during an outage, and those requests are lost too.
        let not_asked = healthy.invoked.saturating_sub(run.stats.invoked);
        let is_complete = run.end == End::Finished;
        let lost = (failures(&run.stats) + if is_complete { not_asked } else { 0 }).saturating_sub(failures(healthy));
        // The usual failures differ by chance between two runs, by up to three standard deviations.
        let chance = 3 * (2 * failures(healthy)).isqrt();
        Loss {
            lost: if lost > chance { lost } else { 0 },
            of: self.requests(),
            recovery: self.normal.recovery(run, self.begins() + self.lasts),
            p99: run.stats.latency.quantile(990),
            retries: run.stats.note("retries"),
            duration: run.duration,
            is_complete,
        }
    }
}

pub(super) fn duration(length: Span) -> String {
    format!("duration=\"{length}\"")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn loss(lost: u64, recovers: bool) -> Loss {
        let recovery = recovers.then_some(Span::ZERO);
        Loss { lost, of: 1_000, recovery, p99: None, retries: 0, duration: USUAL, is_complete: true }
    }

    #[test]
    fn a_cure_helps_if_it_brings_recovery_or_saves_a_fifth() {
        assert!(loss(80, true).is_better_than(&loss(100, true)));
        assert!(!loss(81, true).is_better_than(&loss(100, true)));
        assert!(loss(900, true).is_better_than(&loss(100, false)));
        assert!(!loss(1, false).is_better_than(&loss(100, true)));
        assert!(!loss(0, true).is_better_than(&loss(0, true)));
        // A run that was stopped early has lost little, and shows nothing.
        assert!(!Loss { is_complete: false, ..loss(0, true) }.is_better_than(&loss(100, true)));
    }
}
