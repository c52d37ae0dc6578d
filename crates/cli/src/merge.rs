//! `faultlab merge`: the parts of a sweep, put together.

use super::files::{self, Batch, Place};
use super::output::{self, Failure};
use super::sweep_report::{self, Explanation, Shown};
use super::{Context, consent, journal, programs, sweep};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_ops::journal::{Part, first_line, in_order, merge, stored_changes};
use faultlab_programs::Scenario;
use faultlab_search::explore::journal::Header;
use faultlab_search::explore::tally::{Subject, Tally};
use std::fs::File;
use std::io::{BufReader, BufWriter, Write};
use std::path::{Path, PathBuf};

/// Combine the parts of a sweep into one result
///
/// `faultlab sweep --shard K/N` writes the parts. All parts of one sweep must be present and complete.
/// The folder of a scenario also has the parts of its variants, and each variant gets a result.
/// The settings are those of the parts, so `--set` may only repeat them.
#[derive(Clone, clap::Args)]
pub(super) struct Arguments {
    /// The parts: `sweep.jsonl` files, the folders that contain them, or the folder with all of these
    #[arg(required = true, value_name = "PART")]
    parts: Vec<PathBuf>,

    /// Folder for the combined result [default: `sweep` in the folder with the parts]
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,

    /// Also write the charts as PNG
    #[arg(long)]
    png: bool,

    /// Print the summary as JSON
    #[arg(long, conflicts_with = "quiet")]
    json: bool,

    /// Print one line
    #[arg(long, short)]
    quiet: bool,

    /// Print all details: every class, property and distribution, and how the first property broke
    #[arg(long, short, conflicts_with_all = ["json", "quiet"])]
    verbose: bool,
}

pub(super) fn run(cx: &Context, arguments: &Arguments, given: &[String]) -> super::Result {
    let mut variants = Vec::from_iter(arguments.parts.iter().flat_map(|folder| entries(&folder.join("variants"))));
    variants.retain(|variant| !parts_in(variant).is_empty());
    let names: OrderedSet<_> = variants.iter().filter_map(|variant| variant.file_name()).collect();
    // Several results are compared, so each has a line.
    let quiet = arguments.quiet || !names.is_empty() && !arguments.json && !arguments.verbose;
    let mut worst = one(cx, &Arguments { quiet, ..arguments.clone() }, given)?;
    for name in names {
        let parts = variants.iter().filter(|variant| variant.ends_with(name)).cloned().collect();
        let out = arguments.out.as_ref().map(|out| out.join("variants").join(name));
        worst = worst.max(one(cx, &Arguments { parts, out, quiet, ..*arguments }, given)?);
    }
    Ok(worst)
}

/// Combines the parts of one scenario or variant.
fn one(cx: &Context, arguments: &Arguments, given: &[String]) -> super::Result {
    let place = match (&arguments.out, &arguments.parts[..]) {
        (_, [folder]) if folder.is_dir() && parts_in(folder).is_empty() && !folder.join(journal::NAME).exists() => {
            let help = "name the folder that has them, such as out/raft/leader_isolated";
            return Err(Failure::input(format!("{} has no parts such as sweep-1of8", folder.display()), help));
        }
        (Some(out), _) => out.clone(),
        (None, [folder]) if !parts_in(folder).is_empty() => folder.join("sweep"),
        _ => return Err(Failure::input("no folder for the combined result", "name one with --out")),
    };
    let all = arguments.parts.iter().flat_map(|path| match parts_in(path) {
        none if none.is_empty() => vec![path.clone()],
        parts => parts,
    });
    let paths: Vec<PathBuf> = all.map(|path| if path.is_dir() { path.join(journal::NAME) } else { path }).collect();
    let parts = in_order(paths.iter().map(|path| open(path)).collect::<Result<_, _>>()?)?;
    files::keep_inputs(&place.join(journal::NAME), &paths)?;
    let header = Header { shard: (1, 1), ..parts[0].header.clone() };
    let cx = &cx.with_changes(changes_of(Path::new(&parts[0].name), &header, given)?);
    files::check_results(cx, &place, |_| true)?;
    // A folder that the user has named is one of results only if it has a journal of this scenario.
    let is_ours = open(&place.join(journal::NAME)).is_ok_and(|found| found.header.file == header.file);
    let mut batch =
        Batch::at(cx, &place, if is_ours || arguments.out.is_none() { Place::Results } else { Place::Named })?;
    let tally = batch.add(journal::NAME, |file| {
        let mut out = BufWriter::new(file);
        out.write_all(first_line(&header, &cx.changes).as_bytes())?;
        merge(parts, &mut out)
    })??;
    let (subject, file) = (Subject::from(&header), Path::new(&header.file));
    let version = &header.version;
    let explanation = explanation(cx, file, &header, &tally);
    let shown = Shown {
        cx,
        file,
        version,
        subject: &subject,
        tally: &tally,
        complete: true,
        can_continue: false,
        explanation: &explanation,
        folder: &place,
    };
    sweep_report::add(&mut batch, &shown, arguments.png)?;
    batch.finish()?;
    sweep_report::print(&shown, (arguments.json, arguments.quiet, arguments.verbose))?;
    if arguments.json || arguments.quiet || arguments.verbose {
        output::wrote(&place);
    }
    Ok(sweep::exit(&shown))
}

