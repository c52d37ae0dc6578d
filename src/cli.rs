//! The `faultlab` command, for programs that add patterns or scenarios of their own.

use crate::patterns;
use crate::scenario::AnyPattern;
use faultlab_cli::{Build, Texts};
use faultlab_lessons::folder::Files;
use faultlab_lessons::lab::Console;
use std::process::ExitCode;

#[doc(inline)]
pub use faultlab_cli::carry;

/// Runs the command with the arguments of this process.
pub fn main() -> ExitCode {
    run(None, Vec::new, Vec::new)
}

/// The same for Faultlab's own program, whose `explain` also knows the files of the book's catalogue and their translations.
pub fn main_with_book(book: fn() -> Texts, chinese: fn() -> Texts) -> ExitCode {
    run(None, book, chinese)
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
    run(Some(patterns), Vec::new, Vec::new)
}

fn run(own: Option<&'static [&'static dyn AnyPattern]>, book: fn() -> Texts, chinese: fn() -> Texts) -> ExitCode {
    let lab = |words| {
        let chinese = || faultlab_cli::chinese().map(String::from).collect();
        faultlab_lessons::lab::run(words, &Files::Embedded, &Console::new("faultlab lab").with_chinese(chinese))
    };
    faultlab_cli::main(Build { groups: patterns::GROUPS, own, source: env!("CARGO_MANIFEST_DIR"), book, chinese, lab })
}
