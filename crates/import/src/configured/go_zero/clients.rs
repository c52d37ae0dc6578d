//! What a service of go-zero calls. Its author names the keys, so a client is known by the shape of its settings.

use super::{HTTP_TIMEOUT, RPC_TIMEOUT, is_on, shorten, timeout};
use crate::configured::address::{Address, UNKNOWN_HOST};
use crate::declared::{Backend, Component};
use crate::document::Node;
use crate::numbers::duration;
use crate::policy::Failure::{Refused, Reset, Timeout};
use crate::policy::{Backoff, Balancing, Brief, CallProfile, CallSettings, NO_TIMEOUT, Pool, any_of};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedSet;

/// Keys with addresses that no request uses.
const BACKGROUND: [&str; 7] = ["etcd", "consul", "nacos", "telemetry", "prometheus", "devserver", "log"];

/// How many settings are searched. Anchors of YAML could multiply them without end.
const MAX_SEARCHED: usize = 10_000;

pub(super) struct Clients<'c> {
    pub(super) container: Option<&'c Component>,
    /// That of the server. Its calls inherit it.
    pub(super) deadline: Span,
    pub(super) listens: bool,
    pub(super) reads_messages: bool,
}

/// Whether a program has queues, and reads all of them as a member of a group.
pub(super) fn only_consumes(root: &Node) -> bool {
    let sections = root.entries().iter().map(|(key, node)| (&**key, &**node)).chain([("", root)]);
    let mut queues = sections.filter(|(_, node)| node.at("~Brokers").or(node.at("~Topic")).is_some()).peekable();
    queues.peek().is_some() && queues.all(|(key, queue)| is_read(key, queue))
}

/// A producer may have the settings of a consumer, and leave its `Group` unused.
fn is_read(key: &str, queue: &Node) -> bool {
    let key = key.to_lowercase();
    queue.text_at("~Group").is_some() && !["push", "producer", "sender", "writer"].iter().any(|word| key.contains(word))
}

