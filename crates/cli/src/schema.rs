//! `faultlab schema`: the JSON Schema of scenario files.

use super::{Context, Exit, output};

/// Print the JSON Schema of scenario files, for editors
///
/// Save it and point to it from a scenario's first line, as the scenarios of Faultlab do:
/// `#:schema ../scenario.schema.json`
#[derive(clap::Args)]
pub(super) struct Arguments {}

pub(super) fn run(cx: &Context, _: &Arguments) -> super::Result {
    let schema = faultlab_scenario::catalogue_schema(&cx.patterns);
    output::data(&crate::json::pretty(&schema))?;
    Ok(Exit::Passed)
}
