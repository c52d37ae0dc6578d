//! Compose files of Docker: which services there are, and a guess of who calls whom.
//!
//! The file says what starts before what (`depends_on`), and its settings have addresses of other services, some of them in files beside it.
//! Both hint at calls. Times are those of the product in each image. All of this is a guess, and the scenario says so.

mod addresses;
mod products;
mod variables;

use super::Refusal;
use super::graph::{ALWAYS, Call, Graph, Pace, Service, Takes, Target, Work};
use super::names::{distinct, valid};
use super::yaml::Node;
use addresses::hosts;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use products::{Role, frontness, is_event_driven, is_worker, role};
use std::rc::Rc;
use variables::Variables;

/// The services of one or more files.
#[derive(Debug, Default)]
pub(super) struct Project {
    services: Vec<Declared>,
    /// Files that are included or extended, and that were not given.
    elsewhere: OrderedSet<String>,
    variables: Rc<Variables>,
}

/// A service with all that says something about it: the last file first, then what it extends.
#[derive(Clone, Debug)]
struct Declared {
    name: String,
    parts: Vec<Rc<Node>>,
    variables: Rc<Variables>,
    /// The settings of the files that `env_file` names.
    settings: OrderedMap<String, String>,
}

impl Declared {
    /// The values of a setting, the most important first.
    fn all<'s>(&'s self, key: &'s str) -> impl Iterator<Item = &'s Rc<Node>> {
        self.parts.iter().filter_map(move |part| part.get(key))
    }

    fn text(&self, key: &str) -> Option<String> {
        self.all(key).find_map(|node| node.text()).map(|text| self.variables.fill(text))
    }

    /// The settings of the environment, however they are written.
    fn environment(&self) -> Vec<(String, String)> {
        let mut settings = Vec::new();
        // A name without a value has that of the variable.
        let value = |name: &str, value: Option<&str>| match value {
            Some(value) => self.variables.fill(value),
            None => self.variables.get(name).unwrap_or_default().to_owned(),
        };
        for node in self.all("environment") {
            for (name, text) in node.entries() {
                settings.push((name.to_string(), value(name, text.text())));
            }
            for item in node.items().iter().filter_map(|item| item.text()) {
                let (name, text) = item.split_once('=').map_or((item, None), |(name, text)| (name, Some(text)));
                settings.push((name.to_owned(), value(name, text)));
            }
        }
        let own: OrderedSet<String> = settings.iter().map(|(name, _)| name.clone()).collect();
        let others = self.settings.iter().filter(|(name, _)| !own.contains(*name));
        settings.extend(others.map(|(name, value)| (name.clone(), value.clone())));
        for node in self.all("command").chain(self.all("entrypoint")) {
            let words = std::iter::once(node).chain(node.items()).filter_map(|word| word.text());
            settings.extend(words.map(|word| (String::new(), self.variables.fill(word))));
        }
        settings
    }

    fn role(&self) -> (Role, Takes) {
        role(&self.name, &self.text("image").unwrap_or_default())
    }

    /// The files with settings: each path, and whether the service needs it.
    fn env_files(&self) -> Vec<(String, bool)> {
        let entries = self.all("env_file").flat_map(|node| std::iter::once(node).chain(node.items()));
        let file = |entry: &Rc<Node>| {
            let path = entry.text().or_else(|| entry.get("path")?.text())?;
            let is_optional = entry.get("required").is_some_and(|required| required.text() == Some("false"));
            Some((self.variables.fill(path), !is_optional))
        };
        entries.filter_map(file).collect()
    }

    fn replicas(&self) -> Option<u64> {
        let deployed =
            self.all("deploy").find_map(|deploy| deploy.get("replicas")?.text().map(|text| self.variables.fill(text)));
        deployed.or_else(|| self.text("scale"))?.trim().parse().ok()
    }

    /// What it depends on: each name, and whether it only waits for its end.
    fn depends_on(&self) -> Vec<(String, bool)> {
        let mut names = Vec::new();
        for node in self.all("depends_on") {
            names.extend(node.items().iter().filter_map(|item| Some((item.text()?.to_owned(), false))));
            names.extend(node.entries().iter().map(|(name, how)| {
                let condition = how.get("condition").and_then(|condition| condition.text());
                (name.to_string(), condition == Some("service_completed_successfully"))
            }));
        }
        names
    }

    /// Links: each name, and what the service calls it.
    fn links(&self) -> Vec<(String, String)> {
        let links = self.all("links").flat_map(|links| links.items()).filter_map(|link| link.text());
        links
            .map(|link| link.split_once(':').unwrap_or((link, link)))
            .map(|(name, alias)| (name.into(), alias.into()))
            .collect()
    }
}

