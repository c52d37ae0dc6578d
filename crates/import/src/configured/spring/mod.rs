//! The configuration of Spring Boot: `application.yml`, `application.properties`, and the files of a config server.
//!
//! `tree` parses the files, `parsed` knows what their paths say, `applications` merges those of one service, and `setting` looks up
//! values. The others know what settings mean.

mod applications;
mod clients;
mod feign;
mod gateway;
mod parsed;
mod resilience;
mod setting;
mod stores;
mod tree;

pub(super) use setting::is_about_calls;
pub(super) use tree::parse;

use super::File;
use super::address::{Address, port_alias};
use crate::Refusal;
use crate::declared::{Backend, Build, Component, Fact, Inventory, hosts};
use crate::document::{Harmless, Ledger};
use crate::names::file_name;
use crate::numbers::listing;
use crate::operation::{Operation, ServiceProfile};
use crate::words::relaxed;
use applications::Application;
use clients::Peers;
use faultlab_core::engine::ordered::OrderedSet;
use parsed::Parsed;
use setting::{Environment, Setting};
use std::rc::Rc;

const REGISTRY: &str = "no request waits for them";

/// Whether a text has keys that only Spring has. It need not be valid YAML before Maven has filled it in.
pub(super) fn is_one(text: &str) -> bool {
    let lines = text.lines().filter(|line| line.starts_with(char::is_alphabetic));
    let keys = || lines.clone().filter_map(|line| line.split(['.', ':']).next());
    let is_telling = keys().any(|key| matches!(key, "spring" | "resilience4j" | "feign" | "eureka" | "zuul"));
    let is_server = lines.clone().any(|line| line.starts_with("server.port") || line.starts_with("server.tomcat"))
        || keys().any(|key| key == "server")
            && (text.contains(" tomcat:")
                || text.contains(" port:") && keys().all(|key| matches!(key, "server" | "logging" | "management")));
    // The values of a chart and old compose files may have such keys too.
    let is_other =
        |line: &str| ["apiVersion:", "image:", "  image:", "  build: "].iter().any(|key| line.starts_with(key));
    let has_name = text.contains("spring:\n  application:") || text.starts_with("spring.");
    (is_telling || is_server) && (has_name || !text.lines().any(is_other))
}

/// Whether Spring would load a file by its name. That of a profile may have only the application's own keys.
pub(super) fn is_named(file: &str) -> bool {
    let name = file_name(file);
    matches!(name.split(['-', '.']).next(), Some("application" | "bootstrap"))
        && [".properties", ".yml", ".yaml"].iter().any(|end| name.ends_with(end))
}

pub(super) fn declare<'f>(
    files: impl Iterator<Item = &'f File>,
    inventory: &mut Inventory,
    ledger: &mut Ledger,
) -> Result<(), Refusal> {
    let files = files.map(Parsed::of).collect::<Result<Vec<_>, _>>()?;
    let mut configured = Vec::new();
    let mut lacking = Vec::new();
    let common = inventory.common_settings();
    for application in applications::group(&files, inventory) {
        let container = application.runner.map(|runner| &inventory.components[runner]);
        let environment = container.map(|container| Environment::of(container.environment())).unwrap_or_default();
        let tree = application.settings(&environment, container.is_some_and(|it| it.operation.pod.is_some()));
        let mut program =
            program(&application.name, &Setting::root(&tree, &environment), container.is_some_and(|it| it.listens));
        if application.lacks_served_files(&environment) {
            lacking.push(application.name.clone());
        }
        let title = "Guessed to lie beside its jar, so they count more than the files in there";
        program.notes.extend(listing(title, application.files_beside()));
        if application.is_twin {
            program.aliases.clear();
            program.notes.push(super::twin_of(&application.name));
        }
        // A name that was copied from another module does not lead here.
        let is_of_other =
            |alias: &String| inventory.components.iter().any(|it| it.has_container() && it.name == *alias);
        program.aliases.retain(|alias| container.is_none() || !is_of_other(alias));
        let place = inventory.join(program, application.runner);
        inventory.components[place].keep_variables(&common, |variable| application.mentions(variable));
        // The setting that a variable fills in is followed or reported.
        for source in &inventory.components[place].sources {
            source.dismiss_variables(&|variable| application.mentions(variable));
        }
        let mut values = Values::default();
        values.find(&Setting::root(&tree, &environment), &application);
        inventory.components[place].forget(|(variable, value)| {
            let own = hosts(variable, value);
            let is_taken = || application.mentions(variable) || values.unused_keys.contains(&relaxed(variable));
            let is_used = || own.iter().any(|host| values.used.iter().any(|it| it.contains(host)));
            !own.is_empty() && (environment.overrides(variable, value) || is_taken() && !is_used())
        });
        configured.push((place, tree, environment));
    }
    let title = "These name a config server, whose files for them are not imported and may change any setting";
    inventory.about.extend(listing(title, OrderedSet::from_iter(lacking)));
    for (_, tree, environment) in &configured {
        let root = Setting::root(tree, environment);
        leave_out_registries(&root, inventory);
        inventory.about.extend(unread_of_config_server(&root));
    }
    let peers = Peers::of(&inventory.components, configured.iter().map(|(place, ..)| *place));
    let mut active = OrderedSet::new();
    let mut relevant = OrderedSet::new();
    for (place, tree, environment) in &configured {
        active.extend(tree.groups.iter().map(Rc::as_ptr));
        let component = &mut inventory.components[*place];
        if !component.is_absent() {
            relevant.extend(tree.groups.iter().map(Rc::as_ptr));
            configure(component, &Setting::root(tree, environment), &peers);
        }
        let note = |setting| format!("Ignored in the environment of {}: {setting}.", component.name);
        inventory
            .about
            .extend(environment.ignored.take().into_iter().chain(environment.unread.take().into_values()).map(note));
    }
    for parsed in &files {
        for root in parsed.documents.iter().flat_map(|document| &document.groups) {
            if !active.contains(&Rc::as_ptr(root)) && !parsed.is_spare() {
                root.ignore(
                    "this document is not loaded here, as when it is for another profile, platform or build; `spring.profiles.active` chooses profiles",
                );
            } else if !relevant.contains(&Rc::as_ptr(root)) {
                continue;
            }
            ledger.add(&parsed.file.name, "Spring", root, Harmless(include_str!("harmless.txt")));
        }
    }
    Ok(())
}

