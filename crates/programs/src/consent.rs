//! The gate before every program: a scenario file can name any command, and it runs with the user's permissions.
//!
//! Only this module starts programs, and it asks the gate first. A program that uses the library with its own scenarios needs no
//! gate. One that runs files which its user may not have read sets one, as the command does.

use super::node::Plan;
use super::settings::{Config, Timing};
use faultlab_ptrace::{Folder, Launch, Machine, Program, Trouble};
use std::sync::OnceLock;

type Gate = Box<dyn Fn(&str, &str) -> bool + Send + Sync>;

static GATE: OnceLock<Gate> = OnceLock::new();

/// Starts no program in this process from now on unless `gate` agrees. The first gate stays.
///
/// It gets the name under which the scenario was loaded, and the command with its environment, in one line. It is called for each node
/// of each run, from any thread.
pub fn require_consent(gate: impl Fn(&str, &str) -> bool + Send + Sync + 'static) {
    GATE.get_or_init(|| Box::new(gate));
}

/// Whether the program of a scenario may start.
pub(super) fn is_given(origin: &str, config: &Config) -> bool {
    GATE.get().is_none_or(|gate| gate(origin, &command_line(config)))
}

/// Starts the program of a scenario, if it may.
pub(super) fn start(
    plan: &Plan,
    launch: &Launch,
    machine: &Machine,
    folder: &Folder,
    seed: u64,
) -> Result<Box<dyn Program>, Trouble> {
    if !is_given(&plan.origin, &plan.config) {
        return Err(Trouble::NotAllowed);
    }
    match plan.config.time {
        Timing::Simulated => faultlab_ptrace::simulated_on(machine, launch, folder, seed),
        Timing::Told => faultlab_ptrace::told(launch, folder),
        Timing::Real => faultlab_ptrace::real(launch, folder),
    }
}

/// The commands with their environment and files. Different commands give different lines, and no character of one can steer a terminal.
pub(super) fn command_line(config: &Config) -> String {
    let own = config.services.values().map(|service| &service.env).chain(config.test.iter().map(|test| &test.env));
    let variables =
        config.env.iter().chain(own.flatten()).map(|(name, value)| format!("{}={}", quoted(name), quoted(value)));
    let words = |command: &Vec<String>| command.iter().map(|word| quoted(word)).collect::<Vec<_>>().join(" ");
    let commands = config.commands().iter().map(words).collect::<Vec<_>>().join(" & ");
    let files = config.files.iter().chain(config.services.values().flat_map(|service| &service.files));
    let files = files.map(|(name, text)| format!("({}: {})", quoted(name), quoted(text)));
    variables.chain([commands]).chain(files).collect::<Vec<_>>().join(" ")
}

fn quoted(word: &str) -> String {
    let is_plain = |letter: char| letter.is_ascii_alphanumeric() || "/._-+:,@".contains(letter);
    if !word.is_empty() && word.chars().all(is_plain) { word.to_owned() } else { format!("{word:?}") }
}
