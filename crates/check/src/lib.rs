//! Judging a run: properties, and the monitors that test them.
//!
//! A [`Property`] is a sentence that should be true of every run. A [`Monitor`] watches a run from outside and reports
//! when one of its properties breaks, or, for one that demands that something happens, when it has happened. A [`Judge`] runs the
//! monitors of a run and turns their findings into a [`PropertyStatus`] for each property. One monitor may test several properties: Raft's, for
//! example, share one picture of the logs.
//!
//! A monitor sees the world between two events by shared reference, so it can change nothing. It should look only at
//! what the last event changed ([`World::changed`], [`World::history`]): a monitor that looks at everything after every
//! event is what makes checked simulations slow. One that needs only some events says so by its [`Interest`].
//!
//! [`liveness`] has ready monitors for what must happen in time, and a table that says which to use.

mod doubt;
pub mod exhaustive;
mod fork;
mod interest;
mod judge;
mod linearizable;
pub mod liveness;
mod lookahead;
mod memory;
pub mod migrate;
mod observations;
pub mod outcomes;
mod premise;
pub mod violation;
mod witness;

pub use doubt::Doubt;
use faultlab_core::engine::Text;
pub use faultlab_core::sim::Remark;
pub use faultlab_history::{
    Verdict, convergence, history, judgement, linearizability, models, sequential, sessions, story, transactions,
    workloads,
};
pub use fork::{Fork, Output, Packet, Ruling};
pub use interest::Interest;
pub use judge::{Judge, Judged, PropertyStatus, Violation};
pub use linearizable::NAME as LINEARIZABLE;
pub use linearizable::{Calls, Linearizable, Words};
pub use liveness::{Backlog, Deadline, GoodPath, Progress, Service, Settling, Task};
pub use lookahead::Lookahead;
pub use memory::Memory;
pub use observations::Observations;
pub use premise::NeedsAnswer;
pub use witness::FailedHistory;

pub use judge::{NO_PANIC, properties_of};
pub use liveness::{progress::PROGRESS, settling::SETTLING};

use faultlab_core::actor::Protocol;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::World;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

/// When a property must hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// After every event.
    Always,
    /// At some moment of the run: guards against vacuous success.
    Sometimes,
    /// When the run is over.
    AtEnd,
    /// Within a bound after the last fault has ended.
    Settles,
}

impl Kind {
    /// The kind as a word: `always`, `sometimes`, `at end`, `settles`.
    pub fn word(self) -> &'static str {
        match self {
            Self::Always => "always",
            Self::Sometimes => "sometimes",
            Self::AtEnd => "at end",
            Self::Settles => "settles",
        }
    }
}

impl serde::Serialize for Kind {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.word())
    }
}

/// A sentence that should be true of every run.
#[derive(Clone, Debug, PartialEq, Eq, Hash, serde::Serialize)]
pub struct Property {
    /// Its name in scenario files: `election-safety`.
    pub name: &'static str,
    /// The sentence.
    pub claim: &'static str,
    /// Why it matters, or where it comes from.
    pub why: &'static str,
    /// When it must hold.
    pub kind: Kind,
}

impl Property {
    /// A property that must hold after every event. As a constant it is named in one place, so that no name can be misspelt.
    pub const fn always(name: &'static str, claim: &'static str, why: &'static str) -> Self {
        Self { name, claim, why, kind: Kind::Always }
    }

    /// A property of something that must happen at some moment of the run.
    pub const fn sometimes(name: &'static str, claim: &'static str, why: &'static str) -> Self {
        Self { name, claim, why, kind: Kind::Sometimes }
    }

    /// A property of the state in which the run ends.
    pub const fn at_end(name: &'static str, claim: &'static str, why: &'static str) -> Self {
        Self { name, claim, why, kind: Kind::AtEnd }
    }
}

/// A text for a property that is known only from a file or a log. It lives for ever, but only once.
pub fn intern(text: &str) -> &'static str {
    static TEXTS: Mutex<BTreeSet<&str>> = Mutex::new(BTreeSet::new());
    let mut texts = TEXTS.lock().unwrap_or_else(PoisonError::into_inner);
    let text = texts.get(text).copied().unwrap_or_else(|| String::leak(text.into()));
    texts.insert(text);
    text
}

/// Watches a run and tests properties of it.
pub trait Monitor<P: Protocol>: Send {
    /// The properties that this monitor tests.
    fn claims(&self) -> Vec<Property>;

