//! What a file is, by its content: the name of a file says little, and people rename them.

use super::document::{Node, yaml};
use super::{Refusal, configured};
use std::rc::Rc;

/// The notations that can be imported.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Kind {
    /// Spans of OpenTelemetry, as collectors and Tempo write them.
    Otlp,
    /// Traces of Jaeger's page or its API.
    Jaeger,
    Zipkin,
    /// Who called whom how often, from Jaeger or Zipkin.
    Dependencies,
    /// A topology of Istio's load generator.
    Isotope,
    Compose,
    /// Manifests of Kubernetes, with Istio's rules among them.
    Kubernetes,
    Envoy,
    /// The configuration of a service of go-zero.
    GoZero,
    /// Series of Prometheus that describe a service graph.
    Prometheus,
    /// The `application.yml` or `application.properties` of a Spring service.
    Spring,
    Nginx,
    Haproxy,
}

impl Kind {
    /// All of them, by the names that `--as` takes.
    pub const NAMED: &'static [(&'static str, Self)] = &[
        ("otlp", Self::Otlp),
        ("jaeger", Self::Jaeger),
        ("zipkin", Self::Zipkin),
        ("dependencies", Self::Dependencies),
        ("isotope", Self::Isotope),
        ("compose", Self::Compose),
        ("kubernetes", Self::Kubernetes),
        ("envoy", Self::Envoy),
        ("go-zero", Self::GoZero),
        ("prometheus", Self::Prometheus),
        ("spring", Self::Spring),
        ("nginx", Self::Nginx),
        ("haproxy", Self::Haproxy),
    ];

    /// What writes or reads such a file.
    pub(super) fn product(self) -> &'static str {
        match self {
            Self::Otlp => "OpenTelemetry",
            Self::Jaeger => "Jaeger",
            Self::Zipkin => "Zipkin",
            Self::Dependencies => "dependencies",
            Self::Compose => "Compose",
            Self::Kubernetes => "Kubernetes",
            // Their descriptions end in their names.
            _ => self.in_words().rsplit(' ').next().unwrap_or_default(),
        }
    }

    /// What such a file is, in a sentence.
    pub(super) fn in_words(self) -> &'static str {
        match self {
            Self::Otlp | Self::Jaeger | Self::Zipkin => "traces",
            Self::Dependencies => "a graph of dependencies",
            Self::Isotope => "a topology of isotope",
            Self::Compose => "a compose file",
            Self::Kubernetes => "a Kubernetes manifest",
            Self::Envoy => "a configuration of Envoy",
            Self::GoZero => "a configuration of go-zero",
            Self::Prometheus => "series of Prometheus",
            Self::Spring => "a configuration of Spring",
            Self::Nginx => "a configuration of nginx",
            Self::Haproxy => "a configuration of HAProxy",
        }
    }
}

/// How much of a text is searched for a key that tells its kind. The first span has one.
const SEARCHED: usize = 1 << 20;

const KINDS: &str = "these can be imported: traces (OTLP, Jaeger, Zipkin) and their graphs of dependencies, series of Prometheus, \
     manifests of Kubernetes and Istio, compose files, and the files of Envoy, nginx, HAProxy, Spring, go-zero and isotope";

/// What a text is that can be imported, in words; none if it cannot be.
pub fn recognised(text: &str) -> Option<&'static str> {
    let (Found::Text(kind) | Found::Yaml(kind, _)) = find(text, None).ok()?;
    Some(kind.in_words())
}

/// What a text is: JSON by its first telling key, YAML by its whole.
pub(super) enum Found {
    /// A text of this kind, which has not been parsed yet.
    Text(Kind),
    /// The documents of YAML of this kind. There is at least one.
    Yaml(Kind, Vec<Rc<Node>>),
}

/// Finds out what a text is; `told` has the last word.
pub(super) fn find(text: &str, told: Option<Kind>) -> Result<Found, Refusal> {
    let start = text.trim_start();
    if start.is_empty() {
        return Err(Refusal::whole("the file is empty", "check how it was exported"));
    }
    match told {
        Some(kind @ (Kind::Isotope | Kind::Compose | Kind::Kubernetes | Kind::Envoy | Kind::GoZero)) => {
            return of_documents(kind, yaml::read(text)?);
        }
        Some(kind) => return Ok(Found::Text(kind)),
        None => {}
    }
    if start.starts_with('<') {
        let help = "a page to log in may have been saved in place of the data; open the file in a browser";
        return Err(Refusal::whole("this is a web page or XML", help));
    }
    if start.starts_with(['{', '[']) && !start.starts_with("[config") && !start.starts_with("{{") {
        if let Some(kind) = json(start)? {
            return Ok(Found::Text(kind));
        }
    } else if is_scenario(start) {
        return Err(Refusal::whole("this is a scenario already", "run it with `faultlab run`"));
    } else if let Some(kind) = configured::kind_of_text(start) {
        return Ok(Found::Text(kind));
    } else if super::metrics::is_exposition(start) {
        return Ok(Found::Text(Kind::Prometheus));
    }
    let documents = yaml::read(text)?;
    let known = documents.iter().find(|root| of_yaml(root).is_ok());
    of_documents(of_yaml(known.unwrap_or(&documents[0]))?, documents)
}

