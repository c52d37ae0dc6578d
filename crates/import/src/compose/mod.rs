//! Compose files of Docker: which services there are, what starts before what, and their settings, some of them in files beside it.

mod beside;
mod service;
mod variables;

use super::Refusal;
use super::declared::{Component, Inventory};
use super::document::{Harmless, Ledger, Node};
use super::numbers::list;
use beside::{Beside, direct, folder_of};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use service::Declared;
use std::rc::Rc;
use variables::Variables;

const HARMLESS: Harmless = Harmless(include_str!("harmless.txt"));

/// The services of one or more files.
#[derive(Debug, Default)]
pub(super) struct Project {
    services: Vec<Declared>,
    /// The folder of the first file. All paths begin there.
    folder: Option<String>,
    files: OrderedSet<String>,
    /// The files that change a service of an earlier one.
    overriding: Vec<String>,
    /// The paths that are yet to be included, each after the folder in which it begins.
    included: Vec<(String, String)>,
    /// Files that are included or extended, and that could not be read.
    elsewhere: OrderedSet<String>,
    /// The entries of `configs` by their names, each after its file.
    configs: OrderedMap<String, (String, Rc<Node>)>,
    variables: Rc<Variables>,
}

impl Project {
    /// Adds a file. What it says about a service counts more than what earlier files say.
    pub(super) fn add(&mut self, file: &str, root: &Rc<Node>, ledger: &mut Ledger) {
        self.folder.get_or_insert_with(|| folder_of(file).to_owned());
        self.files.insert(direct(file));
        self.add_services(file, root, None, ledger);
    }

    /// `included_in` is the folder of an included file. Its paths begin there.
    fn add_services(&mut self, file: &str, root: &Rc<Node>, included_in: Option<&str>, ledger: &mut Ledger) {
        let folder = included_in.unwrap_or_default();
        // The first version of the format has no `services`, and no `include` or `configs` either.
        let is_first_version = ["services", "include", "configs"].iter().all(|key| root.get(key).is_none());
        let services = root.get("services").or(is_first_version.then_some(root)).map_or(&[][..], |all| all.entries());
        for (name, node) in services.iter().filter(|(name, node)| !name.starts_with("x-") && !node.entries().is_empty())
        {
            ledger.add(file, "Compose", node, HARMLESS);
            match self.services.iter_mut().find(|service| *service.name == **name) {
                Some(service) if included_in.is_some() => service.parts.push(Rc::clone(node)),
                Some(service) => {
                    service.parts.insert(0, Rc::clone(node));
                    self.overriding.push(file.to_owned());
                }
                None => self.services.push(Declared {
                    name: name.to_string(),
                    folder: folder.to_owned(),
                    parts: vec![Rc::clone(node)],
                    ..Declared::default()
                }),
            }
        }
        let reset = services.iter().filter(|(_, node)| node.replaces && node.is_nothing());
        reset.for_each(|(name, _)| self.services.retain(|service| *service.name != **name));
        for (name, config) in root.at("configs").map_or(&[][..], Node::entries) {
            self.configs.insert(name.to_string(), (file.to_owned(), Rc::clone(config)));
        }
        for include in root.items_at("include") {
            let paths = include.get("path").unwrap_or(include);
            let paths = std::iter::once(paths).chain(paths.items()).filter_map(|path| path.text());
            self.included.extend(paths.map(|path| (folder.to_owned(), path.to_owned())));
        }
    }

