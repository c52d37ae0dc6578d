//! The files that a compose file refers to: those that it includes or extends, its `env_file`s, and the configuration that it mounts.

use super::service::{Declared, Mount, last_of_each};
use super::{HARMLESS, Project};
use crate::declared::{self, Mounted, SharedSettings};
use crate::document::{Ledger, Node, yaml};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// Reads a file by its path from the folder of the first compose file. For a path that ends in `/` it lists the folder.
pub(crate) type Beside<'b> = &'b dyn Fn(&str) -> Option<String>;

/// Links can make a file include itself under ever new paths.
const MAX_INCLUDED: usize = 200;

/// How many steps of `extends` are followed.
const MAX_BASES: usize = 8;

/// The ends of the names of mounted files that are searched for addresses.
const CONFIGURATION: [&str; 9] =
    ["_params", ".conf", ".cfg", ".template", "Caddyfile", ".yaml", ".yml", ".toml", ".properties"];

/// The folders in which proxies look for their configuration.
const OF_PROXIES: [&str; 6] = ["etc/nginx", "etc/envoy", "etc/haproxy", "etc/caddy", "etc/traefik", "nginx/conf"];

/// A path from a folder, which is empty or ends in a separator.
fn joined(folder: &str, path: &str) -> String {
    if path.starts_with('/') { path.to_owned() } else { format!("{folder}{path}") }
}

/// A path without the steps that lead nowhere, so that two ways to one file are equal.
pub(super) fn direct(path: &str) -> String {
    let mut steps: Vec<&str> = Vec::new();
    for step in path.split(['/', '\\']) {
        match step {
            "" | "." => {}
            ".." if steps.last().is_some_and(|last| *last != "..") => _ = steps.pop(),
            _ => steps.push(step),
        }
    }
    format!("{}{}", if path.starts_with('/') { "/" } else { "" }, steps.join("/"))
}

/// The folder of a file, with its last separator.
pub(super) fn folder_of(file: &str) -> &str {
    file.trim_end_matches(|character| !matches!(character, '/' | '\\'))
}

impl Project {
    /// The name of a file for messages.
    fn shown(&self, path: &str) -> String {
        direct(&joined(self.folder.as_deref().unwrap_or_default(), path))
    }

    /// Adds the services of included files. What is known about a service already counts more.
    pub(super) fn include(&mut self, beside: Beside, ledger: &mut Ledger) {
        while let Some((folder, path)) = self.included.pop() {
            let path = joined(&folder, &self.variables.fill(&path));
            let file = self.shown(&path);
            if !self.files.insert(file.clone()) {
                continue;
            }
            match document(beside, &path).filter(|_| self.files.len() <= MAX_INCLUDED) {
                Some(root) => self.add_services(&file, &root, Some(folder_of(&path)), ledger),
                None => _ = self.elsewhere.insert(path),
            }
        }
    }

    /// Gives each service the parts that it extends.
    pub(super) fn extend(&mut self, beside: Beside, ledger: &mut Ledger) {
        let given: OrderedMap<String, Rc<Node>> =
            self.services.iter().map(|service| (service.name.clone(), Rc::clone(&service.parts[0]))).collect();
        let mut documents = OrderedMap::new();
        let mut services = std::mem::take(&mut self.services);
        for service in &mut services {
            // The other file in which the chain has arrived.
            let mut path: Option<String> = None;
            for _ in 0..MAX_BASES {
                let Some(extends) = service.parts.last().and_then(|part| part.get("extends")).cloned() else { break };
                let name = extends.text().or_else(|| extends.text_at("service")).unwrap_or_default();
                if let Some(file) = extends.text_at("file") {
                    path = Some(joined(path.as_deref().map_or(&service.folder, folder_of), &self.variables.fill(file)));
                }
                let of_file = path.as_ref().and_then(|path| {
                    let root = documents.entry(path.clone()).or_insert_with(|| document(beside, path)).as_ref()?;
                    let base = root.get("services").unwrap_or(root).get(name)?;
                    ledger.add(&self.shown(path), "Compose", base, HARMLESS);
                    Some(Rc::clone(base))
                });
                let Some(base) = of_file.or_else(|| given.get(name).filter(|_| name != service.name).cloned()) else {
                    self.elsewhere.extend(path);
                    break;
                };
                service.parts.push(base);
            }
        }
        self.services = services;
    }

