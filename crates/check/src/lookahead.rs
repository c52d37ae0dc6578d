//! Tries rules on copies of nodes, at a few moments of each run.

use super::{Findings, Fork, Interest, Memory, Monitor, Property, Ruling};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::{Panic, World};
use faultlab_core::text;
use std::panic::{AssertUnwindSafe, catch_unwind, resume_unwind};

/// The event after which the first node is tried. Each further one comes after half as many events again, because copies are costly.
const FIRST: u64 = 40;

/// The first operation that is played, and the factor between the numbers of two such operations.
const SAMPLE: u64 = 4;

type NodeRules<P> = Box<dyn Fn(Fork<P>, NodeId) -> Ruling + Send>;
type OperationRules<P> = Box<dyn Fn(Fork<P>, NodeId, OpId) -> Ruling + Send>;

/// What is tried.
enum Rules<P: Protocol> {
    /// One node, after a number of events.
    Node(NodeRules<P>),
    /// An operation that has just begun, if the world is ready for it.
    Operation(fn(&World<P>) -> bool, OperationRules<P>),
}

/// Tries what a node would do if a message came twice, an answer came late, or a timer fired now.
///
/// About ten times in a run it takes a running node and gives the rules a [`Fork`]. So a sweep tries them in thousands of states. A finding
/// says what the node *would* do, and the trace does not show these steps. A copy that panics breaks `no-panic`.
/// The model checker leaves this monitor out.
///
/// ```
/// use faultlab::check::{Property, Lookahead};
/// # use faultlab_consensus::lock::{Lock, message::{Msg, STORAGE}};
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
    /// The number of the next event, or operation, that is tried.
    next: u64,
    has_played: bool,
}

impl<P: Protocol> Lookahead<P> {
    /// A monitor of these properties. The rules get a continuation and the node to try.
    pub fn new(claims: Vec<Property>, rules: impl Fn(Fork<P>, NodeId) -> Ruling + Send + 'static) -> Self {
        Self { claims, rules: Rules::Node(Box::new(rules)), next: FIRST, has_played: false }
    }

    /// A monitor that plays a few operations ahead of the run. The rules get a continuation, a client and the operation that it has just
    /// begun. They are tried only while `is_ready` holds.
    pub fn of_operations(
        claims: Vec<Property>,
        is_ready: fn(&World<P>) -> bool,
        rules: impl Fn(Fork<P>, NodeId, OpId) -> Ruling + Send + 'static,
    ) -> Self {
        Self { claims, rules: Rules::Operation(is_ready, Box::new(rules)), next: SAMPLE, has_played: false }
    }
}

/// Reports what a continuation of `what` breaks.
#[cold]
fn play<P: Protocol>(world: &World<P>, what: &Text, rules: &dyn Fn() -> Ruling, findings: &mut Findings) {
    match catch_unwind(AssertUnwindSafe(rules)) {
        Ok(Ok(())) => {}
        Ok(Err((property, text))) => findings.violated(property, text!("in a continuation of {what}, {text}")),
        Err(payload) => {
            let Panic { node, text } = *payload.downcast().unwrap_or_else(|other| resume_unwind(other));
            let name = &world.info(node).name;
            findings.panicked(world, text!("in a continuation of {what}, {name} would panic: {text}"));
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
        match self.rules {
            Rules::Node(_) => Interest::from_event(self.next),
            Rules::Operation(..) => Interest::OPERATIONS,
        }
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        let events = world.stats().events;
        match (&self.rules, world.history().last()) {
            (Rules::Node(rules), _) if events >= self.next => {
                // The time differs from seed to seed, so nodes that seldom act are tried as often as the others.
                let node = NodeId((events.wrapping_add(world.now().as_nanos()) % world.len() as u64) as u32);
                // A node that is in the middle of its work has not set its timers yet. The next event chooses another.
                if world.has_deferred_effects(node) || world.is_busy(node) && !world.is_paused(node) {
                    return;
                }
                self.next = events + events / 2;
                if world.is_up(node) {
                    self.has_played = true;
                    play(world, &text!("this run"), &|| rules(Fork::new(world), node), findings);
                }
            }
            (Rules::Operation(is_ready, rules), Some(&HistoryEvent::Invoke { id, client, .. }))
                if id.0 >= self.next && is_ready(world) =>
            {
                self.next = id.0 * SAMPLE;
                self.has_played = true;
                let what = text!("{id} of {}", world.info(client).name);
                play(world, &what, &|| rules(Fork::new(world), client, id), findings);
            }
            _ => {}
        }
    }

    fn end(&mut self, _: &World<P>, findings: &mut Findings) {
        for claim in self.claims.iter().filter(|_| !self.has_played) {
            findings.untested(claim.name, "the run had no moment at which it could be tried");
        }
    }
}
