//! Histories: every change that a registry has made, in order, and what others make of them.
//!
//! The monitor records each list after each of its changes. A client says as of which revision its list is, so the two can
//! be compared exactly: a client that lost a change, or joined two histories, has a list that never existed.

use super::accounts::Account;
use super::departures::{Departures, Lists};
use crate::registry::client::Client;
use crate::registry::config::{Config, Kind as Registry};
use crate::registry::message::{Msg, Request};
use crate::registry::name::{Occupant, Service};
use crate::registry::revision::{Change, Event, Mark, Origin, Revision};
use crate::registry::server::{Received, Server};
use crate::registry::words::{listed, place};
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use std::collections::VecDeque;

pub(super) const FOLLOW: &str = "lists-follow-the-history";
const FRESH: &str = "unmarked-lists-are-fresh";
pub(super) const DEPARTED: &str = "the-departed-stay-away";

pub(super) const CLAIMS: &[Property] = &[
    Property {
        name: FOLLOW,
        claim: "A client's list equals the registry's list at the revision that the client claims: it applies changes in order and \
                without gaps, or requests the whole list. Without faults, it soon drops an instance that no registry lists any more",
        why: "A watcher that misses one change keeps a wrong list, possibly for ever.",
        kind: Kind::Always,
    },
    Property {
        name: FRESH,
        claim: "A list that a client uses without marking it as outdated is at most `stale_after` old, plus the `response_cache` of its registry, which a client cannot see",
        why: "An old list is better than no list, but only if the client knows that it is old.",
        kind: Kind::Always,
    },
    Property {
        name: DEPARTED,
        claim: "An instance that has deregistered is not listed again",
        why: "A delayed copy of an old registration must not undo the later deregistration.",
        kind: Kind::Always,
    },
];

/// How many changes of a list are remembered; a client that is further behind is not judged.
const REMEMBERED: usize = 256;

type List = Vec<(Occupant, bool)>;

/// One service's list through its changes.
#[derive(Debug, Default)]
struct Course {
    /// The changes: their revisions, when they were made, and the list after them.
    changes: VecDeque<(Revision, Time, List)>,
    /// Lists as of this revision and earlier ones are no longer remembered.
    unknown: Revision,
}

/// One history.
#[derive(Debug, Default)]
struct Past {
    revision: Revision,
    /// Of the revisions up to this one only a few lists are known.
    unknown: Revision,
    lists: Lists,
    courses: OrderedMap<Service, Course>,
    departed: OrderedSet<Occupant>,
}

/// All histories, and what clients know of them.
#[derive(Debug)]
pub struct Histories {
    shared: bool,
    /// Whether clients follow the registry itself.
    followed: bool,
    stale_after: Span,
    pasts: OrderedMap<Origin, Past>,
    /// How often each registry has restarted.
    starts: OrderedMap<NodeId, u32>,
    /// The latest mark and the count of picks of each client.
    clients: OrderedMap<NodeId, (Option<Mark>, u64)>,
    /// The watch of each client at the last look.
    watches: OrderedMap<NodeId, Option<(u32, bool)>>,
    /// When each client last accepted the answer to a ping.
    pongs: OrderedMap<NodeId, Time>,
}

