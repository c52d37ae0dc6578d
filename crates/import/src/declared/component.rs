//! One thing that runs, with all that the files say about it.

use super::addresses;
use super::evidence::{Fact, Rank, Role, Verdict, resolve};
use super::products::{self, Subject, patterns, repository};
use crate::document::Node;
use crate::graph::Service;
use crate::names::file_name;
use crate::operation::{Operation, ServiceProfile};
use crate::policy::{CallProfile, CallSettings};
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// Something that runs: a service of a compose file, or a workload of Kubernetes.
#[derive(Clone, Debug, Default)]
pub(crate) struct Component {
    pub(crate) name: String,
    pub(crate) namespace: String,
    /// Whether its file says so. If not, it may be applied to any namespace.
    pub(crate) states_namespace: bool,
    /// The kind and the name of what declares it, as in `Deployment/shop`.
    pub(crate) origin: Option<String>,
    /// The other hosts under which it is reached.
    pub(crate) aliases: Vec<String>,
    /// The label that names the application of its pods.
    pub(crate) app: Option<String>,
    pub(crate) image: String,
    pub(crate) build: Option<Build>,
    /// What its readers have found it to be.
    pub(crate) facts: Vec<Fact>,
    pub(crate) instances: Option<u64>,
    pub(crate) operation: Operation,
    /// Its own settings, which may hold addresses. Those of a command line have no name.
    pub(crate) settings: Vec<(String, String)>,
    /// Files and maps of settings, which others may read too.
    pub(crate) shared: Vec<Rc<SharedSettings>>,
    /// The hosts that must start before it.
    pub(crate) depends_on: Vec<String>,
    /// What its own configuration says that it calls.
    pub(crate) backends: Vec<Backend>,
    /// The upstreams whose servers have got their own parts of the limits.
    pub(crate) upstreams_apart: OrderedSet<String>,
    /// How its framework calls the programs that are none of these.
    pub(crate) usual_policy: CallSettings,
    /// Whether a file shows that it accepts connections, as by a port.
    pub(crate) listens: bool,
    /// Whether its backends are routes, of which each request takes one.
    pub(crate) is_proxy: bool,
    /// Which routes of a cluster it follows.
    pub(crate) follows: Option<Follows>,
    /// Whether its framework holds no thread while a request waits.
    pub(crate) is_reactive: bool,
    /// Whether something other than its file may decide on its `instances`.
    pub(crate) may_be_scaled: bool,
    /// Whether a sidecar sees only the connections to it, and no requests.
    pub(crate) is_opaque: bool,
    /// The Services of the type ExternalName that lead to it, each with the host of its target.
    pub(crate) external_names: Vec<(String, String)>,
    /// Whether its settings say that it reads messages and sends none. It may answer requests too.
    pub(crate) reads_messages: bool,
    /// The profile of the mesh that makes its calls.
    pub(crate) mesh: Option<CallProfile>,
    /// The workloads of which it consists, if there are several. A recording may tell them apart.
    pub(crate) versions: Vec<Component>,
    /// What declares it. If it is left out, nothing in there matters.
    pub(crate) sources: Vec<Rc<Node>>,
    /// The files of configuration that it mounts.
    pub(crate) mounted: Vec<Mounted>,
    /// What the reader should know about it.
    pub(crate) notes: Vec<String>,
}

/// How the project builds an image itself.
#[derive(Clone, Debug, Default)]
pub(crate) struct Build {
    /// That of its Dockerfile, if a file says so.
    pub(crate) folder: String,
    /// The folder whose files it may copy. It is empty if that has the whole project.
    pub(crate) context: String,
    /// All else that says what it builds there.
    pub(crate) recipe: String,
}

/// The routes by which clients enter a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Follows {
    Ingresses,
    Gateway,
}

/// A file that a container mounts.
#[derive(Clone, Debug)]
pub(crate) struct Mounted {
    /// The file that has the text, and how many of its lines come before that.
    pub(crate) file: String,
    pub(crate) lines_before: usize,
    /// Its path or its name in the container.
    pub(crate) target: String,
    pub(crate) text: Rc<str>,
}

/// Settings that several components may read. One of a component's own with the same name counts more.
#[derive(Debug, Default)]
pub(crate) struct SharedSettings {
    /// Such as `ConfigMap shop` or `shop.env`.
    pub(crate) name: String,
    pub(crate) settings: Settings,
}

