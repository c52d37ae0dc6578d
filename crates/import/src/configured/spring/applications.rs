//! Which documents belong to which application, and which of them its profiles activate.

use super::parsed::Parsed;
use super::setting::{Environment, Setting};
use super::tree::Tree;
use crate::declared::Inventory;
use crate::names::file_name;
use crate::numbers::list;
use crate::words::relaxed;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};

/// With these `orders-prod.yml` is a profile of `orders`, even if it has a port of its own.
const PROFILES: &str = "default local dev development test qa uat stage staging prod production docker k8s kubernetes";

/// Where a file comes from. A later place counts more.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Place {
    Bootstrap,
    Packaged,
    Mounted,
    ConfigServer,
}

/// A file of an application.
#[derive(Clone)]
struct Layer<'f> {
    parsed: &'f Parsed<'f>,
    place: Place,
    profile: Option<&'f str>,
    is_own: bool,
    /// Its place among the names that the application asks a config server for.
    position: usize,
}

#[derive(Clone)]
pub(super) struct Application<'f> {
    pub(super) name: String,
    /// Whether another container has the same files, and is the one that their name means.
    pub(super) is_twin: bool,
    pub(super) runner: Option<usize>,
    layers: Vec<Layer<'f>>,
}

impl<'f> Parsed<'f> {
    fn layer(&'f self, place: Place) -> Layer<'f> {
        let profile = self.stem.split_once('-').map(|(_, profile)| profile).filter(|_| self.is_standard());
        Layer { parsed: self, place, profile, is_own: true, position: 0 }
    }
}

/// The applications of files, each with the container that runs it.
pub(super) fn group<'f>(files: &'f [Parsed<'f>], inventory: &mut Inventory) -> Vec<Application<'f>> {
    let has_others = files.iter().any(|file| !file.is_spare());
    let files = files.iter().filter(|file| !has_others || !file.is_spare());
    let (mounted, mut named): (Vec<_>, Vec<_>) = files.partition(|parsed| parsed.file.runner.is_some());
    // `orders.yml` must be known before `orders-prod.yml`, and a file with a name before the others of its folder.
    named.order_by_key(|file| (file.name.is_none(), file.stem.len(), !file.is_in_jar()));
    let (standard, mut served): (Vec<_>, Vec<_>) = named.into_iter().partition(|file| file.is_standard());
    served.retain(|file| !file.is_copy(&standard));
    let is_shared = |file: &&Parsed| {
        let is_repository = file.folder.last().is_some_and(|folder| folder.contains("config"))
            && standard.iter().any(|other| other.is_client())
            && standard.iter().all(|other| other.folder == file.folder || other.module() != file.module());
        (is_repository || served.iter().any(|other| other.folder == file.folder))
            && standard.iter().all(|other| other.folder != file.folder || other.name.is_none())
            && file.folder.last() != Some(&"resources")
    };
    let (shared, packaged): (Vec<_>, Vec<_>) = standard.iter().copied().partition(is_shared);
    let mut all = Vec::new();
    packaged.iter().filter(|file| file.is_loaded(&packaged)).for_each(|file| add_packaged(&mut all, file));
    // A file that another imports is no application.
    let imported: Vec<&String> = standard.iter().chain(&mounted).flat_map(|file| &file.imports).collect();
    let is_imported = |file: &Parsed| imported.iter().any(|name| *name == file_name(&file.file.name));
    served.into_iter().filter(|file| !is_imported(file)).for_each(|file| add_served(&mut all, file));
    find_runners(&mut all, inventory);
    for file in &mounted {
        // One ConfigMap may hold the files of all services.
        let is_among_others = mounted
            .iter()
            .any(|other| other.file.runner == file.file.runner && other.name.is_some() && other.name != file.name);
        let named = file.name.as_deref().and_then(|name| inventory.runner_named(&[name]));
        if !is_among_others || named.is_none() || named == file.file.runner {
            add_mounted(&mut all, file, inventory);
        }
    }
    for application in &mut all {
        for file in &shared {
            if application.layers.iter().any(|layer| layer.parsed.folder == file.folder || layer.parsed.is_client()) {
                application.layers.push(Layer { is_own: false, ..file.layer(Place::ConfigServer) });
            }
        }
    }
    add_without_files(&mut all, inventory);
    all
}

/// Gives each application its container, and a copy of it to each further container that runs it.
fn find_runners(all: &mut Vec<Application>, inventory: &Inventory) {
    let builder = |file: &Parsed| inventory.runner_built_from(&file.file.name).filter(|_| file.is_standard());
    // A build with a single module runs that, whatever the names say.
    let builders = Vec::from_iter(all.iter().map(|it| builder(it.first()).filter(|_| it.first().is_in_jar())));
    for (application, own) in all.iter_mut().zip(&builders) {
        application.runner = own.filter(|_| builders.iter().filter(|other| *other == own).count() == 1);
    }
    let mut taken: OrderedSet<usize> = all.iter().filter_map(|application| application.runner).collect();
    all.retain_mut(|application| {
        let first = application.first();
        let module = first.module().last().filter(|_| first.is_standard()).unwrap_or(&first.stem);
        let named = inventory.runner_named(&[&application.name, module]);
        if application.runner.is_none() {
            application.runner = named.or_else(|| builder(first)).filter(|runner| taken.insert(*runner));
        }
        // The container with its name runs another module, so it is an old or a spare one.
        application.runner.is_some() || named.is_none_or(|named| !builders.contains(&Some(named)))
    });
    if !taken.is_empty() {
        share_libraries(all);
    }
    if let [only] = &**all
        && only.runner.is_none()
        && only.first().is_standard()
        && let runners @ [_, ..] = &*inventory.runners_of_only_program(&only.first().file.name)
    {
        let run =
            |runner: &usize| Application { runner: Some(*runner), is_twin: *runner != runners[0], ..only.clone() };
        *all = runners.iter().map(run).collect();
    }
    for index in 0..all.len() {
        for twin in all[index].runner.map_or(Vec::new(), |runner| inventory.twins(runner)) {
            if all.iter().all(|other| other.runner != Some(twin)) {
                all.push(Application { runner: Some(twin), is_twin: true, ..all[index].clone() });
            }
        }
    }
}

/// A module without a container, a name and a port is a library. Others may activate its profiles, such as `db`.
fn share_libraries(all: &mut Vec<Application>) {
    let is_of_library =
        |Layer { parsed, .. }: &Layer| parsed.is_in_jar() && parsed.name.is_none() && !parsed.has("server.port");
    let libraries = all.extract_if(.., |it| it.runner.is_none() && it.layers.iter().all(is_of_library));
    let is_for_others = |layer: &Layer| layer.profile.is_some_and(|own| PROFILES.split(' ').all(|usual| usual != own));
    let layers = Vec::from_iter(libraries.flat_map(|library| library.layers).filter(is_for_others));
    all.iter_mut().for_each(|application| application.layers.extend_from_slice(&layers));
}

/// Adds the containers that only their environment shows to run Spring.
fn add_without_files(all: &mut Vec<Application>, inventory: &mut Inventory) {
    let programs = inventory.components.iter().enumerate().filter(|(_, container)| container.is_program());
    let common = inventory.common_settings();
    let mut doubtful = Vec::new();
    for (index, container) in programs {
        let has_files = all.iter().any(|application| application.runner == Some(index));
        if has_files || !Environment::of(container.environment()).configures_spring() {
            continue;
        }
        let own = container.shared.iter().filter(|shared| !common.contains(&shared.name));
        if Environment::of(own.flat_map(|shared| &shared.settings).chain(&container.settings)).configures_spring() {
            all.push(Application {
                name: container.name.clone(),
                is_twin: false,
                runner: Some(index),
                layers: Vec::new(),
            });
        } else {
            doubtful.push(&*container.name);
        }
    }
    if !doubtful.is_empty() {
        let note = "These share settings of Spring, which apply only if you also import their application.yml";
        inventory.about.push(format!("{note}: {}.", list(&doubtful)));
    }
}

/// Adds a file to the application at an index, or to a new one.
fn add<'f>(all: &mut Vec<Application<'f>>, index: Option<usize>, layer: Layer<'f>, default_name: &str) {
    let name = layer.parsed.name.as_deref().unwrap_or(default_name).to_lowercase();
    let runner = layer.parsed.file.runner;
    match index.map(|index| &mut all[index]) {
        Some(application) => {
            application.runner = application.runner.or(runner);
            application.layers.push(layer);
        }
        None => all.push(Application { name, is_twin: false, runner, layers: vec![layer] }),
    }
}

fn add_packaged<'f>(all: &mut Vec<Application<'f>>, file: &'f Parsed<'f>) {
    let place = if file.is_beside() { Place::Mounted } else { Place::Packaged };
    let layer = file.layer(if file.stem.starts_with("bootstrap") { Place::Bootstrap } else { place });
    let index = all.iter().position(|application| {
        let is_other = layer.profile.is_none() && file.name.as_ref().is_some_and(|name| !application.is(name));
        application.first().module() == file.module() && !is_other
    });
    add(all, index, layer, file.module().last().unwrap_or(&"application"));
}

