//! Cores that requests share.
//!
//! All requests that compute get the same part of the cores, and none gets more than one core. Queueing theory calls this *processor
//! sharing*. Because all advance alike, one clock is enough: it shows how much processor time each has got, and a request is done when
//! this clock reaches a certain reading.

use crate::config::Cores;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, Share, Span};
use faultlab_policy::serving::Usage;

/// The processor of an instance.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Processor {
    /// In thousandths of a core, like the load.
    cores: u32,
    /// How much processor time each request has got up to the moment `at`.
    progress: Span,
    at: LocalTime,
    /// The progress at which each request is done, and its place.
    running: OrderedSet<(Span, u32)>,
    /// Until when the work at start-up has a thread on each core.
    starting_until: Option<LocalTime>,
    usage: Usage,
}

impl Processor {
    pub(super) fn new(cores: Cores) -> Self {
        Self {
            cores: cores.thousandths(),
            progress: Span::ZERO,
            at: LocalTime::default(),
            running: OrderedSet::new(),
            starting_until: None,
            usage: Usage::default(),
        }
    }

    /// How many cores the threads could use, in thousandths.
    fn demand(&self) -> u64 {
        let starting = if self.starting_until.is_some() { self.cores.div_ceil(Cores::ONE) } else { 0 };
        (self.running.len() as u64 + u64::from(starting)) * u64::from(Cores::ONE)
    }

    /// How many thousandths of a core are busy, and how many there are.
    pub(super) fn load(&self) -> (u32, u32) {
        (self.demand().min(self.cores.into()) as u32, self.cores)
    }

    /// How busy the cores were since the last question.
    pub(super) fn measure(&mut self, now: LocalTime) -> Share {
        self.usage.take(now, self.cores as usize)
    }

    /// Moves the clock on to `now`, makes a change, and notes the new load.
    fn change<R>(&mut self, now: LocalTime, change: impl FnOnce(&mut Self) -> R) -> R {
        let (busy, _) = self.load();
        let got = u128::from(now.since(self.at).as_nanos()) * u128::from(busy) / u128::from(self.demand().max(1));
        self.progress = self.progress + Span::from_nanos(got as u64);
        self.at = now;
        let result = change(self);
        self.usage.set(now, self.load().0 as usize);
        result
    }

    /// The request in `place` needs so much processor time.
    pub(super) fn begin(&mut self, now: LocalTime, place: u32, work: Span) {
        self.change(now, |processor| processor.running.insert((processor.progress + work, place)));
    }

    /// The request in `place` needs no more.
    pub(super) fn remove(&mut self, now: LocalTime, place: u32) {
        self.change(now, |processor| processor.running.retain(|(_, other)| *other != place));
    }

    /// The work at start-up goes on for this time from now, and replaces any that was under way.
    pub(super) fn start_up(&mut self, now: LocalTime, lasts: Span) {
        self.change(now, |processor| processor.starting_until = Some(now + lasts).filter(|until| *until > now));
    }

    /// Takes out a request that is done, and returns its place.
    pub(super) fn finished(&mut self, now: LocalTime) -> Option<u32> {
        self.change(now, |processor| {
            processor.starting_until = processor.starting_until.filter(|until| *until > now);
            processor.running.first().filter(|(done, _)| *done <= processor.progress)?;
            processor.running.pop_first().map(|(_, place)| place)
        })
    }

    /// After how long a request is done or the work at start-up ends, unless something changes before.
    pub(super) fn next(&self, now: LocalTime) -> Option<Span> {
        let done = self.running.first().map(|(done, _)| {
            let needed = u128::from((*done - self.progress).as_nanos()) * u128::from(self.demand());
            let nanos = needed.div_ceil(self.load().0.into());
            self.at + Span::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
        });
        // A timer that comes a little early must not fire again at once for ever.
        done.into_iter().chain(self.starting_until).min().map(|at| at.since(now).max(Span::from_nanos(1)))
    }
}
