//! Settings as an application sees them: the environment overrides the files, and placeholders are filled in.

use super::tree::{Key, Tree};
use crate::document::Node;
use crate::words::relaxed;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use std::cell::RefCell;

/// Bounds for one value. Placeholders may refer to each other in a circle.
const MAX_PLACEHOLDERS: usize = 32;
const MAX_LENGTH: usize = 4_096;

/// How the relaxed names of settings about calls begin, and words in those that matter too much to go unreported.
const SECTIONS: &str = "springdata springredis springmongodb springr2dbc springthreads springcloudgateway \
    springcloudopenfeign servertomcat serverjetty serverundertow resilience4j feignclient feigncircuitbreaker";
const LIMITS: &str = "timeout max threads resilience4j";

/// The variables and the options of a container, by their relaxed names.
#[derive(Default)]
pub(super) struct Environment {
    values: OrderedMap<String, String>,
    /// The names of the variables among them, as they are written.
    spellings: OrderedMap<String, String>,
    /// The variables without a value. The container may have them empty, or not at all.
    empty: OrderedSet<String>,
    /// The settings whose values here are not followed. They have no line that could be reported.
    pub(super) ignored: RefCell<OrderedSet<String>>,
    /// The limits that nothing has read so far, with their names as they are written.
    pub(super) unread: RefCell<OrderedMap<String, String>>,
}

impl Environment {
    /// In Spring's order, in which the last counts: variables, `-D`, `SPRING_APPLICATION_JSON`, `--`.
    pub(super) fn of<'v>(variables: impl Iterator<Item = &'v (String, String)>) -> Self {
        let variables: Vec<_> = variables.collect();
        let mut environment = Self::default();
        variables.iter().for_each(|(name, value)| environment.set(name, value));
        // The JVM reads its own variables in this order. Any other one is taken to be for its command line.
        let mut of_java = variables.clone();
        of_java.order_by_key(|(name, _)| match name.as_str() {
            "JAVA_TOOL_OPTIONS" => 0,
            "JDK_JAVA_OPTIONS" => 1,
            "_JAVA_OPTIONS" => 3,
            _ => 2,
        });
        // What follows the jar is for the program, which takes no `-D`.
        of_java
            .iter()
            .flat_map(|(_, value)| options(before_jar(value), "-D"))
            .for_each(|(name, value)| environment.set(name, value));
        if let Some(json) = environment.values.get("springapplicationjson") {
            match super::parse(json.trim_matches('\'')).as_deref() {
                Ok([tree]) if !tree.children.is_empty() => environment.set_all("", tree),
                _ => _ = environment.ignored.get_mut().insert("SPRING_APPLICATION_JSON (not understood)".to_owned()),
            }
        }
        variables
            .iter()
            .flat_map(|(_, value)| options(value, "--"))
            .for_each(|(name, value)| environment.set(name, value));
        environment
    }

    fn set(&mut self, name: &str, value: &str) {
        let key = relaxed(name);
        if is_about_calls(&key) && LIMITS.split(' ').any(|word| key.contains(word)) {
            self.unread.get_mut().insert(key.clone(), name.to_owned());
        }
        match name.contains('.') {
            true => self.spellings.remove(&key),
            false => self.spellings.insert(key.clone(), name.to_lowercase()),
        };
        // Compose leaves out a variable that it should pass on and does not have.
        if value.is_empty() {
            self.values.remove(&key);
            self.empty.insert(key);
        } else if !key.is_empty() {
            self.values.insert(key, value.to_owned());
        }
    }

    fn set_all(&mut self, path: &str, tree: &Tree) {
        if let Some(value) = tree.values.last().and_then(|value| value.peek()) {
            self.set(path.trim_start_matches('.'), value);
        }
        tree.children.values().for_each(|child| self.set_all(&format!("{path}.{}", child.name), child));
    }

    /// Whether an option of the command line gives a variable another value.
    pub(super) fn overrides(&self, variable: &str, value: &str) -> bool {
        let key = relaxed(variable);
        !self.spellings.contains_key(&key) && self.values.get(&key).is_some_and(|last| last != value)
    }

    pub(super) fn names_config_server(&self) -> bool {
        self.values.contains_key("springcloudconfiguri")
            || self.values.get("springconfigimport").is_some_and(|urls| urls.contains("configserver:"))
    }

    pub(super) fn configures_spring(&self) -> bool {
        self.values.keys().any(|key| is_about_calls(key)) || !self.ignored.borrow().is_empty()
    }
}

/// The names and values of the words such as `--name=value` in a command, without the quotes of a shell.
fn options<'c>(command: &'c str, mark: &'static str) -> impl Iterator<Item = (&'c str, &'c str)> {
    let bare = |text: &'c str| text.trim_matches(['"', '\'']);
    let pairs = command.split_whitespace().filter_map(move |word| bare(word).strip_prefix(mark)?.split_once('='));
    pairs.map(move |(name, value)| (name, bare(value)))
}

fn before_jar(command: &str) -> &str {
    command.split_once(".jar ").filter(|(before, _)| before.contains("-jar ")).map_or(command, |(before, _)| before)
}

