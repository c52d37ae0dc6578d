//! A scenario file as its author wrote it, and as it is run.

use super::super::settings::{Config, Load};
use faultlab_core::engine::Span;
use faultlab_scenario::{AnyScenario, Document};
use serde::de::DeserializeOwned;
use std::path::Path;
use toml::{Table, Value, toml};

#[derive(Clone)]
pub(super) struct File {
    /// The name under which it was loaded.
    pub(super) origin: String,
    pub(super) document: Document,
    pub(super) config: Config,
    pub(super) load: Load,
    pub(super) duration: Span,
}

impl File {
    /// The file of a scenario that was loaded under this name.
    pub(super) fn new(written: &dyn AnyScenario, name: &str) -> Self {
        let folder = Path::new(name).parent().unwrap_or(Path::new(""));
        let mut document = written.document();
        let own: Vec<String> = settings::<Config>(&document, "config").files.into_keys().collect();
        commands(&mut document).for_each(|command| resolve(command, folder, &own));
        let config = settings(&document, "config");
        let load = settings(&document, "workload");
        Self { origin: name.to_owned(), document, config, load, duration: written.duration() }
    }

    /// When clients stop.
    pub(super) fn until(&self) -> Span {
        self.load.end(self.duration)
    }

    /// Whether a power failure leaves half of a write.
    pub(super) fn tears_writes(&self) -> bool {
        self.document.0.get("disk").and_then(|disk| disk.get("on_crash")?.as_str()) == Some("torn")
    }

    /// The entries of a list such as `[[fault]]`.
    pub(super) fn list(&self, name: &str) -> &[Value] {
        self.document.0.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    /// The file with what goes without saying. Clients and the nemesis stop together. A client is next to its server or driver, so
    /// `[network]` does not apply to it. A disk that is not simulated takes no time.
    pub(super) fn completed(&self) -> Document {
        let (mut document, until) = (self.document.clone(), Value::from(self.until().to_string()));
        if let Some(Value::Table(nemesis)) = document.0.get_mut("nemesis") {
            nemesis.entry("until").or_insert(until.clone());
        }
        section(&mut document, "workload").insert("until".into(), until);
        if !self.config.has_disk() {
            section(&mut document, "disk").insert("sync".into(), "0s".into());
        }
        let contacts = if self.config.has_driver() { "d*" } else { "n*" };
        let near = toml! {
            from = "c*"
            to = contacts
            both_ways = true
            latency = "50us"
            loss = "0%"
            duplicate = "0%"
            reorder = "0%"
        };
        if let Value::Array(links) = section(&mut document, "network").entry("link").or_insert(Value::Array(Vec::new()))
        {
            links.insert(0, near.into());
        }
        document
    }

    /// Whether a program that is right under the other file must be right under this one.
    pub(super) fn is_as_fair_as(&self, other: &Self) -> bool {
        let Config { nodes, topology, tolerates, .. } = other.config.clone();
        let demands = |load: &Load| (load.kind, load.quiet(), load.timeout(), load.lease, load.isolation.clone());
        Config { nodes, topology, tolerates, ..self.config.clone() } == other.config
            // The commands of servers name their peers.
            && (self.config.nodes == nodes || self.config.nodes < nodes && !self.config.has_driver())
            && demands(&self.load) == demands(&other.load)
            && self.overrun() <= other.overrun()
    }

    /// For how many nanoseconds faults and operations go on after `until`.
    fn overrun(&self) -> u64 {
        let span = |table: &Value, key| table.get(key)?.as_str()?.parse::<Span>().ok();
        let last_begin = |fault| span(fault, if span(fault, "every").is_some() { "until" } else { "at" });
        let faults = self.list("fault").iter().map(|fault| Some(last_begin(fault)? + span(fault, "for")?));
        let operations = self.list("operation").iter().map(|operation| span(operation, "at"));
        let nemesis = self.document.0.get("nemesis").and_then(|nemesis| span(nemesis, "until"));
        let ends = faults.chain(operations).map(|end| end.unwrap_or(self.duration)).chain(nemesis);
        ends.max().map_or(0, |end| end.as_nanos().saturating_sub(self.until().as_nanos()))
    }
}

fn settings<S: DeserializeOwned + Default>(document: &Document, name: &str) -> S {
    document.0.get(name).map_or_else(S::default, |table| table.clone().try_into().expect("these settings wrote it"))
}

/// A table of the document, which is added if it is missing.
pub(super) fn section<'a>(document: &'a mut Document, name: &str) -> &'a mut Table {
    document.0.entry(name).or_insert(Table::new().into()).as_table_mut().expect("a section is a table")
}

/// The document with some entries as another one has them.
pub(super) fn with(mut document: Document, other: &Document, names: &[&str]) -> Document {
    for name in names {
        match other.0.get(*name) {
            Some(value) => document.0.insert((*name).into(), value.clone()),
            None => document.0.remove(*name),
        };
    }
    document
}

/// The words of each command in a scenario of programs.
#[doc(hidden)]
pub fn commands(document: &mut Document) -> impl Iterator<Item = &mut Vec<Value>> {
    let settings = document.0.get_mut("config").and_then(Value::as_table_mut).into_iter().flatten();
    let commands = settings.flat_map(|(key, value)| match (key.as_str(), value) {
        ("program", Value::Array(others)) => others.iter_mut().filter_map(|other| other.get_mut("command")).collect(),
        ("command" | "driver", command) => vec![command],
        _ => Vec::new(),
    });
    commands.filter_map(Value::as_array_mut)
}

/// A node works in a folder of its own, so the files in its command need absolute paths, unless they are among its `own`.
fn resolve(command: &mut [Value], folder: &Path, own: &[String]) {
    for place in 0..command.len() {
        let word = command[place].as_str().unwrap_or_default();
        let path = Path::new(".").join(folder).join(word);
        let is_file = match place {
            0 => word.contains(std::path::is_separator),
            _ if own.iter().any(|name| name == word) => false,
            // The name of a Python module may also be that of its folder.
            _ => !word.is_empty() && command[place - 1].as_str() != Some("-m") && path.exists(),
        };
        // The path must be spelt the same from every folder, or runs would differ. The file itself may be a link that matters.
        let plain = || Some(path.parent().filter(|_| cfg!(unix))?.canonicalize().ok()?.join(path.file_name()?));
        if is_file && let Some(path) = plain().or_else(|| std::path::absolute(&path).ok()) {
            command[place] = path.display().to_string().into();
        }
    }
}
