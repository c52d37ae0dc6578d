//! The files that containers mount: which of them a container runs, and what its environment fills in.

use super::{Configured, File, Source, kind_of_name, tuning, unreadable};
use crate::Kind;
use crate::declared::{Component, Inventory};
use crate::document::{Harmless, Ledger, Node};
use crate::kind::{self, Found};
use crate::names::{file_name, folder_of};
use crate::numbers::listing;
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::rc::Rc;

impl Configured {
    /// The files that containers mount, after the named files that are not among them.
    pub(super) fn with_mounted(mut self, inventory: &mut Inventory, ledger: &mut Ledger) -> Vec<File> {
        // Many containers may mount one file.
        let mut known: OrderedMap<(&str, usize, &str), Option<File>> = OrderedMap::new();
        let mut tuned: OrderedMap<(&str, usize, &str), Vec<usize>> = OrderedMap::new();
        let mut reports = Vec::new();
        let mut owned = Vec::new();
        let mut others = Vec::new();
        for (place, container) in inventory.components.iter().enumerate() {
            let mut files = Vec::new();
            for mounted in &container.mounted {
                let read = || {
                    let text = "\n".repeat(mounted.lines_before) + &mounted.text;
                    let (kind, documents) =
                        configuration(&text).or_else(|| Some((kind_of_name(&mounted.target, &text)?, Vec::new())))?;
                    let source = Source { file: &mounted.file, text: &text, documents: &documents };
                    let file = File::checked(kind, &source, ledger);
                    file.map_err(|refusal| inventory.about.push(unreadable(&refusal.of(&mounted.file)))).ok()
                };
                let key = (&*mounted.file, mounted.lines_before, &*mounted.text);
                let file = known.entry(key).or_insert_with(read).clone();
                if let Some(file) = file {
                    files.push(File { target: mounted.target.clone(), ..file });
                } else if let lines @ [_, ..] = &**tuned.entry(key).or_insert_with(|| tuning::lines(mounted)) {
                    let report = tuning::reported(mounted, lines);
                    ledger.add(&mounted.file, "Mounted", &report, Harmless(""));
                    reports.push((place, report));
                }
            }
            // HAProxy reads its files in the order of the command, and `defaults` hold only for what follows.
            files.order_by_key(|file| file.place_among_options(container));
            for file in &files {
                if is_own(file, &files, container) {
                    owned.push(File { runner: Some(place), ..file.clone() });
                } else {
                    others.push((place, file.clone()));
                }
            }
        }
        // If a container is left out, so are its reports.
        reports.into_iter().for_each(|(place, report)| inventory.components[place].sources.push(report));
        let mut texts: OrderedSet<&str> = owned.iter().map(|file| file.text.trim()).collect();
        let mut unused = Vec::new();
        for (place, file) in &others {
            inventory.components[*place].forget_lines(&file.text);
            if file.is_of_proxy() {
                unused.extend(texts.insert(file.text.trim()).then_some(&file.name));
            } else if self.files.iter().all(|named| named.text.trim() != file.text.trim()) {
                self.files.push(file.clone());
            }
        }
        inventory.about.extend(listing("Not read, because their proxy starts with another file", unused));
        self.files.retain(|file| !texts.contains(&file.text.trim()));
        self.files.into_iter().chain(owned).collect()
    }
}

/// The kind and the documents of a text, if it configures a known program.
fn configuration(text: &str) -> Option<(Kind, Vec<Rc<Node>>)> {
    match kind::find(text, None).ok()? {
        Found::Text(kind @ (Kind::Spring | Kind::Nginx | Kind::Haproxy)) => Some((kind, Vec::new())),
        Found::Yaml(kind @ (Kind::Envoy | Kind::GoZero), documents) => Some((kind, documents)),
        _ => None,
    }
}

