//! The `faultlab` command: one file per subcommand.
//!
//! A subcommand parses its arguments, reads files, calls an operation of `faultlab-ops`, and prints the result.
//!
//! Only this layer prints, reads the environment, touches files and looks at the wall clock. Results go to standard
//! output, notes and errors to standard error; colour only on a terminal, and `NO_COLOR` is honoured. Exit codes: 0 all
//! passed, 1 a property was violated, 2 bad input or usage, 3 a fault of ours, 4 unknown.
#![allow(clippy::disallowed_types, reason = "the command may look at the wall clock to say how fast a run was")]

mod bugs;
mod cap;
mod capacity;

mod challenge;
mod charts;
mod check;
mod compare;
mod completions;
mod consent;
mod context;
mod crash;
mod date;
mod diff;
mod explain;
mod explorer;
mod export;
mod faults;
mod files;
mod format;
mod glomers;
mod impact;
mod import;
mod interrupt;
mod journal;
mod judge;
mod junit;
mod lab;
mod layout;
mod limits;
mod list;
mod mcp;
mod merge;
mod mistakes;
mod new;
mod numbers;
mod output;
mod part;
mod programs;
mod progress;
mod reproduce;
mod run;
mod schema;
mod show;
mod shrink;
mod store;
mod sweep;
mod sweep_report;
mod text;
mod verify;

use clap::{CommandFactory, FromArgMatches, Parser, Subcommand};
use context::{Context, Shared};
use faultlab_check::Verdict;
use faultlab_ops::api::json;
use output::{Failure, Report as _};
use std::process::ExitCode;

pub use context::{Build, Embedded, Texts};

/// Simulate distributed systems, find what breaks, and see why.
///
/// Faultlab simulates a cluster with the faults that a scenario file describes. It checks the properties of the system, and
/// writes a trace and charts. Runs are deterministic: the same file, seed and version give the same bytes.
#[derive(Parser)]
#[command(
    name = "faultlab",
    version,
    propagate_version = true,
    max_term_width = 100,
    mut_subcommands = files::with_force,
    after_help = "Start with:\n  \
      faultlab list                         list patterns and scenarios\n  \
      faultlab explain raft                 describe a pattern\n  \
      faultlab explain faults               describe the faults\n  \
      faultlab run raft/leader_isolated     run a scenario with a fault\n  \
      faultlab sweep raft/leader_isolated   run it with thousands of random faults\n\n\
    Exit codes:\n  \
      0  everything passed\n  \
      1  a property was violated\n  \
      2  bad input or usage\n  \
      3  an error in faultlab itself\n  \
      4  unknown: the run stopped before every property was checked"
)]
struct Arguments {
    #[command(subcommand)]
    command: Command,
}

// The arguments of a command, and `--set`. A doc comment here would replace the help of the command.
#[derive(clap::Args)]
struct WithChanges<A: clap::Args> {
    #[command(flatten)]
    arguments: A,

    /// Change a setting of the file, such as network.loss=1%, config.pre_vote=true or fault.0.at=2s. An empty value, as in config.bug=,
    /// removes the setting. The option may be repeated
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

#[derive(Subcommand)]
enum Command {
    #[command(arg = consent::ask())]
    Run(WithChanges<run::Arguments>),
    #[command(arg = consent::yes())]
    Sweep(WithChanges<sweep::Arguments>),
    Check(WithChanges<check::Arguments>),
    #[command(arg = consent::yes())]
    Merge(WithChanges<merge::Arguments>),
    Bugs(bugs::Arguments),
    #[command(arg = consent::yes())]
    Shrink(WithChanges<shrink::Arguments>),
    Impact(WithChanges<impact::Arguments>),
    Capacity(WithChanges<capacity::Arguments>),
    Judge(judge::Arguments),
    Glomers(Box<glomers::Arguments>),
    Reproduce(reproduce::Arguments),
    Cap(cap::Arguments),
    List(list::Arguments),
    Show(show::Arguments),
    Explain(explain::Arguments),
    Diff(diff::Arguments),
    #[command(arg = consent::yes())]
    Compare(compare::Arguments),
    Lab(lab::Arguments),
    Challenge(challenge::Arguments),
    Store(store::Arguments),
    Export(export::Arguments),
    Import(import::Arguments),
    New(new::Arguments),
    Mcp(mcp::Arguments),
    Schema(schema::Arguments),
    Completions(completions::Arguments),
}

/// How a command ended, in the order in which one outranks another when several scenarios run.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Exit {
    Passed,
    Unknown,
    Violated,
    BadInput,
    OurFault,
}

