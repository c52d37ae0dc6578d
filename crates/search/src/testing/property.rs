//! A property that is one function.

use super::Test;
use super::drive::heard;
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;

/// Ends a property with an error unless a condition is true. The other arguments are those of `format!`, and say what was seen.
#[doc(hidden)]
#[macro_export]
macro_rules! __ensure {
    ($condition:expr $(,)?) => {
        $crate::testing::ensure!($condition, "`{}` is false", stringify!($condition))
    };
    ($condition:expr, $($seen:tt)+) => {{
        let holds: bool = $condition;
        if !holds {
            return Err(format!($($seen)+));
        }
    }};
}

impl Test {
    /// Adds a property that must hold after every event, beside those of the pattern.
    ///
    /// `name` names it in reports and files, and `claim` is the sentence that must be true. An error of `holds`, or a panic in it, is
    /// a violation. Each run gets its own copy of `holds`, so a `move` closure can remember what it has seen in that run:
    ///
    /// ```
    /// use faultlab::against::raft::*;
    ///
    /// let mut latest = 0;
    /// Test::of(&Raft)
    ///     .always("terms-grow", "The term of n1 never falls", move |world: &World<Msg>| {
    ///         let Some(server) = world.servers().into_iter().find(|server| server.name == "n1") else { return Ok(()) };
    ///         ensure!(server.term >= latest, "n1 went from term {latest} to {}", server.term);
    ///         latest = server.term;
    ///         Ok(())
    ///     })
    ///     .as_written()
    ///     .seeds(5)
    ///     .check();
    /// ```
    pub fn always<P, F>(mut self, name: &'static str, claim: &'static str, holds: F) -> Self
    where
        P: Protocol,
        F: FnMut(&World<P>) -> Result<(), String> + Clone + Send + Sync + 'static,
    {
        self.own.push(name);
        self.also(move || {
            let mut holds = holds.clone();
            always(name, claim, move |world: &World<P>| heard(|| holds(world))?)
        })
    }

    /// Demands that `happens` is true after some event, under one seed at least. It shows that the other properties had something to
    /// look at: "no order is charged twice" also holds if no order is ever charged.
    pub fn sometimes<P, F>(self, name: &'static str, claim: &'static str, happens: F) -> Self
    where
        P: Protocol,
        F: FnMut(&World<P>) -> bool + Clone + Send + Sync + 'static,
    {
        self.also(move || Sometimes { claim: Property::sometimes(name, claim, ""), happens: happens.clone() })
    }

    /// Demands that `holds` becomes true again and again: it may not stay false for longer than `within` while nothing goes wrong.
    ///
    /// That time counts only while all nodes run, and each fault or lost message starts it anew. So a system is not blamed for what it
    /// cannot help. If no seed is healthy for so long, the property is not tested.
    ///
    /// ```
    /// use faultlab::against::raft::*;
    /// use faultlab::engine::Span;
    ///
    /// Test::of(&Raft)
    ///     .scenario("duration = '5s'")
    ///     .eventually("a-leader", "Some server leads", Span::from_secs(2), |world: &World<Msg>| world.leader().is_some())
    ///     .as_written()
    ///     .seeds(5)
    ///     .check();
    /// ```
    pub fn eventually<P, F>(mut self, name: &'static str, claim: &'static str, within: Span, holds: F) -> Self
    where
        P: Protocol,
        F: FnMut(&World<P>) -> bool + Clone + Send + Sync + 'static,
    {
        self.own.push(name);
        let claim = Property::always(name, claim, "");
        self.also(move || Eventually {
            claim: claim.clone(),
            within,
            holds: holds.clone(),
            healthy_since: None,
            is_tested: false,
            false_since: Some(Time::ZERO),
        })
    }
}

struct Eventually<F> {
    claim: Property,
    within: Span,
    holds: F,
    false_since: Option<Time>,
    /// As of the last event. The next one may come much later, and may be a fault.
    healthy_since: Option<Time>,
    is_tested: bool,
}

impl<P: Protocol, F: FnMut(&World<P>) -> bool + Send> Monitor<P> for Eventually<F> {
    fn claims(&self) -> Vec<Property> {
        vec![self.claim.clone()]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        self.check(world.now(), findings);
        match heard(|| (self.holds)(world)) {
            Ok(true) => self.false_since = None,
            Ok(false) => _ = self.false_since.get_or_insert(world.now()),
            Err(panic) => findings.violated(&self.claim, panic),
        }
        self.healthy_since = world.fault_free_since().filter(|_| world.ids().all(|node| world.is_up(node)));
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        self.check(world.now(), findings);
        if !self.is_tested {
            findings.untested(self.claim.name, "no healthy period was long enough for its bound");
        }
    }
}

impl<F> Eventually<F> {
    fn check(&mut self, now: Time, findings: &mut Findings) {
        let Self { healthy_since: Some(healthy_since), false_since, within, .. } = *self else { return };
        self.is_tested |= now > healthy_since + within;
        if let Some(deadline) = false_since.map(|since| since.max(healthy_since) + within).filter(|it| now > *it) {
            findings.violated(&self.claim, format!("it was still false at {deadline}, after {within} without a fault"));
        }
    }
}

struct Sometimes<F> {
    claim: Property,
    happens: F,
}

impl<P: Protocol, F: FnMut(&World<P>) -> bool + Send> Monitor<P> for Sometimes<F> {
    fn claims(&self) -> Vec<Property> {
        vec![self.claim.clone()]
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if (self.happens)(world) {
            findings.reached(&self.claim);
        }
    }
}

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
