//! Runs a program that reads and writes lines, one step at a time.
//!
//! A [step](Program::step) sets the program's clocks and may give it a line. It returns what the program wrote, and when the program
//! needs its next step. There are three ways to find out that a step is over:
//!
//! | start with | the step is over | the program |
//! |---|---|---|
//! | [`simulated_on`] | when all threads wait | is unchanged: a tracer answers its system calls |
//! | [`told`] | when the program says so | takes its time and its timers from its input |
//! | [`real`] | when the wall clock has reached the step's time | is unchanged, and its runs do not repeat |
//!
//! In simulated time a program also has sockets and may have a disk. A step returns its [`Packet`]s and [`DiskRequest`]s, and the host
//! answers with [`Event`]s.
//!
//! This package knows processes and no simulator. Its host must call [`init`] first in `main`.

mod folder;
mod launch;
mod machine;
mod output;
mod piped;
#[cfg_attr(not(all(target_os = "linux", target_arch = "x86_64")), path = "untraced.rs")]
mod traced;
mod trouble;

pub use folder::{FileSystem, Folder, PowerFailure};
pub use launch::{Launch, init};
pub use machine::{Content, DiskRequest, Event, Machine, Packet, SourceScanner};
pub use piped::{real, told};
pub use traced::{CAN_SIMULATE, simulated_on};
pub use trouble::{Notice, Trouble};

use serde::{Deserialize, Serialize};
use std::net::SocketAddrV4;
use std::time::Duration;

/// A running program. Dropping it kills the program and its children.
pub trait Program: Send {
    /// Advances the clocks, gives the program a line if there is one, and lets it work. No step may follow one with a trouble.
    fn step(&mut self, clocks: Clocks, line: Option<&str>) -> Step;

    /// Gives the program an event, which it handles in its next step. Only programs in simulated time have events.
    fn notify(&mut self, event: &Event) {
        let _ = event;
    }
}

/// The clocks of a program, in nanoseconds since the beginning of the run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Clocks {
    /// The monotonic clock, which timers follow.
    pub steady: u64,
    /// The wall clock, which may jump.
    pub wall: u64,
}

/// What a program did in a step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Step {
    /// The lines of its standard output.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub output: Vec<String>,
    /// The lines of its standard error.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub log: Vec<String>,
    /// What it has written there since the last whole line, or since the last step if that came later.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub unfinished_log: String,
    /// What its sockets have sent to other machines.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub packets: Vec<Packet>,
    /// The addresses on which it has begun to listen.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub listens: Vec<SocketAddrV4>,
    /// What it has asked of its simulated disk.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub disk: Vec<DiskRequest>,
    /// The [watched files](Machine::watched_files) that it has opened.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub opened: Vec<String>,
    /// When it needs a step even without input, by its monotonic clock.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub wake: Option<u64>,
    /// What its user should know.
    #[serde(rename = "warnings", skip_serializing_if = "Vec::is_empty")]
    pub notices: Vec<Notice>,
    /// What its machine did besides, each as a sentence without its subject. The host adds these.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<Trouble>,
}

impl From<Trouble> for Step {
    fn from(trouble: Trouble) -> Self {
        Self { trouble: Some(trouble), ..Self::default() }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits {
    /// Real time for one step.
    pub time: Duration,
    /// Bytes in one line of output.
    pub line: u64,
    /// Lines of output in one step.
    pub lines: u64,
    /// Bytes of log in all.
    pub log: u64,
}
