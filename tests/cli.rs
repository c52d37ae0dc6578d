//! The command line, as a user meets it: what it says, what it writes and how it exits.
#![cfg(feature = "cli")]

#[path = "cli/cap.rs"]
mod cap;
#[path = "cli/carried.rs"]
mod carried;
#[path = "cli/catalogue.rs"]
mod catalogue;
#[path = "cli/check.rs"]
mod check;
#[path = "cli/ci.rs"]
mod ci;
mod common;
#[path = "cli/explorer.rs"]
mod explorer;
#[path = "cli/exploring.rs"]
mod exploring;
#[path = "cli/exports.rs"]
mod exports;
#[path = "cli/failures.rs"]
mod failures;
#[path = "cli/files.rs"]
mod files;
#[path = "cli/former.rs"]
mod former;
#[path = "cli/judge.rs"]
mod judge;
#[path = "cli/limits.rs"]
mod limits;
#[path = "cli/mistakes.rs"]
mod mistakes;
#[path = "cli/new.rs"]
mod new;
#[path = "cli/parts.rs"]
mod parts;
#[path = "cli/programs.rs"]
mod programs;
#[path = "cli/released.rs"]
mod released;
#[path = "cli/repeats.rs"]
mod repeats;
#[path = "cli/runs.rs"]
mod runs;
#[path = "cli/schema.rs"]
mod schema;
#[path = "cli/settings.rs"]
mod settings;
#[path = "cli/sometimes.rs"]
mod sometimes;
#[path = "cli/stored.rs"]
mod stored;
#[path = "cli/support.rs"]
mod support;
#[path = "cli/sweeps.rs"]
mod sweeps;