/// A config server names its files after applications and profiles.
fn add_served<'f>(all: &mut Vec<Application<'f>>, file: &'f Parsed<'f>) {
    // Several applications may ask for it by another name than their own.
    let mut is_asked = false;
    for application in all.iter_mut() {
        let names = application.layers.iter().flat_map(|layer| &layer.parsed.asks_for).enumerate();
        let rests = names.filter_map(|(position, name)| Some((position, file.stem.strip_prefix(name.as_str())?)));
        let Some((position, rest)) = rests.filter(|(_, rest)| rest.is_empty() || rest.starts_with('-')).last() else {
            continue;
        };
        let profile = rest.strip_prefix('-');
        if profile.is_none_or(|profile| PROFILES.split(' ').any(|known| known == profile)) {
            application.layers.push(Layer { profile, position, ..file.layer(Place::ConfigServer) });
            is_asked = true;
        }
    }
    if is_asked && all.iter().all(|application| !application.is(file.stem) || application.has(file)) {
        return;
    }
    let find = |name: &str| all.iter().position(|application| application.is(name));
    let mut layer = file.layer(Place::ConfigServer);
    let mut index = find(file.name.as_deref().unwrap_or(file.stem));
    if let Some((name, profile)) = file.stem.rsplit_once('-')
        && let Some(base) = find(name).filter(|_| find(file.stem).is_none())
        && (PROFILES.split(' ').any(|known| known == profile)
            || file.name.is_none() && (all[base].first().is_standard() || !file.has("server.port")))
    {
        layer.profile = Some(profile);
        index = Some(base);
    }
    // Other files beside `application.yml` are loaded by code or by an import.
    if index.is_some_and(|index| all[index].first().is_in_jar() && all[index].first().module() == file.module()) {
        return;
    }
    if index.is_some() || file.folder.last() != Some(&"resources") || all.is_empty() {
        add(all, index, layer, file.stem);
    }
}

