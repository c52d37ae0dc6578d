//! Products that people run from their images, and a guess of how long each takes to answer.

use crate::graph::{Failover, Takes};
use crate::words::{self, SUFFIXES, ends_with, has, is, last_is, without};
use faultlab_core::engine::Span;

/// What a service is, as far as its image tells.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Role {
    /// A program of the project, or one that is not known.
    Program,
    /// Sends each request on to one of several others.
    Proxy,
    Cache,
    Broker,
    Database,
    /// Search engines and stores of files.
    Archive,
}

impl Role {
    pub(super) fn is_store(self) -> bool {
        !matches!(self, Self::Program | Self::Proxy)
    }

    /// A guess of how long an answer takes.
    pub(super) fn time(self) -> Takes {
        let (median, p99) = match self {
            Self::Proxy | Self::Cache => (200, 2_000),
            Self::Broker => (1_000, 10_000),
            Self::Database => (2_000, 30_000),
            Self::Program => (5_000, 50_000),
            Self::Archive => (10_000, 100_000),
        };
        Takes::LongTail { median: Span::from_micros(median), p99: Span::from_micros(p99) }
    }
}

/// The words of each role.
const PRODUCTS: [(Role, &str); 5] = [
    (Role::Cache, "redis valkey memcached dragonfly keydb hazelcast"),
    (Role::Broker, "kafka redpanda rabbitmq nats activemq artemis pulsar mosquitto emqx rocketmq nsq"),
    (
        Role::Database,
        "postgres postgresql postgis pgvector timescaledb mysql mariadb percona mssql oracle cockroach mongo mongodb cassandra \
         scylla couchdb couchbase dynamodb neo4j arangodb rethinkdb influxdb surrealdb documentdb dynamodblocal \
         cockroachdb spilo patroni sqlserver azure-sql-edge",
    ),
    (Role::Archive, "elasticsearch opensearch solr meilisearch typesense clickhouse minio localstack"),
    (Role::Proxy, "nginx traefik envoy haproxy caddy kong apisix httpd openresty varnish"),
];

/// Programs that stand before a store, and are often named after it.
const POOLERS: &str = "pgbouncer pgpool pgcat pooler proxysql maxscale mongos twemproxy";

/// The same for ordinary words, which count only at the end of a name: `kafka-rest`.
const RELAYS: &str = "proxy router rest";

/// Proxies that need a thread for each request until it is answered. The others do something else meanwhile.
const THREADED: &str = "httpd varnish";

/// Words in names of services that send requests on.
const GATEWAYS: &str =
    "gateway apigateway ingressgateway egressgateway proxy ingress zuul loadbalancer balancer lb router";

/// Monitoring, tools for people, and what services ask only when they start. No other program has one of these names.
const TOOLS: &str = "jaeger jaegertracing zipkin openzipkin prometheus grafana opentelemetry-collector otel-collector otelcol promtail \
    fluentd fluent-bit cadvisor alertmanager pyroscope kibana logstash filebeat metricbeat logspout graylog rsyslog syslog-ng splunk \
    datadog newrelic pgadmin pgadmin4 adminer phpmyadmin mongo-express portainer watchtower mailhog mailpit maildev redis-commander \
    redisinsight kafka-ui kafdrop akhq dozzle spring-boot-admin autoheal zookeeper etcd kube-state-metrics opensearch-dashboards \
    opamp opamp-server kowl kafka-manager cp-enterprise-control-center kafka-connect debezium \
    cdc-service hystrix-dashboard turbine turbine-stream-service webstatus daprd dapr-placement certbot swagger-ui \
    mailcatcher chronograf kapacitor telegraf kiali dd-agent datadog-agent web-status flower asynqmon bull-board go-stash defaultbackend default-http-backend \
    cert-manager-acmesolver";

/// After the name of a store or of a server of flags, these words make a tool for people.
const CONSOLES: &str = "ui gui webui console dashboard admin manager viewer browser";

/// Words in the names of programs that run once or now and then, and answer no request.
const JOBS: &str = "migrator migrate migration migrations init initializer setup seed seeder backup housekeeping configurator \
    create creator createbuckets test tests";

/// Where services register and get their settings and schemas. They keep the answers, so that no request waits for these.
const REGISTRIES: &str = "config-server configserver cloud-config discovery-server discoveryserver service-discovery \
    service-registry serviceregistry jhipster-registry naming-server eureka eurekaserver nacos nacos-registry zookeeper \
    apicurio-registry schema-registry";

