//! `[config.services]` and `[config.test]`: an application under test, and what can be wrong with its description.

use super::command::Command;
use super::machines::file_mistake;
use super::settings::{Config, Load, Timing};
use super::store::Stage;
use faultlab_core::engine::Span;
use faultlab_history::judgement::{Consistency, MODELS, Request, Subject};
use faultlab_scenario::{SettingProblem, help_for};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The names of the test's nodes, and of the node of its final check.
pub(super) const TEST: &str = "test";
pub(super) const FINALLY: &str = "finally";

/// Words that a fault's target means otherwise.
const RESERVED: [&str; 9] = [TEST, FINALLY, "localhost", "all", "rest", "random", "there", "minority", "majority"];

const MOST_INSTANCES: u32 = 32;

/// A part of an application: a server, a database or a worker.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ProgramService")]
pub(crate) struct Service {
    /// What it runs. It must stay in the foreground. Files are relative to the scenario.
    pub(super) command: Command,
    /// More words for the end of `command`, so that a variant can add a flag without repeating the command. No shell expands them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) args: Option<Command>,
    /// A command that prepares its folder, such as "initdb -D data". It runs once, and each run begins with a copy of the folder.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) setup: Option<Command>,
    /// On how many machines it runs. With several they are NAME-1, NAME-2 and so on, and NAME resolves to all of them.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub(super) instances: u32,
    /// It is ready when it listens on this port. A worker needs none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) port: Option<u16>,
    /// It is ready only when its log has also had this text.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) ready: Option<String>,
    /// The services that must be ready before its first start.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(super) after: Vec<String>,
    /// Whether it starts again when it has ended, after 100 ms and up to 2 s.
    #[serde(default = "yes", skip_serializing_if = "Clone::clone")]
    pub(super) restart: bool,
    /// Whether it may end by itself, as a service does that leaves errors to its supervisor. Otherwise that violates
    /// `nodes-keep-running`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) may_exit: bool,
    /// Whether it is a job, such as a migration. It is ready when it has ended with the status 0, and does not start again then.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) once: bool,
    /// The user that it runs as if Faultlab runs as root.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) user: Option<String>,
    /// Its environment variables, besides those of `[config] env`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) env: BTreeMap<String, String>,
    /// The files with which its folder begins, besides those of `[config] files`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) files: BTreeMap<String, String>,
}

/// The program that uses an application and says what must hold.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ProgramTest")]
pub(crate) struct Test {
    /// What it runs, once all services are ready. It fails by an exit status other than 0, or by a line
    /// `faultlab: always NAME false DETAIL`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) command: Option<Command>,
    /// In place of `command`: the built-in test of the track that `faultlab store` runs, at this stage.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) store: Option<Stage>,
    /// How many run at the same time. With several they are test-1, test-2 and so on.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub(super) instances: u32,
    /// A check of the final state. It runs when the test and all faults have ended. If it fails, its last lines are the finding.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) finally: Option<Command>,
    /// The test checks nothing at its end, so nothing is lost if it is cut off.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) load_only: bool,
    /// When random faults begin. Default: at once, so that they also hit the start of the services, and may leave the test no time.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) from: Option<Span>,
    /// When random faults end. With `finally`, a test that still runs is stopped then. Default: 2.5 times `settle` before the run ends, which is half of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) until: Option<Span>,
    /// How long the services have to recover and to finish their work before `finally` begins. Default: a fifth of the run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) settle: Option<Span>,
    /// The model of `faultlab judge`, such as "register" or "bank", for the operations that the test prints as lines of JSON.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) model: Option<String>,
    /// With `model`: the consistency or the isolation level that must hold. Default: the strongest.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) level: Option<String>,
    /// With `model`: the number with which each object begins.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) initial: Option<i64>,
    /// Environment variables of the test and of `finally`, besides those of `[config] env`.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub(super) env: BTreeMap<String, String>,
}

fn one() -> u32 {
    1
}

fn is_one(number: &u32) -> bool {
    *number == 1
}

fn yes() -> bool {
    true
}

impl Test {
    pub(super) fn settle(&self, duration: Span) -> Span {
        self.settle.unwrap_or(Span::from_nanos(duration.as_nanos() / 5))
    }