    /// Looks at the world after an event.
    fn step(&mut self, world: &World<P>, findings: &mut Findings);

    /// The next event that it must see. A [`Judge`] asks at the start and after each event that it has shown, until the answer is
    /// [`Interest::ALL`]. This only saves time: the model checker shows every event, so `step` must ignore the others itself.
    fn interest(&self) -> Interest {
        Interest::ALL
    }

    /// What it remembers of a run, for the [model checker](exhaustive). A monitor that derives `Clone` and `Hash` returns
    /// [`Memory::of(self)`](Memory::of).
    fn memory(&self) -> Memory<'_, P> {
        Memory::unknown()
    }

    /// What clients saw, if this monitor writes it down: a run leaves it as a file.
    fn history(&self) -> Option<&history::History> {
        None
    }

    /// Looks at the world when the run is over.
    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        let _ = (world, findings);
    }
}

/// What a monitor found out about one property.
#[derive(Clone, Debug, PartialEq, Eq)]
enum Finding {
    Broken(Text, Option<RecordId>),
    Happened,
    Unknown(Text),
    /// The monitor tests this property too.
    Declared(Property),
}

/// What a monitor found out after one event.
#[derive(Debug, Default)]
pub struct Findings {
    found: Vec<(&'static str, Finding)>,
    remarks: Vec<Remark>,
    observations: Observations,
    doubts: BTreeMap<Doubt, Vec<Text>>,
    panic: Option<Violation>,
}

impl Findings {
    /// A copy of a node has panicked. That breaks `no-panic`, which is no property of any monitor.
    fn panicked<P: Protocol>(&mut self, world: &World<P>, text: Text) {
        let event = Some(world.stats().events);
        self.panic.get_or_insert(Violation {
            time: world.now(),
            record: world.last_record(),
            event,
            text,
            against: None,
        });
    }

    /// Adds a line to the summary. It counts when the run is [over](Monitor::end).
    pub fn remark(&mut self, remark: Remark) {
        self.remarks.push(remark);
    }

    /// What the report of the run will have besides.
    pub fn observations(&mut self) -> &mut Observations {
        &mut self.observations
    }

    /// Adds a property to the [claims](Monitor::claims) of a monitor that learns of it only during the run.
    pub fn declare(&mut self, property: Property) {
        self.found.push((property.name, Finding::Declared(property)));
    }

    /// The property is broken; `what` was seen, in a sentence.
    pub fn violated(&mut self, property: &Property, what: impl Into<Text>) {
        self.broken(property.name, what);
    }

    /// What the *sometimes* or *settles* property asks for has happened.
    pub fn reached(&mut self, property: &Property) {
        self.happened(property.name);
    }

    /// The property `name` is broken; `what` was seen, in a sentence.
    pub fn broken(&mut self, name: &'static str, what: impl Into<Text>) {
        self.found.push((name, Finding::Broken(what.into(), None)));
    }

    /// As [`broken`](Self::broken), where what was seen contradicts an earlier event: the story of the violation is then that of
    /// both. `earlier` is what [`World::last_record`] was after it.
    pub fn broken_against(&mut self, name: &'static str, earlier: RecordId, what: impl Into<Text>) {
        self.found.push((name, Finding::Broken(what.into(), Some(earlier))));
    }

    /// It is unknown whether the property `name` holds; `why` gives the reason in a sentence. Never a pass.
    pub fn unknown(&mut self, name: &'static str, why: impl Into<Text>) {
        self.found.push((name, Finding::Unknown(why.into())));
    }

    /// The run proves less than a pass would claim, for each of these reasons. Without any, it was checked for this doubt and is free of it.
    pub fn doubt(&mut self, doubt: Doubt, reasons: impl IntoIterator<Item = impl Into<Text>>) {
        let known = self.doubts.entry(doubt).or_default();
        for reason in reasons.into_iter().map(Into::into) {
            // One reason may quote another as its cause.
            if !known.iter().any(|earlier| earlier.contains(&*reason)) {
                known.push(reason);
            }
        }
    }

    /// The run has not put the property to the test; `why` says what was missing, as in "no order was placed". Summaries then do not list
    /// it as holding. The verdict stays as it is.
    pub fn untested(&mut self, name: &'static str, why: &'static str) {
        self.observations.untested.push((name, why));
    }

    /// What the *sometimes* or *settles* property `name` asks for has happened.
    pub fn happened(&mut self, name: &'static str) {
        self.found.push((name, Finding::Happened));
    }
}
