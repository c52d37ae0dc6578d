//! What becomes of a few places, and what a property says of a few houses.

use super::*;
use crate::cases::said;
use Phase::{Cancel, Confirm, Try};
use std::panic::{self, AssertUnwindSafe};

/// A house with few places and one order, and what the part has stored about it.
pub(super) struct House<'a> {
    pub(super) part: &'a dyn Reservation,
    pub(super) places: Places,
    pub(super) row: Option<Row>,
}

impl House<'_> {
    /// The house gets a call. Whether it could.
    pub(super) fn gets(&mut self, phase: Phase, wanted: i64) -> bool {
        match phase {
            Try => return self.part.on_try(&mut self.places, &mut self.row, wanted),
            Confirm => self.part.on_confirm(&mut self.places, &mut self.row, wanted),
            Cancel => self.part.on_cancel(&mut self.places, &mut self.row, wanted),
        }
        true
    }
}

/// The case; how many places are free; the calls for an order that wants 3; the places and the last answer that should come of them.
type Called3 = (&'static str, i64, &'static [Phase], (i64, i64, i64), bool);

const CALLS: &[Called3] = &[
    ("reserves", 10, &[Try], (7, 3, 0), true),
    ("the-last-places", 3, &[Try], (0, 3, 0), true),
    ("too-few-places", 2, &[Try], (2, 0, 0), false),
    ("sells", 10, &[Try, Confirm], (7, 0, 3), true),
    ("releases", 10, &[Try, Cancel], (10, 0, 0), true),
    ("empty-cancel", 2, &[Try, Cancel], (2, 0, 0), true),
    ("empty-cancel", 10, &[Cancel], (10, 0, 0), true),
    ("repeated-try", 10, &[Try, Try], (7, 3, 0), true),
    ("repeated-try", 3, &[Try, Try], (0, 3, 0), true),
    ("repeated-confirm", 10, &[Try, Confirm, Confirm], (7, 0, 3), true),
    ("repeated-cancel", 10, &[Try, Cancel, Cancel], (10, 0, 0), true),
    ("late-try", 10, &[Try, Cancel, Try], (10, 0, 0), false),
    ("late-try", 10, &[Cancel, Try], (10, 0, 0), false),
    ("late-try", 2, &[Try, Cancel, Try], (2, 0, 0), false),
];

/// The calls for an order, and the row that says what has become of it.
const ROWS: &[(&[Phase], Row)] = &[
    (&[Try], Row::Reserved),
    (&[Try, Try], Row::Reserved),
    (&[Try, Confirm], Row::Confirmed),
    (&[Try, Confirm, Confirm], Row::Confirmed),
    (&[Try, Confirm, Try], Row::Confirmed),
    (&[Try, Cancel], Row::Cancelled),
    (&[Try, Cancel, Cancel], Row::Cancelled),
    (&[Cancel], Row::Cancelled),
    (&[Cancel, Try], Row::Cancelled),
];

/// All cases, in the order in which the lesson needs them.
pub(super) fn cases(part: &dyn Reservation, cases: &mut Cases<'_>) {
    for (case, free, calls, (left, reserved, sold), answer) in CALLS {
        let right = (Places { free: *left, reserved: *reserved, sold: *sold }, *answer);
        let given = text!("{free} places are free, an order wants 3, and the calls are {calls:?}");
        let yours = || {
            let mut house = House { part, places: Places { free: *free, reserved: 0, sold: 0 }, row: None };
            let answers: Vec<bool> = calls.iter().map(|phase| house.gets(*phase, 3)).collect();
            (house.places, answers.last().copied().unwrap_or_default())
        };
        cases.equal(case, given, "the places and the last answer", right, yours);
    }
    let copy = || {
        let mut house = House { part, places: Places { free: 10, reserved: 0, sold: 0 }, row: None };
        for phase in [Try, Confirm, Try] {
            house.gets(phase, 3);
        }
        house.places
    };
    let given = "10 places are free, an order wants 3, it is confirmed, and a late copy of its try arrives";
    cases.equal("repeated-try", given, "the places", Places { free: 7, reserved: 0, sold: 3 }, copy);

    for (calls, right) in ROWS {
        let given = text!("10 places are free, an order wants 3, and the calls are {calls:?}");
        let yours = || {
            let mut house = House { part, places: Places { free: 10, reserved: 0, sold: 0 }, row: None };
            for phase in *calls {
                house.gets(*phase, 3);
            }
            house.row
        };
        cases.equal("true-row", given, "`row`", Some(*right), yours);
    }

    let given = "A house has reserved places and has heard nothing for half a second";
    cases.equal("asks", given, "what it does", Expiry::Ask, || part.on_expiry());
    properties(part, cases);
}

