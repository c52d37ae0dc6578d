//! A scenario file as its author wrote it, and as it is run.

use crate::application::Test;
use crate::command::Command;
use crate::machines::Machines;
use crate::message::Directory;
use crate::node::Plan;
use crate::settings::{Config, FileSystem, Load};
use faultlab_check::Doubt;
use faultlab_core::engine::Span;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::survival::OnCrash;
use faultlab_scenario::{AnyScenario, Document, NemesisKind};
use serde::de::DeserializeOwned;
use std::cell::RefCell;
use std::path::Path;
use toml::{Table, Value, toml};

/// Without `for` these faults are over at once.
const INSTANT: [&str; 4] = ["kill", "terminate", "reset", "corrupt_file"];

#[derive(Clone)]
pub(super) struct File {
    /// The name under which it was loaded.
    pub(super) origin: String,
    pub(super) document: Document,
    /// For a plan: the document that the same seed gave when tapes had version 1.
    pub(super) former: Option<Document>,
    /// The arguments that were replaced with paths.
    pub(super) replaced: Vec<(String, String)>,
    pub(super) config: Config,
    pub(super) load: Load,
    pub(super) duration: Span,
    pub(super) cancellation: Option<Cancellation>,
}

pub(super) fn span(table: &Value, key: &str) -> Option<Span> {
    table.get(key)?.as_str()?.parse().ok()
}

impl File {
    /// The file of a scenario that was loaded under this name.
    pub(super) fn new(written: &dyn AnyScenario, name: &str) -> Self {
        let mut document = written.document();
        let duration = written.duration();
        append_args(&mut document);
        let replaced = resolve(&mut document, Path::new(name).parent().unwrap_or(Path::new("")));
        // Shrinking shortens the run, and must not shorten this with it.
        let settle = settings::<Config>(&document, "config").test.map(|test| test.settle(duration).to_string());
        if let Some((settle, Value::Table(test))) = settle.zip(section(&mut document, "config").get_mut("test")) {
            test.insert("settle".into(), settle.into());
        }
        let config = settings(&document, "config");
        let load = settings(&document, "workload");
        Self { origin: name.to_owned(), document, former: None, replaced, config, load, duration, cancellation: None }
    }

    /// Changes a setting of `[config]`.
    pub(super) fn set(&mut self, key: &str, value: Value) {
        section(&mut self.document, "config").insert(key.into(), value);
        self.config = settings(&self.document, "config");
    }

    /// When random faults begin, if the test says so.
    pub(super) fn faults_from(&self) -> Option<Span> {
        self.config.test.as_ref()?.from
    }

    /// When clients and random faults stop.
    pub(super) fn until(&self) -> Span {
        until(&self.config, &self.load, self.duration)
    }

    /// When the final check begins, if there is one.
    pub(super) fn finally_at(&self) -> Option<Span> {
        let test = self.config.test.as_ref().filter(|test| test.finally.is_some())?;
        Some(self.calm_at() + test.settle(self.duration))
    }

    /// When all faults are over that have an end.
    fn calm_at(&self) -> Span {
        self.ends().flatten().fold(self.until(), Span::max)
    }

    pub(super) fn file_system(&self, seed: u64) -> FileSystem {
        // POSIX allows all that ext4 does and more, so it gets most seeds of a sweep.
        self.config.file_system.unwrap_or(if seed % 4 == 1 { FileSystem::Ext4 } else { FileSystem::Posix })
    }

    /// Whether a plan may cut the power of a simulated disk.
    pub(super) fn can_lose_power(&self) -> bool {
        use NemesisKind::{Blackout, Crash, CrashUpon, Restart, SyncCrash, UnlinkCrash};
        let kinds = [Crash, Restart, Blackout, CrashUpon, SyncCrash, UnlinkCrash];
        let is_drawn = self.config.tolerated().iter().any(|kind| kinds.contains(kind));
        let is_written = self.list("fault").iter().any(|fault| fault.get("crash").is_some());
        self.config.has_disk() && (is_drawn || is_written || self.document.0.contains_key("nemesis"))
    }