/// Tools whose names are ordinary words. An image is one of them only if one of [`PUBLISHERS`] made it.
const COMMON_WORDS: &str = "vault consul tempo loki alloy mimir vector seq locust k6 selenium cerebro eureka";
const PUBLISHERS: &str = "library bitnami bitnamilegacy hashicorp grafana timberio datalust locustio loadimpact selenium lmenezes springcloud steeltoeoss";

/// What exporters of metrics are named after, beside [`PRODUCTS`].
const EXPORTED: &str = "node blackbox statsd jmx snmp metrics process";

const LOAD_GENERATORS: &str = "loadgen loadgenerator load-gen load-generator loadtest loadtester load-test load-tester load-driver \
    traffic-generator virtual-customer virtual-worker user-simulator locust k6 jmeter gatling fortio vegeta puppeteer playwright cypress e2e";

/// Whole names of services that collect logs.
const LOG_SERVERS: &str = "log logs logger logging logserver log-server log-collector syslog monitoring";

/// Words in names of services that people or their browsers reach first.
const FRONTS: &str = "frontend front web webapp webui storefront www ui portal";

/// Words in the names of services that take their work from a queue or a clock.
const WORKERS: &str = "worker workers consumer scheduler cron cronjob beat clock job jobs sidekiq celery bot";

/// Words in the names of services that answer requests, whatever else their names say.
const SERVERS: &str = "api service svc rpc server web";

/// What a service is about: `cart` for `cartservice`, `carts-db` and `redis-cart`.
pub(super) fn subject(name: &str) -> String {
    let name = without(name, |word| is(word, SUFFIXES) || store(word).is_some());
    let ends = ["service", "api", "db", "cache"];
    let subject = ends.iter().find_map(|end| name.strip_suffix(end)).unwrap_or(&name);
    subject.trim_end_matches('s').to_owned()
}

/// What the names of the servers of one cluster have in common.
pub(super) fn without_replica(name: &str) -> String {
    let name = without_digits(name);
    let is_letter = |word: &str| word.len() == 1 && name.contains(['-', '_']);
    without(&name, |word| is_letter(word) || is(word, "primary secondary master slave replica"))
}

fn without_digits(name: &str) -> String {
    name.replace(|letter: char| letter.is_ascii_digit(), "")
}

/// Stands for a database whose product is not known.
pub(super) const DATABASE: &str = "database";

/// The store that an image, the scheme of a URL or the name of a setting speaks of.
pub(crate) fn store(text: &str) -> Option<&'static str> {
    const SYNONYMS: [(&str, &str); 6] = [
        ("mosquitto", "mqtt"),
        ("postgres", "postgresql pg pghost"),
        ("mysql", "mariadb"),
        ("mongo", "mongodb"),
        ("redis", "rediss valkey"),
        ("rabbitmq", "rabbit amqp amqps"),
    ];
    let synonym = SYNONYMS.iter().find(|(_, others)| has(text, others)).map(|(product, _)| *product);
    let stores = PRODUCTS.iter().filter(|(role, _)| role.is_store());
    let named = || stores.flat_map(|(_, names)| words::found(text, names)).next();
    synonym.or_else(named).or_else(|| has(text, "db database datasource").then_some(DATABASE))
}

/// Whether a database runs within its program, unless it has a host.
pub(crate) fn is_embedded(product: &str) -> bool {
    is(product, "sqlite sqlite3 h2 h2database hsqldb derby duckdb")
}

/// The usual ports of stores and brokers.
const PORTS: &[(u16, &str)] = &[
    (1_433, "mssql"),
    (1_883, "mqtt"),
    (3_306, "mysql"),
    (4_222, "nats"),
    (5_432, "postgresql"),
    (5_672, "rabbitmq"),
    (6_379, "redis"),
    (6_650, "pulsar"),
    (9_042, "cassandra"),
    (9_092, "kafka"),
    (9_200, "elasticsearch"),
    (11_211, "memcached"),
    (27_017, "mongodb"),
];

/// The store or broker that usually listens at a port.
pub(crate) fn store_at(port: u64) -> Option<&'static str> {
    PORTS.iter().find(|(usual, _)| u64::from(*usual) == port).map(|(_, product)| *product)
}

/// That of a product as tracers name it.
pub(crate) fn usual_port(product: &str) -> Option<u16> {
    let product = match product {
        "postgres" => "postgresql",
        "mariadb" => "mysql",
        "microsoft.sql_server" => "mssql",
        product => product,
    };
    PORTS.iter().find(|(_, known)| *known == product).map(|(port, _)| *port)
}

