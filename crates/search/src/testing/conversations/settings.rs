//! The settings of a conversation: its lines that begin with `#!`.
//!
//! They are read as a part of a scenario, so a mistake gets the same message and the same help as in a scenario file.

use faultlab_scenario::{AnyPattern, Pattern, made};
use serde::Deserialize;
use toml::Table;

/// The tables that a conversation can have.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Tables {
    config: Table,
    workload: Option<Table>,
}

/// What stands in front of the first line.
const HEAD: &str = "[config]\n";

/// Reads the settings of `[config]` and `[workload]`. A mistake comes with its line.
pub(super) fn read<T: Pattern>(pattern: &T, text: &str) -> Result<(T::Config, T::Load), (usize, String)> {
    // Other lines stay as empty ones, so that lines keep their numbers.
    let lines = text.lines().map(|line| line.strip_prefix("#!").unwrap_or_default());
    let settings = lines.fold(HEAD.to_owned(), |text, line| text + line + "\n");
    let head = format!("title = \"A conversation\"\npattern = {:?}\nduration = \"1s\"\n", T::NAME);
    if let Err(error) = AnyPattern::load(pattern, "", &format!("{head}{settings}"))
        && let Some(problem) = error.problems().next()
    {
        let help = problem.help.as_ref().map(|help| format!(" ({help})")).unwrap_or_default();
        let at = problem.at.start.saturating_sub(head.len());
        return Err((line(&settings, at), format!("{}{help}", problem.message)));
    }
    let read = toml::from_str::<Tables>(&settings);
    let tables = read.map_err(|error| {
        let at = error.span().map_or(0, |span| span.start);
        (line(&settings, at), error.message().to_owned())
    })?;
    let load = tables.workload.as_ref().map_or_else(|| Some(T::Load::default()), made);
    made(&tables.config).zip(load).ok_or_else(|| (1, "the pattern cannot read these settings".to_owned()))
}

/// In which line of the conversation a byte of the settings stands.
fn line(settings: &str, at: usize) -> usize {
    settings.bytes().take(at).filter(|byte| *byte == b'\n').count().max(1)
}