    pub(super) fn until(&self, duration: Span) -> Span {
        // The final check gets half as much time again as the services get to settle.
        let rest = self.settle(duration).as_nanos().saturating_mul(5) / 2;
        self.until.unwrap_or(Span::from_nanos(duration.as_nanos().saturating_sub(rest)))
    }

    /// How its history is judged at this level.
    pub(super) fn request(&self, level: &str) -> Option<Request> {
        match Consistency::ALL.into_iter().find(|(name, _)| *name == level) {
            Some((_, consistency)) => Some(Request::default().consistency(consistency)),
            None => Request::default().with_level(level),
        }
    }
}

pub(super) fn instance_names(name: &str, instances: u32) -> impl Iterator<Item = String> {
    let numbers = 1..=instances.min(MOST_INSTANCES);
    numbers.map(move |number| if instances == 1 { name.to_owned() } else { format!("{name}-{number}") })
}

#[derive(Default)]
struct Mistakes(Vec<SettingProblem>);

impl Mistakes {
    fn add(&mut self, path: &[&str], message: impl Into<String>, help: impl Into<String>) {
        self.0.push(SettingProblem::at(["config"].iter().chain(path).copied(), message, help));
    }

    fn command(&mut self, table: &[&str], key: &str, command: Option<&Command>) {
        if let Some(mistake) = command.and_then(Command::mistake) {
            let help = format!("write such as {key} = \"python3 main.py\"");
            self.add(&[table, &[key]].concat(), format!("`{key}` cannot be run: {mistake}"), help);
        }
    }

    fn instances(&mut self, table: &[&str], instances: u32) {
        if !(1..=MOST_INSTANCES).contains(&instances) {
            let help = format!("choose a number from 1 to {MOST_INSTANCES}");
            self.add(&[table, &["instances"]].concat(), format!("`instances` is {instances}"), help);
        }
    }

    fn service(&mut self, name: &str, service: &Service, all: &BTreeMap<String, Service>) {
        let at = |key| ["services", name, key];
        let is_host_name = name.starts_with(|first: char| first.is_ascii_lowercase())
            && name.len() <= 60
            && name.chars().all(|next| next.is_ascii_lowercase() || next.is_ascii_digit() || "-_".contains(next));
        let is_instance =
            all.iter().any(|(other, it)| other != name && instance_names(other, it.instances).any(|it| it == name));
        if !is_host_name {
            let help = "the name is its host name: begin with a letter, and use a to z, digits and `-`";
            self.add(&["services", name], format!("`{name}` cannot be the name of a service"), help);
        } else if RESERVED.contains(&name) || name.starts_with("test-") || is_instance {
            self.add(&["services", name], format!("the name `{name}` is taken"), "give the service another name");
        }
        self.command(&["services", name], "command", Some(&service.command));
        if let Some(Err(mistake)) = service.args.as_ref().map(|args| service.command.with_args(args)) {
            self.add(
                &at("args"),
                format!("`args` cannot be added: {mistake}"),
                "mend that, or write them in `command`",
            );
        }
        self.command(&["services", name], "setup", service.setup.as_ref());
        self.instances(&["services", name], service.instances);
        for other in service.after.iter().filter(|other| !all.contains_key(*other)) {
            let help = help_for("services", other, all.keys().map(String::as_str));
            self.add(&at("after"), format!("there is no service `{other}`"), help);
        }
        if service.port == Some(0) {
            self.add(&at("port"), "0 is no port", "name the port on which it listens, or leave `port` out");
        }
        if service.once && (service.port.is_some() || service.ready.is_some()) {
            self.add(&at("once"), "a job is ready when it has ended", "leave out `port` and `ready`, or `once`");
        }
        for (message, help) in service.files.keys().filter_map(|file| file_mistake(file)) {
            self.add(&at("files"), message, help);
        }
    }

