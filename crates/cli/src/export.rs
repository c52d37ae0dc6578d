//! `faultlab export`: a trace, or a part of it, for other tools.

use super::diff;
use super::explorer::window;
use super::numbers::thousands;
use super::output::{self, Failure};
use super::{Context, Exit, date, files};
use faultlab_core::engine::trace::Trace;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_render::export::{self, Excerpt, Part};
use faultlab_report::jsonl;
use faultlab_report::timeline::Interval;
use faultlab_scenario::nearest;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

/// Convert a trace, or a part of it, for Jaeger, Zipkin, Perfetto, ShiViz, Mermaid, a paper or a spreadsheet
///
/// Most of these tools can show hundreds of events, but not a hundred thousand. Select a time window, nodes or kinds of messages.
#[derive(clap::Args)]
#[command(after_help = "Examples:\n  \
    faultlab export out/raft/leader_isolated --format svg --window 4.15s..4.2s --out election.svg\n  \
    faultlab export out/raft/leader_isolated --format mermaid --window 4.15s..4.2s --without heartbeat,append,appended\n  \
    faultlab export out/raft/leader_isolated --format perfetto --out run.json    (open it at ui.perfetto.dev)\n  \
    faultlab export out/services/shop --format jaeger --window 20s..21s --out traces.json    (open it in Jaeger)")]
pub(super) struct Arguments {
    /// A trace.jsonl, or the folder of a run
    #[arg(value_name = "TRACE")]
    trace: PathBuf,

    /// The output format
    #[arg(long, value_enum)]
    format: Format,

    /// Only events in this time window, such as 10s..12s
    #[arg(long, value_name = "FROM..TO", value_parser = window)]
    window: Option<Interval>,

    /// Only these nodes and the messages between them
    #[arg(long, value_name = "NODE,..", value_delimiter = ',')]
    nodes: Vec<String>,

    /// Only messages of these kinds
    #[arg(long, value_name = "KIND,..", value_delimiter = ',')]
    kinds: Vec<String>,

    /// Exclude messages of these kinds
    #[arg(long, value_name = "KIND,..", value_delimiter = ',')]
    without: Vec<String>,

    /// For spans: when the window or the run ends, as `now` or 2026-01-31T12:00:00Z [default: when the trace was written]
    #[arg(long, value_name = "DATE", value_parser = date::parse)]
    date: Option<u64>,

    /// The file to write [default: standard output]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

/// The formats, as the command names them.
#[derive(Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum Format {
    /// A log with vector clocks, for ShiViz
    Shiviz,
    /// Trace events, for ui.perfetto.dev and chrome://tracing
    Perfetto,
    /// A sequence diagram as text, for issues, wikis and books
    Mermaid,
    /// A space-time diagram as a picture, for papers and slides
    Svg,
    /// One row per record, for spreadsheets and data frames
    Csv,
    /// Distributed traces in OpenTelemetry's JSON (OTLP), for Jaeger, Tempo and collectors
    Otlp,
    /// Distributed traces in Jaeger's JSON, for its page
    Jaeger,
    /// Distributed traces in Zipkin's JSON
    Zipkin,
}

