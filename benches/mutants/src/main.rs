//! Changes the protocol code of the patterns, examples and lessons in one place at a time, and tells which changes no property notices:
//! see README.md.

mod arguments;
mod copy;
mod harmless;
mod places;
mod protocol;
mod report;
mod suite;
mod trial;

use arguments::Arguments;
use copy::Copy;
use harmless::Harmless;
use protocol::PROTOCOLS;
use report::Results;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::{env, fs, io};
use suite::Suite;
use trial::Tests;

/// Names the file in an error.
fn at(path: &Path) -> impl Fn(io::Error) -> String {
    move |error| format!("{}: {error}", path.display())
}

/// The wanted mutants of a file, a line each: number, file, line, column, change, and perhaps why it does no harm.
fn list(copy: &Copy, file: &str, arguments: &Arguments, harmless: &Harmless) -> Vec<String> {
    let line = |(number, name): (usize, &str)| {
        let (_, change) = name.rsplit_once('\t')?;
        let reason = harmless.reason(file, change).map(|reason| format!("\t{reason}")).unwrap_or_default();
        arguments.wants(file, change).then(|| format!("{number}\t{name}{reason}"))
    };
    copy.mutants(file).filter_map(line).collect()
}

/// Runs mutants of a pattern under the plans of `faultlab bugs`, and under the conversations in its folder.
fn sweep(copy: &Copy, pattern: &str, folder: &Path, mutants: &[String], arguments: &Arguments) -> Result<(), String> {
    let (program, results) = (copy.program(copy::RUNS), arguments.results(pattern));
    let list = results.with_extension("list");
    fs::write(&list, mutants.join("\n")).map_err(at(&list))?;
    let mut command = Command::new(program);
    command.arg(pattern).arg(folder.join("conversations")).arg(&list).arg(&results);
    let numbers = [copy.version(), arguments.seeds, arguments.jobs as u64, u64::from(arguments.again)];
    command.args(numbers.map(|number| number.to_string()));
    loop {
        let status = command.status().map_err(at(program))?;
        if status.success() {
            return Ok(());
        }
        // A mutant that overflows the stack is noted, and the others go on.
        if status.code().is_some() || !list.with_extension("now").exists() {
            return Err(format!("the mutants of {pattern} were not all run: {status}"));
        }
    }
}

fn run() -> Result<(), String> {
    let package = Path::new(env!("CARGO_MANIFEST_DIR"));
    let product = package.join("../..").canonicalize().map_err(at(package))?;
    let arguments = Arguments::parse(&product, env::args().skip(1))?;
    let harmless = Harmless::read(&package.join("harmless.tsv"))?;
    if arguments.report {
        return report::publish(&product, &arguments, &harmless);
    }
    let target = env::var_os("CARGO_TARGET_DIR").map_or_else(|| package.join("target"), PathBuf::from);
    let folder = std::path::absolute(target.join("mutants")).map_err(at(&target))?;
    let mut copy = Copy::new(&product, &folder, &arguments.subjects);
    let mut files = arguments.subjects.iter().flat_map(|subject| copy.files(subject));
    if files.all(|file| list(&copy, &file, &arguments, &harmless).is_empty()) {
        return Err("no file and no change contains the text of --only".into());
    }
    copy.build(arguments.jobs)?;
    fs::create_dir_all(&arguments.out).map_err(at(&arguments.out))?;
    println!("{}", report::HEAD);
    for subject in &arguments.subjects {
        let (files, results) = (copy.files(subject), arguments.results(subject));
        let lists: Vec<_> = files.iter().map(|file| list(&copy, file, &arguments, &harmless)).collect();
        if lists.iter().all(Vec::is_empty) {
            continue;
        }
        if let Some(suite) = Suite::named(subject) {
            let mut text = trial::HEAD.to_owned();
            for (file, mutants) in files.iter().zip(&lists).filter(|(_, mutants)| !mutants.is_empty()) {
                eprintln!("{file}: {} mutants", mutants.len());
                let (program, names) = (copy.program(suite.program(file)), suite.tests(&product, file));
                text += &Tests::new(program, &names, &folder.join("scratch"))?.judge(mutants)?;
            }
            fs::write(&results, text).map_err(at(&results))?;
        } else {
            let protocol = PROTOCOLS.iter().find(|protocol| protocol.pattern == subject).expect("a pattern");
            sweep(&copy, subject, &protocol.folder(&product), &lists.concat(), &arguments)?;
        }
        println!("{}", Results::read(&results, &harmless)?.row(subject));
    }
    Ok(())
}

fn main() -> ExitCode {
    match run() {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{error}");
            ExitCode::FAILURE
        }
    }
}