/// Whether Spring takes a variable, in small letters, for a key. It must drop all hyphens of the key, or have `_` for all. Only the
/// code knows where the keys of an application itself have hyphens.
fn binds(variable: &str, path: &str) -> bool {
    let is_known = ["spring.", "server.", "resilience4j.", "feign."].iter().any(|section| path.starts_with(section));
    let words = |name: &str, hyphen| {
        let name = name.to_lowercase().replace('-', hyphen);
        Vec::from_iter(name.split(['.', '_', '[', ']']).filter(|word| !word.is_empty()).map(str::to_owned))
    };
    // In a map, `_` begins a further level.
    let is_in_map = path.contains(".metadata.") && !variable.contains('-');
    !is_known || !is_in_map && ["", "_"].into_iter().any(|hyphen| words(variable, hyphen) == words(path, hyphen))
}

pub(crate) fn is_about_calls(key: &str) -> bool {
    SECTIONS.split(' ').any(|section| key.starts_with(section))
}

/// A key, which may not be set.
#[derive(Clone)]
pub(super) struct Setting<'s> {
    root: &'s Tree,
    environment: &'s Environment,
    tree: Option<&'s Tree>,
    pub(super) path: String,
}

impl<'s> Setting<'s> {
    pub(super) fn root(root: &'s Tree, environment: &'s Environment) -> Self {
        Self { root, environment, tree: Some(root), path: String::new() }
    }

    pub(super) fn at(&self, path: &str) -> Self {
        let tree = path.split('.').fold(self.tree, |tree, name| tree?.children.get(&Key::of(name)));
        Self { tree, path: format!("{}.{path}", self.path).trim_start_matches('.').to_owned(), ..*self }
    }

    /// The first that is set of several paths, such as those of different versions.
    pub(super) fn any(&self, paths: &[&str]) -> Self {
        paths.iter().map(|path| self.at(path)).find(Self::is_set).unwrap_or_else(|| self.at(paths[0]))
    }

    pub(super) fn name(&self) -> &str {
        self.path.rsplit('.').next().unwrap_or_default()
    }

    /// Whether its file has another spelling than the one that was asked for. In the keys of a map, Spring does not forgive that.
    pub(super) fn is_misspelt(&self) -> bool {
        let is_misspelt = self.tree.is_some_and(|tree| tree.name != self.name());
        if is_misspelt {
            self.ignore("Spring looks for another spelling of this name");
        }
        is_misspelt
    }

    pub(super) fn is_set(&self) -> bool {
        self.tree.is_some() || self.is_own()
    }

    /// Whether it is set for this service, and not only in a file for all.
    pub(super) fn is_own(&self) -> bool {
        let path = relaxed(&self.path);
        self.is_in_own_file() || self.environment.values.keys().any(|name| name.starts_with(&path))
    }

    pub(super) fn is_in_own_file(&self) -> bool {
        self.tree.is_some_and(|tree| tree.is_own)
    }

    pub(super) fn children(&self) -> Vec<Self> {
        self.tree.iter().flat_map(|tree| tree.children.values()).map(|child| self.at(&child.name)).collect()
    }

    /// Spring takes a list from one source alone, so an item in the environment replaces all those of the files.
    pub(super) fn items(&self) -> Vec<Self> {
        let path = relaxed(&self.path);
        let is_item = |name: &String| name.strip_prefix(&path).is_some_and(|rest| rest.starts_with(char::is_numeric));
        let is_replaced = self.tree.is_some() && self.environment.values.keys().any(is_item);
        if is_replaced {
            self.mark(|node| node.ignore("the environment of its container replaces this list"));
        }
        let list = Self { tree: self.tree.filter(|_| !is_replaced), ..self.clone() };
        (0_usize..).map(|index| list.at(&index.to_string())).take_while(Self::is_set).collect()
    }

    /// Makes the ledger look into the groups around it. Those of which nothing is used are reported as a whole.
    fn enter(&self) {
        self.path.split('.').try_fold(self.root, |tree, name| {
            tree.groups.iter().for_each(|group| _ = group.entries());
            tree.children.get(&Key::of(name))
        });
    }

    fn mark(&self, mark: impl Fn(&Node)) {
        self.enter();
        self.tree.into_iter().flat_map(Tree::nodes).for_each(|node| mark(node));
    }

    pub(super) fn ignore(&self, reason: &'static str) {
        match self.variable() {
            Some(_) => _ = self.environment.ignored.borrow_mut().insert(format!("{} ({reason})", self.path)),
            None => self.mark(|node| node.ignore(reason)),
        }
    }

    pub(super) fn dismiss(&self) {
        self.mark(Node::dismiss);
    }

