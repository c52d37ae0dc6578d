//! Looks things up in `products.toml`, which has all that is known of products and explains its keys.

use super::evidence::{Fact, Rank, Role, resolve};
use crate::graph::Failover;
use crate::words::{self, SUFFIXES, ends_with, has, is, last_is, without};
use serde::Deserialize;
use std::sync::LazyLock;

/// Stands for a database whose product is not known.
pub(super) const DATABASE: &str = "database";

static TABLE: LazyLock<Table> =
    LazyLock::new(|| toml::from_str(include_str!("products.toml")).expect("every test reads the table"));

/// Those of all products, so that a text is split into its words only once.
static ALL_NAMES: LazyLock<String> = LazyLock::new(|| TABLE.product.iter().flat_map(|it| [&it.names, " "]).collect());

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Table {
    product: Vec<Product>,
    rule: Vec<Rule>,
    patterns: Patterns,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Product {
    role: Role,
    names: String,
    protocol: Option<String>,
    spellings: String,
    traced: Option<String>,
    port: Option<u16>,
    one_writer: bool,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Rule {
    role: Role,
    certain: bool,
    portless: bool,
    unless_store: bool,
    name: Pattern,
    either: Pattern,
    publisher: Pattern,
    repository: Pattern,
    command: Pattern,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Patterns {
    client: Pattern,
    relay: Pattern,
    edition: Pattern,
    embedded: Pattern,
    leaderless: Pattern,
    readers: Pattern,
    fails_over: Pattern,
    telemetry: Vec<Pattern>,
    pub(super) threaded: Pattern,
    pub(super) feature_flags: Pattern,
    pub(super) registry: Pattern,
    pub(super) own_entrance: Pattern,
    pub(super) pages_folder: Pattern,
    pub(crate) own_protocol: Pattern,
    pub(crate) platform_namespace: Pattern,
    pub(crate) ingress_controller: Pattern,
    pub(crate) control_plane: Pattern,
    pub(crate) background_container: Pattern,
    pub(crate) database_sidecar: Pattern,
}

#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct Pattern {
    has: String,
    is: String,
    last: String,
    ends: String,
    with: String,
    unless: String,
}

impl Pattern {
    pub(crate) fn matches(&self, text: &str) -> bool {
        let has = |text: &str, list: &str| has(text, list) || list.ends_with("PRODUCT") && product(text).is_some();
        let by =
            |list: &str, test: &dyn Fn(&str, &str) -> bool| !list.is_empty() && !text.is_empty() && test(text, list);
        (by(&self.has, &has) || by(&self.is, &is) || by(&self.last, &last_is) || by(&self.ends, &ends_with))
            && (self.with.is_empty() || by(&self.with, &has))
            && !by(&self.unless, &has)
    }
}

pub(crate) fn patterns() -> &'static Patterns {
    &TABLE.patterns
}

/// The publisher and the name of an image, without its registry and its tag. Docker's own images are those of `library`.
pub(crate) fn repository(image: &str) -> (&str, &str) {
    let image = image.split('@').next().unwrap_or_default();
    let mut parts = image.rsplit('/');
    let name = parts.next().and_then(|last| last.split(':').next()).unwrap_or_default();
    (parts.next().filter(|publisher| *publisher != "docker.io").unwrap_or("library"), name)
}

fn product(text: &str) -> Option<&'static Product> {
    let name = words::found(text, &ALL_NAMES).next()?;
    TABLE.product.iter().find(|product| product.names.split(' ').any(|own| own == name))
}

/// What the table is asked about.
#[derive(Default)]
pub(super) struct Subject<'s> {
    pub(super) name: &'s str,
    pub(super) image: &'s str,
    pub(super) command: &'s str,
    pub(super) is_built: bool,
    pub(super) listens: bool,
}

/// All that the table says about a service.
pub(super) fn facts(Subject { name, image, command, is_built, listens }: Subject) -> Vec<Fact> {
    let (publisher, image) = repository(image);
    let path = if is_built { String::new() } else { format!("{publisher}/{image}") };
    let Patterns { client, relay, .. } = patterns();
    // The image counts more than the name, as in a `postgres-lb` that runs HAProxy.
    let named = |text| product(text).filter(|_| !client.matches(text));
    let published = || TABLE.product.iter().find(|product| product.names.split(' ').any(|name| name == publisher));
    let known = named(image).or_else(published).or_else(|| named(name));
    let known = known.filter(|it| !it.role.is_store() || !relay.matches(name) && !relay.matches(image));
    let mut facts = Vec::from_iter(known.map(|it| Fact::is(it.role, Rank::Configured, "it is a known product")));
    let is_store = known.is_some_and(|product| product.role.is_store());
    for rule in TABLE.rule.iter().filter(|rule| !(rule.portless && listens || rule.unless_store && is_store)) {
        // `puppeteer-pdf` only has a word of a tool, as a name may.
        let only_has_word = rule.either.with.is_empty() && !rule.either.has.is_empty() && !is(image, &rule.either.has);
        let runs_it = rule.either.matches(image) && !only_has_word
            || rule.publisher.matches(publisher)
            || rule.repository.matches(&path)
            || rule.command.matches(command);
        let is_named = rule.name.matches(name) || rule.either.matches(name) || rule.either.matches(image);
        if runs_it || is_named && rule.certain {
            facts.push(Fact::is(rule.role, Rank::Configured, "no request waits for them"));
        } else if is_named {
            facts.push(Fact::is(rule.role, Rank::Name, "by their names, no request waits for them"));
        }
    }
    facts
}

