//! What can fail in an architecture, and in which ways.

use crate::changes::Intervention;
use crate::what_if::Subject;
use faultlab_architecture::Config;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::sim::names;
use std::collections::BTreeMap;

/// The proxies of a mesh that all services share. They are a service that the file does not list.
const SHARED_PROXY: &str = "mesh-proxy";

/// The words by which a name shows that its service keeps data.
const STORES: &str = "database postgres pg mongo cassandra redis valkey memcached kafka rabbitmq elasticsearch opensearch clickhouse etcd";

/// How a target fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Fault {
    /// Its work takes many times as long.
    Slow,
    /// It answers every request with an error.
    Errors,
    /// It crashes, and starts again.
    Crash,
    /// No message reaches it or leaves it.
    CutOff,
    /// A new version replaces its instances.
    Rollout,
    /// Clients ask several times as often.
    Peak,
    /// The same, after autoscalers have added their instances for it.
    Growth,
    /// A peak that lasts so long that autoscalers can act.
    LongPeak,
    /// The primary of a database is down until a replica has taken over, and for the length of a fault more.
    Failover,
    /// The same with a primary that is cut off.
    SilentFailover,
    /// The primary or the only instance of a store is down for so long that a queue in front of it cannot hide that.
    LongCrash,
}

impl Fault {
    /// The faults that each instance, service, machine and zone gets.
    pub const ALL: &[Self] = &[Self::Slow, Self::Errors, Self::Crash, Self::CutOff];

    /// Its name in tables and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Slow => "slow",
            Self::Errors => "errors",
            Self::Crash => "crash",
            Self::CutOff => "cut off",
            Self::Rollout => "rollout",
            Self::Peak => "peak",
            Self::Failover => "failover",
            Self::SilentFailover => "silent failover",
            Self::Growth => "growth",
            Self::LongPeak => "long peak",
            Self::LongCrash => "long crash",
        }
    }

    pub(super) fn is_failover(self) -> bool {
        matches!(self, Self::Failover | Self::SilentFailover)
    }

    /// Whether it is an event that only prolongs the fault of a row, and so counts as that does.
    pub(super) fn is_long_absence(self) -> bool {
        self.is_failover() || self == Self::LongCrash
    }

    /// What happens to a target, to follow its name.
    pub fn verb(self) -> &'static str {
        match self {
            Self::Slow => "is slow",
            Self::Errors => "returns errors",
            Self::Crash => "crashes",
            Self::CutOff => "is cut off",
            Self::Rollout => "is rolled out",
            Self::Peak => "has a peak",
            Self::Failover => "crashes and fails over",
            Self::SilentFailover => "is cut off and fails over",
            Self::Growth => "grows slowly",
            Self::LongPeak => "has a long peak",
            Self::LongCrash => "stays down",
        }
    }
}

/// How much of the system a target is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Scope {
    /// One instance of a service.
    Instance {
        /// How many instances the service has.
        of: usize,
    },
    /// All instances of a service at once.
    Service {
        /// How many there are.
        of: usize,
    },
    /// The instances of all services in one zone.
    Zone,
    /// Those on one machine.
    Machine,
    /// The load of the whole system.
    Load,
}

impl Scope {
    /// `instance`, `service`, `zone`, `machine` or `load`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Instance { .. } => "instance",
            Self::Service { .. } => "service",
            Self::Zone => "zone",
            Self::Machine => "machine",
            Self::Load => "load",
        }
    }

    pub(super) fn is_place(self) -> bool {
        matches!(self, Self::Zone | Self::Machine)
    }

    /// How many instances the service has, if this is a service or one of its instances.
    pub fn instances(self) -> Option<usize> {
        match self {
            Self::Instance { of } | Self::Service { of } => Some(of),
            Self::Zone | Self::Machine | Self::Load => None,
        }
    }
}

/// Nodes that fail together.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Target {
    /// The name of the instance, the service, the machine or the zone.
    pub name: String,
    /// Which of these it is.
    pub scope: Scope,
    /// A name for its scenario file, which no other target has.
    pub file: String,
    /// What had to be assumed, because the file does not say it.
    pub assumed: Option<String>,
    /// Whether an import has only guessed that it exists, or that requests need it.
    pub is_unconfirmed: bool,
    /// The changes that say this.
    pub(super) setup: Vec<Intervention>,
    /// The services that are affected.
    pub(super) services: Vec<Affected>,
    /// The nodes, as a selector names them.
    pub(super) nodes: Vec<String>,
    /// Which instance of its service it is, from 0 on.
    pub(super) index: usize,
    /// How long it takes to replace its instances.
    pub(super) rollout: Span,
}

/// A service of which a target has instances.
#[derive(Clone, Debug)]
pub(super) struct Affected {
    pub(super) name: String,
    /// How many instances run at first.
    pub(super) running: usize,
    /// How many of them the target has.
    pub(super) failing: usize,
    /// Whether it keeps data, which a further instance would not have.
    pub(super) is_stateful: bool,
    /// Whether it has a primary, and may have replicas.
    pub(super) is_database: bool,
    pub(super) startup: Span,
}

