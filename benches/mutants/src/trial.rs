//! Judges the mutants of a file by its tests: a mutant is found if one of them fails.
//!
//! Each test first runs with the original code, and tells at which places a mutant would have made a difference. A mutant runs under
//! these tests only, each in a process of its own.

use crate::at;
use std::collections::BTreeSet;
use std::fs::{self, File};
use std::path::Path;
use std::process::Command;
use std::thread;
use std::time::{Duration, Instant};

/// The first line of the results.
pub const HEAD: &str = "result\tfile\tline\tcolumn\tchange\ttest\n";

/// What a test did with the original code.
struct Original<'a> {
    name: &'a str,
    took: Duration,
    /// The numbers of the mutants that would have made a difference.
    reached: BTreeSet<String>,
}

/// Some tests of a program.
pub struct Tests<'a> {
    program: &'a Path,
    /// The folder in which they run.
    scratch: &'a Path,
    originals: Vec<Original<'a>>,
}

impl<'a> Tests<'a> {
    /// Runs them with the original code, with which they must pass.
    pub fn new(program: &'a Path, names: &'a [String], scratch: &'a Path) -> Result<Self, String> {
        let mut tests = Self { program, scratch, originals: Vec::new() };
        for name in names {
            let (begin, log) = (Instant::now(), scratch.join("log"));
            let failure = tests.failure(name, "all", Duration::MAX)?;
            let said = fs::read_to_string(&log).map_err(at(&log))?;
            if failure.is_some() || said.contains("running 0 tests") {
                return Err(format!("the test {name} does not pass without a mutant: see {}", log.display()));
            }
            let reached = said.lines().filter_map(|line| line.strip_prefix("reached ")).map(str::to_owned).collect();
            tests.originals.push(Original { name, took: begin.elapsed(), reached });
        }
        Ok(tests)
    }

    /// A line of results for each line of a list of mutants.
    pub fn judge(&self, mutants: &[String]) -> Result<String, String> {
        mutants.iter().map(|mutant| self.result(mutant)).collect()
    }

    fn result(&self, mutant: &str) -> Result<String, String> {
        let fields: Vec<&str> = mutant.split('\t').collect();
        let (number, name, reason) = (fields[0], fields[1..5].join("\t"), fields.get(5));
        let mut result = "not reached";
        for test in self.originals.iter().filter(|test| test.reached.contains(number)) {
            if let Some(failure) = self.failure(test.name, number, test.took * 20 + Duration::from_secs(60))? {
                return Ok(format!("found\t{name}\t{failure}\n"));
            }
            result = if reason.is_some() { "harmless" } else { "survives" };
        }
        Ok(format!("{result}\t{name}\t{}\n", reason.unwrap_or(&"")))
    }

    /// Runs a test. Returns its name if it fails, and `endless` if it takes too long.
    fn failure(&self, test: &'a str, mutant: &str, limit: Duration) -> Result<Option<&'a str>, String> {
        // A failure that was kept for one mutant must not help to find the next.
        fs::remove_dir_all(self.scratch).ok();
        fs::create_dir(self.scratch).map_err(at(self.scratch))?;
        let log = File::create(self.scratch.join("log")).map_err(at(self.scratch))?;
        let mut command = Command::new(self.program);
        command.arg(test).env("MUTANT", mutant).current_dir(self.scratch).env("CARGO_MANIFEST_DIR", self.scratch);
        command.envs([
            ("PROPTEST_RNG_SEED", "1"),
            ("PROPTEST_DISABLE_FAILURE_PERSISTENCE", "1"),
            ("RUST_BACKTRACE", "0"),
        ]);
        command.env_remove("FAULTLAB_SEEDS").env_remove("FAULTLAB_FROM");
        command.stdout(log.try_clone().map_err(at(self.scratch))?).stderr(log);
        let (begin, mut running) = (Instant::now(), command.spawn().map_err(at(self.program))?);
        while begin.elapsed() < limit {
            if let Some(status) = running.try_wait().map_err(at(self.program))? {
                return Ok((!status.success()).then_some(test));
            }
            thread::sleep(Duration::from_millis(10));
        }
        running.kill().and_then(|()| running.wait()).map_err(at(self.program))?;
        Ok(Some("endless"))
    }
}