fn of_name(name: &str) -> Vec<Fact> {
    facts(Subject { name, ..Subject::default() })
}

/// What a service is, if nothing is known but its name and its image.
pub(super) fn role(name: &str, image: &str) -> Role {
    resolve(&facts(Subject { name, image, ..Subject::default() })).role
}

fn stores() -> impl Iterator<Item = &'static Product> {
    TABLE.product.iter().filter(|product| product.role.is_store())
}

/// The store that an image, the scheme of a URL or the name of a setting speaks of.
pub(crate) fn store(text: &str) -> Option<&'static str> {
    let spelled = stores().find(|store| has(text, &store.spellings)).and_then(|store| store.names.split(' ').next());
    let named = || stores().flat_map(|store| words::found(text, &store.names)).next();
    spelled.or_else(named).or_else(|| has(text, "db database datasource").then_some(DATABASE))
}

/// The store whose clients can talk to that of an image.
pub(super) fn protocol(image: &str) -> Option<&'static str> {
    let name = store(image)?;
    Some(product(name)?.protocol.as_deref().unwrap_or(name))
}

/// The store or broker that usually listens at a port, as tracers name it.
pub(crate) fn store_at(port: u64) -> Option<&'static str> {
    let store = stores().find(|store| store.port.map(u64::from) == Some(port))?;
    store.traced.as_deref().or(store.names.split(' ').next())
}

pub(crate) fn usual_port(name: &str) -> Option<u16> {
    product(store(name)?)?.port
}

pub(super) fn has_one_writer(name: &str) -> bool {
    product(name).is_some_and(|product| product.one_writer)
}

/// How a database gets a new primary, if only one of its instances takes writes.
pub(super) fn failover(name: &str, image: &str) -> Option<Failover> {
    let Patterns { leaderless, readers, fails_over, .. } = patterns();
    let has_primary = has_one_writer(repository(image).1) && !leaderless.matches(image) && !readers.matches(name);
    has_primary.then(|| if fails_over.matches(image) { Failover::Automatic } else { Failover::Manual })
}

/// Whether a name or an image says more than which store it is, so that it may be a program, as `springboot-mysql` is.
pub(super) fn may_use_store(name: &str, image: &str) -> bool {
    let (publisher, product) = repository(image);
    let text = without_digits(if protocol(product).is_some() { product } else { name });
    let rest = without(&text, |word| patterns().edition.matches(word) || store(word).is_some());
    protocol(publisher).is_none() && !rest.is_empty()
}

/// What a service is about: `cart` for `cartservice`, `carts-db` and `redis-cart`.
pub(super) fn topic(name: &str) -> String {
    let name = without(name, |word| is(word, SUFFIXES) || store(word).is_some());
    let ends = ["service", "api", "db", "cache"];
    let topic = ends.iter().find_map(|end| name.strip_suffix(end)).unwrap_or(&name);
    topic.trim_end_matches('s').to_owned()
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

/// Whether a database runs within its program, unless it has a host.
pub(crate) fn is_embedded(product: &str) -> bool {
    patterns().embedded.matches(product)
}

pub(crate) fn is_telemetry(name: &str) -> bool {
    patterns().telemetry.iter().any(|pattern| pattern.matches(name))
}

pub(crate) fn is_load_generator(name: &str) -> bool {
    of_name(name).iter().any(|fact| fact.role == Role::Load)
}

pub(crate) fn is_front(name: &str) -> bool {
    of_name(name).iter().any(|fact| fact.role.is_front())
}

pub(crate) fn is_worker(name: &str) -> bool {
    role(name, "").is_background()
}

pub(crate) fn is_gateway(name: &str) -> bool {
    // Istio names the pods of the Gateway `public` as in `public-istio`.
    role(name, "").is_proxy() || last_is(name, "istio")
}

pub(crate) fn is_broker(name: &str) -> bool {
    role(name, "") == Role::Broker
}

pub(crate) fn is_proxy_image(image: &str) -> bool {
    role("", image).is_proxy()
}

pub(crate) fn is_tool_image(image: &str) -> bool {
    resolve(&facts(Subject { image, ..Subject::default() })).left_out.is_some()
}

/// Whether an image is that of a store, a tool or a server of flags, and so not the project's own program.
pub(crate) fn is_product(image: &str) -> bool {
    role("", image).is_store() || is_tool_image(image) || patterns().feature_flags.matches(repository(image).1)
}
