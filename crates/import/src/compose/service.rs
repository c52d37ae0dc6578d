//! One service of a compose file.

use super::beside::{direct, joined};
use super::variables::Variables;
use crate::configured::report_tuning;
use crate::declared::{Build, Component, Fact, Mounted, Settings, SharedSettings, published_alias};
use crate::document::Node;
use crate::names::folder_of;
use crate::numbers::millicores;
use crate::operation::Operation;
use faultlab_core::engine::ordered::OrderedSet;
use std::rc::Rc;

/// A volume, or an entry of `configs`.
pub(super) struct Mount {
    pub(super) source: String,
    /// Where that path begins.
    pub(super) folder: String,
    /// Its path in the container.
    pub(super) target: String,
    pub(super) is_config: bool,
}

/// What one file says about a service or a config.
#[derive(Clone, Debug)]
pub(super) struct Part {
    pub(super) node: Rc<Node>,
    /// Where its paths begin, from the folder of the first file.
    pub(super) folder: String,
}

/// A service with all that says something about it: the last file first, then what it extends.
#[derive(Clone, Debug, Default)]
pub(super) struct Declared {
    pub(super) name: String,
    pub(super) parts: Vec<Part>,
    pub(super) variables: Rc<Variables>,
    /// The settings of the files that `env_file` names, and the lines of the configuration that it mounts.
    pub(super) files: Vec<Rc<SharedSettings>>,
    pub(super) mounted: Vec<Mounted>,
}

