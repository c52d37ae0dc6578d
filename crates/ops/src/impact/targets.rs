//! What can fail in an architecture, and in which ways.

use super::cures::Cure;
use crate::changes::get;
use faultlab_core::sim::names;
use faultlab_scenario::AnyScenario;
use toml::{Table, Value};

/// The proxies of a mesh that all services share. They are a service that the file does not list.
const SHARED_PROXY: &str = "mesh-proxy";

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
}

impl Fault {
    /// The faults that each target gets.
    pub const ALL: &[Self] = &[Self::Slow, Self::Errors, Self::Crash, Self::CutOff];

    /// Its name in tables and in JSON.
    pub fn name(self) -> &'static str {
        match self {
            Self::Slow => "slow",
            Self::Errors => "errors",
            Self::Crash => "crash",
            Self::CutOff => "cut off",
        }
    }

    /// What happens to a target, to follow its name.
    pub fn verb(self) -> &'static str {
        match self {
            Self::Slow => "is slow",
            Self::Errors => "returns errors",
            Self::Crash => "crashes",
            Self::CutOff => "is cut off",
        }
    }

    /// The setting of a `[[fault]]`.
    pub(super) fn setting(self, nodes: &[String], slow: u32) -> String {
        let who = Value::from(nodes.to_vec());
        match self {
            Self::Slow => format!("slow = {{ who = {who}, work = {slow} }}"),
            Self::Errors => format!("errors = {{ who = {who} }}"),
            Self::Crash => format!("crash = {who}"),
            Self::CutOff => format!("partition = [{who}, \"rest\"]"),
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
}

impl Scope {
    /// `instance`, `service` or `zone`.
    pub fn name(self) -> &'static str {
        match self {
            Self::Instance { .. } => "instance",
            Self::Service { .. } => "service",
            Self::Zone => "zone",
        }
    }

    /// How many instances the service has, unless this is a zone.
    pub fn instances(self) -> Option<usize> {
        match self {
            Self::Instance { of } | Self::Service { of } => Some(of),
            Self::Zone => None,
        }
    }
}

/// Nodes that fail together.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Target {
    /// The name of the instance, the service or the zone.
    pub name: String,
    /// Which of these it is.
    pub scope: Scope,
    /// The services that are affected, each with the number of its instances.
    pub(super) services: Vec<(String, usize)>,
    /// The nodes, as a selector names them.
    pub(super) nodes: Vec<String>,
    /// A name for its scenario file, which no other target has.
    pub file: String,
}

impl Target {
    /// Whether it is a whole service.
    pub fn is_service(&self) -> bool {
        matches!(self.scope, Scope::Service { .. })
    }

    /// Its name with its scope, such as `shop-1 (1 of 3)`.
    pub fn label(&self) -> String {
        let name = &self.name;
        match self.scope {
            Scope::Instance { of: 1 } => format!("{name} (only instance)"),
            Scope::Instance { of } => format!("{name} (1 of {of})"),
            Scope::Service { .. } => format!("{name} (whole service)"),
            Scope::Zone => name.clone(),
        }
    }

    /// The same target in the cured system. An only instance has the name of its service, and gets a number when a second one joins it.
    pub(super) fn after(&self, cure: &Cure) -> Self {
        let renamed = |node: &String| match cure.enlarged.iter().find(|service| *service == node) {
            Some(service) if !self.is_service() => format!("{service}-1"),
            _ => node.clone(),
        };
        Self { nodes: self.nodes.iter().map(renamed).collect(), ..self.clone() }
    }
}

/// A service or a queue.
struct Service {
    name: String,
    /// How many instances run at first.
    running: usize,
    /// All its nodes, with those that an autoscaler or a release may start.
    nodes: Vec<String>,
}

/// The instances, services and zones of a scenario. Instances of one service are alike, so the first can stand for all.
pub(super) fn of(file: &Table, scenario: &dyn AnyScenario, every_instance: bool) -> Vec<Target> {
    let all: Vec<String> = scenario.nodes().into_iter().map(|(name, _)| name).collect();
    let services = services(file, &all);
    let mut targets = Vec::new();
    let mut add = |name: String, scope, services, nodes| {
        let letter = |letter: char| if letter.is_alphanumeric() { letter } else { '-' };
        let mut stem: String = name.chars().map(letter).take(48).collect();
        // Some file systems do not tell `Shop` from `shop`.
        if targets.iter().any(|other: &Target| other.file.eq_ignore_ascii_case(&format!("{stem}.toml"))) {
            stem = format!("{stem}_{}", targets.len());
        }
        targets.push(Target { name, scope, services, nodes, file: format!("{stem}.toml") });
    };
    for Service { name, running, nodes } in &services {
        let own = || vec![(name.clone(), *running)];
        for node in nodes.iter().take(if every_instance { *running } else { (*running).min(1) }) {
            add(node.clone(), Scope::Instance { of: *running }, own(), vec![node.clone()]);
        }
        if nodes.len() > 1 || *running == 0 {
            // The name of a service means all its instances, unless it also means those of `db2` beside `db`.
            let meant = names::meant(std::slice::from_ref(name), all.iter().map(String::as_str));
            let is_exact = meant.into_iter().filter(|meant| *meant).count() == nodes.len();
            let nodes = if is_exact { vec![name.clone()] } else { nodes.clone() };
            add(name.clone(), Scope::Service { of: *running }, own(), nodes);
        }
    }
    let zones = get(file, &["config", "zones"]).and_then(Value::as_integer).map_or(1, |zones| zones as usize);
    for zone in (0..zones).filter(|_| zones > 1) {
        let nodes = services.iter().flat_map(|service| service.nodes.iter().skip(zone).step_by(zones));
        let present = services.iter().filter(|service| service.running > zone);
        let present: Vec<_> = present.map(|service| (service.name.clone(), service.running)).collect();
        if !present.is_empty() {
            add(format!("zone {}", zone + 1), Scope::Zone, present, nodes.cloned().collect());
        }
    }
    targets
}

fn services(file: &Table, all: &[String]) -> Vec<Service> {
    let listed = |table: &str| get(file, &["config", table]).and_then(Value::as_table).into_iter().flatten();
    let mut named: Vec<&str> = listed("services").chain(listed("queues")).map(|(name, _)| name.as_str()).collect();
    if named.is_empty() {
        // A file that lists no service has the default one.
        named.push("service");
    }
    named.push(SHARED_PROXY);
    let service = |name: &str| {
        let numbered = (1..).map(|number| format!("{name}-{number}")).take_while(|node| all.contains(node));
        let nodes = if all.iter().any(|node| node == name) { vec![name.to_owned()] } else { numbered.collect() };
        let running = get(file, &["config", "services", name, "instances"]).and_then(Value::as_integer);
        Service { name: name.to_owned(), running: running.map_or(nodes.len(), |running| running as usize), nodes }
    };
    named.into_iter().map(service).filter(|service| !service.nodes.is_empty()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_service_has_its_own_nodes_and_not_those_of_a_longer_name() {
        let file = toml::toml! {
            [config.services]
            db = { instances = 2 }
            db2 = {}
        };
        // An autoscaler may start the third instance.
        let found = services(&file, &["db-1", "db-2", "db-3", "db2", "users"].map(str::to_owned));
        let found: Vec<_> =
            found.iter().map(|service| (&*service.name, service.running, service.nodes.join(" "))).collect();
        assert_eq!(found, [("db", 2, "db-1 db-2 db-3".to_owned()), ("db2", 1, "db2".to_owned())]);
    }
}
