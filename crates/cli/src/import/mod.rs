//! `faultlab import`: a scenario from traces, metrics, manifests and other files that describe a system.

mod folders;
mod package;
pub(super) mod report;
mod sources;

pub(super) use sources::{Render, Sources};

use super::judge::bytes;
use super::{Context, Exit, files, output};
use faultlab_import::Kind;
use faultlab_ops::Control;
use faultlab_ops::import::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

/// Write a scenario from traces, metrics, Kubernetes manifests or a compose file
///
/// These are read: traces of OpenTelemetry (OTLP), Jaeger and Zipkin as JSON, and their graphs of dependencies; Prometheus series of Istio,
/// Linkerd and OpenTelemetry's service graph; manifests of Kubernetes and Istio, kustomizations and Helm charts; compose files; the files of
/// Envoy, nginx, HAProxy, Spring, go-zero and isotope. A file may be packed with gzip or zstd.
///
/// Sources combine: traces give calls and times, manifests give sizes, and the files of a mesh give policies.
///
/// The scenario runs as it is. Standard error says what was guessed, which guess matters most, and how the scenario compares with what was
/// recorded.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  \
    faultlab import traces.json k8s/ > shop.toml\n  \
    faultlab import docker-compose.yml --out shop.toml\n  \
    kubectl get deploy,sts,svc,cm,hpa,ingress -o yaml | faultlab import - > shop.toml\n  \
    faultlab import k8s/overlays/prod --render > shop.toml\n  \
    helm template ./chart | faultlab import - > shop.toml\n  \
    curl -s 'http://localhost:16686/api/traces?service=shop&limit=500' | faultlab import - > shop.toml")]
pub(super) struct Arguments {
    /// The files and folders, which become one scenario; `-` is standard input
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,

    /// What the files are, if it is not to be detected
    #[arg(long = "as", value_name = "KIND", value_parser = kinds())]
    kind: Option<String>,

    /// The file to write [default: standard output]
    #[arg(long, short, value_name = "FILE")]
    out: Option<PathBuf>,

    /// A file with settings that replace those of the import, written like a scenario
    #[arg(long, value_name = "FILE")]
    corrections: Option<PathBuf>,

    /// Run `kubectl kustomize` for a kustomization and `helm template` for a chart, without asking
    #[arg(long)]
    render: bool,

    /// Do not simulate the scenario to check it
    #[arg(long)]
    no_check: bool,
}

/// What messages call the file `-`.
const STDIN: &str = "standard input";

const HELP: &str = "export fewer traces: some thousand requests are enough";

fn kinds() -> clap::builder::PossibleValuesParser {
    Kind::NAMED.iter().map(|(name, _)| *name).collect::<Vec<_>>().into()
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let sources = Sources::find(cx, &arguments.files, if arguments.render { Render::Always } else { Render::Ask })?;
    if let Some(out) = &arguments.out {
        files::keep_inputs(out, &sources.paths.iter().chain(&arguments.corrections).collect::<Vec<_>>())?;
    }
    let mut options = options();
    options.kind = Kind::NAMED.iter().find(|(name, _)| Some(*name) == arguments.kind.as_deref()).map(|(_, kind)| *kind);
    let mut control = Control::default();
    let import = import::import(sources.read(), &options, &mut control)?;
    let correct = |path: &PathBuf| {
        let corrections = File::new(path.display().to_string(), bytes::text(path, "name a file of settings")?);
        import::correct(&cx.patterns, &import.imported, &corrections)
    };
    let corrected = arguments.corrections.as_ref().map(correct).transpose()?;
    let scenario = corrected.as_ref().map_or(&import.imported.scenario, |corrected| &corrected.scenario);
    match &arguments.out {
        Some(place) => files::write(cx, place, scenario)?,
        None => output::data(scenario)?,
    }
    output::note((report::summary(&import.imported) + &report::notes(&import) + &sources.report()).trim_end());
    // The trials are those of the files alone, so they would say nothing about this scenario.
    if let Some(corrected) = corrected {
        output::note(report::corrections(&corrected).trim_end());
        return Ok(Exit::Passed);
    }
    if !arguments.no_check {
        let verification = import::verify(&cx.patterns, &import.imported, &mut control)?;
        output::note(report::checks(&import.imported, &verification).trim_end());
    }
    Ok(Exit::Passed)
}

/// The options with which a compose file finds its other files on the disk.
pub(super) fn options() -> import::Options<'static> {
    let mut options = import::Options::default();
    options.beside = Some(&beside);
    options
}

/// The text of a file that a compose file needs, or the names in a folder; none if it is not there.
fn beside(compose: &str, name: &str) -> Option<super::Result<String>> {
    // What comes from a pipe has no folder.
    let path = Path::new(compose).parent().filter(|_| compose != STDIN)?.join(name);
    files::permit(&path).ok()?;
    if name.ends_with('/') {
        let entries = std::fs::read_dir(path).ok()?.flatten();
        let mut names: Vec<String> = entries.filter_map(|entry| entry.file_name().into_string().ok()).collect();
        names.sort();
        return Some(Ok(names.join("\n")));
    }
    (path.is_file() && !is_binary(&path)).then(|| bytes::text(&path, HELP))
}

/// A container's command names executables and keys beside its configuration. A text has no NUL, unless it is UTF-16.
fn is_binary(path: &Path) -> bool {
    let mut start = Vec::new();
    let read = std::fs::File::open(path).and_then(|file| file.take(8_000).read_to_end(&mut start));
    read.is_ok() && start.contains(&0) && !matches!(start[..], [0xff, 0xfe, ..] | [0xfe, 0xff, ..])
}