impl Project {
    /// Adds a file. What it says about a service counts more than what earlier files say.
    pub(super) fn add(&mut self, root: &Rc<Node>) {
        let services = root.get("services").unwrap_or(root);
        for (name, node) in
            services.entries().iter().filter(|(name, node)| !name.starts_with("x-") && !node.entries().is_empty())
        {
            match self.services.iter_mut().find(|service| *service.name == **name) {
                Some(service) => service.parts.insert(0, Rc::clone(node)),
                None => self.services.push(Declared {
                    name: name.to_string(),
                    parts: vec![Rc::clone(node)],
                    variables: Rc::default(),
                    settings: OrderedMap::new(),
                }),
            }
        }
        for include in root.get("include").into_iter().flat_map(|include| include.items()) {
            let paths = include.get("path").unwrap_or(include);
            let paths = std::iter::once(paths).chain(paths.items()).filter_map(|path| path.text());
            self.elsewhere.extend(paths.map(str::to_owned));
        }
    }

    /// Follows `extends` within the files that were given.
    fn extend(&mut self) {
        // Each round follows one step of a chain.
        for _ in 0..8 {
            let before = self.services.clone();
            for service in &mut self.services {
                let Some(extends) = service.parts.last().and_then(|part| part.get("extends")) else { continue };
                let name = extends.text().or_else(|| extends.get("service")?.text()).unwrap_or_default();
                match before.iter().find(|other| other.name == name && other.name != service.name) {
                    Some(base) => service.parts.push(Rc::clone(&base.parts[0])),
                    None => self.elsewhere.extend(extends.get("file").and_then(|file| file.text()).map(str::to_owned)),
                }
            }
        }
    }

    /// Reads what lies beside the files: `.env`, and the files that `env_file` names. Returns the names of those that are missing.
    fn read_settings(&mut self, beside: &dyn Fn(&str) -> Option<String>) -> Vec<String> {
        let variables = Rc::new(Variables::read(&beside(".env").unwrap_or_default()));
        let mut missing = OrderedSet::new();
        for service in &mut self.services {
            service.variables = Rc::clone(&variables);
            for (path, is_needed) in service.env_files() {
                if let Some(text) = beside(&path) {
                    service.settings.extend(variables.settings(&text));
                } else if is_needed {
                    missing.insert(path);
                }
            }
        }
        self.variables = variables;
        missing.into_iter().collect()
    }

    /// The graph of all services that answer requests.
    pub(super) fn graph(mut self, beside: &dyn Fn(&str) -> Option<String>) -> Result<Graph, Refusal> {
        self.extend();
        let missing = self.read_settings(beside).join(", ");
        let elsewhere = self.elsewhere.iter().map(|path| self.variables.fill(path)).collect::<Vec<_>>().join(", ");
        if self.services.is_empty() {
            let (message, help) = match elsewhere.is_empty() {
                true => ("the file has no service".to_owned(), "add one below `services:`".to_owned()),
                false => {
                    (format!("the file only includes others: {elsewhere}"), "import these, all at once".to_owned())
                }
            };
            return Err(Refusal::whole(message, help));
        }
        let mut about = vec![
            "From a compose file, which says what runs and not what it does. Calls are guessed from depends_on, links and the addresses in \
             settings, times from the images. Traces would tell more."
                .to_owned(),
        ];
        if !elsewhere.is_empty() {
            about.push(format!(
                "Not read, although the file refers to them: {elsewhere}. Import them together with this one."
            ));
        }
        if !missing.is_empty() {
            about.push(format!(
                "Not found, although the file takes settings from them: {missing}. Calls may be missing here."
            ));
        }
        let services = self.answering(&mut about);
        let roles: Vec<(Role, Takes)> = services.iter().map(Declared::role).collect();
        let names = distinct(services.iter().map(|service| valid(&service.name, "service")));
        let places = aliases(&services);
        let mut graph = Graph { about, ..Graph::default() };
        for (place, (service, name)) in services.iter().zip(names).enumerate() {
            let (role, time) = roles[place];
            let mut calls = calls(service, &places);
            calls.retain(|to, _| *to != place && !(roles[*to].0 == Role::Program && is_worker(&services[*to].name)));
            let share = if role == Role::Proxy { ALWAYS / calls.len().max(1) as u64 } else { ALWAYS };
            let mut order: Vec<(usize, (usize, u64))> = calls.into_iter().collect();
            order.order_by_key(|(_, (first, _))| *first);
            let stages =
                order.into_iter().map(|(to, (_, weight))| vec![Call { share, ..Call::to(to, weight) }]).collect();
            let work = Work { time: Some(time), errors: 0, stages };
            let event_driven = role == Role::Proxy && is_event_driven(&service.text("image").unwrap_or_default());
            graph.services.push(Service {
                name,
                instances: service.replicas(),
                event_driven,
                work,
                ..Service::default()
            });
        }
        let roles: Vec<Role> = roles.into_iter().map(|(role, _)| role).collect();
        front(&mut graph, &services, &roles);
        graph.pace = Pace {
            is_guess: true,
            per_thousand_seconds: 50_000,
            note: "A guess: set how often your clients ask.".to_owned(),
        };
        Ok(graph)
    }