    /// What its programs need to know in the run with this seed.
    pub(super) fn plan(&self, seed: u64) -> Plan {
        let faults = self.list("fault");
        let stays_down = |fault: &Value| {
            let ends_process = fault.get("kill").or(fault.get("terminate")).is_some() && fault.get("for").is_none();
            ends_process && self.config.services.values().any(|service| !service.restart)
        };
        let expected = |key: &str| -> Vec<String> {
            let names = self.document.0.get("expect").and_then(|expect| expect.get(key)?.clone().try_into().ok());
            names.unwrap_or_default()
        };
        Plan {
            origin: self.origin.clone(),
            config: self.config.clone(),
            load: self.load.clone(),
            machines: Machines::of(&self.config, Directory::of(&self.config, &self.load)),
            file_system: self.file_system(seed),
            on_crash: match self.document.0.get("disk").and_then(|disk| disk.get("on_crash")?.as_str()) {
                Some("prefix") => OnCrash::Prefix,
                Some("subset") => OnCrash::Subset,
                Some("torn") => OnCrash::Torn,
                _ => OnCrash::Lose,
            },
            duration: self.duration,
            until: self.until(),
            calm_at: self.calm_at(),
            finally_at: self.finally_at(),
            has_endless_fault: self.ends().any(|end| end.is_none()) || faults.iter().any(stays_down),
            has_operations: !self.list("operation").is_empty(),
            awaits_logs: faults.iter().any(|fault| fault.get("upon").is_some_and(|upon| upon.get("log").is_some())),
            violates: expected("violates"),
            accepts_refusals: expected("ignores").iter().any(|name| name == Doubt::Unfaithful.property().name),
        }
    }

    /// The entries of a list such as `[[fault]]`.
    pub(super) fn list(&self, name: &str) -> &[Value] {
        self.document.0.get(name).and_then(Value::as_array).map_or(&[], Vec::as_slice)
    }

