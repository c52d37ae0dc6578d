//! The command line.

use crate::protocol::PROTOCOLS;
use crate::suite::Suite;
use std::path::{Path, PathBuf};

const USAGE: &str = "usage: cargo run --release --example mutants -- [PATTERN | examples | lessons]... \
    [--seeds N] [--jobs J] [--only TEXT] [--out DIR] [--again] [--report]";

pub struct Arguments {
    /// Names of patterns and suites.
    pub subjects: Vec<String>,
    pub seeds: u64,
    pub jobs: usize,
    /// Only the mutants whose file or change contains this text are run.
    only: Option<String>,
    pub out: PathBuf,
    /// Whether those that were found before are tried again too, under the seed that found them.
    pub again: bool,
    /// Whether the results in `out` are published, in place of a run.
    pub report: bool,
}

impl Arguments {
    pub fn parse(product: &Path, mut words: impl Iterator<Item = String>) -> Result<Self, String> {
        let patterns = PROTOCOLS.iter().map(|protocol| protocol.pattern);
        let known: Vec<String> = patterns.chain(Suite::ALL.map(Suite::name)).map(str::to_owned).collect();
        let mut given = Self {
            subjects: Vec::new(),
            seeds: 3_000,
            jobs: std::thread::available_parallelism().map_or(1, usize::from),
            only: None,
            out: product.join("out/mutants"),
            again: false,
            report: false,
        };
        while let Some(word) = words.next() {
            let mut value = || words.next().ok_or_else(|| format!("{word} needs a value\n{USAGE}"));
            let number = |value: String| match value.parse::<usize>() {
                Ok(number @ 1..) => Ok(number),
                _ => Err(format!("{word} needs a number above 0, not `{value}`")),
            };
            match &*word {
                "--seeds" => given.seeds = number(value()?)? as u64,
                "--jobs" => given.jobs = number(value()?)?,
                "--only" => given.only = Some(value()?),
                "--out" => given.out = value()?.into(),
                "--again" => given.again = true,
                "--report" => given.report = true,
                _ if word.starts_with('-') => return Err(format!("there is no option {word}\n{USAGE}")),
                _ if known.contains(&word) => given.subjects.push(word),
                _ => return Err(format!("there is no pattern `{word}`: choose among {}", known.join(", "))),
            }
        }
        if given.report && given.only.is_some() {
            return Err("--report publishes whole runs: leave out --only".into());
        }
        if given.subjects.is_empty() {
            given.subjects = known;
        }
        Ok(given)
    }

    /// Whether this change of this file is to be run.
    pub fn wants(&self, file: &str, change: &str) -> bool {
        self.only.as_ref().is_none_or(|text| file.contains(text) || change.contains(text))
    }

    /// The file with the results of a subject. Experiments have their own, so that they do not replace a whole run.
    pub fn results(&self, subject: &str) -> PathBuf {
        let only = if self.only.is_some() { "-only" } else { "" };
        self.out.join(format!("{subject}{only}.tsv"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(line: &str) -> Result<Arguments, String> {
        Arguments::parse(Path::new(""), line.split(' ').map(str::to_owned))
    }

    #[test]
    fn a_part_of_the_mutants_has_its_own_results() {
        let given = parse("echo --only client --out x").unwrap();
        assert!(given.wants("client.rs", "never: a") && given.wants("server.rs", "never: client == from"));
        assert!(!given.wants("server.rs", "never: a"));
        assert_eq!(given.results("echo"), Path::new("x/echo-only.tsv"));
    }

    #[test]
    fn mistakes_are_refused() {
        for line in ["ehco", "--seeds 0", "--jobs x", "--only", "--fast", "--report --only x"] {
            assert!(parse(line).is_err(), "{line}");
        }
    }
}
