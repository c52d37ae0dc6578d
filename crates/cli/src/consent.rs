//! Who may start programs: the command's answer at the gate of [`faultlab_programs`].
//!
//! A program starts if the command line has `--yes`, if it names the scenario's file, or if the user agrees when asked. Every other
//! route to a file ends in the question: a folder, the journal of a sweep, a local file with a built-in name.

use super::files::{self, carried};
use super::output::{self, Failure};
use crate::Context;
use clap::{Arg, ArgAction, ArgMatches, Command};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_programs::Scenario;
use std::io::{self, IsTerminal};
use std::path::Path;

#[derive(Default)]
pub(crate) struct Consent {
    /// Whether the command line has `--yes`.
    is_general: bool,
    /// The files that the user named.
    named: Vec<String>,
    /// The answer for each command. It also holds for the scenarios that are derived from a file, as in shrinking.
    answers: OrderedMap<String, bool>,
}

/// The option `--yes`, for the subcommands that can start programs.
pub(super) fn yes() -> Arg {
    let help = "Do not ask before a scenario starts a program";
    Arg::new("yes").long("yes").short('y').action(ArgAction::SetTrue).help(help)
}

/// The option `--ask`, for tools that name files which their user has not read.
pub(super) fn ask() -> Arg {
    let help = "Ask before a scenario starts a program, even if its file is named here";
    Arg::new("ask").long("ask").action(ArgAction::SetTrue).help(help)
}

/// Sets the gate, with what the command line allows.
pub(super) fn require(cx: &Context, command: &Command, matches: &ArgMatches) {
    let gate = cx.consent.clone();
    faultlab_programs::require_consent(move |origin, command| gate.lock().decide(&[(origin, command.to_owned())]));
    let Some((name, given)) = matches.subcommand() else { return };
    let is_set = |flag| matches!(given.try_get_one(flag), Ok(Some(true)));
    let positionals = command.find_subcommand(name).into_iter().flat_map(Command::get_positionals);
    let words = positionals.filter_map(|argument| given.get_raw(argument.get_id().as_str())).flatten();
    let mut consent = cx.consent.lock();
    consent.is_general = is_set("yes");
    if !is_set("ask") {
        let files = words.filter_map(|word| carried::named_file(cx, files::file_of(Path::new(word))));
        consent.named = files.map(|file| file.display().to_string()).collect();
    }
}

/// Allows the program of a scenario that the user typed as options.
pub(super) fn give(cx: &Context, scenario: &Scenario) {
    cx.consent.lock().answers.insert(scenario.command(), true);
}

/// Gets consent for these scenarios before the work begins, with one question for all.
pub(super) fn obtain<'a>(cx: &Context, scenarios: impl IntoIterator<Item = &'a Scenario>) -> super::Result<()> {
    let programs: Vec<_> = scenarios.into_iter().map(|scenario| (scenario.origin(), scenario.command())).collect();
    match cx.consent.lock().decide(&programs) {
        true => Ok(()),
        false => Err(Failure::input("no program was started", "add --yes if you trust these commands")),
    }
}

impl Consent {
    /// Whether all these commands may start, each for its file. The user is asked about a command once.
    fn decide(&mut self, programs: &[(&str, String)]) -> bool {
        for (origin, command) in programs {
            if self.is_general || self.named.iter().any(|named| named == origin) {
                self.answers.insert(command.clone(), true);
            }
        }
        let open: Vec<_> = programs.iter().filter(|(_, command)| !self.answers.contains_key(command)).collect();
        if !open.is_empty() {
            let lines = open.iter().map(|(origin, command)| format!("\n  {}: {command}", origin.escape_debug()));
            let answer = question(&lines.collect::<OrderedSet<_>>().into_iter().collect::<String>());
            self.answers.extend(open.into_iter().map(|(_, command)| (command.clone(), answer)));
        }
        programs.iter().all(|(_, command)| self.answers.get(command) == Some(&true))
    }
}

/// Shows the commands, and asks if there is a terminal. No answer is a no.
fn question(commands: &str) -> bool {
    output::note(&format!("These scenarios start programs with your permissions:{commands}"));
    is_confirmed()
}

/// Asks whether to run the commands that were just shown.
pub(crate) fn is_confirmed() -> bool {
    let mut answer = String::new();
    if io::stdin().is_terminal() {
        output::note("Run them? [y/N]");
        let _ = io::stdin().read_line(&mut answer);
    }
    matches!(answer.trim(), "y" | "Y" | "yes")
}
