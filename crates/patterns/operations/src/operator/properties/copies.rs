//! What must hold of the copies that API servers, operators and hosts keep.
//!
//! A copy may be old, but it must be what the store had at its revision. A checksum of the versions stands for the objects, so the
//! judge remembers only a few numbers for each change.

use super::super::Config;
use super::super::api::ApiServer;
use super::super::catalog::{Catalog, Event};
use super::super::controller::Operator;
use super::super::host::Host;
use super::super::informer::Informer;
use super::super::message::{Msg, STORE, Timer};
use super::super::object::{Object, Revision};
use super::liveness::{FRUGAL, slowly};
use faultlab_check::{Findings, Property};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const TRUE: Property = Property::always(
    "copies-are-true",
    "A copy has what the store had at its revision, and never goes back while its node runs",
    "A change that a watch skips is missing until the next list, which may never come.",
);
pub(super) const FRESH: Property = Property::always(
    "copies-catch-up",
    "While nothing goes wrong, lists are answered and watches bring each change within a bound",
    "Operators and hosts do nothing about a change that they do not see.",
);

/// The informer of a node that runs.
fn informer(world: &World<Msg>, node: NodeId) -> Option<&Informer> {
    let host = world.actor::<Host>(node).map(Host::informer);
    let operator = || world.actor::<Operator>(node).map(Operator::informer);
    world.actor::<ApiServer>(node).map(ApiServer::informer).or_else(operator).or(host).filter(|_| world.is_up(node))
}

fn checksum(object: &Object) -> u64 {
    object.version.wrapping_pow(3)
}

/// A node with a copy, as it was after its last event.
#[derive(Clone, Copy, Default)]
struct Seen {
    incarnation: Option<u32>,
    /// Whether its machine takes time for each event. Its timers are then set later, and are not judged.
    defers: bool,
    /// The revision of the store when the node started.
    floor: Revision,
    revision: Revision,
    /// When the copy last got further.
    moved: Time,
    server: NodeId,
    /// The list that it waits for, when it asked, and whether its server could answer then.
    list: Option<u64>,
    asked: (Time, bool),
    /// How many lists it has begun in this fault-free period, although it had missed few changes.
    needless: u32,
    /// How long it must wait for its list at least.
    patience: Span,
}

pub(super) struct Copies {
    /// By node: when a change concerned it, and the checksum after it. Nodes that see everything share the row of the store.
    sums: Vec<Vec<(Revision, Time, u64)>>,
    seen: Vec<Seen>,
    first_host: usize,
    /// The latest revision that any copy has had.
    pub(super) newest: Revision,
    /// When a node last got a list, and when one last turned to another server.
    pub(super) listed: Time,
    pub(super) turned: Time,
}

impl Copies {
    pub(super) fn new(config: &Config) -> Self {
        let first_host = (1 + config.api_servers + config.operators) as usize;
        let nodes = first_host + config.hosts as usize;
        let (sums, seen) = (vec![vec![Default::default()]; nodes], vec![Seen::default(); nodes]);
        Self { sums, seen, first_host, newest: 0, listed: Time::ZERO, turned: Time::ZERO }
    }

    /// The store makes a change to this catalog.
    pub(super) fn note(&mut self, event: &Event, store: &Catalog, now: Time) {
        let old = store.get(event.object.key).map_or(0, checksum);
        let new = if event.gone { 0 } else { checksum(&event.object) };
        for node in event.object.member().map(|member| member.host).into_iter().chain([STORE]) {
            let sums = &mut self.sums[node.index()];
            sums.push((event.revision, now, sums[sums.len() - 1].2.wrapping_sub(old).wrapping_add(new)));
        }
    }

    /// The changes that concern a node, from the last one that this revision includes.
    fn changes(&self, node: NodeId, revision: Revision) -> &[(Revision, Time, u64)] {
        match node.index() < self.first_host {
            true => self.sums[0].get(revision as usize..).unwrap_or_default(),
            false => {
                let sums = &self.sums[node.index()];
                &sums[sums.partition_point(|change| change.0 <= revision) - 1..]
            }
        }
    }