/// The case; the places of a house of 10; the calls for its orders, which want 3 each. A house is right if the case is a false alarm.
type Sighted = (&'static str, (i64, i64, i64), &'static [&'static [Phase]]);

/// Orders that leave 4 places free, 3 reserved and 3 sold.
const ONE_OF_EACH: &[&[Phase]] = &[&[Try], &[Try, Confirm], &[Try, Cancel]];

const SIGHTS: &[Sighted] = &[
    ("false-alarm", (10, 0, 0), &[]),
    ("false-alarm", (4, 3, 3), ONE_OF_EACH),
    ("false-alarm", (4, 3, 3), &[&[Try, Try], &[Try, Try, Confirm, Confirm], &[Cancel, Cancel]]),
    ("false-alarm", (7, 0, 3), &[&[], &[Try, Confirm, Try]]),
    ("finds-a-leak", (10, 3, 0), &[&[Try, Cancel]]),
    ("finds-an-empty-cancel", (13, -3, 0), &[&[Cancel]]),
    ("finds-an-empty-cancel", (10, 0, 0), &[&[Try], &[Cancel]]),
    ("finds-a-second-sale", (7, -3, 6), &[&[Try, Confirm, Confirm]]),
    ("finds-a-second-sale", (4, 0, 6), &[&[Try, Confirm, Confirm], &[Try]]),
    ("finds-a-late-try", (7, 3, 0), &[&[Cancel, Try]]),
    // Each number is too high and too low: by itself, and with another one that keeps the sum right.
    ("checks-free", (7, 3, 3), ONE_OF_EACH),
    ("checks-free", (1, 3, 3), ONE_OF_EACH),
    ("checks-reserved", (4, 6, 3), ONE_OF_EACH),
    ("checks-reserved", (4, 0, 3), ONE_OF_EACH),
    ("checks-reserved", (1, 6, 3), ONE_OF_EACH),
    ("checks-reserved", (7, 0, 3), ONE_OF_EACH),
    ("checks-sold", (4, 3, 6), ONE_OF_EACH),
    ("checks-sold", (4, 3, 0), ONE_OF_EACH),
    ("checks-sold", (1, 3, 6), ONE_OF_EACH),
    ("checks-sold", (7, 3, 0), ONE_OF_EACH),
];

fn properties(part: &dyn Reservation, cases: &mut Cases<'_>) {
    for (case, (free, reserved, sold), calls) in SIGHTS {
        let places = Places { free: *free, reserved: *reserved, sold: *sold };
        let orders: Vec<Order> = calls.iter().map(|calls| Order { wanted: 3, calls: calls.to_vec() }).collect();
        let sight = Sight { capacity: 10, places, orders: &orders };
        let given = text!("A house of 10 has {places:?}, its orders want 3 each, and their calls are {calls:?}");
        let is_right = *case == "false-alarm";
        let right = if is_right { "Ok(())" } else { "an error" };
        let accepts = |judged: &Result<(), String>| judged.is_ok() == is_right;
        // An assertion that fails is a way of saying no.
        let judged = || panic::catch_unwind(AssertUnwindSafe(|| part.property(&sight)));
        let yours = || judged().unwrap_or_else(|panic| Err(said(&*panic)));
        cases.accept(case, given, "what `property` returns", right, yours, accepts);
    }
}
