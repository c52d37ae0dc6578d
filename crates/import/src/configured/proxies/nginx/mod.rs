//! The files of nginx, and how they include each other.

mod precedence;
mod routes;
mod syntax;
mod upstreams;

use super::{Replicas, Source};
use crate::Refusal;
use crate::declared::Component;
use crate::document::{Field, Harmless, Ledger, Node};
use faultlab_core::engine::ordered::OrderedSet;
use std::rc::Rc;

/// The blocks that hold directives. Others, such as `map`, hold values, which no report may show.
const BLOCKS: [&str; 8] = ["events", "http", "stream", "upstream", "server", "location", "if", "limit_except"];

/// Parts of the names of files that come with nginx or Certbot, and say nothing about calls.
const STOCK: [&str; 6] = ["mime.types", "_params", "fastcgi.conf", "fastcgi-php.conf", "/modules", "options-ssl"];

/// The folders for which the sites stand that no `include` names.
const OF_SITES: [&str; 4] = ["conf.d", "http.d", "sites-enabled", "servers"];

const MAX_DIRECTIVES: usize = 1_000_000;

#[derive(Debug, Default)]
pub(super) struct Files {
    mains: Vec<(String, Rc<Node>)>,
    fragments: Vec<(String, Rc<Node>)>,
}

/// The files in the output of `nginx -T`, the main one first. Each has its path, its first line and its text.
pub(super) fn dumped(text: &str) -> Vec<(&str, usize, String)> {
    let mut files: Vec<(&str, usize, String)> = Vec::new();
    // The verdict on the configuration is on standard error, which may be mixed in.
    for (line, number) in text.lines().map(|line| if line.starts_with("nginx: ") { "" } else { line }).zip(1..) {
        let path = line.strip_prefix("# configuration file ").and_then(|rest| rest.strip_suffix(':'));
        let path = path.filter(|path| path.starts_with('/') || !path.contains(' '));
        match (path, files.last_mut()) {
            (Some(path), _) => files.push((path, number + 1, String::new())),
            (None, Some((.., text))) => text.extend([line, "\n"]),
            // A file with a directive before the first such line only has a comment that looks like one.
            (None, None) if line.split('#').next().is_some_and(|code| code.trim_end().ends_with([';', '{'])) => break,
            (None, None) => {}
        }
    }
    files
}

/// Whether a statement of a text begins as only those of nginx do.
pub(super) fn is_one(text: &str) -> bool {
    let mut statements = text.split_inclusive(['\n', ';', '{']).map(str::trim);
    text.contains(';')
        && statements.any(|statement| {
            let word = statement.split([' ', '\t', '{']).next().unwrap_or_default();
            let is_setting =
                ["proxy_", "fastcgi_", "grpc_", "uwsgi_", "limit_req"].iter().any(|start| word.starts_with(start));
            BLOCKS.contains(&word) && word != "if" || is_setting && statement.ends_with(';')
        })
}

impl Files {
    /// `path` is the one under which nginx sees the file, if that is known.
    pub(super) fn add(&mut self, source: &Source, path: &str, ledger: &mut Ledger) -> Result<(), Refusal> {
        let mut files = dumped(source.text);
        if files.is_empty() {
            files.push((path, 1, source.text.to_owned()));
        }
        let is_dump = files.len() > 1;
        for (index, (path, line, text)) in files.into_iter().enumerate() {
            let root = syntax::parse(&text, line)?;
            ledger.add(source.file, "nginx", &root, Harmless(include_str!("harmless.txt")));
            let is_main = if is_dump { index == 0 } else { root.get("http").or(root.get("stream")).is_some() };
            if is_main { &mut self.mains } else { &mut self.fragments }.push((path.replace('\\', "/"), root));
        }
        Ok(())
    }