    fn test(&mut self, test: &Test) {
        self.command(&[TEST], "command", test.command.as_ref());
        if test.command.is_none() && test.store.is_none() {
            self.add(&[TEST], "the test has no `command`", "write such as command = \"python3 test.py\"");
        }
        let own_checks = [
            ("command", test.command.is_some()),
            ("finally", test.finally.is_some()),
            ("model", test.model.is_some()),
            ("load_only", test.load_only),
        ];
        for (key, _) in own_checks.into_iter().filter(|(_, is_given)| *is_given && test.store.is_some()) {
            self.add(&[TEST, key], format!("`{key}` does not go together with `store`"), "leave one of them out");
        }
        self.command(&[TEST], "finally", test.finally.as_ref());
        self.instances(&[TEST], test.instances);
        if let Some(model) = test.model.as_ref().filter(|model| Subject::named(model).is_none()) {
            let help = help_for("models", model, MODELS.iter().map(|subject| subject.name));
            self.add(&[TEST, "model"], format!("there is no model `{model}`"), help);
        }
        if let Some(level) = test.level.as_ref().filter(|level| test.request(level).is_none()) {
            let help = help_for("levels", level, Request::levels().chain(Consistency::ALL.map(|(name, _)| name)));
            self.add(&[TEST, "level"], format!("there is no level `{level}`"), help);
        }
        for (key, is_given) in [("level", test.level.is_some()), ("initial", test.initial.is_some())] {
            if is_given && test.model.is_none() {
                self.add(
                    &[TEST, key],
                    format!("`{key}` has no effect without `model`"),
                    "add `model`, or leave it out",
                );
            }
        }
    }
}

pub(super) fn mistakes(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let mut found = Mistakes::default();
    if !config.is_application() {
        return found.0;
    }
    config.services.iter().for_each(|(name, service)| found.service(name, service, &config.services));
    match &config.test {
        Some(test) => found.test(test),
        None => {
            let help = "add [config.test] with a `command` that sends requests to the services";
            found.add(&["services"], "nothing uses these services", help);
        }
    }
    if config.store().is_some() && config.services.len() > 1 {
        found.add(&[TEST, "store"], "a store is one service", "keep one service, and give it `instances`");
    }
    if config.services.is_empty() {
        found.add(&[TEST], "the test has no services to use", "add such as [config.services.shop] with a `command`");
    }
    if let Some(cycle) = cycle(&config.services) {
        let message = format!("these services wait for each other: {}", cycle.join(" → "));
        let help = "take one out of `after`; a service can also start at once and retry its connection";
        found.add(&["services", cycle[0], "after"], message, help);
    }
    let usual = Config::default();
    for (key, is_given, help) in [
        ("command", !config.command.is_empty(), "give each service its own `command`"),
        ("driver", !config.driver.is_empty(), "[config.test] takes the place of a driver"),
        ("client", config.client.is_some(), "[config.test] takes the place of a client"),
        ("program", !config.program.is_empty(), "make each program a service"),
        ("nodes", config.nodes != usual.nodes, IN_PLACE_OF_NODES),
        ("ready", config.ready != usual.ready, "give each service its `port`"),
        ("topology", config.topology != usual.topology, "leave it out"),
        ("time", config.time != Timing::Simulated, "leave it out: sockets and disks exist only in simulated time"),
    ] {
        if is_given {
            found.add(&[key], conflict(key), help);
        }
    }
    if *load != Load::default() {
        let help = "leave [workload] out: the test makes the requests, and [config.test] has `until`";
        found.0.push(SettingProblem::at(["workload"], "an application has no workload", help));
    }
    found.0
}

pub(super) const IN_PLACE_OF_NODES: &str = "give a service `instances`";

/// The message for a setting of the short form in an application.
pub(super) fn conflict(key: &str) -> String {
    format!("`{key}` does not go together with [config.services]")
}

/// A round in `after`, with its first service at its end again.
fn cycle(services: &BTreeMap<String, Service>) -> Option<Vec<&str>> {
    // Services whose predecessors can all start are taken away. Each that is left waits for another that is left.
    let mut left: BTreeMap<&str, &Service> = services.iter().map(|(name, service)| (name.as_str(), service)).collect();
    let blocker = |left: &BTreeMap<&str, &Service>, name: &str| {
        services[name].after.iter().map(String::as_str).find(|other| left.contains_key(other))
    };
    while let Some(free) = left.keys().copied().find(|name| blocker(&left, name).is_none()) {
        left.remove(free);
    }
    let mut path = vec![*left.keys().next()?];
    loop {
        let next = blocker(&left, path.last()?)?;
        let first = path.iter().position(|name| *name == next);
        path.push(next);
        if let Some(first) = first {
            return Some(path.split_off(first));
        }
    }
}