/// Which settings requests may need. A variable that only fills in or replaces the others is no call, whatever its name.
#[derive(Default)]
struct Values {
    used: Vec<String>,
    /// In their relaxed spelling.
    unused_keys: OrderedSet<String>,
}

impl Values {
    fn find(&mut self, setting: &Setting, application: &Application) {
        let children = setting.children().into_iter().filter(|child| !child.is_switched_off());
        children.for_each(|child| self.find(&child, application));
        let Some(value) = setting.peek() else { return };
        if clients::is_no_call(&setting.path, Address::of(&value).host) {
            self.unused_keys.insert(relaxed(&setting.path));
        } else if !application.mentions(&setting.path) {
            // If other settings refer to it, those say what it is for.
            self.used.push(value);
        }
    }
}

/// An application as others see it.
fn program(name: &str, root: &Setting, has_port: bool) -> Component {
    let port = root.at("server.port").parsed(|port| port.parse().ok());
    // Only its files count, since clients have variables such as `EUREKA_SERVER_ADDRESS`.
    let sections = ["spring.cloud.config.server", "eureka.server", "spring.boot.admin.ui"];
    let is_registry = sections.iter().any(|path| root.at(path).is_in_own_file()) || port == Some(8761);
    let has_server =
        root.at("spring.main.web-application-type").text().is_none_or(|kind| kind.to_lowercase() != "none");
    let is_consumer = !has_server || !has_port && port.is_none_or(|port| port == 0) && stores::only_consumes(root);
    for key in ["spring.config.location", "spring.config.additional-location", "spring.config.name"] {
        root.at(key).ignore("the files of its module apply here, whichever it names");
    }
    let guess = "A guess: it only reads messages. If it also answers requests, set its `server.port`.";
    let is_gateway = root.at("spring.cloud.gateway.routes").is_own();
    let facts =
        [is_registry.then(|| Fact::absent(REGISTRY)), is_consumer.then(Fact::consumer), is_gateway.then(Fact::proxy)];
    let aliases = [name.to_owned(), port_alias(port.unwrap_or(8080))];
    Component {
        name: name.to_owned(),
        origin: Some(format!("Spring/{name}")),
        aliases: aliases.into_iter().chain(root.at("spring.application.name").text()).collect(),
        build: Some(Build::default()),
        listens: !is_consumer,
        reads_messages: stores::only_consumes(root),
        notes: Vec::from_iter((is_consumer && has_server).then(|| guess.to_owned())),
        is_reactive: is_reactive(root),
        facts: facts.into_iter().flatten().collect(),
        ..Component::default()
    }
}

/// Leaves out the registry, the config server and the Spring Boot Admin that an application names.
fn leave_out_registries(root: &Setting, inventory: &mut Inventory) {
    let import = root.at("spring.config.import");
    let (mut urls, others): (Vec<_>, Vec<_>) =
        import.words().into_iter().partition(|url| url.contains("configserver:"));
    if !others.is_empty() {
        import.ignore("imports are not followed");
    }
    urls.extend(root.at("spring.cloud.config.uri").words());
    urls.extend(root.at("eureka.client.service-url.default-zone").words());
    urls.extend(root.any(&["spring.boot.admin.client.url", "spring.boot.admin.url"]).words());
    for host in urls.iter().map(|url| Address::of(url).service("").host) {
        let mut named =
            inventory.components.iter_mut().filter(|other| other.name == host || other.aliases.contains(&host));
        // The address may also be that of a gateway before the registry.
        if let Some(registry) = named.find(|other| other.may_be_registry(&host)) {
            registry.facts.push(Fact::absent(REGISTRY));
        }
    }
}