pub(crate) type Settings = Vec<(String, String)>;

/// What a proxy or a client is configured to call.
#[derive(Clone, Debug, Default)]
pub(crate) struct Backend {
    pub(crate) host: String,
    pub(crate) port: Option<u16>,
    /// Its name and its product, for the case that no file declares it.
    pub(crate) name: String,
    pub(crate) image: String,
    pub(crate) instances: Option<u64>,
    /// What the caller's file says about it, such as a health check.
    pub(crate) operation: Operation,
    /// Whether the caller has a fallback for it.
    pub(crate) is_optional: bool,
    /// Whether the caller keeps one connection to the host, however many instances are behind that.
    pub(crate) is_pinned: bool,
    /// The addresses of all servers of its upstream, the standbys last, or the number of a client's server.
    pub(crate) servers: Rc<[String]>,
    /// Whether its proxy sees no requests, and balances connections.
    pub(crate) is_tcp: bool,
    /// Whether a proxy asks it about each request, before it takes a route.
    pub(crate) is_filter: bool,
    /// Its part of a proxy's requests. A proxy has one backend for each route, so a host may come several times.
    pub(crate) weight: u64,
    pub(crate) policy: CallSettings,
}

impl Component {
    /// What it is, by the facts of its readers and those of the table of products.
    pub(super) fn verdict(&self) -> Verdict {
        let Self { name, image, listens, .. } = self;
        let mut facts = Vec::from_iter(self.is_proxy.then(Fact::proxy));
        facts.extend(&self.facts);
        facts.extend((self.instances == Some(0)).then(|| Fact::absent("switched off with 0 replicas")));
        let command = self.commands().next().unwrap_or_default();
        facts.extend(products::facts(Subject {
            name,
            image,
            command,
            is_built: self.build.is_some(),
            listens: *listens,
        }));
        let role = resolve(&facts).role;
        let is_client = || self.settings.iter().any(|(key, value)| addresses::leads_to_other(key, value, name));
        if role.is_store() && products::may_use_store(name, image) && is_client() {
            facts.push(Fact::is_not(role, Rank::Configured, "it has the address of a server"));
        }
        if self.operation.profile.is_some() && !self.is_proxy {
            facts.push(Fact::is_not(Role::Proxy, Rank::Configured, "its framework has no routes"));
        }
        resolve(&facts)
    }

    pub(super) fn role(&self) -> Role {
        self.verdict().role
    }

    /// Whether a reader has found that it takes no part in requests.
    pub(crate) fn is_absent(&self) -> bool {
        self.facts.iter().any(|fact| fact.role == Role::Absent)
    }

    /// Whether its configuration has no server.
    pub(crate) fn is_consumer(&self) -> bool {
        self.facts.contains(&Fact::consumer())
    }

    /// What it runs, whatever it is called: the name of its image, or else that of the folder of its build.
    pub(super) fn program(&self) -> &str {
        let folder = self.build.as_ref().filter(|_| self.image.is_empty()).map(|build| file_name(&build.folder));
        folder.unwrap_or(repository(&self.image).1)
    }

    /// Whether the address of a registry means it. A gateway only passes requests on, and many programs have one port.
    pub(crate) fn may_be_registry(&self, host: &str) -> bool {
        !self.role().is_proxy() && (!host.contains('#') || patterns().registry.matches(&self.name))
    }

    pub(super) fn serves_flags(&self) -> bool {
        patterns().feature_flags.matches(repository(&self.image).1)
    }

    /// The name of what declares it.
    pub(super) fn workload(&self) -> Option<&str> {
        Some(self.origin.as_ref()?.split_once('/')?.1)
    }

    /// Gives a service of the scenario all but its calls and its instances.
    pub(super) fn describe(&self, service: &mut Service) {
        let role = self.role();
        let has_threads =
            patterns().threaded.matches(&self.image) || self.operation.profile == Some(ServiceProfile::Tomcat);
        service.operation = self.operation.clone();
        service.origin.clone_from(&self.origin);
        service.notes.extend(self.notes.iter().cloned());
        service.is_stateful = role.is_store() || self.origin.as_ref().is_some_and(|it| it.starts_with("StatefulSet/"));
        service.failover = products::failover(&self.name, &self.image).filter(|_| role == Role::Database);
        service.is_opaque = self.is_opaque;
        service.event_driven |= self.is_reactive || role.is_proxy() && !has_threads;
    }

