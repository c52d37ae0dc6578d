//! What each node runs: its command, its machine, and the files that it begins with.
//!
//! In a scenario with a driver the nodes `n0`, `n1` and so on are unmodified servers. Each client has a driver on a node of its own,
//! which turns the client's requests into those of the servers.

use super::message::Directory;
use super::settings::{Config, Timing};
use faultlab_core::engine::NodeId;
use faultlab_scenario::{SettingProblem, help_for};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::time::Duration;
use tether::{Launch, Limits, Machine};

/// The roles that a server's log can give it.
pub(super) const ROLES: &[&str] = &["leader", "follower", "candidate", "primary", "replica"];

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

/// All that is needed to start the program of a node.
pub(super) struct Start {
    pub(super) launch: Launch,
    pub(super) machine: Machine,
    /// The names and the contents of the files in a new folder.
    pub(super) files: Vec<(String, String)>,
}

impl Config {
    pub(super) fn has_driver(&self) -> bool {
        !self.driver.is_empty()
    }

    pub(super) fn has_disk(&self) -> bool {
        self.simulate_disk || self.has_driver()
    }

    /// The place in `program` of what a node runs in place of `command`.
    pub(super) fn program_of(&self, node: NodeId) -> Option<usize> {
        self.program.iter().position(|program| program.nodes.contains(&format!("n{}", node.0)))
    }

    /// The port on which a server must listen, if it must.
    pub(super) fn port_of(&self, node: NodeId) -> Option<u16> {
        self.program_of(node).map_or(Some(self.ready), |place| self.program[place].ready)
    }

    pub(super) fn commands(&self) -> impl Iterator<Item = &Vec<String>> {
        let others = self.program.iter().map(|program| &program.command);
        [&self.command].into_iter().chain(others).chain(self.has_driver().then_some(&self.driver))
    }

    pub(super) fn start_of(&self, node: NodeId, directory: Directory) -> Start {
        let is_driver = directory.is_driver(node);
        let command = match self.program_of(node) {
            _ if is_driver => &self.driver,
            Some(place) => &self.program[place].command,
            None => &self.command,
        };
        let fill = |text: &String| if self.has_driver() { fill(text, node, directory) } else { text.clone() };
        let fill_value = |(name, text): (&String, &String)| (name.clone(), fill(text));
        // The program can write nowhere else.
        let temporary = self.has_disk().then(|| ("TMPDIR".into(), ".".into()));
        let limits = Limits {
            time: Duration::from_nanos(self.max_time.as_nanos()),
            line: self.max_line.count(),
            lines: self.max_lines.into(),
            log: self.max_log.count(),
        };
        let env = temporary.into_iter().chain(self.env.iter().map(fill_value)).collect();
        let mut machine = Machine::default();
        machine.name = directory.name(node);
        machine.address = Directory::address(node);
        machine.hosts = directory.machines().map(|node| (directory.name(node), Directory::address(node))).collect();
        machine.has_disk = self.has_disk();
        machine.logs_output = self.has_driver() && !is_driver;
        let launch = Launch { command: command.iter().map(fill).collect(), env, limits };
        Start { launch, machine, files: self.files.iter().map(fill_value).collect() }
    }
}

/// Replaces the placeholders in a text. Other braces stay.
fn fill(text: &str, node: NodeId, directory: Directory) -> String {
    let address = |node| Directory::address(node).to_string();
    let own = [
        ("name".into(), directory.name(node)),
        ("number".into(), directory.name(node)[1..].into()),
        ("address".into(), address(node)),
        ("server".into(), address(directory.server_behind(node))),
    ];
    let servers = directory.servers().map(|server| (directory.name(server), address(server)));
    servers.chain(own).fold(text.into(), |text: String, (name, value)| text.replace(&format!("{{{name}}}"), &value))
}

pub(super) fn problems(config: &Config) -> Vec<SettingProblem> {
    let mut problems = Vec::new();
    let mut add = |key, message: String, help: &str| problems.push(SettingProblem::config(key, message, help));
    if config.has_disk() && config.time != Timing::Simulated {
        add("time", "sockets and disks exist only in simulated time".into(), "leave `time` out");
    }
    if config.ready != 0 && !config.has_driver() {
        let help = "name the program that speaks for the clients, such as driver = [\"python3\", \"driver.py\"]";
        add("ready", "a server that listens on a port needs a driver".into(), help);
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
    let texts = config.commands().flatten().chain(config.env.values()).chain(config.files.values());
    let placeholders = texts.flat_map(|text| text.split("{n").skip(1)).filter_map(|rest| rest.split_once('}'));
    let mut numbers = placeholders.filter_map(|(number, _)| number.parse::<u32>().ok());
    if let Some(number) = numbers.find(|number| config.has_driver() && *number >= config.nodes) {
        add("nodes", format!("there is no server for the placeholder `{{n{number}}}`"), "raise `nodes`");
    }
    for name in
        config.files.keys().filter(|name| name.contains(['/', '\\', ':']) || ["", ".", ".."].contains(&&***name))
    {
        add("files", format!("`{name}` is no name of a file"), "write a name without a folder, such as \"redis.conf\"");
    }
    for name in config.roles.keys().filter(|name| !ROLES.contains(&name.as_str())) {
        let help = help_for("roles", name, ROLES.iter().copied());
        problems.push(SettingProblem::config("roles", format!("there is no role `{name}`"), help));
    }
    problems
}
