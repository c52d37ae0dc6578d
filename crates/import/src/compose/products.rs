//! Products that people run from their images, and a guess of how long each takes to answer.

use crate::graph::Takes;
use faultlab_core::engine::Span;

/// What a service is, as far as its image tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// A program of the project, or one that is not known.
    Program,
    /// Sends each request on to one of several others.
    Proxy,
    /// Databases, caches and queues.
    Store,
    /// Looks at the others: no request waits for it.
    Observer,
}

/// Monitoring, tools for people, and what services ask only when they start. These words come first, because `redis-exporter` is no Redis.
const OBSERVERS: &[&str] = &[
    "exporter",
    "jaeger",
    "zipkin",
    "prometheus",
    "grafana",
    "opentelemetry-collector",
    "otel-collector",
    "otelcol",
    "loki",
    "promtail",
    "tempo",
    "fluent",
    "cadvisor",
    "alertmanager",
    "alloy",
    "pyroscope",
    "kibana",
    "filebeat",
    "metricbeat",
    "logspout",
    "datadog",
    "newrelic",
    "pgadmin",
    "adminer",
    "phpmyadmin",
    "mongo-express",
    "portainer",
    "watchtower",
    "mailhog",
    "mailpit",
    "maildev",
    "redis-commander",
    "redisinsight",
    "kafka-ui",
    "kafdrop",
    "akhq",
    "cerebro",
    "dozzle",
    "spring-boot-admin",
    "locust",
    "k6",
    "selenium",
    "autoheal",
    "load-generator",
    "loadgenerator",
    "loadgen",
    "config-server",
    "configserver",
    "discovery-server",
    "eureka",
    "consul",
    "nacos",
    "zookeeper",
    "etcd",
    "vault",
];

const PROXIES: &[&str] =
    &["nginx", "traefik", "envoy", "haproxy", "caddy", "kong", "apisix", "httpd", "openresty", "varnish"];

/// Those of them that need a thread for each request until it is answered. The others do something else meanwhile.
const THREADED: &[&str] = &["httpd", "varnish"];

/// Words in names of services that send requests on.
const GATEWAYS: &[&str] = &["gateway", "proxy", "ingress", "loadbalancer", "load-balancer"];

/// Words in the names of images, with the median and the 99th percentile of an answer in microseconds.
const STORES: &[(&[&str], u64, u64)] = &[
    (&["redis", "valkey", "memcached", "dragonfly", "keydb", "hazelcast"], 200, 2_000),
    (&["kafka", "redpanda", "rabbitmq", "nats", "activemq", "artemis", "pulsar", "mosquitto", "emqx"], 1_000, 10_000),
    (
        &[
            "postgres",
            "postgis",
            "timescale",
            "mysql",
            "mariadb",
            "percona",
            "mssql",
            "oracle",
            "cockroach",
            "mongo",
            "cassandra",
            "scylla",
            "couchdb",
            "couchbase",
            "dynamodb",
            "neo4j",
            "arangodb",
            "rethinkdb",
            "influxdb",
            "surrealdb",
        ],
        2_000,
        30_000,
    ),
    (
        &["elasticsearch", "opensearch", "solr", "meilisearch", "typesense", "clickhouse", "minio", "localstack"],
        10_000,
        100_000,
    ),
];

fn tail(median: u64, p99: u64) -> Takes {
    Takes::LongTail { median: Span::from_micros(median), p99: Span::from_micros(p99) }
}

/// Words in names of services that people or their browsers reach first.
const FRONTS: &[&str] = &["front", "web", "ui", "portal", "client", "app"];

/// Parts of the names of services that take their work from a queue or a clock, or do it once.
const WORKERS: &[&str] = &[
    "worker",
    "workers",
    "consumer",
    "scheduler",
    "cron",
    "beat",
    "job",
    "jobs",
    "sidekiq",
    "celery",
    "migrator",
    "migrate",
    "migration",
    "migrations",
    "init",
    "setup",
    "seed",
    "backup",
];

/// How likely requests from outside arrive here first; the highest number wins, and zero is no sign at all.
pub(super) fn frontness(name: &str, role: Role) -> usize {
    let name = name.to_lowercase();
    let place = FRONTS.iter().rev().position(|word| name.contains(word)).map_or(0, |place| place + 1);
    if role == Role::Proxy { FRONTS.len() + 1 } else { place }
}

/// Whether a proxy works on other requests while it waits for an answer.
pub(super) fn is_event_driven(image: &str) -> bool {
    !THREADED.iter().any(|word| image.to_lowercase().contains(word))
}

/// Whether a service works by itself, so that no request waits for it.
pub(super) fn is_worker(name: &str) -> bool {
    name.to_lowercase().split(['-', '_']).any(|part| WORKERS.contains(&part))
}

/// What a service is, by its image, or by its name if there is none.
pub(super) fn role(name: &str, image: &str) -> (Role, Takes) {
    let (name, image) = (name.to_lowercase(), image.to_lowercase());
    let image = image.split('@').next().unwrap_or_default();
    // A colon before the last slash belongs to a registry, one behind it begins the tag.
    let tag = image.rfind(':').filter(|at| !image[*at..].contains('/')).unwrap_or(image.len());
    let image = if image.is_empty() { &name } else { &image[..tag] };
    let is = |words: &[&str]| words.iter().any(|word| image.contains(word) || name == *word);
    if is(OBSERVERS) {
        return (Role::Observer, tail(5_000, 50_000));
    }
    let is_database = name == "database" || name == "db" || name.ends_with("-db") || name.ends_with("_db");
    if let Some((_, median, p99)) = STORES.iter().find(|(words, ..)| is(words)) {
        return (Role::Store, tail(*median, *p99));
    }
    if is_database {
        return (Role::Store, tail(2_000, 30_000));
    }
    if is(PROXIES) || GATEWAYS.iter().any(|word| name.contains(word)) {
        return (Role::Proxy, tail(200, 2_000));
    }
    (Role::Program, tail(5_000, 50_000))
}
