//! Clients that ask for more than usual.

use super::{Drawn, FaultKind, Whom, fits};
use faultlab_core::sim::fault::Action;

/// How many times as many operations a surge may bring.
const STRONGEST: u32 = 1_000;

pub(crate) static SURGE: FaultKind = FaultKind {
    name: "surge",
    whom: Whom::Load,
    harms: false,
    action: |fault| fault.surge.map(Action::surge),
    problems: |fault, _| {
        let wrong = fault.surge.filter(|times| !(2..=STRONGEST).contains(times));
        let message = |times| format!("`surge` is {times}, but it lies between 2 and {STRONGEST}");
        let help = "say how many times as many operations there are, such as surge = 5";
        wrong.map(|times| ("surge", message(times), help)).into_iter().collect()
    },
    misfit: fits,
    drawn: Drawn::Never,
};
