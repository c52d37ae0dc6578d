//! What must hold of the revisions that servers keep.

use super::account::Origin;
use super::{ARRIVE, EFFECT, FORWARD, TRUE, Watchman, at_most, name};
use crate::configuration::disk::Write;
use crate::configuration::message::{FIRST, Msg};
use crate::configuration::release::{Mark, Quality};
use crate::configuration::server::Server;
use faultlab_check::Findings;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// The copy of a server, as it was after the last event that changed it.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Copied {
    incarnation: u32,
    mark: Mark,
    /// The newest that it had in any incarnation.
    newest: Mark,
    pub(super) since: Time,
}

impl Watchman {
    /// Follows the book of a server. Of the first server only the durable part counts.
    pub(super) fn look_at_server(&mut self, node: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let Some(book) = world.actor::<Server>(node).and_then(|server| server.book(world.confirmed(node))) else {
            return;
        };
        let (before, mark, incarnation) = (self.copies[node.index()], book.mark(), world.incarnation(node));
        if (mark, incarnation) == (before.mark, before.incarnation) || !world.is_up(node) {
            return;
        }
        self.copies[node.index()] = Copied { incarnation, mark, newest: mark.max(before.newest), since: world.now() };
        let name = name(world, node);
        if node != FIRST && incarnation == before.incarnation && mark < before.mark {
            findings.violated(&FORWARD, text!("{name} had {:?} as revision and stage, and now {mark:?}", before.mark));
        }
        if self.config.chained && node.0 > 1 && mark > self.copies[node.index() - 1].newest {
            findings.violated(&EFFECT, text!("{name} has {} sooner than the server before it in the chain", mark.0));
        }
        let (kept, retention) = (book.kept(), self.config.retention);
        if kept > retention as usize {
            findings.violated(&EFFECT, text!("{name} keeps {kept} revisions, and `retention` is {retention}"));
        }
    }

    /// New values replace one pair of settings and the bad ones. The others stay.
    pub(super) fn look_at_values(&self, write: &Write, findings: &mut Findings) {
        let Write::Release { release, .. } = write else { return };
        let before = self.account.stand(Time::MAX).and_then(|stand| self.account.find(stand.latest));
        let Some(before) = before.map(|entry| &entry.release) else { return };
        let replaced = || before.values.iter().zip(&release.values).filter(|(old, new)| old != new);
        if (replaced().count() < 2 || replaced().filter(|(old, _)| old.quality == Quality::Good).count() > 2)
            && before.version.next() == release.version
            && self.account.origin(release) == Origin::Published
            && release.values.iter().any(|value| value.set_by == release.version)
        {
            findings.violated(&TRUE, text!("a change of two settings led from {before:?} to {release:?}"));
        }
    }

    /// Since when all running servers have the latest book. In a fault-free period each gets it within `copy_every` after its source.
    pub(super) fn copied_since(&self, healed: Time, world: &World<Msg>, findings: &mut Findings) -> Option<Time> {
        let (every, mut since) = (self.config.copy_every, Some(Time::ZERO));
        for node in (0..self.config.servers).map(NodeId).filter(|node| world.is_up(*node)) {
            let source = self.copies[if self.config.chained { node.index().saturating_sub(1) } else { 0 }];
            let copy = self.copies[node.index()];
            let has =
                |copy: Copied, node| copy.incarnation == world.incarnation(node) && copy.mark == self.copies[0].mark;
            since = since.filter(|_| has(copy, node)).map(|since| since.max(copy.since));
            let due = healed.max(source.since) + at_most(every, world) + world.slowest().times(6);
            if copy.mark < source.mark && world.now() > due && (!self.config.chained || source.since > healed) {
                let (name, version, since) = (name(world, node), source.mark.0, source.since);
                findings
                    .violated(&ARRIVE, text!("{name} has not copied {version}, which its source has since {since}"));
            }
        }
        since
    }
}
