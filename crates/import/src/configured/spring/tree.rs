//! Spring's two notations as one tree, in which `a.max-size=1` and `a: { maxSize: 1 }` are the same.

use crate::Refusal;
use crate::document::{Field, Node, yaml};
use crate::words::relaxed;
use faultlab_core::engine::ordered::OrderedMap;
use std::rc::Rc;

/// Bounds for a file. Anchors of YAML could multiply its values without end.
const MAX_VALUES: usize = 20_000;
const MAX_DEPTH: usize = 64;

/// A key with all that one document, or several merged ones, say about it.
#[derive(Clone, Default)]
pub(in crate::configured) struct Tree {
    /// As it is written.
    pub(super) name: String,
    line: usize,
    /// The last one counts.
    pub(super) values: Vec<Rc<Node>>,
    /// The map or list that stands for it in the ledger, for each document.
    pub(super) groups: Vec<Rc<Node>>,
    pub(super) children: OrderedMap<Key, Tree>,
    /// Whether a file has it that is not shared among all services.
    pub(super) is_own: bool,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Key {
    Index(usize),
    Name(String),
}

impl Key {
    pub(super) fn of(name: &str) -> Self {
        name.parse().map_or_else(|_| Self::Name(relaxed(name)), Self::Index)
    }
}

pub(in crate::configured) fn parse(text: &str) -> Result<Vec<Tree>, Refusal> {
    let is_property = |line: &str| {
        line.starts_with(char::is_alphabetic) && line.split_once('=').is_some_and(|(key, _)| !key.contains(':'))
    };
    let text = without_maven(text);
    let roots = if text.lines().any(is_property) { properties(&text) } else { yaml::read(&text)? };
    // To YAML, properties that all have a colon or a space for `=` are one text.
    let roots = if matches!(&*roots, [only] if only.peek().is_some_and(|all| all.contains('.'))) {
        properties(&text)
    } else {
        roots
    };
    let mut count = 0;
    let tree = |root: &Rc<Node>| {
        let mut tree = Tree { line: root.line, ..Tree::default() };
        tree.fill(root, 0, &mut count)?;
        tree.make_groups();
        Ok(tree)
    };
    roots.iter().map(tree).collect()
}

/// Maven fills in `@name@` before Spring reads the file, and YAML allows no value to begin so. It becomes `$`, as does any
/// placeholder without a value.
fn without_maven(text: &str) -> String {
    let mut result = String::new();
    let mut rest = text;
    while let Some((before, after)) = rest.split_once('@') {
        let beyond = after.trim_start_matches(|it: char| it.is_alphanumeric() || "._-".contains(it));
        // In `user:p@ss@host` the first one is a part of a word, and in `user:@pass@host` the second.
        let may_begin = beyond.len() < after.len() && !before.ends_with(char::is_alphanumeric);
        let behind = beyond.strip_prefix('@').filter(|behind| may_begin && !behind.starts_with(char::is_alphanumeric));
        result.extend([before, if behind.is_some() { "$" } else { "@" }]);
        rest = behind.unwrap_or(after);
    }
    result + rest
}

fn properties(text: &str) -> Vec<Rc<Node>> {
    let mut documents = Vec::new();
    let mut entries: Vec<Field> = Vec::new();
    let mut lines = text.lines().map(str::trim).zip(1..);
    while let Some((line, number)) = lines.next() {
        if matches!(line, "#---" | "!---") {
            documents.push(std::mem::take(&mut entries));
        }
        if line.is_empty() || line.starts_with(['#', '!']) {
            continue;
        }
        let mut line = line.to_owned();
        while line.ends_with('\\') && !line.ends_with("\\\\") {
            line.pop();
            line.extend(lines.next().map(|(next, _)| next));
        }
        let (key, value) = line.split_once(['=', ':', ' ', '\t']).unwrap_or((&line, ""));
        let value = value.trim_start_matches(['=', ':', ' ', '\t']).replace('\\', "");
        entries.push((key.into(), Node::of_text(number, &value)));
    }
    documents.push(entries);
    documents.into_iter().filter_map(|entries| Some(Node::of_entries(entries.first()?.1.line, entries))).collect()
}

impl Tree {
    fn fill(&mut self, node: &Node, depth: usize, count: &mut usize) -> Result<(), Refusal> {
        *count += 1 + node.peek().map_or(0, |text| text.len() / 1_000);
        if *count > MAX_VALUES || depth > MAX_DEPTH {
            let help = "leave out the settings that say nothing about calls";
            return Err(Refusal::at(node.line, "the file has too many settings, or they lie too deep", help));
        }
        self.values.extend(node.peek().map(|text| Node::of_text(node.line, text)));
        for (index, item) in node.items().iter().enumerate() {
            self.child(&index.to_string(), item.line).fill(item, depth + 1, count)?;
        }
        for (key, value) in node.entries() {
            let names = key.split(['.', '[', ']']).filter(|name| !name.is_empty()).take(MAX_DEPTH + 1);
            let depth = depth + names.clone().count().max(1);
            names.fold(&mut *self, |tree, name| tree.child(name, value.line)).fill(value, depth, count)?;
        }
        Ok(())
    }

    fn child(&mut self, name: &str, line: usize) -> &mut Self {
        self.children.entry(Key::of(name)).or_insert_with(|| Self { name: name.to_owned(), line, ..Self::default() })
    }

    fn make_groups(&mut self) {
        let mut entries: Vec<Field> = Vec::new();
        for child in self.children.values_mut() {
            child.make_groups();
            entries.extend(child.nodes().map(|node| (child.name.as_str().into(), Rc::clone(node))));
        }
        if self.is_list() {
            self.groups.push(Node::of_items(self.line, entries.into_iter().map(|(_, node)| node).collect()));
        } else if !entries.is_empty() {
            self.groups.push(Node::of_entries(self.line, entries));
        }
    }

    fn is_list(&self) -> bool {
        matches!(self.children.keys().next(), Some(Key::Index(_)))
    }

    pub(super) fn nodes(&self) -> impl Iterator<Item = &Rc<Node>> {
        self.values.iter().chain(&self.groups)
    }

    /// Adds a document that counts more. Its maps are merged, and its lists replace the earlier ones.
    pub(super) fn merge(&mut self, other: &Self, is_own: bool) {
        if other.is_list() || self.is_list() {
            // Each document has been chosen by its own condition.
            let replaced = Some(std::mem::take(self)).filter(|_| relaxed(&other.name) != "onprofile");
            replaced.iter().flat_map(Self::nodes).for_each(|node| node.ignore("another document replaces this list"));
        }
        self.name.clone_from(&other.name);
        self.is_own |= is_own;
        self.values.extend_from_slice(&other.values);
        self.groups.extend_from_slice(&other.groups);
        for (key, child) in &other.children {
            self.children.entry(key.clone()).or_default().merge(child, is_own);
        }
    }
}
