//! Clients that ask for more than usual.

use super::{Drawn, FaultKind, MAX_FACTOR, Whom, fits};
use faultlab_core::engine::Factor;
use faultlab_core::sim::fault::Action;

pub(crate) static SURGE: FaultKind = FaultKind {
    name: "surge",
    whom: Whom::Load,
    harms: false,
    action: |fault| fault.surge.map(Action::Surge),
    problems: |fault, _| {
        let wrong = fault.surge.filter(|times| *times <= Factor::ONE || *times > MAX_FACTOR);
        let message = |times| format!("`surge` is {times}, but it must be above 1 and at most {MAX_FACTOR}");
        let help = "say how many times as many operations there are, such as surge = 5";
        wrong.map(|times| ("surge", message(times), help)).into_iter().collect()
    },
    misfit: fits,
    drawn: Drawn::Never,
};
