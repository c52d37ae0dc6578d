//! `faultlab show`: a scenario file as it is, to read it or to change a copy.

use super::{Exit, files, output};
use std::path::PathBuf;

/// Print a scenario file, or copy it
///
/// The scenarios of `faultlab list` are inside the program. This makes a file of one, as a start for your own.
#[derive(clap::Args)]
#[command(after_help = "Example:\n  \
    faultlab show raft/leader_isolated --out mine.toml\n  \
    faultlab run mine.toml")]
pub(super) struct Arguments {
    /// A scenario, or one of its variants as FILE#VARIANT
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// The file to write [default: standard output]
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub(super) fn run(arguments: &Arguments) -> super::Result {
    let text = files::open(&arguments.file)?.text();
    // The schema lies beside the original, and a copy would point to nothing.
    let lines = text.split_inclusive('\n').skip_while(|line| line.starts_with("#:schema"));
    let text: String = lines.collect();
    match &arguments.out {
        Some(place) => {
            files::keep_inputs(place, &[&arguments.file])?;
            files::write(place, &text)?;
        }
        None => output::data(&text)?,
    }
    Ok(Exit::Passed)
}
