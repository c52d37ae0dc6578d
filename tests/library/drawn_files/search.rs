//! Sweeps of drawn files, and what they find.

use super::file;
use faultlab_check::Verdict;
use faultlab_scenario::{AnyPattern, Class, Orders};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::outcome::Outcome;
use std::fmt;
use std::ops::Range;

/// What the sweeps of some files have found.
#[derive(Debug, Default)]
pub(crate) struct Counts {
    pub(crate) files: u64,
    pub(crate) runs: u64,
    pub(crate) events: u64,
    /// Runs that reached their limit of events, or left a property undecided.
    pub(crate) unknown: u64,
    /// Runs for whose first violation a setting is to blame.
    pub(crate) explained: u64,
    /// Files in which any other property broke first.
    pub(crate) alarms: u64,
}

impl fmt::Display for Counts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { files, runs, events, unknown, explained, alarms } = self;
        write!(f, "{files} files, {alarms} with an alarm; {runs} runs of {events} events in all, ")?;
        write!(f, "{unknown} undecided, {explained} with a violation that a setting explains")
    }
}

/// Sweeps the files with these numbers, each up to its first alarm. `hear` gets that file, with a comment that says how to run it.
///
/// The files of two numbers share no seed. The first seed of each runs the file as it is written, and the others are a default sweep.
pub(crate) fn search(
    pattern: &dyn AnyPattern,
    numbers: Range<u64>,
    seeds: u64,
    counts: &mut Counts,
    hear: &mut dyn FnMut(String),
) {
    for number in numbers {
        let text = file::draw(pattern, number);
        let scenario = pattern.load("drawn", &text).unwrap();
        counts.files += 1;
        for place in 0..seeds {
            let seed = number * 1_000_000 + place;
            let class = if place == 0 { Class::Written } else { Mix::default().class(seed) };
            let outcome = Outcome::guarded(&*scenario, class, Orders::default(), seed);
            counts.runs += 1;
            counts.events += outcome.events;
            counts.unknown += u64::from(outcome.verdict == Verdict::Unknown);
            let blamed = |property| scenario.draw(class, Orders::default(), seed).blamed_settings(property);
            if outcome.broken().next().is_some_and(|first| !blamed(first).is_empty()) {
                counts.explained += 1;
                continue;
            }
            let broken = outcome.first.map(|first| format!("{}: {}", first.property, first.seen));
            if let Some(what) = broken.or(outcome.our_fault) {
                let name = format!("{}-{number}.toml", pattern.name());
                counts.alarms += 1;
                hear(format!("# {what}\n# faultlab run {name} --seed {seed} --class {class}\n{text}"));
                break;
            }
        }
    }
}
