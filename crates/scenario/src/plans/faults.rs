//! Faults drawn from a seed, written down as a person would write them.

use super::moments::MOMENT;
use crate::faults::kinds::Draw;
use crate::faults::kinds::cuts::{DRAW_ONE_WAY, DRAW_PARTITION};
use crate::faults::kinds::links::DRAW_CLOG;
use crate::faults::kinds::nodes::{DRAW_CRASH, DRAW_PAUSE, DRAW_RESTART_OF_ALL, DRAW_SLOW_DISK};
use crate::faults::spread::LogUniform;
use crate::faults::table::FaultTable;
use crate::faults::targets::Candidates;
use crate::pattern::class::Class;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};

/// How often faults come and how long they last.
struct Rhythm {
    gap: SpanRange,
    length: SpanRange,
    /// The share, in percent, of faults that are over in a moment: a process that is restarted at once.
    momentary: u64,
}

const fn millis(min: u64, max: u64) -> SpanRange {
    SpanRange { min: Span::from_millis(min), max: Span::from_millis(max) }
}

impl Rhythm {
    fn of(class: Class) -> Self {
        match class {
            Class::Storm => Self { gap: millis(10, 100), length: millis(3, 200), momentary: 50 },
            Class::Swarm => Self { gap: millis(20, 2_000), length: millis(3, 1_000), momentary: 20 },
            _ => Self { gap: millis(150, 1_000), length: millis(100, 1_000), momentary: 0 },
        }
    }
}

/// The faults of a plan, which are over at `end`.
pub(super) fn draw(class: Class, targets: &Candidates, end: Span, rng: &mut Stream) -> Vec<FaultTable> {
    let mut ways = ways(class, rng);
    ways.retain(|draw| draw.servers <= targets.servers.len());
    let Rhythm { gap, length, momentary } = Rhythm::of(class);
    // A swarm also draws how thick its faults come, so that some runs have few.
    let thinning = if class == Class::Swarm { 1 + rng.below(4) } else { 1 };
    let (gap, length) = (LogUniform::over(gap), LogUniform::over(length));
    let mut faults = Vec::with_capacity(128);
    let mut at = Span::from_millis(100) + gap.draw(rng);
    while at < end && !ways.is_empty() {
        let lasts = match rng.below(100) < momentary {
            true => MOMENT,
            false => length.draw(rng),
        };
        let lasts = Span::from_nanos(lasts.as_nanos().min(end.as_nanos() - at.as_nanos()).max(1));
        let mut fault = FaultTable::at(at, lasts);
        (rng.one_of(&ways).fill)(&mut fault, targets, rng);
        faults.push(fault);
        at = at + gap.draw(rng).times(thinning);
    }
    faults
}

/// The ways to draw a fault that a plan has: all that the class knows, or in a swarm and a storm those that a coin leaves.
fn ways(class: Class, rng: &mut Stream) -> Vec<&'static Draw> {
    let mut coin = |_: &&Draw| rng.below(2) == 0;
    match class {
        Class::Written | Class::Calm | Class::Zombies => Vec::new(),
        Class::Faults => vec![&DRAW_PARTITION, &DRAW_PARTITION, &DRAW_ONE_WAY, &DRAW_CRASH, &DRAW_PAUSE],
        Class::Swarm => {
            let mut all: Vec<_> = FaultTable::all_kinds().flat_map(|kind| kind.drawn.alone()).copied().collect();
            all.order_by_key(|draw| draw.place);
            all.retain(coin);
            all
        }
        Class::Storm => {
            let coins =
                [&DRAW_PARTITION, &DRAW_PAUSE, &DRAW_SLOW_DISK, &DRAW_RESTART_OF_ALL, &DRAW_ONE_WAY, &DRAW_CLOG];
            [&DRAW_CRASH].into_iter().chain(coins.into_iter().filter(&mut coin)).collect()
        }
    }
}
