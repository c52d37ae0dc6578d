//! `faultlab import`: a scenario from traces, a graph of dependencies, an isotope topology or a compose file.

use super::judge::bytes;
use super::output::{self, Failure};
use super::{Exit, files};
use faultlab_import::{Importer, Kind, Refusal};
use std::io;
use std::path::{Path, PathBuf};

/// Write a scenario from traces, a graph of dependencies or a compose file
///
/// These are read: traces of OpenTelemetry (OTLP), Jaeger and Zipkin as JSON; graphs of dependencies from Jaeger and Zipkin; topologies
/// of isotope; compose files. Traces are the best source, because they have times. A file may be packed with gzip or zstd.
///
/// The scenario runs as it is. Comments in it tell what is a guess.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  \
    faultlab import traces.json > shop.toml\n  \
    faultlab import docker-compose.yml --out shop.toml\n  \
    curl -s 'http://localhost:16686/api/traces?service=shop&limit=500' | faultlab import - > shop.toml")]
pub(super) struct Arguments {
    /// The files, which become one scenario; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// What the files are, if it is not to be detected
    #[arg(long = "as", value_name = "KIND", value_parser = kinds())]
    kind: Option<String>,

    /// The file to write [default: standard output]
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,
}

const HELP: &str = "export fewer traces: some thousand requests are enough";

fn kinds() -> clap::builder::PossibleValuesParser {
    Kind::ALL.iter().map(|(name, _)| *name).collect::<Vec<_>>().into()
}

pub(super) fn run(arguments: &Arguments) -> super::Result {
    if let Some(out) = &arguments.out {
        files::keep_inputs(out, &arguments.files)?;
    }
    let kind = Kind::ALL.iter().find(|(name, _)| Some(*name) == arguments.kind.as_deref());
    let mut importer = Importer::new(kind.map(|(_, kind)| *kind));
    for path in &arguments.files {
        let (name, text) = read(path)?;
        importer.add(&name, &text).map_err(failure)?;
    }
    let text = importer.finish(&|name| beside(&arguments.files[0], name)).map_err(failure)?;
    match &arguments.out {
        Some(place) => files::write(place, &text)?,
        None => output::data(&text)?,
    }
    Ok(Exit::Passed)
}

/// The text of a file that a compose file needs; none if there is no such file. What comes from a pipe has no folder.
fn beside(first: &Path, name: &str) -> Option<String> {
    let path = first.parent().filter(|_| first != Path::new("-"))?.join(name);
    if path.is_file() { bytes::text(&path, HELP).ok() } else { None }
}

/// A file as messages name it, and its text.
fn read(path: &Path) -> super::Result<(String, String)> {
    if path == Path::new("-") {
        let name = "standard input";
        return Ok((name.into(), bytes::text_of(Path::new(name), io::stdin().lock(), HELP)?));
    }
    if path.is_dir() {
        return Err(Failure::input(format!("{} is a folder", path.display()), "name the files in it"));
    }
    Ok((path.display().to_string(), bytes::text(path, HELP)?))
}

fn failure(refusal: Refusal) -> Failure {
    Failure::input(refusal.to_string(), refusal.help)
}