impl Affected {
    /// Whether the target has all its instances.
    pub(super) fn is_whole(&self) -> bool {
        self.failing >= self.running
    }
}

impl Target {
    pub(super) fn new(name: &str, scope: Scope, services: Vec<Affected>, nodes: Vec<String>) -> Self {
        let (name, file, setup) = (name.to_owned(), String::new(), Vec::new());
        Self {
            name,
            scope,
            file,
            assumed: None,
            is_unconfirmed: false,
            setup,
            services,
            nodes,
            index: 0,
            rollout: Span::ZERO,
        }
    }

    /// Whether it is a whole service.
    pub fn is_service(&self) -> bool {
        matches!(self.scope, Scope::Service { .. })
    }

    /// `primary` or `replica`, if it is one of several instances of a database.
    pub fn role(&self) -> Option<&'static str> {
        let is_replicated = matches!(self.scope, Scope::Instance { of } if of != 1) && self.services[0].is_database;
        is_replicated.then_some(if self.index == 0 { "primary" } else { "replica" })
    }

    /// Its name with its scope, such as `shop-1 (1 of 3)`.
    pub fn label(&self) -> String {
        let name = &self.name;
        if let Some(role) = self.role() {
            return format!("{name} ({role})");
        }
        match self.scope {
            Scope::Instance { of: 1 } => format!("{name} (only instance)"),
            Scope::Instance { of } => format!("{name} (1 of {of})"),
            Scope::Service { .. } => format!("{name} (whole service)"),
            Scope::Zone | Scope::Machine | Scope::Load => name.clone(),
        }
    }

    /// What a fault does to it: `all of shop is slow`.
    pub fn happening(&self, fault: Fault) -> String {
        match self.scope {
            Scope::Service { .. } if fault != Fault::Rollout => format!("all of {} {}", self.name, fault.verb()),
            Scope::Zone | Scope::Machine if self.assumed.is_some() => format!("a {} is lost", self.scope.name()),
            _ => format!("{} {}", self.name, fault.verb()),
        }
    }

    /// Its nodes, by the time that they need to start.
    pub(super) fn by_startup(&self) -> BTreeMap<Span, Vec<String>> {
        let mut groups: BTreeMap<Span, Vec<String>> = BTreeMap::new();
        for node in &self.nodes {
            // The longest name is that of its own service: `shop-2` and `shop-proxy-2` both belong to `shop`.
            let is_own =
                |name: &str| node.strip_prefix(name).is_some_and(|rest| rest.is_empty() || rest.starts_with('-'));
            let service = self.services.iter().filter(|it| is_own(&it.name)).max_by_key(|it| it.name.len());
            groups.entry(service.map_or(Span::ZERO, |it| it.startup)).or_default().push(node.clone());
        }
        groups
    }

    /// Whether this is what became of the other in a changed system. An only instance has the name of its service, and gets a number
    /// when a second one joins it.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        match (self.scope, other.scope) {
            (Scope::Instance { .. }, Scope::Instance { .. }) => {
                self.services[0].name == other.services[0].name && self.index == other.index
            }
            (own, others) => own.name() == others.name() && self.name == other.name,
        }
    }
}

/// A service or a queue.
pub(super) struct Service {
    pub(super) affected: Affected,
    /// All its nodes, with those that an autoscaler or a release may start.
    nodes: Vec<String>,
}

/// The instances, services, zones and machines of a scenario. Instances of one service are alike, so the first can stand for all.
pub(super) fn of(subject: &Subject, every_instance: bool) -> Vec<Target> {
    let all = || subject.nodes.iter().map(|node| node.name.as_str());
    let services = services(&subject.config, &all().collect());
    let mut targets = Vec::new();
    for Service { affected, nodes } in &services {
        let Affected { name, running, is_database, .. } = affected;
        if subject.is_replicated(name) {
            targets.push(Target::new(name, Scope::Service { of: 1 }, vec![affected.clone()], nodes.clone()));
            continue;
        }
        // The connections of a pool stay with their replicas, so those are not alike.
        let tried = if every_instance || *is_database { *running } else { (*running).min(1) };
        for (index, node) in nodes.iter().take(tried).enumerate() {
            let own = vec![Affected { failing: 1, ..affected.clone() }];
            targets
                .push(Target { index, ..Target::new(node, Scope::Instance { of: *running }, own, vec![node.clone()]) });
        }
        // A release needs further nodes, which do not run without it.
        let may_grow = subject.service(name).is_some_and(|it| it.scale.is_some()) && nodes.len() > 1;
        if *running != 1 || may_grow {
            // The name of a service means all its instances, unless it also means those of `db2` beside `db`.
            let meant = names::meant(std::slice::from_ref(name), all());
            let is_exact = meant.into_iter().filter(|meant| *meant).count() == nodes.len();
            let nodes = if is_exact { vec![name.clone()] } else { nodes.clone() };
            targets.push(Target::new(name, Scope::Service { of: *running }, vec![affected.clone()], nodes));
        }
    }
    targets.iter_mut().for_each(|target| target.is_unconfirmed = subject.is_unconfirmed(&target.services[0].name));
    let zones = subject.places("zone").filter(|zones| *zones > 1).unwrap_or(0);
    let machines = subject.places("machine").or(subject.last_pinned_machine()).unwrap_or(0);
    for (scope, count) in [(Scope::Zone, zones), (Scope::Machine, machines)] {
        targets.extend((1..=count).filter_map(|number| place(subject, scope, number)));
    }
    targets
}

