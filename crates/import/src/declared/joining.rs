//! Programs that are known by their own configuration join the containers that run them.

use super::directory::{self, Directory};
use super::evidence::Role;
use super::products::{self, patterns};
use super::{Component, Inventory, addresses};
use crate::configured::Address;
use crate::words;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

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

fn recipe(container: &Component) -> Option<&str> {
    Some(&container.build.as_ref()?.recipe)
}

impl Inventory {
    /// The container that has the first of these names which fits only one. `orders` also fits `orders-service`, and an image `orders`.
    pub(crate) fn runner_named(&self, names: &[&str]) -> Option<usize> {
        let spellings: [fn(&Component) -> &str; 3] = [
            |container| &container.name,
            |container| products::repository(&container.image).1,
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
        let places = self.innermost(file, |it| Some(&*it.build.as_ref()?.folder).filter(|folder| !folder.is_empty()));
        let (first, others) = places.split_first()?;
        let twins = self.twins(*first);
        others.iter().all(|place| twins.contains(place)).then_some(*first)
    }

    /// The containers that run the only program of a project, whatever their names and commands: those of the one build that
    /// has its file. One with a port comes first.
    pub(crate) fn runners_of_only_program(&self, file: &str) -> Vec<usize> {
        let mut places = self.innermost(file, |it| {
            let context = &*it.build.as_ref()?.context;
            (it.has_container() && it.is_program() && it.role() != Role::Pages).then_some(context)
        });
        places.order_by_key(|place| !self.components[*place].listens);
        let is_one_build = places.iter().all(|it| recipe(&self.components[*it]) == recipe(&self.components[places[0]]));
        if is_one_build { places } else { Vec::new() }
    }

    /// The other containers that run the same program as one, perhaps with other options or in another version.
    pub(crate) fn twins(&self, place: usize) -> Vec<usize> {
        let built = self.components.iter().filter(|it| !it.image.is_empty());
        let recipes: OrderedMap<&str, &str> =
            built.filter_map(|it| Some((without_version(&it.image), recipe(it)?))).collect();
        let program = |place: usize| {
            let container = Some(&self.components[place]).filter(|it| it.has_container())?;
            let image = without_version(&container.image);
            let recipe = recipe(container).or(recipes.get(image).copied());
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
            let has_pages = folders.iter().any(|folder| patterns().pages_folder.matches(folder));
            container.mounted.is_empty() && (container.role().is_outermost() || has_pages)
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
            container.role().is_proxy()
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
        runner.facts.extend(program.facts);
        runner.instances = runner.instances.or(program.instances);
        runner.operation.complete(&program.operation);
        runner.settings.extend(program.settings);
        runner.sources.extend(program.sources);
        runner.notes.extend(program.notes);
        place
    }
}
