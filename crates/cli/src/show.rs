//! `faultlab show`: a scenario file as it is, to read it or to change a copy.

use super::files::{Batch, Place, carried};
use super::output::Failure;
use super::{Context, Exit, files, output};
use std::path::PathBuf;

/// Print a scenario file, or copy it
///
/// The scenarios of `faultlab list` are inside the program. This makes a file of one, as a start for your own.
/// For a real server, such as process/postgres, it also writes the driver.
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

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let text = files::inspect(cx, &arguments.file)?.text();
    // The schema lies beside the original, and a copy would point to nothing.
    let lines = text.split_inclusive('\n').skip_while(|line| line.starts_with("#:schema"));
    let text: String = lines.collect();
    let starts_programs = carried::starts_programs(cx, files::file_of(&arguments.file));
    let needed = if starts_programs { carried::needed_by(cx, &text) } else { Vec::new() };
    let names = needed.iter().map(|(name, _)| *name).collect::<Vec<_>>().join(", ");
    let Some(place) = &arguments.out else {
        output::data(&text)?;
        if !needed.is_empty() {
            output::note(&format!("With --out FILE, the files that it needs are written too: {names}"));
        }
        return Ok(Exit::Passed);
    };
    files::keep_inputs(place, &[&arguments.file])?;
    let (folder, name) = files::split(place)?;
    if needed.iter().any(|(other, _)| *other == name) {
        let message = format!("the scenario cannot have the name {}", place.display());
        return Err(Failure::input(message, "choose a name that ends in .toml"));
    }
    let mut batch = Batch::at(cx, folder, Place::Named)?;
    batch.put(&name, &text)?;
    needed.iter().try_for_each(|(name, text)| batch.put(name, text))?;
    batch.finish()?;
    if starts_programs {
        let beside = if needed.is_empty() { String::new() } else { format!(", and beside it {names}") };
        output::note(&format!("Wrote {}{beside}", place.display()));
    }
    Ok(Exit::Passed)
}
