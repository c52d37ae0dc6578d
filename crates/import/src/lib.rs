//! Scenarios from what people have: traces, metrics, manifests, compose files, and the files of meshes and proxies.
//!
//! A graph of fifty services is too much to draw by hand. But each system has something that knows it: the tracer, the mesh, the file that
//! starts it. [`Importer`] reads these and writes a scenario of the pattern `services`, which runs as it is. What no source says is guessed,
//! and a comment tells so.
//!
//! 1. `kind` finds out what a file is, by its content.
//! 2. What was measured becomes a `Graph`: `traces`, `metrics`, `dependencies` and `isotope`.
//! 3. What is declared becomes an `Inventory`: `compose`, `kubernetes` and `configured`. `declared` adds its sizes and policies to the
//!    measured graph, or makes a graph of it alone. `document` finds the fields that none of these has read.
//! 4. `cycles` and `thinning` leave out what no scenario may have, and `sizing` adds what a run needs and no source has.
//! 5. `model` makes the typed settings with the help of `branches`. `concise` leaves out their defaults, and `write` adds layout and
//!    comments. `guesses` makes the scenarios that test what was guessed. This layer uses no pattern, and runs nothing.
//!
//! The same files give the same text.

mod branches;
mod compose;
mod concise;
mod configured;
mod cycles;
mod declared;
mod dependencies;
mod document;
mod graph;
mod guesses;
mod imported;
mod isotope;
mod json;
mod kind;
mod kubernetes;
mod metrics;
mod model;
mod names;
mod numbers;
mod operation;
mod policy;
mod refusal;
mod sizing;
mod thinning;
mod totals;
mod traces;
mod words;
mod write;

pub use document::Ignored;
pub use guesses::Guess;
pub use imported::{Imported, Recorded};
pub use kind::{Kind, recognised};
pub use refusal::Refusal;

use configured::{Configured, Source};
use declared::{Component, Inventory};
use document::{Harmless, Ledger};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use graph::Graph;
use kind::Found;
use names::file_name;
use std::cell::RefCell;

/// Reads files, and makes one scenario of them.
///
/// Files of different kinds combine: traces or metrics give calls and times, manifests give sizes, and the files of a mesh give policies.
#[derive(Debug, Default)]
pub struct Importer {
    told: Option<Kind>,
    files: Vec<String>,
    /// The products whose files these are.
    products: OrderedSet<&'static str>,
    traces: Option<traces::Recording>,
    metrics: Option<metrics::Metrics>,
    dependencies: Option<dependencies::Links>,
    isotope: Option<Graph>,
    compose: Option<compose::Project>,
    first_compose_file: Option<String>,
    manifests: kubernetes::Manifests,
    /// Proxies and services that are known by their own configuration.
    configured: Configured,
    ledger: Ledger,
}

impl Importer {
    /// An importer for files of this kind; without one, their content tells.
    pub fn new(kind: Option<Kind>) -> Self {
        Self { told: kind, ..Self::default() }
    }

    /// Reads a file.
    ///
    /// # Errors
    /// If it cannot be read, or does not go together with those before it.
    pub fn add(&mut self, file: &str, text: &str) -> Result<(), Refusal> {
        self.take(file, text).map_err(|refusal| refusal.of(file))?;
        self.files.push(file.to_owned());
        Ok(())
    }

    fn take(&mut self, file: &str, text: &str) -> Result<(), Refusal> {
        let by_name = |refusal| configured::kind_of_name(file, text).map(Found::Text).ok_or(refusal);
        let (kind, documents) = match kind::find(text, self.told).or_else(by_name)? {
            Found::Text(kind) => (kind, Vec::new()),
            Found::Yaml(kind, documents) => (kind, documents),
        };
        self.products.insert(kind.product());
        match kind {
            Kind::Otlp => traces::otlp::read(text, self.traces.get_or_insert_default())?,
            Kind::Jaeger => traces::jaeger::read(text, self.traces.get_or_insert_default())?,
            Kind::Zipkin => traces::zipkin::read(text, self.traces.get_or_insert_default())?,
            Kind::Prometheus => self.metrics.get_or_insert_default().read(text)?,
            Kind::Dependencies => self.dependencies.get_or_insert_default().read(text)?,
            Kind::Isotope if self.isotope.is_some() => {
                return Err(Refusal::whole("this is a second topology of isotope", "import one topology at a time"));
            }
            Kind::Isotope => self.isotope = Some(isotope::graph(&documents[0])?),
            // An empty file beside others declares nothing.
            Kind::Compose if documents[0].is_nothing() => {}
            Kind::Compose => {
                let project = self.compose.get_or_insert_default();
                project.add(file, &documents[0]);
                for root in &documents[1..] {
                    match root.get("services") {
                        Some(_) => project.add(file, root),
                        None => self.ledger.add(file, "document", root, Harmless("")),
                    }
                }
                self.first_compose_file.get_or_insert_with(|| file.to_owned());
            }
            Kind::Kubernetes => self.manifests.add(file, &documents, &mut self.ledger),
            Kind::Envoy | Kind::GoZero | Kind::Spring | Kind::Nginx | Kind::Haproxy => {
                self.configured.add(kind, &Source { file, text, documents: &documents }, &mut self.ledger)?;
            }
        }
        Ok(())
    }

    /// The name of the first compose file. The files that it refers to are found from its folder.
    pub fn first_compose_file(&self) -> Option<&str> {
        self.first_compose_file.as_deref()
    }

    /// The scenario of all files. `beside` reads a file by its path from the folder of the first compose file. For a path that
    /// ends in `/`, it may return the names of the files in that folder, one in each line.
    ///
    /// # Errors
    /// If there is no service in them.
    pub fn finish(self, beside: &dyn Fn(&str) -> Option<String>) -> Result<String, Refusal> {
        self.import(beside).map(|imported| imported.scenario)
    }