    fn variable(&self) -> Option<&'s str> {
        let key = relaxed(&self.path);
        let is_bound = self.environment.spellings.get(&key).is_none_or(|name| binds(name, &self.path));
        self.environment.values.get(&key).filter(|_| is_bound).map(String::as_str)
    }

    /// Its value, which does not count as read.
    pub(super) fn peek(&self) -> Option<String> {
        self.value(false, &mut 0)
    }

    pub(super) fn text(&self) -> Option<String> {
        self.value(true, &mut 0)
    }

    fn value(&self, is_read: bool, placeholders: &mut usize) -> Option<String> {
        if is_read {
            let key = relaxed(&self.path);
            self.environment.unread.borrow_mut().remove(&key);
            if let Some(name) = self.environment.spellings.get(&key).filter(|name| !binds(name, &self.path)) {
                let report =
                    format!("{} (Spring does not take this spelling for `{}`)", name.to_uppercase(), self.path);
                self.environment.ignored.borrow_mut().insert(report);
            }
            if self.path.contains('.') && self.environment.empty.contains(&key) && self.variable().is_none() {
                let report = format!("{} (its variable has no value, so a file or the default applies)", self.path);
                self.environment.ignored.borrow_mut().insert(report);
            }
            self.mark(|node| _ = node.text());
        }
        let written = self.variable().or_else(|| self.tree?.values.last()?.peek())?;
        let written = if written.len() > MAX_LENGTH { "$" } else { written };
        Some(self.filled(written.trim(), is_read, placeholders))
    }

    /// Replaces each `${name}` and `${name:default}`. Of one without a value only `$` remains.
    fn filled(&self, text: &str, is_read: bool, placeholders: &mut usize) -> String {
        let Some((before, inner, after)) = placeholder(text).filter(|_| *placeholders < MAX_PLACEHOLDERS) else {
            return text.to_owned();
        };
        *placeholders += 1;
        let (name, default) = inner.split_once(':').unwrap_or((inner, "$"));
        let value = Self::root(self.root, self.environment).at(name).value(is_read, placeholders);
        if is_read && value.is_none() && !matches!(default, "" | "$") && self.environment.empty.contains(&relaxed(name))
        {
            self.ignore("its default applies here, but Spring takes none if the variable is set and empty");
        }
        let value = value.unwrap_or_else(|| self.filled(default, is_read, placeholders));
        format!("{before}{value}{}", self.filled(after, is_read, placeholders))
    }

    /// The values of a list, or of a text with commas.
    pub(super) fn words(&self) -> Vec<String> {
        let text =
            self.text().unwrap_or_else(|| self.items().iter().filter_map(Self::text).collect::<Vec<_>>().join(","));
        text.split(',').map(str::trim).filter(|word| !word.is_empty()).map(str::to_owned).collect()
    }

    /// What its text means. If it means nothing, it is reported.
    pub(super) fn parsed<T>(&self, parse: impl FnOnce(&str) -> Option<T>) -> Option<T> {
        let text = self.text()?;
        if text.contains('$') {
            self.ignore("its variable was not substituted, so the default applies");
            return None;
        }
        let parsed = parse(&text);
        if parsed.is_none() {
            self.ignore("its value is not understood or not simulated, so the default applies");
        }
        parsed
    }

    pub(super) fn number(&self) -> Option<u64> {
        self.parsed(|text| text.trim_end_matches(".0").parse::<u32>().ok()).map(u64::from)
    }

    pub(super) fn positive(&self) -> Option<u64> {
        let number = self.number();
        self.parsed(|_| number.filter(|number| *number > 0))
    }

    pub(super) fn flag(&self) -> Option<bool> {
        self.parsed(|text| match &*text.to_lowercase() {
            "true" | "yes" | "on" | "1" => Some(true),
            "false" | "no" | "off" | "0" => Some(false),
            _ => None,
        })
    }

    pub(super) fn is_on(&self) -> bool {
        self.flag() == Some(true)
    }

    /// Whether it is a section with `enabled: false`.
    pub(super) fn is_switched_off(&self) -> bool {
        self.at("enabled").peek().is_some_and(|flag| flag.eq_ignore_ascii_case("false"))
    }

    pub(super) fn duration(&self) -> Option<Span> {
        self.parsed(duration)
    }

    /// A duration for which zero or less means no limit.
    pub(super) fn timeout(&self) -> Option<Span> {
        let time = self.parsed(|text| if text.starts_with('-') { Some(Span::ZERO) } else { duration(text) })?;
        Some(if time.is_zero() { crate::policy::NO_TIMEOUT } else { time })
    }
}

/// `500` in milliseconds, `2s` or `PT1M30S`.
pub(super) fn duration(text: &str) -> Option<Span> {
    let unit = if text.ends_with(char::is_alphabetic) { "" } else { "ms" };
    crate::numbers::duration(&format!("{}{unit}", text.to_lowercase().trim_start_matches("pt")))
}

/// What stands before, in and after the first placeholder, which may hold others.
fn placeholder(text: &str) -> Option<(&str, &str, &str)> {
    let (before, rest) = text.split_once("${")?;
    let mut depth = 1;
    let end = rest.find(|character| {
        depth += i32::from(character == '{') - i32::from(character == '}');
        depth == 0
    })?;
    Some((before, &rest[..end], &rest[end + 1..]))
}