    /// A node has handled an event. The store is at the revision `latest`.
    pub(super) fn follow(
        &mut self,
        node: NodeId,
        latest: Revision,
        config: &Config,
        world: &World<Msg>,
        findings: &mut Findings,
    ) {
        let Some(informer) = informer(world, node) else { return };
        let (mut seen, now, copy) = (self.seen[node.index()], world.now(), &informer.catalog);
        let (name, revision, server) = (&world.info(node).name, copy.revision, informer.server());
        if seen.incarnation != Some(world.incarnation(node)) {
            let floor = if config.latest_lists { latest } else { 0 };
            seen = Seen {
                incarnation: Some(world.incarnation(node)),
                defers: world.timers(node).next().is_none(),
                floor,
                ..Seen::default()
            };
        } else if (revision, server, informer.listing()) == (seen.revision, seen.server, seen.list) {
            return;
        }
        let listed = seen.list.is_some() && informer.listing().is_none();
        if (listed || revision != seen.revision) && revision <= latest {
            let (sum, least) =
                (copy.objects.values().map(checksum).fold(0, u64::wrapping_add), seen.revision.max(seen.floor));
            if revision < least {
                findings.violated(
                    &TRUE,
                    text!("the copy of {name} is at revision {revision}, and must be at {least} or later"),
                );
            } else if sum != self.changes(node, revision)[0].2 {
                findings.violated(&TRUE, text!("{name} has other objects than the store had at revision {revision}"));
            } else if copy.remembered() > config.history as usize {
                findings.violated(&FRUGAL, text!("{name} remembers more than {} changes", config.history));
            }
            seen.moved = now;
        }
        if listed {
            self.listed = now;
        } else if informer.listing() != seen.list {
            let doubled = seen.patience.times(2).min(Span::from_secs(30));
            seen.patience = if seen.list.is_some() && config.list_backoff { doubled } else { config.timeout };
            let source = self.seen[server.index()];
            let able = server == STORE || revision == 0 && config.latest_lists || source.revision >= revision.max(1);
            let again = world.fault_free_since().is_some_and(|healed| healed < seen.asked.0) && seen.list.is_none();
            let few = latest.saturating_sub(revision) + 20 < config.history.into();
            seen.asked = (now, able);
            seen.needless = if again && few { seen.needless + 1 } else { 0 };
            if seen.needless > 10 {
                findings.violated(
                    &FRUGAL,
                    text!("{name} lists again and again, and has missed fewer than {} changes", config.history),
                );
            }
        }
        let is_exact = !seen.defers && world.steady_clock(node).as_nanos() == now.as_nanos() && now > Time::ZERO;
        if informer.listing() != seen.list
            && is_exact
            && let Some((_, Some(due))) = world.timers(node).find(|(timer, _)| *timer == Timer::Silence)
        {
            let (waits, least) = (due.since(now), if listed { config.silence } else { seen.patience });
            if waits < least / 2 {
                findings.violated(&FRUGAL, text!("{name} will ask again after {waits}, and must wait for {least}"));
            }
        }
        self.newest = self.newest.max(revision);
        if server != seen.server {
            self.turned = now;
        }
        self.seen[node.index()] = Seen { revision, server, list: informer.listing(), ..seen };
    }

    /// The nodes with a copy that run.
    fn running<'a>(&'a self, world: &'a World<Msg>) -> impl Iterator<Item = (NodeId, &'a Seen)> {
        world.ids().zip(&self.seen).skip(1).filter(|(node, _)| world.is_up(*node))
    }

    /// Whether a node that runs lacks a change that is older than this.
    pub(super) fn lag_by(&self, span: Span, world: &World<Msg>) -> bool {
        let mut missed = self.running(world).filter_map(|(_, seen)| self.sums[0].get(seen.revision as usize + 1));
        missed.any(|(_, made, _)| world.now().since(*made) > span)
    }

    /// Whether every node has its list. One whose request was lost may wait long, but must ask again.
    pub(super) fn have_lists(&self, healed: Time, delays: Span, world: &World<Msg>, findings: &mut Findings) -> bool {
        let mut all = true;
        for (node, seen) in self.running(world).filter(|(_, seen)| seen.list.is_some()) {
            let (asked, able) = seen.asked;
            let is_due = able && asked > healed && world.is_up(seen.server);
            if world.now() > asked.max(healed) + delays
                && (is_due || world.timers(node).all(|(timer, _)| timer != Timer::Silence))
            {
                findings
                    .violated(&FRESH, text!("{} asked for a list at {asked}, and gets none", world.info(node).name));
            }
            all = false;
        }
        all
    }

    /// All watches work since `settled`. A gap between messages that overtake each other shows with the next bookmark, so only a
    /// change that travels alone must arrive at once.
    pub(super) fn look(
        &self,
        settled: Time,
        delays: Span,
        config: &Config,
        world: &World<Msg>,
        findings: &mut Findings,
    ) {
        let (now, all) = (world.now(), &self.sums[0]);
        for (node, seen) in self.running(world) {
            let Some((revision, made, _)) = all.get(seen.revision as usize + 1) else { continue };
            let alone = match (self.changes(node, seen.revision), &all[..]) {
                ([_, missed], [.., before, last]) if missed.0 == last.0 && delays < config.bookmarks => {
                    seen.revision == before.0 && settled.max(seen.moved) + delays < last.1
                }
                _ => false,
            };
            let bound = if alone { delays } else { slowly(config.bookmarks).times(2) + delays.times(2) };
            if now > settled.max(*made).max(seen.moved) + bound {
                findings.violated(
                    &FRESH,
                    text!("{} has not seen revision {revision}, which the store made at {made}", world.info(node).name),
                );
            }
        }
    }
}
