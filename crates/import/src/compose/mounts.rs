//! The files of configuration that a container mounts, one by one or in folders.

use super::Project;
use super::beside::joined;
use super::service::{Declared, Mount};
use crate::declared::Mounted;
use crate::names::file_name;
use faultlab_core::engine::ordered::OrderedSet;
use std::rc::Rc;

/// The ends of the names of mounted files that are searched for addresses.
const CONFIGURATION: [&str; 9] =
    ["_params", ".conf", ".cfg", ".template", "Caddyfile", ".yaml", ".yml", ".toml", ".properties"];

/// The folders in which proxies look for their configuration.
const OF_PROXIES: [&str; 6] = ["etc/nginx", "etc/envoy", "etc/haproxy", "etc/caddy", "etc/traefik", "nginx/conf"];

/// How often files may ask for further files or folders. Links can make a folder contain itself.
const MAX_DEPTH: usize = 6;

/// With so many files, no further `include` is followed. The reader of nginx reports those that find nothing.
const MAX_FILES: usize = 1_000;

type TextOf<'t> = &'t mut dyn FnMut(&str) -> Option<Rc<str>>;

/// A file or a folder: its path from the first compose file, and that in the container.
struct Entry {
    path: String,
    target: String,
}

struct Search<'s> {
    project: &'s Project,
    text_of: TextOf<'s>,
    /// With their paths.
    files: Vec<(String, Mounted)>,
    /// What else the folders of a proxy hold. It is read only if something asks for it.
    others: Vec<Entry>,
    /// The steps of the paths in the command and in each `include`, a wildcard with the step before it.
    wanted: OrderedSet<String>,
}

impl Project {
    /// The files of configuration that a service mounts, such as `nginx.conf`, with their paths.
    pub(super) fn configuration(
        &self,
        service: &Declared,
        text_of: TextOf,
        missing: &mut OrderedSet<String>,
    ) -> Vec<(String, Mounted)> {
        let mut search =
            Search { project: self, text_of, files: Vec::new(), others: Vec::new(), wanted: OrderedSet::new() };
        // The main file in the image of nginx includes this folder.
        search.want("conf.d");
        service.command().split(' ').for_each(|word| search.want(word));
        for Mount { source, folder, target, is_config } in service.mounts() {
            let config = self.configs.get(&source).filter(|_| is_config);
            if let Some((file, content)) = config.and_then(|(file, part)| Some((file, part.node.at("content")?))) {
                let text = service.variables.fill(content.text().unwrap_or_default()).into();
                let lines_before = content.lines_before_text();
                search.add(source, Mounted { file: file.clone(), lines_before, target, text });
                continue;
            }
            // An absolute path belongs to the machine, and a bare name is a volume.
            let path = match config {
                Some((_, part)) => part.node.text_at("file").map(|file| service.variables.fill(file)),
                None => Some(source).filter(|source| source.starts_with('.')),
            };
            let Some(path) = path.filter(|path| !path.starts_with('/')) else { continue };
            let path = joined(config.map_or(&folder, |(_, part)| &part.folder), path.trim_end_matches('/'));
            let is_of_proxy = OF_PROXIES.iter().any(|it| target.contains(it)) || service.starts_with_file_in(&target);
            let entry = Entry { path, target: target.trim_end_matches('/').to_owned() };
            if is_configuration(&entry.path) || is_configuration(&entry.target) {
                if !search.read_file(&entry) && is_of_proxy {
                    missing.insert(entry.path);
                }
            } else if is_of_proxy {
                search.read_folder_of_proxy(entry);
            } else if matches!(file_name(&entry.target), "config" | "etc") {
                search.read_folder_of_framework(&entry);
            }
        }
        search.follow_includes();
        search.files
    }
}

impl Search<'_> {
    fn want(&mut self, path: &str) {
        let steps = Vec::from_iter(path.trim_matches([' ', '"', '\'']).split('/'));
        self.wanted.extend(steps.iter().map(|step| (*step).to_owned()));
        self.wanted.extend(steps.windows(2).filter(|pair| pair[1].contains('*')).map(|pair| pair.join("/")));
    }

    fn add(&mut self, path: String, file: Mounted) {
        crate::configured::includes(&file.text).for_each(|pattern| self.want(pattern));
        self.files.push((path, file));
    }

    /// Returns whether it is a file.
    fn read_file(&mut self, Entry { path, target }: &Entry) -> bool {
        let Some(text) = (self.text_of)(path) else { return false };
        self.add(
            path.clone(),
            Mounted { file: self.project.shown(path), lines_before: 0, target: target.clone(), text },
        );
        true
    }

    fn list(&mut self, Entry { path, target }: &Entry) -> Vec<Entry> {
        let names = (self.text_of)(&format!("{path}/")).unwrap_or_default();
        names.lines().map(|name| Entry { path: format!("{path}/{name}"), target: format!("{target}/{name}") }).collect()
    }

    fn read_folder_of_proxy(&mut self, folder: Entry) {
        let entries = self.list(&folder);
        let has_sites = file_name(&folder.target) == "sites-enabled";
        // It may be a file with an unusual name.
        self.others.extend(entries.is_empty().then_some(folder));
        for entry in entries {
            if !((has_sites || is_configuration(&entry.path)) && self.read_file(&entry)) {
                self.others.push(entry);
            }
        }
    }

    /// Spring also looks into each folder within `config`.
    fn read_folder_of_framework(&mut self, folder: &Entry) {
        let (mut files, others): (Vec<_>, Vec<_>) =
            self.list(folder).into_iter().partition(|it| is_configuration(&it.path));
        let inner = others.iter().filter(|_| folder.target.ends_with("config")).flat_map(|other| self.list(other));
        files.extend(inner.filter(|it| file_name(&it.path).starts_with("application") && is_configuration(&it.path)));
        for file in &files {
            self.read_file(file);
        }
    }

    fn follow_includes(&mut self) {
        for _ in 0..MAX_DEPTH {
            let is_wanted = |entry: &mut Entry| {
                let mut steps = entry.target.rsplit('/');
                let [name, folder] = [steps.next(), steps.next()].map(Option::unwrap_or_default);
                let ending = name.rfind('.').map_or("", |dot| &name[dot..]);
                [name, &format!("{folder}/*"), &format!("{folder}/*{ending}")]
                    .iter()
                    .any(|it| self.wanted.contains(*it))
            };
            for entry in Vec::from_iter(self.others.extract_if(.., is_wanted)) {
                if self.files.len() < MAX_FILES && !self.read_file(&entry) {
                    self.read_folder_of_proxy(entry);
                }
            }
        }
    }
}

fn is_configuration(path: &str) -> bool {
    CONFIGURATION.iter().any(|end| path.ends_with(end))
}
