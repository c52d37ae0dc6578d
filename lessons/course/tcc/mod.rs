//! A concert hall, a hotel, and agencies that sell a seat and a bed together or not at all.
//!
//! An agency *tries* to reserve at both houses. If both can, it *confirms*, otherwise it *cancels*; and because messages get lost
//! it calls each of them until it has an answer. What a house does with a call that comes first, twice, late or for nothing is the
//! lesson's part, [`Reservation`].

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

use crate::prelude::*;
use cases::cases;

exercise! {
    /// The places of a house: seats or beds.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Places {
        /// Available.
        pub free: i64,
        /// Set aside for orders that are not decided yet.
        pub reserved: i64,
        /// Sold for good.
        pub sold: i64,
    }

    /// What a house has stored about an order, in the same write as its places.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Row {
        /// Its places are reserved.
        Reserved,
        /// It was confirmed.
        Confirmed,
        /// It was cancelled.
        Cancelled,
    }

    /// What a house does about a reservation after half a second without a call.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Expiry {
        /// Wait for the agency to call.
        Wait,
        /// Cancel it without asking.
        Release,
        /// Ask the agency for its decision.
        Ask,
    }

    /// The kind of a call from an agency.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Phase {
        /// Reserve.
        Try,
        /// Sell what is reserved.
        Confirm,
        /// Release what is reserved.
        Cancel,
    }

    /// An order, as a house knows it.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    pub struct Order {
        /// How many places it wants.
        pub wanted: i64,
        /// The calls for it, in their order, without refused tries.
        pub calls: Vec<Phase>,
    }

    /// What a property sees: one house after a call.
    #[derive(Clone, Copy, Debug)]
    pub struct Sight<'a> {
        /// How many places the house has.
        pub capacity: i64,
        /// How many of them the house considers free, reserved and sold.
        pub places: Places,
        /// All orders that the house knows.
        pub orders: &'a [Order],
    }

    /// The missing part. `row` is what you have stored about this order. Changes to it are stored together with `places`.
    pub trait Reservation: Sync {
        /// An agency wants to reserve this many places. Returns whether they are reserved.
        fn on_try(&self, places: &mut Places, row: &mut Option<Row>, wanted: i64) -> bool;

        /// Both houses have reserved, so the places are sold.
        fn on_confirm(&self, places: &mut Places, row: &mut Option<Row>, wanted: i64);

        /// The order is cancelled.
        fn on_cancel(&self, places: &mut Places, row: &mut Option<Row>, wanted: i64);

        /// A reservation has waited for half a second. Returns what to do.
        fn on_expiry(&self) -> Expiry;

        /// What must be true of a house after every call; an error describes what is wrong. This is a test, and it is graded by the
        /// mistakes that it finds.
        fn property(&self, sight: &Sight) -> Result<(), String>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("tcc", &Simulated::<world::Trips>::PATTERN, &PART);
