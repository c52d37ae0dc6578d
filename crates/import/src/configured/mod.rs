//! Programs that are known by their own configuration. Each product has a reader, which makes components of its files.
//!
//! The files are read last, because their meaning depends on the containers: which one mounts them, and what its environment holds.

mod address;
mod alternatives;
mod go_zero;
mod grouping;
mod mounted;
mod proxies;
mod spring;
mod tuning;

pub(super) use address::{Address, port_alias};
pub(super) use grouping::includes;
pub(super) use proxies::container_at;
pub(super) use tuning::report_tuning;

use crate::declared::{Component, Inventory};
use crate::document::{Harmless, Ledger, Node};
use crate::names::file_name;
use crate::numbers::listing;
use crate::{Kind, Refusal};
use faultlab_core::engine::ordered::Sorting;
use grouping::Home;
use proxies::Proxies;
use std::rc::Rc;

const UNMATCHED: &str = "matches no container, so it is a proxy of its own. If one runs it, mount the file there.";

const CONDITION: &str = "this condition is not simulated, so its route counts like any other";

/// A file of a known kind.
pub(super) struct Source<'s> {
    pub(super) file: &'s str,
    pub(super) text: &'s str,
    /// Its documents, if it was recognised as YAML.
    pub(super) documents: &'s [Rc<Node>],
}

/// The files that the user has named.
#[derive(Debug, Default)]
pub(super) struct Configured {
    files: Vec<File>,
}

/// A file that its reader accepts.
#[derive(Clone, Debug)]
struct File {
    kind: Kind,
    name: String,
    text: Rc<str>,
    documents: Vec<Rc<Node>>,
    /// The name under which its program sees it.
    target: String,
    /// The container that mounts it.
    runner: Option<usize>,
}

/// The kind of a text in a product's own notation.
pub(super) fn kind_of_text(text: &str) -> Option<Kind> {
    proxies::kind_of_text(text).or_else(|| spring::is_one(text).then_some(Kind::Spring))
}

/// The kind of a file whose content tells none.
pub(super) fn kind_of_name(file: &str, text: &str) -> Option<Kind> {
    (spring::is_named(file) && spring::parse(text).is_ok()).then_some(Kind::Spring)
}

pub(super) fn kind_of_yaml(root: &Node) -> Option<Kind> {
    proxies::kind_of_yaml(root).or_else(|| go_zero::is_one(root).then_some(Kind::GoZero))
}

impl File {
    /// Refuses a broken file at once, so that the rest of its folder can still be imported.
    fn checked(kind: Kind, source: &Source, ledger: &mut Ledger) -> Result<Self, Refusal> {
        let is_own = |root: &Rc<Node>| kind_of_yaml(root) == Some(kind);
        let is_told = !source.documents.iter().any(is_own);
        let (documents, others): (Vec<_>, Vec<_>) =
            source.documents.iter().cloned().partition(|root| is_told || is_own(root));
        let file = Self {
            kind,
            name: source.file.to_owned(),
            target: source.file.to_owned(),
            text: source.text.into(),
            documents,
            runner: None,
        };
        match kind {
            Kind::GoZero => file.documents.iter().try_for_each(|root| go_zero::name(root).map(drop))?,
            Kind::Spring => drop(spring::parse(&file.text)?),
            _ => Proxies::default().add(&file, &file.source(), "", &|_| None, &mut Ledger::default())?,
        }
        for other in others {
            other.ignore("it is of another kind than the rest of its file");
            ledger.add(source.file, "Document", &other, Harmless(""));
        }
        Ok(file)
    }

    /// Whether the command of a container names it, as in `-f etc/order.yaml`.
    fn is_argument_of(&self, container: &Component) -> bool {
        let mut words = container.commands().flat_map(|line| line.split([' ', '=']));
        words.any(|word| word.rsplit('/').next() == Some(file_name(&self.target)))
    }

    fn is_of_proxy(&self) -> bool {
        !matches!(self.kind, Kind::Spring | Kind::GoZero)
    }

    fn source(&self) -> Source<'_> {
        Source { file: &self.name, text: &self.text, documents: &self.documents }
    }
}

impl Configured {
    pub(super) fn add(&mut self, kind: Kind, source: &Source, ledger: &mut Ledger) -> Result<(), Refusal> {
        self.files.push(File::checked(kind, source, ledger)?);
        Ok(())
    }