/// A config server is left out with its settings, but some of these decide what its clients get.
fn unread_of_config_server(root: &Setting) -> Option<String> {
    let server = root.at("spring.cloud.config.server");
    let title = "Not read, settings of the config server. Its clients have the imported files with their names";
    listing(title, ["git.uri", "overrides"].into_iter().filter(|key| server.at(key).is_in_own_file()))
}

/// Reports what chooses instances, settings or timeouts, in sections that are otherwise harmless.
fn report_choices(root: &Setting) {
    let of_registry = [
        "eureka.instance.lease-expiration-duration-in-seconds",
        "eureka.instance.lease-renewal-interval-in-seconds",
        "eureka.client.registry-fetch-interval-seconds",
        "eureka.client.healthcheck",
        "spring.cloud.consul.discovery.health-check-interval",
        "spring.cloud.consul.discovery.heartbeat",
        "spring.cloud.nacos.discovery.heart-beat-timeout",
        "spring.cloud.nacos.discovery.cluster-name",
        "spring.cloud.nacos.discovery.weight",
    ];
    for path in of_registry {
        root.at(path).ignore("the registry is left out, so it does not choose the instances that get calls");
    }
    let of_settings = [
        "nacos.config.shared-configs",
        "nacos.config.extension-configs",
        "nacos.config.name",
        "nacos.config.prefix",
        "kubernetes.config.sources",
        "kubernetes.config.name",
    ];
    for path in of_settings {
        root.at("spring.cloud").at(path).ignore("only files with the name of the application count here");
    }
    for mapper in ["mybatis", "mybatis-plus"] {
        root.at(mapper)
            .at("configuration.default-statement-timeout")
            .ignore("only the timeout in the URL is simulated");
    }
    for group in ["readiness", "liveness"] {
        let checks = root.at(&format!("management.endpoint.health.group.{group}.include"));
        if checks.words().iter().any(|check| !check.ends_with("State") && check != "ping") {
            checks.ignore("a simulated probe does not fail when a dependency does");
        }
    }
}

/// Gives an application its calls and its threads.
fn configure(component: &mut Component, root: &Setting, peers: &Peers) {
    report_choices(root);
    let routes = gateway::routes(root, peers, &component.name);
    if routes.is_empty() {
        component.backends.extend(stores::all(root));
        clients::add(component, root, peers);
        if !component.is_consumer() {
            component.operation.complete(&tomcat(root));
        }
    } else {
        component.is_proxy = true;
        if gateway::is_servlet(root) {
            component.operation.complete(&tomcat(root));
        }
        // A rate limiter lets requests through if Redis fails. Without one, Redis keeps sessions or tokens.
        let is_optional = gateway::has_rate_limiter(root) && !root.at("spring.session").is_set();
        let redis = stores::redis(root).filter(|_| root.any(&["spring.data.redis", "spring.redis"]).is_own());
        let guess = "Its Redis is guessed to serve only the rate limiter, so requests go on without it.";
        component.notes.extend((is_optional && redis.is_some()).then(|| guess.to_owned()));
        component.backends.extend(redis.map(|redis| Backend { is_filter: true, is_optional, ..redis }));
        component.backends.extend(routes);
    }
}

fn is_reactive(root: &Setting) -> bool {
    let seems_so =
        root.any(&["server.netty", "spring.webflux", "spring.r2dbc"]).is_set() && !root.at("server.tomcat").is_set();
    root.at("spring.main.web-application-type").text().map_or(seems_so, |kind| kind.to_lowercase() == "reactive")
}

/// Tomcat is Spring Boot's server, unless the settings show another.
fn tomcat(root: &Setting) -> Operation {
    let tomcat = root.at("server.tomcat");
    let others = ["server.jetty", "server.undertow", "spring.cloud.gateway"];
    if is_reactive(root) || root.any(&others).is_set() && !tomcat.is_set() && !gateway::is_servlet(root) {
        return Operation::default();
    }
    let connections = tomcat.at("max-connections").positive().unwrap_or(8_192);
    let backlog = tomcat.at("accept-count").number().unwrap_or(100);
    let threads = match root.at("spring.threads.virtual.enabled").is_on() {
        true => connections,
        false => tomcat.any(&["threads.max", "max-threads"]).positive().unwrap_or(200).min(connections),
    };
    tomcat.at("max-threads").ignore("Spring Boot 3 reads only `threads.max`; here this counts too");
    let is_stated = tomcat.is_set() || threads != 200;
    Operation {
        profile: Some(ServiceProfile::Tomcat),
        workers: is_stated.then_some(threads),
        queue: is_stated.then_some(connections - threads + backlog),
        ..Operation::default()
    }
}
