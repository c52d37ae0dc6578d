//! What the readers have left of their documents.

use super::{Mark, Node, Value, loosely};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use faultlab_core::engine::printable::printable;
use std::fmt;
use std::rc::Rc;

/// How many values below an unread one are searched for one that matters. Anchors of YAML could multiply them without end.
const MOST_SEARCHED: usize = 200;

/// A field of the imported files that may matter, and that the scenario does not follow.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Ignored {
    /// What has the field, such as `Deployment` or `Envoy`.
    pub kind: String,
    /// Its keys, such as `spec` and `strategy`. There are none if it is a whole object.
    pub path: Vec<String>,
    /// Why it is ignored, unless it is simply not read.
    pub reason: Option<&'static str>,
    /// The files and lines in which it stands.
    pub places: Vec<(String, usize)>,
}

impl Ignored {
    /// Its kind and the end of its path, such as `Deployment limits.memory`.
    pub fn name(&self) -> String {
        let end = self.path[self.path.len().saturating_sub(2)..].iter().map(String::as_str);
        let telling: Vec<&str> = end.filter(|key| !["spec", "containers", "annotations"].contains(key)).collect();
        format!("{} {}", self.kind, telling.join(".")).trim_end().to_owned()
    }
}

impl fmt::Display for Ignored {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", format!("{} {}", self.kind, self.path.join(".")).trim_end())?;
        if let Some(reason) = self.reason {
            write!(f, " ({reason})")?;
        }
        let places: Vec<String> = self.places.iter().map(|(file, line)| format!("{file}:{line}")).collect();
        write!(f, ": {}", places.join(", "))
    }
}

/// The fields of a product that cannot affect calls: words, and comments that begin with `#`.
///
/// A word is the end of a path, without the indexes of lists: `metadata.labels`. Keys match loosely. `:status` is a whole path, `Service:spec.ports`
/// one of that kind, and `Role:` all of it. With `=None` at its end, only that value is harmless.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Harmless(pub(crate) &'static str);

impl Harmless {
    fn words(self) -> OrderedSet<String> {
        let lines = self.0.lines().filter(|line| !line.starts_with('#'));
        lines.flat_map(str::split_whitespace).map(|word| loosely(word).collect()).collect()
    }
}

/// The documents of which every field must be accounted for.
#[derive(Debug, Default)]
pub(crate) struct Ledger(OrderedMap<Harmless, Vec<Document>>);

#[derive(Debug)]
struct Document {
    file: String,
    kind: String,
    root: Rc<Node>,
}

impl Ledger {
    pub(crate) fn add(&mut self, file: &str, kind: &str, root: &Rc<Node>, harmless: Harmless) {
        let document = Document { file: file.to_owned(), kind: kind.to_owned(), root: Rc::clone(root) };
        self.0.entry(harmless).or_default().push(document);
    }

    /// All that is neither read nor harmless. What has a reason comes first, and then the rarest: what every workload has is seldom news.
    pub(crate) fn ignored(&self) -> Vec<Ignored> {
        let mut fields: OrderedMap<_, OrderedSet<(&str, usize)>> = OrderedMap::new();
        for (harmless, documents) in &self.0 {
            let harmless = &harmless.words();
            for Document { file, kind, root } in documents {
                let mut audit = Audit { kind, harmless, path: Vec::new(), seen: OrderedSet::new(), found: Vec::new() };
                audit.visit(root);
                for Finding { path, reason, line } in audit.found {
                    fields.entry((&**kind, path, reason)).or_default().insert((file, line));
                }
            }
        }
        let shown = |text: &str| printable(text).replace('\n', " ");
        let mut ignored = Vec::new();
        for ((kind, path, reason), places) in fields {
            let places = places.into_iter().map(|(file, line)| (shown(file), line)).collect();
            let path = path.into_iter().map(|key| crate::names::of_keys(key).to_owned()).collect();
            ignored.push(Ignored { kind: shown(kind), path, reason, places });
        }
        ignored.order_by_key(|field| (field.reason.is_none(), field.places.len()));
        ignored
    }
}

struct Finding<'d> {
    path: Vec<&'d str>,
    reason: Option<&'static str>,
    line: usize,
}

/// A walk through one document.
struct Audit<'d, 'h> {
    kind: &'d str,
    harmless: &'h OrderedSet<String>,
    path: Vec<&'d str>,
    /// The values in an anchor are reached on many paths.
    seen: OrderedSet<*const Node>,
    found: Vec<Finding<'d>>,
}

impl<'d> Audit<'d, '_> {
    fn visit(&mut self, node: &'d Node) {
        match node.mark.get() {
            Mark::Read | Mark::Dismissed => return,
            _ if self.path.is_empty() && self.is_harmless(node) => return,
            Mark::Ignored => {}
            _ if self.is_harmless(node) => return self.visit_exceptions(node),
            Mark::Entered if node.peek().is_none() => {
                if self.seen.insert(node) {
                    self.each_child(node, &mut Self::visit);
                }
                return;
            }
            _ if self.matters(node, &mut 0) => {}
            _ => return,
        }
        let reasons = node.reasons.borrow();
        for reason in reasons.iter().copied().map(Some).chain(reasons.is_empty().then_some(None)) {
            self.found.push(Finding { path: self.path.clone(), reason, line: node.line });
        }
    }

    /// A reader may know better about a part of a harmless value, such as one volume.
    fn visit_exceptions(&mut self, node: &'d Node) {
        match node.mark.get() {
            Mark::Ignored => self.visit(node),
            Mark::Entered if self.seen.insert(node) => self.each_child(node, &mut Self::visit_exceptions),
            _ => {}
        }
    }

    fn each_child(&mut self, node: &'d Node, visit: &mut dyn FnMut(&mut Self, &'d Node)) {
        if let Value::List(items) = &node.value {
            items.iter().for_each(|item| visit(self, item));
        }
        for (key, value) in node.fields() {
            self.path.push(key);
            visit(self, value);
            self.path.pop();
        }
    }

    /// Whether there is anything in a value that is not harmless. An empty map may switch something on.
    fn matters(&mut self, node: &'d Node, searched: &mut usize) -> bool {
        *searched += 1;
        if self.is_harmless(node) {
            return false;
        }
        let is_leaf = node.peek().is_some() || matches!(&node.value, Value::Map(entries) if entries.is_empty());
        let mut matters = is_leaf || *searched > MOST_SEARCHED;
        self.each_child(node, &mut |audit, child| matters = matters || audit.matters(child, searched));
        matters
    }

    fn is_harmless(&self, node: &Node) -> bool {
        let kind: String = loosely(self.kind).collect();
        let path = format!("{kind}:{}", loosely(&self.path.join(".")).collect::<String>());
        let with_value = node.peek().map(|value| format!("{path}={}", loosely(value).take(100).collect::<String>()));
        let mut starts = path.match_indices(['.', ':']).map(|(at, _)| at + 1).chain([0, kind.len()]);
        starts.any(|start| with_value.iter().chain([&path]).any(|text| self.harmless.contains(&text[start..])))
    }
}