fn add_mounted<'f>(all: &mut Vec<Application<'f>>, file: &'f Parsed<'f>, inventory: &Inventory) {
    let Some(runner) = file.file.runner else { return };
    let name = file.name.as_deref().unwrap_or_default();
    let container = &inventory.components[runner];
    let index = all.iter().position(|known| known.runner.map_or_else(|| known.is(name), |known| known == runner));
    add(all, index, file.layer(Place::Mounted), &container.name);
}

impl<'f> Application<'f> {
    /// Its files in a folder `config` beside its sources. Spring reads these only where that is the working directory.
    pub(super) fn files_beside(&self) -> impl Iterator<Item = &str> {
        let is_packaged = self.layers.iter().any(|layer| layer.parsed.is_in_jar());
        let files = self.layers.iter().map(|layer| layer.parsed);
        files.filter(move |it| is_packaged && it.is_beside() && it.file.runner.is_none()).map(|it| &*it.file.name)
    }

    fn first(&self) -> &'f Parsed<'f> {
        self.layers[0].parsed
    }

    fn is(&self, name: &str) -> bool {
        relaxed(&self.name) == relaxed(name)
    }

    pub(super) fn lacks_served_files(&self, environment: &Environment) -> bool {
        (environment.names_config_server() || self.layers.iter().any(|layer| layer.parsed.is_client()))
            && self.layers.iter().all(|layer| layer.place != Place::ConfigServer)
    }

    fn has(&self, file: &Parsed) -> bool {
        self.layers.iter().any(|layer| std::ptr::eq(layer.parsed.file, file.file))
    }

    /// Whether its files have a placeholder for this variable.
    pub(super) fn mentions(&self, variable: &str) -> bool {
        self.layers.iter().any(|layer| layer.parsed.placeholders.contains(variable))
    }

