//! Takes the place of the tracer on systems for which there is none.

use crate::{Folder, Launch, Machine, PowerFailure, Program, Trouble};
use std::io;
use std::path::Path;
use std::sync::Arc;

pub(crate) enum Pinned {}

#[derive(Debug, Default)]
pub(crate) struct Journal;

impl Journal {
    pub(crate) fn new(_root: &Path) -> Self {
        Self
    }

    pub(crate) fn advance_to(&mut self, _now: u64) -> io::Result<()> {
        Ok(())
    }

    pub(crate) fn lose_power(&mut self, _: &PowerFailure) -> io::Result<Vec<String>> {
        Ok(Vec::new())
    }
}

pub(crate) fn pin() -> Option<Arc<Pinned>> {
    None
}

/// Whether this system has simulated time.
pub const CAN_SIMULATE: bool = false;

/// Refuses to start a program in simulated time.
pub fn simulated_on(_: &Machine, _: &Launch, _: &Folder, _seed: u64) -> Result<Box<dyn Program>, Trouble> {
    Err(Trouble::NotTraced("simulated time needs Linux on x86-64".into()))
}

#[cfg_attr(not(unix), allow(dead_code, reason = "only the launcher of Unix calls it"))]
pub(crate) fn submit(_host: i32) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}
