//! Requests that wait for a worker: how many may wait, which one is next, and which ones are not worth serving any more.
//!
//! A queue without a bound turns an overload into an outage. Requests wait longer and longer, until the callers of all of them have
//! given up, and the server works only on answers that arrive too late. Three settings help, alone or together:
//!
//! - a small [`room`](Queue::new): refuse a request at once instead of answering it too late;
//! - [`Order::Last`]: the newest request is the one whose caller most likely still waits;
//! - [`dropping_late`](Queue::dropping_late): skip requests whose callers will have given up before the answer arrives.
//!
//! ```
//! use faultlab_policy::{LocalTime, Span};
//! use faultlab_policy::serving::{Next, Queue};
//!
//! let at = |millis| LocalTime::default() + Span::from_millis(millis);
//! // Work and the way back take 20 ms.
//! let mut queue = Queue::new(2).dropping_late(Span::from_millis(20));
//! queue.push(at(0), Span::from_millis(100), "old").unwrap();
//! queue.push(at(60), Span::from_millis(100), "new").unwrap();
//! assert_eq!(queue.push(at(60), Span::from_millis(100), "third"), Err("third"), "there is no room");
//!
//! // The caller of the old request gives up at 100 ms, and the answer would come at 110 ms.
//! assert_eq!(queue.pop(at(90)), Some(Next::TooLate("old")));
//! assert_eq!(queue.pop(at(90)), Some(Next::Serve("new", Span::from_millis(30))));
//! assert_eq!(queue.pop(at(90)), None);
//! ```

use faultlab_core::engine::{LocalTime, Span};
use std::collections::VecDeque;

/// Which of the waiting requests is next.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Order {
    /// The one that came first. Fair, and right as long as all are served in time.
    #[default]
    First,
    /// The one that came last. Under overload some callers are answered quickly and the others not at all.
    Last,
}

/// What a queue hands out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Next<T> {
    /// A request to serve, and how long it has waited.
    Serve(T, Span),
    /// A request whose caller will have given up before the answer arrives. Tell the caller, or just count it.
    TooLate(T),
}

/// A bounded queue of requests. The [module](self) explains its settings.
///
/// [`push`](Self::push) and [`pop`](Self::pop) take constant time. Memory grows with the longest queue so far, not with the room.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Queue<T> {
    waiting: VecDeque<Waiting<T>>,
    room: usize,
    order: Order,
    /// How long an answer takes once a request is served. Late requests are served too if there is none.
    margin: Option<Span>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Waiting<T> {
    came: LocalTime,
    /// How long the caller waits, counted from then.
    left: Span,
    item: T,
}

impl<T> Queue<T> {
    /// An empty queue in which at most `room` requests wait, first come first served. With a room of zero nothing ever waits.
    pub fn new(room: usize) -> Self {
        Self { waiting: VecDeque::new(), room, order: Order::First, margin: None }
    }

    /// The same queue in another order.
    #[must_use]
    pub fn with_order(self, order: Order) -> Self {
        Self { order, ..self }
    }

    /// Drops requests whose callers will have given up before the answer arrives: `margin` is what work and the way back take.
    ///
    /// A margin of zero drops only those whose callers have given up already. Then the server still works on requests that are
    /// just about to expire, and under overload these are most of them.
    #[must_use]
    pub fn dropping_late(self, margin: Span) -> Self {
        Self { margin: Some(margin), ..self }
    }

    /// Lets a request wait, whose caller gives up after the time `left`.
    ///
    /// # Errors
    /// Gives the request back if there is no room.
    #[inline]
    pub fn push(&mut self, now: LocalTime, left: Span, item: T) -> Result<(), T> {
        if self.waiting.len() >= self.room {
            return Err(item);
        }
        self.waiting.push_back(Waiting { came: now, left, item });
        Ok(())
    }

    /// The next request, if one waits. Call it again after [`Next::TooLate`]: the worker is still free.
    #[inline]
    pub fn pop(&mut self, now: LocalTime) -> Option<Next<T>> {
        let next = match self.order {
            Order::First => self.waiting.pop_front(),
            Order::Last => self.waiting.pop_back(),
        }?;
        let waited = now.since(next.came);
        let late = self.margin.is_some_and(|margin| waited + margin >= next.left);
        Some(if late { Next::TooLate(next.item) } else { Next::Serve(next.item, waited) })
    }

