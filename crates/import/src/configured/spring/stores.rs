//! The databases, caches and brokers of an application, with the defaults of the clients that Spring Boot chooses.

use super::setting::{Setting, duration};
use crate::configured::address::{Address, UNKNOWN_HOST};
use crate::declared::Backend;
use crate::numbers::clamped;
use crate::policy::{Brief, CallSettings, NO_TIMEOUT, Pool};
use crate::words::{has, relaxed};
use faultlab_core::engine::Span;

/// What may stand before the product in the URL of a database.
const WRAPPERS: [&str; 4] = ["pool", "aws-wrapper", "p6spy", "otel"];

pub(super) fn all(root: &Setting) -> Vec<Backend> {
    let spring = root.at("spring");
    let source = spring.at("datasource");
    let sources = [source.children(), source.at("dynamic.datasource").children(), vec![spring.at("r2dbc")]].concat();
    let further = sources.iter().filter(|source| source.name() != "hikari");
    let mut sources = Vec::from_iter([&source].into_iter().chain(further).cloned());
    find_sources(root, &mut sources);
    if spring.at("r2dbc.url").is_set() {
        sources.remove(0).at("url").ignore("beside R2DBC, Spring Boot makes no pool of it");
    }
    let mut stores: Vec<Backend> = sources.iter().filter_map(database).collect();

    stores.extend(redis(root));
    stores.extend(store(&root.at("minio"), &["endpoint", "url"], "minio", CallSettings::default()));

    let pool = Pool { size: 100, wait: Span::from_secs(120), ..Pool::default() };
    let driver = CallSettings { timeout: Some(NO_TIMEOUT), pool: Some(Brief(pool)), ..Default::default() };
    stores.extend(store(&spring.any(&["data.mongodb", "mongodb"]), &["uri", "host"], "mongodb", driver));
    stores.extend(store(&spring.at("elasticsearch"), &["uris", "rest.uris"], "elasticsearch", CallSettings::default()));

    let stream = spring.at("cloud.stream");
    let binder = stream.at("default-binder").text();
    let keys = [
        "bootstrap-servers",
        "producer.bootstrap-servers",
        "consumer.bootstrap-servers",
        "brokers",
        "addresses",
        "host",
    ];
    for (product, path) in [("kafka", "kafka"), ("kafka", "cloud.stream.kafka.binder"), ("rabbitmq", "rabbitmq")] {
        // A broker in the file for all services does not say which of them use it.
        let is_bound = stream.is_own() && binder.as_ref().is_none_or(|binder| product.starts_with(binder));
        if spring.at(path).is_own() || is_bound {
            stores.extend(store(&spring.at(path), &keys, product, CallSettings::default()));
        }
    }
    stores
}

/// Adds the sections of an application's own data sources, such as `app.datasource`.
fn find_sources<'s>(section: &Setting<'s>, sources: &mut Vec<Setting<'s>>) {
    // No request waits for migrations and scheduled jobs.
    for child in section.children().into_iter().filter(|child| !has(child.name(), "flyway liquibase quartz")) {
        let url = url_of(&child);
        let is_source = url.is_own() && (relaxed(&child.path).contains("datasource") || url.name() != "url");
        match url.peek().filter(|url| is_source && url.starts_with("jdbc:")) {
            // One section may only fill in the URL of another.
            Some(url) if sources.iter().all(|known| url_of(known).peek().as_ref() != Some(&url)) => sources.push(child),
            Some(_) => {}
            None => find_sources(&child, sources),
        }
    }
}

fn url_of<'s>(source: &Setting<'s>) -> Setting<'s> {
    source.any(&["url", "jdbc-url", "hikari.jdbc-url"])
}

pub(super) fn redis(root: &Setting) -> Option<Backend> {
    let redis = root.any(&["spring.data.redis", "spring.redis"]);
    let lettuce =
        CallSettings { timeout: redis.at("timeout").timeout().or(Some(Span::from_secs(60))), ..Default::default() };
    store(&redis, &["sentinel.nodes", "url", "cluster.nodes", "host"], "redis", lettuce)
}

/// Whether an application has settings to read messages, and none to send them.
pub(super) fn only_consumes(root: &Setting) -> bool {
    let spring = root.at("spring");
    let bindings = spring.at("cloud.stream.bindings").children().into_iter().filter(Setting::is_own);
    let (inputs, others): (Vec<_>, Vec<_>) =
        bindings.partition(|it| it.name().starts_with("input") || it.name().contains("-in-"));
    (spring.any(&["kafka.consumer", "kafka.listener", "rabbitmq.listener"]).is_own() || !inputs.is_empty())
        && others.is_empty()
        && !spring.any(&["kafka.producer", "rabbitmq.template"]).is_own()
}