    /// The file with what goes without saying. Clients and the nemesis stop together. A client is next to its server or driver, so
    /// `[network]` does not apply to it. A disk that is not simulated takes no time.
    pub(super) fn completed(&self, is_former: bool) -> Document {
        let mut document = self.former.as_ref().filter(|_| is_former).unwrap_or(&self.document).clone();
        let until = Value::from(self.until().to_string());
        if let Some(Value::Table(nemesis)) = document.0.get_mut("nemesis") {
            nemesis.entry("until").or_insert(until.clone());
            // A nemesis that was read from a file always has a `from`.
            if let Some(from) = self.faults_from().max(span(&nemesis.clone().into(), "from")) {
                nemesis.insert("from".into(), from.to_string().into());
            }
            if !is_former {
                nemesis.entry("targets").or_insert(self.targets());
            }
        }
        if self.config.is_application() {
            return document;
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

    /// The targets of random faults. Those of other patterns aim at any role, and a program has only the roles that its file names.
    fn targets(&self) -> Value {
        let table = |key: &str, value: Value| Value::Table([(key.to_owned(), value)].into_iter().collect());
        let servers = self.config.servers();
        let counts = [1, 1, 1, 2, servers].into_iter().filter(|count| *count <= servers);
        let roles = self.config.roles.keys().map(|role| table("one", role.as_str().into()));
        counts.map(|count| table("random", count.into())).chain(roles).collect::<Vec<_>>().into()
    }

    /// Whether a program that is right under the other file must be right under this one.
    pub(super) fn is_as_fair_as(&self, other: &Self) -> bool {
        let Config { nodes, topology, tolerates, split_writes, .. } = other.config.clone();
        let demands = |load: &Load| (load.kind, load.quiet(), load.timeout(), load.lease, load.isolation.clone());
        let clients = |file: &Self| file.load.clients(&file.config);
        let time_for_check = |file: &Self| file.finally_at().map(|at| file.duration - at);
        let until = other.config.test.as_ref().and_then(|test| test.until);
        let test = self.config.test.clone().map(|test| Test { until, ..test });
        Config { nodes, topology, tolerates, split_writes, test, ..self.config.clone() } == other.config
            && [None, split_writes].contains(&self.config.split_writes)
            // A final check may count on all the work that the test does in its time, and needs time of its own.
            && (self.until() >= other.until() || self.finally_at().is_none())
            && time_for_check(self) >= time_for_check(other)
            // The commands of servers name their peers.
            && (self.config.nodes == nodes || self.config.nodes < nodes && !self.config.has_driver())
            // A new client would ask a server that no client has asked, and that may not be meant for it.
            && clients(self) <= clients(other)
            && demands(&self.load) == demands(&other.load)
            && self.overrun() <= other.overrun()
            && self.respite().is_none_or(|respite| Some(respite) >= other.respite())
    }

    /// If its last check comes at rest: for how many nanoseconds before `until` no fault is left. A program may need them to recover.
    fn respite(&self) -> Option<u64> {
        let is_checked_at_rest = self.load.kind.has_last_reads() || self.finally_at().is_some();
        let random = self.document.0.contains_key("nemesis").then(|| self.until());
        let last = self.ends().flatten().chain(random).max().filter(|_| is_checked_at_rest)?;
        Some(self.until().as_nanos().saturating_sub(last.as_nanos()))
    }

    /// When each fault ends for the last time, and when the nemesis does. `None` is never.
    fn ends(&self) -> impl Iterator<Item = Option<Span>> {
        let end = |fault: &Value| {
            let last_begin = span(fault, if span(fault, "every").is_some() { "until" } else { "at" })?;
            let wait = fault.get("upon").and_then(|upon| span(upon, "after")).unwrap_or_default();
            let is_instant = INSTANT.iter().any(|kind| fault.get(kind).is_some());
            Some(last_begin + wait + span(fault, "for").or(is_instant.then_some(Span::ZERO))?)
        };
        let nemesis = self.document.0.get("nemesis").and_then(|nemesis| span(nemesis, "until"));
        self.list("fault").iter().map(end).chain(nemesis.map(Some))
    }

    /// For how many nanoseconds faults and operations go on after `until`.
    fn overrun(&self) -> u64 {
        let operations = self.list("operation").iter().map(|operation| span(operation, "at"));
        let ends = self.ends().chain(operations).map(|end| end.unwrap_or(self.duration));
        ends.max().map_or(0, |end| end.as_nanos().saturating_sub(self.until().as_nanos()))
    }
}

pub(super) fn until(config: &Config, load: &Load, duration: Span) -> Span {
    config.test.as_ref().map_or_else(|| load.end(duration), |test| test.until(duration))
}

pub(super) fn settings<S: DeserializeOwned + Default>(document: &Document, name: &str) -> S {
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
pub fn commands(document: &mut Document) -> impl Iterator<Item = &mut Vec<Value>> {
    written_commands(document).into_iter().filter_map(Value::as_array_mut)
}

/// Each command as it is written: a list of words or a line.
fn written_commands(document: &mut Document) -> Vec<&mut Value> {
    fn collect<'a>(table: &'a mut Value, found: &mut Vec<&'a mut Value>) {
        for (key, value) in table.as_table_mut().into_iter().flatten() {
            match (key.as_str(), value) {
                ("command" | "driver" | "setup" | "finally", command) => found.push(command),
                ("program", Value::Array(others)) => others.iter_mut().for_each(|other| collect(other, found)),
                ("services", Value::Table(services)) => services.iter_mut().for_each(|(_, it)| collect(it, found)),
                ("test", test) => collect(test, found),
                _ => {}
            }
        }
    }
    let mut found = Vec::new();
    document.0.get_mut("config").into_iter().for_each(|config| collect(config, &mut found));
    found
}

/// Moves each service's `args` to the end of its `command`, so that all else has one command to look at.
fn append_args(document: &mut Document) {
    let config: Config = settings(document, "config");
    for (name, service) in &config.services {
        let Some(args) = &service.args else { continue };
        let command = service.command.with_args(args).expect("the settings were checked");
        let table = section(document, "config")["services"][name].as_table_mut().expect("a service is a table");
        table.remove("args");
        table.insert("command".into(), Value::try_from(command).expect("a command is text"));
    }
}

/// A node works in a folder of its own, so the files in its commands need absolute paths, unless they are among its `files`. Returns
/// the arguments that have got such a path.
fn resolve(document: &mut Document, folder: &Path) -> Vec<(String, String)> {
    let config: Config = settings(document, "config");
    let own: Vec<&String> =
        config.files.keys().chain(config.services.values().flat_map(|it| it.files.keys())).collect();
    let replaced = RefCell::new(Vec::new());
    for written in written_commands(document) {
        let command: Command = written.clone().try_into().expect("these settings wrote it");
        let words = command.words();
        let path_of = |word: &str, is_program: bool| {
            let path = Path::new(".").join(folder).join(word);
            // pytest names one test of a file as `test_shop.py::test_pay`.
            let file = word.find(".py::").map_or(path.clone(), |end| folder.join(&word[..end + ".py".len()]));
            let is_file = match word {
                _ if own.iter().any(|name| *name == word.trim_start_matches("./")) && !is_program => false,
                _ if is_program => word.contains(std::path::is_separator),
                // The name of a Python module may also be that of its folder.
                _ if word.is_empty() || words.windows(2).any(|pair| pair == ["-m", word]) => false,
                // In an application `data` and `shop` are the node's own folder and a name, whatever lies beside the scenario.
                _ if config.is_application() && !word.starts_with("./") && !word.starts_with("../") => {
                    word.contains(['.', '/']) && file.is_file()
                }
                _ => file.exists(),
            };
            // The path must be spelt the same from every folder, or runs would differ. The file itself may be a link that matters.
            let plain = || Some(path.parent().filter(|_| cfg!(unix))?.canonicalize().ok()?.join(path.file_name()?));
            let path = plain().or_else(|| std::path::absolute(&path).ok()).filter(|_| is_file)?.display().to_string();
            replaced.borrow_mut().extend((path != word).then(|| (word.to_owned(), path.clone())));
            Some(path)
        };
        *written = command.resolved(&path_of).into();
    }
    replaced.into_inner()
}
