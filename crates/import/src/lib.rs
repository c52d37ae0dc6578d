//! Scenarios from what people have: traces, graphs of dependencies, isotope's topologies and compose files.
//!
//! A graph of fifty services is too much to draw by hand. But each system has something that knows it: the tracer, the load generator, the file
//! that starts it. [`Importer`] reads these and writes a scenario of the pattern `services`, which runs as it is. What a source does not say is
//! guessed, and a comment tells so.
//!
//! 1. `kind` finds out what a file is, by its content.
//! 2. Each notation has a reader: `traces`, `dependencies`, `isotope` and `compose`. All of them make a `Graph`.
//! 3. `cycles` and `thinning` leave out calls that no scenario may have, and `sizing` adds what a run needs and no source has.
//! 4. `write` makes the text. It names the pattern by its name only: this layer uses no pattern.
//!
//! The same files give the same text.

mod compose;
mod cycles;
mod dependencies;
mod graph;
mod isotope;
mod json;
mod kind;
mod names;
mod numbers;
mod refusal;
mod sizing;
mod thinning;
mod traces;
mod write;
mod yaml;

pub use kind::{Kind, recognised};
pub use refusal::Refusal;

use faultlab_core::engine::ordered::OrderedMap;
use graph::Graph;
use kind::Found;

/// Reads files, and makes one scenario of them.
#[derive(Debug, Default)]
pub struct Importer {
    told: Option<Kind>,
    read: Option<Source>,
    files: Vec<String>,
}

/// What was read so far. Several files are one source, so they are of one kind; traces of all tools go together.
#[derive(Debug)]
enum Source {
    Traces(traces::Recording),
    Dependencies(dependencies::Links),
    Isotope(Graph),
    Compose(compose::Project),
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
        self.take(text).map_err(|refusal| refusal.of(file))?;
        self.files.push(file.to_owned());
        Ok(())
    }

    fn take(&mut self, text: &str) -> Result<(), Refusal> {
        let found = kind::find(text, self.told)?;
        let (Found::Json(kind) | Found::Yaml(kind, _)) = &found;
        let source = self.read.get_or_insert_with(|| match kind {
            Kind::Otlp | Kind::Jaeger | Kind::Zipkin => Source::Traces(traces::Recording::default()),
            Kind::Dependencies => Source::Dependencies(dependencies::Links::default()),
            Kind::Isotope => Source::Isotope(Graph::default()),
            Kind::Compose => Source::Compose(compose::Project::default()),
        });
        match (source, found) {
            (Source::Traces(recording), Found::Json(Kind::Otlp)) => traces::otlp::read(text, recording),
            (Source::Traces(recording), Found::Json(Kind::Jaeger)) => traces::jaeger::read(text, recording),
            (Source::Traces(recording), Found::Json(Kind::Zipkin)) => traces::zipkin::read(text, recording),
            (Source::Dependencies(links), Found::Json(Kind::Dependencies)) => links.read(text),
            (Source::Compose(project), Found::Yaml(Kind::Compose, root)) => {
                project.add(&root);
                Ok(())
            }
            (Source::Isotope(graph), Found::Yaml(Kind::Isotope, root)) if self.files.is_empty() => {
                *graph = isotope::graph(&root)?;
                Ok(())
            }
            (_, Found::Json(kind) | Found::Yaml(kind, _)) => {
                let message =
                    format!("this is {}, which does not go together with the files before it", kind.in_words());
                Err(Refusal::whole(message, "import one kind of file at a time"))
            }
        }
    }

    /// The scenario of all files. `beside` reads a file by its path from the folder of the first one; compose files may need some.
    ///
    /// # Errors
    /// If there is no service in them.
    pub fn finish(self, beside: &dyn Fn(&str) -> Option<String>) -> Result<String, Refusal> {
        let files = self.files.join(", ");
        let graph = match self.read {
            Some(Source::Traces(recording)) => traces::graph(recording),
            Some(Source::Dependencies(links)) => links.graph(),
            Some(Source::Isotope(graph)) => Ok(graph),
            Some(Source::Compose(project)) => project.graph(beside),
            None => Err(Refusal::whole("there is no file", "name one")),
        };
        let mut graph = graph.map_err(|refusal| refusal.of(&files))?;
        leave_out_cycles(&mut graph);
        thinning::thin(&mut graph);
        names::keep_from_nodes(&mut graph);
        let names: Vec<&str> = self.files.iter().filter_map(|file| file.rsplit(['/', '\\']).next()).collect();
        Ok(write::scenario(&graph, &format!("The services of {}", names.join(", "))))
    }
}

/// Leaves out what would close a cycle of calls, and says so.
fn leave_out_cycles(graph: &mut Graph) {
    let mut cut: OrderedMap<usize, Vec<String>> = OrderedMap::new();
    for (from, to) in cycles::cut(graph) {
        let called = if from == to { "itself".to_owned() } else { graph.services[to].name.clone() };
        cut.entry(from).or_default().push(called);
    }
    for (from, called) in cut {
        let called = called.join(", ");
        let note = format!("Calls {called} as well. That is left out, because it would close a cycle of calls.");
        graph.services[from].notes.push(note);
    }
}