/// The store of a section, in which one of `keys` has the address. Without any, it is on the same machine.
fn store(section: &Setting, keys: &[&str], product: &str, policy: CallSettings) -> Option<Backend> {
    let setting = section.is_set().then(|| section.any(keys))?;
    let url = setting.words().join(",");
    let mut address = address(&setting, &url, 0);
    address.port = section.at("port").text().and_then(|port| port.parse().ok()).or(address.port);
    Some(address.store(product, policy))
}

/// Reports what is not followed in a URL, of whose options so many were read.
fn address<'u>(setting: &Setting, url: &'u str, options_read: usize) -> Address<'u> {
    let address = Address::of(url);
    let lower = url.to_lowercase();
    let limits = ["timeout", "poolsize", "maxsize", "max_execution_time"].map(|word| lower.matches(word).count());
    let has_more = limits.iter().sum::<usize>() > options_read;
    if address.is_variable() {
        setting.ignore(UNKNOWN_HOST);
    } else if has_more && url.contains(',') {
        setting.ignore("only its first server is read, and not all of its timeouts and pool sizes");
    } else if has_more {
        setting.ignore("some timeouts or pool sizes among its options are not read");
    } else if url.contains(',') {
        setting.ignore("only its first server is sure to get calls here");
    }
    address
}

fn database(source: &Setting) -> Option<Backend> {
    let setting = url_of(source);
    let url = setting.is_set().then(|| setting.text())??;
    let product = match url.split(':').skip(1).find(|word| !WRAPPERS.contains(word)).unwrap_or_default() {
        product if crate::declared::is_embedded(product) && !url.contains("://") => return None,
        "postgresql" | "postgres" => "postgres",
        "sqlserver" => "mssql",
        product @ ("mysql" | "mariadb" | "oracle" | "clickhouse") => product,
        _ => {
            setting.ignore("it names no known database, so PostgreSQL is a guess");
            "postgres"
        }
    };
    let unit = if product == "postgres" { "s" } else { "ms" };
    let stated = url.split(['?', '&', ';']).find_map(|option| option.strip_prefix("socketTimeout="));
    let stated = stated.and_then(|number| duration(&format!("{number}{unit}")));
    let timeout = stated.filter(|time| !time.is_zero());
    let is_hikari = !matches!(source.name(), "r2dbc" | "druid")
        && !source.at("druid").is_set()
        && source.at("type").peek().is_none_or(|class| class.contains("Hikari"));
    // With `jdbc-url` the section is bound to the pool itself.
    let section = if source.at("jdbc-url").is_set() { source.clone() } else { source.at("hikari") };
    let pool = if source.name() == "r2dbc" { r2dbc(&source.at("pool")) } else { is_hikari.then(|| hikari(&section)) };
    let policy = CallSettings { timeout: timeout.or(Some(NO_TIMEOUT)), pool: pool.map(Brief), ..Default::default() };
    let url = if url.contains(['/', '@']) && !url.contains(":///") { &url } else { "" };
    Some(address(&setting, url, usize::from(stated.is_some())).store(product, policy))
}

fn hikari(hikari: &Setting) -> Pool {
    let size = hikari.at("maximum-pool-size").positive().unwrap_or(10);
    // A scenario closes all idle connections or none. HikariCP keeps `minimum-idle` of them, and by default all.
    let kept = hikari.at("minimum-idle").number().unwrap_or(size);
    if (1..size).contains(&kept) {
        hikari.at("minimum-idle").ignore("the simulated pool keeps all idle connections");
    }
    // HikariCP takes zero for no limit, and its default for a time that is too short.
    let age = |key: &str, shortest: u64, default: u64| match hikari.at(key).duration() {
        Some(Span::ZERO) => None,
        time => time.filter(|time| *time >= Span::from_secs(shortest)).or(Some(Span::from_secs(default))),
    };
    Pool {
        size: clamped(size),
        wait: hikari.at("connection-timeout").timeout().unwrap_or(Span::from_secs(30)),
        lifetime: age("max-lifetime", 30, 1_800),
        idle_timeout: (kept == 0).then(|| age("idle-timeout", 10, 600)).flatten(),
        ..Pool::default()
    }
}

/// The starter for R2DBC brings a pool, in which a call waits without end by default.
fn r2dbc(pool: &Setting) -> Option<Pool> {
    (pool.at("enabled").flag() != Some(false)).then(|| Pool {
        size: pool.at("max-size").positive().map_or(10, clamped),
        wait: pool.at("max-acquire-time").timeout().unwrap_or(NO_TIMEOUT),
        ..Pool::default()
    })
}