impl Histories {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            shared: config.registry == Registry::Raft,
            followed: config.automation.is_none(),
            stale_after: config.stale_after() + config.response_cache,
            pasts: OrderedMap::new(),
            starts: OrderedMap::new(),
            clients: OrderedMap::new(),
            watches: OrderedMap::new(),
            pongs: OrderedMap::new(),
        }
    }

    /// Writes down what a registry has changed.
    pub(super) fn look_at_server(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        (server, account): (&Server, &mut Account),
        departures: &Departures,
        findings: &mut Findings,
    ) {
        let mark = server.mark();
        if mark.origin == Origin::SHARED && !self.shared {
            // It has not started yet.
            return;
        }
        let incarnation = world.incarnation(node);
        // If the count of a start was lost in a crash, that start sent nothing, and the next one has the same number.
        if self.starts.insert(node, incarnation) != Some(incarnation) && !self.shared {
            self.pasts.remove(&mark.origin);
        }
        let past = self.pasts.entry(mark.origin).or_default();
        let name = &world.info(node).name;
        if past.revision < mark.revision {
            let lists: Lists = server
                .catalog()
                .records()
                .map(|(service, occupant, record)| ((service, occupant.address), (record.boot, record.ready)))
                .collect();
            let before = past.lists.clone();
            let latest = server.catalog().latest_changes().take_while(|event| event.revision > past.revision);
            let mut events: Vec<Event> = latest.copied().collect();
            events.reverse();
            if events.first().is_some_and(|event| event.revision == past.revision + 1) {
                for event in &events {
                    past.write_down(world.now(), event);
                    past.look_at_return(name, event, self.shared, findings);
                }
            } else {
                past.jump(world.now(), mark.revision, lists.clone());
            }
            past.revision = mark.revision;
            departures.look_at_change(world, node, (&before, &lists), account, findings);
            past.compare(name, mark, lists, findings);
        }
        if let Some(Received { occupant, wish: Request::Deregister, .. }) = account.news().filter(|_| !self.shared) {
            past.departed.insert(occupant);
            if past.lists.iter().any(|((_, address), (boot, _))| (*address, *boot) == (occupant.address, occupant.boot))
            {
                findings.broken(DEPARTED, text!("{name} lists {occupant:?}, which has just deregistered"));
            }
        }
    }

    /// Compares a client's list with the history, if it is another than before, and looks at whom it picked.
    pub(super) fn look_at_client(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        client: &Client,
        findings: &mut Findings,
    ) {
        if !self.followed {
            return;
        }
        let watch = client.current_watch();
        if let Some(Some((number, true))) = self.watches.insert(node, watch)
            && watch == Some((number, false))
        {
            self.pongs.insert(node, world.now());
        }
        let now = (client.cache().mark(), client.picked().count);
        let before = self.clients.insert(node, now).unwrap_or_default();
        let Some(mark) = now.0 else { return };
        let Some(past) = self.pasts.get(&mark.origin) else { return };
        let name = &world.info(node).name;
        if before.0 != now.0 {
            if past.revision < mark.revision {
                let text = text!("{name} has a list as of {}, but this revision never existed", place(mark));
                return findings.broken(FOLLOW, text);
            }
            let list: List = client.cache().list().collect();
            if let Some(expected) = past.list(client.service(), mark.revision).filter(|expected| *expected != list) {
                let differs = difference(&list, &expected);
                let text =
                    text!("{name} {differs} in its list as of {}: the registry had {}", place(mark), listed(&expected));
                return findings.broken(FOLLOW, text);
            }
        }
        if before.1 != now.1
            && let Some((occupant, false)) = client.picked().last
            && let Some(replaced) = past.replaced(client.service(), mark.revision)
            && world.now().since(replaced) > world.on_slowest_clock(self.stale_after)
            && !self.may_trust_a_copy(world, node)
        {
            let text = text!(
                "{name} picked {occupant:?} from a list that the registry replaced {} ago, without marking the list as outdated",
                world.now().since(replaced)
            );
            findings.broken(FRESH, text);
        }
    }

    /// A known weakness: pings have no numbers of their own, so a watcher takes the late copy of an answer for a new one.
    fn may_trust_a_copy(&self, world: &World<Msg>, client: NodeId) -> bool {
        let copied = |kind| world.stats().kinds().get(kind).is_some_and(|counts| counts.duplicated > 0);
        self.pongs.get(&client).is_some_and(|at| world.now().since(*at) <= self.stale_after)
            && (copied("ping") || copied("pong"))
    }
}

