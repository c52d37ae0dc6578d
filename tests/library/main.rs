//! The library from outside: the simulator, faults, sweeps, and what holds for all patterns.
//!
//! These tests are one program, because each program takes seconds to link.
#![cfg(feature = "patterns")]

#[path = "../common/beginnings.rs"]
mod beginnings;
#[path = "../common/mod.rs"]
mod common;

mod architectures;
mod clients;
mod drawn_files;
mod exhaustive;
mod fates;
mod hard_cases;
mod links;
mod machines;
mod narration;
mod nemesis;
#[cfg(feature = "ops")]
mod operations;
mod panicking_handler;
mod patterns;
mod plans;
mod profiles;
mod readme;
mod semantics;
mod shrink;
mod studies;
mod sweep;
mod swept_settings;
mod tidy;
mod verdicts;