/// What was varied and how each property broke, if the scenario is still where the parts were made, and runs as it did there.
fn explanation(cx: &Context, file: &Path, header: &Header, tally: &Tally) -> Explanation {
    let unexplained = |cause: &str| {
        if tally.verdicts().failed > 0 {
            output::note(&format!(
                "{cause}, so the failures cannot be explained, and the commands below may not repeat them"
            ));
        } else if header.pattern == "process" {
            output::note(&format!("{cause}, so the summary lacks some of the faults that were not tried"));
        } else {
            output::note(&format!("{cause}. The results are those of the scenario as it ran then"));
        }
        Explanation::default()
    };
    if header.version != env!("CARGO_PKG_VERSION") {
        return unexplained("Another version of Faultlab ran this sweep");
    }
    let found = || {
        let loaded = files::open(cx, file).ok()?;
        let text = loaded.text();
        let scenario = loaded.into_scenario();
        // The journal names the file, and seeds run again to explain the result.
        if consent::obtain(cx, Scenario::of(&*scenario)).is_err() {
            return Some(unexplained("Without --yes no program starts"));
        }
        let drawn = (header.mix.parse().ok()?, header.order.parse().ok()?);
        let now = match header.is_probed() {
            true => Header::new(&*scenario, &header.file, &text, drawn, header.part(), header.shard)
                .with_programs(programs::digests(&*scenario)),
            false => Header::unprobed(&*scenario, &header.file, &text, drawn, header.part(), header.shard),
        };
        now.difference(header)
            .is_none()
            .then(|| Explanation::of(cx, file, &*scenario, drawn, header.part().start, tally))
    };
    let programs = if header.pattern == "process" { " or one of its programs" } else { "" };
    let cause = format!("{}{programs} is missing or has changed since the sweep", file.display());
    found().unwrap_or_else(|| unexplained(&cause))
}

/// The parts in the folder of a scenario, as `sweep --part` names them: `sweep-2of8`.
fn parts_in(folder: &Path) -> Vec<PathBuf> {
    let is_part = |path: &PathBuf| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let numbers = name.strip_prefix("sweep-").and_then(|rest| rest.split_once("of"));
        numbers.is_some_and(|(part, parts)| part.parse::<u64>().is_ok() && parts.parse::<u64>().is_ok())
    };
    entries(folder).into_iter().filter(is_part).collect()
}

fn entries(folder: &Path) -> OrderedSet<PathBuf> {
    std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path()).collect()
}

fn open(path: &Path) -> super::Result<Part<BufReader<File>>> {
    Part::read(path.display().to_string(), journal::read(path)?)
}

/// The values of `--set` with which a part ran. Others would make its results seem to be about settings that never ran.
fn changes_of(part: &Path, header: &Header, given: &[String]) -> super::Result<Vec<String>> {
    // A pipe cannot be read twice.
    let stored = if part.is_file() { stored_changes(journal::read(part)?) } else { Vec::new() };
    let Some(other) = given.iter().find(|change| !stored.contains(change)) else { return Ok(stored) };
    if stored.is_empty() && header.version != env!("CARGO_PKG_VERSION") {
        output::note("--set has no effect: the results are those of the settings with which the parts ran");
        return Ok(stored);
    }
    let message = format!("{} did not run with --set {other}", part.display());
    Err(Failure::input(message, "leave --set out, and the settings of the parts are taken; or sweep again with it"))
}