    /// Reads the files that `env_file` names, and those that are mounted. Returns the names of those that are missing.
    pub(super) fn read_settings(&mut self, beside: Beside) -> OrderedSet<String> {
        let mut missing = OrderedSet::new();
        let mut read: OrderedMap<String, Option<Rc<SharedSettings>>> = OrderedMap::new();
        // Many containers may mount one file.
        let mut texts: OrderedMap<String, Option<Rc<str>>> = OrderedMap::new();
        let mut text_of =
            |path: &str| texts.entry(path.to_owned()).or_insert_with(|| beside(path).map(Rc::from)).clone();
        let mut mounts = OrderedMap::new();
        let mut services = std::mem::take(&mut self.services);
        for service in &mut services {
            service.variables = Rc::clone(&self.variables);
            for (path, is_needed) in service.env_files() {
                let path = joined(&service.folder, &path);
                let settings = || {
                    let settings = last_of_each(self.variables.settings(&beside(&path)?));
                    Some(Rc::new(SharedSettings { name: path.clone(), settings }))
                };
                match read.entry(path.clone()).or_insert_with(settings) {
                    Some(settings) => service.files.push(Rc::clone(settings)),
                    None => missing.extend(is_needed.then_some(path)),
                }
            }
            for (name, file) in self.configuration(service, &mut text_of, &mut missing) {
                let lines =
                    || Rc::new(SharedSettings { name: name.clone(), settings: declared::lines(&file.text).collect() });
                service.files.push(Rc::clone(mounts.entry(name.clone()).or_insert_with(lines)));
                service.mounted.push(file);
            }
        }
        self.services = services;
        missing
    }

    /// The files of configuration that a service mounts, such as `nginx.conf`, with their names.
    fn configuration(
        &self,
        service: &Declared,
        text_of: &mut dyn FnMut(&str) -> Option<Rc<str>>,
        missing: &mut OrderedSet<String>,
    ) -> Vec<(String, Mounted)> {
        let is_configuration = |path: &str| CONFIGURATION.iter().any(|end| path.ends_with(end));
        let mut files = Vec::new();
        for Mount { source, target, is_config } in service.mounts() {
            let config = self.configs.get(&source).filter(|_| is_config);
            if let Some((file, content)) = config.and_then(|(file, node)| Some((file, node.at("content")?))) {
                let text = self.variables.fill(content.text().unwrap_or_default()).into();
                files.push((
                    source,
                    Mounted { file: file.clone(), lines_before: content.line.saturating_sub(1), target, text },
                ));
                continue;
            }
            // An absolute path belongs to the machine, and a bare name is a volume.
            let path = match config {
                Some((_, node)) => node.text_at("file").map(|file| self.variables.fill(file)),
                None => Some(source).filter(|source| source.starts_with('.')),
            };
            let Some(path) = path.filter(|path| !path.starts_with('/')) else { continue };
            let path = joined(&service.folder, path.trim_end_matches('/'));
            let is_of_proxy = OF_PROXIES.iter().any(|folder| target.contains(folder));
            let is_of_framework = matches!(target.trim_end_matches('/').rsplit('/').next(), Some("config" | "etc"));
            let is_file = is_configuration(&path) || is_configuration(&target);
            let paths = if is_file {
                vec![path]
            } else {
                let names = (is_of_proxy || is_of_framework)
                    .then(|| text_of(&format!("{path}/")))
                    .flatten()
                    .unwrap_or_default();
                let is_site = target.contains("sites-enabled");
                names
                    .lines()
                    .filter(|name| is_site || is_configuration(name))
                    .map(|name| format!("{path}/{name}"))
                    .collect()
            };
            for path in paths {
                match text_of(&path) {
                    Some(text) => {
                        let target = if is_file { target.clone() } else { path.clone() };
                        let file = Mounted { file: self.shown(&path), lines_before: 0, target, text };
                        files.push((path, file));
                    }
                    None => missing.extend((is_of_proxy && is_file).then_some(path)),
                }
            }
        }
        files
    }
}

fn document(beside: Beside, path: &str) -> Option<Rc<Node>> {
    yaml::read(&beside(path)?).ok()?.into_iter().next()
}