/// Refuses documents that the reader of a kind would not see. The other readers report those that they do not take.
fn of_documents(kind: Kind, documents: Vec<Rc<Node>>) -> Result<Found, Refusal> {
    if let (Kind::Isotope, Some(second)) = (kind, documents.get(1)) {
        let message = format!("a second document begins here, and {} is read as one", kind.in_words());
        return Err(Refusal::at(second.line, message, "import one topology at a time"));
    }
    Ok(Found::Yaml(kind, documents))
}

fn is_scenario(text: &str) -> bool {
    text.lines().take(200).any(|line| line.split_once('=').is_some_and(|(key, _)| key.trim() == "pattern"))
}

/// The kind of a JSON text; none if it is a file that is usually YAML.
fn json(text: &str) -> Result<Option<Kind>, Refusal> {
    let (mut other, mut spans) = (None, 0);
    for (depth, key) in Keys::of(text) {
        match key {
            "resourceSpans" | "resource_spans" | "batches" | "scopeSpans" | "scope_spans" => {
                return Ok(Some(Kind::Otlp));
            }
            "traceID" | "processes" | "processID" => return Ok(Some(Kind::Jaeger)),
            "callCount" => return Ok(Some(Kind::Dependencies)),
            "localEndpoint" | "binaryAnnotations" | "parentId" => return Ok(Some(Kind::Zipkin)),
            "traceId" | "id" if depth > 0 => {
                spans |= if key == "id" { 1 } else { 2 };
                if spans == 3 {
                    return Ok(Some(Kind::Zipkin));
                }
            }
            "resultType" if depth == 2 => return Ok(Some(Kind::Prometheus)),
            "services" | "apiVersion" | "static_resources" | "staticResources" | "ListenOn" | "Port" if depth == 1 => {
                return Ok(None);
            }
            _ => other = other.or_else(|| foreign(depth, key)),
        }
    }
    let help = format!("export traces of your services; {KINDS}");
    match other {
        Some(what) => Err(Refusal::whole(format!("this is {what}, and does not say which service calls which"), help)),
        None => Err(Refusal::whole(
            "the file has no trace and no dependency",
            format!("check how it was exported; {KINDS}"),
        )),
    }
}

/// Other files that people have at hand.
fn foreign(depth: usize, key: &str) -> Option<&'static str> {
    Some(match (depth, key) {
        (_, "resourceMetrics" | "resource_metrics") => "a file of metrics",
        (_, "resourceLogs" | "resource_logs") => "a file of logs",
        (2, "entries" | "creator") => "what a browser recorded (HAR)",
        (1, "openapi" | "swagger") => "a description of an API",
        (1, "panels") => "a dashboard",
        (1, "traceEvents") => "a profile of one program",
        _ => return None,
    })
}

/// The kind of a YAML text.
fn of_yaml(root: &Node) -> Result<Kind, Refusal> {
    // Topologies of isotope have an `apiVersion` and a `kind` too.
    let services = root.get("services");
    if services.is_some_and(|services| !services.items().is_empty()) {
        return Ok(Kind::Isotope);
    }
    if root.get("apiVersion").is_some() && root.get("kind").is_some() {
        return Ok(Kind::Kubernetes);
    }
    if let Some(kind) = configured::kind_of_yaml(root) {
        return Ok(kind);
    }
    // The first version of compose files had no `services`: each entry was one.
    let is_service = |node: &Node| node.get("image").is_some() || node.get("build").is_some();
    let first_version = !root.entries().is_empty() && root.entries().iter().all(|(_, node)| is_service(node));
    // One of several compose files may be empty.
    if services.is_some() || root.get("include").is_some() || first_version || root.is_nothing() {
        return Ok(Kind::Compose);
    }
    if root.get("apiVersion").is_some() && root.get("version").is_some() {
        let help = "render the chart first, as in `helm template CHART | faultlab import -`";
        return Err(Refusal::whole("this describes a Helm chart, which is not rendered", help));
    }
    Err(Refusal::whole("this is neither a trace nor a file that declares services", KINDS))
}

/// The keys of the objects in a JSON text, each with how deep it stands. They are found without parsing the values.
struct Keys<'t> {
    text: &'t str,
    at: usize,
    depth: usize,
}

impl<'t> Keys<'t> {
    fn of(text: &'t str) -> Self {
        Self { text: &text[..faultlab_core::engine::printable::floor_boundary(text, SEARCHED)], at: 0, depth: 0 }
    }

    /// Where the text that begins at `at` ends.
    fn end_of_text(&self, mut at: usize) -> Option<usize> {
        let bytes = self.text.as_bytes();
        loop {
            match bytes.get(at)? {
                b'"' => return Some(at),
                b'\\' => at += 2,
                _ => at += 1,
            }
        }
    }
}

impl<'t> Iterator for Keys<'t> {
    type Item = (usize, &'t str);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let byte = *self.text.as_bytes().get(self.at)?;
            self.at += 1;
            match byte {
                b'{' => self.depth += 1,
                b'}' => self.depth = self.depth.saturating_sub(1),
                b'"' => {
                    let end = self.end_of_text(self.at)?;
                    let word = &self.text[self.at..end];
                    self.at = end + 1;
                    if self.text[self.at..].trim_start().starts_with(':') {
                        return Some((self.depth, word));
                    }
                }
                _ => {}
            }
        }
    }
}
