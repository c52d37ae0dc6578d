//! The attributes of spans that matter here. The names are those of OpenTelemetry's conventions, of OpenTracing's, and of Zipkin's.

use super::Side;
use crate::json::{Many, Word};
use serde::de::{self, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};
use std::fmt;

const STORES: &[&str] = &["db.system.name", "db.system", "messaging.system", "db.type"];
const HOSTS: &[&str] = &[
    "server.address",
    "net.peer.name",
    "peer.hostname",
    "net.sock.peer.name",
    "http.host",
    "upstream_cluster.name",
    "upstream_cluster",
    "peer.address",
];
const ADDRESSES: &[&str] = &["url.full", "http.url"];
const INSTANCES: &[&str] =
    &["service.instance.id", "k8s.pod.name", "host.name", "hostname", "container.id", "ip", "host.id"];
const STATUS: &[&str] = &["http.response.status_code", "http.status_code"];
const OTHERS: &[&str] = &[
    CLIENT,
    "component",
    "span.kind",
    "error",
    "otel.status_code",
    "peer.service",
    "service.name",
    "db.instance",
    "db.namespace",
    "db.name",
];

/// Marks the spans of simulated clients, which are no service.
const CLIENT: &str = "faultlab.client";

/// Words in the names of hosts that are no service of their own.
const STOREWORDS: &[&str] = &["db", "database", "sql", "cache", "queue", "broker", "store"];

/// The attributes that matter, however they are written: a list of pairs, or an object.
#[derive(Clone, Debug, Default)]
pub(super) struct Tags<'t>(Vec<(Word<'t>, Word<'t>)>);

impl<'t> Tags<'t> {
    /// Keeps a pair if it matters.
    pub(super) fn add(&mut self, key: Word<'t>, value: Word<'t>) {
        if [STORES, HOSTS, ADDRESSES, INSTANCES, STATUS, OTHERS].iter().any(|known| known.contains(&&*key)) {
            self.0.push((key, value));
        }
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

    /// Whether the work failed.
    pub(super) fn failed(&self) -> bool {
        let status = self.first(STATUS).and_then(|status| status.parse::<u16>().ok());
        self.first(&["error"]).is_some_and(|error| error != "false")
            || self.first(&["otel.status_code"]) == Some("ERROR")
            || status.is_some_and(|status| status >= 500)
    }

    /// Whether a simulated client did the work. Its requests come from outside.
    pub(super) fn is_outside(&self) -> bool {
        self.first(&[CLIENT]) == Some("true")
    }

    /// Whether Envoy wrote the span.
    pub(super) fn is_of_proxy(&self) -> bool {
        self.first(&["component"]) == Some("proxy")
    }

    pub(super) fn side(&self) -> Side {
        side(self.first(&["span.kind"]).unwrap_or_default())
    }

    /// What a span that called something called: a service, a database or a queue by its name, its host or its product.
    pub(super) fn peer(&self) -> Option<String> {
        if let Some(service) = self.first(&["peer.service"]) {
            return Some(service.to_owned());
        }
        let address = self.first(ADDRESSES).and_then(|address| address.split("://").nth(1));
        let host = self.first(HOSTS).or(address).and_then(host);
        match (self.first(STORES), host) {
            (Some(product), Some(host)) if STOREWORDS.iter().chain([&product]).any(|word| host.contains(*word)) => {
                Some(host)
            }
            (Some(product), Some(host)) => Some(format!("{host}-{product}")),
            (Some(product), None) => Some(product.to_owned()),
            (None, host) => host,
        }
    }
}

/// The name of a host, if it says something: `db.shop.svc.cluster.local:5432` is `db`, and a number is nothing.
fn host(address: &str) -> Option<String> {
    // Istio writes `outbound|9080||orders.shop.svc.cluster.local`.
    let host = address.split(['/', '?']).next()?.rsplit(['@', '|']).next()?;
    let host = if host.starts_with('[') { "" } else { host.split(':').next()? };
    let number = host.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    if number || address.matches(':').count() > 1 || matches!(host, "localhost" | "host.docker.internal") {
        return None;
    }
    let inside =
        [".local", ".internal", ".svc", ".amazonaws.com", ".windows.net"].iter().any(|end| host.ends_with(end));
    Some(if inside { host.split('.').next()?.to_owned() } else { host.to_owned() })
}

/// The side of a call by its name or OTLP's number.
pub(super) fn side(kind: &str) -> Side {
    let kind = kind.strip_prefix("SPAN_KIND_").unwrap_or(kind);
    match kind.to_ascii_lowercase().as_str() {
        "server" | "2" => Side::Server,
        "client" | "3" => Side::Client,
        "producer" | "4" => Side::Producer,
        "consumer" | "5" => Side::Consumer,
        _ => Side::Inside,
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
