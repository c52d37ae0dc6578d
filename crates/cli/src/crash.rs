//! When something panics.
//!
//! A panic inside a handler is the scenario's business: the simulator catches it and judges it. So that it does not
//! spill onto the terminal, the panic hook only remembers where it was. A panic anywhere else is a fault of ours and is
//! reported as one.

use super::{Exit, output};
use std::panic::{self, AssertUnwindSafe};
use std::sync::{Arc, Mutex};

/// Runs the command; an uncaught panic becomes exit code 3.
pub(super) fn guard(command: impl FnOnce() -> Exit) -> Exit {
    let last = Arc::new(Mutex::new(None));
    let remembered = Arc::clone(&last);
    panic::set_hook(Box::new(move |info| {
        if let Ok(mut last) = remembered.lock() {
            *last = Some(info.to_string());
        }
    }));
    panic::catch_unwind(AssertUnwindSafe(command)).unwrap_or_else(|_| {
        let what = last.lock().ok().and_then(|mut last| last.take()).unwrap_or_else(|| "an unknown panic".into());
        output::note(&format!("faultlab: this is a fault of faultlab, not of your scenario: {what}"));
        output::note("Please report it together with the command line and the scenario file.");
        Exit::OurFault
    })
}
