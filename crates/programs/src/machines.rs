//! What each node runs: its command, its machine, and the files that it begins with.
//!
//! An application has services and a test. `command`, `driver` and `program` are a short form for equal servers `n0`, `n1` and so on.
//! With a driver these are unmodified servers, and each client has a driver on a node of its own, which turns the client's requests
//! into those of the servers.

use super::application::{FINALLY, Service, TEST, Test, instance_names};
use super::command::Command;
use super::message::Directory;
use super::properties::{FALSE_STATEMENT, SCANNER};
use super::settings::{Config, Timing};
use super::store::USUAL_PORT;
use faultlab_core::engine::NodeId;
use faultlab_ptrace::{Launch, Limits};
use faultlab_scenario::{SettingProblem, help_for, nearest};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Output and logs appear at once. The first failure ends the test, so that its exit status is known before `SIGTERM` comes.
const PYTEST_OPTIONS: &str = "--exitfirst --capture=no --show-capture=no -o log_cli=true -o log_cli_level=INFO";

/// The roles that a server's log can give it.
pub(super) const ROLES: &[&str] = &["leader", "follower", "candidate", "primary", "replica"];

/// The end of the `PATH` of an application's programs.
const USUAL_PATH: [&str; 6] = ["/usr/local/bin", "/usr/bin", "/bin", "/usr/local/sbin", "/usr/sbin", "/sbin"];

/// Debian keeps PostgreSQL's server in a folder for each version within this one.
const POSTGRESQL: &str = "/usr/lib/postgresql";

/// Another command for some servers.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "OtherProgram")]
pub(crate) struct Program {
    /// The servers that run it, such as ["n1", "n2"].
    pub(super) nodes: Vec<String>,
    /// The program and its arguments.
    pub(super) command: Vec<String>,
    /// The port on which it must listen; 0 is any. Default: it need not listen.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) ready: Option<u16>,
}

/// What a program is for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub(super) enum Job {
    /// It answers clients itself, in Maelstrom's protocol.
    #[default]
    Node,
    /// It has sockets, and drivers ask it.
    Server,
    /// It speaks for a client.
    Driver,
    /// It is a part of an application.
    Service,
    /// The same, and its work is done when it has ended.
    Once,
    Test,
    Finally,
}

impl Job {
    pub(super) fn speaks_json(self) -> bool {
        matches!(self, Self::Node | Self::Driver)
    }

    pub(super) fn is_service(self) -> bool {
        matches!(self, Self::Service | Self::Once)
    }

    /// Whether others wait until it is ready.
    pub(super) fn listens(self) -> bool {
        self.is_service() || self == Self::Server
    }

    pub(super) fn is_test(self) -> bool {
        matches!(self, Self::Test | Self::Finally)
    }
}

/// A node that runs a program.
#[derive(Clone, Debug, Default)]
pub(super) struct Machine {
    pub(super) name: String,
    /// The name that it shares with the other instances of its service.
    pub(super) service: String,
    pub(super) job: Job,
    /// The table of its settings in the file, and the key of its command there.
    pub(super) table: Vec<String>,
    pub(super) key: &'static str,
    pub(super) command: Vec<String>,
    pub(super) setup: Option<Vec<String>>,
    pub(super) user: Option<String>,
    env: BTreeMap<String, String>,
    files: BTreeMap<String, String>,
    /// It is ready when it listens on this port, where 0 is any, and has logged this text.
    pub(super) port: Option<u16>,
    pub(super) ready: Option<String>,
    /// The nodes that must be ready before it begins.
    pub(super) after: Vec<NodeId>,
    /// Whether it starts again after a fault that has no end of its own.
    pub(super) restarts: bool,
    pub(super) may_exit: bool,
}

impl Machine {
    /// Whether a name means this node: its own, or that of its service.
    pub(super) fn is_called(&self, name: &str) -> bool {
        wildmatch::WildMatch::new(name).matches(&self.name)
            || faultlab_core::sim::names::family(&self.name) == Some(name)
    }
}

/// All that is needed to start the program of a node.
pub(super) struct Start {
    pub(super) launch: Launch,
    pub(super) setup: Option<Launch>,
    pub(super) machine: faultlab_ptrace::Machine,
    pub(super) user: Option<String>,
    /// The names and the contents of the files in a new folder.
    pub(super) files: Vec<(String, String)>,
}

/// The nodes of a scenario that run programs.
#[derive(Clone, Debug)]
pub(super) struct Machines {
    directory: Directory,
    all: BTreeMap<NodeId, Machine>,
}

