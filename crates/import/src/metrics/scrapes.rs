//! Series that count the same requests: two jobs may scrape one pod, and two servers of Prometheus may stand in for each other.
//!
//! Each of them adds labels of its own choice, so two copies cannot be known by having equal labels.

use super::Reading;
use super::parties::Party;
use super::series::Series;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// The labels that tell the servers of a pair apart, and those that tell the ways to one pod apart.
const OF_SERVERS: [&str; 3] = ["prometheus_replica", "replica", "__replica__"];
const OF_TARGETS: [&str; 5] = ["prometheus", "job", "instance", "container", "endpoint"];

/// The labels by which a central server tells clusters and environments apart.
const OF_SITES: [&str; 9] = [
    "cluster",
    "destination_cluster",
    "cluster_name",
    "k8s_cluster_name",
    "region",
    "cloud_region",
    "env",
    "environment",
    "deployment_environment",
];

#[derive(Debug, Default)]
pub(super) struct Scrapes {
    /// The values of each of these labels.
    sites: OrderedMap<&'static str, OrderedSet<String>>,
    /// The values of the labels of the scrape that came first. It has all statuses and buckets.
    first: OrderedMap<Counter, Vec<String>>,
}

/// What one pod counts of the calls between two parties.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Counter {
    calls: (String, bool, Party, Party, usize),
    pod: Option<String>,
    site: Vec<String>,
    /// The pod that replaces one of a StatefulSet has its name and another address.
    has_ended: bool,
    period: usize,
}

pub(super) fn site(series: &Series) -> Vec<String> {
    OF_SITES.iter().filter_map(|label| series.label(&[label])).map(str::to_owned).collect()
}

impl Scrapes {
    /// Whether an earlier series has counted the requests of this one.
    pub(super) fn repeats(&mut self, series: &Series, pod: Option<&str>, reading: &Reading) -> bool {
        let counter = Counter {
            calls: (series.name.clone(), series.has("le"), reading.from.clone(), reading.to.clone(), reading.end),
            pod: pod.map(str::to_owned),
            site: site(series),
            has_ended: series.has_ended,
            period: series.period,
        };
        // Without a pod, two jobs may have different ones.
        let labels = OF_SERVERS.iter().chain(OF_TARGETS.iter().filter(|_| pod.is_some()));
        let scrape: Vec<String> = labels.map(|label| series.label(&[label]).unwrap_or_default().to_owned()).collect();
        *self.first.entry(counter).or_insert_with(|| scrape.clone()) != scrape
    }

    /// Remembers where a series is from.
    pub(super) fn add_site(&mut self, series: &Series) {
        for (label, value) in OF_SITES.into_iter().filter_map(|label| Some((label, series.label(&[label])?))) {
            self.sites.entry(label).or_default().insert(value.to_owned());
        }
    }

    /// A note if the series are from several sites.
    pub(super) fn several_sites(&self) -> Option<String> {
        let (label, values) = self.sites.iter().find(|(_, values)| values.len() > 1)?;
        let value = values.first()?;
        Some(format!(
            "The series are from several clusters or environments, and are added up. Ask for one, as in `{{{label}={value:?}}}`."
        ))
    }

    /// Whether the same calls have series with and without a pod, as when a federation adds its sums.
    pub(super) fn have_sums_beside_parts(&self) -> bool {
        let mut pairs = self.first.keys().zip(self.first.keys().skip(1));
        pairs.any(|(one, next)| one.calls == next.calls && one.pod.is_none() && next.pod.is_some())
    }
}
