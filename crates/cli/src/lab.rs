//! `faultlab lab`: the lessons, which are a crate of their own.

use super::{Context, Exit};
use std::ffi::OsString;

/// Learn by writing the missing part of a pattern, with lessons, checks, hints and grades
///
/// Answers can be in Go, Java, Python, JavaScript or Rust. Start with `faultlab lab start warm-up --language python`.
#[derive(clap::Args)]
#[command(disable_help_flag = true)]
pub(super) struct Arguments {
    /// Arguments for the lab; `faultlab lab --help` lists them
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, value_name = "COMMAND")]
    words: Vec<OsString>,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    Ok(hand_over(cx, arguments.words.clone()))
}

/// The graph of the lessons, which only they know.
pub(super) fn graph(cx: &Context) -> super::Result {
    Ok(hand_over(cx, vec!["graph".into()]))
}

fn hand_over(cx: &Context, words: Vec<OsString>) -> Exit {
    match (cx.build.lab)(words, cx.build.files) {
        0 => Exit::Passed,
        1 => Exit::Violated,
        4 => Exit::Unknown,
        _ => Exit::BadInput,
    }
}