impl From<Verdict> for Exit {
    fn from(verdict: Verdict) -> Self {
        match verdict {
            Verdict::Pass => Self::Passed,
            Verdict::Fail => Self::Violated,
            Verdict::Unknown => Self::Unknown,
        }
    }
}

impl From<Exit> for ExitCode {
    fn from(exit: Exit) -> Self {
        Self::from(match exit {
            Exit::Passed => 0,
            Exit::Violated => 1,
            Exit::BadInput => 2,
            Exit::OurFault => 3,
            Exit::Unknown => 4,
        })
    }
}

/// Runs the command with the arguments of this process.
pub fn main(build: Build) -> ExitCode {
    faultlab_programs::init();
    let mut command = Arguments::command();
    let matches = command.get_matches_mut();
    let cx = &Context::new(build, files::is_forced(&matches));
    consent::require(cx, &command, &matches);
    let arguments = Arguments::from_arg_matches(&matches).unwrap_or_else(|error| error.format(&mut command).exit());
    // The lab looks after its own processes and files.
    if !matches!(arguments.command, Command::Lab(_)) {
        interrupt::catch_signals(cx.clone());
    }
    let exit = crash::guard(|| {
        let result = match arguments.command {
            Command::Run(WithChanges { arguments, set }) => run::run(&cx.with_changes(set), &arguments),
            Command::Sweep(WithChanges { arguments, mut set }) => {
                set.extend(arguments.implied_change().map(String::from));
                sweep::run(&cx.with_changes(set), &arguments)
            }
            Command::Check(WithChanges { arguments, set }) => check::run(&cx.with_changes(set), &arguments),
            Command::Merge(WithChanges { arguments, set }) => merge::run(cx, &arguments, &set),
            Command::Bugs(arguments) => bugs::run(cx, &arguments),
            Command::Shrink(WithChanges { arguments, set }) => shrink::run(&cx.with_changes(set), &arguments),
            Command::Impact(WithChanges { arguments, set }) => impact::run(&cx.with_changes(set), &arguments),
            Command::Capacity(WithChanges { arguments, set }) => capacity::run(&cx.with_changes(set), &arguments),
            Command::Judge(arguments) => judge::run(cx, &arguments),
            Command::Glomers(arguments) => glomers::run(cx, &arguments),
            Command::Reproduce(arguments) => reproduce::run(cx, &arguments),
            Command::Cap(arguments) => cap::run(cx, &arguments),
            Command::List(arguments) => list::run(cx, &arguments),
            Command::Show(arguments) => show::run(cx, &arguments),
            Command::Explain(arguments) => explain::run(cx, &arguments),
            Command::Diff(arguments) => diff::run(&arguments),
            Command::Compare(arguments) => compare::run(cx, &arguments),
            Command::Lab(arguments) => lab::run(cx, &arguments),
            Command::Challenge(arguments) => challenge::run(cx, &arguments),
            Command::Store(arguments) => store::run(cx, &arguments),
            Command::Export(arguments) => export::run(cx, &arguments),
            Command::Import(arguments) => import::run(cx, &arguments),
            Command::New(arguments) => new::run(cx, &arguments),
            Command::Mcp(arguments) => mcp::run(cx, &arguments),
            Command::Schema(arguments) => schema::run(cx, &arguments),
            Command::Completions(arguments) => completions::run(&arguments),
        };
        result.unwrap_or_else(Failure::report)
    });
    let exit = junit::write(cx).map_or_else(Failure::report, |()| exit);
    // Work that was cut short has not passed.
    if cx.interrupt.asked() { exit.max(Exit::Unknown) } else { exit }.into()
}

type Result<T = Exit> = std::result::Result<T, Failure>;
