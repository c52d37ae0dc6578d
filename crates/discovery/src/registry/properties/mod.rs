//! What registries promise, watched from outside.
//!
//! Some claims are strict: they hold at every moment, whatever fails. Some name a time, and no time can be kept while messages
//! get lost and servers are down; these count only what passes in the [`calm`]. What the monitor knows of the truth it has
//! from the actors' own memories and from the messages that registries received: `accounts` counts those.
//!
//! | file | claims |
//! |---|---|
//! | [`leases`] | no lease outlives its bound; mass expiry is refused |
//! | [`departures`] | instances leave a list for a reason; renewed leases are kept |
//! | [`history`] | lists follow the history; unmarked lists are fresh; the departed stay away |
//! | [`clients`] | clients never run out; only the right instance answers; in the calm every call is served |
//! | `news` | clients that wait for changes hear of them at once |
//! | [`visible`] | the new become visible, and clients forget who is gone |
//! | [`checks`] | checks need a row |
//! | [`records`] | a zone's records never go back, and keep their answers |
//! | `conduct` | each node does what its settings say, judged by what it receives and sends |
//!
//! `quiescence` says what a registry still waits for.

mod accounts;
pub mod calm;
pub mod checks;
pub mod clients;
pub(super) mod conduct;
pub mod departures;
pub mod history;
pub mod leases;
mod news;
pub(super) mod quiescence;
pub mod records;
pub mod visible;

use super::client::Client;
use super::config::Config;
use super::instance::Instance;
use super::layout::Layout;
use super::message::{Msg, Wish};
use super::revision::Mark;
use super::server::{Received, Server};
use super::workload::Load;
use accounts::Account;
use calm::Calm;
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;

/// A registry at the last look.
#[derive(Clone, Copy, PartialEq)]
struct Seen {
    list: (u32, Mark),
    leads: Option<u64>,
    received: Option<Received>,
    sweeps: u64,
}

/// Watches a whole cluster.
pub struct Watchman {
    layout: Layout,
    calm: Calm,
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
            calm: Calm::default(),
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
            let seen = Seen { list, leads: server.leads(), received: server.received(), sweeps: server.heard().looks };
            let before = self.servers[node.index()].replace(seen);
            if before == Some(seen) {
                return;
            }
            self.calm.look_at(node, server);
            let account = self.accounts.entry(node).or_default();
            account.look_at(world, node, server, self.period);
            self.news.look_at_server(world, node, server);
            self.leases.look_at(world, node, (server, account), &self.calm, findings);
            let changed = before.is_none_or(|before| before.list != list);
            if changed || account.news().is_some_and(|news| news.wish == Wish::Deregister) {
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
        self.calm.step(world, self.layout);
        for node in world.changed() {
            self.look(world, *node, findings);
        }
        if !world.history().is_empty() {
            self.clients.look_at_answers(world, findings);
        }
        self.visible.step(world, &self.calm, findings);
        self.news.step(world, findings);
    }
}
