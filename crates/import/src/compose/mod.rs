//! Compose files of Docker: which services there are, what starts before what, and their settings, some of them in files beside it.

mod beside;
mod mounts;
mod service;
mod variables;

use super::Refusal;
use super::declared::{Component, Inventory, repository};
use super::document::{Field, Harmless, Ledger, Node};
use super::names::file_name;
use super::numbers::list;
use crate::names::folder_of;
use beside::{Beside, direct};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use service::{Declared, Part};
use std::rc::Rc;
use variables::Variables;

const HARMLESS: Harmless = Harmless(include_str!("harmless.txt"));

/// The names of a file that `docker compose up` finds by itself.
const MAIN_FILES: [&str; 4] = ["compose.yaml", "compose.yml", "docker-compose.yaml", "docker-compose.yml"];

/// The services of one or more files.
#[derive(Debug, Default)]
pub(super) struct Project {
    /// The files that the user has named. All paths here begin in the folder of the first.
    given: Vec<(String, Rc<Node>)>,
    services: Vec<Declared>,
    files: OrderedSet<String>,
    /// The files that change a service of an earlier one.
    overriding: Vec<String>,
    /// The entries of `include` that are yet to be read.
    included: Vec<(Scope, Rc<Node>)>,
    /// Files that are included or extended, and that could not be read.
    elsewhere: OrderedSet<String>,
    /// The same for files with settings.
    missing: OrderedSet<String>,
    /// The entries of `configs` by their names, each after its file.
    configs: OrderedMap<String, (String, Part)>,
}

/// What gives the paths and the variables of a file their meaning. An included file has its own.
#[derive(Clone, Debug, Default)]
struct Scope {
    folder: String,
    variables: Rc<Variables>,
}

/// The services of a file, by their names.
fn services_of(root: &Node) -> impl Iterator<Item = &Field> {
    // The first version of the format has no `services`, and no `include` or `configs` either.
    let is_first_version = ["services", "include", "configs"].iter().all(|key| root.get(key).is_none());
    let services = root.at("services").or(is_first_version.then_some(root)).map_or(&[][..], Node::entries);
    services.iter().filter(|(name, _)| !name.starts_with("x-"))
}

impl Project {
    /// Adds a file. What it says about a service counts more than what earlier files say.
    pub(super) fn add(&mut self, file: &str, root: &Rc<Node>) {
        self.given.push((file.to_owned(), Rc::clone(root)));
    }

    /// Adds the services of the named files that no other includes. Returns the scope of the first.
    fn add_given(&mut self, beside: Beside, ledger: &mut Ledger) -> Scope {
        let mut main: Option<Scope> = None;
        for (file, root) in self.outermost() {
            let folder = self.way_to(folder_of(&file));
            // As with `-f`, later files share the scope of the first. But a folder may have several projects.
            let is_project = MAIN_FILES.contains(&file_name(&file))
                && main.as_ref().is_some_and(|main| main.folder != folder)
                && services_of(&root).all(|(name, _)| self.services.iter().all(|known| *known.name != **name));
            let scope = main.clone().filter(|_| !is_project).unwrap_or_else(|| {
                let variables = Variables::read(&beside(&format!("{folder}.env")).unwrap_or_default(), None);
                Scope { folder, variables: Rc::new(variables) }
            });
            self.files.insert(direct(&file));
            self.add_services(&file, &root, &scope, false, ledger);
            main.get_or_insert(scope);
        }
        main.unwrap_or_default()
    }

    fn add_services(&mut self, file: &str, root: &Node, scope: &Scope, is_included: bool, ledger: &mut Ledger) {
        let part = |node: &Rc<Node>| Part { node: Rc::clone(node), folder: scope.folder.clone() };
        for (name, node) in services_of(root) {
            if node.replaces && node.is_nothing() {
                self.services.retain(|service| *service.name != **name);
            }
            if node.entries().is_empty() {
                continue;
            }
            ledger.add(file, "Compose", node, HARMLESS);
            match self.services.iter_mut().find(|service| *service.name == **name) {
                Some(service) if is_included => service.parts.push(part(node)),
                Some(service) => {
                    service.parts.insert(0, part(node));
                    self.overriding.push(file.to_owned());
                }
                None => self.services.push(Declared {
                    name: name.to_string(),
                    parts: vec![part(node)],
                    variables: Rc::clone(&scope.variables),
                    ..Declared::default()
                }),
            }
        }
        for (name, config) in root.at("configs").map_or(&[][..], Node::entries) {
            self.configs.insert(name.to_string(), (file.to_owned(), part(config)));
        }
        self.included.extend(root.items_at("include").iter().map(|include| (scope.clone(), Rc::clone(include))));
    }

    /// Adds the services to an inventory.
    pub(super) fn declare(
        mut self,
        beside: Beside,
        inventory: &mut Inventory,
        ledger: &mut Ledger,
    ) -> Result<(), Refusal> {
        let main = self.add_given(beside, ledger);
        self.include(beside, ledger);
        self.extend(beside, ledger);
        self.read_settings(beside);
        let missing = list(&Vec::from_iter(&self.missing));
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
        let names = beside(&format!("./{}", main.folder)).unwrap_or_default();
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
        let extends =
            self.services.iter().flat_map(|service| &service.parts).filter_map(|part| part.node.get("extends"));
        let bases: OrderedSet<&str> =
            extends.filter_map(|base| base.text().or_else(|| base.text_at("service"))).collect();
        components.retain(|it| it.build.is_some() || !it.image.is_empty() || it.listens || !bases.contains(&*it.name));
        if let Some(traefik) = components.iter_mut().find(|component| is_traefik(component)) {
            let is_off = |(name, value): &(String, String)| {
                format!("{name}={value}").to_lowercase().replace(' ', "").contains("exposedbydefault=false")
            };
            let by_default = !traefik.environment().any(is_off);
            let routed = self.services.iter().filter(|service| service.is_behind_traefik(by_default));
            traefik.settings.extend(routed.map(|service| (String::new(), format!("http://{}", service.name))));
        }
        route_virtual_hosts(&mut components);
        inventory.components.extend(components);
        if self.services.iter().any(|service| service.variables.were_cut.get()) {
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
        // The name of a service holds only in its networks too.
        for service in &self.services {
            if let Some(holders) = holders.get_mut(&*service.name) {
                holders.extend(service.networks().into_iter().map(|network| (network, &*service.name)));
            }
        }
        holders.retain(|_, holders| holders.iter().any(|(network, _)| *network != holders[0].0));
        for (index, caller) in self.services.iter().enumerate() {
            let networks = caller.networks();
            let mut scoped: Vec<_> = caller.links().filter(|(service, alias)| service != alias).collect();
            for (alias, holders) in &holders {
                scoped.extend(
                    holders.iter().filter(|(network, _)| networks.contains(network)).map(|(_, it)| (*it, *alias)),
                );
            }
            for (service, alias) in scoped {
                components[index].namespace = format!("links{index}");
                let target = components.iter_mut().find(|component| component.name == service);
                target.into_iter().for_each(|target| target.aliases.push(format!("{alias}.links{index}.svc")));
            }
        }
    }
}

fn is_traefik(container: &Component) -> bool {
    container.name == "traefik" || repository(&container.image).1.starts_with("traefik")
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
