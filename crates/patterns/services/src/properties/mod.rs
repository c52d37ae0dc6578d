//! What must hold in every graph, whatever its settings and faults.
//!
//! Each property is a promise that every correct implementation keeps, and a planted bug or a scenario breaks it. How this implementation
//! answers in a single step is pinned by the files in `conversations/`. [`Traces`] and [`OnCall`] tell what can be known about the services
//! from outside, and are there only if a scenario asks.
//!
//! | module | promises of |
//! |---|---|
//! | `callers` | deadlines, retry budgets, circuit breakers and balancers |
//! | `instances` | queues, workers and rate limits |
//! | `releases` | rolling updates and canaries |
//! | `scaling` | autoscalers and activators |
//! | `recovery`, `piles` | the whole system at the end of a run |
//!
//! Monitors read messages from [`World::last_exchange`]. What no message shows, such as a timeout, they read from the node's
//! [events](crate::events).

mod bypass;
mod callers;
mod instances;
mod nodes;
mod on_call;
mod outcomes;
mod piles;
mod recovery;
mod releases;
mod scaling;
mod subjects;
mod traces;

use crate::client::Client;
use crate::context::{Served, SpanContext};
use crate::instance::Instance;
use crate::message::Msg;
use faultlab_check::{Findings, Property};
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{LocalTime, NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_experiment::Test;
use subjects::Subjects;

pub(crate) use nodes::Nodes;
pub use on_call::OnCall;
pub(crate) use outcomes::MEASURES;
pub use traces::Traces;

/// A sweep judges thousands of seeds, and none may give a false alarm.
const SURE: Test = Test::ANY.among(4_000);

/// The step that a node has just taken.
struct Step<'a> {
    world: &'a World<Msg>,
    findings: &'a mut Findings,
    subjects: &'a mut Subjects,
    node: NodeId,
    exchange: &'a Exchange<Msg>,
    /// By the node's steady clock.
    now: LocalTime,
}

impl<'a> Step<'a> {
    fn name(&self, node: NodeId) -> &'a str {
        &self.world.info(node).name
    }

    /// The message that caused the step, and its sender.
    fn received(&self) -> Option<(NodeId, &'a Msg)> {
        match &self.exchange.input {
            Input::Message { from, message } => Some((*from, message)),
            _ => None,
        }
    }

    /// Reports a violation. `what` follows the name of the node.
    #[cold]
    fn violated(&mut self, property: &Property, what: impl Into<Text>) {
        self.findings.violated(property, text!("{} {}", self.name(self.node), what.into()));
    }
}

/// A request as a tracer sees it.
struct Traced {
    id: Served,
    to: NodeId,
    /// The operation of a client that needs it.
    visit: u64,
    context: SpanContext,
}

/// The requests that a client or an instance has sent in the last step. Activators and controllers have no tracer.
fn traced_requests(world: &World<Msg>) -> impl Iterator<Item = Traced> {
    let has_tracer = |node| world.actor::<Instance>(node).is_some() || world.actor::<Client>(node).is_some();
    world.last_exchange().filter(|(node, _)| has_tracer(*node)).into_iter().flat_map(|(node, exchange)| {
        exchange.sent().filter_map(move |(to, message)| match message {
            Msg::Request { attempt, asked, context, .. } => {
                Some(Traced { id: (node, attempt.number), to, visit: asked.operation(), context: context.0 })
            }
            _ => None,
        })
    })
}
