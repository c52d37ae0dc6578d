//! Programs that are known by their own configuration join the containers that run them.

use super::directory::{self, Directory};
use super::products::{self, Role};
use super::{Component, Inventory, SharedSettings, addresses};
use crate::configured::Address;
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::rc::Rc;

/// What people append to the name of a program when they name its container.
const ENDINGS: [&str; 5] = ["-container", "-deployment", "-app", "-svc", "service"];

/// The alias of the container that publishes a port on its machine.
pub(crate) fn published_alias(port: u16) -> String {
    format!("published#{port}")
}

/// The same for an address at which a container reaches its machine, such as `host.docker.internal:8081`.
pub(crate) fn alias_on_machine(address: &str) -> Option<String> {
    let port = address.strip_prefix("host.docker.internal:")?.split(|letter: char| !letter.is_ascii_digit()).next()?;
    port.parse().ok().map(published_alias)
}

/// An image without a tag such as `1.2`. Another tag may name the program, as in `acme/shop:orders`.
fn without_version(image: &str) -> &str {
    let is_version =
        |tag: &str| tag.trim_start_matches('v').starts_with(char::is_numeric) || words::is(tag, "latest stable canary");
    image.rsplit_once(':').filter(|(_, tag)| is_version(tag) && !tag.contains('/')).map_or(image, |(name, _)| name)
}

impl Inventory {
    /// The container that has the first of these names which fits only one. `orders` also fits `orders-service`, and an image `orders`.
    pub(crate) fn runner_named(&self, names: &[&str]) -> Option<usize> {
        let spellings: [fn(&Component) -> &str; 3] = [
            |container| &container.name,
            |container| container.image.rsplit('/').next().and_then(|last| last.split(':').next()).unwrap_or_default(),
            |container| ENDINGS.iter().fold(&*container.name, |name, ending| name.trim_end_matches(ending)),
        ];
        let names = names.iter().flat_map(|name| [*name, name.trim_end_matches("service")]);
        let mut names = names.filter(|name| !name.is_empty());
        // One of the two may begin with the name of the project.
        let ends_in = |long: &str, short: &str| long.strip_suffix(short).is_some_and(|rest| rest.ends_with(['-', '_']));
        let by_end = |name: &str| {
            self.only(|it| {
                (ends_in(&it.name, name) || it.name.contains('-') && ends_in(name, &it.name))
                    && !it.image.is_empty()
                    && !it.role().is_store()
            })
        };
        let exact = names.clone().find_map(|name| {
            spellings.iter().find_map(|spelled| {
                self.only(|container| directory::is_named(spelled(container), name) && !container.role().is_store())
            })
        });
        let by_alias = |name: &str| self.only(|it| it.is_program() && it.aliases.iter().any(|alias| alias == name));
        exact.or_else(|| names.clone().find_map(by_alias)).or_else(|| names.find_map(by_end))
    }

    /// The containers that have the innermost of the folders around a file. An empty folder is the outermost.
    fn innermost(&self, file: &str, folder: fn(&Component) -> Option<&str>) -> Vec<usize> {
        let file = format!("/{}", file.replace('\\', "/"));
        let end = |container: &Component| match folder(container)? {
            "" => Some(0),
            folder => file.rfind(&format!("/{folder}/")).map(|start| start + folder.len()),
        };
        let ends = Vec::from_iter(self.components.iter().map(end));
        let innermost = ends.iter().flatten().max();
        (0..ends.len()).filter(|place| innermost.is_some() && ends[*place].as_ref() == innermost).collect()
    }

    /// The container that is built from the innermost folder around a file.
    pub(crate) fn runner_built_from(&self, file: &str) -> Option<usize> {
        let places = self.innermost(file, |it| Some(&*it.built_from).filter(|folder| !folder.is_empty()));
        let (first, others) = places.split_first()?;
        let twins = self.twins(*first);
        others.iter().all(|place| twins.contains(place)).then_some(*first)
    }

    /// The containers that run the only program of a project, whatever their names and commands: those of the one build that
    /// has its file. One with a port comes first.
    pub(crate) fn runners_of_only_program(&self, file: &str) -> Vec<usize> {
        let mut places = self.innermost(file, |it| {
            let may_run_it =
                it.is_built && it.has_container() && it.is_program() && !products::is_user_interface(&it.name);
            may_run_it.then_some(&it.context)
        });
        places.order_by_key(|place| !self.components[*place].listens);
        let is_one_build = places.iter().all(|it| self.components[*it].recipe == self.components[places[0]].recipe);
        if is_one_build { places } else { Vec::new() }
    }

    /// The other containers that run the same program as one, perhaps with other options or in another version.
    pub(crate) fn twins(&self, place: usize) -> Vec<usize> {
        let built = self.components.iter().filter(|it| it.is_built && !it.image.is_empty());
        let recipes: OrderedMap<&str, &str> = built.map(|it| (without_version(&it.image), &*it.recipe)).collect();
        let program = |place: usize| {
            let container = Some(&self.components[place]).filter(|it| it.has_container())?;
            let image = without_version(&container.image);
            let recipe = if container.is_built { Some(&*container.recipe) } else { recipes.get(image).copied() };
            // An image without a publisher, such as `openjdk`, runs whatever is mounted.
            let source = recipe.or(image.contains('/').then_some(image))?;
            let words = container.commands().flat_map(str::split_whitespace).filter(|word| !word.starts_with('-'));
            Some((source, Vec::from_iter(words), container.is_of_compose()))
        };
        let Some(own) = program(place) else { return Vec::new() };
        (0..self.components.len()).filter(|other| *other != place && program(*other).as_ref() == Some(&own)).collect()
    }