    /// All its active documents as one.
    pub(super) fn settings(&self, environment: &Environment, is_pod: bool) -> Tree {
        let unconditional = self.merged(&[], Some(&[]), is_pod);
        let profiles = Setting::root(&unconditional, environment).at("spring.profiles");
        let names = |key: &str| {
            let setting = profiles.at(key);
            setting.parsed(|_| Some(()));
            setting.words().into_iter().filter(|name| !name.contains('$')).collect::<Vec<_>>()
        };
        let choices = [[names("include"), names("active")].concat(), names("default")];
        let chosen = choices.into_iter().find(|names| !names.is_empty()).unwrap_or_else(|| vec!["default".to_owned()]);
        let with_group = |name: &String| [vec![name.clone()], names(&format!("group.{name}"))].concat();
        let active: Vec<String> = chosen.iter().flat_map(with_group).collect();
        let local = self.merged(&active, None, is_pod);
        let client = Setting::root(&local, environment).at("spring.cloud.config");
        if !client.at("name").is_in_own_file() {
            client.at("name").ignore("only this setting in a file chooses the files of a config server here");
        }
        let mut asked = client.at("profile").words();
        asked.retain(|name| !name.contains('$'));
        let served = if asked.is_empty() { &active } else { &asked };
        let is_served = client.at("enabled").flag() != Some(false) || local.children.is_empty();
        self.merged(&active, is_served.then_some(served), is_pod)
    }

    /// `served` are the profiles that it asks a config server for, unless it asks none.
    fn merged(&self, active: &[String], served: Option<&[String]>, is_pod: bool) -> Tree {
        let profiles_of = |layer: &Layer| if layer.place == Place::ConfigServer { served } else { Some(active) };
        let rank = |layer: &Layer| profiles_of(layer)?.iter().position(|profile| Some(&**profile) == layer.profile);
        let counts = |layer: &&Layer| profiles_of(layer).is_some() && layer.profile.is_none() || rank(layer).is_some();
        let mut layers: Vec<_> = self.layers.iter().filter(counts).collect();
        // What `spring.config.import` brings counts just more than the file that names it. With a bootstrap file it counts most.
        let importers = layers.iter().filter(|layer| layer.place != Place::Bootstrap && layer.parsed.imports_server());
        let importer = importers.map(|layer| (layer.place, rank(layer))).max();
        layers.order_by_key(|layer| {
            let level = match importer.filter(|_| layer.place == Place::ConfigServer) {
                Some((place, of_importer)) => (place, of_importer.max(rank(layer))),
                None => (layer.place, rank(layer)),
            };
            let Parsed { folder, file, .. } = layer.parsed;
            let in_folder = (folder.ends_with(&["resources", "config"]), file.name.ends_with(".properties"));
            (level, layer.place, rank(layer), layer.is_own, layer.position, in_folder)
        });
        let mut merged = Tree::default();
        let no_variables = Environment::default();
        for layer in layers {
            let profiles = profiles_of(layer).unwrap_or_default();
            for document in &layer.parsed.documents {
                let spring = Setting::root(document, &no_variables).at("spring");
                let conditions = spring.any(&["config.activate.on-profile", "profiles"]).words();
                let is_met = |condition: &String| !profiles.is_empty() && holds(condition, profiles);
                let platform = spring.at("config.activate.on-cloud-platform").text();
                let is_here = platform.is_none_or(|platform| is_pod && platform.eq_ignore_ascii_case("kubernetes"));
                if is_here && (conditions.is_empty() || conditions.iter().any(is_met)) {
                    merged.merge(document, layer.is_own);
                }
            }
        }
        merged
    }
}

/// Whether an expression such as `prod & !(eu | us)` is true.
fn holds(expression: &str, profiles: &[String]) -> bool {
    // The value of a bracket takes its place, as a word that no profile can be.
    const TRUE: &str = ",";
    let is_active = |name: &str| name == TRUE || profiles.iter().any(|profile| profile == name);
    let term = |term: &str| is_active(term.trim_matches([' ', '!'])) != term.contains('!');
    let flat = |text: &str| text.split('|').any(|all| all.split('&').all(term));
    let mut text = expression.to_owned();
    while let Some((before, rest)) = text.rsplit_once('(')
        && let Some((inner, after)) = rest.split_once(')')
    {
        text = [before, if flat(inner) { TRUE } else { "" }, after].concat();
    }
    flat(&text)
}