    /// The same as [`finish`](Self::finish), with what is needed to check the scenario.
    ///
    /// # Errors
    /// If there is no service in the files.
    pub fn import(mut self, beside: &dyn Fn(&str) -> Option<String>) -> Result<Imported, Refusal> {
        if self.files.is_empty() {
            return Err(Refusal::whole("there is no file", "name one"));
        }
        let files = numbers::list(&self.files);
        let mut names: Vec<&str> = self.files.iter().map(|file| file_name(file)).collect();
        names.dedup();
        let title = format!("The services of {}", numbers::list(&names));
        let mut ledger = std::mem::take(&mut self.ledger);
        let products = numbers::list(&Vec::from_iter(&self.products));
        let mut sources = format!("{} ({products})", numbers::count(self.files.len() as u64, "file"));
        let referred = RefCell::new(OrderedSet::new());
        let remember =
            |path: &str| referred.borrow_mut().extend((!path.ends_with('/')).then(|| file_name(path).to_owned()));
        let beside = &|path: &str| beside(path).inspect(|_| remember(path));
        let mut graph = self.graph(beside, &mut ledger).map_err(|refusal| refusal.of(&files))?;
        graph.pass_connections_on();
        graph.drop_needless_settings();
        names::keep_from_nodes(&mut graph);
        graph.note_layers_of_retries();
        leave_out_cycles(&mut graph);
        thinning::thin(&mut graph);
        thinning::bound_instances(&mut graph);
        graph.ignored = ledger.ignored();
        if !referred.borrow().is_empty() {
            sources += &format!(", and from {}", numbers::few(&Vec::from_iter(referred.take())));
        }
        Ok(Imported::of(graph, &title, sources))
    }

    fn graph(self, beside: &dyn Fn(&str) -> Option<String>, ledger: &mut Ledger) -> Result<Graph, Refusal> {
        let mut inventory = Inventory::default();
        if let Some(project) = self.compose {
            project.declare(beside, &mut inventory, ledger)?;
        }
        self.manifests.declare(&mut inventory);
        inventory.note_two_deployments();
        inventory.replace_sentinels();
        self.configured.declare(&mut inventory, ledger)?;
        inventory.components.iter_mut().for_each(Component::forget_switched_off);
        const TRACES: &str = "the traces";
        const METRICS: &str = "the metrics";
        // The sources of calls, the one that tells most first.
        let sources = [
            (TRACES, self.traces.map(traces::graph)),
            (METRICS, self.metrics.map(|metrics| metrics.graph(&inventory.are_apart()))),
            ("the graph of dependencies", self.dependencies.map(|links| links.graph())),
            ("the topology of isotope", self.isotope.map(Ok)),
        ];
        let mut sources = sources.into_iter().filter_map(|(name, graph)| Some((name, graph?)));
        let Some((best, graph)) = sources.next() else { return inventory.graph() };
        let mut graph = graph?;
        for (name, other) in sources {
            let other = other?;
            if other.pace.is_guess {
                graph.about.push(format!("Not used: {name}. The calls are those of {best}."));
                continue;
            }
            graph.about.push(format!(
                "The calls are those of {best}. The rate is that of {name}, with the calls by services without spans."
            ));
            totals::take(&mut graph, other);
        }
        inventory.complete(&mut graph);
        if best == TRACES || best == METRICS {
            name_unknown_sizes(&mut graph);
            name_long_requests(&mut graph);
        }
        if best == METRICS {
            metrics::finish(&mut graph);
        }
        Ok(graph)
    }
}

fn name_unknown_sizes(graph: &mut Graph) {
    let unknown = graph.services.iter().filter(|service| service.instances.is_none() && service.origin.is_none());
    let title = "Guessed to have one instance, because neither the recording nor a manifest tells";
    if let Some(note) = numbers::listing(title, unknown.map(|service| &service.name)) {
        graph.about.insert(1.min(graph.about.len()), note);
    }
}

/// Recordings do not tell long work from a connection that is held open.
fn name_long_requests(graph: &mut Graph) {
    let is_long = |work: &graph::Work| work.time.is_some_and(|time| time.quantiles().1 >= Span::from_secs(5));
    let mut long = Vec::new();
    for service in &graph.services {
        long.extend(is_long(&service.work).then(|| service.name.clone()));
        let endpoints = service.endpoints.iter().filter(|endpoint| is_long(&endpoint.work));
        long.extend(endpoints.map(|endpoint| format!("{}/{}", service.name, endpoint.name)));
    }
    let cure = " If they are streams or long polls, they distort the ranking and the capacity: export without them.";
    let note = numbers::listing("Requests to these hold a worker for many seconds", long);
    graph.about.extend(note.map(|note| note + cure));
}

/// Leaves out what would close a cycle of calls, and says so.
fn leave_out_cycles(graph: &mut Graph) {
    let before = graph.reached();
    let mut cut: OrderedMap<usize, Vec<String>> = OrderedMap::new();
    for (from, to) in cycles::cut(graph) {
        let called = if from == to { "itself".to_owned() } else { graph.services[to].name.clone() };
        cut.entry(from).or_default().push(called);
    }
    for place in before.difference(&graph.reached()) {
        graph.services[*place].notes.push("No request reaches it, because a call in a cycle is left out.".to_owned());
    }
    for (from, called) in cut {
        let called = called.join(", ");
        let note = format!("Calls {called} as well. That is left out, because it would close a cycle of calls.");
        graph.services[from].notes.push(note);
    }
}