impl Machines {
    pub(super) fn of(config: &Config, directory: Directory) -> Self {
        let machines = match &config.test {
            Some(test) => application(&config.services, test),
            None => directory.machines().map(|node| short_form(config, directory, node)).collect(),
        };
        Self { directory, all: directory.machines().zip(machines).collect() }
    }

    pub(super) fn get(&self, node: NodeId) -> &Machine {
        &self.all[&node]
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = (NodeId, &Machine)> {
        self.all.iter().map(|(node, machine)| (*node, machine))
    }

    pub(super) fn start_of(&self, node: NodeId, config: &Config) -> Start {
        let own = self.get(node);
        let placeholders = if own.job == Job::Node { Vec::new() } else { self.placeholders(node) };
        let fill = |text: &String| {
            let fill_part = |part: &str| {
                placeholders
                    .iter()
                    .fold(part.to_owned(), |text, (name, value)| text.replace(&format!("{{{name}}}"), value))
            };
            // `${name}` is a variable of the shell.
            text.split("${").map(fill_part).collect::<Vec<_>>().join("${")
        };
        let fill_value = |(name, text): (&String, &String)| (name.clone(), fill(text));
        let mut env = usual_env(own, config);
        if let Some(stage) = config.store() {
            let address = |server: &Machine| format!("{}:{}", server.name, server.port.unwrap_or(USUAL_PORT));
            let members: Vec<String> = self.directory.servers().map(|server| address(self.get(server))).collect();
            env.extend(stage.variables(address(own), &members));
        }
        env.extend(config.env.iter().chain(&own.env).map(fill_value));
        let limits = Limits {
            time: Duration::from_nanos(config.max_time.as_nanos()),
            line: config.max_line.count(),
            lines: config.max_lines.into(),
            log: config.max_log.count(),
        };
        let launch = |command: &Vec<String>| Launch {
            command: command.iter().map(fill).collect(),
            env: env.clone().into_iter().collect(),
            limits,
        };
        let machine = faultlab_ptrace::Machine {
            name: own.name.clone(),
            address: Directory::address(node),
            hosts: self.hosts(node),
            has_disk: config.has_disk(),
            logs_output: !own.job.speaks_json(),
            fails_with_pipelines: own.job.is_test(),
            splits_per_million: config.split_writes.map_or(0, |share| share.as_ppm()),
            watched_words: &FALSE_STATEMENT,
            scanner: config.is_application().then_some(&SCANNER),
            watched_files: config.files.keys().cloned().collect(),
            ..Default::default()
        };
        let files = config.files.iter().chain(&own.files).map(fill_value).collect();
        Start {
            launch: launch(&own.command),
            setup: own.setup.as_ref().map(launch),
            machine,
            user: own
                .user
                .as_ref()
                .or(config.user.as_ref().filter(|_| self.directory.servers().any(|it| it == node)))
                .cloned(),
            files,
        }
    }

    /// The names that a node can resolve. Most clients take the first address of a service, so each node has another one first.
    fn hosts(&self, node: NodeId) -> Vec<(String, std::net::Ipv4Addr)> {
        let mut hosts: Vec<_> = self.iter().map(|(other, it)| (it.name.clone(), Directory::address(other))).collect();
        let instances: Vec<_> = self.iter().filter(|(_, it)| it.name != it.service).collect();
        for service in instances.chunk_by(|(_, one), (_, other)| one.service == other.service) {
            let rotated = service.iter().cycle().skip(node.index() % service.len()).take(service.len());
            hosts.extend(rotated.map(|(other, it)| (it.service.clone(), Directory::address(*other))));
        }
        hosts
    }

    /// The first word in braces in a node's command that is nearly a placeholder, and that placeholder.
    pub(super) fn misspelt_placeholder(&self, node: NodeId) -> Option<(&str, String)> {
        let names: Vec<String> = self.placeholders(node).into_iter().map(|(name, _)| name).collect();
        let parts = self.get(node).command.iter().flat_map(|word| word.split("${"));
        let braced = parts.flat_map(|part| part.split('{').skip(1)).filter_map(|rest| Some(rest.split_once('}')?.0));
        let is_unknown = |word: &&str| names.iter().all(|name| name != word);
        braced.filter(is_unknown).find_map(|word| Some((word, nearest(word, names.iter().map(String::as_str))?.into())))
    }

    /// What `{name}` and the like stand for. Other braces stay.
    fn placeholders(&self, node: NodeId) -> Vec<(String, String)> {
        let own = self.get(node);
        let address = |node| Directory::address(node).to_string();
        let number = own.name.rsplit(|character: char| !character.is_ascii_digit()).next().unwrap_or_default();
        let is_single = own.name == own.service && (own.job.is_service() || own.job.is_test());
        let mut placeholders = vec![
            ("name".into(), own.name.clone()),
            ("number".into(), if is_single { "1".into() } else { number.into() }),
            ("address".into(), address(node)),
        ];
        if matches!(own.job, Job::Server | Job::Driver) {
            placeholders.push(("server".into(), address(self.directory.server_behind(node))));
        }
        placeholders.extend(self.directory.servers().map(|server| (self.get(server).name.clone(), address(server))));
        placeholders
    }
}

fn short_form(config: &Config, directory: Directory, node: NodeId) -> Machine {
    let name = directory.name(node);
    let usual =
        Machine { service: name.clone(), name, table: path(&[]), key: "command", restarts: true, ..Machine::default() };
    if directory.is_driver(node) {
        let named = config.client.as_ref().and_then(|client| client.server.as_ref());
        let named = directory.servers().find(|server| Some(&directory.name(*server)) == named);
        let after = vec![named.unwrap_or(directory.server_behind(node))];
        return Machine { job: Job::Driver, key: "driver", command: config.driver.clone(), after, ..usual };
    }
    let other = config.program.iter().enumerate().find(|(_, program)| program.nodes.contains(&usual.name));
    let machine = match other {
        Some((index, Program { command, ready, .. })) => {
            Machine { table: path(&["program", &index.to_string()]), command: command.clone(), port: *ready, ..usual }
        }
        None => Machine { command: config.command.clone(), port: Some(config.ready), ..usual },
    };
    if config.has_driver() { Machine { job: Job::Server, ..machine } } else { Machine { port: None, ..machine } }
}

/// The instances of the services, then those of the test, then the final check.
fn application(services: &BTreeMap<String, Service>, test: &Test) -> Vec<Machine> {
    let instances = services.iter().flat_map(|(name, service)| {
        instance_names(name, service.instances).map(move |instance| (instance, name, service))
    });
    let instances: Vec<_> = instances.collect();
    let nodes_where = |is_meant: &dyn Fn(&String) -> bool| -> Vec<NodeId> {
        (0..).map(NodeId).zip(&instances).filter(|(_, (_, name, _))| is_meant(name)).map(|(node, _)| node).collect()
    };
    let mut machines = Vec::new();
    for (instance, name, service) in &instances {
        machines.push(Machine {
            name: instance.clone(),
            service: (*name).clone(),
            job: if service.once { Job::Once } else { Job::Service },
            table: path(&["services", name]),
            key: "command",
            command: service.command.words(),
            setup: service.setup.as_ref().map(Command::words),
            user: service.user.clone(),
            env: service.env.clone(),
            files: service.files.clone(),
            port: service.port,
            ready: service.ready.clone(),
            after: nodes_where(&|other| service.after.contains(other)),
            restarts: service.restart,
            may_exit: service.may_exit,
        });
    }
    let of_test = |name: String, service: &str, job, key, command: Option<&Command>| Machine {
        name,
        service: service.into(),
        job,
        table: path(&[TEST]),
        key,
        command: command.map(Command::words).unwrap_or_default(),
        env: test.env.clone(),
        // The clients of a store try one server after the other, so they need not wait for one that has crashed at its start.
        after: nodes_where(&|_| test.store.is_none()),
        ..Machine::default()
    };
    let tests = instance_names(TEST, test.instances);
    machines.extend(tests.map(|name| of_test(name, TEST, Job::Test, "command", test.command.as_ref())));
    machines
        .extend(test.finally.iter().map(|check| of_test(FINALLY.into(), FINALLY, Job::Finally, FINALLY, Some(check))));
    machines
}

fn path(keys: &[&str]) -> Vec<String> {
    ["config"].iter().chain(keys).map(|key| (*key).to_owned()).collect()
}

/// The variables that a file need not set.
fn usual_env(machine: &Machine, config: &Config) -> BTreeMap<String, String> {
    let mut env = BTreeMap::new();
    if config.is_application() {
        env.insert("PATH", search_path(machine));
        // Otherwise Python's lines would have the wrong time, and be lost in a fault.
        env.insert("PYTHONUNBUFFERED", "1".into());
        env.insert("ANTITHESIS_SDK_LOCAL_OUTPUT", faultlab_ptrace::Machine::LOG_FILE.into());
        if machine.job.is_test() {
            // These runners would hide what a test that passes has printed or logged, and so its statements.
            env.insert("PYTEST_ADDOPTS", PYTEST_OPTIONS.into());
            env.insert("RUST_TEST_NOCAPTURE", "1".into());
        }
    } else if config.has_disk() {
        env.insert("TMPDIR", ".".into());
    }
    env.into_iter().map(|(name, value)| (name.to_owned(), value)).collect()
}

/// A `PATH` that does not depend on the shell: the folders of the programs that a node's commands name, and then the usual ones.
fn search_path(machine: &Machine) -> String {
    let mut versions: Vec<PathBuf> =
        std::fs::read_dir(POSTGRESQL).into_iter().flatten().flatten().map(|it| it.path().join("bin")).collect();
    versions.sort_by(|one, other| other.cmp(one));
    let inherited = Launch::inherited_path();
    let searched: Vec<PathBuf> =
        std::env::split_paths(&inherited).chain(USUAL_PATH.map(PathBuf::from)).chain(versions).collect();

    let texts = machine.command.iter().chain(machine.setup.iter().flatten());
    let folder_of = |word: &str| searched.iter().position(|folder| folder.join(word).is_file());
    let mut found: Vec<usize> = texts.flat_map(|text| possible_programs(text)).filter_map(folder_of).collect();
    found.sort_unstable();
    found.dedup();

    let mut folders: Vec<&Path> = found.into_iter().map(|index| searched[index].as_path()).collect();
    let usual: Vec<&Path> = USUAL_PATH.iter().map(Path::new).filter(|folder| !folders.contains(folder)).collect();
    folders.extend(usual);
    std::env::join_paths(folders).unwrap_or_default().to_string_lossy().into()
}

/// The words of a script that may name a program in `PATH`.
pub(super) fn possible_programs(script: &str) -> impl Iterator<Item = &str> {
    script.split(|it: char| it.is_whitespace() || "|&;()`\"'".contains(it)).filter(|word| !word.contains('/'))
}

/// Why a folder cannot begin with a file of this name, and what to do.
pub(super) fn file_mistake(name: &str) -> Option<(String, &'static str)> {
    let is_wrong = name.contains(['/', '\\', ':', '\0']) || ["", ".", ".."].contains(&name);
    is_wrong
        .then(|| (format!("`{name}` is no name of a file"), "write a name without a folder, such as \"redis.conf\""))
}

pub(super) fn problems(config: &Config) -> Vec<SettingProblem> {
    let mut problems = Vec::new();
    let mut add = |key, message: String, help: &str| problems.push(SettingProblem::config(key, message, help));
    if config.has_disk() && config.time != Timing::Simulated {
        add("time", "sockets and disks exist only in simulated time".into(), "leave `time` out");
    }
    if config.user.is_some() && config.time != Timing::Simulated {
        add("user", "only a program in simulated time can run as another user".into(), "leave `user` or `time` out");
    }
    if config.ready != 0 && !config.has_driver() {
        let help = "name what speaks for the clients, such as client.protocol = \"resp\" or driver = [\"python3\", \"driver.py\"]";
        add("ready", "a server that listens on a port needs a client or a driver".into(), help);
    }
    if config.driver.first().is_some_and(String::is_empty) {
        add("driver", "the driver names no program".into(), "write such as driver = [\"python3\", \"driver.py\"]");
    }
    let servers: Vec<String> = (0..config.nodes.min(100)).map(|number| format!("n{number}")).collect();
    let mut taken = Vec::new();
    for program in &config.program {
        if program.command.first().is_none_or(String::is_empty) {
            add("program", "an entry names no program".into(), "write such as command = [\"redis-sentinel\"]");
        }
        for name in &program.nodes {
            if !servers.contains(name) {
                let help = format!("name servers from n0 to n{}, or raise `nodes`", config.nodes.saturating_sub(1));
                add("program", format!("there is no server `{name}`"), &help);
            } else if taken.contains(&name) {
                add("program", format!("`{name}` has two programs"), "name each server once");
            }
            taken.push(name);
        }
    }
    let commands = config.commands();
    let texts = commands.iter().flatten().chain(config.env.values()).chain(config.files.values());
    let placeholders = texts.flat_map(|text| text.split("{n").skip(1)).filter_map(|rest| rest.split_once('}'));
    let mut numbers = placeholders.filter_map(|(number, _)| number.parse::<u32>().ok());
    if let Some(number) = numbers.find(|number| config.has_driver() && *number >= config.nodes) {
        add("nodes", format!("there is no server for the placeholder `{{n{number}}}`"), "raise `nodes`");
    }
    for (message, help) in config.files.keys().filter_map(|name| file_mistake(name)) {
        add("files", message, help);
    }
    for name in config.roles.keys().filter(|name| !ROLES.contains(&name.as_str())) {
        let help = help_for("roles", name, ROLES.iter().copied());
        problems.push(SettingProblem::config("roles", format!("there is no role `{name}`"), help));
    }
    problems
}