    /// Takes out the oldest request that `is` the one meant, because its caller has cancelled it. Looks at one after the other.
    pub fn remove(&mut self, mut is: impl FnMut(&T) -> bool) -> Option<T> {
        let place = self.waiting.iter().position(|waiting| is(&waiting.item))?;
        self.waiting.remove(place).map(|waiting| waiting.item)
    }

    /// The requests that wait, oldest first.
    pub fn iter(&self) -> impl Iterator<Item = &T> {
        self.waiting.iter().map(|waiting| &waiting.item)
    }

    /// How many requests wait.
    pub fn len(&self) -> usize {
        self.waiting.len()
    }

    /// Whether no request waits.
    pub fn is_empty(&self) -> bool {
        self.waiting.is_empty()
    }

    /// Forgets all that wait.
    pub fn clear(&mut self) {
        self.waiting.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::Draws;

    fn at(millis: u64) -> LocalTime {
        LocalTime::default() + Span::from_millis(millis)
    }

    const PATIENT: Span = Span::MAX;

    #[test]
    fn the_order_decides_who_is_next() {
        for (order, expected) in [(Order::First, [1, 2, 3]), (Order::Last, [3, 2, 1])] {
            let mut queue = Queue::new(3).with_order(order);
            for item in 1..=3 {
                queue.push(at(0), PATIENT, item).unwrap();
            }
            let served = [0; 3].map(|_| match queue.pop(at(5)) {
                Some(Next::Serve(item, _)) => item,
                other => panic!("{other:?}"),
            });
            assert_eq!(served, expected);
        }
    }

    #[test]
    fn a_cancelled_request_makes_room() {
        let mut queue = Queue::new(2);
        queue.push(at(0), PATIENT, 'a').unwrap();
        queue.push(at(0), PATIENT, 'b').unwrap();
        assert_eq!(queue.push(at(0), PATIENT, 'c'), Err('c'));
        assert_eq!(queue.remove(|item| *item == 'a'), Some('a'));
        assert_eq!(queue.remove(|item| *item == 'a'), None);
        assert_eq!(queue.push(at(0), PATIENT, 'c'), Ok(()));
        assert_eq!(queue.iter().collect::<String>(), "bc");
    }

    #[test]
    fn late_requests_are_served_unless_they_shall_be_dropped() {
        let millis = Span::from_millis;
        let mut queue = Queue::new(1);
        queue.push(at(0), millis(10), ()).unwrap();
        assert_eq!(queue.pop(at(50)), Some(Next::Serve((), millis(50))));

        let mut queue = Queue::new(2).dropping_late(millis(3));
        queue.push(at(0), millis(10), 1).unwrap();
        queue.push(at(0), millis(10), 2).unwrap();
        assert_eq!(queue.pop(at(6)), Some(Next::Serve(1, millis(6))), "the answer comes at 9 ms");
        assert_eq!(queue.pop(at(7)), Some(Next::TooLate(2)), "the answer comes when the caller gives up");
    }

    /// If a request is as likely to come as to end, and nine fill the server, it refuses a tenth of them. One of the nine is at work.
    #[test]
    fn as_many_are_refused_as_theory_says() {
        for (arrivals, places, expected) in [(500, 9, 100_000), (444, 5, 88_300)] {
            let mut queue = Queue::new(places - 1);
            let (mut busy, mut came, mut refused) = (false, 0, 0);
            for step in 0..200_000 {
                if Draws::of(1, step).below(1_000) < arrivals {
                    came += 1;
                    refused += u64::from(busy && queue.push(at(step), PATIENT, ()).is_err());
                    busy = true;
                } else {
                    busy = queue.pop(at(step)).is_some();
                }
            }
            let share = refused * 1_000_000 / came;
            assert!(share.abs_diff(expected) < 5_000, "{share} ppm were refused, and {expected} are expected");
        }
    }

    #[test]
    fn a_clock_that_is_set_back_makes_no_request_late() {
        let mut queue = Queue::new(1).dropping_late(Span::ZERO);
        queue.push(at(1_000), Span::from_millis(10), ()).unwrap();
        assert_eq!(queue.pop(at(3)), Some(Next::Serve((), Span::ZERO)));
    }
}