/// In what a client's list differs from what it should be, as the middle of a sentence.
fn difference(own: &[(Occupant, bool)], expected: &[(Occupant, bool)]) -> Text {
    let beside = |one: &[(Occupant, bool)], other: &[(Occupant, bool)]| -> Vec<(Occupant, bool)> {
        one.iter().filter(|(occupant, _)| other.iter().all(|(listed, _)| listed != occupant)).copied().collect()
    };
    let (more, less) = (beside(own, expected), beside(expected, own));
    let more = (!more.is_empty()).then(|| text!("has {} too many", listed(&more)));
    let less = (!less.is_empty()).then(|| text!("lacks {}", listed(&less)));
    let parts: Vec<Text> = less.into_iter().chain(more).collect();
    if parts.is_empty() { text!("does not know who is ready") } else { Text::join(parts, " and ") }
}

impl Past {
    fn write_down(&mut self, now: Time, event: &Event) {
        match event.change {
            Change::Put { occupant, ready } => {
                self.lists.insert((event.service, occupant.address), (occupant.boot, ready));
            }
            Change::Remove { occupant, .. } => {
                self.lists.remove(&(event.service, occupant.address));
            }
        }
        self.keep(event.service, event.revision, now);
    }

    /// No deregistered instance may return. What was told to a registry with a log takes effect only in its log.
    fn look_at_return(&mut self, name: &str, event: &Event, shared: bool, findings: &mut Findings) {
        match event.change {
            Change::Put { occupant, .. } if self.departed.contains(&occupant) => {
                let text = text!("{name} lists {occupant:?} of {:?}, which has deregistered", event.service);
                findings.broken(DEPARTED, text);
            }
            Change::Remove { occupant, expired: false } if shared => {
                self.departed.insert(occupant);
            }
            _ => {}
        }
    }

    /// The changes that a registry tells must lead to its list: watchers have nothing else.
    fn compare(&mut self, name: &str, mark: Mark, lists: Lists, findings: &mut Findings) {
        if self.lists != lists {
            let text = text!("the changes that {name} tells up to {} do not lead to the list that it has", place(mark));
            findings.broken(FOLLOW, text);
            self.lists = lists;
        }
    }

    /// More has happened at once than the registry keeps: only the outcome is known.
    fn jump(&mut self, now: Time, revision: Revision, lists: Lists) {
        let before = std::mem::replace(&mut self.lists, lists);
        self.unknown = revision - 1;
        let services: OrderedSet<Service> =
            before.keys().chain(self.lists.keys()).map(|(service, _)| *service).collect();
        for service in services {
            if list_of(&before, service) != list_of(&self.lists, service) {
                self.keep(service, revision, now);
            }
        }
    }

    /// Remembers a service's list as of a revision.
    fn keep(&mut self, service: Service, revision: Revision, now: Time) {
        let list = list_of(&self.lists, service);
        self.courses.entry(service).or_default().keep(revision, now, list);
    }

    /// A service's list as of a revision; `None` if that is not known.
    fn list(&self, service: Service, revision: Revision) -> Option<List> {
        let course = self.courses.get(&service);
        if revision <= self.unknown.max(course.map_or(0, |course| course.unknown)) {
            return None;
        }
        let change = course.and_then(|course| course.changes.iter().rev().find(|(change, ..)| *change <= revision));
        Some(change.map_or_else(Vec::new, |(_, _, list)| list.clone()))
    }

    /// When a service's list as of a revision was replaced, if it was.
    fn replaced(&self, service: Service, revision: Revision) -> Option<Time> {
        let changes = &self.courses.get(&service)?.changes;
        changes.iter().find(|(change, ..)| *change > revision).map(|(_, at, _)| *at)
    }
}

fn list_of(lists: &Lists, service: Service) -> List {
    let occupant =
        |((_, address), (boot, ready)): (&_, &(u32, bool))| (Occupant { address: *address, boot: *boot }, *ready);
    lists.range((service, NodeId(0))..=(service, NodeId(u32::MAX))).map(occupant).collect()
}

impl Course {
    fn keep(&mut self, revision: Revision, now: Time, list: List) {
        self.changes.push_back((revision, now, list));
        if self.changes.len() > REMEMBERED {
            self.changes.pop_front();
            self.unknown = self.unknown.max(self.changes.front().map_or(0, |(revision, ..)| revision - 1));
        }
    }
}
