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
    let text = serde_json::to_string_pretty(&schema).expect("a schema is plain data");
    output::data(&(text + "\n"))?;
    Ok(Exit::Passed)
}
