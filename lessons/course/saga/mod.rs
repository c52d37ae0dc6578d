//! A shop that takes orders, three services that each do a part, and a club that credits points.
//!
//! An order takes money, a thing from the shelf, and a place in the courier's van, one after the other and each for good. If one of them is
//! refused, or no answer comes, what was taken is given back. For each order that the shop accepts, the club credits a point. The club has
//! its own books. What comes next, and what is written and sent in which order, is the lesson's part, [`Shopkeeper`].

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

use crate::prelude::*;
use cases::cases;

exercise! {
    /// A step of an order. Each belongs to another service.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Step {
        /// The bank takes the money.
        Pay,
        /// The warehouse takes the goods from the shelf.
        Pack,
        /// The courier reserves a place in the van.
        Book,
    }

    /// The steps in their order.
    pub const STEPS: [Step; 3] = [Step::Pay, Step::Pack, Step::Book];

    /// A line of the shop's log about an order.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Line {
        /// The step is done.
        Done(Step),
        /// The service has refused, and changed nothing.
        Refused(Step),
        /// The service was called repeatedly and has not answered.
        Silent(Step),
        /// The step was undone, if it had been done.
        Undone(Step),
    }

    /// How an order ends.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum End {
        /// All steps are done.
        Delivered,
        /// No step is done, or all were undone.
        Cancelled,
    }

    /// What comes next.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Next {
        /// Ask a service to do its step.
        Do(Step),
        /// Ask a service to undo its step. The call is repeated until it answers.
        Undo(Step),
        /// The order is over.
        End(End),
    }

    /// What the shop can do with a new order.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Shop {
        /// Write the order to disk.
        Accept,
        /// Write the order and, in the same write, an event for the club into the outbox.
        AcceptWithEvent,
        /// Send the event to the club, once.
        Publish,
    }

    /// What the relay can do with an event in the outbox.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Relay {
        /// Send it to the club.
        Publish,
        /// Remove it from the outbox.
        Remove,
    }

    /// What the club can do with an event.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Club {
        /// Store a point and, in the same write, its order.
        Credit,
        /// Tell the shop that the event has arrived.
        Confirm,
    }

    /// The missing part. Lists are carried out in their order.
    pub trait Shopkeeper: Sync {
        /// What comes next for an order. `log` has the lines about it, oldest first. Called after each new line, and after a crash.
        fn next(&self, log: &[Line]) -> Next;

        /// A new order has arrived. Between two entries of this list a few milliseconds pass, and the shop may crash.
        fn on_order(&self) -> Vec<Shop>;

        /// An event is in the outbox. Called every 20 ms, and at once when the club has `confirmed` it.
        fn relay(&self, confirmed: bool) -> Vec<Relay>;

        /// The club has received an event. `known`: it has already credited a point for this order.
        fn on_event(&self, known: bool) -> Vec<Club>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("saga", &Simulated::<world::Market, world::Shopping>::PATTERN, &PART);
