//! The tests of the pattern. They are a program of their own, so that the simulator is not compiled a second time.

mod bad_input;
mod calls;
mod healing;
mod products;
mod resources;
mod services;

use faultlab_scenario::study::Model;
use faultlab_scenario::{AnyPattern, Pattern, RunOptions, RunReport};
use faultlab_services::Services;

/// Runs a scenario of this duration, in which no self-check may fail.
fn run_for(duration: &str, text: &str) -> RunReport {
    let text = format!("title = 'A test'\npattern = 'services'\nduration = '{duration}'\n{text}");
    let scenario = AnyPattern::load(&Services, "test.toml", &text).unwrap_or_else(|error| panic!("{error}"));
    let report = scenario.run(&RunOptions { seed: Some(1), trace: false });
    let is_outcome = |name: &str| ["it-recovers", "an-operation-succeeds"].contains(&name);
    let broken: Vec<_> = report.violations().filter(|(name, _)| !is_outcome(name)).collect();
    assert!(broken.is_empty(), "{broken:?}\n{text}");
    report
}

fn count(report: &RunReport, counter: &str) -> u64 {
    report.counters.get(counter).copied().unwrap_or(0)
}

fn model(name: &str) -> &'static Model {
    <Services as Pattern>::models()
        .iter()
        .find(|model| model.name == name)
        .unwrap_or_else(|| panic!("there is no model {name}"))
}

/// What the formula of a model gives.
fn formula(name: &str, settings: &[&'static str]) -> f64 {
    let model = model(name);
    let values = model.at(settings.iter().copied()).unwrap_or_else(|mistake| panic!("{settings:?}: {mistake:?}"));
    (model.cases)(&values)[0].published[0].value
}
