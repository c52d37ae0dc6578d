//! The attributes of spans that matter here. The names are those of OpenTelemetry's conventions, of OpenTracing's, and of Zipkin's.

use crate::json::{Many, Word};
use serde::de::{self, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use std::fmt;

pub(super) const STORES: &[&str] = &["db.system.name", "db.system", "messaging.system", "db.type"];
pub(super) const HOSTS: &[&str] = &[
    "server.address",
    "net.peer.name",
    "peer.hostname",
    "net.sock.peer.name",
    "http.host",
    "upstream_cluster.name",
    "upstream_cluster",
    "peer.address",
];
pub(super) const PORTS: &[&str] = &["server.port", "net.peer.port", "peer.port"];
pub(super) const NUMBERS: &[&str] = &["network.peer.address", "net.peer.ip", "net.sock.peer.addr"];
pub(super) const ADDRESSES: &[&str] = &["url.full", "http.url", "db.connection_string"];
/// One pod may have several workers, each with a `service.instance.id`.
const INSTANCES: &[&str] = &[
    "k8s.pod.name",
    "k8s.pod.uid",
    "faas.instance",
    "aws.ecs.task.arn",
    "container.id",
    "service.instance.id",
    "k8s.pod.ip",
    "host.name",
    "hostname",
    "ip",
    "host.id",
];
pub(super) const CLUSTERS: &[&str] = &["k8s.cluster.name", "cloud.region"];
pub(super) const PATHS: &[&str] = &["url.path", "http.target", "http.path", "http.route"];
pub(super) const STATEMENTS: &[&str] = &["db.query.text", "db.statement", "sql.query", "jdbc.query[0]"];
pub(super) const AGENTS: &[&str] = &["user_agent.original", "http.user_agent", "user_agent"];
pub(super) const NAMESPACE: &str = "k8s.namespace.name";
pub(super) const ENVIRONMENTS: &[&str] = &["deployment.environment.name", "deployment.environment"];
pub(super) const WORKLOADS: &[&str] = &["k8s.deployment.name", "k8s.statefulset.name", "k8s.daemonset.name"];
pub(super) const METHODS: &[&str] = &["http.request.method", "http.method"];
pub(super) const ROUTES: &[&str] = &["http.route", "messaging.destination.template"];
pub(super) const RPC_METHODS: &[&str] = &["rpc.method"];
pub(super) const VERBS: &[&str] = &["db.operation.name", "db.operation"];
pub(super) const FUNCTIONS: &[&str] = &["code.function.name", "code.function"];
pub(super) const GRAPHQL: &str = "graphql.operation.name";
/// Micrometer has the short names.
pub(super) const STATUS: &[&str] = &["http.response.status_code", "http.status_code", "status"];
pub(super) const GRPC_STATUS: &[&str] = &[
    "rpc.grpc.status_code",
    "rpc.response.status_code",
    "rpc.status_code",
    "grpc.status_code",
    "rpc.connect_rpc.error_code",
];
pub(super) const MESSAGING: &[&str] = &["messaging.operation.type", "messaging.operation"];
pub(super) const DESTINATIONS: &[&str] =
    &["messaging.rabbitmq.destination.routing_key", "messaging.destination.name", "messaging.destination"];
/// Why a span failed.
pub(super) const CAUSES: &[&str] =
    &["otel.status_description", "exception.message", "error.message", "error", "error.type"];
/// Only browsers and the apps of phones have these.
pub(super) const DEVICES: &[&str] =
    &["browser.language", "browser.platform", "browser.mobile", "device.model.identifier"];
/// Jaeger keeps the state of a trace under this name. OTLP has a field for it.
pub(super) const TRACE_STATE: &str = "w3c.tracestate";

const OTHERS: &[&str] = &[
    CLIENT,
    "component",
    "faultlab.operation",
    "messaging.batch.message_count",
    "node_id",
    "outcome",
    "uri",
    GRAPHQL,
    "span.kind",
    "telemetry.sdk.language",
    "otel.status_code",
    "peer.service",
    "rpc.service",
    "rpc.system",
    "SampleRate",
    "faas.invoked_name",
    "sampler.param",
    "sampler.type",
    TRACE_STATE,
    "service.name",
    "service.namespace",
    NAMESPACE,
];

const KNOWN: &[&[&str]] = &[
    STORES,
    HOSTS,
    PORTS,
    NUMBERS,
    ADDRESSES,
    INSTANCES,
    CLUSTERS,
    PATHS,
    METHODS,
    ROUTES,
    RPC_METHODS,
    VERBS,
    FUNCTIONS,
    STATEMENTS,
    AGENTS,
    ENVIRONMENTS,
    WORKLOADS,
    STATUS,
    GRPC_STATUS,
    MESSAGING,
    DESTINATIONS,
    CAUSES,
    DEVICES,
    OTHERS,
];

/// Marks the spans of simulated clients, which are no service.
pub(super) const CLIENT: &str = "faultlab.client";

/// The attributes that matter, however they are written: a list of pairs, or an object.
#[derive(Clone, Debug, Default)]
pub(super) struct Tags<'t>(Vec<(Word<'t>, Word<'t>)>);

impl<'t> Tags<'t> {
    /// Keeps a pair if it matters.
    pub(super) fn add(&mut self, key: Word<'t>, value: Word<'t>) {
        if KNOWN.iter().any(|known| known.contains(&&*key)) {
            self.0.push((key, value));
        }
    }

    /// Adds why the span failed, if only one of its events says so.
    pub(super) fn add_causes(&mut self, event: Self) {
        self.0.extend(event.0.into_iter().filter(|(key, _)| **key == *"exception.message"));
    }

    /// The first of these attributes that is there and not empty.
    pub(super) fn first(&self, names: &[&str]) -> Option<&str> {
        names.iter().find_map(|name| {
            let found = self.0.iter().find(|(key, value)| **key == **name && !value.is_empty());
            found.map(|(_, value)| &**value)
        })
    }

    /// The instance that did the work.
    pub(super) fn instance(&self) -> Option<&str> {
        self.first(INSTANCES)
    }
}

#[derive(Deserialize)]
struct Pair<'t> {
    #[serde(borrow, default)]
    key: Word<'t>,
    #[serde(borrow, default)]
    value: Word<'t>,
}

struct TagsVisitor;

impl<'de> Visitor<'de> for TagsVisitor {
    type Value = Tags<'de>;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("attributes")
    }

    fn visit_unit<E: de::Error>(self) -> Result<Self::Value, E> {
        Ok(Tags::default())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut list: A) -> Result<Self::Value, A::Error> {
        let mut tags = Tags::default();
        while let Some(Many(pairs)) = list.next_element::<Many<Pair<'de>>>()? {
            pairs.into_iter().for_each(|pair| tags.add(pair.key, pair.value));
        }
        Ok(tags)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<Self::Value, A::Error> {
        let mut tags = Tags::default();
        while let Some((key, value)) = map.next_entry::<Word<'de>, Word<'de>>()? {
            tags.add(key, value);
        }
        Ok(tags)
    }
}

impl<'de: 't, 't> Deserialize<'de> for Tags<'t> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(TagsVisitor)
    }
}
