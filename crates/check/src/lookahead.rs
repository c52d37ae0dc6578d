//! Tries rules on copies of nodes, at a few moments of each run.

use super::{Findings, Fork, Interest, Memory, Monitor, Property, Ruling};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::{Panic, World};
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The event after which the first node is tried. Each further one comes after half as many events again, because copies are costly.
const FIRST: u64 = 40;

type Rules<P> = Box<dyn Fn(Fork<P>, NodeId) -> Ruling + Send>;

/// Tries what a node would do if a message came twice, an answer came late, or a timer fired now.
///
/// About ten times in a run it takes a running node and gives the rules a [`Fork`]. So a sweep tries them in thousands of states. A finding
/// says what the node *would* do, and the trace does not show these steps. A copy that panics breaks `no-panic`.
/// The model checker leaves this monitor out.
///
/// ```
/// use faultlab::check::{Property, Lookahead};
/// use faultlab::patterns::lock::{Lock, message::{Msg, STORAGE}};
/// use faultlab::testing::Test;
///
/// const ANSWERS: Property = Property::always("reads-are-answered", "The storage answers each read", "Retries hide a lost answer.");
///
/// let rules = || {
///     Lookahead::new(vec![ANSWERS], |mut fork, node| {
///         let answers = fork.send(node, STORAGE, Msg::Read(1)).to(node).is_some();
///         fork.demand(answers, &ANSWERS, STORAGE, "not answer a read")
///     })
/// };
/// Test::of(&Lock).also(rules).seeds(10).check();
/// ```
pub struct Lookahead<P: Protocol> {
    claims: Vec<Property>,
    rules: Rules<P>,
    next: u64,
}

impl<P: Protocol> Lookahead<P> {
    /// A monitor of these properties. The rules get a continuation and the node to try.
    pub fn new(claims: Vec<Property>, rules: impl Fn(Fork<P>, NodeId) -> Ruling + Send + 'static) -> Self {
        Self { claims, rules: Box::new(rules), next: FIRST }
    }

    #[cold]
    fn look(&mut self, world: &World<P>, findings: &mut Findings) {
        let events = world.stats().events;
        self.next = events + events / 2;
        // The time differs from seed to seed, so nodes that seldom act are tried as often as the others.
        let node = NodeId((events.wrapping_add(world.now().as_nanos()) % world.len() as u64) as u32);
        if !world.is_up(node) {
            return;
        }
        match catch_unwind(AssertUnwindSafe(|| (self.rules)(Fork::new(world), node))) {
            Ok(Ok(())) => {}
            Ok(Err((property, text))) => findings.violated(property, format!("in a continuation of this run, {text}")),
            Err(payload) => {
                let Panic { node, text } = *payload.downcast().unwrap_or_else(|other| resume_unwind(other));
                let name = &world.info(node).name;
                findings.panicked(world, format!("in a continuation of this run, {name} would panic: {text}"));
            }
        }
    }
}

impl<P: Protocol> Monitor<P> for Lookahead<P> {
    fn claims(&self) -> Vec<Property> {
        self.claims.clone()
    }

    /// The sample is no part of a state.
    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_event(self.next)
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if world.stats().events >= self.next {
            self.look(world, findings);
        }
    }
}