    /// The services that take part in requests. The others are named in a comment.
    fn answering(&self, about: &mut Vec<String>) -> Vec<Declared> {
        let ends: OrderedSet<String> = self
            .services
            .iter()
            .flat_map(Declared::depends_on)
            .filter(|(_, ends)| *ends)
            .map(|(name, _)| name)
            .collect();
        let mut kept = self.services.clone();
        let mut leave_out = |reason: &str, leaves: &dyn Fn(&Declared) -> bool| {
            let (out, rest): (Vec<Declared>, Vec<Declared>) = kept.iter().cloned().partition(leaves);
            // If nothing else is there, these are what the file is about.
            if !out.is_empty() && !rest.is_empty() {
                let names: Vec<&str> = out.iter().map(|service| &*service.name).collect();
                about.push(format!("Left out, {reason}: {}.", names.join(", ")));
                kept = rest;
            }
        };
        leave_out("only started with a profile", &|service| service.all("profiles").next().is_some());
        leave_out("done before the others start", &|service| ends.contains(&service.name));
        leave_out("no request waits for them", &|service| service.role().0 == Role::Observer);
        kept
    }
}

/// Finds out what clients ask. Where services find each other without settings, the file shows no caller for most of them: then the service
/// that looks like the front calls them, and a database is called by the service that has its name.
fn front(graph: &mut Graph, services: &[Declared], roles: &[Role]) {
    let name = |place: usize| &*services[place].name;
    let stem = |place: usize| name(place).split(['-', '_']).next().unwrap_or_default();
    let answers = |place: &usize| roles[*place] == Role::Program && !is_worker(name(*place));
    for store in graph.roots().into_iter().filter(|root| roles[*root] == Role::Store) {
        let users: Vec<usize> =
            (0..services.len()).filter(answers).filter(|place| stem(*place) == stem(store)).collect();
        if let [user] = *users {
            graph.services[user].work.stages.push(vec![Call::to(store, 1)]);
        }
    }
    let roots = graph.roots();
    let likely = |root: &usize| frontness(name(*root), roles[*root]);
    let front = roots.iter().copied().rev().max_by_key(likely).filter(|root| likely(root) > 0);
    let rest: Vec<usize> = roots.iter().copied().filter(|root| Some(*root) != front).filter(answers).collect();
    let Some(front) = front else {
        // Without any program, the file is about what is left.
        graph.asked = rest.into_iter().map(|root| (Target::service(root), 1)).collect();
        return;
    };
    if !rest.is_empty() {
        let names: Vec<&str> = rest.iter().map(|place| &*graph.services[*place].name).collect();
        let (names, name) = (names.join(", "), graph.services[front].name.clone());
        graph
            .about
            .push(format!("The file names no caller of these, so {name} calls one of them for each request: {names}."));
        let share = ALWAYS / rest.len() as u64;
        let calls = rest.into_iter().map(|to| vec![Call { share, ..Call::to(to, 1) }]);
        graph.services[front].work.stages.extend(calls);
    }
    graph.asked.insert(Target::service(front), 1);
}

/// The places of services by all names that others may use for them.
fn aliases(services: &[Declared]) -> OrderedMap<String, usize> {
    let mut places = OrderedMap::new();
    for (place, service) in services.iter().enumerate() {
        let networks = service.all("networks").flat_map(|networks| networks.entries());
        let aliases = networks.filter_map(|(_, network)| network.get("aliases")).flat_map(|aliases| aliases.items());
        let names = aliases.filter_map(|alias| alias.text().map(str::to_owned));
        for name in names.chain(service.text("container_name")).chain(service.text("hostname")) {
            places.entry(name).or_insert(place);
        }
    }
    places.extend(services.iter().enumerate().map(|(place, service)| (service.name.clone(), place)));
    places
}

/// What a service seems to call: each place with where the first hint stands, and how sure it is.
fn calls(service: &Declared, places: &OrderedMap<String, usize>) -> OrderedMap<usize, (usize, u64)> {
    let links = service.links();
    let known = |name: &str| {
        let linked = links.iter().find(|(_, alias)| alias == name).map_or(name, |(name, _)| name);
        places.get(linked).or_else(|| places.get(linked.split('.').next()?)).copied()
    };
    let settings = service.environment();
    let addresses = settings.iter().flat_map(|(name, value)| hosts(name, value)).map(|host| (host, 1));
    let depends_on = service.depends_on();
    let told = depends_on.iter().map(|(name, _)| (&**name, 3)).chain(links.iter().map(|(name, _)| (&**name, 3)));
    let mut calls = OrderedMap::new();
    for (hint, (name, weight)) in told.chain(addresses).enumerate() {
        if let Some(place) = known(name) {
            calls.entry(place).or_insert((hint, 0)).1 += weight;
        }
    }
    calls
}