    /// Whether more than its own configuration declares it.
    pub(crate) fn has_container(&self) -> bool {
        self.operation.pod.is_some() || self.is_of_compose()
    }

    pub(super) fn is_of_compose(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| origin.starts_with("compose/"))
    }

    /// Whether it may run the project's own code.
    pub(crate) fn is_program(&self) -> bool {
        !self.is_absent() && !self.role().is_store() && !products::is_proxy_image(&self.image)
    }

    /// Its command lines, which are the settings without a name.
    pub(crate) fn commands(&self) -> impl Iterator<Item = &str> {
        self.settings.iter().filter(|(name, _)| name.is_empty()).map(|(_, line)| &**line)
    }

    /// All its settings. Of two with one name the last counts.
    pub(crate) fn environment(&self) -> impl DoubleEndedIterator<Item = &(String, String)> {
        self.shared.iter().flat_map(|shared| &shared.settings).chain(&self.settings)
    }

    /// Forgets the lines of a mounted file that has a reader. That knows better which of its addresses are calls.
    pub(crate) fn forget_lines(&mut self, text: &str) {
        let lines: OrderedSet<(String, String)> = super::lines(text).collect();
        self.forget(|line| lines.contains(line));
    }

    /// Takes these settings from it, and leaves them to the others that read them.
    pub(crate) fn forget(&mut self, is_meant: impl Fn(&(String, String)) -> bool) {
        self.settings.retain(|setting| !is_meant(setting));
        self.shared.iter_mut().for_each(|shared| forget(shared, &is_meant));
    }

    /// Forgets the settings of what a switch turns off, such as `REDIS_HOST` beside `REDIS_ENABLED=false`.
    pub(crate) fn forget_switched_off(&mut self) {
        let mut switches: OrderedMap<String, (String, bool)> = OrderedMap::new();
        for (name, value) in self.environment() {
            let Some((start, is_on)) = addresses::switch(name, value) else { continue };
            // Of two variables the last counts. Two lines of a file may be in different items of a list.
            let was_on = !addresses::is_variable(name) && switches.get(name).is_some_and(|(_, is_on)| *is_on);
            switches.insert(name.clone(), (start, is_on || was_on));
        }
        let off = switches.iter().filter(|(_, (_, is_on))| !is_on);
        let off: OrderedMap<&str, &String> = off.map(|(switch, (start, _))| (&**start, switch)).collect();
        let switch_of =
            |name: &str| name.match_indices(['_', '/', '.']).find_map(|(at, _)| off.get(&name[..=at]).copied());
        let mut unused = OrderedMap::new();
        for (name, value) in self.environment() {
            let is_address = || addresses::hosts(name, value).iter().any(|host| !words::is(host, "true false"));
            if let Some(switch) = switch_of(name).filter(|_| is_address()) {
                unused
                    .entry(switch)
                    .or_insert_with(|| format!("{name} is guessed to be unused, because {switch} switches it off."));
            }
        }
        if !unused.is_empty() {
            self.forget(|(name, _)| switch_of(name).is_some_and(|switch| unused.contains_key(switch)));
            self.notes.extend(unused.into_values());
        }
    }

    /// Of these shared settings, forgets the variables that its own files do not mention, if these show that it picks from them.
    pub(crate) fn keep_variables(&mut self, of: &OrderedSet<String>, is_mentioned: impl Fn(&str) -> bool) {
        for shared in self.shared.iter_mut().filter(|shared| of.contains(&shared.name)) {
            if shared.settings.iter().any(|(name, _)| is_mentioned(name)) {
                forget(shared, &|(name, _)| !is_mentioned(name));
            }
        }
    }
}

/// Takes settings out of one reader's copy.
fn forget(shared: &mut Rc<SharedSettings>, is_meant: &dyn Fn(&(String, String)) -> bool) {
    if shared.settings.iter().any(is_meant) {
        let settings = shared.settings.iter().filter(|setting| !is_meant(setting)).cloned().collect();
        *shared = Rc::new(SharedSettings { name: shared.name.clone(), settings });
    }
}
