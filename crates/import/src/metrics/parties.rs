//! Which callers and servers of the series are one service. Labels give each a name, and often a namespace and a workload.

use super::series::Series;
use crate::declared::{first_label, is_telemetry};
use crate::numbers::list;
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// One end of a call. What no label says is empty.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Party {
    pub(super) service: String,
    pub(super) namespace: String,
    workload: String,
    /// Whether it is named after a database, which often has the name of its service.
    pub(super) is_database: bool,
}

impl Party {
    pub(super) fn of(service: &str, series: &Series, namespace: &[&str], workload: &[&str]) -> Self {
        let label = |names| series.label(names).unwrap_or_default().to_owned();
        Self { service: service.to_owned(), namespace: label(namespace), workload: label(workload), is_database: false }
    }

    pub(super) fn of_workload(name: &str, namespace: &str) -> Self {
        Self {
            service: name.to_owned(),
            namespace: namespace.to_owned(),
            workload: name.to_owned(),
            is_database: false,
        }
    }

    /// Whether both may be in one namespace.
    fn is_near(&self, other: &Self) -> bool {
        self.namespace == other.namespace || self.namespace.is_empty() || other.namespace.is_empty()
    }

    pub(super) fn is_monitoring(&self) -> bool {
        is_telemetry(&self.service) || words::is(&self.namespace, "monitoring observability telemetry tracing logging")
    }
}

/// The service of a party in the scenario.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Named {
    pub(super) name: String,
    pub(super) namespace: String,
    pub(super) workloads: Vec<String>,
    pub(super) note: Option<String>,
    /// How many pods report it, if that is known.
    pub(super) pods: u64,
}

/// Tells whether the manifests have these workloads as different services, as when a route gives each its own share.
pub(crate) type AreApart<'a> = &'a dyn Fn(&[&str]) -> bool;

/// Calls that reach no pod have no label of one. Up to this share of them count for the busiest workload.
const UNLABELLED: f64 = 0.01;

/// Workloads without a common label `app` are one service if they share their only Service. `asked` has each party with a Service
/// through which it is called.
fn shared_services<'p>(asked: &[(&'p Party, &'p str)]) -> OrderedMap<[&'p str; 2], &'p str> {
    let mut hosts: OrderedMap<[&str; 2], OrderedSet<&str>> = OrderedMap::new();
    let mut workloads: OrderedMap<[&str; 2], OrderedSet<&str>> = OrderedMap::new();
    for (party, host) in asked.iter().filter(|(party, _)| party.service == party.workload) {
        let name = first_label(host);
        hosts.entry([&party.namespace, &party.service]).or_default().insert(name);
        workloads.entry([&party.namespace, name]).or_default().insert(&party.service);
    }
    workloads.retain(|[namespace, _], all| all.len() > 1 && all.iter().all(|it| hosts[&[*namespace, *it]].len() == 1));
    workloads.into_iter().flat_map(|([home, name], all)| all.into_iter().map(move |it| ([home, it], name))).collect()
}

/// Whether workloads with one label `app` are different programs, as those of one Helm chart are. These share no Service.
fn have_own_services(parties: &[&Party], asked: &[(&Party, &str)]) -> bool {
    let mut workloads: OrderedMap<&str, OrderedSet<&str>> = OrderedMap::new();
    for (party, host) in asked.iter().filter(|(party, _)| parties.contains(party) && !party.workload.is_empty()) {
        workloads.entry(host).or_default().insert(&party.workload);
    }
    let has_versions = parties.iter().any(|party| words::last_is(&party.workload, words::VERSIONS));
    !workloads.is_empty() && !has_versions && workloads.values().all(|behind| behind.len() == 1)
}

/// Names all parties, each of which is given with its calls.
pub(super) fn name<'p>(
    calls: &OrderedMap<&'p Party, f64>,
    asked: &[(&'p Party, &'p str)],
    are_apart: AreApart,
) -> OrderedMap<&'p Party, Named> {
    let shared = shared_services(asked);
    let programs: OrderedSet<&str> = calls.keys().filter(|it| !it.is_database).map(|it| &*it.service).collect();
    let mut services: OrderedMap<String, Vec<&Party>> = OrderedMap::new();
    // A sum may keep the label `app` of only one end.
    let labelled = calls.keys().filter(|party| !party.workload.is_empty() && party.service != party.workload);
    let apps: OrderedMap<&str, &Party> = labelled.map(|party| (&*party.workload, *party)).collect();
    // Calls that reach no pod are known only by their Service, which may have another name than its pods.
    let with_pods = asked.iter().filter(|(party, _)| !party.workload.is_empty());
    let behind: OrderedMap<&str, &Party> = with_pods.map(|(party, host)| (first_label(host), *party)).collect();
    for original in calls.keys() {
        let party = behind
            .get(&*original.service)
            .filter(|_| original.workload.is_empty())
            .filter(|other| other.is_near(original))
            .unwrap_or(original);
        let app =
            apps.get(&*party.service).filter(|_| party.service == party.workload).filter(|other| other.is_near(party));
        let service = shared.get(&[&*party.namespace, &party.service]).copied();
        let service = app.map(|other| &*other.service).or(service).unwrap_or(&party.service);
        // A service graph names the server of a call by its host if it has missed the span of that.
        let is_host = service.contains(".svc") || !service.contains('.') && service.contains(':');
        let named = service.split(['.', ':']).next().filter(|name| is_host && programs.contains(name));
        let service = named.unwrap_or(service);
        let ending = if party.is_database && programs.contains(service) { "-db" } else { "" };
        services.entry(format!("{service}{ending}")).or_default().push(original);
    }
    let busiest = |parties: &[&'p Party], label: fn(&'p Party) -> &'p str| {
        let labelled = parties.iter().filter(|party| !label(party).is_empty());
        labelled.max_by(|one, other| calls[*one].total_cmp(&calls[*other])).map_or("", |party| label(party))
    };
    let mut names = OrderedMap::new();
    for (service, parties) in services {
        let usual = busiest(&parties, |party| &party.namespace);
        let mut namespaces: OrderedMap<&str, Vec<&Party>> = OrderedMap::new();
        for party in parties {
            namespaces
                .entry(if party.namespace.is_empty() { usual } else { &party.namespace })
                .or_default()
                .push(party);
        }
        for (namespace, parties) in &namespaces {
            let workloads = parties.iter().map(|party| &*party.workload).filter(|workload| !workload.is_empty());
            let workloads = Vec::from_iter(OrderedSet::from_iter(workloads));
            let all: f64 = parties.iter().map(|party| calls[party]).sum();
            let unlabelled: f64 = parties.iter().filter(|it| it.workload.is_empty()).map(|party| calls[party]).sum();
            let has_versions = workloads.len() > 1;
            let is_split = has_versions
                && unlabelled <= UNLABELLED * all
                && (are_apart(&workloads) || have_own_services(parties, asked));
            let note = (has_versions && !is_split).then(|| {
                format!("Its workloads are one service here, and stand in for each other: {}.", list(&workloads))
            });
            for party in parties {
                let name = match &*party.workload {
                    _ if !is_split => &service,
                    "" => busiest(parties, |party| &party.workload),
                    workload => workload,
                };
                let own = workloads.iter().filter(|workload| !is_split || **workload == name);
                let workloads = own.map(|workload| (*workload).to_owned()).collect();
                let name = if namespaces.len() > 1 { format!("{name}.{namespace}") } else { name.to_owned() };
                names.insert(
                    *party,
                    Named { name, namespace: (*namespace).to_owned(), workloads, note: note.clone(), pods: 0 },
                );
            }
        }
    }
    names
}
