//! The record of the last step: what a handler received and did.

use super::World;
use crate::actor::{Exchange, Protocol};
use crate::engine::NodeId;

impl<P: Protocol> World<P> {
    /// The node whose handler ran in the last step, with its input and its effects. `None` if no handler ran, and always without
    /// [`Cluster::keep_last_exchange`](crate::sim::Cluster::keep_last_exchange).
    ///
    /// The effects are what the handler asked for. A message among them may still wait for a sync, or be lost in a crash.
    ///
    /// ```
    /// use faultlab::prelude::*;
    /// use faultlab::sim::{Cluster, Setup, World};
    ///
    /// #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    /// struct Hello;
    /// protocol!(Hello);
    ///
    /// #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    /// struct Greeter;
    ///
    /// impl Actor<Hello> for Greeter {
    ///     fn on_start(&mut self, ctx: &mut Context<Hello>) { ctx.send(ctx.id(), Hello) }
    ///     fn on_message(&mut self, _: NodeId, _: Hello, _: &mut Context<Hello>) {}
    /// }
    ///
    /// let mut cluster = Cluster::new();
    /// let greeter = cluster.server("greeter", Greeter);
    /// cluster.keep_last_exchange();
    /// let mut world = World::new(Setup::new(cluster, 1, Span::from_secs(1)));
    ///
    /// world.step();
    /// let (node, exchange) = world.last_exchange().unwrap();
    /// assert_eq!((node, &exchange.input), (greeter, &Input::Start));
    /// assert_eq!(exchange.sent().collect::<Vec<_>>(), [(greeter, &Hello)]);
    /// ```
    pub fn last_exchange(&self) -> Option<(NodeId, &Exchange<P>)> {
        self.exchanged.zip(self.exchange.as_deref())
    }

    /// Does what [`Cluster::keep_last_exchange`](crate::sim::Cluster::keep_last_exchange) does, for a world that is built already.
    pub fn keep_last_exchange(&mut self) {
        self.exchange.get_or_insert_with(|| Box::new(Exchange::start()));
    }

    /// A handler has returned, and its effects are not carried out yet.
    #[inline(never)]
    pub(super) fn keep_effects(&mut self, node: NodeId) {
        if let Some(exchange) = &mut self.exchange {
            exchange.set_effects(&self.effects);
            self.exchanged = Some(node);
        }
    }
}
