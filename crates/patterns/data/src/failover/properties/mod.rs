//! What a failover promises, and under which settings.

mod patience;
mod sessions;

use super::message::{Msg, Write};
use super::{CANDIDACIES, Config, Reads};
use crate::keyspace::{Audit, Guarantee, Key, Load};
use crate::replication::REFUSALS;
use crate::replication::log::Term;
use crate::replication::properties::votes::{ELECTED, ONE_VOTE, Votes};
use crate::replication::properties::{Promises, Quorums, is_quick, lagging, prevailing, running, surviving};
use faultlab_check::{Backlog, Findings, GoodPath, Monitor, Property, Service};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;

const FENCED: Property = Property::always(
    "fences-hold",
    "Epochs and fences only grow, a fenced log does not change, and with fencing a promotion follows the fences of all but `wait` servers",
    "A monitor chooses the new primary by the positions that the fenced servers have reported.",
);

pub(super) fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
    let promises = Promises {
        groups: vec![config.server_ids().collect()],
        wait: config.wait,
        lossless: config.fencing && 2 * config.votes_needed() > config.monitors && !config.persistence.is_lossy(),
        restarts_lose_data: config.persistence.is_lossy(),
        timeout: config.timeout(),
        detection: config.max_lag + config.max_lag / 4,
        recovery: config.down_after.times(6),
        failover: config.down_after.times(if config.monitors == 1 { 4 } else { 10 }),
        retry: config.retry,
        give_up: config.give_up,
        declined: &[REFUSALS],
    };
    let servers = config.server_ids();
    let is_lossy = config.persistence.is_lossy();
    let audit = Audit::new(load, move |world, key| {
        vec![surviving::<Msg>(world, servers.clone(), is_lossy).contents.get(&key).copied()]
    });
    let (servers, timeout) = (config.server_ids(), config.timeout());
    let behind =
        move |world: &World<Msg>| if is_quick(world, timeout) { lagging(world, servers.clone()) } else { Vec::new() };
    let own: [Box<dyn Monitor<Msg>>; 6] = [
        Box::new(audit.promising(Guarantee::NoWriteIsLost, promises.lossless)),
        Box::new(Promotions { config: config.clone(), votes: Votes::default(), known: OrderedMap::new() }),
        Box::new(patience::Patience::new(config)),
        Box::new(GoodPath::default().zero(CANDIDACIES, config.down_after / 2, 1)),
        Box::new(Service::new(config.give_up.times(2), 2).answered_by(|_| true)),
        Box::new(Backlog::new(promises.recovery / 2, behind)),
    ];
    let sessions = (config.reads != Reads::Primary).then(|| Box::new(sessions::Sessions::default()) as _);
    own.into_iter().chain(promises.monitors(config.clone())).chain(sessions).collect()
}

impl Quorums<Msg> for Config {
    fn can_replace(&self, world: &World<Msg>, _: NodeId) -> bool {
        let position = |server: NodeId| world.confirmed(server).log.position();
        let candidates = self.server_ids().filter(|server| world.is_up(*server) && self.may_promote(*server));
        let Some(best) = candidates.map(position).max() else { return false };
        let covered = running(world, self.server_ids().filter(|server| position(*server) <= best));
        running(world, self.monitor_ids()) >= self.votes_needed()
            && (!self.fencing || covered + self.wait >= self.servers)
    }

    fn can_serve(&self, world: &World<Msg>, _: Key) -> bool {
        let primary = prevailing(world, self.server_ids()).position().term.primary;
        // A primary that was fenced serves again only after a failover. Each monitor that is down costs a client one retry.
        world.is_up(primary)
            && self.can_replace(world, primary)
            && running(world, self.monitor_ids()) + 2 >= self.monitors
            && running(world, self.server_ids()) > self.wait.max(self.min_replicas)
    }

    fn must_refuse(&self, world: &World<Msg>, _: NodeId) -> bool {
        running(world, self.server_ids()) <= self.min_replicas
    }
}

/// Reads votes, fences and promotions from the disks.
struct Promotions {
    config: Config,
    votes: Votes,
    /// The term and the fence of each server.
    known: OrderedMap<NodeId, (Term, u64)>,
}

impl Promotions {
    fn wrote(&mut self, (node, name): (NodeId, &str), write: &Write, findings: &mut Findings) {
        let (term, fence) = self.known.entry(node).or_default();
        match *write {
            Write::Vote(epoch, candidate) => self.votes.cast((node, name), epoch, candidate, findings),
            Write::Term(later) if later > *term => {
                *term = later;
                if later.primary == node {
                    self.promoted(name, later, findings);
                }
            }
            Write::Fence(higher) if self.config.fencing && higher > *fence => *fence = higher,
            Write::Log(ref write) if term.epoch >= *fence && write.term() <= *term => {}
            Write::Term(_) | Write::Fence(_) | Write::Log(_) => {
                findings.violated(
                    &FENCED,
                    text!(
                        "{name} writes `{write:?}`, although it is in epoch {} with a fence for epoch {fence}",
                        term.epoch
                    ),
                );
            }
            Write::Received(..) | Write::Start | Write::File(_) => {}
        }
    }

    fn promoted(&self, name: &str, Term { epoch, primary }: Term, findings: &mut Findings) {
        let votes = self.config.monitor_ids().map(|leader| self.votes.voters(epoch, leader).len()).max().unwrap_or(0);
        let needed = self.config.votes_needed() as usize;
        let unfenced = self
            .config
            .server_ids()
            .filter(|server| self.known.get(server).is_none_or(|(_, fence)| *fence < epoch))
            .count();
        if self.config.fencing && unfenced > self.config.wait as usize {
            findings.violated(
                &FENCED,
                text!("{name} was promoted in epoch {epoch}, and {unfenced} servers were not fenced"),
            );
        }
        if votes < needed {
            findings.violated(&ELECTED, text!("{name} was promoted in epoch {epoch} with {votes} of {needed} votes"));
        } else if !self.config.may_promote(primary) {
            findings.violated(&ELECTED, text!("{name} was promoted, although it is not promotable"));
        }
    }
}

impl Monitor<Msg> for Promotions {
    fn claims(&self) -> Vec<Property> {
        vec![ONE_VOTE, ELECTED, FENCED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for &node in world.changed() {
            for write in world.became_confirmed(node) {
                self.wrote((node, &world.info(node).name), write, findings);
            }
        }
    }
}
