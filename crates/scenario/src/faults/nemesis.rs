//! `[nemesis]`: random faults, drawn from the seed.
//!
//! A nemesis is a way to write many `[[fault]]`s: before the run begins it becomes a timetable of ordinary faults, which the
//! trace and the summary show like any others and which `run --write-explicit` writes down. The targets of a fault are
//! still decided at its moment.
//!
//! Each fault is drawn from a stream of its own, so one more or one less changes nothing about the others' kinds, targets
//! and lengths. Gaps and lengths are log-uniform unless the file says otherwise: a length between 10 ms and 10 s is as likely
//! to lie in the tens of milliseconds as in the seconds, because bugs hide at every scale.

mod kinds;
#[cfg(test)]
mod tests;

pub use kinds::Kind;

use super::spread::log_uniform;
use super::table::FaultTable;
use super::times::{MOST_FAULTS, begin_times, longest_wait};
use crate::tables::select::Selector;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_core::sim::fault::Targets;
use faultlab_core::sim::some_of::SomeOf;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Random faults, drawn from the seed.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct NemesisTable {
    /// The kinds of faults. Each is equally likely, or as often as it is listed. `faultlab explain nemesis` lists the
    /// kinds.
    pub kinds: Vec<Kind>,
    /// The time from the beginning of a fault to the beginning of the next one.
    #[serde(default = "default_every")]
    pub every: SpanRange,
    /// How long a fault lasts.
    #[serde(rename = "for", default = "default_length")]
    pub lasts: SpanRange,
    /// The distribution of these times: "log-uniform" or "uniform".
    #[serde(default)]
    pub spread: Spread,
    /// The nodes that faults target, each entry equally likely. Default: a random server, several, or one of a random
    /// role.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub targets: Vec<Selector>,
    /// How many faults may be active at the same time.
    #[serde(default = "default_at_once")]
    #[schemars(range(min = 1))]
    pub at_once: u32,
    /// Whether a majority of the servers stays unharmed at all times.
    #[serde(default = "yes")]
    pub keep_majority: bool,
    /// When the first fault may begin.
    #[serde(default)]
    pub from: Span,
    /// When all faults are over. Default: after four fifths of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until: Option<Span>,
    /// Phases that follow one another and repeat; in each only its own kinds occur. A phase without kinds is quiet.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub phase: Vec<PhaseTable>,
}

/// A phase of a nemesis.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct PhaseTable {
    /// How long it lasts.
    #[serde(rename = "for")]
    pub lasts: Span,
    /// The kinds of faults in it; none if empty.
    pub kinds: Vec<Kind>,
}

/// The distribution of a random number over its range.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Spread {
    /// Each order of magnitude is equally likely.
    #[default]
    LogUniform,
    /// Each value is equally likely.
    Uniform,
}

fn default_every() -> SpanRange {
    SpanRange::new(Span::from_millis(500), Span::from_secs(2))
}

fn default_length() -> SpanRange {
    SpanRange::new(Span::from_millis(100), Span::from_secs(2))
}

fn default_at_once() -> u32 {
    2
}

fn yes() -> bool {
    true
}

/// What a nemesis must know about the run.
pub(crate) struct Run<'a> {
    pub(crate) seed: u64,
    pub(crate) duration: Span,
    pub(crate) servers: u32,
    pub(crate) roles: &'a [&'static str],
    /// The kinds of messages, if the pattern lists them.
    pub(crate) messages: &'a [&'static str],
    /// The faults that the file itself has: whom they harm counts as harmed.
    pub(crate) others: &'a [FaultTable],
}

impl NemesisTable {
    /// When all faults are over.
    pub(crate) fn end(&self, duration: Span) -> Span {
        self.until.unwrap_or(Span::from_nanos(duration.as_nanos() / 5 * 4)).min(duration)
    }

    /// The faults of a run, in order.
    pub(crate) fn draw(&self, run: &Run<'_>) -> Vec<FaultTable> {
        let end = self.end(run.duration);
        let mut faults = Vec::new();
        let own: Vec<Harm> = run.others.iter().flat_map(|fault| self.harm_of(fault, run)).collect();
        let mut harm = Vec::new();
        let mut at = self.from;
        for ordinal in 0_u64.. {
            let mut rng = Stream::new(run.seed, Domain::Nemesis, ordinal);
            at = at + self.spread.draw(self.every, &mut rng);
            if at >= end || faults.len() > MOST_FAULTS {
                break;
            }
            let left = Span::from_nanos(end.as_nanos() - at.as_nanos());
            let lasts = self.spread.draw(self.lasts, &mut rng).min(left);
            let kinds = self.kinds_at(at);
            if kinds.is_empty() || lasts.is_zero() {
                continue;
            }
            let kind = kinds[rng.below(kinds.len() as u64) as usize];
            let lasts = if kind == Kind::UnlinkCrash { left } else { lasts }.min(self.allowed(kind, at));
            harm.retain(|harm: &Harm| harm.until > at);
            if harm.len() >= self.at_once as usize {
                continue;
            }
            let beside = own.iter().filter(|other| other.from < at + lasts && at < other.until);
            let room = self.room(harm.iter().chain(beside), run);
            let (who, harmed) = self.target(kind, room, run, &mut rng);
            if kind.harms() && harmed > room {
                continue;
            }
            let (fault, lasts) = kind.fault(at, lasts, Selector(who), run.messages, &mut rng);
            harm.push(Harm { from: at, until: at + lasts, servers: if kind.harms() { harmed } else { 0 } });
            faults.push(fault);
        }
        faults
    }

