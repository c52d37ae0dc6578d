//! What registries promise, watched from outside.
//!
//! Some properties hold at every moment, whatever fails. Others name a time, which cannot be kept while messages are lost and servers
//! are down. These count only the fault-free period, which [`liveness`] measures. The monitor learns the truth from the memory of
//! actors, and from the requests that registries received: `accounts` counts those.
//!
//! | file | properties |
//! |---|---|
//! | [`leases`] | no lease outlives its bound; mass expiry is refused |
//! | [`departures`] | instances leave a list for a reason; renewed leases are kept |
//! | [`history`] | lists follow the history; unmarked lists are fresh; the departed stay away |
//! | [`clients`] | clients never run out; only the right instance answers; without faults every call is served |
//! | `news` | clients that wait for changes hear of them at once |
//! | [`visible`] | the new become visible, and clients forget who is gone |
//! | [`checks`] | checks need a row |
//! | [`records`] | a zone's records never go back, and keep their answers |
//! | `rules` | what every correct node does with one request or timeout |

mod accounts;
pub mod checks;
pub mod clients;
pub mod departures;
pub mod history;
pub mod leases;
pub mod liveness;
mod news;
pub mod records;
pub(super) mod rules;
pub mod visible;

use super::client::Client;
use super::config::{Config, Kind};
use super::instance::Instance;
use super::layout::Layout;
use super::message::{Msg, Request};
use super::revision::Mark;
use super::server::{Received, Server};
use super::workload::Load;
use accounts::Account;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;
use liveness::FaultFree;

/// A registry at the last look.
#[derive(Clone, Copy, PartialEq)]
struct Seen {
    is_up: bool,
    list: (u32, Mark),
    leads: Option<u64>,
    received: Option<Received>,
    sweeps: u64,
}

/// Watches a whole cluster.
pub struct Watchman {
    layout: Layout,
    registry: Kind,
    fault_free: FaultFree,
    servers: Vec<Option<Seen>>,
    accounts: OrderedMap<NodeId, Account>,
    /// Over which period self-preservation counts renewals.
    period: Span,
    leases: leases::Bounds,
    departures: departures::Departures,
    history: history::Histories,
    clients: clients::Calls,
    visible: visible::Arrivals,
    news: news::News,
    checks: checks::Rows,
    records: records::Records,
}

impl Watchman {
    /// Watches the cluster of these settings.
    pub fn new(config: &Config, load: &Load) -> Self {
        let layout = Layout::of(config, load);
        Self {
            layout,
            registry: config.registry,
            fault_free: FaultFree::default(),
            servers: vec![None; config.registries as usize],
            accounts: OrderedMap::new(),
            period: config.preserve_window,
            leases: leases::Bounds::new(config),
            departures: departures::Departures::new(config),
            history: history::Histories::new(config),
            clients: clients::Calls::new(layout),
            visible: visible::Arrivals::new(layout, config),
            news: news::News::new(layout, config),
            checks: checks::Rows::new(config),
            records: records::Records::new(layout, config),
        }
    }

    fn look(&mut self, world: &World<Msg>, node: NodeId, findings: &mut Findings) {
        if world.info(node).client {
            let Some(client) = world.actor::<Client>(node) else { return };
            self.history.look_at_client(world, node, client, findings);
            self.news.look_at_client(world, node, client);
            self.clients.look_at(world, node, client, findings);
        } else if node.index() < self.servers.len() {
            let Some(server) = world.actor::<Server>(node) else { return };
            // Queries and most messages of a log change nothing that is judged here.
            let list = (world.incarnation(node), server.mark());
            let seen = Seen {
                is_up: world.is_up(node),
                list,
                leads: server.leads(),
                received: server.received(),
                sweeps: server.heard().looks,
            };
            let before = self.servers[node.index()].replace(seen);
            if before == Some(seen) {
                return;
            }
            self.fault_free.look_at(node, server);
            let account = self.accounts.entry(node).or_default();
            account.look_at(world, node, server, self.period);
            self.news.look_at_server(world, node, server);
            self.leases.look_at(world, node, (server, account), &self.fault_free, findings);
            let changed = before.is_none_or(|before| before.list != list);
            if changed || account.news().is_some_and(|news| news.wish == Request::Deregister) {
                self.history.look_at_server(world, node, (server, account), &self.departures, findings);
            }
        } else if let Some(instance) = world.actor::<Instance>(node) {
            self.departures.look_at_instance(world, node, instance, &self.accounts, findings);
        } else {
            self.checks.look_at(world, node, findings);
            self.records.look_at(world, node, findings);
        }
    }
}

impl Monitor<Msg> for Watchman {
    fn claims(&self) -> Vec<Property> {
        let claims = [
            leases::CLAIMS,
            departures::CLAIMS,
            history::CLAIMS,
            clients::CLAIMS,
            visible::CLAIMS,
            news::CLAIMS,
            checks::CLAIMS,
            records::CLAIMS,
        ];
        claims.concat()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.fault_free.step(world, self.layout);
        for node in world.changed() {
            self.look(world, *node, findings);
        }
        if !world.history().is_empty() {
            self.clients.look_at_answers(world, findings);
        }
        self.visible.step(world, &self.fault_free, findings);
        self.news.step(world, findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.clients.end(findings);
        self.visible.end(world, findings);
        self.leases.end(world, findings);
        if self.registry != Kind::Raft && self.layout.registries().any(|node| world.incarnation(node) > 0) {
            for property in [departures::KEPT, history::DEPARTED] {
                findings.untested(property, "a registry lost its memory in a crash, and the check excuses that");
            }
        }
    }
}