impl Clients<'_> {
    /// The backends of a gateway.
    pub(super) fn upstreams(&self, root: &Node) -> Vec<Backend> {
        let backend = |upstream: &Node| {
            let name = upstream.text_at("~Name");
            let Some(http) = upstream.at("~Http") else { return self.rpc(name, upstream.at("~Grpc")?) };
            let timeout = timeout(http).unwrap_or(HTTP_TIMEOUT).min(self.deadline);
            let policy = CallSettings { timeout: Some(timeout), ..Default::default() };
            Some(Backend { policy, ..server(&self.address(http.at("~Target")?)?, name) })
        };
        root.items_at("~Upstreams").iter().filter_map(|upstream| backend(upstream)).collect()
    }

    /// The clients at any depth, because settings may be grouped, as in `DB: { DataSource: .. }`.
    pub(super) fn all(&self, root: &Node) -> Vec<Backend> {
        let mut backends = Vec::from_iter(self.kafka("", root));
        let mut open: Vec<_> = root.entries().iter().rev().collect();
        let mut searched = 0;
        let mut sources = OrderedSet::new();
        while let Some((key, node)) = open.pop().filter(|_| searched < MAX_SEARCHED) {
            let key = key.to_lowercase();
            if BACKGROUND.iter().any(|word| key.trim_end_matches("conf") == *word) {
                continue;
            }
            let store = self.kafka(&key, node).or_else(|| self.database(&key, node)).or_else(|| self.redis(&key, node));
            let store = store.or_else(|| self.other_store(&key, node)).or_else(|| self.url(&key, node));
            match store.or_else(|| self.rpc(Some(key.trim_end_matches("conf")), node)) {
                // go-zero keeps one pool for each data source.
                Some(backend) if backend.policy.pool.is_some() && !sources.insert(node.peek()) => {}
                Some(backend) => backends.push(backend),
                None => open.extend(node.entries().iter().rev()),
            }
            searched += node.entries().len();
        }
        backends
    }

    /// The text of a setting, with variables such as `${DB_HOST}` taken from the container.
    fn address(&self, node: &Node) -> Option<String> {
        let mut parts = node.text()?.split('$');
        let mut text = parts.next()?.to_owned();
        for part in parts {
            let (variable, rest) = part.trim_start_matches('{').split_once('}').unwrap_or((part, ""));
            let value =
                self.container.and_then(|container| container.environment().rfind(|(name, _)| name == variable));
            text += &value.map_or_else(|| format!("${part}"), |(_, value)| format!("{value}{rest}"));
        }
        if Address::of(&text).is_variable() {
            node.ignore(UNKNOWN_HOST);
        }
        Some(text)
    }

    /// The addresses of a list, with commas between them.
    fn addresses(&self, list: &Node) -> Option<String> {
        let all: Vec<String> = list.items().iter().filter_map(|address| self.address(address)).collect();
        (!all.is_empty()).then(|| all.join(","))
    }

    fn rpc(&self, name: Option<&str>, node: &Node) -> Option<Backend> {
        // go-zero takes the first of the three that is set.
        let target = node.at("~Endpoints").and_then(|list| self.addresses(list));
        let target = target.or_else(|| self.address(node.at("~Target")?).filter(|target| !target.is_empty()));
        let backend = match target {
            Some(target) => Backend { is_pinned: !target.contains(['/', ',']), ..server(&target, name) },
            None => {
                let key = self.address(node.at("~Etcd.Key")?)?;
                Backend { host: key.clone(), name: key, ..Backend::default() }
            }
        };
        let mut policy = CallSettings {
            profile: Some(CallProfile::GoZero),
            timeout: if is_on(node, "Timeout") { timeout(node) } else { Some(NO_TIMEOUT) },
            balancer: node.at("~BalancerName").and_then(|name| name.parsed(balancer)),
            ..Default::default()
        };
        if !is_on(node, "Breaker") {
            policy.profile = Some(CallProfile::GrpcGo);
            policy.timeout.get_or_insert(RPC_TIMEOUT);
            policy.balancer.get_or_insert(Balancing::P2cEwma);
        }
        shorten(&mut policy, self.deadline);
        Some(Backend { policy, ..backend })
    }

    fn kafka(&self, key: &str, node: &Node) -> Option<Backend> {
        let brokers = node
            .at("~Brokers")
            .or(node.at("~Addrs").filter(|_| key.contains("kafka") || node.at("~Topic").is_some()))?;
        if is_read(key, node) && self.listens && !self.reads_messages {
            brokers.ignore("the service answers requests, so the messages that it also reads are left out");
            return None;
        }
        Some(Address::of(&self.addresses(brokers)?).store("kafka", CallSettings::default()))
    }

    /// A section with the name of a store, for a client that is not go-zero's.
    fn other_store(&self, key: &str, node: &Node) -> Option<Backend> {
        let name = key.trim_end_matches("config").trim_end_matches("conf");
        let product = crate::declared::store(match name {
            "es" => "elasticsearch",
            "rabbit" | "rabbitsender" => "rabbitmq",
            _ => name,
        })?;
        let keys = ["~Host", "~Hosts", "~Addr", "~Address", "~Addresses", "~Endpoint", "~Url", "~Urls", "~Uri"];
        let server = keys.into_iter().find_map(|key| node.at(key)).or(node.items().first().map(|_| node))?;
        let address = self.addresses(server).or_else(|| self.address(server))?;
        Some(Address::of(&address).store(product, CallSettings::default()))
    }

    /// A store or a service of the project that a single setting names, such as `MqUrl: amqp://broker`.
    fn url(&self, key: &str, node: &Node) -> Option<Backend> {
        let (scheme, _) = node.peek()?.split_once("://")?;
        if let Some(product) = crate::declared::store(scheme) {
            return Some(Address::of(&self.address(node)?).store(product, CallSettings::default()));
        }
        let url = node.peek().filter(|url| !crate::declared::hosts(key, url).is_empty() && !key.contains("notify"))?;
        let is_inner = Address::of(url).is_named() && !Address::of(url).host.contains('.');
        is_inner.then(|| Some(Address::of(&self.address(node)?).service(key)))?
    }

    /// The pool is that of `core/stores/sqlx/sqlmanager.go`.
    fn database(&self, key: &str, node: &Node) -> Option<Backend> {
        let text = node.peek()?;
        let is_source = key.ends_with("datasource") || key == "dsn" || text.contains("@tcp(");
        if !is_source && !["mongodb://", "postgres://", "postgresql://"].iter().any(|scheme| text.starts_with(scheme)) {
            return None;
        }
        let source = self.address(node)?;
        let timeout = source.split(['?', '&']).find_map(|option| duration(option.strip_prefix("readTimeout=")?));
        let lower = source.to_lowercase();
        if lower.matches("timeout").count() + lower.matches("poolsize").count() > usize::from(timeout.is_some()) {
            node.ignore("of the timeouts and pool sizes among its options, only `readTimeout` is read");
        }
        let timeout = timeout.filter(|time| !time.is_zero()).unwrap_or(NO_TIMEOUT);
        let policy = CallSettings { timeout: Some(timeout.min(self.deadline)), ..Default::default() };
        let pool = Pool { size: 64, wait: self.deadline, lifetime: Some(Span::from_secs(60)), ..Pool::default() };
        let pooled = CallSettings { pool: Some(Brief(pool)), ..policy };
        let address = Address::of(&source);
        Some(match source.split(' ').find_map(|word| word.strip_prefix("host=")) {
            Some(host) => Address::of(host).store("postgres", pooled),
            None if source.starts_with("postgres") => address.store("postgres", pooled),
            None if source.starts_with("mongodb") => address.store("mongodb", policy),
            None if source.contains("@tcp(") => address.store("mysql", pooled),
            None => {
                node.ignore("it names no server, so MySQL is a guess");
                Address::of("").store("mysql", pooled)
            }
        })
    }

    /// The policy is that of go-redis, with the retries of `core/stores/redis/redisclientmanager.go`.
    fn redis(&self, key: &str, node: &Node) -> Option<Backend> {
        if !key.contains("redis") && !key.contains("cache") {
            return None;
        }
        let first = node.items().first().map_or(node, |first| first);
        let address = self.address(first.at("~Host")?)?;
        let shards = node.items().iter().filter_map(|shard| shard.text_at("~Host")).count() as u64;
        let shards = shards.max(address.split(',').count() as u64);
        if shards > 1 {
            node.ignore(
                "its first node stands for all here: an instance each, unless a container says how many there are",
            );
        }
        let policy = CallSettings {
            timeout: Some(Span::from_secs(3).min(self.deadline)),
            retries: Some(3),
            total_timeout: Some(self.deadline),
            retry_on: any_of(&[Refused, Reset, Timeout]),
            // go-redis waits at least 8 ms, and at most 24, 40 and 72 ms.
            backoff: Some(Brief(Backoff { first: Span::from_millis(24), jitter: true, ..Backoff::default() })),
            balancer: (shards > 1).then_some(Balancing::RingHash),
            ..Default::default()
        };
        Some(Backend { instances: (shards > 1).then_some(shards), ..Address::of(&address).store("redis", policy) })
    }
}

fn balancer(name: &str) -> Option<Balancing> {
    match name {
        "p2c_ewma" | "" => Some(Balancing::P2cEwma),
        "consistent_hash" => Some(Balancing::RingHash),
        "round_robin" => Some(Balancing::RoundRobin),
        "pick_first" => Some(Balancing::First),
        _ => None,
    }
}

/// The server in `10.0.0.1:2001,10.0.0.2:2001`, `k8s://shop/order-rpc:2001` or `etcd://etcd:2379/order.rpc`.
fn server(target: &str, name: Option<&str>) -> Backend {
    let last = target.split('?').next().and_then(|path| path.rsplit('/').next()).unwrap_or_default();
    let address = Address::of(if target.starts_with("http") { target } else { last });
    let by_port = format!("upstream-{}", address.port.unwrap_or(80));
    let instances = last.split(',').count() as u64;
    let mut backend = address.service(name.unwrap_or(&by_port));
    if let Some((namespace, _)) = target.strip_prefix("k8s://").and_then(|rest| rest.split_once('/')) {
        backend.host = format!("{}.{namespace}.svc", backend.host);
        backend.servers = [backend.host.clone()].into();
    }
    Backend { instances: (instances > 1).then_some(instances), ..backend }
}