    /// What may go wrong at a moment.
    fn kinds_at(&self, at: Span) -> &[Kind] {
        match self.phase_at(at) {
            None => &self.kinds,
            Some((phase, _)) => &phase.kinds,
        }
    }

    /// The phase at a moment, and how much of it is left; `None` if there are no phases.
    fn phase_at(&self, at: Span) -> Option<(&PhaseTable, Span)> {
        let round: u64 = self.phase.iter().map(|phase| phase.lasts.as_nanos()).sum();
        let mut rest = at.as_nanos().checked_rem(round)?;
        self.phase.iter().find_map(|phase| {
            let left = phase.lasts.as_nanos().checked_sub(rest).filter(|left| *left > 0);
            rest = rest.saturating_sub(phase.lasts.as_nanos());
            left.map(|left| (phase, Span::from_nanos(left)))
        })
    }

    /// How long a fault may last: to the end of the first phase that its kind does not belong to the next of.
    fn allowed(&self, kind: Kind, at: Span) -> Span {
        let mut until = at;
        for _ in 0..=self.phase.len() {
            match self.phase_at(until) {
                Some((phase, left)) if phase.kinds.contains(&kind) => until = until + left,
                Some(_) => return Span::from_nanos(until.as_nanos() - at.as_nanos()),
                None => return Span::from_nanos(u64::MAX - at.as_nanos()),
            }
        }
        Span::from_nanos(u64::MAX - at.as_nanos())
    }

    /// How many servers another fault may harm.
    fn room<'a>(&self, harm: impl Iterator<Item = &'a Harm>, run: &Run<'_>) -> u32 {
        let harmed: u32 = harm.map(|harm| harm.servers).sum();
        let most = if self.keep_majority { run.servers.saturating_sub(1) / 2 } else { run.servers };
        most.saturating_sub(harmed)
    }

    /// Whom a fault of the file harms, and when: each time that it begins.
    fn harm_of(&self, fault: &FaultTable, run: &Run<'_>) -> Vec<Harm> {
        let harmful = fault.kinds().filter(|kind| kind.harms);
        let targets = harmful.flat_map(|kind| kind.whom.selectors(fault)).map(|(_, who)| size(&who.0, run));
        // The smaller side of a partition is the one that is cut off.
        let Some(servers) = targets.filter(|size| *size > 0).min() else { return Vec::new() };
        let lasts = fault.length().unwrap_or(run.duration);
        let moments = begin_times(fault, run.duration);
        let wait = longest_wait(fault, run.duration);
        moments.map(|from| Harm { from, until: from + wait + lasts, servers }).collect()
    }

    /// The targets of a fault, and how many servers these are at most.
    fn target(&self, kind: Kind, room: u32, run: &Run<'_>, rng: &mut Stream) -> (Targets, u32) {
        let who = match self.targets.len() {
            _ if matches!(kind, Kind::Blackout | Kind::Ring) => Targets::All,
            0 => usual_target(kind, room, run, rng),
            count => self.targets[rng.below(count as u64) as usize].0.clone(),
        };
        let size = size(&who, run);
        (who, size)
    }
}

/// How many servers a selector means at most.
fn size(who: &Targets, run: &Run<'_>) -> u32 {
    let size = match who {
        Targets::Named(names) if names.iter().any(|name| name.contains(['*', '?'])) => run.servers,
        Targets::Named(names) => names.len() as u32,
        Targets::One(text) => SomeOf::read(text).count.unwrap_or(1),
        Targets::Random(count) => *count,
        Targets::Minority => run.servers.saturating_sub(1) / 2,
        Targets::Majority => run.servers / 2 + 1,
        who if who.is_there() => 1,
        Targets::Role(_) | Targets::Region(_) | Targets::All | Targets::Rest => run.servers,
    };
    size.min(run.servers)
}

/// Servers that a fault harms, and from when until when.
struct Harm {
    from: Span,
    until: Span,
    servers: u32,
}

/// A random server, several, or one of a random role.
fn usual_target(kind: Kind, room: u32, run: &Run<'_>, rng: &mut Stream) -> Targets {
    let most = if kind.harms() { room.max(1) } else { run.servers.max(1) };
    match rng.below(3) {
        0 => Targets::Random(1),
        1 => Targets::Random(1 + rng.below(u64::from(most)) as u32),
        _ => match run.roles.len() {
            0 => Targets::Random(1),
            count => Targets::One(run.roles[rng.below(count as u64) as usize].to_owned()),
        },
    }
}

impl Spread {
    fn draw(self, range: SpanRange, rng: &mut Stream) -> Span {
        match self {
            Self::LogUniform => log_uniform(range, rng),
            Self::Uniform => rng.span(range),
        }
    }
}
