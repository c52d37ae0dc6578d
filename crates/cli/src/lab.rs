//! `faultlab lab`: the lessons, which are a package of their own.
//!
//! The lab compiles what the reader writes, so it needs cargo and a clone of Faultlab anyway; this command finds both and hands over.

use super::Exit;
use super::output::{self, Failure};
use std::env;
use std::ffi::OsString;
use std::path::PathBuf;
use std::process::Command;

/// Learn by writing the missing part of a pattern, with lessons, checks, hints and grades
///
/// This is the same as `cargo lab` in a clone of Faultlab. Start with `faultlab lab start 0`.
#[derive(clap::Args)]
#[command(disable_help_flag = true)]
pub(super) struct Arguments {
    /// Arguments for the lab; `faultlab lab --help` lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "COMMAND")]
    words: Vec<OsString>,
}

/// What `--help` says where there are no lessons.
const ELSEWHERE: &str = "\
Learn by writing the missing part of a pattern, with lessons, checks, hints and grades

The lessons are in a clone of Faultlab, because they compile what you write. In its folder `faultlab lab` is the same as `cargo lab`:

  faultlab lab start 0    begin the first lesson
  faultlab lab --help     list all commands
";

pub(super) fn run(arguments: &Arguments) -> super::Result {
    let asks_for_help =
        matches!(arguments.words.first().and_then(|word| word.to_str()), Some("--help" | "-h" | "help"));
    if asks_for_help && manifest().is_err() {
        output::result(ELSEWHERE)?;
        return Ok(Exit::Passed);
    }
    hand_over(&arguments.words)
}

/// The graph of the lessons, which only they know.
pub(super) fn graph() -> super::Result {
    hand_over(&["graph".into()])
}

fn hand_over(words: &[OsString]) -> super::Result {
    let manifest = manifest()?;
    let mut cargo = Command::new("cargo");
    cargo.args(["run", "--quiet", "--example", "start", "--manifest-path"]).arg(manifest).arg("--").args(words);
    let status = cargo.status().map_err(|error| {
        Failure::input(
            format!("cargo cannot be run: {error}"),
            "the lab compiles what you write: install Rust from rustup.rs",
        )
    })?;
    Ok(match status.code() {
        Some(0) => Exit::Passed,
        Some(1) => Exit::Violated,
        Some(4) => Exit::Unknown,
        _ => Exit::BadInput,
    })
}

/// The manifest of the program that starts the lab, in this folder or one above it.
fn manifest() -> super::Result<PathBuf> {
    let here = env::current_dir().unwrap_or_default();
    let manifests = here.ancestors().map(|folder| folder.join("lessons/start/Cargo.toml"));
    manifests.into_iter().find(|manifest| manifest.is_file()).ok_or_else(|| {
        let help = "the lab lives in a clone of Faultlab: clone it, go there, and run the same command again";
        Failure::input("there are no lessons in this folder or above it", help)
    })
}