impl Format {
    /// Whether it shows what was done for each request. Such a trace is written whole, or not at all.
    fn has_spans(self) -> bool {
        matches!(self, Self::Otlp | Self::Jaeger | Self::Zipkin)
    }
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let messages = [("--kinds", &arguments.kinds), ("--without", &arguments.without)];
    if let Some((option, _)) = messages.iter().find(|(_, kinds)| arguments.format.has_spans() && !kinds.is_empty()) {
        let message =
            format!("{option} selects messages, and this format has requests with all that was done for them");
        return Err(Failure::input(message, "select requests with --window or --nodes"));
    }
    if arguments.date.is_some() && !arguments.format.has_spans() {
        return Err(Failure::input("this format has no dates", "leave --date out, or choose otlp, jaeger or zipkin"));
    }
    let (place, trace, kinds) = read(arguments)?;
    let begin = begin(arguments, &place, &trace);
    let part = part(arguments, &trace, &kinds)?;
    if !trace.records.iter().any(|record| part.holds(record)) {
        let help = "choose a longer --window, other --nodes or other --kinds";
        return Err(Failure::input("no event of the trace matches the selection", help));
    }
    let text = match arguments.format {
        Format::Otlp => export::otlp_at(&trace, &part, begin),
        Format::Jaeger => export::jaeger_at(&trace, &part, begin),
        Format::Zipkin => export::zipkin_at(&trace, &part, begin),
        Format::Shiviz => export::shiviz(&trace, &part),
        Format::Perfetto => export::perfetto(&trace, &part),
        Format::Mermaid => export::mermaid(&trace, &part),
        Format::Csv => export::csv(&trace, &part),
        Format::Svg => export::svg(&trace, &part).map_err(|error| {
            let help =
                "choose a shorter --window, some of the --nodes or --kinds; charts/timeline.svg shows the whole run";
            Failure::input(error.to_string(), help)
        })?,
    };
    match &arguments.out {
        Some(place) => files::write(cx, place, &text)?,
        None => output::data(&text)?,
    }
    if arguments.format == Format::Mermaid && text.len() > export::MERMAID_TAKES {
        let (long, most) = (thousands(text.len() as u64), thousands(export::MERMAID_TAKES as u64));
        output::note(&format!(
            "The diagram has {long} characters. Viewers draw {most} unless maxTextSize is larger. Choose a shorter --window, or exclude \
             messages with --without"
        ));
    }
    if trace.left_out > 0 {
        output::note(&format!(
            "The trace reached its limit: {} later records are not in it",
            thousands(trace.left_out)
        ));
    }
    Ok(Exit::Passed)
}

/// The date at which the run begins. Viewers search backwards from the present, so the date that is known is that of the end.
fn begin(arguments: &Arguments, place: &Path, trace: &Trace) -> u64 {
    let last = trace.records.last().map_or(Time::ZERO, |record| record.time);
    let end = arguments.window.map_or(last, |window| window.to.min(last));
    let date = arguments.date.or_else(|| date::of_file(place)).unwrap_or_default();
    // Viewers take the moment zero for none.
    date.saturating_sub(Span::from_secs(end.as_nanos().div_ceil(1_000_000_000)).as_nanos()).max(1_000_000_000)
}

/// Finds the trace, and reads what the window needs of it and the kinds of all its messages.
fn read(arguments: &Arguments) -> super::Result<(PathBuf, Trace, Vec<&'static str>)> {
    let (place, file) = diff::open(&arguments.trace)?;
    if let Some(out) = &arguments.out {
        files::keep_inputs(out, &[&place])?;
    }
    let mut excerpt = Excerpt::new(arguments.window.filter(|_| !arguments.format.has_spans()));
    let head = jsonl::read_each(file, &mut |record| excerpt.take(record)).map_err(|error| {
        let help = "the trace is damaged or of another version: run the scenario again";
        Failure::input(format!("{}: {error}", place.display()), help)
    })?;
    let kinds = excerpt.kinds().iter().copied().collect();
    Ok((place, excerpt.finish(head), kinds))
}

/// What was asked for, by numbers; a name that the trace does not have is a mistake.
fn part(arguments: &Arguments, trace: &Trace, kinds: &[&str]) -> super::Result<Part> {
    let known: Vec<&str> = trace.header.nodes.iter().map(|node| node.name.as_str()).collect();
    let place = |name: &String| find("--nodes", "node", name, &known).map(|place| NodeId(place as u32));
    let kinds_of = |option, names: &[String]| -> super::Result<BTreeSet<String>> {
        names.iter().map(|name| find(option, "kind of message", name, kinds).map(|_| name.clone())).collect()
    };
    Ok(Part {
        window: arguments.window,
        nodes: arguments.nodes.iter().map(place).collect::<super::Result<_>>()?,
        kinds: kinds_of("--kinds", &arguments.kinds)?,
        without: kinds_of("--without", &arguments.without)?,
    })
}

fn find(option: &str, thing: &str, name: &str, known: &[&str]) -> super::Result<usize> {
    known.iter().position(|other| *other == name).ok_or_else(|| {
        let help = match nearest(name, known.iter().copied()) {
            Some(near) => format!("did you mean {near}?"),
            None => format!("it has {}", known.join(", ")),
        };
        Failure::input(format!("{option} {name}: the trace has no such {thing}"), help)
    })
}
