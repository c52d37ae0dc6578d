//! The services that an application calls. Its code decides that, so the settings show them only by addresses and names.

use super::feign::Feign;
use super::resilience::{self, Instance, Module};
use super::setting::Setting;
use crate::configured::address::{Address, UNKNOWN_HOST};
use crate::declared::{Backend, Component, hosts, is_front, published_alias};
use crate::names::of_keys;
use crate::words::{has, relaxed, states_purpose};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// Sections in which no address is a call of a request, or that have their own reader.
const SKIPPED: &str = "spring server management eureka logging info springdoc feign resilience4j minio";

/// Words of keys whose addresses are for telemetry, or asked only now and then.
const BACKGROUND: &str = "swagger openapi jwk jwks audience realm oauth oauth2 keycloak zipkin jaeger otlp tracing loki \
    logstash frontend flyway liquibase boot-admin eureka logging springdoc";

/// Words of keys whose addresses are for browsers, or for the case that another one fails.
const LINKS: &str = "cors origin origins redirect callback fallback issuer license terms-of termsof";

/// What people append to the name of a service when they name its address, its client or its breaker.
const SUFFIXES: &str = "url uri host address endpoint base circuitbreaker breaker cb retry timelimiter ratelimiter \
    bulkhead client feign proxy api service svc";

/// All components, as an application can name them.
#[derive(Default)]
pub(super) struct Peers {
    /// Their names, by their relaxed aliases and by the stems of those.
    names: OrderedMap<String, OrderedSet<String>>,
    absent: OrderedSet<String>,
    /// Those that run Spring and answer requests.
    pub(super) applications: Vec<String>,
}

impl Peers {
    pub(super) fn of(components: &[Component], applications: impl Iterator<Item = usize>) -> Self {
        let mut peers = Self::default();
        for component in components {
            let aliases = component.aliases.iter().chain([&component.name]);
            for key in aliases.flat_map(|alias| [relaxed(alias), stem(alias)]) {
                peers.names.entry(key).or_default().insert(component.name.clone());
            }
            peers.absent.extend(component.is_absent().then(|| component.name.clone()));
        }
        let serving = applications.map(|place| &components[place]).filter(|peer| !peer.is_absent() && peer.listens);
        peers.applications = serving.map(|peer| peer.name.clone()).collect();
        peers
    }

    fn only(&self, key: &String) -> Option<&str> {
        self.names.get(key).filter(|names| names.len() == 1)?.iter().next().map(String::as_str)
    }

    /// The component that a name such as `inventoryClient` means.
    fn named(&self, name: &str) -> Option<&str> {
        self.only(&relaxed(name)).or_else(|| self.only(&stem(name)))
    }

    /// The service at a URL, or else the one with this name. A registry is none.
    pub(super) fn backend(&self, url: &str, name: &str, caller: &str) -> Option<Backend> {
        let address = Address::of(url);
        let mut backend = address.service(name);
        let at_host = self.only(&relaxed(&backend.host)).filter(|peer| *peer != caller || !address.is_remote_number());
        let published = || self.only(&relaxed(&published_alias(address.port.filter(|_| !address.is_remote_number())?)));
        if let Some(peer) = at_host.or(self.named(name).or_else(published).filter(|_| !address.is_named())) {
            backend.name = peer.to_owned();
        }
        if !address.is_named() {
            backend.host.clone_from(&backend.name);
        }
        (!self.absent.contains(&backend.name) && address.port != Some(8761)).then_some(backend)
    }
}

/// Whether a key says that no request goes to the host in its value.
pub(super) fn is_no_call(path: &str, host: &str) -> bool {
    (has(path, BACKGROUND) || states_purpose(path, host, LINKS)) && !checks_tokens(path)
}

/// A resource server has the token of each request checked at these.
fn checks_tokens(path: &str) -> bool {
    ["resourceuserinfouri", "introspectionuri"].iter().any(|end| relaxed(path).ends_with(end))
}

fn stem(name: &str) -> String {
    let name = relaxed(name);
    let suffixes = SUFFIXES.split_whitespace();
    suffixes.fold(&*name, |name, suffix| name.strip_suffix(suffix).unwrap_or(name)).to_owned()
}

/// The name of a service, with the addresses and the port that tell namesakes apart.
type Server = (String, Rc<[String]>, Option<u16>);

