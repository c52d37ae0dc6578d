//! A property that is one function.

use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::sim::World;

/// Demands that `holds` is `Ok` after every event. Its error says what was seen.
///
/// `name` names the property in reports and files, and `claim` is the sentence that must be true.
///
/// ```
/// use faultlab::prelude::*;
/// use faultlab::sim::World;
/// use faultlab::testing::always;
/// # #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
/// # struct Msg;
/// # protocol!(Msg);
///
/// let property = always("few-events", "A run has few events", |world: &World<Msg>| {
///     let events = world.stats().events;
///     if events < 1_000 { Ok(()) } else { Err(format!("there were {events}")) }
/// });
/// ```
pub fn always<P, F>(name: &'static str, claim: &'static str, holds: F) -> Always<F>
where
    P: Protocol,
    F: FnMut(&World<P>) -> Result<(), String> + Send,
{
    Always { claim: Property::always(name, claim, ""), holds, of_states: false }
}

/// As [`always`], for a function that reads only the present state of the nodes: not the last event, and not the counts of the run.
/// An [exhaustive](super::Test::exhaustive) test calls it once for each state, which is many times faster.
pub fn invariant<P, F>(name: &'static str, claim: &'static str, holds: F) -> Always<F>
where
    P: Protocol,
    F: Fn(&World<P>) -> Result<(), String> + Send,
{
    Always { of_states: true, ..always(name, claim, holds) }
}

/// A property that [`always`] or [`invariant`] made.
#[derive(Debug)]
pub struct Always<F> {
    claim: Property,
    holds: F,
    of_states: bool,
}

impl<P: Protocol, F: FnMut(&World<P>) -> Result<(), String> + Send> Monitor<P> for Always<F> {
    fn claims(&self) -> Vec<Property> {
        vec![self.claim.clone()]
    }

    fn memory(&self) -> Memory<'_, P> {
        if self.of_states { Memory::nothing() } else { Memory::unknown() }
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if let Err(seen) = (self.holds)(world) {
            findings.violated(&self.claim, seen);
        }
    }
}
