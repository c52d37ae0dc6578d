//! Running a scenario: what the run is, the run itself, and the report on it.
//!
//! `blueprint` is made once for a run. `configured` asks a pattern for its parts, and `simulation` builds their world and runs it; only
//! these two are compiled more than once. `run` makes the report of what the run left, with the help of `expectations`, `untested` and
//! `failures`. `effects` and `troubles` say which faults had an effect, and
//! `summary` is the report for programs. `weak` finds the settings that give up a property. `controls` checks a failure to recover,
//! `hangs` doubts a run whose clients still wait, and `cutoff` ends a run early for a search. `story` finds the moments of captions.

pub(super) mod blueprint;
pub(super) mod checking;
pub(super) mod configured;
mod controls;
pub(super) mod cutoff;
pub(super) mod effects;
pub(super) mod expectations;
mod failures;
pub(super) mod hangs;
pub(super) mod run;
pub(super) mod simulation;
pub(super) mod story;
pub(super) mod summary;
pub mod troubles;
mod untested;
pub(super) mod weak;
