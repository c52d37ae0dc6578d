//! Cores that requests share.
//!
//! All requests that compute get the same part of the cores, and none gets more than one core. Queueing theory calls this *processor
//! sharing*. Because all advance alike, one clock is enough: it shows how much processor time each has got, and a request is done when
//! this clock reaches a certain reading.
//!
//! A CPU limit works as in Linux: the instance may use a quota of CPU time in each period. It runs at full speed until that is used up,
//! and not at all for the rest of the period.

use crate::config::Cores;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{LocalTime, Share, Span};
use faultlab_policy::serving::Usage;

/// The default of Linux's `cpu.cfs_period_us`, which Kubernetes keeps.
const PERIOD: Span = Span::from_millis(100);

/// The cores of a machine, in thousandths, if a file names only a limit.
const MACHINE: u32 = 4 * Cores::ONE;

/// What is left of a CPU limit in the present period.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Quota {
    limit: u32,
    /// Nanoseconds times thousandths of a core.
    left: u64,
    period_end: LocalTime,
    /// How often it was used up since the last question.
    throttles: u64,
}

impl Quota {
    fn new(limit: Cores) -> Self {
        let mut quota = Self { limit: limit.thousandths(), left: 0, period_end: LocalTime::default(), throttles: 0 };
        quota.refill(LocalTime::default());
        quota
    }

    fn refill(&mut self, now: LocalTime) {
        self.left = PERIOD.as_nanos() * u64::from(self.limit);
        self.period_end = LocalTime::from_nanos(now.as_nanos() - now.as_nanos() % PERIOD.as_nanos()) + PERIOD;
    }

    /// When it is used up or refilled, if so many thousandths of a core are busy from `at` on.
    fn next_change(&self, at: LocalTime, busy: u32) -> LocalTime {
        match busy {
            0 => self.period_end,
            _ => self.period_end.min(at + Span::from_nanos(self.left.div_ceil(busy.into()))),
        }
    }

    fn spend(&mut self, lasted: Span, busy: u32, now: LocalTime) {
        self.left = self.left.saturating_sub(lasted.as_nanos().saturating_mul(busy.into()));
        if now >= self.period_end {
            self.refill(now);
        }
        self.throttles += u64::from(busy > 0 && self.left == 0);
    }
}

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
    quota: Option<Quota>,
    usage: Usage,
}

impl Processor {
    /// The processor of an instance with `cores` or a `cpu_limit`.
    pub(super) fn new(cores: Option<Cores>, limit: Option<Cores>) -> Option<Self> {
        let cores = cores.map(Cores::thousandths).or(limit.map(|limit| limit.thousandths().max(MACHINE)))?;
        Some(Self {
            cores,
            progress: Span::ZERO,
            at: LocalTime::default(),
            running: OrderedSet::new(),
            starting_until: None,
            quota: limit.filter(|limit| limit.thousandths() < cores).map(Quota::new),
            usage: Usage::default(),
        })
    }

    /// How many cores the threads could use, in thousandths.
    fn demand(&self) -> u64 {
        let starting = if self.starting_until.is_some() { self.cores.div_ceil(Cores::ONE) } else { 0 };
        (self.running.len() as u64 + u64::from(starting)) * u64::from(Cores::ONE)
    }

    /// How many thousandths of a core are busy, and how many may be in the long run.
    pub(super) fn load(&self) -> (u32, u32) {
        let busy = self.demand().min(self.cores.into()) as u32;
        match &self.quota {
            Some(quota) => (if quota.left == 0 { 0 } else { busy }, quota.limit),
            None => (busy, self.cores),
        }
    }

    /// How many requests there are beyond those that the cores can run in the long run.
    pub(super) fn waiting(&self) -> usize {
        self.running.len().saturating_sub(self.load().1.div_ceil(Cores::ONE) as usize)
    }

    /// How often the limit was reached since the last question.
    pub(super) fn take_throttles(&mut self) -> u64 {
        self.quota.as_mut().map_or(0, |quota| std::mem::take(&mut quota.throttles))
    }

    /// How busy the cores were since the last question.
    pub(super) fn measure(&mut self, now: LocalTime) -> Share {
        self.usage.take(now, self.load().1 as usize)
    }

    /// When the limit next stops the requests, or lets them go on.
    fn next_change_of_speed(&self) -> Option<LocalTime> {
        self.quota.as_ref().filter(|_| self.demand() > 0).map(|quota| quota.next_change(self.at, self.load().0))
    }

    /// Moves the clock on to `now`, makes a change, and notes the new load.
    fn change<R>(&mut self, now: LocalTime, change: impl FnOnce(&mut Self) -> R) -> R {
        while self.at < now {
            let (busy, _) = self.load();
            let until = self.next_change_of_speed().map_or(now, |change| change.min(now));
            let lasted = until.since(self.at);
            let got = u128::from(lasted.as_nanos()) * u128::from(busy) / u128::from(self.demand().max(1));
            self.progress = self.progress + Span::from_nanos(got as u64);
            if let Some(quota) = &mut self.quota {
                quota.spend(lasted, busy, until);
            }
            self.at = until;
        }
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
        let done = self.running.first().filter(|_| self.load().0 > 0).map(|(done, _)| {
            let needed = u128::from((*done - self.progress).as_nanos()) * u128::from(self.demand());
            let nanos = needed.div_ceil(self.load().0.into());
            self.at + Span::from_nanos(u64::try_from(nanos).unwrap_or(u64::MAX))
        });
        // A timer that comes a little early must not fire again at once for ever.
        let next = done.into_iter().chain(self.starting_until).chain(self.next_change_of_speed()).min();
        next.map(|at| at.since(now).max(Span::from_nanos(1)))
    }
}