/// The calls of an application, and which names stand for each.
struct Calls<'c> {
    caller: &'c mut Component,
    peers: &'c Peers,
    by_stem: OrderedMap<String, usize>,
    by_server: OrderedMap<Server, usize>,
}

/// Adds the calls of other services to an application that has its stores.
pub(super) fn add(caller: &mut Component, root: &Setting, peers: &Peers) {
    let stores = caller.backends.len();
    let by_stem = caller.backends.iter().enumerate().map(|(index, store)| (stem(&store.name), index)).collect();
    let mut calls = Calls { caller, peers, by_stem, by_server: OrderedMap::new() };
    let sections = root.children().into_iter().filter(|section| !SKIPPED.split(' ').any(|name| name == section.name()));
    sections.chain([root.at("spring.http")]).for_each(|section| calls.find_addresses(&section));

    let feign = Feign::of(root);
    let mut clients = OrderedMap::new();
    for client in feign.clients() {
        let index = match client.at("url").text() {
            Some(url) => calls.add(&url, client.name()),
            None => calls.named(client.name()).or_else(|| client.is_own().then(|| calls.add("", client.name()))?),
        };
        match index {
            Some(index) if clients.contains_key(&index) => {
                client.ignore("another client has the same server, and gives the settings of its calls")
            }
            _ => clients.extend(index.map(|index| (index, client))),
        }
    }
    let mut guards: OrderedMap<(usize, Module), Instance> = OrderedMap::new();
    for (module, setting) in resilience::instances(root) {
        let name = setting.name();
        match calls.named(name).or_else(|| calls.guess(&setting)) {
            Some(index) if guards.contains_key(&(index, module)) => setting.ignore("another instance guards its call"),
            Some(index) => _ = guards.insert((index, module), Instance::of(root, module, name)),
            None => setting.ignore(resilience::UNMATCHED),
        }
    }

    if feign.makes_all_calls() {
        caller.usual_policy = feign.usual_policy();
    }
    for (index, backend) in caller.backends.iter_mut().enumerate().skip(stores) {
        let Some(client) = clients.get(&index).or(feign.makes_all_calls().then_some(&feign.default)) else { continue };
        backend.policy.timeout = Some(feign.timeout(client));
        for (module, of_feign) in feign.guards(&backend.name) {
            match guards.get(&(index, module)) {
                Some(_) if feign.has_groups() => {}
                Some(named) => {
                    named.report_beside_feign();
                    of_feign.apply(&mut backend.policy);
                }
                None => _ = guards.insert((index, module), of_feign),
            }
        }
    }
    // A retry comes before the time limiter of its call, so it still sees the client's own timeout.
    for (&(index, module), instance) in &guards {
        let policy = &mut caller.backends[index].policy;
        instance.apply(policy);
        if module == Module::Retry {
            let is_feign = clients.contains_key(&index)
                || index >= stores && feign.default.is_set() && !instance.names_spring_client();
            let limit = guards.get(&(index, Module::TimeLimiter)).map(Instance::time_limit);
            let is_first = limit.map(|limit| policy.timeout.is_none_or(|own| limit <= own));
            instance.follow_client(policy, is_feign, is_first);
        }
    }
    caller.notes.extend(caller.backends.iter().flat_map(resilience::other_order));
}