/// A zone or a machine, unless no instance runs there.
pub(super) fn place(subject: &Subject, scope: Scope, number: usize) -> Option<Target> {
    let services = services(&subject.config, &subject.nodes.iter().map(|node| node.name.as_str()).collect());
    let region = format!("{}-{number}", scope.name());
    let nodes = subject.nodes.iter().filter(|node| node.lies_in(&region));
    let nodes: Vec<String> = nodes.map(|node| node.name.clone()).collect();
    let affected = |Service { affected, nodes: own }: &Service| {
        let here = own.iter().take(affected.running).filter(|node| nodes.contains(node)).count();
        (here > 0).then(|| Affected { failing: here, ..affected.clone() })
    };
    let services: Vec<Affected> = services.iter().filter_map(affected).collect();
    (!services.is_empty()).then(|| Target::new(&format!("{} {number}", scope.name()), scope, services, nodes))
}

/// Gives each target a name for its file.
pub(super) fn name_files<'t>(targets: impl Iterator<Item = (&'static str, &'t mut Target)>) {
    // Some file systems do not tell `Shop` from `shop`.
    let mut taken = OrderedSet::new();
    for (number, (prefix, target)) in targets.enumerate() {
        let safe = |character: char| if character.is_alphanumeric() { character } else { '-' };
        let stem: String = prefix.chars().chain(target.name.chars().map(safe).take(48)).collect();
        let is_free = taken.insert(stem.to_lowercase());
        target.file = if is_free { format!("{stem}.toml") } else { format!("{stem}_{number}.toml") };
    }
}

pub(super) fn services(config: &Config, all: &OrderedSet<&str>) -> Vec<Service> {
    let named = config.services.keys().chain(config.queues.keys()).map(String::as_str).chain([SHARED_PROXY]);
    let service = |name: &str| {
        let numbered = (1..).map(|number| format!("{name}-{number}")).take_while(|node| all.contains(node.as_str()));
        let nodes = if all.contains(name) { vec![name.to_owned()] } else { numbered.collect() };
        let settings = config.services.get(name);
        let is_database = settings.is_some_and(|it| it.database.is_some());
        let running = settings.map_or(nodes.len(), |it| it.instances as usize);
        let affected = Affected {
            name: name.to_owned(),
            running,
            failing: running,
            is_stateful: settings.and_then(|it| it.stateful).unwrap_or(is_database || is_named_store(name)),
            is_database,
            startup: settings.map_or(Span::ZERO, |it| it.startup.max),
        };
        Service { affected, nodes }
    };
    named.map(service).filter(|service| !service.nodes.is_empty()).collect()
}

/// `orders-db`, `userdb`, `mysql` and `redis2` keep data. `db-proxy` and `kafka-consumer` only use something that does.
fn is_named_store(name: &str) -> bool {
    const USERS: [&str; 9] = ["api", "app", "client", "consumer", "producer", "proxy", "service", "ui", "worker"];
    let name = name.to_lowercase();
    let words = || name.split(|character: char| !character.is_alphabetic());
    let is_store = |word: &str| word.ends_with("db") || word.ends_with("sql") || STORES.split(' ').any(|it| it == word);
    words().any(is_store) && !words().any(|word| USERS.contains(&word))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_has_its_own_nodes_and_not_those_of_a_longer_name() {
        let file = toml::from_str("services = { db.instances = 2, db2 = {} }").unwrap();
        // An autoscaler may start the third instance.
        let found = services(&file, &["db-1", "db-2", "db-3", "db2", "users"].into_iter().collect());
        let found: Vec<_> = found.iter().map(|it| (it.affected.running, it.nodes.join(" "))).collect();
        assert_eq!(found, [(2, "db-1 db-2 db-3".to_owned()), (1, "db2".to_owned())]);
    }

    #[test]
    fn a_name_shows_a_store_by_a_whole_word() {
        assert!(["postgres", "orders-db", "userdb", "Redis2", "mysql_primary"].into_iter().all(is_named_store));
        assert!(!["feedback", "upgrade", "db-proxy", "kafka-consumer"].into_iter().any(is_named_store));
    }
}
