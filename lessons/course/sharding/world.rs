//! A shop reads each of 100 keys once a second. After a miss it asks the database, and fills the caches. After 6 s their number changes.

use super::{PART, Point};
use crate::prelude::*;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::ordered::Sorting;

const KEYS: u64 = 100;
/// How many caches there are at first, and at most.
const AT_FIRST: u64 = 4;
const MOST: u64 = 5;
/// How many points each has on the ring.
const POINTS: u64 = 16;

counters! {
    /// Reads that a cache answered
    HITS = "hits";
    /// Reads that went to the database, after the first second had filled the caches
    MISSES = "misses";
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Get(u64),
    Miss(u64),
    Put(u64),
}

protocol!(Msg);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Cache(OrderedSet<u64>);

impl Actor<Msg> for Cache {
    fn on_message(&mut self, shop: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Get(key) if self.0.contains(&key) => ctx.count(HITS, 1),
            Msg::Get(key) => ctx.send(shop, Msg::Miss(key)),
            Msg::Put(key) => _ = self.0.insert(key),
            Msg::Miss(_) => {}
        }
    }
}

fn hash(value: &impl std::hash::Hash) -> i64 {
    (Digest::of(value) % 1_000_000) as i64
}

/// The ring of so many servers. A server's points do not depend on the others.
fn ring(servers: u64) -> Vec<Point> {
    let points =
        (0..servers * POINTS).map(|point| Point { position: hash(&("point", point)), server: (point / POINTS) as i64 });
    let mut ring: Vec<Point> = points.collect();
    ring.order_by_key(|point| point.position);
    ring
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Shop {
    version: Version,
    ring: Vec<Point>,
    servers_later: u64,
    copies: i64,
    reads: u64,
}

impl Shop {
    fn send(&self, server: i64, message: Msg, ctx: &mut Context<Msg>) {
        match self.ring.iter().any(|point| point.server == server) {
            true => ctx.send(NodeId(server as u32), message),
            false => ctx.count(MISSES, 1),
        }
    }
}

impl Actor<Msg> for Shop {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_secs(1) / KEYS);
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        if self.reads == 6 * KEYS {
            self.ring = ring(self.servers_later);
        }
        let key = 100 + self.reads % KEYS;
        self.reads += 1;
        self.send(PART.get(self.version).owner(&self.ring, hash(&key)), Msg::Get(key), ctx);
        self.on_start(ctx);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let Msg::Miss(key) = message else { return };
        // An answer takes up to two reads' time.
        ctx.count(MISSES, u64::from(self.reads > KEYS + 2));
        for server in PART.get(self.version).replicas(&self.ring, hash(&key), self.copies) {
            self.send(server, Msg::Put(key), ctx);
        }
    }

    fn show(&self, (): &()) -> Vec<Line> {
        vec![Line::new("servers on the ring", (self.ring.len() as u64 / POINTS).to_string())]
    }
}

const SERVERS_LATER: Number = Number { name: "servers_later", default: MOST, min: 1, max: MOST };
const COPIES: Number = Number { name: "copies", default: 1, min: 1, max: MOST };

pub(super) struct Caches;

impl Small for Caches {
    type Protocol = Msg;
    type Config = Numbered;

    const NAME: &'static str = "sharding";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Numbered) -> Vec<SettingProblem> {
        [PART.problems(&config.version), config.problems(&[SERVERS_LATER, COPIES])].concat()
    }

    fn cluster(config: &Numbered) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        (0..MOST).for_each(|number| cluster.server(format!("cache{number}"), Cache(OrderedSet::new())));
        let (servers_later, copies) = (config.get(SERVERS_LATER), config.get(COPIES) as i64);
        cluster.client("shop", Shop { version, ring: ring(AT_FIRST), servers_later, copies, reads: 0 });
        cluster
    }

    fn monitors(_: &Numbered) -> Vec<AnyMonitor> {
        Vec::new()
    }
}