impl Calls<'_> {
    fn named(&self, name: &str) -> Option<usize> {
        self.by_stem.get(&stem(name)).copied()
    }

    /// Returns the index of the call, which may be known already.
    fn add(&mut self, url: &str, name: &str) -> Option<usize> {
        let mut backend =
            self.peers.backend(url, name, &self.caller.name).filter(|backend| backend.name != self.caller.name)?;
        // A host that is no known service may have another one at each port.
        let is_machine = Address::of(url).is_named() && self.peers.only(&relaxed(&backend.name)).is_none();
        if is_machine && url.starts_with("http") {
            backend.port = backend.port.or(Some(if url.starts_with("https") { 443 } else { 80 }));
        }
        let key = (backend.name.clone(), Rc::clone(&backend.servers), backend.port.filter(|_| is_machine));
        let index = *self.by_server.entry(key).or_insert(self.caller.backends.len());
        self.by_stem.insert(stem(name), index);
        self.by_stem.insert(stem(backend.name.split('.').next().unwrap_or_default()), index);
        if index == self.caller.backends.len() {
            self.caller.backends.push(backend);
        }
        Some(index)
    }

    /// An instance of Resilience4j that has the name of another service guards a call of it.
    fn guess(&mut self, instance: &Setting) -> Option<usize> {
        let peer = self.peers.named(instance.name()).filter(|_| instance.is_own())?;
        let index = self.add("", instance.name())?;
        if !self.caller.environment().any(|(name, value)| hosts(name, value).contains(&peer)) {
            self.caller
                .notes
                .push(format!("Its call of {peer} is guessed from the name of `{}`.", of_keys(&instance.path)));
        }
        Some(index)
    }

    /// Searches the application's own settings. A file for all services does not say which of them uses an address.
    fn find_addresses(&mut self, section: &Setting) {
        if section.is_switched_off() {
            return section.ignore("it is switched off, so its addresses are guessed to be unused");
        }
        for child in section.children() {
            self.find_addresses(&child);
            let port = section.at("port");
            if child.name() == "host" && self.take_address(&child, port.peek()).is_some() {
                port.text();
            }
        }
        self.take_address(section, None);
    }

    fn take_address(&mut self, setting: &Setting, port: Option<String>) -> Option<usize> {
        let value = setting.peek()?;
        let path = relaxed(&setting.path);
        let url = port.map_or_else(|| value.clone(), |port| format!("{value}:{port}"));
        let address = Address::of(&url);
        if is_no_call(&setting.path, address.host) || !setting.is_own() && !checks_tokens(&setting.path) {
            let is_of_peer = value.starts_with("http") && self.peers.applications.iter().any(|it| it == address.host);
            if setting.is_own() && is_of_peer && address.host != self.caller.name {
                setting.ignore("by its key, no request is guessed to wait for this address");
            }
            return None;
        }
        let name = setting.path.rsplit('.').find(|name| !stem(name).is_empty() && name.parse::<u64>().is_err())?;
        let endings = ["url", "Url", "uri", "host", "-", "base", "Base", "-"];
        let name = endings.iter().fold(name, |name, ending| name.trim_end_matches(ending));
        let backend = self.peers.backend(&url, name, &self.caller.name)?;
        let is_url = ["http://", "https://", "lb://", "static://", "dns:/", "discovery:/"]
            .iter()
            .any(|scheme| url.starts_with(scheme));
        let is_address = is_url || ["url", "uri", "host", "address"].iter().any(|word| path.ends_with(word));
        let is_peer =
            self.peers.only(&relaxed(&backend.name)).is_some() && !value.starts_with('/') && !value.contains('@');
        let is_internal = address.is_named() && (!address.host.contains('.') || address.host.contains(".svc"));
        // A public address may be a mere link, as in `api.contact.url`.
        let is_outside = address.is_named() && !is_internal && !is_peer;
        let signs: &[&str] = if is_outside {
            &["client", "baseurl", "apiurl", "serviceurl", "endpoint"]
        } else {
            &["client", "baseurl", "api", "service"]
        };
        let is_client = signs.iter().any(|word| path.contains(word));
        let is_call = is_address && (is_peer || address.host.contains(".svc"))
            || is_url && (is_internal || is_client && !has(&setting.path, "doc docs documentation"));
        if is_call && value.is_empty() {
            setting.ignore("it is empty, so no call is guessed");
            return None;
        }
        if is_call && !address.is_named() && is_front(&backend.name) {
            setting.ignore("it leads to a front, so it is guessed to be a link for browsers");
            return None;
        }
        // A scenario's gateway chooses its route by chance, and would lead back to the caller.
        let is_routed =
            backend.name.contains("gateway") && self.peers.named(name).is_some_and(|peer| peer != backend.name);
        let index = is_call.then(|| self.add(if is_routed { "" } else { &url }, name))??;
        if is_routed {
            setting.ignore("the call goes to the service with this name here, and not through the gateway");
        }
        if is_outside {
            self.caller.notes.push(format!(
                "Its call of the outside host {} is guessed from `{}`.",
                backend.name,
                of_keys(&setting.path)
            ));
        }
        setting.text();
        if address.is_variable() {
            setting.ignore(UNKNOWN_HOST);
        } else if value.matches("://").count() > 1 {
            setting.ignore("only its first server is read");
        }
        Some(index)
    }
}
