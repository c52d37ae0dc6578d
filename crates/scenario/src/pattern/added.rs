//! What a test adds to the runs of a pattern: properties of its own, and what it does itself while a run goes on.
//!
//! A pattern behind an [`AnyPattern`](crate::AnyPattern) hides its protocol, so these parts hide theirs too. They meet again when a
//! scenario is read, and a part that was written for another protocol is a mistake with a message.

use faultlab_check::Monitor;
use faultlab_core::actor::Protocol;
use faultlab_core::sim::World;
use std::any::{Any, type_name};
use std::fmt;
use std::sync::Arc;

/// What a test adds to the runs of a pattern.
#[derive(Clone, Default)]
pub struct Added(Vec<Part>);

#[derive(Clone)]
struct Part {
    /// The type of its protocol, for messages.
    protocol: &'static str,
    /// A [`Typed`] of this protocol.
    typed: Arc<dyn Any + Send + Sync>,
}

type MakeMonitor<P> = Box<dyn Fn() -> Box<dyn Monitor<P>> + Send + Sync>;
type MakeWorld<P> = Box<dyn Fn(&dyn Fn() -> World<P>) -> World<P> + Send + Sync>;

enum Typed<P: Protocol> {
    Monitor(MakeMonitor<P>),
    World(MakeWorld<P>),
}

impl Added {
    /// Adds a property: each run has a monitor of its own.
    pub fn monitor<P: Protocol, M: Monitor<P> + 'static>(&mut self, make: impl Fn() -> M + Send + Sync + 'static) {
        self.add::<P>(Typed::Monitor(Box::new(move || Box::new(make()))));
    }

    /// Adds something that happens in each run. `prepare` can make the world of the run as often as it needs, and returns one at its
    /// beginning that [repeats](World::repeat) what is to happen.
    pub fn world<P: Protocol>(&mut self, prepare: impl Fn(&dyn Fn() -> World<P>) -> World<P> + Send + Sync + 'static) {
        self.add::<P>(Typed::World(Box::new(prepare)));
    }

    fn add<P: Protocol>(&mut self, typed: Typed<P>) {
        self.0.push(Part { protocol: type_name::<P>(), typed: Arc::new(typed) });
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The protocol of the first part that does not fit a pattern of the protocol `P`.
    pub(crate) fn misfit<P: Protocol>(&self) -> Option<&'static str> {
        self.0.iter().find(|part| !part.typed.is::<Typed<P>>()).map(|part| part.protocol)
    }

    /// Adds fresh monitors to those of a run.
    pub(crate) fn add_monitors<P: Protocol>(&self, monitors: &mut Vec<Box<dyn Monitor<P>>>) {
        for part in &self.0 {
            if let Some(Typed::Monitor(make)) = part.typed.downcast_ref() {
                monitors.push(make());
            }
        }
    }

    /// The world of a run, with what is to happen in it.
    pub(crate) fn prepare<P: Protocol>(&self, make: &dyn Fn() -> World<P>) -> World<P> {
        for part in &self.0 {
            if let Some(Typed::World(prepare)) = part.typed.downcast_ref() {
                return prepare(make);
            }
        }
        make()
    }
}

impl fmt::Debug for Added {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.0.iter().map(|part| part.protocol)).finish()
    }
}
