//! How a kept failure is looked at in the run explorer.
//!
//! With the feature `page` a failing test writes the page itself. This works for every test, whatever it adds to its pattern. Without the feature
//! the test names the one command that does it.

use super::again;
use faultlab_scenario::{AnyScenario, RunReport};

/// The line of a failure that leads to its page.
#[cfg(feature = "page")]
pub(super) fn line(scenario: &dyn AnyScenario, report: &RunReport, name: &str) -> String {
    match write(scenario, report, name) {
        Ok(place) => format!("  Explore: open {} in a browser\n", place.display()),
        Err(error) => format!("  Explore: the page could not be written ({error}); run again: {}\n", again()),
    }
}

/// The line of a failure that leads to its page.
#[cfg(not(feature = "page"))]
pub(super) fn line(_: &dyn AnyScenario, _: &RunReport, _: &str) -> String {
    let command = again().replacen("cargo test", "cargo test --features faultlab/page", 1);
    format!("  Explore: {command}\n")
}

#[cfg(feature = "page")]
fn write(scenario: &dyn AnyScenario, report: &RunReport, name: &str) -> std::io::Result<std::path::PathBuf> {
    use faultlab_render::explorer::{Extent, Shown, page};
    use faultlab_scenario::{RunOptions, Summary};

    let trace = report.trace.as_ref().ok_or_else(|| std::io::Error::other("the run has no trace"))?;
    let extent = Extent::of(trace, None);
    let states = Box::new(scenario.states(&RunOptions::default(), extent.states, Extent::LAST));
    let summary = serde_json::to_value(Summary::from(report)).map_err(std::io::Error::other)?;
    let text = page(&Shown { trace, states: &states, extent, about: scenario.about(), summary: &summary });
    let folder = folder();
    std::fs::create_dir_all(&folder)?;
    let place = folder.join(format!("{name}.html"));
    std::fs::write(&place, text)?;
    Ok(place)
}

/// Beside what cargo builds, which is not committed: `target/faultlab`.
#[cfg(feature = "page")]
fn folder() -> std::path::PathBuf {
    let program = std::env::current_exe().unwrap_or_default();
    let built = program.ancestors().find(|folder| folder.ends_with("deps")).and_then(|deps| deps.parent()?.parent());
    built.map_or_else(std::env::temp_dir, std::path::Path::to_owned).join("faultlab")
}