impl Declared {
    /// The values of a setting, the most important first.
    fn all(&self, path: &str) -> impl DoubleEndedIterator<Item = &Node> + use<'_> {
        self.with_folders(path).map(|(node, _)| node)
    }

    /// The same, each with the folder in which its paths begin.
    fn with_folders(&self, path: &str) -> std::vec::IntoIter<(&Node, &str)> {
        let mut values = Vec::new();
        for Part { node: part, folder } in &self.parts {
            values.extend(part.at(path).map(|node| (node, &**folder)));
            let mut on_the_way = path.split('.').scan(part, |node, key| node.get(key).inspect(|inner| *node = inner));
            if part.replaces || on_the_way.any(|node| node.replaces) {
                break;
            }
        }
        values.into_iter()
    }

    /// The value at the first of these paths that has one, in the last file. It replaces all the others.
    fn last(&self, paths: &[&str]) -> Option<&Node> {
        let mut values = paths.iter().flat_map(|path| self.all(path));
        let last = values.next();
        // They count as read. To dismiss them would hide them also where another service shares them.
        values.for_each(|replaced| drop(texts(replaced)));
        last
    }

    fn text(&self, key: &str) -> Option<String> {
        self.last(&[key])?.text().map(|text| self.variables.fill(text))
    }

    /// The entries of `environment` or `labels`, however they are written.
    fn pairs(&self, key: &str) -> Settings {
        let mut settings = Vec::new();
        // A name without a value has that of the variable.
        let value = |name: &str, value: Option<&str>| match value {
            Some(value) => self.variables.fill(value),
            None => self.variables.get(name).unwrap_or_default().to_owned(),
        };
        for node in self.all(key).rev() {
            for (name, text) in node.entries() {
                report_tuning(name, text);
                settings.push((name.to_string(), value(name, text.text())));
            }
            for (item, line) in node.items().iter().filter_map(|item| Some((item, item.text()?))) {
                let (name, text) = line.split_once('=').map_or((line, None), |(name, text)| (name, Some(text)));
                report_tuning(name, item);
                settings.push((name.to_owned(), value(name, text)));
            }
        }
        last_of_each(settings)
    }

    /// The environment and the command lines.
    fn settings(&self) -> Settings {
        let lines = ["command", "entrypoint"].into_iter().filter_map(|key| self.last(&[key]));
        let lines = lines.inspect(|line| {
            report_tuning("", line);
            line.items().iter().for_each(|word| report_tuning("", word));
        });
        let lines = lines.map(|line| (String::new(), self.variables.fill(&texts(line).join(" "))));
        self.pairs("environment").into_iter().chain(lines).collect()
    }

    pub(super) fn command(&self) -> String {
        self.last(&["command"]).map_or(String::new(), |command| texts(command).join(" "))
    }

    /// Whether its command has a file in this folder behind `-c` or `-f`, as those of proxies do.
    pub(super) fn starts_with_file_in(&self, folder: &str) -> bool {
        let line = self.command();
        let is_there = |option: &&str| {
            let start = format!("{option} {}", folder.trim_end_matches('/'));
            line.contains(&format!("{start}/")) || line.ends_with(&start)
        };
        ["-c", "-f", "--config-path"].iter().any(is_there)
    }

    /// Whether its labels make Traefik send requests to it.
    pub(super) fn is_behind_traefik(&self, is_exposed_by_default: bool) -> bool {
        let labels = [self.pairs("labels"), self.pairs("deploy.labels")].concat();
        let has = |part: &str| labels.iter().any(|(name, _)| name.starts_with("traefik.") && name.contains(part));
        if [".retry.", ".circuitbreaker.", ".ratelimit.", ".inflightreq.", ".healthcheck."].into_iter().any(has) {
            self.last(&["labels", "deploy.labels"])
                .inspect(|labels| labels.ignore("of Traefik, only the routes are read"));
        }
        let enabled = labels.iter().find(|(name, _)| name == "traefik.enable");
        enabled.map_or(is_exposed_by_default && has(".rule"), |(_, value)| value == "true")
    }

    /// Of several with one target, the last counts.
    pub(super) fn mounts(&self) -> Vec<Mount> {
        let mut mounts = Vec::new();
        for key in ["volumes", "configs"] {
            let mut sources = Vec::new();
            let lists = self.with_folders(key).rev();
            for (mount, folder) in lists.flat_map(|(list, folder)| list.items().iter().map(move |it| (it, folder))) {
                let parts = [mount.text(), mount.text_at("source"), mount.text_at("target")];
                let text = parts.into_iter().flatten().collect::<Vec<_>>().join(":");
                let text = self.variables.fill(&text.replace("${PWD}", ".").replace("$PWD", "."));
                let mut parts = text.split(':').map(str::to_owned);
                let source = parts.next().unwrap_or_default();
                sources.push((parts.next().unwrap_or_else(|| source.clone()), (source, folder.to_owned())));
            }
            let mount = |(target, (source, folder))| Mount { source, folder, target, is_config: key == "configs" };
            mounts.extend(last_of_each(sources).into_iter().map(mount));
        }
        mounts
    }

    fn build(&self) -> Option<Build> {
        let (build, start) = self.with_folders("build").next()?;
        let context = build.text().or(build.text_at("context")).unwrap_or(".");
        let path =
            |folder: &str| direct(&format!("{start}{context}/{folder}")).trim_start_matches(['.', '/']).to_owned();
        let arguments = Vec::from_iter(build.items_at("args").iter().filter_map(|argument| argument.text()));
        let texts = ["context", "dockerfile", "target"].map(|key| build.text_at(key));
        Some(Build {
            folder: path(build.text_at("dockerfile").map_or("", folder_of)),
            context: path(""),
            recipe: format!("{:?}", (start, build.text(), texts, arguments, build.pairs_at("args"))),
        })
    }

    /// Each alias that it has in a network, after the name of that.
    pub(super) fn aliases_in_networks(&self) -> impl Iterator<Item = (&str, &str)> {
        let networks = self.all("networks").flat_map(|networks| networks.entries());
        networks.flat_map(|(name, it)| it.items_at("aliases").iter().filter_map(|alias| Some((&**name, alias.text()?))))
    }

    pub(super) fn networks(&self) -> Vec<&str> {
        let named =
            self.all("networks").flat_map(|all| all.entries().iter().map(|(name, _)| &**name).chain(texts(all)));
        Some(Vec::from_iter(named)).filter(|names| !names.is_empty()).unwrap_or(vec!["default"])
    }

    /// The other names under which it is reached.
    fn aliases(&self) -> Vec<String> {
        let aliases = self.aliases_in_networks().map(|(_, alias)| alias);
        let ports = self.all("ports").flat_map(Node::items).filter_map(|port| match port.text() {
            Some(text) => self.variables.fill(text).rsplit(':').nth(1)?.parse().ok(),
            None => port.text_at("published")?.parse().ok(),
        });
        let networks = self.all("networks").flat_map(Node::entries);
        let fixed = networks.filter_map(|(_, network)| network.text_at("ipv4_address"));
        let names = aliases
            .chain(fixed)
            .map(|name| self.variables.fill(name))
            .chain(self.text("container_name"))
            .chain(self.text("hostname"));
        names.chain(ports.map(published_alias)).collect()
    }

    /// Whether it has a port, or a health check that asks one.
    fn listens(&self) -> bool {
        let tests = self.all("healthcheck").filter_map(|check| check.get("test"));
        let mut words = tests.flat_map(|test| texts(test));
        self.all("ports").chain(self.all("expose")).next().is_some() || words.any(|word| word.contains("http"))
    }

    pub(super) fn component(&self, has_ended: bool) -> Component {
        let cores = self.last(&["deploy.resources.limits.cpus", "cpus"]);
        let millicores =
            cores.and_then(|node| node.parsed(|text| millicores(self.variables.fill(text).parse::<f64>().ok()? * 1e3)));
        let replicas = self.last(&["deploy.replicas", "scale"]);
        let profiles: Vec<&str> = self.all("profiles").flat_map(texts).collect();
        let active = self.variables.get("COMPOSE_PROFILES").unwrap_or_default();
        let has_profile = !profiles.is_empty()
            && !profiles.iter().any(|profile| active.split(',').any(|it| it == *profile || it == "*"));
        let absent = has_profile
            .then_some("only started with a profile")
            .or(has_ended.then_some("done before the others start"));
        let started = self.depends_on().into_iter().map(|(name, _)| name);
        Component {
            name: self.name.clone(),
            origin: Some(format!("compose/{}", self.name)),
            aliases: self.aliases(),
            image: self.text("image").unwrap_or_default(),
            build: self.build(),
            listens: self.listens(),
            instances: replicas.and_then(|node| node.parsed(|text| self.variables.fill(text).trim().parse().ok())),
            operation: Operation { millicores, ..Operation::default() },
            settings: self.settings(),
            sources: self.parts.iter().map(|part| Rc::clone(&part.node)).collect(),
            mounted: self.mounted.clone(),
            shared: self.files.clone(),
            depends_on: started.chain(self.links().map(|(service, _)| service.to_owned())).collect(),
            facts: Vec::from_iter(absent.map(Fact::absent)),
            ..Component::default()
        }
    }

    /// The files with settings: each path, and whether the service needs it.
    pub(super) fn env_files(&self) -> Vec<(String, bool)> {
        let mut files = Vec::new();
        for (list, folder) in self.with_folders("env_file").rev() {
            for entry in std::iter::once(list).chain(list.items().iter().map(|item| &**item)) {
                let Some(path) = entry.text().or_else(|| entry.text_at("path")) else { continue };
                files.push((joined(folder, &self.variables.fill(path)), entry.text_at("required") != Some("false")));
            }
        }
        files
    }

    /// What it depends on: each name, and whether it only waits for its end.
    pub(super) fn depends_on(&self) -> Vec<(String, bool)> {
        let mut names = Vec::new();
        for node in self.all("depends_on") {
            names.extend(node.items().iter().filter_map(|item| Some((item.text()?.to_owned(), false))));
            names.extend(node.entries().iter().map(|(name, how)| {
                let condition = how.get("condition").and_then(|condition| condition.text());
                (name.to_string(), condition == Some("service_completed_successfully"))
            }));
        }
        let reset = self.all("depends_on").flat_map(Node::entries).filter(|(_, how)| how.replaces && how.is_nothing());
        reset.for_each(|(gone, _)| names.retain(|(name, _)| **name != **gone));
        names
    }

    /// The services that it is linked to, each with what it calls that.
    pub(super) fn links(&self) -> impl Iterator<Item = (&str, &str)> {
        let links = self.all("links").flat_map(|links| links.items()).filter_map(|link| link.text());
        links.map(|link| link.split_once(':').unwrap_or((link, link)))
    }
}

/// The texts of a list, or the one text that stands in its place.
pub(super) fn texts(node: &Node) -> Vec<&str> {
    node.text().into_iter().chain(node.items().iter().filter_map(|item| item.text())).collect()
}

/// Of several settings with one name, the last counts.
pub(super) fn last_of_each<T>(settings: Vec<(String, T)>) -> Vec<(String, T)> {
    let mut names = OrderedSet::new();
    let mut kept: Vec<_> = settings.into_iter().rev().filter(|(name, _)| names.insert(name.clone())).collect();
    kept.reverse();
    kept
}