    /// A proxy for each main file. A file often has another path in a repository than in its container, so the fragments that no `include`
    /// names join the `http` of the first proxy, as those in `conf.d` do.
    pub(super) fn proxies(self, addresses: Replicas) -> Result<Vec<Component>, Refusal> {
        let Self { mains, fragments } = self;
        let mut includes = Includes {
            fragments: &fragments,
            used: OrderedSet::new(),
            unmatched: Vec::new(),
            has_wildcard: false,
            directives: 0,
        };
        let mut expand = |files: &[(String, Rc<Node>)]| -> Result<Vec<_>, _> {
            files.iter().map(|(file, root)| includes.expand(root, 0).map_err(|refusal| refusal.of(file))).collect()
        };
        let mut mains = expand(&mains)?;
        let loose = expand(&fragments)?.into_iter().enumerate().filter(|(index, _)| !includes.used.contains(index));
        // Debian keeps all sites in one folder, and links those that count into another.
        let has_enabled = fragments.iter().any(|(file, _)| last_parts(file).0 == "sites-enabled");
        let loose = loose.filter(|(index, _)| {
            let (file, root) = &fragments[*index];
            let is_site = root.get("server").or(root.get("upstream")).is_some();
            let may_lie_elsewhere =
                mains.is_empty() || !includes.unmatched.is_empty() || is_site && includes.has_wildcard;
            if has_enabled && last_parts(file).0 == "sites-available" {
                root.ignore("only the files in sites-enabled count");
            } else if last_parts(file).0 == "snippets" && fragments.len() > 1 || !may_lie_elsewhere {
                root.ignore("no `include` names this file");
            } else {
                return true;
            }
            false
        });
        let mut loose: Vec<Field> = loose.flat_map(|(_, fields)| fields).collect();
        let has_sites = loose.iter().any(|(key, _)| &**key == "server");
        for include in &includes.unmatched {
            let (folder, name) = last_parts(include.peek().unwrap_or_default());
            if !(has_sites && name.contains('*') && OF_SITES.contains(&folder)) {
                include.ignore("import the files that it names as well");
            }
        }
        if mains.is_empty() && !fragments.is_empty() {
            mains.push(Vec::new());
        }
        let proxy = |main: Vec<Field>| {
            let main = Node::of_entries(0, main);
            let mut http = main.at("http").map_or(&[][..], Node::entries).to_vec();
            http.append(&mut loose);
            routes::proxy(&Node::of_entries(0, http), main.at("stream"), addresses)
        };
        Ok(mains.into_iter().map(proxy).collect())
    }
}

struct Includes<'f> {
    fragments: &'f [(String, Rc<Node>)],
    used: OrderedSet<usize>,
    unmatched: Vec<Rc<Node>>,
    has_wildcard: bool,
    directives: usize,
}

impl Includes<'_> {
    /// The directives of a block with those that it includes. They stay the nodes of their files, so the ledger sees what is read.
    fn expand(&mut self, block: &Node, depth: usize) -> Result<Vec<Field>, Refusal> {
        self.directives += block.entries().len();
        if depth > syntax::MAX_DEPTH || self.directives > MAX_DIRECTIVES {
            return Err(Refusal::whole(
                "the configuration is too large with its includes",
                "check whether a file includes itself",
            ));
        }
        let mut fields = Vec::new();
        for (key, node) in block.entries() {
            // The server of an upstream has an address, and is no block.
            let is_address = &**key == "server" && node.text_at("args") != Some("");
            if &**key == "include" {
                let named = self.named_by(node);
                // What is in a missing file may change the meaning of its block.
                fields.extend(named.is_empty().then(|| (key.clone(), Rc::clone(node))));
                for index in named {
                    self.used.insert(index);
                    fields.extend(self.expand(&self.fragments[index].1, depth + 1)?);
                }
            } else if BLOCKS.contains(&&**key) && !is_address {
                fields.push((key.clone(), Node::of_entries(node.line, self.expand(node, depth + 1)?)));
            } else {
                fields.push((key.clone(), Rc::clone(node)));
            }
        }
        Ok(fields)
    }

    /// The fragments that an `include` means: by their path, or else by their name, and for a wildcard by their folder too.
    fn named_by(&mut self, include: &Rc<Node>) -> Vec<usize> {
        let pattern = include.text().unwrap_or_default();
        let (folder, name) = last_parts(pattern);
        let parts = |index: &usize| last_parts(&self.fragments[*index].0);
        let indexes = 0..self.fragments.len();
        let has_path = |index: &usize| {
            let mut steps = self.fragments[*index].0.trim_end_matches(".template").rsplit('/');
            pattern.contains('/') && pattern.rsplit('/').all(|wanted| steps.next().is_some_and(|it| fits(wanted, it)))
        };
        let mut found = Vec::from_iter(indexes.clone().filter(has_path));
        let namesakes = indexes.filter(|index| fits(name, parts(index).1));
        if found.is_empty() && name.contains('*') {
            found.extend(namesakes.filter(|index| parts(index).0 == folder));
        } else if !pattern.contains('*') && found.len() != 1 {
            found = Vec::from_iter(namesakes.max_by_key(|index| parts(index).0 == folder));
        }
        self.has_wildcard |= name.contains('*');
        if found.is_empty() && !STOCK.iter().any(|stock| pattern.contains(stock)) {
            self.unmatched.push(Rc::clone(include));
        }
        found
    }
}

/// Whether a step of a path fits one of a pattern, which may have a wildcard.
fn fits(pattern: &str, step: &str) -> bool {
    pattern.split_once('*').map_or(pattern == step, |(start, end)| step.starts_with(start) && step.ends_with(end))
}

/// The innermost folder of a path, and its file. The official image renders `x.template` to `x`.
fn last_parts(path: &str) -> (&str, &str) {
    let mut parts = path.trim_end_matches(".template").rsplit('/');
    let file = parts.next().unwrap_or_default();
    (parts.next().unwrap_or_default(), file)
}
