//! The `faultlab` command, for programs that add patterns or scenarios of their own.

use crate::patterns;
use crate::scenario::AnyPattern;
use faultlab_cli::Build;
use faultlab_lessons::folder::Files;
use faultlab_lessons::lab::Console;
use faultlab_ops::api::cap::theory;
use faultlab_scenario::study::Model;
use std::process::ExitCode;

#[doc(inline)]
pub use faultlab_cli::Embedded;

static MODELS: [Model; 1] = [theory::model(|values, case, seed| theory::trial(patterns::ALL, values, case, seed))];

/// Runs the command with the arguments of this process.
pub fn main() -> ExitCode {
    run(None, Embedded::NONE)
}

/// The same for Faultlab's own program, which carries the scenarios, the book's catalogue and their translations.
pub fn main_with_files(files: Embedded) -> ExitCode {
    run(None, files)
}

/// Runs the command for a program that has patterns of its own, beside those of Faultlab.
///
/// ```no_run
/// # use faultlab::against::echo::Echo as MyStore;
/// fn main() -> std::process::ExitCode {
///     faultlab::cli::main_with(&[&MyStore])
/// }
/// ```
///
/// `cargo run -- run FILE` then runs a scenario of `MyStore`, and `sweep`, `shrink`, `explain` and all other commands know it too.
/// `faultlab new` writes a crate that has this.
pub fn main_with(patterns: &'static [&'static dyn AnyPattern]) -> ExitCode {
    run(Some(patterns), Embedded::NONE)
}

fn run(own: Option<&'static [&'static dyn AnyPattern]>, files: Embedded) -> ExitCode {
    let lab = |words, files: Embedded| {
        let chinese = move || (files.chinese)().into_iter().map(|(_, text)| text.to_owned()).collect();
        faultlab_lessons::lab::run(words, &Files::Embedded, &Console::new("faultlab lab").with_chinese(chinese))
    };
    faultlab_cli::main(Build {
        groups: patterns::GROUPS,
        own,
        models: &MODELS,
        source: env!("CARGO_MANIFEST_DIR"),
        files,
        lab,
    })
}
