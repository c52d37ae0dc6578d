//! A test function that drives a world, under many seeds.
//!
//! The function runs first, in a world that has no observers. The world notes what the function does and when. Then a second world repeats
//! it ([`World::repeat`]), and this one is judged, recorded and explained like the run of any scenario. So the function may do what it likes with its
//! world, and nothing else has to know that there is a function.
//!
//! An assertion of the function is a property of the run: [`ASSERTIONS`]. It breaks at the moment when the assertion failed.

use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::sim::World;
use std::any::Any;
use std::cell::RefCell;
use std::panic::{self, AssertUnwindSafe, PanicHookInfo};
use std::sync::Once;

/// The property that breaks when an assertion of a test fails.
pub(super) const ASSERTIONS: Property = Property::always(
    "test-assertions",
    "What the test asserts is true",
    "The test drives the run and knows what must come of it.",
);

/// Reports the assertion that failed.
pub(super) struct Assertions;

impl<P: Protocol> Monitor<P> for Assertions {
    fn claims(&self) -> Vec<Property> {
        vec![ASSERTIONS]
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if let Some(text) = world.objection() {
            findings.violated(&ASSERTIONS, text);
        }
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        self.step(world, findings);
    }
}

thread_local! {
    /// While a test function runs: what its last panic said.
    static HEARD: RefCell<Option<String>> = const { RefCell::new(None) };
}

/// Lets the function drive a world, and returns one that will repeat what it did.
pub(super) fn rehearse<P: Protocol>(make: &dyn Fn() -> World<P>, act: &dyn Fn(&mut World<P>)) -> World<P> {
    let mut first = make();
    if let Err(text) = heard(|| act(&mut first)) {
        first.object(text);
    }
    let mut world = make();
    world.repeat(&first);
    world
}

/// Where in the source an assertion failed that said this. Its text ends with the place.
pub(super) fn place(said: &str) -> &str {
    said.rfind(" (").map_or("", |at| &said[at..])
}

/// What a function says when it panics, and where. It says so here and not on the terminal, because a search runs it a thousand times.
pub(super) fn heard<T>(act: impl FnOnce() -> T) -> Result<T, String> {
    static LISTEN: Once = Once::new();
    LISTEN.call_once(|| {
        let usual = panic::take_hook();
        panic::set_hook(Box::new(move |info| {
            let listening = HEARD.try_with(|heard| heard.borrow_mut().as_mut().map(|text| *text = told(info)));
            if !matches!(listening, Ok(Some(()))) {
                usual(info);
            }
        }));
    });
    HEARD.set(Some(String::new()));
    let result = panic::catch_unwind(AssertUnwindSafe(act));
    let text = HEARD.take().unwrap_or_default();
    result.map_err(|_| text)
}

fn told(info: &PanicHookInfo<'_>) -> String {
    let said: &(dyn Any + Send) = info.payload();
    let said = said.downcast_ref::<String>().map(String::as_str).or_else(|| said.downcast_ref::<&str>().copied());
    let place = info.location().map(|place| format!(" ({}:{})", place.file(), place.line()));
    format!("{}{}", said.unwrap_or("a panic without words"), place.unwrap_or_default())
}
