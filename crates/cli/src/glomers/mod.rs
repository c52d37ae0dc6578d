//! `faultlab glomers`: writes the scenario for a level of Gossip Glomers or for Maelstrom's options, and runs it.

mod options;

use super::numbers::how_many;
use super::output::{self, Failure};
use super::{Context, Exit, files, run};
use clap::Parser;
use faultlab_ops::glomers::{self, Level, Options, Program};
use faultlab_programs::{Process, Scenario};
use faultlab_scenario::{AnyPattern, Problem};
use std::path::{Path, PathBuf};

/// Test your own program with a level of Gossip Glomers or a workload of Maelstrom
///
/// The program reads and writes lines of JSON, as it does under Maelstrom, whose options mean the same here. They override those of
/// the level. The scenario is saved as DIR/process/LEVEL.toml, for `faultlab sweep` and `faultlab shrink`.
#[derive(clap::Args)]
#[command(args_override_self = true)]
pub(super) struct Arguments {
    /// 1, 2, 3a to 3e, 4, 5a to 5c or 6a to 6c, the name of a workload, or `test` as in `maelstrom test`
    #[arg(value_name = "LEVEL", required_unless_present = "workload")]
    level: Option<String>,
    /// The program
    #[arg(long, value_name = "FILE")]
    bin: String,
    /// Its arguments
    #[arg(last = true, value_name = "ARGS")]
    args: Vec<String>,
    /// Where its time comes from [default: simulated on Linux x86-64, otherwise real]
    #[arg(long, value_name = "KIND", value_parser = ["simulated", "told", "real"])]
    time: Option<String>,
    /// The seed
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = run::seed, allow_negative_numbers = true)]
    seed: u64,
    /// Run so many seeds, one after the other, and stop at the first that does not pass
    #[arg(long, value_name = "N", default_value_t = 1, value_parser = how_many, allow_negative_numbers = true)]
    test_count: u64,
    /// Print the scenario, and do not run it
    #[arg(long, conflicts_with_all = ["verify", "open", "json"])]
    print: bool,
    /// Folder for the scenario and the results
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,
    /// Run the scenario again in a new process, and compare the traces
    #[arg(long)]
    verify: bool,
    /// Open the run's page in a browser
    #[arg(long, conflicts_with = "test_count")]
    open: bool,
    /// Print the summary as JSON
    #[arg(long)]
    json: bool,
    #[command(flatten, next_help_heading = "Maelstrom's options")]
    options: options::Options,
}

/// A command line for `faultlab run`.
#[derive(Parser)]
#[command(no_binary_name = true)]
struct Line {
    #[command(flatten)]
    arguments: run::Arguments,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let (level, options) = glomers::choose(arguments.level.as_deref().unwrap_or("test"))?;
    let options = arguments.options.clone().or(options);

    let count = if arguments.print { 1 } else { arguments.test_count };
    let seeds = arguments.seed..arguments.seed.saturating_add(count).min(1 << 63);
    for seed in seeds {
        let exit = run_seed(cx, arguments, level.as_ref(), &options, seed)?;
        if exit != Exit::Passed {
            return Ok(exit);
        }
    }
    Ok(Exit::Passed)
}

/// Saves the scenario with this seed, and runs it.
fn run_seed(cx: &Context, arguments: &Arguments, level: Option<&Level>, options: &Options, seed: u64) -> super::Result {
    let text = glomers::scenario(&program(arguments), level, options, seed)?.text(&[]);
    // The user wrote options and no file, so a problem has no line to show.
    let refuse = |problem: &Problem| Failure::input(&problem.message, problem.help.clone().unwrap_or_default());
    let scenario =
        Process.load("glomers", &text).map_err(|error| refuse(error.problems().next().expect("an error has one")))?;
    if arguments.print {
        return output::data(&text).map(|()| Exit::Passed);
    }
    let program = Scenario::of(&*scenario).expect("the pattern `process` loaded it");
    crate::consent::give(cx, program);
    if let Some(problem) = program.obstacle(&text) {
        return Err(refuse(&problem));
    }
    let name = level.map_or(options.workload(), |level| level.name);
    let place = arguments.out.join(scenario.pattern()).join(name).with_extension("toml");
    files::write_at(cx, &place, files::Place::Results, scenario.document().text(&[]))?;
    run::run(cx, &run_arguments(arguments, &place))
}

fn program(Arguments { bin, args, time, .. }: &Arguments) -> Program<'_> {
    // For Maelstrom, `--bin node.py` is a file here and no name in PATH.
    let is_here = !bin.contains(std::path::is_separator) && Path::new(bin).is_file();
    let file = if is_here { format!("./{bin}") } else { bin.clone() };
    let time = time.as_deref().or((!faultlab_ptrace::CAN_SIMULATE).then_some("real"));
    Program { command: [&[file], &args[..]].concat(), time }
}

fn run_arguments(arguments: &Arguments, scenario: &Path) -> run::Arguments {
    let flags = [("--verify", arguments.verify), ("--open", arguments.open), ("--json", arguments.json)];
    let flags = flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| Path::new(flag));
    Line::parse_from(flags.chain([Path::new("--out"), &arguments.out, scenario])).arguments
}
