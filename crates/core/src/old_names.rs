//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

use crate::actor::{Context, Exchange, Input, Protocol};
use crate::engine::{NodeId, Time};
use crate::sim::World;
use crate::sim::fault::Action;
use std::fmt;
use std::hash::{Hash, Hasher};

pub use crate::actor::StateLines as Sheet;
pub use crate::engine::network::window::MessageFault as Treatment;
pub use crate::engine::random::Draws as Fate;
pub use crate::engine::trace::{Delivery as Passage, RecordKind as What};
pub use crate::sim::fault::Targets as Who;
pub use crate::sim::moment::NodeEvent as Deed;
pub use crate::sim::{FaultEffect as Strike, Injected as Inflicted};

#[doc(hidden)]
pub mod ailment {
    pub use crate::sim::node_fault::{NodeFault as Ailment, *};
}

#[doc(hidden)]
pub mod law {
    pub use crate::engine::distribution::{Distribution as Law, *};
}

#[doc(hidden)]
pub mod sheet {
    pub use crate::actor::state_lines::{StateLines as Sheet, *};
}

#[doc(hidden)]
impl<P: Protocol> World<P> {
    pub fn inflict(&mut self, action: Action) -> Inflicted {
        self.inject(action)
    }

    pub fn relieve(&mut self, fault: Inflicted) {
        self.clear(fault);
    }

    pub fn strikes(&self) -> impl Iterator<Item = Strike> {
        self.fault_effects()
    }

    pub fn struck(&self, fault: usize) -> &[Vec<NodeId>] {
        self.fault_targets(fault)
    }

    pub fn calm_since(&self) -> Option<Time> {
        self.fault_free_since()
    }

    pub fn alarms(&self, id: NodeId) -> impl Iterator<Item = (P::Timer, Option<Time>)> {
        self.timers(id)
    }
}

/// The last [`Exchange`] of a node, kept by its actor. [`World::last_exchange`] replaces it.
///
/// It is no part of the node's state: all transcripts are equal, and a copy records nothing until its node starts again.
#[doc(hidden)]
pub struct Transcript<P: Protocol> {
    steps: u32,
    records: fn(NodeId) -> bool,
    last: Option<Box<Exchange<P>>>,
}

impl<P: Protocol> Transcript<P> {
    /// A transcript of the first `steps` steps after each start, on the nodes for which `records` holds.
    pub fn new(steps: u32, records: fn(NodeId) -> bool) -> Self {
        Self { steps, records, last: None }
    }

    /// The last step, if it was recorded.
    pub fn last(&self) -> Option<&Exchange<P>> {
        self.last.as_deref()
    }

    /// Lets `actor` handle an input, and records the step in the transcript that `field` finds in it.
    pub fn record<A>(
        actor: &mut A,
        field: impl Fn(&mut A) -> &mut Self,
        input: Input<P>,
        ctx: &mut Context<P>,
        handle: impl FnOnce(&mut A, Input<P>, &mut Context<P>),
    ) {
        let Some(mut exchange) = field(actor).next(ctx.id(), &input) else { return handle(actor, input, ctx) };
        let effects = ctx.copy_effects(|ctx| handle(actor, input.clone(), ctx));
        exchange.set(input, &effects);
        field(actor).last = Some(exchange);
    }

    /// Takes out the exchange for this input, unless the sample is complete.
    fn next(&mut self, node: NodeId, input: &Input<P>) -> Option<Box<Exchange<P>>> {
        let last = self.last.take();
        if matches!(input, Input::Start) {
            return (self.steps > 0 && (self.records)(node)).then(|| Box::new(Exchange::start()));
        }
        let mut exchange = last.filter(|last| last.number + 1 < self.steps)?;
        exchange.number += 1;
        Some(exchange)
    }
}

impl<P: Protocol> Clone for Transcript<P> {
    fn clone(&self) -> Self {
        Self::new(self.steps, self.records)
    }
}

impl<P: Protocol> fmt::Debug for Transcript<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Transcript").finish_non_exhaustive()
    }
}

impl<P: Protocol> PartialEq for Transcript<P> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<P: Protocol> Eq for Transcript<P> {}

impl<P: Protocol> Hash for Transcript<P> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