    /// The container that runs the proxy of a file: the `builder`, which is built from its folder, or that after which a folder is named.
    pub(crate) fn runner_of_file(&self, file: &str, builder: Option<usize>) -> Option<usize> {
        let folders: Vec<&str> = file.rsplit(['/', '\\']).skip(1).take(3).collect();
        builder.or_else(|| self.runner_named(&folders)).filter(|place| {
            let container = &self.components[*place];
            container.mounted.is_empty() && products::may_be_proxy(&container.name, &container.image)
        })
    }

    /// The container that runs a proxy: that with its name, or the only one that can. One that has its configuration takes no second.
    pub(crate) fn runner_of_proxy(&self, proxy: &Component) -> Option<usize> {
        let is_product = |container: &Component| !proxy.image.is_empty() && container.image.contains(&proxy.image);
        let directory = Directory::of(&self.components);
        let is_backend = |host: &str| proxy.backends.iter().any(|it| it.host == host || it.host.starts_with('$'));
        // A gateway that is a program has addresses of its own.
        let has_other_calls = |container: &Component| {
            let mut hosts = container.environment().flat_map(|(name, value)| addresses::hosts(name, value));
            hosts.any(|host| !is_backend(host) && !directory.find(host, &container.namespace).is_empty())
        };
        let could_be = |container: &Component| {
            container.role() == Role::Proxy
                && !products::is_proxy_image(&container.image)
                && proxy.backends.iter().all(|it| it.host != container.name && !container.aliases.contains(&it.host))
                && !has_other_calls(container)
        };
        let awaits_backends = |container: &Component| {
            (is_product(container) || container.name.contains(&proxy.image))
                && proxy.backends.iter().all(|backend| container.depends_on.contains(&backend.host))
        };
        self.only(|container| !container.is_proxy && directory::is_named(&container.name, &proxy.name))
            .or_else(|| self.only(|container| !container.is_proxy && proxy.is_proxy && awaits_backends(container)))
            .or_else(|| self.only(|container| !container.is_proxy && is_product(container)))
            .or_else(|| self.only(|container| !container.is_proxy && could_be(container)))
    }

    /// The names of the settings that several programs read.
    pub(crate) fn common_settings(&self) -> OrderedSet<String> {
        let programs = self.components.iter().filter(|component| component.is_program());
        let mut seen = OrderedSet::new();
        programs.flat_map(|it| &it.shared).filter(|it| !seen.insert(&it.name)).map(|it| it.name.clone()).collect()
    }

    pub(crate) fn only(&self, fits: impl Fn(&Component) -> bool) -> Option<usize> {
        let mut places = (0..self.components.len()).filter(|place| fits(&self.components[*place]));
        places.next().filter(|_| places.next().is_none())
    }

    /// Adds a program to the container that runs it, or as a component of its own. Returns its index.
    pub(crate) fn join(&mut self, program: Component, runner: Option<usize>) -> usize {
        let Some(place) = runner else {
            self.components.push(program);
            return self.components.len() - 1;
        };
        let runner = &mut self.components[place];
        if program.is_proxy && !runner.is_proxy && !runner.backends.is_empty() {
            runner.notes.push(format!("The {} in front of its program is not simulated.", program.image));
            return place;
        }
        for mut backend in program.backends {
            // A template of a configuration is filled in from the environment, as in `${CART_HOST}`.
            let variable = backend.host.strip_prefix('$').map(|name| name.trim_matches(['{', '}']));
            if let Some((_, value)) = runner.environment().rfind(|(name, _)| Some(&**name) == variable) {
                backend.host = Address::of(value).host.to_owned();
            }
            runner.backends.push(backend);
        }
        runner.aliases.extend(program.aliases);
        runner.listens |= program.listens;
        runner.is_proxy |= program.is_proxy;
        runner.is_reactive |= program.is_reactive;
        runner.reads_messages |= program.reads_messages;
        runner.is_consumer |= program.is_consumer;
        runner.absent = runner.absent.or(program.absent);
        runner.instances = runner.instances.or(program.instances);
        runner.operation.complete(&program.operation);
        runner.settings.extend(program.settings);
        runner.sources.extend(program.sources);
        runner.notes.extend(program.notes);
        place
    }
}

impl Component {
    /// Whether more than its own configuration declares it.
    pub(crate) fn has_container(&self) -> bool {
        self.operation.pod.is_some() || self.is_of_compose()
    }

    pub(super) fn is_of_compose(&self) -> bool {
        self.origin.as_ref().is_some_and(|origin| origin.starts_with("compose/"))
    }

    /// Whether it may run the project's own code.
    pub(crate) fn is_program(&self) -> bool {
        self.absent.is_none() && !self.role().is_store() && !products::is_proxy_image(&self.image)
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