/// The store whose clients can talk to that of an image.
pub(super) fn protocol(image: &str) -> Option<&'static str> {
    store(image).filter(|product| *product != DATABASE).map(|product| match product {
        "redpanda" => "kafka",
        "dragonfly" | "keydb" => "redis",
        "postgis" | "pgvector" | "timescaledb" | "spilo" | "patroni" => "postgres",
        "opensearch" => "elasticsearch",
        product => product,
    })
}

/// The publisher and the name of an image, without its registry and its tag. Docker's own images are those of `library`.
fn repository(image: &str) -> (&str, &str) {
    let image = image.split('@').next().unwrap_or_default();
    let mut parts = image.rsplit('/');
    let name = parts.next().and_then(|last| last.split(':').next()).unwrap_or_default();
    (parts.next().filter(|publisher| *publisher != "docker.io").unwrap_or("library"), name)
}

/// How sure it is that no request waits for something.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Tool {
    /// Its image is that of a tool.
    Certainly,
    /// Only its name says so. A service that has its address proves the opposite.
    ByName,
}

/// Whether a service is a tool.
pub(super) fn tool(name: &str, image: &str, is_built: bool) -> Option<Tool> {
    let (publisher, product) = repository(image);
    let is_exporter = |name: &str| {
        has(name, "exporter") && (has(name, EXPORTED) || PRODUCTS.iter().any(|(_, products)| has(name, products)))
    };
    let is_published = is(publisher, PUBLISHERS) && !is_built;
    let is_registry = ends_with(name, REGISTRIES) || ends_with(product, REGISTRIES);
    let is_known = is(product, TOOLS) || is(publisher, "jaegertracing openzipkin prom prometheus otel datadog fluent");
    if is_known
        || is_registry
        || is_published && (has(product, TOOLS) || is(product, COMMON_WORDS))
        || is_exporter(product)
    {
        return Some(Tool::Certainly);
    }
    // A name that ends in a tool's is that tool, as in `shop-grafana`. One that begins with it may be anything.
    let is_named = ends_with(name, TOOLS)
        || ends_with(product, TOOLS)
        || is_exporter(name)
        || ends_with(name, CONSOLES) && (store(name).is_some() || has(name, "flagd"))
        || is(name, LOG_SERVERS)
        || may_be_registry(name);
    (is_named || is_load_generator(name) || is_load_generator(product)).then_some(Tool::ByName)
}

/// Whether a name is that of a program that only makes load.
pub(crate) fn is_load_generator(name: &str) -> bool {
    has(name, LOAD_GENERATORS) || is(name, "load traffic simulation")
}

/// Whether a recorded name is that of a collector of metrics, traces or logs.
pub(crate) fn is_telemetry(name: &str) -> bool {
    has(name, "otel otelcol opentelemetry jaeger zipkin prometheus datadog fluentd fluent-bit")
        && has(name, "collector agent")
        || ends_with(name, "otelcol jaeger zipkin prometheus fluentd fluent-bit")
        || name.starts_with("prometheus")
        || is(name, "tempo loki alloy")
        || has(name, "tempo loki mimir") && has(name, "distributor gateway ingester write")
        || has(name, "grafana-agent grafana-alloy apm-server otlp signoz newrelic dynatrace victoria-metrics vmagent")
}

/// Whether people or their browsers reach a service first.
pub(crate) fn is_front(name: &str) -> bool {
    has(name, FRONTS)
}

pub(super) fn is_user_interface(name: &str) -> bool {
    has(name, "frontend front ui webui")
}

/// Whether people usually reach a service without the gateway.
pub(super) fn has_own_entrance(name: &str) -> bool {
    has(name, "admin dashboard keycloak")
}

pub(super) fn may_be_registry(name: &str) -> bool {
    ends_with(name, "registry discovery config configuration") || may_be_monitor(name)
}

/// Whether a name may be that of a service to which all others report, such as Spring Boot Admin.
pub(super) fn may_be_monitor(name: &str) -> bool {
    ends_with(name, "admin monitor stats")
}

/// Whether a name is that of the gateway to all services, as `payment-gateway` is not.
pub(super) fn is_api_gateway(name: &str) -> bool {
    let name = without(name, |word| is(word, SUFFIXES) || is(word, "cloud spring"));
    is(&name, "gateway gatewayserver zuul") || name.ends_with("apigateway") || name.ends_with("apigw")
}

/// Whether a name is that of a program which stands between the front and the other services.
pub(super) fn is_facade(name: &str) -> bool {
    is_api_gateway(name) || is(name, "api backend") || has(name, "bff graphql public-api")
}

/// Whether a service serves feature flags. Its clients go on with defaults if it fails.
pub(super) fn serves_flags(image: &str) -> bool {
    is(repository(image).1, "flagd unleash-server flipt")
}