    /// Adds the programs to an inventory that has the containers already.
    pub(super) fn declare(self, inventory: &mut Inventory, ledger: &mut Ledger) -> Result<(), Refusal> {
        let mut files = self.with_mounted(inventory, ledger);
        inventory.about.extend(alternatives::choose_environment(&mut files));
        let of_kind = |kind: Kind| files.iter().filter(move |file| file.kind == kind);
        for file in of_kind(Kind::Spring).chain(of_kind(Kind::GoZero)) {
            if let Some(runner) = file.runner {
                inventory.components[runner].forget_lines(&file.text);
            }
        }
        let containers = inventory.components.len();
        spring::declare(of_kind(Kind::Spring), inventory, ledger)?;
        let deadlines = go_zero::declare(of_kind(Kind::GoZero), inventory, ledger)?;
        let unmatched = inventory.components[containers..].iter().filter(|program| !program.is_absent());
        let title = "No container was found for these, so each is a service of its own";
        let note = listing(title, unmatched.map(|program| &program.name)).filter(|_| containers > 0);
        inventory.about.extend(note.map(|note| note + " If one runs in a container, mount its file there."));
        add_proxies(&files, inventory, ledger)?;
        inventory.merge_replicas();
        inventory.merge_twins();
        inventory.find_backends();
        go_zero::limit_callers(&deadlines, inventory);
        inventory.components.retain(|component| !component.name.is_empty());
        Ok(())
    }
}

/// Adds the proxies of some files, each to the container that runs it.
fn add_proxies(files: &[File], inventory: &mut Inventory, ledger: &mut Ledger) -> Result<(), Refusal> {
    let has_containers = !inventory.components.is_empty();
    let replicas = inventory.replicas();
    let addresses = inventory.addresses();
    let only_proxy = || inventory.only(|it| it.image.contains("nginx") || it.image.contains("haproxy"));
    let mut groups = Vec::new();
    let mut notes = Vec::new();
    for (home, mut files) in grouping::by_proxy(files, inventory) {
        let runner = home.runner;
        notes.extend(runner.and_then(|_| alternatives::choose_main(&mut files)));
        let container = runner.or_else(only_proxy).map(|place| &inventory.components[place]);
        let mut proxies = Proxies::default();
        for file in files {
            let text = mounted::rendered(&file.text, container, &|host| replicas(host, runner).is_some());
            let source = Source { text: &text, ..file.source() };
            let is_product = |it: &Component| it.image.contains(&file.kind.product().to_lowercase());
            let own = runner.or_else(|| inventory.only(is_product)).map(|place| &inventory.components[place]);
            let image = own.filter(|it| is_product(it)).map_or("", |it| &it.image);
            proxies.add(file, &source, image, &|host| replicas(host, runner), ledger)?;
        }
        groups.push((home, proxies));
    }
    inventory.about.extend(notes);
    // Files that nothing mounts come last, and choose among the containers that are left.
    groups.order_by_key(|(home, _)| home.runner.is_none());
    for (Home { runner, builder, .. }, proxies) in groups {
        match proxies.finish(&|host| replicas(host, runner), &|host| addresses(host, runner)) {
            Ok(proxies) => {
                for proxy in proxies {
                    // The folder of a program may also have the file of a proxy before it.
                    let leads_elsewhere = |place: &usize| {
                        let own = &inventory.components[*place];
                        let is_other = |host: &String| *host != own.name && replicas(host, None).is_some();
                        proxy.is_proxy && !own.is_proxy && proxy.backends.iter().all(|it| is_other(&it.host))
                    };
                    let runner = runner.or_else(|| inventory.runner_of_proxy(&proxy));
                    let runner = runner.or(builder.filter(leads_elsewhere));
                    if runner.is_none() && has_containers {
                        inventory.about.push(format!("A configuration of {} {UNMATCHED}", proxy.image));
                    }
                    inventory.join(proxy, runner);
                }
            }
            Err(refusal) => {
                let Some(runner) = runner else { return Err(refusal) };
                inventory.about.push(unreadable(&refusal.of(&inventory.components[runner].name)));
            }
        }
    }
    Ok(())
}

/// The note of a second container with the files of a program.
fn twin_of(name: &str) -> String {
    format!("It runs {name} too. If it registers under that name it shares its calls, and here it does not.")
}

fn unreadable(refusal: &Refusal) -> String {
    format!("A mounted file is not read. {refusal}; {}.", refusal.help)
}
