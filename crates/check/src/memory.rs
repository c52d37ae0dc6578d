//! What a monitor remembers, as a model checker needs to know it.

use super::Monitor;
use faultlab_core::actor::Protocol;
use faultlab_core::engine::digest::Digest;
use std::hash::Hash;

/// What a [`Monitor`] remembers of a run.
///
/// A model checker continues only one of the runs that lead to the same state. If a monitor remembers different things of these runs,
/// the checker must know that, or it may miss a violation. Simulated runs and sweeps never ask.
pub struct Memory<'a, P: Protocol>(pub(super) Recall<'a, P>);

pub(super) enum Recall<'a, P: Protocol> {
    Unknown,
    Nothing,
    History,
    Timing,
    Value(&'a dyn Remembering<P>),
}

/// A monitor that is plain data.
pub(super) trait Remembering<P: Protocol> {
    fn copy(&self) -> Box<dyn Monitor<P>>;
    fn hash_into(&self, digest: &mut Digest);
}

impl<P: Protocol, M: Monitor<P> + Clone + Hash + 'static> Remembering<P> for M {
    fn copy(&self) -> Box<dyn Monitor<P>> {
        Box::new(self.clone())
    }

    fn hash_into(&self, digest: &mut Digest) {
        self.hash(digest);
    }
}

impl<'a, P: Protocol> Memory<'a, P> {
    /// The monitor is its own memory, and becomes part of the state. It must not read [`World::stats`](faultlab_core::sim::World::stats),
    /// which is no part of a state.
    pub fn of(monitor: &'a (impl Monitor<P> + Clone + Hash + 'static)) -> Self {
        Self(Recall::Value(monitor))
    }

    /// It judges the present state of the nodes, and not the event that led there. This is the fastest kind.
    pub fn nothing() -> Self {
        Self(Recall::Nothing)
    }

    /// It depends only on what clients asked and got, and on which operations ended before others began. Its
    /// [`end`](Monitor::end) may be called at any moment.
    pub fn history() -> Self {
        Self(Recall::History)
    }

    /// It judges how long things take. In a check any message may take any time, so the checker leaves it out and says so. A monitor that has
    /// other properties too ends the names of such properties with `-when-healthy`.
    pub fn timing() -> Self {
        Self(Recall::Timing)
    }

    /// The default. The checker shows it every step of the nodes after one of the runs that lead there, and says so. This is slow.
    pub fn unknown() -> Self {
        Self(Recall::Unknown)
    }
}
