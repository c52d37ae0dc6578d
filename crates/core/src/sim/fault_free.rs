//! Since when nothing has gone wrong around the nodes.
//!
//! Liveness can be judged only in a fault-free period. A timetable of faults says too little about when that is: messages are also lost at
//! random, and a fault may have no target. So the world notes when anything last went wrong: a fault that began or
//! ended, a message that was lost, a node that stopped or started. What was under way at that moment may still cause trouble, as the last
//! message of a crashed node does. So the period begins when all of it has ended.
//!
//! A network that is slow all the time has no fault. So the longest delay is noted as well, and an observer can add it to what it demands.

use crate::engine::{Span, Time};

/// What is noted of faults and delays in a run.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct FaultFree {
    since: Time,
    /// How many faults last.
    lasting: u32,
    slowest: Span,
    /// The longest delay before that, except while a fault lasted.
    slowest_before: Span,
    /// When the last message, sync or piece of work ends that has begun so far.
    horizon: Time,
    /// The same for those that had begun when something last went wrong.
    settled: Time,
    /// The longest of the periods that are over.
    longest_before: Span,
}

impl FaultFree {
    /// Something went wrong just now.
    #[inline]
    pub(super) fn disturb(&mut self, now: Time) {
        // A period from time zero means that nothing has ever gone wrong. But the first message can be lost at that very time.
        self.restart(now.max(Time::from_nanos(1)));
    }

    /// The period begins anew, as when a node starts.
    #[inline]
    pub(super) fn restart(&mut self, now: Time) {
        self.longest_before = self.longest(now);
        self.since = self.since.max(now);
        self.slowest_before = self.slowest_ever();
        self.slowest = Span::ZERO;
        self.settled = self.horizon;
    }

    /// A fault begins that is not over at once.
    pub(super) fn begin(&mut self, now: Time) {
        self.disturb(now);
        self.lasting += 1;
    }

    pub(super) fn end(&mut self, now: Time) {
        self.disturb(now);
        self.lasting -= 1;
    }

    /// An input waited at a busy node. What it waited before something went wrong is not counted: the node may have been paused.
    pub(super) fn waited(&mut self, since: Time, now: Time) {
        self.takes(now.since(since.max(self.since)));
    }

    /// A delay of this length.
    #[inline]
    fn takes(&mut self, span: Span) {
        self.slowest = self.slowest.max(span);
    }

    /// A message, a sync or a piece of work begins now and ends at this moment.
    #[inline]
    pub(super) fn ends(&mut self, now: Time, at: Time) {
        self.lingers(at);
        self.takes(at.since(now));
    }

    /// Something ends at this moment for which no node waits, such as the copy of a message.
    #[inline]
    pub(super) fn lingers(&mut self, at: Time) {
        self.horizon = self.horizon.max(at);
    }

    /// What a fault has delayed ends at this moment.
    #[inline]
    pub(super) fn settles(&mut self, at: Time) {
        self.lingers(at);
        self.settled = self.settled.max(at);
    }

    /// Since when nothing has gone wrong; `None` while a fault lasts.
    pub(super) fn since(self) -> Option<Time> {
        (self.lasting == 0).then_some(self.since.max(self.settled))
    }

    /// The longest period so far.
    pub(super) fn longest(self, now: Time) -> Span {
        self.longest_before.max(self.since().map_or(Span::ZERO, |since| now.since(since)))
    }

    /// The longest delay since then.
    pub(super) fn slowest(self) -> Span {
        self.slowest
    }

    /// The longest delay of the run, except while a fault lasted.
    pub(super) fn slowest_ever(self) -> Span {
        if self.lasting == 0 { self.slowest_before.max(self.slowest) } else { self.slowest_before }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_period_begins_when_what_was_under_way_has_ended() {
        let at = |millis| Time::ZERO + Span::from_millis(millis);
        let mut fault_free = FaultFree::default();
        fault_free.ends(at(10), at(300));
        assert_eq!((fault_free.since(), fault_free.slowest()), (Some(Time::ZERO), Span::from_millis(290)));
        fault_free.disturb(at(20));
        fault_free.ends(at(30), at(400));
        assert_eq!((fault_free.since(), fault_free.slowest()), (Some(at(300)), Span::from_millis(370)));
        fault_free.begin(at(500));
        fault_free.ends(at(510), at(700));
        assert_eq!(fault_free.since(), None);
        fault_free.end(at(600));
        assert_eq!((fault_free.since(), fault_free.slowest()), (Some(at(700)), Span::ZERO));
        fault_free.begin(at(800));
        fault_free.ends(at(810), at(2_000));
        fault_free.end(at(900));
        assert_eq!(fault_free.slowest_ever(), Span::from_millis(370), "what a fault delays does not count");
        assert_eq!(fault_free.longest(at(2_100)), Span::from_millis(200), "from 300 to 500");
    }
}
