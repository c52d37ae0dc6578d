//! The switch between the original code and its mutants.
//!
//! Each place where the protocol code may be changed has a number and calls one of these functions. At most one mutant is active, for the
//! thread that asks. With [`ALL`] no mutant is active, and the thread notes the places at which one would have made a difference.
//!
//! In a test program the variable `MUTANT` chooses for all threads: a number, or `all`, which prints the places.

use std::cell::{Cell, RefCell};
use std::io::{self, Write};
use std::sync::LazyLock;

/// No mutant has this number.
pub const NONE: u32 = 0;
/// Notes where mutants would have made a difference.
pub const ALL: u32 = u32::MAX;
/// What a run says that does far more than the original.
pub const ENDLESS: &str = "it does not come to an end";

struct State {
    active: Cell<u32>,
    /// How many places were passed, and how many may be.
    passed: Cell<u64>,
    most: Cell<u64>,
    /// A bit for each place.
    noted: RefCell<Vec<u64>>,
}

thread_local! {
    static STATE: State = const {
        State { active: Cell::new(NONE), passed: Cell::new(0), most: Cell::new(u64::MAX), noted: RefCell::new(Vec::new()) }
    };
}

static CHOSEN: LazyLock<u32> = LazyLock::new(|| match std::env::var("MUTANT").as_deref() {
    Ok("all") => ALL,
    Ok(number) => number.parse().expect("MUTANT is a number or `all`"),
    Err(_) => NONE,
});

/// From now on this mutant is active on this thread. After `most` places the run panics.
pub fn activate(number: u32, most: u64) {
    STATE.with(|state| {
        state.active.set(number);
        state.passed.set(0);
        state.most.set(most);
        state.noted.borrow_mut().clear();
    });
}

/// How many places this thread has passed since, and at which of them a mutant would have made a difference.
pub fn noted() -> (u64, Vec<u64>) {
    STATE.with(|state| (state.passed.get(), state.noted.take()))
}

/// A loop goes round: it may do so for ever.
pub fn turn() {
    on(NONE);
}

/// Whether this mutant is active. Call it only where the mutant makes a difference.
#[inline(never)]
pub fn on(number: u32) -> bool {
    STATE.with(|state| {
        let passed = state.passed.get() + 1;
        state.passed.set(passed);
        if passed > state.most.get() {
            // `Lookahead` catches this panic, and the run goes on. So the next endless loop must end too.
            state.most.set(passed + 1_000_000);
            panic!("{ENDLESS}");
        }
        let active = if cfg!(test) { *CHOSEN } else { state.active.get() };
        if active == ALL {
            note(&state.noted, number);
        }
        active == number && number != NONE
    })
}

fn note(noted: &RefCell<Vec<u64>>, number: u32) {
    let (word, bit) = (number as usize / 64, number % 64);
    let mut noted = noted.borrow_mut();
    if noted.len() <= word {
        noted.resize(word + 1, 0);
    }
    if cfg!(test) && noted[word] >> bit & 1 == 0 {
        // The test runner would capture `eprintln!`.
        io::stderr().write_all(format!("\nreached {number}\n").as_bytes()).expect("the place is printed");
    }
    noted[word] |= 1 << bit;
}

/// A condition that the mutant takes to be true.
#[inline]
pub fn always(number: u32, value: bool) -> bool {
    value || on(number)
}

/// A condition that the mutant takes to be false.
#[inline]
pub fn never(number: u32, value: bool) -> bool {
    value && !on(number)
}

/// `a < b`; the mutant has `a <= b`.
#[inline]
pub fn less<T: PartialOrd + ?Sized>(number: u32, a: &T, b: &T) -> bool {
    a < b || a == b && on(number)
}

/// `a > b`; the mutant has `a >= b`.
#[inline]
pub fn more<T: PartialOrd + ?Sized>(number: u32, a: &T, b: &T) -> bool {
    a > b || a == b && on(number)
}

/// `std::mem::take`; the mutant leaves the value where it is.
pub fn take<T: Clone + Default>(number: u32, place: &mut T) -> T {
    if on(number) { place.clone() } else { std::mem::take(place) }
}

/// `Option::take`; the mutant leaves the value where it is.
pub trait Take {
    fn take_unless(&mut self, number: u32) -> Self;
}

impl<T: Clone> Take for Option<T> {
    fn take_unless(&mut self, number: u32) -> Self {
        if self.is_some() && on(number) { self.clone() } else { self.take() }
    }
}

/// `Ord::max` and `Ord::min`; the mutant has no such bound.
pub trait Bound: Ord + Sized {
    fn max_unless(self, number: u32, other: Self) -> Self {
        if self < other && !on(number) { other } else { self }
    }

    fn min_unless(self, number: u32, other: Self) -> Self {
        if self > other && !on(number) { other } else { self }
    }
}

impl<T: Ord> Bound for T {}
