//! `faultlab capacity`: the highest rate at which a scenario meets its objective.

mod chart;
pub(super) mod report;

use super::files::{self, Batch};
use super::{Context, Result, json, numbers, output, programs, progress};
use faultlab_core::engine::Rate;
use faultlab_ops as ops;
use faultlab_ops::api::results;
use std::path::PathBuf;

/// Find the highest rate at which a scenario meets its objective
///
/// The objective is the file's [expect], such as success_rate = ">= 99.9%" and latency_p99 = "<= 300ms". The command searches the rate
/// of requests without faults and with those of the file. It names what saturates first, and finds the rate to which the load must fall
/// before an overloaded system recovers.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  \
    faultlab capacity shop.toml\n  \
    faultlab capacity shop.toml --rate 2000/s --lose zone --vary shop.instances")]
pub(super) struct Arguments {
    /// A scenario with an objective in [expect]
    file: PathBuf,

    /// Search this setting in place of the rate, such as shop.instances or config.calls.timeout
    #[arg(long, value_name = "KEY")]
    vary: Option<String>,

    /// Ask at this steady rate, such as 2000/s
    #[arg(long, value_name = "RATE")]
    rate: Option<Rate>,

    /// In place of the file's faults, lose this for good: zone, machine, zone-2, or an instance such as shop-1
    #[arg(long, value_name = "WHAT")]
    lose: Option<String>,

    /// With how many seeds each search is made
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u32).range(1..=1000))]
    seeds: u32,

    /// Print JSON
    #[arg(long)]
    json: bool,

    /// Folder for the chart: DIR/PATTERN/NAME/capacity/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Write the chart as PNG too
    #[arg(long)]
    png: bool,

    /// Write no files
    #[arg(long, conflicts_with_all = ["out", "png"])]
    no_files: bool,

    /// How many threads [default: all cores]
    #[arg(long, short, value_parser = numbers::jobs)]
    jobs: Option<u32>,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> Result {
    let loaded = files::open(cx, &arguments.file)?;
    programs::check(cx, &arguments.file, loaded.scenario())?;
    let mut options = ops::capacity::Options::default();
    options.vary.clone_from(&arguments.vary);
    options.rate = arguments.rate;
    options.lose.clone_from(&arguments.lose);
    options.seeds = arguments.seeds;
    let folder =
        arguments.out.join(loaded.pattern().name()).join(files::results_of(cx, &arguments.file)).join("capacity");
    files::check_results(cx, &folder, |_| !arguments.no_files)?;
    let findings = ops::capacity(&loaded, &options, &mut progress::counting_runs(arguments.jobs))?;
    let data = json::value(results::capacity::Capacity::of(&findings));
    let mut drawn = None;
    if !arguments.no_files {
        let mut batch = Batch::new(cx, &folder)?;
        batch.put("capacity.json", json::pretty(&data))?;
        drawn = chart::add(cx, &mut batch, &findings, arguments)?.map(|name| folder.join(name));
        batch.finish()?;
    }
    match arguments.json {
        true => output::data(&json::line(&data))?,
        false => output::result(&report::text(cx, &findings, Some(&arguments.file), drawn.as_deref()))?,
    }
    Ok(findings.verdict().into())
}