/// How a database gets a new primary, if only one of its instances takes writes. A pool of replicas has none.
pub(super) fn failover(name: &str, image: &str) -> Option<Failover> {
    let products = "postgres postgresql postgis pgvector timescaledb spilo patroni mysql mariadb mssql";
    let are_equal =
        has(image, "galera cluster") || has(name, "read reader readonly ro replica replicas slave secondary");
    let kind = if has(image, "repmgr patroni spilo ha") { Failover::Automatic } else { Failover::Manual };
    (has(repository(image).1, products) && !are_equal).then_some(kind)
}

/// Whether a proxy works on other requests while it waits for an answer.
pub(super) fn is_event_driven(image: &str) -> bool {
    !has(image, THREADED)
}

/// Whether a service works by itself, so that no request waits for it. `api-worker` does, and `jobs-api` does not.
pub(crate) fn is_worker(name: &str) -> bool {
    has(name, WORKERS) && !has(name, SERVERS) || is_job(name) || last_is(name, "worker")
}

pub(super) fn is_job(name: &str) -> bool {
    has(name, JOBS) && !has(name, SERVERS)
}

/// Whether a name or a command line is that of a program which takes jobs from a queue.
pub(super) fn takes_jobs(name: &str, command: &str) -> bool {
    has(name, "worker workers celery sidekiq") && is_worker(name)
        || has(command, "celery sidekiq resque rqworker queue-work")
}

/// What a service is, by its image, or by its name if the image does not tell.
pub(super) fn role(name: &str, image: &str) -> Role {
    let (publisher, product) = repository(image);
    // `kafka-consumer` and `redis-api` are programs that use the product.
    let uses = |name: &str| {
        has(name, WORKERS) || is_job(name) || has(name, "api service app client producer ui meta php uwsgi")
    };
    // The image counts more than the name, as in a `postgres-lb` that runs HAProxy.
    let named = |name: &str| {
        let is_it = |role: Role, products| has(name, products) && !(role.is_store() && ends_with(name, RELAYS));
        PRODUCTS.iter().find(|(role, products)| is_it(*role, products)).filter(|_| !uses(name))
    };
    let published = || PRODUCTS.iter().find(|(_, products)| is(publisher, products) && !ends_with(product, RELAYS));
    if let Some((role, _)) = named(product).or_else(published).or_else(|| named(name))
        && !(role.is_store() && (has(name, POOLERS) || has(product, POOLERS)))
    {
        return *role;
    }
    if last_is(name, "database db") {
        return Role::Database;
    }
    let is_gateway =
        has(name, GATEWAYS) || is_api_gateway(name) || name.ends_with("reverseproxy") || is(name, "apache");
    if is_gateway { Role::Proxy } else { Role::Program }
}

/// Whether a name or an image says more than which store it is, so that it may be a program, as `springboot-mysql` is.
pub(super) fn may_use_store(name: &str, image: &str) -> bool {
    const EDITIONS: &str =
        "server stack cp ha ce community enterprise cluster local repmgr galera sentinel db alpine edge";
    let says_more =
        |name: &str| !without(&without_digits(name), |word| is(word, EDITIONS) || store(word).is_some()).is_empty();
    let (publisher, product) = repository(image);
    protocol(publisher).is_none() && says_more(if protocol(product).is_some() { product } else { name })
}

/// Whether a container may run a proxy, as one that serves the pages of a front often does.
pub(super) fn may_be_proxy(name: &str, image: &str) -> bool {
    role(name, image) == Role::Proxy || is_front(name) || has(name, "client admin dashboard spa")
}

/// Whether an image is that of a proxy. A service that is only named like one, such as `payment-gateway`, may be a program.
pub(crate) fn is_proxy_image(image: &str) -> bool {
    role("", image) == Role::Proxy
}

/// Whether a recorded name is that of a service which sends requests on.
pub(crate) fn is_gateway(name: &str) -> bool {
    // Istio names the pods of the Gateway `public` as in `public-istio`.
    role(name, "") == Role::Proxy || last_is(name, "istio")
}

pub(crate) fn is_broker(name: &str) -> bool {
    role(name, "") == Role::Broker
}

/// Whether an image is that of a store, a tool or a server of flags, and so not the project's own program.
pub(crate) fn is_product(image: &str) -> bool {
    role("", image).is_store() || is_tool_image(image) || serves_flags(image)
}

pub(crate) fn is_tool_image(image: &str) -> bool {
    tool("", image, false) == Some(Tool::Certainly)
}