/// Whether a container runs the program of one of its files. It may also mount those of all services, as a config server does.
fn is_own(file: &File, all: &[File], container: &Component) -> bool {
    let is_alone = all.iter().filter(|other| other.kind == file.kind).nth(1).is_none();
    match file.kind {
        Kind::GoZero => is_alone || file.is_argument_of(container),
        Kind::Spring => is_alone || !words::has(&container.name, "config configserver configuration"),
        Kind::Nginx if !is_loaded_by_nginx(file, all, container) => false,
        _ if !file.is_main() => true,
        _ => {
            let mains = || all.iter().filter(|other| other.kind == file.kind && other.is_main());
            let named = Vec::from_iter(mains().filter(|main| main.is_argument_of(container)));
            let usual = Vec::from_iter(mains().filter(|main| main.has_usual_name()));
            let started = if named.is_empty() { usual } else { named };
            file.place_among_options(container).is_some()
                || started.is_empty()
                || started.iter().any(|it| it.target == file.target)
        }
    }
}

/// The image of nginx renders the templates in one folder, and a command may render others. That replaces files with their names.
fn is_loaded_by_nginx(file: &File, all: &[File], container: &Component) -> bool {
    let is_template = |file: &File| file.target.ends_with(".template");
    let is_among_templates = |file: &File| file.target.contains("nginx/templates/");
    let is_rendered =
        |file: &File| is_among_templates(file) || container.commands().any(|line| line.contains("envsubst"));
    if is_template(file) {
        let is_beside = |other: &File| !is_template(other) && folder_of(&other.target) == folder_of(&file.target);
        return is_rendered(file) || !(folder_of(&file.target).ends_with("conf.d/") && all.iter().any(is_beside));
    }
    let template = format!("{}.template", file_name(&file.target));
    !is_among_templates(file) && !all.iter().any(|other| file_name(&other.target) == template && is_rendered(other))
}

/// A template with the numbers, times and known hosts that its container sets, as in `${TIMEOUT}`. Other values could be secrets.
pub(super) fn rendered(template: &str, container: Option<&Component>, is_known: &dyn Fn(&str) -> bool) -> String {
    let variables: OrderedMap<_, _> = container.into_iter().flat_map(Component::environment).cloned().collect();
    let is_number = |text: &str| text.trim_end_matches(['m', 's', 'h']).parse::<u32>().is_ok();
    let is_host = |value: &str| {
        let rest = value.trim_start_matches("http://").trim_end_matches('/');
        is_known(rest.split_once(':').filter(|(_, port)| is_number(port)).map_or(rest, |(host, _)| host))
    };
    // HAProxy has defaults, as in `${TIMEOUT-5s}`.
    let mut parts = template.split("${");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        match part.split_once('}').and_then(|(inner, rest)| Some((inner.split_once('-')?, rest))) {
            Some(((name, _), rest)) if variables.contains_key(name) => text.extend(["${", name, "}", rest]),
            Some(((_, default), rest)) if is_number(default) => text.extend([default, rest]),
            _ => text.extend(["${", part]),
        }
    }
    for (name, value) in variables.iter().filter(|(_, value)| is_number(value) || is_host(value)) {
        text = text.replace(&format!("${{{name}}}"), value);
        for end in [':', ';', '/', ' '].into_iter().filter(|_| !name.contains(char::is_lowercase)) {
            text = text.replace(&format!("${name}{end}"), &format!("{value}{end}"));
        }
    }
    text
}

impl File {
    /// Which `-f` of HAProxy's command names it or its folder. The file of a ConfigMap may be in any folder.
    fn place_among_options(&self, container: &Component) -> Option<usize> {
        let last_command = container.commands().last()?.rsplit([';', '&']).next()?;
        let words = Vec::from_iter(last_command.split([' ', '"', '\'']).filter(|_| self.kind == Kind::Haproxy));
        let mut paths = words.windows(2).filter(|pair| pair[0] == "-f").map(|pair| pair[1].trim_end_matches('/'));
        let folder = self.target.rsplit_once('/').map(|(folder, _)| folder);
        paths.position(|path| match path.ends_with(".cfg") {
            true => file_name(path) == file_name(&self.target),
            false => folder.is_none_or(|folder| folder.ends_with(path.trim_start_matches('.'))),
        })
    }

    /// Whether a proxy can start with it, as nginx cannot with a fragment.
    pub(super) fn is_main(&self) -> bool {
        self.kind != Kind::Nginx || self.text.lines().any(|line| line.trim_start().starts_with("events"))
    }

    pub(super) fn has_usual_name(&self) -> bool {
        matches!(file_name(&self.target), "nginx.conf" | "haproxy.cfg" | "envoy.yaml")
    }
}
