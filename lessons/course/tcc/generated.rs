//! Houses and orders of any size, with calls that are repeated and overtake each other.

use super::cases::House;
use super::*;
use crate::cases::said;
use crate::generated::Input;
use Phase::{Cancel, Confirm, Try};
use std::panic::{self, AssertUnwindSafe};

pub(super) fn cases(part: &dyn Reservation, cases: &mut Cases<'_>) {
    cases.generated(1_000, &|input| books(part, input));
    cases.generated(1_000, &|input| judges(part, input));
}

fn books(part: &dyn Reservation, input: &mut Input) {
    let wanted = input.int(1..=1_000);
    let free = input.around(wanted, 0..=2_000);
    let places = Places { free, reserved: input.int(0..=1_000), sold: input.int(0..=1_000) };
    // An agency decides once, and confirms only what is reserved.
    let decision = if input.bool() && free >= wanted { Confirm } else { Cancel };
    let [mut right, mut yours] = [&reference::Answer, part].map(|part| House { part, places, row: None });
    input.given(text!("A house has {places:?}, and an order wants {wanted}"));
    input.repeat(1..=5, &mut |input| {
        let phase = input.one_of(&[Try, decision]);
        let phase = if phase == Confirm && right.row.is_none() { Try } else { phase };
        input.given(text!("The house gets {phase:?}"));
        let (answer, answered) = (right.gets(phase, wanted), yours.gets(phase, wanted));
        input.equal("the places", right.places, yours.places);
        // No agency reads the answer to a late copy of the try of a confirmed order.
        if right.row != Some(Row::Confirmed) {
            input.equal("the last answer", answer, answered);
        }
    });
}

fn judges(part: &dyn Reservation, input: &mut Input) {
    let mut places = Places { free: input.int(0..=100), reserved: 0, sold: 0 };
    let orders = input.list(0..=4, |input| {
        let (wanted, last) = (input.int(1..=20), input.one_of(&[Try, Confirm, Cancel]));
        let mut calls = vec![Try; input.count(usize::from(last != Cancel)..=2)];
        calls.extend(vec![last; input.count(usize::from(last != Try)..=2)]);
        // A try that came after its cancel has reserved nothing.
        calls.extend((last != Try && input.bool()).then_some(Try));
        places.reserved += if last == Try { wanted } else { 0 };
        places.sold += if last == Confirm { wanted } else { 0 };
        Order { wanted, calls }
    });
    let (capacity, right) = (places.free + places.reserved + places.sold, places);
    if input.bool() {
        let error = input.int(1..=20);
        for number in [&mut places.free, &mut places.reserved, &mut places.sold] {
            *number += input.one_of(&[0, error, -error]);
        }
    }
    input.given(text!("A house of {capacity} has {places:?}, and its orders are {orders:?}"));
    // An assertion that fails is a way of saying no.
    let judged = panic::catch_unwind(AssertUnwindSafe(|| part.property(&Sight { capacity, places, orders: &orders })));
    let yours = judged.unwrap_or_else(|panic| Err(said(&*panic)));
    let due = if places == right { "Ok(())" } else { "an error" };
    input.accept("what `property` returns", due, &yours, yours.is_ok() == (places == right));
}
