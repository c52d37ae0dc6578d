//! The catalogue: who is registered, and the latest changes.
//!
//! It is a deterministic state machine without a clock. Its host manages the leases and reports those that have run out. So
//! the same catalogue serves as the memory of a single registry, of peers that copy from each other, and as the state that a
//! Raft log replicates.
//!
//! It keeps its latest changes, so that a watcher that missed some can catch up. Older changes are *compacted*: a watcher
//! that needs them must request the whole list again. etcd compacts by time or by the number of revisions; here it is the
//! number.

use super::name::{Occupant, Service};
use super::revision::{Change, Event, Revision};
use crate::registry::bugs::Bug;
use faultlab_consensus::raft::StateMachine;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use std::collections::VecDeque;

/// What is known about a listed instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Record {
    /// Which occupant of the address.
    pub boot: u32,
    /// Whether its checks say that it takes calls.
    pub ready: bool,
}

/// Who is registered, by service and address.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Catalog {
    revision: Revision,
    /// Changes up to this one are no longer kept.
    compacted: Revision,
    /// How many changes are kept.
    retention: u32,
    records: OrderedMap<(Service, NodeId), Record>,
    /// The latest occupant of each address that said goodbye.
    departed: OrderedMap<NodeId, u32>,
    /// When each service's list changed last.
    touched: OrderedMap<Service, Revision>,
    events: VecDeque<Event>,
    bug: Option<Bug>,
}

/// What changes a catalogue.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Command {
    /// An instance registers.
    Register {
        /// Who.
        occupant: Occupant,
        /// For which service.
        service: Service,
    },
    /// An instance deregisters.
    Deregister {
        /// Who.
        occupant: Occupant,
        /// From which service.
        service: Service,
    },
    /// The leases of these have run out.
    Expire(Vec<(Service, Occupant)>),
    /// The result of an instance's checks has changed.
    Check {
        /// Who.
        occupant: Occupant,
        /// Of which service.
        service: Service,
        /// Whether it takes calls.
        ready: bool,
    },
}

/// What asks about a catalogue.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Query {
    /// Who offers this service?
    List(Service),
    /// Is this occupant listed?
    Holds(Service, Occupant),
    /// How far have you come?
    Progress,
}

/// What a catalogue answers.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Output {
    /// To a change: it is so.
    Done,
    /// To a registration: this occupant has said goodbye, or another has taken its place.
    Departed,
    /// To `List`.
    List(Revision, Vec<(Occupant, bool)>),
    /// To `Holds`.
    Holds(bool),
    /// To `Progress`.
    Progress(Revision),
}

/// What is asked for is no longer kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Compacted;

impl Catalog {
    /// An empty catalogue that keeps its latest `retention` changes.
    pub fn new(retention: u32, bug: Option<Bug>) -> Self {
        Self { retention, bug, ..Self::default() }
    }

    /// The latest change.
    pub fn revision(&self) -> Revision {
        self.revision
    }

    /// When this service's list changed last.
    pub fn touched(&self, service: Service) -> Revision {
        self.touched.get(&service).copied().unwrap_or(0)
    }

    /// How many are listed, of all services.
    pub fn len(&self) -> usize {
        self.records.len()
    }

    pub fn is_empty(&self) -> bool {
        self.records.is_empty()
    }

    /// Whether this occupant is listed.
    pub fn holds(&self, service: Service, occupant: Occupant) -> bool {
        self.records.get(&(service, occupant.address)).is_some_and(|record| record.boot == occupant.boot)
    }

    /// All listed instances.
    pub fn records(&self) -> impl Iterator<Item = (Service, Occupant, Record)> + '_ {
        self.records
            .iter()
            .map(|((service, address), record)| (*service, Occupant { address: *address, boot: record.boot }, *record))
    }

    /// Who offers a service, and whether they take calls.
    pub fn list(&self, service: Service) -> Vec<(Occupant, bool)> {
        let all = self.records.range((service, NodeId(0))..=(service, NodeId(u32::MAX)));
        all.map(|((_, address), record)| (Occupant { address: *address, boot: record.boot }, record.ready)).collect()
    }

    /// The changes after a revision.
    ///
    /// # Errors
    /// [`Compacted`] if some of them are no longer kept, or if there is no such revision yet.
    pub fn since(&self, revision: Revision) -> Result<impl Iterator<Item = &Event>, Compacted> {
        let continues_anyway = self.bug == Some(Bug::WatchSkipsCompacted) && revision <= self.revision;
        if (revision < self.compacted || revision > self.revision) && !continues_anyway {
            return Err(Compacted);
        }
        let skipped = revision.saturating_sub(self.compacted) as usize;
        Ok(self.events.range(skipped.min(self.events.len())..))
    }

    /// All changes that are kept, the latest first.
    pub fn latest_changes(&self) -> impl Iterator<Item = &Event> {
        self.events.iter().rev()
    }

    fn change(&mut self, service: Service, change: Change) {
        self.revision += 1;
        self.touched.insert(service, self.revision);
        self.events.push_back(Event { revision: self.revision, service, change });
        while self.events.len() > self.retention as usize {
            self.compacted = self.events.pop_front().map_or(self.compacted, |event| event.revision);
        }
    }

    fn register(&mut self, service: Service, occupant: Occupant) -> Output {
        let Occupant { address, boot } = occupant;
        let gone = self.departed.get(&address).is_some_and(|departed| *departed >= boot);
        if gone && self.bug != Some(Bug::NoTombstone) {
            return Output::Departed;
        }
        match self.records.get(&(service, address)) {
            Some(record) if record.boot == boot => return Output::Done,
            Some(record) if record.boot > boot => return Output::Departed,
            _ => {}
        }
        self.records.insert((service, address), Record { boot, ready: true });
        self.change(service, Change::Put { occupant, ready: true });
        Output::Done
    }

    fn remove(&mut self, service: Service, occupant: Occupant, expired: bool) {
        if self.holds(service, occupant) {
            self.records.remove(&(service, occupant.address));
            self.change(service, Change::Remove { occupant, expired });
        }
    }

    fn check(&mut self, service: Service, occupant: Occupant, ready: bool) {
        let record = self.records.get_mut(&(service, occupant.address));
        if let Some(record) = record.filter(|record| record.boot == occupant.boot && record.ready != ready) {
            record.ready = ready;
            self.change(service, Change::Put { occupant, ready });
        }
    }
}

impl StateMachine for Catalog {
    type Command = Command;
    type Query = Query;
    type Output = Output;

    fn apply(&mut self, command: &Command) -> Output {
        match command {
            Command::Register { occupant, service } => return self.register(*service, *occupant),
            Command::Deregister { occupant, service } => {
                self.remove(*service, *occupant, false);
                let departed = self.departed.entry(occupant.address).or_default();
                *departed = occupant.boot.max(*departed);
            }
            Command::Expire(all) => {
                for (service, occupant) in all {
                    self.remove(*service, *occupant, true);
                }
            }
            Command::Check { occupant, service, ready } => self.check(*service, *occupant, *ready),
        }
        Output::Done
    }

    fn query(&self, query: &Query) -> Output {
        match *query {
            Query::List(service) => Output::List(self.revision, self.list(service)),
            Query::Holds(service, occupant) => Output::Holds(self.holds(service, occupant)),
            Query::Progress => Output::Progress(self.revision),
        }
    }

    fn size(&self) -> u32 {
        32 * (self.records.len() + self.events.len()) as u32
    }
}