    /// Adds the services to an inventory.
    pub(super) fn declare(
        mut self,
        beside: Beside,
        inventory: &mut Inventory,
        ledger: &mut Ledger,
    ) -> Result<(), Refusal> {
        self.variables = Rc::new(Variables::read(&beside(".env").unwrap_or_default()));
        self.include(beside, ledger);
        self.extend(beside, ledger);
        let missing = list(&Vec::from_iter(self.read_settings(beside)));
        let elsewhere = list(&Vec::from_iter(&self.elsewhere));
        if self.services.is_empty() {
            let (message, help) = match elsewhere.is_empty() {
                true => ("the file has no service".to_owned(), "add one below `services:`".to_owned()),
                false => {
                    (format!("the file only includes others: {elsewhere}"), "import these, all at once".to_owned())
                }
            };
            return Err(Refusal::whole(message, help));
        }
        let about = &mut inventory.about;
        self.overriding.dedup();
        if self.overriding.iter().any(|file| !file.contains(".override.")) {
            let files = list(&self.overriding);
            about.push(format!("The compose files are merged, and these change the ones before them: {files}. If they are alternatives, name only one."));
        }
        let names = beside("./").unwrap_or_default();
        let is_unread =
            |name: &&str| name.contains("compose.override.") && !self.files.iter().any(|file| file.ends_with(name));
        if let Some(name) = names.lines().find(is_unread) {
            about.push(format!("Not read, although `docker compose up` would: {name}. To have it, name it last."));
        }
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
        let awaited = self.services.iter().flat_map(Declared::depends_on);
        let ended: OrderedSet<String> = awaited.filter(|(_, ends)| *ends).map(|(name, _)| name).collect();
        let mut components: Vec<Component> =
            self.services.iter().map(|service| service.component(ended.contains(&service.name))).collect();
        self.add_scoped_aliases(&mut components);
        // A service without an image is only there to be extended.
        let extends = self.services.iter().flat_map(|service| &service.parts).filter_map(|part| part.get("extends"));
        let bases: OrderedSet<&str> =
            extends.filter_map(|base| base.text().or_else(|| base.text_at("service"))).collect();
        components.retain(|it| it.is_built || !it.image.is_empty() || it.listens || !bases.contains(&*it.name));
        let routed = self.services.iter().filter(|service| service.is_behind_traefik());
        let routes: Vec<_> = routed.map(|service| (String::new(), format!("http://{}", service.name))).collect();
        let is_traefik = |it: &&mut Component| {
            it.name == "traefik" || it.image.rsplit('/').next().is_some_and(|name| name.starts_with("traefik"))
        };
        if let Some(traefik) = components.iter_mut().find(is_traefik) {
            traefik.settings.extend(routes);
        }
        route_virtual_hosts(&mut components);
        inventory.components.extend(components);
        if self.variables.were_cut.get() {
            about.push("Variables that grow too large by referring to each other are taken as empty.".to_owned());
        }
        Ok(())
    }

    /// The alias of a link holds for one caller, and that in a network for its members, as the short name of a Service does for one
    /// namespace. So each such caller gets a namespace of its own.
    fn add_scoped_aliases(&self, components: &mut [Component]) {
        let mut holders: OrderedMap<&str, Vec<(&str, &str)>> = OrderedMap::new();
        for service in &self.services {
            for (network, alias) in service.aliases_in_networks() {
                holders.entry(alias).or_default().push((network, &service.name));
            }
        }
        holders.retain(|_, holders| holders.iter().any(|(network, _)| *network != holders[0].0));
        for (index, caller) in self.services.iter().enumerate() {
            let mut scoped: Vec<_> = caller.links().filter(|(service, alias)| service != alias).collect();
            for (alias, holders) in &holders {
                scoped.extend(holders.iter().filter(|(network, _)| caller.is_in(network)).map(|(_, it)| (*it, *alias)));
            }
            for (service, alias) in scoped {
                components[index].namespace = format!("links{index}");
                let target = components.iter_mut().find(|component| component.name == service);
                target.into_iter().for_each(|target| target.aliases.push(format!("{alias}.links{index}.svc")));
            }
        }
    }
}

/// nginx-proxy sends the requests for a `VIRTUAL_HOST` to the container that has this variable.
fn route_virtual_hosts(components: &mut [Component]) {
    let Some(proxy) =
        components.iter().position(|it| it.image.contains("nginx-proxy") && !it.image.contains("companion"))
    else {
        return;
    };
    let mut routes = Vec::new();
    for component in components.iter_mut() {
        for (_, hosts) in component.settings.extract_if(.., |(name, _)| name == "VIRTUAL_HOST") {
            component.aliases.extend(hosts.split(',').map(|host| host.trim().to_owned()));
            routes.push((String::new(), format!("http://{}", component.name)));
        }
    }
    components[proxy].settings.extend(routes);
}
